//! A timeout with `cancels: false` only stops waiting. All times are computed by hand.

use super::log::{Log, run};
use policy::Outcome::{self, Rejected, Success, Timeout};

const EDGE: &str = "users->api.get";
const LIMITER: &str = "{timeout: 100ms, cancels: false}";

/// Calls at these milliseconds to a service that takes 1 s, and stops when its caller cancels.
fn calls(policy: &str, at: &str, more: &str) -> Log {
    run(&format!(
        "
policies: {{p: [{policy}]}}
services: {{api: {{workers: 9, abandoned: cancel, endpoints: {{get: [compute: 1s]}}}}}}
workloads: {{users: {{target: api.get, policy: p, AT({at})}}}}
{more}"
    ))
}

fn outcomes(log: &Log) -> Vec<Outcome> {
    log.calls(EDGE).iter().map(|call| call.2).collect()
}

#[test]
fn the_call_keeps_its_permit_until_it_is_answered() {
    let log = calls(
        &format!("{LIMITER}, bulkhead: {{max_concurrent: 1}}"),
        "0 500 1001",
        "",
    );
    let expected = [
        (0.0, 100.0, Timeout),
        (500.0, 500.0, Rejected),
        (1001.0, 1101.0, Timeout),
    ];
    assert_eq!(log.calls(EDGE), expected);
    assert_eq!(log.completed("api"), [1000.0, 2001.0]);
    assert_eq!((log.wasted("api"), log.in_flight(EDGE)), (2000.0, 0));
}

#[test]
fn a_plain_timeout_frees_the_permit_and_the_worker() {
    let log = calls("timeout: 100ms, bulkhead: {max_concurrent: 1}", "0 500", "");
    assert_eq!(outcomes(&log), [Timeout, Timeout]);
    assert_eq!(log.wasted("api"), 200.0);
}

#[test]
fn a_queued_call_is_still_sent() {
    let log = calls(
        &format!("{LIMITER}, bulkhead: {{max_concurrent: 1, queue: 1}}"),
        "0 10 500",
        "",
    );
    assert_eq!(log.ends(EDGE), [100.0, 110.0, 500.0]);
    assert_eq!(log.arrived("api"), [0.0, 1000.0]);
}

#[test]
fn an_inner_timeout_ends_the_call() {
    let policy = format!("{LIMITER}, bulkhead: {{max_concurrent: 1}}, timeout: 300ms");
    let log = calls(&policy, "0 299 301", "");
    assert_eq!(outcomes(&log), [Timeout, Rejected, Timeout]);
    assert_eq!(log.wasted("api"), 600.0);
}

#[test]
fn each_attempt_of_a_retry_or_a_hedge_keeps_a_permit() {
    for outer in [
        "retry: {attempts: 3}",
        "hedge: {attempts: 3, delay: on_failure}",
    ] {
        let log = calls(
            &format!("{outer}, {LIMITER}, bulkhead: {{max_concurrent: 2}}"),
            "0",
            "",
        );
        assert_eq!(log.calls(EDGE), [(0.0, 200.0, Rejected)], "{outer}");
        assert_eq!(log.completed("api"), [1000.0, 1100.0], "{outer}");
    }
}

#[test]
fn layers_inside_see_the_real_outcome_and_those_outside_the_timeout() {
    let breaker = "circuit_breaker: {window: {consecutive: 1}}";
    let inside = calls(&format!("{LIMITER}, {breaker}"), "0 2000", "");
    assert_eq!(outcomes(&inside), [Timeout, Timeout]);
    let outside = calls(&format!("{breaker}, {LIMITER}"), "0 2000", "");
    assert_eq!(outcomes(&outside), [Timeout, Rejected]);
}

#[test]
fn a_lost_request_holds_its_permit_until_an_inner_timeout_ends_it() {
    let fault = "faults: [{at: 0s, for: 1s, crash: {service: api, mode: blackhole}}]";
    let policy = format!("{LIMITER}, bulkhead: {{max_concurrent: 1}}, timeout: 3s");
    let log = calls(&policy, "1 3000 3002", fault);
    assert_eq!(outcomes(&log), [Timeout, Rejected, Timeout]);
}

#[test]
fn a_caller_that_crashes_loses_its_calls() {
    let log = run(&format!(
        "
policies: {{p: [fallback, {LIMITER}, bulkhead: {{max_concurrent: 1}}]}}
services:
  api: {{endpoints: {{get: [{{call: db.get, policy: p}}]}}}}
  db: {{workers: 9, abandoned: cancel, endpoints: {{get: [compute: 5s]}}}}
workloads: {{users: {{target: api.get, AT(0 1000 2000)}}}}
faults: [{{at: 500ms, for: 100ms, crash: {{service: api}}}}]"
    ));
    assert_eq!(log.arrived("db"), [0.0, 1000.0]);
    assert_eq!(log.completed("db"), [6000.0]);
    assert!(!outcomes(&log).contains(&Success));
}
