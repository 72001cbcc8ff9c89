//! Adaptive concurrency limits: the limit on concurrent calls follows from their latencies and outcomes.
//!
//! The algorithms are those of Netflix's concurrency-limits (AIMD, Vegas, Gradient2) and of Envoy's adaptive
//! concurrency filter (Gradient), each in a file of its own. Callers and servers use them in the same way.

mod aimd;
mod gradient;
mod gradient2;
mod layer;
mod vegas;

pub(crate) use layer::ConcurrencyLayer;

use crate::config::ConcurrencyAlgorithm;
use crate::outcome::Outcome;
use crate::rejected::Rejected;
use aimd::Aimd;
use clock::{Duration, Instant};
use core::num::NonZeroU32;
use gradient::Gradient;
use gradient2::Gradient2;
use vegas::Vegas;

/// A limit on concurrent calls.
///
/// Every place that [`acquire`](Self::acquire) grants has to be returned once, by [`record`](Self::record),
/// [`abandon`](Self::abandon) or [`release`](Self::release).
///
/// # Outcomes
///
/// Netflix's algorithms distinguish three results, after the contract of its `Limiter.Listener`:
///
/// * a **success** ([`Outcome::Success`], [`Outcome::Degraded`]) is a latency sample;
/// * a **drop** ([`Outcome::Timeout`], [`Outcome::Rejected`]) is a latency sample, and a loss;
/// * all others are **ignored**: an error, an aborted transaction, a conflict or a refused connection is often
///   fast, and would be taken for a low latency. (Its gRPC client ignores these, too, but takes UNAVAILABLE,
///   with which its servers refuse, for a drop.)
///
/// Envoy's algorithm samples the latency of every answer.
///
/// A latency is the time from `acquire` to `record`, and at least one nanosecond.
///
/// ```
/// use clock::{Duration, Instant};
/// use stormglass_policy::config::ConcurrencyAlgorithm;
/// use stormglass_policy::{ConcurrencyLimit, Outcome};
///
/// let mut limit = ConcurrencyLimit::new(&ConcurrencyAlgorithm::AIMD);
/// let now = Instant::ZERO;
/// let held: Vec<_> = (0..20).map(|_| limit.acquire(now).unwrap()).collect();
/// assert!(limit.acquire(now).is_err());
/// for held in held {
///     limit.record(now + Duration::from_millis(5), held, Outcome::Success);
/// }
/// assert!(limit.limit() > 20, "there was use for more");
/// ```
#[derive(Clone, Debug)]
pub struct ConcurrencyLimit {
    limit: u32,
    in_flight: u32,
    algorithm: Algorithm,
}

/// A place under a concurrency limit, which has to be returned.
#[derive(PartialEq, Eq, Debug)]
#[must_use = "the slot must be released"]
pub struct Held {
    pub(crate) since: Instant,
    /// The number of calls in flight when this one started, itself included.
    pub(crate) in_flight: NonZeroU32,
}

#[derive(Clone, Debug)]
enum Algorithm {
    Fixed,
    Aimd(Aimd),
    Vegas(Vegas),
    Gradient2(Gradient2),
    // Boxed, as it is by far the largest, and does its work per window rather than per call.
    Gradient(Box<Gradient>),
}

/// What an algorithm of Netflix's learns from the end of a call.
#[derive(Clone, Copy, Debug)]
struct Sample {
    /// Nanoseconds, at least 1.
    rtt: u64,
    /// Calls in flight when this one started, itself included.
    in_flight: u32,
    /// It was lost.
    dropped: bool,
}

impl ConcurrencyLimit {
    /// Creates a limit in its initial state. A limit is always at least 1, as it could not grow from 0. An
    /// initial limit outside of its bounds is clamped.
    pub fn new(algorithm: &ConcurrencyAlgorithm) -> Self {
        let (limit, algorithm) = match *algorithm {
            ConcurrencyAlgorithm::Fixed(limit) => (limit.max(1), Algorithm::Fixed),
            ConcurrencyAlgorithm::Aimd {
                initial,
                min,
                max,
                backoff,
                timeout,
            } => {
                let bounds = Bounds::new(min, max);
                let aimd = Aimd::new(bounds, backoff, timeout);
                (bounds.clamp(initial), Algorithm::Aimd(aimd))
            }
            ConcurrencyAlgorithm::Vegas {
                initial,
                max,
                alpha,
                beta,
                smoothing,
            } => {
                let vegas = Vegas::new(initial, max, alpha, beta, smoothing);
                (vegas.limit(), Algorithm::Vegas(vegas))
            }
            ConcurrencyAlgorithm::Gradient2 {
                initial,
                min,
                max,
                queue,
                smoothing,
                long_window,
                tolerance,
            } => {
                let bounds = Bounds::new(min, max);
                let gradient =
                    Gradient2::new(initial, bounds, queue, smoothing, long_window, tolerance);
                (gradient.limit(), Algorithm::Gradient2(gradient))
            }
            ConcurrencyAlgorithm::Gradient {
                sample_interval,
                min_rtt_interval,
                min_rtt_requests,
                min_concurrency,
                max_concurrency,
                buffer,
                quantile,
            } => {
                let gradient = Gradient::new(
                    sample_interval,
                    min_rtt_interval,
                    min_rtt_requests,
                    Bounds::new(min_concurrency, max_concurrency),
                    buffer,
                    quantile,
                );
                (gradient.limit(), Algorithm::Gradient(Box::new(gradient)))
            }
        };
        Self {
            limit,
            in_flight: 0,
            algorithm,
        }
    }

