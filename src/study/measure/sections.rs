//! Divides one replication into sections of equal length, for an interval within it.
//!
//! A section consists of whole windows after the warm-up. As sections end with windows, they add no cost per
//! event.

use crate::measure::figures::call::CallCounts;
use crate::measure::figures::service::ServiceTotals;
use crate::measure::figures::times::Times;
use crate::measure::schedule::Schedule;
use clock::{Duration, Instant};
use stats::{BATCHES, FINER, Histogram};

/// Divides a replication while it runs.
pub(crate) struct Sections {
    cut: Cut,
    windows: usize,
    fine: Open,
    coarse: Open,
    done: Sectioned,
}

/// A replication divided into sections, in their order.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Sectioned {
    /// The length of one of `coarse`.
    pub(crate) seconds: f64,
    pub(crate) coarse: Vec<Section>,
    /// The run in shorter sections, a fixed number of which make one of `coarse`.
    pub(crate) finer: Vec<Section>,
}

/// The calls that ended in a section, of those that began after the warm-up, and the work of services in it.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Section {
    pub(crate) seconds: f64,
    pub(crate) edges: Vec<CallCounts>,
    /// By workload.
    pub(crate) latencies: Vec<Option<Times>>,
    pub(crate) services: Vec<ServiceTotals>,
}

/// Counters that only rise.
#[derive(Clone, Default)]
pub(crate) struct Totals {
    pub(crate) edges: Vec<CallCounts>,
    pub(crate) services: Vec<ServiceTotals>,
}

/// The position of the sections.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Cut {
    begin: Instant,
    /// The end of the last whole window; the rest of the run is in no section.
    end: Instant,
    /// The number of windows in a finer section.
    per_fine: usize,
    /// The number of finer sections in a section.
    per_coarse: usize,
    /// The number of sections.
    sections: usize,
    window: Duration,
}

/// The current section.
struct Open {
    since: Totals,
    latencies: Vec<Histogram>,
}

impl Cut {
    /// Divides the whole windows after the warm-up. The remainder is cut off at the start, as in
    /// [`stats::batch_means`]. `None` if there are fewer than two windows for each section: for a run of 96
    /// windows or more, only if nearly all of it is warm-up.
    fn of(schedule: &Schedule) -> Option<Self> {
        let window = schedule.window.as_nanos();
        let first = schedule.warmup_end.as_nanos().div_ceil(window);
        let windows = (schedule.end.as_nanos() / window).saturating_sub(first) as usize;
        if windows < 2 * BATCHES {
            return None;
        }
        let per_fine = (windows / (BATCHES * FINER)).max(1);
        let fine = windows / per_fine;
        let per_coarse = fine / BATCHES;
        let sections = fine / per_coarse;
        let remainder = windows - sections * per_coarse * per_fine;
        Some(Self {
            begin: Instant::from_nanos((first + remainder as u64) * window),
            end: Instant::from_nanos((first + windows as u64) * window),
            per_fine,
            per_coarse,
            sections,
            window: schedule.window,
        })
    }

    fn seconds(&self, windows: usize) -> f64 {
        self.window.as_secs_f64() * windows as f64
    }
}

impl Sections {
    /// `None` if the schedule has no room for them.
    pub(crate) fn of(schedule: &Schedule, workloads: usize) -> Option<Self> {
        let cut = Cut::of(schedule)?;
        let open = || Open {
            since: Totals::default(),
            latencies: vec![Histogram::default(); workloads],
        };
        Some(Self {
            cut,
            windows: 0,
            fine: open(),
            coarse: open(),
            done: Sectioned {
                seconds: cut.seconds(cut.per_fine * cut.per_coarse),
                coarse: Vec::with_capacity(cut.sections),
                finer: Vec::with_capacity(cut.sections * cut.per_coarse),
            },
        })
    }

    /// A window has ended: takes the totals until now, and the latencies of the successful requests that ended
    /// in it.
    pub(crate) fn pass<'h>(
        &mut self,
        end: Instant,
        now: impl FnOnce() -> Totals,
        latencies: impl Iterator<Item = &'h Histogram>,
    ) {
        if end <= self.cut.begin {
            if end == self.cut.begin {
                let now = now();
                self.coarse.since.clone_from(&now);
                self.fine.since = now;
            }
            return;
        }
        if end > self.cut.end {
            return;
        }
        for (mine, window) in self.fine.latencies.iter_mut().zip(latencies) {
            mine.merge(window);
        }
        self.windows += 1;
        if self.windows.is_multiple_of(self.cut.per_fine) {
            let now = now();
            let seconds = self.cut.seconds(self.cut.per_fine);
            let both = self.coarse.latencies.iter_mut().zip(&self.fine.latencies);
            both.for_each(|(coarse, fine)| coarse.merge(fine));
            self.done.finer.push(self.fine.close(seconds, &now));
            if self.done.finer.len().is_multiple_of(self.cut.per_coarse) {
                let section = self.coarse.close(self.done.seconds, &now);
                self.done.coarse.push(section);
            }
        }
    }

    /// `None` if the replication ended early.
    pub(crate) fn finish(self) -> Option<Sectioned> {
        (self.done.coarse.len() == self.cut.sections).then_some(self.done)
    }
}

