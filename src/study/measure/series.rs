//! The windows and distributions of a run, as rates and averages for charts.

use crate::combine::Combined;
use crate::counters::{Ended, succeeded};
use crate::figures::bulkhead::Slots;
use crate::figures::deployment;
use crate::figures::node::NodeUse;
use crate::figures::queue::QueueTotals;
use crate::figures::service::{ServiceSize, ServiceTotals, WorkerCount};
use crate::figures::times::millis;
use crate::lost_work::request_limit;
use crate::sample::latency_ceiling;
use crate::windows::{EdgeWindow, P99, QUANTILES, WorkloadWindow};
use clock::Instant;
use cluster::LimitOwner;
use model::Model;
use policy::Outcome;
use record::{
    EdgeSeries, FaultSpan, InstanceSeries, Keyword, LimitSeries, NodeSeries, QueueSeries, Series,
    ServiceSeries, SlowSeries, UNANSWERED, WorkloadSeries,
};
use stats::{Histogram, SparseHistogram};
use std::collections::BTreeMap;

/// Points of a latency curve.
const CCDF_POINTS: usize = 200;

impl Combined<'_> {
    pub fn series(&self) -> Series {
        let windows = &self.pooled.windows;
        let seconds: Vec<f64> = windows.covered.iter().map(|ns| *ns as f64 / 1e9).collect();
        let model = self.parts.model;
        let workloads = model.workloads.iter().enumerate().map(|(w, workload)| {
            let series = workload_series(
                &windows.workloads[w],
                &windows.latencies[w],
                &seconds,
                &self.pooled.latencies[w],
                latency_ceiling(self.parts.model, w),
            );
            (workload.name.clone(), series)
        });
        let services = model.services.iter().enumerate().map(|(s, service)| {
            let capacity = ServiceSize::of(model, s);
            let rows = &windows.services[s];
            let mut series = service_series(rows, &seconds, capacity.busy);
            let all = u128::from(service.instances);
            let mut lengths = rows.iter().zip(&windows.covered);
            if service.autoscale.is_some() || lengths.any(|(row, ns)| row.up != all * ns) {
                add_instances(&mut series, rows, &seconds, capacity);
            }
            (service.name.clone(), series)
        });
        let nodes = self
            .parts
            .nodes
            .iter()
            .zip(&windows.nodes)
            .filter_map(|(&node, rows)| {
                let cores = model.zones[node.0].node_size.cores?;
                Some((
                    model.node_name(node),
                    node_series(model, cores, rows, &seconds),
                ))
            });
        let queues = model.queues.iter().zip(&windows.queues);
        let queues = queues.map(|(queue, rows)| (queue.name.clone(), queue_series(rows, &seconds)));
        let edges = self.parts.edges.iter().zip(&windows.edges);
        let edges = edges.map(|(name, rows)| (name.clone(), edge_series(rows, &seconds)));
        let breakers = windows.breakers.iter().map(|(edge, open)| {
            let mean = per_second(open, &seconds, |area| *area as f64 / 1e9);
            (self.parts.edges[*edge].clone(), mean)
        });
        let limits = windows.limits.iter().map(|(owner, rows)| {
            let name = match *owner {
                LimitOwner::Call(edge) => &self.parts.edges[edge],
                LimitOwner::Service(s) => &model.services[s].name,
            };
            let means = rows.iter().map(|row| row.mean().unwrap_or(f64::NAN));
            (
                name.clone(),
                LimitSeries {
                    limit: means.collect(),
                },
            )
        });
        let groups = self.first.groups.iter();
        let leaderless = groups.zip(self.parts.model.replicated());
        let leaderless = leaderless.flat_map(|(group, service)| {
            let name = &self.parts.model.services[service].name;
            let spans = group.leaderless_spans.iter();
            spans.map(move |span| mark(FaultSpan::leaderless_label(name), *span))
        });
        Series {
            window_s: self.window.as_secs_f64(),
            warmup_s: self.warmup.as_secs_f64(),
            workloads: workloads.collect(),
            services: services.collect(),
            nodes: nodes.collect(),
            queues: queues.collect(),
            edges: edges.collect(),
            max_attempts: super::topology::max_attempts(self.parts.model),
            reached: super::reach::reached(self.parts.model),
            breakers: breakers.collect(),
            limits: limits.collect(),
            faults: self.marks(),
            leaderless: leaderless.collect(),
            instances: self.instance_series(),
            slow: self.slow_series(&seconds),
            workers: self.worker_series(&seconds),
            pools: self.pool_series(&seconds),
        }
    }

    /// `seconds` has the measured time of each window.
    fn slow_series(&self, seconds: &[f64]) -> BTreeMap<String, SlowSeries> {
        let model = self.parts.model;
        let each = model.workloads.iter().zip(&self.pooled.windows.workloads);
        BTreeMap::from_iter(each.enumerate().map(|(number, (workload, rows))| {
            let slow = SlowSeries {
                limit_ms: request_limit(model, number).as_millis_f64(),
                rate: per_second(rows, seconds, |row| row.overdue as f64),
            };
            (workload.name.clone(), slow)
        }))
    }

    fn worker_series(&self, seconds: &[f64]) -> BTreeMap<String, Vec<f64>> {
        let (model, windows) = (self.parts.model, &self.pooled.windows);
        let mut series = BTreeMap::new();
        for (number, (service, rows)) in model.services.iter().zip(&windows.services).enumerate() {
            let size = ServiceSize::of(model, number);
            if !size.busy.are_workers || rows.iter().any(|row| row.held > row.busy) {
                let rows = rows.iter().zip(seconds);
                let shares =
                    rows.map(|(row, _)| size.workers.share(row.held as f64, row).unwrap_or(0.0));
                series.insert(service.name.clone(), shares.collect());
            }
        }
        series
    }

    fn pool_series(&self, seconds: &[f64]) -> BTreeMap<String, Vec<f64>> {
        let windows = &self.pooled.windows;
        let each = Slots::of_pools(self.parts.model).zip(&windows.pools);
        BTreeMap::from_iter(each.enumerate().map(|(number, (slots, taken))| {
            let rows = taken.iter().zip(seconds).enumerate();
            let shares = rows.map(|(window, (taken, s))| {
                let share = slots.share(*taken, *s, |service| windows.services[service][window]);
                share.unwrap_or(0.0)
            });
            (self.parts.pool(number), shares.collect())
        }))
    }

    fn instance_series(&self) -> BTreeMap<String, InstanceSeries> {
        let windows = &self.pooled.windows;
        let means = |row: &Vec<u128>| {
            let both = row.iter().zip(&windows.covered);
            Vec::from_iter(both.map(|(sum, time)| *sum as f64 / *time as f64))
        };
        BTreeMap::from_iter(windows.census.iter().map(|(service, own)| {
            let series = InstanceSeries {
                pods: means(&own.rows[0]),
                ready: own.rows[1..].iter().map(means).collect(),
            };
            (self.parts.model.services[*service].name.clone(), series)
        }))
    }

    /// The faults and deployments of the first replication, and the pushes that a rollback watches.
    pub(crate) fn faults_and_deployments(&self) -> Vec<FaultSpan> {
        let (first, model) = (self.first, self.parts.model);
        let faults = first.faults.iter().map(|(fault, from, to)| {
            let label = model.faults[*fault].kind.label(model);
            mark(label, (*from, *to))
        });
        faults
            .chain(deployment::over_time(model, first, self.end()))
            .collect()
    }

    /// When the first replication ended, in seconds.
    pub(crate) fn end(&self) -> f64 {
        self.warmup.as_secs_f64() + self.first.seconds
    }
}

