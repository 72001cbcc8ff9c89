//! The best setting of an experiment's space that meets the objectives, in the model and all its scenarios.
//!
//! The `problem` has the `space`, the `goal`s and the cases. `explore` decides which settings to try, by a `guess`; the
//! `field` keeps them, and each must stay within the limits of the baseline. `confirm` makes an answer of that, on fresh
//! replications; `assumed` tries other assumed values. Without an experiment, `policies` makes the space, and `descend`
//! takes the place of `explore`.

mod assumed;
mod confirm;
mod descend;
mod explore;
mod field;
mod goal;
pub mod guess;
pub mod policies;
mod problem;
mod record;
mod space;

pub use record::{
    Bound, Dependence, GoalDifference, Standing, Tested, Tune, TuneOutcome, TunedPath,
};
pub use trials::ranking::Goal;

use crate::advice::advise;
use crate::advice::{Advice, ModelFile};
use crate::assumed_stateless;
use crate::cure::{Change, Fixer};
use ::record::consequences::{Consequences, TableColumn};
use ::record::error::StudyError;
use confirm::Confirmed;
use field::Field;
use itertools::{Itertools, chain};
use model::{Experiment, Loaded, Set, Template};
use problem::Problem;
use sorted::Ordered;
use space::{Point, TunedKnob};
use trials::baseline::KnownWarnings;
use trials::conditions::Conditions;
use trials::consequences::Column;
use trials::consequences::consequences_of;
use trials::effort::Effort;
use trials::progress::Progress;
use trials::stress::slower;

/// The settings that the progress expects to get all their replications, in the search or after it.
const USUAL_FINALISTS: u32 = 20;
/// The parts of a search, in their order.
const PARTS: [&str; 2] = [
    "the best setting and its confirmation",
    "its side effects and any assumed values",
];

/// What a search for the best setting is asked.
#[derive(Clone, Debug, Default)]
pub struct TunePlan {
    /// One or two: a metric, a varied path or `cost`, and whether it is maximized.
    pub goals: Vec<(String, bool)>,
    /// The number of settings to try; at least 1.
    pub settings: u32,
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// The maximum number of replications of a setting; at least 2.
    pub max_replications: u32,
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
}

/// Tunes the model that a template has `loaded` with the sets of `file`, which are those of the experiment.
///
/// The record is the same for any number of threads. If `progress` requests a stop, it has what was found so far.
///
/// # Errors
/// [`StudyError::Stopped`] when it was stopped before today's setting was tested; [`StudyError::NoMetric`] for an unknown
/// goal; [`StudyError::InvalidModel`] if no setting is valid; [`StudyError::NoTuning`] for what else is wrong.
pub fn tune(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    experiment: &Experiment,
    plan: &TunePlan,
    progress: &Progress,
) -> Result<Tune, StudyError> {
    let problem = Problem::new((template, loaded, file), experiment, plan, progress)?;
    search(&problem, experiment)
}

