//! Changes of a model's text that keep its comments and its layout: values, new elements, and removals.
//!
//! A change concerns one place, as a [`Set`] does. Whatever that place shares with others by anchors and merges is first
//! written out there.

use super::tree::{Value, WrittenValue as Node};
use super::{ORDERED_MAP, is_same, with};
use crate::syntax::assumption::KEYS;
use crate::syntax::set::{Reshape, Set, holds_names, keys, policy_to_expand, preset_layers};
use crate::syntax::{tree, yaml};
use sorted::Order;
use std::ops::Range;
use std::rc::Rc;

/// The most values that are written out for one change.
const MAX_COPIES: usize = 1000;

/// The text of a model that is being changed. Its methods return `None` if a change cannot be written. Paths are those
/// of a [`Set`].
#[derive(Clone, Debug)]
pub struct Document {
    text: String,
    root: Rc<Node>,
    /// The values as a model reads them, with aliases and merges expanded.
    pub(crate) meaning: tree::Node,
}

impl Document {
    /// `None` if the text is not YAML that a model may have.
    pub fn new(text: String) -> Option<Self> {
        let mut problems = Vec::new();
        let meaning = yaml::parse(&text, 0, &mut problems).filter(|_| problems.is_empty())?;
        let root = Node::parse(&text)?;
        Some(Self {
            text,
            root,
            meaning,
        })
    }

    /// Its text.
    pub fn into_text(self) -> String {
        self.text
    }

    /// The value at its top.
    pub fn root(&self) -> &Node {
        &self.root
    }

    /// The value at a path. Places that share a value by an alias give the same one.
    pub fn get(&self, path: &str) -> Option<Rc<Node>> {
        let (keys, rest) = keys(&self.meaning, path);
        let node = keys
            .iter()
            .try_fold(Rc::clone(&self.root), |node, key| node.child(key));
        node.filter(|_| rest.is_empty())
    }

    /// Gives a path a value, and changes no other. Missing maps on the way are added; unlike a [`Set`], any new name.
    pub fn set(mut self, path: &str, value: &str) -> Option<Self> {
        if let Some((policy, elements)) = policy_to_expand(&self.meaning, path) {
            let presets = Vec::from_iter(elements.iter().map(preset_layers));
            for (at, layers) in presets.into_iter().enumerate().rev() {
                if let Some(layers) = layers {
                    self = self.with_layers(&policy, at, layers)?;
                }
            }
        }
        match Reshape::of(&self.meaning, path, matches!(value, "null" | "~")) {
            Some(Reshape::Remove(keys)) => self.remove(&keys.join(".")),
            Some(Reshape::AddLayer { policy, at, layer }) => {
                self.insert(&policy, at, &format!("{layer}: {value}"))
            }
            Some(Reshape::Expand { path: at, word }) => self
                .put(&at, &format!("{{{word}: {{}}}}"))?
                .put(path, value),
            Some(Reshape::Insert { list, at }) => self.insert(list, at, value),
            Some(Reshape::AddName { .. }) | None => self.put(path, value),
        }
    }

    /// With these layers in the place of an element of a policy.
    fn with_layers(self, policy: &str, at: usize, layers: &[&str]) -> Option<Self> {
        let (first, others) = layers.split_first()?;
        let place = format!("{policy}.{at}");
        let first = if self.get(&place)?.is_flow {
            format!("{{{first}}}")
        } else {
            (*first).to_owned()
        };
        let insert =
            |document: Self, (at, layer): (usize, &&str)| document.insert(policy, at, layer);
        (at + 1..)
            .zip(others)
            .try_fold(self.put(&place, &first)?, insert)
    }

