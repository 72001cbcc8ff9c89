//! Whether intervals hold the truth as often as they say, where the truth is known: the single-server
//! queue M/M/1, by Lindley's recursion, without any of the simulator.
//!
//! Time in the system in M/M/1 with service rate 1 and load ρ is exponential with mean 1/(1 - ρ)
//! (Kleinrock, *Queueing Systems* 1, 3.2). The counts are those of a fixed seed; the bounds allow three
//! standard errors of 400 studies, 3.3 %, around what is claimed.

use proptest::prelude::*;
use stormglass_stats::{BATCHES, FINER, Paired, Summary, WithinRun, next_check, sections};

const STUDIES: u32 = 400;

/// SplitMix64 (Steele, Lea and Flood 2014), which is enough for a queue.
struct Chance(u64);

impl Chance {
    fn exponential(&mut self, mean: f64) -> f64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (self.0 ^ self.0 >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ z >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        let uniform = (((z ^ z >> 31) >> 11) as f64 + 0.5) / (1u64 << 53) as f64;
        -mean * libm::log(uniform)
    }
}

/// Times in the system of customers, from the steady state on (Lindley 1952): the one of the next is
/// what is left of mine when it comes, and its service.
fn queue(chance: &mut Chance, load: f64, customers: usize) -> impl Iterator<Item = f64> {
    let mut time = chance.exponential(1.0 / (1.0 - load));
    (0..customers).map(move |_| {
        let now = time;
        let wait = (now - chance.exponential(1.0 / load)).max(0.0);
        time = wait + chance.exponential(1.0);
        now
    })
}

fn mean(values: impl Iterator<Item = f64>) -> f64 {
    let summary: Summary = values.collect();
    summary.mean().unwrap()
}

/// The share of studies for which `holds`.
fn share(mut holds: impl FnMut(&mut Chance) -> bool) -> f64 {
    let mut chance = Chance(1);
    let held = (0..STUDIES).filter(|_| holds(&mut chance)).count();
    held as f64 / f64::from(STUDIES)
}

#[test]
fn the_interval_across_replications() {
    let covered = share(|chance| {
        let all: Summary = (0..10).map(|_| mean(queue(chance, 0.5, 1000))).collect();
        let interval = all.interval(0.95).unwrap();
        (interval.low..=interval.high).contains(&2.0)
    });
    assert!((0.917..=0.983).contains(&covered), "{covered}");
}

/// The second queue has the same arrivals and demands, a tenth of the demands shorter.
#[test]
fn the_paired_difference() {
    let truth = 0.9 / (1.0 - 0.45) - 2.0;
    let covered = share(|chance| {
        let pairs: Paired = (0..10)
            .map(|_| {
                let (mut first, mut second) = (Summary::new(), Summary::new());
                let (mut a, mut b) = (0.0f64, 0.0f64);
                for customer in 0..1200 {
                    let (gap, demand) = (chance.exponential(2.0), chance.exponential(1.0));
                    a = (a - gap).max(0.0) + demand;
                    b = (b - gap).max(0.0) + 0.9 * demand;
                    if customer >= 200 {
                        first.add(a);
                        second.add(b);
                    }
                }
                (first.mean().unwrap(), second.mean().unwrap())
            })
            .collect();
        assert!(pairs.variance_ratio().unwrap() > 3.0);
        let interval = pairs.difference().interval(0.95).unwrap();
        (interval.low..=interval.high).contains(&truth)
    });
    assert!((0.917..=0.983).contains(&covered), "{covered}");
}

/// One run. Batches of a queue's times are skewed, so that a few percent are lost below some 10,000
/// customers. docs/accuracy.md has the calibration of the whole program.
#[test]
fn the_interval_within_a_run() {
    let mut relied = 0;
    let covered = share(|chance| {
        let series: Vec<f64> = queue(chance, 0.5, 20_000).collect();
        let (mean, within) = batch_means(&series, 0.95).unwrap();
        relied += u32::from(within.reliable);
        (mean - 2.0).abs() <= within.half_width
    });
    assert!((0.917..=0.983).contains(&covered), "{covered}");
    assert!(relied > STUDIES * 9 / 10, "long enough: {relied}");
}

