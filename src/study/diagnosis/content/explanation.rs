//! The content of an explanation: bursts of failures, their roots, and the path from a root to the user.

use super::cure::{Cure, CureSearch};
use record::{Cause, Keyword};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Why the requests of a run failed. Counts are sums over replications, times are simulated seconds.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Explanation {
    /// The model's name.
    pub model: String,
    /// The number of replications.
    pub replications: u32,
    /// Times have this resolution, except for those of first failures.
    pub window_s: f64,
    /// The end of the warm-up. Bursts and the background include it.
    #[serde(default)]
    pub warmup_s: f64,
    /// In the order in which they began.
    pub bursts: Vec<Burst>,
    /// Failures outside of bursts.
    pub background: Background,
    /// Requests whose answers were degraded; absent if there were none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub degraded: Option<DegradedAnswers>,
    /// What is wrong whether or not requests failed; absent if nothing is.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub findings: Vec<Finding>,
    /// Up to three changes that were tried and help, the best first.
    #[serde(default)]
    pub cures: Vec<Cure>,
    /// How they were sought; absent if they were not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub search: Option<CureSearch>,
}

/// A problem that the figures of a whole service or queue hide.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Finding {
    /// The kind of problem.
    pub kind: FindingKind,
    /// The service, the queue or the node; for a doubt, the model.
    pub at: String,
    /// A description.
    pub words: String,
    /// The cures of the model, if they were sought.
    pub advice: Vec<Advice>,
}

impl Finding {
    /// Without advice.
    pub fn new(kind: FindingKind, at: &str, words: String) -> Self {
        let (at, advice) = (at.to_owned(), Vec::new());
        Self {
            kind,
            at,
            words,
            advice,
        }
    }
}

/// The kind of a finding.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum FindingKind {
    /// One instance of a service is overloaded, and others are not.
    HotInstance,
    /// Instances of a service are still starting at the end of the run.
    Startup,
    /// One partition of a queue gets more messages than it can deliver.
    HotPartition,
    /// A queue falls behind for another reason.
    Backlog,
    /// The undo or the confirmation of transactions never succeeds.
    Stuck,
    /// One of the `doubts` of the model.
    Doubt,
    /// A node has run out of cores.
    FullNode,
    /// Instances of a service have waited for room on a node.
    NoRoom,
    /// A liveness probe has restarted instances of a service.
    Restarts,
    /// A registry keeps instances that are down.
    Unnoticed,
    /// A workload misses an objective for its latency.
    Late,
}

/// A [`Cure`] in short.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Advice {
    /// A path that it sets: `services.payment.instances`.
    pub key: String,
    /// Its sentence.
    pub words: String,
}

/// Requests that succeeded with an answer in which something was missing or replaced.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct DegradedAnswers {
    /// All requests that were issued after the warm-up.
    pub requests: u64,
    /// The requests with a degraded answer.
    pub degraded: u64,
    /// Why they were degraded, the most frequent root first. The `failed` of all roots add up to `degraded`.
    pub roots: Vec<Root>,
}

/// A time in which clearly more requests failed than usual.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Burst {
    /// The start of its first window.
    pub from_s: f64,
    /// The end of its last window.
    pub to_s: f64,
    /// Requests that ended in it.
    pub requests: u64,
    /// The failed ones among them.
    pub failed: u64,
    /// By workload, those with failures.
    pub workloads: BTreeMap<String, BurstWorkload>,
    /// The roots, the one with most failures first; their failures add up to `failed`.
    pub roots: Vec<Root>,
    /// When the first request failed because of the first root.
    pub first_failure_s: f64,
    /// From the start of the first root until then; absent if the root has no start, is no cause, or the burst began with other failures.
    pub root_to_user_s: Option<f64>,
    /// The path of most failures from the first root to the user.
    #[serde(rename = "ladder")]
    pub path: Vec<PathStep>,
    /// All paths, the most frequent first; their failures add up to `failed`.
    pub chains: Vec<ChainCount>,
    /// Services and workloads with more than 5 % failures in some window, in the order in which that began.
    #[serde(rename = "blast")]
    pub impact: Vec<Impact>,
    /// The window in which most requests failed.
    pub peak: Peak,
    /// How it ended.
    pub end: End,
}

/// A workload in a burst.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct BurstWorkload {
    /// Requests that ended in it.
    pub requests: u64,
    /// The failed ones among them.
    pub failed: u64,
    /// By kind of failure.
    pub kinds: BTreeMap<Keyword, u64>,
}

