//! Steps that a station does: the task waits until the station reports how the step has ended. Requests that a
//! station keeps waiting outside of their instance use the same mechanism.

use super::notice::Notice;
use super::state::{Doing, Origin};
use super::{Core, Todo};
use crate::core::handler::step_key;
use crate::core::id::{InstanceId, StepId, TaskId};
use crate::limits::Violation;
use policy::Outcome;

/// The maximum number of violations that are kept.
const MOST_FOUND: usize = 20;

impl Core {
    /// A task has come to a step that a station does.
    #[cold]
    pub(super) fn hand_over(&mut self, task: TaskId) {
        let step = self.wait_for_station(task);
        self.notify(Notice::Step(step));
    }

    fn wait_for_station(&mut self, task: TaskId) -> StepId {
        self.steps = self.steps.wrapping_add(1);
        let (waiting, number) = (&mut self.tasks[task], self.steps);
        waiting.doing = Doing::AtStation(number);
        waiting.stamp = engine::Stamp::NONE;
        StepId { number, task }
    }

    /// Whether the task still waits: it may have been stopped.
    pub(crate) fn is_waiting(&self, step: StepId) -> bool {
        self.tasks[step.task].doing == Doing::AtStation(step.number)
    }

    /// The instance at which a step waits, the key of its draws, and its origin.
    pub(crate) fn step_context(&self, step: StepId) -> (InstanceId, u64, Origin) {
        let task = &self.tasks[step.task];
        (task.instance, step_key(task.key, task.pc), task.origin)
    }

    /// A step has ended: its task continues after it, or fails.
    pub(crate) fn end_step(&mut self, step: StepId, outcome: Outcome) {
        if !self.is_waiting(step) {
            return;
        }
        if !outcome.is_success() && self.blame.is_some() {
            self.tasks[step.task].outcome = outcome;
            self.blame_agreement(step.task);
        }
        self.continue_after_step(step.task, outcome);
    }

    /// The same for a step that has failed because there is no leader.
    pub(crate) fn end_step_without_leader(&mut self, step: StepId) {
        if self.is_waiting(step) {
            self.blame_leaderless(step.task);
            self.continue_after_step(step.task, Outcome::Unavailable);
        }
    }

    fn continue_after_step(&mut self, id: TaskId, outcome: Outcome) {
        let task = &mut self.tasks[id];
        (task.doing, task.outcome) = (Doing::Pending, outcome);
        task.pc += 1;
        self.agenda.push(Todo::Resume(id));
    }

    /// A request that has reached its instance waits outside until a station lets it continue.
    pub(crate) fn keep_outside(&mut self, root: TaskId) -> StepId {
        let step = self.wait_for_station(root);
        self.waits_outside(root);
        step
    }

    /// A request that was kept outside reaches its instance once more.
    pub(crate) fn deliver_again(&mut self, step: StepId) {
        if self.is_waiting(step) {
            self.leaves_outside(self.tasks[step.task].instance);
            self.tasks[step.task].doing = Doing::Travelling;
            self.agenda.push(Todo::Deliver(step.task));
        }
    }

    /// A request that was kept outside has waited long enough for a leader.
    pub(crate) fn refuse_outside(&mut self, step: StepId) {
        if self.is_waiting(step) {
            self.leaves_outside(self.tasks[step.task].instance);
            self.refuse_leaderless(step.task);
        }
    }

    /// A request that only a leader may serve is answered: there is none.
    pub(crate) fn refuse_leaderless(&mut self, root: TaskId) {
        self.blame_leaderless(root);
        self.send_answer(root, Outcome::Unavailable);
    }

    /// A checker has found a rule of a protocol broken.
    #[cold]
    pub(crate) fn violation(&mut self, checker: &'static str, what: String) {
        if self.found.len() < MOST_FOUND {
            self.found.push(self.finding(checker, what));
        }
    }

    /// A violation at the present event.
    pub(crate) fn finding(&self, checker: &'static str, what: String) -> Violation {
        Violation {
            checker,
            at: self.engine.now(),
            event: self.engine.events(),
            what,
        }
    }
}
