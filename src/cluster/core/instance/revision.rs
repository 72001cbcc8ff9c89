//! Revisions: the program and the settings that an instance runs, while versions and configurations change.
//!
//! Requests in progress keep their revision; those that arrive later are served by the new one. The instance keeps
//! the state of all that does not change.

use super::assembly::{Aspect, Parts, Revision};
use crate::core::id::RevisionId;
use crate::core::{Core, Pc, SlotId, Table, TaskId};
use crate::facts::DeploymentFact;
use clock::Instant;
use engine::{Bits, Keyed};
use model::{Model, PolicyId};
use protocol::ordered_map::OrderedMap;
use sorted::Order;
use std::collections::BTreeMap;

/// Draws whether a write is corrupt.
const CORRUPT: u64 = 0x7772_6f6e_6700_0000;

/// The revisions that instances have had, and the one that each should run.
#[derive(Debug, Default)]
pub(crate) struct Revisions {
    parts: Parts,
    list: Table<RevisionId, Revision>,
    /// By service, version and config changes.
    known: BTreeMap<(u32, u32, Vec<u32>), RevisionId>,
    /// By instance: the version and the configuration that it has.
    assigned: Vec<(u32, u32)>,
    /// By service and version: the deployment that brings it first.
    introduced_by: OrderedMap<(u32, u32), u32>,
    /// By instance: when it first accepted requests with its version; never while it is starting for the first time.
    serves_since: Vec<Instant>,
}

impl Revisions {
    pub(crate) fn new(model: &Model, instances: usize) -> Self {
        if model.revisions.is_empty() {
            return Self::default();
        }
        let mut introduced_by = OrderedMap::new();
        let deployments = (0..).zip(&model.deployments);
        for (number, deployment) in deployments.filter(|(_, d)| !d.restart) {
            let version = (deployment.service as u32, deployment.version);
            introduced_by.get_or_insert_with(version, || number);
        }
        Self {
            parts: Parts::of(model),
            list: Table::default(),
            known: BTreeMap::new(),
            assigned: vec![(0, 0); instances],
            introduced_by,
            serves_since: vec![Instant::ZERO; instances],
        }
    }

    /// Whether an instance had started with its version by this time.
    pub(crate) fn has_served(&self, instance: SlotId, at: Instant) -> bool {
        (self.serves_since.get(instance.index())).is_none_or(|since| *since <= at)
    }

    /// An instance has started, or a new one takes its place and has not.
    pub(crate) fn set_started(&mut self, instance: SlotId, at: Option<Instant>) {
        if let Some(since) = self.serves_since.get_mut(instance.index()) {
            *since = at.map_or(Instant::NEVER, |at| at.min(*since));
        }
    }

    /// Whether a service ever changes its revision.
    pub(crate) fn has_revisions(&self, service: u32) -> bool {
        self.parts.is_revised(service)
    }

    /// The version and the configuration that an instance has.
    pub(crate) fn of(&self, instance: SlotId) -> (u32, u32) {
        self.assigned
            .get(instance.index())
            .copied()
            .unwrap_or((0, 0))
    }

    /// Whether a version makes nothing worse: it is like the model's own, or faster.
    pub(crate) fn is_harmless(&self, service: u32, version: u32) -> bool {
        self.parts.is_harmless(service, version)
    }

    /// The one of these config changes that has last changed an aspect of a service, if one has. An instance must have had them.
    pub(crate) fn last_change(&self, service: u32, changes: &[u32], aspect: Aspect) -> Option<u32> {
        let id = self.known.get(&(service, 0, changes.to_vec()))?;
        self.list[*id].last_change(aspect)
    }

    /// The number that a policy of the model has in a revision.
    pub(crate) fn policy_in(&self, revision: RevisionId, policy: PolicyId) -> PolicyId {
        self.list
            .get(revision.index())
            .map_or(policy, |it| it.policies[policy])
    }

    /// The numbers of the policies that differ between two revisions, in the first and in the second.
    pub(crate) fn changed_policies(
        &self,
        from: RevisionId,
        to: RevisionId,
    ) -> Vec<(PolicyId, PolicyId)> {
        let all = 0..self.list.iter().next().map_or(0, |it| it.policies.len());
        let pairs = all.map(|policy| (self.policy_in(from, policy), self.policy_in(to, policy)));
        let mut pairs = Vec::from_iter(pairs.filter(|(from, to)| from != to));
        pairs.order();
        pairs.dedup();
        pairs
    }

    /// The version that an instance has.
    pub(crate) fn version(&self, instance: SlotId) -> u32 {
        self.assigned.get(instance.index()).map_or(0, |has| has.0)
    }

    /// Where a handler begins in a revision, if it begins at `entry` in the model's own program.
    pub(crate) fn entry(&self, revision: RevisionId, entry: Pc) -> Pc {
        if revision == RevisionId::NONE {
            return entry;
        }
        let entries = &self.list[revision].entries;
        let found = entries.iter().find(|(own, _)| *own == entry);
        found.map_or(entry, |(_, here)| *here)
    }

