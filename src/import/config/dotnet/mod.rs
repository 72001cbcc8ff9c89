//! Settings of .NET applications (`appsettings.json`): the addresses of other services, and policies for the calls to them.
//! These are the options of `Microsoft.Extensions.Http.Resilience` (10.9), or sections of the application's own, which can
//! only be recognised by their names.

mod ocelot;
mod policies;
mod yarp;

use super::document::Node;
use super::files::addresses::{is_own_address, names_address, with_port};
use super::files::{Files, file_name};
use super::parts::{self, Mention, Source};
use crate::document::Notes;
use sorted::{Order, SortedMap};
use system::notation::{Words, names};

use policies::{add_layers, is_policy, span};
use system::{CallSettings, Origin, Route, Slot, System};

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
        || has_routes(document)
        || has_policy(document)
}

/// Whether a document has the settings of a whole program, and not just a policy.
pub(crate) fn is_of_program(document: &Node) -> bool {
    file_name(document.file()).starts_with("appsettings") || has_routes(document)
}

fn has_routes(document: &Node) -> bool {
    yarp::section(document).is_some() || !ocelot::list(document).is_empty()
}

/// Programs in any language have keys such as `max_retries`, but .NET writes its sections with a capital.
fn has_policy(section: &Node) -> bool {
    section.entries().iter().any(|(key, value)| {
        key.starts_with(char::is_uppercase) && (is_policy(value) || has_policy(value))
    })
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
        if observes || lower.starts_with("healthchecks") || logs || OTHERS.has(&lower) || is_gateway
        {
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
            let is_address = name == "ConnectionStrings"
                || names_address(key)
                || key.ends_with("ConnectionString")
                || has_port(value.peek());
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
    routes.order_by_key(|(route, _)| std::cmp::Reverse(route.paths.text().len()));
    for (route, origin) in routes {
        system.service(&from).entry = true;
        system.add_route(&from, route, origin);
    }
    let mut calls = Calls::default();
    calls.add("", document);
    // By section: the service at its address. Without other files, a client is named after its section.
    let mut callees = SortedMap::new();
    for (section, key, place) in &calls.addresses {
        if files.hosts.is_empty() && calls.clients.iter().any(|client| client.name == *section) {
            continue;
        }
        let (label, value) = (
            named_after(section, key),
            &with_port(&files.expanded(place.str())),
        );
        // A connection string may be a bare host.
        let key = &if *section == "ConnectionStrings" {
            format!("{key}.Host")
        } else {
            format!("{section}.{key}")
        };
        let source = Source::Settings {
            label: Some(&label),
        };
        let to = Mention::new(&from, source, key, value, place).report(files, system);
        super::servers::add_connection(&from, to.as_deref(), value, place, files, system);
        callees.extend(to.map(|to| (*section, to)));
    }
    for Client { name, section, own } in &calls.clients {
        let Some(policy) = own.or(calls.default) else {
            continue;
        };
        if own.is_some() && calls.default.is_some() {
            let text = format!("applies only to {name}, instead of the default policies");
            system.note_at(policy, text);
        }
        let by_name = || parts::client(&from, &client(name), section, files, system);
        let Some(to) = callees.remove(name).or_else(by_name) else {
            continue;
        };
        let mut settings = CallSettings::between(&from, &to);
        if let Some((span, node)) = span(section, "timeout")
            && !own.is_some_and(|own| std::ptr::eq(own, *section))
        {
            settings.timeout(Slot::Timeout, Some(span), node.origin());
        }
        add_layers(policy, &mut settings, system);

        system.settings.push(settings);
    }

    if let (true, Some(policy)) = (calls.clients.is_empty(), calls.default) {
        for_all(policy, &from, files, system);
    }
    // An application without calls still serves requests.
    system.service(&from);
}

/// Whether a value is a host with a port, or a URL with both.
fn has_port(value: &str) -> bool {
    let parts = super::files::authority(value).split_once(':');
    parts.is_some_and(|(host, port)| {
        host.starts_with(char::is_alphabetic) && port.parse::<u16>().is_ok()
    })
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
fn for_all(policy: &Node, from: &str, files: &Files, system: &mut System) {
    const OTHERS: &str = "backend";
    let links = system.service(from).callees.iter();
    let mut called: Vec<String> = links.map(|link| link.value.clone()).collect();
    if called.is_empty() && files.hosts.values().any(|service| service != from) {
        system.doubt_if_set(
            policy,
            format!("is left out, because no file shows whom {from} calls"),
        );
    } else if called.is_empty() {
        let text = format!(
            "applies to all calls of {from}, whose targets are unknown: `{OTHERS}` is a placeholder"
        );
        system.note_at(policy, text);
        system.add_call(
            from,
            OTHERS,
            Origin::assumed("a placeholder for its callees"),
        );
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
