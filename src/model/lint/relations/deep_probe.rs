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
use crate::CallKind;
use crate::lint::graph::{CallSite, Graph};
use crate::lint::outages::Outages;
use crate::lint::timeouts::timeout_ns;
use crate::types::{Discovery, Model, ServiceId, Target};
use clock::Duration;

pub(super) const LIVENESS: Rule = Rule {
    problem: "A liveness probe calls other services, so their failure restarts healthy instances",
    fix: "probe an endpoint without calls",
};

pub(super) const READINESS: Rule = Rule {
    problem: "A readiness probe or a health check needs another service, so its outage also fails requests that do not need it",
    fix: "probe an endpoint without calls",
};

pub(super) const SLOW_LIVENESS: Rule = Rule {
    problem: "A liveness probe waits for an optional call for longer than its own `timeout`, so a callee that hangs restarts healthy instances",
    fix: "probe an endpoint without calls",
};

/// The calls of a probe's endpoint that can outlast its timeout, even if their failure is no failure of the probe.
fn slow_calls<'g>(
    graph: &'g Graph<'_>,
    probe: usize,
    timeout: Duration,
) -> impl Iterator<Item = &'g CallSite> {
    let sites = graph.sites[graph.endpoints[probe].sites.clone()].iter();
    sites.filter(move |site| {
        site.kind == CallKind::Direct && timeout_ns(graph, site) >= timeout.as_nanos() as f64
    })
}

pub(super) fn liveness(graph: &Graph<'_>, outages: &Outages<'_>) -> Vec<Conflict> {
    let conflicts = graph
        .model
        .services
        .iter()
        .enumerate()
        .filter_map(|(service, own)| {
            let endpoint = own.lifecycle.liveness?.endpoint?;
            let probe = graph.endpoint(Target { service, endpoint });
            let needed = Vec::from_iter(outages.needed_by(probe));
            let failing = graph.sites[graph.endpoints[probe].sites.clone()]
                .iter()
                .find(|site| !site.optional && needed.contains(&graph.service_of(site)));
            let (site, rule, harm) = match failing {
                Some(site) => (site, &LIVENESS, "fails"),
                None => (
                    slow_calls(graph, probe, own.lifecycle.liveness?.timeout).next()?,
                    &SLOW_LIVENESS,
                    "hangs",
                ),
            };
            let message = format!(
                "the liveness probe of `{}` calls `{}`: if that {harm}, healthy instances restart",
                own.name,
                graph.name(site.target)
            );
            Some(conflict(rule, graph.model, service, "liveness", message))
        });
    conflicts.collect()
}

pub(super) fn readiness(graph: &Graph<'_>, outages: &Outages<'_>) -> Vec<Conflict> {
    let model = graph.model;
    let conflicts = model.services.iter().enumerate().filter_map(|(service, own)| {
        let (key, endpoint, timeout, noticed_after) = match &own.discovery {
            Discovery::Kubernetes(kubernetes) => {
                let probe = kubernetes.readiness?;
                ("discovery.kubernetes.readiness", probe.endpoint?, probe.timeout, probe.interval.saturating_mul(probe.failures.into()))
            }
            Discovery::HealthCheck(check) => {
                let ejection = own.balancing.outlier_ejection.as_ref().filter(|_| model.services[service].balancing.is_envoy());
                // In a panic, callers use the unhealthy instances.
                if ejection.map_or(check.panic_threshold, |ejection| ejection.panic_threshold) > 0.0 {
                    return None;
                }
                let key = model.services[service].discovery_preset.map_or("discovery.health_check", |_| "discovery.check");
                (key, check.endpoint?, check.timeout, check.interval.saturating_mul(check.unhealthy.into()))
            }
            _ => return None,
        };
        let probe = graph.endpoint(Target { service, endpoint });
        let (needed, bystander) = outages
            .needed_by(probe)
            .chain(slow_calls(graph, probe, timeout).map(|site| graph.service_of(site)))
            .find_map(|needed| Some((&model.services[needed].name, outages.bystander(needed, service, false)?)))?;
        let message = format!(
            "if `{needed}` is down or hangs for {noticed_after}, this probe takes all instances of `{}` out of rotation: `{}` then fails even \
             where it does not need `{needed}`",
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
