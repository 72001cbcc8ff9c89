//! One line for what a model is about: the time without a leader, the transactions in doubt, the backlog of a queue.

use crate::explain::rows::per_run;
use itertools::{Itertools, chain};
use media::units::{count, milliseconds, only_if, percent, plural, seconds};
use sorted::Ordered;
use std::collections::BTreeMap;
use study::of_maximum;
use study::record::{Entry, Feature, RunRecord};

/// A smaller backlog is part of normal operation.
const MIN_BACKLOG: f64 = 20.0;
/// A CPU limit that is reached in a smaller share of its periods does not show in the p99.
const MIN_THROTTLED: f64 = 0.01;

/// As clauses; those about data first.
pub(crate) fn all(record: &RunRecord) -> Vec<String> {
    let each = |entries: &BTreeMap<String, Entry>,
                line: fn(&RunRecord, &str, &Entry) -> Option<String>| {
        Vec::from_iter(
            entries
                .iter()
                .filter_map(|(name, entry)| line(record, name, entry)),
        )
    };
    let lines = chain!(
        each(&record.transactions, in_doubt),
        each(&record.transactions, half_done),
        each(&record.transactions, anomalies),
        each(&record.groups, leaderless),
        each(&record.groups, stale_reads),
        record.deployments.iter().filter_map(rollback),
        record.orders.iter().filter_map(|all| orders(record, all)),
        backlogs(record).into_iter().map(|(_, words)| words),
        detection(record),
        each(&record.services, throttling),
        tenants(record),
    );
    lines.collect()
}

/// `3 transactions`, or `2.4 transactions per run` of several runs.
fn counted(record: &RunRecord, sum: u64, noun: &str) -> String {
    match record.replications {
        1 => plural(sum, noun),
        runs if sum == u64::from(runs) => format!("{} per run", plural(1, noun)),
        runs => format!("{} {noun}s per run", per_run(sum as f64 / f64::from(runs))),
    }
}

/// A maximum in milliseconds.
fn longest(record: &RunRecord, entry: &Entry, key: &str) -> Option<String> {
    Some(milliseconds(entry.maximum(key)?) + of_maximum(record, entry, key))
}

fn in_doubt(record: &RunRecord, name: &str, step: &Entry) -> Option<String> {
    let left = Some(step.count("left_in_doubt")).filter(|left| *left > 0)?;
    Some(format!(
        "`{name}` leaves {} in doubt for up to {}, with keys locked",
        counted(record, left, "transaction"),
        longest(record, step, "longest_in_doubt_ms")?
    ))
}

fn half_done(record: &RunRecord, name: &str, step: &Entry) -> Option<String> {
    let left = Some(step.count("left_half_done")).filter(|left| *left > 0)?;
    Some(format!(
        "`{name}` leaves {} half done for up to {}",
        counted(record, left, "transaction"),
        longest(record, step, "longest_half_done_ms")?
    ))
}

fn anomalies(record: &RunRecord, name: &str, step: &Entry) -> Option<String> {
    let anomalies = Some(step.count("anomalies")).filter(|anomalies| *anomalies > 1)?;
    let anomalies = counted(record, anomalies, "reads and write");
    Some(format!("{anomalies} see data that `{name}` may still undo"))
}

fn leaderless(record: &RunRecord, name: &str, group: &Entry) -> Option<String> {
    let longest = longest(record, group, "leaderless_ms.max")?;
    let role = if group.word("protocol") == "standby" {
        "primary"
    } else {
        "leader"
    };
    Some(
        match (group.count("leaderless_ms.count"), record.replications) {
            (1, 1) => format!("`{name}` has no {role} once, for {longest}"),
            (times, _) => format!(
                "`{name}` has no {role} {}, for up to {longest}",
                counted(record, times, "time")
            ),
        },
    )
}

fn stale_reads(record: &RunRecord, name: &str, group: &Entry) -> Option<String> {
    let most = milliseconds(group.mean("staleness_ms.max")?);
    Some(format!(
        "`{name}` serves {}, up to {most} old{}",
        counted(record, group.count("stale_reads"), "stale read"),
        of_maximum(record, group, "staleness_ms.max")
    ))
}

fn rollback(change: &Entry) -> Option<String> {
    let alarm_s = change.mean("detect_s")?;
    let restored_s = alarm_s + change.mean("react_s")? + change.mean("execute_s")?;
    let [alarm, end] = [alarm_s, restored_s].map(seconds);
    (change.count("rolled_back") > 0).then(|| {
        format!(
            "counted from its start, `{}` raises an alarm after {alarm}, and is rolled back on all instances after {end}",
            change.label()
        )
    })
}

