//! The messages, timers and jobs of this station: plain data, which the core keeps until it is due.

use protocol::transaction::{Outcome as Decision, Site, Txn};
use protocol::{saga, tcc, two_phase_commit};

/// A message between the sites of a transaction.
#[derive(Debug)]
pub(crate) struct Message {
    pub(super) txn: Txn,
    pub(super) from: Site,
    pub(super) to: Site,
    pub(super) body: Body,
}

#[derive(Debug)]
pub(super) enum Body {
    /// To a coordinator at another instance: begin.
    Begin,
    /// From that coordinator: the outcome.
    Outcome(Decision),
    /// Between its state machines, with the stamp of its checker unless it stays within a site.
    TwoPhase(two_phase_commit::Message, Option<two_phase_commit::Stamp>),
    /// Between those of a saga.
    Saga(protocol::saga::Message),
    /// Between those of TCC.
    Tcc(protocol::tcc::Message),
    /// XA, or an attempt of a saga's policy: do the work of the participant with this number.
    Work(u32),
    /// XA: that work is done.
    Worked(u32),
    /// A request has failed, and has had no effect. In a saga, the number is that of the step.
    Failed(u32, policy::Outcome),
    /// The connection to a participant has broken, so its request may have had an effect.
    Reset(u32),
    /// XA: the connection to the coordinator has broken.
    Closed,
}

/// What a timer is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// The end of the current forced write.
    Disk(Site),
    /// A timer of a transaction.
    Transaction(Txn, Site, TimerKind),
}

impl Timer {
    /// Fills a slot that is not in use yet.
    pub(crate) const BLANK: Self = Self::Disk(Site(0));
}

/// What a timer of a transaction is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum TimerKind {
    /// A timer of a state machine of two-phase commit.
    TwoPhase(two_phase_commit::Wait),
    /// One of an orchestrator of sagas.
    Saga(saga::Wait),
    /// One of a state machine of TCC.
    Tcc(tcc::Wait),
    /// The work at a site has taken too long.
    WorkTimeout,
    /// The participant with this number has waited for its keys as long as it may.
    LockTimeout(u32),
    /// The handler asks the coordinator again.
    RepeatBegin,
    /// A participant that still waits for a row checks whether it is in a deadlock.
    DeadlockCheck(u32),
    /// Lost messages are sent again.
    Retransmit,
    /// XA: the coordinator has waited too long for the work of a participant.
    StatementTimeout,
    /// XA: the recovery job looks at a prepared transaction.
    Recovery,
    /// A timer of the policy of a saga's step.
    Policy(policy::TimerId),
}

/// The work of a participant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Job {
    pub(super) txn: Txn,
    /// The number of the participant in the transaction.
    pub(super) part: u32,
    pub(super) kind: JobKind,
    /// That of its site when it began.
    pub(super) epoch: u16,
}

/// Why a participant runs a handler.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum JobKind {
    Work,
    /// A compensation or a cancellation.
    Undo,
    Confirm,
}
