//! CPU quotas: when an instance has used the core time of a period, its work stops until the next period.
//!
//! Linux does this for containers with a CPU limit: CFS bandwidth control, as its documentation describes it
//! (<https://docs.kernel.org/scheduler/sched-bwc.html>, Linux 6.12), without bursts. Linux gives the quota to
//! processors in slices, so that a part of it may remain unused; here all of it is used.

use crate::quota_meter::QuotaMeter;
use clock::{Duration, Instant};

/// The quota of one instance.
#[derive(Debug)]
pub(crate) struct Quota {
    period: Duration,
    /// Core time of each period, in nanoseconds.
    budget: f64,
    /// The rest of it in this period.
    left: f64,
    /// The start of this period. The first one begins with the first work, and the others follow directly, like
    /// the timer of Linux. [`Instant::NEVER`] before that.
    began: Instant,
    /// Whether it is used up until the next period.
    is_used_up: bool,
    /// The last time at which it was used up.
    used_up_at: Option<Instant>,
    /// Whether this period was counted already.
    is_counted: bool,
    /// The counts since the last report.
    counts: QuotaPeriods,
    pub(super) meter: QuotaMeter,
}

/// The numbers of periods of a quota.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct QuotaPeriods {
    /// Periods with work.
    pub(crate) worked: u32,
    /// Periods in which the quota was used up.
    pub(crate) used_up: u32,
}

impl Quota {
    pub(crate) fn new(cores: f64, period: Duration) -> Self {
        let budget = cores * period.as_nanos() as f64;
        Self {
            period,
            budget,
            left: budget,
            began: Instant::NEVER,
            is_used_up: false,
            used_up_at: None,
            is_counted: false,
            counts: QuotaPeriods::default(),
            meter: QuotaMeter::new(cores, period),
        }
    }

    pub(crate) fn is_used_up(&self) -> bool {
        self.is_used_up
    }

    /// Whether it was used up within the last period. If so, current work was stopped, or will be soon.
    pub(crate) fn was_used_up(&self, now: Instant) -> bool {
        self.used_up_at.is_some_and(|at| now <= at + self.period)
    }

    /// The nanoseconds of a core that are left in this period.
    pub(crate) fn left(&self) -> f64 {
        self.left
    }

    pub(crate) fn end_of_period(&self) -> Instant {
        self.began + self.period
    }

    /// Gives back core time that [`Self::advance`] is about to charge, but the instance did not get.
    pub(crate) fn refund(&mut self, time: f64) {
        self.left += time;
    }

    /// Work begins after a time without any.
    pub(crate) fn begin(&mut self, now: Instant) {
        if self.began == Instant::NEVER {
            self.began = now;
            self.meter.begin(now);
        }
    }

    /// Accounts for the time since `since`, in which this many cores worked.
    pub(crate) fn advance(&mut self, since: Instant, now: Instant, cores: f64) {
        if self.began == Instant::NEVER || now == since {
            return;
        }
        let works = cores > 0.0;
        self.count(u32::from(works));
        let periods = now.since(self.began).as_nanos() / self.period.as_nanos();
        if periods == 0 {
            self.left -= cores * now.since(since).as_nanos() as f64;
            return;
        }
        self.began += Duration::from_nanos(periods * self.period.as_nanos());
        let in_this_one = now.since(self.began).as_nanos() as f64;
        self.left = self.budget - cores * in_this_one;
        (self.is_used_up, self.is_counted) = (false, false);
        if works {
            self.counts.worked += periods as u32 - 1;
            self.count(u32::from(in_this_one > 0.0));
        }
    }

    /// Counts this period, if it had work and was not counted already.
    fn count(&mut self, work: u32) {
        if !self.is_counted {
            self.counts.worked += work;
            self.is_counted = work > 0;
        }
    }

    /// The time at which it will be used up, or available again, if this many cores work from now on.
    pub(crate) fn next_change(&self, now: Instant, cores: f64) -> Option<Instant> {
        let end = self.end_of_period();
        if self.is_used_up {
            return Some(end);
        }
        let after = |time: f64| Duration::from_nanos_f64(time / cores);
        if self.left < cores * end.since(now).as_nanos() as f64 {
            return Some(now + after(self.left.max(0.0)));
        }
        let all = cores * self.period.as_nanos() as f64;
        (self.budget < all).then(|| end + after(self.budget))
    }

    /// Stops work if less is left than these cores use in a nanosecond, the unit of time.
    pub(crate) fn throttle_if_used_up(&mut self, now: Instant, cores: f64) {
        if self.left < cores && !self.is_used_up {
            self.is_used_up = true;
            self.used_up_at = Some(now);
            self.counts.used_up += 1;
        }
    }

    /// Returns the counts since the last report, and resets them.
    pub(crate) fn take_counts(&mut self) -> QuotaPeriods {
        std::mem::take(&mut self.counts)
    }
}
