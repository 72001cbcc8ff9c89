//! Kafka's settings, and the keys of a queue that they stand for. The import reads them by this table, and advice is
//! written by it.

use super::{Site, Sourced};
use KafkaPart::{Broker, Consumer, Producer, Topic};
use KafkaValue::{Bytes, Count, Millis, PositiveMillis, Words};

/// What one file or container says about one part.
#[derive(Clone, PartialEq, Debug)]
pub struct KafkaSettings {
    pub part: KafkaPart,
    /// The service that has them; `None` if no file says it.
    pub service: Option<String>,
    /// Whether they show that the service has this part. Spring has defaults for consumers and producers alike.
    pub is_stated: bool,
    /// Its `group.id`, as the name of a service.
    pub group: Option<String>,
    /// The services in its `bootstrap.servers`.
    pub brokers: Vec<String>,
    /// By their paths below a queue. Of several, the last counts.
    pub values: Vec<(&'static str, Sourced<String>)>,
    /// Their `service` is still to become the name of a queue.
    pub sites: Vec<Site>,
}

/// Later ones override earlier ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum KafkaPart {
    Broker,
    Topic,
    Producer,
    Consumer,
}

/// How Kafka writes a value.
#[derive(Clone, Copy, Debug)]
pub enum KafkaValue {
    Millis,
    PositiveMillis,
    /// With the range that a model allows.
    Count(u32, u32),
    Bytes,
    /// Kafka's words, each with that of the model; with an empty one, the key says nothing.
    Words(&'static [(&'static str, &'static str)]),
}

pub const SESSION: &str = "sharing.exclusive.session";
pub const HEARTBEAT: &str = "sharing.exclusive.heartbeat";
pub const PROTOCOL: &str = "sharing.exclusive.rebalance.protocol";
pub const STATIC: &str = "sharing.exclusive.rebalance.static";
pub const INITIAL_DELAY: &str = "sharing.exclusive.rebalance.takes";

const FLAG: KafkaValue = Words(&[("true", "true"), ("false", "false")]);
const ASSIGNORS: KafkaValue = Words(&[
    (
        "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
        "cooperative",
    ),
    ("org.apache.kafka.clients.consumer.RangeAssignor", "eager"),
    (
        "org.apache.kafka.clients.consumer.RoundRobinAssignor",
        "eager",
    ),
    ("org.apache.kafka.clients.consumer.StickyAssignor", "eager"),
]);

/// The keys of Kafka 4.3, each with its path below a queue.
#[rustfmt::skip]
pub const KAFKA_KEYS: &[(KafkaPart, &str, &str, KafkaValue)] = &[
    (Consumer, "max.poll.records", "prefetch", Count(1, 1_000_000)),
    (Consumer, "max.poll.interval.ms", "ack_timeout", PositiveMillis),
    (Consumer, "session.timeout.ms", SESSION, PositiveMillis),
    (Consumer, "heartbeat.interval.ms", HEARTBEAT, PositiveMillis),
    (Consumer, "partition.assignment.strategy", PROTOCOL, ASSIGNORS),
    (Consumer, "group.protocol", PROTOCOL, Words(&[("consumer", "consumer"), ("classic", "")])),
    (Consumer, "group.instance.id", STATIC, Words(&[("${HOSTNAME}", "true")])),
    (Consumer, "auto.commit.interval.ms", "commit_interval", Millis),
    (Consumer, "fetch.max.wait.ms", "fetch.max_wait", Millis),
    (Consumer, "fetch.min.bytes", "fetch.min_size", Bytes),
    (Consumer, "max.partition.fetch.bytes", "fetch.max_size", Bytes),
    (Consumer, "request.timeout.ms", "fetch.timeout", PositiveMillis),
    (Producer, "acks", "producer.acks", Words(&[("all", "all"), ("-1", "all"), ("1", "leader"), ("0", "none")])),
    (Producer, "enable.idempotence", "producer.idempotent", FLAG),
    (Producer, "retries", "producer.retries", Count(0, 1_000_000)),
    (Producer, "request.timeout.ms", "producer.timeout", PositiveMillis),
    (Producer, "delivery.timeout.ms", "producer.delivery_timeout", PositiveMillis),
    (Producer, "linger.ms", "producer.linger", Millis),
    (Producer, "batch.size", "producer.batch_size", Bytes),
    (Producer, "retry.backoff.ms", "producer.backoff", PositiveMillis),
    (Producer, "retry.backoff.max.ms", "producer.max_backoff", PositiveMillis),
    (Producer, "partitioner.ignore.keys", "producer.partitioner", Words(&[("true", "sticky"), ("false", "")])),
    (Producer, "partitioner.class", "producer.partitioner", Words(&[("org.apache.kafka.clients.producer.RoundRobinPartitioner", "round_robin")])),
    (Topic, "min.insync.replicas", "replicas.min_in_sync", Count(1, 100)),
    (Topic, "unclean.leader.election.enable", "replicas.unclean_election", FLAG),
    (Broker, "num.partitions", "partitions", Count(1, 1_000)),
    (Broker, "default.replication.factor", "replicas.count", Count(1, 100)),
    (Broker, "broker.session.timeout.ms", "replicas.session", Millis),
    (Broker, "broker.heartbeat.interval.ms", "replicas.heartbeat", Millis),
    (Broker, "replica.lag.time.max.ms", "replicas.max_lag", Millis),
    (Broker, "auto.leader.rebalance.enable", "replicas.restore_every", Words(&[("false", "none"), ("true", "")])),
    (Broker, "group.initial.rebalance.delay.ms", INITIAL_DELAY, Millis),
    (Broker, "group.consumer.session.timeout.ms", SESSION, PositiveMillis),
    (Broker, "group.consumer.heartbeat.interval.ms", HEARTBEAT, PositiveMillis),
];

impl KafkaPart {
    pub fn name(self) -> &'static str {
        match self {
            Broker => "broker",
            Topic => "topic",
            Producer => "producer",
            Consumer => "consumer",
        }
    }

    /// Whether its key for a path counts. With `group.protocol=consumer`, the broker sets sessions and heartbeats.
    pub fn decides(self, path: &str, broker_assigns: bool) -> bool {
        !matches!(path, SESSION | HEARTBEAT) || broker_assigns == (self == Broker)
    }
}
