//! Two pages of `/metrics`, and files that are broken.

use super::recording::{Recording, steady};
use super::{has, is_near, means};
use crate::common::{imported, refused};
use stormglass_import::{Options, Source, import};

/// A page after so many requests of 40 ms. The first error comes after the first page.
fn page(count: f64, end: &str) -> String {
    let line = |part: &str, status: u32, value: f64| {
        format!(
            "http_server_requests_seconds_{part}{{method=\"GET\",status=\"{status}\",uri=\"/a\\\"}}\",}} {value:e}{end}\r\n"
        )
    };
    let errors = if count > 1_000.0 {
        line("count", 500, 30.0) + &line("sum", 500, 0.01)
    } else {
        String::new()
    };
    format!(
        "# TYPE http_server_requests_seconds summary\n{}{}{errors}jvm_threads_live 9\n",
        line("count", 200, count),
        line("sum", 200, 0.04 * count)
    )
}

#[test]
fn two_pages_give_what_happened_between_them() {
    let date = |seconds: &str| {
        let redirect = "HTTP/1.1 307 Temporary Redirect\r\nLocation: /metrics/\r\n\r\n";
        format!("{redirect}HTTP/1.1 200 OK\r\nDate: Sat, 14 Mar 2026 12:00:{seconds} GMT\r\n\r\n")
    };
    let uptime = |seconds: u32| {
        format!("process_start_time_seconds 1.7e9\nprocess_uptime_seconds {seconds}\n")
    };
    let [first, second] = [1_000.0, 1_570.0].map(|count| page(count, ""));
    for [(a, before), (b, after)] in [
        [
            ("web-1.prom", date("10") + &first),
            ("web-2.prom", date("40") + &second),
        ],
        [
            ("web/before.txt", first.clone() + &uptime(100)),
            ("web/after.txt", second.clone() + &uptime(130)),
        ],
        [
            ("web-1700000000", first.clone()),
            ("web-1700000030", second.clone()),
        ],
        [
            ("web.a", page(1_000.0, " 1700000000000")),
            ("web.b", page(1_570.0, " 1700000030000")),
        ],
    ] {
        let (model, _) = imported(&[(b, &after), (a, &before)]);
        is_near(means(&model, "web").compute_ms, 40.0, &model);
        has(&model, &["rate: 20/s}}  # measured", "fail: 5%"]);
    }
    let (model, notes) = imported(&[("web-after.prom", &second), ("web-before.prom", &first)]);
    has(
        &(model + &notes),
        &[
            "rate: 10/s}}  # assumed",
            "doubts:",
            "does not say when it was taken",
        ],
    );
}

/// 600 requests of 40 ms in 60 s.
#[test]
fn a_series_that_the_first_page_lacks_was_zero() {
    let process = |seconds: u32| {
        format!(
            "# TYPE process_uptime_seconds gauge\nprocess_start_time_seconds 1.7e9\nprocess_uptime_seconds {seconds}\n"
        )
    };
    let second = process(70) + &page(600.0, "");
    let (model, notes) = imported(&[("web-1.prom", &process(10)), ("web-2.prom", &second)]);
    is_near(means(&model, "web").compute_ms, 40.0, &model);
    has(&model, &["rate: 10/s}}  # measured"]);
    assert!(!notes.contains("add a later page"), "{notes}");
    // What another process has counted may have taken any time.
    let other = process(10).replace("1.7e9", "1.6e9");
    has(
        &refused(&[("web-1.prom", &other), ("web-2.prom", &second)]),
        &["add a later page"],
    );
}

#[test]
fn what_cannot_be_read_says_why() {
    has(
        &refused(&[("web.prom", &page(1_000.0, ""))]),
        &["add a later page"],
    );
    has(
        &refused(&[("web.prom", &(page(1_000.0, "") + "cut{off=\"a"))]),
        &["web.prom:5: this line"],
    );
    let answer = Recording::default()
        .histogram("http_server_requests_seconds", "job=web", &steady(1.0), 9.0)
        .text();
    has(
        &refused(&[("a.json", &answer[..answer.len() - 100])]),
        &["a.json:1", "cut off"],
    );
    has(
        &refused(&[(
            "a.json",
            r#"{"data": {"resultType": "scalar", "result": [1, "2"]}}"#,
        )]),
        &["not a Prometheus response with series"],
    );
}

