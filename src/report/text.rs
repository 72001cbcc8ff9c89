//! The page that a run prints: the verdict first, then what explains it. It has only what is most important;
//! everything else is in the files.

mod bulkheads;
mod columns;
mod deployments;
mod discovery;
mod exhausted;
pub(crate) mod explain;
mod groups;
pub(crate) mod orders;
mod overtime;
mod queues;
mod replay;
mod stores;
mod transactions;
pub(crate) mod verdict;

use crate::interval::sure;
use crate::style::{Ink, Style};
use crate::table::{Table, wrap};
use crate::units::{NOTHING, count, figure, rate, seconds, three_digits};
use columns::{Columns, counts};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use study::Unit;
use study::record::{Entry, Estimate, RunRecord, Violation};

pub use explain::explanation;
pub use replay::replay;

/// If there are more calls than this, the others are only in the files.
pub(crate) const MOST_CALLS: usize = 12;
/// The same for services; those with the highest peak of utilisation are shown.
const MOST_SERVICES: usize = 50;
/// If there are more broken invariants than this, the others are only counted.
const MOST_VIOLATIONS: usize = 5;

/// The page: verdict, why requests failed, workloads, time, services, transactions, troubled calls, discovery, and what
/// was run.
pub fn page(record: &RunRecord, style: &Style) -> String {
    page_in(record, None, style)
}

/// [`page`] for a run whose files are written to a folder, which is shown as a shell accepts it.
pub fn page_in(record: &RunRecord, folder: Option<&str>, style: &Style) -> String {
    let mut out = String::new();
    verdict::write(record, style, &mut out);
    warnings(record, style, &mut out);
    explain::write(record, folder, style, &mut out);
    if !record.workloads.is_empty() {
        heading("Workloads", style, &mut out);
        requests(record, style, &mut out);
        out.push('\n');
        latencies(record, style, &mut out);
    }
    overtime::write(record, style, &mut out);
    if !record.services.is_empty() {
        heading("Services", style, &mut out);
        services(&record.services, style, &mut out);
        exhausted::write(record, style, &mut out);
    }
    stores::write(&record.stores, style, &mut out);
    orders::write(record.orders.as_ref(), style, &mut out);
    queues::write(&record.queues, style, &mut out);
    transactions::write(&record.transactions, style, &mut out);
    groups::write(&record.groups, style, &mut out);
    deployments::write(&record.deployments, style, &mut out);
    calls(&record.calls, style, &mut out);
    bulkheads::write(&record.calls, style, &mut out);
    bulkheads::write_pools(&record.pools, style, &mut out);
    discovery::write(&record.discovery, style, &mut out);
    heading("Run", style, &mut out);
    facts(record, style, &mut out);
    out
}

/// The list of a run's files: the folder as it is to be shown, and their names. Names that differ only in their
/// ending are shown as one: `latency.{svg,png}`.
pub fn files(folder: &str, names: &[String], style: &Style) -> String {
    let mut endings: Vec<(&str, Vec<&str>)> = Vec::new();
    for name in names {
        let (stem, ending) = name.rsplit_once('.').unwrap_or((name, ""));
        match endings.iter_mut().find(|(known, _)| *known == stem) {
            Some((_, list)) => list.push(ending),
            None => endings.push((stem, vec![ending])),
        }
    }
    let shown: Vec<String> = endings
        .iter()
        .map(|(stem, list)| match list.as_slice() {
            [""] => (*stem).to_owned(),
            [ending] => format!("{stem}.{ending}"),
            several => format!("{stem}.{{{}}}", several.join(",")),
        })
        .collect();
    let mut out = String::new();
    heading("Files", style, &mut out);
    // A path must stay usable for copying: it is neither wrapped nor shortened.
    out.push_str(&format!("  {folder}\n"));
    for line in wrap(&shown.join(" "), style.columns() - 4) {
        out.push_str(&format!("    {}\n", style.paint(Ink::Faint, &line)));
    }
    out
}

