//! Values that a model does not know: `{assumed: 64, between: [4, 1000]}`, `{assumed: async, or: [blocking]}`.
//!
//! They are replaced in the tree by their assumed values before anything else is read. So they can stand anywhere, and
//! no other reader knows of them.

mod ends;
mod lookup;
mod redrawn;

use crate::language::defs::{Defs, parsed};
use crate::language::reader::{List, Reader, Spanned, Value};
use crate::language::shape::record;
use crate::language::variants::is_of_variants;
use crate::syntax::assumption::{Alternatives, Assumption, is_assumption};
use crate::syntax::problem::Span;
use crate::syntax::quantity::parse_quantity;
use crate::syntax::set::Set;
use crate::syntax::tree::{Node, NodeKind};
use crate::syntax::yaml::flow_yaml;
pub(crate) use ends::check_ends;
use serde_json::Value as Json;
use std::collections::BTreeMap;

impl Assumption {
    /// The changes that give it this value.
    pub fn sets(&self, value: &str) -> impl Iterator<Item = Set> {
        self.paths.iter().map(move |path| Set::new(path, value))
    }
}

record! {
    /// A value that is not known. The model runs with `assumed`, and results say what depends on it.
    AssumedShape {
        /// The most likely value.
        required assumed: Node,
        /// The lowest and the highest value that it may have.
        optional between: List<Node, 2>,
        /// The other values that it may have.
        optional or: List<Node, 1>,
        /// Where an owner of the system looks the value up.
        optional see: String,
    }
    one_of { "between", "or" }
}

/// Any value; it is read when it has taken its place.
impl Value for Node {
    fn read(node: &Node, _: &mut Reader<'_>) -> Option<Self> {
        Some(node.clone())
    }

    fn schema(_: &mut Defs) -> Json {
        parsed("{}")
    }
}

/// An assumption, with the places of its other values.
pub(crate) struct Placed {
    pub(crate) assumption: Assumption,
    others: Vec<Node>,
}

/// Replaces all assumptions by their assumed values. Returns them in the order of the tree, except those of scenarios,
/// which are not in effect.
pub(crate) fn settle(tree: &mut Node, cx: &mut Reader<'_>) -> Vec<Placed> {
    let mut found = Found::default();
    found.within(tree, &mut Vec::new(), cx);
    found.all
}

#[derive(Default)]
struct Found {
    all: Vec<Placed>,
    /// Aliases have the place of their anchor.
    by_place: BTreeMap<Span, usize>,
}

impl Found {
    fn within(&mut self, node: &mut Node, path: &mut Vec<String>, cx: &mut Reader<'_>) {
        // Other parts of the tree stay shared with its copies.
        if first_within(node).is_none() {
            return;
        }
        let children: Vec<(String, &mut Node)> = match &mut node.kind {
            NodeKind::Map(entries) => (entries.iter_mut())
                .map(|(key, value)| (key.text.clone(), value))
                .collect(),
            NodeKind::List(items) => (items.iter_mut().enumerate())
                .map(|(index, item)| (index.to_string(), item))
                .collect(),
            _ => Vec::new(),
        };
        let layers = only_layers(path, &children);
        for (index, (segment, child)) in children.into_iter().enumerate() {
            path.push(segment);
            if is_assumption(child) {
                *child = self.add(child, path, cx);
            } else if layers.get(index) == Some(&true) {
                // `policies.browser.timeout` is easier to read than `policies.browser.0.timeout`.
                path.pop();
                self.within(child, path, cx);
                continue;
            } else {
                self.within(child, path, cx);
            }
            path.pop();
        }
    }

    /// Returns the value that takes the place of the assumption.
    fn add(&mut self, node: &Node, path: &[String], cx: &mut Reader<'_>) -> Node {
        let Some((value, placed)) = read(node, path, cx) else {
            return Node::new(NodeKind::Refused, node.span);
        };
        if !is_of_variants(&path[0]) {
            let at = *self.by_place.entry(node.extent).or_insert(self.all.len());
            match self.all.get_mut(at) {
                Some(known) => known.assumption.paths.push(path.join(".")),
                None => self.all.push(placed),
            }
        }
        value
    }
}

