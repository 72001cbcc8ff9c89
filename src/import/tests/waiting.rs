//! What traces show beyond the calls of handlers: limits, CPU, sampling, and who the users are. The systems are made
//! up here, so their true settings are known.

use crate::common::imported;
use std::io::Write;

pub(crate) const SERVER: u8 = 2;
pub(crate) const CLIENT: u8 = 3;
pub(crate) const DB: &str = r#""attributes":{"db.system":"postgresql","server.address":"db"}"#;

/// A span as one line of OTLP/JSON: trace, id and parent; times in milliseconds; further keys.
pub(crate) fn span(
    resource: &str,
    [trace, id, parent]: [usize; 3],
    name: &str,
    kind: u8,
    [start, end]: [f64; 2],
    more: &str,
) -> String {
    let [start, end] = [start, end].map(|time| (time * 1e6) as u64 + 123_456);
    let comma = if more.is_empty() { "" } else { "," };
    format!(
        r#"{{"resourceSpans":[{{"resource":{{"attributes":{{{resource}}}}},"scopeSpans":[{{"spans":[{{"traceId":"{trace:032x}","spanId":"{id:016x}","parentSpanId":"{parent:016x}","name":"{name}","kind":{kind},"startTimeUnixNano":{start},"endTimeUnixNano":{end}{comma}{more}}}]}}]}}]}}"#
    ) + "\n"
}

const WEB: &str = r#""service.name":"web""#;

/// Requests that come at random, `rate` a second, and each need one of so many servers for 20 ms: when each came and
/// began.
pub(crate) fn served(rate: f64, servers: usize) -> Vec<(usize, f64, f64)> {
    let mut random = fastrand::Rng::with_seed(3);
    let (mut free, mut now) = (vec![0.0_f64; servers], 0.0_f64);
    let request = |trace| {
        now -= (1.0 - random.f64()).ln() * 1e3 / rate;
        let server = free.iter_mut().min_by(|a, b| a.total_cmp(b)).unwrap();
        let start = now.max(*server);
        *server = start + 20.0;
        (trace, now, start)
    };
    (1..=500).map(request).collect()
}

fn model(spans: impl IntoIterator<Item = String>) -> (String, String) {
    imported(&[("spans.jsonl", &spans.into_iter().collect::<String>())])
}

fn has(model: &str, lines: &[&str]) {
    lines
        .iter()
        .for_each(|line| assert!(model.contains(line), "{line} is missing:\n{model}"));
}

#[test]
fn a_wait_for_a_worker_is_neither_network_nor_a_cpu_limit() {
    for rate in [40.0, 90.0] {
        let (model, _) = model(
            served(rate, 2)
                .into_iter()
                .flat_map(|(trace, came, start)| {
                    [
                        span(
                            WEB,
                            [trace, 1, 0],
                            "GET /page",
                            SERVER,
                            [came - 2.0, start + 22.0],
                            "",
                        ),
                        span(
                            WEB,
                            [trace, 2, 1],
                            "GET",
                            CLIENT,
                            [came - 1.0, start + 21.0],
                            "",
                        ),
                        span(
                            r#""service.name":"stock""#,
                            [trace, 3, 2],
                            "GET /item",
                            SERVER,
                            [start, start + 20.0],
                            "",
                        ),
                    ]
                }),
        );
        has(
            &model,
            &[
                "workers: 2  # measured",
                "to: stock, latency: 2ms}",
                "compute: 20ms",
            ],
        );
        let (_, stock) = model.split_once("  stock:").unwrap();
        assert!(!stock.contains("cores"), "{model}");
    }
}

#[test]
fn a_wait_for_a_connection_is_a_pool_and_no_work_of_the_database() {
    let (model, _) = model(
        served(80.0, 2)
            .into_iter()
            .flat_map(|(trace, came, start)| {
                [
                    span(
                        WEB,
                        [trace, 1, 0],
                        "GET /page",
                        SERVER,
                        [came - 5.0, start + 20.0],
                        "",
                    ),
                    span(
                        WEB,
                        [trace, 2, 1],
                        "pg-pool.connect",
                        CLIENT,
                        [came, start],
                        DB,
                    ),
                    span(
                        WEB,
                        [trace, 3, 1],
                        "SELECT",
                        CLIENT,
                        [start, start + 20.0],
                        DB,
                    ),
                ]
            }),
    );
    has(
        &model,
        &[
            "pools: {db: {size: 2}}  # measured",
            "- hold: db",
            "SELECT:\n        - compute: 20ms",
        ],
    );
    assert!(!model.contains("connect:"), "{model}");
}

