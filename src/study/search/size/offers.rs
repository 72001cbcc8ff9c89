//! The knobs of a system that already runs: what can be added to it, and what can be given up.
//!
//! At the count that the system has, such a knob changes nothing.

use super::Demand;
use super::knobs::{Kind, MAX_NODES, SizedKnob, weigh};
use super::supply::{Supply, Unit, scales_out};
use crate::cure::Hardware;
use crate::price;
use model::{Loaded, Model, Service, Set};
use sorted::SortedSet;
use std::iter::successors;
use std::sync::Arc;
use trials::bench::Bench;
use trials::quantity::number;

/// The cores of the machines that are commonly offered.
const MACHINES: [f64; 13] = [
    0.25, 0.5, 1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 48.0, 64.0, 96.0, 128.0, 192.0,
];
/// A pool grows by this factor.
const POOL_STEP: f64 = 1.5;
/// A machine or a pool has at most so many larger sizes.
const MAX_SIZES: usize = 12;
/// A service whose resources are all less utilized needs no larger ones, and pricing them takes long in a large model.
const UNUSED: f64 = 0.1;
/// What costs nothing weighs so little, and is still not added without need.
const FREE: f64 = 1e-9;
/// With fewer, a service or a cluster would become a single point of failure.
const MIN_COUNT: u32 = 2;

/// A system at some load.
pub(crate) struct Running<'a> {
    pub(crate) written: &'a Loaded,
    /// With the instances that its autoscalers then run.
    pub(crate) model: &'a Model,
    /// By service: the instances that an autoscaler would run without any bounds.
    pub(crate) wanted: Vec<u32>,
}

