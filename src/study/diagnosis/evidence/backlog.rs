//! How a message queue falls behind.

use crate::units::count;
use measure::figures::busiest::is_hot_partition;
use measure::key::{Figure, MetricKey};
use record::replication::of_maximum;
use record::{ObjectiveRecord, RunRecord};

/// A smaller backlog is part of normal operation.
const MIN_BACKLOG: f64 = 20.0;
/// A backlog that grows steadily ends at twice its mean; from this factor on it counts as growing.
const GROWS: f64 = 1.5;
/// One that ends below this share of its peak has begun to fall.
const STILL: f64 = 0.95;
/// A queue may be why orders are late if its messages take this share of their time.
const OF_AN_ORDER: f64 = 0.25;
/// How the queue fails to keep up; `None` if it does not.
pub(crate) fn state(record: &RunRecord, name: &str) -> Option<String> {
    let queue = record.queues.get(name)?;
    let (max, end) = (queue.mean("depth.max")?, queue.mean("depth.end")?);
    let (lost, refused) = (
        queue.count("dropped") + queue.count("expired"),
        queue.count("refused"),
    );
    let subject = format!("queues.{name}");
    let mut missed = record
        .slo
        .iter()
        .filter(|it| it.workload == subject && !it.met && it.value.is_some());
    let (is_missed, dead) = (
        missed.clone().next().is_some(),
        queue.count("dead_lettered"),
    );

    let grew = end >= 0.8 * queue.mean("unhandled.max").unwrap_or(max)
        && queue.count("drain.unfinished") > 0
        && end >= GROWS * queue.mean("depth.mean")?;
    if grew && end >= MIN_BACKLOG || missed.any(|slo| MetricKey::from(slo).figure == Figure::Growth)
    {
        Some(if end < STILL * max {
            let [max, end] = [max, end].map(count);
            format!("the backlog of `{name}` reaches {max}, and {end} are left")
        } else {
            format!("the backlog of `{name}` grows to {}", count(end))
        })
    } else if lost > 0 {
        Some(format!(
            "`{name}` falls behind, and {} messages expire, or are dropped or purged",
            count(lost as f64)
        ))
    } else if refused > 0 {
        Some(format!(
            "`{name}` refuses {} attempts to publish",
            count(refused as f64)
        ))
    } else if dead > 0 && is_missed {
        Some(format!(
            "{} messages of `{name}` become dead letters",
            count(dead as f64)
        ))
    } else if !is_missed
        && queue.count("redelivered") > queue.count("published").max(MIN_BACKLOG as u64)
    {
        Some(format!("messages of `{name}` keep coming back"))
    } else {
        let is_late_order = |it: &ObjectiveRecord| {
            matches!(MetricKey::from(it).figure, Figure::Completion(_))
                && it.value > Some(it.target)
                && queue.mean("delay_ms.p99") > Some(OF_AN_ORDER * it.target)
        };
        let is_missed = is_missed || max >= MIN_BACKLOG && record.slo.iter().any(is_late_order);
        let max = count(queue.maximum("depth.max")?);
        is_missed.then(|| {
            format!(
                "messages of `{name}` are delayed, with up to {max} in the queue{}",
                of_maximum(record, queue, "depth.max")
            )
        })
    }
}

/// The number of the partitions of a queue, if they are `exclusive`.
pub(crate) fn partitions(record: &RunRecord, name: &str) -> Option<u32> {
    let settings = record.causes.settings.as_ref()?;
    settings.queues.get(name)?.partitions
}

/// The number of a partition that gets far more than its share of the messages, and that share.
pub(crate) fn hot_partition(record: &RunRecord, name: &str) -> Option<(u64, f64)> {
    let partitions = partitions(record, name)?;
    let queue = record.queues.get(name)?;
    let share = queue
        .mean("busiest_partition.share")
        .filter(|share| is_hot_partition(*share, partitions))?;
    Some((queue.count("busiest_partition.number"), share))
}
