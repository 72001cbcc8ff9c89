//! Shuffle sharding: each tenant may use only a few instances, which are drawn for it.

use engine::{Bits, Keyed};
use std::collections::BTreeMap;

/// A caller remembers the shards of so many tenants, which bounds its memory.
const MAX_KNOWN_TENANTS: usize = 16_384;

/// The shards of a service, which are the same for all its callers.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shards {
    pub(super) size: u32,
    /// Differs between services and replications.
    pub(super) key: u64,
}

impl Shards {
    /// The shard of a tenant among these instances, ascending. Each instance draws a number for the tenant, and the
    /// lowest win (rendezvous hashing): all sets are equally likely, and a new instance replaces at most one.
    fn of(self, tenant: u32, mut instances: Vec<u32>) -> Vec<u32> {
        let key = Keyed::child(self.key, tenant.into());
        let draw = |instance: &u32| Keyed::new(Keyed::child(key, (*instance).into())).next_u64();
        let size = self.size as usize;
        if size < instances.len() {
            instances.select_nth_unstable_by_key(size, draw);
            instances.truncate(size);
            instances.sort_unstable();
        }
        instances
    }
}

/// The shards that a caller has found since the instances in the rotation last changed.
#[derive(Debug)]
pub(super) struct KnownShards {
    shards: Shards,
    by_tenant: BTreeMap<u32, Box<[u32]>>,
}

impl KnownShards {
    pub(super) fn new(shards: Shards) -> Self {
        let by_tenant = BTreeMap::new();
        Self { shards, by_tenant }
    }

    pub(super) fn of(&mut self, tenant: u32, in_rotation: impl Iterator<Item = u32>) -> Vec<u32> {
        if let Some(known) = self.by_tenant.get(&tenant) {
            return known.to_vec();
        }
        let shard = self.shards.of(tenant, in_rotation.collect());
        if self.by_tenant.len() < MAX_KNOWN_TENANTS {
            self.by_tenant.insert(tenant, shard[..].into());
        }
        shard
    }

    pub(super) fn forget(&mut self) {
        self.by_tenant.clear();
    }
}
