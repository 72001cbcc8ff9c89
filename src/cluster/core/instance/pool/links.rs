//! What crashes, timeouts and the network do to the connections between a pool and its service.
//!
//! A `shared` pool has no place, so nothing cuts it off.

use crate::core::handler::task::TaskState;
use crate::core::{Address, CallId, Core, Reach, Signal, SlotId, TaskId};
use clock::{Duration, Instant};
use engine::Keyed;

impl Core {
    /// An instance has started. It returns what it had taken from shared pools when its machine vanished, and opens its first connections.
    pub(in crate::core) fn start_pools(&mut self, instance: SlotId) {
        for index in self.pools.of(instance) {
            self.drop_leaks(index, instance);
            if self.pools.list[index as usize].instance.is_some() {
                if let Some(refill) = &mut self.pools.list[index as usize].refill {
                    refill.forget_failures();
                }
                self.review_pool_link(index as usize);
                self.fill_pool(index as usize);
            }
        }
        self.release_dropped_connections();
    }

    /// Opens the `min_size` connections of a pool. If that takes no steps, they are there as soon as its service responds.
    fn fill_pool(&mut self, index: usize) {
        let pool = &self.pools.list[index];
        if pool.refill.is_some() {
            return self.refill_pool(index as u32);
        }
        let responds = |service| {
            self.instances_of(service).any(|server| {
                let from = Address::Instance(pool.instance.unwrap_or(server));
                self.is_up(from) && self.reach(from, server, Duration::MAX) == Reach::Responds
            })
        };
        if self.pools.connections.server_of(index).is_none_or(responds) {
            self.pools.connections.start(self.now, index);
        }
    }

    /// The service of a pool has closed its connections.
    pub(in crate::core) fn reopen_pool(&mut self, index: u32) {
        self.pools.connections.close(index as usize);
        self.fill_pool(index as usize);
    }

    /// An instance has crashed or started. If its service has no other, no connection from before is open.
    /// A machine that vanishes tells no pool, so that requests meet dead connections when it is back.
    pub(in crate::core) fn close_pools_to(&mut self, server: SlotId) {
        let service = self.instances[server].service;
        let mut others = self.instances_of(service).filter(|id| *id != server);
        if !self.pools.follows_connections || others.any(|id| self.instances[id].is_up()) {
            return;
        }
        self.pools.connections.forget(service);
        let is_silent = if self.instances[server].is_up() {
            self.pools.connections.start_server(self.now, service)
        } else {
            let has_vanished = self.has_vanished(server);
            self.pools.connections.stop_server(service, has_vanished);
            has_vanished
        };
        if is_silent {
            return;
        }
        for index in self.pools.connections.clients_of(service) {
            let pool = &self.pools.list[index];
            let to = Address::Instance(pool.instance.unwrap_or(server));
            self.signal(
                Address::Instance(server),
                to,
                pool.key,
                Signal::PoolClosed(index as u32),
            );
        }
    }

    /// The owner of a pool has crashed. Its machine closes the connections, unless it has vanished.
    pub(super) fn orphan_connections(&mut self, index: usize, owner: SlotId) {
        let Some(service) = self.pools.connections.server_of(index) else {
            return;
        };
        let (from, server) = (
            Address::Instance(owner),
            self.first_instances[service as usize],
        );
        let noticed = if self.has_vanished(owner) {
            Instant::NEVER
        } else {
            let key = Keyed::child(self.pools.list[index].key, 0);
            self.now + self.keyed_latency(from, Address::Instance(server), key)
        };
        self.pools.connections.orphan(self.now, index, noticed);
    }

    /// The network has changed.
    pub(crate) fn review_pool_links(&mut self) {
        for index in 0..self.pools.list.len() {
            self.review_pool_link(index);
        }
    }

    fn review_pool_link(&mut self, index: usize) {
        let service = self.pools.connections.server_of(index);
        if let Some((owner, service)) = self.pools.list[index].instance.zip(service) {
            let mut servers = self
                .instances_of(service)
                .filter(|id| !self.instances[*id].is_standby)
                .peekable();
            let is_cut = servers.peek().is_some()
                && servers.all(|id| !self.is_linked(Address::Instance(owner), id, Duration::MAX));
            self.pools.connections.set_cut(self.now, index, is_cut);
        }
    }

    /// A call has timed out, was refused or is given up. The connection that was held for it cannot be used again, and its
    /// service counts it until the request has ended there.
    #[cold]
    pub(in crate::core) fn break_pooled_connection(&mut self, call: CallId) {
        let record = &self.calls[call];
        let service = self.instances[self.sites[record.site].first_instance].service;
        let above = |&id: &TaskId| {
            let task = &self.tasks[id];
            Some(task.parent).filter(|parent| task.root != id && *parent != TaskId::NONE)
        };
        let mut callers =
            std::iter::successors(Some(record.parent).filter(|id| *id != TaskId::NONE), above);
        let Some((holder, pool)) = callers.find_map(|id| {
            let pool = self.pool_of(id)? as usize;
            let leads_there = self
                .pools
                .connections
                .server_of(pool)
                .is_none_or(|to| to == service);
            leads_there.then_some((id, pool))
        }) else {
            return;
        };
        if matches!(self.tasks[holder].state, TaskState::Forked(_)) {
            self.pools.broken.insert(holder);
        }
        if self.pools.connections.server_of(pool).is_some() {
            self.count_abandoned(service);
            for root in self.tasks.list(self.calls[call].attempts) {
                let request = (service, self.task_ref(root));
                if self.is_in_progress(root) && !self.pools.abandoned.contains(&request) {
                    self.pools.abandoned.push(request);
                }
            }
        }
    }

    /// Brings the number of a service's requests up to date whose connections were closed.
    pub(super) fn count_abandoned(&mut self, service: u32) {
        let mut all = std::mem::take(&mut self.pools.abandoned);
        all.retain(|(_, it)| self.task_ref(it.id) == *it && self.is_in_progress(it.id));
        let own = all.iter().filter(|(at, _)| *at == service).count();
        self.pools.connections.set_abandoned(service, own);
        self.pools.abandoned = all;
    }
}
