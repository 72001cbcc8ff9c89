//! The calls along each arrow, and what can be changed in their policies.

use super::controls::{Control, Controls, Kind};
use crate::questions::edit::{Policies, Setting};
use model::{Model, Policy, PolicyId, Step};
use policy::config::{LayerConfig, Role, Window};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeSet;
use study::record::{LinkKind, Topology};

/// The calls along an arrow.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct Calls {
    from: usize,
    to: usize,
    calls: Vec<Call>,
}

/// The calls of one endpoint by one caller, with one policy.
#[derive(Clone, Debug, Serialize, JsonSchema)]
struct Call {
    name: String,
    /// About its policy.
    note: String,
    controls: Vec<Control>,
    /// Values that are needed less often.
    more: Vec<Control>,
}

/// Each `caller->service.endpoint` with each policy that it has somewhere.
fn calls(model: &Model) -> BTreeSet<(String, Option<PolicyId>)> {
    let named =
        |(caller, target, policy)| (format!("{caller}->{}", model.target_name(target)), policy);
    model.calls().map(named).collect()
}

pub(super) fn links(topology: &Topology, controls: &Controls<'_>) -> Vec<Calls> {
    let model = &controls.loaded.model;
    let all = calls(model);
    let call = |(edge, id): &(String, Option<PolicyId>)| {
        let policy = id.map(|id| &model.policies[id]);
        let own = [Setting::Timeout, Setting::Attempts, Setting::Breaker]
            .map(|setting| controls.of_call(edge, policy, setting));
        let others = all.iter().filter(|(_, other)| other == id).count() - 1;
        let mut note = match (policy.map(|it| &it.name), others) {
            (None, _) => "no policy".to_owned(),
            (Some(name), 0) => format!("policy `{name}`"),
            (Some(name), 1) => format!("policy `{name}`, shared with 1 other call"),
            (Some(name), _) => format!("policy `{name}`, shared with {others} other calls"),
        };
        if own.iter().any(Option::is_none) {
            note.push_str("; what a preset or a custom layer sets is changed in the text");
        }
        let is_alone = all.iter().filter(|(other, _)| other == edge).count() == 1;
        let named = policy.filter(|_| !is_alone);
        Call {
            name: named.map_or(edge.clone(), |it| format!("{edge} ({})", it.name)),
            note,
            controls: own.into_iter().flatten().collect(),
            more: controls.more_of_call(edge, policy),
        }
    };
    let links = topology.links.iter().filter(|it| it.kind == LinkKind::Call);
    let links = links.map(|link| Calls {
        from: link.from,
        to: link.to,
        calls: Vec::from_iter(all.iter().filter(|it| link.edges.contains(&it.0)).map(call)),
    });
    links.collect()
}

