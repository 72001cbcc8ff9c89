//! The `try` step: its steps run as a task of their own, so that the handler can stop them or survive their failure.

use super::task::TaskState;
use crate::core::{AgendaItem, Core, Event, NONE, Op, TaskId};
use crate::span::BranchKind;
use clock::Duration;
use engine::Stamp;
use policy::Outcome;

impl Core {
    #[cold]
    pub(super) fn begin_try(&mut self, id: TaskId, timeout: Duration) {
        let kill_at = self
            .program
            .kill_times
            .get(&self.tasks[id].pc)
            .filter(|at| **at > self.now);
        self.limit_step(
            id,
            kill_at.map_or(timeout, |at| timeout.min(at.since(self.now))),
        );
        self.run_as_child(id, 1, self.tasks[id].pc + 2, BranchKind::Branch(0));
    }

    /// Starts the time limit of a `try`, or of the wait for a connection.
    pub(in crate::core) fn limit_step(&mut self, id: TaskId, timeout: Duration) {
        self.tasks[id].stamp = match timeout {
            Duration::MAX => Stamp::NONE,
            time => self
                .engine
                .schedule(self.now + time, Event::StepTimeout(id)),
        };
    }

    /// The time limit of a task's step has expired.
    #[cold]
    pub(crate) fn step_timeout(&mut self, id: TaskId, stamp: Stamp) {
        let task = &self.tasks[id];
        if task.stamp != stamp || self.defer(task.instance, Event::StepTimeout(id), stamp) {
            return;
        }
        if let TaskState::AwaitingConnection(turn) = self.tasks[id].state {
            return self.pool_timeout(id, turn);
        }
        self.record_wait_cause(id);
        let below = self.with_branches(vec![id]).split_off(1);
        self.detect_timeouts(&below);
        let task = &mut self.tasks[id];
        self.forks.remove(task.fork());
        (task.state, task.outcome, task.stamp) = (TaskState::Runnable, Outcome::Error, Stamp::NONE);
        task.pc += 1;
        let root = task.root;
        self.take_fallback(id);
        self.agenda.push(AgendaItem::Resume(id));
        self.stop_branches(root, &below);
    }

    /// The last step of a task has failed. If that was a `try` with a fallback, the task will continue there.
    #[cold]
    pub(super) fn take_fallback(&mut self, id: TaskId) {
        let task = &mut self.tasks[id];
        if let Op::Try { fallback, .. } = self.program.ops[task.pc as usize - 1]
            && fallback != NONE
        {
            (task.pc, task.outcome, task.degraded) = (fallback, Outcome::Success, true);
            self.record_try_cause(id);
        }
    }
}
