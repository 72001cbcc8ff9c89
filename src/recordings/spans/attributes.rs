//! The attributes of spans and resources: those that are read, and a hash of what a call asks for.

use super::scalar::Scalar;
use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, SeqAccess, Visitor};
use std::fmt::{Formatter, Result as Formatted};

/// The attributes that are read, in order. Most of a span has others, which are skipped.
const KNOWN: &[&str] = &[
    "bullmq.queue.name",
    "cassandra.query",
    "code",
    "container.id",
    "db.operation",
    "db.operation.name",
    "db.query.text",
    "db.statement",
    "db.system",
    "db.system.name",
    "db.type",
    "error",
    "error.type",
    "grpc.path",
    "grpc.status_code",
    "host.name",
    "hostname",
    "http.host",
    "http.method",
    "http.path",
    "http.request.method",
    "http.response.status_code",
    "http.route",
    "http.status_code",
    "http.target",
    "http.uri.client",
    "http.url",
    "http.user_agent",
    "ip",
    "jaeger.version",
    "k6",
    "k8s.daemonset.name",
    "k8s.deployment.name",
    "k8s.namespace.name",
    "k8s.node.name",
    "k8s.pod.name",
    "k8s.statefulset.name",
    "kafka.topic",
    "message_bus.destination",
    "messaging.batch.message_count",
    "messaging.destination",
    "messaging.destination.name",
    "messaging.destination.template",
    "messaging.message.id",
    "messaging.operation",
    "messaging.operation.type",
    "messaging.rabbitmq.destination.routing_key",
    "messaging.rabbitmq.routing_key",
    "name",
    "net.host.port",
    "net.peer.name",
    "net.sock.peer.name",
    "otel.library.name",
    "otel.scope.name",
    "otel.status_code",
    "outcome",
    "peer.hostname",
    "peer.service",
    "process.pid",
    "rabbit.queue",
    "rpc.grpc.status_code",
    "rpc.response.status_code",
    "rpc.status_code",
    "rpc.system",
    "rpc.system.name",
    "sampler.param",
    "sampler.type",
    "server.address",
    "server.port",
    "service.instance.id",
    "service.name",
    "service.namespace",
    "service.peer.name",
    "span.kind",
    "sql",
    "sql.query",
    "stormglass.kind",
    "stormglass.replication",
    "stormglass.request",
    "stormglass.run.measured_ns",
    "stormglass.run.requests",
    "stormglass.seed",
    "stormglass.workload",
    "stormglass.workload.failed",
    "stormglass.workload.succeeded",
    "telemetry.sdk.language",
    "upstream_cluster.name",
    "url.full",
    "url.path",
    "url.template",
    "user_agent",
    "user_agent.original",
    "w3c.tracestate",
];

/// The key of an attribute.
#[derive(Default)]
struct AttributeName {
    /// `None` where nothing reads its value.
    known: Option<&'static str>,
    /// A hash of its name; `None` if its value is about the attempt, and not about what is asked for.
    subject: Option<u32>,
}

/// Whether attributes with this name differ between a call and its retry.
fn is_of_attempt(name: &str) -> bool {
    const PREFIXES: [&str; 20] = [
        "db.response",
        "error",
        "exception",
        "grpc.status",
        "http.request.resend",
        "http.resend",
        "http.response",
        "http.status",
        "internal.",
        "net.",
        "network.",
        "otel.",
        "outcome",
        "rpc.grpc.status",
        "rpc.response",
        "rpc.status",
        "sampler.",
        "status",
        "stormglass.",
        "thread.",
    ];
    PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// Continues a hash (FNV-1a).
pub(super) fn hashed(hash: u32, bytes: &[u8]) -> u32 {
    bytes.iter().fold(hash, |hash, byte| {
        (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193)
    })
}

struct NameVisitor;

impl Visitor<'_> for NameVisitor {
    type Value = AttributeName;

    fn expecting(&self, f: &mut Formatter<'_>) -> Formatted {
        f.write_str("the name of an attribute")
    }

    fn visit_str<E>(self, text: &str) -> Result<AttributeName, E> {
        Ok(AttributeName::new(text))
    }
}

impl<'de> Deserialize<'de> for AttributeName {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        source.deserialize_str(NameVisitor)
    }
}

/// Attributes, tags: a map, or a list of `{key, value}`.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Attributes {
    /// Those that something reads.
    pub(crate) known: Vec<(&'static str, String)>,
    /// A hash of all that say what is asked for.
    pub(crate) subject: u32,
}

