//! Changes of a model's text that keep its comments and its layout: values, new elements, and removals.
//!
//! A change concerns one place, as a [`Set`] does. Whatever that place shares with others by anchors and merges is first
//! written out there.

use super::tree::{Node, Value};
use model::Set;
use std::ops::Range;
use std::rc::Rc;

/// The most values that are written out for one change.
const MAX_COPIES: usize = 1000;

/// A text and its tree. Its methods return `None` if a change cannot be written.
pub(crate) struct Document {
    pub(crate) text: String,
    pub(crate) root: Rc<Node>,
}

impl Document {
    pub(crate) fn new(text: String) -> Option<Self> {
        let root = Node::parse(&text)?;
        Some(Self { text, root })
    }

    /// The value at a path.
    pub(crate) fn get(&self, path: &str) -> Option<Rc<Node>> {
        let (keys, rest) = self.keys(path);
        let node = keys
            .iter()
            .try_fold(Rc::clone(&self.root), |node, key| node.get(key));
        node.filter(|_| rest.is_empty())
    }

    /// Gives a path a value; missing maps on the way are added.
    pub(super) fn set(self, path: &str, value: &str) -> Option<Self> {
        let set = [Set::new(path, value)];
        if let Some(text) = model::edited(&self.text, &set) {
            return Self::new(text);
        }
        let (keys, rest) = self.keys(path);
        let (own, nodes) = self.unshared(&keys, rest.is_empty())?;
        if let Some(text) = model::edited(&own.text, &set) {
            return Self::new(text);
        }
        let node = nodes.last()?;
        if rest.is_empty() {
            return own.replaced(node.range.clone(), value);
        }
        let (key, inner) = rest.split_once('.').unwrap_or((rest, ""));
        let inner = inner.rsplit('.').filter(|key| !key.is_empty());
        let value = inner.fold(value.to_owned(), |value, key| format!("{{{key}: {value}}}"));
        own.with_entry(node, key, &value)
    }

    /// Puts an element at a position of a list, or at its end. A list at the top is added if it is missing.
    pub(super) fn insert(self, list: &str, at: usize, element: &str) -> Option<Self> {
        let (keys, rest) = self.keys(list);
        if !rest.is_empty() {
            let root = Rc::clone(&self.root);
            let value = if root.is_flow {
                format!("[{element}]")
            } else {
                format!("{}  - {element}", self.new_line(root.range.start))
            };
            return self.with_entry(&root, list, &value);
        }
        let (own, nodes) = self.unshared(&keys, false)?;
        let list = nodes.last()?;
        let Value::List(items) = &list.value else {
            return None;
        };
        let element = match (list.is_flow, element.starts_with('{')) {
            (true, true) => element.to_owned(),
            (true, false) => format!("{{{element}}}"),
            (false, _) => format!("- {element}"),
        };
        let starts = items.iter().map(|item| own.start(list, item));
        let starts = starts.collect::<Option<Vec<_>>>()?;
        match starts.get(at) {
            Some(&start) if list.is_flow => own.replaced(start..start, &format!("{element}, ")),
            Some(&start) => {
                let line = element + &own.new_line(start);
                own.replaced(start..start, &line)
            }
            None => own.appended(list, starts.first().copied().zip(items.last()), &element),
        }
    }

