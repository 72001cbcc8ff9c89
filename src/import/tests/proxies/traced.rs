//! Traced requests go through the proxies that are configured in front of their services.

use super::containers::ENVOY;
use super::{has, layers, services};
use crate::common::{imported, route_in, run};

/// Traces with one request each: to the operation of a service, which may call that of another at a host.
fn traces(requests: &[(&str, &str, Option<[&str; 3]>)]) -> String {
    let mut spans = Vec::new();
    for (trace, (service, operation, call)) in (1..).zip(requests) {
        let mut span = |id: u32, kind: &str, service: &str, name: &str, host: &str| {
            let (start, duration) = (trace * 1_000_000 + id * 1_000, 30_000 - id * 5_000);
            let parent = if id > 1 {
                format!(r#""parentId": "{}","#, id - 1)
            } else {
                String::new()
            };
            spans.push(format!(
                r#"{{"traceId": "{trace}", "id": "{id}", {parent} "kind": "{kind}", "name": "{name}",
                "timestamp": {start}, "duration": {duration}, "localEndpoint": {{"serviceName": "{service}"}},
                "tags": {{"server.address": "{host}", "http.route": "{}"}}}}"#,
                route_in(name)
            ));
        };
        span(1, "SERVER", service, operation, "");
        if let Some([host, callee, operation]) = call {
            span(2, "CLIENT", service, operation, host);
            if !callee.is_empty() {
                span(3, "SERVER", callee, operation, "");
            }
        }
    }
    format!("[{}]", spans.join(","))
}

