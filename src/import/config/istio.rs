//! Istio's VirtualService, DestinationRule and ServiceEntry (networking.istio.io v1, Istio 1.27).

mod destination;

use super::envoy::retried_outcomes;
use super::files::Files;
use super::notation::{self, FlowMap};
use super::tree::Node;
use super::unread::note_unread;
use crate::settings::{CallSettings, Slot};
use crate::system::System;
use destination::Destinations;

/// Rules, kept until all services are known.
#[derive(Default)]
pub(crate) struct Rules {
    routes: Vec<Node>,
    destinations: Vec<Node>,
    /// Hosts outside of the mesh.
    entries: Vec<Node>,
    /// Rules that occur twice.
    repeated: Vec<Node>,
}

impl Rules {
    /// Returns `false` if the object is neither of them.
    pub(crate) fn add(&mut self, object: &Node) -> bool {
        let rules = match object.get("kind").text() {
            Some("VirtualService") => &mut self.routes,
            Some("DestinationRule") => &mut self.destinations,
            Some("ServiceEntry") => &mut self.entries,
            _ => return false,
        };
        let name = |rule: &Node| {
            let text = |path: &str| rule.at(path).text().map(str::to_owned);
            (text("metadata.name"), text("metadata.namespace"))
        };
        let same = rules.iter().position(|known| name(known) == name(object));
        match same {
            Some(at) if name(object).0.is_some() => {
                rules[at] = object.clone();
                self.repeated.push(object.clone());
            }
            _ => rules.push(object.clone()),
        }
        true
    }

    pub(crate) fn finish(self, files: &mut Files, system: &mut System) {
        for rule in &self.repeated {
            let text = "is defined twice: the last one applies, as with `kubectl apply`";
            system.note_at(rule, text);
        }
        for entry in &self.entries {
            for host in entry.at("spec.hosts").items() {
                let host = host.str();
                let name = crate::names::service(host);
                if entry.at("spec.location").text() != Some("MESH_INTERNAL") && !host.is_empty() {
                    let origin = entry.origin();
                    system.service(&name).set("external", "true", origin);
                    files.hosts.insert(host.to_owned(), name);
                }
            }
        }
        let mut destinations = Destinations::default();
        for rule in &self.destinations {
            destinations.add(rule, files, system);
        }
        for rule in &self.routes {
            virtual_service(rule, &destinations, files, system);
        }
        for rule in self.destinations.iter().chain(&self.routes) {
            rule.dismiss(super::unread::harmless::ISTIO);
            note_unread(rule, system);
        }
    }
}

/// The service that a host refers to. If services are known and none has the name, Istio ignores the rule.
fn service(host: &Node, files: &Files, system: &mut System) -> Option<String> {
    let name = host.text().filter(|name| !name.is_empty())?;
    if let Some(service) = files.service(name) {
        return Some(service.to_owned());
    }
    if !files.complete {
        let name = crate::names::service(name.split('.').next().unwrap_or(name));
        system.service(&name).entry = true;
        return Some(name);
    }
    let alike = |known: &str| name.ends_with(known) || known.ends_with(name);
    let similar = files.hosts.iter().find(|(known, _)| alike(known));
    let hint = match similar {
        Some((similar, _)) => format!(" (did you mean `{similar}`?)"),
        None => String::new(),
    };
    system.note_at(host,
        format!("no service is called `{name}`{hint}, so Istio applies none of this rule, and neither does the model"),
    );
    None
}

