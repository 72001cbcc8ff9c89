//! The page's tables of workloads: their requests, and their latency.

use super::columns::{counts, failures, table};
use crate::media::document::Document;
use crate::units::interval::with_interval;
use crate::units::{NOTHING, count, figure, percent};
use study::Unit;
use study::internal::MetricKey;
use study::record::{Entry, Estimate, RunRecord};

pub(super) fn write(record: &RunRecord, doc: &mut Document) {
    if record.workloads.is_empty() {
        return;
    }
    let columns = ["issued", "succeeded", "degraded", "failed"].map(|key| (key, key));
    table(("workloads", "requests"), &record.workloads, &columns)
        .column("availability", |(name, _)| {
            measured(record, name, "availability", Unit::Ratio).concat()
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
    let mut short = table(("workloads", "latency"), &record.workloads, &[]);
    let mut full = short.clone();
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
    for (heading, key, unit) in goodput.into_iter().chain(columns) {
        let of = |name| measured(record, name, key, unit);
        short = short.column(heading, |(name, _)| of(name)[0].clone());
        full = full.column(heading, |(name, _)| of(name).concat());
    }
    // Intervals are shown if there is room; the files always have them.
    full.or(short).write(doc);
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

/// A figure of a workload, and its interval.
fn measured(record: &RunRecord, workload: &str, key: &str, unit: Unit) -> [String; 2] {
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
    let format = |mean: f64| {
        let targets = objectives.map(|o| o.target);
        let nearest = targets.min_by(|a, b| (a - mean).abs().total_cmp(&(b - mean).abs()));
        figure(mean, unit, nearest)
    };
    let mean = estimate.mean.map_or(NOTHING.into(), format);
    [mean, interval(&estimate, unit).unwrap_or_default()]
}

/// ` ±0.02`, in percentage points, for a ratio; otherwise ` ±2%`, as a share of the mean.
fn interval(estimate: &Estimate, unit: Unit) -> Option<String> {
    let (mean, low, high) = (estimate.mean?, estimate.low?, estimate.high?);
    let points = (high - mean).max(mean - low) * 100.0;
    let share = points / mean.abs();
    let (half, decimals, sign) = match unit {
        Unit::Ratio if points == 0.0 => (points, 0, ""),
        Unit::Ratio => (points, ((1.0 - points.log10().floor()) as usize).min(6), ""),
        _ => (share, usize::from(share > 0.0 && share < 0.95), "%"),
    };
    half.is_finite()
        .then(|| format!(" ±{half:.decimals$}{sign}"))
}
