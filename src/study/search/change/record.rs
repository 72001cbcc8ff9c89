//! The verdict on a change, from which its JSON, page and chart are made.
//!
//! Shares are 0..=1 and times are milliseconds, as in the results of a run.

use measure::metrics::Unit;
use record::Harm;
use record::consequences::{
    Advantage, Choice, Consequence, Consequences, Effect, Subject, TableColumn,
};
use record::keywords;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

keywords! {
    /// What a change does. Of several, the first in this order counts.
    ChangeOutcome {
        /// Certainly worse, and on average by more than the tolerance.
        Worse = "worse",
        /// Certainly better, and on average by more than the tolerance.
        Better = "better",
        /// The runs do not show whether it stays within the tolerance.
        Unclear = "unclear",
        /// It stays within the tolerance.
        Same = "same",
    }
}

/// A model before and after a change, with and without faults.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Change {
    /// The verdict over all cases.
    pub outcome: ChangeOutcome,
    /// The name of the model before the change.
    pub old: String,
    /// Its name after the change.
    pub new: String,
    /// The values in which the two models differ, each as `PATH: OLD → NEW`.
    #[serde(default)]
    pub changes: Vec<String>,
    /// The cases that were run, the worst first.
    pub cases: Vec<ChangeCase>,
    /// The names of cases that were not run, for lack of time.
    pub not_run: Vec<String>,
    /// What could not be judged, and why.
    #[serde(default)]
    pub not_judged: Vec<String>,
    /// Other assumed values with which a case has another verdict.
    pub depends: Vec<Dependence>,
    /// The seed of both models.
    pub seed: u64,
    /// The number of replications in all.
    pub runs: u32,
    /// Warnings about the figures.
    pub warnings: Vec<String>,
    /// Violated invariants of stormglass itself; 0 in sound runs.
    pub violations: u64,
}

/// One load or fault.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ChangeCase {
    /// Such as `calm` or `shipping refusing`.
    pub name: String,
    /// The verdict over its figures.
    pub outcome: ChangeOutcome,
    /// The number of pairs of replications.
    pub replications: u32,
    /// The one that decides is the first.
    pub figures: Vec<ChangedFigure>,
    /// The command that runs the changed model in this case.
    pub command: String,
}

/// A figure before and after the change.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct ChangedFigure {
    /// Such as `shoppers.latency.p99`. `WORKLOAD.full_answers` is the availability without degraded answers.
    pub metric: String,
    /// The unit of all following values.
    pub unit: Unit,
    /// The mean before.
    pub old: f64,
    /// The mean after.
    pub new: f64,
    /// Half of the width of the 95 % interval of the difference, for this figure alone.
    pub half_width: f64,
    /// The largest difference that counts as the same.
    pub tolerance: f64,
    /// The verdict.
    pub outcome: ChangeOutcome,
}

/// The verdict on a case with another assumed value.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "OtherOutcome")]
pub struct Dependence {
    /// The path of the value.
    pub path: String,
    /// The other value.
    pub value: String,
    /// The name of the case.
    pub case: String,
    /// Its verdict then.
    pub outcome: ChangeOutcome,
}

impl Change {
    /// The new model beside the old one. Its rows are the metrics that are not the same, those that decide a case first.
    pub fn consequences(&self) -> Consequences {
        let all = self.cases.iter().enumerate().flat_map(|(at, case)| {
            let differing = case
                .figures
                .iter()
                .filter(|it| it.outcome != ChangeOutcome::Same);
            differing.map(move |figure| figure.row(at))
        });
        Consequences {
            choice: Choice::None,
            settings: [&self.new, &self.old]
                .map(|name| TableColumn {
                    name: name.clone(),
                    rank: 1,
                })
                .into(),
            baseline: Some(1),
            scenarios: self.cases.iter().map(|case| case.name.clone()).collect(),
            has_slos: false,
            has_several_workloads: true,
            rows: all.collect(),
        }
    }
}

impl ChangedFigure {
    fn row(&self, case: usize) -> Consequence {
        let is_unclear = self.outcome == ChangeOutcome::Unclear;
        let advantage = Advantage {
            mean: self.loss() * self.tolerance,
            half_width: (!is_unclear).then_some(self.half_width),
            tolerance: self.tolerance,
        };
        let [new, old] = [self.new, self.old].map(|value| Effect {
            value: Some(value),
            ..Effect::default()
        });
        Consequence {
            scenario: Some(case),
            subject: Subject::Other,
            metric: self.metric.clone(),
            unit: self.unit,
            target: None,
            period_s: None,
            cells: vec![
                new,
                Effect {
                    advantage: Some(advantage),
                    ..old
                },
            ],
        }
    }

    /// The difference in tolerances; above 0 if the figure got worse.
    pub(crate) fn loss(&self) -> f64 {
        let rise = (self.new - self.old) / self.tolerance;
        if self.unit == Unit::Ratio && self.harm().is_none() {
            -rise
        } else {
            rise
        }
    }

    /// The harm that it measures, such as wrong orders.
    pub fn harm(&self) -> Option<Harm> {
        Harm::named(self.metric.rsplit('.').next()?)
    }

    /// Sorts the figure that matters most to the front.
    pub(super) fn order(&self, other: &Self) -> std::cmp::Ordering {
        let size = other.loss().abs().total_cmp(&self.loss().abs());
        self.outcome.cmp(&other.outcome).then(size)
    }
}
