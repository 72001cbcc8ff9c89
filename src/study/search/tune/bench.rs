//! Runs settings in all cases, and keeps what they have shown.

use super::goal::{Formula, Values};
use super::judge::{Guard, Judged, Margins, judge};
use super::problem::Problem;
use super::space::Point;
use super::{GoalDifference, Tested};
use crate::StudyError;
use crate::measure::wanted::Wanted;
use crate::record::Estimate;
use crate::record::replication::violations;
use crate::search::advice::settings;
use crate::trials::run::Options;
use crate::trials::variant::{Variant, run_variants};
use clock::Duration;
use model::{Set, Warmup};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The first replication of a search. Confirmations begin at 0, as `run` does.
const SEARCH: u32 = 1 << 31;
/// The runs that the progress expects after the current ones.
const RUNS_AHEAD: u64 = 30;

/// All settings on a bench have the same random numbers.
pub(super) struct Bench<'a> {
    pub(super) problem: &'a Problem<'a>,
    /// Other values than the assumed ones.
    assumed: Vec<Set>,
    first: u32,
    /// By case.
    pub(super) guards: Vec<Vec<Guard>>,
    /// By case: today's, so that all settings are measured over the same time.
    warmups: Vec<Duration>,
    /// Whether the objectives about the first goal are left out, because no setting meets all. The nearest setting is then
    /// the one that meets the others, and comes closest to these.
    is_relaxed: bool,
    /// By case: the model, and how to read the goals.
    variants: BTreeMap<Point, Vec<(Variant<'a>, Vec<Formula>)>>,
    pub(super) found: BTreeMap<Point, Found>,
}

/// What the replications of a setting have shown.
pub(super) struct Found {
    pub(super) tested: Tested,
    /// By goal; less is better.
    pub(super) losses: Vec<f64>,
    values: Vec<Values>,
    all: Margins,
    relaxed: Margins,
}

impl<'a> Bench<'a> {
    /// For a search; today's setting is run at once. `None` if the model is not valid with these values.
    pub(super) fn new(
        problem: &'a Problem<'a>,
        assumed: Vec<Set>,
    ) -> Result<Option<Self>, StudyError> {
        let mut bench = Self {
            problem,
            assumed,
            first: SEARCH,
            guards: Vec::new(),
            warmups: Vec::new(),
            is_relaxed: false,
            variants: BTreeMap::new(),
            found: BTreeMap::new(),
        };
        let today = std::slice::from_ref(&problem.today);
        if !bench.admits(&problem.today)? {
            return Ok(None);
        }
        bench.run(today, problem.replications)?;
        for (variant, _) in &bench.variants[&problem.today] {
            bench.guards.push(Guard::all(variant, &problem.goals));
            bench.warmups.push(variant.warmup());
        }
        bench.measure(today, problem.replications)?;
        Ok(Some(bench))
    }

    /// The same with replications that the search has not seen, and without settings.
    pub(super) fn fresh(&self) -> Self {
        Self {
            assumed: self.assumed.clone(),
            first: 0,
            guards: self.guards.clone(),
            warmups: self.warmups.clone(),
            variants: BTreeMap::new(),
            found: BTreeMap::new(),
            ..*self
        }
    }

    /// Prepares a setting; false if it breaks a constraint, or its model is not valid.
    pub(super) fn admits(&mut self, point: &Point) -> Result<bool, StudyError> {
        let problem = self.problem;
        if self.variants.contains_key(point) {
            return Ok(true);
        }
        let is_invalid = problem.invalid.borrow().contains_key(point);
        if is_invalid || !point.is_empty() && !problem.space.allows(point)? {
            return Ok(false);
        }
        let Some(models) = problem.models(&self.assumed, point) else {
            if let Err(error) = problem.check(point) {
                problem
                    .invalid
                    .borrow_mut()
                    .insert(point.clone(), error.to_string());
            }
            return Ok(false);
        };
        let (options, mut all) = (Options::seeded(problem.plan.seed), Vec::new());
        for (at, (mut model, case)) in models.into_iter().zip(&problem.cases).enumerate() {
            if let (Warmup::Auto, Some(length)) = (model.run.warmup, self.warmups.get(at)) {
                model.run.warmup = Warmup::Fixed(model.run.duration.mul_f64(0.5).min(*length));
            }
            // The cost is among those of resources.
            let wanted = Wanted::RESOURCES.and(problem.goals.iter().map(|goal| &*goal.name));
            let mut variant = Variant::of(Cow::Owned(model), wanted, &options, problem.progress)?;
            variant.first = self.first;
            let formulas = problem.formulas(case, &self.assumed, point, variant.metrics());
            all.push((variant, formulas));
        }
        self.variants.insert(point.clone(), all);
        Ok(true)
    }

    /// Gives each of these settings at least so many replications; those that it does not admit are left out.
    pub(super) fn measure(&mut self, points: &[Point], count: u32) -> Result<(), StudyError> {
        self.run(points, count)?;
        for point in points {
            if let Some(cases) = self.variants.get(point) {
                self.found.insert(point.clone(), self.judged(point, cases));
            }
        }
        if self.first == SEARCH {
            self.is_relaxed = !self.found.values().any(|found| found.all.holds());
        }
        Ok(())
    }

