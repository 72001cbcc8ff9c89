//! The configuration of all policies: plain values with their units, ranges and defaults.
//!
//! Reading them from a file, and errors with a line and a column, are left to the reader of the file.
//!
//! Some layers have further settings, their options: see [`Extended`].

mod admission;
mod balancer;
mod breaker;
mod custom;
mod extended;
mod hedge;
mod limit;
mod queue;
mod retry;
mod stacks;

pub use admission::{
    AdmissionConfig, AdmissionControlConfig, AdmissionLayer, DegradeConfig, PriorityConfig,
};
pub use balancer::{
    BalancerConfig, ConnectionConfig, EjectionRules, ExtendedOutlier, OutlierConfig,
    OutlierOptions, PriorityLevels, SuccessRate,
};
pub use breaker::{
    Alignment, BreakerConfig, BreakerOptions, Counts, EndOfOpen, Judged, Late, Opens, Released,
    SlowCall, Window,
};
pub use custom::{CustomConfig, Role};
pub use extended::{Extended, ExtendedPolicy, LayerOptions, Library};
pub use hedge::{AllFailed, HedgeConfig, HedgeDelay};
pub use limit::{
    BulkheadConfig, ClientThrottleConfig, ConcurrencyAlgorithm, ConcurrencyConfig, RateAlgorithm,
    RateLimitConfig,
};
pub use queue::{Codel, Discipline};
pub use retry::{
    AdaptiveRate, Backoff, ClampRange, Heed, Jitter, RetryBudget, RetryConfig, default_retry_on,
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
        slots(self.layers.iter())
    }
}

fn slots<'a>(layers: impl DoubleEndedIterator<Item = &'a LayerConfig>) -> Option<usize> {
    let (mut slots, mut is_hedged) = (0, false);
    for layer in layers.rev() {
        if let LayerConfig::Hedge(hedge) = layer {
            if std::mem::replace(&mut is_hedged, true) {
                return None;
            }
            slots = hedge.copies() * (1 + slots);
        }
        slots += 1;
    }
    (slots <= PolicyConfig::MOST_SLOTS).then_some(slots)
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
    Timeout(Span),
    /// A custom layer.
    Custom(CustomConfig),
}

/// Which failures a fallback replaces.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FallbackConfig {
    /// The failures that become a degraded success; default all.
    pub on: OutcomeSet,
}

impl Default for FallbackConfig {
    fn default() -> Self {
        Self {
            on: Outcome::FAILURES.into_iter().collect(),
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
