//! The connections that pools keep open between their uses, and the limits of the services at the other end.
//!
//! No event closes an idle connection. It is removed when a pool or a service next looks at it. A service that no longer
//! hears of a pool goes on counting what that had open.

use crate::core::sampler;
use clock::{Duration, Instant};
use engine::{Keyed, Sampler};
use model::{ConnectionRules, Model};
use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

/// How long Linux keeps the connection of a peer that is gone: `tcp_keepalive_time`, and nine probes 75 s apart.
const KEEPALIVE: Duration = Duration::from_secs(7200 + 9 * 75);

/// Separates the draws of lifetimes from the other draws of a pool.
const LIFETIME_DRAW: u64 = 0x6c69_6665_7469_6d65;

/// The open connections of all pools.
#[derive(Debug, Default)]
pub(super) struct Connections {
    /// By pool.
    clients: Vec<Client>,
    /// By service; the last one stands for all pools that name none.
    servers: Vec<Server>,
}

#[derive(Debug)]
struct Client {
    settings: model::Pool,
    server: usize,
    in_use: usize,
    /// The others, the longest idle first.
    idle: VecDeque<Idle>,
    /// The lifetimes of its connections, and the bits to draw them with.
    lifetime: Option<(Sampler, Keyed)>,
    /// Whether a new connection takes no steps, so that no event is needed to replace one.
    opens_at_once: bool,
    /// While it is cut off: until when its service counts each connection that was open before.
    unheard: Option<Vec<Instant>>,
}

/// A connection that is not in use.
#[derive(Clone, Copy, Debug)]
struct Idle {
    since: Instant,
    /// When it ends at the other side.
    dies: Instant,
    /// The end of its lifetime.
    retires: Instant,
}

#[derive(Debug, Default)]
struct Server {
    rules: ConnectionRules,
    clients: Vec<usize>,
    /// Until when closed connections still count.
    time_waits: BinaryHeap<Reverse<Instant>>,
    /// The same for those of processes that are gone.
    orphans: Vec<Instant>,
    /// The requests that still run there on connections that their pools have closed.
    abandoned: usize,
    /// Whether its last machine has vanished, and so closed no connection.
    has_vanished: bool,
}

/// The connection that a request gets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Taken {
    /// With the end of its lifetime.
    Idle(Instant),
    /// The same for one that has to be opened.
    New(Instant),
    /// This service has closed it, unknown to the pool.
    ClosedBy(u32),
    /// This service accepts no more.
    RefusedBy(u32),
}

impl Connections {
    pub(super) fn new(model: &Model) -> Self {
        let stated = model.services.iter().map(|it| it.server.connection_rules);
        // The last server is for the pools that name none.
        let rules = stated.chain([None]).map(Option::unwrap_or_default);
        Self {
            clients: Vec::new(),
            servers: rules
                .map(|rules| Server {
                    rules,
                    ..Server::default()
                })
                .collect(),
        }
    }

    /// Adds the next pool.
    pub(super) fn add(&mut self, settings: model::Pool, key: u64, opens_at_once: bool) {
        let server = settings.to.unwrap_or(self.servers.len() - 1);
        self.servers[server].clients.push(self.clients.len());
        let lifetime = settings.lifetime.as_ref().map(sampler::lower);
        self.clients.push(Client {
            lifetime: lifetime.map(|it| (it, Keyed::new(key ^ LIFETIME_DRAW))),
            opens_at_once,
            settings,
            server,
            in_use: 0,
            idle: VecDeque::new(),
            unheard: None,
        });
    }

    /// A pool starts, and opens its first connections as far as there is room.
    pub(super) fn start(&mut self, now: Instant, pool: usize) {
        let Client {
            settings: model::Pool { min_size, .. },
            server,
            ..
        } = self.clients[pool];
        if min_size > 0 {
            let missing = (min_size as usize).saturating_sub(self.clients[pool].in_use);
            let count = self.room(now, server).min(missing);
            self.clients[pool].idle.truncate(count);
            while self.clients[pool].idle.len() < count {
                let retires = self.clients[pool].retirement(now);
                self.add_idle(now, pool, retires);
            }
        }
    }

