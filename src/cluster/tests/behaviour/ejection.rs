//! Outlier ejection: callers leave out instances that fail. The rules of ejection are tested with the policy;
//! these tests check its inputs, and that callers respect its decisions.

use super::log::{Log, run, run_for};
use policy::Outcome::{Error, Timeout};

/// A request every 10 ms to three instances in turn, of which the first has this fault.
fn ejected(policy: &str, fault: &str) -> Log {
    run(&format!(
        "
policies: {{p: [{policy}]}}
services:
  s:
    instances: 3
    workers: 99
    balancer: round_robin
    outlier_ejection:
      {{consecutive: 2, interval: 100ms, base_ejection_time: 1s, max_ejection: 1, success_rate: none}}
    endpoints: {{e: [compute: 1ms]}}
workloads:
  w: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 100/s}}}}}}
  v: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 100/s}}}}}}
faults: [{{at: 0s, {fault}}}]
"
    ))
}

/// The times at which calls of `w` failed.
fn failures(log: &Log) -> Vec<f64> {
    let calls = log.calls("w->s.e");
    let failed = calls.iter().filter(|call| !call.2.is_success());
    failed.map(|call| call.1).collect()
}

#[test]
fn an_instance_that_fails_is_left_out_and_comes_back() {
    let log = ejected("", "errors: {instance: s-1, ratio: 1}");
    let failed = failures(&log);
    // Two failures; out for a second, to the next multiple of 100 ms. Then two more; out for two
    // seconds, then for three.
    let seconds: Vec<_> = failed.iter().map(|at| (at / 1000.0) as u32).collect();
    assert_eq!(seconds, [0, 0, 1, 1, 3, 3, 6, 6]);
    assert!(failed[1] < 70.0, "both within two turns: {failed:?}");
    assert!((1100.0..1170.0).contains(&failed[2]), "{failed:?}");
    // Each caller decides on its own.
    assert_eq!(log.count("v->s.e", Error), 8);
}

#[test]
fn ejected_instances_are_reported() {
    let log = ejected("", "errors: {instance: s-1, ratio: 1}");
    let ejected = log.ejected("s");
    assert_eq!(
        ejected.len(),
        2 * (4 + 3),
        "two callers, four times out, three times back"
    );
    let sum: i64 = ejected.iter().map(|(_, change)| change).sum();
    assert_eq!(sum, 2);
}

#[test]
fn a_timeout_counts_towards_ejection() {
    for policy in ["timeout: 5ms", "{retry: {attempts: 1}}, timeout: 5ms"] {
        let log = ejected(policy, "slow: {instance: s-1, factor: 1000}");
        assert_eq!(log.count("w->s.e", Timeout), 8, "{policy}");
    }
}

#[test]
fn a_refused_connection_counts_towards_ejection() {
    let log = ejected("", "crash: {instance: s-1}");
    assert_eq!(failures(&log).len(), 8);
}

#[test]
fn a_policy_with_a_state_for_each_instance_follows() {
    let policy = "circuit_breaker: {window: {consecutive: 9}, open_for: 1s, scope: instance}";
    let log = ejected(policy, "errors: {instance: s-1, ratio: 1}");
    assert_eq!(log.count("w->s.e", Error), 8);
}

#[test]
fn a_refusal_counts_towards_ejection_by_default() {
    for (failures, ejected) in [("", true), (", failure_on: [error, timeout]", false)] {
        let log = run(&format!(
            "
services:
  s:
    instances: 2
    queue: {{capacity: 0}}
    balancer: round_robin
    outlier_ejection: {{consecutive: 1, max_ejection: 100%, success_rate: none{failures}}}
    endpoints: {{e: [compute: 10ms]}}
workloads: {{w: {{target: s.e, AT(0 1 2 3 4 5 6 7)}}}}
"
        ));
        assert!(!log.refused("s").is_empty());
        assert_eq!(!log.ejected("s").is_empty(), ejected, "{failures}");
    }
}

