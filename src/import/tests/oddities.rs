//! What configuration of real systems has that no documentation shows first.

use crate::common::{imported, refused};

fn has(model: &str, lines: &[&str]) {
    for line in lines {
        assert!(model.contains(line), "{line} is missing:\n{model}");
    }
}

#[test]
fn long_probes_and_tiny_cpu_limits_are_accepted() {
    let pod = "
apiVersion: v1
kind: Pod
metadata: {name: stock, labels: {app: stock}}
spec:
  containers:
  - image: example/stock
    resources: {limits: {cpu: 2m}}
    readinessProbe: {periodSeconds: 5, timeoutSeconds: 10}
    livenessProbe: {periodSeconds: 15, timeoutSeconds: 30, failureThreshold: 5}
";
    let (model, notes) = imported(&[("pod.yaml", pod)]);
    has(
        &model,
        &[
            "readiness: {interval: 5s, timeout: 10s, failures: 3}",
            "liveness: {interval: 15s, timeout: 30s, failures: 5}  # declared: pod.yaml:10",
            // The kubelet grants 1 ms of each 100 ms.
            "cores: 0.01  # declared: pod.yaml:8",
            // Work that is only assumed must not overload the instance.
            "compute: {assumed: 100us,",
        ],
    );
    assert!(
        notes.contains("pod.yaml:8: the kubelet allows at least 1 ms"),
        "{notes}"
    );
}

#[test]
fn registries_are_asked_at_the_start_and_not_for_each_request() {
    let compose = "
services:
  discovery-server: {image: example/eureka, ports: ['8761:8761']}
  stock: {image: example/stock, depends_on: [discovery-server]}
  shop:
    image: example/shop
    ports: ['80:80']
    environment: {EUREKA_URL: 'http://discovery-server:8761'}
    depends_on: [discovery-server, stock]
";
    let (model, notes) = imported(&[("compose.yaml", compose)]);
    assert!(!model.contains("call: discovery-server"), "{model}");
    assert_eq!(model.matches("target: ").count(), 1, "{model}");
    has(&model, &["{call: stock.request}", "target: shop.request"]);
    assert!(
        notes.contains("discovery-server: are called at startup"),
        "{notes}"
    );
}

#[test]
fn compose_files_of_one_folder_are_joined() {
    let files = [
        // It follows `compose.yaml`, although it comes first in the folder.
        (
            "compose.override.yaml",
            "services:\n  web:\n    environment: {STOCK_URL: 'http://stock'}\n    deploy: {replicas: 2}",
        ),
        (
            "compose.yaml",
            "services:\n  web: {image: x, environment: [PAY_URL=http://pay], deploy: {replicas: 3, resources: {limits: {cpus: 2}}}}\n  \
             stock: {image: y}\n  pay: {image: z}",
        ),
    ];
    let (model, notes) = imported(&files);
    has(
        &model,
        &[
            "instances: 2  # declared: compose.override.yaml:4",
            "cores: 2  # declared: compose.yaml:2",
            "call: stock.request",
            "call: pay.request",
        ],
    );
    assert!(
        notes.contains("compose.yaml:2: is also in a later file"),
        "{notes}"
    );
}

#[test]
fn a_proxy_reads_the_file_that_it_mounts() {
    let compose = "
services:
  entry: {image: nginx, ports: ['80:80'], volumes: ['./conf/default.conf:/etc/nginx/nginx.conf:ro']}
  front-envoy: {image: envoyproxy/envoy}
  stock: {image: example/stock}
";
    let nginx = "http {\n server {\n location / {\n proxy_pass http://stock;\n }\n }\n}\n";
    let envoy = "
static_resources:
  clusters:
  - {name: stock, load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: stock, port_value: 80}}}}]}]}}
";
    let files = [
        ("a/compose.yaml", compose),
        ("a/conf/default.conf", nginx),
        ("a/envoy.yaml", envoy),
    ];
    let (model, _) = imported(&files);
    assert!(
        !model.contains("  default:") && !model.contains("  envoy:"),
        "{model}"
    );
    let entry = model.split("  entry:").nth(1).unwrap();
    assert!(
        entry
            .split("  front-envoy:")
            .next()
            .unwrap()
            .contains("call: stock.request"),
        "{model}"
    );
}

#[test]
fn settings_of_spring_may_have_dots_in_their_keys() {
    let nested = "
spring: {application: {name: shop}}
resilience4j: {timelimiter: {instances: {stock: {timeoutDuration: 2s}}}}
";
    let dotted = "
spring.application.name: shop
resilience4j.timelimiter:
  instances.stock: {timeoutDuration: 2s}
";
    let models = [nested, dotted].map(|text| imported(&[("application.yml", text)]).0);
    has(&models[0], &["timeout: 2s", "{call: stock.request"]);
    let without_comments = models.map(|model| {
        let lines = model.lines().map(|line| line.split("# ").next());
        lines.flatten().map(str::to_owned).collect::<Vec<_>>()
    });
    assert_eq!(without_comments[0], without_comments[1]);
}

