//! What routing needs to know of a cluster: the ports of Services, which pods have a sidecar, and who calls whom.

use super::membership::{self, Membership};
use crate::document::Node;
use crate::document::Notes;
use crate::envoy::policy::Protocol;
use crate::files::Files;
use crate::kubernetes::{self, Objects};
use crate::proxies::routes::Labels;
use sorted::{SortedMap, SortedSet};
use system::System;
use system::notation::names;

/// The objects of a cluster, with the names of their services in the model.
pub(crate) struct Cluster<'a> {
    pub files: &'a Files,
    pub objects: &'a Objects,
    /// Whether other files describe the services, so that any other name is none.
    has_services: bool,
    /// By the name in the model: its Services, the first of which stands for all.
    services: SortedMap<&'a str, Vec<&'a Node>>,
    /// By the name in the model: the mesh that it is in, if its manifests say.
    memberships: SortedMap<&'a str, Membership>,
    /// The services that have a waypoint of Istio's ambient mode.
    waypoints: SortedSet<&'a str>,
    /// By the name in the model: the services that call it, by traces or by their configuration.
    callers: SortedMap<String, Vec<String>>,
}

/// The namespace of an object, if its file says it.
pub(crate) fn namespace(object: &Node) -> Option<&str> {
    object.at("metadata.namespace").text()
}

impl<'a> Cluster<'a> {
    pub(super) fn new(
        objects: &'a Objects,
        has_services: bool,
        files: &'a Files,
        system: &System,
    ) -> Self {
        let (mut services, mut memberships) = (SortedMap::<_, Vec<_>>::new(), SortedMap::new());
        let mut waypoints = SortedSet::new();
        let spaces: Vec<&Node> = objects.nodes(&["Namespace"]).collect();
        for (kind, object) in objects.with_kinds() {
            let name = object.at("metadata.name").str();
            let Some(service) = files.service_in(namespace(object), name) else {
                continue;
            };
            let is_own = |space: &&Node| {
                namespace(object).is_none_or(|own| own == space.at("metadata.name").str())
            };
            let space = spaces.iter().copied().find(is_own);
            if kind == "Service" {
                waypoints.extend(membership::has_waypoint(object, space).then_some(service));
                services.entry(service).or_default().push(object);
            } else if object.at("spec.template").exists() {
                let membership = Membership::of(object.at("spec.template"), space);
                memberships.extend(membership.map(|mesh| (service, mesh)));
            }
        }
        let mut callers = SortedMap::<_, Vec<_>>::new();
        for from in &system.services {
            for to in from.all_callees() {
                callers.entry(to).or_default().push(from.name.clone());
            }
        }
        Self {
            files,
            objects,
            has_services,
            callers,
            services,
            memberships,
            waypoints,
        }
    }

    /// The service with a host name in a rule. If no file describes any service, the rules do.
    pub(crate) fn named(
        &self,
        host: &Node,
        namespace: Option<&str>,
        system: &mut System,
    ) -> Option<String> {
        let name = host.text().filter(|name| !name.is_empty())?;
        if let Some(service) = self.files.service_in(namespace, name) {
            return Some(service.to_owned());
        }
        if !self.has_services {
            let name = names::service(name.split('.').next().unwrap_or(name));
            system.service(&name).entry = true;
            return Some(name);
        }
        let alike = |known: &str| name.ends_with(known) || known.ends_with(name);
        let similar = self.files.hosts.iter().find(|(known, _)| alike(known));
        let hint = similar.map(|(similar, _)| format!(" (did you mean `{similar}`?)"));
        let hint = hint.unwrap_or_default();
        let text = format!("no service is called `{name}`{hint}: the rules for it are left out");
        system.doubt_at(host, text);
        None
    }

    pub(crate) fn of_kind(&self, kind: &str) -> impl Iterator<Item = &'a Node> {
        let own = self
            .objects
            .with_kinds()
            .filter(move |(own, _)| *own == kind);
        own.map(|(_, object)| object)
    }

    pub(crate) fn callers(&self, service: &str) -> &[String] {
        self.callers.get(service).map_or(&[], Vec::as_slice)
    }

    /// The Service through which a service of the model is reached.
    pub(crate) fn object(&self, service: &str) -> Option<&'a Node> {
        self.services.get(service)?.first().copied()
    }

    /// The labels of the pods behind the Service with this name, which may be some of those of a service.
    pub(crate) fn selector(&self, name: &str, service: &str) -> Labels {
        let mut objects = self.services.get(service).into_iter().flatten();
        let found = objects.find(|object| object.at("metadata.name").str() == name);
        let labels = found.map(|object| kubernetes::labels(object.at("spec.selector")));
        labels.unwrap_or_default()
    }

    /// The first port of a service, which stands for all.
    pub(crate) fn port(&self, service: &str) -> Option<&Node> {
        self.object(service)?.at("spec.ports").items().first()
    }

    /// The protocol of a port for Istio: the declared one, or else what it sees on the connection.
    pub(crate) fn protocol(&self, service: &str) -> Option<Protocol> {
        /// HTTPS, and the usual ports of databases and brokers.
        const OPAQUE: [u32; 10] = [443, 1433, 3306, 5432, 5672, 6379, 9042, 9092, 11211, 27017];
        let port = self.port(service)?;
        let name = port.get("appProtocol").or(port.get("name")).str();
        let name = name
            .trim_start_matches("kubernetes.io/")
            .to_ascii_lowercase();
        let is_opaque = |number: u32| OPAQUE.contains(&number);
        Some(match name.split('-').next().unwrap_or_default() {
            "http" => Protocol::Http1,
            "grpc" | "http2" | "h2c" => Protocol::Http2,
            "tcp" | "tls" | "https" | "mongo" | "mysql" | "redis" | "udp" => Protocol::Tcp,
            _ if port.get("port").integer().is_some_and(is_opaque) => Protocol::Tcp,
            _ => Protocol::Http1,
        })
    }

    pub(super) fn is_in(&self, service: &str, mesh: Membership) -> bool {
        self.memberships.get(service) == Some(&mesh)
    }

    /// Whether a sidecar or a waypoint of Istio routes these calls; `None` if the manifests do not say.
    pub(super) fn passes_istio(&self, from: &str, to: &str) -> Option<bool> {
        Some(match self.memberships.get(from)? {
            Membership::IstioSidecar => true,
            Membership::IstioAmbient => self.waypoints.contains(to),
            Membership::Linkerd | Membership::Outside => false,
        })
    }

    /// Whether it is known that Istio routes no call to a service from within the cluster.
    pub(super) fn bypasses_istio(&self, to: &str) -> bool {
        match self.callers(to) {
            [] => self.is_in(to, Membership::IstioAmbient) && !self.waypoints.contains(to),
            callers => callers
                .iter()
                .all(|from| self.passes_istio(from, to) == Some(false)),
        }
    }
}
