//! The servers to which nginx passes requests: how it picks one, and when it leaves one out.

use super::{Block, Processes, SECONDS, by_default};
use crate::document::Node;
use crate::document::Notes;
use crate::document::Sites;
use crate::files::Files;
use crate::parts::Backend;
use crate::proxies::directives::{Directive, unread, valid};
use crate::proxies::group::{self, Group, Method, PLAIN, Server};
use sorted::Order;
use system::notation::{FlowMap, MAX_COUNT, units};
use system::{Addition, Sourced, System};

/// What an export may add to each server.
const OPTIONS: [(&str, &str); 3] = [
    ("outlier_ejection.consecutive", "max_fails={}"),
    ("outlier_ejection.base_ejection_time", "fail_timeout={s}s"),
    ("bulkhead.max_concurrent", "max_conns={}"),
];

/// `max_fails` and `fail_timeout`, where they are set.
#[derive(Clone, PartialEq, Default)]
struct Failures(Option<u32>, Option<String>);

pub(super) struct Upstream<'a> {
    pub(super) group: Group<'a>,
    /// The most requests that each server gets at a time.
    pub(super) limit: Option<Sourced<String>>,
    failures: Failures,
}

impl<'a> Upstream<'a> {
    /// Adds the service behind an `upstream` block.
    pub(super) fn read(
        proxy: &str,
        block: &'a Block<'a>,
        by_connection: bool,
        processes: Processes,
        files: &Files,
        system: &mut System,
    ) -> Self {
        let mut lines = Vec::new();
        for directive in block.own().all("server") {
            if let Some(line) = server(directive, system) {
                lines.extend(vec![
                    (directive, line);
                    addresses(files.containers_at(directive.word(1)))
                ]);
            }
        }
        lines.order_by_key(|(_, (server, _))| server.is_backup);
        let names: Vec<&str> = lines.iter().map(|(one, _)| one.word(1)).collect();
        let node = lines.first().map_or(block.header.node, |(one, _)| one.node);
        let backend = Backend {
            proxy,
            name: block.header.word(1),
            addresses: &names,
            place: node,
        };
        let service = backend.service(files, system);
        let nodes = Vec::from_iter(lines.iter().map(|(one, _)| one.node));
        system.allow(&service, &nodes, Addition::Words, &OPTIONS);
        let (servers, failures): (Vec<Server>, Vec<Failures>) =
            lines.into_iter().map(|(_, line)| line).unzip();
        group::note_differences(&failures, "`max_fails` or `fail_timeout`", node, system);
        let mut group = Group {
            service,
            servers,
            method: method(block),
            other_method: None,
            by_connection,
            node,
        };
        let failures = failures.into_iter().next().unwrap_or_default();
        let processes = block
            .own()
            .get("zone")
            .map_or(processes, |_| Processes::Exactly(1));
        let limit = processes.apply(&mut group, system);
        Self {
            limit,
            ..Self::add(group, failures, system)
        }
    }

    /// Adds the service behind an address that no `upstream` has.
    pub(super) fn at(
        service: String,
        containers: Option<u32>,
        node: &'a Node,
        by_connection: bool,
        system: &mut System,
    ) -> Self {
        let group = Group {
            service,
            servers: vec![PLAIN; addresses(containers)],
            method: Sourced::new(Method::InTurn, by_default()),
            other_method: None,
            by_connection,
            node,
        };
        Self::add(group, Failures::default(), system)
    }

    fn add(mut group: Group<'a>, failures: Failures, system: &mut System) -> Self {
        if group.servers.is_empty() {
            group.servers.push(PLAIN);
        }
        group.add(system);
        Self {
            group,
            limit: None,
            failures,
        }
    }

    /// Gives its service that [`ejection`](Self::ejection). The routes to an upstream share its failures.
    pub(super) fn eject(&self, kinds: Option<String>, system: &mut System) {
        let service = system.service(&self.group.service);
        if (kinds.is_some() || service.get("outlier_ejection").is_none())
            && let Some(Sourced { value, origin }) = self.ejection(kinds)
        {
            service.set("outlier_ejection", value, origin);
        }
    }

    /// When a server is left out: after failures of these kinds, if they are more than usual. The only server never is.
    pub(super) fn ejection(&self, kinds: Option<String>) -> Option<Sourced<String>> {
        let Failures(fails, time) = self.failures.clone();
        if self.group.servers.len() < 2 || fails == Some(0) || time.as_deref() == Some("0s") {
            return None;
        }
        let is_usual = self.failures == Failures::default() && kinds.is_none();
        let origin = if is_usual {
            by_default()
        } else {
            self.group.node.origin()
        };
        let keys = FlowMap::new("preset", "nginx")
            .with_some("consecutive", fails)
            .with_ejection_times(time, None)
            .with_some("failure_on", kinds);
        Some(Sourced::new(keys.to_string(), origin))
    }
}

/// Each address of a name is a server. Docker's DNS gives those of all containers, Kubernetes' gives one.
fn addresses(containers: Option<u32>) -> usize {
    containers.unwrap_or(1).min(10_000) as usize
}

/// A `server` with its options; `None` if it is `down`.
fn server(directive: &Directive<'_>, system: &mut System) -> Option<(Server, Failures)> {
    let (mut server, mut failures, node) = (PLAIN, Failures::default(), directive.node);
    for option in directive.words.iter().skip(2) {
        let (name, text) = option.split_once('=').unwrap_or((option, ""));
        let mut number = || {
            valid(text.parse::<u32>().ok(), [name, text], node, system)
                .map(|one| one.min(MAX_COUNT))
        };
        match name {
            "weight" => server.weight = number().unwrap_or(1).max(1),
            "max_conns" => server.limit = number().filter(|most| *most > 0),
            "max_fails" => failures.0 = number(),
            "fail_timeout" => {
                failures.1 = valid(units::duration(text, SECONDS), [name, text], node, system)
            }
            "backup" => server.is_backup = true,
            "down" => {
                system.note_at(node, "this server gets no requests: it is left out");
                return None;
            }
            _ => unread(&format!("server {name}"), node, system),
        }
    }
    Some((server, failures))
}

fn method(block: &Block<'_>) -> Sourced<Method> {
    let declared = block.directives.iter().rev().find_map(|directive| {
        let method = match *directive.words {
            ["least_conn"] => Method::LeastLoaded,
            ["random"] => Method::Random(1),
            ["random", "two"] | ["random", "two", "least_conn"] => Method::TwoRandom,
            ["ip_hash" | "hash", ..] => Method::Hash,
            _ => return None,
        };
        directive.take();
        Some(Sourced::new(method, directive.origin()))
    });
    declared.unwrap_or(Sourced::new(Method::InTurn, by_default()))
}
