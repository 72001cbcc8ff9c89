//! The changes that a review recommends, those that it does not, and what its patch achieves.

use super::{Concern, LoadRow, Overload};
use crate::advice::{Advice, Fix};
use record::Estimate;
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A change whose gain was confirmed.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Recommendation {
    /// What it is for.
    pub against: Concern,
    /// The change.
    #[serde(flatten)]
    pub fix: Fix,
    /// Without it: the capacity, the bad minutes a year, or for other concerns the share of requests that fail or are late.
    pub before: f64,
    /// That figure with it.
    pub after: f64,
    /// The improvement, with its 95 % interval; for a capacity, with the range that the tested loads leave.
    pub gain: Estimate,
    /// The instances that it adds; with an autoscaler, to its maximum. For the plan: those that run at the horizon beyond today's.
    pub instances: u32,
    /// The nodes that it adds.
    #[serde(default)]
    pub nodes: u32,
    /// The cores that instances and nodes get beyond their size today.
    #[serde(default)]
    pub cores: f64,
    /// What they cost; null if one has no `price`.
    pub cost: Option<f64>,
    /// What it costs on top of the plan and the recommendations before it, so that these add up to the cost of all.
    #[serde(default)]
    pub added_cost: Option<f64>,
    /// The capacity with this change alone, if that is clearly lower than today's.
    #[serde(default)]
    pub lowers_capacity_to: Option<f64>,
    /// Its `drawbacks` in one line.
    pub drawback: Option<String>,
    /// Against an overload: the last of `overloads` with the change.
    pub overload: Option<Overload>,
    /// The assumed values with which it gains less than half as much, as `PATH=VALUE`.
    pub not_if: Vec<String>,
    /// Whether `together` leaves it out: it adds hardware that the plan does not need, or a model cannot state it.
    #[serde(default)]
    pub is_optional: bool,
}

/// A change that was tried, and is not recommended.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct NotRecommended {
    /// What it was for.
    pub against: Concern,
    /// The change in words.
    pub change: String,
    /// Why not.
    pub why: Rejection,
    /// The figure of a recommendation without it, on the seeds of the search.
    pub before: f64,
    /// That figure with it.
    pub after: f64,
}

keywords! {
    /// Why a change is not recommended.
    Rejection {
        /// It gains too little.
        NoGain = "no_gain",
        /// Its gain was not certain on fresh seeds.
        NotConfirmed = "not_confirmed",
        /// With it, the objectives are missed with everything up, or more requests fail there.
        Harmful = "harmful",
        /// It helps, but a recommended change does the same job.
        Alternative = "alternative",
        /// It helps, and is already recommended against another concern.
        Duplicate = "duplicate",
    }
}

/// The model with the patch and the recommendations that are not optional.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Together {
    /// These changes, and how to apply them.
    #[serde(default)]
    pub advice: Option<Advice>,
    /// The objectives at the peak.
    pub peak: LoadRow,
    /// The capacity.
    pub capacity: Option<f64>,
    /// The bad minutes a year.
    pub bad_minutes_per_year: Option<f64>,
    /// Absent if today's bad minutes are within the budget, or if those with all recommendations are not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub within_budget: Option<WithinBudget>,
    /// The last of `overloads`.
    pub overload: Option<Overload>,
    /// The instances that are added.
    pub instances: u32,
    /// The nodes that are added.
    #[serde(default)]
    pub nodes: u32,
    /// The cores that instances and nodes get beyond their size today.
    #[serde(default)]
    pub cores: f64,
    /// What they cost; null if one has no `price`.
    pub cost: Option<f64>,
}

/// The recommendations that were measured to meet the error budget.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct WithinBudget {
    /// How many they are.
    pub changes: usize,
    /// The bad minutes a year with them.
    pub bad_minutes_per_year: f64,
}
