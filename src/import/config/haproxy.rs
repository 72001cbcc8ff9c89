//! HAProxy's configuration (3.2): backends with their servers, checks, limits and timeouts.

use super::files::{Files, is_socket};
use super::notation::{self, FlowMap, weighted};
use super::proxies::Proxy;
use super::tree::{Node, Value};
use super::units;
use super::unread::note_unread_directives;
use crate::settings::{CallSettings, Slot};
use crate::system::{Origin, System};

/// Numbers without a unit are milliseconds.
const MILLIS: f64 = 1e6;

pub(super) fn begins_section(line: &str) -> bool {
    let mut words = line.split_whitespace();
    match words.next() {
        Some("global" | "defaults") => words.next().is_none_or(|word| !word.contains(':')),
        Some("frontend" | "backend" | "listen") => words.next().is_some(),
        _ => false,
    }
}

/// Sections by their first line, each with its directives.
pub(crate) fn parse(text: &str) -> Node {
    let mut sections: Vec<(String, Node)> = Vec::new();
    for (line, directive) in (1..).zip(text.lines()) {
        let directive = directive.split('#').next().unwrap_or_default();
        let words: Vec<&str> = directive.split_whitespace().collect();
        let directive = &*words.join(" ");
        if begins_section(directive) {
            let value = Value::List(Vec::new());
            sections.push((directive.to_owned(), Node::new(line, value)));
        } else if let (Some((_, section)), false) = (sections.last_mut(), directive.is_empty())
            && let Value::List(directives) = &mut section.value
        {
            let value = Value::Text(directive.to_owned());
            directives.push(Node::new(line, value));
        }
    }
    Node::new(1, Value::Map(sections))
}

/// The groups of servers, and the ports on which HAProxy listens.
pub(crate) fn describe(file: usize, document: &Node) -> Proxy {
    let (mut ports, mut pools) = (Vec::new(), Vec::new());
    for (header, section) in document.entries() {
        let mut servers = Vec::new();
        for directive in section.texts() {
            let words: Vec<&str> = directive.split_whitespace().collect();
            match *words {
                ["server", name, address, ..] => {
                    servers.push(address.to_owned());
                    // What listens at a socket has its name in front.
                    servers.extend(is_socket(address).then(|| name.to_owned()));
                }
                ["bind", address, ..] => {
                    ports.extend(address.rsplit(':').next().map(str::to_owned));
                }
                _ => {}
            }
        }
        let name = header.split_whitespace().nth(1).unwrap_or_default();
        pools.push((name.to_owned(), servers));
    }
    Proxy {
        file,
        program: "haproxy",
        ports,
        pools,
    }
}

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let from = files.configured_service(file, system);
    let sections = document.entries();
    let defaults: Vec<&Node> = sections
        .iter()
        .filter(|(name, _)| name.starts_with("defaults"))
        .flat_map(|(_, section)| section.items())
        .collect();
    system.service(&from).entry = true;
    for (header, section) in sections {
        let mut words = header.split_whitespace();
        if let (Some("backend" | "listen"), Some(name)) = (words.next(), words.next()) {
            let directives = section
                .items()
                .iter()
                .chain(defaults.iter().copied())
                .collect();
            let backend = Backend { directives, files };
            backend.add(name, section, &from, system);
        }
    }
    let directives: Vec<&Node> = sections
        .iter()
        .flat_map(|(_, section)| section.items())
        .collect();
    note_unread_directives(&directives, &READ, system);
}

/// Directives about behaviour that are read here.
const READ: [&str; 15] = [
    "server",
    "server-template",
    "default-server",
    "balance",
    "retries",
    "retry-on",
    "timeout server",
    "timeout queue",
    "timeout check",
    "timeout client",
    "timeout connect",
    "timeout http-keep-alive",
    "timeout http-request",
    "bind",
    "stats",
];

struct Backend<'a> {
    /// Its own ones, then the defaults.
    directives: Vec<&'a Node>,
    files: &'a Files,
}

impl<'a> Backend<'a> {
    /// The text after these words, and its place.
    fn after(&self, words: &str) -> Option<(&'a str, &'a Node)> {
        self.directives.iter().find_map(|node| {
            let rest = node.text()?.strip_prefix(words)?;
            rest.starts_with(' ').then_some((rest.trim(), *node))
        })
    }

    fn timeout(&self, name: &str) -> Option<(String, &'a Node)> {
        let (text, node) = self.after(&format!("timeout {name}"))?;
        Some((units::positive(text, MILLIS)?, node))
    }

