//! A sweep for the terminal: a row for each cell and a column for each metric, as `mean ± half-width` of its 95 %
//! interval. If the page is too narrow for all, few cells become columns of a table with a row for each metric;
//! otherwise the other metrics are in further tables below.

use super::choice::by_interest;
use super::names::endings;
use crate::Style;
use crate::page::Page;
use crate::shorten::distinct;
use crate::style::{Tone, verdict_mark};
use crate::table::Table;
use crate::units::{NOTHING, figure, figure_within, plural};
use std::collections::BTreeSet;
use study::sweep::{CellResult, Outline, SweepRecord};
use unicode_width::UnicodeWidthStr;

/// The largest number of warnings on the page.
const MOST_WARNINGS: usize = 5;
/// The number of metrics per cell if no table fits.
const IN_A_PARAGRAPH: usize = 4;
/// Names of metrics in rows are not shortened below this width.
const LEAST_METRIC: usize = 24;
/// Further tables are added while all have at most this many rows together.
const MOST_ROWS: usize = 60;
/// Settings are shortened to the first of these lengths with which a metric fits beside them.
const LETTERS: [usize; 4] = [24, 16, 10, 6];

/// The page of a sweep.
pub fn sweep_page(outline: &Outline, record: &SweepRecord, style: &Style) -> String {
    Page::write(style, |page| {
        let cells = plural(record.results.len() as u64, "cell");
        page.paragraph(Tone::Plain, 0, &format!("{}: {cells}", outline.name));
        tables(outline, record, page);
        let any = |is: fn(&CellResult) -> bool| record.results.iter().any(is);
        if any(|result| result.within.iter().flatten().flatten().next().is_some()) {
            let note = "± within the one replication of a cell, from batch means";
            page.item(Tone::Faint, 0, note);
        }
        if any(|result| result.compliance.as_ref().is_some_and(|of| !of.sure)) {
            let note =
                "objectives without an interval are judged by the value of a single replication";
            page.item(Tone::Faint, 0, note);
        }
        for text in warnings(outline, record, MOST_WARNINGS) {
            page.warning(&text);
        }
    })
}

/// Whether the sweep is incomplete or imprecise, and at most this many warnings of its cells.
pub(crate) fn warnings(outline: &Outline, record: &SweepRecord, most: usize) -> Vec<String> {
    let mut all = Vec::from_iter(outline.stopped.clone());
    if let (wide @ 1.., cells) = (record.imprecise(), record.results.len()) {
        all.push(format!("in {wide} of {cells} cells the interval is still wider than requested after `max` replications"));
    }
    let of_cells = BTreeSet::from_iter(record.results.iter().flat_map(|r| &r.warnings));
    all.extend(of_cells.iter().take(most).copied().cloned());
    if let Some(more @ 1..) = of_cells.len().checked_sub(most) {
        all.push(format!("… and {more} more warnings in the manifest"));
    }
    all
}

fn tables(outline: &Outline, record: &SweepRecord, page: &mut Page) {
    let style = &{ page.style };
    // All metrics, and how many of them are worth more than one table.
    let (order, wanted) = match outline.metrics.is_empty() {
        true => by_interest(record),
        false => ((0..record.figures.len()).collect(), record.figures.len()),
    };
    let settings = || {
        LETTERS
            .iter()
            .map(|most| settings(outline, record, *most, style))
    };
    // Names of metrics are broken into lines unless all that are wanted fit without.
    let first = settings().find_map(|table| {
        let unbroken = widest(table.clone(), record, &order, false, style);
        let unbroken = unbroken.filter(|(shown, _)| *shown >= wanted);
        unbroken.or_else(|| widest(table, record, &order, true, style))
    });
    let longest = || self::settings(outline, record, LETTERS[0], style);
    let (mut shown, table) = first.unwrap_or_else(|| paragraphs(longest(), record, &order));
    let mut tables = vec![table];
    if shown < wanted
        && let Some(cells) = settings().find(|table| table.fits(style))
        && let metrics = by_metric(outline, record, &order[..wanted])
        && metrics.fits_with(LEAST_METRIC, style)
    {
        (shown, tables) = (wanted, vec![cells, metrics]);
    }
    while shown < wanted && (tables.len() + 1) * record.results.len() <= MOST_ROWS {
        let next = &order[shown..wanted];
        let (more, table) = widest(cell_numbers(outline), record, next, true, style)
            .unwrap_or_else(|| paragraphs(cell_numbers(outline), record, next));
        tables.push(table);
        shown += more;
    }
    for table in tables {
        page.blank();
        table.write(page);
    }
    if shown < order.len() {
        page.item(Tone::Faint, 2, &left_out(outline, record, &order[shown..]));
    }
}

