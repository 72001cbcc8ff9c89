//! A shortcut through the most common pipelines.
//!
//! Passing a layer costs a jump that the processor often mispredicts. If a pipeline has one or two constant timeouts, and
//! beside them only fallbacks, one retry and one circuit breaker, the way is known, and only the layers with state are visited.
//! For a call that succeeds at once, their order does not matter. For a failure they must be in the usual one: fallbacks,
//! retry, breaker, timeout.

mod turn;

pub use turn::Turn;

use crate::config::{
    BreakerConfig, BreakerLibrary, Depositors, FallbackConfig, LayerConfig, Resends, RetryBudget,
    RetryConfig, RetryLibrary, Scope, Span, TimeoutConfig, TimeoutKind,
};
use crate::driver::TimerId;
use crate::frame::{Frame, Root};
use crate::layer::Layer;
use crate::outcome::Outcome;
use crate::pipeline::Pipeline;
use crate::retry::RetryLayer;
use crate::timeout::TimeoutLayer;
use clock::Instant;

/// The position of a layer that is absent. It names the call's own frame, which is overwritten last.
const ABSENT: u8 = u8::MAX;

/// The positions of the layers in such a pipeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Shortcut {
    timeout: u8,
    /// Of two timeouts, the outer one.
    outer_timeout: u8,
    retry: u8,
    breaker: u8,
    /// The position of the retry if its budget counts calls that start; the same for calls that succeed.
    starts: u8,
    successes: u8,
    is_in_usual_order: bool,
}

impl Pipeline {
    /// `None` if the layers allow none.
    pub fn shortcut(&self) -> Option<Shortcut> {
        self.shortcut
    }
}

/// Whether a retry does nothing for a call whose first attempt succeeds, except to tell its budget.
fn is_plain_retry(config: &RetryConfig) -> bool {
    let RetryConfig {
        attempts: _,
        backoff: _,
        jitter: _,
        retry_on: _,
        resends,
        budget: _,
        heed: _,
        throttled_initial: _,
        pause_when_exhausted: _,
        adaptive,
        repicks,
        once_per_instance: _,
        same_instance,
        moves_last_attempt: _,
        library,
    } = config;
    adaptive.is_none()
        && *repicks == 0
        && !same_instance
        && *resends == Resends::All
        && *library != Some(RetryLibrary::Finagle)
}

/// Whether a circuit breaker needs nothing but to admit a call and to record its outcome.
fn is_plain_breaker(config: &BreakerConfig) -> bool {
    let BreakerConfig {
        window: _,
        failure_rate: _,
        minimum_calls: _,
        slow_call: _,
        open_for: _,
        half_open_calls: _,
        half_open_minimum: _,
        end_of_open: _,
        judged: _,
        alignment: _,
        failure_on: _,
        late: _,
        released: _,
        scope,
        opens: _,
        counts: _,
        failure_count: _,
        ignore_on: _,
        open_factor: _,
        max_open_for: _,
        automatic_half_open: _,
        max_half_open: _,
        closes_after_max_half_open: _,
        library,
    } = config;
    *scope == Scope::Service && *library != Some(BreakerLibrary::Cockatiel)
}

