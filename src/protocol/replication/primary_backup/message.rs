//! Messages between primaries and backups.

use crate::replication::{Entry, Term};
use clock::Instant;

/// A position in a log, with the epoch of its entry: two logs that contain the same position are identical up to
/// there. Ordered by how advanced a log is that ends there.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Position {
    /// The epoch of the entry; 0 before the first entry.
    pub epoch: Term,
    /// The index of the entry, from 1; 0 before the first entry.
    pub index: u64,
}

/// The entries of one epoch, from the record of the epoch to the next run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Run {
    /// The index of the record, from 1.
    pub first: u64,
    /// The epoch.
    pub epoch: Term,
}

/// Consecutive entries of a log.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Batch {
    /// The position before the first entry.
    pub after: Position,
    /// The epochs of the entries, by where each begins; the first can begin before the batch. Empty
    /// if there are no entries.
    pub runs: Vec<Run>,
    /// The entries. The record at the beginning of a run is entry 0.
    pub entries: Vec<Entry>,
}

impl Batch {
    /// The index of the last entry.
    pub fn last(&self) -> u64 {
        self.after.index + self.entries.len() as u64
    }

    /// The entries with their indices.
    pub fn indexed(&self) -> impl Iterator<Item = (u64, Entry)> {
        (self.after.index + 1..).zip(self.entries.iter().copied())
    }

    /// The run of one of its entries.
    pub fn run_at(&self, index: u64) -> Option<Run> {
        self.runs.iter().rfind(|run| run.first <= index).copied()
    }
}

/// A message between replicas. Each has an epoch, and is refused if the receiver has promised a higher one.
#[derive(Clone, PartialEq, Debug)]
pub enum Message {
    /// A candidate requests a grant for its epoch.
    Stand {
        /// The epoch.
        epoch: Term,
        /// When it was sent, by the clock of the candidate: the lease counts from here.
        asked: Instant,
    },
    /// Grants an epoch; the promise is on disk.
    Granted {
        /// The epoch.
        epoch: Term,
        /// The time in the request.
        asked: Instant,
        /// The end of the granter's log on disk.
        log: Position,
    },
    /// Refuses a message because of a higher promise.
    Refused {
        /// The promised epoch.
        epoch: Term,
    },
    /// A candidate gives up: its grants are void.
    Withdrawn {
        /// The epoch.
        epoch: Term,
        /// Grants for requests up to this time are void, by the clock of the candidate.
        asked: Instant,
    },
    /// A winner requests the rest of the most advanced log.
    Fetch {
        /// The epoch.
        epoch: Term,
        /// The last index that the winner has.
        after: u64,
    },
    /// Answers with as many entries as one message can contain.
    Fetched {
        /// The epoch.
        epoch: Term,
        /// The entries.
        batch: Batch,
    },
    /// A heartbeat of a winner that does not lead yet; renews the lease.
    Alive {
        /// The epoch.
        epoch: Term,
        /// When it was sent, by the clock of the sender.
        asked: Instant,
    },
    /// A heartbeat of a primary, with the next entries for the receiver; renews the lease.
    Append {
        /// The epoch.
        epoch: Term,
        /// When it was sent, by the clock of the sender.
        asked: Instant,
        /// The next entries, if any.
        batch: Batch,
        /// The last committed index.
        committed: u64,
        /// The last index that all replicas have on disk.
        everywhere: u64,
    },
    /// Answers a heartbeat, and renews the lease.
    Ack {
        /// The epoch.
        epoch: Term,
        /// The time in the heartbeat.
        asked: Instant,
        /// The last index that is on disk and known to equal the primary's log.
        stable: u64,
    },
    /// Answers entries that do not fit the log, and renews the lease.
    Behind {
        /// The epoch.
        epoch: Term,
        /// The time in the heartbeat.
        asked: Instant,
        /// The end of the log.
        log: Position,
        /// The last index that is known to be committed, up to which the log equals the primary's.
        committed: u64,
    },
}

impl Message {
    /// The epoch of the message.
    pub fn epoch(&self) -> Term {
        match *self {
            Self::Stand { epoch, .. }
            | Self::Granted { epoch, .. }
            | Self::Refused { epoch }
            | Self::Withdrawn { epoch, .. }
            | Self::Fetch { epoch, .. }
            | Self::Fetched { epoch, .. }
            | Self::Alive { epoch, .. }
            | Self::Append { epoch, .. }
            | Self::Ack { epoch, .. }
            | Self::Behind { epoch, .. } => epoch,
        }
    }

    /// The number of entries in the message.
    pub fn entries(&self) -> usize {
        match self {
            Self::Fetched { batch, .. } | Self::Append { batch, .. } => batch.entries.len(),
            _ => 0,
        }
    }
}
