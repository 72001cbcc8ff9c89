//! What traces show of how busy a service is.

use super::occupancy::InUse;
use super::origin::{Origin, Sourced};
use sorted::SortedMap;

/// Why a limit that the spans of the first service show is no measurement.
pub const CALLERS_LIMIT: &str =
    "never more at a time, but that may be the limit of its callers' connections";

/// The cores that an instance is taken to use without requests: for timers, collecting garbage, and reporting.
pub const IDLE: f64 = 0.01;

/// How busy a service was in the traces.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Load {
    /// For each request from outside: the seconds that requests were at the service, and those that were its own time.
    pub serving: f64,
    pub working: f64,
    /// The requests that came to it for each one from outside.
    pub requests: f64,
    /// By callee: its calls for each request from outside.
    pub calls: SortedMap<String, f64>,

    /// The nanoseconds that 99 % of the stretches of own time stay below.
    pub long_work: f64,
    /// On so many cores, requests would have slowed each other down more, if all own time were CPU time.
    pub too_few_cores: u32,
    /// Whether much of its own time may be waiting for something that has a limit, and that the model lacks.
    pub may_hide_limit: bool,
    /// Whether the service recorded spans itself.
    pub has_spans: bool,
    /// The most requests that one process had at a time.
    pub peak: u32,
    /// By store: the most connections that one process held.
    pub connections: SortedMap<String, u32>,
    /// By the name of the pool that stands for each.
    pub call_limits: SortedMap<String, CallLimit>,
    pub in_use: InUse,
}

/// The most calls to a service that a process makes at a time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallLimit {
    /// Requests have waited for each other's calls. A lock has the size 1.
    Shared(u32),
    /// Single requests have reached it, but too few have met to show whether each has its own.
    MaybeShared(u32),
}

impl CallLimit {
    /// The name of the pool that stands for it.
    pub fn pool(self, callee: &str) -> String {
        match self {
            Self::Shared(1) => format!("{callee}-lock"),
            _ => Self::pool_of_calls(callee),
        }
    }

    /// That name for a limit which is no lock.
    pub fn pool_of_calls(callee: &str) -> String {
        format!("{callee}-calls")
    }
}

/// How much of a service's own time needs a core.
#[derive(Clone, PartialEq, Debug)]
pub enum CpuShare {
    /// The traces may make a share likely, and refute those above `high`.
    Unknown { likely: Option<f64>, high: f64 },
    /// The traces do not show it. The stretch of a shared machine was taken out of their times with this one.
    Likely {
        share: f64,
        /// The share that is in steps too short to be waiting.
        low: f64,
    },
    /// Requests slowed each other down as with this share.
    Shared(Sourced<f64>),
    /// All of it, for one request after the other, as in an event loop.
    InTurn(Origin),
    /// All of it: a CPU limit has stopped it, or its work is its CPU usage.
    All,
}

impl Default for CpuShare {
    fn default() -> Self {
        Self::Unknown {
            likely: None,
            high: 1.0,
        }
    }
}

impl CpuShare {
    /// The share that the user has given.
    pub fn declared(&self) -> Option<f64> {
        match self {
            Self::Shared(share) if share.origin.is_declared() => Some(share.value),
            _ => None,
        }
    }

    /// The share, or its guess. A handler mostly computes between its calls; a store also waits for disks and locks.
    pub fn likely(&self, is_store: bool) -> f64 {
        match self {
            Self::Unknown { likely, high } => likely
                .unwrap_or(if is_store { 0.5 } else { 1.0 })
                .min(*high),
            Self::Likely { share, .. } | Self::Shared(Sourced { value: share, .. }) => *share,
            Self::InTurn(_) | Self::All => 1.0,
        }
    }
}
