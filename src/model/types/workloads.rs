//! Workloads: requests from outside.

use super::{Distribution, PolicyId, Target};
use clock::{Duration, Instant};

/// Requests from outside.
#[derive(Clone, PartialEq, Debug)]
pub struct Workload {
    /// The name in the model.
    pub name: String,
    /// The endpoint that it calls.
    pub target: Target,
    /// The clients' policy; without one they wait without limit.
    pub policy: Option<PolicyId>,
    /// Where a queue's discipline is `priority`, lower is served first; 0 by default. Calls for a request inherit it.
    pub priority: u32,
    /// The keys of requests, such as customers; `None`: all have key 0. Calls for a request inherit its key.
    pub keys: Option<Keys>,
    /// When requests arrive.
    pub source: Source,
}

/// Keys of requests, such as customers.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Keys {
    /// At least 1.
    pub count: u32,
    /// The exponent of a Zipf distribution: the k-th key has a share proportional to `k^-zipf`; 0: uniform.
    pub zipf: f64,
}

/// When requests arrive.
#[derive(Clone, PartialEq, Debug)]
pub enum Source {
    /// Exponential gaps.
    Poisson(RateProfile),
    /// Even gaps.
    Deterministic(RateProfile),
    /// Independent gaps of this distribution.
    Renewal(Distribution),
    /// Poisson, with a rate that changes from state to state; the first state follows the last.
    Mmpp(Vec<MmppState>),
    /// At these times, in order.
    Times(Vec<Instant>),
    /// Users who each wait for an answer, think, and send the next request.
    Closed {
        /// At least 1.
        users: u32,
        /// The time between an answer and the next request; also before the first request.
        think: Distribution,
    },
    /// All at once, and perhaps again and again.
    Batch {
        /// At least 1.
        size: u32,
        /// When, the first time.
        at: Instant,
        /// The time from one batch to the next, above 0; `None`: there is only one.
        every: Option<Duration>,
        /// Each request is late by a uniform draw of up to this; at most `every`.
        jitter: Duration,
    },
}

/// One state of a Markov-modulated Poisson process.
#[derive(Clone, PartialEq, Debug)]
pub struct MmppState {
    /// Requests a second, at least 0.
    pub rate: f64,
    /// How long it lasts.
    pub hold: Distribution,
}

/// A rate over time, in segments in the order of time. The first begins at 0, the last does not end.
#[derive(Clone, PartialEq, Debug)]
pub struct RateProfile(pub Vec<RateSegment>);

/// From `at` on, the rate changes linearly to `rate` during `ramp`, and then stays.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct RateSegment {
    /// When it begins.
    pub at: Instant,
    /// Per second, at least 0.
    pub rate: f64,
    /// How long the change takes; with 0 it is immediate. Ends before the next segment begins.
    pub ramp: Duration,
}
