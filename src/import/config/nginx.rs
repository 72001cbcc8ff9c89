//! nginx's configuration (1.29, open source): upstreams, their servers, and the requests that are passed to
//! them.

use super::files::{Files, authority};
use super::notation::{self, FlowMap, weighted};
use super::proxies::Proxy;
use super::tree::{Node, Value};
use super::units;
use super::unread::note_unread_directives;
use crate::routes::{Paths, Route};
use crate::settings::{CallSettings, Slot};
use crate::system::{Origin, Sourced, System};

pub(super) fn begins_block(line: &str) -> bool {
    let block = line.strip_suffix('{').map(str::trim_end);
    block.is_some_and(|block| {
        matches!(block, "http" | "server" | "events") || block.starts_with("upstream ")
    })
}

/// Directives as texts, blocks as a map from their first line to what is inside.
pub(crate) fn parse(text: &str) -> Node {
    let mut open: Vec<(String, Node)> = vec![(String::new(), list(1))];
    let mut words = String::new();
    for (line, content) in (1..).zip(text.lines()) {
        let content = content.split('#').next().unwrap_or_default();
        for c in content.chars().chain([' ']) {
            match c {
                '{' => {
                    let header = std::mem::take(&mut words);
                    open.push((header.trim().to_owned(), list(line)));
                }
                '}' if open.len() > 1 => {
                    if let Some((header, block)) = open.pop() {
                        let line = block.line;
                        let value = Value::Map(vec![(header, block)]);
                        push(&mut open, Node::new(line, value));
                    }
                }
                ';' => {
                    let directive = std::mem::take(&mut words);
                    let directive: Vec<&str> = directive.split_whitespace().collect();
                    let value = Value::Text(directive.join(" "));
                    push(&mut open, Node::new(line, value));
                }
                c => words.push(c),
            }
        }
    }
    open.swap_remove(0).1
}

fn list(line: usize) -> Node {
    Node::new(line, Value::List(Vec::new()))
}

fn push(open: &mut [(String, Node)], node: Node) {
    if let Some((_, block)) = open.last_mut()
        && let Value::List(items) = &mut block.value
    {
        items.push(node);
    }
}

/// The groups of servers, and the ports on which nginx listens.
pub(crate) fn describe(file: usize, document: &Node) -> Proxy {
    let mut proxy = Proxy {
        file,
        program: "nginx",
        ports: Vec::new(),
        pools: Vec::new(),
    };
    describe_block("", document, &mut proxy);
    proxy
}

fn describe_block(header: &str, block: &Node, proxy: &mut Proxy) {
    let mut servers = Vec::new();
    for node in block.items() {
        for (header, inside) in node.entries() {
            describe_block(header, inside, proxy);
        }
        let words: Vec<&str> = node.str().split_whitespace().collect();
        match *words {
            ["server", address, ..] => servers.push(address.to_owned()),
            ["listen", address, ..] => {
                let port = address.rsplit(':').next().unwrap_or_default();
                proxy.ports.push(port.to_owned());
            }
            _ => {}
        }
    }
    if let Some(name) = header.strip_prefix("upstream ") {
        proxy.pools.push((name.trim().to_owned(), servers));
    }
}

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    // Files in `conf.d` and `sites-enabled` are parts of the configuration of one server.
    let is_part = !document
        .items()
        .iter()
        .any(|node| node.entries().iter().any(|(key, _)| key == "http"));
    let from = match is_part && files.hosts.is_empty() {
        true => "nginx".to_owned(),
        false => files.configured_service(file, system),
    };
    let reader = Reader { files };
    let mut upstreams = Vec::new();
    reader.upstreams(document, &mut upstreams, system);
    let mut lines = Vec::new();
    directives(document, &mut lines);
    if lines
        .iter()
        .any(|node| node.str().contains("_pass ") || node.str().starts_with("listen "))
    {
        system.service(&from).entry = true;
    }
    reader.passes(("", document), &[], &from, &upstreams, system);
    let precedence = |route: &Route| match &route.paths {
        Paths::Exact(_) => (0, 0),
        Paths::Pattern(_) => (1, 0),
        Paths::Prefix(prefix) => (2, usize::MAX - prefix.len()),
    };
    if system.services.iter().any(|service| service.name == from) {
        system.service(&from).paths.sort_by_key(precedence);
    }
    note_unread_directives(&lines, &READ, system);
}

/// Directives about behaviour that are read here.
const READ: [&str; 12] = [
    "server",
    "random",
    "least_conn",
    "limit_req",
    "limit_req_zone",
    "limit_conn",
    "limit_conn_zone",
    "proxy_read_timeout",
    "proxy_next_upstream",
    "proxy_next_upstream_tries",
    "proxy_next_upstream_timeout",
    "set",
];

