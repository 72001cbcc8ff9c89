//! The fast path at a caller: a call begins, its only attempt succeeds, and it ends.

use super::Next;
use crate::core::Core;
use crate::core::attempt::purpose;
use crate::core::client::NewCall;
use crate::core::decision::{Decision, PolicyEvent, report_breakers};
use crate::core::event::Event;
use crate::core::handler::step_bits;
use crate::core::id::{CallId, InstanceId, TaskId};
use crate::core::network::PathId;
use crate::core::program::Op;
use crate::core::slab::NONE;
use crate::core::state::{CallMode, Doing, NO_ORDER, ONLY};
use engine::Stamp;
use policy::Outcome;

impl Core {
    /// As [`Self::start_call`] and [`Self::send_attempt`].
    #[inline(always)]
    pub(super) fn fast_call<const NETWORK: bool>(&mut self, new: NewCall) -> Next {
        let now = self.now;
        let site = self.sites[new.site];
        let (edge, first) = (site.edge as usize, site.first_instance);
        let has_room = !self.calls.free_slots().is_empty() && !self.tasks.free_slots().is_empty();
        if !has_room || site.led || !NETWORK && !self.may_go_deeper() {
            return self.general(move |core| core.start_call(NewCall { ..new }));
        }
        let (call, id) = (self.calls.take_free(), site.channels + new.local);
        let (record, channel) = (&mut self.calls[call], &mut self.channels[id]);
        let mut from = InstanceId::NONE;
        if new.parent != TaskId::NONE {
            let parent = &mut self.tasks[new.parent];
            (parent.doing, from) = (Doing::Calling(call), parent.instance);
        }
        record.begin(now, new, id, channel);
        let (peers, frames, mut picked) = (record.peers, call.index() * self.stride, NONE);
        self.observer.counters.call_started(now, edge);
        if let Some((shortcut, class)) = &channel.shortcut
            && (channel.mode != CallMode::Pipeline
                || shortcut.start(&mut channel.pipeline, now, &mut self.frames[frames..]))
        {
            let slot = frames + usize::from(shortcut.timer());
            self.timers[slot] = self.engine.arm(*class, Event::Timer(slot as u32));
        } else if channel.mode == CallMode::Pipeline {
            std::hint::cold_path();
            let decision = self.ask_policy(call, PolicyEvent::Start);
            if decision.send != Some(0) || !self.is_all(decision) {
                return self.general(|core| core.carry_out(call, PolicyEvent::Start, decision));
            }
            picked = decision.picked;
        }
        let mut on = first;
        if peers != ONLY {
            let peers = &mut self.peers[peers];
            if picked == NONE {
                picked = peers.pick(now, new.key, new.origin);
            }
            if picked >= peers.instances {
                let none = peers.instances;
                return self.general(|core| core.send_attempt(call, 0, none, true));
            }
            if peers.listens {
                peers.sent(now, picked);
            }
            on = first + picked;
        }
        self.observer.counters.attempt_sent(now, edge, now);
        if self.down != 0 && !self.instances[on].is_up() {
            self.observer.counters.sent_to_dead(now, edge);
        }
        let paths = if NETWORK {
            self.paths_between(&site, from, on)
        } else {
            None
        };
        let root = self.tasks.take_free();
        self.calls[call].attempts = root;
        let task = &mut self.tasks[root];
        task.begin(new.key, on, site.entry);
        (task.call, task.root, task.attempt) = (call, root, 0);
        (task.doing, task.sent, task.origin) = (Doing::Travelling, now, new.origin);
        if NETWORK {
            return self.fast_send(root, paths);
        }
        self.depth += 1;
        self.fast_deliver::<NETWORK>(root)
    }

    /// Whether a policy wants nothing but to send one attempt, or to end its call.
    #[inline(always)]
    fn is_all(&self, decision: Decision) -> bool {
        decision.turned_back.is_none() && self.rest.is_empty() && self.observer.is_flushed()
    }

