//! Tests of `export::library::names`.

use stormglass_import::export::library::names::native_name;

#[test]
fn a_key_has_the_name_of_its_software_unless_that_has_several() {
    for (preset, key, expected) in [
        ("kafka", "ack_timeout", Some("max.poll.interval.ms")),
        (
            "resilience4j",
            "1.circuit_breaker.open_for",
            Some("waitDurationInOpenState"),
        ),
        ("resilience4j", "bulkhead.max_wait", Some("maxWaitDuration")),
        (
            "eureka",
            "discovery.loadbalancer_cache_ttl",
            Some("spring.cloud.loadbalancer.cache.ttl"),
        ),
        ("envoy", "timeout", None),
    ] {
        assert_eq!(native_name(preset, key), expected);
    }
}
