//! Divides one replication into sections of equal length, for an interval within it.
//!
//! A section consists of whole windows after the warm-up. As sections end with windows, they add no cost per
//! event.

use crate::figures::call::CallCounts;
use crate::figures::service::ServiceTotals;
use crate::figures::times::Times;
use crate::schedule::Schedule;
use clock::{Duration, Instant};
use stats::{BATCHES, FINER, Histogram};

/// Divides a replication while it runs.
pub struct Sections {
    cut: Cut,
    windows: usize,
    fine: Open,
    coarse: Open,
    done: Sectioned,
}

/// A replication divided into sections, in their order.
#[derive(Clone, PartialEq, Debug)]
pub struct Sectioned {
    /// The length of one of `coarse`.
    pub seconds: f64,
    pub coarse: Vec<Section>,
    /// The run in shorter sections, a fixed number of which make one of `coarse`.
    pub finer: Vec<Section>,
}

/// The calls that ended in a section, of those that began after the warm-up, and the work of services in it.
#[derive(Clone, PartialEq, Debug)]
pub struct Section {
    pub seconds: f64,
    pub edges: Vec<CallCounts>,
    /// By workload.
    pub latencies: Vec<Option<Times>>,
    pub(crate) services: Vec<ServiceTotals>,
}

/// Counters that only rise.
#[derive(Clone, Default)]
pub struct Totals {
    pub edges: Vec<CallCounts>,
    pub services: Vec<ServiceTotals>,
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
    pub fn of(schedule: &Schedule, workloads: usize) -> Option<Self> {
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
    pub fn pass<'h>(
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
    pub fn finish(self) -> Option<Sectioned> {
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