    /// Removes an entry or an element, with the comment on its line; nothing if there is none.
    pub(super) fn remove(self, path: &str) -> Option<Self> {
        let (keys, rest) = self.keys(path);
        if !rest.is_empty() {
            return Some(self);
        }
        let (own, nodes) = self.unshared(&keys, true)?;
        let [.., parent, node] = &nodes[..] else {
            return None;
        };
        let span =
            |first: &Rc<Node>, last: &Rc<Node>| Some(own.start(parent, first)?..last.range.end);
        let (spans, empty): (Option<Vec<_>>, _) = match &parent.value {
            Value::List(items) => (items.iter().map(|item| span(item, item)).collect(), "[]"),
            Value::Map(entries) => (
                entries
                    .iter()
                    .map(|(key, value)| span(key, value))
                    .collect(),
                "{}",
            ),
            _ => return None,
        };
        let spans = spans?;
        let at = spans.iter().position(|span| span.end == node.range.end)?;
        let Range { start, end } = spans[at];
        let before = &own.text[..start];
        let line = before.rfind('\n').map_or(0, |newline| newline + 1);
        let is_first_on_line = before[line..].trim().is_empty();
        let (range, rest) = match (spans.get(at + 1), at.checked_sub(1)) {
            (None, None) if parent.is_flow => (parent.range.clone(), empty.to_owned()),
            (None, None)
                if before.trim_end().ends_with(':')
                    && !own.has_comment(before.trim_end().len()) =>
            {
                (
                    before.trim_end().len()..own.line_end(end),
                    format!(" {empty}"),
                )
            }
            (None, None) => (start..own.line_end(end), format!("  {empty}")),
            _ if !parent.is_flow && is_first_on_line => {
                let previous = before[..line]
                    .strip_suffix("\r\n")
                    .map_or(line.saturating_sub(1), str::len);
                (previous..own.line_end(end), String::new())
            }
            (Some(next), _) => (start..next.start, String::new()),
            (None, Some(previous)) => (spans[previous].end..end, String::new()),
        };
        // A merge may give the key a value again.
        let is_map = matches!(parent.value, Value::Map(_));
        own.replaced(range, &rest)
            .filter(|new| !is_map || new.get(path).is_none())
    }

