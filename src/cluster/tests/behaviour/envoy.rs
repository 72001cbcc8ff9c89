//! Callers with `preset: envoy`, and Envoy's connection pools. `validate` compares combinations with the real one.

use super::log::{Log, run};
use policy::Outcome::{Error, Rejected, Success, Timeout};

/// A request every 10 ms to `s`, which has these keys and faults.
fn calling(keys: &str, faults: &str) -> Log {
    run(&format!(
        "
policies: {{p: [timeout: 5ms]}}
services:
  s: {{workers: 99, endpoints: {{e: [compute: 1ms]}}, {keys}}}
workloads: {{w: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
faults: [{faults}]
"
    ))
}

/// The number of failed calls that began from `from` on, in milliseconds.
fn failures_since(log: &Log, from: f64) -> usize {
    let calls = log.calls("w->s.e").into_iter();
    calls
        .filter(|(start, _, outcome)| *start >= from && !outcome.is_success())
        .count()
}

const EJECTS: &str = "consecutive: 1, success_rate: none, max_ejection: 100%";

#[test]
fn unhealthy_and_ejected_hosts_count_together_for_panic() {
    let faults = "{at: 0s, crash: {instance: s-1}}, {at: 0s, crash: {instance: s-2}}, {at: 0s, errors: {instance: s-3, ratio: 1}}";
    let failures = |preset| {
        let keys = format!(
            "instances: 5, balancer: {{round_robin: {{}}{preset}}}, outlier_ejection: {{{EJECTS}, failure_on: [error], uneject_on_health_check: false}}, \
             discovery: {{health_check: {{interval: 100ms, panic_threshold: 50%}}}}"
        );
        failures_since(&calling(&keys, faults), 4995.0)
    };
    // Two healthy hosts of five are panic, in which three of five of the last 500 requests fail.
    assert!(failures(", preset: envoy").abs_diff(300) <= 1);
    assert_eq!(failures(""), 0);
}

#[test]
fn a_passed_check_ends_an_ejection() {
    let errors = |uneject| {
        let keys = format!(
            "instances: 2, balancer: {{preset: envoy, merge_window: 0s}}, discovery: {{health_check: {{interval: 1s}}}}, \
             outlier_ejection: {{{EJECTS}, uneject_on_health_check: {uneject}}}"
        );
        calling(&keys, "{at: 0s, errors: {instance: s-1, ratio: 1}}").count("w->s.e", Error)
    };
    assert_eq!(errors(false), 1);
    // The first failure, and one after each of ten checks, unless that comes at the very start or end.
    assert!((10..=11).contains(&errors(true)), "{}", errors(true));
}

#[test]
fn a_change_soon_after_another_waits_for_the_merge_window() {
    let errors = |window| {
        let keys = format!(
            "instances: 4, balancer: {{preset: envoy, merge_window: {window}}}, outlier_ejection: {{{EJECTS}}}"
        );
        let faults = "{at: 1s, errors: {instance: s-1, ratio: 1}}, {at: 1500ms, errors: {instance: s-2, ratio: 1}}";
        calling(&keys, faults).count("w->s.e", Error)
    };
    assert_eq!(errors("0s"), 2);
    // The second host gets a third of another 100 requests.
    assert_eq!(errors("1s"), 2 + 33);
}

#[test]
fn the_only_host_is_ejected() {
    let keys =
        format!("balancer: {{preset: envoy}}, outlier_ejection: {{{EJECTS}, panic_threshold: 0%}}");
    let log = calling(
        &keys,
        "{at: 995ms, for: 10ms, errors: {service: s, ratio: 1}}",
    );
    assert_eq!(
        failures_since(&log, 0.0),
        log.started("w->s.e")
            .iter()
            .filter(|at| **at > 995.0)
            .count()
    );
}

#[test]
fn the_interval_of_a_check_begins_at_its_result() {
    let keys = "instances: 2, balancer: {preset: envoy}, discovery: {health_check: {interval: 100ms, timeout: 1s, unhealthy: 3}}";
    let log = calling(keys, "{at: 1s, pause: {instance: s-1}}");
    // Up to an interval until the first probe, three timeouts, and two intervals between them.
    let [(at, 1)] = log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"))
    };
    assert!((4200.0..=4300.0).contains(&at), "{at}");
}

#[test]
fn one_unexpected_status_takes_a_host_out_but_a_refused_connection_does_not() {
    let keys = "instances: 2, balancer: {preset: envoy}, discovery: {health_check: {interval: 1s, unhealthy: 3, endpoint: e}}";
    for (fault, first) in [
        ("errors: {instance: s-1, ratio: 1}", 2000.0),
        ("crash: {instance: s-1}", 4000.0),
    ] {
        let (at, _) = calling(keys, &format!("{{at: 2s, {fault}}}")).left_out("s")[0];
        assert!((first..first + 1010.0).contains(&at), "{fault}: {at}");
    }
}

#[test]
fn failure_percentage_has_settable_minimums() {
    let ejections = |keys: &str| {
        let keys = format!(
            "instances: 2, outlier_ejection: {{consecutive: none, interval: 1s, max_ejection: 50%, failure_percentage: {{{keys}}}}}"
        );
        calling(&keys, "{at: 0s, errors: {instance: s-1, ratio: 1}}")
            .ejected("s")
            .len()
    };
    assert_eq!(ejections("request_volume: 20"), 0);
    assert_eq!(ejections("request_volume: 99, minimum_hosts: 2"), 0);
    assert_eq!(ejections("request_volume: 20, minimum_hosts: 2"), 1);
}

#[test]
fn weights_of_least_requests_are_divided_by_the_active_requests() {
    let log = run("
services:
  s: {instances: 2, workers: 999, balancer: {least_requests: {weights: [2, 1]}}, endpoints: {e: [compute: 1ms]}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 100/s}}}}
