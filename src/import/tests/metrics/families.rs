//! One system in each family: `web` gets 20 requests a second, works 10 ms, and calls `stock` twice, which takes 8 ms
//! and 1 ms of network. Besides, one request a second fails at once.

use super::recording::{Recording, SCRAPE, labels, steady};
use super::{has, is_near, lacks, means};
use serde_json::json;
use stormglass_import::Catalog;

/// The histograms of servers and of clients, and the labels of `web`, of its failures, of its calls, and of `stock`.
const FAMILIES: [[&str; 6]; 7] = [
    [
        "http_server_request_duration_seconds",
        "http_client_request_duration_seconds",
        "job=shop/web http_route=/a",
        "job=shop/web http_route=/a http_response_status_code=500",
        "job=shop/web server_address=stock.shop.svc.cluster.local",
        "job=shop/stock http_route=/b",
    ],
    [
        "rpc_server_call_duration_seconds",
        "rpc_client_call_duration_seconds",
        "job=web rpc_method=a.Web/Get rpc_response_status_code=OK",
        "job=web rpc_method=a.Web/Get rpc_response_status_code=INTERNAL",
        "job=web server_address=stock",
        "job=stock rpc_method=a.Stock/Get",
    ],
    [
        "http_server_requests_seconds",
        "http_client_requests_seconds",
        "job=pods application=web uri=/a status=200",
        "job=pods application=web uri=/a status=503",
        "job=pods application=web client_name=stock uri=/b",
        "job=pods application=stock uri=/b",
    ],
    [
        "istio_request_duration_milliseconds",
        "istio_request_duration_milliseconds",
        "reporter=destination source_workload=unknown destination_workload=web",
        "reporter=destination source_workload=unknown destination_workload=web response_code=200 grpc_response_status=14",
        "reporter=source source_workload=web destination_workload=stock",
        "reporter=destination source_workload=web destination_workload=stock",
    ],
    [
        "response_latency_ms",
        "response_latency_ms",
        "direction=inbound deployment=web",
        "direction=inbound deployment=web status_code=500",
        "direction=outbound deployment=web dst_deployment=stock",
        "direction=inbound deployment=stock",
    ],
    [
        "traces_spanmetrics_latency",
        "traces_service_graph_request_client_seconds",
        "service=web span_kind=SPAN_KIND_SERVER span_name=GET+/a",
        "service=web span_kind=SPAN_KIND_SERVER span_name=GET+/a status_code=STATUS_CODE_ERROR",
        "client=web server=stock",
        "service=stock span_kind=SPAN_KIND_SERVER span_name=GET+/b",
    ],
    [
        "traces_service_graph_request_server_seconds",
        "traces_service_graph_request_client_seconds",
        "client=user server=web connection_type=virtual_node",
        "client=user server=web connection_type=virtual_node failed=true",
        "client=web server=stock",
        "client=web server=stock",
    ],
];

fn record([server, client, web, failed, calls, stock]: [&str; 6], recording: &mut Recording) {
    recording
        .histogram(server, web, &steady(19.0), 28.0)
        .histogram(server, failed, &steady(1.0), 0.1);
    recording
        .histogram(client, calls, &steady(40.0), 9.0)
        .histogram(server, stock, &steady(40.0), 8.0);
}

#[track_caller]
fn check(model: &str) {
    let web = means(model, "web");
    is_near(web.compute_ms + web.wait_ms, 10.0, model);
    is_near(web.calls_of("stock"), 2.0, model);
    is_near(means(model, "stock").compute_ms, 8.0, model);
    has(
        model,
        &[
            "rate: 20/s}",
            "fail: 5%",
            "{from: web, to: stock, latency: 1ms}",
        ],
    );
    assert_eq!(model.matches("target: ").count(), 1, "{model}");
}

#[test]
fn each_family_gives_the_same_system() {
    for family in FAMILIES {
        let mut recording = Recording::default();
        record(family, &mut recording);
        let (model, _) = recording.imported();
        check(&model);
        // That of an exponential distribution is its mean.
        let deviation = means(&model, "stock").variance.sqrt();
        assert!((deviation / 8.0 - 1.0).abs() < 0.1, "{deviation}:\n{model}");
    }
}

#[test]
fn a_request_that_several_families_count_is_one() {
    let mut recording = Recording::default();
    for at in [0, 2, 3, 4, 5, 6] {
        let [server, client, web, failed, calls, stock] = FAMILIES[at];
        // The service graph's calls are there once.
        record(
            [
                server,
                if at == 6 { "other" } else { client },
                web,
                failed,
                calls,
                stock,
            ],
            &mut recording,
        );
    }
    let spans = "traces_spanmetrics_latency";
    recording.histogram(
        spans,
        "service=web span_kind=SPAN_KIND_INTERNAL span_name=render",
        &steady(20.0),
        3.0,
    );
    recording.histogram(
        FAMILIES[0][0],
        "job=shop/web http_route=/healthz",
        &steady(1.0),
        1.0,
    );
    check(&recording.imported().0);
}

