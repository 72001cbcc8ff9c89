//! A place at which nginx passes requests on: for which paths, to whom, with which timeout and retries.

use super::upstream::Upstream;
use super::{Block, Processes, SECONDS, by_default, limits};
use crate::document::Notes;
use crate::document::Sites;
use crate::files::{Files, authority, is_loopback, is_socket};
use crate::parts::Backend;
use crate::proxies::directives::{Directive, Scope, unread};
use sorted::Order;
use system::notation::{AT_ONCE_NS, FlowMap, duration, guess, names, outcome_list, units};
use system::{Addition, CallSettings, Origin, Paths, Route, Service, Slot, Sourced, System};

/// What the preset `nginx` retries, and counts against a server.
const USUAL: &str = "[unavailable, timeout]";

/// The default of `proxy_connect_timeout`.
const CONNECT_TIMEOUT_NS: f64 = 60e9;

/// The most attempts that a model allows, which stands for no limit.
const MAX_ATTEMPTS: u32 = 100;

/// A `proxy_pass`, or that of another protocol.
pub(super) struct Pass<'a> {
    /// The start of the names of its settings: `proxy`, `grpc`, …
    pub(super) kind: &'a str,
    pub(super) directive: &'a Directive<'a>,
    pub(super) scope: Scope<'a>,
    /// The words behind `location`.
    pub(super) location: &'a [&'a str],
    /// Whether it passes on connections, and not requests.
    pub(super) is_stream: bool,
    pub(super) is_rewritten: bool,
}

impl<'a> Pass<'a> {
    /// Adds the service that it leads to; `None` if that depends on the request.
    pub(super) fn route(
        &self,
        proxy: &str,
        blocks: &[&'a Block<'a>],
        processes: Processes,
        files: &Files,
        system: &mut System,
    ) -> Option<Route> {
        let address = self.address(blocks, files, system);
        let host = host_of(&address);
        if host.is_empty() || host.contains('$') {
            return None;
        }
        self.directive.take();
        let block = blocks
            .iter()
            .find(|one| one.header.words == ["upstream", host]);
        let upstream = match block {
            Some(block) => Upstream::read(proxy, block, self.is_stream, processes, files, system),
            None => {
                // In a container of its own, the port says nothing about which service it is.
                let name = &if is_loopback(host) && files.beside(proxy).is_some() {
                    host.to_owned()
                } else {
                    (files.behind_socket(proxy, &address))
                        .unwrap_or_else(|| service(&address, host, files))
                };
                let place = self.directive.node;
                let backend = Backend {
                    proxy,
                    name,
                    addresses: &[host],
                    place,
                };
                let service = backend.deployed_or(name.clone(), files, system);
                Upstream::at(
                    service,
                    files.containers_at(host),
                    place,
                    self.is_stream,
                    system,
                )
            }
        };
        let mut settings = CallSettings::between(proxy, &upstream.group.service);
        limits::add(&self.scope, &upstream, &mut settings, system);
        let (name, default) = if self.is_stream {
            ("timeout", 600e9)
        } else {
            ("read_timeout", 60e9)
        };
        let [time, tries] = [
            format!("{name} {{time}};"),
            "next_upstream_tries {};".into(),
        ]
        .map(|it| self.name(&it));
        let rows = [("timeout", &*time), ("retry.attempts", &*tries)];
        system.allow(
            &settings.to,
            &[self.directive.node],
            Addition::Directive,
            &rows,
        );
        // nginx also starts a timer of 0.
        let parse = |text: &str| Some(units::nanos(text, SECONDS)?.max(AT_ONCE_NS));
        let timeout = self.scope.value(&self.name(name), parse, system);
        let origin = timeout.map_or(by_default(), |(_, directive)| directive.origin());
        if let Some((_, directive)) = timeout.filter(|(time, _)| *time != CONNECT_TIMEOUT_NS) {
            let text = format!(
                "`{}` has no counterpart: a call to a machine that is lost or cut off waits for this timeout instead",
                self.name("connect_timeout")
            );
            system.doubt_at(directive.node, text);
        }
        let timeout = timeout.map_or(default, |(time, _)| time);
        settings.timeout(Slot::AttemptTimeout, Some(duration(timeout)), origin);
        let mut route = Route::new(self.paths(&address), settings);
        route.location = self.location.last().map(|path| (*path).to_owned());
        let retried = self.retries(&upstream, timeout, &mut route, system);
        // A name in a variable is looked up for each request, which forgets the failures before it.
        if block.is_some() || !self.directive.word(1).contains('$') {
            // An answer counts against a server only where it is retried, which that of a POST usually is not.
            let kinds = outcome_list(["unavailable", "timeout"].into_iter().chain(retried));
            let kinds = kinds.filter(|kinds| kinds != USUAL);
            if kinds.is_some() && route.retry_of_writes.is_some() {
                route.ejection_of_writes = upstream.ejection(None);
            }
            upstream.eject(kinds, system);
        }
        self.set_abandoned(proxy, system);
        Some(route)
    }

