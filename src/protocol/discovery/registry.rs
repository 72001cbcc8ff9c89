//! A registry of leases after Netflix Eureka.
//!
//! These details are taken from Eureka's source (`Lease`, `AbstractInstanceRegistry`,
//! `PeerAwareInstanceRegistryImpl`):
//!
//! * **A renewed lease lasts twice as long as configured.** A renewal stores the current time *plus* the
//!   duration as the last update, and a lease has expired when the current time is past the last
//!   update plus the duration. A lease that was registered and never renewed lasts once the duration. The
//!   authors know this, and keep it because clients rely on it.
//! * **Eviction is periodic** (once a minute by default). An eviction that runs late extends every
//!   lease by the delay.
//! * **Self-preservation**: no lease expires unless the renewals of the last full minute are *more*
//!   than ⌊expected renewals per minute × share⌋. With 30 s and 85 %, a registry of fewer than seven
//!   instances never evicts one.
//! * **One eviction removes at most** n − ⌊n × share⌋ of n leases, chosen at random among the expired ones.
//! * **A registry that starts empty serves no list** for a while (five minutes in Eureka), so that callers do not
//!   take an incomplete list for the truth.
//!
//! Two things differ: the expected renewals are computed from the current leases, while Eureka
//! counts registrations and corrects itself every 15 minutes; and the response cache, which adds up to
//! 30 s until callers see a change, is left to the host.

use super::{ConfigError, positive};
use crate::ordered_map::OrderedMap;
use clock::{Duration, Instant};

/// The period in which renewals are counted.
const MINUTE: Duration = Duration::from_secs(60);

/// The settings of a registry.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RegistryConfig {
    /// The share of expected renewals that must be exceeded for leases to expire, 0..=1. With 0 they
    /// can always expire.
    pub self_preservation: f64,
    /// The time between two evictions; above 0.
    pub eviction: Duration,
    /// How long a registry that starts without leases serves no list.
    pub silence: Duration,
}

/// The settings of a lease, chosen by the instance.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaseConfig {
    /// The time between two renewals; above 0.
    pub heartbeat: Duration,
    /// The duration of the lease; see [`Registry`] for when it really ends.
    pub expiry: Duration,
}

#[derive(Clone, Copy, Debug)]
struct Lease {
    config: LeaseConfig,
    /// As in Eureka: `expiry` in the future once the lease was renewed.
    updated: Instant,
}

/// A registry. The host numbers the instances.
///
/// A renewed lease ends **twice** its `expiry` after the last renewal, at the next eviction,
/// unless self-preservation is active. This is Eureka's arithmetic, explained in the source of this module.
#[derive(Clone, Debug)]
pub struct Registry {
    config: RegistryConfig,
    /// The share of the leases that an eviction leaves.
    kept: f64,
    /// The heartbeat that it expects of every client, and the clients that it expects beyond its leases.
    expected: Option<(Duration, u32)>,
    leases: OrderedMap<u32, Lease>,
    serves_from: Instant,
    /// When the current minute of counting ends.
    minute_ends: Instant,
    renewals: u64,
    renewals_before: u64,
    /// When the next eviction is due.
    due: Instant,
}

impl Registry {
    /// Creates a registry without leases. Its first eviction is due after `first`, or one
    /// eviction interval if that is shorter.
    ///
    /// # Errors
    /// If the eviction interval is zero, or the share is not in 0..=1.
    pub fn new(config: RegistryConfig, now: Instant, first: Duration) -> Result<Self, ConfigError> {
        positive("eviction", config.eviction.is_zero())?;
        if !(0.0..=1.0).contains(&config.self_preservation) {
            return Err(ConfigError::NoShare("self_preservation"));
        }
        let due = now + first.min(config.eviction);
        Ok(Self {
            config,
            kept: config.self_preservation,
            expected: None,
            leases: OrderedMap::new(),
            serves_from: now + config.silence,
            minute_ends: due,
            renewals: 0,
            renewals_before: 0,
            due,
        })
    }

    /// Serves the list immediately, as a registry that has been running for long.
    #[must_use]
    pub fn settled(mut self) -> Self {
        self.serves_from = Instant::ZERO;
        self
    }

    /// Counts as Eureka 2.0.4 does: it expects a renewal per `heartbeat`, which is above 0, whatever its clients do, and
    /// also from `more_clients` that have no lease. An eviction leaves the share `kept` of the leases, even without
    /// self-preservation.
    #[must_use]
    pub fn expecting(mut self, heartbeat: Duration, more_clients: u32, kept: f64) -> Self {
        (self.expected, self.kept) = (Some((heartbeat, more_clients)), kept.clamp(0.0, 1.0));
        self
    }

