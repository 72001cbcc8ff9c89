//! The simulated world: the core, and the stations around it.
//!
//! Everything that arrives for a station is handed to it here.

use crate::cause::{ChainId, Chains};
use crate::config::ConfigServer;
use crate::core::id::SegmentId;
use crate::core::{
    Core, Edge, Fate, InFlightAlarm, KeyCounts, MessageId, Notice, Op, OrderState, Path,
    PathCounts, StepId, TimerId,
};
use crate::counters::Counters;
use crate::deployments::Deployments;
use crate::discovery::ServiceDiscovery;
use crate::events::{Job, Message, Timer};
use crate::groups::Groups;
use crate::limits::Rations;
use crate::limits::Violation;
use crate::probes::Probes;
use crate::queues::Queues;
use crate::scaling::Scaling;
use crate::standby::Standbys;
use crate::startup::Startups;
use crate::stations::Station;
use crate::subchannels::Subchannels;
use crate::transactions::{TransactionStep, Transactions};
use crate::warm_up::WarmUps;
use crate::worker_growth::GrowingWorkers;
use crate::{OverdueTransactions, ProfilePlan, ProfileSums, Subject, UnfinishedTransaction};
use clock::{Duration, Instant};
use engine::Stamp;
use model::{Model, Place};
use policy::Outcome::Unavailable;
use protocol::replication::{Node, Replica};
use std::collections::BTreeMap;

/// The maximum number of errors in records that are reported.
const MAX_AUDIT_ERRORS: usize = 20;

/// One replication of a model: its state at the current instant.
#[allow(missing_debug_implementations)] // a million slots
pub struct World {
    /// The totals so far.
    pub counters: Counters,
    pub(crate) core: Core,
    /// When the observer of the run wants to be called next.
    pub(crate) observer_due: Instant,
    pub(crate) rations: Rations,
    groups: Groups,
    standbys: Standbys,
    pub(crate) transactions: Transactions,
    discovery: ServiceDiscovery,
    config: ConfigServer,
    pub(crate) queues: Queues,
    deployments: Deployments,
    scaling: Scaling,
    probes: Probes,
    warm_ups: WarmUps,
    growing_workers: GrowingWorkers,
    startups: Startups,
    subchannels: Subchannels,
}

impl World {
    /// The initial world of `model`, for one replication (counted from 0).
    pub fn new(model: &Model, seed: u64, replication: u32) -> Self {
        Self::on_path(model, seed, replication, Path::Compact)
    }

    /// The same world, which uses no faster path than `limit`: to test that all paths give the same results.
    pub fn on_path(model: &Model, seed: u64, replication: u32, limit: Path) -> Self {
        let model = &*model.with_reads_as_calls();
        let mut core = Core::new(model, seed, replication, limit);
        let mut world = Self {
            counters: Counters::default(),
            observer_due: Instant::NEVER,
            rations: Rations::default(),
            groups: Groups::new(model, &core, seed, replication),
            standbys: Standbys::new(model, &core, seed, replication),
            transactions: Transactions::new(model, &core, seed, replication),
            discovery: ServiceDiscovery::new(model, &core, seed, replication),
            config: ConfigServer::new(model, &core, seed, replication),
            queues: Queues::new(model, &core, seed, replication),
            deployments: Deployments::new(model, &mut core, seed, replication),
            scaling: Scaling::new(model),
            probes: Probes::new(model, &core, seed, replication),
            warm_ups: WarmUps::new(model, &core),
            growing_workers: GrowingWorkers::new(model),
            startups: Startups::new(model, &core),
            subchannels: Subchannels::new(model, &core, seed, replication),
            core,
        };
        world.each_station(|station, core| station.start(core));
        (world.core).schedule_all(model, |core| world.groups.start_replicas(core));
        if model.has_limited_nodes() {
            // Callers know from the start which instances have no node.
            world.dispatch_notices();
        }
        world.counters = world.core.reporter.take_counters();
        world.discovery.report_views(&mut world.core);
        world
    }

    fn each_station(&mut self, notify: impl Fn(&mut dyn Station, &mut Core)) {
        let stations: [&mut dyn Station; _] = [
            &mut self.groups,
            &mut self.standbys,
            &mut self.transactions,
            &mut self.discovery,
            &mut self.config,
            &mut self.queues,
            &mut self.deployments,
            &mut self.scaling,
            &mut self.probes,
            &mut self.warm_ups,
            &mut self.growing_workers,
            &mut self.startups,
            &mut self.subchannels,
        ];
        for station in stations {
            notify(station, &mut self.core);
        }
    }

