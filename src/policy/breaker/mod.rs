//! Circuit breaker: closed, open, half-open.
//!
//! While closed, it records calls in a window, and opens if too many failed or were slow. While open, it
//! refuses calls until its time has passed. While half-open, it admits a fixed number of probes, and decides by
//! the first calls that end. [`BreakerConfig`] selects the details in which libraries differ. [`libraries`] has the
//! rules that only one of them follows, and [`transitions`] the changes of state.

mod layer;
mod libraries;
mod transitions;
mod waiting;

use crate::config::{BreakerConfig, Judged, Late, Released};
use crate::outcome::{Outcome, OutcomeSet};
use crate::rejected::Rejected;
use crate::window::{Limits, Tally, Window};
use clock::{Duration, Instant};
pub(crate) use layer::BreakerLayer;
use libraries::Counting;

/// A circuit breaker.
///
/// Every permit has to be returned: by [`record`](Self::record) with the outcome of the call, or by
/// [`release`](Self::release) if there is none.
///
/// With a window of `n` consecutive failures and `slow_call`, `n` consecutive slow calls open the breaker as
/// well; probes are always judged by `failure_rate` and the rate of slow calls.
///
/// A breaker has no timer: the next call of a method catches up with what was due at fixed times. A call at exactly
/// the time of an evaluation ([`Judged::Every`]) comes after that.
#[derive(Clone, Debug)]
pub struct CircuitBreaker {
    config: BreakerConfig,
    limits: Limits,
    slow_from: Duration,
    counting: Counting,
    /// Whether none of the rules in [`libraries`] applies.
    is_plain: bool,
    probes: u32,
    judged_by: u32,
    window: Window,
    state: State,
    /// Counts the changes of state, skipping 0; a permit carries the epoch that it was given in.
    epoch: u32,
    /// When the state began. While it is closed, its window and its evaluations may count from then.
    since: Instant,
    /// How long it is open this time, or was the last time.
    current_open_for: Duration,
    /// Hystrix: whether the last evaluation was bad, so that the next call opens it.
    is_tripped: bool,
    /// When something is due without a call, in nanoseconds; otherwise [`NEVER`].
    due: u64,
}

const NEVER: u64 = u64::MAX;

/// What a circuit breaker does with a call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum BreakerState {
    /// Lets it through.
    Closed,
    /// Refuses it.
    Open,
    /// Lets it through as a probe, as long as there are probes left.
    HalfOpen,
}

/// Permission for one call, which has to be returned.
#[derive(PartialEq, Eq, Debug)]
#[must_use = "a permit must be recorded or released"]
pub struct Permit {
    epoch: u32,
    admitted: Instant,
}

#[derive(Clone, Copy, Debug)]
enum State {
    Closed,
    Open {
        /// When the first probe may pass; `None`: never.
        ends: Option<Instant>,
    },
    HalfOpen {
        /// Probes admitted, minus those returned; Resilience4j returns more than it has admitted.
        admitted: i64,
        /// Calls that have ended while it is half-open.
        ended: Tally,
    },
}

impl CircuitBreaker {
    /// Creates a closed breaker with an empty window. `config.scope` is ignored: it is for callers that keep
    /// several.
    pub fn new(config: &BreakerConfig) -> Self {
        let probes = config.half_open_calls.max(1);
        let counting = Counting::of(config);
        let mut breaker = Self {
            config: *config,
            limits: libraries::limits(config),
            slow_from: config
                .slow_call
                .map_or(Duration::MAX, |slow| slow.longer_than),
            counting,
            is_plain: libraries::is_plain(config),
            probes,
            judged_by: config.half_open_minimum.unwrap_or(probes).clamp(1, probes),
            window: counting.window(config),
            state: State::Closed,
            epoch: 1,
            since: Instant::ZERO,
            current_open_for: config.open_for,
            is_tripped: false,
            due: NEVER,
        };
        breaker.start();
        breaker
    }

    /// Requests a permit for a call.
    ///
    /// # Errors
    ///
    /// [`Rejected`] while the breaker is open (with the time at which it ends), and while it is half-open
    /// without a free probe (which then depends on the end of another one).
    #[inline(always)]
    pub fn admit(&mut self, now: Instant) -> Result<Permit, Rejected> {
        if !self.is_plain {
            return self.admit_by_library(now);
        }
        self.advance(now);
        self.pass(now)
    }

