//! The one test of a fix: the incident as it is written, with harder triggers, and with more load.
//!
//! A change that loses more work than today under one of these, or does harm without any fault, is no fix. The others
//! enter the ranking with all their runs.

mod border;
mod harder;
mod losses;
mod order;

pub(crate) use harder::slower;
pub(crate) use losses::{lasting_harm, loss, lost_work};
pub(crate) use order::{Entrant, ranked};

use crate::StudyError;
use crate::measure::explain::fix_table::{Stress, StressResult};
use crate::measure::metrics::Unit;
use crate::measure::objectives::Judgement;
use crate::measure::wanted::Wanted;
use crate::record::Estimate;
use crate::trials::baseline::TOLERANCE;
use crate::trials::bench::Bench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::outcome::Outcome;
use crate::trials::regression::{Rules, regressions};
use crate::trials::times::Times;
use crate::trials::variant::Variant;
use model::internal::{has_faults, without_faults};
use model::{Loaded, Set};
use std::cell::OnceCell;

const HARDER: [Stress; 2] = [Stress::HarderTriggers, Stress::MoreLoad];
/// At this share of the load, requests hardly wait for each other, and a fault costs only what it must.
const IDLE_LOAD: f64 = 0.1;

/// The conditions of the test for one model, and today's results under them.
pub(crate) struct StressTest<'a> {
    bench: Bench<'a>,
    loaded: Loaded,
    effort: Effort,
    /// A condition is left out if the model has nothing to scale for it, or its run explodes.
    pub(crate) today: Row<'a>,
    without_faults: OnceCell<Option<Variant<'a>>>,
}

/// A setting under each condition, beginning with the incident as it is written.
pub(crate) struct Row<'a>(pub(crate) Vec<(Stress, Outcome<'a>)>);

/// The row of a change, or why it is no fix.
pub(crate) type Passed<'a> = Result<Row<'a>, String>;

/// The reason of a change whose runs cannot be finished.
pub(crate) const EXPLODES: &str = "the runs have far more events than today's";

impl<'a> StressTest<'a> {
    /// The test of the model of a bench; `None` if that is not valid.
    pub(crate) fn of(bench: &Bench<'a>, effort: Effort) -> Result<Option<Self>, StudyError> {
        Self::under(bench, &Conditions::default(), effort)
    }

    /// The same where the incident is a load or a loss. A scenario belongs into the bench, where it can be scaled.
    fn under(
        bench: &Bench<'a>,
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Option<Self>, StudyError> {
        let (bench, Some(loaded)) = (
            bench.measuring(Wanted::USERS.with_cascade(true)),
            bench.loaded(&[]),
        ) else {
            return Ok(None);
        };
        let today = bench.test_model(loaded.model.clone(), conditions, effort)?;
        Self::beside(bench, loaded, today, effort).map(Some)
    }

    /// The same for a model that has been run as it is written.
    pub(crate) fn beside(
        bench: Bench<'a>,
        loaded: Loaded,
        mut as_written: Outcome<'a>,
        effort: Effort,
    ) -> Result<Self, StudyError> {
        bench.extend([&mut as_written], effort.least.min)?;
        let today = Row(vec![(Stress::AsWritten, as_written)]);
        let mut test = Self {
            bench,
            loaded,
            effort,
            today,
            without_faults: OnceCell::new(),
        };
        for stress in HARDER {
            let outcome = test.scaled(&[], stress.factors(), effort)?;
            test.today
                .0
                .extend(outcome.map(|outcome| (stress, outcome)));
        }
        Ok(test)
    }

    /// A warning for each condition that the model has, but that could not be run.
    pub(crate) fn left_out(&self) -> impl Iterator<Item = String> {
        let missing = HARDER
            .into_iter()
            .filter(|stress| self.today.0.iter().all(|(own, _)| own != stress));
        missing.filter(|stress| conditions(&self.bench, *stress).is_some()).map(|stress| format!("the fixes were not tested with `{}`: the model is then not valid, or has far more events", stress.heading()))
    }

    /// Tests a change, which may have been run `as_written` already.
    pub(crate) fn pass(
        &self,
        sets: &[Set],
        mut as_written: Option<Outcome<'a>>,
    ) -> Result<Passed<'a>, StudyError> {
        let mut row = Vec::new();
        for (stress, today) in &self.today.0 {
            let known = as_written.take().map(|outcome| Ok(Some(outcome)));
            let Some(own) =
                known.unwrap_or_else(|| self.run(sets, &today.conditions, self.effort))?
            else {
                return Ok(Err(EXPLODES.to_owned()));
            };
            if let Some(why) =
                losses::greater_loss(&today.variant, &own.variant, of_slos(&own).holds())
            {
                return Ok(Err(match stress {
                    Stress::AsWritten => why,
                    _ => format!("{why} if {}", stress.clause()),
                }));
            }
            row.push((*stress, own));
        }
        Ok(self.harm_without_faults(sets)?.map_or(Ok(Row(row)), Err))
    }