/// At load 0.9 two thousand customers are a few busy periods: it must be said.
#[test]
fn a_run_that_is_too_short_is_not_relied_upon() {
    let relied = share(|chance| {
        let series: Vec<f64> = queue(chance, 0.9, 2000).collect();
        batch_means(&series, 0.95).unwrap().1.reliable
    });
    assert!(relied < 0.02, "{relied}");
}

/// From 8 replications on, until the half-width is 5 % of the mean: about 30.
#[test]
fn the_interval_at_which_a_sequence_stops() {
    let mut looks = 0;
    let covered = share(|chance| {
        let mut all = Summary::new();
        let mut goal = 8;
        loop {
            while all.count() < u64::from(goal) {
                all.add(mean(queue(chance, 0.5, 1000)));
            }
            looks += 1;
            let half = all.half_width(0.95).unwrap();
            match next_check(half, 0.05 * all.mean().unwrap(), goal) {
                Some(next) => goal = next,
                None => break (all.mean().unwrap() - 2.0).abs() <= half,
            }
        }
    });
    assert!(looks > 2 * STUDIES, "it goes on: {looks} looks");
    assert!((0.90..=0.983).contains(&covered), "{covered}");
}

/// The mean of a series and its interval at `confidence` (0.95), by means of batches; `None` when
/// there are fewer than `BATCHES · FINER` observations, or one is not finite.
///
/// The batches are as long as allows for [`BATCHES`] of them, up to twice as many; what is left over is cut off
/// the front. See [`sections`] for the interval.
fn batch_means(series: &[f64], confidence: f64) -> Option<(f64, WithinRun)> {
    if series.len() < BATCHES * FINER {
        return None;
    }
    let finest = series.len() / (BATCHES * FINER);
    let fine = means(series, finest);
    let coarse = means(&fine, fine.len() / BATCHES);
    let mean = coarse.iter().sum::<f64>() / coarse.len() as f64;
    let within = sections(mean, &coarse, &fine, confidence)?;
    Some((mean, within))
}

/// The means of batches of `size` values; the remainder is cut off the front.
fn means(series: &[f64], size: usize) -> Vec<f64> {
    let over = series.len() % size;
    let batches = series[over..].chunks_exact(size);
    batches
        .map(|b| b.iter().sum::<f64>() / size as f64)
        .collect()
}

#[test]
fn a_drifting_series_is_not_relied_upon() {
    let drifting: Vec<f64> = (0..1000).map(f64::from).collect();
    assert!(!batch_means(&drifting, 0.95).unwrap().1.reliable);
    let alternating: Vec<f64> = (0..1000).map(|i| f64::from(i % 2)).collect();
    let (mean, within) = batch_means(&alternating, 0.95).unwrap();
    assert!(within.reliable && (mean - 0.5).abs() < 0.05);
    assert_eq!(batch_means(&drifting[..79], 0.95), None);
}

proptest! {
    #[test]
    fn scale_and_shift_go_through(values in prop::collection::vec(0..1000i32, 80..400)) {
        let plain: Vec<f64> = values.iter().map(|v| f64::from(*v)).collect();
        let moved: Vec<f64> = plain.iter().map(|v| 4.0 * v + 1024.0).collect();
        let (mean, within) = batch_means(&plain, 0.95).unwrap();
        let (other, scaled) = batch_means(&moved, 0.95).unwrap();
        prop_assert!((other - (4.0 * mean + 1024.0)).abs() < 1e-6);
        prop_assert!((scaled.half_width - 4.0 * within.half_width).abs() < 1e-6);
        prop_assert!((BATCHES..2 * BATCHES).contains(&within.batches));
    }
}
