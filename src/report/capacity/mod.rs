//! A capacity as files and charts: the answer in words, and the curve as a table, CSV and charts.

pub mod chart;
pub(crate) mod designs;
mod page;

pub use page::capacity_document;
pub(crate) use page::{FARTHEST, is_overloaded, misses_at_any_load, name};

use media::chart::Chart;
use media::data::{Cells, DataTable};
use media::{Error, File};
use study::Unit;
use study::capacity::{Capacity, LoadRecord};
use study::record::Estimate;

/// The table and the charts of a capacity.
///
/// # Errors
/// When one cannot be formed, which is a defect of this crate.
pub fn capacity_files(record: &Capacity) -> Result<Vec<File>, Error> {
    let mut files = tables(record)?;
    files.extend(chart::draw(record)?.into_iter().flat_map(Chart::files));
    Ok(files)
}

/// A row for each figure of each load.
fn tables(record: &Capacity) -> Result<Vec<File>, Error> {
    let mut rows = Vec::new();
    for case in &record.cases {
        for load in &case.loads {
            rows.extend(figures(record, load).into_iter().map(|f| (case, load, f)));
        }
    }
    let about = [("stormglass.workload", record.workload.clone())];
    DataTable::of(&rows)
        .text("without", |(case, ..)| &case.without)
        .number("load", |(_, load, _)| Some(load.load))
        .column("searched", |(_, load, _)| load.searched, Cells::boolean)
        .integer("replications", |(_, load, _)| load.replications.into())
        .text("verdict", |(_, load, _)| load.verdict.name())
        .text("metric", |(.., (metric, ..))| metric)
        .text("unit", |(.., (_, unit, _))| unit.name())
        .estimate("mean", |(.., (.., value))| *value)
        .files("capacity", &about)
}

/// The usual figures of the workload, then the others that have an objective.
fn figures(record: &Capacity, point: &LoadRecord) -> Vec<(String, Unit, Estimate)> {
    let own = |what: &str| format!("{}.{what}", record.workload);
    let mut figures = vec![
        (own("throughput"), Unit::PerSecond, point.throughput),
        (own("availability"), Unit::Ratio, point.availability),
        (
            own("latency.mean"),
            Unit::Milliseconds,
            point.latency_ms.mean,
        ),
        (own("latency.p50"), Unit::Milliseconds, point.latency_ms.p50),
        (own("latency.p99"), Unit::Milliseconds, point.latency_ms.p99),
    ];
    if point.degraded.mean > Some(0.0) {
        figures.insert(2, (own("degraded"), Unit::Ratio, point.degraded));
    }
    for (objective, measured) in record.objectives.iter().zip(&point.objectives) {
        let metric = objective.metric();
        if figures.iter().all(|(known, ..)| *known != metric) {
            figures.push((metric, objective.unit, measured.value));
        }
    }
    figures
}
