//! Slow start, as in Envoy: an instance that a caller has just learned of gets fewer requests at first.
//!
//! The balancer picks an instance as usual. If that is new, the pick is accepted with the instance's weight as
//! the probability; otherwise the balancer picks again.

use crate::core::NONE;
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use policy::config::BalancerConfig;

/// Envoy's `min_weight_percent`.
const MIN_WEIGHT: f64 = 0.1;

/// The largest number of picks for one attempt. Several are needed if all instances are new.
const MAX_PICKS: u64 = 100;

/// Separates these random numbers from the others of an attempt.
const NEWCOMER: u64 = 0x6e65_7763_6f6d_6572;

/// The new instances of one caller.
#[derive(Debug)]
pub(crate) struct SlowStart {
    window: Duration,
    /// Whether the balancer compares instances, and would therefore pick the same one again.
    compares: bool,
    /// By instance: when the caller learned of it; [`Instant::NEVER`] if that was long ago.
    since: Box<[Instant]>,
}

impl SlowStart {
    pub(crate) fn new(window: Duration, balancer: &BalancerConfig, instances: u32) -> Self {
        Self {
            window,
            compares: compares(balancer),
            since: vec![Instant::NEVER; instances as usize].into(),
        }
    }

    /// The instances that the caller knows have changed from `before` to `after`; `None`: all.
    pub(crate) fn learn(&mut self, now: Instant, before: Option<&[u32]>, after: Option<&[u32]>) {
        let knows = |list: Option<&[u32]>, local| list.is_none_or(|list| list.contains(&local));
        for (local, since) in (0..).zip(&mut self.since) {
            if knows(after, local) && !knows(before, local) {
                *since = now;
            }
        }
    }

    /// The number of requests to an instance, as a share of the usual number.
    fn weight(&self, now: Instant, local: u32) -> f64 {
        let since = self.since[local as usize];
        if since == Instant::NEVER {
            return 1.0;
        }
        let time = now.since(since).as_secs_f64() / self.window.as_secs_f64();
        time.clamp(MIN_WEIGHT, 1.0)
    }

    /// Lets a balancer pick until a pick is accepted. `balance` gets a key, and the new instances that it must
    /// not pick.
    pub(crate) fn pick(
        &self,
        now: Instant,
        key: u64,
        mut balance: impl FnMut(u64, &[u32]) -> u32,
    ) -> u32 {
        let mut refused = Vec::new();
        let mut last = NONE;
        for number in 0..MAX_PICKS {
            let key = match number {
                0 => key,
                again => Keyed::child(key, again),
            };
            let picked = balance(key, &refused);
            if picked == NONE {
                break;
            }
            last = picked;
            let weight = self.weight(now, picked);
            if weight == 1.0 || Keyed::new(key ^ NEWCOMER).unit() < weight {
                break;
            }
            if self.compares {
                refused.push(picked);
            }
        }
        last
    }
}

fn compares(balancer: &BalancerConfig) -> bool {
    match balancer {
        BalancerConfig::LeastRequests { .. } | BalancerConfig::PeakEwma { .. } => true,
        BalancerConfig::ZoneAware { within, .. } => compares(within),
        _ => false,
    }
}
