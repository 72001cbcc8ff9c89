//! What a search for the fewest instances has found.

use crate::advice::{Advice, Fix, OtherAnswer};
use crate::catalogue::Survive;
use measure::objectives::{ObjectiveVerdict, Verdict};
use record::assumptions::Ranges;
use record::bottleneck::Bottleneck;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

keywords! {
    /// Whether there are numbers with which the objectives hold.
    SizeOutcome {
        /// They hold with `settings`, and not with one fewer of any.
        Found = "found",
        /// They hold with none of the numbers that were tried.
        NoNumberIsEnough = "no_number_is_enough",
        /// The search was stopped; `values` has the best numbers so far.
        Unfinished = "unfinished",
    }
}

/// The fewest instances, or the smallest other numbers, with which a model meets its objectives.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Size {
    /// Whether there are such numbers.
    pub outcome: SizeOutcome,
    /// The numbers, and how to apply them.
    #[serde(flatten)]
    pub advice: Advice,
    /// The model's name.
    pub model: String,
    /// The model's `run.load`, if it has one.
    pub load: Option<String>,
    /// What may be lost.
    pub survive: Option<Survive>,
    /// The numbers that were sized.
    pub values: Vec<SizedValue>,
    /// The instances of all sized services, autoscaled ones at their maximum; null if other numbers were sized.
    pub instances: Option<Totals>,
    /// The nodes of all sized zones; absent if none were sized.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nodes: Option<Totals>,
    /// Their cores.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cores: Option<Totals>,
    /// The services that share the cores of nodes, with the numbers that were found; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub containers: Vec<Container>,
    /// What the nodes and instances cost; null without prices.
    pub cost: Option<Totals>,
    /// What the model does as it is.
    pub today: Trial,
    /// What it does with `values`; null if the search was stopped before any numbers held.
    pub best: Option<Trial>,
    /// If no number is enough: other changes that were tried.
    pub remedy: Option<Remedy>,
    /// The stateful services without replication, which keep their number of instances; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stateful: Vec<String>,
    /// The single instances that the answer multiplies, although the model does not say that they are stateless; absent without any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumed_stateless: Vec<String>,
    /// The assumed values on which the answer depends.
    pub depends: Vec<Dependence>,
    /// For a model that was imported from recordings: the range of its capacity as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumptions: Option<Ranges>,
    /// The random seed.
    pub seed: u64,
    /// The number of replications in all.
    pub runs: u32,
    /// The length of each, in simulated seconds, without the time in which a loss is noticed.
    pub simulated_s: f64,
    /// The requests per second of the peak, if a long load that varies was held there.
    pub held_at: Option<f64>,
    /// What else readers should know.
    pub warnings: Vec<String>,
    /// Broken invariants of the simulation.
    pub violations: u64,
}

/// The CPU of each instance of a service, in cores.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Container {
    /// The service.
    pub service: String,
    /// Its instances; with an autoscaler, the maximum.
    pub instances: u32,
    /// What one of them uses on average.
    pub used: f64,
    /// Its `requests.cpu`.
    pub request: Cores,
    /// Its `cores`.
    pub limit: Cores,
}

/// A number of cores; null where the model has none.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Cores {
    /// As the model is.
    pub today: Option<f64>,
    /// With the numbers that were found.
    pub best: Option<f64>,
}

/// A sum over the sized services or zones.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Totals {
    /// As the model is.
    pub today: f64,
    /// With the numbers that were found.
    pub best: f64,
}

/// A number that was sized.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SizedValue {
    /// Where it stands in the model.
    pub path: String,
    /// Its value in the model; null if that leaves it out.
    pub today: Option<String>,
    /// The value that was found; if no number is enough, the one that came closest.
    pub best: Option<String>,
    /// The highest value that was tried.
    pub highest: Option<String>,
    /// The next lower value; null if the range or the model allows none.
    pub fewer: Option<Fewer>,
}

/// Why the next lower value is not enough.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Fewer {
    /// That value.
    pub value: String,
    /// What the model does with it.
    #[serde(flatten)]
    pub trial: Trial,
}

/// What a model does with some numbers, in the case that misses the objectives or comes closest to that.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Trial {
    /// Whether the objectives hold in all cases; by their means where the verdict is unclear.
    pub holds: bool,
    /// The weakest verdict of all cases.
    pub verdict: Verdict,
    /// The place that is lost in this case, such as `zone:a`.
    pub without: Option<String>,
    /// The replications of this case.
    pub replications: u32,
    /// Their simulated seconds, if they were made longer than the model's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub longer_s: Option<f64>,
    /// The objectives, the one with the smallest margin first.
    pub objectives: Vec<ObjectiveVerdict>,
    /// The limit of the simulator that ended a replication, which then meets no objective.
    pub cut: Option<String>,
    /// What is closest to its limit.
    pub bottleneck: Option<Bottleneck>,
    /// The services that have no instance left.
    pub lost: Vec<String>,
    /// The replicated services that have no majority left.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub no_majority: Vec<String>,
    /// The services whose callers still send to instances that are down.
    pub unaware: Vec<String>,
    /// The services with an instance that fits on no node at the start.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub no_room: Vec<String>,
}

impl Trial {
    /// Less load does not bring back a service, and does not keep callers from sending to a lost instance.
    pub(crate) fn fails_at_any_load(&self) -> bool {
        !self.lost.is_empty() || !self.no_majority.is_empty() || self.would_dilute()
    }

    /// Whether requests fail because callers still send to a lost instance: more instances would only make its share smaller.
    pub fn would_dilute(&self) -> bool {
        let worst = self.objectives.first();
        !self.holds && !self.unaware.is_empty() && worst.is_some_and(|it| it.objective.is_least())
    }
}

/// Changes that were tried because no number is enough.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Remedy {
    /// The changes in words.
    pub changes: Vec<String>,
    /// Whether the objectives hold with them.
    pub helps: bool,
    /// The changes, and if they help, the fewest instances with them.
    #[serde(flatten)]
    pub fix: Fix,
    /// The values of `values`, in their order, if the changes help.
    pub values: Vec<String>,
}

/// An assumed value with which the answer would be another.
pub type Dependence = OtherAnswer<SizeOutcome>;
