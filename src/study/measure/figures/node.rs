//! Nodes with `cores` or `memory`, and what services get of them.

use super::service::Service;
use super::{ComponentKind, ModelParts, Table};
use crate::counters::counters;
use crate::exhausted::Owner;
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Ratio};
use crate::observed::{Observed, per};
use clock::Instant;
use cluster::NodeLoad;
use model::{Model, NodeSize, ServiceId};
use record::{Resource, Value};
use std::collections::BTreeMap;

counters! {
    /// The load of a node, up to a time or between two; all × nanoseconds.
    NodeTotals {
        /// Cores at work, and those that its instances could use, in [`NodeLoad::PARTS`].
        busy: u128,
        wanted: u128,
        /// 1 while they want more than it has.
        full: u128,
        /// Thousandths of a core, and bytes.
        requested_cpu: u128,
        requested_memory: u128,
        /// See [`NodeLoad::added_to_zone`].
        added_to_zone: u128,
    }
}

impl NodeTotals {
    /// The seconds of a core that were used, and that work waited for.
    pub(crate) fn core_seconds(&self) -> (f64, f64) {
        let seconds = |parts: u128| parts as f64 / NodeLoad::PARTS / 1e9;
        (seconds(self.busy), seconds(self.wanted - self.busy))
    }
}

/// A node up to a time, or between two.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct NodeUse {
    pub(crate) totals: NodeTotals,
    /// The nanoseconds of a core that each service has used.
    pub(crate) by_service: BTreeMap<ServiceId, u128>,
}

impl NodeUse {
    pub(crate) fn of(node: &NodeLoad, now: Instant) -> Self {
        let now = now.as_nanos();
        let totals = NodeTotals {
            busy: node.busy.integral(now),
            wanted: node.wanted.integral(now),
            full: node.full.integral(now),
            requested_cpu: node.requested_cpu.integral(now),
            requested_memory: node.requested_memory.integral(now),
            added_to_zone: node.added_to_zone,
        };
        let by_service = node.by_service.clone();
        Self { totals, by_service }
    }

    /// The increase since an earlier time.
    pub(crate) fn since(&self, earlier: &Self) -> Self {
        let before = |service| earlier.by_service.get(service).unwrap_or(&0);
        let each = self.by_service.iter();
        Self {
            totals: self.totals.since(&earlier.totals),
            by_service: each.map(|(it, used)| (*it, used - before(it))).collect(),
        }
    }

    pub(crate) fn add(&mut self, other: &Self) {
        self.totals.add(&other.totals);
        for (service, used) in &other.by_service {
            *self.by_service.entry(*service).or_default() += used;
        }
    }
}

/// A node in one replication.
#[derive(Clone, PartialEq, Debug)]
pub struct Node {
    seconds: f64,
    size: NodeSize,
    used: NodeUse,
}

impl Node {
    /// All nodes of a model, by their use in so many seconds.
    pub(crate) fn all(model: &Model, used: Vec<NodeUse>, seconds: f64) -> Vec<Self> {
        let sizes = model
            .limited_nodes()
            .map(|(zone, _)| model.zones[zone].node_size);
        Vec::from_iter(sizes.zip(used).map(|(size, used)| Self {
            seconds,
            size,
            used,
        }))
    }

    /// The mean over time, from a sum × nanoseconds.
    fn over_time(&self, sum: u128) -> Option<f64> {
        per(sum as f64 / 1e9, self.seconds)
    }

    fn largest(&self) -> Option<(ServiceId, u128)> {
        largest(self.used.by_service.iter().map(|(it, used)| (*it, *used)))
    }
}

/// The first of the services that have used the most, if they have used anything.
fn largest(used: impl DoubleEndedIterator<Item = (ServiceId, u128)>) -> Option<(ServiceId, u128)> {
    used.rev().max_by_key(|it| it.1).filter(|it| it.1 > 0)
}

fn size(parts: &ModelParts<'_>, node: usize) -> NodeSize {
    parts.model.zones[parts.nodes[node].0].node_size
}

