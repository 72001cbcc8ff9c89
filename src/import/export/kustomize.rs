//! Changes of rendered manifests, as the `transformers` of a kustomization.
//!
//! Its `patches` would run before it sets namespaces, names and replicas, and so match nothing or be overwritten.
//! `transformers` run after these, and see the objects as they are rendered (kustomize 5.8).

use super::secrets;
use config::{Node, NodeValue, yaml};
use serde_json::Value as Json;
use system::notation::{Words, checksum};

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
                change: secrets::is_harmless(value.peek()).then(|| {
                    (
                        how,
                        if is_text {
                            value.json(true)
                        } else {
                            with_booleans(value.json(false))
                        },
                    )
                }),
            });
        };
        if !kind.is_empty() {
            compare(old, new, "", &mut add);
        }
    }
    all
}

/// The API server refuses the text `"false"` where it expects a boolean.
fn with_booleans(value: Json) -> Json {
    match value {
        Json::Object(map) => map
            .into_iter()
            .map(|(key, value)| (key, with_booleans(value)))
            .collect(),
        Json::String(text) => text.parse().map_or(Json::String(text), Json::Bool),
        other => other,
    }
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
    /// An element of `transformers`.
    pub(super) fn transformer(&self) -> Option<String> {
        let (how, value) = self.change.as_ref()?;
        let ([kind, name], field) = (&self.object, Json::from(&*self.field));
        // A target's name is a regular expression, which also selects the objects that once had this name. The `test`
        // then fails, so that no other object changes unnoticed.
        let escaped = |name: &str| name.replace('.', "[.]");
        let (pattern, test) = match generated(kind, name) {
            Some(stem) => (
                format!("{}(-[0-9a-z]{{10}})?", escaped(stem)),
                String::new(),
            ),
            None => (
                escaped(name),
                format!(
                    "    - {{op: test, path: /metadata/name, value: {}}}\n",
                    Json::from(&**name)
                ),
            ),
        };
        let [kind, pattern] = [&**kind, &pattern].map(Json::from);
        let namespace = match &*self.namespace {
            "" => String::new(),
            own => format!(", namespace: {}", Json::from(own)),
        };
        let target = format!("{{kind: {kind}, name: {pattern}{namespace}}}");
        // No two transformers may have one name.
        let id = checksum::letters(&format!("{target}{field}{value}"), 7);
        Some(format!(
            "- |-\n  apiVersion: builtin\n  kind: PatchTransformer\n  metadata: {{name: stormglass-{id}}}\n  \
             target: {target}\n  patch: |-\n{test}    - {{op: {how}, path: {field}, value: {value}}}\n"
        ))
    }
}

/// The name of a generated object without the hash of its content, which kustomize adds only after all transformers.
fn generated<'a>(kind: &str, name: &'a str) -> Option<&'a str> {
    const HASH_DIGITS: &str = "2456789bcdfghkmt";
    let (stem, hash) = name.rsplit_once('-')?;
    let is_hash = hash.len() == 10 && hash.chars().all(|c| HASH_DIGITS.contains(c));
    (matches!(kind, "ConfigMap" | "Secret") && is_hash).then_some(stem)
}
