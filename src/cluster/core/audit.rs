//! The audit of the core: every count must match what it counts.
//!
//! Whatever the core stores twice (a number and the things it counts, a link and the link back) is compared.
//! The audit is separate from the code that it checks, and reads the state between two events.

use crate::core::Core;
use crate::core::event::Event;
use crate::core::id::{CallId, ForkId, InstanceId, StepId, TaskId};
use crate::core::slab::Slab;
use crate::core::state::{Doing, Instance};
use engine::Stamp;

impl Core {
    /// What is wrong. `knows` says whether a station will end a step that a task waits for. `None` if nothing
    /// can be said, because a limit stopped the run in the middle of an instant.
    #[cold]
    pub(crate) fn audit(&self, knows: &dyn Fn(StepId) -> bool) -> Option<Vec<String>> {
        let is_at_rest = self.agenda.is_empty()
            && self.notices.is_empty()
            && self.abandoning.is_empty()
            && self.woken.is_empty()
            && self.replays.is_empty();
        if !is_at_rest {
            return None;
        }
        let mut audit = Audit {
            core: self,
            knows,
            tasks: live(&self.tasks),
            calls: live(&self.calls),
            forks: live(&self.forks),
            wrong: Vec::new(),
        };
        audit.check_slabs();
        audit.check_calls();
        audit.check_tasks();
        audit.check_families();
        audit.check_instances();
        audit.check_guards();
        let tasks = audit.live_tasks();
        audit.wrong.extend(self.audit_pools(&tasks));
        audit.wrong.extend(self.audit_misses(&tasks));
        audit.wrong.extend(self.audit_orders());
        Some(audit.wrong)
    }
}

/// By slot: whether it is in use. `None` where a slot is free twice.
fn live<K: Copy + From<u32> + Into<u32>, V>(slab: &Slab<K, V>) -> Option<Vec<bool>> {
    let mut live = vec![true; slab.slots()];
    for &slot in slab.free_slots() {
        if !std::mem::replace(&mut live[slot.into() as usize], false) {
            return None;
        }
    }
    Some(live)
}

struct Audit<'a> {
    core: &'a Core,
    knows: &'a dyn Fn(StepId) -> bool,
    tasks: Option<Vec<bool>>,
    calls: Option<Vec<bool>>,
    forks: Option<Vec<bool>>,
    wrong: Vec<String>,
}

/// Records an error if a condition does not hold.
macro_rules! expect {
    ($audit:ident, $holds:expr, $($what:tt)*) => {
        if !$holds {
            $audit.wrong.push(format!($($what)*));
        }
    };
}

