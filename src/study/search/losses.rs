//! Effects of a loss beyond less capacity: services without any instance, and callers that still send to lost
//! instances.

use crate::StudyError;
use crate::measure::metrics::Metric;
use crate::record::edge;
use crate::record::replication::ReplicationResult;
use crate::trials::loss::Loss;
use cluster::World;
use itertools::Itertools;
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
    let services = model.services.iter().zip(left);
    let gone =
        services.filter(|(it, left)| *left == 0 && (is_called(&it.name) || holds_queue(&it.name)));
    Ok(gone.map(|(service, _)| service.name.clone()).collect())
}

/// Services whose callers sent a considerable share of their attempts to instances that were down.
pub(crate) fn unaware(runs: &[ReplicationResult], metrics: &[Metric]) -> Vec<String> {
    let unaware = metrics.iter().enumerate().filter_map(|(at, metric)| {
        let call = metric.name.strip_suffix(".sent_to_dead")?;
        let is_much = runs.iter().any(|run| run.values[at] > Some(FOUND_OUT));
        is_much.then(|| edge::callee(call).to_owned())
    });
    unaware.unique().collect()
}
