//! Health checks that send a request.

use super::has;
use crate::common::imported;

const AT_ONCE: &str = "{health_check: {interval: 2s, unhealthy: 3, healthy: 2}}";

fn running(endpoint: &str) -> String {
    AT_ONCE.replace("}}", &format!(", endpoint: {endpoint}}}}}"))
}

fn haproxy(lines: &str) -> String {
    format!(
        "listen app\n bind :80\n mode http\n {lines}\n server a app1:80 check\n server b app2:80 check"
    )
}

#[test]
fn without_traces_the_path_tells_what_a_check_is_likely_to_run() {
    for (lines, is_a_page) in [
        ("option httpchk", true),
        ("option httpchk HEAD /index.html HTTP/1.0", true),
        ("option httpchk /healthz", false),
        (
            "option httpchk\n http-check send meth GET uri /ready",
            false,
        ),
    ] {
        let mut both = [running("request"), AT_ONCE.to_owned()];
        both.rotate_left(usize::from(!is_a_page));
        let (model, _) = imported(&[("haproxy.cfg", &haproxy(lines))]);
        has(
            &model,
            &[&format!(
                "discovery: {{assumed: {}, or: [{}]",
                both[0], both[1]
            )],
        );
    }
}

#[test]
fn a_check_of_a_traced_path_runs_its_endpoint() {
    let span = |id: u32, name: &str| {
        format!(
            r#"{{"traceId": "0{id}", "id": "0{id}", "kind": "SERVER", "name": "{name}", "timestamp": 170000000{id}000000,
            "duration": 5000, "localEndpoint": {{"serviceName": "app"}}}}"#
        )
    };
    let traces = format!("[{}, {}]", span(1, "GET /cart"), span(2, "GET /items/{id}"));
    let with = |line: &str| imported(&[("t.json", &traces), ("haproxy.cfg", &haproxy(line))]).0;
    let traced = format!("discovery: {}  # declared", running("GET_items_id"));
    has(&with("option httpchk GET /items/1?a=b"), &[&traced]);
    has(
        &with("option httpchk"),
        &[&format!("{{assumed: {AT_ONCE}, or:")],
    );
}

#[test]
fn what_haproxy_does_while_it_connects_is_a_doubt() {
    let (model, _) = imported(&[("haproxy.cfg", &haproxy("timeout connect 2s"))]);
    let (_, doubts) = model.split_once("\ndoubts:\n").unwrap();
    has(doubts, &["`timeout connect`", "a check that only connects"]);
}
