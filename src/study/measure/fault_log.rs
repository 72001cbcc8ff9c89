//! When faults began and ended, in bounded memory.

use clock::Instant;
use record::MAX_FAULT_SPANS;

/// When faults were active.
#[derive(Default)]
pub(crate) struct FaultLog {
    spans: Vec<(usize, Instant, Instant)>,
    /// By fault: its strikes so far, by how many of its clocks it is active, and since when that time is not counted.
    strikes: Vec<(Strikes, u32, Instant)>,
}

/// How often a fault was active after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Strikes {
    pub(crate) count: u64,
    /// Nanoseconds.
    pub(crate) active: u128,
}

impl Strikes {
    pub(crate) fn add(&mut self, other: &Self) {
        self.count += other.count;
        self.active += other.active;
    }

    /// Adds so many strikes that end at `to`, and the time from `from` on, unless they ended in the warm-up.
    fn count(&mut self, strikes: u32, from: Instant, to: Instant, warmup_end: Instant) {
        if to >= warmup_end {
            self.count += u64::from(strikes);
            self.active += u128::from(to.since(from.max(warmup_end)).as_nanos());
        }
    }
}

impl FaultLog {
    pub(crate) fn set(&mut self, now: Instant, warmup_end: Instant, fault: usize, active: bool) {
        if self.strikes.len() <= fault {
            self.strikes.resize(fault + 1, (Strikes::default(), 0, now));
        }
        let (strikes, clocks, since) = &mut self.strikes[fault];
        let others = *clocks - u32::from(!active);
        *clocks = others + u32::from(active);
        if !active {
            strikes.count(1, *since, now, warmup_end);
        }
        if !active || others == 0 {
            *since = now;
        }
        if others > 0 {
            return;
        }
        if !active {
            let open = self
                .spans
                .iter_mut()
                .rev()
                .find(|(f, _, to)| *f == fault && *to == Instant::NEVER);
            if let Some((_, _, to)) = open {
                *to = now;
            }
        } else if self.spans.len() < MAX_FAULT_SPANS {
            self.spans.push((fault, now, Instant::NEVER));
        }
    }

    /// By fault, up to the last one that struck.
    pub(crate) fn strikes(&self, warmup_end: Instant, end: Instant) -> Vec<Strikes> {
        let all = self.strikes.iter().map(|&(mut strikes, clocks, since)| {
            if clocks > 0 {
                strikes.count(clocks, since, end, warmup_end);
            }
            strikes
        });
        all.collect()
    }

    pub(crate) fn finish(mut self, end: Instant) -> Vec<(usize, Instant, Instant)> {
        for (_, _, to) in &mut self.spans {
            *to = (*to).min(end);
        }
        self.spans
    }
}
