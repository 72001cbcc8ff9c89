//! YAML and JSON as a tree in which every value has its line number. It accepts what other tools accept:
//! several documents, tags, merge keys, JSON with comments.

use super::units;
use crate::distribution::digits;
use crate::system::{Origin, System};
use crate::table::Table;
use granit_parser::{Event, Parser, ScalarStyle};
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

/// The maximum nesting, and the maximum number of values with aliases expanded.
const MAX_DEPTH: usize = 200;
const MAX_NODES: usize = 2_000_000;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Node {
    /// Counted from 1.
    pub(crate) line: usize,
    /// The name of its file; empty for a value that is missing.
    file: Option<Arc<str>>,
    pub(crate) value: Value,
    used: Used,
}

/// What readers have done with a value. Those that none uses, or understands, are reported as left out.
#[derive(Debug, Default)]
struct Used(AtomicU8);

/// A reader has asked for the value, has tried to read it as a number or a time, and has succeeded in that.
const ASKED: u8 = 1;
const TRIED: u8 = 2;
const UNDERSTOOD: u8 = 4;

impl Clone for Used {
    fn clone(&self) -> Self {
        Self(AtomicU8::new(self.0.load(Ordering::Relaxed)))
    }
}

impl PartialEq for Used {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) enum Value {
    #[default]
    Null,
    Text(String),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

/// Why a file is not YAML, and the line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Broken {
    pub(crate) line: usize,
    pub(crate) message: String,
}

static NOTHING: Node = Node::new(0, Value::Null);

