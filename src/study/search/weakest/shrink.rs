//! How small and how short faults can be and still hurt, and how large harmless ones must become.

use super::Threshold;
use super::examiner::Examiner;
use crate::catalogue::{Entry, Kind, Size};
use clock::Duration;
use measure::objectives::{Judgement, WORST};
use record::error::StudyError;
use trials::effort::Effort;
use trials::quantity::significant;
use trials::threshold::{self, Scale};

/// A range is narrowed to this share, which is less than the noise of its runs; to the second if these are long.
const WIDTHS: (f64, f64) = (1.0 / 64.0, 1.0 / 16.0);
/// A run is long from so many events on.
const LONG_RUN_EVENTS: f64 = 400_000.0;
/// A step takes no further replication once it is wrong with at most this probability. It only errs close to the answer.
const STEP_ERROR: f64 = 0.15;
/// Closer to 0 than this, an excess is within the noise of its runs.
const NOISE: f64 = 0.15;
/// No shorter fault is tried, as a share of the whole.
const SHORTEST: f64 = 0.01;
/// A run that awaits a recovery is about so many times as heavy as others.
const LONG: f64 = 4.0;
/// Factors are doubled up to 2 to these powers.
const MAX_SURGE: u32 = 4;
const MAX_SLOW: u32 = 6;

