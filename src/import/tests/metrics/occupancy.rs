//! The usage of a pool, and the names that Micrometer gives to calls.

use super::{is_near, means, workloads};
use crate::common::{has, imported, lacks};

/// Two scrapes, 100 s apart. Each row is a series, and what it grows by.
fn scrapes(rows: &[(String, f64)]) -> String {
    let lines = rows.iter().map(|(series, growth)| {
        format!("{series} 0 1790000000000\n{series} {growth} 1790000100000\n")
    });
    lines.collect()
}

/// So many requests that take so many milliseconds each.
fn timer(metric: &str, labels: &str, count: f64, millis: f64) -> [(String, f64); 2] {
    [("count", count), ("sum", count * millis / 1e3)]
        .map(|(part, value)| (format!("{metric}_seconds_{part}{{{labels}}}"), value))
}

/// An order takes 250 ms: 50 ms for `stock`, 150 ms for `payment`, and 50 ms of its own.
fn shop(usage: &str, seconds: f64) -> String {
    let call = |class: &str, millis| {
        timer(
            "http_client_requests",
            &format!(
                r#"job="order",clientName="com.shop.{class}",http_method="GET",http_url="/{millis}""#
            ),
            1_000.0,
            millis,
        )
    };
    let served = timer(
        "http_server_requests",
        r#"job="order",method="POST",uri="/orders",status="200""#,
        1_000.0,
        250.0,
    );
    let usage = [(format!(r#"{usage}{{job="order"}}"#), seconds)];
    let rows = [
        &served[..],
        &call("StockClient", 50.0),
        &call("PaymentFeignClient", 150.0),
        &usage,
    ]
    .concat();
    let size = "db_client_connection_max{job=\"order\"} 6 1790000000000\n";
    imported(&[("a.prom", &(scrapes(&rows) + size))]).0
}

/// The endpoints that are called with a connection in hand.
fn held_calls(text: &str) -> Vec<String> {
    let model = model::read(text, "imported.yaml", &(), &[]).unwrap().model;
    let steps = model
        .services
        .iter()
        .flat_map(|service| &service.endpoints)
        .flat_map(|endpoint| &endpoint.steps);
    let held = steps.flat_map(|step| match step {
        model::Step::Hold { steps, .. } => &steps[..],
        _ => &[],
    });
    let callee = |step: &model::Step| match step {
        model::Step::Call { target, .. } => Some(model.services[target.service].name.clone()),
        _ => None,
    };
    held.filter_map(callee).collect()
}

#[test]
fn the_usage_of_a_pool_shows_which_calls_are_made_with_a_connection() {
    for (metric, unit) in [
        ("hikaricp_connections_usage_seconds_sum", 1.0),
        ("db_client_connection_use_time_seconds_sum", 1.0),
        ("db_client_connections_use_time_milliseconds_sum", 1e3),
    ] {
        for (millis, inside) in [
            (30.0, &[][..]),
            (95.0, &["stock"]),
            (195.0, &["payment"]),
            (245.0, &["payment", "stock"]),
        ] {
            let model = shop(metric, unit * millis);
            assert_eq!(held_calls(&model), inside, "{model}");
            has(&model, &["unseen-store: {size: 6}"]);
            lacks(&model, &["held_per", "\n  com:", "\n  shop:"]);
        }
    }
}

#[test]
fn a_feign_client_calls_the_service_that_has_its_route() {
    let server = |job: &str, uri: &str| {
        timer(
            "http_server_requests",
            &format!(r#"job="{job}",method="GET",uri="{uri}",status="200""#),
            1_000.0,
            if job == "web" { 50.0 } else { 20.0 },
        )
    };
    let call = timer(
        "http_client_requests",
        r#"job="web",clientName="a.b.Warehouse",http_method="GET",http_url="/items/{id}""#,
        1_000.0,
        20.0,
    );
    let (model, _) = imported(&[(
        "a.prom",
        &scrapes(&[server("web", "/page"), server("stock", "/items/{id}"), call].concat()),
    )]);
    assert_eq!(
        Vec::from_iter(means(&model, "web").calls),
        [("stock.GET_items_id".to_owned(), 1.0)]
    );
}

#[test]
fn an_instance_of_resilience4j_guards_the_calls_that_have_its_rate() {
    let call = |to: &str, count| {
        timer(
            "http_client_requests",
            &format!(r#"job="web",client_name="{to}",method="GET""#),
            count,
            10.0,
        )
    };
    let served = timer(
        "http_server_requests",
        r#"job="web",method="GET",uri="/page",status="200""#,
        1_000.0,
        90.0,
    );
    let guarded = timer(
        "resilience4j_circuitbreaker_calls",
        r#"job="web",name="backendA",kind="successful""#,
        3_000.0,
        10.0,
    );
    let metrics = scrapes(
        &[
            served,
            call("stock", 1_000.0),
            call("prices", 3_000.0),
            guarded,
        ]
        .concat(),
    );
    let settings = "spring.application.name: web\nresilience4j.circuitbreaker.instances.backendA.slidingWindowSize: 7";
    let (model, _) = imported(&[("a.prom", &metrics), ("application.yml", settings)]);
    has(&model, &["to-prices:\n    - circuit_breaker"]);
    lacks(&model, &["to-stock", "\n  backendA:"]);
}

/// Users send 20 req/s to `books` and 4 req/s to `loans`, which calls `books` once.
#[test]
fn a_service_behind_a_gateway_keeps_its_users_if_another_one_calls_it_too() {
    let passed = |to: &str, count, millis| {
        timer(
            "traefik_service_request_duration",
            &format!(r#"job="traefik",service="{to}@file",method="GET",code="200""#),
            count,
            millis,
        )
    };
    let served = |job: &str, count, millis| {
        timer(
            "http_request_duration",
            &format!(r#"job="{job}",route="/{job}",method="GET",status="200""#),
            count,
            millis,
        )
    };
    let rows = [
        passed("books", 2_000.0, 51.0),
        passed("loans", 400.0, 81.0),
        served("books", 2_400.0, 50.0),
        served("loans", 400.0, 80.0),
    ];
    let compose = "services:\n  traefik: {image: traefik, ports: ['80:80'], depends_on: [books, loans]}\n  \
                   books: {image: books}\n  loans: {image: loans, depends_on: [books]}";
    let (model, _) = imported(&[
        ("a.prom", &scrapes(&rows.concat())),
        ("compose.yaml", compose),
    ]);
    is_near(
        workloads(&model).iter().map(|(_, rate)| rate).sum(),
        24.0,
        &model,
    );
    is_near(means(&model, "loans").calls["books.GET_books"], 1.0, &model);
}

#[test]
fn instances_that_start_in_the_same_second_stay_apart() {
    let page = |start: f64, uptime: u32, count: u32| {
        let labels = r#"{application="web",method="GET",uri="/a",status="200"}"#;
        format!(
            "http_server_requests_seconds_count{labels} {count}\nhttp_server_requests_seconds_sum{labels} {}\n\
             process_start_time_seconds {start}\nprocess_uptime_seconds {uptime}\n",
            count / 100
        )
    };
    let [early, late] = [1_790_000_000.1, 1_790_000_000.2];
    let pages = [
        page(early, 100, 200),
        page(early, 200, 700),
        page(late, 100, 300),
        page(late, 200, 800),
    ];
    let names = [
        "web-1-1.prom",
        "web-1-2.prom",
        "web-2-1.prom",
        "web-2-2.prom",
    ];
    let (model, _) = imported(&Vec::from_iter(
        names.into_iter().zip(pages.iter().map(String::as_str)),
    ));
    is_near(workloads(&model)[0].1, 10.0, &model);
    has(&model, &["instances: {assumed: 2,"]);
}

#[test]
fn spring_cloud_gateway_passes_on_the_routes_of_its_services() {
    let served = |job: &str, uri: &str, count| {
        timer(
            "http_server_requests",
            &format!(r#"job="{job}",method="GET",uri="{uri}",status="200""#),
            count,
            20.0,
        )
    };
    let passed = |uri: &str, count| {
        timer(
            "spring_cloud_gateway_requests",
            &format!(r#"job="edge",routeUri="{uri}",httpMethod="GET""#),
            count,
            21.0,
        )
    };
    let rows = [
        served("edge", "UNKNOWN", 900.0),
        passed("lb://stock", 600.0),
        passed("http://prices:8080", 300.0),
        served("stock", "/items", 600.0),
        served("prices", "/prices", 300.0),
    ];
    let (model, _) = imported(&[("a.prom", &scrapes(&rows.concat()))]);
    assert_eq!(
        workloads(&model),
        [
            ("edge.GET_prices".to_owned(), 3.0),
            ("edge.GET_items".to_owned(), 6.0)
        ],
        "{model}"
    );
}

/// Users ask for both routes of `stock`, so that the counts do not show which of them `web` calls.
#[test]
fn a_call_goes_to_the_route_that_its_label_names() {
    let served = |job: &str, uri: &str, count| {
        timer(
            "http_server_requests",
            &format!(r#"job="{job}",method="GET",uri="{uri}",status="200""#),
            count,
            if job == "web" { 50.0 } else { 20.0 },
        )
    };
    let call = timer(
        "http_client_requests",
        r#"job="web",client_name="stock",method="GET",uri="/b""#,
        300.0,
        20.0,
    );
    let rows = [
        served("web", "/page", 300.0),
        served("stock", "/a", 500.0),
        served("stock", "/b", 700.0),
        call,
    ];
    let (model, _) = imported(&[("a.prom", &scrapes(&rows.concat()))]);
    assert_eq!(
        Vec::from_iter(means(&model, "web").calls),
        [("stock.GET_b".to_owned(), 1.0)]
    );
}
