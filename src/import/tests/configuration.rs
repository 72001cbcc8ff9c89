//! The configuration of each tool must have the same meaning in the model.

use crate::common::{imported, refused};

const DEPLOYMENTS: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: web-v1}
spec:
  replicas: 3
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 45
      containers:
      - name: web
        image: example/web
        env:
        - {name: STOCK_URL, value: 'http://stock.shop.svc.cluster.local:8080/'}
        - {name: GREETING, value: stock}
        resources: {requests: {cpu: 500m}, limits: {cpu: '2'}}
        readinessProbe: {initialDelaySeconds: 12}
        lifecycle: {preStop: {exec: {command: [sh, -c, sleep 10]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: stock}
spec: {template: {metadata: {labels: {app: stock}}, spec: {containers: [{image: example/stock}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: stock}
spec: {selector: {app: stock}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {kind: Deployment, name: web-v1}
  minReplicas: 3
  maxReplicas: 9
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
";

#[test]
fn manifests_give_instances_cores_and_who_calls_whom() {
    let (model, _) = imported(&[("k8s.yaml", DEPLOYMENTS)]);
    for line in [
        "  web:\n    instances: 3  # declared: k8s.yaml:6",
        "cores: 2  # declared: k8s.yaml:17",
        "startup: {assumed: 12s, between: [12s, 125s], ",
        "(declared: k8s.yaml:18)",
        "shutdown: {pre_stop: 10s, grace: 45s}",
        // 80 % of half a core is a fifth of two cores.
        "autoscale: {min: 3, max: 9, cpu: 0.4}",
        "discovery: {kubernetes: {readiness: {interval: 10s, timeout: 1s, failures: 3}}}",
        "{call: stock.request}",
        "target: web.request",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

#[test]
fn autoscalers_keep_their_bounds_and_their_behavior() {
    let manifests = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 1
  template: {spec: {containers: [{image: example/api, resources: {requests: {cpu: 250m}, limits: {cpu: 1}}}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: api}
spec:
  scaleTargetRef: {kind: Deployment, name: api}
  minReplicas: 2
  maxReplicas: 6
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]
  behavior:
    scaleUp: {stabilizationWindowSeconds: 30, policies: [{type: Pods, value: 1, periodSeconds: 60}]}
    scaleDown: {selectPolicy: Disabled}
";
    let (model, _) = imported(&[("k8s.yaml", manifests)]);
    // Kubernetes raises one instance to the minimum of two. 60 % of a quarter of a core is 0.15 cores.
    for line in [
        "instances: 2",
        "cpu: 0.15,",
        "behavior: {up: {stabilization: 30s, policies: [{instances: 1, period: 60s}]}, down: {select: disabled}}",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

#[test]
fn addresses_in_variables_arguments_and_files_are_calls() {
    let pods = |name: &str, spec: &str| {
        format!(
            "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec: {{template: {{spec: {spec}}}}}\n"
        )
    };
    let manifests = [
        pods("stock", "{containers: [{image: example/stock}]}"),
        pods("prices", "{containers: [{image: example/prices}]}"),
        pods("db", "{containers: [{image: 'postgres:17'}]}"),
        pods(
            "web",
            "{volumes: [{name: c, configMap: {name: settings}}],
              initContainers: [{image: busybox, command: [sh, -c, 'until nc -z db 5432; do sleep 1; done']}],
              containers: [{image: example/web, env: [
                {name: STOCK_HOST, value: stock}, {name: STOCK_URL, value: 'http://$(STOCK_HOST):80'},
                {name: ADS_ADDR, value: 'ads:80'}, {name: CORS_ORIGIN, value: 'https://shop.example.com'}]}]}",
        ),
        pods(
            "loadgenerator",
            "{containers: [{image: locust, env: [{name: HOST, value: 'web:80'}, {name: USERS, value: '30'}]}]}",
        ),
        "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {app.properties: 'prices=http://prices:80'}\n"
            .to_owned(),
    ];
    let (model, notes) = imported(&[("k8s.yaml", &manifests.concat())]);
    for line in [
        "{call: stock.request}",
        "{call: prices.request}",
        "{call: db.request}",
        "closed: {users: 30, think: 5s}",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
    assert!(!model.contains("  settings:"), "{model}");
    assert!(
        !model.contains("shop-example"),
        "an origin is no callee:\n{model}"
    );
    assert!(
        notes.contains("names `ads`, which no file describes"),
        "{notes}"
    );
}

#[test]
fn compose_services_with_numbers_are_instances_of_one() {
    let compose = "
services:
  api1: &api {image: example/api, environment: [DB=db:5432], deploy: {resources: {limits: {cpus: '1'}}}}
  api2: {<<: *api}
  proxy: {image: example/proxy, depends_on: [api1, api2], ports: ['80:80']}
  worker: {image: example/worker, environment: {DSN: 'Host=${DB:-db}:5432;Maximum Pool Size=20'}, command: --api http://api1:80}
  db: {image: 'postgres:17'}
";
    let (model, _) = imported(&[("compose.yaml", compose)]);
    assert!(model.contains("  api:\n    instances: 2"), "{model}");
    assert!(
        model.contains("{call: api.request}") && model.contains("{call: db.request}"),
        "{model}"
    );
    assert!(model.contains("target: proxy.request"), "{model}");
    assert!(model.contains("pools: {db: {size: 20"), "{model}");
    assert_eq!(model.matches("{call: api.request}").count(), 2, "{model}");
}

#[test]
fn proxies_name_their_servers_in_many_ways() {
    let nginx = "
http {
  server {
    set $target http://orders:80;
    location / { proxy_pass $target; }
  }
}
";
    let (model, _) = imported(&[("nginx.conf", nginx)]);
    assert!(model.contains("call: orders.request"), "{model}");
    let haproxy = "
defaults
  balance roundrobin
backend servers
  server-template app 4 stock.local:80
  server spare 10.0.0.9:80 backup
";
    let (model, notes) = imported(&[("haproxy.cfg", haproxy)]);
    for line in [
        "  stock:\n    instances: 4",
        "balancer: {per_connection: {balancer: round_robin, ",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
    assert!(notes.contains("this backup gets no requests"), "{notes}");
}

#[test]
fn contradicting_settings_are_noted() {
    let methods = r#"{"methodConfig": [{"name": [{"service": "Stock"}], "timeout": "1s",
        "retryPolicy": {"maxAttempts": 3, "initialBackoff": "0.8s", "backoffMultiplier": 2}}]}"#;
    let (_, notes) = imported(&[("stock.json", methods)]);
    // 800 ms and 1.6 s.
    assert!(
        notes.contains("3 attempts may last 2.4s with back-off, but the overall timeout is 1s"),
        "{notes}"
    );
    let handler = r#"{"StockClient": {"Retry": {"MaxRetryAttempts": 1}, "TotalRequestTimeout": {"Timeout": "00:00:05"}}}"#;
    let (model, _) = imported(&[("appsettings.json", handler)]);
    for line in [
        "timeout: 5s",
        "retry: {preset: dotnet, attempts: 2}",
        "circuit_breaker: {preset: dotnet}",
        "timeout: 10s  # default: the standard handler",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

#[test]
fn libraries_inherit_settings_as_they_do() {
    let yaml = "
spring: {application: {name: shop}}
resilience4j:
  retry:
    configs: {default: {maxAttempts: 5, waitDuration: 200}}
    instances: {stock: {maxAttempts: 2}}
  circuitbreaker:
    configs: {strict: {slidingWindowSize: 20, waitDurationInOpenState: 3s}}
    instances: {stock: {baseConfig: strict, failureRateThreshold: 30}}
";
    let properties = "
spring.application.name=shop
resilience4j.retry.configs.default.max-attempts=5
resilience4j.retry.configs.default.wait-duration=200
resilience4j.retry.instances.stock.max-attempts=2
resilience4j.circuitbreaker.configs.strict.sliding-window-size=20
resilience4j.circuitbreaker.configs.strict.wait-duration-in-open-state=3s
resilience4j.circuitbreaker.instances.stock.base-config=strict
resilience4j.circuitbreaker.instances.stock.failure-rate-threshold=30
";
    for (file, text) in [
        ("application.yml", yaml),
        ("application.properties", properties),
    ] {
        let (model, _) = imported(&[(file, text)]);
        for line in [
            "retry: {preset: resilience4j, attempts: 2, backoff: 200ms}",
            "circuit_breaker: {preset: resilience4j, window: {count: 20}, failure_rate: 30%, open_for: 3s}",
            "{call: stock.request, policy: to-stock}",
        ] {
            assert!(model.contains(line), "{file}: {line} is missing:\n{model}");
        }
    }
    let grpc = r#"{"methodConfig": [{"name": [{"service": "shop.Stock", "method": "Take"}], "timeout": "1.5s",
      "retryPolicy": {"maxAttempts": 9, "initialBackoff": "0.1s", "maxBackoff": "1s", "backoffMultiplier": 2,
      "retryableStatusCodes": ["UNAVAILABLE"]}}]}"#;
    let (model, _) = imported(&[("service_config.json", grpc)]);
    // gRPC limits the number of attempts to five.
    assert!(
        model.contains("attempts: 5, backoff: {exponential: {initial: 100ms, factor: 2, max: 1s}}"),
        "{model}"
    );
    assert!(
        model.contains("deadline: 1.5s") && model.contains("target: Stock.Take"),
        "{model}"
    );
}

#[test]
fn recorded_rates_are_the_load() {
    let answer = r#"{"status": "success", "data": {"resultType": "matrix", "result": [
      {"metric": {"service": "web", "method": "GET"}, "values": [[1000, "10"], [1060, "30"], [1120, "30.2"], [1180, "5"]]}]}}"#;
    let (model, _) = imported(&[("k8s.yaml", DEPLOYMENTS), ("rates.json", answer)]);
    let rate = "[{at: 0s, rate: 10/s}, {at: 60s, rate: 30.1/s}, {at: 180s, rate: 5/s}]";
    assert!(model.contains(rate), "{model}");
    assert!(model.contains("run: {duration: 240s}"), "{model}");
}

#[test]
fn rates_are_sums_of_series_and_increases_of_counters() {
    let answer = r#"{"data": {"resultType": "matrix", "result": [
      {"metric": {"__name__": "http_requests_total", "service": "web", "method": "GET"}, "values": [[0, "100"], [60, "700"], [120, "1300"]]},
      {"metric": {"__name__": "http_requests_total", "service": "web", "method": "PUT"}, "values": [[0, "50"], [60, "110"], [120, "60"]]}]}}"#;
    let (model, _) = imported(&[("k8s.yaml", DEPLOYMENTS), ("rates.json", answer)]);
    // 10/s and 1/s. The second counter began anew, and has counted 60 since.
    assert!(model.contains("rate: [{at: 0s, rate: 11/s}]"), "{model}");
}

#[test]
fn rates_alone_give_the_services_that_have_them() {
    let answer = r#"{"data": {"resultType": "vector", "result": [
      {"metric": {"service": "web", "code": "200"}, "value": [1000, "40"]}, {"metric": {"service": "web", "code": "500"}, "value": [1000, "2"]},
      {"metric": {"service": "stock", "code": "200"}, "value": [1000, "7"]}]}}"#;
    let (model, notes) = imported(&[("rates.json", answer)]);
    for line in [
        "target: web.request",
        "{rate: 42/s}",
        "target: stock.request",
        "{rate: 7/s}",
    ] {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
    assert!(notes.contains("is an instant query"), "{notes}");
}

#[test]
fn tables_of_grafana_are_the_load() {
    let columns = "\"Time\",\"web\",\"web p99\"\n2026-01-31 23:59:00,10 req/s,3 ms\n2026-02-01 00:00:00,1.2K req/s,4 ms\n2026-02-01 00:01:00,20 req/s,4 ms\n";
    let rows = "Series;Time;Value\nweb;2026-01-31T23:59:00+00:00;10\nweb;2026-02-01T00:00:00+00:00;1200\nweb;2026-02-01T00:01:00+00:00;20\n";
    // Some exports begin with the newest row.
    let newest_first = "Time,web req/s\n2026-02-01 00:01:00,20\n2026-02-01 00:00:00,1200\n2026-01-31 23:59:00,10\n";
    for table in [columns, rows, newest_first] {
        let (model, _) = imported(&[("k8s.yaml", DEPLOYMENTS), ("load.csv", table)]);
        let rate = "[{at: 0s, rate: 10/s}, {at: 60s, rate: 1200/s}, {at: 120s, rate: 20/s}]";
        assert!(model.contains(rate), "{model}");
    }
    let other = refused(&[("figures.csv", "metric,value\na,1\n")]);
    assert!(other.contains("there is no `time` column"), "{other}");
}

#[test]
fn files_without_services_are_refused_with_the_reason() {
    assert!(refused(&[("notes.yaml", "a: 1\n")]).contains("nothing in it is recognised"));
    let memory = r#"{"data": {"resultType": "matrix", "result": [{"metric": {"pod": "a"}, "values": [[1, "0"], [2, "1"]]}]}}"#;
    assert!(refused(&[("memory.json", memory)]).contains("shows no request rates"));
}

#[test]
fn guesses_and_defaults_are_listed() {
    let compose = "services: {app: {image: a, environment: {PAY_URL: 'http://pay.example.com', DB: 'Host=db:5432;Max Pool Size=7'}}, \
                   db: {image: 'postgres:17'}}";
    let manifests = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {template: {spec: {containers: [{image: b}]}}}\n\
                     ---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {REDIS_ADDR: ''}\n";
    let spring = "spring: {application: {name: shop}}\n\
                  resilience4j: {timelimiter: {instances: {stock: {timeoutDuration: 700}}}}\n";
    let files = [
        ("compose.yaml", compose),
        ("k8s.yaml", manifests),
        ("application.yml", spring),
    ];
    let (_, notes) = imported(&files);
    for note in [
        "app: no span or metric shows how long it keeps a connection to db",
        "web: `replicas` is not set: the model uses one instance",
        "ConfigMap settings: `REDIS_ADDR` is empty",
        "application.yml:2: has no unit: such times are milliseconds",
    ] {
        assert!(notes.contains(note), "{note} is missing:\n{notes}");
    }
}
