//! What nginx refuses before it passes a request on: `limit_req`, `limit_conn` and `max_conns`.

use super::upstream::Upstream;
use crate::document::Notes;
use crate::proxies::directives::{Directive, Scope, unread, valid};
use system::notation::{FlowMap, MAX_COUNT, Words, digits};
use system::{CallSettings, Slot, Sourced, System};

pub(super) fn add(
    scope: &Scope<'_>,
    upstream: &Upstream<'_>,
    settings: &mut CallSettings,
    system: &mut System,
) {
    if let Some((limit, zone)) = shared("limit_req", scope, system) {
        let rate = option(zone, "rate").unwrap_or_default();
        if let Some(rate) = valid(per_second(rate), ["rate", rate], zone.node, system) {
            let keys = FlowMap::new("rate", format!("{}/s", digits(rate)));
            let burst = option(limit, "burst").and_then(|burst| burst.parse::<u32>().ok());
            let burst = burst.unwrap_or(0).min(MAX_COUNT - 1);
            let algorithm = if burst == 0 || limit.words.contains(&"nodelay") {
                FlowMap::new("gcra", keys.with("burst", burst + 1))
            } else {
                FlowMap::new("leaky_bucket", keys.with("capacity", burst))
            };
            settings.add(
                Slot::Admission,
                format!("rate_limit: {algorithm}"),
                limit.origin(),
            );
        }
        if option(limit, "delay").is_some() {
            unread("limit_req delay", limit.node, system);
        }
    }
    let of_zone = shared("limit_conn", scope, system).and_then(|(limit, _)| {
        let most = limit.word(2).parse::<u32>().ok().filter(|most| *most > 0);
        let most = valid(most, ["limit_conn", limit.word(2)], limit.node, system)?;
        Some((most.min(MAX_COUNT), limit.origin()))
    });
    if let Some((most, origin)) = of_zone {
        let text = format!("bulkhead: {{max_concurrent: {most}}}");
        settings.add(Slot::OuterBulkhead, text, origin);
    }
    // The balancer passes over full servers; where all that are up are full, the request fails.
    let group = &upstream.group;
    if let Some(Sourced {
        value: each,
        origin,
    }) = upstream.limit.clone()
    {
        let text = format!("bulkhead: {{max_concurrent: {each}, scope: instance}}");
        settings.add(Slot::Bulkhead, text, origin);
    } else if group.servers.iter().any(|server| server.limit.is_some()) {
        unread("server max_conns", group.node, system);
    }
}

/// The innermost limit of this kind that counts all clients together, and its zone.
fn shared<'a>(
    kind: &str,
    scope: &Scope<'a>,
    system: &mut System,
) -> Option<(&'a Directive<'a>, &'a Directive<'a>)> {
    const SAME_FOR_ALL: Words = Words("$server_name $server_port $server_addr $host $hostname");
    let dry_run = scope.get(&format!("{kind}_dry_run"));
    if dry_run.is_some_and(|directive| directive.word(1) == "on") {
        return None;
    }
    let zones = scope.all(&format!("{kind}_zone"));
    for limit in scope.0.iter().filter(|one| one.word(0) == kind) {
        let name = option(limit, "zone").unwrap_or(limit.word(1));
        let is_named = |zone: &&&Directive<'_>| {
            option(zone, "zone").and_then(|one| one.split(':').next()) == Some(name)
        };
        let Some(zone) = zones.iter().find(is_named) else {
            continue;
        };
        limit.take();
        let key = zone.word(1);
        if SAME_FOR_ALL.has(key) || !key.contains('$') {
            let text = format!(
                "`{kind}`: in the model, calls with different policies are limited separately"
            );
            system.note_at(limit.node, text);
            return Some((limit, zone));
        }
        let key = variables(key);
        let text = format!(
            "`{kind}` counts for each `{key}`, and no file says how many there are: it is left out; see `rate_limit` \
             with `keys` in docs/model/policies.md"
        );
        system.doubt_at(limit.node, text);
    }
    None
}

/// The variables in a key, without the literals around them.
fn variables(key: &str) -> String {
    let mut all = String::new();
    for rest in key.split('$').skip(1) {
        let rest = rest.trim_start_matches('{');
        let end = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        all.extend(["$", &rest[..end.unwrap_or(rest.len())]]);
    }
    all
}

/// The value in `name=value`.
fn option<'a>(directive: &Directive<'a>, name: &str) -> Option<&'a str> {
    (directive.words.iter()).find_map(|word| word.strip_prefix(name)?.strip_prefix('='))
}

/// `10r/s` or `30r/m`.
fn per_second(rate: &str) -> Option<f64> {
    let (count, seconds) = rate
        .strip_suffix("r/m")
        .map_or((rate.trim_end_matches("r/s"), 1.0), |count| (count, 60.0));
    let count = count.parse::<u32>().ok().filter(|count| *count > 0)?;
    Some(f64::from(count) / seconds)
}
