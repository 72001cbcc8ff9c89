//! The attributes that only `stormglass trace` writes. The first span of each trace has those of its workload.

use super::attributes::Attributes;
use super::{Name, Names};

/// What the first span of a simulated trace says about its request.
#[derive(Clone, Copy, Debug)]
pub struct SimulatedRequest {
    pub workload: Name,
    /// `SERVICE.ENDPOINT`.
    pub target: Name,
    /// Its position among the requests of its workload.
    pub number: u64,
    /// Versions before 0.4.0 did not write it.
    pub run: Option<Run>,
}

/// The run from which a trace was chosen. Its counts are of the requests that ended after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Run {
    pub seed: u64,
    pub replication: u64,
    /// The time after the warm-up.
    pub measured_ns: u64,
    /// The requests of all workloads.
    pub requests: u64,
    /// The requests of the trace's workload that succeeded, and those that failed.
    pub succeeded: u64,
    pub failed: u64,
}

impl SimulatedRequest {
    /// `None` unless these are the name and the attributes of such a span.
    pub(super) fn of(name: &str, tags: &Attributes, names: &mut Names) -> Option<Self> {
        Some(Self {
            workload: names.number(tags.any(&["stormglass.workload"])?),
            target: names.number(name),
            number: number(tags, "stormglass.request")?,
            run: Run::of(tags),
        })
    }
}

impl Run {
    fn of(tags: &Attributes) -> Option<Self> {
        Some(Self {
            seed: number(tags, "stormglass.seed")?,
            replication: number(tags, "stormglass.replication")?,
            measured_ns: number(tags, "stormglass.run.measured_ns").filter(|ns| *ns > 0)?,
            requests: count(tags, "stormglass.run.requests")?,
            succeeded: count(tags, "stormglass.workload.succeeded")?,
            failed: count(tags, "stormglass.workload.failed")?,
        })
    }
}

fn number(tags: &Attributes, key: &str) -> Option<u64> {
    tags.any(&[key])?.parse().ok()
}

/// No run has more requests, and the sums of such counts cannot overflow.
const MAX_REQUESTS: u64 = 1 << 40;

fn count(tags: &Attributes, key: &str) -> Option<u64> {
    number(tags, key).filter(|count| *count <= MAX_REQUESTS)
}
