//! The values that presets imply, as a model would write them.

use crate::{FailoverAgent, MessageQueue, Model, Sharing, Sources, effective_layers};
use clock::Duration;
use serde_json::{Value, json};

/// The value at a path. That of a policy, a service or a queue has the keys that its presets imply.
pub fn effective_value(model: &Model, sources: &Sources, path: &str) -> Option<Value> {
    let implied = match Vec::from_iter(path.split('.'))[..] {
        ["policies", name] => return effective_layers(model, name),
        ["services", name] => agent_values(
            model,
            model
                .services
                .iter()
                .position(|service| service.name == name)?,
        ),
        ["queues", name] => queue_values(model.queues.iter().find(|queue| queue.name == name)?),
        _ => Value::Null,
    };
    Some(filled(sources.json(path)?, implied))
}

/// What the preset of a standby implies.
fn agent_values(model: &Model, service: usize) -> Value {
    let keys = match model.services[service].failover_agent() {
        Some(FailoverAgent::Patroni {
            ttl,
            loop_wait,
            retry_timeout,
            ..
        }) => {
            json!({"ttl": time(ttl), "loop_wait": time(loop_wait), "retry_timeout": time(retry_timeout)})
        }
        Some(FailoverAgent::Sentinel { down_after }) => json!({"down_after": time(down_after)}),
        Some(FailoverAgent::Consul(lock)) => {
            json!({"ttl": time(lock.ttl), "lock_delay": time(lock.lock_delay)})
        }
        None => Value::Null,
    };
    json!({"replication": keys})
}

/// What the preset of a queue implies.
fn queue_values(queue: &MessageQueue) -> Value {
    json!({
        "prefetch": queue.prefetch,
        "partitions": queue.partitions,
        "ack_timeout": time(queue.ack_timeout),
        "max_deliveries": queue.max_deliveries,
        "sharing": match queue.sharing {
            Sharing::Exclusive { session, .. } => json!({"exclusive": {"session": time(session)}}),
            Sharing::Competing => Value::Null,
        },
        "replicas": queue.broker.map(|_| json!({"count": queue.replicas.count, "session": time(queue.replicas.session)})),
        "producer": {
            "timeout": time(queue.producer.timeout),
            "idempotent": queue.producer.idempotent,
            "batch_size": queue.batching.map(|producer| format!("{}B", producer.batch_size)),
            "delivery_timeout": queue.batching.and_then(|producer| time(producer.delivery_timeout)),
        },
    })
}

fn time(length: Duration) -> Option<String> {
    (length < Duration::MAX).then(|| length.to_string())
}

/// A value with the keys that it lacks.
fn filled(own: Value, implied: Value) -> Value {
    match (own, implied) {
        (Value::Object(mut own), Value::Object(implied)) => {
            for (key, value) in implied.into_iter().filter(|(_, value)| !value.is_null()) {
                let known = own.remove(&key).unwrap_or_default();
                own.insert(key, filled(known, value));
            }
            own.into()
        }
        (Value::Null, implied) => implied,
        (own, _) => own,
    }
}
