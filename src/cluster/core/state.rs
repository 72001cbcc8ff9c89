//! The state of a running world: calls, tasks, instances, and what callers store. This is plain data, which the
//! other files change.

use crate::core::guard::Guard;
use crate::core::id::{
    CallId, ChannelId, ForkId, InstanceId, JobId, PeersId, ShareId, SiteId, TaskId,
};
use crate::core::meter::Meter;
use crate::core::network::PathId;
use crate::core::place::Location;
use crate::core::shared::ProcessorSharing;
use crate::core::slab::{NONE, Slab};
use crate::observer::Reporter;
use crate::span::{self, At};
use clock::{Duration, Instant};
use engine::{Sampler, Stamp, TimerClass};
use model::{Abandoned, CrashMode};
use policy::Queue;
use policy::{BulkheadCounts, Outcome, Pipeline};
use protocol::ordered_map::OrderedMap;

/// What a request passes on to the calls that are made for it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Origin {
    pub(crate) priority: u32,
    /// Its key, such as a customer; [`NO_KEY`] where its workload has none.
    pub(crate) key: u32,
    /// The number of its order; [`NO_ORDER`] if the model follows none.
    pub(crate) order: u32,
}

/// Stands for no order. No run has so many.
pub(crate) const NO_ORDER: u32 = u32::MAX;

/// The key of requests of a workload without keys. No workload has so many.
pub(crate) const NO_KEY: u32 = u32::MAX;

impl Origin {
    pub(crate) const fn new(priority: u32) -> Self {
        Self {
            priority,
            key: NO_KEY,
            order: NO_ORDER,
        }
    }

    /// The record, the bucket or the customer that the key stands for.
    #[inline]
    pub(crate) fn record(self) -> u32 {
        if self.key == NO_KEY { 0 } else { self.key }
    }
}

/// One call, as its caller sees it: attempts inside a policy. It fills one cache line.
#[derive(Debug)]
#[repr(align(64))]
pub(crate) struct Call {
    /// The key of the call, from which everything is drawn that belongs to it.
    pub(crate) key: u64,
    pub(crate) started: Instant,
    /// The task that waits for it; none for a workload's request.
    pub(crate) parent: TaskId,
    pub(crate) site: SiteId,
    pub(crate) channel: ChannelId,
    /// Those of its channel, or [`SINGLE_INSTANCE`] if there is nothing to balance.
    pub(crate) peers: PeersId,
    pub(crate) mode: CallMode,
    /// The attempts in flight, as a list of tasks linked by [`Task::next`].
    pub(crate) attempts: TaskId,
    /// The number of random draws that its policy has made.
    pub(crate) draws: u32,
    pub(crate) origin: Origin,
}

impl Call {
    /// The contents of a new slot.
    pub(crate) const fn blank() -> Self {
        Self {
            key: 0,
            started: Instant::ZERO,
            parent: TaskId::NONE,
            site: SiteId::NONE,
            channel: ChannelId::NONE,
            peers: SINGLE_INSTANCE,
            mode: CallMode::NoPolicy,
            attempts: TaskId::NONE,
            draws: 0,
            origin: Origin::new(0),
        }
    }
}

/// Stands for the peers of a service with a single instance, where nothing has to be balanced.
pub(crate) const SINGLE_INSTANCE: PeersId = PeersId::NONE;

/// How the outcome of a call is decided. For the first two, the decisions of the policy are known without asking it; a
/// test compares them with the policy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum CallMode {
    /// No layer: one attempt, and its outcome.
    NoPolicy,
    /// Only a timeout of constant duration: one attempt, given up when the timer fires.
    TimeoutOnly(TimerClass),
    /// Anything else: the policy is asked.
    Pipeline,
}

