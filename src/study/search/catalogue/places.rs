//! The places of a model that can fail: how a fault names one, and what it hits there.

use super::entry::{Hit, Scope};
use itertools::Itertools;
use model::{Model, Part, Place, ServiceId, call_sites};
use serde_json::{Map, Value};
use sorted::SortedSet;

/// Places of one scope, and their service if they have one.
pub(super) type Group = (Scope, Option<ServiceId>, Vec<Place>);

/// All places. A model without zones has no nodes but its instances.
pub(super) fn groups(model: &Model) -> Vec<Group> {
    let (mut groups, places) = (Vec::new(), model.places());
    for service in inside(model) {
        let numbers = 0..model.services[service].instances;
        let places = numbers.map(|number| Place::Instance(service, number));
        groups.push((Scope::Instance, Some(service), places.collect()));
    }
    let used = places.iter().flatten().flatten().copied();
    let nodes = SortedSet::from_iter(used.filter(|(zone, _)| model.zones[*zone].nodes.is_some()));
    let zones = nodes.iter().map(|(zone, _)| Place::Zone(*zone)).dedup();
    groups.push((Scope::Zone, None, zones.collect()));
    let nodes = nodes.iter().map(|(zone, node)| Place::Node(*zone, *node));
    groups.push((Scope::Node, None, nodes.collect()));
    for service in dependencies(model) {
        let whole = vec![Place::Service(service)];
        groups.push((Scope::Dependency, Some(service), whole));
    }
    for service in inside(model) {
        let own = &places[service];
        let is_part = |zone: &usize| {
            let there = own.iter().flatten().filter(|(at, _)| at == zone);
            (2..own.len()).contains(&there.count())
        };
        let part = |zone| Part {
            service: Some(service),
            zone: Some(zone),
            node: None,
            share: None,
        };
        let parts = (0..model.zones.len()).filter(is_part).map(part);
        groups.push((Scope::Part, Some(service), parts.map(Place::Part).collect()));
    }
    groups
}

/// The services that others use: all but those which only workloads call.
pub(crate) fn dependencies(model: &Model) -> Vec<ServiceId> {
    let mut is_used = vec![true; model.services.len()];
    for workload in &model.workloads {
        is_used[workload.target.service] = false;
    }
    for call in call_sites(model) {
        let callee = call.target.service;
        is_used[callee] |= call.caller.service().is_some_and(|caller| caller != callee);
    }
    (0..is_used.len()).filter(|at| is_used[*at]).collect()
}

pub(super) fn inside(model: &Model) -> impl Iterator<Item = ServiceId> {
    (0..model.services.len()).filter(|service| !model.is_external(*service))
}

/// The keys with which a fault names a place.
pub(super) fn place_keys(model: &Model, place: Place) -> Map<String, Value> {
    let key = |key: &str, place: Place| {
        let label = place.label(model);
        let name = label.rsplit(' ').next().unwrap_or_default();
        (key.to_owned(), Value::from(name))
    };
    if let Place::Instance(service, Place::LEADER) = place {
        return Map::from_iter([key("leader", Place::Service(service))]);
    }
    let (Some(part), false) = (place.part(), matches!(place, Place::Instance(..))) else {
        return Map::from_iter([key("instance", place)]);
    };
    let service = part.service.map(|it| key("service", Place::Service(it)));
    let machines = part.zone.map(|zone| match part.node {
        Some(node) => key("node", Place::Node(zone, node)),
        None => key("zone", Place::Zone(zone)),
    });
    let percent = |share| 100.0 * f64::from(share) / f64::from(Part::WHOLE);
    let share = (part.share).map(|it| ("share".to_owned(), format!("{}%", percent(it)).into()));
    [service, machines, share].into_iter().flatten().collect()
}

/// The instances at a place, with those that an autoscaler may add; none if a fault chooses them when it begins.
pub(super) fn instances(model: &Model, place: Place) -> Vec<Hit> {
    if let Place::Instance(service, number) = place {
        return Vec::from_iter((number != Place::LEADER).then_some(Hit::Instance(service, number)));
    }
    if let Place::Service(service) = place {
        let numbers = 0..model.services[service].max_replicas();
        return numbers
            .map(|number| Hit::Instance(service, number))
            .collect();
    }
    let Some(part) = place.part().filter(|part| part.share.is_none()) else {
        return Vec::new();
    };
    let mut hits = Vec::new();
    for (service, places) in model.places().into_iter().enumerate() {
        let numbered = (0..).zip(places);
        let there = numbered.filter(|(_, at)| part.contains(service, *at));
        hits.extend(there.map(|(number, _)| Hit::Instance(service, number)));
    }
    hits
}
