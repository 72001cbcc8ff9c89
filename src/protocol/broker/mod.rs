//! A message broker: a [`Broker`] as a state machine, a [`Deduplicator`] for its consumers, and a
//! [`Checker`] for its behaviour. The host processes the messages and provides the network and the disk.
//!
//! # The protocol
//!
//! A broker serves partitions of one queue: logs to which messages are appended in order. Every consumer group
//! receives every message, at one of its members.
//!
//! ```text
//! producer          broker                      consumer
//!  │ publish          │                            │
//!  ├─────────────────▶│ Force                      │
//!  │                  │ … forced                   │
//!  │        Accepted  │ Deliver                    │
//!  │◀─────────────────┼───────────────────────────▶│
//!  │                  │      acknowledge / reject  │
//!  │                  │◀───────────────────────────┤
//!  │                  │ Acknowledged, or later: Deliver, DeadLetter
//! ```
//!
//! * **Forced writes.** A message is appended, delivered and acknowledged to its producer once its
//!   write has completed; messages that arrive in the meantime are written together afterwards. The groups' positions,
//!   delivery counts and members are assumed to be stable immediately, as nothing waits for them. A crash loses the
//!   messages that are unwritten or wait for room, and the assignment of messages to consumers: those are redelivered.
//! * **At least once.** A message is settled for a group only if its current delivery is acknowledged, if it was
//!   delivered [`Config::max_deliveries`] times without success, if a full queue drops its oldest message, or if it expires. A late
//!   acknowledgement, of a delivery that the broker has given up, is ignored unless [`Config::accepts_late_acks`] is set.
//! * **Expiry.** A message that was not delivered within [`Config::expire_after`] is dropped. One in flight can still be
//!   acknowledged, and is dropped if its delivery fails.
//! * **Order.** [`Sharing::Exclusive`] has one message of a partition in flight at a time in each group, and
//!   continues when it is settled; with [`Config::polls`] the consumer keeps the order. [`Sharing::Competing`] guarantees no order.
//! * **Rebalances.** With [`Sharing::Exclusive`], a change of members stops all partitions of the group, or those that
//!   move ([`Protocol`]). A member that has disconnected counts until its [session](Config::session) is over, and
//!   no rebalance ends before that.
//! * **Commits.** Consumers that poll read through a [`Position`], and a [`Coordinator`] assigns their partitions. The
//!   messages that they have passed since their last commit are [replayed](Action::Replayed) after a rewind.
//! * **Retries of producers.** Messages carry a sequence number of their producer. With
//!   [`Config::idempotent`] the broker remembers the numbers that can still be retried: each message
//!   says below which number there are no more retries.
//! * **Rollback.** A stopped broker accepts messages and delivers none. [`Broker::replay`] resets the groups
//!   to the first message that was appended at or after an instant, as far back as the log
//!   reaches ([`Config::retain`]).
//!
//! # Requirements on the host
//!
//! * It performs every [`Action`] in the given order. One forced write is in progress at a time; the host calls
//!   [`Broker::forced`] when it has completed.
//! * It calls [`Broker::on_timer`] at [`Broker::due`], or later.
//! * Messages between producer, broker and consumer may be lost, delayed and reordered.
//! * After [`Broker::forget_deliveries`] it calls nothing before [`Broker::recover`].
//!
//! # Example
//! ```
//! use clock::{Duration, Instant};
//! use stormglass_protocol::broker::*;
//!
//! let mut broker = Broker::new(Config::default(), [0])?;
//! let mut out = Vec::new();
//! let now = Instant::ZERO;
//! broker.connect(now, Group(0), Consumer(7), &mut out);
//! broker.publish(now, Publish::new(Message(1), 0), &mut out);
//! assert_eq!(out.pop(), Some(Action::Force));
//! broker.forced(now, &mut out);
//! let Some(Action::Deliver { receipt, consumer, .. }) = out.pop() else { panic!() };
//! assert_eq!(consumer, Consumer(7));
//! broker.acknowledge(now, receipt, &mut out);
//! assert_eq!(broker.depth(), 0);
//! # Ok::<(), stormglass_protocol::broker::ConfigError>(())
//! ```

mod assignment;
mod backlog;
mod checker;
pub mod config;
pub mod coordinator;
pub mod deduplicator;
mod deliver;
mod expiry;
mod group;
mod hosted;
mod log;
mod machine;
mod members;
mod overdue;
mod publish;
mod recovery;
mod violation;

