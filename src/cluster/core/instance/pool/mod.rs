//! Pools of connections: what a request holds while it runs the steps of a [`hold`].

mod branches;
mod connections;
mod hold;
mod links;
mod refill;

use super::Instance;
use crate::core::wait_queue::WaitQueue;
use crate::core::{DrawNumbers, Program, SlotId, Table, TaskId, TaskRef};
use branches::Kept;
use clock::{Duration, Instant};
use connections::Connections;
use engine::{Keyed, stream_key};
use model::{Model, PoolOrder};
use refill::Refill;
use std::collections::{BTreeMap, BTreeSet};

/// All pools of a world.
#[derive(Debug, Default)]
pub(crate) struct Pools {
    /// By instance: its first entry in `indices`; its others follow. One more for the end of the last instance.
    first: Vec<u32>,
    /// Where the pools of instances are in the list. Several instances may share one.
    indices: Vec<u32>,
    list: Vec<Pool>,
    connections: Connections,
    /// By pool: the connections of a request that is being stopped. They are free once none of its tasks can get them
    /// again.
    dropped: Vec<(u32, u32)>,
    kept: Vec<Kept>,
    /// Whether any pool [does](Pool::follows_connections).
    pub(in crate::core) follows_connections: bool,
    /// The tasks that hold a connection which cannot be used again.
    broken: BTreeSet<TaskId>,
    /// By holder: the end of the lifetime of its connection, if that has one.
    retirements: BTreeMap<TaskId, Instant>,
    /// The requests that may still run on connections that were closed, each with its service.
    abandoned: Vec<(u32, TaskRef)>,
}

/// A pool of one instance, or of all instances of a service.
#[derive(Debug)]
struct Pool {
    /// `None` if it is shared.
    instance: Option<SlotId>,
    service: u32,
    /// Whether it matters which of its connections are open.
    follows_connections: bool,
    /// If a new connection takes steps.
    refill: Option<Refill>,
    /// For its draws.
    key: u64,
    /// For each `hold` that has not returned its connections: the instance, and their number. They count as in use.
    leaks: Vec<(SlotId, u32)>,
    /// Its number in [`Model::pools`].
    number: usize,
    size: u32,
    max_wait: Duration,
    in_use: u32,
    wait_queue: WaitQueue,
    /// The draws of the next task, if free connections go to any of those that wait.
    race: Option<Keyed>,
}

impl Pools {
    pub(in crate::core) fn new(
        model: &Model,
        program: &Program,
        instances: &Table<SlotId, Instance>,
        seed: u64,
        replication: u32,
    ) -> Self {
        let key = stream_key(seed, replication, "services", "pools");
        let mut pools = Self {
            connections: Connections::new(model),
            ..Self::default()
        };
        // By service: the number of its first pool.
        let firsts = model.services.iter().scan(0, |next, service| {
            let first = *next;
            *next += service.pools.len();
            Some(first)
        });
        let firsts: Vec<usize> = firsts.collect();
        let mut numbers = DrawNumbers::default();
        for (instance, service) in instances.entries().map(|(id, i)| (id, i.service as usize)) {
            pools.first.push(pools.indices.len() as u32);
            let own = (firsts[service]..).zip(&model.services[service].pools);
            for (number, pool) in own {
                let connect = program.connect_steps(service, number - firsts[service]);
                let index = pools.list.len();
                if pool.is_shared && instances[instance].local > 0 {
                    let of_previous_instance =
                        pools.indices.len() - model.services[service].pools.len();
                    pools.indices.push(pools.indices[of_previous_instance]);
                    continue;
                }
                pools.indices.push(index as u32);
                let key =
                    Keyed::child(key, numbers.next(Some(&instances[instance]), number as u64));
                pools.connections.add(pool.clone(), key, connect.is_none());
                if pool.is_shared || instances[instance].is_up() {
                    pools.connections.start(Instant::ZERO, index);
                }
                pools.list.push(Pool {
                    instance: (!pool.is_shared).then_some(instance),
                    service: service as u32,
                    follows_connections: pool.to.is_some() || connect.is_some(),
                    refill: connect.map(Refill::new),
                    key,
                    leaks: Vec::new(),
                    number,
                    size: pool.size,
                    max_wait: pool.max_wait,
                    in_use: 0,
                    wait_queue: WaitQueue::default(),
                    race: (pool.order == PoolOrder::Race).then(|| Keyed::new(key)),
                });
            }
        }
        pools.first.push(pools.indices.len() as u32);
        pools.follows_connections = pools.list.iter().any(|it| it.follows_connections);
        pools
    }

    /// The index in the list of a pool of an instance.
    pub(in crate::core) fn index(&self, instance: SlotId, pool: u32) -> u32 {
        self.indices[(self.first[instance.index()] + pool) as usize]
    }

    pub(in crate::core) fn len(&self) -> usize {
        self.list.len()
    }

    /// The number of a pool for observers.
    pub(in crate::core) fn number(&self, index: u32) -> u32 {
        self.list[index as usize].number as u32
    }

    /// Whether at least half of the connections of a pool have leaked.
    pub(in crate::core) fn has_leaked(&self, index: u32) -> bool {
        let pool = &self.list[index as usize];
        2 * pool.leaked() >= pool.size
    }

    fn of(&self, instance: SlotId) -> Vec<u32> {
        self.indices
            [self.first[instance.index()] as usize..self.first[instance.index() + 1] as usize]
            .to_vec()
    }
}

impl Pools {
    /// A task has got a connection that lasts until this time.
    fn set_retirement(&mut self, holder: TaskId, at: Instant) {
        if at != Instant::NEVER {
            self.retirements.insert(holder, at);
        }
    }

    /// A task gives up its connection, which lasts until the time that is returned.
    #[inline]
    fn take_retirement(&mut self, holder: TaskId) -> Instant {
        if self.retirements.is_empty() {
            return Instant::NEVER;
        }
        self.retirements.remove(&holder).unwrap_or(Instant::NEVER)
    }
}

impl Pool {
    fn leaked(&self) -> u32 {
        self.leaks.iter().map(|(_, count)| count).sum()
    }
}
