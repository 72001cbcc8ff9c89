//! Envoy's clusters: the services behind them, with balancing, limits, ejection and health checks.

use super::policy::{self, Limits, Policy, Protocol, Thresholds};
use super::{by_default, ejection, time};
use crate::document::Node;
use crate::document::Notes;
use crate::document::Sites;
use crate::files::{Files, is_loopback};
use crate::parts::Backend;
use crate::proxies::routes::Layers;
use sorted::Order;
use system::checks::{CheckKind, GRPC_HEALTH_PATH, ONLY_CONNECTS};
use system::notation::{self, Balancer, FlowMap};
use system::roles::is_monitoring;
use system::{Sourced, System};

/// What an export may add to a cluster, and to its `outlier_detection`.
fn add_sites(service: &str, cluster: &Node, system: &mut System) {
    let choices = "least_request_lb_config.choice_count: {}";
    let panic = "common_lb_config.healthy_panic_threshold.value: {%}";
    let balancing = [
        ("balancer.least_requests.choices", choices),
        ("outlier_ejection.panic_threshold", panic),
        ("discovery.health_check.panic_threshold", panic),
    ];
    system.allow_keys(service, cluster, &balancing);
    let starts = ["", "circuit_breakers.thresholds[]."];
    system.allow_below(service, cluster, starts, &super::keys::LIMITS);
    let ejection = [
        ("consecutive", "consecutive_5xx: {}"),
        ("interval", "interval: {seconds}"),
        ("base_ejection_time", "base_ejection_time: {seconds}"),
        ("max_ejection", "max_ejection_percent: {%}"),
    ];
    system.allow_below(
        service,
        cluster,
        ["outlier_ejection.", "outlier_detection."],
        &ejection,
    );
    system.allow_switch(
        service,
        cluster,
        "outlier_ejection.preset",
        "outlier_detection.consecutive_5xx",
        &["5"],
    );
    let starts = [
        "retry.budget.envoy.",
        "circuit_breakers.thresholds[].retry_budget.",
    ];
    system.allow_below(service, cluster, starts, super::keys::BUDGET);
    let policies = [
        "ROUND_ROBIN",
        "LEAST_REQUEST",
        "RANDOM",
        "RING_HASH",
        "MAGLEV",
    ];
    system.allow_switch(service, cluster, "balancer", "lb_policy", &policies);
}

pub(super) struct Cluster<'a> {
    node: &'a Node,
    pub(super) name: &'a str,
    pub(super) service: String,
    pub(super) limits: Limits,
    /// Whether each endpoint is one instance of the service.
    lists_instances: bool,
}

impl<'a> Cluster<'a> {
    /// Adds the service behind a cluster of the proxy `from`; `None` if it only observes the system.
    pub(super) fn read(
        node: &'a Node,
        from: &str,
        files: &Files,
        system: &mut System,
    ) -> Option<Self> {
        let name = node.get("name").str();
        let addresses = socket_addresses(node);
        let addresses: Vec<&str> = addresses.iter().map(|address| &**address).collect();
        let backend = Backend {
            proxy: from,
            name,
            addresses: &addresses,
            place: node,
        };
        let is_alone = |address| match files.beside(from) {
            Some(services) => services.len() == 1,
            None => files.service(address).is_none(),
        };
        let service = match *addresses {
            // The address is that of the sidecar's own service.
            [only] if is_loopback(only) && is_alone(only) => backend.own_service(files, system),
            _ => backend.service(files, system),
        };
        if is_monitoring(&service, None) {
            system.note_if_set(node, format!("{service} is monitoring: left out"));
            return None;
        }
        let is_own = |address: &&str| files.service(address).is_none_or(|own| own == service);
        let stated = system.service(&service).instances.as_ref();
        let lists_instances = stated.is_none_or(|count| {
            count.value as usize == addresses.len() && addresses.iter().all(is_own)
        });
        if addresses.len() > 1 {
            if addresses.iter().all(|address| is_loopback(address)) {
                let addresses = addresses.join(", ");
                let text = format!("{addresses} are instances of {service}, which listens there");
                system.note_at(node, text);
            }
            let known = system.service(&service);
            known.infer_instances(addresses.len(), node.origin());
        }
        add_sites(&service, node, system);
        let known = system.service(&service).instances.as_ref();
        let hosts = (service != from).then(|| known.map_or(1, |instances| instances.value));
        let cluster = Self {
            limits: limits(node, protocol(node), hosts),
            node,
            name,
            service,
            lists_instances,
        };
        // A sidecar has one server, and does not choose among the instances of its service.
        if cluster.service == from {
            node.dismiss("lb_policy");
            cluster.add_own_ejection(system);
        } else {
            cluster.add_balancer(system);
            cluster.add_health(system);
        }
        cluster.note_left_out(system);
        Some(cluster)
    }

