//! Plain data: the record of a run and its parts, from which JSON, tables and charts are made, and the errors of all
//! studies. Nothing here simulates or measures.
//!
//! Times are milliseconds, rates per second, as in the results that the model language defines. Maps are
//! ordered, so that the same run gives the same bytes.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod advice;
pub mod assumptions;
pub mod bottleneck;
mod causes;
mod clues;
pub mod columns;
pub mod consequences;
pub mod doubt;
pub mod edge;
pub mod entry;
pub mod error;
pub mod keywords;
pub mod limits;
pub mod mechanism;
mod objectives;
pub mod profile;
pub mod ranking;
pub mod replication;
mod series;
pub mod settings;
mod topology;
pub mod unit;
mod usage;

pub use causes::{Cause, CauseCount, CauseKind, Causes, DueKind, DueTo};
pub use clues::Clues;
pub use doubt::{Doubt, DoubtKind};
pub use entry::{Entry, Value};
pub use objectives::{Budget, Harm, ObjectiveRecord, Verdict};
pub use series::{
    EdgeSeries, FaultSpan, InstanceSeries, LimitSeries, MAX_FAULT_SPANS, NodeSeries, QueueSeries,
    Series, ServiceSeries, SlowSeries, UNANSWERED, WorkloadSeries,
};
pub use settings::{CallSettings, Feature, QueueSettings, ServiceSettings, Settings};
pub use topology::{Link, LinkKind, Node, NodeKind, Topology};
pub use usage::{Exhausted, Resource};

use assumptions::Ranges;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stats::Summary;
use std::borrow::Cow;
use std::collections::BTreeMap;
use unit::Unit;

/// A word in results, such as `timeout`.
pub type Keyword = Cow<'static, str>;

/// A figure over replications: its mean and 95 % interval (absent with one replication).
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Estimate {
    /// The mean over replications; `None` if nothing was measured.
    pub mean: Option<f64>,
    /// Lower end of the interval.
    pub low: Option<f64>,
    /// Upper end of the interval.
    pub high: Option<f64>,
}

impl Estimate {
    /// Half of the width of the interval; `None` if there is none.
    pub fn half_width(&self) -> Option<f64> {
        Some((self.high? - self.low?) / 2.0).filter(|half| half.is_finite())
    }

    /// From one value per replication. The interval is cut to the range of the unit.
    pub fn of(observed: &Summary, unit: Unit) -> Self {
        let (least, most) = unit.bounds();
        let interval = observed.interval(0.95);
        Self {
            mean: observed.mean(),
            low: interval.map(|i| i.low.max(least)),
            high: interval.map(|i| i.high.min(most)),
        }
    }
}

/// A metric: its mean over replications, the interval of the mean, and its unit.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct MetricRecord {
    /// The mean over replications; `None` if nothing was measured.
    pub mean: Option<f64>,
    /// Lower end of the interval.
    pub low: Option<f64>,
    /// Upper end of the interval.
    pub high: Option<f64>,
    /// Its unit; absent in results of older versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unit: Option<Unit>,
    /// False if several replications give no interval that could be trusted; otherwise absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reliable: Option<bool>,
    /// Why they do not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub withheld: Option<Withheld>,
}

keywords! {
    /// Why a metric has no interval.
    Withheld {
        /// There are so few values that the percentile may be above all of them.
        FewRequests = "few_requests",
        /// A recurring fault that would change the metric struck too seldom.
        RareFault = "rare_fault",
        /// The mean depends on long times of a step that are too rare to have occurred.
        HeavyTail = "heavy_tail",
        /// The system may collapse in other runs.
        Collapse = "collapse",
        /// Closed users did not send the requests that would have been slow.
        Unsent = "unsent",
    }
}

impl MetricRecord {
    pub fn new(estimate: Estimate, unit: Unit) -> Self {
        let Estimate { mean, low, high } = estimate;
        Self {
            mean,
            low,
            high,
            unit: Some(unit),
            reliable: None,
            withheld: None,
        }
    }

    /// The metric without the unit.
    pub fn estimate(&self) -> Estimate {
        Estimate {
            mean: self.mean,
            low: self.low,
            high: self.high,
        }
    }
}

