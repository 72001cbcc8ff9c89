//! The configuration of circuit breakers.

mod presets;

use super::Scope;
use crate::outcome::{Outcome, OutcomeSet};
use clock::Duration;

/// Circuit breaker: closed, open, half-open.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct BreakerConfig {
    /// The calls over which the rates are computed.
    pub window: Window,
    /// Opens when failures reach this share of the window, 0..=1; 1.0 and `consecutive` windows
    /// open on an unbroken run of failures.
    pub failure_rate: f64,
    /// The least number of calls in the window for an evaluation.
    pub minimum_calls: u32,
    /// Also opens when slow calls reach a share of the window.
    pub slow_call: Option<SlowCall>,
    /// How long it stays open before it lets probes through.
    pub open_for: Duration,
    /// How many probes half-open lets through.
    pub half_open_calls: u32,
    /// The number of ended probes by which half-open is judged, at most `half_open_calls`; `None`: all of them.
    /// Resilience4j: `minimum_calls`.
    pub half_open_minimum: Option<u32>,
    /// Whether probes are let through at the end of `open_for` or after it.
    pub end_of_open: EndOfOpen,
    /// When the window is evaluated.
    pub judged: Judged,
    /// Where the buckets of a window of time begin.
    pub alignment: Alignment,
    /// Which outcomes are failures; the default is all. The others count as successes.
    pub failure_on: OutcomeSet,
    /// How calls count that end in another state than they started in.
    pub late: Late,
    /// How calls count that are cancelled.
    pub released: Released,
    /// The scope of its state.
    pub scope: Scope,
    /// Whether exactly the `failure_rate` opens it, or only a greater one.
    pub opens: Opens,
    /// Which calls a window of time counts.
    pub counts: Counts,
    /// Opens at this number of failures in the window, in place of `failure_rate`. One failed probe then opens it again.
    pub failure_count: Option<u32>,
    /// Outcomes that count neither as failures nor as successes, and free their place as a probe.
    pub ignore_on: OutcomeSet,
    /// The factor for the open time whenever it opens again from half-open; finite, and at least 1.
    pub open_factor: Option<f64>,
    /// The longest open time.
    pub max_open_for: Option<Duration>,
    /// Whether it becomes half-open at the end of the open time, and not with the next call.
    pub automatic_half_open: bool,
    /// The longest time for which it is half-open. It then opens again.
    pub max_half_open: Option<Duration>,
    /// Whether it closes after `max_half_open` instead.
    pub closes_after_max_half_open: bool,
    /// The library whose edge cases apply.
    pub library: Option<BreakerLibrary>,
}

impl Default for BreakerConfig {
    /// Resilience4j's numbers.
    fn default() -> Self {
        Self {
            window: Window::Count(100),
            failure_rate: 0.5,
            minimum_calls: 100,
            slow_call: None,
            open_for: Duration::from_secs(60),
            half_open_calls: 10,
            half_open_minimum: None,
            end_of_open: EndOfOpen::After,
            judged: Judged::EveryCall,
            alignment: Alignment::Epoch,
            failure_on: Outcome::FAILURES.into_iter().collect(),
            late: Late::Counts,
            released: Released::GivesBack,
            scope: Scope::Service,
            opens: Opens::At,
            counts: Counts::Ended,
            failure_count: None,
            ignore_on: OutcomeSet::NONE,
            open_factor: None,
            max_open_for: None,
            automatic_half_open: false,
            max_half_open: None,
            closes_after_max_half_open: false,
            library: None,
        }
    }
}

/// A library whose breaker has behaviour that no setting describes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BreakerLibrary {
    /// Resilience4j 2.4.
    Resilience4j,
    /// Hystrix 1.5.18.
    Hystrix,
    /// Alibaba Sentinel 1.8.
    AlibabaSentinel,
    /// gobreaker 2.4.
    Gobreaker,
    /// cockatiel 4.0. In a pipeline, calls wait while its probes are in flight.
    Cockatiel,
}

/// Whether the instant at which `open_for` ends still counts as open, or already as half-open.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum EndOfOpen {
    /// As open (`>`): Resilience4j, Hystrix.
    #[default]
    After,
    /// As half-open (`>=`): Polly.
    At,
}

/// Whether a share of failures or slow calls that equals the threshold opens the breaker.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Opens {
    /// It does (`>=`): Resilience4j, Polly, Hystrix.
    #[default]
    At,
    /// It does not (`>`): opossum.
    Above,
}

/// Which calls a window of time counts; other windows count those that ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Counts {
    /// Those that the breaker let through, when they end. Closing empties the window.
    #[default]
    Ended,
    /// Each when it starts, those that the breaker refuses included; a failure is added when it ends.
    /// Closing does not empty the window (opossum).
    Started,
}

/// When a closed breaker evaluates its window.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Judged {
    /// After every call (Resilience4j).
    #[default]
    EveryCall,
    /// After a failure (Polly), or a slow call where those are counted.
    OnFailure,
    /// At multiples of this duration, by the calls before that time (Hystrix: 500 ms). There is no timer: the
    /// next call of one of the breaker's methods catches up.
    Every(Duration),
}

/// Where the buckets of a window of time begin.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Alignment {
    /// At multiples of their width from the clock's origin (Resilience4j, Hystrix).
    #[default]
    Epoch,
    /// The first with the first call, the next with the first call after the last one's width
    /// (Polly).
    FirstCall,
}

/// How a call counts that ends in another state of the breaker than it started in: one that started before the
/// breaker opened may end while it is half-open.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Late {
    /// It counts in the current state: while half-open, like a probe (Resilience4j, Polly and Hystrix, which do
    /// not distinguish such calls).
    #[default]
    Counts,
    /// It does not count.
    Ignored,
}

/// How a call counts that was cancelled before it ended, by its caller or by a layer around the breaker.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Released {
    /// It does not count, and frees its place as a probe (Resilience4j's `releasePermission`).
    #[default]
    GivesBack,
    /// It counts as a success (Polly v8, to which a cancellation is an outcome that it does not handle as a
    /// failure).
    Succeeds,
    /// It does not count, but reopens a half-open breaker (Hystrix).
    Reopens,
    /// It counts as a call that has timed out (gobreaker, Alibaba Sentinel).
    Fails,
}

/// Which calls are slow, and which share of them is too much.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SlowCall {
    /// Slow is strictly longer than this (Resilience4j).
    pub longer_than: Duration,
    /// Opens at this share of slow calls, 0..=1.
    pub rate: f64,
}

/// The calls over which a breaker computes its rates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Window {
    /// The last `n` calls.
    Count(u32),
    /// The calls of the last `length`, in `buckets` aligned steps.
    Time {
        /// The length of the window.
        length: Duration,
        /// In how many steps it moves.
        buckets: u32,
    },
    /// Opens after `n` failures in a row.
    Consecutive(u32),
}
