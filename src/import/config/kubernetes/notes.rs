//! Notes about what manifests leave open, and what of them a model cannot have.

use super::super::addresses;
use super::super::tree::Node;
use super::super::unread::{harmless, note_unread};
use super::objects::Objects;
use super::pods::{containers, limit, main_container, spec};
use super::{WORKLOADS, Workload};
use crate::system::System;
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn note_objects(objects: &Objects, system: &mut System) {
    let mut others: BTreeMap<&str, usize> = BTreeMap::new();
    for object in &objects.all {
        match &*object.kind {
            "PodDisruptionBudget" => {
                let text = "a disruption budget only limits evictions, which are not simulated";
                system.note_at(&object.node, text);
            }
            "Job" | "CronJob" => system.note(&object.name, "is a job: its load is left out"),
            "HorizontalPodAutoscaler" | "ScaledObject" => {
                object.node.dismiss(harmless::KUBERNETES);
                object.node.dismiss(harmless::AUTOSCALERS);
                note_unread(&object.node, system);
            }
            "ConfigMap" | "Secret" => {
                for (key, value) in object.values() {
                    if value.is_empty() && addresses::names_address(key) {
                        let source = format!("{} {}", object.kind, object.name);
                        system.note(source, addresses::empty_address(key));
                    }
                }
            }
            "Service" | "LimitRange" => {}
            kind if WORKLOADS.contains(&kind) => {}
            kind => *others.entry(kind).or_default() += 1,
        }
    }
    let (mut empty, mut unread) = (Vec::new(), Vec::new());
    for (kind, count) in others {
        let kinds = if says_nothing(kind) {
            &mut empty
        } else {
            &mut unread
        };
        kinds.push(format!("{count} {kind}"));
    }
    system.note_list(&empty, "do not affect the model");
    system.note_list(&unread, "are of unsupported kinds, and are left out");
}

/// Notes what the manifests of workloads leave open.
pub(super) fn note_workloads(workloads: &[Workload<'_>], objects: &Objects, system: &mut System) {
    let mut left_out = BTreeSet::new();
    for workload in workloads {
        let (name, node) = (workload.name(), &workload.object.node);
        left_out.extend(without_counterpart(workload));
        node.dismiss(harmless::KUBERNETES);
        note_unread(node, system);
        if limit(workload, objects).is_none() {
            let text = "no CPU limit is set: in the model, only `workers` bounds their work";
            system.note(name, text);
        }
        if !main_container(workload).get("readinessProbe").exists() {
            let text = "no readiness probe is set: they get requests as soon as they run";
            system.note(name, text);
        }
        if containers(workload).count() > 1 {
            let main = main_container(workload).get("name").str();
            let text =
                format!("has several containers: its CPU limit and probes are those of `{main}`");
            system.note(name, text);
        }
        for container in containers(workload) {
            let sources = container.get("envFrom").items().iter();
            let variables = container.get("env").items().iter();
            let addresses = variables.filter(|one| addresses::names_address(one.get("name").str()));
            for source in sources.chain(addresses.map(|one| one.get("valueFrom"))) {
                note_missing(source, workload, objects, system);
            }
        }
    }
    let text = "of pods have no counterpart in the model, and are left out";
    system.note_list(&Vec::from_iter(left_out), text);
}

/// Notes a ConfigMap or a Secret that variables come from, if it was not imported.
fn note_missing(source: &Node, workload: &Workload<'_>, objects: &Objects, system: &mut System) {
    for (key, reference) in source.entries() {
        let kind = match &**key {
            "configMapRef" | "configMapKeyRef" => "ConfigMap",
            "secretRef" | "secretKeyRef" => "Secret",
            _ => continue,
        };
        let name = reference.get("name").str();
        if objects.get(workload.namespace(), kind, name).is_none() {
            let text = "is not among the imported objects: its variables may name services that are called";
            system.note(format!("{kind} {name}"), text);
        }
    }
}

/// Whether objects of this kind describe neither services nor calls.
fn says_nothing(kind: &str) -> bool {
    const KINDS: [&str; 17] = [
        "Namespace",
        "ServiceAccount",
        "Role",
        "RoleBinding",
        "ClusterRole",
        "ClusterRoleBinding",
        "PersistentVolume",
        "PersistentVolumeClaim",
        "StorageClass",
        "NetworkPolicy",
        "CustomResourceDefinition",
        "Certificate",
        "ClusterIssuer",
        "Issuer",
        "ServiceMonitor",
        "ResourceQuota",
        "Gateway",
    ];
    KINDS.contains(&kind)
}

/// The settings of a workload that could change how it behaves, and that no model has.
fn without_counterpart(workload: &Workload<'_>) -> Vec<&'static str> {
    let pod = spec(workload);
    let spec = workload.object.node.get("spec");
    let mut found = Vec::new();
    let memory = |container: &Node| container.at("resources.limits.memory").exists();
    if containers(workload).filter(|one| memory(one)).count() > 0 {
        found.push("memory limits");
    }
    for (node, key, name) in [
        (spec, "strategy", "`strategy` of updates"),
        (spec, "minReadySeconds", "`minReadySeconds`"),
        (pod, "affinity", "`affinity`"),
        (
            pod,
            "topologySpreadConstraints",
            "`topologySpreadConstraints`",
        ),
        (pod, "priorityClassName", "`priorityClassName`"),
    ] {
        if node.get(key).exists() {
            node.get(key).dismiss_all();
            found.push(name);
        }
    }
    found
}
