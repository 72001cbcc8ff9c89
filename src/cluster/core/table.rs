//! A list whose entries are never removed, with numbers of their own type.

use std::marker::PhantomData;
use std::ops::{Deref, DerefMut, Index, IndexMut};

/// Values by number.
#[derive(Debug)]
pub struct Table<K, V> {
    values: Vec<V>,
    key: PhantomData<K>,
}

impl<K: From<u32>, V> Table<K, V> {
    pub const fn new() -> Self {
        Self {
            values: Vec::new(),
            key: PhantomData,
        }
    }

    /// Appends a value; returns its number.
    pub(crate) fn push(&mut self, value: V) -> K {
        let id = self.next_id();
        self.values.push(value);
        id
    }

    /// Makes room for one more value. Values that are aligned to cache lines cannot grow in place, and each copy touches
    /// new pages: a small table grows to four times its size, not to twice.
    pub(crate) fn make_room(&mut self) {
        const SMALL: usize = 16 << 20;
        let len = self.values.len();
        if len == self.values.capacity() && size_of_val(&self.values[..]) < SMALL {
            self.values.reserve_exact(3 * len + 4);
        }
    }

    /// The number of the next value.
    pub(crate) fn next_id(&self) -> K {
        K::from(self.values.len() as u32)
    }

    /// All values with their numbers.
    pub(crate) fn entries(&self) -> impl Iterator<Item = (K, &V)> + Clone {
        self.ids().zip(&self.values)
    }

    /// All numbers.
    #[inline]
    pub(crate) fn ids(&self) -> impl DoubleEndedIterator<Item = K> + Clone + use<K, V> {
        (0..self.values.len() as u32).map(K::from)
    }
}

impl<K: From<u32>, V> Default for Table<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: From<u32>, V> FromIterator<V> for Table<K, V> {
    fn from_iter<I: IntoIterator<Item = V>>(values: I) -> Self {
        Self {
            values: values.into_iter().collect(),
            key: PhantomData,
        }
    }
}

impl<K, V> Deref for Table<K, V> {
    type Target = [V];
    #[inline]
    fn deref(&self) -> &[V] {
        &self.values
    }
}

impl<K, V> DerefMut for Table<K, V> {
    #[inline]
    fn deref_mut(&mut self) -> &mut [V] {
        &mut self.values
    }
}

impl<K: Into<u32>, V> Index<K> for Table<K, V> {
    type Output = V;
    #[inline]
    fn index(&self, id: K) -> &V {
        &self.values[id.into() as usize]
    }
}

impl<K: Into<u32>, V> IndexMut<K> for Table<K, V> {
    #[inline]
    fn index_mut(&mut self, id: K) -> &mut V {
        &mut self.values[id.into() as usize]
    }
}