impl Open {
    /// Ends the section and begins the next one.
    fn close(&mut self, seconds: f64, now: &Totals) -> Section {
        // Nothing was counted before the first mark.
        let earlier = |e: usize| self.since.edges.get(e).copied().unwrap_or_default();
        let edges = now.edges.iter().enumerate();
        let edges = edges.map(|(e, edge)| edge.since(&earlier(e)));
        let earlier = |s: usize| self.since.services.get(s).copied().unwrap_or_default();
        let services = now.services.iter().enumerate();
        let services = services.map(|(s, service)| service.since(&earlier(s)));
        let section = Section {
            seconds,
            edges: edges.collect(),
            latencies: self.latencies.iter().map(Times::of).collect(),
            services: services.collect(),
        };
        self.latencies.iter_mut().for_each(Histogram::clear);
        self.since.clone_from(now);
        section
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn schedule(seconds: u64, warmup_ms: u64) -> Schedule {
        Schedule::new(
            Duration::from_secs(seconds),
            Duration::from_nanos(warmup_ms * 1_000_000),
        )
    }

    /// Runs the windows of a schedule; in the i-th, i calls are made and one of i ns succeeds.
    fn window(schedule: &Schedule) -> Option<Sectioned> {
        let mut sections = Sections::of(schedule, 1)?;
        let mut edge = CallCounts::default();
        for i in 1..=schedule.windows() as u64 {
            edge.calls += i;
            let mut histogram = Histogram::default();
            histogram.record(i);
            let totals = || Totals {
                edges: vec![edge],
                services: vec![],
            };
            let end = Instant::from_nanos(i * schedule.window.as_nanos()).min(schedule.end);
            sections.pass(end, totals, [&histogram].into_iter());
        }
        sections.finish()
    }

    #[test]
    fn sections_by_hand() {
        // 120 windows of 500 ms, 20 of them warm-up: 100 fine ones, five of which make a section.
        let found = window(&schedule(60, 10_000)).unwrap();
        assert_eq!((found.coarse.len(), found.finer.len()), (20, 100));
        assert_eq!((found.seconds, found.finer[0].seconds), (2.5, 0.5));
        let first = &found.coarse[0];
        assert_eq!(first.edges[0].calls, 21 + 22 + 23 + 24 + 25);
        assert_eq!(first.latencies[0].unwrap().max, 25e-6);
        assert_eq!(found.coarse[19].latencies[0].unwrap().mean, 118e-6);
        assert_eq!(found.finer[99].edges[0].calls, 120);
    }

    #[test]
    fn a_short_run_has_no_sections() {
        assert!(window(&schedule(60, 40_000)).is_some());
        assert_eq!(window(&schedule(60, 40_001)), None);
    }

    #[test]
    fn a_run_that_is_cut_short_has_none() {
        let schedule = schedule(60, 0);
        let mut sections = Sections::of(&schedule, 0).unwrap();
        for i in 1..100 {
            let end = Instant::from_nanos(i * schedule.window.as_nanos());
            sections.pass(end, Totals::default, std::iter::empty());
        }
        assert_eq!(sections.finish(), None);
    }

    proptest! {
        #[test]
        fn sections_are_equal_and_end_with_the_last_whole_window(seconds in 1..5000u64, share in 0..600u64) {
            let schedule = schedule(seconds, seconds * share);
            let Some(found) = window(&schedule) else {
                let length = schedule.end.as_nanos() - schedule.warmup_end.as_nanos();
                prop_assert!(length < (2 * BATCHES as u64 + 1) * schedule.window.as_nanos());
                return Ok(());
            };
            let (coarse, finer) = (found.coarse.len(), found.finer.len());
            prop_assert!((BATCHES..2 * BATCHES).contains(&coarse), "{coarse}");
            prop_assert!(finer % coarse == 0 && finer >= 2 * coarse, "{finer}");
            let last = schedule.end.as_nanos() / schedule.window.as_nanos();
            let calls = |sections: &[Section]| sections.iter().map(|s| s.edges[0].calls).sum::<u64>();
            let all = calls(&found.coarse);
            prop_assert_eq!(all, calls(&found.finer));
            // Windows first..=last have first + … + last calls.
            let windows = (found.seconds / schedule.window.as_secs_f64()).round() as u64 * coarse as u64;
            let first = last + 1 - windows;
            prop_assert_eq!(all, (first + last) * windows / 2);
            let begin = (first - 1) * schedule.window.as_nanos();
            prop_assert!(begin >= schedule.warmup_end.as_nanos());
            let cut_off = (begin - schedule.warmup_end.as_nanos()) as f64 / 1e9;
            prop_assert!(cut_off < 2.0 * found.seconds, "{cut_off}");
        }
    }
}
