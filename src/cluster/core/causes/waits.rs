//! What a request is waiting for: from its root task down to the last cause.

use super::CauseTracker;
use crate::cause::{ChainId, Detail, Link, RootCause};
use crate::core::handler::task::TaskState;
use crate::core::instance::assembly::Aspect;
use crate::core::{CallId, Core, Op, SlotId, TaskId};
use clock::Instant;
use engine::Stamp;
use model::ServiceId;
use policy::Outcome;
use smallvec::SmallVec;
use std::cmp::Reverse;

/// The maximum number of queues and limits to follow, one behind the other.
pub(super) const MAX_QUEUES: u32 = 4;
/// The maximum number of nested tasks to follow: a model can nest them as deeply as it likes.
const MAX_DEPTH: u32 = 64;

impl CauseTracker {
    /// What a task is waiting for. `queues` is the number of queues and limits that lead to it.
    pub(super) fn wait_cause(&mut self, core: &Core, id: TaskId, queues: u32) -> ChainId {
        if self.depth == MAX_DEPTH {
            return ChainId::EMPTY;
        }
        self.depth += 1;
        let chain = self.wait_cause_unchecked(core, id, queues);
        self.depth -= 1;
        chain
    }

    fn wait_cause_unchecked(&mut self, core: &Core, id: TaskId, queues: u32) -> ChainId {
        let task = &core.tasks[id];
        let root = &core.tasks[task.root];
        if task.instance == SlotId::NONE {
            return self.task_cause(core, id);
        }
        let instance = &core.instances[task.instance];
        let service = instance.service;
        let on_the_way = matches!(
            task.state,
            TaskState::RequestInTransit | TaskState::AnswerInTransit
        );
        if instance.pauses > 0 && task.state != TaskState::Lost {
            let why = core.paused_by(task.instance);
            let (link, failover) = (Link::Paused { service, why }, core.failover_for(id));
            return self.chains.push_with(link, failover, ChainId::EMPTY);
        }
        if on_the_way || task.state == TaskState::Lost {
            return match self.task_cause(core, id) {
                // It has answered, and keeps its worker for branches whose outcome no longer matters.
                ChainId::EMPTY if root.has_worker => {
                    let why = core.slowed_by(task.instance);
                    self.single(Link::Computing { service, why })
                }
                ChainId::EMPTY if root.call == CallId::NONE => self.single(Link::Unknown),
                ChainId::EMPTY => {
                    let (edge, why) = (core.edge_of(root.call), core.disturbed_by(id, false));
                    // TCP is still resending what a fault has lost.
                    if core.retransmissions.delayed_by.contains_key(&id) {
                        self.single(Link::Lost { edge, why })
                    } else {
                        self.single(Link::Travelling { edge, why })
                    }
                }
                chain => chain,
            };
        }
        let chain = match task.state {
            TaskState::Queued => {
                if queues == MAX_QUEUES {
                    return ChainId::EMPTY;
                }
                let why = self.why_short_of_instances(core, service);
                let work = self.sample_worker(core, task.instance, queues);
                return self.chains.push(Link::Queued { service, why }, work);
            }
            TaskState::Calling(call) => self.call_wait_cause(core, call, queues),
            TaskState::AtStation(_)
                if let Some(attempt) = core.station_task(id)
                    && attempt.is_held() =>
            {
                self.held_attempt_cause(core, (id, attempt), queues)
            }
            TaskState::AtStation(_) => self.station_step_cause(core, id, false, queues),
            TaskState::AwaitingConnection(_) => {
                if queues == MAX_QUEUES {
                    return ChainId::EMPTY;
                }
                return self.connection_wait_cause(core, id, queues, false);
            }
            TaskState::AwaitingLookup(_) => match core.first_to_miss(id) {
                None => self.single(Link::Unknown),
                Some(first) => self.wait_cause(core, first, queues),
            },
            TaskState::Forked(_) if core.program.kill_times.get(&task.pc) == Some(&core.now) => {
                self.single(Link::Failing {
                    service,
                    why: RootCause::KilledSteps,
                })
            }
            TaskState::Forked(fork) => match core.tasks.list(core.forks[fork].branches).last() {
                None => self.single(Link::Unknown),
                Some(first) => self.wait_cause(core, first, queues),
            },
            TaskState::Sleeping if core.program.ops[task.pc as usize] == Op::Pace => {
                self.single(Link::Paced { service })
            }
            TaskState::Sleeping
                if matches!(core.program.ops[task.pc as usize], Op::Allocate { .. }) =>
            {
                ChainId::EMPTY
            }
            TaskState::Sleeping
                if let Op::CrossNetwork { table, .. } = core.program.ops[task.pc as usize] =>
            {
                let why = core.replica_disturbed_by(id, table, task.has_lost_message());
                self.single(Link::Sleeping { service, why })
            }
            // Also one that is about to begin its wait.
            _ if task.state == TaskState::Sleeping
                || matches!(core.program.ops[task.pc as usize], Op::Wait { .. }) =>
            {
                let why =
                    core.or_variable(core.revision_behind(task.instance, Aspect::Work), task.pc);
                let link = Link::Sleeping { service, why };
                self.chains
                    .push_with(link, core.connecting(id), ChainId::EMPTY)
            }
            _ => {
                let why = core.or_variable(core.slowed_by(task.instance), task.pc);
                let link = Link::Computing { service, why };
                let detail = core.crowding(id).or_else(|| core.connecting(id));
                self.chains.push_with(link, detail, ChainId::EMPTY)
            }
        };
        if core.is_miss(task.pc) {
            return self.chains.push(Link::CacheMiss { service }, chain);
        }
        chain
    }

