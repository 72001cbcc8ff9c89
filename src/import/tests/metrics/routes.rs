//! What follows from several windows, and from CPU usage.

use super::recording::{Recording, SCRAPE, WINDOWS, steady};
use super::{has, is_near, lacks, means};
use crate::common::{imported, route_in};

const SERVER: &str = "http_server_request_duration_seconds";
const CLIENT: &str = "http_client_request_duration_seconds";

fn random(seed: u64) -> Vec<f64> {
    let mut random = fastrand::Rng::with_seed(seed);
    Vec::from_iter((0..WINDOWS).map(|_| f64::from(random.u32(130..170))))
}

fn sum(parts: &[(f64, &[f64])]) -> Vec<f64> {
    Vec::from_iter((0..WINDOWS).map(|at| {
        parts
            .iter()
            .map(|(each, counts)| each * counts[at])
            .sum::<f64>()
    }))
}

#[test]
fn calls_are_whole_numbers_where_the_counts_allow_it() {
    let (list, buy) = (random(1), sum(&[(0.3, &random(2))]));
    let calls = |of_list: f64, of_buy: f64| {
        let mut recording = Recording::default();
        recording
            .histogram(SERVER, "job=web http_route=/list", &list, 40.0)
            .histogram(SERVER, "job=web http_route=/buy", &buy, 90.0)
            .histogram(
                SERVER,
                "job=stock http_route=/item",
                &sum(&[(of_list, &list), (of_buy, &buy)]),
                10.0,
            );
        let compose =
            "services: {web: {image: a, environment: {URL: 'http://stock:80'}}, stock: {image: b}}";
        let (model, _) = imported(&[("m.json", &recording.text()), ("compose.yaml", compose)]);
        let each = ["web.list", "web.buy"].map(|route| means(&model, route).calls_of("stock"));
        (each, model.matches("choose:  # assumed").count())
    };
    assert_eq!(calls(0.98, 1.07), ([1.0, 1.0], 0));
    let ([of_list, of_buy], marked) = calls(1.0, 1.5);
    assert!(
        of_list == 1.0 && (of_buy - 1.5).abs() < 0.05 && marked == 1,
        "{of_list} {of_buy} {marked}"
    );
}

#[test]
fn the_mix_of_routes_shows_which_calls_what() {
    let (list, buy, slow) = (random(1), random(2), random(3));
    let mut recording = Recording::default();
    for (route, counts, ms) in [
        ("list", &list, 40.0),
        ("buy", &buy, 30.0),
        ("slow", &slow, 90.0),
    ] {
        recording.histogram(SERVER, &format!("job=web http_route=/{route}"), counts, ms);
    }
    recording.histogram(
        SERVER,
        "job=stock http_route=/item",
        &sum(&[(3.0, &list)]),
        10.0,
    );
    recording.histogram(SERVER, "job=stock http_route=/take", &buy, 20.0);
    let without_calls = recording.text();
    recording.histogram(
        CLIENT,
        "job=web server_address=stock",
        &sum(&[(3.0, &list), (1.0, &buy)]),
        12.5,
    );
    let compose =
        "services: {web: {image: a, environment: {URL: 'http://stock:80'}}, stock: {image: b}}";
    for (model, _) in [
        recording.imported(),
        imported(&[("m.json", &without_calls), ("compose.yaml", compose)]),
    ] {
        let calls = |route: &str| Vec::from_iter(means(&model, route).calls);
        assert_eq!(
            calls("web.list"),
            [("stock.item".to_owned(), 3.0)],
            "{model}"
        );
        assert_eq!(
            calls("web.buy"),
            [("stock.take".to_owned(), 1.0)],
            "{model}"
        );
        assert_eq!(calls("web.slow"), []);
        is_near(means(&model, "web.list").compute_ms, 10.0, &model);
        assert_eq!(model.matches("target: ").count(), 3, "{model}");
    }
}

#[test]
fn calls_that_take_longer_than_the_request_run_side_by_side() {
    let mut recording = Recording::default();
    recording.histogram(SERVER, "job=web", &steady(10.0), 40.0);
    for callee in ["a", "b", "c"] {
        recording.histogram(
            CLIENT,
            &format!("job=web server_address={callee}"),
            &steady(10.0),
            20.0,
        );
    }
    let (model, notes) = recording.imported();
    has(
        &(model + &notes),
        &["- parallel:", "assumed to run side by side"],
    );
}

