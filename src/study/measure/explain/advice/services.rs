//! Advice about the instances of a service: how many there are, how load is spread over them, and how they start.

use super::{at, calls, change, lifecycle};
use crate::measure::explain::findings::is_hot;
use crate::measure::explain::record::Advice;
use crate::measure::explain::view::View;
use crate::record::{Cause, CauseKind, Feature, Value, edge};

/// The seconds within which a group is expected to have elected its first leader.
const FIRST_ELECTION_S: f64 = 10.0;

/// The key that makes a single instance do more.
fn size(view: &View<'_>, service: &str, words: &str) -> Advice {
    let has_cores = view.has(service, Feature::Cores);
    at(service, if has_cores { "cores" } else { "workers" }, words)
}

/// Against an overload of a service.
pub(in crate::measure::explain) fn capacity(view: &View<'_>, service: &str) -> Vec<Advice> {
    let is_uneven = !view.is_busy(service) && is_hot(view.record, service);
    if is_uneven || view.has(service, Feature::Replication) || view.has(service, Feature::Standby) {
        return spread(view, service);
    }
    let mut advice = Vec::new();
    if view.has(service, Feature::Contention) {
        let words = "lower it if it is beyond the peak of `contention`, where requests slow each other down";
        advice.push(at(service, "workers", words));
    }
    if view.has(service, Feature::Batching) {
        advice.push(at(
            service,
            "batching.max_size",
            "raise it, so that more requests share the fixed time of a batch",
        ));
    }
    let wanted = view.of(service, |it| &it.instances);
    let max = view.max_instances(service).map(f64::from);
    match wanted {
        None => advice.push(at(service, "instances", "add instances")),
        Some(_) if view.instances_up(service).is_some() => {
            let words = "shorten it: the instances that the autoscaler added are not ready yet";
            advice.extend(lifecycle::spare(view, service));
            advice.push(at(service, "startup", words));
            advice.push(at(service, "autoscale.min", "keep more instances ready"));
        }
        Some(wanted) if Some(wanted + 0.5) > max => {
            advice.push(at(
                service,
                "autoscale.max",
                "raise it: the autoscaler has reached it",
            ));
        }
        Some(_) => {
            let words = "raise `min` or lower its target: it has not asked for enough instances";
            advice.push(at(service, "autoscale", words));
        }
    }
    let served = view.of(service, |it| &it.completed);
    let is_swamped = served < view.of(service, |it| &it.arrivals).map(|it| it / 4.0);
    if view.has(service, Feature::Cores) && is_swamped {
        let words =
            "add a `concurrency_limit`: so many requests share the cores that few finish in time";
        advice.push(at(service, "admission", words));
    }
    advice
}

/// Against one instance of a service that has more load than the others.
pub(in crate::measure::explain) fn spread(view: &View<'_>, service: &str) -> Vec<Advice> {
    let has = |feature| view.has(service, feature);
    let larger = size(view, service, "raise it: more instances do not help");
    let balancer = |words| at(service, "balancer", words);
    if has(Feature::Replication) {
        let words = "`any` lets the followers answer reads";
        vec![larger, at(service, "replication.reads", words)]
    } else if has(Feature::Standby) {
        vec![larger]
    } else if has(Feature::Shards) {
        let words = "limit each key, so that one tenant cannot fill its shard";
        let fair = "with `fair`, the other tenants of an instance do not wait behind that one";
        vec![
            at(service, "admission", words),
            at(service, "queue.discipline", fair),
        ]
    } else if has(Feature::Hashing) {
        let words = "a hot key stays on one instance: use one that does not hash, or limit each key in `admission`";
        vec![balancer(words), larger]
    } else if has(Feature::Connections) {
        vec![balancer(
            "open more `connections`, give them a `lifetime`, or balance each request",
        )]
    } else if has(Feature::Weights) {
        vec![balancer("make the weights more even")]
    } else if has(Feature::Zones) {
        vec![balancer(
            "it keeps requests in their zone: let it use all zones, or place instances where the callers are",
        )]
    } else if has(Feature::Partitions) {
        vec![size(
            view,
            service,
            "raise it: its partitions bring more than it can handle",
        )]
    } else if has(Feature::WarmUp) {
        warm_up(view, service)
    } else if has(Feature::Ejection) && view.record.services[service].count("ejections") > 0 {
        let words = "lower `max_ejection`: the instances that are left cannot take the load";
        vec![at(service, "outlier_ejection", words)]
    } else {
        vec![balancer(
            "`least_requests` sends less to an instance that is slow",
        )]
    }
}

/// Against cold code.
pub(super) fn warm_up(view: &View<'_>, service: &str) -> Vec<Advice> {
    let words = if view.has(service, Feature::SlowStart) {
        "lengthen `slow_start`, or use `least_requests`, so that a cold instance gets less"
    } else {
        "add `slow_start`, or use `least_requests`, so that a cold instance gets less"
    };
    let has_others = view.max_instances(service) > Some(1);
    let balancer = has_others.then(|| at(service, "balancer", words));
    let warm = at(
        service,
        "warm_up",
        "warm the code up before an instance takes requests",
    );
    balancer.into_iter().chain([warm]).collect()
}

