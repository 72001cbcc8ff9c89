//! The meaning of log entries, and the state of a replica that has applied them.
//!
//! The version of a record is the number of its writes, as far as the replica has applied the log. The order of
//! the log alone decides whether a conditional write succeeds, so that all replicas decide alike.

use crate::core::{Effect, Record};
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
    /// What all replicas have applied, and the entries after it.
    base: Applied,
    tail: VecDeque<Option<IndexedEntry>>,
    acknowledged: OrderedMap<Record, Acknowledged>,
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
        /// Its effect on an order, and whether the order must have that only once.
        effect: Option<(Effect, bool)>,
    },
}

/// For the versions of a record that not all replicas have applied: when they were acknowledged.
#[derive(Debug, Default)]
struct Acknowledged {
    /// The number of versions that all replicas have applied.
    known: u64,
    /// By later version; [`Instant::NEVER`]: not acknowledged yet.
    times: VecDeque<Instant>,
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
                })
            });
            self.tail.push_back(logged);
        }
    }

    /// The last index with an entry.
    pub(super) fn last(&self) -> u64 {
        self.base.index + self.tail.len() as u64
    }

    /// The entry at an index; `None` for one of the protocol itself.
    pub(super) fn at(&self, index: u64) -> Option<IndexedEntry> {
        let behind = index.checked_sub(self.base.index + 1)?;
        self.tail.get(behind as usize).copied().flatten()
    }

    /// A replica is the first to apply the entry at an index, if this returns its effect: all others will do
    /// the same.
    pub(super) fn first_effect(
        &mut self,
        index: u64,
        logged: Option<IndexedEntry>,
        result: ApplyResult,
    ) -> Option<(Effect, bool)> {
        if index <= self.effects_up_to {
            return None;
        }
        self.effects_up_to = index;
        match (logged?.operation, result) {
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

    /// What all replicas have applied.
    pub(super) fn base(&self) -> &Applied {
        &self.base
    }

    /// All replicas have applied the entries up to an index, which can be dropped.
    pub(super) fn truncate(&mut self, upto: u64) {
        while self.base.index < upto
            && let Some(logged) = self.tail.pop_front()
        {
            let index = self.base.index + 1;
            self.base
                .apply(index, logged.map(|logged| logged.operation));
        }
        let base = &self.base;
        self.acknowledged.retain(|record, acknowledged| {
            let known = base.version(*record);
            let gone = (known - acknowledged.known).min(acknowledged.times.len() as u64);
            acknowledged.times.drain(..gone as usize);
            acknowledged.known = known;
            !acknowledged.times.is_empty()
        });
    }

    /// A version of a record was acknowledged.
    pub(super) fn acknowledge(&mut self, now: Instant, record: Record, version: u64) {
        let known = self.base.version(record);
        let new = || Acknowledged {
            known,
            times: VecDeque::new(),
        };
        let record = self.acknowledged.get_or_insert_with(record, new);
        let Some(behind) = version.checked_sub(record.known + 1) else {
            return;
        };
        let behind = behind as usize;
        if record.times.len() <= behind {
            record.times.resize(behind + 1, Instant::NEVER);
        }
        record.times[behind] = now;
    }

    /// When the first acknowledged write was acknowledged that a reader of this version misses.
    pub(super) fn first_missed(&self, record: Record, version: u64) -> Option<Instant> {
        let acknowledged = self.acknowledged.get(&record)?;
        let seen = version.saturating_sub(acknowledged.known);
        let mut after = acknowledged.times.iter().skip(seen as usize).copied();
        after.find(|time| *time != Instant::NEVER)
    }
}

/// What one replica has applied.
#[derive(Clone, Debug, Default)]
pub(super) struct Applied {
    index: u64,
    records: OrderedMap<Record, Version>,
}

/// A record as one replica knows it.
#[derive(Clone, Copy, Default, Debug)]
struct Version {
    number: u64,
    /// The handler of the last write, and the version of the last write by another handler.
    by: u64,
    by_another: u64,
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

impl Applied {
    /// The last index that it has applied.
    pub(super) fn index(&self) -> u64 {
        self.index
    }

    pub(super) fn version(&self, record: Record) -> u64 {
        self.records.get(&record).map_or(0, |record| record.number)
    }

    /// Applies the entry at the next index.
    pub(super) fn apply(&mut self, index: u64, operation: Option<Operation>) -> ApplyResult {
        self.index = index;
        let Some(Operation::Write {
            record,
            by,
            unchanged_since,
            ..
        }) = operation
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
        *known = Version {
            number: known.number + 1,
            by,
            by_another,
        };
        ApplyResult::Written(known.number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(by: u64, unchanged_since: Option<u64>) -> Option<Operation> {
        let record = (0, 5);
        Some(Operation::Write {
            record,
            by,
            unchanged_since,
            effect: None,
        })
    }

    #[test]
    fn a_conditional_write_is_decided_by_the_order_of_the_log() {
        let mut applied = Applied::default();
        assert_eq!(applied.apply(1, write(7, Some(0))), ApplyResult::Written(1));
        assert_eq!(applied.apply(2, write(8, Some(0))), ApplyResult::Conflict);
        assert_eq!(applied.apply(3, write(8, Some(1))), ApplyResult::Written(2));
        assert_eq!(applied.version((0, 5)), 2);
        assert_eq!(applied.version((0, 6)), 0);
    }

    #[test]
    fn ones_own_writes_are_no_conflict_and_hide_none() {
        let mut applied = Applied::default();
        assert_eq!(applied.apply(1, write(7, Some(0))), ApplyResult::Written(1));
        assert_eq!(applied.apply(2, write(7, Some(0))), ApplyResult::Written(2));
        assert_eq!(applied.apply(3, write(8, None)), ApplyResult::Written(3));
        assert_eq!(applied.apply(4, write(7, None)), ApplyResult::Written(4));
        assert_eq!(applied.apply(5, write(7, Some(0))), ApplyResult::Conflict);
    }

    #[test]
    fn staleness_counts_from_the_first_missed_write() {
        let (mut log, record) = (GroupLog::default(), (0, 5));
        let at = Instant::from_nanos;
        assert_eq!(log.first_missed(record, 0), None);
        log.acknowledge(at(10), record, 2);
        log.acknowledge(at(20), record, 3);
        assert_eq!(log.first_missed(record, 0), Some(at(10)));
        assert_eq!(log.first_missed(record, 2), Some(at(20)));
        assert_eq!(log.first_missed(record, 3), None);
        assert_eq!(log.first_missed(record, 9), None);
    }

    #[test]
    fn entries_that_all_replicas_have_applied_are_truncated() {
        let (mut log, record) = (GroupLog::default(), (0, 5));
        let write = |by| write(by, None).expect("a write");
        for index in 1..=3 {
            let entry = log.propose(write(index), 1);
            log.commit(index, Some(entry));
            log.acknowledge(Instant::from_nanos(10 * index), record, index);
        }
        log.truncate(2);
        assert_eq!((log.base().index(), log.base().version(record)), (2, 2));
        assert_eq!((log.last(), log.at(2), log.at(4)), (3, None, None));
        assert_eq!(log.at(3).map(|logged| logged.operation), Some(write(3)));
        assert_eq!(log.first_missed(record, 2), Some(Instant::from_nanos(30)));
        log.truncate(3);
        assert_eq!(log.first_missed(record, 3), None);
        log.acknowledge(Instant::from_nanos(50), record, 4);
        assert_eq!(log.first_missed(record, 3), Some(Instant::from_nanos(50)));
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