/// What a task is doing, with what it waits for. Reports about single requests, causes of failures and the
/// audit are based on it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum TaskState {
    /// The slot is free.
    Free,
    /// A request in transit to the instance.
    RequestInTransit,
    /// Waits in the instance's queue for a worker.
    Queued,
    /// Waits for a paused instance to accept it, which refers to it in its missed events.
    Unaccepted,
    /// Computes with a worker. On shared cores with the number of its job, else none.
    Computing(ShareId),
    /// A wait step.
    Sleeping,
    /// Waits for the worker of its own (blocking) request, which another branch uses.
    WaitingForSibling,
    /// Waits for a connection of a pool; this is the number of its turn.
    AwaitingConnection(u32),
    /// Waits for the miss of another request that looks up the same; this is the number of its turn.
    AwaitingLookup(u32),
    /// Waits for this call.
    Calling(CallId),
    /// Waits for a station to do a step, with the number of the wait: the end of a transaction, a replicated
    /// write.
    AtStation(u32),
    /// Waits for the branches or rounds of this fork.
    Forked(ForkId),
    /// About to continue, on the agenda.
    Runnable,
    /// Has answered, and waits for branches whose outcome no longer matters.
    Lingering,
    /// The answer is in transit to the caller.
    AnswerInTransit,
    /// The request or its answer was lost; the caller still waits.
    Lost,
    /// Stopped; the code that stopped it decides what happens to the slot.
    Stopped,
    /// Stopped; the queue or the agenda still refers to it, and frees it.
    Zombie,
}

impl Reporter {
    /// Sets what a task is doing, and reports it if single requests are followed.
    #[inline(always)]
    pub(crate) fn set_state(&mut self, id: TaskId, task: &mut Task, state: TaskState) {
        task.state = state;
        if self.details {
            self.activity(id, state.activity());
        }
    }
}

impl TaskState {
    /// The same for reports: only what takes time at the instance.
    fn activity(self) -> span::Doing {
        match self {
            Self::Queued | Self::Unaccepted => span::Doing::Queued,
            Self::Computing(_) => span::Doing::Computing,
            Self::Sleeping => span::Doing::Waiting,
            Self::WaitingForSibling => span::Doing::WaitingForSibling,
            Self::AwaitingConnection(_) => span::Doing::AwaitingConnection,
            Self::AwaitingLookup(_) => span::Doing::AwaitingLookup,
            _ => span::Doing::Nothing,
        }
    }
}

/// A line of execution at an instance. The root task of a request stands for the request; the
/// branches of a `parallel` and the rounds of a `repeat` are tasks below it.
#[derive(Debug)]
#[repr(align(64))] // two cache lines, not three
pub(crate) struct Task {
    /// The key from which everything is drawn that belongs to the work.
    pub(crate) key: u64,
    /// The event that it waits for.
    pub(crate) stamp: Stamp,
    /// When the present hold of a worker began.
    pub(crate) since: Instant,
    /// When the current compute step will be over.
    pub(crate) due: Instant,
    /// Of a root: when the request was sent.
    pub(crate) sent: Instant,
    /// Of a root: when its caller gave up.
    pub(crate) gave_up: Instant,
    /// Of a root: the call that it is an attempt of; none if its caller has given up.
    pub(crate) call: CallId,
    /// Of a branch: the task that forked it; none if that no longer waits for it.
    pub(crate) parent: TaskId,
    /// The root of the request; itself for a root.
    pub(crate) root: TaskId,
    /// Neighbours among the attempts of a call, or among the branches of a task.
    pub(crate) next: TaskId,
    pub(crate) prev: TaskId,
    /// For a root: the number of live tasks below it.
    pub(crate) descendants: u32,
    pub(crate) pc: u32,
    pub(crate) instance: InstanceId,
    pub(crate) state: TaskState,
    pub(crate) attempt: u8,
    pub(crate) outcome: Outcome,
    /// Of a root: a worker is held.
    pub(crate) has_worker: bool,
    /// For a root: it has been served before, so that a full queue cannot refuse it any more.
    pub(crate) admitted: bool,
    /// Of a root: one of its tasks computes (blocking requests compute one at a time).
    pub(crate) computing: bool,
    /// A part was skipped, or replaced by a substitute.
    pub(crate) degraded: bool,
    /// Of a root without a caller: it is a job of a station.
    pub(crate) is_job: bool,
    /// For a root: it was forwarded by the instance that its caller had chosen.
    pub(crate) forwarded: bool,
    /// For a root that no instance has accepted yet: it has been waiting for that since `since`.
    pub(crate) accept_delayed: bool,
    /// Of a root: what the fast path has drawn ahead, together with the time of the request in the network. That is the
    /// demand of its first step, and the time of its answer; zero if they were not drawn.
    pub(crate) first_demand: Duration,
    pub(crate) answer_latency: Duration,
    pub(crate) origin: Origin,
}