    /// The network takes a request to its instance.
    ///
    /// A draw is a long chain of operations, each of which waits for the one before. So the three that most requests need
    /// are made here, where the processor works on them at the same time.
    #[inline(always)]
    fn fast_send(&mut self, root: TaskId, paths: Option<[PathId; 2]>) -> Next {
        if let Some([there, back]) = paths
            && let task = &mut self.tasks[root]
            && let Some(time) = self.network.carry_on(there, task.key ^ purpose::REQUEST)
        {
            task.way_back = self
                .network
                .carry_on(back, task.key ^ purpose::ANSWER)
                .unwrap_or_default();
            if let Op::Compute { sampler } = self.program.ops[task.pc as usize] {
                task.first_demand = self.program.samplers[sampler as usize].draw(step_bits(task));
            }
            if !time.is_zero() {
                task.stamp = self.engine.schedule_in(time, Event::Deliver(root));
                return Next::Wait;
            }
        }
        self.general(|core| core.carry(root, core.request_time(root), Event::Deliver(root)))
    }

    /// As [`Self::send_answer`] with success.
    #[inline(always)]
    pub(super) fn fast_answer(&mut self, root: TaskId) -> Next {
        let task = &mut self.tasks[root];
        if task.way_back.is_zero() || task.moved || self.network.is_disturbed() {
            return self.general(|core| core.send_answer(root, Outcome::Success));
        }
        (task.doing, task.outcome) = (Doing::Answering, Outcome::Success);
        task.stamp = self.engine.schedule_in(task.way_back, Event::Answer(root));
        Next::Wait
    }

    /// As [`Self::receive`].
    #[inline(always)]
    pub(super) fn fast_receive(&mut self, root: TaskId) -> Next {
        let task = &self.tasks[root];
        if task.call == CallId::NONE || task.outcome != Outcome::Success || task.family > 0 {
            return self.general(|core| core.receive(root));
        }
        self.fast_answered(root)
    }

    /// As [`Self::attempt_answered`] and [`Self::end_call`] with success, for a request without branches.
    #[inline(always)]
    pub(super) fn fast_answered(&mut self, root: TaskId) -> Next {
        let task = &mut self.tasks[root];
        if (task.next, task.prev) != (TaskId::NONE, TaskId::NONE) {
            return self.general(|core| core.attempt_answered(root, Outcome::Success));
        }
        let (call, attempt) = (task.call, task.attempt);
        (task.call, task.doing, task.stamp) = (CallId::NONE, Doing::Nothing, Stamp::NONE);
        self.tasks.remove(root);
        let record = &mut self.calls[call];
        record.attempts = TaskId::NONE;
        let (mode, channel) = (record.mode, record.channel);
        if record.peers != ONLY && self.peers[record.peers].listens {
            self.tell_peers(call, root, Outcome::Success, true);
        }
        let (channel, first) = (&mut self.channels[channel], call.index() * self.stride);
        if let Some((shortcut, _)) = &channel.shortcut {
            self.timers[first + usize::from(shortcut.timer())] = Stamp::NONE;
            if shortcut.counts_successes()
                && shortcut.succeed(&mut channel.pipeline, self.now, &mut self.frames[first..])
            {
                report_breakers(&mut self.observer, channel);
                return self.general(|core| core.end_call(call, Outcome::Success));
            }
        } else if mode == CallMode::Pipeline {
            std::hint::cold_path();
            let event = PolicyEvent::Ended(attempt, Outcome::Success);
            let decision = self.ask_policy(call, event);
            if decision.finish != Some(Outcome::Success) || !self.is_all(decision) {
                return self.general(|core| core.carry_out(call, event, decision));
            }
        }

        let record = &self.calls[call];
        let (site, parent) = (record.site, record.parent);
        let counters = &mut self.observer.counters;
        if parent != TaskId::NONE {
            let phase = counters.phase(record.started);
            counters.calls[self.sites[site].edge as usize].ends(self.now, phase, Outcome::Success);
            self.calls.remove(call);
            let task = &mut self.tasks[parent];
            task.doing = Doing::Pending;
            task.pc += 1;
            self.depth += 1;
            return Next::Walk(parent);
        }
        if record.origin.order != NO_ORDER || self.workloads[site.index()].is_closed() {
            return self.general(|core| core.end_call(call, Outcome::Success));
        }
        // A workload, its site and its edge have the same number.
        counters.call_ended(self.now, site.index(), record.started, Outcome::Success);
        self.calls.remove(call);
        Next::Wait
    }
}
