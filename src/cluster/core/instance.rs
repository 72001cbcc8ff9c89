//! An instance: admits requests, queues them, assigns its workers, and stops work whose caller has given up.

use crate::cause::Link;
use crate::core::event::Event;
use crate::core::id::{InstanceId, StepId, TaskId};
use crate::core::notice::Notice;
use crate::core::program::Op;
use crate::core::shared;
use crate::core::slab::Slab;
use crate::core::state::{Instance, Task, TaskState};
use crate::core::{AgendaItem, Core};
use crate::facts::QuotaFact;
use crate::observer::Reporter;
use crate::span::{Refusal, SpanFact};
use clock::{Duration, Instant};
use engine::Stamp;
use model::Abandoned;
use policy::{Outcome, Popped, Verdict};

/// A queue is cleared of dead tasks if it has more of them than this, and more than live ones.
const MAX_ZOMBIES: usize = 64;

impl Core {
    /// A task needs a worker: it gets one, waits for one, or is refused.
    #[inline(always)]
    pub(crate) fn acquire_worker(&mut self, id: TaskId) {
        self.acquire_worker_since(id, self.now);
    }

    /// The same for a task that has been waiting since an earlier time.
    #[inline(always)]
    pub(crate) fn acquire_worker_since(&mut self, id: TaskId, since: Instant) {
        let task = &mut self.tasks[id];
        let instance = &mut self.instances[task.instance];
        if instance.busy < instance.workers {
            instance.queue.passed(self.now);
            hold_worker(&mut self.reporter, instance, 1);
            self.start_work(id, since);
        } else if instance.waiting < instance.queue_capacity {
            enqueue(&mut self.reporter, (id, task), instance, since);
        } else {
            self.handle_full_queue(id, since);
        }
    }

    /// Only new requests can be refused by a full queue, not those that were admitted before.
    #[inline(never)]
    fn handle_full_queue(&mut self, id: TaskId, since: Instant) {
        if self.tasks[self.tasks[id].root].admitted {
            self.enqueue(id, since);
        } else {
            self.refuse_at_full_queue(id);
        }
    }

    /// A task meets a full queue.
    pub(crate) fn refuse_at_full_queue(&mut self, id: TaskId) {
        let instance = &self.instances[self.tasks[id].instance];
        self.reporter.refused(instance.service as usize);
        if self.causes.is_some() {
            self.record_refusal_cause(id, |service, why| Link::QueueFull { service, why });
        }
        self.refuse(id, Refusal::QueueFull);
    }

    /// A task waits in the queue, where its wait counts from `since`.
    pub(crate) fn enqueue(&mut self, id: TaskId, since: Instant) {
        let task = &mut self.tasks[id];
        let instance = &mut self.instances[task.instance];
        enqueue(&mut self.reporter, (id, task), instance, since);
    }

    /// The task has got its worker, for which it asked at `arrived`.
    #[inline(always)]
    fn start_work(&mut self, id: TaskId, arrived: Instant) {
        let task = &mut self.tasks[id];
        let instance = &mut self.instances[task.instance];
        // Only the first work of a request shows how long the request waited to be served.
        let (task, first) = if task.root == id {
            let first = !std::mem::replace(&mut task.admitted, true);
            (task, first)
        } else {
            let root = task.root;
            let first = !std::mem::replace(&mut self.tasks[root].admitted, true);
            (&mut self.tasks[id], first)
        };
        if first {
            if let Some(guard) = &mut instance.guard {
                guard.served_after(self.now, self.now.since(arrived));
            }
            self.reporter.served(instance.service as usize, arrived);
        }
        task.take_worker(self.now, instance.blocking);
        if let Op::Compute { .. } = self.program.ops[task.pc as usize] {
            self.compute(id);
            return;
        }
        // Not called directly: a queue of empty handlers would exhaust the stack.
        task.computing = false;
        self.reporter.set_state(id, task, TaskState::Runnable);
        self.agenda.push(AgendaItem::Resume(id));
    }

    /// A task is refused. If the answer of the request depends on it, the whole request is refused; otherwise
    /// only this branch ends.
    fn refuse(&mut self, id: TaskId, why: Refusal) {
        let root = self.tasks[id].root;
        if self.reporter.details {
            self.reporter.span(SpanFact::Refused { task: id, why });
            if id != root && self.affects_answer(id) {
                self.reporter.span(SpanFact::Refused { task: root, why });
            }
        }
        if !self.affects_answer(id) {
            self.task_ended(id, Outcome::Rejected);
            return;
        }
        if self.tasks[root].descendants > 0 {
            // Nothing refers to the task any more.
            self.tasks[id].state = TaskState::Stopped;
            self.stop_tasks(root);
            if self.tasks[root].state == TaskState::Zombie {
                // It stands for the answer from now on, and must not continue.
                self.agenda
                    .retain(|todo| !matches!(todo, AgendaItem::Resume(named) if *named == root));
            }
        }
        self.detect(root, Outcome::Rejected);
        self.release_permit(root, Some(Outcome::Rejected));
        self.send_answer(root, Outcome::Rejected);
    }

