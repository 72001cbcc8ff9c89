//! The settings of a sweep, best first.
//!
//! An axis is either a choice, such as a timeout, or an external condition, such as the load. A setting is a
//! combination of choices, and is judged under all conditions.

use super::choice::in_order;
use crate::units::recovered_of;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use study::figures::kind;
use study::objectives::{ObjectiveVerdict, Verdict};
use study::record::Estimate;
use study::sweep::is_condition;
use study::sweep::{Outline, SweepRecord};
use study::{Better, is_of_workload};

/// The last keys of paths of which less is cheaper.
const RESOURCES: [&str; 4] = ["instances", "workers", "cores", "nodes"];

pub(crate) struct Ranking {
    /// The axes with several values, by their positions.
    pub(super) choices: Vec<usize>,
    pub(super) conditions: Vec<usize>,
    /// Best first. Empty if there is no choice, nothing to judge by, or settings were tried under different conditions.
    pub(super) settings: Vec<Setting>,
    pub(super) by: Criterion,
    cells: usize,
}

/// What makes a setting better.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Criterion {
    /// It meets the objectives under more conditions, or uses less of what they allow.
    Objectives,
    /// The same, but of those that always meet them, it has fewer resources.
    Size,
    /// There are no objectives: its value of this figure is better.
    Figure(usize, Better),
}

pub(super) struct Setting {
    /// In the order of the plan.
    pub(super) cells: Vec<usize>,
    /// The numbers of cells with these verdicts.
    pub(super) missed: usize,
    pub(super) unclear: usize,
    /// Less is better.
    score: f64,
}

impl Ranking {
    pub(crate) fn of(outline: &Outline, record: &SweepRecord) -> Self {
        let cells = record.results.len();
        let value = |cell: usize, axis: usize| &*outline.cells[cell].values[axis];
        let varied = (0..outline.axes.len())
            .filter(|axis| (1..cells).any(|cell| value(cell, *axis) != value(0, *axis)));
        let (conditions, choices): (Vec<usize>, Vec<usize>) =
            varied.partition(|axis| is_condition(&outline.axes[*axis].path));
        let values = |cell: usize, axes: &[usize]| {
            Vec::from_iter(axes.iter().map(|axis| value(cell, *axis)))
        };
        let mut groups: BTreeMap<Vec<&str>, Vec<usize>> = BTreeMap::new();
        for cell in 0..cells {
            groups.entry(values(cell, &choices)).or_default().push(cell);
        }
        let tried = |cells: &Vec<usize>| {
            BTreeSet::from_iter(cells.iter().map(|cell| values(*cell, &conditions)))
        };
        let is_fair = BTreeSet::from_iter(groups.values().map(tried)).len() == 1;
        let size = |cell: usize| -> Option<f64> {
            let amounts = choices.iter().map(|axis| {
                let key = outline.axes[*axis].path.rsplit('.').next()?;
                value(cell, *axis)
                    .parse::<f64>()
                    .ok()
                    .filter(|_| RESOURCES.contains(&key))
            });
            amounts.product()
        };
        let mut all = (0..record.results.len()).flat_map(|cell| objectives(record, cell));
        let by = if all.all(|one| one.objective.harm().is_some()) {
            first_figure(outline, record)
        } else if (0..cells).all(|cell| size(cell).is_some()) {
            Some(Criterion::Size)
        } else {
            Some(Criterion::Objectives)
        };
        let mut settings = Vec::new();
        if let Some(by) = by.filter(|_| is_fair && groups.len() > 1) {
            for cells in groups.into_values() {
                settings.push(Setting::of(cells, record, by));
            }
            let key = |one: &Setting| {
                let size = size(one.cells[0]).filter(|_| by == Criterion::Size && one.is_met());
                (one.missed, one.unclear, size.unwrap_or(0.0))
            };
            settings.sort_by(|a, b| {
                let order = key(a).partial_cmp(&key(b)).unwrap_or(Ordering::Equal);
                let order = order.then(a.score.total_cmp(&b.score));
                order.then(a.cells[0].cmp(&b.cells[0]))
            });
        }
        let by = by.unwrap_or(Criterion::Objectives);
        Self {
            choices,
            conditions,
            settings,
            by,
            cells,
        }
    }

    /// Whether some settings are before others for a reason.
    pub(crate) fn is_ranked(&self) -> bool {
        !self.settings.is_empty()
    }

