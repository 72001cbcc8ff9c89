//! Records about failures during a run, from which the cause of a failed request is found.
//!
//! Nothing is recorded unless an observer asks for causes, and nothing else depends on the records, so a run is
//! the same with them. A failure is recorded where its reason is known (a full queue, a machine that is down).
//! If a request is given up, `waits` finds out what it was waiting for. If that is a worker, `samples` finds out
//! what the workers of the service are doing.

mod degraded;
mod lifecycle;
mod profile;
mod record;
mod root_cause;
mod samples;
mod transaction;
mod unanswered;
mod waits;

use crate::cause::{ChainId, Chains, Link, RootCause};
use crate::core::id::{ChannelId, SiteId};
use crate::core::{CallId, Core, SlotId, TaskId};
use clock::Instant;
use policy::TimerId;
use profile::Profiler;
pub use profile::{ProfilePlan, ProfileSums, Subject};
pub(crate) use profile::{Sampled, Snapshot};
use samples::Samples;

pub(crate) use transaction::Obstacle;

/// What is recorded about failures.
#[derive(Debug, Default)]
pub(crate) struct CauseTracker {
    pub(crate) chains: Chains,
    /// By slot of a task: why it has failed.
    tasks: Vec<SlotRecord>,
    /// By slot of a root task: why its answer will be degraded.
    degraded: Vec<SlotRecord>,
    /// By cache: why the last degraded response in it was degraded.
    stored: Vec<ChainId>,
    /// By slot of a call: why its last attempt has failed, or was given up.
    calls: Vec<SlotRecord>,
    channels: Vec<ChannelRecord>,
    /// By instance: the last fault that took it down.
    crashed_by: Vec<Option<u32>>,
    /// By instance that is up: the cause and the end of its last downtime.
    was_down_by: Vec<(RootCause, Instant)>,
    /// By service: why the last of its instances ran out of memory.
    out_of_memory: Vec<ChainId>,
    /// By service: the failure after which a handler has last made one of its instances exit.
    exits: Vec<ChainId>,
    /// By instance: why the last job has failed there.
    jobs: Vec<ChainId>,
    /// By instance: why its probes have failed, and whether they still do.
    probes: Vec<(ChainId, bool)>,
    /// By slot of a task: the number of its `transaction` step, and what is in the way of that.
    obstacles: Vec<Option<(u32, Obstacle)>>,
    samples: Samples,
    profiler: Option<Profiler>,
    /// The nesting depth of the tasks that are being inspected.
    depth: u32,
}

/// A record about a slot. The key tells whether it belongs to the slot's current owner, so that nothing has to
/// be cleared.
#[derive(Clone, Copy, Debug)]
struct SlotRecord {
    key: u64,
    chain: ChainId,
}

/// The last failure of a channel.
#[derive(Clone, Copy, Debug)]
struct ChannelRecord {
    /// Why the last attempt has failed.
    failure: ChainId,
    /// The last call that was refused because of that: its site, the layer, whether a breaker was half open, and the
    /// chain. An open breaker refuses many calls in a row.
    refusal: Option<((SiteId, TimerId, bool), ChainId)>,
}

impl ChannelRecord {
    const fn of(failure: ChainId) -> Self {
        Self {
            failure,
            refusal: None,
        }
    }
}

/// Sets an entry of a list, which grows as needed.
#[inline]
fn set<T: Clone>(list: &mut Vec<T>, slot: impl Into<u32>, value: T, none: T) {
    let slot = slot.into() as usize;
    match list.get_mut(slot) {
        Some(entry) => *entry = value,
        None => grow(list, slot, value, none),
    }
}

#[cold]
fn grow<T: Clone>(list: &mut Vec<T>, slot: usize, value: T, none: T) {
    list.resize(slot, none);
    list.push(value);
}

/// Sets the record of a slot whose owner has this key.
#[inline(always)]
fn set_record(list: &mut Vec<SlotRecord>, slot: impl Into<u32>, key: u64, chain: ChainId) {
    let none = SlotRecord {
        key: 0,
        chain: ChainId::EMPTY,
    };
    set(list, slot, SlotRecord { key, chain }, none);
}

/// The record of a slot, if its owner has this key.
fn recorded(list: &[SlotRecord], slot: usize, key: u64) -> ChainId {
    match list.get(slot) {
        Some(recorded) if recorded.key == key => recorded.chain,
        _ => ChainId::EMPTY,
    }
}

impl CauseTracker {
    #[inline(always)]
    fn single(&mut self, link: Link) -> ChainId {
        self.chains.push(link, ChainId::EMPTY)
    }

    /// Replaces an empty chain by [`Link::Unknown`].
    fn or_unknown(&mut self, chain: ChainId) -> ChainId {
        match chain {
            ChainId::EMPTY => self.single(Link::Unknown),
            chain => chain,
        }
    }

    fn task_cause(&self, core: &Core, id: TaskId) -> ChainId {
        recorded(&self.tasks, id.index(), core.tasks[id].key)
    }

    fn call_cause(&self, core: &Core, call: CallId) -> ChainId {
        recorded(&self.calls, call.index(), core.calls[call].key)
    }

    /// Why the last job at an instance has failed.
    fn job_cause(&self, instance: SlotId) -> ChainId {
        let recorded = self.jobs.get(instance.index());
        recorded.copied().unwrap_or(ChainId::EMPTY)
    }

    fn channel_cause(&self, channel: ChannelId) -> ChainId {
        let recorded = self.channels.get(channel.index());
        recorded.map_or(ChainId::EMPTY, |recorded| recorded.failure)
    }

    fn set_task_cause(&mut self, core: &Core, id: TaskId, chain: ChainId) {
        set_record(&mut self.tasks, id, core.tasks[id].key, chain);
    }

    #[inline(always)]
    fn set_call_cause(&mut self, core: &Core, call: CallId, chain: ChainId) {
        set_record(&mut self.calls, call, core.calls[call].key, chain);
    }
}

impl Core {
    /// Starts to record causes, as an observer wants them.
    pub(crate) fn track_causes(&mut self) {
        if self.causes.is_none() {
            self.causes = Some(Box::default());
        }
    }

    /// See [`crate::World::chains`].
    pub(crate) fn chains(&self) -> Option<&Chains> {
        self.causes.as_ref().map(|tracker| &tracker.chains)
    }

    /// Records something, if causes are wanted.
    #[inline(never)]
    fn with_causes(&mut self, record: impl FnOnce(&mut CauseTracker, &Self)) {
        if let Some(mut tracker) = self.causes.take() {
            record(&mut tracker, self);
            self.causes = Some(tracker);
        }
    }
}

impl CauseTracker {
    fn attempt_failed(&mut self, core: &Core, call: CallId, chain: ChainId) {
        if call == CallId::NONE {
            return;
        }
        self.set_call_cause(core, call, chain);
        let channel = core.calls[call].channel;
        let [record, none] = [chain, ChainId::EMPTY].map(ChannelRecord::of);
        set(&mut self.channels, channel, record, none);
    }
}