    /// Balances connections instead of requests, as this TCP proxy does. Returns the layers of its calls.
    pub(super) fn for_connections(&self, proxy: &Node, system: &mut System) -> Layers {
        let text = "passes on connections, whose number no file gives: the model balances requests, as if each had its own";
        system.note_at(proxy, text);
        Policy::default().layers(&limits(self.node, Protocol::Tcp, Some(1)))
    }

    fn add_balancer(&self, system: &mut System) {
        // The newer form is a list of extensions, of which the first is used.
        let policies = self.node.at("load_balancing_policy.policies").items();
        let extension = (policies.first()).map(|policy| policy.get("typed_extension_config"));
        let named = extension.map_or(self.node.get("lb_policy"), |newer| newer.get("name"));
        let name = named.str().to_ascii_lowercase();
        let name = name.rsplit('.').next().filter(|name| !name.is_empty());
        let name = name.unwrap_or("round_robin");
        let older = self.node.get(&format!("{name}_lb_config"));
        let settings = extension.map_or(older, |newer| newer.get("typed_config"));
        let weights = weights(self.node);
        let is_weighted = weights.iter().any(|weight| *weight != weights[0]);
        let kind = match name {
            "round_robin" if is_weighted => Balancer::weighted(&weights),
            "least_request" => {
                let choices = settings.get("choice_count").count().unwrap_or(2);
                Balancer::weighted_least_of(choices, is_weighted.then_some(&weights))
            }
            "ring_hash" => Balancer::plain("consistent_hash"),
            "round_robin" | "random" | "maglev" => Balancer::plain(name),
            other => {
                let text =
                    format!("the balancer `{other}` has no counterpart: the model picks at random");
                system.doubt_if_set(named, text);
                Balancer::plain("random")
            }
        };
        let origin = match (named.exists(), is_weighted || settings.exists()) {
            (true, _) => named.origin(),
            (false, true) => self.node.origin(),
            (false, false) => by_default(),
        };
        let window = time(settings.at("slow_start_config.slow_start_window"));
        let window = window.filter(|_| kind.starts_slowly());
        let merge = self.node.at("common_lb_config.update_merge_window");
        let text = (self.failover(&kind, system).unwrap_or(kind))
            .with_preset("envoy")
            .with_some("slow_start", window.map(|time| time.value))
            .with_some(
                "merge_window",
                merge
                    .exists()
                    .then(|| time(merge).map_or("0s".into(), |time| time.value)),
            );
        system.set(&self.service, "balancer", text, origin);
    }

