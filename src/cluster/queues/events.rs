//! The messages, timers and jobs of this station: plain data, which the core keeps until it is due.

use crate::core::id::{InstanceId, StepId};
use clock::Instant;
use protocol::broker::{Message, Publish, Receipt};
use protocol::ordered_map::Key;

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
    Acknowledge { receipt: Receipt, done: bool },
    /// To a polling consumer: process these messages.
    Polled(Box<[Delivery]>),
    /// To a broker: the results of the last poll, and the next poll.
    PollAgain(Poller, Box<[(Receipt, PollResult)]>),
}

/// A message in transit to a consumer, with the broker's information about it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Delivery {
    pub(super) broker: u32,
    pub(super) message: Message,
    pub(super) receipt: Receipt,
    /// The number of deliveries, including this one.
    pub(super) deliveries: u32,
    pub(super) published: Instant,
    /// When the broker sent it.
    pub(super) sent: Instant,
}

/// A polling consumer: an instance, for one group, at one broker of a queue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Poller {
    pub(super) instance: InstanceId,
    pub(super) queue: u32,
    pub(super) broker: u32,
    pub(super) group: u32,
}

impl Key for Poller {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        let host = (self.instance, self.queue, self.broker);
        (host, self.group).append_to(number)
    }
}

/// The result of a polled message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum PollResult {
    Handled,
    Failed,
    /// An earlier message of its partition has failed.
    NotTried,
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
}

/// A message that a consumer is processing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Job {
    pub(super) queue: u32,
    pub(super) instance: InstanceId,
    pub(super) delivery: Delivery,
}
