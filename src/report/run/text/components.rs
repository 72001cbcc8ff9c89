//! The page's table for each kind of component. A table without rows is left out.

use super::columns::{Named, counts, failures, table};
use itertools::{Itertools, chain};
use media::document::Document;
use media::units::{count, milliseconds, only_if, percent, share, three_digits};
use sorted::{Order, Ordered};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use study::record::{Entry, RunRecord};
use study::utilized_resource;

type Entries = BTreeMap<String, Entry>;

/// If there are more calls than this, the others are only in the files.
const MAX_CALLS: usize = 12;

/// The same for services; those with the highest peak of utilization are shown.
const MAX_SERVICES: usize = 50;

/// A smaller share of waiting for a core is not mentioned.
const MIN_WAIT: f64 = 0.05;

/// The busiest instance of a service is named if its utilization is above that of all by this much.
const MIN_IMBALANCE: f64 = 0.05;

/// The three services or pools with the highest utilization. Of a primary and its standbys, it is that of the primary.
pub(super) fn busiest(record: &RunRecord) -> String {
    let services = record.services.iter().filter_map(|(name, service)| {
        let resource = utilized_resource(record, name);
        let has_standby =
            (record.groups.get(name)).is_some_and(|group| group.word("protocol") == "standby");
        match service
            .mean("busiest_instance.utilization")
            .filter(|_| has_standby)
        {
            Some(busy) => Some((service.word("busiest_instance.name"), resource, busy)),
            None => Some((&**name, resource, service.mean("utilization")?)),
        }
    });
    let pools = (record.pools.iter())
        .filter_map(|(name, pool)| Some((&**name, Some("connections"), pool.mean("utilization")?)));
    let busiest = Vec::from_iter(
        chain!(services, pools)
            .ordered_by(|a, b| b.2.total_cmp(&a.2))
            .take(3),
    );
    let common = busiest
        .iter()
        .map(|(_, resource, _)| *resource)
        .all_equal_value()
        .ok()
        .flatten();
    let mut parts =
        busiest.iter().map(
            |(name, resource, busy)| match resource.filter(|_| common.is_none()) {
                Some(resource) => format!("{name} {} of {resource}", share(*busy)),
                None => format!("{name} {}", share(*busy)),
            },
        );
    let of = common.map_or(String::new(), |resource| format!(" of {resource}"));
    only_if(
        !busiest.is_empty(),
        format!("Highest mean utilization{of}: {}", parts.join(", ")),
    )
}

pub(super) fn services(all: &Entries, doc: &mut Document) {
    let columns = [
        ("utilization", "utilization"),
        ("mean\nqueue", "queue_length.mean"),
        ("longest\nqueue", "queue_length.max"),
        ("queueing\ndelay p99", "wait_ms.p99"),
        ("refused", "refused"),
        ("work for callers\nthat had gone", "wasted"),
    ];
    let mut rows = Vec::from_iter(all);
    if rows.len() > MAX_SERVICES {
        // The bits of positive numbers are in their order.
        rows.order_by_cached_key(|(_, s)| Reverse(s.mean("utilization_peak").map(f64::to_bits)));
        rows.truncate(MAX_SERVICES);
    }
    let table = table(("services", "service"), rows, &columns);
    let starts = [
        ("killed for lack of memory", "memory.kills"),
        ("waited for an instance", "instances.awaited"),
        ("failed starts", "failed_starts"),
        ("nodes added", "nodes_added"),
    ];
    let notes = |(_, service): Named<'_>| {
        let own = [scaling, busiest_instance, memory, batches, core_wait];
        let own = own.into_iter().filter_map(|note| note(service));
        Vec::from_iter(own.chain(counts(service, &starts)))
    };
    table.notes(notes).section("Services", doc);
    doc.more(all.len(), MAX_SERVICES, "in summary.csv");
}

