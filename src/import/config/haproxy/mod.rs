//! HAProxy's configuration, by `doc/configuration.txt` and `src/backend.c` of version 3.5.

mod backend;
mod routes;
mod servers;

use super::document::{Node, Value};
use super::files::{Files, Proxy, is_socket};
use super::proxies::directives::{Directive, Scope};
use system::{Origin, Route, Sourced, System};

const SOFTWARE: &str = "HAProxy 3.5";
/// Numbers without a unit are milliseconds.
const MILLIS: f64 = 1e6;

/// Whether a line begins one of the sections by which a file is recognised.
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
    const OTHER_SECTIONS: &str = "acme cache crt-store fcgi-app healthcheck http-errors log-forward log-profile \
                                  mailers peers program resolvers ring traces userlist";
    let variable = regex_lite::Regex::new(r"\$([A-Z_][A-Z0-9_]*)").expect("the pattern is valid");
    let mut sections: Vec<(String, Node)> = Vec::new();
    for (line, text) in (1..).zip(text.lines()) {
        let text = text.split('#').next().unwrap_or_default();
        // `"$NAME"` is `"${NAME}"`.
        let text = variable
            .replace_all(text, "$${$1}")
            .replace(['"', '\''], "");
        let words: Vec<&str> = text.split_whitespace().collect();
        let Some(first) = words.first() else { continue };
        let text = words.join(" ");
        if begins_section(&text) || OTHER_SECTIONS.split(' ').any(|name| name == *first) {
            sections.push((text, Node::new(line, Value::List(Vec::new()))));
        } else if let Some((_, section)) = sections.last_mut()
            && let Value::List(directives) = &mut section.value
        {
            directives.push(Node::new(line, Value::Text(text)));
        }
    }
    Node::new(1, Value::Map(sections))
}

struct Section<'a> {
    /// Its first line: the kind, the name, and after `from` the name of its defaults.
    header: Directive<'a>,
    directives: Vec<Directive<'a>>,
}

impl<'a> Section<'a> {
    fn all(document: &'a Node) -> Vec<Self> {
        let section = |(header, node): &'a (String, Node)| Self {
            header: Directive::new(node, header),
            directives: (node.items().iter())
                .map(|node| Directive::new(node, node.str()))
                .collect(),
        };
        document.entries().iter().map(section).collect()
    }

    fn is(&self, kinds: &[&str]) -> bool {
        kinds.contains(&self.header.word(0))
    }

    fn name(&self) -> &'a str {
        self.header.word(1)
    }

    /// Its own directives, in the order of the file.
    fn own(&'a self) -> Scope<'a> {
        Scope(self.directives.iter().collect())
    }
}

/// The directives of a section and of its defaults, the latest first. Each `defaults` section begins anew, unless it
/// names another one.
fn scope<'a>(sections: &'a [Section<'a>], mut at: usize) -> Scope<'a> {
    let mut scope = Scope::default();
    loop {
        let section = &sections[at];
        scope.0.extend(section.directives.iter().rev());
        let words = section.header.words.iter();
        let named = words.skip_while(|word| **word != "from").nth(1);
        let is_it = |other: &Section<'_>| {
            let is_latest = !section.is(&["defaults"]);
            other.is(&["defaults"]) && named.map_or(is_latest, |name| other.name() == *name)
        };
        match sections[..at].iter().rposition(is_it) {
            Some(defaults) => at = defaults,
            None => return scope,
        }
    }
}

/// The groups of servers, and the ports on which HAProxy listens.
pub(crate) fn describe(file: usize, document: &Node) -> Proxy {
    let (mut ports, mut pools) = (Vec::new(), Vec::new());
    for section in Section::all(document) {
        let mut servers = Vec::new();
        for directive in &section.directives {
            match *directive.words {
                ["server", name, address, ..] if section.is(&["backend", "listen"]) => {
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
        pools.push((section.name().to_owned(), servers));
    }
    Proxy {
        file,
        program: "haproxy",
        ports,
        pools,
    }
}

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let proxy = files.configured_service(file, system);
    system.service(&proxy);
    // Directives are listed one by one.
    document.children().for_each(Node::dismiss_all);
    let sections = Section::all(document);
    for (at, paths) in routes::of_frontends(&sections) {
        let scope = scope(&sections, at);
        if let Some(route) = backend::add(&sections[at], &scope, &proxy, files, system) {
            let origin = sections[at].header.origin();
            system.add_route(&proxy, Route { paths, ..route }, origin);
        }
    }
    let limit = connections(&sections, system);
    let runtime = &mut system.service(&proxy).runtime;
    runtime.blocks = Some(Sourced::new(false, Origin::Default(SOFTWARE.into())));
    runtime.see = Some("HAProxy's maxconn");
    if limit.is_some() {
        (runtime.processes, runtime.threads) = (None, limit);
    }
    for section in &sections {
        if section.is(&["global", "defaults", "frontend", "backend", "listen"]) {
            (section.directives.iter()).for_each(|directive| directive.note_unread(system));
        } else {
            section.header.note_unread(system);
        }
    }
}

/// The most connections that HAProxy accepts: those of the process, or those of its frontends together.
fn connections<'a>(sections: &'a [Section<'a>], system: &mut System) -> Option<Sourced<u32>> {
    let mut limit = |scope: Scope<'a>| {
        let (most, directive) = scope.number("maxconn", system)?;
        (most > 0).then(|| Sourced::new(most.min(system::notation::MAX_COUNT), directive.origin()))
    };
    let (mut global, mut frontends) = (None, Vec::new());
    for (at, section) in sections.iter().enumerate() {
        if section.is(&["global"]) {
            global = limit(section.own()).or(global);
        } else if section.is(&["frontend", "listen"]) {
            frontends.push(limit(scope(sections, at)));
        }
    }
    let frontends: Option<Vec<Sourced<u32>>> = frontends.into_iter().collect();
    let together = frontends
        .into_iter()
        .flatten()
        .reduce(|sum, one| Sourced::new(sum.value.saturating_add(one.value), sum.origin));
    global
        .into_iter()
        .chain(together)
        .min_by_key(|one| one.value)
}
