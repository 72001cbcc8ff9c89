//! The one judge of objectives, for all commands: met, missed or unclear.
//!
//! An objective is met or missed if the bounds of its metric are both on one side of the target. It is never met while a
//! recurring fault has struck too seldom. The objectives together are as weak as the weakest of them. They are met if
//! each is met at the level of a single one (an intersection-union test: R. L. Berger, "Multiparameter hypothesis
//! testing and acceptance sampling", Technometrics 24, 1982).

use super::compliance::{Compliance, ObjectiveVerdict};
use super::doubt::{NO_REQUESTS, UNFINISHED, doubt};
use crate::measure::metrics::{Metric, find_metric};
use crate::measure::objectives::{Objective, objectives_of};
use crate::measure::sample::{ERROR, Sample};
use crate::record::Estimate;
use crate::record::Verdict;
use crate::record::replication::ReplicationResult;
use model::Model;

/// A workload with fewer requests in a replication would keep every load of a search unclear.
const SPARSE: f64 = 30.0;

/// The objectives of a model.
#[derive(Clone, Debug)]
pub(crate) struct Objectives(Vec<Criterion>);

/// An objective, as replications are judged by it.
#[derive(Clone, Debug)]
pub(crate) struct Criterion {
    pub(crate) objective: Objective,
    /// The position of its metric in a replication.
    pub(super) at: usize,
    /// The target, or what an error budget allows a single run.
    pub(super) limit: f64,
}

/// The judgement of one load.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Judgement {
    pub(crate) verdict: Verdict,
    /// By objective.
    pub(crate) each: Vec<ObjectiveVerdict>,
    /// By objective: by how much the estimate is better than the target, as a share of the best possible margin;
    /// minus infinity if nothing was measured.
    pub(crate) margins: Vec<f64>,
}

impl Judgement {
    /// Of a load that has not been run.
    pub(crate) const NONE: Self = Self {
        verdict: Verdict::Unclear,
        each: Vec::new(),
        margins: Vec::new(),
    };
}

impl Objectives {
    /// The objectives that `run` judges, for a load that lasts as long as their period.
    pub(crate) fn lasting(model: &Model, metrics: &[Metric]) -> Self {
        Self::with_limits(model, metrics, |objective| objective.target)
    }

    /// The objectives as `run` judges them, for runs with this many measured seconds.
    pub(crate) fn in_run(model: &Model, metrics: &[Metric], seconds: f64) -> Self {
        Self::with_limits(model, metrics, |objective| objective.limit(seconds))
    }

    /// The same with further objectives, which have no error budget.
    pub(crate) fn and(mut self, more: &[Objective], metrics: &[Metric]) -> Self {
        self.0.extend(
            more.iter()
                .filter_map(|it| Criterion::of(it.clone(), it.target, metrics)),
        );
        self
    }

    fn with_limits(model: &Model, metrics: &[Metric], limit: impl Fn(&Objective) -> f64) -> Self {
        let judged = |objective: Objective| {
            let limit = limit(&objective);
            Criterion::of(objective, limit, metrics)
        };
        Self(
            objectives_of(model)
                .into_iter()
                .filter_map(judged)
                .collect(),
        )
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Objective> {
        self.0.iter().map(|judged| &judged.objective)
    }

    pub(crate) fn judged(&self) -> impl Iterator<Item = &Criterion> {
        self.0.iter()
    }

    /// By the 95 % intervals; all are unclear if a replication did not finish. `None` without objectives.
    pub(crate) fn compliance(&self, sample: &Sample<'_>, is_finished: bool) -> Option<Compliance> {
        let judge = |criterion: &Criterion| {
            let judged = criterion.judge(sample, ERROR, ERROR);
            if is_finished {
                return judged;
            }
            ObjectiveVerdict {
                verdict: Verdict::Unclear,
                doubt: Some(UNFINISHED.to_owned()),
                ..judged
            }
        };
        let objectives: Vec<ObjectiveVerdict> = self.0.iter().map(judge).collect();
        Some(Compliance {
            verdict: Verdict::weakest(objectives.iter().map(|judged| judged.verdict))?,
            sure: self.0.iter().all(|criterion| criterion.is_sure(sample)),
            objectives,
        })
    }

    /// Judges a load of a search, so that a wrong verdict has at most this probability: the objectives share that of a
    /// wrong miss (Bonferroni). A load that drives a replication into a limit of the simulator is too high. An
    /// objective of a sparse workload is left out while it is unclear and its value is good.
    pub(crate) fn judge(&self, sample: &Sample<'_>, is_finished: bool, error: f64) -> Judgement {
        let shared = error / self.0.len().max(1) as f64;
        let each: Vec<ObjectiveVerdict> = (self.0.iter())
            .map(|criterion| criterion.judge(sample, error, shared))
            .collect();
        let margins = self.0.iter().zip(&each).map(|(criterion, judged)| {
            let value = judged.value.mean.or(criterion.objective.unmeasured());
            value.map_or(f64::NEG_INFINITY, |value| criterion.margin(value))
        });
        let cut = (!is_finished).then_some(Verdict::Missed);
        let counted = self.0.iter().zip(&each).filter(|(criterion, judged)| {
            let is_good = judged.value.mean.is_some_and(|it| criterion.is_met(it));
            let is_sparse = || criterion.issued(sample).is_some_and(|n| n < SPARSE);
            !(judged.verdict == Verdict::Unclear && is_good && is_sparse())
        });
        let verdicts = counted.map(|(_, judged)| judged.verdict).chain(cut);
        Judgement {
            verdict: Verdict::weakest(verdicts).unwrap_or(Verdict::Unclear),
            margins: margins.collect(),
            each,
        }
    }
}

impl Criterion {
    fn of(objective: Objective, limit: f64, metrics: &[Metric]) -> Option<Self> {
        let at = find_metric(metrics, &objective.metric())?;
        Some(Self {
            objective,
            at,
            limit,
        })
    }

