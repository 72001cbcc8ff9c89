//! What the station needs of a protocol's state machines: inputs go in, actions come out.

use super::disk::Forced;
use super::events::{Body, JobKind, TimerKind};
use super::transaction::Few;
use clock::Instant;
use protocol::transaction::{Site, Txn};
use protocol::{saga, tcc, two_phase_commit};
use std::collections::VecDeque;

pub(super) const VALID: &str = "intervals of a checked model are above 0";
pub(super) const UNIQUE: &str = "a transaction begins once at each site";

/// The coordinator of one site, for the transactions of one step of the model, with the site's participant in two-phase commit.
/// In a saga and in TCC, each participant of a transaction has a machine of its own.
pub(super) trait Machines: std::fmt::Debug + Send {
    fn handle(&mut self, now: Instant, of: (Txn, Site), input: Input, all: &mut Actions);

    /// Nothing more will happen to a transaction.
    fn forget(&mut self, _: Txn) {}
}

/// What happens to a transaction at a site.
#[derive(Debug)]
pub(super) enum Input {
    /// The coordinator begins, with these participants.
    Begin(Few<Site>),
    /// Two-phase commit: the coordinator learns of the transaction from a vote.
    Open(Few<Site>),
    /// Two-phase commit: the participant joins, under this coordinator.
    Enlist(Site),
    /// The coordinator aborts, unless it has decided.
    Abort,
    Message(Site, Body),
    Timer(TimerKind),
    /// A forced record is stable.
    Forced(Forced),
    /// A handler of the participant with this number has ended, successfully or not. In two-phase commit, all of its site have.
    Done(JobKind, u32, bool),
}

/// What state machines have asked for; empty between events.
///
/// Each kind of machine writes into a list of its own type, and its actions are read from there. Wrapping them for a
/// common list took a twentieth of a run: the processor stalls when it copies what was just written.
#[derive(Debug, Default)]
pub(super) struct Actions {
    pub(super) coordinator: Asked<two_phase_commit::Action>,
    pub(super) participant: Asked<two_phase_commit::Action>,
    pub(super) saga: Asked<saga::Action>,
    pub(super) tcc: Asked<tcc::Action>,
    /// Who has asked for each, the oldest first.
    pub(super) askers: VecDeque<(Site, Asker)>,
}

/// A kind of state machine.
#[derive(Clone, Copy, Debug)]
pub(super) enum Asker {
    TwoPhase(Role),
    Saga,
    Tcc,
}

/// The actions of one kind of state machine.
#[derive(Debug)]
pub(super) struct Asked<A> {
    pub(super) list: Vec<A>,
    /// How many of them are among the askers, and how many were taken.
    noted: usize,
    taken: usize,
}

impl Actions {
    /// The new actions in the list of this kind of machine are those of a site.
    #[inline(always)]
    pub(super) fn note(&mut self, site: Site, asker: Asker) {
        let new = match asker {
            Asker::TwoPhase(Role::Coordinator) => self.coordinator.note(),
            Asker::TwoPhase(Role::Participant) => self.participant.note(),
            Asker::Saga => self.saga.note(),
            Asker::Tcc => self.tcc.note(),
        };
        for _ in 0..new {
            self.askers.push_back((site, asker));
        }
    }
}

impl<A: Clone> Asked<A> {
    fn note(&mut self) -> usize {
        self.list.len() - std::mem::replace(&mut self.noted, self.list.len())
    }

    /// The next action. A clone reads it field by field, as it was written.
    #[inline(always)]
    pub(super) fn take(&mut self) -> A {
        let action = self.list[self.taken].clone();
        self.taken += 1;
        if self.taken == self.list.len() {
            self.list.clear();
            (self.noted, self.taken) = (0, 0);
        }
        action
    }
}

impl<A> Default for Asked<A> {
    fn default() -> Self {
        Self {
            list: Vec::new(),
            noted: 0,
            taken: 0,
        }
    }
}

/// One of the two state machines of a site.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    Coordinator,
    Participant,
}
