//! Concurrency over time in a worker pool, connection pool or event loop, and the detection of its limit: at the limit,
//! no request starts until another ends, and the next one then starts at once.

use super::quantiles::median;

/// A time that a request spends in one place. Times are nanoseconds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Stay {
    pub start: u64,
    pub end: u64,
    /// When it was ready to enter, if a span shows that.
    pub came: Option<u64>,
    pub trace: u32,
}

impl Stay {
    /// A stay of which no span shows when it was ready to enter.
    pub fn new(start: u64, end: u64, trace: u32) -> Self {
        Self {
            start,
            end,
            came: None,
            trace,
        }
    }
}

/// The stays in one place, such as a process.
#[derive(Clone, Debug, Default)]
pub struct Occupancy {
    /// Ordered by start.
    pub stays: Vec<Stay>,
    /// The times at which the number of stays changes, and the number from then on.
    levels: Vec<(u64, u32)>,
    /// How far the clock may be off.
    slack: u64,
}

/// A function of the number of stays, summed over time.
#[derive(Clone, Debug, Default)]
pub struct Integral {
    /// For each change of the number: its time, the sum up to then, and the function's value from then on.
    sums: Vec<(u64, f64, f64)>,
}

/// What happens in places while they are at some level.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct AtLevel {
    /// How many more would have entered meanwhile, at the usual rate.
    pub held_back: f64,
    /// The share of the time.
    pub share: f64,
    /// The time from one leaving to the next entering, if that happens much more often at once than by chance.
    pub handover: Option<u64>,
}

/// The longest time from one leaving to the next entering, if that one has waited.
pub const MAX_HANDOVER_NS: u64 = 10_000_000;
/// With fewer waits, they may be chance.
const FEW: usize = 3;

impl Occupancy {
    /// Stays that overlap by `slack` or less do not count as side by side.
    pub fn new(mut stays: Vec<Stay>, slack: u64) -> Self {
        stays.sort_unstable();
        let mut changes = Vec::with_capacity(2 * stays.len());
        for stay in &stays {
            let end = stay.end.saturating_sub(slack);
            if end > stay.start {
                changes.extend([(stay.start, 1), (end, -1)]);
            }
        }
        changes.sort_unstable();
        let mut level = 0u32;
        let levels = changes.into_iter().map(|(time, change)| {
            level = level.saturating_add_signed(change);
            (time, level)
        });
        let levels = levels.collect();
        Self {
            stays,
            levels,
            slack,
        }
    }

    /// The most stays at a time.
    pub fn peak(&self) -> u32 {
        self.levels
            .iter()
            .map(|(_, level)| *level)
            .max()
            .unwrap_or(0)
    }

    /// The number of stays that had begun before this time, and had not ended.
    pub fn before(&self, time: u64) -> u32 {
        let next = self.levels.partition_point(|(at, _)| *at < time);
        next.checked_sub(1).map_or(0, |last| self.levels[last].1)
    }

    /// From the first start to the last end.
    pub fn lifetime(&self) -> [u64; 2] {
        let end = self.stays.iter().map(|stay| stay.end).max();
        [
            self.stays.first().map_or(0, |stay| stay.start),
            end.unwrap_or(0),
        ]
    }

    pub fn integral(&self, of: impl Fn(u32) -> f64) -> Integral {
        let mut integral = Integral::default();
        for (time, level) in &self.levels {
            integral.set(*time, of(*level));
        }
        integral
    }

    /// The time with this many stays or more.
    pub fn time_at(&self, least: u32) -> Integral {
        self.integral(|level| f64::from(u8::from(level >= least)))
    }

    /// For each stay that ended at this level: its end, and the stay of another trace that began next.
    fn successors(&self, level: u32) -> impl Iterator<Item = (u64, &Stay)> {
        self.stays.iter().filter_map(move |stay| {
            let end = stay.end.saturating_sub(self.slack);
            let next = self
                .stays
                .get(self.stays.partition_point(|other| other.start < end))?;
            (end > stay.start && self.before(end) >= level && next.trace != stay.trace)
                .then_some((stay.end, next))
        })
    }
}

impl Integral {
    /// Gives the function a value from this time on, which is not before the last one.
    pub fn set(&mut self, time: u64, value: f64) {
        match self.sums.last().copied() {
            Some((.., before)) if before == value => {}
            Some((since, sum, before)) => {
                self.sums
                    .push((time, sum + before * (time - since) as f64, value))
            }
            None => self.sums.push((time, 0.0, value)),
        }
    }

    fn up_to(&self, time: u64) -> f64 {
        let next = self.sums.partition_point(|(at, ..)| *at <= time);
        next.checked_sub(1).map_or(0.0, |last| {
            let (since, sum, value) = self.sums[last];
            sum + value * (time - since) as f64
        })
    }

