//! The end of a request at its instance: the answer is sent, or reaches its caller at once.

use crate::core::faults::conditions::Moment;
use crate::core::handler::task::TaskState;
use crate::core::{CallId, Core, TaskId};
use crate::span::SpanFact;
use engine::Stamp;
use policy::Outcome;

impl Core {
    /// The handler of a request has ended with success.
    #[inline(never)]
    pub(in crate::core) fn root_ended(&mut self, root: TaskId) {
        self.request_served(root, Outcome::Success);
    }

    /// The handler of a request has ended with `outcome`.
    #[inline(always)]
    pub(in crate::core) fn request_served(&mut self, root: TaskId, mut outcome: Outcome) {
        let task = &self.tasks[root];
        let instance = &self.instances[task.instance];
        if task.degraded && outcome == Outcome::Success {
            outcome = Outcome::Degraded;
        }
        if !instance.open || instance.error_ratio > 0.0 || self.reporter.details {
            self.served_general(root, outcome);
            return;
        }
        self.reporter.completed(instance.service as usize);
        self.answer(root, outcome);
    }

    /// The same where the instance may be down, guarded or faulty, or an observer follows every request. Separate, to
    /// keep the common path short.
    #[inline(never)]
    fn served_general(&mut self, root: TaskId, mut outcome: Outcome) {
        let task = &self.tasks[root];
        let instance = &self.instances[task.instance];
        let (open, service) = (instance.open, instance.service as usize);
        let is_tracked = instance.is_tracked;
        // A fault fails the response after the work is done.
        if is_tracked && outcome.is_success() {
            self.serve_compensation(root);
        }
        if self.instances[self.tasks[root].instance].error_ratio > 0.0
            && outcome.is_success()
            && let Some(failure) = self.injected_error(root, Moment::AfterWork)
        {
            outcome = failure;
            self.record_failure_cause(root);
        }
        self.reporter.completed(service);
        if self.reporter.details {
            let task = root;
            self.reporter.span(SpanFact::Served { task, outcome });
        }
        if !open {
            let task = &self.tasks[root];
            if self.held.is_write(root) && outcome.is_success() && task.call != CallId::NONE {
                self.acknowledge_write(task.instance);
            }
            if is_tracked && self.hold_answer(root, outcome) {
                return;
            }
        }
        self.release_permit(root, Some(outcome));
        self.answer(root, outcome);
    }

    /// A request has its answer, which is sent, or reaches the caller at once.
    #[inline(always)]
    fn answer(&mut self, root: TaskId, outcome: Outcome) {
        self.release_idle_worker(root);
        let task = &self.tasks[root];
        let arrives_at_once = task.call != CallId::NONE && self.network.is_instant();
        if arrives_at_once && self.paused == 0 && self.may_recurse() {
            self.attempt_answered(root, outcome);
        } else {
            self.send_answer(root, outcome);
            if self.reporter.details {
                self.trace_loss(root);
            }
        }
    }

    /// A blocking request gives its worker back, unless branches whose outcome no longer matters still use it.
    #[inline(always)]
    pub(in crate::core) fn release_idle_worker(&mut self, root: TaskId) {
        let task = &self.tasks[root];
        if task.has_worker && task.descendants == 0 {
            self.release_request_worker(root);
        }
    }

    /// The request or answer that `root` stands for is over: frees the slot, unless branches still run.
    #[inline(always)]
    pub(in crate::core) fn release_root(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        if task.descendants == 0 {
            task.state = TaskState::Free;
            task.stamp = Stamp::NONE;
            self.tasks.remove(root);
        } else {
            task.state = TaskState::Lingering;
        }
    }

    #[inline]
    pub(in crate::core) fn free_task(&mut self, id: TaskId) {
        self.tasks[id].state = TaskState::Free;
        self.tasks[id].stamp = Stamp::NONE;
        self.tasks.remove(id);
    }
}
