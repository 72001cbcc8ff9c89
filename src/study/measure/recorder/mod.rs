//! Measures one replication.
//!
//! The world counts calls and the work of services itself. The values of windows and of the warm-up are
//! differences between its counters, taken in [`cluster::Observer::tick`]. Everything else is counted here when the
//! world reports it. A latency is counted once, in the histogram of the current window, which is added to that
//! of the run when the window ends. Memory depends on the model and the number of windows, not on the number of
//! requests. A study says which windows it reads ([`Windowed`]); without any, the run is not interrupted at their ends.
//!
//! What runs once for each replication is written as plain loops, and skips the parts that a model lacks. `release` does
//! not optimise this crate: each chain of iterators is a dozen functions, which are no longer in any cache after a run.

mod boundaries;
mod checks;
mod marks;
mod observer;
mod steps;

use super::figures::workload::{Fates, late_ns};
use crate::causes::CauseRecorder;
use crate::fault_log::FaultLog;
use crate::figures::batch::Batches;
use crate::figures::bulkhead::BulkheadCounts;
use crate::figures::busiest::BusiestRecorder;
use crate::figures::call::CallCounts;
use crate::figures::census::Census;
use crate::figures::deployment::{Deployment, changes};
use crate::figures::discovery::DiscoveryRecorder;
use crate::figures::group::GroupRecorder;
use crate::figures::node::NodeUse;
use crate::figures::queue::QueueRecorder;
use crate::figures::service::{Extremes, ServiceSize, ServiceTotals};
use crate::figures::store::StoreReads;
use crate::figures::tenants::MessageRecorder;
use crate::figures::times::Times;
use crate::figures::transaction::TransactionRecorder;
use crate::growth::Growth;
use crate::lost_work::request_limit;
use crate::observed::{Observed, Pooled};
use crate::schedule::Schedule;
use crate::sections::Sections;
use crate::windows::{Windowed, Windows, busiest};
use checks::Checks;
use clock::{Duration, Instant};
use cluster::{Counters, World};
use marks::{CallMarks, ServiceMarks, Starts};
use model::Model;
use sorted::SortedMap;
use stats::Histogram;
use steps::StepRecorder;

/// Hears how far a replication has come, and can stop it.
pub trait Watcher {
    /// Adds simulated time.
    fn advance(&self, time: Duration);
    fn is_stopped(&self) -> bool;

    /// Looks at the limit of time, although no simulated time has passed, and says whether to stop.
    fn poll(&self) -> bool {
        self.advance(Duration::ZERO);
        self.is_stopped()
    }
}

/// Counts the events of one replication.
pub struct Recorder<'a> {
    schedule: Schedule,
    windowed: Windowed,
    /// Whether edges have windows: those of bulkheads are among them.
    has_edge_windows: bool,
    /// By service.
    sizes: Vec<ServiceSize>,
    progress: &'a dyn Watcher,
    /// By edge.
    calls: Vec<CallMarks>,
    /// By edge, and by pool of connections: the counts at the end of the warm-up.
    bulkheads: Vec<BulkheadCounts>,
    pools: Vec<BulkheadCounts>,
    /// By workload: the latencies of successful requests that were issued after the warm-up, in windows that
    /// have ended.
    latencies: Vec<Histogram>,
    /// By workload: the nanoseconds above which a response misses its SLO.
    late_ns: Vec<u64>,
    /// By workload: the time after which a request is lost work.
    overdue_after: Vec<Duration>,
    /// By workload: whether its requests are sessions. Their number is no backlog, and their length no waiting time.
    has_sessions: Vec<bool>,
    /// By workload: its requests in flight.
    growth: Vec<Growth>,
    /// The number of the next reading of all backlogs, and when it is due.
    next_reading: (usize, Instant),
    steps: StepRecorder,
    /// By service: the arrival times of the requests that are still in its queues at the end.
    queued: Vec<Vec<Instant>>,
    services: Vec<ServiceMarks>,
    /// By node: its totals at the end of the warm-up, and at the start of the window.
    nodes: Vec<[NodeUse; 2]>,
    busiest: BusiestRecorder,
    /// By step: transactions that began after the warm-up. Indexing a slice takes no call, even without optimisation.
    transactions: Box<[TransactionRecorder]>,
    /// By the numbers of the replicated services.
    groups: Vec<(usize, GroupRecorder)>,
    /// By service.
    discovery: Vec<DiscoveryRecorder>,
    queues: Box<[QueueRecorder]>,
    queue_workloads: MessageRecorder,
    /// By service with batching.
    batches: SortedMap<usize, Batches>,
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
    /// Is asked after each window whether the run may end, and its last answer.
    pub until: Option<&'a dyn Fn(&Windows) -> bool>,
    pub has_seen_enough: bool,
}

