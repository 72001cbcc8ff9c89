//! Gateway API and Ingresses.

use super::{application, has, lacks, layers, pods, service, traces};
use crate::common::imported;

const USERS: &str = "target: api.request";
const BACKEND: &str = "backendRefs: [{name: api, port: 80}]";

fn route(kind: &str, parent: &str, rules: &str) -> String {
    format!(
        "---\napiVersion: gateway.networking.k8s.io/v1\nkind: {kind}\nmetadata: {{name: api}}\n\
         spec: {{parentRefs: [{{{parent}}}], rules: [{rules}]}}\n"
    )
}

fn ingress(name: &str, annotations: &[&str]) -> String {
    let annotations = annotations
        .iter()
        .map(|one| format!("nginx.ingress.kubernetes.io/{one}"));
    format!(
        "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {{name: {name}, annotations: {{{}}}}}\n\
         spec: {{ingressClassName: nginx, rules: [{{http: {{paths: [{{path: /, backend: {{service: {{name: {name}}}}}}}]}}}}]}}\n",
        annotations.collect::<Vec<_>>().join(", ")
    )
}

/// The model and the notes for `api`, `next` and these objects.
fn with(objects: &str) -> (String, String) {
    let manifests = application("api", 2, &[]) + &application("next", 1, &[]);
    imported(&[("k8s.yaml", &manifests), ("routes.yaml", objects)])
}

#[test]
fn a_route_gives_users_its_timeouts_and_retries() {
    let rule = format!(
        "{{{BACKEND}, timeouts: {{request: 2s, backendRequest: 500ms}}, retry: {{attempts: 3, codes: [503], backoff: 50ms}}}}"
    );
    let (model, notes) = with(&route("HTTPRoute", "name: edge", &rule));
    let retry =
        "retry: {attempts: 4, retry_on: [timeout, rejected_by_callee, unavailable], backoff: 50ms}";
    assert_eq!(
        layers(&model, USERS),
        ["timeout: 2s", retry, "timeout: 500ms"]
    );
    lacks(&model, "target: next");
    lacks(&notes, "routes.yaml: left out");
    let (model, _) = with(&route(
        "HTTPRoute",
        "name: edge",
        &format!("{{{BACKEND}, retry: {{}}}}"),
    ));
    has(&model, &["attempts: {assumed: 3, between: [2, 4]"]);
}

#[test]
fn istio_as_the_gateway_adds_its_defaults() {
    let gateway = "apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {name: edge}\n\
                   spec: {gatewayClassName: istio}\n";
    let rule = format!("{{{BACKEND}, timeouts: {{request: 2s, backendRequest: 500ms}}}}");
    let (model, _) = with(&(gateway.to_owned() + &route("HTTPRoute", "name: edge", &rule)));
    assert_eq!(
        layers(&model, USERS),
        ["timeout: 500ms", "retry: {preset: istio}"]
    );
}

#[test]
fn backends_share_the_users_by_weight() {
    let rule = "{backendRefs: [{name: api, weight: 3}, {name: next}]}";
    for kind in ["HTTPRoute", "GRPCRoute"] {
        let (model, _) = with(&route(kind, "name: edge", rule));
        let rate = |name: &str| {
            model
                .split(&format!("target: {name}.request"))
                .nth(1)
                .unwrap()
                .lines()
                .nth(1)
        };
        has(rate("api").unwrap(), &["rate: 7.5/s"]);
        has(rate("next").unwrap(), &["rate: 2.5/s"]);
    }
}

#[test]
fn a_route_of_a_service_is_for_calls_to_it() {
    let mut manifests = application("web", 1, &["api"]) + &service("api", "app: api", "http");
    for version in ["v1", "v2"] {
        let (name, labels) = (
            format!("api-{version}"),
            format!("app: api, version: {version}"),
        );
        manifests += &(pods(&name, 1, &labels, &[]) + &service(&name, &labels, "http"));
    }
    let rule = "{backendRefs: [{name: api-v1, weight: 90}, {name: api-v2, weight: 10}], timeouts: {request: 1s}}";
    let routes = route("HTTPRoute", "kind: Service, group: '', name: api", rule);
    let (model, _) = imported(&[("k8s.yaml", &manifests), ("routes.yaml", &routes)]);
    assert_eq!(layers(&model, "call: api.request"), ["timeout: 1s"]);
    has(&model, &["balancer: {weighted: [90, 10], preset: envoy}"]);
    lacks(&model, USERS);
}

