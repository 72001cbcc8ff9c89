//! The contents of stores: how often each record (a table, and the key of a request) was written.
//!
//! A store survives the crashes of its owner. Reads and writes take no time here; the model adds a `compute`
//! step for their cost.

use super::orders::Orders;
use crate::core::{Effect, TaskId};
use clock::{Duration, Instant};
use model::{Model, Snapshot};
use protocol::ordered_map::OrderedMap;

/// A table, counted over all stores, and a key.
pub type Record = (u32, u32);

/// One run of a handler: the slot of its root task, and its unique key.
#[derive(Clone, Copy, Debug)]
pub struct RequestId {
    pub slot: TaskId,
    pub key: u64,
}

/// All records, and the versions that running handlers have read.
#[derive(Debug, Default)]
pub struct Stores {
    /// Records that were never written have version 0, and no entry.
    versions: OrderedMap<Record, u64>,
    /// By slot of the handler.
    read_sets: Vec<ReadSet>,
    /// What may have to be undone, or may be wrong.
    log: UndoLog,
}

/// Writes since a change began that may have to be undone.
#[derive(Debug, Default)]
struct UndoLog {
    /// Whether a version of a service writes wrong data, or a rollback restores a store.
    is_enabled: bool,
    is_retained: bool,
    /// By store: its first table; and the number of all tables.
    tables: Vec<u32>,
    entries: Vec<UndoEntry>,
    taken_back: Vec<TakenBack>,
    /// By store.
    snapshots: Vec<Snapshots>,
}

/// The snapshots of a store, and what was written since the newest.
#[derive(Clone, Copy, Debug)]
pub struct Snapshots {
    pub config: Snapshot,
    /// The number of snapshots before the last write.
    pub taken: u64,
    /// Writes since the newest one of these.
    pub since: u64,
    /// Writes that were in no snapshot when the log began to be kept.
    pub before: u64,
}

impl Snapshots {
    /// The number of snapshots up to an instant.
    pub fn taken_at(&self, at: Instant) -> u64 {
        at.since(Instant::ZERO).as_nanos() / self.config.every.as_nanos()
    }

    pub fn count_write(&mut self, at: Instant) {
        let taken = self.taken_at(at);
        if taken > self.taken {
            (self.taken, self.since) = (taken, 0);
        }
        self.since += 1;
    }

    pub fn freeze(&mut self, at: Instant) {
        self.before = if self.taken_at(at) > self.taken {
            0
        } else {
            self.since
        };
    }
}

#[derive(Clone, Copy, Debug)]
struct UndoEntry {
    at: Instant,
    record: Record,
    is_corrupt: bool,
    /// Its effect on an order.
    effect: Option<Effect>,
}

/// An effect that a compensation has taken back.
#[derive(Clone, Copy, Debug)]
pub(super) struct TakenBack {
    pub(super) at: Instant,
    pub(super) table: u32,
    pub(super) effect: Effect,
    pub(super) is_corrupt: bool,
}

/// What one handler has read. The next handler in the same slot has another key, and starts again, so that
/// nothing has to be cleared.
#[derive(Debug, Default)]
struct ReadSet {
    by: u64,
    /// By table: a handler has only one key, so a table identifies the record.
    tables: Vec<(u32, u64)>,
}

impl Stores {
    pub(crate) fn new(model: &Model) -> Self {
        let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
        let pushes = pushes.filter_map(|push| push.rollback.as_ref());
        let rollbacks = model.deployments.iter().map(|d| &d.rollback).chain(pushes);
        let mut restores = rollbacks.map(|rollback| !rollback.restore.is_empty());
        let corrupt = model
            .revisions
            .iter()
            .any(|revision| revision.corrupt > 0.0);
        let mut tables = vec![0];
        for store in &model.stores {
            let before = tables.last().copied().unwrap_or(0);
            tables.push(before + store.tables.len() as u32);
        }
        Self {
            log: UndoLog {
                is_enabled: corrupt || restores.any(|restores| restores),
                tables,
                snapshots: model.stores.iter().map(snapshots).collect(),
                ..UndoLog::default()
            },
            ..Self::default()
        }
    }

    /// Whether every write has to be logged.
    #[inline]
    pub(crate) fn is_logged(&self) -> bool {
        self.log.is_enabled
    }

    /// Starts or stops logging writes.
    pub(crate) fn set_log_retained(&mut self, now: Instant, is_retained: bool) {
        if is_retained && !self.log.is_retained {
            for store in &mut self.log.snapshots {
                store.freeze(now);
            }
        }
        self.log.is_retained = is_retained;
        if !is_retained {
            (self.log.entries, self.log.taken_back) = (Vec::new(), Vec::new());
        }
    }

