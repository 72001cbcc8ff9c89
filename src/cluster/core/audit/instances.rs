//! The audit of instances: their workers, queues and permits.

use super::Audit;
use crate::core::handler::task::TaskState;
use crate::core::instance::Instance;
use crate::core::instance::batching::Batches;
use crate::core::{Event, SlotId};

impl Audit<'_> {
    /// Admission control holds exactly the requests in its instance, and each of them has a permit.
    pub(super) fn check_guards(&mut self) {
        let core = self.core;
        let mut inside = vec![0; core.instances.len()];
        let mut tokens = 0;
        for &id in self.live_tasks {
            if !core.permits.has(id) {
                continue;
            }
            tokens += 1;
            let task = &core.tasks[id];
            let gone = matches!(
                task.state,
                TaskState::Free
                    | TaskState::RequestInTransit
                    | TaskState::Unaccepted
                    | TaskState::Lingering
                    | TaskState::AnswerInTransit
                    | TaskState::Lost
                    | TaskState::Zombie
            );
            expect!(
                self,
                task.root == id && !gone,
                "admission holds task {id}, which is {:?}",
                task.state
            );
            inside[task.instance.index()] += 1;
        }
        let all = core.permits.len();
        expect!(
            self,
            all == tokens,
            "admission holds {all} requests, of which {tokens} live"
        );
        for (id, (instance, inside)) in core.instances.iter().zip(inside).enumerate() {
            let counted = instance.guard.iter().flat_map(|guard| guard.in_flight());
            for counted in counted {
                expect!(
                    self,
                    counted == inside,
                    "instance {id} limits {counted} requests, and has let in {inside}"
                );
            }
        }
    }

    /// The counts of workers and queues are right.
    pub(super) fn check_instances(&mut self) {
        let core = self.core;
        let mut counts = vec![TaskCounts::default(); core.instances.len()];
        for &id in self.live_tasks {
            let task = &core.tasks[id];
            let Some(count) = counts.get_mut(task.instance.index()) else {
                continue;
            };
            count.queued += u32::from(task.state == TaskState::Queued);
            let is_held = matches!(task.state, TaskState::AtStation(_)) && task.accept_delayed;
            count.unaccepted += usize::from(task.state == TaskState::Unaccepted || is_held);
            count.zombies += usize::from(task.state == TaskState::Zombie);
            count.computing += u32::from(matches!(task.state, TaskState::Computing(_)));
            count.holding += u32::from(task.root == id && task.has_worker);
        }
        let mut sums = vec![(0, 0, 0); core.services.len()];
        for (id, (instance, count)) in core.instances.iter().zip(&mut counts).enumerate() {
            let sum = &mut sums[instance.service as usize];
            sum.0 += instance.waiting + instance.unaccepted;
            let missed = instance.deferred.iter();
            let zombies = missed.filter(|(event, _)| match event {
                Event::Deliver(root) => core.tasks[*root].state == TaskState::Zombie,
                _ => false,
            });
            count.zombies -= zombies.count();
            let cores = instance.cores();
            sum.1 += cores.map_or(instance.busy, |cores| cores.busy());
            sum.2 += cores.map_or(0, |_| instance.busy);
            let batches = core.batches.get(&SlotId::from(id as u32));
            let what = count.compare(instance, batches);
            expect!(self, what.is_none(), "instance {id}: {what:?}");
        }
        for (id, (service, sum)) in core.reporter.counters.services.iter().zip(sums).enumerate() {
            let mut counted =
                [service.queue, service.busy, service.held].map(|gauge| gauge.level() as u32);
            // Those that wait for a slot are at no instance.
            if !core.services[id].free_slots.is_empty() {
                counted[0] = counted[0].wrapping_sub(core.services[id].awaiting.len() as u32);
            }
            expect!(
                self,
                sum == counted.into(),
                "service {id} has {counted:?} in its queues, at work and held, its instances {sum:?}"
            );
        }
        let paused = core.instances.iter().filter(|i| i.pauses > 0).count() as u32;
        expect!(
            self,
            core.paused == paused,
            "{paused} instances are paused, not {}",
            core.paused
        );
    }
}

/// The counts that were found at one instance.
#[derive(Clone, Default)]
struct TaskCounts {
    queued: u32,
    unaccepted: usize,
    /// Zombies that are still in the queue.
    zombies: usize,
    computing: u32,
    holding: u32,
}

impl TaskCounts {
    /// The first difference from the instance's own counts.
    fn compare(&self, instance: &Instance, batches: Option<&Batches>) -> Option<String> {
        let held = if instance.blocking {
            self.holding
        } else {
            self.computing + batches.map_or(0, Batches::running)
        };
        let is_filling = batches.is_some_and(|batches| batches.is_filling(self.queued));
        let idle = instance.workers.saturating_sub(instance.busy);
        let stale = instance.queue.len() - (instance.waiting as usize).min(instance.queue.len());
        let errors = [
            (instance.waiting != self.queued, "wrong queue length"),
            (
                instance.unaccepted as usize != self.unaccepted,
                "wrong count of requests that wait for admission",
            ),
            (instance.busy != held, "wrong count of busy workers"),
            (
                instance.busy > instance.workers.max(instance.busy_at_resize),
                "more workers are busy than there are",
            ),
            (
                idle > 0 && self.queued > 0 && instance.pauses == 0 && !is_filling,
                "requests wait although a worker is idle",
            ),
            (
                stale != self.zombies,
                "wrong count of cancelled requests in the queue",
            ),
            (
                instance
                    .sharing
                    .as_ref()
                    .is_some_and(|sharing| sharing.len() as u32 != self.computing),
                "wrong set of jobs on shared cores",
            ),
            (
                instance.open != instance.is_open(),
                "the flag for the fast path is out of date",
            ),
            (
                !instance.meter_is_right(),
                "its autoscaler sees another load",
            ),
            (
                instance.pauses == 0 && !instance.frozen.is_empty(),
                "work is frozen without a pause",
            ),
            (
                instance.pauses == 0 && !instance.deferred.is_empty(),
                "something was missed without a pause",
            ),
        ];
        let found = errors.into_iter().find(|(errors, _)| *errors);
        found.map(|(_, what)| {
            format!(
                "{what}: {} busy of {}, {} held, {} said to wait, {} wait, {} dead, {} in the queue",
                instance.busy,
                instance.workers,
                held,
                instance.waiting,
                self.queued,
                self.zombies,
                instance.queue.len()
            )
        })
    }
}
