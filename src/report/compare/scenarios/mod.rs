//! Settings by scenarios: the one to take, the SLO at stake in each scenario, and what else differs.

mod advice;
mod cells;
mod chart;
mod details;

use super::over_time::OverTime;
use super::ranking::HEADING_WIDTH;
use super::record;
use crate::media::chart::slide;
use crate::media::data::DataTable;
use crate::media::document::{Cell, Document, Media, Table};
use crate::media::{Error, File};
use crate::sections::criteria::{self, SHORTFALL, shortfalls};
use crate::sections::slo_cells::marked;
use crate::style::Tone;
use crate::units::{joined, only_if, plural, quoted};
use crate::words::shorten::broken;
use cells::TableCell;
pub(super) use cells::unit;
use itertools::{Itertools, chain};
use study::objectives::Verdict;
use study::{DecisionContext, Figure, MetricKey, ScenarioTable};

/// The name of the metric is broken into lines of this width, so that it is never cut.
const MAX_METRIC_WIDTH: usize = 14;
/// The most warnings without `--verbose`.
const MAX_WARNINGS: usize = 2;

/// The decision record. With `has_pairs`, it ends with the differences of each pair.
pub fn scenarios_record(
    table: &ScenarioTable,
    context: Option<&DecisionContext>,
    has_pairs: bool,
) -> Document {
    let rows = Vec::from_iter(table.scenarios.iter().map(|row| &row.comparison));
    Document::write(|doc| {
        doc.is_comment = true;
        doc.title(&title(table));
        advice::write(table, true, doc);
        record::subject(rows[0], context, doc);
        doc.section("scenarios", "Results");
        overview(table, true, doc);
        advice::write_next_step(table, usize::MAX, doc);
        record::over_time(&OverTime::of_table(table), doc);
        details::write_whole(table, doc);
        assumptions(table, doc);
        record::method(&rows, context, doc);
        warnings(table, has_pairs, usize::MAX, doc);
        if has_pairs {
            pairs(table, doc);
        }
    })
}

/// The table for a terminal, with its advice and the sentences on what was `added`. If it is `verbose`, it has all rows that
/// differ, and the differences of each pair.
pub fn scenarios_document(table: &ScenarioTable, added: &[String], verbose: bool) -> Document {
    Document::write(|doc| {
        doc.title(&(title(table) + only_if(table.settings.len() > 1, ", best first")));
        advice::write(table, false, doc);
        added
            .iter()
            .for_each(|text| doc.paragraph(Tone::Warning, 2, text));
        overview(table, false, doc);
        details::write(table, verbose, doc);
        advice::write_next_step(table, advice::MAX_NAMED, doc);
        assumptions(table, doc);
        warnings(
            table,
            verbose,
            if verbose { usize::MAX } else { MAX_WARNINGS },
            doc,
        );
        let counts = table
            .scenarios
            .iter()
            .map(|row| row.comparison.replications);
        let (least, most) = counts.minmax().into_option().unwrap_or_default();
        let (counts, seed) = (
            [least, most].iter().dedup().join(" to "),
            table.scenarios[0].comparison.seed,
        );
        doc.facts(&format!("{counts} replications of each · seed {seed}"));
        if verbose {
            pairs(table, doc);
        }
    })
}

fn pairs(table: &ScenarioTable, doc: &mut Document) {
    if table.settings.len() > 1 {
        record::pairs(&in_scenarios(table), doc);
    }
}

fn in_scenarios(table: &ScenarioTable) -> Vec<super::InScenario<'_>> {
    Vec::from_iter(
        table
            .scenarios
            .iter()
            .map(|row| (Some(&*row.name), &row.comparison)),
    )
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
    let mut files = vec![metrics.csv("scenarios")?];
    files.extend(super::tables(&in_scenarios(table))?);
    let names = Vec::from_iter(table.scenarios.iter().map(|row| row.name.clone()));
    files.extend(criteria::file(&table.decision.standings, &names)?);
    Ok(files)
}