fn name(parts: &ModelParts<'_>, service: ServiceId) -> Value {
    Value::Word(parts.model.services[service].name.clone().into())
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Node>::new(|observed, node| observed.nodes.get(node));
    t.label("cores", "number", |parts, _, node| {
        Some(Value::Number(size(parts, node).cores))
    })
    .help("Its cores");
    t.mean("utilization", Ratio, Neither, |n| {
        per(n.used.totals.core_seconds().0, n.size.cores? * n.seconds)
    })
    .help("Busy core time ÷ (cores × time)");
    t.mean("full", Ratio, Less, |n| n.over_time(n.used.totals.full))
        .help("Share of the time in which some work waited for a core");
    t.mean("waiting", Count, Less, |n| {
        per(n.used.totals.core_seconds().1, n.seconds)
    })
    .help("Mean number of cores that work waited for");
    t.exhausted("exhausted", Owner::Node, Resource::Cores)
        .help("Share of the time in which the node ran out of cores");
    t.mean("requested.cpu", Ratio, Neither, |n| {
        Some(n.over_time(n.used.totals.requested_cpu)? / 1e3 / n.size.cores?)
    })
    .help("Mean share of its cores that its instances requested");
    t.mean("largest.share", Ratio, Neither, |n| {
        let all: u128 = n.used.by_service.values().sum();
        per(n.largest()?.1 as f64, all as f64)
    })
    .help("The largest share of the node's CPU usage that one service took");
    t.from(0).only("with `cores`", |parts, node| {
        size(parts, node).cores.is_some()
    });
    t.label("largest.name", "string", |parts, first, node| {
        Some(name(parts, first.nodes.get(node)?.largest()?.0))
    })
    .help("That service, in the first replication")
    .only_measured("if anything computed there");
    t.mean("requested.memory", Ratio, Neither, |n| {
        Some(n.over_time(n.used.totals.requested_memory)? / n.size.memory? as f64)
    })
    .help("Mean share of its memory that its instances requested")
    .only("with `memory`", |parts, node| {
        size(parts, node).memory.is_some()
    });
    t.mean("added_to_zone", Count, Less, |n| n.over_time(n.used.totals.added_to_zone))
    .help("Mean number of nodes that the cluster has added to its zone, including those that are starting")
    .only("for the first node of a zone, with `autoscale.node_startup`", |parts, node| {
        let mut autoscalers = parts.model.services.iter().flat_map(|it| &it.autoscale);
        parts.nodes[node].1 == 0 && autoscalers.any(|it| it.nodes.is_some())
    });
    ComponentKind {
        key: "nodes",
        singular: "node",
        about: "A node with `cores` or `memory`, after the warm-up",
        rows: t.finish(),
        names: |parts| {
            let names = parts.nodes.iter().map(|it| parts.model.node_name(*it));
            names.map(Some).collect()
        },
    }
}

/// The other service that has used the most of the nodes of this one, each weighted by the time that it was full.
fn neighbour(observed: &Observed, service: ServiceId) -> Option<ServiceId> {
    let mut taken = BTreeMap::new();
    for Node { used, .. } in &observed.nodes {
        if used.by_service.get(&service).is_some_and(|own| *own > 0) {
            for (other, time) in used.by_service.iter().filter(|it| *it.0 != service) {
                *taken.entry(*other).or_default() += time / 1_000 * used.totals.full;
            }
        }
    }
    largest(taken.into_iter()).map(|it| it.0)
}

/// Adds the figures of services that concern their nodes.
pub(super) fn of_services(t: &mut Table<Service>) {
    let first = t.len();
    t.mean("cpu.used", Count, Neither, |s| {
        s.over_time(s.totals.core_time)
    })
    .help("Mean number of cores that all its instances used");
    t.mean("cpu.wait", Ratio, Less, |s| {
        let (used, waited) = (s.totals.core_time as f64, s.totals.core_wait as f64);
        per(waited, used + waited)
    })
    .help("Share of its compute time in which it waited for a core of the node; `utilization` includes this");
    t.from(first).only("on nodes with `cores`", |parts, s| {
        parts.model.may_share_cores(s)
    });
    t.label("cpu.neighbour", "string", |parts, first, s| {
        Some(name(parts, neighbour(first, s)?))
    })
    .help(
        "The other service that used the most CPU on its saturated nodes, in the first replication",
    )
    .only_measured("if one of these was ever full");
    let first = t.len();
    t.mean("unplaced", Count, Less, |s| s.over_time(s.totals.unplaced))
        .help("Mean number of instances that waited for room on a node");
    t.sum("nodes_added", Neither, |s| s.totals.nodes_added)
        .help("How often the cluster added a node for one of its instances");
    t.from(first)
        .only("on nodes with `cores` or `memory`", |parts, s| {
            parts.model.needs_room(s)
        });
}