/// The call of the start-up steps of a service that failed most often, or else hangs most often.
pub(in crate::measure::explain) fn startup_call<'a>(
    view: &View<'a>,
    service: &str,
) -> Option<&'a str> {
    let calls = view.record.calls.iter().filter(|(call, _)| {
        edge::caller(call) == service && view.call(call).is_some_and(|it| it.is_at_startup)
    });
    let worst = calls.max_by_key(|(_, it)| (it.failed(), it.count("in_flight")));
    worst.map(|(call, _)| call.as_str())
}

/// Against start-up steps that do not succeed.
pub(in crate::measure::explain) fn startup(view: &View<'_>, service: &str) -> Vec<Advice> {
    let steps = at(
        service,
        "startup.steps",
        "start without what is missing: make its call `optional`",
    );
    let Some(call) = startup_call(view, service) else {
        return vec![steps];
    };
    let callee = edge::callee(call);
    if !view.is_busy(callee) {
        return vec![steps];
    }
    let words = format!("raise it: the starting instances overload {callee}");
    let mut advice = vec![at(service, "startup.retry", words)];
    let timeout = calls::layer(view, call, "timeout");
    advice.extend(timeout.map(|key| change(key, "raise it, so that a start waits for its turn")));
    advice.extend(capacity(view, callee));
    advice
}

/// Against requests that find an instance down, or none at all.
pub(super) fn replacement(view: &View<'_>, link: &Cause) -> Option<Advice> {
    let service = edge::callee(&link.at);
    if view.max_instances(service) == Some(1) {
        return Some(at(service, "instances", "add a second one that takes over"));
    }
    if link.what == CauseKind::NoInstance
        && link.due_to.is_none()
        && view.has(service, Feature::Readiness)
    {
        let words = "raise its `timeout` or `failures`: a probe that waits in the queue fails when an instance is only busy";
        return Some(at(service, "discovery.kubernetes.readiness", words));
    }
    let has_others = view
        .of(service, |it| &it.instances_up)
        .is_none_or(|up| up >= 0.5);
    let words = match link.what {
        _ if !has_others => {
            let words = "all are down at once: place some where the fault does not reach";
            return Some(at(service, "instances", words));
        }
        CauseKind::NoInstance => {
            "callers avoid instances that are up: remove them later, or take them back sooner"
        }
        _ if view.has(service, Feature::Discovery) => {
            "shorten the time until callers know that an instance is down"
        }
        _ => "add it, or `outlier_ejection`: callers keep sending to instances that are down",
    };
    Some(at(service, "discovery", words))
}

/// Against an instance that stands still.
pub(super) fn avoidance(view: &View<'_>, service: &str) -> Option<Advice> {
    if view.max_instances(service) == Some(1) {
        return Some(at(service, "instances", "add a second one that takes over"));
    }
    Some(at(
        service,
        "balancer",
        "`least_requests` sends less to an instance that does not answer",
    ))
}

/// Whether half of the replicas of a replicated service are down, or more.
pub(super) fn lacks_majority(view: &View<'_>, service: &str) -> bool {
    let up = view.instances_up(service);
    view.has(service, Feature::Replication) && up.is_some_and(|(up, all)| 2.0 * up <= all)
}

/// Against a replicated service that has no leader, or does not commit.
pub(super) fn leadership(view: &View<'_>, link: &Cause) -> Vec<Advice> {
    let service = edge::callee(&link.at);
    if lacks_majority(view, service) {
        let words =
            "no majority is left: place the replicas so that one fault takes fewer than half";
        return vec![at(service, "instances", words)];
    }
    if link.what == CauseKind::Replicating {
        let words =
            "a commit waits for the disks and the network of a majority: see `force` and `send`";
        return vec![at(service, "replication", words)];
    }
    let group = view.record.groups.get(service);
    // No fault has taken a leader away, and there is none long after the start.
    if link.due_to.is_none()
        && (view.start_s() > FIRST_ELECTION_S || group.is_some_and(|it| it.count("elections") == 0))
    {
        let words = "raise it well above a round trip between the replicas: elections begin before a leader is heard";
        return vec![at(service, "replication.election_timeout", words)];
    }
    let lacks_pre_vote = group.and_then(|it| it.get("pre_vote")) == Some(&Value::Flag(false));
    let pieces = [
        (
            "election_timeout",
            "shorten it, but keep it well above `heartbeat`",
        ),
        (
            "failover_buffer",
            "let requests wait until a leader is elected",
        ),
        (
            "pre_vote",
            "turn it on: replicas that cannot win delay the election of one that can",
        ),
    ];
    let pieces = pieces.into_iter().take(if lacks_pre_vote { 3 } else { 2 });
    let advice = pieces.map(|(key, words)| at(service, &format!("replication.{key}"), words));
    advice.collect()
}
