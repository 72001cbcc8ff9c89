//! Turns requests into services: endpoints with their steps, workloads, queues, the network.

use super::handler::Handler;
use super::notes;
use super::quota::{median, quotas};
use super::requests::{EndpointId, Requests, Target};
use super::span::{Name, Names};
use super::statistics::Statistics;
use super::steps::StepBuilder;
use super::workloads::{Workloads, arrivals, measured};
use crate::config::is_load_generator;
use crate::distribution::{Distribution, digits, duration};
use crate::names::{self, UsedNames};
use crate::settings::{CallSettings, Slot};
use crate::sorted_map::SortedMap;
use crate::system::{self, Origin, Queue, Sourced, Step, System};

/// Adds what the requests show to the system. `rate` is that of all workloads together, if the user has said it.
pub(crate) fn add(requests: &Requests, names: &Names, rate: Option<f64>, system: &mut System) {
    let stats = Statistics::new(requests);
    let services = service_names(requests, names);
    for (name, service) in services.iter() {
        system.original(service, names.text(*name));
    }
    let queues = queue_names(requests, names);
    let endpoints = endpoint_names(requests, names);
    let quotas = quotas(requests, &stats);
    let steps = StepBuilder {
        requests,
        quotas: &quotas,
        stats: &stats,
        services: &services,
        queues: &queues,
        endpoints: &endpoints,
    };
    let mut workloads = Workloads {
        stats: &stats,
        rate,
        names: UsedNames::default(),
    };
    if rate.is_none() {
        let text = "traces are often sampled or truncated: the request rate is a guess without `--rate` or metrics";
        system.note("rates", text);
    }
    for (name, called) in services.iter() {
        let text = names.text(*name);
        if text.starts_with(&**called) && text[called.len()..].starts_with('.') {
            let why = "the namespace or domain after the name of the service is left out";
            system.note(text, why);
        }
    }
    add_endpoints(&steps, &mut workloads, system);
    super::addresses::add(&steps, names, system);
    instances(&steps, system);
    limits(&steps, system);
    network(&steps, system);
    add_queues(&steps, &mut workloads, system);
    notes::add(&steps, names, system);
}

fn add_endpoints(steps: &StepBuilder<'_>, workloads: &mut Workloads<'_>, system: &mut System) {
    let requests = steps.requests;
    let service_of = |id: EndpointId| &steps.services[&requests.service_of(id)];
    // A service that others call is a part of the system, whatever its name.
    let mut called: SortedMap<&str, ()> = SortedMap::default();
    for request in &requests.all {
        let from = service_of(request.endpoint);
        for id in requests.callees(request) {
            if service_of(id) != from && !is_load_generator(from) {
                called.entry(service_of(id));
            }
        }
    }
    let makes_load = |id: EndpointId| {
        let service: &str = service_of(id);
        is_load_generator(service) && !called.has(service)
    };
    let arrivals = arrivals(requests, &makes_load);
    // Queues and callers refer to an endpoint by its name.
    let mut is_named = vec![false; requests.endpoints.len()];
    for id in requests.consumers.iter().flat_map(|(_, ids)| ids) {
        is_named[*id as usize] = true;
    }
    for request in requests.all.iter().filter(|r| !makes_load(r.endpoint)) {
        for id in requests.callees(request) {
            is_named[id as usize] = true;
        }
    }
    for (id, endpoint) in (0u32..).zip(&requests.endpoints) {
        let place = id as usize;
        let service = service_of(id);
        if makes_load(id) {
            let text = "is a load generator: each endpoint that it calls gets a workload";
            system.note(service, text);
            continue;
        }
        if endpoint.unrecorded {
            if !steps.stats.waited[place].is_empty() {
                let endpoint = steps.unrecorded(id);
                system.service(service).endpoints.push(endpoint);
            }
            continue;
        }
        let seen = arrivals.get(&id).copied();
        let handler = Handler::infer(requests, &steps.stats.requests_of[place]);
        if handler.left_out > 0 {
            let text = format!(
                "{} of its requests made their calls in a rare order and are left out",
                handler.left_out
            );
            system.note(format!("{service}.{}", steps.endpoints[place]), text);
        }
        let split = seen.is_some() && handler.variants.len() > 1 && !is_named[place];
        let (endpoints, parts): (Vec<system::Endpoint>, Vec<&[u32]>) = match split {
            true => {
                let parts = handler.variants.iter().map(|variant| &*variant.requests);
                (steps.split(id, &handler), parts.collect())
            }
            false => (
                vec![steps.merged(id, &handler)],
                vec![&steps.stats.requests_of[place]],
            ),
        };
        if split {
            let text = format!(
                "{} kinds of request share this name but make different calls: each becomes its own endpoint",
                handler.variants.len()
            );
            system.note(format!("{service}.{}", steps.endpoints[place]), text);
        }
        if let Some(seen) = seen {
            let all: usize = parts.iter().map(|part| part.len()).sum();
            for (endpoint, part) in endpoints.iter().zip(parts) {
                let seen = seen as f64 * part.len() as f64 / all.max(1) as f64;
                workloads.add(service, &endpoint.name, seen, system);
                let target = format!("{service}.{}", endpoint.name);
                system.measured.push(measured(target, requests, part));
            }
        }
        retries(steps, &handler, service, system);
        system.service(service).endpoints.extend(endpoints);
    }
}