    fn add(&self, name: &str, section: &Node, from: &str, system: &mut System) {
        let mut servers: Vec<&Node> = Vec::new();
        let mut addresses = Vec::new();
        let mut weights = Vec::new();
        let mut count = 0;
        for node in &self.directives {
            let words: Vec<&str> = node.str().split_whitespace().collect();
            let (instances, address) = match *words {
                ["server", _, address, ..] => (1, address),
                // `server-template app 5 app.local:80`, or a range such as `1-5`.
                ["server-template", _, range, address, ..] => {
                    let (first, last) = range.split_once('-').unwrap_or(("1", range));
                    let [first, last] = [first, last].map(|end| end.parse().unwrap_or(1u32));
                    ((last.saturating_sub(first) + 1).min(10_000), address)
                }
                _ => continue,
            };
            if words.contains(&"backup") || words.contains(&"disabled") {
                let text = "gets requests only when all others are down: it is left out";
                system.note_at(node, text);
                continue;
            }
            count += instances;
            servers.push(node);
            addresses.push(address);
            let weight = whole(&words, "weight").unwrap_or(1).min(256);
            weights.extend((0..instances.min(1000)).map(|_| weight));
        }
        let Some(first) = servers.first() else { return };
        let to = self.files.of_servers(&addresses, name);
        system.route(from, &to, section.origin());
        if addresses[0].starts_with('/') {
            let text = format!("its servers are sockets, whose names point to {to}");
            system.note_at(first, text);
        }
        let service = system.service(&to);
        service.infer_instances(count as usize, first.origin());
        // The options of a server, or those of all servers.
        let default = self
            .after("default-server")
            .map_or("", |(options, _)| options);
        let own = first.str();
        let options: Vec<&str> = own
            .split_whitespace()
            .chain(default.split_whitespace())
            .collect();
        if options.contains(&"check") {
            let interval = option(&options, "inter").and_then(|text| units::positive(text, MILLIS));
            let interval = interval.as_deref().unwrap_or("2s");
            let timeout = self.timeout("check").map(|(span, _)| span);
            let fall = whole(&options, "fall").unwrap_or(3);
            let rise = whole(&options, "rise").unwrap_or(2);
            let text = notation::health_check(interval, timeout.as_deref(), fall, rise);
            service.set("discovery", text, first.origin());
        }
        let (picks, node) = self.balancer(&weights);
        let assumed = Origin::assumed("HAProxy's default");
        service.set("balancer", picks, node.map_or(assumed, Node::origin));
        let settings = self.settings(&to, from, first, &options, system);
        system.settings.push(settings);
    }

    fn balancer(&self, weights: &[u32]) -> (String, Option<&'a Node>) {
        let (balance, node) = self
            .after("balance")
            .map_or(("roundrobin", None), |(text, node)| (text, Some(node)));
        let differ = weights.iter().any(|weight| *weight != weights[0]);
        let picks = match balance.split_whitespace().next() {
            Some("leastconn") => "least_requests".to_owned(),
            Some("random") => "random".into(),
            Some("source" | "uri" | "hdr" | "url_param") => "{consistent_hash: {}}".into(),
            _ if differ => weighted(weights),
            _ => "round_robin".into(),
        };
        // Without HTTP, connections are balanced, not requests.
        let picks = match (self.after("mode"), &*picks) {
            (Some(("tcp", _)), "round_robin" | "random" | "least_requests") => {
                format!("{{per_connection: {{balancer: {picks}}}}}")
            }
            _ => picks,
        };
        (picks, node)
    }

    /// Adds the proxy's settings for failures of its servers.
    fn settings(
        &self,
        to: &str,
        from: &str,
        first: &Node,
        options: &[&str],
        system: &mut System,
    ) -> CallSettings {
        let mut settings = CallSettings::between(from, to);
        if let Some((span, node)) = self.timeout("server") {
            settings.add(Slot::Timeout, format!("timeout: {span}"), node.origin());
            let text =
                "`timeout server` limits inactivity; in the model it limits the whole answer";
            system.note_at(node, text);
        }
        let (retries, node) = self
            .after("retries")
            .map_or(("3", None), |(text, node)| (text, Some(node)));
        let on = self.after("retry-on").map(|(text, _)| text);
        if let Ok(retries) = retries.parse::<u32>()
            && retries > 0
        {
            let on = outcomes(on.unwrap_or("conn-failure"));
            let attempts = notation::attempts(retries);
            let text = format!("retry: {{attempts: {attempts}, retry_on: {on}}}");
            let assumed = Origin::assumed("HAProxy's default");
            settings.add(Slot::Retry, text, node.map_or(assumed, Node::origin));
        }
        if let (Some(node), None) = (node, on) {
            let text = "`retries` apply to failed connections: HTTP errors are not retried";
            system.note_at(node, text);
        }
        if let Some(most) = whole(options, "maxconn").filter(|most| *most > 0) {
            let wait = self.timeout("queue").or_else(|| self.timeout("connect"));
            let keys = FlowMap::new("max_concurrent", most)
                .with("queue", 10_000)
                .with_some("max_wait", wait.map(|(span, _)| span))
                .with("scope", "instance");
            settings.add(Slot::Bulkhead, format!("bulkhead: {keys}"), first.origin());
        }
        for name in ["client", "http-keep-alive", "http-request", "connect"] {
            if let Some((_, node)) = self.timeout(name) {
                system.note_at(node, format!("`timeout {name}` has no counterpart"));
            }
        }
        settings
    }
}

fn whole(words: &[&str], name: &str) -> Option<u32> {
    option(words, name)?.parse().ok()
}

/// The word that follows `name`.
fn option<'t>(words: &[&'t str], name: &str) -> Option<&'t str> {
    let at = words.iter().position(|word| *word == name)?;
    words.get(at + 1).copied()
}

/// The outcomes for the conditions in `retry-on`: by default only failed connections.
fn outcomes(conditions: &str) -> String {
    let outcomes = conditions
        .split_whitespace()
        .flat_map(|condition| match condition {
            "none" => &[][..],
            "response-timeout" | "504" | "408" => &["timeout"],
            "500" | "502" | "junk-response" => &["error"],
            "503" | "429" => &["rejected", "unavailable"],
            "all-retryable-errors" => &["unavailable", "timeout", "error", "rejected"],
            _ => &["unavailable"],
        });
    notation::outcome_list(outcomes.copied()).unwrap_or_else(|| "[]".into())
}
