//! Whether replications meet the objectives, and how certain that is.
//!
//! An objective is judged by Student's interval of its mean over replications. It is met or missed if the whole
//! interval lies on one side of the target, otherwise undecided. The objectives are met if each of them is
//! met at the level of a single one (an intersection-union test: R. L. Berger, "Multiparameter hypothesis
//! testing and acceptance sampling", Technometrics 24, 1982). They are missed if one is missed at the level that
//! all share (Bonferroni).

use crate::keywords::keywords;
use crate::metrics::{Metric, find_metric};
use crate::objectives::{Objective, objectives_of};
use crate::replicator::ReplicationResult;
use model::Model;
use stats::{Interval, Summary};

keywords! {
    /// Whether something is met.
    Verdict {
        /// Met, with certainty.
        Met = "met",
        /// Missed, with certainty.
        Missed = "missed",
        /// Too close to say.
        Unclear = "unclear",
    }
}

/// The objectives of a model.
#[derive(Clone, Debug)]
pub(crate) struct Objectives(Vec<Criterion>);

/// An objective, as replications are judged by it.
#[derive(Clone, Debug)]
pub(crate) struct Criterion {
    pub(crate) objective: Objective,
    /// The position of its metric in a replication.
    at: usize,
    /// The target, or what an error budget allows a single run.
    limit: f64,
}

/// The judgement of one load.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Judgement {
    pub(crate) verdict: Verdict,
    /// By objective.
    pub(crate) each: Vec<Verdict>,
    /// By objective: by how much the mean is better than the target, as a share of the best possible margin;
    /// minus infinity if a replication measured nothing.
    pub(crate) margins: Vec<f64>,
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

    fn with_limits(model: &Model, metrics: &[Metric], limit: impl Fn(&Objective) -> f64) -> Self {
        let judged = |objective: Objective| {
            Some(Criterion {
                at: find_metric(metrics, &objective.metric())?,
                limit: limit(&objective),
                objective,
            })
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

    /// The measurements of each objective.
    pub(crate) fn values<'t>(
        &'t self,
        runs: &'t [ReplicationResult],
    ) -> impl Iterator<Item = Summary> + 't {
        self.0.iter().map(move |criterion| {
            let values = runs.iter().filter_map(|run| criterion.value(run));
            values.collect()
        })
    }

    /// Judges a load by its replications, so that a wrong verdict has at most this probability.
    pub(crate) fn judge(&self, runs: &[ReplicationResult], error: f64) -> Judgement {
        let cut = runs.iter().any(|run| run.cut.is_some());
        let missing = |criterion: &Criterion| runs.iter().any(|run| criterion.value(run).is_none());
        let shared = error / self.0.len().max(1) as f64;
        let (mut each, mut margins, mut missed) = (Vec::new(), Vec::new(), cut);
        for (criterion, values) in self.0.iter().zip(self.values(runs)) {
            if missing(criterion) {
                each.push(Verdict::Missed);
                margins.push(f64::NEG_INFINITY);
                missed = true;
                continue;
            }
            each.push(criterion.side(&values, error));
            missed |= criterion.side(&values, shared) == Verdict::Missed;
            margins.push(criterion.margin(values.mean().unwrap_or(f64::NAN)));
        }
        let verdict = if missed {
            Verdict::Missed
        } else if each.iter().all(|verdict| *verdict == Verdict::Met) {
            Verdict::Met
        } else {
            Verdict::Unclear
        };
        Judgement {
            verdict,
            each,
            margins,
        }
    }
}

impl Criterion {
    pub(crate) fn value(&self, run: &ReplicationResult) -> Option<f64> {
        run.values[self.at].or_else(|| self.objective.unmeasured())
    }

    /// Whether a value is good enough.
    fn is_met(&self, value: f64) -> bool {
        self.margin(value) >= 0.0
    }

    /// On which side of its limit a mean lies; wrong with at most this probability.
    fn side(&self, values: &Summary, error: f64) -> Verdict {
        let Some(Interval { low, high }) = values.interval(1.0 - 2.0 * error) else {
            return Verdict::Unclear;
        };
        self.verdict(low, high)
    }

    /// The verdict on an interval with these ends.
    pub(crate) fn verdict(&self, low: f64, high: f64) -> Verdict {
        match (self.is_met(low), self.is_met(high)) {
            (true, true) => Verdict::Met,
            (false, false) => Verdict::Missed,
            _ => Verdict::Unclear,
        }
    }

