//! How one setting does in one criterion, in each replication.

use super::{Criterion, ERROR, Goal};
use crate::record::Estimate;
use crate::trials::difference::{Difference, paired};
use stats::internal::never_certain;
use stats::{Paired, Summary};

/// The mean loss over some terms: each workload or queue under each condition. Less is better.
#[derive(Clone, Debug)]
pub(crate) struct Score {
    pub(super) criterion: Criterion,
    /// By replication that all terms have.
    sums: Vec<Option<f64>>,
    terms: u32,
    /// Whether it follows from the setting alone, so that any difference counts.
    pub(crate) is_exact: bool,
}

impl Score {
    pub(super) fn new(criterion: Criterion) -> Self {
        Self {
            criterion,
            sums: Vec::new(),
            terms: 0,
            is_exact: false,
        }
    }

    /// The score of a goal that has these values, by condition and then by replication.
    pub(crate) fn of_goal(goal: &Goal, values: impl IntoIterator<Item = Vec<Option<f64>>>) -> Self {
        let mut score = Self::new(Criterion::Goal(goal.clone()));
        for values in values {
            score.add(
                values
                    .into_iter()
                    .map(|value| Some(goal.loss(value?)))
                    .collect(),
            );
        }
        score
    }

    pub(super) fn add(&mut self, losses: Vec<Option<f64>>) {
        if self.terms == 0 || losses.len() < self.sums.len() {
            self.sums.resize(losses.len(), Some(0.0));
        }
        self.terms += 1;
        for (sum, loss) in self.sums.iter_mut().zip(losses) {
            if loss.is_some() || !self.criterion.is_share() {
                *sum = sum.zip(loss).map(|(sum, loss)| sum + loss);
            }
        }
    }

    /// Whether a goal has no value in some replication, as when that does not recover. The others would flatter it.
    fn is_lacking(&self) -> bool {
        matches!(self.criterion, Criterion::Goal(_)) && self.sums.contains(&None)
    }

    /// The mean of the sums; infinite if it is not known.
    pub(crate) fn total(&self) -> f64 {
        let sums: Summary = self.sums.iter().flatten().copied().collect();
        sums.mean()
            .filter(|_| !self.is_lacking())
            .unwrap_or(f64::INFINITY)
    }

    /// The losses of `other` and its own. Both have the same divisor, so that a further queue cannot dilute a share.
    /// Times of different components cannot be compared.
    pub(crate) fn after(&self, other: &Self) -> Paired {
        if self.terms != other.terms && !self.criterion.is_share() {
            return Paired::new();
        }
        let terms = f64::from(self.terms.max(other.terms));
        let means =
            |score: &Self| Vec::from_iter(score.sums.iter().map(|sum| Some((*sum)? / terms)));
        paired(&means(other), &means(self))
    }

    /// The same as they are tested. Two equal differences are often chance.
    fn tested(&self, other: &Self) -> Paired {
        let pairs = self.after(other);
        if pairs.difference().count() == 2 && !self.is_exact {
            return never_certain(pairs);
        }
        pairs
    }

    fn tolerance(&self, other: &Self, pairs: &Paired) -> f64 {
        // Sums of the same prices in another order may differ in their last bits.
        let factor = if self.is_exact && other.is_exact {
            1e-9
        } else {
            1.0
        };
        factor * self.criterion.tolerance(pairs)
    }

    /// Whether it is better than another. Chance alone makes them differ with the probability `error`.
    pub(super) fn beats(&self, other: &Self, error: f64) -> bool {
        if self.is_lacking() != other.is_lacking() {
            return other.is_lacking();
        }
        let pairs = self.tested(other);
        Difference::is_better(&pairs, self.tolerance(other, &pairs), error)
    }

    /// By how much it beats another. A mean of several terms is left out, because no table shows it.
    pub(super) fn lead_over(&self, other: &Self) -> Estimate {
        if self.terms.max(other.terms) > 1 || other.is_lacking() || !self.beats(other, ERROR) {
            return Estimate::default();
        }
        Estimate::of(
            never_certain(other.after(self)).difference(),
            self.criterion.unit(),
        )
    }

    /// How it does against another.
    pub(crate) fn against(&self, other: &Self) -> Difference {
        let pairs = self.after(other);
        match (self.is_lacking(), other.is_lacking()) {
            (false, true) => Difference::Better(Estimate::default()),
            (true, false) => Difference::Worse(Estimate::default()),
            _ if self.terms + other.terms == 0 => Difference::Same,
            _ => Difference::of(&pairs, self.tolerance(other, &pairs), ERROR),
        }
    }
}