/// Adds a policy with retries for calls that were repeated after a failure.
fn retries(steps: &StepBuilder<'_>, handler: &Handler, service: &str, system: &mut System) {
    for (target, retries) in handler.retries.iter() {
        let Target::Endpoint(id) = target else {
            continue;
        };
        if retries.retried == 0 {
            continue;
        }
        let (callee, endpoint) = steps.names_of(*id);
        let mut settings = CallSettings::between(service, &callee);
        settings.endpoint = Some(endpoint);
        let text = format!("retry: {{attempts: {}}}", retries.attempts);
        settings.add(Slot::Retry, text, Origin::Measured(retries.calls as usize));
        system.settings.push(settings);
    }
}

fn instances(steps: &StepBuilder<'_>, system: &mut System) {
    for (service, seen) in steps.requests.instances.iter() {
        let (Some(name), Some(requests)) = (
            steps.services.get(service),
            steps.stats.requests_at.get(service),
        ) else {
            continue;
        };
        let known = Sourced::new(seen.len() as u32, Origin::Measured(*requests));
        if let Some(service) = system.services.iter_mut().find(|known| known.name == *name) {
            service.instances.get_or_insert(known);
        }
    }
}

/// The CPU limits that stopped services.
fn limits(steps: &StepBuilder<'_>, system: &mut System) {
    for (service, quota) in steps.quotas.iter() {
        let cores = Sourced::new(quota.cores, Origin::Throttled(quota.calls));
        let name = &steps.services[service];
        system.service(name).cores = Some(cores);
        let text = format!(
            "a CPU limit throttles it: its callers' wait times match {} cores and {} of work per request outside its \
             span",
            digits(quota.cores),
            duration(quota.around as f64)
        );
        system.note(name, text);
    }
}

/// The time of calls beyond the work of the callee: one latency for all, and exceptions.
fn network(steps: &StepBuilder<'_>, system: &mut System) {
    let transits = steps.stats.transits.iter();
    let calm = transits.filter(|((_, to), _)| !steps.quotas.has(to));
    let median_transit = median(calm.flat_map(|(_, transits)| transits.iter().copied()));
    let mut usual = Vec::new();
    for ((from, to), transit) in steps.stats.transits.iter() {
        if let Some(quota) = steps.quotas.get(to) {
            let transit = Distribution::Constant(quota.transit as f64);
            let known = Sourced::new(transit, Origin::Throttled(quota.calls));
            let [from, to] = [from, to].map(|name| steps.services[name].clone());
            system.network.links.push((from, to, known));
            continue;
        }
        let mut transit = transit.clone();
        transit.sort_unstable();
        let at = |share: f64| transit[(share * (transit.len() - 1) as f64) as usize];
        let strange = 3 * at(0.5) > 4 * median_transit || at(0.95) > 10 * median_transit;
        if strange && transit.len() >= 8 {
            let known = Sourced::new(
                Distribution::fit(&mut transit),
                Origin::Measured(transit.len()),
            );
            let [from, to] = [from, to].map(|name| steps.services[name].clone());
            system.network.links.push((from, to, known));
        } else {
            usual.extend(transit);
        }
    }
    if !usual.is_empty() {
        let latency = Distribution::each_way(&mut usual);
        system.network.latency = Some(Sourced::new(latency, Origin::Measured(usual.len())));
    }
}

