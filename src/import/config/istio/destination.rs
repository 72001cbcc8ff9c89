//! DestinationRule: versions of a service, limits, ejection and balancing.

use super::super::envoy::limits;
use super::super::files::Files;
use super::super::kubernetes;
use super::super::notation::{FlowMap, weighted};
use super::super::tree::Node;
use crate::settings::{CallSettings, Slot};
use crate::system::{Origin, Sourced, System};

/// Labels by their keys.
type Labels = Vec<(String, String)>;

/// The content of destination rules, for the routes that lead to their services.
#[derive(Default)]
pub(super) struct Destinations {
    /// Service, name and labels of each version.
    subsets: Vec<(String, String, Labels)>,
    /// The services with a traffic policy, each with its limit on concurrent retries.
    policies: Vec<(String, Option<u32>)>,
}

impl Destinations {
    pub(super) fn add(&mut self, rule: &Node, files: &Files, system: &mut System) {
        let spec = rule.get("spec");
        let policy = spec.get("trafficPolicy");
        let subsets = spec.get("subsets").items();
        if !policy.exists() && subsets.is_empty() {
            return;
        }
        let Some(to) = super::service(spec.get("host"), files, system) else {
            return;
        };
        let known = |(service, _): &(String, Option<u32>)| *service == to;
        if self.policies.iter().any(known)
            || self.subsets.iter().any(|(service, _, _)| *service == to)
        {
            let text = format!(
                "another DestinationRule is for {to}: Istio merges them, and the first traffic policy applies"
            );
            system.note_at(rule, text);
        }
        for subset in subsets {
            let name = subset.get("name").str();
            let labels = kubernetes::labels(subset.get("labels"));
            let of_service = || files.versions_of(&to);
            let selects = |pods: &Labels| labels.iter().all(|label| pods.contains(label));
            if of_service().next().is_some()
                && !of_service().any(|version| selects(&version.labels))
            {
                let text =
                    format!("no pods have the labels of version `{name}`: nothing is sent there");
                system.note_at(subset, text);
            }
            let text =
                "has a policy for one version only: a model has one for all, so it is left out";
            system.note_if_set(subset.get("trafficPolicy"), text);
            self.subsets.push((to.clone(), name.to_owned(), labels));
        }
        if !policy.exists() {
            return;
        }
        if self.policies.iter().any(|(known, _)| *known == to) {
            return;
        }
        // Settings for a single port have no counterpart; those of the first port are used.
        let own = |key: &str| {
            let ports = policy.get("portLevelSettings").items();
            let port = ports.first().map(|port| port.get(key));
            port.filter(|_| !policy.get(key).exists())
                .unwrap_or(policy.get(key))
        };
        let pool = own("connectionPool");
        self.policies
            .push((to.clone(), pool.at("http.maxRetries").integer()));
        connections(pool, &to, system);
        let detection = own("outlierDetection");
        if detection.exists() {
            let text = ejection(detection, system);
            system
                .service(&to)
                .set("outlier_ejection", text, detection.origin());
        }
        let balancer = own("loadBalancer");
        let picks = match balancer.get("simple").text() {
            Some("ROUND_ROBIN") => "round_robin",
            Some("RANDOM") => "random",
            Some(_) => "{least_requests: {choices: 2, with_replacement: true}}",
            None if balancer.get("consistentHash").exists() => "{consistent_hash: {}}",
            None => return,
        };
        let node = balancer
            .entries()
            .first()
            .map_or(balancer, |(_, node)| node);
        system.service(&to).set("balancer", picks, node.origin());
    }

    /// The limit on concurrent retries, if a rule has one.
    pub(super) fn most_retries(&self, to: &str) -> Option<u32> {
        let policy = self.policies.iter().find(|(known, _)| known == to);
        policy
            .and_then(|(_, most)| *most)
            .filter(|most| (1..1_000_000).contains(most))
    }

