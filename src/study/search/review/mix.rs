//! The load of each month. If the workloads have forecasts of their own, each mix of them has a [`Setup`] of its own.

use super::ReviewPlan;
use super::setup::Setup;
use crate::StudyError;
use crate::search::advice::latest;
use crate::trials::quantity::number;
use itertools::Itertools;
use model::Set;
use std::cmp::Ordering;

/// Shares of a mix that differ by less than this part of them are the same.
const SAME_SHARE_WITHIN: f64 = 1e-9;

/// A multiple of the peak of a setup. One is at least another if that holds for each workload, so two may have no order.
#[derive(Clone, Copy)]
pub(super) struct MonthLoad<'a> {
    pub(super) setup: &'a Setup<'a>,
    pub(super) factor: f64,
}

impl<'a> MonthLoad<'a> {
    pub(super) fn today(setup: &'a Setup<'a>) -> Self {
        Self { setup, factor: 1.0 }
    }

    /// By month. `mixes` are those of [`setups`].
    pub(super) fn all(
        today: &'a Setup<'a>,
        mixes: &'a [Setup<'a>],
        plan: &ReviewPlan,
    ) -> Vec<Self> {
        let each = plan.demand().into_iter().zip(plan.mixes());
        each.map(|(factor, mix)| Self {
            setup: mixes
                .iter()
                .find(|it| is_same(&it.mix, &mix))
                .unwrap_or(today),
            factor,
        })
        .collect()
    }

    /// Its requests per second.
    pub(super) fn rate(self) -> f64 {
        self.factor * self.setup.peak.unwrap_or(1.0)
    }

    /// Whether it has other shares of the workloads than today.
    pub(super) fn is_mixed(self) -> bool {
        !self.setup.mix.is_empty()
    }
}

impl PartialEq for MonthLoad<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.partial_cmp(other) == Some(Ordering::Equal)
    }
}

impl PartialOrd for MonthLoad<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        if self.setup.mix == other.setup.mix {
            return self.factor.partial_cmp(&other.factor);
        }
        let of = |load: &Self, at: usize| load.factor * load.setup.mix.get(at).unwrap_or(&1.0);
        let each = (0..self.setup.mix.len().max(other.setup.mix.len()))
            .map(|at| (of(self, at), of(other, at)))
            .filter(|(own, other)| (own / other - 1.0).abs() > SAME_SHARE_WITHIN)
            .map(|(own, other)| own.total_cmp(&other));
        each.dedup()
            .at_most_one()
            .ok()
            .map(|order| order.unwrap_or(Ordering::Equal))
    }
}

fn is_same(a: &[f64], b: &[f64]) -> bool {
    a.len() == b.len()
        && a.iter()
            .zip(b)
            .all(|(a, b)| (a / b - 1.0).abs() <= SAME_SHARE_WITHIN)
}

/// One for each mix of the forecast that is not today's.
pub(super) fn setups<'a>(
    today: &Setup<'a>,
    plan: &ReviewPlan,
) -> Result<Vec<Setup<'a>>, StudyError> {
    let mut setups = Vec::<Setup<'a>>::new();
    for mix in plan.mixes() {
        let is_todays = is_same(&mix, &vec![1.0; mix.len()]);
        if !is_todays && !setups.iter().any(|known| is_same(&known.mix, &mix)) {
            setups.push(today.with_mix(mix)?);
        }
    }
    Ok(setups)
}

/// The changes of several loads together, each with whether it is an amount of a resource. Of two amounts the larger stays,
/// and otherwise the later change.
pub(super) fn merged<'s>(all: impl Iterator<Item = (bool, &'s Set)>) -> Vec<Set> {
    let mut kept = Vec::<(bool, &Set)>::new();
    for (is_amount, set) in all {
        let before = kept.iter().rfind(|(_, known)| known.path == set.path);
        let is_smaller = before.is_some_and(|(was_amount, known)| {
            is_amount && *was_amount && number(&set.value) < number(&known.value)
        });
        if !is_smaller {
            kept.push((is_amount, set));
        }
    }
    latest(kept.into_iter().map(|(_, set)| set))
}
