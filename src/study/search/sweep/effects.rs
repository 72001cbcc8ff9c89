//! Which factors of a sweep matter: the share of a metric's variance that each explains.

use super::{Outline, SweepRecord, ValueType};
use itertools::Itertools;
use measure::key::{Figure, MetricKey};
use record::Estimate;
use sorted::{Ordered, SortedMap};
use stats::{Factor, Share, total_effects, variance_shares};

/// The factors of a sweep, which were varied independently.
pub struct Effects {
    /// The positions of the axes that have several values.
    pub axes: Vec<usize>,
    factors: Vec<Factor>,
    /// A grid counts equal cells once.
    cells: Vec<usize>,
    is_sampled: bool,
    /// One cell for each combination of values, with the factors of these; `None` if a sample lacks some.
    grid: Option<(Vec<usize>, Vec<Factor>)>,
}

/// How the variance of a metric is divided.
pub struct MetricEffects {
    /// The share that each factor explains alone, and last that of interactions and noise.
    pub alone: Vec<Estimate>,
    /// The total effect of each factor; empty without a grid.
    pub totals: Vec<Estimate>,
    /// The share of the noise between runs; it takes a grid and two runs.
    pub noise: Option<Estimate>,
    /// Whether these are the shares of its ranks, as some runs do not recover.
    pub is_of_ranks: bool,
}

/// Why a sweep has no shares.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NoEffects {
    /// It has one factor, or its paths change together as in `zip`, or it was stopped.
    NotAsked,
    /// Constraints make its factors depend on each other.
    Tied,
    /// A sample of these factors needs this number of cells.
    FewCells(usize),
}

impl Effects {
    /// # Errors
    /// The cells cannot show the effect of each factor.
    pub fn of(outline: &Outline, record: &SweepRecord) -> Result<Self, NoEffects> {
        let is_sampled = record.design.is_sampled;
        let all = 0..record.results.len();
        let distinct = Vec::from_iter(all.clone().unique_by(|cell| &outline.cells[*cell].values));
        let cells = if is_sampled {
            all.collect()
        } else {
            distinct.clone()
        };
        let all = (0..outline.axes.len()).map(|axis| (axis, factor(outline, &cells, axis)));
        let (axes, factors): (Vec<_>, Vec<_>) = all.filter(|(_, factor)| factor.levels > 1).unzip();
        let combinations = factors
            .iter()
            .map(|it| it.levels)
            .try_fold(1, usize::checked_mul);
        let needed = Factor::cells_needed(&factors);
        match is_sampled {
            _ if factors.len() < 2 || outline.stopped.is_some() => Err(NoEffects::NotAsked),
            false if combinations == Some(cells.len()) => Ok(()),
            _ if record.design.has_ties => Err(NoEffects::Tied),
            false => Err(NoEffects::NotAsked),
            true if cells.len() < needed => Err(NoEffects::FewCells(needed)),
            true => Ok(()),
        }?;
        let grid = (combinations == Some(distinct.len())).then(|| {
            let factors = Vec::from_iter(axes.iter().map(|axis| factor(outline, &distinct, *axis)));
            (distinct, factors)
        });
        Ok(Self {
            grid,
            axes,
            factors,
            cells,
            is_sampled,
        })
    }

    /// From the runs that all cells have. `None` if the metric at this position does not vary, or if a run lacks it.
    pub fn of_metric(&self, record: &SweepRecord, figure: usize) -> Option<MetricEffects> {
        let estimates = |shares: Vec<Share>| {
            Vec::from_iter(shares.iter().map(|share| Estimate {
                mean: Some(share.value),
                low: share.interval.map(|it| it.low),
                high: share.interval.map(|it| it.high),
            }))
        };
        let (runs, is_of_ranks) = runs_of(record, &self.cells, figure)?;
        let alone = estimates(variance_shares(&self.factors, &runs, self.is_sampled)?);
        let totals = (self.grid.as_ref()).and_then(|(cells, factors)| {
            total_effects(factors, &runs_of(record, cells, figure)?.0)
        });
        let mut totals = totals.map(estimates).unwrap_or_default();
        Some(MetricEffects {
            alone,
            noise: totals.pop().filter(|_| runs.len() > 1),
            totals,
            is_of_ranks,
        })
    }
}

/// The values of a metric by run and cell, and whether they are ranks. A run that does not recover has no time, but the last rank.
fn runs_of(record: &SweepRecord, cells: &[usize], figure: usize) -> Option<(Vec<Vec<f64>>, bool)> {
    let key = MetricKey::parse(&record.figures[figure].name)
        .filter(|key| key.figure == Figure::TimeToRecover);
    let recovered = key.map(|key| key.with(Figure::Recovered).to_string());
    let common = cells
        .iter()
        .map(|cell| record.results[*cell].values.len())
        .min()?;
    let mut runs = vec![Vec::with_capacity(cells.len()); common];
    for &cell in cells {
        let (result, place) = (&record.results[cell], record.place(cell, figure)?);
        let share = (result.figures.iter()).position(|own| Some(&own.name) == recovered.as_ref());
        for (all, values) in runs.iter_mut().zip(&result.values) {
            let never = share
                .filter(|at| values[*at] == Some(0.0))
                .map(|_| f64::INFINITY);
            all.push(values[place].filter(|value| value.is_finite()).or(never)?);
        }
    }
    let is_of_ranks = runs.iter().flatten().any(|value| value.is_infinite());
    if is_of_ranks {
        let sorted = Vec::from_iter(runs.iter().flatten().copied().ordered_by(f64::total_cmp));
        for value in runs.iter_mut().flatten() {
            let ties = sorted.partition_point(|own| own < value)
                ..sorted.partition_point(|own| own <= value);
            *value = (ties.start + ties.end) as f64 / 2.0;
        }
    }
    Some((runs, is_of_ranks))
}

fn factor(outline: &Outline, cells: &[usize], axis: usize) -> Factor {
    let kind = outline.axes[axis].kind;
    let is_ordered = !matches!(kind, ValueType::Text | ValueType::Boolean);
    let values = cells.iter().map(|cell| &*outline.cells[*cell].values[axis]);
    let numbered = values
        .clone()
        .ordered()
        .dedup()
        .map(|value| (value, kind.number(value).unwrap_or(0.0)));
    let rising = numbered.ordered_by(|a, b| a.1.total_cmp(&b.1));
    let levels = SortedMap::from_iter(rising.map(|(value, _)| value).zip(0..));
    Factor {
        of_cell: values.map(|value| levels[value]).collect(),
        levels: levels.len(),
        is_ordered,
    }
}
