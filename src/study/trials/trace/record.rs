//! Traces of single requests: trees of spans, in whole nanoseconds of simulated time.

use record::keywords;
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;

/// Single requests of one replication.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Traces {
    /// The model's name.
    pub model: String,
    /// The seed.
    pub seed: u64,
    /// The number of the replication, from 0.
    pub replication: u32,
    /// The hash of the event trajectory, 16 hexadecimal digits: the same as for this replication in a run.
    pub fingerprint: String,
    /// Simulated seconds, including the warm-up.
    pub simulated_s: f64,
    /// The warm-up in simulated seconds, in which no request was chosen.
    pub warmup_s: f64,
    /// Why the replication was stopped early; absent if it was not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// By name: the requests from which the traces were chosen.
    pub workloads: BTreeMap<String, Ended>,
    /// The slowest first, then the failed ones in the order of time.
    pub traces: Vec<Trace>,
}

/// Requests of a workload that began after warm-up and ended.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, JsonSchema)]
pub struct Ended {
    /// Successful requests, including degraded answers.
    pub succeeded: u64,
    /// By kind of failure.
    pub failed: BTreeMap<String, u64>,
}

/// One request, and everything that was done for it.
#[derive(Clone, PartialEq, Debug, Serialize, JsonSchema)]
pub struct Trace {
    /// 32 hexadecimal digits, derived from the key of the request, so that they stay the same with another
    /// policy.
    pub id: String,
    /// The workload.
    pub workload: String,
    /// Its number among the requests of its workload, from 1.
    pub number: u64,
    /// Why it was chosen.
    pub chosen: Chosen,
    /// The outcome for its user.
    pub outcome: String,
    /// When it began.
    pub start_ns: u64,
    /// The time that its user waited.
    pub latency_ns: u64,
    /// How that time was spent, the largest part first: what delayed the answer at each moment. The sum is the
    /// latency.
    pub spent: Vec<Spent>,
    /// The first is the request; parents come before their children.
    pub spans: Vec<Span>,
    /// The number of spans that did not fit (a trace has at most 10,000); absent if there are none.
    #[serde(skip_serializing_if = "is_zero")]
    pub dropped: u64,
}

/// Why a request was chosen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Chosen {
    /// It is one of the slowest successful ones.
    Slowest,
    /// It is one of those that failed.
    Failed,
}

/// The time that a request has spent on one thing in one place.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
pub struct Spent {
    /// The kind of thing.
    pub on: SpanKind,
    /// The place: a service, a workload, or what it waited for, such as the layer of a policy or a message
    /// queue.
    pub place: String,
    /// The total time.
    pub ns: u64,
}

/// A part of a request, with its start and end.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
pub struct Span {
    /// 16 hexadecimal digits, unique in its trace.
    pub id: String,
    /// Index of the span that contains it; absent for the request itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub parent: Option<u32>,
    /// The kind of span.
    pub kind: SpanKind,
    /// `service.endpoint` if there is one, the layer of a policy, the name of a queue, or the kind.
    pub name: String,
    /// The service or workload that does it.
    pub service: String,
    /// The instance, from 1; absent for a workload.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub instance: Option<u32>,
    /// Simulated time.
    pub start_ns: u64,
    /// Simulated time; the end of the run if it had not ended.
    pub end_ns: u64,
    /// The outcome, or `cancelled` for an attempt that was no longer needed, or `stopped` for work without a
    /// caller, or that was lost with its instance. Absent for spans without an outcome.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<String>,
    /// Whether it had not ended at the end of the run.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unfinished: bool,
    /// Whether it continued after its parent had ended, or began afterwards: work for a caller that had given
    /// up, a branch without a caller, the consumer of a message.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub outlives_parent: bool,
    /// For an attempt: the number of earlier attempts of its call.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attempt: Option<u32>,
    /// Whether it is an attempt that started while another one was in flight.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub hedge: bool,
    /// For an attempt: the instance that it was sent to, as `service-instance`; absent if no instance was
    /// known. For a consumer: the dead-letter queue that its message was moved to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// For a request at an instance: why that refused it. For a call: the last layer of the policy that refused
    /// it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refused_by: Option<String>,
    /// For a publisher and a consumer: the number of the message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<u64>,
    /// For a consumer: the delivery attempt, counted from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delivery: Option<u32>,
    /// For a consumer: the index of the span that published its message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub link: Option<u32>,
    /// Events in it that took no time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub events: Vec<Event>,
    /// For an attempt: whether the network has dropped its request or its response. One of its events says so, too.
    #[serde(skip)]
    pub is_lost_in_network: bool,
}

/// An event of a span.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, JsonSchema)]
pub struct Event {
    /// Simulated time.
    pub at_ns: u64,
    /// A short description.
    pub what: String,
}

keywords! {
    /// The kind of a span.
    SpanKind {
        /// A call as its caller sees it, if it has more than one attempt.
        Call = "call",
        /// A request that was sent, until its answer arrives or its caller stops waiting.
        Attempt = "attempt",
        /// A request at an instance.
        Serve = "serve",
        /// The handler of a message.
        Consume = "consume",
        /// Work for a transaction.
        Participate = "participate",
        /// A branch of a handler, or the rounds of a `repeat`.
        Branch = "branch",
        /// A message, in either direction.
        Network = "network",
        /// Waits for a worker in an instance's queue.
        Queue = "queue",
        /// Work.
        Work = "work",
        /// A `wait` step.
        Wait = "wait",
        /// Waits for the worker of its request, which another branch uses.
        Sibling = "sibling",
        /// Waits for a connection of a pool.
        Connection = "connection",
        /// Waits for what another request looks up.
        Lookup = "lookup",
        /// Waits in a layer of a policy: the back-off of a retry, a limiter, a bulkhead.
        Rest = "rest",
        /// Waits until a broker has a message.
        Publish = "publish",
        /// Waits for the outcome of a transaction.
        Transaction = "transaction",
        /// Waits until a group has committed a log entry.
        Replicate = "replicate",
        /// Waits until a group has a leader.
        Leader = "leader",
        /// Waits until a service that scales to zero has an instance.
        Start = "start",
    }
}

impl Span {
    /// For each span of a trace, the indices of the spans in it.
    pub fn children(spans: &[Self]) -> Vec<Vec<usize>> {
        let mut children = vec![Vec::new(); spans.len()];
        for (index, span) in spans.iter().enumerate() {
            if let Some(parent) = span.parent {
                children[parent as usize].push(index);
            }
        }
        children
    }

    /// Nanoseconds from its start to its end.
    pub fn length_ns(&self) -> u64 {
        self.end_ns - self.start_ns
    }

    /// Whether its outcome is a failure.
    pub fn failed(&self) -> bool {
        let not_failures = ["success", "degraded", "cancelled", "stopped"];
        self.outcome
            .as_deref()
            .is_some_and(|outcome| !not_failures.contains(&outcome))
    }
}

#[allow(clippy::trivially_copy_pass_by_ref)] // serde hands out references
fn is_zero(n: &u64) -> bool {
    *n == 0
}
