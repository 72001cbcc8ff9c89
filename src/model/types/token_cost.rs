//! The tokens that a request takes at a rate limit.

/// A number of tokens, fixed or random.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum TokenCost {
    /// Always the same, at least 1.
    Constant(u32),
    /// Each whole number from `low` to `high` is equally likely.
    Uniform {
        /// At least 1.
        low: u32,
        /// At least `low`.
        high: u32,
    },
    /// `exp(mu + sigma Z)`, rounded.
    Lognormal {
        /// The mean of the logarithm.
        mu: f64,
        /// At least 0.
        sigma: f64,
    },
}

impl TokenCost {
    /// The mean number of tokens, before rounding.
    pub fn mean(self) -> f64 {
        match self {
            Self::Constant(tokens) => tokens.into(),
            Self::Uniform { low, high } => f64::midpoint(low.into(), high.into()),
            Self::Lognormal { mu, sigma } => libm::exp(mu + sigma * sigma / 2.0),
        }
    }
}