    /// Takes the connection that was used last, or a new one. A refused or closed one must also be [released](Self::release).
    pub(super) fn take(&mut self, now: Instant, pool: usize) -> Taken {
        self.expire(now, pool);
        let server = self.clients[pool].server;
        let taken = match self.clients[pool].idle.pop_back() {
            Some(idle) if now >= idle.dies => Taken::ClosedBy(server as u32),
            Some(idle) => Taken::Idle(idle.retires),
            None => self.open(now, pool),
        };
        self.clients[pool].in_use += 1;
        taken
    }

    /// Takes a new connection, if a pool has fewer than its `min_size`. It must be [released](Self::release), too.
    pub(super) fn take_missing(&mut self, now: Instant, pool: usize) -> Option<Taken> {
        self.expire(now, pool);
        if self.count(pool) >= self.clients[pool].settings.min_size as usize {
            return None;
        }
        let taken = self.open(now, pool);
        self.clients[pool].in_use += 1;
        Some(taken)
    }

    fn open(&mut self, now: Instant, pool: usize) -> Taken {
        let server = self.clients[pool].server;
        if self.clients[pool].unheard.is_none() && self.room(now, server) == 0 {
            Taken::RefusedBy(server as u32)
        } else {
            Taken::New(self.clients[pool].retirement(now))
        }
    }

    /// The connections of a pool, idle or not.
    pub(super) fn count(&self, pool: usize) -> usize {
        self.clients[pool].in_use + self.clients[pool].idle.len()
    }

    /// When the lifetime of an idle connection ends next, if the pool may have to replace it.
    pub(super) fn next_retirement(&self, pool: usize) -> Option<Instant> {
        let client = &self.clients[pool];
        if client.settings.min_size == 0 || client.lifetime.is_none() {
            return None;
        }
        client.idle.iter().map(|idle| idle.retires).min()
    }

    /// A connection is no longer used. Unless it is closed, it is `open_until` the end of its lifetime.
    pub(super) fn release(&mut self, now: Instant, pool: usize, open_until: Option<Instant>) {
        self.clients[pool].in_use -= 1;
        if let Some(retires) = open_until {
            self.add_idle(now, pool, retires.max(now));
        }
    }

    /// Closes the idle connections of a pool.
    pub(super) fn close(&mut self, pool: usize) {
        self.clients[pool].idle.clear();
    }

    /// The pools that lead to a service.
    pub(super) fn clients_of(&self, service: u32) -> Vec<usize> {
        self.servers[service as usize].clients.clone()
    }

    /// The service of a pool, if it names one.
    pub(super) fn server_of(&self, pool: usize) -> Option<u32> {
        self.clients[pool].settings.to.map(|service| service as u32)
    }

    pub(super) fn set_abandoned(&mut self, service: u32, requests: usize) {
        self.servers[service as usize].abandoned = requests;
    }

    /// A service has no process left that could count a connection.
    pub(super) fn forget(&mut self, service: u32) {
        let server = &mut self.servers[service as usize];
        server.orphans.clear();
        for &pool in &server.clients {
            self.clients[pool].unheard.iter_mut().for_each(Vec::clear);
        }
    }

    /// The last instance of a service is gone, with its machine if that `has_vanished`.
    pub(super) fn stop_server(&mut self, service: u32, has_vanished: bool) {
        self.servers[service as usize].has_vanished = has_vanished;
    }

    /// A service has an instance again, which knows none of the connections from before. Returns whether it had vanished.
    pub(super) fn start_server(&mut self, now: Instant, service: u32) -> bool {
        let server = &mut self.servers[service as usize];
        for &pool in server.clients.iter().filter(|_| server.has_vanished) {
            for idle in &mut self.clients[pool].idle {
                idle.dies = idle.dies.min(now);
            }
        }
        std::mem::take(&mut server.has_vanished)
    }

    /// A pool is cut off from its service, or no longer.
    pub(super) fn set_cut(&mut self, now: Instant, pool: usize, is_cut: bool) {
        self.clients[pool].unheard = is_cut.then(|| self.counted_until(now, pool));
    }

    /// The process of a pool is gone. Its service learns of that at this time, unless it is cut off.
    pub(super) fn orphan(&mut self, now: Instant, pool: usize, noticed: Instant) {
        let counted = self.counted_until(now, pool);
        let client = &mut self.clients[pool];
        let noticed = client.unheard.as_mut().map_or(noticed, |unheard| {
            unheard.clear();
            Instant::NEVER
        });
        let ends = counted.into_iter().map(|until| until.min(noticed));
        let orphans = &mut self.servers[client.server].orphans;
        orphans.retain(|until| *until > now);
        orphans.extend(ends.filter(|until| *until > now));
    }

