//! Figures of settings that are not numbers: a row for each setting, a column for each figure, and in each cell
//! a dot with its 95 % interval.

use super::design::Design;
use super::shown;
use crate::chart::picture::{Body, Column, Interval, Intervals, Picture};
use crate::chart::plot::{Axis, Color};

pub(super) fn picture(design: &Design<'_>) -> Picture {
    let axis = &design.axes[0];
    let columns = design.figures.iter().map(|figure| {
        let (name, unit) = design.figure(*figure);
        let interval = |row: usize| {
            let estimate = design.estimate(design.cell(&[row])?, *figure)?;
            let mean = estimate.mean?;
            Some(Interval {
                mean,
                low: estimate.low.unwrap_or(mean),
                high: estimate.high.unwrap_or(mean),
                text: shown(name, unit, mean),
                color: Color::Blue,
                is_hollow: false,
            })
        };
        let cells: Vec<Option<Interval>> = (0..axis.levels.len()).map(interval).collect();
        let ends = cells
            .iter()
            .flatten()
            .flat_map(|cell| [cell.low, cell.high]);
        Column {
            name: name.to_owned(),
            axis: Axis::of(unit, ends),
            cells,
        }
    });
    let intervals = Intervals {
        rows: axis.labels(),
        columns: columns.collect(),
    };
    let about = [
        "mean and 95 % interval, each column on its own scale".to_owned(),
        design.left_out(),
    ];
    let title = format!("{} settings of {}", axis.levels.len(), axis.name);
    super::picture(design, "rows", title, &about, Body::Intervals(intervals))
}
