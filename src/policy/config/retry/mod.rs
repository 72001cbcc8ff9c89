//! The configuration of retries: attempts, delays, and budgets over all calls.

mod presets;

use crate::driver::Unavailability;
use crate::outcome::{Outcome, OutcomeSet};
use clock::Duration;

/// Retry: attempts, the time between them, and what bounds their number over all calls.
#[derive(Clone, PartialEq, Debug)]
pub struct RetryConfig {
    /// Attempts in all, the first included; at least 1.
    pub attempts: u32,
    /// The time between the end of one attempt and the start of the next, before jitter.
    pub backoff: Backoff,
    /// How the back-off is spread.
    pub jitter: Jitter,
    /// The failures after which another attempt is made.
    pub retry_on: OutcomeSet,
    /// Which attempts that end as unavailable `retry_on` stands for.
    pub resends: Resends,
    /// What limits the retries over all calls of one scope; none by default.
    pub budget: Option<RetryBudget>,
    /// How the server's pushback is used ([`crate::Pushback`]).
    pub heed: Heed,
    /// The initial back-off after a callee's `rejected` (throttling), if it differs: 1 s in the AWS SDKs of
    /// 2026. It grows with the number of the retry as the other one does. A refusal by an inner layer does not
    /// count as the callee's.
    pub throttled_initial: Option<Duration>,
    /// A call that the budget refuses fails only after the back-off that it would have taken (the
    /// AWS SDKs of 2026 for long-polling operations); `false` elsewhere.
    pub pause_when_exhausted: bool,
    /// A rate of attempts that adapts to throttling (the AWS SDKs' adaptive mode).
    pub adaptive: Option<AdaptiveRate>,
    /// How many more times the balancer is asked when it picks an instance that the call has tried (Envoy's
    /// `previous_hosts` with `host_selection_retry_max_attempts`); 0: whatever it picks is taken. Has no effect around
    /// a hedge.
    pub repicks: u32,
    /// Also limits the attempts to the number of instances (nginx, which passes a request to each server once).
    pub once_per_instance: bool,
    /// All attempts go to the instance of the first, at which the call keeps its place between them (HAProxy
    /// without `option redispatch`). Takes precedence over `repicks`.
    pub same_instance: bool,
    /// With `same_instance`, the last attempt follows `repicks` nevertheless, without a back-off (HAProxy's
    /// `option redispatch` if it balances by a hash).
    pub moves_last_attempt: bool,
    /// The software whose further rules apply.
    pub library: Option<RetryLibrary>,
}

/// Which attempts a retry sends again, of those that end as [`Outcome::Unavailable`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Resends {
    /// All of them.
    All,
    /// Those whose connection was refused or never opened.
    Refused,
    /// Those whose instance was removed or is unreachable. Otherwise the instance's sidecar accepts the connection, and responds with 503.
    Removed,
    /// Those that had a connection.
    Broken,
}

impl Resends {
    pub(crate) fn covers(self, how: Unavailability) -> bool {
        match self {
            Self::All => true,
            Self::Refused => how.is_refusal(),
            Self::Removed => matches!(how, Unavailability::Removed | Unavailability::Unreachable),
            Self::Broken => how == Unavailability::Broken,
        }
    }
}

/// Software with rules for its retries that no setting describes. The first three have their own way to compute a pause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RetryLibrary {
    /// Resilience4j 2.4.
    Resilience4j,
    /// Spring Retry 2.0.
    SpringRetry,
    /// Spring Framework 7.0.
    SpringFramework,
    /// HAProxy 2.6, whose retry avoids only the server that failed last, unless it tries each server once.
    Haproxy,
    /// Istio 1.32 over HTTP/1.1, with its [connect timeout](crate::config::PolicyConfig::connect_timeout).
    Istio,
    /// Finagle 24.2, with its fail-fast, failure accrual and nack admission.
    Finagle,
}

