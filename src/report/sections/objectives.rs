//! An SLO as a column of a chart that has a row for each setting.

use media::chart::picture::{Column, Interval};
use media::chart::plot::Color;
use media::units::figure;
use media::words::search::metric;
use study::objectives::{Objective, ObjectiveVerdict};

/// An objective in each row that has it.
pub(crate) fn objective_column<'r>(
    objective: &Objective,
    rows: impl Iterator<Item = &'r [ObjectiveVerdict]>,
) -> Column {
    let (unit, target) = (objective.unit, Some(objective.target));
    let cells = rows.map(|row| {
        let one = row.iter().find(|one| one.objective == *objective)?;
        let text = figure(one.value.mean?, unit, target);
        Interval::of(one.value, text, Color::of(one.verdict))
    });
    Column::of(&metric(objective), unit, target, cells.collect())
}
