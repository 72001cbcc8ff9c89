//! The connections that pools keep open between their uses, and the limits of the services at the other end.
//!
//! No event closes an idle connection. It is removed when a pool or a service next looks at it. A service that no longer
//! hears of a pool goes on counting what that had open.

use clock::{Duration, Instant};
use model::{ConnectionRules, Model};
use std::cmp::Reverse;
use std::collections::{BinaryHeap, VecDeque};

/// How long Linux keeps the connection of a peer that is gone: `tcp_keepalive_time`, and nine probes 75 s apart.
const KEEPALIVE: Duration = Duration::from_secs(7200 + 9 * 75);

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
    /// Since when each of the others has been idle, the longest first.
    idle: VecDeque<Instant>,
    /// While it is cut off: until when its service counts each connection that was open before.
    unheard: Option<Vec<Instant>>,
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
}

/// The connection that a request gets.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Taken {
    Idle,
    New,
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
    pub(super) fn add(&mut self, settings: model::Pool) {
        let server = settings.to.unwrap_or(self.servers.len() - 1);
        self.servers[server].clients.push(self.clients.len());
        self.clients.push(Client {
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
            self.clients[pool].idle.resize(count, now);
        }
    }

    /// Takes the connection that was used last, or a new one. A refused or closed one must also be [released](Self::release).
    pub(super) fn take(&mut self, now: Instant, pool: usize) -> Taken {
        self.expire(now, pool);
        let server = self.clients[pool].server;
        let taken = match self.clients[pool].idle.pop_back() {
            Some(since) if now >= end(since, self.servers[server].rules.idle_timeout) => {
                Taken::ClosedBy(server as u32)
            }
            Some(_) => Taken::Idle,
            None if self.clients[pool].unheard.is_none() && self.room(now, server) == 0 => {
                Taken::RefusedBy(server as u32)
            }
            None => Taken::New,
        };
        self.clients[pool].in_use += 1;
        taken
    }

    pub(super) fn release(&mut self, now: Instant, pool: usize, stays_open: bool) {
        let client = &mut self.clients[pool];
        client.in_use -= 1;
        if stays_open {
            client.idle.push_back(now);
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
            .copied()
            .chain(std::iter::repeat_n(now, client.in_use));
        let ends = last_used.map(|since| end(since, timeout).min(since.max(now) + KEEPALIVE));
        client.unheard.clone().unwrap_or_else(|| ends.collect())
    }

    /// Removes the idle connections that a pool has closed by now, or knows to be closed.
    fn expire(&mut self, now: Instant, pool: usize) {
        let Client {
            settings,
            server,
            in_use,
            idle,
            unheard,
        } = &mut self.clients[pool];
        let Server {
            rules, time_waits, ..
        } = &mut self.servers[*server];
        while let Some(&since) = idle.front() {
            let is_spare = *in_use + idle.len() > settings.min_size as usize;
            let closed = end(since, settings.idle_timeout.filter(|_| is_spare));
            if now < closed.min(end(end(since, rules.idle_timeout), rules.noticed_after)) {
                return;
            }
            idle.pop_front();
            if closed <= now && now < closed + rules.time_wait && unheard.is_none() {
                time_waits.push(Reverse(closed + rules.time_wait));
            }
        }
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
            let closed = idle.partition_point(|since| now >= end(*since, rules.idle_timeout));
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

/// The end of a time that may be unlimited.
fn end(start: Instant, time: Option<Duration>) -> Instant {
    time.map_or(Instant::NEVER, |time| start + time)
}
