//! Finds two loads between which the capacity certainly lies.
//!
//! They are chosen from an estimate of the capacity: on either side at the distance of the requested precision,
//! or as far away as needed to distinguish them from the target despite the noise, with the maximum number of
//! replications. Each is tested with more and more replications until the objectives are certainly met or
//! missed. The error of all tests together is 5 %. The first two loads get most of it, as they are nearly
//! always the last ones (a weighted Bonferroni correction).

use super::judge::Verdict;
use super::turn::{Reading, Side, turn};
use crate::search::rounded;

/// The maximum number of tested loads.
pub(super) const MOST_LOADS: usize = 12;
/// The maximum number of tests of a load; the last one uses all replications.
const LOOKS: usize = 3;
/// How the error of a load is divided among its tests: those with few replications must be very certain.
const BY_LOOK: [f64; LOOKS] = [0.2, 0.3, 0.5];
/// A load whose balance is this many standard errors from zero is nearly always distinguished from the target.
const TOLD: f64 = 3.3;
/// The share of the requested interval on either side.
const SIDE: f64 = 0.45;

/// The requirements for a search.
#[derive(Clone, Copy, Debug)]
pub(super) struct Requirements {
    /// The desired width of the interval, as a share of the load.
    pub(super) within: f64,
    /// The initial number of replications of a load.
    pub(super) first: u32,
    /// The maximum number of replications of a load.
    pub(super) most: u32,
    /// The probability that any of the tests is wrong.
    pub(super) error: f64,
    /// The range of loads.
    pub(super) range: (f64, f64),
}

/// A test of a load with this total number of replications, whose verdict may be wrong with this probability.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Test {
    pub(super) load: f64,
    pub(super) replications: u32,
    pub(super) error: f64,
}

/// A load that was tested.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Tried {
    pub(super) load: f64,
    pub(super) verdict: Verdict,
    pub(super) reading: Reading,
}

/// The highest load that meets the objectives, below all that miss them, and the lowest that misses them.
pub(super) fn bracket(tried: &[(f64, Verdict)]) -> (Option<f64>, Option<f64>) {
    let of = |wanted: Verdict| {
        let loads = tried.iter().filter(move |(_, verdict)| *verdict == wanted);
        loads.map(|(load, _)| *load)
    };
    let high = of(Verdict::Missed).reduce(f64::min);
    let below = of(Verdict::Met).filter(|load| high.is_none_or(|high| *load < high));
    (below.reduce(f64::max), high)
}

/// The probability that a verdict is wrong, for a load and a test by their numbers. The shares add up to at
/// most 1.
fn share(load: usize, look: usize) -> f64 {
    let of_load = match load {
        0 | 1 => 0.35,
        2 | 3 => 0.07,
        _ => 0.02,
    };
    of_load * BY_LOOK[look]
}

/// Tests loads until the capacity lies between two that are as close as requested, or as the noise allows.
///
/// `measure` runs all given tests, and returns the results.
pub(super) fn find<E>(
    wanted: &Requirements,
    seen: &[Reading],
    mut measure: impl FnMut(&[Test]) -> Result<Vec<(Verdict, Reading)>, E>,
) -> Result<Vec<Tried>, E> {
    let mut tried: Vec<Tried> = Vec::new();
    // Grows if a load could not be distinguished from the target.
    let mut caution = [1.0, 1.0];
    while tried.len() < MOST_LOADS {
        let mut next = candidates(wanted, seen, &tried, caution);
        if next.is_empty() {
            next.extend(lowest(wanted, &tried));
        }
        let next = &next[..next.len().min(MOST_LOADS - tried.len())];
        if next.is_empty() {
            break;
        }
        let number = tried.len();
        let tested = test(wanted, next, number, &mut measure)?;
        for (next, one) in next.iter().zip(&tested) {
            if one.verdict == Verdict::Unclear {
                caution[usize::from(next.side == Side::Above)] *= 1.4;
            }
        }
        tried.extend(tested);
    }
    Ok(tried)
}

/// A load that is to be tested.
#[derive(Clone, Copy, PartialEq, Debug)]
struct Candidate {
    load: f64,
    side: Side,
    /// The number of replications that nearly certainly distinguish it from the target.
    need: u32,
}

