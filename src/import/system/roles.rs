//! Recognises the role of a container by its name and its image: monitoring, load generators, brokers, data stores.

use super::{Origin, Service, System};
use crate::notation::Words;

/// Words in names and images of monitoring tools, and of those that show operators what is in a store or a queue.
const MONITORING: Words = Words(
    "tempo mimir alloy sentry jaeger zipkin prometheus grafana kibana logstash fluentd filebeat opentelemetry otel \
     otelcol kiali alertmanager promtail loki datadog newrelic cadvisor visualizer portainer swarmprom adminer pgadmin \
     pgadmin4 phpmyadmin phpredisadmin redisinsight mongoexpress kafdrop akhq dozzle skywalking",
);
/// The same with two words.
const MONITORING_PAIRS: Words =
    Words("fluent-bit dd-agent mongo-express redis-commander redis-insight kafka-ui kafka-manager");
/// An exporter of metrics has the name of what it observes; others export documents.
const OBSERVED: Words = Words(
    "node postgres mysql redis mongo kafka nginx haproxy rabbitmq elasticsearch blackbox statsd process jmx pgbouncer \
     prom/",
);
const BROKERS: Words =
    Words("rabbitmq kafka nats activemq artemis pulsar redpanda mosquitto emqx rocketmq nsq nsqd");
/// Programs in the names of images, each with what traces call it.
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

/// Consoles, log servers, agents and launchers. These words count only at the end of a name or an image, as an
/// application may have them elsewhere.
const TOOLS: Words = Words(
    "seq elk kowl graylog splunk telegraf chronograf metricbeat apm-server pyroscope victoria-metrics thanos netdata \
     node-exporter kube-state-metrics metrics-server control-center kafka-gui kafka-console topics-ui registry-ui \
     kafka-map kafka-eagle kafkaui cmak kouncil conduktor-console zoonavigator rocketmq-console rocketmq-console-ng \
     rocketmq-dashboard nsqadmin asynqmon pgweb pghero cloudbeaver dbgate cerebro dejavu elasticsearch-head \
     opensearch-dashboards sentinel-dashboard hystrix-dashboard turbine boot-admin admin-server aspire-dashboard apphost \
     kubernetes-dashboard swagger-ui webstatus healthchecksui sonarqube jenkins watchtower autoheal certbot ngrok \
     daprd dapr istiod istio-ingressgateway istio-egressgateway cert-manager ingress-nginx-controller \
     nginx-ingress-controller default-backend web-status kapacitor operator nats-box kcat kafkacat",
);

/// Stock software that applications may call, but that users do not.
const SUPPORT: Words = Words(
    "keycloak vault mailhog maildev mailpit mailcatcher smtp4dev papercut fake-smtp-server localstack azurite wiremock \
     schema-registry kafka-connect kafka-rest ksqldb-server debezium-connect canal-server xxl-job-admin cdc-service \
     ollama fabio",
);

/// Registries and coordinators, by their images.
const REGISTRIES: Words =
    Words("zookeeper consul nacos-server seata-server etcd jhipster-registry");

/// What a model lacks if a system has this software, for which there is no reader.
pub const NACOS_DISCOVERY: &str = "discovery through Nacos is not modelled: callers can keep a stopped instance for \
    35 s, so real rollouts lose more requests. docs/presets.md has the keys that imitate it";
pub const ROCKETMQ: &str = "RocketMQ is not modelled: it retries a failed message only after 10 s or more, and a \
    consumer has 20 threads, so real delays are longer";

/// What a container is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Role {
    #[default]
    Application,
    Store,
    Broker,
    /// A registry, a coordinator or a configuration server, which is not asked for each request.
    Registry,
    /// Other stock software, such as a mail server.
    Support,
    /// It serves operators or developers.
    Tool,
    LoadGenerator,
    /// It prepares or tests others, and ends.
    Job,
    /// A version of an application that gets no requests.
    Spare,
}

impl Role {
    /// The role of what keeps running with this name and image, either of which may be empty.
    pub fn of(name: &str, image: &str) -> Self {
        const CONSOLES: Words = Words("ui gui console dashboard admin manager exporter cli");
        let is_among = |text: &str, words: Words| {
            let text = text.to_ascii_lowercase().replace(['_', '.', '/'], "-");
            let mut rests = words.iter().filter_map(|word| text.strip_suffix(word));
            rests.any(|rest| rest.is_empty() || rest.ends_with('-'))
        };
        // What is built in place has only its name.
        let software = if image.is_empty() {
            name
        } else {
            without_tag(image)
        };
        let is_console = |text: &str| is_among(text, CONSOLES) && is_backing_service(text);
        if is_load_generator(name) || is_load_generator(program(image)) {
            Self::LoadGenerator
        } else if is_monitoring(name, Some(image))
            || [name, software]
                .iter()
                .any(|text| is_among(text, TOOLS) || is_console(text))
        {
            Self::Tool
        } else if is_among(software, REGISTRIES)
            || is_discovery(name, "", "") && !is_store_server(software)
        {
            Self::Registry
        } else if is_among(software, SUPPORT) {
            Self::Support
        } else if is_store_server(software) {
            Self::Store
        } else if BROKERS.has(program(software).trim_start_matches("cp-")) {
            Self::Broker
        } else {
            Self::Application
        }
    }

