//! How one setting does in one criterion, in each replication.

use super::{CRITERION_SIGNIFICANCE, Criterion, Goal, RankInput};
use crate::difference::{Difference, paired};
use record::Estimate;
use stats::{Paired, Summary};

/// Sums of the same prices in another order differ in their last bits. This share is far above that, and far below any real price.
const RELATIVE_ROUNDING_ERROR: f64 = 1e-9;

/// The loss in some terms, each of which is a metric under a condition. Less is better.
#[derive(Clone, Debug)]
pub struct Score {
    pub(super) criterion: Criterion,
    /// In the order of their conditions.
    pub(super) terms: Vec<Term>,
    /// By replication that all terms have.
    sums: Vec<Option<f64>>,
    total: f64,
    /// Whether it follows from the setting alone, so that any difference counts.
    pub is_exact: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Term {
    pub(super) input: RankInput,
    /// By replication.
    pub(super) losses: Vec<Option<f64>>,
}

impl Score {
    pub(super) fn new(criterion: Criterion) -> Self {
        Self {
            criterion,
            terms: Vec::new(),
            sums: Vec::new(),
            total: 0.0,
            is_exact: false,
        }
    }

    /// The score of a goal that has these values, by condition and then by replication.
    pub fn of_goal(
        goal: &Goal,
        values: impl IntoIterator<Item = (usize, Vec<Option<f64>>)>,
    ) -> Self {
        let mut score = Self::new(Criterion::Goal(goal.clone()));
        for (condition, values) in values {
            let losses = Vec::from_iter(values.iter().map(|value| Some(goal.loss((*value)?))));
            // The other replications would flatter a goal that has no value in some, as when they do not recover.
            let input = RankInput {
                criterion: score.criterion.clone(),
                condition: Some(condition),
                metric: goal.name.clone(),
                mean: mean(&values),
                allowed: None,
                loss: mean(&losses).filter(|_| !losses.contains(&None)),
            };
            score.add(Term { input, losses });
        }
        score
    }

    pub(super) fn add(&mut self, term: Term) {
        if self.terms.is_empty() || term.losses.len() < self.sums.len() {
            self.sums.resize(term.losses.len(), Some(0.0));
        }
        for (sum, loss) in self.sums.iter_mut().zip(&term.losses) {
            if loss.is_some() || !self.criterion.is_share() {
                *sum = sum.zip(*loss).map(|(sum, loss)| sum + loss);
            }
        }
        self.total += term.input.loss.unwrap_or(f64::INFINITY);
        self.terms.push(term);
    }

    /// Its part under one condition.
    pub(super) fn under(&self, condition: usize) -> Self {
        let [start, end] = [condition, condition + 1].map(|from| {
            self.terms
                .partition_point(|term| term.input.condition < Some(from))
        });
        let mut part = Self::new(self.criterion.clone());
        for term in &self.terms[start..end] {
            part.add(term.clone());
        }
        part
    }

    /// The sum of the terms' mean losses; infinite if one is not known.
    pub fn total(&self) -> f64 {
        self.total
    }

    /// What turns both totals into the values of the criterion. It is the same for both, so that a further queue cannot
    /// dilute a share. `None` for the times of different components, which cannot be compared.
    fn divisor(&self, other: &Self) -> Option<f64> {
        let terms = self.terms.len().max(other.terms.len()).max(1) as f64;
        match self.criterion {
            Criterion::Recovery | Criterion::Harm | Criterion::Shortfall => Some(1.0),
            // Each workload has two terms: its lost work, and its degraded responses.
            Criterion::Served => Some(terms / 2.0),
            _ => (self.criterion.is_share() || self.terms.len() == other.terms.len())
                .then_some(terms),
        }
    }

    /// The losses of `other` and its own.
    pub fn after(&self, other: &Self) -> Paired {
        let Some(divisor) = self.divisor(other) else {
            return Paired::new();
        };
        let [before, after] = [other, self]
            .map(|score| Vec::from_iter(score.sums.iter().map(|sum| Some((*sum)? / divisor))));
        paired(&before, &after)
    }

    fn tolerance(&self, other: &Self) -> f64 {
        let smaller = self.total.abs().min(other.total.abs()) / self.divisor(other).unwrap_or(1.0);
        if self.is_exact && other.is_exact {
            return RELATIVE_ROUNDING_ERROR * smaller;
        }
        super::criterion::tolerance(&self.criterion, smaller)
    }

    /// Whether its mean is better than that of another, by enough to matter.
    pub(super) fn is_ahead(&self, other: &Self) -> bool {
        let gap = self
            .divisor(other)
            .map(|divisor| (other.total - self.total) / divisor);
        gap > Some(self.tolerance(other))
    }

    /// Whether it is ahead by more than noise. Chance alone makes them differ with the probability `error`.
    pub(super) fn beats(&self, other: &Self, error: f64) -> bool {
        self.is_ahead(other)
            && (other.total.is_infinite() || Difference::is_better(&self.after(other), 0.0, error))
    }

    /// Whether it comes closer to the SLOs, and the runs leave open if by enough to matter.
    pub(super) fn may_be_closer(&self, other: &Self) -> bool {
        self.criterion == Criterion::Shortfall
            && self.total < other.total
            && self.against(other) != Difference::Same
    }

    /// By how much it beats another. A value of several terms is left out, because the table shows them one by one.
    pub(super) fn lead_over(&self, other: &Self) -> Estimate {
        if (self.terms.len(), other.terms.len()) != (1, 1) || other.total.is_infinite() {
            return Estimate::default();
        }
        Estimate::of(other.after(self).difference(), self.criterion.unit())
    }

    /// The term of another score that loses most against its own.
    pub(super) fn largest_gain<'a>(&self, other: &'a Self) -> Option<&'a RankInput> {
        let gains = other.terms.iter().filter_map(|Term { input, .. }| {
            let own = self.terms.iter().find(|own| {
                (own.input.condition, &own.input.metric) == (input.condition, &input.metric)
            });
            let gain = input.loss? - own.map_or(Some(0.0), |own| own.input.loss)?;
            (gain > 0.0).then_some((input, gain))
        });
        Some(gains.max_by(|a, b| a.1.total_cmp(&b.1))?.0)
    }

    /// How it does against another.
    pub fn against(&self, other: &Self) -> Difference {
        match (self.total.is_infinite(), other.total.is_infinite()) {
            (false, true) => Difference::Better(Estimate::default()),
            (true, false) => Difference::Worse(Estimate::default()),
            _ if self.terms.is_empty() && other.terms.is_empty() => Difference::Same,
            _ => Difference::of(
                &self.after(other),
                self.tolerance(other),
                CRITERION_SIGNIFICANCE,
            ),
        }
    }
}

pub(super) fn mean(values: &[Option<f64>]) -> Option<f64> {
    Summary::from_iter(values.iter().flatten().copied()).mean()
}
