//! Rate limiters: calls pass immediately, after a wait, or are refused.
//!
//! Each algorithm has a file of its own, which computes the next slot. What they share (waiting for a slot,
//! returning one, and a state per key) is in `lane.rs` and here.

mod cells;
mod cycles;
mod fixed_window;
mod flow;
mod lane;
mod layer;
mod sentinel;
mod sliding_counter;
mod sliding_log;
mod warming_up;

use crate::config::{LimiterLibrary, RateAlgorithm, RateLimitConfig};
use crate::rejected::Rejected;
use cells::{Cells, LeakyBucket};
use clock::{Duration, Instant};
use cycles::Cycles;
use fixed_window::FixedWindow;
use lane::{Lane, Meter, refusal};
pub(crate) use layer::RateLimitLayer;
use sentinel::FlowRule;
use sliding_counter::SlidingCounter;
use sliding_log::SlidingLog;
use warming_up::WarmingUp;

/// Limits a rate, by any of the algorithms, separately for each of many keys (customers).
///
/// A state is created when its key is first used, together with those of neighbouring keys.
///
/// ```
/// use clock::{Duration, Instant};
/// use stormglass_policy::RateLimiter;
/// use stormglass_policy::config::RateAlgorithm;
///
/// let mut limiter = RateLimiter::new(&RateAlgorithm::Gcra { rate: 10.0, burst: 1 }, 1);
/// let (key, now) = (0, Instant::ZERO);
/// limiter.try_acquire(key, now)?;
/// let back = limiter.try_acquire(key, now).unwrap_err().retry_at.unwrap();
/// assert_eq!(back, now + Duration::from_millis(100));
/// // Or wait for it; and give the turn back when the wait is broken off.
/// let turn = limiter.reserve(key, now, Duration::from_millis(200))?;
/// limiter.give_back(key, turn);
/// limiter.try_acquire(key, back)?;
/// # Ok::<(), stormglass_policy::Rejected>(())
/// ```
#[derive(Clone, Debug)]
pub struct RateLimiter {
    keys: u32,
    lanes: Lanes,
}

#[derive(Clone, Debug)]
enum Lanes {
    Cells(Pages<Cells>),
    LeakyBucket(Pages<LeakyBucket>),
    FixedWindow(Pages<FixedWindow>),
    SlidingLog(Pages<SlidingLog>),
    SlidingCounter(Pages<SlidingCounter>),
    Cycles(Pages<Cycles>),
    WarmingUp(Pages<WarmingUp>),
    FlowRule(Pages<FlowRule>),
}

macro_rules! with_pages {
    ($lanes:expr, $pages:ident => $do:expr) => {
        match $lanes {
            Lanes::Cells($pages) => $do,
            Lanes::LeakyBucket($pages) => $do,
            Lanes::FixedWindow($pages) => $do,
            Lanes::SlidingLog($pages) => $do,
            Lanes::SlidingCounter($pages) => $do,
            Lanes::Cycles($pages) => $do,
            Lanes::WarmingUp($pages) => $do,
            Lanes::FlowRule($pages) => $do,
        }
    };
}

impl RateLimiter {
    /// Values out of range are replaced by the nearest valid ones. Keys count modulo `keys`, at least 1.
    pub fn new(algorithm: &RateAlgorithm, keys: u32) -> Self {
        let lanes = match *algorithm {
            RateAlgorithm::TokenBucket { rate, burst } => {
                Lanes::Cells(Pages::new(Cells::new(rate, burst)))
            }
            RateAlgorithm::Gcra { rate, burst } => {
                Lanes::Cells(Pages::new(Cells::new(rate, f64::from(burst))))
            }
            RateAlgorithm::LeakyBucket { rate, capacity } => {
                Lanes::LeakyBucket(Pages::new(LeakyBucket::new(rate, capacity)))
            }
            RateAlgorithm::FixedWindow { limit, window } => {
                Lanes::FixedWindow(Pages::new(FixedWindow::new(limit, window)))
            }
            RateAlgorithm::SlidingLog {
                limit,
                window,
                counts_rejected,
            } => Lanes::SlidingLog(Pages::new(SlidingLog::new(limit, window, counts_rejected))),
            RateAlgorithm::SlidingCounter {
                limit,
                window,
                counts_rejected,
            } => Lanes::SlidingCounter(Pages::new(SlidingCounter::new(
                limit,
                window,
                counts_rejected,
            ))),
            RateAlgorithm::Cycles { limit, period } => {
                Lanes::Cycles(Pages::new(Cycles::new(limit, period)))
            }
        };
        Self {
            keys: keys.clamp(1, MAX_KEYS),
            lanes,
        }
    }

    /// The limiter of a layer, whose settings may put another algorithm in the place of a token bucket.
    fn of_layer(config: &RateLimitConfig) -> Self {
        let mut limiter = Self::new(&config.algorithm, config.keys.unwrap_or(1));
        if let RateAlgorithm::TokenBucket { rate, .. } = config.algorithm {
            if config.library == Some(LimiterLibrary::AlibabaSentinel) {
                let rule = FlowRule::new(rate, !config.max_wait.is_zero(), config.warm_up);
                limiter.lanes = Lanes::FlowRule(Pages::new(rule));
            } else if let Some(warm_up) = config.warm_up {
                limiter.lanes = Lanes::WarmingUp(Pages::new(WarmingUp::new(rate, warm_up)));
            }
        }
        limiter
    }