#[test]
fn cpu_usage_divides_own_time_into_work_and_waiting() {
    let mut recording = Recording::default();
    recording
        .histogram(SERVER, "job=web", &steady(50.0), 30.0)
        .cpu("web", steady(0.5));
    // Sidecars and the sum of the pod are not its work.
    for others in ["container=istio-proxy image=b", "id=/pod"] {
        recording.counter(
            "container_cpu_usage_seconds_total",
            &format!("pod=web-5d9c-a {others}"),
            steady(0.3),
        );
    }
    let (model, _) = recording.imported();
    let web = means(&model, "web");
    is_near(web.cpu_ms, 10.0, &model);
    is_near(web.compute_ms, 30.0, &model);
    // On one core that is half used, 20 ms of work take 40. So little waiting stays a step of its own.
    let mut recording = Recording::default();
    recording
        .histogram(SERVER, "job=web", &steady(25.0), 45.0)
        .cpu("web", steady(0.5));
    let compose = "services: {web: {image: a, cpuset: '0'}}";
    let (model, _) = imported(&[("m.json", &recording.text()), ("compose.yaml", compose)]);
    is_near(means(&model, "web").cpu_ms, 20.0, &model);
    is_near(means(&model, "web").wait_ms, 5.0, &model);
}

#[test]
fn idle_work_is_not_the_work_of_rare_requests() {
    let mut recording = Recording::default();
    let (model, notes) = recording
        .histogram(SERVER, "job=web", &steady(0.1), 20.0)
        .cpu("web", steady(0.1))
        .imported();
    is_near(means(&model, "web").compute_ms, 40.0, &model);
    has(&notes, &["the rest is treated as background work"]);
}

#[test]
fn an_overload_gives_the_peak_and_no_times() {
    let is_over = |at: usize| (20..25).contains(&at);
    let counts = |over: f64, calm: f64| {
        Vec::from_iter((0..WINDOWS).map(|at| SCRAPE * if is_over(at) { over } else { calm }))
    };
    let mut recording = Recording::default();
    recording.histogram(SERVER, "job=web instance=a", &counts(0.0, 40.0), 10.0);
    recording.histogram(
        SERVER,
        "job=web instance=a part=2",
        &counts(150.0, 0.0),
        900.0,
    );
    recording.histogram(
        SERVER,
        "job=web instance=a http_response_status_code=503",
        &counts(50.0, 0.0),
        5.0,
    );
    let (model, notes) = recording.imported();
    is_near(means(&model, "web").compute_ms, 10.0, &model);
    has(
        &model,
        &["[{at: 0s, rate: 40/s}, {at: 300s, rate: 200/s}, {at: 375s, rate: 40/s}]"],
    );
    has(&notes, &["75 s of the recording were slow"]);
    lacks(&model, &["fail:"]);
}

#[test]
fn chance_is_no_profile() {
    let (model, _) = Recording::default()
        .histogram(SERVER, "job=web", &random(4), 10.0)
        .imported();
    lacks(&model, &["{at: "]);
}

#[test]
fn a_silent_database_gets_the_waiting_and_a_silent_worker_its_cpu_time() {
    let mut recording = Recording::default();
    recording
        .histogram(SERVER, "job=web", &steady(20.0), 30.0)
        .cpu("web", steady(0.1))
        .cpu("mailer", steady(0.4));
    let compose = "services: {web: {image: a, environment: {DB: 'postgres://db:5432/a', Q: 'redis://redis:6379'}}, \
                   mailer: {image: a, environment: {Q: 'redis://redis:6379'}}, db: {image: postgres}, redis: {image: redis}}";
    let (model, _) = imported(&[("m.json", &recording.text()), ("compose.yaml", compose)]);
    is_near(means(&model, "db").compute_ms, 25.0, &model);
    // Half a per cent of a core is taken for idle work.
    is_near(means(&model, "mailer").compute_ms, 19.75, &model);
    has(
        &model,
        &[
            "# assumed: the time in which its caller does not compute",
            "- publish: mailer-job",
        ],
    );
}

