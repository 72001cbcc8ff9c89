//! Harm that no purchase prevents, such as the orders that a crash cuts off. It is a finding, and does not block the plan.
//!
//! A lower load is like more of every resource. So if a test misses nothing but the limit of a harm, the same case is run at a
//! load at which nothing queues. What happens there too is allowed from then on, and what the load adds to it still counts.

use super::setup::Setup;
use crate::StudyError;
use crate::measure::exhausted::QUEUEING;
use crate::measure::objectives::compliance::holds;
use crate::measure::objectives::{Objective, ObjectiveVerdict, objectives_of};
use crate::record::Harm;
use crate::search::bottleneck::most_utilized;
use crate::search::size::Trial;
use crate::trials::baseline::{TOLERANCE, percent};
use crate::trials::bench::Bench;
use crate::trials::conditions::{Conditions, LoadLevel, Lost};
use crate::trials::effort::{Depth, Effort};
use crate::trials::loss::Loss;
use crate::trials::outcome::Outcome;
use crate::trials::quantity::significant;
use model::Model;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The shares of a test's load at which its harm is sought. The next is taken while requests still queue.
const LOW_LOAD_SHARES: [f64; 3] = [0.25, 0.06, 0.015];
/// The runs at a low load. They are doubled until the harm shows, since a crash may hit nothing in most of them.
const MIN_RUNS: u32 = 8;
const MAX_RUNS: u32 = 64;
/// A crash cuts off more of the work that stays longer. So under load, a small harm may grow by this multiple of itself.
const GROWTH_UNDER_LOAD: f64 = 2.0;

/// A harm that also happens at a low load.
struct Finding {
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

    /// The limits of the plan, after a loss or with everything up. The highest limit of a harm comes last.
    fn limits(&self, is_after_loss: bool) -> Vec<Objective> {
        let all = self.all();
        let own = all
            .iter()
            .filter(|it| is_after_loss || it.without.is_none());
        let mut limits = Vec::from_iter(own.map(|it| it.limit.clone()));
        limits.sort_by(|a, b| a.target.total_cmp(&b.target));
        limits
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
            "`{metric}` is {share} % {case}, even at a low load, so no purchase prevents it; the plan allows {limit} %{advice}"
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

impl<'a> Setup<'a> {
    /// The bench for questions of capacity, which allows the harm that no purchase prevents.
    pub(super) fn allowing_harm(&self, is_after_loss: bool) -> Bench<'a> {
        let mut bench = self.bench.clone();
        for limit in self.harms.limits(is_after_loss) {
            bench.baseline.set(limit);
        }
        bench
    }

    /// The bench for the verdicts after a loss. A limit that the model states stays, and so does one that is missed with everything up.
    pub(super) fn for_verdicts_after_loss(&self) -> Bench<'a> {
        let (mut bench, all) = (self.bench.clone(), self.harms.all());
        if all.iter().all(|it| it.without.is_some()) {
            for finding in all.iter().filter(|it| !it.is_stated) {
                bench.baseline.set(finding.limit.clone());
            }
        }
        bench
    }

    /// Looks for the harm of a trial at a low load of this model. Returns whether more harm is allowed from now on.
    pub(super) fn examine_harm(&self, trial: &Trial, model: &Model) -> Result<bool, StudyError> {
        let is_after_loss = trial.without.is_some();
        let known = self.harms.limits(is_after_loss);
        let allowed = |harm: &Objective| {
            let own = known.iter().rfind(|it| it.metric() == harm.metric());
            own.map_or(harm.target, |limit| limit.target)
        };
        let mut missed = only_missed_harms(trial);
        missed.retain(|it| it.value.mean > Some(allowed(&it.objective)));
        if missed.is_empty() {
            return Ok(false);
        }
        let Some(mut calm) = self.at_low_load(trial, model)? else {
            return Ok(false);
        };
        let mut allows_more = false;
        for missed in missed {
            let harm = &missed.objective;
            while calm.variant.mean(harm.key()) == Some(0.0) && calm.replications() < MAX_RUNS {
                let count = 2 * calm.replications();
                self.bench.extend([&mut calm], count)?;
            }
            let mut all = calm.judgement.each.iter().map(|it| &it.one);
            let Some(found) = all.find(|it| it.objective.metric() == harm.metric()) else {
                continue;
            };
            let Some(share) = found.value.mean else {
                continue;
            };
            // The upper end of the interval counts, because a rare harm is seen only a few times.
            let high = found.value.high.unwrap_or(share);
            let target = significant(high + (GROWTH_UNDER_LOAD * high).min(TOLERANCE), 2);
            // A harm that is within its limit at the low load, or clearly larger at the trial's, is a matter of capacity.
            let grows = missed.value.low > Some(target);
            if share <= found.objective.target || grows || target <= allowed(harm) {
                continue;
            }
            let mut findings = self.harms.all();
            findings.retain(|it| {
                it.limit.metric() != harm.metric() || it.without.is_some() != is_after_loss
            });
            findings.push(Finding {
                limit: Objective {
                    target,
                    ..harm.clone()
                },
                share,
                without: trial.without.clone(),
                is_stated: (objectives_of(model).iter()).any(|it| it.metric() == harm.metric()),
            });
            allows_more = true;
        }
        Ok(allows_more)
    }

    /// The case of a trial at a load at which nothing queues; `None` if there is none, or the model lacks the lost place.
    fn at_low_load(&self, trial: &Trial, model: &Model) -> Result<Option<Outcome<'a>>, StudyError> {
        let mut conditions = Conditions::default();
        if let Some(place) = &trial.without {
            let loss = place.parse::<Loss>().ok();
            let Some(loss) = loss.filter(|loss| loss.places(model).is_ok()) else {
                return Ok(None);
            };
            let awaits_all = Depth::BROAD.awaits_all_services;
            conditions.loss = Some(Lost::under_load(model, loss, awaits_all)?);
        }
        for share in LOW_LOAD_SHARES {
            conditions.load = LoadLevel::Factor(share);
            let effort = Effort::exactly(MIN_RUNS);
            let calm = self.bench.test_model(model.clone(), &conditions, effort)?;
            if most_utilized(&calm.variant).is_none_or(|used| used.busy < QUEUEING) {
                return Ok(Some(calm));
            }
        }
        Ok(None)
    }
}
