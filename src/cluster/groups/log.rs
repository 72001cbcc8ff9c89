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
pub(super) struct GroupLog {
    /// Entries that were proposed and are not committed, including those that never will be.
    proposals: OrderedMap<u64, Proposal>,
    next: u64,
    /// The index up to which all replicas have applied the log, and the entries after it.
    base: u64,
    tail: VecDeque<Option<IndexedEntry>>,
    records: OrderedMap<Record, Versions>,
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
pub(super) struct IndexedEntry {
    pub(super) entry: u64,
    pub(super) operation: Operation,
    pub(super) term: u64,
    pub(super) result: ApplyResult,
}

/// The effect of an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Operation {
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
struct Versions {
    /// The last version, and the index of its entry.
    number: u64,
    index: u64,
    /// The handler of the last write, and the version of the last write by another handler.
    by: u64,
    by_another: u64,
    /// The last versions, among them all that not every replica has applied: the index of each, and when it was
    /// acknowledged, or [`Instant::NEVER`].
    recent: VecDeque<(u64, Instant)>,
}

/// The result of applying an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ApplyResult {
    Done,
    /// The record has this version now.
    Written(u64),
    /// Another write came first.
    Conflict,
}

impl GroupLog {
    /// A new entry.
    pub(super) fn propose(&mut self, operation: Operation, term: u64) -> u64 {
        let entry = self.next;
        self.next += 1;
        self.proposals.insert(entry, Proposal { operation, term });
        entry
    }

    /// A replica has reported the entry at an index.
    pub(super) fn commit(&mut self, index: u64, entry: Option<u64>) {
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
    pub(super) fn last(&self) -> u64 {
        self.base + self.tail.len() as u64
    }

    /// The entry at an index; `None` for one of the protocol itself.
    pub(super) fn at(&self, index: u64) -> Option<IndexedEntry> {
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
    pub(super) fn is_lost(&self, entry: u64, applied: Option<IndexedEntry>) -> bool {
        let proposal = self.proposals.get(&entry);
        proposal.is_some_and(|lost| applied.is_none_or(|applied| lost.term < applied.term))
    }

    /// The index up to which all replicas have applied the log.
    pub(super) fn base(&self) -> u64 {
        self.base
    }

    /// All replicas have applied the entries up to an index, which can be dropped.
    pub(super) fn truncate(&mut self, upto: u64) {
        let count = upto.min(self.last()).saturating_sub(self.base);
        self.tail.drain(..count as usize);
        self.base += count;
    }

    /// A version of a record was acknowledged.
    pub(super) fn acknowledge(&mut self, now: Instant, record: Record, version: u64) {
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
    pub(super) fn read(&self, record: Record, applied: u64) -> (u64, Option<Instant>) {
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

#[cfg(test)]
mod tests {
    use super::*;

    const RECORD: Record = (0, 5);

    /// Commits a write of the record by a handler.
    fn write(log: &mut GroupLog, by: u64, unchanged_since: Option<u64>) -> ApplyResult {
        let write = Operation::Write {
            record: RECORD,
            by,
            unchanged_since,
            effect: None,
        };
        let entry = log.propose(write, 1);
        log.commit(log.last() + 1, Some(entry));
        log.at(log.last()).unwrap().result
    }

    #[test]
    fn a_conditional_write_is_decided_by_the_order_of_the_log() {
        let log = &mut GroupLog::default();
        assert_eq!(write(log, 7, Some(0)), ApplyResult::Written(1));
        assert_eq!(write(log, 8, Some(0)), ApplyResult::Conflict);
        assert_eq!(write(log, 8, Some(1)), ApplyResult::Written(2));
        let versions = [0, 1, 2, 3].map(|applied| log.read(RECORD, applied).0);
        assert_eq!(versions, [0, 1, 1, 2]);
        assert_eq!(log.read((0, 6), 3), (0, None));
    }

    #[test]
    fn ones_own_writes_are_no_conflict_and_hide_none() {
        let log = &mut GroupLog::default();
        assert_eq!(write(log, 7, Some(0)), ApplyResult::Written(1));
        assert_eq!(write(log, 7, Some(0)), ApplyResult::Written(2));
        assert_eq!(write(log, 8, None), ApplyResult::Written(3));
        assert_eq!(write(log, 7, None), ApplyResult::Written(4));
        assert_eq!(write(log, 7, Some(0)), ApplyResult::Conflict);
    }

    #[test]
    fn staleness_counts_from_the_first_missed_write() {
        let log = &mut GroupLog::default();
        let at = Instant::from_nanos;
        for by in 1..=3 {
            write(log, by, None);
        }
        assert_eq!(log.read(RECORD, 0), (0, None));
        log.acknowledge(at(10), RECORD, 2);
        log.acknowledge(at(20), RECORD, 3);
        assert_eq!(log.read(RECORD, 0), (0, Some(at(10))));
        assert_eq!(log.read(RECORD, 2), (2, Some(at(20))));
        assert_eq!(log.read(RECORD, 3), (3, None));
    }

    #[test]
    fn entries_that_all_replicas_have_applied_are_truncated() {
        let log = &mut GroupLog::default();
        let at = Instant::from_nanos;
        for index in 1..=3 {
            write(log, index, None);
            log.acknowledge(at(10 * index), RECORD, index);
        }
        log.truncate(2);
        assert_eq!((log.base(), log.last()), (2, 3));
        assert_eq!((log.at(2), log.at(4)), (None, None));
        assert_eq!(log.read(RECORD, 2), (2, Some(at(30))));
        log.truncate(3);
        write(log, 4, None);
        assert_eq!(log.records[&RECORD].recent.len(), 1);
        log.acknowledge(at(40), RECORD, 3);
        assert_eq!(log.read(RECORD, 3), (3, None));
        log.acknowledge(at(50), RECORD, 4);
        assert_eq!(log.read(RECORD, 3), (3, Some(at(50))));
    }

    #[test]
    fn a_proposal_of_an_earlier_term_is_lost() {
        let mut log = GroupLog::default();
        let (first, second) = (
            log.propose(Operation::Command, 1),
            log.propose(Operation::Command, 1),
        );
        let (third, fourth) = (
            log.propose(Operation::Command, 2),
            log.propose(Operation::Command, 2),
        );
        log.commit(1, Some(first));
        assert!(!log.is_lost(second, log.at(1)));
        log.commit(2, Some(third));
        assert!(log.is_lost(second, log.at(2)));
        assert!(!log.is_lost(fourth, log.at(2)));
        assert!(log.is_lost(fourth, None));
        // It has its place, and will be reported.
        assert!(!log.is_lost(first, log.at(2)));
    }
}