    /// Whether the answer of its request depends on a task.
    fn affects_answer(&self, mut id: TaskId) -> bool {
        let root = self.tasks[id].root;
        while id != root {
            match self.tasks[id].parent {
                TaskId::NONE => return false,
                parent => id = parent,
            }
        }
        true
    }

    /// A worker is free: the next task in the queue gets it.
    #[inline(always)]
    pub(crate) fn release_worker(&mut self, id: InstanceId) {
        let instance = &mut self.instances[id];
        // There may be fewer workers than before.
        let passes_on = instance.waiting > 0
            && instance.busy <= instance.workers
            && (instance.open || instance.pauses == 0);
        if passes_on && self.pass_worker(id) {
            return;
        }
        let instance = &mut self.instances[id];
        hold_worker(&mut self.reporter, instance, -1);
    }

    /// Gives a worker to the next task in the queue that still has to be served; returns whether there is one.
    #[inline(always)]
    fn pass_worker(&mut self, id: InstanceId) -> bool {
        let Some(next) = self.next_waiting(id) else {
            return false;
        };
        self.start_work(next.item.into(), next.since);
        true
    }

    /// Gives free workers to waiting tasks.
    pub(crate) fn assign_free_workers(&mut self, id: InstanceId) {
        loop {
            let instance = &self.instances[id];
            if instance.busy >= instance.workers || instance.pauses > 0 {
                return;
            }
            let Some(next) = self.next_waiting(id) else {
                return;
            };
            let instance = &mut self.instances[id];
            hold_worker(&mut self.reporter, instance, 1);
            self.start_work(next.item.into(), next.since);
        }
    }

    /// Takes the next task out of the queue that still has to be served.
    #[inline(always)]
    fn next_waiting(&mut self, id: InstanceId) -> Option<Popped> {
        loop {
            let instance = &mut self.instances[id];
            if instance.queue.len() > instance.waiting as usize {
                reap_zombies(&mut self.tasks, instance);
            }
            let popped = instance.queue.pop(self.now)?;
            instance.waiting -= 1;
            instance.queue_changed(self.now, self.now.since(popped.since));
            self.reporter.add_queued(instance.service, -1);
            let next = TaskId::from(popped.item);
            let task = &self.tasks[next];
            let waits_itself = task.root == next && task.gave_up == Instant::NEVER;
            if waits_itself && popped.verdict == Verdict::Serve || !self.drop_if_unwanted(popped) {
                return Some(popped);
            }
        }
    }

    /// Whether a task that has just left the queue is not served: its caller has given up, or it has waited too
    /// long.
    #[inline(never)]
    fn drop_if_unwanted(&mut self, popped: Popped) -> bool {
        let next = TaskId::from(popped.item);
        let root = self.tasks[next].root;
        let instance = &self.instances[self.tasks[next].instance];
        let gave_up = self.tasks[root].gave_up != Instant::NEVER;
        if gave_up && instance.abandoned != Abandoned::Serve {
            self.tasks[next].state = TaskState::Stopped;
            self.stop_request(root);
            return true;
        }
        if popped.verdict == Verdict::Serve {
            return false;
        }
        self.reporter.refused(instance.service as usize);
        self.tasks[next].state = TaskState::Stopped;
        if self.causes.is_some() {
            self.record_refusal_cause(next, |service, why| Link::WaitedTooLong { service, why });
        }
        self.refuse(next, Refusal::Dropped);
        true
    }

    /// A blocking request gives its worker back.
    #[inline(always)]
    pub(crate) fn release_request_worker(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        task.has_worker = false;
        let (id, since, gave_up) = (task.instance, task.since, task.gave_up);
        self.account_waste(id, since, gave_up);
        self.release_worker(id);
    }

    /// The work since `since` was wasted from the moment at which the caller of the request gave up.
    #[inline(always)]
    pub(crate) fn account_waste(&mut self, id: InstanceId, since: Instant, gave_up: Instant) {
        if gave_up == Instant::NEVER {
            return;
        }
        let instance = &self.instances[id];
        // A task that shares cores uses less than a worker, and is accounted for apart.
        if instance.cores().is_none() {
            let time = self.now.since(gave_up.max(since));
            self.reporter.wasted(instance.service as usize, time);
        }
    }

    /// The same for work on shared cores.
    fn account_shared_waste(&mut self, ended: shared::EndedWork) {
        let task = &self.tasks[ended.task];
        let instance = &self.instances[task.instance];
        if self.tasks[task.root].gave_up != Instant::NEVER && instance.cores().is_some() {
            self.reporter.wasted(instance.service as usize, ended.used);
        }
    }