    /// nginx closes its request when the client leaves, unless a route says otherwise. A model has one value for all routes.
    fn set_abandoned(&self, proxy: &str, system: &mut System) {
        let stated = self.scope.get(&self.name("ignore_client_abort"));
        let (value, origin) = match stated.filter(|directive| directive.word(1) == "on") {
            Some(directive) => ("serve", directive.origin()),
            None => ("cancel", by_default()),
        };
        let service = system.service(proxy);
        if service
            .get("abandoned")
            .is_none_or(|known| known.value == value)
        {
            return service.set("abandoned", value, origin);
        }
        let why = Origin::assumed("only some of its routes ignore a client that has left");
        service.set("abandoned", guess::or("cancel", "serve"), why);
    }

    fn name(&self, setting: &str) -> String {
        format!("{}_{setting}", self.kind)
    }

    /// With the values of variables that `set` gives. One that is only a part of an unknown host may be a key, as in
    /// `$key.pay.example.com`: there the name of the variable stays.
    fn address(&self, blocks: &[&Block<'_>], files: &Files, system: &mut System) -> String {
        let written = self.directive.word(1);
        let mut address = written.replace("${", "$").replace('}', "");
        let mut variables = self.scope.0.clone();
        variables.retain(|one| one.word(0) == "set" && one.word(1).starts_with('$'));
        // `$app_port` before `$app`.
        variables.order_by_key(|one| std::cmp::Reverse(one.word(1).len()));
        variables.retain(|variable| {
            let is_used = address.contains(variable.word(1));
            if is_used {
                variable.take();
                address = address.replacen(variable.word(1), variable.word(2), 1);
            }
            is_used
        });

        let host = host_of(&address);
        let name = host.split(':').next().unwrap_or(host);
        let is_whole =
            written.contains(name) || variables.iter().any(|it| it.word(2).contains(name));
        let is_known = files.service(host).is_some()
            || system
                .find(names::host(name))
                .is_some_and(Service::is_traced)
            || blocks
                .iter()
                .any(|it| it.header.words == ["upstream", host]);
        if is_whole || is_known || name.contains('$') || !name.contains(char::is_alphabetic) {
            return address;
        }
        let mut shown = name.to_owned();
        for variable in variables {
            let value = host_of(variable.word(2))
                .split(':')
                .next()
                .unwrap_or_default();
            if !value.is_empty() {
                shown = shown.replacen(value, &variable.word(1)[1..], 1);
            }
        }
        let text = format!(
            "`{shown}` has the name of a variable in place of its value: hosts that differ only in that are one service"
        );
        system.note_at(self.directive.node, text);
        address.replacen(name, &shown, 1)
    }

    /// The paths as the server gets them: one behind the address replaces that of the location.
    fn paths(&self, address: &str) -> Paths {
        let rest = address.split_once("://").map_or("", |(_, rest)| rest);
        let sent = rest.find('/').map(|start| &rest[start..]);
        let sent = sent.filter(|path| !path.contains('$') && !is_socket(address));
        match *self.location {
            _ if self.is_rewritten => Paths::all(),
            ["=", path] => Paths::Exact(sent.unwrap_or(path).into()),
            ["~", pattern] => Paths::Pattern(pattern.into()),
            ["~*", pattern] => Paths::Pattern(format!("(?i){pattern}")),
            [.., prefix] if prefix.starts_with('/') => Paths::Prefix(sent.unwrap_or(prefix).into()),
            _ => Paths::all(),
        }
    }

    /// Adds the retries on the next servers, and returns the failures that are retried.
    fn retries(
        &self,
        upstream: &Upstream<'_>,
        timeout: f64,
        route: &mut Route,
        system: &mut System,
    ) -> Vec<&'static str> {
        let conditions = self.scope.get(&self.name("next_upstream"));
        let tries = self.scope.number(&self.name("next_upstream_tries"), system);
        let tries = tries.filter(|(tries, _)| *tries > 0);
        let window = self
            .scope
            .time(&self.name("next_upstream_timeout"), SECONDS, system);
        let mut on = match conditions {
            Some(conditions) => retried(conditions, system),
            None if self.is_stream => vec!["unavailable"],
            None => vec!["unavailable", "timeout"],
        };
        let mut attempts = tries.map(|(tries, _)| tries.min(MAX_ATTEMPTS));
        let servers = upstream.group.servers.len() as u32;
        if servers < 2 || attempts == Some(1) {
            return Vec::new();
        }
        // It cuts no attempt off; after it, no further one begins.
        if let Some((window, directive)) = window {
            let timeouts = (window / timeout).ceil() as u32;
            if timeouts < 2 {
                on.retain(|kind| *kind != "timeout");
            } else if on.contains(&"timeout") && timeouts < attempts.unwrap_or(servers) {
                attempts = Some(timeouts.min(MAX_ATTEMPTS));
            }
            let text = format!(
                "`{}` only keeps further attempts from starting: the model counts the timeouts that fit into it, \
                 and assumes that other failures come sooner",
                directive.word(0)
            );
            system.note_at(directive.node, text);
        }
        let declared = conditions
            .or(tries.map(|(_, one)| one))
            .or(window.map(|(_, one)| one));
        let origin = declared.map_or(by_default(), Directive::origin);
        let unsent = retry_of_unsent(on.contains(&"unavailable"), attempts, true);
        let layer = match outcome_list(on.iter().copied()) {
            // Once a connection is open, it stays with its server.
            Some(_) if self.is_stream => Some(unsent.clone()),
            Some(on) => {
                let keys = FlowMap::new("preset", "nginx").with_some("attempts", attempts);
                let keys = keys.with_some("retry_on", Some(on).filter(|on| on != USUAL));
                Some(format!("retry: {keys}"))
            }
            None => None,
        };
        if let Some(layer) = layer {
            route.settings.add(Slot::Retry, layer, origin.clone());
        }
        if !conditions.is_some_and(|one| one.words.contains(&"non_idempotent")) {
            route.retry_of_writes = Some(Sourced::new(unsent, origin));
        }
        on
    }
}