    /// A gain in an incident can hide a small loss on all other days.
    fn harm_without_faults(&self, sets: &[Set]) -> Result<Option<String>, StudyError> {
        let run = |sets: &[Set]| {
            let calm = Conditions::of(without_faults(&self.loaded.model));
            let Some(model) = self
                .bench
                .model(&[sets, &calm.scenario].concat())
                .filter(|_| !calm.scenario.is_empty())
            else {
                return Ok(None);
            };
            let rate = model
                .workloads
                .iter()
                .filter_map(|workload| workload.source.rate())
                .reduce(|sum, rate| sum + rate);
            let calm = Conditions {
                times: rate.and_then(|rate| Times::short(&model, rate)),
                ..calm
            };
            Ok::<_, StudyError>(Some(
                self.bench.test_model(model, &calm, Effort::ONCE)?.variant,
            ))
        };
        let today = match self.without_faults.get() {
            Some(known) => known,
            None => run(&[]).map(|runs| self.without_faults.get_or_init(|| runs))?,
        };
        let both = today
            .as_ref()
            .zip(run(sets)?)
            .filter(|(today, own)| loss(own) >= loss(today));
        let mut found = both
            .into_iter()
            .flat_map(|(today, own)| regressions(today, &own, Rules::WITHOUT_FAULTS));
        Ok(found
            .find(|worse| !worse.is_offset)
            .map(|worse| format!("{worse} even without a fault")))
    }

    /// The cells of a row. All have the same replications, although a verdict may have needed more.
    pub(crate) fn results(&self, row: &Row<'_>) -> Vec<StressResult> {
        row.results(self.replications())
    }

    pub(crate) fn replications(&self) -> u32 {
        self.effort.least.min
    }

    /// What the faults still cost an almost idle system with a fix. Empty if that is more than under the `full` load.
    pub(crate) fn fault_alone(
        &self,
        fix: &[Set],
        full: &[StressResult],
    ) -> Result<Vec<StressResult>, StudyError> {
        let mut row = Vec::new();
        for cell in full.iter().filter(|_| has_faults(&self.loaded.model)) {
            let (size, load) = cell.condition.factors();
            row.extend(
                self.scaled(fix, (size, IDLE_LOAD * load), Effort::IDLE)?
                    .map(|outcome| (cell.condition, outcome)),
            );
        }
        let idle = Row(row).results(u32::MAX);
        let is_below = |(idle, full): (&StressResult, &StressResult)| {
            idle.lost_work.low.or(idle.lost_work.mean)
                <= full.lost_work.mean.map(|mean| mean + TOLERANCE)
        };
        Ok(
            if idle.len() == full.len() && idle.iter().zip(full).all(is_below) {
                idle
            } else {
                Vec::new()
            },
        )
    }