    /// The keys and indexes of a path as far as it exists, and its rest.
    fn keys<'p>(&self, path: &'p str) -> (Vec<String>, &'p str) {
        let (mut keys, mut node, mut rest) = (Vec::new(), Rc::clone(&self.root), path);
        // Keys may have dots.
        let after = |rest: &'p str, key: &str| {
            let after = rest.strip_prefix(key)?;
            after
                .strip_prefix('.')
                .or(after.is_empty().then_some(after))
        };
        while !rest.is_empty() {
            let children = node.children();
            let named = children
                .iter()
                .filter_map(|child| Some((child, after(rest, &child.0)?)));
            // An element of a list is also named by one of its keys.
            let by_key = || {
                let has_key = |item: &Node| {
                    item.children()
                        .iter()
                        .any(|(key, _)| after(rest, key).is_some())
                };
                let mut items = children
                    .iter()
                    .filter(|(key, _)| key.parse::<u32>().is_ok());
                Some((items.find(|(_, item)| has_key(item))?, rest))
            };
            let Some(((key, child), left)) =
                named.min_by_key(|(_, left)| left.len()).or_else(by_key)
            else {
                break;
            };
            keys.push(key.clone());
            (node, rest) = (Rc::clone(child), left);
        }
        (keys, rest)
    }

    /// The same model, in which the values along these keys are written in their places and used nowhere else; with
    /// `wholly`, also all within the last one. Returns them, from the top.
    fn unshared(mut self, keys: &[String], wholly: bool) -> Option<(Self, Vec<Rc<Node>>)> {
        'copied: for _ in 0..MAX_COPIES {
            let mut nodes = vec![Rc::clone(&self.root)];
            loop {
                let (node, key) = (Rc::clone(nodes.last()?), keys.get(nodes.len() - 1));
                let is_replaced = wholly && key.is_none();
                let within = if is_replaced {
                    node.all()
                } else {
                    vec![Rc::clone(&node)]
                };
                if let Some((shared, alias)) =
                    within.iter().find_map(|it| Some((it, self.alias_of(it)?)))
                {
                    self = self.anchor_moved(shared, &alias)?;
                    continue 'copied;
                }
                let stands_for = match &node.value {
                    Value::Alias(target) => Some(target),
                    _ => node.assumed(),
                };
                if let Some(value) = stands_for.filter(|_| !is_replaced) {
                    let copy = value.copy(&self.text);
                    self = self.replaced(node.range.clone(), &copy)?;
                    continue 'copied;
                }
                let Some(key) = key else {
                    return Some((self, nodes));
                };
                let child = node.get(key)?;
                if matches!(node.value, Value::Map(_)) && node.own(key).is_none() {
                    let copy = child.copy(&self.text);
                    self = self.with_entry(&node, key, &copy)?;
                    continue 'copied;
                }
                nodes.push(child);
            }
        }
        None
    }

    /// The first alias of a value.
    fn alias_of(&self, node: &Rc<Node>) -> Option<Rc<Node>> {
        node.anchor.as_ref()?;
        let is_alias =
            |it: &Rc<Node>| matches!(&it.value, Value::Alias(target) if Rc::ptr_eq(target, node));
        self.root.all().into_iter().find(is_alias)
    }

    /// With the anchor and a copy of its value in the place of its first alias, so that the others still share it.
    fn anchor_moved(self, node: &Node, alias: &Node) -> Option<Self> {
        let anchor = node.anchor.clone()?;
        let copy = format!("{} {}", &self.text[anchor.clone()], node.copy(&self.text));
        let mut text = self.text;
        text.replace_range(alias.range.clone(), &copy);
        let space = usize::from(text[..anchor.start].ends_with(' '));
        text.replace_range(anchor.start - space..anchor.end, "");
        Self::new(text)
    }

    /// With a new last entry in a map. A value may begin with a new line.
    fn with_entry(self, map: &Node, key: &str, value: &str) -> Option<Self> {
        let space = if value.starts_with(['\r', '\n']) {
            ""
        } else {
            " "
        };
        let entry = format!("{key}:{space}{value}");
        match &map.value {
            Value::Map(entries) => {
                let start = entries.first().and_then(|(key, _)| self.start(map, key));
                self.appended(
                    map,
                    start.zip(entries.last().map(|(_, value)| value)),
                    &entry,
                )
            }
            _ => None,
        }
    }

    /// With one more entry or element; `ends` are where the first one starts, and the last value.
    fn appended(self, parent: &Node, ends: Option<(usize, &Rc<Node>)>, new: &str) -> Option<Self> {
        let (at, gap) = match ends {
            None => (parent.range.start + 1, String::new()),
            Some((_, last)) if parent.is_flow => (last.range.end, ", ".to_owned()),
            Some((start, last)) => (self.line_end(last.range.end), self.new_line(start)),
        };
        self.replaced(at..at, &(gap + new))
    }

    /// Where a key or an element starts, with its anchor and its dash.
    fn start(&self, parent: &Node, node: &Node) -> Option<usize> {
        let start = node.anchor.as_ref().unwrap_or(&node.range).start;
        if parent.is_flow || matches!(parent.value, Value::Map(_)) {
            return Some(start);
        }
        let mut dashes = self.text[..start].rmatch_indices('-').map(|(at, _)| at);
        dashes.find(|at| !self.has_comment(*at))
    }

    /// Whether the line has a `#` before this place.
    fn has_comment(&self, at: usize) -> bool {
        self.text[..at]
            .rsplit('\n')
            .next()
            .is_some_and(|line| line.contains('#'))
    }

    fn line_end(&self, at: usize) -> usize {
        self.text[at..]
            .find(['\r', '\n'])
            .map_or(self.text.len(), |end| at + end)
    }

    /// A line end, and spaces up to the column of this place.
    fn new_line(&self, at: usize) -> String {
        let end = if self.text.contains("\r\n") {
            "\r\n"
        } else {
            "\n"
        };
        let line = self.text[..at].rsplit('\n').next().unwrap_or_default();
        format!("{end}{}", " ".repeat(line.chars().count()))
    }

    fn replaced(mut self, range: Range<usize>, new: &str) -> Option<Self> {
        self.text.replace_range(range, new);
        Self::new(self.text)
    }
}
