//! Mechanisms in words.

use super::diagnosis::Reason;
use super::view::View;
use crate::record::mechanism::Mechanism as M;
use crate::record::{Feature, edge};
use itertools::Itertools;

/// What a mechanism does at its place, as a clause.
pub(super) fn clause(Reason { mechanism, at }: &Reason) -> String {
    let (caller, target, service) = (edge::caller(at), edge::target(at), edge::callee(at));
    match mechanism {
        M::SelfTime => format!("the time goes into the work of {at} itself"),
        M::ColdCode => format!("instances of {at} are slow while they warm up"),
        M::Wait => format!("the time goes into a `wait` step of {at}"),
        M::Network => format!("the network between {caller} and {target} is slow"),
        M::Replication => format!("{at} takes too long to replicate writes"),
        M::Transaction => format!("the transactions of {at} do not commit in time"),
        M::Messaging => format!("messages of {at} are not acknowledged in time"),
        M::Cores | M::Workers => format!("{at} is overloaded"),
        M::NodeCores => format!("{at} waits for the cores of its node"),
        M::HotInstance => format!("some instances of {at} are overloaded"),
        M::Pool => format!("the pool {at} is exhausted"),
        M::Bulkhead => format!("the bulkhead of {caller} for {target} is full"),
        M::ConcurrencyLimit => format!("the concurrency limit of {caller} for {target} is reached"),
        M::LoadShedding => format!("the admission control of {at} sheds load"),
        M::Lock => format!("transactions contend for the same locks at {at}"),
        M::Partition => format!("messages of {at} wait behind others in their partition"),
        M::Prefetch => format!("messages of {at} wait for a free consumer"),
        M::Deadlock => format!("{at} is deadlocked"),
        M::CircuitBreaker => {
            format!("the circuit breaker of {caller} is open and rejects calls to {target}")
        }
        M::TrialCalls => format!(
            "the circuit breaker of {caller} rejects calls to {target} while it waits for its half-open trial calls"
        ),
        M::Throttle => format!("{caller} throttles its calls to {target}"),
        M::Ejection => format!("outlier ejection leaves {caller} no instance of {service}"),
        M::Backoff => format!("{caller} waits in the backoff between retries of {target}"),
        M::Retries => format!("{caller} retries {target}"),
        M::Redelivery => format!("messages of {at} are delivered again"),
        M::AbandonedWork => format!("{at} works on requests whose callers have given up"),
        M::RateLimit if caller != target => {
            format!("calls to {target} exceed the rate limit of {caller}")
        }
        M::RateLimit => format!("requests exceed the rate limit of {at}"),
        M::Blocked => format!("{at} refuses requests by a rule"),
        M::CpuThrottling => format!("{at} is throttled by its CPU limit"),
        M::Contention => format!("concurrent requests slow each other down at {at}"),
        M::MemoryPressure => format!("{at} is slowed down by memory pressure"),
        M::OutOfMemory => format!("instances of {service} run out of memory"),
        M::Leak => format!("{at} leaks memory or connections"),
        M::Connections => format!("{at} refuses or closes connections"),
        M::Errors => format!("{at} returns errors"),
        M::Conflict => format!("conditional writes of {at} conflict"),
        M::Poison => format!("{at} has poison messages"),
        M::InDoubt => format!("a transaction in doubt holds locks at {at}"),
        M::Participant => format!("a participant of the transactions of {at} is unavailable"),
        M::Down => format!("{at} has no instance up"),
        M::InFlight => format!("requests in flight are lost when instances of {at} go down"),
        M::StaleEndpoints => format!("callers keep sending to instances of {at} that are gone"),
        M::NoEndpoints => format!("{caller} knows of no ready instance of {service}"),
        M::Restarts => format!("a probe restarts the instances of {service}"),
        M::Exits => format!("instances of {service} exit by themselves"),
        M::NoRoom => format!("instances of {service} fit on no node"),
        M::CannotStart => format!("instances of {service} cannot start"),
        M::ColdStart => format!("requests wait for an instance of {at} to start"),
        M::Paused => format!("an instance of {at} is paused, and still gets requests"),
        M::Failover => format!("{at} is failing over"),
        M::ReadOnly => format!("writes still reach the old, read-only primary of {at}"),
        M::PacketLoss => format!(
            "packets between {caller} and {target} are lost, and {caller} waits until it times out"
        ),
        M::QueueFull => format!("the queue {at} is full"),
        M::Broker => format!("the broker of {at} is unavailable"),
        M::NoConsumer => format!("messages of {at} have no consumer assigned"),
        M::Poll => format!("messages of {at} wait for the next poll"),
        M::Unknown => "the cause is not known".to_owned(),
    }
}

