//! The service that a series is about, and the one at the other end of a call.

use super::families::{
    Family, OF_CALLED_ROUTE, OF_CONTAINER, OF_NAMESPACE, OF_PORT, OF_SERVICE, OF_STORE, Side,
};
use super::series::Series;
use sorted::{Order, SortedMap};
use system::notation::{Words, names};
use system::{Origin, System, roles, telling_words};

/// The service at a host name that is used in a namespace, by the other files.
pub(crate) type Hosts<'a> = &'a dyn Fn(Option<&str>, &str) -> Option<String>;

pub(super) struct Naming<'a> {
    hosts: Hosts<'a>,
    /// By port: the service that says it listens there; `None` if several do.
    ports: SortedMap<String, Option<String>>,
    /// The same by the path that it serves.
    routes: SortedMap<String, Option<String>>,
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
    let names = series
        .values(labels)
        .filter_map(|name| name.rsplit('/').next());
    // The jobs of Prometheus' example for Kubernetes scrape any pod.
    let names = names.filter(|name| !name.starts_with("kubernetes-"));
    names.flat_map(|name| match name.split_once('@') {
        Some((name, _provider)) => parts(name),
        None => vec![name],
    })
}

/// All runs of the words in a name, the longest first. Traefik adds a project, or a namespace and a port: `shop-web-80`.
fn parts(name: &str) -> Vec<&str> {
    /// Further dashes are no joints, which bounds the work.
    const MAX_JOINTS: usize = 8;
    let joints = || name.match_indices('-').map(|(at, _)| at).take(MAX_JOINTS);
    let starts = [0].into_iter().chain(joints().map(|at| at + 1));
    let runs = starts.flat_map(|start| {
        joints()
            .chain([name.len()])
            .filter_map(move |end| name.get(start..end))
    });
    let mut runs = Vec::from_iter(runs.filter(|run| !run.is_empty()));
    runs.order_by_key(|run| std::cmp::Reverse(run.len()));
    runs
}

/// What the owner of a pod or a container may be called. Kubernetes adds to a name (`web-5d9c7b8f6-x1abc`, `db-0`), and
/// Compose on both sides (`shop-web-1`).
pub(super) fn owners(series: &Series) -> impl Iterator<Item = &str> {
    let pod = series.label("pod").or(series.label("pod_name"));
    let set = pod.and_then(|pod| Some(pod.rsplit_once('-')?.0));
    // Kubernetes writes hashes without vowels. `web-postgresql-0` is no pod of `web`.
    let is_hash = |word: &str| {
        let digit = word.find(|c: char| c.is_ascii_digit());
        digit.is_some_and(|at| at == 0 || word.len() >= 4)
            || word.len() >= 8 && !word.contains(['a', 'e', 'i', 'o', 'u'])
    };
    let deployment = set
        .and_then(|set| set.rsplit_once('-'))
        .filter(|(_, hash)| is_hash(hash));
    let of_pod = set.into_iter().chain(deployment.map(|(name, _)| name));
    let name = series
        .label("name")
        .and_then(|name| name.rsplit_once(['-', '_']));
    let (name, _) = name.unwrap_or_default();
    of_pod.chain(
        name.match_indices(['-', '_'])
            .map(|(start, _)| &name[start + 1..]),
    )
}

/// The simple name of a class such as `shop.StockClient`, after which Feign calls its metrics.
fn java_class(name: &str) -> Option<&str> {
    let (_, class) = name.rsplit_once(['.', '$'])?;
    (class.starts_with(char::is_uppercase) && class.contains(char::is_lowercase)).then_some(class)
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
            ports: SortedMap::new(),
            routes: SortedMap::new(),
        }
    }

    pub(super) fn at(&self, namespace: Option<&str>, name: &str) -> Option<String> {
        let spelled = |name: &str| (self.hosts)(namespace, &names::service(name));
        let as_host = || (self.hosts)(namespace, name).or_else(|| spelled(names::host(name)));
        spelled(name).or_else(|| (!is_public(name)).then(as_host)?)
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

    /// Notes the port and the path at which a service has served the requests of a series.
    pub(super) fn add_server(&mut self, series: &Series, family: &Family, service: &str) {
        let paths = series
            .values(family.route)
            .filter(|path| path.len() > 1 && path.starts_with('/'));
        let ports = series.values(OF_PORT);
        for (known, keys) in [
            (&mut self.ports, Vec::from_iter(ports)),
            (&mut self.routes, paths.collect()),
        ] {
            for key in keys {
                let known = known
                    .entry(key.to_owned())
                    .or_insert(Some(service.to_owned()));
                known.take_if(|known| known != service);
            }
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
        candidates(series, family.peer).find_map(|name| self.at(namespace, name))
    }

    /// The service that a client calls, which is added if it has a name. `None` for an address that nothing explains.
    pub(super) fn callee(
        &self,
        caller: &str,
        series: &Series,
        family: &Family,
        system: &mut System,
    ) -> Option<String> {
        let by_route = || {
            let mut services = series
                .values(OF_CALLED_ROUTE)
                .filter_map(|route| self.routes.get(route)?.clone());
            services.find(|service| service != caller)
        };
        if let Some(class) = series.values(family.peer).find_map(java_class) {
            let known = system
                .alias(caller, class)
                .or_else(by_route)
                .or_else(|| system.named_like(caller, class));
            let name = known.unwrap_or_else(|| match &*telling_words(class) {
                [] => names::service(class),
                words => names::service(&words.join("-")),
            });
            return Some(system.service(&name).name.clone());
        }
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
        let known = known.or_else(|| by_route().filter(|_| host.is_none()));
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
        if kind.is_some() || series.label("connection_type") == Some("database") {
            service.is_store = true;
            service.set_stateful(Origin::Recorded(
                "the database metrics of its callers".into(),
            ));
        }
        service.is_third_party |=
            known.is_none() && !service.is_store && host.is_some_and(is_public);
        Some(name)
    }
}
