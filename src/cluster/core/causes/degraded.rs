//! Why answers are degraded: a substitute was used, or an optional part is missing.
//!
//! The reason is recorded for the root task of a request, whichever of its branches goes without something.

use super::{CauseTracker, recorded, set, set_record};
use crate::cause::{ChainId, Link};
use crate::core::{Core, TaskId};

impl CauseTracker {
    /// Why the answer of a root task is degraded.
    pub(super) fn degraded_cause(&self, core: &Core, root: TaskId) -> ChainId {
        recorded(&self.degraded, root.index(), core.tasks[root].key)
    }

    /// Why a task is in the fallback of a `try`; empty if it is in none.
    fn fallback_cause(&self, core: &Core, id: TaskId) -> ChainId {
        let (task, mut fallbacks) = (&core.tasks[id], core.program.fallbacks.iter());
        if fallbacks.any(|steps| steps.contains(&task.pc)) {
            self.degraded_cause(core, task.root)
        } else {
            ChainId::EMPTY
        }
    }

    /// A task goes on without a full answer to one of its calls, if it does not fail.
    pub(super) fn set_degraded_cause(&mut self, core: &Core, id: TaskId, chain: ChainId) {
        let root = core.tasks[id].root;
        set_record(&mut self.degraded, root, core.tasks[root].key, chain);
    }
}

impl Core {
    /// An overloaded instance skips an optional call.
    pub(in crate::core) fn record_skip_cause(&mut self, id: TaskId) {
        self.with_causes(|tracker, core| {
            let instance = core.tasks[id].instance;
            let service = core.instances[instance].service;
            let work = tracker.sample_worker(core, instance, 0);
            let chain = tracker.chains.push(Link::Admission { service }, work);
            tracker.set_degraded_cause(core, id, chain);
        });
    }

    /// A task takes the fallback of a `try`, so the cause of its failure becomes that of a degraded answer.
    pub(in crate::core) fn record_try_cause(&mut self, id: TaskId) {
        self.with_causes(|tracker, core| {
            tracker.set_degraded_cause(core, id, tracker.task_cause(core, id));
            tracker.set_task_cause(core, id, ChainId::EMPTY);
        });
    }

    /// A `fail` step has struck. In the fallback of a `try`, it passes on the failure before it.
    #[cold]
    pub(in crate::core) fn record_fail_step_cause(&mut self, id: TaskId) {
        self.record_failure_cause(id);
        self.with_causes(|tracker, core| {
            let earlier = tracker.fallback_cause(core, id);
            if earlier != ChainId::EMPTY {
                tracker.set_task_cause(core, id, earlier);
            }
        });
    }

    /// A `crash` step has struck. In the fallback of a `try`, the instance exits because of the failure before it.
    #[cold]
    pub(in crate::core) fn record_crash_step_cause(&mut self, id: TaskId) {
        self.with_causes(|tracker, core| {
            let earlier = tracker.fallback_cause(core, id);
            set(
                &mut tracker.exits,
                core.service_of(id),
                earlier,
                ChainId::EMPTY,
            );
        });
    }

    /// A task stores a degraded response in a cache.
    pub(in crate::core) fn record_stored_cause(&mut self, id: TaskId, cache: u32) {
        self.with_causes(|tracker, core| {
            let chain = tracker.degraded_cause(core, core.tasks[id].root);
            let home = core.program.cache_homes[cache as usize];
            set(&mut tracker.stored, home, chain, ChainId::EMPTY);
        });
    }

    /// A task finds such a response. Its cause is that of the last one that was stored there.
    pub(in crate::core) fn record_cached_cause(&mut self, id: TaskId, cache: u32) {
        self.with_causes(|tracker, core| {
            let home = core.program.cache_homes[cache as usize];
            tracker.set_degraded_cause(core, id, tracker.stored[home as usize]);
        });
    }

    /// A task gets the degraded result of a cache miss that `below` has handled for several tasks.
    pub(in crate::core) fn record_shared_miss_cause(&mut self, id: TaskId, below: TaskId) {
        self.with_causes(|tracker, core| {
            let chain = tracker.degraded_cause(core, core.tasks[below].root);
            tracker.set_degraded_cause(core, id, chain);
        });
    }
}