#[test]
fn the_longest_prefix_wins_whatever_the_order() {
    let rules = format!(
        "{{{BACKEND}, timeouts: {{request: 2s}}}}, \
         {{matches: [{{path: {{type: PathPrefix, value: /export}}}}], {BACKEND}, timeouts: {{request: 300s}}}}"
    );
    let routes = route("HTTPRoute", "name: edge", &rules);
    let spans = traces(&["GET /export/all", "GET /items"]);
    let (model, _) = imported(&[("t.json", &spans), ("routes.yaml", &routes)]);
    assert_eq!(
        layers(&model, "target: api.GET_export_all"),
        ["timeout: 300s"]
    );
    assert_eq!(layers(&model, "target: api.GET_items"), ["timeout: 2s"]);
    let (model, notes) = with(&routes);
    assert_eq!(layers(&model, USERS), ["timeout: 2s"]);
    has(&notes, &["no trace shows requests to api on this route"]);
}

#[test]
fn annotations_replace_the_defaults_of_ingress_nginx() {
    let retry = |keys: &str| format!("retry: {{preset: nginx, {keys}, once_per_instance: false}}");
    let (model, _) = with(&ingress("api", &[]));
    assert_eq!(
        layers(&model, USERS),
        [&retry("attempts: 3"), "timeout: 60s"]
    );
    has(
        &model,
        &[
            "timeout: 60s  # default: ingress-nginx",
            "balancer: round_robin",
        ],
    );
    let set = [
        "proxy-read-timeout: '5'",
        "proxy-next-upstream-tries: '2'",
        "proxy-next-upstream: http_500",
    ];
    let (model, _) = with(&ingress("api", &set));
    assert_eq!(
        layers(&model, USERS),
        [&retry("attempts: 2, retry_on: [error]"), "timeout: 5s"]
    );
    let set = [
        "proxy-read-timeout: 5s",
        "proxy-next-upstream: 'off'",
        "auth-url: http://login",
    ];
    let (model, notes) = with(&ingress("api", &set));
    assert_eq!(layers(&model, USERS), ["timeout: 60s"]);
    has(
        &notes,
        &[
            "`proxy-read-timeout` is not a whole number",
            "`nginx.ingress.kubernetes.io/auth-url` (4)",
        ],
    );
}

#[test]
fn the_controller_has_settings_for_all_ingresses() {
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ingress-nginx-controller}\n\
               data: {proxy-read-timeout: '9', load-balance: ewma}\n";
    let (model, _) = with(&(map.to_owned() + &ingress("api", &[])));
    has(&model, &["timeout: 9s", "balancer: peak_ewma"]);
}

#[test]
fn a_write_is_sent_again_only_if_no_server_got_it() {
    let spans = traces(&["POST /orders", "GET /items"]);
    let (model, _) = imported(&[("t.json", &spans), ("ingress.yaml", &ingress("api", &[]))]);
    has(
        layers(&model, "target: api.POST_orders")[0],
        &["retry: {preset: haproxy, attempts: 3}"],
    );
    lacks(layers(&model, "target: api.GET_items")[0], "retry_on");
}

#[test]
fn a_rate_limit_is_for_an_unknown_number_of_clients() {
    let (model, _) = with(&ingress("api", &["limit-rps: '50'"]));
    // It is outside of the retries, which do not count.
    has(
        layers(&model, USERS)[0],
        &[
            "rate: {assumed: 50000/s, between: [50/s, 50000/s]",
            "burst: 251",
        ],
    );
}

#[test]
fn a_canary_takes_its_share_with_the_policy_of_the_other_ingress() {
    let canary = ingress(
        "next",
        &[
            "canary: 'true'",
            "canary-weight: '20'",
            "proxy-read-timeout: '1'",
        ],
    );
    let (model, _) = with(&(canary + &ingress("api", &["proxy-read-timeout: '5'"])));
    has(&model, &["rate: 8/s", "rate: 2/s"]);
    assert_eq!(
        layers(&model, "target: next.request"),
        layers(&model, USERS)
    );
}

#[test]
fn an_ingress_of_another_controller_only_opens_its_service() {
    let (model, _) = with(&ingress("api", &[]).replace("Name: nginx", "Name: traefik"));
    assert!(layers(&model, USERS).is_empty());
    lacks(&model, "target: next");
}
