//! The result of a comparison, from which its JSON, tables and charts are made.
//!
//! Shares are 0..=1, times milliseconds, rates per second, as in the results of a run.

use super::Correction;
use crate::assumptions::Ranges;
use measure::metrics::{Better, Unit};
use measure::objectives::Compliance;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::verdict::Verdict;

/// Several settings, each compared with the first.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Comparison {
    /// Why the comparison was stopped early; absent if it was not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
    /// The seed of every setting.
    pub seed: u64,
    /// The number of replications of every setting: replication r of one is paired with replication r of the
    /// other.
    pub replications: u32,
    /// The probability that no interval and no verdict is wrong, 0..1.
    pub confidence: f64,
    /// The correction that keeps this probability.
    pub correction: Correction,
    /// The number of differences that were tested together.
    pub family: u32,
    /// Whether the requested precision was reached; null if none was requested.
    pub precise: Option<bool>,
    /// The others are compared with the first one.
    pub settings: Vec<SettingRecord>,
    /// By setting, then metric.
    pub differences: Vec<Difference>,
    /// What depends on the values that the model assumes; absent if it assumes none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assumptions: Option<Ranges>,
    /// Metrics that could not be compared, because a setting does not have them.
    pub missing: Vec<String>,
    /// Warnings about the figures.
    pub warnings: Vec<String>,
    /// Violated invariants of stormglass itself; 0 in sound runs.
    pub violations: u64,
    /// By metric, then setting, then replication; values that were not measured are absent. For tables, not in
    /// the JSON.
    #[serde(skip)]
    pub values: Vec<(String, Vec<Vec<Option<f64>>>)>,
}

/// One of the compared settings.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct SettingRecord {
    /// Its name in this comparison.
    pub name: String,
    /// The model's name.
    pub model: String,
    /// The model's file.
    pub file: String,
    /// The changes to the model, as PATH=VALUE.
    pub set: Vec<String>,
    /// Simulated seconds of one replication, including the warm-up.
    pub simulated_s: f64,
    /// Simulated seconds of the warm-up, which are not measured.
    pub warmup_s: f64,
    /// The number of events in all replications.
    pub events: u64,
    /// The hash of the event trajectories of all replications, 16 hexadecimal digits.
    pub fingerprint: String,
    /// Whether it meets the objectives of its model; absent if there are none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub objectives: Option<Compliance>,
}

/// A metric in one setting, minus the same metric in the first one.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Difference {
    /// The setting's name.
    pub setting: String,
    /// Such as `shoppers.latency.p99`.
    pub metric: String,
    /// The unit of all following values.
    pub unit: Unit,
    /// The direction in which the metric should change.
    pub better: Better,
    /// Replications in which both settings measured it.
    pub pairs: u32,
    /// Mean in the first setting, over the pairs.
    pub baseline: Option<f64>,
    /// Mean in this setting, over the pairs.
    pub value: Option<f64>,
    /// `value - baseline`.
    pub mean: Option<f64>,
    /// Lower end of the interval of the difference: Student's t over the pairs, at a confidence of
    /// 1 - (1 - `confidence`)/`family` (Bonferroni), so that all intervals hold together. A difference that only Holm's
    /// test finds has the interval of that test.
    pub low: Option<f64>,
    /// Upper end.
    pub high: Option<f64>,
    /// Half of the interval's width.
    pub half_width: Option<f64>,
    /// The true difference that would have been found with a probability of 0.8.
    pub detectable: Option<f64>,
    /// The p-value of the two-sided paired t test of this difference alone.
    pub p: Option<f64>,
    /// The p-value adjusted by `correction`; at most 0.05 if the verdict is a difference.
    pub p_adjusted: Option<f64>,
    /// The variance of the difference of independent runs ÷ that of the pairs; null if the difference does not
    /// vary.
    pub variance_ratio: Option<f64>,
    /// The verdict.
    pub verdict: Verdict,
    /// For an availability with degraded answers: the difference without those answers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub full: Option<FullAnswers>,
}

/// The change in the share of requests that were answered in full: without a substitute, and with all optional
/// parts.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct FullAnswers {
    /// This setting minus the first one.
    pub mean: f64,
    /// Half of the interval's width, at the confidence of the difference itself.
    pub half_width: Option<f64>,
}

impl FullAnswers {
    /// Whether more requests were answered in full, with certainty.
    pub fn is_gain(&self) -> bool {
        self.half_width.is_some_and(|half| self.mean > half)
    }

    /// Whether fewer requests were answered in full, with certainty.
    pub fn is_loss(&self) -> bool {
        self.half_width.is_some_and(|half| -self.mean > half)
    }
}
