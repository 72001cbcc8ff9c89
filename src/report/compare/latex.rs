//! A comparison as a table for a paper: a row for each setting, and a column for each metric.

use super::page::warnings;
use super::{ranking, scenarios};
use crate::media::latex::{Latex, PaperColumn, PaperTable};
use crate::units::{only_if, recovered_of, recovery_time};
use crate::words::metric::{is_maximum, metric};
use itertools::{Itertools, iproduct};
use std::collections::BTreeMap;
use study::compare::Comparison;
use study::record::Estimate;
use study::{Ranking, ScenarioTable};

/// The estimates of a row, by metric.
type Row<'a> = Option<&'a BTreeMap<String, Estimate>>;

/// The ranked settings.
pub fn ranking_latex(record: &Comparison, ranking: &Ranking) -> Latex {
    let settings = || ranking.settings.iter();
    let names = vec![PaperColumn::of_texts(
        "setting",
        settings().map(|it| &it.name),
    )];
    let rows = Vec::from_iter(settings().map(|it| Some(&it.metrics)));
    latex(
        &[record],
        names,
        &rows,
        &ranking::table_metrics(record, ranking),
    )
}

/// The settings in each scenario.
pub fn scenarios_latex(table: &ScenarioTable) -> Latex {
    let cells = || iproduct!(&table.scenarios, &table.settings);
    let names = vec![
        PaperColumn::of_texts("scenario", cells().map(|(row, _)| &row.name)),
        PaperColumn::of_texts("setting", cells().map(|(_, setting)| &setting.name)),
    ];
    let rows = Vec::from_iter(cells().map(|(row, setting)| row.metrics.get(&setting.name)));
    let records = Vec::from_iter(table.scenarios.iter().map(|row| &row.comparison));
    latex(&records, names, &rows, &scenarios::table_metrics(table))
}

fn latex(
    records: &[&Comparison],
    names: Vec<PaperColumn>,
    rows: &[Row<'_>],
    metrics: &[String],
) -> Latex {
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
        .map(|name| column(name, several, rows))
        .collect();
    let all = records
        .iter()
        .flat_map(|record| record.stopped.clone().into_iter().chain(warnings(record)));
    Latex::of(
        &[PaperTable {
            caption,
            names,
            span: String::new(),
            figures,
        }],
        all.unique().collect(),
    )
}

fn column(name: &str, several: bool, rows: &[Row<'_>]) -> PaperColumn {
    let estimate = |row: &Row<'_>, name: &str| {
        row.and_then(|all| all.get(name))
            .copied()
            .unwrap_or_default()
    };
    let estimates = Vec::from_iter(rows.iter().map(|row| estimate(row, name)));
    let mut column =
        PaperColumn::of_estimates(&metric(name, several), scenarios::unit(name), &estimates);
    for ((text, row), own) in column.cells.iter_mut().zip(rows).zip(estimates) {
        let share = recovered_of(name).and_then(|share| estimate(row, &share).mean);
        *text = recovery_time(own.mean.map(|_| text.clone()), share);
    }
    column
}
