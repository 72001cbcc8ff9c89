//! A slab: reusable slots with small numbers.
//!
//! There are no generations. A reference to a slot is either linked from both sides, so that freeing one end
//! unlinks the other, or it is an event, which has a stamp that the slot must still hold.

use crate::core::Table;
use std::ops::{Index, IndexMut};

/// "No slot".
pub(crate) const NONE: u32 = u32::MAX;

/// Values by slot.
#[derive(Debug)]
pub(crate) struct Slab<K, V> {
    slots: Table<K, V>,
    free: Vec<K>,
}

impl<K: Copy + From<u32> + Into<u32>, V> Slab<K, V> {
    pub(crate) const fn new() -> Self {
        Self {
            slots: Table::new(),
            free: Vec::new(),
        }
    }

    /// A free slot with its previous contents; `value` creates the first ones.
    #[inline]
    pub(crate) fn take(&mut self, value: impl FnOnce() -> V) -> K {
        match self.free.pop() {
            Some(slot) => slot,
            None => self.grow(value()),
        }
    }

    /// The same where the caller knows that there is one.
    #[inline(always)]
    pub(crate) fn take_free(&mut self) -> K {
        self.free.pop().expect("a slot is free")
    }

    /// Puts `value` into a free slot: the one freed last, as it is still in the processor's cache.
    #[inline]
    pub(crate) fn insert(&mut self, value: V) -> K {
        if let Some(slot) = self.free.pop() {
            self.slots[slot] = value;
            return slot;
        }
        self.grow(value)
    }

    #[cold]
    #[inline(never)]
    fn grow(&mut self, value: V) -> K {
        self.free.reserve(self.slots.len() + 1);
        self.slots.make_room();
        self.slots.push(value)
    }

    /// Frees a slot; its contents stay until it is reused.
    #[inline(always)]
    pub(crate) fn remove(&mut self, slot: K) {
        assert!(
            self.free.len() < self.free.capacity(),
            "there is room for all slots"
        );
        self.free.push(slot);
    }

    /// The slots that are free.
    pub(crate) fn free_slots(&self) -> &[K] {
        &self.free
    }

    /// The number of slots, including free ones: the maximum that were in use at once.
    #[inline]
    pub(crate) fn slots(&self) -> usize {
        self.slots.len()
    }

    /// All slots, including free ones.
    #[inline]
    pub(crate) fn ids(&self) -> impl DoubleEndedIterator<Item = K> + Clone + use<K, V> {
        self.slots.ids()
    }
}

impl<K: Into<u32>, V> Index<K> for Slab<K, V> {
    type Output = V;
    #[inline]
    fn index(&self, slot: K) -> &V {
        &self.slots[slot]
    }
}

impl<K: Into<u32>, V> IndexMut<K> for Slab<K, V> {
    #[inline]
    fn index_mut(&mut self, slot: K) -> &mut V {
        &mut self.slots[slot]
    }
}
