//! Consumers that poll: each gets several messages at once, and the next ones only after it has answered for
//! all of them.

use super::machine::{Broker, CursorId};
use super::members::Departure;
use super::{Action, End, Receipt};
use clock::Instant;

impl Broker {
    /// A polling consumer returns a message that it has not started to process. The delivery does not count.
    pub fn release(&mut self, now: Instant, receipt: Receipt, out: &mut Vec<Action>) {
        let Some(id) = self.end_delivery(receipt) else {
            return;
        };
        let offset = receipt.place.offset;
        let cursor = self.cursor(id);
        if let Some(deliveries) = cursor.deliveries.get_mut(&offset) {
            *deliveries -= 1;
        }
        if self.is_expired(now, id.partition, offset) {
            self.settle(id, offset, End::Dropped, out);
        } else {
            self.cursor(id).ready.insert(offset);
        }
        self.advance(now, out);
    }

    /// Delivers the next messages of these partitions to each consumer that has none in flight.
    pub(super) fn forward_polls(
        &mut self,
        now: Instant,
        group: usize,
        partitions: &mut Vec<usize>,
        out: &mut Vec<Action>,
    ) {
        let id = |partition| CursorId { partition, group };
        partitions.retain(|&partition| self.receiver(id(partition)).is_some());
        let owner =
            |broker: &Self, partition: usize| broker.partitions[partition].cursors[group].owner;
        partitions.sort_unstable_by_key(|&partition| owner(self, partition));
        let mut rest = &mut partitions[..];
        while let Some(consumer) = rest.first().and_then(|&first| owner(self, first)) {
            let count = rest.partition_point(|&partition| owner(self, partition) == Some(consumer));
            let own;
            (own, rest) = rest.split_at_mut(count);
            self.sort_in_turn(group, own);
            for &partition in &*own {
                while self.members[group].is_available(consumer)
                    && let Some(offset) = self.next_message(id(partition))
                {
                    self.deliver(now, id(partition), offset, consumer, out);
                }
            }
        }
    }

    /// The consumer of a delivery has not polled again in time, and leaves its group. Its messages are
    /// redelivered after its partitions have moved.
    pub(super) fn expel(&mut self, now: Instant, receipt: Receipt, out: &mut Vec<Action>) {
        let offset = receipt.place.offset;
        if let Some(id) = self.in_flight(receipt)
            && let Some(delivery) = self.cursor(id).in_flight.get(&offset)
            && let Some(consumer) = delivery.consumer
        {
            self.depart(now, receipt.group, consumer, Departure::TooSlow, out);
        }
    }

    /// Whether the answer of a consumer comes too late, as it has left its group.
    pub(super) fn has_left(&self, receipt: Receipt) -> bool {
        let id = self.in_flight(receipt).filter(|_| self.options.polls);
        id.is_some_and(|id| {
            let cursor = &self.partitions[id.partition].cursors[id.group];
            let delivery = cursor.in_flight.get(&receipt.place.offset);
            delivery.is_some_and(|delivery| delivery.consumer.is_none())
        })
    }
}
