//! Settings of .NET applications (`appsettings.json`): the addresses of other services, and policies for the calls to them.
//! These are the options of `Microsoft.Extensions.Http.Resilience` (10.9), or sections of the application's own, which can
//! only be recognised by their names.

mod ocelot;
mod policies;
mod yarp;

use super::document::Node;
use super::files::Files;
use super::files::addresses::{addresses, is_own_address, names_address, with_port};
use crate::notation::{Words, names};
use crate::system::roles::is_monitoring;
use crate::system::{CallSettings, Origin, Route, Slot, System};
use policies::{add_layers, is_policy, span};

/// Sections about logs, sign-in and the server itself.
const OTHERS: Words = Words(
    "logging serilog kestrel applicationinsights opentelemetry otlp authentication jwt cors swagger openapi \
     healthchecks azuread identity",
);

/// The routes of a gateway, each with its place.
type Routes = Vec<(Route, Origin)>;

/// Whether a document has any of these settings.
pub(crate) fn recognises(document: &Node) -> bool {
    let has = |key: &str| document.get(key).exists();
    has("ConnectionStrings")
        || has("Logging") && has("AllowedHosts")
        || yarp::section(document).is_some()
        || !ocelot::list(document).is_empty()
        || has_policy(document)
}

fn has_policy(section: &Node) -> bool {
    let mut inside = section.entries().iter().map(|(_, value)| value);
    inside.any(|value| is_policy(value) || has_policy(value))
}

/// A section about calls to one service.
struct Client<'a> {
    name: &'a str,
    section: &'a Node,
    /// Its policies; those for all clients if it has none.
    own: Option<&'a Node>,
}

/// What a document says about calls.
#[derive(Default)]
struct Calls<'a> {
    clients: Vec<Client<'a>>,
    /// The policies for all clients.
    default: Option<&'a Node>,
    /// Names and values of settings with addresses, each with the section around it.
    addresses: Vec<(&'a str, &'a str, &'a Node)>,
}

impl<'a> Calls<'a> {
    /// Adds what a section says, and those inside of it.
    fn add(&mut self, name: &'a str, section: &'a Node) {
        const MONITORING: Words = Words("otlp telemetry observab tracing jaeger zipkin");
        let lower = name.to_ascii_lowercase();
        let observes = MONITORING.occur_in(&lower);
        let logs = lower.starts_with("log") && !lower.starts_with("login");
        let is_gateway = matches!(&*lower, "routes" | "reroutes" | "globalconfiguration")
            || section.named("Clusters").exists();
        if observes || logs || OTHERS.has(&lower) || is_gateway {
            return;
        }
        // `Rates: {Resilience: {…}}` is about `Rates`, as is `Resilience: {Rates: {…}}`.
        let inside = section.entries().iter();
        let mut inside = inside.filter(|(key, node)| is_general(key) && is_policy(node));
        let own = if is_policy(section) {
            Some(section)
        } else {
            inside.next().map(|(_, policy)| policy)
        };
        if !name.is_empty() {
            match own {
                Some(policy) if is_general(name) => self.default = Some(policy),
                Some(_) => self.clients.push(Client { name, section, own }),
                None if names_client(name, section) => {
                    self.clients.push(Client { name, section, own });
                }
                None => {}
            }
        } else if let Some(policy) = own {
            self.default = Some(policy);
        }
        for (key, value) in section.entries() {
            let is_part =
                own.is_some_and(|own| std::ptr::eq(own, value) || std::ptr::eq(own, section));
            if !value.entries().is_empty() && !is_part {
                self.add(key, value);
            }
            let is_address = name == "ConnectionStrings" || names_address(key);
            if is_address && value.text().is_some() && !is_own_address(key) {
                self.addresses.push((name, key, value));
            }
        }
    }
}

