//! A log of entries and their epochs.
//!
//! An entry takes 8 bytes. Epochs are stored as runs, each of which begins with the
//! record of its epoch.

use super::message::{Batch, Position, Run};
use crate::replication::{Entry, Term};
use core::fmt;
use std::collections::VecDeque;

/// The entry that represents the record of an epoch.
const RECORD: Entry = Entry(0);

/// A log, whose beginning may have been discarded.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Log {
    /// The last discarded position.
    base: Position,
    entries: VecDeque<Entry>,
    /// In order, beginning with the run of the base, if there is one.
    runs: VecDeque<Run>,
}

/// The truncated end of a log.
#[derive(Clone, PartialEq, Eq)]
pub struct Tail {
    entries: VecDeque<Entry>,
    runs: VecDeque<Run>,
}

/// One line, whatever the length.
impl fmt::Debug for Log {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}..{:?}", self.base, self.end())
    }
}

/// One line, whatever the length.
impl fmt::Debug for Tail {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} entries", self.entries.len())
    }
}

impl Log {
    /// The last discarded index.
    pub fn base(&self) -> u64 {
        self.base.index
    }

    /// The last index.
    pub fn last(&self) -> u64 {
        self.base.index + self.entries.len() as u64
    }

    /// The last position.
    pub fn end(&self) -> Position {
        let epoch = self.runs.back().map_or(self.base.epoch, |run| run.epoch);
        let index = self.last();
        Position { epoch, index }
    }

    /// Whether the log contains this position. Discarded entries are the same in all logs.
    pub fn contains(&self, position: Position) -> bool {
        position.index < self.base.index || self.epoch_at(position.index) == Some(position.epoch)
    }

    /// The epoch of an entry that is stored, or was discarded last.
    pub fn epoch_at(&self, index: u64) -> Option<Term> {
        if index == self.base.index {
            return Some(self.base.epoch);
        }
        self.run_at(index).map(|(_, run)| run.epoch)
    }

    /// The entry at a stored index; `None` for a record.
    pub fn entry(&self, index: u64) -> Option<Entry> {
        let (_, run) = self.run_at(index)?;
        let offset = (index - self.base.index - 1) as usize;
        (run.first != index).then(|| self.entries[offset])
    }

    /// Up to `most` entries after an index, without discarded ones.
    pub fn batch(&self, after: u64, most: usize) -> Batch {
        let index = after.clamp(self.base.index, self.last());
        let epoch = self.epoch_at(index).unwrap_or_default();
        let rest = self.entries.range((index - self.base.index) as usize..);
        let entries: Vec<Entry> = rest.take(most).copied().collect();
        let last = index + entries.len() as u64;
        let runs = match self.run_at(index + 1) {
            Some((first, _)) if last > index => {
                let runs = self.runs.range(first..);
                runs.take_while(|run| run.first <= last).copied().collect()
            }
            _ => Vec::new(),
        };
        Batch {
            after: Position { epoch, index },
            runs,
            entries,
        }
    }

    /// Appends the record of an epoch.
    pub fn begin(&mut self, epoch: Term) {
        self.entries.push_back(RECORD);
        let first = self.last();
        self.runs.push_back(Run { first, epoch });
    }

    /// Appends an entry in the last epoch.
    pub fn push(&mut self, entry: Entry) {
        self.entries.push_back(entry);
    }

    /// Appends the next entry of another log.
    pub fn copy(&mut self, run: Run, entry: Entry) {
        self.entries.push_back(entry);
        if self.runs.back().map(|run| run.epoch) != Some(run.epoch) {
            self.runs.push_back(run);
        }
    }

    /// Removes the entries after this index.
    pub fn truncate(&mut self, upto: u64) -> Tail {
        let kept = upto.saturating_sub(self.base.index) as usize;
        let entries = self.entries.split_off(kept.min(self.entries.len()));
        let runs = self.runs.partition_point(|run| run.first <= upto);
        let runs = self.runs.split_off(runs);
        Tail { entries, runs }
    }

    /// Restores truncated entries.
    pub fn restore(&mut self, mut tail: Tail) {
        self.entries.append(&mut tail.entries);
        self.runs.append(&mut tail.runs);
    }

    /// Discards the entries up to this index.
    pub fn discard(&mut self, upto: u64) {
        let Some(epoch) = self.epoch_at(upto).filter(|_| upto > self.base.index) else {
            return;
        };
        self.entries.drain(..(upto - self.base.index) as usize);
        self.base = Position { epoch, index: upto };
        // The run of the base is kept: truncated entries that are restored may continue it.
        while self.runs.get(1).is_some_and(|next| next.first <= upto) {
            self.runs.pop_front();
        }
        // Release the memory of a long log.
        if self.entries.capacity() > 4 * self.entries.len() + 64 {
            self.entries.shrink_to(2 * self.entries.len() + 16);
        }
    }

    fn run_at(&self, index: u64) -> Option<(usize, Run)> {
        if index <= self.base.index || index > self.last() {
            return None;
        }
        let at = self.runs.iter().rposition(|run| run.first <= index)?;
        Some((at, self.runs[at]))
    }
}
