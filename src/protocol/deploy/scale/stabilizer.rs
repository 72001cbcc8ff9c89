//! From the number of instances that a load needs to the number that a service gets: bounds, stabilisation windows,
//! and the largest changes per period.

use super::behavior::ScalingBehavior;
use clock::{Duration, Instant};
use std::collections::VecDeque;

/// Without a `behavior`, one evaluation leads to at most this many instances, or doubles them, whichever is more
/// (`scaleUpLimitMinimum`, `scaleUpLimitFactor`).
const ALWAYS_ALLOWED: u32 = 4;

/// Decides how many instances a service gets when it needs a certain number.
///
/// ```
/// use clock::{Duration, Instant};
/// use stormglass_protocol::deploy::{ScalingBehavior, Stabilizer};
///
/// let start = Instant::ZERO;
/// let mut stabilizer = Stabilizer::new(start, 1..=100, Duration::from_secs(300), 2)
///     .with_behavior(ScalingBehavior::default());
/// let now = start + Duration::from_secs(15);
/// assert_eq!(stabilizer.stabilize(now, 2, 50), 6);
/// stabilizer.scaled(now, 2, 6);
/// ```
#[derive(Clone, PartialEq, Debug)]
pub struct Stabilizer {
    min: u32,
    max: u32,
    /// The highest number desired within the window for scaling down.
    highest: SlidingMax,
    rates: Option<Rates>,
}

/// The additional state of a `behavior`.
#[derive(Clone, PartialEq, Debug)]
struct Rates {
    behavior: ScalingBehavior,
    /// The lowest number desired within the window for scaling up, negated.
    lowest: SlidingMax,
    /// The changes within the longest period, and by how many instances.
    changes: VecDeque<(Instant, i64)>,
}

impl Stabilizer {
    /// Creates one for a service that has this many instances at `now`. Without a behavior, the service gets the
    /// highest number that was desired during `cooldown`, and at most twice as many instances at a time, or four.
    pub fn new(
        now: Instant,
        bounds: core::ops::RangeInclusive<u32>,
        cooldown: Duration,
        instances: u32,
    ) -> Self {
        let (min, max) = bounds.into_inner();
        debug_assert!(1 <= min && min <= max);
        Self {
            min,
            max,
            highest: SlidingMax::new(cooldown, now, instances.into()),
            rates: None,
        }
    }

    /// Follows a behavior instead, whose window for scaling down replaces the cooldown. To be called before the
    /// first evaluation.
    #[must_use]
    pub fn with_behavior(mut self, behavior: ScalingBehavior) -> Self {
        // What was desired exactly a window ago no longer counts here.
        let before = |window: Duration| window.saturating_sub(Duration::from_nanos(1));
        let (now, instances) = self.highest.numbers[0];
        self.highest = SlidingMax::new(before(behavior.down.window), now, instances);
        self.rates = Some(Rates {
            lowest: SlidingMax::new(before(behavior.up.window), now, -instances),
            changes: VecDeque::new(),
            behavior,
        });
        self
    }

    /// The number of instances for a service that has `current` and needs `desired`.
    pub fn stabilize(&mut self, now: Instant, current: u32, desired: u32) -> u32 {
        let highest = self.highest.add(now, desired.into()) as u32;
        let allowed = match &mut self.rates {
            None => highest.min(current.saturating_mul(2).max(ALWAYS_ALLOWED)),
            Some(rates) => {
                let lowest = -rates.lowest.add(now, -i64::from(desired)) as u32;
                rates.limit(now, current, current.max(lowest).min(highest))
            }
        };
        allowed.clamp(self.min, self.max)
    }

    /// The number of instances has been changed. Only a behavior needs to know.
    pub fn scaled(&mut self, now: Instant, before: u32, after: u32) {
        if let Some(rates) = &mut self.rates {
            let change = i64::from(after) - i64::from(before);
            rates.changes.push_back((now, change));
        }
    }
}

impl Rates {
    fn limit(&mut self, now: Instant, current: u32, wanted: u32) -> u32 {
        let ScalingBehavior { up, down } = &self.behavior;
        let longest = up.longest_period().max(down.longest_period());
        while self
            .changes
            .front()
            .is_some_and(|(at, _)| *at + longest <= now)
        {
            self.changes.pop_front();
        }
        let before = |period: Duration| {
            let within = self.changes.iter().filter(|(at, _)| *at + period > now);
            let change: i64 = within.map(|(_, change)| change).sum();
            u32::try_from(i64::from(current) - change).unwrap_or(0)
        };
        if wanted > current {
            wanted.min(up.most(current, before))
        } else {
            wanted.max(down.least(current, before))
        }
    }
}

/// The highest number of a sliding window.
#[derive(Clone, PartialEq, Debug)]
struct SlidingMax {
    window: Duration,
    /// With their times, in decreasing order: a number is dropped when a later one is as high.
    numbers: VecDeque<(Instant, i64)>,
}

impl SlidingMax {
    fn new(window: Duration, now: Instant, number: i64) -> Self {
        Self {
            window,
            numbers: VecDeque::from([(now, number)]),
        }
    }

    /// Adds a number; returns the highest one since the start of the window.
    fn add(&mut self, now: Instant, number: i64) -> i64 {
        while self.numbers.back().is_some_and(|last| last.1 <= number) {
            self.numbers.pop_back();
        }
        self.numbers.push_back((now, number));
        while self.numbers[0].0 + self.window < now {
            self.numbers.pop_front();
        }
        self.numbers[0].1
    }
}
