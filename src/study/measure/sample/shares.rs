//! The bounds of a share, such as the availability: by its counts, and by how they come in bursts.

use super::{Bounds, Sample, Spread, leeway};
use crate::metrics::{Better, Timed};
use stats::share_interval;

/// With fewer bursts than this, the spread between parts does not show how large a burst can be.
const ENOUGH_BURSTS: f64 = 10.0;

impl Sample<'_> {
    /// `of`: the latency of the same requests, if they are those of a workload.
    pub(super) fn share(
        &self,
        (at, of): (usize, Option<Timed>),
        (value, trials): (f64, f64),
        spread: Option<Spread>,
        error: f64,
    ) -> Bounds {
        let better = self.metrics[at].better;
        // From the share to that of bad cases, and back.
        let turn = |share: f64| {
            if better == Better::More {
                1.0 - share
            } else {
                share
            }
        };
        let bad = turn(value).clamp(0.0, 1.0);

        let independent = match spread {
            Some(spread) if spread.error > 0.0 && bad > 0.0 && bad < 1.0 => {
                trials.min(bad * (1.0 - bad) / (spread.error * spread.error))
            }
            _ => trials,
        };
        let mut ends = share_interval(bad, independent, error);
        let (low, high) = match spread {
            None => (leeway(bad).low, leeway(bad).high),
            Some(spread) if spread.is_independent => {
                let half = spread.half_width(error);
                (bad - half, bad + half)
            }
            Some(_) => (bad, bad),
        };
        (ends.low, ends.high) = (ends.low.min(low), ends.high.max(high));
        // Where requests come close to a limit, they will fail in bursts as long as those in which they are slow.
        if let Some(of) = of
            && (self.tally.is_near_a_limit || self.tally.near_full_depth > 0.0)
            && bad * independent < ENOUGH_BURSTS
        {
            let bursts = trials / self.burst(of, None).max(self.tally.near_full_depth);
            ends.high = ends.high.max(share_interval(bad, bursts, error).high);
        }
        if better != Better::Neither {
            // Recurring faults and bursts may have been more or less active than in the long run, and may be the cause of all that is bad.
            let exposure = self.tally.exposure();
            if exposure.low < exposure.high {
                let counted = share_interval(bad, trials, error);
                ends.low = ends.low.min(counted.low * exposure.low);
                ends.high = ends.high.max(counted.high * exposure.high);
            }
            ends.high += self.tally.unseen_share(of);
        }
        let (one, other) = (turn(ends.low), turn(ends.high));
        Bounds {
            value,
            low: one.min(other).min(value),
            high: one.max(other).max(value),
            is_sure: spread.is_some(),
            withheld: None,
        }
    }
}
