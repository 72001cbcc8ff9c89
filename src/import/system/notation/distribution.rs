//! Fits a simple distribution to measured durations.

use super::numbers::duration;
use sorted::Order;
use std::fmt::{Display, Formatter, Result as Formatted};

/// A distribution of the model language. Times are nanoseconds.
#[derive(Clone, PartialEq, Debug)]
pub enum Distribution {
    Constant(f64),
    Exponential {
        mean: f64,
    },
    Lognormal(Lognormal),
    /// Two kinds of request, with the share of the first.
    Mixture(f64, [Lognormal; 2]),
}

/// By the mean and the standard deviation of the logarithm.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lognormal {
    pub mu: f64,
    pub sigma: f64,
}

/// 99 % of a normal distribution are below this many standard deviations.
pub const Z_99: f64 = 2.326_347_874_040_841;
/// Most formats have microseconds: shorter times are 0.
const MIN_NS: u64 = 1_000;
/// With fewer samples, no shape can be seen.
const FEW: usize = 8;
/// A distribution fits if its quantiles differ by less than this on average (as a logarithmic ratio).
const CLOSE: f64 = 0.05;

impl Distribution {
    /// The simplest distribution with the quantiles of the samples, which are sorted. It has their mean, on which
    /// utilization depends, and no tail far beyond the longest.
    pub fn fit(samples: &mut [u64]) -> Self {
        samples.order();
        let count = samples.len();
        let Some(longest) = samples
            .last()
            .map(|longest| *longest as f64 * (1.0 + 10.0 / count as f64))
        else {
            return Self::Constant(0.0);
        };
        if count < FEW {
            return Self::Constant(samples[count / 2] as f64);
        }
        let mean = samples.iter().map(|ns| *ns as f64).sum::<f64>() / count as f64;
        let logs = logarithms(samples);
        let lognormal = Lognormal::through(&logs);
        if lognormal.sigma < 0.02 && mean < 1.05 * lognormal.mean() || mean < MIN_NS as f64 {
            return Self::Constant(mean);
        }
        let mut rivals = vec![Self::Lognormal(lognormal.within(mean, longest))];
        rivals.extend((4.6 * mean <= longest).then_some(Self::Exponential { mean }));
        let rated = |rival: Self| (rival.error(&logs), rival);
        let best = |rivals: Vec<Self>| {
            rivals
                .into_iter()
                .map(rated)
                .min_by(|a, b| a.0.total_cmp(&b.0))
        };
        let (error, simple) = best(rivals).expect("there is a rival");
        if error <= CLOSE || count < 2 * FEW {
            return simple;
        }
        // Two kinds of similar frequency, or a few slow requests among many.
        let mixtures = [0.5, 0.95].map(|share| mixture(&logs, share, mean, longest));
        // Three more parameters are worth it if they take a third off the error.
        let better = best(mixtures.into()).filter(|(left, _)| left * 1.5 < error);
        better.map_or(simple, |(_, mixture)| mixture)
    }

    /// The lognormal distribution with this mean, and this ratio of the standard deviation to it.
    pub fn with_spread(mean: f64, spread: f64) -> Self {
        if mean < MIN_NS as f64 {
            return Self::Constant(mean);
        }
        let sigma = libm::log1p(spread * spread).sqrt();
        Self::Lognormal(Lognormal::with_mean(mean, sigma))
    }

    /// The same with all times multiplied by a factor.
    pub fn scaled(&self, factor: f64) -> Self {
        let mean = self.mean() * factor;
        let scaled = |part: Lognormal| Lognormal::with_mean(part.mean() * factor, part.sigma);
        match *self {
            _ if mean < MIN_NS as f64 => Self::Constant(0.0),
            Self::Constant(_) => Self::Constant(mean),
            Self::Exponential { .. } => Self::Exponential { mean },
            Self::Lognormal(only) => Self::Lognormal(scaled(only)),
            Self::Mixture(share, parts) => Self::Mixture(share, parts.map(scaled)),
        }
    }

    /// For a part of something that usually takes `whole`. Its shape does not matter if even its long times are short
    /// beside that.
    pub fn of_part(samples: &mut [u64], whole: u64) -> Self {
        samples.order();
        if samples.len() >= FEW && samples[samples.len() * 49 / 50] < whole / 10 {
            return Self::Constant(
                samples.iter().map(|ns| *ns as f64).sum::<f64>() / samples.len() as f64,
            );
        }
        Self::fit(samples)
    }