fn candidates(
    wanted: &Requirements,
    seen: &[Reading],
    tried: &[Tried],
    caution: [f64; 2],
) -> Vec<Candidate> {
    let verdicts: Vec<(f64, Verdict)> = tried.iter().map(|t| (t.load, t.verdict)).collect();
    let (low, high) = bracket(&verdicts);
    let is_narrow = |(low, high): (f64, f64)| high - low <= wanted.within * low;
    if low.zip(high).is_some_and(is_narrow) {
        return Vec::new();
    }
    let all: Vec<Reading> = (seen.iter().copied())
        .chain(tried.iter().map(|tried| tried.reading))
        .collect();
    let is_new = |next: &Candidate| {
        let other = |tried: &Tried| tried.load != next.load;
        next.load > 0.0 && tried.iter().all(other)
    };
    let turn = match turn(&all) {
        Ok(turn) => turn,
        Err(side) => {
            let next = beyond(wanted, &all, side, tried.len());
            return next.filter(is_new).into_iter().collect();
        }
    };
    let told = TOLD * turn.blur / f64::from(wanted.most).sqrt();
    let reach = caution.map(|caution| caution * told.max(SIDE * wanted.within * turn.load));
    let candidate = |side: Side, load: f64, reach: f64| {
        let need = (TOLD * turn.blur / reach).powi(2).ceil() as u32;
        Candidate {
            load: rounded(load),
            side,
            need: need.clamp(wanted.first, wanted.most),
        }
    };
    let below = candidate(Side::Below, turn.load - reach[0], reach[0]);
    let above = candidate(Side::Above, turn.load + reach[1], reach[1]);
    // A load is close enough if the next one would not be much closer.
    let is_far = [
        low.is_none_or(|low| turn.load - low > 1.5 * reach[0]),
        high.is_none_or(|high| high - turn.load > 1.5 * reach[1]),
    ];
    let is_inside = |next: &Candidate| {
        low.is_none_or(|low| low < next.load) && high.is_none_or(|high| next.load < high)
    };
    [below, above]
        .into_iter()
        .zip(is_far)
        .filter(|(next, is_far)| *is_far && is_new(next) && is_inside(next))
        .map(|(next, _)| next)
        .collect()
}

/// "No load is low enough" takes a test of the lowest one.
fn lowest(wanted: &Requirements, tried: &[Tried]) -> Option<Candidate> {
    let (load, _) = wanted.range;
    let is_answered = |tried: &Tried| tried.verdict == Verdict::Met || tried.load <= load;
    (!tried.iter().any(is_answered)).then_some(Candidate {
        load,
        side: Side::Below,
        need: wanted.first,
    })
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
    Some(Candidate {
        load,
        side,
        need: wanted.first,
    })
}

/// Runs more and more replications of some loads until their verdicts are certain, or the maximum is reached.
/// `first` is the number of the first one among all loads.
fn test<E>(
    wanted: &Requirements,
    loads: &[Candidate],
    number: usize,
    measure: &mut impl FnMut(&[Test]) -> Result<Vec<(Verdict, Reading)>, E>,
) -> Result<Vec<Tried>, E> {
    // Most loads need fewer replications than those that make a verdict nearly certain.
    let mut goals: Vec<Option<u32>> = (loads.iter())
        .map(|next| Some((next.need / 2).clamp(wanted.first, wanted.most)))
        .collect();
    let mut tried: Vec<Option<Tried>> = vec![None; loads.len()];
    for look in 0..LOOKS {
        let open: Vec<usize> = (0..loads.len()).filter(|at| goals[*at].is_some()).collect();
        let tests: Vec<Test> = open
            .iter()
            .map(|at| Test {
                load: loads[*at].load,
                replications: goals[*at].unwrap_or(wanted.most),
                error: wanted.error * share(number + at, look),
            })
            .collect();
        if tests.is_empty() {
            break;
        }
        for (at, (test, (verdict, reading))) in
            open.into_iter().zip(tests.iter().zip(measure(&tests)?))
        {
            tried[at] = Some(Tried {
                load: test.load,
                verdict,
                reading,
            });
            goals[at] = match verdict {
                Verdict::Unclear => more(wanted, &reading, look, loads[at].side),
                _ => None,
            };
        }
    }
    Ok(tried.into_iter().flatten().collect())
}

/// The next number of replications for a load; `None` if no allowed number would lead to a verdict.
fn more(wanted: &Requirements, reading: &Reading, look: usize, side: Side) -> Option<u32> {
    if reading.runs >= wanted.most {
        return None;
    }
    let is_on_its_side = (reading.balance >= 0.0) == (side == Side::Below);
    let need = TOLD * TOLD * reading.variance / (reading.balance * reading.balance);
    if !is_on_its_side || need > 2.0 * f64::from(wanted.most) {
        return None;
    }
    let last = look + 2 >= LOOKS;
    let least = reading.runs + (reading.runs / 2).max(2);
    match last || need > 0.7 * f64::from(wanted.most) {
        true => Some(wanted.most),
        false => Some((need as u32).max(least).min(wanted.most)),
    }
}

