//! The search for the capacity of one case: the complete system, or the system with a loss.

use super::confirm::{Requirements, Test, find};
use super::crossing::Reading;
use super::curve::{crossing, knee, missed_objectives, recorded};
use super::estimate::rough_search;
use super::runner::{LoadRunner, MeasuredLoad};
use super::{Bounded, CONFIDENCE, CapacityPlan, Case, LoadRecord, Outcome, curve};
use crate::bottleneck::{bottleneck, fullest, is_short};
use crate::{FURTHEST_DOWN, FURTHEST_UP, losses, rounded};
use clock::Duration;
use itertools::Itertools;
use measure::exhausted::NEARLY_ALL;
use measure::objectives::{Judged, Verdict};
use model::Model;
use record::error::StudyError;
use record::replication::violations;
use sorted::Order;
use trials::threshold::bracket;

/// The curve extends to this multiple of the capacity.
pub(super) const BEYOND: f64 = 1.2;

/// With fewer requests in a run, a load cannot be judged.
const MIN_REQUESTS: f64 = 100.0;

/// The test of a load above one that may collapse. Far enough above it, every run does.
const MISS_STEP: f64 = 1.1;
const MISS_REPLICATIONS: u32 = 8;
const MISS_ERROR: f64 = 0.005;

/// The search for one case.
pub(super) struct Search<'a> {
    pub(super) runner: LoadRunner<'a>,
    pub(super) plan: &'a CapacityPlan,
    /// An estimate of the simulated time of the searches after this one.
    pub(super) later: Duration,
    pub(super) tested: Vec<MeasuredLoad<'a>>,
}

pub(super) struct SearchResult {
    pub(super) case: Case,
    pub(super) warnings: Vec<String>,
    pub(super) violations: u64,
    /// All that was judged at each load.
    pub(super) objectives: Vec<Judged>,
    /// The length of a run.
    pub(super) duration: Duration,
    /// Whether the search has reached its end.
    pub(super) is_complete: bool,
}

