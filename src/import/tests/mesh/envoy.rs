//! Envoy's static configuration.

use super::{has, lacks, layers, traces};
use crate::common::imported;

pub(super) const CALL: &str = "call: api.request";
pub(super) const TIMEOUT: &str = "timeout: 15s";
pub(super) const LIMITS: &str = "bulkhead: {preset: envoy, max_concurrent: 1024, queue: 1024}";

/// A proxy with these filters and routes, and with these keys in its cluster of three servers.
pub(super) fn configuration(filters: &str, routes: &str, cluster: &str) -> String {
    format!(
        "
static_resources:
  listeners: [{{filter_chains: [{{filters: [{{typed_config: {{http_filters: [{filters}],
    route_config: {{virtual_hosts: [{{routes: [{routes}]}}]}}}}}}]}}]}}]
  clusters:
  - {{name: other}}
  - {{name: api, load_assignment: {{endpoints: [{{lb_endpoints: [
      {{endpoint: {{address: {{socket_address: {{address: api1, port_value: 80}}}}}}}},
      {{endpoint: {{address: {{socket_address: {{address: api2, port_value: 80}}}}}}}},
      {{endpoint: {{address: {{socket_address: {{address: api3, port_value: 80}}}}}}}}]}}]}},
    {cluster}}}
"
    )
}

/// The model and the notes for one route with these keys.
pub(super) fn envoy(filters: &str, route: &str, cluster: &str) -> (String, String) {
    let route = format!("{{match: {{prefix: /}}, route: {{cluster: api, {route}}}}}");
    imported(&[("envoy.yaml", &configuration(filters, &route, cluster))])
}

fn retry(policy: &str, cluster: &str) -> Option<String> {
    let (model, _) = envoy("", &format!("retry_policy: {{{policy}}}"), cluster);
    let mut layers = layers(&model, CALL).into_iter();
    layers.find_map(|layer| Some(layer.strip_prefix("retry: ")?.to_owned()))
}

#[test]
fn what_is_not_set_is_envoys_default() {
    let (model, _) = envoy("", "", "");
    assert_eq!(layers(&model, CALL), [TIMEOUT, LIMITS]);
    let lines = [
        "timeout: 15s  # default: Envoy",
        "balancer: {round_robin: {}, preset: envoy}  # default: Envoy",
        "instances: 3",
    ];
    has(&model, &lines);
    assert_eq!(layers(&envoy("", "timeout: 0s", "").0, CALL), [LIMITS]);
    let (model, _) = envoy("", "timeout: {seconds: 2, nanos: 500000000}", "");
    assert_eq!(layers(&model, CALL), ["timeout: 2.5s", LIMITS]);
}

#[test]
fn a_retry_of_failed_connections_sends_no_request_twice() {
    let right = "{preset: haproxy, attempts: 2, backoff: {exponential: {initial: 25ms, max: 250ms}}, jitter: full, \
                 repicks: 0, budget: {envoy: {share: 0%, min_concurrency: 3}}}";
    let only_connects = retry("retry_on: 'connect-failure,refused-stream'", "");
    assert_eq!(only_connects.as_deref(), Some(right));
    for (conditions, is_doubted) in [
        ("connect-failure,internal", true),
        ("connect-failure,5xx", false),
    ] {
        let (model, _) = envoy(
            "",
            &format!("retry_policy: {{retry_on: '{conditions}'}}"),
            "",
        );
        assert_eq!(
            model.contains("no exact counterpart"),
            is_doubted,
            "{model}"
        );
    }
}

#[test]
fn a_connect_timeout_is_a_doubt_unless_the_preset_has_it() {
    for (time, is_doubted) in [("0.25s", true), ("5s", false)] {
        let (model, _) = envoy("", "", &format!("connect_timeout: {time}"));
        assert_eq!(model.contains("connect timeout"), is_doubted, "{model}");
    }
}

#[test]
fn conditions_of_retries_become_outcomes() {
    for (policy, outcomes) in [
        (
            "retry_on: 5xx",
            "timeout, rejected_by_callee, unavailable, error",
        ),
        (
            "retry_on: gateway-error",
            "timeout, rejected_by_callee, unavailable",
        ),
        ("retry_on: 'reset,connect-failure'", "timeout, unavailable"),
        // It is an answer of the callee, not the end of `per_try_timeout`.
        ("retry_on: 'deadline-exceeded,internal'", "error"),
        (
            "retry_on: retriable-status-codes, retriable_status_codes: [500, 503]",
            "rejected_by_callee, error",
        ),
        (
            "retry_on: cancelled, retriable_status_codes: [500]",
            "unavailable",
        ),
    ] {
        let right = format!("{{preset: envoy, attempts: 2, retry_on: [{outcomes}]}}");
        assert_eq!(retry(policy, ""), Some(right), "{policy}");
    }
    for policy in [
        "num_retries: 3",
        "retry_on: 5xx, num_retries: 0",
        "retry_on: typo",
    ] {
        assert_eq!(retry(policy, ""), None, "{policy}");
    }
}

