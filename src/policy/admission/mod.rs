//! Admission: the layers that a request passes before a server queues or serves it.
//!
//! The host (a simulated instance, or a live server) owns the queue, the workers and the answers. It reports
//! arrivals, dequeued requests and ends.

mod admission_control;
mod priority_shedding;
#[cfg(test)]
mod tests;

use crate::concurrency::{ConcurrencyLimit, Held};
use crate::config::{AdmissionConfig, AdmissionLayer};
use crate::outcome::Outcome;
use crate::rate_limit::RateLimiter;
use crate::rejected::Rejected;
use admission_control::AdmissionControl;
use clock::{Duration, Instant};
use core::num::NonZeroU32;
use priority_shedding::PriorityShedding;

/// The admission layers of one server, with their state.
///
/// # Requirements on the host
///
/// * It calls [`reserve_tokens`](Self::reserve_tokens) for each arriving request, keeps the token with the request, and
///   returns it once, by [`ended`](Self::ended) or [`dropped`](Self::dropped).
/// * It calls [`dequeued`](Self::dequeued) for each request that is about to be served, including those that
///   did not wait.
/// * A server that crashes starts with a new admission, and drops the tokens of the old one.
///
/// # After a refusal
///
/// Layers are asked in order. If one refuses, the places under previous concurrency limits are returned. The
/// state of other layers is not restored: the token of a rate limit is spent, and priority shedding has counted
/// the request as admitted.
#[derive(Clone, Debug)]
pub struct Admission {
    layers: Box<[Layer]>,
    /// Whether the last rejection was that of a rate limit.
    has_limited_rate: bool,
}

/// A request that arrives at a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Arriving {
    /// The priority; smaller numbers are more important.
    pub priority: u32,
    /// The customer or session that the request belongs to. Requests with the same key are treated alike.
    pub key: u64,
}

/// The permit of an admitted request, which has to be returned. Sixteen bytes, also as an `Option`.
#[derive(PartialEq, Eq, Debug)]
#[must_use = "an admitted request must be released"]
pub struct Admitted {
    // All concurrency limits of an admission hold the same requests, so one place stands for all of them.
    held: Held,
}

#[derive(Clone, Debug)]
enum Layer {
    RateLimit(Box<RateLimiter>),
    ConcurrencyLimit(ConcurrencyLimit),
    PriorityShedding(PriorityShedding),
    AdmissionControl(AdmissionControl),
}

impl Admission {
    /// An admission in its initial state.
    pub fn new(config: &AdmissionConfig) -> Self {
        Self {
            layers: config.layers.iter().map(Layer::new).collect(),
            has_limited_rate: false,
        }
    }

    /// Changes from the settings `old`, which it must have, to `new`. Layers that are in both keep their state. The
    /// tokens of admitted requests stay valid; `admitted` is their number, which new concurrency limits count, too.
    pub fn reconfigure(&mut self, old: &AdmissionConfig, new: &AdmissionConfig, admitted: u32) {
        let mut unused = Vec::from_iter(old.layers.iter().zip(core::mem::take(&mut self.layers)));
        let layers = new.layers.iter().map(|config| {
            let same = unused.iter().position(|(other, _)| *other == config);
            match same.map_or_else(|| Layer::new(config), |at| unused.remove(at).1) {
                Layer::ConcurrencyLimit(limit) => Layer::ConcurrencyLimit(limit.holding(admitted)),
                other => other,
            }
        });
        self.layers = layers.collect();
    }

