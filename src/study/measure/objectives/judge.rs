//! The one judge of objectives, for all commands: met, missed or unclear.
//!
//! An objective is met or missed if the bounds of its metric are both on one side of the target. It is never met while a
//! recurring fault has struck too seldom. The objectives together are as weak as the weakest of them. They are met if
//! each is met at the level of a single one (an intersection-union test: R. L. Berger, "Multiparameter hypothesis
//! testing and acceptance sampling", Technometrics 24, 1982).
//!
//! A [`Harm`] that the model states no objective for has an implied one: none of it. An implied objective needs no
//! evidence. It is met while its value is good, and is then not shown.

use super::compliance::{Compliance, ObjectiveVerdict};
use super::doubt::{
    AFTERMATH, NO_MESSAGES, NO_REQUESTS, NOT_STEADY, UNFINISHED, default_limit, doubt, no_interval,
    overspent,
};
use super::judgement::{Judged, Judgement, WORST};
use crate::key::{Figure, Kind, MetricKey};
use crate::metrics::Metrics;
use crate::objectives::{Objective, objectives_of};
use crate::sample::{Bounds, ERROR, Sample};
use model::Model;
use record::{Doubt, Estimate, Harm, Verdict, Withheld};

/// A stable backlog seems to grow now and then: by less than this share on average, or in fewer of the replications.
const BY_CHANCE: f64 = 0.001;
const RARELY: f64 = 0.15;
/// Where no harm is allowed, each such share of it lowers the margin by 1.
const STEP: f64 = 0.01;
/// Growth is certain in more of the replications. A queue without messages is starved by less availability.
const MOST: f64 = 0.5;

/// The margin of an objective that only its mean meets: just missed.
const FLATTERED_MARGIN: f64 = -0.05;

/// The objectives of a model, then the implied ones.
#[derive(Clone, Debug)]
pub struct Objectives(Vec<Criterion>);

/// An objective, as replications are judged by it.
#[derive(Clone, Debug)]
pub struct Criterion {
    pub objective: Objective,
    pub is_implied: bool,
    /// The position of its metric in a replication.
    pub at: usize,
}

impl Objectives {
    pub fn of(model: &Model, metrics: &Metrics) -> Self {
        let stated = objectives_of(model).into_iter().filter_map(|objective| {
            Some(Criterion {
                at: metrics.position(objective.key())?,

                is_implied: false,
                objective,
            })
        });
        let mut all = Vec::from_iter(stated);
        let stated = all.len();
        for (at, metric) in metrics.iter().enumerate() {
            if let Some((of, harm)) = metric.harm()
                && all[..stated].iter().all(|it| it.at != at)
            {
                let limit = if harm == Harm::Growth { BY_CHANCE } else { 0.0 };
                let objective = Objective::share(of, harm.name(), limit);
                all.push(Criterion::implied(objective, at));
            }
        }
        Self(all)
    }

    /// Adds further implied objectives, which replace those of the same metrics. The limit of a harm also replaces a stated one.
    pub fn and(mut self, more: &[Objective], metrics: &Metrics) -> Self {
        for objective in more {
            if let Some(at) = metrics.position(objective.key()) {
                let stated = self.0.iter_mut().find(|it| !it.is_implied && it.at == at);
                if let Some(stated) = stated.filter(|_| objective.harm().is_some()) {
                    stated.objective.target = objective.target;
                    continue;
                }
                self.0.retain(|it| !it.is_implied || it.at != at);
                self.0.push(Criterion::implied(objective.clone(), at));
            }
        }
        self
    }

