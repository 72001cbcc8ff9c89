//! Resilience4j, by annotations and in Spring Cloud Gateway.

use super::{has, layers};
use crate::common::imported;

fn annotated(modules: &str) -> Vec<String> {
    layers(
        "application.yml",
        &format!("spring.application.name: web\nresilience4j: {{{modules}}}"),
    )
}

fn routed(gateway: &str, route: &str, modules: &str) -> Vec<String> {
    let text = format!(
        "spring.application.name: gate\nresilience4j: {{{modules}}}\n\
         spring.cloud.gateway: {{routes: [{{id: api, uri: 'http://api', {route}}}], {gateway}}}"
    );
    layers("application.yml", &text)
}

#[test]
fn base_configurations_chain_and_end_in_the_default() {
    let retry = "retry: {configs: {default: {maxAttempts: 6}, slow: {waitDuration: 2s, baseConfig: other}, \
                 other: {enableRandomizedWait: true, baseConfig: slow}}, instances: {api: {baseConfig: slow}}}";
    assert_eq!(
        annotated(retry),
        ["retry: {preset: resilience4j, attempts: 6, backoff: 2s, jitter: 50%}"]
    );
    let only_default = "retry.instances.api.maxAttempts: 2, circuitbreaker.configs.default.failureRateThreshold: 10";
    assert_eq!(
        annotated(only_default)[1],
        "circuit_breaker: {preset: resilience4j, failure_rate: 10%}"
    );
}

#[test]
fn settings_are_bound_as_spring_binds_them() {
    for (module, keys, right) in [
        (
            "circuitbreaker",
            "slidingWindowType: time_based, slidingWindowSize: 10",
            "window: {time: 10s, buckets: 10}}",
        ),
        (
            "circuitbreaker",
            "sliding-window-type: TIME-BASED",
            "window: {time: 100s, buckets: 100}}",
        ),
        (
            "circuitbreaker",
            "slowCallRateThreshold: 40",
            "slow_call: {longer_than: 60s, rate: 40%}}",
        ),
        (
            "circuitbreaker",
            "ignoreExceptions: [java.util.concurrent.TimeoutException]",
            "ignore_on: [timeout]}",
        ),
        (
            "circuitbreaker",
            "waitDurationInOpenState: 2s, enableExponentialBackoff: true, exponentialMaxWaitDurationInOpenState: 9s",
            "open_for: 2s, open_factor: 1.5}",
        ),
        (
            "retry",
            "waitDuration: 1s, enableExponentialBackoff: true, enableRandomizedWait: true, randomizedWaitFactor: 0.2",
            "{initial: 1s, factor: 1.5}}, jitter: 50%}",
        ),
        (
            "retry",
            "waitDuration: 1s, enableExponentialBackoff: true, enableRandomizedWait: true, \
             exponentialBackoffMultiplier: 2, exponentialMaxWaitDuration: 9s",
            "{initial: 1s, factor: 2}}, jitter: 50%}",
        ),
        (
            "timelimiter",
            "timeoutDuration: 2s, cancelRunningFuture: true",
            "{timeout: 2s, cancels: false}",
        ),
        (
            "retry",
            "maxAttempts: 5, enableExponentialBackoff: true",
            "attempts: 5}",
        ),
        (
            "retry",
            "waitDuration: 1s, enableExponentialBackoff: true, exponentialMaxWaitDuration: 2s",
            "{initial: 1s, factor: 1.5}}}",
        ),
        (
            "bulkhead",
            "maxWaitDuration: 20ms",
            "bulkhead: {max_wait: 20ms}",
        ),
    ] {
        let layers = annotated(&format!("{module}.instances.api: {{{keys}}}"));
        assert!(layers[0].ends_with(right), "{keys}: {layers:?}");
    }
}

