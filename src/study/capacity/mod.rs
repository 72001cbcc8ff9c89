//! The capacity of a model: the highest load of a workload at which all objectives are met, with the curve of
//! lower loads, and the same with some instances lost.
//!
//! A few quick runs estimate it (`rough.rs`). Then a load on either side is tested until the objectives are
//! certainly met, or missed (`sure.rs`). All loads share their seeds (common random numbers). With a
//! probability of 95 %, no test of a capacity is wrong, and it lies in the interval.

mod bottleneck;
mod confirm;
mod crossing;
mod curve;
mod estimate;
mod judge;
mod losses;
mod period;
mod record;
mod runner;

pub(crate) use judge::Goals;
pub use judge::Verdict;
pub use record::{
    Bottleneck, Capacity, Case, Goal, GoalRecord, Latencies, LoadRecord, Outcome, Resource, Span,
};

use crate::StudyError;
use crate::load::Load;
use crate::loss::Loss;
use crate::progress::Progress;
use crate::run::Options;
use crate::search::{FURTHEST_DOWN, FURTHEST_UP, rounded};
use crate::trial::Trials;
use clock::{Duration, Instant};
use cluster::Limits;
use confirm::{Requirements, Test, bracket, find};
use curve::{crossing, knee, over, recorded};
use estimate::look_around;
use model::Model;
use period::{Period, last_fault};
use runner::{LoadRunner, MeasuredLoad};

/// Of all intervals of a case together.
const CONFIDENCE: f64 = 0.95;
/// The curve extends to this multiple of the capacity.
const BEYOND: f64 = 1.2;
/// With fewer requests in a run, a load cannot be judged.
const FEWEST_REQUESTS: f64 = 100.0;

/// The settings of a search for the capacity.
#[derive(Clone, Debug)]
pub struct CapacityPlan {
    /// The workload whose load is varied; not needed if only one has a rate.
    pub workload: Option<String>,
    /// The losses, each of which is a case of its own.
    pub without: Vec<Loss>,
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// The initial number of replications of a load; at least 2.
    pub replications: u32,
    /// The maximum number of replications, reached by doubling.
    pub most: u32,
    /// The desired width of the interval, as a share of the load; above 0.
    pub within: f64,
    /// The number of loads on the curve, in addition to those of the search.
    pub points: u32,
    /// For each replication.
    pub limits: Limits,
}

/// Searches for the capacity on the current rayon pool.
///
/// The record is the same, byte for byte, for any number of threads. If `progress` requests a stop, it has what
/// was found so far.
///
/// # Errors
/// [`StudyError::Stopped`] when it was stopped before a load was tested; [`StudyError::NoObjective`] for a
/// model without `slo`; those of [`Load::of`] and [`Loss::from`].
pub fn capacity(
    model: &Model,
    plan: &CapacityPlan,
    progress: &Progress,
) -> Result<Capacity, StudyError> {
    let load = Load::of(model, plan.workload.as_deref())?;
    let losses = plan.without.iter().map(|loss| loss.from(model));
    let losses: Vec<Model> = losses.collect::<Result<_, _>>()?;
    let options = Options {
        seed: plan.seed,
        replications: None,
        limits: plan.limits,
    };
    let metrics = Trials::metrics_of(model, &options, progress);
    let goals = Goals::lasting(model, &metrics);
    if goals.is_empty() {
        return Err(StudyError::NoObjective);
    }
    let wanted = 1 + losses.len();
    progress.foresee(likely_time(model, plan, wanted));

    let mut found: Vec<SearchResult> = Vec::new();
    let names = plan.without.iter().map(Loss::to_string);
    let all = std::iter::once((String::new(), model)).chain(names.zip(&losses));
    for (at, (without, model)) in all.enumerate() {
        let intact = found.first().map(|found| found.case.clone());
        let first = intact.as_ref().and_then(|case| case.capacity);
        // A system with a loss has its own figures.
        let metrics = Trials::metrics_of(model, &options, progress);
        let runner = LoadRunner {
            load: &load,
            goals: &goals,
            metrics: &metrics,
            period: Period::of(model, &metrics),
            options: &options,
            progress,
        };
        let search = Search {
            runner,
            plan,
            later: likely_time(model, plan, wanted - at - 1),
        };
        let mut one = match search.case(model, first.unwrap_or(load.own())) {
            Err(StudyError::Stopped) if !found.is_empty() => break,
            other => other?,
        };
        if at > 0 {
            one.case.lost = losses::gone(model, &plan.without[at - 1])?;
        }
        one.case.left = intact.and_then(|intact| ratio(&one.case, &intact));
        one.case.without = without;
        found.push(one);
        if progress.is_stopped() {
            break;
        }
    }
    Ok(Capacity {
        stopped: progress.is_stopped().then(|| stopped(&found, wanted)),
        model: model.name.clone(),
        workload: load.name().to_owned(),
        seed: plan.seed.unwrap_or(model.run.seed),
        simulated_s: model.run.duration.as_secs_f64(),
        own_load: load.own(),
        within: plan.within,
        precise: found
            .iter()
            .all(|found| is_precise(&found.case, plan.within)),
        confidence: CONFIDENCE,
        objectives: goals.all().cloned().collect(),
        warnings: about_period(model)
            .into_iter()
            .chain(warnings(&found))
            .collect(),
        violations: found.iter().map(|found| found.violations).sum(),
        cases: found.into_iter().map(|found| found.case).collect(),
    })
}

