//! What the rules need to know of a layer, custom ones included: how often it runs the call, and how many
//! calls it lets through.

use policy::Outcome;
use policy::config::{
    ConcurrencyAlgorithm, Depositors, HedgeConfig, HedgeDelay, LayerConfig, RateAlgorithm,
    RateLimitConfig, RetryBudget, RetryConfig, Role,
};

/// The configuration of a layer that retries.
pub(super) fn retry(layer: &LayerConfig) -> Option<&RetryConfig> {
    match layer {
        LayerConfig::Retry(retry) => Some(retry),
        LayerConfig::Custom(custom) => match &custom.role {
            Role::Retry(retry) => Some(retry),
            _ => None,
        },
        _ => None,
    }
}

/// The configuration of a layer that limits the rate.
pub(super) fn rate_limit(layer: &LayerConfig) -> Option<&RateLimitConfig> {
    match layer {
        LayerConfig::RateLimit(limit) => Some(limit),
        LayerConfig::Custom(custom) => match &custom.role {
            Role::RateLimit(limit) => Some(limit),
            _ => None,
        },
        _ => None,
    }
}

/// The maximum number of concurrent calls, for each state of the layer.
pub(super) fn max_concurrent_calls(layer: &LayerConfig) -> Option<u32> {
    match layer {
        LayerConfig::Bulkhead(bulkhead) => Some(bulkhead.max_concurrent),
        LayerConfig::ConcurrencyLimit(limit) => Some(match limit.algorithm {
            ConcurrencyAlgorithm::Fixed(most) => most,
            ConcurrencyAlgorithm::Aimd { max, .. }
            | ConcurrencyAlgorithm::Vegas { max, .. }
            | ConcurrencyAlgorithm::Gradient2 { max, .. } => max,
            ConcurrencyAlgorithm::Gradient {
                max_concurrency, ..
            } => max_concurrency,
        }),
        _ => None,
    }
}

/// The long-term rate per second.
pub(super) fn sustained_rate(algorithm: RateAlgorithm) -> f64 {
    match algorithm {
        RateAlgorithm::TokenBucket { rate, .. }
        | RateAlgorithm::Gcra { rate, .. }
        | RateAlgorithm::LeakyBucket { rate, .. } => rate,
        RateAlgorithm::FixedWindow { limit, window }
        | RateAlgorithm::SlidingLog { limit, window, .. }
        | RateAlgorithm::SlidingCounter { limit, window, .. }
        | RateAlgorithm::Cycles {
            limit,
            period: window,
        } => f64::from(limit) / window.as_secs_f64(),
    }
}

/// How often a retry or a hedge runs the call while everything fails, on average over many calls: its attempts,
/// or what its budget allows.
fn max_runs(attempts: u32, budget: Option<&RetryBudget>) -> f64 {
    let attempts = f64::from(attempts);
    match budget {
        None => attempts,
        Some(RetryBudget::Ratio {
            depositors: Depositors::Successes,
            ..
        }) => 1.0,
        Some(RetryBudget::Ratio { ratio, .. }) => attempts.min(1.0 + ratio),
        Some(RetryBudget::Tokens {
            cost,
            refund,
            deposit,
            ..
        }) => attempts.min(1.0 + (refund + deposit) / cost),
        Some(RetryBudget::FailureRate { .. }) => 1.0,
        Some(RetryBudget::Grpc { token_ratio, .. }) => attempts.min(1.0 + token_ratio),
        // Only successes refill the quota, so while everything fails it runs out.
        Some(RetryBudget::Aws { .. }) => 1.0,
        Some(RetryBudget::Envoy { share, .. }) => attempts.min(1.0 / (1.0 - share).max(1e-9)),
    }
}

/// `instances` are those of the callee.
pub(super) fn retry_runs(retry: &RetryConfig, instances: u32) -> f64 {
    max_runs(retry.attempts_at(instances), retry.budget.as_ref())
}

pub(super) fn hedge_runs(hedge: &HedgeConfig) -> f64 {
    max_runs(hedge.attempts, hedge.budget.as_ref())
}

/// How many copies a hedge certainly sends of a call that takes at least `least` nanoseconds.
pub(super) fn min_copies(hedge: &HedgeConfig, least: f64) -> f64 {
    let copies = match hedge.delay {
        HedgeDelay::After(delay) if delay.is_zero() => f64::from(hedge.attempts),
        HedgeDelay::After(delay) => (least / delay.as_nanos() as f64).ceil().max(1.0),
        // This share of the calls is slower than the quantile.
        HedgeDelay::Quantile { quantile, .. } => 2.0 - quantile,
        HedgeDelay::OnFailure => 1.0,
    };
    copies.min(hedge_runs(hedge))
}

/// The longest time, in nanoseconds, that a hedge lasts without an answer, if each copy lasts `each`.
pub(super) fn hedged_for(hedge: &HedgeConfig, each: f64) -> f64 {
    // The first timeout is the answer.
    if !hedge.hedge_on.contains(Outcome::Timeout) {
        return each;
    }
    let delay = match hedge.delay {
        HedgeDelay::After(delay) | HedgeDelay::Quantile { initial: delay, .. } => {
            (delay.as_nanos() as f64).min(each)
        }
        HedgeDelay::OnFailure => each,
    };
    f64::from(hedge.attempts - 1) * delay + each
}
