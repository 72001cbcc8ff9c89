//! Retries with the defaults of other stacks.
//!
//! These stacks have their own names for failures. A status or an exception is mapped to the outcome that
//! stands for it here; each preset documents the mapping.

use super::{
    AdaptiveRate, Backoff, ClampRange, Depositors, Heed, Jitter, Resends, RetryBudget, RetryConfig,
    RetryLibrary,
};
use crate::outcome::{Outcome, OutcomeSet};
use clock::Duration;

/// Every failure: stacks that retry on any exception.
fn any_failure() -> OutcomeSet {
    Outcome::FAILURES.into_iter().collect()
}

fn only(outcomes: &[Outcome]) -> OutcomeSet {
    outcomes.iter().copied().collect()
}

impl RetryConfig {
    /// Resilience4j: three attempts, 500 ms apart, after any exception; a `CallNotPermittedException`
    /// of a breaker inside is one. Defaults of `RetryConfig.java`. `IntervalFunction.java`'s
    /// exponential multiplies by 1.5 and its randomised ones spread by ±50 %, where they are chosen.
    pub fn resilience4j() -> Self {
        Self {
            attempts: 3,
            backoff: Backoff::Constant(Duration::from_millis(500)),
            retry_on: any_failure(),
            library: Some(RetryLibrary::Resilience4j),
            ..Self::default()
        }
    }

    /// Polly v8: three retries, 2 s apart, without jitter, after any exception. Defaults of
    /// `RetryStrategyOptions.TResult.cs` and `RetryConstants.cs`. Its `UseJitter` is
    /// [`Jitter::Polly`], its exponential back-off one of factor 2.
    pub fn polly() -> Self {
        Self {
            attempts: 4,
            backoff: Backoff::Constant(Duration::from_secs(2)),
            retry_on: any_failure(),
            ..Self::default()
        }
    }

    /// .NET's standard resilience handler (`AddStandardResilienceHandler`): Polly's three retries after a
    /// jittered 2 s that doubles, or after the time in `Retry-After`. Statuses from 500 on, 408, 429, failed
    /// connections and timeouts are retried; a refusal by its own circuit breaker is not
    /// (`HttpRetryStrategyOptions.cs`, `HttpClientResiliencePredicates.cs`).
    pub fn dotnet() -> Self {
        Self {
            attempts: 4,
            backoff: doubling(Duration::from_secs(2), Duration::MAX),
            jitter: Jitter::Polly,
            retry_on: callee_errors(),
            heed: Heed::Clamp(ClampRange::ANY),
            ..Self::default()
        }
    }

    /// Spring Framework 7's `@Retryable`, which counts retries: four attempts, 1 s apart, after any
    /// exception. Defaults of `org/springframework/resilience/annotation/Retryable.java`.
    pub fn spring_framework() -> Self {
        Self {
            attempts: 4,
            library: Some(RetryLibrary::SpringFramework),
            ..Self::spring_retry()
        }
    }

    /// Spring Retry's `@Retryable`: three attempts, 1 s apart, after any exception. Defaults of
    /// `Retryable.java` and `Backoff.java`.
    pub fn spring_retry() -> Self {
        Self {
            attempts: 3,
            backoff: Backoff::Constant(Duration::from_secs(1)),
            retry_on: any_failure(),
            library: Some(RetryLibrary::SpringRetry),
            ..Self::default()
        }
    }

    /// gRPC has no retries by default. This is the service configuration in its design document (gRFC A6): four
    /// attempts, 100 ms doubling to 1 s and spread by ±20 %, after `UNAVAILABLE`, throttled by ten tokens of
    /// which a success returns a tenth. A server's pushback replaces the delay.
    pub fn grpc() -> Self {
        Self {
            attempts: 4,
            backoff: Backoff::Exponential {
                initial: Duration::from_millis(100),
                factor: 2.0,
                max: Duration::from_secs(1),
            },
            jitter: Jitter::Ratio(0.2),
            retry_on: only(&[Outcome::Unavailable]),
            budget: Some(RetryBudget::Grpc {
                max_tokens: 10.0,
                token_ratio: 0.1,
            }),
            heed: Heed::Replace,
            ..Self::default()
        }
    }

    /// Envoy with `retry_on: 5xx`: one retry, after a fully jittered 25 ms that doubles to 250 ms if there are
    /// more (`retry_state_impl.cc`, `backoff_strategy.cc`). By default, a cluster limits its retries in flight
    /// to three, whatever its load (`max_retries` of `circuit_breaker.proto`); an empty `retry_budget` means a
    /// share of 0.2 instead of 0. Resets, connection failures, timeouts, handlers' errors and the refusals of
    /// an overloaded callee (503) are 5xx. Refusals by the local proxy are not retried, nor is a 429: if the
    /// callee refuses by a rate limit, remove `rejected`.
    pub fn envoy() -> Self {
        Self {
            attempts: 2,
            backoff: envoy_backoff(),
            jitter: Jitter::Full,
            retry_on: callee_errors(),
            budget: Some(RetryBudget::Envoy {
                share: 0.0,
                min_concurrency: 3,
            }),
            ..Self::default()
        }
    }

