//! The objects whose pods serve requests.

use super::autoscale::Scaler;
use super::labels;
use super::objects::{Object, Objects};
use super::pods::pod;
use crate::document::Node;
use crate::files::Files;
use sorted::SortedSet;
use system::System;
use system::roles::Role;

/// The kinds that keep pods running.
pub(super) const WORKLOADS: [&str; 8] = [
    "Deployment",
    "StatefulSet",
    "DaemonSet",
    "ReplicaSet",
    "ReplicationController",
    "Rollout",
    "DeploymentConfig",
    "Pod",
];

/// An object that keeps pods running.
pub(super) struct Workload<'a> {
    pub(super) object: &'a Object,
    /// The object that has the template of its pods.
    pub(super) template: &'a Node,
    pub(super) labels: Vec<(String, String)>,
    /// Its own name, then those of the Services that select it.
    pub(super) hosts: Vec<String>,
    /// A Service that selects other workloads, too.
    pub(super) shared: Option<String>,
    /// The name under which it reports spans.
    pub(super) reported: Option<String>,
    /// Whether it is reachable from outside.
    pub(super) is_open: bool,
    pub(super) role: Role,
    /// Its name in the model.
    pub(super) service: String,
    pub(super) scaler: Option<Scaler<'a>>,
}

impl<'a> Workload<'a> {
    /// Those among these objects, without the ones that others have made, and without the cluster's own.
    pub(super) fn all(objects: &'a Objects, files: &Files, system: &mut System) -> Vec<Self> {
        let (mut workloads, mut replaced) = (Vec::new(), SortedSet::new());
        for object in objects.of(&WORKLOADS) {
            let node = &object.node;
            if is_left_out(object, objects, files, system) {
                node.dismiss_all();
                continue;
            }
            // A Rollout of Argo may take the template of a Deployment, which it then replaces.
            let other = node.at("spec.workloadRef.name").text();
            let other = other.and_then(|name| objects.get(&object.namespace, "Deployment", name));
            replaced.extend(other.map(std::ptr::from_ref));
            workloads.push(Self::new(object, &other.unwrap_or(object).node));
        }
        workloads.retain(|workload| !replaced.contains(&std::ptr::from_ref(workload.object)));
        workloads
    }

    pub(super) fn new(object: &'a Object, template: &'a Node) -> Self {
        Self {
            object,
            template,
            labels: labels(pod(template).at("metadata.labels")),
            hosts: vec![object.known_name().to_owned()],
            shared: None,
            reported: None,
            is_open: false,
            role: Role::default(),
            service: String::new(),
            scaler: None,
        }
    }

    /// Its kind, or for a pod that of its owner.
    pub(super) fn controller(&self) -> &str {
        let owner = self.object.owner().filter(|_| self.object.kind == "Pod");
        owner.map_or(&*self.object.kind, |(kind, _)| kind)
    }

    /// Whether no controller replaces its pods while their node does not answer.
    pub(super) fn stays_on_node(&self) -> bool {
        matches!(
            self.controller(),
            "StatefulSet" | "DaemonSet" | "Pod" | "Node"
        )
    }

    pub(super) fn name(&self) -> &'a str {
        self.object.known_name()
    }

    pub(super) fn namespace(&self) -> &'a str {
        &self.object.namespace
    }
}

fn is_left_out(object: &Object, objects: &Objects, files: &Files, system: &mut System) -> bool {
    if objects.is_part_of(object, &WORKLOADS) {
        return true;
    }
    if object.namespace.starts_with("kube-") && files.namespaces.is_empty() {
        let text = "is the cluster's own namespace: left out, unless `--namespace` names it";
        system.note(&object.namespace, text);
        return true;
    }
    let ends = runs_once(object);
    if ends {
        system.note(object.known_name(), "runs only once: left out");
    }
    ends
}

/// Whether the pods of an object end.
pub(super) fn runs_once(object: &Object) -> bool {
    let hook = object.node.at("metadata.annotations").get("helm.sh/hook");
    let restart = object.node.at("spec.restartPolicy").str();
    matches!(restart, "Never" | "OnFailure") || hook.str().contains("test")
}
