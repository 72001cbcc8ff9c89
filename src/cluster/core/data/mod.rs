//! What a handler does with data: it reads and writes records of stores, at their owner or at a replica, and looks
//! up entries of caches. None of this is work; the model adds a `compute` step for its cost. A read at the owner by
//! another service is an ordinary call by the time it gets here ([`Model::with_reads_as_calls`]).

pub mod cache;
mod cached_reads;
mod coalescing;
pub(super) mod compensations;
pub mod dirty_keys;
pub mod orders;
pub mod read_replicas;
mod replica_reads;
pub mod store;
pub(super) mod writes;

use crate::core::{CacheKey, Core, DrawNumbers, Instance, Op, Pc, Program, TaskId};
use crate::span::{Note, SpanFact};
use cache::{Caches, Lookup};
use cached_reads::{CachedReads, CachedRecord};
use clock::Instant;
use coalescing::Misses;
use compensations::Compensations;
use dirty_keys::DirtyKeys;
use model::Model;
use orders::Orders;
use read_replicas::{Found, ReadReplicas};
use store::{RequestId, Stores};
use writes::Uncommitted;

/// The data that handlers read and write.
pub(crate) struct Data {
    pub(crate) stores: Stores,
    pub(crate) read_replicas: ReadReplicas,
    pub(crate) caches: Caches,
    pub(crate) cached_reads: CachedReads,
    pub(crate) misses: Misses,
    pub(crate) orders: Orders,
    pub(super) compensations: Compensations,
    uncommitted: Uncommitted,
    pub(crate) dirty_keys: DirtyKeys,
}

impl Data {
    pub(super) fn new(
        model: &Model,
        program: &Program,
        instances: &[Instance],
        seed: u64,
        replication: u32,
    ) -> Self {
        Self {
            stores: Stores::new(model),
            read_replicas: ReadReplicas::new(model, seed, replication),
            caches: Caches::new(
                program,
                model,
                DrawNumbers::of(instances),
                engine::stream_key(seed, replication, "caches", "ttl"),
            ),
            cached_reads: CachedReads::new(model, program),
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
        let (root, record) = (task.root, (table, task.origin.record()));
        task.pc += 1;
        let found = Found {
            version: self.data.stores.version(record),
            overwritten: None,
        };
        self.record_read(id, record, found);
        if !self.data.dirty_keys.is_empty() {
            self.check_dirty_read(root, table);
        }
    }

    /// Reports a read at a replica or from a cache, which is stale if its version was `overwritten`.
    fn report_read_of_copy(&mut self, table: u32, overwritten: Option<Instant>) {
        let store = self.data.read_replicas.store_of(table);
        let behind = overwritten.map(|at| self.now.since(at));
        self.reporter.replica_read(store, behind);
    }

    /// Restores a store to its state at an instant, and its replicas with it. Returns what [`Stores::restore`] does.
    pub(crate) fn restore_store(&mut self, store: u32, from: Instant) -> (u64, u64) {
        let data = &mut self.data;
        let undone = data.stores.restore(store, from, &mut data.orders);
        let version = |record| data.stores.version(record);
        data.read_replicas.restored(store, version);
        data.cached_reads.restored(self.now, version);
        undone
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
        if self.data.cached_reads.any {
            if is_hit {
                self.read_entry(id, cache, self.data.caches.key(cache, bits, origin));
            } else if !self.program.caches[cache as usize].coalesce {
                self.data.cached_reads.begin_miss(id, lookup, task.key);
            }
        }
        let task = &mut self.tasks[id];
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
        let records = self.data.cached_reads.end_miss(id, lookup);
        self.store_in_cache(id, (instance, cache, key), is_degraded, &records);
    }

    /// Stores what a task has got in the steps of a miss.
    fn store_in_cache(
        &mut self,
        id: TaskId,
        (instance, cache, key): CacheKey,
        is_degraded: bool,
        records: &[CachedRecord],
    ) {
        if is_degraded {
            self.record_stored_cause(id, cache);
        }
        let caches = &mut self.data.caches;
        if self.data.cached_reads.any {
            caches.flush_if_due(self.now, cache, instance);
            caches
                .records(cache, instance)
                .insert(key, records.to_vec());
        }
        caches.put(self.now, cache, instance, key, is_degraded);
    }
}
