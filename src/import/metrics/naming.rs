//! The service that a series is about, and the one at the other end of a call.

use super::families::{Family, OF_CONTAINER, OF_NAMESPACE, OF_PORT, OF_SERVICE, OF_STORE, Side};
use super::series::Series;
use crate::notation::{Words, names};
use crate::system::{System, roles};
use std::collections::BTreeMap;

/// The service at a host name that is used in a namespace, by the other files.
pub(crate) type Hosts<'a> = &'a dyn Fn(Option<&str>, &str) -> Option<String>;

pub(super) struct Naming<'a> {
    hosts: Hosts<'a>,
    /// By port: the service that says it listens there; `None` if several do.
    ports: BTreeMap<String, Option<String>>,
}

/// The namespace of the service that a series of this family is about.
pub(super) fn namespace(series: &Series, side: Side) -> Option<&str> {
    let of_caller = series
        .label("source_workload_namespace")
        .filter(|_| side == Side::Client);
    of_caller.or(series.values(OF_NAMESPACE).next())
}

/// The names that these labels give to the service of a series, the best first.
pub(super) fn candidates(series: &Series, labels: Words) -> impl Iterator<Item = &str> {
    // OpenTelemetry's `job` is `NAMESPACE/SERVICE`.
    series
        .values(labels)
        .filter_map(|name| name.rsplit('/').next())
}

/// What the owner of a pod or a container may be called. Kubernetes adds to a name (`web-5d9c7b8f6-x1abc`), and Compose
/// on both sides (`shop-web-1`).
pub(super) fn owners(series: &Series) -> impl Iterator<Item = &str> {
    let pod = series
        .label("pod")
        .or(series.label("pod_name"))
        .unwrap_or_default();
    let of_pod = pod.rmatch_indices('-').take(2).map(|(end, _)| &pod[..end]);
    let name = series
        .label("name")
        .and_then(|name| name.rsplit_once(['-', '_']));
    let (name, _) = name.unwrap_or_default();
    of_pod.chain(
        name.match_indices(['-', '_'])
            .map(|(start, _)| &name[start + 1..]),
    )
}

/// Whether a host is in the internet: `api.example.com` is not the service `api`.
pub(super) fn is_public(host: &str) -> bool {
    host.rsplit_once('.')
        .is_some_and(|(_, end)| Words("com org net io co ai app cloud dev").has(end))
}

impl<'a> Naming<'a> {
    pub(super) fn new(hosts: Hosts<'a>) -> Self {
        Self {
            hosts,
            ports: BTreeMap::new(),
        }
    }

    fn at(&self, namespace: Option<&str>, name: &str) -> Option<String> {
        let spelled = || (self.hosts)(namespace, &names::service(name));
        if is_public(name) {
            spelled()
        } else {
            (self.hosts)(namespace, name).or_else(spelled)
        }
    }

    /// The service whose requests or calls a series counts.
    pub(super) fn service(&self, series: &Series, family: &Family) -> Option<String> {
        let namespace = namespace(series, family.side);
        // The proxy of a mesh, or the collector of spans, reports from a pod that may be another one's.
        let is_own = family.service.0 == OF_SERVICE.0 && !family.is_of_spans;
        let of_pod = series
            .values(OF_CONTAINER)
            .chain(owners(series))
            .filter(|_| is_own);
        candidates(series, family.service)
            .chain(of_pod)
            .find_map(|name| self.at(namespace, name))
    }

    /// The service of the pod or the container that a series is about. Its `job` and `service` are often the kubelet's.
    pub(super) fn owner(&self, series: &Series) -> Option<String> {
        let workload = series.values(Words(
            "container_label_com_docker_compose_service deployment statefulset",
        ));
        let others = series
            .values(OF_CONTAINER)
            .chain(candidates(series, OF_SERVICE));
        let is_reported = series.label("image").is_some() || series.label("node").is_some();
        let others = others.take(if is_reported && series.label("pod").is_some() {
            0
        } else {
            usize::MAX
        });
        let mut all = workload.chain(owners(series)).chain(others);
        all.find_map(|name| self.at(series.label("namespace"), name))
    }

    /// Notes the port on which a service has served the requests of a series.
    pub(super) fn add_port(&mut self, series: &Series, service: &str) {
        for port in series.values(OF_PORT) {
            let known = self
                .ports
                .entry(port.to_owned())
                .or_insert(Some(service.to_owned()));
            known.take_if(|known| known != service);
        }
    }

    /// The known service at the other end.
    pub(super) fn peer(&self, series: &Series, family: &Family) -> Option<String> {
        let other = if family.side == Side::Client {
            Side::Server
        } else {
            Side::Client
        };
        let namespace = series.label("dst_namespace").or(namespace(series, other));
        series
            .values(family.peer)
            .find_map(|name| self.at(namespace, name))
    }

    /// The service that a client calls, which is added if it has a name. `None` for an address that nothing explains.
    pub(super) fn callee(
        &self,
        series: &Series,
        family: &Family,
        system: &mut System,
    ) -> Option<String> {
        let kind = series.values(OF_STORE).next();
        let mut hosts = series
            .values(family.peer)
            .map(|address| address.split(':').next().unwrap_or_default());
        let host = hosts.find(|host| *host != "localhost" && host.contains(char::is_alphabetic));
        let by_port = || {
            let port = series.values(OF_PORT).next().filter(|_| host.is_none())?;
            self.ports
                .get(port)
                .cloned()
                .flatten()
                .or_else(|| self.at(None, &format!("localhost:{port}")))
        };
        // Without its host, a store is called after its kind.
        let by_kind = || {
            let kind = kind.filter(|_| host.is_none()).or(host)?;
            let is_it = |name: &str| roles::store(name).is_some_and(|kinds| kinds.contains(&kind));
            let mut all = system.names_of(|service| is_it(&service.name));
            all.pop().filter(|_| all.is_empty())
        };
        let known = self.peer(series, family).or_else(by_port).or_else(by_kind);
        let new = host
            .or(kind)
            .filter(|name| !roles::is_monitoring(name, None));
        let new = new.map(|name| {
            names::service(if is_public(name) {
                name
            } else {
                names::host(name)
            })
        });
        let name = known.clone().or(new)?;
        let service = system.service(&name);
        service.is_store |= kind.is_some() || series.label("connection_type") == Some("database");
        service.is_third_party |=
            known.is_none() && !service.is_store && host.is_some_and(is_public);
        Some(name)
    }
}
