//! Pauses: no work is lost, but none is done.

use super::log::{Log, run};
use policy::Outcome::{Error, Rejected, Success, Timeout};

/// `s` is paused from 4 to 104 ms.
fn paused(steps: &str, more: &str, times: &str) -> Log {
    run(&format!(
        "
services: {{s: {{{more} endpoints: {{e: [{steps}]}}}}}}
workloads: {{w: {{target: s.e, AT({times})}}}}
faults: [{{at: 4ms, for: 100ms, pause: {{service: s}}}}]
"
    ))
}

#[test]
fn work_in_progress_takes_the_length_of_the_pause_longer() {
    for more in ["", "scheduling: processor_sharing,", "threading: async,"] {
        let log = paused("compute: 10ms", more, "0");
        assert_eq!(log.calls("w->s.e"), [(0.0, 110.0, Success)], "{more}");
    }
}

#[test]
fn requests_are_served_when_the_pause_is_over() {
    let log = paused("compute: 10ms", "workers: 2,", "50 60 70");
    assert_eq!(log.arrived("s"), [50.0, 60.0, 70.0]);
    let expected = [
        (50.0, 114.0, Success),
        (60.0, 114.0, Success),
        (70.0, 124.0, Success),
    ];
    assert_eq!(log.calls("w->s.e"), expected);
}

#[test]
fn the_queue_stays_until_the_pause_is_over() {
    let log = paused("compute: 3ms", "", "0 2");
    // The first ends before the pause; the second has 2 ms left when it begins.
    assert_eq!(
        log.calls("w->s.e"),
        [(0.0, 3.0, Success), (2.0, 106.0, Success)]
    );
}

/// A wait continues during a pause, but the handler only continues after it.
#[test]
fn a_wait_that_is_over_is_noticed_at_the_end_of_the_pause() {
    let log = paused("wait: 10ms", "", "0");
    assert_eq!(log.calls("w->s.e"), [(0.0, 104.0, Success)]);
    let log = paused("wait: 200ms", "", "0");
    assert_eq!(log.calls("w->s.e"), [(0.0, 200.0, Success)]);
}

/// For all ways in which a service works, and with any kind of admission: requests that arrive during a pause
/// wait in the queue until its end.
#[test]
fn requests_at_a_paused_instance_count_as_queued() {
    let keys = [
        "",
        "scheduling: processor_sharing,",
        "threading: async,",
        "admission: {concurrency_limit: {fixed: 10}},",
        "degrade: {queue_wait: 50ms},",
    ];
    for more in keys {
        let log = paused("compute: 10ms", more, "50 60");
        assert_eq!(
            log.queue("s"),
            [(50.0, 1), (60.0, 2), (104.0, 1), (114.0, 0)],
            "{more}"
        );
        assert_eq!(log.served("s"), [(50.0, 104.0), (60.0, 114.0)], "{more}");
    }
    // A handler that begins without work needs no worker, and begins with all others.
    let log = paused("wait: 10ms", "threading: async,", "50 60");
    assert_eq!(log.queue("s"), [(50.0, 1), (60.0, 2), (104.0, 0)]);
    assert_eq!(log.served("s"), [(50.0, 104.0), (60.0, 104.0)]);
}

#[test]
fn pauses_of_nodes_and_zones_have_the_same_effect() {
    for place in ["node: a-1", "zone: a", "instance: s-1"] {
        let log = run(&format!(
            "
zones: {{a: {{}}}}
services: {{s: {{endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, AT(50)}}}}
faults: [{{at: 4ms, for: 100ms, pause: {{{place}}}}}]
"
        ));
        assert_eq!(log.queue("s"), [(50.0, 1), (104.0, 0)], "{place}");
        assert_eq!(log.served("s"), [(50.0, 104.0)], "{place}");
    }
}

#[test]
fn what_finds_no_room_is_refused_when_the_pause_is_over() {
    for more in [
        "",
        "threading: async,",
        "scheduling: processor_sharing,",
        "admission: {concurrency_limit: {fixed: 10}},",
    ] {
        // Two workers take the first two requests, and the queue the next ones.
        for (capacity, refused) in [(0, 3), (2, 1), (3, 0)] {
            let keys = format!("workers: 2, queue: {{capacity: {capacity}}}, {more}");
            let log = paused("compute: 10ms", &keys, "50 60 70 80 90");
            assert_eq!(log.refused("s"), vec![104.0; refused], "{keys}");
            assert_eq!(log.count("w->s.e", Rejected), refused, "{keys}");
            assert_eq!(log.count("w->s.e", Success), 5 - refused, "{keys}");
        }
    }
}