    /// Why a task has no connection: what one does that holds one.
    pub(super) fn connection_wait_cause(
        &mut self,
        core: &Core,
        id: TaskId,
        queues: u32,
        refused: bool,
    ) -> ChainId {
        let Some(resource) = core.pool_of(id) else {
            return self.single(Link::Unknown);
        };
        let work = if core.pools.has_leaked(resource) {
            self.single(Link::Failing {
                service: core.service_of(id),
                why: RootCause::LeakedConnections,
            })
        } else {
            self.sample_pool(core, resource, queues)
        };
        let pool = core.pools.number(resource);
        self.chains.push(Link::Connection { pool, refused }, work)
    }

    /// What a call of a handler is waiting for.
    fn call_wait_cause(&mut self, core: &Core, call: CallId, queues: u32) -> ChainId {
        let record = &core.calls[call];
        let chain = self.attempts_cause(core, call, queues);
        let chain = self.with_revision(core, record.parent, chain);
        let link = Link::Waiting {
            edge: core.edge_of(call),
        };
        self.chains
            .push_with(link, core.connecting(record.parent), chain)
    }

    /// What the oldest attempt of a call is waiting for, or why there is none.
    pub(super) fn attempts_cause(&mut self, core: &Core, call: CallId, queues: u32) -> ChainId {
        if let Some(&second) = core.fallbacks.second.get(&call) {
            let (edge, chain) = (
                core.edge_of(second),
                self.attempts_cause(core, second, queues),
            );
            return self.chains.push(Link::Waiting { edge }, chain);
        }
        match core.tasks.list(core.calls[call].attempts).last() {
            None => self.between_attempts(core, call, queues),
            Some(first) => self.wait_cause(core, first, queues),
        }
    }

    /// Prepends the version or configuration of a caller to a chain, if that makes something worse.
    pub(super) fn with_revision(&mut self, core: &Core, task: TaskId, chain: ChainId) -> ChainId {
        let id = core.tasks[task].instance;
        let why = core.revision_behind(id, Aspect::Calls(core.endpoint_of(task)));
        if why == RootCause::Nothing {
            return chain;
        }
        let service = core.instances[id].service;
        self.chains.push(Link::Changed { service, why }, chain)
    }