    /// Replaces a value, or adds a key.
    pub(super) fn put(self, path: &str, value: &str) -> Option<Self> {
        let (keys, rest) = keys(&self.meaning, path);
        let wanted = with(self.meaning.clone(), &Set::new(path, value));
        // A value in the style of a block may fit only on one line.
        let one_line = Self::new(value.to_owned()).map(|it| it.root.copy(value))?;
        let written = |document: &Self| {
            let is_right = |new: &Self| wanted.as_ref().is_none_or(|it| is_same(&new.meaning, it));
            let values = [value, &one_line].into_iter();
            values
                .filter_map(|value| document.written(&keys, &rest, value))
                .find(is_right)
        };
        // Only the check can tell that no other place shares the value.
        let in_place = wanted.as_ref().and_then(|_| written(&self));
        in_place.or_else(|| written(&self.unshared(&keys, rest.is_empty())?.0))
    }

    /// With a value where these keys and then the new ones lead, whatever else that changes.
    fn written(&self, keys: &[String], new: &[&str], value: &str) -> Option<Self> {
        let known = Vec::from_iter(keys.iter().map(String::as_str));
        let (mut parent, mut node, mut keys) = (&self.root, &self.root, keys);
        while let [key, rest @ ..] = keys
            && let Some(child) = node.written(key)
        {
            (parent, node, keys) = (node, child, rest);
        }
        let mut missing = keys.iter().map(String::as_str).chain(new.iter().copied());
        let Some(key) = missing.next() else {
            // A list may be no deeper than its key, and an empty value has no place.
            let is_list = !node.is_flow && matches!(node.value, Value::List(_));
            return match parent
                .key_of(node)
                .filter(|_| is_list || node.range.is_empty())
            {
                Some(key) => self.after_key(key, node, value),
                None => self.clone().replaced(node.range.clone(), value),
            };
        };
        let value = nested(missing, value);
        // A section, a name or a layer comes last, a setting first.
        if Rc::ptr_eq(node, &self.root) || holds_names(&known) || known.last() == Some(&ORDERED_MAP)
        {
            self.clone().with_entry(node, key, &value)
        } else {
            self.clone().with_first_entry(node, key, &value)
        }
    }

    /// With a new value in the place of `old`, on the line of its key. A comment on that line stays.
    fn after_key(&self, key: &Node, old: &Node, value: &str) -> Option<Self> {
        let colon = key.range.end + self.text[key.range.end..].find(':')? + 1;
        let mut text = self.text.clone();
        if !old.range.is_empty() {
            text.replace_range(self.line_end(colon).min(old.range.start)..old.range.end, "");
        }
        let end = old
            .anchor
            .as_ref()
            .map_or(colon, |it| it.end.min(self.line_end(colon)));
        text.replace_range(colon..end, &format!(" {value}"));
        Self::new(text)
    }

