//! Connections that requests follow: an instance is chosen for a connection, not for each request (gRPC's
//! `pick_first`, HTTP keep-alive, any client behind a layer-4 balancer).
//!
//! So new instances get no requests until a connection is opened again: because its lifetime is over, or because
//! its instance cannot be used any more.

use super::{Balancer, Usable};
use crate::config::ConnectionConfig;
use crate::outcome::Outcome;
use clock::{Duration, Instant};

/// One caller's connections to the instances of a service. Requests take turns on them.
#[derive(Clone, Debug)]
pub struct Connections {
    /// Counts connections as requests.
    balancer: Balancer,
    lifetime: Option<Duration>,
    jitter: f64,
    slots: Box<[Option<Connection>]>,
    /// The slot of the next request.
    next: usize,
}

#[derive(Clone, Copy, Debug)]
struct Connection {
    instance: u32,
    /// From this time on, it takes no new requests.
    until: Instant,
}

/// By default, the largest deviation from the configured lifetime, so that connections opened together do not end together
/// (grpc-go's `getJitter`).
const JITTER: f64 = 0.1;

impl Connections {
    /// No connection is open yet: each is opened by the first request whose turn it is. `balancer` picks their
    /// instances.
    pub fn new(config: &ConnectionConfig, balancer: Balancer) -> Self {
        Self {
            balancer,
            lifetime: config.lifetime,
            jitter: JITTER,
            slots: vec![None; config.connections.max(1) as usize].into(),
            next: 0,
        }
    }

    /// Sets the largest deviation from the lifetime, 0..=1; otherwise it is 10 %.
    #[must_use]
    pub fn with_jitter(self, jitter: f64) -> Self {
        Self { jitter, ..self }
    }

    /// The instance for a request: that of the connection whose turn it is. A connection to one of `apart` is only
    /// used if there is no other. `None` if no instance is usable.
    ///
    /// Connections to the instances in `kept` stay open, and `usable` only decides about new ones, as the answer of a name
    /// server does.
    pub fn pick(
        &mut self,
        now: Instant,
        kept: Usable<'_>,
        usable: Usable<'_>,
        apart: &[u32],
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        let (first, count) = (self.next, self.slots.len());
        self.next = (first + 1) % count;
        let picked = self.connected(first, now, kept, usable, random)?;
        if !apart.contains(&picked) {
            return Some(picked);
        }
        let mut others = (1..count).map(|step| (first + step) % count);
        let other = others.find_map(|slot| {
            let other = self.connected(slot, now, kept, usable, random)?;
            (!apart.contains(&other)).then_some(other)
        });
        other.or(Some(picked))
    }

    /// See [`Balancer::set_members`].
    pub fn set_members(&mut self, members: Usable<'_>) {
        self.balancer.set_members(members);
    }

    /// All connections to an instance have ended.
    pub fn close(&mut self, now: Instant, instance: u32) {
        for slot in 0..self.slots.len() {
            if self.slots[slot].is_some_and(|connection| connection.instance == instance) {
                self.end(slot, now);
            }
        }
    }

    /// The instance that a slot is connected to; connects it if necessary.
    fn connected(
        &mut self,
        slot: usize,
        now: Instant,
        kept: Usable<'_>,
        usable: Usable<'_>,
        random: &mut impl FnMut() -> u64,
    ) -> Option<u32> {
        if let Some(connection) = self.slots[slot] {
            if now < connection.until && kept.contains(connection.instance) {
                return Some(connection.instance);
            }
            self.end(slot, now);
        }
        let key = random();
        let instance = self.balancer.pick(now, usable, key, random)?;
        self.balancer.sent(now, instance);
        let until = match self.lifetime {
            None => Instant::NEVER,
            Some(lifetime) => {
                now + lifetime.mul_f64(1.0 + self.jitter * (2.0 * unit(random()) - 1.0))
            }
        };
        self.slots[slot] = Some(Connection { instance, until });
        Some(instance)
    }

    fn end(&mut self, slot: usize, now: Instant) {
        if let Some(Connection { instance, .. }) = self.slots[slot].take() {
            // How long it was open says nothing about the instance.
            self.balancer
                .ended(now, instance, Duration::ZERO, Outcome::Success);
        }
    }
}

/// Uniform in 0..1, with the 53 bits that a float holds.
fn unit(bits: u64) -> f64 {
    (bits >> 11) as f64 / (1u64 << 53) as f64
}
