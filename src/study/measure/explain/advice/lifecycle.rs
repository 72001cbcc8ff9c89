//! Advice about instances that lose their role, run out of memory, or are yet to start.

use super::{Chain, at, calls, change};
use crate::measure::explain::record::Advice;
use crate::measure::explain::view::View;
use crate::record::{Cause, Feature, edge};

/// Against the time in which callers reach no primary.
pub(super) fn failover(service: &str) -> Vec<Advice> {
    vec![
        at(
            service,
            "replication.promotion",
            "shorten it: no instance accepts writes until then",
        ),
        ttl(service),
    ]
}

fn ttl(service: &str) -> Advice {
    let words = "shorten the `ttl` of its `dns`: until it ends, callers connect to the old primary";
    at(service, "discovery", words)
}

/// Against writes at an old primary.
pub(super) fn old_primary(view: &View<'_>, service: &str) -> Vec<Advice> {
    if !view.has(service, Feature::Connections) {
        return failover(service);
    }
    let words = "set `close_on_read_only: true`, or shorten `lifetime`: open connections stay on the old primary";
    let connections = at(service, "balancer.per_connection", words);
    [connections].into_iter().chain(failover(service)).collect()
}

/// Against the wait for the first instance.
pub(super) fn from_zero(view: &View<'_>, service: &str) -> Vec<Advice> {
    let warm = at(
        service,
        "autoscale.min",
        "keep one instance ready, or raise `idle`",
    );
    let startup = at(
        service,
        "startup",
        "shorten it: requests wait until the first instance is ready",
    );
    [warm, startup]
        .into_iter()
        .chain(spare(view, service))
        .collect()
}

/// Against the wait for new nodes.
pub(super) fn spare(view: &View<'_>, service: &str) -> Option<Advice> {
    let words = "raise it: instances beyond it wait for a new node";
    (view.has(service, Feature::Nodes)).then(|| at(service, "autoscale.spare", words))
}

impl Chain<'_> {
    /// Against an instance that holds more requests than fit into its memory.
    pub(super) fn of_memory(&self, link: &Cause) -> Vec<Advice> {
        let service = edge::callee(&link.at);
        let words = "add or lower a `concurrency_limit`, so that an instance refuses what does not fit into its memory";
        let why = "so that requests free their memory sooner";
        let own = self.edges().find(|call| edge::caller(call) == service);
        let timeout = own.and_then(|call| match calls::layer(&self.view, call, "timeout") {
            Some(key) => Some(change(key, format!("shorten it, {why}"))),
            None => calls::add(&self.view, call, "a `timeout`", why),
        });
        let limit = at(service, "memory.limit", "raise it");
        [at(service, "admission", words)]
            .into_iter()
            .chain(timeout)
            .chain([limit])
            .collect()
    }
}
