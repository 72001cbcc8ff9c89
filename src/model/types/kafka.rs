//! The parts of a queue that Kafka has: replicas, batching producers and poll loops.

use clock::Duration;

/// The copies of each partition.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Replicas {
    /// Including the leader; at most the number of brokers.
    pub count: u32,
    /// With fewer replicas in sync, nothing is stored; at most `count`.
    pub min_in_sync: u32,
    /// How long after its last heartbeat a broker counts as lost.
    pub session: Duration,
    /// The time between two heartbeats of a broker.
    pub heartbeat: Duration,
    /// How long a leader waits for a follower that does not count as lost.
    pub max_lag: Duration,
    /// Whether a replica that lacks messages may lead.
    pub unclean_election: bool,
    /// The time between two chances for the first replica to lead again.
    pub restore_every: Option<Duration>,
}

/// Which replicas must have a message before it is acknowledged.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Acks {
    /// The producer waits for no acknowledgement.
    None,
    /// The leader.
    Leader,
    /// Most replicas, as in Raft.
    Majority,
    /// All replicas that are in sync.
    #[default]
    All,
}

/// A producer that collects messages in batches, and sends them in the background.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BatchingProducer {
    /// How long after its first message a batch is given up.
    pub delivery_timeout: Duration,
    /// How long a batch waits for more messages.
    pub linger: Duration,
    /// In bytes.
    pub batch_size: u64,
    /// The wait before the first retry, above 0. It doubles with each further one.
    pub backoff: Duration,
    /// The longest wait before a retry, above 0.
    pub max_backoff: Duration,
    /// How a message gets its partition.
    pub partitioner: Partitioner,
}

/// How a message gets its partition.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Partitioner {
    /// By its key; without one as with `Sticky`.
    Key,
    /// A random partition gets a batch's worth of messages.
    Sticky,
    /// The partitions take turns.
    RoundRobin,
}

/// Consumers that poll.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PollLoop {
    /// The consumers in an instance, each of which handles one message at a time; `None`: one, with all workers.
    pub concurrency: Option<u32>,
    /// The time between two heartbeats.
    pub heartbeat: Duration,
    /// Kafka's `group.protocol=consumer`.
    pub broker_assigns: bool,
    /// Whether each message is committed as soon as it is handled.
    pub commit_each: bool,
    /// How they get messages from a broker.
    pub fetch: Fetching,
}

/// How a consumer that polls gets messages from a broker.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Fetching {
    /// How long a broker holds a fetch for which it has too little.
    pub max_wait: Duration,
    /// The bytes for which a fetch waits.
    pub min_size: u64,
    /// The most bytes of one partition in a fetch.
    pub max_size: u64,
    /// How long a consumer waits for an unresponsive broker.
    pub timeout: Duration,
}