impl Default for RetryConfig {
    /// Three attempts, without a delay.
    fn default() -> Self {
        Self {
            attempts: 3,
            backoff: Backoff::Constant(Duration::ZERO),
            jitter: Jitter::None,
            retry_on: default_retry_on(),
            resends: Resends::All,
            budget: None,
            heed: Heed::Ignore,
            throttled_initial: None,
            pause_when_exhausted: false,
            adaptive: None,
            repicks: 0,
            once_per_instance: false,
            same_instance: false,
            moves_last_attempt: false,
            library: None,
        }
    }
}

impl RetryConfig {
    /// The most attempts of a call to a service with so many instances.
    pub fn attempts_at(&self, instances: u32) -> u32 {
        if self.once_per_instance {
            self.attempts.min(instances)
        } else {
            self.attempts
        }
    }

    /// The delay before the `n`-th retry of a call, from 1 on, for custom
    /// retry layers. `memory` is 0 before the first retry, and then belongs to the call: some jitters depend on it.
    pub fn delay(&self, n: u32, memory: &mut u64, random: &mut impl FnMut() -> u64) -> Duration {
        crate::backoff::delay(self.backoff, self.jitter, n, memory, random)
    }
}

/// How a retry uses the server's pushback.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Heed {
    /// It is ignored.
    #[default]
    Ignore,
    /// gRPC: it replaces the delay and restarts the back-off; "never" ends the call (gRFC A6). As in grpc-go
    /// and gRPC's C-core, a delay only counts with a failure of `retry_on`; grpc-java retries after any.
    Replace,
    /// It is the delay as far as the range allows, and the back-off goes on growing; "never" is ignored.
    Clamp(ClampRange),
}

/// How far the server's delay may be from the back-off `b` with [`Heed::Clamp`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ClampRange {
    /// Whether it may be shorter than `b`: .NET's standard handler (`HttpRetryStrategyOptions.cs`).
    pub shorter: bool,
    /// By how much it may exceed `b`: 5 s in the AWS SDKs of 2026 (`retryAfterMaxOvershoot` of smithy-kotlin's
    /// `ExponentialBackoffWithJitter.kt`), without limit in .NET and in the AWS SDK for Java 2 (`BaseRetryStrategy.java`).
    pub longer: Duration,
}

impl ClampRange {
    /// That of the AWS SDKs of 2026: at least the back-off, and at most 5 s more.
    pub const NEAR: Self = Self {
        shorter: false,
        longer: Duration::from_secs(5),
    };

    /// .NET's: the server's delay, whatever it is.
    pub const ANY: Self = Self {
        shorter: true,
        longer: Duration::MAX,
    };

    /// The AWS SDK for Java's: at least the back-off.
    pub const AT_LEAST: Self = Self {
        shorter: false,
        longer: Duration::MAX,
    };
}

/// The AWS SDKs' adaptive mode: a token bucket for attempts whose rate follows a cubic curve after each
/// throttling, which is a callee's `rejected`. Names and defaults are those of the SDKs' specification, which
/// also fixes all other constants: [`crate::AdaptiveRateLimiter`].
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct AdaptiveRate {
    /// The factor for the rate at each throttling; 0.7.
    pub beta: f64,
    /// How fast the cubic grows; 0.4.
    pub scale: f64,
}

impl Default for AdaptiveRate {
    fn default() -> Self {
        Self {
            beta: 0.7,
            scale: 0.4,
        }
    }
}

/// The default of `retry_on`: every failure but `rejected`, after which a retry would only add to the overload.
pub fn default_retry_on() -> OutcomeSet {
    Outcome::FAILURES
        .into_iter()
        .collect::<OutcomeSet>()
        .without(Outcome::Rejected)
}

/// The time before the n-th retry (n counts from 1), before jitter.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Backoff {
    /// Always the same (zero: at once).
    Constant(Duration),
    /// `initial + (n-1) * increment`, at most `max`.
    Linear {
        /// Before the first retry.
        initial: Duration,
        /// What each further retry adds.
        increment: Duration,
        /// The most.
        max: Duration,
    },
    /// `initial * factor^(n-1)`, at most `max`.
    Exponential {
        /// Before the first retry.
        initial: Duration,
        /// What each further retry multiplies by; at least 1.
        factor: f64,
        /// The most.
        max: Duration,
    },
}

