//! The routes of Kubernetes' Gateway API (1.5): backends with their weights, timeouts and retries. What it leaves to
//! implementations is as in Istio's `conversion.go` (1.32) where that is the one, and otherwise unknown.

use super::Routes;
use super::cluster::{Cluster, namespace};
use super::istio::Istio;
use crate::document::Node;
use crate::document::Notes;
use crate::envoy::policy::{self, Conditions, Limits, Policy, Retry};
use crate::envoy::time;
use crate::kubernetes::ROUTES;
use crate::proxies::routes::{self, Layers, Route, Target};
use system::notation::{self, FlowMap, guess};
use system::{Paths, Slot, System};

/// Adds each route, for each of its parents.
pub(super) fn add<'a>(
    cluster: &Cluster<'a>,
    istio: &Istio<'_>,
    all: &mut Routes<'a>,
    system: &mut System,
) {
    let gateways = cluster.of_kind("Gateway");
    let gateways = gateways.filter(|gateway| {
        gateway
            .at("spec.gatewayClassName")
            .str()
            .starts_with("istio")
    });
    let of_istio = Vec::from_iter(gateways.map(|gateway| gateway.at("metadata.name").str()));
    let mut outside = Vec::new();
    for object in cluster.objects.nodes(&ROUTES) {
        let read = |is_istio: bool, system: &mut System| {
            let istio = is_istio.then_some(istio);
            let reader = Reader {
                object,
                cluster,
                istio,
            };
            let rules = object.at("spec.rules").items().iter();
            Vec::from_iter(rules.filter_map(|rule| reader.route(rule, system)))
        };
        // A route whose parent is a Service is for calls within a mesh.
        let parents = object.at("spec.parentRefs").items().iter();
        let (services, gateways): (Vec<_>, Vec<_>) =
            parents.partition(|parent| parent.get("kind").str() == "Service");
        for parent in &services {
            let space = parent.get("namespace").text().or(namespace(object));
            if let Some(host) = cluster.named(parent.get("name"), space, system) {
                let is_istio = cluster
                    .callers(&host)
                    .iter()
                    .any(|from| istio.routes_calls(from, &host));
                let routes = all.inside.entry(host).or_default();
                routes.extend(read(is_istio, system));
                routes::sort(routes);
            }
        }
        if !gateways.is_empty() || services.is_empty() {
            let is_istio = gateways
                .first()
                .is_some_and(|parent| of_istio.contains(&parent.get("name").str()));
            outside.extend(read(is_istio, system));
        }
    }
    routes::sort(&mut outside);
    all.outside.extend(outside);
}

struct Reader<'a> {
    object: &'a Node,
    cluster: &'a Cluster<'a>,
    /// If it is the implementation.
    istio: Option<&'a Istio<'a>>,
}

impl Reader<'_> {
    fn route<'a>(&self, rule: &'a Node, system: &mut System) -> Option<Route<'a>> {
        let paths = paths(rule, system);
        if paths.is_empty() {
            rule.dismiss_all();
            return None;
        }
        for mirror in rule.find_all("requestMirror") {
            system.note_if_set(mirror, routes::MIRRORED);
        }
        let backends = rule.get("backendRefs").items().iter();
        let targets = backends.filter_map(|backend| self.target(rule, backend, system));
        let replacement = rule.find_all("replacePrefixMatch").pop();
        let sent = |paths: Paths| match replacement {
            Some(replacement) => routes::rewritten(paths, replacement),
            None => paths,
        };
        let paths = paths.into_iter().map(sent).collect();
        Some(Route::new(rule, paths, targets.collect()))
    }

    fn target(&self, rule: &Node, backend: &Node, system: &mut System) -> Option<Target> {
        let (name, kind) = (backend.get("name"), backend.get("kind").text());
        if let Some(kind) = kind.filter(|kind| *kind != "Service") {
            system.note_at(
                backend,
                format!("a backend of the kind `{kind}` is left out"),
            );
            return None;
        }
        let space = backend.get("namespace").text().or(namespace(self.object));
        let service = self.cluster.named(name, space, system)?;
        let layers = match self.istio {
            Some(istio) => {
                let policy = in_istio(rule, istio, system);
                istio.target(&service, None, &policy, system).layers
            }
            None => as_specified(rule, system),
        };
        Some(Target {
            labels: self.cluster.selector(name.str(), &service),
            weight: Some(backend.get("weight").integer().unwrap_or(1)),
            ..Target::new(&service, layers)
        })
    }
}

