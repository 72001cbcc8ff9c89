//! The figures of a run as tables. Numbers keep every digit; what was not measured is an empty cell.
//!
//! `summary.csv`, `queues.csv` and `transactions.csv` have a row for each figure:
//! `scope,name,metric,mean,low,high,unit,method`. Counts are sums over replications and have no interval;
//! `method` says how an interval was computed: from `replications`, or within one by `batch_means`.
//! `groups.csv` and `deployments.csv` have a row for each component, and a column for each figure.

mod timeseries;

pub(crate) use timeseries::timeseries;

use crate::media::{Error, File};
use crate::units::{interval, only_if};
use study::figures::{ComponentKind, Row, kind};
use study::record::Entry;
use study::record::{Estimate, RunRecord, Value};
use table::write::CsvWriter;

/// Tables with a row for each figure, and the kinds of components that they contain.
const BY_FIGURE: [(&str, &[&str]); 3] = [
    (
        "summary.csv",
        &[
            "orders",
            "workloads",
            "services",
            "nodes",
            "pools",
            "calls",
            "stores",
            "discovery",
            "cascade",
        ],
    ),
    ("queues.csv", &["queues", "queue_workloads"]),
    ("transactions.csv", &["transactions"]),
];
/// Tables with a row for each component.
const BY_COMPONENT: [(&str, &str); 2] =
    [("groups.csv", "groups"), ("deployments.csv", "deployments")];

/// All tables of the figures of a run. All but `summary.csv` exist only if the model has such components.
///
/// # Errors
/// When a table cannot be formed, which is a defect of this crate.
pub(crate) fn figures(record: &RunRecord) -> Result<Vec<File>, Error> {
    let mut files = Vec::new();
    for (name, keys) in BY_FIGURE {
        let is_there = keys.iter().any(|key| !record.of(kind(key)).is_empty());
        if is_there || name == "summary.csv" {
            let bytes = by_figure(record, keys)?;
            files.push(File::new(name, bytes));
        }
    }
    for (name, key) in BY_COMPONENT {
        if !record.of(kind(key)).is_empty() {
            files.push(File::new(name, by_component(record, kind(key))?));
        }
    }
    Ok(files)
}

fn by_figure(record: &RunRecord, keys: &[&str]) -> Result<Vec<u8>, Error> {
    let mut writer = CsvWriter::default();
    writer.write_record([
        "scope", "name", "metric", "mean", "low", "high", "unit", "method",
    ])?;
    for kind in keys.iter().map(|key| kind(key)) {
        // The cascade has no entry of its own in the record.
        let metric = |row: &'static Row| {
            Some((
                &*row.key,
                record.metrics.get(&kind.metric("", row))?.estimate().into(),
            ))
        };
        let cascade: Option<Entry> =
            (kind.key == "cascade").then(|| kind.rows.iter().filter_map(metric).collect());
        for (name, entry) in record
            .of(kind)
            .into_iter()
            .chain(cascade.iter().map(|entry| (String::new(), entry)))
        {
            let mut write = |metric: &str, estimate: Estimate, unit: &str| {
                let cell = |value: Option<f64>| value.map_or(String::new(), number);
                let [mean, low, high] = [estimate.mean, estimate.low, estimate.high].map(cell);
                let method = only_if(
                    !low.is_empty() || !high.is_empty(),
                    interval::method(record),
                );
                let row = [
                    kind.singular,
                    &name,
                    metric,
                    &mean,
                    &low,
                    &high,
                    unit,
                    method,
                ];
                writer.write_record(row)
            };
            let count = |n: u64| Estimate {
                mean: Some(n as f64),
                ..Estimate::default()
            };
            for row in &kind.rows {
                let metric = match row.name.as_str() {
                    // The name that this column had before the metric existed.
                    "down_detected.count" => "down_detected",
                    name => name,
                };
                match entry.get(&row.key) {
                    Some(Value::Count(n)) => write(metric, count(*n), "count")?,
                    Some(Value::Kinds(kinds)) => {
                        write(metric, count(kinds.values().sum()), "count")?;
                        for (kind, n) in kinds {
                            write(&format!("{metric}.{kind}"), count(*n), "count")?;
                        }
                    }
                    Some(Value::Estimate(estimate)) => {
                        let estimate =
                            interval::with_interval(record, &kind.metric(&name, row), estimate);
                        write(metric, estimate, row.unit.name())?;
                    }
                    Some(Value::Number(mean)) => {
                        let (low, high) = (None, None);
                        let mean = *mean;
                        write(metric, Estimate { mean, low, high }, row.unit.name())?;
                    }
                    Some(Value::Word(_) | Value::Flag(_)) | None => {}
                }
            }
        }
    }
    Ok(writer.finish()?)
}

