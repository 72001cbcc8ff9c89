//! The columns of `timeseries.csv`. The figures of an incident are means of the same values.

use super::keywords;
use super::{RunRecord, WorkloadSeries};
use itertools::chain;
use std::borrow::Cow;
use std::collections::BTreeSet;

keywords! {
    /// The kind of component that a row is about.
    Scope {
        /// A workload.
        Workload = "workload",
        /// A service.
        Service = "service",
        /// A node that has `cores`.
        Node = "node",
        /// A message queue.
        Queue = "queue",
        /// A call with a circuit breaker or a concurrency limit.
        Call = "call",
        /// A pool of connections.
        Pool = "pool",
    }
}

keywords! {
    /// A column that means the same in every model.
    Column {
        /// Requests that are issued or arrive, or messages that are stored, per second.
        Rate = "rate",
        /// Successes, responses or acknowledgements per second.
        Goodput = "goodput",
        /// Degraded successes per second.
        Degraded = "degraded",
        /// The median latency of successes.
        P50 = "p50_ms",
        /// Their p90.
        P90 = "p90_ms",
        /// Their p95.
        P95 = "p95_ms",
        /// Their p99.
        P99 = "p99_ms",
        /// Their p99.9.
        P999 = "p99_9_ms",
        /// Waiting requests, messages in a queue, or the cores of a node that work waits for.
        QueueLength = "queue_length",
        /// The busy share of the workers or the cores.
        Utilization = "utilization",
        /// Open circuit breakers.
        BreakersOpen = "breakers_open",
        /// The instances that an autoscaler wants.
        Instances = "instances",
        /// An adaptive concurrency limit.
        ConcurrencyLimit = "concurrency_limit",
        /// The share of the requests that end and fail.
        FailedShare = "failed_share",
        /// The share that end with a degraded response.
        DegradedShare = "degraded_share",
        /// The share that succeed after the limit of lost work.
        SlowShare = "slow_share",
        /// The share of the workers or connections that requests hold, also while they wait.
        InUse = "in_use",
        /// The part of the utilization that is for callers that have given up.
        Wasted = "wasted",
        /// Instances that are up.
        InstancesUp = "instances_up",
        /// Failed starts of instances per second.
        FailedStarts = "failed_starts",
        /// The age of the oldest unprocessed message.
        Oldest = "oldest_s",
    }
}

/// Everything that has a row in each window.
pub fn components(record: &RunRecord) -> Vec<(Scope, &str)> {
    fn named<'a>(
        scope: Scope,
        names: impl IntoIterator<Item = &'a String>,
    ) -> impl Iterator<Item = (Scope, &'a str)> {
        names.into_iter().map(move |name| (scope, name.as_str()))
    }
    let series = &record.series;
    let limited = (series.limits.keys()).filter(|name| series.edges.contains_key(*name));
    let calls = BTreeSet::from_iter(series.breakers.keys().chain(limited));
    Vec::from_iter(chain!(
        named(Scope::Workload, series.workloads.keys()),
        named(Scope::Service, series.services.keys()),
        named(Scope::Node, series.nodes.keys()),
        named(Scope::Queue, series.queues.keys()),
        named(Scope::Call, calls),
        named(Scope::Pool, series.pools.keys()),
    ))
}

/// The values of a component by window; NaN where a window has none. Empty if the component lacks the column.
pub fn column<'a>(
    record: &'a RunRecord,
    (scope, name): (Scope, &str),
    column: Column,
) -> Cow<'a, [f64]> {
    let values = match scope {
        Scope::Workload => of_workload(record, name, column),
        _ => of_resource(record, (scope, name), column).map(Cow::from),
    };
    values.unwrap_or_default()
}

fn of_workload<'a>(record: &'a RunRecord, name: &str, column: Column) -> Option<Cow<'a, [f64]>> {
    let own = record.series.workloads.get(name)?;
    Some(match column {
        Column::Rate => Cow::from(&own.issued),
        Column::Goodput => Cow::from(&own.goodput),
        Column::Degraded => Cow::from(&own.degraded),
        Column::P50 => Cow::from(&own.p50_ms),
        Column::P90 => Cow::from(&own.p90_ms),
        Column::P95 => Cow::from(&own.p95_ms),
        Column::P99 => Cow::from(&own.p99_ms),
        Column::P999 => Cow::from(&own.p99_9_ms),
        Column::FailedShare => shares(own, &failures(own)),
        Column::DegradedShare => shares(own, &own.degraded),
        Column::SlowShare => shares(own, &record.series.slow.get(name)?.rate),
        _ => return None,
    })
}

fn failures(workload: &WorkloadSeries) -> Vec<f64> {
    let windows = 0..workload.goodput.len();
    let kinds = || workload.failed.values();
    // A sum of no numbers would be −0.
    Vec::from_iter(windows.map(|window| kinds().fold(0.0, |sum, rates| sum + rates[window])))
}

/// Some rates as shares of all requests that end.
fn shares(workload: &WorkloadSeries, rates: &[f64]) -> Cow<'static, [f64]> {
    let windows = rates.iter().zip(&workload.goodput).zip(failures(workload));
    Cow::from_iter(windows.map(|((rate, good), failed)| rate / (good + failed)))
}

fn of_resource<'a>(
    record: &'a RunRecord,
    (scope, name): (Scope, &str),
    column: Column,
) -> Option<&'a Vec<f64>> {
    use {Column as C, Scope as S};
    let series = &record.series;
    Some(match (scope, column) {
        (S::Service | S::Call, C::ConcurrencyLimit) => &series.limits.get(name)?.limit,
        (S::Service, C::InUse) => record.series.workers.get(name)?,
        (S::Pool, C::InUse) => record.series.pools.get(name)?,
        (S::Call, C::BreakersOpen) => series.breakers.get(name)?,
        (S::Node, C::QueueLength) => &series.nodes.get(name)?.waiting,
        (S::Node, C::Utilization) => &series.nodes.get(name)?.utilization,
        (S::Service, _) => {
            let own = series.services.get(name)?;
            match column {
                C::Rate => &own.arrivals,
                C::Goodput => &own.completed,
                C::QueueLength => &own.queue_length,
                C::Utilization => &own.utilization,
                C::Instances => &own.instances,
                C::Wasted => &own.wasted,
                C::InstancesUp => &own.instances_up,
                C::FailedStarts => &own.failed_starts,
                _ => return None,
            }
        }
        (S::Queue, _) => {
            let own = series.queues.get(name)?;
            match column {
                C::Rate => &own.published,
                C::Goodput => &own.acknowledged,
                C::QueueLength => &own.depth,
                C::Oldest => &own.oldest_s,
                _ => return None,
            }
        }
        _ => return None,
    })
}
