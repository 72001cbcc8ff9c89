//! Consumer groups: which partitions stop in a rebalance, and what is handled twice after a crash.

use super::log::{Log, run, run_for};
use stormglass_cluster::MessageFact::{self, Acknowledged, Duplicate, Recognized};

const FIRST: MessageFact = MessageFact::Delivered { again: false };

/// 8 consumers with 5 partitions each, and 5 messages a second in each partition.
fn group(queue: &str, events: &str) -> Log {
    run_for(
        "13s",
        &format!(
            "
services:
  api: {{workers: 50, endpoints: {{track: [publish: events]}}}}
  log: {{instances: 3, endpoints: {{none: []}}}}
  desk: {{instances: 8, workers: 5, startup: 2s, endpoints: {{handle: [compute: 1us]}}}}
queues: {{events: {{partitions: 40, prefetch: 9, consumer: desk.handle, {queue}}}}}
workloads: {{w: {{target: api.track, arrivals: {{poisson: {{rate: 200/s}}}}}}}}
{events}
"
        ),
    )
}

/// By second: the number of partitions that continue exactly then. Each delivers one of the messages that have waited.
fn continuing(log: &Log) -> Vec<(u32, usize)> {
    let delivered = log.messages("events", FIRST);
    let count = |second: u32| {
        delivered
            .iter()
            .filter(|at| **at == f64::from(second) * 1e3)
            .count()
    };
    let seconds = (1..13).map(|second| (second, count(second)));
    seconds.filter(|(_, count)| *count > 0).collect()
}

fn delivered_between(log: &Log, from: f64, to: f64) -> usize {
    let delivered = log.messages("events", FIRST);
    delivered
        .iter()
        .filter(|at| from < **at && **at < to)
        .count()
}

/// It is gone from 1 s to 6 s.
const CRASH: &str = "faults: [{at: 1s, for: 3s, crash: {instance: desk-1}}]";

#[test]
fn an_eager_rebalance_stops_all_partitions() {
    // Whichever consumer it is.
    for gone in ["desk-1", "desk-8"] {
        let log = group("sharing: exclusive", &CRASH.replace("desk-1", gone));
        assert_eq!(continuing(&log), [(4, 40), (9, 40)], "{gone}");
        assert_eq!(delivered_between(&log, 1_000.0, 4_000.0), 0);
    }
}

#[test]
fn a_cooperative_rebalance_stops_only_the_partitions_that_move() {
    for broker in ["", "broker: log,"] {
        let queue =
            format!("{broker} sharing: {{exclusive: {{rebalance: {{protocol: cooperative}}}}}}");
        // Partitions without an owner move in one round. Those for the instance that is back at 6 s need two.
        assert_eq!(
            continuing(&group(&queue, CRASH)),
            [(4, 5), (12, 5)],
            "{broker}"
        );
    }
}

#[test]
fn a_restarted_consumer_stops_its_group_until_its_old_session_is_over() {
    // It joins as a new member at 6 s. The session of the old one ends at 7 s, and all others have joined by then.
    let log = group(
        "sharing: {exclusive: {rebalance: 500ms, session: 6s}}",
        CRASH,
    );
    assert_eq!(continuing(&log), [(7, 40)]);
    assert_eq!(delivered_between(&log, 6_000.0, 7_000.0), 0);
}

#[test]
fn a_static_member_that_is_back_within_its_session_moves_nothing() {
    let queue = |session| {
        format!(
            "sharing: {{exclusive: {{rebalance: {{static: true, takes: 2s}}, session: {session}}}}}"
        )
    };
    assert_eq!(continuing(&group(&queue("6s"), CRASH)), [(6, 5)]);
    // It does not leave the group when it is stopped, either.
    let restart =
        "deployments: [{service: desk, at: 1s, strategy: {canary: {share: 12.5%, for: 1h}}}]";
    assert_eq!(continuing(&group(&queue("6s"), restart)), [(3, 5)]);
    // Too late: rebalances from 3 s to 5 s, and from 6 s to 8 s.
    assert_eq!(continuing(&group(&queue("2s"), CRASH)), [(5, 40), (8, 40)]);
}

