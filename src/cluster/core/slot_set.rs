//! A set of slots, as bits.

/// Some slots of a [`Slab`](super::Slab).
#[derive(Debug, Default)]
pub struct SlotSet(Vec<u64>);

impl SlotSet {
    #[inline(always)]
    pub fn insert(&mut self, slot: usize) {
        match self.0.get_mut(slot / 64) {
            Some(word) => *word |= 1 << (slot % 64),
            None => self.grow(slot),
        }
    }

    #[cold]
    fn grow(&mut self, slot: usize) {
        self.0.resize(slot / 64, 0);
        self.0.push(1 << (slot % 64));
    }

    /// The slot must have been inserted.
    #[inline(always)]
    pub fn remove(&mut self, slot: usize) {
        self.0[slot / 64] &= !(1 << (slot % 64));
    }

    pub fn len(&self) -> usize {
        self.0.iter().map(|word| word.count_ones() as usize).sum()
    }

    /// In ascending order, every `stride`-th slot after the first `skipped`.
    pub fn strided(&self, mut skipped: usize, stride: usize) -> impl Iterator<Item = usize> {
        let mut words = self.0.iter().enumerate();
        let (mut first, mut word) = (0, 0_u64);
        std::iter::from_fn(move || {
            while word.count_ones() as usize <= skipped {
                skipped -= word.count_ones() as usize;
                (first, word) = words.next().map(|(at, word)| (at * 64, *word))?;
            }
            for _ in 0..std::mem::replace(&mut skipped, stride) {
                word &= word - 1;
            }
            Some(first + word.trailing_zeros() as usize)
        })
    }
}
