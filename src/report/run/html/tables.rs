//! Everything that a run measured, as tables.

use media::chart::plot::value_format::ValueFormat;
use media::document::{Cell, Document, Table};
use media::units::count;
use sorted::Order;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use study::figures::{ComponentKind, Row, kind};
use study::objectives::Verdict;
use study::record::{Entry, RunRecord, Value};

/// The kinds of components that have tables, and the titles.
pub const TABLES: [(&str, &str); 12] = [
    ("services", "Services"),
    ("nodes", "Nodes"),
    ("pools", "Connection pools"),
    ("calls", "Calls"),
    ("transactions", "Transactions"),
    ("groups", "Replicated services"),
    ("queues", "Message queues"),
    ("queue_workloads", "Messages by workload"),
    ("stores", "Stores"),
    ("discovery", "Discovery"),
    ("deployments", "Deployments"),
    ("orders", "Orders"),
];
/// Counts that are red unless they are 0.
const ALARMING: [&str; 3] = ["refused", "bulkhead.refused", "false_positives"];
/// Longer tables make the page too large for a browser; the result folder has all rows.
pub const MAX_ROWS: usize = 500;
/// The same for the list of metrics, whose rows are short.
const MAX_METRICS: usize = 10_000;

/// A heading and a table for each kind of component in the run.
pub(super) fn of(record: &RunRecord) -> Document {
    Document::write(|doc| {
        doc.note("Click a column header to sort. The small print is the 95 % interval.");
        let workloads = kind("workloads");
        let is_latency = |row: &Row| row.key.starts_with("latency_ms.");
        let requests = ("workloads", "Workloads");
        table(requests, record, workloads, |row| !is_latency(row), doc);
        let latencies = ("latencies", "Latency of successes");
        table(latencies, record, workloads, is_latency, doc);
        failures(record, doc);
        for (key, title) in TABLES {
            table((key, title), record, kind(key), |_| true, doc);
        }
        if !record.metrics.is_empty() {
            doc.fold_under("All metrics by name");
            metrics(record, doc);
        }
    })
}

/// A row for each component of a kind, and a column for each of the wanted figures that at least one of them has.
pub fn table(
    (id, title): (&str, &str),
    record: &RunRecord,
    kind: &ComponentKind,
    is_wanted: impl Fn(&Row) -> bool,
    doc: &mut Document,
) {
    let entries = most_notable(title, study::entries(record, kind), doc);
    let mut table = Table::of(&entries).column(kind.singular, |(name, _)| name.clone());
    let is_there = |row: &Row| entries.iter().any(|it| it.1.get(&row.key).is_some());
    for row in kind.rows.iter().filter(|it| is_wanted(it) && is_there(it)) {
        let heading = row.name.replace(['.', '_'], " ").replace("p99 9", "p99.9");
        table = table.column(&heading, |(name, entry)| {
            cell(record, &kind.metric(name, row), row, entry)
        });
        table = table.about(&row.meaning());
    }
    table.id(id).write(doc);
}

/// Adds the title, if there are rows. Of too many, keeps those with the most failures and then the most traffic.
fn most_notable<'a, N>(
    title: &str,
    mut rows: Vec<(N, &'a Entry)>,
    doc: &mut Document,
) -> Vec<(N, &'a Entry)> {
    if !rows.is_empty() {
        doc.heading(title);
    }
    if rows.len() > MAX_ROWS {
        let all = count(rows.len() as u64);
        doc.note(&format!(
            "The {MAX_ROWS} of {all} with the most failures, then the most traffic. result.json has all."
        ));
        rows.order_by_cached_key(|(_, entry)| {
            let traffic = ["issued", "arrivals", "calls"].map(|key| entry.count(key));
            Reverse((entry.failed() + entry.count("refused"), traffic))
        });
        rows.truncate(MAX_ROWS);
    }
    rows
}