impl Shortcut {
    /// `None` if these layers allow none. Their settings are taken apart without `..`, so that a new one does not
    /// compile before it is considered here.
    pub(crate) fn of(layers: &[LayerConfig]) -> Option<Self> {
        let mut way = Self {
            timeout: ABSENT,
            outer_timeout: ABSENT,
            retry: ABSENT,
            breaker: ABSENT,
            starts: ABSENT,
            successes: ABSENT,
            is_in_usual_order: layers.is_sorted_by_key(|layer| match layer {
                LayerConfig::Fallback(_) => 0,
                LayerConfig::Retry(_) => 1,
                LayerConfig::CircuitBreaker(_) => 2,
                _ => 3,
            }),
        };
        for (at, config) in (0..=ABSENT).zip(layers) {
            let position = match config {
                LayerConfig::Fallback(FallbackConfig { on: _, call: None }) => continue,
                LayerConfig::Timeout(TimeoutConfig {
                    after: Span::Constant(_),
                    kind: TimeoutKind::Cancelling | TimeoutKind::Deadline,
                }) if way.outer_timeout == ABSENT => {
                    way.outer_timeout = std::mem::replace(&mut way.timeout, at);
                    continue;
                }
                LayerConfig::CircuitBreaker(breaker) if is_plain_breaker(breaker) => {
                    &mut way.breaker
                }
                LayerConfig::Retry(retry) if is_plain_retry(retry) => {
                    if let Some(budget) = retry.budget {
                        way.starts = at;
                        if !matches!(
                            budget,
                            RetryBudget::Ratio {
                                depositors: Depositors::Calls,
                                ..
                            }
                        ) {
                            way.successes = at;
                        }
                    }
                    &mut way.retry
                }
                _ => return None,
            };
            if std::mem::replace(position, at) != ABSENT {
                return None;
            }
        }
        way.is_in_usual_order &= way.outer_timeout == ABSENT;
        (way.timeout != ABSENT && layers.len() < ABSENT.into()).then_some(way)
    }

    /// The timer of the timeout.
    #[inline]
    pub fn timer(self) -> TimerId {
        self.timeout
    }

    /// The timer of a second timeout, outside of the first. It is set and cancelled with [`timer`](Self::timer), before it.
    #[inline]
    pub fn outer_timer(self) -> Option<TimerId> {
        (self.outer_timeout != ABSENT).then_some(self.outer_timeout)
    }

    /// Does what [`Pipeline::start`] would, whatever the frames contain. The driver then sets [`timer`](Self::timer), and
    /// sends attempt 0. Returns `false`, without starting the call, unless the circuit breaker is closed.
    #[inline(always)]
    pub fn start(&self, pipeline: &mut Pipeline, now: Instant, call: &mut [Frame]) -> bool {
        if let Some(Layer::CircuitBreaker(breaker)) = layer(pipeline, self.breaker)
            && !breaker.admit_if_closed(now, &mut call[frame(self.breaker)])
        {
            return false;
        }
        if let Some(Layer::Retry(retry)) = layer(pipeline, self.starts) {
            retry.count_start(now);
        }
        call[frame(self.retry)] = RetryLayer::first_run(0);
        call[frame(self.timeout)] = TimeoutLayer::armed();
        call[frame(self.outer_timeout)] = TimeoutLayer::armed();
        let mut root = Frame::default();
        Root(&mut root).send();
        call[0] = root;
        true
    }

    /// Does what [`Pipeline::on_attempt_end`] would if the attempt in flight has succeeded. The driver then cancels the
    /// timer, and ends the call with success. Returns whether the state of a circuit breaker has changed.
    #[inline(always)]
    pub fn succeed(&self, pipeline: &mut Pipeline, now: Instant, call: &mut [Frame]) -> bool {
        if let Some(Layer::Retry(retry)) = layer(pipeline, self.successes) {
            retry.end(now, Outcome::Success, &mut call[frame(self.retry)]);
        }
        let Some(Layer::CircuitBreaker(breaker)) = layer(pipeline, self.breaker) else {
            return false;
        };
        let before = breaker.counts();
        breaker.record(now, Outcome::Success, false, &mut call[frame(self.breaker)]);
        breaker.counts() != before
    }

    /// Whether [`succeed`](Self::succeed) has anything to do.
    #[inline]
    pub fn counts_successes(&self) -> bool {
        self.successes & self.breaker != ABSENT
    }
}

#[inline(always)]
fn layer(pipeline: &mut Pipeline, position: u8) -> Option<&mut Layer> {
    pipeline.layers.get_mut(usize::from(position))
}

#[inline(always)]
fn frame(position: u8) -> usize {
    position.wrapping_add(1).into()
}

#[cfg(test)]
mod tests;
