//! A handler at work: tasks run the program of their endpoint.
//!
//! A request reaches its instance, gets a worker, computes, waits, calls, forks, and answers. What continues at
//! once is put on the agenda rather than called, so that a chain of empty handlers does not exhaust the stack.

mod branches;
pub(super) mod first_attempt;
pub(super) mod program;
pub(super) mod task;
mod try_step;
pub(super) mod variables;

use crate::core::caller::NewCall;
use crate::core::id::{ShareId, SiteId};
use crate::core::instance::workers::slowed;
use crate::core::{Core, Event, Kill, Notice, Op, TaskId};
use engine::{Bits, Stamp};
use policy::Outcome;
use program::ServedBy;
use task::TaskState;

impl Core {
    /// Continues after a step that ended with `outcome`: runs the program, with a shortcut for the two most
    /// common operations.
    #[inline(always)]
    pub(super) fn continue_task(&mut self, id: TaskId, outcome: Outcome) {
        let task = &self.tasks[id];
        if outcome != Outcome::Success {
            self.task_ended(id, outcome);
            return;
        }
        match self.program.ops[task.pc as usize] {
            Op::End => self.task_ended(id, outcome),
            Op::Compute { .. } if !self.instances[task.instance].blocking => {
                self.acquire_worker(id);
            }
            _ => self.run_program(id),
        }
    }

    /// Runs the program until the task has to wait for something.
    pub(super) fn run_program(&mut self, id: TaskId) {
        loop {
            let task = &mut self.tasks[id];
            let pc = task.pc;
            match self.program.ops[pc as usize] {
                Op::Compute { .. } => return self.begin_compute(id),
                op @ (Op::Wait { sampler } | Op::Pause { sampler }) => {
                    let time = self.program.samplers[sampler as usize].draw(self.work_bits(id));
                    let time = self.factor(id).map_or(time, |it| time.mul_f64(it));
                    if let Op::Pause { .. } = op {
                        self.schedule_pause(self.tasks[id].instance, self.now, time);
                    }
                    let task = &mut self.tasks[id];
                    task.stamp = self.engine.schedule(self.now + time, Event::Finish(id));
                    self.reporter.set_state(id, task, TaskState::Sleeping);
                    return;
                }
                Op::Batch { .. } => {
                    self.join_batch(id, self.now);
                    return;
                }
                Op::Pace if task.due <= self.now => task.pc += 1,
                Op::Pace => {
                    task.stamp = self.engine.schedule(task.due, Event::Finish(id));
                    self.reporter.set_state(id, task, TaskState::Sleeping);
                    return;
                }
                Op::Call { site, optional } => {
                    if optional && self.skips_optional(id) {
                        continue;
                    }
                    self.start_call(self.call_of(id, site));
                    return;
                }
                Op::Fork { table, require } => {
                    self.fork(id, table, require);
                    return;
                }
                Op::Repeat { times, body } => match self.rounds(id, times) {
                    0 => self.tasks[id].pc += 1,
                    rounds => return self.repeat(id, rounds, body),
                },
                Op::Add { variable, amount } => self.add_to_variable(id, variable, Some(amount)),
                Op::Reset { variable } => self.add_to_variable(id, variable, None),
                Op::If {
                    condition,
                    otherwise,
                } => {
                    let condition = self.program.conditions[condition as usize];
                    let holds = condition.holds(self.variable(id, condition.variable));
                    self.tasks[id].pc = if holds { pc + 1 } else { otherwise };
                }
                Op::Hold { .. } => {
                    self.hold(id);
                    return;
                }
                Op::Connected { .. } if task.root == id => {
                    return self.task_ended(id, Outcome::Success);
                }
                Op::Connected { body } => task.pc = body,
                Op::Try { timeout, .. } => return self.begin_try(id, timeout),
                Op::Crash { ratio } if self.program.step_bits(task).unit() < ratio => {
                    let instance = task.instance;
                    self.record_crash_step_cause(id);
                    self.notify(Notice::Kill(instance, Kill::Crash));
                    return self.await_kill(id);
                }
                Op::Crash { .. } => task.pc += 1,
                Op::Allocate { bytes, leaks } => {
                    if !self.allocate(id, bytes, leaks) {
                        return self.await_kill(id);
                    }
                    self.tasks[id].pc += 1;
                }
                Op::Choose { table } => {
                    self.tasks[id].pc = self.program.alternative(table, self.work_bits(id).unit());
                }
                Op::Jump { to } => task.pc = to,
                Op::Fail { ratio, outcome } => {
                    if self.program.step_bits(task).unit() < ratio {
                        self.record_fail_step_cause(id);
                        self.task_ended(id, outcome);
                        return;
                    }
                    task.pc += 1;
                }
                Op::Read { table } => self.read(id, table),
                Op::CrossNetwork { table, is_request } => {
                    task.due = self.now;
                    if !self.cross_network(id, table, is_request) {
                        return;
                    }
                }
                Op::ReadAtReplica { table } => self.read_at_replica(id, table),
                Op::Write {
                    table,
                    if_unchanged,
                    once,
                } => {
                    if !self.write(id, table, if_unchanged, once) {
                        self.task_ended(id, Outcome::Conflict);
                        return;
                    }
                }
                Op::CacheLookup { cache, hit } => self.look_up_cache(id, cache, hit),
                Op::CoalescedMiss { .. } => {
                    self.join_miss(id);
                    return;
                }
                Op::Invalidate { all } => self.invalidate(id, all),
                Op::CacheFill { cache, lookup } => self.fill_cache(id, cache, lookup),
                Op::EnterGroup { served_by } if served_by != ServedBy::LeaderAfterCommit => {
                    task.pc += 1
                }
                Op::EnterGroup { .. }
                | Op::ReplicatedRead { .. }
                | Op::ReplicatedWrite { .. }
                | Op::Transaction { .. }
                | Op::Publish { .. } => {
                    self.delegate_step(id);
                    return;
                }
                Op::ReturnToStation => return self.return_to_station(id),
                Op::End => {
                    self.task_ended(id, Outcome::Success);
                    return;
                }
            }
        }
    }