fn scaling(service: &Entry) -> Option<String> {
    Some(format!(
        "set to {} instances on average, {} at most; scaled up {}, down {} times",
        three_digits(service.mean("instances.mean")?),
        three_digits(service.mean("instances.max")?),
        count(service.count("instances.scaled_up")),
        count(service.count("instances.scaled_down")),
    ))
}

fn memory(service: &Entry) -> Option<String> {
    let peak = percent(service.mean("memory.peak")?);
    Some(format!("memory: {peak} of the limit at most"))
}

/// `busiest: web-3 at 98 %`.
fn busiest_instance(service: &Entry) -> Option<String> {
    let busy = service
        .mean("busiest_instance.utilization")
        .filter(|busy| Some(busy - MIN_IMBALANCE) >= service.mean("utilization"))?;
    let name = service.word("busiest_instance.name");
    Some(format!("busiest: {name} at {}", percent(busy)))
}

/// `waits for a core for 40 % of its compute time, mostly due to batch; utilization includes this`.
fn core_wait(service: &Entry) -> Option<String> {
    let wait = percent(service.mean("cpu.wait").filter(|wait| *wait >= MIN_WAIT)?);
    Some(match service.word("cpu.neighbour") {
        "" => format!("waits for a core for {wait} of its compute time; utilization includes this"),
        other => {
            format!(
                "waits for a core for {wait} of its compute time, mostly due to {other}; utilization includes this"
            )
        }
    })
}

pub(super) fn nodes(all: &Entries, doc: &mut Document) {
    let columns = [
        ("cores", "cores"),
        ("utilization", "utilization"),
        ("contended", "full"),
        ("CPU requested", "requested.cpu"),
        ("memory", "requested.memory"),
    ];
    let (rows, all) = worst(all, |node| {
        [node.mean("utilization").map_or(0, f64::to_bits), 0]
    });
    let largest = |(_, node): Named<'_>| {
        let share = percent(node.mean("largest.share")?);
        Some(format!(
            "{} does {share} of the work",
            node.word("largest.name")
        ))
    };
    table(("nodes", "node"), rows, &columns)
        .notes(largest)
        .section("Nodes", doc);
    doc.more(all, MAX_CALLS, "in summary.csv");
}

/// `batches of 5.2 on average, 40 % of them full`.
fn batches(service: &Entry) -> Option<String> {
    let (size, full) = (service.mean("batches.size")?, service.mean("batches.full")?);
    Some(format!(
        "batches of {} on average, {} of them full",
        three_digits(size),
        percent(full)
    ))
}

/// `busiest partition: 64 % of the messages, busy 100 % of the time`.
fn busiest_partition(queue: &Entry) -> Option<String> {
    Some(format!(
        "busiest partition: {} of the messages, utilization {}",
        percent(queue.mean("busiest_partition.share")?),
        percent(queue.mean("busiest_partition.utilization")?)
    ))
}

pub(super) fn calls(all: &Entries, doc: &mut Document) {
    let columns = [
        ("calls", "calls"),
        ("attempts", "attempts"),
        ("per call", "amplification"),
        ("degraded", "degraded"),
        ("failed", "failed"),
    ];
    let troubled = all.iter().filter(|(_, call)| {
        call.failed() > 0 || call.count("degraded") > 0 || call.mean("amplification") > Some(1.0)
    });
    let (rows, all) = worst(troubled, |call| [call.failed(), call.count("attempts")]);
    let dead = [("sent to dead instances", "sent_to_dead")];
    table(("calls", "call"), rows, &columns)
        .notes(|(_, call)| {
            let is_many = 10 * call.count("in_flight") > call.count("calls");
            let open = counts(
                call,
                only_if(is_many, &[("cancelled or unfinished", "in_flight")][..]),
            );
            chain!(failures(call), counts(call, &dead), open)
        })
        .section("Calls that failed, were retried or degraded", doc);
    doc.more(all, MAX_CALLS, "in summary.csv");
}

