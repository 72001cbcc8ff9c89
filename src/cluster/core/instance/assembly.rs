//! Puts a revision together from the parts that the model has read, and finds the config changes that made it what it is.

use crate::core::{Pc, Program};
use model::{Caller, Changeable, ChangeableSetting, Model, PolicyId, Service, Step, Target};
use std::collections::{BTreeMap, BTreeSet};

/// What revisions are made of.
#[derive(Debug, Default)]
pub(super) struct Parts {
    written: Vec<Service>,
    policy_count: usize,
    /// By service, version and configuration: a revision of the model, and its position there.
    sources: BTreeMap<(u32, u32, u32), (usize, model::Revision)>,
    /// By service that has revisions: see [`policies_at`].
    policies: BTreeMap<u32, BTreeSet<PolicyId>>,
    /// The services and versions whose instances never finish starting.
    never_ready: BTreeSet<(u32, u32)>,
    /// The services and versions that make something worse.
    harmful: BTreeSet<(u32, u32)>,
}

/// A service in one version, with some config changes.
#[derive(Debug)]
pub(super) struct Revision {
    /// By endpoint, and then for the startup: its first operation in the model's own program, and in this one.
    pub(super) entries: Vec<(Pc, Pc)>,
    /// It has the numbers of instances and the drained places of the model, as no instance reads these.
    pub(super) settings: Service,
    /// By policy of the model: its number here.
    pub(super) policies: Vec<PolicyId>,
    pub(super) slow: f64,
    pub(super) errors: f64,
    pub(super) corrupt: f64,
    pub(super) is_never_ready: bool,
    /// `None` if no config change makes a difference to it.
    since: Option<Since>,
}

/// The config change since which a service works as in a revision; by endpoint, since which that calls and fails alike. 0
/// stands for the model's own settings.
#[derive(Debug)]
struct Since {
    works: u32,
    calls: Vec<u32>,
    fails: Vec<u32>,
    /// The last of the revision's changes.
    latest: u32,
}

/// What a configuration may be blamed for. An endpoint is named by its entry in the model's own program.
#[derive(Clone, Copy)]
pub(crate) enum Aspect {
    Work,
    Calls(Pc),
    Failures(Pc),
}

impl Parts {
    pub(super) fn of(model: &Model) -> Self {
        let mut parts = Self {
            written: model.services.clone(),
            policy_count: model.policies.len(),
            ..Self::default()
        };
        for (number, revision) in model.revisions.iter().enumerate() {
            let (service, version) = (revision.service as u32, revision.version);
            parts.sources.insert(
                (service, version, revision.config),
                (number, revision.clone()),
            );
            let used = parts
                .policies
                .entry(service)
                .or_insert_with(|| policies_at(model, revision.service).collect());
            if revision.config != 0 {
                continue;
            }
            let is_never_ready = model::is_never_ready(model, revision.service, version);
            let is_harmless = used
                .iter()
                .all(|at| revision.policies[*at] == model.policies[*at])
                && revision.settings == model.services[revision.service]
                && !is_never_ready
                && revision.slow <= 1.0
                && revision.errors == 0.0
                && revision.corrupt == 0.0;
            parts
                .never_ready
                .extend(is_never_ready.then_some((service, version)));
            parts
                .harmful
                .extend((!is_harmless).then_some((service, version)));
        }
        parts
    }

    pub(super) fn is_revised(&self, service: u32) -> bool {
        self.policies.contains_key(&service)
    }

    pub(super) fn is_harmless(&self, service: u32, version: u32) -> bool {
        !self.harmful.contains(&(service, version))
    }

    /// A service as the model has it.
    pub(super) fn written(&self, service: u32) -> &Service {
        &self.written[service as usize]
    }

    /// See [`policies_at`].
    pub(super) fn policies_at(&self, service: u32) -> &BTreeSet<PolicyId> {
        &self.policies[&service]
    }

