//! nginx's configuration, by `ngx_http_upstream.c`, `ngx_http_upstream_round_robin.c` and `ngx_http_proxy_module.c`
//! of version 1.31 (open source).

mod includes;
mod limits;
mod pass;
mod processes;
mod syntax;
mod upstream;

pub(super) use includes::join;
pub(super) use pass::{outcomes, retry_of_unsent};
pub(super) use syntax::{is_typical, parse};

use super::document::Node;
use super::files::{Files, Proxy};
use super::proxies::directives::{Directive, Scope};
use pass::Pass;
use processes::Processes;
use sorted::Order;
use system::notation::{MAX_COUNT, Words};
use system::{Origin, Paths, Sourced, System};

/// Numbers without a unit are seconds.
const SECONDS: f64 = 1e9;

fn by_default() -> Origin {
    Origin::Default("nginx 1.31".into())
}

struct Block<'a> {
    header: Directive<'a>,
    directives: Vec<Directive<'a>>,
    blocks: Vec<Self>,
}

impl<'a> Block<'a> {
    /// Blocks such as `map` have no directives inside, and count as one.
    fn new(header: &'a str, node: &'a Node) -> Self {
        const KNOWN: Words = Words("events http stream upstream server location if");
        let is_known = |header: &str| header.split([' ', '(']).take(1).any(|kind| KNOWN.has(kind));
        let (mut directives, mut blocks) = (Vec::new(), Vec::new());
        for item in node.items() {
            match item.entries() {
                [(header, inside)] if is_known(header) => {
                    blocks.push(Self::new(header, inside));
                }
                [(header, inside)] => directives.push(Directive::new(inside, header)),
                _ => directives.push(Directive::new(item, item.str())),
            }
        }
        Self {
            header: Directive::new(node, header),
            directives,
            blocks,
        }
    }

    fn own(&'a self) -> Scope<'a> {
        Scope(self.directives.iter().collect())
    }

    /// This block and all within it.
    fn all(&self) -> Vec<&Self> {
        let within = self.blocks.iter().flat_map(Self::all);
        [self].into_iter().chain(within).collect()
    }

    /// Adds the places within it at which requests are passed on. `around` has what it inherits.
    fn passes(
        &'a self,
        around: &Scope<'a>,
        location: &'a [&'a str],
        is_stream: bool,
        found: &mut Vec<Pass<'a>>,
    ) {
        let is_stream = is_stream || self.header.word(0) == "stream";
        let location = self
            .header
            .words
            .strip_prefix(&["location"])
            .unwrap_or(location);
        let scope = Scope([self.own().0, around.0.clone()].concat());
        self.own().all("listen");
        for directive in &self.directives {
            let kind = directive.word(0).strip_suffix("_pass");
            if let Some(kind @ ("proxy" | "grpc" | "uwsgi" | "fastcgi" | "scgi")) = kind {
                found.push(Pass {
                    kind,
                    directive,
                    scope: scope.clone(),
                    location,
                    is_stream,
                    is_rewritten: self.directives.iter().any(|one| one.word(0) == "rewrite"),
                });
            }
        }
        for block in &self.blocks {
            block.passes(&scope, location, is_stream, found);
        }
    }
}

/// The groups of servers, and the ports on which nginx listens.
pub(crate) fn describe(file: usize, document: &Node) -> Proxy {
    let (mut ports, mut pools) = (Vec::new(), Vec::new());
    for block in Block::new("", document).all() {
        let values = |name| {
            let named = block
                .directives
                .iter()
                .filter(move |one| one.word(0) == name);
            named.map(|one| one.word(1))
        };
        ports.extend(values("listen").filter_map(|one| one.rsplit(':').next().map(str::to_owned)));
        if let ["upstream", name] = *block.header.words {
            pools.push((
                name.to_owned(),
                values("server").map(str::to_owned).collect(),
            ));
        }
    }
    Proxy {
        file,
        program: "nginx",
        ports,
        pools,
    }
}

pub(crate) fn add(file: usize, document: &Node, files: &Files, system: &mut System) {
    let is_whole = includes::is_whole(document);
    // A file in `conf.d` or `sites-enabled` is called after its site.
    let proxy = if is_whole || files.reader(file).is_some() || !files.containers.is_empty() {
        files.configured_service(file, system)
    } else {
        "nginx".to_owned()
    };
    let root = Block::new("", document);
    let mut passes = Vec::new();
    root.passes(&Scope::default(), &[], false, &mut passes);
    let (blocks, processes) = (root.all(), Processes::of(&root, is_whole));
    if let Some(count) = root.own().get("worker_processes")
        && count.word(1) == "0"
    {
        system.set(&proxy, "refuse", "{}", count.origin());
    }
    let mut routes = Vec::new();
    for pass in &passes {
        if let Some(route) = pass.route(&proxy, &blocks, processes, files, system) {
            system.route(&proxy, &route.settings.to, pass.directive.origin());
            routes.push((route, pass));
        }
    }
    // An exact path wins, then a prefix with `^~`, then the first pattern, then the longest prefix.
    routes.order_by_key(|(route, pass)| match &route.paths {
        Paths::Exact(_) => (0, 0),
        Paths::Pattern(_) => (2, 0),
        Paths::Prefix(prefix) => {
            let goes_first = pass.location.first() == Some(&"^~") && prefix != "/";
            (if goes_first { 1 } else { 3 }, usize::MAX - prefix.len())
        }
    });
    for (route, pass) in routes {
        system.add_route(&proxy, route, pass.directive.origin());
    }
    if passes.is_empty() {
        // Another file passes requests to them.
        for block in blocks.iter().filter(|one| one.header.word(0) == "upstream") {
            upstream::Upstream::read(&proxy, block, false, processes, files, system)
                .eject(None, system);
        }
    }
    if !passes.is_empty() || blocks.iter().any(|one| one.header.word(0) == "server") {
        system.service(&proxy).entry |= passes.is_empty();
        runtime(&root, is_whole, &proxy, system);
    }
    for directive in blocks.iter().flat_map(|block| &block.directives) {
        directive.note_unread(system);
    }
}

/// Each process is an event loop, in which a request that is passed on takes two connections.
fn runtime<'a>(root: &'a Block<'a>, is_whole: bool, proxy: &str, system: &mut System) {
    let events = root
        .blocks
        .iter()
        .find(|one| one.header.word(0) == "events");
    let connections = events.and_then(|events| events.own().number("worker_connections", system));
    let requests = connections.map_or(Sourced::new(512 / 2, by_default()), |(most, directive)| {
        Sourced::new((most / 2).clamp(1, MAX_COUNT), directive.origin())
    });
    // With `auto` there is one for each core of the machine.
    let processes = root.own().get("worker_processes").map_or(
        Some(Sourced::new(1, by_default())),
        |directive| {
            let count = directive.word(1).parse::<u32>().ok()?;
            Some(Sourced::new(count.clamp(1, 1024), directive.origin()))
        },
    );
    let runtime = &mut system.service(proxy).runtime;
    runtime.blocks = Some(Sourced::new(false, by_default()));
    runtime.see = Some("nginx's worker_processes and worker_connections");
    if is_whole && processes.is_some() {
        (runtime.processes, runtime.threads) = (processes, Some(requests));
    }
}
