//! Circuit breaker: closed, open, half-open, with the behaviour of Resilience4j, Polly or Hystrix.
//!
//! While closed, it records calls in a window, and opens if too many failed or were slow. While open, it
//! refuses calls until its time has passed. While half-open, it admits a fixed number of probes, and decides by
//! the first calls that end. [`BreakerConfig`] selects the details in which the three implementations differ.

mod layer;

use crate::config::{
    BreakerConfig, Counts, EndOfOpen, Extended, Judged, Late, Released, Window as Calls,
};
use crate::outcome::{Outcome, OutcomeSet};
use crate::rejected::Rejected;
use crate::window::{Limits, Tally, Window};
use clock::{Duration, Instant};
pub(crate) use layer::BreakerLayer;

/// A circuit breaker.
///
/// Every permit has to be returned: by [`record`](Self::record) with the outcome of the call, or by
/// [`release`](Self::release) if there is none.
///
/// With a window of `n` consecutive failures and `slow_call`, `n` consecutive slow calls open the breaker as
/// well; probes are always judged by `failure_rate` and the rate of slow calls.
///
/// A breaker that is evaluated at fixed times ([`Judged::Every`]) has no timer: the next call of a method
/// catches up with these times. A call at exactly such a time comes after the evaluation.
#[derive(Clone, Debug)]
pub struct CircuitBreaker {
    limits: Limits,
    slow_from: Duration,
    failure_on: OutcomeSet,
    judged: Judged,
    /// Calls count when they start: see [`Counts::Started`].
    counts_starts: bool,
    late: Late,
    released: Released,
    end_of_open: EndOfOpen,
    open_for: Duration,
    probes: u32,
    judged_by: u32,
    window: Window,
    state: State,
    /// Counts the changes of state, skipping 0; a permit carries the epoch that it was given in.
    epoch: u32,
    /// When it is judged next, in nanoseconds; [`NEVER`] unless it is closed and judged at fixed
    /// times.
    evaluate_at: u64,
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
        /// Probes admitted, minus those returned.
        admitted: u32,
        /// Calls that have ended while it is half-open.
        ended: Tally,
    },
}

impl CircuitBreaker {
    /// Creates a closed breaker with an empty window. `config.scope` is ignored: it is for callers that keep
    /// several.
    pub fn new(config: &BreakerConfig) -> Self {
        Self::extended(&(*config).into())
    }

    /// The same with options.
    pub fn extended(Extended { config, options }: &Extended<BreakerConfig>) -> Self {
        let probes = config.half_open_calls.max(1);
        Self {
            limits: Limits {
                failure_rate: config.failure_rate,
                slow_rate: config.slow_call.map(|slow| slow.rate),
                opens: options.opens,
            },
            slow_from: config
                .slow_call
                .map_or(Duration::MAX, |slow| slow.longer_than),
            failure_on: config.failure_on,
            judged: config.judged,
            counts_starts: options.counts == Counts::Started
                && matches!(config.window, Calls::Time { .. }),
            late: config.late,
            released: config.released,
            end_of_open: config.end_of_open,
            open_for: config.open_for,
            probes,
            judged_by: config.half_open_minimum.unwrap_or(probes).clamp(1, probes),
            window: Window::new(config.window, config.alignment, config.minimum_calls),
            state: State::Closed,
            epoch: 1,
            evaluate_at: next_evaluation(config.judged, Instant::ZERO).unwrap_or(NEVER),
        }
    }

