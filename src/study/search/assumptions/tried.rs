//! Runs models with other values than the assumed ones, each once, until the work is used up.

use super::{Claim, FigureRange, Question};
use record::error::StudyError;
use stats::Summary;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use trials::evaluate::{fill, missing};
use trials::progress::Progress;

/// The events that a search may simulate at least: some seconds of one core.
pub(crate) const WORK: u64 = 60_000_000;
/// No search runs more models, however small they are.
const MAX_MODELS: u64 = 400;
/// So many models run at the same time. That keeps a few cores busy, and overshoots the work by little. It does not
/// follow the number of threads, because it determines where the work ends.
pub(crate) const MODELS_PER_BATCH: usize = 4;
/// A paired difference is no chance at this confidence; nor is one of this many standard errors of the assumed model.
const CONFIDENCE: f64 = 0.99;
const ERRORS: f64 = 5.0;

/// Other values than the assumed ones, by the positions of their assumptions, in that order.
pub(crate) type Point = Vec<(usize, String)>;

/// The result of the runs of one point.
#[derive(Clone)]
pub(crate) struct Measured {
    /// By figure.
    pub(crate) readings: Vec<Reading>,
    pub(crate) events: u64,
}

/// A figure at one point.
#[derive(Clone, Default)]
pub(crate) struct Reading {
    /// The value of all replications together.
    pub(crate) value: Option<f64>,
    /// By replication; none if they tell nothing of its spread.
    pub(crate) each: Vec<Option<f64>>,
}

/// Runs a point that has other values; `None` if there is no such model, or after a stop.
pub(super) type Measure<'a> = dyn Fn(&Point) -> Option<Measured> + Sync + 'a;

pub(super) struct Tried<'a> {
    pub(super) question: &'a Question<'a>,
    progress: &'a Progress,
    /// By figure, with the assumed values: as the search measures it, and as the result reports it.
    assumed: Vec<Reading>,
    base: Vec<Option<f64>>,
    /// By point, then figure. A figure that differs only by chance has its value in `base`.
    done: BTreeMap<Point, Option<Vec<Option<f64>>>>,
    /// The events of a model with the assumed values, which is the least that a model is charged.
    cost: u64,
    left: u64,
    /// Whether a point was wanted after the work was used up.
    ran_out: bool,
}

impl<'a> Tried<'a> {
    pub(super) fn new(question: &'a Question<'a>, progress: &'a Progress) -> Self {
        let figures = question.figures;
        let (assumed, events) = match question.as_assumed.cloned() {
            Some(measured) => (measured.readings, measured.events),
            None => (vec![Reading::default(); figures.len()], u64::MAX),
        };
        let base =
            (figures.iter().zip(&assumed)).map(|(figure, reading)| figure.value.or(reading.value));
        let base: Vec<Option<f64>> = base.collect();
        Self {
            question,
            progress,
            assumed,
            done: BTreeMap::from([(Point::new(), Some(base.clone()))]),
            base,
            cost: events.max(question.work / MAX_MODELS).max(1),
            left: question.work,
            ran_out: false,
        }
    }

    /// About how many more models can be run.
    pub(super) fn room(&self) -> usize {
        if self.progress.is_stopped() {
            return 0;
        }
        (self.left / self.cost) as usize
    }

    /// Runs those of the points that are new, in their order, as far as the work lasts.
    pub(super) fn run(&mut self, points: &[Point]) {
        let mut done = std::mem::take(&mut self.done);
        for batch in missing(&done, points).chunks(MODELS_PER_BATCH) {
            self.ran_out |= self.room() < batch.len();
            let batch = &batch[..batch.len().min(self.room())];
            let spent = AtomicU64::new(0);
            let filled = fill(&mut done, batch, self.progress, |point| {
                let measured = (self.question.measure)(point);
                if self.progress.is_stopped() {
                    return Err(StudyError::Stopped);
                }
                let events = measured.as_ref().map_or(0, |measured| measured.events);
                spent.fetch_add(events.max(self.cost), Relaxed);
                Ok(measured.map(|measured| self.without_chance(&measured.readings)))
            });
            if filled.is_err() {
                break;
            }
            self.left = self.left.saturating_sub(spent.into_inner());
        }
        self.done = done;
    }

    /// Runs a point if need be, and tells whether it has figures.
    pub(super) fn try_one(&mut self, point: &Point) -> bool {
        self.run(std::slice::from_ref(point));
        self.has_figures(point)
    }

