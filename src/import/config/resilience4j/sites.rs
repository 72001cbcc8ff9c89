//! Where an export may add the settings that an instance takes from its configuration, or has by default.

use super::Modules;
use crate::document::Rows;
use crate::document::Sites;
use system::System;

const WAIT: &str = "waitDuration: {time}";

pub const RETRY: Rows = &[
    ("jitter", "randomizedWaitFactor: {fraction}"),
    (
        "backoff.exponential.factor",
        "exponentialBackoffMultiplier: {fraction}",
    ),
    ("attempts", "maxAttempts: {}"),
    ("backoff", WAIT),
];
pub const CIRCUIT_BREAKER: Rows = &[
    ("window.count", "slidingWindowSize: {}"),
    ("minimum_calls", "minimumNumberOfCalls: {}"),
    (
        "half_open_calls",
        "permittedNumberOfCallsInHalfOpenState: {}",
    ),
    ("failure_rate", "failureRateThreshold: {%}"),
    ("open_for", "waitDurationInOpenState: {time}"),
    ("slow_call.longer_than", "slowCallDurationThreshold: {time}"),
    ("slow_call.rate", "slowCallRateThreshold: {%}"),
    ("max_half_open", "maxWaitDurationInHalfOpenState: {time}"),
    ("open_factor", "exponentialBackoffMultiplier: {fraction}"),
    (
        "max_open_for",
        "exponentialMaxWaitDurationInOpenState: {time}",
    ),
];
pub const RATE_LIMIT: Rows = &[
    ("cycles.limit", "limitForPeriod: {}"),
    ("cycles.period", "limitRefreshPeriod: {time}"),
    ("max_wait", "timeoutDuration: {time}"),
];
pub const BULKHEAD: Rows = &[
    ("max_concurrent", "maxConcurrentCalls: {}"),
    ("max_wait", "maxWaitDuration: {time}"),
];
pub const TIME_LIMIT: Rows = &[("timeout", "timeoutDuration: {time}")];
pub const THREAD_POOL: Rows = &[("queue", "queueCapacity: {}")];

// An export adds one key at a time, so these are only for a whole block.
pub const RETRY_MODES: Rows = &[
    ("jitter", "enableRandomizedWait: true"),
    (
        "backoff.exponential.initial",
        "enableExponentialBackoff: true",
    ),
    ("backoff.exponential.initial", WAIT),
    (
        "backoff.exponential.max",
        "exponentialMaxWaitDuration: {time}",
    ),
];
pub const BREAKER_MODES: Rows = &[
    ("open_factor", "enableExponentialBackoff: true"),
    (
        "automatic_half_open",
        "automaticTransitionFromOpenToHalfOpenEnabled: true",
    ),
    (
        "after_max_half_open",
        "transitionToStateAfterWaitDuration: CLOSED",
    ),
];
pub const TIME_WINDOW: Rows = &[
    ("window.time", "slidingWindowType: TIME_BASED"),
    ("window.time", "slidingWindowSize: {s}"),
];
pub const THREADS: Rows = &[("max_concurrent", "maxThreadPoolSize: {}")];

/// The layer that a module becomes, and its settings.
fn settings(module: &str) -> (&'static str, Rows<'static>) {
    match module {
        "retry" => ("retry.", RETRY),
        "circuitbreaker" => ("circuit_breaker.", CIRCUIT_BREAKER),
        "ratelimiter" => ("rate_limit.", RATE_LIMIT),
        "timelimiter" => ("", TIME_LIMIT),
        "bulkhead" => ("bulkhead.", BULKHEAD),
        "thread-pool-bulkhead" => ("bulkhead.", THREAD_POOL),
        _ => ("", &[]),
    }
}

impl Modules<'_> {
    /// For a module that applies to the calls to a service. No other is added: it would need an annotation in the code.
    pub(crate) fn add_sites(self, module: &str, name: &str, to: &str, system: &mut System) {
        let is_plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
        if system.sites.is_none() || !name.chars().all(is_plain) {
            return;
        }
        let is_old = self.0.named(module).get("backends").exists();
        let instances = if is_old { "backends" } else { "instances" };
        let mut has_dashes = false;
        (self.0).walk_entries(&mut |key, value| {
            has_dashes |= key.contains('-') && !value.peek().is_empty()
        });
        let (layer, rows) = settings(module);
        let path = format!("{module}.{instances}.{name}.");
        for (value, text) in rows {
            let spelled = |c: char| {
                if has_dashes && c.is_ascii_uppercase() {
                    format!("-{}", c.to_ascii_lowercase())
                } else {
                    c.to_string()
                }
            };
            let text = String::from_iter(text.chars().map(spelled));
            system.allow_below(to, self.0, [layer, &path], &[(value, &text)]);
        }
    }
}