fn orders(record: &RunRecord, orders: &Entry) -> Option<String> {
    let placed = counted(record, orders.count("placed"), "order");
    let slowest = longest(record, orders, "completion_ms.max")?;
    (orders.count("wrong") == 0)
        .then(|| format!("none of the {placed} ends wrong, and the slowest takes {slowest}"))
}

/// The queues that had a backlog, the largest first.
pub(crate) fn backlogs(record: &RunRecord) -> Vec<(&str, String)> {
    let peaks = record
        .queues
        .iter()
        .filter_map(|(name, queue)| Some((name, queue, queue.mean("depth.max")?)));
    let largest = peaks
        .filter(|(.., peak)| *peak >= MIN_BACKLOG)
        .ordered_by(|a, b| b.2.total_cmp(&a.2));
    // The peak is that of the worst run, and what follows it is a mean.
    let and = if record.replications > 1 {
        "and on average"
    } else {
        "and"
    };
    let lines = largest.map(|(name, queue, peak)| {
        let end = match (
            queue.mean("drain.time_ms"),
            queue.mean("depth.end").unwrap_or(0.0),
        ) {
            (Some(time), left) if queue.count("drain.unfinished") == 0 && left <= peak / 2.0 => {
                // Messages that are dropped or expire do not drain.
                let is_whole = queue.count("dropped") + queue.count("expired") == 0;
                only_if(
                    is_whole,
                    format!(", {and} is drained {} after its peak", milliseconds(time)),
                )
            }
            (_, left) => format!(
                ", {and} still has {} at the end",
                count(left.round() as u64)
            ),
        };
        (
            &**name,
            format!(
                "`{name}` holds up to {} messages{}{end}",
                count(queue.maximum("depth.max").unwrap_or(peak).round() as u64),
                of_maximum(record, queue, "depth.max")
            ),
        )
    });
    lines.collect()
}

/// For each kind of discovery, the service whose dead instances stay longest in the lists of their callers.
fn detection(record: &RunRecord) -> impl Iterator<Item = String> {
    const NOTICED: &str = "down_detected_ms.max";
    const LISTED: &str = "down_listed_ms.max";
    let times = record.discovery.iter().filter_map(|(name, entry)| {
        let [noticed, listed] = [NOTICED, LISTED].map(|key| entry.maximum(key));
        let key = if listed > noticed { LISTED } else { NOTICED };
        Some((name, entry.word("kind"), entry.maximum(key)?, key))
    });
    let slowest = times
        .filter(|(_, kind, ms, _)| *kind != "static" && *ms > 0.0)
        .ordered_by(|a, b| b.2.total_cmp(&a.2))
        .unique_by(|(_, kind, ..)| *kind);
    slowest.filter_map(|(name, kind, _, key)| {
        let time = longest(record, &record.discovery[name], key)?;
        Some(match key {
            NOTICED => format!("with `{kind}` discovery, callers take up to {time} to notice a dead instance of `{name}`"),
            // The instance may have come back, or the run may have ended, before they noticed.
            _ => format!("with `{kind}` discovery, callers can take {time} or longer to drop a dead instance of `{name}`"),
        })
    })
}

fn throttling(_: &RunRecord, name: &str, service: &Entry) -> Option<String> {
    let share =
        service.count("quota.throttled") as f64 / service.count("quota.periods").max(1) as f64;
    (share >= MIN_THROTTLED).then(|| {
        format!(
            "`{name}` is throttled by its CPU limit in {} of its CFS periods",
            percent(share)
        )
    })
}

/// Keys are tenants where a service gives each of them a shard.
fn tenants(record: &RunRecord) -> impl Iterator<Item = String> {
    let mut services = record
        .causes
        .settings
        .iter()
        .flat_map(|settings| settings.services.values());
    let has_shards = services.any(|service| service.features.contains(&Feature::Shards));
    record.workloads.iter().filter_map(move |(name, workload)| {
        let affected = workload
            .mean("keys.hurt")
            .filter(|share| has_shards && *share > 0.0)?;
        let mut slos = record.slo.iter();
        let harm = if slos.any(|slo| slo.workload == *name && slo.objective == "availability") {
            "miss the availability SLO on their own requests"
        } else {
            "have a failed request"
        };
        Some(format!(
            "{} of the tenants of `{name}` {harm}",
            percent(affected)
        ))
    })
}