fn search(problem: &Problem<'_>, experiment: &Experiment) -> Result<Tune, StudyError> {
    let (loaded, plan, progress) = (problem.loaded, problem.plan, problem.bench.progress);
    let size = problem.space.size().unwrap_or(u64::MAX);
    let runs = u64::from(explore::FIRST) * size.min(plan.settings.into())
        + u64::from(USUAL_FINALISTS * problem.replications);
    let runs = runs * problem.cases.len() as u64;
    progress.reserve(loaded.model.run.duration.saturating_mul(runs));
    let search = Field::new(problem, &[])?;
    let mut search = search.ok_or_else(|| refused("the model is not valid as it is"))?;
    let mut record = Tune {
        outcome: TuneOutcome::Unfinished,
        advice: Advice::default(),
        nearest: None,
        experiment: experiment.name.clone(),
        goals: problem.goals.clone(),
        paths: paths(problem, &Point::new()),
        today: search.found[&problem.today].tested.clone(),
        best: None,
        differences: Vec::new(),
        decision: None,
        consequences: None,
        better_scenario: None,
        ties: Vec::new(),
        unsure: Vec::new(),
        front: Vec::new(),
        assumed_stateless: Vec::new(),
        depends: Vec::new(),
        guards: search.limits(),
        cases: problem.cases.iter().map(|it| it.name.clone()).collect(),
        tried: Vec::new(),
        space: problem.space.size().filter(|_| problem.policies.is_none()),
        seed: problem.seed,
        runs: 0,
        warnings: chain(problem.rivals().1, problem.warnings.clone()).collect(),
        violations: 0,
    };
    let mut finalists = Vec::new();
    let result = solve(&mut search, &mut record, &mut finalists);
    let open = &PARTS[usize::from(record.outcome != TuneOutcome::Unfinished)..];
    record.warnings.extend(progress.end_search(result, open)?);
    for point in finalists.into_iter().chain(search.ranked()).unique() {
        let mut tested = search.found[&point].tested.clone();
        record.best.get_or_insert_with(|| tested.clone());
        tested.objectives.truncate(1);
        record.tried.push(tested);
    }
    let invalid = problem.invalid.borrow();
    record.warnings.extend(invalid.values().next().map(|why| {
        format!(
            "settings with an invalid model ({}) are left out; in one of them, {why}",
            invalid.len()
        )
    }));
    record.runs = problem.bench.runs();
    record.violations = problem.bench.violations();
    Ok(record)
}

/// After an error, the record has what was found until then.
fn solve(
    search: &mut Field<'_>,
    record: &mut Tune,
    finalists: &mut Vec<Point>,
) -> Result<(), StudyError> {
    explore::explore(search)?;
    if search.ranked().is_empty() {
        let why = "no valid setting was found that satisfies the constraints";
        return Err(refused(why));
    }
    let confirmed = confirm::confirm(search)?;
    describe(&confirmed, record);
    finalists.clone_from(&confirmed.ranked);
    // A setting is not listed as good if its confirmation has refuted that.
    for (point, found) in &mut search.found {
        if let Some(fresh) = confirmed
            .field
            .found
            .get(point)
            .filter(|fresh| !fresh.tested.holds)
        {
            found.tested.clone_from(&fresh.tested);
        }
    }
    let problem = search.problem;
    record.warnings.extend_from_slice(&confirmed.rejected);
    record
        .warnings
        .extend(policies::repeated_writes(&confirmed));
    if confirmed.outcome == TuneOutcome::Found {
        record
            .warnings
            .extend(side_effects(problem, &problem.stated(&confirmed.answer))?);
    }
    record.better_scenario = better_scenario(problem, problem.stated(&confirmed.answer))?;
    assumed::depends(&confirmed, record)
}

/// The scenario of the model that `explain` and `compare` would take instead of the answer.
fn better_scenario(problem: &Problem<'_>, answer: Vec<Set>) -> Result<Option<String>, StudyError> {
    let (rivals, _) = problem.rivals();
    if rivals.is_empty() {
        return Ok(None);
    }
    let sets = chain([answer], rivals.iter().map(|rival| rival.sets.clone()));
    let all = sets
        .map(|sets| Change::given(String::new(), sets, None))
        .collect();
    let fixer = Fixer::under(&problem.bench, &Conditions::default(), Effort::TABLE)?;
    let first = fixer.map_or(Ok(None), |fixer| fixer.first(all))?;
    Ok(first.and_then(|at| Some(rivals[at.checked_sub(1)?].name.clone())))
}

