//! Reads spans from the JSON of OTLP, Tempo, Jaeger and Zipkin, one span at a time.
//!
//! One reader is enough for all: a span is an object with its identifier and that of its trace, whatever
//! surrounds it, and the keys of the formats do not contradict each other. Formats: OTLP/JSON 1.x
//! (opentelemetry-proto `trace.proto`), Jaeger's HTTP API and UI download (`model/json`), Zipkin's
//! `zipkin2-api.yaml`.

use super::attributes::Attributes;
use super::fields::{SpanFields, SpanOwner, process_key};
use super::scalar::{Id, Integer, Scalar};
use super::{SpanKind, Spans};
use serde::de::{
    Deserialize, DeserializeSeed, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor,
};
use std::fmt::{Formatter, Result as Formatted};
use std::io::{BufRead, BufReader};

/// Adds all spans of one or more consecutive JSON documents, with or without line breaks between them.
pub fn read(input: &mut dyn BufRead, spans: &mut Spans) -> Result<(), serde_json::Error> {
    // A separate buffer reads single bytes faster than calls through `dyn`.
    let mut json = serde_json::Deserializer::from_reader(BufReader::with_capacity(1 << 16, input));
    // `end` fails if another document follows, and does not consume it.
    while json.end().is_err() {
        SpanSearch(spans).deserialize(&mut json)?;
    }
    Ok(())
}

/// A value that is a span, or may contain spans.
struct SpanSearch<'a>(&'a mut Spans);

impl<'de> DeserializeSeed<'de> for SpanSearch<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, source: D) -> Result<(), D::Error> {
        source.deserialize_any(self)
    }
}

/// The relevant keys of an object, with the formats that use them.
#[derive(serde::Deserialize)]
#[serde(field_identifier)]
enum SpanField {
    #[serde(
        rename = "resourceSpans",
        alias = "resource_spans",
        alias = "scope_spans",
        alias = "hits",
        alias = "_source",
        alias = "result",
        alias = "batches",
        alias = "scopeSpans",
        alias = "instrumentationLibrarySpans",
        alias = "spans",
        alias = "data",
        alias = "trace",
        alias = "traces"
    )]
    Inside,
    /// OTLP.
    #[serde(rename = "resource")]
    Resource,
    #[serde(rename = "scope", alias = "instrumentationLibrary")]
    Scope,
    #[serde(rename = "traceState", alias = "trace_state")]
    TraceState,
    /// Jaeger: one for a span, or those of a trace by their keys.
    #[serde(rename = "process")]
    Process,
    #[serde(rename = "processes")]
    Processes,
    #[serde(rename = "processID")]
    ProcessId,
    #[serde(rename = "traceId", alias = "traceID", alias = "trace_id")]
    Trace,
    #[serde(rename = "spanId", alias = "spanID", alias = "span_id", alias = "id")]
    Id,
    #[serde(
        rename = "parentSpanId",
        alias = "parentSpanID",
        alias = "parent_span_id",
        alias = "parentId"
    )]
    Parent,
    /// Jaeger.
    #[serde(rename = "references")]
    References,
    #[serde(rename = "links")]
    Links,
    #[serde(rename = "name", alias = "operationName")]
    Operation,
    #[serde(rename = "kind")]
    SpanKind,
    #[serde(rename = "startTimeUnixNano", alias = "start_time_unix_nano")]
    StartNanos,
    #[serde(rename = "endTimeUnixNano", alias = "end_time_unix_nano")]
    EndNanos,
    #[serde(rename = "startTime", alias = "timestamp")]
    StartMicros,
    #[serde(rename = "duration")]
    Micros,
    #[serde(rename = "attributes", alias = "tags")]
    Attributes,
    #[serde(rename = "status")]
    Status,
    /// Zipkin's format 1, which has the services in there.
    #[serde(rename = "binaryAnnotations")]
    Old,
    /// Zipkin.
    #[serde(rename = "localEndpoint")]
    Local,
    #[serde(rename = "remoteEndpoint")]
    Remote,
    #[serde(other)]
    Other,
}

/// Jaeger's `references`, and `links` of OTLP.
#[derive(serde::Deserialize)]
#[serde(expecting = "an object that refers to a span")]
struct Reference {
    #[serde(default, rename = "refType")]
    kind: Option<String>,
    #[serde(default, rename = "spanID", alias = "spanId")]
    span: Id,
}

