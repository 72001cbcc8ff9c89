//! Measures one replication.
//!
//! The world counts calls and the work of services itself. The values of windows and of the warm-up are
//! differences between its counters, taken in [`cluster::Observer::tick`]. Everything else is counted here when the
//! world reports it. A latency is counted once, in the histogram of the current window, which is added to that
//! of the run when the window ends. Memory depends on the model and the number of windows, not on the number of
//! requests.

mod boundaries;
mod checks;
mod marks;
mod observer;

use crate::measure::causes::CauseRecorder;
use crate::measure::drain::at_once;
use crate::measure::fault_log::{FaultLog, Strikes};
use crate::measure::figures::batch::Batches;
use crate::measure::figures::bulkhead::BulkheadCounts;
use crate::measure::figures::busiest::{Busiest, BusiestRecorder};
use crate::measure::figures::call::CallCounts;
use crate::measure::figures::deployment::{Deployment, changes};
use crate::measure::figures::discovery::{Discovery, DiscoveryRecorder};
use crate::measure::figures::group::{Group, GroupRecorder, GroupTimes};
use crate::measure::figures::queue::{Queue, QueueRecorder};
use crate::measure::figures::service::{Extremes, ServiceTotals};
use crate::measure::figures::store::StoreReads;
use crate::measure::figures::tenants::{MessageRecorder, Messages};
use crate::measure::figures::times::Times;
use crate::measure::figures::transaction::{Transaction, TransactionRecorder};
use crate::measure::schedule::Schedule;
use crate::measure::sections::{Sectioned, Sections};
use crate::measure::unanswered::{Unanswered, unanswered};
use crate::measure::windows::{Windows, busiest, window_at};
use boundaries::close_latencies;
use checks::Checks;
use clock::{Duration, Instant};
use cluster::{Counters, World};
use marks::{CallMarks, ServiceMarks, Starts};
use model::Model;
use stats::Histogram;
use std::collections::BTreeMap;

/// Hears how far a replication has come, and can stop it.
pub(crate) trait Watcher {
    /// Adds simulated time.
    fn advance(&self, time: Duration);
    fn is_stopped(&self) -> bool;
}

/// Counts the events of one replication.
pub(crate) struct Recorder<'a> {
    schedule: Schedule,
    progress: &'a dyn Watcher,
    /// By edge.
    calls: Vec<CallMarks>,
    /// By edge, and by pool of connections: the counts at the end of the warm-up.
    bulkheads: Vec<BulkheadCounts>,
    pools: Vec<BulkheadCounts>,
    /// By workload: the latencies of successful requests that were issued after the warm-up, in windows that
    /// have ended.
    latencies: Vec<Histogram>,
    /// By workload: the issue times of the requests that are still waiting at the end.
    waiting: Vec<Vec<Instant>>,
    /// By service: the arrival times of the requests that are still in its queues at the end.
    queued: Vec<Vec<Instant>>,
    services: Vec<ServiceMarks>,
    busiest: BusiestRecorder,
    /// By step: transactions that began after the warm-up.
    transactions: Vec<TransactionRecorder>,
    /// By the numbers of the replicated services.
    groups: Vec<(usize, GroupRecorder)>,
    /// By service.
    discovery: Vec<DiscoveryRecorder>,
    queues: Vec<QueueRecorder>,
    queue_workloads: MessageRecorder,
    /// By service with batching.
    batches: BTreeMap<usize, Batches>,
    /// By store.
    stores: Vec<StoreReads>,
    /// In the order in which the world numbers deployments and pushes.
    deployments: Vec<Deployment>,
    faults: FaultLog,
    /// Only if causes are wanted.
    causes: Option<CauseRecorder>,
    windows: Windows,
    /// Only if an interval within the replication is wanted.
    sections: Option<Sections>,
    /// The start of the current window.
    window_start: Instant,
    /// Whether the warm-up is over.
    warm: bool,
    /// Set at the end of the run, before its last events.
    before_end: Option<Starts>,
    checks: Checks,
}