fn by_component(record: &RunRecord, kind: &ComponentKind) -> Result<Vec<u8>, Error> {
    let mut writer = CsvWriter::default();
    // The key of a deployment consists of several columns.
    let named = kind.key != "deployments";
    let columns = kind.rows.iter().map(column);
    writer.write_record(named.then(|| "name".to_owned()).into_iter().chain(columns))?;
    for (name, entry) in record.of(kind) {
        let cells = kind.rows.iter().map(|row| match entry.get(&row.key) {
            Some(Value::Count(n)) => n.to_string(),
            Some(Value::Number(Some(mean))) => number(*mean),
            Some(Value::Estimate(estimate)) => estimate.mean.map_or(String::new(), number),
            Some(Value::Word(word)) => word.to_string(),
            Some(Value::Flag(flag)) => flag.to_string(),
            Some(Value::Kinds(_) | Value::Number(None)) | None => String::new(),
        });
        writer.write_record(named.then_some(name).into_iter().chain(cells))?;
    }
    Ok(writer.finish()?)
}

/// The column name `leaderless_mean_ms` for `leaderless_ms.mean`; counts have no unit.
fn column(row: &Row) -> String {
    match row.key.split_once("_ms.") {
        Some((times, part)) if part == "count" => format!("{times}_{part}"),
        Some((times, part)) => format!("{times}_{part}_ms"),
        None => row.key.clone(),
    }
}

