//! Ingresses: the services that are open to the outside, and what ingress-nginx (1.15) does on the way to them. Its
//! defaults are those of `controller/config/config.go`; the rest is nginx.

use super::cluster::{Cluster, namespace};
use crate::document::Node;
use crate::document::Notes;
use crate::document::unread::note_unread;
use crate::nginx;
use crate::proxies::routes::{self, Route, Target};
use system::notation::{AT_ONCE_NS, FlowMap, MAX_COUNT, digits, duration, guess};
use system::{Origin, Paths, Slot, Sourced, System};

const PREFIX: &str = "nginx.ingress.kubernetes.io/";

/// Whether a ConfigMap has the settings of ingress-nginx for all Ingresses.
pub(super) fn is_controller_settings(map: &Node) -> bool {
    let name = map.at("metadata.name").str();
    name.ends_with("ingress-nginx-controller") || name == "nginx-configuration"
}

/// Adds the routes of all Ingresses.
pub(super) fn add<'a>(cluster: &Cluster<'a>, outside: &mut Vec<Route<'a>>, system: &mut System) {
    let controller = cluster
        .of_kind("ConfigMap")
        .find(|map| is_controller_settings(map));
    let ingresses = cluster
        .of_kind("Ingress")
        .map(|object| Ingress { object, controller });
    let (canaries, ingresses): (Vec<_>, Vec<_>) =
        ingresses.partition(|ingress| ingress.annotation("canary").is_true());
    let mut routes = Vec::new();
    for ingress in &ingresses {
        for (host, node) in backends(ingress.object) {
            let Some(mut target) = ingress.target(node, cluster, system) else {
                node.dismiss("path");
                continue;
            };
            if ingress.is_nginx() {
                ingress.add_layers(&mut target, system);
                ingress.add_balancer(&target.service, system);
            }
            routes.push((host, Route::new(node, vec![path(node)], vec![target])));
        }
    }
    for canary in &canaries {
        for (host, node) in backends(canary.object) {
            let same = |(known, route): &&mut (&str, Route<'_>)| {
                *known == host && route.node.get("path").str() == node.get("path").str()
            };
            match (
                routes.iter_mut().find(same),
                canary.target(node, cluster, system),
            ) {
                (Some((_, route)), Some(target)) => canary.divert(route, target),
                _ => system.note_at(
                    node,
                    "no other Ingress has the path of this canary: it is left out",
                ),
            }
        }
    }
    let mut routes: Vec<Route<'_>> = routes.into_iter().map(|(_, route)| route).collect();
    routes::sort(&mut routes);
    outside.extend(routes);
    if let Some(map) = controller {
        note_unread(map.get("data"), system);
    }
}

/// The paths of an Ingress with their hosts, and last its default backend.
fn backends(object: &Node) -> Vec<(&str, &Node)> {
    let spec = object.get("spec");
    let mut found = Vec::new();
    for rule in spec.get("rules").items() {
        let paths = rule.at("http.paths").items().iter();
        found.extend(paths.map(|path| (rule.get("host").str(), path)));
    }
    let has_default = spec.get("defaultBackend").or(spec.get("backend")).exists();
    found.extend(has_default.then_some(("", spec)));
    found
}

fn path(node: &Node) -> Paths {
    match (node.get("pathType").str(), node.get("path").str()) {
        ("Exact", text) => Paths::Exact(text.to_owned()),
        (_, "/*") => Paths::all(),
        (_, text) if text.contains(['(', '*', '[']) => routes::matching(text),
        (_, text) => routes::beginning(text),
    }
}

struct Ingress<'a> {
    object: &'a Node,
    /// The ConfigMap with the settings for all Ingresses.
    controller: Option<&'a Node>,
}

