//! The minimum network time of a call, wherever its instances are: the shortest mean among the links that its
//! messages may take.

use super::graph::{CallSite, Graph, Time};
use crate::types::{Place, ServiceId};
use sorted::Order;
use std::cmp::Reverse;

/// The links of a model, the most specific first.
pub(super) struct LinkLatencies {
    rules: Vec<(Place, Place, Time)>,
    within: Time,
    between: Time,
    zones: usize,
    /// By service: whether it is external.
    external: Vec<bool>,
}

/// Whether a place has instances of a service, as far as is known.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Presence {
    No,
    Maybe,
    Yes,
}

impl LinkLatencies {
    pub(super) fn new(graph: &Graph<'_>) -> Self {
        let network = &graph.model.network;
        let mut rules: Vec<_> = network
            .links
            .iter()
            .rev() // among equally specific rules, the later one wins
            .map(|rule| (rule.from, rule.to, Time::new(&rule.link.latency)))
            .collect();
        rules.order_by_key(|(from, to, _)| Reverse(specificity(*from) + specificity(*to)));
        Self {
            rules,
            within: Time::new(&network.within_zone.latency),
            between: Time::new(&network.between_zones.latency),
            zones: graph.model.zones.len(),
            external: (0..graph.model.services.len())
                .map(|service| graph.model.is_external(service))
                .collect(),
        }
    }

    /// The time there and back.
    pub(super) fn round_trip(&self, graph: &Graph<'_>, site: &CallSite) -> Time {
        let target = graph.service_of(site);
        // Clients are in the zone of the instance that they reach, and no rule names them.
        let Some(caller) = graph.calling_service(site) else {
            return sum(self.within, self.within);
        };
        if caller == target {
            // A service that calls itself may reach the same instance, without network.
            return Time::ZERO;
        }
        sum(self.one_way(caller, target), self.one_way(target, caller))
    }

    fn one_way(&self, from: ServiceId, to: ServiceId) -> Time {
        let mut shortest: Option<Time> = None;
        let mut take =
            |time: Time| shortest = Some(shortest.map_or(time, |shortest| shorter(shortest, time)));
        for (a, b, time) in &self.rules {
            match self.has(*a, from).min(self.has(*b, to)) {
                Presence::No => {}
                Presence::Maybe => take(*time),
                Presence::Yes => {
                    take(*time);
                    return shortest.unwrap_or(*time);
                }
            }
        }
        let outside = self.external[from] || self.external[to];
        if !outside {
            take(self.within);
        }
        if outside || self.zones > 1 {
            take(self.between);
        }
        shortest.unwrap_or(self.within)
    }

    fn has(&self, place: Place, service: ServiceId) -> Presence {
        let known = |yes| if yes { Presence::Yes } else { Presence::No };
        match place {
            Place::Service(this) => known(this == service),
            Place::Instance(this, _) if this == service => Presence::Maybe,
            Place::Zone(_) | Place::Node(..) if self.external[service] => Presence::No,
            Place::Zone(_) if self.zones == 1 => Presence::Yes,
            Place::Zone(_) | Place::Node(..) | Place::Part(_) => Presence::Maybe,
            Place::Instance(..) | Place::Workload(_) => Presence::No,
        }
    }
}

/// How specific a place is, as in a run: a service more than a zone.
fn specificity(place: Place) -> u32 {
    match place {
        Place::Zone(_) => 1,
        Place::Node(..) => 2,
        Place::Service(_) | Place::Workload(_) => 4,
        Place::Instance(..) | Place::Part(_) => 8,
    }
}

fn sum(a: Time, b: Time) -> Time {
    Time {
        mean: a.mean + b.mean,
        typical: a.typical + b.typical,
        least: a.least + b.least,
    }
}

fn shorter(a: Time, b: Time) -> Time {
    Time {
        mean: a.mean.min(b.mean),
        typical: a.typical.min(b.typical),
        least: a.least.min(b.least),
    }
}
