//! A sweep for the terminal: which setting to take, then a row for each cell, best first, and a column for each metric,
//! with its 95 % interval. If the page is too narrow for all, the other metrics are in further
//! tables below.

use super::choice::in_order;
use super::names::heading;
use super::{Names, objectives};
use itertools::Itertools;
use media::document::{Document, Role, Table, WIDE};
use media::style::{Style, Tone, verdict_mark};
use media::units::column::{ColumnFormat, zero_in_runs};
use media::units::{listed, only_if, plural, recovery_time};
use media::words::metric::is_maximum;
use media::words::shorten::{broken, distinct};
use sorted::Order;
use std::collections::BTreeSet;
use study::objectives::Verdict;
use study::sweep::{CellResult, Outline, SweepRecord};
use study::{Unit, baselines};
use unicode_width::UnicodeWidthStr;

/// The largest number of warnings on the page.
const MAX_WARNINGS: usize = 5;
/// A warning names so many of its cells.
const MAX_CELLS_OF_A_WARNING: usize = 8;
/// The number of metrics per cell if no table fits.
const IN_A_PARAGRAPH: usize = 4;
/// Further tables are added while all have at most this many rows together.
const MAX_ROWS: usize = 60;
/// Intervals are left out if they make more tables than this necessary.
const FEW_TABLES: usize = 2;
/// The width of a table in Markdown, in letters, if the experiment names no metrics.
const TABLE_WIDTH: usize = 160;
/// Settings are shortened to the first of these lengths with which a metric fits beside them. Shorter ones would be unreadable.
const LETTERS: [usize; 4] = [48, 36, 24, 16];

/// The page of a sweep.
pub fn sweep_page(outline: &Outline, record: &SweepRecord, style: &Style) -> String {
    layout(outline, record, style).page(style)
}

/// What [`sweep_page`] shows, as a document. All metrics that the experiment names are in one table.
pub fn sweep_document(outline: &Outline, record: &SweepRecord) -> Document {
    let width = match outline.metrics.len() {
        0 => TABLE_WIDTH,
        _ => usize::MAX,
    };
    layout(outline, record, &Style { width, ..WIDE })
}

/// The style decides how many metrics a table has.
fn layout(outline: &Outline, record: &SweepRecord, style: &Style) -> Document {
    Document::write(|doc| {
        let cells = plural(record.results.len() as u64, "cell");
        let (ranking, is_sampled) = (record.ranking(outline), record.design.is_sampled);
        let order = only_if(ranking.is_ranked() && !is_sampled, ", best first");
        let runs = same_runs(record).map(|runs| format!(" of {}", plural(runs as u64, "run")));
        let title = format!(
            "{}: {cells}{}{order}",
            outline.name,
            runs.unwrap_or_default()
        );
        doc.text(Role::Title, Tone::Plain, 0, &title);
        super::advice::write(outline, record, ranking, doc);
        if is_sampled {
            super::samples::write(outline, record, ranking, doc);
        } else {
            Tables {
                outline,
                record,
                names: Names::stated(outline, record),
                rows: ranking.order(),
                style: *style,
                has_intervals: true,
            }
            .write(doc);
        }
        let (order, wanted) = in_order(outline, record);
        if order[..wanted]
            .iter()
            .any(|at| is_maximum(&record.figures[*at].name))
        {
            doc.note("A maximum is the mean of the maxima of the runs.");
        }
        super::effects::write(outline, record, doc);
        super::differences::write(outline, record, doc);
        let any = |is: fn(&CellResult) -> bool| record.results.iter().any(is);
        if any(|result| result.within.iter().flatten().flatten().next().is_some()) {
            let note = "intervals are within the one replication of a cell, from batch means";
            doc.text(Role::Note, Tone::Faint, 0, note);
        }
        if any(|result| result.compliance.as_ref().is_some_and(|of| !of.sure)) {
            let note = "SLOs without an interval are judged by the value of a single replication";
            doc.text(Role::Note, Tone::Faint, 0, note);
        }
        for text in warnings(outline, record, MAX_WARNINGS) {
            doc.warning(&text);
        }
    })
}