    /// Requests a slot for a call that does not wait.
    ///
    /// # Errors
    ///
    /// [`Rejected`] if there is none, with the time of the next one (`None`: never).
    #[inline]
    pub fn try_acquire(&mut self, key: u64, now: Instant) -> Result<(), Rejected> {
        self.reserve(key, now, Duration::ZERO).map(|_| ())
    }

    /// Requests a slot for a call that can wait at most `max_wait`; returns the time of the slot. Times must
    /// not decrease. A leaky bucket also refuses if its capacity of waiting calls is reached.
    ///
    /// # Errors
    ///
    /// [`Rejected`] if the next slot is too late, with the first time at which the same request can succeed. No
    /// slot is taken.
    #[inline]
    pub fn reserve(
        &mut self,
        key: u64,
        now: Instant,
        max_wait: Duration,
    ) -> Result<Instant, Rejected> {
        let lane = self.lane(key);
        with_pages!(&mut self.lanes, pages => {
            let (meter, lane) = pages.get(lane, self.keys);
            lane.reserve(meter, now, max_wait)
        })
    }

    /// As [`reserve`](Self::reserve), for a call that may take several `tokens` of a token bucket or a fixed window. They
    /// cannot be given back. A call that needs more than the limit can ever hold is refused.
    #[inline]
    pub(crate) fn reserve_tokens(
        &mut self,
        key: u64,
        now: Instant,
        max_wait: Duration,
        tokens: Option<u64>,
    ) -> Result<Instant, Rejected> {
        let (lane, latest) = (self.lane(key), now + max_wait);
        let taken = match (&mut self.lanes, tokens.map(|tokens| tokens.max(1))) {
            (Lanes::Cells(pages), Some(tokens)) => {
                let (meter, lane) = pages.get(lane, self.keys);
                meter.take_tokens(&mut lane.state, now, latest, tokens)
            }
            (Lanes::FixedWindow(pages), Some(tokens)) => {
                let (meter, lane) = pages.get(lane, self.keys);
                meter.take_tokens(&mut lane.state, now, latest, tokens)
            }
            _ => return self.reserve(key, now, max_wait),
        };
        taken.map_err(|turn| refusal(turn, max_wait, Instant::ZERO))
    }

    /// Returns the slot of a call that stops waiting for it, for the next call that can use it: calls behind it
    /// have already been given their times. Resilience4j's cycles do not support this, and the slot is lost.
    pub fn give_back(&mut self, key: u64, turn: Instant) {
        self.give_back_to(self.lane(key), turn);
    }

    fn give_back_to(&mut self, lane: u32, turn: Instant) {
        with_pages!(&mut self.lanes, pages => {
            let (meter, lane) = pages.get(lane, self.keys);
            lane.give_back(meter, turn);
        });
    }

    /// Takes back the count of a call that has just passed Sentinel's flow rule.
    fn forget_pass(&mut self, key: u64, now: Instant) {
        let lane = self.lane(key);
        if let Lanes::FlowRule(pages) = &mut self.lanes {
            pages.get(lane, self.keys).1.state.forget_pass(now);
        }
    }

    /// The key of one of the few customers that have no key of their own. It shares its state with no other key, unless all do.
    pub const fn unshared_key(customer: u16) -> u64 {
        !(customer as u64)
    }

    #[inline]
    fn lane(&self, key: u64) -> u32 {
        if self.keys == 1 {
            0
        } else if let Ok(customer) = u16::try_from(!key) {
            self.keys + u32::from(customer)
        } else {
            (key % u64::from(self.keys)) as u32
        }
    }
}

/// States by key, made a page at a time.
#[derive(Clone, Debug)]
struct Pages<M: Meter> {
    meter: M,
    pages: Vec<Vec<Lane<M::State>>>,
}

/// The lanes of [unshared keys](RateLimiter::unshared_key) follow those of the others.
const MAX_KEYS: u32 = 1 << 31;

/// States made at a time.
const PAGE: u32 = 64;

impl<M: Meter> Pages<M> {
    fn new(meter: M) -> Self {
        Self {
            meter,
            pages: Vec::new(),
        }
    }

    #[inline]
    fn get(&mut self, lane: u32, lanes: u32) -> (&M, &mut Lane<M::State>) {
        let (page, place) = ((lane / PAGE) as usize, (lane % PAGE) as usize);
        if self.pages.get(page).is_none_or(Vec::is_empty) {
            self.make(page, lanes);
        }
        (&self.meter, &mut self.pages[page][place])
    }

    #[cold]
    fn make(&mut self, page: usize, lanes: u32) {
        if self.pages.len() <= page {
            self.pages.resize_with(page + 1, Vec::new);
        }
        let initial_state = || Lane::new(self.meter.initial_state());
        let size = if lanes == 1 { 1 } else { PAGE };
        self.pages[page].resize_with(size as usize, initial_state);
    }
}

impl RateLimitConfig {
    /// How long a call may wait. A leaky bucket is a queue: without a `max_wait` a call waits for
    /// its turn however long that is, and only the capacity bounds it.
    pub fn patience(&self) -> Duration {
        match self.algorithm {
            RateAlgorithm::LeakyBucket { .. } if self.max_wait.is_zero() => Duration::MAX,
            _ => self.max_wait,
        }
    }
}
