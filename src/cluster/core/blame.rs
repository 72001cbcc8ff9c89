//! Records about failures during a run, from which the cause of a failed request is found.
//!
//! Nothing is recorded unless an observer asks for causes, and nothing else depends on the records, so a run is
//! the same with them. A failure is recorded where its reason is known (a full queue, a machine that is down).
//! If a request is given up, `waits` finds out what it was waiting for. If that is a worker, `samples` finds out
//! what the workers of the service are doing.

mod degraded;
mod samples;
mod unanswered;
mod waits;
mod why;

use crate::cause::{ChainId, Chains, Link, RootCause};
use crate::core::Core;
use crate::core::decision::PolicyEvent;
use crate::core::id::{CallId, ChannelId, InstanceId, TaskId};
use crate::core::slab::NONE;
use clock::Instant;
use policy::{Outcome, TimerId};
use samples::Samples;

/// The records.
#[derive(Debug, Default)]
pub(crate) struct Blame {
    pub(crate) chains: Chains,
    /// By slot of a task: why it has failed.
    tasks: Vec<SlotRecord>,
    /// By slot of a root task: why its answer will be degraded.
    degraded: Vec<SlotRecord>,
    /// By slot of a call: why its last attempt has failed, or was given up.
    calls: Vec<SlotRecord>,
    /// By channel: why the last attempt has failed.
    channels: Vec<ChainId>,
    /// By instance: the last fault that took it down.
    crashed_by: Vec<u32>,
    /// By instance that is up: the cause and the end of its last downtime.
    was_down_by: Vec<(RootCause, Instant)>,
    samples: Samples,
    /// The nesting depth of the tasks that are being inspected.
    depth: u32,
}

/// A record about a slot. The key tells whether it belongs to the slot's current owner, so that nothing has to
/// be cleared.
#[derive(Clone, Copy, Debug)]
struct SlotRecord {
    key: u64,
    chain: ChainId,
}

impl Default for SlotRecord {
    fn default() -> Self {
        Self {
            key: 0,
            chain: ChainId::EMPTY,
        }
    }
}

/// Sets an entry of a list, which grows as needed.
fn set<T: Clone>(list: &mut Vec<T>, slot: impl Into<u32>, value: T, none: T) {
    let slot = slot.into() as usize;
    if list.len() <= slot {
        list.resize(slot + 1, none);
    }
    list[slot] = value;
}

/// The record of a slot, if its owner has this key.
fn noted(list: &[SlotRecord], slot: usize, key: u64) -> ChainId {
    match list.get(slot) {
        Some(noted) if noted.key == key => noted.chain,
        _ => ChainId::EMPTY,
    }
}

impl Blame {
    fn one(&mut self, link: Link) -> ChainId {
        self.chains.push(link, ChainId::EMPTY)
    }

    fn of_task(&self, core: &Core, id: TaskId) -> ChainId {
        noted(&self.tasks, id.index(), core.tasks[id].key)
    }

    fn of_call(&self, core: &Core, call: CallId) -> ChainId {
        noted(&self.calls, call.index(), core.calls[call].key)
    }

    fn of_channel(&self, channel: ChannelId) -> ChainId {
        let noted = self.channels.get(channel.index());
        noted.copied().unwrap_or(ChainId::EMPTY)
    }

    fn note_task(&mut self, core: &Core, id: TaskId, chain: ChainId) {
        let key = core.tasks[id].key;
        set(
            &mut self.tasks,
            id,
            SlotRecord { key, chain },
            SlotRecord::default(),
        );
    }

    fn note_call(&mut self, core: &Core, call: CallId, chain: ChainId) {
        let key = core.calls[call].key;
        set(
            &mut self.calls,
            call,
            SlotRecord { key, chain },
            SlotRecord::default(),
        );
    }
}

impl Core {
    /// Starts to record causes, as an observer wants them.
    pub(crate) fn remember_causes(&mut self) {
        if self.blame.is_none() {
            self.blame = Some(Box::default());
        }
    }

    /// See [`crate::World::chains`].
    pub(crate) fn chains(&self) -> Option<&Chains> {
        self.blame.as_ref().map(|blame| &blame.chains)
    }

    /// Records something, if causes are wanted.
    #[cold]
    #[inline(never)]
    fn note(&mut self, note: impl FnOnce(&mut Blame, &Self)) {
        if let Some(mut blame) = self.blame.take() {
            note(&mut blame, self);
            self.blame = Some(blame);
        }
    }

    /// A task has failed, or its answer reports a failure, for this reason alone.
    pub(crate) fn blame(&mut self, id: TaskId, reason: impl FnOnce(&Self) -> Link) {
        self.note(|blame, core| {
            let chain = blame.one(reason(core));
            blame.note_task(core, id, chain);
        });
    }

    /// A request meets an instance that is down, or is there when it goes down.
    pub(crate) fn blame_down(&mut self, root: TaskId) {
        self.note(|blame, core| {
            let link = core.down(blame, root);
            let chain = blame.one(link);
            blame.note_task(core, root, chain);
        });
    }

