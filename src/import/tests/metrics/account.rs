//! The account of what was read, and the gaps that keep a model from its tick.

use super::recording::{Recording, steady};
use super::{page, with_account};
use stormglass_import::{GapKind, MetricUse};

#[test]
fn the_account_has_each_metric_with_its_routes_and_its_rate() {
    let (_, account) = page("fastapi");
    let lines = |all: &[MetricUse]| {
        Vec::from_iter(all.iter().map(|line| {
            format!(
                "{} {} {:?} {:.1}",
                line.service, line.metric, line.routes, line.rate
            )
        }))
    };
    assert_eq!(
        lines(&account.used),
        [r#"desk http_request_duration_seconds ["GET /books"] 10.0"#]
    );
    assert_eq!(
        lines(&account.probes),
        [r#"desk http_request_duration_seconds ["GET /health"] 5.0"#]
    );
    assert_eq!(
        lines(&account.unused),
        ["desk http_request_duration_highr_seconds [] 15.0"]
    );
}

#[test]
fn each_thing_that_is_not_known_is_a_gap() {
    const SERVER: &str = "http_server_requests_seconds";
    const WEB: &str = "web: {image: a, cpus: 1, cpuset: '0-1', command: 'gunicorn --workers 2 --threads 4 app:app'}";
    let gaps = |services: &str, change: &dyn Fn(&mut Recording) -> &mut Recording| {
        let mut recording = Recording::default();
        recording
            .histogram(SERVER, "job=web uri=/a cluster=a", &steady(10.0), 20.0)
            .cpu("web", steady(0.1));
        let (text, compose) = (
            change(&mut recording).text(),
            format!("services: {{{services}}}"),
        );
        let (_, account) = with_account(
            &[
                ("a.json", text.as_bytes()),
                ("compose.yaml", compose.as_bytes()),
            ],
            &[],
        );
        Vec::from_iter(account.gaps.iter().map(|gap| gap.kind))
    };
    assert_eq!(gaps(WEB, &|same| same), []);
    assert_eq!(gaps("web: {image: a}", &|same| same), [GapKind::Capacity]);
    assert_eq!(
        gaps(&format!("{WEB}, mail: {{image: b}}"), &|same| same)[0],
        GapKind::NoData
    );
    let more = gaps(WEB, &|all| {
        all.counter("shop_requests_total", "job=web method=GET", steady(30.0))
    });
    assert_eq!(more, [GapKind::Unexplained]);
    let other_cluster = gaps(WEB, &|all| {
        all.histogram(SERVER, "job=web uri=/a cluster=b", &steady(1.0), 20.0)
    });
    assert_eq!(other_cluster, [GapKind::Uncertain]);
    let too_much_cpu = gaps(WEB, &|all| {
        all.counter(
            "container_cpu_usage_seconds_total",
            "pod=web-5d9c-a container=main id=b job=kubelet",
            steady(2.0),
        )
    });
    assert_eq!(too_much_cpu[0], GapKind::Impossible);
    let long_calls = gaps(WEB, &|all| {
        all.histogram(
            "http_client_requests_seconds",
            "job=web client_name=pay.example.com",
            &steady(10.0),
            90.0,
        )
    });
    assert_eq!(long_calls[0], GapKind::Impossible);
}

#[test]
fn a_partial_response_is_a_gap() {
    let text = Recording::default()
        .histogram(
            "http_server_requests_seconds",
            "job=web",
            &steady(5.0),
            20.0,
        )
        .text();
    let text = text.replacen('{', r#"{"isPartial": true, "#, 1);
    assert_eq!(
        with_account(&[("a.json", text.as_bytes())], &[]).1.gaps[0].kind,
        GapKind::Partial
    );
}

#[test]
fn rates_that_match_no_service_are_the_first_gap() {
    let compose = b"services: {web: {image: a, ports: ['80:80']}}";
    for (columns, gap) in [("site,app", Some(GapKind::Unexplained)), ("web,app", None)] {
        let table =
            format!("Time,{columns}\n2026-03-14 12:00:00,90,30\n2026-03-14 12:01:00,95,31\n");
        let (_, account) = with_account(
            &[("rates.csv", table.as_bytes()), ("compose.yaml", compose)],
            &[],
        );
        assert_eq!(account.gaps.first().map(|gap| gap.kind), gap);
    }
}