    /// Above zero if a value is better than the limit: 1 for no latency at all, or no failure.
    pub(crate) fn margin(&self, value: f64) -> f64 {
        let limit = self.limit;
        match self.objective.is_least() {
            true if limit < 1.0 => (value - limit) / (1.0 - limit),
            true => value - limit,
            false if limit > 0.0 => 1.0 - value / limit,
            false => limit - value,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::Unit;

    fn objective(objective: &str, target: f64, unit: Unit, at: usize) -> Criterion {
        Criterion {
            objective: Objective {
                objective: objective.into(),
                workload: "users".into(),
                target,
                unit,
                period_s: None,
            },
            at,
            limit: target,
        }
    }

    fn objectives() -> Objectives {
        Objectives(vec![
            objective("availability", 0.99, Unit::Ratio, 0),
            objective("latency.p99", 50.0, Unit::Milliseconds, 1),
        ])
    }

    fn runs(values: &[[Option<f64>; 2]]) -> Vec<ReplicationResult> {
        let run = |(number, values): (usize, &[Option<f64>; 2])| ReplicationResult {
            replication: number as u32,
            values: values.to_vec(),
            events: 1,
            fingerprint: 0,
            cut: None,
            violations: Vec::new(),
            within: None,
        };
        values.iter().enumerate().map(run).collect()
    }

    fn judged(values: &[(f64, f64)]) -> (Verdict, Vec<Verdict>) {
        let values: Vec<_> = values.iter().map(|(a, l)| [Some(*a), Some(*l)]).collect();
        let judgement = objectives().judge(&runs(&values), 0.025);
        (judgement.verdict, judgement.each)
    }

    #[test]
    fn all_are_to_be_met_and_one_is_enough_to_miss() {
        use Verdict::{Met, Missed, Unclear};
        assert_eq!(judged(&[(1.0, 30.0), (1.0, 31.0)]), (Met, vec![Met, Met]));
        let late = judged(&[(1.0, 70.0), (1.0, 70.1)]);
        assert_eq!(late, (Missed, vec![Met, Missed]));
        // Mean 49, half-width 12.7 · 1: 36 … 62.
        let close = judged(&[(1.0, 48.0), (1.0, 50.0)]);
        assert_eq!(close, (Unclear, vec![Met, Unclear]));
        assert_eq!(
            judged(&[(1.0, 30.0)]).0,
            Unclear,
            "one says nothing of its spread"
        );
    }

    /// One objective is missed at 5 %, but not at the half of it that two are to share.
    #[test]
    fn a_miss_must_be_sure_among_all() {
        // Mean 50.5, s/√n = 0.1: t = 5, and one-sided 5 % and 2.5 % of one degree of freedom are
        // 6.314 and 12.706.
        let values = runs(&[[Some(1.0), Some(50.4)], [Some(1.0), Some(50.6)]]);
        let at = |error| objectives().judge(&values, error).verdict;
        assert_eq!(at(0.2), Verdict::Missed);
        assert_eq!(at(0.1), Verdict::Unclear);
        assert_eq!(objectives().judge(&values, 0.1).each[1], Verdict::Missed);
    }

    #[test]
    fn an_empty_or_cut_off_replication_misses_the_objectives() {
        let none = objectives().judge(&runs(&[[Some(1.0), None], [Some(1.0), Some(1.0)]]), 0.025);
        assert_eq!(none.verdict, Verdict::Missed);
        assert_eq!(none.margins[1], f64::NEG_INFINITY);
        let mut cut = runs(&[[Some(1.0), Some(1.0)]; 2]);
        cut[1].cut = Some("too many in flight".into());
        assert_eq!(objectives().judge(&cut, 0.025).verdict, Verdict::Missed);
    }

    /// An upper limit of a ratio, such as that of `degraded`, is missed above it.
    #[test]
    fn a_ratio_has_an_upper_limit_unless_it_is_an_availability() {
        let degraded = |target| objective("degraded", target, Unit::Ratio, 0);
        assert!(degraded(0.01).is_met(0.005) && !degraded(0.01).is_met(0.015));
        assert!(degraded(0.0).is_met(0.0) && !degraded(0.0).is_met(0.001));
        assert!(objective("availability", 0.99, Unit::Ratio, 0).is_met(0.995));
    }

    #[test]
    fn margins_are_shares_of_what_the_target_leaves() {
        let found = objectives().judge(&runs(&[[Some(0.995), Some(40.0)]; 2]), 0.025);
        assert!((found.margins[0] - 0.5).abs() < 1e-9, "{found:?}");
        assert!((found.margins[1] - 0.2).abs() < 1e-9, "{found:?}");
    }
}
