//! Tests of `system::notation::distribution`.

use system::notation::distribution::*;

/// Samples of a distribution: its quantiles in the middle of equal steps.
fn drawn(distribution: &Distribution, count: u32) -> Vec<u64> {
    let steps = (0..count).map(|i| (f64::from(i) + 0.5) / f64::from(count));
    steps
        .map(|p| libm::exp(distribution.log_quantile(p)) as u64)
        .collect()
}

#[test]
fn samples_give_back_their_distribution() {
    let lognormal = |p50: f64, p99: f64| Lognormal {
        mu: libm::log(p50),
        sigma: libm::log(p99 / p50) / Z_99,
    };
    let exponential = Distribution::Exponential { mean: 5e6 };
    assert_eq!(
        Distribution::fit(&mut drawn(&exponential, 500)).to_string(),
        "{exponential: {mean: 5ms}}"
    );
    let skewed = Distribution::Lognormal(lognormal(2e6, 9e6));
    let Distribution::Lognormal(found) = Distribution::fit(&mut drawn(&skewed, 500)) else {
        panic!("a lognormal distribution");
    };
    let quantiles = [0.0, Z_99].map(|z| libm::exp(found.mu + z * found.sigma) / 1e6);
    assert!(
        (quantiles[0] - 2.0).abs() < 0.02 && (quantiles[1] - 9.0).abs() < 0.1,
        "{quantiles:?}"
    );
    let two = Distribution::Mixture(0.7, [lognormal(1e6, 2e6), lognormal(1e8, 2e8)]);
    let Distribution::Mixture(share, parts) = Distribution::fit(&mut drawn(&two, 500)) else {
        panic!("two kinds of request");
    };
    assert!((share - 0.7).abs() < 0.01, "{share}");
    let medians = parts.map(|part| libm::exp(part.mu) / 1e6);
    assert!(
        (medians[0] - 1.0).abs() < 0.02 && (medians[1] - 100.0).abs() < 2.0,
        "{medians:?}"
    );
}

#[test]
fn a_few_long_samples_keep_their_mean_and_make_no_longer_tail() {
    let long = [
        300, 500, 1_000, 2_000, 4_000, 9_000, 20_000, 60_000, 90_000, 130_000,
    ];
    let micros = (0..240).map(|at| 70 + at % 40).chain(long);
    let mut samples: Vec<u64> = micros.map(|time| time * 1_000).collect();
    let mean = samples.iter().sum::<u64>() as f64 / 250.0;
    let Distribution::Mixture(share, [usual, slow]) = Distribution::fit(&mut samples) else {
        panic!("two kinds of request");
    };
    assert!(((share * usual.mean() + (1.0 - share) * slow.mean()) / mean - 1.0).abs() < 1e-6);
    assert!(libm::exp(slow.mu + Z_99 * slow.sigma) < 136e6, "{slow}");
}

#[test]
fn a_few_samples_are_their_median() {
    assert_eq!(
        Distribution::fit(&mut [3_000, 1_000, 2_000]).to_string(),
        "2us"
    );
    assert_eq!(Distribution::fit(&mut []).to_string(), "0s");
}