/// What the winner does that today's setting does not: in `check`, in the test of every fix, and with slower work.
fn side_effects(problem: &Problem<'_>, sets: &[Set]) -> Result<Vec<String>, StudyError> {
    let (bench, loaded) = (&problem.bench, problem.loaded);
    let change = Change::given(String::new(), sets.to_vec(), None);
    let fixer = Fixer::under(bench, &Conditions::default(), Effort::ONCE)?;
    let worse = fixer.map_or(Ok(Vec::new()), |mut fixer| fixer.drawbacks(change))?;
    let mut all = Vec::from_iter(
        worse
            .iter()
            .map(|worse| format!("with this setting, {worse}")),
    );
    let warning =
        (bench.loaded(sets)).and_then(|changed| KnownWarnings::of(loaded).added_in(&changed));
    all.extend(warning.map(|warning| format!("with this setting, `check` warns: {warning}")));

    if let Some(slow) = bench.test(sets, &Conditions::of(vec![slower(loaded)]), Effort::AVERAGE)? {
        let judgement = slow.judgement.only(|judged| !judged.is_limit());
        if let Some(missed) = judgement.shown().first().filter(|_| !judgement.holds()) {
            let metric = missed.objective.metric();
            all.push(format!(
                "with this setting, `{metric}` is missed if work takes 20 % longer"
            ));
        }
    }
    Ok(all)
}

fn describe(confirmed: &Confirmed<'_>, record: &mut Tune) {
    let (field, best, answer) = (&confirmed.field, &confirmed.best, &confirmed.answer);
    let (problem, sets) = (field.problem, field.problem.stated(answer));
    let tested = |point: &Point| field.found[point].tested.clone();
    let mut advice = advise(problem.file, &sets, |set| !problem.is_today(set));
    if *answer == problem.today {
        (advice.command, advice.patch) = (None, None);
    }
    record.outcome = confirmed.outcome;
    if record.outcome == TuneOutcome::NothingMeets {
        record.nearest = Some(advice);
    } else {
        record.advice = advice;
    }
    record.assumed_stateless = assumed_stateless(&problem.loaded.model, problem.bench.model(&sets));
    record.paths = paths(problem, best);
    record.today = tested(&problem.today);
    record.best = Some(tested(best));
    record.differences = field.differences(best, &problem.today);
    record.decision = Some(confirmed.decision.map(|point| tested(point).labels));
    record.consequences = Some(consequences(confirmed));
    let equal = confirmed
        .decision
        .equal
        .iter()
        .filter(|point| *point != best);
    record.ties = equal.map(tested).collect();
    record.unsure = confirmed.unsure.iter().map(tested).collect();
    if problem.goals.len() > 1 {
        record.front = confirmed.front.iter().map(tested).collect();
    }
}

fn consequences(
    Confirmed {
        field,
        decision,
        ranked,
        answer,
        ..
    }: &Confirmed<'_>,
) -> Consequences {
    let today = &field.problem.today;
    let runner_up = ranked.iter().find(|point| ![answer, today].contains(point));
    let places = Vec::from_iter(decision.standings.iter().map(|it| (&it.setting, it.rank)));
    let rank = |point: &Point| {
        places
            .iter()
            .find(|it| it.0 == point)
            .map_or(places.len() as u32 + 1, |it| it.1)
    };
    let points = chain([answer, today], runner_up)
        .unique()
        .ordered_by_key(|point| (*point != answer, rank(point)));
    let columns = Vec::from_iter(points.map(|point| {
        let name = match point {
            _ if point == today => "no change",
            _ if point == answer => "tuned",
            _ => "runner-up",
        };
        Column {
            heading: TableColumn {
                name: name.to_owned(),
                rank: rank(point),
            },
            is_baseline: point == today,
            readings: field.readings(point),
        }
    }));
    let cases = field.problem.cases.iter().map(|it| it.name.clone());
    consequences_of(
        &columns,
        cases.collect(),
        decision
            .lead
            .as_ref()
            .and_then(|lead| lead.evidence.as_ref()),
        true,
    )
}

fn paths(problem: &Problem<'_>, best: &Point) -> Vec<TunedPath> {
    let path = |knob: &TunedKnob<'_>| TunedPath {
        path: knob.axis.path.clone(),
        bound: knob.bound(best).filter(|_| problem.policies.is_none()),
    };
    problem.space.knobs.iter().map(path).collect()
}

fn refused(why: impl Into<String>) -> StudyError {
    StudyError::NoTuning { why: why.into() }
}
