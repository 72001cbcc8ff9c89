//! Proxies in containers: each is one service, and so are the servers behind it. The files are invented.

use super::{has, services};
use crate::common::imported;

pub(crate) const ENVOY: &str = "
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
fn a_proxy_that_is_built_into_its_image_is_one_service() {
    let compose = "
services:
  front: {build: {context: ., dockerfile: ../shared/envoy/Dockerfile}, depends_on: [app], ports: ['80:10000']}
  app: {image: app}
";
    let (model, _) = imported(&[("compose.yaml", compose), ("envoy.yaml", ENVOY)]);
    assert_eq!(services(&model), ["front", "app"], "{model}");
    has(&model, &["{call: app.request, policy: to-app}"]);
    // The image says nothing, but the port does.
    let other = compose.replace("../shared/envoy/", "");
    let (model, _) = imported(&[("compose.yaml", &other), ("envoy.yaml", ENVOY)]);
    assert_eq!(services(&model), ["front", "app"], "{model}");
}

#[test]
fn a_proxy_may_have_its_file_inside_of_another() {
    let nginx = "
      server {
        listen 80;
        location / {
          proxy_pass http://app;
          proxy_read_timeout 7s;
        }
      }
";
    let manifests = format!(
        "
apiVersion: v1
kind: ConfigMap
metadata: {{name: routes}}
data:
  default.conf: |{nginx}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: edge}}
spec:
  template:
    spec:
      containers: [{{name: edge, image: nginx}}]
      volumes: [{{name: routes, configMap: {{name: routes}}}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: app}}
spec: {{template: {{spec: {{containers: [{{name: app, image: app}}]}}}}}}
"
    );
    let compose = format!(
        "
configs:
  routes:
    content: |{nginx}
services:
  edge: {{image: proxy, configs: [{{source: routes, target: /etc/nginx/nginx.conf}}]}}
  app: {{image: app}}
"
    );
    for (file, text, line) in [("k8s.yaml", &manifests, 11), ("compose.yaml", &compose, 9)] {
        let (model, _) = imported(&[(file, text)]);
        assert_eq!(services(&model).len(), 2, "{model}");
        let timeout = format!("timeout: 7s  # declared: {file}:{line}");
        has(&model, &["{call: app.request, policy: to-app}", &timeout]);
    }
}

#[test]
fn services_behind_one_proxy_are_instances_of_one() {
    let on_machine = "
services:
  red: {image: app, network_mode: host, environment: {APP_PORT: 8081}, depends_on: [db], cpus: 0.5}
  blue: {image: app, network_mode: host, environment: {APP_PORT: 8082}, depends_on: [db], cpus: 0.7}
  db: {image: postgres, network_mode: host}
  edge: {image: haproxy, network_mode: host, depends_on: [red, blue]}
";
    let haproxy = "
frontend web
  bind :80
  default_backend shop
backend shop
  server one 127.0.0.1:8081
  server two localhost:8082
";
    let (model, notes) = imported(&[("compose.yaml", on_machine), ("haproxy.cfg", haproxy)]);
    assert_eq!(services(&model), ["shop", "db", "edge"], "{model}");
    has(
        &model,
        &[
            "  shop:\n    instances: 2",
            "cores: 0.6",
            "- {call: shop.request, policy: to-shop}\n\nworkloads",
        ],
    );
    assert!(
        notes.contains("red, blue: are instances of one service, shop"),
        "{notes}"
    );
    let sockets = "
services:
  api1: {image: app, environment: [SOCKET=/run/a.sock]}
  api2: {image: app, environment: [SOCKET=/run/b.sock]}
  edge: {image: nginx, volumes: ['./proxy:/etc/nginx']}
";
    let nginx = "http { upstream u { server unix:/run/a.sock; server unix:/run/b.sock; } server { location / { proxy_pass http://u; } } }\nhttp {\n}";
    let (model, _) = imported(&[
        ("shop/compose.yaml", sockets),
        ("shop/proxy/nginx.conf", nginx),
    ]);
    assert_eq!(services(&model), ["api", "edge"], "{model}");
}

