//! The configuration of limits on the rate or the number of calls.

use super::Scope;
use crate::outcome::{Outcome, OutcomeSet};
use clock::Duration;

/// Rate limiter.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RateLimitConfig {
    /// Which algorithm, with its numbers.
    pub algorithm: RateAlgorithm,
    /// How long a call may wait for its turn before it is refused. With zero it is refused at once; but in a
    /// leaky bucket, zero means that only the capacity limits the wait (see [`RateLimitConfig::patience`]).
    pub max_wait: Duration,
    /// The scope of its state.
    pub scope: Scope,
    /// Also one state for each of so many keys (customers): a call counts for the key
    /// [`crate::Env::key`] modulo this. `None`: one for all.
    pub keys: Option<u32>,
    /// The driver's distribution of the tokens that a call takes ([`Env::cost`](crate::Env::cost)); `None`: one token.
    pub cost: Option<u32>,
    /// The time in which the rate of a token bucket rises from a third to the whole after a pause.
    pub warm_up: Option<Duration>,
    /// The library whose algorithm takes the place of a token bucket.
    pub library: Option<LimiterLibrary>,
}

impl Default for RateLimitConfig {
    /// Resilience4j's.
    fn default() -> Self {
        Self {
            algorithm: RateAlgorithm::Cycles {
                limit: 50,
                period: Duration::from_nanos(500),
            },
            max_wait: Duration::from_secs(5),
            scope: Scope::Service,
            keys: None,
            cost: None,
            warm_up: None,
            library: None,
        }
    }
}

/// A library whose rate limiter has behaviour that no setting describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LimiterLibrary {
    /// The flow rules of Alibaba Sentinel 1.8.
    AlibabaSentinel,
}

/// The algorithms of a rate limiter.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum RateAlgorithm {
    /// Tokens flow in at `rate` a second up to `burst`; a call takes one. Starts full.
    TokenBucket {
        /// Tokens a second, above 0.
        rate: f64,
        /// The most that the bucket holds, at least 1.
        burst: f64,
    },
    /// Generic cell rate algorithm (ATM Forum): the theoretical arrival time moves on by `1/rate`
    /// with each call and may run ahead of now by `(burst - 1)/rate`.
    Gcra {
        /// Calls a second, above 0.
        rate: f64,
        /// Calls at once after a pause, at least 1.
        burst: u32,
    },
    /// `limit` calls in each window; windows begin at multiples of their length.
    FixedWindow {
        /// At least 1.
        limit: u32,
        /// Above 0.
        window: Duration,
    },
    /// At most `limit` calls in any stretch of `window`, by the times of the last `limit` calls.
    SlidingLog {
        /// At least 1.
        limit: u32,
        /// Above 0.
        window: Duration,
        /// Whether refused calls count, too.
        counts_rejected: bool,
    },
    /// The running fixed window's count and the share of the one before that still overlaps.
    SlidingCounter {
        /// At least 1.
        limit: u32,
        /// Above 0.
        window: Duration,
        /// Whether refused calls count, too.
        counts_rejected: bool,
    },
    /// A queue that leaks one call every `1/rate`: calls wait for their turn, or are refused when
    /// `capacity` wait (a meter that smooths, unlike a token bucket).
    LeakyBucket {
        /// Calls a second, above 0.
        rate: f64,
        /// How many may wait.
        capacity: u32,
    },
    /// Resilience4j's: `limit` permissions in each cycle counted from the start; a call may take
    /// one of a later cycle and wait for it.
    Cycles {
        /// At least 1; 50.
        limit: u32,
        /// Above 0; 500 ns.
        period: Duration,
    },
}

/// Bulkhead: limits the number of concurrent calls.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BulkheadConfig {
    /// Calls at the same time.
    pub max_concurrent: u32,
    /// How many more may wait for a place; 0 refuses at once.
    pub queue: u32,
    /// How long a call can wait; `None`: without a limit.
    pub max_wait: Option<Duration>,
    /// The scope of its state.
    pub scope: Scope,
    /// Whether it is Envoy's pool of HTTP/1.1 connections. A call gets its instance first, and then waits for a
    /// connection to that instance; only the two limits are shared. The scope has no effect.
    pub is_connection_pool: bool,
}

impl Default for BulkheadConfig {
    /// Resilience4j's: 25 calls, and no queue.
    fn default() -> Self {
        Self {
            max_concurrent: 25,
            queue: 0,
            max_wait: None,
            scope: Scope::Service,
            is_connection_pool: false,
        }
    }
}

/// Limits concurrent calls, and adapts the limit to latency and losses.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ConcurrencyConfig {
    /// How the limit adapts.
    pub algorithm: ConcurrencyAlgorithm,
    /// The scope of its state; ignored in a server.
    pub scope: Scope,
}

