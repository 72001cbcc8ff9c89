//! Load balancers: which instance of a service a caller sends a request to.
//!
//! A balancer belongs to one caller, and knows only the requests of that caller. The usable instances are an
//! argument of each pick, and come from service discovery.

mod connections;
mod consistent_hash;
mod earliest_deadline;
mod least_requests;
mod maglev;
mod peak_ewma;
mod priority;
mod random;
mod round_robin;
mod usable;
mod weighted;
mod zone_aware;

use crate::config::{BalancerConfig, PriorityLevels};
use crate::outcome::Outcome;
use clock::{Duration, Instant};
pub use connections::Connections;
pub use consistent_hash::ConsistentHash;
pub use least_requests::LeastRequests;
pub use maglev::Maglev;
pub use peak_ewma::PeakEwma;
pub use random::Random;
pub use round_robin::RoundRobin;
pub use usable::Usable;
pub use weighted::Weighted;
pub use zone_aware::ZoneAware;

/// One caller's choice among the instances of a service.
#[derive(Clone, Debug)]
pub enum Balancer {
    /// See [`BalancerConfig::Random`].
    Random(Random),
    /// See [`BalancerConfig::RoundRobin`].
    RoundRobin(RoundRobin),
    /// See [`BalancerConfig::LeastRequests`].
    LeastRequests(LeastRequests),
    /// See [`BalancerConfig::PeakEwma`].
    PeakEwma(PeakEwma),
    /// See [`BalancerConfig::ConsistentHash`].
    ConsistentHash(ConsistentHash),
    /// See [`BalancerConfig::Weighted`].
    Weighted(Weighted),
    /// See [`BalancerConfig::Maglev`].
    Maglev(Maglev),
    /// See [`BalancerConfig::ZoneAware`].
    ZoneAware(Box<ZoneAware>),
}

/// Where the callers and the instances of a service are; zones by number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Zones<'a> {
    /// The caller's zone, if it is in one.
    pub own: Option<u16>,
    /// By instance, its zone.
    pub instances: &'a [u16],
    /// By zone, how many instances the calling service has there, this one included.
    pub callers: &'a [u32],
}

impl Balancer {
    /// Creates a balancer over the instances `0..instances`, the most there will ever be. `salt` should differ
    /// between callers, so that they do not all start with the same instance; a hash ring and a Maglev table
    /// ignore it, as callers have to agree there. A zone-aware balancer without zones picks among all instances
    /// as it would within a zone.
    pub fn new(config: &BalancerConfig, instances: u32, salt: u64) -> Self {
        match config {
            BalancerConfig::Random => Self::Random(Random::new(instances)),
            BalancerConfig::RoundRobin => Self::RoundRobin(RoundRobin::new(instances, salt)),
            BalancerConfig::LeastRequests {
                choices,
                with_replacement,
            } => Self::LeastRequests(LeastRequests::new(instances, *choices, *with_replacement)),
            BalancerConfig::PeakEwma { decay } => Self::PeakEwma(PeakEwma::new(instances, *decay)),
            BalancerConfig::ConsistentHash { keys } => {
                Self::ConsistentHash(ConsistentHash::new(instances, *keys))
            }
            BalancerConfig::Maglev { keys, table_size } => {
                Self::Maglev(Maglev::new(instances, *keys, *table_size))
            }
            BalancerConfig::ZoneAware { within, .. } => Self::new(within, instances, salt),
            BalancerConfig::Weighted { weights } => {
                Self::Weighted(Weighted::new(instances, weights))
            }
        }
    }

    /// Creates a balancer for a caller that knows the zones of all instances, which only zone-aware balancers
    /// use.
    pub fn with_zones(
        config: &BalancerConfig,
        instances: u32,
        salt: u64,
        zones: &Zones<'_>,
    ) -> Self {
        let BalancerConfig::ZoneAware {
            min_cluster_size,
            within,
        } = config
        else {
            return Self::new(config, instances, salt);
        };
        let fresh = || Self::new(within, instances, salt);
        match ZoneAware::new(*min_cluster_size, fresh, instances, zones) {
            Some(balancer) => Self::ZoneAware(Box::new(balancer)),
            None => fresh(),
        }
    }

    /// Creates a balancer that prefers the caller's own zone, by Envoy's priority levels, and picks by `within` inside
    /// of each level. Without zones to choose from, it picks among all instances.
    pub fn with_priority(
        config: &PriorityLevels,
        within: &BalancerConfig,
        instances: u32,
        salt: u64,
        zones: &Zones<'_>,
    ) -> Self {
        let fresh = || Self::new(within, instances, salt);
        match ZoneAware::by_priority(config, fresh, instances, zones) {
            Some(balancer) => Self::ZoneAware(Box::new(balancer)),
            None => fresh(),
        }
    }

