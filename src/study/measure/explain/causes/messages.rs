//! Messages that wait, come back, or find no room.

use super::case::Case;
use super::instances::scale_down;
use super::rule::Rule;
use crate::measure::explain::content::explanation::RootKind as K;
use crate::measure::explain::evidence::backlog;
use crate::measure::explain::units::{duration, figure, sentences, share};
use crate::record::edge;
use crate::record::mechanism::Mechanism as M;
use crate::record::replication::of_maximum;

pub(super) const RULES: &[Rule] = &[
    Rule::new(
        M::Partition,
        K::Limit,
        "messages of {at} wait behind others in their partition",
    )
    .time("behind others in a partition of {at}")
    .told(behind_others),
    Rule::new(
        M::Prefetch,
        K::Limit,
        "messages of {at} wait for a free consumer",
    )
    .time("waiting for a consumer of {at}")
    .told(behind_others),
    Rule::new(M::Poll, K::Limit, "messages of {at} wait for the next poll"),
    Rule::new(
        M::NoConsumer,
        K::Limit,
        "messages of {at} have no consumer assigned",
    )
    .time("without a consumer of {at}")
    .told(with_reason),
    Rule::new(
        M::Redelivery,
        K::Limit,
        "messages of {at} are delivered again",
    )
    .time("redelivery in {at}")
    .told(with_reason),
    Rule::new(
        M::Broker,
        K::QueueFull,
        "the queue {at} is paused or unavailable",
    )
    .told(with_reason),
    Rule::new(
        M::Messaging,
        K::QueueFull,
        "messages of {at} are not acknowledged in time",
    )
    .time("messaging of {at}"),
    Rule::new(M::Poison, K::Limit, "{at} has poison messages").told(poison),
    Rule::new(M::QueueFull, K::QueueFull, "the queue {at} is full")
        .label("{at} accepts no more messages")
        .told(queue_full),
];

fn behind_others(case: &Case<'_>) -> Option<String> {
    let ahead = match (case.awaited(), &case.behind) {
        (Some(call), _) => format!("those ahead wait for `{}`", edge::target(call)),
        (None, Some((_, behind))) => format!("for those ahead, {behind}"),
        (None, None) => "it is not known what those ahead wait for".to_owned(),
    };
    let hot = backlog::hot_partition(case.view.record, case.at)
        .filter(|_| case.mechanism == M::Partition);
    let hot = hot
        .map(|(number, part)| format!("partition {number} gets {} of the messages", share(part)));
    Some(sentences(
        format!("{}: {ahead}", case.clause),
        [hot, case.missing_timeout()],
    ))
}

fn with_reason(case: &Case<'_>) -> Option<String> {
    let (behind, clause) = case.behind.as_ref()?;
    let service = &behind.at;
    let why = match behind.mechanism {
        M::Down
            if case
                .view
                .instances_up(service)
                .is_some_and(|(up, _)| up == 0.0) =>
        {
            format!("all instances of `{service}` are down")
        }
        // For a partition, it is enough that one instance is down.
        M::Down => format!("`{service}` has lost an instance"),
        M::InFlight => format!("instances of `{service}` stop in the middle of a job"),
        _ => clause.clone(),
    };
    Some(sentences(
        format!("{}, because {why}", case.clause),
        [scale_down(case)],
    ))
}

fn poison(case: &Case<'_>) -> Option<String> {
    backlog::partitions(case.view.record, case.at)?;
    let longest = case.view.record.queues.get(case.at)?.mean("time_ms.max")?;
    let state = format!("{}, which block their partitions", case.clause);
    Some(sentences(
        state,
        [Some(format!(
            "other messages take up to {}{}",
            duration(longest),
            of_maximum(case.view.record)
        ))],
    ))
}

fn queue_full(case: &Case<'_>) -> Option<String> {
    let rate = case
        .view
        .mean(&case.view.record.series.queues.get(case.at)?.acknowledged)?;
    Some(format!(
        "{}, and stops its producers: its consumers finish {} messages a second",
        case.clause,
        figure(rate)
    ))
}
