//! The usual settings of message queues, and those of some products.

use crate::language::shape::choice;
use crate::types::{
    Distribution, MessageQueue, Producer, RebalanceProtocol, Redelivery, Sharing, WhenFull,
};
use clock::Duration;

choice! {
    /// A product whose default settings the queue has.
    #[derive(Clone, Copy)]
    "a preset": Preset {
        /// Amazon SQS, a standard queue.
        "sqs" => Sqs,
        /// Apache Kafka 4, a topic with one partition and an idempotent producer.
        "kafka" => Kafka,
        /// RabbitMQ 4, a quorum queue with publisher confirms.
        "rabbitmq" => Rabbitmq,
    }
}

/// The settings of a queue for which the model sets none. What a product does not limit is not limited
/// here.
pub(super) fn defaults(preset: Option<Preset>, workers: u32) -> MessageQueue {
    let own = MessageQueue {
        name: String::new(),
        broker: None,
        consumers: Vec::new(),
        partitions: 1,
        sharing: Sharing::Competing,
        capacity: None,
        when_full: WhenFull::Refuse,
        prefetch: workers,
        ack_timeout: Duration::from_secs(30),
        max_deliveries: None,
        count_rejected: true,
        polls: false,
        commit_interval: Duration::ZERO,
        rebalance_protocol: RebalanceProtocol::Eager,
        static_members: false,
        expire_after: Duration::MAX,
        dead_letter: None,
        redelivery: constant(Duration::ZERO),
        redeliver_at_timeout: false,
        producer: Producer {
            timeout: Duration::from_secs(1),
            retries: 3,
            idempotent: false,
            wait: true,
        },
        force: Distribution::Constant(Duration::ZERO),
        deduplicate_for: Duration::ZERO,
        requeue: true,
        poison: 0.0,
        is_fair: false,
        weight: None,
    };
    match preset {
        None => own,
        // VisibilityTimeout 30 s, MaxNumberOfMessages 1, no redrive policy. A message that was not deleted
        // is visible again 30 s after it was received, whatever became of its consumer. Three attempts of
        // the SDK's standard mode.
        Some(Preset::Sqs) => MessageQueue {
            prefetch: 1,
            redeliver_at_timeout: true,
            requeue: false,
            producer: Producer {
                retries: 2,
                ..own.producer
            },
            ..own
        },
        // num.partitions 1, session.timeout.ms 45 s, heartbeat.interval.ms 3 s (after which the others learn
        // of a rebalance), max.poll.interval.ms 5 min, max.poll.records 500, auto.commit.interval.ms 5 s,
        // partition.assignment.strategy with RangeAssignor first (eager), enable.idempotence,
        // request.timeout.ms 30 s as often as delivery.timeout.ms 2 min allows.
        Some(Preset::Kafka) => MessageQueue {
            sharing: Sharing::Exclusive {
                rebalance: Duration::from_secs(3),
                session: Duration::from_secs(45),
            },
            prefetch: 500,
            ack_timeout: Duration::from_secs(300),
            polls: true,
            commit_interval: Duration::from_secs(5),
            producer: Producer {
                timeout: Duration::from_secs(30),
                retries: 3,
                idempotent: true,
                wait: true,
            },
            ..own
        },
        // Quorum queues: consumer_timeout 30 min; delivery-limit 20, and a message is a dead letter once it
        // has come back more often, where since 4.3 a nack with requeue does not count; overflow drop-head;
        // unlimited prefetch.
        Some(Preset::Rabbitmq) => MessageQueue {
            prefetch: u32::MAX,
            ack_timeout: Duration::from_secs(1_800),
            max_deliveries: Some(21),
            count_rejected: false,
            when_full: WhenFull::DropOldest,
            ..own
        },
    }
}

pub(super) const fn constant(delay: Duration) -> Redelivery {
    Redelivery {
        initial: delay,
        factor: 1.0,
        max: delay,
    }
}
