//! Replicated partitions, and producers that retry until their delivery timeout.

use super::log::measure;

/// Failed sends, lost messages, and the longest delay in seconds, at ten messages a second. `log-1` leads the only
/// partition.
fn outcome(keys: &str, faults: &str) -> (f64, f64, f64) {
    let metric = measure(&format!(
        "
run: {{duration: 100s, warmup: 0s, replications: 2}}
services:
  api: {{threading: async, endpoints: {{track: [publish: events]}}}}
  log: {{instances: 3, endpoints: {{none: []}}}}
  desk: {{endpoints: {{handle: [compute: 1us]}}}}
queues: {{events: {{broker: log, consumer: desk.handle, {keys}}}}}
workloads: {{w: {{target: api.track, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{faults}]
"
    ));
    let failed = ((1.0 - metric("w.availability")[1]) * 1e3).round();
    let lost = if keys.contains("replicas") {
        metric("queues.events.lost_after_publish")[1]
    } else {
        0.0
    };
    (failed, lost, metric("queues.events.time.max")[1] / 1e3)
}

#[track_caller]
fn assert_only_delayed(keys: &str, faults: &str, seconds: std::ops::Range<f64>) {
    let (failed, lost, delay) = outcome(keys, faults);
    assert_eq!((failed, lost), (0.0, 0.0), "{keys}: {faults}");
    assert!(seconds.contains(&delay), "{keys}: {faults}: {delay}");
}

const KAFKA: &str = "preset: kafka, replicas: 3";
const CRASH: &str = "{at: 10050ms, for: 40s, crash: {instance: log-1}}";
const CUT: &str = "{at: 10050ms, for: 40s, partition: {groups: [[log-1], [log-2, log-3]]}}";

#[test]
fn a_leader_moves_when_its_broker_dies_is_cut_off_or_stops() {
    // The session of 9 s began up to 2 s before, and is checked every 1.125 s. A retry comes within 1 s.
    assert_only_delayed(KAFKA, CRASH, 6.9..11.2);
    assert_only_delayed(KAFKA, &CRASH.replace("crash", "stop"), 0.0..0.11);
    // Only its timeout makes the producer look for another leader.
    assert_only_delayed(KAFKA, CUT, 30.0..30.2);
    assert_only_delayed(KAFKA, &CRASH.replace("crash", "pause"), 30.0..30.2);
}

#[test]
fn writes_wait_for_a_lost_follower_until_it_is_out_of_sync() {
    let follower = CRASH.replace("log-1", "log-3");
    assert_only_delayed(KAFKA, &follower, 6.9..10.2);
    assert_only_delayed(
        "preset: kafka, replicas: {count: 3, max_lag: 2s}",
        &follower,
        1.9..2.0,
    );
    assert_only_delayed(
        "preset: kafka, replicas: {count: 3, min_in_sync: 3}",
        &follower,
        39.9..41.0,
    );
}

#[test]
fn the_first_replica_leads_again() {
    // If it does, the producer waits for its timeout when that broker freezes.
    let faults =
        "{at: 1s, for: 1s, stop: {instance: log-1}}, {at: 20s, for: 40s, pause: {instance: log-1}}";
    assert_only_delayed(KAFKA, faults, 6.9..10.2);
    assert_only_delayed(
        "preset: kafka, replicas: {count: 3, restore_every: 10s}",
        faults,
        30.0..30.2,
    );
}

#[test]
fn what_only_the_old_leader_had_is_lost() {
    for acks in ["leader", "none"] {
        let (failed, lost, _) = outcome(&format!("{KAFKA}, producer: {{acks: {acks}}}"), CUT);
        assert!(
            failed == 0.0 && (70.0..=102.0).contains(&lost),
            "{acks}: {failed}, {lost}"
        );
    }
}

#[test]
fn a_replica_that_lacks_messages_leads_only_in_an_unclean_election() {
    // `log-2` misses 10 s of messages, which are still unread.
    let faults = "{at: 5s, for: 30s, stop: {service: desk}}, {at: 10050ms, for: 11s, stop: {instance: log-2}}, \
                  {at: 20050ms, for: 50s, crash: {instance: log-1}}";
    assert_only_delayed("preset: kafka, replicas: 2", faults, 65.0..66.0);
    assert_eq!(
        outcome(
            "preset: kafka, replicas: {count: 2, unclean_election: true}",
            faults
        )
        .1,
        100.0
    );
}

#[test]
fn a_quorum_needs_most_replicas_and_waits_for_no_other() {
    let quorum = "preset: rabbitmq, replicas: 3, producer: {retries: 99}";
    assert_only_delayed(quorum, CRASH, 0.0..0.01);
    assert_only_delayed(
        quorum,
        "{at: 10s, for: 40s, pause: {instance: log-3}}",
        0.0..0.01,
    );
    assert_only_delayed(quorum, CUT, 5.0..6.1);
    assert_only_delayed(
        quorum,
        &format!("{CRASH}, {{at: 20s, crash: {{instance: log-3}}}}"),
        30.0..31.1,
    );
}

#[test]
fn a_batch_is_retried_until_its_delivery_timeout() {
    assert_only_delayed("preset: kafka", CRASH, 39.9..41.0);
    // Batches of 50 begin at 10.1 s, 15.1 s and so on. Four are 22 s old before the broker is back.
    let keys =
        "preset: kafka, message_size: 90B, producer: {batch_size: 5kB, delivery_timeout: 22s";
    assert_eq!(outcome(&format!("{keys}}}"), CRASH).0, 200.0);
    let (failed, lost, _) = outcome(&format!("{keys}, wait: false}}, replicas: 1"), CRASH);
    assert_eq!((failed, lost), (0.0, 200.0));
}
