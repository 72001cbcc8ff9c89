//! What the breakers of single libraries do beyond the common settings. A plain breaker comes here only for a cancelled call.
//!
//! Hystrix allows one trial call in each `open_for`, even while the last one hangs. It opens with the first call after a
//! bad snapshot, and its snapshots count from its last closing. In gobreaker, the first failed trial call opens it again.
//! cockatiel lets other calls [wait](super::waiting) for its trial calls.
//!
//! A race in Hystrix can put the success that closes the breaker into a bucket of its own. That is not modelled.

use super::{CircuitBreaker, Permit, State};
use crate::config::{BreakerConfig, BreakerLibrary, Counts, Judged, Opens, Window as Calls};
use crate::outcome::OutcomeSet;
use crate::rejected::Rejected;
use crate::window::{Limits, Tally, Window};
use clock::{Duration, Instant};

/// When a call enters the window.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Counting {
    /// At its end.
    Ended,
    /// At its start, even if it is refused: see [`Counts::Started`].
    Started,
    /// When it is admitted, and its failure counts as of that time (gobreaker). With a single bucket, all counts and all
    /// calls in flight are forgotten after the `interval`.
    Admitted { interval: Option<Duration> },
}

impl Counting {
    pub(super) fn of(config: &BreakerConfig) -> Self {
        match config.window {
            Calls::Time { .. } if config.counts == Counts::Started => Self::Started,
            Calls::Time { length, buckets }
                if config.library == Some(BreakerLibrary::Gobreaker) =>
            {
                let interval = (buckets <= 1).then_some(length);
                Self::Admitted { interval }
            }
            _ => Self::Ended,
        }
    }

    pub(super) fn window(self, config: &BreakerConfig) -> Window {
        let calls = match self {
            // Only the breaker itself empties it.
            Self::Admitted { interval: Some(_) } => Calls::Time {
                length: Duration::MAX,
                buckets: 1,
            },
            _ => config.window,
        };
        Window::new(calls, config.alignment, config.minimum_calls)
    }
}

pub(super) fn is_plain(config: &BreakerConfig) -> bool {
    matches!(config.library, None | Some(BreakerLibrary::Resilience4j))
        && Counting::of(config) == Counting::Ended
        && config.ignore_on == OutcomeSet::NONE
        && config.failure_count.is_none()
}

pub(super) fn limits(config: &BreakerConfig) -> Limits {
    let mut limits = Limits {
        failure_rate: config.failure_rate,
        most_failures: u32::MAX,
        slow_rate: config.slow_call.map(|slow| slow.rate),
        opens: config.opens,
    };
    if let Some(count) = config.failure_count {
        limits.failure_rate = f64::INFINITY;
        limits.most_failures = count.saturating_sub(u32::from(config.opens == Opens::At));
    }
    // Sentinel opens above its threshold, or if all calls are slow.
    if config.library == Some(BreakerLibrary::AlibabaSentinel) {
        limits.slow_rate = limits.slow_rate.map(|rate| rate.min(1f64.next_down()));
    }
    limits
}

impl CircuitBreaker {
    /// Hystrix and Sentinel read a clock of whole milliseconds.
    pub(super) fn own_time(&self, now: Instant) -> Instant {
        match self.config.library {
            Some(BreakerLibrary::Hystrix | BreakerLibrary::AlibabaSentinel) => {
                Instant::from_nanos(now.as_nanos() / 1_000_000 * 1_000_000)
            }
            _ => now,
        }
    }

    #[inline(never)]
    pub(super) fn admit_by_library(&mut self, now: Instant) -> Result<Permit, Rejected> {
        let now = self.own_time(now);
        // Hystrix's first call.
        if self.since == Instant::NEVER {
            self.close(now);
        }
        self.advance(now);
        if self.is_tripped {
            self.open(now);
        }
        let permit = self.pass(now);
        let is_counted = match self.counting {
            Counting::Ended => false,
            Counting::Started => true,
            Counting::Admitted { .. } => permit.is_ok(),
        };
        if is_counted {
            self.window.add(now, now, Tally::one(false, false));
        }
        permit
    }

    /// A call has ended. It has not `failed` either way if it is ignored.
    #[inline(never)]
    pub(super) fn end_by_library(&mut self, now: Instant, permit: Permit, failed: Option<bool>) {
        let now = self.own_time(now);
        self.advance(now);
        let counts = self.counts(&permit);
        let Some(failed) = failed else {
            // In Resilience4j, a call from before half-open frees a place that it never had.
            let is_any_call = counts && self.config.library == Some(BreakerLibrary::Resilience4j);
            if let State::HalfOpen { admitted, .. } = &mut self.state
                && (permit.epoch == self.epoch || is_any_call)
            {
                *admitted -= 1;
            }
            return;
        };
        if !counts {
            return;
        }
        let slow = now.since(permit.admitted) > self.slow_from;
        let is_bad = failed || slow;
        if self.counting != Counting::Ended {
            let then = match self.counting {
                Counting::Started => now,
                _ => permit.admitted,
            };
            let end = Tally {
                total: 0,
                ..Tally::one(failed, slow)
            };
            self.window.add(now, then, end);
        }
        let needs_all_probes = self.config.library == Some(BreakerLibrary::Gobreaker)
            || self.config.failure_count.is_some();
        match self.state {
            State::Closed if self.counting != Counting::Ended => {
                let is_judged = is_bad || self.config.judged == Judged::EveryCall;
                if is_judged && self.window.is_bad(now, self.limits) {
                    self.open(now);
                }
            }
            State::HalfOpen { .. } if failed && needs_all_probes => self.reopen(now),
            // In cockatiel, only the success of a trial call closes it.
            State::HalfOpen { .. }
                if !is_bad
                    && permit.epoch != self.epoch
                    && self.config.library == Some(BreakerLibrary::Cockatiel) => {}
            // Any success closes Hystrix, also that of a call from before it opened.
            State::Open { .. } | State::HalfOpen { .. }
                if !is_bad && self.config.library == Some(BreakerLibrary::Hystrix) =>
            {
                self.close(now);
                self.count(now, failed, slow);
            }
            _ => self.count(now, failed, slow),
        }
    }
}