/// What was measured in one replication.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Measured {
    /// Simulated time after warm-up.
    pub(crate) time: Duration,
    pub(crate) edges: Vec<CallCounts>,
    /// By edge.
    pub(crate) bulkheads: Vec<BulkheadCounts>,
    /// By pool of connections.
    pub(crate) pools: Vec<BulkheadCounts>,
    pub(crate) services: Vec<(ServiceTotals, Extremes)>,
    pub(crate) busiest: Busiest,
    /// By step.
    pub(crate) transactions: Vec<Transaction>,
    /// By service.
    pub(crate) discovery: Vec<Discovery>,
    /// By queue.
    pub(crate) queues: Vec<Queue>,
    pub(crate) queue_workloads: Vec<Messages>,
    /// By service with batching.
    pub(crate) batches: BTreeMap<usize, Batches>,
    /// By queue.
    pub(crate) delays: Vec<Histogram>,
    /// By store.
    pub(crate) stores: Vec<StoreReads>,
    /// By workload: the latencies of successful requests that were issued after the warm-up, and the ages of
    /// those that count as unanswered.
    pub(crate) latencies: Vec<Histogram>,
    /// By workload: the requests that had been waiting for too long at the end.
    pub(crate) unanswered: Vec<Unanswered>,
    pub(crate) groups: Vec<(Group, GroupTimes)>,
    pub(crate) windows: Windows,
    /// Only if they were requested.
    pub(crate) causes: Option<CauseRecorder>,
    pub(crate) deployments: Vec<Deployment>,
    /// Only if they were requested, and the replication ran to its end.
    pub(crate) sections: Option<Sectioned>,
    /// The fault, its start and its end, in the order of the starts.
    pub(crate) faults: Vec<(usize, Instant, Instant)>,
    /// By fault.
    pub(crate) strikes: Vec<Strikes>,
}

impl<'a> Recorder<'a> {
    /// For a world of this model.
    pub(crate) fn of(
        model: &Model,
        world: &World,
        schedule: Schedule,
        progress: &'a dyn Watcher,
    ) -> Self {
        let breakers: Vec<bool> = world.edges().iter().map(|edge| edge.has_breaker).collect();
        let (services, pools) = (model.services.len(), model.pools().count());
        let sizes = [model.workloads.len(), services, world.transactions().len()];
        let discovery = |s| DiscoveryRecorder::new(world.watchers(s), model.slots(s));
        let queues = model.queues.iter().zip(at_once(model));
        let queues =
            queues.map(|(queue, at_once)| QueueRecorder::of(queue.consumers.len(), at_once));
        let batching = model.services.iter().enumerate();
        let batches = batching.filter_map(|(s, it)| Some((s, Batches::of(it.batching?))));
        let mut recorder = Self {
            queue_workloads: MessageRecorder::of(model),
            batches: batches.collect(),
            pools: vec![BulkheadCounts::default(); pools],
            groups: Vec::from_iter(
                model
                    .replicated()
                    .map(|s| (s, GroupRecorder::of(&model.services[s]))),
            ),
            discovery: (0..services).map(discovery).collect(),
            queues: queues.collect(),
            stores: vec![StoreReads::default(); model.stores.len()],
            deployments: vec![Deployment::default(); changes(model).len()],
            busiest: BusiestRecorder::of(model, &world.counters),
            ..Self::new(schedule, sizes, &breakers, progress)
        };
        recorder.windows.pools = vec![Vec::new(); pools];
        recorder.windows.queues = vec![Vec::new(); model.queues.len()];
        recorder
    }

