//! Configurations with options.
//!
//! Programs may name every field of a struct such as [`RetryConfig`](super::RetryConfig), and would not compile if it
//! got another one. So all further settings are *options*, in structs that may grow.

use super::{BreakerOptions, ClampRange, Counts, LayerConfig, Opens, PolicyConfig};
use crate::outcome::OutcomeSet;
use clock::Duration;
use core::ops::{Deref, DerefMut};

/// A configuration, to which it dereferences, and its options. Types that take one have a constructor `extended`
/// beside `new`.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Extended<C, O = LayerOptions> {
    /// The basic settings.
    pub config: C,
    /// The further ones.
    pub options: O,
}

/// The options of a layer. It ignores those of other kinds, a custom one all.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct LayerOptions {
    /// Retry and hedge: whether only calls that succeed deposit in a [`RetryBudget::Ratio`](super::RetryBudget::Ratio),
    /// as in Finagle's `RequeueFilter.scala` and tower's documentation: while nothing succeeds, only the free retries
    /// are left.
    pub deposit_on_success: bool,
    /// Retry: the limits of [`Heed::Clamp`](super::Heed::Clamp).
    pub clamp: ClampRange,
    /// Retry: how many more times the balancer is asked when it picks an instance that the call has tried (Envoy's
    /// `previous_hosts` with `host_selection_retry_max_attempts`); 0: whatever it picks is taken. Has no effect around
    /// a hedge.
    pub repicks: u32,
    /// Retry: also limits the attempts to the number of instances (nginx, which passes a request to each server once).
    pub once_per_instance: bool,
    /// Retry: all attempts go to the instance of the first, at which the call keeps its place between them (HAProxy
    /// without `option redispatch`). Takes precedence over `repicks`.
    pub same_instance: bool,
    /// Circuit breaker: whether exactly the `failure_rate` opens it, or only a greater one.
    pub opens: Opens,
    /// Circuit breaker: which calls a window of time counts.
    pub counts: Counts,
    /// Rate limit: the driver's distribution of the tokens that a call takes ([`Env::cost`](crate::Env::cost)).
    pub cost: Option<u32>,
    /// Fallback: the driver's number of a call that fetches the substitute. The layer then passes the failure on, after
    /// [`Sink::falls_back`](crate::Sink::falls_back).
    pub fallback_call: Option<u32>,
    /// Timeout: whether the driver passes it on to the callee.
    pub is_deadline: bool,
    /// Bulkhead: whether it is Envoy's pool of HTTP/1.1 connections. A call gets its instance first, and then waits for a
    /// connection to that instance; only the two limits are shared. The scope has no effect.
    pub is_connection_pool: bool,
    /// Timeout: whether it only stops waiting. The call inside goes on, and keeps its permits until it ends. This needs a
    /// driver that calls [`Pipeline::detach`](crate::Pipeline::detach); with others the timeout cancels the call.
    pub detaches: bool,
    /// Retry, circuit breaker, rate limit and client throttle: the library whose edge cases apply.
    pub library: Option<Library>,
    /// Retry: whether a pause is drawn between its own length and the next one's (Spring Retry's `random`), in place of
    /// the jitter.
    pub jitters_up_to_next: bool,
    /// Circuit breaker: its further settings.
    pub breaker: BreakerOptions,
    /// Rate limit with a token bucket: the time in which its rate rises from a third to the whole after a pause.
    pub warm_up: Option<Duration>,
    /// Client throttle: the outcomes that do not count as accepted; `None`: `rejected` and `unavailable`.
    pub throttle_on: Option<OutcomeSet>,
}

/// A library with behaviour that its users cannot configure, and that no other option describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Library {
    /// Resilience4j 2.4.
    Resilience4j,
    /// Hystrix 1.5.18.
    Hystrix,
    /// Alibaba Sentinel 1.8.
    AlibabaSentinel,
    /// gobreaker 2.4.
    Gobreaker,
    /// Spring Retry 2.0.
    SpringRetry,
    /// The retries of Spring Framework 7.0.
    SpringFramework,
    /// The breaker of go-zero 1.11, which is a client throttle.
    GoZero,
    /// The breaker of Kratos 2.9 (aegis 0.2), which is a client throttle.
    Kratos,
}

impl Library {
    /// A configuration with the edge cases of this library.
    pub fn with<C>(self, config: C) -> Extended<C> {
        Extended::<C>::new(config, |options| options.library = Some(self))
    }
}

/// The layers of a pipeline with their options.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct ExtendedPolicy {
    /// Outermost first; empty means that the call is sent as it is.
    pub layers: Vec<Extended<LayerConfig>>,
}

impl<C, O> Extended<C, O> {
    /// Changes the configuration, and keeps the options: `RetryConfig::nginx().map(LayerConfig::Retry)` is a layer.
    pub fn map<D>(self, change: impl FnOnce(C) -> D) -> Extended<D, O> {
        Extended {
            config: change(self.config),
            options: self.options,
        }
    }
}

impl<C, O: Default> Extended<C, O> {
    /// With the default options, except for those that `set` changes.
    pub fn new(config: C, set: impl FnOnce(&mut O)) -> Self {
        let mut options = O::default();
        set(&mut options);
        Self { config, options }
    }
}

impl<C, O: Default> From<C> for Extended<C, O> {
    fn from(config: C) -> Self {
        Self::new(config, |_| ())
    }
}

impl<C, O> Deref for Extended<C, O> {
    type Target = C;

    fn deref(&self) -> &C {
        &self.config
    }
}

impl<C, O> DerefMut for Extended<C, O> {
    fn deref_mut(&mut self) -> &mut C {
        &mut self.config
    }
}

impl ExtendedPolicy {
    /// A copy, as an `ExtendedPolicy` or as a [`PolicyConfig`] without the options, whichever the caller needs.
    ///
    /// Programs for version 0.1.0 clone the policy of a model where they need a `PolicyConfig`. If the type of the
    /// copy cannot be inferred, use `to_owned`.
    #[allow(clippy::should_implement_trait, reason = "it extends `Clone::clone`")]
    pub fn clone<T: From<Self>>(&self) -> T {
        Clone::clone(self).into()
    }

    /// See [`PolicyConfig::slots`].
    pub fn slots(&self) -> Option<usize> {
        super::slots(self.layers.iter().map(|layer| &layer.config))
    }
}

/// Drops the options.
impl From<ExtendedPolicy> for PolicyConfig {
    fn from(policy: ExtendedPolicy) -> Self {
        let layers = policy.layers.into_iter().map(|layer| layer.config);
        Self {
            layers: layers.collect(),
        }
    }
}

impl From<PolicyConfig> for ExtendedPolicy {
    fn from(policy: PolicyConfig) -> Self {
        let layers = policy.layers.into_iter().map(Extended::from).collect();
        Self { layers }
    }
}
