//! A rollout, a scale-down or a drain kills an instance at the end of its grace period, with the work that it still has.
//! A request then fails, and a job starts over.
//!
//! ```yaml
//! services:
//!   web: {endpoints: {submit: [publish: jobs]}}
//!   worker: {instances: 2, workers: 50, endpoints: {run: [compute: 50s]}}
//! queues: {jobs: {consumer: worker.run, prefetch: 50, ack_timeout: none}}
//! workloads: {users: {target: web.submit, arrivals: {poisson: {rate: 30/min}}}}
//! ```

use super::short_pre_stop::discovery_delay;
use super::{Conflict, Rule, is_stopped, path, resolves_on_failure, round_up, set};
use crate::lint::format::format_ns;
use crate::lint::graph::Graph;
use crate::lint::tails::Tail;
use crate::lint::timeouts::patience_ns;
use crate::types::{Discovery, Shutdown};
use clock::Duration;
use std::cell::LazyCell;
use std::collections::BTreeSet;

pub(super) const RULE: Rule = Rule {
    problem: "A job or a request takes longer than `shutdown.grace`, so a rollout or a scale-down kills it",
    fix: "raise `shutdown.grace` above the longest job",
};

/// The times of jobs leave out queueing and the network, so the advice is this many times as long.
const MARGIN: f64 = 1.2;

/// A rollout may wait this long for each batch. Beyond that, shorter jobs are the better fix.
const MAX_USUAL_GRACE: Duration = Duration::from_secs(3600);

pub(super) fn check(graph: &Graph<'_>) -> Vec<Conflict> {
    let model = graph.model;
    let slow = LazyCell::new(|| Tail::P90.of_endpoints(graph));
    let slowest = LazyCell::new(|| Tail::P99_9.of_endpoints(graph));
    // No grace period outlasts a session.
    let patience = LazyCell::new(|| patience_ns(graph, |workload| !model.has_sessions(workload)));
    let consumers = BTreeSet::from_iter(
        model
            .queues
            .iter()
            .flat_map(|queue| &queue.consumers)
            .map(|own| own.service),
    );
    let conflicts = model
        .services
        .iter()
        .enumerate()
        .filter_map(|(id, service)| {
            // Any other service may be a database or an abstract server, for which the default `grace` means nothing.
            let is_deployed = is_stopped(model, id)
                || service.lifecycle.shutdown != Shutdown::default()
                || model.services[id].lifecycle.reconciler.strategy.is_some()
                || consumers.contains(&id);
            if !is_deployed || model.is_external(id) {
                return None;
            }
            let Shutdown { pre_stop, grace } = service.lifecycle.shutdown;
            // Messages, and requests on open connections, keep coming during all of `pre_stop`.
            let has_connections = service.balancing.connections.is_some() && matches!(service.discovery, Discovery::Dns { .. });
            let is_fed = consumers.contains(&id) || has_connections || resolves_on_failure(model, id);
            let last_work = if is_fed { pre_stop } else { pre_stop.min(discovery_delay(model, id)) };
            let left = grace.saturating_sub(last_work);
            let longest = |times: &[f64]| {
                let awaited = graph
                    .endpoints_of(id)
                    .map(|endpoint| (endpoint, times[endpoint].min(patience[endpoint])));
                awaited.max_by(|a, b| a.1.total_cmp(&b.1))
            };
            let (endpoint, time) =
                longest(&slow).filter(|(_, time)| *time > left.as_nanos() as f64)?;
            let message = format!(
                "`{}` can take {}, but a stopping instance has only {left} to finish it: a rollout or a scale-down kills \
             work in progress",
                graph.name(endpoint),
                format_ns(time)
            );
            let needed = round_up(pre_stop.as_nanos() as f64 + MARGIN * longest(&slowest)?.1);
            let fix = vec![set(model, id, "shutdown.grace", needed)];
            let mut conflict =
                Conflict::new(&RULE, path(model, id, "shutdown.grace"), message, vec![fix]);
            if needed > MAX_USUAL_GRACE {
                conflict
                    .help
                    .insert_str(0, "split the work into shorter jobs, or ");
            }
            Some(conflict)
        });
    conflicts.collect()
}
