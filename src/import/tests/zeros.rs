//! A setting of 0 must mean what it means in its software, at the versions that the README of this crate names.

use crate::common::imported;
use serde_json::Value;

/// A timeout of 0 that expires at once.
const AT_ONCE: &str = "1ns";
/// The size of a pool without a limit.
const UNLIMITED: &str = "10000";
const DOWN: (&str, &str) = ("crash.service", "web");
const REFUSES: (&str, &str) = ("refuse", "{}");
/// The model has no such key.
const NONE: &str = "";

/// The name and the text of a file.
type File = (&'static str, String);

fn spring(settings: &str) -> File {
    let text = format!("spring.application.name: web\n{settings}\n");
    ("application.yml", text)
}

fn resilience4j(module: &str, keys: &str) -> File {
    spring(&format!("resilience4j.{module}.instances.pay: {{{keys}}}"))
}

fn feign(keys: &str) -> File {
    spring(&format!("spring.cloud.openfeign: {{{keys}}}"))
}

fn kafka(line: &str) -> File {
    (
        "client.properties",
        format!("bootstrap.servers=kafka:9092\ngroup.id=web\n{line}\n"),
    )
}

fn container(keys: &str) -> File {
    let db = "db: {image: postgres}";
    let web = format!("web: {{ports: ['80:80'], depends_on: [db], {keys}}}");
    ("compose.yaml", format!("services: {{{web}, {db}}}"))
}

fn command(line: &str) -> File {
    container(&format!("build: ., command: '{line}'"))
}

fn variables(list: &str) -> File {
    container(&format!("build: ., environment: {{{list}}}"))
}

fn deployment(spec: &str, container: &str, others: &str) -> File {
    let pod = format!("{{spec: {{containers: [{{name: web, image: web, {container}}}]}}}}");
    let head = "apiVersion: apps/v1, kind: Deployment, metadata: {name: web}";
    (
        "k8s.yaml",
        format!("{{{head}, spec: {{template: {pod}, {spec}}}}}\n---\n{others}"),
    )
}

fn beside_deployment(api: &str, kind: &str, metadata: &str, spec: &str) -> File {
    let service = "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{port: 80, name: http}]}}";
    let object = format!(
        "{{apiVersion: {api}, kind: {kind}, metadata: {{name: web, {metadata}}}, spec: {{{spec}}}}}"
    );
    deployment("replicas: 2", "", &format!("{service}\n---\n{object}"))
}

fn ingress(annotation: &str) -> File {
    let metadata = format!("annotations: {{nginx.ingress.kubernetes.io/{annotation}: '0'}}");
    let spec = "defaultBackend: {service: {name: web}}";
    beside_deployment("networking.k8s.io/v1", "Ingress", &metadata, spec)
}

fn istio(policy: &str) -> File {
    let spec = format!("host: web, trafficPolicy: {{{policy}}}");
    beside_deployment("networking.istio.io/v1", "DestinationRule", "", &spec)
}

fn envoy_with(filter: &str, cluster: &str) -> File {
    let address = "{socket_address: {address: api, port_value: 81}}";
    let endpoints =
        format!("{{endpoints: [{{lb_endpoints: [{{endpoint: {{address: {address}}}}}]}}]}}");
    let cluster = format!("{{name: api, load_assignment: {endpoints}, {cluster}}}");
    let listener = format!("{{filter_chains: [{{filters: [{filter}]}}]}}");
    (
        "envoy.yaml",
        format!("static_resources: {{listeners: [{listener}], clusters: [{cluster}]}}"),
    )
}

fn envoy(filters: &str, route: &str, cluster: &str) -> File {
    let route = format!("{{match: {{prefix: /}}, route: {{cluster: api, {route}}}}}");
    let keys = format!(
        "http_filters: [{filters}], route_config: {{virtual_hosts: [{{routes: [{route}]}}]}}"
    );
    let name = "envoy.filters.network.http_connection_manager";
    envoy_with(
        &format!("{{name: {name}, typed_config: {{{keys}}}}}"),
        cluster,
    )
}

fn limit(key: &str) -> String {
    format!("circuit_breakers: {{thresholds: [{{{key}: 0}}]}}")
}

fn nginx(main: &str, server: &str, location: &str) -> File {
    let upstream = format!("upstream api {{\n server a:80 {server};\n server b:80 {server};\n}}");
    let location = format!("location / {{\n {location}\n proxy_pass http://api;\n}}");
    (
        "nginx.conf",
        format!("{main}\nevents {{\n}}\nhttp {{\n{upstream}\nserver {{\n{location}\n}}\n}}\n"),
    )
}

fn haproxy(directive: &str, server: &str) -> File {
    (
        "haproxy.cfg",
        format!("backend api\n  {directive}\n  server a api:80 {server}\n"),
    )
}

fn polly(retry: &str) -> File {
    let text = format!(r#"{{"Pay": {{"Retry": {{"MaxRetryAttempts": 2, {retry}}}}}}}"#);
    ("appsettings.json", text)
}

fn yarp(keys: &str) -> File {
    let cluster = format!(r#"{{"Destinations": {{"a": {{"Address": "http://api"}}}}, {keys}}}"#);
    (
        "appsettings.json",
        format!(r#"{{"ReverseProxy": {{"Clusters": {{"api": {cluster}}}}}}}"#),
    )
}

/// Each file, the end of a path in its model, and the value there.
#[rustfmt::skip]
fn cases() -> Vec<(File, (&'static str, &'static str))> {
    const HPA: &str = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, \
        spec: {scaleTargetRef: {name: web}, maxReplicas: 3}}";
    const BUCKET: &str = "{name: envoy.filters.http.local_ratelimit, typed_config: {token_bucket: {max_tokens: 0, fill_interval: 1s}, \
        filter_enabled: {default_value: {numerator: 100}}, filter_enforced: {default_value: {numerator: 100}}}}";
    const PROCESSOR: &str = "{name: envoy.filters.http.ext_proc, typed_config: {grpc_service: {envoy_grpc: {cluster_name: api}}, message_timeout: 0s}}";
    const TCP: &str = "{name: envoy.filters.network.tcp_proxy, typed_config: {cluster: api}}";
    const GRPC: &str = r#"{"methodConfig": [{"name": [{"service": "shop.api"}], "timeout": "0s"}]}"#;
    const JDBC: &str = "SPRING_DATASOURCE_URL: 'jdbc:postgresql://db/a'";
    const R2DBC: &str = "SPRING_R2DBC_URL: 'r2dbc:postgresql://db/a'";
    vec![
        (resilience4j("bulkhead", "maxConcurrentCalls: 0"), ("bulkhead.max_concurrent", "0")),
        (resilience4j("bulkhead", "maxWaitDuration: 0"), ("max_wait", NONE)),
        (resilience4j("thread-pool-bulkhead", "maxThreadPoolSize: 0"), ("bulkhead.max_concurrent", "4")),
        (resilience4j("thread-pool-bulkhead", "queueCapacity: 0"), ("bulkhead.queue", "0")),
        (resilience4j("timelimiter", "timeoutDuration: 0"), ("timeout", AT_ONCE)),
        (resilience4j("ratelimiter", "timeoutDuration: 0"), ("rate_limit.max_wait", "0s")),
        (resilience4j("retry", "waitDuration: 0"), ("retry.backoff", "0s")),
        (resilience4j("circuitbreaker", "maxWaitDurationInHalfOpenState: 0"), ("max_half_open", NONE)),
        (feign("client.config: {default.readTimeout: 5000, pay.readTimeout: 0}"), ("timeout", NONE)),
        (feign("client.config.pay.url: 'http://pay', httpclient.maxConnectionsPerRoute: 0"), ("bulkhead.max_concurrent", "5")),
        (feign("client.config.pay.url: 'http://pay', httpclient.hc5.connectionRequestTimeout: 0"), ("bulkhead.queue", "1000000")),
        (spring("spring.cloud.gateway.routes: [{uri: 'http://api', metadata: {response-timeout: 0}}]"), ("timeout", AT_ONCE)),
        (spring("spring.datasource.url: jdbc:postgresql://db/a\nspring.transaction.default-timeout: 0"), ("timeout", AT_ONCE)),
        (spring("spring.datasource.url: jdbc:postgresql://db/a\nspring.jdbc.template.query-timeout: 0"), ("timeout", NONE)),
        (spring("server.tomcat.threads.max: 0"), ("web.workers", "200")),
        (spring("server.tomcat: {max-connections: 300, accept-count: 0}"), ("queue.capacity", "200")),
        (spring("server.tomcat: {max-connections: 0, accept-count: 8}"), ("queue.capacity", "8000")),
        (spring("server.jetty.threads.max: 0"), ("web.workers", "200")),
        (variables(&format!("{JDBC}, SPRING_DATASOURCE_HIKARI_CONNECTION_TIMEOUT: 0")), ("max_wait", NONE)),
        (variables(&format!("{R2DBC}, SPRING_R2DBC_POOL_MAX_ACQUIRE_TIME: 0")), ("max_wait", "0s")),
        (variables("DB_MAX_OPEN_CONNS: 0"), ("db.size", UNLIMITED)),
        (variables("DATABASE_URL: 'mongodb://db/a?maxPoolSize=0'"), ("db.size", UNLIMITED)),
        (variables("DATABASE_URL: 'postgres://db/a?pool=5&checkout_timeout=0'"), ("max_wait", "0s")),
        (variables("DATABASE_URL: 'postgres://db/a?connection_limit=5&pool_timeout=0'"), ("max_wait", NONE)),
        (variables("DB_TIMEOUT: 0"), ("timeout", NONE)),
        (variables("GOMAXPROCS: 0"), ("cores", NONE)),
        (container("image: pgbouncer, environment: {DB_HOST: db, PGBOUNCER_DEFAULT_POOL_SIZE: 0}"), ("db.size", UNLIMITED)),
        (container("image: pgbouncer, environment: {PGBOUNCER_MAX_CLIENT_CONN: 0}"), REFUSES),
        (command("gunicorn --workers 0 app"), REFUSES),
        (command("gunicorn --workers 2 --threads 0 app"), ("web.workers", "2")),
        (command("uvicorn --workers 0 app"), ("web.cores", "1")),
        (command("uvicorn --limit-concurrency 0 app"), REFUSES),
        (command("waitress-serve --threads=0 app"), REFUSES),
        (command("puma -w 0 -t 0:16"), ("web.workers", "16")),
        (container("build: ., deploy: {replicas: 0}"), DOWN),
        (container("build: ., cpus: 0"), ("cores", NONE)),
        (container("build: ., mem_limit: 0"), ("memory.limit", NONE)),
        (container("build: ., stop_grace_period: 0s"), ("shutdown.grace", AT_ONCE)),
        (container("build: ., deploy: {placement: {constraints: [a]}, update_config: {}}, healthcheck: {test: a, retries: 0}"), ("liveness.failures", "3")),
        (deployment("replicas: 0", "", ""), DOWN),
        (deployment("replicas: 0", "resources: {requests: {cpu: 1}}", HPA), DOWN),
        (deployment("", "resources: {limits: {cpu: 0, memory: 0}}", ""), ("memory.limit", NONE)),
        (deployment("", "livenessProbe: {httpGet: {port: 80}, failureThreshold: 0}", ""), ("liveness.failures", "3")),
        (beside_deployment("policy/v1", "PodDisruptionBudget", "", "selector: {}, maxUnavailable: 0"), ("disruption_budget.max_unavailable", "0")),
        (ingress("proxy-read-timeout"), ("timeout", AT_ONCE)),
        (ingress("proxy-next-upstream-tries"), ("retry.preset", "nginx")),
        (ingress("limit-rps"), ("gcra.rate", NONE)),
        (istio("connectionPool: {http: {http2MaxRequests: 0}}"), ("max_concurrent", NONE)),
        (istio("outlierDetection: {consecutive5xxErrors: 0}"), ("outlier_ejection.consecutive", "none")),
        (envoy("", "", &limit("max_requests")), ("bulkhead.max_concurrent", "0")),
        (envoy("", "", &limit("max_pending_requests")), ("bulkhead.queue", "0")),
        (envoy("", "", &(limit("max_pending_requests") + ", http2_protocol_options: {}")), ("bulkhead.max_concurrent", "0")),
        (envoy("", "", &limit("max_connections")), ("bulkhead.max_concurrent", "1")),
        (envoy_with(TCP, &limit("max_connections")), ("bulkhead.max_concurrent", "0")),
        (envoy("", "timeout: 0s", ""), ("timeout", NONE)),
        (envoy(BUCKET, "", ""), REFUSES),
        (envoy(PROCESSOR, "timeout: 0s", ""), ("timeout", AT_ONCE)),
        (nginx("", "", "proxy_read_timeout 0;"), ("timeout", AT_ONCE)),
        (nginx("", "", "proxy_next_upstream_tries 0;"), ("retry.attempts", NONE)),
        (nginx("", "max_conns=0", ""), ("max_concurrent", NONE)),
        (nginx("", "max_fails=0", ""), ("outlier_ejection.preset", NONE)),
        (nginx("worker_processes 0;", "", ""), REFUSES),
        (haproxy("timeout server 0", ""), ("timeout", NONE)),
        (haproxy("retries 0", ""), ("retry.preset", NONE)),
        (haproxy("", "maxconn 0"), ("max_concurrent", NONE)),
        (("api.json", GRPC.into()), ("deadline", AT_ONCE)),
        (polly(r#""Delay": "00:00:00""#), ("retry.backoff", "0s")),
        (polly(r#""BackoffType": "Exponential", "MaxDelay": "00:00:00""#), ("retry.backoff", "0s")),
        (yarp(r#""HttpRequest": {"ActivityTimeout": "00:00:00"}"#), ("timeout", AT_ONCE)),
        (yarp(r#""HealthCheck": {"Active": {"Enabled": true}}, "Metadata": {"ConsecutiveFailuresHealthPolicy.Threshold": "0"}"#), ("health_check.unhealthy", "1")),
        (kafka("retries=0"), ("producer.retries", "0")),
        (kafka("linger.ms=0"), ("producer.linger", "0s")),
        (kafka("batch.size=0"), ("producer.batch_size", "0B")),
        (kafka("fetch.min.bytes=0"), ("fetch.min_size", "0B")),
        (kafka("fetch.max.wait.ms=0"), ("fetch.max_wait", "0s")),
        (kafka("auto.commit.interval.ms=0"), ("commit_interval", "0s")),
    ]
}

/// Adds the values whose paths have this end. Lists are no part of a path.
fn find(end: &str, path: &str, value: &Value, found: &mut Vec<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| find(end, path, item, found)),
        _ if path.ends_with(&format!(".{end}")) => {
            found.push(value.as_str().map_or(value.to_string(), str::to_owned));
        }
        Value::Object(entries) => {
            for (key, value) in entries {
                find(end, &format!("{path}.{key}"), value, found);
            }
        }
        _ => {}
    }
}

#[test]
fn zero_means_what_it_means_in_the_software() {
    let mut wrong = String::new();
    for ((name, text), (key, expected)) in cases() {
        let (model, notes) = imported(&[(name, &text)]);
        let sources = model::read(&model, "m.yaml", &(), &[]).unwrap().sources;
        let mut found = Vec::new();
        for section in ["services", "policies", "queues", "faults"] {
            find(
                key,
                section,
                &sources.json(section).unwrap_or_default(),
                &mut found,
            );
        }
        found.dedup();
        if found.join(" ") != expected || notes.contains("not a valid value") {
            wrong += &format!("{key} is {found:?}, not `{expected}`:\n{text}\n{model}{notes}\n");
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}