/// All directives, at any depth.
fn directives<'a>(block: &'a Node, found: &mut Vec<&'a Node>) {
    for node in block.items() {
        found.extend(node.text().map(|_| node));
        for (_, inside) in node.entries() {
            directives(inside, found);
        }
    }
}

struct Reader<'a> {
    files: &'a Files,
}

impl Reader<'_> {
    /// The services by the names of their upstreams, with their numbers of servers.
    fn upstreams(
        &self,
        block: &Node,
        found: &mut Vec<(String, String, usize)>,
        system: &mut System,
    ) {
        for node in block.items() {
            let [(header, inside)] = node.entries() else {
                continue;
            };
            match header.strip_prefix("upstream ") {
                Some(name) => {
                    let (service, servers) = self.upstream(name.trim(), inside, system);
                    found.push((name.trim().to_owned(), service, servers));
                }
                None => self.upstreams(inside, found, system),
            }
        }
    }

    fn upstream(&self, name: &str, block: &Node, system: &mut System) -> (String, usize) {
        let directives = || {
            block
                .items()
                .iter()
                .filter_map(|node| Some((node.text()?, node)))
        };
        let servers: Vec<(&str, &Node)> = directives()
            .filter(|(text, _)| text.starts_with("server "))
            .filter(|(text, _)| !text.ends_with(" backup") && !text.ends_with(" down"))
            .collect();
        let option = |server: &str, key: &str| -> Option<String> {
            let mut words = server.split_whitespace();
            words.find_map(|word| word.strip_prefix(key)?.strip_prefix('=').map(str::to_owned))
        };
        fn address(server: &str) -> &str {
            server.split_whitespace().nth(1).unwrap_or_default()
        }
        let addresses: Vec<&str> = servers.iter().map(|(server, _)| address(server)).collect();
        let to = self.files.of_servers(&addresses, name);
        let service = system.service(&to);
        if let Some((_, first)) = servers.first() {
            service.infer_instances(servers.len(), first.origin());
        }
        let whole = |server: &str, key: &str| option(server, key)?.parse::<u32>().ok();
        let mut weights = Vec::new();
        for (server, _) in &servers {
            weights.push(whole(server, "weight").unwrap_or(1).clamp(1, 1_000_000));
        }
        let method = directives().find_map(|(text, node)| {
            let picks = match text.split_whitespace().next()? {
                "least_conn" => "least_requests",
                "random" => "random",
                "ip_hash" | "hash" => "{consistent_hash: {}}",
                _ => return None,
            };
            Some((picks.to_owned(), node.origin()))
        });
        let (picks, origin) =
            method.unwrap_or_else(
                || match weights.iter().any(|weight| *weight != weights[0]) {
                    true => (weighted(&weights), block.origin()),
                    false => ("round_robin".into(), Origin::assumed("nginx's default")),
                },
            );
        service.set("balancer", picks, origin);
        if let Some((server, node)) = servers.first().filter(|_| servers.len() > 1) {
            let fails = whole(server, "max_fails").unwrap_or(1);
            let span = option(server, "fail_timeout").and_then(|text| units::duration(&text, 1e9));
            let span = span.unwrap_or_else(|| "10s".into());
            // A server that failed is left out for no time, or never.
            if fails > 0 && span != "0s" {
                let keys = FlowMap::new("preset", "nginx").with("consecutive", fails);
                let keys = keys.with_ejection_times(Some(span), None);
                service.set("outlier_ejection", keys, node.origin());
            }
            if let Some(most) = whole(server, "max_conns").filter(|most| *most > 0) {
                let text = format!("bulkhead: {{max_concurrent: {most}, scope: instance}}");
                let mut settings = CallSettings::to(&to);
                settings.add(Slot::Bulkhead, text, node.origin());
                system.settings.push(settings);
            }
        }
        (to, servers.len())
    }

    /// Adds the calls of a block to upstreams, with the settings that it inherits from the blocks around it.
    fn passes(
        &self,
        (header, block): (&str, &Node),
        around: &[&Node],
        from: &str,
        upstreams: &[(String, String, usize)],
        system: &mut System,
    ) {
        let own = block.items().iter().filter(|node| node.text().is_some());
        // The innermost setting applies.
        let directives: Vec<&Node> = own.chain(around.iter().copied()).collect();
        let after = |name: &str| after(&directives, name);
        let kinds = ["proxy", "grpc", "uwsgi", "fastcgi", "scgi"];
        let passes = |kind: &'static str| Some((kind, after(&format!("{kind}_pass"))?));
        let passed = kinds.into_iter().find_map(passes);
        let is_here = |node: &Node| block.items().iter().any(|own| std::ptr::eq(own, node));
        let here = passed.filter(|(_, (_, node))| is_here(node));
        if let Some(passed) = here {
            self.pass(passed, header, &directives, from, upstreams, system);
        }
        for limit in ["limit_req ", "limit_conn "] {
            let directives = block.items().iter();
            for node in directives.filter(|node| node.str().starts_with(limit)) {
                let text = format!(
                    "`{}` applies per client address: see `rate_limit` with `keys` in docs/model/policies.md; \
                     it is left out",
                    limit.trim()
                );
                system.note_at(node, text);
            }
        }
        for node in block.items() {
            for (header, inside) in node.entries() {
                self.passes((header, inside), &directives, from, upstreams, system);
            }
        }
    }

    /// A `proxy_pass` to an address, or that of another kind.
    fn pass(
        &self,
        (kind, (address, node)): (&str, (&str, &Node)),
        header: &str,
        directives: &[&Node],
        from: &str,
        upstreams: &[(String, String, usize)],
        system: &mut System,
    ) {
        let after = |name: &str| after(directives, name);
        let of_kind = |name: &str| after(&format!("{kind}_{name}"));
        // `set $upstream http://stock:80; proxy_pass $upstream;` looks the name up at each request.
        let variable = address.split_once('$').map(|(_, name)| {
            let end = name.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
            &name[..end.unwrap_or(name.len())]
        });
        let value = variable.and_then(|name| after(&format!("set ${name}")));
        let replaced = value.map(|(value, _)| {
            address.replace(&format!("${}", variable.unwrap_or_default()), value)
        });
        let address = replaced.as_deref().unwrap_or(address);
        let host = authority(address);
        let upstream = upstreams.iter().find(|(name, _, _)| name == host);
        let to = upstream
            .map(|(_, service, _)| service.clone())
            .or_else(|| self.files.service(host).map(str::to_owned))
            .or_else(|| self.files.of_pool(host));
        let to =
            to.unwrap_or_else(|| crate::names::service(host.split(':').next().unwrap_or(host)));
        let servers = upstream.map_or(1, |(_, _, servers)| *servers);
        if host.is_empty() || host.contains('$') {
            return;
        }
        let mut settings = CallSettings::between(from, &to);
        for (name, slot) in [
            ("read_timeout", Slot::AttemptTimeout),
            ("next_upstream_timeout", Slot::Timeout),
        ] {
            if let Some((text, node)) = of_kind(name) {
                settings.timeout(slot, units::positive(text, 1e9), node.origin());
            }
        }
        settings.assume(Slot::AttemptTimeout, "timeout: 60s", "nginx's default");
        let conditions = of_kind("next_upstream").map_or("error timeout", |(text, _)| text);
        let tries = of_kind("next_upstream_tries")
            .and_then(|(text, _)| text.parse().ok())
            .filter(|tries| *tries > 0);
        let attempts = tries.unwrap_or(servers).min(servers);
        if let Some(on) = outcomes(conditions).filter(|_| attempts > 1) {
            let text = format!("retry: {{attempts: {attempts}, retry_on: {on}, another: true}}");
            settings.add(Slot::Retry, text, node.origin());
        }
        let sent = address.split_once(host).map_or("", |(_, path)| path);
        let paths = match *header.split_whitespace().collect::<Vec<_>>() {
            ["location", "=", path] => Paths::Exact(path.into()),
            ["location", "~" | "~*", pattern] => Paths::Pattern(pattern.into()),
            ["location", .., _] if sent.starts_with('/') => Paths::Prefix(sent.into()),
            ["location", .., prefix] => Paths::Prefix(prefix.into()),
            _ => Paths::all(),
        };
        let mut route = Route::new(paths, settings);
        if attempts > 1 && conditions.contains("error") && !conditions.contains("non_idempotent") {
            let text =
                format!("retry: {{attempts: {attempts}, retry_on: [unavailable], another: true}}");
            route.retry_of_writes = Some(Sourced::new(text, node.origin()));
        }
        system.add_route(from, route, node.origin());
    }
}

/// The outcomes for the conditions in `proxy_next_upstream`; none for `off`, or for answers that are no failures.
pub(super) fn outcomes(conditions: &str) -> Option<String> {
    let outcome = |condition| match condition {
        "error" | "http_502" | "invalid_header" => Some("unavailable"),
        "timeout" | "http_504" => Some("timeout"),
        "http_503" | "http_429" => Some("rejected"),
        "http_500" => Some("error"),
        _ => None,
    };
    notation::outcome_list(conditions.split_whitespace().filter_map(outcome))
}

/// The value of the innermost setting of this name.
fn after<'a>(directives: &[&'a Node], name: &str) -> Option<(&'a str, &'a Node)> {
    directives
        .iter()
        .find_map(|node| Some((node.text()?.strip_prefix(name)?.strip_prefix(' ')?, *node)))
}
