//! Guava's `SmoothWarmingUp`: a limit that stores permits while it is idle, and is slower the more it has stored.
//!
//! A call pays for its permit by delaying the next one. Permits in the upper half of the store cost between one and
//! three intervals, so that using them up takes the time of the warm-up.

use super::lane::Meter;
use clock::{Duration, Instant, SECOND};

/// How many times slower a cold limit is, in Guava and in Alibaba Sentinel.
pub(super) const COLD_FACTOR: f64 = 3.0;

#[derive(Clone, Debug)]
pub(super) struct WarmingUp {
    /// Nanoseconds between two calls when it is warm.
    interval: f64,
    /// The size of the store.
    capacity: f64,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Store {
    permits: f64,
    next: Instant,
}

impl WarmingUp {
    pub(super) fn new(rate: f64, warm_up: Duration) -> Self {
        let interval = SECOND as f64 / rate;
        Self {
            interval,
            capacity: warm_up.as_nanos().max(1) as f64 / interval,
        }
    }

    /// The extra intervals that it costs to bring the store from this level down to its middle.
    fn surcharge(&self, permits: f64) -> f64 {
        let half = self.capacity / 2.0;
        let above = (permits - half).max(0.0);
        (COLD_FACTOR - 1.0) * above * above / (2.0 * half)
    }
}

impl Meter for WarmingUp {
    type State = Store;

    const GIVES_BACK: bool = false;

    fn initial_state(&self) -> Store {
        Store {
            permits: self.capacity,
            next: Instant::ZERO,
        }
    }

    fn next_slot(&self, store: &Store, now: Instant) -> Instant {
        store.next.max(now)
    }

    fn take(&self, store: &mut Store, _now: Instant, turn: Instant) {
        let idle = turn.since(store.next).as_nanos() as f64;
        let before = (store.permits + idle / self.interval).min(self.capacity);
        store.permits = (before - 1.0).max(0.0);
        let intervals = 1.0 + self.surcharge(before) - self.surcharge(store.permits);
        store.next = turn + Duration::from_nanos_f64(intervals * self.interval);
    }

    fn undo_take(&self, _store: &mut Store, _turn: Instant) -> bool {
        false
    }
}
