//! Read replicas of stores: where they are, and which writes of the owner they have.
//!
//! Nothing is scheduled. A write gets the time at which the network has taken it to each replica. A read draws how far
//! its replica lags behind that, so the lag has the stated distribution however many writes there are.

use crate::core::network::location::Location;
use crate::core::{Core, Record, sampler};
use clock::{Duration, Instant};
use engine::{Keyed, Sampler, stream_key};
use model::{InstancePlace, Model};
use protocol::ordered_map::OrderedMap;
use std::collections::VecDeque;

/// A write is remembered for so many mean lags after it has arrived. A read with a still longer lag is stale as it should
/// be, but its staleness counts from the oldest write that is remembered.
const REMEMBERED_LAGS: f64 = 20.0;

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
    owner: u32,
    lag: Sampler,
    /// See [`REMEMBERED_LAGS`].
    remembered_for: Duration,
    /// The key for the lags, and for the times of writes in the network.
    key: u64,
    replicas: Vec<ReadReplica>,
}

#[derive(Debug)]
struct ReadReplica {
    location: Location,
    records: OrderedMap<Record, ReplicaRecord>,
}

/// The writes of a record on their way to a replica.
#[derive(Debug, Default)]
pub struct ReplicaRecord {
    /// The version that the owner has.
    latest: u64,
    /// The oldest first, which is also the order of their arrivals.
    pub writes: VecDeque<ShippedWrite>,
}

#[derive(Clone, Copy, Debug)]
pub struct ShippedWrite {
    /// The version that it replaces.
    replaces: u64,
    made: Instant,
    /// Never, while the replica is cut off.
    arrives: Instant,
}

/// What a read finds.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Found {
    pub version: u64,
    /// When the first write was made that it misses.
    pub overwritten: Option<Instant>,
}

impl ReplicaRecord {
    pub fn ship(&mut self, version: u64, made: Instant, arrives: Instant) {
        self.arrive_by(arrives);
        let replaces = std::mem::replace(&mut self.latest, version);
        // Writes that wait behind a cut arrive together, so the first stands for all.
        if (self.writes.back()).is_none_or(|last| last.arrives != Instant::NEVER) {
            self.writes.push_back(ShippedWrite {
                replaces,
                made,
                arrives,
            });
        }
    }

    /// A message brings all writes that are still on their way.
    pub fn arrive_by(&mut self, time: Instant) {
        let newest_first = self.writes.iter_mut().rev();
        for write in newest_first.take_while(|write| write.arrives > time) {
            write.arrives = time;
        }
    }

    /// Drops the writes before the last one that has been there for so long.
    fn forget(&mut self, now: Instant, after: Duration) {
        while (self.writes.get(1)).is_some_and(|next| next.arrives + after <= now) {
            self.writes.pop_front();
        }
    }

    pub fn read(&self, now: Instant, lag: Duration) -> Found {
        let applied = self.writes.partition_point(|it| it.arrives + lag <= now);
        let missed = self.writes.get(applied);
        Found {
            version: missed.map_or(self.latest, |write| write.replaces),
            overwritten: missed.map(|write| write.made),
        }
    }
}

impl ReplicatedStore {
    /// The replicas are spread over the zones in turn, beginning after the zone of the owner's `first` instance.
    fn new(model: &Model, store: &model::Store, first: InstancePlace, key: u64) -> Self {
        let (owner, lag) = (store.owner as u32, sampler::lower(&store.lag));
        let replicas = (1..=store.replicas as usize).map(|number| {
            let zone = first.map(|(zone, _)| (zone + number) % model.zones.len());
            ReadReplica {
                location: Location::machine(owner, zone),
                records: OrderedMap::new(),
            }
        });
        Self {
            owner,
            remembered_for: Duration::from_nanos_f64(REMEMBERED_LAGS * lag.mean()),
            lag,
            key,
            replicas: replicas.collect(),
        }
    }

    /// The instances of a service are spread over the replicas, and each always reads at the same one.
    fn replica_of(&self, reader: u32) -> &ReadReplica {
        &self.replicas[reader as usize % self.replicas.len()]
    }
}

