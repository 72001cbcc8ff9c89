//! The fast path at a caller: a call begins, its only attempt succeeds, and it ends.

use super::Next;
use crate::core::caller::NewCall;
use crate::core::caller::decision::{Decision, report_breakers};
use crate::core::caller::state::{CallMode, SINGLE_INSTANCE};
use crate::core::handler::task::TaskState;
use crate::core::network::PathId;
use crate::core::network::transit::purpose;
use crate::core::{AgendaItem, CallId, Core, Event, NONE, Op, OrderId, SlotId, TaskId};
use engine::Stamp;
use policy::{CallEvent, Outcome};

impl Core {
    /// As [`Self::start_call`] and [`Self::send_attempt`].
    #[inline(always)]
    pub(super) fn fast_call<const NETWORK: bool>(&mut self, new: NewCall) -> Next {
        let now = self.now;
        let site = self.sites[new.site];
        let (edge, first) = (site.edge as usize, site.first_instance);
        let has_room = !self.calls.free_slots().is_empty() && !self.tasks.free_slots().is_empty();
        if !has_room || site.needs_leader || !NETWORK && !self.may_recurse() {
            return self.slow_path(move |core| core.start_call(NewCall { ..new }));
        }
        let (call, id) = (self.calls.take_free(), site.channels + new.local);
        let (record, channel) = (&mut self.calls[call], &mut self.channels[id]);
        let mut from = SlotId::NONE;
        if new.parent != TaskId::NONE {
            let parent = &mut self.tasks[new.parent];
            (parent.state, from) = (TaskState::Calling(call), parent.instance);
        } else {
            self.open_requests[new.site.index()].insert(call.index());
        }
        record.init(now, new, id, channel);
        let (peers, frames, mut picked) = (record.peers, call.index() * self.stride, NONE);
        self.reporter.counters.call_started(now, edge);
        if let Some((shortcut, class)) = &channel.shortcut
            && (channel.mode != CallMode::Pipeline
                || shortcut.start(&mut channel.pipeline, now, &mut self.frames[frames..]))
        {
            if let Some(outer) = shortcut.outer_timer().map(usize::from)
                && let Some(class) = channel.timers[outer]
            {
                let slot = frames + outer;
                self.timers[slot] = self.engine.arm(class, Event::Timer(slot as u32));
            }
            let slot = frames + usize::from(shortcut.timer());
            self.timers[slot] = self.engine.arm(*class, Event::Timer(slot as u32));
        } else if channel.mode == CallMode::Pipeline {
            std::hint::cold_path();
            if channel.shortcut.is_some() || channel.connect_timeout.is_some() {
                return self.slow_path(|core| core.decide(call, CallEvent::Start));
            }
            let decision = self.ask_policy(call, CallEvent::Start);
            if decision.send != Some(0) || !self.is_plain_decision(decision) {
                return self
                    .slow_path(|core| core.apply_decision(call, CallEvent::Start, decision));
            }
            picked = decision.picked;
        }
        let mut on = first;
        if peers != SINGLE_INSTANCE {
            let peers = &mut self.peers[peers];
            if picked == NONE {
                picked = peers.pick(now, new.key, new.origin, &self.instances);
            }
            if picked >= peers.instances {
                let none = peers.instances;
                return self.slow_path(|core| core.send_attempt(call, 0, none, true));
            }
            if peers.tracks_attempts {
                if peers.needs_slots
                    || peers.tracks_outcomes && peers.hosts.subchannel(picked).is_dormant
                {
                    return self.slow_path(|core| core.send_attempt(call, 0, picked, true));
                }
                peers.sent(now, picked);
            }
            on = first + picked;
        }
        self.reporter.counters.attempt_sent(now, edge, now);
        let is_dead = self.down != 0 && !self.instances[on].is_up();
        if is_dead {
            self.reporter.counters.sent_to_dead(now, edge);
        }
        let paths = if NETWORK {
            self.paths_between(&site, from, on)
        } else {
            None
        };
        let root = self.tasks.take_free();
        self.calls[call].attempts = root;
        let task = &mut self.tasks[root];
        task.init(new.key, on, site.entry);
        task.sent_to_dead = is_dead;
        (task.call, task.root, task.attempt) = (call, root, 0);
        (task.state, task.sent, task.origin) = (TaskState::RequestInTransit, now, new.origin);
        if NETWORK {
            return self.fast_send(root, paths);
        }
        self.depth += 1;
        self.fast_deliver::<NETWORK>(root)
    }

    /// Whether a policy wants nothing but to send one attempt, or to end its call.
    #[inline(always)]
    fn is_plain_decision(&self, decision: Decision) -> bool {
        decision.refused_by.is_none() && decision.cancel.is_none() && self.extra_actions.is_empty()
    }

