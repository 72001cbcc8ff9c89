//! Detection of a bad deployment, by the share of bad requests in sliding windows.
//!
//! A window has ten slices. It is evaluated at the end of a slice, over the last ten. A quantile
//! needs no histogram: the p99 is above a threshold if and only if more than 1 % of the requests
//! are slower. The burn rate of an error budget (Google's SRE workbook, chapter 5) is the share of
//! failures divided by the share that the objective allows. It has to be too high over a long window, so that the
//! problem is significant, and over a short one, so that it still exists.

use clock::{Duration, Instant};

/// The number of slices in a window.
const SLICES: usize = 10;

/// A signal, and the threshold at which it raises an alarm.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Signal {
    /// The share of failed requests is above a threshold.
    ErrorRate {
        /// The threshold, 0..=1.
        above: f64,
        /// The window, above 0.
        over: Duration,
        /// The least number of requests in the window for an alarm.
        minimum: u32,
    },
    /// A latency quantile is above a threshold: more than `1 - quantile` of the successful requests took longer.
    Latency {
        /// The quantile, 0..1.
        quantile: f64,
        /// The threshold.
        above: Duration,
        /// The window, above 0.
        over: Duration,
        /// The least number of requests in the window for an alarm.
        minimum: u32,
    },
    /// The burn rate of the error budget is above a threshold over both windows.
    BurnRate {
        /// The threshold; at 1, exactly the allowed share of requests fails.
        above: f64,
        /// The share of failures that the objective allows.
        budget: f64,
        /// The long window, above 0.
        long: Duration,
        /// The short window, above 0.
        short: Duration,
        /// The least number of requests in the short window for an alarm.
        minimum: u32,
    },
    /// An instance has been unhealthy for some time.
    Health {
        /// How long, above 0.
        over: Duration,
    },
}

/// Watches one signal.
///
/// ```
/// use clock::{Duration, Instant};
/// use stormglass_protocol::deploy::{Detector, Signal};
///
/// let signal = Signal::ErrorRate { above: 0.05, over: Duration::from_secs(10), minimum: 20 };
/// let mut detector = Detector::new(Instant::ZERO, signal);
/// for request in 0..100 {
///     detector.record(Instant::ZERO, request % 10 == 0, Duration::from_millis(3));
/// }
/// let next = Instant::ZERO + detector.interval();
/// assert!(detector.evaluate(next, true));
/// ```
#[derive(Clone, PartialEq, Debug)]
pub struct Detector {
    signal: Signal,
    /// The short window, if there are two.
    window: Window,
    long: Option<Window>,
    /// Since when an instance is unhealthy.
    unhealthy: Option<Instant>,
}

impl Detector {
    /// Starts to watch at `now`.
    pub fn new(now: Instant, signal: Signal) -> Self {
        let (over, long) = match signal {
            Signal::ErrorRate { over, .. }
            | Signal::Latency { over, .. }
            | Signal::Health { over } => (over, None),
            Signal::BurnRate { long, short, .. } => (short, Some(Window::new(now, long))),
        };
        Self {
            signal,
            window: Window::new(now, over),
            long,
            unhealthy: None,
        }
    }

    /// The time between two evaluations.
    pub fn interval(&self) -> Duration {
        self.window.slice
    }

    /// Records the end of a request. Times must not decrease.
    pub fn record(&mut self, now: Instant, failed: bool, took: Duration) {
        let bad = match self.signal {
            Signal::Latency { .. } if failed => return,
            Signal::Latency { above, .. } => took > above,
            Signal::Health { .. } => return,
            Signal::ErrorRate { .. } | Signal::BurnRate { .. } => failed,
        };
        self.window.record(now, bad);
        if let Some(long) = &mut self.long {
            long.record(now, bad);
        }
    }

    /// As [`Self::evaluate`] among several instances, which may be unhealthy one after another. `since` is the earliest
    /// time from which one of them has been unhealthy without a break.
    pub fn evaluate_since(&mut self, now: Instant, since: Option<Instant>) -> bool {
        self.unhealthy = since;
        self.evaluate(now, since.is_none())
    }

    /// Whether the signal is above its threshold. `healthy` says whether all instances are up and ready.
    pub fn evaluate(&mut self, now: Instant, healthy: bool) -> bool {
        self.unhealthy = self.unhealthy.or(Some(now)).filter(|_| !healthy);
        match self.signal {
            Signal::Health { over } => self.unhealthy.is_some_and(|since| now.since(since) >= over),
            Signal::ErrorRate { above, minimum, .. } => {
                self.window.share(now, minimum).is_some_and(|s| s > above)
            }
            Signal::Latency {
                quantile, minimum, ..
            } => {
                let slower = self.window.counts(now);
                // 1 of 100 is not more than 1 %, although 0.99 is not exact in binary.
                let allowed = (1.0 - quantile) * slower.all as f64;
                slower.all >= u64::from(minimum) && slower.bad as f64 > allowed + 1e-6
            }
            Signal::BurnRate {
                above,
                budget,
                minimum,
                ..
            } => {
                let bound = above * budget;
                let short = self.window.share(now, minimum);
                let long = self.long.as_mut().and_then(|long| long.share(now, minimum));
                short.is_some_and(|s| s > bound) && long.is_some_and(|s| s > bound)
            }
        }
    }
}

/// All requests, and the bad ones among them.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct Counts {
    all: u64,
    bad: u64,
}

/// The last ten complete slices, and the current one.
#[derive(Clone, PartialEq, Debug)]
struct Window {
    begin: Instant,
    slice: Duration,
    /// The number of complete slices.
    complete: u64,
    ring: [Counts; SLICES],
    current: Counts,
}

impl Window {
    fn new(begin: Instant, over: Duration) -> Self {
        let slice = Duration::from_nanos((over.as_nanos() / SLICES as u64).max(1));
        Self {
            begin,
            slice,
            complete: 0,
            ring: [Counts::default(); SLICES],
            current: Counts::default(),
        }
    }

    /// Completes the slices that end at or before `now`. The end of a slice belongs to the next one.
    fn advance(&mut self, now: Instant) {
        let complete = now.since(self.begin).as_nanos() / self.slice.as_nanos();
        let new = complete - self.complete;
        for _ in 0..new.min(SLICES as u64 + 1) {
            let index = (self.complete % SLICES as u64) as usize;
            self.ring[index] = core::mem::take(&mut self.current);
            self.complete += 1;
        }
        self.complete = complete;
    }

    fn record(&mut self, now: Instant, bad: bool) {
        self.advance(now);
        self.current.all += 1;
        self.current.bad += u64::from(bad);
    }

    /// The counts of the last ten complete slices.
    fn counts(&mut self, now: Instant) -> Counts {
        self.advance(now);
        let sum = |of: fn(&Counts) -> u64| self.ring.iter().map(of).sum();
        Counts {
            all: sum(|c| c.all),
            bad: sum(|c| c.bad),
        }
    }

    fn share(&mut self, now: Instant, minimum: u32) -> Option<f64> {
        let counts = self.counts(now);
        let enough = counts.all >= u64::from(minimum.max(1));
        enough.then(|| counts.bad as f64 / counts.all as f64)
    }
}