impl Task {
    /// Initialises a task in a slot that may have been used before. The caller sets the fields that are written
    /// before they are read (`root`, `call` or `parent`, `origin`, `sent`, `since`, `due`).
    #[inline]
    pub(crate) fn init(&mut self, key: u64, instance: InstanceId, pc: u32) {
        (self.key, self.instance, self.pc) = (key, instance, pc);
        (self.stamp, self.gave_up) = (Stamp::NONE, Instant::NEVER);
        (self.next, self.prev, self.descendants) = (TaskId::NONE, TaskId::NONE, 0);
        (self.state, self.outcome) = (TaskState::Runnable, Outcome::Success);
        (self.has_worker, self.admitted) = (false, false);
        (self.computing, self.degraded) = (false, false);
        (self.is_job, self.forwarded) = (false, false);
        self.accept_delayed = false;
        (self.first_demand, self.answer_latency) = (Duration::ZERO, Duration::ZERO);
    }

    /// The contents of a new slot.
    pub(crate) const fn blank() -> Self {
        Self {
            key: 0,
            stamp: Stamp::NONE,
            since: Instant::ZERO,
            due: Instant::ZERO,
            sent: Instant::ZERO,
            gave_up: Instant::NEVER,
            call: CallId::NONE,
            parent: TaskId::NONE,
            root: TaskId::NONE,
            next: TaskId::NONE,
            prev: TaskId::NONE,
            descendants: 0,
            pc: 0,
            instance: InstanceId::NONE,
            state: TaskState::Free,
            attempt: 0,
            outcome: Outcome::Success,
            has_worker: false,
            admitted: false,
            computing: false,
            degraded: false,
            is_job: false,
            forwarded: false,
            accept_delayed: false,
            first_demand: Duration::ZERO,
            answer_latency: Duration::ZERO,
            origin: Origin::new(0),
        }
    }
}

impl Task {
    /// It gets a worker, which a blocking request keeps until it ends.
    #[inline(always)]
    pub(crate) fn take_worker(&mut self, now: Instant, blocking: bool) {
        self.since = now;
        (self.has_worker, self.computing) = (blocking, blocking);
    }

    /// The fork whose branches it waits for.
    pub(crate) fn fork(&self) -> ForkId {
        match self.state {
            TaskState::Forked(fork) => fork,
            state => unreachable!("a task with branches is {state:?}"),
        }
    }

    /// The job that a root runs. It is in no list of attempts, so that `next` is free for the job's number.
    pub(crate) fn job(&self) -> Option<JobId> {
        self.is_job.then(|| JobId::from(u32::from(self.next)))
    }

    /// The root runs this job.
    pub(crate) fn set_job(&mut self, job: JobId) {
        (self.is_job, self.next) = (true, TaskId::from(u32::from(job)));
    }

    /// Separates a root from its job, if it has one.
    pub(crate) fn take_job(&mut self) -> Option<JobId> {
        let job = self.job()?;
        (self.is_job, self.next) = (false, TaskId::NONE);
        Some(job)
    }
}

impl Slab<TaskId, Task> {
    /// A list of tasks from its first one on: the attempts of a call, the last first, or the branches of a fork.
    #[inline]
    pub(crate) fn list(&self, first: TaskId) -> impl Iterator<Item = TaskId> {
        let listed = |id: TaskId| (id != TaskId::NONE).then_some(id);
        std::iter::successors(listed(first), move |&id| listed(self[id].next))
    }
}

