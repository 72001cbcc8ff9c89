//! The layers of a pipeline, and the operations that the pipeline calls on each.
//!
//! A new policy is another variant here and a file of its own. It implements `admit` (whether a call passes
//! inwards), `record` (what happens to an outcome on its way out), `fire` (what its timer means), `wake`
//! (whether a call that waited in this layer continues), and `release` (what to free when a call is given up).

use crate::breaker::BreakerLayer;
use crate::bulkhead::BulkheadLayer;
use crate::client_throttle::ClientThrottleLayer;
use crate::concurrency::ConcurrencyLayer;
use crate::config::LayerConfig;
use crate::custom::CustomLayer;
use crate::driver::{Env, Sink, TimerId, Token};
use crate::fallback::FallbackLayer;
use crate::frame::{Frame, Root};
use crate::outcome::Outcome;
use crate::rate_limit::RateLimitLayer;
use crate::retry::RetryLayer;
use crate::timeout::TimeoutLayer;
use clock::Instant;

#[derive(Clone, Debug)]
#[allow(
    clippy::large_enum_variant,
    reason = "a pipeline has a handful of them"
)]
#[repr(u8)] // quicker to tell apart than by unused values of a field
pub(crate) enum Layer {
    Fallback(FallbackLayer),
    Retry(RetryLayer),
    CircuitBreaker(BreakerLayer),
    RateLimit(RateLimitLayer),
    Bulkhead(BulkheadLayer),
    ConcurrencyLimit(ConcurrencyLayer),
    ClientThrottle(ClientThrottleLayer),
    Timeout(TimeoutLayer),
    Custom(CustomLayer),
}

/// The decision of a layer on a call on its way in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Descend {
    /// Go on to the next layer.
    Pass,
    /// Stay here, until this layer's timer fires or it wakes the call.
    Wait,
    /// Turn back with [`Outcome::Rejected`]; the layer holds nothing for the call.
    Refuse,
}

/// The decision of a layer on an outcome on its way out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Ascend {
    /// The layer is done with the call, and passes this outcome outwards.
    Pass(Outcome),
    /// Repeat the inner call at once.
    Again,
    /// The same, when this layer's timer fires.
    Wait,
}

/// What it means that a layer's timer fired.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Fired {
    /// Nothing: the call no longer waits for this timer.
    Stale,
    /// The call may go on inwards.
    Descend,
    /// The call stays here, until this layer's timer fires again.
    Wait,
    /// Give up the inner call, and pass this outcome outwards.
    GiveUp(Outcome),
}

/// How a call goes on that another one has woken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Woken {
    /// At the next layer.
    Admitted,
    /// At the layer in which it has waited, as if it had just arrived.
    AsksAgain,
}

impl Layer {
    pub(crate) fn new(config: &LayerConfig, instances: u32) -> Self {
        match config {
            LayerConfig::Fallback(c) => Self::Fallback(FallbackLayer(*c)),
            LayerConfig::Retry(c) => Self::Retry(RetryLayer::new(c, instances)),
            LayerConfig::CircuitBreaker(c) => Self::CircuitBreaker(BreakerLayer::new(c, instances)),
            LayerConfig::RateLimit(c) => Self::RateLimit(RateLimitLayer::new(c, instances)),
            LayerConfig::Bulkhead(c) => Self::Bulkhead(BulkheadLayer::new(c, instances)),
            LayerConfig::Timeout(c) => Self::Timeout(TimeoutLayer(*c)),
            LayerConfig::Hedge(_) => unreachable!("a hedge is not a layer of one path"),
            LayerConfig::ConcurrencyLimit(c) => {
                Self::ConcurrencyLimit(ConcurrencyLayer::new(c, instances))
            }
            LayerConfig::ClientThrottle(c) => {
                Self::ClientThrottle(ClientThrottleLayer::new(c, instances))
            }
            LayerConfig::Custom(c) => Self::Custom(CustomLayer::new(c, instances)),
        }
    }

