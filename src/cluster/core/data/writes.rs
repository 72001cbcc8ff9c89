//! The writes of handlers, and the local transactions of participants.
//!
//! What a participant's handler writes to its own store is kept here until it commits. Until then, neither the store, its
//! replicas nor the orders have it. What the handler does through calls and messages is no part of that transaction.

use crate::core::{Core, Effect, Record, TaskId, TaskRef, Writes};
use protocol::ordered_map::OrderedMap;
use protocol::transaction::Txn;

/// The local transactions that have written something, by the key of their handler.
#[derive(Debug, Default)]
pub(super) struct Uncommitted(OrderedMap<u64, (Txn, Vec<Write>)>);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Write {
    record: Record,
    effect: Option<Effect>,
    is_corrupt: bool,
    /// Whether it is left out if its effect is there.
    once: bool,
}

/// The write of an entry in the log of a replicated service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReplicatedWrite {
    write: Write,
    /// The key of the handler, if that has a local transaction.
    local: Option<u64>,
}

impl Uncommitted {
    fn of(&mut self, handler: u64, txn: Txn) -> &mut Vec<Write> {
        &mut self.0.get_or_insert_with(handler, || (txn, Vec::new())).1
    }

    /// Whether another transaction than the `own` one has written a record.
    fn has(&self, record: Record, own: Option<Txn>) -> bool {
        let others = self.0.values().filter(|(txn, _)| Some(*txn) != own);
        (others.flat_map(|(_, writes)| writes)).any(|write| write.record == record)
    }
}

impl Core {
    /// A task writes a record. Returns `false` if the record must be unchanged since it was read, and is not.
    /// An effect that an order must have once is not repeated.
    pub(in crate::core) fn write(
        &mut self,
        id: TaskId,
        table: u32,
        if_unchanged: bool,
        once: bool,
    ) -> bool {
        let task = &mut self.tasks[id];
        let (root, record) = (task.root, (table, task.origin.record()));
        let (pc, order) = (task.pc, task.origin.order);
        task.pc += 1;
        let effect = self.data.orders.effect(order, table);
        if once && effect.is_some_and(|effect| self.data.orders.exists(effect)) {
            return true;
        }
        let (request, writes) = (self.request_id(root), self.writes_of(root));
        // A database would make it wait for the other transaction, which usually commits.
        let is_locked = if_unchanged && self.data.uncommitted.has(record, writes.txn());
        let stores = &mut self.data.stores;
        let is_written = match writes {
            _ if is_locked => false,
            Writes::Final => stores.write(request, record, if_unchanged),
            _ => !(if_unchanged && stores.has_changed(request, record)),
        };
        if !is_written {
            self.record_conflict_cause(id);
            return false;
        }
        let write = Write {
            record,
            effect,
            is_corrupt: self.data.stores.is_logged() && self.corrupts(id, pc),
            once,
        };
        match writes {
            Writes::Final => {
                self.publish_write(write);
                if let Some(effect) = effect {
                    self.log_effect(id, effect, write.is_corrupt);
                }
            }
            Writes::Local(txn) | Writes::Branch(txn) => {
                self.data.uncommitted.of(request.key, txn).push(write);
            }
            Writes::RolledBack => {}
        }
        true
    }

    /// The store has a write, which outdates its copies, and of which its log and the order learn.
    #[inline]
    fn publish_write(&mut self, write: Write) {
        if self.data.read_replicas.any || self.data.cached_reads.any {
            let version = self.data.stores.version(write.record);
            self.ship_to_replicas(write.record, version);
            (self.data.cached_reads).written(self.now, write.record, version);
        }
        let data = &mut self.data;
        if data.stores.is_logged() {
            (data.stores).log_write(self.now, write.record, write.is_corrupt, write.effect);
        }
        if let Some(effect) = write.effect {
            data.orders.add(self.now, effect, write.is_corrupt);
        }
    }

    fn commit_write(&mut self, write: Write) {
        // Another transaction may have committed the effect since.
        if write.once && write.effect.is_some_and(|it| self.data.orders.exists(it)) {
            return;
        }
        self.data.stores.commit(write.record);
        self.publish_write(write);
    }

    /// The local transaction of a participant's handler commits.
    pub(crate) fn commit_locally(&mut self, handler: TaskRef) {
        for write in self.end_locally(handler, Writes::Final) {
            self.commit_write(write);
        }
    }

    /// It rolls back, unless it has committed.
    pub(crate) fn roll_back_locally(&mut self, handler: TaskRef) {
        self.end_locally(handler, Writes::RolledBack);
        self.release_branch(handler);
    }

    /// Returns the writes so far. Branches of the handler that still run make theirs in the `later` way.
    fn end_locally(&mut self, handler: TaskRef, later: Writes) -> Vec<Write> {
        let is_open = |writes: Writes| writes.txn().is_some();
        if self.tasks[handler.id].key == handler.key
            && (self.station_task(handler.id)).is_some_and(|task| is_open(task.writes))
        {
            self.station_task_mut(handler.id).writes = later;
        }
        let open = self.data.uncommitted.0.remove(&handler.key);
        open.map_or_else(Vec::new, |(_, writes)| writes)
    }

    /// A task proposes a write to the log of its replicated service. `None` if neither an order nor a rollback cares about it.
    pub(crate) fn propose_write(
        &mut self,
        id: TaskId,
        record: Record,
        once: bool,
    ) -> Option<ReplicatedWrite> {
        let task = &self.tasks[id];
        let (pc, key, writes) = (
            task.pc,
            self.tasks[task.root].key,
            self.writes_of(task.root),
        );
        let effect = self.data.orders.effect(task.origin.order, record.0);
        let is_logged = self.data.stores.is_logged();
        if effect.is_none() && !is_logged {
            return None;
        }
        if let Some(txn) = writes.txn() {
            self.data.uncommitted.of(key, txn);
        }
        let write = Write {
            record,
            effect,
            is_corrupt: is_logged && self.corrupts(id, pc),
            once,
        };
        let local = (writes != Writes::Final).then_some(key);
        Some(ReplicatedWrite { write, local })
    }

    /// The log has committed such a write.
    pub(crate) fn apply_replicated(&mut self, entry: ReplicatedWrite) {
        let write = entry.write;
        match entry.local.map(|key| self.data.uncommitted.0.get_mut(&key)) {
            None => self.commit_write(write),
            Some(Some((_, writes))) => writes.push(write),
            // The handler waits for its write, so its transaction can only have rolled back.
            Some(None) => {}
        }
    }
}