/// The same with the name of the plugin, if one has rejected calls.
pub(super) fn clause_in(view: &View<'_>, reason: &Reason) -> String {
    let call = view
        .call(&reason.at)
        .filter(|_| reason.mechanism == M::Throttle);
    let Some(call) = call.filter(|call| call.implementations().next().is_some()) else {
        return clause(reason);
    };
    let built_in = call
        .layers
        .iter()
        .map(String::as_str)
        .filter(|layer| *layer == "client_throttle");
    let layers = call
        .implementations()
        .chain(built_in)
        .unique()
        .join("` or `");
    format!(
        "the layer `{layers}` of {} rejects calls to {}",
        edge::caller(&reason.at),
        edge::target(&reason.at)
    )
}

/// The label of a root, which charts and tables show.
pub(super) fn label(reason @ Reason { mechanism, at }: &Reason) -> String {
    let (caller, target, service) = (edge::caller(at), edge::target(at), edge::callee(at));
    match mechanism {
        M::Workers | M::Cores => format!("overload at {at}"),
        M::HotInstance => format!("overload at some instances of {at}"),
        M::SelfTime | M::Wait => format!("{service} responds too slowly"),
        M::Errors => format!("{service} fails by itself"),
        M::Pool => format!("connection pool {at}"),
        M::Bulkhead => format!("bulkhead of {caller} to {target}"),
        M::ConcurrencyLimit => format!("concurrency limit of {caller} to {target}"),
        M::RateLimit if caller != target => format!("rate limit of {caller} to {target}"),
        M::RateLimit | M::LoadShedding | M::Blocked => format!("admission limit of {at}"),
        M::Lock => format!("locked keys at {at}"),
        M::Deadlock if at.contains('.') => format!("deadlock of the connections of {at}"),
        M::Deadlock => format!("deadlock of the workers of {at}"),
        M::QueueFull => format!("{at} accepts no more messages"),
        _ => clause(reason),
    }
}

/// An overload by far more requests than a workload usually sends.
pub(super) fn spike(workload: &str, service: &str) -> String {
    format!("a traffic spike of {workload} overloads {service}")
}

/// What time is spent on, as a noun.
pub(super) fn time_spent(reason @ Reason { mechanism, at }: &Reason) -> String {
    let (caller, target) = (edge::caller(at), edge::target(at));
    match mechanism {
        M::SelfTime => format!("self time of {at}"),
        M::ColdCode => format!("self time of {at} while it warms up"),
        M::Wait => format!("`wait` steps of {at}"),
        M::Network => format!("network from {caller} to {target}"),
        M::Replication => format!("replication of {at}"),
        M::Transaction => format!("commit protocol of {at}"),
        M::Messaging => format!("messaging of {at}"),
        M::Cores => format!("waiting for a core of {at}"),
        M::NodeCores => format!("{at} on a crowded node"),
        M::CpuThrottling => format!("{at} under its CPU limit"),
        M::Workers | M::HotInstance => format!("queueing at {at}"),
        M::Pool => format!("waiting for the pool {at}"),
        M::Bulkhead => format!("bulkhead for {target}"),
        M::RateLimit => format!("rate limit for {target}"),
        M::Lock | M::InDoubt => format!("waiting for locks at {at}"),
        M::Partition => format!("behind others in a partition of {at}"),
        M::Prefetch => format!("waiting for a consumer of {at}"),
        M::Backoff => format!("retry backoff for {target}"),
        M::Redelivery => format!("redelivery in {at}"),
        M::PacketLoss => format!("waiting for lost packets of {target}"),
        M::Down | M::InFlight | M::StaleEndpoints => format!("waiting for a dead instance of {at}"),
        M::Paused => format!("waiting for a paused instance of {at}"),
        M::Failover => format!("failover of {at}"),
        M::Unknown => "other".to_owned(),
        _ => clause(reason),
    }
}

/// The setting of a service that spreads its load unevenly, if it has one.
pub(super) fn imbalance(view: &View<'_>, service: &str) -> &'static str {
    let settings = [
        (Feature::Replication, "; requests go to its leader"),
        (Feature::Shards, "; each tenant stays in its shard"),
        (Feature::Weights, "; its balancer has weights"),
        (Feature::Connections, "; callers keep their connections"),
        (Feature::Hashing, "; its balancer hashes keys"),
    ];
    let mut used = settings
        .into_iter()
        .filter(|(feature, _)| view.has(service, *feature));
    used.next().map_or("", |(_, words)| words)
}