impl Running<'_> {
    /// More instances and nodes, larger pools, and larger machines for the services that do not scale out.
    pub(crate) fn additions(&self, bench: &Bench<'_>, demand: &Demand) -> Vec<SizedKnob> {
        let is_used = |id| {
            demand.busy.iter().any(|(supply, busy)| {
                supply.service == id && *busy > UNUSED * supply.amount(self.model, None)
            })
        };
        let mut knobs = self.counts();
        let dearest = knobs.iter().map(|knob| knob.weight).fold(1.0, f64::max);
        for (id, service) in self
            .model
            .services
            .iter()
            .enumerate()
            .filter(|(id, _)| !self.model.is_external(*id) && is_used(*id))
        {
            let machine = [Unit::Cores, Unit::Workers]
                .into_iter()
                .filter(|_| !scales_out(self.model, id));
            for unit in machine.chain((0..service.pools.len()).map(Unit::Pool)) {
                let supply = Supply { service: id, unit };
                let sizes = self.larger_sizes(supply);
                let Some(larger) = sizes.first().and_then(|sets| bench.model(sets)) else {
                    continue;
                };
                let mut knob = SizedKnob::counting(sizes[0][0].path.clone(), Kind::Size(supply), 0);
                // Without a price, a larger machine weighs as much as doubling the service would.
                let cost = Hardware::between(self.written, &larger).price.cost;
                knob.weight = cost
                    .unwrap_or(dearest * f64::from(service.instances))
                    .max(FREE);
                (knob.low, knob.high) = (0, sizes.len() as u32);
                knob.changes = Some(Arc::new(move |count| {
                    count
                        .checked_sub(1)
                        .map_or(Vec::new(), |at| sizes[at as usize].clone())
                }));
                knobs.push(knob);
            }
        }
        knobs
    }

    /// Fewer instances and nodes. A service keeps an instance for each of its zones.
    pub(crate) fn removals(&self) -> Vec<SizedKnob> {
        let (mut knobs, in_use) = (self.counts(), zones_in_use(self.model));
        let zones = knobs
            .iter()
            .filter(|knob| matches!(knob.kind, Kind::Nodes(_)))
            .count() as u32;
        knobs.retain_mut(|knob| {
            knob.high = knob.low;
            knob.low = match knob.kind {
                // The work of brokers and registries is not all simulated.
                Kind::Instances(id)
                    if model::infrastructure_services(self.model).any(|used| used == id) =>
                {
                    knob.high
                }
                Kind::Instances(id) => {
                    let least = MIN_COUNT.max(in_use[id].len() as u32);
                    match &self.model.services[id].autoscale {
                        Some(scale) if scale.min != knob.high => knob.high,
                        Some(_) => self.wanted[id].max(least),
                        None => least,
                    }
                }
                _ => MIN_COUNT.div_ceil(zones),
            };
            knob.low < knob.high
        });
        knobs
    }

    /// The knobs of instances and nodes, from those that run upwards.
    fn counts(&self) -> Vec<SizedKnob> {
        let (model, mut knobs) = (self.model, Vec::new());
        for (id, service) in self
            .written
            .model
            .services
            .iter()
            .enumerate()
            .filter(|(id, _)| scales_out(model, *id))
        {
            let running = model.services[id].instances;
            let mut knob = SizedKnob::counting(
                format!("services.{}.instances", service.name),
                Kind::Instances(id),
                running,
            );
            (knob.low, knob.price) = (running, price(self.written, service));
            // Only a minimum makes sure of room on the nodes.
            let (service, wanted) = (
                service.clone(),
                if model.needs_room(id) {
                    0
                } else {
                    self.wanted[id]
                },
            );
            knob.changes = Some(Arc::new(move |count| {
                if count == running {
                    Vec::new()
                } else {
                    instances(&service, count, wanted)
                }
            }));
            knobs.push(knob);
        }
        for (id, zone) in model
            .zones
            .iter()
            .enumerate()
            .filter(|(id, _)| model.zones[*id].node_size.is_limited())
        {
            let (path, nodes, size) = (
                format!("zones.{}.nodes", zone.name),
                zone.nodes.unwrap_or(1),
                model.zones[id].node_size,
            );
            let mut knob = SizedKnob::counting(path.clone(), Kind::Nodes(id), nodes);
            (knob.low, knob.high) = (nodes, MAX_NODES.max(nodes));
            (knob.price, knob.weight) = (size.price, size.cores.unwrap_or(1.0));
            knob.changes = Some(Arc::new(move |count| {
                Vec::from_iter((count != nodes).then(|| Set::new(&path, count.to_string())))
            }));
            knobs.push(knob);
        }
        weigh(&mut knobs);
        knobs
            .iter_mut()
            .for_each(|knob| knob.weight = knob.weight.max(FREE));
        knobs
    }

    /// The changes for each larger size of a machine or a pool.
    fn larger_sizes(&self, supply: Supply) -> Vec<Vec<Set>> {
        let (model, service) = (self.model, &self.model.services[supply.service]);
        let path = |key: &str| format!("services.{}.{key}", service.name);
        let set = |key: &str, value: f64| Set::new(path(key), value.to_string());
        let sizes = |today, next: fn(f64) -> Option<f64>| {
            successors(next(today), move |size| next(*size)).take(MAX_SIZES)
        };
        let workers = f64::from(service.workers);
        let with_cores = |today: f64, cores: f64| {
            let mut sets = vec![set("cores", cores)];
            sets.extend((cores > workers).then(|| set("workers", cores)));
            if model.may_share_cores(supply.service) {
                // On shared nodes, it also needs the claim to these cores, and nodes that have them.
                sets.extend(
                    model.services[supply.service]
                        .requests
                        .cpu
                        .map(|request| set("requests.cpu", cores / today * request)),
                );
                let small = supply.zones(model).into_iter().filter(|zone| {
                    model.zones[*zone]
                        .node_size
                        .cores
                        .is_some_and(|own| own < cores)
                });
                sets.extend(small.map(|zone| {
                    Set::new(
                        format!("zones.{}.cores", model.zones[zone].name),
                        cores.to_string(),
                    )
                }));
            }
            sets
        };
        match (
            supply.unit,
            self.written
                .sources
                .value(&path("cores"))
                .as_deref()
                .and_then(number),
        ) {
            (Unit::Cores, Some(today)) => sizes(today, machine)
                .map(|cores| with_cores(today, cores))
                .collect(),
            (Unit::Workers, _) => sizes(workers, |count| machine(count).or(Some(2.0 * count)))
                .map(|count| vec![set("workers", count)])
                .collect(),
            (Unit::Pool(pool), _) => {
                let key = format!("pools.{}.size", service.pools[pool].name);
                sizes(service.pools[pool].size.into(), |size| {
                    Some((POOL_STEP * size).ceil())
                })
                .map(|size| vec![set(&key, size)])
                .collect()
            }
            _ => Vec::new(),
        }
    }
}

/// The changes with which a service runs so many instances, if its autoscaler has `wanted` some by itself.
pub(crate) fn instances(service: &Service, count: u32, wanted: u32) -> Vec<Set> {
    let keys: &[&str] = match &service.autoscale {
        None => &["instances"],
        Some(scale) if count <= scale.max => &["instances", "autoscale.min"],
        Some(_) if count <= wanted => &["autoscale.max"],
        Some(_) => &["instances", "autoscale.min", "autoscale.max"],
    };
    keys.iter()
        .map(|key| {
            Set::new(
                format!("services.{}.{key}", service.name),
                count.to_string(),
            )
        })
        .collect()
}

/// By service: the zones in which it has an instance at the start.
pub(crate) fn zones_in_use(model: &Model) -> Vec<SortedSet<usize>> {
    let each = model.places().into_iter().zip(&model.services);
    each.map(|(places, service)| {
        let running = places.into_iter().take(service.instances as usize);
        running.flatten().map(|(zone, _)| zone).collect()
    })
    .collect()
}

/// The smallest usual machine with more than so many cores.
fn machine(cores: f64) -> Option<f64> {
    MACHINES.into_iter().find(|size| *size > cores)
}