    fn run(&mut self, points: &[Point], count: u32) -> Result<(), StudyError> {
        for point in points {
            self.admits(point)?;
        }
        let Problem {
            progress,
            loaded,
            violations: total,
            ..
        } = self.problem;
        progress.reserve_at_least(loaded.model.run.duration.saturating_mul(RUNS_AHEAD));
        let wanted = self
            .variants
            .iter_mut()
            .filter(|(point, _)| points.contains(point));
        let wanted = wanted
            .flat_map(|(_, cases)| cases)
            .map(|(variant, _)| variant);
        let mut wanted = Vec::from_iter(wanted.filter(|it| it.runs.len() < count as usize));
        let sum = |all: &[&mut Variant<'_>]| all.iter().map(|it| violations(&it.runs)).sum::<u64>();
        let before = sum(&wanted);
        let result = run_variants(
            wanted.iter_mut().map(|it| (&mut **it, count)).collect(),
            None,
        );
        total.set(total.get() + sum(&wanted) - before);
        result
    }

    fn judged(&self, point: &Point, cases: &[(Variant<'_>, Vec<Formula>)]) -> Found {
        let problem = self.problem;
        let judged = cases.iter().zip(&self.guards).enumerate();
        let judged = judged.flat_map(|(at, ((variant, _), guards))| judge(at, variant, guards));
        let mut judged = Vec::from_iter(judged);
        judged.sort_by(|a, b| a.margin.total_cmp(&b.margin));
        let cut = cases
            .iter()
            .flat_map(|(it, _)| &it.runs)
            .find_map(|run| run.cut.clone());
        let is_other = |it: &&Judged| {
            let (objective, goal) = (&it.objective.objective, &problem.goals[0]);
            objective.metric() != goal.name || objective.is_least() != goal.maximize
        };
        let all = Margins::of(judged.iter(), cut.is_none());
        let relaxed = Margins::of(judged.iter().filter(is_other), cut.is_none());

        let count = cases[0].0.runs.len();
        let values = Vec::from_iter((0..problem.goals.len()).map(|goal| {
            let mean = |run: usize| {
                let each = cases.iter().map(|(it, of)| of[goal].value(&it.runs[run]));
                Some(each.sum::<Option<f64>>()? / cases.len() as f64)
            };
            Values {
                each: (0..count).map(mean).collect(),
                is_exact: cases.iter().all(|(_, of)| of[goal].is_exact()),
            }
        }));
        let goals = problem.goals.iter().zip(&values);
        let goals = Vec::from_iter(goals.map(|(goal, it)| {
            Estimate::of(&it.each.iter().flatten().copied().collect(), goal.unit)
        }));
        let losses = problem
            .goals
            .iter()
            .zip(&goals)
            .map(|(goal, it)| goal.loss(it.mean))
            .collect();

        judged.retain(|it| !it.is_kept_guard);
        let worst = judged.first().map_or(0, |it| it.case);
        let labels = problem.space.choices.iter().zip(problem.values(point));
        let tested = Tested {
            settings: settings(&problem.stated(point)),
            labels: labels
                .map(|(it, value)| Some(it.axis.label(&value?).to_owned()))
                .collect(),
            goals,
            holds: all.holds(),
            verdict: all.verdict,
            replications: count as u32,
            case: problem.cases[worst].name.clone(),
            objectives: judged
                .into_iter()
                .filter(|it| it.case == worst)
                .map(|it| it.objective)
                .collect(),
            cut,
        };
        Found {
            tested,
            losses,
            values,
            all,
            relaxed,
        }
    }

    /// Of the objectives that count.
    pub(super) fn margins(&self, point: &Point) -> Margins {
        let found = &self.found[point];
        if self.is_relaxed {
            found.relaxed
        } else {
            found.all
        }
    }

    /// The settings of the space that were measured: by how far they miss, then by their goals, then by their margin.
    pub(super) fn ranked(&self) -> Vec<Point> {
        let mut all = Vec::from_iter(self.found.keys().filter(|it| !it.is_empty()).cloned());
        all.sort_by(|a, b| {
            self.margins(a)
                .shortfall
                .total_cmp(&self.margins(b).shortfall)
                .then_with(|| self.order(a, b))
        });
        all
    }

    /// Those of them whose margins are wanted.
    pub(super) fn select(&self, is_wanted: fn(&Margins) -> bool) -> Vec<Point> {
        let all = self.ranked().into_iter();
        all.filter(|point| is_wanted(&self.margins(point)))
            .collect()
    }

    /// Those for which no other is as good in all goals, by the first goal. With one goal, that is a single one.
    pub(super) fn unbeaten(&self, points: &[Point]) -> Vec<Point> {
        let mut sorted = points.to_vec();
        sorted.sort_by(|a, b| self.order(a, b));
        let last_loss = |point: &Point| self.found[point].losses.last();
        sorted.dedup_by(|next, kept| last_loss(next) >= last_loss(kept));
        sorted
    }

    /// By the goals, then by the margin, then by the number of values that are not today's.
    pub(super) fn order(&self, a: &Point, b: &Point) -> std::cmp::Ordering {
        let today = &self.problem.today;
        let key = |point: &Point| {
            let changes = point
                .iter()
                .zip(today)
                .filter(|(own, today)| own != today)
                .count();
            (
                &self.found[point].losses,
                -self.margins(point).least,
                changes,
            )
        };
        key(a)
            .partial_cmp(&key(b))
            .unwrap_or(std::cmp::Ordering::Equal)
    }

    /// By goal: `own` minus `other`.
    pub(super) fn differences(&self, own: &Point, other: &Point) -> Vec<GoalDifference> {
        let values = self.found[own].values.iter().zip(&self.found[other].values);
        let goals = self.problem.goals.iter().zip(values);
        goals
            .map(|(goal, (own, other))| goal.difference(own, other))
            .collect()
    }
}
