//! A change of the settings while calls are in flight: new calls use a new pipeline, which takes over what the old one
//! has learned.

use crate::config::{LayerConfig, PolicyConfig};
use crate::layer::Layer;
use crate::pipeline::Pipeline;
use clock::Instant;

impl Pipeline {
    /// Exchanges a layer with another pipeline, by its positions in their configurations. It must be the same in both, and
    /// a hedge must also have the same position. A call may then leave a layer through one pipeline that it has entered
    /// through the other.
    pub fn swap_layer(&mut self, here: usize, other: &mut Self, there: usize) {
        match (self.index_of(here), other.index_of(there)) {
            (Some(a), Some(b)) => core::mem::swap(&mut self.layers[a], &mut other.layers[b]),
            _ => core::mem::swap(&mut self.hedge, &mut other.hedge),
        }
    }

    /// New calls use the `successor`, which has got the layers that the two have in common by
    /// [`swap_layer`](Self::swap_layer). A retry budget also outlives a change of the attempts or of the backoff. The
    /// breakers that are left here are closed.
    pub fn retire(
        &mut self,
        now: Instant,
        config: &PolicyConfig,
        successor: &mut Self,
        new_config: &PolicyConfig,
    ) {
        for (from, to) in
            changed_retries(config, new_config).zip(changed_retries(new_config, config))
        {
            if let (Some(from), Some(to)) = (self.index_of(from), successor.index_of(to))
                && let (Layer::Retry(old), Layer::Retry(new)) =
                    (&self.layers[from], &mut successor.layers[to])
            {
                new.take_over(old);
            }
        }
        for layer in &mut self.layers {
            if let Layer::CircuitBreaker(breakers) = layer {
                breakers.close(now);
            }
        }
    }

    /// Closes the breakers that it has for one instance, which another has replaced.
    pub fn close_breakers_of(&mut self, now: Instant, instance: u32) {
        for layer in &mut self.layers {
            if let Layer::CircuitBreaker(breakers) = layer {
                breakers.close_one(now, instance);
            }
        }
    }

    /// The place among its layers of the one at this position of its configuration; `None` for the hedge.
    fn index_of(&self, position: usize) -> Option<usize> {
        match self.hedge {
            Some(_) if position == self.outside => None,
            Some(_) if position > self.outside => Some(position - 1),
            _ => Some(position),
        }
    }
}

/// The positions of the retries that the other policy does not have.
fn changed_retries(own: &PolicyConfig, other: &PolicyConfig) -> impl Iterator<Item = usize> {
    let layers = own.layers.iter().enumerate();
    layers
        .filter(|(_, it)| matches!(it, LayerConfig::Retry(_)) && !other.layers.contains(it))
        .map(|(at, _)| at)
}
