//! What a change costs. A search exploits whatever is free, so all that makes a machine larger has a price.

use crate::price;
use diagnosis::Price;
use model::{Loaded, Model, Scheduling, Service};

/// Larger instances are a little cheaper than more of them. Memory, and room that an autoscaler may not use, count half.
const LARGER: f64 = 0.9;
const HALF: f64 = 0.5;
const MIB: f64 = 1_048_576.0;

/// What a changed model needs beyond today's.
#[derive(Clone, Debug, Default)]
pub(crate) struct Hardware {
    pub(crate) price: Price,
    /// All of it, in instances and nodes of today's sizes.
    pub(super) size: f64,
}

impl Hardware {
    /// An added worker brings a core, unless its service states its cores.
    pub(crate) fn between(today: &Loaded, new: &Model) -> Self {
        let (old, mut hardware) = (&today.model, Self::default());
        hardware.price.cost = Some(0.0);
        for (at, (before, after)) in old.services.iter().zip(&new.services).enumerate() {
            if old.is_external(at) {
                continue;
            }
            let (always, added) = more_instances(before, after);
            let count = f64::from(after.max_replicas());
            hardware.price.instances += added;
            let is_larger =
                after.cores() > before.cores() || after.server.memory != before.server.memory;
            hardware.price.at_most |= added > always || is_larger && after.autoscale.is_some();
            hardware.size += f64::from(always) + HALF * f64::from(added - always);
            let (before, after) = most_grown(old, new, at);
            // On a node with cores, the node is what is paid for.
            let is_priced = !old.may_share_cores(at);
            let cores =
                (stated_cores(after) - stated_cores(before)).max(0.0) * f64::from(is_priced);
            let growth = cores / stated_cores(before);
            hardware.price.cores += count * cores * old.services[at].server.cpu_share;
            hardware.size += LARGER * count * growth;
            if let Some((before, after)) = before.server.memory.zip(after.server.memory) {
                let more = after.limit.saturating_sub(before.limit) as f64;
                hardware.price.memory_mib += count * more / MIB;
                hardware.size += HALF * count * more / before.limit as f64;
            }
            let each = price(today, before).or(old.needs_room(at).then_some(0.0));
            hardware.charge(f64::from(added) + count * growth, each);
        }
        for service in new.services.iter().skip(old.services.len()) {
            let added = service.max_replicas();
            hardware.price.at_most |= service.autoscale.is_some();
            hardware.price.instances += added;
            hardware.size += f64::from(added);
            hardware.charge(added.into(), None);
        }
        for (at, zone) in new.zones.iter().enumerate() {
            let before = old.zones.get(at).and_then(|zone| zone.nodes).unwrap_or(0);
            let count = zone.nodes.unwrap_or(0);
            let added = count.saturating_sub(before);
            let [was, is] = [
                old.zones[at.min(old.zones.len() - 1)].node_size,
                zone.node_size,
            ];
            let cores = was.cores.zip(is.cores).map(|(was, is)| (is - was).max(0.0));
            let memory = was.memory.zip(is.memory);
            let memory = memory.map_or(0.0, |(was, is)| is.saturating_sub(was) as f64);
            let growth = cores.zip(was.cores).map_or(0.0, |(more, was)| more / was)
                + HALF * memory / was.memory.unwrap_or(1) as f64;
            hardware.price.nodes += added;
            hardware.price.cores += f64::from(count) * cores.unwrap_or(0.0);
            hardware.price.memory_mib += f64::from(count) * memory / MIB;
            hardware.size += f64::from(added) + LARGER * f64::from(count) * growth;
            hardware.charge(f64::from(added) + f64::from(count) * growth, is.price);
        }
        let [before, after] = [old, new].map(|it| nodes_on_demand(it).into_iter().sum::<u32>());
        let added = after.saturating_sub(before);
        let prices = (0..new.zones.len()).filter_map(|zone| new.zones[zone].node_size.price);
        hardware.price.nodes += added;
        hardware.size += f64::from(added);
        hardware.charge(added.into(), prices.reduce(f64::max));
        hardware
    }

    /// A larger machine costs in proportion.
    fn charge(&mut self, count: f64, each: Option<f64>) {
        if count > 0.0 {
            let sum = self.price.cost.zip(each);
            self.price.cost = sum.map(|(sum, each)| sum + count * each);
        }
    }
}

/// The cores of an instance, also those that its workers cannot keep busy.
fn stated_cores(service: &Service) -> f64 {
    match service.server.scheduling {
        Scheduling::ProcessorSharing { cores } if cores.is_finite() => cores,
        _ => service.cores(),
    }
}

/// The instances that a change adds at the start, and at most by the limits that it raises.
pub(super) fn more_instances(before: &Service, after: &Service) -> (u32, u32) {
    let more = |of: fn(&Service) -> u32| of(after).saturating_sub(of(before));
    let always = more(Service::initial_instances);
    (always, always.max(more(Service::max_replicas)))
}

/// A service before and after a change, in the version and configuration in which its instances grow most.
fn most_grown<'m>(old: &'m Model, new: &'m Model, at: usize) -> (&'m Service, &'m Service) {
    let revisions = old.revisions.iter().zip(&new.revisions);
    let own = revisions.filter(|(a, b)| {
        (a.service, a.version, a.config) == (at, b.version, b.config) && b.service == at
    });
    let memory = |it: &Service| it.server.memory.map_or(1.0, |it| it.limit as f64);
    let growth = |(a, b): &(&Service, &Service)| b.cores() / a.cores() * memory(b) / memory(a);
    let first = (&old.services[at], &new.services[at]);
    let own = own.map(|(a, b)| (&a.settings, &b.settings));
    // Of equal ones, the last is taken.
    let most = own
        .chain([first])
        .max_by(|a, b| growth(a).total_cmp(&growth(b)));
    most.unwrap_or(first)
}

/// By zone: the nodes that the cluster adds for the instances that find no room at the start.
pub fn nodes_on_demand(model: &Model) -> Vec<u32> {
    let mut added = vec![0; model.zones.len()];
    let gets_nodes = |it: &Service| it.autoscale.as_ref().is_some_and(|it| it.nodes.is_some());
    if !model.services.iter().any(gets_nodes) {
        return added;
    }
    let placed = model.placed();
    let mut scheduler = placed.scheduler;
    for (service, number) in placed.waiting {
        let usual = placed.places[service][number as usize].unwrap_or_default();
        let mut place = scheduler.find(service, usual, |_| true);
        let zone = scheduler.zones_for(service, usual.0).next();
        if let Some(zone) = zone.filter(|_| place.is_none() && gets_nodes(&model.services[service]))
        {
            added[zone] += 1;
            place = Some((zone, scheduler.add_node(zone)));
        }
        if let Some(place) = place {
            scheduler.take(service, place);
        }
    }
    added
}