impl Audit<'_> {
    fn check_slabs(&mut self) {
        expect!(self, self.tasks.is_some(), "a task was freed twice");
        expect!(self, self.calls.is_some(), "a call was freed twice");
        expect!(self, self.forks.is_some(), "a fork was freed twice");
        let free = self.core.tasks.free_slots();
        let busy = free
            .iter()
            .find(|&&slot| self.core.tasks[slot].doing != Doing::Nothing);
        expect!(self, busy.is_none(), "freed task {busy:?} is not idle");
    }

    fn is_live(live: &Option<Vec<bool>>, slot: impl Into<u32>) -> bool {
        live.as_ref()
            .is_some_and(|live| live.get(slot.into() as usize) == Some(&true))
    }

    fn live_tasks(&self) -> Vec<TaskId> {
        let slots = self.core.tasks.ids();
        slots.filter(|&id| Self::is_live(&self.tasks, id)).collect()
    }

    /// A call and its attempts refer to each other, and so do a call and the task that waits for it.
    fn check_calls(&mut self) {
        let core = self.core;
        let mut attempts = 0;
        for call in core.calls.ids().filter(|&c| Self::is_live(&self.calls, c)) {
            let record = &core.calls[call];
            let mut before = TaskId::NONE;
            for root in core.tasks.list(record.attempts) {
                let task = &core.tasks[root];
                attempts += 1;
                let linked = task.call == call && task.root == root && task.prev == before;
                expect!(
                    self,
                    linked && Self::is_live(&self.tasks, root),
                    "call {call} and its attempt {root} do not refer to each other"
                );
                if !linked {
                    break;
                }
                before = root;
            }
            if record.parent != TaskId::NONE {
                let parent = core.tasks[record.parent].doing;
                expect!(
                    self,
                    Self::is_live(&self.tasks, record.parent) && parent == Doing::Calling(call),
                    "no task waits for call {call}"
                );
            }
        }
        let owned = self.live_tasks();
        let owned = owned
            .iter()
            .filter(|&&id| core.tasks[id].root == id && core.tasks[id].call != CallId::NONE);
        let owned = owned.count();
        expect!(
            self,
            owned == attempts,
            "{owned} requests have a caller, but callers have {attempts} attempts out"
        );
    }

    /// Whatever a task waits for exists.
    fn check_tasks(&mut self) {
        let core = self.core;
        let mut waiting_for_siblings = 0;
        for id in self.live_tasks() {
            let task = &core.tasks[id];
            let is_root = task.root == id;
            let fits = match task.doing {
                Doing::Nothing | Doing::Stopped | Doing::Pending => false,
                Doing::Travelling => is_root && task.family == 0,
                Doing::Queued | Doing::Dead => true,
                Doing::Outside => is_root && task.late && core.instances[task.instance].pauses > 0,
                Doing::Computing(job) => {
                    let instance = &core.instances[task.instance];
                    let frozen = instance.frozen.contains_key(&id);
                    let scheduled = task.stamp != Stamp::NONE;
                    match &instance.shared {
                        Some(shared) => !scheduled && !frozen && shared.knows(id, job),
                        None => scheduled != frozen && frozen == (instance.pauses > 0),
                    }
                }
                Doing::Waiting => task.stamp != Stamp::NONE,
                Doing::WaitingForSibling => {
                    waiting_for_siblings += 1;
                    let listed = core.siblings.get(&task.root);
                    listed.is_some_and(|all| all.contains(&id)) && core.tasks[task.root].computing
                }
                Doing::AwaitingConnection(turn) => core.awaits_connection(id, turn),
                Doing::AwaitingLookup(turn) => core.awaits_lookup(id, turn),
                Doing::AtStation(number) => (self.knows)(StepId { number, task: id }),
                Doing::Calling(call) => {
                    Self::is_live(&self.calls, call) && core.calls[call].parent == id
                }
                Doing::Forked(fork) => self.fork_is_whole(id, fork),
                Doing::Lingering => is_root && task.call == CallId::NONE && task.family > 0,
                Doing::Answering => is_root,
                Doing::Lost => is_root && task.call != CallId::NONE,
            };
            expect!(self, fits, "task {id} cannot be {:?}", task.doing);
            let down = task.instance != InstanceId::NONE
                && core.instances[task.instance].crashes > 0
                && !matches!(
                    task.doing,
                    Doing::Travelling | Doing::Answering | Doing::Lost
                );
            expect!(
                self,
                !down,
                "task {id} is {:?} on a machine that is down",
                task.doing
            );
        }
        let listed: usize = core.siblings.values().map(|all| all.len()).sum();
        expect!(
            self,
            waiting_for_siblings == listed,
            "{listed} tasks are listed as waiting for a sibling, {waiting_for_siblings} do"
        );
    }

    fn fork_is_whole(&self, parent: TaskId, fork: ForkId) -> bool {
        let core = self.core;
        if !Self::is_live(&self.forks, fork) {
            return false;
        }
        let fork = &core.forks[fork];
        let (mut branches, mut before) = (0, TaskId::NONE);
        for branch in core.tasks.list(fork.branches) {
            let task = &core.tasks[branch];
            if branches == fork.running || task.parent != parent || task.prev != before {
                return false;
            }
            branches += 1;
            before = branch;
        }
        branches == fork.running && fork.required >= 1 && fork.required <= fork.running
    }

    /// A request has as many tasks as it counts, and the worker that it claims.
    fn check_families(&mut self) {
        let core = self.core;
        let slots = core.tasks.slots();
        let (mut family, mut computing) = (vec![0; slots], vec![0; slots]);
        let (mut forks, mut waiting_forks) = (0, 0);
        for id in self.live_tasks() {
            let task = &core.tasks[id];
            if task.doing == Doing::Dead {
                continue;
            }
            forks += usize::from(matches!(task.doing, Doing::Forked(_)));
            if task.root != id {
                family[task.root.index()] += 1;
            }
            computing[task.root.index()] += u32::from(matches!(task.doing, Doing::Computing(_)));
        }
        let live_forks = core.forks.ids().filter(|&f| Self::is_live(&self.forks, f));
        waiting_forks += live_forks.count();
        expect!(
            self,
            forks == waiting_forks,
            "{waiting_forks} forks, but {forks} tasks wait for one"
        );
        for id in self.live_tasks() {
            let task = &core.tasks[id];
            if task.root != id || task.doing == Doing::Dead {
                continue;
            }
            let (counted, there) = (task.family, family[id.index()]);
            expect!(
                self,
                counted == there,
                "request {id} counts {counted} tasks below it, and has {there}"
            );
            let found = core.below(id).len();
            expect!(
                self,
                found == there as usize,
                "of {there} tasks below request {id}, {found} are found from it"
            );
            if task.instance == InstanceId::NONE || !core.instances[task.instance].blocking {
                continue;
            }
            let at_work = computing[id.index()];
            expect!(
                self,
                at_work == u32::from(task.computing) && at_work <= u32::from(task.has_worker),
                "request {id} works {at_work} times at once, and says {}",
                task.computing
            );
        }
    }

    /// Admission control holds exactly the requests in its instance, and each of them has a permit.
    fn check_guards(&mut self) {
        let core = self.core;
        let mut inside = vec![0; core.instances.len()];
        let mut tokens = 0;
        for id in self.live_tasks() {
            if !core.held.has(id) {
                continue;
            }
            tokens += 1;
            let task = &core.tasks[id];
            let gone = matches!(
                task.doing,
                Doing::Nothing
                    | Doing::Travelling
                    | Doing::Outside
                    | Doing::Lingering
                    | Doing::Answering
                    | Doing::Lost
                    | Doing::Dead
            );
            expect!(
                self,
                task.root == id && !gone,
                "admission holds task {id}, which is {:?}",
                task.doing
            );
            inside[task.instance.index()] += 1;
        }
        let all = core.held.len();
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
    fn check_instances(&mut self) {
        let core = self.core;
        let mut counts = vec![Counts::default(); core.instances.len()];
        for id in self.live_tasks() {
            let task = &core.tasks[id];
            let Some(count) = counts.get_mut(task.instance.index()) else {
                continue;
            };
            count.queued += u32::from(task.doing == Doing::Queued);
            let is_kept = matches!(task.doing, Doing::AtStation(_)) && task.late;
            count.outside += usize::from(task.doing == Doing::Outside || is_kept);
            count.dead += usize::from(task.doing == Doing::Dead);
            count.computing += u32::from(matches!(task.doing, Doing::Computing(_)));
            count.holding += u32::from(task.root == id && task.has_worker);
        }
        let mut sums = vec![(0, 0, 0); core.services.len()];
        for (id, (instance, count)) in core.instances.iter().zip(&mut counts).enumerate() {
            let sum = &mut sums[instance.service as usize];
            sum.0 += instance.waiting + instance.outside;
            let missed = instance.deferred.iter();
            let dead = missed.filter(|(event, _)| match event {
                Event::Deliver(root) => core.tasks[*root].doing == Doing::Dead,
                _ => false,
            });
            count.dead -= dead.count();
            let cores = instance.cores();
            sum.1 += cores.map_or(instance.busy, |cores| cores.busy());
            sum.2 += cores.map_or(0, |_| instance.busy);
            let what = count.compare(instance);
            expect!(self, what.is_none(), "instance {id}: {what:?}");
        }
        for (id, (service, sum)) in core.observer.counters.services.iter().zip(sums).enumerate() {
            let counted =
                [service.queue, service.busy, service.held].map(|gauge| gauge.level() as u32);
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
struct Counts {
    queued: u32,
    outside: usize,
    /// Dead tasks that are still in the queue.
    dead: usize,
    computing: u32,
    holding: u32,
}

impl Counts {
    /// The first difference from the instance's own counts.
    fn compare(&self, instance: &Instance) -> Option<String> {
        let held = if instance.blocking {
            self.holding
        } else {
            self.computing
        };
        let idle = instance.workers.saturating_sub(instance.busy);
        let buried = instance.queue.len() - (instance.waiting as usize).min(instance.queue.len());
        let wrong = [
            (instance.waiting != self.queued, "wrong queue length"),
            (
                instance.outside as usize != self.outside,
                "wrong count of requests that wait for admission",
            ),
            (instance.busy != held, "wrong count of busy workers"),
            (
                instance.busy > instance.workers,
                "more workers are busy than there are",
            ),
            (
                idle > 0 && self.queued > 0 && instance.pauses == 0,
                "requests wait although a worker is idle",
            ),
            (
                buried != self.dead,
                "wrong count of cancelled requests in the queue",
            ),
            (
                instance
                    .shared
                    .as_ref()
                    .is_some_and(|shared| shared.len() as u32 != self.computing),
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
        let found = wrong.into_iter().find(|(wrong, _)| *wrong);
        found.map(|(_, what)| {
            format!(
                "{what}: {} busy of {}, {} held, {} said to wait, {} wait, {} dead, {} in the queue",
                instance.busy,
                instance.workers,
                held,
                instance.waiting,
                self.queued,
                self.dead,
                instance.queue.len()
            )
        })
    }
}
