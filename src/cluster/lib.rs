//! The simulated world: workloads, callers with their policies, the network, instances, faults.
//!
//! A [`World`] is created from a checked model and runs on its own. It counts the most frequent facts in its
//! [`Counters`], and reports the others to an [`Observer`], which cannot change what happens.
//!
//! `core` has the path of a request: `workload` → `caller` → `network` → `instance` → `handler`, and back. Features
//! that only some models use (transactions, replicated services, discovery, configuration, queues, deployments,
//! autoscaling) are `stations` around it, each in a folder of its own.
//!
//! This crate reads no files, computes no statistics, and uses no threads.

mod cause;
mod cause_counts;
mod census;
mod config;
mod core;
mod counters;
mod deployments;
mod discovery;
mod events;
mod facts;
mod groups;
mod limits;
mod observer;
mod probes;
mod queues;
mod quota_meter;
mod readings;
mod run;
mod scaling;
mod slot_counters;
mod span;
mod standby;
mod startup;
mod stations;
mod subchannels;
mod transactions;
mod warm_up;
mod worker_growth;
mod world;

pub use crate::core::{CallId, Edge, KeyCounts, OrderState, Path, PathCounts, PlacedOrder, TaskId};
pub use cause::{ChainId, Chains, Link, RootCause};
pub use cause_counts::{CauseCounts, Occurrences};
pub use counters::{CallCounters, Counters, Latencies, PHASES, ServiceCounters};
pub use facts::{
    BulkheadFact, DeploymentFact, DiscoveryFact, EdgeId, GroupFact, MessageFact, QuotaFact,
    TransactionFact,
};
pub use limits::{EndReason, Ended, Limits, Violation};
pub use observer::{Observer, Tick};
pub use readings::{InstanceLoad, LimitOwner, NodeLoad, PartitionLoad};
pub use slot_counters::SlotCounters;
pub use span::{Activity, BranchKind, InstanceRef, JobTrigger, Note, Refusal, SpanFact};
pub use transactions::TransactionStep;
pub use world::World;

pub use crate::core::{Outside, ProfilePlan, ProfileSums, Subject};
pub use cause::Detail;
pub use census::{Census, CensusExtremes};
use clock::{Duration, Instant};
pub use quota_meter::QuotaMeter;
use std::collections::BTreeMap;
pub use transactions::{OverdueTransactions, UnfinishedTransaction};

/// Samples what requests and messages wait for during the next run. That makes no other difference to it.
pub fn profile(world: &mut World, plan: ProfilePlan) {
    world.core.profile(plan);
}

/// Ends the profile of a run that was `measured` between two times. Each subject has up to eight `limits` of latency.
pub fn sum_profile(
    world: &mut World,
    limits: &BTreeMap<Subject, Vec<Duration>>,
    measured: (Instant, Instant),
    window: Duration,
) -> ProfileSums {
    world.core.sum_profile(limits, measured, window)
}

/// The messages that no handler has finished, once for each group: their queue, their workload, and when their `publish`
/// step began.
pub fn unhandled_messages(world: &World) -> Vec<(usize, usize, Instant)> {
    world.queues.unhandled()
}

/// How many stored messages a queue has lost because a replica without them became the leader.
pub fn truncated_messages(world: &World, queue: usize) -> u64 {
    world.queues.truncated(queue)
}

/// The links of a chain with their details.
pub fn detailed_links(chains: &Chains, chain: ChainId) -> Vec<(Link, Option<Detail>)> {
    chains.detailed_links(chain).collect()
}

/// By service whose instances are deployed, scaled, stopped or rescheduled.
pub fn census(counters: &Counters) -> &BTreeMap<usize, Census> {
    &counters.census
}

/// By instance of a service, as last read; empty without a CPU quota.
pub fn quota_meters(service: &ServiceCounters) -> &[QuotaMeter] {
    &service.quotas
}

/// The instances of a service that hold slots of their pools or bulkheads without being up, as start-up steps may.
pub fn other_holders(service: &ServiceCounters) -> &stats::Gauge {
    &service.other_holders
}

/// How long the failed requests of a workload took, in the measured time.
pub fn failure_times(counters: &Counters, workload: usize) -> &stats::Histogram {
    &counters.failure_times[workload]
}

/// By step: the transactions that were left in doubt or half done in a run that has ended at this time.
pub fn overdue_transactions(world: &World, end: clock::Instant) -> Vec<OverdueTransactions> {
    world.transactions.overdue(world.counters.from, end)
}

/// The transactions that are not over.
pub fn unfinished_transactions(world: &World) -> impl Iterator<Item = UnfinishedTransaction> {
    world.transactions.unfinished()
}