/// How a back-off `b` is spread at random (names of the AWS Architecture Blog, 2015).
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub enum Jitter {
    /// `b` itself.
    #[default]
    None,
    /// Uniform on `[0, b]`.
    Full,
    /// `b/2` plus uniform on `[0, b/2]`.
    Equal,
    /// `min(max, uniform on [initial, 3 * previous])`; the first previous is `initial`.
    Decorrelated,
    /// Uniform on `[b(1-r), b(1+r)]`, `r` in 0..=1.
    Ratio(f64),
    /// Polly v8: a ratio of 25 % around constant and linear back-offs; around exponential ones
    /// `(next - previous) * initial / 1.4` with `next = 2^t * tanh(sqrt(4t))`, `t = n - 1 + uniform`,
    /// whatever their factor, which is 2 there; the most is applied to what was drawn
    /// (`RetryHelper.cs`).
    Polly,
    /// Spring Retry's `random`: uniform from `b` to the next back-off. It needs [`RetryLibrary::SpringRetry`] and an
    /// exponential back-off in whole milliseconds, and is `b` itself otherwise.
    UpToNext,
}

/// What limits the retries over all calls of one scope.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum RetryBudget {
    /// Each call deposits `ratio` of a retry, deposits expire after `ttl` (10 s), and `min_per_second`
    /// retries a second are free.
    Ratio {
        /// Retries per call, 0..=1 (0.2: one retry for five calls).
        ratio: f64,
        /// Retries a second that need no deposit; Finagle's default is 10.
        min_per_second: f64,
        /// How long a deposit is good; Finagle's default is 10 s.
        ttl: Duration,
        /// Which calls make deposits.
        depositors: Depositors,
    },
    /// A token bucket: a retry takes `cost`, a success returns `refund`, and every call adds `deposit` (the
    /// older AWS SDKs: capacity 500, cost 5, refund 1, deposit 0).
    Tokens {
        /// The maximum number of tokens, which is also the initial one.
        capacity: f64,
        /// What a retry takes.
        cost: f64,
        /// What a success returns.
        refund: f64,
        /// What a call adds when it starts.
        deposit: f64,
    },
    /// gRPC's retry throttling (gRFC A6): a failure of `retry_on`, or one with which the server says "never",
    /// takes 1, a success returns `token_ratio`, and retries are made only while more than half of `max_tokens`
    /// is left. Counted in thousandths, as in gRPC; values are rounded to them.
    Grpc {
        /// Above 0, at most 1000.
        max_tokens: f64,
        /// Above 0.
        token_ratio: f64,
    },
    /// The AWS SDKs' standard quota (`RetryQuotaChecker` in botocore's `retries/standard.py`): a retry takes
    /// what its failure costs. A success returns what the call's last retry took, or 1 if there was none.
    Aws {
        /// The maximum, which is also the initial value; 500.
        capacity: f64,
        /// What a retry takes: 5, 14 in 2026.
        cost: f64,
        /// After a timeout: 10, 14 in 2026.
        timeout_cost: f64,
        /// After a callee's `rejected` (throttling): 5 in both.
        throttled_cost: f64,
    },
    /// Envoy's: retries in flight, including those in back-off, stay below `share` of the calls in flight
    /// (rounded down, without calls in back-off), or below `min_concurrency` if that is larger
    /// (`resource_manager_impl.h`). A share of 0 is Envoy's `max_retries`.
    Envoy {
        /// The share of the calls in flight, 0..=1; 0.2.
        share: f64,
        /// The number of retries that is always allowed; 3.
        min_concurrency: u32,
    },
    /// A circuit breaker for retries only: there are none while failed attempts exceed this share of the calls.
    FailureRate {
        /// 0..=1; 0.1.
        most: f64,
        /// The time over which the share is computed; `None`: since the start.
        window: Option<Duration>,
    },
}

/// Which calls make deposits in a [`RetryBudget::Ratio`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Depositors {
    /// Each call, when it starts.
    Calls,
    /// Calls that succeed, as in Finagle's `RequeueFilter.scala` and tower's documentation. While nothing succeeds, only
    /// the free retries are left.
    Successes,
}
