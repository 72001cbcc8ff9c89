//! Envoy's configuration, APIs v2 and v3 (data-plane-api 84e8436, Envoy 1.37): listeners and their routes.

mod admission;
mod clusters;
pub(super) mod dump;
pub(super) mod ejection;
mod filters;
pub mod keys;
mod left_out;
pub(super) mod policy;

use super::document::{Node, Value};
use super::files::{Files, Proxy};
use super::proxies::routes::{self, Route, Target};
use crate::document::Notes;
use crate::document::Sites;
use clusters::{Cluster, socket_addresses};
use policy::{Conditions, Policy, Retry};
use system::notation::{Words, duration, names, units};
use system::{CallSettings, Origin, Paths, Sourced, System};

/// The origin of what the configuration does not set.
fn by_default() -> Origin {
    Origin::Default("Envoy 1.37".into())
}

/// A document with `max_requests` for `maxRequests`: protobuf's JSON has both spellings.
pub(super) fn in_snake_case(document: &Node) -> Node {
    let mut document = document.clone();
    document.walk_mut(&mut |node| {
        let Value::Map(entries) = &mut node.value else {
            return;
        };
        // Other keys are the names of filters and of headers.
        for (key, _) in entries
            .iter_mut()
            .filter(|(key, _)| key.chars().all(char::is_alphanumeric))
        {
            let letters = key
                .chars()
                .flat_map(|c| c.is_ascii_uppercase().then_some('_').into_iter().chain([c]));
            *key = letters
                .collect::<String>()
                .to_ascii_lowercase()
                .replace("consecutive5", "consecutive_5");
        }
    });
    document
}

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
    super::illegal::envoy(document, system);
    // The proxy may call itself after the service beside which it runs.
    let own = document.at("node.cluster").text();
    let known = files
        .reader(file)
        .or(own.and_then(|name| files.service(name)));
    let from = (known.map(str::to_owned).or(own.map(names::service)))
        .unwrap_or_else(|| files.configured_service(file, system));
    let resources = document.get("static_resources");
    let clusters = resources.get("clusters").items().iter();
    let clusters = clusters.filter_map(|node| Cluster::read(node, &from, files, system));
    let reader = Reader {
        clusters: clusters.collect(),
        from: &from,
    };
    system.service(&from);
    let mut routes = Vec::new();
    for listener in resources.get("listeners").items() {
        reader.filters(listener, system);
        for host in virtual_hosts(listener) {
            reader.routes(host, &mut routes, system);
        }
        reader.network_filters(listener, &mut routes, system);
    }
    reader.add(routes, system);
    left_out::note(document, system);
}

struct Reader<'a> {
    /// The service that the proxy is, or belongs to.
    from: &'a str,
    clusters: Vec<Cluster<'a>>,
}

