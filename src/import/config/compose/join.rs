//! Merges two definitions of a Compose service (`docker compose -f a -f b`, `extends`) by the rules of the Compose
//! specification.

use crate::document::yaml::{OVERRIDE, RESET};
use crate::document::{Node, Value};

/// The values of both, those of `later` where they contradict each other. `key` is the one that they belong to.
pub(super) fn merged(first: &Node, later: &Node, key: &str) -> Node {
    const WHOLE: [&str; 3] = ["command", "entrypoint", "test"];
    // These may be a list in one file and a map in the other.
    const MAPS: [&str; 5] = ["environment", "labels", "depends_on", "networks", "args"];
    // These may be a single text in place of a list.
    const LISTS: [&str; 2] = ["env_file", "dns"];
    let value = match (&first.value, &later.value) {
        (_, Value::Null) if !WHOLE.contains(&key) => return first.clone(),
        (Value::Null, _) => return later.clone(),
        _ if WHOLE.contains(&key) || is_tagged(later) || is_tagged(first) => return later.clone(),
        (Value::List(_), Value::List(_) | Value::Map(_)) if MAPS.contains(&key) => {
            return merged(&as_map(first), later, key);
        }
        (Value::Map(_), Value::List(_)) if MAPS.contains(&key) => {
            return merged(first, &as_map(later), key);
        }
        (Value::Text(_), Value::Map(_)) if key == "build" => {
            let context = Value::Map(vec![("context".to_owned(), first.clone())]);
            return merged(&first.with(context), later, key);
        }
        (Value::Map(_), Value::Map(_)) => {
            let mut entries = first.entries().to_vec();
            for (key, value) in later.entries() {
                match entries.iter_mut().find(|(known, _)| known == key) {
                    Some((_, known)) => *known = merged(known, value, key),
                    None => entries.push((key.clone(), value.clone())),
                }
            }
            Value::Map(entries)
        }
        (Value::List(_), Value::List(_)) => appended(first, later, key),
        _ if LISTS.contains(&key) => appended(first, later, key),
        _ => return later.clone(),
    };
    first.with(value)
}

/// The items of both. A later mount replaces one at the same place.
fn appended(first: &Node, later: &Node, key: &str) -> Value {
    fn target(mount: &Node) -> Option<&str> {
        let short = || {
            mount
                .text()
                .map(|text| text.split(':').nth(1).unwrap_or(text))
        };
        mount.get("target").text().or_else(short)
    }
    let is_mount = matches!(key, "volumes" | "configs" | "secrets");
    let same = |one: &Node, other: &Node| {
        one.value == other.value
            || is_mount && target(one).is_some() && target(one) == target(other)
    };
    let kept = first.items().iter();
    let kept = kept.filter(|item| !later.items().iter().any(|other| same(item, other)));
    Value::List(kept.chain(later.items()).cloned().collect())
}

fn is_tagged(node: &Node) -> bool {
    matches!(node.entries(), [(key, _)] if key == RESET || key == OVERRIDE)
}

/// Removes what is tagged `!reset`, and the tags `!override`, once all is merged.
pub(super) fn remove_tags(node: &mut Node) {
    node.walk_mut(&mut |node| {
        if let [(key, inner)] = node.entries()
            && key == OVERRIDE
        {
            *node = inner.clone();
        }
        if let Value::Map(entries) = &mut node.value {
            entries.retain(|(_, value)| !is_reset(value));
        }
    });
}

pub(super) fn is_reset(node: &Node) -> bool {
    matches!(node.entries(), [(key, _)] if key == RESET)
}

/// `[A=1, b]` as `{A: 1, b: }`. A map stays as it is.
pub(super) fn as_map(list: &Node) -> Node {
    if !matches!(list.value, Value::List(_)) {
        return list.clone();
    }
    let entry = |item: &Node| match item.str().split_once('=') {
        Some((key, value)) => (key.to_owned(), item.with(Value::Text(value.to_owned()))),
        None => (item.str().to_owned(), item.with(Value::Null)),
    };
    list.with(Value::Map(list.items().iter().map(entry).collect()))
}