    /// The shares of several versions become the weights of their instances.
    pub(super) fn weights(&self, route: &Node, to: &str, files: &Files, system: &mut System) {
        let routes = route.get("route").items();

        let is_split = match routes {
            [] => false,
            // All requests go to one of several versions.
            [only] => only.at("destination.subset").exists() && files.versions_of(to).count() > 1,
            _ => true,
        };
        if !is_split {
            return;
        }
        let mut shares = Vec::new();
        let mut told = Vec::new();
        for route in routes {
            let subset = route.at("destination.subset").str();
            let default = if routes.len() == 1 { 100 } else { 0 };
            let share = route.get("weight").integer().unwrap_or(default);
            shares.push((subset, share));
            told.push(format!("{subset} {share}"));
        }
        let mut weights = Vec::new();
        for version in files.versions_of(to) {
            let share_of = |(subset, _): &&(&str, u32)| {
                let known = |(service, name, _): &&(String, String, Labels)| {
                    service == to && name == subset
                };
                let labels = self.subsets.iter().find(known).map(|(_, _, labels)| labels);
                labels
                    .is_some_and(|labels| labels.iter().all(|label| version.labels.contains(label)))
            };
            let share = shares.iter().find(share_of).map_or(0, |(_, share)| *share);
            // Weights are multiples of 60, which most numbers of instances divide.
            for _ in 0..version.instances.min(1000) {
                weights.push(share.saturating_mul(60) / version.instances);
            }
        }
        let origin = route.origin();
        let place = route.location();
        if weights.is_empty() {
            weights.extend(shares.iter().map(|(_, share)| *share));
            let why = "one for each version that the route names";
            let instances = Sourced::new(shares.len() as u32, Origin::assumed(why));
            system.service(to).instances = Some(instances);
        } else if weights.iter().all(|weight| weight % 60 == 0) {
            weights.iter_mut().for_each(|weight| *weight /= 60);
        }
        if weights.iter().all(|weight| *weight == 0) {
            let text =
                format!("splits traffic among versions of {to} that do not exist: it is left out");
            system.note(place, text);
            return;
        }
        system
            .service(to)
            .set("balancer", weighted(&weights), origin);
        let text = format!(
            "splits traffic among versions of {to} ({}): the model uses weights of instances, which all behave alike",
            told.join(", ")
        );
        system.note(place, text);
    }
}

fn connections(pool: &Node, to: &str, system: &mut System) {
    let whole = |path: &str| pool.at(path).integer();
    let bulkhead = limits(
        whole("tcp.maxConnections"),
        whole("http.http1MaxPendingRequests"),
        whole("http.http2MaxRequests"),
    );
    if let Some(bulkhead) = bulkhead {
        let mut settings = CallSettings::to(to);
        settings.add(Slot::Bulkhead, bulkhead, pool.origin());
        system.settings.push(settings);
    }
    for (key, why) in [
        ("tcp.connectTimeout", "connecting takes no time in a model"),
        (
            "http.maxRequestsPerConnection",
            "a model's connections cost nothing",
        ),
    ] {
        system.note_if_set(pool.at(key), format!("`{key}` is left out: {why}"));
    }
    let text = "`http.maxRetries` limits concurrent retries: it is the `budget` of the retries";
    system.note_if_set(pool.at("http.maxRetries"), text);
}

fn ejection(detection: &Node, system: &mut System) -> FlowMap {
    let text = "`consecutiveErrors` once counted gateway errors, and is ignored since Istio 1.11: Envoy's default \
                    of five consecutive failures applies";
    system.note_if_set(detection.get("consecutiveErrors"), text);
    let gateway = detection.get("consecutiveGatewayErrors").integer();
    let keys = FlowMap::new("success_rate", "none");
    let keys = match (detection.get("consecutive5xxErrors").integer(), gateway) {
        (Some(0) | None, Some(count @ 1..)) => keys
            .with("consecutive", count)
            .with("failure_on", "[timeout, rejected, unavailable]"),
        (Some(0), _) => keys.with("consecutive", "none"),
        (count, _) => keys.with_some("consecutive", count),
    };
    let health = detection.get("minHealthPercent");
    if health.percent().is_some() {
        let text = "`minHealthPercent` is the `panic_threshold`: with fewer instances left, all are used again";
        system.note_at(health, text);
    }
    let time = |key: &str| detection.get(key).positive(1e9);
    keys.with_some("interval", time("interval"))
        .with_ejection_times(time("baseEjectionTime"), None)
        .with_some(
            "max_ejection",
            detection.get("maxEjectionPercent").percent(),
        )
        .with_some("panic_threshold", health.percent())
}