impl<'a> Reader<'a> {
    fn cluster(&self, name: &Node) -> Option<&Cluster<'a>> {
        let name = name.text()?;
        self.clusters.iter().find(|cluster| cluster.name == name)
    }

    /// The clusters to which a route or a TCP proxy sends requests, each with its weight.
    fn targets(&self, action: &Node, policy: &Policy) -> Vec<Target> {
        let mut named = vec![(action.get("cluster"), None)];
        for cluster in action.at("weighted_clusters.clusters").items() {
            let weight = cluster.get("weight").integer().unwrap_or(0);
            named.push((cluster.get("name"), Some(weight)));
        }
        let target = |(name, weight)| {
            let cluster = self.cluster(name)?;
            let target = Target::new(&cluster.service, policy.layers(&cluster.limits));
            Some(Target { weight, ..target })
        };
        named.into_iter().filter_map(target).collect()
    }

    /// Adds the routes of a virtual host, of which the first that matches a request applies.
    fn routes(&self, host: &'a Node, routes: &mut Vec<Route<'a>>, system: &mut System) {
        let mut is_closed = false;
        for node in host.get("routes").items() {
            if is_closed {
                system.note_if_set(node, routes::UNREACHABLE);
                continue;
            }
            let (condition, action) = (node.get("match"), node.get("route"));
            if let Some(key) = other_condition(condition) {
                system.doubt_if_set(node, routes::conditional(key));
                continue;
            }
            let path = path(condition);
            is_closed = path == Paths::all();
            system.doubt_if_set(action.get("request_mirror_policies"), routes::MIRRORED);
            let policy = route_policy(host, action, system);
            let targets = self.targets(action, &policy);
            for Target { service, .. } in &targets {
                system.allow_keys(service, action, keys::TIMEOUT);
                let retry = action.get("retry_policy").or(host.get("retry_policy"));
                system.allow_keys(service, retry, &keys::RETRY);
                system.allow_keys(service, retry, keys::REPICKS);
                system.allow_switch(
                    service,
                    retry,
                    "retry.repicks",
                    "retry_host_predicate",
                    &[keys::PREVIOUS_HOSTS],
                );
                let (map, path) = if retry.exists() {
                    (retry, "retry_on")
                } else {
                    (action, "retry_policy.retry_on")
                };
                system.allow_switch(service, map, "retry", path, &keys::CONDITIONS);
            }
            let path = routes::rewritten(path, action.get("prefix_rewrite"));
            routes.push(Route::new(node, vec![path], targets));
        }
    }

    /// Adds the filters that pass on connections, or another protocol than HTTP, such as that of Redis.
    fn network_filters(
        &self,
        listener: &'a Node,
        routes: &mut Vec<Route<'a>>,
        system: &mut System,
    ) {
        let filters = ["filters", "listener_filters"].map(|key| listener.find_all(key));
        for filter in filters.concat().into_iter().flat_map(Node::items) {
            if !filters::is(filter, "tcpproxy") {
                if virtual_hosts(filter).next().is_none()
                    && filter.find_all("http_filters").is_empty()
                {
                    let clusters = filter
                        .find_all("cluster")
                        .into_iter()
                        .filter_map(|name| self.cluster(name));
                    let targets = clusters.map(|cluster| Target::new(&cluster.service, Vec::new()));
                    routes.push(Route::new(filter, vec![Paths::all()], targets.collect()));
                }
                continue;
            }
            let mut targets = self.targets(filters::settings(filter), &Policy::default());
            for target in &mut targets {
                let mut clusters = self.clusters.iter();
                if let Some(cluster) = clusters.find(|known| known.service == target.service) {
                    target.layers = cluster.for_connections(filter, system);
                }
            }
            routes.push(Route::new(filter, vec![Paths::all()], targets));
        }
    }

    /// Adds the calls on the routes, with their policies.
    fn add(&self, mut routes: Vec<Route<'_>>, system: &mut System) {
        // The limits of a cluster also hold for filters, and for routes that are not in the file.
        for cluster in &self.clusters {
            let mut settings = CallSettings::between(self.from, &cluster.service);
            settings.layers = Policy::default().layers(&cluster.limits);
            settings
                .layers
                .retain(|(_, layer)| layer.origin != by_default());
            let is_routed = routes
                .iter()
                .any(|route| route.target(&cluster.service).is_some());
            if !settings.layers.is_empty() && !is_routed {
                system.settings.push(settings);
            }
        }
        // A sidecar's policy for its own service is for all who call that.
        let mut inbound = Vec::new();
        for route in &mut routes {
            let own = route.targets.extract_if(.., |to| to.service == self.from);
            inbound.push(Route::new(route.node, route.paths.clone(), own.collect()));
        }
        routes::add_settings(&inbound, |_| vec![None], system);
        let is_sidecar = inbound.iter().any(|route| !route.targets.is_empty());
        let services = routes::by_service(&routes);
        for route in &routes {
            let has_all = services.iter().all(|(to, _)| route.target(to).is_some());
            for target in &route.targets {
                let (service, origin) = (&target.service, route.node.origin());
                if is_sidecar {
                    system.add_call(self.from, service, origin);
                    continue;
                }
                // Weights compare the clusters of one route only.
                let weight = target.weight.filter(|_| has_all);
                system.weighted_route(self.from, service, weight, origin.clone());
                system.service(self.from).entry = true;
                for mut one in route.by_path(service) {
                    one.settings.from = Some(self.from.to_owned());
                    let matched =
                        ["match.prefix", "match.path"].map(|key| route.node.at(key).text());
                    one.location = matched.into_iter().flatten().next().map(str::to_owned);
                    system.add_route(self.from, one, origin.clone());
                }
            }
        }
        if is_sidecar {
            routes::add_settings(&routes, |_| vec![Some(self.from.to_owned())], system);
        }
    }
}

