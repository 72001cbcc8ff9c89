//! Nodes with too little room, or too few cores.

use super::answer::Answers;
use super::flow::Flow;
use super::format::{at_least, figure};
use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use std::collections::BTreeMap;

/// Warns of instances that fit on no node when the run begins.
pub(super) fn no_room(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let waiting = model.placed().waiting;
    for own in waiting.chunk_by(|one, other| one.0 == other.0) {
        let service = &model.services[own[0].0];
        let (name, all) = (&service.name, service.instances);
        let message = match own.len() {
            1 if all == 1 => format!("the instance of `{name}` fits on no node, and waits"),
            1 => format!("1 of the {all} instances of `{name}` fits on no node, and waits"),
            some => format!("{some} of the {all} instances of `{name}` fit on no node, and wait"),
        };
        let path = format!("services.{name}.requests");
        out.warn(&rules::NO_ROOM, &path, message, None);
    }
}

/// Warns of requests that nothing reads.
pub(super) fn unused_requests(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for (number, service) in model.services.iter().enumerate() {
        let has_requests = model.services[number].requests != Default::default();
        if has_requests && !model.needs_room(number) && service.autoscale.is_none() {
            let path = format!("services.{}.requests", service.name);
            let message = format!(
                "the nodes of `{}` have no `cores` or `memory`",
                service.name
            );
            out.warn(&rules::UNUSED_REQUESTS, &path, message, None);
        }
    }
}

/// Warns of the first node without `cores` whose instances can use more than the `node_cores` of one of them.
pub(super) fn unshared_cores(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let mut nodes = BTreeMap::<_, f64>::new();
    for (service, places) in model.services.iter().zip(model.places()) {
        let Some(stated) = service.server.quota.and_then(|quota| quota.node_cores) else {
            continue;
        };
        for node in places
            .into_iter()
            .flatten()
            .filter(|node| model.zones[node.0].node_size.cores.is_none())
        {
            let used = nodes.entry(node).or_default();
            *used += service.cores();
            if *used > f64::from(stated) * (1.0 + 1e-9) {
                let (node, used) = (model.node_name(node), figure(*used));
                let message = format!(
                    "the instances on node {node} can use {used} cores together, although it has {stated}"
                );
                let path = format!("services.{}.quota.node_cores", service.name);
                return out.warn(&rules::UNSHARED_NODE_CORES, &path, message, None);
            }
        }
    }
}

/// Warns of the busiest node of each zone, if the work of its instances needs more than its cores.
pub(super) fn overloaded(
    graph: &Graph<'_>,
    answers: &Answers,
    flow: &Flow,
    out: &mut Warnings<'_>,
) {
    let model = graph.model;
    if !model.has_limited_nodes() {
        return;
    }
    let placed = model.placed();
    let mut loads = BTreeMap::new();
    for (number, service) in model.services.iter().enumerate() {
        // Their work is not spread evenly over fixed nodes.
        if !model.may_share_cores(number) || service.autoscale.is_some() || service.has_leader() {
            continue;
        }
        let endpoints = graph.endpoints_of(number);
        let work: f64 = endpoints
            .map(|it| flow.rates[it] * answers.of[it].work)
            .sum();
        let served = flow
            .accepted(graph, number)
            .min(1.0 / flow.utilization[number].most());
        let cores = work / 1e9 * served * model.services[number].server.cpu_share;
        let places = (0..).zip(&placed.places[number]);
        let running =
            places.filter(|(it, _)| placed.waiting.binary_search(&(number, *it)).is_err());
        let nodes = Vec::from_iter(running.filter_map(|(_, place)| *place));
        for &node in &nodes {
            *loads.entry(node).or_insert(0.0) += cores / nodes.len() as f64;
        }
    }
    for (number, zone) in model.zones.iter().enumerate() {
        let own = loads.range((number, 0)..=(number, u32::MAX)).rev();
        let busiest = own.max_by(|one, other| one.1.total_cmp(other.1));
        if let (Some(cores), Some((&node, &load))) = (model.zones[number].node_size.cores, busiest)
            && load > cores * (1.0 + 1e-9)
        {
            let message = format!(
                "utilization {} on node {}: its instances need {} cores, and it has {cores}",
                at_least(load / cores),
                model.node_name(node),
                figure(load),
            );
            let path = format!("zones.{}.cores", zone.name);
            out.warn(&rules::NODE_OVERLOADED, &path, message, None);
        }
    }
}