    /// The network takes a request to its instance.
    ///
    /// A draw is a long chain of operations, each of which waits for the one before. So the three that most requests
    /// need are made here, where the processor works on them at the same time.
    #[inline(always)]
    fn fast_send(&mut self, root: TaskId, paths: Option<[PathId; 2]>) -> Next {
        if let Some([request_path, answer_path]) = paths
            && let task = &mut self.tasks[root]
            && let Some(time) = self
                .network
                .latency_on(request_path, task.key ^ purpose::REQUEST)
        {
            task.answer_latency = self
                .network
                .latency_on(answer_path, task.key ^ purpose::ANSWER)
                .unwrap_or_default();
            if time.is_zero() {
                self.agenda.push(AgendaItem::Deliver(root));
                return Next::Check;
            }
            if let Op::Compute { sampler } = self.program.ops[task.pc as usize]
                && self.instances[task.instance].plain
            {
                task.first_demand =
                    self.program.samplers[sampler as usize].draw(self.program.step_bits(task));
            }
            task.stamp = self.engine.schedule_in(time, Event::Deliver(root));
            return Next::Wait;
        }
        self.slow_path(|core| core.transmit(root, core.request_time(root), Event::Deliver(root)))
    }

    /// As [`Self::send_answer`] with success.
    #[inline(always)]
    pub(super) fn fast_answer(&mut self, root: TaskId) -> Next {
        let task = &mut self.tasks[root];
        if !task.has_answer_latency(&self.network) {
            return self.slow_path(|core| core.send_answer(root, Outcome::Success));
        }
        (task.state, task.outcome) = (TaskState::AnswerInTransit, Outcome::Success);
        task.stamp = self
            .engine
            .schedule_in(task.answer_latency, Event::Answer(root));
        Next::Wait
    }

    /// As [`Self::receive`].
    #[inline(always)]
    pub(super) fn fast_receive(&mut self, root: TaskId) -> Next {
        let task = &self.tasks[root];
        if task.call == CallId::NONE || task.outcome != Outcome::Success || task.descendants > 0 {
            return self.slow_path(|core| core.receive(root));
        }
        if self.paused != 0 && self.defer_for_caller(task.call, Event::Answer(root), task.stamp) {
            return Next::Wait;
        }
        self.fast_answered(root)
    }

    /// As [`Self::attempt_answered`] and [`Self::end_call`] with success, for a request without branches.
    #[inline(always)]
    pub(super) fn fast_answered(&mut self, root: TaskId) -> Next {
        let task = &mut self.tasks[root];
        if (task.next, task.prev) != (TaskId::NONE, TaskId::NONE) || task.gave_up {
            return self.slow_path(|core| core.attempt_answered(root, Outcome::Success));
        }
        let (call, attempt) = (task.call, task.attempt);
        (task.call, task.state, task.stamp) = (CallId::NONE, TaskState::Free, Stamp::NONE);
        self.tasks.remove(root);
        let record = &mut self.calls[call];
        record.attempts = TaskId::NONE;
        let (mode, channel) = (record.mode, record.channel);
        if record.peers != SINGLE_INSTANCE && self.peers[record.peers].tracks_attempts {
            self.report_to_peers(call, root, Outcome::Success, true);
            if self.urgent {
                return self
                    .slow_path(|core| core.continue_call(call, root, attempt, Outcome::Success));
            }
        }
        let (channel, first) = (&mut self.channels[channel], call.index() * self.stride);
        if let Some((shortcut, _)) = &channel.shortcut {
            self.timers[first + usize::from(shortcut.timer())] = Stamp::NONE;
            if let Some(outer) = shortcut.outer_timer() {
                self.timers[first + usize::from(outer)] = Stamp::NONE;
            }
            if shortcut.counts_successes()
                && shortcut.succeed(&mut channel.pipeline, self.now, &mut self.frames[first..])
            {
                report_breakers(&mut self.reporter, channel);
                return self.slow_path(|core| core.end_call(call, Outcome::Success));
            }
        } else if mode == CallMode::Pipeline {
            std::hint::cold_path();
            self.keep_connection(call, root);
            let event = CallEvent::Ended(attempt, Outcome::Success);
            let decision = self.ask_policy(call, event);
            if decision.finish != Some(Outcome::Success) || !self.is_plain_decision(decision) {
                return self.slow_path(|core| core.apply_decision(call, event, decision));
            }
        }

        let record = &self.calls[call];
        let (site, parent) = (record.site, record.parent);
        if parent != TaskId::NONE {
            let counters = &mut self.reporter.counters;
            let phase = counters.phase(record.started);
            counters.calls[self.sites[site].edge as usize].ends(self.now, phase, Outcome::Success);
            self.calls.remove(call);
            let task = &mut self.tasks[parent];
            task.state = TaskState::Runnable;
            task.pc += 1;
            self.depth += 1;
            return Next::Run(parent);
        }
        if record.origin.order != OrderId::NONE
            || record.is_sampled
            || self.reporter.request_ends
            || self.workloads[site.index()].is_closed()
        {
            return self.slow_path(|core| core.end_call(call, Outcome::Success));
        }
        // A workload, its site and its edge have the same number.
        let counters = &mut self.reporter.counters;
        counters.call_ended(self.now, site.index(), record.started, Outcome::Success);
        self.open_requests[site.index()].remove(call.index());
        self.calls.remove(call);
        Next::Wait
    }
}