fn virtual_hosts(listener: &Node) -> impl Iterator<Item = &Node> {
    let hosts = listener.find_all("virtual_hosts").into_iter();
    hosts.flat_map(Node::items)
}

/// What a request must have to take a route, besides its path.
fn other_condition(condition: &Node) -> Option<&'static str> {
    const KEYS: Words =
        Words("headers query_parameters runtime_fraction cookies dynamic_metadata filter_state");
    KEYS.iter().find(|key| condition.get(key).exists())
}

fn path(condition: &Node) -> Paths {
    let prefix = condition.get("prefix");
    let prefix = prefix.or(condition.get("path_separated_prefix"));
    let regex = condition.at("safe_regex.regex").or(condition.get("regex"));
    let paths = routes::paths(condition.get("path"), prefix, regex);
    // Templates and other matchers take paths that are unknown here.
    paths.unwrap_or(Paths::Exact(String::new()))
}

fn route_policy(host: &Node, action: &Node, system: &mut System) -> Policy {
    let timeout = action.get("timeout");
    // A route's policy replaces that of its virtual host whole.
    let retry = action.get("retry_policy").or(host.get("retry_policy"));
    let hedge = action.get("hedge_policy").or(host.get("hedge_policy"));
    // Envoy does not implement these.
    hedge.dismiss("initial_requests additional_request_chance");
    let attempt_timeout = time(retry.get("per_try_timeout"));
    let hedges = hedge.get("hedge_on_per_try_timeout").is_true() && attempt_timeout.is_some();
    if hedges {
        let text = "in the model, a hedged request does not back off, and may go to a host that it has tried";
        system.note_at(hedge, text);
        for key in ["retry_back_off", "retry_host_predicate"] {
            system.doubt_if_set(retry.get(key), format!("`{key}` is left out of the hedge"));
        }
    }
    Policy {
        // A timeout of 0 turns the default off.
        timeout: match nanos(timeout) {
            Some(_) => time(timeout),
            None => Some(Sourced::new("15s".into(), by_default())),
        },
        retry: retries(retry, system),
        attempt_timeout,
        hedges,
    }
}

fn retries(policy: &Node, system: &mut System) -> Option<Retry> {
    if !policy.exists() {
        return None;
    }
    let named = policy.get("retry_on").str();
    let mut conditions = Conditions::named(named);
    if named.contains("retriable-status-codes") {
        conditions.add_statuses(policy.get("retriable_status_codes").texts());
    }
    if conditions.spare_broken() && !conditions.are_only_connects() {
        system.doubt_at(policy.get("retry_on"), super::proxies::RETRIES_BROKEN);
    }
    let predicates = policy.get("retry_host_predicate").items();
    let avoids = (predicates.iter()).any(|predicate| filters::is(predicate, "previoushosts"));
    let repicks = policy.get("host_selection_retry_max_attempts").integer();
    let backoff = policy.get("retry_back_off");
    Some(Retry {
        retries: Some(policy.get("num_retries").integer().unwrap_or(1)),
        on: Some(conditions.outcomes(policy, system)?),
        only_connects: conditions.are_only_connects(),
        backoff: policy::backoff(
            backoff.get("base_interval"),
            Some(backoff.get("max_interval")),
        ),
        repicks: avoids.then(|| repicks.unwrap_or(1).clamp(1, 100)),
        ..Retry::preset("envoy", policy.origin())
    })
}

/// A protobuf `Duration`: `1.5s`, or a map of `seconds` and `nanos`.
fn nanos(node: &Node) -> Option<f64> {
    if node.entries().is_empty() {
        return node.parsed(|text| units::nanos(text, 1e9));
    }
    let [seconds, nanos] = ["seconds", "nanos"].map(|key| node.get(key).number().unwrap_or(0.0));
    Some((seconds * 1e9 + nanos).max(0.0))
}

/// The same as a model writes it; `None` for 0, which turns limits off.
pub(super) fn time(node: &Node) -> Option<Sourced<String>> {
    let time = nanos(node).map(duration).filter(|time| time != "0s")?;
    Some(node.declares(time))
}