/// Whether the sweep is incomplete or imprecise, and at most this many warnings of its cells.
pub(crate) fn warnings(outline: &Outline, record: &SweepRecord, most: usize) -> Vec<String> {
    let mut all = Vec::from_iter(outline.stopped.clone());
    if let (wide @ 1.., cells) = (record.imprecise(), record.results.len()) {
        all.push(format!("in {wide} of {cells} cells the interval is still wider than requested after `max` replications"));
    }
    if !record.design.baseline.is_empty()
        && let alone @ 1.. = baselines(outline, record)
            .iter()
            .filter(|baseline| baseline.is_none())
            .count()
    {
        all.push(format!("differences.csv lacks {}, because the `baseline` was not run under the same conditions", plural(alone as u64, "cell")));
    }
    all.extend(super::chart::unused_keys(outline, record));
    let of_cells = BTreeSet::from_iter(record.results.iter().flat_map(|r| &r.warnings));
    let mut of_cells = Vec::from_iter(of_cells);
    // Those of all cells come first: doubts about the model must not be cut off.
    of_cells.order_by_cached_key(|it| !record.results.iter().all(|r| r.warnings.contains(it)));
    for text in of_cells.iter().take(most) {
        let own = record
            .results
            .iter()
            .positions(|result| result.warnings.contains(text));
        let own = Vec::from_iter(own.map(|cell| outline.cells[cell].index.to_string()));
        let word = if own.len() == 1 { "cell" } else { "cells" };
        let is_everywhere = own.len() == record.results.len();
        all.push(
            match listed(own, MAX_CELLS_OF_A_WARNING, ", ").filter(|_| !is_everywhere) {
                Some(cells) => format!("{text} ({word} {cells})"),
                None => (*text).clone(),
            },
        );
    }
    if let Some(more @ 1..) = of_cells.len().checked_sub(most) {
        all.push(format!("… and {more} more warnings in the manifest"));
    }
    all
}

/// What the tables are made of.
struct Tables<'a> {
    outline: &'a Outline,
    record: &'a SweepRecord,
    names: Names,
    /// The cells, in order.
    rows: Vec<usize>,
    style: Style,
    has_intervals: bool,
}

impl Tables<'_> {
    fn write(mut self, doc: &mut Document) {
        let (outline, record) = (self.outline, self.record);
        // All metrics, and how many of them are worth more than one table.
        let (order, wanted) = in_order(outline, record);
        let (mut shown, mut tables) = self.tables(&order, wanted);
        let fits = tables[0].fits(&self.style);
        if tables.len() > FEW_TABLES || !fits {
            self.has_intervals = false;
            match self.tables(&order, wanted) {
                (more, fewer)
                    if more > shown
                        || fewer.len() < tables.len()
                        || !fits && fewer[0].fits(&self.style) =>
                {
                    (shown, tables) = (more, fewer)
                }
                _ => self.has_intervals = true,
            }
        }
        for table in tables {
            doc.gap();
            table.write(doc);
        }
        if !self.has_intervals {
            doc.note("means; their intervals are in sweep.csv, or on a wider terminal");
        }
        if shown < order.len() {
            doc.note(&left_out(outline, record, &order[shown..]));
        }
    }

    /// As many tables as the wanted metrics need, if there is room; and the number of metrics in them.
    fn tables(&self, order: &[usize], wanted: usize) -> (usize, Vec<Table<usize>>) {
        let (mut shown, table) = self.table(order, wanted, |table| self.with_verdicts(table));
        let mut tables = vec![table];
        while shown < wanted && (tables.len() + 1) * self.rows.len() <= MAX_ROWS {
            let (more, table) = self.table(&order[shown..wanted], wanted - shown, |table| table);
            tables.push(table);
            shown += more;
        }
        (shown, tables)
    }

    /// A table of the settings, the columns that `more` adds, and as many metrics as fit; and their number. If not even
    /// one fits, each row becomes a paragraph, which has room for a few.
    fn table(
        &self,
        metrics: &[usize],
        wanted: usize,
        more: impl Fn(Table<usize>) -> Table<usize>,
    ) -> (usize, Table<usize>) {
        let widest = |table: Table<usize>, is_broken| {
            let add = |table, at: &usize| self.with_metric(table, *at, is_broken);
            Some(table.widened(metrics, &self.style, add))
                .filter(|(_, table)| table.fits(&self.style))
        };
        let mut tables = LETTERS.iter().map(|most| more(self.settings(*most)));
        // Names of metrics are broken into lines unless all that are wanted fit without.
        let fitting = tables.find_map(|table| {
            let unbroken = widest(table.clone(), false).filter(|(shown, _)| *shown >= wanted);
            unbroken.or_else(|| widest(table, true))
        });
        fitting.unwrap_or_else(|| {
            let few = metrics.iter().take(IN_A_PARAGRAPH);
            let add = |table, at: &usize| self.with_metric(table, *at, false);
            (few.len(), few.fold(more(self.settings(LETTERS[0])), add))
        })
    }

    /// A column for each axis, with names of at most this length.
    fn settings(&self, most: usize) -> Table<usize> {
        let mut table = Table::of(self.rows.iter().copied()).with_whole_names();
        for (axis, path) in distinct(&self.names.axes, most, &self.style)
            .iter()
            .enumerate()
        {
            let labels = (0..self.rows.len()).map(|cell| self.names.label(cell, axis).to_owned());
            let labels = distinct(&Vec::from_iter(labels), most, &self.style);
            table = table.column(path, |cell| labels[cell].clone());
        }
        table
    }

    /// Adds each cell's number in the files, its replications if they differ, and whether it meets the objectives.
    fn with_verdicts(&self, table: Table<usize>) -> Table<usize> {
        let record = self.record;
        let number = |cell: usize| (self.outline.cells[cell].index.to_string(), Tone::Faint);
        let mut table = table.column("cell", number);
        if same_runs(record).is_none() {
            table = table.column("runs", |cell| {
                let is_wide = record.results[cell].precise == Some(false);
                let runs = record.results[cell].values.len().to_string();
                (runs, if is_wide { Tone::Bad } else { Tone::Plain })
            });
        }
        match self.rows.iter().find_map(|cell| record.verdict(*cell)) {
            Some(_) => table.column("SLOs", |cell| verdict_mark(record.verdict(cell))),
            None => table,
        }
    }

    /// Adds a column for a metric, in which figures that miss their objective are marked.
    fn with_metric(&self, to: Table<usize>, at: usize, is_broken: bool) -> Table<usize> {
        let record = self.record;
        let metric = &record.figures[at].name;
        let format = format_of(record, 0..record.results.len(), at);
        let figures = Vec::from_iter((0..record.results.len()).map(|cell| {
            let mut missed = objectives(record, cell)
                .iter()
                .filter(|one| one.verdict == Verdict::Missed);
            let figure = shown(record, cell, at, format, self.has_intervals);
            if missed.any(|one| one.objective.metric() == *metric) {
                (format!("✗ {figure}"), Tone::Bad)
            } else {
                (figure, Tone::Plain)
            }
        }));
        let width = figures.iter().map(|(figure, _)| figure.width()).max();
        let width = width.filter(|_| is_broken).unwrap_or(usize::MAX);
        to.column(&broken(heading(record, at), width), |cell| {
            figures[cell].clone()
        })
    }
}

