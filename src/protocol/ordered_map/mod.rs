//! A map with numbers as keys, which finds an entry in constant time and lists all entries in key order.
//!
//! The compiler copies a whole `BTreeMap` for every pair of key and value types; thirty such pairs were more than half
//! of the code that this crate handed to LLVM. `OrderedMap` keeps its entries in a vector and finds them by one
//! index of plain numbers that all types share, so that another pair costs little.
//!
//! Listing a map sorts its keys. Where the first entry or a range is needed often, use a `BTreeMap`. The vector
//! keeps the capacity of the largest size the map ever had.

mod index;

use core::{fmt, ops};
use index::Index;

/// A key that can be packed into 128 bits without changing its order.
pub trait Key: Copy {
    /// Appends the bits of the key to a number.
    fn append_to(&self, number: u128) -> u128;

    /// The key as a number: `a < b` if and only if `a.rank() < b.rank()`.
    fn rank(&self) -> u128 {
        self.append_to(0)
    }
}

impl Key for u32 {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        number << 32 | u128::from(*self)
    }
}

impl Key for u64 {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        number << 64 | u128::from(*self)
    }
}

impl<A: Key, B: Key> Key for (A, B) {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.1.append_to(self.0.append_to(number))
    }
}

impl<A: Key, B: Key, C: Key> Key for (A, B, C) {
    #[inline]
    fn append_to(&self, number: u128) -> u128 {
        self.2.append_to((self.0, self.1).append_to(number))
    }
}

/// A map in key order. Its methods are those of `BTreeMap` with the same names.
///
/// ```
/// use stormglass_protocol::ordered_map::OrderedMap;
///
/// let mut map = OrderedMap::new();
/// map.insert(7_u32, "seven");
/// map.insert(3, "three");
/// assert_eq!(map.get(&7), Some(&"seven"));
/// assert!(map.keys().eq(&[3, 7]));
/// ```
#[derive(Clone)]
pub struct OrderedMap<K, V> {
    index: Index,
    entries: Vec<Option<(K, V)>>,
}

impl<K: Key, V> OrderedMap<K, V> {
    /// An empty map.
    pub const fn new() -> Self {
        Self {
            index: Index::new(),
            entries: Vec::new(),
        }
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.index.len()
    }

    /// Whether there is no entry.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Whether the key has an entry.
    #[inline]
    pub fn contains_key(&self, key: &K) -> bool {
        self.index.get(key.rank()).is_some()
    }

    /// The value of a key.
    #[inline]
    pub fn get(&self, key: &K) -> Option<&V> {
        let at = self.index.get(key.rank())?;
        self.entries[at].as_ref().map(|(_, value)| value)
    }

    /// The value of a key.
    #[inline]
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let at = self.index.get(key.rank())?;
        self.entries[at].as_mut().map(|(_, value)| value)
    }

    /// Sets the value of a key; returns the one that it replaces.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let at = self.index.insert(key.rank(), self.entries.len());
        let entry = Some((key, value));
        if at == self.entries.len() {
            self.entries.push(entry);
            return None;
        }
        core::mem::replace(&mut self.entries[at], entry).map(|(_, old)| old)
    }

    /// The value of a key, which is inserted first if there is none.
    #[inline(always)]
    pub fn get_or_insert_with(&mut self, key: K, value: impl FnOnce() -> V) -> &mut V {
        let at = self.index.insert(key.rank(), self.entries.len());
        if self.entries.get(at).is_none_or(Option::is_none) {
            self.fill(at, key, value);
        }
        &mut self.entries[at].as_mut().expect("it was filled").1
    }

    /// Apart, so that the code for a known key is short.
    #[inline(never)]
    fn fill(&mut self, at: usize, key: K, value: impl FnOnce() -> V) {
        if at == self.entries.len() {
            self.entries.push(None);
        }
        self.entries[at] = Some((key, value()));
    }

    /// The value of a key, which is the default one if there is none yet.
    #[inline(always)]
    pub fn get_or_default(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        self.get_or_insert_with(key, V::default)
    }

    /// Removes a key; returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let at = self.index.remove(key.rank())?;
        self.entries[at].take().map(|(_, value)| value)
    }

    /// Removes the entries that are not to be kept. The closure sees them in key order.
    pub fn retain(&mut self, mut is_kept: impl FnMut(&K, &mut V) -> bool) {
        for at in self.index.positions() {
            if let Some((key, _)) = self.entries[at].take_if(|(key, value)| !is_kept(key, value)) {
                self.index.remove(key.rank());
            }
        }
    }

    /// All entries, in key order.
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> + Clone {
        let positions = self.index.positions().into_iter();
        positions.filter_map(|at| self.entries[at].as_ref().map(|(key, value)| (key, value)))
    }

    /// All keys, in order.
    pub fn keys(&self) -> impl Iterator<Item = &K> + Clone {
        self.iter().map(|(key, _)| key)
    }

    /// All values, in key order.
    pub fn values(&self) -> impl Iterator<Item = &V> + Clone {
        self.iter().map(|(_, value)| value)
    }

    /// All entries, in no particular order.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&K, &mut V)> {
        let entries = self.entries.iter_mut().flatten();
        entries.map(|(key, value)| (&*key, value))
    }

    /// All values, in no particular order.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.iter_mut().map(|(_, value)| value)
    }
}

impl<K: Key, V> ops::Index<&K> for OrderedMap<K, V> {
    type Output = V;

    fn index(&self, key: &K) -> &V {
        self.get(key).expect("the key has an entry")
    }
}

impl<K: Key, V> Default for OrderedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Key, V> FromIterator<(K, V)> for OrderedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        for (key, value) in entries {
            map.insert(key, value);
        }
        map
    }
}

impl<K: Key + fmt::Debug, V: fmt::Debug> fmt::Debug for OrderedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}
