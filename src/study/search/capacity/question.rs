//! What the searches of one question share, and the record of all its cases.

use super::case::{Search, SearchResult, curve_runs};
use super::runner::LoadRunner;
use super::{Bounded, CONFIDENCE, Capacity, CapacityPlan, Case};
use crate::{losses, rounded, saturation};
use clock::Duration;
use itertools::{Itertools, chain};
use measure::objectives::doubt::default_limit;
use measure::objectives::{Judged, Verdict};
use model::{Model, Slo};
use record::error::StudyError;
use trials::bench::ModelBench;
use trials::conditions::Conditions;
use trials::load::Load;
use trials::peak::{scaled_out, scaling};
use trials::progress::Progress;

/// Autoscalers are tested at this share of the capacity, where their maximum leaves a margin.
const AUTOSCALED_SHARE: f64 = 0.9;
const HELD: &str = "each rate is held at its peak; `--whole-run` simulates the whole load profile";

/// A model whose capacity is asked, with its baseline.
pub struct CapacityQuestion<'a> {
    pub(crate) model: &'a Model,
    pub(crate) plan: &'a CapacityPlan,
    pub(crate) bench: ModelBench<'a>,
    /// False if the load profile and the autoscalers stay as they are written.
    pub(crate) is_steady: bool,
    /// For how long a load profile is held at its peak, if it is.
    pub(crate) held: Option<Duration>,
    /// The SLOs of a model without any.
    pub(crate) derived: Option<Slo>,
}

impl<'a> CapacityQuestion<'a> {
    /// Measures the baseline. If the question `is_steady`, a load profile is held at its peak, and autoscalers at their maximum.
    ///
    /// # Errors
    /// [`StudyError::NoObjective`] for a model without `slo` that answers nothing; those of [`Load::of`] and
    /// [`Loss::from`](crate::Loss::from).
    pub fn new(
        model: &'a Model,
        plan: &'a CapacityPlan,
        is_steady: bool,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        Load::of(model, plan.workload.as_deref())?;
        plan.without
            .iter()
            .try_for_each(|loss| loss.places(model).map(drop))?;
        let mut bench = ModelBench::for_models(plan.seed, progress);
        let derived = saturation::derived(model, &bench)?;
        let held = bench.measure_baseline(model, model, is_steady)?;
        Ok(Self {
            model,
            plan,
            bench,
            is_steady,
            held,
            derived,
        })
    }

    /// A variant of the model as its loads are tested.
    pub(super) fn prepared(&self, mut model: Model) -> Result<Model, StudyError> {
        model.slo = self.derived.clone().unwrap_or(model.slo);
        if self.is_steady {
            model = scaled_out(model);
        }
        Conditions::peak(&model, self.held)
            .unwrap_or_default()
            .apply(model)
    }

