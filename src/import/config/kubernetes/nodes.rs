//! The nodes of a cluster, and the pods that say on which they run.

use super::{Objects, Workload};
use crate::config::document::Node;
use crate::config::memory;
use crate::notation::units;
use crate::system::machines::Kind;
use crate::system::{Sourced, System};

pub(super) fn add(workloads: &[Workload<'_>], objects: &Objects, system: &mut System) {
    let mut placed = Vec::new();
    for pod in objects.of(&["Pod"]) {
        let node = pod.node.at("spec.nodeName");
        let mut owners = workloads.iter();
        let owner =
            owners.find(|one| one.namespace() == pod.namespace && one.name() == pod.known_name());
        if let (Some(owner), Some(name)) = (owner, node.text().filter(|name| !name.is_empty())) {
            placed.push((&owner.service, &pod.name, name, node.origin()));
        }
    }
    for object in objects.of(&["Node"]) {
        let node = &object.node;
        if !takes_pods(node) && placed.iter().all(|(_, _, name, _)| *name != object.name) {
            system.note(
                &object.name,
                "is cordoned or tainted: this node is left out",
            );
            continue;
        }
        // What the node keeps for itself is not for pods.
        let room = node.at("status.allocatable").or(node.at("status.capacity"));
        let zone = node
            .at("metadata.labels")
            .get("topology.kubernetes.io/zone");
        let machine = system.machine(&object.name, Kind::Node(zone.text().map(str::to_owned)));
        let cores = room
            .get("cpu")
            .parsed(units::cores)
            .filter(|cores| *cores > 0.0);
        machine.cores = cores.map(|cores| Sourced::new(cores, room.get("cpu").origin()));
        // Nodes of one type differ by some kilobytes.
        let bytes = room.get("memory").parsed(units::bytes);
        machine.memory = bytes.map(|bytes| memory::written((bytes as u64 >> 26).max(1) << 26));
    }
    for (service, pod, node, origin) in placed {
        system.place_pod(service, pod, node, origin);
    }
}

/// Whether pods without a toleration may start on a node.
fn takes_pods(node: &Node) -> bool {
    let mut taints = node.at("spec.taints").items().iter();
    !node.at("spec.unschedulable").is_true()
        && !taints.any(|taint| matches!(taint.get("effect").str(), "NoSchedule" | "NoExecute"))
}
