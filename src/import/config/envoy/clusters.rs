//! Envoy's clusters: the services behind them, with balancing, limits, ejection and health checks.

use super::super::notation::{self, FlowMap};
use super::super::roles::is_monitoring;
use super::super::tree::Node;
use super::Reader;
use crate::settings::{CallSettings, Slot};
use crate::system::System;

/// A limit of at least this value is meant as "no limit".
const NO_LIMIT: u32 = 1_000_000;

impl Reader<'_> {
    /// The service behind a cluster, with its settings; `None` if it only observes the system.
    pub(super) fn cluster(
        &self,
        name: &str,
        cluster: &Node,
        system: &mut System,
    ) -> Option<String> {
        let addresses = socket_addresses(cluster);
        let addresses: Vec<&str> = addresses.iter().map(|address| &**address).collect();
        let own = match *addresses {
            [only] => only.starts_with("127.0.0.1") || only.starts_with("localhost"),
            _ => false,
        };
        let to = match own && self.files.service(addresses[0]).is_none() {
            // The address is that of the sidecar's own service, which is named after the file.
            true => self.from.clone(),
            false => self.files.of_servers(&addresses, name),
        };
        if is_monitoring(&to, None) {
            let text = format!("{to} is monitoring: left out");
            system.note_at(cluster, text);
            return None;
        }
        if !own
            && !addresses.is_empty()
            && addresses
                .iter()
                .all(|address| address.starts_with("127.0.0.1:"))
        {
            let text = format!(
                "{} are instances of {to}, which listens there",
                addresses.join(", ")
            );
            system.note_at(cluster, text);
        }
        let service = system.service(&to);
        if addresses.len() > 1 {
            service.infer_instances(addresses.len(), cluster.origin());
        }
        cluster_settings(cluster, &to, system);
        Some(to)
    }
}

fn cluster_settings(cluster: &Node, to: &str, system: &mut System) {
    let balancer = cluster.get("lb_policy");
    let picks = match balancer.text().map(str::to_ascii_lowercase).as_deref() {
        Some("least_request") => "{least_requests: {choices: 2, with_replacement: true}}",
        Some("random") => "random",
        Some("ring_hash") => "{consistent_hash: {}}",
        Some("maglev") => "maglev",
        _ => "round_robin",
    };
    let origin = balancer.origin_or("Envoy's default");
    system.service(to).set("balancer", picks, origin);
    // The first threshold applies to requests of default priority.
    let thresholds = cluster.at("circuit_breakers.thresholds");
    let whole = |key: &str| thresholds.items().first()?.get(key).integer();
    let limits = limits(
        whole("max_connections"),
        whole("max_pending_requests"),
        whole("max_requests"),
    );
    match limits {
        Some(bulkhead) => {
            let mut settings = CallSettings::to(to);
            settings.add(Slot::Bulkhead, bulkhead, thresholds.origin());
            system.settings.push(settings);
            let text = "over HTTP/1 `max_connections` and `max_pending_requests` count, over HTTP/2 `max_requests`: \
                            the model uses the lowest";
            system.note_at(thresholds, text);
        }
        None if thresholds.exists() => {
            let text = "limits of a million or more count as unlimited: no bulkhead";
            system.note_at(thresholds, text);
        }
        None => {}
    }
    let detection = cluster.get("outlier_detection");
    if detection.exists() {
        let text = ejection(detection);
        system
            .service(to)
            .set("outlier_ejection", text, detection.origin());
    }
    if let Some(check) = cluster.get("health_checks").items().first() {
        let [interval, timeout] = ["interval", "timeout"].map(|key| check.get(key).positive(1e9));
        let unhealthy = check.get("unhealthy_threshold").integer().unwrap_or(3);
        let healthy = check.get("healthy_threshold").integer().unwrap_or(1);
        let interval = interval.as_deref().unwrap_or("5s");
        let text = notation::health_check(interval, timeout.as_deref(), unhealthy, healthy);
        system.service(to).set("discovery", text, check.origin());
    }
    let text = "`connect_timeout` is left out: connecting takes no time in a model";
    system.note_if_set(cluster.get("connect_timeout"), text);
}

fn ejection(detection: &Node) -> FlowMap {
    let time = |key: &str| detection.get(key).positive(1e9);
    let failures = detection.get("consecutive_5xx").integer();
    let consecutive = failures.map(|count| match count {
        0 => "none".to_owned(),
        count => count.to_string(),
    });
    FlowMap::default()
        .with_some("interval", time("interval"))
        .with_ejection_times(time("base_ejection_time"), time("max_ejection_time"))
        .with_some("consecutive", consecutive)
        .with_some(
            "max_ejection",
            detection.get("max_ejection_percent").percent(),
        )
}

/// Envoy's limits as a bulkhead. With HTTP/1.1 a request needs its own connection, and others wait for one;
/// with HTTP/2 the number of requests is limited.
pub(in crate::config) fn limits(
    connections: Option<u32>,
    pending: Option<u32>,
    requests: Option<u32>,
) -> Option<String> {
    let real = |limit: Option<u32>| limit.filter(|limit| *limit < NO_LIMIT);
    let most = real(connections).into_iter().chain(real(requests)).min()?;
    let queue = real(pending).unwrap_or(1024);
    let most = most.max(1);
    Some(format!(
        "bulkhead: {{max_concurrent: {most}, queue: {queue}}}"
    ))
}

/// `host:port` of all endpoints of a cluster.
pub(super) fn socket_addresses(cluster: &Node) -> Vec<String> {
    let address = |socket: &Node| {
        let [host, port] = ["address", "port_value"].map(|key| socket.get(key).str());
        format!("{host}:{port}")
    };
    cluster
        .find_all("socket_address")
        .into_iter()
        .map(address)
        .collect()
}
