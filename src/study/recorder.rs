//! Measures one replication.
//!
//! The world counts calls and the work of services itself. The values of windows and of the warm-up are
//! differences between its counters, taken in [`cluster::Observer::tick`]. Everything else is counted here when the
//! world reports it. A latency is counted once, in the histogram of the current window, which is added to that
//! of the run when the window ends. Memory depends on the model and the number of windows, not on the number of
//! requests.

mod checks;
mod marks;
mod observer;

use crate::causes::CauseRecorder;
use crate::drain::Draining;
use crate::fault_log::FaultLog;
use crate::figures::bulkhead::BulkheadCounts;
use crate::figures::call::CallCounts;
use crate::figures::deployment::Deployment;
use crate::figures::discovery::{Discovery, DiscoveryRecorder};
use crate::figures::group::{Group, GroupRecorder, GroupTimes};
use crate::figures::queue::{Queue, QueueRecorder};
use crate::figures::service::{Extremes, ServiceTotals};
use crate::figures::store::StoreReads;
use crate::figures::times::Times;
use crate::figures::transaction::{Transaction, TransactionRecorder};
use crate::plan::Plan;
use crate::progress::Progress;
use crate::sections::{Sectioned, Sections, Totals};
use crate::unanswered::{Unanswered, unanswered};
use crate::windows::{EdgeWindow, QUANTILES, Windows, WorkloadWindow, busiest, window_at};
use checks::Checks;
use clock::{Duration, Instant};
use cluster::{Counters, Latencies};
use marks::{CallMarks, ServiceMarks, Starts};
use stats::Histogram;

/// Counts the events of one replication.
pub(crate) struct Recorder<'a> {
    plan: Plan,
    progress: &'a Progress,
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
    /// By step: transactions that began after the warm-up.
    transactions: Vec<TransactionRecorder>,
    /// By the numbers of the replicated services.
    groups: Vec<(usize, GroupRecorder)>,
    /// By service.
    discovery: Vec<DiscoveryRecorder>,
    queues: Vec<QueueRecorder>,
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
    /// By step.
    pub(crate) transactions: Vec<Transaction>,
    /// By service.
    pub(crate) discovery: Vec<Discovery>,
    /// By queue.
    pub(crate) queues: Vec<Queue>,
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
}