#[test]
fn a_worker_with_frozen_work_is_not_free() {
    let log = paused(
        "compute: 10ms",
        "workers: 2, queue: {capacity: 0},",
        "0 50 60",
    );
    assert_eq!(log.served("s"), [(0.0, 0.0), (50.0, 104.0)]);
    assert_eq!(log.refused("s"), [104.0]);
}

#[test]
fn a_handler_that_needs_no_worker_needs_no_room() {
    let log = paused(
        "wait: 10ms",
        "threading: async, queue: {capacity: 0},",
        "50 60 70",
    );
    assert_eq!(log.count("w->s.e", Success), 3);
}

#[test]
fn admission_control_decides_when_the_pause_is_over() {
    let keys = "workers: 9, queue: {capacity: 0}, admission: {concurrency_limit: {fixed: 2}},";
    let log = paused("compute: 10ms", keys, "50 60 70");
    assert_eq!(log.refused("s"), [104.0]);
    assert_eq!(log.count("w->s.e", Success), 2);
}

#[test]
fn a_caller_of_a_full_and_paused_instance_times_out() {
    let log = run("
policies: {short: [timeout: 30ms]}
services: {s: {queue: {capacity: 0}, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, policy: short, AT(50 60)}}
faults: [{at: 4ms, for: 100ms, pause: {service: s}}]
");
    assert_eq!(
        log.calls("w->s.e"),
        [(50.0, 80.0, Timeout), (60.0, 90.0, Timeout)]
    );
}

#[test]
fn priorities_order_all_requests_that_find_room() {
    let log = run("
services: {s: {queue: {capacity: 1, discipline: priority}, endpoints: {e: [compute: 10ms]}}}
workloads:
  low: {target: s.e, priority: 1, AT(50)}
  high: {target: s.e, priority: 0, AT(60)}
faults: [{at: 4ms, for: 100ms, pause: {service: s}}]
");
    assert_eq!(log.served("s"), [(60.0, 104.0), (50.0, 114.0)]);
}

#[test]
fn the_newest_is_the_first_after_a_pause_where_the_queue_is_a_stack() {
    let log = paused("compute: 10ms", "queue: {discipline: lifo},", "50 60 70");
    let expected = [(70.0, 104.0), (60.0, 114.0), (50.0, 124.0)];
    assert_eq!(log.served("s"), expected);
}

/// CoDel compares the first wait with its target, and drops requests after an interval of such waits.
#[test]
fn a_pause_counts_as_waiting_time_for_the_queue_discipline() {
    let codel = "queue: {discipline: {codel: {target: 5ms, interval: 20ms}}},";
    let times: Vec<String> = (50..90).map(|at| at.to_string()).collect();
    let log = paused("compute: 10ms", codel, &times.join(" "));
    // The first wait begins an interval, and the second ends it: all were above the target. From the third,
    // requests are dropped that have waited for more than twice the target, which all have.
    let served: Vec<f64> = log.served("s").iter().map(|served| served.1).collect();
    assert_eq!(served, [104.0, 114.0]);
    assert_eq!(log.refused("s"), [124.0; 38]);
}

#[test]
fn requests_given_up_in_a_pause_leave_the_queue() {
    let log = |more: &str| {
        run(&format!(
            "
policies: {{short: [timeout: 30ms]}}
services: {{s: {{{more} endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, policy: short, AT(50 60)}}}}
faults: [{{at: 4ms, for: 100ms, pause: {{service: s}}}}]
"
        ))
    };
    let limit = "admission: {concurrency_limit: {fixed: 10}},";
    for more in ["", limit] {
        // A paused process reads no cancellation.
        let canceled = log(&format!("abandoned: cancel, {more}"));
        assert_eq!(
            canceled.queue("s"),
            [(50.0, 1), (60.0, 2), (104.0, 0)],
            "{more}"
        );
        let dropped = log(&format!("abandoned: drop_queued, {more}"));
        assert_eq!(
            dropped.queue("s"),
            [(50.0, 1), (60.0, 2), (104.0, 0)],
            "{more}"
        );
        for log in [canceled, dropped] {
            assert_eq!((log.served("s"), log.wasted("s")), (vec![], 0.0), "{more}");
        }
    }
}

/// `a` calls `b`, with a timeout; `a` is paused from 4 to 104 ms.
fn calling(takes: &str, timeout: &str) -> Log {
    run(&format!(
        "
policies: {{short: [timeout: {timeout}]}}
services:
  a: {{endpoints: {{e: [{{call: b.e, policy: short}}, compute: 1ms]}}}}
  b: {{endpoints: {{e: [compute: {takes}]}}}}
workloads: {{w: {{target: a.e, AT(0)}}}}
faults: [{{at: 4ms, for: 100ms, pause: {{instance: a-1}}}}]
"
    ))
}

#[test]
fn answers_are_heard_at_the_end_of_the_pause() {
    let log = calling("10ms", "1s");
    assert_eq!(log.completed("b"), [10.0]);
    assert_eq!(log.calls("a->b.e"), [(0.0, 104.0, Success)]);
    assert_eq!(log.calls("w->a.e"), [(0.0, 105.0, Success)]);
}

#[test]
fn deferred_events_keep_their_order() {
    // The answer arrives at 10 ms, the timeout is due at 20.
    let log = calling("10ms", "20ms");
    assert_eq!(log.calls("a->b.e"), [(0.0, 104.0, Success)]);
    // The timeout is due at 20 ms, the answer arrives at 50.
    let log = calling("50ms", "20ms");
    assert_eq!(log.calls("a->b.e"), [(0.0, 104.0, Timeout)]);
    assert_eq!(log.calls("w->a.e"), [(0.0, 104.0, Error)]);
}

#[test]
fn clients_are_not_paused() {
    let log = run("
policies: {short: [timeout: 30ms]}
services: {s: {endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, policy: short, AT(0)}}
faults: [{at: 4ms, for: 100ms, pause: {service: s}}]
");
    assert_eq!(log.calls("w->s.e"), [(0.0, 30.0, Timeout)]);
    // The work is done in any case, for 6 ms after the pause. All of it is wasted, as is the time of the paused
    // worker.
    assert_eq!(log.busy("s"), [(0.0, 1), (110.0, 0)]);
    assert_eq!(log.wasted("s"), 110.0);
}

#[test]
fn overlapping_pauses_last_until_the_last_is_over() {
    let log = run("
services: {s: {endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, AT(0)}}
faults:
  - {at: 4ms, for: 100ms, pause: {service: s}}
  - {at: 50ms, for: 104ms, pause: {instance: s-1}}
");
    assert_eq!(log.calls("w->s.e"), [(0.0, 160.0, Success)]);
}

#[test]
fn a_crash_in_a_pause_loses_what_was_held() {
    let log = run("
services: {s: {startup: 1ms, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, AT(0 10 60 110)}}
faults:
  - {at: 4ms, for: 100ms, pause: {service: s}}
  - {at: 50ms, for: 5ms, crash: {service: s}}
");
    use policy::Outcome::Unavailable;
    // The crash also loses the requests in the queue; the next process starts when the pause is over.
    let expected = [
        (10.0, 50.0, Unavailable),
        (0.0, 50.0, Unavailable),
        (60.0, 60.0, Unavailable),
        (110.0, 120.0, Success),
    ];
    assert_eq!(log.calls("w->s.e"), expected);
}

#[test]
fn a_start_goes_on_where_a_pause_has_stopped_it() {
    // The start takes 2 s from 1,100 ms on.
    for (pause, ready) in [
        ("at: 1200ms, for: 3s", 6100.0),
        ("at: 1200ms, for: 500ms", 3600.0),
        ("at: 500ms, for: 1s", 3500.0),
        ("at: 500ms, for: 550ms", 3100.0),
    ] {
        let log = super::log::run(&format!(
            "
services: {{s: {{startup: 2s, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, AT(0)}}}}
faults: [{{at: 1s, for: 100ms, crash: {{service: s}}}}, {{{pause}, pause: {{service: s}}}}]
"
        ));
        assert_eq!(log.up("s"), [(1000.0, -1), (ready, 1)], "{pause}");
    }
}
