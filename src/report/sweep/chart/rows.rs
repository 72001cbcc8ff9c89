//! Figures of settings that are not numbers: a row for each setting, best first, a column for each figure, and in each
//! cell a dot with its 95 % interval.

use super::design::Design;
use super::words::heading;
use media::chart::picture::{Body, Column, Interval, Picture};
use media::chart::plot::Color;
use media::units::only_if;

pub(super) fn picture(design: &Design<'_>) -> Picture {
    let axis = &design.axes[0];
    let mut rows = design.ranking.order();
    rows.retain(|cell| design.cell(&[axis.of_cell[*cell]]) == Some(*cell));
    let columns = design.figures.iter().map(|figure| {
        let unit = design.figure(*figure).1;
        let interval = |cell: &usize| {
            let estimate = design.estimate(*cell, *figure)?;
            let judged = design.judged(*cell, *figure);
            let color = judged.map_or(Color::Blue, |(_, verdict)| Color::of(verdict));
            Interval::of(estimate, design.written(*cell, *figure)?.mean, color)
        };
        let target = design.objective(*figure).map(|objective| objective.target);
        Column::of(
            &heading(&design.words(*figure)),
            unit,
            target,
            rows.iter().map(interval).collect(),
        )
    });
    let columns = Vec::from_iter(columns);
    let label = |cell: usize| axis.levels[axis.of_cell[cell]].label.clone();
    let rows = rows.iter().map(|it| (label(*it), design.verdict(*it)));
    let has_objective = columns.iter().any(|column| column.target.is_some());
    let about = [
        "mean and 95 % interval, each column on its own scale".to_owned(),
        only_if(has_objective, "dashed: SLO").to_owned(),
        design.left_out(),
    ];
    let order = only_if(design.ranking.is_ranked(), ", best first");
    let title = format!("{} settings of {}{order}", axis.levels.len(), axis.name);
    let body = Body::intervals(rows, columns);
    super::picture(design, "rows", title, &about, body)
}
