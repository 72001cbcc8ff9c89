//! Attempts that wait for an instance of a service that scales to zero, as at Knative's activator.
//!
//! Such an attempt is in transit to no instance yet, so its caller can give it up like any other.

use crate::core::{CallId, Core, Event, InstanceId, NONE, Notice, TaskId};
use crate::span::Activity;

impl Core {
    /// An attempt has found no instance of a service, and waits for one.
    pub(super) fn await_instance(&mut self, root: TaskId, service: u32) {
        self.tasks[root].instance = InstanceId::NONE;
        self.services[service as usize].awaiting.push(root);
        self.add_demand(service, 1);
        self.reporter.awaits_instance(service as usize);
        self.record_awaiting_cause(root, service);
        if self.reporter.details {
            self.reporter.activity(root, Activity::AwaitingInstance);
        }
        self.notify(Notice::Wanted { service });
    }

    /// Sends the waiting attempts whose callers know an instance by now, and drops those that were given up.
    pub(crate) fn send_awaiting(&mut self, service: u32) {
        for root in std::mem::take(&mut self.services[service as usize].awaiting) {
            if self.tasks[root].call == CallId::NONE {
                self.release_root(root);
            } else if !self.try_sending(root, service) {
                self.services[service as usize].awaiting.push(root);
                continue;
            }
            self.add_demand(service, -1);
        }
    }

    fn try_sending(&mut self, root: TaskId, service: u32) -> bool {
        let task = &mut self.tasks[root];
        let call = &self.calls[task.call];
        let peers = &mut self.peers[call.peers];
        let picked = peers.pick(self.now, task.key, task.origin);
        if picked == NONE {
            return false;
        }
        peers.sent(self.now, picked);
        task.instance = self.first_instances[service as usize] + picked;
        task.sent = self.now;
        self.reporter
            .attempt_sent(self.sites[call.site].edge as usize, call.started);
        // By an event, which keeps them in their order.
        match self.request_time(root) {
            Some(time) => {
                self.tasks[root].stamp =
                    self.engine.schedule(self.now + time, Event::Deliver(root));
            }
            None => self.lose_in_transit(root),
        }
        if self.reporter.details {
            self.trace_loss(root);
        }
        true
    }
}
