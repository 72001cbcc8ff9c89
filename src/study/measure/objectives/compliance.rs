//! Whether settings meet the objectives of their models, for tables of several settings.

use crate::objectives::{Harm, Objective, Verdict, WORST};
use record::{Doubt, Estimate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;

/// Whether a setting meets the objectives of its model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Compliance {
    /// The weakest verdict of its objectives.
    pub verdict: Verdict,
    /// Whether the confidence in it is 95 %. A single replication without an interval is judged by how far
    /// its values are from the targets.
    pub sure: bool,
    /// The single objectives.
    pub objectives: Vec<ObjectiveVerdict>,
}

/// Whether an objective is met.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ObjectiveVerdict {
    /// The objective.
    #[serde(flatten)]
    pub objective: Objective,
    /// The measured value.
    pub value: Estimate,
    /// Whether the value is good enough.
    pub verdict: Verdict,
    /// Why the verdict is unclear, and what would settle it; or that the target is a limit which the search has set itself.
    #[serde(flatten)]
    pub doubt: Option<Doubt>,
}

/// Whether an objective holds; by the `mean` of the run where its verdict is unclear. That mean cannot show that an error
/// budget is exceeded.
pub fn holds(objective: &Objective, verdict: Verdict, mean: Option<f64>) -> bool {
    match verdict {
        Verdict::Unclear => {
            objective.period_s.is_some() || mean.is_none_or(|mean| objective.is_met_by(mean))
        }
        clear => clear == Verdict::Met,
    }
}

/// The SLO that is missed by most, or else is nearest to being missed. A backlog that grows has no value to show, and comes last.
pub fn at_stake(slos: &[ObjectiveVerdict]) -> Option<&ObjectiveVerdict> {
    let margins = slos.iter().filter_map(|slo| {
        let is_growth = slo.objective.harm() == Some(Harm::Growth);
        let margin = slo.value.mean.map(|mean| slo.objective.margin(mean));
        let margin = margin.or((slo.verdict == Verdict::Missed).then_some(WORST))?;
        Some(((is_growth, slo.verdict.strength(), margin), slo))
    });
    let worst = margins.min_by(|a, b| a.0.partial_cmp(&b.0).unwrap_or(Ordering::Equal));
    worst.map(|(_, slo)| slo)
}

impl Compliance {
    /// The target of a metric, such as `shoppers.latency.p99`, if it has one.
    pub fn target(&self, metric: &str) -> Option<f64> {
        let mut all = self.objectives.iter();
        let entry = all.find(|entry| entry.objective.metric() == metric)?;
        Some(entry.objective.target)
    }
}
