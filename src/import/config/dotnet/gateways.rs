//! Gateways of .NET that are configured in JSON: YARP (2.3) and Ocelot (24).

use super::super::files::{Files, authority};
use super::super::notation::{self, FlowMap};
use super::super::tree::{Node, Value};
use crate::settings::{CallSettings, Slot};
use crate::system::System;

/// Numbers without a unit are milliseconds in Ocelot.
const MILLIS: f64 = 1e6;

pub(super) fn recognises(document: &Node) -> bool {
    yarp(document).is_some() || !routes(document).is_empty()
}

/// The section for YARP, which may have any name.
fn yarp(document: &Node) -> Option<&Node> {
    let mut sections = document.entries().iter().map(|(_, section)| section);
    sections.find(|section| {
        let clusters = section.get("Clusters").entries();
        clusters
            .iter()
            .any(|(_, cluster)| cluster.get("Destinations").exists())
    })
}

/// Whether a section is read here.
pub(super) fn is_section(name: &str, section: &Node) -> bool {
    ["Routes", "ReRoutes", "GlobalConfiguration"].contains(&name)
        || section.get("Clusters").exists()
}

/// The same document with the usual letters in the keys that are read here: .NET takes them in any case.
pub(super) fn with_canonical_keys(node: &Node) -> Node {
    const KEYS: [&str; 15] = [
        "Routes",
        "Clusters",
        "ClusterId",
        "Destinations",
        "Address",
        "LoadBalancingPolicy",
        "HealthCheck",
        "Active",
        "Enabled",
        "Interval",
        "Timeout",
        "HttpRequest",
        "ActivityTimeout",
        "HttpClient",
        "MaxConnectionsPerServer",
    ];
    let value = match &node.value {
        Value::Map(entries) => {
            let entries = entries.iter().map(|(key, value)| {
                let default = KEYS
                    .iter()
                    .find(|default| default.eq_ignore_ascii_case(key));
                let key = default.map_or_else(|| key.clone(), |default| (*default).to_owned());
                (key, with_canonical_keys(value))
            });
            Value::Map(entries.collect())
        }
        Value::List(items) => Value::List(items.iter().map(with_canonical_keys).collect()),
        other => other.clone(),
    };
    node.with(value)
}

/// Ocelot's routes.
fn routes(document: &Node) -> &[Node] {
    let routes = ["Routes", "ReRoutes"].map(|key| document.get(key).items());
    let is_route = |route: &Node| route.get("DownstreamPathTemplate").exists();
    let found = routes
        .into_iter()
        .find(|routes| routes.first().is_some_and(is_route));
    found.unwrap_or_default()
}

pub(super) fn add(document: &Node, from: &str, files: &Files, system: &mut System) {
    if let Some(proxy) = yarp(document) {
        for (name, cluster) in proxy.get("Clusters").entries() {
            add_cluster(name, cluster, proxy, from, files, system);
        }
    }
    for route in routes(document) {
        add_route(route, document, from, files, system);
    }
    if recognises(document) {
        system.service(from).entry = true;
    }
}

