//! When a request or a message is late, and so counts as lost work.
//!
//! The limit follows from the model, and not from a run. No policy can therefore raise it by letting all work wait.

use clock::Duration;
use model::internal::{far_above, mean_time_ns};
use model::{LatencyQuantile, Model};

/// The highest SLO for the slowest requests or messages. That for the median says nothing about a single one.
pub(crate) fn tail_limit(slos: &[(LatencyQuantile, Duration)]) -> Option<Duration> {
    let tails = slos
        .iter()
        .filter(|(quantile, _)| *quantile != LatencyQuantile::P50);
    tails.map(|(_, limit)| *limit).max()
}

/// The latency above which a request of this workload is late.
pub(crate) fn request_limit(model: &Model, workload: usize) -> Duration {
    let idle = || far_above(mean_time_ns(model, model.workloads[workload].target));
    tail_limit(&model.slo.of_workload(workload).latency).unwrap_or_else(idle)
}

/// The delay above which a message of this queue is late.
pub(crate) fn message_limit(model: &Model, queue: usize) -> Duration {
    let slos = model.slo.queues.iter().find(|(of, _)| *of == queue);
    slos.and_then(|(_, slos)| tail_limit(slos))
        .unwrap_or_else(|| {
            let queue = &model.queues[queue];
            let handlers = queue
                .consumers
                .iter()
                .map(|target| mean_time_ns(model, *target));
            far_above(handlers.fold(0.0, f64::max))
                .saturating_add(model.poll_interval(queue).unwrap_or_default())
        })
}
