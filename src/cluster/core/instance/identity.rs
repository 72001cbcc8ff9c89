//! An instance is not its slot. Nothing that callers knew of its predecessor holds for a successor. Unless it is restarted in
//! place, it also has a new address, which each caller has to learn.
//!
//! A caller has one record per slot. If its discovery lists both of them, it knows only the successor.

use super::Instance;
use crate::core::caller::decision::report_breakers;
use crate::core::handler::task::TaskState;
use crate::core::{CallId, Core, InstanceId, PeersId, SlotId, TaskId};
use engine::Keyed;

/// What remains known of an instance.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Identity {
    slot: SlotId,
    /// The first instance that had its address.
    address: InstanceId,
    /// Whether it was replaced because its machine had vanished.
    pub(super) has_vanished: bool,
}

impl Identity {
    /// The first instance in a slot.
    pub(in crate::core) fn at(slot: SlotId) -> Self {
        Self {
            slot,
            address: u32::from(slot).into(),
            has_vanished: false,
        }
    }
}

/// Where a successor listens.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Succession {
    SameAddress,
    NewAddress,
}

/// Numbers the things that instances and workloads have, for their random draws. Those of spare slots are left out of the
/// count, so that a slot which is never used changes no other draw.
#[derive(Debug, Default)]
pub(crate) struct DrawNumbers {
    counted: u64,
}

impl DrawNumbers {
    /// The numbers of the instances themselves.
    pub(crate) fn of<'a>(instances: impl IntoIterator<Item = &'a Instance>) -> Vec<u64> {
        let mut numbers = Self::default();
        Vec::from_iter(instances.into_iter().map(|it| numbers.next(Some(it), 0)))
    }

    /// `which` tells the things of one owner apart.
    pub(crate) fn next(&mut self, owner: Option<&Instance>, which: u64) -> u64 {
        match owner {
            Some(owner) if owner.is_spare => Keyed::child(owner.place_key(), which),
            _ => {
                self.counted += 1;
                self.counted - 1
            }
        }
    }
}

impl Instance {
    /// Differs between slots, and does not depend on how many there are.
    pub(crate) fn place_key(&self) -> u64 {
        u64::from(self.service) << 32 | u64::from(self.local)
    }

    /// Whether its slot is to get a new instance, which has not started yet.
    pub(crate) fn awaits_successor(&self) -> bool {
        self.succession.is_some() && !self.is_up()
    }

    /// Whether requests for a predecessor may reach its slot.
    #[inline]
    pub(in crate::core) fn is_mistaken(&self) -> bool {
        self.stale_callers > 0 || !self.strays.is_empty()
    }
}

impl Core {
    pub(crate) fn slot_of(&self, instance: InstanceId) -> SlotId {
        self.identities[instance].slot
    }

    /// The next process in a slot is a new instance.
    pub(crate) fn retire(&mut self, slot: SlotId, succession: Succession) {
        let pending = &mut self.instances[slot].succession;
        *pending = (*pending).max(Some(succession));
        self.identities[self.instances[slot].id].has_vanished = self.has_vanished(slot);
    }

    /// A process starts, which may be that of a successor.
    pub(in crate::core) fn take_identity(&mut self, slot: SlotId) {
        let Some(succession) = self.instances[slot].succession.take() else {
            return;
        };
        let (instance, successor) = (&mut self.instances[slot], self.identities.next_id());
        let predecessor = std::mem::replace(&mut instance.id, successor);
        let has_moved = succession == Succession::NewAddress;
        let address = if has_moved {
            successor
        } else {
            self.identities[predecessor].address
        };
        self.identities.push(Identity {
            address,
            ..Identity::at(slot)
        });
        let (service, local) = (instance.service, instance.local);
        for root in self.tasks.ids() {
            let task = &self.tasks[root];
            if has_moved
                && (task.instance, task.state) == (slot, TaskState::RequestInTransit)
                && !task.is_job
            {
                let stray = (self.task_ref(root), predecessor);
                self.instances[slot].strays.push(stray);
            }
        }
        for id in self.peers.ids() {
            let peers = &self.peers[id];
            if peers.service != service
                || !self.is_up(peers.address)
                || peers.predecessors.contains_key(&local)
            {
                continue;
            }
            if !has_moved || self.services[service as usize].announces_successors {
                self.forget_host(id, local);
            } else {
                self.peers[id].predecessors.insert(local, predecessor);
                self.instances[slot].stale_callers += 1;
            }
        }
    }

    /// A caller takes an instance for the one in its slot from now on.
    pub(crate) fn learn_address(&mut self, peers: PeersId, instance: InstanceId) {
        let occupant = &mut self.instances[self.identities[instance].slot];
        let (local, predecessors) = (occupant.local, &mut self.peers[peers].predecessors);
        let is_stale = self.identities[occupant.id].address != self.identities[instance].address
            && !self.services[occupant.service as usize].announces_successors;
        let before = if is_stale {
            predecessors.insert(local, instance)
        } else {
            predecessors.remove(&local)
        };
        if before != is_stale.then_some(instance) {
            occupant.stale_callers =
                occupant.stale_callers + u32::from(is_stale) - u32::from(before.is_some());
            occupant.update_flags();
            self.forget_host(peers, local);
        }
    }

    /// The instance that a caller believes in a slot.
    pub(crate) fn addressee(&self, peers: PeersId, slot: SlotId) -> InstanceId {
        let occupant = &self.instances[slot];
        let predecessor = self.peers[peers].predecessors.get(&occupant.local);
        predecessor.copied().unwrap_or(occupant.id)
    }

    /// Whether that is the one that is there now.
    pub(crate) fn has_address(&self, peers: PeersId, slot: SlotId) -> bool {
        self.addressee(peers, slot) == self.instances[slot].id
    }

    /// A caller has crashed, and lost the addresses that it knew.
    pub(in crate::core) fn forget_predecessors(&mut self, caller: SlotId) {
        for peers in self.peers_at(caller) {
            let peers = &mut self.peers[peers];
            for local in std::mem::take(&mut peers.predecessors).into_keys() {
                let occupant =
                    &mut self.instances[self.first_instances[peers.service as usize] + local];
                occupant.stale_callers -= 1;
                occupant.update_flags();
            }
        }
    }

    /// The predecessor for which a request is meant that has reached a slot.
    #[cold]
    pub(super) fn take_addressee(&mut self, root: TaskId) -> Option<InstanceId> {
        let (request, task) = (self.task_ref(root), &self.tasks[root]);
        let instance = &mut self.instances[task.instance];
        if let Some(at) = instance.strays.iter().position(|it| it.0 == request) {
            let (_, predecessor) = instance.strays.swap_remove(at);
            instance.update_flags();
            return Some(predecessor);
        }
        let call =
            (task.call != CallId::NONE && !task.accept_delayed).then(|| &self.calls[task.call])?;
        let peers = &self.peers[self.channels[call.channel].peers];
        peers.predecessors.get(&instance.local).copied()
    }

    /// A caller drops the ejection, the breakers and the connections that it has for a slot.
    fn forget_host(&mut self, peers: PeersId, local: u32) {
        self.peers[peers].replace(&mut self.reporter, local);
        self.hosts_changed(peers);
        for channel in self.channels.iter_mut() {
            if channel.peers == peers && channel.has_breakers {
                channel.pipeline.close_breakers_of(self.now, local);
                report_breakers(&mut self.reporter, channel);
            }
        }
    }
}
