//! Requests from outside: how often each endpoint is called, and how long the answers took.

use super::requests::{EndpointId, Requests};
use super::statistics::Statistics;
use crate::names::UsedNames;
use crate::sorted_map::SortedMap;
use crate::system::{Measured, Origin, Rate, Sourced, System, Workload};

/// The endpoints that are called from outside, and how often. `makes_load` recognises a load generator by the
/// name of its service: each endpoint that it calls gets a workload.
pub(super) fn arrivals(
    requests: &Requests,
    makes_load: &dyn Fn(EndpointId) -> bool,
) -> SortedMap<EndpointId, u64> {
    let mut arrivals: SortedMap<EndpointId, u64> = SortedMap::default();
    for request in requests.all.iter().filter(|request| request.root) {
        if !makes_load(request.endpoint) {
            *arrivals.entry(request.endpoint) += 1;
            continue;
        }
        for id in requests.callees(request) {
            *arrivals.entry(id) += 1;
        }
    }
    if !arrivals.is_empty() || !requests.delivered.is_empty() {
        return arrivals;
    }
    // If the first spans of all traces are missing, endpoints without a caller in the file are called from
    // outside.
    let mut called = vec![false; requests.endpoints.len()];
    for request in &requests.all {
        for id in requests.callees(request) {
            called[id as usize] = true;
        }
    }
    for request in &requests.all {
        if !called[request.endpoint as usize] {
            *arrivals.entry(request.endpoint) += 1;
        }
    }
    arrivals
}

/// Creates workloads with unique names.
pub(super) struct Workloads<'a> {
    pub(super) stats: &'a Statistics,
    /// Requests per second of all workloads together, if the user has said it.
    pub(super) rate: Option<f64>,
    pub(super) names: UsedNames,
}

impl Workloads<'_> {
    /// Adds a workload for an endpoint that got `seen` requests from outside.
    pub(super) fn add(&mut self, service: &str, endpoint: &str, seen: f64, system: &mut System) {
        let roots = self.stats.roots as f64;
        let rate = match self.rate {
            Some(rate) => Sourced::new(
                Rate::Constant(rate * seen / roots.max(seen)),
                Origin::assumed("--rate, by its share of the traces"),
            ),
            None if self.stats.seconds > 0.0 && roots > 1.0 => Sourced::new(
                Rate::Constant(seen / self.stats.seconds),
                Origin::assumed("as in the traces, which may be a sample: see --rate"),
            ),
            None => Sourced::new(
                Rate::Constant(10.0),
                Origin::assumed("a single request gives no rate: see --rate"),
            ),
        };
        let name = match self.names.has(endpoint) {
            true => format!("{service}_{endpoint}"),
            false => endpoint.to_owned(),
        };
        system.workloads.push(Workload {
            name: crate::names::unused(&name, &mut self.names),
            service: service.to_owned(),
            endpoint: endpoint.to_owned(),
            rate,
            users: None,
        });
    }
}

/// How long the requests at these positions took, to compare them with the workload that stands for them.
pub(super) fn measured(target: String, requests: &Requests, places: &[u32]) -> Measured {
    let all = places.iter().map(|place| &requests.all[*place as usize]);
    let mut times: Vec<(u64, u64)> = all
        .filter(|request| !request.unsuccessful)
        .map(|request| (request.start, request.duration))
        .collect();
    times.sort_unstable();
    Measured {
        target,
        requests: places.len(),
        failed: places.len() - times.len(),
        latency_ms: times.iter().map(|(_, time)| *time as f64 / 1e6).collect(),
    }
}
