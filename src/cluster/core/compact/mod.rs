//! A compact form of the core for models that are only workers, queues and timeouts.
//!
//! A request, its call and its place in a queue are one record in one cache line, and nothing is checked for features
//! that the model lacks. A run begins in this form if it can. At the first event that needs more, such as a fault or a
//! timeout that fires, and at its end, the state is [expanded](Compact::expand) into that of the core, which goes on.
//!
//! It gets no further features: each would have to be written and tested a third time.
//!
//! Engine, counters and balancers are those of the core. The tests simulate random models in both forms, and compare
//! trajectories and counters.

mod events;

use crate::core::caller::NewCall;
use crate::core::caller::state::{Call, CallMode, SINGLE_INSTANCE, Site};
use crate::core::handler::program::draws::step_key;
use crate::core::handler::task::{Task, TaskState};
use crate::core::id::{ShareId, SiteId};
use crate::core::instance::Instance;
use crate::core::{CallId, Core, Op, Origin, Pc, PeersId, Program, SlotId, TaskId};
use clock::{Duration, Instant};
use engine::{Bits, Keyed, Sampler, Stamp, TimerClass};

/// The requests and the instances of a world.
pub(crate) struct Compact {
    /// The number of a request is that of its task and of its call.
    requests: Vec<Request>,
    /// The free slots, as a list linked by [`Request::next`].
    free: TaskId,
    /// By instance.
    workers: Vec<Workers>,
    /// By site.
    routes: Vec<Route>,
    /// By operation: the demand of those that compute.
    demands: Vec<Sampler>,
    /// Whether there is one workload and one instance, where a request is one compute step without a timeout.
    one_queue: bool,
}

/// See [`Task`] and [`Call`] for the fields of the same names.
#[derive(Clone, Copy)]
#[repr(align(64))]
struct Request {
    key: u64,
    started: Instant,
    /// When it began to wait, or got its worker.
    since: Instant,
    /// Nanoseconds: how long its step computes while it waits for a worker, and then when the step ends.
    demand_or_due: u64,
    stamp: Stamp,
    pc: Pc,
    instance: SlotId,
    parent: TaskId,
    site: SiteId,
    /// The next one in its queue.
    next: TaskId,
    admitted: bool,
}

/// The workers of an instance, and their queue.
struct Workers {
    idle: u32,
    /// The ends of the queue; `last` is valid if there is a `first`.
    first: TaskId,
    last: TaskId,
    service: u32,
    local: u32,
    blocking: bool,
}

/// What a call needs of its site and its channel.
struct Route {
    edge: u32,
    first_instance: SlotId,
    entry: Pc,
    /// The peers of the caller's first instance, or [`SINGLE_INSTANCE`].
    peers: PeersId,
    timeout: Option<TimerClass>,
}

impl Compact {
    /// For a world that [may begin](Core::may_run_compact) in this form.
    pub(crate) fn of(core: &Core) -> Self {
        let demands = core.program.ops.iter().map(|op| match *op {
            Op::Compute { sampler } => core.program.samplers[sampler as usize].clone(),
            _ => Sampler::Constant(0),
        });
        let routes: Vec<Route> = core
            .sites
            .iter()
            .map(|site| Route::of(site, core))
            .collect();
        let is_single = |route: &Route| {
            matches!(core.program.ops[route.entry as usize + 1], Op::End)
                && route.peers == SINGLE_INSTANCE
                && route.timeout.is_none()
        };
        Self {
            requests: Vec::new(),
            free: TaskId::NONE,
            workers: core.instances.iter().map(Workers::of).collect(),
            one_queue: (core.services.len(), core.instances.len()) == (1, 1)
                && matches!(&routes[..], [one] if is_single(one)),
            routes,
            demands: demands.collect(),
        }
    }

