//! Queues: their keys, presets and invalid combinations.

use clock::Duration;
use stormglass_model::{MessageQueue, Sharing, WhenFull, read};

/// A model with these queues.
fn text(queues: &str) -> String {
    format!(
        "
services:
  order: {{workers: 9, endpoints: {{create: [{{publish: mail}}]}}}}
  shipping: {{instances: 1, workers: 8, endpoints: {{dispatch: [{{compute: 10ms}}], look: []}}}}
queues: {queues}
workloads: {{w: {{target: order.create, batch: {{size: 1}}}}}}
"
    )
}

fn queues(queues: &str) -> Vec<MessageQueue> {
    let text = text(queues);
    match read(&text, "test.yaml", &(), &[]) {
        Ok(loaded) => loaded.model.queues,
        Err(report) => panic!("{report}"),
    }
}

fn wrong(queues: &str) -> String {
    let text = text(queues);
    read(&text, "test.yaml", &(), &[]).unwrap_err().to_string()
}

#[test]
fn the_example_of_the_language() {
    let found = queues(
        "{mail: {capacity: 100000, consumer: shipping.dispatch, ack_timeout: 30s, max_deliveries: 5}}",
    );
    let mail = &found[0];
    assert_eq!(
        (mail.capacity, mail.max_deliveries),
        (Some(100_000), Some(5))
    );
    assert_eq!(mail.ack_timeout, Duration::from_secs(30));
    assert_eq!((mail.consumers.len(), mail.partitions), (1, 1));
    // As many as the consumer has workers.
    assert_eq!(mail.prefetch, 8);
    assert_eq!(mail.sharing, Sharing::Competing);
    assert_eq!(mail.when_full, WhenFull::Refuse);
}

#[test]
fn presets_set_absent_keys() {
    let preset = |name: &str, more: &str| {
        let mut found = queues(&format!(
            "{{mail: {{preset: {name}, consumer: shipping.dispatch{more}}}}}"
        ));
        found.remove(0)
    };
    let sqs = preset("sqs", "");
    let plain = queues("{mail: {consumer: shipping.dispatch}}").remove(0);
    assert_eq!((sqs.prefetch, sqs.requeue), (plain.prefetch, false));
    assert!(sqs.redeliver_at_timeout);
    let kafka = preset("kafka", ", max_deliveries: 3");
    // heartbeat.interval.ms and session.timeout.ms.
    let (rebalance, session) = (Duration::from_secs(3), Duration::from_secs(45));
    assert_eq!(kafka.sharing, Sharing::Exclusive { rebalance, session });
    assert_eq!(kafka.commit_interval, Duration::from_secs(5));
    // A key of `exclusive` leaves the preset's others as they are.
    let keys = ", sharing: {exclusive: {rebalance: {protocol: cooperative, static: true}}}";
    let sticky = preset("kafka", keys);
    assert_eq!(
        (sticky.sharing, sticky.static_members),
        (kafka.sharing, true)
    );
    assert!(kafka.producer.idempotent);
    assert_eq!(kafka.max_deliveries, Some(3));
    assert_eq!(kafka.expire_after, Duration::MAX);
    let kept = preset("kafka", ", expire_after: 1h").expire_after;
    assert_eq!(kept, Duration::from_secs(3_600));
    let rabbit = preset("rabbitmq", ", max_deliveries: none");
    assert_eq!(rabbit.max_deliveries, None);
    assert_eq!(rabbit.ack_timeout, Duration::from_secs(1_800));
}

#[test]
fn invalid_queues() {
    let consumer = "consumer: shipping.dispatch";
    for (queues, message) in [
        ("{mail: {}}", "one of `consumer`, `consumers` is required"),
        ("{mail: {consumer: shipping.dispach}}", "dispatch"),
        (
            "{mali: {consumer: shipping.dispatch}}",
            "there is no queue `mail`",
        ),
        (
            &format!("{{mail: {{{consumer}, partitions: 4, capacity: 3}}}}"),
            "partitions",
        ),
        (
            &format!("{{mail: {{{consumer}, dead_letter: mail}}}}"),
            "`dead_letter` needs `max_deliveries`",
        ),
        (
            &format!("{{mail: {{{consumer}, max_deliveries: 2, dead_letter: mail}}}}"),
            "end up in it again",
        ),
        (
            &format!("{{mail: {{{consumer}, ack_timeout: none, requeue: false}}}}"),
            "never be delivered again",
        ),
        (
            &format!("{{mail: {{{consumer}, redelivery: {{initial: 1s, factor: 0.5}}}}}}"),
            "`factor` must be at least 1",
        ),
        (
            &format!("{{mail: {{{consumer}, commit_interval: 5s}}}}"),
            "needs consumers that poll",
        ),
        (
            &format!(
                "{{mail: {{{consumer}, sharing: {{exclusive: {{rebalance: {{static: true}}}}}}}}}}"
            ),
            "`static` needs a `session`",
        ),
    ] {
        let report = wrong(queues);
        assert!(report.contains(message), "{queues}: {report}");
    }
}

#[test]
fn keys_that_do_not_fit_together_are_refused() {
    for (keys, words) in [
        ("replicas: 2", "needs a `broker`"),
        ("replicas: 2, broker: shipping", "`shipping` has 1"),
        (
            "replicas: {min_in_sync: 2}, broker: shipping",
            "above `count`",
        ),
        ("producer: {linger: 1ms}", "add `delivery_timeout"),
        ("message_size: 1kB", "only matters for batches"),
        ("concurrency: 2", "needs consumers that poll"),
        (
            "sharing: {exclusive: {rebalance: {protocol: consumer}}}",
            "needs consumers that poll",
        ),
        (
            "preset: kafka, sharing: {exclusive: {heartbeat: 1m}}",
            "shorter than `session`",
        ),
        (
            "preset: kafka, commit_each: true, commit_interval: 1s",
            "does not work with `commit_each`",
        ),
        ("poll_every: 1us", "at least 1ms"),
        ("poll_every: 1s, weight: 2", "does not work with `weight`"),
        ("poll_every: 1s, sharing: exclusive", "add `polls: true`"),
    ] {
        let text = text(&format!(
            "{{mail: {{consumer: shipping.dispatch, {keys}}}}}"
        ));
        let report = read(&text, "test.yaml", &(), &[]).unwrap_err().to_string();
        assert!(report.contains(words), "{report}");
    }
}