#[test]
fn native_histograms_are_read_as_counters_and_as_rates() {
    // Half of the requests take 10 ms, and half 160 ms.
    let native = |count: f64| {
        let half = (count / 2.0).to_string();
        json!({"count": count.to_string(), "sum": (0.085 * count).to_string(),
            "buckets": [[0, "0.0096", "0.0104", half], [0, "0.153", "0.167", half]]})
    };
    for name in [
        "http_server_request_duration_seconds",
        "job:http_server_request_duration_seconds:rate5m",
        "",
    ] {
        let count = |at: f64| {
            if name.ends_with("seconds") {
                100.0 * at
            } else {
                100.0
            }
        };
        let points = (1..9)
            .map(|at| SCRAPE * f64::from(at))
            .map(|at| json!([at, native(count(at))]));
        let mut metric = labels(name, "service=web");
        metric.retain(|_, value| value != "");
        let (model, _) = Recording(vec![
            json!({"metric": metric, "histograms": Vec::from_iter(points)}),
        ])
        .imported();
        is_near(means(&model, "web").compute_ms, 85.0, &model);
        has(
            &model,
            &[
                "rate: 100/s}",
                "{weight: 50, value: {lognormal: {p50: 10ms",
                "p50: 160ms",
            ],
        );
    }
}

#[test]
fn stores_and_third_parties_take_as_long_as_their_callers_wait() {
    let mut recording = Recording::default();
    recording.histogram(FAMILIES[0][0], "job=web", &steady(20.0), 100.0);
    recording.histogram(
        FAMILIES[0][1],
        "job=web server_address=web.example.com",
        &steady(10.0),
        80.0,
    );
    recording.histogram(
        "db_client_operation_duration_seconds",
        "job=web db_system_name=postgresql",
        &steady(60.0),
        15.0,
    );
    let (model, _) = recording.imported();
    let web = means(&model, "web");
    is_near(web.compute_ms, 100.0 - 40.0 - 45.0, &model);
    is_near(web.calls_of("web-example-com"), 0.5, &model);
    is_near(means(&model, "postgresql").compute_ms, 15.0, &model);
    has(&model, &["external: true"]);
}

#[test]
fn the_services_behind_an_ingress_controller_are_not_its_own_service() {
    let mut recording = Recording::default();
    let labels =
        "job=ingress-nginx service=controller-metrics exported_service=web method=GET status=200";
    recording.histogram(
        "nginx_ingress_controller_request_duration_seconds",
        labels,
        &steady(10.0),
        30.0,
    );
    let (model, _) = recording.imported();
    assert_eq!(
        super::workloads(&model),
        [("ingress-nginx.GET".to_owned(), 10.0)]
    );
    is_near(means(&model, "web").compute_ms, 30.0, &model);
}

#[test]
fn a_server_is_asked_for_what_times_requests_by_its_metadata_and_labels() {
    let set = |names: &str| names.split_whitespace().map(str::to_owned).collect();
    let catalog = Catalog {
        names: set(
            "till_sum job_seconds_sum apiserver_request_duration_seconds_sum http_request_size_bytes_sum \
                    open_requests_count http.server.request.duration_sum",
        ),
        labelled: set("till_sum http_request_size_bytes_sum"),
        descriptions: serde_json::from_value(
            json!({"till": {"unit": "ms"}, "open_requests_count": {"type": "gauge"}}),
        )
        .unwrap(),
        labels: set("http.route"),
    };
    let queries = catalog.queries(&[]);
    let asked = Vec::from_iter(
        queries
            .iter()
            .map(|query| (query.name(), query.series("a=\"b\""))),
    );
    assert_eq!(
        asked,
        [
            (
                "http_server_request_duration_sum",
                r#"{"http.server.request.duration_sum",a="b"}"#.to_owned()
            ),
            ("till_milliseconds_sum", r#"till_sum{a="b"}"#.to_owned()),
        ]
    );
    has(&queries[0].text("", 60), &[r#""http.route","#]);
}

#[test]
fn a_mean_alone_leaves_the_spread_a_guess() {
    let mut recording = Recording::default();
    recording.histogram(FAMILIES[2][0], "application=web", &steady(20.0), 30.0);
    recording.0.truncate(2);
    let (model, notes) = recording.imported();
    is_near(means(&model, "web").compute_ms, 30.0, &model);
    has(
        &(model + &notes),
        &["the spread is assumed", "its capacity is a guess"],
    );
    lacks(&notes, &["10 ms"]);
}
