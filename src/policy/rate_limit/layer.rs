//! The rate limit as a layer of a pipeline.

use super::RateLimiter;
use crate::config::{LimiterLibrary, RateAlgorithm, RateLimitConfig};
use crate::driver::{Action, Env, Sink, TimerId};
use crate::frame::{Frame, Root};
use crate::layer::{Descend, Fired};
use crate::outcome::Outcome;
use crate::scoped::Scoped;
use clock::{Duration, Instant};

/// The frame's state of a waiting call is this plus its lane; the frame's word is the slot.
const WAITING: u32 = 1;

/// The frame's state of a call that waits for its refusal; above every lane.
const REFUSED: u32 = u32::MAX;

/// The frame's state of a call that Sentinel's flow rule has counted; the frame's word is the time at which it passed.
const COUNTED: u32 = REFUSED - 1;

#[derive(Clone, Debug)]
pub(crate) struct RateLimitLayer {
    limiters: Scoped<RateLimiter>,
    has_keys: bool,
    /// The driver's distribution of the tokens that a call takes.
    cost: Option<u32>,
    patience: Duration,
    /// Whether a call that gets no slot in time is refused only after `max_wait`. Resilience4j's limiter blocks
    /// the thread that long (`AtomicRateLimiter.java`).
    refuses_late: bool,
    /// Whether a call counts only if no layer inside refuses it. Sentinel counts a call after all of its rules have let it
    /// pass (`StatisticSlot.java`).
    forgets_refused: bool,
}

impl RateLimitLayer {
    pub(crate) fn new(config: &RateLimitConfig, instances: u32) -> Self {
        let initial_state = RateLimiter::of_layer(config);
        Self {
            limiters: Scoped::new(config.scope, instances, initial_state),
            has_keys: config.keys.is_some(),
            cost: config.cost,
            patience: config.patience(),
            refuses_late: matches!(config.algorithm, RateAlgorithm::Cycles { .. })
                && !config.max_wait.is_zero(),
            forgets_refused: config.library == Some(LimiterLibrary::AlibabaSentinel),
        }
    }

    #[inline]
    pub(crate) fn admit(
        &mut self,
        id: TimerId,
        now: Instant,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Descend {
        let Some(index) = self.limiters.select(root, env) else {
            return Descend::Pass;
        };
        let key = if self.has_keys { env.key() } else { 0 };
        let tokens = self.cost.map(|source| env.cost(source));
        let limiter = self.limiters.get(index);
        match limiter.reserve_tokens(key, now, self.patience, tokens) {
            Ok(turn) if turn <= now => {
                if self.forgets_refused {
                    *frame = Frame {
                        state: COUNTED,
                        index,
                        word: now.as_nanos(),
                    };
                }
                Descend::Pass
            }
            Ok(turn) => {
                *frame = Frame {
                    state: WAITING + limiter.lane(key),
                    index,
                    word: turn.as_nanos(),
                };
                out.push(Action::SetTimer(id, turn));
                Descend::Wait
            }
            Err(_) if self.refuses_late => {
                frame.state = REFUSED;
                out.push(Action::SetTimer(id, now + self.patience));
                Descend::Wait
            }
            Err(_) => Descend::Refuse,
        }
    }

    /// The call is on its way out. It `is_refused` if one of the layers inside has turned it back.
    #[inline]
    pub(crate) fn record(
        &mut self,
        now: Instant,
        is_refused: bool,
        frame: &mut Frame,
        env: &mut impl Env,
    ) {
        if frame.state != COUNTED {
            return;
        }
        let Frame { index, word, .. } = core::mem::take(frame);
        // A later refusal follows a wait or an attempt, so the call had passed Sentinel's rules.
        if is_refused && word == now.as_nanos() {
            let key = if self.has_keys { env.key() } else { 0 };
            self.limiters.get(index).forget_pass(key, now);
        }
    }

    pub(crate) fn fire(&self, id: TimerId, frame: &mut Frame, out: &mut impl Sink) -> Fired {
        match frame.state {
            COUNTED => Fired::Stale,
            REFUSED => {
                *frame = Frame::default();
                out.turned_back(id);
                Fired::GiveUp(Outcome::Rejected)
            }
            WAITING.. if self.forgets_refused => {
                frame.state = COUNTED;
                Fired::Descend
            }
            WAITING.. => {
                *frame = Frame::default();
                Fired::Descend
            }
            _ => Fired::Stale,
        }
    }

    /// The slot of a waiting call becomes free for another one.
    pub(crate) fn release(&mut self, id: TimerId, frame: &mut Frame, out: &mut impl Sink) {
        let Frame { state, index, word } = core::mem::take(frame);
        if state < WAITING || state == COUNTED {
            return;
        }
        out.push(Action::CancelTimer(id));
        if state != REFUSED {
            let turn = Instant::from_nanos(word);
            self.limiters.get(index).give_back_to(state - WAITING, turn);
        }
    }
}
