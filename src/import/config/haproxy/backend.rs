//! A backend of HAProxy: its balancer and health checks, its queue, retries and timeout.

use super::servers::{self, Line};
use super::{MILLIS, SOFTWARE, Section};
use crate::document::Notes;
use crate::document::Sites;
use crate::files::Files;
use crate::parts::Backend;
use crate::proxies::RETRIES_BROKEN;
use crate::proxies::directives::{Directive, Scope, unread};
use crate::proxies::group::{self, Group, Method};
use sorted::{Order, SortedSet};
use system::checks::{CheckKind, ONLY_CONNECTS};
use system::notation::{self, FlowMap, MAX_COUNT, duration};
use system::{Addition, CallSettings, Origin, Paths, Route, Slot, Sourced, System};

/// What an export may add to a backend, and to each of its servers.
const DIRECTIVES: [(&str, &str); 4] = [
    ("timeout", "timeout server {time}"),
    ("retry.attempts", "retries {}"),
    ("bulkhead.max_wait", "timeout queue {time}"),
    ("discovery.health_check.timeout", "timeout check {time}"),
];
const OPTIONS: [(&str, &str); 4] = [
    ("bulkhead.max_concurrent", "maxconn {}"),
    ("discovery.health_check.interval", "inter {time}"),
    ("discovery.health_check.unhealthy", "fall {}"),
    ("discovery.health_check.healthy", "rise {}"),
];

/// Adds the service behind a backend, and returns how requests are passed on to it; `None` without servers.
pub(super) fn add(
    section: &Section<'_>,
    scope: &Scope<'_>,
    proxy: &str,
    files: &Files,
    system: &mut System,
) -> Option<Route> {
    let mut lines = servers::read(scope, files, system);
    keep_usable_backups(&mut lines, scope, system);
    let active = lines.iter().filter(|line| !line.server.is_backup);
    let addresses: Vec<&str> = active.map(|line| line.address).collect();
    let first = lines.first()?.clone();
    let backend = Backend {
        proxy,
        name: section.name(),
        addresses: &addresses,
        place: first.node,
    };
    let service = backend.service(files, system);
    keep_reached_instances(&lines, &service, files, system);
    let before = section
        .directives
        .iter()
        .rfind(|it| it.node.line < first.node.line);
    system.allow(
        &service,
        &[before.map_or(first.node, |it| it.node)],
        Addition::Directive,
        &DIRECTIVES,
    );
    let nodes = Vec::from_iter(lines.iter().map(|line| line.node));
    system.allow(&service, &nodes, Addition::Words, &OPTIONS);
    if first.address.starts_with('/') {
        let text = format!("its servers are sockets, whose names point to {service}");
        system.note_at(first.node, text);
    }
    let is_http = scope.get("mode").is_some_and(|mode| mode.word(1) == "http");
    let method = method(scope, files.version(proxy, "haproxy"), &lines, system);
    let is_guessed = method.origin.is_assumed();
    let mut group = Group {
        service,
        servers: lines.iter().map(|line| line.server).collect(),
        method,
        other_method: is_guessed.then_some((Method::InTurn, "haproxy -v: round robin before 3.3")),
        by_connection: !is_http,
        node: first.node,
    };
    group.add(system);
    health_checks(&lines, scope, &group.service, system);
    let mut route = Route::new(Paths::all(), CallSettings::between(proxy, &group.service));
    queue(&group, scope, &mut route.settings, system);
    retries(&group, scope, &mut route, system);
    if let Some((time, directive)) = scope.time("timeout server", MILLIS, system) {
        let time = Some(duration(time));
        (route.settings).timeout(Slot::AttemptTimeout, time, directive.origin());
        let text =
            "`timeout server` limits inactivity; in the model it limits the whole response time";
        system.note_at(directive.node, text);
    }
    if let Some((_, directive)) = scope.time("timeout connect", MILLIS, system) {
        let text = "`timeout connect` has no counterpart: a call to a machine that is lost or cut off waits as without it";
        system.doubt_at(directive.node, text);
    }
    Some(route)
}

/// Leaves the backups, as the last servers, that take over when all others are down.
fn keep_usable_backups(lines: &mut Vec<Line<'_>>, scope: &Scope<'_>, system: &mut System) {
    lines.order_by_key(|line| line.server.is_backup);
    let active = lines.iter().filter(|line| !line.server.is_backup).count();
    let (usable, why) = if active > 0 && lines[0].checks().is_none() {
        let why = "without `check` no server is ever down, so this backup gets no requests";
        (0, why)
    } else if option(scope, "allbackups").is_none() {
        let why = "without `option allbackups` this one takes over only from the first backup";
        (1, why)
    } else {
        return;
    };
    for line in lines.drain((active + usable).min(lines.len())..) {
        system.note_at(line.node, format!("{why}: it is left out"));
    }
}

