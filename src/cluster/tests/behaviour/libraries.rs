//! The settings of Java and Go libraries in whole models. `model/tests/originals.rs` compares single decisions with the libraries.

use super::log::{Log, run_for};
use policy::Outcome::{Error, Rejected, Success, Timeout};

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

/// Calls take 100 ms, and fail until the fault ends. The first five open the breaker at 100 ms, so the call at 11 s is the trial.
fn after_an_open_cockatiel(policy: &str, fault: &str) -> Vec<(f64, f64, policy::Outcome)> {
    let text = format!(
        "
policies: {{p: [{policy}]}}
services:
  api: {{workers: 1000, endpoints: {{get: [{{wait: 100ms}}, {{call: db.get}}]}}}}
  db: {{workers: 1000, endpoints: {{get: []}}}}
workloads: {{users: {{target: api.get, policy: p, AT(0 0 0 0 0 11000 11020 11040)}}}}
faults: [{{at: 0s, for: {fault}, errors: {{service: db, ratio: 100%}}}}]"
    );
    let mut calls = run_for("20s", &text).calls(EDGE).split_off(5);
    calls.sort_by(|a, b| a.0.total_cmp(&b.0));
    calls
}

#[test]
fn calls_wait_for_the_trial_call_of_cockatiel() {
    let breaker = "{circuit_breaker: {preset: cockatiel}}";
    let hedged = format!("{{hedge: {{delay: 5s, hedge_on: []}}}}, {breaker}");
    for policy in [breaker, &hedged, &format!("{breaker}, {{timeout: 1s}}")] {
        assert_eq!(
            after_an_open_cockatiel(policy, "1s"),
            [
                (11000.0, 11100.0, Success),
                (11020.0, 11200.0, Success),
                (11040.0, 11200.0, Success)
            ],
            "{policy}"
        );
        assert_eq!(
            after_an_open_cockatiel(policy, "15s"),
            [
                (11000.0, 11100.0, Error),
                (11020.0, 11100.0, Rejected),
                (11040.0, 11100.0, Rejected)
            ],
            "{policy}"
        );
    }
}

/// Five failures open the breaker at once. The trial call at 11 s takes 3 s, and the timeout gives it up after one.
#[test]
fn a_timeout_ends_the_wait_for_a_trial_call() {
    // A cancelled trial call leaves its place to the next call. One that goes on closes the breaker at 14 s.
    for (cancels, sent) in [(true, [11000.0, 12000.0]), (false, [11000.0, 14000.0])] {
        let text = format!(
            "
policies: {{p: [{{timeout: 1s, cancels: {cancels}}}, {{circuit_breaker: {{preset: cockatiel}}}}]}}
services: {{api: {{workers: 1000, endpoints: {{get: [{{wait: 3s}}]}}}}}}
workloads: {{users: {{target: api.get, policy: p, AT(0 0 0 0 0 11000 11500)}}}}
faults: [{{at: 0s, for: 1s, crash: {{service: api}}}}]"
        );
        let log = run_for("20s", &text);
        assert_eq!(log.arrived("api"), sent);
        assert_eq!(
            log.calls(EDGE)[5..],
            [(11000.0, 12000.0, Timeout), (11500.0, 12500.0, Timeout)]
        );
    }
}

/// The rule for threads rejects the second and the third call. They leave the flow rule's second place to the call at 200 ms.
#[test]
fn a_flow_rule_of_sentinel_counts_only_calls_that_pass_all_rules() {
    let rules =
        "{rate_limit: {preset: alibaba_sentinel, rate: 2/s}}, {bulkhead: {max_concurrent: 1}}";
    let log = users("1s", rules, "wait: 100ms", "AT(0 10 20 200 400)");
    assert_eq!(log.arrived("api"), [0.0, 200.0]);
}

/// Hystrix lets ten fallbacks run at once, which the manual writes as a bulkhead.
#[test]
fn a_bulkhead_limits_the_calls_of_fallbacks() {
    let log = run_for(
        "10s",
        "
policies:
  p: [{fallback: {call: spare.get, policy: fallbacks}}, {preset: hystrix}]
  fallbacks: [{bulkhead: {max_concurrent: 10}}]
services:
  api: {workers: 100, endpoints: {get: [{fail: 100%}]}}
  spare: {workers: 100, endpoints: {get: [{wait: 100ms}]}}
workloads: {users: {target: api.get, policy: p, batch: {size: 15}}}",
    );
    assert_eq!(log.arrived("spare").len(), 10);
}
