//! Balancing that cannot work: ejection, failover and connections.

use super::format::figure;
use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::Discovery;
use policy::config::EjectionRules;
use std::collections::BTreeMap;

/// Warns where one of the instances is already more than the share that may be ejected. gRPC's rules eject until the
/// share is reached, and so always one.
pub(super) fn never_ejects(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for service in &graph.model.services {
        let Some(ejection) = &service.balancing.outlier_ejection else {
            continue;
        };
        let instances = service.max_replicas();
        let never = ejection.rules == EjectionRules::Envoy
            && !ejection.always_eject_one
            && 1.0 / f64::from(instances) > ejection.max_ejection;
        if instances > 1 && never {
            let (name, most) = (&service.name, figure(100.0 * ejection.max_ejection));
            let message = format!(
                "callers never eject an instance of `{name}`: one in {instances} is more than the `max_ejection` of \
                 {most} %"
            );
            let path = format!("services.{name}.outlier_ejection");
            out.warn(&rules::NEVER_EJECTS, &path, message, None);
        }
    }
}

/// Warns of failover between zones that nothing triggers.
pub(super) fn never_fails_over(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for service in &graph.model.services {
        let never =
            service.discovery == Discovery::Static && service.balancing.outlier_ejection.is_none();
        if service.balancing.priority.is_some() && never {
            let name = &service.name;
            let message = format!(
                "callers of `{name}` never leave their zone by themselves, since they do not notice failing instances"
            );
            let path = format!("services.{name}.balancer");
            out.warn(&rules::NEVER_FAILS_OVER, &path, message, None);
        }
    }
}

/// Warns of callers with so few connections to a service that some of its instances get no requests.
pub(super) fn few_connections(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    for (number, service) in model.services.iter().enumerate() {
        // Brokers deliver messages without these connections.
        let mut consumers = model.queues.iter().flat_map(|queue| &queue.consumers);
        let Some(config) = &service.balancing.connections else {
            continue;
        };
        if service.standby.is_some() || consumers.any(|consumer| consumer.service == number) {
            continue;
        }
        let to_it = graph.sites.iter();
        let to_it = to_it.filter(|site| graph.service_of(site) == number);
        // The endpoints of a service share its connections.
        let callers: BTreeMap<_, u32> = to_it
            .map(|site| {
                (
                    graph.calling_service(site).ok_or(site.caller),
                    graph.callers(site),
                )
            })
            .collect();
        let callers: u64 = callers.into_values().map(u64::from).sum();
        let connections = callers * u64::from(config.connections);
        let instances = u64::from(service.instances);
        if 0 < connections && connections < instances {
            let name = &service.name;
            let message = format!(
                "callers keep {connections} connections to the {instances} instances of `{name}`, so at least {} get \
                 no requests at any one time",
                instances - connections
            );
            let path = format!("services.{name}.balancer");
            out.warn(&rules::FEW_CONNECTIONS, &path, message, None);
        }
    }
}

/// Warns of balancers that choose among the instances of a service with a standby, whose callers know only one.
pub(super) fn only_the_primary(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    for service in &graph.model.services {
        let path = format!("services.{}.balancer", service.name);
        if service.standby.is_some()
            && service.balancing.connections.is_none()
            && out.sources.value(&path).is_some()
        {
            let message = format!(
                "callers know only the primary of `{}`, so this balancer has nothing to choose from",
                service.name
            );
            out.warn(&rules::NOTHING_TO_BALANCE, &path, message, None);
        }
    }
}
