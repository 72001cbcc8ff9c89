//! The mean and the minimum of distributions, by closed form.

use crate::types::Distribution;
use std::f64::consts::{FRAC_1_SQRT_2, PI};

impl Distribution {
    /// The mean in nanoseconds. Infinite for an unbounded Pareto of shape 1 or less, and for a mixture with
    /// one.
    pub fn mean_ns(&self) -> f64 {
        match *self {
            Self::Constant(duration) => duration.as_nanos() as f64,
            Self::Exponential { mean } | Self::Erlang { mean, .. } => mean,
            Self::Uniform { low, high } => low + (high - low) / 2.0,
            Self::Normal { mean, sd } => truncated_normal(mean, sd),
            Self::Lognormal { mu, sigma } => libm::exp(mu + sigma * sigma / 2.0),
            Self::Gamma { shape, scale } => shape * scale,
            Self::Weibull { scale, shape } => scale * libm::tgamma(1.0 + 1.0 / shape),
            Self::Pareto {
                minimum,
                shape,
                maximum,
            } => match maximum {
                Some(maximum) => bounded_pareto(minimum, shape, maximum),
                None if shape > 1.0 => minimum * shape / (shape - 1.0),
                None => f64::INFINITY,
            },
            Self::Hyperexponential { p, mean1, mean2 } => p * mean1 + (1.0 - p) * mean2,
            Self::Mixture(ref parts) => weighted(parts, Self::mean_ns),
            Self::Empirical(ref values) => trapezoids(values),
        }
    }

    /// The mean, or the median if the mean is infinite; in nanoseconds.
    pub fn typical_ns(&self) -> f64 {
        match *self {
            Self::Pareto {
                minimum,
                shape,
                maximum: None,
            } if shape <= 1.0 => minimum * libm::pow(2.0, 1.0 / shape),
            Self::Mixture(ref parts) => weighted(parts, Self::typical_ns),
            _ => self.mean_ns(),
        }
    }

    /// The smallest possible value, in nanoseconds.
    pub fn min_ns(&self) -> f64 {
        match *self {
            Self::Constant(duration) => duration.as_nanos() as f64,
            Self::Uniform { low, .. } => low,
            Self::Normal { mean, sd: 0.0 } => mean,
            Self::Lognormal { mu, sigma: 0.0 } => libm::exp(mu),
            Self::Pareto { minimum, .. } => minimum,
            Self::Mixture(ref parts) => parts
                .iter()
                .map(|(_, part)| part.min_ns())
                .fold(f64::INFINITY, f64::min),
            Self::Empirical(ref values) => values.first().copied().unwrap_or(0.0),
            _ => 0.0,
        }
    }
}

fn weighted(parts: &[(f64, Distribution)], of: impl Fn(&Distribution) -> f64) -> f64 {
    let total: f64 = parts.iter().map(|(weight, _)| weight).sum();
    parts
        .iter()
        .map(|(weight, part)| weight / total * of(part))
        .sum()
}

/// The mean of a normal distribution truncated at 0: `mean + sd h(mean/sd)`, `h(z) = φ(z)/Φ(z)`.
fn truncated_normal(mean: f64, sd: f64) -> f64 {
    if sd == 0.0 {
        return mean;
    }
    let z = mean / sd;
    let density = libm::exp(-z * z / 2.0) / (2.0 * PI).sqrt();
    let above = libm::erfc(-z * FRAC_1_SQRT_2) / 2.0;
    mean + sd * density / above
}

/// The mean, with `r = minimum/maximum`: `minimum k/(k-1) (1 - r^(k-1))/(1 - r^k)`. The differences are written
/// with `expm1`, so that nothing cancels around shape 1, where the limit is `-ln r/(1 - r)`.
fn bounded_pareto(minimum: f64, shape: f64, maximum: f64) -> f64 {
    let log = libm::log(minimum / maximum);
    let above = if shape == 1.0 {
        -log
    } else {
        -libm::expm1((shape - 1.0) * log) / (shape - 1.0)
    };
    minimum * shape * above / -libm::expm1(shape * log)
}

/// The mean of linear interpolation between sorted values: each gap between neighbours is equally likely.
fn trapezoids(values: &[f64]) -> f64 {
    match values {
        [] => 0.0,
        [only] => *only,
        _ => {
            let sum: f64 = values
                .windows(2)
                .map(|pair| (pair[0] + pair[1]) / 2.0)
                .sum();
            sum / (values.len() - 1) as f64
        }
    }
}
