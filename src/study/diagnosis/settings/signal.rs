//! The signals by which a diagnosis suspects a limit.

use crate::record::mechanism::Mechanism as M;

/// How a limit or a timer shows: it was reached, or it has not acted while requests suffered.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Signal {
    // At a call or a pool.
    TimedOut,
    Waiting,
    Admitted,
    Rejected,
    Held,
    GaveUp,
    RetriedEarly,
    BudgetSpent,
    BreakerClosed,
    SlowCalls,
    FanOut,
    Switched,
    Exclusive,
    Connecting,
    // The capacity of a service.
    FewInstances,
    FullNodes,
    ScaledOut,
    Scaling,
    ScaledDown,
    Batched,
    Closed,
    Overflowed,
    Overdue,
    LongQueue,
    Missed,
    // Its instances.
    Unnoticed,
    Preserved,
    NotEjected,
    Ejected,
    Dropped,
    Absent,
    Replaced,
    StoppedEarly,
    Killed,
    Deposed,
    Unbuffered,
    Released,
    NoAlarm,
    // Its transactions.
    Aborted,
    Lapsed,
    Locked,
    Undecided,
    NotUndone,
    // At a queue.
    AckOverdue,
    Unacknowledged,
    Duplicated,
    DeadLettered,
    Expired,
    Poisoned,
    NotPublished,
    /// A mechanism that is a limit itself.
    #[serde(untagged)]
    Of(M),
}
