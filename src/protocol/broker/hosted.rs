//! A broker as a plain log, for a host that runs the consumers' poll loops or the replicas itself.
//!
//! Such consumers never [connect](Broker::connect), so the broker delivers only what they read.

use super::machine::{Broker, CursorId};
use super::members::Departure;
use super::{Action, Consumer, Group, Receipt};
use clock::Instant;
use core::ops::Range;

/// The position of a group in a partition.
#[derive(Debug)]
pub struct Position<'a> {
    broker: &'a mut Broker,
    id: CursorId,
}

fn cursor_id(broker: &Broker, group: Group, partition: u32) -> CursorId {
    CursorId {
        partition: broker
            .index(partition)
            .expect("the broker has the partition"),
        group: group.0 as usize,
    }
}

impl<'a> Position<'a> {
    /// The partition must be one of the broker's.
    pub fn new(broker: &'a mut Broker, group: Group, partition: u32) -> Self {
        let id = cursor_id(broker, group, partition);
        Self { broker, id }
    }

    /// The offsets that can be read now; `None` if there are none.
    pub fn unread(&mut self) -> Option<Range<u64>> {
        let first = self.broker.next_message(self.id)?;
        let is_held = self.broker.has_stopped(self.id.group)
            || !self.broker.cursor(self.id).delayed.is_empty();
        (!is_held).then(|| first..self.broker.partitions[self.id.partition].log.end())
    }

    /// Delivers the messages below `end`, while there is `room`. Returns whether none of them is left.
    pub fn read(
        &mut self,
        now: Instant,
        consumer: Consumer,
        end: u64,
        room: &mut u32,
        out: &mut Vec<Action>,
    ) -> bool {
        self.broker.expire(now, out);
        while let Some(unread) = self.unread().filter(|unread| unread.start < end) {
            if *room == 0 {
                return false;
            }
            *room -= 1;
            self.broker
                .deliver(now, self.id, unread.start, consumer, out);
        }
        true
    }

    /// Moves past a message that was handled, unless the partition was rewound since its delivery.
    pub fn pass(&mut self, now: Instant, receipt: Receipt, out: &mut Vec<Action>) {
        if self.broker.in_flight(receipt).is_some() {
            self.broker
                .cursor(self.id)
                .uncommitted
                .insert(receipt.place.offset);
            self.broker.acknowledge(now, receipt, out);
        }
    }

    /// What was passed will not be delivered again.
    pub fn commit(&mut self, out: &mut Vec<Action>) {
        self.broker.cursor(self.id).uncommitted.clear();
        self.broker.trim_log(self.id.partition, out);
    }

    /// Goes back to the last commit. The messages in flight have failed, unless their consumer `goes_on` with them.
    pub fn rewind(&mut self, now: Instant, goes_on: bool, out: &mut Vec<Action>) {
        if !self.broker.cursor(self.id).uncommitted.is_empty() {
            self.broker.reopen_cursor(now, self.id, out);
            self.broker.reschedule_expiries();
        }
        for offset in self.broker.cursor(self.id).in_flight_where(|_| true) {
            *self.broker.cursor(self.id).uncounted.get_or_default(offset) += u32::from(goes_on);
            self.broker.redeliver(now, self.id, offset, out);
        }
        self.broker.advance(now, out);
    }
}

/// The number of messages that a group has passed in a partition since its last commit.
pub fn uncommitted(broker: &Broker, group: Group, partition: u32) -> u64 {
    let id = cursor_id(broker, group, partition);
    broker.partitions[id.partition].cursors[id.group]
        .uncommitted
        .len() as u64
}

/// A consumer gets no more messages, and keeps those that it has, as after AMQP's `basic.cancel`.
pub fn cancel(broker: &mut Broker, group: Group, consumer: Consumer) {
    broker.members[group.0 as usize].cancel(consumer);
}

/// Takes [`cancel`] back.
pub fn renew(
    broker: &mut Broker,
    now: Instant,
    group: Group,
    consumer: Consumer,
    out: &mut Vec<Action>,
) {
    broker.members[group.0 as usize].renew(consumer, broker.config.prefetch);
    broker.advance(now, out);
}

/// One half of [`Broker::crash`]: the messages that are not written yet are lost.
pub fn lose_unwritten(broker: &mut Broker, out: &mut Vec<Action>) {
    broker.lose_unwritten(out);
}

/// A consumer has been silent for too long. It is removed as by [`Broker::disconnect`], but its session is over.
pub fn expire(
    broker: &mut Broker,
    now: Instant,
    group: Group,
    consumer: Consumer,
    out: &mut Vec<Action>,
) {
    broker.depart(now, group, consumer, Departure::Expired, out);
}

/// The other half: the broker no longer knows who has which message.
pub fn forget_deliveries(broker: &mut Broker) {
    broker.forget_deliveries();
}

/// Drops the waiting messages that were appended from an instant on, and returns their number.
pub fn truncate(broker: &mut Broker, from: Instant, out: &mut Vec<Action>) -> u64 {
    let mut dropped = 0;
    for partition in 0..broker.partitions.len() {
        let log = &broker.partitions[partition].log;
        for offset in log.first_since(from)..log.end() {
            let entry = broker.partitions[partition].log.get(offset);
            if entry.is_some_and(|entry| entry.unsettled > 0 && entry.in_flight == 0) {
                broker.drop_waiting(partition, offset, out);
                dropped += 1;
            }
        }
    }
    dropped
}