#[test]
fn retries_have_the_budget_of_their_cluster() {
    for (thresholds, budget) in [
        (
            "max_retries: 1000",
            "{envoy: {share: 0%, min_concurrency: 1000}}",
        ),
        ("max_retries: 0", "{envoy: {share: 0%, min_concurrency: 0}}"),
        ("max_retries: 1000000000", "none"),
        (
            "max_retries: 9, retry_budget: {}",
            "{envoy: {share: 20%, min_concurrency: 3}}",
        ),
        (
            "retry_budget: {budget_percent: {value: 50}, min_retry_concurrency: 100}",
            "{envoy: {share: 50%, min_concurrency: 100}}",
        ),
    ] {
        let cluster = format!("circuit_breakers: {{thresholds: [{{{thresholds}}}]}}");
        let retry = retry("retry_on: 5xx", &cluster).unwrap();
        has(&retry, &[&format!("budget: {budget}}}")]);
    }
}

#[test]
fn retries_may_avoid_hosts_and_back_off() {
    let policy = "retry_on: 5xx, retry_back_off: {base_interval: 0.1s}, \
                  retry_host_predicate: [{name: envoy.retry_host_predicates.previous_hosts}]";
    let right = [
        "backoff: {exponential: {initial: 100ms, max: 1s}}",
        "repicks: 1",
    ];
    has(&retry(policy, "").unwrap(), &right);
}

#[test]
fn only_requests_without_a_connection_wait() {
    for (thresholds, other, right) in [
        ("{max_requests: 2}", "", "max_concurrent: 2"),
        (
            "{max_connections: 8, max_pending_requests: 4}",
            "",
            "preset: envoy, max_concurrent: 8, queue: 4",
        ),
        (
            "{max_connections: 2}",
            "",
            "preset: envoy, max_concurrent: 2, queue: 1024",
        ),
        ("{max_connections: 5000}", "", "max_concurrent: 1024"),
        (
            "{max_connections: 8}",
            "http2_protocol_options: {}",
            "max_concurrent: 1024",
        ),
        (
            "{priority: HIGH, max_connections: 2000}, {priority: DEFAULT, max_connections: 10}",
            "",
            "preset: envoy, max_concurrent: 10, queue: 1024",
        ),
    ] {
        let cluster = format!("circuit_breakers: {{thresholds: [{thresholds}]}}, {other}");
        let (model, _) = envoy("", "", &cluster);
        assert_eq!(
            layers(&model, CALL),
            [TIMEOUT, &format!("bulkhead: {{{right}}}")]
        );
    }
}

#[test]
fn rules_of_ejection_count_if_they_are_enforced() {
    for (detection, right) in [
        (
            "always_eject_one_host: true",
            "consecutive: 5, always_eject_one: true",
        ),
        (
            "enforcing_consecutive_5xx: 0, enforcing_success_rate: 0",
            "consecutive: none, success_rate: none",
        ),
        (
            "consecutive_gateway_failure: 2, failure_percentage_threshold: 50",
            "consecutive: 5",
        ),
        (
            "enforcing_consecutive_5xx: 0, consecutive_gateway_failure: 2, enforcing_consecutive_gateway_failure: 100",
            "consecutive: 2, failure_on: [timeout, unavailable, rejected]",
        ),
        (
            "enforcing_failure_percentage: 100, success_rate_stdev_factor: 1000",
            "consecutive: 5, success_rate: {factor: 1}, failure_percentage: 85%",
        ),
    ] {
        let (model, _) = envoy("", "", &format!("outlier_detection: {{{detection}}}"));
        has(
            &model,
            &[&format!("outlier_ejection: {{preset: envoy, {right}}}")],
        );
    }
    let cluster = "outlier_detection: {}, common_lb_config: {healthy_panic_threshold: {value: 0}}";
    has(&envoy("", "", cluster).0, &["panic_threshold: 0%"]);
}

