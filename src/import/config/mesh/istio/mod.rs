//! Istio's VirtualService and ServiceEntry, and what a mesh does without them (networking.istio.io v1; `route.go` and
//! `retry.go` of Istio 1.32).
//!
//! The protocol of a call comes from the name or the `appProtocol` of the Service's first port. Of two rules for one host,
//! the one without a fault applies.

mod destination;
mod failures;
pub mod keys;
mod locality;

use super::cluster::{Cluster, namespace};
use super::membership::Membership;
use super::{BYPASSED, Routes};
use crate::document::Notes;
use crate::document::Sites;
use crate::document::unread::note_unread;
use crate::document::{Node, yaml};
use crate::envoy::policy::{Policy, Protocol};
use crate::envoy::time;
use crate::files::Files;
use crate::kubernetes::Objects;
use crate::proxies::routes::{self, Route, Target};
use destination::Destinations;
use failures::{Fault, retries};
use locality::Locality;
use sorted::{Order, SortedSet};
use std::cell::RefCell;
use system::notation::names;
use system::{Origin, Paths, System};

/// The origin of what no rule sets.
fn by_default() -> Origin {
    Origin::Default("Istio 1.32".into())
}

/// Adds the hosts outside of the mesh.
pub(super) fn add_entries(objects: &Objects, files: &mut Files, system: &mut System) {
    for entry in objects.nodes(&["ServiceEntry"]) {
        if entry.at("spec.location").text() == Some("MESH_INTERNAL") {
            continue;
        }
        for host in entry
            .at("spec.hosts")
            .texts()
            .filter(|host| !host.is_empty())
        {
            let known = files.hosts.get(host).cloned();
            let name = known.unwrap_or_else(|| names::service(host));
            system.set(&name, "external", "true", entry.origin());
            files.hosts.insert(host.to_owned(), name);
        }
    }
}

/// The mesh, if there is one.
pub(super) struct Istio<'a> {
    cluster: &'a Cluster<'a>,
    destinations: Destinations<'a>,
    /// `defaultHttpRetryPolicy` of the mesh's settings.
    retries: Node,
    locality: Locality,
    /// Whether there are rules for sidecars, so that pods have them unless their manifests say otherwise.
    has_rules: bool,
    /// The services to which one of its routes leads.
    targeted: RefCell<SortedSet<String>>,
}

impl<'a> Istio<'a> {
    pub(super) fn new(cluster: &'a Cluster<'a>, system: &mut System) -> Self {
        let is_for_sidecars = |rule: &Node| sides(root(rule, cluster).at("spec.gateways")).0;
        let [retries, locality] = mesh_settings(cluster, system);
        Self {
            cluster,
            destinations: Destinations::new(cluster, system),
            retries,
            targeted: RefCell::default(),
            locality: Locality::new(locality, system),
            has_rules: cluster.of_kind("DestinationRule").next().is_some()
                || cluster.of_kind("VirtualService").any(is_for_sidecars),
        }
    }

    /// Whether Istio is known to route these calls.
    pub(super) fn routes_calls(&self, from: &str, to: &str) -> bool {
        self.cluster
            .passes_istio(from, to)
            .unwrap_or(self.has_rules)
    }

    /// Adds the route that sidecars have for each service without a VirtualService.
    pub(super) fn add_defaults(&self, routes: &mut Routes<'a>, system: &mut System) {
        let mut guessed = Vec::new();
        for to in system.names_of(|_| true) {
            let mut callers = self.cluster.callers(&to).to_vec();
            callers.retain(|caller| self.routes_calls(caller, &to));
            let rule = self.destinations.rule(&to);
            let called = || self.cluster.object(&to).filter(|_| !callers.is_empty());
            let Some(node) = rule.or_else(called) else {
                continue;
            };
            // A gateway of Istio has applied the rule already.
            if callers.is_empty() && self.targeted.borrow().contains(&to) {
                continue;
            } else if self.cluster.bypasses_istio(&to) {
                system.doubt_if_set(node, BYPASSED);
                continue;
            }
            if callers
                .iter()
                .any(|caller| self.cluster.is_in(caller, Membership::IstioAmbient))
            {
                system.doubt(&to, "a waypoint counts limits and failures for all callers together; in the model, each caller counts its own");
            }
            callers.retain(|caller| self.cluster.passes_istio(caller, &to).is_none());
            guessed.extend(callers);
            routes.inside.entry(to).or_insert_with_key(|to| {
                let policy = self.default_policy(system);
                let target = self.target(to, None, &policy, system);
                vec![Route::new(node, vec![Paths::all()], vec![target])]
            });
        }
        guessed.order();
        guessed.dedup();
        let text = "no manifest says whether they have Istio's sidecar; as there are rules for sidecars, they are \
                    assumed to. Import the Namespace, too";
        system.note_list(&guessed, text);
    }

