//! How requests are routed into a Kubernetes cluster and within it: by Istio, Linkerd, Gateway API and Ingresses.
//!
//! Each reader turns its objects into [`Route`]s. A gateway is not a service of the model: its policy is that of the
//! workloads, and a sidecar's that of the calls of its pod.

mod cluster;
mod gateway_api;
mod ingress;
pub(super) mod istio;
mod linkerd;
mod membership;
mod split;

use super::document::Node;
use super::files::Files;
use super::kubernetes::Objects;
use super::proxies::routes::{self, Route};
use crate::document::Notes;
use cluster::{Cluster, namespace};
use istio::Istio;
use membership::Membership;
use sorted::{Order, SortedMap, SortedSet};
use system::System;

/// The caller in the settings of workloads.
const USERS: &str = "";

const BYPASSED: &str = "is left out, because no caller in these files has a sidecar or passes a waypoint that would apply it";

/// The routes of all readers.
#[derive(Default)]
pub(super) struct Routes<'a> {
    /// Those of gateways, in the order in which they are tried.
    pub(super) outside: Vec<Route<'a>>,
    /// Those of sidecars, by the service that is called.
    pub(super) inside: SortedMap<String, Vec<Route<'a>>>,
}

/// Whether an object has settings for the routes of other namespaces than its own.
pub(super) fn is_for_all_namespaces(object: &Node) -> bool {
    match object.get("kind").str() {
        "Gateway" | "IstioOperator" => true,
        "DestinationRule" => namespace(object) == Some("istio-system"),
        "ConfigMap" => ingress::is_controller_settings(object) || istio::is_mesh_settings(object),
        _ => false,
    }
}

/// Adds the routes in these objects, once all services are known.
pub(super) fn add(objects: &Objects, files: &mut Files, system: &mut System) {
    let has_services = !files.hosts.is_empty();
    istio::add_entries(objects, files, system);
    let cluster = Cluster::new(objects, has_services, files, system);
    let istio = Istio::new(&cluster, system);
    let mut routes = Routes::default();
    // Of two rules for one host, that with a fault is more likely to be an experiment.
    let mut rules = Vec::from_iter(cluster.of_kind("VirtualService"));
    rules.order_by_key(|rule| !rule.find_all("fault").is_empty());
    for rule in rules {
        istio.virtual_service(rule, &mut routes, system);
    }
    gateway_api::add(&cluster, &istio, &mut routes, system);
    ingress::add(&cluster, &mut routes.outside, system);
    istio.add_defaults(&mut routes, system);
    linkerd::add(&cluster, system);
    enter(&routes.outside, &cluster, system);
    let entries = routes.outside.iter().flat_map(|route| &route.targets);
    let entries = SortedSet::from_iter(entries.map(|target| &target.service));
    for (host, own) in &routes.inside {
        let mut callers = cluster.callers(host).to_vec();
        if callers.is_empty() && !entries.contains(host) {
            // If the model has a workload for it, that stands for callers in the mesh.
            callers.push(USERS.into());
        }
        callers.retain(|caller| {
            cluster.is_in(caller, Membership::Linkerd)
                || cluster.passes_istio(caller, host) != Some(false)
        });
        if callers.is_empty() {
            let is_of_gateway = |route: &&Route<'_>| {
                routes
                    .outside
                    .iter()
                    .any(|other| std::ptr::eq(other.node, route.node))
            };
            for route in own.iter().filter(|route| !is_of_gateway(route)) {
                system.doubt_at(route.node, BYPASSED);
            }
        }
        reroute(host, own, &callers, files, system);
    }
}

/// Adds the routes of gateways.
fn enter(routes: &[Route<'_>], cluster: &Cluster<'_>, system: &mut System) {
    for (to, own) in routes::by_service(routes) {
        system.service(to).entry = true;
        let usual = own
            .iter()
            .find(|route| route.is_for_all())
            .unwrap_or(&own[0]);
        add_effects(usual, to, cluster.files, system);
        split::add(usual, None, system);
    }
    for route in routes {
        if route
            .faults
            .iter()
            .any(|fault| !system.injected.contains(fault))
        {
            let text = "applies to some paths only: its faults are left out";
            system.note_at(route.node, text);
        }
    }
    // A gateway that is traced is a service.
    let gateways = |to: &str| {
        let callers = cluster.callers(to).iter().map(String::as_str);
        let traced = callers.filter(|name| name.contains("ingress") || name.ends_with("-istio"));
        traced
            .chain([USERS])
            .map(|name| Some(name.to_owned()))
            .collect()
    };
    routes::add_settings(routes, gateways, system);
}

/// Adds the routes that these callers' sidecars have for `host`.
fn reroute(host: &str, own: &[Route<'_>], callers: &[String], files: &Files, system: &mut System) {
    let Some(usual) = own.iter().find(|route| route.is_for_all()).or(own.first()) else {
        return;
    };
    for (to, _) in split::shares(usual) {
        add_effects(usual, to, files, system);
    }
    for from in callers.iter().filter(|from| *from != USERS) {
        split::among_services(usual, from, host, system);
    }
    routes::add_settings(own, |_| callers.iter().cloned().map(Some).collect(), system);
    for route in own.iter().filter(|route| !std::ptr::eq(*route, usual)) {
        if !route.faults.is_empty() || split::shares(route) != split::shares(usual) {
            let text =
                "applies to some paths only: its faults and its choice of services are left out";
            system.note_at(route.node, text);
        }
    }
}

/// Adds what a route does to a service for all its callers: weights of versions, and faults.
fn add_effects(route: &Route<'_>, to: &str, files: &Files, system: &mut System) {
    split::among_versions(route, to, files, system);
    for fault in &route.faults {
        if !system.injected.contains(fault) {
            system.injected.push(fault.clone());
        }
    }
}