    /// The error: the mean difference between the logarithms of its quantiles and those of the samples. If
    /// there are enough samples for a tail, that has a quarter of the weight of the rest.
    fn error(&self, logs: &[f64]) -> f64 {
        let off = |p: f64| (self.log_quantile(p) - quantile(logs, p)).abs();
        let body = (1..20).map(|i| off(f64::from(i) / 20.0)).sum::<f64>() / 19.0;
        match logs.len() {
            0..50 => body,
            50..200 => body + off(0.97) / 4.0,
            _ => body + (off(0.98) + off(0.99)) / 8.0,
        }
    }

    /// The logarithm of a quantile.
    pub fn log_quantile(&self, p: f64) -> f64 {
        match self {
            Self::Constant(ns) => libm::log(*ns),
            Self::Exponential { mean } => libm::log(-mean * libm::log1p(-p)),
            Self::Lognormal(part) => part.mu + part.sigma * normal_quantile(p),
            Self::Mixture(share, [first, second]) => {
                let below = |x: f64| share * first.below(x) + (1.0 - share) * second.below(x);
                let ends = [first, second]
                    .map(|part| (part.mu - 9.0 * part.sigma, part.mu + 9.0 * part.sigma));
                let range = (ends[0].0.min(ends[1].0), ends[0].1.max(ends[1].1));
                bisect(range, 50, &|x| below(x) < p).0
            }
        }
    }

    pub fn mean(&self) -> f64 {
        let of = |Lognormal { mu, sigma }: &Lognormal| libm::exp(mu + sigma * sigma / 2.0);
        match self {
            Self::Constant(mean) | Self::Exponential { mean } => *mean,
            Self::Lognormal(only) => of(only),
            Self::Mixture(share, [first, second]) => share * of(first) + (1.0 - share) * of(second),
        }
    }

    pub fn is_zero(&self) -> bool {
        *self == Self::Constant(0.0)
    }
}

/// The logarithms of sorted samples; if there are very many, some thousand with the same quantiles.
fn logarithms(samples: &[u64]) -> Vec<f64> {
    const ENOUGH: usize = 2_000;
    let count = samples.len().min(ENOUGH);
    let mut logs = Vec::with_capacity(count);
    for at in 0..count {
        // The middle of each of `count` equal parts.
        let sample = samples[(2 * at + 1) * samples.len() / (2 * count)];
        logs.push(libm::log(sample.max(MIN_NS) as f64));
    }
    logs
}

impl Lognormal {
    fn with_mean(mean: f64, sigma: f64) -> Self {
        let mu = libm::log(mean) - sigma * sigma / 2.0;
        Self { mu, sigma }
    }

    /// The least-squares fit to the quantiles, which a few outliers hardly affect.
    fn through(logs: &[f64]) -> Self {
        let probabilities = (1..20).map(|i| f64::from(i) / 20.0);
        let points: Vec<(f64, f64)> = probabilities
            .map(|p| (normal_quantile(p), quantile(logs, p)))
            .collect();
        // The normal quantiles have the mean 0.
        let mu = points.iter().map(|(_, log)| log).sum::<f64>() / points.len() as f64;
        let squares: f64 = points.iter().map(|(z, _)| z * z).sum();
        let slope = points.iter().map(|(z, log)| z * log).sum::<f64>() / squares;
        Self {
            mu,
            sigma: slope.max(0.0),
        }
    }

    pub fn mean(&self) -> f64 {
        libm::exp(self.mu + self.sigma * self.sigma / 2.0)
    }

    /// With this mean, and so little spread that its p99 is at most `longest`.
    fn within(self, mean: f64, longest: f64) -> Self {
        let room = libm::log(longest / mean).clamp(0.0, Z_99 * Z_99 / 2.0);
        let sigma = self
            .sigma
            .min(Z_99 - (Z_99 * Z_99 - 2.0 * room).sqrt())
            .max(0.01);
        Self::with_mean(mean, sigma)
    }

    /// The share of logarithms below this one.
    fn below(&self, log: f64) -> f64 {
        normal_below((log - self.mu) / self.sigma)
    }

    fn density(&self, log: f64) -> f64 {
        let z = (log - self.mu) / self.sigma;
        libm::exp(-0.5 * z * z) / self.sigma
    }
}