    pub(crate) fn take_samples(&mut self) {
        let queues = &self.queues;
        (self.core).take_samples(|core, snapshot| queues.sample_messages(core, snapshot));
    }

    /// The stations whose records are checked.
    pub(crate) fn audited(&self) -> [&dyn Station; 4] {
        [
            &self.transactions,
            &self.groups,
            &self.queues,
            &self.deployments,
        ]
    }

    /// Errors in the records of the core and of the stations, and transactions that will never be decided.
    #[cold]
    pub(crate) fn audit(&self) -> Vec<Violation> {
        let stations = self.audited();
        let owns_step = |step| stations.iter().any(|station| station.owns_step(step));
        let Some(mut errors) = self.core.audit(&owns_step) else {
            return Vec::new();
        };
        errors.extend((stations.iter()).flat_map(|station| station.audit(&self.core)));
        errors.truncate(MAX_AUDIT_ERRORS);
        let errors = errors.into_iter();
        let errors = errors.map(|what| {
            self.core
                .new_violation("the simulator's state is consistent", what)
        });
        errors
            .chain(self.transactions.stuck_in_doubt(&self.core))
            .collect()
    }

    /// Passes the core's notices to the stations.
    pub(crate) fn dispatch_notices(&mut self) {
        while let Some(notice) = self.core.urgent_work.notices.pop_front() {
            self.dispatch_notice(notice);
        }
    }

    fn dispatch_notice(&mut self, notice: Notice) {
        let core = &mut self.core;
        match notice {
            Notice::Crashed(id) => self.each_station(|station, core| station.crashed(core, id)),
            Notice::Removed(id) => self.transactions.removed(core, id),
            Notice::Started(id) => self.each_station(|station, core| station.started(core, id)),
            Notice::PauseChanged(id) => {
                self.each_station(|station, core| station.pause_changed(core, id))
            }
            Notice::Terminating(id) => {
                self.each_station(|station, core| station.terminating(core, id))
            }
            Notice::Draining(id) => self.each_station(|station, core| station.draining(core, id)),
            Notice::DrainedChanged(id) => self.queues.drained_changed(core, id),
            Notice::StepStopped(step) => {
                self.each_station(|station, core| station.step_stopped(core, step));
            }
            Notice::Readiness { instance, is_ready } => {
                self.discovery.readiness(core, instance, is_ready);
                self.deployments.readiness(core, instance, is_ready);
            }
            Notice::StartLimited(id, until) => self.startups.limit(core, id, until),
            Notice::Initializing(id) => {
                self.config.fetch(core, id);
                self.transactions.started(core, id);
                self.discovery.restart_views(core, id);
                self.startups.initialize(core, id);
            }
            Notice::Unhealthy(id) => self.deployments.restart(core, id),
            Notice::Kill(id, why) => self.deployments.kill_soon(core, id, why),
            Notice::Rebooted(id) => self.discovery.update_endpoint(core, id),
            Notice::Unreachable(id) => self.deployments.readiness(core, id, false),
            Notice::Disrupted {
                instance,
                by,
                begins,
            } => self.deployments.disrupted(core, instance, by, begins),
            Notice::Stranded(id) => self.deployments.reschedule(core, id),
            Notice::Unplaced(id) => self.deployments.unplaced(core, id),
            Notice::Promoted { service } => {
                self.discovery.name_changed(core, service);
                self.transactions.promoted(core, service);
                core.review_read_replicas();
            }
            Notice::NameChanged { service } => self.discovery.name_changed(core, service),
            Notice::NetworkChanged => {
                core.review_pool_links();
                self.standbys.network_changed(core);
                core.review_read_replicas();
                self.queues.review(core, None);
                self.discovery.review_consul(core);
                self.subchannels.watch_unreachable(core);
            }
            Notice::LeaderChanged => self.discovery.review_consul(core),
            Notice::LockHeld(id) => {
                self.standbys
                    .lock_changed(core, core.instances[id].service, Some(id))
            }
            Notice::LockLost { service } => self.standbys.lock_changed(core, service, None),
            Notice::Wanted { service } => self.scaling.wanted(core, service),
            Notice::Connect(peers) => self.subchannels.connect_idle(core, peers),
            Notice::PingDue { peers, host } => self.subchannels.resume_pings(core, peers, host),
            Notice::ConnectionFailed(peers) => self.discovery.connection_failed(core, peers),
            Notice::Step(step) => self.step(step),
            Notice::AtReplica(root) => self.groups.request(core, root),
            Notice::Call => self.transactions.call_event(core),
            Notice::JobEnded(job) => {
                let (job, outcome) = core.take_job(job);
                match job {
                    Job::Transaction(job) => self.transactions.job_ended(core, job, outcome),
                    Job::Verification(job) => self.deployments.job_ended(core, job, outcome),
                    Job::Startup(attempt) => self.startups.job_ended(core, attempt, outcome),
                    Job::Probe(job) => self.probes.job_ended(core, job, outcome),
                    Job::HealthCheck(check) => {
                        self.discovery
                            .answer_probe(core, check, outcome.is_success())
                    }
                    Job::AgentCheck(check) => {
                        let answer = (check, outcome.is_success());
                        self.discovery
                            .review_check(core, check.instance, Some(answer));
                    }
                    Job::Message(job) => self.queues.job_ended(core, job, outcome),
                    Job::Refresh(entry) => core.refreshed(entry),
                    Job::Refill(pool) => core.connection_opened(pool, outcome.is_success()),
                }
            }
            Notice::JobLost(job) => match core.take_job(job).0 {
                Job::Transaction(job) => self.transactions.job_ended(core, job, Unavailable),
                Job::Message(job) => self.queues.job_cut_short(core, job),
                Job::Refresh(entry) => core.refreshed(entry),
                Job::Refill(pool) => core.connection_opened(pool, false),
                _ => {}
            },
            Notice::ConfigPushed => {
                self.config.pushed(core);
                self.scaling.pushed(core);
                self.deployments.publish_drained(core);
            }
            Notice::PlannedPush(push) => self.deployments.pushed(core, push),
            Notice::StageOver(push) => {
                self.deployments.stage_over(core, push);
                self.config.publish_stage(core, push);
            }
            Notice::Scale { service, instances } => {
                self.deployments.scale(core, service, instances);
            }
            Notice::Queue {
                queue,
                change,
                control,
            } => self.queues.control(core, queue, change, control),
        }
    }