    pub fn is_service(self) -> bool {
        !matches!(
            self,
            Self::Tool | Self::LoadGenerator | Self::Job | Self::Spare
        )
    }
}

impl Service {
    /// Whether it runs the system's own code.
    pub fn is_application(&self) -> bool {
        self.role == Role::Application && self.takes_requests() && !is_called_at_startup(&self.name)
    }

    pub fn is_registry(&self) -> bool {
        self.role == Role::Registry || is_discovery(&self.name, "", "")
    }

    /// Whether it answers requests without calling others.
    pub fn is_passive(&self) -> bool {
        self.is_broker || self.role == Role::Store || self.is_registry()
    }
}

fn without_tag(image: &str) -> &str {
    let name = image.rsplit('/').next().unwrap_or_default();
    let tag = name.find([':', '@']).map_or(0, |at| name.len() - at);
    &image[..image.len() - tag]
}

/// The name of an image without its registry, its owner and its tag.
pub fn program(image: &str) -> &str {
    without_tag(image).rsplit('/').next().unwrap_or_default()
}

/// Whether a name is that of a service that passes the requests of users on. A payment gateway does not.
pub fn is_gateway(name: &str) -> bool {
    const WORDS: Words =
        Words("gw bff edge proxy ingress nginx envoy traefik haproxy kong caddy zuul");
    let name = name.to_ascii_lowercase();
    (Words("gateway apigw").occur_in(&name) || has_word(&name, WORDS))
        && !Words("pay sms mail sql").occur_in(&name)
}

/// Whether a name is that of a gateway or a user interface.
pub fn is_front(name: &str) -> bool {
    const WORDS: Words = Words(
        "front frontend storefront web webapp webui webmvc webspa website ui spa portal client",
    );
    is_gateway(name) || name.ends_with("admin") || has_word(name, WORDS)
}

/// The store or broker at an address, by its scheme, its port or the name of its setting. `sql` is any SQL database.
pub fn software_at(key: &str, address: &str, port: &str) -> Option<&'static str> {
    const SIGNS: [(&str, Words, &str); 8] = [
        ("postgres", Words("postgres"), "5432"),
        ("mysql", Words("mysql mariadb"), "3306"),
        ("mssql", Words("sqlserver mssql"), "1433"),
        ("mongo", Words("mongo"), "27017"),
        ("redis", Words("redis"), "6379"),
        ("rabbitmq", Words("amqp rabbit"), "5672"),
        ("kafka", Words("kafka"), "9092"),
        ("nats", Words("nats"), "4222"),
    ];
    let (key, address) = (key.to_ascii_lowercase(), address.to_ascii_lowercase());
    let scheme = address.split_once("://").map(|(scheme, _)| scheme);
    let scheme = scheme.filter(|scheme| !scheme.contains('\n'));
    let found = SIGNS
        .iter()
        .find(|(_, words, usual)| words.occur_in(scheme.unwrap_or(&key)) || port == *usual);
    let is_sql = Words("jdbc: r2dbc:").begin(&address)
        || !address.contains('\n') && Words("database= catalog=").occur_in(&address);
    found
        .map(|(software, ..)| *software)
        .or(is_sql.then_some("sql"))
}

/// Whether a container runs what [`software_at`] has found.
pub fn runs(name: &str, image: &str, software: &str) -> bool {
    let text = if image.is_empty() { name } else { image };
    let mut kinds = store(text).into_iter().flatten().chain([&text]);
    matches!(Role::of(name, image), Role::Store | Role::Broker)
        && kinds.any(|kind| kind.contains(software))
}

pub fn is_monitoring(name: &str, image: Option<&str>) -> bool {
    // The makers of these tools also publish applications to try them on.
    const SAMPLES: Words = Words("demo example hotrod quickpizza");
    let is_tool = |text: &str| {
        let text = text.to_ascii_lowercase();
        let words: Vec<&str> = text.split(|c: char| !c.is_ascii_alphanumeric()).collect();
        let sample = words.iter().rposition(|word| SAMPLES.has(word));
        // A domain is no sample: `jaeger.example.com`.
        let sample = sample.filter(|_| !text.contains(".example."));
        let mut own = words[sample.unwrap_or(0)..].iter();
        own.any(|word| MONITORING.has(word.trim_end_matches("tracing")))
            || MONITORING_PAIRS.occur_in(&text)
            || text == "exporter"
            || text.contains("exporter") && OBSERVED.occur_in(&text)
    };
    // The tag says how an image was built: `shop:1.2-otel`.
    is_tool(name) || image.map(without_tag).is_some_and(is_tool)
}

pub fn is_load_generator(name: &str) -> bool {
    const NAMES: Words = Words("traffic-gen load-gen load-test user-simulator");
    const WORDS: Words =
        Words("loadtest loadgenerator loadgen locust k6 jmeter gatling artillery fortio vegeta");
    let name = &name.to_ascii_lowercase();
    name == "load" || NAMES.occur_in(&name.replace('_', "-")) || has_word(name, WORDS)
}