#[test]
fn a_proxy_that_no_container_runs_is_left_out() {
    let compose = "
services:
  api: {image: app}
  edge: {image: nginx, volumes: ['./nginx.conf:/etc/nginx/nginx.conf']}
";
    let nginx = "http {\n upstream u { server api:80; }\n server { location / { proxy_pass http://u; } }\n}";
    let haproxy = "backend u\n  server a api:80\n";
    let files = [
        ("compose.yaml", compose),
        ("haproxy.cfg", haproxy),
        ("nginx.conf", nginx),
    ];
    let (model, notes) = imported(&files);
    assert_eq!(services(&model), ["api", "edge"], "{model}");
    assert!(
        notes.contains("haproxy.cfg: no container runs this, and edge"),
        "{notes}"
    );
}

#[test]
fn proxies_find_servers_by_their_labels() {
    let compose = "
services:
  edge: {image: 'traefik:v3', ports: ['80:80']}
  web: {image: web, labels: ['traefik.enable=true'], depends_on: [db]}
  api: {image: api, deploy: {labels: {traefik.http.routers.api.rule: 'PathPrefix(`/api`)'}}}
  db: {image: postgres}
";
    let (model, _) = imported(&[("compose.yaml", compose)]);
    let edge = model.split("  edge:").nth(1).unwrap_or_default();
    let edge = edge.split("\n  web:").next().unwrap_or_default();
    has(edge, &["choose:", "call: web.request", "call: api.request"]);
    assert_eq!(model.matches("target:").count(), 1, "{model}");
}

#[test]
fn one_off_containers_are_left_out() {
    let compose = "
services:
  web: {image: web, depends_on: {prepare: {condition: service_completed_successfully}, db-migrate: {condition: service_started}}}
  prepare: {image: tool}
  db-migrate: {image: web}
";
    let (model, notes) = imported(&[("compose.yaml", compose)]);
    assert_eq!(services(&model), ["web"], "{model}");
    assert!(
        notes.contains("prepare, db-migrate: runs only at startup"),
        "{notes}"
    );
}

#[test]
fn ejections_may_be_longer_than_the_default_maximum() {
    let nginx = "http {\n upstream u {\n  server a1:80 fail_timeout=10m;\n  server a2:80;\n }\n}";
    let (model, _) = imported(&[("nginx.conf", nginx)]);
    has(
        &model,
        &["base_ejection_time: 600s, max_ejection_time: 600s"],
    );
}

#[test]
fn directives_may_have_tabs_between_their_words() {
    let haproxy = "defaults\n\ttimeout\tserver\t\t7s\nbackend shop\n\tserver\ta\tshop:80\n";
    let (model, _) = imported(&[("haproxy.cfg", haproxy)]);
    has(&model, &["timeout: 7s"]);
}

#[test]
fn unsupported_settings_are_noted() {
    let nginx = "http {\n keepalive_timeout 65;\n server {\n  location / {\n   proxy_connect_timeout 3s;\n   proxy_pass http://a;\n  }\n }\n}";
    let (_, notes) = imported(&[("nginx.conf", nginx)]);
    let told = "nginx.conf: not read, and may change the results (line): `keepalive_timeout` (2), \
                `proxy_connect_timeout` (5)";
    assert!(notes.contains(told), "{notes}");
    let by_default = nginx.replace("proxy_connect_timeout", "proxy_read_timeout");
    let (model, _) = imported(&[("nginx.conf", &by_default)]);
    has(&model, &["`proxy_connect_timeout` has no counterpart"]);
    let compose = "
services:
  web:
    image: web
    healthcheck: {interval: 5s, retries: 2}
    stop_grace_period: 1m30s
    mem_limit: 512m
  report-exporter: {image: reports/exporter}
  redis-exporter: {image: metrics/exporter}
";
    let (model, notes) = imported(&[("compose.yaml", compose)]);
    has(
        &model,
        &["shutdown: {pre_stop: 0s, grace: 90s}", "  report-exporter:"],
    );
    assert!(
        !model.contains("liveness") && !model.contains("  redis-exporter:"),
        "{model}"
    );
    assert!(
        notes.contains("compose.yaml:5: `healthcheck`: Compose uses it only"),
        "{notes}"
    );
    has(&model, &["memory: {limit: 512MiB, per_request: 0B}"]);
    has(&notes, &["no file says how much memory a request takes"]);
    // A swarm replaces unhealthy containers.
    let (model, _) = imported(&[("docker-stack.yaml", compose)]);
    has(
        &model,
        &["liveness: {interval: 5s, timeout: 30s, failures: 2}"],
    );
}