    /// The factor for the duration of work, and the share of requests that fails, because of a revision alone.
    pub(crate) fn conditions(&self, revision: RevisionId) -> (f64, f64) {
        match revision {
            RevisionId::NONE => (1.0, 0.0),
            revision => {
                let revision = &self.list[revision];
                (revision.slow, revision.errors)
            }
        }
    }

    /// Whether an instance with this revision never finishes starting.
    pub(crate) fn is_never_ready(&self, revision: RevisionId) -> bool {
        revision != RevisionId::NONE && self.list[revision].is_never_ready
    }

    /// The share of writes that are corrupt.
    pub(crate) fn corrupt(&self, revision: RevisionId) -> f64 {
        match revision {
            RevisionId::NONE => 0.0,
            revision => self.list[revision].corrupt,
        }
    }
}

impl Core {
    /// Whether the write of a task at its step `pc` is corrupt, as those of some versions are.
    #[cold]
    pub(in crate::core) fn corrupts(&mut self, id: TaskId, pc: u32) -> bool {
        let task = &self.tasks[id];
        let instance = &self.instances[task.instance];
        let corrupt = self.revisions.corrupt(instance.revision);
        let mut bits = Keyed::new(self.program.step_key(task.key, pc) ^ CORRUPT);
        let is_corrupt = corrupt > 0.0 && bits.unit() < corrupt;
        if is_corrupt {
            let version = (instance.service, self.revisions.version(task.instance));
            if let Some(&change) = self.revisions.introduced_by.get(&version) {
                let fact = DeploymentFact::CorruptWrite;
                self.reporter.deployment(change as usize, fact);
            }
        }
        is_corrupt
    }

    /// An instance gets a version of its service. It has no requests, or keeps them.
    pub(crate) fn set_version(&mut self, id: SlotId, version: u32) {
        if let Some(has) = self.revisions.assigned.get_mut(id.index()) {
            has.0 = version;
            self.switch_revision(id);
        }
    }

    /// An instance learns of a configuration.
    pub(super) fn set_config(&mut self, id: SlotId, config: u32) {
        if let Some(has) = self.revisions.assigned.get_mut(id.index()) {
            has.1 = config;
            self.switch_revision(id);
        }
    }

    /// A version of a service with these config changes. It is put together when an instance first needs it.
    fn revision_with(&mut self, service: u32, version: u32, changes: &[u32]) -> RevisionId {
        if !self.revisions.has_revisions(service) || version == 0 && changes.is_empty() {
            return RevisionId::NONE;
        }
        let key = (service, version, changes.to_vec());
        if let Some(known) = self.revisions.known.get(&key) {
            return *known;
        }
        let source_of = |part| self.pushes.source_of(part, changes);
        let mut revision =
            (self.revisions.parts).assemble(service, version, source_of, &self.program);
        if version == 0 {
            let earlier = Vec::from_iter(
                (1..changes.len()).map(|count| self.revision_with(service, 0, &changes[..count])),
            );
            let Revisions { parts, list, .. } = &self.revisions;
            let written = parts.assemble(service, 0, |_| 0, &self.program);
            let earlier = earlier.into_iter().map(|id| &list[id]);
            revision.trace_changes(&written, earlier, changes, parts.policies_at(service));
        }
        let id = self.revisions.list.next_id();
        self.revisions.list.push(revision);
        self.revisions.known.insert(key, id);
        id
    }

    /// Switches an instance to the revision for its version and configuration.
    fn switch_revision(&mut self, id: SlotId) {
        let service = self.instances[id].service;
        let (version, config) = self.revisions.assigned[id.index()];
        let changes = self.pushes.changes(config).to_vec();
        // Failures are traced to a config change by what it does to the model's own version.
        self.revision_with(service, 0, &changes);
        let revision = self.revision_with(service, version, &changes);
        if self.instances[id].revision == revision {
            return;
        }
        let settings = match revision {
            RevisionId::NONE => self.revisions.parts.written(service),
            revision => &self.revisions.list[revision].settings,
        };
        let instance = &mut self.instances[id];
        let old = std::mem::replace(&mut instance.revision, revision);
        instance.max_workers = settings.workers;
        instance.set_workers(
            &mut self.reporter,
            settings
                .server
                .worker_growth
                .map_or(settings.workers, |_| instance.workers),
        );
        instance.queue_capacity = settings.queue_capacity.unwrap_or(u32::MAX);
        instance.abandoned = settings.server.abandoned;
        if let Some(guard) = &mut instance.guard {
            guard.reconfigure(settings);
        }
        instance.update_flags();
        self.hand_over_policies(id, old, revision);
        self.update_conditions(&[id]);
        self.assign_free_workers(id);
    }
}
