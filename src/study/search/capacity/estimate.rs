//! Estimates the capacity by a few runs.
//!
//! The first load is that of the model. The utilization of its busiest service shows how much higher the load
//! can be (the utilization law: P. J. Denning, J. P. Buzen, "The operational analysis of queueing network
//! models", Computing Surveys 10, 1978), so that one or two steps come close. The rest is a search for a threshold.

use super::Bounded;
use super::crossing::{Reading, balance};
use crate::{FURTHEST_UP, rounded};
use measure::objectives::Judgement;
use record::error::StudyError;
use trials::threshold::{Scale, Steps, Threshold};

/// The maximum factor from one load to the next, while all give the same result.
const LONGEST_STEP: f64 = 8.0;
const SHORTEST_STEP: f64 = 1.25;
/// The approximate utilization of the busiest service when a system is at its limit.
const FULL: f64 = 0.95;
/// Short runs continue until the capacity lies between two loads that differ by this share.
const ROUGH_WIDTH: f64 = 0.25;
/// Whole runs end at so many loads: the noise of two runs is then larger than what is left to find.
const MAX_FULL_LOADS: usize = 5;
/// An estimate by means ends when two loads differ by this share. Its first step is a little smaller, and often ends it.
const ESTIMATE_WIDTH: f64 = 0.1;
const FIRST_STEP: f64 = 1.09;
/// If the SLOs are missed at this share of the expected capacity, load is not the reason.
const LOW_LOAD_SHARE: f64 = 0.05;

/// How a load is measured.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Look {
    /// By one short run, if short runs of the model are meaningful.
    Short,
    /// By a few whole ones.
    Full,
}

/// The result of a look at a load.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RoughResult {
    pub reading: Reading,
    /// The utilization of the busiest service, 0..=1.
    pub busiest: f64,
    /// The share of the load that was served, 0..=1.
    pub served: f64,
}

/// Searches for the capacity from a load on; returns the results of whole runs. If all loads are on one side,
/// the last one is at an end of the range.
pub fn rough_search<E>(
    first: f64,
    (lowest, highest): (f64, f64),
    within: f64,
    mut look: impl FnMut(f64, Look) -> Result<RoughResult, E>,
) -> Result<Vec<Reading>, E> {
    let steps = |start, factor| Steps {
        start,
        lowest,
        highest,
        factor,
        max_factor: LONGEST_STEP,
    };
    let own = look(rounded(first), Look::Short)?;
    let expected = if own.reading.balance >= 0.0 {
        FULL / own.busiest
    } else {
        1.0 / own.served
    };
    let factor = expected.clamp(SHORTEST_STEP, LONGEST_STEP);
    let mut search = Threshold::new(Scale::Load(ROUGH_WIDTH), steps(first, SHORTEST_STEP.sqrt()));
    let mut seen = vec![own.reading];
    let mut measure = |load| {
        seen.push(look(load, Look::Short)?.reading);
        Ok(seen[seen.len() - 1].balance)
    };
    let second = if own.reading.balance >= 0.0 {
        highest.min(first * factor)
    } else {
        lowest.max(first / factor)
    };
    search.tell(own.reading.load, Some(own.reading.balance));
    search.tell(rounded(second), Some(measure(rounded(second))?));
    search.run(measure)?;
    let Some(start) = search.crossing() else {
        return Ok(seen);
    };
    let mut search = Threshold::new(Scale::Load(2.0 * within), steps(start, 1.0 + 4.0 * within));
    seen.clear();
    while let Some(load) = search
        .next()
        .filter(|_| seen.len() < MAX_FULL_LOADS || search.crossing().is_none())
    {
        let reading = look(load, Look::Full)?.reading;
        search.tell(load, Some(reading.balance));
        seen.push(reading);
    }
    Ok(seen)
}

/// The highest load that meets the SLOs on average, between the nearest loads that were tried; all 0 if there is none. It serves
/// to compare many variants of a model, where 95 % confidence for each would take several times as long.
pub fn estimate(
    expected: f64,

    mut judge_at: impl FnMut(f64) -> Result<Judgement, StudyError>,
) -> Result<Bounded, StudyError> {
    let steps = Steps {
        start: expected,
        lowest: LOW_LOAD_SHARE * expected,
        highest: FURTHEST_UP * expected,
        factor: FIRST_STEP,
        max_factor: LONGEST_STEP,
    };
    let mut search = Threshold::new(Scale::Load(ESTIMATE_WIDTH), steps);
    search.run(|load| judge_at(load).map(|judgement| balance(judgement.margin())))?;
    let (low, high) = search.bracket();
    let (low, high) = low.map_or((0.0, 0.0), |low| (low, high.unwrap_or(low)));
    let value = rounded(search.crossing().unwrap_or(f64::midpoint(low, high)));
    Ok(Bounded { value, low, high })
}
