//! Why a message queue falls behind: a hot partition, messages that come back, consumers that are exhausted, or too few
//! messages at a time.

use super::advice::{self, change};
use super::record::{Advice, Finding, FindingKind};
use super::view::{BUSY, View};
use super::wording::{count, share};
use crate::measure::figures::busiest::is_hot_partition;
use crate::record::{Entry, QueueSettings, RunRecord};

/// A smaller backlog is part of normal operation.
const MIN_BACKLOG: f64 = 20.0;
/// A backlog that grows steadily ends at twice its mean; from this factor on it counts as growing.
const GROWS: f64 = 1.5;
/// From this share of all deliveries on, those that are repeated hold a queue up.
const REPEATED: f64 = 0.2;

/// `None` if the queue keeps up.
pub(super) fn finding(record: &RunRecord, name: &str) -> Option<Finding> {
    let queue = record.queues.get(name)?;
    let settings = record.causes.settings.as_ref()?.queues.get(name)?;
    let state = state(record, name, queue)?;
    let depth = &record.series.queues.get(name)?.depth;
    let peak = (0..depth.len()).max_by(|a, b| depth[*a].total_cmp(&depth[*b]))?;
    // While the backlog grew to its peak.
    let low = depth[..peak].iter().rposition(|it| *it < depth[peak] / 4.0);
    let windows = low.map_or(0, |low| low + 1)..peak + 1;
    let (kind, why, mut advice) = reason(&View { record, windows }, name, queue, settings);
    advice.extend(turns(record, name, settings));
    Some(Finding {
        kind,
        at: name.to_owned(),
        words: format!("{state}: {why}"),
        advice,
    })
}

/// How a queue that is behind can get other turns: among its workloads, or among the queues of its consumers.
fn turns(record: &RunRecord, name: &str, settings: &QueueSettings) -> Vec<Advice> {
    let key = |key: &str| format!("queues.{name}.{key}");
    let mut pairs = record.queue_workloads.keys();
    let is_shared = pairs.any(|pair| pair.split('.').next() == Some(name));
    let could_be_fair = is_shared && !settings.is_fair && settings.partitions.is_none();
    let fair = could_be_fair.then(|| {
        change(
            key("discipline"),
            "with `fair`, one workload does not wait behind the backlog of another",
        )
    });
    let weight = settings.has_weight.then(|| {
        change(
            key("weight"),
            "raise it, if the other queues of its consumers can wait",
        )
    });
    fair.into_iter().chain(weight).collect()
}

/// How the queue fails to keep up; `None` if it does not.
fn state(record: &RunRecord, name: &str, queue: &Entry) -> Option<String> {
    let (max, end) = (queue.mean("depth.max")?, queue.mean("depth.end")?);
    let lost: u64 = ["refused", "dropped", "expired"]
        .map(|key| queue.count(key))
        .iter()
        .sum();
    let subject = format!("queues.{name}");
    let mut missed = record
        .slo
        .iter()
        .filter(|it| it.workload == subject && !it.met);
    let (is_missed, dead) = (
        missed.clone().next().is_some(),
        queue.count("dead_lettered"),
    );

    let grew = end >= 0.8 * max
        && queue.count("drain.unfinished") > 0
        && end >= GROWS * queue.mean("depth.mean")?;
    if grew && end >= MIN_BACKLOG || missed.any(|it| it.objective == "growth") {
        Some(format!("the backlog of {name} grows to {}", count(end)))
    } else if lost > 0 {
        let lost = count(lost as f64);
        Some(format!("{name} refuses or drops {lost} messages"))
    } else if dead > 0 && is_missed {
        Some(format!(
            "{} messages of {name} become dead letters",
            count(dead as f64)
        ))
    } else {
        let max = count(max);
        is_missed.then(|| format!("messages of {name} are late, with up to {max} in the queue"))
    }
}

fn reason(
    view: &View<'_>,
    name: &str,
    queue: &Entry,
    settings: &QueueSettings,
) -> (FindingKind, String, Vec<Advice>) {
    let key = |key: &str| format!("queues.{name}.{key}");
    let other = |why: String, advice| (FindingKind::Backlog, why, advice);
    let repeated = queue.count("redelivered") as f64 / queue.count("delivered").max(1) as f64;
    let refused = |service: &String| {
        view.record
            .services
            .get(service)
            .map_or(0, |it| it.count("refused"))
    };
    let failed = queue.count("redelivered") + queue.count("dead_lettered");
    if let Some(service) = settings
        .consumers
        .iter()
        .find(|it| failed > 0 && 2 * refused(it) >= failed)
    {
        let why = format!(
            "{service} refuses {} deliveries, as `prefetch` is above its limit",
            count(refused(service) as f64)
        );
        return other(
            why,
            vec![change(
                key("prefetch"),
                "lower it to what the consumer admits",
            )],
        );
    }
    if repeated >= REPEATED {
        let advice = vec![
            change(
                key("max_deliveries"),
                "give up on a message that keeps failing",
            ),
            change(
                key("ack_timeout"),
                "raise it if handlers take longer than that",
            ),
        ];
        return other(
            format!("{} of the deliveries are repeats", share(repeated)),
            advice,
        );
    }
    let consumers = || settings.consumers.iter().map(String::as_str);
    let reached = consumers().flat_map(|consumer| view.reached_from(consumer));
    if let Some(service) = reached.rev().find(|service| view.is_busy(service)) {
        let why = format!("{service} has too little capacity");
        return other(why, advice::capacity(view, service));
    }
    if let Some(service) = consumers().find(|service| view.instances_up(service).is_some()) {
        let advice = match settings.partitions {
            Some(_) => change(
                key("sharing"),
                "shorten `session` and `rebalance`, during which partitions wait",
            ),
            None => change(
                format!("services.{service}.instances"),
                "add consumers that take over",
            ),
        };
        return other(format!("instances of {service} are down"), vec![advice]);
    }
    let faster = consumers().take(1).map(|service| {
        let words = "make the handler faster, as a partition delivers one message at a time";
        change(format!("services.{service}.endpoints"), words)
    });
    let [part, busy] =
        ["share", "utilization"].map(|it| queue.mean(&format!("busiest_partition.{it}")));
    match (settings.partitions, part) {
        (Some(all), Some(part)) if is_hot_partition(part, all) && busy >= Some(BUSY / 2.0) => {
            let number = queue.count("busiest_partition.number");
            let why = format!(
                "partition {number} of {all} gets {} of the messages, and is busy {} of the time",
                share(part),
                share(busy.unwrap_or(0.0))
            );
            let words = "`competing` spreads a hot key, if order does not matter; more partitions or consumers do not";
            let advice = [change(key("sharing"), words)].into_iter().chain(faster);
            (FindingKind::HotPartition, why, advice.collect())
        }
        (Some(_), _) if queue.count("redelivered") > 0 && queue.count("dead_lettered") == 0 => {
            let words = "give up on a message that keeps failing, as its partition waits for it";
            let advice = vec![change(key("max_deliveries"), words)];
            other(
                "messages that fail block their partitions".to_owned(),
                advice,
            )
        }
        (Some(all), _) => {
            let advice = [change(key("partitions"), "add partitions")]
                .into_iter()
                .chain(faster);
            let why =
                format!("with one message in each partition, it delivers at most {all} at a time");
            other(why, advice.collect())
        }
        (None, _) if settings.is_prefetch_low => {
            let advice = vec![change(
                key("prefetch"),
                "raise it to the consumer's `workers`",
            )];
            other("workers of its consumers get no message".to_owned(), advice)
        }
        (None, _) => other("the cause is not known".to_owned(), Vec::new()),
    }
}
