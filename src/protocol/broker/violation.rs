//! The rules of a broker, as the ways to break them.

use super::{Counts, Group, Message, Place};

/// A broken rule, as the [`Checker`](super::Checker) reports it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Violation {
    /// An event for a message that was never appended, or is settled for the group.
    #[error("{} does not exist for group {}", name(.place), .group.0)]
    NotOpen {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
    },
    /// A message was delivered before an earlier one was settled, although sharing is exclusive.
    #[error("{} was forwarded to group {} before {before} was over", name(.place), .group.0)]
    OutOfOrder {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
        /// The offset of the earlier message.
        before: u64,
    },
    /// A message was delivered more often than allowed.
    #[error("{} was delivered to group {} too often", name(.place), .group.0)]
    TooOften {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
    },
    /// A message became a dead letter before it was delivered as often as allowed.
    #[error("{} was dead-lettered for group {} before its last delivery", name(.place), .group.0)]
    DiedEarly {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
    },
    /// A message was counted as acknowledged although no consumer has processed it.
    #[error("{} was not consumed by group {}", name(.place), .group.0)]
    NotConsumed {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
    },
    /// A message was dropped by a broker that never drops messages.
    #[error("{} was dropped by a queue that must not drop", name(.place))]
    DroppedUnasked {
        /// The message.
        place: Place,
    },
    /// A retried message was stored twice.
    #[error("{} is message {} again, which was tried twice", name(.place), .message.0)]
    Twice {
        /// The message.
        message: Message,
        /// Its second place.
        place: Place,
    },
    /// A stopped broker delivered a message.
    #[error("{} was forwarded while the broker was stopped", name(.place))]
    WhileStopped {
        /// The message.
        place: Place,
    },
    /// A message was accepted, and lost.
    #[error("{} was confirmed but is lost for group {}", name(.place), .group.0)]
    Lost {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
    },
    /// The broker stores a message that is settled, or was never appended.
    #[error("{} is kept for group {} although it is finished", name(.place), .group.0)]
    Ghost {
        /// The message.
        place: Place,
        /// The group.
        group: Group,
    },
    /// The counts do not add up.
    #[error(
        "{} published and {} replayed are not {} acknowledged, {} dead, {} dropped and {open} in the queue",
        .counts.published, .counts.replayed, .counts.acknowledged, .counts.dead, .counts.dropped
    )]
    Unbalanced {
        /// The counts.
        counts: Counts,
        /// The number of messages in the queue.
        open: u64,
    },
}

fn name(place: &Place) -> String {
    format!("message {} of partition {}", place.offset, place.partition)
}
