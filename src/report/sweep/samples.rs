//! The best few cells of a sampled sweep. The others say little one by one, and are in its files.

use super::choice::in_order;
use super::names::{Names, heading};
use super::page::{format_of, shown};
use super::{Ranking, values};
use media::document::{Cell, Document, Table};
use media::style::verdict_mark;
use media::units::count;
use sorted::Order;
use study::sweep::{Outline, SweepRecord};
use study::{Better, MetricKey};

/// So many fit beside each other on a terminal.
const BEST: usize = 4;
const MAX_METRICS: usize = 8;

/// The cells to show, and what they are.
pub(super) struct BestCells {
    pub(super) cells: Vec<usize>,
    pub(super) title: String,
}

impl BestCells {
    /// By the ranking. Cells with different conditions have none, and are ordered by the first metric.
    pub(super) fn of(outline: &Outline, record: &SweepRecord, ranking: &Ranking) -> Self {
        let mut cells = ranking.order();
        let number = count(cells.len().min(BEST) as u64);
        let mut title = format!("The best {number} cells");
        if let Some(&first) = in_order(outline, record)
            .0
            .first()
            .filter(|_| !ranking.is_ranked())
        {
            let row = MetricKey::parse(&record.figures[first].name).and_then(MetricKey::row);
            let (sign, end) = match row.map(|row| row.better) {
                Some(Better::More) => (-1.0, "highest"),
                _ => (1.0, "lowest"),
            };
            let loss = |cell: &usize| {
                record
                    .estimate(*cell, first)
                    .mean
                    .map_or(f64::INFINITY, |mean| sign * mean)
            };
            cells.order_by(|a, b| loss(a).total_cmp(&loss(b)));
            title = format!(
                "The {number} cells with the {end} {}",
                heading(record, first)
            );
        }
        cells.truncate(BEST);
        Self { cells, title }
    }
}

/// The value of an axis in a cell, with few digits.
pub(super) fn label(outline: &Outline, names: &Names, cell: usize, axis: usize) -> String {
    values::short(&outline.cells[cell].labels[axis])
        .unwrap_or_else(|| names.label(cell, axis).to_owned())
}

/// A column for each cell, so that no name has to be cut.
pub(super) fn write(
    outline: &Outline,
    record: &SweepRecord,
    ranking: &Ranking,
    doc: &mut Document,
) {
    let (best, names) = (
        BestCells::of(outline, record, ranking),
        Names::stated(outline, record),
    );
    let row = |name: &str, text: &dyn Fn(usize) -> Cell| {
        (
            name.to_owned(),
            Vec::from_iter(best.cells.iter().map(|cell| text(*cell))),
        )
    };
    let axes = names.axes.iter().enumerate();
    let mut rows = Vec::from_iter(
        axes.map(|(axis, name)| row(name, &|cell| label(outline, &names, cell, axis).into())),
    );
    if best
        .cells
        .iter()
        .any(|cell| record.verdict(*cell).is_some())
    {
        rows.push(row("SLOs", &|cell| {
            verdict_mark(record.verdict(cell)).into()
        }));
    }
    let (order, wanted) = in_order(outline, record);
    for &at in order[..wanted].iter().take(MAX_METRICS) {
        let format = format_of(record, best.cells.iter().copied(), at);
        rows.push(row(heading(record, at), &|cell| {
            shown(record, cell, at, format, true).into()
        }));
    }
    let mut table = Table::of(&rows).column("cell", |(name, _)| &**name);
    for (column, cell) in best.cells.iter().enumerate() {
        table = table.column(&outline.cells[*cell].index.to_string(), |(_, cells)| {
            cells[column].clone()
        });
    }
    table.in_blocks().section(&best.title, doc);
    doc.note("sweep.csv has all cells and metrics.");
}
