//! The content of a configuration file as a tree, in which every value has its file and line.

use super::unread::is_failure_handling;
pub use system::ParseError;
use system::notation::{AT_ONCE_NS, MAX_COUNT, digits, duration, units};
use system::{Origin, Sourced, System};

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Node {
    /// Counted from 1.
    pub line: usize,
    /// The name of its file; empty for a value that is missing.
    file: Option<Arc<str>>,
    pub value: Value,
    used: Usage,
}

/// What readers have done with a value. Those that none uses, or understands, are reported as left out.
#[derive(Debug, Default)]
struct Usage(AtomicU8);

/// A reader has asked for the value, has tried to read it as a number or a time, and has succeeded in that.
const ASKED: u8 = 1;
const TRIED: u8 = 2;
const UNDERSTOOD: u8 = 4;
/// A reader knows that it has no effect, or has said itself what became of it.
const DISMISSED: u8 = 8;
/// A reader has said in a note, and not in a doubt, that it is left out.
const NOTED: u8 = 16;

impl Clone for Usage {
    fn clone(&self) -> Self {
        Self(AtomicU8::new(self.0.load(Ordering::Relaxed)))
    }
}

impl PartialEq for Usage {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

#[derive(Clone, PartialEq, Debug, Default)]
pub enum Value {
    #[default]
    Null,
    Text(String),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

static NOTHING: Node = Node::new(0, Value::Null);

impl Node {
    pub(crate) const fn new(line: usize, value: Value) -> Self {
        Self {
            line,
            file: None,
            value,
            used: Usage(AtomicU8::new(0)),
        }
    }

    /// Another value at the same place.
    pub(crate) fn with(&self, value: Value) -> Self {
        Self {
            file: self.file.clone(),
            ..Self::new(self.line, value)
        }
    }

    /// Records the file of this node and of those in it.
    pub(crate) fn set_file(&mut self, name: &str) {
        let name: Arc<str> = name.into();
        self.walk_mut(&mut |node| node.file = Some(name.clone()));
    }

    pub(crate) fn file(&self) -> &str {
        self.file.as_deref().unwrap_or_default()
    }

    /// File and line, for messages and comments.
    pub(crate) fn location(&self) -> String {
        format!("{}:{}", self.file(), self.line)
    }

    pub(crate) fn origin(&self) -> Origin {
        Origin::Declared(self.location())
    }

    /// A value that this node declares.
    pub(crate) fn declares<T>(&self, value: T) -> Sourced<T> {
        Sourced::new(value, self.origin())
    }

    /// The items of a list, or the values of a map.
    pub(crate) fn children(&self) -> impl Iterator<Item = &Self> {
        let items = match &self.value {
            Value::List(items) => &items[..],
            _ => &[],
        };
        items
            .iter()
            .chain(self.entries().iter().map(|(_, value)| value))
    }

    /// Visits the entries of all maps in this node, at any depth and in the order of the file.
    pub(crate) fn walk_entries<'a>(&'a self, visit: &mut dyn FnMut(&str, &'a Self)) {
        for (at, child) in self.children().enumerate() {
            if let Some((key, _)) = self.entries().get(at) {
                visit(key, child);
            }
            child.walk_entries(visit);
        }
    }

    /// All values with this key, at any depth.
    pub(crate) fn find_all(&self, wanted: &str) -> Vec<&Self> {
        let mut found = Vec::new();
        self.walk_entries(&mut |key, value| found.extend((key == wanted).then_some(value)));
        found
    }

    /// Visits this node and all that are in it.
    pub(crate) fn walk_mut(&mut self, visit: &mut dyn FnMut(&mut Self)) {
        visit(self);
        match &mut self.value {
            Value::List(items) => items.iter_mut().for_each(|item| item.walk_mut(visit)),
            Value::Map(entries) => entries
                .iter_mut()
                .for_each(|(_, value)| value.walk_mut(visit)),
            Value::Null | Value::Text(_) => {}
        }
    }

    /// The value with this path of keys, joined by dots; an empty node if one of them is missing.
    pub fn at(&self, path: &str) -> &Self {
        path.split('.').fold(self, |node, key| node.get(key))
    }

    /// The value of a key.
    pub fn get(&self, key: &str) -> &Self {
        let found = self.entries().iter().find(|(known, _)| known == key);
        found.map_or(&NOTHING, |(_, value)| value)
    }

    /// The value of a key in any spelling: `maxAttempts`, `max-attempts`.
    pub(crate) fn named(&self, key: &str) -> &Self {
        let mut entries = self.entries().iter();
        let found = entries.find(|(known, _)| units::is_same_name(known, key));
        found.map_or(&NOTHING, |(_, value)| value)
    }

    /// Says that its key was read. The keys in it are still to be read.
    pub(crate) fn mark_read(&self) {
        self.used.0.fetch_or(ASKED, Ordering::Relaxed);
    }

