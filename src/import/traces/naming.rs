//! What the services, endpoints and queues of traces are called in the model.

use super::requests::{EndpointId, Requests, Target};
use super::statistics::Statistics;
use recordings::spans::{Name, Names};
use sorted::{SortedMap, SortedSet};
use system::notation::names::{self, Spellings, UsedNames};

pub(super) struct Naming {
    pub(super) services: SortedMap<Name, String>,
    pub(super) queues: SortedMap<Name, String>,
    /// By their numbers.
    pub(super) endpoints: Vec<String>,
}

impl Naming {
    pub(super) fn new(requests: &Requests, stats: &Statistics, names: &Names) -> Self {
        Self {
            services: service_names(requests, stats, names),
            queues: queue_names(requests, names),
            endpoints: endpoint_names(requests, stats, names),
        }
    }

    /// The names of an endpoint's service and of itself.
    pub(super) fn of(&self, requests: &Requests, id: EndpointId) -> (String, String) {
        let service = &self.services[&requests.service_of(id)];
        (service.clone(), self.endpoints[id as usize].clone())
    }
}

/// The name of each service in the model; `outside` is one that no span names.
fn service_names(
    requests: &Requests,
    stats: &Statistics,
    names: &Names,
) -> SortedMap<Name, String> {
    let mut services: SortedMap<Name, String> = SortedMap::new();
    for (_, endpoint) in stats.endpoints(requests) {
        services.entry(endpoint.service).or_default();
    }
    let texts: Vec<&str> = services.keys().map(|name| names.text(*name)).collect();
    let called = names::services(&texts);
    let mut taken = called.values().map(|name| (name.clone(), 0)).collect();
    for (name, service) in services.iter_mut() {
        *service = if name.is_some() {
            called[&names.text(*name)].clone()
        } else {
            names::unused("outside", &mut taken)
        };
    }
    services
}

fn endpoint_names(requests: &Requests, stats: &Statistics, names: &Names) -> Vec<String> {
    let mut taken: SortedMap<Name, UsedNames> = SortedMap::new();
    let mut endpoints = vec![String::new(); requests.endpoints.len()];
    let all = stats.endpoints(requests);
    let all = SortedSet::from_iter(all.map(|(_, own)| (own.service, names.text(own.operation))));
    for (id, endpoint) in stats.endpoints(requests) {
        let has = |operation: &str| all.contains(&(endpoint.service, operation));
        let name = names::endpoint_beside(names.text(endpoint.operation), has);
        endpoints[id as usize] = names::unused(&name, taken.entry(endpoint.service).or_default());
    }
    endpoints
}

/// The name of each queue. If only its broker is known, it is the queue from which messages were taken, if
/// there is only one.
fn queue_names(requests: &Requests, names: &Names) -> SortedMap<Name, String> {
    // Whether messages for it were published, and whether some were taken from it.
    let mut seen: SortedMap<Name, [bool; 2]> = SortedMap::new();
    for request in &requests.all {
        for call in requests.calls(request) {
            if let Target::Queue(queue) = call.target {
                seen.entry(queue).or_default()[0] = true;
            }
        }
    }
    for queue in requests.deliveries.dead_letters.keys() {
        seen.entry(*queue).or_default()[0] = true;
    }
    for queue in requests.consumers.keys() {
        seen.entry(*queue).or_default()[1] = true;
    }
    let mut spellings = Spellings::new(seen.keys().map(|queue| names.text(*queue)));
    let mut all: SortedMap<Name, String> = SortedMap::new();
    for queue in seen.keys() {
        all.insert(*queue, spellings.of(names.text(*queue)));
    }
    let alone = |side: [bool; 2]| {
        let mut alone = seen.iter().filter(|(_, seen)| **seen == side);
        let first = alone.next().map(|(queue, _)| *queue);
        first.filter(|_| alone.next().is_none())
    };
    if let (Some(from), Some(to)) = (alone([true, false]), alone([false, true])) {
        let name = all[&to].clone();
        all.insert(from, name);
    }
    all
}