    /// Requests a permit for a call.
    ///
    /// # Errors
    ///
    /// [`Rejected`] while the breaker is open (with the time at which it ends), and while it is half-open
    /// without a free probe (which then depends on the end of another one).
    #[inline(always)]
    pub fn admit(&mut self, now: Instant) -> Result<Permit, Rejected> {
        self.advance(now);
        if self.counts_starts {
            core::hint::cold_path();
            let start = Tally {
                total: 1,
                ..Tally::default()
            };
            self.window.add(now, start);
        }
        match &mut self.state {
            State::Closed => {}
            State::Open { ends } => {
                if ends.is_none_or(|ends| now < ends) {
                    return Err(Rejected { retry_at: *ends });
                }
                self.transition_to(State::HalfOpen {
                    admitted: 1,
                    ended: Tally::default(),
                });
            }
            State::HalfOpen { admitted, .. } => {
                if *admitted >= self.probes {
                    return Err(Rejected { retry_at: None });
                }
                *admitted += 1;
            }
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
        self.end(now, permit, self.failure_on.contains(outcome));
    }

    #[inline(always)]
    fn end(&mut self, now: Instant, permit: Permit, failed: bool) {
        self.advance(now);
        if self.counts(&permit) {
            let slow = now.since(permit.admitted) > self.slow_from;
            self.count(now, failed, slow);
        }
    }

    /// A call was given up, and its outcome is unknown: see [`Released`].
    pub fn release(&mut self, now: Instant, permit: Permit) {
        self.advance(now);
        let counts = self.counts(&permit);
        match (self.released, &mut self.state) {
            (Released::GivesBack, State::HalfOpen { admitted, .. })
                if permit.epoch == self.epoch =>
            {
                *admitted -= 1;
            }
            (Released::Succeeds, _) if counts => {
                let slow = now.since(permit.admitted) > self.slow_from;
                self.count(now, false, slow);
            }
            (Released::Reopens, State::HalfOpen { .. }) if counts => self.open(now),
            _ => {}
        }
    }

    /// The state that a call would meet now: an open breaker whose time has passed is half-open.
    #[inline]
    pub fn state(&mut self, now: Instant) -> BreakerState {
        self.advance(now);
        match self.state {
            State::Open { ends: Some(ends) } if now >= ends => BreakerState::HalfOpen,
            _ => self.last_state(),
        }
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
        permit.epoch == self.epoch || self.late == Late::Counts
    }

    // Inlined for the caller that is on the path of every call.
    #[inline(always)]
    fn count(&mut self, now: Instant, failed: bool, slow: bool) {
        if self.counts_starts {
            let end = Tally {
                total: 0,
                ..Tally::one(failed, slow)
            };
            self.window.add(now, end);
        }
        match &mut self.state {
            State::Closed if self.counts_starts => {
                if (failed || slow || self.judged == Judged::EveryCall)
                    && self.window.is_bad(now, self.limits)
                {
                    self.open(now);
                }
            }
            State::Closed => {
                let is_judged = match self.judged {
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
                        self.open(now);
                    } else {
                        self.close(now);
                    }
                }
            }
            State::Open { .. } => {}
        }
    }

    /// Catches up with the fixed times up to `now`.
    #[inline]
    fn advance(&mut self, now: Instant) {
        if now.as_nanos() >= self.evaluate_at {
            self.evaluate_past(now);
        }
    }

    /// Evaluates the window at each fixed time up to `now`: the first time with all recorded calls, later ones
    /// with those that are still in the window. Nothing changes in between.
    #[cold]
    fn evaluate_past(&mut self, now: Instant) {
        if self.evaluate_at == NEVER {
            // The clock ends here.
            return;
        }
        let mut at = self.evaluate_at;
        while at <= now.as_nanos() {
            let before = Instant::from_nanos(at - 1);
            if self.window.is_bad(before, self.limits) {
                return self.open(Instant::from_nanos(at));
            }
            let change = self.window.next_change(before).map(Instant::from_nanos);
            match change.and_then(|change| next_evaluation(self.judged, change)) {
                Some(next) => at = next,
                None => break,
            }
        }
        self.evaluate_at = next_evaluation(self.judged, now).unwrap_or(NEVER);
    }

    #[cold]
    fn open(&mut self, now: Instant) {
        let ends = now
            .checked_add(self.open_for)
            .and_then(|end| match self.end_of_open {
                EndOfOpen::At => Some(end),
                EndOfOpen::After => end.checked_add(Duration::from_nanos(1)),
            });
        self.transition_to(State::Open { ends });
        self.evaluate_at = NEVER;
    }

    #[cold]
    fn close(&mut self, now: Instant) {
        if !self.counts_starts {
            self.window.clear();
        }
        self.transition_to(State::Closed);
        self.evaluate_at = next_evaluation(self.judged, now).unwrap_or(NEVER);
    }

    fn transition_to(&mut self, state: State) {
        self.state = state;
        self.epoch = self.epoch.checked_add(1).unwrap_or(1);
    }

    /// Whether no probe is in flight. If late calls count, they may have taken the place of probes.
    #[cfg(test)]
    fn is_idle(&self) -> bool {
        match (self.state, self.late) {
            (State::HalfOpen { admitted, ended }, Late::Ignored) => admitted == ended.total,
            (State::HalfOpen { admitted, ended }, Late::Counts) => admitted <= ended.total,
            _ => true,
        }
    }
}

/// The first of the fixed times after `now`, in nanoseconds.
fn next_evaluation(judged: Judged, now: Instant) -> Option<u64> {
    let Judged::Every(span) = judged else {
        return None;
    };
    let span = span.as_nanos().max(1);
    (now.as_nanos() / span).checked_add(1)?.checked_mul(span)
}

#[cfg(test)]
mod plain;
#[cfg(test)]
mod stacks;
#[cfg(test)]
mod tests;