/// A server has one address, however many replicas its name has: the other replicas get no requests.
fn keep_reached_instances(lines: &[Line<'_>], service: &str, files: &Files, system: &mut System) {
    let addresses = SortedSet::from_iter(lines.iter().map(|line| line.address));
    let containers = addresses
        .iter()
        .filter_map(|address| files.containers_at(address));
    let (containers, servers) = (containers.fold(0, u32::saturating_add), lines.len() as u32);
    if containers > servers {
        let text = format!(
            "HAProxy takes one address for each server, so only {servers} of the {containers} containers of {service} \
             get requests, and the model has no others; `server-template` reaches more"
        );
        system.note_at(lines[0].node, text);
        system.service(service).instances = Some(Sourced::new(servers, lines[0].node.origin()));
    }
}

/// The directive that turns an option on, unless a later one turns it off.
fn option<'a>(scope: &Scope<'a>, name: &str) -> Option<&'a Directive<'a>> {
    let (on, off) = (["option", name], ["no", "option", name]);
    let both = scope
        .0
        .iter()
        .filter(|one| one.words.starts_with(&on) || one.words.starts_with(&off));
    both.clone().for_each(|one| one.take());
    both.copied().next().filter(|one| one.word(0) == "option")
}

fn method(
    scope: &Scope<'_>,
    version: Option<(u32, u32)>,
    lines: &[Line<'_>],
    system: &mut System,
) -> Sourced<Method> {
    let parse = |text: &str| {
        let (name, argument) = text.split_once('(').unwrap_or((text, "2"));
        Some(match name {
            "roundrobin" | "static-rr" => Method::InTurn,
            "leastconn" => Method::LeastLoaded,
            "first" | "sticky" => Method::First,
            "random" => Method::Random(argument.trim_end_matches(')').parse().ok()?),
            "source" | "uri" | "hdr" | "url_param" | "hash" | "rdp-cookie" => Method::Hash,
            _ => return None,
        })
    };
    if let Some((method, directive)) = scope.value("balance", parse, system) {
        return Sourced::new(method, directive.origin());
    }
    let Some(version @ (major, minor)) = version else {
        if lines.len() > 1 {
            let text = "without `balance`, HAProxy picks the less loaded of two random servers, as the model does; \
                        before 3.3 it took them in turn (`balancer: round_robin`), and no image names the version";
            system.note_at(lines[0].node, text);
        }
        return Sourced::assumed(Method::Random(2), "HAProxy is 3.3 or later");
    };
    let method = if version < (3, 3) {
        Method::InTurn
    } else {
        Method::Random(2)
    };
    Sourced::new(method, Origin::Default(format!("HAProxy {major}.{minor}")))
}

fn health_checks(lines: &[Line<'_>], scope: &Scope<'_>, service: &str, system: &mut System) {
    let all: Vec<_> = lines.iter().map(Line::checks).collect();
    let node = lines[0].node;
    group::note_differences(&all, "their health checks", node, system);
    let Some(checks) = all[0] else { return };
    let timeout = scope.time("timeout check", MILLIS, system);
    let timeout = timeout.map(|(time, _)| duration(time));
    let keys = notation::probes(
        &checks.interval,
        timeout.as_deref(),
        checks.fall,
        checks.rise,
    );
    let path = checked_path(scope);
    system
        .service(service)
        .set_check(CheckKind::Proxy, keys, path, node.origin());
    if path.is_none() {
        system.doubt_at(node, ONLY_CONNECTS);
    }
}

/// The path that health checks ask for, if they send a request.
fn checked_path<'a>(scope: &Scope<'a>) -> Option<&'a str> {
    let option = option(scope, "httpchk")?;
    let send = scope.get("http-check send");
    let sent = send.and_then(|send| send.words.iter().skip_while(|word| **word != "uri").nth(1));
    Some(match (sent, &option.words[2..]) {
        (Some(path), _) | (None, [path] | [_, path, ..]) => path,
        (None, []) => "/",
    })
}

/// Requests beyond `maxconn` of all servers wait, before their first attempt and its timeout begin.
fn queue(group: &Group<'_>, scope: &Scope<'_>, settings: &mut CallSettings, system: &mut System) {
    let Some(most) = group.limit() else {
        if group.active().any(|server| server.limit.is_some()) {
            unread("server maxconn", group.node, system);
        }
        return;
    };
    let wait = scope.time("timeout queue", MILLIS, system);
    let keys = FlowMap::new("max_concurrent", most);
    let keys = match wait.or_else(|| scope.time("timeout connect", MILLIS, system)) {
        Some((time, _)) => keys.with("max_wait", duration(time)),
        None => keys.with("queue", MAX_COUNT),
    };
    settings.add(
        Slot::OuterBulkhead,
        format!("bulkhead: {keys}"),
        group.node.origin(),
    );
}

