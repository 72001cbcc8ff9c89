//! The settings that were tried, and what they have shown in all cases.

use super::goal::{Formula, Values};
use super::problem::Problem;
use super::space::Point;
use super::{GoalDifference, Tested};
use crate::advice::settings;
use clock::Duration;
use itertools::{Itertools, izip};
use measure::key::Figure;
use measure::objectives::{Judged, Judgement, Objective, Verdict, objectives_of};
use measure::wanted::Wanted;
use model::Set;
use record::Estimate;
use record::error::StudyError;
use sorted::{Order, Ordered, SortedMap};
use std::cmp::Ordering;
use std::iter::zip;
use trials::baseline::{Baseline, TOLERANCE};
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::consequences::Reading;
use trials::effort::Effort;
use trials::outcome::Outcome;
use trials::ranking::{Contender, Ranks, Score};
use trials::times::Times;
use trials::variant::Variant;

/// All settings of a field have the same random numbers.
pub(super) struct Field<'a> {
    pub(super) problem: &'a Problem<'a>,
    /// Whether it has other random numbers than the search.
    is_fresh: bool,
    /// By case, each with its sets and its baseline.
    benches: Vec<Bench<'a>>,
    /// By case: today's, so that all settings are measured over the same time.
    warmups: Vec<Duration>,
    /// Whether the objectives about the first goal are left out, because no setting meets all. The nearest setting is then
    /// the one that meets the others, and comes closest to these.
    is_relaxed: bool,
    /// By case: the model, and how to read the goals.
    outcomes: SortedMap<Point, Vec<(Outcome<'a>, Vec<Formula>)>>,
    /// By case: what longer runs have shown, if that tells more.
    longer: SortedMap<Point, Vec<Option<Judgement>>>,
    pub(super) found: SortedMap<Point, Found>,
    /// The settings that a descent has moved through; empty for another search.
    pub(super) steps: Vec<Point>,
}

/// What the replications of a setting have shown.
pub(super) struct Found {
    pub(super) tested: Tested,
    /// By goal; less is better.
    pub(super) losses: Vec<f64>,
    /// The share of requests that are lost or degraded, summed over the cases.
    pub(super) unserved: f64,
    values: Vec<Values>,
    all: Judgement,
    relaxed: Judgement,
}

impl<'a> Field<'a> {
    /// For a search; today's setting is run at once. `None` if the model is not valid with these values.
    pub(super) fn new(
        problem: &'a Problem<'a>,
        assumed: &[Set],
    ) -> Result<Option<Self>, StudyError> {
        let mut field = Self {
            problem,
            is_fresh: false,
            benches: problem.benches(assumed),
            warmups: Vec::new(),
            is_relaxed: false,
            outcomes: SortedMap::new(),
            longer: SortedMap::new(),
            found: SortedMap::new(),
            steps: Vec::new(),
        };
        let today = std::slice::from_ref(&problem.today);
        if !field.admits(&problem.today)? {
            return Ok(None);
        }
        field.run(today, problem.replications)?;
        let all = field.outcomes.values().flatten();
        let mut verdicts = all.filter_map(|(outcome, _)| outcome.variant.compliance());
        let needs_change = verdicts.any(|own| own.verdict != Verdict::Met);
        for (bench, (outcome, _)) in zip(&mut field.benches, field.outcomes.values_mut().flatten())
        {
            let variant = &outcome.variant;
            bench.baseline = Baseline::of(variant);
            let slos = objectives_of(&variant.model);
            bench.baseline.lift(&variant.model, |limit| {
                // A workload without an SLO may pay for those of others.
                let may_pay = needs_change
                    && !slos.is_empty()
                    && slos.iter().all(|slo| slo.workload != limit.workload);
                may_pay || problem.goals.iter().any(|goal| goal.name == limit.metric())
            });
            outcome.judgement = bench.judge(variant);
            field.warmups.push(variant.warmup());
        }
        field.measure(today, problem.replications)?;
        Ok(Some(field))
    }

    /// An empty field with replications that the search has not seen, and without settings.
    pub(super) fn fresh(&self) -> Self {
        Self {
            is_fresh: true,
            benches: self.benches.clone(),
            warmups: self.warmups.clone(),
            outcomes: SortedMap::new(),
            longer: SortedMap::new(),
            found: SortedMap::new(),
            steps: Vec::new(),
            ..*self
        }
    }

