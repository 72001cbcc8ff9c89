//! How the cells of a sweep are compared, drawn and repeated. None of it changes a cell.

use super::{Outline, is_condition};
use crate::shell::kept_flags;
use model::{Experiment, SCENARIO, Sampling, Set, StatedDesign, Template, split_scenario};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use trials::fairness::changes_conditions;

/// What an experiment states about its axes, each of which is given by its path.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SweepDesign {
    /// `None` if the experiment does not say.
    pub conditions: Option<Vec<String>>,
    /// The values of the baseline, as YAML.
    pub baseline: BTreeMap<String, String>,
    /// `x`, `lines` and `panels`.
    pub places: [Option<String>; 3],
    /// Whether `x_scale` is `log`; `None` without the key.
    pub is_x_log: Option<bool>,
    /// The same for `y_scale`.
    pub is_y_log: Option<bool>,
    /// The ends of the axis of the metrics, as they are written.
    pub y_range: Option<[String; 2]>,
    /// Whether a varied scenario changes what happens to the model.
    pub is_scenario_condition: bool,
    /// Whether the cells are a Latin hypercube or a Sobol sequence.
    pub is_sampled: bool,
    /// Whether a constraint compares two varied paths.
    pub has_ties: bool,
    /// By path or metric.
    pub labels: BTreeMap<String, String>,
    /// What each command that repeats the sweep ends with, quoted for a shell.
    pub flags: String,
}

impl SweepDesign {
    /// That of an experiment which this process runs.
    pub(super) fn new(experiment: &Experiment, template: &Template) -> Self {
        let StatedDesign {
            conditions,
            baseline,
            places,
            is_x_log,
            is_y_log,
            y_range,
            labels,
        } = experiment.design.clone();
        let is_varied = |path: &str| experiment.vary.iter().any(|axis| axis.path == path);
        Self {
            is_sampled: matches!(
                experiment.sampling,
                Sampling::LatinHypercube(_) | Sampling::Sobol(_)
            ),
            has_ties: experiment.constraints.iter().any(|it| is_varied(&it.right)),
            is_x_log,
            is_y_log,
            y_range,
            is_scenario_condition: varies_conditions_by_scenario(experiment, template),
            conditions,
            baseline,
            places,
            labels,
            flags: kept_flags(),
        }
    }

    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }

    /// Whether a varied path is a condition. By default, a service time or a rate of failures is one if the sweep has another choice.
    pub(super) fn is_condition(&self, outline: &Outline, path: &str) -> bool {
        let is_of_work = |path: &str| {
            path.starts_with("services.")
                && path
                    .split('.')
                    .skip(4)
                    .any(|key| matches!(key, "compute" | "wait" | "fail"))
        };
        let is_condition =
            |path: &str| is_condition(path) || path == SCENARIO && self.is_scenario_condition;
        let is_choice = |path: &str| !is_condition(path) && !is_of_work(path);
        is_condition(path)
            || match &self.conditions {
                Some(stated) => stated.iter().any(|own| own == path),
                None => is_of_work(path) && outline.axes.iter().any(|axis| is_choice(&axis.path)),
            }
    }
}

fn varies_conditions_by_scenario(experiment: &Experiment, template: &Template) -> bool {
    let Some(axis) = experiment.vary.iter().find(|axis| axis.path == SCENARIO) else {
        return false;
    };
    let names =
        (0..axis.len()).filter_map(|at| split_scenario(&[Set::new(SCENARIO, axis.value(at))]).0);
    let names = Vec::from_iter(names);
    template.loaded(&[]).is_ok_and(|plain| {
        template.scenarios(&plain).iter().flatten().any(|own| {
            names.contains(&own.name) && changes_conditions(&plain.model, &own.model, &own.sets)
        })
    })
}
