//! Distributions of durations, with the parameters of a sampler.

use clock::Duration;

/// A duration, fixed or random. Times are in nanoseconds.
#[derive(Clone, PartialEq, Debug)]
pub enum Distribution {
    /// Always the same.
    Constant(Duration),
    /// Mean above 0.
    Exponential {
        /// In nanoseconds.
        mean: f64,
    },
    /// `low <= high`.
    Uniform {
        /// In nanoseconds.
        low: f64,
        /// In nanoseconds.
        high: f64,
    },
    /// Truncated at 0: negative values are drawn again.
    Normal {
        /// In nanoseconds.
        mean: f64,
        /// In nanoseconds, at least 0.
        sd: f64,
    },
    /// `exp(mu + sigma Z)` nanoseconds.
    Lognormal {
        /// The mean of the logarithm, in nanoseconds.
        mu: f64,
        /// At least 0.
        sigma: f64,
    },
    /// Shape `1/cv²`.
    Gamma {
        /// Above 0.
        shape: f64,
        /// In nanoseconds, above 0.
        scale: f64,
    },
    /// Sum of `k` exponentials of mean `mean/k`.
    Erlang {
        /// 1..=10000.
        k: u32,
        /// Of the sum, in nanoseconds.
        mean: f64,
    },
    /// `scale * E^(1/shape)`.
    Weibull {
        /// In nanoseconds, above 0.
        scale: f64,
        /// Above 0.
        shape: f64,
    },
    /// `minimum * U^(-1/shape)`, conditioned to be at most `maximum` if there is one.
    Pareto {
        /// In nanoseconds, above 0.
        minimum: f64,
        /// Above 0.
        shape: f64,
        /// In nanoseconds, above `minimum`.
        maximum: Option<f64>,
    },
    /// One of two exponentials with balanced means: `mean1` with probability `p`, else `mean2`.
    Hyperexponential {
        /// 0..1.
        p: f64,
        /// In nanoseconds.
        mean1: f64,
        /// In nanoseconds.
        mean2: f64,
    },
    /// One of several, by weight (above 0).
    Mixture(Vec<(f64, Distribution)>),
    /// Inverse-CDF sampling with linear interpolation between these sorted values; at least one.
    Empirical(Vec<f64>),
}

impl Distribution {
    /// The same with every value multiplied by a factor above 0.
    pub fn times(mut self, factor: f64) -> Self {
        let times = match &mut self {
            _ if factor == 1.0 => Vec::new(),
            Self::Constant(time) => return Self::Constant(time.mul_f64(factor)),
            Self::Lognormal { mu, sigma } => {
                return Self::Lognormal {
                    mu: *mu + libm::log(factor),
                    sigma: *sigma,
                };
            }
            Self::Mixture(parts) => {
                let parts = parts
                    .drain(..)
                    .map(|(weight, part)| (weight, part.times(factor)));
                return Self::Mixture(parts.collect());
            }
            Self::Exponential { mean } | Self::Erlang { mean, .. } => vec![mean],
            Self::Gamma { scale, .. } | Self::Weibull { scale, .. } => vec![scale],
            Self::Uniform { low, high } => vec![low, high],
            Self::Normal { mean, sd } => vec![mean, sd],
            Self::Hyperexponential { mean1, mean2, .. } => vec![mean1, mean2],
            Self::Pareto {
                minimum, maximum, ..
            } => maximum.iter_mut().chain([minimum]).collect(),
            Self::Empirical(values) => values.iter_mut().collect(),
        };
        times.into_iter().for_each(|time| *time *= factor);
        self
    }
}