    /// A task waits for a station to do its step.
    fn step(&mut self, step: StepId) {
        let core = &mut self.core;
        if !core.is_waiting(step) {
            return;
        }
        match core.program.ops[core.tasks[step.task].pc as usize] {
            Op::Transaction { number } => self.transactions.step(core, step, number),
            Op::Publish { queue } => self.queues.step(core, step, queue),
            _ => self.groups.step(core, step),
        }
    }

    /// A message of a station has arrived.
    #[inline(never)]
    pub(crate) fn message(&mut self, slot: MessageId, stamp: Stamp) {
        let core = &mut self.core;
        let Some(arrived) = core.take_message(slot, stamp) else {
            return;
        };
        let route = (arrived.from, arrived.to);
        match (arrived.message, arrived.fate) {
            (message, Fate::Lost) => self.lost(message),
            (Message::Transaction(message), _) => self.transactions.message(core, route, message),
            (Message::Group(message), Fate::Delivered) => self.groups.message(core, route, message),
            (Message::Group(_), _) => {}
            (Message::Discovery(message), Fate::Delivered) => {
                self.discovery.message(core, route, message)
            }
            (Message::Discovery(message), _) => self.discovery.undelivered(core, route, &message),
            (Message::Subchannel(message), _) => self.subchannels.message(core, route, message),
            (Message::Queue(message), Fate::Delivered) => self.queues.message(core, route, message),
            (Message::Queue(message), _) => self.queues.undelivered(core, &message),
            (Message::Signal(signal), _) => core.receive_signal(arrived.from, signal),
        }
    }

    /// TCP resends a message, or gives up.
    #[cold]
    pub(crate) fn resend(&mut self, segment: SegmentId, stamp: Stamp) {
        if let Some(slot) = self.core.resend(segment, stamp) {
            let message = self.core.messages.remove(slot);
            self.lost(message);
        }
    }

    /// The stations that keep track of their messages learn of the loss of one that was in transit.
    #[cold]
    fn lost(&mut self, message: Message) {
        match message {
            Message::Transaction(message) => self.transactions.timed_out(&mut self.core, message),
            Message::Queue(packet) => self.queues.undelivered(&mut self.core, &packet),
            Message::Group(_)
            | Message::Discovery(_)
            | Message::Subchannel(_)
            | Message::Signal(_) => {}
        }
    }

