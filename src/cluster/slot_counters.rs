//! Running totals of something with a limited number of slots: the bulkheads of an edge, or a pool of connections.

use crate::facts::BulkheadFact;
use clock::Instant;
use stats::Gauge;

/// The use of such slots, over all instances.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct SlotCounters {
    /// Slots in use.
    pub running: Gauge,
    /// Calls that wait for one.
    pub waiting: Gauge,
    /// Calls that had to wait.
    pub waited: u64,
    /// Calls that got no slot.
    pub refused: u64,
}

impl SlotCounters {
    #[inline]
    pub(crate) fn count(&mut self, now: Instant, fact: BulkheadFact) {
        let change = |gauge: &mut Gauge, (before, after): (u32, u32)| {
            if before != after {
                let others = gauge.level().saturating_sub(before.into());
                gauge.set(now.as_nanos(), others + u64::from(after));
            }
        };
        change(&mut self.running, fact.running);
        change(&mut self.waiting, fact.waiting);
        self.waited += fact.waited;
        self.refused += fact.refused;
    }

    /// Slots in use × nanoseconds until now.
    pub fn taken(&self, now: Instant) -> u128 {
        self.running.integral(now.as_nanos())
    }
}
