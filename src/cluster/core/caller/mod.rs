//! The caller's side of a call: it begins, its policy decides, and it ends, once.
//!
//! What follows at the same instant is called directly for a few levels, and then put on the agenda, so that a
//! chain of calls that answer at once does not exhaust the stack. [`decision`] asks the policy, and
//! [`attempt`] handles a single attempt.

mod attempt;
pub(super) mod broken;
pub(super) mod call_graph;
pub(super) mod connect;
pub(super) mod decision;
mod detached;
mod fallback;
mod from_zero;
mod participants;
mod shared_layers;
mod shortcut;
pub(super) mod state;
pub(super) mod unavailable;

use crate::core::handler::task::TaskState;
use crate::core::id::{ChannelId, SiteId};
use crate::core::{AgendaItem, CallId, Core, Event, NONE, Op, OrderId, Origin, SlotId, TaskId};
use crate::span::SpanFact;
use attempt::GiveUpReason;
use clock::Instant;
use engine::Stamp;
use policy::{CallEvent, Frame, Outcome};
use state::{Call, CallMode, Channel, SINGLE_INSTANCE};

/// A call that is about to begin.
#[derive(Clone, Copy, Debug)]
pub(crate) struct NewCall {
    pub(crate) site: SiteId,
    /// The calling instance, by its number in its service.
    pub(crate) local: u32,
    pub(crate) key: u64,
    /// The task that waits for it; none for a workload's request.
    pub(crate) parent: TaskId,
    pub(crate) origin: Origin,
}

/// A workload's request that has ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct EndedRequest {
    pub(crate) workload: u32,
    pub(crate) key: u64,
    pub(crate) has_failed_at_once: bool,
}

impl Call {
    /// Fills a slot field by field: copying a value that was just built would stall the processor.
    #[inline(always)]
    pub(super) fn init(&mut self, now: Instant, new: NewCall, id: ChannelId, channel: &Channel) {
        (self.key, self.started, self.parent) = (new.key, now, new.parent);
        (self.site, self.channel, self.mode) = (new.site, id, channel.mode);
        self.peers = if channel.single_instance {
            SINGLE_INSTANCE
        } else {
            channel.peers
        };
        (self.attempts, self.origin) = (TaskId::NONE, new.origin);
        self.draws = 0;
    }
}

impl Core {
    /// Begins a call.
    pub(super) fn start_call(&mut self, new: NewCall) {
        let call = self.open_call(new);
        self.ask_or_send(call);
    }

    /// Gives a new call its slot, and reports it.
    #[inline(always)]
    fn open_call(&mut self, new: NewCall) -> CallId {
        let NewCall {
            site, key, parent, ..
        } = new;
        self.reporter.call_started(self.sites[site].edge as usize);
        let call = self.take_call_slot();
        let mode = self.fill_call(call, new);
        if self.deadlines.are_used {
            let deadline = match parent {
                TaskId::NONE => Instant::NEVER,
                parent => self.deadline_of(parent),
            };
            self.inherit_deadline(call, deadline);
            self.inherit_context(call, parent);
            self.derive_first_key_of_call(call);
        }
        if let CallMode::TimeoutOnly(class) = mode {
            let slot = call.index() * self.stride;
            self.timers[slot] = self.engine.arm(class, Event::Timer(slot as u32));
        }
        if self.reporter.details {
            let by = (parent != TaskId::NONE).then_some(parent);
            let edge = self.sites[site].edge;
            let fact = SpanFact::CallBegins {
                call,
                by,
                edge,
                key,
            };
            self.reporter.span(fact);
        }
        call
    }

    #[inline(always)]
    fn take_call_slot(&mut self) -> CallId {
        let call = self.calls.take(Call::blank);
        let end = (call.index() + 1) * self.stride;
        if self.timers.len() < end {
            self.timers.resize(end, Stamp::NONE);
            if self.has_pipelines {
                self.frames.resize(end, Frame::default());
                self.timers_due.resize(end, Instant::ZERO);
            }
        }
        call
    }

    /// The instance that makes a call; none for a workload.
    #[inline(always)]
    pub(in crate::core) fn caller_of(&self, call: CallId) -> SlotId {
        let record = &self.calls[call];
        match record.parent {
            TaskId::NONE if record.mode == CallMode::Detached => {
                self.peers[self.channels[record.channel].peers].caller
            }
            TaskId::NONE => SlotId::NONE,
            parent => self.tasks[parent].instance,
        }
    }

    /// Asks the policy of a new call, or sends its only attempt.
    #[inline(always)]
    fn ask_or_send(&mut self, call: CallId) {
        match self.calls[call].mode {
            CallMode::Pipeline => self.decide(call, CallEvent::Start),
            _ => self.send_attempt(call, 0, NONE, true),
        }
    }

    /// Fills the slot of a new call, for which its parent now waits.
    #[inline(always)]
    pub(super) fn fill_call(&mut self, call: CallId, new: NewCall) -> CallMode {
        let channel = self.sites[new.site].channels + new.local;
        self.calls[call].init(self.now, new, channel, &self.channels[channel]);
        if new.parent != TaskId::NONE {
            self.tasks[new.parent].state = TaskState::Calling(call);
        } else if let Some(open) = self.open_requests.get_mut(new.site.index()) {
            open.insert(call.index());
        }
        self.calls[call].mode
    }

