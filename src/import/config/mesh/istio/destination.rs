//! DestinationRule: versions of a service, limits, ejection and balancing (`cluster_traffic_policy.go`).

use super::by_default;
use super::locality::{self, Locality};
use crate::document::Node;
use crate::document::Notes;
use crate::document::Sites;
use crate::envoy::ejection::Consecutive;
use crate::envoy::policy::{self, Limits, Protocol, Thresholds};
use crate::envoy::time;
use crate::kubernetes;
use crate::mesh::cluster::{Cluster, namespace};
use crate::proxies::routes::Labels;
use sorted::{Order, SortedMap};
use system::notation::{Balancer, FlowMap, MAX_COUNT};
use system::{Origin, System};

/// What an export may add to a rule.
pub(super) fn add_sites(service: &str, rule: &Node, system: &mut System) {
    let starts = ["", "spec.trafficPolicy.connectionPool."];
    system.allow_below(service, rule, starts, &super::keys::POOL);
    let ejection = [
        ("panic_threshold", "minHealthPercent: {%}"),
        ("consecutive", "consecutive5xxErrors: {}"),
        ("interval", "interval: {time}"),
        ("base_ejection_time", "baseEjectionTime: {time}"),
        ("max_ejection", "maxEjectionPercent: {%}"),
    ];
    let starts = ["outlier_ejection.", "spec.trafficPolicy.outlierDetection."];
    system.allow_below(service, rule, starts, &ejection);
    let (path, kinds) = (
        "spec.trafficPolicy.loadBalancer.simple",
        ["ROUND_ROBIN", "LEAST_REQUEST", "RANDOM"],
    );
    system.allow_switch(service, rule, "balancer", path, &kinds);
    for value in ["balancer", "outlier_ejection"] {
        system.allow_switch(service, rule, value, locality::SWITCH, &["false"]);
    }
}

pub(super) struct Destinations<'a> {
    cluster: &'a Cluster<'a>,
    /// The rules for one service, by its name.
    rules: SortedMap<String, Vec<&'a Node>>,
    /// The rules for all hosts with an ending, the longest first.
    wildcards: Vec<(&'a str, &'a Node)>,
}

/// The parts of traffic policies that apply to calls to a service.
pub(super) struct Traffic<'a> {
    pool: Option<&'a Node>,
    detection: Option<&'a Node>,
    balancer: Option<&'a Node>,
    budget: Option<&'a Node>,
    pub(super) protocol: Protocol,
}

impl<'a> Destinations<'a> {
    pub(super) fn new(cluster: &'a Cluster<'a>, system: &mut System) -> Self {
        let (mut rules, mut wildcards) = (SortedMap::<_, Vec<_>>::new(), Vec::new());
        for rule in cluster.of_kind("DestinationRule") {
            let host = rule.at("spec.host");
            if rule.at("spec.workloadSelector").exists() {
                let text = "is for some callers only (`workloadSelector`): it is left out";
                system.doubt_if_set(rule, text);
            } else if let (Some(ending), None) = (
                host.str().strip_prefix('*'),
                cluster.files.hosts.get(host.str()),
            ) {
                wildcards.push((ending, rule));
            } else if let Some(to) = cluster.named(host, namespace(rule), system) {
                if rules.contains_key(&to) {
                    let text = format!(
                        "another DestinationRule is for {to}: Istio merges them, and the first traffic policy applies"
                    );
                    system.note_at(rule, text);
                }
                note_empty_subsets(rule, &to, cluster, system);
                rules.entry(to).or_default().push(rule);
            } else {
                rule.dismiss_all();
            }
        }
        wildcards.order_by_key(|(ending, _)| std::cmp::Reverse(ending.len()));
        Self {
            cluster,
            rules,
            wildcards,
        }
    }

