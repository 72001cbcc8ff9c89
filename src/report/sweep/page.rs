//! A sweep for the terminal: a row for each cell and a column for each metric, as `mean ± half-width` of its 95 %
//! interval. If the page is too narrow for all, few cells become columns of a table with a row for each metric;
//! otherwise the other metrics are in further tables below.

use super::choice::by_interest;
use super::names::{short_paths, short_values};
use crate::Style;
use crate::style::Ink;
use crate::table::{Table, wrap};
use crate::units::{NOTHING, figure, figure_within};
use study::capacity::Verdict;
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

/// The page of a sweep.
pub fn sweep_page(outline: &Outline, record: &SweepRecord, style: &Style) -> String {
    let mut page = String::new();
    // The metrics to show if there is room, and what to add if it is left.
    let (order, wanted) = match outline.metrics.is_empty() {
        true => by_interest(record),
        false => ((0..record.figures.len()).collect(), record.figures.len()),
    };
    let count = record.results.len();
    let cells = if count == 1 { "cell" } else { "cells" };
    page.push_str(&style.letters(&format!("{}: {count} {cells}\n\n", outline.name)));
    let (mut shown, mut table) = first_table(outline, record, &order, wanted, style);
    if shown < wanted
        && let Some((cells, metrics)) = by_metric(outline, record, &order[..wanted], style)
    {
        cells.render(style, &mut page);
        page.push('\n');
        (shown, table) = (wanted, metrics);
    }
    table.render(style, &mut page);
    let mut rows = 2 * count;
    while shown < wanted && rows <= MOST_ROWS {
        let (more, table) = next_table(outline, record, &order[shown..wanted], style);
        page.push('\n');
        table.render(style, &mut page);
        shown += more;
        rows += count;
    }
    if shown < order.len() {
        let note = left_out(outline, record, &order[shown..]);
        style.lines(&note, Ink::Faint, 2, &mut page);
    }
    let within = |result: &CellResult| result.within.iter().flatten().flatten().next().is_some();
    if record.results.iter().any(within) {
        let note = "± within the one replication of a cell, from batch means";
        lines(note, Ink::Faint, style, &mut page);
    }
    if record.results.iter().any(is_by_value) {
        let note = "objectives without an interval are judged by the value of a single replication";
        lines(note, Ink::Faint, style, &mut page);
    }
    if let Some(stopped) = &outline.stopped {
        lines(&format!("! {stopped}"), Ink::Warning, style, &mut page);
    }
    let imprecise = record.imprecise();
    if imprecise > 0 {
        let note = format!(
            "! in {imprecise} of {count} cells the interval is still wider than requested after `max` replications"
        );
        lines(&note, Ink::Bad, style, &mut page);
    }
    let mut warnings: Vec<&String> = record.results.iter().flat_map(|r| &r.warnings).collect();
    warnings.sort_unstable();
    warnings.dedup();
    for warning in warnings.iter().take(MOST_WARNINGS) {
        lines(&format!("! {warning}"), Ink::Plain, style, &mut page);
    }
    page
}

/// Whether the verdict on a cell compares values only, because their uncertainty is not known.
fn is_by_value(result: &CellResult) -> bool {
    let standing = result.standing.as_ref();
    standing.is_some_and(|standing| !standing.sure)
}

