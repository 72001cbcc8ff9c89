//! For each scenario, the metrics in which the settings differ, and the transactions that are left behind.

use super::cells::{TableCell, legend, stakes, unit};
use super::{has_several, with_settings};
use crate::compare::ranking::{LOST_WORK, Place, place};
use crate::compare::runs::Shown;
use crate::compare::sentences::is_noticed;
use crate::media::document::{Cell, Document, Table};
use crate::sections::criteria;
use crate::sections::slo_cells::marked;
use crate::style::Tone;
use crate::units::{joined, only_if, recovery_time};
use crate::words::metric::{is_maximum, metric};
use itertools::Itertools;
use study::objectives::{Objective, Verdict};
use study::{Figure, Kind, MetricKey, ScenarioTable, TableRow, Unit};

/// The most metrics of a scenario on a terminal without `--verbose`.
const MAX_METRICS: usize = 8;

/// A scenario with the metrics that it shows.
type Group<'a> = (&'a TableRow, Vec<MetricKey<'a>>);

/// For a record: all metrics, and the resources.
pub(super) fn write_whole(table: &ScenarioTable, doc: &mut Document) {
    let (groups, name) = (groups(table), names(table));
    let mut lines = Vec::new();
    for (row, keys) in &groups {
        lines.extend(keys.iter().map(|key| {
            let cells = TableCell::of_row(table, row).map(|cell| value(table, cell, *key));
            (&*row.name, name(*key), Vec::from_iter(cells))
        }));
    }
    let resources = criteria::resources(&table.decision.standings).into_iter();
    lines.extend(resources.map(|(name, cells)| ("all", name, cells)));
    if lines.is_empty() {
        return;
    }
    doc.section("details", heading(table));
    let start = Table::of(&lines)
        .id("details-table")
        .column("scenario", |line| line.0)
        .column("metric", |line| &*line.1);
    with_settings(start, table, |line, at| line.2[at].clone()).write(doc);
    notes(table, &groups, doc);
}

/// A terminal has no room for two columns of names, so each scenario is a line above its metrics.
pub(super) fn write(table: &ScenarioTable, verbose: bool, doc: &mut Document) {
    let (groups, name) = (groups(table), names(table));
    if groups.is_empty() {
        return;
    }
    doc.section("details", heading(table));
    let most = if verbose || !table.named_metrics.is_empty() {
        usize::MAX
    } else {
        MAX_METRICS
    };
    let lines = groups.iter().flat_map(|(row, keys)| {
        [None]
            .into_iter()
            .chain(keys.iter().take(most).map(Some))
            .map(|key| (*row, key))
    });
    let start = Table::of(lines).column("", |(row, key)| match key {
        None => (row.name.clone(), Tone::Heading),
        Some(key) => (format!("· {}", name(*key)), Tone::Plain),
    });
    with_settings(start, table, |(row, key), at| {
        let column = &table.settings[at];
        key.map_or("".into(), |key| {
            value(table, TableCell { row, column }, *key)
        })
    })
    .write(doc);
    let left_out = groups
        .iter()
        .map(|(_, keys)| keys.len().saturating_sub(most));
    doc.more(left_out.sum(), 0, "with `--verbose`");
    notes(table, &groups, doc);
}

fn groups(table: &ScenarioTable) -> Vec<Group<'_>> {
    let groups = table.scenarios.iter().zip(stakes(table));
    let groups = groups.map(|(row, stake)| (row, shown(table, row, stake)));
    groups.filter(|(_, keys)| !keys.is_empty()).collect()
}

fn heading(table: &ScenarioTable) -> &'static str {
    if table.settings.len() > 1 && table.named_metrics.is_empty() {
        "What else differs"
    } else {
        "Metrics"
    }
}

/// What a metric is called. That has its workload or transaction, if there are several.
fn names(table: &ScenarioTable) -> impl Fn(MetricKey<'_>) -> String + use<> {
    let [workloads, transactions] =
        [Figure::LostWork, Figure::LeftInDoubt].map(|figure| has_several(table, figure));
    move |key| {
        metric(
            &key.to_string(),
            if key.kind == Kind::Transaction {
                transactions
            } else {
                workloads
            },
        )
    }
}

