//! A change of a queue with `preset: kafka` in Kafka's keys.

use super::LibraryChange;
use crate::export::numbers::filled;
use crate::export::values::{entries, text};
use serde_json::Value as Json;
use sorted::SortedMap;
use system::Note;
use system::kafka::{KAFKA_KEYS, KafkaValue, PROTOCOL};

/// The change between two values of a queue. Its lines are valid both as YAML and in a properties file.
pub fn kafka_change(before: &Json, after: &Json) -> Option<LibraryChange> {
    let [before, after] = [before, after].map(|queue| leaves("", queue));
    let broker_assigns = after
        .get(PROTOCOL)
        .is_some_and(|protocol| protocol == "consumer");
    let (mut lines, mut by_hand) = (SortedMap::<_, String>::new(), Vec::new());
    for (path, value) in after
        .iter()
        .filter(|(path, value)| before.get(*path) != Some(value))
    {
        let mut rows = KAFKA_KEYS
            .iter()
            .filter(|row| row.2 == path && row.0.decides(path, broker_assigns));
        let line = rows.find_map(|&(part, key, _, kind)| {
            Some((part, format!("{key}: {}\n", written(value, kind)?)))
        });
        let text = match (&**path, line) {
            ("partitions", _) => format!(
                "run `kafka-topics.sh --alter --partitions {value}`, which moves keys to other partitions"
            ),
            ("replicas.count", _) => {
                format!("give each partition {value} replicas with `kafka-reassign-partitions.sh`")
            }
            ("concurrency", _) => format!(
                "run {value} consumers in each instance (`spring.kafka.listener.concurrency`)"
            ),
            (_, None) => format!("Kafka has no key for it: make it {value} in the application"),
            (_, Some((part, line))) => {
                *lines.entry(part).or_default() += &line;
                continue;
            }
        };
        by_hand.push(Note {
            about: path.clone(),
            text,
        });
    }
    let yaml = String::from_iter(
        lines
            .iter()
            .map(|(part, lines)| format!("# {}\n{lines}", part.name())),
    );
    (!yaml.is_empty() || !by_hand.is_empty()).then_some(LibraryChange {
        library: "Kafka",
        yaml,
        by_hand,
    })
}

/// All values by their paths, with short forms written out.
fn leaves(path: &str, json: &Json) -> SortedMap<String, String> {
    if json.is_object() {
        let below = |(key, value)| leaves(format!("{path}.{key}").trim_start_matches('.'), value);
        return entries(json).into_iter().flat_map(below).collect();
    }
    let end = match path {
        "replicas" => ".count",
        "sharing.exclusive.rebalance" => ".takes",
        _ => "",
    };
    [(format!("{path}{end}"), text(json))].into()
}

fn written(value: &str, kind: KafkaValue) -> Option<String> {
    match kind {
        KafkaValue::Words(words) => words
            .iter()
            .find(|(_, own)| *own == value)
            .map(|(word, _)| (*word).to_owned()),
        _ => filled("{}", model::parse_quantity(value)?.1.ceil()),
    }
}
