//! Endpoints that no request reaches.

use super::graph::{Caller, Graph};
use super::rules;
use super::warnings::Warnings;
use crate::infrastructure_services;
use crate::types::{Discovery, Target, calls};

/// Warns of endpoints that no workload reaches. What only such an endpoint calls is not reported again.
pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let mut called = vec![false; graph.endpoints.len()];
    for site in &graph.sites {
        called[site.target] |= site.caller != Caller::Endpoint(site.target);
    }
    let infrastructure = Vec::from_iter(infrastructure_services(graph.model));
    let mut seen = graph.reached(&|_| true);
    graph.spread(dead_letter_consumers(graph), &mut seen);
    graph.spread(probed(graph), &mut seen);
    let starts = (0..graph.model.services.len()).map(calls::Caller::Startup);
    let at_start = calls::calls_behind(graph.model, starts).into_iter();
    graph.spread(
        at_start.map(|call| graph.endpoint(call.target)).collect(),
        &mut seen,
    );
    let fallbacks = graph.model.fallback_calls.iter();
    graph.spread(
        fallbacks.map(|call| graph.endpoint(call.target)).collect(),
        &mut seen,
    );
    let changes = ["scenarios", "decisions", "deployments", "config", "faults"]
        .map(|key| out.sources.value(key).unwrap_or_default())
        .join(" ");
    let is_in_change = |name: &str| {
        changes
            .split([' ', ',', '[', ']', '}', '"'])
            .any(|word| word == name)
    };
    let queues = graph.model.queues.iter();
    let consumers = queues
        .filter(|it| is_in_change(&it.name))
        .flat_map(|it| &it.consumers);
    graph.spread(consumers.map(|it| graph.endpoint(*it)).collect(), &mut seen);
    // Endpoints that nothing calls come first. What is left then is only called in a cycle.
    let roots = (0..called.len()).filter(|&endpoint| !called[endpoint]);
    let cycles = graph.order.iter().rev().copied();
    for endpoint in roots.chain(cycles) {
        let target = graph.endpoints[endpoint].target;
        if seen[endpoint] || !graph.is_written(endpoint) || infrastructure.contains(&target.service)
        {
            continue;
        }
        graph.spread(vec![endpoint], &mut seen);
        let service = &graph.model.services[target.service];
        let name = &service.endpoints[target.endpoint].name;
        if is_in_change(&format!("{}.{name}", service.name)) {
            continue;
        }
        let message = if called[endpoint] {
            "no workload reaches this endpoint: it is only called from a cycle"
        } else {
            "nothing calls this endpoint"
        };
        let path = format!("services.{}.endpoints.{name}", service.name);
        out.warn(&rules::UNUSED_ENDPOINT, &path, message, None);
    }
}

/// What probes and periodic jobs run.
fn probed(graph: &Graph<'_>) -> Vec<usize> {
    let services = graph.model.services.iter().enumerate();
    let probes = services.flat_map(|(service, shape)| {
        let of_discovery = match &shape.discovery {
            Discovery::Kubernetes(kubernetes) => {
                kubernetes.readiness.and_then(|probe| probe.endpoint)
            }
            Discovery::HealthCheck(check) => check.endpoint,
            _ => None,
        };
        let of_liveness = shape.lifecycle.liveness.and_then(|probe| probe.endpoint);
        let jobs = graph.model.services[service]
            .periodic
            .iter()
            .map(|job| job.endpoint);
        let endpoints = of_discovery.into_iter().chain(of_liveness).chain(jobs);
        endpoints.map(move |endpoint| Target { service, endpoint })
    });
    probes.map(|target| graph.endpoint(target)).collect()
}

/// The consumers of dead letters, which come without a `publish` step.
fn dead_letter_consumers(graph: &Graph<'_>) -> Vec<usize> {
    let queues = &graph.model.queues;
    let dead_letters = queues.iter().filter_map(|queue| queue.dead_letter);
    let consumers = dead_letters.flat_map(|queue| &queues[queue].consumers);
    consumers.map(|target| graph.endpoint(*target)).collect()
}
