//! Counts for the comparison with published figures: attempts at one edge, and the outcomes of the workload's
//! requests.

use clock::Instant;
use policy::Outcome;
use stats::Histogram;
use stormglass_cluster::{Counters, EdgeId, Observer};

/// The totals of one replication. The first edge is the workload's.
#[derive(Debug)]
pub(crate) struct Counts {
    calls: u64,
    pub(crate) attempts: u64,
    pub(crate) succeeded: u64,
    ended: u64,
    /// Of the requests that succeeded, in nanoseconds.
    latencies: Histogram,
}

impl Counts {
    /// With the calls and attempts of this edge, in a run without a warm-up.
    pub(crate) fn new(counters: &Counters, edge: EdgeId) -> Self {
        let [_, latencies] = &counters.latencies[0].recent;
        Self {
            calls: counters.calls[edge].started,
            attempts: counters.calls[edge].attempts.iter().sum(),
            succeeded: latencies.count(),
            ended: counters.calls[0].ended.iter().flatten().sum(),
            latencies: latencies.clone(),
        }
    }

    /// The share of requests that succeeded, in percent.
    pub(crate) fn success_percent(&self) -> f64 {
        100.0 * self.succeeded as f64 / self.ended as f64
    }

    /// The number of attempts per hundred calls.
    pub(crate) fn load_percent(&self) -> f64 {
        100.0 * self.attempts as f64 / self.calls as f64
    }

    /// The latency that a share `1 - tail` of the requests did not exceed, in milliseconds.
    pub(crate) fn quantile_ms(&self, tail: f64) -> f64 {
        assert_eq!(self.succeeded, self.ended);
        self.latencies
            .quantile(1.0 - tail)
            .expect("there are requests") as f64
            / 1e6
    }
}

/// When the workload's last request ended.
#[derive(Debug, Default)]
pub(crate) struct LastEnd(pub(crate) Instant);

impl Observer for LastEnd {
    fn call_ended(&mut self, now: Instant, edge: EdgeId, _started: Instant, _outcome: Outcome) {
        if edge == 0 {
            self.0 = now;
        }
    }
}