    /// The name in the model language.
    #[inline]
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Fallback(_) => "fallback",
            Self::Retry(_) => "retry",
            Self::CircuitBreaker(_) => "circuit_breaker",
            Self::RateLimit(_) => "rate_limit",
            Self::Bulkhead(_) => "bulkhead",
            Self::ConcurrencyLimit(_) => "concurrency_limit",
            Self::ClientThrottle(_) => "client_throttle",
            Self::Timeout(_) => "timeout",
            Self::Custom(layer) => layer.name(),
        }
    }

    // The arguments are the whole context of a walk; the compiler optimises them better than a struct.
    #[allow(clippy::too_many_arguments)]
    #[inline(always)]
    pub(crate) fn admit(
        &mut self,
        id: TimerId,
        now: Instant,
        token: Token,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Descend {
        match self {
            Self::Fallback(_) => Descend::Pass,
            Self::Retry(layer) => layer.admit(id, now, root, frame, env, out),
            Self::CircuitBreaker(layer) => layer.admit(now, token, root, frame, env),
            Self::RateLimit(layer) => layer.admit(id, now, root, frame, env, out),
            Self::Bulkhead(layer) => layer.admit(id, now, token, root, frame, env, out),
            Self::ConcurrencyLimit(layer) => layer.admit(now, root, frame, env),
            Self::ClientThrottle(layer) => layer.admit(now, root, frame, env),
            Self::Timeout(layer) => {
                layer.admit(id, now, frame, env, out);
                Descend::Pass
            }
            Self::Custom(layer) => layer.admit(id, now, root, frame, env, out),
        }
    }

    #[allow(clippy::too_many_arguments)]
    #[inline(always)]
    pub(crate) fn record(
        &mut self,
        id: TimerId,
        now: Instant,
        outcome: Outcome,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Ascend {
        match self {
            Self::Fallback(layer) => {
                let replaced = layer.record(outcome, root.is_refused());
                if layer.0.call.is_some() && replaced != outcome {
                    out.falls_back();
                    return Ascend::Pass(outcome);
                }
                Ascend::Pass(replaced)
            }
            Self::Retry(layer) => layer.record(id, now, outcome, root, frame, env, out),
            Self::CircuitBreaker(layer) => {
                let index = frame.index;
                layer.record(now, outcome, root.is_refused(), frame);
                layer.wake_waiting(index, out);
                Ascend::Pass(outcome)
            }
            Self::RateLimit(layer) => {
                layer.record(now, root.is_refused(), frame, env);
                Ascend::Pass(outcome)
            }
            Self::Bulkhead(layer) => {
                layer.release(id, Some(outcome), frame, out);
                Ascend::Pass(outcome)
            }
            Self::ConcurrencyLimit(layer) => {
                layer.record(now, outcome, frame);
                Ascend::Pass(outcome)
            }
            Self::ClientThrottle(layer) => {
                layer.record(now, outcome, root.is_refused(), frame);
                Ascend::Pass(outcome)
            }
            Self::Timeout(layer) => layer.record(id, outcome, frame, out),
            Self::Custom(layer) => layer.record(id, now, outcome, root, frame, env, out),
        }
    }

    #[inline(always)]
    pub(crate) fn fire(
        &mut self,
        id: TimerId,
        now: Instant,
        root: &mut Root<'_>,
        frame: &mut Frame,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> Fired {
        match self {
            Self::Fallback(_)
            | Self::CircuitBreaker(_)
            | Self::ConcurrencyLimit(_)
            | Self::ClientThrottle(_) => Fired::Stale,
            Self::Retry(layer) => layer.fire(id, now, root, frame, env, out),
            Self::RateLimit(layer) => layer.fire(id, frame, out),
            Self::Bulkhead(layer) => layer.fire(frame),
            Self::Timeout(layer) => layer.fire(frame),
            Self::Custom(layer) => layer.fire(root, frame),
        }
    }

    /// Whether a rejection that its timer causes is a refusal by this layer, and not an earlier outcome that it
    /// has kept.
    #[inline]
    pub(crate) fn refuses(&self) -> bool {
        !matches!(self, Self::Retry(_))
    }

    /// How the call goes on, if it has waited here and may now do so.
    pub(crate) fn wake(
        &mut self,
        id: TimerId,
        frame: &mut Frame,
        out: &mut impl Sink,
    ) -> Option<Woken> {
        match self {
            Self::Bulkhead(layer) => layer.wake(id, frame, out).then_some(Woken::Admitted),
            Self::CircuitBreaker(layer) => layer.wake(frame).then_some(Woken::AsksAgain),
            _ => None,
        }
    }

    /// A call that may be waiting here has another token from now on.
    pub(crate) fn rename(&mut self, frame: &Frame, token: Token) {
        match self {
            Self::Bulkhead(layer) => layer.rename(frame, token),
            Self::CircuitBreaker(layer) => layer.rename(frame, token),
            _ => {}
        }
    }

    /// The call ends without an outcome for this layer: returns what it holds.
    pub(crate) fn release(
        &mut self,
        id: TimerId,
        now: Instant,
        frame: &mut Frame,
        out: &mut impl Sink,
    ) {
        match self {
            Self::Fallback(_) => {}
            Self::Retry(layer) => layer.release(id, frame, out),
            Self::CircuitBreaker(layer) => layer.release(now, frame, out),
            Self::RateLimit(layer) => layer.release(id, frame, out),
            Self::Bulkhead(layer) => layer.release(id, None, frame, out),
            Self::ConcurrencyLimit(layer) => layer.release(frame),
            Self::ClientThrottle(layer) => layer.release(frame),
            Self::Timeout(layer) => layer.disarm(id, frame, out),
            Self::Custom(layer) => layer.release(id, now, frame, out),
        }
    }
}
