//! How the cells of a sweep are compared, drawn and repeated. None of it changes a cell, and it is stored beside the outline.

use super::{Outline, SweepRecord, is_condition};
use crate::search::shell::kept_flags;
use model::internal::{StatedDesign, stated_design};
use model::{Experiment, Sampling};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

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
    pub fn new(experiment: &Experiment) -> Self {
        let StatedDesign {
            conditions,
            baseline,
            places,
            is_x_log,
            is_y_log,
            labels,
        } = stated_design(experiment);
        let is_varied = |path: &str| experiment.vary.iter().any(|axis| axis.path == path);
        Self {
            is_sampled: matches!(
                experiment.sampling,
                Sampling::LatinHypercube(_) | Sampling::Sobol(_)
            ),
            has_ties: experiment.constraints.iter().any(|it| is_varied(&it.right)),
            is_x_log,
            is_y_log,
            conditions,
            baseline,
            places,
            labels,
            flags: kept_flags().to_owned(),
        }
    }

    /// That of a finished sweep.
    pub fn of(record: &SweepRecord) -> &Self {
        &record.design
    }

    /// The same record with this design.
    pub fn given_to(self, mut record: SweepRecord) -> SweepRecord {
        record.design = self;
        record
    }

    /// Whether a varied path is a condition. By default, a service time is a condition if the sweep has another choice.
    pub(super) fn is_condition(&self, outline: &Outline, path: &str) -> bool {
        let is_service_time = |path: &str| {
            path.starts_with("services.")
                && path
                    .split('.')
                    .skip(4)
                    .any(|key| key == "compute" || key == "wait")
        };
        let is_choice = |path: &str| !is_condition(path) && !is_service_time(path);
        is_condition(path)
            || match &self.conditions {
                Some(stated) => stated.iter().any(|own| own == path),
                None => {
                    is_service_time(path) && outline.axes.iter().any(|axis| is_choice(&axis.path))
                }
            }
    }
}
