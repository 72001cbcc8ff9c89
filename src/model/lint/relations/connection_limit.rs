//! Every instance has its own pool, so scaling out and rolling out multiply the connections to a database. The pools fill
//! when the database stalls, and it then refuses requests that could have waited.
//!
//! ```yaml
//! services:
//!   web:
//!     instances: 4
//!     workers: 50
//!     pools: {db: {size: 20, to: db}}
//!     endpoints: {get: [{hold: db, steps: [call: db.query]}]}
//!   db: {workers: 50, connections: {max: 40}, endpoints: {query: [compute: 2ms]}}
//! workloads: {users: {target: web.get, arrivals: {poisson: {rate: 20/s}}}}
//! ```

use super::{Conflict, Rule, path, set, strategies};
use crate::Step;
use crate::lint::pools::holds;
use crate::types::{Distribution, Model, ServiceId, Strategy, Threading};
use std::collections::BTreeMap;

pub(super) const RULE: Rule = Rule {
    problem: "The pools of all callers, at `autoscale.max` and during a rollout, may open more connections than `connections.max`",
    fix: "lower the `size` of the pools, or raise `connections.max`",
};

/// The advice leaves this many connections free, as PostgreSQL keeps them for superusers; of a small limit, a tenth.
const RESERVED_CONNECTIONS: u64 = 3;

/// `in_use` gives the mean number of connections that a service holds of one copy of a pool.
pub(super) fn check(model: &Model, in_use: impl Fn(ServiceId, usize) -> f64) -> Vec<Conflict> {
    let mut by_server = BTreeMap::<_, Vec<_>>::new();
    for (caller, service) in model.services.iter().enumerate() {
        for (number, pool) in service.pools.iter().enumerate() {
            if let Some(server) = pool.to {
                let demand = Demand::new(model, caller, number);
                by_server
                    .entry(server)
                    .or_default()
                    .extend((demand.size > 0).then_some(demand));
            }
        }
    }
    let conflicts = by_server.into_iter().filter_map(|(server, demands)| {
        let limit = u64::from(model.services[server].server.connection_rules?.max?);
        let total: u64 = demands
            .iter()
            .map(|demand| demand.copies() * demand.size)
            .sum();
        if total <= limit {
            return None;
        }
        let terms = Vec::from_iter(demands.iter().map(|demand| demand.describe(model)));
        let message = format!(
            "`{}` allows {limit} connections, but pools may open {total}: {}",
            model.services[server].name,
            terms.join(", and ")
        );
        let reserved = RESERVED_CONNECTIONS.min(limit / 10);
        let smaller = demands.iter().map(|demand| {
            let Demand { caller, pool, .. } = *demand;
            let (size, own) = (
                demand.size * (limit - reserved) / total,
                &model.services[caller].pools[pool],
            );
            let lower = |key| set(model, caller, &format!("pools.{}.{key}", own.name), size);
            let mut sets = vec![lower("size")];
            if u64::from(own.min_size) > size {
                sets.push(lower("min_size"));
            }
            // A smaller pool must carry the load, and a later change of its size would undo it.
            (size as f64 > in_use(caller, pool) && !demand.is_resized).then_some(sets)
        });
        let mut fixes = Vec::from_iter(
            smaller
                .collect::<Option<Vec<_>>>()
                .map(|sets| sets.concat()),
        );
        fixes.push(vec![set(
            model,
            server,
            "connections.max",
            total + RESERVED_CONNECTIONS,
        )]);
        Some(Conflict::new(
            &RULE,
            path(model, server, "connections.max"),
            message,
            fixes,
        ))
    });
    conflicts.collect()
}

/// The most instances that run beyond the usual number during a rollout. Those that are stopping do not count towards
/// `max_surge`, and while the database stalls they keep their connections for all of their grace period.
fn extra_instances(model: &Model, caller: ServiceId, instances: u32) -> u32 {
    let service = &model.services[caller];
    let extra = strategies(model, caller).map(|strategy| match strategy {
        Strategy::RollingUpdate {
            max_surge,
            max_unavailable,
            min_ready,
        } => {
            let (surge, unavailable) = (
                max_surge.rounded_up(instances),
                max_unavailable.rounded_down(instances),
            );
            let batch_takes = match service.lifecycle.startup {
                Distribution::Constant(time) => time.saturating_add(min_ready),
                _ => min_ready,
            };
            let batches = service
                .lifecycle
                .shutdown
                .grace
                .as_nanos()
                .div_ceil(batch_takes.as_nanos().max(1));
            let batch = surge.saturating_add(unavailable);
            let started = batches.max(1).saturating_mul(batch.into());
            started
                .saturating_sub(unavailable.into())
                .min(instances.into()) as u32
        }
        Strategy::BlueGreen => instances,
        Strategy::AllAtOnce | Strategy::Rolling { .. } | Strategy::Canary { .. } => 0,
    });
    extra.max().unwrap_or(0)
}

/// The most connections that one pool of a service may open.
struct Demand {
    caller: ServiceId,
    pool: usize,
    /// The instances that have a copy of it, and those that run beside them during a rollout.
    instances: u32,
    surge: u32,
    /// The connections of one copy, as far as its workers can use them.
    size: u64,
    is_resized: bool,
}

impl Demand {
    fn new(model: &Model, caller: ServiceId, pool: usize) -> Self {
        let service = &model.services[caller];
        let options = &service.pools[pool];
        let all = || model.versions(caller);
        let forks = model.has_step(caller, |step| matches!(step, Step::Parallel { .. }));
        let sizes = all().map(|own| {
            let is_bounded = own.threading == Threading::Blocking && !forks && !options.is_shared;
            let holders = if is_bounded { own.workers } else { u32::MAX };
            holders
                .saturating_mul(holds(own, pool))
                .min(own.pools[pool].size)
        });
        let most = all().map(|own| own.max_replicas()).fold(1, u32::max);
        let (instances, surge) = if options.is_shared {
            (1, 0)
        } else {
            (most, extra_instances(model, caller, most))
        };
        Self {
            caller,
            pool,
            instances,
            surge,
            size: sizes.fold(options.min_size, u32::max).into(),
            is_resized: all().any(|own| own.pools[pool].size != service.pools[pool].size),
        }
    }

    fn copies(&self) -> u64 {
        u64::from(self.instances) + u64::from(self.surge)
    }

    fn describe(&self, model: &Model) -> String {
        let (name, size) = (&model.services[self.caller].name, self.size);
        match (self.copies(), self.surge) {
            (1, _) => format!("{size} from `{name}`"),
            (copies, 0) => format!("{copies} instances of `{name}` × {size}"),
            (copies, _) => {
                format!("{copies} instances of `{name}` × {size}, with the old ones of a rollout")
            }
        }
    }
}