impl ReadReplicas {
    pub(crate) fn new(model: &Model, seed: u64, replication: u32) -> Self {
        let mut replicas = Self::default();
        let places = std::cell::LazyCell::new(|| model.places());
        for (number, store) in (0..).zip(&model.stores) {
            (replicas.store_of_table).extend(store.tables.iter().map(|_| number));
            replicas.stores.push((store.replicas > 0).then(|| {
                let first = places[store.owner].first().copied().flatten();
                let key = stream_key(seed, replication, &store.name, "lag");
                ReplicatedStore::new(model, store, first, key)
            }));
        }
        replicas.any = replicas.stores.iter().any(Option::is_some);
        replicas
    }

    /// What an instance with this number in its service finds at its replica; `bits` belong to the read.
    pub(super) fn read(&self, now: Instant, record: Record, reader: u32, bits: u64) -> Found {
        let store = self.replicated(record.0);
        let lag = store.lag.draw(Keyed::new(Keyed::child(store.key, bits)));
        let known = store.replica_of(reader).records.get(&record);
        known.map_or_else(Found::default, |known| known.read(now, lag))
    }

    /// Where such an instance reads a table.
    pub(super) fn location(&self, table: u32, reader: u32) -> Location {
        self.replicated(table).replica_of(reader).location
    }

    fn replicated(&self, table: u32) -> &ReplicatedStore {
        let store = self.stores[self.store_of(table)].as_ref();
        store.expect("only a store with replicas is read there")
    }

    /// The store of a table.
    pub(super) fn store_of(&self, table: u32) -> usize {
        self.store_of_table[table as usize] as usize
    }

    /// A store was restored, and its replicas with it.
    pub(super) fn restored(&mut self, store: u32, version: impl Fn(Record) -> u64) {
        let Some(store) = &mut self.stores[store as usize] else {
            return;
        };
        for replica in &mut store.replicas {
            for (record, known) in replica.records.iter_mut() {
                known.writes.clear();
                known.latest = version(*record);
            }
        }
    }
}

impl Core {
    /// The owner sends a new version of a record to the replicas.
    #[cold]
    pub(super) fn ship_to_replicas(&mut self, record: Record, version: u64) {
        let (now, number) = (self.now, self.data.read_replicas.store_of(record.0));
        let arrivals = self.arrivals_at_replicas(number);
        let Some(store) = &mut self.data.read_replicas.stores[number] else {
            return;
        };
        for (replica, arrives) in store.replicas.iter_mut().zip(arrivals) {
            let known = replica.records.get_or_default(record);
            known.forget(now, store.remembered_for);
            known.ship(version, now, arrives);
        }
    }

    /// The network or a primary has changed: replicas that can be reached get the writes that they lack.
    pub(crate) fn review_read_replicas(&mut self) {
        for number in 0..self.data.read_replicas.stores.len() {
            let arrivals = self.arrivals_at_replicas(number);
            let store = self.data.read_replicas.stores[number].iter_mut();
            for (replica, arrives) in store.flat_map(|it| &mut it.replicas).zip(arrivals) {
                for (_, known) in replica.records.iter_mut() {
                    known.arrive_by(arrives);
                }
            }
        }
    }

    /// By replica of a store: when a message arrives that the owner sends now. Its primary sends, or its first instance.
    fn arrivals_at_replicas(&self, store: usize) -> Vec<Instant> {
        let Some(store) = &self.data.read_replicas.stores[store] else {
            return Vec::new();
        };
        let owner = store.owner as usize;
        let first = (self.instances_of(store.owner)).find(|id| self.instances[*id].is_current);
        let sender = self.services[owner].leader.or(first);
        let from = self.instances[sender.unwrap_or(self.first_instances[owner])].location;
        let arrivals = store.replicas.iter().zip(0..).map(|(replica, number)| {
            if self.network.is_cut(from, replica.location) {
                return Instant::NEVER;
            }
            let key = Keyed::child(store.key, number);
            self.now + self.latency_between(from, replica.location, key)
        });
        arrivals.collect()
    }
}
