//! The one test of whether two settings differ. It takes pairs of replications, which have the same random numbers.

use record::Estimate;
use stats::Paired;

/// Equivalence takes two one-sided tests at 5 % each, which is an interval at this level (D. J. Schuirmann, 1987).
const EQUIVALENCE_CONFIDENCE: f64 = 0.9;

/// How the second of two settings does in a value of which less is better. An estimate is the second minus the first.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Difference {
    Better(Estimate),
    Worse(Estimate),
    /// The runs show that any difference is within the tolerance.
    Same,
    /// They show neither that, nor a difference.
    Unknown,
}

impl Difference {
    /// Chance alone gives `Better` or `Worse` with at most the probability `error`.
    pub fn of(pairs: &Paired, tolerance: f64, error: f64) -> Self {
        let half_width = |confidence| pairs.difference().half_width(confidence);
        let Some((mean, noise)) = pairs.difference().mean().zip(half_width(1.0 - error)) else {
            return Self::Unknown;
        };
        let is_within = |half: f64| mean.abs() + half <= tolerance;
        match Self::beyond(mean, tolerance, noise) {
            Self::Unknown if half_width(EQUIVALENCE_CONFIDENCE).is_some_and(is_within) => {
                Self::Same
            }
            other => other,
        }
    }

    /// The difference by a mean that may be off by `noise`. That cannot show that two settings are the same.
    pub(crate) fn beyond(mean: f64, tolerance: f64, noise: f64) -> Self {
        let [low, high] = [mean - noise, mean + noise].map(Some);
        let estimate = Estimate {
            mean: Some(mean),
            low,
            high,
        };
        if mean > tolerance.max(noise) {
            Self::Worse(estimate)
        } else if -mean > tolerance.max(noise) {
            Self::Better(estimate)
        } else {
            Self::Unknown
        }
    }

    /// Whether [`Self::of`] is `Better`. It needs no interval, which would take long for the many pairs of a sweep.
    pub fn is_better(pairs: &Paired, tolerance: f64, error: f64) -> bool {
        pairs
            .difference()
            .mean()
            .is_some_and(|mean| -mean > tolerance)
            && pairs.p_value().is_some_and(|p| p < error)
    }
}

/// The replications in which both settings have a value.
pub fn paired(first: &[Option<f64>], second: &[Option<f64>]) -> Paired {
    let both = first.iter().zip(second);
    both.filter_map(|(first, second)| first.zip(*second))
        .collect()
}
