//! The request's key on a hash ring: the same key goes to the same instance, and when one goes away
//! only its keys move.

use super::{Usable, mix};

/// The first usable instance at or after the key's place on the ring. Each further pick for a retry moves on by one
/// place, as in Envoy's `ring_hash_lb.cc`.
#[derive(Clone, Debug)]
pub struct ConsistentHash {
    keys: u64,
    /// Places with their instances, ascending.
    ring: Vec<(u64, u32)>,
}

/// Places of each instance on the ring: shares are even to about one part in eleven (the standard
/// deviation falls with the root of this number). Envoy's default ring has 1024 places in total, which
/// is coarser from nine instances up.
const PLACES: u64 = 128;

impl ConsistentHash {
    pub(super) fn new(instances: u32, keys: u64) -> Self {
        let places = |instance| {
            (0..PLACES).map(move |place| (mix(mix(u64::from(instance)) ^ place), instance))
        };
        let mut ring: Vec<_> = (0..instances).flat_map(places).collect();
        ring.sort_unstable();
        Self {
            keys: keys.max(1),
            ring,
        }
    }

    #[inline(never)]
    pub(super) fn pick(&self, usable: Usable<'_>, key: u64, repick: u32) -> Option<u32> {
        if usable.len((self.ring.len() as u64 / PLACES) as u32) == 0 {
            return None;
        }
        // Mixed twice: otherwise a small key would have the hash of the instance with that number.
        let hash = mix(mix(!(key % self.keys)));
        let start = self.ring.partition_point(|&(place, _)| place < hash);
        let (before, after) = self.ring.split_at(start);
        after
            .iter()
            .chain(before)
            .map(|&(_, i)| i)
            .filter(|&i| usable.contains(i))
            .cycle()
            .nth(repick as usize)
    }
}