faults: [{at: 0s, pause: {instance: s-1}}]
");
    // The n-th request that hangs puts the next off by n/2 turns of the other host: n + n²/4 = 1000 gives 61.
    assert!(
        log.in_flight("w->s.e").abs_diff(61) <= 3,
        "{}",
        log.in_flight("w->s.e")
    );
}

#[test]
fn priority_levels_that_all_panic_share_the_load_by_their_sizes() {
    let log = run("
zones: {a: {nodes: 1}, b: {nodes: 1}}
services:
  web: {zone: a, workers: 9, endpoints: {e: [call: s.e]}}
  s:
    instances: 6
    workers: 9
    balancer: {priority: {within: round_robin}, preset: envoy}
    discovery: {health_check: {interval: 100ms}}
    endpoints: {e: []}
workloads: {w: {target: web.e, arrivals: {deterministic: {rate: 1000/s}}}}
faults:
  - {at: 0s, crash: {service: s, zone: a}}
  - {at: 0s, crash: {instance: s-1}}
  - {at: 0s, crash: {instance: s-3}}
");
    // One host of six works, rather than one of the second level's three. That is so for the 8.7 s after three probes
    // and the merge window. The standard error is 35.
    assert!(
        log.count("w->web.e", Success).abs_diff(8700 / 6) < 150,
        "{}",
        log.count("w->web.e", Success)
    );
}

/// Requests at these times to two hosts in turn, through a pool with these keys. `s-1` needs 100 ms, and `s-2` 1 ms.
fn pooled(layers: &str, times: &str) -> Vec<(f64, f64, policy::Outcome)> {
    let mut calls = run(&format!(
        "
policies: {{p: [{layers}]}}
services:
  s: {{instances: 2, workers: 9, balancer: {{weighted: [1, 1]}}, endpoints: {{e: [compute: 1ms]}}}}
workloads: {{w: {{target: s.e, policy: p, AT({times})}}}}
faults: [{{at: 0s, slow: {{instance: s-1, factor: 100}}}}]
"
    ))
    .calls("w->s.e");
    calls.sort_by(|a, b| a.0.total_cmp(&b.0));
    calls
}

#[test]
fn a_request_waits_only_for_a_connection_to_its_own_host() {
    // Each host gets one connection, above the limit. The idle one of `s-2` is of no use to `s-1`.
    let calls = pooled(
        "bulkhead: {preset: envoy, max_concurrent: 1, queue: 1}",
        "10 20 30 40 50",
    );
    let expected = [
        (10.0, 110.0, Success),
        (20.0, 21.0, Success),
        (30.0, 210.0, Success),
        (40.0, 41.0, Success),
        (50.0, 50.0, Rejected),
    ];
    assert_eq!(calls, expected);
}

#[test]
fn a_timeout_closes_its_connection_and_the_next_request_opens_one() {
    let calls = pooled(
        "bulkhead: {preset: envoy, max_concurrent: 2}, timeout: 50ms",
        "10 20 30",
    );
    assert_eq!(
        calls,
        [
            (10.0, 60.0, Timeout),
            (20.0, 21.0, Success),
            (30.0, 110.0, Timeout)
        ]
    );
}

#[test]
fn a_pool_without_pending_requests_refuses_everything() {
    let calls = pooled("bulkhead: {preset: envoy, queue: 0}", "10 20");
    assert_eq!(calls, [(10.0, 10.0, Rejected), (20.0, 20.0, Rejected)]);
}

#[test]
fn the_idle_connections_of_an_ejected_host_are_closed() {
    let log = run(&format!(
        "
policies: {{p: [bulkhead: {{preset: envoy, max_concurrent: 2}}]}}
services:
  s:
    instances: 2
    workers: 9
    balancer: {{weighted: [1, 1], preset: envoy}}
    outlier_ejection: {{{EJECTS}}}
    endpoints: {{e: [compute: 10ms]}}
workloads: {{w: {{target: s.e, policy: p, AT(10 100 101)}}}}
faults: [{{at: 0s, errors: {{instance: s-1, ratio: 1}}}}]
"
    ));
    assert_eq!(log.ends("w->s.e"), [20.0, 110.0, 111.0]);
}
