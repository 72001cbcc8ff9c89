//! Steps that a station does: the task waits until the station reports how the step has ended. Requests that a
//! station holds before their instance accepts them use the same mechanism.

use crate::core::handler::task::TaskState;
use crate::core::{Address, AgendaItem, Core, Notice, Origin, SlotId, StepId, TaskId};
use crate::limits::Violation;
use policy::Outcome;

/// The maximum number of violations that are kept.
const MAX_VIOLATIONS: usize = 20;

impl Core {
    /// A task has come to a step that a station does.
    pub(in crate::core) fn delegate_step(&mut self, task: TaskId) {
        let step = self.wait_for_station(task);
        self.notify(Notice::Step(step));
    }

    pub(super) fn wait_for_station(&mut self, task: TaskId) -> StepId {
        self.station_waits = self.station_waits.wrapping_add(1);
        let (waiting, number) = (&mut self.tasks[task], self.station_waits);
        waiting.state = TaskState::AtStation(number);
        waiting.stamp = engine::Stamp::NONE;
        StepId { number, task }
    }

    /// Whether the task still waits: it may have been stopped.
    pub(crate) fn is_waiting(&self, step: StepId) -> bool {
        self.tasks[step.task].state == TaskState::AtStation(step.number)
    }

    /// The instance at which a step waits, the key of its draws, and its origin.
    pub(crate) fn step_context(&self, step: StepId) -> (SlotId, u64, Origin) {
        let task = &self.tasks[step.task];
        (
            task.instance,
            self.program.step_key(task.key, task.pc),
            task.origin,
        )
    }

    /// A step has ended: its task continues after it, or fails.
    pub(crate) fn end_step(&mut self, step: StepId, outcome: Outcome) {
        if !self.is_waiting(step) {
            return;
        }
        if self.paused != 0 && self.is_frozen(Address::Instance(self.tasks[step.task].instance)) {
            return self.ended_steps.push((step, outcome));
        }
        if !outcome.is_success() && self.causes.is_some() {
            self.tasks[step.task].outcome = outcome;
            self.record_step_cause(step.task);
        }
        self.continue_after_step(step.task, outcome);
    }

    /// A step has failed because there is no leader.
    pub(crate) fn end_step_without_leader(&mut self, step: StepId) {
        if self.is_waiting(step) {
            self.record_leaderless_cause(step.task);
            self.continue_after_step(step.task, Outcome::Unavailable);
        }
    }

    fn continue_after_step(&mut self, id: TaskId, outcome: Outcome) {
        let task = &mut self.tasks[id];
        (task.state, task.outcome) = (TaskState::Runnable, outcome);
        task.pc += 1;
        self.agenda.push(AgendaItem::Resume(id));
    }

    /// A request that has reached its instance is held until a station lets it continue.
    pub(crate) fn hold_request(&mut self, root: TaskId) -> StepId {
        let step = self.wait_for_station(root);
        self.add_unaccepted(root);
        step
    }

    /// A request that was held reaches its instance once more.
    pub(crate) fn deliver_held_request(&mut self, step: StepId) {
        if self.is_waiting(step) {
            self.remove_unaccepted(self.tasks[step.task].instance);
            self.tasks[step.task].state = TaskState::RequestInTransit;
            self.agenda.push(AgendaItem::Deliver(step.task));
        }
    }

    /// A request that was held has waited long enough for a leader.
    pub(crate) fn refuse_held_request(&mut self, step: StepId) {
        if self.is_waiting(step) {
            self.remove_unaccepted(self.tasks[step.task].instance);
            self.refuse_leaderless(step.task);
        }
    }

    /// A request that only a leader may serve is answered: there is none.
    pub(crate) fn refuse_leaderless(&mut self, root: TaskId) {
        self.record_leaderless_cause(root);
        self.send_answer(root, Outcome::Unavailable);
    }

    /// A checker has found a rule of a protocol broken.
    #[cold]
    pub(crate) fn report_violation(&mut self, checker: &'static str, what: String) {
        if self.violations.len() < MAX_VIOLATIONS {
            self.violations.push(self.new_violation(checker, what));
        }
    }

    /// A violation at the present event.
    pub(crate) fn new_violation(&self, checker: &'static str, what: String) -> Violation {
        Violation {
            checker,
            at: self.engine.now(),
            event: self.engine.events(),
            what,
        }
    }
}
