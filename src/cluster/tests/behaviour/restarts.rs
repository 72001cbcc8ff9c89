//! Instances that end because of what their requests do.

use super::log::{run, run_for};
use policy::Outcome::{self, Success, Unavailable};

/// A start takes 15 ms.
fn outcomes(settings: &str, steps: &str, times: &str) -> Vec<Outcome> {
    let log = run(&format!(
        "
services: {{s: {{workers: 9, startup: 15ms, {settings}, endpoints: {{e: [{steps}]}}}}}}
workloads: {{w: {{target: s.e, AT({times})}}}}
"
    ));
    log.calls("w->s.e").into_iter().map(|it| it.2).collect()
}

#[test]
fn allocated_memory_is_freed_with_the_request_and_a_leak_with_the_instance() {
    let with = |steps, times| outcomes("memory: {limit: 5MB}", steps, times);
    assert_eq!(with("allocate: 2MB, wait: 5ms", "0 1 10 11"), [Success; 4]);
    assert_eq!(with("allocate: 2MB, wait: 5ms", "0 1 2"), [Unavailable; 3]);
    assert_eq!(
        with("leak: 2MB", "0 10 20 30 40 50"),
        [Success, Success, Unavailable, Unavailable, Success, Success]
    );
}

#[test]
fn a_crash_takes_the_other_requests_with_it() {
    let log = run("
services: {s: {workers: 9, endpoints: {good: [wait: 50ms], bad: [wait: 5ms, crash: 1]}}}
workloads:
  w: {target: s.good, AT(0 20)}
  b: {target: s.bad, batch: {size: 1, at: 1ms}}
");
    assert_eq!(
        log.calls("w->s.good"),
        [(0.0, 6.0, Unavailable), (20.0, 70.0, Success)]
    );
}

#[test]
fn a_poison_message_crashes_its_consumer_until_it_is_a_dead_letter() {
    let log = run_for(
        "100s",
        "
services:
  p: {endpoints: {e: [publish: q]}}
  c: {startup: 1s, endpoints: {e: [compute: 10ms]}}
queues: {q: {consumer: c.e, poison: 1, poison_crashes: true, max_deliveries: 3}}
workloads: {w: {target: p.e, AT(0)}}
",
    );
    // The second restart has a back-off of 10 s.
    assert_eq!(log.arrived("c"), [0.0, 1_010.0, 12_020.0]);
}

#[test]
fn a_recycled_instance_answers_its_last_request_and_has_no_back_off() {
    let found = outcomes(
        "recycle: {after: 2}",
        "wait: 5ms",
        "0 10 25 100 110 125 200",
    );
    assert_eq!(
        found,
        [
            Success,
            Success,
            Unavailable,
            Success,
            Success,
            Unavailable,
            Success
        ]
    );
}

/// The instance is out of the rotation until it has started again, so nothing is sent to its lost machine.
#[test]
fn a_recycled_instance_gets_no_request_while_it_starts() {
    let log = run("
services: {s: {recycle: {after: 1}, startup: 100ms, endpoints: {e: []}}}
workloads: {w: {target: s.e, AT(0 20)}}
faults: [{at: 10ms, crash: {instance: s-1, mode: blackhole}}]
");
    let outcomes = Vec::from_iter(log.calls("w->s.e").into_iter().map(|it| it.2));
    assert_eq!(outcomes, [Success, Unavailable]);
}

#[test]
fn a_shared_cache_outlives_instances_and_versions_until_it_is_flushed() {
    let log = run("
services:
  s:
    instances: 2
    balancer: round_robin
    endpoints: {e: [cache: {keys: {}, shared: true, flush_at: 150ms, miss: [wait: 5ms]}]}
workloads: {w: {target: s.e, AT(0 10 100 200 210)}}
deployments: [{service: s, at: 50ms, change: {slow: 2}}]
");
    assert_eq!(log.ends("w->s.e"), [5.0, 10.0, 100.0, 205.0, 210.0]);
}
