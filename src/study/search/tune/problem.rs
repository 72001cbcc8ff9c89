//! What stays the same while settings are tried: the model, the space, the goals, and the cases.

use super::goal::{COST, Formula, prices};
use super::policies::Policies;
use super::space::{Point, Space, TunedKnob};
use super::{Goal, TunePlan, refused};
use crate::advice::ModelFile;
use crate::overlap;
use crate::tune::goal::named_goal;
use itertools::Itertools;
use measure::metrics::{Metric, Metrics};
use measure::objectives::objectives_of;
use measure::wanted::Wanted;
use model::{Experiment, Loaded, Model, Scenario, Set, Template};
use record::error::StudyError;
use sorted::SortedMap;
use std::cell::RefCell;
use trials::bench::Bench;
use trials::effort::Effort;
use trials::fairness::changes_conditions;
use trials::memory_limit::check_memory;
use trials::progress::Progress;
use trials::quantity::{ValueType, number};

/// The probability of a wrong verdict at one look.
const ERROR: f64 = 0.01;
/// So many points are looked at to find one that keeps the constraints and has a valid model.
pub(super) const MAX_DRAWS: usize = 20_000;
/// No further setting is looked for after so many invalid models.
const MAX_INVALID: usize = 2000;

pub(super) struct Problem<'a> {
    pub(super) bench: Bench<'a>,
    pub(super) loaded: &'a Loaded,
    pub(super) file: ModelFile<'a>,
    pub(super) plan: &'a TunePlan,
    pub(super) space: Space<'a>,
    pub(super) goals: Vec<Goal>,
    pub(super) cases: Vec<Case>,
    /// Empty if the space does not have today's values.
    pub(super) today: Point,
    pub(super) seed: u64,
    /// The replications of a finalist, and the first ones of a confirmation.
    pub(super) replications: u32,
    /// The settings whose model is not valid, with the reason.
    pub(super) invalid: RefCell<SortedMap<Point, String>>,
    pub(super) warnings: Vec<String>,
    /// The scenarios that set a tuned value, and so are no cases.
    left_out: Vec<Scenario>,
    /// Where the space comes from, if not from an experiment file.
    pub(super) policies: Option<&'a Policies>,
    /// Whether the user has named the goals. A default goal only steers the search.
    pub(super) has_named_goals: bool,
}

/// The model or one of its scenarios, under one combination of conditions.
pub(super) struct Case {
    pub(super) name: String,
    pub(super) sets: Vec<Set>,
}

impl<'a> Problem<'a> {
    pub(super) fn new(
        (template, loaded, file): (&'a Template, &'a Loaded, ModelFile<'a>),
        experiment: &'a Experiment,
        plan: &'a TunePlan,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        if !(1..=2).contains(&plan.goals.len()) || plan.settings == 0 || plan.max_replications < 2 {
            return Err(refused(
                "it takes one or two goals, a setting and two replications",
            ));
        }
        let names = Vec::from_iter(plan.goals.iter().map(|(name, _)| &**name));
        // Each case has the sets of the file, after those of its scenario.
        let mut bench = Bench::new(template, &[], plan.seed, progress);
        bench.error = ERROR;
        let replications = experiment.replications.min.max(4);
        let mut problem = Self {
            bench,
            loaded,
            file,
            plan,
            space: Space::of(experiment, &names)?,
            goals: Vec::new(),
            cases: Vec::new(),
            left_out: Vec::new(),
            today: Point::new(),
            seed: plan.seed.unwrap_or(loaded.model.run.seed),
            replications: replications.min(plan.max_replications),
            invalid: RefCell::default(),
            warnings: Vec::new(),
            policies: None,
            has_named_goals: true,
        };
        problem.add_cases()?;
        problem.check(&Point::new())?;
        let (valid, model) = problem.any_setting()?;
        problem.check_texts(&valid)?;
        let both = [&loaded.model, &model].map(|it| Metric::of(it, &Wanted::ALL));
        let metrics = Vec::from_iter(both.into_iter().flatten().unique_by(|it| it.name.clone()));
        for (name, maximize) in &plan.goals {
            let goal = named_goal(name, *maximize, &problem.space, loaded, &metrics)?;
            if problem.goals.iter().any(|other| other.name == goal.name) {
                return Err(refused(format!("`{name}` is a goal twice")));
            }
            problem.goals.push(goal);
        }
        let unpriced = prices(loaded).1.filter(|_| names.contains(&COST));
        problem.warnings.extend(unpriced);
        let today = problem.space.find(|set| problem.is_today(set));
        let today = today.filter(|it| problem.space.allows(it).is_ok_and(|it| it));
        problem.today = today.unwrap_or_default();
        Ok(problem)
    }

