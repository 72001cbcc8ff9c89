//! Finds two loads between which the capacity certainly lies.
//!
//! They are chosen from an estimate of the capacity: on either side at the distance of the requested precision,
//! or as far away as needed to distinguish them from the target despite the noise, with the maximum number of
//! replications. Each is tested with more and more replications until the objectives are certainly met or
//! missed. The error of all tests together is 5 %. The first two loads get most of it, as they are nearly
//! always the last ones (a weighted Bonferroni correction).
//!
//! Rare failures can spoil the estimate. So wide gaps between tested loads are also halved, without an estimate.

use super::crossing::{Reading, Side, zero_crossing};
use crate::rounded;
use measure::objectives::Verdict;
use sorted::{Order, SortedMap};
use trials::threshold::bracket;

/// The maximum number of tested loads.
pub(super) const MAX_LOADS: usize = 12;
/// If this many loads leave a wide gap, or none of them misses the objectives, the estimate is wrong.
const MAX_TRUSTED: usize = 4;
/// The maximum number of tests of a load; the last one uses all replications. The tests share its error, so more of them
/// would make each one stricter.
const MAX_TESTS_PER_LOAD: usize = 3;
/// How the error of a load is divided among its tests: those with few replications must be very certain.
const ERROR_SHARE_BY_TEST: [f64; MAX_TESTS_PER_LOAD] = [0.2, 0.3, 0.5];
/// A load whose balance is this many standard errors from zero is nearly always distinguished from the target.
const CLEAR_ERRORS: f64 = 3.3;
/// The share of the requested interval on either side.
const SIDE: f64 = 0.45;
/// The estimate is not trusted further than this share of the load: a wider gap between tested loads is halved.
const WIDE: f64 = 0.15;
/// A balance with a larger standard error does not tell how many replications a verdict needs.
const VAGUE: f64 = 0.05;

/// The requirements for a search.
#[derive(Clone, Copy, Debug)]
pub struct Requirements {
    /// The desired width of the interval, as a share of the load.
    pub within: f64,
    /// The initial number of replications of a load.
    pub first: u32,
    /// The maximum number of replications of a load.
    pub most: u32,
    /// The probability that any of the tests is wrong.
    pub error: f64,
    /// The range of loads.
    pub range: (f64, f64),
}

/// A test of a load with this total number of replications, whose verdict may be wrong with this probability.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Test {
    pub load: f64,
    pub replications: u32,
    pub error: f64,
}

impl Requirements {
    /// A load that begins with the fewest replications.
    pub fn candidate(&self, load: f64, side: Option<Side>) -> Candidate {
        let need = self.first;
        Candidate { load, side, need }
    }
}

/// A load that was tested.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Tried {
    pub load: f64,
    pub verdict: Verdict,
    pub reading: Reading,
}

/// The probability that a verdict is wrong, for a load and a test by their numbers. The shares add up to at
/// most 1.
fn share(load: usize, look: usize) -> f64 {
    let of_load = match load {
        0 | 1 => 0.35,
        2 | 3 => 0.07,
        _ => 0.02,
    };
    of_load * ERROR_SHARE_BY_TEST[look]
}

/// Tests loads until the capacity lies between two that are as close as requested, or as the noise allows.
///
/// `measure` runs all given tests, and returns the results.
pub fn find<E>(
    wanted: &Requirements,
    seen: &[Reading],
    mut measure: impl FnMut(&[Test]) -> Result<Vec<(Verdict, Reading)>, E>,
) -> Result<Vec<Tried>, E> {
    let mut tried: Vec<Tried> = Vec::new();
    // Grows if a load could not be distinguished from the target.
    let mut caution = [1.0, 1.0];
    while tried.len() < MAX_LOADS {
        let mut next = candidates(wanted, seen, &tried, caution);
        if next.is_empty() || tried.len() >= MAX_TRUSTED {
            let lowest = lowest(wanted, &tried).filter(|_| next.is_empty());
            let blind = higher(wanted, &tried)
                .or(lowest)
                .or_else(|| halved(wanted, &tried));
            next = blind.map_or(next, |blind| vec![blind]);
        }
        let next = &next[..next.len().min(MAX_LOADS - tried.len())];
        if next.is_empty() {
            break;
        }
        let number = tried.len();
        let tested = test(wanted, next, number, &mut measure)?;
        for (next, one) in next.iter().zip(&tested) {
            if let (Verdict::Unclear, Some(side)) = (one.verdict, next.side) {
                caution[usize::from(side == Side::Above)] *= 1.4;
            }
        }
        tried.extend(tested);
    }
    Ok(tried)
}

