//! Request coalescing: of the requests that miss the same key of a cache, one runs the steps of the
//! miss, and the others wait for its answer.
//!
//! These steps run as a task below the one that missed first. If its request is stopped, the next in line runs them.
//! To refresh an entry that has expired but is still delivered, a job of its own does what a request does at a miss.

use crate::core::handler::program::REFRESH;
use crate::core::handler::task::TaskState;
use crate::core::wait_queue::WaitQueue;
use crate::core::{AgendaItem, CacheKey, Core, NewJob, Op, Pc, SlotId, TaskId, Writes};
use crate::events::Job;
use crate::span::{BranchKind, JobTrigger};
use engine::Stamp;
use policy::Outcome;
use sorted::Order;
use std::collections::BTreeMap;

/// All misses under way for which others wait, or may.
#[derive(Debug, Default)]
pub(crate) struct Misses {
    in_progress: BTreeMap<CacheKey, Miss>,
    /// Those whose requests are being stopped.
    dropped: Vec<CacheKey>,
}

#[derive(Debug)]
struct Miss {
    /// The task that missed first and waits for the steps; none while the instance is paused and it was stopped.
    first: TaskId,
    wait_queue: WaitQueue,
}

impl Misses {
    /// An instance has crashed.
    pub(in crate::core) fn clear(&mut self, instance: SlotId) {
        self.in_progress.retain(|(of, ..), _| *of != instance);
    }
}

impl Core {
    /// What a task at the miss of a cache has looked up.
    fn missed_key(&self, id: TaskId) -> CacheKey {
        let task = &self.tasks[id];
        let Op::CoalescedMiss { cache, lookup, .. } = self.program.ops[task.pc as usize] else {
            unreachable!("only a coalesced miss has a key");
        };
        let bits = self.program.step_key(task.key, lookup);
        let key = self.data.caches.key(cache, bits, task.origin);
        (task.instance, self.program.cache_homes[cache as usize], key)
    }

    /// A task has missed a key: it runs the steps, or waits for the one that does.
    #[cold]
    pub(in crate::core) fn join_miss(&mut self, id: TaskId) {
        let key = self.missed_key(id);
        if let Some(miss) = self.data.misses.in_progress.get_mut(&key) {
            let turn = miss.wait_queue.push(id);
            let task = &mut self.tasks[id];
            task.stamp = Stamp::NONE;
            self.reporter
                .set_state(id, task, TaskState::AwaitingLookup(turn));
            return;
        }
        let (first, wait_queue) = (id, WaitQueue::default());
        self.data
            .misses
            .in_progress
            .insert(key, Miss { first, wait_queue });
        self.run_miss(id);
    }

    /// A task has found an entry that has expired, in the lookup at `lookup`.
    #[cold]
    pub(super) fn refresh(&mut self, id: TaskId, cache: u32, lookup: Pc) {
        let task = &self.tasks[id];
        let (instance, origin) = (task.instance, task.origin);
        let bits = self.program.step_key(task.key, lookup);
        let looked_up = self.data.caches.key(cache, bits, origin);
        // With the random numbers of the task, the job draws the same entry.
        let key = task.key;
        self.run_job(NewJob {
            job: Job::Refresh((instance, cache, looked_up)),
            instance,
            entry: lookup + REFRESH,
            key,
            origin,
            cause: JobTrigger::Refresh,
            writes: Writes::Final,
        });
    }

    /// The job that was to refresh an entry has ended.
    pub(crate) fn refreshed(&mut self, (instance, cache, key): CacheKey) {
        self.data.caches.refreshed(cache, instance, key);
    }

    fn run_miss(&mut self, id: TaskId) {
        let task = &self.tasks[id];
        let Op::CoalescedMiss { lookup, body, .. } = self.program.ops[task.pc as usize] else {
            unreachable!("only a coalesced miss runs as a child task");
        };
        self.data.cached_reads.begin_miss(id, lookup, task.key);
        self.run_as_child(id, 1, body, BranchKind::Miss);
    }