    /// An instance refuses a request: its queue is full, the request has waited too long, or admission control
    /// refuses it.
    pub(crate) fn blame_refusal(
        &mut self,
        id: TaskId,
        reason: impl FnOnce(u32, RootCause) -> Link,
    ) {
        self.note(|blame, core| {
            let instance = core.tasks[id].instance;
            let service = core.instances[instance].service;
            let why = blame.why_down_at(core, service);
            let work = blame.work_at(core, instance, 0);
            let chain = blame.chains.push(reason(service, why), work);
            blame.note_task(core, id, chain);
            let root = core.tasks[id].root;
            blame.note_task(core, root, chain);
        });
    }

    /// A request has waited for a connection as long as it may.
    pub(crate) fn blame_pool(&mut self, id: TaskId) {
        self.note(|blame, core| {
            let chain = blame.without_connection(core, id, 0, true);
            blame.note_task(core, id, chain);
        });
    }

    /// A handler fails by itself, or because of a fault.
    pub(crate) fn blame_failure(&mut self, id: TaskId) {
        if self.blame.is_some() {
            self.blame(id, |core| {
                let instance = core.tasks[id].instance;
                Link::Failing {
                    service: core.instances[instance].service,
                    why: core.failed_by(instance),
                }
            });
        }
    }

    /// A write conflicts with an earlier one.
    pub(crate) fn blame_conflict(&mut self, id: TaskId) {
        if self.blame.is_some() {
            self.blame(id, |core| {
                let instance = core.tasks[id].instance;
                Link::Conflict {
                    service: core.instances[instance].service,
                }
            });
        }
    }

    /// A request has no leader to go to.
    pub(crate) fn blame_leaderless(&mut self, id: TaskId) {
        self.note(|blame, core| {
            let instance = core.tasks[id].instance;
            let service = core.instances[instance].service;
            let why = blame.why_no_agreement(core, service);
            let chain = blame.one(Link::Leaderless { service, why });
            blame.note_task(core, id, chain);
        });
    }

    /// A branch has failed, so that its parent may fail for the same reason.
    pub(crate) fn blame_branch(&mut self, parent: TaskId, branch: TaskId) {
        self.note(|blame, core| {
            let chain = blame.of_task(core, branch);
            blame.note_task(core, parent, chain);
        });
    }

    /// A step has failed that a station did for a task.
    pub(crate) fn blame_agreement(&mut self, id: TaskId) {
        self.note(|blame, core| {
            let link = blame.agreement(core, id, true);
            let chain = blame.one(link);
            blame.note_task(core, id, chain);
        });
    }

    /// A caller knows of no instance for an attempt.
    pub(crate) fn blame_no_instance(&mut self, call: CallId, root: TaskId) {
        self.note(|blame, core| {
            let record = &core.calls[call];
            let site = &core.sites[record.site];
            let edge = site.edge as usize;
            let peers = &core.peers[core.channels[record.channel].peers];
            let detector = peers.detector.as_ref();
            // Only failures make a caller exclude instances that are up.
            let (why, before) = match blame.why_down_at(core, peers.service) {
                RootCause::Nothing if detector.is_some_and(|detector| detector.ejected() > 0) => {
                    (RootCause::Nothing, blame.of_channel(record.channel))
                }
                RootCause::Nothing => (blame.why_unknown(core, peers.service), ChainId::EMPTY),
                why => (why, ChainId::EMPTY),
            };
            let chain = blame.chains.push(Link::NoInstance { edge, why }, before);
            blame.note_task(core, root, chain);
        });
    }

    /// A message between the caller of a root task and its instance is lost.
    pub(crate) fn blame_loss(&mut self, root: TaskId) {
        self.note(|blame, core| {
            let why = core.disturbed(root, true);
            let call = core.tasks[root].call;
            if call != CallId::NONE {
                let edge = core.edge_of(call);
                let chain = blame.one(Link::Lost { edge, why });
                blame.note_task(core, root, chain);
            }
        });
    }

    /// A fault takes an instance down.
    pub(crate) fn blame_crash(&mut self, instance: InstanceId, fault: u32) {
        self.note(|blame, _| set(&mut blame.crashed_by, instance, fault, NONE));
    }

    /// The steps with which an instance starts have failed: the fault behind that keeps it down from now on.
    pub(crate) fn blame_start(&mut self, root: TaskId) {
        self.note(|blame, core| {
            let chain = blame.of_task(core, root);
            let links = blame.chains.links(chain);
            let fault = links.filter_map(|link| match link.why() {
                RootCause::Fault(fault) => Some(fault),
                _ => None,
            });
            if let Some(fault) = fault.last() {
                let instance = core.tasks[root].instance;
                set(&mut blame.crashed_by, instance, fault, NONE);
            }
        });
    }

