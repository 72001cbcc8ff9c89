//! The fast path at an instance: a request gets a worker or waits for one, computes, and ends.

use super::Next;
use crate::core::caller::state::Call;
use crate::core::handler::task::{Task, TaskState};
use crate::core::id::ShareId;
use crate::core::instance::Instance;
use crate::core::instance::workers::{hold_worker, slowed};
use crate::core::{CallId, Core, Event, Op, Slab, SlotId, TaskId};
use clock::Duration;
use engine::{Engine, Stamp};
use model::Abandoned;

/// In a longer queue, requests wait until they have left the processor's cache.
const LONG_QUEUE: u32 = 2048;
/// How many requests of a long queue are read at once.
const READ_AHEAD: u8 = 16;
/// So many of the tasks that wait for each of them are read, too: its caller, and the task that has forked that one.
const CALLERS_READ_AHEAD: usize = 2;

impl Core {
    /// As [`Self::deliver`].
    #[inline(always)]
    pub(super) fn fast_deliver<const NETWORK: bool>(&mut self, root: TaskId) -> Next {
        let now = self.now;
        let task = &mut self.tasks[root];
        let instance = &mut self.instances[task.instance];
        let is_usual =
            instance.plain && (!NETWORK || !task.gave_up || instance.abandoned == Abandoned::Serve);
        let service = instance.service as usize;
        let counters = &mut self.reporter.counters.services[service];
        match self.program.ops[task.pc as usize] {
            Op::Compute { sampler } if is_usual && instance.busy < instance.workers => {
                let demand = if NETWORK && !task.first_demand.is_zero() {
                    task.first_demand
                } else {
                    self.program.samplers[sampler as usize].draw(self.program.step_bits(task))
                };
                compute(&mut self.engine, (root, task), instance, demand);
                counters.arrived += 1;
                counters.busy.rise(now.as_nanos());
                instance.busy += 1;
                task.admitted = true;
                counters.served(now, now, self.reporter.counters.from);
            }
            Op::Compute { .. } if is_usual && instance.waiting < instance.queue_capacity => {
                counters.arrived += 1;
                counters.queue.rise(now.as_nanos());
                instance.waiting += 1;
                task.state = TaskState::Queued;
                instance.queue.push(now, root.into(), 0);
            }
            Op::Compute { sampler }
                if instance.only_shares() && !task.gave_up && instance.busy < instance.workers =>
            {
                let demand =
                    self.program.samplers[sampler as usize].draw(self.program.step_bits(task));
                counters.arrived += 1;
                counters.served(now, now, self.reporter.counters.from);
                instance.queue.passed(now);
                hold_worker(&mut self.reporter, instance, 1);
                task.take_worker(now, instance.blocking);
                (task.admitted, task.stamp) = (true, Stamp::NONE);
                let on = task.instance;
                self.start_shared_work(on, root, demand);
                return Next::Check;
            }
            _ => return self.slow_path(|core| core.deliver(root)),
        }
        instance.load_changed(now);
        Next::Wait
    }

    /// As [`Self::finish_step`].
    #[inline(always)]
    pub(super) fn fast_finish(&mut self, id: TaskId, stamp: Stamp) -> Next {
        let task = &self.tasks[id];
        let is_usual = task.stamp == stamp
            && matches!(task.state, TaskState::Computing(_))
            && task.root == id
            && task.descendants == 0;
        // A blocking request keeps its worker; an asynchronous one releases it.
        if !(is_usual && (task.has_worker || self.fast_release(task.instance))) {
            return self.slow_path(|core| core.finish_step(id, stamp));
        }
        let task = &self.tasks[id];
        if !task.has_worker {
            let time = self.now.as_nanos() - task.since.as_nanos();
            self.account_work(id, Duration::from_nanos(time));
        }
        let task = &mut self.tasks[id];
        task.stamp = Stamp::NONE;
        task.pc += 1;
        task.computing = false;
        task.state = TaskState::Runnable;
        Next::Run(id)
    }

