//! Settings by scenarios: the one to take, the SLO at stake in each scenario, and what else differs.

mod advice;
mod cells;
mod chart;
mod details;

use super::ranking::HEADING_WIDTH;
use crate::media::chart::slide;
use crate::media::data::DataTable;
use crate::media::document::{Cell, Document, Media, Table};
use crate::media::{Error, File};
use crate::sections::criteria::{self, SHORTFALL, shortfalls};
use crate::sections::slo_cells::marked;
use crate::units::{joined, only_if, plural, quoted};
use crate::words::shorten::broken;
use cells::TableCell;
pub(super) use cells::unit;
use itertools::{Itertools, iproduct};
use study::internal::{Figure, MetricKey, ScenarioTable};
use study::objectives::Verdict;

/// The name of the metric is broken into lines of this width, so that it is never cut.
const MAX_METRIC_WIDTH: usize = 14;
/// The most warnings without `--verbose`.
const MAX_WARNINGS: usize = 2;

/// The table with its advice. If it is `verbose`, it has all rows that differ, and the differences of each pair.
pub fn scenarios_document(table: &ScenarioTable, verbose: bool) -> Document {
    Document::write(|doc| {
        doc.is_comment = true;
        doc.title(&title(table));
        advice::write(table, doc);
        doc.html_section("scenarios", "By scenario");
        overview(table, doc);
        doc.pictures([chart::picture(table)]);
        details::write(table, verbose, doc);
        advice::write_next_step(table, doc);
        remarks(table, verbose, doc);
        if verbose && table.settings.len() > 1 {
            doc.only(Media::SUMMARY, |doc| {
                for (row, at) in iproduct!(&table.scenarios, 1..table.settings.len()) {
                    let settings = &row.comparison.settings;
                    doc.heading(&format!(
                        "{}: {} against {}",
                        row.name, settings[at].name, settings[0].name
                    ));
                    super::page::figures(&row.comparison, &settings[at]).write(doc);
                }
            });
        }
    })
}

/// The metrics, the differences and the replications of all scenarios as CSV.
///
/// # Errors
/// Only by a bug.
pub fn scenarios_tables(table: &ScenarioTable) -> Result<Vec<File>, Error> {
    let rows = TableCell::all(table).flat_map(|cell| {
        cell.metrics()
            .map(move |(name, value)| (cell, name, *value))
    });
    let metrics = DataTable::of(rows)
        .text("scenario", |(cell, ..)| &cell.row.name)
        .text("setting", |(cell, ..)| &cell.column.name)
        .integer("rank", |(cell, ..)| cell.column.rank.into())
        .text("metric", |(_, name, _)| name)
        .text("unit", |(_, name, _)| cells::unit(name).name())
        .estimate("mean", |(.., value)| value)
        .text("objectives", |(cell, ..)| {
            cell.verdict().map_or("", Verdict::name)
        });
    let comparisons = Vec::from_iter(
        table
            .scenarios
            .iter()
            .map(|row| (Some(&*row.name), &row.comparison)),
    );
    let mut files = vec![metrics.csv("scenarios")?];
    files.extend(super::tables(&comparisons)?);
    let names = Vec::from_iter(table.scenarios.iter().map(|row| row.name.clone()));
    files.extend(criteria::file(&table.decision.standings, &names)?);
    Ok(files)
}

/// The chart of the SLO at stake.
///
/// # Errors
/// Only by a bug.
pub fn scenarios_charts(table: &ScenarioTable) -> Result<Vec<File>, Error> {
    Ok(slide::draw(&chart::picture(table), "")?.files().into())
}

/// The metrics that the tables show in any scenario.
pub(super) fn table_metrics(table: &ScenarioTable) -> Vec<String> {
    let stakes = cells::stakes(table);
    let first = stakes.iter().flatten().map(|stake| stake.metric());
    let all = TableCell::all(table)
        .flat_map(TableCell::metrics)
        .map(|(name, _)| name.clone());
    let lost = all
        .filter(|name| stakes.contains(&None) && Figure::of_metric(name) == Some(Figure::LostWork));
    let rows = table.scenarios.iter().zip(&stakes);
    let details = rows.flat_map(|(row, stake)| details::shown(table, row, stake.clone()));
    let main = first.chain(lost).filter(|_| table.named_metrics.is_empty());
    main.chain(details.map(|key| key.to_string()))
        .unique()
        .collect()
}

fn title(table: &ScenarioTable) -> String {
    let model = &table.scenarios[0].comparison.settings[0].model;
    let scenarios = plural(table.scenarios.len() as u64, "scenario");
    match table.settings.len() {
        1 => format!("{model} in {scenarios}"),
        settings => format!("{settings} settings of {model} in {scenarios}, best first"),
    }
}