/// An estimate of the simulated time of all searches: a few quick runs, half of the maximum number of replications on
/// both sides of the capacity, and the curve.
fn likely_time(model: &Model, plan: &CapacityPlan, cases: usize) -> Duration {
    let most = u64::from(plan.most.max(plan.replications));
    let runs = 16 + most + curve_runs(plan);
    let runs = runs.saturating_mul(cases as u64);
    model.run.duration.saturating_mul(runs)
}

/// A quarter of the replications suffices for most points.
fn curve_runs(plan: &CapacityPlan) -> u64 {
    u64::from(plan.points) * u64::from(plan.replications.div_ceil(2))
}

/// The loads between which a capacity is searched: a run with the lowest one still has enough requests.
fn range(model: &Model, first: f64) -> (f64, f64) {
    let least = FEWEST_REQUESTS / model.run.duration.as_secs_f64();
    let bottom = (first / FURTHEST_DOWN).max(least).min(first);
    (rounded(bottom), rounded(first * FURTHEST_UP))
}

/// How a system goes on after a fault is only seen in a run that goes on.
fn about_period(model: &Model) -> Option<String> {
    let end = Instant::ZERO + model.run.duration;
    let is_open = last_fault(model).is_some_and(|over| over >= end);
    (model.slo.period.is_some() && is_open).then(|| {
        "a fault ends with the run, so it counts for the whole `slo.period`: increase `run.duration`"
            .to_owned()
    })
}

/// Each warning once.
fn warnings(found: &[SearchResult]) -> Vec<String> {
    let mut warnings: Vec<String> = Vec::new();
    for warning in found.iter().flat_map(|found| &found.warnings) {
        if !warnings.contains(warning) {
            warnings.push(warning.clone());
        }
    }
    warnings
}

/// How far the search has come.
fn stopped(found: &[SearchResult], wanted: usize) -> String {
    let open = found.iter().filter(|found| !found.is_whole).count();
    let done = found.len() - open;
    match wanted {
        1 => "stopped by the user before the search and its curve were finished".to_owned(),
        _ => format!("stopped by the user after {done} of {wanted} searches"),
    }
}

fn is_precise(case: &Case, within: f64) -> bool {
    match (case.low, case.high) {
        (Some(low), Some(high)) => high - low <= within * low,
        _ => false,
    }
}

/// The ratio of two capacities; `None` if either was not found.
fn ratio(one: &Case, to: &Case) -> Option<Span> {
    Some(Span {
        value: one.capacity? / to.capacity?,
        low: one.low? / to.high?,
        high: one.high? / to.low?,
    })
}

struct Search<'a> {
    runner: LoadRunner<'a>,
    plan: &'a CapacityPlan,
    /// An estimate of the simulated time of the searches after this one.
    later: Duration,
}

struct SearchResult {
    case: Case,
    warnings: Vec<String>,
    violations: u64,
    /// Whether the search has reached its end.
    is_whole: bool,
}

