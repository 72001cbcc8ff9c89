//! Balancers that choose a zone before an instance: Envoy's zone-aware routing, in which requests stay in the caller's
//! zone as far as its instances can take them, and its priority levels ([`super::priority`]).
//!
//! In zone-aware routing, all callers are assumed to send the same load, and all instances to have the same capacity. A zone whose
//! share of the callers is at most its share of the usable instances serves all its own callers, and may have
//! capacity left. From any other zone, only the excess leaves, and is spread over the zones with capacity left,
//! in proportion to it. So every instance gets the same load, and no request leaves its zone without need.
//! Shares are compared as whole numbers; Envoy rounds them to a ten-thousandth. Envoy's panic mode, which uses
//! instances that are not usable, is not implemented.

use super::priority::{Level, Levels};
use super::{Balancer, Usable, Zones};
use crate::config::PriorityLevels;
use crate::outcome::Outcome;
use clock::{Duration, Instant};

/// Chooses a zone, then an instance in it. With priorities, the other zones together are one.
#[derive(Clone, Debug)]
pub struct ZoneAware {
    instances: u32,
    /// The caller's.
    own: usize,
    rule: Rule,
    /// By instance.
    zone_of: Box<[u16]>,
    /// The balancer for requests that prefer no zone.
    everywhere: Balancer,
    /// By zone.
    within: Box<[Balancer]>,
    routes: Routes,
}

/// How much goes to which zone.
#[derive(Clone, Debug)]
enum Rule {
    /// Prefer the caller's zone, as long as the load stays even.
    Fair {
        min_cluster_size: u32,
        /// By zone, how many callers there are.
        callers: Box<[u32]>,
    },
    /// Prefer the first level, as long as it is healthy.
    Priority(Levels),
}

/// The shares of the zones, for one set of usable instances.
#[derive(Clone, Debug, Default)]
struct Routes {
    /// The usable instances for which this was computed; `None`: all.
    usable: Option<Vec<u32>>,
    /// By zone, in order; empty when no zone is preferred.
    zones: Vec<Vec<u32>>,
    /// The share of requests that stays in the caller's zone is `stays` ÷ `all`.
    stays: u64,
    all: u64,
    /// The capacity left in the zones up to this one, by zone.
    room: Vec<u64>,
}

impl ZoneAware {
    /// `None` if no zone can be preferred: fewer than two zones have instances, or callers, or the own one is
    /// unknown or has no callers.
    pub(super) fn new(
        min_cluster_size: u32,
        within: impl Fn() -> Balancer,
        instances: u32,
        zones: &Zones<'_>,
    ) -> Option<Self> {
        let own = usize::from(zones.own?);
        let zone_of: Box<[u16]> = zones
            .instances
            .iter()
            .copied()
            .take(instances as usize)
            .collect();
        let inhabited = zones.callers.iter().filter(|&&n| n > 0).count();
        let elsewhere = zone_of.iter().any(|zone| Some(zone) != zone_of.first());
        let ours = zones.callers.get(own).is_some_and(|&n| n > 0);
        if inhabited < 2 || !elsewhere || !ours || zone_of.len() < instances as usize {
            return None;
        }
        let count = zone_of
            .iter()
            .map(|&zone| usize::from(zone) + 1)
            .max()
            .unwrap_or(0)
            .max(zones.callers.len());
        let mut callers = zones.callers.to_vec();
        callers.resize(count, 0);
        let rule = Rule::Fair {
            min_cluster_size,
            callers: callers.into(),
        };
        Some(Self::with_rule(
            rule, within, instances, own, zone_of, count,
        ))
    }

    /// `None` when there is nothing to prefer: the caller is in no zone, or all instances or none are in its own.
    pub(super) fn by_priority(
        config: &PriorityLevels,
        within: impl Fn() -> Balancer,
        instances: u32,
        zones: &Zones<'_>,
    ) -> Option<Self> {
        let own = zones.own?;
        let levels = zones.instances.iter().map(|&zone| u16::from(zone != own));
        let level_of: Box<[u16]> = levels.take(instances as usize).collect();
        if level_of.len() < instances as usize || level_of.iter().all(|&l| l == level_of[0]) {
            return None;
        }
        let rule = Rule::Priority(Levels {
            config: *config,
            members: None,
            spreads_in_total_panic: false,
        });
        Some(Self::with_rule(rule, within, instances, 0, level_of, 2))
    }

    fn with_rule(
        rule: Rule,
        within: impl Fn() -> Balancer,
        instances: u32,
        own: usize,
        zone_of: Box<[u16]>,
        zones: usize,
    ) -> Self {
        let mut balancer = Self {
            instances,
            own,
            rule,
            zone_of,
            everywhere: within(),
            within: (0..zones).map(|_| within()).collect(),
            routes: Routes::default(),
        };
        balancer.find_routes(Usable::All);
        balancer
    }

    pub(super) fn set_weights(&mut self, weights: &[f64]) {
        for balancer in self.within.iter_mut().chain([&mut self.everywhere]) {
            balancer.set_weights(weights);
        }
    }

    pub(super) fn start_among(&mut self, instances: u32, salt: u64) {
        for balancer in self.within.iter_mut().chain([&mut self.everywhere]) {
            balancer.start_among(instances, salt);
        }
    }

    pub(super) fn spread_in_total_panic(&mut self) {
        if let Rule::Priority(levels) = &mut self.rule {
            levels.spreads_in_total_panic = true;
        }
    }

