//! A tree to YAML text, or to JSON.

use crate::syntax::quantity::parse_number;
use crate::syntax::tree::{Node, NodeKind};
use serde_json::Value as Json;

/// A value as YAML on one line.
pub(crate) fn flow_yaml(node: &Node) -> String {
    match &node.kind {
        NodeKind::Null | NodeKind::Refused => "null".to_owned(),
        NodeKind::Scalar(scalar) if scalar.plain => scalar.text.clone(),
        // A JSON text is a double-quoted YAML text.
        NodeKind::Scalar(scalar) => Json::from(scalar.text.as_str()).to_string(),
        NodeKind::List(items) => {
            let items: Vec<String> = items.iter().map(within).collect();
            format!("[{}]", items.join(", "))
        }
        NodeKind::Map(entries) => {
            let entries: Vec<String> = entries
                .iter()
                .map(|(key, value)| format!("{}: {}", word(&key.text), within(value)))
                .collect();
            format!("{{{}}}", entries.join(", "))
        }
    }
}

/// A value as JSON. Numbers and booleans are those that JSON writes in the same way.
pub(crate) fn json(node: &Node) -> Json {
    match &node.kind {
        NodeKind::Null | NodeKind::Refused => Json::Null,
        NodeKind::Scalar(scalar) => {
            let is_same = |value: &Json| scalar.plain && (value.is_number() || value.is_boolean());
            let value = serde_json::from_str(&scalar.text).ok().filter(is_same);
            value.unwrap_or_else(|| scalar.text.as_str().into())
        }
        NodeKind::List(items) => items.iter().map(json).collect(),
        NodeKind::Map(entries) => {
            let entries = entries.iter();
            entries
                .map(|(key, value)| (key.text.clone(), json(value)))
                .collect()
        }
    }
}

/// The text of [`json`], with the keys in their order. Among the settings of custom code, `.5` is a number, too.
pub(crate) fn json_text(node: &Node, is_setting: bool) -> String {
    match &node.kind {
        NodeKind::List(items) => {
            let items = items.iter().map(|item| json_text(item, is_setting));
            format!("[{}]", Vec::from_iter(items).join(", "))
        }
        NodeKind::Map(entries) => {
            let entries = entries.iter().map(|(key, value)| {
                let value = json_text(value, is_setting || key.text == "with");
                format!("{}: {value}", Json::from(key.text.as_str()))
            });
            format!("{{{}}}", Vec::from_iter(entries).join(", "))
        }
        _ => {
            let plain = node.scalar().filter(|(_, plain)| *plain && is_setting);
            let number = plain.and_then(|(text, _)| parse_number(text));
            number.map_or_else(|| json(node).to_string(), |it| it.to_string())
        }
    }
}

fn within(node: &Node) -> String {
    match &node.kind {
        NodeKind::Scalar(scalar) if scalar.plain => word(&scalar.text),
        _ => flow_yaml(node),
    }
}

/// A word within a list or map, in quotes if it has a sign that would end it, or that YAML reads in its own way.
fn word(text: &str) -> String {
    let spaced = format!("{text} ");
    let begins_with_sign = text
        .starts_with(['*', '&', '!', '|', '>', '\'', '"', '%', '@', '`', ' '])
        || spaced.starts_with("- ")
        || spaced.starts_with("? ");
    if begins_with_sign || spaced.contains(": ") || text.contains([',', '[', ']', '{', '}', '#']) {
        Json::from(text).to_string()
    } else {
        text.to_owned()
    }
}