    pub(crate) fn exists(&self) -> bool {
        self.mark_read();
        self.value != Value::Null
    }

    pub fn text(&self) -> Option<&str> {
        self.mark_read();
        match &self.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The text; empty for any other value.
    pub fn str(&self) -> &str {
        self.text().unwrap_or_default()
    }

    /// This node or, if it is missing, another one.
    pub fn or<'a>(&'a self, other: &'a Self) -> &'a Self {
        if self.exists() { self } else { other }
    }

    /// The texts in a list.
    pub(crate) fn texts(&self) -> impl Iterator<Item = &str> {
        self.items().iter().filter_map(Self::text)
    }

    /// Whether anything has asked for the text.
    pub(crate) fn is_used(&self) -> bool {
        self.used.0.load(Ordering::Relaxed) & ASKED != 0
    }

    /// The text, which does not count as read by this.
    pub fn peek(&self) -> &str {
        match &self.value {
            Value::Text(text) => text,
            _ => "",
        }
    }

    /// Says that nothing in this node needs to be listed as left out.
    pub(crate) fn dismiss_all(&self) {
        self.used.0.fetch_or(DISMISSED, Ordering::Relaxed);
    }

    /// Dismisses the keys at any depth whose paths end like one of these, which spaces separate: `image ports.name
    /// x-*`. Lists are no part of a path; case, `-` and `_` do not count; `*` ends a key that may go on, but not as failure handling.
    pub(crate) fn dismiss(&self, paths: &str) {
        let paths = paths
            .split_whitespace()
            .map(|path| path.rsplit('.').collect());
        self.dismiss_below(&mut Vec::new(), &paths.collect::<Vec<_>>());
    }

    fn dismiss_below<'a>(&'a self, path: &mut Vec<&'a str>, ends: &[Vec<&str>]) {
        let fits = |(wanted, key): (&&str, &&str)| match wanted.strip_suffix('*') {
            Some(start) => key.get(..start.len()).is_some_and(|own| {
                own.eq_ignore_ascii_case(start)
                    && (is_failure_handling(start) || !is_failure_handling(key))
            }),
            None => units::is_same_name(wanted, key),
        };
        let is_end = |end: &Vec<&str>| {
            end.len() <= path.len() && end.iter().zip(path.iter().rev()).all(fits)
        };
        if ends.iter().any(is_end) {
            return self.dismiss_all();
        }
        for (at, child) in self.children().enumerate() {
            let depth = path.len();
            path.extend(self.entries().get(at).map(|(key, _)| &**key));
            child.dismiss_below(path, ends);
            path.truncate(depth);
        }
    }

    pub(super) fn is_only_noted(&self) -> bool {
        self.used.0.load(Ordering::Relaxed) & NOTED != 0
    }

    pub(crate) fn is_dismissed(&self) -> bool {
        self.used.0.load(Ordering::Relaxed) & DISMISSED != 0
    }

    /// Whether it had to be a number or a time, and is none.
    pub(crate) fn is_malformed(&self) -> bool {
        self.used.0.load(Ordering::Relaxed) & (TRIED | UNDERSTOOD) == TRIED
    }

    /// The text as a number or a time.
    pub(crate) fn parsed<T>(&self, parse: impl FnOnce(&str) -> Option<T>) -> Option<T> {
        let parsed = parse(self.text()?.trim());
        let result = if parsed.is_some() { UNDERSTOOD } else { TRIED };
        self.used.0.fetch_or(result, Ordering::Relaxed);
        parsed
    }

    pub fn number(&self) -> Option<f64> {
        self.parsed(|text| text.parse().ok().filter(|number: &f64| number.is_finite()))
    }

    pub fn integer(&self) -> Option<u32> {
        self.parsed(whole_number)
    }

    /// A number of things, of which there is one at least, and no more than any setting of a model takes. A 0 is malformed.
    pub(crate) fn count(&self) -> Option<u32> {
        let count = self.parsed(|text| whole_number(text).filter(|count| *count > 0))?;
        Some(count.min(MAX_COUNT))
    }

    /// The same where the software allows 0.
    pub(crate) fn count_from_zero(&self) -> Option<u32> {
        Some(self.integer()?.min(MAX_COUNT))
    }

    /// A count that the software replaces by its default if it is 0.
    pub(crate) fn count_unless_zero(&self) -> Option<u32> {
        self.count_from_zero().filter(|count| *count > 0)
    }

    /// An amount of memory, of which 0 is none stated.
    pub(crate) fn bytes(&self, parse: fn(&str) -> Option<f64>) -> Option<f64> {
        self.parsed(parse).filter(|bytes| *bytes > 0.0)
    }

    /// A percentage, as the model language writes it.
    pub(crate) fn percent(&self) -> Option<String> {
        let share = self.number()?.clamp(0.0, 100.0);
        Some(format!("{}%", digits(share)))
    }