    /// For a world with this many workloads, services and transaction steps. `edges` says for each edge whether
    /// it has circuit breakers.
    fn new(
        schedule: Schedule,
        [workloads, services, transactions]: [usize; 3],
        edges: &[bool],
        progress: &'a dyn Watcher,
    ) -> Self {
        let breakers = edges
            .iter()
            .enumerate()
            .filter(|(_, has_breaker)| **has_breaker)
            .map(|(edge, _)| edge);
        Self {
            progress,
            calls: vec![CallMarks::default(); edges.len()],
            bulkheads: vec![BulkheadCounts::default(); edges.len()],
            pools: Vec::new(),
            latencies: vec![Histogram::default(); workloads],
            waiting: vec![Vec::new(); workloads],
            queued: vec![Vec::new(); services],
            services: vec![ServiceMarks::default(); services],
            busiest: BusiestRecorder::default(),
            transactions: vec![TransactionRecorder::default(); transactions],
            groups: Vec::new(),
            discovery: Vec::new(),
            queues: Vec::new(),
            queue_workloads: MessageRecorder::default(),
            batches: BTreeMap::new(),
            stores: Vec::new(),
            deployments: Vec::new(),
            faults: FaultLog::default(),
            windows: Windows::new(
                schedule.windows(),
                workloads,
                services,
                edges.len(),
                breakers,
            ),
            causes: None,
            sections: None,
            window_start: Instant::ZERO,
            warm: schedule.warmup_end == Instant::ZERO,
            before_end: None,
            checks: Checks::new(schedule.window),
            schedule,
        }
    }

    /// Records why requests failed.
    pub(crate) fn with_causes(mut self) -> Self {
        self.causes = Some(CauseRecorder::default());
        self
    }

    /// Divides the replication into sections, for an interval within it.
    pub(crate) fn in_sections(mut self) -> Self {
        self.sections = Sections::of(&self.schedule, self.latencies.len());
        self
    }

    /// The run has ended: counts the messages that are left in a queue.
    pub(crate) fn left_in_queue(&mut self, now: Instant, queue: usize, world: &World) {
        let warmup_end = self.schedule.warmup_end;
        self.queues[queue].left(now, warmup_end, world.messages_in_queue(queue));
        for (workload, published) in world.messages_by_workload(queue) {
            if published >= warmup_end {
                self.queue_workloads
                    .count(queue, workload, now.since(published), None);
            }
        }
    }

    /// The run has ended with unanswered requests of workloads, which were issued at these times.
    pub(crate) fn left_waiting(&mut self, requests: impl Iterator<Item = (usize, Instant)>) {
        for (workload, issued) in requests {
            if issued >= self.schedule.warmup_end {
                self.waiting[workload].push(issued);
            }
        }
    }

    /// The run has ended with requests in the queues of services, which arrived at these times.
    pub(crate) fn left_queued(&mut self, requests: Vec<(usize, Instant)>) {
        for (service, arrived) in requests {
            if arrived >= self.schedule.warmup_end {
                self.queued[service].push(arrived);
            }
        }
    }

