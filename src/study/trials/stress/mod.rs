//! The one test of a fix: the incident as it is written, with harder triggers, and with more load.
//!
//! A change is no fix if it falls further short of the SLOs than the baseline, or breaks one without any fault. The others
//! are finalists, which `search::cure::Fixer` ranks.

mod border;
pub mod harder;
mod losses;

pub use harder::slower;
pub use losses::{lasting_harm, loss, lost_work};

use crate::baseline::TOLERANCE;
use crate::bench::Bench;
use crate::conditions::Conditions;
use crate::effort::Effort;
use crate::outcome::Outcome;
use crate::regression::{Regression, Rules, Worse, regressions};
use crate::times::Times;
use crate::variant::Variant;
use diagnosis::content::fix_table::{Stress, StressResult};
use measure::metrics::Unit;
use measure::objectives::Judgement;
use measure::wanted::Wanted;
use model::{Loaded, Set, has_disturbances, without_faults};
use record::Estimate;
use record::error::StudyError;
use std::cell::OnceCell;

const HARDER: [Stress; 2] = [Stress::HarderTriggers, Stress::MoreLoad];
/// At this share of the load, requests hardly wait for each other, and a fault costs only what it must.
const IDLE_LOAD: f64 = 0.1;

/// The conditions of the test for one model, and today's results under them.
pub struct StressTest<'a> {
    pub bench: Bench<'a>,
    pub loaded: Loaded,
    effort: Effort,
    /// A condition is left out if the model has nothing to scale for it, or its run explodes.
    pub today: Row<'a>,
    without_faults: OnceCell<Option<Variant<'a>>>,
}

/// A setting under each condition, beginning with the incident as it is written.
#[derive(Default)]
pub struct Row<'a> {
    /// They end before the first condition under which it cannot be run.
    pub cells: Vec<(Stress, Outcome<'a>)>,
    /// Why it is no fix.
    pub objection: Option<String>,
    /// What it makes worse without any fault, within the SLOs.
    pub daily_price: Option<String>,
}

/// The reason of a change whose runs cannot be finished.
pub const EXPLODES: &str = "the runs have far more events than today's";

impl<'a> StressTest<'a> {
    /// The test of the model of a bench; `None` if that is not valid. The `conditions` have a load or a loss. A scenario belongs
    /// into the bench, where it can be scaled.
    pub fn under(
        bench: &Bench<'a>,
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Option<Self>, StudyError> {
        let (bench, Some(loaded)) = (
            bench.measuring(Wanted::RESOURCES.with_cascade(true)),
            bench.loaded(&[]),
        ) else {
            return Ok(None);
        };
        let today = bench.test_model(loaded.model.clone(), conditions, effort)?;
        Self::beside(bench, loaded, today, effort).map(Some)
    }

    /// The same for a model that has been run as it is written.
    pub fn beside(
        bench: Bench<'a>,
        loaded: Loaded,
        mut as_written: Outcome<'a>,
        effort: Effort,
    ) -> Result<Self, StudyError> {
        bench.extend([&mut as_written], effort.least.min)?;
        let mut today = Row::default();
        today.cells.push((Stress::AsWritten, as_written));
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
                .cells
                .extend(outcome.map(|outcome| (stress, outcome)));
        }
        Ok(test)
    }

    /// A warning for each condition that the model has, but that could not be run.
    pub fn left_out(&self) -> impl Iterator<Item = String> {
        let missing = HARDER
            .into_iter()
            .filter(|stress| self.today.cells.iter().all(|(own, _)| own != stress));
        missing.filter(|stress| conditions(&self.bench, *stress).is_some()).map(|stress| format!("the fixes were not tested if {}: the model is then not valid, or has far more events", stress.clause()))
    }

