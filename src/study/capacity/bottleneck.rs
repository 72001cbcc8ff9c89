//! Finds the service, and its resource, that is at its limit at a load that misses the objectives.
//!
//! Requests queue for a worker only while all workers are taken, which includes those that wait for an answer
//! of another service. If nothing queues, the busiest service is the one that reaches its limit next. A full
//! connection pool holds calls back before they reach any service.

use super::record::{Bottleneck, Resource};
use crate::edge;
use crate::metrics::{Metric, find_metric};
use crate::replicator::{ReplicationResult, summary};
use model::{Model, Scheduling, Service};

/// From this share on, all cores count as in use.
const ALL: f64 = 0.9;

/// `None` if no service did anything.
pub(super) fn bottleneck(
    model: &Model,
    metrics: &[Metric],
    runs: &[ReplicationResult],
) -> Option<Bottleneck> {
    let by_name = |name: &str| summary(runs, find_metric(metrics, name)?).mean();
    let mean = |of: &Service, what: &str| by_name(&format!("services.{}.{what}", of.name));
    let judged = model.services.iter().map(|service| {
        let busy = mean(service, "utilization").unwrap_or(0.0);
        let waiting = mean(service, "queue_length.mean").unwrap_or(0.0);
        let room = service.queue_capacity.map_or(f64::INFINITY, f64::from);
        let is_shared = matches!(service.scheduling, Scheduling::ProcessorSharing { .. });
        let throttled = mean(service, "quota.throttled_time").unwrap_or(0.0);
        let resource = match is_shared && (busy >= ALL || throttled >= 1.0 - ALL) {
            true => Resource::Cores,
            false => Resource::Workers,
        };
        Bottleneck {
            service: service.name.clone(),
            resource,
            busy,
            waiting,
            is_full: waiting >= ALL * room * f64::from(service.instances),
            call: None,
        }
    });
    // The service with the most waiting requests per worker; if none wait, the busiest one.
    let weight = |candidate: &Bottleneck| {
        let service = model.services.iter().find(|s| s.name == candidate.service);
        let workers = service.map_or(1, |s| s.workers * s.instances);
        candidate.waiting / f64::from(workers) + candidate.busy
    };
    let busiest = judged
        .clone()
        .map(|candidate| candidate.busy)
        .fold(0.0, f64::max);
    let worst = judged.max_by(|a, b| weight(a).total_cmp(&weight(b)))?;
    // Calls wait for a connection although every service has workers that compute nothing.
    let pool = full_pool(metrics, by_name).filter(|pool| busiest < ALL && pool.busy > busiest);
    pool.or((worst.busy > 0.0 || worst.waiting > 0.0).then_some(worst))
}

/// The `bulkhead` that is used most, of those at which calls had to wait or were refused.
fn full_pool(metrics: &[Metric], mean: impl Fn(&str) -> Option<f64>) -> Option<Bottleneck> {
    let pools = metrics.iter().filter_map(|metric| {
        let of = metric.name.strip_suffix(".bulkhead.utilization")?;
        let turned_away = ["waited", "refused"].map(|what| mean(&format!("{of}.bulkhead.{what}")));
        let call = of.strip_prefix("calls.")?;
        let is_short = turned_away.into_iter().flatten().sum::<f64>() > 0.0;
        is_short.then(|| Bottleneck {
            service: edge::caller(call).to_owned(),
            resource: Resource::Connections,
            busy: mean(&metric.name).unwrap_or(0.0),
            waiting: 0.0,
            is_full: false,
            call: Some(call.to_owned()),
        })
    });
    pools.max_by(|a, b| a.busy.total_cmp(&b.busy))
}
