//! Work whose caller has given up.

use super::log::{Log, measure, run};
use policy::Outcome::{Error, Success, Timeout};

/// One worker, 10 ms of work, and callers that wait for 5 ms.
fn impatient(abandoned: &str, times: &str) -> Log {
    run(&format!(
        "
policies: {{short: [timeout: 5ms]}}
services: {{s: {{abandoned: {abandoned}, endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, policy: short, AT({times})}}}}
"
    ))
}

#[test]
fn serve_finishes_abandoned_work() {
    let log = impatient("serve", "0 1 30");
    let timeouts = [
        (0.0, 5.0, Timeout),
        (1.0, 6.0, Timeout),
        (30.0, 35.0, Timeout),
    ];
    assert_eq!(log.calls("w->s.e"), timeouts);
    assert_eq!(log.served("s"), [(0.0, 0.0), (1.0, 10.0), (30.0, 30.0)]);
    assert_eq!(log.busy("s"), [(0.0, 1), (20.0, 0), (30.0, 1), (40.0, 0)]);
    assert_eq!(log.wasted("s"), 30.0);
}

#[test]
fn drop_queued_drops_at_the_head_of_the_queue() {
    let log = impatient("drop_queued", "0 1 30");
    assert_eq!(log.served("s"), [(0.0, 0.0), (30.0, 30.0)]);
    assert_eq!(log.queue("s"), [(1.0, 1), (10.0, 0)]);
    assert_eq!(log.busy("s"), [(0.0, 1), (10.0, 0), (30.0, 1), (40.0, 0)]);
    assert_eq!(log.wasted("s"), 20.0);
}

#[test]
fn cancel_frees_the_worker_at_once() {
    let log = impatient("cancel", "0 1 30");
    // The second gets the worker at 5 ms, when the first caller gives up; its own caller gives up at 6 ms.
    assert_eq!(log.served("s"), [(0.0, 0.0), (1.0, 5.0), (30.0, 30.0)]);
    assert_eq!(log.busy("s"), [(0.0, 1), (6.0, 0), (30.0, 1), (35.0, 0)]);
    assert_eq!(log.wasted("s"), 6.0 + 5.0);
    assert!(log.completed("s").is_empty());
}

