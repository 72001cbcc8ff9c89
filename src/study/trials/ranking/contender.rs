//! A setting as the ranking sees it. This is plain data, so that it can come from runs or from the stored cells of a sweep.

use super::cost::Cost;
use super::criterion::{AFTER_GOALS, BEFORE_GOALS};
use super::score::{Term, mean};
use super::terms::Cell;
use super::{CRITERION_SIGNIFICANCE, Criterion, Evidence, Lead, RankInput, Score};
use crate::consequences::Reading;
use crate::difference::Difference;
use crate::ranking::goal_of;
use crate::variant::Variant;
use itertools::{Itertools, chain};
use measure::key::{Figure, MetricKey};
use measure::metrics::Metric;
use measure::objectives::{Compliance, Verdict};
use record::replication::contributions;
use std::iter::zip;

/// What a setting needs, and what it does under all conditions.
#[derive(Clone)]
pub struct Contender {
    /// By criterion, in their order. Those of the SLOs and of the cost stay empty.
    pub scores: Vec<Score>,
    /// By condition, in the same order for all contenders.
    pub(super) verdicts: Vec<Verdict>,
    /// The first SLO that it is sure to miss.
    miss: Option<Evidence>,
    pub(super) cost: Cost,
    /// How far it is from the baseline. Without a reason for more, the smallest change is the least risk.
    pub distance: f64,
    has_slos: bool,
    pub(super) is_always_met: bool,
}

impl Contender {
    /// A setting that has its `goals`, but no condition yet.
    pub fn new(goals: Vec<Score>, cost: Cost) -> Self {
        let before = BEFORE_GOALS.map(Score::new);
        Self {
            scores: chain!(before, goals, AFTER_GOALS.map(Score::new)).collect(),
            verdicts: Vec::new(),
            miss: None,
            cost,
            distance: 0.0,
            has_slos: false,
            is_always_met: true,
        }
    }

