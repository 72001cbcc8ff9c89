//! A distribution of whole numbers (usually nanoseconds) in bounded memory.
//!
//! Buckets are linear inside each octave and double in width from one octave to the next
//! (the layout of HdrHistogram), so that the error of a quantile is relative, and the same over
//! the whole range of `u64`.

/// An octave has 2^`BITS` buckets.
const BITS: u32 = 9;
const OCTAVE: usize = 1 << BITS;
/// Buckets that are passed over together if all are empty.
const GROUP: usize = 32;

/// Counts of `u64` values in 512 buckets per octave.
///
/// Values below 1024 are kept exactly. Above, a quantile is the middle of its bucket, and at most 0.098 % of the value
/// away from it. Count, sum, minimum and maximum are exact. Memory is that of the octaves between the smallest and the
/// largest value: 4 KiB each.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Histogram {
    /// The index of the first bucket in `counts`; a multiple of the buckets of an octave.
    base: usize,
    counts: Vec<u64>,
    count: u64,
    sum: u128,
    min: u64,
    max: u64,
    /// The start and length of the range, within `min..=max`, whose buckets can be computed with a float.
    usual: (u64, u64),
}

impl Default for Histogram {
    fn default() -> Self {
        Self::new()
    }
}

impl Histogram {
    /// Without values; allocates nothing yet.
    pub const fn new() -> Self {
        Self {
            base: 0,
            counts: Vec::new(),
            count: 0,
            sum: 0,
            min: u64::MAX,
            max: 0,
            usual: (0, 0),
        }
    }

    /// Counts one value.
    #[inline(always)]
    pub fn record(&mut self, value: u64) {
        if value.wrapping_sub(self.usual.0) >= self.usual.1 {
            return self.record_times(value, 1);
        }
        // As `index`, but faster: the exponent and the leading bits of a float are the number of the bucket.
        let leading = (value as i64 as f64).to_bits() >> (f64::MANTISSA_DIGITS - 1 - BITS);
        self.counts[leading as usize - ((1022 + BITS as usize) << BITS) - self.base] += 1;
        self.count += 1;
        self.sum += value as u128;
    }

    /// The same as a call. A caller that is not optimised would otherwise get a slow copy of the code.
    #[inline(never)]
    pub fn add(&mut self, value: u64) {
        self.record(value);
    }

    /// Counts a value so many times.
    #[cold]
    pub fn record_times(&mut self, value: u64, times: u64) {
        if times == 0 {
            return;
        }
        let index = Self::index(value);
        self.cover(index);
        self.counts[index - self.base] += times;
        self.count += times;
        self.sum += u128::from(value) * u128::from(times);
        self.include(value, value);
    }

    fn include(&mut self, min: u64, max: u64) {
        (self.min, self.max) = (self.min.min(min), self.max.max(max));
        let first = self.min.max(OCTAVE as u64);
        let end = self.max.min(1 << f64::MANTISSA_DIGITS) + 1;
        self.usual = (first, end.saturating_sub(first));
    }

    /// Adds the values of `other`.
    pub fn merge(&mut self, other: &Self) {
        if other.count == 0 {
            return;
        }
        let (first, last) = (Self::index(other.min), Self::index(other.max));
        self.cover(first);
        self.cover(last);
        let mine = &mut self.counts[first - self.base..=last - self.base];
        let theirs = &other.counts[first - other.base..=last - other.base];
        for (mine, theirs) in mine.iter_mut().zip(theirs) {
            *mine += theirs;
        }
        self.count += other.count;
        self.sum += other.sum;
        self.include(other.min, other.max);
    }

    /// Forgets all values, and keeps the memory.
    pub fn clear(&mut self) {
        if self.count == 0 {
            return;
        }
        let (first, last) = (
            Self::index(self.min) - self.base,
            Self::index(self.max) - self.base,
        );
        self.counts[first..=last].fill(0);
        (self.count, self.sum, self.min, self.max) = (0, 0, u64::MAX, 0);
        self.usual = (0, 0);
    }

    /// How many values.
    pub const fn count(&self) -> u64 {
        self.count
    }

    /// Whether there are none.
    pub const fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// Of all values, exactly.
    pub const fn sum(&self) -> u128 {
        self.sum
    }

    /// The arithmetic mean, exact except for the last rounding; `None` without values.
    pub fn mean(&self) -> Option<f64> {
        (self.count > 0).then(|| self.sum as f64 / self.count as f64)
    }

