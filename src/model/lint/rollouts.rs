//! Rollbacks, budgets and tolerations that cannot do what they say.

use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::timeline::{EventId, timeline};
use clock::Instant;

/// Warns of rollbacks whose time comes when their deployment is no longer the last, or after the run.
pub(super) fn late_rollbacks(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for event in timeline(model) {
        let EventId::Deployment(number) = event.id else {
            continue;
        };
        let Some(after) = model.deployments[number].rollback_after else {
            continue;
        };
        let (own, mut later) = (
            &model.deployments[number],
            model.deployments[number + 1..].iter(),
        );
        let next = later.find(|next| next.service == own.service);
        let (what, end) = next.map_or(("the run ends", model.run.duration), |next| {
            (
                "another deployment of the service begins",
                next.at.since(Instant::ZERO),
            )
        });
        let at = (own.at + after).since(Instant::ZERO);
        if at >= end {
            let message = format!("the rollback at {at} has no effect, because {what} at {end}");
            out.warn(
                &rules::ROLLBACK_TOO_LATE,
                &format!("{}.rollback", event.path),
                message,
                None,
            );
        }
    }
}

/// Warns of budgets that allow no eviction, and of tolerations where instances cannot move.
pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for (id, service) in graph.model.services.iter().enumerate() {
        let (settings, name) = (graph.model.services[id].lifecycle.reconciler, &service.name);
        let instances = service.instances;
        if (settings.budget)
            .is_some_and(|budget| budget.min_ready_instances(instances) >= instances)
        {
            let message = format!(
                "with `instances: {instances}`, this budget allows no eviction, so a drain never finishes"
            );
            out.warn(
                &rules::BUDGET_BLOCKS_DRAINS,
                &format!("services.{name}.disruption_budget"),
                message,
                None,
            );
        }
        if settings.reschedule_after.is_some() && !graph.model.needs_room(id) {
            let message =
                format!("`{name}` runs on no node with `cores` or `memory`, so this has no effect");
            out.warn(
                &rules::NOWHERE_TO_MOVE,
                &format!("services.{name}.reschedule_after"),
                message,
                None,
            );
        }
    }
}
