//! How long slow requests take on an idle system, roughly. The quantiles of steps are added, which errs on the long side.

use super::graph::Graph;
use crate::Step;
use crate::types::Distribution;
use policy::config::LayerConfig;
use sorted::Order;

/// A high quantile.
#[derive(Clone, Copy)]
pub(super) struct Tail {
    /// The share of values above it.
    share: f64,
    /// The same quantile of the standard normal distribution.
    z: f64,
}

impl Tail {
    pub(super) const P90: Self = Self {
        share: 0.1,
        z: 1.282,
    };
    pub(super) const P99_9: Self = Self {
        share: 0.001,
        z: 3.09,
    };

    /// In nanoseconds.
    pub(super) fn of(self, distribution: &Distribution) -> f64 {
        let exponential = -libm::log(self.share);
        // The approximation of Wilson and Hilferty.
        let gamma = |shape: f64, mean: f64| {
            mean * libm::pow(
                1.0 - 1.0 / (9.0 * shape) + self.z / (3.0 * shape.sqrt()),
                3.0,
            )
            .max(1.0)
        };
        match *distribution {
            Distribution::Constant(time) => time.as_nanos() as f64,
            Distribution::Exponential { mean } => mean * exponential,
            Distribution::Uniform { low, high } => high - self.share * (high - low),
            Distribution::Normal { mean, sd } => mean + self.z * sd,
            Distribution::Lognormal { mu, sigma } => libm::exp(mu + self.z * sigma),
            Distribution::Gamma { shape, scale } => gamma(shape, shape * scale),
            Distribution::Erlang { k, mean } => gamma(k.into(), mean),
            Distribution::Weibull { scale, shape } => scale * libm::pow(exponential, shape.recip()),
            Distribution::Pareto {
                minimum,
                shape,
                maximum,
            } => (minimum * libm::exp(exponential / shape)).min(maximum.unwrap_or(f64::INFINITY)),
            Distribution::Hyperexponential { p, mean1, mean2 } => {
                (mean1 * libm::log(p / self.share)).max(mean2 * libm::log((1.0 - p) / self.share))
            }
            Distribution::Mixture(ref parts) => self.among(
                parts
                    .iter()
                    .map(|(weight, part)| (*weight, self.of(part)))
                    .collect(),
            ),
            Distribution::Empirical(ref values) => {
                values[((1.0 - self.share) * values.len() as f64) as usize]
            }
        }
    }

    /// By endpoint, in nanoseconds. A cycle of calls counts once.
    pub(super) fn of_endpoints(self, graph: &Graph<'_>) -> Vec<f64> {
        let mut times = vec![0.0; graph.endpoints.len()];
        for &endpoint in &graph.order {
            times[endpoint] = self.of_steps(
                graph,
                graph.model.steps(graph.endpoints[endpoint].target),
                &times,
            );
        }
        times
    }

    fn of_steps(self, graph: &Graph<'_>, steps: &[Step], callees: &[f64]) -> f64 {
        let times = steps.iter().map(|step| {
            let mut inner = Vec::from_iter(
                step.inner()
                    .iter()
                    .map(|steps| self.of_steps(graph, steps, callees)),
            );
            match step {
                Step::Compute(time, _) | Step::Wait(time, _) | Step::Pause(time) => self.of(time),
                Step::Call { target, policy, .. } => {
                    let layers = graph.model.layers(*policy).iter();
                    layers.fold(
                        callees[graph.endpoint(*target)],
                        |time, layer| match layer {
                            LayerConfig::Timeout(timeout) => time.min(graph.span(timeout.after)),
                            _ => time,
                        },
                    )
                }
                Step::Transaction(transaction) => transaction
                    .participants
                    .iter()
                    .map(|part| callees[graph.endpoint(part.work)])
                    .sum(),
                // Only a run shows the values of variables.
                Step::If { .. } => inner[0].min(inner[1]),
                Step::Repeat { times, .. } => f64::from(*times) * inner[0],
                Step::Try { timeout, .. } => inner[0].min(timeout.as_nanos() as f64),
                Step::Choose(alternatives, _) => self.among(
                    alternatives
                        .iter()
                        .map(|(weight, _)| *weight)
                        .zip(inner)
                        .collect(),
                ),
                Step::Parallel { require, .. } => {
                    inner.order_by(f64::total_cmp);
                    inner[*require as usize - 1]
                }
                _ => inner.into_iter().fold(0.0, f64::max),
            }
        });
        times.sum()
    }

    /// The quantile of some weighted times.
    fn among(self, mut parts: Vec<(f64, f64)>) -> f64 {
        let mut above = self.share * parts.iter().map(|(weight, _)| weight).sum::<f64>();
        parts.order_by(|a, b| b.1.total_cmp(&a.1));
        let reached = parts.into_iter().find(|(weight, _)| {
            above -= weight;
            above <= 0.0
        });
        reached.map_or(0.0, |(_, time)| time)
    }
}