    /// The caller of `root` gives up: the time that its work uses on shared cores is wasted from now on.
    pub(crate) fn abandon_shared_work(&mut self, root: TaskId) {
        let mut own = self.descendants(root);
        own.push(root);
        let tasks = &self.tasks;
        let instance = &mut self.instances[tasks[root].instance];
        if let Some(sharing) = &mut instance.sharing {
            let job = |id: TaskId| match tasks[id].state {
                TaskState::Computing(job) => Some((id, job)),
                _ => None,
            };
            sharing.abandon(self.now, own.into_iter().filter_map(job));
        }
    }

    /// Work on shared cores begins.
    pub(crate) fn start_shared_work(&mut self, id: InstanceId, task: TaskId, demand: Duration) {
        let sharing = self.instances[id]
            .sharing
            .as_mut()
            .expect("asked by the caller");
        self.tasks[task].state = TaskState::Computing(sharing.add(self.now, task, demand));
        self.shared_work_changed(id);
    }

    /// The next job on shared cores is complete, or the quota stops work or allows it again.
    pub(crate) fn shared_work_done(&mut self, id: InstanceId, stamp: Stamp) {
        let instance = &mut self.instances[id];
        if instance.sharing_stamp != stamp {
            return;
        }
        let sharing = instance
            .sharing
            .as_mut()
            .expect("only shared cores set this event");
        let ended = sharing.finish(self.now);
        self.shared_work_changed(id);
        if let Some(ended) = ended {
            self.account_shared_waste(ended);
            self.computed(ended.task);
        }
    }

    /// Reports the number of busy cores, and schedules the next change.
    pub(crate) fn shared_work_changed(&mut self, id: InstanceId) {
        let instance = &mut self.instances[id];
        let sharing = instance.sharing.as_mut().expect("asked by the caller");
        let (now, before) = sharing.state();
        let number = instance.service as usize;
        let periods = sharing.take_periods();
        let fact = QuotaFact {
            worked: periods.worked,
            used_up: periods.used_up,
            throttled: (before.throttled, now.throttled),
        };
        if !fact.is_empty() {
            self.reporter.quota(number, fact);
        }
        instance.sharing_stamp = match sharing.due() {
            Some(at) => self
                .engine
                .schedule(at.max(self.now), Event::SharedWork(id)),
            None => Stamp::NONE,
        };
        if instance.cores().is_none() {
            return;
        }
        instance.load_changed(self.now);
        self.reporter
            .add_busy(instance.service, now.busy.wrapping_sub(before.busy) as i32);
    }

    /// Stops a request whose caller has given up.
    pub(crate) fn stop_request(&mut self, root: TaskId) {
        self.stop_tasks(root);
        self.release_permit(root, None);
        match self.tasks[root].state {
            // Freed by what refers to it, or about to be; or the answer is in transit, and will find no caller.
            TaskState::Free | TaskState::Zombie | TaskState::AnswerInTransit => {}
            _ => self.release_root(root),
        }
    }

    /// Stops all tasks of a request and releases its workers. The slot of the root stays for the answer. If the
    /// queue or the agenda still refers to it, it becomes dead, and they free it.
    pub(crate) fn stop_tasks(&mut self, root: TaskId) {
        let id_of_instance = self.tasks[root].instance;
        let mut workers = 0;
        if self.tasks[root].descendants > 0 {
            for id in self.descendants(root) {
                self.detached_branches.remove(&(root, id));
                workers += u32::from(self.stop_task(id));
                if self.tasks[id].state != TaskState::Zombie {
                    self.free_task(id);
                }
            }
            self.tasks[root].descendants = 0;
            self.siblings.remove(&root);
        }
        if !matches!(
            self.tasks[root].state,
            TaskState::AnswerInTransit | TaskState::Lost
        ) {
            workers += u32::from(self.stop_task(root));
        }
        let instance = &mut self.instances[id_of_instance];
        if instance.queue.len() > 2 * instance.waiting as usize + MAX_ZOMBIES {
            reap_zombies(&mut self.tasks, instance);
        }
        // Released last, so that none of the request's own tasks can get them.
        self.release_dropped_connections();
        self.reassign_dropped_misses();
        for _ in 0..workers {
            self.release_worker(id_of_instance);
        }
        if self.tasks[root].has_worker {
            self.release_request_worker(root);
        }
    }

