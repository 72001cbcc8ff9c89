//! The shape of a traced system: its endpoints with their steps, its workloads and its queues.

use super::Traces;
use super::handler::Handler;
use super::parts::Spent;
use super::requests::EndpointId;
use super::software::add_software;
use super::steps::StepBuilder;
use super::workloads::{Arrivals, arrivals, measured, starts};
use recordings::spans::{Name, is_method};
use sorted::{SortedMap, SortedSet};
use system::notation::{median, names};
use system::roles::is_load_generator;
use system::{Endpoint, Origin, Queue, Runtime, Step, System};

impl Traces {
    /// Adds the services with their endpoints and queues. Returns what comes to them from outside.
    pub(super) fn outline(&mut self, system: &mut System) -> Vec<Arrivals> {
        let mut outside = self.add_endpoints(system);
        outside.extend(self.add_users(system));
        outside.extend(self.add_queues(system));
        let (services, names) = (&self.naming.services, &self.spans.names);
        for (name, service) in services.iter() {
            let text = names.text(*name);
            system.original(service, text);
            if text.starts_with(&**service) && text[service.len()..].starts_with('.') {
                system.note(
                    text,
                    "the namespace or domain after the name of the service is left out",
                );
            }
        }
        for service in &mut system.services {
            service.instances = self
                .traced(&service.name)
                .and_then(|name| self.processes.get(&name)?.instances());
        }
        for (service, alias) in &self.spans.aliases {
            if let Some(service) = services
                .get(service)
                .filter(|service| system.find(service).is_some())
            {
                system
                    .service(service)
                    .aliases
                    .push(names::service(names.text(*alias)));
            }
        }
        for [from, to, host] in &self.requests.hosts {
            let host = names.text(*host).split('.').next().unwrap_or_default();
            if let (Some(from), Some(to)) = (services.get(from), services.get(to)) {
                system
                    .hosts_called
                    .push([from.clone(), to.clone(), names::service(host)]);
            }
        }
        outside
    }

    fn add_endpoints(&mut self, system: &mut System) -> Vec<Arrivals> {
        let (requests, stats, naming) = (&self.requests, &self.stats, &self.naming);
        let service_of = |id: EndpointId| &naming.services[&requests.service_of(id)];
        let generators = self.load_generators();
        let makes_load = |id: EndpointId| generators.contains(service_of(id));
        let mut arrivals = arrivals(requests, &makes_load);
        // What reaches a service from simulated users includes their retries.
        for id in self.users.iter().filter_map(|users| users.endpoint(self)) {
            arrivals.remove(&id);
        }
        let is_named = self.named_endpoints(&makes_load);
        let mut outside = Vec::new();
        for (id, endpoint) in stats.endpoints(requests) {
            let (place, service) = (id as usize, service_of(id));
            if makes_load(id) {
                system.note(
                    service,
                    "is a load generator: each endpoint that it calls gets a workload",
                );
                continue;
            }
            let operation = self.spans.names.text(endpoint.operation);
            let mut runtime = Runtime::default();
            add_software(endpoint.service, requests, &self.spans, &mut runtime);
            let mut builder = StepBuilder {
                requests,
                naming,
                id,
                route: operation.contains('/').then_some(operation),
                takes_turns: runtime.is_event_loop(),
                parts: &mut self.parts,
            };
            let weight = arrivals.get(&id).map(|weight| *weight as f64);
            if endpoint.unrecorded {
                system.service(service).is_store |= endpoint.store;
                if requests.stores.contains(&endpoint.service) {
                    let origin = Origin::Recorded("the database spans of its callers".into());
                    system.service(service).set_stateful(origin);
                }
                system
                    .service(service)
                    .endpoints
                    .push(builder.unrecorded(stats));
                outside.extend(
                    weight.map(|weight| Arrivals::new(service, &naming.endpoints[place], weight)),
                );
                continue;
            }
            let handler = Handler::infer(requests, &stats.requests_of[place]);
            let about = format!("{service}.{}", naming.endpoints[place]);
            if handler.left_out > 0 {
                let text = format!(
                    "{} of its requests made their calls in a rare order and are left out",
                    handler.left_out
                );
                system.note(&about, text);
            }
            let is_split = weight.is_some()
                && handler.variants.len() > 1
                && !is_named[place]
                && !is_route(operation);
            let (endpoints, kinds): (Vec<Endpoint>, Vec<Vec<u32>>) = if is_split {
                let text = format!(
                    "{} kinds of request share this name but make different calls: each becomes its own endpoint",
                    handler.variants.len()
                );
                system.note(about, text);
                let kinds = handler.variants.iter().map(|kind| {
                    kind.requests()
                        .chain(kind.cut_short.iter().copied())
                        .collect()
                });
                (builder.split(&handler), kinds.collect())
            } else {
                (
                    vec![builder.merged(&handler)],
                    vec![stats.requests_of[place].clone()],
                )
            };
            if let Some(weight) = weight {
                let weigh = |places: &Vec<u32>| {
                    places
                        .iter()
                        .map(|at| f64::from(requests.all[*at as usize].weight))
                        .sum::<f64>()
                };
                let all: f64 = kinds.iter().map(weigh).sum();
                for (endpoint, kind) in endpoints.iter().zip(&kinds) {
                    outside.push(Arrivals::new(
                        service,
                        &endpoint.name,
                        weight * weigh(kind) / all.max(1.0),
                    ));
                    system.traced.starts.push(starts(requests, kind));
                    system.measured.push(measured(
                        format!("{service}.{}", endpoint.name),
                        requests,
                        kind,
                    ));
                }
            }
            self.retries.extend(
                handler
                    .retries
                    .into_iter()
                    .map(|(target, retries)| (id, target, retries)),
            );
            system.service(service).endpoints.extend(endpoints);
        }
        outside
    }

