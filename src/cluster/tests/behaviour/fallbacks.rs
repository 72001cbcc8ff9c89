//! Fallbacks that call another endpoint.

use super::log::{Log, run};
use policy::Outcome::{Degraded, Error, Success, Timeout};

/// A request at 0 to `target`, with the policy `p` on the way to `first`.
fn providers(fallback: &str, target: &str, rest: &str) -> Log {
    let policy = if target == "app.go" { "" } else { "policy: p," };
    run(&format!(
        "
policies:
  p: [fallback: {{{fallback}}}, retry: {{attempts: 2}}, timeout: 10ms]
  short: [timeout: 5ms]
  onward: [fallback: {{call: second.fine}}]
services:
  app: {{endpoints: {{go: [{{call: first.slow, policy: p}}, compute: 1ms]}}}}
  first: {{workers: 9, endpoints: {{fine: [wait: 2ms], slow: [wait: 1s]}}}}
  second: {{endpoints: {{fine: [wait: 30ms], broken: [wait: 4ms, fail: 1]}}}}
workloads: {{w: {{target: {target}, {policy} AT(0)}}}}
{rest}
"
    ))
}

#[test]
fn the_second_call_follows_the_last_attempt_of_the_first() {
    let log = providers("call: second.fine", "first.slow", "");
    assert_eq!(log.calls("w->second.fine"), [(20.0, 50.0, Success)]);
    assert_eq!(log.calls("w->first.slow"), [(0.0, 50.0, Degraded)]);
    let log = providers("call: second.fine", "app.go", "");
    assert_eq!(log.calls("w->app.go"), [(0.0, 51.0, Degraded)]);
}

#[test]
fn only_the_listed_failures_are_replaced() {
    let log = providers("call: second.fine", "first.fine", "");
    assert_eq!(log.calls("w->first.fine"), [(0.0, 2.0, Success)]);
    let log = providers("call: second.fine, on: [error]", "first.slow", "");
    assert_eq!(log.calls("w->first.slow"), [(0.0, 20.0, Timeout)]);
}

#[test]
fn the_second_call_has_its_own_policy_and_can_fail() {
    let ended = |fallback| providers(fallback, "first.slow", "").calls("w->first.slow");
    assert_eq!(
        ended("call: second.fine, policy: short"),
        [(0.0, 25.0, Timeout)]
    );
    assert_eq!(ended("call: second.broken"), [(0.0, 24.0, Error)]);
    assert_eq!(
        ended("call: second.broken, policy: onward"),
        [(0.0, 54.0, Degraded)]
    );
    // It makes two attempts, and does not fall back to itself.
    assert_eq!(
        ended("call: second.broken, policy: p"),
        [(0.0, 28.0, Error)]
    );
}

#[test]
fn a_crash_of_the_caller_loses_both_calls() {
    let log = providers(
        "call: second.fine",
        "app.go",
        "faults: [{at: 30ms, crash: {service: app}}]",
    );
    assert_eq!(log.lost("app->first.slow"), [(0.0, 30.0)]);
    assert_eq!(log.lost("app->second.fine"), [(20.0, 30.0)]);
}