fn number(value: f64) -> String {
    if value.is_finite() {
        value.to_string()
    } else {
        String::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{checkout, empty};
    use std::collections::BTreeMap;
    use study::record::{Entry, WithinEstimate, WithinRunRecord};

    pub(super) fn rows(bytes: &[u8]) -> Vec<Vec<String>> {
        csv::ReaderBuilder::new()
            .has_headers(false)
            .from_reader(bytes)
            .records()
            .map(|row| row.unwrap().iter().map(str::to_owned).collect())
            .collect()
    }

    fn table(record: &RunRecord, name: &str) -> Vec<Vec<String>> {
        let files = figures(record).unwrap();
        let file = files.iter().find(|file| file.name == name);
        rows(&file.unwrap().bytes)
    }

    #[test]
    fn a_figure_has_one_row_with_its_interval_and_unit() {
        let mut record = checkout();
        let shoppers = record.workloads.get_mut("shoppers").unwrap();
        let p99 = Estimate {
            mean: Some(236.25),
            low: Some(230.5),
            high: None,
        };
        shoppers.set("latency_ms.p99", p99);
        let rows = table(&record, "summary.csv");
        assert_eq!(
            rows[0].join(","),
            "scope,name,metric,mean,low,high,unit,method"
        );
        let find = |scope: &str, name: &str, metric: &str| {
            let mut found = rows.iter().filter(|r| r[..3] == [scope, name, metric]);
            let row = found.next().unwrap()[3..].join(",");
            assert_eq!(found.next(), None);
            row
        };
        assert_eq!(
            find("workload", "shoppers", "latency.p99"),
            "236.25,230.5,,ms,replications"
        );
        assert_eq!(find("workload", "shoppers", "in_flight"), "3,,,count,");
        assert_eq!(find("service", "order", "refused"), "1204,,,count,");
        assert_eq!(
            find("call", "gateway->order.create", "failed.timeout"),
            "7204,,,count,"
        );
        assert_eq!(
            find("call", "gateway->order.create", "amplification"),
            "1.12,,,count,"
        );
    }

    #[test]
    fn one_replication_has_the_interval_within_it() {
        let mut record = checkout();
        record.replications = 1;
        let figure = |low, high, reliable| WithinEstimate {
            value: 40.0,
            low,
            high,
            reliable,
        };
        record.within_run = Some(WithinRunRecord {
            method: "batch_means".into(),
            batches: 30,
            batch_s: 2.0,
            metrics: BTreeMap::from([
                ("shoppers.latency.p50".to_owned(), figure(38.0, 42.0, true)),
                ("shoppers.latency.p90".to_owned(), figure(38.0, 42.0, false)),
                (
                    "services.order.utilization".to_owned(),
                    figure(0.5, 0.7, true),
                ),
            ]),
        });
        let alone = Estimate {
            mean: Some(40.0),
            low: None,
            high: None,
        };
        let shoppers = record.workloads.get_mut("shoppers").unwrap();
        shoppers.set("latency_ms.p50", alone);
        shoppers.set("latency_ms.p90", alone);
        let order = record.services.get_mut("order").unwrap();
        order.set("utilization", alone);
        let rows = table(&record, "summary.csv");
        let find = |name: &str, metric: &str| {
            let row = rows.iter().find(|r| r[1..3] == [name, metric]);
            row.unwrap()[3..].join(",")
        };
        assert_eq!(find("shoppers", "latency.p50"), "40,38,42,ms,batch_means");
        assert_eq!(find("shoppers", "latency.p90"), "40,,,ms,");
        assert_eq!(find("order", "utilization"), "40,0.5,0.7,ratio,batch_means");
    }

    #[test]
    fn transactions_have_a_table_of_their_own() {
        let rows = table(&checkout(), "transactions.csv");
        assert_eq!(
            rows[0].join(","),
            "scope,name,metric,mean,low,high,unit,method"
        );
        let find = |metric: &str| {
            let wanted = ["transaction", "order.create", metric];
            let row = rows.iter().find(|row| row[..3] == wanted);
            row.unwrap()[3..].join(",")
        };
        assert_eq!(find("aborted"), "150,,,count,");
        assert_eq!(find("in_doubt.max"), "9000,8000,10000,ms,replications");
        assert_eq!(find("compensations"), "12,,,count,");
    }

    #[test]
    fn replicated_services_have_a_row_each() {
        let group = Entry::from_iter([
            ("protocol", Value::Word("raft".into())),
            ("elections", Value::Count(3)),
            ("leaderless_ms.count", Value::Count(2)),
            ("leaderless_ms.mean", Value::Number(Some(250.5))),
        ]);
        let record = RunRecord {
            groups: BTreeMap::from([("db".to_owned(), group)]),
            ..checkout()
        };
        let rows = table(&record, "groups.csv");
        let cell = |column: &str| {
            let at = rows[0].iter().position(|name| name == column);
            &rows[1][at.unwrap_or_else(|| panic!("no column `{column}`"))]
        };
        let columns = [
            "name",
            "protocol",
            "elections",
            "leaderless_count",
            "leaderless_mean_ms",
        ];
        assert_eq!(columns.map(cell), ["db", "raft", "3", "2", "250.5"]);
        assert_eq!(cell("staleness_p99_ms"), "");
    }

    #[test]
    fn every_kind_of_component_has_a_file() {
        for kind in study::figures::kinds() {
            let by_figure = BY_FIGURE.iter().any(|(_, keys)| keys.contains(&kind.key));
            let by_component = BY_COMPONENT.iter().any(|(_, key)| *key == kind.key);
            assert!(by_figure != by_component, "{}", kind.key);
        }
    }

    #[test]
    fn a_run_without_measurements_has_headings_alone() {
        assert_eq!(table(&empty(), "summary.csv").len(), 1);
        assert_eq!(figures(&empty()).unwrap().len(), 1);
    }
}
