//! Effects of a loss beyond less capacity: services without any instance, and callers that still send to lost
//! instances.

use crate::StudyError;
use crate::measure::metrics::Metric;
use crate::record::edge;
use crate::record::replication::ReplicationResult;
use crate::trials::loss::Loss;
use cluster::World;
use model::Model;

/// Callers that send less than this share of their attempts to lost instances have detected the loss.
const FOUND_OUT: f64 = 0.01;

/// Services that are called, or hold a message queue, and have no instance left.
pub(crate) fn gone(model: &Model, loss: &Loss) -> Result<Vec<String>, StudyError> {
    let places = loss.places(model)?;
    let world = World::new(model, model.run.seed, 0);
    let left = world.instances_outside(&places);
    let is_called = |name: &str| {
        let mut targets = world.edges().iter().map(|edge| edge.target.as_str());
        targets.any(|target| edge::service(target) == name)
    };
    let holds_queue = |name: &str| {
        let mut brokers = model.queues.iter().filter_map(|queue| queue.broker);
        brokers.any(|broker| model.services[broker].name == name)
    };
    let gone = model
        .services
        .iter()
        .zip(left)
        .filter(|(_, left)| *left == 0);
    let names = gone.map(|(service, _)| service.name.clone());
    Ok(names
        .filter(|name| is_called(name) || holds_queue(name))
        .collect())
}

/// Services whose callers sent a considerable share of their attempts to instances that were down.
pub(crate) fn unaware(runs: &[ReplicationResult], metrics: &[Metric]) -> Vec<String> {
    let mut services: Vec<String> = Vec::new();
    for (at, metric) in metrics.iter().enumerate() {
        let Some(call) = metric.name.strip_suffix(".sent_to_dead") else {
            continue;
        };
        let shares = runs.iter().filter_map(|run| run.values[at]);
        let is_much = shares.fold(0.0, f64::max) > FOUND_OUT;
        let service = edge::callee(call);
        if is_much && !services.iter().any(|known| known == service) {
            services.push(service.to_owned());
        }
    }
    services
}
