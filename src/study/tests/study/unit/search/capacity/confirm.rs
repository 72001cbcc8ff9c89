//! Searches in systems whose capacity is known, with made-up noise.

use measure::objectives::Verdict;
use rand_xoshiro::Xoshiro256PlusPlus;
use rand_xoshiro::rand_core::{Rng, SeedableRng};
use search::capacity::confirm::*;
use search::capacity::crossing::Reading;
use search::capacity::estimate::{Look, RoughResult, rough_search};
use stats::Summary;
use std::convert::Infallible;
use trials::threshold::bracket;

struct System {
    figure: Figure,
    seed: u64,
    runs: u32,
}

/// What a replication measures.
enum Figure {
    /// The p99 of M/M/1 with 1000/s is ln(100)/(1000 - load) seconds: 20 ms at 769.74/s. Each replication has a
    /// random error, part of which all loads share.
    P99 { noise: f64 },
    /// Lost requests: none up to 750/s, and one for each request a second above that. But one replication in 28 loses
    /// 100 more at any load, so the mean is 20 at 766/s.
    RareLosses,
}

const CAPACITY: f64 = 769.741;
const TARGET: f64 = 20.0;

impl System {
    fn normal(&self, keys: [u64; 2]) -> f64 {
        let key = keys[0].wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ keys[1].rotate_left(32);
        let mut random = Xoshiro256PlusPlus::seed_from_u64(key ^ (self.seed << 48));
        // Twelve uniform draws have variance 1.
        let uniform = |_| (random.next_u64() >> 11) as f64 / (1u64 << 53) as f64;
        (0..12).map(uniform).sum::<f64>() - 6.0
    }

    fn measure(&self, load: f64, replication: u32) -> f64 {
        let shared = self.normal([1, replication.into()]);
        let own = self.normal([load.to_bits(), replication.into()]);
        match self.figure {
            Figure::P99 { noise } => {
                4605.17 / (1000.0 - load.min(990.0)) * (1.0 + noise * (0.8 * shared + 0.6 * own))
            }
            Figure::RareLosses => (load - 750.0).max(0.0) + if shared > 1.8 { 100.0 } else { 0.0 },
        }
    }

    fn reading(&mut self, load: f64, replications: std::ops::Range<u32>) -> (Summary, Reading) {
        let runs = replications.len() as u32;
        self.runs += runs;
        let balance = |value: f64| (TARGET - value) / (TARGET + value);
        let values: Summary = replications
            .clone()
            .map(|r| self.measure(load, r))
            .collect();
        let each: Summary = replications
            .map(|r| balance(self.measure(load, r)))
            .collect();
        let reading = Reading {
            least_runs: 0.0,
            load,
            balance: balance(values.mean().unwrap()),
            variance: each.variance().unwrap_or(0.0),
            runs,
        };
        (values, reading)
    }

    fn find(&mut self, first: f64) -> Option<(f64, f64)> {
        let (range, mut number) = ((1.0, 1e5), 1 << 20);
        let seen = rough_search(first, range, 0.02, |load, how| {
            number += 2;
            let runs = if how == Look::Short { 1 } else { 2 };
            Ok::<_, Infallible>(RoughResult {
                reading: self.reading(load, number..number + runs).1,
                busiest: (load / 1000.0).min(1.0),
                served: (1000.0 / load).min(1.0),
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
        let (low, high) = bracket(tried.iter().map(|t| (t.load, t.verdict)));
        low.zip(high)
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
            let mut system = System {
                figure: Figure::P99 { noise },
                seed,
                runs: 0,
            };
            let (low, high) = system
                .find([100.0, 800.0, 3000.0][seed as usize % 3])
                .unwrap();
            wrong += u32::from(CAPACITY < low || high < CAPACITY);
            widths += (high - low) / low / SEARCHES as f64;
            all += system.runs;
        }
        let mean = f64::from(all) / SEARCHES as f64;
        assert!(wrong <= SEARCHES as u32 / 20, "{noise}: {wrong} wrong");
        assert!(widths <= width, "{noise}: {widths} wide");
        assert!(mean <= runs, "{noise}: {mean} runs");
    }
}

/// They make a few replications look as if no load were low enough. With up to four of them in 64 replications, a low load
/// meets the target even at the strictest level: 6.25 + 3.45 standard errors of 3.05 are less than 20.
#[test]
fn rare_losses_do_not_hide_the_capacity() {
    for seed in 1..=300 {
        let mut system = System {
            figure: Figure::RareLosses,
            seed,
            runs: 0,
        };
        let losses = (0..64).filter(|r| system.measure(1.0, *r) > 0.0).count();
        let found = system.find([100.0, 800.0, 3000.0][seed as usize % 3]);
        let is_near = found.is_some_and(|(low, high)| low > 0.7 * 766.0 && high < 1.3 * 766.0);
        assert!(is_near || losses > 4, "seed {seed}: {found:?}");
    }
}

/// The first load may be wrong with a probability of 0.05 × 0.35 × 0.5, and -ln of that is 4.74.
#[test]
fn a_load_with_too_few_requests_for_a_verdict_gets_no_more_replications() {
    let wanted = Requirements {
        within: 0.02,
        first: 4,
        most: 32,
        error: 0.05,
        range: (1.0, 1e5),
    };
    let replications = |least_runs| {
        let mut measure = |tests: &[Test]| {
            let (load, runs) = (tests[0].load, tests[0].replications);
            let reading = Reading {
                load,
                balance: 0.5,
                variance: 0.0,
                runs,
                least_runs,
            };
            Ok::<_, Infallible>(vec![(Verdict::Unclear, reading)])
        };
        let Ok(tried) = test(&wanted, &[wanted.candidate(10.0, None)], 0, &mut measure);
        tried[0].reading.runs
    };
    assert_eq!([6.7, 6.8].map(replications), [32, 4]);
}
