//! Finagle's fail-fast, failure accrual and nack admission. The measured figures are those of Finagle HTTP 24.2.0.

use super::log::{Log, run_for};
use policy::Outcome::{Error, Rejected, Success};

/// Ten requests a second, which take 20 ms.
fn calling(duration: &str, service: &str, faults: &str) -> Log {
    let model = format!(
        "
policies: {{p: [retry: {{preset: finagle}}]}}
services: {{s: {{workers: 999, {service}, endpoints: {{e: [compute: 20ms]}}}}}}
workloads: {{w: {{target: s.e, policy: p, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{faults}]
"
    );
    run_for(duration, &model)
}

const THREE_HOSTS: &str = "instances: 3, balancer: {least_requests: {choices: 2}}";

/// The same fault for 30 s in each of so many rounds of 150 s, which leave time to recover.
const ROUND_COUNT: usize = 20;

fn in_rounds(fault: &str) -> Log {
    let faults =
        (0..ROUND_COUNT).map(|round| format!("{{at: {}s, for: 30s, {fault}}}", 10 + 150 * round));
    let duration = format!("{}s", 150 * ROUND_COUNT);
    calling(&duration, THREE_HOSTS, &Vec::from_iter(faults).join(", "))
}

fn failures(log: &Log) -> usize {
    log.calls("w->s.e").len() - log.count("w->s.e", Success)
}

/// Of 1,000 requests, 417 and 438 failed, where the outage alone explains 300.
#[test]
fn fail_fast_prolongs_an_outage_as_measured() {
    let per_round = failures(&in_rounds("crash: {service: s}")) as f64 / ROUND_COUNT as f64;
    assert!((per_round / 427.6 - 1.0).abs() < 0.1, "{per_round}");
}

#[test]
fn the_first_reconnect_is_a_second_after_the_refusal() {
    let log = calling(
        "5s",
        THREE_HOSTS,
        "{at: 1050ms, for: 100ms, crash: {service: s}}",
    );
    // All three refuse the request of 1100 ms, and the nine after it fail fast.
    assert_eq!((failures(&log), log.count("w->s.e", Rejected)), (10, 9));
}

#[test]
fn a_client_with_one_host_does_not_fail_fast() {
    let log = calling(
        "60s",
        "instances: 1",
        "{at: 10050ms, for: 30s, crash: {service: s}}",
    );
    assert_eq!(failures(&log), 300);
}

#[test]
fn one_dead_host_fails_no_request() {
    let log = calling(
        "100s",
        THREE_HOSTS,
        "{at: 10050ms, for: 30s, crash: {instance: s-1}}",
    );
    assert_eq!(failures(&log), 0);
}

/// Five failures mark it dead. Its probes fail 5 s, 10 to 15 s and 20 to 35 s later, and the next is after 40 s.
#[test]
fn a_failing_host_gets_only_probes() {
    let fault = "{at: 0s, errors: {instance: s-1, ratio: 100%}}";
    let log = calling("40s", "instances: 3, balancer: round_robin", fault);
    assert_eq!(log.count("w->s.e", Error), 5 + 3);
}

/// 1,000 requests had 15 and 19 requeues, where the budget alone allows some 400.
#[test]
fn nacks_are_not_requeued_while_all_hosts_are_dead() {
    let fault = "{at: 10s, for: 30s, errors: {service: s, ratio: 100%, with: rejected}}";
    let log = calling("100s", THREE_HOSTS, fault);
    let requeues = log.attempts("w->s.e").len() - log.calls("w->s.e").len();
    assert!((12..=24).contains(&requeues), "{requeues}");
}

/// The accept rate falls as exp(-t / 2 min). Drops begin at a half, after 83 s, and reach 75 % at an eighth, after 250 s.
#[test]
fn a_client_drops_up_to_three_quarters_of_its_requests_after_minutes_of_nacks() {
    let fault = "{at: 0s, errors: {service: s, ratio: 100%, with: rejected}}";
    let calls = calling("10m", THREE_HOSTS, fault).calls("w->s.e");
    let dropped = Vec::from_iter(
        calls
            .iter()
            .filter(|call| call.0 == call.1)
            .map(|call| call.0),
    );
    assert!(dropped[0] > 83_000.0, "{}", dropped[0]);
    let late = dropped.iter().filter(|at| **at >= 300_000.0).count();
    // Of 3,000, with a standard error of 24.
    assert!(late.abs_diff(2250) < 100, "{late}");
}
