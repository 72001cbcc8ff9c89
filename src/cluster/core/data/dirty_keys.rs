//! Dirty keys: those that unfinished sagas have changed: a handler that reads or writes one of them uses data that may
//! still be undone. The keys are not locked.

use crate::core::{Core, TaskId};
use crate::facts::TransactionFact;
use clock::Instant;
use protocol::ordered_map::OrderedMap;
use protocol::transaction::Txn;
use smallvec::SmallVec;

/// A change by an unfinished saga.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct DirtyWrite {
    pub txn: Txn,
    /// The number of its step, and when that began: they identify the transaction in reports.
    pub step: u32,
    pub started: Instant,
}

/// The dirty keys of all services.
#[derive(Debug)]
pub struct DirtyKeys {
    /// By service and key: the sagas that have changed it, the latest last. Unchanged keys have no entry.
    keys: Vec<OrderedMap<u32, SmallVec<DirtyWrite, 1>>>,
    count: usize,
}

impl DirtyKeys {
    pub fn new(services: usize) -> Self {
        Self {
            keys: vec![OrderedMap::new(); services],
            count: 0,
        }
    }

    /// A saga has changed a key. It may do so more than once.
    pub fn insert(&mut self, service: u32, key: u32, write: DirtyWrite) {
        let dirty = self.keys[service as usize].get_or_default(key);
        dirty.push(write);
        self.count += 1;
    }

    /// A change of a saga is undone, or final.
    pub fn remove(&mut self, service: u32, key: u32, txn: Txn) {
        let keys = &mut self.keys[service as usize];
        let Some(dirty) = keys.get_mut(&key) else {
            return;
        };
        if let Some(place) = dirty.iter().rposition(|write| write.txn == txn) {
            dirty.remove(place);
            self.count -= 1;
        }
        if dirty.is_empty() {
            keys.remove(&key);
        }
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// The change that a reader of a key sees: the latest, except for that of its `own` transaction.
    pub fn visible(&self, service: u32, key: u32, own: Option<Txn>) -> Option<DirtyWrite> {
        let dirty = self.keys[service as usize].get(&key)?;
        dirty.iter().rfind(|write| Some(write.txn) != own).copied()
    }

    /// All dirty writes of a service, by key.
    pub fn of(&self, service: usize) -> impl Iterator<Item = (u32, Txn)> {
        let keys = self.keys[service].iter();
        keys.flat_map(|(&key, dirty)| dirty.iter().map(move |write| (key, write.txn)))
    }
}

impl Core {
    /// The request of a root task reads a record that an unfinished saga may have changed.
    #[inline(never)]
    pub(crate) fn check_dirty_read(&mut self, root: TaskId, table: u32) {
        let own = self.writes_of(root).txn();
        let service = self.program.table_owners[table as usize];
        let key = self.tasks[root].origin.key;
        self.check_dirty_key(service, key, own);
    }

    /// A handler, perhaps of a transaction, uses a key. This is an anomaly if an unfinished saga has changed
    /// the key.
    pub(crate) fn check_dirty_key(&mut self, service: u32, key: u32, own: Option<Txn>) {
        if let Some(write) = self.data.dirty_keys.visible(service, key, own) {
            let (step, started) = (write.step as usize, write.started);
            let fact = TransactionFact::Anomaly;
            self.reporter.transaction(step, started, fact);
        }
    }
}
