//! Messages that wait, come back, or find no room.

use super::case::Case;
use super::instances::scale_down;
use super::rows;
use super::rule::Rule;
use crate::content::explanation::RootKind as K;
use crate::evidence::backlog;
use record::edge;
use record::mechanism::Mechanism as M;

pub(super) const RULES: &[Rule] = &[
    Rule::new(
        M::Partition,
        K::Limit,
        "messages of {at} wait behind others in their partition",
    )
    .time("behind others in a partition of {at}")
    .told(behind_others)
    .besides(&[hot_partition, Case::missing_timeout])
    .rows(rows::BACKLOG),
    Rule::new(
        M::Prefetch,
        K::Limit,
        "messages of {at} wait for a free consumer",
    )
    .time("waiting for a consumer of {at}")
    .told(behind_others)
    .besides(&[Case::missing_timeout])
    .rows(rows::BACKLOG),
    Rule::new(M::Poll, K::Limit, "messages of {at} wait for the next poll").rows(rows::BACKLOG),
    Rule::new(
        M::NoConsumer,
        K::Limit,
        "messages of {at} have no consumer assigned",
    )
    .time("without a consumer of {at}")
    .told(with_reason)
    .besides(&[scale_down])
    .rows(rows::BACKLOG),
    Rule::new(
        M::Redelivery,
        K::Limit,
        "messages of {at} are delivered again",
    )
    .time("redelivery in {at}")
    .told(with_reason)
    .besides(&[scale_down])
    .rows(rows::BACKLOG),
    Rule::new(
        M::Broker,
        K::QueueFull,
        "the queue {at} is paused or unavailable",
    )
    .told(with_reason)
    .besides(&[scale_down])
    .rows(rows::BACKLOG),
    Rule::new(
        M::Messaging,
        K::QueueFull,
        "messages of {at} are not acknowledged in time",
    )
    .time("messaging of {at}")
    .rows(rows::BACKLOG),
    Rule::new(M::Poison, K::Limit, "{at} has poison messages")
        .told(poison)
        .rows(rows::BACKLOG),
    Rule::new(M::QueueFull, K::QueueFull, "the queue {at} is full")
        .label("{at} accepts no more messages")
        .told(|case| Some(format!("{}, and stops its producers", case.clause)))
        .rows(rows::BACKLOG),
];

fn behind_others(case: &Case<'_>) -> Option<String> {
    let ahead = match (case.awaited(), &case.behind) {
        (Some(call), _) => format!("those ahead wait for `{}`", edge::target(call)),
        (None, Some((_, behind))) => format!("for those ahead, {behind}"),
        (None, None) => return None,
    };
    Some(format!("{}: {ahead}", case.clause))
}

fn hot_partition(case: &Case<'_>) -> Option<String> {
    let (number, _) = backlog::hot_partition(case.view.record, case.at)?;
    Some(format!(
        "partition {number} gets far more than its share of the messages"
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
    Some(format!("{}, because {why}", case.clause))
}

fn poison(case: &Case<'_>) -> Option<String> {
    backlog::partitions(case.view.record, case.at)?;
    Some(format!("{}, which block their partitions", case.clause))
}
