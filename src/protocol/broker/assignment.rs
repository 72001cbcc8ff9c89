//! Which member of a group reads which partition, and when that changes.

use super::Consumer;
use super::config::Protocol;
use clock::Instant;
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
        if self.next_expiry().is_none_or(|ends| ends > now) {
            return false;
        }
        // An instance that is back is a new member, and has none of its old partitions.
        for owner in self.owners.values_mut() {
            owner.take_if(|it| self.sessions.get(it).is_some_and(|ends| *ends <= now));
        }
        self.sessions.retain(|_, ends| *ends > now);
        true
    }

    /// Begins a round of a rebalance, which lasts at least until `ends`.
    pub(super) fn begin_round(&mut self, ends: Instant) {
        self.rebalance_ends = Some(ends);
    }

    /// The earliest end of the rebalance; `None` if there is none.
    pub(super) fn rebalance_ends(&self) -> Option<Instant> {
        self.rebalance_ends
    }

    /// Whether the time of a round is over. Every member has to take part, so it waits for those that are gone.
    pub(super) fn is_round_due(&self, now: Instant) -> bool {
        self.rebalance_ends.is_some_and(|ends| ends <= now) && self.sessions.is_empty()
    }

    /// Ends a round with these owners. In a cooperative one, a partition does not go from one member to another: it has
    /// no owner until the next round. Returns whether that is needed.
    pub(super) fn end_round(&mut self, next: Owners, protocol: Protocol) -> bool {
        self.rebalance_ends = None;
        let mut has_revoked = false;
        for (owner, next) in self.owners.values_mut().zip(next.into_values()) {
            let is_revoked = protocol == Protocol::Cooperative && owner.is_some() && *owner != next;
            *owner = next.filter(|_| !is_revoked);
            has_revoked |= is_revoked;
        }
        has_revoked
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
pub(super) fn share_evenly(owners: &mut Owners, members: &BTreeSet<Consumer>) {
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
