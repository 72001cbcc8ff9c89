//! Consumers that join and leave their groups, and the rebalances that follow.

use super::config::{Protocol, Sharing};
use super::group::{Delivery, Failure};
use super::machine::{Broker, CursorId};
use super::{Action, Consumer, Group};
use clock::{Duration, Instant};

/// Why a consumer is no longer in its group.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Departure {
    /// It has shut down.
    Closed,
    /// It is gone without notice.
    Crashed,
    /// It has been silent for its whole session.
    Expired,
}

impl Broker {
    /// A consumer connects. Ignored if there is no such group.
    pub fn connect(
        &mut self,
        now: Instant,
        group: Group,
        consumer: Consumer,
        out: &mut Vec<Action>,
    ) {
        let group = group.0 as usize;
        if (self.members.get(group)).is_some_and(|members| !members.contains(consumer)) {
            self.add_members(now, group, &[consumer], out);
            self.complete_rebalances(now, out);
            self.forward(now, out);
        }
    }

    /// A consumer has disconnected unexpectedly, and its work is lost.
    pub fn disconnect(
        &mut self,
        now: Instant,
        group: Group,
        consumer: Consumer,
        out: &mut Vec<Action>,
    ) {
        self.depart(now, group, consumer, Departure::Crashed, out);
    }

    /// A consumer leaves its group. The messages that it has not acknowledged are redelivered to others:
    /// immediately, or with exclusive sharing when its partitions have moved.
    pub fn leave(&mut self, now: Instant, group: Group, consumer: Consumer, out: &mut Vec<Action>) {
        self.depart(now, group, consumer, Departure::Closed, out);
    }

    /// A consumer has been silent for too long. It is removed as by [`Self::disconnect`], but its session is over.
    pub fn expel(&mut self, now: Instant, group: Group, consumer: Consumer, out: &mut Vec<Action>) {
        self.depart(now, group, consumer, Departure::Expired, out);
    }

    /// A consumer gets no more messages, and keeps those that it has, as after AMQP's `basic.cancel`.
    pub fn cancel(&mut self, group: Group, consumer: Consumer) {
        self.members[group.0 as usize].cancel(consumer);
    }

    /// Takes [`Self::cancel`] back.
    pub fn renew(&mut self, now: Instant, group: Group, consumer: Consumer, out: &mut Vec<Action>) {
        self.members[group.0 as usize].renew(consumer, self.config.prefetch);
        self.advance(now, out);
    }

    /// Removes a consumer if it is a member, and continues without it.
    fn depart(
        &mut self,
        now: Instant,
        group: Group,
        consumer: Consumer,
        why: Departure,
        out: &mut Vec<Action>,
    ) {
        let group = group.0 as usize;
        if (self.members.get(group)).is_some_and(|members| members.contains(consumer)) {
            self.remove_member(now, group, consumer, why, out);
            self.advance(now, out);
        }
    }

    /// Adds consumers that are not members yet, all at once.
    pub(super) fn add_members(
        &mut self,
        now: Instant,
        group: usize,
        consumers: &[Consumer],
        out: &mut Vec<Action>,
    ) {
        let members = &mut self.members[group];
        let is_rebalancing = members.assignment.rebalance_ends().is_some();
        let was_empty = members.is_empty() && members.assignment.next_expiry().is_none();
        let mut are_back = true;
        for &consumer in consumers {
            members.join(consumer);
            are_back &= self.config.static_members && members.assignment.end_session(consumer);
        }
        if consumers.is_empty() || self.config.sharing == Sharing::Competing {
            return;
        }
        let delay = self.config.initial_delay;
        if was_empty && !delay.is_zero() && now > Instant::ZERO {
            members.assignment.begin_round(now + delay);
        } else if was_empty && !is_rebalancing {
            // No member has to give up a partition first.
            self.reassign(now, group, out);
        } else if !are_back {
            self.begin_rebalance(now, group);
        } else if !is_rebalancing {
            self.hand_over(now, group, out);
        }
    }

