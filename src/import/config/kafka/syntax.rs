//! How Kafka's files are recognised, and how their keys and values are written.

use crate::document::{Node, Value};
use crate::files::file_name;
use system::kafka::KafkaPart::{self, Consumer, Producer, Topic};
use system::kafka::{KAFKA_KEYS, KafkaValue, STATIC};
use system::notation::Words;
use system::notation::units::{docker_bytes, letters};

const MILLIS: f64 = 1e6;
/// Keys that only Kafka has, beside those of the table.
const TYPICAL: Words = Words(
    "bootstrap.servers auto.offset.reset enable.auto.commit process.roles log.dirs key.serializer",
);
/// Keys of the table that other programs have, too.
const COMMON: Words = Words(
    "retries batch.size request.timeout.ms session.timeout.ms heartbeat.interval.ms retry.backoff.ms",
);

/// Whether a key shows that its file is one of Kafka's.
pub(crate) fn is_typical(key: &str) -> bool {
    TYPICAL.has(key) || !COMMON.has(key) && KAFKA_KEYS.iter().any(|row| row.1 == key)
}

/// The part that a file is named after, as Kafka's own are.
pub(crate) fn part_by_name(path: &str) -> Option<KafkaPart> {
    let stem = file_name(path).strip_suffix(".properties")?;
    let parts = [
        ("consumer", Consumer),
        ("producer", Producer),
        ("topic", Topic),
    ];
    parts
        .into_iter()
        .find_map(|(name, part)| stem.ends_with(name).then_some(part))
}

/// Properties as one map, with dots in its keys.
pub(crate) fn flat(documents: &Node) -> Node {
    let all = documents
        .items()
        .iter()
        .flat_map(|document| leaves("", document));
    let entries = Vec::from_iter(all.map(|(key, value)| (key, value.clone())));
    Node::new(
        entries.first().map_or(1, |(_, first)| first.line),
        Value::Map(entries),
    )
}

pub(super) fn leaves<'a>(path: &str, node: &'a Node) -> Vec<(String, &'a Node)> {
    let below = |(key, value): &'a (String, Node)| match &value.value {
        Value::Map(_) => leaves(&format!("{path}{key}."), value),
        _ => vec![(format!("{path}{key}"), value)],
    };
    node.entries().iter().flat_map(below).collect()
}

/// A key as Spring compares it: `batch-size` is `batchSize`, but not `batch.size`.
pub(super) fn relaxed(key: &str) -> String {
    Vec::from_iter(key.split('.').map(letters)).join(".")
}

/// A value as the model writes it; `None` if it cannot be read, which is then reported.
pub(super) fn value(node: &Node, path: &str, kind: KafkaValue) -> Option<String> {
    match kind {
        _ if path == STATIC => Some((!node.str().is_empty()).to_string()),
        KafkaValue::Millis => node.duration(MILLIS),
        KafkaValue::PositiveMillis => node
            .duration(MILLIS)
            .map(|time| if time == "0s" { "1ms".into() } else { time }),
        KafkaValue::Count(least, most) => Some(node.integer()?.clamp(least, most).to_string()),
        KafkaValue::Bytes => node
            .parsed(|text| {
                text.parse()
                    .ok()
                    .or_else(|| Some(docker_bytes(text)? as u32))
            })
            .map(|bytes| format!("{bytes}B")),
        // A group is only cooperative if all assignors in the list are, so the last row of the table counts.
        KafkaValue::Words(words) => node.parsed(|list| {
            let is_listed = |word: &str| {
                list.split(',')
                    .any(|own| own.trim().eq_ignore_ascii_case(word))
            };
            words
                .iter()
                .rfind(|(word, _)| is_listed(word))
                .map(|(_, own)| (*own).to_owned())
        }),
    }
}