    /// Until when a service would count each connection of a pool if it heard nothing more.
    fn counted_until(&mut self, now: Instant, pool: usize) -> Vec<Instant> {
        self.expire(now, pool);
        let client = &self.clients[pool];
        let timeout = self.servers[client.server].rules.idle_timeout;
        let last_used = client
            .idle
            .iter()
            .map(|idle| idle.since)
            .chain(std::iter::repeat_n(now, client.in_use));
        let ends = last_used.map(|since| end(since, timeout).min(since.max(now) + KEEPALIVE));
        client.unheard.clone().unwrap_or_else(|| ends.collect())
    }

    /// Removes the idle connections that a pool has closed by now, or knows to be closed.
    fn expire(&mut self, now: Instant, pool: usize) {
        if self.clients[pool].lifetime.is_some() {
            self.retire(now, pool);
        }
        let Client {
            settings,
            server,
            in_use,
            idle,
            unheard,
            ..
        } = &mut self.clients[pool];
        let Server {
            rules, time_waits, ..
        } = &mut self.servers[*server];
        while let Some(&Idle { since, dies, .. }) = idle.front() {
            let is_spare = *in_use + idle.len() > settings.min_size as usize;
            let closed = end(since, settings.idle_timeout.filter(|_| is_spare));
            if now < closed.min(end(dies, rules.noticed_after)) {
                return;
            }
            idle.pop_front();
            if closed <= now && now < closed + rules.time_wait && unheard.is_none() {
                time_waits.push(Reverse(closed + rules.time_wait));
            }
        }
    }

    /// Closes the idle connections whose lifetime is over. A pool that opens them at once has replaced those that `min_size` needs.
    fn retire(&mut self, now: Instant, pool: usize) {
        let client = &mut self.clients[pool];
        let retired = Vec::from_iter(
            client
                .idle
                .iter()
                .map(|idle| idle.retires)
                .filter(|at| *at <= now),
        );
        client.idle.retain(|idle| idle.retires > now);
        let missing =
            (client.settings.min_size as usize).saturating_sub(client.in_use + client.idle.len());
        for at in retired
            .into_iter()
            .take(if client.opens_at_once { missing } else { 0 })
        {
            let lifetime = self.clients[pool]
                .retirement(at)
                .since(at)
                .as_nanos()
                .max(1);
            let opened = now - Duration::from_nanos(now.since(at).as_nanos() % lifetime);
            self.add_idle(opened, pool, opened + Duration::from_nanos(lifetime));
        }
    }

    fn add_idle(&mut self, since: Instant, pool: usize, retires: Instant) {
        let client = &mut self.clients[pool];
        let dies = end(since, self.servers[client.server].rules.idle_timeout);
        let at = client.idle.partition_point(|idle| idle.since <= since);
        client.idle.insert(
            at,
            Idle {
                since,
                dies,
                retires,
            },
        );
    }

    /// How many more connections a service accepts.
    fn room(&mut self, now: Instant, service: usize) -> usize {
        let rules = self.servers[service].rules;
        let Some(max) = rules.max else {
            return usize::MAX;
        };
        let still = |ends: &[Instant]| ends.iter().filter(|until| **until > now).count();
        let mut open = self.servers[service].abandoned + still(&self.servers[service].orphans);
        for at in 0..self.servers[service].clients.len() {
            let pool = self.servers[service].clients[at];
            self.expire(now, pool);
            let Client {
                in_use,
                idle,
                unheard,
                ..
            } = &self.clients[pool];
            let closed = idle.partition_point(|idle| now >= idle.dies);
            open += unheard
                .as_deref()
                .map_or(in_use + idle.len() - closed, still);
        }
        let time_waits = &mut self.servers[service].time_waits;
        while time_waits.peek().is_some_and(|until| until.0 <= now) {
            time_waits.pop();
        }
        (max as usize).saturating_sub(open + time_waits.len())
    }
}

impl Client {
    /// Draws when a connection that is opened now has reached its lifetime.
    fn retirement(&mut self, now: Instant) -> Instant {
        end(
            now,
            self.lifetime
                .as_mut()
                .map(|(lifetime, bits)| lifetime.sample(bits)),
        )
    }
}

/// The end of a time that may be unlimited.
fn end(start: Instant, time: Option<Duration>) -> Instant {
    time.map_or(Instant::NEVER, |time| start + time)
}
