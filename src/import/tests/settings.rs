//! Where services get their settings from: files of variables, secrets, templates of proxies. The files are invented.

use crate::common::imported;

#[test]
fn a_proxy_sends_each_request_on_one_route() {
    let compose = "
services:
  edge: {image: nginx, volumes: ['./nginx.conf:/etc/nginx/nginx.conf']}
  stock: {image: stock}
  orders: {image: orders}
";
    let nginx = "
http {
  server {
    location /stock { proxy_pass http://stock:80; }
    location /orders { proxy_pass http://orders:80; }
  }
}
";
    let (model, notes) = imported(&[("compose.yaml", compose), ("nginx.conf", nginx)]);
    let handler = "
        - choose:
            - weight: 1
              steps: [{call: stock.request, policy: to-stock}]
            - weight: 1
              steps: [{call: orders.request, policy: to-stock}]
";
    assert!(model.contains(handler), "{model}");
    assert!(notes.contains("one of its routes"), "{notes}");
}

#[test]
fn equal_values_of_different_settings_are_different_policies() {
    let compose = "
services:
  web: {image: a, environment: {A_URL: 'http://a:80', B_URL: 'http://b:80', HTTP_TIMEOUT_MS: 3000}}
  a: {image: b, environment: {C_URL: 'http://c:80', C_TIMEOUT_MS: 3000}}
  b: {image: c}
  c: {image: d}
";
    let (model, _) = imported(&[("compose.yaml", compose)]);
    crate::common::has(
        &model,
        &[
            "to-a:  # also for calls to b\n",
            "{call: b.request, policy: to-a}",
            "to-c:\n    - timeout: 3s  # declared: compose.yaml:4",
            "{call: c.request, policy: to-c}",
        ],
    );
}

#[test]
fn filters_of_a_gateway_keep_their_order() {
    let gateway = |filters: &str| {
        format!(
            "
spring:
  application: {{name: gateway}}
  cloud:
    gateway:
      default-filters: [{filters}]
      routes: [{{id: a, uri: 'lb://stock'}}]
"
        )
    };
    let (model, _) = imported(&[("a.yml", &gateway("CircuitBreaker=pay, Retry=2"))]);
    let [breaker, limit, retry] = [
        "- circuit_breaker:",
        "- timeout: 1s",
        "- retry: {attempts: 3",
    ]
    .map(|layer| {
        model
            .find(layer)
            .unwrap_or_else(|| panic!("no {layer}:\n{model}"))
    });
    assert!(breaker < limit && limit < retry, "{model}");
    let (model, _) = imported(&[("a.yml", &gateway("Retry=2, CircuitBreaker=pay"))]);
    assert!(
        model.find("- retry") < model.find("- circuit_breaker:"),
        "{model}"
    );
}

#[test]
fn a_time_limiter_is_around_the_bulkhead() {
    let settings = "
resilience4j:
  bulkhead: {instances: {pay: {maxConcurrentCalls: 3}}}
  timelimiter: {instances: {pay: {timeoutDuration: 2s}}}
";
    let (model, _) = imported(&[("shop.yml", settings)]);
    assert!(
        model.find("- timeout: 2s") < model.find("- bulkhead:"),
        "{model}"
    );
}

#[test]
fn compose_takes_variables_from_files() {
    let compose = "
services:
  web:
    image: web
    env_file: [web.env, {path: other.env}]
    environment: [STOCK_URL, PAY_HOST]
  stock: {image: stock}
  pay: {image: pay}
  mail: {image: mail}
";
    let (model, notes) = imported(&[
        ("shop/.env", "STOCK=stock\nSTOCK_URL=http://${STOCK}:80\n"),
        ("shop/compose.yaml", compose),
        ("shop/web.env", "MAIL_HOST=mail\n"),
    ]);
    for called in ["stock", "pay", "mail"] {
        assert!(
            model.contains(&format!("call: {called}.request")),
            "{called}:\n{model}"
        );
    }
    assert!(notes.contains("not among those imported"), "{notes}");
}

#[test]
fn services_that_are_built_alike_are_instances() {
    let compose = "
services:
  api1: {build: {context: ./api}}
  api2: {build: {context: ./api}}
  job1: {build: ./job}
  job2: {build: ./other}
";
    let (model, _) = imported(&[("compose.yaml", compose)]);
    assert!(model.contains("  api:\n    instances: 2"), "{model}");
    assert!(model.contains("  job1:\n"), "{model}");
}

#[test]
fn variables_in_a_template_name_hosts() {
    let compose = "
services:
  front: {image: envoy}
  web: {image: web}
";
    let envoy = "
static_resources:
  listeners:
    - filter_chains:
        - filters:
            - typed_config:
                route_config:
                  virtual_hosts:
                    - routes:
                        - {match: {prefix: /}, route: {cluster: a}}
                        - {match: {prefix: /traces}, route: {cluster: b}}
  clusters:
    - name: a
      load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: '${WEB_HOST}', port_value: 80}}}}]}]}
    - name: b
      load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: '${JAEGER_HOST}', port_value: 80}}}}]}]}
