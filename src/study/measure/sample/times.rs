//! The bounds of the mean and the quantiles of a latency, or of the delay of messages.
//!
//! A quantile is that of all replications together: the mean of their own quantiles is too low if they are short. Its
//! interval covers two others. One is from the spread of the parts around it (sectioning). The other is from the ranks
//! of the values, of which a burst counts as one.

use super::{Bounds, Sample, Spread, leeway};
use crate::figures::times::millis;
use crate::metrics::Timed;
use record::Withheld;
use stats::{Summary, tail_interval};

/// Parts agree if their standard deviation is below this share of their value.
const AGREE: f64 = 0.1;

/// A queue's rare long waits skew its mean: the upper half of the interval is longer by this ÷ √(independent values),
/// and at most by [`MAX_SKEW`]. The number is chosen for a coverage of 95 % in M/M/1 up to a load of 0.9.
const SKEW: f64 = 6.0;
const MAX_SKEW: f64 = 1.5;

impl Sample<'_> {
    /// How many values count as one independent value: at least 1. It is the variance of their mean ÷ what that would be
    /// without correlation.
    ///
    /// Faults, changes and an overload also make the mean vary, without making all values alike. With those, there are no
    /// bursts if the parts agree on `figure`, which is the mean unless it is given with its spread.
    pub(super) fn burst(&self, of: Timed, figure: Option<(f64, Spread)>) -> f64 {
        let found = || {
            let (at, times) = (*self.means.get(&of)?, self.tally.times(of)?);
            let means = (self.values)(at);
            let of_mean = self.spread(at, &means)?;
            let (value, spread) = figure.unwrap_or((means.mean()?, of_mean));
            let agree = spread.error * f64::from(spread.parts).sqrt() <= AGREE * value;
            let deviation = times.standard_deviation()? / 1e6;
            let count = times.count() as f64;
            let ratio = of_mean.error / deviation;
            let is_settled = match figure {
                Some(_) => self.tally.is_calm,
                // What happens at the same time in each replication leaves the variance of their means as it is.
                None => !self.tally.has_recurring_faults(),
            };
            let is_known = deviation > 0.0 && (is_settled && !self.tally.is_overloaded || !agree);
            is_known.then(|| (count * ratio * ratio).clamp(1.0, count))
        };
        found().unwrap_or(1.0)
    }

    /// The number of independent values that a distribution is worth.
    pub(crate) fn independent(&self, of: Timed) -> f64 {
        self.tally.times(of).map_or(0, |times| times.count()) as f64 / self.burst(of, None)
    }

    pub(super) fn mean_time(
        &self,
        of: Timed,
        mean: f64,
        spread: Option<Spread>,
        error: f64,
    ) -> Bounds {
        let mut bounds = Bounds::student(mean, spread, error);
        if self.tally.is_steady {
            let skew = (SKEW / self.independent(of).sqrt()).min(MAX_SKEW);
            bounds.high += (bounds.high - mean) * skew;
        }
        let (requests, ceiling) = (
            self.tally.times(of).map_or(0, |it| it.count()),
            self.ceiling(of),
        );
        bounds.withheld = if self.tally.seldom().next().is_some() {
            Some(Withheld::RareFault)
        } else {
            (ceiling.is_infinite() && self.tally.heavy_tails.hide_the_mean(requests))
                .then_some(Withheld::HeavyTail)
        };
        bounds
    }

    /// The longest that a time can be, in milliseconds.
    pub(super) fn ceiling(&self, of: Timed) -> f64 {
        match of {
            Timed::Latency(workload) => self.tally.ceilings[workload],
            Timed::Delay(_) | Timed::Completion => f64::INFINITY,
        }
    }

    /// `own`: the quantiles of the single replications.
    pub(super) fn quantile(
        &self,
        of: Timed,
        probability: f64,
        own: &Summary,
        spread: Option<Spread>,
        error: f64,
    ) -> Option<Bounds> {
        let times = self.tally.times(of)?;
        let below = |tail: f64| times.quantile(1.0 - tail).map(millis);
        let (tail, count) = (1.0 - probability, times.count() as f64);
        let value = millis(times.quantile(probability)?);
        let spread = spread.map(|spread| {
            let apart = own.mean().unwrap_or(value) - value;
            let variance =
                spread.error * spread.error + apart * apart / f64::from(spread.parts - 1);
            Spread {
                error: variance.sqrt(),
                ..spread
            }
        });
        let independent = count / self.burst(of, spread.map(|spread| (value, spread)));
        let mut tails = tail_interval(tail, independent, error);
        // However long the bursts are, half of the other values are not all in them.
        tails.high = tails.high.min(f64::midpoint(tail, 1.0));
        if spread.is_none() {
            let leeway = leeway(tail);
            (tails.low, tails.high) = (tails.low.min(leeway.low), tails.high.max(leeway.high));
        }
        // With too few bursts, the quantile may be above the highest value: without any, by as much again.
        let needed = -libm::log(error) / tail;
        let beyond = (1.0 - independent / needed).max(0.0);
        let unsent = self.tally.unsent_share(of);
        let unseen = self.tally.unseen_share(Some(of)) + unsent;
        let highest = if beyond > 0.0 {
            0.0
        } else {
            tails.low.min(tail / self.tally.exposure().high) - unseen
        };
        let independent_parts = spread.filter(|spread| spread.is_independent);
        let by_parts = Bounds::student(value, independent_parts, error);
        let withheld = if unsent >= tail / 2.0 {
            Some(Withheld::Unsent)
        } else if self.tally.collapse_share() >= tail / 2.0 {
            Some(Withheld::Collapse)
        } else if unseen >= tail / 2.0 {
            Some(Withheld::RareFault)
        } else {
            (count < needed).then_some(Withheld::FewRequests)
        };
        Some(Bounds {
            value,
            low: below(tails.high)?.min(by_parts.low),
            high: match withheld {
                Some(_) => f64::INFINITY,
                None => (below(highest)? * (1.0 + beyond)).max(by_parts.high),
            },
            is_sure: spread.is_some(),
            withheld,
        })
    }
}