/// The paths of the requests that a rule is for.
fn paths(rule: &Node, system: &mut System) -> Vec<Paths> {
    let conditions = rule.get("matches").items();
    if conditions.is_empty() {
        return vec![Paths::all()];
    }
    let mut paths = Vec::new();
    for condition in conditions {
        let mut others = ["headers", "queryParams"].into_iter();
        if let Some(key) = others.find(|key| !condition.get(key).items().is_empty()) {
            system.doubt_if_set(condition, routes::conditional(key));
            continue;
        }
        // For HTTP it is a word such as `GET`, which is listed as left out; for gRPC a map.
        let method = condition.get("method");
        let value = condition.at("path.value").str();
        paths.push(
            match (method.get("method").text(), condition.at("path.type").str()) {
                (Some(name), _) => Paths::Pattern(format!("/{name}$")),
                (_, "Exact") => Paths::Exact(value.to_owned()),
                (_, "RegularExpression") => routes::matching(value),
                _ => routes::beginning(value),
            },
        );
    }
    paths
}

fn timeouts(rule: &Node) -> Policy {
    Policy {
        timeout: time(rule.at("timeouts.request")),
        attempt_timeout: time(rule.at("timeouts.backendRequest")),
        ..Policy::default()
    }
}

/// The outcomes for these conditions of Envoy's, and for the status codes of a rule's `retry`.
fn outcomes(retry: &Node, conditions: &str, system: &mut System) -> Option<String> {
    let mut conditions = Conditions::named(conditions);
    conditions.add_statuses(retry.get("codes").texts());
    conditions.outcomes(retry, system)
}

/// What any implementation should do: `attempts` counts retries, which follow failed connections and timeouts, too.
fn as_specified(rule: &Node, system: &mut System) -> Layers {
    let policy = timeouts(rule);
    if !rule.get("timeouts").exists() {
        let text = "sets no timeout, and the gateway's own is unknown: the model has none";
        system.note_at(rule, text);
    }
    let mut layers = policy.layers(&Limits::default());
    let retry = rule.get("retry");
    if retry.exists() {
        let attempts = retry.get("attempts").integer().map(notation::attempts);
        let unknown = || guess::between(3, 2, 4, "the gateway's default for retry.attempts");
        let keys = FlowMap::new(
            "attempts",
            attempts.map_or_else(unknown, |count| count.to_string()),
        )
        .with_some("retry_on", outcomes(retry, "reset", system))
        .with_some("backoff", time(retry.get("backoff")).map(|time| time.value));
        let layer = retry.declares(format!("retry: {keys}"));
        layers.push((Slot::ProxyRetry, layer));
    }
    layers
}

/// Istio does not retry timeouts, and has its usual retries where a rule has none.
fn in_istio(rule: &Node, istio: &Istio<'_>, system: &mut System) -> Policy {
    let (retry, own) = (rule.get("retry"), timeouts(rule));
    if !retry.exists() {
        return Policy {
            timeout: own.attempt_timeout.or(own.timeout),
            ..istio.default_policy(system)
        };
    }
    let retry = Retry {
        retries: retry.get("attempts").integer(),
        on: outcomes(retry, "connect-failure", system),
        backoff: policy::backoff(retry.get("backoff"), None),
        ..Retry::preset("istio", retry.origin())
    };
    Policy {
        retry: Some(retry),
        ..own
    }
}
