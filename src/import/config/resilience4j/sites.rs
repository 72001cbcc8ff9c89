//! Where an export may add the settings that an instance takes from its configuration, or has by default.

use super::Modules;
use crate::system::System;

/// By module.
const SETTINGS: [(&str, &str, &str); 18] = [
    ("retry", "retry.jitter", "randomizedWaitFactor: {fraction}"),
    (
        "retry",
        "retry.backoff.exponential.factor",
        "exponentialBackoffMultiplier: {fraction}",
    ),
    ("retry", "retry.attempts", "maxAttempts: {}"),
    ("retry", "retry.backoff", "waitDuration: {time}"),
    (
        "circuitbreaker",
        "circuit_breaker.window.count",
        "slidingWindowSize: {}",
    ),
    (
        "circuitbreaker",
        "circuit_breaker.minimum_calls",
        "minimumNumberOfCalls: {}",
    ),
    (
        "circuitbreaker",
        "circuit_breaker.half_open_calls",
        "permittedNumberOfCallsInHalfOpenState: {}",
    ),
    (
        "circuitbreaker",
        "circuit_breaker.failure_rate",
        "failureRateThreshold: {%}",
    ),
    (
        "circuitbreaker",
        "circuit_breaker.open_for",
        "waitDurationInOpenState: {time}",
    ),
    (
        "circuitbreaker",
        "circuit_breaker.slow_call.longer_than",
        "slowCallDurationThreshold: {time}",
    ),
    (
        "circuitbreaker",
        "circuit_breaker.slow_call.rate",
        "slowCallRateThreshold: {%}",
    ),
    (
        "ratelimiter",
        "rate_limit.cycles.limit",
        "limitForPeriod: {}",
    ),
    (
        "ratelimiter",
        "rate_limit.cycles.period",
        "limitRefreshPeriod: {time}",
    ),
    (
        "ratelimiter",
        "rate_limit.max_wait",
        "timeoutDuration: {time}",
    ),
    ("timelimiter", "timeout", "timeoutDuration: {time}"),
    (
        "bulkhead",
        "bulkhead.max_concurrent",
        "maxConcurrentCalls: {}",
    ),
    ("bulkhead", "bulkhead.max_wait", "maxWaitDuration: {time}"),
    (
        "thread-pool-bulkhead",
        "bulkhead.queue",
        "queueCapacity: {}",
    ),
];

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
        for (_, value, text) in SETTINGS.iter().filter(|(own, ..)| *own == module) {
            let spelled = |c: char| {
                if has_dashes && c.is_ascii_uppercase() {
                    format!("-{}", c.to_ascii_lowercase())
                } else {
                    c.to_string()
                }
            };
            let text = String::from_iter(text.chars().map(spelled));
            system.allow_keys(
                to,
                self.0,
                &[(value, &format!("{module}.{instances}.{name}.{text}"))],
            );
        }
    }
}