    /// Judges the objectives that are shown by their 95 % intervals; none is met without one, and all are unclear if a
    /// replication did not finish.
    pub(super) fn shown<'c>(
        &'c self,
        sample: &Sample<'_>,
        is_finished: bool,
    ) -> Vec<(&'c Criterion, Judged)> {
        let each = self.0.iter().zip(self.each(sample, ERROR, ERROR));
        let shown = each.filter(|(_, judged)| judged.is_shown());
        let finished = |(criterion, mut judged): (&'c Criterion, Judged)| {
            let needs_interval =
                judged.one.verdict == Verdict::Met && criterion.objective.target > 0.0;
            if !is_finished {
                judged.doubt(UNFINISHED.to_owned());
            } else if needs_interval && !criterion.is_sure(sample) {
                judged.doubt(no_interval());
            }
            (criterion, judged)
        };
        shown.map(finished).collect()
    }

    /// `None` without objectives and without harm.
    pub fn compliance(&self, sample: &Sample<'_>, is_finished: bool) -> Option<Compliance> {
        let (criteria, objectives): (Vec<_>, Vec<_>) = self
            .shown(sample, is_finished)
            .into_iter()
            .map(|(criterion, judged)| (criterion, judged.one))
            .unzip();
        Some(Compliance {
            verdict: Verdict::weakest(objectives.iter().map(|judged| judged.verdict))?,
            sure: criteria.iter().all(|criterion| criterion.is_sure(sample)),
            objectives,
        })
    }

    /// Judges a setting of a search, so that a wrong verdict has at most this probability: the stated objectives share
    /// that of a wrong miss (Bonferroni).
    pub fn judge(&self, sample: &Sample<'_>, is_finished: bool, error: f64) -> Judgement {
        let stated = self.0.iter().filter(|it| !it.is_implied).count();
        let mut each = self.each(sample, error, error / stated.max(1) as f64);
        // Searches go by the means where a verdict is unclear, and these leave out what did not happen.
        for (criterion, judged) in self.0.iter().zip(&mut each) {
            if judged.one.verdict == Verdict::Unclear && criterion.is_flattered(sample) {
                judged.margin = judged.margin.min(FLATTERED_MARGIN);
            }
        }
        Judgement::of(each, is_finished)
    }

    /// However good the figures of a workload or a queue are so far, they are not met while it falls behind. Orders
    /// may pass through any of them.
    fn each(&self, sample: &Sample<'_>, if_met: f64, if_missed: f64) -> Vec<Judged> {
        let mut each = Vec::from_iter(self.0.iter().map(|it| it.judge(sample, if_met, if_missed)));
        let is_behind = |it: &&Judged| {
            let harm = it.one.objective.harm();
            it.margin < 0.0 && matches!(harm, Some(Harm::Growth | Harm::Hanging))
        };
        let behind = each.iter().filter(is_behind);
        let behind = Vec::from_iter(behind.map(|it| it.one.objective.workload.clone()));
        for judged in each.iter_mut().filter(|it| !it.is_implied) {
            let one = &judged.one;
            let is_of_orders = || matches!(one.objective.key().figure, Figure::Completion(_));
            if one.verdict == Verdict::Met
                && behind
                    .iter()
                    .any(|it| is_of_orders() || *it == one.objective.workload)
            {
                judged.doubt(NOT_STEADY.to_owned());
            }
        }
        each
    }
}

impl Criterion {
    pub fn implied(objective: Objective, at: usize) -> Self {
        Self {
            is_implied: true,
            objective,
            at,
        }
    }

    /// The bounds of its metric over its period, if they are not those of the run.
    fn over_period(&self, sample: &Sample<'_>, error: f64) -> Option<Bounds> {
        sample.over_period(self.at, self.objective.period_s?, error)
    }

    /// Whether a value is good enough.
    pub fn is_met(&self, value: f64) -> bool {
        self.objective.margin(value) >= 0.0
    }

    /// Whether its verdict has a known probability of being wrong.
    pub(super) fn is_sure(&self, sample: &Sample<'_>) -> bool {
        if sample.tally.replications == 1 {
            return sample.tally.within_run.contains(&self.at);
        }
        sample
            .bounds(self.at, ERROR)
            .is_none_or(|bounds| bounds.is_sure)
    }

    /// Whether its mean leaves out a collapse, or the requests that users did not send.
    fn is_flattered(&self, sample: &Sample<'_>) -> bool {
        let withheld = sample
            .bounds(self.at, ERROR)
            .and_then(|bounds| bounds.withheld);
        !self.is_implied && (sample.tally.collapses > 0 || withheld == Some(Withheld::Unsent))
    }