    /// A setting with its runs under each condition.
    pub fn of(goals: Vec<Score>, variants: &[&Variant<'_>]) -> Self {
        let mut contender = Self::new(goals, Cost::of(&variants[0].model));
        for variant in variants {
            let keys = Vec::from_iter(variant.metrics().iter().map(Metric::key).enumerate());
            let column = |at| contributions(&variant.runs, at);
            contender.add(variant.compliance().as_ref(), &keys, &column);
        }
        contender
    }

    /// Adds a condition. `column` gives the [`contributions`] of its runs for the position of a key.
    pub fn add(
        &mut self,
        compliance: Option<&Compliance>,
        keys: &[(usize, MetricKey<'_>)],
        column: &dyn Fn(usize) -> Vec<Option<f64>>,
    ) {
        let condition = self.verdicts.len();
        let slos = compliance.map_or(&[][..], |compliance| &compliance.objectives);
        let cell = Cell {
            condition,
            slos,
            keys,
            column,
        };
        for term in cell.terms() {
            let at = self.position(&term.input.criterion);
            self.scores[at].add(term);
        }
        for (at, key) in keys {
            let add = match key.figure {
                Figure::MeanInstances => Cost::add_scaled,
                Figure::AddedToZone => Cost::add_nodes,
                _ => continue,
            };
            if let Some(mean) = mean(&column(*at)) {
                add(&mut self.cost, key.component, mean);
            }
        }
        let missed = slos.iter().find(|slo| slo.verdict == Verdict::Missed);
        self.miss = self.miss.take().or(missed.map(|slo| Evidence {
            metric: slo.objective.metric(),
            condition,
            verdict: Some(slo.verdict),
        }));
        let verdict = compliance.map_or(Verdict::Met, |compliance| compliance.verdict);
        self.has_slos |= slos.iter().any(|slo| slo.objective.has_budget());
        self.is_always_met &= verdict == Verdict::Met;
        self.verdicts.push(verdict);
    }

    /// Adds the period as a last condition, with the error budgets that all others use together.
    pub fn add_period(&mut self, budgets: &[Reading]) {
        let (condition, verdicts) = (
            self.verdicts.len(),
            budgets.iter().filter_map(|it| it.verdict),
        );
        let Some(verdict) = Verdict::weakest(verdicts) else {
            return;
        };
        // It would weigh a rare scenario like a frequent one.
        let served = self.position(&Criterion::Served);
        self.scores[served] = Score::new(Criterion::Served);
        for budget in budgets {
            let term = Term::of_budget(budget, condition);
            if budget.verdict == Some(Verdict::Missed) {
                self.miss.get_or_insert(term.input.evidence());
            }
            let at = self.position(&Criterion::Budget);
            self.scores[at].add(term);
        }
        self.is_always_met &= verdict == Verdict::Met;
        self.verdicts.push(verdict);
    }

    /// What it needs of each resource that is paid for.
    pub fn costs(&self) -> Vec<Reading> {
        self.cost.readings()
    }

    fn position(&self, criterion: &Criterion) -> usize {
        let mut all = self.scores.iter();
        all.position(|score| score.criterion == *criterion)
            .expect("each setting has every criterion")
    }

    pub(super) fn score(&self, criterion: &Criterion) -> &Score {
        &self.scores[self.position(criterion)]
    }

    pub(super) fn meets_slos(&self) -> bool {
        self.has_slos && self.is_always_met
    }

    /// Its shortfall; without SLOs, its lost work.
    pub fn yardstick(&self) -> &Score {
        self.score(if self.has_slos {
            &Criterion::Shortfall
        } else {
            &Criterion::LostWork
        })
    }

    /// Whether its means are better than those of another in the criterion at this position, by enough to matter.
    pub(super) fn is_ahead(&self, other: &Self, at: usize) -> bool {
        match self.scores[at].criterion {
            Criterion::Slos => self.is_always_met && !other.is_always_met,
            Criterion::Cost => {
                self.meets_slos() && other.meets_slos() && self.cost.is_below(&other.cost)
            }
            _ => self.scores[at].is_ahead(&other.scores[at]),
        }
    }

    /// The first criterion in which it is ahead of another by more than noise, unless it may be behind in an earlier one.
    pub fn lead_over(&self, other: &Self) -> Option<Lead<()>> {
        let is_behind = |at: usize| {
            other.is_ahead(self, at) || other.scores[at].may_be_closer(&self.scores[at])
        };
        let mut open = (0..self.scores.len()).take_while(|at| !is_behind(*at));
        let at = open.find(|at| match self.scores[*at].criterion {
            // A verdict can be unclear by chance.
            Criterion::Slos => self.is_ahead(other, *at) && other.miss.is_some(),
            Criterion::Cost => self.is_ahead(other, *at),
            _ => self.scores[*at].beats(&other.scores[*at], CRITERION_SIGNIFICANCE),
        })?;
        let (own, theirs) = (&self.scores[at], &other.scores[at]);
        let evidence = match own.criterion {
            Criterion::Slos => other.miss.clone(),
            _ => own.largest_gain(theirs).map(RankInput::evidence),
        };
        let earlier = (0..at).find(|earlier| self.is_ahead(other, *earlier));
        Some(Lead {
            over: (),
            criterion: own.criterion.clone(),
            probable: earlier.map(|at| self.scores[at].criterion.clone()),
            difference: own.lead_over(theirs),
            evidence,
        })
    }

    /// Whether the runs show that no criterion differs by enough to matter.
    pub fn equals(&self, other: &Self) -> bool {
        self.verdicts == other.verdicts
            && zip(&self.scores, &other.scores)
                .all(|(own, other)| own.against(other) == Difference::Same)
    }

    /// All that its rank follows from, with these of its `resources`.
    pub(super) fn inputs(&self, resources: &[&String]) -> Vec<RankInput> {
        let input = |criterion, condition, metric: &str, loss| RankInput {
            criterion,
            condition,
            metric: metric.to_owned(),
            mean: None,
            allowed: None,
            loss: Some(loss),
        };
        let verdicts = self.verdicts.iter().enumerate().map(|(at, verdict)| {
            let loss = f64::from(*verdict != Verdict::Met);
            input(Criterion::Slos, Some(at), verdict.name(), loss)
        });
        let costs = resources
            .iter()
            .map(|path| input(Criterion::Cost, None, path, self.cost.amount(path)));
        let terms = self.scores.iter().flat_map(|score| &score.terms);
        chain!(verdicts, terms.map(|term| term.input.clone()), costs).collect()
    }
}

/// The settings with their runs in each scenario, as the ranking sees them. The metrics that the user has `named` are the goals.
pub fn contenders(settings: &[Vec<&Variant<'_>>], named: &[String]) -> Vec<Contender> {
    let goals = Vec::from_iter(named.iter().filter_map(|name| {
        let key = MetricKey::parse(name)?;
        let has_it = |scenario: &usize| {
            let mut row = settings.iter().map(|own| own[*scenario]);
            row.clone().all(|own| own.keyed().position(key).is_some())
                && row.any(|own| own.mean(key).is_some())
        };
        Some((
            key,
            goal_of(key)?,
            (0..settings[0].len()).filter(has_it).collect_vec(),
        ))
    }));
    Vec::from_iter(settings.iter().enumerate().map(|(position, own)| {
        let scores = goals.iter().map(|(key, goal, scenarios)| {
            Score::of_goal(
                goal,
                scenarios.iter().map(|at| (*at, own[*at].values(*key))),
            )
        });
        let mut contender = Contender::of(scores.collect(), own);
        contender.distance = position as f64;
        contender
    }))
}
