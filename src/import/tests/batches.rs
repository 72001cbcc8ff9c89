//! Spans that send or handle several messages.

use crate::common::{has, imported, lacks};
use serde_json::{Value, json};

const SERVER: u8 = 2;
const CLIENT: u8 = 3;
const PRODUCER: u8 = 4;
const CONSUMER: u8 = 5;
const BATCHES: u64 = 20;

/// A span of OTLP/JSON in the trace of a second: its id, its parent, and its times in milliseconds of that second.
fn span(second: u64, [id, parent]: [u64; 2], kind: u8, times: [u64; 2]) -> Value {
    let [start, end] = times.map(|time| (1_000 * second + time) * 1_000_000 + 123_456);
    let (name, attributes) = match kind {
        SERVER => ("POST /order", json!({})),
        CLIENT => (
            "INSERT",
            json!({"db.system": "postgresql", "server.address": "db"}),
        ),
        _ => ("jobs", json!({"messaging.destination.name": "jobs"})),
    };
    json!({
        "traceId": format!("{second:032x}"), "spanId": format!("{id:016x}"), "parentSpanId": format!("{parent:016x}"),
        "name": name, "kind": kind, "startTimeUnixNano": start, "endTimeUnixNano": end, "attributes": attributes,
    })
}

fn counting(mut span: Value, messages: u64) -> Value {
    span["attributes"]["messaging.batch.message_count"] = messages.into();
    span
}

/// The model of the spans that each second has. Those of servers and producers are of `web`, the others of `worker`.
fn model(of_second: impl Fn(u64) -> Vec<Value>) -> String {
    let line = |span: Value| {
        let is_web = span["kind"] == SERVER || span["kind"] == PRODUCER;
        let resource =
            json!({"attributes": {"service.name": if is_web { "web" } else { "worker" }}});
        json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": [span]}]}]})
            .to_string()
            + "\n"
    };
    let text = String::from_iter((1..=BATCHES).flat_map(of_second).map(line));
    imported(&[("spans.jsonl", &text)]).0
}

/// A request that sends so many messages at once, and the span that handles them in 200 ms.
fn sent_and_handled(second: u64, messages: u64) -> Vec<Value> {
    vec![
        span(second, [1, 0], SERVER, [0, 10]),
        counting(span(second, [2, 1], PRODUCER, [4, 6]), messages),
        counting(span(second, [3, 2], CONSUMER, [100, 300]), messages),
    ]
}

#[test]
fn a_batch_gives_the_time_of_one_message() {
    for (messages, time) in [(10, "20ms"), (500, "400us")] {
        let model = model(|second| sent_and_handled(second, messages));
        let (sent, handled) = (
            format!("times: {messages}\n"),
            format!("compute: {time}  # measured"),
        );
        has(&model, &[&sent, &handled]);
    }
}

#[test]
fn links_count_the_messages_unless_the_span_names_one() {
    for (message, time) in [
        (Value::Null, "compute: 50ms"),
        ("a7".into(), "compute: 200ms"),
    ] {
        let model = model(|second| {
            let mut spans = sent_and_handled(second, 1);
            spans[2] = span(second, [3, 0], CONSUMER, [100, 300]);
            spans[2]["attributes"]["messaging.message.id"] = message.clone();
            spans[2]["links"] =
                json!([{"spanId": "7"}, {"spanId": "8"}, {"spanId": "9"}, {"spanId": "2"}]);
            spans
        });
        has(&model, &[time]);
    }
}

#[test]
fn the_messages_of_a_batch_share_its_calls() {
    let each = model(|second| {
        let calls =
            (0..10).map(|at| span(second, [10 + at, 3], CLIENT, [105 + 20 * at, 120 + 20 * at]));
        sent_and_handled(second, 10)
            .into_iter()
            .chain(calls)
            .collect()
    });
    has(&each, &["compute: 5ms", "compute: 15ms"]);
    assert_eq!(each.matches("repeat:").count(), 1, "{each}");
    lacks(&each, &["choose"]);
    // One of ten messages pays for the statement that stores them all.
    let bulk = model(|second| {
        let mut spans = sent_and_handled(second, 10);
        spans.push(span(second, [4, 3], CLIENT, [250, 300]));
        spans
    });
    has(
        &bulk,
        &[
            "weight: 180",
            "weight: 20",
            "compute: 15ms",
            "compute: 50ms",
        ],
    );
}
