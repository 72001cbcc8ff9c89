//! Facts that the simulated world reports as they happen, for observers that compute figures from them.
//!
//! The most frequent ones are counted immediately, in the [`Counters`]. An observer cannot change what happens.

use crate::cause::ChainId;
use crate::core::id::TaskId;
use crate::counters::Counters;
use crate::facts::{
    BulkheadFact, DeploymentFact, DiscoveryFact, EdgeId, GroupFact, MessageFact, QuotaFact,
    TransactionFact,
};
use crate::span::{Activity, SpanFact};
use clock::{Duration, Instant};
use policy::Outcome;

/// The observer is informed when there are this many new facts.
const BATCH: usize = 128;

/// Counts the most frequent facts, and keeps the others until the observer of the run is informed: in batches, and
/// before it sees the counters.
#[derive(Debug, Default)]
pub(crate) struct Reporter {
    pub(crate) counters: Counters,
    /// Whether the observer wants every call and every request.
    pub(crate) details: bool,
    /// Whether it wants the end of each request of a workload.
    pub(crate) request_ends: bool,
    /// The world's time.
    pub(crate) now: Instant,
    pending: Vec<(Instant, Fact)>,
    /// The number of pending facts at which the observer has to be informed.
    due_at: usize,
}

impl Reporter {
    /// Whether the observer has to be informed before anything else happens.
    #[inline]
    pub(crate) fn is_due(&self) -> bool {
        self.pending.len() >= self.due_at
    }

    #[inline]
    pub(crate) fn flush_if_due(&mut self, observer: &mut dyn Observer) {
        if self.is_due() {
            self.flush(observer);
        }
    }

    /// Reports to an observer the facts that it does not know yet.
    #[inline(never)]
    pub(crate) fn flush(&mut self, observer: &mut dyn Observer) {
        for (at, fact) in &self.pending {
            fact.deliver(*at, observer, &self.counters);
        }
        self.pending.clear();
        self.due_at = BATCH;
    }

    /// Separate, as few observers want single requests.
    #[cold]
    fn buffer(&mut self, fact: Fact) {
        self.pending.push((self.now, fact));
    }

    /// So many more requests wait in the queues of a service, or fewer.
    #[inline(always)]
    pub(crate) fn add_queued(&mut self, service: u32, more: i32) {
        let gauge = &mut self.counters.services[service as usize].queue;
        gauge.add(self.now.as_nanos(), more);
        if self.details {
            let length = gauge.level() as u32;
            self.queue_length(service as usize, length);
        }
    }

    /// The same for its busy workers or cores.
    #[inline(always)]
    pub(crate) fn add_busy(&mut self, service: u32, more: i32) {
        let gauge = &mut self.counters.services[service as usize].busy;
        gauge.add(self.now.as_nanos(), more);
        if self.details {
            let busy = gauge.level() as u32;
            self.busy_workers(service as usize, busy);
        }
    }

    /// The same for its workers that hold a request.
    #[inline(always)]
    pub(crate) fn add_held(&mut self, service: u32, more: i32) {
        let gauge = &mut self.counters.services[service as usize].held;
        gauge.add(self.now.as_nanos(), more);
        if self.details {
            let held = gauge.level() as u32;
            self.held_workers(service as usize, held);
        }
    }

    /// Reports what a task is doing from now on.
    pub(crate) fn activity(&mut self, task: TaskId, what: Activity) {
        self.span(SpanFact::Activity { task, what });
    }

    /// Ends the reports, and returns the counters.
    pub(crate) fn take_counters(&mut self) -> Counters {
        self.pending.clear();
        std::mem::take(&mut self.counters)
    }

    /// The observer gets it with the counters of this moment.
    pub(crate) fn deployment(&mut self, change: usize, fact: DeploymentFact) {
        self.buffer(Fact::deployment { change, fact });
        self.due_at = 0;
    }
}

