//! Alibaba Sentinel's flow rule for calls per second, after the four controllers in `slots/block/flow/controller`.
//!
//! It either counts the calls in the current and the previous half second, or paces them evenly. With a warm-up, it gains
//! tokens while traffic is low, and allows less the more it has.

use super::lane::Meter;
use super::warming_up::COLD_FACTOR;
use clock::{Duration, Instant, SECOND};
use std::collections::VecDeque;

const BUCKET: u64 = SECOND / 2;
const MILLISECOND: u64 = SECOND / 1000;

#[derive(Clone, Debug)]
pub(super) struct FlowRule {
    rate: f64,
    is_paced: bool,
    warm_up: Option<WarmUp>,
}

/// Levels of tokens, in whole numbers.
#[derive(Clone, Copy, Debug)]
struct WarmUp {
    /// Up to here, the whole rate is allowed.
    warm: f64,
    /// Here it is a third.
    cold: f64,
}

#[derive(Clone, Debug)]
pub(super) struct Traffic {
    /// The calls that pass in each bucket from the previous second on, by its number.
    passes: VecDeque<(u64, u32)>,
    tokens: f64,
    /// The second in which the tokens were last updated.
    updated: u64,
    /// The slot of the last paced call, in nanoseconds.
    last_slot: Option<u64>,
}

impl Traffic {
    /// Another rule has refused a call that this one has just counted. A paced call has still used its slot.
    pub(super) fn forget_pass(&mut self, now: Instant) {
        let bucket = now.as_nanos() / BUCKET;
        if let Some((_, count)) = self.passes.iter_mut().find(|(at, _)| *at == bucket) {
            *count = count.saturating_sub(1);
        }
    }

    /// The calls that pass in the two buckets before this one.
    fn passes_before(&self, bucket: u64) -> f64 {
        let within = bucket.saturating_sub(2)..bucket;
        let passes = self.passes.iter().filter(|(at, _)| within.contains(at));
        passes.map(|(_, count)| f64::from(*count)).sum()
    }
}

impl FlowRule {
    pub(super) fn new(rate: f64, is_paced: bool, warm_up: Option<Duration>) -> Self {
        let warm_up = warm_up.map(|time| {
            let calls = time.as_secs_f64() * rate;
            let warm = (calls / (COLD_FACTOR - 1.0)).trunc();
            let cold = warm + (2.0 * calls / (1.0 + COLD_FACTOR)).trunc();
            WarmUp { warm, cold }
        });
        Self {
            rate,
            is_paced,
            warm_up: warm_up.filter(|levels| levels.cold > levels.warm),
        }
    }

    /// The calls per second that are allowed now.
    fn allowed(&self, traffic: &Traffic) -> f64 {
        match self.warm_up {
            Some(WarmUp { warm, cold }) if traffic.tokens >= warm => {
                let slope = (COLD_FACTOR - 1.0) / self.rate / (cold - warm);
                (1.0 / ((traffic.tokens - warm) * slope + 1.0 / self.rate)).next_up()
            }
            _ => self.rate,
        }
    }

    /// The time on its clock, and the next paced slot. It counts in milliseconds with a warm-up, or if that is exact.
    fn paced(&self, traffic: &Traffic, now: Instant) -> (u64, u64) {
        let is_coarse = self.warm_up.is_some() || 1000.0 % self.rate.round() == 0.0;
        let unit = if is_coarse { MILLISECOND } else { 1 };
        let gap = ((SECOND / unit) as f64 / self.allowed(traffic)).round() as u64;
        let now = now.as_nanos() / unit * unit;
        let after = |last: u64| last.saturating_add(gap.saturating_mul(unit));
        (now, traffic.last_slot.map_or(now, after).max(now))
    }
}

impl Meter for FlowRule {
    type State = Traffic;

    const GIVES_BACK: bool = false;

    fn initial_state(&self) -> Traffic {
        Traffic {
            passes: VecDeque::new(),
            tokens: self.warm_up.map_or(0.0, |levels| levels.cold),
            updated: 0,
            last_slot: None,
        }
    }

    fn observe(&self, traffic: &mut Traffic, now: Instant) {
        let second = now.as_nanos() / SECOND;
        if second <= traffic.updated {
            return;
        }
        if let Some(WarmUp { warm, cold }) = self.warm_up {
            let passed = traffic.passes_before(2 * second);
            let is_quiet = passed < (self.rate / COLD_FACTOR).trunc();
            if traffic.tokens < warm || traffic.tokens > warm && is_quiet {
                let gained = (second - traffic.updated) as f64 * self.rate;
                traffic.tokens = (traffic.tokens + gained).trunc().min(cold);
            }
            traffic.tokens = (traffic.tokens - passed).max(0.0);
        }
        traffic.updated = second;
        traffic.passes.retain(|(at, _)| at + 1 >= 2 * second);
    }

    fn next_slot(&self, traffic: &Traffic, now: Instant) -> Instant {
        if self.is_paced {
            let (clock, slot) = self.paced(traffic, now);
            return now + Duration::from_nanos(slot - clock);
        }
        let next_bucket = now.as_nanos() / BUCKET + 1;
        if traffic.passes_before(next_bucket) + 1.0 <= self.allowed(traffic) {
            now
        } else {
            Instant::from_nanos(next_bucket.saturating_mul(BUCKET))
        }
    }

    fn take(&self, traffic: &mut Traffic, now: Instant, turn: Instant) {
        if self.is_paced {
            traffic.last_slot = Some(self.paced(traffic, now).1);
        }
        let bucket = turn.as_nanos() / BUCKET;
        match traffic.passes.back_mut() {
            Some((at, count)) if *at == bucket => *count = count.saturating_add(1),
            _ => traffic.passes.push_back((bucket, 1)),
        }
    }

    fn undo_take(&self, _traffic: &mut Traffic, _turn: Instant) -> bool {
        false
    }
}
