//! Why requests failed: chains of causes and how often each of them ended a request.

use super::{FaultSpan, Settings};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Why the requests of workloads failed, over all replications. Every failed request is counted once.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Causes {
    /// All chains, the most frequent first. The last one may stand for all that are too rare to be listed, and
    /// then has no links.
    pub chains: Vec<Vec<Cause>>,
    /// By window, then workload, kind of failure and chain.
    pub counts: Vec<CauseCount>,
    /// The causes of requests with a degraded response that were issued after the warm-up.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub degraded: Vec<CauseCount>,
    /// By workload: the number of requests that ended in each window, over all replications, and of those issued in
    /// it that never got a response.
    pub ended: BTreeMap<String, Vec<u64>>,
    /// Faults, deployments and config changes of the first replication with their times, by the labels in the chains.
    pub events: Vec<FaultSpan>,
    /// By the label of a surge: the workload that it affects.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub surges: BTreeMap<String, String>,
    /// By service: the number of its workers, over all instances in the model.
    pub workers: BTreeMap<String, f64>,
    /// What explanations need to know of the model; absent in folders of older versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub settings: Option<Settings>,
}

impl Causes {
    /// The number of windows that the run reached.
    pub fn windows(&self) -> usize {
        self.ended.values().map(Vec::len).max().unwrap_or(0)
    }

    /// The number of requests that ended in some windows.
    pub fn ended_in(&self, is_counted: impl Fn(usize) -> bool) -> u64 {
        self.ended_by_workload(is_counted).values().sum()
    }

    /// The same by workload.
    pub(crate) fn ended_by_workload(
        &self,
        is_counted: impl Fn(usize) -> bool,
    ) -> BTreeMap<&str, u64> {
        let sum = |ended: &[u64]| {
            (0..ended.len())
                .filter(|window| is_counted(*window))
                .map(|window| ended[window])
                .sum()
        };
        self.ended
            .iter()
            .map(|(workload, ended)| (&**workload, sum(ended)))
            .collect()
    }

    /// The last event with this label that began until then, or else the first.
    pub fn span_before(&self, label: &str, time_s: f64) -> Option<&FaultSpan> {
        let mut named = self.events.iter().filter(|span| span.label == label);
        let before = named.clone().filter(|span| span.from_s <= time_s);
        before
            .max_by(|a, b| a.from_s.total_cmp(&b.from_s))
            .or_else(|| named.next())
    }

    /// The path of an event in the model.
    pub fn key_of(&self, event: &FaultSpan) -> Option<&String> {
        self.settings
            .as_ref()?
            .key_of(&event.label, Some(event.from_s))
    }
}

/// The number of requests that failed in the same way.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CauseCount {
    /// The window in which they ended, from 0 (the length of a window is in the series).
    pub window: u32,
    /// The workload.
    pub workload: String,
    /// `timeout`, `rejected`, …, `unanswered`.
    pub outcome: String,
    /// Index into the chains.
    pub chain: u32,
    /// The number of requests.
    pub count: u64,
    /// When the first of them failed, in simulated seconds.
    pub first_s: f64,
}

/// One link of a chain. The first one is what the failed request met itself; each is explained by the next.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Cause {
    /// The kind of link.
    pub what: CauseKind,
    /// The place: `caller->service.endpoint` for a call, the name of a message queue, otherwise that of a
    /// service.
    pub at: String,
    /// The outcome of a call (`timeout`), the layer of a policy (`circuit_breaker`), another mechanism (`in_doubt`),
    /// `connect` for the opening of a connection, or the endpoint whose request holds a worker, a connection or a lock (`app.report`).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub how: Option<String>,
    /// The event that caused it, as labelled in charts: `payment slow x8`. A chain that ends without one has no
    /// other cause than the load, or chance.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_to: Option<DueTo>,
}

impl Cause {
    /// A link that has nothing but its kind and its place.
    pub fn new(what: CauseKind, at: &str) -> Self {
        Self {
            what,
            at: at.to_owned(),
            how: None,
            due_to: None,
        }
    }
}

/// An event that affects the system.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, JsonSchema)]
pub struct DueTo {
    /// The kind of event.
    pub kind: DueKind,
    /// The label in charts.
    pub label: String,
}

/// The kind of an event.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum DueKind {
    /// A fault of the model.
    Fault,
    /// A deployed version.
    Deployment,
    /// A config change.
    Config,
    /// A CPU quota that was used up.
    Quota,
    /// The code of an instance that had just started.
    ColdCode,
    /// A liveness probe that restarted an instance.
    Liveness,
    /// A memory limit for which an instance was killed or slowed down.
    Memory,
    /// A node whose cores were all taken.
    Neighbour,
    /// Nodes without room for an instance.
    NoRoom,
    /// An instance that was crashed by a handler, or recycled.
    Exit,
    /// Memory or connections that were not returned.
    Leak,
    /// A service that refused or closed a connection.
    Connections,
    /// A step that pauses its instance, or depends on a variable.
    Step,
}

/// The kind of a link.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum CauseKind {
    /// A call of a handler had ended like this, which made the handler fail.
    Failed,
    /// A handler waited for its call.
    Waiting,
    /// A call waited for its next attempt; the next link is why the previous one had failed.
    BackingOff,
    /// A layer of the caller's policy refused the call; the next link is the failure before, or what a call was
    /// waiting for that the layer had admitted.
    Refused,
    /// A layer of the caller's policy kept the call waiting.
    Held,
    /// The caller ran another version or configuration.
    Changed,
    /// A request waited for a worker; the next link is what a worker was doing.
    Queued,
    /// A queue was full; the next link is what a worker was doing.
    Full,
    /// A queue dropped a request that had waited too long; the next link is what a worker was doing.
    Overdue,
    /// A request waited for a connection of a pool; the next link: what one did that held one.
    Connection,
    /// A request had waited too long for a connection; the next link: as above.
    NoConnection,
    /// The admission control of a service refused a request; the next link is what a worker was doing.
    Admission,
    /// What follows was done for a caller that had given up.
    InVain,
    /// What follows was done because of a cache miss.
    Missed,
    /// Work was in progress.
    Computing,
    /// A `wait` step.
    Sleeping,
    /// A request waited for its turn at a rate limit in the admission of a service.
    Paced,
    /// A handler failed by itself.
    Failing,
    /// A conditional write conflicted with another one.
    Conflict,
    /// The instance was down.
    Down,
    /// The instance was paused.
    Paused,
    /// The caller knew of no instance. Stored results call it `nobody`.
    #[serde(rename = "nobody")]
    NoInstance,
    /// The caller had ejected all instances that it could have used; the next link is the failure before.
    Ejected,
    /// A message was lost.
    Lost,
    /// A message was in transit.
    Travelling,
    /// There was no leader.
    Leaderless,
    /// A write reached an instance that is not the primary.
    ReadOnly,
    /// An instance had run out of memory; the next link is what the oldest of its requests was waiting for.
    OutOfMemory,
    /// A request waited for an instance of a service that scales to zero.
    AwaitingInstance,
    /// An entry was being replicated.
    Replicating,
    /// A transaction was in progress.
    Transaction,
    /// A transaction was aborted.
    Aborted,
    /// A participant of a transaction found a key locked by another transaction.
    Locked,
    /// A message was being published.
    Publishing,
    /// A queue refused a message.
    QueueFull,
    /// No cause is known.
    Unknown,
}