/// A mixture of two normal distributions for the logarithms, by the EM algorithm, which starts with this share
/// of the first. It has this mean, and the p99 of each part is at most `longest`.
fn mixture(logs: &[f64], mut share: f64, mean: f64, longest: f64) -> Distribution {
    let spread = (quantile(logs, 0.9) - quantile(logs, 0.1)).max(0.1);
    let part = |mu| Lognormal {
        mu,
        sigma: spread / 4.0,
    };
    let mut parts = [
        part(quantile(logs, share / 2.0)),
        part(quantile(logs, (1.0 + share) / 2.0)),
    ];
    let times: Vec<f64> = logs.iter().map(|log| libm::exp(*log)).collect();
    let factor = mean * times.len() as f64 / times.iter().sum::<f64>();
    let mut means = [mean; 2];
    for _ in 0..40 {
        let mut sums = [[0.0; 4]; 2];
        for (log, time) in logs.iter().zip(&times) {
            let [a, b] = parts.each_ref().map(|part| part.density(*log));
            let first = share * a / (share * a + (1.0 - share) * b).max(f64::MIN_POSITIVE);
            for (sums, weight) in sums.iter_mut().zip([first, 1.0 - first]) {
                sums[0] += weight;
                sums[1] += weight * log;
                sums[2] += weight * log * log;
                sums[3] += weight * time;
            }
        }
        share = sums[0][0] / logs.len() as f64;
        for ((part, mean), [weight, sum, squares, time]) in
            parts.iter_mut().zip(&mut means).zip(sums)
        {
            if weight > 0.0 {
                *mean = factor * time / weight;
                part.mu = sum / weight;
                part.sigma = (squares / weight - part.mu * part.mu).max(1e-4).sqrt();
            }
        }
    }
    Distribution::Mixture(share, [0, 1].map(|at| parts[at].within(means[at], longest)))
}

/// A quantile of sorted values, interpolated between the closest ranks.
fn quantile(sorted: &[f64], p: f64) -> f64 {
    let rank = p * (sorted.len() - 1) as f64;
    let (at, part) = (rank as usize, rank.fract());
    let next = sorted[(at + 1).min(sorted.len() - 1)];
    sorted[at] + part * (next - sorted[at])
}

/// The share of a standard normal distribution below `z`.
pub fn normal_below(z: f64) -> f64 {
    0.5 * libm::erfc(-z / std::f64::consts::SQRT_2)
}

/// By bisection, as it is only needed for a few fixed values.
fn normal_quantile(p: f64) -> f64 {
    bisect((-9.0, 9.0), 60, &|z| normal_below(z) < p).0
}

/// Halves a range so many times, around the point where `is_below` ends.
pub fn bisect(range: (f64, f64), times: u32, is_below: &dyn Fn(f64) -> bool) -> (f64, f64) {
    let (mut low, mut high) = range;
    for _ in 0..times {
        let mid = f64::midpoint(low, high);
        *(if is_below(mid) { &mut low } else { &mut high }) = mid;
    }
    (low, high)
}

/// The value in the middle, or the higher one of two.
pub fn median(mut values: Vec<f64>) -> Option<f64> {
    values.order_by(f64::total_cmp);
    values.get(values.len() / 2).copied()
}

impl Display for Distribution {
    /// In the notation of the model language.
    fn fmt(&self, f: &mut Formatter<'_>) -> Formatted {
        match self {
            Self::Constant(ns) => f.write_str(&duration(*ns)),
            Self::Exponential { mean } => {
                write!(f, "{{exponential: {{mean: {}}}}}", duration(*mean))
            }
            Self::Lognormal(part) => part.fmt(f),
            Self::Mixture(share, [first, second]) => {
                let whole = if (0.1..0.9).contains(share) {
                    100
                } else {
                    10_000
                };
                let weight = ((share * f64::from(whole)).round() as u32).clamp(1, whole - 1);
                write!(
                    f,
                    "{{mixture: [{{weight: {weight}, value: {first}}}, {{weight: {}, value: {second}}}]}}",
                    whole - weight
                )
            }
        }
    }
}

impl Display for Lognormal {
    fn fmt(&self, f: &mut Formatter<'_>) -> Formatted {
        let at = |z: f64| duration(libm::exp(self.mu + z * self.sigma));
        write!(f, "{{lognormal: {{p50: {}, p99: {}}}}}", at(0.0), at(Z_99))
    }
}
