//! The figures of a run as tables. Numbers keep every digit; what was not measured is an empty cell.
//!
//! `summary.csv`, `queues.csv` and `transactions.csv` have a row for each figure:
//! `scope,name,metric,mean,low,high,unit,method`. Counts are sums over replications and have no interval;
//! `method` says how an interval was computed: from `replications`, or within one by `batch_means`.
//! `groups.csv` and `deployments.csv` have a row for each component, and a column for each figure.

pub mod timeseries;

pub use timeseries::timeseries;

use media::units::{interval, only_if};
use media::{Error, File};
use study::figures::{ComponentKind, Row, kind};
use study::record::Entry;
use study::record::{Estimate, RunRecord, Value};
use table::write::CsvWriter;

/// Tables with a row for each figure, and the kinds of components that they contain.
pub const BY_FIGURE: [(&str, &[&str]); 3] = [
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
pub const BY_COMPONENT: [(&str, &str); 2] =
    [("groups.csv", "groups"), ("deployments.csv", "deployments")];

/// All tables of the figures of a run. All but `summary.csv` exist only if the model has such components.
///
/// # Errors
/// When a table cannot be formed, which is a defect of this crate.
pub fn figures(record: &RunRecord) -> Result<Vec<File>, Error> {
    let mut files = Vec::new();
    for (name, keys) in BY_FIGURE {
        let is_there = keys
            .iter()
            .any(|key| !study::entries(record, kind(key)).is_empty());
        if is_there || name == "summary.csv" {
            let bytes = by_figure(record, keys)?;
            files.push(File::new(name, bytes));
        }
    }
    for (name, key) in BY_COMPONENT {
        if !study::entries(record, kind(key)).is_empty() {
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
        for (name, entry) in study::entries(record, kind)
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
    for (name, entry) in study::entries(record, kind) {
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