#[test]
fn a_probe_takes_no_longer_than_the_pause_to_the_next_one() {
    let haproxy = "defaults\n  timeout check 5s\nbackend shop\n  server a shop:80 check inter 3s\n";
    let (model, _) = imported(&[("haproxy.cfg", haproxy)]);
    has(&model, &["health_check: {interval: 3s, timeout: 3s"]);
    let (model, _) = imported(&[("haproxy.cfg", &haproxy.replace("5s", "500"))]);
    has(&model, &["health_check: {interval: 3s, timeout: 500ms"]);
}

/// Found by fuzzing: the model could not be read.
#[test]
fn a_time_of_zero_gives_a_valid_model() {
    let haproxy = "defaults\n  timeout server 0\nbackend shop\n  server a shop:80 check inter 0s\n";
    let (model, _) = imported(&[("haproxy.cfg", haproxy)]);
    has(&model, &["health_check: {interval: 2s"]);
    assert!(!model.contains("timeout: 0s"), "{model}");
    let nginx = "upstream shop {\n  server 10.0.0.1:80 fail_timeout=0;\n  server 10.0.0.2:80;\n}\n\
                 server {\n  location / { proxy_read_timeout 0; proxy_pass http://shop; }\n}";
    let (model, _) = imported(&[("nginx.conf", nginx)]);
    assert!(!model.contains(": 0s"), "{model}");
}

/// Found by fuzzing: the model could not be read.
#[test]
fn a_back_off_with_a_maximum_below_its_first_delay_is_the_maximum() {
    let service = r#"{"methodConfig": [{"name": [{"service": "shop.Stock"}], "retryPolicy": {"maxAttempts": 4,
        "initialBackoff": "1s", "maxBackoff": "0.2s", "backoffMultiplier": 2, "retryableStatusCodes": ["UNAVAILABLE"]}}]}"#;
    let (model, _) = imported(&[("service.json", service)]);
    has(
        &model,
        &["backoff: {exponential: {initial: 200ms, factor: 2, max: 200ms}}"],
    );
}

#[test]
fn parts_of_the_configuration_of_nginx_belong_together() {
    let upstreams = "upstream shop {\n  server 10.0.0.1:80;\n  server 10.0.0.2:80;\n}";
    let site = "server {\n  listen 80;\n  location / { proxy_pass http://shop; }\n}";
    let files = [
        ("nginx/conf.d/upstreams.conf", upstreams),
        ("nginx/sites-enabled/shop.example.conf", site),
    ];
    let (model, _) = imported(&files);
    assert_eq!(services(&model), ["shop", "nginx"], "{model}");
    has(
        &model,
        &["instances: 2", "{call: shop.request, policy: to-shop}"],
    );
}

#[test]
fn containers_of_one_service_of_traefik_are_its_instances() {
    let compose = "
services:
  edge: {image: 'traefik:v3', ports: ['80:80']}
  first: {image: app, labels: ['traefik.http.services.shop.loadbalancer.server.port=80']}
  second: {image: app, labels: ['traefik.http.services.shop.loadbalancer.server.port=80']}
  debug: {image: app, profiles: [debug]}
";
    let (model, notes) = imported(&[("compose.yaml", compose)]);
    assert_eq!(services(&model), ["edge", "first"], "{model}");
    has(&model, &["instances: 2"]);
    assert!(notes.contains("debug: need a profile"), "{notes}");
}

#[test]
fn a_server_that_waits_for_its_proxy_does_not_call_it() {
    let compose = "
services:
  app: {image: app, depends_on: [edge]}
  edge: {image: envoyproxy/envoy, ports: ['80:10000']}
";
    let (model, _) = imported(&[("compose.yaml", compose), ("envoy.yaml", ENVOY)]);
    has(
        &model,
        &[
            "{call: app.request, policy: to-app}",
            "target: edge.request",
        ],
    );
    assert!(!model.contains("call: edge"), "{model}");
}