impl Controls<'_> {
    /// The pool that a call holds, or one to add; its fallback and its rate limit; and the settings of its retry and its breaker.
    fn more_of_call(&self, call: &str, policy: Option<&Policy>) -> Vec<Control> {
        let mut all = self.pool_of_call(call).unwrap_or_default();
        all.extend(self.of_call(call, policy, Setting::Fallback));
        all.extend(
            policy
                .iter()
                .flat_map(|policy| self.rate_limit(&format!("policies.{}", policy.name))),
        );
        let layer = |setting| self.document.layer_of(&policy?.name, setting);
        if let Some(layer) = layer(Setting::Attempts) {
            let path = format!("{layer}.retry");
            let mut budget =
                self.control("retry budget", Kind::Switch, format!("{path}.budget"), None);
            budget.value = if matches!(&*budget.value, "" | "none") {
                ""
            } else {
                "on"
            }
            .to_owned();
            budget.options = &["{ratio: 20%}"];
            all.push(budget);
            let own = [
                ("retries: most per call", Kind::Share, "budget.ratio"),
                ("backoff", Kind::Duration, "backoff"),
                ("backoff", Kind::Duration, "backoff.exponential.initial"),
            ];
            all.extend(self.written(&path, &own));
        }
        let layers = policy.iter().flat_map(|policy| &policy.config.layers);
        let breaker = layers.rev().find_map(|layer| match layer {
            LayerConfig::CircuitBreaker(breaker) => Some(breaker),
            _ => None,
        });
        if let Some((layer, now)) = layer(Setting::Breaker).zip(breaker) {
            let mut add = |label, kind, key, now| {
                all.push(self.control(
                    label,
                    kind,
                    format!("{layer}.circuit_breaker.{key}"),
                    Some(now),
                ));
            };
            add(
                "breaker: open for",
                Kind::Duration,
                "open_for",
                now.open_for.to_string(),
            );
            if let Window::Consecutive(count) = now.window {
                add(
                    "breaker: failures in a row",
                    Kind::Count,
                    "window.consecutive",
                    count.to_string(),
                );
            } else {
                let share = format!("{}%", (100.0 * now.failure_rate) as f32);
                add("breaker: opens at", Kind::Share, "failure_rate", share);
                add(
                    "breaker: fewest calls",
                    Kind::Count,
                    "minimum_calls",
                    now.minimum_calls.to_string(),
                );
            }
        }
        all
    }

    /// `None` for a call by users.
    fn pool_of_call(&self, call: &str) -> Option<Vec<Control>> {
        let (model, (caller, target)) = (&self.loaded.model, call.split_once("->")?);
        let service = model.services.iter().find(|it| it.name == caller)?;
        let callee = target.split('.').next()?;
        let mut held = service.pools.iter().position(|pool| pool.name == callee);
        for endpoint in &service.endpoints {
            Step::walk(&endpoint.steps, &mut |step| {
                let Step::Hold { pool, steps, .. } = step else {
                    return;
                };
                Step::walk(steps, &mut |step| {
                    if matches!(step, Step::Call { target, .. } if model.services[target.service].name == callee)
                    {
                        held = Some(*pool);
                    }
                });
            });
        }
        let id = format!("pool services.{caller}.pools.{callee}");
        let new = || vec![self.control("connection pool", Kind::Count, id, None)];
        Some(held.map_or_else(new, |at| self.of_pool(service, &service.pools[at]).into()))
    }

    /// `None` for a setting that the policy has from a preset or a layer of another crate.
    fn of_call(&self, call: &str, policy: Option<&Policy>, setting: Setting) -> Option<Control> {
        let (label, kind) = match setting {
            Setting::Timeout => ("timeout", Kind::Duration),
            Setting::Attempts => ("attempts", Kind::Count),
            Setting::Breaker => ("circuit breaker", Kind::Switch),
            Setting::Fallback => ("fallback", Kind::Switch),
        };
        let owner = match policy {
            Some(policy) => format!("policies.{}", policy.name),
            None => format!("calls.{call}"),
        };
        let layers = policy.iter().flat_map(|policy| &policy.config.layers);
        let now = layers.rev().find_map(|it| value_in(it, setting));
        let layer = policy.and_then(|policy| self.document.layer_of(&policy.name, setting));
        if now.is_some() && layer.is_none() {
            return None;
        }
        let (place, key) = (layer.as_ref().unwrap_or(&owner), setting.path());
        let mut control = self.control(label, kind, format!("{place}.{key}"), None);
        match setting {
            Setting::Timeout => {}
            Setting::Attempts => {
                (control.value, control.optional) = (now.unwrap_or("1".to_owned()), false)
            }
            Setting::Breaker | Setting::Fallback => control.value = now.unwrap_or_default(),
        }
        (control.id, control.line) = (format!("{owner}.{key}"), self.line(place));
        Some(control)
    }
}

/// `None` if the layer is of another kind; a timeout, which may be a distribution, has no value here.
fn value_in(layer: &LayerConfig, setting: Setting) -> Option<String> {
    let role = match layer {
        LayerConfig::Timeout(_) => return (setting == Setting::Timeout).then(String::new),
        LayerConfig::Fallback(_) => return (setting == Setting::Fallback).then(|| "on".to_owned()),
        LayerConfig::Retry(retry) => Role::Retry(retry.clone()),
        LayerConfig::CircuitBreaker(breaker) => Role::CircuitBreaker(*breaker),
        LayerConfig::Custom(custom) => custom.role.clone(),
        _ => return None,
    };
    match (role, setting) {
        (Role::Retry(retry), Setting::Attempts) => Some(retry.attempts.to_string()),
        (Role::CircuitBreaker(_), Setting::Breaker) => Some("on".to_owned()),
        _ => None,
    }
}