/// A figure. If it has an objective, it has enough digits to see whether it was met, and is marked if not.
fn cell(record: &RunRecord, metric: &str, row: &Row, entry: &Entry) -> Cell {
    let format = if row.key.ends_with("_s") {
        ValueFormat::Seconds
    } else {
        ValueFormat::from(row.unit)
    };
    match entry.get(&row.key) {
        Some(Value::Estimate(estimate)) => {
            let mut objectives = record.slo.iter();
            let objective =
                objectives.find(|o| format!("{}.{}", o.workload, o.objective) == metric);
            let cell = Cell::beside(format, *estimate, objective.map(|o| o.target));
            cell.bad_if(objective.is_some_and(|o| o.verdict == Verdict::Missed))
        }
        Some(Value::Count(n)) => {
            let is_alarming = *n > 0 && ALARMING.contains(&row.key.as_str());
            Cell::count(*n).bad_if(is_alarming)
        }
        Some(Value::Kinds(_)) => Cell::count(entry.failed()).bad_if(entry.failed() > 0),
        Some(Value::Number(number)) => Cell::of(format, *number),
        Some(Value::Word(word)) => Cell::from(&**word),
        Some(Value::Flag(flag)) => Cell::from(if *flag { "yes" } else { "no" }),
        None => Cell::of(format, None),
    }
}

/// Workloads and calls with failures, a column for each kind of failure.
fn failures(record: &RunRecord, doc: &mut Document) {
    let all = record.workloads.iter().chain(&record.calls);
    let failing = all.filter(|(_, entry)| entry.failed() > 0);
    let rows = most_notable("Failures by kind", failing.collect(), doc);
    let kinds = rows.iter().filter_map(|(_, entry)| entry.kinds("failed"));
    let kinds: BTreeSet<&String> = kinds.flat_map(BTreeMap::keys).collect();
    let mut table = Table::of(rows)
        .column("workload or call", |(name, _)| name.clone())
        .column("failed", |(_, entry)| Cell::count(entry.failed()))
        .column("share", |(_, entry)| {
            let ended = (entry.failed() + entry.count("succeeded")) as f64;
            Cell::of(ValueFormat::Share, Some(entry.failed() as f64 / ended))
        })
        .about("failed ÷ (succeeded + failed)");
    for kind in kinds {
        let of = |entry: &Entry| entry.kinds("failed")?.get(kind).copied();
        table = table.column(kind, |(_, entry)| Cell::count(of(entry).unwrap_or(0)));
    }
    table.id("failures").write(doc);
}

fn metrics(record: &RunRecord, doc: &mut Document) {
    if record.metrics.len() > MAX_METRICS {
        let all = count(record.metrics.len() as u64);
        return doc.note(&format!("All {all} are in result.json, under `metrics`."));
    }
    // Folders of format 1 lack the units of metrics; the name is enough for most of them.
    let rows = record.metrics.iter();
    Table::of(rows.map(|(name, of)| (name, of.unit.map_or_else(|| unit(name), Into::into), of)))
        .column("metric", |(name, ..)| name.clone())
        .column("mean", |(_, format, of)| Cell::of(format, of.mean))
        .column("low", |(_, format, of)| Cell::of(format, of.low))
        .column("high", |(_, format, of)| Cell::of(format, of.high))
        .id("metrics")
        .write(doc);
}

/// The unit that a metric's name implies.
fn unit(name: &str) -> ValueFormat {
    let last = name.rsplit('.').next().unwrap_or(name);
    let before = name.rsplit('.').nth(1).unwrap_or("");
    match last {
        "availability" | "utilization" | "wasted" | "commit_rate" => ValueFormat::Share,
        "throughput" => ValueFormat::Rate,
        _ if before.ends_with("_s") || last.ends_with("_s") => ValueFormat::Seconds,
        _ => match before {
            "latency" | "wait" | "time" | "lock" | "in_doubt" | "leaderless" | "staleness" => {
                ValueFormat::Milliseconds
            }
            _ => ValueFormat::Count,
        },
    }
}