    /// A duration as the model language writes it. A number without a unit is one of `bare` nanoseconds.
    pub(crate) fn duration(&self, bare: f64) -> Option<String> {
        self.parsed(|text| units::duration(text, bare))
    }

    /// The same for what must last some time.
    pub(crate) fn positive(&self, bare: f64) -> Option<String> {
        self.duration(bare).filter(|span| span != "0s")
    }

    /// The same for a timeout that 0 does not turn off.
    pub(crate) fn strict_timeout(&self, bare: f64) -> Option<String> {
        let nanos = self.parsed(|text| units::nanos(text, bare))?;
        Some(duration(nanos.max(AT_ONCE_NS)))
    }

    /// Adds all times below this node that have no unit.
    pub(crate) fn bare_times<'a>(&'a self, found: &mut Vec<&'a Self>) {
        const TIMES: [&str; 4] = ["duration", "timeout", "interval", "backoff"];
        for (key, value) in self.entries() {
            let key = key.to_ascii_lowercase();
            let is_bare =
                matches!(&value.value, Value::Text(text) if text.trim().parse::<f64>().is_ok());
            if is_bare
                && !key.ends_with("multiplier")
                && TIMES.iter().any(|word| key.contains(word))
            {
                found.push(value);
            }
            value.bare_times(found);
        }
    }

    /// Spring, Kubernetes and Compose also take the words of YAML 1.1.
    pub(crate) fn is_true(&self) -> bool {
        self.parsed(units::flag) == Some(true)
    }

    pub(crate) fn entries(&self) -> &[(String, Self)] {
        match &self.value {
            Value::Map(entries) => entries,
            _ => &[],
        }
    }

    /// The items of a list; a single value counts as a list of one.
    pub fn items(&self) -> &[Self] {
        match &self.value {
            Value::List(items) => items,
            Value::Null => &[],
            _ => std::slice::from_ref(self),
        }
    }

    pub(crate) fn size(&self) -> usize {
        1 + self.children().map(Self::size).sum::<usize>()
    }

    /// As JSON. `is_text` is whether whole numbers stay texts.
    pub fn json(&self, is_text: bool) -> serde_json::Value {
        let values = self.children().map(|child| child.json(is_text));
        match &self.value {
            Value::Null => serde_json::Value::Null,
            Value::Text(text) => match text.parse::<u64>() {
                Ok(number) if !is_text => number.into(),
                _ => text.as_str().into(),
            },
            Value::List(_) => values.collect(),
            Value::Map(entries) => entries.iter().map(|(key, _)| key).zip(values).collect(),
        }
    }

    /// Visits all texts, each with its path.
    pub(crate) fn visit_texts(&mut self, path: &str, each: &mut dyn FnMut(&str, &mut Self)) {
        match &mut self.value {
            Value::Map(entries) => {
                for (key, value) in entries {
                    value.visit_texts(format!("{path}.{key}").trim_start_matches('.'), each);
                }
            }
            Value::List(items) => {
                for (at, item) in items.iter_mut().enumerate() {
                    item.visit_texts(&format!("{path}.{at}"), each);
                }
            }
            Value::Text(_) => each(path, self),
            Value::Null => {}
        }
    }
}

/// Notes and doubts that name the line of a value.
pub(crate) trait Notes {
    /// Adds a note about a value in a file.
    fn note_at(&mut self, node: &Node, text: impl Into<String>);

    /// Says what became of a setting, if the file has it. It is then a doubt only if it is about failure handling.
    fn note_if_set(&mut self, node: &Node, text: impl Into<String>);

    /// Adds a doubt about a value in a file.
    fn doubt_at(&mut self, node: &Node, text: impl Into<String>);

    /// As [`Self::note_if_set`], with a doubt.
    fn doubt_if_set(&mut self, node: &Node, text: impl Into<String>);
}

impl Notes for System {
    fn note_at(&mut self, node: &Node, text: impl Into<String>) {
        self.note(node.location(), text);
    }

    fn note_if_set(&mut self, node: &Node, text: impl Into<String>) {
        if node.exists() {
            node.used.0.fetch_or(DISMISSED | NOTED, Ordering::Relaxed);
            self.note_at(node, text);
        }
    }

    fn doubt_at(&mut self, node: &Node, text: impl Into<String>) {
        self.doubt(node.location(), text);
    }

    fn doubt_if_set(&mut self, node: &Node, text: impl Into<String>) {
        if node.exists() {
            node.dismiss_all();
            self.doubt_at(node, text);
        }
    }
}

/// Some programs write whole numbers as `4.0`.
fn whole_number(text: &str) -> Option<u32> {
    let whole = text
        .split_once('.')
        .filter(|(_, rest)| rest.bytes().all(|b| b == b'0'));
    whole.map_or(text, |(whole, _)| whole).parse().ok()
}