    /// Removes a member. Its partitions are reserved for it during its session, unless it has told the group.
    pub(super) fn remove_member(
        &mut self,
        now: Instant,
        group: usize,
        consumer: Consumer,
        why: Departure,
        out: &mut Vec<Action>,
    ) {
        self.members[group].leave(consumer);
        // With exclusive sharing, messages in flight are redelivered when their partition moves.
        let is_exclusive = self.config.sharing != Sharing::Competing;
        for id in self.cursors_of(group) {
            let cursor = self.cursor(id);
            cursor.owner.take_if(|owner| *owner == consumer);
            let lost = |delivery: &Delivery| delivery.consumer == Some(consumer);
            for offset in cursor.in_flight_where(lost) {
                if let Some(delivery) = self.cursor(id).in_flight.get_mut(&offset) {
                    delivery.consumer = None;
                }
                if self.config.requeue && !is_exclusive {
                    self.redeliver(now, id, offset, out);
                }
            }
        }
        if is_exclusive {
            let is_silent = why == Departure::Crashed || self.config.static_members;
            let session = if is_silent && why != Departure::Expired {
                self.config.session
            } else {
                Duration::ZERO
            };
            self.members[group]
                .assignment
                .begin_session(consumer, now + session);
        }
    }

    /// Redelivers a message whose consumer is gone, without a back-off.
    pub(super) fn redeliver(
        &mut self,
        now: Instant,
        id: CursorId,
        offset: u64,
        out: &mut Vec<Action>,
    ) {
        self.end_delivery_at(id, offset);
        self.delivery_failed(now, id, offset, Failure::Lost, out);
    }

    /// The members of a group have changed: a round begins, unless one is in progress.
    fn begin_rebalance(&mut self, now: Instant, group: usize) {
        let Sharing::Exclusive { rebalance } = self.config.sharing else {
            return;
        };
        let assignment = &mut self.members[group].assignment;
        if assignment.rebalance_ends().is_none() {
            assignment.begin_round(now + rebalance);
        }
        if self.config.protocol == Protocol::Eager {
            for partition in &mut self.partitions {
                partition.cursors[group].owner = None;
            }
        }
    }

    /// Begins a rebalance where a session has expired, and completes those whose time is over.
    pub(super) fn complete_rebalances(&mut self, now: Instant, out: &mut Vec<Action>) {
        for group in 0..self.members.len() {
            if self.members[group].assignment.expire_sessions(now) {
                self.begin_rebalance(now, group);
            }
            while self.members[group].assignment.is_round_due(now) {
                self.reassign(now, group, out);
            }
        }
    }

    /// When the next session or the rebalance of a group ends; `None` if no time is known.
    pub(super) fn group_due(&self, group: usize) -> Option<Instant> {
        let assignment = &self.members[group].assignment;
        assignment.next_expiry().or(assignment.rebalance_ends())
    }

    /// Assigns the partitions to the present members.
    fn reassign(&mut self, now: Instant, group: usize, out: &mut Vec<Action>) {
        let members = &mut self.members[group];
        let next = members.next_owners(self.config.protocol);
        if members.assignment.end_round(next, self.config.protocol) {
            self.begin_rebalance(now, group);
        }
        self.hand_over(now, group, out);
    }

    /// The members read the partitions that are assigned to them, starting with the messages that others had in flight.
    fn hand_over(&mut self, now: Instant, group: usize, out: &mut Vec<Action>) {
        for id in self.cursors_of(group) {
            let members = &self.members[group];
            let owner = members.assignment.owners[&self.partitions[id.partition].number];
            let owner = owner.filter(|owner| members.contains(*owner));
            let cursor = self.cursor(id);
            cursor.owner = owner;
            let lost =
                |d: &Delivery| d.consumer.is_none() || owner.is_some() && d.consumer != owner;
            for offset in cursor.in_flight_where(lost) {
                self.redeliver(now, id, offset, out);
            }
        }
        let partitions = self.partitions.iter().enumerate();
        let owners = partitions.filter_map(|(at, it)| Some((at, it.cursors[group].owner?)));
        self.members[group].hand_over(owners);
    }
}