    /// A version of a service, with each part from the configuration that `source_of` names.
    pub(super) fn assemble(
        &self,
        service: u32,
        version: u32,
        source_of: impl Fn(Changeable) -> u32,
        program: &Program,
    ) -> Revision {
        let id = service as usize;
        let source = |part| self.sources.get(&(service, version, source_of(part)));
        let settings_of = |part| source(part).map_or(self.written(service), |(_, it)| &it.settings);
        let setting = |setting| settings_of(Changeable::Setting(id, setting));
        let mut settings = self.written(service).clone();
        settings.workers = setting(ChangeableSetting::Workers).workers;
        settings.queue_capacity = setting(ChangeableSetting::QueueCapacity).queue_capacity;
        settings.server.abandoned = setting(ChangeableSetting::Abandoned).server.abandoned;
        settings.admission = model::Admission {
            refuse: setting(ChangeableSetting::Refuse).admission.refuse.clone(),
            degrade: setting(ChangeableSetting::Degrade).admission.degrade,
            ..setting(ChangeableSetting::Admission).admission.clone()
        };
        let mut handlers = Vec::new();
        for (endpoint, own) in settings.endpoints.iter_mut().enumerate() {
            let caller = Caller::Endpoint(Target {
                service: id,
                endpoint,
            });
            own.clone_from(&settings_of(Changeable::Handler(caller)).endpoints[endpoint]);
            handlers.push((caller, program.entries[id][endpoint]));
        }
        handlers.extend(program.startups[id].map(|entry| (Caller::Startup(id), entry)));
        let entries = handlers.into_iter().map(|(caller, own)| {
            let revised = source(Changeable::Handler(caller))
                .and_then(|(number, _)| program.revised_entries.get(&(*number, caller)));
            (own, revised.copied().unwrap_or(own))
        });
        let policies = (0..self.policy_count).map(|policy| {
            source(Changeable::Policy(policy)).map_or(policy, |(number, _)| {
                program.policy_numbers[*number][policy]
            })
        });
        let deployed = self.sources.get(&(service, version, 0)).map(|(_, it)| it);
        Revision {
            entries: entries.collect(),
            settings,
            policies: policies.collect(),
            slow: deployed.map_or(1.0, |it| it.slow),
            errors: deployed.map_or(0.0, |it| it.errors),
            corrupt: deployed.map_or(0.0, |it| it.corrupt),
            is_never_ready: self.never_ready.contains(&(service, version)),
            since: None,
        }
    }
}

impl Revision {
    /// Finds out which of its `changes` it owes what to. `earlier` has the revisions after each of them but the last, and
    /// `used` the policies that matter to the service.
    pub(super) fn trace_changes<'a>(
        &mut self,
        written: &'a Self,
        earlier: impl DoubleEndedIterator<Item = &'a Self> + ExactSizeIterator,
        changes: &[u32],
        used: &BTreeSet<PolicyId>,
    ) {
        let Some(&latest) = changes.last() else {
            return;
        };
        if self.settings == written.settings && used.iter().all(|at| self.policies[*at] == *at) {
            return;
        }
        let each = vec![latest; self.settings.endpoints.len()];
        let mut since = Since {
            works: latest,
            calls: each.clone(),
            fails: each,
            latest,
        };
        // From the newest to the oldest, so that the first change which gives the same result is kept.
        for (other, &change) in earlier.zip(changes).rev().chain([(written, &0)]) {
            let is_alike = self.policies == other.policies
                && without_endpoints(&self.settings) == without_endpoints(&other.settings);
            let mut are_all_alike = is_alike;
            for (at, (own, theirs)) in self
                .settings
                .endpoints
                .iter()
                .zip(&other.settings.endpoints)
                .enumerate()
            {
                if is_alike && work(&own.steps).eq(work(&theirs.steps)) {
                    since.calls[at] = change;
                } else {
                    are_all_alike = false;
                }
                if own == theirs {
                    since.fails[at] = change;
                }
            }
            if are_all_alike {
                since.works = change;
            }
        }
        self.since = Some(since);
    }

    /// The config change that has last changed an aspect, if one has.
    pub(super) fn last_change(&self, aspect: Aspect) -> Option<u32> {
        let since = self.since.as_ref()?;
        let of = |all: &[u32], entry| {
            all.get(self.entries.iter().position(|it| it.0 == entry)?)
                .copied()
        };
        let change = match aspect {
            Aspect::Work => since.works,
            Aspect::Calls(entry) => of(&since.calls, entry).unwrap_or(since.works),
            Aspect::Failures(entry) => of(&since.fails, entry).unwrap_or(since.latest),
        };
        (change != 0).then_some(change)
    }
}

fn without_endpoints(service: &Service) -> Service {
    Service {
        endpoints: Vec::new(),
        ..service.clone()
    }
}

/// The steps that do more than fail.
fn work(steps: &[Step]) -> impl Iterator<Item = &Step> {
    steps.iter().filter(|step| !matches!(step, Step::Fail(..)))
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
