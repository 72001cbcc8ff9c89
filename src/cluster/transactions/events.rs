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

#[derive(Clone, Debug)]
pub(super) enum Body {
    /// To a coordinator at another instance: begin.
    Begin,
    /// From that coordinator: the outcome.
    Outcome(Decision),
    /// Between its state machines, with the stamp of its checker unless it stays within a site.
    TwoPhase(two_phase_commit::Message, Option<two_phase_commit::Stamp>),
    /// Between those of a saga.
    Saga(protocol::saga::Message),
    /// Between those of TCC, to or from the participant with this number.
    Tcc(u32, protocol::tcc::Message),
    /// The connection to a peer was refused, or has broken.
    Reset,
    /// XA: the connection to the coordinator has broken.
    Closed,
    /// XA: the coordinator no longer waits for the work of the participant with this number.
    Cancel(u32),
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
    /// One of a coordinator of TCC.
    Tcc(tcc::Wait),
    /// One of the participant of TCC with this number.
    Reservation(u32, tcc::Wait),
    /// A transaction that is over checks whether work is still on its way.
    LateWork,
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
    /// So are those of the calls for work.
    RetransmitCalls,
    /// XA: the coordinator has waited too long for the work of a participant.
    StatementTimeout,
    /// XA: the recovery job looks at a prepared transaction.
    Recovery,
}

impl TimerKind {
    /// Whether it ends the coordinator's wait for the work of participants.
    pub(super) fn limits_work(self) -> bool {
        matches!(
            self,
            Self::StatementTimeout
                | Self::TwoPhase(two_phase_commit::Wait::Votes)
                | Self::Saga(saga::Wait::Step)
                | Self::Tcc(tcc::Wait::Tries)
        )
    }
}

/// A handler of a participant: one that is called, or a job that its site runs on its own.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Job {
    pub(super) txn: Txn,
    /// The number of the participant in the transaction.
    pub(super) part: u32,
    pub(super) kind: JobKind,
    /// For a job: that of its step when it began.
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