/// The chart of the SLO at stake, and one over time for each scenario that separates the settings.
///
/// # Errors
/// Only by a bug.
pub fn scenarios_charts(table: &ScenarioTable) -> Result<Vec<File>, Error> {
    let over_time = OverTime::of_table(table);
    let pictures = chain(
        [chart::picture(table)],
        over_time.iter().map(OverTime::picture),
    );
    let charts = slide::draw_all(&Vec::from_iter(pictures), "")?;
    Ok(charts.into_iter().flat_map(|chart| chart.files()).collect())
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
        settings => format!("{settings} settings of {model} in {scenarios}"),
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

/// A row for each scenario. If it `is_whole`, cells have words where a terminal has signs.
fn overview(table: &ScenarioTable, is_whole: bool, doc: &mut Document) {
    let is_degraded = TableCell::all(table).any(|cell| cell.degraded().is_some());
    let stakes = cells::stakes(table);
    let (metric, mut names) = cells::labels(table, &stakes);
    let totals = shortfalls(&table.decision.standings);
    names.extend(totals.iter().map(|_| SHORTFALL.to_owned()));
    let heading = broken(
        &format!(
            "{metric}{}",
            only_if(is_degraded && !is_whole, " (degraded)")
        ),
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
        let whose = cell.most_degraded().map(|name| format!(" of {name}"));
        let noun = only_if(is_whole, whose.unwrap_or_default() + " degraded");
        let degraded = cell.degraded().map(|share| format!(" ({share}{noun})"));
        let runs = cell.row.comparison.replications;
        let split = cell.split().map(|count| {
            if is_whole {
                format!(", collapses in {count} of {runs}")
            } else {
                format!(" [{count}/{runs}]")
            }
        });
        marked(
            text + &degraded.unwrap_or_default() + &split.unwrap_or_default(),
            verdict,
        )
        .shaded(criteria::shade(&table.decision.standings, at, row))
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
        only_if(
            is_degraded && !is_whole && has_several(table, Figure::Availability),
            "The degraded share is the highest of any workload.",
        ),
        &signs,
        only_if(
            !is_whole && TableCell::all(table).any(|cell| cell.split().is_some()),
            "[k/n] collapses in k of n runs.",
        ),
        only_if(
            totals.is_some(),
            "Points short are the bad requests beyond what the SLOs allow, in all scenarios.",
        ),
    ];
    doc.note(&joined(&legend, " "));
    if totals.is_some() {
        doc.only(Media::HTML, |doc| {
            doc.note("The stronger the colour of a cell, the further it falls short.")
        });
    }
}

/// Whether more than one component has this figure.
fn has_several(table: &ScenarioTable, figure: Figure) -> bool {
    let keys = TableCell::all(table)
        .flat_map(TableCell::metrics)
        .filter_map(|(name, _)| MetricKey::parse(name));
    !keys.filter(|key| key.figure == figure).all_equal()
}

/// What depends on assumed values.
fn assumptions(table: &ScenarioTable, doc: &mut Document) {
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
}

/// At most so many warnings. Those that concern only differences need the pairs.
fn warnings(table: &ScenarioTable, has_pairs: bool, most: usize, doc: &mut Document) {
    doc.violations(
        table
            .scenarios
            .iter()
            .map(|row| row.comparison.violations)
            .sum(),
    );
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
            .filter(|text| has_pairs || !row.warnings_on_pairs.contains(text))
            .map(|text| (text, &row.name))
    });
    let warnings = Vec::from_iter(crate::words::by_key(all).into_iter().map(|(text, rows)| {
        let names = quoted(&rows, most.max(2)).filter(|_| rows.len() < table.scenarios.len());
        text + &names
            .map(|names| format!(" (in {names})"))
            .unwrap_or_default()
    }));
    let shown = warnings.len().min(most);
    doc.warnings(&warnings[..shown]);
    doc.more(warnings.len(), shown, "with `--verbose`");
}
