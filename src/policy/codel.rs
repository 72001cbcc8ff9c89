//! Controlled delay, as in folly's servers: tells a permanent queue from a short burst.
//!
//! After folly's `Codel`, and Ben Maurer's "Fail at Scale" (ACM Queue, 2015): a server is overloaded if even
//! the shortest wait of an interval was above the target. It then drops requests that waited more than twice
//! the target. The CoDel of routers (RFC 8289) differs: it drops more and more often.

use crate::config;
use clock::{Duration, Instant};

/// Watches the waits of a queue.
#[derive(Clone, Debug)]
pub struct Codel {
    config: config::Codel,
    interval_end: Instant,
    least: Duration,
    /// The next wait begins an interval.
    begins: bool,
    overloaded: bool,
}

impl Codel {
    /// Not overloaded, and without measurements. A target above the interval is reduced to the interval.
    pub fn new(config: config::Codel) -> Self {
        let target = config.target.min(config.interval);
        Self {
            config: config::Codel { target, ..config },
            interval_end: Instant::ZERO,
            least: Duration::ZERO,
            begins: true,
            overloaded: false,
        }
    }

    /// Records the wait of a request; true if the request should be dropped because of it. The wait that begins
    /// an interval never causes a drop.
    #[inline]
    pub fn observe(&mut self, now: Instant, wait: Duration) -> bool {
        if !self.begins && now > self.interval_end {
            self.interval_end = now + self.config.interval;
            self.overloaded = self.least > self.config.target;
            self.begins = true;
        }
        if self.begins {
            self.begins = false;
            self.least = wait;
            return false;
        }
        self.least = self.least.min(wait);
        self.overloaded && wait > self.config.target.saturating_mul(2)
    }

    /// Resets the measurements.
    pub fn forget(&mut self) {
        *self = Self::new(self.config);
    }

    /// Whether the last interval that was judged had only waits above the target.
    #[inline]
    pub fn overloaded(&self) -> bool {
        self.overloaded
    }
}