    /// The policy of a route that sets nothing.
    pub(super) fn default_policy(&self, system: &mut System) -> Policy {
        retries(&self.retries, system)
    }

    /// A service, or a subset of it, with the layers of a route's policy and of its DestinationRule.
    pub(super) fn target(
        &self,
        service: &str,
        subset: Option<&str>,
        policy: &Policy,
        system: &mut System,
    ) -> Target {
        let traffic = self.destinations.traffic(service, subset);
        self.targeted.borrow_mut().insert(service.to_owned());
        traffic.add_to(service, &self.locality, system);
        if let Some(rule) = self.destinations.ruling(service) {
            destination::add_sites(service, rule, system);
        }
        let mut policy = policy.clone();
        if traffic.protocol == Protocol::Tcp {
            policy = Policy::default();
        }
        if let Some(retry) = &mut policy.retry {
            // A port with HTTP/2 nearly always serves gRPC, unlike one that only the sidecars upgrade.
            let is_grpc = self.cluster.protocol(service) == Some(Protocol::Http2);
            if is_grpc && !retry.only_connects || system.service(service).get("external").is_some()
            {
                failures::sees_crashes(retry);
            } else {
                failures::behind_sidecar(retry);
            }
        }
        if let Some(retry) = policy.retry.as_mut().filter(|_| traffic.is_hashed()) {
            // A retry goes where the hash says.
            retry.repicks.get_or_insert(0);
        }
        Target {
            labels: self.destinations.labels(service, subset),
            ..Target::new(service, policy.layers(&traffic.limits(service, system)))
        }
    }

    pub(super) fn virtual_service(
        &self,
        rule: &'a Node,
        all: &mut Routes<'a>,
        system: &mut System,
    ) {
        let root = root(rule, self.cluster);
        let (for_sidecars, for_gateways) = sides(root.at("spec.gateways"));
        if for_gateways {
            all.outside.extend(self.routes(rule, false, system));
        }
        if !for_sidecars {
            return;
        }
        let hosts = root.at("spec.hosts").texts();
        let hosts = hosts.filter_map(|host| self.cluster.files.service_in(namespace(root), host));
        let mut hosts: Vec<String> = hosts.map(str::to_owned).collect();
        hosts.dedup();
        if hosts.is_empty() {
            // The callers of such a name are unknown: the routes count as those of their first destination.
            let routes = self.routes(rule, true, system);
            let first = routes.iter().find_map(|route| route.targets.first());
            hosts.extend(first.map(|target| target.service.clone()));
        }
        let is_delegated = !root.find_all("delegate").is_empty();
        for host in hosts {
            if self.cluster.bypasses_istio(&host) {
                if !for_gateways {
                    system.doubt_if_set(rule, BYPASSED);
                }
            } else if all.inside.contains_key(&host) && !is_delegated {
                let text = format!(
                    "another rule has routes for {host}; sidecars use one only, so this is left out"
                );
                system.doubt_at(rule, text);
                let routes = self.routes(rule, true, &mut system.clone());
                system.injected.extend(
                    routes
                        .into_iter()
                        .filter(Route::is_for_all)
                        .flat_map(|route| route.faults),
                );
            } else {
                all.inside
                    .entry(host)
                    .or_default()
                    .extend(self.routes(rule, true, system));
            }
        }
    }

