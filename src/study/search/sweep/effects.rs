//! Which factors of a sweep matter: the share of a metric's variance that each explains.

use super::{Outline, SweepRecord, ValueType};
use crate::record::Estimate;
use itertools::Itertools;
use stats::internal::{Factor, variance_shares};
use std::collections::BTreeMap;

/// The factors of a sweep, which were varied independently.
pub struct Effects {
    /// The positions of the axes that have several values.
    pub axes: Vec<usize>,
    factors: Vec<Factor>,
    /// A grid counts equal cells once.
    cells: Vec<usize>,
    is_sampled: bool,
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
        let mut cells = Vec::from_iter(0..record.results.len());
        if !is_sampled {
            cells = cells
                .into_iter()
                .unique_by(|cell| &outline.cells[*cell].values)
                .collect();
        }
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
        Ok(Self {
            axes,
            factors,
            cells,
            is_sampled,
        })
    }

    /// The share of each factor, and last that of interactions and noise, in the runs that all cells have. `None` if the metric at this
    /// position does not vary, or if a run lacks it.
    pub fn shares(&self, record: &SweepRecord, figure: usize) -> Option<Vec<Estimate>> {
        let common = self
            .cells
            .iter()
            .map(|cell| record.results[*cell].values.len())
            .min()?;
        let mut runs = vec![Vec::with_capacity(self.cells.len()); common];
        for &cell in &self.cells {
            let place = record.place(cell, figure)?;
            for (all, values) in runs.iter_mut().zip(&record.results[cell].values) {
                all.push(values[place].filter(|value| value.is_finite())?);
            }
        }
        let shares = variance_shares(&self.factors, &runs, self.is_sampled)?;
        Some(Vec::from_iter(shares.iter().map(|share| Estimate {
            mean: Some(share.value),
            low: share.interval.map(|it| it.low),
            high: share.interval.map(|it| it.high),
        })))
    }
}

fn factor(outline: &Outline, cells: &[usize], axis: usize) -> Factor {
    let kind = outline.axes[axis].kind;
    let is_ordered = !matches!(kind, ValueType::Text | ValueType::Boolean);
    let values = cells.iter().map(|cell| &*outline.cells[*cell].values[axis]);
    let numbered = values
        .clone()
        .sorted()
        .dedup()
        .map(|value| (value, kind.number(value).unwrap_or(0.0)));
    let rising = numbered.sorted_by(|a, b| a.1.total_cmp(&b.1));
    let levels = BTreeMap::from_iter(rising.map(|(value, _)| value).zip(0..));
    Factor {
        of_cell: values.map(|value| levels[value]).collect(),
        levels: levels.len(),
        is_ordered,
    }
}