    /// Registers all instances that a peer has.
    pub fn copy_leases(&mut self, now: Instant, peer: &Self) {
        for (instance, lease) in peer.leases.iter() {
            self.register(now, *instance, lease.config);
        }
    }

    /// Continues as if all leases had been renewed on time for long, and last half a heartbeat ago.
    pub fn assume_renewed(&mut self, now: Instant) {
        let per_minute = self.renewals_per_minute();
        let counted = MINUTE.saturating_sub(self.minute_ends.since(now));
        self.renewals_before = per_minute as u64;
        self.renewals = (per_minute * counted.as_secs_f64() / MINUTE.as_secs_f64()) as u64;
        for lease in self.leases.values_mut() {
            lease.updated = now
                + lease
                    .config
                    .expiry
                    .saturating_sub(lease.config.heartbeat.mul_f64(0.5));
        }
    }

    /// When the next eviction is due.
    pub fn due(&self) -> Instant {
        self.due
    }

    /// An instance requests a lease; an existing one is replaced.
    pub fn register(&mut self, now: Instant, instance: u32, config: LeaseConfig) {
        let updated = now;
        self.leases.insert(instance, Lease { config, updated });
    }

    /// An instance renews its lease; returns `false` if it has none, and must register.
    #[must_use]
    pub fn renew(&mut self, now: Instant, instance: u32) -> bool {
        self.count_minutes(now);
        let Some(lease) = self.leases.get_mut(&instance) else {
            return false;
        };
        self.renewals += 1;
        lease.updated = now + lease.config.expiry;
        true
    }

    /// An instance cancels its lease, as it is about to stop.
    pub fn cancel(&mut self, instance: u32) {
        self.leases.remove(&instance);
    }

    /// Whether the registry serves its list.
    pub fn serves_list(&self, now: Instant) -> bool {
        now >= self.serves_from
    }

    /// The instances with a lease, in ascending order.
    pub fn instances(&self) -> impl Iterator<Item = u32> + '_ {
        self.leases.keys().copied()
    }

    /// Evicts expired leases, whose instances are appended to `out`. [`Self::due`] tells when
    /// the next eviction is due.
    pub fn evict(&mut self, now: Instant, chance: &mut impl FnMut() -> u64, out: &mut Vec<u32>) {
        let late = now.since(self.due);
        self.due = now + self.config.eviction;
        self.count_minutes(now);
        if self.is_preserving() {
            return;
        }
        let has_expired = |lease: &Lease| now > lease.updated + lease.config.expiry + late;
        let expired = self.leases.iter().filter(|(_, lease)| has_expired(lease));
        let mut expired: Vec<u32> = expired.map(|(&instance, _)| instance).collect();
        let all = self.leases.len();
        let most = all - (all as f64 * self.kept) as usize;
        for next in 0..expired.len().min(most) {
            let left = (expired.len() - next) as u64;
            expired.swap(next, next + (chance() % left) as usize);
            self.leases.remove(&expired[next]);
            out.push(expired[next]);
        }
    }

    /// Whether self-preservation is active: no lease expires, as too few were renewed in the last full minute.
    pub fn is_preserving(&self) -> bool {
        if self.config.self_preservation == 0.0 {
            return false;
        }
        let expected = match self.expected {
            Some((heartbeat, more)) => {
                (self.leases.len() as f64 + f64::from(more)) * per_minute(heartbeat)
            }
            None => self.renewals_per_minute(),
        };
        let threshold = (expected * self.config.self_preservation) as u64;
        threshold == 0 || self.renewals_before <= threshold
    }

    fn renewals_per_minute(&self) -> f64 {
        self.leases
            .values()
            .map(|lease| per_minute(lease.config.heartbeat))
            .sum()
    }

    fn count_minutes(&mut self, now: Instant) {
        if now < self.minute_ends {
            return;
        }
        self.renewals_before = core::mem::take(&mut self.renewals);
        self.minute_ends += MINUTE;
        if now >= self.minute_ends {
            // A whole minute without renewals.
            self.renewals_before = 0;
            let minutes = now.since(self.minute_ends).as_nanos() / MINUTE.as_nanos() + 1;
            self.minute_ends += MINUTE.saturating_mul(minutes);
        }
    }
}

fn per_minute(interval: Duration) -> f64 {
    MINUTE.as_secs_f64() / interval.as_secs_f64()
}
