//! Proxies that give up connecting to a machine that is lost or cut off. Istio does so after 10 s, and Envoy after 5 s.
//! HAProxy has no default, so Linux ends its attempt after 131 s.

use super::log::run_for;
use policy::Outcome::{self, Success, Timeout, Unavailable};

const ISTIO: &str = "retry: {preset: istio, backoff: 0s}";
const LOST_MACHINE: &str = "{at: 1s, crash: {instance: s-1, mode: blackhole}}";

/// The calls that end, of those that are sent at these times to instances in turn, and take 100 ms.
fn calls(policy: &str, instances: u32, times: &str, fault: &str) -> Vec<(f64, f64, Outcome)> {
    let model = format!(
        "
policies: {{p: [{policy}]}}
services:
  front: {{workers: 9, endpoints: {{e: [{{call: s.e, policy: p}}]}}}}
  s: {{instances: {instances}, workers: 9, balancer: round_robin, endpoints: {{e: [wait: 100ms]}}}}
workloads: {{w: {{target: front.e, AT({times})}}}}
faults: [{fault}]
"
    );
    let mut calls = run_for("200s", &model).calls("front->s.e");
    calls.sort_by(|one, other| one.1.total_cmp(&other.1));
    calls
}

#[test]
fn a_proxy_tries_another_instance_after_its_connect_timeout() {
    let envoy = "retry: {preset: envoy, backoff: 0s, another: true}, bulkhead: {preset: envoy}";
    for (policy, timeout) in [
        (ISTIO, 10_000.0),
        (envoy, 5_000.0),
        ("retry: {preset: haproxy}", 131_000.0),
        (&format!("{ISTIO}, bulkhead: {{preset: envoy}}"), 10_000.0),
    ] {
        assert_eq!(
            calls(policy, 2, "2000 2000", LOST_MACHINE),
            [
                (2000.0, 2100.0, Success),
                (2000.0, 2100.0 + timeout, Success)
            ],
            "{policy}"
        );
    }
}

/// Two requests at once have opened two connections, on which the next two hang.
#[test]
fn only_requests_on_open_connections_hang() {
    let ended = calls(ISTIO, 1, "0 0 500 2000 3000 4000", LOST_MACHINE);
    assert_eq!(ended[3..], [(4000.0, 34_000.0, Unavailable)]);
    assert_eq!(
        calls("preset: envoy", 1, "0 2000", LOST_MACHINE)[1],
        (2000.0, 17_000.0, Timeout)
    );
}

#[test]
fn a_request_that_times_out_closes_its_connection() {
    let policy = "timeout: 6s, bulkhead: {preset: envoy}";
    assert_eq!(
        calls(policy, 1, "0 2000 9000", LOST_MACHINE)[1..],
        [(2000.0, 8000.0, Timeout), (9000.0, 14_000.0, Unavailable)]
    );
}

#[test]
fn the_first_syn_after_an_outage_connects() {
    for fault in [
        "partition: {groups: [[front], [s]]}",
        "loss: {from: s, to: front, ratio: 100%}",
        "crash: {instance: s-1, mode: blackhole}",
    ] {
        let fault = format!("{{at: 1s, for: 5500ms, {fault}}}");
        assert_eq!(
            calls(ISTIO, 1, "2000", &fault),
            [(2000.0, 7100.0, Success)],
            "{fault}"
        );
    }
}

/// On loopback, Linux 7.3 connected after 2.05, 4.09, 5.12 and 11.2 s.
#[test]
fn a_syn_is_sent_again_as_by_linux() {
    for (gap, connected) in [
        (1500, 2000.0),
        (3500, 4000.0),
        (4500, 5000.0),
        (7500, 11_000.0),
    ] {
        let fault = format!(
            "{{at: 1s, for: {}ms, partition: {{groups: [[front], [s]]}}}}",
            1000 + gap
        );
        let found = calls("retry: {preset: haproxy}", 1, "2000", &fault);
        assert_eq!(found, [(2000.0, 2100.0 + connected, Success)]);
    }
}

/// With `hash-type consistent` and `option redispatch`, HAProxy 2.6.12 took 2 s for the requests of a dead server.
#[test]
fn only_the_last_attempt_moves_and_at_once() {
    let policy = "retry: {preset: haproxy, same_instance: true, another: true, backoff: 1s}";
    assert_eq!(
        calls(policy, 2, "2000 2000", "{at: 1s, crash: {instance: s-1}}"),
        [(2000.0, 2100.0, Success), (2000.0, 4100.0, Success)]
    );
}

#[test]
fn the_kernel_of_a_paused_process_accepts_connections() {
    let fault = "{at: 1s, for: 20s, pause: {instance: s-1}}";
    assert_eq!(
        calls(ISTIO, 1, "2000", fault),
        [(2000.0, 21_100.0, Success)]
    );
}

#[test]
fn calls_over_grpc_share_one_connection_and_all_hang() {
    let policy = "retry: {preset: istio, retry_on: [unavailable]}";
    assert_eq!(calls(policy, 1, "0 2000 3000", LOST_MACHINE).len(), 1);
}
