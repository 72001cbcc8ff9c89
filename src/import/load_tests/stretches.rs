//! Finds the stretches of a test in which its load was steady.

use std::ops::Range;

use system::notation::median;

/// A step is at least so long, and has so many requests.
pub(super) const SECONDS: f64 = 5.0;
pub(super) const REQUESTS: f64 = 20.0;
/// Rates, and numbers of users, that differ by less than this factor are one load.
const SAME: f64 = 1.12;
/// Twice the log-likelihood ratio of two rates that chance explains. It is high, as many places are tried.
const CHANCE: f64 = 16.0;

/// A short time of a test.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Tick {
    pub(super) seconds: f64,
    pub(super) requests: f64,
    /// 0 if they do not limit the load.
    pub(super) users: f64,
    /// Whether the test says that another part begins here.
    pub(super) is_first: bool,
}

/// The ticks of each step, without its first tenth, in which the system settles. A ramp becomes several steps, or
/// none if it is steep.
pub(super) fn steady(ticks: &[Tick]) -> Vec<Range<usize>> {
    let dispersion = dispersion(ticks);
    let mut all = Vec::new();
    let (mut from, mut low, mut high) = (0, f64::MAX, 0.0_f64);
    for (at, tick) in ticks.iter().enumerate() {
        (low, high) = (low.min(tick.users), high.max(tick.users));
        if tick.is_first || high > SAME * low {
            all.extend(by_rate(ticks, from..at, dispersion));
            (from, low, high) = (at, tick.users, tick.users);
        }
    }
    all.extend(by_rate(ticks, from..ticks.len(), dispersion));
    let is_enough = |part: &Part| part.seconds >= SECONDS && part.requests >= REQUESTS;
    let settled = |Part { ticks, .. }| ticks.start + (ticks.len() + 5) / 10..ticks.end;
    all.into_iter().filter(is_enough).map(settled).collect()
}

/// The variance of the requests in a tick, as a share of that of random arrivals: near 0 if they come evenly.
pub(super) fn dispersion(ticks: &[Tick]) -> f64 {
    /// The median of the square of a standard normal value.
    const MEDIAN: f64 = 0.455;
    let pairs = ticks
        .windows(2)
        .map(|pair| (pair[0].requests, pair[1].requests));
    let squares = pairs
        .filter(|(a, b)| a + b > 0.0)
        .map(|(a, b)| (a - b).powi(2) / (a + b));
    median(squares.collect()).map_or(1.0, |median| median / MEDIAN)
}

struct Part {
    ticks: Range<usize>,
    seconds: f64,
    requests: f64,
}

impl Part {
    /// How far the rates of two parts are from being one: below 1 if they are one.
    fn distance(&self, other: &Self, dispersion: f64) -> f64 {
        let rate = (self.requests + other.requests) / (self.seconds + other.seconds);
        let evidence = |part: &Self| match part.requests {
            0.0 => 0.0,
            count => 2.0 * count * libm::log(count / part.seconds / rate),
        };
        let chance = (evidence(self) + evidence(other)) / dispersion.max(0.3) / CHANCE;
        let ratio = self.requests / self.seconds / (other.requests / other.seconds);
        if (1.0 / SAME..SAME).contains(&ratio) {
            chance.min(0.99)
        } else {
            chance
        }
    }
}

/// Joins the most similar neighbours, until all differ.
fn by_rate(ticks: &[Tick], range: Range<usize>, dispersion: f64) -> Vec<Part> {
    // So that a long test takes no longer.
    let width = range.len().div_ceil(1_000).max(1);
    let part = |from: usize| {
        let own = &ticks[from..range.end.min(from + width)];
        Part {
            ticks: from..from + own.len(),
            seconds: own.iter().map(|tick| tick.seconds).sum(),
            requests: own.iter().map(|tick| tick.requests).sum(),
        }
    };
    let mut parts = Vec::from_iter(range.clone().step_by(width).map(part));
    loop {
        let distances = parts
            .windows(2)
            .map(|pair| pair[0].distance(&pair[1], dispersion));
        let closest = distances.enumerate().min_by(|a, b| a.1.total_cmp(&b.1));
        let Some((at, _)) = closest.filter(|(_, distance)| *distance < 1.0) else {
            return parts;
        };
        let next = parts.remove(at + 1);
        parts[at].ticks.end = next.ticks.end;
        parts[at].seconds += next.seconds;
        parts[at].requests += next.requests;
    }
}

/// What is to be said if steps have only so many of all requests.
pub(super) fn left_out(used: f64, all: f64) -> Option<String> {
    let step = format!("a step needs {SECONDS} s of steady load and {REQUESTS} requests");
    let percent = 100.0 * (1.0 - used / all);
    if used == 0.0 {
        return Some(format!(
            "is too short, or its load is never steady, so it is left out: {step}"
        ));
    }
    (percent > 25.0).then(|| {
        format!("{percent:.0} % of its requests are left out, as the load was changing: {step}")
    })
}
