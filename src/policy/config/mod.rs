//! The configuration of all policies: plain values with their units, ranges and defaults.
//!
//! Reading them from a file, and errors with a line and a column, are left to the reader of the file.

mod admission;
mod balancer;
mod breaker;
mod connect;
mod custom;
mod hedge;
mod limit;
mod queue;
mod retry;
mod stacks;

pub use admission::{
    AdmissionConfig, AdmissionControlConfig, AdmissionLayer, DegradeConfig, PriorityConfig,
};
pub use balancer::{
    BalancerConfig, ConnectionConfig, EjectionRules, FailurePercentage, OutlierConfig,
    PriorityLevels, SuccessRate,
};
pub use breaker::{
    Alignment, BreakerConfig, BreakerLibrary, Counts, EndOfOpen, Judged, Late, Opens, Released,
    SlowCall, Window,
};
pub use custom::{CustomConfig, Role};
pub use hedge::{AllFailed, HedgeConfig, HedgeDelay};
pub use limit::{
    BulkheadConfig, ClientThrottleConfig, ConcurrencyAlgorithm, ConcurrencyConfig, LimiterLibrary,
    RateAlgorithm, RateLimitConfig, ThrottleLibrary,
};
pub use queue::{Codel, Discipline};
pub use retry::{
    AdaptiveRate, Backoff, ClampRange, Depositors, Heed, Jitter, Resends, RetryBudget, RetryConfig,
    RetryLibrary, default_retry_on,
};

use crate::outcome::{Outcome, OutcomeSet};
use clock::Duration;

/// A duration that is constant, or drawn each time from a distribution of the driver.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Span {
    /// Always the same.
    Constant(Duration),
    /// Drawn by [`crate::Env::sample`] with this index.
    Sampled(u32),
}

/// The layers of a pipeline, outermost first.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct PolicyConfig {
    /// Outermost first; empty means that the call is sent as it is.
    pub layers: Vec<LayerConfig>,
}

impl PolicyConfig {
    /// The maximum number of slots of a pipeline, since a timer is identified by its slot.
    pub const MOST_SLOTS: usize = 255;

    /// The number of slots that a call needs: one for each layer. Layers inside a hedge need one for each copy,
    /// and so does the copy itself. `None` if there can be no such pipeline: with two hedges, or with more than
    /// [`Self::MOST_SLOTS`].
    pub fn slots(&self) -> Option<usize> {
        let (mut slots, mut is_hedged) = (0, false);
        for layer in self.layers.iter().rev() {
            if let LayerConfig::Hedge(hedge) = layer {
                if std::mem::replace(&mut is_hedged, true) {
                    return None;
                }
                slots = hedge.copies() * (1 + slots);
            }
            slots += 1;
        }
        (slots <= Self::MOST_SLOTS).then_some(slots)
    }
}

/// One layer of a pipeline.
#[derive(Clone, PartialEq, Debug)]
pub enum LayerConfig {
    /// Turns a failure of the inner call into a degraded success.
    Fallback(FallbackConfig),
    /// Repeats the inner call when it fails.
    Retry(RetryConfig),
    /// Sends another copy of the inner call while the first is still in flight.
    Hedge(HedgeConfig),
    /// Refuses at once while inner calls are failing.
    CircuitBreaker(BreakerConfig),
    /// Bounds the rate of calls.
    RateLimit(RateLimitConfig),
    /// Bounds the number of calls at the same time.
    Bulkhead(BulkheadConfig),
    /// Limits the number of concurrent calls, and adapts the limit.
    ConcurrencyLimit(ConcurrencyConfig),
    /// Refuses a share of the calls while the callee refuses many.
    ClientThrottle(ClientThrottleConfig),
    /// Gives up the inner call after a time.
    Timeout(TimeoutConfig),
    /// A custom layer.
    Custom(CustomConfig),
}

impl LayerConfig {
    /// A timeout that cancels the call after a constant time.
    pub const fn timeout(after: Duration) -> Self {
        Self::Timeout(TimeoutConfig {
            after: Span::Constant(after),
            kind: TimeoutKind::Cancelling,
        })
    }

    /// The time of a timeout that is always the same.
    pub fn constant_timeout(&self) -> Option<Duration> {
        match self {
            Self::Timeout(timeout) if let Span::Constant(time) = timeout.after => Some(time),
            _ => None,
        }
    }

    /// Whether it is a timeout of the kind [`TimeoutKind::Deadline`].
    pub fn is_deadline(&self) -> bool {
        matches!(self, Self::Timeout(timeout) if timeout.kind == TimeoutKind::Deadline)
    }

    /// Whether it is a timeout of the kind [`TimeoutKind::Detaching`].
    pub fn detaches(&self) -> bool {
        matches!(self, Self::Timeout(timeout) if timeout.kind == TimeoutKind::Detaching)
    }

    /// The [`call`](FallbackConfig::call) of a fallback.
    pub fn fallback_call(&self) -> Option<u32> {
        match self {
            Self::Fallback(fallback) => fallback.call,
            _ => None,
        }
    }
}

/// How long a caller waits, and what becomes of the call after that.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimeoutConfig {
    /// The time after which the caller gives up.
    pub after: Span,
    /// What becomes of the call.
    pub kind: TimeoutKind,
}

impl From<Span> for TimeoutConfig {
    fn from(after: Span) -> Self {
        let kind = TimeoutKind::Cancelling;
        Self { after, kind }
    }
}

/// What becomes of a call that has timed out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeoutKind {
    /// It is cancelled.
    Cancelling,
    /// It goes on, and keeps its permits until it ends. This needs a driver that calls
    /// [`Pipeline::detach`](crate::Pipeline::detach); with others the call is cancelled.
    Detaching,
    /// It is cancelled, and the driver passes the time on to the callee.
    Deadline,
}

/// Which failures a fallback replaces.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FallbackConfig {
    /// The failures that become a degraded success; default all.
    pub on: OutcomeSet,
    /// The driver's number of a call that fetches the substitute. The layer then passes the failure on, after
    /// [`Sink::falls_back`](crate::Sink::falls_back).
    pub call: Option<u32>,
}

impl Default for FallbackConfig {
    fn default() -> Self {
        Self {
            on: Outcome::FAILURES.into_iter().collect(),
            call: None,
        }
    }
}

/// The scope of a layer's state.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Scope {
    /// One state per caller instance and target service.
    #[default]
    Service,
    /// One state per caller instance and target instance.
    Instance,
}