/// The number of replications, if all cells have the same and none needs more.
pub(super) fn same_runs(record: &SweepRecord) -> Option<usize> {
    let mut runs = record.results.iter().map(|result| result.values.len());
    let same = runs.all_equal_value().ok();
    same.filter(|_| record.imprecise() == 0)
}

/// How to see the metrics that are not on the page.
fn left_out(outline: &Outline, record: &SweepRecord, order: &[usize]) -> String {
    let count = order.len();
    let metrics = if count == 1 { "metric" } else { "metrics" };
    let more = format!("… and {count} more {metrics} in sweep.csv");
    if outline.metrics.is_empty() {
        return format!("{more}; `metrics` in the experiment chooses those to show");
    }
    let names = order.iter().map(|at| &record.figures[*at].name).join(", ");
    format!("{more}, or on a wider terminal: {names}")
}

fn target(record: &SweepRecord, cell: usize, at: usize) -> Option<f64> {
    record.results[cell]
        .compliance
        .as_ref()?
        .target(&record.figures[at].name)
}

/// How a metric is written in a table of these cells.
pub(super) fn format_of(
    record: &SweepRecord,
    cells: impl Iterator<Item = usize>,
    at: usize,
) -> ColumnFormat {
    let estimates = cells.map(|cell| (record.estimate(cell, at), target(record, cell, at)));
    ColumnFormat::of(record.figures[at].unit, estimates)
}

/// The figure with enough digits to see on which side of an objective it is.
pub(super) fn shown(
    record: &SweepRecord,
    cell: usize,
    at: usize,
    format: ColumnFormat,
    has_interval: bool,
) -> String {
    let (estimate, target) = (record.estimate(cell, at), target(record, cell, at));
    let value = estimate.mean.map(|mean| format.value(mean, target));
    let recovered = super::choice::recovered(record, cell, at);
    let (Some(text), Some(place), None | Some(1.0)) = (&value, record.place(cell, at), recovered)
    else {
        return recovery_time(value, recovered);
    };
    let text = if has_interval {
        &format.estimate(estimate, target)
    } else {
        text
    };
    let result = &record.results[cell];
    let zeros = result
        .observations(place)
        .filter(|value| *value == 0.0)
        .count();
    let runs = only_if(
        record.figures[at].unit == Unit::Count,
        zero_in_runs(zeros, result.values.len()),
    );
    format!("{text}{runs}")
}