#[test]
fn beside_traces_metrics_give_the_rate_of_each_route() {
    let span = |id: u32, name: &str| {
        let start = 1_700_000_000_000_000_u64 + u64::from(id) * 1_000_000;
        format!(
            r#"{{"traceId":"{id:016}","id":"{id:016}","name":"{name}","kind":"SERVER","timestamp":{start},"duration":7000,"localEndpoint":{{"serviceName":"web"}},"tags":{{"http.route":"{}"}}}}"#,
            route_in(name)
        )
    };
    let traces = format!("[{},{}]", span(1, "GET /a"), span(2, "GET /b"));
    let mut recording = Recording::default();
    for (route, rate) in [("a", 90.0), ("b", 10.0)] {
        recording.histogram(
            SERVER,
            &format!("job=web http_request_method=GET http_route=/{route}"),
            &steady(rate),
            50.0,
        );
    }
    recording.histogram(CLIENT, "job=web server_address=mail", &steady(1.0), 5.0);
    let (model, notes) = imported(&[("traces.json", &traces), ("m.json", &recording.text())]);
    has(
        &notes,
        &["those in the metrics are not used", "mail: only metrics of"],
    );
    has(&model, &["rate: 90/s}", "rate: 10/s}", "compute: 7ms"]);
}

#[test]
fn the_time_for_which_a_limit_stops_a_service_is_not_its_own() {
    let mut recording = Recording::default();
    recording
        .histogram(SERVER, "job=web", &steady(10.0), 50.0)
        .cpu("web", steady(0.2));
    recording.counter(
        "container_cpu_cfs_throttled_seconds_total",
        "pod=web-5d9c-a container=main image=a",
        steady(0.25),
    );
    let (model, _) = recording.imported();
    is_near(means(&model, "web").wait_ms, 50.0 - 20.0 - 25.0, &model);
}

#[test]
fn requests_that_are_left_out_are_named() {
    let late = Vec::from_iter((0..WINDOWS).map(|at| if at == 30 { 900.0 } else { 0.0 }));
    let mut recording = Recording::default();
    recording.histogram(
        SERVER,
        "job=web http_route=/a?token=s3cret",
        &steady(95.0),
        30.0,
    );
    recording.histogram(SERVER, "job=web http_route=/report", &late, 900.0);
    recording.counter(
        &format!("{SERVER}_count"),
        "job=web http_route=/untimed",
        steady(1.0),
    );
    recording.histogram(CLIENT, "job=web server_address=stock", &steady(95.0), 5.0);
    recording.histogram(SERVER, "job=stock", &steady(100.0), 5.0);
    let (model, notes) = recording.imported();
    has(
        &notes,
        &[
            "stock: 5% of its requests have no known caller",
            "web.report: has requests only",
            "web: has counters of routes",
        ],
    );
    lacks(&(model + &notes), &["s3cret"]);
}

#[test]
fn statements_follow_each_other_and_a_caller_without_their_metrics_keeps_its_database() {
    let mut recording = Recording::default();
    for service in ["web", "admin"] {
        recording.histogram(SERVER, &format!("job={service}"), &steady(10.0), 27.0);
    }
    for statement in ["BEGIN", "INSERT", "COMMIT"] {
        let labels = format!(
            "job=web db_system_name=postgresql server_address=db db_operation_name={statement}"
        );
        recording.histogram(
            "db_client_operation_duration_seconds",
            &labels,
            &steady(10.0),
            10.0,
        );
    }
    let compose = "services: {web: {image: a, environment: {DB: 'postgres://db:5432/a'}}, \
                   admin: {image: a, environment: {DB: 'postgres://db:5432/a'}}, db: {image: postgres}}";
    let (model, _) = imported(&[("m.json", &recording.text()), ("compose.yaml", compose)]);
    lacks(&model, &["parallel"]);
    is_near(means(&model, "web").calls_of("db"), 3.0, &model);
    is_near(means(&model, "admin").calls_of("db"), 1.0, &model);
}

#[test]
fn paths_with_identifiers_are_one_route_with_a_name_of_its_own() {
    let mut recording = Recording::default();
    let paths = (1000..1040).map(|id| format!("/books/{id}"));
    for path in paths.chain(["/books", "/rows", "/rows/*"].map(str::to_owned)) {
        recording.histogram(
            SERVER,
            &format!("job=web http_method=GET http_target={path}"),
            &steady(1.0)[..2],
            5.0,
        );
    }
    let right = [
        ("books", 1.0),
        ("books_id", 40.0),
        ("rows", 1.0),
        ("rows_id", 1.0),
    ];
    assert_eq!(
        super::workloads(&recording.imported().0),
        right.map(|(name, rate)| (format!("web.GET_{name}"), rate))
    );
}
