//! Imports texts of configuration again, in memory. In place of the traces it has the shape that they gave the model.

use super::record::{Record, Role};
use super::values::{self, Value, Values, entries, take_calls};
use crate::{complete, write};
use config::Configuration;
use model::{Loaded, Set, Sources};
use serde_json::Value as Json;
use system::{
    Client, Endpoint, Origin, Queue, Rate, Service, Sites, Sourced, Step, System, Workload,
};

/// What some files describe.
pub(super) struct Again {
    pub(super) loaded: Loaded,
    pub(super) values: Values,
    pub(super) sites: Sites,
    /// The services that seem to keep data.
    stores: Vec<String>,
}

impl Again {
    /// `None` if the files, which are names, roles and texts, give no model.
    pub(super) fn new(
        files: &[(&str, Role, String)],
        record: &Record,
        shape: &System,
    ) -> Option<Self> {
        let mut system = shape.clone();
        let mut configuration = Configuration::new(&record.namespaces);
        for (name, role, text) in files.iter().filter(|(_, role, _)| *role != Role::Part) {
            if *role == Role::Found {
                configuration.set_found(name);
            }
            configuration.add(name, text).ok()?;
        }
        let open = |path: &str| {
            let found = files.iter().find(|(name, ..)| *name == path);
            found.map(|(.., text)| text.clone()).ok_or(None)
        };
        configuration.resolve(&open, &mut system).ok()?;
        drop(configuration.finish(&mut system));
        if system.is_empty() {
            return None;
        }
        complete::complete(None, None, &mut system);
        let text = write::write("again", &[], &system, false);
        let loaded = model::read(&text, "again", &(), &[]).ok()?;
        Some(Self {
            values: values::of(&loaded.sources),
            loaded,
            stores: system.names_of(Service::keeps_data),
            sites: system.sites?,
        })
    }

    /// The services whose instances must not be changed in a file. What the `model` states comes before what the files show.
    pub(super) fn stateful(&self, model: &Sources) -> Vec<String> {
        let services = self.loaded.model.services.iter();
        let is_stateful = |name: &String| {
            let value = |key: &str| model.value(&format!("services.{name}.{key}"));
            let stated = value("stateful").and_then(|text| text.parse().ok());
            value("replication").is_some() || stated.unwrap_or_else(|| self.stores.contains(name))
        };
        Vec::from_iter(
            services
                .map(|service| service.name.clone())
                .filter(is_stateful),
        )
    }

    /// The fewest and the most instances of a service.
    pub(super) fn instances(&self, name: &str) -> Option<(u32, u32)> {
        let mut services = self.loaded.model.services.iter();
        let service = services.find(|service| service.name == name)?;
        Some((service.instances, service.max_replicas()))
    }

    pub(super) fn text(&self) -> &str {
        self.loaded.sources.text()
    }

    /// Whether the model is the same with this text for a value: so it is with a default, written or left out.
    pub(super) fn means(&self, value: &Value, text: &str) -> bool {
        let changed = model::read(self.text(), "again", &(), &[Set::new(value.path(), text)]);
        changed.is_ok_and(|changed| changed.model == self.loaded.model)
    }

    /// What its software would not accept, unless the `earlier` files had that as often.
    pub(super) fn illegal_since(&self, earlier: &Self) -> Option<&String> {
        let count = |files: &Self, why: &String| {
            files
                .sites
                .illegal
                .iter()
                .filter(|other| *other == why)
                .count()
        };
        self.sites
            .illegal
            .iter()
            .find(|why| count(self, why) > count(earlier, why))
    }
}

/// The traced services of a model, with their endpoints and calls, as they were before the configuration was read.
pub(super) fn shape(record: &Record, sources: &Sources) -> System {
    let mut system = System::default();
    system.sites = Some(Sites::default());
    let section = |name| sources.json(name).unwrap_or_default();
    let (services, seen) = (section("services"), Origin::Measured(1));
    let traced = |target: &str| traced(target, &services, record, 4);
    for (name, (is_store, aliases)) in &record.traced {
        for (endpoint, steps) in entries(&services[name]["endpoints"]) {
            let mut own = vec![Step::work(1e6, seen.clone())];
            for target in targets(steps) {
                let host = target.split('.').next().unwrap_or_default();
                for (to, endpoint) in traced(&target) {
                    own.push(Step::call(&to, &endpoint));
                    system
                        .hosts_called
                        .push([name.clone(), to, host.to_owned()]);
                }
            }
            let route = record.routes.get(&format!("{name}.{endpoint}")).cloned();
            let service = system.service(name);
            service.endpoints.push(Endpoint {
                route,
                ..Endpoint::new(endpoint, own)
            });
            (service.is_store, service.aliases) = (*is_store, aliases.clone());
            (service.load.working, service.load.serving) = (1e-3, 1e-3);
        }
    }
    system.code_names.aliases.clone_from(&record.aliases);
    for name in record.traced.keys() {
        let service = system.service(name);
        service.client.apache = record
            .with_apache
            .contains(name)
            .then(Client::traced_apache);
        // Metrics show a pool, and not its store.
        let pools = entries(&services[name]["pools"]).into_iter();
        for (pool, _) in pools.filter(|(pool, _)| !record.traced.contains_key(pool)) {
            let hold = Step::Hold(pool, vec![Step::work(1e6, seen.clone())]);
            service
                .endpoints
                .iter_mut()
                .for_each(|own| own.steps.push(hold.clone()));
        }
    }
    for (name, queue) in entries(&section("queues")) {
        let all = entries(&queue["consumers"]).into_iter().map(|(_, it)| it);
        let all = all.chain([&queue["consumer"]]).filter_map(Json::as_str);
        let consumers = Vec::from_iter(all.flat_map(traced));
        if !consumers.is_empty() {
            system.queues.push(Queue {
                name,
                consumers,
                ..Queue::default()
            });
        }
    }
    for (name, workload) in entries(&section("workloads")) {
        let targets = targets(workload);
        if let Some((service, endpoint)) = targets.iter().flat_map(|it| traced(it)).next() {
            let rate = Sourced::new(Rate::Constant(1.0), seen.clone());
            system.workloads.push(Workload {
                name,
                service,
                endpoint,
                rate,
                users: None,
            });
        }
    }
    system
}

fn targets(steps: &Json) -> Vec<String> {
    let mut calls = Vec::new();
    take_calls(&mut steps.clone(), &mut calls);
    calls.into_iter().map(|(target, _)| target).collect()
}

/// The traced endpoints that a call reaches, through at most so many proxies that only the configuration shows.
fn traced(target: &str, services: &Json, record: &Record, depth: u8) -> Vec<(String, String)> {
    let (service, endpoint) = target.split_once('.').unwrap_or_default();
    if record.traced.contains_key(service) {
        return vec![(service.to_owned(), endpoint.to_owned())];
    }
    let next = targets(&services[service]["endpoints"][endpoint]).into_iter();
    let next = next.filter(|_| depth > 0);
    next.flat_map(|it| traced(&it, services, record, depth - 1))
        .collect()
}
