//! Consumer groups: how far a group has read a partition, and who its members are.

use super::Consumer;
use crate::ordered_map::OrderedMap;
use clock::Instant;
use core::ops::Bound::{Excluded, Unbounded};
use std::collections::{BTreeMap, BTreeSet};

/// The position of a group in a partition. A message below `next` is settled for the group unless it is ready,
/// delayed or in flight.
#[derive(Clone, Debug, Default)]
pub(super) struct Cursor {
    /// The first message that was never delivered.
    pub(super) next: u64,
    /// Messages to redeliver.
    pub(super) ready: BTreeSet<u64>,
    /// Messages to redeliver after their back-off.
    pub(super) delayed: BTreeSet<u64>,
    /// Delivered messages that are not acknowledged.
    pub(super) in_flight: OrderedMap<u64, Delivery>,
    /// How often each unsettled message was delivered.
    pub(super) deliveries: OrderedMap<u64, u32>,
    /// How often each was rejected, where rejections do not count.
    pub(super) rejections: OrderedMap<u64, u32>,
    /// The member that reads the partition, with exclusive sharing.
    pub(super) owner: Option<Consumer>,
    /// When the partition moves to another member; no messages are delivered until then.
    pub(super) moves_at: Option<Instant>,
    /// Until when the partition is reserved for a member that has disconnected.
    pub(super) held_until: Instant,
}

/// A delivery in progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Delivery {
    /// `None` if the consumer is gone.
    pub(super) consumer: Option<Consumer>,
    pub(super) number: u64,
    /// When it times out.
    pub(super) deadline: Instant,
}

/// Why a delivery has failed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Failure {
    /// The consumer could not process the message.
    Rejected(Delivery),
    /// The consumer has not answered in time.
    TimedOut,
    /// The consumer is gone.
    Lost,
}

impl Cursor {
    /// Whether a message of the log is settled for the group.
    pub(super) fn is_settled(&self, offset: u64) -> bool {
        offset < self.next
            && !self.ready.contains(&offset)
            && !self.delayed.contains(&offset)
            && !self.in_flight.contains_key(&offset)
    }

    /// The messages whose deliveries satisfy a condition, in order.
    pub(super) fn in_flight_where(&self, wanted: impl Fn(&Delivery) -> bool) -> Vec<u64> {
        let in_flight = self.in_flight.iter();
        let wanted = in_flight.filter(|(_, delivery)| wanted(delivery));
        wanted.map(|(&offset, _)| offset).collect()
    }
}

/// The members of a group.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    /// The number of messages in flight at each member.
    in_flight: BTreeMap<Consumer, u32>,
    /// The members that can take more messages.
    available: BTreeSet<Consumer>,
    /// The member that received the last message.
    last: Option<Consumer>,
}

impl Members {
    /// Adds a member; returns `false` if it is one already.
    pub(super) fn join(&mut self, consumer: Consumer) -> bool {
        if self.in_flight.contains_key(&consumer) {
            return false;
        }
        self.in_flight.insert(consumer, 0);
        self.available.insert(consumer);
        true
    }

    /// Removes a member; returns `false` if it is none.
    pub(super) fn leave(&mut self, consumer: Consumer) -> bool {
        self.available.remove(&consumer);
        self.in_flight.remove(&consumer).is_some()
    }

    /// The next available member after the last one that received a message.
    pub(super) fn next_available(&self) -> Option<Consumer> {
        let after = |last| self.available.range((Excluded(last), Unbounded)).next();
        let next = self.last.and_then(after);
        next.or_else(|| self.available.first()).copied()
    }

    /// The members without messages in flight.
    pub(super) fn idle(&self) -> Vec<Consumer> {
        let members = self.in_flight.iter();
        let idle = members.filter(|(_, in_flight)| **in_flight == 0);
        idle.map(|(&consumer, _)| consumer).collect()
    }

    pub(super) fn is_available(&self, consumer: Consumer) -> bool {
        self.available.contains(&consumer)
    }

    /// A member receives a message.
    pub(super) fn deliver(&mut self, consumer: Consumer, prefetch: u32) {
        self.last = Some(consumer);
        if let Some(in_flight) = self.in_flight.get_mut(&consumer) {
            *in_flight += 1;
            if *in_flight >= prefetch {
                self.available.remove(&consumer);
            }
        }
    }

    /// A delivery has ended, acknowledged or not.
    pub(super) fn end_delivery(&mut self, delivery: Delivery) {
        if let Some(consumer) = delivery.consumer
            && let Some(in_flight) = self.in_flight.get_mut(&consumer)
        {
            *in_flight = in_flight.saturating_sub(1);
            self.available.insert(consumer);
        }
    }

    /// The member that reads a partition if partitions are assigned in turn.
    pub(super) fn owner(&self, partition: u32) -> Option<Consumer> {
        let index = (partition as usize).checked_rem(self.in_flight.len())?;
        self.in_flight.keys().nth(index).copied()
    }
}
