//! Paths into a tree: the place of a value, and its replacement.

use crate::CANCELS;
use crate::syntax::assumption::passed;
use crate::syntax::problem::{Problem, Span};
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::{Key, Node, NodeKind, truncated};

/// The part of a model that a path leads into. Keys are told from names by their position, since a name may be any word.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ModelPath<'p> {
    /// The policy of this name.
    Policy(&'p str),
    /// The steps of an endpoint.
    Endpoint,
    /// Any other part.
    Other,
}

impl<'p> ModelPath<'p> {
    /// Reads the path of a set.
    pub fn parse(path: &'p str) -> Self {
        match Vec::from_iter(path.split('.'))[..] {
            ["policies", name, ..] => Self::Policy(name),
            ["services", _, "endpoints", _, ..] => Self::Endpoint,
            _ => Self::Other,
        }
    }
}

/// The place of the value at a path: its key, its element of a list, or the set that gave the value.
pub(crate) fn find(root: &Node, path: &str) -> Option<Span> {
    Some(walk(root, path)?.1)
}

/// The value at a path.
pub(crate) fn value_at<'n>(root: &'n Node, path: &str) -> Option<&'n Node> {
    Some(walk(root, path)?.0)
}

fn walk<'n>(root: &'n Node, path: &str) -> Option<(&'n Node, Span)> {
    let segments = segments(root, path);
    let mut node = root;
    let mut at = root.span;
    for index in 0..segments.len() {
        (node, at) = match (&node.kind, locate(node, &segments, index, root.span).ok()?) {
            (NodeKind::Map(entries), PathTarget::Entry(position)) => placed(&entries[position]),
            (NodeKind::List(items), PathTarget::Element(position, within)) => {
                match (&items[position].kind, within) {
                    (NodeKind::Map(entries), Some(within)) => placed(&entries[within]),
                    _ => (&items[position], items[position].span),
                }
            }
            _ => return None,
        };
    }
    Some((node, at))
}

/// The keys and indexes, one for each level, that lead along a path as far as it exists; and its other segments.
pub(crate) fn keys<'p>(root: &Node, path: &'p str) -> (Vec<String>, Vec<&'p str>) {
    let mut segments = segments(root, path);
    let (mut keys, mut node) = (Vec::new(), root);
    for index in 0..segments.len() {
        node = passed(node, segments[index]).unwrap_or(node);
        let entry = match (&node.kind, locate(node, &segments, index, root.span)) {
            (_, Ok(PathTarget::Entry(position))) => Some(position),
            (NodeKind::List(items), Ok(PathTarget::Element(position, within))) => {
                keys.push(position.to_string());
                node = &items[position];
                within
            }
            _ => return (keys, segments.split_off(index)),
        };
        if let Some(position) = entry {
            let (key, value) = &node.entries()[position];
            keys.push(key.text.clone());
            node = value;
        }
    }
    (keys, Vec::new())
}

/// Splits a path at its dots, except within keys that are paths themselves, as those of a deployment's changes.
fn segments<'p>(root: &Node, path: &'p str) -> Vec<&'p str> {
    let (mut segments, mut node, mut rest) = (Vec::new(), Some(root), path);
    loop {
        let mut end = rest.find('.').unwrap_or(rest.len());
        // Names have no dots, and there may be thousands of them.
        let map = node.filter(|_| !holds_names(&segments));
        for (key, _) in map.map_or(&[][..], Node::entries) {
            let after = rest.strip_prefix(&*key.text);
            if after.is_some_and(|it| it.is_empty() || it.starts_with('.')) {
                end = end.max(key.text.len());
            }
        }
        let segment = &rest[..end];
        segments.push(segment);
        let Some(after) = rest.get(end + 1..) else {
            return segments;
        };
        node = node.and_then(|node| match &node.kind {
            NodeKind::List(items) => {
                let item = &items[element(items, segment).ok()?];
                item.get(segment).or(Some(item))
            }
            _ => node.get(segment),
        });
        rest = after;
    }
}

fn placed((key, value): &(Key, Node)) -> (&Node, Span) {
    let same = key.span.source == value.span.source;
    (value, if same { key.span } else { value.span })
}

/// Why a segment names no element of a list.
enum NoElement {
    /// The index is too large.
    Beyond,
    /// No element has this key.
    Unknown,
    /// Several elements have it.
    Ambiguous,
}

/// The index of the element with this number or this key.
fn element(items: &[Node], segment: &str) -> Result<usize, NoElement> {
    if let Ok(index) = segment.parse::<usize>() {
        return if index < items.len() {
            Ok(index)
        } else {
            Err(NoElement::Beyond)
        };
    }
    let mut found = items
        .iter()
        .enumerate()
        .filter(|(_, item)| item.get(segment).is_some());
    match (found.next(), found.next()) {
        (Some((index, _)), None) => Ok(index),
        (None, _) => Err(NoElement::Unknown),
        (Some(_), Some(_)) => Err(NoElement::Ambiguous),
    }
}

