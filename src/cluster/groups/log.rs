//! The meaning of log entries, and what a replica reads that has applied them up to an index.
//!
//! The version of a record is the number of its writes, as far as the replica has applied the log. The order of
//! the log alone decides whether a conditional write succeeds, so that all replicas decide alike. So each entry is
//! applied once, when it is committed, and the state of a replica is only its index.

use crate::core::{Record, ReplicatedWrite};
use clock::Instant;
use protocol::ordered_map::OrderedMap;
use std::collections::VecDeque;

/// The log of a group, as seen from outside: the proposed entries, the committed ones, and when writes were
/// acknowledged.
#[derive(Debug, Default)]
pub struct GroupLog {
    /// Entries that were proposed and are not committed, including those that never will be.
    proposals: OrderedMap<u64, Proposal>,
    next: u64,
    /// The index up to which all replicas have applied the log, and the entries after it.
    base: u64,
    tail: VecDeque<Option<IndexedEntry>>,
    pub records: OrderedMap<Record, Versions>,
    /// The last index of which the orders have been informed.
    effects_up_to: u64,
}

/// A proposed entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Proposal {
    operation: Operation,
    /// The term of the leader that proposed it.
    term: u64,
}

/// An entry with its place in the log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct IndexedEntry {
    pub(super) entry: u64,
    pub(super) operation: Operation,
    pub(super) term: u64,
    pub result: ApplyResult,
}

/// The effect of an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    /// A command: only its place in the log matters.
    Command,
    /// None: its commitment shows that the replica that proposed it leads.
    Barrier,
    /// Writes a record.
    Write {
        record: Record,
        /// The handler, by its unique key.
        by: u64,
        /// Only if no other handler has written it since this version.
        unchanged_since: Option<u64>,
        effect: Option<ReplicatedWrite>,
    },
}

/// The writes of a record.
#[derive(Debug, Default)]
pub struct Versions {
    /// The last version, and the index of its entry.
    number: u64,
    index: u64,
    /// The handler of the last write, and the version of the last write by another handler.
    by: u64,
    by_another: u64,
    /// The last versions, among them all that not every replica has applied: the index of each, and when it was
    /// acknowledged, or [`Instant::NEVER`].
    pub recent: VecDeque<(u64, Instant)>,
}

/// The result of applying an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ApplyResult {
    Done,
    /// The record has this version now.
    Written(u64),
    /// Another write came first.
    Conflict,
}

impl GroupLog {
    /// A new entry.
    pub fn propose(&mut self, operation: Operation, term: u64) -> u64 {
        let entry = self.next;
        self.next += 1;
        self.proposals.insert(entry, Proposal { operation, term });
        entry
    }

    /// A replica has reported the entry at an index.
    pub fn commit(&mut self, index: u64, entry: Option<u64>) {
        if index == self.last() + 1 {
            let logged = entry.and_then(|entry| {
                let Proposal { operation, term } = self.proposals.remove(&entry)?;
                Some(IndexedEntry {
                    entry,
                    operation,
                    term,
                    result: self.apply(index, operation),
                })
            });
            self.tail.push_back(logged);
        }
    }

    fn apply(&mut self, index: u64, operation: Operation) -> ApplyResult {
        let Operation::Write {
            record,
            by,
            unchanged_since,
            ..
        } = operation
        else {
            return ApplyResult::Done;
        };
        let known = self.records.get_or_default(record);
        let by_another = if known.by == by {
            known.by_another
        } else {
            known.number
        };
        if unchanged_since.is_some_and(|seen| by_another > seen) {
            return ApplyResult::Conflict;
        }
        while known
            .recent
            .pop_front_if(|(at, _)| *at <= self.base)
            .is_some()
        {}
        known.recent.push_back((index, Instant::NEVER));
        known.number += 1;
        (known.index, known.by, known.by_another) = (index, by, by_another);
        ApplyResult::Written(known.number)
    }

    /// The last index with an entry.
    pub fn last(&self) -> u64 {
        self.base + self.tail.len() as u64
    }

    /// The entry at an index; `None` for one of the protocol itself.
    pub fn at(&self, index: u64) -> Option<IndexedEntry> {
        let behind = index.checked_sub(self.base + 1)?;
        self.tail.get(behind as usize).copied().flatten()
    }

    /// A replica is the first to apply the entry at an index, if this returns its effect: all others will do
    /// the same.
    pub(super) fn first_effect(
        &mut self,
        index: u64,
        logged: Option<IndexedEntry>,
    ) -> Option<ReplicatedWrite> {
        if index <= self.effects_up_to {
            return None;
        }
        self.effects_up_to = index;
        match (logged?.operation, logged?.result) {
            (Operation::Write { effect, .. }, ApplyResult::Written(_)) => effect,
            _ => None,
        }
    }

    /// Whether an entry cannot be committed any more, once another one, or one of the protocol itself, was
    /// applied where it was proposed: that one is of a later term, or begins one.
    pub fn is_lost(&self, entry: u64, applied: Option<IndexedEntry>) -> bool {
        let proposal = self.proposals.get(&entry);
        proposal.is_some_and(|lost| applied.is_none_or(|applied| lost.term < applied.term))
    }

    /// The index up to which all replicas have applied the log.
    pub fn base(&self) -> u64 {
        self.base
    }

    /// All replicas have applied the entries up to an index, which can be dropped.
    pub fn truncate(&mut self, upto: u64) {
        let count = upto.min(self.last()).saturating_sub(self.base);
        self.tail.drain(..count as usize);
        self.base += count;
    }

    /// A version of a record was acknowledged.
    pub fn acknowledge(&mut self, now: Instant, record: Record, version: u64) {
        if let Some(known) = self.records.get_mut(&record)
            && let Some((_, at)) = known
                .recent
                .iter_mut()
                .nth_back((known.number - version) as usize)
        {
            *at = now;
        }
    }

    /// The version of a record at a replica that has applied the log up to an index, and when the first acknowledged
    /// write was acknowledged that it misses.
    pub fn read(&self, record: Record, applied: u64) -> (u64, Option<Instant>) {
        let Some(known) = self.records.get(&record) else {
            return (0, None);
        };
        if known.index <= applied {
            return (known.number, None);
        }
        let seen = known.recent.partition_point(|(index, _)| *index <= applied);
        let mut missed = known.recent.range(seen..).map(|(_, at)| *at);
        let version = known.number - missed.len() as u64;
        (version, missed.find(|at| *at != Instant::NEVER))
    }
}
