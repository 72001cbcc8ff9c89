//! Faults, deployments and config changes that come too late, or change what nothing uses.

use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::calls::call_sites;
use crate::types::timeline::{EventId, fault_events, timeline};
use crate::types::{Deployment, Model, Place, RollbackMode, Step, Strategy};
use clock::{Duration, Instant};
use std::collections::BTreeSet;

/// Warns of events that the run does not reach.
pub(super) fn after_the_end(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let duration = graph.model.run.duration;
    for event in timeline(graph.model) {
        if let Some(start) = event.start.map(|at| at.since(Instant::ZERO))
            && start >= duration
            && !event.id.is_load()
        {
            let message = format!(
                "this begins at {start} and has no effect, because the run ends at {duration}"
            );
            out.warn(&rules::AFTER_THE_END, &event.path, message, None);
        }
    }
}

/// Warns of faults at an instance that has had a successor with another number for a while.
pub(super) fn replaced_instances(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for (fault, event) in fault_events(model) {
        let (Some(place @ Place::Instance(service, number)), Some(start)) =
            (fault.kind.place(), event.start)
        else {
            continue;
        };
        let deployments = model
            .deployments
            .iter()
            .filter(|own| own.service == service);
        // A second deployment uses the first numbers again.
        let begun = deployments.filter(|own| event.end.is_none_or(|end| own.at < end));
        if let [deployment] = Vec::from_iter(begun)[..]
            && deployment.rollback_after.is_none()
            && !deployment.is_never_ready
            && number < model.services[service].instances
            && renumbered_within(model, deployment).is_some_and(|time| deployment.at + time < start)
        {
            let (name, at) = (place.label(model), deployment.at.since(Instant::ZERO));
            let message = format!(
                "the deployment at {at} replaces `{name}` by an instance with another number, so this has no effect once that is complete"
            );
            out.warn(&rules::REPLACED_INSTANCE, &event.path, message, None);
        }
    }
}

/// How long a deployment takes if it replaces instances one by one; `None` if the old numbers may stay in use.
fn renumbered_within(model: &Model, deployment: &Deployment) -> Option<Duration> {
    let service = &model.services[deployment.service];
    if deployment.rollback.mode != RollbackMode::None || service.autoscale.is_some() {
        return None;
    }
    let mut consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
    let startup = Duration::from_nanos_f64(service.lifecycle.startup.typical_ns());
    match deployment.strategy {
        Strategy::RollingUpdate { min_ready, .. } => {
            let each = startup.saturating_add(min_ready);
            let all = each.saturating_mul(service.instances.into());
            Some(all.saturating_add(service.lifecycle.shutdown.pre_stop))
        }
        // The old set goes on consuming.
        Strategy::BlueGreen if !consumers.any(|it| it.service == deployment.service) => {
            Some(startup)
        }
        _ => None,
    }
}

/// Warns of changes to a policy that none of the instances which get the change use.
pub(super) fn policies(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    if model.revisions.is_empty() {
        return;
    }
    let sites = call_sites(model);
    for event in timeline(model) {
        let (key, deployed) = match event.id {
            EventId::Deployment(_) => ("change.set", event.target),
            EventId::Push(_) => ("set", None),
            EventId::Fault(_) => ("config.set", None),
            _ => continue,
        };
        let path = format!("{}.{key}", event.path);
        let Some(serde_json::Value::Object(changes)) = out.sources.json(&path) else {
            continue;
        };
        let names = changes.keys();
        let names = names.filter_map(|key| key.strip_prefix("policies.")?.split('.').next());
        for name in BTreeSet::from_iter(names) {
            let is_used = sites.iter().any(|site| {
                let caller = site.caller.service();
                site.policy_in(model)
                    .is_some_and(|policy| policy.name == name)
                    && caller.is_some_and(|id| deployed.is_none_or(|own| own == id))
            });
            let message = match deployed.map(|id| &model.services[id].name) {
                _ if is_used => continue,
                Some(service) => format!(
                    "`{service}` makes no call with the policy `{name}`, and its callers do not get its new version, so this change has no effect"
                ),
                None => format!(
                    "no service makes a call with the policy `{name}`, and workloads get no config changes, so this change has no effect"
                ),
            };
            out.warn(&rules::CHANGE_MISSES_CALLERS, &path, message, None);
        }
    }
}

/// Warns of rollbacks that replay a queue whose messages are gone.
pub(super) fn replays(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for event in timeline(model) {
        let rollback = match (event.id, &model.config) {
            (EventId::Deployment(number), _) => Some(&model.deployments[number].rollback),
            (EventId::Push(number), Some(centre)) => centre.pushes[number].rollback.as_ref(),
            _ => None,
        };
        let queues = rollback.iter().flat_map(|it| &it.replay);
        for queue in queues.map(|queue| &model.queues[*queue]) {
            if queue.deletes_acknowledged {
                let message = format!(
                    "`{}` deletes a message at its acknowledgement, so the rollback replays none of them",
                    queue.name
                );
                let path = format!("{}.rollback.replay", event.path);
                out.warn(&rules::NOTHING_TO_REPLAY, &path, message, None);
            }
        }
    }
}

/// Warns of versions whose writes are wrong, but that write nothing.
pub(super) fn corrupt_without_writes(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for event in timeline(model) {
        let EventId::Deployment(number) = event.id else {
            continue;
        };
        let (service, path) = (
            model.deployments[number].service,
            format!("{}.change.corrupt", event.path),
        );
        if out.sources.value(&path).is_some()
            && !model.has_step(service, |step| matches!(step, Step::Write { .. }))
        {
            let name = &model.services[service].name;
            let message = format!("`{name}` has no `write` step, so this has no effect");
            out.warn(&rules::NOTHING_TO_CORRUPT, &path, message, None);
        }
    }
}
