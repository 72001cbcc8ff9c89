//! Stable sorts of slices and iterators, which all use one sort of positions.

use std::cmp::Ordering;
use std::vec;

/// The stable sorts of a slice.
pub trait Order<T> {
    /// As [`slice::sort_by`].
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// As [`slice::sort_by_cached_key`].
    fn order_by_cached_key<K: Ord>(&mut self, key: impl FnMut(&T) -> K);

    /// As [`slice::sort_by_key`].
    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.order_by(|a, b| key(a).cmp(&key(b)));
    }

    /// As [`slice::sort`].
    fn order(&mut self)
    where
        T: Ord,
    {
        self.order_by(T::cmp);
    }
}

impl<T> Order<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let sources = sorted_positions(self.len(), &mut |a, b| compare(&self[a], &self[b]));
        rearrange(self, &sources);
    }

    fn order_by_cached_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        let mut keys = Vec::with_capacity(self.len());
        for item in &*self {
            keys.push(key(item));
        }
        rearrange(self, &ascending(&keys));
    }
}

/// The items of an iterator in a stable order, as [`Order`] gives it.
pub trait Ordered: Iterator + Sized {
    /// By a comparison.
    fn ordered_by(
        self,
        compare: impl FnMut(&Self::Item, &Self::Item) -> Ordering,
    ) -> vec::IntoIter<Self::Item> {
        let mut items = Vec::from_iter(self);
        items.order_by(compare);
        items.into_iter()
    }

    /// By a key that is computed once for each item.
    fn ordered_by_cached_key<K: Ord>(
        self,
        key: impl FnMut(&Self::Item) -> K,
    ) -> vec::IntoIter<Self::Item> {
        let mut items = Vec::from_iter(self);
        items.order_by_cached_key(key);
        items.into_iter()
    }

    /// By a key.
    fn ordered_by_key<K: Ord>(
        self,
        mut key: impl FnMut(&Self::Item) -> K,
    ) -> vec::IntoIter<Self::Item> {
        self.ordered_by(|a, b| key(a).cmp(&key(b)))
    }

    /// The least first.
    fn ordered(self) -> vec::IntoIter<Self::Item>
    where
        Self::Item: Ord,
    {
        self.ordered_by(Ord::cmp)
    }
}

impl<I: Iterator> Ordered for I {}

/// The positions of these keys, that of the least first.
pub(crate) fn ascending<K: Ord>(keys: &[K]) -> Vec<usize> {
    sorted_positions(keys.len(), &mut |a, b| keys[a].cmp(&keys[b]))
}

/// Moves the item at `sources[n]` to `n`.
pub(crate) fn rearrange<T>(items: &mut [T], sources: &[usize]) {
    permute(sources, &mut |a, b| items.swap(a, b));
}

/// The position at which `compare` finds its key, or else the one at which that key belongs.
#[inline(never)]
pub(crate) fn search(len: usize, compare: &dyn Fn(usize) -> Ordering) -> Result<usize, usize> {
    let mut rest = 0..len;
    while !rest.is_empty() {
        let middle = rest.start.midpoint(rest.end);
        match compare(middle) {
            Ordering::Less => rest.start = middle + 1,
            Ordering::Equal => return Ok(middle),
            Ordering::Greater => rest.end = middle,
        }
    }
    Err(rest.start)
}

#[inline(never)]
fn sorted_positions(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    let mut positions = Vec::from_iter(0..len);
    positions.sort_by(|&a, &b| compare(a, b));
    positions
}

#[inline(never)]
fn permute(sources: &[usize], swap: &mut dyn FnMut(usize, usize)) {
    let mut is_placed = vec![false; sources.len()];
    for start in 0..sources.len() {
        // Each swap fills one place, and carries the item from `start` further along its cycle.
        let mut at = start;
        while !is_placed[at] {
            is_placed[at] = true;
            if sources[at] != start {
                swap(at, sources[at]);
            }
            at = sources[at];
        }
    }
}
