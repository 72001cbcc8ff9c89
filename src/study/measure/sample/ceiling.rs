//! The longest latency that the policy of a workload allows. No interval of a latency reaches beyond it.

use clock::Duration;
use model::Model;
use policy::config::{Backoff, Heed, Jitter, LayerConfig, RetryConfig};

/// In milliseconds, a time that no request of this workload can exceed; infinite if none is known.
pub fn latency_ceiling(model: &Model, workload: usize) -> f64 {
    let Some(policy) = model.workloads[workload].policy else {
        return f64::INFINITY;
    };
    let layers = model.policies[policy].config.layers.iter();
    // The call for a substitute begins after the policy has ended, so that no timeout of it applies.
    if layers.clone().any(|layer| layer.fallback_call().is_some()) {
        return f64::INFINITY;
    }
    layers.rfold(f64::INFINITY, longest_call)
}

/// How long a call through a layer can take, if the layers inside of it take at most `inner`.
fn longest_call(inner: f64, layer: &LayerConfig) -> f64 {
    match layer {
        _ if let Some(limit) = layer.constant_timeout() => inner.min(limit.as_millis_f64()),
        LayerConfig::Timeout(_)
        | LayerConfig::Fallback(_)
        | LayerConfig::CircuitBreaker(_)
        | LayerConfig::ConcurrencyLimit(_)
        | LayerConfig::ClientThrottle(_) => inner,
        LayerConfig::Bulkhead(bulkhead) if bulkhead.queue == 0 => inner,
        LayerConfig::Bulkhead(bulkhead) => {
            inner
                + bulkhead
                    .max_wait
                    .map_or(f64::INFINITY, Duration::as_millis_f64)
        }
        LayerConfig::RateLimit(limit) if limit.library.is_none() => {
            inner + limit.patience().as_millis_f64()
        }
        LayerConfig::Retry(retry) if retry.library.is_none() => {
            f64::from(retry.attempts) * inner + longest_pauses(retry)
        }
        // At the latest, a copy is sent when the one before it has failed.
        LayerConfig::Hedge(hedge) if !hedge.heed_pushback => f64::from(hedge.attempts) * inner,
        _ => f64::INFINITY,
    }
}

/// The sum of the pauses between attempts; infinite if the callee has a say in them, or if they build on earlier draws.
fn longest_pauses(retry: &RetryConfig) -> f64 {
    let is_own =
        retry.heed == Heed::Ignore && retry.adaptive.is_none() && retry.throttled_initial.is_none();
    let stretch = match retry.jitter {
        Jitter::None | Jitter::Full | Jitter::Equal if is_own => 1.0,
        Jitter::Ratio(ratio) if is_own => 1.0 + ratio,
        _ => return f64::INFINITY,
    };
    let millis = Duration::as_millis_f64;
    let pause = |earlier: f64| match retry.backoff {
        Backoff::Constant(pause) => millis(pause),
        Backoff::Linear {
            initial,
            increment,
            max,
        } => millis(max).min(millis(initial) + earlier * millis(increment)),
        Backoff::Exponential {
            initial,
            factor,
            max,
        } => millis(max).min(millis(initial) * libm::pow(factor, earlier)),
    };
    stretch
        * (0..retry.attempts - 1)
            .map(f64::from)
            .map(pause)
            .sum::<f64>()
}