/// Whether a section has the name of policies, and not of a client.
fn is_general(name: &str) -> bool {
    const WORDS: Words = Words("resilien polic polly pipeline standard default httpclient retry");
    let name = name.to_ascii_lowercase();
    WORDS.occur_in(&name)
}

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let from = match files.configured_service(file, system) {
        stem if stem == "appsettings" => "application".to_owned(),
        stem => stem,
    };
    let mut routes = yarp::routes(document, &from, files, system);
    routes.extend(ocelot::routes(document, &from, files, system));
    // In both gateways, the route for the fewest paths takes a request.
    routes.sort_by_key(|(route, _)| std::cmp::Reverse(route.paths.text().len()));
    for (route, origin) in routes {
        system.service(&from).entry = true;
        system.add_route(&from, route, origin);
    }
    let mut calls = Calls::default();
    calls.add("", document);
    for Client { name, section, own } in &calls.clients {
        let Some(policy) = own.or(calls.default) else {
            continue;
        };
        if own.is_some() && calls.default.is_some() {
            let text = format!("applies only to {name}, instead of the default policies");
            system.note_at(policy, text);
        }
        let to = client(name);
        let to = files.similar(&to).unwrap_or(to);
        let mut settings = CallSettings::between(&from, &to);
        if let Some((span, node)) = span(section, "timeout")
            && !own.is_some_and(|own| std::ptr::eq(own, *section))
        {
            settings.timeout(Slot::Timeout, Some(span), node.origin());
        }
        add_layers(policy, &mut settings, system);
        if files.service(&to).is_none() {
            system.set(&to, "external", "true", section.origin());
        }
        system.add_call(&from, &to, section.origin());
        system.settings.push(settings);
    }
    let named: Vec<&str> = calls.clients.iter().map(|client| client.name).collect();
    for (section, key, value) in &calls.addresses {
        if !named.contains(section) {
            let text = with_port(&files.expanded(value.str()));
            address(section, key, &text, value, &from, files, system);
            super::servers::add_connection(&from, &text, value, files, system);
        }
    }
    if let (true, Some(policy)) = (calls.clients.is_empty(), calls.default) {
        for_all(policy, &from, system);
    }
    // An application without calls still serves requests.
    system.service(&from);
}

/// Adds a call to the service with the address in a setting. One that no file describes is called after the host or, if
/// that is this machine, after the setting.
fn address(
    section: &str,
    key: &str,
    text: &str,
    value: &Node,
    from: &str,
    files: &Files,
    system: &mut System,
) {
    let hosts = addresses(text);
    let local = |host: &str| {
        let host = host.split(':').next().unwrap_or_default();
        matches!(host, "localhost" | "127.0.0.1" | "." | "(local)")
    };
    let Some((host, is_url)) = (hosts.iter()).find(|(host, is_url)| {
        *is_url || local(host) || host.contains(':') || files.service(host).is_some()
    }) else {
        return;
    };
    let port = host.rsplit_once(':').map_or("", |(_, port)| port);
    let published = files.published.get(port).filter(|_| local(host));

    if files.service(host).is_some() || (*is_url && !local(host) && published.is_none()) {
        files.add_calls_in(from, key, text, value, system);
        return;
    }
    if !files.hosts.is_empty() && published.is_none() {
        // These are for work on the application itself; other files have the real ones.
        return;
    }
    let to = match published {
        Some(service) => service.clone(),
        None if local(host) => {
            let name = named_after(section, key);
            let links = system.service(from).callees.iter();
            let mut known = links.map(|link| &link.value);
            let same = known
                .find(|known| known.eq_ignore_ascii_case(&name))
                .cloned();
            same.or_else(|| files.similar(&name)).unwrap_or(name)
        }
        None => names::service(host.split(':').next().unwrap_or_default()),
    };
    if !is_monitoring(&to, None) && to != from {
        system.add_call(from, &to, value.origin());
    }
}

/// What a service is called by the setting with its address: `Discount` for `DiscountUrl`, `Stock` for `Stock: {Url: …}`.
fn named_after(section: &str, key: &str) -> String {
    const ENDS: Words = Words(
        "ConnectionString Connection Endpoint Address Host Hosts HostName Server Servers Url Uri Base",
    );
    let mut short = key;
    while let Some(rest) = ENDS.iter().find_map(|end| short.strip_suffix(end)) {
        short = rest;
    }
    match (short, section) {
        ("" | "Default", "ConnectionStrings") => "database".into(),
        ("", section) => client(section),
        (short, _) => names::service(short),
    }
}

/// Policies for all clients, in a file that names no client: they apply to the services that other files say are called.
fn for_all(policy: &Node, from: &str, system: &mut System) {
    const OTHERS: &str = "backend";
    let links = system.service(from).callees.iter();
    let mut called: Vec<String> = links.map(|link| link.value.clone()).collect();
    if called.is_empty() {
        let text = format!(
            "applies to all calls of {from}, whose targets are unknown: `{OTHERS}` is a placeholder"
        );
        system.note_at(policy, text);
        system.add_call(from, OTHERS, policy.origin());
        called.push(OTHERS.to_owned());
    }
    for to in called {
        let mut settings = CallSettings::between(from, &to);
        add_layers(policy, &mut settings, system);
        system.settings.push(settings);
    }
}

/// Whether a section describes a called service: it has an address and a time.
fn names_client(name: &str, section: &Node) -> bool {
    let has = |word: &str| section.entries().iter().any(|(key, _)| key.contains(word));
    name.ends_with("Client") || has("Timeout") && (has("Address") || has("Url") || has("Endpoint"))
}

/// `Notify` of `NotifyOptions`.
fn client(section: &str) -> String {
    const ENDS: Words =
        Words("RoutingOptions ClientOptions Options Settings Configuration Client Config");
    let short = ENDS
        .iter()
        .find_map(|end| section.strip_suffix(end))
        .filter(|short| !short.is_empty());
    names::service(short.unwrap_or(section))
}
