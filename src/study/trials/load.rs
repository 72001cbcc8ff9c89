//! The load of a workload, or of all together, as one number, and the same model with another load.
//!
//! All rates are scaled by the same factor, so a mix keeps its shares and a profile its shape.

use model::Model;
use record::error::StudyError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use sorted::Order;

/// Workloads whose rate can be changed.
#[derive(Clone, Debug)]
pub struct Load {
    /// Their positions in the model, the largest first.
    workloads: Vec<usize>,
    shares: Vec<Share>,
    own: f64,
}

/// A workload of a mix.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ShareOfMix")]
pub struct Share {
    /// Its name.
    pub workload: String,
    /// Its share of the load, 0..=1.
    pub share: f64,
}

impl Load {
    /// The workload with this name; without a name, all workloads that have a rate.
    ///
    /// # Errors
    ///
    /// [`StudyError::NoSuch`] for a name that the model does not have, [`StudyError::NoRate`] if there is no rate.
    pub fn of(model: &Model, name: Option<&str>) -> Result<Self, StudyError> {
        let wanted = match name {
            Some(name) => vec![find_workload(model, name)?],
            None => (0..model.workloads.len()).collect(),
        };
        let rated = |at: &usize| Some((*at, model.workloads[*at].source.rate()?));
        let mut rated: Vec<(usize, f64)> = wanted.iter().filter_map(rated).collect();
        if rated.is_empty() {
            let first = &model.workloads[wanted[0]];
            return Err(StudyError::NoRate {
                workload: first.name.clone(),
                source_kind: first.source.why_no_rate(),
            });
        }
        let own: f64 = rated.iter().map(|(_, rate)| rate).sum();
        rated.order_by(|a, b| b.1.total_cmp(&a.1));
        let share = |(at, rate): &(usize, f64)| Share {
            workload: model.workloads[*at].name.clone(),
            share: rate / own,
        };
        Ok(Self {
            workloads: rated.iter().map(|(at, _)| *at).collect(),
            shares: rated.iter().map(share).collect(),
            own,
        })
    }

    /// The name of the largest workload.
    pub fn name(&self) -> &str {
        &self.shares[0].workload
    }

    /// The names of all, the largest first.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.shares.iter().map(|share| &*share.workload)
    }

    /// The workloads of a mix, the largest first; none if there is only one.
    pub fn mix(&self) -> Vec<Share> {
        let is_mix = self.shares.len() > 1;
        self.shares.iter().filter(|_| is_mix).cloned().collect()
    }

    /// The positions of the workloads in the model.
    pub fn workloads(&self) -> &[usize] {
        &self.workloads
    }

    /// The position of the first of them.
    pub fn workload(&self) -> usize {
        self.workloads[0]
    }

    /// The load in the model, in requests per second: the sum of the [rates](model::Source::rate).
    pub fn own(&self) -> f64 {
        self.own
    }

    /// The model with this load, in requests per second, above 0.
    pub fn at(&self, model: &Model, rate: f64) -> Model {
        let mut model = model.clone();
        for at in &self.workloads {
            let source = &mut model.workloads[*at].source;
            if self.workloads.len() == 1 {
                source.set_rate(rate);
            } else {
                source.scale(rate / self.own);
            }
        }
        model
    }
}

/// What grows, in words: the name of a workload, or "all workloads" of a mix.
pub fn grown<'a>(workload: &'a str, mix: &[Share]) -> &'a str {
    if mix.is_empty() {
        workload
    } else {
        "all workloads"
    }
}

/// The position of the workload with this name.
pub fn find_workload(model: &Model, name: &str) -> Result<usize, StudyError> {
    let names = model.workloads.iter().map(|workload| &workload.name);
    let found = names.clone().position(|known| known == name);
    found.ok_or_else(|| StudyError::no_such("workload", name, names.cloned()))
}
