//! Whether a backlog still grows at the end of a run: the requests of a workload in flight, the messages of a queue, or
//! the transactions that wait for their undo.
//!
//! A stable backlog comes back to where it has been. One that grows ends above all its earlier levels.

use crate::schedule::Schedule;
use clock::{Duration, Instant};
use stats::{Reading, Transient};
use std::ops::RangeInclusive;

/// The measured time is cut into so many parts, and a backlog is read at their edges.
const PARTS: usize = 32;
/// The readings with which the last ones are compared. The later ones tell growth from a step to a new level.
const EARLY: RangeInclusive<usize> = 0..=20;
const LATER: RangeInclusive<usize> = 21..=25;
const LAST: RangeInclusive<usize> = 30..=PARTS;
/// A rise is noise below this many standard deviations of a Poisson count, or below the second number.
const NOISE: f64 = 4.0;
const MIN_RISE: f64 = 10.0;
/// A backlog that ends below this share of its peak is draining. One whose consumers commit now and then swings less.
const OF_PEAK: f64 = 0.75;

/// The readings of one backlog.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Growth {
    /// Its level, and all arrivals so far.
    levels: Vec<(u64, u64)>,
    /// Empty unless its latency is of interest.
    totals: Vec<Reading>,
}

impl Growth {
    /// When the reading with this number is due.
    pub(crate) fn due(schedule: &Schedule, number: usize) -> Instant {
        let measured = schedule.end.since(schedule.warmup_end);
        match number {
            PARTS => schedule.end,
            ..PARTS => schedule.warmup_end + measured.mul_f64(number as f64 / PARTS as f64),
            _ => Instant::NEVER,
        }
    }

    pub fn read(&mut self, level: u64, arrived: u64) {
        self.levels.push((level, arrived));
    }

    /// The same with its level × nanoseconds so far.
    pub(crate) fn read_with_area(&mut self, level: u64, arrived: u64, area: u128) {
        self.read(level, arrived);
        let departures = arrived.saturating_sub(level).into();
        self.totals.push(Reading { area, departures });
    }

    /// How it has filled. That is not known if the run ended early.
    pub(crate) fn transient(&self, measured: Duration) -> Transient {
        let totals = if self.totals.len() > PARTS {
            self.totals.clone()
        } else {
            Vec::new()
        };
        Transient::of(totals, measured.as_nanos())
    }

    /// The share of the recent arrivals by which it has grown; 0 if it has not, or if the run ended early.
    pub fn share(&self) -> f64 {
        let Some(&(end, _)) = self.levels.get(PARTS) else {
            return 0.0;
        };
        let (mut last, mut highest) = (end, [0; 3]);
        for (at, &(level, _)) in self.levels.iter().enumerate() {
            let group = usize::from(at > *EARLY.end()) + usize::from(at > *LATER.end());
            highest[group] = highest[group].max(level);
            if LAST.contains(&at) {
                last = last.min(level);
            }
        }
        let [early, later, peak] = highest.map(|level| level as f64);
        if last as f64 <= later || (end as f64) < OF_PEAK * peak {
            return 0.0;
        }
        let arrivals =
            |from: usize, to: usize| (self.levels[to].1 - self.levels[from].1).max(1) as f64;
        let (from, to) = (*EARLY.end(), *LAST.start());
        // More arrivals have more in flight (Little's law).
        let faster = arrivals(from, to) / (to - from) as f64 / (arrivals(0, from) / from as f64);
        let usual = early * faster.max(1.0);
        let rise = last as f64 - usual;
        if rise < MIN_RISE.max(NOISE * usual.sqrt()) {
            return 0.0;
        }
        // It may have levelled off since. The last third begins between these readings.
        let since = [*LATER.start(), *LATER.start() + 1]
            .map(|at| end.saturating_sub(self.levels[at].0) as f64 / arrivals(at, PARTS));
        since.into_iter().fold(rise / arrivals(from, to), f64::min)
    }
}
