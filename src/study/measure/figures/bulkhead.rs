//! Bulkheads of callers, such as connection pools: a part of the figures of calls.
//!
//! A call counts if it reached a bulkhead after the warm-up. All callers of an edge are taken together. A
//! bulkhead that several endpoints of a service share is listed at the first of them.

use super::call::Call;
use super::service::ServiceTotals;
use super::{ModelParts, Table};
use crate::exhausted::Owner;
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Ratio};
use crate::observed::per;
use clock::Instant;
use cluster::{Edge, SlotCounters};
use model::Model;
use record::{Resource, Value};

/// What happened at the bulkheads of one edge after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct BulkheadCounts {
    /// Slots taken × nanoseconds.
    taken: u128,
    /// Calls waiting × nanoseconds.
    waiting: u128,
    max: u64,
    /// The calls that wait at its end, and those that did at its start.
    waiting_at_end: u64,
    waiting_at_start: u64,
    waited: u64,
    refused: u64,
}

/// The bulkheads of an edge, or a pool of connections, in one replication. Times are milliseconds.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Bulkhead {
    pub(crate) utilization: Option<f64>,
    pub(crate) max: Option<f64>,
    pub(super) waited: u64,
    pub(super) wait: Option<f64>,
    pub(super) refused: u64,
}

impl BulkheadCounts {
    /// What has happened since the counts were `before`. The peak is that since it was last restarted.
    pub(crate) fn since(before: &Self, slots: &SlotCounters, now: Instant) -> Self {
        Self {
            taken: slots.taken(now) - before.taken,
            waiting: slots.waiting.integral(now.as_nanos()) - before.waiting,
            max: slots.running.max(),
            waiting_at_end: slots.waiting.level(),
            waiting_at_start: before.waiting_at_end,
            waited: slots.waited - before.waited,
            refused: slots.refused - before.refused,
        }
    }

    /// Over this many seconds, during which the services had these totals.
    pub(crate) fn of(
        &self,
        slots: Slots,
        seconds: f64,
        services: impl Fn(usize) -> ServiceTotals,
    ) -> Bulkhead {
        Bulkhead {
            utilization: slots.share(self.taken, seconds, services),
            max: (seconds > 0.0).then_some(self.max as f64),
            waited: self.waited,
            // Little's law: calls waiting at a moment, over those that had to wait.
            wait: per(
                self.waiting as f64 / 1e6,
                (self.waited + self.waiting_at_start) as f64,
            ),
            refused: self.refused,
        }
    }
}

/// How many calls the bulkheads at an edge let through at once, or how many connections a pool has.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Slots {
    /// The slots of one instance.
    each: f64,
    /// Instances, at most; and with those that a rollout may run beside them.
    callers: u32,
    callers_in_rollout: u32,
    /// Their service, if each of its instances has slots of its own; and whether an autoscaler changes their number.
    owner: Option<usize>,
    is_scaled: bool,
}

impl Slots {
    /// `None` where no bulkhead is stated.
    pub(crate) fn of(model: &Model, edge: &Edge) -> Option<Self> {
        if edge.bulkhead_places == 0 {
            return None;
        }
        let mut services = model.services.iter();
        let caller = services.position(|service| !edge.workload && service.name == edge.caller);
        Some(Self {
            each: edge.bulkhead_places.into(),
            callers: caller.map_or(1, |caller| model.services[caller].max_replicas()),
            callers_in_rollout: caller.map_or(1, |caller| model.slots(caller)),
            owner: caller,
            is_scaled: caller.is_some_and(|at| model.services[at].autoscale.is_some()),
        })
    }

    /// The slots of all pools of connections, in the order of the model.
    pub(crate) fn of_pools(model: &Model) -> impl Iterator<Item = Self> {
        model.pools().map(|(number, pool)| {
            let service = &model.services[number];
            let is_shared = pool.is_shared;
            Self {
                each: pool.size.into(),
                callers: if is_shared { 1 } else { service.max_replicas() },
                callers_in_rollout: if is_shared { 1 } else { model.slots(number) },
                owner: (!is_shared).then_some(number),
                is_scaled: service.autoscale.is_some(),
            }
        })
    }

    /// The share of the slots that was taken, over this many seconds.
    pub(crate) fn share(
        self,
        taken: u128,
        seconds: f64,
        totals: impl Fn(usize) -> ServiceTotals,
    ) -> Option<f64> {
        let totals = self.owner.map(totals);
        let wanted = match totals.filter(|_| self.is_scaled) {
            Some(totals) => totals.instances as f64 / 1e9,
            None => f64::from(self.callers) * seconds,
        };
        let running = totals.map_or(0, |totals| totals.up + totals.other_holders) as f64 / 1e9;
        per(taken as f64 / 1e9, self.each * wanted.max(running))
    }

    /// The same of the instances that were up or held slots.
    pub(crate) fn share_of_up(
        self,
        taken: u128,
        seconds: f64,
        totals: impl Fn(usize) -> ServiceTotals,
    ) -> Option<f64> {
        match self.owner.map(&totals) {
            Some(own) => per(
                taken as f64,
                self.each * (own.up + own.other_holders) as f64,
            ),
            None => self.share(taken, seconds, totals),
        }
    }

    /// Over all callers.
    pub(crate) fn all(self) -> u64 {
        self.each as u64 * u64::from(self.callers_in_rollout)
    }
}

pub(super) fn declare(t: &mut Table<Call>) {
    let first = t.len();
    t.label("bulkhead.places", "integer", |parts, _, edge| {
        Some(Value::Count(slots_at(parts, edge)?.all()))
    })
    .help("Slots for concurrent calls, summed over the maximum number of caller instances and their bulkheads. If a change resizes them, the largest size counts");
    t.mean("bulkhead.utilization", Ratio, Neither, |c| {
        c.bulkhead?.utilization
    })
    .help("Mean share of slots in use; if a change resizes them, of the largest size");
    t.mean("bulkhead.max", Count, Neither, |c| c.bulkhead?.max)
        .help("Peak number of slots in use");
    t.sum_if("bulkhead.waited", Less, |c| Some(c.bulkhead?.waited))
        .help("Calls that had to wait for a slot");
    t.time("bulkhead.wait_ms", |c| c.bulkhead?.wait)
        .help("Mean wait for a slot, of the calls that had to wait");
    t.sum_if("bulkhead.refused", Less, |c| Some(c.bulkhead?.refused))
        .help("Calls that got no slot: at once, or after `max_wait`");
    t.exhausted("bulkhead.exhausted", Owner::Bulkhead, Resource::Connections)
        .help("Share of the time in which the callers ran out of slots");
    t.from(first).only(
        "where a policy of the callers has a `bulkhead`, such as a connection pool",
        |parts, edge| slots_at(parts, edge).is_some(),
    );
}

fn slots_at(parts: &ModelParts<'_>, edge: usize) -> Option<Slots> {
    *parts.bulkheads.get(edge)?
}
