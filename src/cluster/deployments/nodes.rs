//! The nodes on which an autoscaler's instances run, if nodes have no size. Beyond the spare room, each instance waits for a node of its own.

use super::Deployments;
use crate::core::{Core, InstanceId, UNNEEDED_TIME, sampler};
use clock::{Duration, Instant};
use engine::{Keyed, Sampler};
use model::Model;
use std::collections::BTreeMap;

/// The nodes of one service.
#[derive(Debug)]
pub(super) struct Nodes {
    /// The number of instances that need no new node.
    room: u32,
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
    /// By service.
    pub(super) fn of(model: &Model) -> BTreeMap<u32, Self> {
        let all = (0..).zip(&model.services).filter_map(|(number, service)| {
            let settings = service.autoscale.as_ref()?.nodes.as_ref();
            let settings = settings.filter(|_| !model.needs_room(number as usize))?;
            let nodes = Self {
                room: settings.room,
                startup: sampler::lower(&settings.startup),
                added: BTreeMap::new(),
            };
            Some((number, nodes))
        });
        all.collect()
    }
}

impl Deployments {
    /// Finds a node for an instance that is added to `others`.
    pub(super) fn claim_node(&mut self, core: &Core, id: InstanceId, others: u32) {
        let service = core.instances[id].service;
        if self.nodes.get(&service).is_none_or(|it| others < it.room) {
            return;
        }
        let mut bits = Keyed::new(self.next_key());
        let nodes = self.nodes.get_mut(&service).expect("found above");
        let kept = nodes
            .added
            .get(&others)
            .filter(|it| core.now < it.removed_at);
        let ready_at = kept.map_or_else(
            || core.now + nodes.startup.sample(&mut bits),
            |it| it.ready_at,
        );
        let removed_at = Instant::NEVER;
        nodes.added.insert(
            others,
            Node {
                ready_at,
                removed_at,
            },
        );
        self.node_ready.insert(id, ready_at);
    }

    /// An instance is removed, which leaves `others`.
    pub(super) fn free_node(&mut self, core: &Core, id: InstanceId, others: u32) {
        self.node_ready.remove(&id);
        let nodes = self.nodes.get_mut(&core.instances[id].service);
        if let Some(node) = nodes.and_then(|it| it.added.get_mut(&others)) {
            node.removed_at = core.now.max(node.ready_at) + UNNEEDED_TIME;
        }
    }

    /// How long an instance that is to start waits for its node.
    pub(super) fn node_wait(&self, core: &Core, id: InstanceId) -> Duration {
        let ready_at = self.node_ready.get(&id).filter(|at| **at > core.now);
        ready_at.map_or(Duration::ZERO, |at| at.since(core.now))
    }
}
