//! Tests of `measure::sample::ceiling`.

use measure::sample::ceiling::*;

#[test]
fn layers_around_a_timeout_add_their_attempts_and_waits() {
    for (layers, expected) in [
        ("timeout: 500ms", 500.0),
        ("timeout: 500ms, retry: {attempts: 3}", 500.0),
        (
            "retry: {attempts: 3, backoff: 20ms}, timeout: 500ms",
            1540.0,
        ),
        ("timeout: 1s, retry: {attempts: 3}, timeout: 500ms", 1000.0),
        (
            "bulkhead: {max_concurrent: 1, queue: 5, max_wait: 70ms}, timeout: 500ms",
            570.0,
        ),
        (
            "bulkhead: {max_concurrent: 1, queue: 5}, timeout: 500ms",
            f64::INFINITY,
        ),
        ("timeout: {exponential: {mean: 500ms}}", f64::INFINITY),
        ("retry: {attempts: 3}", f64::INFINITY),
    ] {
        let model = crate::unit::testing::model(&format!(
            "
run: {{duration: 1s}}
policies: {{client: [{layers}]}}
services: {{api: {{endpoints: {{get: [compute: 1ms]}}}}}}
workloads: {{users: {{target: api.get, policy: client, batch: {{size: 1}}}}}}
"
        ));
        assert_eq!(latency_ceiling(&model, 0), expected, "{layers}");
    }
}