    /// The runners of a variant of the model: the complete system, then each loss.
    pub(super) fn cases(&self, model: Model) -> Result<Vec<LoadRunner<'a>>, StudyError> {
        let model = self.prepared(model)?;
        let losses = chain([None], self.plan.without.iter().map(Some));
        losses
            .map(|loss| LoadRunner::new(model.clone(), loss, self))
            .collect()
    }

    /// Searches for the capacity of each case.
    ///
    /// The record is the same, byte for byte, for any number of threads. After a stop, it has what was found so far.
    ///
    /// # Errors
    /// [`StudyError::Stopped`] when it was stopped before a load was tested; those of [`Loss::from`](crate::Loss::from).
    pub fn search(&self) -> Result<Capacity, StudyError> {
        let (plan, progress) = (self.plan, self.bench.progress);
        let runners = self.cases(self.model.clone())?;
        let (model, load, wanted) = (
            runners[0].model.clone(),
            runners[0].load.clone(),
            runners.len(),
        );
        progress.reserve(likely_time(&model, plan, wanted));
        let mut found: Vec<SearchResult> = Vec::new();
        for (at, runner) in runners.into_iter().enumerate() {
            let intact = found.first().map(|found| &found.case);
            let first = intact.and_then(|case| case.capacity);
            let search = Search {
                runner,
                plan,
                later: likely_time(&model, plan, wanted - at - 1),
                tested: Vec::new(),
            };
            let mut result = match search.case(first.unwrap_or(load.own())) {
                Err(StudyError::Stopped) if !found.is_empty() => break,
                other => other?,
            };
            if let Some(intact) = intact {
                let loss = &plan.without[at - 1];
                result.case.lost = losses::gone(&model, loss).map(|[lost, _]| lost)?;
                result.case.left = ratio(&result.case, intact);
                result.case.without = loss.to_string();
            }
            found.push(result);
            if progress.is_stopped() {
                break;
            }
        }
        let objectives = shown(&mut found);
        let limits = objectives.iter().filter(|judged| judged.is_limit());
        let default_limits = Vec::from_iter(limits.map(|limit| limit.one.objective.clone()));
        let notes = default_limits.iter().map(default_limit);
        let mut notes = Vec::from_iter(notes.map(|doubt| doubt.to_string()));
        if notes.is_empty() {
            notes = self.bench.baseline.notes(&model);
        }
        let warnings = chain!(
            self.derived.as_ref().map(|_| saturation::NOTE.to_owned()),
            self.slow_autoscalers(&found[0].case),
            self.held.map(|_| HELD.to_owned()),
            notes,
            found
                .iter()
                .flat_map(|found| &found.warnings)
                .unique()
                .cloned()
        );
        Ok(Capacity {
            assumptions: None,
            default_limits: default_limits.iter().map(|limit| limit.metric()).collect(),
            stopped: progress
                .is_stopped()
                .then(|| stopped(&progress.why_stopped(), &found, wanted)),
            model: model.name.clone(),
            workload: load.name().to_owned(),
            mix: load.mix(),
            seed: plan.seed.unwrap_or(model.run.seed),
            simulated_s: found[0].duration.as_secs_f64(),
            own_load: load.own(),
            within: plan.within,
            precise: found
                .iter()
                .all(|found| is_precise(&found.case, plan.within)),
            confidence: CONFIDENCE,
            warnings: warnings.collect(),
            objectives: objectives
                .into_iter()
                .map(|judged| judged.one.objective)
                .collect(),
            violations: found.iter().map(|found| found.violations).sum(),
            cases: found.into_iter().map(|found| found.case).collect(),
        })
    }

    /// The finding that the model as it is written misses its SLOs below the capacity of its autoscalers' maximum.
    fn slow_autoscalers(&self, case: &Case) -> Option<String> {
        scaling(self.model).next().filter(|_| self.is_steady)?;
        let mut model = self.model.clone();
        model.slo = self.derived.clone().unwrap_or(model.slo);
        let runner = LoadRunner::new(model, None, self).ok()?;
        let capacity = case.capacity.or(case.low)?;
        let own = Some(runner.load.own()).filter(|own| *own < capacity);
        let misses = |load: &f64| {
            runner
                .glance(*load)
                .is_ok_and(|point| !point.outcome.judgement.holds())
        };
        let load = rounded(chain(own, [AUTOSCALED_SHARE * capacity]).find(misses)?);
        let names = scaling(self.model).join("`, `");
        Some(format!(
            "this capacity needs `{names}` at `autoscale.max`, but scaling up is too slow: as written, the model misses its SLOs at {load}/s; raise `autoscale.min`"
        ))
    }
}

/// The objectives without the implied ones that limit no capacity, which are also taken out of the cases.
fn shown(found: &mut [SearchResult]) -> Vec<Judged> {
    let mut shown = Vec::new();
    for judged in found[0].objectives.clone() {
        let at = shown.len();
        let limits = |case: &Case| {
            let lowest = case.loads.first().and_then(|load| load.objectives.get(at));
            case.limits.contains(&judged.one.objective)
                || lowest.is_some_and(|own| own.verdict != Verdict::Met)
        };
        if !judged.is_implied || found.iter().any(|found| limits(&found.case)) {
            shown.push(judged);
        } else {
            let loads = found.iter_mut().flat_map(|found| &mut found.case.loads);
            for load in loads.filter(|load| at < load.objectives.len()) {
                load.objectives.remove(at);
            }
        }
    }
    shown
}

/// An estimate of the simulated time of all searches: a few quick runs, half of the maximum number of replications on
/// both sides of the capacity, and the curve.
fn likely_time(model: &Model, plan: &CapacityPlan, cases: usize) -> Duration {
    let most = u64::from(plan.most.max(plan.replications));
    let runs = 16 + most + curve_runs(plan);
    let runs = runs.saturating_mul(cases as u64);
    model.run.duration.saturating_mul(runs)
}

/// How far the search has come.
fn stopped(why: &str, found: &[SearchResult], wanted: usize) -> String {
    let done = found.iter().filter(|found| found.is_complete).count();
    match wanted {
        1 => format!("{why} before the search and its curve were finished"),
        _ => format!("{why} after {done} of {wanted} searches"),
    }
}

fn is_precise(case: &Case, within: f64) -> bool {
    case.low
        .zip(case.high)
        .is_some_and(|(low, high)| high - low <= within * low)
}

/// The ratio of two capacities; `None` if either was not found.
fn ratio(case: &Case, to: &Case) -> Option<Bounded> {
    Some(Bounded {
        value: case.estimate? / to.estimate?,
        low: case.low? / to.high?,
        high: case.high? / to.low?,
    })
}
