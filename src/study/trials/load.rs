//! The load of a workload, or of all together, as one number, and the same model with another load.
//!
//! All rates are scaled by the same factor, so a mix keeps its shares and a profile its shape.

use crate::StudyError;
use model::Model;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
        rated.sort_by(|a, b| b.1.total_cmp(&a.1));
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
    pub(crate) fn workloads(&self) -> &[usize] {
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
pub(crate) fn grown<'a>(workload: &'a str, mix: &[Share]) -> &'a str {
    if mix.is_empty() {
        workload
    } else {
        "all workloads"
    }
}

/// The position of the workload with this name.
pub(crate) fn find_workload(model: &Model, name: &str) -> Result<usize, StudyError> {
    let names = model.workloads.iter().map(|workload| &workload.name);
    let found = names.clone().position(|known| known == name);
    found.ok_or_else(|| StudyError::no_such("workload", name, names.cloned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing;
    use proptest::prelude::*;

    fn model_of(source: &str) -> Model {
        testing::model(&format!(
            "services: {{s: {{endpoints: {{e: [{{compute: 1ms}}]}}}}}}\n\
             workloads: {{users: {{target: s.e, {source}}}}}\n"
        ))
    }

    #[test]
    fn rates_by_hand() {
        let own = |source: &str| Load::of(&model_of(source), None).map(|load| load.own());
        assert_eq!(own("arrivals: {poisson: {rate: 120/s}}").unwrap(), 120.0);
        let profile =
            "arrivals: {deterministic: {rate: [{at: 0s, rate: 5/s}, {at: 9s, rate: 8/s}]}}";
        assert_eq!(own(profile).unwrap(), 8.0);
        assert_eq!(
            own("arrivals: {renewal: {uniform: {low: 10ms, high: 30ms}}}").unwrap(),
            50.0
        );
        // 3 s of 10/s and 1 s of 50/s: 80 requests in 4 s.
        let mmpp = "arrivals: {mmpp: {states: [{rate: 10/s, hold: 3s}, {rate: 50/s, hold: 1s}]}}";
        assert_eq!(own(mmpp).unwrap(), 20.0);
        for none in [
            "closed: {users: 3, think: 1s}",
            "batch: {size: 5}",
            "arrivals: {poisson: {rate: 0/s}}",
        ] {
            let error = own(none).unwrap_err();
            assert!(
                matches!(error, StudyError::NoRate { .. }),
                "{none}: {error}"
            );
            assert!(error.to_string().contains("poisson"), "{error}");
        }
    }

    #[test]
    fn all_grow_unless_one_is_named() {
        let model = testing::model(
            "services: {s: {endpoints: {e: []}}}\n\
             workloads:\n  users: {target: s.e, arrivals: {poisson: {rate: 1/s}}}\n  \
             robots: {target: s.e, arrivals: {poisson: {rate: 2/s}}}\n",
        );
        let all = Load::of(&model, None).unwrap();
        assert_eq!((all.own(), all.name()), (3.0, "robots"));
        let grown = all.at(&model, 12.0).workloads;
        assert_eq!(
            [0, 1].map(|at| grown[at].source.rate()),
            [Some(4.0), Some(8.0)]
        );
        assert_eq!(Load::of(&model, Some("robots")).unwrap().own(), 2.0);
        let error = Load::of(&model, Some("user")).unwrap_err().to_string();
        assert!(error.contains("did you mean `users`"), "{error}");
    }

    proptest! {
        /// A workload gets the requested rate, whatever its own rate is.
        #[test]
        fn a_load_is_reached(source in prop::sample::select(vec![
            "arrivals: {poisson: {rate: 120/s}}",
            "arrivals: {deterministic: {rate: [{at: 0s, rate: 5/s}, {at: 9s, rate: 8/s, ramp: 2s}]}}",
            "arrivals: {renewal: 20ms}",
            "arrivals: {renewal: {lognormal: {p50: 20ms, p99: 90ms}}}",
            "arrivals: {renewal: {gamma: {mean: 20ms, cv: 0.5}}}",
            "arrivals: {renewal: {weibull: {scale: 20ms, shape: 0.7}}}",
            "arrivals: {renewal: {pareto: {minimum: 2ms, shape: 1.5, maximum: 1s}}}",
            "arrivals: {renewal: {hyperexponential: {mean: 20ms, cv: 3}}}",
            "arrivals: {renewal: {normal: {mean: 20ms, sd: 15ms}}}",
            "arrivals: {renewal: {mixture: [{weight: 1, value: 2ms}, {weight: 2, value: {erlang: {k: 3, mean: 9ms}}}]}}",
            "arrivals: {mmpp: {states: [{rate: 10/s, hold: 3s}, {rate: 50/s, hold: {exponential: {mean: 1s}}}]}}",
        ]), rate in 0.01..1e5f64) {
            let model = model_of(source);
            let load = Load::of(&model, None).unwrap();
            prop_assert_eq!(&load.at(&model, load.own()), &model);
            let other = Load::of(&load.at(&model, rate), None).unwrap();
            // Constant gaps are whole nanoseconds.
            prop_assert!((other.own() / rate - 1.0).abs() < 1e-4, "{} for {rate}", other.own());
        }
    }
}