impl Search<'_> {
    pub(super) fn case(mut self, first: f64) -> Result<SearchResult, StudyError> {
        let result = self.search(first).and_then(|()| self.curve(first));
        self.expect_runs(0);
        self.tested
            .retain(|point| !point.outcome.variant.runs.is_empty());
        self.tested.order_by(|a, b| a.load.total_cmp(&b.load));
        match result {
            Err(StudyError::Stopped) if !self.tested.is_empty() => Ok(self.found(false)),
            other => other.map(|()| self.found(true)),
        }
    }

    /// Tells the progress that at most so many runs are left of this search.
    fn expect_runs(&self, runs: u64) {
        let time = self.runner.duration().saturating_mul(runs);
        (self.runner.bench.progress).reserve_at_most(time.saturating_add(self.later));
    }

    /// Tests loads until the capacity certainly lies between two of them.
    fn search(&mut self, first: f64) -> Result<(), StudyError> {
        let (range, mut looks) = (range(&self.runner.model, first), 0);
        let mut estimate = |runner: &LoadRunner<'_>, start| {
            let mut exhausted_at = None;
            let seen = rough_search(start, range, self.plan.within, |load, how| {
                looks += 1;
                let found = runner.look(load, how, looks)?;
                if found.reading.balance >= 0.0 && found.busiest >= NEARLY_ALL {
                    exhausted_at = Some(load);
                }
                Ok::<_, StudyError>(found)
            });
            seen.map(|seen| (seen, exhausted_at))
        };
        let (mut seen, exhausted_at) = estimate(&self.runner, first)?;
        if let Some(load) = exhausted_at
            && self.runner.lengthen(load)?
        {
            (seen, _) = estimate(&self.runner, load)?;
        }
        let wanted = Requirements {
            within: self.plan.within,
            first: self.plan.replications,
            most: self.plan.most.max(self.plan.replications),
            error: 1.0 - CONFIDENCE,
            range,
        };
        find(&wanted, &seen, |tests| self.measure(tests))?;
        self.find_miss(&wanted)
    }

    /// A load that may collapse has ended the search. Higher ones are tested until one certainly misses.
    fn find_miss(&mut self, wanted: &Requirements) -> Result<(), StudyError> {
        while between(&self.tested).1.is_none()
            && self.tested.iter().any(MeasuredLoad::may_collapse)
            && let Some(highest) = self.tested.iter().map(|it| it.load).reduce(f64::max)
            && highest < wanted.range.1
        {
            self.measure(&[Test {
                load: rounded(MISS_STEP * highest).min(wanted.range.1),
                replications: wanted.first.max(MISS_REPLICATIONS),
                error: MISS_ERROR,
            }])?;
        }
        Ok(())
    }

    fn measure(&mut self, tests: &[Test]) -> Result<Vec<(Verdict, Reading)>, StudyError> {
        for test in tests {
            if self.tested.iter().all(|point| point.load != test.load) {
                self.tested.push(self.runner.prepare(test.load)?);
            }
        }
        // Tests begin with half of the replications that they may need.
        let runs = tests.iter().map(|test| 2 * u64::from(test.replications));
        self.expect_runs(runs.sum::<u64>() + curve_runs(self.plan));
        let test_of = |load: f64| tests.iter().find(|test| test.load == load);
        let mut running: Vec<(&mut MeasuredLoad, u32)> = (self.tested.iter_mut())
            .filter_map(|point| test_of(point.load).map(|test| (point, test.replications)))
            .collect();
        let result = self.runner.run(&mut running);
        for (point, _) in running {
            // A load that was stopped half-way was not tested as planned.
            point.searched = result.is_ok();
            if let Some(test) = test_of(point.load).filter(|_| point.searched) {
                point.outcome.judgement = self.runner.judge(point, test.error);
            }
        }
        result?;
        let judged = tests.iter().filter_map(|test| {
            let point = self.tested.iter().find(|point| point.load == test.load)?;
            let reading = point.reading();
            // Lower loads have even fewer requests, so the search does not look there for a certain verdict.
            let has_too_few = -libm::log(test.error) * reading.least_runs > self.plan.most.into();
            let is_enough = has_too_few && has_room(point);
            let verdict = if point.may_collapse() {
                // It would take thousands of runs to meet an SLO there.
                Verdict::Missed
            } else if is_enough {
                Verdict::Met
            } else {
                point.outcome.judgement.verdict
            };
            Some((verdict, reading))
        });
        Ok(judged.collect())
    }

    fn curve(&mut self, first: f64) -> Result<(), StudyError> {
        self.expect_runs(curve_runs(self.plan));
        let far = match between(&self.tested) {
            (Some(low), Some(high)) => f64::midpoint(low, high) * BEYOND,
            (Some(low), None) => low,
            (None, Some(high)) => first.max(high),
            (None, _) => first,
        };
        curve::draw(&self.runner, self.plan, rounded(far), &mut self.tested)
    }

    fn found(&self, is_complete: bool) -> SearchResult {
        let (runner, tested) = (&self.runner, &self.tested[..]);
        let (low, high) = between(tested);
        let (outcome, estimate) = match (low, high) {
            (Some(low), Some(high)) => (Outcome::Found, Some(crossing(tested, low, high))),
            _ if !is_complete => (Outcome::Unfinished, None),
            (Some(_), None) => (Outcome::Above, None),
            (None, _) => {
                // The runs are too short for certainty, but their means may still show where the limit is.
                let holds = tested
                    .iter()
                    .find(|point| point.outcome.judgement.holds() && Some(point.load) < high);
                (
                    Outcome::Below,
                    holds
                        .zip(high)
                        .map(|(low, high)| crossing(tested, low.load, high)),
                )
            }
        };
        // Half of all estimates are too high, and users plan with this figure.
        let likely = |estimate: f64| {
            tested
                .iter()
                .rfind(|point| point.load <= estimate && has_room(point))
                .map(|point| point.load)
        };
        let capacity = estimate.map(|estimate| low.or(likely(estimate)).unwrap_or(estimate));
        let recorded = |point: &MeasuredLoad| recorded(point, runner);
        let loads: Vec<LoadRecord> = tested.iter().map(recorded).collect();
        let limit = high.and_then(|high| tested.iter().find(|point| point.load == high));
        // Far beyond the capacity, everything is full. If nothing limits the load, the highest shows what comes closest.
        let beyond = tested
            .iter()
            .filter(|point| estimate.is_some_and(|estimate| point.load > estimate));
        // The one run that is diagnosed may be lucky just above the capacity, and then shows no resource that is short.
        let diagnosed = beyond
            .take(1)
            .chain(limit)
            .dedup_by(|a, b| a.load == b.load)
            .map_while(|point| bottleneck(&point.outcome).ok())
            .find_or_first(|found| found.as_ref().is_some_and(is_short));
        let closest = limit.or(tested.last().filter(|_| outcome == Outcome::Above));
        let closest =
            || closest.and_then(|point| fullest(&point.outcome.variant, &point.outcome.judgement));
        // If no load is low enough, the lowest one shows why.
        let shows = limit.or_else(|| tested.first().filter(|_| outcome == Outcome::Below));
        let mut warnings = Vec::new();
        for MeasuredLoad { load, outcome, .. } in tested {
            let own = outcome.variant.warnings.iter();
            warnings.extend(own.map(|it| format!("at {load}/s: {it}")));
        }
        warnings.extend(curve::non_monotonic(tested, runner));
        warnings.extend(curve::left_out(tested, low));
        if is_complete && !is_close(low, high) {
            warnings.extend(curve::doubt(tested, low, high));
        }
        let own = runner.load.own();
        let headroom = || {
            Some(Bounded {
                value: capacity? / own,
                low: low? / own,
                high: high? / own,
            })
        };
        let case = Case {
            without: String::new(),
            outcome,
            capacity,
            estimate,
            low,
            high,
            limits: limit.map_or_else(Vec::new, |point| {
                missed_objectives(&point.outcome.judgement)
            }),
            headroom: headroom(),
            left: None,
            bottleneck: diagnosed.unwrap_or_else(closest),
            lost: Vec::new(),
            unaware: shows.map_or_else(Vec::new, |point| losses::unaware(&point.outcome.variant)),
            // If hardly anything is served, the curve has no meaningful knee.
            knee: knee(&loads).filter(|_| outcome != Outcome::Below),
            loads,
        };
        let violations = tested
            .iter()
            .map(|point| violations(&point.outcome.variant.runs));
        SearchResult {
            case,
            warnings,
            violations: violations.sum(),
            objectives: tested[0].outcome.judgement.each.clone(),
            duration: runner.duration(),
            is_complete,
        }
    }
}

