//! Totals at earlier moments, whose difference to later ones is what a window or the time after the warm-up has.

use crate::figures::service::ServiceTotals;
use crate::windows::EdgeWindow;
use cluster::{CallCounters, Counters};

/// What had begun before the last instant of a run. The last window ends there, as the others end before the next one:
/// with 10 requests a second, it must not have one more.
pub(super) struct Starts {
    /// By edge: calls and attempts.
    pub(super) calls: Vec<(u64, u64)>,
    /// By service: requests that have arrived.
    pub(super) arrived: Vec<u64>,
}

impl Starts {
    pub(super) fn of(counters: &Counters) -> Self {
        Self {
            calls: counters.calls.iter().map(begun).collect(),
            arrived: counters.services.iter().map(|s| s.arrived).collect(),
        }
    }
}

/// The calls and the attempts of an edge so far.
pub(super) fn begun(calls: &CallCounters) -> (u64, u64) {
    let [early, late] = calls.attempts;
    (calls.started, early + late)
}

/// The totals of an edge's calls at earlier moments.
#[derive(Clone, Default)]
pub(super) struct CallMarks {
    /// Calls that had begun at the end of the warm-up.
    pub(super) warmup: u64,
    /// At the beginning of the current window.
    pub(super) window: EdgeWindow,
    /// Open breakers × nanoseconds at the beginning of the current window.
    pub(super) open: u128,
}

/// The totals of a service at earlier moments.
#[derive(Clone, Default)]
pub(super) struct ServiceMarks {
    pub(super) warmup: ServiceTotals,
    /// At the beginning of the current window.
    pub(super) window: ServiceTotals,
}
