//! Harm that no purchase prevents, such as the orders that a crash cuts off. It is a finding, and does not block the plan.
//!
//! A lower load is like more of every resource. So if a test misses nothing but the limit of a harm, the same case is run at a
//! load at which nothing queues. What happens there too is allowed from then on, and what the load adds to it still counts.

use super::setup::Setup;
use crate::bottleneck::most_utilized;
use crate::size::Trial;
use measure::exhausted::QUEUEING;
use measure::objectives::compliance::holds;
use measure::objectives::{Objective, ObjectiveVerdict, objectives_of};
use model::Model;
use record::Harm;
use record::error::StudyError;
use sorted::Order;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use trials::baseline::{TOLERANCE, percent};
use trials::bench::Bench;
use trials::conditions::{Conditions, LoadLevel, Lost};
use trials::effort::{Depth, Effort};
use trials::loss::Loss;
use trials::outcome::Outcome;
use trials::quantity::significant;
use trials::times::Times;

/// The shares of a test's load at which its harm is sought. The next is taken while requests still queue.
const LOW_LOAD_SHARES: [f64; 3] = [0.25, 0.06, 0.015];
/// A harm that shows there is sought again at a load that is so many times lower, in runs that are as many times longer.
const STILL_LOWER: f64 = 8.0;
/// The runs at a low load. They are doubled until the harm shows, since a crash may hit nothing in most of them.
const MIN_RUNS: u32 = 8;
const MAX_RUNS: u32 = 256;
/// A crash cuts off more of the work that stays longer. So under load, a small harm may grow by this multiple of itself.
const GROWTH_UNDER_LOAD: f64 = 2.0;
/// A crash hits a few orders or messages by chance, so the limit of its harm allows at least so many in a run.
const MIN_HITS: f64 = 3.0;

/// The tests in which a harm happens. Each includes those after it.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) enum When {
    /// With everything up.
    Always,
    /// With a place that is down from the start.
    AfterLoss,
    /// With one that is lost under load.
    AtLoss,
}

/// A harm that also happens at a low load.
struct Finding {
    when: When,
    /// What the plan allows of it.
    limit: Objective,
    /// Its share at the low load.
    share: f64,
    /// The place that was lost, if any.
    without: Option<String>,
    /// Whether the model has a limit of its own for it, which is then missed.
    is_stated: bool,
}

/// The findings so far. The setups of all mixes share them.
#[derive(Clone, Default)]
pub(super) struct Harms(Arc<Mutex<Vec<Finding>>>);

impl Harms {
    fn all(&self) -> MutexGuard<'_, Vec<Finding>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The limits of some findings. The highest limit of a harm comes last.
    fn limits(&self, counts: impl Fn(&Finding) -> bool) -> Vec<Objective> {
        let all = self.all();
        let own = all.iter().filter(|it| counts(it));
        let mut limits = Vec::from_iter(own.map(|it| it.limit.clone()));
        limits.order_by(|a, b| a.target.total_cmp(&b.target));
        limits
    }

    pub(super) fn has(&self, when: When) -> bool {
        self.all().iter().any(|it| it.when == when)
    }

    /// One sentence for each harm.
    pub(super) fn sentences(&self) -> Vec<String> {
        self.all().iter().map(Finding::sentence).collect()
    }
}

impl Finding {
    fn sentence(&self) -> String {
        let (metric, key) = (self.limit.metric(), self.limit.path());
        let [share, limit] = [self.share, self.limit.target].map(percent);
        let case = match &self.without {
            Some(place) => format!("when `{place}` is lost"),
            None => "with everything up".to_owned(),
        };
        let advice = if self.is_stated {
            format!(", which is more than `{key}` does")
        } else if self.limit.can_be_stated() {
            format!("; set your own limit with `{key}`")
        } else {
            String::new()
        };
        format!(
            "no purchase prevents `{metric}`: it is {share} % {case}, even at a low load; the plan allows {limit} %{advice}"
        )
    }
}

/// The harms that a trial misses, if it misses nothing else. A backlog that grows is always a matter of capacity.
pub(super) fn only_missed_harms(trial: &Trial) -> Vec<&ObjectiveVerdict> {
    let all = trial.objectives.iter();
    let missed = Vec::from_iter(all.filter(|it| !holds(&it.objective, it.verdict, it.value.mean)));
    let is_harm = |it: &&ObjectiveVerdict| it.objective.harm().is_some_and(|it| it != Harm::Growth);
    // A spare instance may prevent what the outage of a whole service does.
    if !trial.holds && trial.lost.is_empty() && missed.iter().all(is_harm) {
        missed
    } else {
        Vec::new()
    }
}

fn verdict_on<'o>(outcome: &'o Outcome<'_>, harm: &Objective) -> Option<&'o ObjectiveVerdict> {
    let mut all = outcome.judgement.each.iter().map(|it| &it.one);
    all.find(|it| it.objective.metric() == harm.metric())
}

/// Whether some runs have none of a harm, but are too few to show that it is rarer than in a trial that `missed` its limit.
fn is_undecided(calm: &Outcome<'_>, missed: &ObjectiveVerdict) -> bool {
    verdict_on(calm, &missed.objective).is_some_and(|found| {
        let is_rarer = found.value.high.is_some() && found.value.high < missed.value.low;
        found.value.mean == Some(0.0) && !is_rarer
    })
}

