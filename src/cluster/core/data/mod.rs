//! What a handler does with data: it reads and writes records of stores, at their owner or at a replica, and looks
//! up entries of caches. Only a [`remote`] read takes time; the model adds a `compute` step for the cost of the others.

mod cache;
mod coalescing;
pub(super) mod compensations;
pub(super) mod dirty_keys;
pub(super) mod orders;
mod read_replicas;
mod remote;
pub(super) mod store;
pub(super) mod writes;

use crate::core::{CacheKey, Core, Op, Pc, Program, TaskId};
use crate::span::{Note, SpanFact};
use cache::{Caches, Lookup};
use coalescing::Misses;
use compensations::Compensations;
use dirty_keys::DirtyKeys;
use model::Model;
use orders::Orders;
use read_replicas::ReadReplicas;
use store::{RequestId, Stores};
use writes::Uncommitted;

/// The data that handlers read and write.
pub(crate) struct Data {
    pub(crate) stores: Stores,
    pub(crate) read_replicas: ReadReplicas,
    pub(crate) caches: Caches,
    pub(crate) misses: Misses,
    pub(crate) orders: Orders,
    pub(super) compensations: Compensations,
    uncommitted: Uncommitted,
    pub(crate) dirty_keys: DirtyKeys,
}

impl Data {
    pub(super) fn new(model: &Model, program: &Program, seed: u64, replication: u32) -> Self {
        Self {
            stores: Stores::new(model),
            read_replicas: ReadReplicas::new(model, seed, replication),
            caches: Caches::new(
                program,
                model,
                engine::stream_key(seed, replication, "caches", "ttl"),
            ),
            misses: Misses::default(),
            orders: Orders::new(model, program),
            compensations: Compensations::new(model, program),
            uncommitted: Uncommitted::default(),
            dirty_keys: DirtyKeys::new(model.services.len()),
        }
    }
}

impl Core {
    /// The handler of a request, as stores know it.
    pub(crate) fn request_id(&self, root: TaskId) -> RequestId {
        RequestId {
            slot: root,
            key: self.tasks[root].key,
        }
    }

    /// A task reads a record of a table at its owner.
    pub(in crate::core) fn read(&mut self, id: TaskId, table: u32) {
        let task = &mut self.tasks[id];
        let (root, record) = (task.root, task.origin.record());
        task.pc += 1;
        self.data
            .stores
            .read(self.request_id(root), (table, record));
        if !self.data.dirty_keys.is_empty() {
            self.check_dirty_read(root, table);
        }
    }

    /// A task reads a record at a replica. The instances of a service are spread over the replicas, and each always
    /// reads at the same one.
    #[cold]
    pub(super) fn read_at_replica(&mut self, id: TaskId, table: u32) {
        let task = &mut self.tasks[id];
        task.pc += 1;
        let (root, record) = (task.root, (table, task.origin.record()));
        let reader = self.instances[task.instance].local;
        let (version, missed) = self.data.read_replicas.read(self.now, record, reader);
        self.data
            .stores
            .record_read(self.request_id(root), table, version);
        let store = self.data.read_replicas.store_of(table);
        self.reporter.replica_read(store, missed);
    }

    /// A task looks up a key in a cache: it continues at `hit` if the key is there, otherwise with the steps
    /// for a miss.
    #[inline(never)]
    pub(super) fn look_up_cache(&mut self, id: TaskId, cache: u32, hit: Pc) {
        let task = &mut self.tasks[id];
        let bits = self.program.step_key(task.key, task.pc);
        let (instance, origin) = (task.instance, task.origin);
        let lookup = task.pc;
        let found = self
            .data
            .caches
            .look_up(self.now, cache, instance, bits, origin);
        let is_hit = found != Lookup::Miss;
        task.pc = if is_hit { hit } else { lookup + 1 };
        match found {
            Lookup::Miss
                if task.degraded
                    && self.program.ops[hit as usize - 1] == (Op::CacheFill { cache, lookup }) =>
            {
                task.degraded = false;
                self.data
                    .caches
                    .degraded_before
                    .insert((id, lookup), task.key);
            }
            Lookup::Miss => {}
            Lookup::Hit {
                has_expired,
                is_degraded,
            } => {
                if is_degraded {
                    task.degraded = true;
                    self.record_cached_cause(id, cache);
                }
                if has_expired {
                    self.refresh(id, cache, lookup);
                }
            }
        }
        let service = self.instances[instance].service;
        self.reporter.looked_up(service as usize, is_hit);
        if self.reporter.details {
            let what = if is_hit {
                Note::CacheHit
            } else {
                Note::CacheMiss
            };
            self.reporter.span(SpanFact::Note { task: id, what });
        }
    }

    /// A task removes its request's key, or all keys, from the caches that its instance uses.
    #[cold]
    pub(super) fn invalidate(&mut self, id: TaskId, all: bool) {
        let task = &mut self.tasks[id];
        task.pc += 1;
        let (service, key) = (
            self.instances[task.instance].service,
            (!all).then(|| task.origin.record()),
        );
        for (step, _) in (0..)
            .zip(&self.program.cache_owners)
            .filter(|(_, owner)| **owner == service)
        {
            self.data.caches.remove(step, task.instance, key);
        }
    }

    /// Stores what was fetched after a miss.
    pub(super) fn fill_cache(&mut self, id: TaskId, cache: u32, lookup: Pc) {
        let task = &mut self.tasks[id];
        let bits = self.program.step_key(task.key, lookup);
        task.pc += 1;
        let (instance, origin) = (task.instance, task.origin);
        let is_degraded = task.degraded;
        task.degraded |= self.data.caches.degraded_before.remove(&(id, lookup)) == Some(task.key);
        let key = self.data.caches.key(cache, bits, origin);
        self.store_in_cache(id, (instance, cache, key), is_degraded);
    }

    /// Stores what a task has got in the steps of a miss.
    fn store_in_cache(&mut self, id: TaskId, (instance, cache, key): CacheKey, is_degraded: bool) {
        if is_degraded {
            self.record_stored_cause(id, cache);
        }
        self.data
            .caches
            .put(self.now, cache, instance, key, is_degraded);
    }
}
