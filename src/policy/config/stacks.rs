//! Whole policies with the defaults of other stacks, with their layers in the right order. Retries that a stack
//! only makes on request are included.

use super::{
    BreakerConfig, BulkheadConfig, Extended, ExtendedPolicy, LayerConfig, Library, RateAlgorithm,
    RateLimitConfig, RetryConfig, Scope, Span,
};
use clock::Duration;

fn timeout(seconds: u64) -> Extended<LayerConfig> {
    LayerConfig::Timeout(Span::Constant(Duration::from_secs(seconds))).into()
}

fn detaching_timeout(seconds: u64) -> Extended<LayerConfig> {
    let mut layer = timeout(seconds);
    layer.options.detaches = true;
    layer
}

fn bulkhead(max_concurrent: u32, queue: u32) -> Extended<LayerConfig> {
    LayerConfig::Bulkhead(BulkheadConfig {
        max_concurrent,
        queue,
        max_wait: None,
        scope: Scope::Service,
    })
    .into()
}

impl ExtendedPolicy {
    /// Resilience4j's annotations, in the order in which its aspects wrap a method. Its time limiter completes a future,
    /// which does not stop the work behind that (`TimeLimiterImpl.java`).
    pub fn resilience4j() -> Self {
        Self {
            layers: vec![
                Library::Resilience4j.with(LayerConfig::Retry(RetryConfig::resilience4j())),
                Library::Resilience4j
                    .with(LayerConfig::CircuitBreaker(BreakerConfig::resilience4j())),
                LayerConfig::RateLimit(RateLimitConfig {
                    algorithm: RateAlgorithm::Cycles {
                        limit: 50,
                        period: Duration::from_nanos(500),
                    },
                    max_wait: Duration::from_secs(5),
                    scope: Scope::Service,
                    keys: None,
                })
                .into(),
                detaching_timeout(1),
                bulkhead(25, 0),
            ],
        }
    }

    /// .NET's standard resilience handler (`HttpStandardResilienceOptions.cs`).
    pub fn dotnet() -> Self {
        Self {
            layers: vec![
                bulkhead(1000, 0),
                timeout(30),
                RetryConfig::dotnet().map(LayerConfig::Retry),
                LayerConfig::CircuitBreaker(BreakerConfig::dotnet()).into(),
                timeout(10),
            ],
        }
    }

    /// A command of Hystrix without a fallback, in a pool of ten threads. Its timeout interrupts the thread, which
    /// does not end a read from a socket.
    pub fn hystrix() -> Self {
        Self {
            layers: vec![
                Library::Hystrix.with(LayerConfig::CircuitBreaker(BreakerConfig::hystrix())),
                detaching_timeout(1),
                bulkhead(10, 0),
            ],
        }
    }

    /// An Envoy route with `retry_on: 5xx`, to a cluster with the default limits. Up to 1024 more requests can be
    /// pending, as with HTTP/1.1; HTTP/2 needs no such queue.
    pub fn envoy() -> Self {
        Self {
            layers: vec![
                timeout(15),
                LayerConfig::Retry(RetryConfig::envoy()).into(),
                bulkhead(1024, 1024),
            ],
        }
    }

    /// An Istio route, which has no timeout and no limits.
    pub fn istio() -> Self {
        Self {
            layers: vec![RetryConfig::istio_extended().map(LayerConfig::Retry)],
        }
    }

    /// A Linkerd route with `retry.linkerd.io/http: 5xx`.
    pub fn linkerd() -> Self {
        Self {
            layers: vec![LayerConfig::Retry(RetryConfig::linkerd()).into()],
        }
    }

    /// nginx's `proxy_pass` to several servers: `proxy_read_timeout` is for each of them.
    pub fn nginx() -> Self {
        Self {
            layers: vec![RetryConfig::nginx().map(LayerConfig::Retry), timeout(60)],
        }
    }

    /// Apache HttpClient 5.5, which repeats even a POST after a 429 or a 503 (`DefaultHttpRequestRetryStrategy`).
    pub fn apache_httpclient() -> Self {
        let retry = RetryConfig {
            attempts: 2,
            backoff: super::Backoff::Constant(Duration::from_secs(1)),
            retry_on: crate::OutcomeSet::REJECTED_BY_CALLEE,
            ..RetryConfig::default()
        };
        Self {
            layers: vec![LayerConfig::Retry(retry).into()],
        }
    }

    /// opossum, whose `timeout` is inside of its breaker. It aborts the call only if it was given an `AbortController`.
    pub fn opossum() -> Self {
        Self {
            layers: vec![
                BreakerConfig::opossum().map(LayerConfig::CircuitBreaker),
                detaching_timeout(10),
            ],
        }
    }
}
