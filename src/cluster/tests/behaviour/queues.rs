//! Message queues: when messages are delivered, repeated or given up, what producers are told, and what is left
//! after crashes.

use super::log::{Log, run};
use policy::Outcome::{Rejected, Success, Timeout};
use stormglass_cluster::MessageFact::{
    self, Acknowledged, DeadLettered, Dropped, Duplicate, Expired, Published, Recognized, Refused,
    Replayed,
};

const FIRST: MessageFact = MessageFact::Delivered { again: false };
const AGAIN: MessageFact = MessageFact::Delivered { again: true };

/// Orders at these times, each of which publishes to a queue with these keys. A message takes 1 ms: a request
/// that is sent at 0 reaches `order` at 1.
fn shop(keys: &str, at: &str, work: &str, rest: &str) -> Log {
    run(&format!(
        "
network: {{within_zone: {{latency: 1ms}}}}
services:
  order: {{workers: 99, endpoints: {{create: [publish: mail]}}}}
  post: {{workers: 9, endpoints: {{send: [{work}], bury: [compute: 1ms]}}}}
  log: {{instances: 2, endpoints: {{none: []}}}}
queues:
  mail: {{consumer: post.send, {keys}}}
  bad: {{consumer: post.bury}}
workloads: {{w: {{target: order.create, AT({at})}}}}
{rest}
"
    ))
}

#[test]
fn messages_take_no_time_without_a_broker() {
    let log = shop("ack_timeout: 1s", "0", "compute: 5ms", "");
    assert_eq!(log.calls("w->order.create"), [(0.0, 2.0, Success)]);
    assert_eq!(log.messages("mail", Published), [1.0]);
    assert_eq!(log.messages("mail", FIRST), [1.0]);
    assert_eq!(log.messages("mail", Acknowledged), [6.0]);
    assert_eq!(log.depth("mail"), 0);
}

#[test]
fn a_broker_is_a_hop_away_from_all() {
    // At the broker at 2, written at 4, at the consumer at 5, done at 10, acknowledged at 11. The producer gets
    // its confirmation at 5.
    let log = shop("broker: log, force: 2ms", "0", "compute: 5ms", "");
    assert_eq!(log.calls("w->order.create"), [(0.0, 6.0, Success)]);
    assert_eq!(log.messages("mail", Published), [4.0]);
    assert_eq!(log.arrived("post"), [5.0]);
    assert_eq!(log.messages("mail", Acknowledged), [11.0]);
}

#[test]
fn a_broker_with_a_slow_disk_confirms_later() {
    // At the broker at 2, written after 5 × 2 ms, confirmed at 13.
    let slow = "faults: [{at: 0s, slow_disk: {service: log, factor: 5}}]";
    let log = shop("broker: log, force: 2ms", "0", "compute: 5ms", slow);
    assert_eq!(log.messages("mail", Published), [12.0]);
    assert_eq!(log.calls("w->order.create"), [(0.0, 14.0, Success)]);
}

#[test]
fn writes_are_batched_while_another_one_is_in_progress() {
    // The first is written from 1 to 11; the others come at 2 and 3, and are written together.
    let log = shop("force: 10ms", "0 1 2", "compute: 1ms", "");
    assert_eq!(log.messages("mail", Published), [11.0, 21.0, 21.0]);
}

#[test]
fn a_failing_message_is_redelivered_until_it_is_dead_lettered() {
    let keys = "max_deliveries: 3, redelivery: {initial: 10ms, factor: 2}, dead_letter: bad";
    let log = shop(keys, "0", "{compute: 5ms}, {fail: 100%}", "");
    // Delivered at 1, fails at 6; again at 16, fails at 21; again at 41, fails at 46.
    assert_eq!(log.messages("mail", FIRST), [1.0]);
    assert_eq!(log.messages("mail", AGAIN), [16.0, 41.0]);
    assert_eq!(log.messages("mail", DeadLettered), [46.0]);
    assert_eq!(log.messages("bad", Published), [46.0]);
    assert_eq!(log.messages("bad", Acknowledged), [47.0]);
}