    /// Closes the last window at the end of the run, and returns the measurements.
    pub(crate) fn finish(mut self, end: Instant, counters: &mut Counters) -> Measured {
        self.pass(end, counters);
        if self.window_start < end {
            self.close_window(end, counters);
        } else {
            // Events at the instant at which the run was stopped are in no window.
            for (latencies, measured) in counters.latencies.iter_mut().zip(&mut self.latencies) {
                close_latencies(latencies, measured);
            }
        }
        let failed = counters.failed();
        for change in &mut self.deployments {
            change.finish(failed);
        }
        // The rest of a run that ended early counts as done.
        self.progress
            .advance(self.schedule.end.since(self.checks.reported()));
        let unanswered = self.count_unanswered(end, counters);
        let services = self.finish_services(end, counters);
        let warm = self.warm;
        let edges = counters.calls.iter().zip(&self.calls);
        let edges = edges.map(|(calls, marks)| CallCounts {
            calls: if warm {
                calls.started - marks.warmup
            } else {
                0
            },
            ..CallCounts::of(calls)
        });
        let measured = |(before, slots)| {
            if warm {
                BulkheadCounts::since(before, slots, end)
            } else {
                BulkheadCounts::default()
            }
        };
        let bulkheads = self.bulkheads.iter().zip(&counters.bulkheads).map(measured);
        let pools = self.pools.iter().zip(&counters.pools).map(measured);
        let seconds = end.since(self.schedule.warmup_end).as_secs_f64();
        let discovery = self.discovery.iter();
        let discovery = discovery.map(|service| service.finish(end, seconds));
        let queues = self.queues.iter().map(|queue| queue.finish(end, seconds));
        let groups = self.groups.into_iter();
        Measured {
            groups: groups.map(|(_, group)| group.finish(end, warm)).collect(),
            time: end.since(self.schedule.warmup_end),
            edges: edges.collect(),
            bulkheads: bulkheads.collect(),
            pools: pools.collect(),
            services,
            busiest: self.busiest.finish(self.schedule.warmup_end, end, counters),
            transactions: (self.transactions.iter())
                .map(TransactionRecorder::finish)
                .collect(),
            discovery: discovery.collect(),
            queues: queues.collect(),
            queue_workloads: self.queue_workloads.finish(),
            batches: self.batches,
            delays: self.queues.iter().map(QueueRecorder::delays).collect(),
            stores: self.stores,
            latencies: self.latencies,
            unanswered,
            windows: self.windows,
            causes: self.causes.map(CauseRecorder::finish),
            deployments: self.deployments,
            sections: self.sections.and_then(Sections::finish),
            strikes: self.faults.strikes(self.schedule.warmup_end, end),
            faults: self.faults.finish(end),
        }
    }

    /// By service. Requests that are stuck in a queue count with the time that they have waited.
    fn finish_services(
        &self,
        end: Instant,
        counters: &mut Counters,
    ) -> Vec<(ServiceTotals, Extremes)> {
        let Schedule {
            warmup_end, window, ..
        } = self.schedule;
        let first = warmup_end.as_nanos().div_ceil(window.as_nanos()) as usize;
        let seconds = end.since(warmup_end).as_secs_f64();
        let services = counters.services.iter_mut().enumerate();
        let services = services.map(|(s, service)| {
            let totals = if self.warm {
                ServiceTotals::of(service, end).since(&self.services[s].warmup)
            } else {
                ServiceTotals::default()
            };
            let mut waits = service.take_waits();
            let waited = self.queued[s].iter().map(|&at| end.since(at)).collect();
            for waited in unanswered(waited, &waits, totals.arrived, seconds) {
                waits.record(waited.as_nanos());
            }
            let extremes = Extremes {
                queue: if self.warm { service.queue.max() } else { 0 },
                instances: if self.warm {
                    service.instances.max()
                } else {
                    0
                },
                wait: Times::of(&waits),
                most_held: service.most_held,
                busiest: busiest(&self.windows.services[s], first),
            };
            (totals, extremes)
        });
        services.collect()
    }

    /// By workload. The latency of such a request is the time that it has waited.
    fn count_unanswered(&mut self, end: Instant, counters: &Counters) -> Vec<Unanswered> {
        let seconds = end.since(self.schedule.warmup_end).as_secs_f64();
        let waiting = std::mem::take(&mut self.waiting).into_iter();
        let requests = counters.calls.iter().zip(&self.calls);
        let measured = self.latencies.iter_mut().zip(&mut self.windows.workloads);
        let window = self.schedule.window;
        let workloads = waiting.zip(requests).zip(measured);
        let counts = workloads.map(|((issued, (calls, marks)), (latencies, rows))| {
            let waited = issued.into_iter().map(|issued| end.since(issued)).collect();
            let issued = calls.started - marks.warmup;
            let unanswered = unanswered(waited, latencies, issued, seconds);
            let mut counted = Unanswered::default();
            for age in unanswered {
                latencies.record(age.as_nanos());
                let issued = Instant::from_nanos(end.as_nanos() - age.as_nanos());
                counted.add(issued);
                let at = window_at(issued, window, rows.len());
                if let Some(row) = rows.get_mut(at) {
                    row.unanswered += 1;
                }
            }
            counted
        });
        counts.collect()
    }
}

#[cfg(test)]
mod tests;
