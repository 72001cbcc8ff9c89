//! Envoy's static configuration, APIs v2 and v3 (envoy 1.36): routes, retries, limits, faults.

mod clusters;

pub(super) use clusters::limits;

use super::files::Files;
use super::notation::{self, FlowMap};
use super::proxies::Proxy;
use super::tree::Node;
use super::units;
use crate::distribution::duration;
use crate::settings::{CallSettings, Slot};
use crate::system::System;
use clusters::socket_addresses;

const UNSET: &str = "not set: Envoy's default";

/// The groups of servers, and the ports on which Envoy listens.
pub(crate) fn describe(file: usize, document: &Node) -> Proxy {
    let resources = document.get("static_resources");
    let mut ports = Vec::new();
    for listener in resources.get("listeners").items() {
        let port = listener.at("address.socket_address.port_value");
        ports.extend(port.text().map(str::to_owned));
    }
    let clusters = resources.get("clusters").items().iter();
    let pool = |cluster: &Node| {
        (
            cluster.get("name").str().to_owned(),
            socket_addresses(cluster),
        )
    };
    Proxy {
        file,
        program: "envoy",
        ports,
        pools: clusters.map(pool).collect(),
    }
}

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    // The proxy may call itself after the service beside which it runs.
    let own = document.at("node.cluster").text();
    let from = match (own.and_then(|name| files.service(name)), files.reader(file)) {
        (_, Some(reader)) => reader.to_owned(),
        (Some(service), None) => service.to_owned(),
        (None, None) => own.map_or_else(
            || files.configured_service(file, system),
            crate::names::service,
        ),
    };
    let resources = document.get("static_resources");
    let reader = Reader { files, from };
    let mut services = Vec::new();
    for cluster in resources.get("clusters").items() {
        let name = cluster.get("name").str();
        if let Some(to) = reader.cluster(name, cluster, system) {
            services.push((name, to));
        }
    }
    reader.asked_first(resources, &services, system);
    for host in resources
        .find_all("virtual_hosts")
        .into_iter()
        .flat_map(Node::items)
    {
        for route in host.get("routes").items() {
            reader.route(host, route, &services, system);
        }
    }
    reader.faults(resources, system);
    reader.note_ineffective(document, system);
}

struct Reader<'a> {
    files: &'a Files,
    /// The service that the proxy is, or belongs to.
    from: String,
}

impl Reader<'_> {
    fn route(&self, host: &Node, route: &Node, services: &[(&str, String)], system: &mut System) {
        let action = route.get("route");
        let mut clusters = vec![(action.get("cluster"), None)];
        for cluster in action.at("weighted_clusters.clusters").items() {
            clusters.push((cluster.get("name"), cluster.get("weight").integer()));
        }
        let condition = route.get("match");
        for key in ["headers", "query_parameters"] {
            if condition.get(key).exists() {
                let text =
                    "applies to some requests only, and their share is unknown: it is left out";
                system.note_at(condition, text);
                return;
            }
        }
        for (cluster, weight) in clusters {
            let name = cluster.str();
            let Some((_, to)) = services.iter().find(|(known, _)| *known == name) else {
                continue;
            };
            let mut settings = route_settings(host, action, to);
            if *to != self.from {
                settings.from = Some(self.from.clone());
                system.weighted_route(&self.from, to, weight, action.origin());
                system.service(&self.from).entry = true;
            }
            system.settings.push(settings);
        }
    }

    /// Adds the calls to services that must agree to each request: for rate limits and authorization.
    fn asked_first(&self, resources: &Node, services: &[(&str, String)], system: &mut System) {
        // With the time that each has by default.
        const FILTERS: [(&str, &str); 3] = [
            ("ratelimit", "20ms"),
            ("ext_authz", "200ms"),
            ("ext_proc", "200ms"),
        ];
        for filter in resources
            .find_all("http_filters")
            .into_iter()
            .flat_map(Node::items)
        {
            let name = filter.get("name").str();
            let Some((_, default)) = FILTERS.iter().find(|(known, _)| name.ends_with(known)) else {
                continue;
            };
            let clusters = ["cluster_name", "cluster"]
                .map(|key| filter.find_all(key))
                .concat();
            let timeouts = filter.find_all("timeout");
            let named = clusters.iter().filter_map(|cluster| cluster.text());
            let mut found =
                named.filter_map(|name| services.iter().find(|(known, _)| *known == name));
            let Some((_, to)) = found.next() else {
                continue;
            };
            let mut settings = CallSettings::between(&self.from, to);
            let config = filter.get("typed_config");
            let is_strict = match config.get("failure_mode_deny") {
                deny if name.ends_with("ratelimit") => deny.is_true(),
                _ => !config.get("failure_mode_allow").is_true(),
            };
            if !is_strict {
                // If it does not answer, the request continues.
                settings.add(Slot::Fallback, "fallback: {}", filter.origin());
            }
            if let Some(timeout) = timeouts.first() {
                settings.timeout(Slot::Timeout, timeout.positive(1e9), timeout.origin());
            }
            settings.assume(Slot::Timeout, &format!("timeout: {default}"), UNSET);
            system.add_call(&self.from, to, filter.origin());
            system.settings.push(settings);
        }
    }

    /// Faults that the proxy injects into requests for its service.
    fn faults(&self, resources: &Node, system: &mut System) {
        let from = &self.from;
        system.service(from);
        for abort in resources.find_all("abort") {
            let share = percentage(abort.get("percentage"));
            system.add_fault(notation::error_fault(from, share), abort.origin());
        }
        for delay in resources.find_all("delay") {
            let share = percentage(delay.get("percentage"));
            let add = delay.get("fixed_delay").positive(1e9);
            system.add_fault(notation::delay_fault(from, add, share), delay.origin());
        }
    }

    /// Notes settings that Envoy would refuse or ignore.
    fn note_ineffective(&self, document: &Node, system: &mut System) {
        for key in [
            "thresholds",
            "access_log",
            "filters",
            "routes",
            "clusters",
            "hosts",
        ] {
            for node in document.find_all(key) {
                if !node.entries().is_empty() {
                    let text = format!(
                        "`{key}` is a map where the schema has a list: it is read as one item"
                    );
                    system.note_at(node, text);
                }
            }
        }
        for cluster in document.at("static_resources.clusters").items() {
            let text = "`hosts` is from API v2: since v3 it is `load_assignment`";
            system.note_if_set(cluster.get("hosts"), text);
        }
        let listeners = document.at("static_resources.listeners").items();
        let found = document.find_all("resource_limits");
        for (name, limits) in found
            .iter()
            .flat_map(|limits| limits.get("listener").entries())
        {
            let known = |listener: &Node| listener.get("name").text() == Some(name);
            let text = match listeners.iter().any(known) {
                true => {
                    format!("the limit of connections of the listener `{name}` has no counterpart")
                }
                false => format!("limits the listener `{name}`, which does not exist"),
            };
            system.note_at(limits, text);
        }
    }
}

