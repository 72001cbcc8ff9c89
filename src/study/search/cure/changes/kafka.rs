//! The values that Kafka allows.

use super::site::Site;
use crate::is_within;
use model::QueueId;

/// Kafka's `group.min.session.timeout.ms`.
const MIN_SESSION_MS: f64 = 6e3;
/// Kafka's documentation asks for so many heartbeats within a session.
const HEARTBEATS_PER_SESSION: f64 = 3.0;
/// The keys that Kafka lacks.
const LACKING_KEYS: [&str; 6] = [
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
        _ if LACKING_KEYS.iter().any(|lacking| is_within(key, lacking)) => None,
        // With `group.protocol=consumer`, the brokers set it.
        "sharing.exclusive.session" => (!consumers.broker_assigns).then(|| {
            MIN_SESSION_MS.max(HEARTBEATS_PER_SESSION * consumers.heartbeat.as_millis_f64())
        }),
        _ => Some(0.0),
    }
}