impl<'a> Recorder<'a> {
    /// For a world with this many workloads, services and transaction steps. `edges` says for each edge whether
    /// it has circuit breakers.
    pub(crate) fn new(
        plan: Plan,
        [workloads, services, transactions]: [usize; 3],
        edges: &[bool],
        progress: &'a Progress,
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
            transactions: vec![TransactionRecorder::default(); transactions],
            groups: Vec::new(),
            discovery: vec![DiscoveryRecorder::default(); services],
            queues: Vec::new(),
            stores: Vec::new(),
            deployments: Vec::new(),
            faults: FaultLog::default(),
            windows: Windows::new(plan.windows(), workloads, services, edges.len(), breakers),
            causes: None,
            sections: None,
            window_start: Instant::ZERO,
            warm: plan.warmup_end == Instant::ZERO,
            before_end: None,
            checks: Checks::new(plan.window),
            plan,
        }
    }

    /// Measures the groups of these replicated services.
    pub(crate) fn with_groups(mut self, services: impl IntoIterator<Item = usize>) -> Self {
        let groups = services.into_iter();
        self.groups = groups.map(|s| (s, GroupRecorder::new())).collect();
        self
    }

    /// By service: how many callers have their own view of it, and its maximum number of instances.
    pub(crate) fn watched(mut self, services: impl Iterator<Item = (u32, u32)>) -> Self {
        let services =
            services.map(|(watchers, instances)| DiscoveryRecorder::new(watchers, instances));
        self.discovery = services.collect();
        self
    }

    /// Measures this many pools of connections.
    pub(crate) fn with_pools(mut self, pools: usize) -> Self {
        self.pools = vec![BulkheadCounts::default(); pools];
        self.windows.pools = vec![Vec::new(); pools];
        self
    }

    /// Measures this many stores.
    pub(crate) fn with_stores(mut self, stores: usize) -> Self {
        self.stores = vec![StoreReads::default(); stores];
        self
    }

    /// Measures message queues with these numbers of consumer groups.
    pub(crate) fn with_queues(mut self, groups: impl Iterator<Item = usize>) -> Self {
        self.queues = groups.map(QueueRecorder::of).collect();
        self.windows.queues = vec![Vec::new(); self.queues.len()];
        self
    }

    /// Sets for each message queue how many messages its consumers can process at once.
    pub(crate) fn draining(mut self, at_once: impl Iterator<Item = u64>) -> Self {
        for (queue, at_once) in self.queues.iter_mut().zip(at_once) {
            queue.draining = Draining::new(at_once);
        }
        self
    }

    /// Measures this many deployments and pushes.
    pub(crate) fn with_deployments(mut self, changes: usize) -> Self {
        self.deployments = vec![Deployment::default(); changes];
        self
    }

    /// Records why requests failed.
    pub(crate) fn with_causes(mut self) -> Self {
        self.causes = Some(CauseRecorder::default());
        self
    }

    /// Divides the replication into sections, for an interval within it.
    pub(crate) fn in_sections(mut self) -> Self {
        self.sections = Sections::of(&self.plan, self.latencies.len());
        self
    }

    /// The run has ended with messages in a queue, which were published at these times.
    pub(crate) fn left_in_queue(
        &mut self,
        now: Instant,
        queue: usize,
        published: impl Iterator<Item = Instant>,
    ) {
        self.queues[queue].left(now, self.plan.warmup_end, published);
    }

    /// The run has ended with unanswered requests of workloads, which were issued at these times.
    pub(crate) fn left_waiting(&mut self, requests: impl Iterator<Item = (usize, Instant)>) {
        for (workload, issued) in requests {
            if issued >= self.plan.warmup_end {
                self.waiting[workload].push(issued);
            }
        }
    }

    /// The run has ended with requests in the queues of services, which arrived at these times.
    pub(crate) fn left_queued(&mut self, requests: Vec<(usize, Instant)>) {
        for (service, arrived) in requests {
            if arrived >= self.plan.warmup_end {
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
            .advance(self.plan.end.since(self.checks.reported()));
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
        let measured = |(before, slots)| match warm {
            true => BulkheadCounts::since(before, slots, end),
            false => BulkheadCounts::default(),
        };
        let bulkheads = self.bulkheads.iter().zip(&counters.bulkheads).map(measured);
        let pools = self.pools.iter().zip(&counters.pools).map(measured);
        let seconds = end.since(self.plan.warmup_end).as_secs_f64();
        let discovery = self.discovery.iter();
        let discovery = discovery.map(|service| service.finish(end, seconds));
        let queues = self.queues.iter().map(|queue| queue.finish(end, seconds));
        let groups = self.groups.into_iter();
        Measured {
            groups: groups.map(|(_, group)| group.finish(end, warm)).collect(),
            time: end.since(self.plan.warmup_end),
            edges: edges.collect(),
            bulkheads: bulkheads.collect(),
            pools: pools.collect(),
            services,
            transactions: (self.transactions.iter())
                .map(TransactionRecorder::finish)
                .collect(),
            discovery: discovery.collect(),
            queues: queues.collect(),
            stores: self.stores,
            latencies: self.latencies,
            unanswered,
            windows: self.windows,
            causes: self.causes.map(CauseRecorder::finish),
            deployments: self.deployments,
            sections: self.sections.and_then(Sections::finish),
            faults: self.faults.finish(end),
        }
    }

    /// By service. Requests that are stuck in a queue count with the time that they have waited.
    fn finish_services(
        &self,
        end: Instant,
        counters: &mut Counters,
    ) -> Vec<(ServiceTotals, Extremes)> {
        let Plan {
            warmup_end, window, ..
        } = self.plan;
        let first = warmup_end.as_nanos().div_ceil(window.as_nanos()) as usize;
        let seconds = end.since(warmup_end).as_secs_f64();
        let services = counters.services.iter_mut().enumerate();
        let services = services.map(|(s, service)| {
            let totals = match self.warm {
                true => ServiceTotals::of(service, end).since(&self.services[s].warmup),
                false => ServiceTotals::default(),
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
                busiest: busiest(&self.windows.services[s], first),
            };
            (totals, extremes)
        });
        services.collect()
    }

    /// By workload. The latency of such a request is the time that it has waited.
    fn count_unanswered(&mut self, end: Instant, counters: &Counters) -> Vec<Unanswered> {
        let seconds = end.since(self.plan.warmup_end).as_secs_f64();
        let waiting = std::mem::take(&mut self.waiting).into_iter();
        let requests = counters.calls.iter().zip(&self.calls);
        let measured = self.latencies.iter_mut().zip(&mut self.windows.workloads);
        let window = self.plan.window;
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

    /// Passes the ends of windows and of the warm-up that are not after `now`, at which nothing has happened
    /// yet. The last window stays open for events at the last instant.
    fn pass(&mut self, now: Instant, counters: &mut Counters) {
        loop {
            let window_end = self.window_start + self.plan.window;
            if !self.warm && self.plan.warmup_end <= now.min(window_end) {
                self.end_warmup(counters);
            } else if window_end <= now && window_end < self.plan.end {
                self.close_window(window_end, counters);
            } else {
                return;
            }
        }
    }

    fn end_warmup(&mut self, counters: &mut Counters) {
        self.warm = true;
        for (marks, calls) in self.calls.iter_mut().zip(&counters.calls) {
            marks.warmup = calls.started;
        }
        for (marks, service) in self.services.iter_mut().zip(&mut counters.services) {
            marks.warmup = ServiceTotals::of(service, self.plan.warmup_end);
            service.queue.restart_max();
            service.instances.restart_max();
        }
        for service in &mut self.discovery {
            service.end_warmup(self.plan.warmup_end);
        }
        for queue in &mut self.queues {
            queue.end_warmup(self.plan.warmup_end);
        }
        let marks = self.bulkheads.iter_mut().chain(&mut self.pools);
        for (mark, slots) in marks.zip(counters.bulkheads.iter_mut().chain(&mut counters.pools)) {
            *mark = BulkheadCounts::since(mark, slots, self.plan.warmup_end);
            slots.running.restart_max();
        }
    }

    /// Must be called before the latencies of the window are cleared.
    fn pass_sections(&mut self, end: Instant, counters: &Counters) {
        let Some(sections) = &mut self.sections else {
            return;
        };
        let services = counters.services.iter();
        let totals = || Totals {
            edges: counters.calls.iter().map(CallCounts::of).collect(),
            services: services.map(|s| ServiceTotals::of(s, end)).collect(),
        };
        let latencies = counters.latencies.iter();
        let latencies = latencies.map(|latency| &latency.recent[1]);
        sections.pass(end, totals, latencies);
    }

    fn close_window(&mut self, end: Instant, counters: &mut Counters) {
        self.windows.cover(end.since(self.window_start));
        self.pass_sections(end, counters);
        let edges = counters.calls.iter().zip(&counters.bulkheads);
        let marks = self.calls.iter_mut().zip(&mut self.windows.edges);
        let starts = self
            .before_end
            .take()
            .unwrap_or_else(|| Starts::of(counters));
        for (((calls, bulkheads), (marks, rows)), (started, attempts)) in
            edges.zip(marks).zip(starts.calls)
        {
            let in_flight = calls.time_in_flight(end);
            let totals = EdgeWindow {
                started,
                attempts,
                ended: calls.ended_in_all(),
                // It is lower than before only if a call has ended twice, which is reported as a violation.
                in_flight: in_flight.max(marks.window.in_flight as i128) as u128,
                bulkheads: bulkheads.taken(end),
            };
            rows.push(totals.since(&marks.window));
            marks.window = totals;
        }
        let edges = self.windows.edges.iter().filter_map(|rows| rows.last());
        let latencies = counters.latencies.iter_mut().zip(&mut self.latencies);
        for (((latencies, measured), edge), rows) in
            latencies.zip(edges).zip(&mut self.windows.workloads)
        {
            let mut row = WorkloadWindow {
                issued: edge.started,
                ended: edge.ended,
                ..Default::default()
            };
            if let Some(quantiles) = close_latencies(latencies, measured) {
                row.measure(quantiles);
            }
            rows.push(row);
        }
        let services = counters.services.iter().zip(&mut self.services);
        let services = services.zip(&mut self.windows.services);
        for (((service, marks), rows), arrived) in services.zip(starts.arrived) {
            let totals = ServiceTotals {
                arrived,
                ..ServiceTotals::of(service, end)
            };
            rows.push(totals.since(&marks.window));
            marks.window = totals;
        }
        for (pool, rows) in counters.pools.iter().zip(&mut self.windows.pools) {
            let before: u128 = rows.iter().sum();
            rows.push(pool.taken(end) - before);
        }
        for (queue, rows) in self.queues.iter_mut().zip(&mut self.windows.queues) {
            rows.push(queue.close_window(end));
        }
        for (edge, rows) in &mut self.windows.breakers {
            let open = counters.calls[*edge].open_breakers.integral(end.as_nanos());
            let mark = &mut self.calls[*edge].open;
            rows.push(open - *mark);
            *mark = open;
        }
        if let Some(causes) = &mut self.causes {
            causes.close_window();
        }
        self.window_start = end;
    }
}

/// Takes the quantiles of a window's successful requests, adds these to the measured ones, and starts the next
/// window.
fn close_latencies(
    latencies: &mut Latencies,
    measured: &mut Histogram,
) -> Option<[u64; QUANTILES.len()]> {
    let [early, late] = &mut latencies.recent;
    measured.merge(late);
    if !early.is_empty() {
        late.merge(early);
        early.clear();
    }
    let quantiles = late.quantiles(QUANTILES);
    late.clear();
    quantiles
}

#[cfg(test)]
mod tests;