    /// The standard deviation of these values, each taken as the middle of its bucket; `None` without values.
    pub fn standard_deviation(&self) -> Option<f64> {
        let mean = self.mean()?;
        let (min, max, mut squares) = (self.min as f64, self.max as f64, 0.0);
        for (first, group) in self.filled_groups() {
            // Empty buckets add nothing, which is quicker than asking.
            let (mut middle, width) = (Self::middle(first) as f64, Self::span(first).1 as f64);
            for &count in group {
                let distance = middle.clamp(min, max) - mean;
                squares += count as i64 as f64 * distance * distance;
                middle += width;
            }
        }
        Some(libm::sqrt(squares / self.count as f64))
    }

    /// The smallest value, exactly; `None` without values.
    pub fn min(&self) -> Option<u64> {
        (self.count > 0).then_some(self.min)
    }

    /// The largest value, exactly; `None` without values.
    pub fn max(&self) -> Option<u64> {
        (self.count > 0).then_some(self.max)
    }

    /// The value of rank ⌈q·n⌉ (at least 1) within the bound of the type; `None` without values.
    ///
    /// `q` is cut to 0..=1. A product that misses a whole number by rounding alone counts as that
    /// number: 0.07 of 100 values is rank 7, although 0.07 × 100 > 7 in binary.
    pub fn quantile(&self, q: f64) -> Option<u64> {
        self.quantiles([q]).map(|[value]| value)
    }

    /// Several quantiles in one pass; `qs` must rise.
    pub fn quantiles<const N: usize>(&self, qs: [f64; N]) -> Option<[u64; N]> {
        let mut values = [self.max; N];
        (self.count > 0).then(|| {
            self.find_quantiles(&qs, &mut values);
            values
        })
    }

    fn find_quantiles(&self, qs: &[f64], values: &mut [u64]) {
        let mut octaves = self.octaves();
        // The number of values below the current octave, and in it: whole octaves are summed, not searched.
        let (mut below, mut inside, mut octave): (u64, u64, &[u64]) = (0, 0, &[]);
        let mut base = self.base;
        for (q, value) in qs.iter().zip(values) {
            let rank = Self::rank(*q, self.count);
            while below + inside < rank {
                let Some((first, counts)) = octaves.next() else {
                    break;
                };
                below += inside;
                (octave, base, inside) = (counts, first, counts.iter().sum());
            }
            if let Some(place) = reach(octave, rank - below) {
                *value = Self::middle(base + place).clamp(self.min, self.max);
            }
        }
    }

    /// How many values are in the buckets above that of this one.
    pub fn count_above(&self, value: u64) -> u64 {
        let first = (Self::index(value) + 1).saturating_sub(self.base);
        self.counts.iter().skip(first).sum()
    }

    /// The sum of the values that [`Self::count_above`] counts, by the middles of their buckets.
    pub fn sum_above(&self, value: u64) -> u128 {
        let above = self
            .filled()
            .filter(|(index, _)| *index > Self::index(value));
        let sums = above.map(|(index, count)| u128::from(Self::middle(index)) * u128::from(count));
        sums.sum::<u128>().min(self.sum)
    }

    /// The complementary distribution: `(value, share of values above it)`, values rising, at most
    /// `points` of them, spread evenly over the logarithm of the value. Shares are exact (the
    /// values are upper ends of buckets) and above 0, so that they can stand on a logarithmic axis.
    pub fn ccdf(&self, points: usize) -> Vec<(u64, f64)> {
        if self.count == 0 || points == 0 {
            return Vec::new();
        }
        let first = Self::index(self.min);
        // Indices grow with the logarithm of the value, except for the exact values below 1024.
        let stride = (Self::index(self.max) - first + 1).div_ceil(points);
        let mut curve: Vec<(u64, f64)> = Vec::with_capacity(points);
        let (mut above, mut cell) = (self.count, None);
        for (index, count) in self.filled() {
            above -= count;
            if above == 0 {
                break;
            }
            let point = (Self::upper(index), above as f64 / self.count as f64);
            let this = Some((index - first) / stride);
            match curve.last_mut() {
                Some(last) if cell == this => *last = point,
                _ => curve.push(point),
            }
            cell = this;
        }
        curve
    }

    /// The buckets of each octave, which are equally wide, after the index of the first.
    fn octaves(&self) -> impl Iterator<Item = (usize, &[u64])> {
        let firsts = (self.base..).step_by(OCTAVE);
        firsts.zip(
            self.counts
                .as_chunks::<OCTAVE>()
                .0
                .iter()
                .map(|counts| &counts[..]),
        )
    }

    /// The groups of buckets that have a value, after the index of the first. The buckets of a group are equally wide.
    fn filled_groups(&self) -> impl Iterator<Item = (usize, &[u64; GROUP])> {
        let (groups, _) = self.counts.as_chunks::<GROUP>();
        let groups = (self.base..).step_by(GROUP).zip(groups);
        groups.filter(|(_, group)| group.iter().fold(0, |all, count| all | count) != 0)
    }