    /// The instance of a task is killed by another event at this instant. The task must not answer before that.
    #[cold]
    fn await_kill(&mut self, id: TaskId) {
        let task = &mut self.tasks[id];
        task.stamp = self
            .engine
            .schedule(self.now + clock::Duration::from_nanos(1), Event::Finish(id));
        self.reporter.set_state(id, task, TaskState::Sleeping);
    }

    /// The call that a task makes at a site of the program.
    #[inline(always)]
    pub(super) fn call_of(&self, id: TaskId, site: u32) -> NewCall {
        let task = &self.tasks[id];
        NewCall {
            site: SiteId::from(site) + self.workloads.len() as u32,
            local: self.instances[task.instance].local,
            key: self.program.step_key(task.key, task.pc),
            parent: id,
            origin: task.origin,
        }
    }

    /// The agenda continues a task: what it waited for has happened, or it is new.
    #[inline(never)]
    pub(crate) fn resume(&mut self, id: TaskId) {
        let task = &mut self.tasks[id];
        if task.state == TaskState::Zombie {
            self.free_task(id);
            return;
        }
        debug_assert_eq!(task.state, TaskState::Runnable);
        let outcome = task.outcome;
        self.continue_task(id, outcome);
    }

    /// A compute or wait step is over.
    #[inline(never)]
    pub(crate) fn finish_step(&mut self, id: TaskId, stamp: Stamp) {
        let task = &mut self.tasks[id];
        if task.stamp != stamp {
            return;
        }
        if task.state == TaskState::Sleeping {
            let instance = task.instance;
            if self.paused != 0 && self.defer(instance, Event::Finish(id), stamp) {
                return;
            }
            let task = &mut self.tasks[id];
            task.stamp = Stamp::NONE;
            match self.program.ops[task.pc as usize] {
                Op::CrossNetwork { table, is_request } if task.has_lost_message() => {
                    if !self.cross_network(id, table, is_request) {
                        return;
                    }
                }
                _ => task.pc += 1,
            }
            self.run_program(id);
            return;
        }
        if self.computed(id) {
            self.continue_task(id, Outcome::Success);
        }
    }

