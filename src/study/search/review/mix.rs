//! The load of each month. If the workloads have forecasts of their own, each mix of them has a [`Setup`] of its own.

use super::ReviewPlan;
use super::autoscaling::Work;
use super::headroom::is_same_resource;
use super::setup::Setup;
use crate::advice::latest;
use crate::size::Demand;
use itertools::Itertools;
use model::Set;
use record::bottleneck::Bottleneck;
use record::error::StudyError;
use std::cmp::Ordering;
use trials::quantity::number;

/// Shares of a mix that differ by less than this part of them are the same.
const SAME_SHARE_WITHIN: f64 = 1e-9;
/// A mix is a weighted sum of others if its shares are off by less than this. The rounding of a forecast leaves so much.
const NEGLIGIBLE_REMAINDER: f64 = 0.002;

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

/// The first month whose demand a fixed system misses. While no workload falls from month to month, it is found by bisection.
pub(super) fn first_month<'a>(
    demand: &[MonthLoad<'a>],
    misses: impl Fn(MonthLoad<'a>) -> Result<bool, StudyError>,
) -> Result<Option<f64>, StudyError> {
    let mut start = 0;
    for rising in demand.chunk_by(|a, b| a <= b) {
        let (mut low, mut high) = (0, rising.len());
        while low < high {
            let middle = low.midpoint(high);
            if misses(rising[middle])? {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        if low < rising.len() {
            return Ok(Some((start + low) as f64));
        }
        start += rising.len();
    }
    Ok(None)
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
    // The demand on a resource is a sum over the workloads. So only the mixes that are no weighted sum of others are run.
    let (measured, weights) = weighted_sums(setups.iter().map(|setup| &setup.mix));
    for &at in &measured {
        setups[at].measure_mix()?;
    }
    for at in (0..setups.len()).filter(|at| !measured.contains(at)) {
        let parts = weights[at].iter().zip(&measured);
        let parts = Vec::from_iter(parts.map(|(weight, of)| (*weight, &setups[*of])));
        let (usage, setup) = (usage_of_sum(&parts), &mut setups[at]);
        match usage {
            Some(usage) => (setup.demand, setup.work, setup.busy) = usage,
            None => setup.measure_mix()?,
        }
    }
    Ok(setups)
}

/// The positions of some mixes of which all are weighted sums, and the weights of each mix.
///
/// This is Gram-Schmidt orthogonalization. It takes the mix with the largest remainder next, so that the weights stay small
/// and do not multiply the noise of a measurement.
pub fn weighted_sums<'m>(mixes: impl Iterator<Item = &'m Vec<f64>>) -> (Vec<usize>, Vec<Vec<f64>>) {
    let mut remainders = Vec::from_iter(mixes.cloned());
    let (mut chosen, mut weights) = (Vec::new(), vec![Vec::<f64>::new(); remainders.len()]);
    while let Some(next) =
        (remainders.iter()).position_max_by(|a, b| dot(a, a).total_cmp(&dot(b, b)))
        && dot(&remainders[next], &remainders[next]).sqrt() > NEGLIGIBLE_REMAINDER
    {
        let (direction, known) = (remainders[next].clone(), weights[next].clone());
        for (remainder, own) in remainders.iter_mut().zip(&mut weights) {
            let weight = dot(remainder, &direction) / dot(&direction, &direction);
            subtract(remainder, weight, &direction);
            subtract(own, weight, &known);
            own.push(weight);
        }
        chosen.push(next);
    }
    (chosen, weights)
}

pub fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

pub fn subtract(from: &mut [f64], weight: f64, other: &[f64]) {
    (from.iter_mut().zip(other)).for_each(|(own, other)| *own -= weight * other);
}

/// What a weighted sum of measured mixes keeps busy; `None` unless their runs show the same resources.
fn usage_of_sum(parts: &[(f64, &Setup<'_>)]) -> Option<(Demand, Work, Vec<Bottleneck>)> {
    let demands = parts.iter().map(|(weight, setup)| (*weight, &setup.demand));
    let demand = Demand::sum(&Vec::from_iter(demands))?;
    let first = parts[0].1;
    let (mut work, mut busy) = (first.work.times(0.0), first.busy.clone());
    busy.iter_mut().for_each(|used| used.busy = 0.0);
    for (weight, setup) in parts {
        work.add(*weight, &setup.work);
        for both in busy.iter_mut().zip_longest(&setup.busy) {
            let (all, own) = both
                .both()
                .filter(|(all, own)| is_same_resource(all, own))?;
            all.busy += weight * own.busy;
        }
    }
    Some((demand, work, busy))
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