pub(super) fn bulkheads(calls: &Entries, doc: &mut Document) {
    let columns = [
        ("slots", "bulkhead.places"),
        ("in use", "bulkhead.utilization"),
        ("max", "bulkhead.max"),
        ("waited", "bulkhead.waited"),
        ("mean wait", "bulkhead.wait_ms"),
        ("refused", "bulkhead.refused"),
    ];
    let has_one = |(_, call): &Named<'_>| call.get("bulkhead.places").is_some();
    let trouble = |call: &Entry| ["bulkhead.refused", "bulkhead.waited"].map(|key| call.count(key));
    let (rows, all) = worst(calls.iter().filter(has_one), trouble);
    table(("calls", "call"), rows, &columns).section("Bulkheads and connection pools", doc);
    doc.more(all, MAX_CALLS, "in summary.csv");
}

pub(super) fn pools(all: &Entries, doc: &mut Document) {
    let columns = [
        ("size", "size"),
        ("in use", "utilization"),
        ("max", "max"),
        ("waited", "waited"),
        ("mean wait", "wait_ms"),
        ("refused", "refused"),
    ];
    let (rows, all) = worst(all, |pool| ["refused", "waited"].map(|key| pool.count(key)));
    table(("pools", "pool"), rows, &columns).section("Connection pools", doc);
    doc.more(all, MAX_CALLS, "in summary.csv");
}

/// The rows with most trouble, and the number of all rows.
fn worst<'a>(
    all: impl IntoIterator<Item = Named<'a>>,
    trouble: fn(&Entry) -> [u64; 2],
) -> (Vec<Named<'a>>, usize) {
    let mut rows = Vec::from_iter(all);
    rows.order_by_cached_key(|(_, entry)| Reverse(trouble(entry)));
    (rows.iter().take(MAX_CALLS).copied().collect(), rows.len())
}

pub(super) fn stores(all: &Entries, doc: &mut Document) {
    let columns = [
        ("replica or cache reads", "reads"),
        ("stale", "stale_reads"),
        ("", "stale_ratio"),
        ("mean lag", "staleness_ms.mean"),
        ("max", "staleness_ms.max"),
    ];
    table(("stores", "store"), all, &columns).section("Stores", doc);
}

pub fn discovery(all: &Entries, doc: &mut Document) {
    let columns = [
        ("kind", "kind"),
        ("known", "known"),
        ("losses\nnoticed", "down_detected_ms.count"),
        ("mean\ndelay", "down_detected_ms.mean"),
        ("longest\ndelay", "down_detected_ms.max"),
        ("false\nalarms", "false_positives"),
        ("messages", "messages"),
    ];
    table(("discovery", "service"), all, &columns).section("Discovery", doc);
}

pub fn queues(all: &Entries, doc: &mut Document) {
    let columns = [
        ("published", "published"),
        ("acknowledged", "acknowledged"),
        ("p50", "delay_ms.p50"),
        ("p99", "delay_ms.p99"),
        ("largest\nbacklog", "depth.max"),
        ("backlog\nat the end", "depth.end"),
    ];
    let problems = [
        ("redelivered", "redelivered"),
        ("duplicates", "duplicates"),
        ("recognized", "recognized"),
        ("dead letters", "dead_lettered"),
        ("lost after publish", "lost_after_publish"),
        ("dropped", "dropped"),
        ("expired", "expired"),
        ("refused", "refused"),
        ("replayed", "replayed"),
    ];
    let lost = |q: &Entry| {
        super::is_delay_of_lost(q, q.mean("delay_ms.p99"))
            .then(|| media::words::slo::LOST_MESSAGES.to_owned())
    };
    table(("queues", "queue"), all, &columns)
        .notes(|(_, q)| chain!(lost(q), busiest_partition(q), counts(q, &problems)))
        .section("Queues", doc);
}