    /// A wrong *met*, and a wrong *missed*, have at most these probabilities.
    fn judge(&self, sample: &Sample<'_>, if_met: f64, if_missed: f64) -> Judged {
        let is_chance =
            self.objective.harm() == Some(Harm::Growth) && sample.frequency(self.at) < RARELY;
        let shown = sample.bounds(self.at, ERROR);
        let value = self.over_period(sample, ERROR).or(shown);
        let value = value.map(|bounds| if is_chance { 0.0 } else { bounds.value });
        let (verdict, doubt) = match value {
            Some(value) => self.verdict(sample, value, [if_met, if_missed]),
            None => self.unmeasured(sample),
        };
        let margin = match value {
            Some(value) => self.objective.margin(value).max(WORST),
            None if verdict == Verdict::Missed => WORST,
            None => 1.0,
        };
        let one = ObjectiveVerdict {
            objective: self.objective.clone(),
            // Growth by chance is judged as none, so it is shown as none.
            value: match shown {
                Some(_) if is_chance => Estimate {
                    mean: value,
                    low: value,
                    high: value,
                },
                _ => shown.map_or_else(Estimate::default, |bounds| bounds.estimate()),
            },
            verdict,
            doubt: if self.is_implied && self.objective.harm().is_none() {
                Some(default_limit(&self.objective))
            } else {
                doubt.map(Doubt::unsettled)
            },
        };
        Judged {
            one,
            margin,
            is_implied: self.is_implied,
        }
    }

    fn verdict(
        &self,
        sample: &Sample<'_>,
        value: f64,
        [if_met, if_missed]: [f64; 2],
    ) -> (Verdict, Option<String>) {
        let (is_good, harm) = (self.is_met(value), self.objective.harm());
        let allows_none = harm.is_some() && self.objective.target == 0.0;
        if is_good && (self.is_implied || allows_none) {
            return (Verdict::Met, None);
        }
        if allows_none || harm == Some(Harm::Growth) && sample.frequency(self.at) > MOST {
            return (Verdict::Missed, None);
        }
        let error = if is_good { if_met } else { if_missed };
        let over_period = self.over_period(sample, error);
        let bounds = over_period
            .or_else(|| sample.bounds(self.at, error))
            .expect("it has a value");
        match [bounds.low, bounds.high].map(|end| self.is_met(end)) {
            [false, false] => (Verdict::Missed, overspent(&self.objective, sample, value)),
            [true, true] if sample.tally.seldom().next().is_none() => (Verdict::Met, None),
            _ if over_period.is_some() && sample.tally.collapses == 0 => {
                (Verdict::Unclear, Some(AFTERMATH.to_owned()))
            }
            _ => (Verdict::Unclear, Some(doubt(self, sample, &bounds))),
        }
    }

    /// Without traffic nothing is met. It is missed if the system is the reason.
    fn unmeasured(&self, sample: &Sample<'_>) -> (Verdict, Option<String>) {
        let key = self.objective.key();
        let mut shares = sample.metrics.keys(Kind::Workload, Figure::Availability);
        let is_down = |key| match sample.mean(key) {
            Some(share) => share < MOST,
            None => is_kept_waiting(sample, key),
        };
        let (is_starved, why) = match key.kind {
            _ if self.is_implied => return (Verdict::Met, None),
            Kind::Queue => (shares.any(is_down), NO_MESSAGES),
            Kind::Orders => (shares.any(is_down), NO_REQUESTS),
            _ => (is_kept_waiting(sample, key), NO_REQUESTS),
        };
        if is_starved {
            (Verdict::Missed, None)
        } else {
            (Verdict::Unclear, Some(why.to_owned()))
        }
    }
}

impl Objective {
    /// Above zero if a value is better than the limit: 1 for no latency at all, or no failure.
    pub fn margin(&self, value: f64) -> f64 {
        let limit = self.target;
        if self.is_least() {
            (value - limit) / if limit < 1.0 { 1.0 - limit } else { 1.0 }
        } else if limit > 0.0 {
            1.0 - value / limit
        } else if self.harm().is_none() {
            limit - value
        } else if value > 0.0 {
            -1.0 - value / STEP
        } else {
            1.0
        }
    }
}

/// Whether a workload that got no answer has asked for one, after the warm-up or in it.
fn is_kept_waiting(sample: &Sample<'_>, workload: MetricKey<'_>) -> bool {
    let is_there = |figure| sample.mean(workload.with(figure)) > Some(0.0);
    is_there(Figure::Issued) || is_there(Figure::Hanging)
}
