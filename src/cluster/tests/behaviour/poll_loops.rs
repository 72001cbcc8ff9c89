//! Consumers that poll: what follows from their heartbeats, fetches and commits.

use super::log::{measure, run};
use stormglass_cluster::MessageFact::{Acknowledged, DeadLettered, Delivered};

/// Two consumers with a partition each, which gets a message every 20 ms. Both start at 1 s, so their heartbeats are at
/// 19 s, 22 s and so on; with the protocol `consumer` at 16 s and 21 s. Returns the longest delay in whole tenths of a
/// second, and the duplicates.
fn after(rebalance: &str, fault: &str) -> (f64, f64) {
    let metric = measure(&format!(
        "
run: {{duration: 45s, warmup: 15s, replications: 2}}
services:
  api: {{endpoints: {{track: [publish: events]}}}}
  log: {{endpoints: {{none: []}}}}
  desk: {{instances: 2, endpoints: {{handle: [compute: 1us]}}}}
queues:
  events:
    {{preset: kafka, broker: log, partitions: 2, consumer: desk.handle, fetch: {{max_wait: 0s}},
     producer: {{partitioner: round_robin}}, sharing: {{exclusive: {{session: 10s, rebalance: {{{rebalance}}}}}}}}}
workloads: {{w: {{target: api.track, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
faults: [{{at: 0s, for: 1s, stop: {{service: desk}}}}, {{at: 20s, {fault}}}]
"
    ));
    let seconds = (metric("queues.events.delay.max")[1] / 100.0).round() / 10.0;
    (seconds, metric("queues.events.duplicates")[1])
}

#[test]
fn members_learn_of_a_rebalance_by_their_next_heartbeat() {
    let (gone, back) = (
        "stop: {instance: desk-2}",
        "for: 10s, stop: {instance: desk-2}",
    );
    // It is back at 30 s. The other gives up a partition at 31 s, and the new member learns of that a heartbeat after it
    // has synced (31 s) or joined (30 s).
    for (protocol, without, with) in [
        ("eager", 2.0, 2.0),
        ("cooperative", 2.0, 3.0),
        ("consumer", 1.0, 4.0),
    ] {
        let rebalance = format!("protocol: {protocol}");
        assert_eq!(after(&rebalance, gone), (without, 0.0), "{protocol}");
        assert_eq!(after(&rebalance, back), (with, 0.0), "{protocol}");
    }
}

#[test]
fn a_session_ends_whatever_has_stopped_the_heartbeats() {
    // It ends at 29 s, which the other learns at 31 s. The group formed at 7 s, so the last commit was at 17 s.
    for fault in [
        "crash: {instance: desk-2}",
        "for: 20s, partition: {groups: [[desk-2], [log]]}",
    ] {
        assert_eq!(after("", fault), (11.0, 150.0), "{fault}");
    }
    assert_eq!(after("", "for: 8s, pause: {instance: desk-2}"), (8.0, 0.0));
}

#[test]
fn an_evicted_consumer_reads_on_after_its_pause() {
    // Beside the 150 messages since its last commit, it handles the 1,000 that have arrived during the pause.
    let pause = "for: 20s, pause: {instance: desk-2}";
    assert_eq!(after("", pause), (11.0, 1_150.0));
}

#[test]
fn an_evicted_consumer_with_a_long_batch_learns_of_it_before_it_polls() {
    // The first message ends with the pause at 5.5 s, and the last one arrives during it.
    let keys = "sharing: {exclusive: {session: 2s, heartbeat: 1s, rebalance: 1s}}";
    let pause = "{at: 500ms, for: 5s, pause: {service: desk}}";
    let again = |load| slow(keys, load, pause).messages("events", Delivered { again: true });
    // It gets the last message at once, joins at 6.5 s, and begins at its last commit a second later.
    assert_eq!(again("AT(0 1000)"), [5_500.0, 7_500.0]);
    // Its batch has a second message, which ends at 6.5 s. It then joins at once.
    assert_eq!(again("AT(0 0 1000)"), [7_500.0, 7_500.0]);
}

#[test]
fn no_session_ends_while_there_is_no_broker() {
    assert_eq!(after("", "for: 15s, crash: {service: log}").1, 0.0);
}

#[test]
fn only_a_static_member_does_not_wait_for_its_old_session() {
    let restart = "for: 4s, crash: {instance: desk-2}";
    assert_eq!(after("", restart).0, 9.0);
    assert_eq!(after("static: true", restart).0, 4.0);
    assert_eq!(after("static: true, protocol: consumer", restart).0, 4.0);
    // It does not leave when it stops.
    assert_eq!(
        after("static: true", "stop: {instance: desk-2}"),
        (11.0, 0.0)
    );
}

/// Each message takes a second.
fn slow(keys: &str, load: &str, faults: &str) -> super::log::Log {
    run(&format!(
        "
services:
  api: {{threading: async, endpoints: {{track: [publish: events]}}}}
  desk: {{workers: 9, endpoints: {{handle: [wait: 1s]}}}}
queues: {{events: {{preset: kafka, consumer: desk.handle, producer: {{partitioner: round_robin}}, {keys}}}}}
workloads: {{w: {{target: api.track, {load}}}}}
faults: [{faults}]
"
    ))
}

#[test]
fn a_batch_has_what_was_fetched_during_the_one_before() {
    let polls = |keys, load| slow(keys, load, "").messages("events", Delivered { again: false });
    // The second message answers the fetch that was sent with the first poll, unless that has come back empty.
    assert_eq!(
        polls("", "AT(0 100 200 300)"),
        [5.0, 1005.0, 2005.0, 2005.0]
    );
    assert_eq!(
        polls("", "AT(0 600 700 800)"),
        [5.0, 1005.0, 1005.0, 1005.0]
    );
    assert_eq!(polls("fetch: {min_size: 1MB}", "AT(0 100)"), [500.0, 500.0]);
    assert_eq!(polls("fetch: {max_size: 1B}", "AT(0 0)"), [5.0, 1005.0]);
}

#[test]
fn each_of_the_consumers_in_an_instance_handles_one_message_at_a_time() {
    for (keys, end) in [
        ("", 1005.0),
        ("concurrency: 1", 4005.0),
        ("concurrency: 2", 2005.0),
    ] {
        let log = slow(&format!("partitions: 4, {keys}"), "AT(0 0 0 0)", "");
        assert_eq!(log.messages("events", Acknowledged), [end; 4], "{keys}");
    }
}

#[test]
fn a_stop_finishes_the_batch_and_a_crash_keeps_only_single_commits() {
    let done = |keys, kind| {
        let fault = format!("{{at: 1500ms, {kind}: {{service: desk}}}}");
        slow(keys, "AT(0 0 0)", &fault).messages("events", Acknowledged)
    };
    assert_eq!(done("", "stop"), [3005.0; 3]);
    assert_eq!(done("", "crash"), [0.0; 0]);
    assert_eq!(done("commit_each: true", "crash"), [1005.0]);
}

#[test]
fn a_failing_handler_does_not_get_a_whole_backlog_for_each_try() {
    let log = slow("poison: 100%", "batch: {size: 70}", "");
    assert!(
        (70..80).contains(
            &[false, true]
                .map(|again| log.messages("events", Delivered { again }).len())
                .iter()
                .sum::<usize>()
        )
    );
}

#[test]
fn a_late_poll_repeats_its_batch_without_making_dead_letters() {
    let log = slow("ack_timeout: 1500ms, max_deliveries: 1", "AT(0 0)", "");
    // It joins an empty group when the batch has ended.
    assert_eq!(
        log.messages("events", Delivered { again: true }),
        [5005.0; 2]
    );
    assert_eq!(log.messages("events", DeadLettered), [0.0; 0]);
}

#[test]
fn a_delay_ends_with_the_handler() {
    let metric = measure(
        "
run: {duration: 10s}
services:
  api: {threading: async, endpoints: {send: [publish: orders]}}
  worker: {endpoints: {handle: [wait: 200ms]}}
queues: {orders: {preset: kafka, consumer: worker.handle}}
workloads: {users: {target: api.send, batch: {size: 9}}}
",
    );
    // All linger for 5 ms, and the middle one is the fifth. The next poll is at 1,805 ms.
    assert_eq!(metric("queues.orders.delay.mean")[1], 5.0 + 5.0 * 200.0);
}
