//! Times of steps whose rare, long values decide the mean latency. Runs without one of these agree with each other, and
//! are all too low.

use crate::topology::steps;
use model::{Distribution, Model, Step};
use stats::student_t_quantile;

/// A mean is not known if values that are too rare to have occurred make up this share of the mean square, to which the
/// wait in a queue is proportional.
const MAX_UNSEEN_SQUARES: f64 = 0.1;

/// The heaviest tails among the steps of a model.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct HeavyTails {
    /// The smallest shape of a Pareto distribution without a maximum.
    pareto_shape: f64,
    /// The largest σ of a lognormal one.
    lognormal_sigma: f64,
}

impl HeavyTails {
    pub(super) fn of(model: &Model) -> Self {
        let mut tails = Self {
            pareto_shape: f64::INFINITY,
            lognormal_sigma: 0.0,
        };
        for step in model.services.iter().flat_map(steps) {
            if let Step::Compute(time, _) | Step::Wait(time, _) | Step::Pause(time) = step {
                tails.add(time);
            }
        }
        tails
    }

    fn add(&mut self, time: &Distribution) {
        match time {
            Distribution::Pareto {
                shape,
                maximum: None,
                ..
            } => self.pareto_shape = self.pareto_shape.min(*shape),
            Distribution::Lognormal { sigma, .. } => {
                self.lognormal_sigma = self.lognormal_sigma.max(*sigma)
            }
            Distribution::Mixture(parts) => parts.iter().for_each(|(_, part)| self.add(part)),
            _ => {}
        }
    }

    /// Whether so many requests are too few to pin down their mean latency.
    pub(super) fn hide_the_mean(self, requests: u64) -> bool {
        let rarest = 1.0 / requests.max(2) as f64;
        let normal = |tail: f64| student_t_quantile(1.0 - tail, f64::INFINITY);
        // Of the mean square, the values beyond the tail p make up p^(1 − 2 ÷ shape), or Φ(2σ − z(p)).
        self.pareto_shape.is_finite()
            && libm::pow(rarest, 1.0 - 2.0 / self.pareto_shape) > MAX_UNSEEN_SQUARES
            || self.lognormal_sigma > 0.0
                && normal(rarest) - 2.0 * self.lognormal_sigma < normal(MAX_UNSEEN_SQUARES)
    }
}
