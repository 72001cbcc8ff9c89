//! No diff has a value that its software refuses, or takes for something else.

use super::{by_hand, export, patched};
use crate::common::imported;

const ENVOY: &str = "\
static_resources:
  listeners:
  - address: {socket_address: {address: 0.0.0.0, port_value: 80}}
    filter_chains:
    - filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          route_config:
            virtual_hosts:
            - domains: ['*']
              routes:
              - match: {prefix: /}
                route:
                  cluster: api
                  timeout: 3s
                  retry_policy:
                    retry_on: 5xx
                    num_retries: 3
                    retry_back_off: {base_interval: 0.05s, max_interval: 0.4s}
  clusters:
  - name: api
    lb_policy: LEAST_REQUEST
    circuit_breakers: {thresholds: [{max_connections: 8, max_pending_requests: 10}]}
    load_assignment:
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: api, port_value: 81}}}
";

const KUBERNETES: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers: [{name: web, image: web, resources: {requests: {cpu: 250m}}}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 30
  behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
";

const GRPC: &str = r#"{"methodConfig": [{
  "name": [{"service": "shop.api"}],
  "retryPolicy": {"maxAttempts": 4, "initialBackoff": "0.1s", "retryableStatusCodes": ["UNAVAILABLE"]}
}]}
"#;

const ISTIO: &str = "\
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: api}
spec:
  hosts: [api]
  http:
  - route: [{destination: {host: api}}]
    retries: {attempts: 3, retryOn: reset}
";

#[test]
fn a_value_is_written_up_to_the_limit_of_its_software() {
    let window = "stabilizationWindowSeconds";
    let policies = "{policies: [{type: Pods, value: 4, periodSeconds: 15}]}";
    let paced = KUBERNETES.replace("{stabilizationWindowSeconds: 60}", policies);
    let attempts = "policies.to-api.retry.attempts";
    for (text, path, legal, illegal, key) in [
        (GRPC, attempts, "2", "1", "maxAttempts"),
        (ISTIO, attempts, "2", "1", "attempts"),
        (
            &paced,
            "services.web.autoscale.behavior.down.policies.0.period",
            "30m",
            "31m",
            "periodSeconds",
        ),
        (
            ENVOY,
            "policies.to-api.bulkhead.queue",
            "1",
            "0",
            "max_pending_requests",
        ),
        (ENVOY, "policies.to-api.timeout", "1ms", "500us", "timeout"),
        (
            ENVOY,
            "services.api.balancer.least_requests.choices",
            "3",
            "1",
            "choice_count",
        ),
        (
            KUBERNETES,
            "services.web.autoscale.behavior.down.stabilization",
            "1h",
            "2h",
            window,
        ),
        (
            KUBERNETES,
            "services.web.autoscale.behavior.up.stabilization",
            "1h",
            "2h",
            window,
        ),
    ] {
        let files = [("system.yaml", text)];
        assert_ne!(patched(&files, &format!("{path}={legal}")), text);
        let listed = by_hand(&export(&files, &format!("{path}={illegal}")));
        assert!(
            listed.contains(&format!("{key}` at system.yaml:")),
            "{listed}"
        );
    }
}

#[test]
fn a_retry_is_turned_off_by_its_count_and_keeps_its_conditions() {
    let statuses = "retriable-status-codes\n                    retriable_status_codes: [500]";
    for text in [ENVOY.to_owned(), ENVOY.replace("5xx", statuses)] {
        let patched = patched(&[("envoy.yaml", &text)], "policies.to-api.retry.attempts=1");
        assert_eq!(patched, text.replace("num_retries: 3", "num_retries: 0"));
    }
}

#[test]
fn a_cluster_never_gets_the_settings_of_a_second_balancer() {
    let text = ENVOY.replace(
        "LEAST_REQUEST",
        "LEAST_REQUEST\n    round_robin_lb_config: {}",
    );
    let set = "services.api.balancer.least_requests.choices=3";
    assert_ne!(by_hand(&export(&[("envoy.yaml", &text)], set)), "");
}

#[test]
fn the_longest_backoff_rises_with_the_first() {
    let set = "policies.to-api.retry.backoff={exponential: {initial: 2s, max: 2s}}";
    let expected = ENVOY.replace("0.05s", "2s").replace("0.4s", "2s");
    assert_eq!(patched(&[("envoy.yaml", ENVOY)], set), expected);
}

#[test]
fn an_illegal_value_that_the_file_has_already_does_not_stop_other_edits() {
    let text = ENVOY.replace("max_pending_requests: 10", "max_pending_requests: 0");
    let patched = patched(&[("envoy.yaml", &text)], "policies.to-api.timeout=4s");
    assert_eq!(patched, text.replace("timeout: 3s", "timeout: 4s"));
}

#[test]
fn spring_gets_no_bulkhead_without_a_place() {
    let text =
        "spring.application.name: web\nresilience4j.bulkhead.instances.pay.maxConcurrentCalls: 5\n";
    let set = "policies.to-pay.bulkhead.max_concurrent=0";
    let exported = export(&[("application.yml", text)], set);
    assert_eq!((&*exported.diff, exported.by_hand.len()), ("", 1));
}