    /// Puts an element at a position of a list, or at its end. A list at the top is added if it is missing.
    pub fn insert(self, list: &str, at: usize, element: &str) -> Option<Self> {
        let (keys, rest) = keys(&self.meaning, list);
        if !rest.is_empty() {
            let (block, flow) = (format!("- {element}"), format!("[{element}]"));
            return self.with_section_of(list, &block, &flow);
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

    /// Adds a map at the top, with its first `KEY: VALUE`.
    pub fn with_section(self, key: &str, entry: &str) -> Option<Self> {
        self.with_section_of(key, entry, &format!("{{{entry}}}"))
    }

    fn with_section_of(self, key: &str, line: &str, in_brackets: &str) -> Option<Self> {
        let root = Rc::clone(&self.root);
        let value = if root.is_flow {
            in_brackets.to_owned()
        } else {
            format!("{}  {line}", self.new_line(root.range.start))
        };
        self.with_entry(&root, key, &value)
    }

    /// The same values after these sets, without comments; `None` if a set is not valid.
    pub fn after_sets(&self, sets: &[Set]) -> Option<Self> {
        Self::new(yaml::flow_yaml(
            &sets.iter().try_fold(self.meaning.clone(), with)?,
        ))
    }

    /// Removes an entry or an element, with the comment on its line; nothing if there is none.
    pub fn remove(self, path: &str) -> Option<Self> {
        let (keys, rest) = keys(&self.meaning, path);
        if !rest.is_empty() && !path.is_empty() {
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

    /// The same model, in which the values along these keys are written in their places and used nowhere else; with
    /// `wholly`, also all within the last one. Returns them, from the top.
    pub(super) fn unshared(
        mut self,
        keys: &[String],
        wholly: bool,
    ) -> Option<(Self, Vec<Rc<Node>>)> {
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
                    _ if key.is_some_and(|key| KEYS.contains(&&**key)) => None,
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
                let child = node.child(key)?;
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

    /// With a new first entry in a map.
    fn with_first_entry(self, map: &Node, key: &str, value: &str) -> Option<Self> {
        match self.first_entry(map, key, value) {
            Some((range, new)) => self.replaced(range, &new),
            None => self.with_entry(map, key, value),
        }
    }

    /// What to replace for that, and by what; `None` unless the map has entries.
    fn first_entry(&self, map: &Node, key: &str, value: &str) -> Option<(Range<usize>, String)> {
        let Value::Map(entries) = &map.value else {
            return None;
        };
        let start = self.start(map, &entries.first()?.0)?;
        Some(if !map.is_flow {
            (
                start..start,
                format!("{key}: {value}{}", self.new_line(start)),
            )
        } else if self.text[map.range.start..].starts_with('{') {
            (start..start, format!("{key}: {value}, "))
        } else {
            // A pair in a flow list may have no brackets.
            (
                start..map.range.end,
                format!("{{{key}: {value}, {}}}", &self.text[start..map.range.end]),
            )
        })
    }

    /// Writes all sets that replace a scalar or add a setting, and reads the text again only once. Returns the others. The
    /// caller must check the result, as other places may share a value.
    pub(super) fn with_simple_sets<'s>(&self, sets: &'s [Set]) -> Option<(Self, Vec<&'s Set>)> {
        let edit = |set: &Set| {
            let (keys, new) = keys(&self.meaning, &set.path);
            let at = |keys: &[String]| {
                keys.iter()
                    .try_fold(&self.root, |node, key| node.written(key))
            };
            let (last, above) = keys.split_last()?;
            // A value that comes from an alias or a merge is overridden by a new key.
            let (node, new) = match at(&keys) {
                Some(node) => (node, new),
                None if new.is_empty() => (at(above)?, vec![&**last]),
                None => return None,
            };
            match (&new[..], &node.value) {
                _ if keys.len() < 2 || set.value == "null" => None,
                ([], Value::Scalar(..)) => Some((node.range.clone(), set.value.clone())),
                ([key], Value::Alias(_)) => {
                    let alias = &self.text[node.range.clone()];
                    Some((
                        node.range.clone(),
                        format!("{{<<: {alias}, {key}: {}}}", set.value),
                    ))
                }
                ([key, inner @ ..], _) => {
                    self.first_entry(node, key, &nested(inner.iter().copied(), &set.value))
                }
                _ => None,
            }
        };
        let (mut edits, mut others) = (Vec::new(), Vec::new());
        for set in sets {
            match edit(set) {
                Some((range, new)) => edits.push((range, new, set)),
                None => others.push(set),
            }
        }
        edits.order_by_key(|(range, ..)| range.start);
        let (mut text, mut done) = (String::new(), 0);
        for (range, new, set) in edits {
            let Some(before) = self.text.get(done..range.start) else {
                others.push(set);
                continue;
            };
            text.extend([before, &new]);
            done = range.end;
        }
        Some((Self::new(text + &self.text[done..])?, others))
    }

    /// With a new last entry in a map. A value may begin with a new line.
    pub(super) fn with_entry(self, map: &Node, key: &str, value: &str) -> Option<Self> {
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

/// A value within one map for each key.
fn nested<'k>(keys: impl DoubleEndedIterator<Item = &'k str>, value: &str) -> String {
    keys.rfold(value.to_owned(), |value, key| format!("{{{key}: {value}}}"))
}
