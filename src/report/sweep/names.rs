//! Short names for paths and settings, which stay distinct.

use super::chart::words;
use super::values;
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet};
use study::is_of_workload;
use study::sweep::{Outline, SweepRecord, ValueType};

/// What the axes of a sweep and their values are called on pages and charts. Files have them in full.
pub(crate) struct Names {
    /// The shortest end of each path that distinguishes it from the others.
    pub(crate) axes: Vec<String>,
    /// By axis, then by cell.
    labels: Vec<Vec<String>>,
    is_text: Vec<bool>,
}

impl Names {
    pub(crate) fn of(outline: &Outline) -> Self {
        let paths: Vec<&str> = outline.axes.iter().map(|axis| &*axis.path).collect();
        Self {
            axes: paths.iter().map(|path| ending(path, &paths)).collect(),
            labels: (0..paths.len()).map(|axis| labels(outline, axis)).collect(),
            is_text: outline
                .axes
                .iter()
                .map(|axis| axis.kind == ValueType::Text)
                .collect(),
        }
    }

    /// The same, with the experiment's own words for its paths.
    pub(crate) fn stated(outline: &Outline, record: &SweepRecord) -> Self {
        let mut names = Self::of(outline);
        for (name, axis) in names.axes.iter_mut().zip(&outline.axes) {
            if let Some(label) = record.design.labels.get(&axis.path) {
                name.clone_from(label);
            }
        }
        names
    }

    pub(crate) fn label(&self, cell: usize, axis: usize) -> &str {
        &self.labels[axis][cell]
    }

    /// The values of some axes in a cell: ``attempts 2, balancer `random` ``. A single text needs no key.
    pub(crate) fn of_cell(&self, cell: usize, axes: &[usize]) -> String {
        let words = axes
            .iter()
            .map(|&axis| match (&self.axes[axis], self.label(cell, axis)) {
                (name, label) if !self.is_text[axis] => format!("{name} {label}"),
                (_, label) if axes.len() == 1 => format!("`{label}`"),
                (name, label) => format!("{name} `{label}`"),
            });
        Vec::from_iter(words).join(", ")
    }
}

/// The experiment's own words for the metric at this position, or else its name.
pub(super) fn heading(record: &SweepRecord, figure: usize) -> &str {
    let name = &record.figures[figure].name;
    record.design.labels.get(name).unwrap_or(name)
}

/// The experiment's own words for each varied path, or else ours.
pub(super) fn factor_words(outline: &Outline, record: &SweepRecord) -> Vec<String> {
    let paths = Vec::from_iter(outline.axes.iter().map(|axis| &*axis.path));
    let own = |path: &str| record.design.labels.get(path).cloned();
    let ours = words::factors(&paths).into_iter().zip(&paths);
    ours.map(|(words, path)| own(path).unwrap_or(words))
        .collect()
}

/// The same for the metric at this position.
pub(super) fn metric_words(record: &SweepRecord, figure: usize) -> String {
    let workloads = record.figures.iter().filter(|it| is_of_workload(&it.name));
    let is_one = workloads.map(|it| it.name.split('.').next()).all_equal();
    let name = &record.figures[figure].name;
    let own = record.design.labels.get(name).cloned();
    own.unwrap_or_else(|| words::metric(name, !is_one))
}

/// The labels that the experiment gives; if it gives none, names by what differs between the values.
fn labels(outline: &Outline, axis: usize) -> Vec<String> {
    let labels = outline.cells.iter().map(|cell| &*cell.labels[axis]);
    if outline
        .cells
        .iter()
        .any(|cell| cell.labels[axis] != cell.values[axis])
    {
        return labels.map(str::to_owned).collect();
    }
    let different = Vec::from_iter(BTreeSet::from_iter(labels.clone()));
    let names = BTreeMap::from_iter(different.iter().copied().zip(values::names(&different)));
    labels.map(|label| names[label].clone()).collect()
}

/// The shortest end of a path that no other path has.
pub fn ending(path: &str, all: &[&str]) -> String {
    let words: Vec<&str> = path.split('.').collect();
    (1..words.len())
        .map(|count| words[words.len() - count..].join("."))
        .find(|ending| {
            let ends = |other: &&&str| {
                let start = other.strip_suffix(&**ending);
                start.is_some_and(|start| start.is_empty() || start.ends_with('.'))
            };
            all.iter().filter(ends).count() == 1
        })
        .unwrap_or_else(|| path.to_owned())
}
