//! `timeseries.csv`: a row for each window and component.
//!
//! `time_s,scope,name,rate,goodput,degraded,failed_KIND…,p50_ms,p90_ms,p95_ms,p99_ms,p99_9_ms,queue_length,
//! utilization,breakers_open`, `instances` where a service is autoscaled, and `concurrency_limit` where there is one.
//! `time_s` is the start of the window,
//! and rates are per second. For a service, `rate` counts arrivals, `goodput` answers, and `failed_rejected`
//! refusals; for a queue, messages taken in, acknowledged and refused, and `queue_length` those in it; for a node,
//! `queue_length` is the cores that work waits for; for a call, only `breakers_open` and `concurrency_limit` are filled.
//! `ready` and `pods` follow where a service is deployed, scaled, stopped or rescheduled, and `ready_v0`, `ready_v1` and so
//! on where one has several versions.

use super::number;
use crate::media::Error;
use crate::media::chart::plot::add;
use crate::media::data::csv_writer::CsvWriter;
use std::collections::{BTreeMap, BTreeSet};
use study::record::{RunRecord, Series};

/// Kinds of failure that always have a column, so that the files of two runs can be joined; others are added
/// when they occur.
const KINDS: [&str; 5] = ["timeout", "rejected", "unavailable", "error", "aborted"];

