//! Tests of `core::workload::keys`.

use engine::{Bits, Stream};
use stormglass_cluster::core::workload::keys::*;

fn keys(count: u32, zipf: f64) -> Keys {
    Keys::new(model::Keys { count, zipf })
}

#[test]
fn shares_follow_the_law() {
    let draws = 200_000;
    for zipf in [0.0, 0.3, 0.99, 1.0, 1.01, 2.0, 5.0] {
        for count in [1, 2, 3, 12] {
            let keys = keys(count, zipf);
            let mut bits = Stream::new(7);
            let mut seen = vec![0_u32; count as usize];
            for _ in 0..draws {
                seen[keys.draw(&mut bits) as usize] += 1;
            }
            let weights: Vec<f64> = (1..=count).map(|k| f64::from(k).powf(-zipf)).collect();
            let sum: f64 = weights.iter().sum();
            for (k, (seen, weight)) in seen.iter().zip(&weights).enumerate() {
                let share = weight / sum;
                let mean = share * f64::from(draws);
                let sd = (mean * (1.0 - share)).sqrt();
                let off = (f64::from(*seen) - mean).abs();
                assert!(
                    off <= 5.0 * sd + 1.0,
                    "zipf {zipf}, key {k} of {count}: {seen} for {mean}"
                );
            }
        }
    }
}

#[test]
fn a_quick_key_is_the_exact_one() {
    let mut bits = Stream::new(5);
    for zipf in [0.1, 0.9, 0.998, 1.0, 1.002, 1.5, 4.0] {
        for count in [3, 20_000, u32::MAX] {
            let (keys, mut quick) = (keys(count, zipf), 0);
            for _ in 0..10_000 {
                let area = keys.high + bits.open_unit() * (keys.low - keys.high);
                let Some(key) = keys.quickly(area) else {
                    continue;
                };
                let (k, x) = (f64::from(key) + 1.0, keys.inverse(area));
                assert!(libm::floor(x + 0.5) == k && k - x <= keys.close);
                quick += 1;
            }
            assert!(quick > 5_000, "zipf {zipf}, {count} keys: {quick}");
        }
    }
}

#[test]
fn at_the_edge_of_a_key_the_exact_inverse_decides() {
    for zipf in [0.1, 0.9, 0.998, 1.0, 1.002, 1.5] {
        let keys = keys(20_000, zipf);
        for k in 2..20_000 {
            let edge = f64::from(k) - keys.close.min(0.5);
            let area = keys.integral(edge);
            assert_eq!(keys.quickly(area), None, "zipf {zipf}, key {k}");
        }
    }
}

#[test]
fn no_key_is_out_of_range_however_many_there_are() {
    for zipf in [0.0, 1e-15, 0.5, 1.0, 1.0 + 1e-15, 3.0, 50.0] {
        for count in [1, 2, 1_000_000, u32::MAX] {
            let keys = keys(count, zipf);
            let mut bits = Stream::new(1);
            assert!((0..1000).all(|_| keys.draw(&mut bits) < count));
        }
    }
}

#[test]
fn among_many_keys_the_first_has_its_share() {
    // The harmonic number of a million is 14.3927.
    let keys = keys(1_000_000, 1.0);
    let mut bits = Stream::new(3);
    let draws = 100_000;
    let first = (0..draws).filter(|_| keys.draw(&mut bits) == 0).count() as f64;
    let share = 1.0 / 14.392_7;
    let sd = (f64::from(draws) * share * (1.0 - share)).sqrt();
    assert!(
        (first - f64::from(draws) * share).abs() < 5.0 * sd,
        "{first}"
    );
}
