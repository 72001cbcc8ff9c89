//! What an instance adds to the capacity of its service, of which utilizations are shares.
//!
//! Whatever works is counted, also if it takes no new requests: removed workers that finish theirs, and the instances that
//! a blue-green switch has left.

use super::Instance;
use crate::observer::Reporter;

/// What the counters of its service have of an instance.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counted {
    pub(super) is_up: bool,
    /// How many more workers it has than the model states.
    pub(super) added_workers: i32,
    /// Whether it holds slots without being up.
    pub(super) is_other_holder: bool,
}

impl Instance {
    /// Moves it into the reserve, or out of it.
    pub(crate) fn set_reserve(&mut self, reporter: &mut Reporter, is_reserve: bool) {
        self.is_reserve = is_reserve;
        self.report_capacity(reporter);
    }

    /// Changes the number of its workers, up to the maximum.
    pub(crate) fn set_workers(&mut self, reporter: &mut Reporter, workers: u32) {
        let workers = workers.min(self.max_workers);
        self.added_workers += workers as i32 - self.workers as i32;
        self.workers = workers;
        self.busy_at_resize = self.busy;
        self.report_capacity(reporter);
    }

    /// The slots in use at one of its pools or bulkheads have changed.
    #[inline]
    pub(crate) fn slots_changed(&mut self, reporter: &mut Reporter, (before, after): (u32, u32)) {
        self.slots = self.slots + after - before;
        if !self.counted.is_up {
            self.report_capacity(reporter);
        }
    }

    /// Brings the counters of its service up to date.
    #[cold]
    pub(crate) fn report_capacity(&mut self, reporter: &mut Reporter) {
        let is_up = self.has_started() && (!self.is_reserve || self.busy > 0);
        let finishing = self.busy.saturating_sub(self.workers) as i32;
        let new = Counted {
            is_up,
            added_workers: i32::from(is_up) * (self.added_workers + finishing),
            is_other_holder: !is_up && self.slots > 0,
        };
        let old = std::mem::replace(&mut self.counted, new);
        self.counts_while_busy = self.is_reserve || finishing > 0;
        self.update_flags();

        let (service, now) = (self.service as usize, reporter.now.as_nanos());
        let counters = &mut reporter.counters.services[service];
        for (sign, counted) in [(-1, old), (1, new)] {
            let (added, holders) = (counted.added_workers, i32::from(counted.is_other_holder));
            counters.more_workers.add(now, sign * added.max(0));
            counters.fewer_workers.add(now, sign * (-added).max(0));
            counters.other_holders.add(now, sign * holders);
        }
        if is_up != old.is_up {
            reporter.instance_up(service, is_up);
            if self.meter.is_some() {
                reporter.metered_instance_up(service, self.local, is_up);
            }
        }
        if !is_up
            && !self.initializing
            && let Some(sharing) = &mut self.sharing
            && let Some(meter) = sharing.quota_meter()
        {
            meter.end_burst(reporter.now);
        }
    }
}