    /// All cells: those of the best setting first, or in the order of the plan.
    pub(crate) fn order(&self) -> Vec<usize> {
        if self.is_ranked() {
            self.settings
                .iter()
                .flat_map(|one| one.cells.iter().copied())
                .collect()
        } else {
            (0..self.cells).collect()
        }
    }
}

impl Setting {
    fn of(cells: Vec<usize>, record: &SweepRecord, by: Criterion) -> Self {
        let verdicts = Vec::from_iter(cells.iter().filter_map(|cell| record.verdict(*cell)));
        let count = |verdict| verdicts.iter().filter(|it| **it == verdict).count();
        let score = |cell: &usize| match by {
            Criterion::Figure(figure, better) => {
                let sign = if better == Better::More { -1.0 } else { 1.0 };
                record
                    .estimate(*cell, figure)
                    .mean
                    .filter(|_| recovered(record, *cell, figure).is_none_or(|share| share == 1.0))
                    .map_or(f64::INFINITY, |mean| sign * mean)
            }
            _ => objectives(record, *cell).iter().map(used).sum(),
        };
        Self {
            missed: count(Verdict::Missed),
            unclear: count(Verdict::Unclear),
            score: cells.iter().map(score).sum(),
            cells,
        }
    }

    /// Whether it meets the objectives under all conditions.
    pub(super) fn is_met(&self) -> bool {
        self.missed + self.unclear == 0
    }

    /// The estimates by which it is judged.
    pub(super) fn estimates(&self, record: &SweepRecord, by: Criterion) -> Vec<Estimate> {
        let of = |cell: &usize| match by {
            Criterion::Figure(figure, _) => vec![record.estimate(*cell, figure)],
            _ => objectives(record, *cell)
                .iter()
                .map(|one| one.value)
                .collect(),
        };
        self.cells.iter().flat_map(of).collect()
    }
}

/// The objectives of a cell, with their verdicts.
pub(crate) fn objectives(record: &SweepRecord, cell: usize) -> &[ObjectiveVerdict] {
    let compliance = record.results[cell].compliance.as_ref();
    compliance.map_or(&[], |compliance| &compliance.objectives)
}

/// If a figure is a time to recover: the share of a cell's replications that have one.
pub(crate) fn recovered(record: &SweepRecord, cell: usize, figure: usize) -> Option<f64> {
    let (name, result) = (
        recovered_of(&record.figures[figure].name)?,
        &record.results[cell],
    );
    result
        .estimate(
            result
                .figures
                .iter()
                .position(|figure| figure.name == name)?,
        )
        .mean
}

/// How much of what an objective allows is used: 0.5 by 99.5 % where 99 % are wanted, or by 100 ms of 200 ms.
fn used(judged: &ObjectiveVerdict) -> f64 {
    /// What an objective counts as allowing if it allows nothing.
    const MIN_TARGET: f64 = 1e-9;
    let objective = &judged.objective;
    match judged.value.mean {
        Some(value) if objective.is_least() => {
            (1.0 - value) / (1.0 - objective.target).max(MIN_TARGET)
        }
        Some(value) => value / objective.target.max(MIN_TARGET),
        None if judged.verdict == Verdict::Met => 0.0,
        None => f64::INFINITY,
    }
}

/// The first figure that can be better or worse, and is not the same in all cells.
fn first_figure(outline: &Outline, record: &SweepRecord) -> Option<Criterion> {
    let (order, _) = in_order(outline, record);
    order.into_iter().find_map(|at| {
        let better =
            better(&record.figures[at].name).filter(|better| *better != Better::Neither)?;
        let mean = |cell| record.estimate(cell, at).mean;
        let varies = (1..record.results.len()).any(|cell| mean(cell) != mean(0));
        varies.then_some(Criterion::Figure(at, better))
    })
}

/// The direction in which the metric of this name should change.
fn better(metric: &str) -> Option<Better> {
    let key = if is_of_workload(metric) {
        "workloads"
    } else {
        metric.split('.').next()?
    };
    let rows = kind(key).rows.iter();
    let rows = rows.filter(|row| {
        metric
            .strip_suffix(&row.name)
            .is_some_and(|start| start.ends_with('.'))
    });
    rows.max_by_key(|row| row.name.len()).map(|row| row.better)
}
