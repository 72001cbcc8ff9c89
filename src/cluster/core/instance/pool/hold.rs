//! The `hold` step: a task takes a connection, or waits for one, and returns it.
//!
//! Its steps run as a task below the one that holds the connection, like the round of a `repeat`. So the
//! connection is free again wherever that task ends: at its last step, by a failure, or with its request.

use super::connections::Taken;
use crate::cause::RootCause;
use crate::core::handler::program::Hold;
use crate::core::handler::task::TaskState;
use crate::core::{Core, Op, Pc, SlotId, TaskId};
use crate::facts::BulkheadFact;
use crate::span::BranchKind;
use clock::Instant;
use engine::{Bits, Stamp};
use policy::Outcome;

/// What a task at a `hold` asks for.
pub(super) struct Claim {
    /// The pool.
    pub(super) index: u32,
    /// The number of connections.
    pub(super) count: u32,
    body: Pc,
    step: Hold,
}

impl Core {
    /// A task has come to a `hold`: it gets a connection, or waits for one.
    #[inline(never)]
    pub(in crate::core) fn hold(&mut self, id: TaskId) {
        let claim = self.claim(id);
        if !self.pools.kept.is_empty() && self.reuse_for_branch(id, &claim) {
            self.tasks[id].stamp = Stamp::NONE;
            self.run_as_child(id, 1, claim.body, BranchKind::Hold);
            return;
        }
        let pool = &mut self.pools.list[claim.index as usize];
        if pool.in_use + claim.count <= pool.size && pool.wait_queue.len() == 0 {
            return self.grant(id, &claim, 0);
        }
        let (max_wait, is_shared) = (pool.max_wait, pool.instance.is_none());
        let turn = pool.wait_queue.push(id);
        self.report_pool(claim.index, (0, 1), [u64::from(!max_wait.is_zero()), 0]);
        self.reporter
            .set_state(id, &mut self.tasks[id], TaskState::AwaitingConnection(turn));
        self.limit_step(id, max_wait);
        // A connection may be free, if all earlier waiters are at paused instances.
        if is_shared {
            self.serve_pool(claim.index);
        }
    }

    #[inline(always)]
    fn claim(&self, id: TaskId) -> Claim {
        let task = &self.tasks[id];
        let Op::Hold { pool, body, hold } = self.program.ops[task.pc as usize] else {
            unreachable!("only a `hold` takes connections");
        };
        let (index, step) = (
            self.pools.index(task.instance, pool),
            self.program.holds[hold as usize],
        );
        let count = if step.usage.is_exclusive {
            self.pools.list[index as usize].size
        } else {
            1
        };
        Claim {
            index,
            count,
            body,
            step,
        }
    }

    /// The index of the pool at whose `hold` a task is.
    pub(in crate::core) fn pool_of(&self, id: TaskId) -> Option<u32> {
        let task = &self.tasks[id];
        let Op::Hold { pool, .. } = self.program.ops[task.pc as usize] else {
            return None;
        };
        Some(self.pools.index(task.instance, pool))
    }

    /// Gives a task its connection, and runs its steps. `waiting` is the change in the tasks that wait.
    #[inline(always)]
    fn grant(&mut self, id: TaskId, claim: &Claim, waiting: i32) {
        let pool = &mut self.pools.list[claim.index as usize];
        pool.in_use += claim.count;
        let follows_connections = pool.follows_connections;
        self.report_pool(claim.index, (claim.count as i32, waiting), [0, 0]);
        self.tasks[id].stamp = Stamp::NONE;
        let child = self.run_as_child(id, 1, claim.body, BranchKind::Hold);
        if follows_connections {
            self.connect(id, child, claim);
        }
    }

    /// Starts the child task of a `hold` at its `connect` steps if the connection is new. If the connection is refused or
    /// closed, the task fails at a `pc` outside the body, which tells [`Self::end_hold`] not to keep it.
    #[cold]
    fn connect(&mut self, holder: TaskId, child: TaskId, claim: &Claim) {
        if let Some(service) = self.pools.connections.server_of(claim.index as usize) {
            self.count_abandoned(service);
        }
        let task = &mut self.tasks[child];
        let (service, why) = match self.pools.connections.take(self.now, claim.index as usize) {
            Taken::New(retires) => {
                if claim.step.connects {
                    task.pc = claim.step.connect;
                }
                return self.pools.set_retirement(holder, retires);
            }
            Taken::Idle(retires) => return self.pools.set_retirement(holder, retires),
            Taken::ClosedBy(service) => (service, RootCause::ClosedConnection),
            Taken::RefusedBy(service) => (service, RootCause::ConnectionLimit),
        };
        (task.pc, task.outcome) = (claim.body - 1, Outcome::Error);
        self.record_connection_cause(child, service, why);
        self.report_pool(claim.index, (0, 0), [0, 1]);
    }