#[test]
fn health_checks_panic_below_half() {
    let checks = "health_checks: [{timeout: 1s, interval: 2s, unhealthy_threshold: 3, healthy_threshold: 1}]";
    let right = "{health_check: {interval: 2s, timeout: 1s, unhealthy: 3, healthy: 1, panic_threshold: 50%}}";
    has(&envoy("", "", checks).0, &[right]);
    let calm = format!("{checks}, common_lb_config: {{healthy_panic_threshold: {{}}}}");
    has(
        &envoy("", "", &calm).0,
        &["healthy: 1, panic_threshold: 0%"],
    );
}

#[test]
fn a_check_may_take_longer_than_its_interval() {
    let checks = "health_checks: [{timeout: 5s, interval: 1s, unhealthy_threshold: 3, healthy_threshold: 1}]";
    has(&envoy("", "", checks).0, &["{interval: 1s, timeout: 5s,"]);
}

#[test]
fn ejection_keeps_its_minimums_and_its_answer_to_checks() {
    let detection = "outlier_detection: {enforcing_failure_percentage: 100, failure_percentage_minimum_hosts: 2, \
                     failure_percentage_request_volume: 9, successful_active_health_check_uneject_host: false}";
    let percentage = "failure_percentage: {threshold: 85%, minimum_hosts: 2, request_volume: 9}";
    has(
        &envoy("", "", detection).0,
        &[percentage, "uneject_on_health_check: false"],
    );
}

#[test]
fn a_minimum_of_zero_hosts_is_not_the_default() {
    let detection = "outlier_detection: {success_rate_minimum_hosts: 0}";
    has(
        &envoy("", "", detection).0,
        &["success_rate: {minimum_hosts: 1}"],
    );
}

#[test]
fn balancers_keep_their_settings() {
    for (cluster, right) in [
        (
            "lb_policy: LEAST_REQUEST, least_request_lb_config: {choice_count: 3}",
            "{least_requests: {choices: 3, with_replacement: true}, preset: envoy}",
        ),
        (
            "round_robin_lb_config: {slow_start_config: {slow_start_window: 30s}}",
            "{round_robin: {}, preset: envoy, slow_start: 30s}",
        ),
        (
            "load_balancing_policy: {policies: [{typed_extension_config: {name: envoy.load_balancing_policies.maglev}}]}",
            "{maglev: {}, preset: envoy}",
        ),
        (
            "lb_policy: RING_HASH",
            "{consistent_hash: {}, preset: envoy}",
        ),
        (
            "lb_policy: RANDOM, common_lb_config: {update_merge_window: 0s}",
            "{random: {}, preset: envoy, merge_window: 0s}",
        ),
    ] {
        has(
            &envoy("", "", cluster).0,
            &[&format!("balancer: {right}  # declared")],
        );
    }
    let plain = configuration("", "{match: {prefix: /}, route: {cluster: api}}", "");
    let first = "{endpoint: {address: {socket_address: {address: api1";
    let weighted = plain.replace(
        first,
        &format!("{{load_balancing_weight: 4, {}", &first[1..]),
    );
    has(
        &imported(&[("envoy.yaml", &weighted)]).0,
        &["{weighted: [4, 1, 1], preset: envoy}"],
    );
}

#[test]
fn faults_need_a_percentage_and_no_header() {
    let fault = |keys: &str| {
        let filter = format!("{{name: envoy.filters.http.fault, typed_config: {{{keys}}}}}");
        envoy(&filter, "", "").0
    };
    for keys in [
        "abort: {http_status: 503}, delay: {fixed_delay: 1s}",
        "abort: {header_abort: {}, percentage: {numerator: 100}}",
        "abort: {http_status: 503, percentage: {numerator: 100}}, headers: [{name: x-test}]",
    ] {
        lacks(&fault(keys), "faults:");
    }
    let model =
        fault("abort: {http_status: 503, percentage: {numerator: 500, denominator: TEN_THOUSAND}}");
    has(&model, &["errors: {service: envoy, ratio: 5%}"]);
}

#[test]
fn a_local_rate_limit_must_be_enabled_and_enforced() {
    let limit = |keys: &str| {
        let bucket = "token_bucket: {max_tokens: 20, tokens_per_fill: 5, fill_interval: 0.5s}";
        let filter = format!(
            "{{name: envoy.filters.http.local_ratelimit, typed_config: {{{bucket}, {keys}}}}}"
        );
        envoy(&filter, "", "").0
    };
    lacks(&limit(""), "admission");
    let all = "{default_value: {numerator: 100}}";
    let model = limit(&format!("filter_enabled: {all}, filter_enforced: {all}"));
    has(
        &model,
        &["admission: {rate_limit: {token_bucket: {rate: 10/s, burst: 20}}}"],
    );
}

