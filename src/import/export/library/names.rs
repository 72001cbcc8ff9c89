//! The names that libraries, proxies and brokers have for the keys of a model.

use super::keys::Library;
use super::layers::Part;
use system::kafka::KAFKA_KEYS;

/// By preset and key, for software whose files are not written.
#[rustfmt::skip]
const OTHERS: &[(&str, &str, &str)] = &[
    ("sqs", "ack_timeout", "VisibilityTimeout"),
    ("rabbitmq", "ack_timeout", "consumer_timeout"),
    ("rabbitmq", "max_deliveries", "delivery-limit"),
    ("sentinel", "replication.down_after", "down-after-milliseconds"),
];

/// The name of a key in the software of a preset; `None` unless exactly one is known. `key` is the path below a policy, a
/// service or a queue.
pub fn native_name(preset: &str, key: &str) -> Option<&'static str> {
    let key = key.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
    if preset == "kafka" {
        return KAFKA_KEYS.iter().find(|row| row.2 == key).map(|row| row.1);
    }
    if preset == "eureka" {
        // The schema describes each key by its property.
        let keys = &model::schema_definitions()["EurekaShape"]["properties"];
        return keys[key.strip_prefix("discovery.")?]["description"]
            .as_str()?
            .strip_prefix('`')?
            .split('`')
            .next();
    }
    let Some(library) = Library::ALL
        .into_iter()
        .find(|library| library.preset() == preset)
    else {
        return OTHERS
            .iter()
            .find(|row| (row.0, row.1) == (preset, key))
            .map(|row| row.2);
    };
    let (layer, below) = key.split_once('.').unwrap_or((key, key));
    let part = match layer {
        "retry" => Part::Retry,
        "circuit_breaker" => Part::Breaker,
        "rate_limit" => Part::RateLimit,
        "bulkhead" => Part::Bulkhead,
        _ => Part::Other,
    };
    let mut names = library.sections().iter().flat_map(|(own, _, rows)| {
        let rows = rows.iter().filter(move |(path, text)| {
            text.contains('{') && (*path == key || *own == part && *path == below)
        });
        rows.filter_map(|(_, text)| text.split(':').next())
    });
    names
        .next()
        .filter(|first| names.all(|other| other == *first))
}
