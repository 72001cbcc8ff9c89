//! Settings in properties files (`java.util.Properties`), or with dots in their keys, as a tree.

use crate::document::{Node, Value};
use sorted::Order;
use system::notation::units::is_same_name;

/// The most parts of a key; further dots are a part of the last one.
const MAX_DEPTH: usize = 40;

/// The documents of a properties file, as a list of the trees that the same settings have in YAML.
pub(crate) fn properties(text: &str) -> Node {
    let mut documents = vec![Node::default()];
    let mut lines = (1..).zip(text.lines());
    while let Some((number, line)) = lines.next() {
        if matches!(line.trim_end(), "#---" | "!---") {
            documents.push(Node::default());
        }
        let mut line = line.trim_start().to_owned();
        if line.is_empty() || line.starts_with(['#', '!']) {
            continue;
        }
        while line.bytes().rev().take_while(|b| *b == b'\\').count() % 2 == 1 {
            line.pop();
            line += lines.next().map_or("", |(_, next)| next.trim_start());
        }
        let end = line.find(['=', ':', ' ', '\t']).unwrap_or(line.len());
        let (key, rest) = (&line[..end], line[end..].trim_start());
        let value = rest.strip_prefix(['=', ':']).unwrap_or(rest).trim();
        let value = Value::Text(unescaped(value.trim_matches('"')));
        if let Some(document) = documents.last_mut() {
            insert(document, key, Node::new(number, value));
        }
    }
    documents.retain(|document| !document.entries().is_empty());
    documents.iter_mut().for_each(index_lists);
    Node::new(1, Value::List(documents))
}

fn unescaped(text: &str) -> String {
    let mut plain = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        plain.extend(match (c, (c == '\\').then(|| chars.next()).flatten()) {
            (_, Some('u')) => {
                let digits: String = chars.by_ref().take(4).collect();
                u32::from_str_radix(&digits, 16)
                    .ok()
                    .and_then(char::from_u32)
            }
            (_, Some('n' | 't' | 'r' | 'f')) => Some(' '),
            (c, escaped) => escaped.or(Some(c)),
        });
    }
    plain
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
