//! JSON values as people write them in models.

use itertools::Itertools;
use serde_json::Value;
use sorted::Ordered;

/// Keys that come before the others.
const FIRST: [&str; 7] = [
    "at", "for", "instance", "node", "service", "workload", "zone",
];

/// A value as YAML on one line.
pub(crate) fn yaml(value: &Value) -> String {
    match value {
        Value::String(text) => word(text),
        Value::Array(items) => format!("[{}]", items.iter().map(yaml).join(", ")),
        Value::Object(keys) => {
            let keys = keys
                .iter()
                .ordered_by_key(|(key, _)| !FIRST.contains(&key.as_str()));
            let mut keys = keys.map(|(key, value)| format!("{}: {}", word(key), yaml(value)));
            format!("{{{}}}", keys.join(", "))
        }
        other => other.to_string(),
    }
}

/// In quotes only if it needs them.
fn word(text: &str) -> String {
    let is_safe = |letter: char| letter.is_alphanumeric() || " _-+./%".contains(letter);
    let is_plain = text.starts_with(char::is_alphanumeric)
        && !text.ends_with(' ')
        && text.chars().all(is_safe)
        && !text.eq_ignore_ascii_case("null");
    if is_plain {
        text.to_owned()
    } else {
        Value::from(text).to_string()
    }
}
