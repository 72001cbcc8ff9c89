//! Values that files leave to their defaults. Each expected text is written after the documentation of its format.

use super::patched;

/// Each case has sets, a part of the file, and what is added behind that part.
fn check(name: &str, text: &str, cases: &[(&str, &str, &str)]) {
    for (sets, before, added) in cases {
        let expected = text.replacen(before, &format!("{before}{added}"), 1);
        assert_ne!(expected, text);
        assert_eq!(patched(&[(name, text)], sets), expected, "{sets}");
    }
}

const MANIFESTS: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector:
    matchLabels: {app: web}
  template:
    spec:
      containers:
      - name: web
        image: web
        command:
        - gunicorn
        - web:app
        resources:
          requests: {cpu: 500m}
        readinessProbe:
          httpGet:
            port: 80
";

#[test]
fn manifests() {
    check(
        "web.yaml",
        MANIFESTS,
        &[
            (
                "services.web.instances=3",
                "{app: web}\n",
                "  replicas: 3\n",
            ),
            (
                "services.web.cores=1.5",
                "{cpu: 500m}\n",
                "          limits:\n            cpu: 1.5\n",
            ),
            (
                "services.web.requests.memory=1GiB",
                "requests: {",
                "memory: 1024Mi, ",
            ),
            (
                "services.web.workers=4",
                "- gunicorn\n",
                "        - --workers=4\n",
            ),
            (
                "services.web.discovery.kubernetes.readiness.timeout=5s",
                "port: 80\n",
                "          timeoutSeconds: 5\n",
            ),
            (
                "services.web.shutdown={pre_stop: 5s, grace: 30s}",
                "- name: web\n",
                "        lifecycle:\n          preStop:\n            sleep:\n              seconds: 5\n",
            ),
        ],
    );
    let scaler = "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
                  spec: {scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: 9}\n";
    let set = "services.web.autoscale.min=2;services.web.instances=2";
    check(
        "web.yaml",
        &format!("{MANIFESTS}{scaler}"),
        &[(set, "\nspec: {", "minReplicas: 2, ")],
    );
}

#[test]
fn json() {
    let text = "{\n  \"apiVersion\": \"apps/v1\", \"kind\": \"Deployment\", \"metadata\": {\"name\": \"web\"},\n  \"spec\": {\n    \
                \"template\": {\"spec\": {\"containers\": [{\"command\": [\"gunicorn\", \"web:app\"]}]}}\n  }\n}\n";
    check(
        "web.json",
        text,
        &[
            (
                "services.web.instances=3",
                "\"spec\": {\n",
                "    \"replicas\": 3,\n",
            ),
            (
                "services.web.workers=4",
                "\"gunicorn\"",
                ", \"--workers=4\"",
            ),
        ],
    );
}

#[test]
fn compose() {
    let text = "x-app: &app\n  image: app\nservices:\n  web:\n    <<: *app\n    command: gunicorn web:app\n  \
                jobs:\n    <<: *app\n    command: celery -A tasks worker -P solo\n";
    check(
        "compose.yaml",
        text,
        &[
            (
                "services.web.instances=2",
                "<<: *app\n",
                "    deploy:\n      replicas: 2\n",
            ),
            ("services.web.workers=4", "gunicorn", " --workers 4"),
        ],
    );
}

#[test]
fn istio() {
    let text = "\
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: stock}
spec:
  hosts: [stock]
  http:
  - route:
    - destination: {host: stock}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: stock}
spec:
  host: stock
";
    check(
        "istio.yaml",
        text,
        &[
            (
                "policies.to-stock=[{timeout: 1.5s}, {retry: {preset: istio}}]",
                "{host: stock}\n",
                "    timeout: 1500ms\n",
            ),
            (
                "policies.to-stock.retry.attempts=5",
                "{host: stock}\n",
                "    retries:\n      attempts: 4\n",
            ),
            (
                "policies.to-stock.bulkhead={max_concurrent: 20}",
                "  host: stock\n",
                "  trafficPolicy:\n    connectionPool:\n      http:\n        http2MaxRequests: 20\n",
            ),
            (
                "services.stock.outlier_ejection={preset: istio, consecutive: 3}",
                "  host: stock\n",
                "  trafficPolicy:\n    loadBalancer:\n      localityLbSetting:\n        enabled: false\n    outlierDetection:\n      consecutive5xxErrors: 3\n",
            ),
        ],
    );
}