fn heading(text: &str, style: &Style, out: &mut String) {
    out.push('\n');
    for line in wrap(text, style.columns()) {
        out.push_str(&style.paint(Ink::Heading, &line));
        out.push('\n');
    }
}

fn warnings(record: &RunRecord, style: &Style, out: &mut String) {
    if let Some(reason) = &record.stopped {
        let text = format!("! cut short: {reason}; the results below are partial");
        lines(&text, Ink::Warning, style, out);
    }
    let shown = record.violations.iter().take(MOST_VIOLATIONS);
    for violation in shown {
        lines(&self::violation(violation), Ink::Bad, style, out);
    }
    if let Some(more) = record.violations.len().checked_sub(MOST_VIOLATIONS)
        && more > 0
    {
        lines(
            &format!("✗ … and {more} more broken invariants"),
            Ink::Bad,
            style,
            out,
        );
    }
    for warning in &record.warnings {
        lines(&format!("! {warning}"), Ink::Warning, style, out);
    }
    for (name, workload) in &record.workloads {
        if workload.count("issued") == 0 {
            let text = format!("! {name} issued no request after the warm-up");
            lines(&text, Ink::Warning, style, out);
        }
    }
}

fn violation(violation: &Violation) -> String {
    format!(
        "✗ broken invariant ({}): {} (at {}, replication {}, event {})",
        violation.checker,
        violation.what,
        seconds(violation.at_s),
        violation.replication,
        count(violation.event),
    )
}

fn lines(text: &str, ink: Ink, style: &Style, out: &mut String) {
    let wrapped = wrap(&style.letters(text), style.columns() - 2);
    for (i, line) in wrapped.iter().enumerate() {
        out.push_str(if i == 0 { "" } else { "  " });
        out.push_str(&style.paint(ink, line));
        out.push('\n');
    }
}

fn plain(text: impl Into<String>) -> (String, Ink) {
    (text.into(), Ink::Plain)
}

fn requests(record: &RunRecord, style: &Style, out: &mut String) {
    let mut table = Table::new(&[
        "requests",
        "issued",
        "succeeded",
        "degraded",
        "failed",
        "availability",
    ]);
    for (name, w) in &record.workloads {
        let availability = w.estimate("availability");
        table.row(vec![
            plain(name),
            plain(count(w.count("issued"))),
            plain(count(w.count("succeeded"))),
            plain(count(w.count("degraded"))),
            bad(w.failed()),
            plain(with_points(
                &sure(record, &format!("{name}.availability"), &availability),
                target(record, name, "availability"),
            )),
        ]);
        let mut in_flight: Vec<String> =
            counts(w, &[("in flight at the end", "in_flight")]).collect();
        let unanswered = w.count("unanswered");
        if unanswered > 0
            && let Some(text) = in_flight.last_mut()
        {
            text.push_str(&format!(", of which {} count as failed", count(unanswered)));
        }
        let notes: Vec<String> = kinds(w).into_iter().chain(in_flight).collect();
        if !notes.is_empty() {
            table.note(notes.join(" · "));
        }
    }
    table.render(style, out);
}

/// A count that should be 0.
fn bad(n: u64) -> (String, Ink) {
    (count(n), if n > 0 { Ink::Bad } else { Ink::Plain })
}

/// The target for a figure of a workload, if it has one.
fn target(record: &RunRecord, workload: &str, objective: &str) -> Option<f64> {
    let mut objectives = record.slo.iter();
    let of = objectives.find(|o| o.workload == workload && o.objective == objective);
    of.map(|objective| objective.target)
}

/// Formats an estimate, with a function that formats a number.
type Figure = fn(&Estimate, &dyn Fn(f64) -> String) -> String;