    /// The services that only make load. One that others call is a part of the system, whatever its name.
    fn load_generators(&self) -> SortedSet<String> {
        let mut generators: SortedSet<String> = SortedSet::new();
        let service_of = |id: EndpointId| &self.naming.services[&self.requests.service_of(id)];
        let services = self.naming.services.values();
        for service in services.filter(|service| is_load_generator(service)) {
            let calls_it = |request| {
                self.requests
                    .callees(request)
                    .any(|id| service_of(id) == service)
            };
            let mut callers = self.requests.all.iter().filter(|request| calls_it(request));
            if callers.all(|request| is_load_generator(service_of(request.endpoint))) {
                generators.insert(service.clone());
            }
        }
        generators
    }

    /// By endpoint: whether a queue or a caller refers to it by its name.
    fn named_endpoints(&self, makes_load: &dyn Fn(EndpointId) -> bool) -> Vec<bool> {
        let requests = &self.requests;
        let consumers = requests.consumers.values().flatten().copied();
        let callers = requests
            .all
            .iter()
            .filter(|request| !makes_load(request.endpoint));
        let mut is_named = vec![false; requests.endpoints.len()];
        for id in consumers.chain(callers.flat_map(|request| requests.callees(request))) {
            is_named[id as usize] = true;
        }
        is_named
    }

    /// The service and the endpoint of each consumer that gets all messages of a queue. Endpoints of one service that
    /// share the messages, as kinds of job do, become one that chooses among them.
    fn consumers(&self, queue: Name, system: &mut System) -> Vec<(String, String)> {
        let requests = &self.requests;
        let ids = requests
            .consumers
            .get(&queue)
            .map_or(&[][..], Vec::as_slice);
        let mut consumers: Vec<_> = ids.iter().map(|id| self.naming.of(requests, *id)).collect();
        let mut by_service: SortedMap<Name, Vec<EndpointId>> = SortedMap::new();
        for id in ids {
            let service = requests.service_of(*id);
            by_service.entry(service).or_default().push(*id);
        }
        for (service, ids) in by_service.iter().filter(|(_, ids)| ids.len() > 1) {
            let handled = |id: &EndpointId| {
                let all = self.stats.requests_of[*id as usize].iter();
                all.map(|at| requests.all[*at as usize].weight)
                    .fold(0, u32::saturating_add)
            };
            let all: f64 = ids.iter().map(|id| f64::from(handled(id))).sum();
            if all > 1.2 * requests.messages(queue) as f64 {
                continue;
            }
            let service = system.service(&self.naming.services[service]);
            let mut ways = Vec::new();
            for id in ids {
                let name = &self.naming.endpoints[*id as usize];
                let endpoint = service.endpoints.iter().find(|one| one.name == *name);
                ways.extend(endpoint.map(|endpoint| (handled(id), endpoint.steps.clone())));
            }
            if ways.is_empty() {
                continue;
            }
            let mut taken = service
                .endpoints
                .iter()
                .map(|one| (one.name.clone(), 1))
                .collect();
            let name = names::unused(&self.naming.queues[&queue], &mut taken);
            for id in ids.iter().filter(|id| requests.is_only_for_one_queue(**id)) {
                let name = &self.naming.endpoints[*id as usize];
                service.endpoints.retain(|one| one.name != *name);
            }
            consumers.retain(|(other, _)| *other != service.name);
            consumers.push((service.name.clone(), name.clone()));
            service
                .endpoints
                .push(Endpoint::new(name, vec![Step::Choose(ways)]));
        }
        consumers
    }

    fn publish_ns(&self, queue: Name) -> Option<f64> {
        let parts = self
            .parts
            .iter()
            .filter(|part| part.spent == Spent::Publish(queue));
        let waits = parts.flat_map(|part| &part.intervals);
        median(Vec::from_iter(
            waits.map(|wait| (wait.end - wait.start) as f64),
        ))
    }

    fn add_queues(&self, system: &mut System) -> Vec<Arrivals> {
        let requests = &self.requests;
        for (queue, name) in self.naming.queues.iter() {
            let consumers = self.consumers(*queue, system);
            match system.queues.iter_mut().find(|known| known.name == *name) {
                Some(known) => known.consumers.extend(consumers),
                None => system.queues.push(Queue {
                    name: name.clone(),
                    consumers,
                    publish_ns: self.publish_ns(*queue),
                    ..Queue::default()
                }),
            }
        }
        // If the publisher of messages was not recorded, they come from a service that does nothing else.
        const PUBLISHER: &str = "publisher";
        let mut outside = Vec::new();
        for (queue, messages) in requests.delivered.iter() {
            let name = &self.naming.queues[queue];
            let endpoints = &mut system.service(PUBLISHER).endpoints;
            // A broker and its only queue have one name.
            if endpoints.iter().all(|known| known.name != *name) {
                endpoints.push(Endpoint::new(
                    name.clone(),
                    vec![Step::Publish(name.clone())],
                ));
            }
            outside.push(Arrivals::new(PUBLISHER, name, *messages as f64));
            system.note(
                name,
                format!("no span shows the producer: the service `{PUBLISHER}` is a placeholder"),
            );
        }
        outside
    }
}

/// Whether the name of an operation is a route, such as `GET /items/:id`: its requests are of one kind, whatever they do.
fn is_route(operation: &str) -> bool {
    let path = match operation.split_once(' ') {
        Some((method, path)) if is_method(method) && !is_method(path) => path,
        _ if operation.starts_with('/') => operation,
        _ => return false,
    };
    path.contains(|c: char| c.is_alphabetic())
}
