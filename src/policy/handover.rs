//! A change of the settings while calls are in flight: new calls use a new pipeline, which takes over what the old one
//! has learned.

use crate::config::{LayerConfig, PolicyConfig};
use crate::layer::Layer;
use crate::pipeline::Pipeline;
use clock::Instant;

impl Pipeline {
    fn close_breakers(&mut self, now: Instant) {
        for layer in &mut self.layers {
            if let Layer::CircuitBreaker(breakers) = layer {
                breakers.close(now);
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

/// Exchanges a layer between two pipelines, by its position in their configurations. It must be the same in both, and a hedge must
/// also have the same position. A call may then leave a layer through one pipeline that it has entered through the other.
pub fn swap_layer([(one, a), (other, b)]: [(&mut Pipeline, usize); 2]) {
    match (one.index_of(a), other.index_of(b)) {
        (Some(a), Some(b)) => core::mem::swap(&mut one.layers[a], &mut other.layers[b]),
        _ => core::mem::swap(&mut one.hedge, &mut other.hedge),
    }
}

/// New calls use another pipeline, which has got the layers that the two have in common by [`swap_layer`]. A retry budget
/// also outlives a change of the attempts or of the backoff. The breakers that are left in `old` are closed.
pub fn retire(
    now: Instant,
    old: (&mut Pipeline, &PolicyConfig),
    new: (&mut Pipeline, &PolicyConfig),
) {
    let changed_retries = |own: &PolicyConfig, other: &PolicyConfig| {
        let layers = own.layers.iter().enumerate();
        let retries = layers.filter(|(_, it)| matches!(it, LayerConfig::Retry(_)));
        Vec::from_iter(
            retries
                .filter(|(_, it)| !other.layers.contains(it))
                .map(|(at, _)| at),
        )
    };
    let from = changed_retries(old.1, new.1).into_iter();
    for (from, to) in from.zip(changed_retries(new.1, old.1)) {
        if let (Some(from), Some(to)) = (old.0.index_of(from), new.0.index_of(to))
            && let (Layer::Retry(old), Layer::Retry(new)) =
                (&old.0.layers[from], &mut new.0.layers[to])
        {
            new.take_over(old);
        }
    }
    old.0.close_breakers(now);
}

/// Closes the breakers that a pipeline has for one instance, which another has replaced.
pub fn close_breakers_of(pipeline: &mut Pipeline, now: Instant, instance: u32) {
    for layer in &mut pipeline.layers {
        if let Layer::CircuitBreaker(breakers) = layer {
            breakers.close_one(now, instance);
        }
    }
}