    /// A timer of a call's policy has come due.
    #[inline(always)]
    pub(crate) fn timer(&mut self, slot: u32, stamp: Stamp) {
        if self.timers[slot as usize] != stamp {
            return;
        }
        let call = CallId::from(slot / self.stride as u32);
        if self.paused != 0 && self.defer_for_caller(call, Event::Timer(slot), stamp) {
            return;
        }
        self.timers[slot as usize] = Stamp::NONE;
        if let CallMode::TimeoutOnly(_) = self.calls[call].mode {
            self.give_up(call, 0, GiveUpReason::TooSlow);
            self.end_call(call, Outcome::Timeout);
            return;
        }
        let timer = (slot as usize - call.index() * self.stride) as u8;
        let channel = &self.channels[self.calls[call].channel];
        if channel.detaches && channel.pipeline.detaches(timer) && self.may_detach(call) {
            return self.detach_call(call, timer);
        }
        self.decide(call, CallEvent::Timer(timer));
    }

    /// The caller is gone, and its call with it.
    pub(super) fn abandon_call(&mut self, mut call: CallId) {
        self.report_lost(call);
        if self.pools.follows_connections {
            self.break_pooled_connection(call);
        }
        self.urgent_work.orphaned_calls.push(call);
        self.urgent = true;
        while let Some(first) = self.take_first_call(call) {
            self.report_lost(first);
            self.calls.remove(first);
            call = first;
        }
    }

    fn report_lost(&mut self, call: CallId) {
        let record = &self.calls[call];
        let edge = self.sites[record.site].edge;
        self.reporter.call_lost(edge as usize, record.started);
        if self.reporter.details {
            self.reporter.span(SpanFact::CallLost { call });
        }
    }

    #[inline(always)]
    fn report_end(&mut self, call: CallId, outcome: Outcome) {
        let record = &self.calls[call];
        let edge = self.sites[record.site].edge;
        self.reporter
            .call_ended(edge as usize, record.started, outcome);
        if record.is_sampled {
            self.sampled_request_ended(call, outcome);
        }
        if self.reporter.details {
            self.reporter.span(SpanFact::CallEnds { call, outcome });
        }
    }

    /// Ends the calls whose callers are gone. Done later, because giving up may stop further callers.
    pub(crate) fn abandon_calls(&mut self) {
        while let Some(call) = self.urgent_work.orphaned_calls.pop() {
            match self.calls[call].mode {
                CallMode::NoPolicy => self.give_up(call, 0, GiveUpReason::Unwanted),
                CallMode::TimeoutOnly(_) => {
                    self.timers[call.index() * self.stride] = Stamp::NONE;
                    self.give_up(call, 0, GiveUpReason::Unwanted);
                }
                CallMode::Pipeline | CallMode::Detached => self.decide(call, CallEvent::Abandon),
            }
            self.calls.remove(call);
        }
    }

    /// A call ends: its handler continues, or its request is over.
    pub(super) fn end_call(&mut self, call: CallId, outcome: Outcome) {
        if self.calls[call].mode == CallMode::Detached {
            self.detached.remove(&call);
            return self.calls.remove(call);
        }
        if let Some(first) = self.take_first_call(call) {
            return self.end_both_calls(first, call, outcome);
        }
        if outcome != Outcome::Success && self.causes.is_some() {
            self.record_call_cause(call, outcome);
        }
        let record = &self.calls[call];
        let site = record.site;
        let (parent, key, order) = (record.parent, record.key, record.origin.order);
        let has_failed_at_once = !outcome.is_success() && record.started == self.now;
        self.report_end(call, outcome);
        if self.reporter.request_ends && parent == TaskId::NONE {
            let started = self.calls[call].started;
            self.reporter
                .request_ended(site.index(), started, outcome, key);
        }
        if !outcome.is_success() && parent == TaskId::NONE {
            self.count_failed_key(call);
        }
        self.calls.remove(call);
        if parent == TaskId::NONE {
            self.open_requests[site.index()].remove(call.index());
            if order != OrderId::NONE {
                self.data.orders.client_answered(order, outcome);
            }
            self.request_ended(EndedRequest {
                workload: site.into(),
                key,
                has_failed_at_once,
            });
            return;
        }
        let outcome = if outcome == Outcome::Success {
            outcome
        } else {
            self.handler_outcome(parent, outcome)
        };
        let task = &mut self.tasks[parent];
        task.state = TaskState::Runnable;
        task.pc += 1;
        if self.may_recurse() {
            self.depth += 1;
            self.continue_task(parent, outcome);
            self.depth -= 1;
        } else {
            self.tasks[parent].outcome = outcome;
            self.agenda.push(AgendaItem::Resume(parent));
        }
    }

    /// The outcome of a call that did not simply succeed, for the handler that made it.
    fn handler_outcome(&mut self, parent: TaskId, outcome: Outcome) -> Outcome {
        if self.tasks[parent].pc == self.program.station_call {
            return self.keep_outcome(parent, outcome);
        }
        let task = &mut self.tasks[parent];
        let op = self.program.ops[task.pc as usize];
        if outcome.is_success() || matches!(op, Op::Call { optional: true, .. }) {
            task.degraded = true;
            return Outcome::Success;
        }
        self.passed_on(parent, outcome)
    }

    /// How a handler fails if something that it needs has failed in this way.
    pub(super) fn passed_on(&self, task: TaskId, outcome: Outcome) -> Outcome {
        let service = self.instances[self.tasks[task].instance].service;
        if self.services[service as usize].passes_on_failures {
            outcome
        } else {
            Outcome::Error
        }
    }

    /// Whether what follows can be called directly, rather than put on the agenda: a chain of calls that take
    /// no time must not exhaust the stack, and urgent work comes first.
    #[inline]
    pub(super) fn may_recurse(&self) -> bool {
        self.depth < MAX_DEPTH && !self.urgent
    }
}

/// The maximum depth of the stack for what follows from one event.
const MAX_DEPTH: u32 = 12;
