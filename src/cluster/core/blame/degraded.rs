//! Why answers are degraded: a substitute was used, or an optional part is missing.
//!
//! The reason is recorded for the root task of a request, whichever of its branches goes without something.

use super::{Blame, SlotRecord, noted, set};
use crate::cause::{ChainId, Link};
use crate::core::Core;
use crate::core::id::TaskId;

impl Blame {
    /// Why the answer of a root task is degraded.
    pub(super) fn of_degraded(&self, core: &Core, root: TaskId) -> ChainId {
        noted(&self.degraded, root.index(), core.tasks[root].key)
    }

    /// A task goes on without a full answer to one of its calls, if it does not fail.
    pub(super) fn note_degraded(&mut self, core: &Core, id: TaskId, chain: ChainId) {
        let root = core.tasks[id].root;
        let key = core.tasks[root].key;
        let noted = SlotRecord { key, chain };
        set(&mut self.degraded, root, noted, SlotRecord::default());
    }
}

impl Core {
    /// An overloaded instance skips an optional call.
    pub(crate) fn blame_skip(&mut self, id: TaskId) {
        self.note(|blame, core| {
            let instance = core.tasks[id].instance;
            let service = core.instances[instance].service;
            let work = blame.work_at(core, instance, 0);
            let chain = blame.chains.push(Link::Admission { service }, work);
            blame.note_degraded(core, id, chain);
        });
    }

    /// A task gets the degraded result of a cache miss that `below` has handled for several tasks.
    pub(crate) fn blame_shared_miss(&mut self, id: TaskId, below: TaskId) {
        self.note(|blame, core| {
            let chain = blame.of_degraded(core, core.tasks[below].root);
            blame.note_degraded(core, id, chain);
        });
    }
}
