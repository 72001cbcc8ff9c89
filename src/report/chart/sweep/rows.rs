//! Figures of settings that are not numbers: a row for each setting, best first, a column for each figure, and in each
//! cell a dot with its 95 % interval.

use super::design::Design;
use super::shown;
use crate::chart::picture::{Body, Column, Interval, Intervals, Picture};
use crate::chart::plot::{Axis, Color};

pub(super) fn picture(design: &Design<'_>) -> Picture {
    let axis = &design.axes[0];
    let mut rows = design.ranking.order();
    rows.retain(|cell| design.cell(&[axis.of_cell[*cell]]) == Some(*cell));
    let columns = design.figures.iter().map(|figure| {
        let (name, unit) = design.figure(*figure);
        let interval = |cell: &usize| {
            let estimate = design.estimate(*cell, *figure)?;
            let mean = estimate.mean?;
            Some(Interval {
                mean,
                low: estimate.low.unwrap_or(mean),
                high: estimate.high.unwrap_or(mean),
                text: shown(name, unit, mean),
                color: design
                    .judged(*cell, *figure)
                    .map_or(Color::Blue, |(_, verdict)| Color::of(verdict)),
                is_hollow: false,
            })
        };
        let cells: Vec<Option<Interval>> = rows.iter().map(interval).collect();
        let target = design.objective(*figure).map(|objective| objective.target);
        let ends = cells
            .iter()
            .flatten()
            .flat_map(|cell| [cell.low, cell.high]);
        Column {
            name: name.to_owned(),
            axis: Axis::of(unit, ends.chain(target)),
            target,
            cells,
        }
    });
    let intervals = Intervals {
        rows: rows
            .iter()
            .map(|cell| axis.levels[axis.of_cell[*cell]].label.clone())
            .collect(),
        verdicts: rows.iter().map(|cell| design.verdict(*cell)).collect(),
        columns: columns.collect(),
    };
    let has_objective = intervals
        .columns
        .iter()
        .any(|column| column.target.is_some());
    let about = [
        "mean and 95 % interval, each column on its own scale".to_owned(),
        if has_objective {
            "dashed: objective"
        } else {
            ""
        }
        .to_owned(),
        design.left_out(),
    ];
    let order = if design.ranking.is_ranked() {
        ", best first"
    } else {
        ""
    };
    let title = format!("{} settings of {}{order}", axis.levels.len(), axis.name);
    super::picture(design, "rows", title, &about, Body::Intervals(intervals))
}
