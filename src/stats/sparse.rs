//! A distribution that is small enough to keep one for each window of a run.

use crate::Histogram;

/// So many buckets of a [`Histogram`] are one here, which leaves 128 in an octave.
const BUCKETS_JOINED: usize = 4;

/// Only the buckets that have a value. A quantile is the largest value in its bucket, and so up to 0.8 % too high.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SparseHistogram {
    /// In ascending order.
    buckets: Vec<Bucket>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Bucket {
    largest: u64,
    count: u64,
}

impl SparseHistogram {
    /// The values of a histogram.
    pub fn of(histogram: &Histogram) -> Self {
        let values = histogram.values();
        let mut buckets = Vec::from_iter(values.map(|(largest, count)| Bucket { largest, count }));
        join_neighbours(&mut buckets);
        buckets.shrink_to_fit();
        Self { buckets }
    }

    /// Adds the values of `other`. The order of several additions does not matter.
    pub fn merge(&mut self, other: &Self) {
        self.buckets.extend(&other.buckets);
        self.buckets.sort_by_key(|bucket| bucket.largest);
        join_neighbours(&mut self.buckets);
    }

    /// As [`Histogram::quantile`].
    pub fn quantile(&self, q: f64) -> Option<u64> {
        let count: u64 = self.buckets.iter().map(|bucket| bucket.count).sum();
        let rank = (count > 0).then(|| Histogram::rank(q, count))?;
        let mut seen = 0;
        let bucket = self.buckets.iter().find(|bucket| {
            seen += bucket.count;
            seen >= rank
        })?;
        Some(bucket.largest)
    }
}

fn join_neighbours(buckets: &mut Vec<Bucket>) {
    buckets.dedup_by(|next, kept| {
        let [own, other] = [next.largest, kept.largest].map(Histogram::index);
        let is_same = own / BUCKETS_JOINED == other / BUCKETS_JOINED;
        if is_same {
            kept.largest = next.largest;
            kept.count += next.count;
        }
        is_same
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn of(values: &[u64]) -> SparseHistogram {
        let mut histogram = Histogram::new();
        values.iter().for_each(|value| histogram.record(*value));
        SparseHistogram::of(&histogram)
    }

    proptest! {
        #[test]
        fn a_quantile_of_merged_parts_is_that_of_all_values(
            parts in prop::collection::vec(prop::collection::vec(1..10_000_000u64, 1..40), 1..6),
            percent in 1..=100usize,
        ) {
            let (mut forwards, mut backwards) = (SparseHistogram::default(), SparseHistogram::default());
            parts.iter().for_each(|part| forwards.merge(&of(part)));
            parts.iter().rev().for_each(|part| backwards.merge(&of(part)));
            prop_assert_eq!(&forwards, &backwards);
            let mut all = parts.concat();
            all.sort_unstable();
            let exact = all[(percent * all.len()).div_ceil(100) - 1] as f64;
            let found = forwards.quantile(percent as f64 / 100.0).unwrap() as f64;
            prop_assert!((0.999 * exact..=1.008 * exact).contains(&found), "{} for {}", found, exact);
        }
    }
}