    /// A timer of a station is due.
    #[inline(never)]
    pub(crate) fn timer(&mut self, slot: TimerId, stamp: Stamp) {
        let core = &mut self.core;
        let Some((owner, timer)) = core.take_timer(slot, stamp) else {
            return;
        };
        match timer {
            Timer::Transaction(timer) => self.transactions.timer(core, timer),
            Timer::Group(timer) => self.groups.timer(core, owner, timer),
            Timer::Discovery(timer) => self.discovery.timer(core, owner, timer),
            Timer::Config(timer) => self.config.timer(core, owner, timer),
            Timer::Deployment(timer) => self.deployments.timer(core, timer),
            Timer::Queue(timer) => self.queues.timer(core, timer),
            Timer::Scaling(timer) => {
                let now = core.now;
                let backlog = |queue, service, only_waiting| {
                    self.queues.backlog(now, queue, service, only_waiting)
                };
                self.scaling.timer(core, timer, &backlog);
            }
            Timer::Standby(timer) => self.standbys.timer(core, timer),
            Timer::Subchannel(timer) => self.subchannels.timer(core, timer),
            Timer::Probe(timer) => self.probes.timer(core, timer),
            Timer::WarmUp(timer) => self.warm_ups.timer(core, timer),
            Timer::WorkerGrowth(timer) => self.growing_workers.timer(core, timer),
            Timer::Connect(attempt) => core.connect_due(attempt),
            Timer::Refill(pool) => core.refill_pool(pool),
            Timer::Deadline { is_last } => core.deadlines_due(is_last),
            Timer::Startup(attempt) => self.startups.attempt(core, attempt),
            Timer::StartupTimeout(attempt) => {
                if let Some(id) = self.startups.still_starting(core, attempt) {
                    self.deployments.start_timed_out(core, id);
                }
            }
        }
    }
}

/// Queries about a world between runs.
impl World {
    /// The edges of the call graph, by number; those of the workloads come first, in order.
    pub fn edges(&self) -> &[Edge] {
        &self.core.edges
    }

    /// Drops it with the code of this crate, which is optimised even where that of the caller is not.
    #[inline(never)]
    pub fn discard(self) {}

    /// How many events each path has handled.
    pub fn path_counts(&self) -> PathCounts {
        self.core.path_counts()
    }

    /// By edge: calls that have not ended, counted from the calls themselves, as a check of the counters.
    pub fn in_flight(&self) -> Vec<u64> {
        self.core.in_flight()
    }

    /// The time that it has reached.
    pub fn now(&self) -> Instant {
        self.core.engine.now()
    }

    /// The number of calls, of tasks that serve them, and of messages that no handler has finished.
    pub fn work_in_progress(&self) -> usize {
        let (calls, tasks) = (&self.core.calls, &self.core.tasks);
        let live =
            calls.slots() - calls.free_slots().len() + tasks.slots() - tasks.free_slots().len();
        live + self.queues.unhandled().len()
    }

    /// All instances of a service stand still for this time, from now on.
    pub fn pause(&mut self, service: usize, time: Duration) {
        let now = self.now();
        for id in self.core.instances_of(service as u32) {
            self.core.schedule_pause(id, now, time);
        }
    }

    /// The requests of workloads that wait for an answer, which connected sessions do not: their workload, and when they
    /// were issued.
    pub fn waiting_requests(&self) -> impl Iterator<Item = (usize, Instant)> {
        let requests = self.core.waiting_calls().map(|call| {
            let call = &self.core.calls[call];
            let edge = self.core.sites[call.site].edge as usize;
            (edge, call.started)
        });
        requests.filter(|(edge, _)| *edge < self.counters.latencies.len())
    }

    /// The requests that wait at an instance for their first work: their service, and since when.
    pub fn queued_requests(&self) -> Vec<(usize, Instant)> {
        self.core.queued_requests()
    }

    /// Unfinished work for callers that have given up, which the counters do not have yet: its service and its time so far.
    pub fn work_being_wasted(&self, now: Instant) -> Vec<(usize, Duration)> {
        self.core.work_being_wasted(now)
    }

    /// Why requests of workloads have not ended, if an observer wants causes: for those that `is_wanted` accepts by
    /// their workload and the time when they were issued, both of these and the cause.
    pub fn causes_of_waiting(
        &mut self,
        is_wanted: impl Fn(usize, Instant) -> bool,
    ) -> Vec<(usize, Instant, ChainId)> {
        let workloads = self.counters.latencies.len();
        self.core
            .causes_of_waiting(|edge, issued| edge < workloads && is_wanted(edge, issued))
    }

    /// The `transaction` steps of the model, by number.
    pub fn transactions(&self) -> &[TransactionStep] {
        &self.transactions.steps
    }

