//! A run over time, and its latency distributions, for charts.

use super::Keyword;
use serde::{Deserialize, Deserializer, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Values over time, in windows of equal length, and latency distributions.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Series {
    /// Length of a window in seconds.
    pub window_s: f64,
    /// End of the warm-up in seconds.
    pub warmup_s: f64,
    /// By workload.
    pub workloads: BTreeMap<String, WorkloadSeries>,
    /// By service.
    pub services: BTreeMap<String, ServiceSeries>,
    /// By node that has `cores`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub nodes: BTreeMap<String, NodeSeries>,
    /// By message queue.
    pub queues: BTreeMap<String, QueueSeries>,
    /// Open breakers by edge (`caller->service.endpoint`), mean number over each window; only
    /// edges that have a breaker.
    pub breakers: BTreeMap<String, Vec<f64>>,
    /// Concurrency limits: those of policies by edge, those of `admission` by service.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub limits: BTreeMap<String, LimitSeries>,
    /// All edges of the call graph, including the requests of workloads, by `caller->service.endpoint`.
    pub edges: BTreeMap<String, EdgeSeries>,
    /// By edge with retries or hedges: the most attempts that its policies allow a call.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub max_attempts: BTreeMap<String, u32>,
    /// By workload, and by `queues.NAME`: each `service.endpoint` and `service.pools.NAME` that its requests can reach.
    /// Empty if a model has only one of these, and in folders of older versions.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub reached: BTreeMap<String, BTreeSet<String>>,
    /// The faults of the first replication, for the charts.
    pub faults: Vec<FaultSpan>,
    /// The times without a leader of replicated services in the first replication, for charts.
    pub leaderless: Vec<FaultSpan>,
    /// By service that is deployed, scaled, stopped or rescheduled. `details.json` has this and the following in other places.
    #[serde(skip)]
    pub instances: BTreeMap<String, InstanceSeries>,
    /// By workload.
    #[serde(skip)]
    pub slow: BTreeMap<String, SlowSeries>,
    /// By service whose workers also hold requests while they do not work: the share of them in use.
    #[serde(skip)]
    pub workers: BTreeMap<String, Vec<f64>>,
    /// By `service.pool`: the share of its connections in use.
    #[serde(skip)]
    pub pools: BTreeMap<String, Vec<f64>>,
}

/// The kind of failure of requests that had waited for too long at the end of a run.
pub const UNANSWERED: &str = "unanswered";

/// A workload over time, with one value per window. A request belongs to the window in which it ended. Counts
/// are means over replications, and quantiles are those of all replications together (NaN if nothing
/// succeeded).
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct WorkloadSeries {
    /// Requests issued per second.
    pub issued: Vec<f64>,
    /// Successes per second.
    pub goodput: Vec<f64>,
    /// Degraded successes per second.
    pub degraded: Vec<f64>,
    /// Failures per second, by kind; kinds that never occur are absent. [`UNANSWERED`] requests count when they
    /// were issued.
    pub failed: BTreeMap<Keyword, Vec<f64>>,
    /// Milliseconds.
    #[serde(deserialize_with = "with_gaps")]
    pub p50_ms: Vec<f64>,
    /// Milliseconds.
    #[serde(deserialize_with = "with_gaps")]
    pub p90_ms: Vec<f64>,
    /// Milliseconds.
    #[serde(deserialize_with = "with_gaps")]
    pub p95_ms: Vec<f64>,
    /// Milliseconds.
    #[serde(deserialize_with = "with_gaps")]
    pub p99_ms: Vec<f64>,
    /// Milliseconds.
    #[serde(deserialize_with = "with_gaps")]
    pub p99_9_ms: Vec<f64>,
    /// Half of the 95 % interval of `p99_ms` over replications, in milliseconds; NaN if fewer than two of them
    /// have one, or if the interval would reach beyond the timeouts of the workload.
    #[serde(deserialize_with = "with_gaps")]
    pub p99_half_ms: Vec<f64>,
    /// `(latency ms, share of successes slower)`, latency rising, all replications, after warm-up.
    pub ccdf: Vec<(f64, f64)>,
}

/// A service over time; one value per window, means over replications.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct ServiceSeries {
    /// Arrivals per second.
    pub arrivals: Vec<f64>,
    /// Responses per second.
    pub completed: Vec<f64>,
    /// Refusals per second.
    pub refused: Vec<f64>,
    /// Time average.
    pub queue_length: Vec<f64>,
    /// Time average of busy workers ÷ workers.
    pub utilization: Vec<f64>,
    /// Time average of busy workers whose caller had given up ÷ workers. Work counts when it ends or is
    /// dropped, and only after the warm-up.
    pub wasted: Vec<f64>,
    /// Time average of the number of instances; empty if no autoscaler changes it.
    pub instances: Vec<f64>,
    /// Time average of the number of instances that are up; empty if all are, all the time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub instances_up: Vec<f64>,
    /// The utilization of these; empty likewise.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub utilization_up: Vec<f64>,
    /// Time average of the number of instances that run their start-up steps; empty if none ever does.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub starting: Vec<f64>,
    /// Failures of these steps per second; empty likewise.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failed_starts: Vec<f64>,
}

