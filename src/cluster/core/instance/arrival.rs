//! A request reaches its instance, which accepts it, or is down, paused or about to stop.

use crate::core::faults::conditions::Moment;
use crate::core::handler::task::TaskState;
use crate::core::{Core, Event, Notice, Pc, ReplicaId, TaskId};
use crate::span::SpanFact;
use clock::Instant;
use policy::{Outcome, Unavailability};

impl Core {
    /// A request reaches its instance.
    #[inline(never)]
    pub(crate) fn deliver(&mut self, root: TaskId) {
        let task = &self.tasks[root];
        let instance = &self.instances[task.instance];
        if !instance.open {
            self.deliver_general(root);
            return;
        }
        let blocking = instance.blocking;
        if (task.gave_up || self.deadlines.are_used) && self.drops_on_arrival(root) {
            return;
        }
        self.report_arrival(root);
        if blocking {
            self.acquire_worker(root);
        } else {
            self.continue_task(root, Outcome::Success);
        }
    }

    /// Drops a request that was cancelled or has expired on its way, and otherwise watches its deadline. Returns whether it
    /// dropped it.
    #[inline(never)]
    fn drops_on_arrival(&mut self, root: TaskId) -> bool {
        let is_unwanted = self.is_unwanted(root);
        if is_unwanted {
            self.release_root(root);
        } else if self.deadlines.are_used {
            self.watch_deadline(root);
        }
        is_unwanted
    }

    /// The same for instances that may be down, paused or guarded. Separate, to keep the common path short.
    #[inline(never)]
    pub(crate) fn deliver_general(&mut self, root: TaskId) {
        let id = self.tasks[root].instance;
        let instance = &self.instances[id];
        if instance.is_mistaken()
            && let Some(predecessor) = self.take_addressee(root)
        {
            self.report_sent_to_dead(root);
            let has_vanished = self.identities[predecessor].has_vanished;
            return self.turn_back(root, has_vanished, Unavailability::Removed);
        }
        let instance = &self.instances[id];
        if !instance.is_up() {
            let how = if instance.is_standby || instance.succession.is_some() || self.is_stopped(id)
            {
                Unavailability::Removed
            } else {
                Unavailability::NotListening
            };
            return self.turn_back(root, self.has_vanished(id), how);
        }
        if (self.tasks[root].gave_up || self.deadlines.are_used) && self.drops_on_arrival(root) {
            return;
        }
        let instance = &self.instances[id];
        if instance.pauses > 0 {
            return self.arrive_while_paused(root);
        }
        if instance.refuses_since != Instant::NEVER && self.is_too_late(root) {
            // If it was down when the request was sent, that was counted then.
            if self.tasks[root].sent > instance.up_since {
                self.report_sent_to_dead(root);
            }
            return self.turn_back(root, false, Unavailability::NotListening);
        }
        if instance.replica != ReplicaId::NONE && self.needs_leader(root) {
            self.notify(Notice::AtReplica(root));
            return;
        }
        let state = self.tasks[root].state;
        if self.instances[id].is_tracked {
            if state == TaskState::RequestInTransit && self.lacks_memory(id) {
                // The instance is killed at this instant, and the request arrives after that.
                self.engine.schedule(self.now, Event::Deliver(root));
                return;
            }
            if self.refuses_write(root) {
                return;
            }
        }
        self.accept(root);
    }

    /// Whether only the leader of a group may serve a request.
    fn needs_leader(&self, root: TaskId) -> bool {
        let task = &self.tasks[root];
        // The outcome of a job goes to the station that runs it.
        !task.is_job && self.program.needs_leader(self.entry(root))
    }

    /// The first operation of a request, in the program that its instance runs.
    fn entry(&self, root: TaskId) -> Pc {
        let task = &self.tasks[root];
        self.revisions
            .entry(self.instances[task.instance].revision, task.pc)
    }

    /// A request has reached an instance that can serve it.
    pub(crate) fn accept(&mut self, root: TaskId) {
        let entry = self.entry(root);
        let is_write = self.instances[self.tasks[root].instance].is_tracked && self.is_write(root);
        let task = &mut self.tasks[root];
        task.pc = entry;
        let was_delayed = task.accept_delayed;
        let instance = &self.instances[task.instance];
        let (blocking, is_tracked) = (instance.blocking, instance.is_tracked);
        if !was_delayed || instance.replica != ReplicaId::NONE {
            self.report_arrival(root);
        }
        if !(is_tracked && self.hold_attempt(root)) {
            self.begin_serving(root, was_delayed, (blocking, is_tracked, is_write));
        }
    }

    /// A request that was accepted meets admission control, and then a worker or the queue.
    #[inline(always)]
    pub(in crate::core) fn begin_serving(
        &mut self,
        root: TaskId,
        was_delayed: bool,
        (blocking, is_tracked, is_write): (bool, bool, bool),
    ) {
        if !self.admit(root) {
            if is_tracked {
                self.attempt_leaves(root);
            }
            return;
        }
        if is_tracked {
            self.begin_holding(root, is_write);
            if let Some(failure) = self.injected_error(root, Moment::BeforeWork) {
                self.record_failure_cause(root);
                return self.task_ended(root, failure);
            }
        }
        if was_delayed {
            self.serve_delayed(root);
        } else if blocking {
            self.acquire_worker(root);
        } else {
            self.continue_task(root, Outcome::Success);
        }
    }

    /// Whether a request has arrived after its instance has stopped accepting new ones, or before it has begun to.
    #[cold]
    fn is_too_late(&self, root: TaskId) -> bool {
        let task = &self.tasks[root];
        let instance = &self.instances[task.instance];
        let arrived = if task.accept_delayed {
            task.since
        } else {
            self.now
        };
        // A gRPC client sends nothing after a GOAWAY, and what it has sent before is served.
        let is_served = self.services[instance.service as usize].sends_goaway;
        !task.is_job && (instance.initializing || arrived > instance.refuses_since && !is_served)
    }

    /// A request finds no process that takes it. A machine that has vanished does not even refuse.
    #[cold]
    fn turn_back(&mut self, root: TaskId, has_vanished: bool, how: Unavailability) {
        if self.causes.is_some() {
            self.record_down_cause(root, false);
        }
        if has_vanished {
            self.lose(root);
            self.keep_connecting(root);
        } else if self.tasks[root].forwarded {
            self.return_to_forwarder(root);
        } else {
            self.record_refusal(root, how);
            self.send_answer(root, Outcome::Unavailable);
        }
    }

    /// Reports that a request has reached an instance; for a replica, that it accepts the request.
    #[inline(always)]
    pub(in crate::core) fn report_arrival(&mut self, root: TaskId) {
        let instance = &self.instances[self.tasks[root].instance];
        self.reporter.arrived(instance.service as usize);
        if self.reporter.details {
            self.trace_arrival(root);
        }
    }

    /// Reports that an instance accepts a request, with its cause if no caller waits for it.
    #[cold]
    fn trace_arrival(&mut self, root: TaskId) {
        let task = &self.tasks[root];
        let at = self.instances[task.instance].at();
        let cause = task.job().map(|job| {
            let entries = &self.program.entries[at.service as usize];
            let endpoint = entries.iter().position(|&entry| entry == task.pc);
            self.job_cause(job, endpoint.map(|number| number as u32))
        });
        let task = root;
        self.reporter.span(SpanFact::Arrives { task, at, cause });
    }
}
