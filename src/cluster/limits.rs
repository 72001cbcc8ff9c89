//! Limits for a run, so that no model uses up the machine, and the reasons for its end.

use clock::Instant;

/// The maximum that a run of one world may use.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// Requests and calls in flight at once; about 250 bytes each.
    pub in_flight: usize,
    /// Steps without any progress of simulated time.
    pub steps_at_one_instant: u64,
    /// Events in all.
    pub events: u64,
}

impl Default for Limits {
    /// 4 million in flight (about 1 GiB), 50 million steps at one instant, no bound on events.
    fn default() -> Self {
        Self {
            in_flight: 4_000_000,
            steps_at_one_instant: 50_000_000,
            events: u64::MAX,
        }
    }
}

/// How a run ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Ended {
    /// Events that were dispatched.
    pub events: u64,
    /// Hash of the trajectory.
    pub fingerprint: u64,
    /// Simulated time that was reached.
    pub at: Instant,
    /// The reason for its end.
    pub reason: EndReason,
    /// Violated invariants, in the order in which they were found.
    pub violations: Vec<Violation>,
}

/// Why a run ended.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum EndReason {
    /// It reached the end that was asked for.
    Finished,
    /// The observer has stopped it.
    Stopped,
    /// It has reached a limit, described for people.
    Limit(String),
}

/// A violated invariant, with what is needed to reproduce it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Violation {
    /// The checker that found it.
    pub checker: &'static str,
    /// When.
    pub at: Instant,
    /// The number of the last event before.
    pub event: u64,
    /// What was found.
    pub what: String,
}
