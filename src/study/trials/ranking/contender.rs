//! A setting as the ranking sees it. This is plain data, so that it can come from runs or from the stored cells of a sweep.

use super::cost::Cost;
use super::criterion::UNNOTICED;
use super::{Criterion, ERROR, Evidence, Goal, Score};
use crate::measure::key::{Figure, MetricKey};
use crate::measure::metrics::Metric;
use crate::measure::objectives::{Compliance, Verdict};
use crate::trials::baseline::TOLERANCE;
use crate::trials::difference::{Difference, paired};
use crate::trials::variant::Variant;
use itertools::{Itertools, chain};
use stats::Summary;
use std::collections::BTreeMap;
use std::iter::zip;

/// What a setting needs, and what it does under all conditions.
#[derive(Clone)]
pub(crate) struct Contender {
    /// By criterion, in their order. Those of the SLOs and of the cost stay empty.
    pub(super) scores: Vec<Score>,
    /// By condition, in the same order for all contenders.
    standings: Vec<SloStanding>,
    /// The mean of each term of the scores, by the position of its score, its condition and its metric.
    terms: BTreeMap<(usize, usize, String), f64>,
    pub(super) cost: Cost,
    /// How far it is from the baseline. Without a reason for more, the smallest change is the least risk.
    pub(crate) distance: f64,
    has_slos: bool,
    /// Whether it may lose work that its SLOs do not count, as in a workload without one for its availability.
    may_shed: bool,
}

/// The verdict under one condition.
#[derive(Clone)]
struct SloStanding {
    verdict: Verdict,
    /// By the metric of each SLO: its verdict, and its loss in each replication.
    slos: BTreeMap<String, (Verdict, Vec<Option<f64>>)>,
}

impl Contender {
    /// A setting that has its `goals`, but no condition yet.
    pub(crate) fn new(goals: Vec<Score>, cost: Cost) -> Self {
        let others = Criterion::AFTER_GOALS.map(Score::new);
        Self {
            scores: chain!([Score::new(Criterion::Slos)], goals, others).collect(),
            standings: Vec::new(),
            terms: BTreeMap::new(),
            cost,
            distance: 0.0,
            has_slos: false,
            may_shed: false,
        }
    }

