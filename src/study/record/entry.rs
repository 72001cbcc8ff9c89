//! The figures of one measured component, such as a queue, by their keys.
//!
//! [`measure::figures`] declares the keys and their meaning. Records of older versions may lack some.

use super::{Estimate, Keyword};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{MapAccess, Visitor};
use serde::ser::SerializeMap;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

/// The figures of one component, by their paths in the JSON: `depth.max` is `{"depth": {"max": …}}`.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Entry {
    figures: Vec<(Keyword, Value)>,
}

/// A figure in a record.
#[derive(Clone, PartialEq, Debug, Serialize)]
#[serde(untagged)]
pub enum Value {
    /// A sum over replications.
    Count(u64),
    /// One number for all replications together; `None` if nothing was measured.
    Number(Option<f64>),
    /// A mean over replications and its interval.
    Estimate(Estimate),
    /// Sums over replications by kind; kinds that did not occur are absent.
    Kinds(BTreeMap<String, u64>),
    /// A setting of the model.
    Word(Keyword),
    /// A setting of the model.
    Flag(bool),
}

impl From<u64> for Value {
    fn from(count: u64) -> Self {
        Self::Count(count)
    }
}

impl From<Estimate> for Value {
    fn from(estimate: Estimate) -> Self {
        Self::Estimate(estimate)
    }
}

impl Entry {
    /// The metric with this key.
    pub fn get(&self, key: &str) -> Option<&Value> {
        let mut figures = self.figures.iter();
        figures.find(|(known, _)| known == key).map(|(_, v)| v)
    }

    /// A count; 0 if there is none.
    pub fn count(&self, key: &str) -> u64 {
        match self.get(key) {
            Some(Value::Count(n)) => *n,
            _ => 0,
        }
    }

    /// A mean and its interval; empty if there is none.
    pub fn estimate(&self, key: &str) -> Estimate {
        match self.get(key) {
            Some(Value::Estimate(estimate)) => *estimate,
            _ => Estimate::default(),
        }
    }

    /// A mean, or one number for all replications together.
    pub fn mean(&self, key: &str) -> Option<f64> {
        match self.get(key)? {
            Value::Number(mean) => *mean,
            Value::Estimate(estimate) => estimate.mean,
            _ => None,
        }
    }

    /// The key of the highest value that any run has for a maximum.
    pub fn worst_run(key: &str) -> String {
        format!("worst_run.{key}")
    }

    /// A maximum over all runs. Results of versions before 0.5.0 may have only the mean of the runs' maxima.
    pub fn maximum(&self, key: &str) -> Option<f64> {
        self.mean(&Self::worst_run(key)).or_else(|| self.mean(key))
    }

    /// Counts by kind; `None` if there are none.
    pub fn kinds(&self, key: &str) -> Option<&BTreeMap<String, u64>> {
        match self.get(key)? {
            Value::Kinds(kinds) => Some(kinds),
            _ => None,
        }
    }

    /// The number of failures of all kinds.
    pub fn failed(&self) -> u64 {
        self.kinds("failed").map_or(0, |kinds| kinds.values().sum())
    }

    /// A setting of the model; empty if it is absent.
    pub fn word(&self, key: &str) -> &str {
        match self.get(key) {
            Some(Value::Word(word)) => word,
            _ => "",
        }
    }

    /// The name of a deployment, such as `web version 1`; records of older versions do not have it.
    pub fn label(&self) -> String {
        match self.word("label") {
            "" => format!("{} version {}", self.word("service"), self.count("version")),
            label => label.to_owned(),
        }
    }

    /// Adds a metric, or replaces it.
    pub fn set(&mut self, key: impl Into<Keyword>, value: impl Into<Value>) {
        let (key, value) = (key.into(), value.into());
        match self.figures.iter_mut().find(|(known, _)| *known == key) {
            Some((_, old)) => *old = value,
            None => self.figures.push((key, value)),
        }
    }
}

impl<K: Into<Keyword>> FromIterator<(K, Value)> for Entry {
    fn from_iter<I: IntoIterator<Item = (K, Value)>>(figures: I) -> Self {
        let figures = figures.into_iter();
        let mut figures: Vec<_> = figures.map(|(key, value)| (key.into(), value)).collect();
        figures.shrink_to_fit();
        Self { figures }
    }
}

