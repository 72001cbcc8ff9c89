//! Instances that stop before their callers know.

use super::graph::Graph;
use super::{Warnings, rules};
use crate::types::{Discovery, Distribution, Model, ServiceId};
use clock::Duration;

/// Warns where a deployment or an autoscaler stops instances that callers still use.
pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for (id, service) in graph.model.services.iter().enumerate() {
        let Some(time) = needs(&service.discovery) else {
            continue;
        };
        let pre_stop = service.shutdown.pre_stop;
        if pre_stop < time && stops(graph.model, id) {
            let message = format!(
                "a stopping instance refuses requests after `pre_stop: {pre_stop}`, but callers may need {time} to \
                 learn of it: requests fail"
            );
            let path = format!("services.{}.discovery", service.name);
            let help = format!("set `shutdown: {{pre_stop: {time}}}` or more");
            out.warn(&rules::STOPS_TOO_EARLY, &path, message, help);
        }
    }
}

fn stops(model: &Model, service: ServiceId) -> bool {
    let mut deployments = model.deployments.iter();
    model.services[service].autoscale.is_some() || deployments.any(|d| d.service == service)
}

/// How long callers may need to learn that an instance leaves, where that follows from the settings.
fn needs(discovery: &Discovery) -> Option<Duration> {
    match discovery {
        Discovery::Static | Discovery::Gossip(_) => None,
        Discovery::HealthCheck(check) => {
            let probes = check.interval.saturating_mul(check.unhealthy.into());
            Some(probes.saturating_add(check.timeout))
        }
        Discovery::Lease(lease) => Some(lease.refresh.saturating_add(lease.response_cache)),
        Discovery::Kubernetes(kubernetes) => Some(match kubernetes.propagation {
            Distribution::Uniform { high, .. } => Duration::from_nanos_f64(high),
            ref unbounded => Duration::from_nanos_f64(unbounded.typical_ns()),
        }),
    }
}