    /// Reports what has changed at a pool: connections that are held and tasks that wait, then how many tasks began to
    /// wait and how many were refused.
    fn report_pool(&mut self, index: u32, (held, waiting): (i32, i32), counts: [u64; 2]) {
        let pool = &self.pools.list[index as usize];
        let change = |now: u32, by: i32| (now.wrapping_add_signed(-by), now);
        let fact = BulkheadFact {
            running: change(pool.in_use, held),
            waiting: change(pool.wait_queue.len() as u32, waiting),
            waited: counts[0],
            refused: counts[1],
        };
        self.reporter.pool(pool.number, fact);
        if let Some(owner) = pool.instance {
            self.instances[owner].slots_changed(&mut self.reporter, fact.running);
        }
    }

    /// A task has waited for a connection as long as it may.
    pub(in crate::core) fn pool_timeout(&mut self, id: TaskId, turn: u32) {
        if self.causes.is_some() {
            self.record_pool_cause(id);
        }
        let index = self.leave_pool(id, turn);
        self.report_pool(index, (0, 0), [0, 1]);
        self.release_dropped_connections();
        self.task_ended(id, Outcome::Error);
    }

    /// A task no longer waits for a connection; returns which pool.
    pub(in crate::core) fn leave_pool(&mut self, id: TaskId, turn: u32) -> u32 {
        self.tasks[id].stamp = Stamp::NONE;
        let Claim { index, count, .. } = self.claim(id);
        if count > 1 {
            // An exclusive waiter has blocked the queue, so the pool must be served again.
            self.pools.dropped.push((index, 0));
        }
        if self.pools.list[index as usize].wait_queue.remove(turn) {
            self.report_pool(index, (0, -1), [0, 0]);
        }
        index
    }

    /// The steps for which a task holds a connection have ended at `pc`.
    pub(in crate::core) fn end_hold(&mut self, id: TaskId, pc: Pc, outcome: Outcome) {
        let claim = self.claim(id);
        let is_open = (claim.body..claim.step.connect).contains(&pc);
        let is_broken = self.pools.follows_connections && self.pools.broken.remove(&id);
        let retires = self.pools.take_retirement(id);
        let is_kept = is_open
            && (self.leak(id, &claim, outcome)
                || !self.program.transactions.is_empty()
                    && self.keep_for_branch(id, &claim, retires));
        if !is_kept {
            self.release_connection(
                claim.index,
                claim.count,
                (is_open && !is_broken).then_some(retires),
            );
        }
    }

    /// Draws whether a task keeps its connection for good, and records it if so.
    #[inline(always)]
    fn leak(&mut self, id: TaskId, claim: &Claim, outcome: Outcome) -> bool {
        let (task, usage) = (&self.tasks[id], claim.step.usage);
        let leaks = usage.leaks_on_failure && !outcome.is_success()
            || usage.leak > 0.0 && self.program.step_bits(task).unit() < usage.leak;
        if leaks {
            self.pools.list[claim.index as usize]
                .leaks
                .push((task.instance, claim.count));
        }
        leaks
    }

    pub(super) fn release_connection(
        &mut self,
        index: u32,
        count: u32,
        open_until: Option<Instant>,
    ) {
        let pool = &mut self.pools.list[index as usize];
        pool.in_use -= count;
        if pool.follows_connections && count > 0 {
            self.pools
                .connections
                .release(self.now, index as usize, open_until);
            self.refill_pool(index);
        }
        self.report_pool(index, (-(count as i32), 0), [0, 0]);
        self.serve_pool(index);
    }

    /// A task that holds a connection is being stopped.
    pub(in crate::core) fn drop_connection(&mut self, id: TaskId) {
        let claim = self.claim(id);
        let holder = self.tasks[id].instance;
        self.pools.broken.remove(&id);
        self.pools.take_retirement(id);
        if self.keeps_shared(claim.index, holder) {
            self.pools.list[claim.index as usize]
                .leaks
                .push((holder, claim.count));
        } else if !(self.instances[holder].is_up() && self.leak(id, &claim, Outcome::Error)) {
            self.pools.dropped.push((claim.index, claim.count));
        }
    }

    /// Whether a pool is shared, and cannot know that a holder is gone.
    fn keeps_shared(&self, index: u32, holder: SlotId) -> bool {
        self.pools.list[index as usize].instance.is_none() && self.has_vanished(holder)
    }