pub use backlog::{MessageWait, OpenMessage};
pub use checker::{Checker, Counts};
pub use config::{Backoff, Config, ConfigError, Protocol, Sharing, WhenFull};
pub use coordinator::{Coordinator, GroupConfig, GroupEvent, GroupProtocol};
pub use deduplicator::Deduplicator;
pub use hosted::Position;
pub use machine::Broker;
pub use violation::Violation;

use crate::ordered_map::Key;
use clock::{Duration, Instant};

/// A message, numbered by the host.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct Message(pub u64);

/// A consumer group, numbered from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct Group(pub u32);

/// A consumer of a group.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct Consumer(pub u32);

/// The producer of a message, and the message's sequence number there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct Origin {
    /// The producer.
    pub producer: u32,
    /// The sequence number; a retry has the same.
    pub sequence: u64,
    /// The producer retries no message with a smaller number; at most `sequence`.
    pub floor: u64,
}

/// A message to be appended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Publish {
    /// The message.
    pub message: Message,
    /// The number of its partition in the queue.
    pub partition: u32,
    /// The producer that waits for the acknowledgement; `None` if there is none.
    pub origin: Option<Origin>,
    /// How long the message can wait for room, with [`WhenFull::Block`].
    pub patience: Duration,
    /// Whether to accept it even if the queue is full, as for dead letters.
    pub always: bool,
}

impl Publish {
    /// A message without a producer that waits for the acknowledgement.
    pub const fn new(message: Message, partition: u32) -> Self {
        Self {
            message,
            partition,
            origin: None,
            patience: Duration::ZERO,
            always: false,
        }
    }
}

/// The position of a message in the queue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Hash)]
pub struct Place {
    /// The number of the partition.
    pub partition: u32,
    /// The offset in its log, from 0.
    pub offset: u64,
}

/// Identifies a delivery. The consumer acknowledges or rejects it by this.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Hash)]
pub struct Receipt {
    /// The message.
    pub place: Place,
    /// The group that received it.
    pub group: Group,
    /// The number of the delivery, unique at this broker.
    pub delivery: u64,
}

impl Key for Message {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.0.append_to(number)
    }
}

impl Key for Place {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        (self.partition, self.offset).append_to(number)
    }
}

impl Key for Group {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.0.append_to(number)
    }
}

/// What the host has to do, or may want to know.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    /// Force the log, and call [`Broker::forced`].
    Force,
    /// The broker stores the message from now on.
    Taken(Message),
    /// The broker no longer stores the message; reported once per [`Action::Taken`].
    Gone(Message),
    /// Acknowledge a message to its producer: it was appended, now or before.
    Accepted {
        /// The message.
        message: Message,
        /// The producer that waits for the acknowledgement.
        origin: Option<Origin>,
        /// Its position; `None` if this is a retry of a message that had been appended before.
        place: Option<Place>,
    },
    /// Refuse a message, as the queue is full.
    Refused {
        /// The message.
        message: Message,
        /// The producer that waits for the acknowledgement.
        origin: Option<Origin>,
    },
    /// Deliver a message to a consumer.
    Deliver {
        /// The message.
        message: Message,
        /// The consumer.
        consumer: Consumer,
        /// By which the consumer acknowledges or rejects it.
        receipt: Receipt,
        /// How often the group has received the message, including this time.
        deliveries: u32,
        /// When it was appended.
        published: Instant,
    },
    /// A message is settled for a group.
    Ended {
        /// The message.
        message: Message,
        /// Its position.
        place: Place,
        /// The group.
        group: Group,
        /// When it was appended.
        published: Instant,
        /// The reason.
        end: End,
    },
    /// A message that a group has received will be delivered again: as if for the first time after
    /// [`Broker::replay`], or because its consumer has not committed it.
    Replayed {
        /// The message.
        message: Message,
        /// Its position.
        place: Place,
        /// The group.
        group: Group,
        /// When it was appended.
        published: Instant,
        /// Whether it was settled; otherwise it was in flight, or waited to be redelivered.
        was_over: bool,
    },
}

/// Why a message is settled for a group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    /// A consumer acknowledged it.
    Acknowledged,
    /// It was delivered too often without success, and is a dead letter.
    Dead,
    /// It was the oldest message of a full queue, or has expired ([`Config::expire_after`]).
    Dropped,
}
