//! What the files imply and a model need not say: the software that balances its calls, a database's limit of
//! connections, and that gRPC's `timeout` is a deadline. Models that earlier versions imported lack these, and a change
//! may replace a balancer as a whole.

use super::values::{Key, ORDER, Value, Values};

/// Adds to the `wanted` values what the `known` ones imply. Returns the keys that it has added.
pub(super) fn complete(wanted: &mut Values, known: &Values) -> Vec<Key> {
    let mut added = Vec::new();
    for (key @ (item, place), value) in known {
        if wanted.contains_key(key) {
            continue;
        }
        let beside = |place: &str| (item.clone(), place.to_owned());
        let text = match value.name.as_str() {
            "balancer.preset" | "bulkhead.preset" => {
                let owner = place.trim_end_matches(".preset");
                // A kind of balancer without settings is one word.
                if let Some(kind) = wanted.remove(&beside(owner)) {
                    let (name, text) = (format!("{owner}.{}", kind.text), "{}".to_owned());
                    wanted.insert(beside(&name), Value { name, text, ..kind });
                }
                let is_there = |(other, at): &Key| other == item && at.starts_with(owner);
                wanted.keys().any(is_there).then(|| value.text.clone())
            }
            "connections.max" => Some(value.text.clone()),
            name if name.starts_with("pools.") && name.ends_with(".to") => {
                let size = beside(&format!("{}size", place.trim_end_matches("to")));
                wanted.contains_key(&size).then(|| value.text.clone())
            }
            "deadline" => {
                let timeout = beside(&place.replace("deadline", "timeout"));
                let is_renamed = !known.contains_key(&timeout) && wanted.contains_key(&timeout);
                if is_renamed && let Some(order) = wanted.get_mut(&beside(ORDER)) {
                    order.text = order.text.replacen("timeout", "deadline", 1);
                }
                let timeout = is_renamed.then(|| wanted.remove(&timeout)).flatten();
                timeout.map(|it| it.text)
            }
            _ => None,
        };
        if let Some(text) = text {
            let value = value.clone();
            wanted.insert(key.clone(), Value { text, ..value });
            added.push(key.clone());
        }
    }
    added
}
