//! Requests at a replica: it serves them, forwards them to the leader, or keeps them until there is a leader.

use super::{Groups, Timer, Wait, WaitsFor};
use crate::core::{Address, Core, ReplicaId, StepId, TaskId};
use crate::facts::GroupFact;
use crate::span;
use protocol::replication::Node;

/// Where a request has to go.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Destination {
    Local,
    Leader(Node),
    /// No leader is known.
    Unknown,
}

impl Groups {
    /// A request that only the leader can serve has reached a replica.
    pub(crate) fn request(&mut self, core: &mut Core, root: TaskId) {
        let instance = core.tasks[root].instance;
        let id = core.instances[instance].replica;
        debug_assert_ne!(id, ReplicaId::NONE);
        if let Some(refused_at) = core.take_refusal(root) {
            if !self.group(id).buffer.forwarded {
                // The replica only learns of its leader's failure by the next election.
                core.lose_in_transit(root);
                return;
            }
            self.forget_leader(id, Node(core.instances[refused_at].local));
        }
        match self.destination(id) {
            Destination::Local => core.accept(root),
            Destination::Leader(node) => {
                // If none of the supposed leaders leads, a request must not be forwarded forever.
                let group = self.group(id);
                core.forward(root, group.first_instance + node.0, 2 * group.size);
            }
            Destination::Unknown => self.buffer(core, root, id),
        }
    }

    fn destination(&self, id: ReplicaId) -> Destination {
        let replica = &self.replicas[id];
        if replica.serves() {
            return Destination::Local;
        }
        match replica.leader() {
            Some(node) => Destination::Leader(node),
            // It may be about to lead itself, and not be ready yet.
            None => Destination::Unknown,
        }
    }

    /// A replica has forwarded a request to a leader that is down, and does not do so again.
    fn forget_leader(&mut self, id: ReplicaId, refused_by: Node) {
        let replica = &mut self.replicas[id];
        if replica.machine.leader() == Some(refused_by) {
            replica.unreachable_leader = Some((replica.role, refused_by));
        }
    }

    /// A request waits until there is a leader, if the buffer has room.
    fn buffer(&mut self, core: &mut Core, root: TaskId, id: ReplicaId) {
        let group = self.group(id);
        let (service, buffer) = (group.service as usize, group.buffer);
        if self.replicas[id].buffer.len() >= buffer.capacity as usize {
            core.reporter.group(service, GroupFact::Refused);
            core.refuse_leaderless(root);
            return;
        }
        core.reporter.group(service, GroupFact::Buffered);
        if core.reporter.details {
            core.reporter.activity(root, span::Activity::AwaitingLeader);
        }
        let step = core.hold_request(root);
        let owner = Address::Instance(core.tasks[root].instance);
        let timer = crate::events::Timer::Group(Timer::BufferTimeout(step));
        let timer = core.set_timer(core.now + buffer.wait, owner, timer);
        let wait = Wait {
            replica: id,
            on: WaitsFor::Leader(timer),
            since: core.now,
            floor: 0,
        };
        self.waits.insert(step, wait);
        self.replicas[id].buffer.push_back(step);
    }

    /// A request has waited for a leader for the maximum time.
    pub(super) fn buffer_timeout(&mut self, core: &mut Core, step: StepId) {
        let Some(Wait { replica: id, .. }) = self.waits.remove(&step) else {
            return;
        };
        let replica = &mut self.replicas[id];
        replica.buffer.retain(|held| *held != step);
        let service = self.group(id).service as usize;
        core.reporter.group(service, GroupFact::Refused);
        core.refuse_held_request(step);
    }

    /// Once there is a leader, requests that have waited for one reach their replica again, in the order of
    /// their arrival.
    #[inline(always)]
    pub(super) fn release_buffer(&mut self, core: &mut Core, id: ReplicaId) {
        if !self.replicas[id].buffer.is_empty() && self.destination(id) != Destination::Unknown {
            self.deliver_buffer(core, id);
        }
    }

    #[cold]
    fn deliver_buffer(&mut self, core: &mut Core, id: ReplicaId) {
        let held = std::mem::take(&mut self.replicas[id].buffer);
        // The agenda returns the last entry first.
        for step in held.into_iter().rev() {
            if let Some(Wait {
                on: WaitsFor::Leader(timer),
                ..
            }) = self.waits.remove(&step)
            {
                core.cancel_timer(timer);
            }
            core.deliver_held_request(step);
        }
    }
}
