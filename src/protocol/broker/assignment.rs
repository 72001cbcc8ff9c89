//! Which member of a group reads which partition, and when that changes.

use super::Consumer;
use super::config::Protocol;
use clock::{Duration, Instant};
use std::collections::{BTreeMap, BTreeSet};

/// By the number of a partition: the member that reads it.
pub(super) type Owners = BTreeMap<u32, Option<Consumer>>;

/// The assignment of partitions in one group, with exclusive sharing.
#[derive(Clone, Debug)]
pub(super) struct Assignment {
    /// As of the last rebalance. Includes the partitions of other brokers, so that all are shared evenly.
    pub(super) owners: Owners,
    /// Members that are gone but still count, with the ends of their sessions.
    sessions: BTreeMap<Consumer, Instant>,
    rebalance_ends: Option<Instant>,
}

impl Assignment {
    /// These partitions have no owner yet.
    pub(super) fn new(partitions: impl Iterator<Item = u32>) -> Self {
        Self {
            owners: partitions.map(|partition| (partition, None)).collect(),
            sessions: BTreeMap::new(),
            rebalance_ends: None,
        }
    }

    /// When the next session ends.
    pub(super) fn next_expiry(&self) -> Option<Instant> {
        if self.sessions.is_empty() {
            return None;
        }
        self.sessions.values().min().copied()
    }

    /// A member is gone, and counts until this time.
    pub(super) fn begin_session(&mut self, consumer: Consumer, until: Instant) {
        let ends = self.sessions.entry(consumer).or_insert(until);
        *ends = until.max(*ends);
    }

    /// A consumer is back; returns whether it still counted as a member.
    pub(super) fn end_session(&mut self, consumer: Consumer) -> bool {
        self.sessions.remove(&consumer).is_some()
    }

    /// Removes the members whose session is over; returns whether there were any.
    pub(super) fn expire_sessions(&mut self, now: Instant) -> bool {
        let before = self.sessions.len();
        if before > 0 {
            self.sessions.retain(|_, ends| *ends > now);
        }
        self.sessions.len() < before
    }

    /// Begins a rebalance. A change before the earliest end of another one is part of that.
    pub(super) fn begin_rebalance(&mut self, now: Instant, takes: Duration) {
        let current = self.rebalance_ends.filter(|ends| *ends > now);
        self.rebalance_ends = current.or(Some(now + takes));
    }

    /// The earliest end of the rebalance; `None` if there is none.
    pub(super) fn rebalance_ends(&self) -> Option<Instant> {
        self.rebalance_ends
    }

    /// Ends the rebalance if its time is over. Every member has to take part, so it waits for those that are gone.
    pub(super) fn end_rebalance(&mut self, now: Instant) -> bool {
        let is_over = |ends: &mut Instant| *ends <= now && self.sessions.is_empty();
        self.rebalance_ends.take_if(is_over).is_some()
    }

    /// The owners after a rebalance among these members and those that still count.
    pub(super) fn next_owners(
        &self,
        present: impl Iterator<Item = Consumer>,
        protocol: Protocol,
    ) -> Owners {
        let members: BTreeSet<Consumer> = present.chain(self.sessions.keys().copied()).collect();
        let mut owners = self.owners.clone();
        if protocol == Protocol::Cooperative && !members.is_empty() {
            share_evenly(&mut owners, &members);
        } else {
            let members = Vec::from_iter(members);
            for (&partition, owner) in &mut owners {
                let turn = (partition as usize).checked_rem(members.len());
                *owner = turn.map(|turn| members[turn]);
            }
        }
        owners
    }
}

/// Gives all members the same number of partitions, to within one, and moves as few as possible.
fn share_evenly(owners: &mut Owners, members: &BTreeSet<Consumer>) {
    let (share, mut left_over) = (owners.len() / members.len(), owners.len() % members.len());
    let mut counts: BTreeMap<Consumer, usize> = members.iter().map(|&member| (member, 0)).collect();
    for owner in owners.values_mut() {
        match owner.and_then(|owner| counts.get_mut(&owner)) {
            Some(count) if *count < share => *count += 1,
            Some(count) if *count == share && left_over > 0 => {
                (*count, left_over) = (share + 1, left_over - 1);
            }
            _ => *owner = None,
        }
    }
    let mut by_count: BTreeSet<_> = counts.into_iter().map(|(id, count)| (count, id)).collect();
    for owner in owners.values_mut().filter(|owner| owner.is_none()) {
        if let Some((count, fewest)) = by_count.pop_first() {
            *owner = Some(fewest);
            by_count.insert((count + 1, fewest));
        }
    }
}