    /// The buckets that are not empty, in ascending order: `(index, count)`.
    fn filled(&self) -> impl Iterator<Item = (usize, u64)> + '_ {
        self.filled_groups().flat_map(|(first, group)| {
            let buckets = (first..).zip(*group);
            buckets.filter(|(_, count)| *count != 0)
        })
    }

    /// The value that stands for each bucket that is not empty, with its count, in ascending order.
    pub(crate) fn values(&self) -> impl Iterator<Item = (u64, u64)> + '_ {
        let buckets = self.filled();
        buckets.map(|(index, count)| (Self::middle(index).clamp(self.min, self.max), count))
    }

    /// ⌈q·n⌉ in 1..=n.
    pub(crate) fn rank(q: f64, count: u64) -> u64 {
        let exact = q.clamp(0.0, 1.0) * count as f64;
        let nearest = libm::round(exact);
        let whole = (exact - nearest).abs() <= 4.0 * f64::EPSILON * exact;
        let rank = if whole { nearest } else { libm::ceil(exact) };
        (rank as u64).clamp(1, count)
    }

    /// Which bucket: the value itself below 2^(BITS+1), then its BITS+1 leading bits.
    #[inline]
    pub(crate) const fn index(value: u64) -> usize {
        let shift = 63 - BITS - (value | OCTAVE as u64).leading_zeros();
        ((shift as usize) << BITS) + (value >> shift) as usize
    }

    /// The smallest value of a bucket, and how many values it spans.
    const fn span(index: usize) -> (u64, u64) {
        let shift = (index >> BITS).saturating_sub(1);
        (((index - (shift << BITS)) as u64) << shift, 1 << shift)
    }

    const fn middle(index: usize) -> u64 {
        let (low, width) = Self::span(index);
        low + width / 2
    }

    const fn upper(index: usize) -> u64 {
        let (low, width) = Self::span(index);
        low + (width - 1)
    }

    /// Makes room for a bucket, by whole octaves.
    fn cover(&mut self, index: usize) {
        let octave = index & !(OCTAVE - 1);
        if self.counts.is_empty() {
            self.base = octave;
        }
        if octave < self.base {
            let more = self.base - octave;
            self.counts.splice(0..0, std::iter::repeat_n(0, more));
            self.base = octave;
        }
        let end = octave + OCTAVE - self.base;
        if end > self.counts.len() {
            self.counts.resize(end, 0);
        }
    }
}