    /// A call without an attempt in flight waits for its next attempt, or for a limit.
    pub(super) fn between_attempts(&mut self, core: &Core, call: CallId, queues: u32) -> ChainId {
        let edge = core.edge_of(call);
        let (id, before) = (core.calls[call].channel, self.call_cause(core, call));
        let channel = &core.channels[id];
        let timers = &core.timers[call.index() * core.stride..][..channel.timers.len()];
        let mut running = (0..)
            .zip(timers)
            .filter(|(_, stamp)| **stamp != Stamp::NONE);
        // How long a rate limit holds a call does not depend on other calls being answered.
        if running.any(|(timer, _)| channel.pipeline.layer_name(timer) == Some("rate_limit")) {
            let link = Link::Limited { edge };
            return (self.chains).push_with(link, Some(Detail::RateLimit), ChainId::EMPTY);
        }
        if before != ChainId::EMPTY {
            return self.chains.push(Link::BackingOff { edge }, before);
        }
        if channel.pipeline.holds_calls_for_probes() {
            let layer = "circuit_breaker";
            let trial = self.sample_channel(core, id, queues);
            let link = Link::Refused { edge, layer };
            return self.chains.push_with(link, Some(Detail::TrialCalls), trial);
        }
        let work = if channel.has_bulkheads || channel.pipeline.concurrency_limit().is_some() {
            self.sample_channel(core, id, queues)
        } else {
            ChainId::EMPTY
        };
        let limit = channel.has_bulkheads.then_some(Detail::Bulkhead);
        self.chains.push_with(Link::Limited { edge }, limit, work)
    }

    /// What a task is waiting for while a station does its step, or was waiting for if that failed.
    pub(super) fn station_step_cause(
        &mut self,
        core: &Core,
        id: TaskId,
        over: bool,
        queues: u32,
    ) -> ChainId {
        let link = self.station_step_link(core, id, over);
        let rest = match link {
            Link::Transaction {
                why: RootCause::Nothing,
                ..
            } => self.obstacle_cause(core, id, queues),
            _ => ChainId::EMPTY,
        };
        self.chains.push(link, rest)
    }

    fn station_step_link(&self, core: &Core, id: TaskId, over: bool) -> Link {
        let task = &core.tasks[id];
        let service = core.instances[task.instance].service;
        match core.program.ops[task.pc as usize] {
            _ if over && task.outcome == Outcome::Conflict => Link::Conflict { service },
            Op::Transaction { number } => {
                let (_, transaction) = &core.program.transactions[number as usize];
                let parts = transaction.participants.iter();
                Link::Transaction {
                    service,
                    aborted: over,
                    why: self.why_any_unavailable(core, id, parts.map(|part| part.work.service)),
                }
            }
            Op::Publish { queue } => Link::Publishing {
                queue,
                full: over,
                why: self.why_any_unavailable(
                    core,
                    id,
                    core.program.brokers[queue as usize].into_iter(),
                ),
            },
            _ => {
                let why = self.why_unavailable(core, service);
                match core.services[service as usize].leader {
                    None => Link::Leaderless { service, why },
                    Some(_) => Link::Replicating { service, why },
                }
            }
        }
    }

    /// Why one of the services that a task needs is missing, now or since its request was sent.
    fn why_any_unavailable(
        &self,
        core: &Core,
        task: TaskId,
        services: impl Iterator<Item = ServiceId> + Clone,
    ) -> RootCause {
        let sent = core.tasks[core.tasks[task].root].sent;
        let services = services.map(|service| service as u32);
        let now = services.clone();
        let now = now.map(|service| self.why_unavailable(core, service));
        let own = services.flat_map(|service| core.instances_of(service));
        let since = own.map(|id| self.was_down_by(id, sent));
        first_known(now.chain(since))
    }

    /// Why instances of a service are down: the cause of most of them, or else the first.
    pub(super) fn why_any_down(&self, core: &Core, service: u32) -> RootCause {
        let down = core.instances_of(service).filter(|&id| {
            let instance = &core.instances[id];
            let is_down = !instance.has_started() && !instance.is_standby || instance.terminating;
            is_down && instance.is_current
        });
        let causes = down.map(|id| self.why_down(core, id));
        let mut counts = SmallVec::<(RootCause, u32), 4>::new();
        for why in causes.filter(|why| *why != RootCause::Nothing) {
            match counts.iter_mut().find(|it| it.0 == why) {
                Some((_, count)) => *count += 1,
                None => counts.push((why, 1)),
            }
        }
        let most = counts.iter().min_by_key(|(_, count)| Reverse(*count));
        most.map_or(RootCause::Nothing, |(why, _)| *why)
    }