impl ServiceSeries {
    /// By window: the utilization of the instances that were up.
    pub fn utilization_of_up(&self) -> &[f64] {
        if self.utilization_up.is_empty() {
            &self.utilization
        } else {
            &self.utilization_up
        }
    }
}

/// The instances of a service over time; one time average per window, means over replications.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct InstanceSeries {
    /// By version: those that are ready.
    pub ready: Vec<Vec<f64>>,
    /// All, including those that are pending, starting or stopping.
    pub pods: Vec<f64>,
}

/// The successes of a workload that came too late.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct SlowSeries {
    /// The limit of lost work.
    pub limit_ms: f64,
    /// Per second.
    pub rate: Vec<f64>,
}

/// A node over time; one value per window, means over replications.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct NodeSeries {
    /// Time average of busy cores ÷ cores.
    pub utilization: Vec<f64>,
    /// The part of it that each service took.
    pub services: BTreeMap<String, Vec<f64>>,
    /// Time average of the number of cores that work waited for.
    pub waiting: Vec<f64>,
}

/// A concurrency limit over time; one value per window, means over replications.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct LimitSeries {
    /// The limit at the end of each window, averaged over the instances that keep one; NaN if none of them is up.
    #[serde(deserialize_with = "with_gaps")]
    pub limit: Vec<f64>,
}

impl LimitSeries {
    /// Its lowest and its highest value; `None` if it never changes.
    pub fn range(&self) -> Option<(f64, f64)> {
        let values = self.limit.iter().copied();
        let (low, high) = (values.clone().reduce(f64::min)?, values.reduce(f64::max)?);
        (low < high).then_some((low, high))
    }
}

impl Series {
    /// The attempts per second at an edge, to be divided by its calls. A window may have more attempts than its own calls
    /// can make; those are retries of earlier calls, and count in the windows before it.
    pub fn attempts_of_calls(&self, edge: &str) -> Vec<f64> {
        let Some(series) = self.edges.get(edge) else {
            return Vec::new();
        };
        let mut attempts = series.attempts.clone();
        // Without retries, an attempt may still come long after its call began.
        let is_single = attempts.iter().sum::<f64>() <= series.calls.iter().sum::<f64>() + 1e-9;
        if let Some(most) = self
            .max_attempts
            .get(edge)
            .copied()
            .or(is_single.then_some(1))
        {
            let mut left = 0.0;
            for (attempts, calls) in attempts.iter_mut().zip(&series.calls).rev() {
                left += *attempts;
                *attempts = left.min(calls * f64::from(most));
                left -= *attempts;
            }
        }
        attempts
    }
}

/// An edge over time; one value per window, means over replications. The start and the end of a call count in
/// the windows in which they happen.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct EdgeSeries {
    /// Calls begun per second.
    pub calls: Vec<f64>,
    /// Attempts sent per second.
    pub attempts: Vec<f64>,
    /// Successful calls per second, including degraded responses.
    pub succeeded: Vec<f64>,
    /// Calls that failed per second, by kind; kinds that never occur are absent.
    pub failed: BTreeMap<Keyword, Vec<f64>>,
    /// Time average of the number of calls in progress.
    pub in_flight: Vec<f64>,
}

/// A message queue over time; one value per window, means over replications.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct QueueSeries {
    /// Stored messages per second.
    pub published: Vec<f64>,
    /// Acknowledged per second, over all groups of consumers.
    pub acknowledged: Vec<f64>,
    /// Refused attempts to publish per second.
    pub refused: Vec<f64>,
    /// Time average of the number of messages in the queue: how far its consumers are behind.
    pub depth: Vec<f64>,
    /// Seconds since the publication of the oldest message that some consumer group has not processed, at the
    /// end of each window; 0 if there is none. Empty in folders of versions that did not measure it.
    #[serde(default, deserialize_with = "with_gaps")]
    pub oldest_s: Vec<f64>,
}

/// The most spans of faults that are kept: a chart cannot show more, and a fault may recur without end.
pub const MAX_FAULT_SPANS: usize = 500;

/// A fault, as marked in charts.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, schemars::JsonSchema)]
pub struct FaultSpan {
    /// Its label: `payment slow x8`.
    pub label: String,
    /// Seconds.
    pub from_s: f64,
    /// Seconds; the end of the run if it had not ended.
    pub to_s: f64,
}

impl FaultSpan {
    /// The label of a time in which a service has no leader.
    pub fn leaderless_label(service: &str) -> String {
        format!("{service} leaderless")
    }
}

/// JSON has no NaN, and uses `null` instead.
fn with_gaps<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<f64>, D::Error> {
    let values = Vec::<Option<f64>>::deserialize(from)?;
    Ok(values.into_iter().map(|v| v.unwrap_or(f64::NAN)).collect())
}