    /// Prepares a setting; false if it breaks a constraint, or its model is not valid.
    pub(super) fn admits(&mut self, point: &Point) -> Result<bool, StudyError> {
        let problem = self.problem;
        if self.outcomes.contains_key(point) {
            return Ok(true);
        }
        let is_invalid = problem.invalid.borrow().contains_key(point);
        if is_invalid || !point.is_empty() && !problem.space.allows(point)? {
            return Ok(false);
        }
        let Some(models) = problem.models(&self.benches, point) else {
            if let Err(error) = problem.check(point) {
                let mut invalid = problem.invalid.borrow_mut();
                invalid.insert(point.clone(), error.to_string());
            }
            return Ok(false);
        };
        let bench = problem.bench.measuring(self.wanted());
        let effort = if self.is_fresh {
            Effort::ONCE
        } else {
            Effort::SCREEN
        };
        let mut all = Vec::new();
        for (at, model) in models.into_iter().enumerate() {
            let warmup = self.warmups.get(at);
            let conditions = Conditions {
                times: warmup.map(|found| Times::with_found_warmup(&model, *found)),
                ..Conditions::default()
            };
            let outcome = bench.prepare(model, &conditions, effort)?;
            let formulas = problem.formulas(&self.benches[at], point, outcome.variant.keyed());
            all.push((outcome, formulas));
        }
        self.outcomes.insert(point.clone(), all);
        Ok(true)
    }

    /// The metrics of a setting. The cost is among those of resources.
    fn wanted(&self) -> Wanted {
        let goals = self.problem.goals.iter().map(|goal| &*goal.name);
        if !self.is_fresh {
            return Wanted::RESOURCES.with_cascade(false).and(goals);
        }
        // Recovery takes time to measure, and only the finalists are ranked by it.
        let services = self.problem.loaded.model.services.iter();
        let loads = Vec::from_iter(services.map(|it| Figure::PeakArrivals.of(it).to_string()));
        let names = goals.chain(loads.iter().map(String::as_str));
        Wanted::RESOURCES.with_cascade(true).and(names)
    }

    /// Gives each of these settings at least so many replications; those that it does not admit are left out.
    pub(super) fn measure(&mut self, points: &[Point], count: u32) -> Result<(), StudyError> {
        self.run(points, count)?;
        for point in points {
            if let Some(cases) = self.outcomes.get(point) {
                self.found.insert(point.clone(), self.judged(point, cases));
            }
        }
        if !self.is_fresh && self.problem.has_named_goals {
            self.is_relaxed = !self.found.values().any(|found| found.all.holds());
        }
        Ok(())
    }

    fn run(&mut self, points: &[Point], count: u32) -> Result<(), StudyError> {
        for point in points {
            self.admits(point)?;
        }
        let Problem { bench, loaded, .. } = self.problem;
        bench.progress.reserve_more_runs(loaded.model.run.duration);
        for (case, bench) in self.benches.iter().enumerate() {
            let own = self
                .outcomes
                .iter_mut()
                .filter(|(point, _)| points.contains(point));
            bench.extend(own.map(|(_, cases)| &mut cases[case].0), count)?;
        }
        Ok(())
    }

    /// Tests those of these settings that hold by longer runs, too.
    pub(super) fn prolong(&mut self, points: &[Point]) -> Result<(), StudyError> {
        for point in points {
            let holds = self.found.get(point).is_some_and(|it| it.all.holds());
            if !holds || self.longer.contains_key(point) {
                continue;
            }
            let mut longer = Vec::new();
            for (bench, (outcome, _)) in zip(&self.benches, &self.outcomes[point]) {
                longer.push(bench.test_longer(outcome, 1.0)?.map(|long| long.judgement));
            }
            self.longer.insert(point.clone(), longer);
        }
        self.measure(points, 0)
    }

    /// The loosest limit of each share without an SLO, over all cases.
    pub(super) fn limits(&self) -> Vec<Objective> {
        let cases = zip(&self.benches, &self.outcomes[&self.problem.today]);
        let all = cases.flat_map(|(bench, (today, _))| bench.baseline.limits(&today.variant));
        let all = all.ordered_by(|a, b| b.bad_share(b.target).total_cmp(&a.bad_share(a.target)));
        all.unique_by(Objective::metric).collect()
    }

