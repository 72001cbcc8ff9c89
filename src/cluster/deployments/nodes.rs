//! The nodes on which an autoscaler's instances run, if nodes have no size. Beyond the spare room, each instance waits for a node of its own.

use super::Deployments;
use crate::core::{Core, SlotId, UNNEEDED_TIME, sampler};
use clock::Instant;
use engine::{Keyed, Sampler};
use model::Model;
use std::collections::BTreeMap;

/// The nodes of one service.
#[derive(Debug)]
pub(super) struct Nodes {
    /// The number of instances that need no new node.
    room: u32,
    /// The number of instances that have a node. Those that a rollout adds for a while need none.
    used: u32,
    startup: Sampler,
    /// By the number of instances before the one that needs it.
    added: BTreeMap<u32, Node>,
}

#[derive(Clone, Copy, Debug)]
struct Node {
    ready_at: Instant,
    /// [`Instant::NEVER`] while it has an instance.
    removed_at: Instant,
}

impl Nodes {
    pub(super) fn of(model: &Model, service: usize) -> Option<Self> {
        let settings = model.services[service].autoscale.as_ref()?.nodes.as_ref()?;
        (!model.needs_room(service)).then(|| Self {
            room: settings.room,
            used: model.services[service].initial_instances(),
            startup: sampler::lower(&settings.startup),
            added: BTreeMap::new(),
        })
    }

    /// Frees the nodes beyond those for so many instances.
    pub(super) fn shrink(&mut self, now: Instant, instances: u32) {
        let kept = self.used.min(instances);
        for (_, node) in self.added.range_mut(kept..self.used) {
            node.removed_at = now.max(node.ready_at) + UNNEEDED_TIME;
        }
        self.used = kept;
    }
}

impl Deployments {
    /// Finds a node for a new instance, if its service has grown.
    pub(super) fn claim_node(&mut self, core: &Core, id: SlotId) {
        let own = &mut self.services[core.instances[id].service as usize];
        let Some(nodes) = own.nodes.as_mut().filter(|nodes| nodes.used < own.replicas) else {
            return;
        };
        let others = nodes.used;
        nodes.used += 1;
        if others < nodes.room {
            return;
        }
        let mut bits = Keyed::new(self.keys.draw());
        let kept = nodes.added.get(&others);
        let ready_at = match kept.filter(|node| core.now < node.removed_at) {
            Some(node) => node.ready_at,
            None => core.now + nodes.startup.sample(&mut bits),
        };
        let removed_at = Instant::NEVER;
        nodes.added.insert(
            others,
            Node {
                ready_at,
                removed_at,
            },
        );
        self.pod_mut(id).node_ready_at = ready_at;
    }
}
