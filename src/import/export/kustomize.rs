//! Changes of rendered manifests, as the `patches` of a kustomization.

use super::secrets;
use crate::config::{Node, NodeValue, yaml};
use crate::notation::Words;
use serde_json::Value as Json;

/// A field of an object that changes.
pub(super) struct Operation {
    /// Kind and name.
    pub(super) object: [String; 2],
    namespace: String,
    /// A JSON pointer.
    pub(super) field: String,
    /// `add` or `replace`, and the value; `None` for a text that may hold a secret.
    change: Option<(&'static str, Json)>,
}

/// What differs between two texts of manifests.
pub(super) fn operations(old: &str, new: &str) -> Vec<Operation> {
    let objects = |text| {
        let documents = yaml::parse(text).unwrap_or_default();
        let own = |it: &Node| it.get("items").or(it).items().to_vec();
        Vec::from_iter(documents.iter().flat_map(own))
    };
    let mut all = Vec::new();
    for (old, new) in objects(old).iter().zip(&objects(new)) {
        let [kind, name, namespace] =
            ["kind", "metadata.name", "metadata.namespace"].map(|path| old.at(path).str());
        let mut add = |field: String, how, value: &Node| {
            let is_text = Words("/value /data/ /args/ /command/").occur_in(&field);
            let is_text = is_text && !field.contains("/behavior/");
            all.push(Operation {
                object: [kind, name].map(str::to_owned),
                namespace: namespace.to_owned(),
                field,
                change: secrets::is_harmless(value.peek()).then(|| (how, value.json(is_text))),
            });
        };
        if !kind.is_empty() {
            compare(old, new, "", &mut add);
        }
    }
    all
}

fn compare(old: &Node, new: &Node, path: &str, add: &mut dyn FnMut(String, &'static str, &Node)) {
    match (&old.value, &new.value) {
        (NodeValue::Map(_), NodeValue::Map(entries)) => {
            for (key, value) in entries {
                let path = format!("{path}/{}", key.replace('~', "~0").replace('/', "~1"));
                match old.get(key) {
                    old if old.line == 0 => add(path, "add", value),
                    old => compare(old, value, &path, add),
                }
            }
        }
        (NodeValue::List(old), NodeValue::List(new)) if old.len() == new.len() => {
            for (at, (old, new)) in old.iter().zip(new).enumerate() {
                compare(old, new, &format!("{path}/{at}"), add);
            }
        }
        // An option was added to a command.
        (NodeValue::List(old), NodeValue::List(new)) => {
            let at = old
                .iter()
                .zip(new)
                .take_while(|(a, b)| a.peek() == b.peek())
                .count();
            new.get(at)
                .into_iter()
                .for_each(|it| add(format!("{path}/{at}"), "add", it));
        }
        _ if old.peek() != new.peek() => add(path.to_owned(), "replace", new),
        _ => {}
    }
}

impl Operation {
    /// An element of `patches`.
    pub(super) fn patch(&self) -> Option<String> {
        let (how, value) = self.change.as_ref()?;
        let [kind, name, namespace, field] = [
            &self.object[0],
            &self.object[1],
            &self.namespace,
            &self.field,
        ]
        .map(|it| Json::from(&**it));
        let namespace = match &*self.namespace {
            "" => String::new(),
            _ => format!(", namespace: {namespace}"),
        };
        Some(format!(
            "- target: {{kind: {kind}, name: {name}{namespace}}}\n  patch: |-\n    - {{op: {how}, path: {field}, value: {value}}}\n"
        ))
    }
}
