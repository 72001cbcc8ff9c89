//! The routes of requests through the diagram. They follow endpoints, because the arrows between services also join
//! up to routes that no request takes: a gateway calls `order`, but not for the users who only search.

use model::{Caller, Model, Step, Target, call_sites};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::iter::successors;

/// Positions in the topology, beginning with a workload.
pub(super) type Route = Vec<usize>;

/// By box: the route with the fewest calls to it, from each workload that reaches it.
pub(super) fn routes(model: &Model) -> Vec<Vec<Route>> {
    let first_service = model.workloads.len();
    let first_queue = first_service + model.services.len();
    let first_store = first_queue + model.queues.len();
    let mut hops = BTreeMap::<Caller, Vec<(Target, Route)>>::new();
    for site in call_sites(model) {
        // A dead letter has been in another queue before.
        let earlier = |later: &usize| {
            let mut queues = model.queues.iter();
            queues.position(|queue| queue.dead_letter == Some(*later))
        };
        let queues = successors(site.kind.queue(), earlier).map(|queue| first_queue + queue);
        let mut boxes = Vec::from_iter(queues);
        boxes.reverse();
        boxes.push(first_service + site.target.service);
        hops.entry(site.caller)
            .or_default()
            .push((site.target, boxes));
    }
    let mut routes = vec![Vec::<Route>::new(); first_store + model.stores.len()];
    for workload in 0..model.workloads.len() {
        let mut keep = |route: &[usize]| {
            for (length, end) in (1..).zip(route) {
                if routes[*end].last().is_none_or(|last| last[0] != workload) {
                    routes[*end].push(route[..length].to_vec());
                }
            }
        };
        let mut open = VecDeque::from([(Caller::Workload(workload), vec![workload])]);
        let mut seen = BTreeSet::new();
        while let Some((caller, before)) = open.pop_front() {
            let calls = hops.get(&caller).into_iter().flatten();
            for (target, boxes) in calls {
                let route = [&before[..], boxes].concat();
                keep(&route);
                if seen.insert(*target) {
                    for store in stores(model, *target) {
                        keep(&[&route[..], &[first_store + store]].concat());
                    }
                    open.push_back((Caller::Endpoint(*target), route));
                }
            }
        }
    }
    routes
}

/// The stores that an endpoint reads or writes.
fn stores(model: &Model, endpoint: Target) -> Vec<usize> {
    let (mut open, mut stores) = (
        Vec::from_iter(model.steps_in_any_version(endpoint)),
        Vec::new(),
    );
    while let Some(step) = open.pop() {
        open.extend(step.inner().into_iter().flatten());
        if let Step::Read { table, .. } | Step::Write { table, .. } = step {
            stores.push(table.store);
        }
    }
    stores
}
