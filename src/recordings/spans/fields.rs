//! The fields of a span as files have them, in any format, and how they become a [`Span`].

use super::attributes::Attributes;
use super::operation;
use super::scalar::Id;
use super::{MAX_DAYS, MAX_START, Name, Place, Role, SimulatedRequest, Span, SpanKind, Spans};
use crate::naming::{self, Operation, Source};
use crate::status;

/// The maximum number of spans: each needs 72 bytes, and more again when they are grouped.
const MAX_SPANS: usize = 8_000_000;
/// The maximum number of names. There can only be more if names contain identifiers.
pub(super) const MAX_NAMES: usize = 50_000;

/// The parts of an object that is a span, or holds a list of them.
#[derive(Default)]
pub(super) struct SpanFields {
    pub(super) trace: Option<Id>,
    pub(super) id: Option<Id>,
    pub(super) parent: Id,
    /// The last of its links, and their number.
    pub(super) linked: Id,
    pub(super) links: usize,
    pub(super) operation: Option<String>,
    pub(super) kind: SpanKind,
    pub(super) start: u64,
    pub(super) end: u64,
    pub(super) duration: Option<u64>,
    pub(super) attributes: Attributes,
    pub(super) failed: bool,
    pub(super) owner: SpanOwner,
    pub(super) remote: SpanOwner,
    /// Jaeger's key of the process.
    pub(super) process: Option<String>,
    pub(super) scope: Option<String>,
    /// W3C's `tracestate`.
    pub(super) state: Option<String>,
}

/// The service of a span: OTLP's resource, Jaeger's process, Zipkin's endpoint.
#[derive(serde::Deserialize, Default)]
#[serde(expecting = "an object that describes a service")]
pub(super) struct SpanOwner {
    #[serde(default, rename = "serviceName")]
    pub(super) service: Option<String>,
    #[serde(default, alias = "tags")]
    pub(super) attributes: Attributes,
}

impl SpanFields {
    /// Adds the span; fails past the limits.
    pub(super) fn add_span(&self, trace: Id, id: Id, spans: &mut Spans) -> Result<(), String> {
        let span = self.span(trace, id, spans);
        spans.all.push(span);
        // Each message that is sent takes the memory of a span.
        if span.kind == SpanKind::Producer {
            spans.sent_in_batches += usize::from(span.batch);
        }
        if spans.all.len() + spans.sent_in_batches > MAX_SPANS {
            return Err(format!(
                "there are more than {MAX_SPANS} spans and messages: export a shorter time, or a sample"
            ));
        }
        if spans.names.count() > MAX_NAMES {
            return Err(format!(
                "there are more than {MAX_NAMES} names of services, instances and operations: operation names seem to \
                 contain IDs, which belong in attributes"
            ));
        }
        Ok(())
    }

    /// What is said of a list of spans holds for each of them. They are the last ones, from `first` on.
    pub(super) fn apply_to_list(&self, first: usize, spans: &mut Spans) {
        let (service, place) = self.owner.names(spans);
        let scope = spans
            .names
            .number(self.scope.as_deref().unwrap_or_default());
        for span in &mut spans.all[first..] {
            span.service = span.service.or(service);
            span.place.host = span.place.host.or(place.host);
            span.place.machine = span.place.machine.or(place.machine);
            span.place.process = span.place.process.or(place.process);
            span.scope = span.scope.or(scope);
        }
    }