/// From two lists of facts, generates the trait of observers, the methods by which a world reports facts, and
/// the type that keeps them until the observer is informed.
macro_rules! facts {
    (
        counted: $($(#[$counted_doc:meta])* fn $counted:ident($($counted_name:ident: $counted_type:ty),*);)*
        buffered: $($(#[$buffered_doc:meta])* fn $buffered:ident($($buffered_name:ident: $buffered_type:ty),*);)*
    ) => {
        /// Receives facts in the order of simulated time. By default, all methods ignore them.
        ///
        /// Facts come in batches, each with its own `now`, and all earlier ones come before a [`tick`](Self::tick).
        /// `now` never decreases. Numbers of waiting requests and of workers are sums over all instances of a
        /// service.
        #[allow(unused_variables)]
        pub trait Observer {
            /// Called before the first event at or after the last returned time; returns when to be called
            /// next. Windows and warm-up end here.
            fn tick(&mut self, now: Instant, counters: &mut Counters) -> Tick {
                Tick::At(Instant::NEVER)
            }
            /// Whether the run has to end at once. Asked after every few milliseconds of work, even if no simulated time
            /// passes, and so no [`tick`](Self::tick) comes.
            fn should_stop(&mut self) -> bool {
                false
            }
            /// Whether [`Self::tick`] will read [`Counters::limits`] or the load of single instances at this time. They
            /// are brought up to date only then, and at the end of a run.
            fn wants_readings(&self, now: Instant) -> bool {
                false
            }
            /// Whether it wants every call and every request. An observer that does not want them reads the
            /// counters, which makes a run much faster. Asked when a run begins, and after each [`tick`](Self::tick).
            fn wants_details(&self) -> bool {
                true
            }
            /// Whether it wants [`Self::request_ended`], which costs far less than the details; asked when a run begins.
            fn wants_request_ends(&self) -> bool {
                false
            }
            /// Whether it wants causes ([`Self::request_failed`]), which take some time for each failure; asked when a
            /// run begins. It makes no other difference to a run.
            fn wants_causes(&self) -> bool {
                false
            }
            $(
                $(#[$counted_doc])*
                ///
                /// Counted; reported only if [`Self::wants_details`] returns `true`.
                fn $counted(&mut self, now: Instant, $($counted_name: $counted_type),*) {}
            )*
            $($(#[$buffered_doc])* fn $buffered(&mut self, now: Instant, $($buffered_name: $buffered_type),*) {})*
            /// A fact about a change: the deployments of the model in their order, then the pushes of
            /// configuration that have a rollback.
            fn deployment(
                &mut self,
                now: Instant,
                change: usize,
                fact: DeploymentFact,
                counters: &Counters,
            ) {
            }
        }

        impl Reporter {
            $(
                #[inline]
                pub(crate) fn $counted(&mut self, $($counted_name: $counted_type),*) {
                    self.counters.$counted(self.now, $($counted_name),*);
                    if self.details {
                        self.buffer(Fact::$counted { $($counted_name),* });
                    }
                }
            )*
            $(
                #[inline]
                pub(crate) fn $buffered(&mut self, $($buffered_name: $buffered_type),*) {
                    self.pending.push((self.now, Fact::$buffered { $($buffered_name),* }));
                }
            )*
        }

        /// A call of the observer's method of the same name.
        #[allow(non_camel_case_types)]
        #[derive(Clone, Copy, Debug)]
        enum Fact {
            $($counted { $($counted_name: $counted_type),* },)*
            $($buffered { $($buffered_name: $buffered_type),* },)*
            deployment { change: usize, fact: DeploymentFact },
        }

        impl Fact {
            fn deliver(&self, now: Instant, observer: &mut dyn Observer, counters: &Counters) {
                match *self {
                    $(Self::$counted { $($counted_name),* } => observer.$counted(now, $($counted_name),*),)*
                    $(Self::$buffered { $($buffered_name),* } => observer.$buffered(now, $($buffered_name),*),)*
                    Self::deployment { change, fact } => {
                        observer.deployment(now, change, fact, counters);
                    }
                }
            }
        }
    };
}

facts! {
    counted:
    /// A call begins at an edge (the request of a workload is a call at the workload's edge).
    fn call_started(edge: EdgeId);
    /// An attempt of a call is sent.
    fn attempt_sent(edge: EdgeId, started: Instant);
    /// A call ends, once. `started` is when it began.
    fn call_ended(edge: EdgeId, started: Instant, outcome: Outcome);
    /// The caller of a call was lost with its instance before the call ended. Nothing more is reported about
    /// it.
    fn call_lost(edge: EdgeId, started: Instant);
    /// An attempt was sent to an instance that was down, as its caller did not know that.
    fn sent_to_dead(edge: EdgeId);
    /// The number of open and half-open circuit breakers of one caller instance changed on an
    /// edge: from `before` to `after`, each (open, half-open).
    fn breakers(edge: EdgeId, before: (u32, u32), after: (u32, u32));
    /// A request reached an instance.
    fn arrived(service: usize);
    /// An instance refused a request: by its admission control, because its queue was full, or because the
    /// request had waited too long.
    fn refused(service: usize);
    /// A degraded instance skipped an optional step.
    fn skipped(service: usize);
    /// The number of instances that one caller instance excludes has changed, which it notices when an attempt
    /// ends.
    fn ejected(service: usize, before: u32, after: u32);
    /// A request began to be served; `arrived` is when it reached the instance.
    fn served(service: usize, arrived: Instant);
    /// The caller of a request gave up while the request was at an instance.
    fn abandoned(service: usize);
    /// An instance has answered a request.
    fn completed(service: usize);
    /// The number of requests waiting in the queues of a service changed.
    fn queue_length(service: usize, length: u32);
    /// The number of busy workers of a service changed. With `processor_sharing`, these are busy cores, in parts of
    /// [`model::Service::core_parts`].
    fn busy_workers(service: usize, busy: u32);
    /// The number of workers that hold a request changed: those that compute, and with `blocking` also those
    /// that wait for an answer. Reported only if cores are shared; otherwise it equals [`Self::busy_workers`].
    fn held_workers(service: usize, held: u32);
    /// The state of an instance's CPU quota has changed.
    fn quota(service: usize, fact: QuotaFact);
    /// An instance of a service is ready from now on, or no longer. At the start of a run, as many are ready as
    /// the model says.
    fn instance_up(service: usize, up: bool);
    /// An instance of a service runs its start-up steps from now on, or no longer.
    fn starting(service: usize, begins: bool);
    /// The start-up steps of an instance have failed, and will begin again.
    fn start_failed(service: usize);
    /// An instance of a service restarts without a fault or a deployment.
    fn restarted(service: usize);
    /// An instance of a service with a memory limit has admitted a request, and holds so many.
    fn holds(service: usize, requests: u32);
    /// Such an instance has taken more memory, and uses so many bytes beyond its base.
    fn uses_memory(service: usize, bytes: u64);
    /// An instance of a service is killed, as it has run out of memory.
    fn out_of_memory(service: usize);
    /// An attempt waits for an instance of a service that scales to zero.
    fn awaits_instance(service: usize);
    /// Work was wasted, because the caller gave up or the instance dropped the request. It is measured in worker
    /// time, or in core time if cores are shared.
    fn wasted(service: usize, time: Duration);
    /// An autoscaler has changed the number of instances of a service. Those that are starting count; those
    /// that finish their requests and stop do not.
    fn scaled(service: usize, before: u32, after: u32);
    /// The number of calls in the bulkheads of one caller instance has changed, or a call had to wait there or
    /// was refused. Endpoints of one service that are called with the same policy share bulkheads, which are
    /// reported at the first such edge.
    fn bulkheads(edge: EdgeId, fact: BulkheadFact);
    /// The connections of a pool of one instance are held or waited for by more or fewer tasks; the pool by its
    /// number in [`model::Model::pools`].
    fn pool(pool: usize, fact: BulkheadFact);

    buffered:
    /// A fact about a transaction of a `transaction` step, by the number of the step (see
    /// [`crate::World::transactions`]). `started` is when the step was reached.
    fn transaction(step: usize, started: Instant, fact: TransactionFact);
    /// Nothing is left to undo of a transaction of this step that has aborted.
    fn abort_finished(step: usize);
    /// A fact about the group of a replicated service.
    fn group(service: usize, fact: GroupFact);
    /// The [`GroupFact::Leads`] just before is of a leader that goes on after a pause, without an election.
    fn leader_resumed(service: usize);
    /// A caller whose discovery has a `preset` uses an instance, so long after its start.
    fn start_noticed(service: usize, after: Duration);
    /// Such a caller leaves an instance out, so long after that has begun to stop.
    fn stop_noticed(service: usize, after: Duration);
    /// A standby has replaced the primary, and lacks so many of the writes that the primary has acknowledged.
    fn failed_over(service: usize, lost_writes: u64);
    /// A primary that was replaced has acknowledged a write, which its successor will never have.
    fn old_primary_wrote(service: usize);
    /// A fact about a message of a queue, which was published at `published` (when the broker had appended it).
    fn message(queue: usize, published: Instant, fact: MessageFact);
    /// A message for a workload has left a queue that several workloads can reach; `fact` says how. Reported beside
    /// [`Self::message`].
    fn message_left(queue: usize, workload: usize, published: Instant, fact: MessageFact);
    /// The delay of a workload's message, whose `publish` step began at `started`, has ended for a group of consumers: a
    /// handler has finished it for the first time, or it was lost as `loss` says.
    fn message_done(queue: usize, workload: usize, started: Instant, loss: Option<MessageFact>);
    /// A worker of a service has begun a batch of so many requests.
    fn batch(service: usize, size: u32);
    /// The number of messages in a queue from now on, waiting or delivered and not acknowledged.
    fn queue_depth(queue: usize, depth: u64);
    /// A copy of a store was read, at a read replica or in a cache; `behind`: how long ago the first write was made that it missed.
    fn replica_read(store: usize, behind: Option<Duration>);
    /// A fact about what callers know of the instances of a service.
    fn discovery(service: usize, fact: DiscoveryFact);
    /// As [`Self::instance_up`], with the number of the instance in its service; only for those in
    /// [`crate::ServiceCounters::by_instance`]. At the start of a run, the first ones are ready.
    fn metered_instance_up(service: usize, instance: u32, up: bool);
    /// A handler has looked up a key in a cache.
    fn looked_up(service: usize, hit: bool);
    /// A request of a workload has failed for this reason: see [`crate::World::chains`]. Reported once for
    /// each, just before its [`Self::call_ended`].
    fn request_failed(edge: EdgeId, started: Instant, outcome: Outcome, chain: ChainId);
    /// A request of a workload gets a degraded answer for this reason. Reported like [`Self::request_failed`].
    fn degraded(edge: EdgeId, started: Instant, chain: ChainId);
    /// A request of a workload has ended. Its random `key` tells it from the others.
    fn request_ended(edge: EdgeId, started: Instant, outcome: Outcome, key: u64);
    /// A fault of the model (by its index) has begun or ended; one with `each`, by one of its clocks.
    fn fault(fault: usize, active: bool);
    /// A fact about a single request; reported if [`Self::wants_details`] returns `true`.
    fn span(fact: SpanFact);
}

/// What an observer requests of the run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Tick {
    /// Continue, and call again at this time.
    At(Instant),
    /// Stop here; the measured results count.
    Stop,
}

/// Ignores all facts.
impl Observer for () {
    fn wants_details(&self) -> bool {
        false
    }
}