#[test]
fn an_attempt_of_a_crashed_caller_does_not_count_towards_ejection() {
    // The requests of 0 and 3 ms are abandoned when a timeout further up ends their callers at 5 ms.
    let log = run("
policies: {p: [timeout: 5ms]}
services:
  web: {workers: 9, abandoned: cancel, endpoints: {e: [call: s.e]}}
  s:
    instances: 2
    workers: 9
    outlier_ejection: {consecutive: 1, always_eject_one: true, success_rate: none}
    endpoints: {e: [compute: 10ms]}
workloads: {w: {target: web.e, policy: p, AT(0 3)}}
");
    assert_eq!(log.count("w->web.e", Timeout), 2);
    assert!(log.ejected("s").is_empty());
}

#[test]
fn a_cancelled_hedge_does_not_count_towards_ejection() {
    let policy = "hedge: {attempts: 2, delay: 5ms}";
    let log = ejected(policy, "slow: {instance: s-1, factor: 1000}");
    assert!(
        log.attempts("w->s.e").len() > 1300,
        "every third goes twice"
    );
    assert!(log.ejected("s").is_empty());
    // The instance is ejected if the attempt's own timeout came first.
    let log = ejected(
        &format!("{policy}, timeout: 3ms"),
        "slow: {instance: s-1, factor: 1000}",
    );
    assert!(!log.ejected("s").is_empty());
}

#[test]
fn the_only_instance_is_never_left_out() {
    let log = run("
services:
  s: {outlier_ejection: {consecutive: 1, always_eject_one: true}, endpoints: {e: [{fail: 1}]}}
workloads: {w: {target: s.e, AT(0 1 2)}}
");
    assert_eq!(log.count("w->s.e", Error), 3);
}

#[test]
fn the_maximum_is_a_share_of_the_instances_that_exist() {
    let log = run("
services:
  s:
    instances: 4
    autoscale: {min: 4, max: 20, queue_length: 100000}
    balancer: round_robin
    outlier_ejection: {preset: istio, max_ejection: 50%}
    endpoints: {e: [compute: 1ms]}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 1050ms, for: 3s, errors: {service: s, ratio: 1}}]
");
    assert_eq!(log.ejected("s").iter().filter(|it| it.1 > 0).count(), 2);
    // Only the requests of those three seconds fail.
    assert_eq!(failures(&log).len(), 30);
}

#[test]
fn a_successor_is_not_ejected_but_a_restarted_process_is() {
    let slowest_at_the_end = |discovery: &str, change: &str| {
        let log = run_for(
            "30s",
            &format!(
                "
services:
  s:
    instances: 2
    startup: 2s
    balancer: round_robin
    discovery: {discovery}
    outlier_ejection: {{max_ejection: 50%, base_ejection_time: 200s}}
    endpoints: {{e: [compute: 150ms]}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults:
- {{at: 1050ms, for: 3s, errors: {{instance: s-1, ratio: 1}}}}
{change}
"
            ),
        );
        let calls = log
            .calls("w->s.e")
            .into_iter()
            .filter(|call| call.1 > 28_000.0);
        calls.map(|call| call.1 - call.0).fold(0.0, f64::max)
    };
    // Two instances carry the load without a queue; one does not.
    for discovery in [
        "static",
        "{kubernetes: {propagation: 1s}}",
        "{health_check: {}}",
    ] {
        let slowest = |change| slowest_at_the_end(discovery, change);
        assert_eq!(
            slowest("- {at: 5s, stop: {instance: s-1, replace: true}}"),
            150.0,
            "{discovery}"
        );
        assert_eq!(
            slowest("deployments: [{service: s, at: 5s}]"),
            150.0,
            "{discovery}"
        );
        assert!(
            slowest("- {at: 5s, for: 1s, crash: {instance: s-1}}") > 5_000.0,
            "{discovery}"
        );
    }
}