fn virtual_service(rule: &Node, destinations: &Destinations, files: &Files, system: &mut System) {
    let routes = rule.at("spec.http").items();
    let host_of = |route: &Node| {
        let to = route.get("route").items().first();
        to.map(|to| to.at("destination.host").clone())
    };
    let mut all = false;
    for (at, route) in routes.iter().enumerate() {
        let Some(host) = host_of(route) else {
            continue;
        };
        let Some(to) = service(&host, files, system) else {
            continue;
        };
        let place = route.location();
        if all {
            let text = "this route is unreachable: an earlier one matches all requests";
            system.note(place, text);
            continue;
        }
        let conditions = conditions(route);
        if let Some(other) = conditions.iter().find(|key| **key != "uri") {
            let text = format!(
                "applies to some requests only (`{other}`), and their share is unknown: it is left out"
            );
            system.note(place, text);
            continue;
        }
        // If one route is for some paths only, that of most requests is used.
        let rest = |other: &Node| {
            let same = host_of(other).is_some_and(|other| other.text() == host.text());
            same && self::conditions(other).is_empty()
        };
        if !conditions.is_empty() && routes[at + 1..].iter().any(rest) {
            let text = "applies to some paths only: the default route is used";
            system.note(place, text);
            continue;
        }
        all = conditions.is_empty();
        let mirror = route.get("mirror").or(route.get("mirrors"));
        system.note_if_set(mirror, "mirrors requests: the mirrored load is left out");
        // Requests from outside come through a gateway.
        let gateways = rule.at("spec.gateways").items();
        if gateways
            .iter()
            .any(|gateway| gateway.text() != Some("mesh"))
        {
            system.service(&to).entry = true;
        }
        destinations.weights(route, &to, files, system);
        let fault = route.get("fault");
        if fault.exists() {
            faults(fault, &to, system);
            let text = "Istio applies neither retries nor timeouts of a route that has a `fault`";
            system.note_if_set(route.get("retries"), text);
            system.note_if_set(route.get("timeout"), text);
            continue;
        }
        let settings = route_settings(route, &to, destinations);
        system.settings.push(settings);
    }
}

/// The conditions of a route, except for those that all requests meet.
fn conditions(route: &Node) -> Vec<&str> {
    let mut keys = Vec::new();
    for condition in route.get("match").items() {
        let mut own = Vec::new();
        for (key, value) in condition.entries() {
            let every = value.get("prefix").text() == Some("/")
                || matches!(value.get("regex").text(), Some(".*" | "/.*"));
            match &**key {
                "name" | "gateways" | "port" | "ignoreUriCase" => {}
                "uri" if every => {}
                "headers" | "queryParams" | "withoutHeaders" => {
                    own.push(value.entries().first().map_or(&**key, |(name, _)| name));
                }
                key => own.push(key),
            }
        }
        // One of several alternatives is enough.
        if own.is_empty() {
            return own;
        }
        keys.extend(own);
    }
    keys
}

fn route_settings(route: &Node, to: &str, destinations: &Destinations) -> CallSettings {
    let mut settings = CallSettings::to(to);

    let timeout = route.get("timeout");
    settings.timeout(Slot::Timeout, timeout.positive(1e9), timeout.origin());
    let retries = route.get("retries");
    let count = retries.get("attempts").integer();
    let budget = destinations
        .most_retries(to)
        .map(|most| format!("{{envoy: {{share: 0%, min_concurrency: {most}}}}}"));
    let keys = FlowMap::new("preset", "istio")
        .with_some("attempts", count.map(notation::attempts))
        .with_some(
            "retry_on",
            retries.get("retryOn").text().map(retried_outcomes),
        )
        .with_some("budget", budget);
    if count != Some(0) {
        settings.add(
            Slot::Retry,
            format!("retry: {keys}"),
            retries.or(route).origin(),
        );
    }
    let each = retries.get("perTryTimeout");
    settings.timeout(Slot::AttemptTimeout, each.positive(1e9), each.origin());
    settings
}

fn faults(fault: &Node, to: &str, system: &mut System) {
    let share = |node: &Node| {
        let share = node.at("percentage.value").number();
        share.or(node.get("percent").number()).unwrap_or(100.0)
    };
    let delay = fault.get("delay");
    if let Some(time) = delay.get("fixedDelay").positive(1e9) {
        let text = notation::delay_fault(to, Some(time), share(delay));
        system.add_fault(text, delay.origin());
    }
    let abort = fault.get("abort");
    if abort.exists() && share(abort) > 0.0 {
        system.add_fault(notation::error_fault(to, share(abort)), abort.origin());
        let text = format!("Istio fails these requests at the caller; in the model, {to} does");
        system.note_at(abort, text);
    }
}