/// A component's values by column, then by window. A column that it does not have is empty.
#[derive(Default)]
struct Columns<'a> {
    /// `rate`, `goodput`, `degraded`.
    rates: [&'a [f64]; 3],
    /// By kind.
    failed: Vec<&'a [f64]>,
    quantiles: [&'a [f64]; 5],
    queue_length: &'a [f64],
    utilization: &'a [f64],
    breakers_open: &'a [f64],
    instances: &'a [f64],
    limit: &'a [f64],
}

/// `timeseries.csv`.
///
/// # Errors
/// When the table cannot be formed, which is a defect of this crate.
pub fn timeseries(record: &RunRecord) -> Result<Vec<u8>, Error> {
    let series = &record.series;
    let kinds = kinds(series);
    let has_instances = series.services.values().any(|s| !s.instances.is_empty());
    let has_limits = !series.limits.is_empty();
    let mut writer = CsvWriter::new();
    let failed = Vec::from_iter(kinds.iter().map(|kind| format!("failed_{kind}")));
    let mut columns = vec!["time_s", "scope", "name", "rate", "goodput", "degraded"];
    columns.extend(failed.iter().map(String::as_str));
    columns.extend(["p50_ms", "p90_ms", "p95_ms", "p99_ms", "p99_9_ms"]);
    columns.extend(["queue_length", "utilization", "breakers_open"]);
    columns.extend(has_instances.then_some("instances"));
    columns.extend(has_limits.then_some("concurrency_limit"));
    let (instance_columns, instances) = instances(record);
    columns.extend(instance_columns.iter().map(String::as_str));
    writer.write_record(&columns)?;
    let mut table = writer.finish()?;

    let zeros = vec![0.0; windows(series)];
    let mut rows = Vec::new();
    for (scope, name, mut of) in components(series, &kinds, &zeros) {
        of.failed.resize(kinds.len(), &[]);
        let last = [of.queue_length, of.utilization, of.breakers_open];
        let mut columns = [&of.rates[..], &of.failed, &of.quantiles, &last].concat();
        columns.extend(has_instances.then_some(of.instances));
        columns.extend(has_limits.then_some(of.limit));
        let width = columns.len() + instance_columns.len();
        let own = instances.get(name).filter(|_| scope == "service");
        columns.extend(own.into_iter().flatten().map(Vec::as_slice));
        columns.resize(width, &[]);
        rows.push((CsvWriter::cells(["", scope, name])?, columns));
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
    let versions = record
        .instance_series()
        .map(|(_, own)| own.ready.len())
        .max();
    let mut names = Vec::from_iter(
        versions
            .iter()
            .flat_map(|_| ["ready", "pods"].map(String::from)),
    );
    let versions = versions.filter(|versions| *versions > 1).unwrap_or(0);
    names.extend((0..versions).map(|version| format!("ready_v{version}")));
    let values = record.instance_series().map(|(service, own)| {
        let mut ready = Vec::new();
        own.ready
            .iter()
            .for_each(|version| add(&mut ready, version));
        (
            service,
            [&[ready, own.pods.clone()][..], &own.ready].concat(),
        )
    });
    (names, values.collect())
}

/// Scope, name and values of everything that has a row in each window.
fn components<'a>(
    series: &'a Series,
    kinds: &[&str],
    zeros: &'a [f64],
) -> Vec<(&'static str, &'a str, Columns<'a>)> {
    let refused = |rates: &'a [f64]| {
        let rates_of = |kind: &&str| if *kind == "rejected" { rates } else { &[] };
        kinds.iter().map(rates_of).collect()
    };
    let limit = |name: &str| series.limits.get(name).map_or(&[][..], |it| &it.limit);
    let mut components = Vec::new();
    for (name, w) in &series.workloads {
        let failed = |kind: &&str| w.failed.get(*kind).map_or(zeros, Vec::as_slice);
        let columns = Columns {
            rates: [&w.issued, &w.goodput, &w.degraded],
            failed: kinds.iter().map(failed).collect(),
            quantiles: [&w.p50_ms, &w.p90_ms, &w.p95_ms, &w.p99_ms, &w.p99_9_ms],
            ..Columns::default()
        };
        components.push(("workload", name.as_str(), columns));
    }
    for (name, s) in &series.services {
        let columns = Columns {
            rates: [&s.arrivals, &s.completed, &[]],
            failed: refused(&s.refused),
            queue_length: &s.queue_length,
            utilization: &s.utilization,
            instances: &s.instances,
            limit: limit(name),
            ..Columns::default()
        };
        components.push(("service", name, columns));
    }
    for (name, node) in &series.nodes {
        let columns = Columns {
            queue_length: &node.waiting,
            utilization: &node.utilization,
            ..Columns::default()
        };
        components.push(("node", name, columns));
    }
    for (name, q) in &series.queues {
        let columns = Columns {
            rates: [&q.published, &q.acknowledged, &[]],
            failed: refused(&q.refused),
            queue_length: &q.depth,
            ..Columns::default()
        };
        components.push(("queue", name, columns));
    }
    let limited = series
        .limits
        .keys()
        .filter(|name| series.edges.contains_key(*name));
    for name in BTreeSet::from_iter(series.breakers.keys().chain(limited)) {
        let columns = Columns {
            breakers_open: series.breakers.get(name).map_or(&[], Vec::as_slice),
            limit: limit(name),
            ..Columns::default()
        };
        components.push(("call", name, columns));
    }
    components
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{checkout, empty};
    use crate::run::csv_files::tests::rows;

    #[test]
    fn a_window_has_a_row_per_subject() {
        let mut record = checkout();
        record.series.window_s = 0.1;
        let shoppers = record.series.workloads.get_mut("shoppers").unwrap();
        shoppers.issued[3] = 201.5;
        shoppers.goodput[3] = 200.0;
        shoppers.degraded[3] = 0.0;
        for values in shoppers.failed.values_mut() {
            values[3] = 0.75;
        }
        shoppers.p50_ms[3] = 40.0;
        shoppers.p90_ms[3] = 50.0;
        shoppers.p95_ms[3] = 60.0;
        shoppers.p99_9_ms[3] = 90.0;
        shoppers.p99_ms[3] = f64::NAN;
        let rows = rows(&timeseries(&record).unwrap());
        assert_eq!(
            rows[0].join(","),
            "time_s,scope,name,rate,goodput,degraded,failed_timeout,failed_rejected,\
             failed_unavailable,failed_error,failed_aborted,p50_ms,p90_ms,p95_ms,p99_ms,\
             p99_9_ms,queue_length,utilization,breakers_open"
        );
        // Two workloads, four services, one edge with a breaker.
        assert_eq!(rows.len(), 1 + 600 * 7);
        let find = |scope: &str, name: &str| {
            let row = rows.iter().find(|r| r[..3] == ["0.3", scope, name]);
            row.unwrap()[3..].join(",")
        };
        assert_eq!(
            find("workload", "shoppers"),
            "201.5,200,0,0.75,0.75,0,0,0,40,50,60,,90,,,"
        );
        assert_eq!(find("service", "order"), "220,219,,,1,,,,,,,,,2.5,0.64,");
        assert_eq!(find("call", "gateway->order.create"), ",,,,,,,,,,,,,,,0.25");
    }

    #[test]
    fn a_run_without_measurements_has_headings_alone() {
        assert_eq!(rows(&timeseries(&empty()).unwrap()).len(), 1);
    }
}
