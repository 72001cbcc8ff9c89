//! Recognises containers that are not part of the system: monitoring and load generators.

use crate::system::System;

/// Words in names and images of monitoring tools.
const MONITORING: [&str; 36] = [
    "tempo",
    "mimir",
    "alloy",
    "sentry",
    "jaeger",
    "zipkin",
    "prometheus",
    "grafana",
    "kibana",
    "logstash",
    "fluentd",
    "fluent-bit",
    "filebeat",
    "opentelemetry",
    "otel",
    "otelcol",
    "kiali",
    "alertmanager",
    "promtail",
    "loki",
    "datadog",
    "newrelic",
    "cadvisor",
    "visualizer",
    "portainer",
    "swarmprom",
    // These show operators what is in a store or a queue.
    "adminer",
    "pgadmin",
    "pgadmin4",
    "phpmyadmin",
    "phpredisadmin",
    "redisinsight",
    "mongoexpress",
    "kafdrop",
    "akhq",
    "dozzle",
];

/// Names of load generators.
const LOAD: [&str; 4] = ["load", "traffic-generator", "load-generator", "load-test"];
/// Words in their names.
const LOAD_WORDS: [&str; 10] = [
    "loadtest",
    "loadgenerator",
    "loadgen",
    "locust",
    "k6",
    "jmeter",
    "gatling",
    "artillery",
    "fortio",
    "vegeta",
];

pub(crate) fn is_monitoring(name: &str, image: Option<&str>) -> bool {
    // The makers of these tools also publish applications to try them on.
    const SAMPLES: [&str; 4] = ["demo", "example", "hotrod", "quickpizza"];
    let has = |text: &str| {
        let text = text.to_ascii_lowercase();
        let words: Vec<&str> = text.split(|c: char| !c.is_ascii_alphanumeric()).collect();
        let sample = words.iter().rposition(|word| SAMPLES.contains(word));
        // A domain is no sample: `jaeger.example.com`.
        let sample = sample.filter(|_| !text.contains(".example."));
        let mut own = words[sample.unwrap_or(0)..].iter();
        own.any(|word| MONITORING.contains(&word.trim_end_matches("tracing")))
    };
    // The tag says how an image was built: `shop:1.2-otel`.
    let image = image.map(|image| match image.rsplit_once(':') {
        Some((name, tag)) if !tag.contains('/') => name,
        _ => image,
    });
    const PAIRS: [&str; 6] = [
        "fluent-bit",
        "mongo-express",
        "redis-commander",
        "redis-insight",
        "kafka-ui",
        "kafka-manager",
    ];
    // An exporter of metrics has the name of what it observes; others export documents.
    const OBSERVED: [&str; 16] = [
        "node",
        "postgres",
        "mysql",
        "redis",
        "mongo",
        "kafka",
        "nginx",
        "haproxy",
        "rabbitmq",
        "elasticsearch",
        "blackbox",
        "statsd",
        "process",
        "jmx",
        "pgbouncer",
        "prom/",
    ];
    let is_exporter = |text: &str| {
        text == "exporter"
            || text.contains("exporter") && OBSERVED.iter().any(|one| text.contains(one))
    };
    let is_pair = |text: &str| PAIRS.iter().any(|pair| text.contains(pair)) || is_exporter(text);
    has(name) || is_pair(name) || image.is_some_and(|image| has(image) || is_pair(image))
}

/// Whether a container with this name prepares others, and ends: no requests come to it.
pub(crate) fn runs_once(name: &str) -> bool {
    const WORDS: [&str; 14] = [
        "migrate",
        "migration",
        "migrations",
        "migrator",
        "setup",
        "init",
        "initdb",
        "initializer",
        "seed",
        "seeder",
        "bootstrap",
        "warmup",
        "createbuckets",
        "provisioner",
    ];
    let name = name.to_ascii_lowercase();
    name.split(['-', '_', '.'])
        .any(|word| WORDS.contains(&word))
}

/// Adds what the image of a service says about its role.
pub(crate) fn add_role(service: &str, image: &str, system: &mut System) {
    const BROKERS: [&str; 9] = [
        "rabbitmq",
        "kafka",
        "nats",
        "activemq",
        "artemis",
        "pulsar",
        "redpanda",
        "mosquitto",
        "emqx",
    ];
    // A project may keep all its images under one name, and tell them apart by the tag.
    let name = image.rsplit('/').next().unwrap_or_default();
    let (name, tag) = name.split_once(':').unwrap_or((name, ""));
    let is = |word: &&str| {
        name.ends_with(word)
            || name.starts_with(&format!("{word}-")) && service.contains(word)
            || tag.ends_with(word)
    };
    system.service(service).is_broker |= BROKERS.iter().any(is);
    if ["redis", "valkey"].iter().any(|word| name.contains(word)) {
        system.note(
            service,
            "may be a cache, a store or a queue: the model treats each use as a call",
        );
    }
}

/// Whether a variable with this name tells where traces, metrics or logs go.
pub(crate) fn is_for_monitoring(variable: &str) -> bool {
    const STARTS: [&str; 5] = ["OTEL_", "JAEGER_", "ZIPKIN_", "SENTRY_", "DD_"];
    STARTS.iter().any(|start| variable.starts_with(start))
}

/// Whether others are likely to ask this service when they start, and not for each request: a registry of services, or
/// a server of settings.
pub(crate) fn is_called_at_startup(name: &str) -> bool {
    name == "registry" || is_discovery(name, "", "")
}

/// The same if a setting with this key and value has its address. There are registries of images, schemas and much else.
pub(crate) fn is_discovery(name: &str, key: &str, value: &str) -> bool {
    const WORDS: [&str; 4] = ["eureka", "consul", "nacos", "zookeeper"];
    const PAIRS: [&str; 4] = [
        "configserver",
        "discoveryserver",
        "serviceregistry",
        "jhipsterregistry",
    ];
    let says_so = |text: &str| {
        let text = text.to_ascii_lowercase();
        let words: Vec<&str> = text.split(|c: char| !c.is_ascii_alphabetic()).collect();
        let joined = words.concat();
        words.iter().any(|word| WORDS.contains(word))
            || PAIRS.iter().any(|pair| joined.contains(pair))
    };
    name == "config"
        || says_so(name)
        || says_so(key)
        || value.trim_end_matches('/').ends_with("/eureka")
}

/// The names that traces give to a data store with this image (`db.system.name`, and the older `db.system`).
pub(crate) fn store(image: &str) -> Option<&'static [&'static str]> {
    const STORES: [(&str, &[&str]); 13] = [
        ("postgres", &["postgresql", "postgres"]),
        ("postgis", &["postgresql", "postgres"]),
        ("mysql", &["mysql"]),
        ("mariadb", &["mariadb", "mysql"]),
        ("mssql", &["mssql", "microsoft-sql_server"]),
        ("mongo", &["mongodb"]),
        ("redis", &["redis"]),
        ("valkey", &["valkey", "redis"]),
        ("memcached", &["memcached"]),
        ("cassandra", &["cassandra"]),
        ("elasticsearch", &["elasticsearch"]),
        ("opensearch", &["opensearch"]),
        ("clickhouse", &["clickhouse"]),
    ];
    let found = STORES.iter().find(|(program, _)| image.contains(program));
    found.map(|(_, names)| *names)
}

pub(crate) fn is_load_generator(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let mut words = name.split(['-', '_', '.']);
    LOAD.contains(&&*name) || words.any(|word| LOAD_WORDS.contains(&word))
}
