//! A disk with writes that are not stable yet, and are lost in a crash.
//!
//! A replica reads from its own copy of the state; the disk keeps the stable state and, in order, the writes that
//! will become part of it.

use super::Token;
use std::collections::VecDeque;

/// The contents of a disk.
pub trait Stored {
    /// A change to the contents.
    type Write: core::fmt::Debug;

    /// Makes a change.
    fn apply(&mut self, write: Self::Write);
}

/// A disk.
#[derive(Debug)]
pub struct Disk<S: Stored> {
    stable: S,
    writes: VecDeque<S::Write>,
    /// The forced writes in progress, each with the total number of writes that will then be stable.
    forces: VecDeque<(Token, u64)>,
    /// The total number of writes, and how many of them are stable or lost.
    written: u64,
    settled: u64,
    next: u64,
}

impl<S: Stored> Disk<S> {
    pub fn new(stable: S) -> Self {
        Self {
            stable,
            writes: VecDeque::new(),
            forces: VecDeque::new(),
            written: 0,
            settled: 0,
            next: 0,
        }
    }

    /// The stable contents, which survive a crash.
    pub fn stable(&self) -> &S {
        &self.stable
    }

    /// Writes without forcing: the change becomes stable with a later [`Self::force`].
    pub fn write(&mut self, write: S::Write) {
        self.writes.push_back(write);
        self.written += 1;
    }

    /// Starts a forced write of everything written so far. Tokens are unique, also across crashes.
    pub fn force(&mut self) -> Token {
        let token = Token(self.next);
        self.next += 1;
        self.forces.push_back((token, self.written));
        token
    }

    /// A forced write has completed, and with it all earlier ones. Returns `false` if none of them was in progress.
    pub fn forced(&mut self, token: Token) -> bool {
        let mut known = false;
        while let Some(&(first, covers)) = self.forces.front() {
            if first > token {
                break;
            }
            self.forces.pop_front();
            known = true;
            while self.settled < covers {
                self.settled += 1;
                if let Some(write) = self.writes.pop_front() {
                    self.stable.apply(write);
                }
            }
        }
        known
    }

    /// Loses the writes that are not stable.
    pub fn crash(&mut self) {
        self.writes.clear();
        self.forces.clear();
        self.settled = self.written;
    }
}
