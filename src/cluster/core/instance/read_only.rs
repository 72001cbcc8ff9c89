//! In a service with a standby, only the primary serves writes.

use crate::core::{CallId, Core, SlotId, TaskId};
use crate::facts::GroupFact;
use policy::Outcome;

impl Core {
    /// Whether an instance is a standby, as an old primary is once it knows that it was replaced.
    pub(in crate::core) fn is_read_only(&self, id: SlotId) -> bool {
        let service = &self.services[self.instances[id].service as usize];
        !service.writes.is_empty()
            && service.leader != Some(id)
            && !self.instances[id].is_old_primary
    }

    /// Whether a request that has not begun is a call that only a primary serves.
    pub(in crate::core) fn is_write(&self, root: TaskId) -> bool {
        let task = &self.tasks[root];
        let service = self.instances[task.instance].service as usize;
        let writes = &self.services[service].writes;
        let mut endpoints = self.program.entries[service].iter().zip(writes);
        // A participant writes at least its log.
        let takes_part = !writes.is_empty() && self.station_task(root).is_some();
        !task.is_job
            && (takes_part || endpoints.any(|(entry, writes)| *entry == task.pc && *writes))
    }

    /// Fails a request if it is a write that has reached a standby. Returns whether it did.
    #[cold]
    pub(super) fn refuses_write(&mut self, root: TaskId) -> bool {
        let task = &self.tasks[root];
        let (id, call) = (task.instance, task.call);
        let (service, local) = (
            self.instances[id].service as usize,
            self.instances[id].local,
        );
        if !self.is_read_only(id) || !self.is_write(root) {
            return false;
        }
        self.reporter.group(service, GroupFact::ReadOnly);
        self.record_read_only_cause(root);
        if call != CallId::NONE {
            self.peers[self.calls[call].peers].write_refused(self.now, local);
        }
        self.send_answer(root, Outcome::Error);
        true
    }
}
