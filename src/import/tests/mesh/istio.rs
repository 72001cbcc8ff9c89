//! Istio's rules.

use crate::common::imported;

const DEPLOYMENTS: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{image: web, env: [{name: STOCK_URL, value: 'http://stock:80'}]}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stock}
spec: {template: {spec: {containers: [{image: stock}]}}}
";

#[test]
fn versions_of_a_service_share_its_requests() {
    let mut manifests = String::new();
    for (version, replicas) in [("v1", 2), ("v2", 1)] {
        manifests += &format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: stock-{version}}}\nspec: {{replicas: {replicas}, \
             template: {{metadata: {{labels: {{app: stock, version: {version}}}}}, spec: {{containers: [{{image: a}}]}}}}}}\n"
        );
    }
    manifests += "---\napiVersion: v1\nkind: Service\nmetadata: {name: stock}\nspec: {selector: {app: stock}}\n";
    let rules = "
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: stock}
spec:
  host: stock
  trafficPolicy: {connectionPool: {http: {maxRetries: 7}}, outlierDetection: {consecutiveGatewayErrors: 4}}
  subsets: [{name: old, labels: {version: v1}}, {name: new, labels: {version: v2}}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: stock}
spec:
  http:
  - match: [{headers: {beta: {exact: 'yes'}}}]
    route: [{destination: {host: stock, subset: new}}]
    timeout: 9s
  - route:
    - {destination: {host: stock, subset: old}, weight: 90}
    - {destination: {host: stock, subset: new}, weight: 10}
";
    let (model, notes) = imported(&[("k8s.yaml", &manifests), ("istio.yaml", rules)]);
    for line in [
        "instances: 3",
        // Two instances share a weight of 90 %.
        "balancer: {weighted: [45, 45, 10]}",
        "consecutive: 4, failure_on: [timeout, rejected, unavailable]",
        "retry: {preset: istio, budget: {envoy: {share: 0%, min_concurrency: 7}}}",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
    assert!(!model.contains("9s"), "{model}");
    assert!(
        notes.contains("applies to some requests only (`beta`)"),
        "{notes}"
    );
}

#[test]
fn a_route_to_one_version_gives_the_others_nothing() {
    let mut manifests = String::new();
    for version in ["v1", "v2"] {
        manifests += &format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: stock-{version}}}\nspec: {{template: {{metadata: \
             {{labels: {{app: stock, version: {version}}}}}, spec: {{containers: [{{image: a}}]}}}}}}\n"
        );
    }
    manifests += "---\napiVersion: v1\nkind: Service\nmetadata: {name: stock}\nspec: {selector: {app: stock}}\n";
    let rules = "
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: stock}
spec: {host: stock, subsets: [{name: old, labels: {version: v1}}, {name: new, labels: {version: v2}}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: stock}
spec: {http: [{route: [{destination: {host: stock, subset: old}}], mirror: {host: stock, subset: new}}]}
";
    let (model, notes) = imported(&[("k8s.yaml", &manifests), ("istio.yaml", rules)]);
    assert!(model.contains("balancer: {weighted: [100, 0]}"), "{model}");
    assert!(notes.contains("the mirrored load is left out"), "{notes}");
}

#[test]
fn rules_of_istio_hold_for_services_that_exist() {
    let rules = "
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: stock}
spec:
  hosts: [stock]
  http:
  - route: [{destination: {host: HOST}}]
    timeout: 4s
    retries: {attempts: 2, perTryTimeout: 1s, retryOn: '5xx'}
";
    let (model, _) = imported(&[
        ("k8s.yaml", DEPLOYMENTS),
        ("rules.yaml", &rules.replace("HOST", "stock")),
    ]);
    let policy = "
    - timeout: 4s  # declared: rules.yaml:9
    - retry: {preset: istio, attempts: 3, retry_on: [error, unavailable, rejected, timeout]}  # declared: rules.yaml:10
    - timeout: 1s  # declared: rules.yaml:10";
    assert!(model.contains(policy), "{model}");
    assert!(
        model.contains("{call: stock.request, policy: to-stock}"),
        "{model}"
    );
    let (model, notes) = imported(&[
        ("k8s.yaml", DEPLOYMENTS),
        ("rules.yaml", &rules.replace("HOST", "shop-stock")),
    ]);
    assert!(!model.contains("retry:"), "{model}");
    assert!(
        notes.contains("no service is called `shop-stock` (did you mean `stock`"),
        "{notes}"
    );
}
