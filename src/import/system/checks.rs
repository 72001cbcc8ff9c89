//! The health checks of proxies, and the probes of Kubernetes.

use super::{Origin, Service, Sourced};
use crate::notation::FlowMap;

/// The path of gRPC's health checking protocol.
pub const GRPC_HEALTH_PATH: &str = "/grpc.health.v1.Health/Check";

/// The doubt about a proxy's check that sends no request.
pub const ONLY_CONNECTS: &str = "a check that only connects has no counterpart: the model's check needs a response, \
                                        so a paused instance fails it";

/// A check that sends a request.
#[derive(Clone, PartialEq, Debug)]
pub struct HttpCheck {
    pub kind: CheckKind,
    /// All but `endpoint`.
    pub keys: FlowMap,
    pub path: String,
}

/// Who checks an instance, and to what end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CheckKind {
    Proxy,
    Readiness,
    Liveness,
}

impl CheckKind {
    /// The key of a service that has such a check.
    pub fn key(self) -> &'static str {
        match self {
            Self::Proxy | Self::Readiness => "discovery",
            Self::Liveness => "liveness",
        }
    }

    /// The value of that key.
    pub fn value(self, keys: &FlowMap) -> String {
        match self {
            Self::Proxy => format!("{{health_check: {keys}}}"),
            Self::Readiness => format!("{{kubernetes: {{readiness: {keys}}}}}"),
            Self::Liveness => keys.to_string(),
        }
    }
}

impl Service {
    /// Sets a check, which sends a request if it has a path.
    pub fn set_check(
        &mut self,
        kind: CheckKind,
        keys: FlowMap,
        path: Option<&str>,
        origin: Origin,
    ) {
        if kind != CheckKind::Proxy || path.is_none() {
            self.set(kind.key(), kind.value(&keys), origin.clone());
        }
        if let Some(path) = path.map(str::to_owned) {
            self.http_checks.retain(|check| check.value.kind != kind);
            let check = HttpCheck { kind, keys, path };
            self.http_checks.push(Sourced::new(check, origin));
        }
    }
}