fn latencies(record: &RunRecord, style: &Style, out: &mut String) {
    let build = |show: Figure| {
        let mut table = Table::new(&["latency", "throughput", "mean", "p50", "p99", "p99.9"]);
        for (name, w) in &record.workloads {
            let latency = |what: &str| {
                let objective = format!("latency.{what}");
                let estimate = w.estimate(&format!("latency_ms.{what}"));
                let estimate = sure(record, &format!("{name}.{objective}"), &estimate);
                let target = target(record, name, &objective);
                plain(show(&estimate, &|ms| {
                    figure(ms, Unit::Milliseconds, target)
                }))
            };
            let throughput = w.estimate("throughput");
            let throughput = sure(record, &format!("{name}.throughput"), &throughput);
            table.row(vec![
                plain(name),
                plain(show(&throughput, &rate)),
                latency("mean"),
                latency("p50"),
                latency("p99"),
                latency("p99_9"),
            ]);
        }
        table
    };
    // Intervals are shown if there is room; the files always have them.
    let full = build(with_share);
    if full.least_width(style) <= style.columns() {
        full.render(style, out);
    } else {
        build(|estimate, show| alone(estimate, show)).render(style, out);
    }
}

fn services(services: &BTreeMap<String, Entry>, style: &Style, out: &mut String) {
    let columns = Columns::of(
        "services",
        &[
            ("utilisation", "utilization", Ink::Plain),
            ("peak", "utilization_peak", Ink::Plain),
            ("queue mean", "queue_length.mean", Ink::Plain),
            ("max", "queue_length.max", Ink::Plain),
            ("wait p99", "wait_ms.p99", Ink::Plain),
            ("refused", "refused", Ink::Bad),
            ("wasted", "wasted", Ink::Plain),
        ],
    );
    let mut table = columns.table("service");
    let mut shown: Vec<_> = services.iter().collect();
    if shown.len() > MOST_SERVICES {
        // The bits of positive numbers are in their order.
        shown.sort_by_cached_key(|(_, s)| Reverse(s.mean("utilization_peak").map(f64::to_bits)));
        shown.truncate(MOST_SERVICES);
    }
    for (name, s) in shown {
        table.row(columns.row(name, s));
        if s.get("instances.mean").is_some() {
            table.note(format!(
                "{} instances on average, {} at most; scaled up {}, down {} times",
                alone(&s.estimate("instances.mean"), three_digits),
                alone(&s.estimate("instances.max"), three_digits),
                count(s.count("instances.scaled_up")),
                count(s.count("instances.scaled_down")),
            ));
        }
    }
    table.render(style, out);
    more(services.len(), MOST_SERVICES, style, out);
}

fn calls(calls: &BTreeMap<String, Entry>, style: &Style, out: &mut String) {
    let repeated = |call: &Entry| call.mean("amplification").is_some_and(|a| a > 1.0);
    let troubled = calls.iter();
    let mut troubled: Vec<_> = troubled
        .filter(|(_, call)| call.failed() > 0 || call.count("degraded") > 0 || repeated(call))
        .collect();
    if troubled.is_empty() {
        return;
    }
    troubled.sort_by_key(|(name, call)| (Reverse((call.failed(), call.count("attempts"))), *name));
    heading("Calls that failed, were retried or degraded", style, out);
    let mut table = Table::new(&[
        "call", "calls", "attempts", "per call", "degraded", "failed",
    ]);
    for (name, call) in troubled.iter().take(MOST_CALLS) {
        table.row(vec![
            plain(*name),
            plain(count(call.count("calls"))),
            plain(count(call.count("attempts"))),
            plain((call.mean("amplification")).map_or(NOTHING.into(), three_digits)),
            plain(count(call.count("degraded"))),
            bad(call.failed()),
        ]);
        let dead = [("sent to dead instances", "sent_to_dead")];
        let notes: Vec<String> = kinds(call).into_iter().chain(counts(call, &dead)).collect();
        if !notes.is_empty() {
            table.note(notes.join(" · "));
        }
    }
    table.render(style, out);
    more(troubled.len(), MOST_CALLS, style, out);
}

