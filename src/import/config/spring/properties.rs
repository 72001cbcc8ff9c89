//! Settings in properties files (`java.util.Properties`), or with dots in their keys, as a tree.

use crate::document::{Node, ParseError, Value};
use java_properties::{LineContent, PropertiesIter};
use sorted::Order;
use system::notation::units::is_same_name;

/// The most parts of a key; further dots are a part of the last one.
const MAX_DEPTH: usize = 40;
const BROKEN_ESCAPE: &str =
    "`\\u` needs the four hexadecimal digits of a whole character; write a backslash as `\\\\`";

/// The documents of a properties file, as a list of the trees that the same settings have in YAML.
pub(crate) fn properties(text: &str) -> Result<Node, ParseError> {
    let lines = Vec::from_iter(text.lines());
    let written = |number: usize| {
        lines
            .get(number.wrapping_sub(1))
            .copied()
            .unwrap_or_default()
    };
    let mut documents = Vec::new();
    let mut document = Node::default();
    for line in PropertiesIter::new_with_encoding(text.as_bytes(), encoding_rs::UTF_8) {
        let line = match line {
            Ok(line) => line,
            Err(error) => {
                let number = error.line_number().unwrap_or(0);
                // Unlike Java, the library also resolves the escapes in comments.
                if written(number).trim_start().starts_with(['#', '!']) {
                    continue;
                }
                return Err(ParseError::at(number, BROKEN_ESCAPE));
            }
        };
        let number = line.line_number();
        if let LineContent::KVPair(key, value) = line.content() {
            // Spring's converters and Kafka ignore spaces around a value.
            let value = Value::Text(value.trim().to_owned());
            insert(&mut document, key, Node::new(number, value));
        } else if matches!(written(number).trim_end(), "#---" | "!---") {
            documents.push(std::mem::take(&mut document));
        }
    }
    documents.push(document);
    documents.retain(|document| !document.entries().is_empty());
    documents.iter_mut().for_each(index_lists);
    Ok(Node::new(1, Value::List(documents)))
}

/// The same settings with `a.b: c` written as `a: {b: c}`: Spring takes both.
pub(crate) fn nested(node: &Node) -> Node {
    match &node.value {
        Value::List(items) => node.with(Value::List(items.iter().map(nested).collect())),
        Value::Map(entries) => {
            let mut result = node.with(Value::Map(Vec::new()));
            for (key, value) in entries {
                insert(&mut result, key, nested(value));
            }
            index_lists(&mut result);
            result
        }
        // Spring reads YAML 1.1, in which `3_000` is a number.
        Value::Text(text) if text.replace('_', "").parse::<f64>().is_ok() => {
            node.with(Value::Text(text.replace('_', "")))
        }
        other => node.with(other.clone()),
    }
}

/// Sets the value at a path such as `routes[0].id`.
fn insert(node: &mut Node, path: &str, mut value: Node) {
    let keys: Vec<&str> = path.splitn(MAX_DEPTH, ['.', '[']).collect();
    for key in keys.into_iter().rev().filter(|key| !key.is_empty()) {
        let key = key
            .strip_suffix(']')
            .filter(|key| key.parse::<u32>().is_err())
            .unwrap_or(key);
        value = value.with(Value::Null).holding(key, value);
    }
    merge(node, value);
}

impl Node {
    fn holding(self, key: &str, value: Self) -> Self {
        self.with(Value::Map(vec![(key.to_owned(), value)]))
    }
}

/// Adds later settings: they replace values and whole lists.
pub(super) fn merge(node: &mut Node, later: Node) {
    match (&mut node.value, later) {
        (Value::Map(entries), later) if matches!(later.value, Value::Map(_)) => {
            let Value::Map(others) = later.value else {
                return;
            };
            for (key, value) in others {
                match entries
                    .iter_mut()
                    .find(|(known, _)| is_same_name(known, &key))
                {
                    Some((_, known)) => merge(known, value),
                    None => entries.push((key, value)),
                }
            }
        }
        (_, later) => *node = later,
    }
}

/// Turns maps whose keys are positions, `0]` and so on, into lists.
fn index_lists(node: &mut Node) {
    let position = |key: &str| key.strip_suffix(']')?.parse::<u32>().ok();
    node.walk_mut(&mut |node| {
        if let Value::Map(entries) = &mut node.value
            && !entries.is_empty()
            && entries.iter().all(|(key, _)| position(key).is_some())
        {
            entries.order_by_key(|(key, _)| position(key));
            node.value = Value::List(entries.drain(..).map(|(_, item)| item).collect());
        }
    });
}