/// A table with a row for each metric and a column for each cell.
fn by_metric(outline: &Outline, record: &SweepRecord, order: &[usize]) -> Table<usize> {
    let name = |at: usize| record.figures[at].name.clone();
    let mut table = Table::of(order.to_vec()).column("metric", name);
    for (cell, of) in outline.cells.iter().enumerate() {
        table = table.column(&format!("cell {}", of.index), |at| shown(record, cell, at));
    }
    table
}

/// The table with as many metrics as fit, and their number; `None` if not even one fits.
fn widest(
    table: Table<usize>,
    record: &SweepRecord,
    order: &[usize],
    is_broken: bool,
    style: &Style,
) -> Option<(usize, Table<usize>)> {
    let add = |table, at: &usize| with_metric(table, record, *at, is_broken);
    Some(table.widened(order, style, add)).filter(|(_, table)| table.fits(style))
}

/// The same for a table that does not fit: each row becomes a paragraph, which has room for a few metrics.
fn paragraphs(table: Table<usize>, record: &SweepRecord, order: &[usize]) -> (usize, Table<usize>) {
    let few = order.iter().take(IN_A_PARAGRAPH);
    let add = |table, at: &usize| with_metric(table, record, *at, false);
    (few.len(), few.fold(table, add))
}

fn cell_numbers(outline: &Outline) -> Table<usize> {
    let number = |cell: usize| (outline.cells[cell].index.to_string(), Tone::Faint);
    Table::of(0..outline.cells.len()).column("cell", number)
}

/// The columns before the metrics: the cell, its settings, its replications and whether it meets the objectives.
fn settings(outline: &Outline, record: &SweepRecord, most: usize, style: &Style) -> Table<usize> {
    let mut table = cell_numbers(outline);
    for (axis, path) in distinct(&endings(outline), most, style).iter().enumerate() {
        let labels = outline.cells.iter().map(|cell| cell.labels[axis].clone());
        let labels = distinct(&Vec::from_iter(labels), most, style);
        table = table.column(path, |cell| labels[cell].clone());
    }
    table = table.column("runs", |cell| {
        let is_wide = record.results[cell].precise == Some(false);
        let runs = record.results[cell].values.len().to_string();
        (runs, if is_wide { Tone::Bad } else { Tone::Plain })
    });
    match (0..record.results.len()).find_map(|cell| record.verdict(cell)) {
        Some(_) => table.column("objectives", |cell| verdict_mark(record.verdict(cell))),
        None => table,
    }
}

fn with_metric(to: Table<usize>, record: &SweepRecord, at: usize, is_broken: bool) -> Table<usize> {
    let figures = Vec::from_iter((0..record.results.len()).map(|cell| shown(record, cell, at)));
    let width = figures.iter().map(|figure| figure.width()).max();
    let width = width.filter(|_| is_broken).unwrap_or(usize::MAX);
    let name = broken(&record.figures[at].name, width);
    to.column(&name, |cell| figures[cell].clone())
}

/// How to see the metrics that are not on the page.
fn left_out(outline: &Outline, record: &SweepRecord, order: &[usize]) -> String {
    let count = order.len();
    let metrics = if count == 1 { "metric" } else { "metrics" };
    if outline.metrics.is_empty() {
        return format!(
            "… and {count} more {metrics} in sweep.csv; `metrics` in the experiment chooses those to show"
        );
    }
    let names: Vec<&str> = order.iter().map(|at| &*record.figures[*at].name).collect();
    format!(
        "… and {count} more {metrics} in sweep.csv, or on a wider terminal: {}",
        names.join(", ")
    )
}

/// The name of a metric in lines of about this width, broken between its words.
fn broken(name: &str, width: usize) -> String {
    let words: Vec<&str> = name.split_inclusive(['.', '>', '_']).collect();
    let width = words
        .iter()
        .map(|word| word.width())
        .fold(width, usize::max);
    let (mut lines, mut used) = (String::new(), 0);
    for word in words {
        if used > 0 && used + word.width() > width {
            lines.push('\n');
            used = 0;
        }
        lines.push_str(word);
        used += word.width();
    }
    lines
}

/// The figure with enough digits to see on which side of an objective it is.
fn shown(record: &SweepRecord, cell: usize, at: usize) -> String {
    let result = &record.results[cell];
    let estimate = record.estimate(cell, at);
    let Some(mean) = estimate.mean else {
        return NOTHING.to_owned();
    };
    let metric = &record.figures[at];
    let compliance = result.compliance.as_ref();
    let target = compliance.and_then(|compliance| compliance.target(&metric.name));
    match estimate.half_width() {
        Some(half) => figure_within(mean, half, metric.unit, target),
        None => figure(mean, metric.unit, target),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_is_broken_between_its_words() {
        assert_eq!(broken("users.latency.p99", 12), "users.\nlatency.p99");
        assert_eq!(
            broken("calls.caller->callee.work.amplification", 8),
            "calls.\ncaller->\ncallee.work.\namplification"
        );
        assert_eq!(broken("users.latency.p99", 30), "users.latency.p99");
    }
}
