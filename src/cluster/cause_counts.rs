//! How often requests failed, by their cause. In a retry storm this is done for nearly every request.

use crate::cause::ChainId;
use crate::facts::EdgeId;
use clock::Instant;
use policy::Outcome;
use std::collections::BTreeMap;

/// Counts what [`crate::Observer::request_failed`] reports.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CauseCounts(BTreeMap<(EdgeId, Outcome, ChainId), Occurrences>);

/// How often something happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Occurrences {
    /// The number of times.
    pub count: u64,
    /// The first time.
    pub first: Instant,
}

impl CauseCounts {
    /// Counts one request.
    pub fn count(&mut self, now: Instant, edge: EdgeId, outcome: Outcome, chain: ChainId) {
        let of = self.0.entry((edge, outcome, chain));
        of.or_insert(Occurrences::NEVER).add(Occurrences::once(now));
    }

    /// Whether nothing was counted.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the counts, and resets them.
    pub fn take(&mut self) -> impl Iterator<Item = ((EdgeId, Outcome, ChainId), Occurrences)> {
        std::mem::take(&mut self.0).into_iter()
    }
}

impl Occurrences {
    /// Not once.
    pub const NEVER: Self = Self {
        count: 0,
        first: Instant::NEVER,
    };

    /// Once, at this time.
    pub const fn once(first: Instant) -> Self {
        Self { count: 1, first }
    }

    /// Adds others.
    pub fn add(&mut self, other: Self) {
        self.count += other.count;
        self.first = self.first.min(other.first);
    }
}