/// The branches of a `parallel`, or the rounds of a `repeat`, that a task waits for.
#[derive(Debug)]
pub(crate) struct Fork {
    /// The first of them, as a list linked by [`Task::next`].
    pub(crate) branches: TaskId,
    /// The number that can still end.
    pub(crate) running: u32,
    /// The number that must still succeed.
    pub(crate) required: u32,
    /// The number of rounds left, including the current one.
    pub(crate) rounds: u32,
}

/// A running copy of a service.
#[derive(Debug)]
#[repr(C, align(64))] // in this order: each request needs what comes first, in two cache lines
pub(crate) struct Instance {
    /// Whether it is up, not paused, and has nothing that checks requests first: see [`Self::settle`].
    pub(crate) open: bool,
    /// Whether it is open, and has nothing but workers and a queue that is served in order: see [`super::fast`].
    pub(crate) plain: bool,
    /// As its service.
    pub(crate) blocking: bool,
    pub(crate) abandoned: Abandoned,
    pub(crate) service: u32,
    pub(crate) workers: u32,
    /// The number of busy workers.
    pub(crate) busy: u32,
    /// The number of live tasks in the queue; dead ones are removed later.
    pub(crate) waiting: u32,
    pub(crate) queue_capacity: u32,
    /// If it has admission control or degradation.
    pub(crate) guard: Option<Box<Guard>>,
    /// If an autoscaler measures it.
    pub(crate) meter: Option<Box<Meter>>,
    /// Present where the speed of work depends on other work: it shares the cores, or gets in its way.
    pub(crate) sharing: Option<Box<ProcessorSharing>>,
    /// The product of the current factors.
    pub(crate) slowdown: f64,
    /// The share of requests that fail in addition to failures of their handlers.
    pub(crate) error_ratio: f64,
    pub(crate) queue: Queue,
    pub(crate) location: Location,
    /// Its number among the instances of its service, from 0.
    pub(crate) local: u32,
    /// Its number among all replicas, where its service is replicated; else [`NONE`].
    pub(crate) replica: u32,
    /// The number of requests that wait to be accepted: for the end of a pause, or for a leader.
    pub(crate) unaccepted: u32,
    pub(crate) sharing_stamp: Stamp,
    /// Whether it serves requests, or will once it is ready; otherwise it is on standby, or about to replace
    /// others.
    pub(crate) is_current: bool,
    /// The deployment that is replacing it.
    pub(crate) replaced_by: Option<u32>,
    /// Whether it has begun to stop, and still runs.
    pub(crate) terminating: bool,
    /// It restarts because it has failed its liveness probe.
    pub(crate) is_unhealthy: bool,
    /// It was stopped on purpose, which counts as one crash.
    pub(crate) is_standby: bool,
    /// The number of crashes that keep it down, and how callers find out.
    pub(crate) crashes: u32,
    pub(crate) crash_mode: CrashMode,
    /// The event that ends its start-up; [`Stamp::NONE`] when it is ready.
    pub(crate) starting: Stamp,
    /// When it last came up.
    pub(crate) up_since: Instant,
    /// It is up and does what its start needs, but serves no request yet.
    pub(crate) initializing: bool,
    /// The number of faults that pause it.
    pub(crate) pauses: u32,
    /// Of the faults that pause it, those that a restart has ended before their time.
    pub(crate) pauses_ended_early: u32,
    /// Events that have reached it while it was paused.
    pub(crate) deferred: Vec<(crate::core::event::Event, Stamp)>,
    /// Work that a pause has stopped, by task, and how much of it is left.
    pub(crate) frozen: OrderedMap<TaskId, Duration>,
    /// It is about to stop, and refuses what is sent to it after this time.
    pub(crate) refuses_since: Instant,
    /// One of these factors: how much longer work takes because the instance has just started.
    pub(crate) cold_slowdown: f64,
    /// The edition that it runs; [`NONE`]: the model's own.
    pub(crate) revision: u32,
}

