//! Calls that a station makes from an instance, such as those of a coordinator to its participants.
//!
//! They take the path of any other call. A task without a worker waits for each, in the place of a handler. What
//! happens to a call and its attempts is told to the station as [`CallEvent`]s; `attempts` has the side of the callee.

use super::attempts::{Progress, StationTask};
use crate::core::caller::NewCall;
use crate::core::handler::task::{Task, TaskState};
use crate::core::id::SiteId;
use crate::core::{Address, CallId, Core, Event, NONE, Notice, Origin, SlotId, TaskId, Writes};
use crate::span::{JobTrigger, SpanFact};
use crate::transactions::events::Job;
use clock::Instant;
use engine::Keyed;
use policy::Outcome;

/// A call that a station starts.
#[derive(Debug)]
pub(crate) struct StationCall {
    pub(crate) job: Job,
    pub(crate) from: SlotId,
    /// See [`Core::participant_site`].
    pub(crate) site: SiteId,
    /// The instance that gets all attempts; `None`: the balancer picks one for each.
    pub(crate) to: Option<SlotId>,
    /// The key from which everything is drawn that belongs to it.
    pub(crate) key: u64,
    /// The same for the first attempt.
    pub(crate) first_key: u64,
    pub(crate) origin: Origin,
    pub(crate) deadline: Instant,
    pub(crate) user: crate::core::UserRequest,
    pub(crate) cause: JobTrigger,
    pub(crate) writes: Writes,
}

/// The task that waits for a station's call, or one of its attempts. The key tells it from later owners of its slot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct TaskRef {
    pub(crate) id: TaskId,
    pub(in crate::core) key: u64,
}

/// What has happened to a station's call.
#[derive(Clone, Copy, Debug)]
pub(crate) enum CallEvent {
    /// An attempt was sent to this instance.
    Sent(SlotId),
    /// An attempt has reached this instance, and waits until the station serves or answers it.
    Arrived(SlotId),
    /// Its handler has succeeded, and it waits until the station answers it.
    Served,
    /// It has left its instance in another way: it has failed, was refused or stopped, or the instance has crashed.
    Left { is_answered: bool },
    /// The call has ended.
    Ended(Outcome),
}

impl Core {
    /// Starts a call. A crash of the calling instance ends it without an event.
    pub(crate) fn start_station_call(&mut self, new: StationCall) -> TaskRef {
        let (id, key) = (self.tasks.take(Task::blank), new.key);
        let task = &mut self.tasks[id];
        task.init(key, new.from, self.program.station_call);
        (task.call, task.root, task.attempt) = (CallId::NONE, id, 0);
        (task.sent, task.origin) = (self.now, new.origin);
        if self.deadlines.are_used {
            self.set_deadline(id, new.deadline);
            self.contexts
                .set_request(id, (key, new.user, self.program.station_call));
            self.set_first_key(id, new.first_key);
        }
        self.track(id, StationTask::new(key, new.job, new.writes));
        let from = &self.instances[new.from];
        if self.reporter.details {
            let (task, at, cause) = (id, from.at(), Some(new.cause));
            self.reporter.span(SpanFact::Arrives { task, at, cause });
        }
        let call = NewCall {
            site: new.site,
            local: from.local,
            key,
            parent: id,
            origin: new.origin,
        };
        match new.to {
            Some(to) => self.start_pinned_call(call, to),
            None => self.start_call(call),
        }
        TaskRef { id, key }
    }

    pub(in crate::core) fn task_ref(&self, id: TaskId) -> TaskRef {
        let key = self.tasks[id].key;
        TaskRef { id, key }
    }

    /// The call for which a station's task waits, unless that has ended.
    pub(in crate::core) fn awaited_call(&self, caller: TaskRef) -> Option<CallId> {
        match self.tasks[caller.id] {
            Task {
                state: TaskState::Calling(call),
                key,
                ..
            } if key == caller.key => Some(call),
            _ => None,
        }
    }