    fn without_chance(&self, readings: &[Reading]) -> Vec<Option<f64>> {
        let value = |(at, reading): (usize, &Reading)| {
            let assumed = &self.assumed[at];
            let (Some(before), Some(after)) = (assumed.value, reading.value) else {
                return if assumed.value == reading.value {
                    self.base[at]
                } else {
                    reading.value
                };
            };
            let pairs = assumed.each.iter().zip(&reading.each);
            let pairs: Summary = pairs.filter_map(|(a, b)| Some((*b)? - (*a)?)).collect();
            let assumed: Summary = assumed.each.iter().flatten().copied().collect();
            // Where only some replications collapse, the pairs scatter, but the assumed model does not.
            let unpaired = assumed.half_width(0.68).map(|error| ERRORS * error);
            let chance = [pairs.half_width(CONFIDENCE), unpaired].into_iter();
            let chance = chance.flatten().reduce(f64::min);
            let chance = chance.unwrap_or(self.question.figures[at].noise * before.abs());
            let (figure, change) = (&self.question.figures[at], after - before);
            if change.abs() <= chance {
                self.base[at]
            } else if change.abs() <= figure.tolerance(before) {
                // The result has other replications than the search, and may differ from it by more than this.
                self.base[at].map(|base| figure.shifted(base, change))
            } else {
                reading.value
            }
        };
        readings.iter().enumerate().map(value).collect()
    }

    pub(super) fn has_figures(&self, point: &Point) -> bool {
        matches!(self.done.get(point), Some(Some(_)))
    }

    /// Whether its values exclude each other.
    pub(super) fn is_invalid(&self, point: &Point) -> bool {
        matches!(self.done.get(point), Some(None))
    }

    pub(super) fn base(&self, figure: usize) -> Option<f64> {
        self.base[figure]
    }

    pub(super) fn value(&self, point: &Point, figure: usize) -> Option<f64> {
        self.done.get(point)?.as_ref()?[figure]
    }

    /// The shown figure that changes most at a point, and the size of that change; `None` if none matters.
    pub(super) fn largest_change(&self, point: &Point) -> Option<(usize, f64)> {
        let values = self.done.get(point)?.as_ref()?;
        let figures = self.question.figures.iter().enumerate();
        let changes = figures
            .filter(|(_, figure)| figure.is_shown)
            .filter_map(|(at, figure)| Some((at, figure.change(self.base[at], values[at])?)));
        changes.reduce(|best, next| if next.1 > best.1 { next } else { best })
    }

    /// Whether a point turns a verdict.
    pub(super) fn turns(&self, point: &Point, claim: &Claim) -> bool {
        let value = self.value(point, claim.figure);
        self.has_figures(point) && value != self.base[claim.figure] && claim.is_turned_by(value)
    }

    /// Whether a point changes a figure enough to matter, or turns a verdict.
    pub(super) fn matters(&self, point: &Point) -> bool {
        let mut claims = self.question.claims.iter();
        self.largest_change(point).is_some() || claims.any(|claim| self.turns(point, claim))
    }

    pub(super) fn points(&self) -> impl Iterator<Item = &Point> {
        self.done.keys()
    }

    pub(super) fn count(&self) -> u32 {
        self.done.values().flatten().count() as u32
    }

    pub(super) fn range(&self, at: usize) -> FigureRange {
        let (figure, value) = (&self.question.figures[at], self.base[at]);
        let all = || self.done.values().flatten().filter_map(|values| values[at]);
        let (low, high) = (all().reduce(f64::min), all().reduce(f64::max));
        let matters = |end| figure.change(value, end).is_some();
        FigureRange {
            subject: figure.subject.clone(),
            value,
            low,
            high,
            matters: matters(low) || matters(high),
        }
    }

    /// Notes that something was left out to save work.
    pub(super) fn leave_out(&mut self) {
        self.ran_out = true;
    }

    pub(super) fn incomplete(&self) -> Option<String> {
        if self.progress.is_stopped() {
            return Some(format!("the search was {}", self.progress.why_stopped()));
        }
        let text = "the search reached its limit of work; a shorter run lets it try more";
        self.ran_out.then(|| text.to_owned())
    }
}

/// The values of both; those of the first win.
pub(super) fn joined(first: &Point, second: &[(usize, String)]) -> Point {
    let all: BTreeMap<usize, String> = second.iter().chain(first).cloned().collect();
    all.into_iter().collect()
}

/// A part of a point for which something holds, and from which no value can be left out, as far as the work lasts. It
/// holds for the whole point. (U. Junker, "QuickXplain", AAAI 2004.)
pub(super) fn least(
    point: &Point,
    tried: &mut Tried<'_>,
    holds: &dyn Fn(&Tried<'_>, &Point) -> bool,
) -> Point {
    let found = needed(&Point::new(), point, &mut |part| {
        tried.try_one(part) && holds(tried, part)
    });
    if tried.try_one(&found) && holds(tried, &found) {
        found
    } else {
        point.clone()
    }
}

/// The values of `rest` that are needed beside `kept`, which alone is not enough.
fn needed(kept: &Point, rest: &[(usize, String)], holds: &mut dyn FnMut(&Point) -> bool) -> Point {
    if rest.len() <= 1 {
        return rest.to_vec();
    }
    let (first, second) = rest.split_at(rest.len() / 2);
    let mut beside = |part: &[(usize, String)], others: &[(usize, String)]| {
        let kept = joined(kept, part);
        if holds(&kept) {
            return Point::new();
        }
        needed(&kept, others, holds)
    };
    let of_second = beside(first, second);
    let of_first = beside(&of_second, first);
    joined(&of_first, &of_second)
}
