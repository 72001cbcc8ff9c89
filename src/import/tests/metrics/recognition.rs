//! Which series are the requests of which service, and that each is counted once. The right values follow from the two
//! scrapes in each file.

use super::recording::{Recording, steady};
use super::{data, has, is_near, lacks, means, page, with_account, workloads};
use stormglass_import::Redaction;

/// A target of a workload, with its rate, its own milliseconds and the share that fails.
type Route = (&'static str, f64, f64, f64);

#[test]
fn requests_are_found_by_type_unit_and_labels_and_have_one_owner() {
    let books = |ms| vec![("desk.GET_books", 10.0, ms, 0.0)];
    let two_routes = vec![
        ("web.GET_a", 10.0, 20.0, 0.0),
        ("web.GET_b", 10.0, 200.0, 0.0),
    ];
    let two_services = |desk, shelf| vec![(desk, 10.0, 20.0, 0.0), (shelf, 30.0, 5.0, 0.0)];
    let all: [(&str, Vec<Route>); _] = [
        ("spring-cpu-count", books(100.0)),
        ("spring-cpu-nanoseconds", books(100.0)),
        ("cpu-stands-still", books(20.0)),
        ("two-histograms", books(50.0)),
        ("milliseconds", books(20.0)),
        ("scraped-twice", books(20.0)),
        ("fastapi", vec![("desk.GET_books", 10.0, 100.0, 0.1)]),
        ("status-in-counter", vec![("desk.books", 10.0, 20.0, 0.2)]),
        ("no-unit", vec![("web.GET_a", 10.0, 200.0, 0.0)]),
        ("one-word-metric", vec![("web.GET_a", 10.0, 200.0, 0.0)]),
        ("http-target", two_routes.clone()),
        ("url-rule", two_routes),
        ("one-job", two_services("desk.GET_books", "shelf.GET_rows")),
        (
            "dotted-services",
            two_services("Library-Desk.GET_books", "Library-Shelf.GET_rows"),
        ),
        (
            "endpoint-label",
            vec![
                ("desk.GET_books", 10.0, 10.0, 0.0),
                ("desk.GET_report", 1.0, 900.0, 0.0),
            ],
        ),
        ("istio-outside", vec![("desk.request", 10.0, 30.0, 0.0)]),
        (
            "istio-gateway-refuses",
            vec![("istio-ingressgateway.request", 10.0, 0.0, 0.2)],
        ),
        ("proxy-twice", vec![("traefik.GET", 10.0, 0.0, 0.0)]),
        (
            "probes",
            vec![
                ("desk.GET_books", 10.0, 20.0, 0.0),
                ("desk.GET_health_records_id", 20.0, 20.0, 0.0),
                ("desk.GET_metrics_team_daily", 20.0, 20.0, 0.0),
            ],
        ),
        (
            "secret-routes",
            ["desk.GET_cart", "desk.GET_reset_id", "desk.GET_x"]
                .map(|target| (target, 10.0, 20.0, 0.0))
                .into(),
        ),
    ];
    for (name, routes) in all {
        let (model, _) = page(name);
        let right = Vec::from_iter(
            routes
                .iter()
                .map(|(target, rate, ..)| ((*target).to_owned(), *rate)),
        );
        assert_eq!(workloads(&model), right, "{name}:\n{model}");
        for (target, _, ms, failing) in routes {
            let found = means(&model, target);
            let errors = [
                (found.compute_ms + found.wait_ms - ms) / ms.max(1.0),
                found.failing - failing,
            ];
            assert!(
                errors.iter().all(|error| error.abs() < 0.02),
                "{name}: {errors:?}\n{model}"
            );
        }
    }
}

#[test]
fn the_other_end_of_a_proxy_is_a_service_or_a_third_party() {
    for (name, caller, callee, ms) in [
        ("proxy-twice", "traefik", "web", 200.0),
        (
            "istio-gateway-refuses",
            "istio-ingressgateway",
            "desk",
            30.0,
        ),
        ("istio-outside", "desk", "pay-example-com", 100.0),
    ] {
        let (model, _) = page(name);
        is_near(means(&model, caller).calls_of(callee), 1.0, &model);
        is_near(means(&model, callee).compute_ms, ms, &model);
        assert_eq!(model.matches("endpoints:").count(), 2, "{model}");
    }
}

#[test]
fn instances_limits_and_cpu_time_are_those_of_the_main_container() {
    for (name, settings, cpu_ms) in [
        ("exporter-moved", &["instances: 3 ", "cores: 1 "][..], None),
        ("container-restarted", &["cores: 0.5 "], None),
        ("behind-collector", &["instances: {assumed: 3,"], None),
        ("spring-cpu-count", &["cores: 2 "], None),
        ("spring-cpu-nanoseconds", &["cores: 2 "], Some(5.0)),
        ("sidecar-limit", &["cores: 0.5 "], Some(5.0)),
        ("database-pod", &["instances: 1 ", "cores: 1 "], Some(5.0)),
    ] {
        let (model, _) = page(name);
        has(&model, settings);
        if let Some(cpu_ms) = cpu_ms {
            is_near(means(&model, "desk").cpu_ms, cpu_ms, &model);
        }
    }
}

#[test]
fn replicas_of_prometheus_and_both_pages_of_the_kubelet_count_once() {
    let mut recording = Recording::default();
    for (replica, path) in [("a", "/metrics/cadvisor"), ("b", "/metrics/resource")] {
        let labels = format!("job=web uri=/a prometheus_replica={replica}");
        recording.histogram("http_server_requests_seconds", &labels, &steady(10.0), 20.0);
        let labels = format!("pod=web-0 container=main image=a job=kubelet metrics_path={path}");
        recording.counter("container_cpu_usage_seconds_total", &labels, steady(0.05));
    }
    let (model, _) = recording.imported();
    assert_eq!(workloads(&model), [("web.a".to_owned(), 10.0)]);
    is_near(means(&model, "web").cpu_ms, 5.0, &model);
}

#[test]
fn targets_of_one_job_are_services_only_if_their_routes_differ() {
    let targets = |second: &str| {
        let mut recording = Recording::default();
        for labels in ["instance=desk:80 path=/a", second] {
            recording.histogram(
                "http_request_duration_seconds",
                &format!("job=apps {labels}"),
                &steady(10.0),
                20.0,
            );
        }
        Vec::from_iter(
            workloads(&recording.imported().0)
                .into_iter()
                .map(|(target, _)| target),
        )
    };
    assert_eq!(targets("instance=shelf:80 path=/b"), ["desk.a", "shelf.b"]);
    assert_eq!(targets("instance=shelf:80 path=/a"), ["apps.a"]);
}

#[test]
fn a_user_names_the_metric_and_its_labels() {
    let mut recording = Recording::default();
    recording.histogram(
        "http_request_duration_seconds",
        "job=web method=GET",
        &steady(1.0),
        1.0,
    );
    // Its values are thousandths, and so 40 as milliseconds.
    for (result, rate) in [("ok", 9.0), ("error", 1.0)] {
        recording.histogram(
            "till",
            &format!("job=web action=pay result={result}"),
            &steady(rate),
            40_000.0,
        );
    }
    let text = recording.text();
    let (model, account) = with_account(
        &[("a.json", text.as_bytes())],
        &["till,route=action,status=result,unit=ms"],
    );
    assert_eq!(workloads(&model), [("web.pay".to_owned(), 10.0)]);
    is_near(means(&model, "web").compute_ms, 40.0, &model);
    is_near(means(&model, "web").failing, 0.1, &model);
    assert_eq!(account.unused[0].metric, "http_request_duration_seconds");
}

#[test]
fn the_unit_in_the_metadata_comes_before_that_of_a_family() {
    let text = String::from_utf8(data("pages/no-unit.prom"))
        .unwrap()
        .replace("duration s", "duration ms");
    let (model, _) = with_account(&[("a.prom", text.as_bytes())], &[]);
    is_near(means(&model, "web").compute_ms, 0.2, &model);
}

#[test]
fn a_service_that_waits_has_its_time_where_a_slow_fault_stretches_it() {
    let (model, _) = page("waiting");
    let pay = means(&model, "pay");
    is_near(pay.compute_ms, 200.0, &model);
    is_near(pay.cpu_ms, 2.0, &model);
}

#[test]
fn no_secret_in_a_path_is_shown_or_kept() {
    let (model, account) = page("secret-routes");
    lacks(&format!("{model}{account:?}").to_lowercase(), &["madeup"]);
    let mut recording = Recording::default();
    for path in ["/a?key=madeup1", "/a?key=madeup2", "http://me:madeup@web/a"] {
        recording.histogram(
            "http_server_requests_seconds",
            &format!("job=web uri={path}"),
            &steady(1.0),
            20.0,
        );
    }
    let kept = Redaction::default().apply(&recording.text());
    lacks(&kept, &["madeup"]);
    assert_eq!(
        crate::common::imported(&[("metrics.json", &kept)]).0,
        recording.imported().0
    );
}

#[test]
fn a_route_may_begin_with_its_method() {
    let mut recording = Recording::default();
    for labels in [
        "job=web endpoint=GET_/page",
        "job=web endpoint=GET_/metrics",
    ] {
        recording.histogram("app_latency_seconds", labels, &steady(10.0), 20.0);
    }
    assert_eq!(
        workloads(&recording.imported().0),
        [("web.GET_page".to_owned(), 10.0)]
    );
}

#[test]
fn a_missing_item_is_no_failure_of_an_rpc() {
    let mut recording = Recording::default();
    for (code, rate) in [
        ("OK", 6.0),
        ("NOT_FOUND error_type=a", 3.0),
        ("INTERNAL error_type=b", 1.0),
    ] {
        let labels = format!("job=web rpc_method=a.Web/Get rpc_status_code={code}");
        recording.histogram(
            "rpc_server_call_duration_seconds",
            &labels,
            &steady(rate),
            20.0,
        );
    }
    has(&recording.imported().0, &["fail: 10%"]);
}