    /// The steps of a miss have ended, run by `below` for `first`: all others get the same answer.
    pub(in crate::core) fn miss_ended(&mut self, first: TaskId, below: TaskId, outcome: Outcome) {
        let key = self.missed_key(first);
        let (instance, _, looked_up) = key;
        let mut records = Vec::new();
        if outcome.is_success()
            && let Op::CoalescedMiss { cache, lookup, .. } =
                self.program.ops[self.tasks[first].pc as usize]
        {
            records = self.data.cached_reads.end_miss(first, lookup);
            let is_degraded = self.tasks[below].degraded;
            self.store_in_cache(below, (instance, cache, looked_up), is_degraded, &records);
        }
        let Some(mut miss) = self.data.misses.in_progress.remove(&key) else {
            return;
        };
        let degraded = self.tasks[below].degraded && outcome.is_success();
        let waiting: Vec<TaskId> = std::iter::from_fn(|| miss.wait_queue.pop()).collect();
        // The agenda hands out last what was put on it first.
        for id in waiting.into_iter().rev() {
            if !outcome.is_success() && self.causes.is_some() {
                self.record_branch_cause(id, below);
            }
            if degraded {
                self.record_shared_miss_cause(id, below);
            }
            self.read_cached(id, &records);
            let task = &mut self.tasks[id];
            (task.state, task.outcome) = (TaskState::Runnable, outcome);
            task.degraded |= degraded;
            task.pc += 1;
            self.agenda.push(AgendaItem::Resume(id));
        }
    }

    /// A task that waits for the miss of another one is stopped.
    pub(in crate::core) fn leave_miss(&mut self, id: TaskId, turn: u32) {
        let key = self.missed_key(id);
        if let Some(miss) = self.data.misses.in_progress.get_mut(&key) {
            miss.wait_queue.remove(turn);
            if miss.first == TaskId::NONE && miss.wait_queue.len() == 0 {
                self.data.misses.in_progress.remove(&key);
            }
        }
    }

    /// The request of a task that runs a miss for others, too, is being stopped.
    pub(in crate::core) fn drop_miss(&mut self, id: TaskId) {
        let key = self.missed_key(id);
        self.data.misses.dropped.push(key);
    }

    /// The requests have been stopped that ran these misses: others run them.
    pub(in crate::core) fn reassign_dropped_misses(&mut self) {
        while let Some(key) = self.data.misses.dropped.pop() {
            self.reassign_miss(key);
        }
    }

    fn reassign_miss(&mut self, key: CacheKey) {
        let Some(miss) = self.data.misses.in_progress.get_mut(&key) else {
            return;
        };
        if miss.wait_queue.len() > 0 && self.instances[key.0].pauses > 0 {
            miss.first = TaskId::NONE;
        } else if let Some(next) = miss.wait_queue.pop() {
            miss.first = next;
            self.run_miss(next);
        } else {
            self.data.misses.in_progress.remove(&key);
        }
    }

    /// An instance goes on after a pause, in which requests may have been stopped.
    pub(in crate::core) fn resume_misses(&mut self, instance: SlotId) {
        let own = (instance, 0, 0)..(instance + 1, 0, 0);
        let left = self.data.misses.in_progress.range(own);
        let left = left.filter(|(_, miss)| miss.first == TaskId::NONE);
        let left: Vec<CacheKey> = left.map(|(key, _)| *key).collect();
        left.into_iter().for_each(|key| self.reassign_miss(key));
    }

    /// Whether a task waits for a miss, with this turn.
    pub(in crate::core) fn awaits_lookup(&self, id: TaskId, turn: u32) -> bool {
        let miss = self.data.misses.in_progress.get(&self.missed_key(id));
        miss.is_some_and(|miss| miss.wait_queue.contains(turn, id))
    }

    /// The task that runs the miss for which another one waits.
    pub(in crate::core) fn first_to_miss(&self, id: TaskId) -> Option<TaskId> {
        let miss = self.data.misses.in_progress.get(&self.missed_key(id))?;
        (miss.first != TaskId::NONE).then_some(miss.first)
    }

    /// Compares the misses in progress with all tasks: each must be run by the task that it names.
    pub(in crate::core) fn audit_misses(&self, tasks: &[TaskId]) -> Vec<String> {
        let runs = |id: &&TaskId| {
            let task = &self.tasks[**id];
            let is_miss = matches!(self.program.ops[task.pc as usize], Op::CoalescedMiss { .. });
            is_miss && matches!(task.state, TaskState::Forked(_))
        };
        let mut running: Vec<TaskId> = tasks.iter().filter(runs).copied().collect();
        let misses = self.data.misses.in_progress.values().map(|miss| miss.first);
        let mut known: Vec<TaskId> = misses.filter(|first| *first != TaskId::NONE).collect();
        running.order();
        known.order();
        let is_wrong = running != known;
        let what = || format!("tasks {running:?} run a miss for others, known are {known:?}");
        is_wrong.then(what).into_iter().collect()
    }
}
