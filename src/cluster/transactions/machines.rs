//! What the station needs of a protocol's state machines: inputs go in, actions come out.

use super::disk::Forced;
use super::events::{Body, JobKind, TimerKind};
use crate::core::InstanceId;
use clock::Instant;
use protocol::transaction::{Site, Txn};
use protocol::{saga, tcc, two_phase_commit};
use std::collections::VecDeque;

pub(super) const VALID: &str = "intervals of a checked model are above 0";
pub(super) const UNIQUE: &str = "a transaction begins once at each site";

/// The coordinator and the participant of one instance, for the transactions of one step of the model.
pub(super) trait Machines: std::fmt::Debug + Send {
    fn handle(&mut self, now: Instant, txn: Txn, input: Input, all: &mut Actions);

    /// Nothing more will happen to a transaction.
    fn forget(&mut self, txn: Txn);
}

/// What happens to a transaction at a site.
#[derive(Debug)]
pub(super) enum Input {
    /// The coordinator begins, with these participants.
    Begin(Vec<Site>),
    /// Two-phase commit: the coordinator learns of the transaction from a vote.
    Open(Vec<Site>),
    /// Two-phase commit: the participant joins, under this coordinator.
    Enlist(Site),
    Message(Site, Body),
    Timer(TimerKind),
    /// A forced record is stable.
    Forced(Forced),
    /// The jobs of the site have ended, successfully or not. In a saga, the job of this step has.
    Done(JobKind, u32, bool),
}

/// What a state machine asks for.
#[derive(Debug)]
pub(super) enum Action {
    TwoPhase(Role, two_phase_commit::Action),
    Saga(saga::Action),
    Tcc(tcc::Action),
}

/// What state machines have asked for, the oldest first; empty between events.
#[derive(Debug)]
pub(super) struct Actions {
    pub(super) queue: VecDeque<(InstanceId, Action)>,
    /// The site whose machines are being asked.
    pub(super) site: InstanceId,
}

impl Actions {
    /// Takes those of one machine.
    #[inline(always)]
    pub(super) fn take<A>(&mut self, asked: &mut Vec<A>, wrap: impl Fn(A) -> Action) {
        if !asked.is_empty() {
            for action in asked.drain(..) {
                self.queue.push_back((self.site, wrap(action)));
            }
        }
    }
}

/// One of the two state machines of a site.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    Coordinator,
    Participant,
}

impl From<InstanceId> for Site {
    fn from(instance: InstanceId) -> Self {
        Self(instance.into())
    }
}