    /// The routes that sidecars or gateways get, of which the first that matches a request applies.
    fn routes(&self, rule: &'a Node, in_sidecar: bool, system: &mut System) -> Vec<Route<'a>> {
        let (mut routes, mut is_closed) = (Vec::new(), false);
        for node in rule.at("spec.http").items() {
            if is_closed {
                system.note_if_set(node, routes::UNREACHABLE);
                continue;
            }
            let paths = paths(node, in_sidecar, system);
            if paths.is_empty() {
                node.dismiss_all();
                continue;
            }
            system.note_if_set(node.get("mirror").or(node.get("mirrors")), routes::MIRRORED);
            node.dismiss("mirrorPercent*");
            let fault = Fault::read(node.get("fault"), system);
            let own = node.get("retries").or(&self.retries);
            let mut policy = retries(own, system);
            policy.timeout = time(node.get("timeout"));
            if node.get("fault").exists() && node.get("timeout").or(node.get("retries")).exists() {
                let text = "Istio applies no timeout and no retry to the faults that it injects, but the scenario `injected` does";
                system.doubt_at(node.get("fault"), text);
            }
            let targets = self.targets(rule, node, &policy, system);
            for target in &targets {
                system.allow_keys(&target.service, node, &keys::ROUTE);
            }
            is_closed = paths.contains(&Paths::all());
            let sent = |paths| routes::rewritten(paths, node.at("rewrite.uri"));
            let mut route = Route::new(node, paths.into_iter().map(sent).collect(), targets);
            route.faults = fault.of(&route);
            routes.push(route);
        }
        for node in ["spec.tcp", "spec.tls"]
            .iter()
            .filter_map(|path| rule.at(path).items().first())
        {
            let targets = self.targets(rule, node, &Policy::default(), system);
            routes.push(Route::new(node, vec![Paths::Exact(String::new())], targets));
        }
        routes
    }

    fn targets(
        &self,
        rule: &Node,
        route: &Node,
        policy: &Policy,
        system: &mut System,
    ) -> Vec<Target> {
        let all = route.get("route").items();
        let mut targets = Vec::new();
        for node in all {
            let weight = node.get("weight").integer().unwrap_or(0);
            let host = node.at("destination.host");
            let Some(to) = self.cluster.named(host, namespace(rule), system) else {
                continue;
            };
            let subset = node.at("destination.subset").text();
            if let Some(name) = subset.filter(|name| !self.destinations.has_subset(&to, name)) {
                let text = format!(
                    "no DestinationRule in these files has the subset `{name}` of {to}: the model takes the label `version` for it"
                );
                system.note_at(node, text);
            }
            targets.push(Target {
                weight: (all.len() > 1).then_some(weight),
                ..self.target(&to, subset, policy, system)
            });
        }
        targets
    }
}

/// The VirtualService that delegates to this one, and so says for whom it is; or else itself.
fn root<'a>(rule: &'a Node, cluster: &Cluster<'a>) -> &'a Node {
    if rule.at("spec.hosts").exists() {
        return rule;
    }
    let name = rule.at("metadata.name").str();
    let delegates = |other: &&Node| {
        let mut routes = other.at("spec.http").items().iter();
        routes.any(|route| route.at("delegate.name").text() == Some(name))
    };
    cluster
        .of_kind("VirtualService")
        .find(delegates)
        .unwrap_or(rule)
}

/// Whether a list of gateways has the sidecars, and whether it has a real one.
fn sides(gateways: &Node) -> (bool, bool) {
    let has_sidecars = gateways.items().is_empty() || gateways.texts().any(|name| name == "mesh");
    (has_sidecars, gateways.texts().any(|name| name != "mesh"))
}

/// Whether a ConfigMap has the settings of the whole mesh.
pub(super) fn is_mesh_settings(map: &Node) -> bool {
    map.at("metadata.name").str().starts_with("istio") && map.at("data.mesh").exists()
}

/// The retries and the locality of the whole mesh, from its installation or from the ConfigMap that this makes.
fn mesh_settings(cluster: &Cluster<'_>, system: &mut System) -> [Node; 2] {
    let take = |settings: &Node| {
        ["defaultHttpRetryPolicy", "localityLbSetting"].map(|key| {
            let setting = settings.get(key).clone();
            settings.get(key).dismiss_all();
            setting
        })
    };
    if let Some(operator) = cluster.of_kind("IstioOperator").next() {
        return take(operator.at("spec.meshConfig"));
    }
    let Some(map) = cluster
        .of_kind("ConfigMap")
        .find(|map| is_mesh_settings(map))
    else {
        return Default::default();
    };
    let text = map.at("data.mesh");
    let mut settings = yaml::parse(text.str())
        .unwrap_or_default()
        .pop()
        .unwrap_or_default();
    settings.set_file(text.file());
    settings.walk_mut(&mut |node| node.line = text.line);
    let taken = take(&settings);
    note_unread(&settings, system);
    taken
}

/// The paths of the requests that take a route, in sidecars or in gateways.
fn paths(route: &Node, in_sidecar: bool, system: &mut System) -> Vec<Paths> {
    let conditions = route.get("match").items();
    if conditions.is_empty() {
        return vec![Paths::all()];
    }
    let mut paths = Vec::new();
    for condition in conditions {
        let gateways = condition.get("gateways");
        let (for_sidecars, for_gateways) = sides(gateways);
        let is_here = if in_sidecar {
            for_sidecars
        } else {
            for_gateways
        };
        if gateways.exists() && !is_here {
            continue;
        }
        let other = condition
            .entries()
            .iter()
            .find_map(|(key, value)| match &**key {
                "name" | "gateways" | "port" | "ignoreUriCase" | "statPrefix" | "uri" => None,
                "headers" | "queryParams" => value.entries().first().map(|(name, _)| name),
                _ => Some(key),
            });
        if let Some(key) = other {
            condition.dismiss_all();
            system.doubt_at(route, routes::conditional(key));
            continue;
        }
        let uri = condition.get("uri");
        let path = routes::paths(uri.get("exact"), uri.get("prefix"), uri.get("regex"));
        paths.push(path.unwrap_or(Paths::all()));
    }
    paths
}
