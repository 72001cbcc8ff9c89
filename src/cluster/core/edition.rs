//! Editions: the program and the settings that an instance runs, while versions and configurations change.
//!
//! Requests in progress keep their edition; those that arrive later are served by the new one.

use super::Core;
use super::guard::Guard;
use super::handler::step_key;
use super::id::{InstanceId, TaskId};
use super::notice::Notice;
use super::order::Effect;
use super::program::{Pc, Program};
use super::slab::NONE;
use super::store::Record;
use crate::facts::DeploymentFact;
use engine::{Bits, Keyed};
use model::{Model, Service};
use protocol::ordered_map::OrderedMap;
use std::collections::BTreeMap;

/// Draws whether a write is wrong.
const WRONG: u64 = 0x7772_6f6e_6700_0000;

/// All editions, and the one that each instance should run.
#[derive(Debug, Default)]
pub(crate) struct Editions {
    list: Vec<Edition>,
    by: BTreeMap<(u32, u32, u32), u32>,
    /// The services of the model.
    own: Vec<Service>,
    /// By instance: the version and the configuration that it has.
    has: Vec<(u32, u32)>,
    /// By service and version: the deployment that brings it first.
    brought_by: OrderedMap<(u32, u32), u32>,
    /// The last pushed configuration, the one before it, and the number of pushes.
    newest: u32,
    before: u32,
    pushes: u32,
}

#[derive(Debug)]
struct Edition {
    /// By endpoint: its first operation in the model's own program, and in this one.
    entries: Vec<(Pc, Pc)>,
    shape: Service,
    slow: f64,
    errors: f64,
    corrupt: f64,
    same_policies: bool,
}

impl Editions {
    pub(crate) fn new(model: &Model, program: &Program, instances: usize) -> Self {
        if model.editions.is_empty() {
            return Self::default();
        }
        let list = model.editions.iter().enumerate();
        let list = list.map(|(number, edition)| Edition {
            entries: {
                let own = program.entries[edition.service].iter();
                own.copied()
                    .zip(program.editions[number].iter().copied())
                    .collect()
            },
            shape: edition.shape.clone(),
            slow: edition.slow,
            errors: edition.errors,
            corrupt: edition.corrupt,
            same_policies: edition.policies == model.policies,
        });
        let by = model.editions.iter().enumerate();
        let by = by.map(|(n, e)| ((e.service as u32, e.version, e.config), n as u32));
        let mut brought_by = OrderedMap::new();
        let deployments = (0..).zip(&model.deployments);
        for (number, deployment) in deployments.filter(|(_, d)| !d.restart) {
            let version = (deployment.service as u32, deployment.version);
            brought_by.get_or_insert_with(version, || number);
        }
        Self {
            list: list.collect(),
            by: by.collect(),
            own: model.services.clone(),
            has: vec![(0, 0); instances],
            brought_by,
            ..Self::default()
        }
    }

    /// The last pushed configuration, and the number of pushes.
    pub(crate) fn newest(&self) -> (u32, u32) {
        (self.newest, self.pushes)
    }

    /// Whether a service ever changes its edition.
    pub(crate) fn concerns(&self, service: u32) -> bool {
        let first = self.by.range((service, 0, 0)..).next();
        first.is_some_and(|((of, ..), _)| *of == service)
    }

    /// The version and the configuration that an instance has.
    pub(crate) fn of(&self, instance: InstanceId) -> (u32, u32) {
        self.has.get(instance.index()).copied().unwrap_or((0, 0))
    }

    /// Whether a version makes nothing worse: it is like the model's own, or faster.
    pub(crate) fn is_harmless(&self, service: u32, version: u32) -> bool {
        let Some(&edition) = self.by.get(&(service, version, 0)) else {
            return true;
        };
        let Edition {
            shape,
            slow,
            errors,
            corrupt,
            same_policies,
            ..
        } = &self.list[edition as usize];
        let same = *same_policies && *shape == self.own[service as usize];
        same && *slow <= 1.0 && *errors == 0.0 && *corrupt == 0.0
    }

    /// Whether a configuration changes anything about a service.
    pub(crate) fn is_changed(&self, service: u32, config: u32) -> bool {
        let Some(&edition) = self.by.get(&(service, 0, config)) else {
            return false;
        };
        let edition = &self.list[edition as usize];
        let same = edition.same_policies && edition.shape == self.own[service as usize];
        !same || edition.slow != 1.0 || edition.errors != 0.0
    }

