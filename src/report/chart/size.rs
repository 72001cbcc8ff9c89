//! The objectives with today's numbers, with those that were found, and with one fewer of each.

use super::picture::{Body, Column, Interval, Intervals, Picture};
use super::plot::{Axis, Color};
use crate::size::{headline, metric, title, trials};
use crate::units::figure;
use study::objectives::{Objective, ObjectiveVerdict};
use study::size::Size;

/// The most objectives that are shown.
const COLUMNS: usize = 3;

pub(crate) fn picture(record: &Size) -> Picture {
    let trials = trials(record);
    // Those that decide; today's numbers may be far from all of them.
    let mut shown: Vec<&Objective> = Vec::new();
    for (_, trial) in trials.iter().skip(1).chain(trials.first()) {
        if let Some(closest) = trial.objectives.first()
            && !shown.contains(&&closest.objective)
        {
            shown.push(&closest.objective);
        }
    }
    let rows = || trials.iter().map(|(_, trial)| &*trial.objectives);
    let columns = shown
        .into_iter()
        .take(COLUMNS)
        .map(|it| objective_column(it, rows()));
    Picture {
        name: "size",
        of: None,
        title: format!("{}: {}", title(record), headline(record).1),
        about: "the objectives that decide, in the worst case; further rows have one fewer · mean and 95 % \
                interval, dashed: objective"
            .to_owned(),
        source: String::new(),
        body: Body::Intervals(Intervals {
            rows: trials.iter().map(|(name, _)| name.clone()).collect(),
            verdicts: trials.iter().map(|(_, it)| Some(it.verdict)).collect(),
            columns: columns.collect(),
        }),
    }
}

/// An objective in each row that has it.
pub(super) fn objective_column<'r>(
    objective: &Objective,
    rows: impl Iterator<Item = &'r [ObjectiveVerdict]>,
) -> Column {
    let cells = Vec::from_iter(rows.map(|row| interval(row, objective)));
    let ends = cells.iter().flatten().flat_map(|it| [it.low, it.high]);
    Column {
        name: metric(objective),
        axis: Axis::of(objective.unit, ends.chain([objective.target])),
        target: Some(objective.target),
        cells,
    }
}

fn interval(row: &[ObjectiveVerdict], objective: &Objective) -> Option<Interval> {
    let one = row.iter().find(|one| one.objective == *objective)?;
    let mean = one.value.mean?;
    Some(Interval {
        mean,
        low: one.value.low.unwrap_or(mean),
        high: one.value.high.unwrap_or(mean),
        text: figure(mean, objective.unit, Some(objective.target)),
        color: Color::of(one.verdict),
        is_hollow: false,
    })
}