    /// Gives the core the state that it would have if it had handled all events itself.
    pub(crate) fn expand(self, core: &mut Core) {
        // The last slot may be a spare that no request has used. The core must not get it: causes are sampled by the
        // number of slots.
        let used = (self.requests).partition_point(|request| request.site != SiteId::NONE);
        core.timers.truncate(used * core.stride);
        let mut is_live = vec![true; used];
        for _ in 0..used {
            core.calls.take(Call::blank);
            core.tasks.take(Task::blank);
        }
        let free: Vec<_> = self.list(self.free).collect();
        for &id in free.iter().rev().filter(|id| id.index() < used) {
            is_live[id.index()] = false;
            core.calls.remove(call_of(id));
            core.tasks.remove(id);
        }
        // Every task starts out as computing. Those that wait for a call or in a queue are corrected afterwards.
        let live = core.tasks.ids().filter(|id| is_live[id.index()]);
        live.clone().for_each(|id| self.expand_task(id, core));
        live.for_each(|id| self.expand_call(id, core));
        for (workers, instance) in self.workers.iter().zip(core.instances.iter_mut()) {
            instance.busy = instance.workers - workers.idle;
            for id in self.list(workers.first) {
                let task = &mut core.tasks[id];
                (task.state, task.stamp) = (TaskState::Queued, Stamp::NONE);
                (task.has_worker, task.computing) = (false, false);
                instance.queue.push(task.since, id.into(), 0);
                instance.waiting += 1;
            }
        }
    }

    fn expand_task(&self, id: TaskId, core: &mut Core) {
        let request = &self.requests[id.index()];
        let task = &mut core.tasks[id];
        task.init(request.key, request.instance, request.pc);
        task.take_worker(
            request.since,
            self.workers[request.instance.index()].blocking,
        );
        (task.call, task.root, task.sent) = (call_of(id), id, request.started);
        (task.stamp, task.admitted) = (request.stamp, request.admitted);
        task.due = Instant::from_nanos(request.demand_or_due);
        task.state = TaskState::Computing(ShareId::NONE);
        if !task.has_worker {
            task.worked = self.worked(request, &core.program);
        }
    }

    /// The work of a request before its current step. The loop does not keep it, so it is drawn again.
    fn worked(&self, request: &Request, program: &Program) -> Duration {
        let (mut pc, mut sum) = (self.routes[request.site.index()].entry, Duration::ZERO);
        while pc != request.pc {
            let mut bits = Keyed::new(step_key(request.key, pc));
            pc = match program.ops[pc as usize] {
                Op::Choose { table } => program.alternative(table, bits.unit()),
                Op::Jump { to } => to,
                _ => {
                    sum = sum.saturating_add(self.demands[pc as usize].draw(bits));
                    pc + 1
                }
            };
        }
        sum
    }

    fn expand_call(&self, id: TaskId, core: &mut Core) {
        let Request {
            key,
            site,
            parent,
            started,
            ..
        } = self.requests[id.index()];
        let mut local = 0;
        if parent != TaskId::NONE {
            let caller = &mut core.tasks[parent];
            (caller.stamp, caller.computing) = (Stamp::NONE, false);
            local = core.instances[caller.instance].local;
        }
        let origin = Origin::NONE;
        core.fill_call(
            call_of(id),
            NewCall {
                site,
                local,
                key,
                parent,
                origin,
            },
        );
        let call = &mut core.calls[call_of(id)];
        (call.started, call.attempts) = (started, id);
    }

    /// A queue, or the free slots.
    fn list(&self, first: TaskId) -> impl Iterator<Item = TaskId> {
        let listed = |id: TaskId| (id != TaskId::NONE).then_some(id);
        std::iter::successors(listed(first), move |id| {
            listed(self.requests[id.index()].next)
        })
    }
}

fn call_of(request: TaskId) -> CallId {
    u32::from(request).into()
}

impl Workers {
    fn of(instance: &Instance) -> Self {
        Self {
            idle: instance.workers,
            first: TaskId::NONE,
            last: TaskId::from(0),
            service: instance.service,
            local: instance.local,
            blocking: instance.blocking,
        }
    }
}

impl Route {
    fn of(site: &Site, core: &Core) -> Self {
        let channel = &core.channels[site.channels];
        Self {
            edge: site.edge,
            first_instance: site.first_instance,
            entry: site.entry,
            peers: if channel.single_instance {
                SINGLE_INSTANCE
            } else {
                channel.peers
            },
            timeout: match channel.mode {
                CallMode::TimeoutOnly(class) => Some(class),
                _ => None,
            },
        }
    }
}
