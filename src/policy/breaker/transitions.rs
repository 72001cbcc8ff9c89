//! A breaker's changes of state, and those that are due at fixed times.

use super::libraries::Counting;
use super::{CircuitBreaker, NEVER, State};
use crate::config::{BreakerLibrary, EndOfOpen, Judged};
use crate::window::Tally;
use clock::{Duration, Instant};

/// Resilience4j has no shorter limit. It also bounds how often an idle breaker goes from open to half-open and back.
const MIN_HALF_OPEN: Duration = Duration::from_millis(1);

/// The first nanosecond at which more than this time has passed.
fn after(since: Instant, span: Duration) -> u64 {
    (since + span).as_nanos().saturating_add(1)
}

impl CircuitBreaker {
    /// A new breaker is closed. Hystrix creates its own only for the first call.
    pub(super) fn start(&mut self) {
        if self.config.library == Some(BreakerLibrary::Hystrix) {
            self.since = Instant::NEVER;
        } else {
            self.due = self.due_when_closed(Instant::ZERO);
        }
    }

    /// Opens a closed breaker.
    #[cold]
    pub(super) fn open(&mut self, now: Instant) {
        self.open_during(now, self.config.open_for);
    }

    /// Opens a half-open breaker. Hystrix allows a probe in each open time, however long the last one took.
    #[cold]
    pub(super) fn reopen(&mut self, now: Instant) {
        let mut span = self.current_open_for;
        if let Some(factor) = self.config.open_factor {
            span = span.mul_f64(factor);
            if self.config.library == Some(BreakerLibrary::Resilience4j) {
                span = Duration::from_millis(span.as_nanos() / 1_000_000).max(self.config.open_for);
            }
        }
        match self.config.library {
            Some(BreakerLibrary::Hystrix) if self.config.max_half_open.is_none() => {
                self.open_during(self.since, span);
            }
            _ => self.open_during(now, span),
        }
    }

    fn open_during(&mut self, now: Instant, span: Duration) {
        self.current_open_for = self.config.max_open_for.map_or(span, |max| span.min(max));
        let ends =
            now.checked_add(self.current_open_for)
                .and_then(|end| match self.config.end_of_open {
                    EndOfOpen::At => Some(end),
                    EndOfOpen::After => end.checked_add(Duration::from_nanos(1)),
                });
        self.transition_to(now, State::Open { ends });
        if let Some(ends) = ends.filter(|_| self.config.automatic_half_open) {
            self.due = ends.as_nanos();
        }
    }

    #[cold]
    pub(super) fn half_open(&mut self, now: Instant) {
        let (admitted, ended) = (0, Tally::default());
        self.transition_to(now, State::HalfOpen { admitted, ended });
        self.due = match self.config.max_half_open {
            Some(limit) => after(now, limit.max(MIN_HALF_OPEN)),
            None if self.config.library == Some(BreakerLibrary::Hystrix) => {
                after(now, self.current_open_for)
            }
            None => NEVER,
        };
    }

    #[cold]
    pub(super) fn close(&mut self, now: Instant) {
        match self.config.library {
            Some(BreakerLibrary::Hystrix | BreakerLibrary::Gobreaker) => self.window.restart(now),
            _ if self.counting == Counting::Started => {}
            _ => self.window.clear(),
        }
        self.transition_to(now, State::Closed);
        self.due = self.due_when_closed(now);
    }

    pub(super) fn transition_to(&mut self, now: Instant, state: State) {
        (self.state, self.since, self.due, self.is_tripped) = (state, now, NEVER, false);
        self.epoch = self.epoch.checked_add(1).unwrap_or(1);
    }

    /// Catches up with what was due until `now`.
    #[inline]
    pub(super) fn advance(&mut self, now: Instant) {
        if now.as_nanos() >= self.due {
            self.catch_up(now);
        }
    }

    #[cold]
    fn catch_up(&mut self, now: Instant) {
        while now.as_nanos() >= self.due && self.due != NEVER {
            let just_before = Instant::from_nanos(self.due.saturating_sub(1));
            match (self.state, self.counting) {
                // gobreaker begins a new interval with the first event after the last one.
                (State::Closed, Counting::Admitted { interval: Some(_) }) => self.close(now),
                (State::Closed, _) => self.evaluate_until(now),
                (State::Open { .. }, _) => self.half_open(self.since + self.current_open_for),
                _ if self.config.max_half_open.is_some() => {
                    if self.config.closes_after_max_half_open {
                        self.close(just_before);
                    } else {
                        self.reopen(just_before);
                    }
                }
                // Hystrix's probe is still in flight, and the next one may begin.
                _ => {
                    let ends = Some(just_before);
                    self.transition_to(just_before, State::Open { ends });
                }
            }
        }
    }

    /// Evaluates the window at each fixed time up to `now`: the first time with all recorded calls, later ones
    /// with those that are still in the window. Nothing changes in between.
    fn evaluate_until(&mut self, now: Instant) {
        let mut at = self.due;
        self.due = self.due_when_closed(now);
        if let (Some(BreakerLibrary::Hystrix), Judged::Every(span)) =
            (self.config.library, self.config.judged)
        {
            let before_last = self.due.saturating_sub(span.as_nanos() + 1).max(at - 1);
            self.is_tripped = (self.window).is_bad(Instant::from_nanos(before_last), self.limits);
            return;
        }
        while at <= now.as_nanos() && at != NEVER {
            let before = Instant::from_nanos(at - 1);
            if self.window.is_bad(before, self.limits) {
                return self.open(Instant::from_nanos(at));
            }
            let change = self.window.next_change(before).map(Instant::from_nanos);
            at = change.map_or(NEVER, |change| self.due_when_closed(change));
        }
    }

    /// The first time after `now` at which a closed breaker is evaluated or forgets its counts.
    fn due_when_closed(&self, now: Instant) -> u64 {
        match (self.counting, self.config.judged) {
            (
                Counting::Admitted {
                    interval: Some(interval),
                },
                _,
            ) => after(self.since, interval),
            (_, Judged::Every(span)) => {
                let origin = match self.config.library {
                    Some(BreakerLibrary::Hystrix) => self.since.as_nanos(),
                    _ => 0,
                };
                let span = span.as_nanos().max(1);
                let spans = (now.as_nanos().saturating_sub(origin) / span).saturating_add(1);
                spans.saturating_mul(span).saturating_add(origin)
            }
            _ => NEVER,
        }
    }
}
