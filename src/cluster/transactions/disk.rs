//! The disk of an instance: its log, and the forced writes to it, one after the other.
//!
//! The log is sequential: a forced write makes stable everything that was appended before it. The stable part
//! survives a crash. Records are kept as long as a transaction needs them.

use crate::core::TimerHandle;
use clock::Duration;
use protocol::ordered_map::OrderedMap;
use protocol::two_phase_commit as two_phase;
use protocol::two_phase_commit::Txn;
use protocol::{saga, tcc};
use smallvec::SmallVec;
use std::collections::VecDeque;

/// A record of one of the protocols.
#[derive(Clone, Debug)]
pub enum Record {
    TwoPhase(two_phase::Record),
    Saga(saga::Record),
    Tcc(tcc::Record),
}

/// A record that a state machine waits for.
#[derive(Clone, Debug)]
pub enum Forced {
    TwoPhase(two_phase::Record, two_phase::Token),
    Saga(saga::Record, saga::Token),
    /// With the number of the participant, unless it is the coordinator's.
    Tcc(tcc::Record, tcc::Token, Option<u32>),
}

impl Forced {
    /// The transaction of the record.
    pub(crate) fn txn(&self) -> Txn {
        match self {
            Self::TwoPhase(record, _) => record.txn(),
            Self::Saga(record, _) => record.txn(),
            Self::Tcc(record, ..) => record.txn(),
        }
    }

    /// The step of a saga or of TCC whose record it is. That is kept with the step, and only takes the disk's time.
    pub(super) fn part(&self) -> Option<u32> {
        match self {
            Self::Saga(saga::Record::Done(id) | saga::Record::Undone(id), _) => Some(id.step),
            Self::Tcc(.., part) => *part,
            Self::Saga(..) | Self::TwoPhase(..) => None,
        }
    }

    pub(super) fn record(&self) -> Record {
        match self {
            Self::TwoPhase(record, _) => Record::TwoPhase(record.clone()),
            Self::Saga(record, _) => Record::Saga(record.clone()),
            Self::Tcc(record, ..) => Record::Tcc(record.clone()),
        }
    }
}

/// A forced write in progress, or waiting for its turn.
#[derive(Debug)]
pub(crate) struct Write {
    position: u64,
    time: Duration,
    pub(crate) forced: Forced,
}

/// The log of an instance, and the forced writes.
#[derive(Debug, Default)]
pub struct Disk {
    log: OrderedMap<Txn, SmallVec<(u64, Record), 2>>,
    next: u64,
    /// Records before this position are stable.
    stable: u64,
    /// The first one is in progress.
    queue: VecDeque<Write>,
    /// Fires when the first one is complete.
    pub(crate) timer: Option<TimerHandle>,
    /// Whether the state machines have recovered from the log since the last crash.
    pub(crate) recovered: bool,
}

impl Disk {
    /// Appends a record that no state machine waits for.
    pub fn append(&mut self, txn: Txn, record: Record) {
        let position = self.next;
        self.next += 1;
        self.log.get_or_default(txn).push((position, record));
    }

    /// Appends a record that must become stable, which takes this time if the disk is free. Returns that time
    /// if the write starts now, otherwise `None`.
    pub fn force(&mut self, txn: Txn, forced: Forced, time: Duration) -> Option<Duration> {
        let position = self.next;
        match forced.part() {
            Some(_) => self.next += 1,
            None => self.append(txn, forced.record()),
        }
        self.queue.push_back(Write {
            position,
            time,
            forced,
        });
        (self.queue.len() == 1).then_some(time)
    }

    /// The current write is complete: returns it, and the duration of the next one.
    pub fn done(&mut self) -> Option<(Forced, Option<Duration>)> {
        let write = self.queue.pop_front()?;
        self.stable = write.position + 1;
        Some((write.forced, self.queue.front().map(|next| next.time)))
    }

    /// A crash: what is not stable is lost.
    pub fn crash(&mut self) {
        self.queue.clear();
        self.recovered = false;
        let stable = self.stable;
        self.log.retain(|_, records| {
            records.retain(|(position, _)| *position < stable);
            !records.is_empty()
        });
    }

    /// The stable records, the oldest first.
    pub fn stable(&self) -> Vec<(Txn, Record)> {
        let records = self.log.iter().flat_map(|(&txn, records)| {
            let stable = records
                .iter()
                .filter(|(position, _)| *position < self.stable);
            stable.map(move |(position, record)| (*position, txn, record.clone()))
        });
        let mut records: Vec<_> = records.collect();
        records.sort_by_key(|(position, ..)| *position);
        let records = records.into_iter();
        records.map(|(_, txn, record)| (txn, record)).collect()
    }

    /// The stable records of one transaction, the oldest first.
    pub fn stable_of(&self, txn: Txn) -> impl Iterator<Item = &Record> {
        let records = self.log.get(&txn).into_iter().flatten();
        let stable = records.filter(|(position, _)| *position < self.stable);
        stable.map(|(_, record)| record)
    }

    /// Drops the records of a transaction, which are not needed any more.
    pub fn discard(&mut self, txn: Txn) {
        self.log.remove(&txn);
    }

    /// Whether a write is in progress.
    pub(crate) fn is_busy(&self) -> bool {
        !self.queue.is_empty()
    }

    /// The transactions that have records.
    pub fn transactions(&self) -> impl Iterator<Item = Txn> {
        self.log.keys().copied()
    }
}
