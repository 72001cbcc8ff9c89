//! Shuffle sharding: each tenant may use only a few instances, which are drawn for it.

use engine::{Bits, Keyed};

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
    pub(super) fn of(self, tenant: u32, mut instances: Vec<u32>) -> Vec<u32> {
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
