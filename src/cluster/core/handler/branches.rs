//! The branches of a `parallel` and the rounds of a `repeat`: tasks below the task that waits for them.

use super::task::{Fork, Task, TaskState};
use crate::core::{AgendaItem, Core, Op, Pc, TaskId};
use crate::span::{BranchKind, SpanFact};
use engine::Keyed;
use policy::Outcome;

impl Core {
    pub(super) fn fork(&mut self, id: TaskId, table: u32, require: u32) {
        let count = self.program.forks[table as usize].len();
        self.wait_for_branches(id, count as u32, require, 0);
        // Started in the order of the model: the agenda returns the last entry first.
        for number in (0..count).rev() {
            let start = self.program.forks[table as usize][number];
            let branch = self.branch(id, start, number as u64);
            if self.reporter.details {
                let fact = SpanFact::Branches {
                    task: branch,
                    by: id,
                    what: BranchKind::Branch(number as u32),
                };
                self.reporter.span(fact);
            }
            self.agenda.push(AgendaItem::Resume(branch));
        }
    }

    /// Runs the rounds of a body one after the other, each as a task of its own.
    pub(super) fn repeat(&mut self, id: TaskId, times: u32, body: Pc) {
        self.run_as_child(id, times, body, BranchKind::Repeat);
    }

    /// Runs a body so many times by a task below `id`, which waits for it. Returns that task.
    pub(in crate::core) fn run_as_child(
        &mut self,
        id: TaskId,
        times: u32,
        body: Pc,
        what: BranchKind,
    ) -> TaskId {
        self.wait_for_branches(id, 1, 1, times);
        let task = self.branch(id, body, 0);
        if self.reporter.details {
            let fact = SpanFact::Branches { task, by: id, what };
            self.reporter.span(fact);
        }
        self.agenda.push(AgendaItem::Resume(task));
        task
    }

    fn wait_for_branches(&mut self, id: TaskId, running: u32, required: u32, rounds: u32) {
        let fork = self.forks.insert(Fork {
            branches: TaskId::NONE,
            running,
            required,
            rounds,
        });
        let task = &mut self.tasks[id];
        task.state = TaskState::Forked(fork);
    }

    /// A task below `parent`, which begins at `pc`.
    fn branch(&mut self, parent: TaskId, pc: u32, number: u64) -> TaskId {
        let id = self.tasks.take(Task::blank);
        let above = &self.tasks[parent];
        let (key, root) = (
            Keyed::child(self.program.step_key(above.key, above.pc), number),
            above.root,
        );
        let (instance, origin) = (above.instance, above.origin);
        let first = std::mem::replace(&mut self.forks[above.fork()].branches, id);
        let task = &mut self.tasks[id];
        task.init(key, instance, pc);
        task.parent = parent;
        task.root = root;
        task.origin = origin;
        task.next = first;
        if first != TaskId::NONE {
            self.tasks[first].prev = id;
        }
        self.tasks[root].descendants += 1;
        self.inherit_first_key(id, parent, number);
        id
    }

    /// A task has reached its end, or failed.
    pub(in crate::core) fn task_ended(&mut self, id: TaskId, outcome: Outcome) {
        let task = &self.tasks[id];
        if task.root == id {
            self.request_served(id, outcome);
            return;
        }
        let parent = task.parent;
        let (root, degraded) = (task.root, task.degraded);
        if parent != TaskId::NONE && self.next_round(id, parent, outcome) {
            return;
        }
        if self.reporter.details {
            let task = id;
            self.reporter.span(SpanFact::Served { task, outcome });
        }
        if parent != TaskId::NONE && !outcome.is_success() && self.causes.is_some() {
            self.record_branch_cause(parent, id);
        }
        self.unlink_branch(id);
        self.free_task(id);
        if parent != TaskId::NONE {
            self.branch_ended(parent, outcome, degraded);
        }
        self.descendant_ended(root);
    }

    /// Whether the task was a round of a `repeat`, and goes on with the next one. Other bodies release what they held.
    fn next_round(&mut self, id: TaskId, parent: TaskId, outcome: Outcome) -> bool {
        if outcome == Outcome::Success && self.rewind(id) {
            self.agenda.push(AgendaItem::Resume(id));
            return true;
        }
        let above = &self.tasks[parent];
        match self.program.ops[above.pc as usize] {
            Op::Hold { .. } => self.end_hold(parent, self.tasks[id].pc, outcome),
            Op::Try { .. } => self.tasks[parent].stamp = engine::Stamp::NONE,
            Op::CoalescedMiss { .. } => self.miss_ended(parent, id, outcome),
            _ => {}
        }
        false
    }

