//! The search for the capacity of one case: the complete system, or the system with a loss.

use super::confirm::{Requirements, Test, find};
use super::crossing::Reading;
use super::curve::{crossing, knee, over, recorded};
use super::estimate::look_around;
use super::runner::{LoadRunner, MeasuredLoad};
use super::{CONFIDENCE, CapacityPlan, Case, LoadRecord, Outcome, Span, curve, losses};
use crate::StudyError;
use crate::objectives::Verdict;
use crate::search::{FURTHEST_DOWN, FURTHEST_UP, bracket, rounded};
use crate::trial::violations;
use clock::Duration;
use model::Model;

/// The curve extends to this multiple of the capacity.
const BEYOND: f64 = 1.2;

/// With fewer requests in a run, a load cannot be judged.
const FEWEST_REQUESTS: f64 = 100.0;

/// The search for one case.
pub(super) struct Search<'a> {
    pub(super) runner: LoadRunner<'a>,
    pub(super) plan: &'a CapacityPlan,
    /// An estimate of the simulated time of the searches after this one.
    pub(super) later: Duration,
}

pub(super) struct SearchResult {
    pub(super) case: Case,
    pub(super) warnings: Vec<String>,
    pub(super) violations: u64,
    /// Whether the search has reached its end.
    pub(super) is_whole: bool,
}

impl Search<'_> {
    pub(super) fn case(&self, model: &Model, first: f64) -> Result<SearchResult, StudyError> {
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
    ) -> Result<Vec<(Verdict, Reading)>, StudyError> {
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

        let own = runner.load.own();
        let headroom = || {
            Some(Span {
                value: capacity? / own,
                low: low? / own,
                high: high? / own,
            })
        };
        let case = Case {
            without: String::new(),
            outcome,
            capacity,
            low,
            high,
            limits: limit.map_or_else(Vec::new, |one| over(runner.goals, &one.judgement)),
            headroom: headroom(),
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
            violations: tested.iter().map(|one| violations(&one.trials)).sum(),
            is_whole,
        }
    }
}

/// The loads between which the capacity certainly lies.
fn between(tested: &[MeasuredLoad]) -> (Option<f64>, Option<f64>) {
    let searched = tested.iter().filter(|one| one.searched);
    bracket(searched.map(|one| (one.load, one.judgement.verdict)))
}

/// A quarter of the replications suffices for most points.
pub(super) fn curve_runs(plan: &CapacityPlan) -> u64 {
    u64::from(plan.points) * u64::from(plan.replications.div_ceil(2))
}

/// The loads between which a capacity is searched: a run with the lowest one still has enough requests.
fn range(model: &Model, first: f64) -> (f64, f64) {
    let least = FEWEST_REQUESTS / model.run.duration.as_secs_f64();
    let bottom = (first / FURTHEST_DOWN).max(least).min(first);
    (rounded(bottom), rounded(first * FURTHEST_UP))
}