#[test]
fn a_slow_consumer_processes_a_message_twice() {
    // Delivered at 1, and again at 11, as the handler takes 15 ms. It is done at 16, which is too late, and at
    // 26, which is also too late, as it was delivered again at 21.
    let keys = "ack_timeout: 10ms, max_deliveries: 3";
    let log = shop(keys, "0", "compute: 15ms", "");
    assert_eq!(log.messages("mail", AGAIN), [11.0, 21.0]);
    assert_eq!(log.messages("mail", DeadLettered), [31.0]);
    assert_eq!(log.messages("mail", Duplicate), [26.0, 36.0]);
    assert_eq!(log.messages("mail", Acknowledged), [0.0; 0]);
}

#[test]
fn a_deduplicating_consumer_processes_a_message_once() {
    // With a timeout of 20 ms: the first delivery is done at 26 and acknowledged too late; the second one,
    // which waits for the only slot, is recognized as a duplicate.
    let keys = "ack_timeout: 20ms, deduplicate_for: 1s, prefetch: 1";
    let log = shop(keys, "0", "compute: 25ms", "");
    assert_eq!(log.messages("mail", AGAIN)[..1], [21.0]);
    let known = log.messages("mail", Recognized);
    assert_eq!(known, [41.0]);
    assert_eq!(log.messages("mail", Acknowledged), [41.0]);
    assert_eq!(log.messages("mail", Duplicate), [46.0]);
}

#[test]
fn a_full_queue_refuses_blocks_or_drops() {
    let full = |when: &str| {
        let keys = format!(
            "capacity: 1, when_full: {when}, prefetch: 1, producer: {{timeout: 20ms, retries: 0}}"
        );
        shop(&keys, "0 1", "compute: 10ms", "")
    };
    // The second message comes at 2; the first is being handled until 11.
    let refuse = full("refuse");
    assert_eq!(refuse.messages("mail", Refused), [2.0]);
    assert_eq!(refuse.calls("w->order.create")[1], (1.0, 3.0, Rejected));
    let block = full("block");
    assert_eq!(block.messages("mail", Published), [1.0, 11.0]);
    assert_eq!(block.calls("w->order.create")[1], (1.0, 12.0, Success));
    // Messages that were delivered are not dropped.
    let drop = full("drop_oldest");
    assert_eq!(drop.messages("mail", Refused), [2.0]);
    let keys = "capacity: 2, when_full: drop_oldest, prefetch: 1";
    let log = shop(keys, "0 1 2", "compute: 10ms", "");
    assert_eq!(log.messages("mail", Dropped), [3.0]);
    assert_eq!(log.messages("mail", Acknowledged), [11.0, 21.0]);
}

#[test]
fn what_is_not_delivered_in_time_expires() {
    // Published at 1, 2 and 3, and handled one after the other: the third would be delivered at 21. The second
    // was delivered before it expired.
    let keys = "expire_after: 15ms, prefetch: 1, dead_letter: bad";
    let log = shop(keys, "0 1 2", "compute: 10ms", "");
    assert_eq!(log.messages("mail", Acknowledged), [11.0, 21.0]);
    assert_eq!(log.messages("mail", Expired), [18.0]);
    assert_eq!(log.messages("bad", Acknowledged), [19.0]);
    assert_eq!(log.depth("mail"), 0);
    // It is delivered again at 11, but not at 21.
    let log = shop(
        "expire_after: 15ms",
        "0",
        "{compute: 10ms}, {fail: 100%}",
        "",
    );
    assert_eq!(log.messages("mail", AGAIN), [11.0]);
    assert_eq!(log.messages("mail", Expired), [21.0]);
}

#[test]
fn a_producer_tries_again_and_gives_up() {
    let keys = "capacity: 1, prefetch: 1, producer: {timeout: 4ms, retries: 2}";
    // The second is refused at 2 and 6, and accepted at 10; the third is refused at 3, 7 and 11.
    let log = shop(keys, "0 1 2", "compute: 8ms", "");
    assert_eq!(log.calls("w->order.create")[1], (1.0, 11.0, Success));
    assert_eq!(log.calls("w->order.create")[2], (2.0, 12.0, Rejected));
    let keys = "broker: log, producer: {timeout: 5ms, retries: 1}";
    let down = "faults: [{at: 0s, for: 1s, crash: {service: log}}]";
    let log = shop(keys, "0", "compute: 1ms", down);
    assert_eq!(log.calls("w->order.create"), [(0.0, 12.0, Timeout)]);
}