/// Whether each objective is met, or has used at most half of what it allows.
fn has_room(point: &MeasuredLoad) -> bool {
    let judgement = &point.outcome.judgement;
    judgement.holds() && judgement.is_met_or_has(0.5)
}

/// Whether the interval of the capacity is narrow enough to need no explanation.
fn is_close(low: Option<f64>, high: Option<f64>) -> bool {
    low.zip(high)
        .is_some_and(|(low, high)| high <= BEYOND * low)
}

/// The loads between which the capacity certainly lies.
fn between(tested: &[MeasuredLoad]) -> (Option<f64>, Option<f64>) {
    let verdict = |point: &MeasuredLoad| (point.load, point.outcome.judgement.verdict);
    match bracket(tested.iter().filter(|point| point.searched).map(verdict)) {
        // What the curve has shown is not denied because the search did not see it.
        (None, Some(high)) => (bracket(tested.iter().map(verdict)).0, Some(high)),
        found => found,
    }
}

/// A quarter of the replications suffices for most points.
pub(super) fn curve_runs(plan: &CapacityPlan) -> u64 {
    u64::from(plan.points) * u64::from(plan.replications.div_ceil(2))
}

/// The loads between which a capacity is searched: a run with the lowest one still has enough requests.
fn range(model: &Model, first: f64) -> (f64, f64) {
    let least = MIN_REQUESTS / model.run.duration.as_secs_f64();
    let bottom = (first / FURTHEST_DOWN).max(least).min(first);
    (rounded(bottom), rounded(first * FURTHEST_UP))
}
