//! The nodes of a cluster, and the pods that say on which they run.

use super::workload::runs_once;
use super::{Objects, WORKLOADS, Workload, pods};
use crate::document::Node;
use crate::memory;
use sorted::SortedSet;
use system::machines::{Kind, Room};
use system::notation::units;
use system::{Sourced, System};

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
        let bytes = room.get("memory").bytes(units::bytes);
        machine.memory = bytes.map(|bytes| memory::written((bytes as u64 >> 26).max(1) << 26));
        let pods = room.get("pods");
        machine.max_pods = pods.integer().map(|count| pods.declares(count));
    }
    for (service, pod, node, origin) in placed {
        system.place_pod(service, pod, node, origin);
    }
}

/// Lets the pods among these objects that are not of these workloads take their room: on their nodes, or on all alike.
pub(super) fn reserve(objects: &Objects, workloads: &[Workload<'_>], system: &mut System) {
    let mut nodes = Vec::from_iter(system.machines.iter_mut().filter(|node| node.is_node()));
    let count = nodes.len() as f64;
    let imported = workloads.iter().map(|one| (one.namespace(), one.name()));
    let imported = SortedSet::from_iter(imported);
    let others = objects
        .of(&WORKLOADS)
        .filter(|object| count > 0.0 && !runs_once(object));
    let others = others.map(|object| Workload::new(object, &object.node));
    let others = others.filter(|other| !imported.contains(&(other.namespace(), other.name())));
    let node_of = |other: &Workload<'_>| other.object.node.at("spec.nodeName").str().to_owned();
    let (placed, unplaced): (Vec<_>, Vec<_>) = others.partition(|other| !node_of(other).is_empty());
    let room = |other: &Workload<'_>| {
        let [cores, bytes] =
            pods::requests(other, objects).map(|request| request.map_or(0.0, |(amount, _)| amount));
        Room {
            cores,
            bytes,
            pods: 1.0,
        }
    };
    for pod in &placed {
        let name = node_of(pod);
        if let Some(node) = nodes.iter_mut().find(|node| node.name == name) {
            node.reserved.add(1.0, room(pod));
        }
    }
    let counted = SortedSet::from_iter(placed.iter().map(|pod| (pod.namespace(), pod.name())));
    let mut each = Room::default();
    for other in &unplaced {
        let object = other.object;
        if !counted.contains(&(other.namespace(), other.name()))
            && !objects.is_part_of(object, &WORKLOADS)
        {
            let replicas = f64::from(object.node.at("spec.replicas").integer().unwrap_or(1));
            let times = if object.kind == "DaemonSet" {
                1.0
            } else {
                replicas / count
            };
            each.add(times, room(other));
        }
    }
    nodes
        .iter_mut()
        .for_each(|node| node.reserved.add(1.0, each));
}

/// The number of nodes that take any pod.
pub(super) fn schedulable(objects: &Objects) -> u32 {
    objects
        .nodes(&["Node"])
        .filter(|node| takes_pods(node))
        .count() as u32
}

/// Whether pods without a toleration may start on a node.
fn takes_pods(node: &Node) -> bool {
    let mut taints = node.at("spec.taints").items().iter();
    !node.at("spec.unschedulable").is_true()
        && !taints.any(|taint| matches!(taint.get("effect").str(), "NoSchedule" | "NoExecute"))
}
