//! Notes about what manifests leave open, and what of them a model cannot have.

use super::super::addresses;
use super::super::tree::Node;
use super::super::unread::{harmless, note_unread};
use super::pods::{containers, cpu, main_container, pod};
use super::{Manifests, Workload};
use crate::sorted_map::SortedMap;
use crate::system::System;

impl Manifests {
    pub(super) fn notes(&self, system: &mut System) {
        for budget in &self.budgets {
            let text = "a disruption budget only limits evictions, which are not simulated";
            system.note_at(budget, text);
        }
        for object in &self.repeated {
            let text = "is defined twice: the last one applies, as with `kubectl apply`";
            system.note_at(object, text);
        }
        for ((source, key), value) in self.values.iter() {
            if value.is_empty() && addresses::names_address(key) {
                system.note(&**source, addresses::empty_address(key));
            }
        }
        let (mut empty, mut unread) = (Vec::new(), Vec::new());
        for (kind, count) in self.others.iter() {
            let kinds = if says_nothing(kind) {
                &mut empty
            } else {
                &mut unread
            };
            kinds.push(format!("{count} {kind}"));
        }
        let text = "do not affect the model";
        system.note_list(&empty, text);
        let text = "are of unsupported kinds, and are left out";
        system.note_list(&unread, text);
        let mut left_out: SortedMap<&str, ()> = SortedMap::default();
        for workload in &self.workloads {
            for setting in without_counterpart(workload) {
                left_out.entry(setting);
            }
        }
        let text = "of pods have no counterpart in the model, and are left out";
        system.note_list(&left_out.keys(), text);
        for scaler in &self.autoscalers {
            scaler.dismiss(harmless::KUBERNETES);
            note_unread(scaler, system);
        }
        self.note_workloads(system);
    }

    /// Notes what the manifests of workloads leave open.
    fn note_workloads(&self, system: &mut System) {
        let (mut unlimited, mut unprobed, mut uncounted) = (Vec::new(), Vec::new(), Vec::new());
        for workload in &self.workloads {
            workload.node.dismiss(harmless::KUBERNETES);
            note_unread(&workload.node, system);
            if workload.node.get("kind").text() == Some("DaemonSet") {
                let text = "runs once on each node, and the number of nodes is unknown: the model has one instance";
                system.note(&*workload.name, text);
            }
            self.names(workload, system);
            if cpu(workload, "limits").is_none() {
                unlimited.push(&*workload.name);
            }
            if !main_container(workload).get("readinessProbe").exists() {
                unprobed.push(&*workload.name);
            }
            let is_counted = matches!(
                workload.node.get("kind").text(),
                Some("Deployment" | "StatefulSet" | "ReplicaSet")
            );
            if is_counted && !workload.node.at("spec.replicas").exists() {
                uncounted.push(&*workload.name);
            }
        }
        let text = "no CPU limit is set: in the model, only `workers` bounds their work";
        system.note_list(&unlimited, text);
        let text =
            "`replicas` is not set: the model uses one instance, or the autoscaler's minimum";
        system.note_list(&uncounted, text);
        let text = "no readiness probe is set: they get requests as soon as they run";
        system.note_list(&unprobed, text);
    }
}

/// Whether objects of this kind describe neither services nor calls.
fn says_nothing(kind: &str) -> bool {
    const KINDS: [&str; 18] = [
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
        "Kustomization",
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
fn without_counterpart(workload: &Workload) -> Vec<&'static str> {
    let pod = pod(&workload.node).get("spec");
    let spec = workload.node.get("spec");
    let mut found = Vec::new();
    let memory = |container: &Node| container.at("resources.limits.memory").exists();
    if containers(workload).iter().any(memory) {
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
            found.push(name);
        }
    }
    found
}