/// One run: a model, a seed, its replications.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RunRecord {
    /// The model's name.
    pub model: String,
    /// The seed.
    pub seed: u64,
    /// How many replications were finished.
    pub replications: u32,
    /// Simulated seconds of one replication, including the warm-up.
    pub simulated_s: f64,
    /// Simulated seconds of the warm-up, which are not measured.
    pub warmup_s: f64,
    /// The number of events in all replications.
    pub events: u64,
    /// Wall-clock seconds of the run; the only metric that differs from run to run.
    pub wall_s: f64,
    /// The hash of the event trajectories of all replications, 16 hexadecimal digits.
    pub fingerprint: String,
    /// Why the run was stopped early; absent if it was not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// Warnings about the metrics, such as a warm-up that could not be found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// What depends on the values that the model assumes; absent if it assumes none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumptions: Option<Ranges>,
    /// One entry per SLO and workload.
    pub slo: Vec<ObjectiveRecord>,
    /// The metrics of workloads, by name.
    pub workloads: BTreeMap<String, Entry>,
    /// The metrics of services, by name.
    pub services: BTreeMap<String, Entry>,
    /// Nodes with `cores` or `memory`, by name; absent without one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub nodes: BTreeMap<String, Entry>,
    /// Pools of connections, by `service.pool`; absent without one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub pools: BTreeMap<String, Entry>,
    /// The metrics of calls, by `caller->service.endpoint`.
    pub calls: BTreeMap<String, Entry>,
    /// The metrics of transactions, by `service.endpoint` of the handler that runs them (`service.endpoint#2`
    /// for its second step, and so on); absent if the model has none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub transactions: BTreeMap<String, Entry>,
    /// All metrics by the names that experiments and comparisons use, such as `shoppers.latency.p99`: the mean
    /// over replications of the value in each. Percentiles of latency and delay are those of all replications together.
    pub metrics: BTreeMap<String, MetricRecord>,
    /// Exhausted resources, the longest exhausted first; absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exhausted: Vec<Exhausted>,
    /// Intervals of these metrics if there is only one replication. Absent with more replications, if the run
    /// was stopped early, and if the model changes at set times (faults, deployments, config changes, profiles).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub within_run: Option<WithinRunRecord>,
    /// Replicated services, by name; absent without one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub groups: BTreeMap<String, Entry>,
    /// Service discovery, by service; absent for a static list of instances.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub discovery: BTreeMap<String, Entry>,
    /// Reads at copies of stores, by store; absent if no store has copies.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub stores: BTreeMap<String, Entry>,
    /// The final states of orders; absent if the model follows none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub orders: Option<Entry>,
    /// Message queues, by name; absent without one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub queues: BTreeMap<String, Entry>,
    /// The messages of each workload in queues that several can reach, by `queue.workload`; absent without one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub queue_workloads: BTreeMap<String, Entry>,
    /// Deployments in their order, then config changes with a rollback; absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deployments: Vec<Entry>,
    /// Violated invariants of protocols and of the request path; empty in a sound run.
    pub violations: Vec<Violation>,
    /// Values over time and latency distributions, for charts and `timeseries.csv`. In `details.json` instead
    /// of the JSON.
    #[serde(skip)]
    pub series: Series,
    /// How the parts of the model are connected; also in `details.json`.
    #[serde(skip)]
    pub topology: Topology,
    /// Why requests failed; also in `details.json`.
    #[serde(skip)]
    pub causes: Causes,
    /// What only a diagnosis reads; also in `details.json`.
    #[serde(skip)]
    pub clues: Clues,
}

impl RunRecord {
    /// The start and the end of some windows, in simulated seconds.
    pub fn span_s(&self, windows: &std::ops::Range<usize>) -> [f64; 2] {
        [windows.start, windows.end]
            .map(|window| (window as f64 * self.series.window_s).min(self.simulated_s))
    }

    /// The weakest verdict of its SLOs; `None` without any.
    pub fn verdict(&self) -> Option<Verdict> {
        Verdict::weakest(self.slo.iter().map(|slo| slo.verdict))
    }
}

/// Intervals within a single replication. They take into account that successive requests are correlated.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct WithinRunRecord {
    /// `batch_means`: from the variation of the metric between parts of the run.
    pub method: Keyword,
    /// The number of parts.
    pub batches: u32,
    /// Simulated seconds of each part.
    pub batch_s: f64,
    /// By the names in `metrics`; metrics that parts do not have, such as a maximum, are absent.
    pub metrics: BTreeMap<String, WithinEstimate>,
}

/// A figure of a single replication and its 95 % interval.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct WithinEstimate {
    /// The value of the whole replication.
    pub value: f64,
    /// Lower end of the interval.
    pub low: f64,
    /// Upper end of the interval.
    pub high: f64,
    /// Whether the parts are long enough to pass a test of independence, and have enough requests. If not, the interval
    /// is too narrow more often than it should be.
    pub reliable: bool,
}

impl WithinEstimate {
    /// The ends of the interval, if it is reliable. One without width only shows that no variation was seen, not that
    /// there is none.
    pub fn interval(&self) -> Option<[f64; 2]> {
        (self.reliable && self.low < self.high).then_some([self.low, self.high])
    }
}

/// A violated invariant, with what is needed to reproduce it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Violation {
    /// The checker that found it.
    pub checker: String,
    /// The replication, counted from 0.
    pub replication: u32,
    /// Simulated seconds.
    pub at_s: f64,
    /// The number of the event.
    pub event: u64,
    /// What was found.
    pub what: String,
}
