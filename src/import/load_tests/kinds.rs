//! What the methods of a load test say about endpoints that traces and metrics show without one.

use recordings::effects;
use system::notation::names;
use system::{Sourced, System};

/// Gives the target of each workload the kind of the requests to its path, unless it has a kind. The only workload gets all requests.
pub fn add_kinds(system: &mut System) {
    let requests = system.steps.iter().flat_map(|step| &step.requests);
    let sent = requests.filter(|requests| requests.target.is_none() && !requests.name.is_empty());
    let sent = Vec::from_iter(sent.map(|requests| requests.name.clone()));
    let is_alone = system.workloads.len() == 1;
    for workload in system.workloads.clone() {
        let is_own = |request: &&String| {
            let (_, path) = request.split_once(' ').unwrap_or_default();
            is_alone || names::endpoint(path) == workload.endpoint
        };
        let kinds = sent
            .iter()
            .filter(is_own)
            .map(|request| effects::of_route(request));
        let Some(kind) = kinds.reduce(effects::of_both).flatten() else {
            continue;
        };
        let mut endpoints = system.service(&workload.service).endpoints.iter_mut();
        if let Some(endpoint) = endpoints.find(|endpoint| endpoint.name == workload.endpoint) {
            let kind = Sourced::recorded(kind, "the HTTP methods of a load test");
            endpoint.kind.get_or_insert(kind);
        }
    }
}