    /// The same, if that can be why requests wait: not while a running instance has nothing to do.
    fn why_short_of_instances(&self, core: &Core, service: u32) -> RootCause {
        let is_idle = |id| core.instances[id].open && core.instances[id].busy == 0;
        match self.why_any_down(core, service) {
            RootCause::Nothing => RootCause::Nothing,
            _ if core.instances_of(service).any(is_idle) => RootCause::Nothing,
            why => why,
        }
    }

    /// Why a replica of a group is down, or cut off by a network partition.
    pub(super) fn why_down_or_partitioned(&self, core: &Core, service: u32) -> RootCause {
        match (
            self.why_any_down(core, service),
            core.network.partitioned_by(),
        ) {
            (RootCause::Nothing, Some(fault)) => {
                RootCause::Fault(core.faults[fault as usize].number)
            }
            (why, _) => why,
        }
    }

    /// What has made instances of a service unavailable, or delays their replication and commits.
    pub(super) fn why_unavailable(&self, core: &Core, service: u32) -> RootCause {
        let apart = std::iter::once_with(|| self.why_down_or_partitioned(core, service));
        let own = core.instances_of(service);
        first_known(apart.chain(own.map(|id| core.delayed_by(id))))
    }

    /// Why an instance is down, or about to be: a fault, or the deployment that replaces it.
    pub(super) fn why_down(&self, core: &Core, instance: SlotId) -> RootCause {
        match self.crashed_by.get(instance.index()) {
            Some(&Some(fault)) => RootCause::Fault(fault),
            _ if core.nodes.is_waiting(instance) => RootCause::NoRoom,
            _ => {
                let stopped = &core.instances[instance];
                let killed = stopped.killed.map(RootCause::from);
                let replaced = stopped.replaced_by.map(RootCause::Deployment);
                killed.or(replaced).unwrap_or(RootCause::Nothing)
            }
        }
    }

    /// Why a caller knows of no instance of a service: what has stopped, paused or isolated them; or what did so
    /// last, if callers have not noticed yet that it is over.
    pub(super) fn why_no_instance(&self, core: &Core, service: u32) -> RootCause {
        let own = core.instances_of(service);
        let paused = || own.clone().map(|id| core.paused_by(id));
        let before = || own.clone().map(|id| self.was_down_by(id, Instant::ZERO));
        let now = std::iter::once(self.why_down_or_partitioned(core, service));
        first_known(now.chain(paused()).chain(before()))
    }

    /// The cause of the last downtime of an instance that is up, if it ended at `from` or later.
    pub(super) fn was_down_by(&self, instance: SlotId, from: Instant) -> RootCause {
        match self.was_down_by.get(instance.index()) {
            Some((why, until)) if *until >= from => *why,
            _ => RootCause::Nothing,
        }
    }
}

fn first_known(mut causes: impl Iterator<Item = RootCause>) -> RootCause {
    let known = causes.find(|why| *why != RootCause::Nothing);
    known.unwrap_or(RootCause::Nothing)
}

impl Core {
    pub(super) fn edge_of(&self, call: CallId) -> usize {
        self.sites[self.calls[call].site].edge as usize
    }

    /// Whether a task runs the `connect` steps of a `hold`.
    fn connecting(&self, id: TaskId) -> Option<Detail> {
        let mut steps = self
            .program
            .holds
            .iter()
            .map(|hold| hold.connect..hold.connected);
        steps
            .any(|steps| steps.contains(&self.tasks[id].pc))
            .then_some(Detail::Connecting)
    }

    /// Whether an operation belongs to the steps of a cache miss.
    pub(super) fn is_miss(&self, pc: u32) -> bool {
        self.program.misses.iter().any(|miss| miss.contains(&pc))
    }

    /// The service at which a task runs.
    pub(super) fn service_of(&self, id: TaskId) -> u32 {
        self.instances[self.tasks[id].instance].service
    }
}
