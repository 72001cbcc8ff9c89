//! Envoy's static configuration.

use crate::common::imported;
use crate::has;

const ENVOY: &str = "
static_resources:
  listeners:
  - address: {socket_address: {address: 0.0.0.0, port_value: 10000}}
    filter_chains: [{filters: [{typed_config: {route_config: {virtual_hosts: [{routes: [
      {match: {prefix: /}, route: {cluster: some_service}}]}]}}}]}]
  clusters:
  - name: some_service
    load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: app, port_value: 80}}}}]}]}
";

#[test]
fn envoy_has_its_defaults() {
    let envoy = "
static_resources:
  listeners: [{filter_chains: [{filters: [{typed_config: {route_config: {virtual_hosts: [{routes: [
    {match: {prefix: /}, route: {cluster: stock, retry_policy: {retry_on: 5xx, num_retries: 2}}}]}]}}}]}]}]
  clusters: [{name: stock, load_assignment: {endpoints: [{lb_endpoints: [
    {endpoint: {address: {socket_address: {address: stock-1, port_value: 80}}}},
    {endpoint: {address: {socket_address: {address: stock-2, port_value: 80}}}}]}]}}]
";
    let (model, _) = imported(&[("front.yaml", envoy)]);
    for line in [
        "timeout: 15s  # assumed",
        "attempts: 3",
        "instances: 2",
        "balancer: round_robin  # assumed",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

#[test]
fn weights_of_routes_are_the_shares_of_requests() {
    let envoy = "
static_resources:
  listeners: [{filter_chains: [{filters: [{typed_config: {route_config: {virtual_hosts: [{routes: [
    {match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: old, weight: 90}, {name: new, weight: 10}]}}}]}]}}}]}]}]
  clusters: [{name: old}, {name: new}]
";
    let (model, notes) = imported(&[("envoy.yaml", envoy)]);
    has(&model, &["- weight: 90", "- weight: 10"]);
    assert!(!notes.contains("all get the same share"), "{notes}");
}

#[test]
fn a_proxy_asks_for_rate_limits_before_it_passes_requests_on() {
    let filter = "http_filters: [{name: envoy.filters.http.ratelimit, typed_config: {rate_limit_service: {grpc_service: \
                  {envoy_grpc: {cluster_name: limits}}}}}], route_config";
    let envoy = ENVOY.replace("route_config", filter) + "  - {name: limits}\n";
    let (model, _) = imported(&[("envoy.yaml", &envoy)]);
    has(
        &model,
        &[
            "{call: limits.request, policy: to-limits}\n        - {call: app.request",
            "- fallback: {}",
            "timeout: 20ms  # assumed: not set: Envoy's default",
        ],
    );
}
