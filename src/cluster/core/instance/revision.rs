//! Revisions: the program and the settings that an instance runs, while versions and configurations change.
//!
//! Requests in progress keep their revision; those that arrive later are served by the new one. The instance keeps
//! the state of all that does not change.

use super::admission::Guard;
use crate::core::id::RevisionId;
use crate::core::{Core, Pc, Program, SlotId, Table, TaskId};
use crate::facts::DeploymentFact;
use clock::Instant;
use engine::{Bits, Keyed};
use model::{Model, Service, Step};
use protocol::ordered_map::OrderedMap;
use std::collections::BTreeMap;

/// Draws whether a write is corrupt.
const CORRUPT: u64 = 0x7772_6f6e_6700_0000;

/// All revisions, and the one that each instance should run.
#[derive(Debug, Default)]
pub(crate) struct Revisions {
    list: Table<RevisionId, Revision>,
    by_version: BTreeMap<(u32, u32, u32), RevisionId>,
    /// The services of the model.
    base: Vec<Service>,
    /// By instance: the version and the configuration that it has.
    assigned: Vec<(u32, u32)>,
    /// By service and version: the deployment that brings it first.
    introduced_by: OrderedMap<(u32, u32), u32>,
    /// By instance: when it first accepted requests with its version; never while it is starting for the first time.
    serves_since: Vec<Instant>,
}

#[derive(Debug)]
struct Revision {
    /// By endpoint: its first operation in the model's own program, and in this one.
    entries: Vec<(Pc, Pc)>,
    service: Service,
    slow: f64,
    errors: f64,
    corrupt: f64,
    is_never_ready: bool,
    /// Whether the policies and the service are those of the model.
    is_same: bool,
    since: Since,
}

/// The first configuration with which a service works as in a revision; by endpoint, with which that calls and fails alike.
#[derive(Debug)]
struct Since {
    works: u32,
    calls: Vec<u32>,
    fails: Vec<u32>,
}

/// What a configuration may be blamed for. An endpoint is named by its entry in the model's own program.
#[derive(Clone, Copy)]
pub(crate) enum Aspect {
    Work,
    Calls(Pc),
    Failures(Pc),
}

