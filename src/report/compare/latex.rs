//! A comparison as a table for a paper: a row for each setting, and a column for each metric.

use super::decision::{Answered, unit};
use super::page::warnings;
use itertools::{Itertools, iproduct};
use media::latex::{Latex, PaperColumn, PaperTable};
use media::units::{only_if, recovered_of, recovery_time};
use media::words::metric::{is_maximum, metric};
use std::collections::BTreeMap;

use study::record::Estimate;

/// The estimates of a row, by metric.
type Row<'a> = Option<&'a BTreeMap<String, Estimate>>;

/// A table for each decision, with the metrics that have a row in its consequences.
pub fn decision_latex(all: &[Answered]) -> Latex {
    let records = all
        .iter()
        .flat_map(|it| &it.table.scenarios)
        .map(|row| &row.comparison);
    let notes =
        records.flat_map(|record| record.stopped.clone().into_iter().chain(warnings(record)));
    Latex::of(
        &Vec::from_iter(all.iter().map(paper_table)),
        notes.unique().collect(),
    )
}

fn paper_table(
    Answered {
        table,
        consequences,
        is_single,
        ..
    }: &Answered,
) -> PaperTable {
    let cells = || iproduct!(&table.scenarios, &table.settings);
    let scenarios = PaperColumn::of_texts("scenario", cells().map(|(row, _)| &row.name));
    let settings = PaperColumn::of_texts("setting", cells().map(|(_, setting)| &setting.name));
    let names = Vec::from_iter(
        (!is_single)
            .then_some(scenarios)
            .into_iter()
            .chain([settings]),
    );
    let rows = Vec::from_iter(cells().map(|(row, setting)| row.metrics.get(&setting.name)));
    let metrics = consequences.rows.iter().map(|row| &row.metric).unique();
    let metrics = metrics.filter(|name| rows.iter().flatten().any(|row| row.contains_key(*name)));
    let metrics = Vec::from_iter(
        metrics.filter(|name| table.named_metrics.is_empty() || table.named_metrics.contains(name)),
    );
    let records = Vec::from_iter(table.scenarios.iter().map(|row| &row.comparison));
    let several = records
        .iter()
        .any(|record| super::sentences::several(record));
    let counts = records
        .iter()
        .map(|record| record.replications)
        .minmax()
        .into_option()
        .unwrap_or_default();
    let caption = format!(
        "Settings of {}. Estimates from {} runs, with 95 % confidence intervals.{}",
        records[0].settings[0].model,
        [counts.0, counts.1].iter().dedup().join(" to "),
        only_if(
            metrics.iter().any(|name| is_maximum(name)),
            " A maximum is the mean of the maxima of the runs."
        )
    );
    let figures = metrics
        .iter()
        .map(|name| column(name, several, &rows))
        .collect();
    PaperTable {
        caption,
        names,
        span: String::new(),
        figures,
    }
}

fn column(name: &str, several: bool, rows: &[Row<'_>]) -> PaperColumn {
    let estimate = |row: &Row<'_>, name: &str| {
        row.and_then(|all| all.get(name))
            .copied()
            .unwrap_or_default()
    };
    let estimates = Vec::from_iter(rows.iter().map(|row| estimate(row, name)));
    let mut column = PaperColumn::of_estimates(&metric(name, several), unit(name), &estimates);
    for ((text, row), own) in column.cells.iter_mut().zip(rows).zip(estimates) {
        let share = recovered_of(name).and_then(|share| estimate(row, &share).mean);
        *text = recovery_time(own.mean.map(|_| text.clone()), share);
    }
    column
}