    fn judged(&self, point: &Point, cases: &[(Outcome<'_>, Vec<Formula>)]) -> Found {
        let problem = self.problem;
        let judged = Vec::from_iter(cases.iter().enumerate().map(|(case, (outcome, _))| {
            let short = outcome.judgement.clone();
            let longer = self.longer.get(point).and_then(|all| all[case].clone());
            longer.filter(|_| short.holds()).unwrap_or(short)
        }));
        let cut = cases.iter().find_map(|(outcome, _)| outcome.variant.cut());
        let is_other = |it: &Judged| {
            let (objective, goal) = (&it.one.objective, &problem.goals[0]);
            objective.metric() != goal.name || objective.is_least() != goal.maximize
        };
        let each = judged.iter().flat_map(|it| it.each.clone());
        let all = Judgement::of(each.collect(), cut.is_none());
        let relaxed = all.only(is_other);
        let count = cases[0].0.variant.runs.len();
        let values = Vec::from_iter((0..problem.goals.len()).map(|goal| {
            let mean = |run: usize| {
                let each = cases
                    .iter()
                    .map(|(outcome, of)| of[goal].value(&outcome.variant.runs[run]));
                Some(each.sum::<Option<f64>>()? / cases.len() as f64)
            };
            let each = Vec::from_iter((0..count).map(mean));
            let mut score = Score::of_goal(&problem.goals[goal], [(0, each.clone())]);
            score.is_exact = cases.iter().all(|(_, of)| of[goal].is_exact());
            Values { each, score }
        }));
        let (mut goals, mut losses) = (Vec::new(), Vec::new());
        for (at, (goal, own)) in problem.goals.iter().zip(&values).enumerate() {
            let estimate = Estimate::of(&own.each.iter().flatten().copied().collect(), goal.unit);
            let ceilings = cases
                .iter()
                .map(|(outcome, of)| of[at].ceiling(&outcome.variant.sample()));
            let ceiling = ceilings.sum::<f64>() / cases.len() as f64;
            let high = estimate.high.map(|high| high.min(ceiling));
            goals.push(Estimate { high, ..estimate });
            losses.push(own.score.total());
        }
        let margins = judged.iter().map(|it| it.only(Judged::is_shown).margin());
        let worst = margins.position_min_by(f64::total_cmp).unwrap_or(0);
        let labels = problem.space.knobs.iter().zip(problem.values(point));
        let labels = labels.map(|(it, value)| Some(it.axis.label(&value?).to_owned()));
        let tested = Tested {
            settings: settings(&problem.stated(point)),
            labels: labels.collect(),
            goals,
            holds: all.holds(),
            verdict: all.verdict,
            replications: count as u32,
            case: problem.cases[worst].name.clone(),
            objectives: judged[worst].shown(),
            cut,
        };
        let shares = cases.iter().flat_map(|(outcome, _)| {
            [Figure::LostWork, Figure::Degraded].map(|figure| outcome.variant.share(figure))
        });
        Found {
            tested,
            losses,
            unserved: shares.flatten().sum(),
            values,
            all,
            relaxed,
        }
    }

    /// Whether all objectives hold with a setting that was measured.
    pub(super) fn holds(&self, point: &Point) -> bool {
        self.found[point].tested.holds
    }

    pub(super) fn replications(&self, point: &Point) -> u32 {
        self.found[point].tested.replications
    }

    /// The judgement of the objectives that count.
    pub(super) fn judgement(&self, point: &Point) -> &Judgement {
        let found = &self.found[point];
        if self.is_relaxed {
            &found.relaxed
        } else {
            &found.all
        }
    }

    /// The settings of the space that were measured: by how far they miss, then by their goals, then by their margin.
    pub(super) fn ranked(&self) -> Vec<Point> {
        let mut all = Vec::from_iter(self.found.keys().filter(|it| !it.is_empty()).cloned());
        let shortfall = |point: &Point| self.judgement(point).gap();
        all.order_by(|a, b| {
            shortfall(a)
                .total_cmp(&shortfall(b))
                .then_with(|| self.order(a, b))
        });
        all
    }

    /// The ranked settings with such a judgement.
    pub(super) fn select(&self, is_wanted: fn(&Judgement) -> bool) -> Vec<Point> {
        let mut all = self.ranked();
        all.retain(|point| is_wanted(self.judgement(point)));
        all
    }

    /// The settings for which no other is as good in all goals, by the first goal. With one goal, that is a single one.
    pub(super) fn unbeaten(&self, points: &[Point]) -> Vec<Point> {
        let mut sorted = points.to_vec();
        sorted.order_by(|a, b| self.order(a, b));
        let last_loss = |point: &Point| self.found[point].losses.last();
        sorted.dedup_by(|next, kept| last_loss(next) >= last_loss(kept));
        sorted
    }

    /// By the goals, then by the margin, then by the number of values that are not today's.
    pub(super) fn order(&self, a: &Point, b: &Point) -> Ordering {
        let key = |point: &Point| {
            let changes = zip(point, &self.problem.today).filter(|(own, today)| own != today);
            let margin = self.judgement(point).margin();
            (&self.found[point].losses, -margin, changes.count())
        };
        key(a).partial_cmp(&key(b)).unwrap_or(Ordering::Equal)
    }

    /// Whether a setting may be the answer. Beside the steps of a descent lie those that only add a needless change.
    pub(super) fn is_candidate(&self, point: &Point) -> bool {
        self.steps.is_empty() || self.steps.contains(point)
    }

    /// Whether a setting was measured, and any goal or SLO differs from that of another in the same replications.
    pub(super) fn has_effect(&self, own: &Point, other: &Point) -> bool {
        self.found.get(own).is_some_and(|found| {
            let mut goals = zip(&found.values, &self.found[other].values);
            goals.any(|(own, other)| zip(&own.each, &other.each).any(|(a, b)| a != b))
                || found.all.gap() != self.found[other].all.gap()
                || self.serves_more(own, other)
        })
    }

    /// Whether a setting is noticeably better than another in a goal, on average over the replications that both have.
    pub(super) fn gains(&self, goal: usize, own: &Point, other: &Point) -> bool {
        let [own, other] = [own, other].map(|point| &self.found[point].values[goal]);
        own.gains(other)
    }

    /// Whether a setting loses or degrades clearly fewer requests than another, which the ranking counts after the goals.
    pub(super) fn serves_more(&self, own: &Point, other: &Point) -> bool {
        self.found[own].unserved + TOLERANCE < self.found[other].unserved
    }

    /// By goal: `own` minus `other`.
    pub(super) fn differences(&self, own: &Point, other: &Point) -> Vec<GoalDifference> {
        let values = zip(&self.found[own].values, &self.found[other].values);
        values.map(|(own, other)| own.minus(other)).collect()
    }

    /// What a setting does in each case, what it needs, and its goals.
    pub(super) fn readings(&self, point: &Point) -> Vec<Reading> {
        let (found, cases) = (&self.found[point], self.variants(point));
        let goals = izip!(&self.problem.goals, &found.tested.goals, &found.values);
        let goals = goals.filter(|_| self.problem.has_named_goals);
        let mut all = Vec::from_iter(
            goals.map(|(goal, value, values)| Reading::goal(goal, *value, values.each.clone())),
        );
        let mut costs = Contender::of(Vec::new(), &cases).costs();
        costs.retain(|cost| self.problem.goals.iter().all(|it| it.name != cost.metric));
        all.extend(costs);
        let is_single_case = cases.len() == 1;
        for (at, variant) in cases.into_iter().enumerate() {
            for mut reading in variant.readings(at, variant.compliance().as_ref(), &[]) {
                // In a single case, a goal that is one of its metrics would have the same row twice.
                let is_same = |goal: &mut Reading| is_single_case && goal.metric == reading.metric;
                if all.extract_if(.., is_same).next().is_some() {
                    (reading.is_named, reading.negligible) = (true, 0.0);
                }
                all.push(reading);
            }
        }
        all
    }

    /// By case.
    fn variants(&self, point: &Point) -> Vec<&Variant<'a>> {
        let cases = self.outcomes[point].iter();
        cases.map(|(outcome, _)| &outcome.variant).collect()
    }

    /// The one ranking of some settings, with so many of the goals. Of equal ones, a fresh field prefers that nearest to
    /// today's. A search has too few replications to tell many apart, and goes by their means.
    pub(super) fn rank(&self, points: &[Point], goals: usize) -> Ranks {
        let contender = |point| {
            let scores = self.found[point].values[..goals]
                .iter()
                .map(|values| values.score.clone());
            let mut contender = Contender::of(scores.collect(), &self.variants(point));
            if self.is_fresh {
                contender.distance = self.problem.distance(point);
            }
            contender
        };
        Ranks::nearest_first(&points.iter().map(contender).collect_vec())
    }
}