#[test]
fn exceptions_say_what_is_retried_and_counted() {
    for (keys, right) in [
        (
            "retryExceptions: [org.springframework.web.client.HttpServerErrorException]",
            "retry_on: [error, rejected_by_callee]}",
        ),
        (
            "retryExceptions: 'java.io.IOException'",
            "retry_on: [timeout, unavailable]}",
        ),
        (
            "ignoreExceptions: [a.CallNotPermittedException, a.TimeoutException]",
            "retry_on: [unavailable, error, rejected_by_callee, aborted, conflict]}",
        ),
        (
            "retryExceptions: [com.shop.Busy]",
            "retry_on: {assumed: [error], or: [[timeout, unavailable, error, rejected, aborted, conflict]], see: \"the classes in retryExceptions\"}}",
        ),
    ] {
        let layers = annotated(&format!("retry.instances.api: {{{keys}}}"));
        assert!(layers[0].ends_with(right), "{keys}: {layers:?}");
    }
    // A time limiter's exception is no `IOException`.
    let limited = "timelimiter.instances.api: {}, circuitbreaker.instances.api.recordExceptions: [java.io.IOException]";
    assert!(annotated(limited)[0].ends_with("failure_on: [unavailable]}"));
}

#[test]
fn the_aspect_with_the_lower_order_is_outside() {
    let modules = "retry: {retryAspectOrder: 2, instances: {api: {}}}, circuitbreaker: {circuitBreakerAspectOrder: 1, instances: {api: {}}}";
    assert_eq!(
        annotated(modules),
        [
            "circuit_breaker: {preset: resilience4j}",
            "retry: {preset: resilience4j}"
        ]
    );
}

#[test]
fn a_gateways_breaker_has_a_time_limit_and_sees_no_answers() {
    let short = "filters: [CircuitBreaker=api]";
    let breaker = "circuit_breaker: {preset: resilience4j, window: {count: 10}, failure_on: [timeout, unavailable]}";
    assert_eq!(
        routed(
            "",
            short,
            "circuitbreaker.instances.api.slidingWindowSize: 10"
        ),
        [breaker, "timeout: 1s"]
    );
    let defaults = "circuitbreaker.configs.default.slidingWindowSize: 10, timelimiter.configs.default.timeoutDuration: 10s";
    assert_eq!(
        routed("", "filters: [CircuitBreaker]", defaults),
        [breaker, "timeout: 10s"]
    );
    let long =
        "filters: [{name: CircuitBreaker, args: {fallbackUri: 'forward:/a', statusCodes: [500]}}]";
    assert_eq!(
        routed("", long, "")[0],
        "fallback: {on: [timeout, unavailable, error, rejected_by_caller]}"
    );
}

#[test]
fn a_gateways_response_timeout_is_for_each_attempt() {
    let all = "httpclient.response-timeout: 30s";
    assert_eq!(
        routed(all, "filters: ['Retry=2,BAD_GATEWAY,GET,10ms,50ms']", ""),
        [
            "retry: {attempts: 3, backoff: {exponential: {initial: 10ms, max: 50ms}}, retry_on: [timeout, unavailable, error, rejected_by_callee]}",
            "timeout: 30s"
        ]
    );
    assert_eq!(
        routed(all, "metadata: {response-timeout: 200}", ""),
        ["timeout: 200ms"]
    );
    assert_eq!(routed(all, "metadata: {response-timeout: -1}", ""), [""; 0]);
}

#[test]
fn feign_has_a_default_timeout_and_may_have_a_breaker() {
    let text = "spring.application.name: web\nspring.cloud.openfeign: {circuitbreaker.enabled: true, client.config.api.connectTimeout: 5}";
    let (model, notes) = imported(&[("application.yml", text)]);
    has(
        &model,
        &[
            "circuit_breaker: {preset: resilience4j}  # default",
            "{timeout: 1s, cancels: false}  # default",
            "timeout: 60s  # default",
        ],
    );
    has(&notes, &["application.yml:2: `connectTimeout` is left out"]);
}

#[test]
fn a_breaker_of_feign_is_named_after_interface_and_method() {
    let text = "spring.application.name: web\nspring.cloud.openfeign: {circuitbreaker.enabled: true, client.config.stock-service.readTimeout: 5s}\n\
                resilience4j.timelimiter.instances.StockClientgetItemLong.timeoutDuration: 3s";
    let (model, _) = imported(&[("application.yml", text)]);
    has(&model, &["timeout: 3s"]);
    assert!(
        !model.contains("timeout: 1s") && !model.contains("StockClient"),
        "{model}"
    );
}
