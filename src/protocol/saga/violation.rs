//! The rules of a saga and of its logs, as the ways to break them.

use super::message::StepId;
use crate::transaction::Txn;

/// A broken rule, as the [`Checker`](super::Checker) reports it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Violation {
    /// The saga committed although this step was not done, or was undone.
    #[error("{0} is not done, and the saga committed")]
    CommitWithoutStep(StepId),
    /// The saga ended with an abort although this step is done.
    #[error("{0} is left done, and the saga has aborted")]
    LeftDone(StepId),
    /// The step was done although it had been undone or refused.
    #[error("{0} was done after it was undone")]
    DoneAfterUndo(StepId),
    /// The step was done twice.
    #[error("{0} was done twice")]
    DoneTwice(StepId),
    /// The step was undone twice.
    #[error("{0} was undone twice")]
    UndoneTwice(StepId),
    /// The step was undone, or was requested to be, although the saga has committed.
    #[error("{0} was undone after the commit")]
    UndoneAfterCommit(StepId),
    /// The step was undone while a later one was done: the required order is `Ck … C1`.
    #[error("{undone} was undone before step {}", .later.step)]
    UndoneOutOfOrder {
        /// The step that was undone.
        undone: StepId,
        /// The later step that was not.
        later: StepId,
    },
    /// The step was requested before the previous one was done.
    #[error("{0} was begun before the one before it")]
    DoneOutOfOrder(StepId),
    /// The decision on the saga was reversed.
    #[error("{0} was decided twice, differently")]
    Reversal(Txn),
    /// A step was requested before the first record of the saga was stable.
    #[error("{0} was begun before the saga's record was stable")]
    BegunBeforeLog(StepId),
    /// The commit was reported before its record was stable.
    #[error("{0} committed before the commit record was stable")]
    CommitBeforeLog(Txn),
    /// A participant answered before the record of its answer was stable.
    #[error("{0} was answered before its record was stable")]
    AnswerBeforeLog(StepId),
}
