//! Reads at copies of stores: how many missed writes, and how old these writes were.

use super::times::{Statistic, Times};
use super::{ComponentKind, Table};
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::Ratio;
use clock::Duration;
use stats::Histogram;

/// The reads at the copies of one store after the warm-up, which can be added over replications in any order.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct StoreReads {
    reads: u64,
    behind: Histogram,
}

/// The copies of a store in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Store {
    reads: u64,
    stale: u64,
    behind: Option<Times>,
}

impl StoreReads {
    /// A read, and by how much it was behind.
    pub(crate) fn count(&mut self, behind: Option<Duration>) {
        self.reads += 1;
        if let Some(behind) = behind {
            self.behind.add(behind.as_nanos());
        }
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        self.reads += other.reads;
        self.behind.merge(&other.behind);
    }

    pub(crate) fn store(&self) -> Store {
        Store {
            reads: self.reads,
            stale: self.behind.count(),
            behind: Times::of(&self.behind),
        }
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Store>::new(|observed, store| observed.stores.get(store));
    t.sum("reads", Neither, |s| s.reads)
        .help("Reads from replicas of the store, or from caches");
    t.sum("stale_reads", Less, |s| s.stale)
        .help("Reads that missed writes");
    t.ratio("stale_ratio", (Ratio, Less), |s| (s.stale, s.reads))
        .help("Stale reads ÷ reads");
    t.pooled_times("staleness_ms", &Statistic::FEW, |s| s.behind)
        .help("Staleness of stale reads: time since the first missed write");
    ComponentKind {
        key: "stores",
        singular: "store",
        about: "The `replicas` of a store and its cached records after the warm-up; times are pooled over replications",
        rows: t.finish(),
        names: |parts| {
            let stores = parts.model.stores.iter().enumerate();
            Vec::from_iter(
                stores.map(|(id, store)| parts.model.has_copies(id).then(|| store.name.clone())),
            )
        },
    }
}
