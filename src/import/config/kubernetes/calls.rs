//! Finds calls between services: variables, arguments and configuration files that name other services.

use super::super::files::Files;
use super::super::roles::is_load_generator;
use super::super::tree::Node;
use super::{Manifests, Workload};
use crate::system::System;

impl Manifests {
    /// Adds a call to each service whose address is in the settings of a workload.
    pub(super) fn add_links(&self, workload: &Workload, files: &Files, system: &mut System) {
        let (name, _) = self.service_of(workload);
        let pod = super::pod(&workload.node).get("spec");
        for container in pod.get("containers").items() {
            for (key, value, place) in self.variables(container) {
                files.add_calls_in(&name, &key, &value, place, system);
            }
            for argument in arguments(container) {
                files.add_calls_in(&name, "", argument.str(), argument, system);
            }
        }
        for volume in pod.get("volumes").items() {
            let map = volume.at("configMap.name").str();
            let source = format!("ConfigMap {map}");
            for (key, value) in self.values("ConfigMap", volume.at("configMap.name")) {
                if self.apart.has(&(source.clone(), key.to_owned())) {
                    continue;
                }
                files.add_calls_in(&name, "", value, volume, system);
            }
        }
        for container in pod.get("initContainers").items() {
            for argument in arguments(container) {
                let text = argument.str();
                let apart = |c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '.');
                for word in text.split(apart) {
                    let to = files.hosts.get(word).filter(|to| **to != name);
                    let origin = argument.origin();
                    if let Some(to) = to
                        && system.add_call(&name, to, origin)
                    {
                        let text =
                            "an init container waits for this service: it is treated as a call";
                        system.note_at(argument, text);
                    }
                }
            }
        }
    }

    /// The number of users of a load generator, and the service that they call.
    pub(super) fn add_users(&self, workload: &Workload, files: &Files, system: &mut System) {
        let pod = super::pod(&workload.node).get("spec");
        for container in pod.get("containers").items() {
            if is_load_generator(&workload.name) {
                files.users(&self.variables(container), system);
            }
        }
    }

    /// The keys and values of a ConfigMap or a Secret.
    fn values(&self, kind: &str, name: &Node) -> impl Iterator<Item = (&str, &str)> {
        let source = name.text().map(|name| format!("{kind} {name}"));
        let values = self.values.iter();
        let values = values.filter(move |((known, _), _)| Some(known) == source.as_ref());
        values.map(|((_, key), value)| (&**key, &**value))
    }

    /// The variables of a container, those of ConfigMaps and Secrets included, each with its place.
    pub(super) fn variables<'a>(&self, container: &'a Node) -> Vec<(String, String, &'a Node)> {
        let mut variables: Vec<(String, String, &Node)> = Vec::new();
        for source in container.get("envFrom").items() {
            for (kind, name) in [
                ("ConfigMap", "configMapRef.name"),
                ("Secret", "secretRef.name"),
            ] {
                for (key, value) in self.values(kind, source.at(name)) {
                    variables.push((key.to_owned(), value.to_owned(), source));
                }
            }
        }
        for variable in container.get("env").items() {
            let key = variable.get("name").str();
            let from = variable.get("valueFrom");
            let referred = |kind, reference: &Node| {
                let mut values = self.values(kind, reference.get("name"));
                let wanted = reference.get("key").text();
                let found = values.find(|(key, _)| Some(*key) == wanted);
                found.map(|(_, value)| value)
            };
            let value = match from.exists() {
                // The pod's own fields are not known here.
                true => referred("ConfigMap", from.get("configMapKeyRef"))
                    .or_else(|| referred("Secret", from.get("secretKeyRef"))),
                false => Some(variable.get("value").str()),
            };
            let Some(value) = value else { continue };
            let mut value = value.to_owned();
            // `$(OTHER)` refers to a variable that was defined before it.
            for (other, known, _) in &variables {
                if value.contains("$(") {
                    value = value.replace(&format!("$({other})"), known);
                }
            }
            variables.push((key.to_owned(), value, variable));
        }
        variables
    }
}

fn arguments(container: &Node) -> Vec<&Node> {
    let mut arguments = Vec::new();
    for key in ["command", "args"] {
        arguments.extend(container.get(key).items());
    }
    arguments
}

/// All backends that an Ingress or a route names, at any depth.
pub(super) fn backends(node: &Node, found: &mut Vec<String>) {
    node.walk_entries(&mut |key, value| {
        let names = match key {
            "service" => vec![value.get("name")],
            "serviceName" => vec![value],
            "backendRefs" => value
                .items()
                .iter()
                .map(|backend| backend.get("name"))
                .collect(),
            _ => return,
        };
        found.extend(names.into_iter().filter_map(Node::text).map(str::to_owned));
    });
}