    /// These instances make up the service from now on, usable or not. Only priority levels need to know.
    pub fn set_members(&mut self, members: Usable<'_>) {
        if let Self::ZoneAware(balancer) = self {
            balancer.set_members(members);
        }
    }

    /// Gives each instance a weight above 0, which `weighted` uses in place of its own. While the usable instances differ in
    /// theirs, `least_requests` divides each by the active requests plus one, as Envoy does. Other balancers ignore them.
    pub fn set_weights(&mut self, weights: &[f64]) {
        match self {
            Self::Weighted(balancer) => balancer.set_weights(weights),
            Self::LeastRequests(balancer) => balancer.set_weights(weights),
            Self::ZoneAware(balancer) => balancer.set_weights(weights),
            _ => {}
        }
    }

    /// When all priority levels panic, spreads requests over all instances alike, as Envoy does. Otherwise the levels
    /// keep the shares that their health gives them.
    pub fn spread_in_total_panic(&mut self) {
        if let Self::ZoneAware(balancer) = self {
            balancer.spread_in_total_panic();
        }
    }

    /// The instance for a request; `None` if none is usable (or none has a weight). `key` is 64 uniform bits
    /// that belong to the request; `random` returns more.
    #[inline(always)]
    pub fn pick(
        &mut self,
        now: Instant,
        usable: Usable<'_>,
        key: u64,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        self.repick(now, usable, key, 0, random)
    }

    /// As [`Self::pick`], for a retry that has turned down `repick` picks because it has tried their instances. A
    /// balancer that hashes then looks at another place than that of the key.
    // The longer ones are functions of their own, to keep the common ones short.
    #[inline(always)]
    pub fn repick(
        &mut self,
        now: Instant,
        usable: Usable<'_>,
        key: u64,
        repick: u32,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        match self {
            Self::Random(b) => b.pick(usable, random),
            Self::RoundRobin(b) => b.pick(usable),
            _ => self.pick_by_any(now, usable, key, repick, random),
        }
    }

    #[inline(never)]
    fn pick_by_any(
        &mut self,
        now: Instant,
        usable: Usable<'_>,
        key: u64,
        repick: u32,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        match self {
            Self::Random(b) => b.pick(usable, random),
            Self::RoundRobin(b) => b.pick(usable),
            Self::LeastRequests(b) => b.pick(usable, random),
            Self::PeakEwma(b) => b.pick(now, usable, random),
            Self::ConsistentHash(b) => b.pick(usable, key, repick),
            Self::Weighted(b) => b.pick(usable),
            Self::Maglev(b) => b.pick(usable, key, repick),
            Self::ZoneAware(b) => b.pick(now, usable, key, repick, random),
        }
    }

    /// Whether it counts or measures requests; only then does it need [`Self::sent`] and [`Self::ended`].
    #[inline]
    pub fn watches(&self) -> bool {
        matches!(
            self,
            Self::ZoneAware(_) | Self::LeastRequests(_) | Self::PeakEwma(_)
        )
    }

    /// A request went to `instance`.
    #[inline]
    pub fn sent(&mut self, now: Instant, instance: u32) {
        if self.watches() {
            self.record_sent(now, instance);
        }
    }

    #[inline(never)]
    fn record_sent(&mut self, now: Instant, instance: u32) {
        match self {
            Self::ZoneAware(b) => b.sent(now, instance),
            Self::LeastRequests(b) => b.sent(instance),
            Self::PeakEwma(b) => b.sent(instance),
            _ => {}
        }
    }

    /// A request to `instance` ended, or was given up, after `latency`. Every `sent` has one.
    #[inline]
    pub fn ended(&mut self, now: Instant, instance: u32, latency: Duration, outcome: Outcome) {
        if self.watches() {
            self.record_ended(now, instance, latency, outcome);
        }
    }

    #[inline(never)]
    fn record_ended(&mut self, now: Instant, instance: u32, latency: Duration, outcome: Outcome) {
        match self {
            Self::ZoneAware(b) => b.ended(now, instance, latency, outcome),
            Self::LeastRequests(b) => b.ended(instance),
            Self::PeakEwma(b) => b.ended(now, instance, latency),
            _ => {}
        }
    }
}

/// Uniform below `n` (Lemire's multiplication; its bias is below `n` in 2^64).
#[inline]
fn below(n: u32, random: &mut impl FnMut() -> u64) -> u32 {
    ((u128::from(random()) * u128::from(n)) >> 64) as u32
}

/// Two different positions below `n`, which is at least 2, each ordered pair as likely as any.
#[inline]
fn two_below(n: u32, random: &mut impl FnMut() -> u64) -> (u32, u32) {
    let first = below(n, random);
    let second = below(n - 1, random);
    (first, second + u32::from(second >= first))
}

/// A bijection that spreads every bit over all (the finaliser of SplitMix64).
#[inline]
pub(crate) fn mix(x: u64) -> u64 {
    let x = x.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}