    /// Istio: two retries with Envoy's back-off after `connect-failure`, `refused-stream`, `unavailable` and
    /// `cancelled`, without a limit over all calls: Istio sets Envoy's `max_retries` to the maximum. Defaults of
    /// `route/retry/retry.go` and `cluster_traffic_policy.go` in `pilot/pkg/networking/core`. Over HTTP, the sidecar of a
    /// dead application responds with 503, which is none of these. A retry goes to an instance that has not been tried, for
    /// which the balancer picks up to five times more.
    pub fn istio() -> Self {
        Self {
            attempts: 3,
            backoff: envoy_backoff(),
            jitter: Jitter::Full,
            retry_on: only(&[Outcome::Unavailable]),
            resends: Resends::Removed,
            repicks: 5,
            library: Some(RetryLibrary::Istio),
            ..Self::default()
        }
    }

    /// Linkerd with `retry.linkerd.io/http: 5xx`: one retry (`retry.linkerd.io/limit`) after 25 ms and up to as much
    /// again, which doubles to 250 ms if there are more (`convert_retry` in the policy controller's
    /// `grpc/src/outbound/http.rs`, the proxy's `exp-backoff`).
    pub fn linkerd() -> Self {
        Self {
            attempts: 2,
            backoff: doubling(Duration::from_millis(50), Duration::from_millis(250)),
            jitter: Jitter::Equal,
            retry_on: server_errors(),
            ..Self::default()
        }
    }

    /// HAProxy with `option redispatch`: three retries, at once and on another server, only after failed
    /// connections (`retries`, `retry-on conn-failure`; `back_handle_st_cer` in `backend.c`). Without the option,
    /// HAProxy tries the same server every second: `same_instance`.
    pub fn haproxy() -> Self {
        Self {
            attempts: 4,
            retry_on: only(&[Outcome::Unavailable]),
            resends: Resends::Refused,
            repicks: 100,
            library: Some(RetryLibrary::Haproxy),
            ..Self::default()
        }
    }

    /// nginx's `proxy_next_upstream error timeout`: the next server at once, until each has had the request
    /// (`ngx_http_upstream_round_robin.c`). nginx does not pass on a POST that was already sent.
    pub fn nginx() -> Self {
        Self {
            attempts: 100,
            retry_on: only(&[Outcome::Timeout, Outcome::Unavailable]),
            repicks: 100,
            once_per_instance: true,
            ..Self::default()
        }
    }

    /// Apache HttpClient 5.5 for an idempotent request: one retry, at once after a reset, and 1 s after a 429 or a 503.
    /// A refused connection is not retried (`DefaultHttpRequestRetryStrategy.java`).
    pub fn apache_httpclient_get() -> Self {
        Self {
            attempts: 2,
            retry_on: OutcomeSet::REJECTED_BY_CALLEE.with(Outcome::Unavailable),
            resends: Resends::Broken,
            throttled_initial: Some(Duration::from_secs(1)),
            ..Self::default()
        }
    }

    /// cockatiel's `retry(handleAll, …)` as in its documentation: three retries with its `ExponentialBackoff`,
    /// from 128 ms to 30 s with Polly's jitter. Without settings it retries at once and without limit.
    pub fn cockatiel() -> Self {
        Self {
            attempts: 4,
            backoff: doubling(Duration::from_millis(128), Duration::from_secs(30)),
            jitter: Jitter::Polly,
            retry_on: any_failure(),
            ..Self::default()
        }
    }

    /// Finagle's requeues: at once, for requests that no server has started (failed connections, and servers'
    /// nacks), within the default budget of 20 % of the calls and ten a second. One request takes at most a
    /// fifth of the balance (`RequeueFilter.scala`). A new client has a balance of a hundred, so that is
    /// twenty, and here it is always twenty. Only calls that succeed deposit in the budget.
    pub fn finagle() -> Self {
        Self {
            attempts: 21,
            retry_on: only(&[Outcome::Unavailable, Outcome::Rejected]),
            budget: Some(RetryBudget::Ratio {
                ratio: 0.2,
                min_per_second: 10.0,
                ttl: Duration::from_secs(10),
                depositors: Depositors::Successes,
            }),
            library: Some(RetryLibrary::Finagle),
            ..Self::default()
        }
    }

