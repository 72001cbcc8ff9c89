//! The calls of one caller to one endpoint.

use super::bulkhead::{self, Bulkhead};
use super::{ComponentKind, Table, limit, named};
use crate::counters::{Ended, counters, succeeded};
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::Count;
use crate::observed::per;
use cluster::CallCounters;
use policy::Outcome;

counters! {
    /// The calls of an edge that began after the warm-up.
    CallCounts {
        calls: u64,
        attempts: u64,
        /// Attempts to instances that were down.
        sent_to_dead: u64,
        ended: Ended,
    }
}

/// The calls of an edge in one replication, or in a part of it.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Call {
    pub counts: CallCounts,
    pub(crate) bulkhead: Option<Bulkhead>,
}

impl CallCounts {
    /// All calls that have begun so far, and the outcomes of those that began after the warm-up.
    pub(crate) fn of(calls: &CallCounters) -> Self {
        Self {
            calls: calls.started,
            attempts: calls.attempts[1],
            sent_to_dead: calls.sent_to_dead,
            ended: calls.ended[1],
        }
    }

    /// Including degraded answers.
    pub(crate) fn succeeded(&self) -> u64 {
        succeeded(&self.ended)
    }

    pub(crate) fn degraded(&self) -> u64 {
        self.ended[Outcome::Degraded as usize]
    }

    pub(crate) fn all_ended(&self) -> u64 {
        self.ended.iter().sum()
    }

    /// A world that ends a call twice is reported as a violation; here it must not panic.
    pub(crate) fn in_flight(&self) -> u64 {
        self.calls.saturating_sub(self.all_ended())
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Call>::new(|observed, edge| observed.calls.get(edge));
    t.sum("calls", Neither, |c| c.counts.calls)
        .help("Calls made");
    t.sum("attempts", Neither, |c| c.counts.attempts)
        .help("Attempts sent; a call without a known instance has none");
    t.share("sent_to_dead", Less, |c| {
        (c.counts.sent_to_dead, c.counts.attempts)
    })
    .help("Attempts sent after the warm-up to an instance that was down")
    .only(
        "where instances crash or a deployment stops them",
        |parts, _| parts.can_crash || !parts.model.deployments.is_empty(),
    );
    t.pooled("amplification", Count, Less, |c| {
        per(c.counts.attempts as f64, c.counts.calls as f64)
    })
    .help(
        "Attempts ÷ calls; below 1 where a circuit breaker, limit or bulkhead ends calls without \
         an attempt",
    );
    t.sum("succeeded", Neither, |c| c.counts.succeeded())
        .help("Calls that succeeded, including degraded responses");
    t.share("degraded", Less, |c| {
        (c.counts.degraded(), c.counts.all_ended())
    })
    .help("Responses with a missing part or a fallback value");
    t.sum("in_flight", Neither, |c| c.counts.in_flight())
        .help("Calls unfinished at the end of the run, including those of crashed callers and those that were cancelled");
    t.failures("failed", |c| &c.counts.ended)
        .help("Calls that failed, by kind; kinds that did not occur are absent");
    bulkhead::declare(&mut t);
    t.extend(limit::of_calls());
    ComponentKind {
        key: "calls",
        singular: "call",
        about: "The calls of one caller to one endpoint that began after the warm-up",
        rows: t.finish(),
        names: |parts| named(parts.edges.iter()),
    }
}