fn notes(table: &ScenarioTable, groups: &[Group<'_>], doc: &mut Document) {
    let slos = groups
        .iter()
        .flat_map(|(row, keys)| TableCell::of_row(table, row).cartesian_product(keys));
    let mut keys = groups.iter().flat_map(|(_, keys)| keys);
    let notes = [
        only_if(
            keys.clone().any(|key| key.figure == Figure::LostWork),
            LOST_WORK,
        ),
        only_if(
            keys.clone()
                .any(|key| unit(&key.to_string()) == Unit::Count),
            "Counts are means over all runs.",
        ),
        only_if(
            keys.clone().any(|key| is_maximum(&key.to_string())),
            "A maximum is that of the worst run.",
        ),
        only_if(
            keys.any(|key| key.figure == Figure::Anomalies),
            "Anomalies are reads and writes of data whose saga was still undecided.",
        ),
        &legend(slos.filter_map(|(cell, key)| cell.slo(*key))),
    ];
    doc.note(&joined(&notes, " "));
}

fn value(table: &ScenarioTable, cell: TableCell<'_>, key: MetricKey<'_>) -> Cell {
    let (name, slo, is_named) = (
        key.to_string(),
        cell.slo(key),
        !table.named_metrics.is_empty(),
    );
    let shown = |cell: TableCell<'_>| {
        Some(Shown::of(
            &cell.row.comparison,
            &cell.column.name,
            &name,
            unit(&name),
            cell.mean(key)?,
        ))
    };
    let format = Shown::format(
        unit(&name),
        TableCell::of_row(table, cell.row).filter_map(shown),
    );
    let text = shown(cell).map(|shown| shown.text(format, slo.map(|slo| slo.objective.target)));
    let recovered = cell
        .mean(key.with(Figure::Recovered))
        .filter(|_| key.figure == Figure::TimeToRecover);
    // Unless the user has named the metrics, the table above has the share of runs that recover.
    marked(
        recovery_time(text, recovered.filter(|share| is_named || *share == 0.0)),
        slo.map(|slo| slo.verdict),
    )
    .sorted_by(shown(cell).map(|shown| shown.value))
}

/// The metrics that the user has named, or else those that decide in this scenario beside the SLO at `stake`.
pub(super) fn shown<'a>(
    table: &'a ScenarioTable,
    row: &'a TableRow,
    stake: Option<Objective>,
) -> Vec<MetricKey<'a>> {
    let cells = || TableCell::of_row(table, row);
    if !table.named_metrics.is_empty() {
        let named = table
            .named_metrics
            .iter()
            .filter(|name| row.metrics.values().any(|own| own.contains_key(*name)));
        return named.filter_map(|name| MetricKey::parse(name)).collect();
    }
    let occurs = |key: MetricKey<'_>| cells().any(|cell| cell.mean(key) > Some(0.0));
    let is_missed = |key: MetricKey<'_>| {
        cells()
            .filter_map(|cell| cell.slo(key))
            .any(|slo| slo.verdict != Verdict::Met)
    };
    let differs = |key: MetricKey<'_>| {
        let name = key.to_string();
        let mut all = row.comparison.differences.iter();
        all.any(|d| d.metric == name && is_noticed(d))
            || !cells()
                .filter_map(|cell| cell.slo(key))
                .map(|slo| slo.verdict == Verdict::Missed)
                .all_equal()
            || (table.settings.len() == 1 || key.harm().is_some()) && is_missed(key)
    };
    let decides = |key: &MetricKey<'_>| match key.figure {
        Figure::LeftHalfDone | Figure::LongestHalfDone => occurs(key.with(Figure::LeftHalfDone)),
        Figure::LeftInDoubt | Figure::LongestInDoubt => occurs(key.with(Figure::LeftInDoubt)),
        // The table above has it, but does not say whose it is.
        Figure::Degraded => differs(*key) && has_several(table, Figure::Availability),
        // For requests, the availability and the p99 show it.
        Figure::LostWork => differs(*key) && key.kind == Kind::Queue,
        Figure::TimeToRecover => differs(*key) || differs(key.with(Figure::Recovered)),
        // The table above has the runs that collapse.
        Figure::Recovered => false,
        Figure::Amplification if key.kind == Kind::Call => differs(*key),
        _ => {
            differs(*key)
                && (is_missed(*key)
                    || !matches!(place(&key.to_string()), Place::Detail | Place::Spread))
        }
    };
    let names = cells()
        .flat_map(TableCell::metrics)
        .map(|(name, _)| name)
        .sorted_by_cached_key(|name| (place(name), *name))
        .dedup();
    let stake = stake.map(|slo| slo.metric());
    names
        .filter(|name| Some(*name) != stake.as_ref())
        .filter_map(|name| MetricKey::parse(name))
        .filter(decides)
        .collect()
}
