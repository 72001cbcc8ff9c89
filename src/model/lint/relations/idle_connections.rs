//! The client must be the one that closes an idle connection. If the server does, a request can take the connection before
//! the pool has noticed, and fails. That happens when the traffic is low, or returns after a lull.
//!
//! ```yaml
//! services:
//!   web:
//!     pools: {db: {size: 5, to: db, idle_timeout: 60s}}
//!     endpoints: {get: [{hold: db, steps: [call: db.query]}]}
//!   db: {connections: {idle_timeout: 5s}, endpoints: {query: [compute: 2ms]}}
//! workloads: {users: {target: web.get, arrivals: {poisson: {rate: 20/s}}}}
//! ```

use super::{Conflict, Rule, path, set};
use crate::types::Model;
use clock::Duration;

pub(super) const RULE: Rule = Rule {
    problem: "A service closes idle connections sooner than a pool does, so requests fail on closed connections",
    fix: "make the pool's `idle_timeout` shorter than the service's, and keep no `min_size`",
};

/// The client's timeout as a share of the server's. The rest is a margin for the network and for coarse timers.
const SHARE_OF_SERVER_TIMEOUT: f64 = 0.8;

pub(super) fn check(model: &Model) -> Vec<Conflict> {
    let conflicts = model.pools().filter_map(|(caller, pool)| {
        let options = pool;
        let server = options.to?;
        let rules = model.services[server].server.connection_rules?;
        let closes_after = rules.idle_timeout.filter(|_| rules.noticed_after != Some(Duration::ZERO))?;
        let key = |key| format!("pools.{}.{key}", pool.name);
        let is_late = options.idle_timeout.is_none_or(|own| own > closes_after);
        let keeps = match (options.idle_timeout, options.min_size) {
            (None, _) => "never closes them".to_owned(),
            (Some(own), _) if is_late => format!("keeps them for {own}"),
            (_, 0) => return None,
            (_, count) => format!("always keeps {count} of them"),
        };
        let message = format!(
            "`{}` closes idle connections after {closes_after}, but the pool `{}.{}` {keeps}: a request that takes a \
             closed one fails",
            model.services[server].name, model.services[caller].name, pool.name
        );
        let shorter = closes_after.mul_f64(SHARE_OF_SERVER_TIMEOUT);
        let mut fixes = vec![Vec::from_iter(is_late.then(|| set(model, caller, &key("idle_timeout"), shorter)))];
        if options.min_size > 0 {
            fixes[0].push(set(model, caller, &key("min_size"), 0));
        } else if let Some(own) = options.idle_timeout {
            let longer = own.mul_f64(SHARE_OF_SERVER_TIMEOUT.recip());
            fixes.push(vec![set(model, server, "connections.idle_timeout", longer)]);
        }
        Some(Conflict::new(&RULE, path(model, server, "connections.idle_timeout"), message, fixes))
    });
    conflicts.collect()
}
