//! The requests that closed users have not sent, because they were waiting.
//!
//! Such users send one request for a whole outage, which hides it (coordinated omission: G. Tene, "How NOT to measure
//! latency", 2013). Ordinary waiting is part of a closed workload, so only the time beyond a stall counts.

use super::lost_work::request_limit;
use clock::Duration;
use model::{Model, Source, late_without_slo_after, rough_idle_time_ns};
use sorted::Order;
use stats::Histogram;

/// The requests that the users of a workload would have sent in one replication.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Unsent {
    /// While they waited for a request that failed.
    pub(crate) failed: u64,
    /// While they waited for a response.
    pub(crate) late: u64,
}

impl Unsent {
    /// By the times of the successes and the failures of a run, and by the `waits` that its end has cut. So many of these
    /// have failed afterwards.
    pub(crate) fn of(
        (model, workload): (&Model, usize),
        [succeeded, failed]: [&Histogram; 2],
        mut waits: Vec<Duration>,
        failed_later: usize,
    ) -> Self {
        let Source::Closed { think, .. } = &model.workloads[workload].source else {
            return Self::default();
        };
        let median = succeeded.quantile(0.5).map(|ns| ns as f64);
        let usual =
            median.unwrap_or_else(|| rough_idle_time_ns(model, model.workloads[workload].target));
        let stall = late_without_slo_after(usual).max(request_limit(model, workload));
        let stalled = |times: &Histogram| {
            let allowed =
                u128::from(times.count_above(stall.as_nanos())) * u128::from(stall.as_nanos());
            times.sum_above(stall.as_nanos()).saturating_sub(allowed) as f64
        };
        let cut = |waits: &[Duration]| {
            waits
                .iter()
                .map(|wait| wait.saturating_sub(stall).as_nanos() as f64)
                .sum::<f64>()
        };
        // The longest waits are those that fail.
        waits.order();
        let (answered, unanswered) = waits.split_at(waits.len().saturating_sub(failed_later));
        let cycle = (think.mean_ns() + usual).max(MIN_CYCLE_NS);
        Self {
            failed: ((stalled(failed) + cut(unanswered)) / cycle) as u64,
            late: ((stalled(succeeded) + cut(answered)) / cycle) as u64,
        }
    }
}

/// A user whose requests take no time counts as sending one in each millisecond.
const MIN_CYCLE_NS: f64 = 1e6;
