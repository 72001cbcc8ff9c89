//! Recognises containers that are not part of the system: monitoring and load generators.

/// Words in names and images of monitoring tools.
const MONITORING: [&str; 32] = [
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
    let has = |text: &str| {
        text.split(|c: char| !c.is_ascii_alphanumeric())
            .any(|word| {
                let word = word.to_ascii_lowercase();
                MONITORING
                    .iter()
                    .any(|known| *known == word || word == format!("{known}tracing"))
            })
    };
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

/// A note about the role of a service with this image, if a plain service is not the best model of it.
pub(crate) fn role(image: &str) -> Option<&'static str> {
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
    let name = image.rsplit('/').next()?.split([':', '@']).next()?;
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    if has(&BROKERS) {
        return Some(
            "is a message broker: calls to it are messages, for which a model has `queues`. Import traces to find \
             producers and consumers",
        );
    }
    has(&["redis", "valkey"])
        .then_some("may be a cache, a store or a queue: the model treats each use as a call")
}

/// Whether others ask this service when they start, and not for each request: a registry, or a server of settings.
pub(crate) fn is_called_at_startup(name: &str) -> bool {
    const WORDS: [&str; 7] = [
        "registry",
        "eureka",
        "consul",
        "nacos",
        "zookeeper",
        "configserver",
        "discoveryserver",
    ];
    let name = name.to_ascii_lowercase();
    let joined = name.replace(['-', '_'], "");
    name == "config" || WORDS.iter().any(|word| joined.contains(word))
}

pub(crate) fn is_load_generator(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let mut words = name.split(['-', '_', '.']);
    LOAD.contains(&&*name) || words.any(|word| LOAD_WORDS.contains(&word))
}
