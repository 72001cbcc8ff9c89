//! A change of the settings while calls are in flight: new calls use a new pipeline, which takes over what the old one
//! has learned.

use crate::config::{ExtendedPolicy, LayerConfig};
use crate::layer::Layer;
use crate::pipeline::Pipeline;
use clock::Instant;

impl Pipeline {
    /// Takes over the state of the layers that `config` has in common with `old_config`: breakers, rate limits,
    /// throttles, the value of a concurrency limit, and retry budgets. Both pipelines must have been made from these
    /// configurations, for the same number of instances.
    ///
    /// Calls in flight end in the pipeline in which they began, and hold their places only there. The breakers of `old`
    /// are closed, so that none counts twice.
    pub fn take_over(
        &mut self,
        now: Instant,
        config: &ExtendedPolicy,
        old: &mut Self,
        old_config: &ExtendedPolicy,
    ) {
        let [new_configs, old_configs] = [config, old_config].map(|policy| {
            let layers = policy.layers.iter();
            layers.filter(|layer| !matches!(layer.config, LayerConfig::Hedge(_)))
        });
        let mut unused = Vec::from_iter(old_configs.zip(&old.layers));
        for (config, layer) in new_configs.zip(&mut self.layers) {
            let same = unused.iter().position(|(other, _)| *other == config);
            // A budget outlives a change of the attempts or of the backoff.
            let retry = unused.iter().position(|(_, other)| {
                matches!((&*layer, other), (Layer::Retry(_), Layer::Retry(_)))
            });
            if let Some(at) = same.or(retry) {
                layer.take_over(unused.remove(at).1);
            }
        }
        for layer in &mut old.layers {
            if let Layer::CircuitBreaker(breakers) = layer {
                breakers.close(now);
            }
        }
    }
}

impl Layer {
    fn take_over(&mut self, old: &Self) {
        match (self, old) {
            (Self::Retry(new), Self::Retry(old)) => new.take_over(old),
            (Self::CircuitBreaker(new), Self::CircuitBreaker(old)) => new.take_over(old),
            (Self::ConcurrencyLimit(new), Self::ConcurrencyLimit(old)) => new.take_over(old),
            (Self::RateLimit(new), Self::RateLimit(old)) => new.clone_from(old),
            (Self::ClientThrottle(new), Self::ClientThrottle(old)) => new.clone_from(old),
            // They have no state but their calls in flight, or one that is unknown.
            _ => {}
        }
    }
}
