//! Durations from their mean and their buckets. The mean is exact. Buckets are often coarse, so they give only the shape.

use sorted::Order;
use system::notation::normal_below;

/// The number of durations that stand for all.
const SAMPLES: usize = 400;
/// The spread of the logarithms where buckets do not show it.
const USUAL_SIGMA: f64 = 0.5;
/// A bucket is taken apart into so many.
const PARTS: u32 = 16;

/// The requests that took more than `low` nanoseconds, and at most `high`.
#[derive(Clone, Copy)]
pub struct Bucket {
    pub low: f64,
    pub high: f64,
    pub count: f64,
}

/// Durations in nanoseconds.
#[derive(Clone)]
pub struct Times {
    pub(super) mean: f64,
    /// Sorted, at even quantiles, with that mean.
    pub samples: Vec<f64>,
    /// Whether buckets show the spread.
    pub has_spread: bool,
}

impl Times {
    /// Within each bucket, durations lie as in the lognormal distribution with their mean that explains the buckets best.
    pub fn new(mean: Option<f64>, mut buckets: Vec<Bucket>) -> Option<Self> {
        buckets.retain(|bucket| bucket.count > 1e-9 && bucket.high > bucket.low);
        let count: f64 = buckets.iter().map(|bucket| bucket.count).sum();
        let middle = |it: &Bucket| {
            it.count / count
                * if it.high.is_finite() {
                    f64::midpoint(it.low, it.high)
                } else {
                    1.5 * it.low
                }
        };
        let of_buckets = (count > 0.0).then(|| buckets.iter().map(middle).sum());
        let mean = mean.or(of_buckets)?.clamp(1e3, 1e13);
        let has_spread = buckets
            .iter()
            .any(|it| it.count < 0.95 * count || it.high < 3.0 * it.low)
            && count >= 8.0;
        if !has_spread {
            buckets = vec![Bucket {
                low: 0.0,
                high: f64::INFINITY,
                count: 1.0,
            }];
        }
        let sigma = sigma(mean, &buckets);
        let mu = libm::log(mean) - sigma * sigma / 2.0;
        let mut points = Vec::from_iter(buckets.iter().flat_map(|bucket| parts(bucket, mu, sigma)));
        points.order_by(|(a, _), (b, _)| a.total_cmp(b));
        let all: f64 = points.iter().map(|(_, weight)| weight).sum();
        let (mut samples, mut seen) = (Vec::new(), 0.0);
        for (time, weight) in points {
            seen += weight / all * SAMPLES as f64;
            samples.resize(seen.round() as usize, time);
        }
        let factor = mean / self::mean(&samples);
        samples.iter_mut().for_each(|time| *time *= factor);
        Some(Self {
            mean,
            samples,
            has_spread,
        })
    }

    pub(super) fn variance(&self) -> f64 {
        variance(&self.samples)
    }

    /// Durations of the same shape, with another mean and ratio of the standard deviation to it.
    pub(super) fn reshaped(&self, mean: f64, spread: f64) -> Vec<u64> {
        let of = |spread: f64| libm::log1p(spread * spread).sqrt();
        let power = (of(spread) / of(self.variance().sqrt() / self.mean).max(1e-3)).min(3.0);
        let times = Vec::from_iter(
            self.samples
                .iter()
                .map(|time| libm::pow(time / self.mean, power)),
        );
        let factor = mean / self::mean(&times);
        times.iter().map(|time| (time * factor) as u64).collect()
    }
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

fn variance(values: &[f64]) -> f64 {
    let mean = mean(values);
    values
        .iter()
        .map(|value| (value - mean) * (value - mean))
        .sum::<f64>()
        / values.len() as f64
}

/// The most likely spread of the logarithms. Where the buckets leave it open, it is the usual one.
fn sigma(mean: f64, buckets: &[Bucket]) -> f64 {
    let likelihood = |sigma: f64| {
        let share = |time: f64| normal_below(libm::log(time / mean) / sigma + sigma / 2.0);
        // A few outliers must not decide.
        let of = |it: &Bucket| it.count * libm::log(share(it.high) - share(it.low) + 1e-4);
        let unusual = libm::log(sigma / USUAL_SIGMA);
        buckets.iter().map(of).sum::<f64>() - unusual * unusual
    };
    let all = (-24..=16).map(|step| USUAL_SIGMA * libm::pow(1.1, step.into()));
    let rated = all.map(|sigma| (likelihood(sigma), sigma));
    rated
        .max_by(|a, b| a.0.total_cmp(&b.0))
        .map_or(USUAL_SIGMA, |(_, sigma)| sigma)
}

/// Durations in a bucket, each with its part of the count.
fn parts(bucket: &Bucket, mu: f64, sigma: f64) -> Vec<(f64, f64)> {
    let [low, high] = [bucket.low, bucket.high].map(libm::log);
    let is_open = low.is_infinite() && high.is_infinite();
    let low = if low.is_finite() {
        low
    } else {
        (mu - 3.5 * sigma).min(high - 0.5)
    };
    let high = if high.is_finite() {
        high
    } else {
        (mu + 3.5 * sigma).max(low + 0.5)
    };
    let count = if is_open { 4 * PARTS } else { PARTS };
    let logs =
        (0..count).map(|part| low + (high - low) * (f64::from(part) + 0.5) / f64::from(count));
    // Far from the body, as among outliers, the distribution says nothing.
    let density = |log: f64| libm::exp(-0.5 * (log - mu) * (log - mu) / (sigma * sigma)) + 1e-4;
    let all: f64 = logs.clone().map(density).sum();
    logs.map(|log| (libm::exp(log), bucket.count * density(log) / all))
        .collect()
}