/// Adds a column for each setting.
fn with_settings<R: Copy>(
    start: Table<R>,
    table: &ScenarioTable,
    cell: impl Fn(R, usize) -> Cell,
) -> Table<R> {
    let settings = table.settings.iter().enumerate();
    let all = settings.fold(start, |so_far, (at, setting)| {
        so_far.column(&broken(&setting.name, HEADING_WIDTH), |row| cell(row, at))
    });
    all.in_blocks()
}

/// A row for each scenario.
fn overview(table: &ScenarioTable, doc: &mut Document) {
    let is_degraded = TableCell::all(table).any(|cell| cell.degraded().is_some());
    let stakes = cells::stakes(table);
    let (metric, mut names) = cells::labels(table, &stakes);
    let totals = shortfalls(&table.decision.standings);
    names.extend(totals.iter().map(|_| SHORTFALL.to_owned()));
    let heading = broken(
        &format!("{metric}{}", only_if(is_degraded, " (degraded)")),
        MAX_METRIC_WIDTH,
    );
    let start = Table::of(0..names.len())
        .id("scenarios-table")
        .column(&heading, |row| &*names[row]);
    doc.gap();
    with_settings(start, table, |row, at| {
        if let Some(totals) = totals.as_ref().filter(|_| row == table.scenarios.len()) {
            return totals[at].clone();
        }
        let cell = TableCell {
            row: &table.scenarios[row],
            column: &table.settings[at],
        };
        let (text, verdict) = cell.text(stakes[row].as_ref());
        let degraded = cell.degraded().map(|share| format!(" ({share})"));
        let split = cell.split().unwrap_or_default();
        marked(text + &degraded.unwrap_or_default() + &split, verdict)
    })
    .with_wrapped_names()
    .write(doc);
    let signs = cells::signs(table, &stakes);
    let legend = [
        only_if(
            stakes.contains(&None) && has_several(table, Figure::LostWork),
            "Without an SLO, a cell shows the workload or queue that is hit hardest.",
        ),
        only_if(!is_degraded, "No response is degraded."),
        &signs,
        only_if(
            TableCell::all(table).any(|cell| cell.split().is_some()),
            "[k/n] collapses in k of n runs.",
        ),
        only_if(
            totals.is_some(),
            "Points short are the bad requests beyond what the SLOs allow, in all scenarios.",
        ),
    ];
    doc.note(&joined(&legend, " "));
}

/// Whether more than one component has this figure.
fn has_several(table: &ScenarioTable, figure: Figure) -> bool {
    let keys = TableCell::all(table)
        .flat_map(TableCell::metrics)
        .filter_map(|(name, _)| MetricKey::parse(name));
    !keys.filter(|key| key.figure == figure).all_equal()
}

/// What limits the result, and what was run.
fn remarks(table: &ScenarioTable, verbose: bool, doc: &mut Document) {
    let comparisons = || table.scenarios.iter().map(|row| &row.comparison);
    let assuming = table
        .scenarios
        .iter()
        .filter(|row| row.comparison.assumptions.is_some());
    let depends = |record: &study::compare::Comparison| {
        record
            .differences
            .iter()
            .any(|d| crate::sections::assumptions::depends(record, d))
    };
    if let Some(row) = assuming.find_or_first(|row| depends(&row.comparison)) {
        crate::sections::assumptions::write(row.comparison.assumptions.as_ref(), doc);
        doc.note(&format!(
            "This is for `{}`; comparison.json has the ranges of all scenarios.",
            row.name
        ));
    }
    doc.violations(comparisons().map(|record| record.violations).sum());
    let not_run =
        quoted(&table.not_run, usize::MAX).map(|names| format!("It was stopped before {names}."));
    let stopped = table.scenarios.iter().filter_map(|row| {
        Some(format!(
            "`{}`: {}",
            row.name,
            row.comparison.stopped.as_ref()?
        ))
    });
    doc.warnings(&Vec::from_iter(stopped.chain(not_run)));
    let all = table.scenarios.iter().flat_map(|row| {
        super::page::warnings(&row.comparison)
            .into_iter()
            .filter(|text| verbose || !row.warnings_on_pairs.contains(text))
            .map(|text| (text, &row.name))
    });
    let warnings = Vec::from_iter(crate::words::by_key(all).into_iter().map(|(text, rows)| {
        let names = quoted(&rows, 2).filter(|_| rows.len() < table.scenarios.len());
        text + &names
            .map(|names| format!(" (in {names})"))
            .unwrap_or_default()
    }));
    let shown = warnings
        .len()
        .min(if verbose { usize::MAX } else { MAX_WARNINGS });
    doc.warnings(&warnings[..shown]);
    doc.more(warnings.len(), shown, "with `--verbose`");
    let counts = comparisons()
        .map(|record| record.replications)
        .minmax()
        .into_option()
        .unwrap_or_default();
    let counts = [counts.0, counts.1].iter().dedup().join(" to ");
    doc.facts(&format!(
        "{counts} replications of each · seed {}",
        table.scenarios[0].comparison.seed
    ));
}
