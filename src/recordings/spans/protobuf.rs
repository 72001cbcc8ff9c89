//! Reads spans from OTLP's binary form (opentelemetry-proto 1.11, `trace.proto`): a request as it is sent, several in
//! a row, or each behind four bytes with its length, as the collector's file exporter writes them.

use super::attributes::Attributes;
use super::fields::{SpanFields, SpanOwner};
use super::scalar::{Id, Scalar};
use super::{SpanKind, Spans};
use prost::Message;
use std::io::{BufRead, Read};

/// The tag of `resource_spans`, the only field of a request.
const TAG: u8 = 0x0a;
const CUT: &str = "the file ends in the middle of an OTLP message: the export may have been cut off; export it again";

/// Whether a file that begins like this is binary OTLP.
pub fn is_protobuf(head: &[u8]) -> bool {
    const KEY: &[u8] = b"\x0a\x0cservice.name\x12";
    matches!(head, [TAG, ..] | [0..TAG, _, _, _, TAG, ..])
        && head.windows(KEY.len()).any(|bytes| bytes == KEY)
}

/// Adds all spans of a file.
pub fn read(input: &mut dyn BufRead, spans: &mut Spans) -> Result<(), String> {
    while let Some(first) = peek(input)? {
        if first != TAG {
            bytes(input, 4)?;
            continue;
        }
        input.consume(1);
        let length = length(input)?;
        let batch = ResourceSpans::decode(&*bytes(input, length)?);
        add(
            batch.map_err(|_| "this is binary OTLP, but not traces, or it is damaged")?,
            spans,
        )?;
    }
    Ok(())
}

fn peek(input: &mut dyn BufRead) -> Result<Option<u8>, String> {
    let head = input.fill_buf().map_err(|error| error.to_string())?;
    Ok(head.first().copied())
}

fn bytes(input: &mut dyn BufRead, count: u64) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let read = input.take(count).read_to_end(&mut bytes);
    if read.map_err(|error| error.to_string())? as u64 == count {
        Ok(bytes)
    } else {
        Err(CUT.into())
    }
}

/// A length, in groups of seven bits.
fn length(input: &mut dyn BufRead) -> Result<u64, String> {
    let mut length = 0;
    for shift in (0..28).step_by(7) {
        let byte = bytes(input, 1)?[0];
        length |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Ok(length);
        }
    }
    Err("an OTLP message is larger than 256 MiB, or damaged".into())
}

fn add(batch: ResourceSpans, spans: &mut Spans) -> Result<(), String> {
    let first = spans.all.len();
    for list in batch.scopes {
        let first = spans.all.len();
        for span in list.spans {
            let fields = SpanFields {
                parent: id(&span.parent),
                linked: span
                    .links
                    .last()
                    .map(|link| id(&link.span))
                    .unwrap_or_default(),
                links: span.links.len(),
                operation: Some(span.name),
                kind: SpanKind::parse(&span.kind.to_string()),
                start: span.start,
                end: span.end,
                attributes: attributes(span.attributes),
                failed: span.status.is_some_and(|status| status.code == 2),
                state: Some(span.state),
                ..SpanFields::default()
            };
            fields.add_span(id(&span.trace), id(&span.id), spans)?;
        }
        let scope = list.scope.map(|scope| scope.name);
        SpanFields {
            scope,
            ..SpanFields::default()
        }
        .apply_to_list(first, spans);
    }
    let owner = SpanOwner {
        service: None,
        attributes: attributes(batch.resource.unwrap_or_default().attributes),
    };
    SpanFields {
        owner,
        ..SpanFields::default()
    }
    .apply_to_list(first, spans);
    Ok(())
}

fn id(bytes: &[u8]) -> Id {
    Id(bytes.iter().fold(0, |id, byte| id << 8 | u64::from(*byte)))
}

fn attributes(all: Vec<KeyValue>) -> Attributes {
    let mut attributes = Attributes::default();
    for KeyValue { key, value } in all {
        let AnyValue {
            text,
            truth,
            number,
        } = value.unwrap_or_default();
        let text = text.or(truth.map(|truth| truth.to_string()));
        let text = text.or(number.map(|number| number.to_string()));
        attributes.insert(&key, text.map_or(Scalar::Nothing, Scalar::Text));
    }
    attributes
}

// The fields that are read; others are skipped.

#[derive(Message)]
struct ResourceSpans {
    #[prost(message, optional, tag = "1")]
    resource: Option<Resource>,
    #[prost(message, repeated, tag = "2")]
    scopes: Vec<ScopeSpans>,
}

#[derive(Message)]
struct Resource {
    #[prost(message, repeated, tag = "1")]
    attributes: Vec<KeyValue>,
}

#[derive(Message)]
struct ScopeSpans {
    #[prost(message, optional, tag = "1")]
    scope: Option<Scope>,
    #[prost(message, repeated, tag = "2")]
    spans: Vec<Span>,
}

#[derive(Message)]
struct Scope {
    #[prost(string, tag = "1")]
    name: String,
}

#[derive(Message)]
struct Span {
    #[prost(bytes = "vec", tag = "1")]
    trace: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    id: Vec<u8>,
    #[prost(string, tag = "3")]
    state: String,
    #[prost(bytes = "vec", tag = "4")]
    parent: Vec<u8>,
    #[prost(string, tag = "5")]
    name: String,
    #[prost(int32, tag = "6")]
    kind: i32,
    #[prost(fixed64, tag = "7")]
    start: u64,
    #[prost(fixed64, tag = "8")]
    end: u64,
    #[prost(message, repeated, tag = "9")]
    attributes: Vec<KeyValue>,
    #[prost(message, repeated, tag = "13")]
    links: Vec<Link>,
    #[prost(message, optional, tag = "15")]
    status: Option<Status>,
}

#[derive(Message)]
struct Link {
    #[prost(bytes = "vec", tag = "2")]
    span: Vec<u8>,
}

#[derive(Message)]
struct Status {
    #[prost(int32, tag = "3")]
    code: i32,
}

#[derive(Message)]
struct KeyValue {
    #[prost(string, tag = "1")]
    key: String,
    #[prost(message, optional, tag = "2")]
    value: Option<AnyValue>,
}

#[derive(Message)]
struct AnyValue {
    #[prost(string, optional, tag = "1")]
    text: Option<String>,
    #[prost(bool, optional, tag = "2")]
    truth: Option<bool>,
    #[prost(int64, optional, tag = "3")]
    number: Option<i64>,
}
