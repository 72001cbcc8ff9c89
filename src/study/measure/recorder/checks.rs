//! How often a replication checks whether it should stop, and reports its progress. Results do not depend on it.

use crate::schedule::Schedule;
use clock::{Duration, Instant};
use cluster::Counters;

/// When a user wants to stop, a long window is too long to wait for.
const CHECKS_PER_WINDOW: u64 = 8;
/// Checks need not be closer than this, unless the system is busy or the run would have fewer than [`MIN_CHECKS`].
const CLOSE_ENOUGH: Duration = Duration::from_secs(1);
const MIN_CHECKS: u64 = 16;
/// In a busy system even a part of a window is too long. Checks are therefore at most about this many calls apart.
/// The first one comes early, before it is known how busy the system is.
const CALLS_PER_CHECK: u64 = 100_000;
const FIRST_CHECK: Duration = Duration::from_millis(1);
/// Progress is reported after this many calls.
const CALLS_PER_REPORT: u64 = 1_000;

/// The checks of one replication.
pub(super) struct Checks {
    /// Simulated time between two checks, and its maximum.
    interval: Duration,
    longest: Duration,
    /// The simulated time after which progress is reported, however few calls there were.
    report_after: Duration,
    /// Calls that had begun at the last check.
    calls: u64,
    /// The simulated time up to which progress was reported.
    reported: Instant,
}

impl Checks {
    pub(super) fn new(schedule: &Schedule) -> Self {
        let in_window =
            Duration::from_nanos((schedule.window.as_nanos() / CHECKS_PER_WINDOW).max(1));
        let in_run = Duration::from_nanos(schedule.end.as_nanos() / MIN_CHECKS);
        let longest = in_run.min(CLOSE_ENOUGH).max(in_window);
        Self {
            interval: longest.min(FIRST_CHECK),
            longest,
            report_after: in_window,
            calls: 0,
            reported: Instant::ZERO,
        }
    }

    /// The time until the next check.
    pub(super) fn interval(&self) -> Duration {
        self.interval
    }

    /// The simulated time up to which progress was reported.
    pub(super) fn reported(&self) -> Instant {
        self.reported
    }

    /// Adapts the interval to the number of new calls. Returns the simulated time to report, if it is time to do so.
    pub(super) fn pass(
        &mut self,
        now: Instant,
        is_over: bool,
        counters: &Counters,
    ) -> Option<Duration> {
        let calls: u64 = counters.calls.iter().map(|calls| calls.started).sum();
        let new = calls - std::mem::replace(&mut self.calls, calls);
        if new > CALLS_PER_CHECK {
            self.interval = Duration::from_nanos((self.interval.as_nanos() / 2).max(1));
        } else if new < CALLS_PER_CHECK / 4 {
            self.interval = self.interval.saturating_mul(2).min(self.longest);
        }
        let since = now.since(self.reported);
        let is_due = new >= CALLS_PER_REPORT || since >= self.report_after || is_over;
        is_due.then(|| {
            self.reported = now;
            since
        })
    }
}