    /// The connections that an instance has not returned are closed.
    pub(super) fn drop_leaks(&mut self, index: u32, instance: SlotId) {
        let leaks = &mut self.pools.list[index as usize].leaks;
        let own = leaks.extract_if(.., |(owner, _)| *owner == instance);
        (self.pools.dropped).extend(own.map(|(_, count)| (index, count)));
    }

    /// The tasks have been stopped that held these connections, which are closed.
    pub(in crate::core) fn release_dropped_connections(&mut self) {
        while let Some((index, count)) = self.pools.dropped.pop() {
            self.release_connection(index, count, None);
        }
    }

    /// Gives free connections to those that wait for them.
    fn serve_pool(&mut self, index: u32) {
        loop {
            let pool = &mut self.pools.list[index as usize];
            let is_paused = |instance: SlotId| self.instances[instance].pauses > 0;
            let waiting = pool.wait_queue.len() as u32;
            if waiting == 0 || pool.in_use == pool.size || pool.instance.is_some_and(is_paused) {
                return;
            }
            let position = pool.race.as_mut().map_or(0, |draws| draws.below(waiting));
            let next = pool
                .wait_queue
                .iter()
                .filter(|(_, id)| !is_paused(self.tasks[*id].instance))
                .nth(position as usize);
            let Some((turn, id)) = next else {
                return;
            };
            let (free, claim) = (pool.size - pool.in_use, self.claim(id));
            if claim.count > free {
                return;
            }
            self.pools.list[index as usize].wait_queue.remove(turn);
            self.grant(id, &claim, -1);
        }
    }

    /// Gives out the free connections of an instance that resumes after a pause.
    pub(in crate::core) fn serve_pools(&mut self, instance: SlotId) {
        for index in self.pools.of(instance) {
            self.serve_pool(index);
        }
    }

    /// An instance has crashed: its waiting tasks get no connection, and those that are idle, kept or leaked are closed.
    /// So are the idle ones to its service, if no other instance is up.
    pub(in crate::core) fn close_pools(&mut self, instance: SlotId) {
        for index in self.pools.of(instance) {
            let pool = &mut self.pools.list[index as usize];
            let before = pool.wait_queue.len() as i32;
            pool.wait_queue
                .retain(|id| self.tasks[id].instance != instance);
            let change = pool.wait_queue.len() as i32 - before;
            if pool.instance.is_some() {
                self.orphan_connections(index as usize, instance);
                self.pools.connections.close(index as usize);
            }
            if !self.keeps_shared(index, instance) {
                self.drop_leaks(index, instance);
            }
            self.report_pool(index, (0, change), [0, 0]);
        }
        let kept = (self.pools.kept).extract_if(.., |kept| kept.instance == instance);
        (self.pools.dropped).extend(kept.map(|kept| (kept.pool, kept.count)));
        self.release_dropped_connections();
        self.close_pools_to(instance);
    }

    /// Whether a task waits for a connection, with this turn.
    pub(in crate::core) fn awaits_connection(&self, id: TaskId, turn: u32) -> bool {
        let waits = |index| {
            self.pools.list[index as usize]
                .wait_queue
                .contains(turn, id)
        };
        self.pool_of(id).is_some_and(waits)
    }

    /// Compares the counts of the pools with all tasks. Returns the pools whose counts are wrong, or in which a task
    /// waits although a connection is free.
    pub(in crate::core) fn audit_pools(&self, tasks: &[TaskId]) -> Vec<String> {
        let mut counts = Vec::from_iter(self.pools.list.iter().map(|it| (it.leaked(), 0)));
        for kept in &self.pools.kept {
            counts[kept.pool as usize].0 += kept.count;
        }
        for &id in tasks {
            match self.tasks[id].state {
                TaskState::Forked(_) if let Some(index) = self.pool_of(id) => {
                    counts[index as usize].0 += self.claim(id).count
                }
                TaskState::AwaitingConnection(_) => counts[self.claim(id).index as usize].1 += 1,
                _ => {}
            }
        }
        let wrong = self.pools.list.iter().zip(counts);
        let wrong = wrong.filter(|(pool, (held, waiting))| {
            let could_go = |(_, id): (u32, TaskId)| {
                self.instances[self.tasks[id].instance].pauses == 0
                    && held + self.claim(id).count <= pool.size
            };
            let is_idle = *waiting > 0 && pool.wait_queue.iter().all(could_go);
            (pool.in_use, pool.wait_queue.len()) != (*held, *waiting)
                || *held > pool.size
                || is_idle
        });
        wrong
            .map(|(pool, (held, waiting))| {
                format!("{held} tasks hold a connection and {waiting} wait for one of {pool:?}")
            })
            .collect()
    }
}
