//! In a service with a standby, only the primary serves writes.

use crate::core::{CallId, Core, InstanceId, TaskId};
use crate::facts::GroupFact;
use policy::Outcome;

impl Core {
    /// Whether an instance is a standby, as every old primary is.
    pub(in crate::core) fn is_read_only(&self, id: InstanceId) -> bool {
        let service = &self.services[self.instances[id].service as usize];
        !service.writes.is_empty() && service.leader != Some(id)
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
        if task.is_job || !self.is_read_only(id) {
            return false;
        }
        let mut endpoints = self.program.entries[service]
            .iter()
            .zip(&self.services[service].writes);
        if !endpoints.any(|(entry, writes)| *entry == task.pc && *writes) {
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
