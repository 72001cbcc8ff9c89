//! The bottleneck of a capacity in words.

use crate::units::{only_if, percent};
use study::QUEUEING;
use study::capacity::{Bottleneck, Limit, Resource};

pub use study::is_short;

/// Which service reaches its limit at the capacity, and which of its resources is used up.
pub fn words(it: &Bottleneck) -> String {
    let (service, busy) = (&it.service, percent(it.busy));
    let queue = it.queue.as_deref().unwrap_or_default();
    let role = if it.busy >= QUEUEING {
        "the bottleneck"
    } else {
        "closest to its limit"
    };
    match (it.resource, it.share) {
        _ if let (Some(Limit::RateLimit), Some(call)) = (it.limit, &it.call) => {
            format!("the `rate_limit` in the policy of `{call}` is the bottleneck")
        }
        _ if it.limit == Some(Limit::RateLimit) => {
            format!("the `rate_limit` of `{service}` is {role}: demand is {busy} of the limit")
        }
        _ if it.limit == Some(Limit::Contention) => format!(
            "`contention` at `{service}` is {role}: it needs {busy} of its best throughput, and more requests at once lower that"
        ),
        (Resource::Workers, _) => of_service(it, "workers"),
        (Resource::Cores, _) if let Some(node) = &it.node => {
            let text = format!(
                "node `{node}` is {role}: its cores are {busy} utilized, mostly by `{service}`"
            );
            text + only_if(it.busy >= QUEUEING, "; more instances on it do not help")
        }
        (Resource::Cores, _) => of_service(it, "cores"),
        (Resource::Connections, _) if it.queue.is_some() => format!(
            "the `concurrency_limit` of `{service}` is the bottleneck: it refuses {busy} of the deliveries of `{queue}`"
        ),
        (Resource::Connections, _) => {
            let pool = format!("{service}.{}", it.pool.as_deref().unwrap_or_default());
            let name = it.call.as_ref().unwrap_or(&pool);
            format!("the connections of `{name}` are the bottleneck: {busy} are in use")
                + &only_if(it.call.is_none(), holder(it))
        }
        (Resource::Partition, Some(share)) => format!(
            "one partition of `{queue}` is {role}: it gets {} of the messages, and is {busy} utilized; more \
             consumers do not help",
            percent(share)
        ),
        (Resource::Partition, None) => format!(
            "the number of `partitions` of `{queue}` is {role}: the busiest has a message {busy} of the time"
        ),
        (Resource::Prefetch, _) => {
            format!("the `prefetch` of `{queue}` is {role}: {busy} of it is in use")
        }
        (Resource::Locks, _) => format!(
            "the locks of `{}` are the bottleneck: {busy} of its transactions find a key locked",
            it.transaction.as_ref().unwrap_or(service)
        ),
    }
}

fn of_service(it: &Bottleneck, what: &str) -> String {
    let (service, busy) = (&it.service, percent(it.busy));
    let is_bottleneck = it.busy >= QUEUEING || it.is_full;
    let text = match it.busy_of_all {
        Some(all) if is_bottleneck || it.waiting >= 1.0 => format!(
            "one instance of `{service}` is the bottleneck: its {what} are {busy} utilized, against {} over all instances",
            percent(all)
        ),
        _ if it.limit == Some(Limit::Bursts) => format!(
            "requests queue at `{service}` in bursts: on average, its {what} are {busy} utilized"
        ),
        _ if it.waiting >= 1.0 && it.busy < 0.5 => {
            format!("`{service}` runs out of {what}: {busy} compute, the others wait for responses")
        }
        _ if is_bottleneck => {
            format!("`{service}` is the bottleneck: its {what} are {busy} utilized")
        }
        _ => {
            return format!(
                "the bottleneck is not known: no service is saturated, and the {what} of `{service}` are {busy} utilized"
            );
        }
    };
    text + only_if(it.is_full, ", and its queue is full") + &holder(it)
}

fn holder(it: &Bottleneck) -> String {
    match &it.transaction {
        Some(endpoint) => format!("; `{endpoint}` holds most of them"),
        None => String::new(),
    }
}
