//! Messages between the orchestrator and the participants of a saga. The host chooses an encoding; a simulation
//! passes the values.

use crate::transaction::Txn;
use core::fmt;

/// A step of a saga. A site can have several steps of the same saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct StepId {
    /// The saga.
    pub txn: Txn,
    /// Its number in the order of the steps, from 0.
    pub step: u32,
}

/// A message of the protocol.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Message {
    /// Orchestrator to participant: do the step, unless it was done or undone before.
    Do(StepId),
    /// Participant to orchestrator: the step is done, or will never be done.
    Answer {
        /// The step.
        step: StepId,
        /// Whether it is done.
        done: bool,
    },
    /// Orchestrator to participant: compensate the step, or never do it if it was not done.
    Undo(StepId),
    /// Participant to orchestrator: the step has no effect, and never will.
    Undone(StepId),
}

impl Message {
    /// The step that the message is about.
    pub fn step(&self) -> StepId {
        match *self {
            Self::Do(step) | Self::Answer { step, .. } | Self::Undo(step) | Self::Undone(step) => {
                step
            }
        }
    }

    /// The saga that the message is about.
    pub fn txn(&self) -> Txn {
        self.step().txn
    }
}

impl fmt::Display for StepId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "step {} of {}", self.step, self.txn)
    }
}
