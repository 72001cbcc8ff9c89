//! Settings without any effect.

use super::format::format_ns;
use super::graph::Graph;
use super::layers::{rate_limit, retry};
use super::rules;
use super::warnings::Warnings;
use crate::types::calls::{Caller, call_sites};
use crate::types::{CacheContent, Step};
use policy::config::{AdmissionLayer, HedgeDelay, LayerConfig, Span};
use policy::{Outcome, OutcomeSet};
use std::collections::BTreeSet;

pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for policy in &graph.model.policies {
        let path = format!("policies.{}", policy.name);
        without_timeout(&policy.config.layers, &path, out);
        late_hedges(graph, &policy.config.layers, &path, out);
    }
    limits_without_keys(graph, out);
    for service in 0..graph.model.services.len() {
        without_optional_calls(graph, service, out);
    }
    unused_policies(graph, out);
    nothing_to_invalidate(graph, out);
    without_zones(graph, out);
}

/// Warns of policies that no call has, not even in a scenario or before a `--set` replaced it.
fn unused_policies(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let sites = call_sites(graph.model);
    let used = BTreeSet::from_iter(sites.iter().filter_map(|site| site.policy));
    let words = (out.sources.text()).split(|it: char| !it.is_alphanumeric() && !"_-".contains(it));
    let words = words.filter(|word| !word.is_empty());
    let pairs = words.clone().zip(words.skip(1));
    let named =
        BTreeSet::from_iter(pairs.filter_map(|(key, name)| (key == "policy").then_some(name)));
    for (id, policy) in graph.model.policies.iter().enumerate() {
        if !used.contains(&id) && !named.contains(&*policy.name) {
            let path = format!("policies.{}", policy.name);
            out.warn(
                &rules::UNUSED_POLICY,
                &path,
                "no call has this policy",
                None,
            );
        }
    }
}

/// Warns of `invalidate` at services whose caches have no entries.
fn nothing_to_invalidate(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let invalidates = |step: &Step| matches!(step, Step::Invalidate { .. });
    let has_entries = |step: &Step| matches!(step, Step::Cache(cache) if !matches!(cache.content, CacheContent::HitRatio { .. }));
    for target in graph.endpoints.iter().map(|handler| handler.target) {
        if Step::any(model.steps(target), &invalidates)
            && !model.has_step(target.service, has_entries)
        {
            let name = &model.services[target.service].name;
            let message =
                format!("`{name}` has no `cache` with `keys`, so `invalidate` has no effect");
            let path = Caller::Endpoint(target).path(model);
            out.warn(&rules::NOTHING_TO_INVALIDATE, &path, message, None);
        }
    }
}

/// Warns of a link between zones where there is only one.
fn without_zones(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let (model, path) = (graph.model, "network.between_zones");
    let has_external = (0..model.services.len()).any(|service| model.is_external(service));
    if model.zones.len() < 2 && !has_external && out.sources.value(path).is_some() {
        let message = "all instances are in one zone, so this has no effect";
        out.warn(&rules::SINGLE_ZONE, path, message, None);
    }
}

/// Warns of layers that only act on timeouts, without a timeout inside of them.
fn without_timeout(layers: &[LayerConfig], path: &str, out: &mut Warnings<'_>) {
    let only = OutcomeSet::NONE.with(Outcome::Timeout);
    for (index, layer) in layers.iter().enumerate() {
        let (name, on) = match layer {
            LayerConfig::Fallback(fallback) => ("fallback", fallback.on),
            LayerConfig::CircuitBreaker(breaker) => ("circuit_breaker", breaker.failure_on),
            LayerConfig::Hedge(hedge) if hedge.delay == HedgeDelay::OnFailure => {
                ("hedge", hedge.hedge_on)
            }
            _ => match retry(layer) {
                Some(retry) if retry.attempts > 1 => ("retry", retry.retry_on),
                _ => continue,
            },
        };
        // A custom layer may cause timeouts, too.
        let has_timeout = layers[index + 1..]
            .iter()
            .any(|inner| matches!(inner, LayerConfig::Timeout(_) | LayerConfig::Custom(_)));
        if on == only && !has_timeout {
            let path = format!("{path}.{index}.{name}");
            let message = format!(
                "this `{name}` only acts on `timeout`, but there is no `timeout` inside of it"
            );
            out.warn(&rules::NO_TIMEOUT_INSIDE, &path, message, None);
        }
    }
}

