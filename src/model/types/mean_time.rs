//! How long an endpoint takes without load, with the calls for which it waits.

use super::Step;
use super::{Model, Target};
use clock::Duration;
use sorted::Order;
use std::collections::BTreeMap;

/// Calls are followed so deep, so that no chain of services overflows the stack.
const MAX_DEPTH: u32 = 16;
/// Without an SLO, work is late if it takes this many times as long as on an idle system. An M/M/1 queue at 80 % gets
/// there for 2 % of its requests.
const LATE_FACTOR: f64 = 20.0;
/// Nothing faster is late without an SLO: the idle time leaves out the network, batches and replication.
const MIN_LIMIT: Duration = Duration::from_secs(1);

/// The time after which work is late that has no SLO, and takes `idle_ns` on an idle system.
pub fn late_without_slo_after(idle_ns: f64) -> Duration {
    Duration::from_nanos((LATE_FACTOR * idle_ns) as u64).max(MIN_LIMIT)
}

/// The mean time of an endpoint in nanoseconds, roughly: without queues, failures and the network. Every cache lookup is a
/// miss, an `if` takes its slower branch, and a cycle of calls counts once.
pub fn rough_idle_time_ns(model: &Model, target: Target) -> f64 {
    let known = BTreeMap::new();
    MeanTimes { model, known }.endpoint(target, 0)
}

struct MeanTimes<'m> {
    model: &'m Model,
    known: BTreeMap<Target, f64>,
}

impl MeanTimes<'_> {
    fn endpoint(&mut self, target: Target, depth: u32) -> f64 {
        if depth <= MAX_DEPTH && !self.known.contains_key(&target) {
            self.known.insert(target, 0.0);
            let time = self.steps(self.model.steps(target), depth + 1);
            self.known.insert(target, time);
        }
        self.known.get(&target).copied().unwrap_or(0.0)
    }

    fn steps(&mut self, steps: &[Step], depth: u32) -> f64 {
        steps.iter().map(|step| self.step(step, depth)).sum()
    }

    fn step(&mut self, step: &Step, depth: u32) -> f64 {
        let mut inner = Vec::from_iter(step.inner().iter().map(|steps| self.steps(steps, depth)));
        match step {
            Step::Compute(time, _) | Step::Wait(time, _) | Step::Pause(time) => time.typical_ns(),
            Step::Call { target, .. } => self.endpoint(*target, depth),
            Step::Repeat { times, .. } => f64::from(*times) * inner[0],
            Step::Try { timeout, .. } => inner[0].min(timeout.as_nanos() as f64),
            Step::Hold { .. } => inner[0],
            Step::Choose(alternatives, _) => {
                let weights = alternatives.iter().map(|(weight, _)| weight);
                let weighted = weights
                    .clone()
                    .zip(inner)
                    .map(|(weight, time)| weight * time);
                weighted.sum::<f64>() / weights.sum::<f64>()
            }
            Step::Parallel { require, .. } => {
                inner.order_by(f64::total_cmp);
                inner[*require as usize - 1]
            }
            Step::Transaction(transaction) => {
                let (parts, force) = (
                    transaction.participants.iter(),
                    transaction.force.typical_ns(),
                );
                let times = parts.map(|part| self.endpoint(part.work, depth) + force);
                if transaction.protocol.is_sequential() {
                    times.sum()
                } else {
                    times.fold(0.0, f64::max) + force
                }
            }
            _ => inner.into_iter().fold(0.0, f64::max),
        }
    }
}