impl Examiner<'_> {
    /// The name of a set with the smallest sizes that break an objective, all shrunk alike, and whether no size was
    /// harmless. `None` if it has no size.
    pub(super) fn smallest(
        &self,
        entries: &[&Entry],
        whole: &Judgement,
    ) -> Result<Option<(String, bool)>, StudyError> {
        if entries.iter().all(|entry| entry.size.is_none()) {
            return Ok(None);
        }
        let at = |level| Vec::from_iter(entries.iter().map(|entry| entry.resized(level)));
        let mut sizes = entries.iter().flat_map(|entry| entry.size);
        let are_ratios = sizes.all(|size| matches!(size, Size::Ratio(_)));
        let (ends, width) = ([f64::NEG_INFINITY, self.excess(whole)], self.width(1.0));
        let slope = are_ratios.then(|| libm::log(Size::RATIOS));
        let level = lowest_level(ends, slope, width, |level| self.excess_of(&at(level)))?;
        Ok(Some((super::name(&at(level)), level <= width)))
    }

    /// The seconds of the shortest faults after which it does not recover; `None` for deployments.
    pub(super) fn shortest(&self, entries: &[&Entry]) -> Result<Option<f64>, StudyError> {
        if !entries.iter().all(|entry| entry.has_length()) {
            return Ok(None);
        }
        let whole = self.staged.stage.fitted(entries).length();
        let lengths = entries.iter().map(|entry| entry.passes.unwrap_or(whole));
        let longest = lengths.fold(Duration::ZERO, Duration::max).as_secs_f64();
        let seconds = |level: f64| significant(longest * libm::pow(SHORTEST, 1.0 - level), 2);
        let excess = |level| {
            let length = Duration::from_secs_f64(seconds(level));
            let courses = self.scale.watch(&self.staged, entries, Some(length), 0..1);
            Ok(if courses?.is_stuck() { 1.0 } else { -1.0 } * f64::INFINITY)
        };
        let ends = [f64::NEG_INFINITY, f64::INFINITY];
        lowest_level(ends, None, self.width(LONG), excess).map(|level| Some(seconds(level)))
    }

    /// For a harmless entry with a factor.
    pub(super) fn threshold(&self, entry: &Entry) -> Result<Threshold, StudyError> {
        let with = |factor: f64| {
            let mut entry = entry.clone();
            entry.size = Some(Size::Factor(significant(factor, 3)));
            [entry]
        };
        let is_surge = entry.kind == Kind::Surge;
        let highest = f64::from(1 << if is_surge { MAX_SURGE } else { MAX_SLOW });
        let least = entry.size.map_or(1.0, Size::value);
        let screen = |factor: f64, may_glance| {
            let judged = (self.staged).screen_quickly(&with(factor).each_ref(), may_glance)?;
            let excess = judged.as_ref().map(|it| self.excess(&it.judgement));
            let is_glance = judged.is_some_and(|it| it.is_glance);
            Ok::<_, StudyError>((excess.unwrap_or(f64::NEG_INFINITY), is_glance))
        };
        // Each with its excess, and whether that is from a glance.
        let mut ladder = vec![(least, (f64::NEG_INFINITY, false))];
        let mut top = ladder[0];
        while top.1.0 <= 0.0 && top.0 < highest {
            let factor = (2.0 * top.0).min(highest);
            let may_glance = factor < highest && (top.1.1 || ladder.len() == 1);
            top = (factor, screen(factor, may_glance)?);
            ladder.push(top);
        }
        let (tried, mut factor) = (top.0, None);
        // A glance may have been too kind.
        while top.1.0 > 0.0 && factor.is_none() {
            ladder.pop();
            let (low, seen) = *ladder.last().expect("the least is harmless");
            let seen = if seen.1 { screen(low, false)? } else { seen };
            if seen.0 <= 0.0 {
                let at = |level| low * libm::pow(top.0 / low, level);
                let load = if is_surge { top.0 } else { 1.0 };
                let excess = |level| self.excess_of(&with(at(level)));
                let level = lowest_level([seen.0, top.1.0], None, self.width(load), excess)?;
                factor = Some(significant(at(level), 3));
            }
            top = (low, seen);
        }
        Ok(Threshold {
            name: entry.name.clone(),
            factor,
            tried,
        })
    }

    /// The range of levels at which a search ends, if its runs are `weight` times as heavy as usual.
    fn width(&self, weight: f64) -> f64 {
        if weight * self.staged.usual.events as f64 > LONG_RUN_EVENTS {
            WIDTHS.1
        } else {
            WIDTHS.0
        }
    }

    /// The logarithm of what faults take of the worst objective, as a share of what was left of it. Above 0, they break it.
    fn excess(&self, found: &Judgement) -> f64 {
        let each = found.each.iter().zip(&self.calm.judgement.each);
        let known = each.filter(|(own, calm)| own.margin > WORST && calm.margin > 0.0);
        let taken = known.map(|(own, calm)| 1.0 - own.margin / calm.margin);
        let excess = libm::log(taken.fold(0.0, f64::max));
        let is_unmeasured = found.margin() < 0.0 && excess <= 0.0;
        if is_unmeasured { f64::INFINITY } else { excess }
    }

    /// By the mean of a few replications.
    fn excess_of(&self, entries: &[Entry]) -> Result<f64, StudyError> {
        let mut staged = self.staged.clone();
        staged.bench.error = STEP_ERROR;
        let tested = staged.test(&Vec::from_iter(entries), Effort::NARROW)?;
        Ok(tested.map_or(f64::NEG_INFINITY, |found| self.excess(&found.judgement)))
    }
}

/// The lowest level from 0 to 1 at which faults hurt, given their excess at both `ends`, and how it is expected to rise.
fn lowest_level(
    ends: [f64; 2],
    slope: Option<f64>,
    width: f64,
    excess: impl Fn(f64) -> Result<f64, StudyError>,
) -> Result<f64, StudyError> {
    let mut search = threshold::Threshold::between(Scale::Level(width), 0.0, 1.0);
    (search.slope, search.noise) = (slope.map(|slope| -slope), NOISE);
    search.tell(0.0, Some(-ends[0]));
    search.tell(1.0, Some(-ends[1].max(f64::EPSILON)));
    let mut last = 1.0;
    search.run(|level| {
        last = level;
        excess(level).map(|excess| -excess)
    })?;
    // A search that has ended early was within the noise of the threshold.
    let found = search
        .next()
        .map_or(search.bracket().1, |_| search.crossing());
    Ok(found.unwrap_or(last))
}
