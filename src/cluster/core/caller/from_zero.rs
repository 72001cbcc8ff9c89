//! Attempts that wait for an instance of a service that scales to zero, or for a free slot at one, as at the activator
//! of Knative 1.23 (`throttler.go`). An attempt has its slot until it ends for its caller. The attempts of a gRPC client
//! wait in the same way while it connects.
//!
//! Such an attempt is in transit to no instance yet, so its caller can give it up like any other.

use crate::core::{CallId, Core, Event, NONE, Notice, SlotId, TaskId};
use crate::span::Activity;
use clock::Instant;
use sorted::Order;

impl Core {
    /// Whether an attempt of a call waits if it finds no instance.
    pub(super) fn may_await_instance(&self, call: CallId) -> bool {
        let peers = &self.peers[self.calls[call].peers];
        self.services[peers.service as usize].scales_to_zero || peers.hosts.awaits_connection()
    }

    /// An attempt has found no instance of a service, and waits for one.
    pub(super) fn await_instance(&mut self, call: CallId, root: TaskId) {
        let id = self.calls[call].peers;
        let service = self.peers[id].service;
        self.tasks[root].instance = SlotId::NONE;
        self.push_awaiting(service, self.now, root);
        if self.reporter.details {
            self.reporter.activity(root, Activity::AwaitingInstance);
        }
        if self.peers[id].hosts.is_grpc() {
            self.notify(Notice::Connect(id));
        }
        if !self.services[service as usize].scales_to_zero {
            return self.record_no_instance_cause(call, root);
        }
        self.add_demand(service, 1);
        let peers = &self.peers[id];
        let are_busy =
            peers.needs_slots && (0..peers.instances).any(|it| peers.hosts.is_candidate(it));
        if peers.needs_slots {
            self.reporter.add_queued(service, 1);
        }
        if !are_busy {
            self.reporter.awaits_instance(service as usize);
        }
        self.record_awaiting_cause(root, service, are_busy);
        self.notify(Notice::Wanted { service });
    }

    /// Sends the waiting attempts whose callers know an instance by now, and drops those that were given up.
    pub(crate) fn send_awaiting(&mut self, service: u32) {
        self.fill_slots(service);
        let mut rest = Vec::from_iter(self.services[service as usize].awaiting.drain());
        rest.order_by_key(|(since, _)| *since);
        for (since, root) in rest {
            if !self.end_wait(root.into(), service) {
                self.push_awaiting(service, since, root.into());
            }
        }
    }

    fn push_awaiting(&mut self, service: u32, since: Instant, root: TaskId) {
        let (queue, origin) = (
            &mut self.services[service as usize].awaiting,
            self.tasks[root].origin,
        );
        let rank = if queue.is_fair() {
            origin.tenant()
        } else {
            origin.priority(&self.workloads)
        };
        queue.push(since, root.into(), rank);
    }

    /// An attempt at an instance has ended for its caller.
    #[cold]
    pub(super) fn free_slot(&mut self, service: u32, instance: u32) {
        let state = &mut self.services[service as usize];
        state.free_slots[instance as usize] += 1;
        if !state.awaiting.is_empty() {
            self.notify(Notice::Wanted { service });
        }
    }

    /// Sends attempts in the order of the service's queue discipline, until one finds no slot.
    pub(crate) fn fill_slots(&mut self, service: u32) {
        let at = service as usize;
        while !self.services[at].free_slots.is_empty()
            && let Some(root) = self.services[at].awaiting.peek(self.now)
            && self.end_wait(root.into(), service)
        {
            self.services[at].awaiting.pop(self.now);
        }
    }

    /// Sends, fails or drops a waiting attempt; returns `false` if it has to wait on.
    fn end_wait(&mut self, root: TaskId, service: u32) -> bool {
        // What has freed a slot may also have stopped the caller of this attempt.
        self.abandon_calls();
        let call = self.tasks[root].call;
        if call == CallId::NONE {
            self.release_root(root);
        } else if !self.try_sending(root, service) {
            if self.may_await_instance(call) {
                return false;
            }
            self.find_no_instance(call, root);
        }
        if !self.services[service as usize].scales_to_zero {
            return true;
        }
        self.add_demand(service, -1);
        if !self.services[service as usize].free_slots.is_empty() {
            self.reporter.add_queued(service, -1);
        }
        true
    }

    fn try_sending(&mut self, root: TaskId, service: u32) -> bool {
        let task = &mut self.tasks[root];
        let call = &self.calls[task.call];
        let peers = &mut self.peers[call.peers];
        let mut picked = peers.pick(self.now, task.key, task.origin, &self.instances);
        if peers.needs_slots {
            let free = &mut self.services[service as usize].free_slots;
            picked = take_slot(free, picked, |full| {
                peers.pick_other(self.now, full, task.key, task.origin, &self.instances)
            });
        }
        if picked == NONE {
            return false;
        }
        let is_ping_due = peers.sent(self.now, picked);
        let peers = call.peers;
        task.instance = self.first_instances[service as usize] + picked;
        task.sent = self.now;
        let site = &self.sites[call.site];
        self.reporter.attempt_sent(site.edge as usize, call.started);
        if site.is_of_station {
            self.station_attempt_sent(root, picked);
        }
        if is_ping_due {
            self.notify(Notice::PingDue {
                peers,
                host: picked,
            });
        }
        self.take_connection(self.tasks[root].call, root);
        // By an event, which keeps them in their order.
        match self.request_time(root) {
            Some(time) => {
                self.tasks[root].stamp =
                    self.engine.schedule(self.now + time, Event::Deliver(root));
            }
            None => self.dropped(root, Event::Deliver(root)),
        }
        if self.reporter.details {
            self.trace_loss(root);
        }
        true
    }
}

/// Takes a slot at the instance that was picked, or else at another than the full ones. Returns that instance, or [`NONE`].
#[cold]
pub(super) fn take_slot(
    free: &mut [u32],
    mut picked: u32,
    pick_other: impl FnOnce(&[u32]) -> u32,
) -> u32 {
    if free.get(picked as usize) == Some(&0) {
        let full = (0..free.len() as u32).filter(|it| free[*it as usize] == 0);
        picked = pick_other(&Vec::from_iter(full));
    }
    match free.get_mut(picked as usize) {
        Some(slots) if *slots > 0 => {
            *slots -= 1;
            picked
        }
        _ => NONE,
    }
}
