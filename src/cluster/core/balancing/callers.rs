//! What the stations tell the callers of a service about its instances, and what they ask about those callers.

use super::{Canaries, Peers};
use crate::core::{Address, Core, InstanceId, Notice, PeersId};

/// An instance or a workload that calls a service.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Caller {
    pub(crate) address: Address,
    pub(crate) peers: PeersId,
}

impl Core {
    /// By service: its callers.
    pub(crate) fn callers(&self) -> Vec<Vec<Caller>> {
        let workloads = (0..self.workloads.len() as u32).map(|workload| Caller {
            address: Address::Clients(workload),
            peers: self.channels[self.sites[workload.into()].channels].peers,
        });
        let instances = self
            .peers
            .entries()
            .filter(|(_, it)| it.caller != InstanceId::NONE);
        let instances = instances.map(|(id, peers)| Caller {
            address: Address::Instance(peers.caller),
            peers: id,
        });
        let mut callers = vec![Vec::new(); self.services.len()];
        for caller in workloads.chain(instances) {
            callers[self.peers[caller.peers].service as usize].push(caller);
        }
        callers
    }

    /// Whether all callers of a service consider these instances of it alive, as far as callers and instances
    /// are up.
    pub(crate) fn are_known(&self, service: u32, instances: &[InstanceId]) -> bool {
        let listed = instances.iter().filter(|&&id| !self.is_read_only(id));
        let up = listed.map(|&id| &self.instances[id]);
        let up: Vec<u32> = up.filter(|i| i.has_started()).map(|i| i.local).collect();
        self.running_callers(service)
            .all(|peers| up.iter().all(|local| peers.hosts.is_discovered(*local)))
    }

    /// The callers of a service that are up.
    pub(crate) fn running_callers(&self, service: u32) -> impl Iterator<Item = &Peers> {
        self.peers.iter().filter(move |peers| {
            peers.service == service
                && (peers.caller == InstanceId::NONE || self.instances[peers.caller].is_up())
        })
    }

    /// An instance closes its connections; callers open new ones when they need them.
    pub(crate) fn disconnect(&mut self, id: InstanceId) {
        let instance = &self.instances[id];
        let (service, local) = (instance.service, instance.local);
        let callers = self.peers.iter_mut();
        for peers in callers.filter(|peers| peers.service == service) {
            peers.disconnect(self.now, local);
        }
    }

    /// A caller knows only these instances from now on, by their numbers in the service, ascending; `None`: all.
    pub(crate) fn set_discovered(&mut self, id: PeersId, known: Option<&[u32]>) {
        self.peers[id].hosts.set_discovered(self.now, known);
        self.hosts_changed(id);
        self.send_awaiting(self.peers[id].service);
    }

    /// All callers of a service can choose among these instances, by their numbers in it, ascending; `None`: all.
    pub(crate) fn set_rotation(&mut self, service: u32, serving: Option<&Vec<u32>>) {
        for id in (0..self.peers.len() as u32).map(PeersId::from) {
            if self.peers[id].service == service {
                self.peers[id]
                    .hosts
                    .set_rotation(self.now, serving.map(Vec::as_slice));
                self.hosts_changed(id);
            }
        }
        self.send_awaiting(service);
    }

    /// A new instance has started in the place of another.
    pub(crate) fn replace_host(&mut self, id: InstanceId) {
        let instance = &self.instances[id];
        for peers in self.peers.iter_mut() {
            if peers.service == instance.service {
                peers.hosts.replaced(self.now, instance.local);
            }
        }
    }

    /// All callers of a service divide their calls between its canaries and the rest; `None`: they no longer do.
    pub(crate) fn set_canaries(&mut self, service: u32, canaries: Option<Canaries>) {
        if self.services[service as usize].canaries == canaries {
            return;
        }
        for peers in self
            .peers
            .iter_mut()
            .filter(|peers| peers.service == service)
        {
            peers.canaries = canaries.clone().map(Box::new);
            peers.hosts_changed();
        }
        self.services[service as usize].canaries = canaries;
    }

    fn hosts_changed(&mut self, id: PeersId) {
        self.peers[id].hosts_changed();
        if self.peers[id].hosts.is_grpc() {
            self.notify(Notice::Connect(id));
        }
    }
}