#[test]
fn a_lost_confirmation_makes_a_duplicate_unless_the_producer_is_idempotent() {
    // The confirmation that is sent at 2 is lost; the next attempt is at 11.
    let lost = "faults: [{at: 1500us, for: 2ms, loss: {from: log, to: order, ratio: 100%}}]";
    let two = shop(
        "broker: log, producer: {timeout: 10ms}",
        "0",
        "compute: 1ms",
        lost,
    );
    assert_eq!(two.messages("mail", Published), [2.0, 12.0]);
    assert_eq!(two.messages("mail", Duplicate), [14.0]);
    let keys = "broker: log, producer: {timeout: 10ms, idempotent: true}";
    let one = shop(keys, "0", "compute: 1ms", lost);
    assert_eq!(one.messages("mail", Published), [2.0]);
    assert_eq!(one.calls("w->order.create"), [(0.0, 14.0, Success)]);
}

#[test]
fn exclusive_sharing_keeps_the_order_however_long_it_takes() {
    let keys = "sharing: exclusive, redelivery: 10ms, max_deliveries: 2, poison: 100%";
    let log = shop(keys, "0 1", "compute: 5ms", "");
    // Fails from 1 to 6 and from 16 to 21; only then the next message is delivered.
    assert_eq!(log.messages("mail", FIRST), [1.0, 21.0]);
    assert_eq!(log.messages("mail", DeadLettered), [21.0, 41.0]);
}

#[test]
fn a_broker_keeps_what_it_has_written() {
    // The first is written at 12 and delivered; the second is still being written when the broker crashes at
    // 15, and is sent again.
    let keys = "broker: log, force: 10ms, producer: {timeout: 100ms, retries: 1}";
    let crash = "faults: [{at: 15ms, for: 20ms, crash: {instance: log-1}}]";
    let log = shop(keys, "0 5", "compute: 50ms", crash);
    assert_eq!(log.messages("mail", FIRST), [12.0, 117.0]);
    // The broker does not remember which consumer has it.
    assert_eq!(log.messages("mail", AGAIN), [35.0]);
    assert_eq!(log.messages("mail", Duplicate), [86.0]);
    assert_eq!(log.calls("w->order.create")[1].2, Success);
    assert_eq!(log.depth("mail"), 0);
}

#[test]
fn messages_of_a_crashed_consumer_are_redelivered() {
    let crash = "faults: [{at: 10ms, for: 1s, crash: {instance: desk-1}}]";
    let with = |keys: &str| {
        run(&format!(
            "
services:
  order: {{workers: 9, endpoints: {{create: [publish: mail]}}}}
  desk: {{instances: 2, endpoints: {{send: [compute: 20ms]}}}}
queues: {{mail: {{consumer: desk.send, partitions: 2, {keys}}}}}
workloads: {{w: {{target: order.create, AT(0 0)}}}}
{crash}
"
        ))
    };
    let at_once = with("prefetch: 2");
    assert_eq!(at_once.messages("mail", AGAIN), [10.0]);
    let later = with("prefetch: 2, requeue: false, ack_timeout: 100ms");
    assert_eq!(later.messages("mail", AGAIN), [100.0]);
    // Its partition has no consumer for a while.
    let moved = with("sharing: {exclusive: {rebalance: 300ms}}");
    let mut all = moved.messages("mail", AGAIN);
    all.extend(moved.messages("mail", FIRST));
    assert!(
        all.iter()
            .all(|at| *at < 10.0 || *at >= 310.0 || *at == 20.0),
        "{all:?}"
    );
    assert_eq!(moved.messages("mail", Acknowledged).len(), 2);
    assert_eq!(moved.messages("mail", Replayed), [0.0; 0]);
}