    /// The transactions whose undo or confirmation keeps failing, or was given up: their step, and when they began.
    pub fn stuck_transactions(&self) -> impl Iterator<Item = (usize, Instant)> {
        self.transactions.stuck()
    }

    /// How many callers have their own view of a service: 0 if its discovery is static.
    pub fn watchers(&self, service: usize) -> u32 {
        self.discovery.watchers(service)
    }

    /// When the messages in a queue (by its number in the model) were published, waiting or delivered: once for
    /// each group of consumers that has not acknowledged them.
    pub fn messages_in_queue(&self, queue: usize) -> impl Iterator<Item = Instant> {
        self.queues.messages_in(queue).into_iter()
    }

    /// The same with the workload of each message, in a queue that several workloads can reach; otherwise none.
    pub fn messages_by_workload(&self, queue: usize) -> Vec<(usize, Instant)> {
        self.queues.messages_by_workload(queue)
    }

    /// How many messages for a queue no broker has stored, although their `publish` steps succeeded: they were
    /// refused, or lost on the way, in a crash or with a leader.
    pub fn messages_never_stored(&self, queue: usize) -> u64 {
        self.queues.never_stored(queue)
    }

    /// How the keys of a workload fared; `None` if it has none. A request that has not ended counts as failed if
    /// `is_unanswered` accepts the time when it was issued.
    pub fn key_counts(
        &self,
        workload: usize,
        is_unanswered: &dyn Fn(Instant) -> bool,
    ) -> Option<KeyCounts> {
        self.core.key_counts(workload, is_unanswered)
    }

    /// The chains of causes that [`crate::Observer::request_failed`] refers to, if an observer wants causes.
    pub fn chains(&self) -> Option<&Chains> {
        self.core.chains()
    }

    /// The number of orders in each state, in the order of [`OrderState::ALL`]; `None` if the model follows
    /// none. Includes the orders of the warm-up.
    pub fn orders(&self) -> Option<[u64; OrderState::ALL.len()]> {
        let mut states = [0; OrderState::ALL.len()];
        for order in self.placed_orders()? {
            states[order.state as usize] += 1;
        }
        Some(states)
    }

    /// The same orders one by one.
    pub fn placed_orders(&self) -> Option<impl Iterator<Item = crate::PlacedOrder>> {
        let stations = self.audited().into_iter();
        let in_progress = stations.flat_map(|station| station.orders(&self.core));
        self.core
            .orders(in_progress, self.transactions.stuck_orders())
    }

    /// By service: the number of instances that are in none of these places, including those that can be
    /// started later.
    pub fn instances_outside(&self, places: &[Place]) -> Vec<u32> {
        self.core.instances_outside(places)
    }

    /// Calls `callback` once, when this many requests or calls are in flight for the first time. The simulation
    /// waits until it returns.
    pub fn alarm_at_in_flight(&mut self, from: usize, callback: impl FnOnce() + Send + 'static) {
        let callback = Box::new(callback);
        self.core.in_flight_alarm = Some(InFlightAlarm { from, callback });
    }

    /// Replaces the protocol of all replicas, for tests of what checks them.
    pub fn replace_replicas(&mut self, make: impl Fn(Node) -> Box<dyn Replica>) {
        self.groups.replace(make);
    }

    /// Samples what requests and messages wait for during the next run. That makes no other difference to it.
    pub fn profile(&mut self, plan: ProfilePlan) {
        self.core.profile(plan);
    }

    /// Ends the profile of a run that was `measured` between two times. Each subject has up to eight `limits` of latency.
    pub fn sum_profile(
        &mut self,
        limits: &BTreeMap<Subject, Vec<Duration>>,
        measured: (Instant, Instant),
        window: Duration,
    ) -> ProfileSums {
        self.core.sum_profile(limits, measured, window)
    }

    /// The messages that no handler has finished, once for each group: their queue, their workload, and when their `publish`
    /// step began.
    pub fn unhandled_messages(&self) -> Vec<(usize, usize, Instant)> {
        self.queues.unhandled()
    }

    /// How many stored messages a queue has lost because a replica without them became the leader.
    pub fn truncated_messages(&self, queue: usize) -> u64 {
        self.queues.truncated(queue)
    }

    /// By step: the transactions that were left in doubt or half done in a run that has ended at this time.
    pub fn overdue_transactions(&self, end: Instant) -> Vec<OverdueTransactions> {
        self.transactions.overdue(self.counters.from, end)
    }

    /// The transactions that are not over.
    pub fn unfinished_transactions(&self) -> impl Iterator<Item = UnfinishedTransaction> {
        self.transactions.unfinished()
    }
}