fn mark(label: String, (from, to): (Instant, Instant)) -> FaultSpan {
    FaultSpan {
        label,
        from_s: from.as_secs_f64(),
        to_s: to.as_secs_f64(),
    }
}

/// An amount of each window, divided by the seconds of the window.
fn per_second<R>(rows: &[R], seconds: &[f64], amount: impl Fn(&R) -> f64) -> Vec<f64> {
    let rows = rows.iter().zip(seconds);
    rows.map(|(row, s)| amount(row) / s).collect()
}

/// Failures per second, for the kinds that occurred.
fn failures<R>(
    rows: &[R],
    seconds: &[f64],
    ended: fn(&R) -> &Ended,
) -> BTreeMap<Keyword, Vec<f64>> {
    let count = |row: &R, kind: Outcome| ended(row)[kind as usize];
    let kinds = Outcome::FAILURES.into_iter();
    let occurred = kinds.filter(|kind| rows.iter().any(|row| count(row, *kind) > 0));
    let rates = |kind| per_second(rows, seconds, |row| count(row, kind) as f64);
    BTreeMap::from_iter(occurred.map(|kind| (kind.name().into(), rates(kind))))
}

pub fn workload_series(
    rows: &[WorkloadWindow],
    latencies: &[SparseHistogram],
    seconds: &[f64],
    all: &Histogram,
    ceiling_ms: f64,
) -> WorkloadSeries {
    let rates =
        |count: fn(&WorkloadWindow) -> u64| per_second(rows, seconds, |row| count(row) as f64);
    let quantile = |at: usize| -> Vec<f64> {
        let windows = rows.iter().enumerate();
        let values = windows.map(|(window, row)| match row.measured {
            0 => None,
            1 => Some(row.quantiles[at] as u64),
            _ => latencies[window].quantile(QUANTILES[at]),
        });
        values.map(|ns| ns.map_or(f64::NAN, millis)).collect()
    };
    let half = |(row, p99): (&WorkloadWindow, f64)| {
        let half = row
            .p99_half_width((1e6 * p99).round() as u64)
            .map(|ns| ns / 1e6);
        half.filter(|half| p99 + half <= ceiling_ms)
            .unwrap_or(f64::NAN)
    };
    let mut failed = failures(rows, seconds, |row| &row.ended);
    if rows.iter().any(|row| row.unanswered > 0) {
        failed.insert(UNANSWERED.into(), rates(|row| row.unanswered));
    }
    let ccdf = all.ccdf(CCDF_POINTS).into_iter();
    WorkloadSeries {
        issued: rates(|row| row.issued),
        goodput: rates(|row| succeeded(&row.ended)),
        degraded: rates(|row| row.ended[Outcome::Degraded as usize]),
        failed,
        p50_ms: quantile(0),
        p90_ms: quantile(1),
        p95_ms: quantile(2),
        p99_ms: quantile(P99),
        p99_9_ms: quantile(4),
        p99_half_ms: rows.iter().zip(quantile(P99)).map(half).collect(),
        ccdf: ccdf.map(|(ns, share)| (millis(ns), share)).collect(),
    }
}

