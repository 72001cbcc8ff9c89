//! A model's YAML as it is written: with the place of each value, and with aliases and merges not expanded.

use crate::syntax::assumption::KEYS;
use granit_parser::{Event, Parser, ScalarStyle, StructureStyle};
use serde_json::Value as Json;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

/// A value in the text of a [`Document`](super::Document).
#[derive(Debug)]
pub struct WrittenValue {
    /// From its first to its last byte, without its anchor and without comments after it.
    pub(super) range: Range<usize>,
    /// The place of `&name`.
    pub(super) anchor: Option<Range<usize>>,
    /// Whether it is a list or a map in brackets.
    pub(super) is_flow: bool,
    pub(super) value: Value,
}

#[derive(Debug)]
pub(super) enum Value {
    /// Its text, and whether it has no quotes.
    Scalar(String, bool),
    Alias(Rc<WrittenValue>),
    List(Vec<Rc<WrittenValue>>),
    Map(Vec<(Rc<WrittenValue>, Rc<WrittenValue>)>),
}

type Events<'a> = dyn Iterator<Item = (Event<'a>, Range<usize>)> + 'a;

impl WrittenValue {
    /// The text must have been read as a model's YAML, which limits its depth. `None` if it is not YAML.
    pub(super) fn parse(text: &str) -> Option<Rc<Self>> {
        let mut options = granit_parser::options! { emit_anchor_events: true };
        options.set_emit_comments(false);
        let events = Parser::new_from_str_with_options(text, options).map_while(|event| {
            let (event, span) = event.ok()?;
            Some((event, span.byte_range()?))
        });
        let is_start = |event: &Event<'_>| {
            matches!(
                event,
                Event::StreamStart { .. } | Event::DocumentStart { .. }
            )
        };
        let events: Box<Events<'_>> = Box::new(events.filter(move |(event, _)| !is_start(event)));
        Self::read(text, &mut events.peekable(), &mut BTreeMap::new())
    }

    fn read(
        text: &str,
        events: &mut std::iter::Peekable<Box<Events<'_>>>,
        anchors: &mut BTreeMap<usize, Rc<Self>>,
    ) -> Option<Rc<Self>> {
        let (event, mut range) = events.next()?;
        let anchor = events.next_if(|(next, _)| matches!(next, Event::Anchor { .. }));
        let mut is_flow = false;
        let value = match &event {
            Event::Scalar {
                value: word, style, ..
            } => {
                range.end = range.start + text.get(range.clone())?.trim_end().len();
                Value::Scalar(word.to_string(), matches!(style, ScalarStyle::Plain { .. }))
            }
            Event::Alias { anchor_id: id, .. } => Value::Alias(Rc::clone(anchors.get(id)?)),
            Event::SequenceStart { style, .. } | Event::MappingStart { style, .. } => {
                let mut inner = Vec::new();
                while !matches!(
                    events.peek()?.0,
                    Event::SequenceEnd { .. } | Event::MappingEnd { .. }
                ) {
                    inner.push(Self::read(text, events, anchors)?);
                }
                let (_, close) = events.next()?;
                let is_list = matches!(event, Event::SequenceStart { .. });
                let bracket = if is_list { '[' } else { '{' };
                // A pair in a flow list may have no brackets.
                is_flow = *style == StructureStyle::Flow;
                range.end = match inner.last() {
                    Some(last) if !(is_flow && text[range.start..].starts_with(bracket)) => {
                        last.range.end
                    }
                    _ => close.start + 1,
                };
                if is_list {
                    Value::List(inner)
                } else {
                    let pair = |[key, value]: &[Rc<Self>; 2]| (Rc::clone(key), Rc::clone(value));
                    Value::Map(inner.as_chunks().0.iter().map(pair).collect())
                }
            }
            _ => return None,
        };
        let node = Rc::new(Self {
            range,
            anchor: anchor.as_ref().map(|(_, place)| place.clone()),
            is_flow,
            value,
        });
        if let Some((Event::Anchor { anchor_id: id, .. }, _)) = anchor {
            anchors.insert(id, Rc::clone(&node));
        }
        Some(node)
    }

    /// What it stands for: the value of an alias, or the one that is assumed.
    fn meant(&self) -> &Self {
        match &self.value {
            Value::Alias(target) => target.meant(),
            _ => self.assumed().map_or(self, |value| value.meant()),
        }
    }

    /// The value of `{assumed: …, between: …}`.
    pub(super) fn assumed(&self) -> Option<&Rc<Self>> {
        self.own("between")
            .or(self.own("or"))
            .and(self.own("assumed"))
    }

    /// The text of a scalar; empty for other values.
    pub fn word(&self) -> &str {
        match &self.meant().value {
            Value::Scalar(word, _) => word,
            _ => "",
        }
    }

    /// The value of a key that is written in this map.
    pub(super) fn own(&self, key: &str) -> Option<&Rc<Self>> {
        let Value::Map(entries) = &self.value else {
            return None;
        };
        let entry = entries.iter().find(|(known, _)| known.word() == key);
        entry.map(|(_, value)| value)
    }

    /// The entries of a map, merged ones included, or the elements of a list by their indexes.
    pub fn children(&self) -> Vec<(String, Rc<Self>)> {
        let mut children: Vec<(String, Rc<Self>)> = Vec::new();
        match &self.meant().value {
            Value::List(items) => children.extend(
                (0..)
                    .map(|at: u32| at.to_string())
                    .zip(items.iter().cloned()),
            ),
            Value::Map(entries) => {
                let own = entries.iter().filter(|(key, _)| key.word() != "<<");
                children.extend(own.map(|(key, value)| (key.word().to_owned(), Rc::clone(value))));
                let merged = match self
                    .meant()
                    .own("<<")
                    .map(|merged| (merged, &merged.meant().value))
                {
                    Some((_, Value::List(maps))) => {
                        maps.iter().flat_map(|map| map.children()).collect()
                    }
                    Some((map, _)) => map.children(),
                    None => Vec::new(),
                };
                for (key, value) in merged {
                    if children.iter().all(|(known, _)| *known != key) {
                        children.push((key, value));
                    }
                }
            }
            Value::Scalar(..) | Value::Alias(_) => {}
        }
        children
    }

    /// The child with this key or index.
    pub fn get(&self, key: &str) -> Option<Rc<Self>> {
        let mut children = self.children().into_iter();
        children.find_map(|(known, value)| (known == key).then_some(value))
    }

    /// The child that a path names with this key: that may also be a key of an assumption.
    pub(super) fn child(&self, key: &str) -> Option<Rc<Self>> {
        match &self.value {
            Value::Alias(target) => target.child(key),
            _ if self.assumed().is_some() && KEYS.contains(&key) => self.own(key).cloned(),
            _ => self.get(key),
        }
    }

    /// The child with this key or index, if it is written within this value.
    pub(super) fn written(&self, key: &str) -> Option<&Rc<Self>> {
        match &self.value {
            Value::List(items) => items.get(key.parse::<usize>().ok()?),
            _ => self.own(key),
        }
    }

    /// This value, and all that are written within it, in the order of the text.
    pub(super) fn all(self: &Rc<Self>) -> Vec<Rc<Self>> {
        let inner: Vec<_> = match &self.value {
            Value::List(items) => items.iter().flat_map(Self::all).collect(),
            Value::Map(entries) => entries.iter().flat_map(|(_, value)| value.all()).collect(),
            Value::Scalar(..) | Value::Alias(_) => Vec::new(),
        };
        std::iter::once(Rc::clone(self)).chain(inner).collect()
    }

    /// The key of a value that is written in this map.
    pub(super) fn key_of(&self, value: &Rc<Self>) -> Option<&Rc<Self>> {
        let Value::Map(entries) = &self.value else {
            return None;
        };
        let entry = entries.iter().find(|(_, own)| Rc::ptr_eq(own, value));
        entry.map(|(key, _)| key)
    }

    /// The same value on one line, without anchors; `text` is the one that it was read from.
    pub(super) fn copy(&self, text: &str) -> String {
        match &self.value {
            Value::Scalar(word, true) if !word.contains([',', '[', ']', '{', '}', '#', '\n']) => {
                word.clone()
            }
            Value::Scalar(word, _) => Json::from(&**word).to_string(),
            Value::Alias(_) => text[self.range.clone()].to_owned(),
            Value::List(items) => {
                let items = Vec::from_iter(items.iter().map(|item| item.copy(text)));
                format!("[{}]", items.join(", "))
            }
            Value::Map(entries) => {
                let entry = |(key, value): &(Rc<Self>, Rc<Self>)| {
                    format!("{}: {}", key.copy(text), value.copy(text))
                };
                format!(
                    "{{{}}}",
                    Vec::from_iter(entries.iter().map(entry)).join(", ")
                )
            }
        }
    }
}