#[test]
fn an_event_loop_computes_in_turn_and_sleeps_side_by_side() {
    let node =
        r#""service.name":"web","service.instance.id":"a","telemetry.sdk.language":"nodejs""#;
    let with = |servers| {
        let requests = served(20.0, servers).into_iter();
        model(requests.map(|(trace, _, start)| {
            span(
                node,
                [trace, 1, 0],
                "GET /page",
                SERVER,
                [start, start + 20.0],
                "",
            )
        }))
        .0
    };
    has(&with(1), &["workers: 1  # measured", "threading: async"]);
    let sleeping = with(100);
    let share = sleeping
        .split("cpu_share: {assumed: ")
        .nth(1)
        .and_then(|rest| rest.split('%').next());
    assert!(share.unwrap().parse::<f64>().unwrap() < 20.0, "{sleeping}");
}

#[test]
fn probes_are_not_users_but_requests_from_a_browser_are() {
    let probe = r#""attributes":{"user_agent.original":"kube-probe/1.30"}"#;
    let [admin, item] =
        ["admin", "item"].map(|it| format!(r#""attributes":{{"http.route":"/{it}"}}"#));
    let (model, notes) = model([
        span(WEB, [1, 1, 0], "GET /", SERVER, [0.0, 1.0], probe),
        span(WEB, [2, 1, 0], "GET /healthz", SERVER, [10.0, 11.0], ""),
        span(WEB, [3, 1, 0], "GET /admin", SERVER, [20.0, 21.0], &admin),
        span(WEB, [4, 1, 77], "GET /item", SERVER, [30.0, 31.0], &item),
    ]);
    let targets: Vec<&str> = model
        .lines()
        .filter_map(|line| line.trim().strip_prefix("target: "))
        .collect();
    assert_eq!(targets, ["web.GET_admin", "web.GET_item"]);
    has(&notes, &["web.GET_healthz (1)", "are not users"]);
}

#[test]
fn sampled_traces_count_by_their_probability() {
    let outcomes = [
        r#""status":{"code":2},"traceState":"ot=th:0""#,
        r#""traceState":"ot=th:fd70a""#,
    ];
    let times = |trace: usize| [trace as f64 * 100.0, trace as f64 * 100.0 + 10.0];
    let (model, _) = model((1..=10).map(|trace| {
        span(
            WEB,
            [trace, 1, 0],
            "GET /",
            SERVER,
            times(trace),
            outcomes[trace % 2],
        )
    }));
    // One in 101.
    has(&model, &["fail: 0.99%"]);
}

#[test]
fn pods_that_follow_each_other_are_one_instance() {
    let (model, _) = model((1..=6).map(|pod| {
        let resource = format!(r#"{WEB},"k8s.pod.name":"web-{pod}""#);
        span(
            &resource,
            [pod, 1, 0],
            "GET /",
            SERVER,
            [pod as f64 * 1e3, pod as f64 * 1e3 + 9.0],
            "",
        )
    }));
    has(&model, &["instances: {assumed: 1,"]);
}

#[test]
fn namespaces_keep_services_apart_and_a_deployment_joins_its_spans() {
    let api =
        |namespace: &str| format!(r#""service.name":"api","service.namespace":"{namespace}""#);
    let spans = [
        span(&api("shop"), [1, 1, 0], "GET /a", SERVER, [0.0, 9.0], ""),
        span(
            &api("billing"),
            [2, 1, 0],
            "GET /b",
            SERVER,
            [20.0, 29.0],
            "",
        ),
        span(
            r#""service.name":"front","k8s.deployment.name":"web""#,
            [3, 1, 0],
            "GET /c",
            SERVER,
            [40.0, 49.0],
            "",
        ),
    ];
    let manifest =
        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3}}";
    let (model, _) = imported(&[("spans.jsonl", &spans.concat()), ("k8s.yaml", manifest)]);
    has(
        &model,
        &[
            "  api-shop:",
            "  api-billing:",
            "  front:\n    instances: 3",
        ],
    );
}

#[test]
fn a_broker_in_manifests_is_a_queue() {
    let compose = "services: {shop: {image: a, environment: {KAFKA_ADDR: 'kafka:9092'}}, \
                   billing: {image: b, environment: {KAFKA_ADDR: 'kafka:9092'}}, kafka: {image: apache/kafka}}";
    let (model, _) = imported(&[("compose.yaml", compose)]);
    has(
        &model,
        &[
            "- publish: kafka-messages",
            "consumer: billing.request",
            "target: shop.request",
        ],
    );
    assert_eq!(model.matches("target:").count(), 1, "{model}");
}

/// A request with one span of 10 ms, field by field as in `trace.proto`.
#[test]
fn binary_otlp_is_read_plain_framed_and_compressed() {
    let field =
        |number: u8, content: &[u8]| [&[number << 3 | 2, content.len() as u8], content].concat();
    let time = |number: u8, nanos: u64| [&[number << 3 | 1][..], &nanos.to_le_bytes()].concat();
    let name = [field(1, b"service.name"), field(2, &field(1, b"web"))].concat();
    let span = [
        field(1, &[1; 16]),
        field(2, &[1; 8]),
        field(5, b"GET /a/{id}"),
        time(7, 5),
        time(8, 10_000_005),
    ]
    .concat();
    let plain = field(
        1,
        &[field(1, &field(1, &name)), field(2, &field(2, &span))].concat(),
    );
    let framed = [&(plain.len() as u32).to_be_bytes()[..], &plain].concat();
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(&framed).unwrap();
    for bytes in [plain.clone(), framed, packed.finish().unwrap()] {
        has(
            &crate::common::imported_bytes("spans", &bytes),
            &["GET_a_id:\n        - compute: 10ms"],
        );
    }
    let cut = crate::common::run(&[("spans", &plain[..plain.len() - 3])]).unwrap_err();
    assert!(cut.message.contains("cut off"), "{cut}");
}

#[test]
fn statements_that_begin_in_one_millisecond_keep_their_order_and_their_connection() {
    let (model, _) = model((1..=20).flat_map(|trace| {
        // Whole milliseconds, without the offset that `span` adds.
        let at = |times: [f64; 2]| times.map(|time| 100.0 * trace as f64 + time - 0.123_455);
        [
            span(
                WEB,
                [trace, 1, 0],
                "POST /order",
                SERVER,
                at([0.0, 15.0]),
                "",
            ),
            span(
                WEB,
                [trace, 2, 1],
                "pg-pool.connect",
                CLIENT,
                at([2.0, 2.1]),
                DB,
            ),
            span(WEB, [trace, 3, 1], "BEGIN", CLIENT, at([2.0, 2.4]), DB),
            span(WEB, [trace, 4, 1], "INSERT", CLIENT, at([2.0, 12.0]), DB),
            span(WEB, [trace, 5, 1], "COMMIT", CLIENT, at([13.0, 14.0]), DB),
        ]
    }));
    let held: Vec<&str> = model
        .lines()
        .skip_while(|line| !line.contains("hold: db"))
        .filter_map(|line| line.strip_prefix("            - {call: db."))
        .collect();
    assert_eq!(held, ["BEGIN}", "INSERT}", "COMMIT}"], "{model}");
}

/// Requests of 20 ms that never meet may need a whole core. If two at a time are no slower, one core is too few.
#[test]
fn cores_that_no_file_states_are_assumed_as_far_as_the_traces_allow() {
    let go = r#""service.name":"web","telemetry.sdk.language":"go""#;
    let fewest = |rate: f64, servers: usize| {
        let request = |(trace, _, start)| {
            span(
                go,
                [trace, 1, 0],
                "GET /",
                SERVER,
                [start, start + 20.0],
                "",
            )
        };
        let (model, _) = model(served(rate, servers).into_iter().map(request));
        let (_, range) = model
            .split_once("cores: {assumed: 64, between: [")
            .unwrap_or_else(|| panic!("{model}"));
        range.split(',').next().unwrap().parse::<u32>().unwrap()
    };
    assert_eq!([fewest(0.02, 1), fewest(2.0, 2)], [1, 2]);
}

/// Two connections, each held for two statements; no span shows the wait for one.
#[test]
fn a_pool_without_spans_is_found_and_its_wait_is_no_work() {
    let with = |connections: usize, is_in_span: bool| {
        let request = |(trace, came, start): (usize, f64, f64)| {
            let begin = if is_in_span { came - 5.0 } else { start };
            [
                span(
                    WEB,
                    [trace, 1, 0],
                    "GET /page",
                    SERVER,
                    [begin, start + 20.0],
                    "",
                ),
                span(
                    WEB,
                    [trace, 2, 1],
                    "SELECT",
                    CLIENT,
                    [start, start + 8.0],
                    DB,
                ),
                span(
                    WEB,
                    [trace, 3, 1],
                    "UPDATE",
                    CLIENT,
                    [start + 8.0, start + 20.0],
                    DB,
                ),
            ]
        };
        model(served(80.0, connections).into_iter().flat_map(request)).0
    };
    let model = with(2, true);
    has(
        &model,
        &["pools: {db: {size: 2}}  # measured", "- compute: 5ms"],
    );
    assert!(!model.contains("compute: 0s"), "{model}");
    // Neither chance nor a limit of workers shows the size of a pool.
    for model in [with(100, true), with(2, false)] {
        has(&model, &["pools: {db: {size: {assumed: 100, "]);
    }
}