    /// The station no longer needs a call.
    pub(crate) fn cancel_station_call(&mut self, caller: TaskRef) {
        if let Some(call) = self.awaited_call(caller) {
            self.urgent_work.woken.retain(|other| *other != call);
            self.abandon_call(call);
            self.abandon_calls();
            self.release_root(caller.id);
        }
    }

    /// The station has waited for a call as long as it may.
    pub(crate) fn time_out_station_call(&mut self, caller: TaskRef) {
        if let Some(call) = self.awaited_call(caller) {
            self.time_out(call);
        }
    }

    /// The attempts of a call whose request or answer is lost.
    fn lost_attempts(&self, caller: TaskRef) -> impl Iterator<Item = TaskId> {
        let calls = self.awaited_call(caller).into_iter();
        let attempts = calls.flat_map(|call| self.tasks.list(self.calls[call].attempts));
        attempts.filter(|root| self.tasks[*root].state == TaskState::Lost)
    }

    /// Whether a message of a call is lost, or its connection is cut.
    pub(crate) fn has_lost_attempt(&self, caller: TaskRef) -> bool {
        let is_cut = |call: CallId| {
            let from = Address::Instance(self.caller_of(call));
            (self.tasks.list(self.calls[call].attempts))
                .map(|root| self.tasks[root].instance)
                .any(|to| to != SlotId::NONE && self.is_cut(from, to))
        };
        self.lost_attempts(caller).next().is_some() || self.awaited_call(caller).is_some_and(is_cut)
    }

    /// Sends the lost messages of a call again, as TCP does. A machine that has come back resets its old connections.
    pub(crate) fn retransmit(&mut self, caller: TaskRef) {
        for root in Vec::from_iter(self.lost_attempts(caller)) {
            let (task, progress) = (&self.tasks[root], self.progress(root));
            if self.has_vanished(task.instance) {
                continue;
            }
            let here = self.caller_location(task.call);
            let there = self.instances[task.instance].location;
            let key = Keyed::child(task.key, self.now.as_nanos());
            let task = &mut self.tasks[root];
            if progress == Some(Progress::Sent) {
                task.state = TaskState::RequestInTransit;
                let time = self.network.latency(here, there, key);
                self.transmit(root, time, Event::Deliver(root));
            } else {
                task.state = TaskState::AnswerInTransit;
                if progress == Some(Progress::Crashed) {
                    task.outcome = Outcome::Unavailable;
                }
                let time = self.network.latency(there, here, key);
                self.transmit(root, time, Event::Answer(root));
            }
        }
    }

    /// A station's call has made an attempt, for which it has `picked` an instance of the service, or none.
    #[cold]
    pub(in crate::core) fn station_attempt_sent(&mut self, root: TaskId, picked: u32) {
        let task = &self.tasks[root];
        let (key, to, caller) = (task.key, task.instance, self.calls[task.call].parent);
        let of_call = self.station_task(caller).expect("a station makes the call");
        self.track(root, of_call.attempt(key));
        if picked != NONE {
            self.tell_station(root, CallEvent::Sent(to));
        }
    }

    /// A station's call has not simply succeeded. Its task goes on as if it had, to report that.
    #[cold]
    pub(in crate::core) fn keep_outcome(&mut self, caller: TaskId, outcome: Outcome) -> Outcome {
        self.station_task_mut(caller).outcome = outcome;
        Outcome::Success
    }

    /// A station's call has ended.
    #[cold]
    pub(in crate::core) fn return_to_station(&mut self, caller: TaskId) {
        let outcome = self.station_task_mut(caller).outcome;
        self.tell_station(caller, CallEvent::Ended(outcome));
        self.release_root(caller);
    }

    pub(super) fn tell_station(&mut self, id: TaskId, event: CallEvent) {
        let StationTask { key, job, .. } = *self.station_task_mut(id);
        let events = &mut self.station_calls.events;
        events.push_back((job, TaskRef { id, key }, event));
        self.notify(Notice::Call);
    }

    /// What a [`Notice::Call`] is about.
    pub(crate) fn take_call_event(&mut self) -> (Job, TaskRef, CallEvent) {
        let event = self.station_calls.events.pop_front();
        event.expect("each notice has its event")
    }
}
