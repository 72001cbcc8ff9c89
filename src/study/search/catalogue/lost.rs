//! The cases in which the objectives must hold: with everything up, and without each place that may be lost.

use model::Model;
use record::keywords;
use sorted::{Order, SortedMap};
use trials::loss::Loss;

keywords! {
    /// The kind of place of which any one may be lost.
    Survive {
        /// An instance of any service.
        Instance = "instance",
        /// A node.
        Node = "node",
        /// A zone.
        Zone = "zone",
    }
}

/// The zone of a place, and the number of instances that each service has there.
type Content = (usize, SortedMap<usize, u32>);

impl Survive {
    /// The losses that a model has to survive, the hardest first.
    /// `demand` is the number of instances that each service keeps busy, if that is known.
    pub(crate) fn losses(self, model: &Model, demand: &[f64]) -> Vec<Loss> {
        let mut frozen = model.clone();
        for service in &mut frozen.services {
            service.autoscale = None;
        }
        let load = |(_, lost): &Content| {
            let of_service = lost.iter().map(|(service, count)| {
                let left = f64::from(frozen.services[*service].instances - count);
                demand.get(*service).unwrap_or(&1.0).max(1e-3) / left
            });
            of_service.fold(0.0, f64::max)
        };
        let mut places = distinct(&frozen, places(&frozen, self));
        places.order_by(|a, b| load(&b.1).total_cmp(&load(&a.1)));
        let all = places
            .into_iter()
            .map(|(name, _)| Loss::of(self.name(), name));
        all.collect()
    }
}

/// The places of a kind that have instances, by their names.
fn places(model: &Model, kind: Survive) -> SortedMap<String, Content> {
    let mut places: SortedMap<String, Content> = SortedMap::new();
    for (service, instances) in model.places().into_iter().enumerate() {
        for (number, (zone, node)) in instances.into_iter().flatten().enumerate() {
            let name = match kind {
                Survive::Instance => format!("{}-{}", model.services[service].name, number + 1),
                Survive::Node => format!("{}-{}", model.zones[zone].name, node + 1),
                Survive::Zone => model.zones[zone].name.clone(),
            };
            let (_, counts) = places.entry(name).or_insert((zone, SortedMap::new()));
            *counts.entry(service).or_default() += 1;
        }
    }
    places
}

/// Leaves out a place if another of its zone has at least as many instances of each service. Replicas have roles, so
/// their places all stay.
fn distinct(model: &Model, places: SortedMap<String, Content>) -> Vec<(String, Content)> {
    let covers = |(zone, more): &Content, (own_zone, own): &Content| {
        let has = |(service, count): (&usize, &u32)| {
            more.get(service) >= Some(count) && !model.services[*service].has_leader()
        };
        zone == own_zone && own.iter().all(has)
    };
    let mut kept: Vec<(String, Content)> = Vec::new();
    for (name, content) in places {
        if !kept.iter().any(|(_, other)| covers(other, &content)) {
            kept.retain(|(_, other)| !covers(&content, other));
            kept.push((name, content));
        }
    }
    kept
}
