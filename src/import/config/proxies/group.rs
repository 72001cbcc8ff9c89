//! A group of servers behind a proxy, as the instances of a service and its balancer.

use crate::document::Node;
use crate::document::Notes;
use system::notation::guess::{self, one_of};
use system::notation::{Balancer, MAX_COUNT};
use system::{Origin, Sourced, System};

#[derive(Clone, Copy)]
pub(crate) struct Server {
    pub(crate) weight: u32,
    pub(crate) is_backup: bool,
    /// The most requests that it gets at a time.
    pub(crate) limit: Option<u32>,
}

/// A server without options.
pub(crate) const PLAIN: Server = Server {
    weight: 1,
    is_backup: false,
    limit: None,
};

/// How a proxy picks a server.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Method {
    InTurn,
    LeastLoaded,
    /// The least loaded of so many random ones, which may be the same.
    Random(u32),
    /// The less loaded of two different ones.
    TwoRandom,
    Hash,
    /// The first that has room.
    First,
}

pub(crate) struct Group<'a> {
    pub(crate) service: String,
    pub(crate) servers: Vec<Server>,
    pub(crate) method: Sourced<Method>,
    /// What it may be instead, where no file tells; and where an owner finds out.
    pub(crate) other_method: Option<(Method, &'static str)>,
    /// Whether it balances connections, and not requests.
    pub(crate) by_connection: bool,
    /// Its first server.
    pub(crate) node: &'a Node,
}

impl Group<'_> {
    pub(crate) fn active(&self) -> impl Iterator<Item = &Server> {
        self.servers.iter().filter(|server| !server.is_backup)
    }

    /// Sets the instances and the balancer of the service. Removes the backups if a model cannot have them.
    pub(crate) fn add(&mut self, system: &mut System) {
        let (all, active) = (self.servers.len(), self.active().count());
        if active == 0 {
            (self.servers.iter_mut()).for_each(|server| server.is_backup = false);
        } else if active < all && (active == 1 || self.method.value == Method::InTurn) {
            self.method.value = Method::InTurn;
            let text = "`backup` servers are the last instances, with a tiny weight: they get requests only when \
                        all others are down";
            system.note_at(self.node, text);
        } else if active < all {
            self.servers.retain(|server| !server.is_backup);
            let text = "`backup` servers get requests only when all others are down; a model has that only with \
                        round robin: they are left out";
            system.note_at(self.node, text);
        }
        let count = self.servers.len();
        let service = system.service(&self.service);
        // Traces do not show the servers that were idle.
        let is_measured = |known: &mut Sourced<u32>| matches!(known.origin, Origin::Measured(_));
        service
            .instances
            .take_if(|known| count > 1 && is_measured(known));
        service.infer_instances(count, self.node.origin());
        if count > 1 {
            let mut balancer = self.balancer(self.method.value, system);
            // An assumption cannot have another one inside.
            if let Some((method, see)) = self.other_method.filter(|_| !self.by_connection) {
                balancer = one_of(balancer, self.balancer(method, system), see);
            }
            let origin = self.method.origin.clone();
            system.set(&self.service, "balancer", balancer, origin);
        }
    }

    fn weights(&self) -> Vec<u32> {
        let heaviest = self.active().map(|server| server.weight).max();
        let has_backups = self.active().count() < self.servers.len();
        let scale = if has_backups {
            MAX_COUNT / heaviest.unwrap_or(1).max(1)
        } else {
            1
        };
        let last = self.servers.len() as f64 - 1.0;
        let weight = |(at, server): (usize, &Server)| match self.method.value {
            _ if server.is_backup => 1,
            Method::First => libm::pow(f64::from(MAX_COUNT), 1.0 - at as f64 / last).round() as u32,
            _ => server.weight * scale,
        };
        self.servers.iter().enumerate().map(weight).collect()
    }

    fn balancer(&self, method: Method, system: &mut System) -> String {
        let weights = self.weights();
        let differ = weights.iter().any(|weight| *weight != weights[0]);
        let balancer = match method {
            Method::Hash => {
                let text = "the model hashes 1000 keys evenly, without weights: with few clients or paths, the real \
                            load is less even";
                system.note_at(self.node, text);
                Balancer::plain("consistent_hash")
            }
            method if differ => {
                if matches!(
                    method,
                    Method::LeastLoaded | Method::Random(2..) | Method::TwoRandom
                ) {
                    let text = "a model balances by weight or by load, not by both: it keeps the weights, and does \
                                not avoid a slow server";
                    system.note_at(self.node, text);
                }
                Balancer::weighted(&weights)
            }
            Method::InTurn | Method::First => Balancer::plain("round_robin"),
            Method::LeastLoaded => Balancer::plain("least_requests"),
            Method::TwoRandom => Balancer("least_requests", "{choices: 2}".into()),
            Method::Random(..2) => Balancer::plain("random"),
            Method::Random(draws) => Balancer::least_of(draws),
        };
        if self.by_connection && method != Method::Hash {
            let text = "balances connections, not requests. Clients are assumed to open one for each request; if \
                        they keep them, raise `lifetime` and set `connections`";
            system.note_at(self.node, text);
            let lifetime = guess::between("1ms", "1ms", "1h", "how long clients keep a connection");
            return format!("{{per_connection: {{balancer: {balancer}, lifetime: {lifetime}}}}}");
        }
        let each = self.limit_of_each();
        if each.is_some()
            && self
                .active()
                .any(|server| server.limit != self.servers[0].limit)
        {
            let text = "the servers have different limits of connections: in the model, each has their mean";
            system.note_at(self.node, text);
            system.count_disagreement();
        }
        balancer.with_some("max_per_instance", each)
    }

    /// The most requests that the active servers get together, if each has a limit.
    pub(crate) fn limit(&self) -> Option<u32> {
        let sum =
            (self.active()).try_fold(0u32, |sum, server| Some(sum.saturating_add(server.limit?)));
        sum.filter(|sum| *sum > 0).map(|sum| sum.min(MAX_COUNT))
    }

    /// The mean of their limits.
    pub(crate) fn limit_of_each(&self) -> Option<u32> {
        Some(self.limit()?.div_ceil(self.active().count() as u32))
    }
}

/// Notes that the servers of a group differ in a setting which a service has once.
pub(crate) fn note_differences<T: PartialEq>(
    values: &[T],
    what: &str,
    node: &Node,
    system: &mut System,
) {
    if values.iter().any(|value| *value != values[0]) {
        let text = format!("the servers differ in {what}: all have those of the first");
        system.note_at(node, text);
        system.count_disagreement();
    }
}