    fn of(&self, service: &str) -> impl Iterator<Item = &'a Node> {
        self.rules.get(service).into_iter().flatten().copied()
    }

    /// The first rule that names a service.
    pub(super) fn rule(&self, service: &str) -> Option<&'a Node> {
        self.of(service).next()
    }

    /// The rule whose traffic policy applies, or would: one in an earlier rule would hide it.
    pub(super) fn ruling(&self, service: &str) -> Option<&'a Node> {
        let has_policy = |rule: &&Node| !rule.at("spec.trafficPolicy").entries().is_empty();
        self.of(service).find(has_policy).or(self.rule(service))
    }

    fn wildcard(&self, service: &str) -> Option<&'a Node> {
        let object = self.cluster.object(service)?;
        let name = object.at("metadata.name").str();
        let found = self.wildcards.iter().find(|(ending, rule)| {
            let space = namespace(object).or(namespace(rule)).unwrap_or("default");
            format!("{name}.{space}.svc.cluster.local").ends_with(ending)
        });
        found.map(|(_, rule)| *rule)
    }

    fn subset(&self, service: &str, name: &str) -> Option<&'a Node> {
        let mut subsets = (self.of(service)).flat_map(|rule| rule.at("spec.subsets").items());
        subsets.find(|subset| subset.get("name").str() == name)
    }

    pub(super) fn has_subset(&self, service: &str, name: &str) -> bool {
        self.subset(service, name).is_some()
    }

    /// The labels of the pods in a subset.
    pub(super) fn labels(&self, service: &str, subset: Option<&str>) -> Labels {
        let labels = |name: &str| match self.subset(service, name) {
            Some(subset) => kubernetes::labels(subset.get("labels")),
            None => vec![("version".into(), name.into())],
        };
        subset.map(labels).unwrap_or_default()
    }

    /// A subset's policy replaces the parts that it has, and a port's policy all of them (`MergeSubsetTrafficPolicy`).
    pub(super) fn traffic(&self, service: &str, subset: Option<&str>) -> Traffic<'a> {
        let port = self
            .cluster
            .port(service)
            .map(|port| port.get("port").str());
        let of_port = |policy: &'a Node| {
            let mut ports = policy.get("portLevelSettings").items().iter();
            ports.find(|own| port.is_none_or(|port| own.at("port.number").str() == port))
        };
        let rules = self.rule(service).is_none().then(|| self.wildcard(service));
        let rules = self.of(service).chain(rules.flatten());
        let mut policies = rules.map(|rule| rule.at("spec.trafficPolicy"));
        let whole = policies.find(|policy| policy.exists());
        let whole = whole.map(|policy| of_port(policy).unwrap_or(policy));
        let own = subset.and_then(|name| self.subset(service, name));
        let own = own.map(|subset| subset.get("trafficPolicy"));
        let policies = own
            .and_then(of_port)
            .map_or([own, whole], |port| [Some(port), None]);
        let part = |key: &str| {
            let mut parts = policies.into_iter().flatten().map(|policy| policy.get(key));
            parts.find(|part| part.exists())
        };
        let pool = part("connectionPool");
        let is_upgraded =
            pool.is_some_and(|pool| pool.at("http.h2UpgradePolicy").str() == "UPGRADE");
        let protocol = self.cluster.protocol(service).unwrap_or(Protocol::Http1);
        Traffic {
            pool,
            detection: part("outlierDetection"),
            balancer: part("loadBalancer"),
            budget: part("retryBudget"),
            protocol: if is_upgraded {
                Protocol::Http2
            } else {
                protocol
            },
        }
    }
}