/// What was measured in one replication. [`Observed::split`] adds the counts that need the model to `observed`.
pub struct Measured {
    pub observed: Observed,
    pub pooled: Pooled,
    pub(crate) windowed: Windowed,
    pub edges: Vec<CallCounts>,
    /// By edge.
    pub(crate) bulkheads: Vec<BulkheadCounts>,
    /// By pool of connections.
    pub(crate) pools: Vec<BulkheadCounts>,
    pub services: Vec<(ServiceTotals, Extremes)>,
    pub(crate) nodes: Vec<NodeUse>,
    /// By workload: how its requests in flight still grow.
    pub(crate) growth: Vec<f64>,
    pub(crate) has_sessions: Vec<bool>,
    /// By workload; empty until its requests have been [followed](super::fates).
    pub(crate) fates: Vec<Fates>,
    /// They still count the delays of the messages that are followed.
    pub(crate) queues: Box<[QueueRecorder]>,
    pub(crate) queue_workloads: MessageRecorder,
    /// Only if they were requested.
    pub causes: Option<CauseRecorder>,
}

impl<'a> Recorder<'a> {
    /// For a world of this model.
    pub fn of(
        model: &Model,
        world: &World,
        schedule: Schedule,
        windowed: Windowed,
        progress: &'a dyn Watcher,
    ) -> Self {
        let (mut breakers, mut has_bulkheads) = (Vec::new(), false);
        for edge in world.edges() {
            breakers.push(edge.has_breaker);
            has_bulkheads |= edge.bulkhead_places > 0;
        }
        let sizes = [
            model.workloads.len(),
            model.services.len(),
            world.transactions().len(),
        ];
        let mut it = Self::new(schedule, windowed, sizes, &breakers, progress);
        it.has_edge_windows |= windowed.resources && has_bulkheads;
        it.has_sessions = (0..model.workloads.len())
            .map(|at| model.has_sessions(at))
            .collect();
        for (workload, limit) in it.late_ns.iter_mut().enumerate() {
            *limit = late_ns(model, workload);
            it.overdue_after[workload] = request_limit(model, workload);
        }
        if windowed.requests {
            it.steps = StepRecorder::of(model, &it.schedule);
        }
        it.busiest = BusiestRecorder::of(model, &world.counters);
        for (s, service) in model.services.iter().enumerate() {
            it.discovery
                .push(DiscoveryRecorder::new(world.watchers(s), model.slots(s)));
            if service.has_leader() {
                it.groups.push((s, GroupRecorder::of(service)));
            }
            if let Some(batching) = service.server.batching {
                it.batches.insert(s, Batches::of(batching));
            }
        }
        for _ in &world.counters.pools {
            it.pools.push(BulkheadCounts::default());
            it.windows.pools.push(Vec::new());
        }
        for _ in &world.counters.nodes {
            it.nodes.push(Default::default());
            it.windows.nodes.push(Vec::new());
        }
        for _ in &model.stores {
            it.stores.push(StoreReads::default());
        }
        if !model.queues.is_empty() {
            it.queue_workloads = MessageRecorder::of(model);
            let recorder = |queue| QueueRecorder::of(model, queue, &world.counters);
            it.queues = (0..model.queues.len()).map(recorder).collect();
            it.windows.queues = vec![Vec::new(); model.queues.len()];
        }
        it.sizes = Vec::from_iter((0..model.services.len()).map(|s| ServiceSize::of(model, s)));
        if !model.deployments.is_empty() || model.config.is_some() {
            it.deployments = vec![Deployment::default(); changes(model).len()];
        }
        it
    }

