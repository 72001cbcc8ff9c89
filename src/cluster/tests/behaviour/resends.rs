//! Which of the attempts that end as unavailable a proxy or a client sends again.

use super::log::run_for;
use policy::Outcome::{self, Success, Unavailable};

const ISTIO: &str = "preset: istio";
const ISTIO_WITH_503: &str = "preset: istio, retry_on: [unavailable, rejected_by_callee]";
const HAPROXY: &str = "preset: haproxy";
const HTTPCLIENT: &str = "preset: apache_httpclient_get";
const FINAGLE: &str = "preset: finagle";

/// The outcomes of three requests that are sent at 2 s to three instances in turn, and take 1 s.
fn outcomes(retry: &str, fault: &str) -> Vec<Outcome> {
    let model = format!(
        "
policies: {{p: [retry: {{{retry}}}]}}
services:
  s:
    instances: 3
    workers: 9
    balancer: round_robin
    discovery: {{kubernetes: {{propagation: 5s}}}}
    endpoints: {{e: [wait: 1s]}}
workloads: {{w: {{target: s.e, policy: p, AT(2000 2000 2000)}}}}
faults: [{fault}]
"
    );
    let calls = run_for("10s", &model).calls("w->s.e");
    calls.into_iter().map(|call| call.2).collect()
}

fn is_hidden(retry: &str, fault: &str) -> bool {
    let outcomes = outcomes(retry, fault);
    assert!(
        outcomes
            .iter()
            .all(|it| matches!(it, Success | Unavailable))
    );
    outcomes == [Success; 3]
}

#[test]
fn each_preset_retries_the_failures_that_its_software_does() {
    let faults = [
        "{at: 1s, stop: {instance: s-1}}",
        "{at: 1s, crash: {instance: s-1}}",
        "{at: 2500ms, crash: {instance: s-1}}",
    ];
    // Whether it hides a removed instance, a dead process, and a process that dies while it serves the request.
    for (retry, hides) in [
        (ISTIO, [true, false, false]),
        (ISTIO_WITH_503, [true, true, true]),
        (HAPROXY, [true, true, false]),
        (
            "preset: haproxy, retry_on: [unavailable]",
            [true, true, true],
        ),
        (FINAGLE, [true, true, false]),
        (
            "preset: finagle, retry_on: [unavailable]",
            [true, true, false],
        ),
        (HTTPCLIENT, [false, false, true]),
    ] {
        assert_eq!(
            faults.map(|fault| is_hidden(retry, fault)),
            hides,
            "{retry}"
        );
    }
}

#[test]
fn istio_does_not_retry_a_request_that_crashes_its_instance() {
    let model = "
policies: {p: [preset: istio]}
services: {s: {instances: 3, startup: 10s, balancer: round_robin, endpoints: {e: [wait: 1ms, crash: 100%]}}}
workloads: {w: {target: s.e, policy: p, AT(0)}}
";
    let log = run_for("5s", model);
    assert_eq!(log.calls("w->s.e"), [(0.0, 1.0, Unavailable)]);
}

/// The live server is busy, so `leastconn` prefers whichever of the two dead ones has not just failed.
#[test]
fn haproxy_avoids_only_the_server_that_failed_last() {
    let model = |retry: &str| {
        format!(
            "
policies: {{p: [retry: {{{retry}}}]}}
services: {{s: {{instances: 3, workers: 9, balancer: least_requests, endpoints: {{e: [wait: 5s]}}}}}}
workloads: {{w: {{target: s.e, policy: p, AT(0 0 0 2000)}}}}
faults: [{{at: 1s, crash: {{instance: s-1}}}}, {{at: 1s, crash: {{instance: s-2}}}}]
"
        )
    };
    for (retry, outcome) in [
        (HAPROXY, Unavailable),
        ("attempts: 4, another: true", Success),
    ] {
        let calls = run_for("10s", &model(retry)).calls("w->s.e");
        let last = calls.iter().find(|call| call.0 == 2000.0).unwrap();
        assert_eq!(last.2, outcome, "{retry}");
    }
}
