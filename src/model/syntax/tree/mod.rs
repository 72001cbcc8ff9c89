//! The tree of a YAML file, with the place of each value: `--set` edits it, and readers interpret it.

mod shared;

use crate::syntax::problem::Span;
use shared::SharedList;
pub(crate) use table::truncated;

/// A value of the tree.
#[derive(Clone, Debug)]
pub struct Node {
    pub kind: NodeKind,
    /// From the first to the last byte.
    pub(crate) extent: Span,
    /// The place for messages: the value itself if it is on one line, else its key or its first entry.
    pub(crate) span: Span,
}

#[derive(Clone, Debug)]
pub enum NodeKind {
    /// Nothing, `~` or `null`.
    Null,
    /// A value that was reported already; nothing more is said about it.
    Refused,
    Scalar(Scalar),
    List(SharedList<Node>),
    /// In the order of the file, without duplicates.
    Map(SharedList<(Key, Node)>),
}

#[derive(Clone, Debug)]
pub struct Scalar {
    pub(crate) text: String,
    /// Whether it stands without quotes, and so may be a number.
    pub plain: bool,
}

#[derive(Clone, Debug)]
pub struct Key {
    pub(crate) text: String,
    pub(crate) span: Span,
}

impl Node {
    /// A value on one line.
    pub(crate) fn new(kind: NodeKind, span: Span) -> Self {
        Self {
            kind,
            extent: span,
            span,
        }
    }

    /// An empty map in place of a value that was not written.
    pub(crate) fn empty_map(span: Span) -> Self {
        Self::new(NodeKind::Map(Vec::new().into()), span)
    }

    /// A scalar in place of a value that was not written, such as a default.
    pub fn plain(text: &str, span: Span) -> Self {
        let text = text.to_owned();
        Self::new(NodeKind::Scalar(Scalar { text, plain: true }), span)
    }

    /// The text of a scalar, and whether it stands without quotes and so may be a number.
    pub(crate) fn scalar(&self) -> Option<(&str, bool)> {
        match &self.kind {
            NodeKind::Scalar(scalar) => Some((&scalar.text, scalar.plain)),
            _ => None,
        }
    }

    /// The text of a scalar; empty for any other value.
    pub(crate) fn text(&self) -> &str {
        self.scalar().map_or("", |(text, _)| text)
    }

    /// The entries of a map; none for any other value.
    pub(crate) fn entries(&self) -> &[(Key, Self)] {
        match &self.kind {
            NodeKind::Map(entries) => entries,
            _ => &[],
        }
    }

    /// The elements of a list; none for any other value.
    pub(crate) fn items(&self) -> &[Self] {
        match &self.kind {
            NodeKind::List(items) => items,
            _ => &[],
        }
    }

    /// Removes the entries of a map whose keys match.
    pub(crate) fn remove_keys(&mut self, matches: fn(&str) -> bool) {
        if let NodeKind::Map(entries) = &mut self.kind {
            entries.retain(|(key, _)| !matches(&key.text));
        }
    }

    /// The value of a key of a map.
    pub(crate) fn get(&self, key: &str) -> Option<&Self> {
        let entry = self.entries().iter().find(|(known, _)| known.text == key);
        entry.map(|(_, value)| value)
    }

    /// A description for messages: "`5`", "a list", "a map".
    pub(crate) fn shown(&self) -> String {
        match &self.kind {
            NodeKind::Null | NodeKind::Refused => "nothing".to_owned(),
            NodeKind::Scalar(s) if s.plain => format!("`{}`", truncated(&s.text)),
            NodeKind::Scalar(s) => format!("`\"{}\"`", truncated(&s.text)),
            NodeKind::List(_) => "a list".to_owned(),
            NodeKind::Map(entries) if entries.is_empty() => "an empty map".to_owned(),
            NodeKind::Map(entries) if entries.len() == 1 && self.get("between").is_some() => {
                "a range without `assumed`".to_owned()
            }
            NodeKind::Map(_) => "a map".to_owned(),
        }
    }

    /// The path from here to the value at `at`, joined by dots after `base`.
    pub(crate) fn path_to(&self, at: Span, base: &str) -> String {
        let mut path = base.to_owned();
        let mut node = self;
        loop {
            if at.block && node.span == at {
                return path;
            }
            let found = match &node.kind {
                NodeKind::Map(entries) => {
                    let holds = |(key, value): &&(Key, Self)| {
                        key.span == at || key.span.start <= at.start && at.end <= value.extent.end
                    };
                    let entry = entries.iter().rfind(holds);
                    entry.map(|(key, value)| (key.text.clone(), value, key.span == at))
                }
                NodeKind::List(items) => {
                    let index = items.iter().rposition(|item| item.extent.holds(at));
                    index.map(|i| (i.to_string(), &items[i], false))
                }
                _ => None,
            };
            let Some((segment, next, arrived)) = found else {
                return path;
            };
            if !path.is_empty() {
                path.push('.');
            }
            path.push_str(&truncated(&segment));
            if arrived {
                return path;
            }
            node = next;
        }
    }

    /// The number of values in this one, itself included.
    pub(crate) fn size(&self) -> usize {
        1 + match &self.kind {
            NodeKind::List(items) => items.iter().map(Self::size).sum(),
            NodeKind::Map(entries) => entries.iter().map(|(_, value)| value.size()).sum(),
            _ => 0,
        }
    }
}
