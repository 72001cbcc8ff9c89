//! Pools of connections that are too small, lead to a deadlock, or are not used.

use super::answer::Answers;
use super::flow::Flow;
use super::format::{figure, rate};
use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::{Service, Step, Threading};

pub(super) fn check(graph: &Graph<'_>, answers: &Answers, flow: &Flow, out: &mut Warnings<'_>) {
    for (number, service) in graph.model.services.iter().enumerate() {
        let model = graph.model;
        if model.services[number].server.connection_rules.is_some()
            && !model.pools().any(|(_, pool)| pool.to == Some(number))
        {
            let name = &service.name;
            let message = format!("no pool leads to `{name}`, so its `connections` have no effect");
            out.warn(
                &rules::UNUSED_POOL,
                &format!("services.{name}.connections"),
                message,
                format!("add `to: {name}` to the pools of its callers"),
            );
        }
        let endpoints: Vec<usize> = graph.endpoints_of(number).collect();
        for (pool, shape) in service.pools.iter().enumerate() {
            let path = format!("services.{}.pools.{}", service.name, shape.name);
            let held = graph
                .model
                .versions(number)
                .map(|it| holds(it, pool))
                .max()
                .unwrap_or(0);
            if held == 0 {
                let message = format!(
                    "no step of `{}` holds a connection of `{}`",
                    service.name, shape.name
                );
                out.warn(&rules::UNUSED_POOL, &path, message, None);
                continue;
            }
            // The worst case: every request holds all of its connections except the last.
            let at_once = match service.threading {
                Threading::Blocking => service.workers,
                Threading::Async => u32::MAX,
            };
            if held > 1
                && !shape.max_wait.is_zero()
                && shape.size <= at_once.saturating_mul(held - 1)
            {
                let message = format!(
                    "requests hold up to {held} connections of `{}` at once: they deadlock when {} of them wait for \
                     their last one",
                    shape.name,
                    shape.size.div_ceil(held - 1),
                );
                out.warn(&rules::HOLDS_TWICE, &path, message, None);
            }
            let is_shared = shape.is_shared;
            let who = if is_shared {
                "the service"
            } else {
                "an instance"
            };
            let needed = in_use(graph, answers, flow, number, pool);
            if needed > f64::from(shape.size) * (1.0 + 1e-9) {
                let holders = endpoints
                    .iter()
                    .filter(|it| answers.held_connections(graph, **it)[pool] > 0.0);
                let requests = rate(holders.map(|it| flow.rates[*it]).sum());
                let message = format!(
                    "at {requests} {who} needs {} connections on average, and has {}",
                    figure(needed),
                    shape.size
                );
                out.warn(&rules::POOL_TOO_SMALL, &path, message, None);
            }
        }
    }
}

/// The mean number of connections that are held of one copy of a pool, by Little's law.
pub(super) fn in_use(
    graph: &Graph<'_>,
    answers: &Answers,
    flow: &Flow,
    id: usize,
    pool: usize,
) -> f64 {
    let service = &graph.model.services[id];
    let used = graph.endpoints_of(id).map(|endpoint| {
        flow.rates[endpoint] * answers.held_connections(graph, endpoint)[pool] / 1e9
    });
    let is_shared = service.pools[pool].is_shared;
    used.sum::<f64>() / f64::from(if is_shared { 1 } else { service.max_serving() })
}

/// How many connections of a pool a request holds inside of each other, at most.
pub(super) fn holds(service: &Service, pool: usize) -> u32 {
    let endpoints = service.endpoints.iter().map(|it| &it.steps);
    let startup = service.lifecycle.startup_steps.iter().map(|it| &it.steps);
    let depths = endpoints.chain(startup).map(|steps| depth(steps, pool));
    depths.max().unwrap_or(0)
}

fn depth(steps: &[Step], pool: usize) -> u32 {
    let depths = steps.iter().map(|step| {
        let own = matches!(step, Step::Hold { pool: held, .. } if *held == pool);
        let inner = step.inner().into_iter().map(|steps| depth(steps, pool));
        u32::from(own) + inner.max().unwrap_or(0)
    });
    depths.max().unwrap_or(0)
}