#[test]
fn every_group_gets_every_message() {
    let log = run("
services:
  order: {workers: 9, endpoints: {create: [publish: mail]}}
  a: {instances: 2, endpoints: {send: [compute: 20ms]}}
  b: {endpoints: {send: [compute: 10ms]}}
queues: {mail: {consumers: [a.send, b.send], partitions: 2}}
workloads: {w: {target: order.create, AT(0)}}
");
    assert_eq!(log.messages("mail", Published), [0.0]);
    assert_eq!(log.messages("mail", Acknowledged), [10.0, 20.0]);
    assert_eq!(log.depth("mail"), 0);
}

#[test]
fn a_group_that_formed_before_the_run_works_from_the_beginning() {
    let log = run("
services:
  order: {workers: 9, endpoints: {create: [publish: mail]}}
  desk: {instances: 3, workers: 9, endpoints: {send: [compute: 1ms]}}
queues: {mail: {preset: kafka, partitions: 6, consumer: desk.send}}
workloads: {w: {target: order.create, AT(0 100 200 300 400 500 600 700 800 900)}}
");
    // Each lingers for 5 ms.
    let done: Vec<f64> = (0..10).map(|n| f64::from(n) * 100.0 + 6.0).collect();
    assert_eq!(log.messages("mail", Acknowledged), done);
}

/// Two instances have a partition each; the first is down from 1 s for a while. Returns how long its partition
/// is without a consumer: afterwards, the waiting messages are handled, one per millisecond, while a message
/// arrives every 10 ms.
fn standstill(keys: &str, away: &str) -> f64 {
    let log = run(&format!(
        "
services:
  order: {{workers: 9, endpoints: {{create: [publish: mail]}}}}
  desk: {{instances: 2, workers: 9, startup: 500ms, endpoints: {{send: [compute: 1ms]}}}}
queues: {{mail: {{consumer: desk.send, partitions: 2, prefetch: 500, sharing: {{exclusive: {{{keys}}}}}}}}}
workloads: {{w: {{target: order.create, keys: {{count: 100}}, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
{away}
"
    ));
    let done = log.messages("mail", Acknowledged);
    let goes_on = done.windows(6).find(|six| six[5] - six[0] < 10.0);
    goes_on.expect("some have waited")[0] - 1_000.0
}

#[test]
fn only_a_crashed_consumer_holds_its_partitions_for_its_session() {
    let keys = "rebalance: 200ms, session: 4s";
    let crash = "faults: [{at: 1s, for: 1s, crash: {instance: desk-1}}]";
    let crash = standstill(keys, crash);
    // The rebalance began with the restart, and ends with the session.
    assert!((4_000.0..4_020.0).contains(&crash), "{crash}");
    let leave = "deployments: [{service: desk, at: 1s, strategy: {canary: {share: 50%, for: 1h}}}]";
    let leave = standstill(keys, leave);
    assert!((200.0..220.0).contains(&leave), "{leave}");
}

/// A failure that takes no time is delivered again after 1 ms.
#[test]
fn a_redelivery_takes_time() {
    let kafka = "sharing: exclusive, polls: true";
    for (keys, steps) in [
        ("prefetch: 1", "fail: 1"),
        (kafka, "fail: 1"),
        ("poison: 1", ""),
    ] {
        let log = run(&format!(
            "
services: {{a: {{endpoints: {{e: [publish: q]}}}}, b: {{endpoints: {{e: [{steps}]}}}}}}
queues: {{q: {{consumer: b.e, max_deliveries: 4, {keys}}}}}
workloads: {{w: {{target: a.e, AT(10)}}}}
"
        ));
        assert_eq!(log.messages("q", AGAIN), [11.0, 12.0, 13.0], "{keys}");
    }
}

/// The first message is handled until 10.5 ms. One of the other three has the second place in `prefetch` meanwhile.
#[test]
fn refused_messages_come_back_at_a_rate_that_does_not_grow_with_the_backlog() {
    let log = run("
services:
  a: {endpoints: {e: [publish: q]}}
  b: {workers: 2, admission: [concurrency_limit: {fixed: 1}], endpoints: {e: [wait: 10500us]}}
queues: {q: {consumer: b.e}}
workloads: {w: {target: a.e, AT(0 0 0 0)}}
");
    assert_eq!(
        log.refused("b")[..11],
        Vec::from_iter((0..=10).map(f64::from))
    );
    // The last one is refused at 31 ms, and comes back at 32.
    assert_eq!(log.messages("q", Acknowledged), [10.5, 21.0, 31.5, 42.5]);
}

/// When the messages of an outbox are acknowledged, which is polled twice a second for up to two.
fn outbox(instances: u32, steps: &str, keys: &str, load: &str) -> Vec<f64> {
    let log = run(&format!(
        "
services:
  shop: {{endpoints: {{e: [publish: q]}}}}
  relay: {{instances: {instances}, workers: 9, endpoints: {{e: [{steps}]}}}}
queues: {{q: {{consumer: relay.e, poll_every: 500ms, prefetch: 2, {keys}}}}}
workloads: {{w: {{target: shop.e, {load}}}}}
"
    ));
    log.messages("q", Acknowledged)
}

#[test]
fn a_message_waits_for_the_next_poll_that_has_room() {
    let load = "AT(100 200 300 4321)";
    for keys in ["", "preset: kafka"] {
        assert_eq!(outbox(1, "", keys, load), [500.0, 500.0, 1000.0, 4500.0]);
    }
    // The relay still has both messages at the poll of 1 s.
    assert_eq!(
        outbox(1, "wait: 700ms", "", load),
        [1200.0, 1200.0, 2200.0, 5200.0]
    );
}

#[test]
fn batch_size_and_interval_limit_the_throughput() {
    // 19 polls are done within 10 s.
    for instances in [1, 3] {
        let done = outbox(instances, "wait: 1ms", "", "batch: {size: 500}");
        assert_eq!(done.len() as u32, 19 * 2 * instances);
    }
}

#[test]
fn a_handler_that_fails_in_no_time_does_not_stop_the_clock() {
    for keys in [
        "",
        "preset: kafka, producer: {linger: 0s}, fetch: {max_wait: 0s}",
        "preset: rabbitmq",
        "sharing: exclusive",
        "weight: 1",
        "redelivery: 1ns",
    ] {
        let model = format!(
            "
services: {{a: {{endpoints: {{e: [publish: q], handle: []}}}}}}
queues: {{q: {{consumer: a.handle, poison: 100%, {keys}}}}}
workloads: {{w: {{target: a.e, AT(0)}}}}
"
        );
        let again = stormglass_cluster::MessageFact::Delivered { again: true };
        assert_eq!(
            super::log::run_for("3500us", &model).messages("q", again),
            [1.0, 2.0, 3.0],
            "{keys}"
        );
    }
}

#[test]
fn a_purge_drops_the_waiting_messages_and_no_later_one() {
    let log = super::log::run(
        "
services: {p: {endpoints: {e: [publish: q]}}, c: {endpoints: {e: [compute: 10ms]}}}
queues: {q: {consumer: c.e, purge_at: 15ms}}
workloads: {w: {target: p.e, AT(0 1 2 3 16)}}
",
    );
    assert_eq!(
        log.messages("q", stormglass_cluster::MessageFact::Dropped),
        [15.0, 15.0]
    );
    assert_eq!(log.completed("c"), [10.0, 20.0, 30.0]);
}

#[test]
fn with_the_same_draws_a_message_that_fails_once_always_fails() {
    let log = super::log::run(
        "
services: {p: {endpoints: {e: [publish: q]}}, c: {workers: 99, endpoints: {e: [fail: 50%]}}}
queues: {q: {consumer: c.e, same_draws: true, max_deliveries: 9}}
workloads: {w: {target: p.e, batch: {size: 100}}}
",
    );
    let dead = log
        .messages("q", stormglass_cluster::MessageFact::DeadLettered)
        .len();
    assert!(dead > 30 && log.arrived("c").len() == 100 + 8 * dead);
}

#[test]
fn a_drained_consumer_gets_no_messages_until_it_is_back() {
    let pushes = "config: {pushes: [{at: 10ms, set: {services.post.drained: [post-1]}}, {at: 50ms, back_to: 0}]}";
    // As at a shutdown, it finishes the message that it has at 10. The second is published at 21, and waits.
    let log = shop("ack_timeout: 1s", "0 20", "compute: 20ms", pushes);
    assert_eq!(log.messages("mail", FIRST), [1.0, 50.0]);
    assert!(log.messages("mail", AGAIN).is_empty());
    assert_eq!(log.messages("mail", Acknowledged), [21.0, 70.0]);
}