pub(super) fn queue_workloads(all: &Entries, doc: &mut Document) {
    let columns = [
        ("acknowledged", "acknowledged"),
        ("lost", "lost"),
        ("left", "in_queue"),
        ("p50", "delay_ms.p50"),
        ("p99", "delay_ms.p99"),
    ];
    let (rows, all) = worst(all, |it| ["lost", "in_queue"].map(|key| it.count(key)));
    table(("queue_workloads", "queue.workload"), rows, &columns)
        .section("Messages by workload", doc);
    doc.more(all, MAX_CALLS, "in queues.csv");
}

pub(super) fn transactions(all: &Entries, doc: &mut Document) {
    let columns = [
        ("committed", "committed"),
        ("aborted", "aborted"),
        ("p99", "latency_ms.p99"),
        ("in doubt p99", "in_doubt_ms.p99"),
        ("longest", "in_doubt_ms.max"),
        ("locked p99", "lock_ms.p99"),
    ];
    let problems = [
        ("found a key locked", "conflicts"),
        ("lock timeouts", "lock_timeouts"),
        ("left in doubt", "left_in_doubt"),
        ("left half done", "left_half_done"),
        ("begun by a request that was lost in a crash", "lost"),
        ("in flight at the end", "in_flight"),
        ("compensations", "compensations"),
        ("anomalies", "anomalies"),
    ];
    let table = table(("transactions", "transaction"), all, &columns).notes(|(_, t)| {
        let each = |key| three_digits(t.mean(key).unwrap_or(0.0));
        let costs = [
            t.word("protocol").replace('_', "-"),
            format!("{} messages each", each("messages_each")),
            format!("{} fsyncs each", each("forced_writes_each")),
        ];
        costs.into_iter().chain(counts(t, &problems))
    });
    table.section("Transactions", doc);
}

pub(super) fn groups(all: &Entries, doc: &mut Document) {
    let columns = [
        ("elections", "elections"),
        ("split\nvotes", "split_votes"),
        ("longest time\nwithout leader", "leaderless_ms.max"),
        ("total time\nwithout leader", "leaderless_ms.total"),
        ("requests\nbuffered", "buffered"),
        ("requests\nrefused", "refused"),
    ];
    let table = table(("groups", "group"), all, &columns).notes(|(_, group)| {
        let (protocol, number) = (group.word("protocol"), |key| count(group.count(key)));
        if let Some(last) = group.mean("read_only.last_ms") {
            let mut note = format!(
                "standby: {} writes failed at an old primary",
                number("read_only.writes")
            );
            if last > 0.0 {
                note += &format!(
                    ", up to {} after a failure of the primary",
                    milliseconds(last)
                );
            }
            return [note].into_iter().chain(failover_losses(group)).collect();
        }
        vec![
            format!("{protocol}: {} writes acknowledged", number("acknowledged")),
            format!("{} messages", number("messages")),
            format!("{} fsyncs", number("forced_writes")),
        ]
    });
    table.section("Replicated services", doc);
}

/// What the failovers of a standby have done to its data; nothing if there was none.
fn failover_losses(group: &Entry) -> Vec<String> {
    let mut notes = Vec::new();
    let (failovers, split_writes) = (group.count("failovers"), group.count("split_brain.writes"));
    if split_writes > 0 {
        let time = milliseconds(group.mean("split_brain.time_ms").unwrap_or(0.0));
        notes.push(format!("split brain: two primaries took writes for {time}"));
    }
    if failovers + split_writes > 0 {
        let lost = match (
            group.get("lost_writes.count"),
            group.count("lost_writes.at_least"),
        ) {
            (Some(_), _) => count(group.count("lost_writes.count")),
            (None, 0) => "not known without `replication.lag`".to_owned(),
            (None, least) => format!("at least {}", count(least)),
        };
        let failovers = match failovers {
            0 | 1 => "a failover".to_owned(),
            several => format!("{} failovers", count(several)),
        };
        notes.push(format!("acknowledged writes lost in {failovers}: {lost}"));
    }
    notes
}