    pub fn between(&self, start: u64, end: u64) -> f64 {
        (self.up_to(end) - self.up_to(start)).max(0.0)
    }
}

impl AtLevel {
    pub fn new(places: &[&Occupancy], level: u32) -> Self {
        let (mut held_back, mut at_level, mut lived) = (0.0, 0.0, 0.0);
        // The gaps before stays that are known to have waited; and all gaps, each with the rate of its place.
        let (mut waited, mut gaps, mut any_came) = (Vec::new(), Vec::new(), false);
        for place in places {
            let [first, last] = place.lifetime();
            let lifetime = (last - first).max(1) as f64;
            let rate = place.stays.len() as f64 / lifetime;
            let time = place.time_at(level).between(first, last);
            (held_back, at_level, lived) =
                (held_back + rate * time, at_level + time, lived + lifetime);
            for (end, next) in place.successors(level) {
                let gap = next.start.saturating_add(place.slack).saturating_sub(end);
                any_came |= next.came.is_some();
                if gap <= MAX_HANDOVER_NS
                    && next
                        .came
                        .is_some_and(|came| came.saturating_add(place.slack) < end)
                {
                    waited.push(gap);
                }
                gaps.push((gap, rate));
            }
        }
        let slack = places.first().map_or(0, |place| place.slack);
        let handover = if any_came {
            (waited.len() >= FEW).then(|| median(waited.into_iter()))
        } else {
            beyond_chance(gaps, slack)
        };
        Self {
            held_back,
            share: at_level / lived.max(1.0),
            handover: handover.map(|gap| gap.saturating_sub(slack)),
        }
    }

    /// Whether the level is a limit. With seven Poisson arrivals expected, seeing none has a probability of 0.1 %.
    /// A pool that is always full is not counted: a closed loop of that many clients looks the same.
    pub fn is_limit(&self) -> bool {
        self.held_back >= 7.0 && self.handover.is_some() && self.share < 0.95
    }
}

/// The median of the shortest gaps, as far as there are many more of them than arrivals at these rates explain.
fn beyond_chance(mut gaps: Vec<(u64, f64)>, slack: u64) -> Option<u64> {
    gaps.sort_unstable_by_key(|(gap, _)| *gap);
    let mut most = 0.0;
    for window in [MAX_HANDOVER_NS / 10, MAX_HANDOVER_NS / 3, MAX_HANDOVER_NS]
        .map(|window| window + 2 * slack)
    {
        let seen = gaps.partition_point(|(gap, _)| *gap <= window) as f64;
        let chance: f64 = gaps
            .iter()
            .map(|(_, rate)| -libm::expm1(-rate * window as f64))
            .sum();
        if seen >= FEW as f64 && seen > chance + 4.0 * chance.sqrt() {
            // Those that have waited do not take part in the chance.
            most = f64::max(most, (seen - chance) / (1.0 - chance / gaps.len() as f64));
        }
    }
    (most > 0.0).then(|| gaps[(most / 2.0) as usize].0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: u64 = 1_000_000;

    /// Random arrivals, 20 a second, that each need one of so many workers for 60 ms, and 2 ms to change over.
    fn served(workers: usize) -> Occupancy {
        let mut random = fastrand::Rng::with_seed(1);
        let (mut free, mut now) = (vec![0; workers], 0);
        let stays = (0..2_000).map(|trace| {
            now += (-libm::log(1.0 - random.f64()) * 50e6) as u64;
            let worker = free.iter_mut().min().expect("a worker");
            let start = now.max(*worker);
            *worker = start + 62 * MS;
            Stay::new(start, start + 60 * MS, trace)
        });
        Occupancy::new(stays.collect(), 0)
    }

    #[test]
    fn a_limit_and_its_handover_are_found() {
        let place = served(2);
        let full = AtLevel::new(&[&place], place.peak());
        assert_eq!(
            (place.peak(), full.is_limit(), full.handover),
            (2, true, Some(2 * MS))
        );
    }

    #[test]
    fn the_highest_level_of_chance_is_no_limit() {
        let place = served(1_000);
        assert!(!AtLevel::new(&[&place], place.peak()).is_limit());
    }

    #[test]
    fn time_is_summed_by_level() {
        let stays = [(0, 10), (4, 6), (20, 30)].map(|(start, end)| Stay::new(start, end, 0));
        let place = Occupancy::new(stays.into(), 0);
        assert_eq!(place.time_at(2).between(0, 30), 2.0);
        assert_eq!(place.time_at(1).between(5, 25), 10.0);
        assert_eq!([4, 5, 15].map(|time| place.before(time)), [1, 2, 0]);
    }
}