    pub(crate) fn value(&self, run: &ReplicationResult) -> Option<f64> {
        run.values[self.at].or_else(|| self.objective.unmeasured())
    }

    /// Whether a value is good enough.
    pub(super) fn is_met(&self, value: f64) -> bool {
        self.margin(value) >= 0.0
    }

    /// Whether its verdict has a known probability of being wrong.
    pub(super) fn is_sure(&self, sample: &Sample<'_>) -> bool {
        let bounds = sample.bounds(self.at, ERROR);
        bounds.map_or(sample.tally.replications > 1, |bounds| bounds.is_sure)
    }

    /// A wrong *met*, and a wrong *missed*, have at most these probabilities.
    fn judge(&self, sample: &Sample<'_>, if_met: f64, if_missed: f64) -> ObjectiveVerdict {
        let shown = sample.bounds(self.at, ERROR);
        let sides = |error: f64| {
            let bounds = if error == ERROR {
                shown
            } else {
                sample.bounds(self.at, error)
            }?;
            Some((
                bounds,
                [bounds.low, bounds.high].map(|end| self.is_met(end)),
            ))
        };
        // Bounds take long to compute, and those around a good value are never both bad.
        let is_good = shown.is_some_and(|bounds| self.is_met(bounds.value));
        let if_missed = if is_good { None } else { sides(if_missed) };
        let seldom = sample.tally.seldom().next();
        let (verdict, doubt) = match (sides(if_met), if_missed) {
            (_, Some((_, [false, false]))) => (Verdict::Missed, None),
            (Some((_, [true, true])), _) if seldom.is_none() => (Verdict::Met, None),
            (Some((bounds, _)), _) => (Verdict::Unclear, Some(doubt(self, sample, &bounds))),
            (None, _) if self.objective.unmeasured().is_some() => match seldom {
                None => (Verdict::Met, None),
                Some(fault) => (Verdict::Unclear, Some(super::seldom(fault, sample.tally))),
            },
            (None, _) if self.issued(sample) == Some(0.0) => {
                (Verdict::Unclear, Some(NO_REQUESTS.to_owned()))
            }
            // Requests were made, and none was answered.
            (None, _) => (Verdict::Missed, None),
        };
        ObjectiveVerdict {
            objective: self.objective.clone(),
            value: shown.map_or_else(Estimate::default, |bounds| bounds.estimate()),
            verdict,
            doubt,
        }
    }

    /// The mean number of requests of its workload in a replication.
    fn issued(&self, sample: &Sample<'_>) -> Option<f64> {
        let issued = format!("{}.issued", self.objective.workload);
        sample.record(find_metric(sample.metrics, &issued)?).mean
    }

    /// Above zero if a value is better than the limit: 1 for no latency at all, or no failure.
    pub(crate) fn margin(&self, value: f64) -> f64 {
        let limit = self.limit;
        if self.objective.is_least() {
            (value - limit) / if limit < 1.0 { 1.0 - limit } else { 1.0 }
        } else if limit > 0.0 {
            1.0 - value / limit
        } else {
            limit - value
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::measure::metrics::Unit;

    fn criterion(objective: &str, target: f64, unit: Unit) -> Criterion {
        Criterion {
            objective: Objective {
                objective: objective.into(),
                workload: "users".into(),
                target,
                unit,
                period_s: None,
            },
            at: 0,
            limit: target,
        }
    }

    #[test]
    fn all_are_to_be_met_and_one_is_enough_to_miss() {
        use Verdict::{Met, Missed, Unclear};
        assert_eq!(Verdict::weakest([Met, Met]), Some(Met));
        assert_eq!(Verdict::weakest([Met, Unclear]), Some(Unclear));
        assert_eq!(Verdict::weakest([Unclear, Missed, Met]), Some(Missed));
        assert_eq!(Verdict::weakest([]), None);
    }

    /// An upper limit of a ratio, such as that of `degraded`, is missed above it.
    #[test]
    fn a_ratio_has_an_upper_limit_unless_it_is_an_availability() {
        let degraded = |target| criterion("degraded", target, Unit::Ratio);
        assert!(degraded(0.01).is_met(0.005) && !degraded(0.01).is_met(0.015));
        assert!(degraded(0.0).is_met(0.0) && !degraded(0.0).is_met(0.001));
        assert!(criterion("availability", 0.99, Unit::Ratio).is_met(0.995));
    }

    #[test]
    fn margins_are_shares_of_what_the_target_leaves() {
        let availability = criterion("availability", 0.99, Unit::Ratio);
        assert!((availability.margin(0.995) - 0.5).abs() < 1e-9);
        let latency = criterion("latency.p99", 50.0, Unit::Milliseconds);
        assert!((latency.margin(40.0) - 0.2).abs() < 1e-9);
    }
}
