//! Sets that do more than replace a value: they remove one, or add a name, a layer or an element of a list.
//!
//! An added policy layer goes to its usual place. From the outside in, the order is `fallback`, then `retry` or `hedge`,
//! then any other layer, and `timeout` last.

use super::path::{holds_names, keys, put, unknown, value_at};
use crate::CANCELS;
use crate::syntax::problem::{Problem, Span};
use crate::syntax::suggest::is_misspelled;
use crate::syntax::tree::{Key, Node, NodeKind};

/// The layers that a set can add to a policy.
pub(super) const LAYERS: [&str; 11] = [
    "fallback",
    "retry",
    "hedge",
    "circuit_breaker",
    "rate_limit",
    "bulkhead",
    "concurrency_limit",
    "client_throttle",
    "timeout",
    "deadline",
    "custom",
];

/// What a set does to the shape of a tree. Paths name each level by its key or index.
pub(crate) enum Reshape<'p> {
    /// The entry or element at this path goes.
    Remove(Vec<String>),
    /// A word such as `health_check` becomes a map, so that it can have settings.
    Expand { path: String, word: &'p str },
    /// A policy gets a layer at this position.
    AddLayer {
        policy: String,
        at: usize,
        layer: &'p str,
    },
    /// A map of names, such as `services`, gets another one.
    AddName { section: &'p str, name: &'p str },
    /// A list gets an element at this position.
    Insert { list: &'p str, at: usize },
}

impl<'p> Reshape<'p> {
    /// `None` for a set that only replaces a value, or adds a key.
    pub(crate) fn of(root: &Node, path: &'p str, is_null: bool) -> Option<Self> {
        let (mut keys, rest) = keys(root, path);
        let known = keys.join(".");
        let node = value_at(root, &known);
        let Some(&next) = rest.first() else {
            let above = Vec::from_iter(keys[..keys.len() - 1].iter().map(String::as_str));
            // A layer or a step goes with the key that says what it is.
            let at = |keys: &[&str]| value_at(root, &keys.join("."));
            let list = above.split_last().and_then(|(_, list)| at(list));
            let is_step = list.is_some_and(|it| !it.items().is_empty())
                && at(&above).is_some_and(|it| it.entries().len() == 1 || path.ends_with(".call"));
            if is_step || matches!(above[..], ["policies", _, _]) && !path.ends_with(CANCELS) {
                keys.pop();
            }
            return is_null.then_some(Self::Remove(keys));
        };
        if let Some(insertion) = Self::insertion(root, path).filter(|_| !is_null) {
            return Some(insertion);
        }
        let is_next = |it: &Node| it.scalar().is_some_and(|(word, _)| word == next);
        let items = node.map_or(&[][..], Node::items);
        if let Some(at) = items.iter().position(is_next) {
            keys.push(at.to_string());
        } else if !node.is_some_and(is_next) {
            return Self::addition(path, known, items).filter(|_| !is_null);
        }
        let (path, word) = (keys.join("."), next);
        Some(match rest[..] {
            [_] if is_null => Self::Remove(keys),
            _ => Self::Expand { path, word },
        })
    }

    /// `LIST.new` is the end of a list, and `LIST.before_2` the place of its third element.
    fn insertion(root: &Node, path: &'p str) -> Option<Self> {
        let (list, last) = path.rsplit_once('.')?;
        let count = match value_at(root, list).map(|node| &node.kind) {
            Some(NodeKind::List(items)) => items.len(),
            None if matches!(list, "faults" | "deployments") => 0,
            _ => return None,
        };
        let at = match last {
            "new" => count,
            _ => last.strip_prefix("before_")?.parse().ok()?,
        };
        (at <= count).then_some(Self::Insert { list, at })
    }

    /// A preset that is only assumed hides its layers, so its policy gets no other.
    fn addition(path: &'p str, policy: String, layers: &[Node]) -> Option<Self> {
        let is = |layer: &Node, key| layer.get(key).is_some() || layer.text() == key;
        let layer = match Vec::from_iter(path.split('.'))[..] {
            [ref above @ .., _] if holds_names(above) => {
                let (section, name) = path.rsplit_once('.')?;
                return Some(Self::AddName { section, name });
            }
            ["policies", _, layer] if policy.contains('.') && LAYERS.contains(&layer) => layer,
            _ => return None,
        };
        if layers.iter().any(|it| is(it, layer) || is(it, "preset")) {
            return None;
        }
        let detaches = |layer: &Node| layer.get(CANCELS).is_some_and(|it| it.text() == "false");
        let at = match layer {
            "fallback" => 0,
            "deadline" | "retry" | "hedge" => layers
                .iter()
                .take_while(|it| is(it, "fallback") || is(it, "deadline"))
                .count(),
            "timeout" => layers.len(),
            // Where Resilience4j and Hystrix have it.
            "bulkhead" if let Some(at) = layers.iter().position(detaches) => at + 1,
            _ => (layers.iter().rposition(|it| !is(it, "timeout"))).map_or(0, |at| at + 1),
        };
        Some(Self::AddLayer { policy, at, layer })
    }

    /// Makes room for the value of the set, which is written at `span`, or inserts it.
    pub(super) fn apply(&self, root: &mut Node, value: &Node, span: Span) -> Option<()> {
        let entry = |key: &str| {
            let text = key.to_owned();
            (Key { text, span }, Node::empty_map(span))
        };
        let map = |key| Node::new(NodeKind::Map(vec![entry(key)].into()), span);
        match self {
            Self::Expand { path, word } => put(root, path, map(word), span).ok(),
            Self::AddLayer { policy, at, layer } => change(root, policy, span, |kind| {
                if let NodeKind::List(layers) = kind {
                    layers.insert(*at, map(layer));
                }
            }),
            Self::AddName { section, name } => change(root, section, span, |kind| {
                if let NodeKind::Map(names) = kind {
                    names.push(entry(name));
                }
            }),
            Self::Insert { list, at } => {
                let mut items = value_at(root, list).map_or(&[][..], Node::items).to_vec();
                items.insert(*at, value.clone());
                change(root, list, span, |kind| {
                    *kind = NodeKind::List(items.into())
                })
            }
            Self::Remove(keys) => {
                let (last, above) = keys.split_last()?;
                change(root, &above.join("."), span, |kind| match kind {
                    NodeKind::Map(entries) => entries.retain(|(key, _)| key.text != *last),
                    NodeKind::List(items) => drop(last.parse().map(|at| items.remove(at))),
                    _ => {}
                })
            }
        }
    }
}

/// Whether a path names a layer that its policy could have, but has not. Then there is nothing to remove.
pub(super) fn is_absent_layer(root: &Node, path: &str) -> bool {
    matches!(
        Reshape::of(root, path, false),
        Some(Reshape::AddLayer { .. })
    )
}

/// Changes the map or list at a path; a missing one is an empty map.
fn change(root: &mut Node, path: &str, span: Span, how: impl FnOnce(&mut NodeKind)) -> Option<()> {
    if path.is_empty() {
        how(&mut root.kind);
        return Some(());
    }
    let found = value_at(root, path).cloned();
    let mut node = found.or_else(|| (!path.contains('.')).then(|| Node::empty_map(span)))?;
    how(&mut node.kind);
    put(root, path, node, span).ok()
}

/// A name that a set has added, and that nothing uses, may be misspelt: any policy, and any other name but a zone's
/// that is one letter away from another. `at` is the place of the set's path.
pub(crate) fn unused_name(file: &Node, now: &Node, path: &str, at: Span) -> Option<Problem> {
    fn any(key: &str, node: &Node, is_use: &dyn Fn(&str, &str) -> bool) -> bool {
        is_use(key, node.text())
            || node
                .entries()
                .iter()
                .any(|(key, it)| any(&key.text, it, is_use))
            || node.items().iter().any(|it| any(key, it, is_use))
    }
    let (section, name) = path.rsplit_once('.')?;
    if !holds_names(&Vec::from_iter(section.split('.'))) || value_at(file, path).is_some() {
        return None;
    }
    value_at(now, path)?;
    let known = value_at(file, section).map_or(&[][..], Node::entries);
    let known = Vec::from_iter(known.iter().map(|(key, _)| key.text.as_str()));
    let is_meant = match section {
        "zones" => true,
        "policies" => any("", now, &|key, text| {
            key.ends_with("policy") && text == name
        }),
        _ => {
            // Such as `db_b` or `db2`.
            name.rsplit(['_', '-'])
                .next()
                .is_some_and(|end| end.len() == 1)
                || name.ends_with(|c: char| c.is_ascii_digit())
                || !is_misspelled(name, &known)
                || any("", now, &|_, text| text.split('.').any(|it| it == name))
        }
    };
    (!is_meant).then(|| {
        let mut problem = unknown(at, &format!("`{section}`"), name, &known);
        problem.message += match section {
            "workloads" => ", and a new one needs a name that differs by more than one letter",
            _ => ", and no call uses a new one of that name",
        };
        problem
    })
}
