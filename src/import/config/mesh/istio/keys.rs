//! The keys of Istio for the settings of a policy.

type Row = (&'static str, &'static str);

pub const TIMEOUT: Row = ("timeout", "timeout: {time}");
pub const ATTEMPT_TIMEOUT: Row = ("timeout", "retries.perTryTimeout: {time}");
pub const ATTEMPTS: Row = ("retry.attempts", "retries.attempts: {}");
pub const BACKOFF: Row = (
    "retry.backoff.exponential.initial",
    "retries.backoff: {time}",
);
pub const MAX_REQUESTS: Row = ("bulkhead.max_concurrent", "http.http2MaxRequests: {}");

/// What an export may add to a route.
pub(super) const ROUTE: [Row; 3] = [TIMEOUT, ATTEMPT_TIMEOUT, ATTEMPTS];

/// What it may add to a `connectionPool`.
pub const POOL: [Row; 4] = [
    MAX_REQUESTS,
    ("bulkhead.max_concurrent", "tcp.maxConnections: {}"),
    ("bulkhead.queue", "http.http1MaxPendingRequests: {}"),
    ("retry.budget.envoy.min_concurrency", "http.maxRetries: {}"),
];
