//! Calls that go on after a timeout that does not cancel them.
//!
//! What is inside of the timeout moves to a new call, for which no task waits and which no counter sees. It holds its permits
//! and its place at the balancer until it is answered. The callee cannot tell, so it serves the request, and that work is wasted.

use super::attempt::GiveUpReason;
use super::state::{Call, CallMode};
use crate::core::{CallId, Core, Event, SlotId, TaskId};
use engine::{Keyed, Stamp};
use policy::{CallEvent, Outcome, TimerId};

impl Core {
    /// A call to a participant of a transaction is always cancelled: its coordinator goes on to abort or to repeat it.
    pub(super) fn may_detach(&self, call: CallId) -> bool {
        !self.sites[self.calls[call].site].is_of_station
    }

    /// The timer of a timeout that does not cancel is due.
    #[cold]
    pub(super) fn detach_call(&mut self, call: CallId, timer: TimerId) {
        self.fetch_layers(self.calls[call].channel);
        let detached = self.take_call_slot();
        let record = &self.calls[call];
        self.calls[detached] = Call {
            key: Keyed::child(record.key, self.now.as_nanos()),
            parent: TaskId::NONE,
            attempts: TaskId::NONE,
            mode: CallMode::Detached,
            is_sampled: false,
            ..*record
        };
        self.detached.insert(detached);
        if self.deadlines.are_used {
            self.inherit_deadline(detached, self.call_deadline(call));
            self.contexts
                .set_call(detached, self.contexts.of_call(call));
            self.set_first_key_of_call(detached, self.first_key_of_call(call));
        }
        let pipeline = &mut self.channels[self.calls[call].channel].pipeline;
        let [from, to] = [call, detached].map(|id| id.index() * self.stride);
        let ranges = [from, to].map(|first| first..first + pipeline.frames());
        let [frames, new_frames] = self.frames.get_disjoint_mut(ranges).expect("two calls");
        let slots = pipeline.detach(timer, frames, detached.into(), new_frames);
        let awaited = |root: &TaskId| pipeline.awaits(new_frames, self.tasks[*root].attempt);
        let attempts = Vec::from_iter(self.tasks.list(self.calls[call].attempts).filter(awaited));
        for slot in slots {
            let stamp = std::mem::replace(&mut self.timers[from + slot], Stamp::NONE);
            if stamp != Stamp::NONE {
                let due = self.timers_due[from + slot].max(self.now);
                (self.timers[to + slot], self.timers_due[to + slot]) = (stamp, due);
                self.engine
                    .schedule_in_place_of(stamp, due, Event::Timer((to + slot) as u32));
            }
        }
        if self.urgent_work.woken.contains(&call) {
            self.urgent_work.woken.push_back(detached);
        }
        // The cause of the failure is what these attempts are waiting for.
        let event = match attempts.first() {
            Some(root) => CallEvent::Ended(self.tasks[*root].attempt, Outcome::Timeout),
            None => CallEvent::Timer(timer),
        };
        for root in attempts {
            self.stop_waiting(root, GiveUpReason::TooSlow);
            self.unlink(root);
            self.link(root, detached);
        }

        let decision = self.ask_policy(call, CallEvent::Timer(timer));
        // Two calls that both go on must not share their draws. If only the detached one does, it draws as without the timeout.
        if decision.finish.is_some() {
            self.calls[detached].key = self.calls[call].key;
        }
        self.apply_decision(call, event, decision);
    }

    /// An instance has crashed, and its detached calls are gone with it.
    pub(in crate::core) fn abandon_detached(&mut self, instance: SlotId) {
        let all = self.detached.iter().copied();
        for call in Vec::from_iter(all.filter(|call| self.caller_of(*call) == instance)) {
            self.detached.remove(&call);
            self.urgent_work.woken.retain(|other| *other != call);
            self.urgent_work.orphaned_calls.push(call);
            self.urgent = true;
        }
    }
}