    /// A setting with its runs under each condition.
    pub(crate) fn of(goals: Vec<Score>, variants: &[&Variant<'_>]) -> Self {
        let mut contender = Self::new(goals, Cost::of(&variants[0].model));
        for variant in variants {
            let keys = Vec::from_iter(variant.metrics().iter().map(Metric::key).enumerate());
            let runs = Vec::from_iter(variant.runs.iter().map(|run| &run.values[..]));
            contender.add(variant.compliance().as_ref(), &keys, &runs);
        }
        contender
    }

    /// Adds a condition. Each run has the values of these keys, at their positions.
    pub(crate) fn add(
        &mut self,
        compliance: Option<&Compliance>,
        keys: &[(usize, MetricKey<'_>)],
        runs: &[&[Option<f64>]],
    ) {
        let losses = |at: usize, figure| {
            let is_gain = matches!(figure, Figure::Availability | Figure::Recovered);
            let loss = |value: f64| if is_gain { 1.0 - value } else { value };
            Vec::from_iter(runs.iter().map(|run| run[at].map(loss)))
        };
        let judged = compliance
            .iter()
            .flat_map(|compliance| &compliance.objectives);
        let verdicts = BTreeMap::from_iter(judged.map(|slo| (slo.objective.key(), slo.verdict)));
        self.has_slos |= verdicts.keys().any(|key| key.harm().is_none());
        // Cells that older versions have stored know only the failures.
        let has_lost_work = keys.iter().any(|(_, key)| key.figure == Figure::LostWork);
        let mut slos = BTreeMap::new();
        for &(at, key) in keys {
            let is_availability = key.figure == Figure::Availability;
            match verdicts.get(&key) {
                Some(verdict) => {
                    slos.extend([(key.to_string(), (*verdict, losses(at, key.figure)))])
                }
                None => self.may_shed |= is_availability,
            }
            if key.figure == Figure::MeanInstances
                && let Some(mean) = Summary::from_iter(runs.iter().filter_map(|run| run[at])).mean()
            {
                self.cost.add_scaled(key.component, mean);
            }
            let stands_in = (is_availability && !has_lost_work).then_some(Criterion::LostWork);
            if let Some(criterion) = Criterion::of(key).or(stands_in)
                && let Some(score) = self
                    .scores
                    .iter()
                    .position(|score| score.criterion == criterion)
                && let losses = losses(at, key.figure)
                && let Some(mean) = Summary::from_iter(losses.iter().flatten().copied()).mean()
            {
                self.scores[score].add(losses);
                self.terms
                    .insert((score, self.standings.len(), key.to_string()), mean);
            }
        }
        let verdict = compliance.map_or(Verdict::Met, |compliance| compliance.verdict);
        self.standings.push(SloStanding { verdict, slos });
    }

    pub(super) fn is_always_met(&self) -> bool {
        self.has_slos && self.standings.iter().all(|own| own.verdict == Verdict::Met)
    }

    /// By criterion: a number that is lowest for the setting that seems best.
    pub(super) fn means(&self) -> Vec<f64> {
        Vec::from_iter(self.scores.iter().map(|score| match score.criterion {
            Criterion::Slos => self.standings.iter().map(SloStanding::loss).sum(),
            Criterion::Cost if self.is_always_met() => self.cost.total(),
            _ => score.total(),
        }))
    }

    /// Whether it is better than another in the criterion at this position.
    pub(super) fn beats(&self, other: &Self, at: usize, error: f64) -> bool {
        match self.scores[at].criterion {
            Criterion::Slos => {
                let wins = |one: &Self, rival: &Self| {
                    let conditions = zip(&one.standings, &rival.standings);
                    conditions
                        .filter(|(own, rival)| own.beats(rival, error))
                        .count()
                };
                wins(self, other) > wins(other, self) && !self.sheds_more_than(other)
            }
            Criterion::Cost => {
                self.is_always_met()
                    && other.is_always_met()
                    && self.cost.is_below(&other.cost)
                    && !self.sheds_more_than(other)
            }
            // A few late requests do not outweigh a fallback that degrades half of all responses.
            Criterion::LostWork => {
                let [lost, degraded] =
                    [at, at + 1].map(|at| self.scores[at].total() - other.scores[at].total());
                self.scores[at].beats(&other.scores[at], error)
                    && !(degraded.is_finite() && UNNOTICED * degraded > -lost)
            }
            _ => self.scores[at].beats(&other.scores[at], error),
        }
    }

    /// What counts most for it against another, which it beats in the criterion at this position.
    pub(super) fn evidence(&self, other: &Self, at: usize) -> Option<Evidence> {
        if self.scores[at].criterion == Criterion::Slos {
            let conditions = zip(&self.standings, &other.standings).enumerate();
            let (condition, (own, theirs)) = conditions.rev().max_by(|(_, a), (_, b)| {
                (a.1.loss() - a.0.loss()).total_cmp(&(b.1.loss() - b.0.loss()))
            })?;
            let (metric, _) = theirs.slos.iter().find(|(metric, slo)| {
                slo.0 == theirs.verdict && own.slos.get(*metric).is_none_or(|own| own.0 != slo.0)
            })?;
            return Some(Evidence {
                metric: metric.clone(),
                condition,
                verdict: Some(theirs.verdict),
            });
        }
        let terms = other.terms.iter().filter(|((score, ..), _)| *score == at);
        let gains = terms.filter_map(|(key, theirs)| Some((key, theirs - self.terms.get(key)?)));
        let ((_, condition, metric), _) = gains
            .filter(|(_, gain)| *gain > 0.0)
            .max_by(|a, b| a.1.total_cmp(&b.1))?;
        Some(Evidence {
            metric: metric.clone(),
            condition: *condition,
            verdict: None,
        })
    }

    /// Whether it may meet its SLOs only by turning away work that they do not count.
    fn sheds_more_than(&self, other: &Self) -> bool {
        self.may_shed
            && zip(&self.scores, &other.scores).any(|(own, other)| {
                own.criterion == Criterion::LostWork
                    && Difference::is_better(&other.after(own), TOLERANCE, ERROR)
            })
    }

    /// Whether the runs show that no criterion differs by enough to matter.
    pub(crate) fn equals(&self, other: &Self) -> bool {
        zip(&self.standings, &other.standings).all(|(own, other)| own.verdict == other.verdict)
            && zip(&self.scores, &other.scores)
                .all(|(own, other)| own.against(other) == Difference::Same)
    }
}

impl SloStanding {
    fn loss(&self) -> f64 {
        match self.verdict {
            Verdict::Met => 0.0,
            Verdict::Unclear => 0.5,
            Verdict::Missed => 1.0,
        }
    }

    /// A verdict can be unclear by chance. It counts only if the metric that is in question differs, too.
    fn beats(&self, other: &Self, error: f64) -> bool {
        let is_certain = (self.verdict, other.verdict) == (Verdict::Met, Verdict::Missed);
        let mut weakest = other.slos.iter().filter(|(_, slo)| slo.0 == other.verdict);
        is_certain
            || self.loss() < other.loss()
                && weakest.any(|(metric, (_, theirs))| {
                    let own = self.slos.get(metric);
                    own.is_some_and(|(_, own)| {
                        Difference::is_better(&paired(theirs, own), 0.0, error)
                    })
                })
    }
}

/// The settings with their runs in each scenario, as the ranking sees them. The metrics that the user has `named` are the goals.
pub(crate) fn contenders(settings: &[Vec<&Variant<'_>>], named: &[String]) -> Vec<Contender> {
    let goals = Vec::from_iter(named.iter().filter_map(|name| {
        let key = MetricKey::parse(name)?;
        let has_it = |scenario: &usize| {
            let mut row = settings.iter().map(|own| own[*scenario]);
            row.clone().all(|own| own.keyed().position(key).is_some())
                && row.any(|own| own.mean(key).is_some())
        };
        Some((
            key,
            Goal::of(key)?,
            (0..settings[0].len()).filter(has_it).collect_vec(),
        ))
    }));
    Vec::from_iter(settings.iter().enumerate().map(|(position, own)| {
        let scores = goals.iter().map(|(key, goal, scenarios)| {
            Score::of_goal(goal, scenarios.iter().map(|at| own[*at].values(*key)))
        });
        let mut contender = Contender::of(scores.collect(), own);
        contender.distance = f64::from(position > 0);
        contender
    }))
}