    /// As [`Self::release_worker`]. Returns `false`, with nothing done, if the instance or the next request is not a
    /// usual one.
    #[inline(always)]
    fn fast_release(&mut self, on: SlotId) -> bool {
        let now = self.now;
        let instance = &mut self.instances[on];
        let counters = &mut self.reporter.counters.services[instance.service as usize];
        if !instance.plain {
            let is_usual = instance.only_shares() && instance.waiting == 0;
            if is_usual {
                hold_worker(&mut self.reporter, instance, -1);
            }
            return is_usual;
        }
        if instance.waiting == 0 {
            instance.busy -= 1;
            counters.busy.fall(now.as_nanos());
        } else if let Some(queue) = instance.queue.as_fifo()
            && queue.len() == instance.waiting as usize
            && instance.busy <= instance.workers
            && let Some(&(since, next)) = queue.front()
            && let task = &mut self.tasks[next.into()]
            && task.root == next.into()
            && (!task.gave_up || instance.abandoned == Abandoned::Serve)
            && let Op::Compute { sampler } = self.program.ops[task.pc as usize]
        {
            queue.pop_front();
            instance.waiting -= 1;
            let is_first = !std::mem::replace(&mut task.admitted, true);
            let demand = self.program.samplers[sampler as usize].draw(self.program.step_bits(task));
            compute(&mut self.engine, (next.into(), task), instance, demand);
            counters.queue.fall(now.as_nanos());
            if is_first {
                counters.served(now, since, self.reporter.counters.from);
            }
            if instance.waiting > LONG_QUEUE {
                read_ahead(&self.tasks, &self.calls, instance);
            }
        } else {
            return false;
        }
        instance.load_changed(now);
        true
    }

    /// As [`Self::request_served`] with success.
    #[inline(always)]
    pub(super) fn fast_end<const NETWORK: bool>(&mut self, id: TaskId) -> Next {
        let task = &self.tasks[id];
        let instance = &self.instances[task.instance];
        let service = instance.service as usize;
        let is_usual = task.descendants == 0
            && !task.is_job
            && !task.degraded
            && (instance.plain || instance.only_shares())
            && (NETWORK || self.paused == 0 && self.may_recurse());
        if !(is_usual && (!task.has_worker || self.fast_release(task.instance))) {
            return self.slow_path(|core| core.root_ended(id));
        }
        self.reporter.counters.completed(self.now, service);
        let task = &mut self.tasks[id];
        let had_worker = std::mem::replace(&mut task.has_worker, false);
        let is_orphan = task.call == CallId::NONE;
        if had_worker && task.gave_up {
            std::hint::cold_path();
            self.account_worker(id, id);
        }
        if is_orphan {
            std::hint::cold_path();
            self.release_root(id);
            return Next::Wait;
        }
        if NETWORK {
            self.fast_answer(id)
        } else {
            self.fast_answered(id)
        }
    }
}

/// A request has got its worker, and computes.
#[inline(always)]
fn compute(
    engine: &mut Engine<Event>,
    (root, task): (TaskId, &mut Task),
    instance: &Instance,
    demand: Duration,
) {
    let time = slowed(demand, instance.slowdown);
    let now = engine.now();
    task.stamp = engine.schedule_in(time, Event::Finish(root));
    task.due = now + time;
    task.take_worker(now, instance.blocking);
    task.state = TaskState::Computing(ShareId::NONE);
}

/// Brings the next requests of a queue into the processor's cache, with the calls and tasks that their answers will reach. That
/// takes little longer for several than for one, so it goes through all of them level by level.
#[cold]
#[inline(never)]
fn read_ahead(tasks: &Slab<TaskId, Task>, calls: &Slab<CallId, Call>, instance: &mut Instance) {
    instance.read_ahead = instance.read_ahead.checked_sub(1).unwrap_or(READ_AHEAD - 1);
    if instance.read_ahead > 0 {
        return;
    }
    let mut level = [TaskId::NONE; READ_AHEAD as usize];
    let waiting = instance
        .queue
        .as_fifo()
        .into_iter()
        .flat_map(|it| it.iter());
    for (id, &(_, next)) in level.iter_mut().zip(waiting) {
        *id = next.into();
    }
    for _ in 0..=CALLERS_READ_AHEAD {
        let known = || level.iter().filter(|id| **id != TaskId::NONE);
        // A large field and a small one, which the compiler puts into different cache lines.
        known().for_each(|id| _ = std::hint::black_box((tasks[*id].key, tasks[*id].admitted)));
        for id in level.iter_mut().filter(|id| **id != TaskId::NONE) {
            let task = &tasks[*id];
            *id = match task.call {
                _ if task.root != *id => task.parent,
                CallId::NONE => TaskId::NONE,
                call => calls[call].parent,
            };
        }
    }
}