    fn span(&self, Id(trace): Id, Id(id): Id, spans: &mut Spans) -> Span {
        let tags = &self.attributes;
        let mut name = self.operation.as_deref().unwrap_or_default();
        let simulated_kind = tags.any(&["stormglass.kind"]);
        if simulated_kind.is_some() {
            let request = SimulatedRequest::of(name, tags, &mut spans.names);
            spans.simulated.extend(request.map(|it| (trace, it)));
            spans.has_transactions |= simulated_kind == Some("transaction");
            // These spans are named `SERVICE.ENDPOINT`.
            name = name.rsplit('.').next().unwrap_or(name);
        }
        let kind = match self.kind {
            SpanKind::Unknown => SpanKind::parse(tags.any(&["span.kind"]).unwrap_or_default()),
            kind => kind,
        };
        let (kind, role) = match simulated_kind {
            Some("queue") => (kind, Role::Queued),
            Some(_) => (kind, Role::Plain),
            None => operation::role(name, kind, tags),
        };
        let (mut service, place) = self.owner.names(spans);
        if let (false, Some(process)) = (service.is_some(), &self.process) {
            service = spans.names.number(&process_key(process));
        }
        let follows_link = self.parent.0 == 0 && kind == SpanKind::Consumer;
        let peer = operation::peer(self.remote.service.as_deref(), role, tags);
        let named = match simulated_kind {
            Some(_) => Operation::declared(name),
            None => operation::name(name, kind, &peer, tags, &mut spans.paths),
        };
        // A span that is named after its statement need not have that as an attribute.
        let is_shortened = named.source == Source::Shortened;
        let statement = operation::statement(if is_shortened { name } else { "" }, tags);
        let scope = tags.any(&["otel.scope.name", "otel.library.name"]);
        let port = tags.any(&["net.host.port", "server.port"]);
        let state = self.state.as_deref().or(tags.any(&["w3c.tracestate"]));
        let duration = self
            .duration
            .unwrap_or_else(|| self.end.saturating_sub(self.start));
        let is_too_long = duration > MAX_DAYS * 86_400_000_000_000;
        spans.too_long += u64::from(is_too_long);
        let duration = if is_too_long { 0 } else { duration };
        spans.too_late += u64::from(self.start > MAX_START);
        let start = self.start.min(MAX_START);
        let (start, duration) = if operation::ends_a_wait(name) {
            (start + duration, 0)
        } else {
            (start, duration)
        };
        Span {
            trace,
            id,
            parent: if follows_link {
                self.linked.0
            } else {
                self.parent.0
            },
            start,
            duration,
            open: is_too_long || self.duration.is_none() && self.end == 0,
            subject: (tags.subject ^ tags.subject >> 16) as u16,
            service,
            place,
            port: port.and_then(|port| port.parse().ok()).unwrap_or(0),
            scope: spans.names.number(scope.unwrap_or_default()),
            statement,
            weight: state.and_then(weight).or(jaeger_weight(tags)).unwrap_or(0),
            role,
            operation: spans.names.number(&named.text),
            source: named.source,
            peer: spans.names.number(&peer),
            queue: spans.names.number(&operation::queue(tags)),
            kind,
            failed: operation::failed(tags, self.failed),
            answered: operation::status(tags).is_some(),
            abandoned: operation::status(tags).is_some_and(status::is_abandoned),
            store: operation::is_store(name, tags),
            effect: operation::effect(name, tags),
            batch: u16::try_from(self.batch(kind)).unwrap_or(u16::MAX),
        }
    }

    /// The messages of a batch. Its span has their number, or a link to each (semantic conventions, "Messaging spans").
    fn batch(&self, kind: SpanKind) -> usize {
        let tags = &self.attributes;
        let count = || tags.any(&["messaging.batch.message_count"])?.parse().ok();
        match kind {
            // A single message may have further links, such as to the span that has received it.
            SpanKind::Consumer if tags.any(&["messaging.message.id"]).is_some() => {
                count().unwrap_or(0)
            }
            SpanKind::Consumer => count().unwrap_or(self.links),
            // With links, each message has a span for its creation, which counts it.
            SpanKind::Producer if self.links == 0 => count().unwrap_or(0),
            _ => 0,
        }
    }
}

