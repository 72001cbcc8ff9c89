//! What was observed in one replication: the source of all figures.

use super::cascade::Cascade;
use crate::causes::PooledCauses;
use crate::causes::profile::PooledProfiles;
use crate::exhausted::Exhaustion;
use crate::fault_log::Strikes;
use crate::figures::ModelParts;
use crate::figures::batch::Batches;
use crate::figures::bulkhead::{Bulkhead, Slots};
use crate::figures::busiest::Busiest;
use crate::figures::call::Call;
use crate::figures::census::Census;
use crate::figures::deployment::Deployment;
use crate::figures::discovery::Discovery;
use crate::figures::group::{Group, GroupTimes};
use crate::figures::limit::Limit;
use crate::figures::node::Node;
use crate::figures::order::Orders;
use crate::figures::queue::Queue;
use crate::figures::service::{Service, ServiceSize};
use crate::figures::store::{Store, StoreReads};
use crate::figures::tenants::{HurtKeys, Messages};
use crate::figures::times::{AboveSlo, Times, above_slo};
use crate::figures::transaction::Transaction;
use crate::figures::workload::{Fates, Workload};
use crate::recorder::Measured;
use crate::sample::Phases;
use crate::schedule::Schedule;
use crate::sections::{Section, Sectioned};
use crate::windows::Windows;
use clock::Instant;
use cluster::LimitOwner;
use model::Source;
use sorted::SortedMap;
use stats::{Histogram, Transient};
use std::collections::BTreeMap;

/// What is added over replications. These are whole numbers, so the order does not matter.
#[derive(Clone, Default)]
pub struct Pooled {
    pub windows: Windows,
    /// By workload: the latencies of successful requests that were issued after the warm-up, and the ages of
    /// those that are unanswered.
    pub latencies: Vec<Histogram>,
    /// By queue.
    pub delays: Vec<Histogram>,
    /// The same without the penalty that an SLO gives a lost message.
    pub stays: Vec<Histogram>,
    /// The times until orders were complete, if the model follows any.
    pub completion: Option<Histogram>,
    /// In the order of the replicated services.
    pub groups: Vec<GroupTimes>,
    pub stores: Vec<StoreReads>,
    /// Why requests failed.
    pub causes: PooledCauses,
    pub profiles: PooledProfiles,
}

impl Pooled {
    pub fn add(&mut self, other: Self) {
        if self.latencies.is_empty() {
            *self = other;
            return;
        }
        self.windows.merge(&other.windows);
        let latencies = self.latencies.iter_mut().zip(&other.latencies);
        latencies.for_each(|(mine, theirs)| mine.merge(theirs));
        let delays = self.delays.iter_mut().zip(&other.delays);
        let delays = delays.chain(self.completion.iter_mut().zip(&other.completion));
        delays
            .chain(self.stays.iter_mut().zip(&other.stays))
            .for_each(|(mine, theirs)| mine.merge(theirs));
        let groups = self.groups.iter_mut().zip(&other.groups);
        groups.for_each(|(mine, theirs)| mine.merge(theirs));
        let stores = self.stores.iter_mut().zip(&other.stores);
        stores.for_each(|(mine, theirs)| mine.merge(theirs));
        self.causes.merge(&other.causes);
        self.profiles.merge(other.profiles);
    }
}

/// The source of figures: one replication, a part of it, or all replications as if they were one. The latter
/// two have only some of the fields.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Observed {
    /// The measured time, after the warm-up.
    pub seconds: f64,
    pub workloads: Vec<Workload>,
    /// By workload, and then by queue.
    pub transients: Vec<Transient>,
    /// By workload; empty unless an error budget has incidents to pay for.
    pub phases: Vec<Phases>,
    pub services: Vec<Service>,
    /// By service that has one.
    pub census: SortedMap<usize, Census>,
    pub nodes: Vec<Node>,
    pub busiest: Busiest,
    pub limits: SortedMap<LimitOwner, Limit>,
    /// By edge.
    pub calls: Vec<Call>,
    /// By pool of connections.
    pub pools: Vec<Bulkhead>,
    /// By step.
    pub transactions: Vec<Transaction>,
    /// In the order of the replicated services.
    pub groups: Vec<Group>,
    /// By service.
    pub discovery: Vec<Discovery>,
    pub stores: Vec<Store>,
    /// If the model follows orders.
    pub orders: Option<Orders>,
    pub queues: Vec<Queue>,
    /// By queue that several workloads can reach, then by workload.
    pub queue_workloads: Vec<Messages>,
    /// By workload with keys.
    pub keys: BTreeMap<usize, HurtKeys>,
    /// By service with batching.
    pub batches: SortedMap<usize, Batches>,
    /// In the order in which the simulation numbers deployments and pushes.
    pub deployments: Vec<Deployment>,
    /// The fault, its start and its end, in the order of the starts.
    pub faults: Vec<(usize, Instant, Instant)>,
    /// By fault.
    pub strikes: Vec<Strikes>,
    /// Absent for a part of a replication, if no time was measured, and without windows of resources.
    pub exhaustion: Option<Exhaustion>,
    /// Absent without a fault, and without all windows.
    pub cascade: Option<Cascade>,
    /// Whether the system has not recovered from a push after the run.
    pub has_collapsed: bool,
    /// Only for a single replication that ran to its end.
    pub sections: Option<Sectioned>,
}