    /// Requests a place.
    ///
    /// # Errors
    ///
    /// [`Rejected`] if the number of calls has reached the limit. A limit that shrinks does not affect calls in
    /// progress.
    #[inline]
    pub fn acquire(&mut self, now: Instant) -> Result<Held, Rejected> {
        if let Algorithm::Gradient(gradient) = &mut self.algorithm {
            self.limit = gradient.advance(now);
        }
        if self.in_flight >= self.limit {
            return Err(Rejected { retry_at: None });
        }
        self.in_flight += 1;
        Ok(Held {
            since: now,
            in_flight: NonZeroU32::MIN.saturating_add(self.in_flight - 1),
        })
    }

    /// A call has ended with an outcome.
    #[inline]
    pub fn record(&mut self, now: Instant, held: Held, outcome: Outcome) {
        let dropped = matches!(outcome, Outcome::Timeout | Outcome::Rejected);
        match &mut self.algorithm {
            Algorithm::Gradient(gradient) => {
                self.limit = gradient.sample(now, held.since, rtt(now, &held));
            }
            _ if outcome.is_success() || dropped => self.sample(now, &held, dropped),
            _ => {}
        }
        self.release(held);
    }

    /// A call was given up before it had an answer, as when the caller of a server has timed out. A drop to
    /// Netflix's algorithms (as in its gRPC server), ignored by Envoy's.
    #[inline]
    pub fn abandon(&mut self, now: Instant, held: Held) {
        if !matches!(self.algorithm, Algorithm::Gradient(_)) {
            self.sample(now, &held, true);
        }
        self.release(held);
    }

    /// A call was given up, without an effect on the limit.
    #[inline]
    pub fn release(&mut self, held: Held) {
        let Held { .. } = held;
        debug_assert!(self.in_flight > 0, "released more often than acquired");
        self.in_flight = self.in_flight.saturating_sub(1);
    }

    /// The current limit.
    #[inline]
    pub fn limit(&self) -> u32 {
        self.limit
    }

    /// The number of calls in progress.
    #[inline]
    pub fn in_flight(&self) -> u32 {
        self.in_flight
    }

    /// The same limit with so many places taken.
    pub(crate) fn holding(self, in_flight: u32) -> Self {
        Self { in_flight, ..self }
    }

    #[inline]
    fn sample(&mut self, now: Instant, held: &Held, dropped: bool) {
        let sample = Sample {
            rtt: rtt(now, held),
            in_flight: held.in_flight.get(),
            dropped,
        };
        self.limit = match &mut self.algorithm {
            Algorithm::Aimd(aimd) => aimd.update(self.limit, sample),
            Algorithm::Vegas(vegas) => vegas.update(now, sample),
            Algorithm::Gradient2(gradient) => gradient.update(sample),
            Algorithm::Fixed | Algorithm::Gradient(_) => self.limit,
        };
    }
}

/// Nanoseconds since the call started, at least one.
#[inline]
fn rtt(now: Instant, held: &Held) -> u64 {
    now.since(held.since)
        .max(Duration::from_nanos(1))
        .as_nanos()
}

/// The minimum and maximum of a limit; the maximum wins if they contradict each other.
#[derive(Clone, Copy, Debug)]
struct Bounds {
    min: u32,
    max: u32,
}

impl Bounds {
    fn new(min: u32, max: u32) -> Self {
        let max = max.max(1);
        let min = min.clamp(1, max);
        Self { min, max }
    }

    #[inline]
    fn clamp(self, limit: u32) -> u32 {
        limit.clamp(self.min, self.max)
    }

    #[inline]
    fn clamp_f64(self, limit: f64) -> f64 {
        limit.min(f64::from(self.max)).max(f64::from(self.min))
    }
}

impl Held {
    /// The same place under another limit that holds the same calls.
    #[inline]
    pub(crate) fn again(&self) -> Self {
        Self {
            since: self.since,
            in_flight: self.in_flight,
        }
    }
}