    /// The balancer `priority` around that of each level, if the endpoints have several priorities.
    fn failover(&self, within: &Balancer<'_>, system: &mut System) -> Option<Balancer<'static>> {
        let assignment = self.node.get("load_assignment");
        let factor = assignment.at("policy.overprovisioning_factor").count();
        let groups = groups(self.node);
        let first = priority(groups.first()?);
        let (primary, backup) =
            groups.split_at(groups.partition_point(|group| priority(group) == first));
        let second = priority(backup.first()?);
        if !self.lists_instances {
            let text = "these endpoints take over when too few others are healthy: they are left out, as other files give the service other instances";
            system.doubt_if_set(backup[0], text);
            return None;
        }
        for group in backup.iter().filter(|group| priority(group) > second) {
            let text = "a model has two priorities: these endpoints share the second";
            system.doubt_if_set(group.get("priority"), text);
        }
        let sizes = primary
            .iter()
            .map(|group| group.get("lb_endpoints").items().len());
        let keys = FlowMap::new("primaries", sizes.sum::<usize>())
            .with_some("overflow", factor.map(|percent| format!("{percent}%")))
            .with("within", within);
        Some(Balancer("priority", keys.to_string()))
    }

    fn panic_threshold(&self) -> Option<String> {
        let threshold = self.node.at("common_lb_config.healthy_panic_threshold");
        let share = || threshold.get("value").percent().unwrap_or("0%".into());
        threshold.exists().then(share)
    }

    /// Without panic, a sidecar can eject its only server. In the model, the callers of the service do that.
    fn add_own_ejection(&self, system: &mut System) {
        let (detection, panic) = (self.node.get("outlier_detection"), self.panic_threshold());
        if !detection.exists() || panic.as_deref() != Some("0%") {
            return;
        }
        let service = system.service(&self.service);
        if service
            .instances
            .as_ref()
            .is_some_and(|count| count.value > 1)
        {
            let text = "each sidecar may eject its own server, and then fails its requests: that is left out";
            return system.doubt_at(detection, text);
        }
        service.set(
            "balancer",
            FlowMap::new("preset", "envoy"),
            detection.origin(),
        );
        let keys = ejection::read(detection, panic, system);
        system.set(&self.service, "outlier_ejection", keys, detection.origin());
    }

    /// Adds outlier detection and health checks.
    fn add_health(&self, system: &mut System) {
        let panic = self.panic_threshold();
        let detection = self.node.get("outlier_detection");
        if detection.exists() {
            let text = ejection::read(detection, panic.clone(), system);
            system.set(&self.service, "outlier_ejection", text, detection.origin());
        }
        let Some(check) = self.node.get("health_checks").items().first() else {
            return;
        };
        let [interval, timeout] = ["interval", "timeout"].map(|key| time(check.get(key)));
        let [unhealthy, healthy] =
            ["unhealthy_threshold", "healthy_threshold"].map(|key| check.get(key).integer());
        let (Some(interval), Some(timeout), Some(unhealthy), Some(healthy)) =
            (interval, timeout, unhealthy, healthy)
        else {
            let text = "Envoy refuses a health check that lacks `interval`, `timeout`, `unhealthy_threshold` or \
                        `healthy_threshold`: it is left out";
            return system.note_at(check, text);
        };
        let keys =
            notation::sequential_probes(&interval.value, Some(&timeout.value), unhealthy, healthy)
                .with("panic_threshold", panic.as_deref().unwrap_or("50%"));
        let tcp = check.get("tcp_health_check");
        if tcp.exists() && tcp.get("receive").items().is_empty() {
            system.doubt_at(tcp, ONLY_CONNECTS);
        }
        let service = system.service(&self.service);
        let grpc = check.get("grpc_health_check").exists();
        let path = check.at("http_health_check.path").text();
        let path = path.or(grpc.then_some(GRPC_HEALTH_PATH));
        service.keeps_balancer =
            super::nanos(check.get("timeout")) > super::nanos(check.get("interval"));
        service.set_check(CheckKind::Proxy, keys, path, check.origin());
    }

    fn note_left_out(&self, system: &mut System) {
        if self.limits.bulkhead.is_none() && self.limits.of_callee.is_none() {
            let text = "limits of a million or more count as unlimited: no bulkhead";
            system.note_at(self.node.get("circuit_breakers"), text);
        }
        policy::doubt_connect_timeout(self.node.get("connect_timeout"), "5s", system);
        let text = "`hosts` is from API v2: since v3 it is `load_assignment`";
        system.note_if_set(self.node.get("hosts"), text);
    }
}

fn protocol(cluster: &Node) -> Protocol {
    // With the other two ways to choose, the protocol is that of the client, or is negotiated.
    let explicit = cluster.find_all("explicit_http_config");
    let mut places = explicit.into_iter().chain([cluster]);
    if places.any(|place| place.get("http2_protocol_options").exists()) {
        Protocol::Http2
    } else {
        Protocol::Http1
    }
}

/// The first thresholds for requests of default priority (`circuit_breaker.proto`).
fn thresholds(cluster: &Node) -> Option<&Node> {
    let mut all = cluster.at("circuit_breakers.thresholds").items().iter();
    all.find(|set| !set.get("priority").str().eq_ignore_ascii_case("high"))
}

/// `hosts` is `None` for the one server beside a sidecar.
fn limits(cluster: &Node, protocol: Protocol, hosts: Option<u32>) -> Limits {
    let missing = Node::default();
    let set = thresholds(cluster).unwrap_or(&missing);
    let limits = ["max_connections", "max_pending_requests", "max_requests"];
    let limits = limits.map(|key| set.get(key).integer());
    let [connections, pending, requests] = limits.map(|limit| limit.unwrap_or(1024));
    let thresholds = Thresholds {
        connections,
        pending,
        requests,
    };
    let is_set = limits.iter().any(Option::is_some);
    let origin = if is_set { set.origin() } else { by_default() };
    let (budget, retries) = (set.get("retry_budget"), set.get("max_retries").integer());
    let budget = budget.exists().then(|| {
        let percent = budget.at("budget_percent.value").number();
        let least = budget.get("min_retry_concurrency").integer();
        policy::budget(percent.unwrap_or(20.0), least.unwrap_or(3))
    });
    let keys = thresholds.bulkhead(protocol, hosts);
    let layer = |keys: FlowMap| Sourced::new(format!("bulkhead: {keys}"), origin);
    let (bulkhead, of_callee) = match hosts {
        Some(_) => (keys.map(layer), None),
        None => (None, keys.map(|keys| layer(keys.with("scope", "instance")))),
    };
    Limits {
        bulkhead,
        of_callee,
        budget: budget.or(retries.map(|most| policy::budget(0.0, most))),
    }
}

fn priority(group: &Node) -> u32 {
    group.get("priority").integer().unwrap_or(0)
}

/// The groups that have endpoints, by priority.
fn groups(cluster: &Node) -> Vec<&Node> {
    let mut groups = Vec::from_iter(cluster.at("load_assignment.endpoints").items());
    groups.retain(|group| !group.get("lb_endpoints").items().is_empty());
    groups.order_by_key(|group| priority(group));
    groups
}

/// All endpoints, by priority.
fn endpoints(cluster: &Node) -> Vec<&Node> {
    let groups = groups(cluster).into_iter();
    let endpoints = groups.flat_map(|group| group.get("lb_endpoints").items());
    endpoints.chain(cluster.get("hosts").items()).collect()
}

fn weights(cluster: &Node) -> Vec<u32> {
    let weight = |endpoint: &Node| endpoint.get("load_balancing_weight").count().unwrap_or(1);
    endpoints(cluster).into_iter().map(weight).collect()
}

/// `host:port` of those endpoints, or the path of their socket.
pub(super) fn socket_addresses(cluster: &Node) -> Vec<String> {
    let address = |endpoint: &Node| {
        let address = endpoint.at("endpoint.address").or(endpoint);
        let socket = address.get("socket_address");
        let port = socket.get("port_value").str();
        let host = socket.get("address").text();
        let path = address.at("pipe.path").text().map(str::to_owned);
        host.map(|host| format!("{host}:{port}")).or(path)
    };
    endpoints(cluster).into_iter().filter_map(address).collect()
}