impl Ingress<'_> {
    fn annotations(&self) -> &Node {
        self.object.at("metadata.annotations")
    }

    fn annotation(&self, name: &str) -> &Node {
        self.annotations().get(&format!("{PREFIX}{name}"))
    }

    /// The annotation, or else the controller's setting.
    fn setting(&self, name: &str) -> &Node {
        let own = self.annotation(name);
        self.controller
            .map_or(own, |map| own.or(map.get("data").get(name)))
    }

    /// A setting that is a whole number. ingress-nginx ignores anything else, such as `5s`.
    fn whole(&self, name: &str, system: &mut System) -> Option<Sourced<u32>> {
        let node = self.setting(name);
        let number = node.text()?.trim().parse().ok();
        if number.is_none() {
            let text =
                format!("`{name}` is not a whole number without a unit: ingress-nginx ignores it");
            system.note_at(node, text);
        }
        Some(node.declares(number?))
    }

    fn is_nginx(&self) -> bool {
        let has = |start: &str| {
            (self.annotations().entries().iter()).any(|(key, _)| key.starts_with(start))
        };
        let class = self.object.at("spec.ingressClassName");
        let class = class.or(self.annotations().get("kubernetes.io/ingress.class"));
        // F5's controller has the same class.
        has(PREFIX) || (class.str().contains("nginx") && !has("nginx.org/"))
    }

    fn target(&self, node: &Node, cluster: &Cluster<'_>, system: &mut System) -> Option<Target> {
        let backend = node.get("backend").or(node.get("defaultBackend"));
        let name = backend.at("service.name").or(backend.get("serviceName"));
        let service = cluster.named(name, namespace(self.object), system)?;
        Some(Target {
            labels: cluster.selector(name.str(), &service),
            ..Target::new(&service, Vec::new())
        })
    }

    /// Gives this canary its share of a route, whose policy it has, too.
    fn divert(&self, route: &mut Route<'_>, mut target: Target) {
        let total = self.annotation("canary-weight-total").count_unless_zero();
        let weight = self.annotation("canary-weight").integer();
        let total = total.unwrap_or(100);
        let weight = weight.unwrap_or(0).min(total);
        if let [main] = &mut *route.targets {
            main.weight = Some(total - weight);
            (target.weight, target.layers) = (Some(weight), main.layers.clone());
            target.retry_of_writes.clone_from(&main.retry_of_writes);
            route.targets.push(target);
            route.targets.retain(|target| target.weight != Some(0));
        }
    }

    fn add_layers(&self, target: &mut Target, system: &mut System) {
        let layers = &mut target.layers;
        layers.extend(self.rate_limit(system));
        let tries = self.whole("proxy-next-upstream-tries", system);
        let tries = tries.unwrap_or(Sourced::new(3, by_default()));
        let conditions = self.setting("proxy-next-upstream");
        let on = nginx::outcomes(conditions.text().unwrap_or("error timeout"));
        if let Some(on) = on.filter(|_| tries.value != 1) {
            // Its balancer allows one more try each time, so an instance may get several (`balancer.lua`).
            let attempts = (tries.value > 0).then_some(tries.value.min(100));
            let origin = if conditions.exists() {
                conditions.origin()
            } else {
                tries.origin
            };
            let repeats_writes = conditions.str().contains("non_idempotent")
                || self.setting("retry-non-idempotent").is_true();
            if !repeats_writes {
                let retry = nginx::retry_of_unsent(on.contains("unavailable"), attempts, false);
                target.retry_of_writes = Some(Sourced::new(retry, origin.clone()));
            }
            let keys = FlowMap::new("preset", "nginx")
                .with_some("attempts", attempts)
                .with_some("retry_on", conditions.exists().then_some(on))
                .with("once_per_instance", false);
            layers.push((Slot::Retry, Sourced::new(format!("retry: {keys}"), origin)));
        }
        let timeout = self.whole("proxy-read-timeout", system);
        let Sourced { value, origin } = timeout.unwrap_or(Sourced::new(60, by_default()));
        let time = if value == 0 {
            duration(AT_ONCE_NS)
        } else {
            format!("{value}s")
        };
        let timeout = Sourced::new(format!("timeout: {time}"), origin);
        layers.push((Slot::AttemptTimeout, timeout));
    }

    /// `limit_req` with `nodelay`. Each client address has its own, so all together may send a multiple of the rate.
    fn rate_limit(&self, system: &mut System) -> Option<(Slot, Sourced<String>)> {
        const CLIENTS: f64 = 1_000.0;
        let factor = self
            .whole("limit-burst-multiplier", system)
            .map_or(5, |factor| factor.value);
        let limits = [("limit-rps", 1.0), ("limit-rpm", 60.0)].map(|(name, seconds)| {
            let limit = self.whole(name, system).filter(|limit| limit.value > 0)?;
            Some((f64::from(limit.value) / seconds, limit, name))
        });
        let (rate, limit, name) = limits
            .into_iter()
            .flatten()
            .min_by(|a, b| a.0.total_cmp(&b.0))?;
        let burst = limit.value.saturating_mul(factor).min(MAX_COUNT - 1) + 1;
        let [least, most] = [rate, rate * CLIENTS].map(|rate| digits(rate) + "/s");
        let see = format!("{name} times the number of client addresses");
        let rate = guess::between(&most, least, &most, &see);
        let layer = format!("rate_limit: {{gcra: {{rate: {rate}, burst: {burst}}}}}");
        let text =
            format!("`{name}` is for each client address; the model assumes {CLIENTS} of them");
        system.note_at(self.setting(name), text);
        Some((Slot::Admission, Sourced::new(layer, limit.origin)))
    }

    fn add_balancer(&self, service: &str, system: &mut System) {
        let named = self.setting("load-balance");
        let sticky = self
            .annotation("upstream-hash-by")
            .or(self.annotation("affinity"));
        let (text, origin) = match named.text() {
            _ if sticky.exists() => ("{consistent_hash: {}}", sticky.origin()),
            Some("ewma") => ("peak_ewma", named.origin()),
            Some(_) => ("round_robin", named.origin()),
            None => ("round_robin", by_default()),
        };
        let service = system.service(service);
        if service.declared("balancer").is_none() {
            service.set("balancer", text, origin);
        }
    }
}

/// The origin of what neither an annotation nor the controller's ConfigMap sets.
fn by_default() -> Origin {
    Origin::Default("ingress-nginx 1.15".into())
}
