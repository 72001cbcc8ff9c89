//! Keys that are too late for the [wheel](crate::wheel), such as backoffs and the timeouts of protocols.
//!
//! They wait unsorted, in buckets of equal spans of time. When nothing earlier is left, those of the first bucket move
//! into the wheel. That costs far less than sorting them in the ladder.

use crate::key;

/// As many as a word has bits.
const BUCKETS: usize = 64;

pub(crate) struct Far {
    /// A bucket spans 2^`shift` nanoseconds.
    pub(crate) shift: u32,
    /// A bit for each bucket with a key.
    taken: u64,
    buckets: Box<[Vec<u128>; BUCKETS]>,
    /// The number of the first span with a key, counted from time 0.
    first: u64,
}

impl Far {
    pub(crate) fn new(shift: u32) -> Self {
        Self {
            shift,
            taken: 0,
            buckets: Box::new([const { Vec::new() }; BUCKETS]),
            first: u64::MAX,
        }
    }

    /// Adds a key if its span is one of those after that of `now`; returns whether it is.
    #[inline(always)]
    pub(crate) fn push(&mut self, key: u128, now: u64) -> bool {
        let span = key::time(key) >> self.shift;
        let fits = (1..BUCKETS as u64).contains(&span.wrapping_sub(now >> self.shift));
        if fits {
            let bucket = span as usize % BUCKETS;
            self.buckets[bucket].push(key);
            self.taken |= 1 << bucket;
            self.first = self.first.min(span);
        }
        fits
    }

    /// No key is less than this; `None` without keys.
    #[inline(always)]
    pub(crate) fn start(&self) -> Option<u128> {
        (self.taken != 0).then(|| key::pack(self.first << self.shift, 0, 0))
    }

    /// Moves the keys of the first bucket into an empty list.
    pub(crate) fn take_first(&mut self, keys: &mut Vec<u128>) {
        let bucket = self.first as usize % BUCKETS;
        std::mem::swap(keys, &mut self.buckets[bucket]);
        self.taken &= !(1 << bucket);
        self.first = match self.taken.rotate_right(bucket as u32) {
            0 => u64::MAX,
            later => self.first + u64::from(later.trailing_zeros()),
        };
    }

    pub(crate) fn len(&self) -> usize {
        self.buckets.iter().map(Vec::len).sum()
    }
}
