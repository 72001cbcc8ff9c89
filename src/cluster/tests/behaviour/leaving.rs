//! Instances that are stopped: when callers learn of it, what happens to requests that are sent to them until
//! then, and how a service can prevent failures.
//!
//! `s-1` restarts at 10 s, as the canary of two instances, and is down for 20 s. Both get ten requests a second
//! in turn.

use super::log::{Log, run, run_for};
use policy::Outcome::{Error, Success, Unavailable};
use stormglass_cluster::DeploymentFact::{Began, RolledOut};

fn restart(service: &str) -> Log {
    run_for(
        "29s",
        &format!(
            "
network: {{within_zone: {{latency: 1ms}}}}
services:
  s: {{instances: 2, workers: 9, balancer: round_robin, startup: 20s, {service}, endpoints: {{e: [compute: 1ms]}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
deployments: [{{service: s, at: 10s, strategy: {{canary: {{share: 50%, for: 1h}}}}}}]
"
        ),
    )
}

const CHECK: &str =
    "discovery: {health_check: {interval: 2s, timeout: 1s, unhealthy: 3, healthy: 2}}";

/// The time at which the only caller leaves out the instance.
#[track_caller]
fn left_out(log: &Log) -> f64 {
    let &[(at, 1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    assert_eq!(log.false_alarms("s"), 0, "it has said so itself");
    at
}

/// Asserts that every second request fails from 10 s until the caller knows, and none before or after.
#[track_caller]
fn fail_until(log: &Log, known: f64) {
    let failed: Vec<_> = log
        .calls("w->s.e")
        .into_iter()
        .filter(|c| c.2 != Success)
        .collect();
    assert!(failed.iter().all(|c| c.2 == Unavailable));
    assert!(
        failed.iter().all(|c| c.0 >= 10_000.0 - 1.0 && c.0 <= known),
        "{failed:?}"
    );
    // Every second request in this time, with a tolerance of one at either end.
    let expected = (known - 10_000.0) / 200.0;
    assert!(
        (failed.len() as f64 - expected).abs() <= 1.0,
        "{} of {expected}",
        failed.len()
    );
    assert_eq!(log.sent_to_dead("w->s.e").len(), failed.len());
}

#[test]
fn a_static_list_is_updated_by_the_deployment() {
    let log = restart("discovery: static");
    assert_eq!(log.count("w->s.e", Success), log.calls("w->s.e").len());
    assert!(log.sent_to_dead("w->s.e").is_empty());
}

#[test]
fn health_checks_notice_a_shutdown_at_the_third_failed_probe() {
    let log = restart(CHECK);
    // Three probes at intervals of 2 s, the first within 2 s; each is answered 2 ms after it was sent.
    let known = left_out(&log);
    assert!((14_001.0..16_002.0).contains(&known), "{known}");
    fail_until(&log, known);
}

#[test]
fn serving_until_callers_know_loses_no_request() {
    // The third probe fails at 16.002 s at the latest.
    let log = restart(&format!("{CHECK}, shutdown: {{pre_stop: 6500ms}}"));
    let known = left_out(&log);
    assert!((14_001.0..16_002.0).contains(&known), "{known}");
    assert_eq!(log.count("w->s.e", Success), log.calls("w->s.e").len());
    // Half of the time is not enough: requests from 13 s fail.
    let log = restart(&format!("{CHECK}, shutdown: {{pre_stop: 3s}}"));
    let known = left_out(&log);
    let failed = log.count("w->s.e", Unavailable) as f64;
    assert!(
        (failed - (known - 13_000.0) / 200.0).abs() <= 1.0,
        "{failed}"
    );
}

#[test]
fn a_deregistered_instance_is_missing_from_the_next_list() {
    let lease = "discovery: {lease: {heartbeat: 2s, expiry: 60s, refresh: 3s, response_cache: 0s, self_preservation: 85%}}";
    let log = restart(lease);
    let known = left_out(&log);
    assert!((10_000.0..=13_000.0).contains(&known), "{known}");
    fail_until(&log, known);
}

#[test]
fn with_leases_a_pre_stop_as_long_as_a_refresh_loses_nothing() {
    for (pre_stop, lost) in [("3100ms", false), ("1ms", true)] {
        let lease = "lease: {heartbeat: 2s, expiry: 60s, refresh: 3s, response_cache: 0s}";
        let shutdown = format!("shutdown: {{pre_stop: {pre_stop}}}");
        let log = restart(&format!("discovery: {{{lease}}}, {shutdown}"));
        assert_eq!(log.count("w->s.e", Unavailable) > 0, lost, "{pre_stop}");
    }
}

#[test]
fn a_leaving_instance_tells_its_gossip_group() {
    let log = restart("discovery: {gossip: {probe_interval: 1s, suspect_for: 4s}}");
    // The delay of one message, while a crash takes a probe and a suspicion.
    let known = left_out(&log);
    assert!((10_000.0..=10_002.0).contains(&known), "{known}");
    fail_until(&log, known);
}

#[test]
fn kubernetes_callers_know_after_the_propagation() {
    let kubernetes = "discovery: {kubernetes: {propagation: 1500ms, readiness: {}}}";
    let log = restart(kubernetes);
    assert_eq!(left_out(&log), 11_500.0);
    fail_until(&log, 11_500.0);
    // Every second request of the last 500 ms.
    for (pre_stop, failed) in [("1s", 2..=3), ("1600ms", 0..=0)] {
        let log = restart(&format!("{kubernetes}, shutdown: {{pre_stop: {pre_stop}}}"));
        let unavailable = log.count("w->s.e", Unavailable);
        assert!(failed.contains(&unavailable), "{pre_stop}: {unavailable}");
        assert_eq!(left_out(&log), 11_500.0);
    }
}

#[test]
fn blue_green_with_health_checks_switches_without_a_gap() {
    let text = format!(
        "
services:
  s: {{instances: 2, workers: 9, startup: 5s, {CHECK}, endpoints: {{e: [compute: 10ms]}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
deployments: [{{service: s, at: 10s, change: {{slow: 3}}, strategy: blue_green}}]
"
    );
    let log = run_for("40s", &text);
    assert_eq!(log.count("w->s.e", Success), log.calls("w->s.e").len());
    // Ready at 15 s; two good probes at intervals of 2 s, the first within 2 s, and a look each 100 ms.
    let &[(10_000.0, 0, Began), (turned, 0, RolledOut)] = &log.deployments[..] else {
        panic!("{:?}", log.deployments);
    };
    assert!((17_000.0..=19_100.0).contains(&turned), "{turned}");
    for (at, ended, _) in log.calls("w->s.e") {
        let slow = ended - at > 20.0;
        assert_eq!(slow, at >= turned, "at {at}");
    }
}

#[test]
fn an_instance_is_killed_after_its_grace_period() {
    // Requests take 5 s, and the second is not finished after three.
    let log = run("
services: {s: {workers: 9, shutdown: {grace: 3s}, endpoints: {e: [compute: 5s]}}}
workloads: {w: {target: s.e, AT(500 2000)}}
deployments: [{service: s, at: 3s}]
");
    let ended = log.calls("w->s.e");
    assert_eq!(
        ended,
        [(500.0, 5_500.0, Success), (2_000.0, 6_000.0, Unavailable)]
    );
}

#[test]
fn instances_that_are_scaled_down_leave_in_the_same_way() {
    let text = format!(
        "
services:
  s:
    instances: 2
    workers: 9
    balancer: round_robin
    {}
    autoscale: {{max: 2, utilization: 50%, interval: 10s, cooldown: 0s}}
    endpoints: {{e: [compute: 1ms]}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
",
        CHECK
    );
    let log = run_for("29s", &text);
    assert_eq!(log.scaled("s"), [(10_000.0, 2, 1)]);
    let known = left_out(&log);
    assert!((14_000.0..=16_000.0).contains(&known), "{known}");
    fail_until(&log, known);
}

#[test]
fn a_restart_keeps_the_current_version() {
    let log = run("
services: {s: {workers: 9, startup: 1s, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, AT(500 1500 2500 3500 4500)}}
deployments:
  - {service: s, at: 3s}
  - {service: s, at: 1s, change: {slow: 3}}
");
    // Away from 1 s to 2 s, and from 3 s to 4 s.
    let expected = [
        (500.0, 510.0, Success),
        (1_500.0, 1_500.0, Unavailable),
        (2_500.0, 2_530.0, Success),
        (3_500.0, 3_500.0, Unavailable),
        (4_500.0, 4_530.0, Success),
    ];
    assert_eq!(log.calls("w->s.e"), expected);
}

#[test]
fn a_restart_does_not_redeploy_a_version_that_was_rolled_back() {
    let log = run("
services: {s: {workers: 9, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 20/s}}}}
deployments:
  - {service: s, at: 1s, change: {errors: 1}, rollback: {mode: automatic, detect: {error_rate: 50%, over: 1s, minimum: 5}}}
  - {service: s, at: 5s}
");
    let failed: Vec<_> = log
        .calls("w->s.e")
        .into_iter()
        .filter(|c| c.2 == Error)
        .collect();
    assert!(failed.len() >= 5);
    assert!(failed.iter().all(|c| c.0 < 2_000.0), "{:?}", failed.last());
}

#[test]
fn a_drained_instance_gets_no_requests_until_the_push_is_taken_back() {
    let log = super::log::run(
        "
services: {s: {instances: 2, balancer: round_robin, endpoints: {e: []}}}
workloads: {w: {target: s.e, AT(10 11 30 31 32 33 50 51)}}
faults: [{at: 0s, crash: {instance: s-2}}]
config: {pushes: [{at: 20ms, set: {services.s.drained: [s-2]}}, {at: 40ms, back_to: 0}]}
",
    );
    let tens = Vec::from_iter(log.sent_to_dead("w->s.e").iter().map(|ms| *ms as u32 / 10));
    assert_eq!(tens, [1, 5]);
}