#[test]
fn settings_of_an_application_are_about_its_folder() {
    let compose = "services: {stock: {image: x}, db: {image: postgres}}";
    let properties = "spring.datasource.url=jdbc:postgresql://db:5432/stock\n";
    let path = "stock/src/main/resources/application.properties";
    let (model, _) = imported(&[("compose.yaml", compose), (path, properties)]);
    has(
        &model,
        &[
            "- hold: db\n          steps: [{call: db.request}]",
            "pools: {db: {size: 10, max_wait: 30s, held_per: {assumed: transaction,",
        ],
    );
    assert!(!model.contains("  application:"), "{model}");
}

#[test]
fn settings_without_effect_are_left_out() {
    let upstream = |server: &str, next: &str| {
        format!(
            "http {{\n upstream api {{\n  server api1:80 {server};\n  server api2:80 {server};\n }}\n \
             server {{\n  location / {{\n   proxy_pass http://api;\n   proxy_next_upstream {next};\n  }}\n }}\n}}\n"
        )
    };
    let (model, _) = imported(&[("nginx.conf", &upstream("fail_timeout=0", "http_404"))]);
    assert!(
        !model.contains("retry") && !model.contains("ejection"),
        "{model}"
    );
    let (model, _) = imported(&[("nginx.conf", &upstream("fail_timeout=3s", "error"))]);
    has(
        &model,
        &["retry_on: [unavailable]", "base_ejection_time: 3s"],
    );

    let envoy = "
static_resources:
  listeners:
  - filter_chains:
    - filters:
      - typed_config:
          http_filters:
          - name: envoy.filters.http.fault
            typed_config:
              abort: {http_status: 503, percentage: {numerator: 0, denominator: HUNDRED}}
              delay: {fixed_delay: 3s, percentage: {numerator: 0, denominator: HUNDRED}}
  clusters:
  - {name: stock, load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: stock, port_value: 80}}}}]}]}}
";
    let (model, _) = imported(&[("envoy.yaml", envoy)]);
    assert!(!model.contains("faults:"), "{model}");
}

#[test]
fn templates_of_helm_are_refused_with_what_to_do() {
    let template =
        "apiVersion: apps/v1\nkind: Deployment\nspec:\n  replicas: {{ .Values.count }}\n";
    let message = refused(&[("web.yaml", template)]);
    assert!(
        message.starts_with("web.yaml:4: this is a Helm template"),
        "{message}"
    );
    assert!(message.contains("helm template"), "{message}");
    // Text for other programs may have braces.
    let rules = "services: {web: {image: x, environment: {TITLE: '{{ $labels.name }}'}}}";
    imported(&[("compose.yaml", rules)]);
}

#[test]
fn a_no_break_space_behind_a_key_is_named() {
    // The first is no YAML; in the second, the only key of a map would pass for a text.
    for (rest, line) in [
        ("    image:\u{a0}web\n    scale: 2\n", 3),
        ("    image: web\n    deploy:\n      replicas:\u{a0}3\n", 5),
    ] {
        let error = refused(&[("compose.yaml", &format!("services:\n  web:\n{rest}"))]);
        has(
            &error,
            &[&format!("compose.yaml:{line}:"), "no-break space"],
        );
    }
    let in_a_text = "services:\n  web:\n    image: web\n    labels:\n      about: Note:\u{a0}new\n";
    has(&imported(&[("compose.yaml", in_a_text)]).0, &["web:"]);
}

#[test]
fn broken_traces_are_refused_with_their_cause() {
    for (end, cause) in [
        ("NaN}]", "such as NaN"),
        ("null}]", "is not a number"),
        ("\"n/a\"}]", "is not a number"),
        ("5,}]", "remove the comma"),
        ("5", "cut off"),
    ] {
        let text = format!("[{{\"traceId\": \"1\", \"id\": \"1\",\n\"duration\": {end}");
        has(&refused(&[("t.json", &text)]), &["t.json:2:", cause]);
    }
    assert_eq!(refused(&[("t.json", "\n")]), "t.json: it is empty");
}

/// Found by fuzzing: the models could not be read.
#[test]
fn names_may_be_those_that_yaml_or_the_import_reserve() {
    let span = |id: u8, kind: &str, service: &str, queue: &str| {
        format!(
            r#"[{{"traceId":"1","id":"{id}","parentId":"{}","kind":"{kind}","name":"a","timestamp":{id}000,"duration":5000,
            "localEndpoint":{{"serviceName":"{service}"}},"tags":{{"messaging.destination":"{queue}"}}}}]"#,
            id - 1
        )
    };
    for (queue, name) in [
        ("null", "publish: null_"),
        ("true", "publish: true_"),
        ("#", "publish: unnamed"),
    ] {
        let text = span(1, "SERVER", "null", "")
            + &span(2, "PRODUCER", "null", queue)
            + &span(3, "CONSUMER", "mail", queue);
        has(
            &imported(&[("t.json", &text)]).0,
            &[name, "target: null_.a"],
        );
    }
    let text = span(1, "SERVER", "", "") + &span(2, "SERVER", "outside", "");
    let (model, notes) = imported(&[("t.json", &text)]);
    has(
        &(model + &notes),
        &["call: outside.a", "outside_2: is a placeholder"],
    );
}
