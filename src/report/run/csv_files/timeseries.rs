//! `timeseries.csv`: a row for each window and component. docs/results.md says what its columns mean.

use super::number;
use itertools::chain;
use media::Error;
use media::chart::plot::add;
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use study::record::{RunRecord, Series};
use study::{Column, Scope, column, components};
use table::write::CsvWriter;

/// Kinds of failure that always have a column, so that the files of two runs can be joined; others are added
/// when they occur.
const KINDS: [&str; 5] = ["timeout", "rejected", "unavailable", "error", "aborted"];

/// The columns before those of the kinds of failure, after them, and after those that count instances.
const FIRST: [Column; 3] = [Column::Rate, Column::Goodput, Column::Degraded];
const MIDDLE: [Column; 8] = [
    Column::P50,
    Column::P90,
    Column::P95,
    Column::P99,
    Column::P999,
    Column::QueueLength,
    Column::Utilization,
    Column::BreakersOpen,
];
const LAST: [Column; 8] = [
    Column::FailedShare,
    Column::DegradedShare,
    Column::SlowShare,
    Column::InUse,
    Column::Wasted,
    Column::InstancesUp,
    Column::FailedStarts,
    Column::Oldest,
];

/// `timeseries.csv`.
///
/// # Errors
/// When the table cannot be formed, which is a defect of this crate.
pub fn timeseries(record: &RunRecord) -> Result<Vec<u8>, Error> {
    let series = &record.series;
    let kinds = kinds(series);
    let has_instances = series.services.values().any(|s| !s.instances.is_empty());
    let has_limits = !series.limits.is_empty();
    let middle = Vec::from_iter(chain!(
        MIDDLE,
        has_instances.then_some(Column::Instances),
        has_limits.then_some(Column::ConcurrencyLimit)
    ));
    let (instance_columns, instances) = instances(record);
    let mut writer = CsvWriter::default();
    writer.write_record(chain!(
        ["time_s", "scope", "name"].map(str::to_owned),
        FIRST.map(|own| own.name().to_owned()),
        kinds.iter().map(|kind| format!("failed_{kind}")),
        middle.iter().map(|own| own.name().to_owned()),
        instance_columns.iter().cloned(),
        LAST.map(|own| own.name().to_owned()),
    ))?;
    let mut table = writer.finish()?;

    let zeros = vec![0.0; windows(series)];
    let mut rows = Vec::new();
    for component @ (scope, name) in components(record) {
        let counts = instances.get(name).filter(|_| scope == Scope::Service);
        let counts = (0..instance_columns.len()).map(|position| counts?.get(position));
        let columns = Vec::from_iter(chain!(
            FIRST.map(|own| column(record, component, own)),
            (kinds.iter()).map(|kind| failed(series, component, kind, &zeros).into()),
            middle.iter().map(|own| column(record, component, *own)),
            counts.map(|values| values.map(Cow::from).unwrap_or_default()),
            LAST.map(|own| column(record, component, own)),
        ));
        rows.push((CsvWriter::cells(["", scope.name(), name])?, columns));
    }
    // Numbers need no quotes, and are nearly all of the table.
    for window in 0..zeros.len() {
        // Rounded to nanoseconds: 0.3, not 0.30000000000000004.
        let time = number((window as f64 * series.window_s * 1e9).round() / 1e9);
        for (names, columns) in &rows {
            table.extend_from_slice(time.as_bytes());
            table.extend_from_slice(names);
            for values in columns {
                table.push(b',');
                if window < values.len() {
                    table.extend_from_slice(number(values[window]).as_bytes());
                }
            }
            table.push(b'\n');
        }
    }
    Ok(table)
}

/// The names of the columns that count instances, and their values by service.
fn instances(record: &RunRecord) -> (Vec<String>, BTreeMap<&str, Vec<Vec<f64>>>) {
    let instances = &record.series.instances;
    let versions = instances.values().map(|own| own.ready.len()).max();
    let mut names = Vec::from_iter(
        versions
            .iter()
            .flat_map(|_| ["ready", "pods"].map(String::from)),
    );
    let versions = versions.filter(|versions| *versions > 1).unwrap_or(0);
    names.extend((0..versions).map(|version| format!("ready_v{version}")));
    let values = instances.iter().map(|(service, own)| {
        let mut ready = Vec::new();
        own.ready
            .iter()
            .for_each(|version| add(&mut ready, version));
        (
            service.as_str(),
            [&[ready, own.pods.clone()][..], &own.ready].concat(),
        )
    });
    (names, values.collect())
}

/// The failures of one kind per second. Services and queues only count what they refuse.
fn failed<'a>(
    series: &'a Series,
    (scope, name): (Scope, &str),
    kind: &str,
    zeros: &'a [f64],
) -> &'a [f64] {
    match (scope, kind) {
        (Scope::Workload, _) => {
            (series.workloads[name].failed.get(kind)).map_or(zeros, Vec::as_slice)
        }
        (Scope::Service, "rejected") => &series.services[name].refused,
        (Scope::Queue, "rejected") => &series.queues[name].refused,
        _ => &[],
    }
}

fn kinds(series: &Series) -> Vec<&str> {
    let seen: BTreeSet<&str> = series
        .workloads
        .values()
        .flat_map(|w| w.failed.keys().map(|kind| &**kind))
        .collect();
    let others = seen.iter().copied().filter(|kind| !KINDS.contains(kind));
    KINDS.into_iter().chain(others).collect()
}

fn windows(series: &Series) -> usize {
    let workloads = series.workloads.values().map(|w| w.issued.len());
    let services = series.services.values().map(|s| s.arrivals.len());
    let breakers = series.breakers.values().map(Vec::len);
    workloads.chain(services).chain(breakers).max().unwrap_or(0)
}
