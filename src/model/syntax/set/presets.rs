//! A policy's `preset` stands for several layers. They are written out when a set names one of them.

use super::path::{put, value_at};
use super::reshape::LAYERS;
use crate::CANCELS;
use crate::syntax::assumption::passed;
use crate::syntax::problem::Span;
use crate::syntax::tree::{Node, NodeKind};
use crate::syntax::yaml::parse;

/// The layers that an element of a policy stands for, as YAML; `None` unless it is a preset. They resolve to the
/// stacks of `policy::config`, which a test checks.
pub(crate) fn preset_layers(element: &Node) -> Option<&'static [&'static str]> {
    let [(key, name)] = element.entries() else {
        return None;
    };
    Some(match (&*key.text, name.text()) {
        ("preset", "resilience4j") => &[
            "retry: {preset: resilience4j}",
            "circuit_breaker: {preset: resilience4j}",
            "rate_limit: {cycles: {}, max_wait: 5s}",
            "{timeout: 1s, cancels: false}",
            "bulkhead: {max_concurrent: 25}",
        ],
        ("preset", "dotnet") => &[
            "bulkhead: {max_concurrent: 1000}",
            "timeout: 30s",
            "retry: {preset: dotnet}",
            "circuit_breaker: {preset: dotnet}",
            "timeout: 10s",
        ],
        ("preset", "hystrix") => &[
            "circuit_breaker: {preset: hystrix, window: {time: 10s}}",
            "{timeout: 1s, cancels: false}",
            "bulkhead: {max_concurrent: 10}",
        ],
        ("preset", "envoy") => &[
            "timeout: 15s",
            "retry: {preset: envoy}",
            "bulkhead: {preset: envoy, max_concurrent: 1024, queue: 1024}",
        ],
        ("preset", "istio") => &["retry: {preset: istio}"],
        ("preset", "linkerd") => &["retry: {preset: linkerd}"],
        ("preset", "nginx") => &["retry: {preset: nginx}", "timeout: 60s"],
        ("preset", "opossum") => &[
            "circuit_breaker: {preset: opossum}",
            "{timeout: 10s, cancels: false}",
        ],
        ("preset", "apache_httpclient") => {
            &["retry: {attempts: 2, backoff: 1s, retry_on: [rejected_by_callee]}"]
        }
        ("preset", "go_zero") => &["client_throttle: {preset: go_zero}"],
        ("preset", "kratos") => &["client_throttle: {preset: kratos}"],
        ("preset", "dubbo") => &[
            "retry: {attempts: 3, another: true, retry_on: [timeout, rejected, unavailable]}",
            "timeout: 1s",
        ],
        _ => return None,
    })
}

/// The layers of a policy, with those of each preset in its place. Messages about them point at the preset.
pub(crate) fn expanded(elements: &[Node]) -> Vec<Node> {
    let mut layers = Vec::new();
    for element in elements {
        let Some(texts) = preset_layers(element) else {
            layers.push(element.clone());
            continue;
        };
        for text in texts {
            let mut layer = parse(text, 0, &mut Vec::new()).expect("a preset's layer is YAML");
            move_to(&mut layer, element.span);
            layers.push(layer);
        }
    }
    layers
}

fn move_to(node: &mut Node, span: Span) {
    (node.span, node.extent) = (span, span);
    if let NodeKind::Map(entries) = &mut node.kind {
        for (key, value) in entries.iter_mut() {
            key.span = span;
            move_to(value, span);
        }
    }
}

/// The position that an index names in a policy, for a layer with this key. Version 0.2 had Hystrix's bulkhead before its
/// timeout, and paths with those positions still name the two.
pub(super) fn position(layers: &[Node], index: usize, key: &str) -> usize {
    let has = |at: usize, key: &str| layers.get(at).is_some_and(|it| it.get(key).is_some());
    let is_pair_at = |at: usize| {
        let breaker = at
            .checked_sub(1)
            .and_then(|at| layers.get(at)?.get("circuit_breaker"));
        breaker
            .and_then(|it| it.get("preset"))
            .is_some_and(|it| it.text() == "hystrix")
            && has(at, "timeout")
            && has(at + 1, "bulkhead")
    };
    match key {
        "bulkhead" if is_pair_at(index) => index + 1,
        "timeout" if index > 0 && is_pair_at(index - 1) => index - 1,
        _ => index,
    }
}

/// The path and the elements of the policy whose presets must be written out before `path` can be followed. A path
/// that names something in the policy as it is written keeps that meaning.
pub(crate) fn policy_to_expand<'n>(root: &'n Node, path: &str) -> Option<(String, &'n [Node])> {
    let mut segments = path.strip_prefix("policies.")?.split('.');
    let (policy, segment) = (format!("policies.{}", segments.next()?), segments.next()?);
    let node = value_at(root, &policy)?;
    let elements = passed(node, segment).unwrap_or(node).items();
    elements.iter().find_map(preset_layers)?;
    let is = |layer: &Node, key: &str| layer.get(key).is_some() || layer.text() == key;
    let is_hidden = match segment.parse::<usize>() {
        Ok(index) => {
            let key = segments
                .next()
                .filter(|key| LAYERS.contains(key) || *key == CANCELS)?;
            let has = |layers: &[Node]| {
                let layer = layers.get(position(layers, index, key));
                layer.is_some_and(|layer| is(layer, key))
            };
            !has(elements) && has(&expanded(elements))
        }
        Err(_) if segment == "new" || segment.starts_with("before_") => false,
        Err(_) => !elements.iter().any(|layer| is(layer, segment)),
    };
    is_hidden.then_some((policy, elements))
}

/// Writes out the presets that hide the layer which `path` names.
pub(crate) fn expand_presets(root: &mut Node, path: &str) -> Option<()> {
    let (policy, elements) = policy_to_expand(root, path)?;
    let layers = Node {
        kind: NodeKind::List(expanded(elements).into()),
        ..value_at(root, &policy)?.clone()
    };
    let span = layers.span;
    put(root, &policy, layers, span).ok()
}
