//! Liveness probes: when an instance restarts, what that cures, and what it costs.

use super::log::{Log, run_for};
use policy::Outcome::{Success, Unavailable};

fn probed(service: &str, load: &str) -> Log {
    run_for(
        "120s",
        &format!(
            "
services: {{s: {{{service}}}}}
workloads: {{w: {{target: s.e, {load}}}}}
"
        ),
    )
}

#[test]
fn an_instance_that_hangs_restarts_and_works() {
    let probe = "liveness: {interval: 4s, timeout: 1s, failures: 3}, shutdown: {grace: 2s}";
    let log = run_for(
        "120s",
        &format!(
            "
services: {{s: {{workers: 9, startup: 1s, {probe}, endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 90s, pause: {{service: s}}}}]
"
        ),
    );
    // The first probe comes within 4 s, the third one 8 s later, and waits for a second; then there are two for what
    // is left to do, and one to start.
    let &[(down, -1), (up, 1)] = &log.up("s")[..] else {
        panic!("{:?}", log.up("s"));
    };
    assert!((21_000.0..=25_000.0).contains(&down), "{down}");
    assert_eq!(up, down + 1_000.0);
    for (from, _, outcome) in log.calls("w->s.e") {
        assert_eq!(
            outcome == Success,
            from < 9_995.0 || from >= up,
            "at {from}"
        );
    }
}

#[test]
fn a_probe_that_takes_longer_than_the_interval_is_followed_at_once() {
    // After the crash, probes start at 11 s, 13 s, 15 s. The last one waits until 20 s, and the next, which was due at
    // 17 s, from then until 25 s. A second later the instance is stopped.
    let log = run_for(
        "60s",
        "
services:
  s:
    liveness: {interval: 2s, timeout: 5s, failures: 2}
    shutdown: {grace: 1s}
    endpoints: {e: [compute: 10ms]}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 1/s}}}}
faults:
  - {at: 10s, for: 1s, crash: {service: s}}
  - {at: 14s, for: 40s, pause: {service: s}}
",
    );
    let up = log.up("s");
    assert_eq!(up[..3], [(10_000.0, -1), (11_000.0, 1), (26_000.0, -1)]);
}

#[test]
fn an_instance_that_is_only_busy_restarts_too() {
    // A request holds the only worker from 5 s on for 20 s. The second probe in a row is lost at 7.5 s at the latest,
    // and the request with the instance, three seconds later.
    let probe = "liveness: {interval: 1s, timeout: 500ms, failures: 2, endpoint: health}";
    let log = probed(
        &format!("{probe}, shutdown: {{grace: 3s}}, endpoints: {{e: [compute: 20s], health: []}}"),
        "AT(5000)",
    );
    let &[(5_000.0, ended, Unavailable)] = &log.calls("w->s.e")[..] else {
        panic!("{:?}", log.calls("w->s.e"));
    };
    assert!((9_500.0..=10_500.0).contains(&ended), "{ended}");
    assert_eq!(log.up("s"), [(ended, -1), (ended, 1)]);
}

#[test]
fn restarts_that_do_not_help_wait_ever_longer() {
    // No probe is answered in time: an instance lives for 1 s, and for 500 ms more.
    let probe = "liveness: {interval: 2s, timeout: 1s, failures: 1, endpoint: health}";
    let log = probed(
        &format!("{probe}, shutdown: {{grace: 500ms}}, endpoints: {{e: [], health: [wait: 1h]}}"),
        "AT(0)",
    );
    let up = log.up("s");
    let first = up[0].0;
    let expected = [
        (0.0, -1),
        (0.0, 1),
        (1_500.0, -1),
        (11_500.0, 1),
        (13_000.0, -1),
        (33_000.0, 1),
        (34_500.0, -1),
        (74_500.0, 1),
        (76_000.0, -1),
    ];
    let since: Vec<(f64, i64)> = up.iter().map(|(at, up)| (at - first, *up)).collect();
    assert_eq!(since, expected);
}

#[test]
fn each_instance_runs_a_periodic_job_whatever_its_outcome() {
    let log = super::log::run_for(
        "10s",
        "
services:
  s: {instances: 3, periodic: {poll: 1s}, endpoints: {e: [], poll: [call: db.e]}}
  db: {endpoints: {e: [fail: 1]}}
workloads: {w: {target: s.e, AT(9000)}}
",
    );
    assert_eq!(
        (
            log.arrived("db").len(),
            log.count("w->s.e", policy::Outcome::Success)
        ),
        (30, 1)
    );
}