impl<'a> Setup<'a> {
    /// The bench for questions of capacity, which allows the harm that no purchase prevents.
    pub(super) fn allowing_harm(&self, when: When) -> Bench<'a> {
        self.allowing(|it| it.when <= when)
    }

    /// The bench for the verdicts of the table. A limit that the model states stays, and so do all if there is harm with everything up.
    pub(super) fn for_verdicts(&self, when: When) -> Bench<'a> {
        let is_calm = !self.harms.has(When::Always);
        self.allowing(|it| is_calm && it.when <= when && !it.is_stated)
    }

    fn allowing(&self, counts: impl Fn(&Finding) -> bool) -> Bench<'a> {
        let mut bench = self.bench.clone();
        for limit in self.harms.limits(counts) {
            bench.baseline.set(limit);
        }
        bench
    }

    /// Looks for the harm of a trial at a low load of this model. Returns whether more harm is allowed from now on.
    pub(super) fn examine_harm(&self, trial: &Trial, model: &Model) -> Result<bool, StudyError> {
        let is_after_loss = trial.without.is_some();
        let known = self
            .harms
            .limits(|it| is_after_loss || it.when == When::Always);
        let mut allows_more = false;
        for missed in only_missed_harms(trial) {
            let metric = missed.objective.metric();
            let own = known.iter().rfind(|it| it.metric() == metric);
            let allowed = own.unwrap_or(&missed.objective).target;
            if missed.value.mean > Some(allowed)
                && let Some(finding) = self.at_low_load(missed, trial, model)?
                && finding.limit.target > allowed
            {
                let mut all = self.harms.all();
                all.retain(|it| {
                    it.limit.metric() != metric || it.without.is_some() != is_after_loss
                });
                all.push(finding);
                allows_more = true;
            }
        }
        Ok(allows_more)
    }

    /// `None` if the harm is a matter of capacity: it is within its limit at a low load, or clearly larger in the trial.
    fn at_low_load(
        &self,
        missed: &ObjectiveVerdict,
        trial: &Trial,
        model: &Model,
    ) -> Result<Option<Finding>, StudyError> {
        let harm = &missed.objective;
        let loss = trial
            .without
            .as_ref()
            .and_then(|it| it.parse::<Loss>().ok());
        if loss.is_none() && trial.without.is_some() {
            return Ok(None);
        }
        let awaits_all = Depth::BROAD.awaits_all_services;
        let lost = loss
            .clone()
            .map(|loss| Lost::under_load(model, loss, awaits_all));
        let conditions = Conditions {
            loss: lost.transpose()?,
            ..Conditions::default()
        };
        let Some((mut calm, load_share)) = self.without_queueing(model, &conditions)? else {
            return Ok(None);
        };
        while calm.replications() < MAX_RUNS && is_undecided(&calm, missed) {
            let count = 2 * calm.replications();
            self.bench.extend([&mut calm], count)?;
        }
        let found = verdict_on(&calm, harm).filter(|it| it.value.mean > Some(it.objective.target));
        let Some((share, high)) = found.and_then(|it| Some((it.value.mean?, it.value.high))) else {
            return Ok(None);
        };
        // The upper end of the interval counts, because a rare harm is seen only a few times.
        let high = high.unwrap_or(share);
        let mut target = high + (GROWTH_UNDER_LOAD * high).min(TOLERANCE);
        if missed.value.low > Some(target) {
            return Ok(None);
        }
        // Queueing may do a little harm even at the low load. What does not depend on the load stays at a still lower one.
        let steady = Conditions::without(loss.as_ref())
            .at(LoadLevel::Factor(load_share / STILL_LOWER))
            .lasting(Times::of(model).longer(STILL_LOWER));
        let effort = Effort::exactly(calm.replications());
        let steady = self.bench.test_model(model.clone(), &steady, effort)?;
        let when = match (loss, steady.variant.mean(harm.key()) > Some(0.0)) {
            (None, false) => return Ok(None),
            (None, true) => When::Always,
            (Some(_), true) => When::AfterLoss,
            (Some(_), false) => When::AtLoss,
        };
        if when == When::AtLoss {
            // The run with the least harm had at least one hit.
            let shares = calm.variant.values(harm.key()).into_iter().flatten();
            let one_hit = shares.filter(|it| *it > 0.0).fold(1.0, f64::min) * load_share;
            target = target.max(MIN_HITS * one_hit);
        }
        Ok(Some(Finding {
            when,
            limit: Objective {
                target: significant(target, 2),
                ..harm.clone()
            },
            share,
            without: trial.without.clone(),
            is_stated: (objectives_of(model).iter()).any(|it| it.metric() == harm.metric()),
        }))
    }

    /// Runs at the first share of the model's load at which nothing queues, and that share.
    fn without_queueing(
        &self,
        model: &Model,
        conditions: &Conditions,
    ) -> Result<Option<(Outcome<'a>, f64)>, StudyError> {
        for share in LOW_LOAD_SHARES {
            let conditions = conditions.clone().at(LoadLevel::Factor(share));
            let effort = Effort::exactly(MIN_RUNS);
            let calm = self.bench.test_model(model.clone(), &conditions, effort)?;
            if most_utilized(&calm.variant).is_none_or(|used| used.busy < QUEUEING) {
                return Ok(Some((calm, share)));
            }
        }
        Ok(None)
    }
}
