//! Settings and faults that act on calls, at services that get their work from a queue.

use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::calls::{CallSite, call_sites};
use crate::types::timeline::{fault_events, has_disturbances};
use crate::types::{Abandoned, Discovery, FaultKind, Model, Place, ServiceId};

/// Warns of settings for the callers of a service that only consumes messages.
pub(super) fn settings_for_callers(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let sites = sites_with_queues(model);
    for (id, service) in model.services.iter().enumerate() {
        let consumes = sites.iter().any(|site| site.target.service == id);
        if !consumes || is_called(&sites, id) {
            continue;
        }
        let path = |key: &str| format!("services.{}.{key}", service.name);
        let is_written = |key: &&str| out.sources.value(&path(key)).is_some();
        let mut keys = Vec::from_iter(
            ["balancer", "outlier_ejection", "failed_calls"]
                .into_iter()
                .filter(is_written),
        );
        if service.server.abandoned != Abandoned::Serve {
            keys.push("abandoned");
        }
        // Discovery only acts once something goes wrong, so an imported model may keep it.
        if is_written(&"discovery") && has_disturbances(model) && !gates_rollouts(model, id) {
            keys.push("discovery");
        }
        for key in keys {
            let reason = match key {
                "abandoned" => "a handler goes on after its `ack_timeout`",
                "failed_calls" => "the broker treats all failures alike",
                "discovery" => "an instance gets messages even if it is unready or unhealthy",
                _ => "the broker chooses the instance",
            };
            let message = format!(
                "`{}` only consumes messages, which `{key}` does not affect: {reason}",
                service.name
            );
            out.warn(&rules::ONLY_FOR_CALLS, &path(key), message, None);
        }
    }
}

/// Whether a deployment waits for the readiness probes of a service.
fn gates_rollouts(model: &Model, service: ServiceId) -> bool {
    let discovery = &model.services[service].discovery;
    matches!(discovery, Discovery::Kubernetes(kubernetes) if kubernetes.readiness.is_some())
        && model.deployments.iter().any(|it| it.service == service)
}

/// Warns of network faults that aim at the messages of a queue without a `broker`, which never cross the network.
pub(super) fn faults_without_broker(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let sites = sites_with_queues(model);
    for (fault, event) in fault_events(model) {
        let missed = sites.iter().find_map(|site| {
            let queue = &model.queues[site.kind.queue()?];
            let (producer, consumer) = (site.caller.service()?, site.target.service);
            let is_missed = queue.broker.is_none()
                && !is_called(&sites, consumer)
                && aims_between(&fault.kind, producer, consumer);
            is_missed.then_some((&queue.name, &model.services[consumer].name))
        });
        if let Some((queue, consumer)) = missed {
            let message = format!(
                "`{consumer}` gets the messages of `{queue}` in spite of this fault: without a `broker`, they do not cross the network"
            );
            out.warn(&rules::NO_BROKER_TO_CUT_OFF, &event.path, message, None);
        }
    }
}

/// Whether a network fault names a consumer, with its producer or with anywhere as the other end.
fn aims_between(fault: &FaultKind, producer: ServiceId, consumer: ServiceId) -> bool {
    let service = |place: &Place| place.part()?.service;
    match fault {
        FaultKind::Latency { from, to, .. } | FaultKind::Loss { from, to, .. } => {
            [(from, to), (to, from)].into_iter().any(|(one, other)| {
                one.is_some_and(|place| service(&place) == Some(consumer))
                    && other.is_none_or(|place| service(&place) == Some(producer))
            })
        }
        FaultKind::Partition { groups, .. } => {
            let group_of = |wanted| {
                let mut groups = groups.iter();
                groups.position(|group| group.iter().any(|place| service(place) == Some(wanted)))
            };
            let ends = group_of(producer).zip(group_of(consumer));
            ends.is_some_and(|(one, other)| one != other)
        }
        _ => false,
    }
}

/// All call sites; none if the model has no queue.
fn sites_with_queues(model: &Model) -> Vec<CallSite> {
    if model.queues.is_empty() {
        return Vec::new();
    }
    call_sites(model)
}

fn is_called(sites: &[CallSite], service: ServiceId) -> bool {
    (sites.iter()).any(|site| site.target.service == service && site.kind.queue().is_none())
}
