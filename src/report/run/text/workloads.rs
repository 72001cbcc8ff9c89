//! The page's tables of workloads: their requests, their latency, and their recovery.

use super::columns::{counts, failures, table};
use super::verdict::missed;
use media::document::{Document, Table};
use media::units::interval::{figure_within, with_interval};
use media::units::{
    count, figure, joined, milliseconds, only_if, percent, plural, recovery_time, request_rate,
    seconds,
};
use sorted::Ordered;
use std::cmp::Reverse;
use study::record::{Entry, RunRecord};
use study::{Kind, MetricKey, Recovered, Unit};

/// Those that miss an SLO first, then by their failures and their requests.
pub(super) fn worst_first(record: &RunRecord) -> Vec<(&String, &Entry)> {
    let all = record.workloads.iter().ordered_by_key(|(name, workload)| {
        let misses = missed(record).any(|slo| slo.workload == **name);
        Reverse((misses, workload.failed(), workload.count("issued")))
    });
    all.collect()
}

/// One row for each of at `most` so many workloads.
pub(super) fn summary(record: &RunRecord, most: usize, doc: &mut Document) {
    let all = worst_first(record);
    if all.is_empty() {
        return;
    }
    let mut columns = vec![("requests", "issued"), ("failed", "failed")];
    let rare = ["unanswered", "unsent", "degraded"]
        .into_iter()
        .filter(|key| all.iter().any(|(_, workload)| workload.count(key) > 0));
    columns.extend(rare.map(|key| (key, key)));
    let latency = |key| {
        move |(name, _): (&String, &Entry)| measured(record, name, key, Unit::Milliseconds, false)
    };
    doc.gap();
    table(
        ("workloads", "workload"),
        all.iter().copied().take(most),
        &columns,
    )
    .column("throughput", |(_, workload)| {
        workload.mean("throughput").map(request_rate)
    })
    .column("mean", latency("latency_ms.mean"))
    .column("p99", latency("latency_ms.p99"))
    .optional(&["mean", "throughput"])
    .write(doc);
    let notes = [
        only_if(
            all.len() > most,
            format!("… and {} more.", all.len().saturating_sub(most)),
        ),
        only_if(
            columns.iter().any(|(_, key)| *key == "unanswered"),
            "Unanswered requests still wait after twice the run, and count as failed.".to_owned(), ),
        only_if(
            columns.iter().any(|(_, key)| *key == "unsent"),
            "Unsent requests are those that users would have sent while they waited for one that failed. They count as failed, too.".to_owned(),
        ),
        only_if(
            all.iter().any(|(name, workload)| fails_after_the_end(record, name, workload)),
            format!(
                "This includes {} in flight at the end, which incidents may leave out.",
                plural(all.iter().map(|(_, workload)| workload.count("followed")).sum(), "request")
            ),
        ),
        only_if(
            record.replications > 1,
            format!("Counts are sums over {} runs.", record.replications),
        ),
        only_if(
            record.warmup_s > 0.0,
            format!(
                "The table leaves out the warm-up of {}.",
                seconds(record.warmup_s)
            ),
        ),
    ];
    doc.note(&joined(&notes, " "));
}

/// Whether the table has more failures of a workload than its time series after the warm-up.
fn fails_after_the_end(record: &RunRecord, name: &str, workload: &Entry) -> bool {
    let in_series = record.causes.counts.iter().filter(|row| {
        row.workload == name && f64::from(row.window + 1) * record.series.window_s > record.warmup_s
    });
    workload.count("followed") > 0
        && workload.failed() + workload.count("unanswered") > in_series.map(|row| row.count).sum()
}

/// How long each workload and queue needs to recover, where a run can tell.
pub(super) fn recovery(record: &RunRecord, doc: &mut Document) {
    let all = Recovered::all(record);
    Table::of(&all)
        .with_whole_names()
        .column("workload or queue", |(subject, _)| {
            Kind::of_subject(subject).1
        })
        .column("time to recover", |(_, own)| {
            recovery_time(own.time_ms.map(milliseconds), Some(own.share))
        })
        .section("Recovery", doc);
    if !all.is_empty() {
        doc.note(
            "It counts from the end of a fault, or from the start of one without an end. It is over when the SLOs hold \
             again, without more degraded responses than before. Without an SLO, 90 % of the requests must succeed.",
        );
    }
}

pub(super) fn write(record: &RunRecord, doc: &mut Document) {
    if record.workloads.is_empty() {
        return;
    }
    let columns = [
        ("requests", "issued"),
        ("succeeded", "succeeded"),
        ("degraded", "degraded"),
        ("failed", "failed"),
    ];
    table(("workloads", "workload"), &record.workloads, &columns)
        .column("availability", |(name, _)| {
            measured(record, name, "availability", Unit::Ratio, true)
        })
        .notes(|(_, w)| {
            let mut in_flight = counts(w, &[("in flight at the end", "in_flight")]);
            if let (Some(text), n @ 1..) = (in_flight.last_mut(), w.count("unanswered")) {
                *text += &format!(", of which {} count as failed", count(n));
            }
            let unsent = counts(
                w,
                &[("not sent while users waited for one that failed", "unsent")],
            );
            failures(w)
                .into_iter()
                .chain(in_flight)
                .chain(unsent)
                .chain(hurt_keys(w))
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
    let has_farthest = record
        .slo
        .iter()
        .any(|slo| slo.objective == "latency.p99_99");
    let farthest = has_farthest.then_some(("p99.99", "latency_ms.p99_99", Unit::Milliseconds));
    let with_intervals = |has_interval: fn(&str) -> bool| {
        let mut table = table(("workloads", "workload"), &record.workloads, &[]);
        for (heading, key, unit) in goodput.into_iter().chain(columns).chain(farthest) {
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

/// `keys affected: 46 %, down: 3.6 %`.
fn hurt_keys(workload: &Entry) -> Option<String> {
    let hurt = workload.mean("keys.hurt").filter(|hurt| *hurt > 0.0)?;
    let down = workload.mean("keys.down")?;
    Some(format!(
        "keys affected: {}, down: {}",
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
    let text = if has_interval {
        figure_within(estimate, unit, nearest)
    } else {
        figure(mean, unit, nearest)
    };
    text.replace("/s", " req/s")
}
