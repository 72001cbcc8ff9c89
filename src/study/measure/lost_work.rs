//! When a request or a message is late, and so counts as lost work.
//!
//! The limit follows from the model, and not from a run. No policy can therefore raise it by letting all work wait.

use crate::figures::queue::delay_slos;
use clock::Duration;
use itertools::Itertools;
use model::{LatencyQuantile, Model, late_without_slo_after, rough_idle_time_ns};
use sorted::Ordered;

/// The highest SLO for the slowest requests or messages. That for the median says nothing about a single one.
pub(crate) fn tail_limit(slos: &[(LatencyQuantile, Duration)]) -> Option<Duration> {
    let tails = slos
        .iter()
        .filter(|(quantile, _)| *quantile != LatencyQuantile::P50);
    tails.map(|(_, limit)| *limit).max()
}

/// The latency above which a request of this workload is late.
pub fn request_limit(model: &Model, workload: usize) -> Duration {
    let idle =
        || late_without_slo_after(rough_idle_time_ns(model, model.workloads[workload].target));
    tail_limit(&model.slo.of_workload(workload).latency).unwrap_or_else(idle)
}

/// The delay above which a message of this queue is late.
pub fn message_limit(model: &Model, queue: usize) -> Duration {
    tail_limit(delay_slos(model, queue)).unwrap_or_else(|| {
        let queue = &model.queues[queue];
        let handlers = queue
            .consumers
            .iter()
            .map(|target| rough_idle_time_ns(model, *target));
        late_without_slo_after(handlers.fold(0.0, f64::max))
            .saturating_add(queue.poll_every.unwrap_or_default())
    })
}

/// The limits of the workloads and queues that have no SLO for their slowest work, in rising order.
pub fn default_limits(model: &Model) -> Vec<Duration> {
    let workloads = (0..model.workloads.len())
        .filter(|id| tail_limit(&model.slo.of_workload(*id).latency).is_none());
    let queues = (0..model.queues.len()).filter(|id| tail_limit(delay_slos(model, *id)).is_none());
    let limits = workloads
        .map(|id| request_limit(model, id))
        .chain(queues.map(|id| message_limit(model, id)));
    limits.ordered().dedup().collect()
}