    /// For the space of a model's policies, which always has the baseline.
    pub(super) fn start_from(&mut self, policies: &'a Policies) -> Result<(), StudyError> {
        self.policies = Some(policies);
        let baseline = self.space.find(|set| self.is_today(set));
        self.today =
            baseline.ok_or_else(|| refused("the policies cannot be set to their own values"))?;
        Ok(())
    }

    /// Makes the SLO that the baseline misses by most the goal, by one run of each case. If it misses none, the goal stays.
    pub(super) fn aim_at_worst_slo(&mut self) -> Result<(), StudyError> {
        let (slos, mut missed) = (objectives_of(&self.loaded.model), Vec::new());
        if slos.len() > 1 {
            for model in self
                .models(&self.benches(&[]), &self.today)
                .unwrap_or_default()
            {
                let outcome = self.bench.test_as_is(model, Effort::SCREEN)?;
                missed.extend(outcome.judgement.each);
            }
        }
        missed.retain(|slo| slo.margin < 0.0 && slos.contains(&slo.one.objective));
        if let Some(worst) = missed.iter().min_by(|a, b| a.margin.total_cmp(&b.margin)) {
            let (name, maximize) = (worst.one.objective.metric(), worst.one.objective.is_least());
            let metrics = Metric::of(&self.loaded.model, &Wanted::ALL);
            self.goals[0] = named_goal(&name, maximize, &self.space, self.loaded, &metrics)?;
        }
        Ok(())
    }

    /// The value that the model has at a path, as it is written or as a policy's presets give it.
    fn baseline(&self, path: &str) -> Option<String> {
        let mut knobs = self
            .policies
            .into_iter()
            .flat_map(|policies| &policies.knobs);
        let of_knob = knobs
            .find(|knob| knob.path == path)
            .map(|knob| knob.baseline.clone());
        of_knob.or_else(|| self.loaded.sources.value(path))
    }

    /// The scenarios that compete with the answer, and a warning for the others that set a tuned value. None competes if the user
    /// has named a space or a goal.
    pub(super) fn rivals(&self) -> (Vec<&Scenario>, Option<String>) {
        let (rivals, others): (Vec<_>, Vec<_>) = self.left_out.iter().partition(|scenario| {
            self.policies.is_some()
                && !self.has_named_goals
                && !changes_conditions(&self.loaded.model, &scenario.model, &scenario.sets)
        });
        let others = others.iter().filter(|it| it.option_sets.is_none());
        let names = others.map(|scenario| &scenario.name).join("`, `");
        let warning = format!("scenarios that set a tuned value are left out: `{names}`");
        (rivals, (!names.is_empty()).then_some(warning))
    }

    /// A scenario that sets a chosen value is another setting, and no case. Nor is an option of a decision.
    fn add_cases(&mut self) -> Result<(), StudyError> {
        let mut scenarios = vec![(String::new(), Vec::new())];
        let stated = self.bench.template.scenarios(self.loaded);
        for scenario in stated.map_err(StudyError::InvalidModel)? {
            let is_chosen = |set: &Set| set.path != "faults" && self.is_chosen(&set.path);
            if scenario.sets.iter().any(is_chosen) {
                self.left_out.push(scenario);
            } else if scenario.option_sets.is_none() {
                scenarios.push((scenario.name, scenario.sets));
            }
        }
        for (name, sets) in &scenarios {
            for condition in &self.space.conditions {
                let parts = (!name.is_empty()).then(|| name.clone()).into_iter();
                let parts = Vec::from_iter(parts.chain(condition.iter().map(Set::to_string)));
                self.cases.push(Case {
                    name: parts.join(", "),
                    sets: [sets, self.file.sets, condition].concat(),
                });
            }
        }
        Ok(())
    }

    /// Whether a setting changes the value at this path, or a part of it.
    pub(super) fn is_chosen(&self, path: &str) -> bool {
        let mut chosen = self.space.knobs.iter().map(|knob| &knob.axis.path);
        chosen.any(|chosen| overlap(chosen, path))
    }

    /// How far a setting is from today's: 1 for each value that differs, and a tenth more for each doubling of it.
    pub(super) fn distance(&self, point: &Point) -> f64 {
        let each = self
            .stated(point)
            .into_iter()
            .filter(|set| !self.is_today(set))
            .map(|set| {
                let today = self.baseline(&set.path).and_then(|it| number(&it));
                let ratio = today
                    .zip(number(&set.value))
                    .map(|(today, new)| libm::log2(new / today).abs());
                1.0 + ratio.filter(|it| it.is_finite()).unwrap_or(1.0) / 10.0
            });
        each.sum()
    }