#[test]
fn a_bucket_is_filled_at_most_every_50_ms() {
    let filter = "http_filters:
          - name: envoy.filters.http.local_ratelimit
            typed_config:
              token_bucket: {max_tokens: 20, fill_interval: 0.5s}
              filter_enabled: {default_value: {numerator: 100}}
              filter_enforced: {default_value: {numerator: 100}}
          route_config:";
    let limited = ENVOY.replace("route_config:", filter);
    let is_noted = |interval: &str| {
        let (_, notes) = imported(&[("envoy.yaml", &limited.replace("0.5s", interval))]);
        notes.contains("`fill_interval`")
    };
    assert!(is_noted("0.04s") && !is_noted("0.05s"));
}

#[test]
fn a_rolling_update_can_always_begin() {
    let (files, key) = ([("k8s.yaml", KUBERNETES)], "services.web.rollout.strategy");
    let careful = patched(
        &files,
        &format!("{key}={{rolling: {{max_surge: 1, max_unavailable: 0}}}}"),
    );
    assert!(
        careful.contains("maxSurge: 1\n") && careful.contains("maxUnavailable: 0\n"),
        "{careful}"
    );
    let stuck = export(
        &[("k8s.yaml", &careful)],
        &format!("{key}.rolling.max_surge=0"),
    );
    assert_ne!(by_hand(&stuck), "");
}

const DOTNET: &str = r#"{"StockClient": {
  "TotalRequestTimeout": {"Timeout": "00:00:14"},
  "AttemptTimeout": {"Timeout": "00:00:10"},
  "Retry": {"MaxRetryAttempts": 3},
  "CircuitBreaker": {"BreakDuration": "00:00:05", "MinimumThroughput": 100}
}}
"#;

#[test]
fn dotnet_starts_with_every_patch() {
    let files = [("appsettings.json", DOTNET)];
    for (path, legal, illegal) in [
        ("retry.attempts", "2", "1"),
        ("1.timeout", "10s", "9s"),
        ("4.timeout", "14s", "15s"),
        ("4.timeout", "10ms", "9ms"),
        ("circuit_breaker.open_for", "500ms", "499ms"),
        ("circuit_breaker.minimum_calls", "2", "1"),
        ("circuit_breaker.window", "{time: 20s}", "{time: 19s}"),
    ] {
        let set = |value| format!("policies.to-Stock.{path}={value}");
        assert_ne!(patched(&files, &set(legal)), DOTNET);
        assert_ne!(by_hand(&export(&files, &set(illegal))), "");
    }
}

#[test]
fn the_times_of_dotnet_rise_together() {
    let sets = [
        "4.timeout=40s",
        "1.timeout=50s",
        "circuit_breaker.window={time: 80s}",
    ];
    let sets = sets.map(|set| format!("policies.to-Stock.{set}")).join(";");
    let text = patched(&[("appsettings.json", DOTNET)], &sets);
    let options = &serde_json::from_str::<serde_json::Value>(&text).unwrap()["StockClient"];
    assert_eq!(options["AttemptTimeout"]["Timeout"], "00:00:40");
    assert_eq!(options["TotalRequestTimeout"]["Timeout"], "00:00:50");
    assert_eq!(options["CircuitBreaker"]["SamplingDuration"], "00:01:20");
}

#[test]
fn outlier_detection_keeps_calls_local_only_if_the_model_does() {
    let rule = r#"{"apiVersion": "networking.istio.io/v1", "kind": "DestinationRule", "metadata": {"name": "api"}, "spec": {"host": "api"}}"#;
    let local = "services.api.balancer={priority: {within: {least_requests: {choices: 2, with_replacement: true}}}, preset: envoy}";
    for (zones, balancer, enabled) in [
        (&[][..], "", Some(false)),
        (&["a"], "", None),
        (&["a", "b"], "", Some(false)),
        (&["a", "b"], local, None),
    ] {
        let manifests = crate::mesh::istio::shop_in(zones);
        let sets = format!(
            "services.api.outlier_ejection={{preset: istio, consecutive: 5, max_ejection: 50%}};{balancer}"
        );
        let text = patched(&[("rule.json", rule), ("k8s.yaml", &manifests)], &sets);
        let policy =
            &serde_json::from_str::<serde_json::Value>(&text).unwrap()["spec"]["trafficPolicy"];
        assert_eq!(policy["outlierDetection"]["maxEjectionPercent"], 50);
        assert_eq!(
            policy["loadBalancer"]["localityLbSetting"]["enabled"].as_bool(),
            enabled,
            "{text}"
        );
    }
}

#[test]
fn a_limit_of_nginx_is_written_only_if_its_processes_share_it() {
    let text = "worker_processes 4;\nevents {}\nhttp {\n  upstream api {\n    zone api 1m;\n    server api:80 max_conns=5;\n  }\n  \
                server { listen 80; location / { proxy_pass http://api; } }\n}\n";
    let set = "policies.to-api.bulkhead.max_concurrent=8";
    assert_eq!(
        patched(&[("nginx.conf", text)], set),
        text.replace("=5", "=8")
    );
    assert_ne!(
        by_hand(&export(
            &[("nginx.conf", &text.replace("zone api 1m;", ""))],
            set
        )),
        ""
    );
}
