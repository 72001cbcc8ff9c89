//! Which node an instance gets, if nodes have limited room.
//!
//! An instance stays in its usual zone if it fits there. Among the nodes on which it fits, it takes one with the fewest
//! instances of its own service, and then the one with the most room, much as Kubernetes' scheduler does by default.

use super::{InstancePlace, Model, ServiceId, ZoneId};
use policy::config::BalancerConfig;
use sorted::Order;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// Thousandths of a core, and bytes.
type Amounts = [u64; 2];

/// A zone, and a node's number in it.
type NodePlace = (ZoneId, u32);

/// The room that is taken on each node.
#[derive(Clone, Debug, Default)]
pub struct Scheduler {
    zones: Vec<Zone>,
    services: Vec<Needs>,
}

#[derive(Clone, Debug)]
struct Zone {
    /// What each node has for the instances of the model.
    room: Amounts,
    max_instances: u32,
    nodes: Vec<Node>,
}

#[derive(Clone, Debug, Default)]
struct Node {
    taken: Amounts,
    instances: u32,
    by_service: BTreeMap<ServiceId, u32>,
}

#[derive(Clone, Debug)]
struct Needs {
    requests: Amounts,
    zones: Vec<ZoneId>,
    /// Callers choose its instances by their zones, which they learn only once.
    keeps_zone: bool,
}

fn amounts(cores: Option<f64>, memory: Option<u64>, absent: u64) -> Amounts {
    let cores = cores.map(|cores| (cores * 1e3).round() as u64);
    [cores.unwrap_or(absent), memory.unwrap_or(absent)]
}

impl Scheduler {
    fn empty(model: &Model) -> Self {
        let zones = model.zones.iter().enumerate().map(|(number, zone)| {
            let size = model.zones[number].node_size;
            let all = amounts(size.cores, size.memory, u64::MAX);
            let reserved = amounts(size.reserved.cpu, size.reserved.memory, 0);
            Zone {
                room: [0, 1].map(|i| all[i].saturating_sub(reserved[i])),
                max_instances: size.max_instances.unwrap_or(u32::MAX),
                nodes: vec![Node::default(); zone.nodes.unwrap_or(0) as usize],
            }
        });
        let services = model.services.iter().enumerate().map(|(number, service)| {
            let requests = model.services[number].requests;
            Needs {
                requests: amounts(requests.cpu, requests.memory, 0),
                zones: model.zones_of(number),
                keeps_zone: service.balancing.priority.is_some()
                    || matches!(service.balancing.balancer, BalancerConfig::ZoneAware { .. }),
            }
        });
        Self {
            zones: zones.collect(),
            services: services.collect(),
        }
    }

    /// Places the instances with which a run begins, those with the largest requests first. `places` has their usual
    /// places before, and their nodes afterwards. Returns those that fit nowhere, by service and number.
    pub(crate) fn at_start(
        model: &Model,
        places: &mut [Vec<InstancePlace>],
    ) -> (Self, Vec<(ServiceId, u32)>) {
        let (mut scheduler, mut waiting) = (Self::empty(model), Vec::new());
        let mut order = Vec::from_iter((0..places.len()).filter(|&it| model.needs_room(it)));
        order.order_by_key(|&it| Reverse(scheduler.services[it].requests));
        for service in order {
            let initial = 0..model.services[service].initial_instances();
            for (number, place) in initial.zip(places[service].iter_mut().flatten()) {
                match scheduler.find(service, *place, |_| true) {
                    Some(found) => {
                        scheduler.take(service, found);
                        *place = found;
                    }
                    None => waiting.push((service, number)),
                }
            }
        }
        waiting.order();
        (scheduler, waiting)
    }

    /// The best node for an instance whose place is usually `usual`, among those that `is_usable` accepts.
    pub fn find(
        &self,
        service: ServiceId,
        usual: NodePlace,
        is_usable: impl Fn(NodePlace) -> bool,
    ) -> Option<NodePlace> {
        let (own_zone, requests) = (&self.zones[usual.0], self.services[service].requests);
        // The size of nodes means nothing to an instance that requests nothing.
        let is_welcome = own_zone.room == [u64::MAX; 2]
            || requests == [0; 2] && self.instances(usual) < own_zone.max_instances;
        if is_welcome && is_usable(usual) {
            return Some(usual);
        }
        let nodes = self.zones_for(service, usual.0).flat_map(|zone| {
            let Zone {
                room,
                max_instances,
                nodes,
            } = &self.zones[zone];
            (0..).zip(nodes).filter_map(move |(number, node)| {
                let after = [0, 1].map(|i| node.taken[i].saturating_add(requests[i]));
                let used: f64 = [0, 1]
                    .map(|i| after[i] as f64 / room[i] as f64)
                    .iter()
                    .sum();
                let own = node.by_service.get(&service).copied().unwrap_or(0);
                let rank = (zone != usual.0, own, (used * 1e9) as u64, node.instances);
                let fits =
                    after[0] <= room[0] && after[1] <= room[1] && node.instances < *max_instances;
                fits.then_some((rank, (zone, number)))
            })
        });
        let best = nodes.filter(|(_, place)| is_usable(*place)).min();
        best.map(|(_, place)| place)
    }

    /// The zones in which an instance may run, and fits on an empty node; its `usual` one first.
    pub fn zones_for(&self, service: ServiceId, usual: ZoneId) -> impl Iterator<Item = ZoneId> {
        let needs = &self.services[service];
        let others = needs.zones.iter().copied();
        let others = others.filter(move |&zone| zone != usual && !needs.keeps_zone);
        let fits = |&zone: &ZoneId| {
            let zone = &self.zones[zone];
            zone.max_instances > 0 && (0..2).all(|i| needs.requests[i] <= zone.room[i])
        };
        std::iter::once(usual).chain(others).filter(fits)
    }

    /// Adds an empty node to a zone; returns its number there.
    pub fn add_node(&mut self, zone: ZoneId) -> u32 {
        let nodes = &mut self.zones[zone].nodes;
        nodes.push(Node::default());
        nodes.len() as u32 - 1
    }

    /// An instance takes its room on a node.
    pub fn take(&mut self, service: ServiceId, place: NodePlace) {
        self.add(service, place, 1);
    }

    /// An instance leaves its node.
    pub fn release(&mut self, service: ServiceId, place: NodePlace) {
        self.add(service, place, -1);
    }

    fn add(&mut self, service: ServiceId, (zone, number): NodePlace, count: i32) {
        let node = &mut self.zones[zone].nodes[number as usize];
        for (taken, request) in node.taken.iter_mut().zip(self.services[service].requests) {
            *taken = taken.wrapping_add_signed(i64::from(count) * request as i64);
        }
        let own = node.by_service.entry(service).or_default();
        for instances in [own, &mut node.instances] {
            *instances = instances.wrapping_add_signed(count);
        }
    }

    /// Whether the instances of a service request any room.
    pub fn has_requests(&self, service: ServiceId) -> bool {
        self.services[service].requests != [0; 2]
    }

    /// The number of instances on a node.
    pub fn instances(&self, (zone, node): NodePlace) -> u32 {
        self.zones[zone].nodes[node as usize].instances
    }

    /// The thousandths of a core that they request together.
    pub fn requested_millicores(&self, (zone, node): NodePlace) -> u64 {
        self.zones[zone].nodes[node as usize].taken[0]
    }

    /// The memory that they request together.
    pub fn requested_bytes(&self, (zone, node): NodePlace) -> u64 {
        self.zones[zone].nodes[node as usize].taken[1]
    }
}