    /// Ends what a task is doing; returns whether a worker has to be released for it.
    fn stop_task(&mut self, id: TaskId) -> bool {
        let task = &mut self.tasks[id];
        let state = std::mem::replace(&mut task.state, TaskState::Stopped);
        let instance_id = task.instance;
        if self.reporter.details {
            self.reporter.span(SpanFact::Stopped { task: id });
        }
        match state {
            TaskState::Computing(job) => {
                task.stamp = Stamp::NONE;
                let (root, since) = (task.root, task.since);
                self.tasks[root].computing = false;
                let instance = &mut self.instances[instance_id];
                instance.frozen.remove(&id);
                if let Some(sharing) = &mut instance.sharing {
                    let ended = sharing.remove(self.now, id, job);
                    self.shared_work_changed(instance_id);
                    if let Some(ended) = ended {
                        self.account_shared_waste(ended);
                    }
                }
                if !self.instances[instance_id].blocking {
                    let gave_up = self.tasks[root].gave_up;
                    self.account_waste(instance_id, since, gave_up);
                    return true;
                }
            }
            TaskState::Sleeping => task.stamp = Stamp::NONE,
            TaskState::Runnable => task.state = TaskState::Zombie,
            TaskState::Queued => {
                task.state = TaskState::Zombie;
                let instance = &mut self.instances[instance_id];
                instance.waiting -= 1;
                instance.queue_changed(self.now, Duration::ZERO);
                self.reporter.add_queued(instance.service, -1);
            }
            TaskState::Calling(call) => self.abandon_call(call),
            TaskState::Unaccepted => {
                task.state = TaskState::Zombie;
                self.remove_unaccepted(instance_id);
            }
            TaskState::AtStation(number) => {
                if task.accept_delayed {
                    self.remove_unaccepted(instance_id);
                }
                self.notify(Notice::StepStopped(StepId { number, task: id }));
            }
            TaskState::Forked(fork) => {
                self.forks.remove(fork);
                self.parent_stopped(id);
            }
            TaskState::AwaitingConnection(turn) => {
                self.leave_pool(id, turn);
            }
            TaskState::AwaitingLookup(turn) => self.leave_miss(id, turn),
            _ => {}
        }
        false
    }

    /// A task is stopped that waits for one below it, for which it may hold something.
    fn parent_stopped(&mut self, id: TaskId) {
        let task = &self.tasks[id];
        match self.program.ops[task.pc as usize] {
            Op::Hold { pool, .. } => self.drop_connection(task.instance, pool),
            Op::CoalescedMiss { .. } => self.drop_miss(id),
            _ => {}
        }
    }

    /// Whether requests are at the instance, or in transit to it.
    pub(crate) fn has_work(&self, id: InstanceId) -> bool {
        let instance = &self.instances[id];
        if !instance.has_started() {
            return false;
        }
        let lives = |root: TaskId| {
            let task = &self.tasks[root];
            let there = task.instance == id && task.root == root;
            let gone = matches!(
                task.state,
                TaskState::Free | TaskState::Zombie | TaskState::AnswerInTransit | TaskState::Lost
            );
            there && !gone
        };
        instance.busy > 0 || instance.waiting > 0 || self.tasks.ids().any(lives)
    }
}

/// A task waits in the queue, where its wait counts from `since`.
#[inline(always)]
fn enqueue(
    reporter: &mut Reporter,
    (id, task): (TaskId, &mut Task),
    instance: &mut Instance,
    since: Instant,
) {
    instance.queue.push(since, id.into(), task.origin.priority);
    instance.waiting += 1;
    reporter.add_queued(instance.service, 1);
    reporter.set_state(id, task, TaskState::Queued);
    instance.queue_changed(reporter.now, Duration::ZERO);
}

/// Removes dead tasks from a queue: those at the front, or all of them if there are many.
#[cold]
fn reap_zombies(tasks: &mut Slab<TaskId, Task>, instance: &mut Instance) {
    let mut gone = |item: u32| {
        let item = TaskId::from(item);
        let dead = tasks[item].state == TaskState::Zombie;
        if dead {
            tasks[item].state = TaskState::Free;
            tasks[item].stamp = Stamp::NONE;
            tasks.remove(item);
        }
        dead
    };
    if instance.queue.len() > 2 * instance.waiting as usize + MAX_ZOMBIES {
        instance.queue.retain(|item| !gone(item));
    } else {
        instance.queue.trim(gone);
    }
}

/// One more worker is busy from now on, or one fewer.
#[inline(always)]
fn hold_worker(reporter: &mut Reporter, instance: &mut Instance, more: i32) {
    instance.busy = instance.busy.wrapping_add_signed(more);
    instance.load_changed(reporter.now);
    match instance.cores() {
        None => reporter.add_busy(instance.service, more),
        Some(_) => reporter.add_held(instance.service, more),
    }
}

/// The duration of work at an instance that is slower by a factor.
#[inline]
pub(crate) fn slowed(demand: Duration, slow: f64) -> Duration {
    if slow.to_bits() == 1.0_f64.to_bits() {
        demand
    } else {
        std::hint::cold_path();
        demand.mul_f64(slow)
    }
}