    /// Tests a change, which may have been run `as_written` already.
    pub fn row(
        &self,
        sets: &[Set],
        mut as_written: Option<Outcome<'a>>,
    ) -> Result<Row<'a>, StudyError> {
        let mut row = Row::default();
        for (stress, today) in &self.today.cells {
            let known = as_written.take().map(|outcome| Ok(Some(outcome)));
            let Some(own) =
                known.unwrap_or_else(|| self.run(sets, &today.conditions, self.effort))?
            else {
                row.objection = Some(EXPLODES.to_owned());
                return Ok(row);
            };
            row.cells.push((*stress, own));
        }
        let (today, own) = (self.today.as_written(), row.as_written());
        row.objection = lasting_harm(&today.variant, &own.variant)
            .or_else(|| losses::greater_shortfall(&self.today, &row));
        if row.objection.is_none()
            && let Some(worse) = self.harm_without_faults(sets)?
        {
            let words = Some(format!("{worse} even without a fault"));
            match worse.kind {
                Worse::MissedSlo => row.objection = words,
                _ => row.daily_price = words,
            }
        }
        Ok(row)
    }

    /// Gives these rows at least so many runs under each condition.
    pub fn extend<'r>(
        &self,
        rows: impl Iterator<Item = &'r mut Row<'a>>,
        runs: u32,
    ) -> Result<(), StudyError>
    where
        'a: 'r,
    {
        let cells = rows.flat_map(|row| &mut row.cells);
        self.bench.extend(cells.map(|(_, outcome)| outcome), runs)
    }

    /// A gain in an incident can hide a small loss on all other days.
    fn harm_without_faults(&self, sets: &[Set]) -> Result<Option<Regression>, StudyError> {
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
        Ok(found.find(|worse| !worse.is_offset))
    }

    /// The cells of a row. All have the lost work of the same runs, although a verdict may have needed more.
    pub fn results(&self, row: &Row<'_>) -> Vec<StressResult> {
        row.results(self.replications())
    }

    pub fn replications(&self) -> u32 {
        self.effort.least.min
    }

    /// What the faults still cost an almost idle system with a fix. Empty if that is more than under the `full` load.
    pub fn fault_alone(
        &self,
        fix: &[Set],
        full: &[StressResult],
    ) -> Result<Vec<StressResult>, StudyError> {
        let mut row = Row::default();
        for cell in full.iter().filter(|_| has_disturbances(&self.loaded.model)) {
            let (size, load) = cell.condition.factors();
            row.cells.extend(
                self.scaled(fix, (size, IDLE_LOAD * load), Effort::IDLE)?
                    .map(|outcome| (cell.condition, outcome)),
            );
        }
        let idle = row.results(u32::MAX);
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
        let mut outcome = model
            .map(|model| self.bench.test_model(model, conditions, effort))
            .transpose()?;
        if let Some(outcome) = &mut outcome {
            let (_, most) = effort.replications(outcome.events_per_run());
            self.bench.settle_misses(outcome, most)?;
        }
        Ok(outcome.filter(|outcome| outcome.variant.is_finished()))
    }
}

impl<'a> Row<'a> {
    pub fn as_written(&self) -> &Outcome<'a> {
        &self.cells[0].1
    }

    pub fn outcomes(&self) -> impl Iterator<Item = &Outcome<'a>> {
        self.cells.iter().map(|(_, outcome)| outcome)
    }

    fn results(&self, replications: u32) -> Vec<StressResult> {
        Vec::from_iter(self.cells.iter().map(|(condition, outcome)| {
            let shares = losses::lost_work(&outcome.variant)
                .into_iter()
                .take(replications as usize);
            let judgement = of_slos(outcome);
            let slos = judgement
                .each
                .iter()
                .filter(|slo| slo.is_shown() || slo.is_limit());
            StressResult {
                slos: slos.map(|slo| slo.one.clone()).collect(),
                condition: *condition,
                simulated_s: outcome.variant.model.run.duration.as_secs_f64(),
                lost_work: Estimate::of(&shares.flatten().collect(), Unit::Ratio),
                holds: judgement.holds(),
                verdict: judgement.verdict,
            }
        }))
    }

    /// The first harder condition under which it does not keep a promise.
    pub fn fails_if(&self, keeps: impl Fn(&Outcome<'_>) -> bool) -> Option<&'static str> {
        self.cells[1..]
            .iter()
            .find(|(_, outcome)| !keeps(outcome))
            .map(|(stress, _)| stress.clause())
    }
}

/// `None` if the model of a bench has nothing to scale for it.
pub fn conditions(bench: &Bench<'_>, stress: Stress) -> Option<Conditions> {
    harder::scaled(
        bench,
        (&bench.loaded(&[])?, &Conditions::default()),
        stress.factors(),
    )
}

/// The judgement by what `compare` judges, too. Only in a model without SLOs does the aim of a search stand in for them.
pub fn of_slos(Outcome { judgement, .. }: &Outcome<'_>) -> Judgement {
    let has_slos = judgement.each.iter().any(|judged| !judged.is_implied);
    judgement.only(|judged| {
        !judged.is_idle() && (!judged.is_limit() || !has_slos && judged.one.objective.is_least())
    })
}
