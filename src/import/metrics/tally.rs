//! The series of one family that count one kind of request: how many there were, how many failed, how long they took.

use super::families::{Family, Part};
use super::histogram::{Bucket, Times};
use super::series::{Period, Series, total};
use sorted::{Order, SortedMap};

#[derive(Clone)]
pub(super) struct Tally<'a> {
    pub(super) family: &'static Family,
    /// The name of its first metric, and the nanoseconds in the unit of that.
    pub(super) metric: &'a str,
    pub(super) unit: f64,
    pub(super) parts: Vec<(Part, &'a Series)>,
}

/// The upper bound of a bucket. Prometheus 3 writes `1` as `1.0`.
pub(super) fn bound(series: &Series) -> Option<f64> {
    series.label("le")?.parse().ok()
}

impl<'a> Tally<'a> {
    fn of(&self, part: Part) -> impl Iterator<Item = &'a Series> {
        let own = self.parts.iter().filter(move |(own, _)| *own == part);
        own.map(|(_, series)| *series)
    }

    /// The series that count what the histogram has timed.
    pub(super) fn timed(&self) -> Vec<&'a Series> {
        let counts = Vec::from_iter(self.of(Part::Count));
        let last = self
            .of(Part::Bucket)
            .filter(|series| bound(series) == Some(f64::INFINITY));
        if counts.is_empty() {
            last.collect()
        } else {
            counts
        }
    }

    /// The series that count each request once.
    pub(super) fn counters(&self) -> Vec<&'a Series> {
        let timed = self.timed();
        if timed.is_empty() {
            self.of(Part::Counter).collect()
        } else {
            timed
        }
    }

    /// The series with the sum of their durations, in its unit.
    pub(super) fn sums(&self) -> Vec<&'a Series> {
        self.of(Part::Sum).collect()
    }

    pub(super) fn has_times(&self) -> bool {
        let has_bound = |series: &Series| bound(series).is_some_and(f64::is_finite);
        !self.counters().is_empty()
            && (self.of(Part::Sum).next().is_some() || self.of(Part::Bucket).any(has_bound))
    }

    pub(super) fn count(&self, periods: &[Period]) -> f64 {
        total(self.counters(), periods)
    }

    /// The share of the requests that failed. Some families show that only in their counters.
    pub(super) fn failing(&self, periods: &[Period]) -> f64 {
        let among = |all: Vec<&Series>| {
            total(
                all.iter().copied().filter(|series| series.is_of_failures()),
                periods,
            ) / total(all, periods)
        };
        let counted = total(self.of(Part::Failures), periods) / self.count(periods);
        let shares = [
            among(self.timed()),
            among(self.of(Part::Counter).collect()),
            counted,
        ];
        shares.into_iter().fold(0.0, f64::max).min(1.0)
    }

    /// The durations of the requests that succeeded, as fast failures lower the mean; if none did, of all.
    pub(super) fn times(&self, periods: &[Period]) -> Option<Times> {
        let of = |with_failures: bool| {
            let is_used = |series: &&Series| with_failures || !series.is_of_failures();
            let count = total(self.counters().into_iter().filter(is_used), periods);
            let sum = total(self.of(Part::Sum).filter(is_used), periods) * self.unit;
            let mean = self.of(Part::Sum).next().map(|_| sum / count);
            let buckets = || self.buckets(self.of(Part::Bucket).filter(is_used), periods);
            (count > 0.0).then(|| Times::new(mean, buckets()))?
        };
        of(false).or_else(|| of(true))
    }

    /// The durations below which these shares of the good requests stay, where a narrow bucket holds them.
    pub(super) fn quantiles(&self, shares: &[f64], periods: &[Period]) -> Vec<(f64, f64)> {
        let good = self
            .of(Part::Bucket)
            .filter(|series| !series.is_of_failures());
        let mut buckets = self.buckets(good, periods);
        buckets.order_by(|a, b| a.high.total_cmp(&b.high));
        let all: f64 = buckets.iter().map(|bucket| bucket.count).sum();
        let of = |share: f64| {
            let mut left = share * all;
            let Bucket { low, high, .. } = buckets.iter().find(|bucket| {
                left -= bucket.count;
                left < 0.0
            })?;
            (*high < 1.2 * low).then(|| (share, f64::midpoint(*low, *high)))
        };
        shares.iter().filter_map(|share| of(*share)).collect()
    }

    /// Each series counts up to its bound. Histograms may have different bounds.
    fn buckets(&self, all: impl Iterator<Item = &'a Series>, periods: &[Period]) -> Vec<Bucket> {
        let mut histograms: SortedMap<_, Vec<(f64, f64)>> = SortedMap::new();
        for series in all {
            let others = Vec::from_iter(series.labels.iter().filter(|(label, _)| *label != "le"));
            let up_to =
                bound(series).map(|bound| (bound.max(0.0) * self.unit, total([series], periods)));
            histograms.entry(others).or_default().extend(up_to);
        }
        let mut counts: SortedMap<[u64; 2], f64> = SortedMap::new();
        for mut histogram in histograms.into_values() {
            histogram.order_by(|(a, _), (b, _)| a.total_cmp(b));
            let (mut low, mut below) = (0.0_f64, 0.0_f64);
            for (high, up_to) in histogram {
                *counts.entry([low.to_bits(), high.to_bits()]).or_default() +=
                    (up_to - below).max(0.0);
                (low, below) = (high, up_to.max(below));
            }
        }
        let bucket = |([low, high], count): ([u64; 2], f64)| Bucket {
            low: f64::from_bits(low),
            high: f64::from_bits(high),
            count,
        };
        counts.into_iter().map(bucket).collect()
    }
}