/// Of two rules for a host, Istio takes the first traffic policy.
#[test]
fn no_traffic_policy_is_hidden() {
    let rule = "apiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: NAME}\nspec:\n  host: stock\n";
    let [first, second] = ["first", "second"].map(|name| rule.replace("NAME", name));
    let text =
        format!("{first}---\n{second}  trafficPolicy: {{outlierDetection: {{interval: 1s}}}}\n");
    let set = "services.stock.outlier_ejection.consecutive=3";
    check(
        "istio.yaml",
        &text,
        &[(set, "outlierDetection: {", "consecutive5xxErrors: 3, ")],
    );
}

#[test]
fn envoy() {
    let text = "\
static_resources:
  listeners:
  - filter_chains:
    - filters:
      - typed_config:
          route_config:
            virtual_hosts:
            - routes:
              - {match: {prefix: /}, route: {cluster: stock}}
  clusters:
  - name: stock
    hosts: [{socket_address: {address: stock, port_value: 80}}]
";
    check(
        "envoy.yaml",
        text,
        &[
            (
                "policies.to-stock.timeout=250ms",
                "route: {",
                "timeout: 0.25s, ",
            ),
            (
                "policies.to-stock.bulkhead.queue=10",
                "- name: stock\n",
                "    circuit_breakers:\n      thresholds:\n        - max_pending_requests: 10\n",
            ),
        ],
    );
}

#[test]
fn nginx() {
    let text = "upstream stock {\n\tserver a:80;  # old\n\tserver b:80;\n}\n\
                server {\n\tlocation / {\n\t\tproxy_pass http://stock;\n\t}\n}\n";
    check(
        "site.conf",
        text,
        &[
            (
                "policies.to-stock.timeout=1.5s",
                "http://stock;\n",
                "\t\tproxy_read_timeout 1500ms;\n",
            ),
            (
                "policies.to-stock.retry.attempts=3",
                "http://stock;\n",
                "\t\tproxy_next_upstream_tries 3;\n",
            ),
        ],
    );
    let new = patched(
        &[("site.conf", text)],
        "services.stock.outlier_ejection.consecutive=3",
    );
    assert_eq!(new, text.replace(":80;", ":80 max_fails=3;"));
}

#[test]
fn a_default_that_backends_share_is_overridden_in_one() {
    let text = "defaults\n  timeout server 3s\nfrontend entry\n  use_backend a if { path_beg /a }\n  default_backend b\n\
                backend a\n  mode http\n  server a a:80\nbackend b\n  server b b:80\n";
    let (model, _) = crate::common::imported(&[("haproxy.cfg", text)]);
    let own = "[{retry: {preset: haproxy, same_instance: true, backoff: 1s}}, {timeout: 1s}]";
    assert!(model.contains("{call: b.request, policy: to-a}"), "{model}");
    let sets = format!(
        "policies.own={own};services.haproxy.endpoints.request.1.choose.0.steps.0.policy=own"
    );
    check(
        "haproxy.cfg",
        text,
        &[(&sets, "mode http\n", "  timeout server 1s\n")],
    );
}

#[test]
fn resilience4j() {
    let text = "resilience4j:\n  circuitbreaker:\n    instances:\n      stock:\n        slidingWindowSize: 20\n";
    let set = "policies.to-stock.circuit_breaker.failure_rate=30%";
    check(
        "application.yml",
        text,
        &[(set, "Size: 20\n", "        failureRateThreshold: 30\n")],
    );
    let text = "resilience4j.circuitbreaker.instances.stock.sliding-window-size=20\n";
    let added = "resilience4j.circuitbreaker.instances.stock.failure-rate-threshold=30\n";
    check("application.properties", text, &[(set, "size=20\n", added)]);
}

#[test]
fn a_new_autoscaler() {
    let new = patched(
        &[("web.yaml", MANIFESTS)],
        "services.web.instances=2;services.web.autoscale={min: 2, max: 8, cpu: 0.4}",
    );
    let (_, added) = new.split_once("---\n").unwrap();
    for part in [
        "kind: HorizontalPodAutoscaler",
        "kind: Deployment, name: web",
        "minReplicas: 2",
        "maxReplicas: 8",
        "averageValue: 400m",
    ] {
        assert!(added.contains(part), "{new}");
    }
}
