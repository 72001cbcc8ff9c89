//! The routes and clusters of YARP (2.3).

use super::Routes;
use crate::document::Node;
use crate::files::{Files, authority};
use crate::parts;
use system::checks::CheckKind;
use system::notation;
use system::routes::prefix_of;
use system::{CallSettings, Origin, Paths, Route, Service, Slot, System};

const YARP: &str = "YARP 2.3";

/// Its section, which may have any name.
pub(super) fn section(document: &Node) -> Option<&Node> {
    document.children().find(|section| {
        let mut clusters = section.named("Clusters").children();
        clusters.any(|cluster| cluster.named("Destinations").exists())
    })
}

pub(super) fn routes(document: &Node, from: &str, files: &Files, system: &mut System) -> Routes {
    let mut all = Routes::new();
    let Some(proxy) = section(document) else {
        return all;
    };
    for (name, cluster) in proxy.named("Clusters").entries() {
        let destinations = cluster.named("Destinations");
        let addresses = destinations
            .children()
            .filter_map(|one| one.named("Address").text());
        let servers: Vec<&str> = addresses.map(authority).collect();
        if servers.is_empty() {
            continue;
        }
        let group = name
            .trim_end_matches("-cluster")
            .trim_end_matches("Cluster");
        let backend = parts::Backend {
            proxy: from,
            name: group,
            addresses: &servers,
            place: cluster,
        };
        let Some(to) = backend.known_service(files, system) else {
            continue;
        };
        let service = system.service(&to);
        service.infer_instances(servers.len(), destinations.origin());
        add_balancing(cluster, service);
        let settings = attempts(cluster, CallSettings::between(from, &to));
        let routes = proxy.named("Routes").children();
        let own = Vec::from_iter(
            routes.filter(|route| route.named("ClusterId").str().eq_ignore_ascii_case(name)),
        );
        // The code may have the routes.
        if own.is_empty() {
            all.push((Route::new(Paths::all(), settings.clone()), cluster.origin()));
        }
        for route in own {
            let (mut settings, timeout) = (settings.clone(), route.named("Timeout"));
            settings.timeout(Slot::Timeout, timeout.positive(1e9), timeout.origin());
            let mut own = Route::new(paths(route), settings);
            own.location = Some(prefix_of(route.named("Match").named("Path").str()));
            all.push((own, route.origin()));
        }
    }
    all
}

/// The paths of a route as its cluster gets them.
fn paths(route: &Node) -> Paths {
    let mut path = prefix_of(route.named("Match").named("Path").str());
    for (key, value) in route.named("Transforms").children().flat_map(Node::entries) {
        let other = prefix_of(value.peek());
        path = match &*key.to_ascii_lowercase() {
            "pathremoveprefix" => prefix_of(path.strip_prefix(&other).unwrap_or(&path)),
            "pathprefix" => prefix_of(&(other + &path)),
            "pathpattern" | "pathset" => other,
            _ => path,
        };
    }
    Paths::Prefix(path)
}

fn add_balancing(cluster: &Node, service: &mut Service) {
    let policy = cluster.named("LoadBalancingPolicy");
    let picks = match &*policy.str().to_ascii_lowercase() {
        "roundrobin" => "round_robin",
        "random" => "random",
        "leastrequests" => "least_requests",
        "firstalphabetical" => "pick_first",
        _ => "{least_requests: {choices: 2}}",
    };
    let origin = if policy.exists() {
        policy.origin()
    } else {
        Origin::Default(YARP.into())
    };
    service.set("balancer", picks, origin);
    let check = cluster.named("HealthCheck").named("Active");
    if check.named("Enabled").is_true() {
        let interval = check.named("Interval").positive(1e9);
        let timeout = check.named("Timeout").positive(1e9);
        let failures = cluster
            .named("Metadata")
            .named("ConsecutiveFailuresHealthPolicy.Threshold")
            .count_from_zero();
        let keys = notation::probes(
            interval.as_deref().unwrap_or("15s"),
            timeout.as_deref().or(Some("10s")),
            failures.unwrap_or(2),
            1,
        );
        service.set_check(CheckKind::Proxy, keys, None, check.origin());
    }
}

/// Adds the limits of a cluster for each request.
fn attempts(cluster: &Node, mut settings: CallSettings) -> CallSettings {
    let idle = cluster.named("HttpRequest").named("ActivityTimeout");
    settings.timeout(
        Slot::AttemptTimeout,
        idle.strict_timeout(1e9),
        idle.origin(),
    );
    settings.or_default(Slot::AttemptTimeout, "timeout: 100s", YARP);
    let most = cluster.named("HttpClient").named("MaxConnectionsPerServer");
    if let Some(count) = most.count() {
        let text = format!("bulkhead: {{max_concurrent: {count}, queue: 10000, scope: instance}}");
        settings.add(Slot::Bulkhead, text, most.origin());
    }
    settings
}