#[test]
fn a_rebalance_waits_for_the_polls_in_progress() {
    // The only partition is at `desk-1`, which has a message from 0 s to 6 s. The rebalance begins at 1 s.
    let log = run("
services:
  api: {endpoints: {track: [publish: events]}}
  desk: {instances: 2, endpoints: {handle: [wait: 6s]}}
queues: {events: {polls: true, sharing: exclusive, consumer: desk.handle}}
workloads: {w: {target: api.track, AT(0 2000)}}
faults: [{at: 1s, crash: {instance: desk-2}}]
");
    assert_eq!(log.messages("events", FIRST), [0.0, 6_000.0]);
    assert_eq!(log.messages("events", Acknowledged), [6_000.0]);
}

#[test]
fn a_cooperative_rebalance_also_waits_for_members_that_keep_their_partitions() {
    // Each has a message from 0 s to 6 s. That of `desk-2` comes again when `desk-1`, the leader, has joined with its next
    // poll and synced with the one after.
    let log = run_for(
        "13s",
        "
services:
  api: {endpoints: {track: [publish: events]}}
  desk: {instances: 3, endpoints: {handle: [wait: 6s]}}
queues:
  events:
    {polls: true, partitions: 2, prefetch: 1, consumer: desk.handle,
     sharing: {exclusive: {session: 0s, rebalance: {protocol: cooperative}}}}
workloads: {w: {target: api.track, batch: {size: 30}}}
faults: [{at: 1s, crash: {instance: desk-2}}]
",
    );
    assert_eq!(
        log.messages("events", MessageFact::Delivered { again: true }),
        [12_000.0]
    );
}

#[test]
fn healthy_partitions_go_on_while_a_cooperative_rebalance_waits_for_a_dead_member() {
    // `desk-8` is out of the group at 5 s, and joins at 7 s. `desk-7` dies at 6 s with 5 partitions, and counts until 9 s.
    let log = group(
        "sharing: {exclusive: {session: 3s, rebalance: {takes: 1s, protocol: cooperative}}}",
        "faults: [{at: 1s, for: 4s, crash: {instance: desk-8}}, {at: 6s, crash: {instance: desk-7}}]",
    );
    assert_eq!(continuing(&log), [(5, 5), (9, 5)]);
}

#[test]
fn the_first_members_of_an_empty_group_wait_three_seconds() {
    // All are back at 6 s, or at 3 s: less than a round after they left.
    let all = CRASH.replace("instance: desk-1", "service: desk");
    assert_eq!(continuing(&group("sharing: exclusive", &all)), [(9, 40)]);
    let short = all.replace("1s, for: 3s", "500ms, for: 500ms");
    assert_eq!(continuing(&group("sharing: exclusive", &short)), [(6, 40)]);
}

#[test]
fn an_autoscaler_counts_the_lag_from_the_last_commit() {
    let scaled = |queue: &str, load: &str| {
        let model = format!(
            "
services:
  api: {{endpoints: {{track: [publish: events]}}}}
  desk:
    autoscale: {{max: 9, interval: 7500ms, metrics: [{{queue: events, per_instance: 100}}]}}
    endpoints: {{handle: [compute: 1ms]}}
queues: {{events: {{{KAFKA}, consumer: desk.handle, {queue}}}}}
workloads: {{w: {{target: api.track, {load}}}}}
faults: [{RESTART}]
"
        );
        run(&model).scaled("desk")
    };
    // 250 messages since the commit at 5 s.
    let steady = "arrivals: {deterministic: {rate: 100/s}}";
    assert_eq!(scaled("partitions: 9", steady), [(7_500.0, 1, 3)]);
    assert_eq!(scaled("partitions: 2", steady), [(7_500.0, 1, 2)]);
    assert_eq!(scaled("partitions: 9, commit_interval: 0s", steady), []);
    // An idle consumer commits, too.
    assert_eq!(scaled("partitions: 9", "batch: {size: 250}"), []);
}

/// A message every 10 ms in one partition, which `desk-1` reads. Each takes 1 ms.
fn steady(queue: &str, events: &str) -> Log {
    run_for(
        "20s",
        &format!(
            "
services:
  api: {{endpoints: {{track: [publish: events]}}}}
  desk: {{instances: 2, endpoints: {{handle: [compute: 1ms]}}}}
queues: {{events: {{consumer: desk.handle, {queue}}}}}
workloads: {{w: {{target: api.track, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
{events}
"
        ),
    )
}

const KAFKA: &str =
    "preset: kafka, producer: {linger: 0s}, sharing: {exclusive: {rebalance: 0s, session: 0s}}";
/// The group forms after 5 ms, so it commits just after the messages of 5 s and 10 s.
const RESTART: &str = "{at: 0s, for: 5ms, crash: {service: desk}}";

#[test]
fn what_was_handled_since_the_last_commit_is_handled_again() {
    // The messages from 10.01 s to 12.04 s come again.
    let crashes =
        &format!("faults: [{RESTART}, {{at: 12045ms, for: 1s, crash: {{instance: desk-1}}}}]");
    let counts = |more: &str| {
        let log = steady(&format!("{KAFKA}, {more}"), crashes);
        assert!(log.depth("events") <= 1, "{more}");
        [Duplicate, Recognized].map(|fact| log.messages("events", fact).len())
    };
    assert_eq!(counts(""), [204, 0]);
    assert_eq!(counts("deduplicate_for: 1m"), [0, 204]);
    assert_eq!(counts("max_deliveries: 1"), [204, 0]);
    assert_eq!(counts("commit_interval: 1s"), [4, 0]);
    assert_eq!(counts("commit_interval: 0s"), [0, 0]);
}

#[test]
fn a_crash_repeats_up_to_five_seconds() {
    // The last commit includes the message of 10 s, and the crash comes before the message of its own time.
    for (second, duplicates) in [(11, 99), (13, 299), (15, 499)] {
        let crash = format!("faults: [{RESTART}, {{at: {second}s, crash: {{instance: desk-1}}}}]");
        let log = steady(KAFKA, &crash);
        assert_eq!(log.messages("events", Duplicate).len(), duplicates);
    }
}

#[test]
fn nothing_is_repeated_after_an_orderly_stop_or_where_each_message_is_acknowledged() {
    let stop = "deployments: [{service: desk, at: 13045ms, strategy: all_at_once}]";
    let crash = "faults: [{at: 13045ms, crash: {instance: desk-1}}]";
    for (queue, event) in [
        (KAFKA, stop),
        ("preset: sqs", crash),
        ("preset: rabbitmq", crash),
    ] {
        assert_eq!(
            steady(queue, event).messages("events", Duplicate),
            [0.0; 0],
            "{queue}"
        );
    }
}

#[test]
fn five_of_200_partitions_move_when_one_of_40_consumers_leaves() {
    for (protocol, stopped) in [("eager", 200), ("cooperative", 5)] {
        // A partition gets 15 messages on average while it is stopped.
        let log = run_for("4100ms", &format!(
            "
services:
  api: {{workers: 50, endpoints: {{track: [publish: events]}}}}
  desk: {{instances: 40, workers: 5, endpoints: {{handle: [compute: 1us]}}}}
queues:
  events: {{partitions: 200, prefetch: 9, consumer: desk.handle, sharing: {{exclusive: {{rebalance: {{protocol: {protocol}}}}}}}}}
workloads: {{w: {{target: api.track, arrivals: {{poisson: {{rate: 1000/s}}}}}}}}
faults: [{{at: 1s, crash: {{instance: desk-7}}}}]
"
        ));
        assert_eq!(continuing(&log), [(4, stopped)], "{protocol}");
    }
}

#[test]
fn a_session_begins_anew_when_the_coordinator_is_back() {
    let log = run_for(
        "100s",
        "
services:
  api: {endpoints: {send: [publish: events]}}
  log: {endpoints: {none: []}}
  desk: {instances: 2, endpoints: {handle: []}}
queues:
  events:
    preset: kafka
    broker: log
    partitions: 2
    consumer: desk.handle
    producer: {partitioner: round_robin}
    sharing: {exclusive: {session: 20s, heartbeat: 1s}}
workloads: {w: {target: api.send, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 10050ms, for: 40s, crash: {service: log}}, {at: 15s, crash: {instance: desk-1}}]
",
    );
    // The dead consumer keeps one of the two partitions until 20 s after the broker's return.
    assert!((49..=51).contains(&delivered_between(&log, 60_000.0, 70_000.0)));
    assert!((99..=101).contains(&delivered_between(&log, 90_000.0, 100_000.0)));
}