/// Whether a container with this name prepares others, and ends: no requests come to it.
pub fn runs_once(name: &str, image: &str) -> bool {
    const CLIENTS: Words =
        Words("flyway liquibase migrate mc curl mssql-tools aws-cli wait-for-dependencies");
    const WORDS: Words = Words(
        "migrate migration migrations migrator setup init initdb initializer seed seeder bootstrap warmup createbuckets \
         provisioner dbmigrator flyway liquibase cli sut test tests e2e",
    );
    has_word(name, WORDS) || CLIENTS.has(program(image))
}

fn has_word(name: &str, words: Words) -> bool {
    (name.to_ascii_lowercase().split(['-', '_', '.'])).any(|word| words.has(word))
}

/// Adds what the image of a service says about its role. `place` is the file and line of the image.
pub fn add_role(service: &str, image: &str, place: &str, system: &mut System) {
    // A project may keep all its images under one name, and tell them apart by the tag.
    let name = image.rsplit('/').next().unwrap_or_default();
    let (name, tag) = name.split_once(':').unwrap_or((name, ""));
    let begins = |word: &str| name.starts_with(&format!("{word}-")) && service.contains(word);
    let is_kafka = name.ends_with("kafka")
        || tag.ends_with("kafka")
        || Words("cp-server confluent-local kafka-native").has(name);
    system.service(service).is_kafka |= is_kafka;
    let is_broker = Role::of(service, image) != Role::Support
        && (is_kafka || BROKERS.end(name) || BROKERS.end(tag) || BROKERS.iter().any(begins));
    system.service(service).is_broker |= is_broker;
    if is_broker || is_store_server(image) {
        let what = if is_broker { "broker" } else { "data store" };
        let origin = Origin::Declared(format!("{place}; the image of a {what}"));
        system.service(service).set_stateful(origin);
    }
    if name.starts_with("nacos") {
        system.doubt(place, NACOS_DISCOVERY);
    } else if is_broker && name.contains("rocketmq") {
        system.doubt(place, ROCKETMQ);
    }
    if Words("redis valkey").occur_in(name) {
        let text = "may be a cache, a store or a queue: the model treats each use as a call";
        system.note(service, text);
    }
}

/// Whether an image is a data store itself, unlike `postgrest` and `redis-worker`.
fn is_store_server(image: &str) -> bool {
    const EDITIONS: Words = Words(
        "server stack community enterprise oss alpine ha repmgr cluster galera local edge linux",
    );
    const OTHERS: Words = Words(
        "postgresql mongodb timescaledb pgvector cockroach couchdb influxdb neo4j scylla etcd minio \
         sql sqlserver dynamodb documentdb eventstore couchbase qdrant solr",
    );
    let mut words = without_tag(image).rsplit(['/', '-', '_']);
    let program = words.find(|word| !EDITIONS.has(word)).unwrap_or_default();
    OTHERS.has(program) || STORES.iter().any(|(known, _)| *known == program)
}

/// Whether a variable with this name tells where traces, metrics or logs go.
pub fn is_for_monitoring(variable: &str) -> bool {
    const STARTS: Words = Words("OTEL_ JAEGER_ ZIPKIN_ SENTRY_ DD_");
    const WORDS: Words = Words("healthcheck serilog otlp zipkin jaeger tracing telemetry logstash");
    STARTS.begin(variable) || WORDS.occur_in(&variable.to_ascii_lowercase())
}

/// Whether others are likely to ask this service when they start, and not for each request: a registry of services, or
/// a server of settings.
pub fn is_called_at_startup(name: &str) -> bool {
    name == "registry" || is_discovery(name, "", "")
}

/// The same if a setting with this key and value has its address. There are registries of images, schemas and much else.
pub fn is_discovery(name: &str, key: &str, value: &str) -> bool {
    const WORDS: Words = Words("consul nacos zookeeper");
    const PAIRS: Words = Words(
        "eureka configserver configservice cloudconfig discoveryserver discoveryservice servicediscovery serviceregistry \
         registryserver namingserver jhipsterregistry",
    );
    let says_so = |text: &str| {
        let text = text.to_ascii_lowercase();
        let words: Vec<&str> = text.split(|c: char| !c.is_ascii_alphabetic()).collect();
        words.iter().any(|word| WORDS.has(word)) || PAIRS.occur_in(&words.concat())
    };
    matches!(name, "config" | "discovery")
        || says_so(name)
        || says_so(key)
        || value.trim_end_matches('/').ends_with("/eureka")
}

/// Whether an image or a name is that of a data store or a broker, whose ports are not for users.
pub fn is_backing_service(image: &str) -> bool {
    store(image).is_some() || BROKERS.occur_in(image) || image.contains("zookeeper")
}

/// The names that traces give to a data store with this image (`db.system.name`, and the older `db.system`).
pub fn store(image: &str) -> Option<&'static [&'static str]> {
    let found = STORES.iter().find(|(program, _)| image.contains(program));
    found.map(|(_, names)| *names)
}