impl Attributes {
    /// The first of these attributes that exists and is not empty. All of them are in [`KNOWN`].
    pub(crate) fn any(&self, keys: &[&str]) -> Option<&str> {
        for wanted in keys {
            for (key, value) in &self.known {
                if key == wanted && !value.is_empty() {
                    return Some(value);
                }
            }
        }
        None
    }

    pub(super) fn insert(&mut self, key: &str, value: Scalar) {
        self.add(&AttributeName::new(key), value);
    }

    fn add(&mut self, key: &AttributeName, value: Scalar) {
        if let Some(name) = key.subject {
            let hash = match &value {
                Scalar::Nothing => return,
                Scalar::Number(number) => hashed(name, &number.to_le_bytes()),
                Scalar::Text(text) => hashed(name, text.as_bytes()),
            };
            self.subject = self.subject.wrapping_add(hash);
        }
        self.known.extend(key.known.zip(value.text()));
    }
}

impl AttributeName {
    fn new(text: &str) -> Self {
        Self {
            known: KNOWN.binary_search(&text).ok().map(|at| KNOWN[at]),
            subject: (!is_of_attempt(text)).then(|| hashed(0x811c_9dc5, text.as_bytes())),
        }
    }

    fn is_read(&self) -> bool {
        self.known.is_some() || self.subject.is_some()
    }
}

struct AttributesVisitor;

/// One of a list.
struct Attribute(AttributeName, Scalar);

#[derive(serde::Deserialize)]
#[serde(field_identifier)]
enum AttributeField {
    #[serde(rename = "key")]
    AttributeName,
    #[serde(rename = "value", alias = "vStr")]
    Value,
    #[serde(other)]
    Other,
}

struct AttributeVisitor;

impl<'de> Visitor<'de> for AttributeVisitor {
    type Value = Attribute;

    fn expecting(&self, f: &mut Formatter<'_>) -> Formatted {
        f.write_str("an attribute with `key` and `value`")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Attribute, A::Error> {
        let (mut key, mut skipped, mut value) = (AttributeName::default(), false, Scalar::Nothing);
        while let Some(part) = map.next_key::<AttributeField>()? {
            match part {
                AttributeField::AttributeName => {
                    key = map.next_value()?;
                    skipped = !key.is_read();
                }
                AttributeField::Value if !skipped => value = map.next_value()?,
                AttributeField::Value | AttributeField::Other => {
                    map.next_value::<IgnoredAny>()?;
                }
            }
        }
        Ok(Attribute(key, value))
    }
}

impl<'de> Deserialize<'de> for Attribute {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        source.deserialize_map(AttributeVisitor)
    }
}

impl<'de> Visitor<'de> for AttributesVisitor {
    type Value = Attributes;

    fn expecting(&self, f: &mut Formatter<'_>) -> Formatted {
        f.write_str("a map of attributes, or a list of {key, value}")
    }

    fn visit_unit<E>(self) -> Result<Attributes, E> {
        Ok(Attributes::default())
    }

    /// A plain string instead of attributes has no useful content.
    fn visit_str<E>(self, _: &str) -> Result<Attributes, E> {
        Ok(Attributes::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Attributes, A::Error> {
        let mut all = Attributes::default();
        while let Some(Attribute(key, value)) = list.next_element()? {
            all.add(&key, value);
        }
        Ok(all)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Attributes, A::Error> {
        let mut all = Attributes::default();
        while let Some(key) = map.next_key::<AttributeName>()? {
            if key.is_read() {
                all.add(&key, map.next_value()?);
            } else {
                map.next_value::<IgnoredAny>()?;
            }
        }
        Ok(all)
    }
}

impl<'de> Deserialize<'de> for Attributes {
    fn deserialize<D: Deserializer<'de>>(source: D) -> Result<Self, D::Error> {
        source.deserialize_any(AttributesVisitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_known_attributes_are_in_order() {
        assert!(KNOWN.is_sorted());
    }

    #[test]
    fn attributes_come_as_maps_and_as_lists() {
        let read = |text: &str| serde_json::from_str::<Attributes>(text).expect("attributes");
        let zipkin = read(r#"{"http.status_code": "200", "n": null}"#);
        let jaeger = read(r#"[{"key": "http.status_code", "type": "int64", "value": 200}]"#);
        let otlp = read(r#"[{"key": "http.status_code", "value": {"intValue": "200"}}]"#);
        assert_eq!(zipkin, jaeger);
        assert_eq!(zipkin, otlp);
        assert_eq!(otlp.any(&["http.route", "http.status_code"]), Some("200"));
    }
}
