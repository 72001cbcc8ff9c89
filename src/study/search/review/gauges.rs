//! How the gain of a change is measured: in capacity, in bad minutes, or in lost requests.

use super::bench::Bench;
use super::choice::{Gain, Gauge};
use super::episode::Episode;
use super::{headroom, risks};
use crate::StudyError;
use crate::search::capacity::Capacity;
use crate::search::weakest::Weakest;
use model::Set;
use stats::Summary;
use std::cell::RefCell;
use std::ops::Range;

/// The replications of a search, and those that confirm. All others of a review begin at 0.
const LOOKS: Range<u32> = 1000..1002;
const FRESH: Range<u32> = 2000..2006;

/// What was measured, by the changes.
struct Kept<T>(RefCell<Vec<(Vec<Set>, T)>>);

impl<T: Clone> Kept<T> {
    fn new(known: impl IntoIterator<Item = (Vec<Set>, T)>) -> Self {
        Self(RefCell::new(known.into_iter().collect()))
    }

    fn get(
        &self,
        changes: &[Set],
        measure: impl FnOnce() -> Result<T, StudyError>,
    ) -> Result<T, StudyError> {
        if let Some((_, known)) = self.0.borrow().iter().find(|(of, _)| of == changes) {
            return Ok(known.clone());
        }
        let new = measure()?;
        self.0.borrow_mut().push((changes.to_vec(), new.clone()));
        Ok(new)
    }
}

/// The capacity. Its own search confirms it on fresh seeds.
pub(super) struct OfCapacity<'a> {
    bench: &'a Bench<'a>,
    /// The multiple of the peak that it is likely to be.
    likely: f64,
    kept: Kept<Option<Capacity>>,
}

impl<'a> OfCapacity<'a> {
    pub(super) fn new(bench: &'a Bench<'a>, today: &Capacity, likely: f64) -> Self {
        let kept = Kept::new([(Vec::new(), Some(today.clone()))]);
        Self {
            bench,
            likely,
            kept,
        }
    }

    fn with(&self, changes: &[Set]) -> Result<Option<Capacity>, StudyError> {
        self.kept
            .get(changes, || headroom::with(self.bench, self.likely, changes))
    }
}

impl Gauge for OfCapacity<'_> {
    fn look(&self, changes: &[Set]) -> Result<Option<f64>, StudyError> {
        Ok(self
            .with(changes)?
            .map(|it| headroom::limit(&it).unwrap_or(0.0)))
    }

    fn confirm(&self, changes: &[Set]) -> Result<Option<Gain>, StudyError> {
        let ends = |it: Option<Capacity>| {
            let it = it?;
            let (limit, case) = (headroom::limit(&it)?, &it.cases[0]);
            Some((limit, case.low.unwrap_or(limit), case.high.unwrap_or(limit)))
        };
        let both = ends(self.with(&[])?).zip(ends(self.with(changes)?));
        Ok(both.map(|(before, after)| Gain {
            before: before.0,
            after: after.0,
            low: after.1 - before.2,
            high: after.2 - before.1,
        }))
    }
}

/// The bad minutes a year. The search looks at the largest risks only; all faults confirm.
pub(super) struct OfOutages<'a> {
    bench: &'a Bench<'a>,
    largest: Vec<String>,
    looks: Kept<Option<f64>>,
    fresh: Kept<Option<Weakest>>,
}

impl<'a> OfOutages<'a> {
    pub(super) fn new(bench: &'a Bench<'a>, today: &Weakest) -> Self {
        Self {
            bench,
            largest: risks::largest(today),
            looks: Kept::new([]),
            fresh: Kept::new([]),
        }
    }

    /// The ranking on fresh seeds.
    pub(super) fn with(&self, changes: &[Set]) -> Result<Option<Weakest>, StudyError> {
        self.fresh.get(changes, || {
            risks::again(self.bench, changes, Vec::new(), FRESH.start)
        })
    }
}

impl Gauge for OfOutages<'_> {
    fn look(&self, changes: &[Set]) -> Result<Option<f64>, StudyError> {
        self.looks.get(changes, || {
            let found = risks::again(self.bench, changes, self.largest.clone(), LOOKS.start)?;
            Ok(found.map(|it| it.bad_minutes_per_year))
        })
    }

    fn confirm(&self, changes: &[Set]) -> Result<Option<Gain>, StudyError> {
        let half = |it: &Weakest| (it.uncertainty.noise[1] - it.uncertainty.noise[0]) / 2.0;
        Ok(self
            .with(&[])?
            .zip(self.with(changes)?)
            .map(|(before, after)| {
                let half = libm::hypot(half(&before), half(&after));
                let (before, after) = (before.bad_minutes_per_year, after.bad_minutes_per_year);
                Gain {
                    before,
                    after,
                    low: before - after - half,
                    high: before - after + half,
                }
            }))
    }
}

/// Runs some replications of an episode with changes.
type Run<'a> = dyn Fn(&[Set], Range<u32>) -> Result<Option<Episode>, StudyError> + 'a;

/// The share of the requests of an episode that fail or are late.
pub(super) struct OfEpisode<'a> {
    run: &'a Run<'a>,
    looks: Kept<Option<Vec<f64>>>,
    fresh: Kept<Option<Vec<f64>>>,
}

impl<'a> OfEpisode<'a> {
    pub(super) fn new(run: &'a Run<'a>) -> Self {
        Self {
            run,
            looks: Kept::new([]),
            fresh: Kept::new([]),
        }
    }

    fn lost(&self, changes: &[Set], numbers: Range<u32>) -> Result<Option<Vec<f64>>, StudyError> {
        let episode = (self.run)(changes, numbers)?;
        Ok(episode.map(|it| it.courses.iter().map(|course| course.lost).collect()))
    }
}

impl Gauge for OfEpisode<'_> {
    fn look(&self, changes: &[Set]) -> Result<Option<f64>, StudyError> {
        let lost = self.looks.get(changes, || self.lost(changes, LOOKS))?;
        Ok(lost.and_then(mean))
    }

    /// Both have the same requests, so the interval is that of the differences.
    fn confirm(&self, changes: &[Set]) -> Result<Option<Gain>, StudyError> {
        let lost = |changes| self.fresh.get(changes, || self.lost(changes, FRESH));
        Ok(lost(&[])?.zip(lost(changes)?).and_then(|(before, after)| {
            let gains: Summary = before.iter().zip(&after).map(|(a, b)| a - b).collect();
            let interval = gains.interval(0.95)?;
            Some(Gain {
                before: mean(before)?,
                after: mean(after)?,
                low: interval.low,
                high: interval.high,
            })
        }))
    }
}

fn mean(values: Vec<f64>) -> Option<f64> {
    Summary::from_iter(values).mean()
}