#[test]
fn no_value_breaks_the_import() {
    let mut recording = Recording::default();
    recording
        .histogram(
            "http_server_requests_seconds",
            "job=web uri=/a",
            &steady(5.0)[..6],
            9.0,
        )
        .cpu("web", steady(0.1));
    recording.histogram(
        "http_client_requests_seconds",
        "job=web client_name=db",
        &steady(9.0)[..6],
        2.0,
    );
    let text = recording.text();
    let parts = Vec::from_iter(text.split_inclusive(['"', '[', ',']));
    let is_number = |at: &usize| parts[*at].starts_with(|c: char| c.is_ascii_digit());
    let numbers = Vec::from_iter((0..parts.len()).filter(is_number));
    let mut models = 0;
    for seed in crate::common::seeds(30) {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut parts = Vec::from_iter(parts.iter().map(|part| (*part).to_owned()));
        for _ in 0..random.usize(1..6) {
            let part = &mut parts[numbers[random.usize(..numbers.len())]];
            let value = [
                "0",
                "1e17",
                "1e-300",
                "-1",
                "1700000000.0001",
                "1800000000",
                "1e300",
            ][random.usize(..7)];
            *part = format!("{value}{}", &part[part.len() - 1..]);
        }
        if let Ok(found) = crate::common::run(&[("a.json", parts.concat().as_bytes())]) {
            let read = model::read(&found.model, "imported.yaml", &(), &[]);
            assert!(
                read.is_ok(),
                "seed {seed}: {}\n{}",
                read.unwrap_err().render(100, false),
                found.model
            );
            models += 1;
        }
    }
    assert!(models > 0, "every recording is refused");
}

#[test]
fn gauges_are_no_requests() {
    let gauges = "pod_condition{status=\"true\"} 1\nopen_requests{method=\"GET\"} 4\n";
    has(
        &refused(&[("web.prom", gauges)]),
        &["2 series do not look like"],
    );
    let answer = Recording::default()
        .gauge("pod_condition", "status=true job=web", 1.0)
        .text();
    has(&refused(&[("a.json", &answer)]), &["(pod_condition)"]);
}

/// The names and labels are those of Envoy 1.40.2's `/stats/prometheus`.
#[test]
fn one_page_of_envoy_is_enough_with_a_rate() {
    let page = r#"# TYPE envoy_cluster_upstream_rq counter
envoy_cluster_upstream_rq{envoy_response_code="200",envoy_cluster_name="api"} 950
envoy_cluster_upstream_rq{envoy_response_code="500",envoy_cluster_name="api"} 50
# TYPE envoy_cluster_upstream_rq_total counter
envoy_cluster_upstream_rq_total{envoy_cluster_name="api"} 1000
# TYPE envoy_cluster_upstream_rq_time histogram
envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="api",le="50"} 110
envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="api",le="100"} 590
envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="api",le="250"} 985
envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="api",le="500"} 1000
envoy_cluster_upstream_rq_time_bucket{envoy_cluster_name="api",le="+Inf"} 1000
envoy_cluster_upstream_rq_time_sum{envoy_cluster_name="api"} 100000
envoy_cluster_upstream_rq_time_count{envoy_cluster_name="api"} 1000
"#;
    let source = Source {
        name: "envoy.prom".into(),
        content: &mut page.as_bytes(),
        found: false,
    };
    let options = Options {
        name: "test".into(),
        rate: Some(40.0),
        ..Options::default()
    };
    let model = import(vec![source], &options).imported.unwrap().model;
    is_near(means(&model, "api").compute_ms, 100.0, &model);
    has(&model, &["rate: 40/s", "fail: 5%", "call: api."]);
}

#[test]
fn a_page_with_only_probes_is_refused_for_that_reason() {
    let page = page(4.0, "").replace("/a\\\"}", "/actuator/prometheus");
    let page = page.replace("jvm_threads_live", "disk_free_bytes");
    for files in [
        &[("shop.prom", &*page)][..],
        &[("shop-1.prom", &*page), ("shop-2.prom", &*page)],
    ] {
        let refusal = refused(files);
        has(&refusal, &["/actuator/prometheus", " 1 series "]);
        assert!(!refusal.contains("give no rate"), "{refusal}");
    }
}

#[test]
fn requests_whose_callers_had_given_up_are_failures() {
    let pages = [
        page(1_000.0, ""),
        page(1_120.0, "").replace("\"500\"", "\"499\""),
    ];
    let (model, _) = imported(&[("shop-1.prom", &pages[0]), ("shop-2.prom", &pages[1])]);
    has(&model, &["fail: 20%", "status 499"]);
}