pub fn service_series(
    rows: &[ServiceTotals],
    seconds: &[f64],
    workers: WorkerCount,
) -> ServiceSeries {
    let share_of_workers = |times: Vec<u128>| -> Vec<f64> {
        let shares = rows
            .iter()
            .zip(times)
            .map(|(row, time)| workers.share(row.with_rest(time), row));
        shares.map(|share| share.unwrap_or(0.0)).collect()
    };
    ServiceSeries {
        arrivals: per_second(rows, seconds, |row| row.arrived as f64),
        completed: per_second(rows, seconds, |row| row.completed as f64),
        refused: per_second(rows, seconds, |row| row.refused as f64),
        queue_length: per_second(rows, seconds, |row| row.queue as f64 / 1e9),
        utilization: share_of_workers(rows.iter().map(|row| row.busy).collect()),
        wasted: share_of_workers(wasted_by_window(rows)),
        instances: match workers.instances {
            Some(_) => Vec::new(),
            None => per_second(rows, seconds, |row| row.instances as f64 / 1e9),
        },
        ..ServiceSeries::default()
    }
}

/// Work is reported when it turns out to be wasted. What exceeds the work of that window was done in those before it.
fn wasted_by_window(rows: &[ServiceTotals]) -> Vec<u128> {
    let (mut wasted, mut left) = (vec![0; rows.len()], 0);
    for (wasted, row) in wasted.iter_mut().zip(rows).rev() {
        left += row.busy_in_vain();
        *wasted = left.min(row.busy);
        left -= *wasted;
    }
    wasted
}

/// Adds the series of a service whose instances are not always the same.
fn add_instances(
    series: &mut ServiceSeries,
    rows: &[ServiceTotals],
    seconds: &[f64],
    size: ServiceSize,
) {
    series.instances_up = per_second(rows, seconds, |row| row.up as f64 / 1e9);
    let shares = rows.iter().map(|row| size.share_of_up(row).unwrap_or(0.0));
    series.utilization_up = shares.collect();
    if rows.iter().any(|row| row.starting > 0) {
        series.starting = per_second(rows, seconds, |row| row.starting as f64 / 1e9);
        series.failed_starts = per_second(rows, seconds, |row| row.failed_starts as f64);
    }
}

fn node_series(model: &Model, cores: f64, rows: &[NodeUse], seconds: &[f64]) -> NodeSeries {
    let utilization = per_second(rows, seconds, |row| row.totals.core_seconds().0 / cores);
    let (mut services, mut last) = (BTreeMap::new(), None);
    for (window, row) in rows.iter().enumerate() {
        // The use by services is read at events, so a window without any has the shares of the one before.
        let all: u128 = row.by_service.values().sum();
        last = (all > 0).then_some((row, all)).or(last);
        let Some((row, all)) = last else { continue };
        for (&service, &used) in row.by_service.iter().filter(|it| *it.1 > 0) {
            let shares = services
                .entry(service)
                .or_insert_with(|| vec![0.0; rows.len()]);
            shares[window] = utilization[window] * used as f64 / all as f64;
        }
    }
    let named = |(service, shares): (usize, _)| (model.services[service].name.clone(), shares);
    NodeSeries {
        services: services.into_iter().map(named).collect(),
        waiting: per_second(rows, seconds, |row| row.totals.core_seconds().1),
        utilization,
    }
}

fn edge_series(rows: &[EdgeWindow], seconds: &[f64]) -> EdgeSeries {
    EdgeSeries {
        calls: per_second(rows, seconds, |row| row.started as f64),
        attempts: per_second(rows, seconds, |row| row.attempts as f64),
        succeeded: per_second(rows, seconds, |row| succeeded(&row.ended) as f64),
        failed: failures(rows, seconds, |row| &row.ended),
        in_flight: per_second(rows, seconds, |row| row.in_flight as f64 / 1e9),
    }
}

fn queue_series(rows: &[QueueTotals], seconds: &[f64]) -> QueueSeries {
    QueueSeries {
        published: per_second(rows, seconds, |row| row.published as f64),
        acknowledged: per_second(rows, seconds, |row| row.acknowledged as f64),
        refused: per_second(rows, seconds, |row| row.refused as f64),
        depth: per_second(rows, seconds, |row| row.depth as f64 / 1e9),
        oldest_s: rows
            .iter()
            .map(|row| row.oldest as f64 / 1e9 / row.looks as f64)
            .collect(),
    }
}
