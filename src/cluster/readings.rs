//! Totals of single instances, nodes and partitions, and the values of concurrency limits.

use crate::facts::EdgeId;
use clock::Instant;
use stats::Gauge;
use std::collections::BTreeMap;

/// The load of one instance, without the work of its start-up steps.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct InstanceLoad {
    /// Busy workers, or busy cores in parts if work shares them.
    pub busy: Gauge,
    /// Waiting requests.
    pub waiting: Gauge,
}

/// The load of one node that has `cores` or `memory`.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct NodeLoad {
    /// The cores at work, in [`Self::PARTS`].
    pub busy: Gauge,
    /// The cores that its instances could use; the part above `busy` is work that waits for a core.
    pub wanted: Gauge,
    /// 1 while they want more than it has, else 0.
    pub full: Gauge,
    /// What its instances request, in thousandths of a core.
    pub requested_cpu: Gauge,
    /// The same in bytes.
    pub requested_memory: Gauge,
    /// By service: the nanoseconds of a core that it has used here, as [last read](crate::Observer::wants_readings).
    pub by_service: BTreeMap<usize, u128>,
    /// For the first node of a zone: the nodes that the cluster has added to that zone × nanoseconds, as last read.
    pub added_to_zone: u128,
}

impl NodeLoad {
    /// The number of parts in which a core is counted.
    pub const PARTS: f64 = crate::core::PARTS;

    pub(crate) fn set(&mut self, now: Instant, wanted: u64, busy: u64) {
        self.wanted.set(now.as_nanos(), wanted);
        self.busy.set(now.as_nanos(), busy);
        let full = u64::from(wanted > busy);
        if full != self.full.level() {
            self.full.set(now.as_nanos(), full);
        }
    }
}

/// The load of one partition of a queue.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct PartitionLoad {
    /// Messages that it has stored.
    pub published: u64,
    /// Messages that wait or are at a consumer, once for each group of consumers.
    pub depth: Gauge,
    /// 1 while it has such a message, else 0.
    pub busy: Gauge,
}

impl PartitionLoad {
    /// It has stored a message for this many groups of consumers.
    pub(crate) fn publish(&mut self, now: Instant, groups: usize) {
        self.published += 1;
        self.add(now, groups as i64);
    }

    /// It has so many more messages, or fewer.
    pub(crate) fn add(&mut self, now: Instant, more: i64) {
        let depth = self.depth.level().saturating_add_signed(more);
        self.depth.set(now.as_nanos(), depth);
        self.busy.set(now.as_nanos(), depth.min(1));
    }
}

/// Where concurrency limits are in force.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum LimitOwner {
    /// In the policy of the callers of an edge. Edges that share a policy state report it at the first one.
    Call(EdgeId),
    /// In the admission of a service.
    Service(usize),
}
