//! Kubernetes' endpoints: when callers learn that an instance is ready, has crashed, or hangs. Instances that
//! are stopped are tested in `leaving`.

use super::log::{Log, run_for};
use policy::Outcome::{Success, Unavailable};

/// Two instances, one of them with this fault; the only caller gets changes after 500 ms.
fn strike(readiness: &str, fault: &str) -> Log {
    run_for(
        "60s",
        &format!(
            "
services:
  s:
    instances: 2
    workers: 9
    startup: 1s
    discovery: {{kubernetes: {{propagation: 500ms, {readiness}}}}}
    endpoints: {{e: [compute: 1ms], health: []}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, {fault}}}]
"
        ),
    )
}

#[test]
fn a_process_that_ends_is_no_endpoint_until_it_is_up_again() {
    let log = strike("node_timeout: 5s", "for: 20s, crash: {instance: s-1}");
    // It needs a second to start.
    assert_eq!(log.left_out("s"), [(10_500.0, 1), (31_500.0, -1)]);
    let dead = log.sent_to_dead("w->s.e");
    assert!(dead.iter().all(|at| (10_000.0..=10_500.0).contains(at)));
}

#[test]
fn a_machine_that_vanishes_is_noticed_when_it_has_been_silent_for_long() {
    let crash = "crash: {instance: s-1, mode: blackhole}";
    let log = strike("node_timeout: 5s", &format!("for: 20s, {crash}"));
    assert_eq!(log.left_out("s"), [(15_500.0, 1), (31_500.0, -1)]);
    // The machine is back before it is missed, and reports the second in which the instance starts.
    let log = strike("node_timeout: 5s", &format!("for: 3s, {crash}"));
    assert_eq!(log.left_out("s"), [(13_500.0, 1), (14_500.0, -1)]);
}

#[test]
fn an_instance_that_hangs_is_left_out_after_the_third_probe_that_fails() {
    for endpoint in ["", ", endpoint: health"] {
        let probe = format!("readiness: {{interval: 4s, timeout: 1s, failures: 3{endpoint}}}");
        let log = strike(&probe, "for: 30s, pause: {instance: s-1}");
        let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
            panic!("{:?}", log.left_out("s"));
        };
        // The first probe comes within 4 s, the third one 8 s later, and waits for a second.
        assert!((19_500.0..=23_500.0).contains(&out), "{out}");
        // The next successful probe is one that is still waiting, or comes within 4 s.
        assert!((40_500.0..=44_500.0).contains(&back), "{back}");
        assert_eq!(log.false_alarms("s"), 1);
    }
}

#[test]
fn without_a_readiness_probe_nothing_tells_that_an_instance_hangs() {
    let log = strike("node_timeout: 5s", "for: 30s, pause: {instance: s-1}");
    assert_eq!(log.left_out("s"), []);
}

#[test]
fn a_probe_of_an_endpoint_waits_its_turn() {
    // A request holds the only worker from 5 s to 25 s. Probes are due each second, wait for half of one, and the
    // second one in a row that is not answered counts.
    let log = run_for(
        "40s",
        "
services:
  s:
    discovery: {kubernetes: {propagation: 0s, readiness: {interval: 1s, timeout: 500ms, failures: 2, endpoint: health}}}
    endpoints: {e: [compute: 20s], health: []}
workloads: {w: {target: s.e, AT(5000 10000)}}
",
    );
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    assert!((6_500.0..=7_500.0).contains(&out), "{out}");
    assert!((25_000.0..=26_000.0).contains(&back), "{back}");
    let ended = log.calls("w->s.e");
    assert_eq!(
        ended,
        [
            (10_000.0, 10_000.0, Unavailable),
            (5_000.0, 25_000.0, Success)
        ]
    );
}

#[test]
fn the_last_instance_is_used_while_it_leaves() {
    // A kube-proxy does the same if no endpoint is ready.
    let log = run_for(
        "20s",
        "
services:
  s:
    startup: 3s
    shutdown: {pre_stop: 5s}
    discovery: {kubernetes: {propagation: 1s}}
    endpoints: {e: [compute: 1ms]}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}}
deployments: [{service: s, at: 5s}]
",
    );
    let calls = log.calls("w->s.e");
    let failed: Vec<f64> = calls
        .iter()
        .filter(|c| c.2 != Success)
        .map(|c| c.0)
        .collect();
    // It serves until 10 s, is up again at 13 s, and the caller knows that a second later.
    let (first, last) = (failed[0], failed[failed.len() - 1]);
    assert!((10_000.0..=10_100.0).contains(&first), "{first}");
    assert!((13_900.0..=14_000.0).contains(&last), "{last}");
}

#[test]
fn a_machine_that_returns_reports_its_instance_as_unready() {
    let log = super::log::run_for("60s", "
policies: {p: [timeout: 500ms]}
services:
  s: {instances: 2, startup: 40s, balancer: round_robin, discovery: {kubernetes: {propagation: 1s}}, endpoints: {e: []}}
workloads: {w: {target: s.e, policy: p, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 5050ms, for: 5s, crash: {instance: s-1, mode: blackhole}}]
");
    // Every other request fails, for the 5 s of the crash and the 1 s of propagation.
    let calls = log.calls("w->s.e");
    assert_eq!(calls.iter().filter(|call| !call.2.is_success()).count(), 30);
}
