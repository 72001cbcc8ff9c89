//! The positions of a map's entries, by the rank of their keys. Nothing here depends on the types of the map.
//!
//! It is a hash table with linear probing. Most maps are small and are asked several times for each event, so the table
//! is kept sparse: the first slot nearly always decides, which the processor can predict.

/// The least number of slots of a table that has any.
const MIN_SLOTS: usize = 16;
/// Up to this many slots, a table is at most a quarter full; larger ones at most half.
const SPARSE_SLOTS: usize = 1024;
/// 2^64 divided by the golden ratio.
const FACTOR: u64 = 0x9E37_79B9_7F4A_7C15;

/// The upper and the lower half of a rank. A `u128` would be padded to make a slot a third larger.
type Rank = (u64, u64);

#[derive(Clone, Copy)]
struct Slot {
    rank: Rank,
    at: u32,
}

impl Slot {
    const EMPTY: Self = Self {
        rank: (0, 0),
        at: u32::MAX,
    };

    #[inline]
    fn is_empty(&self) -> bool {
        self.at == Self::EMPTY.at
    }
}

#[derive(Clone)]
pub(super) struct Index {
    /// None, or a power of two.
    slots: Vec<Slot>,
    /// 64 minus the number of bits in the number of a slot.
    shift: u32,
    len: usize,
    /// Positions below the length of the map's vector that hold no entry.
    free: Vec<u32>,
}

impl Index {
    pub(super) const fn new() -> Self {
        Self {
            slots: Vec::new(),
            shift: 0,
            len: 0,
            free: Vec::new(),
        }
    }

    #[inline]
    pub(super) fn len(&self) -> usize {
        self.len
    }

    #[inline(always)]
    pub(super) fn get(&self, rank: u128) -> Option<usize> {
        let slot = self.find(halves(rank)).ok()?;
        Some(self.slots[slot].at as usize)
    }

    /// The position of a key, which is a free one if the key is new; `len` is the length of the map's vector.
    #[inline(always)]
    pub(super) fn insert(&mut self, rank: u128, len: usize) -> usize {
        match self.find(halves(rank)) {
            Ok(slot) => self.slots[slot].at as usize,
            Err(empty) => self.add(empty, halves(rank), len),
        }
    }

    #[inline(never)]
    fn add(&mut self, empty: usize, rank: Rank, len: usize) -> usize {
        let next = u32::try_from(len).expect("fewer than 2^32 entries");
        let at = self.free.pop().unwrap_or(next);
        self.len += 1;
        let size = self.slots.len();
        if self.len * if size < SPARSE_SLOTS { 4 } else { 2 } > size {
            self.resize(MIN_SLOTS.max(2 * size));
            self.put(Slot { rank, at });
        } else {
            self.slots[empty] = Slot { rank, at };
        }
        at as usize
    }

    #[inline(always)]
    pub(super) fn remove(&mut self, rank: u128) -> Option<usize> {
        let slot = self.find(halves(rank)).ok()?;
        Some(self.remove_slot(slot))
    }

    /// Later slots move up where the gap would hide them.
    #[inline(never)]
    fn remove_slot(&mut self, mut gap: usize) -> usize {
        let (at, mask) = (self.slots[gap].at, self.slots.len() - 1);
        let mut next = (gap + 1) & mask;
        while !self.slots[next].is_empty() {
            let home = self.home(self.slots[next].rank);
            if next.wrapping_sub(home) & mask >= next.wrapping_sub(gap) & mask {
                self.slots[gap] = self.slots[next];
                gap = next;
            }
            next = (next + 1) & mask;
        }
        self.slots[gap].at = Slot::EMPTY.at;
        self.len -= 1;
        self.free.push(at);
        // So that listing a map does not cost as much as when it was largest.
        if self.slots.len() > SPARSE_SLOTS && self.len * 16 < self.slots.len() {
            self.resize(self.slots.len() / 2);
        }
        at as usize
    }

    /// In the order of their keys.
    pub(super) fn positions(&self) -> Vec<usize> {
        if self.len == 0 {
            return Vec::new();
        }
        let used = self.slots.iter().filter(|slot| !slot.is_empty());
        let mut sorted: Vec<_> = used.map(|slot| (slot.rank, slot.at)).collect();
        sorted.sort_unstable();
        sorted.iter().map(|&(_, at)| at as usize).collect()
    }

    /// The slot of a rank, or the empty one in which it would be.
    #[inline(always)]
    fn find(&self, rank: Rank) -> Result<usize, usize> {
        let mut slot = self.home(rank);
        loop {
            match self.slots.get(slot) {
                Some(used) if used.is_empty() => return Err(slot),
                Some(used) if used.rank == rank => return Ok(slot),
                Some(_) => slot = (slot + 1) & (self.slots.len() - 1),
                None => return Err(0),
            }
        }
    }

    /// The first slot in which a rank is looked for.
    #[inline(always)]
    fn home(&self, (high, low): Rank) -> usize {
        let mixed = high.wrapping_mul(FACTOR).rotate_left(32) ^ low;
        (mixed.wrapping_mul(FACTOR) >> self.shift) as usize
    }

    fn put(&mut self, slot: Slot) {
        let (Ok(place) | Err(place)) = self.find(slot.rank);
        self.slots[place] = slot;
    }

    #[cold]
    fn resize(&mut self, size: usize) {
        let before = core::mem::replace(&mut self.slots, vec![Slot::EMPTY; size]);
        self.shift = u64::BITS - size.ilog2();
        for slot in before.into_iter().filter(|slot| !slot.is_empty()) {
            self.put(slot);
        }
    }
}

#[inline(always)]
fn halves(rank: u128) -> Rank {
    ((rank >> 64) as u64, rank as u64)
}
