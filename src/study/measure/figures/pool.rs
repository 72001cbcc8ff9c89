//! Pools of connections that services hold for some of their steps. What happens there is counted as at a bulkhead.

use super::bulkhead::{Bulkhead, Slots};
use super::{ComponentKind, Table};
use crate::exhausted::Owner;
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Ratio};
use record::{Resource, Value};

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Bulkhead>::new(|observed, pool| observed.pools.get(pool));
    t.label("size", "integer", |parts, _, pool| {
        let slots = Slots::of_pools(parts.model).nth(pool)?;
        Some(Value::Count(slots.all()))
    })
    .help("Connections, summed over the maximum number of instances");
    t.mean("utilization", Ratio, Neither, |p| p.utilization)
        .help("Mean share of connections in use");
    t.mean("max", Count, Neither, |p| p.max)
        .help("Peak number of connections in use, or being asked of the server");
    t.sum("waited", Less, |p| p.waited)
        .help("Requests that had to wait for a connection");
    t.time("wait_ms", |p| p.wait)
        .help("Mean wait for a connection, of the requests that had to wait");
    t.sum("refused", Less, |p| p.refused)
        .help("Requests that failed because no connection was free within `max_wait`, or the server refused or had closed it");
    t.exhausted("exhausted", Owner::Pool, Resource::Connections)
        .help("Share of the time in which the pool ran out of connections");
    ComponentKind {
        key: "pools",
        singular: "pool",
        about: "A pool of connections after the warm-up, over all instances of its service",
        rows: t.finish(),
        names: |parts| {
            let (services, pools) = (&parts.model.services, parts.model.pools());
            Vec::from_iter(
                pools.map(|(s, pool)| Some(format!("{}.{}", services[s].name, pool.name))),
            )
        },
    }
}
