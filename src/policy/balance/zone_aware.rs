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

/// The instances of the zones and their shares, for one set of usable instances.
#[derive(Clone, Debug, Default)]
struct Routes {
    /// The usable instances for which this was computed; `None`: all.
    usable: Option<Vec<u32>>,
    /// The same by zone.
    zones: Vec<Vec<u32>>,
    /// With priorities, by level: all instances that make up the service.
    members: Vec<Vec<u32>>,
    /// `None` if no zone is preferred.
    shares: Option<Shares>,
}

#[derive(Clone, Debug)]
struct Shares {
    /// The share of requests that stays in the caller's zone is `stays` ÷ `all`.
    stays: u64,
    all: u64,
    /// The capacity left in the zones up to this one, by zone.
    room: Vec<u64>,
    /// With priorities, by level: whether it uses all its members.
    panics: Vec<bool>,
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
        balancer.set_members(Usable::All);
        balancer.find_routes(None);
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
        if let Rule::Priority(_) = self.rule {
            self.routes.members = by_zone(&self.zone_of, self.within.len(), members);
            let usable = self.routes.usable.take();
            self.find_routes(usable.as_deref());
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
        let (listed, left_out) = usable.split();
        if listed != self.routes.usable.as_deref() {
            self.find_routes(listed);
        }
        let reduced = (!left_out.is_empty()).then(|| self.shares(&left_out));
        let Some(shares) = reduced.as_ref().unwrap_or(&self.routes.shares) else {
            return self.everywhere.repick(now, usable, key, repick, random);
        };
        let zone = shares.zone(self.own, random);
        let there = Usable::Some(&self.routes.zones[zone]);
        let gaps = there.positions(self.instances, &left_out);
        let there = if shares.panics.get(zone) == Some(&true) {
            Usable::Some(&self.routes.members[zone])
        } else {
            there.except(&gaps)
        };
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

    fn find_routes(&mut self, listed: Option<&[u32]>) {
        self.routes.usable = listed.map(<[u32]>::to_vec);
        self.routes.zones = by_zone(&self.zone_of, self.within.len(), listed.into());
        self.routes.shares = self.shares(&[]);
    }

    /// The shares of the zones if some of the usable instances are left out.
    fn shares(&self, left_out: &[u32]) -> Option<Shares> {
        let mut usable = Vec::from_iter(self.routes.zones.iter().map(|it| it.len() as u64));
        for instance in left_out {
            usable[usize::from(self.zone_of[*instance as usize])] -= 1;
        }
        match &self.rule {
            Rule::Fair {
                min_cluster_size,
                callers,
            } => (usable.iter().sum::<u64>() >= u64::from(*min_cluster_size).max(1))
                .then(|| Shares::fair(self.own, callers, &usable)),
            Rule::Priority(levels) => {
                Some(Shares::by_priority(levels, &self.routes.members, &usable))
            }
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

impl Shares {
    /// The callers and the usable instances are counted by zone.
    fn fair(own: usize, callers: &[u32], usable: &[u64]) -> Self {
        // A zone's capacity and its callers' load, both in units of 1 ÷ (callers × instances).
        let all_callers: u64 = callers.iter().map(|&n| u64::from(n)).sum();
        let all_usable: u64 = usable.iter().sum();
        let takes = |zone: usize| usable[zone] * all_callers;
        let sends = |zone: usize| u64::from(callers[zone]) * all_usable;
        // Full zones have no spare capacity; the caller's zone is one of them.
        let spare = (0..callers.len()).map(|zone| takes(zone).saturating_sub(sends(zone)));
        Self {
            stays: takes(own).min(sends(own)),
            all: sends(own),
            room: running_sums(spare),
            panics: Vec::new(),
        }
    }

    fn by_priority(rule: &Levels, members: &[Vec<u32>], usable: &[u64]) -> Self {
        let levels = usable.iter().zip(members).map(|(&healthy, all)| Level {
            healthy,
            all: all.len() as u64,
        });
        let levels: Vec<Level> = levels.collect();
        let mut loads = rule.config.loads(&levels);
        let total: u64 = loads.iter().sum();
        let panics = |level: &Level| rule.config.panics(*level, total);
        if rule.spreads_in_total_panic && levels.iter().all(|it| it.all == 0 || panics(it)) {
            loads = levels.iter().map(|level| level.all).collect();
        }
        // Without a usable instance, all requests stay in the first level: they fail there, or go to its instances in
        // panic mode.
        Self {
            all: loads.iter().sum(),
            stays: std::mem::take(&mut loads[0]),
            room: running_sums(loads.into_iter()),
            panics: levels.iter().map(panics).collect(),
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

fn running_sums(numbers: impl Iterator<Item = u64>) -> Vec<u64> {
    let add = |sum: &mut u64, number| {
        *sum += number;
        Some(*sum)
    };
    numbers.scan(0, add).collect()
}

/// Uniform below `n` (as for 32 bits; its bias is below `n` in 2^64).
#[inline]
fn below(n: u64, random: &mut impl FnMut() -> u64) -> u64 {
    ((u128::from(random()) * u128::from(n)) >> 64) as u64
}
