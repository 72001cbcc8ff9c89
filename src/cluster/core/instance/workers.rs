//! The workers of an instance and their queue: which task gets a worker, waits for one, or is refused.

use super::Instance;
use super::cancel::reap_zombies;
use crate::cause::Link;
use crate::core::balancing::Peers;
use crate::core::handler::task::{Task, TaskState};
use crate::core::workload::Workload;
use crate::core::{AgendaItem, Connectivity, Core, Op, SlotId, TaskId};
use crate::observer::Reporter;
use crate::span::{Refusal, SpanFact};
use clock::{Duration, Instant};
use policy::{Outcome, Popped, Verdict};

/// How long a server of gRPC-Go 1.83 waits for the acknowledgement of its GOAWAY (`http2_server.go`).
const GOAWAY_TIMEOUT: Duration = Duration::from_secs(5);

impl Core {
    /// A task needs a worker: it gets one, waits for one, or is refused.
    #[inline(always)]
    pub(in crate::core) fn acquire_worker(&mut self, id: TaskId) {
        self.acquire_worker_since(id, self.now);
    }

    /// The same for a task that has been waiting since an earlier time.
    #[inline(always)]
    pub(in crate::core) fn acquire_worker_since(&mut self, id: TaskId, since: Instant) {
        let task = &mut self.tasks[id];
        let instance = &mut self.instances[task.instance];
        if instance.busy < instance.workers {
            instance.queue.passed(self.now);
            hold_worker(&mut self.reporter, instance, 1);
            self.start_work(id, since);
        } else if instance.waiting < instance.queue_capacity {
            enqueue(
                &mut self.reporter,
                &self.workloads,
                (id, task),
                instance,
                since,
            );
        } else {
            self.handle_full_queue(id, since);
        }
    }

    /// Only new requests can be refused by a full queue, not those that were admitted before.
    #[inline(never)]
    pub(super) fn handle_full_queue(&mut self, id: TaskId, since: Instant) {
        if self.tasks[self.tasks[id].root].admitted || self.has_room_for_tenant(id) {
            self.enqueue(id, since);
        } else {
            self.refuse_at_full_queue(id);
        }
    }

    /// Whether a task meets a fair queue, in which its own tenant has room.
    fn has_room_for_tenant(&self, id: TaskId) -> bool {
        let task = &self.tasks[id];
        let instance = &self.instances[task.instance];
        if !instance.queue.is_fair() {
            return false;
        }
        let (own, capacity) = (
            instance.queue.items_of(task.origin.tenant()),
            instance.queue_capacity as usize,
        );
        let has_zombies = instance.queue.len() > instance.waiting as usize;
        let is_live = |item: &u32| self.tasks[TaskId::from(*item)].state == TaskState::Queued;
        own.len() < capacity || has_zombies && own.filter(is_live).count() < capacity
    }

    /// A task meets a full queue.
    fn refuse_at_full_queue(&mut self, id: TaskId) {
        let instance = &self.instances[self.tasks[id].instance];
        self.reporter.refused(instance.service as usize);
        if self.causes.is_some() {
            self.record_refusal_cause(id, |service, why| Link::QueueFull { service, why });
        }
        self.refuse(id, Refusal::QueueFull);
    }