impl<'de> Visitor<'de> for SpanSearch<'_> {
    type Value = ();

    fn expecting(&self, f: &mut Formatter<'_>) -> Formatted {
        f.write_str("spans")
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<(), A::Error> {
        while list.next_element_seed(SpanSearch(self.0))?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let spans = self.0;
        let first = spans.all.len();
        let mut parts = SpanFields::default();
        // Jaeger refers to the process of a span by a key that is explained after the spans.
        let mut processes = Vec::new();
        while let Some(key) = map.next_key::<SpanField>()? {
            match key {
                SpanField::Inside => map.next_value_seed(SpanSearch(spans))?,
                SpanField::Resource | SpanField::Process | SpanField::Local => {
                    parts.owner = owner(&mut map)?
                }
                SpanField::Scope => {
                    let scope: Attributes = map.next_value()?;
                    parts.scope = scope.any(&["name"]).map(str::to_owned);
                }
                SpanField::TraceState => parts.state = map.next_value::<Scalar>()?.text(),
                SpanField::Remote => parts.remote = owner(&mut map)?,
                SpanField::Processes => processes = map.next_value::<ProcessMap>()?.0,
                SpanField::ProcessId => parts.process = map.next_value::<Scalar>()?.text(),
                SpanField::Trace => parts.trace = Some(map.next_value()?),
                SpanField::Id => parts.id = Some(map.next_value()?),
                SpanField::Parent => parts.parent = map.next_value()?,
                SpanField::References | SpanField::Links => {
                    let references: Option<Vec<Reference>> = map.next_value()?;
                    for reference in references.into_iter().flatten() {
                        match reference.kind.as_deref() {
                            Some("CHILD_OF") => parts.parent = reference.span,
                            _ => (parts.linked, parts.links) = (reference.span, parts.links + 1),
                        }
                    }
                }
                SpanField::Operation => parts.operation = map.next_value::<Scalar>()?.text(),
                SpanField::SpanKind => {
                    let kind = map.next_value::<Scalar>()?.text();
                    parts.kind = SpanKind::parse(&kind.unwrap_or_default());
                }
                SpanField::StartNanos => parts.start = map.next_value::<Integer>()?.0,
                SpanField::EndNanos => parts.end = map.next_value::<Integer>()?.0,
                SpanField::StartMicros => parts.start = micros(&mut map)?,
                SpanField::Micros => parts.duration = Some(micros(&mut map)?),
                SpanField::Attributes => parts.attributes = map.next_value()?,
                SpanField::Status => {
                    let status: Attributes = map.next_value()?;
                    let code = status.any(&["code"]);
                    parts.failed |= matches!(code, Some("2" | "STATUS_CODE_ERROR"));
                }
                SpanField::Old => {
                    return Err(serde::de::Error::custom(
                        "these spans are in Zipkin's v1 format: get them from /api/v2/traces, which converts them",
                    ));
                }
                SpanField::Other => {
                    map.next_value::<IgnoredAny>()?;
                }
            }
        }
        match (parts.trace, parts.id) {
            (Some(trace), Some(id)) => {
                let added = parts.add_span(trace, id, spans);
                added.map_err(serde::de::Error::custom)?;
            }
            _ => parts.apply_to_list(first, spans),
        }
        for (key, owner) in processes {
            let (service, place) = owner.names(spans);
            let key = spans.names.number(&process_key(&key));
            for span in &mut spans.all[first..] {
                if span.service == key {
                    (span.service, span.place) = (service, place);
                }
            }
        }
        Ok(())
    }

    fn visit_str<E>(self, _: &str) -> Result<(), E> {
        Ok(())
    }

    fn visit_u64<E>(self, _: u64) -> Result<(), E> {
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        Ok(())
    }

    fn visit_f64<E>(self, _: f64) -> Result<(), E> {
        Ok(())
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        Ok(())
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }
}

/// Processes, each with its key.
#[derive(Default)]
struct ProcessMap(Vec<(String, SpanOwner)>);

impl<'de> Deserialize<'de> for ProcessMap {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        source.deserialize_map(Self::default())
    }
}

impl<'de> Visitor<'de> for ProcessMap {
    type Value = Self;

    fn expecting(&self, f: &mut Formatter<'_>) -> Formatted {
        f.write_str("processes by their keys")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some(key) = map.next_key()? {
            self.0.push((key, owner(&mut map)?));
        }
        Ok(self)
    }
}

fn owner<'de, A: MapAccess<'de>>(map: &mut A) -> Result<SpanOwner, A::Error> {
    let owner: Option<SpanOwner> = map.next_value()?;
    Ok(owner.unwrap_or_default())
}

fn micros<'de, A: MapAccess<'de>>(map: &mut A) -> Result<u64, A::Error> {
    let micros: Integer = map.next_value()?;
    Ok(micros.0.saturating_mul(1000))
}

#[cfg(test)]
mod tests {
    use super::super::fields::MAX_NAMES;
    use super::*;

    #[test]
    fn too_many_names_are_refused_at_their_line() {
        let mut spans = Spans::default();
        for number in 0..MAX_NAMES {
            spans.names.number(&format!("GET user {number:05}"));
        }
        let mut text: &[u8] = b"[\n{\"traceId\": \"1\", \"id\": \"1\", \"name\": \"one more\"}\n]";
        let error = read(&mut text, &mut spans).expect_err("too many names");
        assert_eq!(error.line(), 2);
        assert!(error.to_string().contains("contain IDs"), "{error}");
    }
}
