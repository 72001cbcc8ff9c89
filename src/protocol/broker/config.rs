//! The settings of a broker.

use clock::Duration;

/// The settings of a broker.
#[derive(Clone, PartialEq, Debug)]
pub struct Config {
    /// The number of consumer groups, at least 1.
    pub groups: u32,
    /// The most messages that are not settled for all groups; `None`: unlimited.
    pub capacity: Option<u64>,
    /// What happens to a message if the queue is full.
    pub when_full: WhenFull,
    /// How the members of a group share partitions.
    pub sharing: Sharing,
    /// The most unacknowledged messages at one consumer, at least 1.
    pub prefetch: u32,
    /// The time to acknowledge a delivery before the message is redelivered; [`Duration::MAX`]: unlimited.
    pub ack_timeout: Duration,
    /// The number of deliveries after which a message becomes a dead letter, at least 1; `None`: unlimited.
    pub max_deliveries: Option<u32>,
    /// The delay between a failed delivery and the next one.
    pub backoff: Backoff,
    /// Whether retried messages are detected and stored only once.
    pub idempotent: bool,
    /// Whether the unacknowledged messages of a disconnected consumer are redelivered immediately, rather than after
    /// `ack_timeout`.
    pub requeue: bool,
    /// Whether settled messages stay in the log, for [`Broker::replay`](super::Broker::replay).
    pub retain: bool,
    /// Whether `max_deliveries` counts deliveries that the consumer rejected, and not only those that timed out
    /// or were lost with it. RabbitMQ's quorum queues do not since 4.3.
    pub count_rejected: bool,
    /// Whether a message is redelivered when its `ack_timeout` has passed since the delivery, however that failed,
    /// and not after `backoff` (the visibility timeout of SQS).
    pub redeliver_at_timeout: bool,
    /// Whether a delivery that has timed out keeps its place in `prefetch` until its consumer answers, and can be
    /// acknowledged until its message is delivered again (the receipt handles of SQS).
    pub accepts_late_acks: bool,
    /// With exclusive sharing: whether the host runs consumers that poll, as Kafka's do. They never connect, and read
    /// through a [`Position`](super::Position), so they may hold several messages of a partition.
    pub polls: bool,
    /// How long after it was appended a message can be delivered (the message TTL of RabbitMQ); [`Duration::MAX`]:
    /// unlimited.
    pub expire_after: Duration,
    /// A time at which all earlier messages expire.
    pub purge_at: Option<clock::Instant>,
    /// With exclusive sharing: which partitions stop during a rebalance.
    pub protocol: Protocol,
    /// With exclusive sharing: whether a consumer that is back within its session gets its partitions without a
    /// rebalance (Kafka's `group.instance.id`). Its session then also runs when it leaves.
    pub static_members: bool,
    /// With exclusive sharing: the number of partitions of the queue, if other brokers have some of them.
    pub all_partitions: u32,
    /// With exclusive sharing: how long the partitions of a member that has [disconnected](super::Broker::disconnect) stay
    /// with it, as it may come back. Those of a member that [leaves](super::Broker::leave) move immediately.
    pub session: Duration,
    /// With competing consumers: whether a message is delivered only by [`Broker::fetch`](super::Broker::fetch).
    pub on_request: bool,
    /// With exclusive sharing: how long the first member of an empty group waits for its partitions, unless it is there at
    /// [`Instant::ZERO`](clock::Instant::ZERO) (Kafka's `group.initial.rebalance.delay.ms`).
    pub initial_delay: Duration,
    /// Messages are delivered only at multiples of this time; 0: at any time. It does not apply `on_request`.
    pub poll_interval: Duration,
}

/// Which partitions stop while the members of a group rebalance.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Protocol {
    /// They are assigned in turn, and all stop.
    Eager,
    /// As few as possible move, and only these stop: members give them up after one round, and others get them after
    /// a second one.
    Cooperative,
}

/// How a group of consumers shares partitions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Sharing {
    /// Every member receives messages from every partition.
    Competing,
    /// Every partition belongs to one member, which receives one message at a time.
    Exclusive {
        /// How long a rebalance takes; see [`Protocol`] for the partitions that are not read meanwhile.
        rebalance: Duration,
    },
}

/// What happens to a message if the queue is full.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WhenFull {
    /// It is refused.
    Refuse,
    /// It waits for room, at most for [`Publish::patience`](super::Publish::patience).
    Block,
    /// The oldest message that is not in flight is dropped; if there is none, the new one is refused.
    DropOldest,
}

/// The delay before a redelivery: `initial`, then `factor` times as long each time, at most `max`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Backoff {
    /// The delay after the first failure.
    pub initial: Duration,
    /// At least 1.
    pub factor: f64,
    /// The longest delay.
    pub max: Duration,
}

impl Backoff {
    /// The delay after this many failures, at least 1.
    pub fn after(&self, failures: u32) -> Duration {
        // Powers by multiplication give the same bits on every machine. After this many, any factor
        // above 1 has reached the maximum.
        const MAX_EXPONENT: u32 = 2_000;
        let mut delay = self.initial;
        for _ in 1..failures.min(MAX_EXPONENT) {
            if delay >= self.max || delay.is_zero() || self.factor == 1.0 {
                break;
            }
            delay = delay.mul_f64(self.factor);
        }
        delay.min(self.max)
    }
}

impl Default for Config {
    /// One group of competing consumers, without limits.
    fn default() -> Self {
        Self {
            groups: 1,
            capacity: None,
            when_full: WhenFull::Refuse,
            sharing: Sharing::Competing,
            prefetch: 1,
            ack_timeout: Duration::MAX,
            max_deliveries: None,
            backoff: Backoff {
                initial: Duration::ZERO,
                factor: 1.0,
                max: Duration::MAX,
            },
            idempotent: false,
            requeue: true,
            retain: false,
            count_rejected: true,
            redeliver_at_timeout: false,
            accepts_late_acks: false,
            polls: false,
            expire_after: Duration::MAX,
            purge_at: None,
            protocol: Protocol::Eager,
            static_members: false,
            all_partitions: 0,
            session: Duration::ZERO,
            on_request: false,
            initial_delay: Duration::ZERO,
            poll_interval: Duration::ZERO,
        }
    }
}

/// Why a configuration is invalid.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ConfigError {
    /// The named number is zero.
    #[error("`{0}` must be at least 1")]
    Nothing(&'static str),
    /// The factor of the back-off is below 1 or not finite.
    #[error("the factor of the back-off must be at least 1")]
    Factor,
}

impl Config {
    /// # Errors
    /// If a value is out of range.
    pub fn check(&self) -> Result<(), ConfigError> {
        let numbers = [
            ("groups", self.groups),
            ("prefetch", self.prefetch),
            ("max_deliveries", self.max_deliveries.unwrap_or(1)),
        ];
        for (what, number) in numbers {
            if number == 0 {
                return Err(ConfigError::Nothing(what));
            }
        }
        if !(self.backoff.factor >= 1.0 && self.backoff.factor.is_finite()) {
            return Err(ConfigError::Factor);
        }
        Ok(())
    }
}
