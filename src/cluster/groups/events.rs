//! The messages and timers of this station: plain data, which the core keeps until it is due.

use crate::core::id::StepId;
use protocol::replication;

/// What replicas send to each other.
#[derive(Debug)]
pub(crate) struct Message(pub(super) replication::Message);

/// What a timer is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Timer {
    /// The start of the run.
    Start,
    /// A timer of its protocol.
    Protocol(replication::Timer),
    /// The current write to stable storage has ended.
    Disk,
    /// The message on the link has left.
    Outbox,
    /// The replica has caught up on an entry.
    CaughtUp,
    /// A request has waited for a leader for the maximum time.
    BufferTimeout(StepId),
}
