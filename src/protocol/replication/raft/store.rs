//! The log of a Raft replica, as the crate's storage and as the contents of a disk.

use super::super::disk::Stored;
use ::raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use ::raft::util::limit_size;
use ::raft::{GetEntriesContext, RaftState, Result, Storage, StorageError};
use bytes::Bytes;
use std::collections::VecDeque;

/// Term and vote, and the entries that are not discarded.
#[derive(Clone, Debug)]
pub(super) struct Log {
    voters: ConfState,
    hard: Hard,
    /// The index and the term of the last discarded entry; both 0 at first.
    base: (u64, u64),
    /// The term and the data of each entry. The crate's own types are several times as large, and costly to copy.
    entries: VecDeque<(u64, Bytes)>,
}

/// Term, vote and the last committed index.
type Hard = (u64, u64, u64);

/// A change to a log.
#[derive(Clone, Debug)]
pub(super) enum Write {
    Hard(Hard),
    /// Appends an entry with its index, term and data. It replaces those from that index on.
    Append(u64, u64, Bytes),
    /// Discards the entries up to this index.
    Compact(u64),
    /// Replaces the whole log by the state at this index, of this term.
    Snapshot(u64, u64),
}

impl Log {
    /// Creates an empty log for a group with the replicas 1 to `size`.
    pub(super) fn new(size: u32) -> Self {
        Self {
            voters: ConfState::from((1..=u64::from(size), [])),
            hard: Hard::default(),
            base: (0, 0),
            entries: VecDeque::new(),
        }
    }

    /// Whether nothing was ever written.
    pub(super) fn is_pristine(&self) -> bool {
        self.hard == Hard::default() && self.last() == 0
    }

    /// The index of the last discarded entry.
    pub(super) fn base(&self) -> u64 {
        self.base.0
    }

    fn last(&self) -> u64 {
        self.base.0 + self.entries.len() as u64
    }

    /// The position of an entry; 0 if it was discarded.
    fn position(&self, index: u64) -> usize {
        index.saturating_sub(self.base.0 + 1) as usize
    }

    fn term_at(&self, index: u64) -> Option<u64> {
        if index == self.base.0 {
            Some(self.base.1)
        } else {
            self.entries
                .get(self.position(index))
                .map(|(term, _)| *term)
        }
    }
}

impl Stored for Log {
    type Write = Write;

    fn apply(&mut self, write: Write) {
        match write {
            Write::Hard(hard) => self.hard = hard,
            Write::Append(index, term, data) => {
                self.entries.truncate(self.position(index));
                self.entries.push_back((term, data));
            }
            Write::Compact(index) => {
                if let Some(term) = self.term_at(index)
                    && index > self.base.0
                {
                    self.entries.drain(..(index - self.base.0) as usize);
                    self.base = (index, term);
                }
            }
            Write::Snapshot(index, term) => {
                self.entries.clear();
                self.base = (index, term);
            }
        }
    }
}

impl Storage for Log {
    fn initial_state(&self) -> Result<RaftState> {
        let mut hard = HardState::default();
        (hard.term, hard.vote, hard.commit) = self.hard;
        Ok(RaftState::new(hard, self.voters.clone()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low <= self.base.0 {
            return Err(StorageError::Compacted.into());
        }
        if high > self.last() + 1 {
            return Err(StorageError::Unavailable.into());
        }
        let range = self.position(low)..self.position(high);
        let stored = self.entries.range(range).zip(low..);
        let entries = stored.map(|((term, data), index)| Entry {
            index,
            term: *term,
            data: data.clone(),
            ..Entry::default()
        });
        let mut entries = entries.collect();
        limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index < self.base.0 {
            return Err(StorageError::Compacted.into());
        }
        self.term_at(index).ok_or(StorageError::Unavailable.into())
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.base.0 + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last())
    }

    /// The state at the last discarded entry, which the stored entries continue.
    fn snapshot(&self, least: u64, _to: u64) -> Result<Snapshot> {
        if self.base.0 < least {
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        let mut snapshot = Snapshot::default();
        let about = snapshot.mut_metadata();
        (about.index, about.term) = self.base;
        about.set_conf_state(self.voters.clone());
        Ok(snapshot)
    }
}