/// A load that is to be tested.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Candidate {
    load: f64,
    /// Where it is expected.
    side: Option<Side>,
    /// The number of replications that nearly certainly distinguish it from the target.
    need: u32,
}

fn candidates(
    wanted: &Requirements,
    seen: &[Reading],
    tried: &[Tried],
    caution: [f64; 2],
) -> Vec<Candidate> {
    let (low, high) = bracket(tried.iter().map(|t| (t.load, t.verdict)));
    let is_narrow = |(low, high): (f64, f64)| high - low <= wanted.within * low;
    if low.zip(high).is_some_and(is_narrow) {
        return Vec::new();
    }
    let is_refuted = |seen: &Reading| {
        if seen.balance < 0.0 {
            low.is_some_and(|low| seen.load <= low)
        } else {
            high.is_some_and(|high| seen.load >= high)
        }
    };
    let all: Vec<Reading> = (seen.iter().copied())
        .filter(|seen| !is_refuted(seen))
        .chain(tried.iter().map(|tried| tried.reading))
        .collect();
    let is_new = |next: &Candidate| {
        let other = |tried: &Tried| tried.load != next.load;
        next.load > 0.0 && tried.iter().all(other)
    };
    let zero = match zero_crossing(&all) {
        Ok(zero) => zero,
        Err(side) => {
            let next = beyond(wanted, &all, side, tried.len());
            return next.filter(is_new).into_iter().collect();
        }
    };
    let resolution =
        (CLEAR_ERRORS * zero.deviation / f64::from(wanted.most).sqrt()).min(WIDE * zero.load);
    let reach = caution.map(|caution| caution * resolution.max(SIDE * wanted.within * zero.load));
    let candidate = |side: Side, load: f64, reach: f64| {
        let need = (CLEAR_ERRORS * zero.deviation / reach).powi(2).ceil() as u32;
        Candidate {
            load: rounded(load),
            side: Some(side),
            need: need.clamp(wanted.first, wanted.most),
        }
    };
    // A load is close enough if the next one would not be much closer.
    let below = low.is_none_or(|low| zero.load - low > 1.5 * reach[0]);
    let below = below.then(|| candidate(Side::Below, zero.load - reach[0], reach[0]));
    let above = high.is_none_or(|high| high - zero.load > 1.5 * reach[1]);
    let above = above.then(|| candidate(Side::Above, zero.load + reach[1], reach[1]));
    let is_inside = |next: &Candidate| {
        low.is_none_or(|low| low < next.load) && high.is_none_or(|high| next.load < high)
    };
    let both = below.into_iter().chain(above);
    both.filter(is_new).filter(is_inside).collect()
}

/// "Nothing limits the load" takes a test of the highest one: a step towards it, as long as no load misses the objectives.
fn higher(wanted: &Requirements, tried: &[Tried]) -> Option<Candidate> {
    let (_, top) = wanted.range;
    let highest = tried.iter().map(|tried| tried.load).reduce(f64::max)?;
    let is_answered = highest >= top || tried.iter().any(|t| t.verdict == Verdict::Missed);
    // If it already misses them on average, a little more is likely to be certain.
    let is_beyond = |one: &Tried| one.load == highest && one.reading.balance < 0.0;
    let is_close = tried.len() <= MAX_TRUSTED && tried.iter().any(is_beyond);
    let step = if is_close { 1.0 + WIDE } else { 2.0 };
    (!is_answered).then(|| wanted.candidate(rounded(step * highest).min(top), None))
}

/// "No load is low enough" takes a test of the lowest one.
fn lowest(wanted: &Requirements, tried: &[Tried]) -> Option<Candidate> {
    let (load, _) = wanted.range;
    let is_answered = |tried: &Tried| tried.verdict == Verdict::Met || tried.load <= load;
    (!tried.iter().any(is_answered)).then(|| wanted.candidate(load, Some(Side::Below)))
}

