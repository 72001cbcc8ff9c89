//! Read replicas of stores: each replica applies the owner's writes in their order, each after a delay.
//!
//! Nothing is scheduled. With each write, the times are drawn at which the replicas have it, and a reader sees
//! what its replica has by then. Replicas never fail.

use crate::core::{Record, sampler};
use clock::{Duration, Instant};
use engine::{Keyed, Sampler, stream_key};
use model::Model;
use protocol::ordered_map::OrderedMap;
use std::collections::VecDeque;

/// The replicas of all stores.
#[derive(Debug, Default)]
pub(crate) struct ReadReplicas {
    /// By store; `None`: all services read at the owner.
    stores: Vec<Option<ReplicatedStore>>,
    /// By table: its store.
    store_of_table: Vec<u32>,
    /// Whether there are any.
    pub(crate) any: bool,
}

/// A store that has replicas.
#[derive(Debug)]
struct ReplicatedStore {
    lag: Sampler,
    /// The key for the delays: one draw for each write and replica.
    key: u64,
    writes: u64,
    replicas: Vec<ReadReplica>,
}

#[derive(Clone, Debug, Default)]
struct ReadReplica {
    /// When it has all writes so far.
    caught_up_at: Instant,
    records: OrderedMap<Record, ReplicaRecord>,
}

/// A record as a replica knows it.
#[derive(Clone, Debug, Default)]
struct ReplicaRecord {
    version: u64,
    /// Writes in transit: the version that each makes, when it was made, and when it arrives.
    in_transit: VecDeque<(u64, Instant, Instant)>,
}

impl ReplicaRecord {
    fn catch_up(&mut self, now: Instant) {
        while let Some(&(version, _, arrival)) = self.in_transit.front()
            && arrival <= now
        {
            self.version = version;
            self.in_transit.pop_front();
        }
    }
}

impl ReadReplicas {
    pub(crate) fn new(model: &Model, seed: u64, replication: u32) -> Self {
        let mut replicas = Self::default();
        for (number, store) in model.stores.iter().enumerate() {
            let tables = store.tables.iter();
            replicas
                .store_of_table
                .extend(tables.map(|_| number as u32));
            replicas
                .stores
                .push((store.replicas > 0).then(|| ReplicatedStore {
                    lag: sampler::lower(&store.lag),
                    key: stream_key(seed, replication, &store.name, "lag"),
                    writes: 0,
                    replicas: vec![ReadReplica::default(); store.replicas as usize],
                }));
        }
        replicas.any = replicas.stores.iter().any(Option::is_some);
        replicas
    }

    /// The owner has a new version of a record.
    #[cold]
    pub(crate) fn written(&mut self, now: Instant, record: Record, version: u64) {
        let store = self.store_of_table[record.0 as usize] as usize;
        let Some(store) = &mut self.stores[store] else {
            return;
        };
        store.writes += 1;
        let key = Keyed::child(store.key, store.writes);
        for (replica, number) in store.replicas.iter_mut().zip(0..) {
            let lag = store.lag.sample(&mut Keyed::new(Keyed::child(key, number)));
            // The log is applied in order.
            replica.caught_up_at = replica.caught_up_at.max(now + lag);
            let replicated = replica.records.get_or_default(record);
            replicated.catch_up(now);
            replicated
                .in_transit
                .push_back((version, now, replica.caught_up_at));
        }
    }

    /// The version that a reader finds, and how long ago the first write was made that it misses.
    pub(in crate::core) fn read(
        &mut self,
        now: Instant,
        record: Record,
        reader: u32,
    ) -> (u64, Option<Duration>) {
        let store = self.store_of_table[record.0 as usize] as usize;
        let Some(store) = &mut self.stores[store] else {
            return (0, None);
        };
        let replica = reader as usize % store.replicas.len();
        let Some(replicated) = store.replicas[replica].records.get_mut(&record) else {
            return (0, None);
        };
        replicated.catch_up(now);
        let missed = replicated.in_transit.front();
        (
            replicated.version,
            missed.map(|&(_, made, _)| now.since(made)),
        )
    }

    /// The store of a table.
    pub(super) fn store_of(&self, table: u32) -> usize {
        self.store_of_table[table as usize] as usize
    }

    /// A store was restored, and its replicas with it.
    pub(crate) fn restored(&mut self, store: u32, version: impl Fn(Record) -> u64) {
        let Some(store) = &mut self.stores[store as usize] else {
            return;
        };
        for replica in &mut store.replicas {
            replica.caught_up_at = Instant::ZERO;
            for (record, replicated) in replica.records.iter_mut() {
                replicated.in_transit.clear();
                replicated.version = version(*record);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAG: u64 = 10;

    fn with_replicas(count: usize) -> ReadReplicas {
        ReadReplicas {
            stores: vec![Some(ReplicatedStore {
                lag: Sampler::Constant(LAG),
                key: 1,
                writes: 0,
                replicas: vec![ReadReplica::default(); count],
            })],
            store_of_table: vec![0],
            any: true,
        }
    }

    fn at(nanos: u64) -> Instant {
        Instant::from_nanos(nanos)
    }

    #[test]
    fn a_replica_has_a_write_after_its_lag() {
        let mut replicas = with_replicas(2);
        let record = (0, 7);
        assert_eq!(replicas.read(at(0), record, 0), (0, None));
        replicas.written(at(100), record, 1);
        replicas.written(at(104), record, 2);
        let missed = |ns| Some(Duration::from_nanos(ns));
        assert_eq!(replicas.read(at(105), record, 1), (0, missed(5)));
        assert_eq!(replicas.read(at(110), record, 1), (1, missed(6)));
        assert_eq!(replicas.read(at(114), record, 1), (2, None));
        assert_eq!(replicas.read(at(105), (0, 8), 1), (0, None));
    }

    #[test]
    fn a_restore_resets_the_replicas() {
        let mut replicas = with_replicas(1);
        replicas.written(at(100), (0, 7), 1);
        replicas.restored(0, |_| 5);
        assert_eq!(replicas.read(at(101), (0, 7), 0), (5, None));
    }
}
