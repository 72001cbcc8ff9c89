//! A proxy's `127.0.0.1` is its own container.

use crate::common::{has, imported, lacks};

const ENVOY: (&str, &str) = (
    "back/envoy.yaml",
    "static_resources:
  listeners:
    - filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                route_config:
                  virtual_hosts: [{domains: ['*'], routes: [{match: {prefix: /}, route: {cluster: front}}]}]
  clusters:
    - name: front
      load_assignment:
        endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 8080}}}}]}]
",
);
const PROXIES: [(&str, &str); 4] = [
    ENVOY,
    (
        "back/nginx.conf",
        "http { server { listen 90; location / { proxy_pass http://localhost:8080; } } }",
    ),
    (
        "back/nginx.conf",
        "http { upstream front { server 127.0.0.1:8080; } server { listen 90; location / { proxy_pass http://front; } } }",
    ),
    (
        "back/haproxy.cfg",
        "defaults\n  mode http\nfrontend in\n  bind :90\n  default_backend front\nbackend front\n  server a 127.0.0.1:8080\n",
    ),
];

/// The model of a proxy in the container `back`, which has these further keys. `front` publishes the port 8080.
fn model(proxy: (&str, &str), keys: &str) -> String {
    let compose = format!(
        "services:\n  front: {{build: front, ports: ['8080:8080']}}\n  back: {{build: back{keys}}}\n"
    );
    imported(&[("compose.yaml", &compose), proxy]).0
}

#[test]
fn a_published_port_is_out_of_its_reach() {
    for proxy in PROXIES {
        let model = model(proxy, "");
        lacks(&model, &["call: front."]);
        has(&model, &["target: front.request"]);
    }
}

#[test]
fn it_reaches_those_with_which_it_shares_a_network() {
    for keys in [", network_mode: host", ", network_mode: 'service:front'"] {
        for proxy in PROXIES {
            has(&model(proxy, keys), &["call: front.request"]);
        }
    }
}

#[test]
fn each_container_of_a_proxy_has_the_process_behind_it() {
    for proxy in &PROXIES[1..] {
        let model = model(*proxy, ", deploy: {replicas: 3}");
        has(&model, &["back-app:\n    instances: 3"]);
    }
}

#[test]
fn a_cluster_with_the_name_of_another_service_is_a_doubt() {
    let model = model(ENVOY, "");
    let (_, doubts) = model.split_once("\ndoubts:").unwrap();
    has(doubts, &["127.0.0.1:8080", "--alias front=SERVICE"]);
}
