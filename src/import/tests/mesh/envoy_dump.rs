//! Envoy's `/config_dump`, in the shape that Envoy 1.40.2 gives it.

use super::envoy::{CALL, LIMITS};
use super::envoy_failures::doubts;
use super::{has, layers};
use crate::common::imported;

const BOOTSTRAP: &str = "
configs:
- '@type': type.googleapis.com/envoy.admin.v3.BootstrapConfigDump
  bootstrap:
    node: {cluster: edge}
    dynamic_resources: {lds_config: {ads: {}}, cds_config: {ads: {}}}
    static_resources:
      clusters: [{name: stock}]
      listeners: [{virtual_hosts: [{routes: [{match: {prefix: /}, route: {cluster: stock, timeout: 4s}}]}]}]
";
const RESOURCES: &str = "
- '@type': type.googleapis.com/envoy.admin.v3.ClustersConfigDump
  static_clusters: [{cluster: {name: stock}}]
  dynamic_active_clusters: [{cluster: {name: api, type: EDS, eds_cluster_config: {service_name: pods}}}]
- '@type': type.googleapis.com/envoy.admin.v3.ListenersConfigDump
  dynamic_listeners:
  - active_state: {listener: {filter_chains: [{filters: [{typed_config: {rds: {route_config_name: web}}}]}]}}
    draining_state: {listener: {virtual_hosts: [{routes: [{match: {prefix: /}, route: {cluster: api, timeout: 9s}}]}]}}
- '@type': type.googleapis.com/envoy.admin.v3.RoutesConfigDump
  dynamic_route_configs:
  - route_config: {name: unused, virtual_hosts: [{routes: [{match: {prefix: /}, route: {cluster: api, timeout: 8s}}]}]}
  - route_config: {name: web, virtual_hosts: [{routes: [{match: {prefix: /}, route: {cluster: api, timeout: 2s}}]}]}
";
const ENDPOINTS: &str = "
- '@type': type.googleapis.com/envoy.admin.v3.EndpointsConfigDump
  dynamic_endpoint_configs:
  - endpoint_config:
      cluster_name: pods
      endpoints:
      - lb_endpoints:
        - {endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: 80}}}, health_status: HEALTHY}
        - {endpoint: {address: {socket_address: {address: 10.0.0.2, port_value: 80}}}, health_status: HEALTHY}
";

#[test]
fn a_dump_gives_its_static_and_its_dynamic_resources() {
    let (model, _) = imported(&[("dump.yaml", &[BOOTSTRAP, RESOURCES, ENDPOINTS].concat())]);
    assert_eq!(
        layers(&model, "call: stock.request"),
        ["timeout: 4s", LIMITS]
    );
    assert_eq!(layers(&model, CALL), ["timeout: 2s", LIMITS]);
    has(&model, &["  edge:\n", "  api:\n    instances: 2"]);
    assert_eq!(doubts(&model), [""; 0]);
}

#[test]
fn a_dump_without_endpoints_is_doubted() {
    let (model, _) = imported(&[("dump.yaml", &[BOOTSTRAP, RESOURCES].concat())]);
    assert_eq!(doubts(&model), ["dump.yaml:13"]);
}