impl Instance {
    /// Updates `open` and `plain`, after any change that may affect them.
    pub(crate) fn update_flags(&mut self) {
        self.open = self.is_open();
        self.plain = self.open
            && self.error_ratio == 0.0
            && self.sharing.is_none()
            && self.queue.as_fifo().is_some();
    }

    pub(crate) fn is_open(&self) -> bool {
        self.is_up()
            && self.pauses == 0
            && self.refuses_since == Instant::NEVER
            && self.guard.is_none()
            && self.revision == NONE
            && self.replica == NONE
    }

    /// Its name in reports.
    pub(crate) fn at(&self) -> At {
        At {
            service: self.service,
            instance: self.local,
        }
    }

    /// Its cores, where those at work are counted, and not the workers.
    pub(crate) fn cores(&self) -> Option<&ProcessorSharing> {
        self.sharing
            .as_deref()
            .filter(|sharing| sharing.counts_cores())
    }

    /// Whether its process runs.
    pub(crate) fn is_up(&self) -> bool {
        self.crashes == 0 && self.starting == Stamp::NONE
    }

    /// Whether its start is over, too, so that it accepts requests.
    pub(crate) fn has_started(&self) -> bool {
        self.is_up() && !self.initializing
    }
}

/// What the instances of a service have in common.
#[derive(Debug)]
pub(crate) struct ServiceState {
    pub(crate) instances: u32,
    pub(crate) startup: Sampler,
    /// Whether callers may know fewer than all of its instances.
    pub(crate) is_discovered: bool,
    /// The instance that leads, where it is replicated, as the outside sees it.
    pub(crate) leader: Option<InstanceId>,
    /// Whether a version is being rolled out or back, so that autoscaling is suspended.
    pub(crate) is_changing: bool,
}

/// A place in the model that calls: a workload, or a call step of a handler.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Site {
    pub(crate) edge: u32,
    /// Instance 0 of the service that it calls; the others follow.
    pub(crate) first_instance: InstanceId,
    /// First operation of the endpoint that it calls.
    pub(crate) entry: u32,
    /// The channel of caller instance 0; the others follow.
    pub(crate) channels: ChannelId,
    /// Whether only the leader of a group can serve what it calls.
    pub(crate) needs_leader: bool,
    /// The paths of its requests and of their answers.
    pub(crate) request_path: PathId,
    pub(crate) answer_path: PathId,
}

/// What one caller instance holds towards one service under one policy.
#[derive(Debug)]
pub(crate) struct Channel {
    pub(crate) pipeline: Pipeline,
    pub(crate) mode: CallMode,
    /// By slot: the class of its timer, where that is a timeout of a constant span.
    pub(crate) timers: Box<[Option<TimerClass>]>,
    /// For the fast path, with the class of its timer.
    pub(crate) shortcut: Option<(policy::Shortcut, TimerClass)>,
    /// Index into the world's peers.
    pub(crate) peers: PeersId,
    /// Whether the service has a single instance.
    pub(crate) single_instance: bool,
    /// Index into the model's policies, to create it anew after a crash.
    pub(crate) policy: Option<u32>,
    /// The first edge that uses it, at which its breakers are reported.
    pub(crate) edge: u32,
    pub(crate) has_breakers: bool,
    pub(crate) has_bulkheads: bool,
    /// Whether several attempts of a call can be in flight at once.
    pub(crate) hedged: bool,
    /// Open and half-open breakers, as last reported.
    pub(crate) reported_breakers: (u32, u32),
    /// The state and the events of its bulkheads, as last reported.
    pub(crate) reported_bulkheads: BulkheadCounts,
}

/// An edge of the call graph.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Edge {
    /// A workload or a service, by name.
    pub caller: String,
    /// `service.endpoint`.
    pub target: String,
    /// Whether the caller is a workload.
    pub workload: bool,
    /// Whether a policy on it holds a circuit breaker.
    pub has_breaker: bool,
    /// The number of calls that the bulkheads of one caller instance admit at once; 0 without one, and if they
    /// are reported at another edge.
    pub bulkhead_places: u32,
}
