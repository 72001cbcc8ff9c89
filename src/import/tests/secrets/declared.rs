//! What is declared keeps its name, and stays apart from all else that is.

use super::{endpoints, model_of, requests, said, series, span};
use crate::common::has;
use serde_json::{Value, json};

/// Pairs that differ only in what could be a value, or in what a model cannot spell.
const ROUTES: &str = "/api/1.0/export /api/2.0/export /rest/api/2/issue /rest/api/3/issue /api/2024-01/orders \
    /api/2026-07/orders /customer/orders.list /customer/orders.export /auth/SAMLLogin /auth/OIDCLogin /users/@me \
    /users/@all /video/240p /video/1080p /stores/san-diego-west /stores/san-jose-north /a/b /a_b /tags/{id} /tags/{id?} \
    /pages/(?P<pk>[0-9]+)/edit /pages/(?P<pk>[0-9]+)/show";

fn services(files: &[(&str, &str)]) -> Vec<String> {
    let services = model_of(files).services.into_iter();
    let mut names: Vec<_> = services.map(|service| service.name).collect();
    names.sort();
    names
}

#[test]
fn each_route_is_an_endpoint_after_a_single_request() {
    let routes: Vec<_> = ROUTES.split(' ').collect();
    for file in [
        requests("http.route", &routes),
        requests("url.template", &routes),
        series("http_route", &routes, 1),
    ] {
        let files = [("recording", &*file)];
        assert_eq!(endpoints(&files, "web").len(), routes.len());
        has(&said(&files), &routes);
    }
}

#[test]
fn a_route_names_a_span_that_is_named_after_its_path() {
    let tags = json!({"http.route": "/users/{name}"});
    let spans = (1..=9).map(|trace| span(trace, 1, "SERVER", "GET /users/gwendolyn", tags.clone()));
    let traces = Value::from_iter(spans).to_string();
    assert_eq!(endpoints(&[("t.json", &traces)], "web"), ["GET_users_name"]);
}

#[test]
fn methods_and_templates_in_the_names_of_spans_stay() {
    let names = [
        "/shop.v1.Cart/Get",
        "/shop.v2.Cart/Get",
        "kyc.Checks/GetAMLHits",
        "GET /api/2/issue/{key}",
        "GET /api/3/issue/{key}",
        "Select items from cart",
    ];
    assert_eq!(
        endpoints(&[("t.json", &requests("name", &names))], "web"),
        [
            "GET_api_2_issue_key",
            "GET_api_3_issue_key",
            "Get",
            "GetAMLHits",
            "Get_2",
            "Select_items_from_cart"
        ]
    );
}

#[test]
fn a_location_applies_to_the_route_with_its_version() {
    let traces = requests("http.route", &["/api/1.0/export", "/api/2.0/export"]);
    let nginx = "upstream web { server web:80; }
        server {
          location /api/2.0/ { proxy_pass http://web; proxy_read_timeout 60s; }
          location / { proxy_pass http://web; proxy_read_timeout 1s; }
        }";
    let text = said(&[("t.json", &traces), ("nginx.conf", nginx)]);
    for (endpoint, timeout) in [("1_0", "timeout: 1s"), ("2_0", "timeout: 60s")] {
        let layers = crate::proxies::layers(&text, &format!("web.GET_api_{endpoint}_export"));
        assert_eq!(layers, [timeout], "{text}");
    }
}

#[test]
fn services_keep_their_names() {
    let names = [
        "SAPGwFwdSvc",
        "ora19cprd01db",
        "orders-maria-db",
        "sms-4915112345678",
        "users-maria-db",
    ];
    let spans = (1..).zip(names).map(|(trace, name)| {
        let mut span = span(trace, 1, "SERVER", "get", json!({}));
        span["localEndpoint"]["serviceName"] = name.into();
        span
    });
    let traces = Value::from_iter(spans).to_string();
    let compose = names.map(|name| format!("{name}: {{image: {name}}}"));
    let compose = format!("services: {{{}}}", compose.join(", "));
    for file in [traces, series("job", &names, 60), compose] {
        assert_eq!(services(&[("file", &file)]), names);
    }
}

#[test]
fn names_that_a_model_spells_alike_stay_apart() {
    let long = "a-service-whose-name-is-longer-than-any-that-a-model-should-have";
    for [one, other] in [
        ["pay.eu".to_owned(), "pay-eu".to_owned()],
        [format!("{long}-in"), format!("{long}-out")],
    ] {
        let compose = format!("services: {{{one}: {{image: a}}, {other}: {{image: b}}}}");
        let manifests = [&one, &other].map(|name| crate::platforms::single(name, 1, ""));
        for file in [compose, manifests.concat()] {
            assert_eq!(services(&[("file.yaml", &file)]).len(), 2, "{file}");
        }

        let mut spans = vec![span(1, 1, "SERVER", "get", json!({}))];
        for (id, queue) in [(2, &one), (3, &other)] {
            let tags = json!({"messaging.destination.name": queue});
            spans.push(span(1, id, "PRODUCER", "send", tags.clone()));
            let mut consumer = span(id, 1, "CONSUMER", "process", tags);
            consumer["localEndpoint"]["serviceName"] = format!("worker{id}").into();
            spans.push(consumer);
        }
        let traces = Value::from(spans).to_string();
        assert_eq!(model_of(&[("t.json", &traces)]).queues.len(), 2);
    }
}

#[test]
fn the_queues_of_one_template_are_named_after_it() {
    let mut spans = vec![span(1, 1, "SERVER", "get", json!({}))];
    for (id, user) in [(2, "anna"), (3, "boris")] {
        let tags = json!({
            "messaging.destination.name": format!("inbox.{user}"),
            "messaging.destination.template": "inbox.{user}",
        });
        spans.push(span(1, id, "PRODUCER", "send", tags.clone()));
        let mut consumer = span(id, 1, "CONSUMER", "process", tags);
        consumer["localEndpoint"]["serviceName"] = "worker".into();
        spans.push(consumer);
    }
    let model = model_of(&[("t.json", &Value::from(spans).to_string())]);
    let names = Vec::from_iter(model.queues.iter().map(|queue| queue.name.as_str()));
    assert_eq!(names, ["inbox-user"]);
}

#[test]
fn jobs_that_become_one_service_are_named() {
    let text = said(&[("m.json", &series("job", &["pay eu", "pay-eu"], 60))]);
    has(&text, &["pay eu, pay-eu", "one service, pay-eu"]);
}
