//! Finds the service, and its resource, that is at its limit at a load that misses the objectives.
//!
//! Requests queue for a worker only while all workers are taken, which includes those that wait for an answer
//! of another service. If nothing queues, the busiest service is the one that reaches its limit next. A full
//! connection pool holds calls back before they reach any service.

use super::record::{Bottleneck, Resource};
use crate::edge;
use crate::metrics::Metric;
use crate::observed::per;
use crate::replicator::{ReplicationResult, summary};
use model::{Model, Scheduling};
use std::collections::BTreeMap;

/// From this share on, all cores count as in use.
const ALL: f64 = 0.9;

/// `None` if no service did anything.
pub(super) fn bottleneck(
    model: &Model,
    metrics: &[Metric],
    runs: &[ReplicationResult],
) -> Option<Bottleneck> {
    let positions = BTreeMap::from_iter(metrics.iter().map(|metric| &*metric.name).zip(0..));
    let by_name = |name: &str| summary(runs, *positions.get(name)?).mean();
    let judged = model.services.iter().map(|service| {
        let mean = |what: &str| by_name(&format!("services.{}.{what}", service.name));
        // Utilization counts the workers of instances that are down, which cannot take any load.
        let instances = mean("instances.mean").unwrap_or(service.instances.into());
        let up = mean("instances_up").unwrap_or(instances);
        let busy = per(mean("utilization").unwrap_or(0.0) * instances, up)
            .map_or(0.0, |busy| busy.min(1.0));
        let waiting = mean("queue_length.mean").unwrap_or(0.0);
        let room = service.queue_capacity.map_or(f64::INFINITY, f64::from);
        let is_shared = matches!(service.scheduling, Scheduling::ProcessorSharing { .. });
        let throttled = mean("quota.throttled_time").unwrap_or(0.0);
        let resource = match is_shared && (busy >= ALL || throttled >= 1.0 - ALL) {
            true => Resource::Cores,
            false => Resource::Workers,
        };
        let candidate = Bottleneck {
            service: service.name.clone(),
            resource,
            busy,
            waiting,
            is_full: up > 0.0 && waiting >= ALL * room * up,
            call: None,
            pool: None,
        };
        // The service with the most waiting requests per worker; if none wait, the busiest one.
        let weight = per(waiting, f64::from(service.workers) * up).unwrap_or(0.0) + busy;
        (weight, candidate)
    });
    let busiest = judged.clone().map(|(_, it)| it.busy).fold(0.0, f64::max);
    let (_, worst) = judged.max_by(|a, b| a.0.total_cmp(&b.0))?;
    // Requests wait for a connection although every service has workers that compute nothing.
    let pool = full_pool(metrics, by_name).filter(|pool| busiest < ALL && pool.busy > busiest);
    pool.or((worst.busy > 0.0 || worst.waiting > 0.0).then_some(worst))
}

/// The `bulkhead` or the pool of a service that is used most, of those at which requests had to wait or were refused.
fn full_pool(metrics: &[Metric], mean: impl Fn(&str) -> Option<f64>) -> Option<Bottleneck> {
    let pools = metrics.iter().filter_map(|metric| {
        let of = metric.name.strip_suffix(".utilization")?;
        let (service, call, pool) = match of.split_once('.')? {
            ("calls", bulkhead) => {
                let call = bulkhead.strip_suffix(".bulkhead")?;
                (edge::caller(call), Some(call), None)
            }
            ("pools", name) => {
                let (service, pool) = name.split_once('.')?;
                (service, None, Some(pool))
            }
            _ => return None,
        };
        let held_up = ["waited", "refused"].map(|what| mean(&format!("{of}.{what}")));
        let is_short = held_up.into_iter().flatten().sum::<f64>() > 0.0;
        is_short.then(|| Bottleneck {
            service: service.to_owned(),
            resource: Resource::Connections,
            busy: mean(&metric.name).unwrap_or(0.0),
            waiting: 0.0,
            is_full: false,
            call: call.map(str::to_owned),
            pool: pool.map(str::to_owned),
        })
    });
    pools.max_by(|a, b| a.busy.total_cmp(&b.busy))
}
