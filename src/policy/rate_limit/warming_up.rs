//! Guava's `SmoothWarmingUp`: a limit that stores permits while it is idle, and is slower the more it has stored.
//!
//! A call pays for its permit by delaying the next one. Permits in the upper half of the store cost between one and
//! three intervals, so that using them up takes the time of the warm-up.

use super::lane::Meter;
use clock::{Duration, Instant};

/// How many times slower a cold limit is, in Guava and in Alibaba Sentinel.
pub(super) const COLD_FACTOR: f64 = 3.0;

/// Guava counts whole microseconds.
const MICROSECOND: u64 = 1000;

#[derive(Clone, Debug)]
pub(super) struct WarmingUp {
    /// Microseconds between two calls when it is warm.
    interval: f64,
    /// The size of the store.
    capacity: f64,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Store {
    permits: f64,
    /// The microsecond from which the next call may pass.
    next: u64,
}

impl WarmingUp {
    pub(super) fn new(rate: f64, warm_up: Duration) -> Self {
        let interval = 1e6 / rate;
        Self {
            interval,
            capacity: (warm_up.as_nanos() / MICROSECOND).max(1) as f64 / interval,
        }
    }

    /// The microseconds that one permit costs at this level of the store. Each part of it is rounded down.
    fn cost(&self, permits: f64) -> f64 {
        let half = self.capacity / 2.0;
        let above = (permits - half).max(0.0);
        let (stored, cold) = (permits.min(1.0), above.min(1.0));
        let slowdown = 1.0 + (COLD_FACTOR - 1.0) * (above - cold / 2.0) / half;
        let parts = [cold * slowdown, stored - cold, 1.0 - stored];
        parts
            .map(|part| (part * self.interval).trunc())
            .iter()
            .sum()
    }
}

impl Meter for WarmingUp {
    type State = Store;

    const GIVES_BACK: bool = false;

    fn initial_state(&self) -> Store {
        Store {
            permits: self.capacity,
            next: 0,
        }
    }

    fn next_slot(&self, store: &Store, now: Instant) -> Instant {
        let wait = store.next.saturating_sub(now.as_nanos() / MICROSECOND);
        now + Duration::from_nanos(wait.saturating_mul(MICROSECOND))
    }

    fn take(&self, store: &mut Store, _now: Instant, turn: Instant) {
        let turn = turn.as_nanos() / MICROSECOND;
        let idle = turn.saturating_sub(store.next) as f64;
        let permits = (store.permits + idle / self.interval).min(self.capacity);
        store.permits = (permits - 1.0).max(0.0);
        store.next = turn.saturating_add(self.cost(permits) as u64);
    }

    fn undo_take(&self, _store: &mut Store, _turn: Instant) -> bool {
        false
    }
}