/// The first bucket at which the cumulative count reaches a sum.
fn reach(counts: &[u64], wanted: u64) -> Option<usize> {
    let mut seen = 0;
    counts.iter().position(|count| {
        seen += count;
        seen >= wanted
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn filled(values: &[u64]) -> Histogram {
        let mut histogram = Histogram::new();
        values.iter().for_each(|v| histogram.record(*v));
        histogram
    }

    #[test]
    fn values_above_a_limit_are_counted() {
        let histogram = filled(&[5_000, 7_000, 7_000, 90_000]);
        let above = [0, 5_000, 6_999_999].map(|limit| histogram.count_above(limit));
        assert_eq!(above, [4, 3, 0]);
    }

    #[test]
    fn small_values_are_exact() {
        let histogram = filled(&(0..1024).collect::<Vec<_>>());
        for k in 1..=1024u64 {
            assert_eq!(histogram.quantile(k as f64 / 1024.0), Some(k - 1));
        }
        assert_eq!(histogram.sum(), 1023 * 512);
        assert_eq!(histogram.mean(), Some(511.5));
    }

    #[test]
    fn the_standard_deviation_is_that_of_all_values() {
        // The mean is 5; the squares of the distances add up to 32.
        let histogram = filled(&[2, 4, 4, 4, 5, 5, 7, 9]);
        assert_eq!(histogram.standard_deviation(), Some(2.0));
        assert_eq!(Histogram::new().standard_deviation(), None);
    }

    #[test]
    fn ranks_are_ceilings_without_binary_noise() {
        let histogram = filled(&(1..=100).collect::<Vec<_>>());
        assert_eq!(histogram.quantile(0.07), Some(7));
        assert_eq!(histogram.quantile(0.071), Some(8));
        assert_eq!(histogram.quantile(0.0), Some(1));
        assert_eq!(histogram.quantile(1.0), Some(100));
        assert_eq!(histogram.quantiles([0.5, 0.99, 0.999]), Some([50, 99, 100]));
    }

    #[test]
    fn nothing_recorded_is_nothing_known() {
        let histogram = Histogram::new();
        assert_eq!(
            (histogram.mean(), histogram.min(), histogram.max()),
            (None, None, None)
        );
        assert_eq!(histogram.quantile(0.5), None);
        assert!(histogram.ccdf(200).is_empty());
    }

    #[test]
    fn the_whole_range_is_covered() {
        let histogram = filled(&[u64::MAX, 0, 1 << 63, (1 << 63) - 1]);
        assert_eq!(histogram.max(), Some(u64::MAX));
        assert_eq!(
            histogram.quantile(1.0),
            Some(Histogram::middle(Histogram::index(u64::MAX)))
        );
        assert_eq!(histogram.sum(), (1 << 64) - 1 + (1 << 64) - 1);
    }

    #[test]
    fn only_the_octaves_in_use_are_allocated() {
        let histogram = filled(&[1 << 30, (1 << 31) - 1]);
        assert_eq!(histogram.counts.len(), 512);
        let histogram = filled(&[1 << 30, 1 << 29]);
        assert_eq!(histogram.counts.len(), 1024);
    }

    #[test]
    fn the_ccdf_says_which_share_is_slower() {
        let histogram = filled(&[10, 10, 20, 40]);
        assert_eq!(histogram.ccdf(200), [(10, 0.5), (20, 0.25)]);
    }

    fn any_magnitude() -> impl Strategy<Value = u64> {
        (any::<u64>(), 0..64u32).prop_map(|(v, shift)| v >> shift)
    }

    fn values() -> impl Strategy<Value = Vec<u64>> {
        prop::collection::vec(any_magnitude(), 1..200)
    }

    /// The value at rank ⌈q·n⌉ of a sorted vector, with q given in thousandths.
    fn by_sorting(sorted: &[u64], thousandths: usize) -> u64 {
        sorted[(thousandths * sorted.len()).div_ceil(1000).max(1) - 1]
    }

    fn check_bound(mut values: Vec<u64>, thousandths: usize) {
        let histogram = filled(&values);
        values.sort_unstable();
        let exact = by_sorting(&values, thousandths);
        let estimate = histogram.quantile(thousandths as f64 / 1000.0).unwrap();
        // In whole numbers, as f64 can't tell neighbours near u64::MAX apart.
        assert!(
            u128::from(exact.abs_diff(estimate)) << (BITS + 1) <= u128::from(exact),
            "{estimate} is too far from {exact}"
        );
    }

    proptest! {
        #[test]
        fn quantiles_keep_their_bound(values in values(), thousandths in 0..=1000usize) {
            check_bound(values, thousandths);
        }

        #[test]
        fn a_bucket_spans_the_values_that_fall_into_it(value in any_magnitude()) {
            let (low, width) = Histogram::span(Histogram::index(value));
            prop_assert!(low <= value && value - low < width);
        }

        #[test]
        fn merging_is_recording_all(a in values(), b in values()) {
            let mut merged = filled(&a);
            merged.merge(&filled(&b));
            let all = filled(&[a, b].concat());
            prop_assert_eq!(merged.filled().collect::<Vec<_>>(), all.filled().collect::<Vec<_>>());
            prop_assert_eq!((merged.count, merged.sum, merged.min, merged.max), (all.count, all.sum, all.min, all.max));
        }

        #[test]
        fn cleared_is_empty(a in values(), b in values()) {
            let mut reused = filled(&a);
            reused.clear();
            prop_assert_eq!(reused.filled().count(), 0);
            b.iter().for_each(|v| reused.record(*v));
            prop_assert_eq!(reused.quantile(0.9), filled(&b).quantile(0.9));
        }

        #[test]
        fn ccdf_shares_are_exact(mut values in values(), points in 1..300usize) {
            let curve = filled(&values).ccdf(points);
            values.sort_unstable();
            prop_assert!(curve.len() <= points);
            prop_assert!(curve.is_sorted_by(|a, b| a.0 < b.0 && a.1 > b.1));
            for (value, share) in curve {
                let above = values.iter().filter(|v| **v > value).count();
                prop_assert_eq!(share, above as f64 / values.len() as f64);
            }
        }
    }

    #[test]
    fn a_value_has_the_same_bucket_inside_the_known_range_and_outside() {
        let [mut quick, mut plain] = [Histogram::new(), Histogram::new()];
        let edges = (0..64).flat_map(|bit| [(1 << bit) - 1, 1 << bit, (1 << bit) + 1, 3 << bit]);
        for value in [0, u64::MAX].into_iter().chain(edges) {
            quick.record(value);
            plain.record_times(value, 1);
        }
        assert!(quick == plain);
    }
}
