//! The rate of a workload, and how it is scaled.

use super::{Distribution, RateProfile, Source};

impl Source {
    /// Requests per second: the highest rate of a profile, the mean rate of a process that moves between states, one
    /// request per mean gap of a renewal process. `None` without a rate, or without requests.
    pub fn rate(&self) -> Option<f64> {
        let rate = match self {
            Self::Poisson(profile) | Self::Deterministic(profile) => {
                let rates = profile.0.iter().map(|segment| segment.rate);
                rates.fold(0.0, f64::max)
            }
            Self::Renewal(gap) => 1e9 / gap.mean_ns(),
            Self::Mmpp(states) => {
                let time: f64 = states.iter().map(|state| state.hold.mean_ns()).sum();
                let requests = states.iter().map(|s| s.rate * s.hold.mean_ns());
                requests.sum::<f64>() / time
            }
            Self::Times(_) | Self::Closed { .. } | Self::Batch { .. } => return None,
        };
        (rate.is_finite() && rate > 0.0).then_some(rate)
    }

    /// What the requests of a source without a [`rate`](Self::rate) do, such as "come all at once".
    pub fn why_no_rate(&self) -> &'static str {
        match self {
            Self::Poisson(_) | Self::Deterministic(_) | Self::Renewal(_) | Self::Mmpp(_) => {
                "never arrive"
            }
            Self::Times(_) => "come at the times of a trace",
            Self::Closed { .. } => "come from users who wait for their answers",
            Self::Batch { .. } => "come all at once",
        }
    }

    /// Multiplies the rates, the users or the size of a batch by a factor above 0. Recorded times stay as they are.
    pub fn scale(&mut self, factor: f64) {
        match self {
            Self::Poisson(profile) | Self::Deterministic(profile) => {
                profile.0.iter_mut().for_each(|part| part.rate *= factor);
            }
            Self::Renewal(gap) => *gap = stretched(gap, 1.0 / factor),
            Self::Mmpp(states) => states.iter_mut().for_each(|state| state.rate *= factor),
            Self::Closed { users: count, .. } | Self::Batch { size: count, .. } => {
                *count = (f64::from(*count) * factor).round().max(1.0) as u32;
            }
            Self::Times(_) => {}
        }
    }

    /// Scales a source with a [`rate`](Self::rate) to this one. A constant rate becomes exactly this, so that
    /// `--set …rate=769.7/s` gives the same run to the bit.
    pub fn set_rate(&mut self, rate: f64) {
        if let Self::Poisson(RateProfile(parts)) | Self::Deterministic(RateProfile(parts)) = self
            && let [only] = &mut parts[..]
        {
            only.rate = rate;
        } else if let Some(own) = self.rate().filter(|own| *own != rate) {
            self.scale(rate / own);
        }
    }
}

/// Multiplies each duration by a factor.
fn stretched(gap: &Distribution, by: f64) -> Distribution {
    use Distribution::*;
    match *gap {
        Constant(duration) => Constant(duration.mul_f64(by)),
        Exponential { mean } => Exponential { mean: mean * by },
        Uniform { low, high } => Uniform {
            low: low * by,
            high: high * by,
        },
        Normal { mean, sd } => Normal {
            mean: mean * by,
            sd: sd * by,
        },
        Lognormal { mu, sigma } => Lognormal {
            mu: mu + libm::log(by),
            sigma,
        },
        Gamma { shape, scale } => Gamma {
            shape,
            scale: scale * by,
        },
        Erlang { k, mean } => Erlang { k, mean: mean * by },
        Weibull { scale, shape } => Weibull {
            scale: scale * by,
            shape,
        },
        Pareto {
            minimum,
            shape,
            maximum,
        } => Pareto {
            minimum: minimum * by,
            shape,
            maximum: maximum.map(|most| most * by),
        },
        Hyperexponential { p, mean1, mean2 } => Hyperexponential {
            p,
            mean1: mean1 * by,
            mean2: mean2 * by,
        },
        Mixture(ref parts) => {
            let parts = parts.iter().map(|(w, part)| (*w, stretched(part, by)));
            Mixture(parts.collect())
        }
        Empirical(ref values) => Empirical(values.iter().map(|value| value * by).collect()),
    }
}
