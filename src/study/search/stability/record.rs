//! The result of a stability study, from which its JSON, tables and charts are made.
//!
//! Loads are requests per second, times seconds, shares 0..=1.

use record::Estimate;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::load::{Share, grown};

/// Whether a system recovers by itself after a trigger, for each load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Stability {
    /// Why the study was stopped early; absent if it was not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// The model's name.
    pub model: String,
    /// The workload whose load was varied, and whose requests are judged.
    pub workload: String,
    /// If several workloads grew together: their shares. Loads are then those of all of them, and `workload` is the
    /// largest.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mix: Vec<Share>,
    /// The seed of every run.
    pub seed: u64,
    /// The replications of every cell.
    pub replications: u32,
    /// Simulated seconds of one replication.
    pub simulated_s: f64,
    /// The length of the windows in which requests are counted, which is the resolution of recovery times.
    pub window_s: f64,
    /// The load in the model.
    pub own_load: f64,
    /// The minimum share of requests that are answered in a healthy system.
    pub healthy: f64,
    /// The maximum median latency of a healthy system, in milliseconds; null if there is no limit.
    pub slowest_ms: Option<f64>,
    /// The requested width of the boundaries' intervals, as a share of the load.
    pub within: f64,
    /// The faults that are the trigger.
    pub trigger: Vec<String>,
    /// When the trigger begins.
    pub begins_s: f64,
    /// The path that the settings vary; null if there is none.
    pub vary: Option<String>,
    /// The loads of the map, in ascending order; every trigger of every setting has a cell for each.
    pub loads: Vec<f64>,
    /// In the requested order.
    pub settings: Vec<SettingRecord>,
    /// Warnings about the figures.
    pub warnings: Vec<String>,
    /// Violated invariants of stormglass itself; 0 in sound runs.
    pub violations: u64,
}

impl Stability {
    /// What grew: the name of a workload, or "all workloads".
    pub fn grown(&self) -> &str {
        grown(&self.workload, &self.mix)
    }
}

/// The results for one setting.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SettingRecord {
    /// The value of the varied path; empty if there is none.
    pub setting: String,
    /// The highest load that is served without a trigger.
    pub capacity: Boundary,
    /// The highest load at which the system recovers from every tested trigger.
    pub hidden_capacity: Boundary,
    /// By load of the map.
    pub states: Vec<State>,
    /// By length of the trigger, in the requested order.
    pub triggers: Vec<TriggerRecord>,
}

keywords! {
    /// The state of a load, according to the effects of all triggers.
    State {
        /// Served without a trigger, and again after every one.
        Stable = "stable",
        /// Served without a trigger, but after some triggers not any more, although they are over.
        Vulnerable = "vulnerable",
        /// Not served even without a trigger.
        Overloaded = "overloaded",
    }
}

/// A trigger of one length.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct TriggerRecord {
    /// Its duration.
    pub lasts_s: f64,
    /// The highest load at which the system recovers from it.
    pub hidden_capacity: Boundary,
    /// All simulated loads, in ascending order.
    pub cells: Vec<Cell>,
}

/// The boundary between two states, as a load.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Boundary {
    /// The middle between both ends; null unless both are known.
    pub value: Option<f64>,
    /// The highest load at which all replications are healthy; null if there is none.
    pub low: Option<f64>,
    /// The lowest load at which they are not; null if there is none.
    pub high: Option<f64>,
}

/// The effect of a trigger at one load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Cell {
    /// Requests per second.
    pub load: f64,
    /// Whether it was only tested in the search for the boundary, and is not in the map.
    pub searched: bool,
    /// The result.
    pub outcome: Outcome,
    /// The number of replications that were healthy again before the end.
    pub recovered: u32,
    /// The number of replications; 0 if the load is not served even without a trigger.
    pub replications: u32,
    /// The share of the answers at the end of the run with something missing or replaced; null if nothing was
    /// answered.
    #[serde(default)]
    pub degraded: Option<f64>,
    /// From the end of the trigger to the end of the last window that was not healthy: over the
    /// replications that recovered.
    pub time_to_recover_s: Estimate,
    /// The longest of these times.
    pub longest_s: Option<f64>,
}

keywords! {
    /// The effect of a trigger.
    Outcome {
        /// All replications have recovered.
        Recovers = "recovers",
        /// Some have recovered.
        Sometimes = "sometimes",
        /// None has recovered: the failure has outlived its trigger until the end of the run.
        Metastable = "metastable",
        /// The load is not served even without a trigger.
        Overloaded = "overloaded",
    }
}
