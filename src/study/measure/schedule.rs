//! When a replication is measured: its warm-up, its end, and the windows between them.

use clock::{Duration, Instant};
use model::Model;

/// The times in which one replication is measured.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Schedule {
    /// What began earlier is not measured, but appears in the windows.
    pub warmup_end: Instant,
    /// The end of the run.
    pub end: Instant,
    /// The length of a window.
    pub window: Duration,
}

/// The maximum number of windows, as many as a chart has room for. Any run of 96 ns or more gets at least 96.
pub const MAX_WINDOWS: u64 = 240;

/// The maximum number of services with that many windows. Every service and every edge has a row for each window, so
/// that more services get fewer windows, and memory does not grow with the product of both.
pub const MANY_SERVICES: u64 = 1_000;

impl Schedule {
    /// For a run of this model.
    pub fn of(model: &Model, warmup: Duration) -> Self {
        let services = (model.services.len() as u64).max(MANY_SERVICES);
        let most = MAX_WINDOWS * MANY_SERVICES / services;
        Self::with_windows(model.run.duration, warmup, most)
    }

    /// Whether a model has so many services that its runs have fewer windows than others.
    pub fn is_coarse(model: &Model) -> bool {
        model.services.len() as u64 > MANY_SERVICES
    }

    pub fn with_windows(duration: Duration, warmup: Duration, most: u64) -> Self {
        let [warmup_end, end] = [warmup, duration].map(|d| Instant::ZERO + d);
        Self {
            warmup_end,
            end,
            window: window_length(duration, most),
        }
    }

    /// The measured part of a replication that runs to its end.
    pub fn measured_seconds(&self) -> f64 {
        self.end.since(self.warmup_end).as_secs_f64()
    }

    /// The number of whole windows before an instant, which is also the window that has it.
    pub fn window_of(&self, at: Instant) -> usize {
        (at.as_nanos() / self.window.as_nanos()) as usize
    }

    /// How many windows the whole run has; the last one may be cut by its end.
    pub fn windows(&self) -> usize {
        self.end.as_nanos().div_ceil(self.window.as_nanos()) as usize
    }
}

/// The shortest length of the form 1, 2 or 5 × 10^k ns that gives at most this many windows.
pub fn window_length(duration: Duration, most: u64) -> Duration {
    let mut power = 1u64;
    loop {
        for digit in [1, 2, 5] {
            let length = digit * power;
            if duration.as_nanos().div_ceil(length) <= most {
                return Duration::from_nanos(length);
            }
        }
        power *= 10;
    }
}