    /// A task waits in the queue, where its wait counts from `since`.
    pub(in crate::core) fn enqueue(&mut self, id: TaskId, since: Instant) {
        let task = &mut self.tasks[id];
        let instance = &mut self.instances[task.instance];
        enqueue(
            &mut self.reporter,
            &self.workloads,
            (id, task),
            instance,
            since,
        );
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
                guard.served_after(self.now, task.root, self.now.since(arrived));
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
        self.waste_work(root);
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
    pub(in crate::core) fn release_worker(&mut self, id: SlotId) {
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
    fn pass_worker(&mut self, id: SlotId) -> bool {
        let Some(next) = self.next_waiting(id) else {
            return false;
        };
        self.start_work(next.item.into(), next.since);
        true
    }

    /// Gives free workers to waiting tasks.
    pub(crate) fn assign_free_workers(&mut self, id: SlotId) {
        if self.batches.contains_key(&id) {
            return self.start_batches(id);
        }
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
    pub(super) fn next_waiting(&mut self, id: SlotId) -> Option<Popped> {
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
            let waits_itself = task.root == next && !task.gave_up;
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
        if self.is_unwanted(root) {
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
    pub(in crate::core) fn release_request_worker(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        task.has_worker = false;
        let id = task.instance;
        if task.gave_up {
            self.account_worker(root, root);
        }
        self.release_worker(id);
    }

    /// A task of the request `root` has held a worker until now.
    #[inline(always)]
    pub(in crate::core) fn account_worker(&mut self, root: TaskId, id: TaskId) {
        let task = &self.tasks[id];
        // A task that shares cores uses less than a worker, and is accounted for apart.
        if self.instances[task.instance].cores().is_none() {
            self.account_work(root, self.now.since(task.since));
        }
    }

    /// A request has kept a worker or a core busy for a time. That is wasted if its caller has given up, or does later.
    #[inline(always)]
    pub(in crate::core) fn account_work(&mut self, root: TaskId, time: Duration) {
        let task = &mut self.tasks[root];
        task.add_work(time);
        if task.gave_up {
            self.waste_work(root);
        }
    }

    /// The work of a request so far leads to no answer.
    #[cold]
    pub(in crate::core) fn waste_work(&mut self, root: TaskId) {
        let task = &mut self.tasks[root];
        let time = std::mem::replace(&mut task.worked, Duration::ZERO);
        if !time.is_zero() {
            let service = self.instances[task.instance].service;
            self.reporter.wasted(service as usize, time);
        }
    }

    /// See [`crate::World::work_being_wasted`].
    pub(crate) fn work_being_wasted(&self, now: Instant) -> Vec<(usize, Duration)> {
        let wasted = self.tasks.ids().filter_map(|id| {
            let task = &self.tasks[id];
            if matches!(task.state, TaskState::Free | TaskState::Zombie)
                || task.instance == SlotId::NONE
                || !self.tasks[task.root].gave_up
            {
                return None;
            }
            let instance = &self.instances[task.instance];
            let time = match (instance.cores(), task.state) {
                (Some(cores), TaskState::Computing(job)) if cores.contains(id, job) => {
                    cores.used_by(now, job)
                }
                _ if self.batches.contains_key(&task.instance) => return None,
                (None, TaskState::Computing(_)) if !instance.blocking => now.since(task.since),
                (None, _) if task.has_worker && task.root == id => now.since(task.since),
                _ => return None,
            };
            Some((instance.service as usize, time))
        });
        wasted.collect()
    }

    /// Whether an instance that stops has anything left to wait for.
    pub(crate) fn has_work(&self, id: SlotId) -> bool {
        let instance = &self.instances[id];
        if !instance.has_started() {
            return false;
        }
        // A gRPC server waits until its clients have acknowledged its GOAWAY, behind their last requests.
        let awaits_clients = self.services[instance.service as usize].sends_goaway
            && self.now < instance.refuses_since + GOAWAY_TIMEOUT;
        let owes_answer = |peers: &Peers| {
            let exists = peers.caller == SlotId::NONE || !self.instances[peers.caller].is_standby;
            let state = peers.hosts.subchannel(instance.local).state;
            peers.service == instance.service
                && (exists && self.is_cut(peers.address, id)
                    || self.is_up(peers.address) && state == Connectivity::Ready)
        };
        let lives = |root: TaskId| {
            let task = &self.tasks[root];
            task.instance == id
                && task.root == root
                && match task.state {
                    TaskState::Free
                    | TaskState::Zombie
                    | TaskState::AnswerInTransit
                    | TaskState::Lost => false,
                    TaskState::RequestInTransit => {
                        awaits_clients || task.is_job || task.accept_delayed
                    }
                    _ => true,
                }
        };
        instance.pauses > 0
            || instance.busy > 0
            || instance.waiting > 0
            || awaits_clients && self.peers.iter().any(owes_answer)
            || self.tasks.ids().any(lives)
    }
}

/// A task waits in the queue, where its wait counts from `since`.
#[inline(always)]
fn enqueue(
    reporter: &mut Reporter,
    workloads: &[Workload],
    (id, task): (TaskId, &mut Task),
    instance: &mut Instance,
    since: Instant,
) {
    if let Some(queue) = instance.queue.as_fifo() {
        queue.push_back((since, id.into()));
    } else if instance.queue.is_fair() {
        instance.queue.push(since, id.into(), task.origin.tenant());
    } else {
        instance
            .queue
            .push(since, id.into(), task.origin.priority(workloads));
    }
    instance.waiting += 1;
    reporter.add_queued(instance.service, 1);
    reporter.set_state(id, task, TaskState::Queued);
    if let Some(guard) = &mut instance.guard {
        guard.queued(task.root, since);
    }
    instance.queue_changed(reporter.now, Duration::ZERO);
}

/// One more worker is busy from now on, or one fewer.
#[inline(always)]
pub(in crate::core) fn hold_worker(reporter: &mut Reporter, instance: &mut Instance, more: i32) {
    instance.busy = instance.busy.wrapping_add_signed(more);
    instance.load_changed(reporter.now);
    if instance.counts_while_busy {
        instance.report_capacity(reporter);
    }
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
