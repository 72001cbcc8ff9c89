//! Tells which sets of faults are mirror images: they do the same to instances that only differ in their numbers.

use super::{Entry, Hit, Kind};
use model::{Model, ServiceId, Sharing};
use policy::config::BalancerConfig;
use sorted::{Order, SortedMap};

/// Zones count as alike if a message between them takes at most so many nanoseconds more, and is lost no more often.
const NEAR: f64 = 2e6;
const RELIABLE: f64 = 0.001;

/// A key that is equal for sets of faults which are mirror images.
pub(crate) type Shape = u64;

/// The entries of a catalogue in numbers, from which shapes are quickly made.
pub(crate) struct Mirrors(Vec<Numbered>);

struct Numbered {
    effect: u64,
    kind: Kind,
    /// What it hits, each with the number that it shares with all that are like it.
    hits: Vec<(u64, u64)>,
}

impl Mirrors {
    pub(crate) fn of(model: &Model, entries: &[Entry]) -> Self {
        let (places, zones_differ) = (model.places(), zones_differ(model));
        let alike = Vec::from_iter((0..model.services.len()).map(|at| are_alike(model, at)));
        // Instances on nodes with a size are alike only among the same neighbours.
        let mut nodes = SortedMap::from_iter(model.limited_nodes().map(|node| {
            let size = model.zones[node.0].node_size;
            let cores = size.cores.unwrap_or(0.0).to_bits();
            (node, mix(cores, size.memory.unwrap_or(0)))
        }));
        for (service, own) in places.iter().enumerate() {
            for place in own.iter().flatten() {
                nodes
                    .entry(*place)
                    .and_modify(|it| *it = mix(*it, service as u64));
            }
        }
        let mut effects = SortedMap::new();
        let numbers = |hit: &Hit| match *hit {
            Hit::Workload(at) => (mix(0, at as u64), mix(0, at as u64)),
            Hit::Instance(at, number) => {
                let service = mix(1, at as u64);
                let own = mix(service, number.into());
                let zone = places[at][number as usize].filter(|_| zones_differ);
                let node = places[at][number as usize].and_then(|it| nodes.get(&it));
                let zone = zone.map_or(0, |(zone, _)| zone as u64) ^ node.unwrap_or(&0);
                let runs_at_first = number < model.services[at].instances;
                let shared = mix(mix(!service, zone), runs_at_first.into());
                (own, if alike[at] { shared } else { own })
            }
        };
        let numbered = |entry: &Entry| {
            let next = mix(2, effects.len() as u64);
            // The instances of a lost node start elsewhere, and those that crash by themselves do not.
            let moves = !nodes.is_empty() && entry.is_of_machines();
            Numbered {
                effect: *effects.entry((entry.whole_effect(), moves)).or_insert(next),
                kind: entry.kind,
                hits: entry.hits.iter().map(numbers).collect(),
            }
        };
        Self(entries.iter().map(numbered).collect())
    }

    /// A hash of what happens to each kind of instance, in which their order does not count.
    pub(crate) fn shape(&self, set: &[usize]) -> Shape {
        let (mut shape, mut is_known, mut all) = (0u64, true, Vec::new());
        for entry in set.iter().map(|at| &self.0[*at]) {
            if entry.hits.is_empty() {
                (shape, is_known) = (shape.wrapping_add(entry.effect), false);
            }
            for (own, shared) in &entry.hits {
                all.push((*own, *shared, entry.kind, entry.effect));
            }
        }
        all.order();
        all.dedup_by(|a, b| a == b && is_down(a.2));
        for effects in all.chunk_by(|a, b| a.0 == b.0) {
            let (own, shared, first, _) = effects[0];
            let mut one = if is_known { shared } else { own };
            for (.., kind, effect) in effects {
                // An instance that is down is not slow as well.
                if !(is_down(first) && matches!(kind, Kind::Slow | Kind::Failing)) {
                    one = mix(one, *effect);
                }
            }
            shape = shape.wrapping_add(one);
        }
        shape
    }
}

/// These kinds come first in their order.
fn is_down(kind: Kind) -> bool {
    matches!(kind, Kind::Refusing | Kind::Silent)
}

/// The finalizer of SplitMix64.
fn mix(a: u64, b: u64) -> u64 {
    let mut x = a.wrapping_add(0x9e37_79b9_7f4a_7c15u64.wrapping_mul(b.wrapping_add(1)));
    x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}

fn zones_differ(model: &Model) -> bool {
    let (within, between) = (&model.network.within_zone, &model.network.between_zones);
    let mut services = model.services.iter();
    between.latency.mean_ns() > within.latency.mean_ns() + NEAR
        || between.loss > RELIABLE
        || !model.network.links.is_empty()
        || (0..model.services.len())
            .any(|at| model.services[at].balancing.custom.as_ref().is_some())
        || services.any(|it| {
            it.balancing.priority.is_some()
                || matches!(it.balancing.balancer, BalancerConfig::ZoneAware { .. })
        })
}

/// Whether no instance of a service has a role, a weight, keys or partitions of its own.
fn are_alike(model: &Model, at: ServiceId) -> bool {
    let service = &model.services[at];
    let balancer = match &service.balancing.balancer {
        BalancerConfig::ZoneAware { within, .. } => within,
        other => other,
    };
    let has_partitions = model.queues.iter().any(|queue| {
        let consumes = queue.consumers.iter().any(|target| target.service == at);
        consumes && queue.sharing != Sharing::Competing
    });
    let is_infrastructure = model::infrastructure_services(model).any(|used| used == at);
    let is_even = matches!(
        balancer,
        BalancerConfig::Random
            | BalancerConfig::RoundRobin
            | BalancerConfig::LeastRequests { .. }
            | BalancerConfig::PeakEwma { .. }
    ) && model.services[at].balancing.custom.as_ref().is_none();
    is_even && !service.has_leader() && !has_partitions && !is_infrastructure
}
