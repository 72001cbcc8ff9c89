//! Facts about single requests, from which an observer can follow a request on its whole path.
//!
//! The numbers of calls and tasks are used again after their end. These facts give a number a new owner:
//! [`SpanFact::CallBegins`], [`SpanFact::Sent`], [`SpanFact::Branches`], and [`SpanFact::Arrives`] with a cause.
//! Facts about a number after its owner has ended have no meaning.

use crate::core::id::{CallId, TaskId};
use policy::Outcome;

/// An instance of a service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct InstanceRef {
    /// The number of the service in the model.
    pub service: u32,
    /// Its number among the instances of the service, from 0.
    pub instance: u32,
}

/// A fact about a single request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpanFact {
    /// A call begins. The requests of a workload are the calls without a caller at its edge, in order.
    CallBegins {
        /// Its number from now on.
        call: CallId,
        /// The task that makes it; `None` for a workload's request.
        by: Option<TaskId>,
        /// The edge of the call.
        edge: u32,
        /// The key from which everything is drawn that belongs to the call; no other call has it.
        key: u64,
    },
    /// A layer of its policy makes a call wait: a back-off, a place in a bulkhead, a limiter.
    CallWaits {
        /// The call.
        call: CallId,
        /// The layer's name in the model language.
        layer: &'static str,
    },
    /// A layer of its policy has refused a call, or a further attempt of it.
    CallRefused {
        /// The call.
        call: CallId,
        /// The layer's name in the model language.
        layer: &'static str,
    },
    /// A call ends.
    CallEnds {
        /// The call.
        call: CallId,
        /// Its outcome.
        outcome: Outcome,
    },
    /// The caller of a call is lost with its instance.
    CallLost {
        /// The call.
        call: CallId,
    },
    /// An attempt of a call is sent.
    Sent {
        /// Its number from now on.
        task: TaskId,
        /// The call. If that has ended with a timeout that does not cancel, the number is `u32::MAX`, and nothing waits for
        /// the attempt.
        call: CallId,
        /// The number of the attempt, from 0.
        attempt: u8,
        /// The instance; `None` if the caller knows of none.
        to: Option<InstanceRef>,
    },
    /// The request or the answer of an attempt is lost.
    MessageLost {
        /// The attempt.
        task: TaskId,
    },
    /// The caller gets the answer of an attempt.
    AnswerReceived {
        /// The attempt.
        task: TaskId,
        /// The outcome in the answer.
        outcome: Outcome,
    },
    /// The caller no longer waits for an attempt, which may continue.
    GivenUp {
        /// The attempt.
        task: TaskId,
        /// Whether its time was up; otherwise another attempt has won, or the caller is gone.
        too_slow: bool,
    },
    /// An instance accepts a request, or a protocol runs a handler there.
    Arrives {
        /// The task.
        task: TaskId,
        /// The instance.
        at: InstanceRef,
        /// Its cause, if no caller waits for it: then the number has a new owner.
        cause: Option<JobTrigger>,
    },
    /// A task begins below another one: a branch, or the first round of a `repeat`.
    Branches {
        /// Its number from now on.
        task: TaskId,
        /// The task above it.
        by: TaskId,
        /// What it runs.
        what: BranchKind,
    },
    /// A task begins something that takes time, and ends what it did before.
    Activity {
        /// The task.
        task: TaskId,
        /// What it is doing now.
        what: Activity,
    },
    /// An event that takes no time.
    Note {
        /// The task.
        task: TaskId,
        /// The event.
        what: Note,
    },
    /// A handler or a branch has ended.
    Served {
        /// The task.
        task: TaskId,
        /// Its outcome.
        outcome: Outcome,
    },
    /// An instance refuses a request.
    Refused {
        /// The task.
        task: TaskId,
        /// The reason.
        why: Refusal,
    },
    /// A task is stopped: its caller has given up, or its instance has crashed.
    Stopped {
        /// The task.
        task: TaskId,
    },
    /// A message has become a dead letter, which is a new message in another queue.
    DeadLetter {
        /// The original message.
        message: u64,
        /// The dead letter.
        letter: u64,
    },
}

/// What a task below another one runs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BranchKind {
    /// A branch of a `parallel`, counted from 0.
    Branch(u32),
    /// The rounds of a `repeat`.
    Repeat,
    /// The steps for which a connection is held.
    Hold,
    /// The steps of a miss for which others may wait.
    Miss,
}

/// What a task is doing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Activity {
    /// Waits in the instance's queue for a worker.
    Queued,
    /// Computes.
    Computing,
    /// A `wait` step.
    Sleeping,
    /// Waits for the worker of its own request, which another branch uses.
    WaitingForSibling,
    /// It waits for a connection of a pool.
    AwaitingConnection,
    /// It waits for what another request looks up.
    AwaitingLookup,
    /// Sends a message to a broker, and waits for the confirmation.
    Publishing {
        /// The number of the queue in the model.
        queue: u32,
        /// The number of the message, unique within a run.
        message: u64,
    },
    /// Waits for the end of a transaction.
    Transaction {
        /// The number of the step, see [`crate::World::transactions`].
        step: u32,
    },
    /// Waits until its group has committed a log entry.
    Replicating,
    /// Waits until its group has a leader.
    AwaitingLeader,
    /// An attempt waits for an instance of a service that scales to zero.
    AwaitingInstance,
    /// Nothing that takes time.
    Nothing,
}

/// An event of a task that takes no time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Note {
    /// A cache lookup was a hit.
    CacheHit,
    /// A cache lookup was a miss.
    CacheMiss,
    /// A degraded instance has skipped an optional call.
    SkippedCall,
    /// The transaction that the task waits for has this number.
    Transaction(u64),
}

/// Why an instance refuses a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Refusal {
    /// By its admission control.
    Admission,
    /// Its queue was full.
    QueueFull,
    /// It had waited too long in the queue.
    Dropped,
}

/// Why a protocol runs a handler.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JobTrigger {
    /// A message has reached a consumer.
    Message {
        /// The number of the queue in the model.
        queue: u32,
        /// The message.
        message: u64,
        /// Delivery attempt, counted from 1.
        delivery: u32,
        /// The number of the endpoint.
        endpoint: Option<u32>,
    },
    /// A participant works for a transaction on its own, or, without an endpoint, a coordinator calls a participant.
    Transaction {
        /// The transaction.
        transaction: u64,
        /// Whether it undoes previous work.
        undoes: bool,
        /// The number of the endpoint.
        endpoint: Option<u32>,
    },
    /// A rollback probes what it has restored.
    Probe,
    /// An instance runs its start-up steps.
    Startup,
    /// An entry of a cache is refreshed, a pool opens a connection, or a `periodic` job runs.
    Refresh,
}

impl JobTrigger {
    /// The same, with the endpoint, if that is known.
    pub(crate) fn at_endpoint(mut self, number: Option<u32>) -> Self {
        match &mut self {
            Self::Message { endpoint, .. } | Self::Transaction { endpoint, .. } => {
                *endpoint = number;
            }
            Self::Probe | Self::Startup | Self::Refresh => {}
        }
        self
    }
}
