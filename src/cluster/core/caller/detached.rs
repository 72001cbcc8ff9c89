//! Calls that go on after a timeout that does not cancel them.
//!
//! What is inside of the timeout moves to a new call, for which no task waits and which no counter sees. It holds its permits
//! and its place at the balancer until it is answered. The callee cannot tell, so it serves the request, and that work is wasted.

use super::attempt::GiveUpReason;
use super::state::{Call, CallMode};
use crate::core::network::tcp::{CONNECTION_GIVES_UP, MAX_RTO};
use crate::core::{CallId, Core, Event, SlotId, TaskId, handler::task::TaskState};
use clock::{Duration, Instant};
use engine::{Keyed, Stamp};
use policy::{CallEvent, Outcome, TimerId};

/// TCP sends a lost message again after a pause that doubles from this time on (RFC 6298).
const MIN_RETRANSMISSION: Duration = Duration::from_secs(1);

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
        self.detached.insert(detached, timer);
        if self.deadlines.are_used {
            self.inherit_deadline(detached, self.call_deadline(call));
            self.contexts
                .set_call(detached, self.contexts.of_call(call));
        }
        let pipeline = &mut self.channels[self.calls[call].channel].pipeline;
        let [from, to] = [call, detached].map(|id| id.index() * self.stride);
        let ranges = [from, to].map(|first| first..first + pipeline.frames());
        let [frames, new_frames] = self.frames.get_disjoint_mut(ranges).expect("two calls");
        let slots = pipeline.detach(timer, frames, detached.into(), new_frames);
        let awaited = |root: &TaskId| pipeline.awaits(new_frames, self.tasks[*root].attempt);
        let attempts = Vec::from_iter(self.tasks.list(self.calls[call].attempts).filter(awaited));
        for slot in slots {
            if std::mem::replace(&mut self.timers[from + slot], Stamp::NONE) != Stamp::NONE {
                self.set_detached_timer(to + slot, self.timers_due[from + slot].max(self.now));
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
        self.await_retransmission(detached, timer);
        let decision = self.ask_policy(call, CallEvent::Timer(timer));
        self.apply_decision(call, event, decision);
    }

    fn set_detached_timer(&mut self, slot: usize, due: Instant) {
        self.timers_due[slot] = due;
        self.timers[slot] = self.engine.schedule(due, Event::Timer(slot as u32));
    }

    /// The timer of the timeout that has fired is free for this.
    fn await_retransmission(&mut self, call: CallId, timer: TimerId) {
        let age = self.now.since(self.calls[call].started);
        let due = self.now + age.clamp(MIN_RETRANSMISSION, MAX_RTO);
        self.set_detached_timer(call.index() * self.stride + usize::from(timer), due);
    }

    /// Ends the attempts with a lost message whose instance can be reached again. Without `retransmit` no message is resent,
    /// so they would otherwise hold their permits for ever.
    #[cold]
    pub(super) fn end_lost_attempts(&mut self, call: CallId, timer: TimerId) {
        self.await_retransmission(call, timer);
        let is_hopeless = self.now.since(self.calls[call].started) >= CONNECTION_GIVES_UP;
        let here = self.caller_location(call);
        for root in Vec::from_iter(self.tasks.list(self.calls[call].attempts)) {
            let task = &self.tasks[root];
            if task.call != call || task.state != TaskState::Lost {
                continue;
            }
            let (attempt, there) = (task.attempt, self.instances[task.instance].location);
            let key = Keyed::child(task.key, self.now.as_nanos());
            if is_hopeless
                || !self.has_vanished(task.instance)
                    && self.network.latency(here, there, key).is_some()
                    && self.network.latency(there, here, !key).is_some()
            {
                self.give_up(call, attempt, GiveUpReason::TooSlow);
                self.decide(call, CallEvent::Ended(attempt, Outcome::Unavailable));
            }
        }
    }

    /// A detached call is over.
    #[cold]
    pub(super) fn remove_detached(&mut self, call: CallId) {
        if let Some(timer) = self.detached.remove(&call) {
            self.timers[call.index() * self.stride + usize::from(timer)] = Stamp::NONE;
        }
    }

    /// An instance has crashed, and its detached calls are gone with it.
    pub(in crate::core) fn abandon_detached(&mut self, instance: SlotId) {
        let all = self.detached.keys().copied();
        for call in Vec::from_iter(all.filter(|call| self.caller_of(*call) == instance)) {
            self.remove_detached(call);
            self.urgent_work.woken.retain(|other| *other != call);
            self.urgent_work.orphaned_calls.push(call);
            self.urgent = true;
        }
    }
}
