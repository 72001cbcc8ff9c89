//! The variables and the command line of a container, with the values of ConfigMaps and Secrets.

use super::Workload;
use super::objects::{Object, Objects};
use super::pods::pod;
use crate::document::variables::MAX_LENGTH;
use crate::document::{Node, Value};
use sorted::SortedSet;
use system::notation::units;

/// Name, value and place.
pub(super) type Variable<'a> = (String, String, &'a Node);

impl Objects {
    /// The variables of a container. `env` comes after `envFrom`, and the last one of a name counts.
    pub(super) fn variables<'a>(
        &self,
        workload: &Workload<'_>,
        container: &'a Node,
    ) -> Vec<Variable<'a>> {
        let mut variables: Vec<Variable<'a>> = Vec::new();
        let object = |kind, reference: &Node| {
            self.get(workload.namespace(), kind, reference.get("name").text()?)
        };
        for source in container.get("envFrom").items() {
            let found = object("ConfigMap", source.get("configMapRef"));
            let found = found.or_else(|| object("Secret", source.get("secretRef")));
            let prefix = source.get("prefix").str();
            for (key, value) in found.into_iter().flat_map(Object::values) {
                variables.push((format!("{prefix}{key}"), value, source));
            }
        }
        for variable in container.get("env").items() {
            let from = variable.get("valueFrom");
            let referred = |kind, key: &str| {
                let wanted = from.get(key).get("key").text()?;
                let found = object(kind, from.get(key))?
                    .values()
                    .find(|(key, _)| *key == wanted);
                found.map(|(_, value)| value)
            };
            let value = if from.exists() {
                referred("ConfigMap", "configMapKeyRef")
                    .or_else(|| referred("Secret", "secretKeyRef"))
                    .or_else(|| field(workload, from.at("fieldRef.fieldPath").text()?))
            } else {
                Some(expanded(variable.get("value").str(), &variables))
            };
            let key = variable.get("name").str();
            variables.extend(value.map(|value| (key.to_owned(), value, variable)));
        }
        let mut seen = SortedSet::new();
        variables.reverse();
        variables.retain(|(key, _, _)| seen.insert(key.clone()));
        variables.reverse();
        variables
    }
}

impl Object {
    /// The keys and values of a ConfigMap or a Secret.
    pub(super) fn values(&self) -> impl Iterator<Item = (&str, String)> {
        let plain = self.node.get("stringData");
        let data = self.node.get("data").entries().iter();
        let data = data.filter(|(key, _)| !plain.get(key).exists());
        let data = data.map(|(key, value)| match &*self.kind {
            "Secret" => (&**key, units::decoded(value.peek()).unwrap_or_default()),
            _ => (&**key, value.peek().to_owned()),
        });
        let plain = plain.entries().iter();
        data.chain(plain.map(|(key, value)| (&**key, value.str().to_owned())))
    }
}

/// A field that all pods of a workload have in common (the downward API).
fn field(workload: &Workload<'_>, path: &str) -> Option<String> {
    if path == "metadata.namespace" {
        let named = Some(workload.namespace()).filter(|name| !name.is_empty());
        return Some(named.unwrap_or("default").to_owned());
    }
    let (map, key) = path.strip_suffix("']")?.split_once("['")?;
    let value = pod(workload.template).at(map).get(key);
    value.text().map(str::to_owned)
}

/// Replaces `$(NAME)` by the value of a variable. One that is not set stays as it is, and `$$` is `$`.
fn expanded(text: &str, variables: &[Variable<'_>]) -> String {
    let (mut made, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once('$')
        && made.len() < MAX_LENGTH
    {
        made += before;
        let inside = after
            .strip_prefix('(')
            .and_then(|inside| inside.split_once(')'));
        let found = inside.and_then(|(name, after)| {
            let (_, value, _) = variables.iter().rfind(|(key, _, _)| key == name)?;
            Some((&**value, after))
        });
        let value;
        (value, rest) = found.unwrap_or(("$", after.strip_prefix('$').unwrap_or(after)));
        made += value;
    }
    made + rest
}

/// `command` or `args` with the variables put in.
pub(super) fn words(list: &Node, variables: &[Variable<'_>]) -> Node {
    let words = list.items().iter();
    let words = words.map(|word| word.with(Value::Text(expanded(word.str(), variables))));
    list.with(Value::List(words.collect()))
}

/// The words of both.
pub(super) fn arguments(container: &Node, variables: &[Variable<'_>]) -> Vec<Node> {
    let lists = ["command", "args"].map(|key| words(container.get(key), variables));
    lists.iter().flat_map(Node::items).cloned().collect()
}
