//! A model as a tree that tests can change. Every single value is a string, as it is written.

use granit_parser::{Event, Parser};
use serde_json::{Map, Value};

/// Reads YAML without anchors.
pub(crate) fn parse(text: &str) -> Value {
    let mut open = vec![Vec::new()];
    for event in Parser::new_from_str(text) {
        let (event, _) = event.unwrap_or_else(|error| panic!("{error}\n{text}"));
        let value = match event {
            Event::Scalar { value: word, .. } if word == "null" => Value::Null,
            Event::Scalar { value: word, .. } => Value::from(&*word),
            Event::SequenceStart { .. } | Event::MappingStart { .. } => {
                open.push(Vec::new());
                continue;
            }
            Event::SequenceEnd { .. } => Value::Array(open.pop().unwrap()),
            Event::MappingEnd { .. } => {
                let (mut parts, mut map) = (open.pop().unwrap().into_iter(), Map::new());
                while let (Some(key), Some(value)) = (parts.next(), parts.next()) {
                    map.insert(flow(&key), value);
                }
                Value::Object(map)
            }
            _ => continue,
        };
        open.last_mut().unwrap().push(value);
    }
    open.swap_remove(0).swap_remove(0)
}

/// A value on one line.
pub(crate) fn flow(value: &Value) -> String {
    let mut text = String::new();
    write_flow(value, &mut text);
    text
}

fn write_flow(value: &Value, text: &mut String) {
    match value {
        Value::String(word) => text.push_str(word),
        Value::Array(items) => {
            text.push('[');
            for (at, item) in items.iter().enumerate() {
                text.push_str(if at > 0 { ", " } else { "" });
                write_flow(item, text);
            }
            text.push(']');
        }
        Value::Object(map) => {
            text.push('{');
            for (at, (key, item)) in map.iter().enumerate() {
                text.push_str(if at > 0 { ", " } else { "" });
                text.push_str(key);
                text.push_str(": ");
                write_flow(item, text);
            }
            text.push('}');
        }
        other => text.push_str(&other.to_string()),
    }
}

/// The text of a model. It begins with `run`, and has a line for each part of a section and for each key of a service.
pub(crate) fn text_of(model: &Value) -> String {
    let mut sections = Vec::from_iter(model.as_object().unwrap());
    sections.sort_by_key(|(key, _)| *key != "run");
    let mut text = String::new();
    for (key, section) in sections {
        let levels = match key.as_str() {
            "run" => 0,
            "services" => 2,
            _ => 1,
        };
        write_block(key, section, "", levels, &mut text);
    }
    text
}

fn write_block(key: &str, value: &Value, indent: &str, levels: usize, text: &mut String) {
    match value {
        Value::Object(map) if levels > 0 && !map.is_empty() => {
            *text += &format!("{indent}{key}:\n");
            for (key, item) in map {
                write_block(key, item, &format!("{indent}  "), levels - 1, text);
            }
        }
        Value::Array(items) if levels > 0 && !items.is_empty() => {
            *text += &format!("{indent}{key}:\n");
            for item in items {
                *text += &format!("{indent}  - {}\n", flow(item));
            }
        }
        _ => *text += &format!("{indent}{key}: {}\n", flow(value)),
    }
}

/// Changes a map. A key of the patch replaces the value, and `null` removes it. A key that ends in `+` adds to a list, or
/// patches a map. The key `BECOMES` replaces the whole.
pub(crate) fn patch(target: &mut Value, changes: &Value) {
    for (key, value) in changes.as_object().into_iter().flatten() {
        if key == "BECOMES" {
            *target = value.clone();
            return;
        }
        if !target.is_object() {
            *target = Value::Object(Map::new());
        }
        match (key.strip_suffix('+'), value) {
            (Some(key), Value::Array(more)) => match &mut target[key] {
                Value::Array(items) => items.extend_from_slice(more),
                other => *other = value.clone(),
            },
            (Some(key), _) => patch(&mut target[key], value),
            (None, Value::Null) => drop(target.as_object_mut().unwrap().remove(key)),
            (None, _) => target[key] = value.clone(),
        }
    }
}

/// A copy with a [`patch`] that is given as text.
pub(crate) fn patched(model: &Value, changes: &str) -> Value {
    let mut model = model.clone();
    patch(&mut model, &parse(changes));
    model
}

/// The keys of a map, which may be missing.
pub(crate) fn names(map: &Value) -> Vec<String> {
    Vec::from_iter(map.as_object().into_iter().flat_map(Map::keys).cloned())
}

/// Removes one part of a model after the other, as long as what is left still shows something.
pub(crate) fn shrunk(mut model: Value, shows: impl Fn(&Value) -> bool) -> Value {
    // The large parts go first, which makes all further tries quick.
    for depth in [2, 3, 4, usize::MAX] {
        while shrink_within(&mut model, "", depth, &shows) {}
    }
    model
}

fn shrink_within(
    model: &mut Value,
    pointer: &str,
    depth: usize,
    shows: &impl Fn(&Value) -> bool,
) -> bool {
    let mut keys = match model.pointer(pointer) {
        Some(Value::Array(items)) => Vec::from_iter((0..items.len()).map(|at| at.to_string())),
        other => other.map(names).unwrap_or_default(),
    };
    // Without its `run`, a model would last much longer.
    keys.retain(|key| key != "run");
    let mut has_shrunk = false;
    // From the end, so that the other positions of a list stay the same.
    while let Some(key) = keys.pop() {
        let mut smaller = model.clone();
        match smaller.pointer_mut(pointer).unwrap() {
            Value::Array(items) => drop(items.remove(key.parse().unwrap())),
            map => drop(map.as_object_mut().unwrap().remove(&key)),
        }
        if shows(&smaller) {
            (*model, has_shrunk) = (smaller, true);
        } else if depth > 1 {
            has_shrunk |= shrink_within(model, &format!("{pointer}/{key}"), depth - 1, shows);
        }
    }
    has_shrunk
}