impl Search<'_> {
    fn case(&self, model: &Model, first: f64) -> Result<SearchResult, StudyError> {
        let mut tested: Vec<MeasuredLoad> = Vec::new();
        let whole = self.search(model, first, &mut tested);
        let whole = whole.and_then(|()| self.curve(model, first, &mut tested));
        self.runner.progress.foresee_at_most(self.later);
        tested.retain(|one| !one.trials.is_empty());
        tested.sort_by(|a, b| a.load.total_cmp(&b.load));
        let is_whole = match whole {
            Ok(()) => true,
            Err(StudyError::Stopped) if !tested.is_empty() => false,
            Err(error) => return Err(error),
        };
        Ok(self.found(&tested, is_whole))
    }

    /// Tests loads until the capacity certainly lies between two of them.
    fn search(
        &self,
        model: &Model,
        first: f64,
        tested: &mut Vec<MeasuredLoad>,
    ) -> Result<(), StudyError> {
        let mut looks = 0;
        let range = range(model, first);
        let seen = look_around(first, range, self.plan.within, |load, how| {
            looks += 1;
            self.runner.look(model, load, how, looks)
        })?;
        let wanted = Requirements {
            within: self.plan.within,
            first: self.plan.replications,
            most: self.plan.most.max(self.plan.replications),
            error: 1.0 - CONFIDENCE,
            range,
        };
        find(&wanted, &seen, |tests| self.measure(model, tests, tested))?;
        Ok(())
    }

    fn measure(
        &self,
        model: &Model,
        tests: &[Test],
        tested: &mut Vec<MeasuredLoad>,
    ) -> Result<Vec<(Verdict, crossing::Reading)>, StudyError> {
        for test in tests {
            if tested.iter().all(|one| one.load != test.load) {
                tested.push(self.runner.ready(model, test.load)?);
            }
        }
        // Tests begin with half of the replications that they may need.
        let runs: u64 = tests
            .iter()
            .map(|test| 2 * u64::from(test.replications))
            .sum();
        let time = (model.run.duration).saturating_mul(runs + curve_runs(self.plan));
        (self.runner.progress).foresee_at_most(time.saturating_add(self.later));
        let test_of = |load: f64| tests.iter().find(|test| test.load == load);
        let mut running: Vec<(&mut MeasuredLoad, u32)> = (tested.iter_mut())
            .filter_map(|one| test_of(one.load).map(|test| (one, test.replications)))
            .collect();
        let whole = self.runner.run(&mut running);
        let goals = self.runner.goals;
        for (one, _) in running {
            // A load that was stopped half-way was not tested as planned.
            one.searched = whole.is_ok();
            let error = test_of(one.load).filter(|_| whole.is_ok());
            one.judgement = goals.judge(&one.trials, error.map_or(curve::POINTWISE, |t| t.error));
        }
        whole?;
        let judged = tests.iter().filter_map(|test| {
            let one = tested.iter().find(|one| one.load == test.load)?;
            Some((one.judgement.verdict, goals.reading(one.load, &one.trials)))
        });
        Ok(judged.collect())
    }

    fn curve(
        &self,
        model: &Model,
        first: f64,
        tested: &mut Vec<MeasuredLoad>,
    ) -> Result<(), StudyError> {
        let curve = model.run.duration.saturating_mul(curve_runs(self.plan));
        let left = curve.saturating_add(self.later);
        self.runner.progress.foresee_at_most(left);
        let (low, high) = between(tested);
        let far = match (low, high) {
            (Some(low), Some(high)) => f64::midpoint(low, high) * BEYOND,
            (Some(low), None) => low,
            (None, _) => first,
        };
        let (points, replications) = (self.plan.points, self.plan.replications);
        curve::draw(
            &self.runner,
            model,
            rounded(far),
            points,
            replications,
            tested,
        )
    }

    fn found(&self, tested: &[MeasuredLoad], is_whole: bool) -> SearchResult {
        let (low, high) = between(tested);
        let (outcome, capacity) = match (low, high) {
            (Some(low), Some(high)) => (Outcome::Found, Some(crossing(tested, low, high))),
            _ if !is_whole => (Outcome::Unfinished, None),
            (Some(_), None) => (Outcome::Above, None),
            (None, _) => (Outcome::Below, None),
        };
        let runner = &self.runner;
        let recorded =
            |one: &MeasuredLoad| recorded(one, runner.load.name(), runner.metrics, runner.goals);
        let loads: Vec<LoadRecord> = tested.iter().map(recorded).collect();
        let limit = high.and_then(|high| tested.iter().find(|one| one.load == high));
        // If nothing limits the load, the highest one shows what comes closest.
        let fullest = limit.or_else(|| tested.last().filter(|_| outcome == Outcome::Above));
        // If no load is low enough, the lowest one shows why.
        let shows = limit.or_else(|| tested.first().filter(|_| outcome == Outcome::Below));
        let mut warnings: Vec<String> = (tested.iter())
            .flat_map(|one| {
                one.warnings
                    .iter()
                    .map(|what| format!("at {}/s: {what}", one.load))
            })
            .collect();
        warnings.extend(curve::non_monotonic(tested, runner.goals));
        let trials = tested.iter().flat_map(|one| &one.trials);
        let own = runner.load.own();
        let headroom = capacity
            .zip(low)
            .zip(high)
            .map(|((value, low), high)| Span {
                value: value / own,
                low: low / own,
                high: high / own,
            });
        let case = Case {
            without: String::new(),
            outcome,
            capacity,
            low,
            high,
            limits: limit.map_or_else(Vec::new, |one| over(runner.goals, &one.judgement)),
            headroom,
            left: None,
            bottleneck: fullest.and_then(|one| one.bottleneck(runner.metrics)),
            lost: Vec::new(),
            unaware: shows
                .map_or_else(Vec::new, |one| losses::unaware(&one.trials, runner.metrics)),
            // If hardly anything is served, the curve has no meaningful knee.
            knee: knee(&loads).filter(|_| outcome != Outcome::Below),
            loads,
        };
        SearchResult {
            case,
            warnings,
            violations: trials.map(|trial| trial.violations.len() as u64).sum(),
            is_whole,
        }
    }
}

/// The loads between which the capacity certainly lies.
fn between(tested: &[MeasuredLoad]) -> (Option<f64>, Option<f64>) {
    let searched = tested.iter().filter(|one| one.searched);
    let verdicts: Vec<(f64, Verdict)> = searched
        .map(|one| (one.load, one.judgement.verdict))
        .collect();
    bracket(&verdicts)
}

#[cfg(test)]
mod tests;