    /// For a world with this many workloads, services and transaction steps. `edges` says for each edge whether
    /// it has circuit breakers.
    pub fn new(
        schedule: Schedule,
        windowed: Windowed,
        [workloads, services, transactions]: [usize; 3],
        edges: &[bool],
        progress: &'a dyn Watcher,
    ) -> Self {
        Self {
            windowed,
            sizes: Vec::new(),
            has_edge_windows: windowed.requests,
            progress,
            calls: vec![CallMarks::default(); edges.len()],
            bulkheads: vec![BulkheadCounts::default(); edges.len()],
            pools: Vec::new(),
            latencies: vec![Histogram::default(); workloads],
            late_ns: vec![u64::MAX; workloads],
            overdue_after: vec![Duration::MAX; workloads],
            has_sessions: vec![false; workloads],
            growth: vec![Growth::default(); workloads],
            next_reading: (0, schedule.warmup_end),
            steps: StepRecorder::default(),
            queued: vec![Vec::new(); services],
            services: vec![ServiceMarks::default(); services],
            nodes: Vec::new(),
            busiest: BusiestRecorder::default(),
            transactions: vec![TransactionRecorder::default(); transactions].into(),
            groups: Vec::new(),
            discovery: Vec::new(),
            queues: Box::default(),
            queue_workloads: MessageRecorder::default(),
            batches: SortedMap::new(),
            stores: Vec::new(),
            deployments: Vec::new(),
            faults: FaultLog::default(),
            windows: Windows::new((windowed, schedule.windows()), workloads, services, edges),
            causes: None,
            sections: None,
            window_start: Instant::ZERO,
            warm: schedule.warmup_end == Instant::ZERO,
            before_end: None,
            until: None,
            has_seen_enough: false,
            checks: Checks::new(&schedule),
            schedule,
        }
    }

    /// Records why requests failed.
    pub fn with_causes(mut self) -> Self {
        self.causes = Some(CauseRecorder::default());
        self
    }

    /// Divides the replication into sections, for an interval within it.
    pub fn in_sections(mut self) -> Self {
        self.sections = Sections::of(&self.schedule, self.latencies.len());
        self
    }

    /// The run has ended: counts what is left in queues, and the transactions that are not done.
    pub fn count_unfinished(&mut self, end: Instant, world: &World) {
        let warmup_end = self.schedule.warmup_end;
        for (at, queue) in self.queues.iter_mut().enumerate() {
            queue.truncated = world.truncated_messages(at);
            queue.left(warmup_end, world.messages_in_queue(at));
            queue.never_stored = world.messages_never_stored(at);
            for (workload, published) in world.messages_by_workload(at) {
                if published >= warmup_end {
                    self.queue_workloads.count(at, workload, None);
                }
            }
        }
        // Their undo keeps failing.
        for (step, started) in world.stuck_transactions() {
            self.transactions[step].counts.stuck += u64::from(started >= warmup_end);
        }
        let overdue = world.overdue_transactions(end);
        for (step, overdue) in self.transactions.iter_mut().zip(overdue) {
            step.overdue = overdue;
        }
        for transaction in world.unfinished_transactions() {
            if transaction.started >= warmup_end {
                self.transactions[transaction.step].count_unfinished(end, transaction);
            }
        }
        for (service, arrived) in world.queued_requests() {
            if arrived >= warmup_end {
                self.queued[service].push(arrived);
            }
        }
    }

