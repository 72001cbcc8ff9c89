//! The result of a search for the capacity, from which its JSON, tables and charts are made.
//!
//! Loads are requests per second, shares 0..=1, times milliseconds, as in the results of a run.

use crate::assumptions::Ranges;
use measure::objectives::{Objective, Verdict};
use record::Estimate;
use record::bottleneck::Bottleneck;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::load::{Share, grown};

/// The highest load that meets the objectives, with all tested loads.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Capacity {
    /// Why the search was stopped early; absent if it was not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// The model's name.
    pub model: String,
    /// The workload whose load was varied.
    pub workload: String,
    /// If several workloads grew together: their shares. Loads are then those of all of them, and `workload` is the
    /// largest.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mix: Vec<Share>,
    /// The seed of every load: replication r of one has the same draws as replication r of any other.
    pub seed: u64,
    /// Simulated seconds of one replication, including the warm-up.
    pub simulated_s: f64,
    /// The load in the model.
    pub own_load: f64,
    /// The requested width of the interval, as a share of the load.
    pub within: f64,
    /// Whether all intervals are as narrow as requested.
    pub precise: bool,
    /// The probability that an interval contains the capacity, 0..1.
    pub confidence: f64,
    /// The objectives of all workloads.
    pub objectives: Vec<Objective>,
    /// The metrics of those of them that the search has set itself, such as `shoppers.degraded`; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub default_limits: Vec<String>,
    /// The complete system first, then each loss.
    pub cases: Vec<Case>,
    /// What depends on the values that the model assumes; absent if it assumes none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumptions: Option<Ranges>,
    /// Warnings about the figures.
    pub warnings: Vec<String>,
    /// Violated invariants of stormglass itself; 0 in sound runs.
    pub violations: u64,
}

impl Capacity {
    /// What grew: the name of a workload, or "all workloads".
    pub fn grown(&self) -> &str {
        grown(&self.workload, &self.mix)
    }
}

/// The complete system, or the system without some instances.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Case {
    /// What is lost, such as `node:a-1`; empty for the complete system.
    pub without: String,
    /// Whether there is a highest load that meets the objectives.
    pub outcome: Outcome,
    /// The capacity, which is `low`; null if it was not found. Without a `low`, and in a review, it is the `estimate`.
    pub capacity: Option<f64>,
    /// Where the means cross the objectives between the loads around the capacity. It is as likely too high as too low.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub estimate: Option<f64>,
    /// The highest load at which all objectives are certainly met; null if there is none.
    pub low: Option<f64>,
    /// The lowest load at which an objective is certainly missed; null if there is none.
    pub high: Option<f64>,
    /// The objectives that are missed there, the worst first.
    pub limits: Vec<Objective>,
    /// Capacity ÷ `own_load`: the factor by which the load can grow.
    pub headroom: Option<Bounded>,
    /// Capacity ÷ that of the complete system; null for the complete system.
    pub left: Option<Bounded>,
    /// The service that is at its limit just above the capacity, or the busiest one at the highest
    /// load if none misses the objectives; null if that is not known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bottleneck: Option<Bottleneck>,
    /// Services that are called, but have no instance left.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost: Vec<String>,
    /// Services whose callers send to instances that are down, at the load that misses the objectives.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unaware: Vec<String>,
    /// Where the latency begins to grow faster than the throughput.
    pub knee: Option<Bounded>,
    /// All simulated loads, in ascending order.
    pub loads: Vec<LoadRecord>,
}

keywords! {
    /// Whether there is a highest load that meets the objectives.
    Outcome {
        /// It lies between `low` and `high`.
        Found = "found",
        /// The objectives were met at every tested load.
        Above = "above",
        /// The objectives were missed, or not certainly met, at every tested load.
        Below = "below",
        /// The search was stopped before the result was known.
        Unfinished = "unfinished",
    }
}

/// A value with its interval.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Bounded {
    /// The most likely value.
    pub value: f64,
    /// The lower end of the interval.
    pub low: f64,
    /// The upper end of the interval.
    pub high: f64,
}

/// The measurements for one load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct LoadRecord {
    /// Requests per second.
    pub load: f64,
    /// The number of replications.
    pub replications: u32,
    /// Whether it was tested in the search. Otherwise it is only on the curve, and its verdict is based on 95 %
    /// intervals.
    pub searched: bool,
    /// Whether the objectives are met.
    pub verdict: Verdict,
    /// Why replications were cut short; absent if none was. A system that exceeds the limits of a run meets no
    /// objective.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cut: Option<String>,
    /// Successful requests per second, of all workloads that grew.
    pub throughput: Estimate,
    /// The workload's successful requests ÷ ended requests.
    pub availability: Estimate,
    /// The share of these that was answered with a substitute or without an optional part.
    #[serde(default)]
    pub degraded: Estimate,
    /// Latencies of the workload's successful requests.
    pub latency_ms: Latencies,
    /// In the order of the objectives.
    pub objectives: Vec<ObjectiveAtLoad>,
}

/// Means and quantiles of a latency, in milliseconds.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Latencies {
    /// Arithmetic mean.
    pub mean: Estimate,
    /// Median.
    pub p50: Estimate,
    /// 99 %.
    pub p99: Estimate,
}

/// An objective under one load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ObjectiveAtLoad {
    /// The measurement, with its 95 % interval.
    pub value: Estimate,
    /// Whether it is met, by the same test as for the load.
    pub verdict: Verdict,
}
