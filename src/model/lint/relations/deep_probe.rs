//! A probe that calls a dependency fails at all instances at once. A liveness probe then restarts them. A readiness probe
//! or a health check takes them out of rotation, also for the requests that do not need the dependency.
//!
//! ```yaml
//! policies: {query: [timeout: 500ms]}
//! services:
//!   web:
//!     instances: 2
//!     discovery: {kubernetes: {readiness: {endpoint: health}}}
//!     endpoints: {page: [compute: 5ms], health: [{call: db.query, policy: query}]}
//!   db: {endpoints: {query: [compute: 2ms]}}
//! workloads: {users: {target: web.page, arrivals: {poisson: {rate: 10/s}}}}
//! ```

use super::{Conflict, Rule, path, set};
use crate::internal::{balancer_options, discovery_preset};
use crate::lint::graph::Graph;
use crate::lint::outages::Outages;
use crate::types::{Discovery, Model, ServiceId, Target};

pub(super) const LIVENESS: Rule = Rule {
    problem: "A liveness probe calls other services, so their failure restarts healthy instances",
    fix: "probe an endpoint without calls",
};

pub(super) const READINESS: Rule = Rule {
    problem: "A readiness probe or a health check needs another service, so its outage also fails requests that do not need it",
    fix: "probe an endpoint without calls",
};

pub(super) fn liveness(graph: &Graph<'_>, outages: &Outages<'_>) -> Vec<Conflict> {
    let conflicts = graph
        .model
        .services
        .iter()
        .enumerate()
        .filter_map(|(service, own)| {
            let endpoint = own.liveness?.endpoint?;
            let probe = graph.endpoint(Target { service, endpoint });
            let needed = Vec::from_iter(outages.needed_by(probe));
            let site = graph.sites[graph.endpoints[probe].sites.clone()]
                .iter()
                .find(|site| !site.optional && needed.contains(&graph.service_of(site)))?;
            let message = format!(
                "the liveness probe of `{}` calls `{}`: if that fails, healthy instances restart",
                own.name,
                graph.name(site.target)
            );
            Some(conflict(
                &LIVENESS,
                graph.model,
                service,
                "liveness",
                message,
            ))
        });
    conflicts.collect()
}

pub(super) fn readiness(graph: &Graph<'_>, outages: &Outages<'_>) -> Vec<Conflict> {
    let model = graph.model;
    let conflicts = model.services.iter().enumerate().filter_map(|(service, own)| {
        let (key, endpoint, interval, failures) = match &own.discovery {
            Discovery::Kubernetes(kubernetes) => {
                let probe = kubernetes.readiness?;
                ("discovery.kubernetes.readiness", probe.endpoint?, probe.interval, probe.failures)
            }
            Discovery::HealthCheck(check) => {
                let ejection = own.outlier_ejection.as_ref().filter(|_| balancer_options(model, service).is_envoy());
                // In a panic, callers use the unhealthy instances.
                if ejection.map_or(check.panic_threshold, |ejection| ejection.options.panic_threshold) > 0.0 {
                    return None;
                }
                let key = discovery_preset(model, service).map_or("discovery.health_check", |_| "discovery.check");
                (key, check.endpoint?, check.interval, check.unhealthy)
            }
            _ => return None,
        };
        let (needed, bystander) = outages
            .needed_by(graph.endpoint(Target { service, endpoint }))
            .find_map(|needed| Some((&model.services[needed].name, outages.bystander(needed, service, false)?)))?;
        let message = format!(
            "if `{needed}` is down for {}, this probe takes all instances of `{}` out of rotation: `{}` then fails even \
             where it does not need `{needed}`",
            interval.saturating_mul(failures.into()),
            own.name,
            graph.name(bystander)
        );
        Some(conflict(&READINESS, model, service, key, message))
    });
    conflicts.collect()
}

fn conflict(
    rule: &'static Rule,
    model: &Model,
    service: ServiceId,
    probe: &str,
    message: String,
) -> Conflict {
    let key = format!("{probe}.endpoint");
    let fix = vec![set(model, service, &key, "null")];
    let mut conflict = Conflict::new(rule, path(model, service, &key), message, vec![fix]);
    conflict.help = format!("{}, or {}", rule.fix, conflict.help);
    conflict
}