/// Warns of hedges that never send a second copy, because the call has timed out before.
fn late_hedges(graph: &Graph<'_>, layers: &[LayerConfig], path: &str, out: &mut Warnings<'_>) {
    for (index, layer) in layers.iter().enumerate() {
        let LayerConfig::Hedge(hedge) = layer else {
            continue;
        };
        let (HedgeDelay::After(delay), 2..) = (hedge.delay, hedge.attempts) else {
            continue;
        };
        let delay = delay.as_nanos() as f64;
        let (around, inside) = (
            shortest_timeout(graph, &layers[..index]),
            shortest_timeout(graph, &layers[index + 1..]),
        );
        // A failure also sends the next copy, but not one that comes only with the timeout of the call.
        let (time, place) = if around <= delay {
            (around, "around")
        } else if inside <= delay && !hedge.hedge_on.contains(Outcome::Timeout) {
            (inside, "inside")
        } else {
            continue;
        };
        let (delay, time) = (format_ns(delay), format_ns(time));
        let message = format!(
            "this hedge never sends a copy of a slow call: it waits {delay}, but a timeout {place} it ends the \
             call after {time}"
        );
        let path = format!("{path}.{index}.hedge");
        out.warn(&rules::HEDGE_TOO_LATE, &path, message, None);
    }
}

/// The shortest constant timeout among these layers, in nanoseconds.
fn shortest_timeout(graph: &Graph<'_>, layers: &[LayerConfig]) -> f64 {
    let times = layers.iter().filter_map(|layer| match layer {
        LayerConfig::Timeout(timeout) if let Span::Constant(_) = timeout.after => {
            Some(graph.span(timeout.after))
        }
        _ => None,
    });
    times.fold(f64::INFINITY, f64::min)
}

/// Warns of limits for each key, if no request has one.
fn limits_without_keys(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let mut workloads = graph.model.workloads.iter();
    if workloads.any(|workload| workload.keys.is_some()) {
        return;
    }
    let mut warn = |path: String| {
        let message =
            "this limit is for each key, but no workload has `keys`: all requests share one limit";
        out.warn(&rules::LIMIT_WITHOUT_KEYS, &path, message, None);
    };
    for policy in &graph.model.policies {
        for (index, layer) in policy.config.layers.iter().enumerate() {
            if rate_limit(layer).is_some_and(|limit| limit.keys > Some(1)) {
                warn(format!("policies.{}.{index}.rate_limit.keys", policy.name));
            }
        }
    }
    for service in &graph.model.services {
        let has_keys = |layer: &AdmissionLayer| match layer {
            AdmissionLayer::RateLimit { keys, .. } => *keys > Some(1),
            _ => false,
        };
        if service.admission.layers.iter().any(has_keys) {
            warn(format!("services.{}.admission", service.name));
        }
    }
}

/// Warns of services that degrade, but have no optional calls.
fn without_optional_calls(graph: &Graph<'_>, at: usize, out: &mut Warnings<'_>) {
    let service = &graph.model.services[at];
    let is_optional = |step: &Step| matches!(step, Step::Call { optional: true, .. });
    if service.admission.degrade.is_some()
        && !graph.model.versions(at).any(|it| it.has_step(is_optional))
    {
        let path = format!("services.{}.degrade", service.name);
        let message = format!("`{}` has no optional calls to skip", service.name);
        out.warn(&rules::NOTHING_OPTIONAL, &path, message, None);
    }
}