/// The retry of a POST, which goes to the next server only if the one before never got it. HAProxy's preset has that rule.
pub(crate) fn retry_of_unsent(
    retries_errors: bool,
    attempts: Option<u32>,
    once_per_instance: bool,
) -> String {
    if !retries_errors {
        return "retry: {attempts: 1}".to_owned();
    }
    let keys = FlowMap::new("preset", "haproxy")
        .with("attempts", attempts.unwrap_or(MAX_ATTEMPTS))
        .with_some("once_per_instance", once_per_instance.then_some(true));
    format!("retry: {keys}")
}

/// The host and the port of an address. A variable directly behind them has the path.
fn host_of(address: &str) -> &str {
    let host = authority(address);
    let end = host.find("$request_uri").or(host.find("$uri"));
    &host[..end.unwrap_or(host.len())]
}

/// The service at an address.
fn service(address: &str, host: &str, files: &Files) -> String {
    let name = host.split(':').next().unwrap_or(host);
    if is_socket(address) {
        return files.of_servers(&[address], "app");
    }
    let known = files.service(host).map(str::to_owned);
    known.or_else(|| files.of_pool(host)).unwrap_or_else(|| {
        // Servers without a name differ by their ports.
        if name == "localhost" || !name.contains(char::is_alphabetic) {
            files.of_servers(&[host], host)
        } else {
            names::service(name)
        }
    })
}

/// The failure of a model that a condition of `proxy_next_upstream` names. A handler that fails answers 500, one that
/// sheds load 503 or 429.
fn outcome(condition: &str) -> Option<&'static str> {
    match condition {
        "error" | "on" => Some("unavailable"),
        "timeout" => Some("timeout"),
        "http_500" => Some("error"),
        "http_503" | "http_429" => Some("rejected_by_callee"),
        _ => None,
    }
}

/// The list of those of all conditions; `None` without any.
pub(crate) fn outcomes(conditions: &str) -> Option<String> {
    outcome_list(conditions.split_whitespace().filter_map(outcome))
}

/// The failures that a `proxy_next_upstream` retries.
fn retried(conditions: &Directive<'_>, system: &mut System) -> Vec<&'static str> {
    let words = &conditions.words[1..];
    if words.contains(&"off") {
        return Vec::new();
    }
    for word in words
        .iter()
        .filter(|word| outcome(word).is_none() && **word != "non_idempotent")
    {
        unread(
            &format!("{} {word}", conditions.word(0)),
            conditions.node,
            system,
        );
    }
    words.iter().copied().filter_map(outcome).collect()
}