    /// An instance is up again.
    pub(crate) fn blame_ready(&mut self, instance: InstanceId) {
        self.note(|blame, core| {
            let why = blame.why_down(core, instance);
            let none = (RootCause::Nothing, Instant::ZERO);
            set(&mut blame.was_down_by, instance, (why, core.now), none);
            set(&mut blame.crashed_by, instance, NONE, NONE);
        });
    }

    /// The answer to an attempt reports a failure, or is degraded.
    pub(crate) fn blame_answer(&mut self, root: TaskId, outcome: Outcome) {
        self.note(|blame, core| {
            let call = core.tasks[root].call;
            let is_degraded = outcome.is_success();
            let noted = match is_degraded {
                true => blame.of_degraded(core, root),
                false => blame.of_task(core, root),
            };
            let chain = match noted {
                ChainId::EMPTY => blame.one(Link::Unknown),
                chain => chain,
            };
            match is_degraded {
                true => blame.note_call(core, call, chain),
                false => blame.attempt_failed(core, call, chain),
            }
        });
    }

    /// The caller of an attempt has timed out.
    pub(crate) fn blame_wait(&mut self, root: TaskId) {
        self.note(|blame, core| {
            let call = core.tasks[root].call;
            let chain = blame.wait_of(core, root, 0);
            blame.attempt_failed(core, call, chain);
        });
    }

    /// A policy has decided: calls that it has refused, or has given up without an attempt in flight, fail
    /// because of that.
    pub(crate) fn blame_decision(
        &mut self,
        call: CallId,
        event: PolicyEvent,
        turned_back: Option<TimerId>,
        fails: bool,
    ) {
        let channel = &self.channels[self.calls[call].channel];
        let refused = turned_back.and_then(|layer| channel.pipeline.layer_name(layer));
        match (refused, event) {
            (Some(layer), _) => self.blame_layer(call, layer),
            // Attempts in flight are given up afterwards, and record what they were waiting for.
            (None, PolicyEvent::Timer(timer))
                if fails && self.calls[call].attempts == TaskId::NONE =>
            {
                match channel.pipeline.layer_name(timer) {
                    Some(layer @ ("bulkhead" | "rate_limit")) => self.blame_layer(call, layer),
                    _ => self.blame_pause(call),
                }
            }
            _ => {}
        }
    }

    /// A layer of a policy has refused a call.
    fn blame_layer(&mut self, call: CallId, layer: &'static str) {
        self.note(|blame, core| {
            let channel = core.calls[call].channel;
            let edge = core.edge_of(call);
            let rest = match layer {
                "rate_limit" => ChainId::EMPTY,
                "bulkhead" | "concurrency_limit" => blame.work_behind(core, channel, 0),
                _ => blame.of_channel(channel),
            };
            let chain = blame.chains.push(Link::Refused { edge, layer }, rest);
            blame.note_call(core, call, chain);
        });
    }

    /// A call is given up while no attempt is in flight.
    fn blame_pause(&mut self, call: CallId) {
        self.note(|blame, core| {
            let chain = blame.between_attempts(core, call, 0);
            blame.note_call(core, call, chain);
        });
    }

    /// A call has failed, or got a degraded answer. If a handler made it, its own answer may be of the same kind
    /// because of it; if it is the request of a workload, the cause is reported.
    #[cold]
    #[inline(never)]
    pub(crate) fn blame_end(&mut self, call: CallId, outcome: Outcome) {
        let mut reported = None;
        self.note(|blame, core| {
            let mut chain = match blame.of_call(core, call) {
                ChainId::EMPTY => blame.one(Link::Unknown),
                chain => chain,
            };
            let record = &core.calls[call];
            let edge = core.edge_of(call);
            if record.parent == TaskId::NONE {
                reported = Some((edge, record.started, chain));
                return;
            }
            let instance = core.tasks[record.parent].instance;
            let why = core.faulty_edition(instance);
            if why != RootCause::Nothing {
                let service = core.instances[instance].service;
                chain = blame.chains.push(Link::Changed { service, why }, chain);
            }
            let mut chain = blame.chains.push(Link::Failed { edge, outcome }, chain);
            if core.is_miss(core.tasks[record.parent].pc) {
                let service = core.instances[instance].service;
                chain = blame.chains.push(Link::CacheMiss { service }, chain);
            }
            // The handler may go on without the answer.
            blame.note_degraded(core, record.parent, chain);
            if !outcome.is_success() {
                blame.note_task(core, record.parent, chain);
            }
        });
        match reported {
            Some((edge, started, chain)) if outcome.is_success() => {
                self.observer.degraded(edge, started, chain);
            }
            Some((edge, started, chain)) => self.observer.blamed(edge, started, outcome, chain),
            None => {}
        }
    }
}

impl Blame {
    fn attempt_failed(&mut self, core: &Core, call: CallId, chain: ChainId) {
        if call == CallId::NONE {
            return;
        }
        self.note_call(core, call, chain);
        let channel = core.calls[call].channel;
        set(&mut self.channels, channel, chain, ChainId::EMPTY);
    }
}
