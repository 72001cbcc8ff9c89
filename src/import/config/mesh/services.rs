//! What routing needs to know of a cluster: the ports of Services, and which pods have a sidecar.

use super::super::envoy::policy::Protocol;
use super::super::files::Files;
use super::super::kubernetes;
use super::super::tree::Node;
use super::routes::Labels;
use crate::system::System;

/// The objects of a cluster, with the names of their services in the model.
pub(in crate::config) struct Cluster<'a> {
    pub files: &'a Files,
    /// Services, namespaces and workloads.
    pub objects: &'a [Node],
}

/// The namespace of an object, if its file says it.
pub(in crate::config) fn namespace(object: &Node) -> Option<&str> {
    object.at("metadata.namespace").text()
}

impl Cluster<'_> {
    /// The service with this host name, which is in `namespace` unless it names another.
    pub(in crate::config) fn service(&self, host: &str, namespace: Option<&str>) -> Option<&str> {
        let namespace = namespace.filter(|_| !host.contains('.'));
        let within = namespace.and_then(|own| self.files.service(&format!("{host}.{own}")));
        within.or(self.files.service(host))
    }

    /// The same for a host in a rule. If no file describes any service, the rules do.
    pub(in crate::config) fn named(
        &self,
        host: &Node,
        namespace: Option<&str>,
        system: &mut System,
    ) -> Option<String> {
        let name = host.text().filter(|name| !name.is_empty())?;
        if let Some(service) = self.service(name, namespace) {
            return Some(service.to_owned());
        }
        if !self.files.complete {
            let name = crate::names::service(name.split('.').next().unwrap_or(name));
            system.service(&name).entry = true;
            return Some(name);
        }
        let alike = |known: &str| name.ends_with(known) || known.ends_with(name);
        let similar = self.files.hosts.iter().find(|(known, _)| alike(known));
        let hint = similar.map(|(similar, _)| format!(" (did you mean `{similar}`?)"));
        let hint = hint.unwrap_or_default();
        let text = format!("no service is called `{name}`{hint}: the rules for it are left out");
        system.note_at(host, text);
        None
    }

    pub(in crate::config) fn of_kind(&self, kind: &str) -> impl Iterator<Item = &Node> {
        (self.objects.iter()).filter(move |object| object.get("kind").str() == kind)
    }

    fn service_of(&self, object: &Node) -> Option<&str> {
        self.service(object.at("metadata.name").str(), namespace(object))
    }

    /// The Service through which a service of the model is reached.
    pub(in crate::config) fn object(&self, service: &str) -> Option<&Node> {
        (self.of_kind("Service")).find(|object| self.service_of(object) == Some(service))
    }

    /// The labels of the pods behind the Service with this name, which may be some of those of a service.
    pub(in crate::config) fn selector(&self, name: &str, service: &str) -> Labels {
        let mut objects = self.of_kind("Service");
        let found = objects.find(|object| {
            object.at("metadata.name").str() == name && self.service_of(object) == Some(service)
        });
        found.map_or(Vec::new(), |object| {
            kubernetes::labels(object.at("spec.selector"))
        })
    }

    /// The first port of a service, which stands for all.
    pub(in crate::config) fn port(&self, service: &str) -> Option<&Node> {
        self.object(service)?.at("spec.ports").items().first()
    }

    /// The protocol that Istio takes a port for: the declared one, or else what it sees on the connection.
    pub(in crate::config) fn protocol(&self, service: &str) -> Option<Protocol> {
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

    /// Whether the manifests give a service's pods Istio's sidecar; `None` if they do not say.
    pub(in crate::config) fn has_sidecar(&self, service: &str) -> Option<bool> {
        let mut workloads = self.objects.iter();
        let workload = workloads.find(|object| {
            object.at("spec.template").exists() && self.service_of(object) == Some(service)
        })?;
        let pod = workload.at("spec.template");
        let mut containers = ["spec.containers", "spec.initContainers"]
            .into_iter()
            .flat_map(|path| pod.at(path).items());
        if containers.any(|container| container.get("name").str() == "istio-proxy") {
            return Some(true);
        }
        let mut spaces = self.of_kind("Namespace");
        let space = spaces.find(|space| {
            namespace(workload).is_none_or(|own| own == space.at("metadata.name").str())
        });
        let by_namespace = space.and_then(|space| {
            let labels = space.at("metadata.labels");
            let injection = labels.get("istio-injection").text();
            let injection = injection.map(|value| value == "enabled");
            injection.or(labels.get("istio.io/rev").exists().then_some(true))
        });
        let [label, annotation] = ["metadata.labels", "metadata.annotations"]
            .map(|path| pod.at(path).get("sidecar.istio.io/inject"));
        match (by_namespace, label.or(annotation)) {
            (Some(false), _) => Some(false),
            (_, own) if own.exists() => Some(own.is_true()),
            (by_namespace, _) => by_namespace,
        }
    }
}