/// Whether the keys below this path are names of the user's choice, so that a new one is a mistake.
pub(crate) fn holds_names(path: &[&str]) -> bool {
    matches!(
        path,
        ["zones" | "policies" | "services" | "stores" | "variables" | "workloads"]
            | ["services", _, "endpoints"]
    )
}

/// What a segment of a path names.
enum PathTarget {
    /// This entry of a map.
    Entry(usize),
    /// A new entry of a map.
    New,
    /// This element of a list, or the value of one of its entries.
    Element(usize, Option<usize>),
}

/// Puts a value at a path, which is written at `at`.
pub(crate) fn put(root: &mut Node, path: &str, value: Node, at: Span) -> Result<(), Problem> {
    let segments = segments(root, path);
    let mut node = root;
    let mut start = at.start;
    for (index, segment) in segments.iter().enumerate() {
        let here = Span {
            start,
            end: start + segment.len() as u32,
            ..at
        };
        if let Some(assumed) = passed(node, segment) {
            *node = assumed.clone();
        }
        let found = locate(node, &segments, index, here)?;
        node = follow(node, found, segment, here);
        start = here.end + 1;
    }
    *node = value;
    Ok(())
}

fn locate(node: &Node, segments: &[&str], index: usize, here: Span) -> Result<PathTarget, Problem> {
    let segment = segments[index];
    let place = match index {
        0 => "the model".to_owned(),
        _ => format!("`{}`", truncated(&segments[..index].join("."))),
    };
    match &node.kind {
        NodeKind::Map(entries) => match entries.iter().position(|(key, _)| key.text == segment) {
            Some(position) => Ok(PathTarget::Entry(position)),
            None if holds_names(&segments[..index]) => {
                let known: Vec<_> = entries.iter().map(|(key, _)| key.text.as_str()).collect();
                Err(unknown(here, &place, segment, &known))
            }
            None => Ok(PathTarget::New),
        },
        NodeKind::List(items) => match element(items, segment) {
            Ok(mut position) => {
                if let (2, ["policies", _, _, key, ..]) = (index, segments) {
                    position = super::presets::position(items, position, key);
                }
                let entry = entry_of(&items[position], segments, index);
                Ok(PathTarget::Element(position, entry))
            }
            Err(NoElement::Beyond) => {
                let count = items.len();
                Err(Problem::new(
                    here,
                    format!("{place} has only {count} elements, counted from 0"),
                ))
            }
            Err(NoElement::Ambiguous) => {
                let mut problem = Problem::new(here, format!("{place} has several `{segment}`"));
                problem.help(format!("use its index instead, 0 to {}", items.len() - 1));
                Err(problem)
            }
            Err(NoElement::Unknown) => {
                let entries = items.iter().flat_map(Node::entries);
                let known: Vec<_> = entries.map(|(key, _)| key.text.as_str()).collect();
                Err(unknown(here, &place, segment, &known))
            }
        },
        NodeKind::Null | NodeKind::Refused | NodeKind::Scalar(_) => {
            let message = format!(
                "{place} is {}, and has no `{}`",
                node.shown(),
                truncated(segment)
            );
            let mut problem = Problem::new(here, message);
            problem.help(format!("set {place} as a whole"));
            Err(problem)
        }
    }
}

/// The entry within an element of a list from which the path goes on: that of the key which named the
/// element; for a layer of a policy that is named by its index, the one with its kind.
fn entry_of(item: &Node, segments: &[&str], index: usize) -> Option<usize> {
    let entries = item.entries();
    if segments[index].parse::<usize>().is_err() {
        return entries
            .iter()
            .position(|(key, _)| key.text == segments[index]);
    }
    let next = segments.get(index + 1)?;
    let mut kinds = (0..entries.len()).filter(|at| entries[*at].0.text != CANCELS);
    let kind = kinds.next().filter(|_| kinds.next().is_none())?;
    let is_layer = index == 2 && segments[0] == "policies";
    (is_layer && entries[kind].0.text != *next && *next != CANCELS).then_some(kind)
}

fn follow<'n>(node: &'n mut Node, found: PathTarget, segment: &str, here: Span) -> &'n mut Node {
    match (&mut node.kind, found) {
        (NodeKind::Map(entries), PathTarget::Entry(position)) => &mut entries[position].1,
        (NodeKind::Map(entries), _) => {
            let text = segment.to_owned();
            entries.push((Key { text, span: here }, Node::empty_map(here)));
            let last = entries.len() - 1;
            &mut entries[last].1
        }
        (NodeKind::List(items), PathTarget::Element(position, entry)) => {
            let item = &mut items[position];
            match (&item.kind, entry) {
                (NodeKind::Map(_), Some(entry)) => {
                    follow(item, PathTarget::Entry(entry), segment, here)
                }
                _ => item,
            }
        }
        _ => unreachable!("a segment is followed from where it was found"),
    }
}

pub(super) fn unknown(at: Span, place: &str, segment: &str, known: &[&str]) -> Problem {
    let mut problem = Problem::new(at, format!("{place} has no `{}`", truncated(segment)));
    problem.help(did_you_mean(segment, known, "it has", "it is empty"));
    problem
}