const NGINX: &str = "
upstream app { server app1:80; server app2:80; }
server {
  listen 80;
  location / { proxy_pass http://app; proxy_read_timeout 2s; }
  location /files/ { proxy_pass http://app/export/; proxy_read_timeout 300s; }
  location ~ ^/items/[0-9]+$ { proxy_pass http://app; proxy_read_timeout 1s; }
}";

#[test]
fn users_enter_through_the_proxy_and_take_the_route_of_their_path() {
    let operations = [
        "GET /home",
        "GET /export/all",
        "GET /items/{id}",
        "POST /orders",
    ];
    let traces = traces(&operations.map(|operation| ("app", operation, None)));
    let files = [("traces.json", &*traces), ("nginx.conf", NGINX)];
    let (model, notes) = imported(&files);
    has(&model, &["  GET_home:\n    target: nginx.GET_home\n"]);
    has(&model, &["GET_home:\n        - {call: app.GET_home, "]);
    let timeout = |target| layers(&model, target).pop();
    assert_eq!(timeout("app.GET_home"), Some("timeout: 2s"));
    assert_eq!(timeout("app.GET_export_all"), Some("timeout: 300s"));
    assert_eq!(timeout("app.GET_items_id"), Some("timeout: 1s"));
    // nginx sends a POST to a second server only if the first never got it.
    assert_eq!(
        layers(&model, "app.POST_orders")[0],
        "retry: {preset: haproxy, attempts: 100, once_per_instance: true}"
    );
    has(&notes, &["nginx: no trace shows this proxy"]);
    let files = files.map(|(name, text)| (name, text.as_bytes()));
    for measured in run(&files).unwrap().measured {
        has(&model, &[&format!("target: {}\n", measured.target)]);
    }
}

/// `ngx_http_upstream_test_next` of nginx 1.22 counts an answer only if it goes on to the next server.
#[test]
fn the_failed_answer_to_a_post_counts_against_a_server_only_if_it_is_retried() {
    let counts = |operations: &[&str], conditions: &str| {
        let requests = Vec::from_iter(operations.iter().map(|operation| ("app", *operation, None)));
        let next = format!("listen 80; proxy_next_upstream error timeout http_500 {conditions};");
        let nginx = NGINX.replace("listen 80;", &next);
        let (model, notes) = imported(&[("t.json", &traces(&requests)), ("nginx.conf", &nginx)]);
        let counts_errors = model.contains("failure_on: [unavailable, timeout, error]");
        (counts_errors, notes.contains("response to a POST"))
    };
    assert_eq!(counts(&["POST /orders"], ""), (false, false));
    assert_eq!(counts(&["POST /orders"], "non_idempotent"), (true, false));
    assert_eq!(counts(&["GET /home"], ""), (true, false));
    assert_eq!(counts(&["GET /home", "POST /orders"], ""), (true, true));
}

#[test]
fn a_proxy_drops_the_request_of_a_client_that_has_left() {
    let traces = traces(&[("app", "GET /home", None)]);
    let model = |name, text: &str| imported(&[("t.json", &traces), (name, text)]).0;
    has(
        &model("nginx.conf", NGINX),
        &["abandoned: cancel  # default: nginx"],
    );
    let one_route = NGINX.replace("300s;", "300s; proxy_ignore_client_abort on;");
    has(
        &model("nginx.conf", &one_route),
        &["abandoned: {assumed: cancel, or: [serve]"],
    );
    let ignoring = NGINX.replace("listen 80;", "listen 80; proxy_ignore_client_abort on;");
    has(
        &model("nginx.conf", &ignoring),
        &["abandoned: serve  # declared"],
    );
    has(
        &model("envoy.yaml", ENVOY),
        &["abandoned: {assumed: cancel, or: [serve]"],
    );
}

#[test]
fn users_enter_through_any_kind_of_proxy() {
    let traces = traces(&[("app", "GET /home", None)]);
    let (model, _) = imported(&[("traces.json", &traces), ("envoy.yaml", ENVOY)]);
    has(&model, &["target: envoy.GET_home"]);
    assert!(layers(&model, "app.GET_home").contains(&"timeout: 15s"));
}

#[test]
fn the_only_traced_entry_is_the_server_that_a_proxy_knows_by_its_address() {
    let traces = traces(&[("shop", "GET /home", None)]);
    let nginx = NGINX
        .replace("app1:80", "127.0.0.1:81")
        .replace("app2:80", "127.0.0.1:82");
    let (model, notes) = imported(&[("traces.json", &traces), ("nginx.conf", &nginx)]);
    assert_eq!(services(&model), ["shop", "nginx"]);
    assert_eq!(layers(&model, "shop.GET_home").pop(), Some("timeout: 2s"));
    has(&notes, &["assumed to be the traced service shop"]);
}

#[test]
fn a_proxy_that_no_traced_request_takes_is_noted() {
    let traces = traces(&[("shop", "GET /home", None), ("blog", "GET /posts", None)]);
    let (model, notes) = imported(&[("traces.json", &traces), ("nginx.conf", NGINX)]);
    has(&model, &["target: shop.GET_home"]);
    has(
        &notes,
        &["no traced request is known to go through this proxy to app"],
    );
}

/// The model and notes of `web`, which has these variables and calls `app` at this host.
fn with_caller(variables: &str, host: &str, callee: &str) -> (String, String) {
    let compose = format!(
        "services:\n  web: {{image: web, ports: ['80:80'], environment: [{variables}]}}\n  app: {{image: app}}\n  \
         lb: {{image: nginx, volumes: ['./nginx.conf:/etc/nginx/conf.d/default.conf']}}\n"
    );
    let traces = traces(&[("web", "GET /", Some([host, callee, "GET /home"]))]);
    let nginx = NGINX.replace("app1", "app").replace("app2", "app");
    imported(&[
        ("traces.json", &traces),
        ("compose.yaml", &compose),
        ("nginx.conf", &nginx),
    ])
}

#[test]
fn calls_go_through_the_proxy_to_which_their_caller_sends_them() {
    let (proxy, both) = ("A_URL=http://lb", "A_URL=http://lb, B_URL=http://app");
    for (variables, host) in [(proxy, "10.0.0.1"), ("", "lb"), (both, "lb")] {
        let (model, _) = with_caller(variables, host, "app");
        has(&model, &["call: lb.GET_home", "target: web."]);
        assert_eq!(layers(&model, "app.GET_home").pop(), Some("timeout: 2s"));
    }
    assert!(!with_caller(proxy, "app", "app").0.contains("call: lb"));
    let (model, notes) = with_caller(both, "10.0.0.1", "app");
    assert!(!model.contains("call: lb"));
    has(
        &notes,
        &["web: its settings name both app and the proxy lb"],
    );
}

#[test]
fn where_traces_end_at_a_proxy_their_time_is_that_of_its_servers() {
    let (model, _) = with_caller("", "lb", "");
    has(&model, &["call: lb.GET_home"]);
    assert_eq!(layers(&model, "app.GET_home").pop(), Some("timeout: 2s"));
    let app = model.split("\n  app:\n").nth(1).unwrap();
    has(app, &["20ms  # measured"]);
}

#[test]
fn without_traces_each_route_keeps_its_own_timeout() {
    let (model, _) = imported(&[("nginx.conf", NGINX)]);
    assert_eq!(layers(&model, "app.request").pop(), Some("timeout: 2s"));
    assert_eq!(layers(&model, "app.files").pop(), Some("timeout: 300s"));
}