    /// A record was written.
    pub(crate) fn log_write(
        &mut self,
        at: Instant,
        record: Record,
        is_corrupt: bool,
        effect: Option<Effect>,
    ) {
        let store = self.log.tables.partition_point(|&first| first <= record.0) - 1;
        self.log.snapshots[store].count_write(at);
        if self.log.is_retained {
            self.log.entries.push(UndoEntry {
                at,
                record,
                is_corrupt,
                effect,
            });
        }
    }

    pub(super) fn log_compensation(&mut self, taken_back: TakenBack) {
        if self.log.is_retained {
            self.log.taken_back.push(taken_back);
        }
    }

    /// The time to restore a store from its snapshot to the time at which the log began to be kept.
    pub(crate) fn restore_time(&self, store: u32) -> Duration {
        let store = &self.log.snapshots[store as usize];
        let nanos = store.config.apply.as_nanos().saturating_mul(store.before);
        Duration::from_nanos(nanos)
    }

    /// Restores a store to its state at an instant: undoes all writes from then on. Returns their number, and
    /// how many of them were wrong. To a handler that has read before, this is a change like any other; the
    /// orders are updated, too.
    pub(super) fn restore(&mut self, store: u32, from: Instant, orders: &mut Orders) -> (u64, u64) {
        let tables = self.log.tables[store as usize]..self.log.tables[store as usize + 1];
        // The compensations since then are undone, too.
        let is_concerned = |it: &mut TakenBack| it.at >= from && tables.contains(&it.table);
        for taken_back in self.log.taken_back.extract_if(.., is_concerned) {
            orders.add(taken_back.at, taken_back.effect, taken_back.is_corrupt);
        }
        let versions = &mut self.versions;
        let (mut undone, mut is_corrupt) = (0, 0);
        self.log.entries.retain(|entry| {
            let concerned = entry.at >= from && tables.contains(&entry.record.0);
            if concerned {
                undone += 1;
                is_corrupt += u64::from(entry.is_corrupt);
                if let Some(effect) = entry.effect {
                    orders.undo(effect, entry.is_corrupt);
                }
                *versions.get_or_default(entry.record) += 1;
            }
            !concerned
        });
        (undone, is_corrupt)
    }

    /// Writes a record; returns `false` if it must be unchanged since the handler has read it, and is not. A
    /// handler that has not read it has nothing to compare, and writes.
    pub fn write(&mut self, request: RequestId, record: Record, if_unchanged: bool) -> bool {
        let version = self.version(record);
        let seen = self.read_set(request);
        let seen = seen.iter_mut().find(|(table, _)| *table == record.0);
        if let Some((_, seen)) = seen {
            if *seen == version {
                // Its own write does not count as one by another handler.
                *seen += 1;
            } else if if_unchanged {
                return false;
            }
        }
        self.versions.insert(record, version + 1);
        true
    }

    /// Whether a record has another version than the one that a handler has read.
    pub(super) fn has_changed(&mut self, request: RequestId, record: Record) -> bool {
        let version = self.version(record);
        (self.read_version(request, record.0)).is_some_and(|seen| seen != version)
    }

    /// A local transaction commits its write of a record.
    pub(super) fn commit(&mut self, record: Record) {
        *self.versions.get_or_default(record) += 1;
    }

    /// A handler has read a version of a record.
    pub fn record_read(&mut self, request: RequestId, table: u32, version: u64) {
        let seen = self.read_set(request);
        match seen.iter_mut().find(|(known, _)| *known == table) {
            Some((_, before)) => *before = version,
            None => seen.push((table, version)),
        }
    }

    /// The version of a table's record that a handler has read last.
    pub(crate) fn read_version(&mut self, request: RequestId, table: u32) -> Option<u64> {
        let seen = self.read_set(request);
        seen.iter()
            .find(|(known, _)| *known == table)
            .map(|(_, version)| *version)
    }

    /// How often a record was written.
    pub fn version(&self, record: Record) -> u64 {
        self.versions.get(&record).copied().unwrap_or(0)
    }

    fn read_set(&mut self, request: RequestId) -> &mut Vec<(u32, u64)> {
        let slot = request.slot.index();
        if self.read_sets.len() <= slot {
            self.read_sets.resize_with(slot + 1, ReadSet::default);
        }
        let seen = &mut self.read_sets[slot];
        if seen.by != request.key {
            seen.by = request.key;
            seen.tables.clear();
        }
        &mut seen.tables
    }
}

fn snapshots(store: &model::Store) -> Snapshots {
    Snapshots {
        config: store.snapshot,
        taken: 0,
        since: 0,
        before: 0,
    }
}