impl Revisions {
    pub(crate) fn new(model: &Model, program: &Program, instances: usize) -> Self {
        if model.revisions.is_empty() {
            return Self::default();
        }
        let list = model.revisions.iter().enumerate();
        let list = list.map(|(number, revision)| Revision {
            entries: {
                let own = program.entries[revision.service].iter();
                let startup = program.startups[revision.service]
                    .zip(program.revised_startups.get(&number).copied());
                own.copied()
                    .zip(program.revisions[number].iter().copied())
                    .chain(startup)
                    .collect()
            },
            service: revision.settings.clone(),
            slow: revision.slow,
            errors: revision.errors,
            corrupt: revision.corrupt,
            is_never_ready: model::is_never_ready(model, revision.service, revision.version),
            is_same: (revision.policies == model.policies
                || policies_at(model, revision.service)
                    .all(|at| revision.policies.get(at) == model.policies.get(at)))
                && serves_alike(&revision.settings, &model.services[revision.service]),
            since: Since::of(model, number),
        });
        let by = (0..).map(RevisionId::new).zip(&model.revisions);
        let by = by.map(|(n, e)| ((e.service as u32, e.version, e.config), n));
        let mut introduced_by = OrderedMap::new();
        let deployments = (0..).zip(&model.deployments);
        for (number, deployment) in deployments.filter(|(_, d)| !d.restart) {
            let version = (deployment.service as u32, deployment.version);
            introduced_by.get_or_insert_with(version, || number);
        }

        Self {
            list: list.collect(),
            by_version: by.collect(),
            base: model.services.clone(),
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
        let first = self.by_version.range((service, 0, 0)..).next();
        first.is_some_and(|((of, ..), _)| *of == service)
    }

    /// The version and the configuration that an instance has.
    pub(crate) fn of(&self, instance: SlotId) -> (u32, u32) {
        self.assigned
            .get(instance.index())
            .copied()
            .unwrap_or((0, 0))
    }

    fn find(&self, service: u32, version: u32, config: u32) -> Option<&Revision> {
        let id = self.by_version.get(&(service, version, config))?;
        Some(&self.list[*id])
    }

    /// Whether a version makes nothing worse: it is like the model's own, or faster.
    pub(crate) fn is_harmless(&self, service: u32, version: u32) -> bool {
        self.find(service, version, 0).is_none_or(|one| {
            one.is_same
                && !one.is_never_ready
                && one.slow <= 1.0
                && one.errors == 0.0
                && one.corrupt == 0.0
        })
    }

    /// The configuration that has last changed an aspect of a service, if one has.
    pub(crate) fn last_change(&self, service: u32, config: u32, aspect: Aspect) -> Option<u32> {
        let own = self.find(service, 0, config)?;
        let of = |all: &[u32], entry| {
            all.get(own.entries.iter().position(|it| it.0 == entry)?)
                .copied()
        };
        let since = match aspect {
            Aspect::Work => own.since.works,
            Aspect::Calls(entry) => of(&own.since.calls, entry).unwrap_or(own.since.works),
            Aspect::Failures(entry) => of(&own.since.fails, entry).unwrap_or(config),
        };
        let is_changed = !own.is_same || own.slow != 1.0 || own.errors != 0.0;
        (is_changed && since != 0).then_some(since)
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

impl Since {
    /// For the revision with this number. Every world makes these, so each pair of revisions is compared once.
    fn of(model: &Model, number: usize) -> Self {
        let own = &model.revisions[number];
        let endpoints = &own.settings.endpoints;
        let each = vec![own.config; endpoints.len()];
        let mut since = Self {
            works: own.config,
            calls: each.clone(),
            fails: each,
        };
        let written = model::Revision {
            config: 0,
            settings: model.services[own.service].clone(),
            policies: model.policies.clone(),
            slow: 1.0,
            errors: 0.0,
            ..*own
        };
        let earlier = model.revisions.iter().filter(|it| {
            (it.service, it.version) == (own.service, own.version) && it.config < own.config
        });
        // Drained places only change where requests go.
        let bare = |it: &Service| {
            let mut bare = it.clone();
            bare.endpoints.clear();
            bare.balancing.drained.clear();
            bare
        };
        let (rest, is_work) = (bare(&own.settings), |it: &&Step| {
            !matches!(it, Step::Fail(..))
        });
        for other in earlier.chain([&written]) {
            let is_alike = other.slow == own.slow
                && other.policies == own.policies
                && serves_alike(&rest, &bare(&other.settings));
            let mut are_all_alike = is_alike;
            for (at, (a, b)) in endpoints.iter().zip(&other.settings.endpoints).enumerate() {
                if is_alike
                    && a.steps
                        .iter()
                        .filter(is_work)
                        .eq(b.steps.iter().filter(is_work))
                {
                    since.calls[at] = since.calls[at].min(other.config);
                } else {
                    are_all_alike = false;
                }
                if other.errors == own.errors && a == b {
                    since.fails[at] = since.fails[at].min(other.config);
                }
            }
            if are_all_alike {
                since.works = since.works.min(other.config);
            }
        }
        since
    }
}

/// The policies of the calls from and to a service; all, if it has start-up steps.
fn policies_at(model: &Model, number: usize) -> impl Iterator<Item = usize> {
    let service = &model.services[number];
    let calls = model
        .calls()
        .filter(move |(caller, target, _)| *caller == service.name || target.service == number);
    let at_startup = service
        .lifecycle
        .startup_steps
        .iter()
        .flat_map(|_| 0..model.policies.len());
    calls.filter_map(|(.., policy)| policy).chain(at_startup)
}

/// Whether an instance works the same under both settings, however many instances there are.
fn serves_alike(one: &Service, other: &Service) -> bool {
    let (instances, autoscale) = (other.instances, other.autoscale.clone());
    Service {
        instances,
        autoscale,
        ..one.clone()
    } == *other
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

    /// Switches an instance to the revision for its version and configuration.
    fn switch_revision(&mut self, id: SlotId) {
        let service = self.instances[id].service;
        let (version, config) = self.revisions.assigned[id.index()];
        let revision = self.revisions.by_version.get(&(service, version, config));
        let revision = revision.copied().unwrap_or(RevisionId::NONE);
        if self.instances[id].revision == revision {
            return;
        }
        let settings = match revision {
            RevisionId::NONE => &self.revisions.base[service as usize],
            revision => &self.revisions.list[revision].service,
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
        let new = Guard::new(settings);
        if instance.guard.as_deref().map(Guard::settings) != new.as_deref().map(Guard::settings) {
            let admitted = self.tasks.ids();
            let admitted =
                admitted.filter(|&it| self.permits.has(it) && self.tasks[it].instance == id);
            let admitted = Vec::from_iter(admitted);
            match (&mut instance.guard, new) {
                (Some(guard), Some(new)) => guard.reconfigure(*new, admitted.len() as u32),
                (guard, new) => {
                    *guard = new;
                    admitted.into_iter().for_each(|it| self.permits.remove(it));
                }
            }
        }
        instance.update_flags();
        self.hand_over_policies(id, old, revision);
        self.update_conditions(&[id]);
        self.assign_free_workers(id);
        let config = self.pushes.plan.last_change(config);
        self.reporter
            .revision_changed(service as usize, version, config);
    }
}
