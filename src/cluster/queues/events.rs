//! The messages, timers and jobs of this station: plain data, which the core keeps until it is due.

use crate::core::id::{SlotId, StepId};
use clock::Instant;
use protocol::broker::{Message, Publish, Receipt};

/// What brokers, producers and consumers send to each other.
#[derive(Debug)]
pub(crate) struct Packet {
    pub(super) queue: u32,
    pub(super) body: Body,
}

#[derive(Debug)]
pub(super) enum Body {
    /// To a broker: store this message.
    Publish(Publish),
    /// To a producer: the message with this number is stored, or there is no room for it.
    Confirm { sequence: u64, accepted: bool },
    /// To a consumer: process this message.
    Deliver(Delivery),
    /// To a broker: a message was processed, or could not be.
    Acknowledge {
        receipt: Receipt,
        done: bool,
        by: SlotId,
    },
    /// To a broker: store these messages.
    Batches(Box<[Publish]>),
}

/// A message in transit to a consumer, with the broker's information about it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Delivery {
    /// The number of the client if consumers poll, or else that of the instance.
    pub(super) consumer: u32,
    pub(super) message: Message,
    pub(super) receipt: Receipt,
    /// The number of deliveries, including this one.
    pub(super) deliveries: u32,
    pub(super) published: Instant,
    /// When the broker sent it.
    pub(super) sent: Instant,
}

/// What a timer is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// A broker of a queue is due.
    Due { queue: u32, broker: u32 },
    /// Its forced write has completed.
    Forced { queue: u32, broker: u32 },
    /// A producer has waited for the confirmation of its message for the maximum time.
    Confirmation(StepId),
    /// A consumer answers for the early failure with this number.
    Failure(u32),
    /// A consumer that polls may have something to do.
    Client(u32),
    /// So may the coordinator of this consumer's group.
    Coordinator(u32),
    /// So may a sender of batches.
    Sender(u32),
    /// A broker of this queue may count as lost, or lead again.
    Replicas(u32),
    /// A broker may learn something about a consumer.
    Connection {
        queue: u32,
        broker: u32,
        consumer: SlotId,
    },
    /// A dead letter arrives.
    DeadLetters,
    /// The followers of a leader have its next message.
    Copied { queue: u32, broker: u32 },
}

/// A message that a consumer is processing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Job {
    pub(super) queue: u32,
    pub(super) instance: SlotId,
    pub(super) delivery: Delivery,
}
