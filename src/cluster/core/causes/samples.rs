//! What the workers of a service are doing, for requests that wait for one of them.
//!
//! For each waiting request one of the workers is sampled, in rotation, so that everything that keeps workers
//! busy is named in proportion. An inspection of the workers goes over all requests in progress. So there is
//! one only when as many events have passed as there are requests, or sooner if the samples are old; in between, its results
//! are reported again.
//! Only instances with waiting requests are inspected.

use super::CauseTracker;
use super::waits::MAX_QUEUES;
use crate::cause::{ChainId, Detail, Link};
use crate::core::handler::task::TaskState;
use crate::core::id::ChannelId;
use crate::core::{CallId, Core, SlotId, TaskId};
use clock::{Duration, Instant};
use engine::{Bits, Keyed};

/// How many workers of an instance, and calls of a channel, are kept from one inspection.
const SAMPLE_SIZE: usize = 6;
/// Once the samples are this old, the number of events that the next inspection waits for is divided by this factor.
const STALE: (Duration, u64) = (Duration::from_millis(100), 16);

/// The results of the last inspection.
#[derive(Debug, Default)]
pub(super) struct Samples {
    /// By instance, then by channel, then by pool of connections.
    resources: Vec<Resource>,
    /// The number of events at the last inspection, and its time.
    inspected_at: (u64, Instant),
    /// The number of inspections.
    inspections: u64,
    /// An inspection is in progress: the tasks found are followed, instead of using what was recorded about
    /// them.
    in_progress: bool,
}

#[derive(Clone, Debug, Default)]
struct Resource {
    wanted: bool,
    /// Tasks that were found, during an inspection.
    found: Vec<TaskId>,
    /// The number of tasks to choose from.
    candidates: u64,
    causes: Vec<ChainId>,
    /// The next one to be sampled.
    next: usize,
}

impl CauseTracker {
    /// What one of the workers of an instance is doing. `queues` is the number of queues that lead there.
    pub(super) fn sample_worker(&mut self, core: &Core, instance: SlotId, queues: u32) -> ChainId {
        self.sample(core, instance.index(), queues)
    }

    /// What one of the calls is waiting for that a channel has sent. `queues` is the number of queues that lead
    /// there.
    pub(super) fn sample_channel(
        &mut self,
        core: &Core,
        channel: ChannelId,
        queues: u32,
    ) -> ChainId {
        if queues == MAX_QUEUES {
            return ChainId::EMPTY;
        }
        self.sample(core, core.instances.len() + channel.index(), queues)
    }

    /// What one of the tasks does that hold a connection of a pool. `queues` is how many queues lead there.
    pub(super) fn sample_pool(&mut self, core: &Core, pool: u32, queues: u32) -> ChainId {
        self.sample(core, first_pool(core) + pool as usize, queues)
    }

    fn sample(&mut self, core: &Core, resource: usize, queues: u32) -> ChainId {
        if self.samples.resources.is_empty() {
            let all = first_pool(core) + core.pools.len();
            self.samples.resources = vec![Resource::default(); all];
        }
        if self.samples.in_progress {
            let one = &mut self.samples.resources[resource];
            one.wanted = true;
            if one.found.is_empty() {
                return ChainId::EMPTY;
            }
            one.next = (one.next + 1) % one.found.len();
            let id = one.found[one.next];
            return self.cause_of_sampled(core, id, queues + 1);
        }
        let new = !std::mem::replace(&mut self.samples.resources[resource].wanted, true);
        let (events, time) = self.samples.inspected_at;
        let haste = if core.now >= time + STALE.0 {
            STALE.1
        } else {
            1
        };
        if new || haste * (core.engine.events() - events) >= core.tasks.slots() as u64 {
            self.inspect(core);
        }
        let one = &mut self.samples.resources[resource];
        if one.causes.is_empty() {
            return ChainId::EMPTY;
        }
        one.next = (one.next + 1) % one.causes.len();
        one.causes[one.next]
    }

    fn cause_of_sampled(&mut self, core: &Core, id: TaskId, queues: u32) -> ChainId {
        let chain = self.wait_cause(core, id, queues);
        let task = &core.tasks[id];
        let service = core.instances[task.instance].service;
        let chain = if core.tasks[task.root].gave_up {
            self.chains.push(Link::Abandoned { service }, chain)
        } else {
            chain
        };
        match core.program.endpoint_at(task.pc) {
            Some(endpoint) if chain != ChainId::EMPTY => {
                self.chains.note(Detail::HeldBy(service, endpoint), chain)
            }
            _ => chain,
        }
    }

    #[cold]
    fn inspect(&mut self, core: &Core) {
        self.samples.inspected_at = (core.engine.events(), core.now);
        self.samples.inspections += 1;
        for resource in &mut self.samples.resources {
            resource.found.clear();
            resource.candidates = 0;
        }
        for id in core.tasks.ids() {
            let task = &core.tasks[id];
            if matches!(task.state, TaskState::Free | TaskState::Zombie) {
                continue;
            }
            if task.instance == SlotId::NONE {
                continue;
            }
            let works = if core.instances[task.instance].blocking {
                task.root == id && task.has_worker
            } else {
                matches!(task.state, TaskState::Computing(_) | TaskState::InBatch(_))
            };
            if works {
                self.samples.offer(task.instance.index(), id);
            }
            if let TaskState::Forked(_) = task.state
                && let Some(pool) = core.pool_of(id)
            {
                self.samples.offer(first_pool(core) + pool as usize, id);
            }
            if task.root == id && task.call != CallId::NONE {
                let channel = core.calls[task.call].channel;
                self.samples
                    .offer(core.instances.len() + channel.index(), id);
            }
        }
        self.samples.in_progress = true;
        for resource in 0..self.samples.resources.len() {
            let found = std::mem::take(&mut self.samples.resources[resource].found);
            let mut causes = std::mem::take(&mut self.samples.resources[resource].causes);
            causes.clear();
            // A queue that leads back here finds no task, which ends the chain.
            causes.extend(found.iter().map(|id| self.cause_of_sampled(core, *id, 1)));
            self.samples.resources[resource].causes = causes;
            self.samples.resources[resource].found = found;
        }
        self.samples.in_progress = false;
    }
}

/// The place of the first pool, behind those of instances and channels.
fn first_pool(core: &Core) -> usize {
    core.instances.len() + core.channels.len()
}

impl Samples {
    /// Keeps a sample of the tasks found, each with the same probability.
    fn offer(&mut self, resource: usize, id: TaskId) {
        let of = self.inspections;
        let resource = &mut self.resources[resource];
        if !resource.wanted {
            return;
        }
        resource.candidates += 1;
        if resource.found.len() < SAMPLE_SIZE {
            resource.found.push(id);
            return;
        }
        let drawn = Keyed::new(Keyed::child(of, u64::from(id))).next_u64() % resource.candidates;
        if let Some(kept) = resource.found.get_mut(drawn as usize) {
            *kept = id;
        }
    }
}