    /// The AWS SDKs' standard mode: three attempts; `uniform(0, min(2^(n-1) s, 20 s))`; a quota of
    /// 500, of which a retry takes 5 and one after a time-out 10. Transient, throttling and server
    /// errors are retried. The figures are those of botocore's
    /// `retries/standard.py`; the SDKs for [JavaScript](Self::aws_javascript) and [Java](Self::aws_java)
    /// begin at 100 ms.
    pub fn aws_standard() -> Self {
        Self {
            attempts: 3,
            backoff: Backoff::Exponential {
                initial: Duration::from_secs(1),
                factor: 2.0,
                max: Duration::from_secs(20),
            },
            jitter: Jitter::Full,
            retry_on: server_errors(),
            budget: Some(RetryBudget::Aws {
                capacity: 500.0,
                cost: 5.0,
                timeout_cost: 10.0,
                throttled_cost: 5.0,
            }),
            ..Self::default()
        }
    }

    /// The standard mode of the AWS SDK for JavaScript 3: the first back-off is 100 ms, and 500 ms after
    /// throttling; a retry takes 10, and 5 after throttling; `Retry-After` is used within 5 s
    /// (smithy-typescript's `util-retry/constants.ts`, `StandardRetryStrategy.ts`).
    pub fn aws_javascript() -> Self {
        Self {
            backoff: doubling(Duration::from_millis(100), Duration::from_secs(20)),
            budget: Some(RetryBudget::Aws {
                capacity: 500.0,
                cost: 10.0,
                timeout_cost: 10.0,
                throttled_cost: 5.0,
            }),
            heed: Heed::Clamp(ClampRange::NEAR),
            throttled_initial: Some(Duration::from_millis(500)),
            ..Self::aws_standard()
        }
    }

    /// The standard mode of the AWS SDK for Java 2: the first back-off is 100 ms, and 1 s after throttling;
    /// every retry takes 5; `Retry-After` is the minimum delay (`DefaultRetryStrategy.java`,
    /// `BaseRetryStrategy.java`).
    pub fn aws_java() -> Self {
        Self {
            backoff: doubling(Duration::from_millis(100), Duration::from_secs(20)),
            budget: Some(RetryBudget::Aws {
                capacity: 500.0,
                cost: 5.0,
                timeout_cost: 5.0,
                throttled_cost: 5.0,
            }),
            heed: Heed::Clamp(ClampRange::AT_LEAST),
            throttled_initial: Some(Duration::from_secs(1)),
            ..Self::aws_standard()
        }
    }

    /// boto3's `legacy` mode, its default: five attempts, `uniform(0, 2^(n-1) s)`, and no quota
    /// (botocore's `retryhandler.py` and `data/_retry.json`).
    pub fn aws_legacy() -> Self {
        Self {
            attempts: 5,
            backoff: doubling(Duration::from_secs(1), Duration::MAX),
            budget: None,
            ..Self::aws_standard()
        }
    }

    /// The AWS SDKs' standard mode of 2026: the first back-off is 50 ms, and 1 s after throttling; a
    /// retry takes 14, and 5 after throttling; `x-amz-retry-after` is heeded. smithy-kotlin's
    /// `ExponentialBackoffWithJitter.kt` and `StandardRetryTokenBucket.kt` with their new retries on.
    /// Long-polling operations have [`pause_when_exhausted`](Self::pause_when_exhausted), too.
    pub fn aws_standard_2026() -> Self {
        Self {
            backoff: Backoff::Exponential {
                initial: Duration::from_millis(50),
                factor: 2.0,
                max: Duration::from_secs(20),
            },
            budget: Some(RetryBudget::Aws {
                capacity: 500.0,
                cost: 14.0,
                timeout_cost: 14.0,
                throttled_cost: 5.0,
            }),
            heed: Heed::Clamp(ClampRange::NEAR),
            throttled_initial: Some(Duration::from_secs(1)),
            ..Self::aws_standard()
        }
    }

    /// The AWS SDKs' adaptive mode: [`aws_standard`](Self::aws_standard), and a rate of attempts
    /// that follows throttling.
    pub fn aws_adaptive() -> Self {
        Self {
            adaptive: Some(AdaptiveRate::default()),
            ..Self::aws_standard()
        }
    }
}

fn doubling(initial: Duration, max: Duration) -> Backoff {
    Backoff::Exponential {
        initial,
        factor: 2.0,
        max,
    }
}

fn envoy_backoff() -> Backoff {
    doubling(Duration::from_millis(25), Duration::from_millis(250))
}

/// What a caller sees as a status from 500 on, or as a failed connection. An overloaded callee refuses with a
/// 503.
fn server_errors() -> OutcomeSet {
    only(&[
        Outcome::Timeout,
        Outcome::Rejected,
        Outcome::Unavailable,
        Outcome::Error,
    ])
}

/// The same without refusals by the caller's own circuit breaker and limits, which the stack can tell from the
/// callee's.
fn callee_errors() -> OutcomeSet {
    server_errors()
        .without(Outcome::Rejected)
        .union(OutcomeSet::REJECTED_BY_CALLEE)
}