fn route_settings(host: &Node, action: &Node, to: &str) -> CallSettings {
    let mut settings = CallSettings::to(to);
    let timeout = action.get("timeout");
    // A timeout of 0 turns the default off.
    if timeout.duration(1e9).is_none() {
        settings.assume(Slot::Timeout, "timeout: 15s", UNSET);
    }
    settings.timeout(Slot::Timeout, timeout.positive(1e9), timeout.origin());
    let retry = action.get("retry_policy").or(host.get("retry_policy"));
    if !retry.exists() {
        return settings;
    }
    let nanos = |key: &str| units::nanos(retry.get("retry_back_off").get(key).text()?, 1e9);
    let backoff = nanos("base_interval").map(|initial| {
        let max = nanos("max_interval").unwrap_or(10.0 * initial).max(initial);
        let keys = FlowMap::new("initial", duration(initial)).with("max", duration(max));
        FlowMap::new("exponential", keys)
    });
    let retries = retry.get("num_retries").integer().unwrap_or(1);
    let keys = FlowMap::new("preset", "envoy")
        .with("attempts", notation::attempts(retries))
        .with("retry_on", retried_outcomes(retry.get("retry_on").str()))
        .with_some("backoff", backoff);
    settings.add(Slot::Retry, format!("retry: {keys}"), retry.origin());
    let each = retry.get("per_try_timeout");
    settings.timeout(Slot::AttemptTimeout, each.positive(1e9), each.origin());
    settings
}

/// The outcomes in a model for the conditions in `x-envoy-retry-on`.
pub(super) fn retried_outcomes(conditions: &str) -> String {
    const MEANT: [(&str, &[&str]); 12] = [
        ("5xx", &["error", "unavailable", "rejected", "timeout"]),
        ("gateway-error", &["unavailable", "rejected", "timeout"]),
        ("reset", &["unavailable"]),
        ("reset-before-request", &["unavailable"]),
        ("connect-failure", &["unavailable"]),
        ("refused-stream", &["unavailable"]),
        ("unavailable", &["unavailable"]),
        ("cancelled", &["unavailable"]),
        ("retriable-4xx", &["conflict"]),
        ("deadline-exceeded", &["timeout"]),
        ("resource-exhausted", &["rejected"]),
        ("internal", &["error"]),
    ];
    let conditions = conditions.split(',').map(str::trim);
    let known =
        conditions.filter_map(|condition| MEANT.iter().find(|(known, _)| *known == condition));
    let outcomes = known.flat_map(|(_, outcomes)| outcomes.iter().copied());
    notation::outcome_list(outcomes).unwrap_or_else(|| "[unavailable]".into())
}

/// 100 if there is no value.
fn percentage(node: &Node) -> f64 {
    let scale = match node.get("denominator").text() {
        Some("TEN_THOUSAND") => 1e-2,
        Some("MILLION") => 1e-4,
        _ => 1.0,
    };
    let share = match node.get("numerator").number() {
        Some(numerator) => numerator * scale,
        None => node.number().unwrap_or(100.0),
    };
    share.clamp(0.0, 100.0)
}
