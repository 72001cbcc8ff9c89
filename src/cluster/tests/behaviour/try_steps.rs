//! Steps with a time limit or a fallback, and calls to all instances.

use super::log::run;
use policy::Outcome::{self, Degraded, Error, Success};

fn calls(settings: &str, steps: &str, times: &str) -> Vec<(f64, f64, Outcome)> {
    let log = run(&format!(
        "
services: {{s: {{{settings}, endpoints: {{e: [{steps}]}}}}}}
workloads: {{w: {{target: s.e, AT({times})}}}}
"
    ));
    log.calls("w->s.e")
}

#[test]
fn a_timeout_stops_the_work_and_frees_the_worker() {
    let steps = "{try: [compute: 1s], timeout: 10ms}";
    assert_eq!(
        calls("workers: 1", steps, "0 1"),
        [(0.0, 10.0, Error), (1.0, 20.0, Error)]
    );
    // An async request waits for its worker within the `try`.
    assert_eq!(
        calls("threading: async", steps, "0 1"),
        [(0.0, 10.0, Error), (1.0, 11.0, Error)]
    );
}

#[test]
fn the_fallback_runs_only_after_a_failure_and_the_handler_goes_on() {
    let with = |inner| {
        calls(
            "workers: 1",
            &format!("{{try: [{inner}], timeout: 10ms, fallback: [compute: 3ms]}}, wait: 20ms"),
            "0",
        )
    };
    assert_eq!(with("compute: 2ms"), [(0.0, 22.0, Success)]);
    assert_eq!(with("compute: 2ms, fail: 1"), [(0.0, 25.0, Degraded)]);
    assert_eq!(
        with("parallel: [[compute: 1s], [compute: 1s]]"),
        [(0.0, 33.0, Degraded)]
    );
}

#[test]
fn a_branch_beside_a_try_gets_the_worker_at_its_timeout() {
    let steps = "parallel: [[{try: [compute: 1s], timeout: 10ms, fallback: []}], [wait: 1ms, compute: 5ms]]";
    assert_eq!(calls("workers: 1", steps, "0"), [(0.0, 15.0, Degraded)]);
}

#[test]
fn a_call_to_all_instances_needs_each_of_them() {
    let log = run("
services:
  app: {endpoints: {e: [{call: db.q, to_all: true}]}}
  db: {instances: 9, endpoints: {q: [compute: 5ms]}}
workloads: {w: {target: app.e, AT(0 100 200)}}
faults: [{at: 50ms, slow: {instance: db-9, factor: 3}}, {at: 150ms, crash: {instance: db-2}}]
");
    assert_eq!(
        log.calls("w->app.e"),
        [
            (0.0, 5.0, Success),
            (100.0, 115.0, Success),
            (200.0, 200.0, Error)
        ]
    );
}

#[test]
fn a_kill_stops_only_what_runs_at_that_time() {
    let log = run("
services: {db: {endpoints: {e: [{try: [wait: 40ms], kill_at: 100ms}]}}}
workloads: {w: {target: db.e, AT(0 80 90 200)}}
");
    let ends = log.calls("w->db.e").into_iter().map(|it| it.1);
    assert_eq!(Vec::from_iter(ends), [40.0, 100.0, 140.0, 240.0]);
}
