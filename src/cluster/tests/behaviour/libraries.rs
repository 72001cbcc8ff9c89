//! The settings of Java and Go libraries in whole models. `model/tests/originals.rs` compares single decisions with the libraries.

use crate::log::{Log, run_for};
use policy::Outcome::Rejected;

const EDGE: &str = "users->api.get";

fn users(duration: &str, policy: &str, steps: &str, source: &str) -> Log {
    let text = format!(
        "
policies: {{p: [{policy}]}}
services: {{api: {{workers: 1000, endpoints: {{get: [{steps}]}}}}}}
workloads: {{users: {{target: api.get, policy: p, {source}}}}}"
    );
    run_for(duration, &text)
}

fn rejected(log: &Log) -> f64 {
    log.count(EDGE, Rejected) as f64 / log.calls(EDGE).len() as f64
}

/// The calls that the real libraries sent and rejected, with threads and sockets. These are the means of
/// `resilience4j-hangs`, `hystrix-hangs` and `hystrix-errors` in `benches/servers/libraries`.
#[test]
fn whole_stacks_reject_as_many_calls_as_the_real_ones() {
    let hangs = |share: f64| {
        let quick = 1.0 - share;
        format!(
            "wait: {{mixture: [{{weight: {quick}, value: 50ms}}, {{weight: {share}, value: 10s}}]}}"
        )
    };
    for ((sent, refused), policy, steps) in [
        (
            (2266.3, 1763.0),
            "{timeout: 1s, cancels: false}, bulkhead",
            hangs(0.2),
        ),
        ((1477.3, 2495.0), "preset: hystrix", hangs(0.1)),
        (
            (1214.7, 2827.3),
            "preset: hystrix",
            "wait: 200ms, fail: 60%".into(),
        ),
    ] {
        let real = refused / (sent + refused);
        let ours = rejected(&users(
            "50m",
            policy,
            &steps,
            "arrivals: {poisson: {rate: 20/s}}",
        ));
        assert!(
            (ours / real - 1.0).abs() < 0.1,
            "{policy}: {ours} for {real}"
        );
    }
}

#[test]
fn the_open_time_grows_up_to_its_maximum() {
    let breaker = "circuit_breaker: {window: {consecutive: 1}, half_open_calls: 1, end_of_open: at, \
                   open_for: 1s, open_factor: 2, max_open_for: 5s}";
    let log = users(
        "20s",
        breaker,
        "fail: 100%",
        "arrivals: {deterministic: {rate: 10/s}}",
    );
    let sent = log.arrived("api");
    let gaps = Vec::from_iter(sent.windows(2).map(|pair| (pair[1] - pair[0]).round()));
    assert_eq!(gaps, [1000.0, 2000.0, 4000.0, 5000.0, 5000.0]);
}

#[test]
fn spring_retry_pauses_for_at_most_30_s() {
    let retry = "retry: {preset: spring_retry, attempts: 6, backoff: {exponential: {initial: 1s, factor: 3}}}";
    let log = users("5m", retry, "fail: 100%", "AT(0)");
    assert_eq!(log.ends(EDGE), [1000.0 * (1.0 + 3.0 + 9.0 + 27.0 + 30.0)]);
}

#[test]
fn the_jitter_of_java_libraries_keeps_their_bounds() {
    for (keys, low, high) in [
        (
            "preset: resilience4j, backoff: {exponential: {initial: 1s, max: 1s}}, jitter: 50%",
            500.0,
            1000.0,
        ),
        (
            "preset: spring_framework, backoff: 1s, jitter: 75%",
            1000.0,
            1750.0,
        ),
        (
            "preset: spring_retry, backoff: {exponential: {initial: 1s, factor: 3}}, jitter: spring_retry",
            1000.0,
            3000.0,
        ),
    ] {
        let retry = format!("retry: {{attempts: 2, {keys}}}");
        let ends = users("1m", &retry, "fail: 100%", "batch: {size: 1000}").ends(EDGE);
        let (first, last) = (ends[0], ends[ends.len() - 1]);
        assert!(
            (low..low + 20.0).contains(&first) && (high - 20.0..=high).contains(&last),
            "{keys}: {first} to {last}"
        );
    }
}

/// Guava's documentation: under full load, it takes the warm-up to use half of the stored permits. Each
/// call may be rounded down by a microsecond.
#[test]
fn a_cold_limit_passes_half_as_many_calls_during_its_warm_up() {
    let limit = "rate_limit: {token_bucket: {rate: 100/s}, warm_up: 10s, max_wait: 1m}";
    let sent = users("1m", limit, "", "batch: {size: 601}").arrived("api");
    assert!(
        (sent[1] - 30.0).abs() < 0.1
            && (sent[500] - 10_000.0).abs() < 0.5
            && (sent[600] - 11_000.0).abs() < 0.6
    );
}

/// With `k: 1.5`, it settles where it sends 1.5 times as many calls as succeed. At 70 % errors that is next to none.
#[test]
fn a_throttle_counts_the_failures_that_it_lists() {
    let share = |keys: &str| {
        let throttle = format!("client_throttle: {{k: 1.5, window: 10s{keys}}}");
        rejected(&users(
            "5m",
            &throttle,
            "fail: 70%",
            "arrivals: {poisson: {rate: 50/s}}",
        ))
    };
    assert_eq!(share(""), 0.0);
    assert!(share(", failure_on: [error, timeout]") > 0.9);
}