    /// Closes the last window at the end of the run, and returns the measurements.
    pub fn finish(mut self, end: Instant, counters: &mut Counters) -> Measured {
        self.pass(end, counters);
        if self.window_start < end && !self.has_seen_enough {
            self.close_window(end, counters);
        }
        // What is in no window of requests, such as the events at the instant at which the run was stopped.
        for (latencies, measured) in counters.latencies.iter_mut().zip(&mut self.latencies) {
            measured.merge(&latencies.recent[1]);
            latencies.recent[1].clear();
        }
        let failed = counters.failed();
        for change in &mut self.deployments {
            change.finish(failed);
        }
        // The rest of a run that ended early counts as done.
        self.progress
            .advance(self.schedule.end.since(self.checks.reported()));
        let (warm, warmup_end) = (self.warm, self.schedule.warmup_end);
        let seconds = end.since(warmup_end).as_secs_f64();
        let mut growth = Vec::new();
        for (backlog, has_sessions) in self.growth.iter().zip(&self.has_sessions) {
            growth.push(if *has_sessions { 0.0 } else { backlog.share() });
        }
        let mut transients = Vec::new();
        for growth in self
            .growth
            .iter()
            .chain(self.queues.iter().map(|queue| &queue.growth))
        {
            transients.push(growth.transient(end.since(warmup_end)));
        }
        let mut measured = Measured {
            windowed: self.windowed,
            growth,
            fates: Vec::new(),
            services: self.finish_services(end, counters),
            causes: self.causes.map(CauseRecorder::finish),
            has_sessions: self.has_sessions,
            queues: self.queues,
            queue_workloads: self.queue_workloads,
            observed: Observed {
                seconds,
                transients,
                busiest: self.busiest.finish(warmup_end, end, counters),
                census: Census::all(counters, warmup_end, end),
                batches: self.batches,
                deployments: self.deployments,
                sections: self.sections.and_then(Sections::finish),
                strikes: self.faults.strikes(warmup_end, end),
                faults: self.faults.finish(end),
                ..Observed::default()
            },
            pooled: Pooled {
                stores: self.stores,
                latencies: self.latencies,
                windows: self.windows,
                ..Pooled::default()
            },
            edges: Vec::new(),
            nodes: Vec::new(),
            bulkheads: Vec::new(),
            pools: Vec::new(),
        };
        let taken = |before, slots| {
            if warm {
                BulkheadCounts::since(before, slots, end)
            } else {
                BulkheadCounts::default()
            }
        };
        for (edge, calls) in counters.calls.iter().enumerate() {
            let began = calls.started - self.calls[edge].warmup;
            measured.edges.push(CallCounts {
                calls: if warm { began } else { 0 },
                ..CallCounts::of(calls)
            });
            let bulkheads = taken(&self.bulkheads[edge], &counters.bulkheads[edge]);
            measured.bulkheads.push(bulkheads);
        }
        for (pool, before) in self.pools.iter().enumerate() {
            measured.pools.push(taken(before, &counters.pools[pool]));
        }
        for (node, [before, _]) in counters.nodes.iter().zip(&self.nodes) {
            let used = warm.then(|| NodeUse::of(node, end).since(before));
            measured.nodes.push(used.unwrap_or_default());
        }
        let (observed, pooled) = (&mut measured.observed, &mut measured.pooled);
        for step in &self.transactions {
            observed.transactions.push(step.finish());
        }
        for service in &self.discovery {
            observed.discovery.push(service.finish(end, seconds));
        }
        for (_, group) in self.groups {
            let (group, times) = group.finish(end, warm);
            observed.groups.push(group);
            pooled.groups.push(times);
        }
        measured
    }

    /// By service. Requests that are still in a queue count with the time that they have waited.
    fn finish_services(
        &self,
        end: Instant,
        counters: &mut Counters,
    ) -> Vec<(ServiceTotals, Extremes)> {
        let Schedule {
            warmup_end, window, ..
        } = self.schedule;
        let first = warmup_end.as_nanos().div_ceil(window.as_nanos()) as usize;
        let mut services = Vec::with_capacity(counters.services.len());
        for (s, service) in counters.services.iter_mut().enumerate() {
            let totals = if self.warm {
                ServiceTotals::of(service, end).since(&self.services[s].warmup)
            } else {
                ServiceTotals::default()
            };
            let wait = self.windowed.resources.then(|| {
                let mut waits = service.take_waits();
                for arrived in &self.queued[s] {
                    waits.record(end.since(*arrived).as_nanos());
                }
                Times::of(&waits)
            });
            let rows = if self.windowed.resources {
                &self.windows.services[s][..]
            } else {
                &[]
            };
            let extremes = Extremes {
                queue: if self.warm { service.queue.max() } else { 0 },
                held: service.held.max(),
                instances: if self.warm {
                    service.instances.max()
                } else {
                    0
                },
                wait: wait.flatten(),
                most_memory: service.most_memory,
                busiest: self.sizes.get(s).and_then(|size| {
                    busiest(rows, first, |row| (row.serving, size.capacity_of_up(row)))
                }),
                peak_arrivals: busiest(rows, first, |row| {
                    (
                        u128::from(row.arrived) * 1_000_000_000,
                        window.as_nanos().into(),
                    )
                }),
            };
            services.push((totals, extremes));
        }
        services
    }
}