    /// Gives a permit if the state allows it.
    #[inline(always)]
    fn pass(&mut self, now: Instant) -> Result<Permit, Rejected> {
        if let State::Open { ends } = self.state {
            if ends.is_none_or(|ends| now < ends) {
                return Err(Rejected { retry_at: ends });
            }
            self.half_open(now);
        }
        if let State::HalfOpen { admitted, .. } = &mut self.state {
            if *admitted >= self.probes.into() {
                return Err(Rejected { retry_at: None });
            }
            *admitted += 1;
        }
        Ok(Permit {
            epoch: self.epoch,
            admitted: now,
        })
    }

    /// A call has ended. It is slow if it took strictly longer than `longer_than` since it was admitted, and a
    /// failure if `failure_on` contains its outcome.
    #[inline]
    pub fn record(&mut self, now: Instant, permit: Permit, outcome: Outcome) {
        self.end(now, permit, |outcomes| outcomes.contains(outcome));
    }

    #[inline(always)]
    fn end(&mut self, now: Instant, permit: Permit, is_among: impl Fn(OutcomeSet) -> bool) {
        let failed = is_among(self.config.failure_on);
        if !self.is_plain {
            let is_ignored = is_among(self.config.ignore_on);
            return self.end_by_library(now, permit, (!is_ignored).then_some(failed));
        }
        self.advance(now);
        if self.counts(&permit) {
            let slow = now.since(permit.admitted) > self.slow_from;
            self.count(now, failed, slow);
        }
    }

    /// A call was given up, and its outcome is unknown: see [`Released`].
    pub fn release(&mut self, now: Instant, permit: Permit) {
        match self.config.released {
            Released::Fails => {
                self.end(now, permit, |outcomes| outcomes.contains(Outcome::Timeout));
            }
            Released::GivesBack => self.end_by_library(now, permit, None),
            Released::Succeeds => self.end_by_library(now, permit, Some(false)),
            Released::Reopens => {
                let now = self.own_time(now);
                self.advance(now);
                if self.counts(&permit) && matches!(self.state, State::HalfOpen { .. }) {
                    self.reopen(now);
                }
            }
        }
    }

    /// The state that a call would meet now: an open breaker whose time has passed is half-open.
    #[inline]
    pub fn state(&mut self, now: Instant) -> BreakerState {
        let now = if self.is_plain {
            now
        } else {
            self.own_time(now)
        };
        self.advance(now);
        match self.state {
            State::Open { ends: Some(ends) } if now >= ends => BreakerState::HalfOpen,
            State::Closed if self.is_tripped => BreakerState::Open,
            _ => self.last_state(),
        }
    }

    /// Whether it is half-open, and has admitted all of its probes.
    fn awaits_probes(&self) -> bool {
        matches!(self.state, State::HalfOpen { admitted, .. } if admitted >= self.probes.into())
    }

    /// The state after the last call of a method.
    #[inline]
    fn last_state(&self) -> BreakerState {
        match self.state {
            State::Closed => BreakerState::Closed,
            State::Open { .. } => BreakerState::Open,
            State::HalfOpen { .. } => BreakerState::HalfOpen,
        }
    }

    #[inline]
    fn counts(&self, permit: &Permit) -> bool {
        permit.epoch == self.epoch || self.config.late == Late::Counts
    }

    // Inlined for the caller that is on the path of every call.
    #[inline(always)]
    fn count(&mut self, now: Instant, failed: bool, slow: bool) {
        match &mut self.state {
            State::Closed => {
                let is_judged = match self.config.judged {
                    Judged::EveryCall => true,
                    Judged::OnFailure => failed || slow,
                    Judged::Every(_) => false,
                };
                let limits = is_judged.then_some(self.limits);
                if self.window.record(now, failed, slow, limits) {
                    self.open(now);
                }
            }
            State::HalfOpen { ended, .. } => {
                *ended += Tally::one(failed, slow);
                if ended.total >= self.judged_by {
                    if ended.exceeds(self.limits) {
                        self.reopen(now);
                    } else {
                        self.close(now);
                    }
                }
            }
            State::Open { .. } => {}
        }
    }

    /// Whether no probe is in flight. If late calls count, they may have taken the place of probes.
    #[cfg(test)]
    fn is_idle(&self) -> bool {
        match (self.state, self.config.late) {
            (State::HalfOpen { admitted, ended }, Late::Ignored) => {
                admitted == i64::from(ended.total)
            }
            (State::HalfOpen { admitted, ended }, Late::Counts) => {
                admitted <= i64::from(ended.total)
            }
            _ => true,
        }
    }
}

#[cfg(test)]
mod plain;
#[cfg(test)]
mod stacks;
#[cfg(test)]
mod tests;