fn add_queues(steps: &StepBuilder<'_>, workloads: &mut Workloads<'_>, system: &mut System) {
    let requests = steps.requests;
    for (queue, name) in steps.queues.iter() {
        let ids = requests.consumers.get(queue).into_iter().flatten();
        let consumers: Vec<_> = ids.map(|id| steps.names_of(*id)).collect();
        match system.queues.iter_mut().find(|known| known.name == *name) {
            Some(known) => known.consumers.extend(consumers),
            None => system.queues.push(Queue {
                name: name.clone(),
                consumers,
            }),
        }
    }
    // If the publisher of messages was not recorded, they come from a service that does nothing else.
    const PUBLISHER: &str = "publisher";
    for (queue, messages) in requests.delivered.iter() {
        let name = &steps.queues[queue];
        let endpoints = &mut system.service(PUBLISHER).endpoints;
        // Several spellings of a queue are one.
        if endpoints.iter().all(|known| known.name != *name) {
            endpoints.push(system::Endpoint {
                name: name.clone(),
                route: None,
                steps: vec![Step::Publish(name.clone())],
            });
        }
        workloads.add(PUBLISHER, name, *messages as f64, system);
        let text =
            format!("no span shows the producer: the service `{PUBLISHER}` is a placeholder");
        system.note(name, text);
    }
}

/// The name of each service in the model; `outside` is one that no span names.
fn service_names(requests: &Requests, names: &Names) -> SortedMap<Name, String> {
    let mut services: SortedMap<Name, String> = SortedMap::default();
    for endpoint in &requests.endpoints {
        services.entry(endpoint.service);
    }
    let texts: Vec<&str> = services.iter().map(|(name, _)| names.text(*name)).collect();
    let called = names::services(&texts);
    for (name, service) in services.values_mut() {
        *service = match name.is_some() {
            true => called[&names.text(*name)].clone(),
            false => "outside".to_owned(),
        };
    }
    services
}

fn endpoint_names(requests: &Requests, names: &Names) -> Vec<String> {
    let mut taken: SortedMap<Name, UsedNames> = SortedMap::default();
    let mut endpoints = Vec::with_capacity(requests.endpoints.len());
    for endpoint in &requests.endpoints {
        let name = names::endpoint(names.text(endpoint.operation));
        endpoints.push(names::unused(&name, taken.entry(endpoint.service)));
    }
    endpoints
}

/// The name of each queue. If only its broker is known, it is the queue from which messages were taken, if
/// there is only one.
fn queue_names(requests: &Requests, names: &Names) -> SortedMap<Name, String> {
    // Whether messages for it were published, and whether some were taken from it.
    let mut seen: SortedMap<Name, [bool; 2]> = SortedMap::default();
    for request in &requests.all {
        for call in requests.calls(request) {
            if let Target::Queue(queue) = call.target {
                seen.entry(queue)[0] = true;
            }
        }
    }
    for (queue, _) in requests.consumers.iter() {
        seen.entry(*queue)[1] = true;
    }
    let mut all: SortedMap<Name, String> = SortedMap::default();
    for (queue, _) in seen.iter() {
        all.insert(*queue, names::plain(names.text(*queue), '-'));
    }
    let alone = |side: [bool; 2]| {
        let mut alone = seen.iter().filter(|(_, seen)| *seen == side);
        let first = alone.next().map(|(queue, _)| *queue);
        first.filter(|_| alone.next().is_none())
    };
    if let (Some(from), Some(to)) = (alone([true, false]), alone([false, true])) {
        let name = all[&to].clone();
        all.insert(from, name);
    }
    all
}
