//! Tests of `metrics::histogram`.

use metrics::histogram::*;
use system::notation::normal_below;

/// The times that buckets with these bounds in milliseconds give of a lognormal distribution.
fn of(median: f64, sigma: f64, bounds: &[f64]) -> Times {
    let bounds = [&[0.0], bounds, &[f64::INFINITY]].concat();
    let share = |ms: f64| normal_below(libm::log(ms / median) / sigma);
    let bucket = |pair: &[f64]| Bucket {
        low: pair[0] * 1e6,
        high: pair[1] * 1e6,
        count: (10_000.0 * (share(pair[1]) - share(pair[0]))).round(),
    };
    let mean = 1e6 * median * libm::exp(sigma * sigma / 2.0);
    Times::new(Some(mean), bounds.windows(2).map(bucket).collect()).unwrap()
}

#[test]
fn coarse_buckets_and_the_mean_give_the_quantiles() {
    for (median, sigma) in [(3.0, 0.8), (30.0, 0.3), (12.0, 1.2)] {
        let times = of(
            median,
            sigma,
            &[5.0, 10.0, 25.0, 50.0, 75.0, 100.0, 250.0, 500.0],
        );
        let p95 = median * libm::exp(1.645 * sigma);
        let errors = [times.samples[200] / median, times.samples[380] / p95]
            .map(|it| (it / 1e6 - 1.0).abs());
        assert!(
            times.has_spread && errors.iter().all(|error| *error < 0.08),
            "{median}: {errors:?}"
        );
    }
}

#[test]
fn one_wide_bucket_shows_no_spread_and_keeps_the_mean() {
    // Interpolation would give 50 ms.
    let times = of(2.0, 0.5, &[100.0, 200.0]);
    assert!(!times.has_spread && (times.samples[200] / 2e6 - 1.0).abs() < 0.05);
}