const DEFAULT_RETRIES: u32 = 3;

/// Which retries go to another server.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Redispatch {
    Never,
    AtLast,
    Always,
}

/// What `option redispatch` does, as in `stream_choose_redispatch` of HAProxy 3.6-dev2.
fn redispatches(
    option: &Directive<'_>,
    retries: u32,
    group: &Group<'_>,
    scope: &Scope<'_>,
    system: &mut System,
) -> Redispatch {
    if group.method.value != Method::Hash {
        return Redispatch::Always;
    }
    // Hashing by a map gives the same server again.
    let hash_type = scope.get("hash-type");
    if hash_type.is_none_or(|kind| kind.word(1) != "consistent") || group.active().count() == 1 {
        return Redispatch::Never;
    }
    // Every so many retries move. A negative number counts from the last.
    let retries = i64::from(retries);
    let stated = option.word(2).parse().unwrap_or(-1);
    let period = if stated < 0 {
        retries + 1 + stated
    } else {
        stated
    };
    if period <= 1 {
        return Redispatch::Always;
    }
    if period > retries {
        return Redispatch::Never;
    }
    if period < retries {
        unread("the interval of option redispatch", option.node, system);
    }
    Redispatch::AtLast
}

fn retries(group: &Group<'_>, scope: &Scope<'_>, route: &mut Route, system: &mut System) {
    let retries = scope.number("retries", system);
    let conditions = scope.get("retry-on").filter(|_| !group.by_connection);
    let redispatch = option(scope, "redispatch").filter(|option| option.word(2) != "0");
    let on = conditions.map_or(vec!["unavailable"], |directive| outcomes(directive, system));
    let count = retries.map(|(count, _)| count);
    if count == Some(0) || on.is_empty() {
        return;
    }
    let mut keys = FlowMap::new("preset", "haproxy");
    keys = keys.with_some(
        "attempts",
        count
            .filter(|count| *count != DEFAULT_RETRIES)
            .map(notation::attempts),
    );
    let moves = match redispatch {
        Some(option) => redispatches(
            option,
            count.unwrap_or(DEFAULT_RETRIES),
            group,
            scope,
            system,
        ),
        None => Redispatch::Never,
    };
    if moves != Redispatch::Always || group.active().count() == 1 {
        keys = match moves {
            Redispatch::Never => keys.with("same_instance", true),
            Redispatch::AtLast => keys.with("same_instance", true).with("another", true),
            Redispatch::Always => keys.with("another", false),
        };
        // Only a failed connection is followed by a pause.
        if on.contains(&"unavailable") {
            let connect = scope.time("timeout connect", MILLIS, system);
            let pause = connect.map_or(1e9, |(time, _)| time.min(1e9));
            keys = keys.with("backoff", duration(pause));
        }
    }
    let declared = retries
        .map(|(_, directive)| directive)
        .or(conditions)
        .or(redispatch);
    let origin = declared.map_or(Origin::Default(SOFTWARE.into()), Directive::origin);
    let spares_posts = scope.0.iter().find(|directive| {
        directive.words == ["http-request", "disable-l7-retry", "if", "METH_POST"]
    });
    if let Some(directive) = spares_posts.filter(|_| on.contains(&"unavailable")) {
        directive.take();
        route.retry_of_writes = Some(Sourced::new(format!("retry: {keys}"), directive.origin()));
    }
    // The preset retries refused connections, and `retry_on` also those that break.
    let retries_broken = conditions.is_some_and(|it| {
        it.words.contains(&"empty-response") || it.words.contains(&"all-retryable-errors")
    });
    let is_mixed = on.contains(&"unavailable") && on.iter().any(|it| *it != "unavailable");
    if let Some(conditions) = conditions.filter(|_| is_mixed && !retries_broken) {
        system.doubt_at(conditions.node, RETRIES_BROKEN);
    }
    let on =
        notation::outcome_list(on.into_iter()).filter(|on| retries_broken || on != "[unavailable]");
    let text = format!("retry: {}", keys.with_some("retry_on", on));
    route.settings.add(Slot::Retry, text, origin);
}

/// The failures of a model that `retry-on` names. A handler that fails answers 500, one that sheds load 503 or 429.
fn outcomes(conditions: &Directive<'_>, system: &mut System) -> Vec<&'static str> {
    let mut outcomes = Vec::new();
    for condition in &conditions.words[1..] {
        outcomes.extend_from_slice(match *condition {
            "none" => &[],
            "conn-failure" | "empty-response" => &["unavailable"],
            "response-timeout" => &["timeout"],
            "500" => &["error"],
            "503" | "429" => &["rejected_by_callee"],
            "all-retryable-errors" => &["unavailable", "timeout", "error", "rejected_by_callee"],
            other => {
                unread(&format!("retry-on {other}"), conditions.node, system);
                &[]
            }
        });
    }
    outcomes
}
