//! The tipping points that a search has found.

use crate::record::advice::Advice;
use crate::record::keywords::keywords;
use crate::search::catalogue::Kind;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The smallest faults whose damage spreads or outlasts them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Tipping {
    /// Small faults and lasting damage come first. Each was confirmed on fresh seeds, at half and at twice its size.
    pub points: Vec<TippingPoint>,
    /// The requests per second of all workloads.
    pub load: f64,
    /// The number of faults that the model implies.
    pub faults: u32,
    /// How many of them were tried.
    pub tried: u32,
    /// The faults that seemed to cascade, but were not confirmed, or were beyond the budget.
    pub unconfirmed: Vec<String>,
    /// The seconds of the longest fault.
    pub longest_s: f64,
    /// The seconds for which recovery is awaited.
    pub awaited_s: f64,
}

keywords! {
    /// How the damage of a fault goes beyond it.
    #[non_exhaustive]
    TippingEffect {
        /// There is no recovery within `awaited_s`.
        NoRecovery = "no_recovery",
        /// Requests fail or are late although they do not need what the fault has hit.
        Spreads = "spreads",
        /// The recovery takes at least 20 s, and longer than the fault.
        SlowRecovery = "slow_recovery",
    }
}

/// A fault at the smallest size from which it cascades.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TippingPoint {
    /// The fault without its size, such as `db pauses`.
    pub name: String,
    /// Its kind; a partition is `silent`.
    pub kind: Kind,
    /// How long it lasts, in seconds. Without a `factor`, this is its size.
    pub duration_s: f64,
    /// The size of a slowdown or a surge.
    pub factor: Option<f64>,
    /// Whether it cascades even at the smallest size that was tried.
    pub at_any_size: bool,
    /// What follows.
    pub effect: TippingEffect,
    /// The workload, or `queues.NAME`, that suffers most.
    pub workload: String,
    /// For a slow recovery: its seconds.
    pub recovery_s: Option<f64>,
    /// If it spreads: the share of the workload's requests that fail or are late, in its worst 10 s.
    pub loss: Option<f64>,
    /// If it spreads: at most this share of them needs what the fault has hit.
    pub exposed: Option<f64>,
    /// The root cause, and what made it worse; empty if none stands out.
    pub mechanism: Vec<String>,
    /// The position of an earlier point with the same effect, and the same root cause or stalled service.
    pub like: Option<usize>,
    /// Whether a fix was searched for.
    pub is_fix_searched: bool,
    /// A change with which it did not cascade on fresh seeds.
    pub fix: Option<TippingFix>,
    /// As in a model.
    pub faults: Vec<Value>,
    /// A run that shows it.
    pub command: String,
}

/// A change of settings that ends a cascade.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct TippingFix {
    /// In words.
    pub change: String,
    /// Its values.
    #[serde(flatten)]
    pub advice: Advice,
    /// The largest size of the fault at which it was confirmed: seconds, or a factor.
    pub holds_at: f64,
    /// Whether the largest fault that was tried still cascades.
    pub is_partial: bool,
    /// What it costs or assumes.
    pub drawbacks: Vec<String>,
}