#[test]
fn cancel_leaves_the_queue_at_once() {
    let log = run("
policies: {short: [timeout: 5ms]}
services: {s: {abandoned: cancel, endpoints: {e: [compute: 10ms]}}}
workloads:
  patient: {target: s.e, AT(0 2)}
  hasty: {target: s.e, policy: short, AT(1)}
");
    assert_eq!(log.calls("hasty->s.e"), [(1.0, 6.0, Timeout)]);
    assert_eq!(log.queue("s"), [(1.0, 1), (2.0, 2), (6.0, 1), (10.0, 0)]);
    let patient = [(0.0, 10.0, Success), (2.0, 20.0, Success)];
    assert_eq!(log.calls("patient->s.e"), patient);
}

fn chain(inner: &str) -> Log {
    run(&format!(
        "
policies: {{short: [timeout: 5ms]}}
services:
  a: {{abandoned: cancel, endpoints: {{e: [call: b.e]}}}}
  b: {{abandoned: {inner}, endpoints: {{e: [compute: 10ms]}}}}
workloads: {{w: {{target: a.e, policy: short, AT(0)}}}}
"
    ))
}

#[test]
fn a_cancelled_handler_gives_up_the_calls_that_it_made() {
    let log = chain("cancel");
    assert_eq!(log.lost("a->b.e"), [(0.0, 5.0)]);
    assert_eq!(log.busy("a"), [(0.0, 1), (5.0, 0)]);
    assert_eq!(log.busy("b"), [(0.0, 1), (5.0, 0)]);
    // If the callee does not stop, its work is wasted.
    let log = chain("serve");
    assert_eq!(log.busy("b"), [(0.0, 1), (10.0, 0)]);
    assert_eq!(log.wasted("b"), 10.0);
}

#[test]
fn a_handler_that_is_not_cancelled_waits_for_its_calls() {
    let log = run("
policies: {short: [timeout: 5ms]}
services:
  a: {endpoints: {e: [call: b.e, compute: 1ms]}}
  b: {endpoints: {e: [compute: 10ms]}}
workloads: {w: {target: a.e, policy: short, AT(0)}}
");
    assert_eq!(log.calls("w->a.e"), [(0.0, 5.0, Timeout)]);
    assert_eq!(log.calls("a->b.e"), [(0.0, 10.0, Success)]);
    // Only the work of `a` is wasted, as its caller has given up; `a` itself waits for `b`.
    assert_eq!((log.wasted("a"), log.wasted("b")), (11.0, 0.0));
}

#[test]
fn a_cancellation_arrives_after_its_request() {
    let late = |abandoned: &str| {
        run(&format!(
            "
network: {{within_zone: {{latency: 8ms}}}}
policies: {{short: [timeout: 5ms]}}
services: {{s: {{abandoned: {abandoned}, endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, policy: short, AT(0)}}}}
"
        ))
    };
    for (abandoned, wasted) in [("serve", 10.0), ("drop_queued", 10.0), ("cancel", 5.0)] {
        assert_eq!(late(abandoned).wasted("s"), wasted, "{abandoned}");
    }
}

#[test]
fn an_asynchronous_handler_wastes_what_it_computes_before_and_after_its_caller_gave_up() {
    let log = run("
policies: {short: [timeout: 5ms]}
services: {s: {threading: async, endpoints: {e: [compute: 2ms, wait: 10ms, compute: 3ms]}}}
workloads: {w: {target: s.e, policy: short, AT(0)}}
");
    assert_eq!(log.busy("s"), [(0.0, 1), (2.0, 0), (12.0, 1), (15.0, 0)]);
    assert_eq!(log.wasted("s"), 2.0 + 3.0);
}

/// With shared cores, only the part that is used can be wasted.
#[test]
fn a_share_of_a_core_is_wasted_as_a_share() {
    let log = |threading: &str, steps: &str| {
        run(&format!(
            "
policies: {{short: [timeout: 5ms]}}
services:
  s:
    threading: {threading}
    workers: 9
    scheduling: processor_sharing
    cores: 1
    endpoints: {{e: [{steps}]}}
workloads:
  hasty: {{target: s.e, policy: short, AT(0)}}
  patient: {{target: s.e, AT(0)}}
"
        ))
    };
    for threading in ["blocking", "async"] {
        // Both are at work from 0 to 20 ms, each on half a core; the waits use none.
        assert_eq!(log(threading, "compute: 10ms").wasted("s"), 10.0);
        assert_eq!(
            log(threading, "compute: 10ms, wait: 10ms").wasted("s"),
            10.0
        );
        assert_eq!(
            log(threading, "wait: 10ms, compute: 10ms").wasted("s"),
            10.0
        );
    }
}

#[test]
fn timeouts_nest() {
    let log = run("
policies: {outer: [timeout: 50ms], middle: [timeout: 20ms], inner: [timeout: 5ms]}
services:
  a: {endpoints: {e: [{call: b.e, policy: middle}]}}
  b: {endpoints: {e: [{call: c.e, policy: inner}]}}
  c: {endpoints: {e: [compute: 100ms]}}
workloads: {w: {target: a.e, policy: outer, AT(0)}}
");
    // The innermost timeout comes first; its handler fails, and so does its caller.
    assert_eq!(log.calls("b->c.e"), [(0.0, 5.0, Timeout)]);
    assert_eq!(log.calls("a->b.e"), [(0.0, 5.0, Error)]);
    assert_eq!(log.calls("w->a.e"), [(0.0, 5.0, Error)]);
}

/// The caller gives up at 20 ms.
#[test]
fn all_work_of_a_cancelled_request_is_wasted() {
    let sharing = "threading: async, scheduling: processor_sharing, cores: 1";
    let two = "compute: 3ms, wait: 10ms, compute: 1s";
    let branches = "parallel: [[compute: 15ms], [compute: 16ms], [compute: 1s]]";
    for (keys, steps, wasted) in [
        ("threading: blocking", two, 20.0),
        ("threading: async", two, 3.0 + 7.0),
        (sharing, two, 3.0 + 7.0),
        ("threading: async", "compute: 3ms, wait: 1s", 3.0),
        ("threading: async", branches, 15.0 + 16.0 + 20.0),
        ("threading: async", "compute: 3ms, wait: 10ms", 0.0),
    ] {
        let log = run(&format!(
            "
policies: {{short: [timeout: 20ms]}}
services: {{s: {{abandoned: cancel, workers: 3, {keys}, endpoints: {{e: [{steps}]}}}}}}
workloads: {{w: {{target: s.e, policy: short, AT(0)}}}}
"
        ));
        assert_eq!(log.wasted("s"), wasted, "{keys}: {steps}");
    }
}

/// The first request computes until 2 ms, and queues again at 3 ms behind one that takes 100 ms.
#[test]
fn the_earlier_work_of_a_dropped_request_is_wasted() {
    let log = run("
policies: {short: [timeout: 20ms]}
services:
  s: {threading: async, abandoned: drop_queued, endpoints: {e: [compute: 2ms, wait: 1ms, compute: 5ms], long: [compute: 100ms]}}
workloads: {w: {target: s.e, policy: short, AT(0)}, v: {target: s.long, AT(1)}}
");
    assert_eq!(log.busy("s"), [(0.0, 1), (102.0, 0)]);
    assert_eq!(log.wasted("s"), 2.0);
}

/// A model that begins in the compact form. Each request computes for 3 + 4 ms around a call, and is given up in the next.
#[test]
fn work_before_the_first_timeout_of_a_run_is_wasted_too() {
    let figure = measure(
        "
run: {duration: 10500ms, warmup: 0s}
policies: {short: [timeout: 20ms]}
services:
  s: {threading: async, abandoned: cancel, endpoints: {e: [compute: 3ms, call: t.quick, compute: 4ms, call: t.slow]}}
  t: {endpoints: {quick: [compute: 1ms], slow: [compute: 100ms]}}
workloads: {w: {target: s.e, policy: short, arrivals: {deterministic: {rate: 1/s}}}}
",
    );
    assert_eq!(figure("services.s.wasted")[1], 1.0);
}

/// The user gives up at 5 ms, two calls above the work. The message is not part of the call.
#[test]
fn a_deadline_is_passed_on_and_a_timeout_is_not() {
    for (layer, until) in [("timeout", 50.0), ("deadline", 5.0)] {
        let log = run(&format!(
            "
policies: {{edge: [{layer}: 5ms], inner: [timeout: 1s]}}
services:
  top: {{endpoints: {{e: [publish: q, call: middle.e]}}}}
  middle: {{endpoints: {{e: [{{call: store.e, policy: inner}}]}}}}
  store: {{endpoints: {{e: [compute: 50ms]}}}}
  mailer: {{endpoints: {{e: [compute: 70ms]}}}}
queues: {{q: {{consumer: mailer.e}}}}
workloads: {{w: {{target: top.e, policy: edge, AT(0)}}}}
"
        ));
        assert_eq!(log.calls("w->top.e"), [(0.0, 5.0, Timeout)]);
        assert_eq!(log.busy("store"), [(0.0, 1), (until, 0)]);
        assert_eq!(log.busy("mailer"), [(0.0, 1), (70.0, 0)]);
    }
}