impl SpanOwner {
    /// The service, and where it runs.
    pub(super) fn names(&self, spans: &mut Spans) -> (Name, Place) {
        const HOST: [&str; 5] = [
            "k8s.pod.name",
            "container.id",
            "host.name",
            "hostname",
            "ip",
        ];
        const WORKLOAD: [&str; 3] = [
            "k8s.deployment.name",
            "k8s.statefulset.name",
            "k8s.daemonset.name",
        ];
        let tags = &self.attributes;
        let text = self.service.as_deref().or(tags.any(&["service.name"]));
        // xk6-client-tracing marks its spans; the others have their own name as that of the service.
        spans.invented |=
            tags.any(&["k6"]).is_some() || matches!(text, Some("telemetrygen" | "tracegen"));
        let name = naming::declared(text.unwrap_or_default());
        let namespace = tags.any(&["service.namespace", "k8s.namespace.name"]);
        let service = match text.and(namespace) {
            Some(namespace) => spans.names.number(&operation::qualified(&name, namespace)),
            None => spans.names.number(&name),
        };
        let language = tags
            .any(&["telemetry.sdk.language"])
            .or_else(|| jaeger_language(tags));
        if let Some(language) = language {
            let language = spans.names.number(language);
            spans.languages.insert(service, language);
        }
        if let Some(workload) = tags.any(&WORKLOAD) {
            spans
                .aliases
                .insert((service, spans.names.number(workload)));
        }
        // Workers that were forked may share the identifier, and containers the number of the process.
        let mut process =
            ["service.instance.id", "process.pid"].map(|key| tags.any(&[key]).unwrap_or_default());
        // PHP starts anew for each request, and so does its identifier.
        if language == Some("php") {
            process[0] = "";
        }
        let node = tags.any(&["k8s.node.name"]);
        let machine = node.or(tags.any(&["host.name", "hostname"]));
        let machine = spans.names.number(machine.unwrap_or_default());
        spans.nodes.extend(node.map(|_| machine));
        let place = Place {
            machine,
            host: spans.names.number(tags.any(&HOST).unwrap_or_default()),
            process: spans.names.number(&process.concat()),
        };
        (service, place)
    }
}

/// The language in the version of a Jaeger client, such as `Go-2.30.0`, as OpenTelemetry names it.
fn jaeger_language(tags: &Attributes) -> Option<&'static str> {
    match tags.any(&["jaeger.version"])?.split('-').next()? {
        "Go" => Some("go"),
        "Java" => Some("java"),
        "Node" => Some("nodejs"),
        "Python" => Some("python"),
        "Ruby" => Some("ruby"),
        "CSharp" => Some("dotnet"),
        _ => None,
    }
}

/// Stands for the service of a span until the process with this key has been read.
pub(super) fn process_key(key: &str) -> String {
    format!("\0{key}")
}

/// One divided by the probability of being sampled, in thousandths. In `ot=th:fd70a`, the digits are the hexadecimal
/// fraction of traces that is dropped (OpenTelemetry 1.44, "TraceState: Probability Sampling").
fn weight(state: &str) -> Option<u32> {
    let ours = state
        .split(',')
        .find_map(|entry| entry.trim().strip_prefix("ot="))?;
    let digits = ours
        .split(';')
        .find_map(|field| field.strip_prefix("th:"))?;
    let dropped = u64::from_str_radix(digits, 16)
        .ok()
        .filter(|_| digits.len() <= 14)?;
    let kept = 1.0 - dropped as f64 / (1u64 << (4 * digits.len())) as f64;
    Some((1e3 / kept).round() as u32)
}

/// The same by the tags that Jaeger's clients give the first span. With other samplers, `sampler.param` is no
/// probability (jaeger-client 1.1 for Ruby).
fn jaeger_weight(tags: &Attributes) -> Option<u32> {
    if tags.any(&["sampler.type"])? != "probabilistic" {
        return None;
    }
    let kept: f64 = tags.any(&["sampler.param"])?.parse().ok()?;
    (kept > 0.0 && kept <= 1.0).then(|| (1e3 / kept).round() as u32)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The values are from the table of the specification.
    #[test]
    fn a_sampled_span_stands_for_several() {
        let weights = [
            "ot=th:0",
            "a=b, ot=rv:1;th:8",
            "ot=th:c",
            "ot=th:fd70a",
            "ot=th:x",
            "a=th:8",
        ]
        .map(weight);
        assert_eq!(
            weights,
            [
                Some(1_000),
                Some(2_000),
                Some(4_000),
                Some(99_998),
                None,
                None
            ]
        );
    }
}
