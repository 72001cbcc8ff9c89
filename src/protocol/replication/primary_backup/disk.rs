//! The disk of a replica, with the writes that are not stable yet.
//!
//! There is one copy of the log, with all writes applied. How to undo a write is recorded until the write is
//! stable, in case of a crash. One forced write is in progress at a time; everything that is written in the
//! meantime is forced together by the next one (group commit).

use super::log::{Log, Tail};
use super::message::{Batch, Position};
use crate::replication::{Action, Entry, Term, Token};
use std::collections::VecDeque;

/// The contents of a replica's disk.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Stable {
    /// The highest promised epoch: messages of lower epochs are refused.
    pub promised: Term,
    /// The last index that is known to be committed; more entries may be.
    pub committed: u64,
    pub(super) log: Log,
}

impl Stable {
    /// The end of the log.
    pub fn end(&self) -> Position {
        self.log.end()
    }

    fn undo(&mut self, undo: Undo) {
        match undo {
            Undo::Promise(before) => self.promised = before,
            Undo::Length(length) => drop(self.log.truncate(length)),
            Undo::Cut(tail) => self.log.restore(tail),
        }
    }
}

#[derive(Debug)]
pub struct Disk {
    /// The contents with all writes applied.
    pub live: Stable,
    stable_committed: u64,
    /// How to undo the writes that are not stable, with the forced write that makes them stable.
    undo: VecDeque<(Token, Undo)>,
    /// The forced write in progress, and the last committed index when it began.
    forcing: Option<(Token, u64)>,
    /// Whether another one has to follow.
    requested: bool,
    /// The next forced write, which will include everything that is written now.
    next: Token,
}

#[derive(Clone, Debug)]
enum Undo {
    /// Restores the previous promise.
    Promise(Term),
    /// Truncates the log to this length.
    Length(u64),
    /// Restores truncated entries.
    Cut(Tail),
}

impl Disk {
    pub fn new(stable: Stable) -> Self {
        Self {
            stable_committed: stable.committed,
            live: stable,
            undo: VecDeque::new(),
            forcing: None,
            requested: false,
            next: Token(0),
        }
    }

    pub(super) fn promised(&self) -> Term {
        self.live.promised
    }

    pub(super) fn committed(&self) -> u64 {
        self.live.committed
    }

    pub fn log(&self) -> &Log {
        &self.live.log
    }

    pub fn stable(&self) -> Stable {
        let mut stable = self.live.clone();
        for (_, undo) in self.undo.iter().rev() {
            stable.undo(undo.clone());
        }
        stable.committed = self.stable_committed.max(stable.log.base());
        stable
    }

    /// The last index that is stable, and not about to be overwritten.
    pub fn last_stable(&self) -> u64 {
        let lengths = self.undo.iter().filter_map(|(_, undo)| match undo {
            Undo::Length(length) => Some(*length),
            Undo::Promise(_) | Undo::Cut(_) => None,
        });
        lengths.min().unwrap_or_else(|| self.live.log.last())
    }

    /// Sets the last committed index, which becomes stable with the next forced write.
    pub fn commit(&mut self, upto: u64) {
        self.live.committed = upto;
    }

    pub fn promise(&mut self, epoch: Term) {
        let before = core::mem::replace(&mut self.live.promised, epoch);
        self.undo.push_back((self.next, Undo::Promise(before)));
    }

    /// Appends the record of an epoch; returns its index.
    pub fn begin(&mut self, epoch: Term) -> u64 {
        self.before_append();
        self.live.log.begin(epoch);
        self.live.log.last()
    }

    pub fn push(&mut self, entry: Entry) {
        self.before_append();
        self.live.log.push(entry);
    }

    /// Copies a batch that follows a position which both logs contain. The first entry that differs is truncated
    /// together with all that follow it. Returns whether anything was written, or `None` if
    /// the batch contradicts committed entries, which are never overwritten.
    pub fn merge(&mut self, batch: &Batch) -> Option<bool> {
        let mut written = false;
        for (index, entry) in batch.indexed() {
            if index <= self.live.log.base() {
                continue;
            }
            let run = batch.run_at(index)?;
            match self.live.log.epoch_at(index) {
                Some(epoch) if epoch == run.epoch => continue,
                Some(_) if index <= self.live.committed => return None,
                Some(_) => {
                    let tail = self.live.log.truncate(index - 1);
                    self.undo.push_back((self.next, Undo::Cut(tail)));
                }
                None => {}
            }
            self.before_append();
            self.live.log.copy(run, entry);
            written = true;
        }
        Some(written)
    }

    /// Discards the beginning of the log, which must be stable and committed.
    pub(super) fn discard(&mut self, upto: u64) {
        self.live.log.discard(upto);
    }

    /// The forced write that will make current writes stable, once it is requested.
    pub(super) fn next(&self) -> Token {
        self.next
    }

    /// Requests a forced write of everything written so far.
    pub fn force(&mut self, out: &mut Vec<Action>) -> Token {
        let token = self.next;
        if self.forcing.is_some() {
            self.requested = true;
        } else {
            self.begin_force(out);
        }
        token
    }

    /// A forced write has completed; returns `false` if it was not in progress.
    pub fn forced(&mut self, token: Token, out: &mut Vec<Action>) -> bool {
        let Some((_, committed)) = self.forcing.take_if(|forcing| forcing.0 == token) else {
            return false;
        };
        self.stable_committed = self.stable_committed.max(committed);
        while self.undo.front().is_some_and(|&(with, _)| with <= token) {
            self.undo.pop_front();
        }
        if core::mem::take(&mut self.requested) {
            self.begin_force(out);
        }
        true
    }

    pub fn crash(&mut self) {
        while let Some((_, undo)) = self.undo.pop_back() {
            self.live.undo(undo);
        }
        self.live.committed = self.stable_committed.max(self.live.log.base());
        self.stable_committed = self.live.committed;
        self.forcing = None;
        self.requested = false;
    }

    fn begin_force(&mut self, out: &mut Vec<Action>) {
        out.push(Action::Force(self.next));
        self.forcing = Some((self.next, self.live.committed));
        self.next.0 += 1;
    }

    /// Records the length of the log before an append. Once per forced write is enough.
    fn before_append(&mut self) {
        if let Some((with, Undo::Length(_))) = self.undo.back()
            && *with == self.next
        {
            return;
        }
        let length = self.live.log.last();
        self.undo.push_back((self.next, Undo::Length(length)));
    }
}
