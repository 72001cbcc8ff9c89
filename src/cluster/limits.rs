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

/// Hands the limits of a run to the event loops in small parts. The loops count events and steps anyway, so they return
/// regularly at no further cost, and the observer can stop a run whose time hardly advances.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Rations {
    pub(crate) limits: Limits,
    /// The last instant that used up a ration of steps, and the steps that it has been given in all.
    busy: Option<(Instant, u64)>,
}

impl Rations {
    /// A few milliseconds of work, or half a second if a plugin in Python decides about each.
    const EVENTS: u64 = 1 << 14;
    /// More than a usual instant has, because the fastest event loop does not resume after that.
    const STEPS: u64 = 1 << 18;

    pub(crate) fn of(limits: Limits) -> Self {
        Self { limits, busy: None }
    }

    /// The number of events up to which the loops may go on, after this many.
    pub(crate) fn events_after(&self, events: u64) -> u64 {
        self.limits.events.min(events + Self::EVENTS)
    }

    /// The steps with which each instant begins.
    pub(crate) fn first_steps(&self) -> u64 {
        self.limits.steps_at_one_instant.min(Self::STEPS)
    }

    /// Further steps for an instant that has used up its own; 0 at the limit.
    pub(crate) fn more_steps(&mut self, now: Instant) -> u64 {
        let given = match self.busy {
            Some((instant, given)) if instant == now => given,
            _ => self.first_steps(),
        };
        let more = Self::STEPS.min(self.limits.steps_at_one_instant - given);
        self.busy = Some((now, given + more));
        more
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
