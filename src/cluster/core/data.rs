//! What a handler does with data: it reads and writes records of stores, at their owner or at a copy, and looks
//! up entries of caches. None of this takes time; the model adds a `compute` step for its cost.

use super::Core;
use super::cache::Lookup;
use super::handler::step_key;
use super::id::TaskId;
use super::program::Pc;
use super::store::Handler;
use crate::span::{Note, SpanFact};

impl Core {
    /// The handler of a request, as stores know it.
    pub(crate) fn handler(&self, root: TaskId) -> Handler {
        Handler {
            slot: root,
            key: self.tasks[root].key,
        }
    }

    /// A task reads a record of a table at its owner.
    pub(super) fn read(&mut self, id: TaskId, table: u32) {
        let task = &mut self.tasks[id];
        let (root, record) = (task.root, task.origin.record());
        task.pc += 1;
        self.stores.read(self.handler(root), (table, record));
        if !self.marks.is_empty() {
            self.read_marked(root, table);
        }
    }

    /// A task reads a record at a copy. The instances of a service are spread over the copies, and each always
    /// reads at the same one.
    #[cold]
    pub(super) fn read_copy(&mut self, id: TaskId, table: u32) {
        let task = &mut self.tasks[id];
        task.pc += 1;
        let (root, record) = (task.root, (table, task.origin.record()));
        let reader = self.instances[task.instance].local;
        let (version, missed) = self.copies.read(self.now, record, reader);
        self.stores.remember(self.handler(root), table, version);
        let store = self.copies.store_of(table);
        self.observer.copy_read(store, missed);
    }

    /// A task writes a record. Returns `false` if the record must be unchanged since it was read, and is not.
    /// An effect that an order must have once is not repeated.
    pub(super) fn write(&mut self, id: TaskId, table: u32, if_unchanged: bool, once: bool) -> bool {
        let task = &mut self.tasks[id];
        let (root, record) = (task.root, (table, task.origin.record()));
        let (pc, order) = (task.pc, task.origin.order);
        task.pc += 1;
        let effect = self.orders.effect(order, table);
        if once && effect.is_some_and(|effect| self.orders.exists(effect)) {
            return true;
        }
        if !self.stores.write(self.handler(root), record, if_unchanged) {
            self.blame_conflict(id);
            return false;
        }
        if self.copies.any {
            let version = self.stores.version(record);
            self.copies.written(self.now, record, version);
        }
        let wrong = self.stores.is_watched() && self.note_write(id, pc, record, effect);
        if let Some(effect) = effect {
            self.effect_done(id, effect, wrong);
        }
        true
    }

    /// A task looks up a key in a cache: it continues at `hit` if the key is there, otherwise with the steps
    /// for a miss.
    #[inline(never)]
    pub(super) fn look_up(&mut self, id: TaskId, cache: u32, hit: Pc) {
        let task = &mut self.tasks[id];
        let bits = step_key(task.key, task.pc);
        let (instance, origin) = (task.instance, task.origin);
        let look = task.pc;
        let found = self.caches.look(self.now, cache, instance, bits, origin);
        let is_hit = found != Lookup::Miss;
        task.pc = if is_hit { hit } else { look + 1 };
        if found == Lookup::Expired {
            self.refresh(id, cache, look);
        }
        let service = self.instances[instance].service;
        self.observer.looked_up(service as usize, is_hit);
        if self.observer.details {
            let what = match is_hit {
                true => Note::CacheHit,
                false => Note::CacheMiss,
            };
            self.observer.span(SpanFact::Notes { task: id, what });
        }
    }

    /// Stores what was fetched after a miss.
    pub(super) fn keep(&mut self, id: TaskId, cache: u32, look: Pc) {
        let task = &mut self.tasks[id];
        let bits = step_key(task.key, look);
        task.pc += 1;
        let (instance, origin) = (task.instance, task.origin);
        self.caches.keep(self.now, cache, instance, bits, origin);
    }
}
