//! The verdict on a change of a model: better, worse or the same, in calm and under faults.
//!
//! Both models run all `cases` with the same random numbers. A case gets more replications until the `judge` can tell,
//! as long as the work lasts.

pub mod cases;
mod judge;
mod record;

pub use record::{Change, ChangeCase, ChangeOutcome, ChangedFigure, Dependence};

use crate::assumptions::try_ends;
use crate::shell::run_command;
use ::record::error::StudyError;
use cases::{Case, OVERLOAD, cases};
use clock::Duration;
use itertools::Itertools;
use judge::{LeftOut, figures, not_judged, unknown};
use measure::wanted::Wanted;
use model::{Loaded, Scenario, Set, Template};
use sorted::{Order, Ordered, SortedMap};
use trials::bench::Bench;
use trials::changed::changed_values;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::outcome::Outcome;
use trials::progress::Progress;
use trials::regression::Rules;
use trials::times::Times;

/// The events for cases, then for more replications of them, then for other assumed values.
const FOR_CASES: u64 = 60_000_000;
const FOR_REPLICATIONS: u64 = 40_000_000;
const FOR_ASSUMPTIONS: u64 = 30_000_000;
/// The pairs of replications with which a case begins, and those for another assumed value.
const FIRST: u32 = 2;
const WITH_OTHER_VALUE: u32 = 6;
/// The probability that any figure of any case is called better or worse by chance.
const ERROR: f64 = 0.05;
/// A loss at some places is made up for by this share of it at others.
const OFFSET: f64 = 0.8;

/// A model before or after a change.
#[derive(Clone, Copy)]
pub struct Version<'a> {
    name: &'a str,
    file: &'a str,
    template: &'a Template,
    sets: &'a [Set],
    loaded: &'a Loaded,
}

impl<'a> Version<'a> {
    /// The model that the template of a file has `loaded` with these sets.
    pub fn new(
        name: &'a str,
        file: &'a str,
        template: &'a Template,
        sets: &'a [Set],
        loaded: &'a Loaded,
    ) -> Self {
        Self {
            name,
            file,
            template,
            sets,
            loaded,
        }
    }
}

/// How a change is judged.
#[derive(Clone, Debug)]
pub struct ChangePlan {
    /// The seed of both models; that of the old one if absent.
    pub seed: Option<u64>,
    /// The maximum number of pairs of replications of a case; at least 2.
    pub max_replications: u32,
    /// Multiplies the tolerances; above 0.
    pub tolerance: f64,
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
}