/// How a concurrency limit adapts. Names and defaults of Netflix's concurrency-limits and of Envoy's adaptive
/// concurrency filter.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ConcurrencyAlgorithm {
    /// Constant.
    Fixed(u32),
    /// One more after a success while more than half is used, `backoff` times as much after a
    /// loss or an answer slower than `timeout`.
    Aimd {
        /// 20.
        initial: u32,
        /// 20.
        min: u32,
        /// 200.
        max: u32,
        /// 0.5..1; 0.9.
        backoff: f64,
        /// 5 s.
        timeout: Duration,
    },
    /// TCP Vegas: by the queue length that follows from the latency above the minimum.
    Vegas {
        /// 20.
        initial: u32,
        /// 1000.
        max: u32,
        /// The queue below which the limit grows, `None`: 3 times the limit's logarithm.
        alpha: Option<u32>,
        /// The queue above which it shrinks, `None`: 6 times.
        beta: Option<u32>,
        /// The part of each change that is applied, 0..=1; 1. Every answer changes the limit, also that of a
        /// call that started under another limit: with many calls in flight, 1 makes the limit oscillate widely
        /// around the value that 0.03 finds.
        smoothing: f64,
    },
    /// By the ratio of the long-term latency to the last one.
    Gradient2 {
        /// 20.
        initial: u32,
        /// 20.
        min: u32,
        /// 200.
        max: u32,
        /// Calls that may queue; 4.
        queue: u32,
        /// 0..=1; 0.2.
        smoothing: f64,
        /// Samples of the long-term average; 600.
        long_window: u32,
        /// At least 1; 1.5.
        tolerance: f64,
    },
    /// Envoy's gradient controller.
    Gradient {
        /// The time between two updates; 100 ms.
        sample_interval: Duration,
        /// The time between two measurements of the minimum latency; 60 s.
        min_rtt_interval: Duration,
        /// The number of calls in a measurement; 50.
        min_rtt_requests: u32,
        /// The minimum limit, also used during a measurement; 3.
        min_concurrency: u32,
        /// The maximum limit; 1000.
        max_concurrency: u32,
        /// How far latency may exceed the minimum, 0..=1; 0.25.
        buffer: f64,
        /// The quantile of the samples that is used, 0..=1; 0.5.
        quantile: f64,
    },
}

impl ConcurrencyAlgorithm {
    /// AIMD with its defaults.
    pub const AIMD: Self = Self::Aimd {
        initial: 20,
        min: 20,
        max: 200,
        backoff: 0.9,
        timeout: Duration::from_secs(5),
    };
    /// Vegas with its defaults: the algorithm that Netflix's limiters use by default.
    pub const VEGAS: Self = Self::Vegas {
        initial: 20,
        max: 1000,
        alpha: None,
        beta: None,
        smoothing: 1.0,
    };
    /// Gradient2 with its defaults.
    pub const GRADIENT2: Self = Self::Gradient2 {
        initial: 20,
        min: 20,
        max: 200,
        queue: 4,
        smoothing: 0.2,
        long_window: 600,
        tolerance: 1.5,
    };
    /// Envoy's gradient controller with its defaults. Envoy has no defaults for the two intervals; these values
    /// are from the example in its documentation.
    pub const GRADIENT: Self = Self::Gradient {
        sample_interval: Duration::from_millis(100),
        min_rtt_interval: Duration::from_secs(60),
        min_rtt_requests: 50,
        min_concurrency: 3,
        max_concurrency: 1000,
        buffer: 0.25,
        quantile: 0.5,
    };
}

/// Client-side throttling (Google SRE book, ch. 21): a call is refused with probability
/// `max(0, (requests - k * accepts) / (requests + 1))` over the last `window`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct ClientThrottleConfig {
    /// How many requests are sent for each accepted one; 2.
    pub k: f64,
    /// 2 minutes.
    pub window: Duration,
    /// The scope of its state.
    pub scope: Scope,
    /// The outcomes that do not count as accepted; `rejected` and `unavailable`.
    pub failure_on: OutcomeSet,
    /// The library whose edge cases apply.
    pub library: Option<ThrottleLibrary>,
}

/// A library whose breaker is a client throttle, with behaviour that no setting describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ThrottleLibrary {
    /// go-zero 1.11.
    GoZero,
    /// Kratos 2.9 (aegis 0.2).
    Kratos,
}

impl Default for ClientThrottleConfig {
    fn default() -> Self {
        Self {
            k: 2.0,
            window: Duration::from_secs(120),
            scope: Scope::Service,
            failure_on: OutcomeSet::from_iter([Outcome::Rejected, Outcome::Unavailable]),
            library: None,
        }
    }
}

impl ClientThrottleConfig {
    /// The breaker of go-zero. Its gRPC client also counts `RESOURCE_EXHAUSTED` as a failure
    /// (`zrpc/internal/codes/accept.go`).
    pub fn go_zero() -> Self {
        Self {
            k: 1.5,
            window: Duration::from_secs(10),
            scope: Scope::Service,
            failure_on: Self::kratos().failure_on.with(Outcome::Rejected),
            library: Some(ThrottleLibrary::GoZero),
        }
    }

    /// The breaker of Kratos. It counts the statuses 500, 503 and 504, and its servers shed load with 429.
    pub fn kratos() -> Self {
        let failures = [Outcome::Timeout, Outcome::Unavailable, Outcome::Error];
        Self {
            k: 1.0 / 0.6,
            window: Duration::from_secs(3),
            scope: Scope::Service,
            failure_on: failures.into_iter().collect(),
            library: Some(ThrottleLibrary::Kratos),
        }
    }
}
