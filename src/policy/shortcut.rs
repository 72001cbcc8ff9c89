//! A shortcut through the most common pipelines, for calls that nothing holds up.
//!
//! Passing a layer costs a jump that the processor often mispredicts. If a pipeline has one constant timeout, and beside
//! it only fallbacks, one retry and one circuit breaker, the way is known, and only the layers with state are visited.

use crate::driver::TimerId;
use crate::frame::{Frame, Root};
use crate::layer::Layer;
use crate::outcome::Outcome;
use crate::pipeline::Pipeline;
use crate::retry::RetryLayer;
use crate::timeout::TimeoutLayer;
use clock::Instant;

/// Stands for a layer that is not there. Its frame is that of the call itself, which is written last.
const ABSENT: u8 = u8::MAX;

/// The positions of the layers in such a pipeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Shortcut {
    timeout: u8,
    retry: u8,
    breaker: u8,
    /// The retry again, if its budget counts calls that start, and calls that succeed.
    starts: u8,
    successes: u8,
}

impl Pipeline {
    /// `None` if the layers allow no shortcut.
    pub fn shortcut(&self) -> Option<Shortcut> {
        let [
            mut timeout,
            mut retry,
            mut breaker,
            mut starts,
            mut successes,
        ] = [ABSENT; 5];
        for (at, layer) in (0..=ABSENT).zip(&self.layers) {
            let position = match layer {
                Layer::Fallback(_) => continue,
                Layer::Timeout(layer) if layer.constant().is_some() => &mut timeout,
                Layer::CircuitBreaker(layer) if layer.is_single() => &mut breaker,
                Layer::Retry(layer) => {
                    [starts, successes] = layer
                        .budget_events()?
                        .map(|is| if is { at } else { ABSENT });
                    &mut retry
                }
                _ => return None,
            };
            if std::mem::replace(position, at) != ABSENT {
                return None;
            }
        }
        let fits = timeout != ABSENT && !self.is_hedged() && self.layers.len() < ABSENT.into();
        fits.then_some(Shortcut {
            timeout,
            retry,
            breaker,
            starts,
            successes,
        })
    }
}

impl Shortcut {
    /// The timer of the timeout.
    #[inline]
    pub fn timer(self) -> TimerId {
        self.timeout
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