/// What failed requests ran into. It need not be their cause: see [`Explanation::causes`].
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Root {
    /// The kind of root.
    pub kind: RootKind,
    /// For people: `payment slow x8`, `overload at payment`.
    pub label: String,
    /// When it began; absent if it was there all the time.
    pub from_s: Option<f64>,
    /// When it ended; the end of the run if it did not.
    pub to_s: Option<f64>,
    /// The number of requests that failed because of it.
    pub failed: u64,
    /// The same number. Older versions counted the overload after an event under that event, too, but not here.
    pub direct: u64,
    /// Further information, such as `200/s arrive, 150/s are served`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The path of a fault, a deployment or a push in the model: `faults.0`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// For the first root: the cures of the model, if they were sought.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub advice: Vec<Advice>,
}

/// The kind of a root.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum RootKind {
    /// A fault of the model other than a surge or a configuration.
    Fault,
    /// A deployed version.
    Deployment,
    /// A configuration that was pushed.
    Config,
    /// A surge or a burst of a workload.
    Surge,
    /// More load than a service can serve, without a surge.
    Capacity,
    /// More load than one instance can serve, while others have room.
    HotInstance,
    /// Instances whose start-up steps keep failing.
    Startup,
    /// Workers or connections that are all held by requests which wait for another one of them.
    Deadlock,
    /// A limit below the demand.
    Limit,
    /// A cache that lacks the requested entries.
    ColdCache,
    /// Instances whose code is cold, as they have just started.
    ColdCode,
    /// A group without a leader.
    Leaderless,
    /// Work that takes longer than its callers wait, at a service that is not overloaded.
    SlowWork,
    /// A handler that fails by itself.
    Handler,
    /// Messages that are lost or late without a fault.
    Network,
    /// Writes and transactions that conflict, or requests that slow each other down.
    Contention,
    /// A queue of messages that is full.
    QueueFull,
    /// Instances that are down without a fault, such as those that start.
    Down,
    /// It is not known.
    Unknown,
}

/// One step on the path from a root to the user.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct PathStep {
    /// A description.
    pub words: String,
    /// Further information, such as `97 % of the workers' time waiting for payment.charge`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The place: the name of a service or a workload, or `caller->service.endpoint`.
    pub at: String,
    /// The number of failed requests on whose path it lies.
    pub failed: u64,
}

/// The number of requests that failed in the same way.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ChainCount {
    /// A description, from the user down: `timed out ← waiting for order.create ← …`.
    pub words: String,
    /// The workload.
    pub workload: String,
    /// The kind of failure.
    pub outcome: Keyword,
    /// From the user down; empty for all chains that are too rare to be listed.
    pub links: Vec<Cause>,
    /// The number of requests.
    pub failed: u64,
    /// Index into the roots.
    pub root: usize,
}

/// A service or a workload that was affected by a burst.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Impact {
    /// A service or a workload.
    pub name: String,
    /// Whether it is a workload.
    pub workload: bool,
    /// The start of the first window in which more than 5 % of its requests failed.
    pub from_s: f64,
    /// The highest share of failures in a window, or in as many as have 20 requests.
    pub worst: f64,
}

/// The worst window.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Peak {
    /// Its beginning.
    pub at_s: f64,
    /// The share of requests that failed.
    pub failed: f64,
    /// The share of attempts that were retries; absent without attempts.
    pub retries: Option<f64>,
    /// An estimate of the share of the busiest service's work in the whole burst that was for callers that had given up. It is
    /// too low if a crash ends much of that work. Absent if no worker was busy.
    pub wasted: Option<f64>,
    /// If most requests were never answered, the share of retries is measured until this time, the end of the run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until_s: Option<f64>,
}

/// How a burst ended.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct End {
    /// Whether it ended before the run, and requests were answered afterwards. After the last burst, its workloads must
    /// also have `recovered`.
    pub recovered: bool,
    /// Whether it ended only because no more requests came; then it is not known whether the system recovered.
    #[serde(default)]
    pub idle: bool,
    /// What had not recovered at the end of the run, although requests were answered again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remains: Option<String>,
    /// From the end of its causes, or without reruns of its first root, until the end of the burst; negative if the
    /// burst ended first. Absent if they have no end.
    pub after_root_s: Option<f64>,
}

/// Failures outside of bursts.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Background {
    /// Requests that ended outside of bursts.
    pub requests: u64,
    /// The failed ones among them.
    pub failed: u64,
    /// The roots, the most frequent first; their failures add up to `failed`.
    pub roots: Vec<Root>,
}
