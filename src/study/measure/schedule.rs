//! When a replication is measured: its warm-up, its end, and the windows between them.

use clock::{Duration, Instant};
use model::Model;

/// The times in which one replication is measured.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Schedule {
    /// What began earlier is not measured, but appears in the windows.
    pub(crate) warmup_end: Instant,
    /// The end of the run.
    pub(crate) end: Instant,
    /// The length of a window.
    pub(crate) window: Duration,
}

/// The maximum number of windows, as many as a chart has room for. Any run of 96 ns or more gets at least 96.
const MAX_WINDOWS: u64 = 240;

/// The maximum number of services with that many windows. Every service and every edge has a row for each window, so
/// that more services get fewer windows, and memory does not grow with the product of both.
const MANY_SERVICES: u64 = 1_000;

impl Schedule {
    #[cfg(test)]
    pub(crate) fn new(duration: Duration, warmup: Duration) -> Self {
        Self::with_windows(duration, warmup, MAX_WINDOWS)
    }

    /// For a run of this model.
    pub(crate) fn of(model: &Model, warmup: Duration) -> Self {
        let services = (model.services.len() as u64).max(MANY_SERVICES);
        let most = MAX_WINDOWS * MANY_SERVICES / services;
        Self::with_windows(model.run.duration, warmup, most)
    }

    /// Whether a model has so many services that its runs have fewer windows than others.
    pub(crate) fn is_coarse(model: &Model) -> bool {
        model.services.len() as u64 > MANY_SERVICES
    }

    fn with_windows(duration: Duration, warmup: Duration, most: u64) -> Self {
        let [warmup_end, end] = [warmup, duration].map(|d| Instant::ZERO + d);
        Self {
            warmup_end,
            end,
            window: window_length(duration, most),
        }
    }

    /// The measured part of a replication that runs to its end.
    pub(crate) fn measured_seconds(&self) -> f64 {
        self.end.since(self.warmup_end).as_secs_f64()
    }

    /// The number of whole windows before an instant, which is also the window that has it.
    pub(crate) fn window_of(&self, at: Instant) -> usize {
        (at.as_nanos() / self.window.as_nanos()) as usize
    }

    /// How many windows the whole run has; the last one may be cut by its end.
    pub(crate) fn windows(&self) -> usize {
        self.end.as_nanos().div_ceil(self.window.as_nanos()) as usize
    }
}

/// The shortest length of the form 1, 2 or 5 × 10^k ns that gives at most this many windows.
pub(crate) fn window_length(duration: Duration, most: u64) -> Duration {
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

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn windows_have_lengths_that_people_read() {
        let length = |s| window_length(Duration::from_secs_f64(s), MAX_WINDOWS).as_secs_f64();
        assert_eq!(length(600.0), 5.0);
        assert_eq!(length(60.0), 0.5);
        assert_eq!(length(1251.0), 10.0);
        assert_eq!(length(86_400.0), 500.0);
        assert_eq!(length(0.001), 5e-6);
        // 10,000 services: a tenth of the windows.
        let most = MAX_WINDOWS * MANY_SERVICES / 10_000;
        assert_eq!(
            window_length(Duration::from_secs(30), most),
            Duration::from_secs(2)
        );
    }

    proptest! {
        #[test]
        fn there_are_enough_windows_and_not_too_many(ns in 96..u64::MAX / 2) {
            let schedule = Schedule::new(Duration::from_nanos(ns), Duration::ZERO);
            prop_assert!((96..=240).contains(&schedule.windows()), "{} windows", schedule.windows());
        }
    }
}
