//! Services that lose more in a single failure than their author may expect.

use super::format::format_ns;
use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::{FaultKind, Model, Place, Placement, Service, ServiceId, ZoneId};

pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    if model.zones.iter().any(|zone| zone.nodes.is_none()) {
        return;
    }
    let loses_zones = model.faults.iter().any(|fault| takes_a_zone(&fault.kind));
    for (number, places) in model.places().iter().enumerate() {
        let service = &model.services[number];
        let places = places[..service.instances as usize].iter().flatten();
        let mut in_zone = vec![0_u32; model.zones.len()];
        places.for_each(|&(zone, _)| in_zone[zone] += 1);
        match &service.placement {
            Placement::Zones(zones) => few_nodes(model, service, zones, &in_zone, out),
            Placement::Anywhere => accidental_zone(model, number, &in_zone, loses_zones, out),
            Placement::External => {}
        }
    }
}

fn takes_a_zone(fault: &FaultKind) -> bool {
    match fault {
        FaultKind::Crash { place, .. }
        | FaultKind::Stop { place, .. }
        | FaultKind::Drain { place }
        | FaultKind::Pause { place } => {
            matches!(place, Place::Zone(_))
        }
        FaultKind::Partition { groups, .. } => {
            let mut places = groups.iter().flatten();
            places.any(|place| matches!(place, Place::Zone(_)))
        }
        _ => false,
    }
}

/// Warns of services with more instances in one of their zones than the zone has nodes.
fn few_nodes(
    model: &Model,
    service: &Service,
    zones: &[ZoneId],
    in_zone: &[u32],
    out: &mut Warnings<'_>,
) {
    let nodes = |zone: ZoneId| model.zones[zone].nodes.unwrap_or(u32::MAX);
    let short = zones.iter().find(|&&zone| in_zone[zone] > nodes(zone));
    let Some(&zone) = short else {
        return;
    };
    // Two instances on a node are usual if there are others elsewhere, but not for a group that needs a
    // majority.
    if nodes(zone) == 1 && zones.len() > 1 && !service.has_leader() {
        return;
    }
    let (name, count) = (&model.zones[zone].name, in_zone[zone]);
    let nodes = match nodes(zone) {
        1 => "only node".to_owned(),
        nodes => format!("{nodes} nodes"),
    };
    out.warn(
        &rules::FEW_NODES,
        &format!("services.{}.instances", service.name),
        format!(
            "{count} instances share the {nodes} of zone {name}: losing one node takes down several"
        ),
        format!("add nodes, `zones.{name}.nodes: {count}`, or more zones for the service"),
    );
}

/// Warns of services that name no zone, and depend on the one in which they happen to be.
fn accidental_zone(
    model: &Model,
    number: ServiceId,
    in_zone: &[u32],
    loses_zones: bool,
    out: &mut Warnings<'_>,
) {
    let service = &model.services[number];
    let zones = in_zone.iter().zip(&model.zones);
    let Some((&most, zone)) = zones.max_by_key(|(count, _)| **count) else {
        return;
    };
    let keeps_data = model.stores.iter().any(|store| store.owner == number);
    let alone = service.max_replicas() == 1 && (keeps_data || loses_zones);
    let group = service.replication.is_some() && 2 * most > service.instances;
    if model.zones.len() == 1 || !(alone || group) {
        return;
    }
    let name = &zone.name;
    let (message, help) = match service.instances {
        1 => (
            format!(
                "the single instance is in zone {name} only because of its position in the file, and fails with that zone"
            ),
            format!(
                "choose its zone, such as `zone: {name}`, or set `external: true` if the service is not yours"
            ),
        ),
        all => (
            format!(
                "{most} of {all} replicas, a majority, are in zone {name} only because of their order in the file, \
                 and fail with that zone"
            ),
            "use three zones, or choose the `zones` of the service".to_owned(),
        ),
    };
    let path = format!("services.{}", service.name);
    out.warn(&rules::ACCIDENTAL_ZONE, &path, message, help);
}

/// Warns of replicated services that do not survive what their author may expect.
pub(super) fn replicas(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for service in &graph.model.services {
        let Some(replication) = &service.replication else {
            continue;
        };
        let path = format!("services.{}", service.name);
        let instances = service.instances;
        if instances == 1 {
            let message = "there is only one replica, so none can take over when it fails";
            let path = format!("{path}.replication");
            out.warn(&rules::SINGLE_REPLICA, &path, message, None);
        } else if instances.is_multiple_of(2) {
            let (fewer, more) = (instances - 1, instances + 1);
            let survived = match instances / 2 - 1 {
                0 => "no loss".to_owned(),
                losses => format!("the loss of {losses}"),
            };
            let majority = instances / 2 + 1;
            out.warn(
                &rules::EVEN_REPLICAS,
                &format!("{path}.instances"),
                format!(
                    "{instances} replicas survive {survived}, the same as {fewer}: a majority of {instances} is \
                     {majority}"
                ),
                format!("use {fewer} or {more} instances"),
            );
        }
        let buffer = replication.failover_buffer;
        let wait = buffer.wait.as_nanos() as f64;
        let least = replication.election_timeout.min_ns();
        if buffer.capacity > 0 && wait <= least && instances > 1 {
            let path = format!("{path}.replication.failover_buffer.wait");
            let (wait, least) = (buffer.wait, format_ns(least));
            let message = format!(
                "requests wait {wait} for a leader, but an election begins after {least} at the earliest"
            );
            out.warn(&rules::WAIT_BELOW_ELECTION, &path, message, None);
        }
    }
}