    /// A task has come to a compute step.
    #[inline(always)]
    pub(super) fn begin_compute(&mut self, id: TaskId) {
        if self.instances[self.tasks[id].instance].blocking {
            self.compute_in_turn(id);
        } else {
            self.acquire_worker(id);
        }
    }

    /// A blocking request has one worker, so its tasks compute one at a time.
    fn compute_in_turn(&mut self, id: TaskId) {
        let root = self.tasks[id].root;
        if self.tasks[root].computing {
            let task = &mut self.tasks[id];
            self.reporter
                .set_state(id, task, TaskState::WaitingForSibling);
            self.siblings.get_or_default(root).push_back(id);
            return;
        }
        self.tasks[root].computing = true;
        self.compute(id);
    }

    /// Work begins; the task has its worker.
    #[inline]
    pub(super) fn compute(&mut self, id: TaskId) {
        let task = &self.tasks[id];
        let Op::Compute { sampler } = self.program.ops[task.pc as usize] else {
            unreachable!("only compute steps need a worker");
        };
        let (at, mut served_by) = (
            task.instance,
            self.program.samplers[sampler as usize].draw(self.work_bits(id)),
        );
        if self.instances[at].is_tracked {
            let factors = [
                self.memory_pressure(at),
                self.factor(id),
                Some(self.endpoint_slowdown(id)),
            ];
            served_by = slowed(served_by, factors.into_iter().flatten().product());
        }
        let (task, instance) = (&mut self.tasks[id], &self.instances[at]);
        self.reporter
            .set_state(id, task, TaskState::Computing(ShareId::NONE));
        if instance.sharing.is_some() {
            // On shared cores, the event is that of the next job to end; the task's previous event is over.
            task.stamp = Stamp::NONE;
            let id_of_instance = task.instance;
            self.start_shared_work(id_of_instance, id, served_by);
            return;
        }
        task.due = self.now + slowed(served_by, instance.slowdown);
        task.stamp = self.engine.schedule(task.due, Event::Finish(id));
    }

    /// The work of a compute step is done. Returns whether the task has to continue.
    #[inline(always)]
    pub(super) fn computed(&mut self, id: TaskId) -> bool {
        let task = &mut self.tasks[id];
        task.stamp = Stamp::NONE;
        task.pc += 1;
        let (root, instance) = (task.root, task.instance);
        if self.instances[instance].blocking {
            let task = if root == id {
                task
            } else {
                &mut self.tasks[root]
            };
            task.computing = false;
            if task.descendants > 0 {
                self.next_sibling(root);
            }
        } else {
            task.state = TaskState::Runnable;
            self.account_worker(root, id);
            self.release_worker(instance);
            // The worker may have gone to another task of this request, or a task may have been dropped for
            // having waited too long: either can end the request.
            if self.tasks[id].state == TaskState::Zombie {
                self.free_task(id);
            }
            return self.tasks[id].state == TaskState::Runnable;
        }
        true
    }

    /// Continues the task, if any, whose work on shared cores is done.
    #[inline(never)]
    pub(crate) fn continue_after_work(&mut self, task: Option<TaskId>) {
        if let Some(id) = task {
            self.continue_task(id, Outcome::Success);
        }
    }

    pub(super) fn next_sibling(&mut self, root: TaskId) {
        let Some(waiting) = self.siblings.get_mut(&root) else {
            return;
        };
        let next = waiting.pop_front();
        if waiting.is_empty() {
            self.siblings.remove(&root);
        }
        if let Some(id) = next {
            self.tasks[root].computing = true;
            self.compute(id);
        }
    }
}
