//! The result of one replication, and what several add up to.

use super::{Entry, RunRecord, Value, Violation, WithinRunRecord};
use stats::{Ratio, Summary};

/// The result of one replication.
#[derive(Clone, PartialEq, Debug)]
pub struct ReplicationResult {
    /// Its number, from 0.
    pub replication: u32,
    /// By metric; `None` where nothing was measured.
    pub values: Vec<Option<f64>>,
    /// By metric: the cases that its value was taken over, such as requests; 1 if it counts none.
    pub weights: Vec<u64>,
    /// Events of the world.
    pub events: u64,
    /// The hash of its trajectory.
    pub fingerprint: u64,
    /// The limit that ended it early.
    pub cut: Option<String>,
    /// Violated invariants.
    pub violations: Vec<Violation>,
    /// Intervals within it; only if it is the only replication, and the model does not change at a set time.
    pub within: Option<WithinRunRecord>,
}

/// A metric over the replications that measured it. Each of its cases counts alike.
pub fn summary(runs: &[ReplicationResult], metric: usize) -> Summary {
    Ratio::of(
        runs.iter()
            .map(|run| (run.values[metric], run.weights[metric])),
    )
    .summary()
}

/// By replication: what it [adds to that summary](Ratio::linearized).
pub fn contributions(runs: &[ReplicationResult], metric: usize) -> Vec<Option<f64>> {
    Ratio::linearized(
        runs.iter()
            .map(|run| (run.values[metric], run.weights[metric])),
    )
}

/// The words after [`Entry::maximum`] in a sentence, if that is only a mean.
pub fn of_maximum(record: &RunRecord, entry: &Entry, key: &str) -> &'static str {
    let is_mean = matches!(entry.get(key), Some(Value::Estimate(_)));
    if record.replications > 1 && is_mean && entry.get(&Entry::worst_run(key)).is_none() {
        " in the average run"
    } else {
        ""
    }
}

/// The number of violated invariants.
pub fn violations(runs: &[ReplicationResult]) -> u64 {
    runs.iter().map(|t| t.violations.len() as u64).sum()
}

/// The fingerprint of several replications in their order, as 16 hexadecimal digits.
pub fn fingerprint(replications: impl Iterator<Item = u64>) -> String {
    format!("{:016x}", replications.reduce(chain).unwrap_or_default())
}

/// Continues the fingerprint of a run with that of its next replication (FNV-1a over its bytes).
pub fn chain(before: u64, next: u64) -> u64 {
    next.to_le_bytes().iter().fold(before, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3)
    })
}
