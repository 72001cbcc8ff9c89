//! Nodes with `cores` or `memory`: where instances find [room], what the [loss] of a node does, and how they [share](sharing) the [cores].
//!
//! A model without such nodes has none of this state.

pub mod cores;
mod loss;
mod room;
mod sharing;
mod sorted;

pub(crate) use cores::PARTS;

use crate::core::instance::Instance;
use crate::core::{NONE, SlotId, Table, sampler};
use clock::{Duration, Instant};
use cores::{Claim, Cores};
use engine::{Sampler, Stamp};
use loss::Outages;
use model::{CrashMode, Discovery, Model, NodeSize, Placed, Scheduler, ZoneId};
use sorted::Sorted;
use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// A zone, and a node's number in it.
type NodePlace = (ZoneId, u32);

/// The limited nodes, and the instances that may run on them.
#[derive(Debug, Default)]
pub(crate) struct Nodes {
    /// Those of the model in their order, then those that the cluster has added.
    list: Vec<Node>,
    by_place: BTreeMap<NodePlace, u32>,
    /// By zone.
    sizes: Vec<NodeSize>,
    scheduler: Scheduler,
    /// By instance.
    guests: Table<SlotId, Guest>,
    /// By service; `None` if it needs no room.
    services: Vec<Option<Needs>>,
    /// The instances that fit nowhere, the oldest first.
    waiting: Vec<SlotId>,
    lost: Outages,
    frozen: Outages,
    cordoned: Outages,
}

#[derive(Debug)]
struct Node {
    place: NodePlace,
    /// `None` if only its memory is limited.
    cores: Option<Cores>,
    /// The short instances, by the bits of the reading of the cores' clock at which each has its next event.
    due: Sorted<Reverse<(u64, SlotId)>, ()>,
    /// The event for the first of these, and its time.
    event: (Stamp, Instant),
    /// Since when it is lost or frozen, and how that looks from outside.
    loss: Option<(Instant, CrashMode)>,
    /// The next event that sends instances elsewhere, while it is lost.
    eviction: Stamp,
    /// For a node that the cluster adds: when it is there, and when it is gone again.
    ready_at: Instant,
    removed_at: Instant,
    /// When it was last added, and for how long it was there before that.
    added: Option<(Instant, Duration)>,
    /// By service: the nanoseconds of a core that instances have used which have left it.
    used_before: BTreeMap<u32, f64>,
    /// The two services that took the most of it, and until when that is not looked up again.
    takers: Cell<([u32; 2], Instant)>,
}

/// What the instances of a service ask of nodes.
#[derive(Debug)]
struct Needs {
    /// In [`PARTS`]; `None`: the cores that an instance wants at the moment.
    weight: Option<u64>,
    cpu_share: f64,
    zones: Vec<ZoneId>,
    /// By zone: how long an instance stays on a node that is lost; `None`: until the node is back.
    reschedule_after: Vec<Option<Duration>>,
    /// How long its scheduler goes on using a node that has vanished.
    node_timeout: Duration,
    /// How long a new node takes, if the cluster adds nodes for the service.
    node_startup: Option<Sampler>,
}

/// An instance, as its node sees it.
#[derive(Debug)]
struct Guest {
    /// In [`Nodes::list`]; none if it is on no limited node.
    node: u32,
    /// Where it runs if there is room.
    usual: NodePlace,
    /// `None` while it does not compute.
    claim: Option<Claim>,
    short: Option<Short>,
    /// The time up to which its work is accounted for.
    since: Instant,
    /// Nanoseconds of a core: used on this node, used on earlier ones, and waited for.
    used: f64,
    used_before: f64,
    waited: f64,
}

/// The progress of an instance that gets fewer cores than it wants.
#[derive(Clone, Copy, Debug)]
struct Short {
    /// The clock of the cores at [`Guest::since`], and the bits of its reading at the next event.
    clock: f64,
    due: u64,
    /// The nanoseconds until that event, if it had all the cores that it wants.
    left: f64,
}

impl Node {
    fn new(place: NodePlace, size: NodeSize) -> Self {
        Self {
            place,
            cores: size.cores.map(Cores::new),
            due: Sorted::new(),
            event: (Stamp::NONE, Instant::NEVER),
            loss: None,
            eviction: Stamp::NONE,
            ready_at: Instant::ZERO,
            removed_at: Instant::NEVER,
            added: None,
            used_before: BTreeMap::new(),
            takers: Cell::new(([NONE; 2], Instant::ZERO)),
        }
    }
}

impl Nodes {
    pub(super) fn new(model: &Model, placed: Placed, instances: &Table<SlotId, Instance>) -> Self {
        if !model.has_limited_nodes() {
            return Self::default();
        }
        let by_place: BTreeMap<NodePlace, u32> = model.limited_nodes().zip(0..).collect();
        let guests = instances.iter().map(|instance| {
            let places = &placed.places[instance.service as usize];
            let node = instance.location.node().and_then(|it| by_place.get(&it));
            Guest {
                node: node.copied().unwrap_or(NONE),
                usual: places[instance.local as usize % places.len()].unwrap_or_default(),
                claim: None,
                short: None,
                since: Instant::ZERO,
                used: 0.0,
                used_before: 0.0,
                waited: 0.0,
            }
        });
        let services = model.services.iter().enumerate().map(|(number, service)| {
            let added = service.autoscale.as_ref().and_then(|it| it.nodes.as_ref());
            model.needs_room(number).then(|| Needs {
                weight: (model.services[number].requests.cpu)
                    .map(|cpu| (cpu * PARTS).round() as u64),
                cpu_share: model.services[number].server.cpu_share,
                zones: model.zones_of(number),
                reschedule_after: (0..model.zones.len())
                    .map(|zone| model.reschedule_after(number, zone))
                    .collect(),
                node_timeout: match &service.discovery {
                    Discovery::Kubernetes(kubernetes) => kubernetes.node_timeout,
                    _ => Duration::ZERO,
                },
                node_startup: added.map(|nodes| sampler::lower(&nodes.startup)),
            })
        });
        let list = by_place
            .keys()
            .map(|&it| Node::new(it, model.zones[it.0].node_size));
        Self {
            list: list.collect(),
            guests: guests.collect(),
            services: services.collect(),
            sizes: (0..model.zones.len())
                .map(|it| model.zones[it].node_size)
                .collect(),
            by_place,
            scheduler: placed.scheduler,
            waiting: Vec::new(),
            lost: Outages::default(),
            frozen: Outages::default(),
            cordoned: Outages::default(),
        }
    }

    /// Whether the instances of a service have to find room.
    pub(super) fn needs_room(&self, service: u32) -> bool {
        (self.services.get(service as usize)).is_some_and(Option::is_some)
    }

    /// The zones in which the instances of such a service may run.
    pub(super) fn zones_of(&self, service: usize) -> &[ZoneId] {
        self.services[service].as_ref().map_or(&[], |it| &it.zones)
    }

    /// Whether an instance waits for room.
    pub(super) fn is_waiting(&self, id: SlotId) -> bool {
        self.waiting.contains(&id)
    }
}

/// How long an added node stays without an instance: `--scale-down-unneeded-time` of Kubernetes' cluster autoscaler.
pub(crate) const UNNEEDED_TIME: Duration = Duration::from_secs(600);
