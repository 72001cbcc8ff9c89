//! Changes of a queue come back in Kafka's keys.

use super::patched;
use crate::common::has;
use serde_json::json;
use stormglass_import::kafka_change;

const SETS: &str = "queues.kafka-messages.prefetch=20;queues.kafka-messages.sharing.exclusive.session=10s;\
                    queues.kafka-messages.sharing.exclusive.rebalance.static=true";

#[test]
fn a_properties_file_gets_its_keys() {
    let text = patched(
        &[(
            "consumer.properties",
            "group.id=billing\nmax.poll.records=50\n",
        )],
        SETS,
    );
    let mut lines = Vec::from_iter(text.lines());
    lines.sort_unstable();
    assert_eq!(
        lines,
        [
            "group.id=billing",
            "group.instance.id=${HOSTNAME}",
            "max.poll.records=20",
            "session.timeout.ms=10000"
        ]
    );
}

#[test]
fn spring_gets_them_below_properties() {
    let before =
        "spring:\n  kafka:\n    consumer:\n      group-id: billing\n      max-poll-records: 50\n";
    let text = patched(&[("application.yml", before)], SETS);
    has(
        &text,
        &[
            "max-poll-records: 20",
            "\n      properties:\n",
            "ms: 10000",
            "id: ${HOSTNAME}",
        ],
    );
}

#[test]
fn a_key_of_kafka_is_not_taken_for_the_property_of_spring() {
    let before = "spring: {kafka: {producer: {acks: all, properties: {linger.ms: 20}}}}\n";
    let text = patched(
        &[("application.yml", before)],
        "queues.kafka-messages.producer.batch_size=2KiB",
    );
    has(&text, &["properties: {batch: {size: 2048}, linger.ms: 20}"]);
}

#[test]
fn without_files_the_keys_are_listed() {
    let before = json!({"preset": "kafka", "replicas": 3});
    let after = json!({
        "preset": "kafka", "replicas": {"count": 3, "min_in_sync": 2}, "partitions": 12, "producer": {"batch_size": "2KiB"},
        "sharing": {"exclusive": {"session": "10s"}},
    });
    let change = kafka_change(&before, &after).unwrap();
    let expected = "# topic\nmin.insync.replicas: 2\n# producer\nbatch.size: 2048\n# consumer\nsession.timeout.ms: 10000\n";
    assert_eq!(change.yaml, expected);
    assert_eq!(
        Vec::from_iter(change.by_hand.iter().map(|note| &note.about)),
        ["partitions"]
    );
}
