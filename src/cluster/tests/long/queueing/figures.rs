//! Where a run contains the figures of the formulas.
//!
//! Models use seconds, while the formulas use the mean service time as their unit.

use super::meter::Meter;
use stats::Histogram;
use study::record::{Estimate, RunRecord};

/// Where to find a figure.
#[derive(Clone, Copy)]
pub(crate) enum Read {
    /// In the record of a run, with its interval.
    Record(fn(&RunRecord) -> Measured),
    /// In the facts of each replication.
    Facts(fn(&Meter) -> f64),
    /// In the waits that the first service has counted. That is several times as fast as a [`Meter`].
    Waits(fn(&Histogram) -> f64),
    /// The time until two units are down; ends each replication.
    FirstPassage,
}

/// A figure, averaged over replications.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Measured {
    pub(crate) mean: f64,
    /// Half of the width of the 95 % interval; 0 if the record has none.
    pub(crate) half_width: f64,
}

impl Measured {
    pub(crate) fn of(estimate: Estimate) -> Self {
        match (estimate.mean, estimate.low, estimate.high) {
            (Some(mean), Some(low), Some(high)) => Self {
                mean,
                half_width: (high - low) / 2.0,
            },
            found => panic!("not measured over replications: {found:?}"),
        }
    }

    /// The figure times `scale`, plus `offset`.
    pub(crate) fn map(self, scale: f64, offset: f64) -> Self {
        Self {
            mean: self.mean * scale + offset,
            half_width: self.half_width * scale.abs(),
        }
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            mean: self.mean + other.mean,
            half_width: self.half_width + other.half_width,
        }
    }
}

/// Milliseconds of a record, in seconds.
pub(crate) fn seconds(estimate: Estimate) -> Measured {
    Measured::of(estimate).map(1e-3, 0.0)
}

/// A workload's mean latency, in seconds.
pub(crate) fn sojourn(record: &RunRecord, workload: &str) -> Measured {
    seconds(record.workloads[workload].estimate("latency_ms.mean"))
}

/// The wait of a class: its latency without its mean service time, which the model fixes.
pub(crate) fn wait(record: &RunRecord, workload: &str, service: f64) -> Measured {
    sojourn(record, workload).map(1.0, -service)
}

pub(crate) fn customers_mean(record: &RunRecord) -> Measured {
    sojourn(record, "customers")
}

pub(crate) fn customers_p99(record: &RunRecord) -> Measured {
    seconds(record.workloads["customers"].estimate("latency_ms.p99"))
}

pub(crate) fn callers_p99(record: &RunRecord) -> Measured {
    seconds(record.workloads["callers"].estimate("latency_ms.p99"))
}

pub(crate) fn server_wait(record: &RunRecord) -> Measured {
    seconds(record.services["server"].estimate("wait_ms.mean"))
}

pub(crate) fn server_wait_p99(record: &RunRecord) -> Measured {
    seconds(record.services["server"].estimate("wait_ms.p99"))
}

pub(crate) fn loss(record: &RunRecord) -> Measured {
    Measured::of(record.workloads["customers"].estimate("availability")).map(-1.0, 1.0)
}

pub(crate) fn callers_availability(record: &RunRecord) -> Measured {
    Measured::of(record.workloads["callers"].estimate("availability"))
}

/// Attempts per call, summed over replications.
pub(crate) fn load_factor(record: &RunRecord) -> Measured {
    let call = &record.calls["callers->server.serve"];
    Measured {
        mean: call.mean("amplification").expect("calls were made"),
        half_width: 0.0,
    }
}

/// The number of requests that wait or are served, for one worker.
pub(crate) fn number_in_system(record: &RunRecord) -> Measured {
    let server = &record.services["server"];
    let waiting = Measured::of(server.estimate("queue_length.mean"));
    waiting.plus(Measured::of(server.estimate("utilization")))
}

/// The sum of load × wait over two classes with a load of 0.4 each.
pub(crate) fn wait_of_both_classes(record: &RunRecord) -> Measured {
    let weighted = |class| wait(record, class, 1.0).map(0.4, 0.0);
    weighted("first").plus(weighted("second"))
}

pub(crate) fn had_to_wait(waits: &Histogram) -> f64 {
    waits.count_above(0) as f64 / waits.count() as f64
}

/// In seconds.
pub(crate) fn mean_wait(waits: &Histogram) -> f64 {
    waits.mean().expect("requests were served") / 1e9
}