/// Judges the change from the first version to the second, which has these `scenarios`.
///
/// The record is the same for any number of threads. If `progress` requests a stop, it has the cases that were run.
///
/// # Errors
/// [`StudyError::Stopped`] if there is none.
pub fn change(
    versions: [Version<'_>; 2],
    scenarios: &[Scenario],
    plan: &ChangePlan,
    progress: &Progress,
) -> Result<Change, StudyError> {
    let cases = cases(&versions, scenarios);
    let seed = plan.seed.unwrap_or(versions[0].loaded.model.run.seed);
    let doublings = plan.max_replications.div_ceil(FIRST).next_power_of_two();
    let looks = 1 + doublings.ilog2();
    let model = &versions[1].loaded.model;
    let tests = cases.len() * (4 * model.workloads.len() + model.queues.len());
    let bench = Bench::new(versions[1].template, versions[1].sets, Some(seed), progress)
        .measuring(Wanted::USERS);
    let mut study = Study {
        versions,
        plan,
        benches: versions.map(|it| bench.of(it.template, it.sets)),
        error: ERROR / (tests as f64 * f64::from(looks)),
        tried: Vec::new(),
        depends: Vec::new(),
        warnings: not_judged(versions.map(|it| &it.loaded.model)),
    };
    let mut waiting = &cases[..];
    match study.run(&mut waiting) {
        Err(StudyError::Stopped) if !study.tried.is_empty() => {
            study.warnings.push(progress.why_stopped());
        }
        other => other?,
    }
    progress.reserve_at_most(Duration::ZERO);
    study.sort();
    let found = Vec::from_iter(study.tried.iter().map(|it| study.record(it)));
    let outcome = match found.first().map(|it| it.outcome) {
        Some(outcome) if outcome == ChangeOutcome::Worse || !progress.is_stopped() => outcome,
        _ => ChangeOutcome::Unclear,
    };
    Ok(Change {
        outcome,
        old: versions[0].name.to_owned(),
        new: versions[1].name.to_owned(),
        changes: changed_values(
            versions.map(|it| it.loaded),
            versions.iter().flat_map(|it| it.sets),
        ),
        cases: found,
        not_run: waiting.iter().map(|case| case.name.clone()).collect(),
        not_judged: study.left_out(),
        depends: study.depends,
        seed,
        runs: bench.runs(),
        warnings: study.warnings,
        violations: bench.violations(),
    })
}

struct Study<'a> {
    versions: [Version<'a>; 2],
    plan: &'a ChangePlan,
    /// A bench for each version; they share their counts.
    benches: [Bench<'a>; 2],
    error: f64,
    tried: Vec<Tried<'a>>,
    depends: Vec<Dependence>,
    warnings: Vec<String>,
}

/// A case, and what its replications so far show.
struct Tried<'a> {
    case: Case,
    both: [Outcome<'a>; 2],
    figures: Vec<ChangedFigure>,
    /// The metrics that cannot be judged.
    left_out: Vec<LeftOut>,
}

impl Tried<'_> {
    fn outcome(&self) -> ChangeOutcome {
        (self.figures.first()).map_or(ChangeOutcome::Unclear, |it| it.outcome)
    }

    fn pairs(&self) -> u32 {
        self.both[0].replications().min(self.both[1].replications())
    }

    /// The largest loss among the unclear figures, in tolerances; `None` if more replications cannot change the verdict.
    fn doubt(&self) -> Option<f64> {
        let figures = self.figures.iter();
        let unclear = figures.filter(|it| it.outcome == ChangeOutcome::Unclear);
        let doubt = unclear.map(ChangedFigure::loss).reduce(f64::max);
        doubt.filter(|_| self.outcome() != ChangeOutcome::Worse)
    }
}

impl<'a> Study<'a> {
    /// Takes from `waiting` the cases that it has run.
    fn run(&mut self, waiting: &mut &[Case]) -> Result<(), StudyError> {
        while let [case, rest @ ..] = *waiting
            && (case.is_required || self.benches[1].work() < FOR_CASES)
        {
            let (tried, name) = (self.begin(case, FIRST, rest.len())?, &case.name);
            if tried.is_none() {
                let warning = format!("{name} was not run: it does not fit both models");
                self.warnings.push(warning);
            } else if tried
                .iter()
                .flat_map(|it| &it.both)
                .any(|side| !side.variant.is_finished())
            {
                let warning = format!("{name}: a limit ended a run early");
                self.warnings.push(warning);
            }
            self.tried.extend(tried);
            *waiting = rest;
        }
        let budget = self.benches[1].work() + FOR_REPLICATIONS;
        while self.benches[1].work() < budget
            && let Some(at) = self.most_doubtful()
        {
            let mut tried = self.tried.remove(at);
            let count = 2 * tried.pairs();
            let result = self.extend(&mut tried, count);
            self.tried.insert(at, tried);
            result?;
        }
        self.offset();
        self.sort();
        self.try_assumptions()
    }

    fn most_doubtful(&self) -> Option<usize> {
        let open = self.tried.iter().enumerate();
        let open = open.filter(|(_, it)| it.pairs() < self.plan.max_replications);
        let open = open.filter_map(|(at, it)| Some((at, it.doubt()?)));
        open.max_by(|a, b| a.1.total_cmp(&b.1)).map(|(at, _)| at)
    }

    /// `None` if a model is not valid in this case. About so many cases are still `ahead`.
    fn begin(
        &self,
        case: &Case,
        pairs: u32,
        ahead: usize,
    ) -> Result<Option<Tried<'a>>, StudyError> {
        let model = |side: usize| self.benches[side].model(&case.sets[side]);
        let (Some(old), Some(new)) = (model(0), model(1)) else {
            return Ok(None);
        };
        let conditions = Conditions::of(case.sets[1].clone()).lasting(Times::of(&new));
        let runs = u64::from(2 * pairs) * (1 + ahead as u64);
        (self.benches[1].progress).reserve_ahead(new.run.duration.saturating_mul(runs));
        let prepare = |model| self.benches[1].prepare(model, &conditions, Effort::exactly(pairs));
        let mut tried = Tried {
            case: case.clone(),
            both: [prepare(old)?, prepare(new)?],
            figures: Vec::new(),
            left_out: Vec::new(),
        };
        self.extend(&mut tried, pairs)?;
        Ok(Some(tried))
    }

    fn extend(&self, tried: &mut Tried<'a>, count: u32) -> Result<(), StudyError> {
        self.benches[1].extend(&mut tried.both, count.min(self.plan.max_replications))?;
        let rules = Rules {
            error: Some(self.error),
            tolerance: self.plan.tolerance,
            harm_tolerance: self.plan.tolerance,
            is_calm: tried.case.is_calm,
        };
        (tried.figures, tried.left_out) =
            figures(tried.both.each_ref().map(|side| &side.variant), rules);
        Ok(())
    }

    /// When instances move, a node loses what another gains. Only the sum over all nodes, or all zones, is a change.
    fn offset(&mut self) {
        let mut sums = SortedMap::new();
        for tried in &self.tried {
            let Some((class, count)) = tried.case.moved else {
                continue;
            };
            for one in &tried.figures {
                let [worse, better] = sums.entry((class, one.metric.clone())).or_insert([0.0; 2]);
                let loss = f64::from(count) * one.loss() * one.tolerance;
                *if loss > 0.0 { worse } else { better } += loss.abs();
            }
        }
        let mut is_any = false;
        for tried in &mut self.tried {
            let Some((class, _)) = tried.case.moved else {
                continue;
            };
            for one in &mut tried.figures {
                let [worse, better] = sums[&(class, one.metric.clone())];
                let (own, other) = if one.loss() > 0.0 {
                    (worse, better)
                } else {
                    (better, worse)
                };
                if other >= OFFSET * own && one.outcome != ChangeOutcome::Same {
                    (one.outcome, is_any) = (ChangeOutcome::Same, true);
                }
            }
            tried.figures.order_by(ChangedFigure::order);
        }
        let moved = "instances have moved: what one node or zone loses and another gains counts as the same";
        self.warnings.extend(is_any.then(|| moved.to_owned()));
    }

    /// What the models do not allow to judge, and the figures that were left out of cases.
    fn left_out(&self) -> Vec<String> {
        let metrics = self.tried.iter().flat_map(|it| &it.left_out).ordered();
        let mut lines = unknown(self.versions.map(|it| &it.loaded.model));
        lines.extend(metrics.dedup_with_count().map(|(count, (metric, why))| {
            format!("`{metric}` in {count} of {} cases: {why}", self.tried.len())
        }));
        lines
    }

    fn sort(&mut self) {
        let order = |a: &Tried<'_>, b: &Tried<'_>| match (a.figures.first(), b.figures.first()) {
            (Some(a), Some(b)) => a.order(b),
            _ => (a.outcome(), b.figures.len()).cmp(&(b.outcome(), a.figures.len())),
        };
        self.tried.order_by(order);
    }

    /// Runs the case that decides with the ends of each assumed value. If all are the same, that is the overload.
    fn try_assumptions(&mut self) -> Result<(), StudyError> {
        let decides =
            |it: &&Tried<'_>| it.outcome() != ChangeOutcome::Same || it.case.name == OVERLOAD;
        let Some(deciding) = self.tried.iter().find(decides).or(self.tried.first()) else {
            return Ok(());
        };
        let (case, outcome) = (deciding.case.clone(), deciding.outcome());
        let [old, new] = self.versions.map(|it| it.loaded.sources.assumptions());
        let budget = (!self.plan.as_assumed).then_some(FOR_ASSUMPTIONS);
        let mut depends = Vec::new();
        let untried = try_ends(&self.benches[1], &Vec::from_iter(new), budget, |end| {
            let mut case = case.clone();
            let before = old.iter().filter(|it| it.first_path() == end.path());
            case.sets[0].extend(before.flat_map(|it| it.sets(end.value)));
            case.sets[1].extend(end.sets());
            let other = self
                .begin(&case, WITH_OTHER_VALUE, 0)?
                .map(|it| it.outcome());
            let other = other.filter(|it| ![outcome, ChangeOutcome::Unclear].contains(it));
            let (path, value, case) = (end.path(), end.value.to_owned(), case.name);
            depends.extend(other.map(|outcome| Dependence {
                path,
                value,
                case,
                outcome,
            }));
            Ok(())
        });
        self.depends = depends;
        self.warnings.extend(untried?);
        Ok(())
    }

    fn record(&self, tried: &Tried<'_>) -> ChangeCase {
        let new = self.versions[1];
        ChangeCase {
            name: tried.case.name.clone(),
            outcome: tried.outcome(),
            replications: tried.pairs(),
            figures: tried.figures.clone(),
            command: run_command(new.file, &[new.sets, &tried.case.sets[1]].concat(), &[]),
        }
    }
}
