//! The simulated world: workloads, callers with their policies, the network, instances, faults. This crate is a part of the
//! program, and not meant for other programs: use `stormglass-api`.
//!
//! A [`World`] is created from a checked model and runs on its own. It counts the most frequent facts in its
//! [`Counters`], and reports the others to an [`Observer`], which cannot change what happens.
//!
//! `core` has the path of a request: `workload` → `caller` → `network` → `instance` → `handler`, and back. Features
//! that only some models use (transactions, replicated services, discovery, configuration, queues, deployments,
//! autoscaling) are `stations` around it, each in a folder of its own.
//!
//! This crate reads no files, computes no statistics, and uses no threads.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

pub mod cause;
mod cause_counts;
mod census;
mod config;
pub mod core;
mod counters;
pub mod deployments;
mod discovery;
mod events;
mod facts;
pub mod groups;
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
pub mod transactions;
mod warm_up;
mod worker_growth;
mod world;

pub use crate::core::{
    CallId, Edge, KeyCounts, OrderState, Path, PathCounts, PlacedOrder, ProfilePlan, ProfileSums,
    Subject, TaskId,
};
pub use cause::{ChainId, Chains, Detail, Link, RootCause};
pub use cause_counts::{CauseCounts, Occurrences};
pub use census::{Census, CensusExtremes};
pub use counters::{CallCounters, Counters, Latencies, PHASES, ServiceCounters};
pub use facts::{
    BulkheadFact, DeploymentFact, DiscoveryFact, EdgeId, GroupFact, MessageFact, QuotaFact,
    TransactionFact,
};
pub use limits::{EndReason, Ended, Limits, Violation};
pub use observer::{Observer, Tick};
pub use quota_meter::QuotaMeter;
pub use readings::{InstanceLoad, LimitOwner, NodeLoad, PartitionLoad};
pub use slot_counters::SlotCounters;
pub use span::{Activity, BranchKind, InstanceRef, JobTrigger, Note, Refusal, SpanFact};
pub use transactions::{OverdueTransactions, TransactionStep, UnfinishedTransaction};
pub use world::World;