#[test]
fn a_proxy_asks_for_rate_limits_before_it_passes_requests_on() {
    let filter = "{name: envoy.filters.http.ratelimit, typed_config: {rate_limit_service: {grpc_service: \
                  {envoy_grpc: {cluster_name: other}}}}}";
    let (model, _) = envoy(filter, "", "");
    has(
        &model,
        &["{call: other.request, policy: to-other}\n        - {call: api.request"],
    );
    assert_eq!(
        layers(&model, "call: other.request"),
        ["fallback: {}", "timeout: 20ms"]
    );
}

#[test]
fn weights_of_routes_are_the_shares_of_requests() {
    let route = "{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: api, weight: 90}, {name: other, weight: 10}]}}}";
    let (model, notes) = imported(&[("envoy.yaml", &configuration("", route, ""))]);
    has(&model, &["- weight: 90", "- weight: 10"]);
    lacks(&notes, "all get the same share");
}

#[test]
fn each_traced_endpoint_has_the_timeout_of_its_route() {
    let routes = "{match: {prefix: /export}, route: {cluster: api, timeout: 300s}}, \
                  {match: {prefix: /}, route: {cluster: api, timeout: 2s}}, \
                  {match: {prefix: /items}, route: {cluster: api, timeout: 9s}}";
    let spans = traces(&["GET /export/all", "GET /items"]);
    let (model, notes) = imported(&[
        ("t.json", &spans),
        ("envoy.yaml", &configuration("", routes, "")),
    ]);
    assert_eq!(
        layers(&model, "call: api.GET_export_all"),
        ["timeout: 300s", LIMITS]
    );
    assert_eq!(
        layers(&model, "call: api.GET_items"),
        ["timeout: 2s", LIMITS]
    );
    has(&notes, &["this route is unreachable"]);
}

#[test]
fn the_limits_of_a_sidecar_are_for_each_instance() {
    let sidecar = "
node: {cluster: api}
static_resources:
  listeners: [{virtual_hosts: [{routes: [{match: {prefix: /}, route: {cluster: local}}]}]}]
  clusters:
  - name: local
    circuit_breakers: {thresholds: [{max_connections: 1, max_pending_requests: 2}]}
    load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 81}}}}]}]}
";
    let front = configuration("", "{match: {prefix: /}, route: {cluster: api}}", "");
    let (model, _) = imported(&[("front.yaml", &front), ("side.yaml", sidecar)]);
    let own = "bulkhead: {max_concurrent: 1, queue: 2, scope: instance}";
    assert_eq!(layers(&model, CALL), [TIMEOUT, LIMITS, own]);
}

#[test]
fn a_tcp_proxy_has_no_timeout_and_no_queue() {
    let envoy = "
static_resources:
  listeners: [{filter_chains: [{filters: [{name: envoy.filters.network.tcp_proxy, typed_config: {cluster: api}}]}]}]
  clusters: [{name: api}]
";
    let (model, _) = imported(&[("envoy.yaml", envoy)]);
    assert_eq!(layers(&model, CALL), ["bulkhead: {max_concurrent: 1024}"]);
}

#[test]
fn limits_hold_for_the_calls_of_filters() {
    let filter = "{name: envoy.filters.http.ext_authz, typed_config: {grpc_service: {envoy_grpc: {cluster_name: api}}}}";
    let limits = "circuit_breakers: {thresholds: [{max_requests: 9}]}";
    let (model, _) = imported(&[("envoy.yaml", &configuration(filter, "", limits))]);
    assert_eq!(
        layers(&model, CALL),
        ["timeout: 200ms", "bulkhead: {max_concurrent: 9}"]
    );
}

#[test]
fn keys_may_be_in_camel_case() {
    let text = "staticResources:
  listeners: [{filterChains: [{filters: [{typedConfig: {routeConfig: {virtualHosts: [{routes: [
    {match: {prefix: /}, route: {cluster: api, retryPolicy: {retryOn: reset, numRetries: 4}}}]}]}}}]}]}]
  clusters: [{name: api, outlierDetection: {consecutive5xx: 7}}]";
    has(
        &imported(&[("envoy.yaml", text)]).0,
        &["attempts: 5", "consecutive: 7"],
    );
}

#[test]
fn a_filter_for_another_protocol_calls_its_cluster() {
    let text = "static_resources:
  listeners: [{filter_chains: [{filters: [{name: envoy.filters.network.redis_proxy,
    typed_config: {prefix_routes: {catch_all_route: {cluster: carts}}}}]}]}]
  clusters: [{name: carts}]";
    has(&imported(&[("envoy.yaml", text)]).0, &["call: carts."]);
}
