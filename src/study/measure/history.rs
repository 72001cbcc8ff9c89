//! One replication, window by window: when its workloads and queues have recovered from a fault.

use super::cascade::subjects;
use super::recovery::Promise;
use super::schedule::Schedule;
use super::windows::Windows;
use clock::{Duration, Instant};
use model::Model;
use std::ops::Range;

/// The windows of a replication so far.
#[derive(Clone, Copy)]
pub struct History<'a> {
    pub model: &'a Model,
    pub schedule: &'a Schedule,
    pub windows: &'a Windows,
    /// Whether a limit of the simulator has ended it.
    pub is_cut: bool,
}

impl History<'_> {
    /// The number of its windows.
    pub fn len(&self) -> usize {
        self.windows.covered.len()
    }

    /// When the last of them ends.
    pub fn end(&self) -> Instant {
        self.schedule
            .end
            .min(Instant::ZERO + self.schedule.window.saturating_mul(self.len() as u64))
    }

    /// By workload and then queue: the [time to recover](super::recovery) from faults that are `over` at some time. The
    /// windows `before` them show what is normal. A user may choose the `share` of responses that is healthy.
    pub fn recoveries(
        &self,
        before: &Range<usize>,
        over: Instant,
        share: Option<f64>,
    ) -> Vec<Option<Duration>> {
        if self.is_cut {
            return vec![None; self.model.workloads.len() + self.model.queues.len()];
        }
        let each = subjects(self.model, self.windows, self.schedule, before).map(|mut subject| {
            if let Some(share) = share {
                subject.health.share = share;
                // It replaces the SLOs, but a fallback is still no recovery.
                subject.health.promised[Promise::Succeeds as usize] = 0.0;
                subject.health.promised[Promise::IsInTime as usize] = 0.0;
            }
            subject.recovery((over, self.end()))
        });
        each.collect()
    }
}

/// The time until all have recovered; `None` if one of them has not.
pub fn all_recovered(times: impl IntoIterator<Item = Option<Duration>>) -> Option<Duration> {
    let mut times = times.into_iter();
    times.try_fold(Duration::ZERO, |longest, time| Some(longest.max(time?)))
}