#[cfg(test)]
mod tests {
    use super::super::rough::{Effort, RoughResult, look_around};
    use super::*;
    use rand_xoshiro::Xoshiro256PlusPlus;
    use rand_xoshiro::rand_core::{Rng, SeedableRng};
    use stats::Summary;
    use std::convert::Infallible;

    /// The p99 of M/M/1 with 1000/s is ln(100)/(1000 - load) seconds: 20 ms at 769.74/s. Each replication has a
    /// random error, part of which all loads share.
    struct Queue {
        noise: f64,
        seed: u64,
        runs: u32,
    }

    const CAPACITY: f64 = 769.741;
    const TARGET: f64 = 20.0;

    impl Queue {
        fn normal(&self, keys: [u64; 2]) -> f64 {
            let key = keys[0].wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ keys[1].rotate_left(32);
            let mut random = Xoshiro256PlusPlus::seed_from_u64(key ^ (self.seed << 48));
            // Twelve uniform draws have variance 1.
            let uniform = |_| (random.next_u64() >> 11) as f64 / (1u64 << 53) as f64;
            (0..12).map(uniform).sum::<f64>() - 6.0
        }

        fn p99(&self, load: f64, replication: u32) -> f64 {
            let mean = 4605.17 / (1000.0 - load.min(990.0));
            let shared = self.normal([1, replication.into()]);
            let own = self.normal([load.to_bits(), replication.into()]);
            mean * (1.0 + self.noise * (0.8 * shared + 0.6 * own))
        }

        fn reading(&mut self, load: f64, replications: std::ops::Range<u32>) -> (Summary, Reading) {
            let runs = replications.len() as u32;
            self.runs += runs;
            let balance = |value: f64| (TARGET - value) / (TARGET + value);
            let values: Summary = replications.clone().map(|r| self.p99(load, r)).collect();
            let each: Summary = replications.map(|r| balance(self.p99(load, r))).collect();
            let reading = Reading {
                load,
                balance: balance(values.mean().unwrap()),
                variance: each.variance().unwrap_or(0.0),
                runs,
            };
            (values, reading)
        }

        fn find(&mut self, first: f64) -> (f64, f64) {
            let (range, mut number) = ((1.0, 1e5), 1 << 20);
            let seen = look_around(first, range, 0.02, |load, how| {
                number += 2;
                let runs = if how == Effort::Short { 1 } else { 2 };
                Ok::<_, Infallible>(RoughResult {
                    reading: self.reading(load, number..number + runs).1,
                    busiest: (load / 1000.0).min(1.0),
                    served: (1000.0 / load).min(1.0),
                    whole: true,
                })
            });
            let wanted = Requirements {
                within: 0.02,
                first: 8,
                most: 64,
                error: 0.05,
                range,
            };
            let measure = |tests: &[Test]| {
                let judged = tests.iter().map(|test| {
                    let (values, reading) = self.reading(test.load, 0..test.replications);
                    let interval = values.interval(1.0 - 2.0 * test.error).unwrap();
                    let verdict = match (interval.low <= TARGET, interval.high <= TARGET) {
                        (true, true) => Verdict::Met,
                        (false, false) => Verdict::Missed,
                        _ => Verdict::Unclear,
                    };
                    (verdict, reading)
                });
                Ok::<_, Infallible>(judged.collect())
            };
            let Ok(tried) = find(&wanted, &seen.unwrap_or_default(), measure);
            let verdicts: Vec<_> = tried.iter().map(|t| (t.load, t.verdict)).collect();
            let (low, high) = bracket(&verdicts);
            (low.unwrap(), high.unwrap())
        }
    }

    /// At most one search in twenty may be wrong, whatever the noise. With hardly any noise, it takes little
    /// more than one test on either side.
    #[test]
    fn the_capacity_lies_between_in_nineteen_of_twenty_searches() {
        const SEARCHES: u64 = 300;
        for (noise, width, runs) in [
            (0.002, 0.02, 32.0),
            (0.03, 0.025, 110.0),
            (0.1, 0.06, 330.0),
        ] {
            let (mut wrong, mut widths, mut all) = (0, 0.0, 0);
            for seed in 1..=SEARCHES {
                let mut queue = Queue {
                    noise,
                    seed,
                    runs: 0,
                };
                let (low, high) = queue.find([100.0, 800.0, 3000.0][seed as usize % 3]);
                wrong += u32::from(CAPACITY < low || high < CAPACITY);
                widths += (high - low) / low / SEARCHES as f64;
                all += queue.runs;
            }
            let mean = f64::from(all) / SEARCHES as f64;
            assert!(wrong <= SEARCHES as u32 / 20, "{noise}: {wrong} wrong");
            assert!(widths <= width, "{noise}: {widths} wide");
            assert!(mean <= runs, "{noise}: {mean} runs");
        }
    }
}