    fn scaled(
        &self,
        sets: &[Set],
        factors: (f64, f64),
        effort: Effort,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        harder::scaled(
            &self.bench,
            (&self.loaded, &self.today.as_written().conditions),
            factors,
        )
        .map_or(Ok(None), |conditions| self.run(sets, &conditions, effort))
    }

    /// `None` if the model is not valid, or a run explodes. As in `compare`, a setting wins over a scenario.
    fn run(
        &self,
        sets: &[Set],
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        let model = self.bench.model(&[&conditions.sets(), sets].concat());
        let outcome = model
            .map(|model| self.bench.test_model(model, conditions, effort))
            .transpose()?;
        Ok(outcome.filter(|outcome| outcome.variant.is_finished()))
    }
}

impl<'a> Row<'a> {
    pub(crate) fn as_written(&self) -> &Outcome<'a> {
        &self.0[0].1
    }

    fn results(&self, replications: u32) -> Vec<StressResult> {
        Vec::from_iter(self.0.iter().map(|(condition, outcome)| {
            let shares = losses::lost_work(&outcome.variant)
                .into_iter()
                .take(replications as usize);
            StressResult {
                condition: *condition,
                lost_work: Estimate::of(&shares.flatten().collect(), Unit::Ratio),
                holds: of_slos(outcome).holds(),
                verdict: of_slos(outcome).verdict,
            }
        }))
    }

    /// The first harder condition under which it does not keep a promise.
    pub(crate) fn fails_if(&self, keeps: impl Fn(&Outcome<'_>) -> bool) -> Option<&'static str> {
        self.0[1..]
            .iter()
            .find(|(_, outcome)| !keeps(outcome))
            .map(|(stress, _)| stress.clause())
    }
}

/// Why a change is no fix of what happens under some conditions; `None` if it passes the test. For searches that have confirmed
/// their answer on other seeds, so that one more is enough.
pub(crate) fn objection(
    bench: &Bench<'_>,
    conditions: &Conditions,
    sets: &[Set],
) -> Result<Option<String>, StudyError> {
    let test = StressTest::under(bench, conditions, Effort::ONCE)?;
    test.map_or(Ok(None), |test| Ok(test.pass(sets, None)?.err()))
}

/// `None` if the model of a bench has nothing to scale for it.
pub(crate) fn conditions(bench: &Bench<'_>, stress: Stress) -> Option<Conditions> {
    harder::scaled(
        bench,
        (&bench.loaded(&[])?, &Conditions::default()),
        stress.factors(),
    )
}

/// The judgement without the limit that a search sets on degraded responses, which only fits the incident as it is written.
pub(crate) fn of_slos(Outcome { judgement, .. }: &Outcome<'_>) -> Judgement {
    judgement
        .only(|judged| !(judged.is_idle() || judged.is_limit() && !judged.one.objective.is_least()))
}

#[test]
fn a_limit_that_only_fits_the_load_of_the_question_is_no_fix() {
    let text = "
run: {duration: 20s}
slo: {availability: 99%}
services: {api: {threading: async, endpoints: {get: [wait: 1ms]}}}
workloads: {users: {target: api.get, arrivals: {deterministic: {rate: 10/s}}}}";
    let template = model::Template::of_text(
        text.into(),
        "model.yaml".as_ref(),
        &policy::custom::Registry::new(),
    )
    .unwrap();
    let progress = super::progress::Progress::default();
    let bench = Bench::new(&template, &[], None, &progress);
    let peak = Conditions::default().at(super::conditions::LoadLevel::Rate(None, 100.0));
    let passes = |rate: u32| {
        let limit = Set::new(
            "services.api.admission.rate_limit.token_bucket",
            format!("{{rate: {rate}/s, burst: 2}}"),
        );
        objection(&bench, &peak, &[limit]).unwrap().is_none()
    };
    assert_eq!([120, 160].map(passes), [false, true]);
}