/// The schema of results has the keys of each kind instead.
impl JsonSchema for Entry {
    fn schema_name() -> Cow<'static, str> {
        "Entry".into()
    }

    fn inline_schema() -> bool {
        true
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "object"})
    }
}

impl Serialize for Entry {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        Level(&self.figures, 0).serialize(to)
    }
}

/// Figures whose paths begin alike, and how many bytes of these the levels above have written.
struct Level<'a>(&'a [(Keyword, Value)], usize);

impl Serialize for Level<'_> {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let Self(figures, written) = *self;
        let key = |(path, _): &'_ (Keyword, Value)| {
            let rest = &path[written..];
            rest.find('.').unwrap_or(rest.len()) + written
        };
        let mut map = to.serialize_map(None)?;
        let alike = |a: &(Keyword, Value), b: &(Keyword, Value)| {
            a.0[written..key(a)] == b.0[written..key(b)]
        };
        for group in figures.chunk_by(alike) {
            let (path, value) = &group[0];
            let end = key(&group[0]);
            let name = &path[written..end];
            if end == path.len() {
                map.serialize_entry(name, value)?
            } else {
                map.serialize_entry(name, &Level(group, end + 1))?
            }
        }
        map.end()
    }
}

impl<'de> Deserialize<'de> for Entry {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let mut figures = Vec::new();
        flatten(String::new(), Node::deserialize(from)?, &mut figures);
        Ok(Self { figures })
    }
}

fn flatten(path: String, node: Node, into: &mut Vec<(Keyword, Value)>) {
    match node {
        Node::Leaf(value) => into.push((Cow::Owned(path), value)),
        Node::Map(entries) if entries.iter().any(|(key, _)| key == "low") => {
            let end = |name: &str| match entries.iter().find(|(key, _)| key == name) {
                Some((_, Node::Leaf(Value::Number(end)))) => *end,
                _ => None,
            };
            let [mean, low, high] = ["mean", "low", "high"].map(end);
            let estimate = Estimate { mean, low, high };
            into.push((Cow::Owned(path), Value::Estimate(estimate)));
        }
        Node::Map(entries) if !path.is_empty() && entries.iter().all(is_count) => {
            let count = |(kind, node)| match node {
                Node::Leaf(Value::Count(n)) => Some((kind, n)),
                _ => None,
            };
            let counts = entries.into_iter().filter_map(count);
            into.push((Cow::Owned(path), Value::Kinds(counts.collect())));
        }
        Node::Map(entries) => {
            for (key, node) in entries {
                let dot = if path.is_empty() { "" } else { "." };
                flatten(format!("{path}{dot}{key}"), node, into);
            }
        }
    }
}

fn is_count((_, node): &(String, Node)) -> bool {
    matches!(node, Node::Leaf(Value::Count(_)))
}

/// JSON whose maps keep their order.
enum Node {
    Leaf(Value),
    Map(Vec<(String, Node)>),
}

impl<'de> Deserialize<'de> for Node {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(NodeVisitor)
    }
}

struct NodeVisitor;

impl<'de> Visitor<'de> for NodeVisitor {
    type Value = Node;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("figures")
    }

    fn visit_bool<E>(self, flag: bool) -> Result<Node, E> {
        Ok(Node::Leaf(Value::Flag(flag)))
    }

    fn visit_u64<E>(self, n: u64) -> Result<Node, E> {
        Ok(Node::Leaf(Value::Count(n)))
    }

    fn visit_f64<E>(self, number: f64) -> Result<Node, E> {
        Ok(Node::Leaf(Value::Number(Some(number))))
    }

    fn visit_unit<E>(self) -> Result<Node, E> {
        Ok(Node::Leaf(Value::Number(None)))
    }

    fn visit_str<E>(self, word: &str) -> Result<Node, E> {
        Ok(Node::Leaf(Value::Word(Cow::Owned(word.to_owned()))))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Node, A::Error> {
        let mut entries = Vec::new();
        while let Some(entry) = map.next_entry()? {
            entries.push(entry);
        }
        Ok(Node::Map(entries))
    }
}