/// The middle of the widest gap between the tested loads around the capacity, if it is wide.
fn halved(wanted: &Requirements, tried: &[Tried]) -> Option<Candidate> {
    let (low, high) = bracket(tried.iter().map(|t| (t.load, t.verdict)));
    let around = low.unwrap_or(0.0)..=high?;
    let mut loads: Vec<f64> = tried.iter().map(|tried| tried.load).collect();
    loads.retain(|load| around.contains(load));
    loads.order_by(f64::total_cmp);
    let gaps = loads.windows(2).map(|pair| (pair[0], pair[1] - pair[0]));
    let (from, gap) = gaps.max_by(|a, b| a.1.total_cmp(&b.1))?;
    let is_wide = gap > WIDE.max(wanted.within) * around.end();
    is_wide.then(|| wanted.candidate(rounded(from + gap / 2.0), None))
}

/// If all loads are on one side: the furthest one, then others beyond it, at increasing distances.
fn beyond(wanted: &Requirements, all: &[Reading], side: Side, tried: usize) -> Option<Candidate> {
    let loads = all.iter().map(|reading| reading.load);
    let (bottom, top) = wanted.range;
    let edge = match side {
        Side::Below => loads.reduce(f64::max)?,
        Side::Above => loads.reduce(f64::min)?,
    };
    let is_tested = |reading: &Reading| reading.load == edge && reading.runs >= wanted.first;
    let step = (1.0 + 4.0 * wanted.within).powi(tried.max(1) as i32);
    let load = match (all.iter().any(is_tested), side) {
        (false, _) => edge,
        (true, Side::Below) => rounded(edge * step).min(top.max(edge)),
        (true, Side::Above) => rounded(edge / step).max(bottom.min(edge)),
    };
    Some(wanted.candidate(load, Some(side)))
}

/// Runs more and more replications of some loads until their verdicts are certain, or the maximum is reached.
/// `number` is that of the first one among all loads.
pub fn test<E>(
    wanted: &Requirements,
    loads: &[Candidate],
    number: usize,
    measure: &mut impl FnMut(&[Test]) -> Result<Vec<(Verdict, Reading)>, E>,
) -> Result<Vec<Tried>, E> {
    // Most loads need fewer replications than those that make a verdict nearly certain.
    let first = |next: &Candidate| (next.need / 2).clamp(wanted.first, wanted.most);
    let mut open = Vec::from_iter(loads.iter().map(first).enumerate());
    let mut tried = SortedMap::new();
    for look in 0..MAX_TESTS_PER_LOAD {
        if open.is_empty() {
            break;
        }
        let tests = open.iter().map(|&(at, replications)| Test {
            load: loads[at].load,
            replications,
            error: wanted.error * share(number + at, look),
        });
        let found = measure(&Vec::from_iter(tests))?;
        for ((at, _), (verdict, reading)) in std::mem::take(&mut open).into_iter().zip(found) {
            let Candidate { load, side, .. } = loads[at];
            if verdict == Verdict::Unclear {
                let last_error = wanted.error * share(number + at, MAX_TESTS_PER_LOAD - 1);
                let may_be_met = -libm::log(last_error) * reading.least_runs <= wanted.most.into();
                let count = more(wanted, &reading, may_be_met, look, side);
                open.extend(count.map(|count| (at, count)));
            }
            tried.insert(
                at,
                Tried {
                    load,
                    verdict,
                    reading,
                },
            );
        }
    }
    Ok(tried.into_values().collect())
}

/// The next number of replications for a load; `None` if no allowed number would lead to a verdict.
fn more(
    wanted: &Requirements,
    reading: &Reading,
    may_be_met: bool,
    look: usize,
    side: Option<Side>,
) -> Option<u32> {
    if reading.runs >= wanted.most {
        return None;
    }
    let is_on_its_side = side.is_none_or(|side| (reading.balance >= 0.0) == (side == Side::Below));
    let need = CLEAR_ERRORS * CLEAR_ERRORS * reading.variance / (reading.balance * reading.balance);
    // It is too good to be missed, and has too few requests to be met.
    if reading.balance > 0.0 && need <= f64::from(reading.runs) && !may_be_met {
        return None;
    }
    let is_vague = reading.variance > VAGUE * VAGUE * f64::from(reading.runs);
    if !is_vague && (!is_on_its_side || need > 2.0 * f64::from(wanted.most)) {
        return None;
    }
    let last = look + 2 >= MAX_TESTS_PER_LOAD;
    let least = reading.runs + (reading.runs / 2).max(2);
    if last || need > 0.7 * f64::from(wanted.most) {
        Some(wanted.most)
    } else {
        Some((need as u32).max(least).min(wanted.most))
    }
}