impl Observed {
    /// Separates what is added over replications from what is kept for each.
    pub fn split(
        measured: Measured,
        parts: &ModelParts<'_>,
        (schedule, end): (&Schedule, Instant),
    ) -> (Pooled, Self) {
        let (mut it, mut pooled) = (measured.observed, measured.pooled);
        let seconds = it.seconds;
        for queue in &measured.queues {
            it.queues.push(queue.finish(end, seconds));
            pooled.delays.push(queue.delays());
            pooled.stays.push(queue.stays());
        }
        if !measured.queues.is_empty() {
            it.queue_workloads = measured.queue_workloads.finish();
        }
        let has_windows = pooled.windows.services.iter().all(|it| !it.is_empty());
        it.exhaustion = (seconds > 0.0 && has_windows && measured.windowed.resources)
            .then(|| Exhaustion::of(parts, &pooled.windows, schedule));
        it.cascade = has_windows
            .then(|| Cascade::of(parts, &pooled.windows, schedule, &it.faults))
            .flatten();
        it.nodes = Node::all(parts.model, measured.nodes, seconds);
        it.phases = Phases::all(parts.model, schedule, &pooled.windows);
        it.services = Vec::with_capacity(measured.services.len());
        it.calls = Vec::with_capacity(measured.edges.len());
        // Plain loops, for the same reason as in the recorder.
        for (s, &(totals, extremes)) in measured.services.iter().enumerate() {
            it.services.push(Service {
                seconds,
                capacity: ServiceSize::of(parts.model, s),
                totals,
                extremes: Some(extremes),
            });
        }
        for (w, latency) in pooled.latencies.iter().enumerate() {
            let users = match parts.model.workloads[w].source {
                Source::Closed { users, .. } => users,
                _ => 0,
            };
            let (fates, limits) = (measured.fates[w], parts.model.slo.of_workload(w).latency);
            it.workloads.push(Workload {
                growth: measured.growth[w],
                hanging: per(fates.hanging as f64, users.into()),
                fates,
                latency: Times::of(latency),
                above_slo: above_slo(latency, fates.unsent.late, &limits),
                rest: (it.phases.get(w))
                    .and_then(|phases| phases.rest(parts.model, seconds, fates.judged())),
                seconds,
            });
        }
        let totals = |s: usize| it.services[s].totals;
        for (edge, &counts) in measured.edges.iter().enumerate() {
            let bulkhead = |slots| measured.bulkheads[edge].of(slots, seconds, totals);
            let bulkhead = parts.bulkheads[edge].map(bulkhead);
            it.calls.push(Call { counts, bulkhead });
        }
        if !measured.pools.is_empty() {
            for (pool, slots) in measured.pools.iter().zip(Slots::of_pools(parts.model)) {
                it.pools.push(pool.of(slots, seconds, totals));
            }
        }
        for store in &pooled.stores {
            it.stores.push(store.store());
        }
        let first = schedule.window_of(schedule.warmup_end);
        for (owner, rows) in &pooled.windows.limits {
            if let Some(limit) = rows.get(first..).and_then(Limit::of) {
                it.limits.insert(*owner, limit);
            }
        }
        (pooled, it)
    }

    /// A part of this replication.
    pub(crate) fn section(&self, section: &Section) -> Self {
        let seconds = section.seconds;
        let workloads = section.edges.iter().zip(&section.latencies);
        let workloads = workloads.map(|(requests, latency)| Workload {
            fates: Fates {
                requests: *requests,
                succeeded_by_end: requests.succeeded(),
                ..Fates::default()
            },
            growth: 0.0,
            hanging: None,
            latency: *latency,
            above_slo: AboveSlo::default(),
            rest: None,
            seconds,
        });
        let calls = section.edges.iter().map(|counts| Call {
            counts: *counts,
            bulkhead: None,
        });
        let services = self.services.iter().zip(&section.services);
        let services = services.map(|(service, totals)| Service {
            seconds,
            capacity: service.capacity,
            totals: *totals,
            extremes: None,
        });
        Self {
            seconds,
            workloads: workloads.collect(),
            calls: calls.collect(),
            services: services.collect(),
            ..Self::default()
        }
    }

    /// All replications as if they were one, for figures that are computed for all of them together.
    /// `calls` are their sums.
    pub fn all(calls: Vec<Call>, pooled: &Pooled, exhaustion: Exhaustion) -> Self {
        Self {
            calls,
            exhaustion: Some(exhaustion),
            groups: pooled.groups.iter().map(GroupTimes::group).collect(),
            stores: pooled.stores.iter().map(StoreReads::store).collect(),
            ..Self::default()
        }
    }
}

/// `None` if the divisor is zero.
pub fn per(value: f64, by: f64) -> Option<f64> {
    (by > 0.0).then(|| value / by)
}