impl Traffic<'_> {
    pub(super) fn is_hashed(&self) -> bool {
        (self.balancer).is_some_and(|balancer| balancer.get("consistentHash").exists())
    }

    /// Istio has no limit where a rule has none, or 0.
    pub(super) fn limits(&self, service: &str, system: &mut System) -> Limits {
        let limit = |path: &str| self.pool?.at(path).integer().filter(|limit| *limit > 0);
        let thresholds = Thresholds {
            connections: limit("tcp.maxConnections").unwrap_or(MAX_COUNT),
            pending: limit("http.http1MaxPendingRequests").unwrap_or(MAX_COUNT),
            requests: limit("http.http2MaxRequests").unwrap_or(MAX_COUNT),
        };
        let instances = system.service(service).instances.as_ref();
        let hosts = instances.map_or(1, |instances| instances.value);
        let bulkhead = thresholds
            .bulkhead(self.protocol, Some(hosts))
            .zip(self.pool);
        let budget = self.budget.map(|budget| {
            let least = budget.get("minRetryConcurrency").integer();
            let percent = budget.get("percent").number().unwrap_or(20.0);
            policy::budget(percent, least.filter(|least| *least > 0).unwrap_or(3))
        });
        let retries = limit("http.maxRetries").map(|most| policy::budget(0.0, most));
        if let Some(pool) = self.pool {
            self.note_pool(pool, system);
        }
        Limits {
            bulkhead: bulkhead.map(|(keys, pool)| pool.declares(format!("bulkhead: {keys}"))),
            of_callee: None,
            budget: budget.or(retries),
        }
    }

    fn note_pool(&self, pool: &Node, system: &mut System) {
        let connections = pool.at("tcp.maxConnections");
        policy::doubt_connect_timeout(pool.at("tcp.connectTimeout"), "10s", system);
        let mut reasons = vec![(
            "http.maxRequestsPerConnection",
            "a model's connections cost nothing",
        )];
        if self.protocol == Protocol::Http2 {
            let why = "with HTTP/2 one connection carries all requests";
            reasons.extend([
                ("tcp.maxConnections", why),
                ("http.http1MaxPendingRequests", why),
            ]);
        } else if !connections.exists() {
            let why = "requests wait only above `tcp.maxConnections`, or while a connection opens";
            reasons.push(("http.http1MaxPendingRequests", why));
        }
        for (key, why) in reasons {
            system.note_if_set(pool.at(key), format!("`{key}` is left out: {why}"));
        }
    }

    /// Sets how callers choose among the instances of a service. A model has one way for all: the first is kept.
    pub(super) fn add_to(&self, service: &str, locality: &Locality, system: &mut System) {
        let ejection = self
            .detection
            .map(|node| (ejection(node, system).to_string(), node.origin()));
        // Hosts outside of the mesh are in no zone.
        let detection = self
            .detection
            .filter(|_| system.service(service).get("external").is_none());
        let kind = self.balancer_kind();
        let local = locality.cause(self.balancer, detection, kind.is_some(), system);
        let balancer = kind.map(|kind| self.balancer(kind, local));
        for (key, value) in [("balancer", balancer), ("outlier_ejection", ejection)] {
            let Some((text, origin)) = value else {
                continue;
            };
            let known = system.service(service);
            match (known.declared(key), origin) {
                (None, origin) => known.set(key, text, origin),
                (Some(other), Origin::Declared(place)) if other != text => {
                    let text =
                        format!("{service} already has another `{key}`, which the model keeps");
                    system.doubt(place, text);
                }
                (Some(_), _) => {}
            }
        }
    }

    /// `None` where connections are balanced, not requests.
    fn balancer_kind(&self) -> Option<Balancer<'static>> {
        if self.protocol == Protocol::Tcp {
            return None;
        }
        let Some(node) = self.balancer else {
            return Some(Balancer::least_of(2));
        };
        Some(match node.get("simple").str() {
            _ if node.at("consistentHash.maglev").exists() => Balancer::plain("maglev"),
            _ if self.is_hashed() => Balancer::plain("consistent_hash"),
            "ROUND_ROBIN" => Balancer::plain("round_robin"),
            "RANDOM" => Balancer::plain("random"),
            // The connection goes where Kubernetes sends it.
            "PASSTHROUGH" => return None,
            _ => Balancer::least_of(2),
        })
    }

    /// `local` is the setting that keeps calls in their zones, if one does.
    fn balancer(&self, mut kind: Balancer<'_>, local: Option<&Node>) -> (String, Origin) {
        let warmup = self.balancer.and_then(|node| {
            time(
                node.at("warmup.duration")
                    .or(node.get("warmupDurationSecs")),
            )
        });
        let warmup = warmup.filter(|_| kind.starts_slowly());
        if local.is_some() {
            kind = Balancer("priority", FlowMap::new("within", kind).to_string());
        }
        let keys = kind
            .with_preset("envoy")
            .with_some("slow_start", warmup.map(|time| time.value));
        (
            keys.to_string(),
            self.balancer
                .or(local)
                .map_or_else(by_default, Node::origin),
        )
    }
}

fn note_empty_subsets(rule: &Node, to: &str, cluster: &Cluster<'_>, system: &mut System) {
    let versions = cluster.files.versions_of(to);
    for subset in rule.at("spec.subsets").items() {
        let labels = kubernetes::labels(subset.get("labels"));
        let has = |pods: &Labels| labels.iter().all(|label| pods.contains(label));
        if !versions.is_empty() && !versions.iter().any(|version| has(&version.labels)) {
            let name = subset.get("name").str();
            system.note_at(
                subset,
                format!("no pods have the labels of version `{name}`"),
            );
        }
    }
}

fn ejection(detection: &Node, system: &mut System) -> FlowMap {
    let text =
        "Istio no longer reads `consecutiveErrors`: it is now `consecutive5xxErrors`, 5 by default";
    system.note_if_set(detection.get("consecutiveErrors"), text);
    let whole = |key: &str| detection.get(key).integer();
    let is_split = detection.get("splitExternalLocalOriginErrors").is_true();
    let local = whole("consecutiveLocalOriginFailures").filter(|count| *count > 0);
    let consecutive = Consecutive {
        any: whole("consecutive5xxErrors").unwrap_or(5),
        gateway: whole("consecutiveGatewayErrors").unwrap_or(0),
        local: is_split.then_some(local.unwrap_or(5)),
    };
    let span = |key: &str| time(detection.get(key)).map(|time| time.value);
    // Istio takes 0 for "not set".
    let share = |key: &str| detection.get(key).percent().filter(|share| share != "0%");
    consecutive
        .add(FlowMap::new("preset", "istio"), detection, system)
        .with_some("interval", span("interval"))
        .with_ejection_times(span("baseEjectionTime"), None)
        .with_some("max_ejection", share("maxEjectionPercent"))
        .with_some("panic_threshold", share("minHealthPercent"))
}