    /// The version that an instance has.
    pub(crate) fn version(&self, instance: InstanceId) -> u32 {
        self.has.get(instance.index()).map_or(0, |has| has.0)
    }

    /// Where a handler begins in an edition, if it begins at `entry` in the model's own program.
    pub(crate) fn entry(&self, edition: u32, entry: Pc) -> Pc {
        let entries = &self.list[edition as usize].entries;
        let found = entries.iter().find(|(own, _)| *own == entry);
        found.map_or(entry, |(_, here)| *here)
    }

    /// The factor for the duration of work, and the share of requests that fails, because of an edition alone.
    pub(crate) fn conditions(&self, edition: u32) -> (f64, f64) {
        match edition {
            NONE => (1.0, 0.0),
            edition => {
                let edition = &self.list[edition as usize];
                (edition.slow, edition.errors)
            }
        }
    }

    /// The share of writes that are wrong.
    pub(crate) fn corrupt(&self, edition: u32) -> f64 {
        match edition {
            NONE => 0.0,
            edition => self.list[edition as usize].corrupt,
        }
    }
}

impl Core {
    /// A configuration is the newest from now on.
    pub(crate) fn push_config(&mut self, config: u32) {
        let editions = &mut self.editions;
        editions.before = std::mem::replace(&mut editions.newest, config);
        editions.pushes += 1;
        self.observer.config_pushed(config);
        self.notify(Notice::ConfigPushed);
    }

    /// Reverts a bad push.
    pub(super) fn take_config_back(&mut self) {
        self.push_config(self.editions.before);
    }

    /// A task has written a record at its step `pc`. Returns whether the write is wrong, as those of some
    /// versions are.
    #[cold]
    pub(super) fn note_write(
        &mut self,
        id: TaskId,
        pc: u32,
        record: Record,
        effect: Option<Effect>,
    ) -> bool {
        let task = &self.tasks[id];
        let instance = &self.instances[task.instance];
        let corrupt = self.editions.corrupt(instance.edition);
        let mut bits = Keyed::new(step_key(task.key, pc) ^ WRONG);
        let wrong = corrupt > 0.0 && bits.unit() < corrupt;
        self.stores.note(self.now, record, wrong, effect);
        if wrong {
            let version = (instance.service, self.editions.version(task.instance));
            if let Some(&change) = self.editions.brought_by.get(&version) {
                let fact = DeploymentFact::WroteWrong;
                self.observer.deployment(change as usize, fact);
            }
        }
        wrong
    }

    /// An instance gets a version of its service. It has no requests, or keeps them.
    pub(crate) fn set_version(&mut self, id: InstanceId, version: u32) {
        if let Some(has) = self.editions.has.get_mut(id.index()) {
            has.0 = version;
            self.adopt(id);
        }
    }

    /// An instance learns of a configuration.
    pub(crate) fn set_config(&mut self, id: InstanceId, config: u32) {
        if let Some(has) = self.editions.has.get_mut(id.index()) {
            has.1 = config;
            self.adopt(id);
        }
    }

    /// Switches an instance to the edition for its version and configuration.
    fn adopt(&mut self, id: InstanceId) {
        let service = self.instances[id].service;
        let (version, config) = self.editions.has[id.index()];
        let edition = self.editions.by.get(&(service, version, config));
        let edition = edition.copied().unwrap_or(NONE);
        if self.instances[id].edition == edition {
            return;
        }
        let shape = |edition| match edition {
            NONE => &self.editions.own[service as usize],
            edition => &self.editions.list[edition as usize].shape,
        };
        let instance = &mut self.instances[id];
        let before = shape(std::mem::replace(&mut instance.edition, edition));
        let shape = shape(edition);
        instance.workers = shape.workers;
        instance.queue_capacity = shape.queue_capacity.unwrap_or(u32::MAX);
        instance.abandoned = shape.abandoned;
        if (&before.admission, &before.degrade) != (&shape.admission, &shape.degrade) {
            instance.guard = Guard::new(shape);
            // The new admission control has not admitted any request yet.
            for root in self.tasks.ids() {
                if self.tasks[root].instance == id && self.tasks[root].root == root {
                    self.held.forget(root);
                }
            }
        }
        instance.settle();
        self.change_conditions(&[id]);
        self.refill(id);
        self.observer.adopted(service as usize, version, config);
    }
}
