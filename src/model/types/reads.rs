//! What reads of stores lead to: calls of the owner, and values in caches.

use super::{Endpoint, EndpointKind, Model, Service, ServiceId, Step, Store, Table, Target};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

impl Model {
    /// The same model, in which each read at the owner by another service is a call. The owner gets an endpoint for each
    /// such table, after its own, which only reads it.
    pub fn with_reads_as_calls(&self) -> Cow<'_, Self> {
        let tables = self.remotely_read_tables();
        if tables.is_empty() {
            return Cow::Borrowed(self);
        }
        let mut model = self.clone();
        let mut targets = BTreeMap::new();
        for table in tables {
            let store = &self.stores[table.store];
            let (service, endpoint) = (store.owner, model.services[store.owner].endpoints.len());
            targets.insert(table, Target { service, endpoint });
            for (_, version) in model.all_versions_mut().filter(|(id, _)| *id == service) {
                add_reading_endpoint(version, store, table);
            }
        }
        for (reader, version) in model.all_versions_mut() {
            let handlers = version.endpoints.iter_mut().map(|it| &mut it.steps);
            let startup = version.lifecycle.startup_steps.iter_mut();
            for steps in handlers.chain(startup.map(|it| &mut it.steps)) {
                self.replace_reads(steps, reader, &targets);
            }
        }
        Cow::Owned(model)
    }

    /// The tables that these steps can read, by themselves or through their calls.
    pub fn tables_read_by(&self, steps: &[Step]) -> BTreeSet<Table> {
        let (mut open, mut called) = (Vec::from_iter(steps), BTreeSet::new());
        let mut tables = BTreeSet::new();
        while let Some(step) = open.pop() {
            open.extend(step.inner().into_iter().flatten());
            match *step {
                Step::Read { table, .. } => tables.extend([table]),
                Step::Call { target, policy, .. } => {
                    for (target, _) in self.with_fallbacks(&self.policies, target, policy) {
                        if called.insert(target) {
                            open.extend(self.steps_in_any_version(target));
                        }
                    }
                }
                _ => {}
            }
        }
        tables
    }

    /// Whether a read of a store can be stale: it has read replicas, or a cache keeps what was read from it.
    pub fn has_copies(&self, store: usize) -> bool {
        let caches_it = |step: &Step| match step {
            Step::Cache(cache) => {
                let tables = self.tables_read_by(&cache.miss);
                tables.iter().any(|table| table.store == store)
            }
            _ => false,
        };
        self.stores[store].replicas > 0
            || (0..self.services.len()).any(|service| self.has_step(service, caches_it))
    }

    /// The table that a step of a service reads at its owner, if that is another service.
    fn remotely_read(&self, step: &Step, reader: ServiceId) -> Option<Table> {
        let Step::Read { table, fresh } = *step else {
            return None;
        };
        let store = &self.stores[table.store];
        (store.owner != reader && (fresh || store.replicas == 0)).then_some(table)
    }

    fn remotely_read_tables(&self) -> BTreeSet<Table> {
        let mut tables = BTreeSet::new();
        if self.stores.is_empty() {
            return tables;
        }
        for reader in 0..self.services.len() {
            for version in self.versions(reader) {
                let handlers = version.endpoints.iter().map(|it| &*it.steps);
                for steps in handlers.chain([version.steps_at_startup()]) {
                    Step::walk(steps, &mut |step| {
                        tables.extend(self.remotely_read(step, reader));
                    });
                }
            }
        }
        tables
    }

    fn replace_reads(
        &self,
        steps: &mut [Step],
        reader: ServiceId,
        targets: &BTreeMap<Table, Target>,
    ) {
        for step in steps {
            if let Some(table) = self.remotely_read(step, reader) {
                *step = Step::Call {
                    target: targets[&table],
                    policy: None,
                    optional: false,
                    instance: None,
                };
            }
            for inner in step.step_lists_mut() {
                self.replace_reads(inner, reader, targets);
            }
        }
    }

    /// Each service as it is written, and as each deployment and config change leaves it.
    fn all_versions_mut(&mut self) -> impl Iterator<Item = (ServiceId, &mut Service)> {
        let revised = self.revisions.iter_mut();
        let revised = revised.map(|it| (it.service, &mut it.settings));
        self.services.iter_mut().enumerate().chain(revised)
    }
}

fn add_reading_endpoint(owner: &mut Service, store: &Store, table: Table) {
    owner.endpoints.push(Endpoint {
        // No name in a file can contain a colon, so this one is free.
        name: format!("{}:{}", store.name, store.tables[table.table]),
        steps: vec![Step::Read { table, fresh: true }],
        kind: Some(EndpointKind::Read),
        is_written: false,
    });
    if let Some(standby) = &mut owner.standby {
        standby.writes.push(false);
    }
}