    /// These instances make up the service from now on, usable or not.
    pub(super) fn set_members(&mut self, members: Usable<'_>) {
        if let Rule::Priority(levels) = &mut self.rule {
            levels.members = match members {
                Usable::All => None,
                Usable::Some(list) => Some(list.to_vec()),
            };
            let usable = self.routes.usable.take();
            self.find_routes(usable.as_deref().map_or(Usable::All, Usable::Some));
        }
    }

    #[inline(never)]
    pub(super) fn pick(
        &mut self,
        now: Instant,
        usable: Usable<'_>,
        key: u64,
        repick: u32,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        if !self.routes.are_for(usable) {
            self.find_routes(usable);
        }
        if self.routes.zones.is_empty() {
            return self.everywhere.repick(now, usable, key, repick, random);
        }
        let zone = self.routes.zone(self.own, random);
        let there = Usable::Some(&self.routes.zones[zone]);
        self.within[zone].repick(now, there, key, repick, random)
    }

    #[inline]
    pub(super) fn sent(&mut self, now: Instant, instance: u32) {
        self.everywhere.sent(now, instance);
        self.within[usize::from(self.zone_of[instance as usize])].sent(now, instance);
    }

    #[inline]
    pub(super) fn ended(
        &mut self,
        now: Instant,
        instance: u32,
        latency: Duration,
        outcome: Outcome,
    ) {
        self.everywhere.ended(now, instance, latency, outcome);
        let zone = usize::from(self.zone_of[instance as usize]);
        self.within[zone].ended(now, instance, latency, outcome);
    }

    fn find_routes(&mut self, usable: Usable<'_>) {
        let routes = &mut self.routes;
        routes.usable = match usable {
            Usable::All => None,
            Usable::Some(list) => Some(list.to_vec()),
        };
        routes.zones.clear();
        routes.room.clear();
        let count = usable.len(self.instances);
        let (min_cluster_size, callers) = match &self.rule {
            Rule::Fair {
                min_cluster_size,
                callers,
            } => (*min_cluster_size, callers),
            Rule::Priority(_) => return self.find_levels(usable),
        };
        if count < min_cluster_size.max(1) {
            return;
        }
        routes.zones = by_zone(&self.zone_of, callers.len(), usable);
        // A zone's capacity and its callers' load, both in units of 1 ÷ (callers × instances).
        let all_callers: u64 = callers.iter().map(|&n| u64::from(n)).sum();
        let takes = |zone: usize| routes.zones[zone].len() as u64 * all_callers;
        let sends = |zone: usize| u64::from(callers[zone]) * u64::from(count);
        routes.all = sends(self.own);
        routes.stays = takes(self.own).min(routes.all);
        let mut sum = 0;
        for zone in 0..callers.len() {
            // Full zones have no spare capacity; the caller's zone is one of them.
            sum += takes(zone).saturating_sub(sends(zone));
            routes.room.push(sum);
        }
    }

    /// The same by priority.
    fn find_levels(&mut self, usable: Usable<'_>) {
        let Rule::Priority(Levels {
            config,
            members,
            spreads_in_total_panic,
        }) = &self.rule
        else {
            return;
        };
        let count = self.within.len();
        let members = members.as_deref().map_or(Usable::All, Usable::Some);
        let members = by_zone(&self.zone_of, count, members);
        let mut zones = by_zone(&self.zone_of, count, usable);
        let levels = zones.iter().zip(&members).map(|(usable, all)| Level {
            healthy: usable.len() as u64,
            all: all.len() as u64,
        });
        let levels: Vec<Level> = levels.collect();
        let mut loads = config.loads(&levels);
        let total: u64 = loads.iter().sum();
        let is_lost = |level: &Level| level.all == 0 || config.panics(*level, total);
        if *spreads_in_total_panic && levels.iter().all(is_lost) {
            loads = levels.iter().map(|level| level.all).collect();
        }
        for ((zone, all), &level) in zones.iter_mut().zip(members).zip(&levels) {
            if config.panics(level, total) {
                *zone = all;
            }
        }
        let routes = &mut self.routes;
        routes.zones = zones;
        // Without a usable instance, all requests stay in the first level: they fail there, or go to its instances in
        // panic mode.
        routes.all = loads.iter().sum();
        routes.stays = loads[0];
        let mut sum = 0;
        routes.room.push(sum);
        for load in &loads[1..] {
            sum += load;
            routes.room.push(sum);
        }
    }
}

/// The instances of each zone, in order.
fn by_zone(zone_of: &[u16], zones: usize, instances: Usable<'_>) -> Vec<Vec<u32>> {
    let mut sorted = vec![Vec::new(); zones];
    for position in 0..instances.len(zone_of.len() as u32) {
        let instance = instances.at(position);
        sorted[usize::from(zone_of[instance as usize])].push(instance);
    }
    sorted
}

impl Routes {
    #[inline]
    fn are_for(&self, usable: Usable<'_>) -> bool {
        match (usable, &self.usable) {
            (Usable::All, None) => true,
            (Usable::Some(list), Some(known)) => list == known,
            _ => false,
        }
    }

    /// The zone for a request; one that has usable instances.
    #[inline]
    fn zone(&self, own: usize, random: &mut impl FnMut() -> u64) -> usize {
        if self.stays == self.all || below(self.all, random) < self.stays {
            return own;
        }
        // All zones together can take what they send, so another zone has capacity left.
        let place = below(self.room.last().copied().unwrap_or(0), random);
        self.room.partition_point(|&room| room <= place)
    }
}

/// Uniform below `n` (as for 32 bits; its bias is below `n` in 2^64).
#[inline]
fn below(n: u64, random: &mut impl FnMut() -> u64) -> u64 {
    ((u128::from(random()) * u128::from(n)) >> 64) as u64
}
