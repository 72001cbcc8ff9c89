//! The page's tables of workloads: their requests, and their latency.

use super::columns::{counts, failures, table};
use crate::media::document::Document;
use crate::units::interval::{figure_within, with_interval};
use crate::units::{count, figure, percent};
use study::Unit;
use study::internal::MetricKey;
use study::record::{Entry, RunRecord};

pub(super) fn write(record: &RunRecord, doc: &mut Document) {
    if record.workloads.is_empty() {
        return;
    }
    let columns = ["issued", "succeeded", "degraded", "failed"].map(|key| (key, key));
    table(("workloads", "requests"), &record.workloads, &columns)
        .column("availability", |(name, _)| {
            measured(record, name, "availability", Unit::Ratio, true)
        })
        .notes(|(_, w)| {
            let mut in_flight = counts(w, &[("in flight at the end", "in_flight")]);
            if let (Some(text), n @ 1..) = (in_flight.last_mut(), w.count("unanswered")) {
                *text += &format!(", of which {} count as failed", count(n));
            }
            failures(w).into_iter().chain(in_flight).chain(hurt_keys(w))
        })
        .section("Workloads", doc);
    doc.gap();

    let columns = [
        ("throughput", "throughput", Unit::PerSecond),
        ("mean", "latency_ms.mean", Unit::Milliseconds),
        ("p50", "latency_ms.p50", Unit::Milliseconds),
        ("p99", "latency_ms.p99", Unit::Milliseconds),
        ("p99.9", "latency_ms.p99_9", Unit::Milliseconds),
    ];

    let is_late = |entry: &Entry| {
        entry
            .mean("goodput")
            .zip(entry.mean("throughput"))
            .is_some_and(|(good, all)| good < 0.99 * all)
    };
    let goodput =
        record
            .workloads
            .values()
            .any(is_late)
            .then_some(("goodput", "goodput", Unit::PerSecond));
    let with_intervals = |has_interval: fn(&str) -> bool| {
        let mut table = table(("workloads", "latency"), &record.workloads, &[]);
        for (heading, key, unit) in goodput.into_iter().chain(columns) {
            table = table.column(heading, |(name, _)| {
                measured(record, name, key, unit, has_interval(heading))
            });
        }
        table
    };
    // Intervals are shown as far as there is room; the files always have them.
    let narrow = with_intervals(|heading| heading == "p99").or(with_intervals(|_| false));
    with_intervals(|_| true).or(narrow).write(doc);
    if record
        .workloads
        .values()
        .any(|it| it.count("unanswered") > 0)
    {
        doc.note("latency: of successful requests, and of unanswered ones with their age");
    }
}

/// `keys hurt: 46 %, down: 3.6 %`.
fn hurt_keys(workload: &Entry) -> Option<String> {
    let hurt = workload.mean("keys.hurt").filter(|hurt| *hurt > 0.0)?;
    let down = workload.mean("keys.down")?;
    Some(format!(
        "keys hurt: {}, down: {}",
        percent(hurt),
        percent(down)
    ))
}

/// A figure of a workload.
fn measured(
    record: &RunRecord,
    workload: &str,
    key: &str,
    unit: Unit,
    has_interval: bool,
) -> String {
    let (name, estimate) = (
        key.replace("_ms", ""),
        record.workloads[workload].estimate(key),
    );
    let estimate = with_interval(record, &format!("{workload}.{name}"), &estimate);
    // All latencies near a target get its extra digits, or p99 could look longer than p99.9.
    let objectives = record.slo.iter().filter(|o| {
        let is_alike = unit == Unit::Milliseconds && MetricKey::from(*o).is_latency();
        o.workload == workload && (o.objective == name || is_alike)
    });
    let (mean, targets) = (
        estimate.mean.unwrap_or(f64::NAN),
        objectives.map(|o| o.target),
    );
    let nearest = targets.min_by(|a, b| (a - mean).abs().total_cmp(&(b - mean).abs()));
    if has_interval {
        figure_within(estimate, unit, nearest)
    } else {
        figure(mean, unit, nearest)
    }
}
