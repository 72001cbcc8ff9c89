//! Recipes for consumer groups and replicas, and the values that Kafka allows.

use super::site::Site;
use crate::search::cure::change::{Caveat, Lever};
use crate::search::is_within;
use clock::Duration;
use model::{MessageQueue, QueueId, RebalanceProtocol, Set, Sharing};
use serde_json::Value;

/// Kafka's `group.min.session.timeout.ms`.
const MIN_SESSION_MS: f64 = 6e3;
/// Kafka's documentation asks for so many heartbeats within a session.
const HEARTBEATS_PER_SESSION: f64 = 3.0;
/// The fewest with which a majority survives the loss of one.
const REPLICAS: u32 = 3;
/// The keys that Kafka lacks, or that the recipes here change.
const RESERVED_KEYS: [&str; 7] = [
    "sharing.exclusive.rebalance",
    "discipline",
    "capacity",
    "when_full",
    "requeue",
    "poll_every",
    "producer.retries",
];

/// The lowest amount that a fix may give a key of a queue; `None` if it must not move the key by its role alone.
pub(super) fn least(site: &Site<'_>, id: QueueId, key: &str) -> Option<f64> {
    let queue = &site.model.queues[id];
    let consumers = queue.poll_loop;
    match key {
        "concurrency" => consumers.concurrency.map(|_| 0.0),
        // A message that a single replica has is lost with it.
        "replicas.min_in_sync" => Some(2.0),
        _ if !queue.is_kafka => Some(0.0),
        _ if RESERVED_KEYS
            .iter()
            .any(|reserved| is_within(key, reserved)) =>
        {
            None
        }
        // With `group.protocol=consumer`, the brokers set it.
        "sharing.exclusive.session" => (!consumers.broker_assigns).then(|| {
            MIN_SESSION_MS.max(HEARTBEATS_PER_SESSION * consumers.heartbeat.as_millis_f64())
        }),
        _ => Some(0.0),
    }
}

/// Sets a key in a map, which may be written as only the value of its key `short`.
fn set_within(site: &Site<'_>, map: &str, short: &str, key: &str, value: impl ToString) -> Set {
    let value = value.to_string();
    match map.split('.').fold(&site.value, |value, key| &value[key]) {
        Value::Null | Value::Object(_) => site.set(&format!("{map}.{key}"), value),
        _ if key == short => site.set(map, value),
        known => site.set(map, format!("{{{short}: {known}, {key}: {value}}}")),
    }
}

fn set_rebalance(site: &Site<'_>, key: &str, value: &str) -> Set {
    set_within(site, "sharing.exclusive.rebalance", "takes", key, value)
}

fn session(queue: &MessageQueue) -> Option<Duration> {
    match queue.sharing {
        Sharing::Exclusive { session, .. } => Some(session).filter(|session| !session.is_zero()),
        Sharing::Competing => None,
    }
}

pub(super) fn static_members(site: &Site<'_>, id: QueueId) -> Option<Lever> {
    let queue = &site.model.queues[id];
    session(queue).filter(|_| !queue.static_members)?;
    let lever = site.switch(
        "give the consumers of",
        "static membership",
        [set_rebalance(site, "static", "true")],
    );
    Some(lever.but(Caveat::Assumes(
        "each instance has an id of its own that survives a restart, as in a StatefulSet",
    )))
}

/// The other assignor of the classic protocol.
pub(super) fn other_assignor(site: &Site<'_>, id: QueueId) -> Option<Lever> {
    let queue = &site.model.queues[id];
    session(queue).filter(|_| queue.is_kafka && !queue.poll_loop.broker_assigns)?;
    let other = match queue.rebalance_protocol {
        RebalanceProtocol::Eager => "cooperative",
        RebalanceProtocol::Cooperative => "eager",
    };
    Some(site.switch(
        format!("use {other} rebalancing for"),
        "",
        [set_rebalance(site, "protocol", other)],
    ))
}

pub(super) fn replicate(site: &Site<'_>, id: QueueId) -> Option<Lever> {
    let queue = &site.model.queues[id];
    let count = site.model.services[queue.broker?].instances.min(REPLICAS);
    let set = set_within(site, "replicas", "count", "count", count);
    (queue.replicas.count < count).then(|| site.switch("give", format!("{count} replicas"), [set]))
}