/// Adds wrapped lines; those after the first are indented.
fn lines(text: &str, ink: Ink, style: &Style, out: &mut String) {
    let wrapped = wrap(&style.letters(text), style.columns() - 2);
    for (at, line) in wrapped.iter().enumerate() {
        out.push_str(if at == 0 { "" } else { "  " });
        out.push_str(&style.paint(ink, line));
        out.push('\n');
    }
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

/// The table with the settings and as many metrics as fit, and their number. Names of metrics are broken into
/// lines unless all that are wanted fit without; settings are shortened further if not even one metric fits.
fn first_table(
    outline: &Outline,
    record: &SweepRecord,
    order: &[usize],
    wanted: usize,
    style: &Style,
) -> (usize, Table) {
    for letters in [24, 16, 10, 6] {
        let settings = settings(outline, record, letters, style);
        let whole = widest(&settings, record, order, false, style);
        let table = match whole {
            Some((columns, table)) if columns >= wanted => Some((columns, table)),
            _ => widest(&settings, record, order, true, style),
        };
        if let Some(table) = table {
            return table;
        }
    }
    // Not even one fits: each row becomes a paragraph, which has room for a few.
    let columns = order.len().min(IN_A_PARAGRAPH);
    let settings = settings(outline, record, 24, style);
    (columns, table(&settings, record, &order[..columns], false))
}

/// A table of the cells, and one with a row for each metric and a column for each cell; nothing if there are too many cells
/// for readable names.
fn by_metric(
    outline: &Outline,
    record: &SweepRecord,
    order: &[usize],
    style: &Style,
) -> Option<(Table, Table)> {
    let cells = [24, 16, 10, 6].into_iter().find_map(|letters| {
        let cells = table(
            &settings(outline, record, letters, style),
            record,
            &[],
            false,
        );
        (cells.least_width(style) <= style.columns()).then_some(cells)
    })?;
    let numbers = outline
        .cells
        .iter()
        .map(|cell| format!("cell {}", cell.index));
    let heads: Vec<String> = ["metric".to_owned()].into_iter().chain(numbers).collect();
    let heads: Vec<&str> = heads.iter().map(String::as_str).collect();
    let mut metrics = Table::new(&heads);
    for at in order {
        let figures = (0..record.results.len()).map(|cell| shown(record, cell, *at));
        let row = [record.figures[*at].name.clone()]
            .into_iter()
            .chain(figures);
        metrics.row(row.map(|text| (text, Ink::Plain)).collect());
    }
    (metrics.width_with(LEAST_METRIC, style) <= style.columns()).then_some((cells, metrics))
}

/// A table with as many of these metrics as fit, and their number.
fn next_table(
    outline: &Outline,
    record: &SweepRecord,
    order: &[usize],
    style: &Style,
) -> (usize, Table) {
    let cells = vec![cell_numbers(outline)];
    widest(&cells, record, order, true, style).unwrap_or_else(|| {
        let columns = order.len().min(IN_A_PARAGRAPH);
        (columns, table(&cells, record, &order[..columns], false))
    })
}

/// A heading, and what stands below it for each cell.
type Column = (String, Vec<(String, Ink)>);

/// The table with as many metrics as fit beside the first columns, and their number, at least one.
fn widest(
    first: &[Column],
    record: &SweepRecord,
    order: &[usize],
    is_broken: bool,
    style: &Style,
) -> Option<(usize, Table)> {
    let fitting = (1..=order.len()).map_while(|columns| {
        let table = table(first, record, &order[..columns], is_broken);
        (table.least_width(style) <= style.columns()).then_some((columns, table))
    });
    fitting.last()
}

fn table(first: &[Column], record: &SweepRecord, order: &[usize], is_broken: bool) -> Table {
    let metrics: Vec<Column> = order
        .iter()
        .map(|at| metric(record, *at, is_broken))
        .collect();
    let columns: Vec<&Column> = first.iter().chain(&metrics).collect();
    let heads: Vec<&str> = columns.iter().map(|(head, _)| &**head).collect();
    let mut table = Table::new(&heads);
    for cell in 0..record.results.len() {
        table.row(
            columns
                .iter()
                .map(|(_, cells)| cells[cell].clone())
                .collect(),
        );
    }
    table
}

fn cell_numbers(outline: &Outline) -> Column {
    let numbers = outline
        .cells
        .iter()
        .map(|cell| (cell.index.to_string(), Ink::Faint));
    ("cell".to_owned(), numbers.collect())
}

/// The columns before the metrics: the cell, its settings, its replications and whether it meets the objectives.
fn settings(outline: &Outline, record: &SweepRecord, letters: usize, style: &Style) -> Vec<Column> {
    let plain = |texts: Vec<String>| texts.into_iter().map(|text| (text, Ink::Plain)).collect();
    let mut columns = vec![cell_numbers(outline)];
    let paths = short_paths(outline, letters, style);
    let values = short_values(outline, letters, style);
    columns.extend(paths.into_iter().zip(values.into_iter().map(plain)));
    let runs = record.results.iter().map(|result| {
        let is_wide = result.precise == Some(false);
        (
            result.values.len().to_string(),
            if is_wide { Ink::Bad } else { Ink::Plain },
        )
    });
    columns.push(("runs".to_owned(), runs.collect()));
    if record
        .results
        .iter()
        .any(|result| result.standing.is_some())
    {
        columns.push((
            "objectives".to_owned(),
            record.results.iter().map(verdict).collect(),
        ));
    }
    columns
}

fn metric(record: &SweepRecord, at: usize, is_broken: bool) -> Column {
    let figures: Vec<String> = (0..record.results.len())
        .map(|cell| shown(record, cell, at))
        .collect();
    let name = &record.figures[at].name;
    let width = figures
        .iter()
        .map(|figure| figure.width())
        .max()
        .unwrap_or(0);
    let name = if is_broken {
        broken(name, width)
    } else {
        name.clone()
    };
    (
        name,
        figures
            .into_iter()
            .map(|figure| (figure, Ink::Plain))
            .collect(),
    )
}

/// The name of a metric in lines of about this width, broken between its words.
fn broken(name: &str, width: usize) -> String {
    let words: Vec<&str> = name.split_inclusive(['.', '>', '_']).collect();
    let width = words
        .iter()
        .map(|word| word.width())
        .chain([width])
        .max()
        .unwrap_or(0);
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
    let estimate = record.place(cell, at).map(|at| result.estimate(at));
    let Some((estimate, mean)) = estimate.and_then(|e| Some((e, e.mean?))) else {
        return NOTHING.to_owned();
    };
    let metric = &record.figures[at];
    let standing = result.standing.as_ref();
    let target = standing.and_then(|standing| standing.target(&metric.name));
    match estimate.low.zip(estimate.high) {
        Some((low, high)) => figure_within(mean, (high - low) / 2.0, metric.unit, target),
        None => figure(mean, metric.unit, target),
    }
}

/// Whether a cell meets the objectives.
fn verdict(result: &CellResult) -> (String, Ink) {
    let standing = result.standing.as_ref();
    let (word, ink) = match standing.map(|standing| standing.verdict) {
        Some(Verdict::Met) => ("✓ met", Ink::Good),
        Some(Verdict::Missed) => ("✗ missed", Ink::Bad),
        Some(Verdict::Unclear) => ("· unclear", Ink::Plain),
        None => (NOTHING, Ink::Faint),
    };
    (word.to_owned(), ink)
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