/// Says where to find the rows that are not in a table.
fn more(rows: usize, most: usize, style: &Style, out: &mut String) {
    if rows > most {
        let more = format!("… and {} more in summary.csv", rows - most);
        let more = style.paint(Ink::Faint, &style.letters(&more));
        out.push_str(&format!("  {more}\n"));
    }
}

fn facts(record: &RunRecord, style: &Style, out: &mut String) {
    let times = match record.replications {
        1 => "1 replication".to_owned(),
        n => format!("{} replications", count(n.into())),
    };
    let warmup = if record.warmup_s > 0.0 {
        format!(" (warm-up {})", seconds(record.warmup_s))
    } else {
        String::new()
    };
    let text = format!(
        "{} · seed {} · {times} of {}{warmup} · {} events in {} · fingerprint {}",
        record.model,
        record.seed,
        seconds(record.simulated_s),
        count(record.events),
        seconds(record.wall_s),
        record.fingerprint,
    );
    for line in wrap(&style.letters(&text), style.columns() - 2) {
        out.push_str(&format!("  {line}\n"));
    }
    let text = match &record.within_run {
        _ if record.replications > 1 => {
            "± is half of the 95 % interval over replications; an objective is unclear when the \
             interval spans its target"
                .to_owned()
        }
        Some(within) => format!(
            "± is half of the 95 % interval within this run, from the means of {} batches of {}; figures without it \
             need --replications",
            within.batches,
            seconds(within.batch_s)
        ),
        None => return,
    };
    for line in wrap(&style.letters(&text), style.columns() - 2) {
        out.push_str(&format!("  {}\n", style.paint(Ink::Faint, &line)));
    }
}

/// `failed: 1,203 timeout, 12 rejected`, most frequent first; `None` if nothing failed.
fn kinds(entry: &Entry) -> Option<String> {
    let mut list: Vec<_> = entry.kinds("failed")?.iter().collect();
    list.sort_by_key(|(kind, n)| (Reverse(**n), *kind));
    let words = list
        .iter()
        .map(|(kind, n)| format!("{} {kind}", count(**n)));
    let words: Vec<String> = words.collect();
    (!words.is_empty()).then(|| format!("failed: {}", words.join(", ")))
}

fn alone(estimate: &Estimate, show: impl Fn(f64) -> String) -> String {
    estimate.mean.map_or(NOTHING.into(), show)
}

fn half_width(estimate: &Estimate) -> Option<f64> {
    let (mean, low, high) = (estimate.mean?, estimate.low?, estimate.high?);
    Some((high - mean).max(mean - low)).filter(|half| half.is_finite())
}

/// `212 ms ±2%`: the interval as a share of the mean.
fn with_share(estimate: &Estimate, show: &dyn Fn(f64) -> String) -> String {
    let figure = alone(estimate, show);
    match (estimate.mean, half_width(estimate)) {
        (Some(mean), Some(half)) if mean != 0.0 => {
            let share = half / mean.abs() * 100.0;
            let digits = if share > 0.0 && share < 0.95 {
                format!("{share:.1}")
            } else {
                format!("{share:.0}")
            };
            format!("{figure} ±{digits}%")
        }
        _ => figure,
    }
}

/// `99.93 % ±0.02`: the interval in percentage points.
fn with_points(estimate: &Estimate, target: Option<f64>) -> String {
    let figure = alone(estimate, |ratio| figure(ratio, Unit::Ratio, target));
    match half_width(estimate) {
        Some(half) => format!("{figure} ±{}", two_digits(half * 100.0)),
        None => figure,
    }
}

fn two_digits(value: f64) -> String {
    if value == 0.0 {
        return "0".into();
    }
    let decimals = (1.0 - value.log10().floor()).clamp(0.0, 6.0) as usize;
    format!("{value:.decimals$}")
}

#[cfg(test)]
mod tests;