/// For the layers of a policy: whether each is the only one of its kind. Empty for anything else.
fn only_layers(path: &[String], children: &[(String, &mut Node)]) -> Vec<bool> {
    let is_list = children.first().is_some_and(|(first, _)| first == "0");
    if !matches!(path, [section, _] if section == "policies" && is_list) {
        return Vec::new();
    }
    let is_only = |layer: &Node| match layer.entries() {
        [(key, _)] => {
            let has_key = |(_, other): &&(String, &mut Node)| other.get(&key.text).is_some();
            children.iter().filter(has_key).count() == 1
        }
        _ => false,
    };
    children.iter().map(|(_, layer)| is_only(layer)).collect()
}

/// The first assumption below a value.
fn first_within(node: &Node) -> Option<&Node> {
    match &node.kind {
        NodeKind::Map(entries) => entries.iter().find_map(|(_, value)| first(value)),
        NodeKind::List(items) => items.iter().find_map(first),
        _ => None,
    }
}

fn first(node: &Node) -> Option<&Node> {
    if is_assumption(node) {
        Some(node)
    } else {
        first_within(node)
    }
}

/// The assumed value, and the assumption.
fn read(node: &Node, path: &[String], cx: &mut Reader<'_>) -> Option<(Node, Placed)> {
    let before = cx.problems.len();
    if let Some(inner) = first_within(node) {
        cx.problem(inner.span, "an assumption cannot hold another one")
            .help("keep the outer or the inner one");
    }
    let shape = AssumedShape::read(node, cx).filter(|_| cx.clean_since(before))?;
    let value = shape.assumed.value;
    let (range, others) = match (shape.between, shape.or) {
        (Some(ends), _) => (between(&value, &ends, cx)?, ends.value.0),
        (None, others) => {
            let others = others?.value.0;
            let texts = others.iter().map(flow_yaml).collect();
            (Alternatives::Or(texts), others)
        }
    };
    let see = shape.see.map(|see| see.value);
    let assumption = Assumption {
        paths: vec![path.join(".")],
        assumed: flow_yaml(&value),
        range,
        see: see.or_else(|| lookup::usual(path).map(str::to_owned)),
    };
    Some((value, Placed { assumption, others }))
}

/// Checks that the ends are quantities of the kind of the value, on either side of it.
fn between(
    value: &Node,
    ends: &Spanned<List<Node, 2>>,
    cx: &mut Reader<'_>,
) -> Option<Alternatives> {
    let [low, high] = &ends.0[..] else {
        cx.problem(ends.span, "`between` has two values: `[LOWEST, HIGHEST]`")
            .help("for a list of alternatives, write `or`");
        return None;
    };
    let Some((kind, assumed)) = parse_quantity(value.text()) else {
        cx.expected("a number, a duration, a rate or a ratio", value)
            .help("write it like `8`, `250ms`, `20/s` or `5%`; for other values, list the alternatives with `or`");
        return None;
    };
    let [from, to] = [low, high].map(|end| {
        let number = parse_quantity(end.text()).filter(|(other, _)| *other == kind);
        if number.is_none() {
            cx.expected(&format!("{kind} like {}", value.shown()), end);
        }
        number.map(|(_, number)| number)
    });
    let (from, to) = from.zip(to)?;
    if from > to {
        cx.problem(ends.span, "the lowest value comes first")
            .help(format!("write `[{}, {}]`", high.text(), low.text()));
        return None;
    }
    if !(from..=to).contains(&assumed) {
        let (low, high) = (low.shown(), high.shown());
        let message = format!("{} is not between {low} and {high}", value.shown());
        cx.problem(value.span, message)
            .help("widen the range; if you know the value, write it alone");
        return None;
    }
    Some(Alternatives::Between(flow_yaml(low), flow_yaml(high)))
}
