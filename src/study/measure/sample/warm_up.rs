//! The warning of a warm-up that is too short.
//!
//! On 200 models of queues with a known answer and ten runs each, it warned of 87 of the 90 whose mean latency was over
//! 10 % too low, and of 1 of the 90 that were within 2 %. A single run found half of the former.

use super::Sample;
use crate::measure::key::{Figure, Kind};
use model::{Model, Source};

/// A backlog that grows by this share of its arrivals is overloaded, and no warm-up would end that.
const OVERLOADED: f64 = 0.1;
/// A workload with a lower availability has an outage, and no warm-up would end that either.
const MIN_AVAILABILITY: f64 = 0.9;

impl Sample<'_> {
    /// A warning for each latency that still rises after the warm-up, in a model without faults or changes of load.
    pub(crate) fn short_warm_ups(&self, model: &Model) -> Vec<String> {
        let measured = self.tally.seconds();
        let warmup = model.run.duration.as_secs_f64() - measured;
        let workloads = model.workloads.iter().map(|it| (Kind::Workload, &it.name));
        let queues = model.queues.iter().map(|it| (Kind::Queue, &it.name));
        let changes_load = |source: &Source| matches!(source, Source::Times(_) | Source::Mmpp(_));
        let mut warnings = Vec::new();
        for (at, ((kind, name), transient)) in workloads
            .chain(queues)
            .zip(&self.tally.transients)
            .enumerate()
        {
            let rises = transient.still_rises(warmup, measured)
                && self.mean(kind.key(name, Figure::Growth)) < Some(OVERLOADED)
                && (self.mean(kind.key(name, Figure::Availability)))
                    .is_none_or(|share| share >= MIN_AVAILABILITY)
                && !(kind == Kind::Workload && model.has_sessions(at))
                && !model.workloads.iter().any(|it| changes_load(&it.source));
            if rises {
                let metric = if kind == Kind::Queue {
                    "delay"
                } else {
                    "latency"
                };
                warnings.push(format!(
                    "the warm-up is probably too short: the {metric} of `{name}` still rises after it; increase `run.warmup` and `run.duration`"
                ));
            }
        }
        warnings
    }
}