    /// Sets a task below another one to the start of its next round, if it is in a `repeat` that has one.
    #[inline(always)]
    pub(in crate::core) fn rewind(&mut self, id: TaskId) -> bool {
        let parent = self.tasks[id].parent;
        if parent != TaskId::NONE
            && let above = &self.tasks[parent]
            && let Op::Repeat { times, body } = self.program.ops[above.pc as usize]
            && let fork = &mut self.forks[above.fork()]
            && fork.rounds > 1
        {
            fork.rounds -= 1;
            // With `per`, there may be more rounds than `times`. Only the first one has the number 0.
            let round = times.wrapping_sub(fork.rounds + u32::from(fork.rounds >= times));
            let key = Keyed::child(self.program.step_key(above.key, above.pc), round.into());
            let task = &mut self.tasks[id];
            (task.key, task.pc, task.state) = (key, body, TaskState::Runnable);
            self.inherit_first_key(id, parent, round.into());
            return true;
        }
        false
    }

    /// A branch or the last round of `parent` has ended: continues the parent, if it can.
    fn branch_ended(&mut self, parent: TaskId, outcome: Outcome, degraded: bool) {
        let above = &mut self.tasks[parent];
        above.degraded |= degraded && outcome == Outcome::Success;
        let number = above.fork();
        let fork = &mut self.forks[number];
        fork.running -= 1;
        if outcome == Outcome::Success {
            fork.required -= 1;
            if fork.required > 0 {
                return;
            }
        } else if fork.running >= fork.required {
            return;
        }
        let mut branch = fork.branches;
        let root = above.root;
        self.forks.remove(number);
        above.state = TaskState::Runnable;
        above.outcome = outcome;
        above.pc += 1;
        // The other branches continue, but their outcome no longer matters.
        while branch != TaskId::NONE {
            self.detached_branches.insert((root, branch));
            let task = &mut self.tasks[branch];
            branch = task.next;
            (task.parent, task.next, task.prev) = (TaskId::NONE, TaskId::NONE, TaskId::NONE);
        }
        if outcome != Outcome::Success {
            self.take_fallback(parent);
        }
        self.agenda.push(AgendaItem::Resume(parent));
    }

    fn unlink_branch(&mut self, id: TaskId) {
        let Task {
            parent,
            next,
            prev,
            root,
            ..
        } = self.tasks[id];
        if next != TaskId::NONE {
            self.tasks[next].prev = prev;
        }
        if prev != TaskId::NONE {
            self.tasks[prev].next = next;
        } else if parent != TaskId::NONE {
            self.forks[self.tasks[parent].fork()].branches = next;
        } else {
            self.detached_branches.remove(&(root, id));
        }
    }

    /// The tasks below the root of a request, by their numbers.
    pub(in crate::core) fn descendants(&self, root: TaskId) -> Vec<TaskId> {
        if self.tasks[root].descendants == 0 {
            return Vec::new();
        }
        let detached_branches = self
            .detached_branches
            .range((root, TaskId::from(0))..=(root, TaskId::NONE));
        let mut found =
            self.with_branches(detached_branches.map(|(_, id)| *id).chain([root]).collect());
        found.retain(|id| *id != root && self.tasks[*id].state != TaskState::Zombie);
        found.sort_unstable();
        found
    }

    /// These tasks, and after them all tasks below them for which they wait.
    pub(in crate::core) fn with_branches(&self, mut found: Vec<TaskId>) -> Vec<TaskId> {
        let mut looked_at = 0;
        while let Some(&id) = found.get(looked_at) {
            looked_at += 1;
            if let TaskState::Forked(fork) = self.tasks[id].state {
                found.extend(self.tasks.list(self.forks[fork].branches));
            }
        }
        found
    }

    /// One task below `root` has ended.
    fn descendant_ended(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        task.descendants -= 1;
        if task.descendants > 0 {
            return;
        }
        let lingering = task.state == TaskState::Lingering;
        let is_answered =
            lingering || matches!(task.state, TaskState::AnswerInTransit | TaskState::Lost);
        if is_answered && task.has_worker {
            self.release_request_worker(root);
        }
        self.release_lingering_memory(root);
        if lingering {
            self.free_task(root);
        }
    }
}