fn add_cluster(
    name: &str,
    cluster: &Node,
    proxy: &Node,
    from: &str,
    files: &Files,
    system: &mut System,
) {
    let destinations = cluster.get("Destinations").entries().iter();
    let addresses = destinations.filter_map(|(_, destination)| destination.get("Address").text());
    let servers: Vec<&str> = addresses.map(authority).collect();
    if servers.is_empty() {
        return;
    }
    let group = name.trim_end_matches("-cluster");
    let to = files.of_servers(&servers, group.trim_end_matches("Cluster"));
    system.route(from, &to, cluster.origin());
    let service = system.service(&to);
    service.infer_instances(servers.len(), cluster.get("Destinations").origin());
    let policy = cluster.get("LoadBalancingPolicy");
    let picks = match policy.text() {
        Some("RoundRobin") => "round_robin",
        Some("Random") => "random",
        Some("LeastRequests") => "least_requests",
        Some("FirstAlphabetical") => "pick_first",
        _ => "{least_requests: {choices: 2}}",
    };
    let origin = policy.origin_or("YARP's default");
    service.set("balancer", picks, origin);
    let check = cluster.at("HealthCheck.Active");
    if check.get("Enabled").is_true() {
        let interval = check.get("Interval").positive(1e9);
        let text = notation::health_check(interval.as_deref().unwrap_or("15s"), None, 2, 1);
        service.set("discovery", text, check.origin());
    }
    let mut settings = CallSettings::between(from, &to);
    let to_cluster = |(_, route): &&(String, Node)| route.get("ClusterId").text() == Some(name);
    let routes = proxy.get("Routes").entries().iter();
    let mut timeouts = routes
        .filter(to_cluster)
        .map(|(_, route)| route.get("Timeout"));
    if let Some(timeout) = timeouts.find(|node| node.positive(1e9).is_some()) {
        settings.timeout(Slot::Timeout, timeout.positive(1e9), timeout.origin());
    }
    let idle = cluster.at("HttpRequest.ActivityTimeout");
    settings.timeout(Slot::AttemptTimeout, idle.positive(1e9), idle.origin());
    settings.assume(Slot::AttemptTimeout, "timeout: 100s", "YARP's default");
    let most = cluster.at("HttpClient.MaxConnectionsPerServer");
    if let Some(count) = most.count() {
        let text = format!("bulkhead: {{max_concurrent: {count}, queue: 10000, scope: instance}}");
        settings.add(Slot::Bulkhead, text, most.origin());
    }
    system.settings.push(settings);
}

fn add_route(route: &Node, document: &Node, from: &str, files: &Files, system: &mut System) {
    let mut servers = Vec::new();
    for server in route.get("DownstreamHostAndPorts").items() {
        let [host, port] = ["Host", "Port"].map(|key| server.get(key).str());
        servers.push(format!("{host}:{port}"));
    }
    let servers: Vec<&str> = servers.iter().map(|server| &**server).collect();
    let named = route.get("ServiceName").text();
    // `/api/orders/{id}` is about `orders`.
    let path = route.get("DownstreamPathTemplate").str();
    let mut parts = path
        .split('/')
        .filter(|part| !matches!(*part, "" | "api") && !part.contains('{'));
    let group = named.or(parts.next()).unwrap_or("backend");
    let to = match files.similar(group).filter(|_| servers.is_empty()) {
        Some(service) => service,
        None => files.of_servers(&servers, group),
    };
    system.route(from, &to, route.origin());
    let service = system.service(&to);
    if servers.len() > 1 {
        service.infer_instances(servers.len(), route.origin());
    }
    let balancer = route.at("LoadBalancerOptions.Type");
    let picks = match balancer.text() {
        Some("RoundRobin") => Some("round_robin"),
        Some("LeastConnection") => Some("least_requests"),
        _ => None,
    };
    if let Some(picks) = picks {
        service.set("balancer", picks, balancer.origin());
    }
    let mut settings = CallSettings::between(from, &to);
    let quality = route
        .get("QoSOptions")
        .or(document.at("GlobalConfiguration.QoSOptions"));
    let timeout = quality.get("TimeoutValue");
    settings.timeout(Slot::TimeLimit, timeout.positive(MILLIS), timeout.origin());
    settings.assume(Slot::TimeLimit, "timeout: 90s", "Ocelot's default");
    let row = quality.get("ExceptionsAllowedBeforeBreaking");
    if let Some(count) = row.integer().filter(|count| *count > 0) {
        let open = quality.get("DurationOfBreak").positive(MILLIS);
        let keys = FlowMap::new("preset", "polly")
            .with("window", FlowMap::new("consecutive", count))
            .with_some("open_for", open);
        let text = format!("circuit_breaker: {keys}");
        settings.add(Slot::Breaker, text, row.origin());
    }
    if route.at("RateLimitOptions.EnableRateLimiting").is_true() {
        let text = "limits each client: the number of clients is unknown, so it is left out";
        system.note_at(route.get("RateLimitOptions"), text);
    }
    system.settings.push(settings);
}
