//! What the metrics of a setting under one condition add to each criterion.

use super::score::{Term, mean};
use super::{Criterion, RankInput};
use crate::consequences::Reading;
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind, MetricKey};
use measure::objectives::{ObjectiveVerdict, Verdict};

/// The replications of a setting under one condition.
pub(super) struct Cell<'a> {
    pub(super) condition: usize,
    pub(super) slos: &'a [ObjectiveVerdict],
    pub(super) keys: &'a [(usize, MetricKey<'a>)],
    /// The values of the runs for the position of a key.
    pub(super) column: &'a dyn Fn(usize) -> Vec<Option<f64>>,
}

impl Cell<'_> {
    pub(super) fn terms(&self) -> Vec<Term> {
        let mut terms = Vec::from_iter(self.slos.iter().filter_map(|slo| self.shortfall(slo)));
        let promised = Vec::from_iter(self.slos.iter().filter_map(|slo| {
            Some(slo.objective.key()).filter(|key| key.harm().is_none() && key.kind != Kind::Orders)
        }));
        // Cells that older versions have stored know only the failures.
        let lost = if self.keys.iter().any(|it| it.1.figure == Figure::LostWork) {
            Figure::LostWork
        } else {
            Figure::Availability
        };
        for &(at, key) in self.keys {
            let has_slo = promised.iter().any(|slo| slo.with(key.figure) == key);
            let criterion = match (key.kind, key.figure) {
                (_, Figure::Recovered) if has_slo || promised.is_empty() => Criterion::Recovery,
                (_, figure) if figure == lost => Criterion::LostWork,
                (Kind::Workload, Figure::Degraded) => Criterion::Degraded,
                (_, Figure::TimeToRecover) => Criterion::TimeToRecover,
                (Kind::Workload, Figure::Latency(Statistic::P99))
                | (Kind::Queue, Figure::Delay(Statistic::P99))
                | (Kind::Orders, Figure::Completion(Statistic::P99)) => Criterion::TailLatency,
                _ if key.harm().is_some() => {
                    terms.extend(self.harm(at, key));
                    continue;
                }
                _ => continue,
            };
            if has_slo
                && key.kind == Kind::Workload
                && matches!(criterion, Criterion::LostWork | Criterion::Degraded)
            {
                // Both terms stay where no request has ended, so that each workload has the same weight.
                terms.push(self.term(Criterion::Served, at, key));
            }
            terms.extend(Some(self.term(criterion, at, key)).filter(|it| it.input.mean.is_some()));
        }
        terms
    }

    fn term(&self, criterion: Criterion, at: usize, key: MetricKey<'_>) -> Term {
        let values = (self.column)(at);
        let is_gain = matches!(
            key.figure,
            Figure::Availability | Figure::AvailabilityOverPeriod | Figure::Recovered
        );
        let losses = values
            .iter()
            .map(|value| value.map(|value| if is_gain { 1.0 - value } else { value }));
        let losses = Vec::from_iter(losses);
        let input = RankInput {
            criterion,
            condition: Some(self.condition),
            metric: key.to_string(),
            mean: mean(&values),
            allowed: None,
            loss: mean(&losses).or(Some(0.0)),
        };
        Term { input, losses }
    }

    /// `None` if an SLO allows a share of this harm, which then counts in the shortfall.
    fn harm(&self, at: usize, key: MetricKey<'_>) -> Option<Term> {
        let slo = self.slos.iter().find(|slo| slo.objective.key() == key);
        if slo.is_some_and(|slo| slo.objective.has_budget()) {
            return None;
        }
        let term = self.term(Criterion::Harm, at, key);
        // The judge does not list a backlog that only seems to grow by chance.
        let is_chance = key.figure == Figure::Growth && slo.is_none();
        Some(if is_chance { term.forgiven() } else { term })
    }

    /// The share of bad requests beyond what an SLO allows.
    fn shortfall(&self, slo: &ObjectiveVerdict) -> Option<Term> {
        let objective = Some(&slo.objective).filter(|it| it.has_budget())?;
        let (key, allowed) = objective.bad_requests();
        let find = |key| self.keys.iter().find(|(_, own)| *own == key);
        // A cell of an older version has only the share in its run, and none for a percentile.
        let older = || find(objective.key()).filter(|_| objective.period_s.is_some());
        let &(at, key) = find(key).or_else(older)?;
        let mut term = self.term(Criterion::Shortfall, at, key);
        // A missed SLO has no value in a run in which nothing was served.
        let unmeasured = (slo.verdict == Verdict::Missed).then_some(1.0);
        for loss in &mut term.losses {
            *loss = loss.or(unmeasured).map(|bad| bad - allowed);
        }
        (term.input.allowed, term.input.loss) = (Some(allowed), mean(&term.losses));
        let is_short = slo.verdict != Verdict::Met && term.input.loss > Some(0.0);
        Some(if is_short { term } else { term.forgiven() })
    }
}

impl Term {
    pub(super) fn of_budget(budget: &Reading, condition: usize) -> Self {
        let input = RankInput {
            criterion: Criterion::Budget,
            condition: Some(condition),
            metric: budget.metric.clone(),
            mean: budget.value.mean,
            allowed: None,
            loss: budget.value.mean,
        };
        Self {
            input,
            losses: budget.runs.clone(),
        }
    }

    fn forgiven(mut self) -> Self {
        self.losses.fill(Some(0.0));
        self.input.loss = Some(0.0);
        self
    }
}