    /// Admits or refuses a request. It may wait for its turn at rate limits: `max_waits` has the longest wait for each
    /// layer, and none for those beyond its end. `tokens` gives, by layer, how many tokens it takes of a token bucket or a
    /// fixed window. `random` is only called by [`AdmissionLayer::AdmissionControl`] while it refuses a share of the requests.
    ///
    /// Also returns the last of its turns, before which the host must not serve it. It holds its places meanwhile.
    ///
    /// # Errors
    ///
    /// [`Rejected`] by the first layer that refuses; the request then holds no places.
    #[inline]
    pub fn reserve_tokens(
        &mut self,
        now: Instant,
        request: &Arriving,
        max_waits: &[Duration],
        tokens: impl Fn(usize) -> Option<u64>,
        random: &mut impl FnMut() -> u64,
    ) -> Result<(Admitted, Instant), Rejected> {
        let mut turn = now;
        let mut admitted = Admitted {
            held: Held {
                since: now,
                in_flight: NonZeroU32::MIN,
            },
        };
        for at in 0..self.layers.len() {
            let asked = match &mut self.layers[at] {
                Layer::RateLimit(limiter) => {
                    let max_wait = max_waits.get(at).copied().unwrap_or_default();
                    limiter
                        .reserve_tokens(request.key, now, max_wait, tokens(at))
                        .map(|own| turn = turn.max(own))
                }
                Layer::ConcurrencyLimit(limit) => {
                    limit.acquire(now).map(|held| admitted = Admitted { held })
                }
                Layer::PriorityShedding(shedding) => shedding.admit(now, request),
                Layer::AdmissionControl(control) => control.admit(now, random),
            };
            if let Err(rejected) = asked {
                self.has_limited_rate = matches!(self.layers[at], Layer::RateLimit(_));
                for layer in &mut self.layers[..at] {
                    if let Layer::ConcurrencyLimit(limit) = layer {
                        limit.release(admitted.held.again());
                    }
                }
                return Err(rejected);
            }
        }
        Ok((admitted, turn))
    }

    /// A request is about to be served after it `waited` in the queue (zero for one that need not).
    #[inline]
    pub fn dequeued(&mut self, now: Instant, waited: Duration) {
        for layer in &mut self.layers {
            if let Layer::PriorityShedding(shedding) = layer {
                shedding.dequeued(now, waited);
            }
        }
    }

    /// A request was answered, or refused after its admission: by a full queue, or by one that drops requests
    /// that waited too long, with [`Outcome::Rejected`]. See [`ConcurrencyLimit`] for the effect of the
    /// outcomes.
    pub fn ended(&mut self, now: Instant, admitted: Admitted, outcome: Outcome) {
        for layer in &mut self.layers {
            match layer {
                Layer::RateLimit(_) | Layer::PriorityShedding(_) => {}
                Layer::ConcurrencyLimit(limit) => {
                    limit.record(now, admitted.held.again(), outcome);
                }
                Layer::AdmissionControl(control) => control.record(now, outcome.is_success()),
            }
        }
    }

    /// A request was cancelled, in the queue or while it was served, because its caller has given up. Netflix's
    /// concurrency limits count this as a drop (as its gRPC server does), Envoy's ignore it, and admission
    /// control does not count it (nor does Envoy).
    pub fn dropped(&mut self, now: Instant, admitted: Admitted) {
        for layer in &mut self.layers {
            if let Layer::ConcurrencyLimit(limit) = layer {
                limit.abandon(now, admitted.held.again());
            }
        }
    }

    /// The number of requests that each concurrency limit holds, in order.
    pub fn in_flight(&self) -> impl Iterator<Item = u32> + '_ {
        self.layers.iter().filter_map(|layer| match layer {
            Layer::ConcurrencyLimit(limit) => Some(limit.in_flight()),
            _ => None,
        })
    }

    /// The smallest of the current concurrency limits; `None` if there is none.
    pub fn concurrency_limit(&self) -> Option<u32> {
        self.layers
            .iter()
            .filter_map(|layer| match layer {
                Layer::ConcurrencyLimit(limit) => Some(limit.limit()),
                _ => None,
            })
            .min()
    }

    /// Whether the last request that it rejected exceeded a rate limit, and was not shed for its load.
    pub fn has_limited_rate(&self) -> bool {
        self.has_limited_rate
    }
}

impl Layer {
    fn new(config: &AdmissionLayer) -> Self {
        match config {
            AdmissionLayer::RateLimit { algorithm, keys } => {
                let limiter = RateLimiter::new(algorithm, keys.unwrap_or(1));
                Self::RateLimit(Box::new(limiter))
            }
            AdmissionLayer::ConcurrencyLimit(algorithm) => {
                Self::ConcurrencyLimit(ConcurrencyLimit::new(algorithm))
            }
            AdmissionLayer::PriorityShedding(config) => {
                Self::PriorityShedding(PriorityShedding::new(config))
            }
            AdmissionLayer::AdmissionControl(config) => {
                Self::AdmissionControl(AdmissionControl::new(config))
            }
        }
    }
}