    /// Whether the model has this value already, as it is written or as a default.
    pub(super) fn is_today(&self, set: &Set) -> bool {
        let today = self.baseline(&set.path);
        match today.as_deref().and_then(number) {
            Some(today) => number(&set.value) == Some(today),
            None if today.as_ref() == Some(&set.value) => true,
            None => {
                let sets = [self.file.sets, std::slice::from_ref(set)].concat();
                self.bench.template.assuming(&sets).as_ref() == Some(&self.loaded.model)
            }
        }
    }

    /// The values of a point; for the empty one, those that the model states.
    pub(super) fn values(&self, point: &Point) -> Vec<Option<String>> {
        let value = |knob: &TunedKnob<'_>| match knob.value(point) {
            Some(value) => Some(value.to_owned()),
            None => self.loaded.sources.value(&knob.axis.path),
        };
        self.space.knobs.iter().map(value).collect()
    }

    /// The values of a point as changes of the model.
    pub(super) fn stated(&self, point: &Point) -> Vec<Set> {
        let all = self.space.knobs.iter().zip(self.values(point));
        all.filter_map(|(knob, value)| Some(Set::new(&knob.axis.path, value?)))
            .collect()
    }

    /// By case, with other values than the assumed ones. A scenario wins over those.
    pub(super) fn benches(&self, assumed: &[Set]) -> Vec<Bench<'a>> {
        let bench = self.bench.with(assumed);
        self.cases
            .iter()
            .map(|case| bench.with(&case.sets))
            .collect()
    }

    /// By case; `None` if one is not valid.
    pub(super) fn models(&self, benches: &[Bench<'_>], point: &Point) -> Option<Vec<Model>> {
        let sets = self.space.sets(point);
        benches.iter().map(|bench| bench.model(&sets)).collect()
    }

    /// Why a point has no models.
    pub(super) fn check(&self, point: &Point) -> Result<(), StudyError> {
        let sets = self.space.sets(point);
        self.cases.iter().try_for_each(|case| {
            let model = self.bench.template.with(&[&case.sets, &sets[..]].concat());
            check_memory(&model.map_err(StudyError::InvalidModel)?)
        })
    }

    /// Whether it is no use to look for further settings.
    pub(super) fn is_exhausted(&self) -> bool {
        self.invalid.borrow().len() >= MAX_INVALID
    }

    /// Some setting and its model, or else what is wrong with the first.
    fn any_setting(&self) -> Result<(Point, Model), StudyError> {
        let (benches, mut wrong) = (self.benches(&[]), Vec::new());
        for point in self.space.spread(64, MAX_DRAWS, 0).take(MAX_DRAWS) {
            if wrong.len() < MAX_INVALID && self.space.allows(&point)? {
                match self.models(&benches, &point) {
                    Some(mut models) => return Ok((point, models.swap_remove(0))),
                    None => wrong.push(point),
                }
            }
        }
        wrong.first().map(|first| self.check(first)).transpose()?;
        Err(refused("no setting satisfies the constraints"))
    }

    /// A text is a mistake if it fits neither today's values nor those of a valid setting. Numbers often exclude each
    /// other; settings with such are only left out.
    fn check_texts(&self, valid: &Point) -> Result<(), StudyError> {
        let others = [self.file.sets, &self.space.sets(valid)].concat();
        let knobs = self.space.knobs.iter();
        for knob in knobs.filter(|it| it.kind == ValueType::Text) {
            for value in &knob.values {
                let set = [Set::new(&knob.axis.path, value)];
                let with = |sets: &[Set]| self.bench.template.with(&[sets, &set].concat());
                let model = with(self.file.sets).or_else(|_| with(&others));
                model.map_err(StudyError::InvalidModel)?;
            }
        }
        Ok(())
    }

    /// By goal: how to read it from the replications of the case on a bench.
    pub(super) fn formulas(
        &self,
        bench: &Bench<'_>,
        point: &Point,
        metrics: &Metrics,
    ) -> Vec<Formula> {
        let formula = |Goal { name, .. }: &Goal| {
            let mut knobs = self.space.knobs.iter();
            if let Some(at) = knobs.position(|it| it.axis.path == *name) {
                Formula::constant(self.values(point)[at].as_deref().and_then(number))
            } else if name == COST {
                let loaded = bench.loaded(&self.space.sets(point));
                loaded.map_or(Formula::constant(None), |it| Formula::cost(&it, metrics))
            } else {
                Formula::metric(name, metrics)
            }
        };
        self.goals.iter().map(formula).collect()
    }
}