impl Node {
    pub(crate) const fn new(line: usize, value: Value) -> Self {
        Self {
            line,
            file: None,
            value,
            used: Used(AtomicU8::new(0)),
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

    /// Its origin or, if it is missing, this assumption.
    pub(crate) fn origin_or(&self, assumption: &str) -> Origin {
        match self.is_there() {
            true => self.origin(),
            false => Origin::assumed(assumption),
        }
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
    pub(crate) fn at(&self, path: &str) -> &Self {
        path.split('.').fold(self, |node, key| node.get(key))
    }

    /// The value of a key.
    pub(crate) fn get(&self, key: &str) -> &Self {
        let found = self.entries().iter().find(|(known, _)| known == key);
        found.map_or(&NOTHING, |(_, value)| value)
    }

    pub(crate) fn is_there(&self) -> bool {
        self.used.0.fetch_or(ASKED, Ordering::Relaxed);
        self.value != Value::Null
    }

    pub(crate) fn text(&self) -> Option<&str> {
        self.used.0.fetch_or(ASKED, Ordering::Relaxed);
        match &self.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The text; empty for any other value.
    pub(crate) fn str(&self) -> &str {
        self.text().unwrap_or_default()
    }

    /// This node or, if it is missing, another one.
    pub(crate) fn or<'a>(&'a self, other: &'a Self) -> &'a Self {
        if self.is_there() { self } else { other }
    }

    /// The texts in a list.
    pub(crate) fn texts(&self) -> impl Iterator<Item = &str> {
        self.items().iter().filter_map(Self::text)
    }

    /// Whether anything has asked for the text.
    pub(crate) fn is_used(&self) -> bool {
        self.used.0.load(Ordering::Relaxed) & ASKED != 0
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

    pub(crate) fn number(&self) -> Option<f64> {
        self.parsed(|text| text.parse().ok().filter(|number: &f64| number.is_finite()))
    }

    pub(crate) fn whole(&self) -> Option<u32> {
        self.parsed(|text| {
            // Some programs write whole numbers as `4.0`.
            let whole = text
                .split_once('.')
                .filter(|(_, rest)| rest.bytes().all(|b| b == b'0'));
            whole.map_or(text, |(whole, _)| whole).parse().ok()
        })
    }

    /// A number of things, of which there is one at least, and no more than any setting of a model takes.
    pub(crate) fn count(&self) -> Option<u32> {
        self.whole().map(|count| count.clamp(1, 1_000_000))
    }

    /// A percentage, as the model language writes it.
    pub(crate) fn percent(&self) -> Option<String> {
        let share = self.number()?.clamp(0.0, 100.0);
        Some(format!("{}%", digits(share)))
    }

    /// A duration as the model language writes it. A number without a unit is one of `bare` nanoseconds.
    pub(crate) fn span(&self, bare: f64) -> Option<String> {
        self.parsed(|text| units::duration(text, bare))
    }

    /// The same for what must last some time.
    pub(crate) fn positive(&self, bare: f64) -> Option<String> {
        self.span(bare).filter(|span| span != "0s")
    }

    /// Adds all times below this node that have no unit.
    pub(crate) fn bare_times<'a>(&'a self, found: &mut Vec<&'a Self>) {
        const TIMES: [&str; 4] = ["duration", "timeout", "interval", "backoff"];
        for (key, value) in self.entries() {
            let key = key.to_ascii_lowercase();
            let is_bare =
                matches!(&value.value, Value::Text(text) if text.trim().parse::<f64>().is_ok());
            if is_bare && TIMES.iter().any(|word| key.contains(word)) {
                found.push(value);
            }
            value.bare_times(found);
        }
    }

    pub(crate) fn is_true(&self) -> bool {
        self.text()
            .is_some_and(|text| text.eq_ignore_ascii_case("true"))
    }

    pub(crate) fn entries(&self) -> &[(String, Self)] {
        match &self.value {
            Value::Map(entries) => entries,
            _ => &[],
        }
    }

    /// The items of a list; a single value counts as a list of one.
    pub(crate) fn items(&self) -> &[Self] {
        match &self.value {
            Value::List(items) => items,
            Value::Null => &[],
            _ => std::slice::from_ref(self),
        }
    }

    fn size(&self) -> usize {
        1 + self.children().map(Self::size).sum::<usize>()
    }
}

impl System {
    /// Adds a note about a value in a file.
    pub(crate) fn note_at(&mut self, node: &Node, text: impl Into<String>) {
        self.note(node.location(), text);
    }

    /// Adds a note about a setting, if the file has it.
    pub(crate) fn note_if_set(&mut self, node: &Node, text: impl Into<String>) {
        if node.is_there() {
            self.note_at(node, text);
        }
    }
}

/// The documents of a file.
pub(crate) fn parse(text: &str) -> Result<Vec<Node>, Broken> {
    let text = without_comments(text);
    let mut builder = Builder::default();
    let mut options = granit_parser::options! { emit_unresolved_aliases: true };
    options.set_emit_comments(false);
    let mut understood = 0;
    for event in Parser::new_from_str_with_options(&text, options) {
        let (event, span) = event.map_err(|error| {
            let end = error.marker().byte_offset().unwrap_or(understood);
            let found = model::syntax_cause(&text, understood, end.max(understood));
            let (line, why) = found.unwrap_or_else(|| (error.marker().line(), error.info()));
            let message = format!("this is not YAML or JSON: {why}");
            Broken { line, message }
        })?;
        understood = span.byte_range().map_or(understood, |range| range.start);
        if let Event::Scalar(word, ScalarStyle::Plain, ..) = &event
            && is_lost_key(&text, understood, word)
            && let Some((line, message)) = model::syntax_cause(&text, understood, understood)
        {
            return Err(Broken { line, message });
        }
        builder.event(event, span.start.line())?;
    }
    Ok(builder.documents)
}

/// Whether a text begins its line like a key, but YAML does not take the space behind its colon for one.
fn is_lost_key(file: &str, start: usize, text: &str) -> bool {
    let is_odd_space = |sign: char| sign.is_whitespace() && !sign.is_ascii();
    let is_like_key =
        |(key, rest): (&str, &str)| !key.contains(' ') && rest.starts_with(is_odd_space);
    text.split_once(':').is_some_and(is_like_key) && {
        let before = file[..file.floor_char_boundary(start)].trim_end_matches([' ', '-']);
        before.is_empty() || before.ends_with('\n')
    }
}

/// Replaces the comments of a JSON file, `//` and `/* */` outside of strings, by spaces. YAML is unchanged.
fn without_comments(text: &str) -> String {
    if !text.trim_start().starts_with(['{', '/']) {
        return text.to_owned();
    }
    let mut plain = String::with_capacity(text.len());
    let mut rest = text;
    let mut quoted = false;
    while let Some(c) = rest.chars().next() {
        let comment = match () {
            () if quoted => None,
            () if rest.starts_with("//") => Some(rest.find('\n').unwrap_or(rest.len())),
            () if rest.starts_with("/*") => Some(rest.find("*/").map_or(rest.len(), |end| end + 2)),
            () => None,
        };
        if let Some(end) = comment {
            plain.extend(
                rest[..end]
                    .chars()
                    .map(|c| if c == '\n' { '\n' } else { ' ' }),
            );
            rest = &rest[end..];
            continue;
        }
        let escaped = quoted && c == '\\';
        quoted ^= c == '"';
        let taken = c.len_utf8() + usize::from(escaped && rest.len() > 1);
        let taken = if rest.is_char_boundary(taken) {
            taken
        } else {
            c.len_utf8()
        };
        plain.push_str(&rest[..taken]);
        rest = &rest[taken..];
    }
    plain
}

/// A list or a map that has not ended yet.
struct Open {
    line: usize,
    anchor: usize,
    items: Vec<Node>,
    /// `false` for a list. The keys and values of a map alternate in `items`.
    is_map: bool,
}

#[derive(Default)]
struct Builder {
    documents: Vec<Node>,
    open: Vec<Open>,
    anchors: Table<usize, Node>,
    nodes: usize,
}

impl Builder {
    fn event(&mut self, event: Event<'_>, line: usize) -> Result<(), Broken> {
        match event {
            Event::Scalar(text, style, anchor, _) => {
                let nothing = style == ScalarStyle::Plain && matches!(&*text, "" | "~" | "null");
                let value = match nothing {
                    true => Value::Null,
                    false => Value::Text(text.into_owned()),
                };
                self.add(Node::new(line, value), anchor)
            }
            Event::SequenceStart(_, anchor, _) => self.open(line, anchor, false),
            Event::MappingStart(_, anchor, _) => self.open(line, anchor, true),
            Event::SequenceEnd | Event::MappingEnd => {
                let Some(open) = self.open.pop() else {
                    return Ok(());
                };
                let value = match open.is_map {
                    true => Value::Map(entries(open.items)),
                    false => Value::List(open.items),
                };
                let node = Node::new(open.line, value);
                self.add(node, open.anchor)
            }
            Event::Alias(anchor) => {
                let node = self.anchors.get(&anchor).cloned().unwrap_or_default();
                self.nodes += node.size();
                self.add(node, 0)
            }
            _ => Ok(()),
        }
    }

    fn open(&mut self, line: usize, anchor: usize, is_map: bool) -> Result<(), Broken> {
        if self.open.len() >= MAX_DEPTH {
            let message = format!("lists and maps are nested more than {MAX_DEPTH} deep");
            return Err(Broken { line, message });
        }
        self.open.push(Open {
            line,
            anchor,
            items: Vec::new(),
            is_map,
        });
        Ok(())
    }

    fn add(&mut self, node: Node, anchor: usize) -> Result<(), Broken> {
        self.nodes += 1;
        if self.nodes > MAX_NODES {
            let message = format!("the file has more than {MAX_NODES} values, aliases expanded");
            return Err(Broken {
                line: node.line,
                message,
            });
        }
        if anchor != 0 {
            self.anchors.insert(anchor, node.clone());
        }
        match self.open.last_mut() {
            Some(open) => open.items.push(node),
            None => self.documents.push(node),
        }
        Ok(())
    }
}

/// Keys and values as entries. `<<` adds the entries of other maps that the map does not have itself. Of a
/// duplicate key the last value counts, as with most tools.
fn entries(items: Vec<Node>) -> Vec<(String, Node)> {
    let mut own: Vec<(String, Node)> = Vec::new();
    let mut merged = Vec::new();
    let mut items = items.into_iter();
    while let (Some(key), Some(value)) = (items.next(), items.next()) {
        let key = key.text().unwrap_or_default().to_owned();
        if key == "<<" {
            merged.extend(value.items().iter().flat_map(|map| map.entries().to_vec()));
        } else if let Some((_, known)) = own.iter_mut().find(|(known, _)| *known == key) {
            *known = value;
        } else {
            own.push((key, value));
        }
    }
    for (key, value) in merged {
        if !own.iter().any(|(known, _)| *known == key) {
            own.push((key, value));
        }
    }
    own
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_anchors_and_merge_keys_are_read_with_their_lines() {
        let text = "a: &x {n: 1, m: 2}\n---\nb:\n  c: 3\n";
        let documents = parse(text).expect("YAML");
        assert_eq!(documents.len(), 2);
        assert_eq!(documents[1].at("b.c").number(), Some(3.0));
        assert_eq!(documents[1].at("b.c").line, 4);
        let merged = parse("a: &x {n: 1, m: 2}\nb: {<<: *x, n: 5}\n").expect("YAML");
        let numbers = ["b.n", "b.m", "b.none"].map(|path| merged[0].at(path).whole());
        assert_eq!(numbers, [Some(5), Some(2), None]);
        let pointed = parse("{a: 4.0, b: 4.5}").expect("YAML");
        assert_eq!(
            ["a", "b"].map(|key| pointed[0].get(key).whole()),
            [Some(4), None]
        );
    }

    #[test]
    fn json_may_have_comments_and_addresses() {
        let text = "{ // the first\n  \"url\": \"http://x/\", /* two\n lines */ \"n\": 4, \"q\": \"a\\\"//b\" }";
        let documents = parse(text).expect("JSON");
        assert_eq!(documents[0].get("url").text(), Some("http://x/"));
        assert_eq!(documents[0].get("n").line, 3);
        assert_eq!(documents[0].get("q").text(), Some("a\"//b"));
    }

    #[test]
    fn what_is_no_yaml_has_its_line() {
        let broken = parse("a: 1\nb: [1, 2\nc: 3\n").expect_err("a list without an end");
        assert!(broken.line >= 2, "{broken:?}");
    }
}