";
    // The folder says which service the proxy is.
    let (model, notes) = imported(&[("compose.yaml", compose), ("front/envoy.tmpl.yaml", envoy)]);
    let handler = "
        - {call: web.request, policy: to-web}
";
    assert!(model.contains(handler), "{model}");
    assert!(
        !model.contains("_HOST") && !model.contains("jaeger"),
        "{model}"
    );
    assert!(notes.contains("is monitoring"), "{notes}");
}

#[test]
fn addresses_in_secrets_are_calls() {
    let pod = |name: &str, env: &str| {
        format!(
            "
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  strategy: {{type: Recreate}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers: [{{name: {name}, image: {name}, {env}}}]
"
        )
    };
    let text = "
apiVersion: v1
kind: Secret
metadata: {name: urls}
# http://db and http://cache.tools.svc
data: {DB_URL: aHR0cDovL2Ri, CACHE_URL: aHR0cDovL2NhY2hlLnRvb2xzLnN2Yw==}
---
apiVersion: example.org/v1
kind: Waterfall
metadata: {name: x}
"
    .to_owned()
        + &pod("web", "envFrom: [{secretRef: {name: urls}}]")
        + &pod("db", "env: []");
    let (model, notes) = imported(&[("k8s.yaml", &text)]);
    assert!(model.contains("call: db.request"), "{model}");
    // It is in the cluster, and no third party's.
    assert!(
        model.contains("call: cache.request") && !model.contains("external"),
        "{model}"
    );
    assert!(model.contains("`Waterfall`"), "{notes}");
    assert!(model.contains("rollout: {strategy: all_at_once"), "{model}");
}

#[test]
fn hosts_in_comments_of_mounted_files_are_ignored() {
    let text = "
apiVersion: v1
kind: ConfigMap
metadata: {name: script}
data:
  run.sh: |
    # Under the licence at http://www.example.org/licence
    curl http://stock.example.org/items
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      containers: [{name: web, image: web}]
      volumes: [{name: s, configMap: {name: script}}]
";
    let (model, notes) = imported(&[("k8s.yaml", text)]);
    assert!(
        notes.contains("stock.example.org") && !notes.contains("www"),
        "{notes}"
    );
    assert!(!model.contains("example-org"), "{model}");
}

#[test]
fn settings_of_dotnet_are_for_the_clients_that_they_name() {
    let settings = r#"{"Resilience": {
        "Rates": {"AttemptTimeout": {"Timeout": "00:00:03"}, "Retry": {"MaxRetryAttempts": 2}},
        "Slow": {"AttemptTimeout": {"Timeout": "00:03:00"}, "Retry": {"MaxRetryAttempts": 5}}
    }}"#;
    let (model, _) = imported(&[("shop/appsettings.json", settings)]);
    for line in [
        "{call: Rates.request, policy: to-Rates}",
        "{call: Slow.request, policy: to-Slow}",
        "timeout: 3s",
        "timeout: 180s",
        "attempts: 6",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

#[test]
fn dotnet_defaults_apply_to_all_callees() {
    let settings = r#"{"HttpStandardResilienceOptions": {
        "Retry": {"MaxRetryAttempts": 3}, "TotalRequestTimeout": {"Timeout": "00:01:00"}
    }}"#;
    let (model, notes) = imported(&[("shop/appsettings.json", settings)]);
    assert!(
        model.contains("{call: backend.request, policy: to-backend}"),
        "{model}"
    );
    assert!(notes.contains("is a placeholder"), "{notes}");
    let compose = "services: {shop: {image: shop, depends_on: [stock]}, stock: {image: stock}}";
    let (model, _) = imported(&[
        ("shop/appsettings.json", settings),
        ("compose.yaml", compose),
    ]);
    assert!(
        model.contains("{call: stock.request, policy: to-stock}"),
        "{model}"
    );
    assert!(!model.contains("backend"), "{model}");
}

#[test]
fn a_service_in_manifests_and_in_compose_is_there_once() {
    let manifest = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web}]}
";
    let compose = "services: {web: {image: web}}";
    let (model, _) = imported(&[("k8s.yaml", manifest), ("compose.yaml", compose)]);
    assert!(model.contains("  web:\n    instances: 3"), "{model}");
}
