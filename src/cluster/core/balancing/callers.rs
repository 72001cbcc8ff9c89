//! What the stations tell the callers of a service about its instances, and what they ask about those callers.

use super::{Canaries, Peers};
use crate::core::{Address, Core, Notice, PeersId, Signal, SlotId};
use sorted::Order;

/// An instance or a workload that calls a service.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Caller {
    pub(crate) address: Address,
    pub(crate) peers: PeersId,
}

impl Core {
    /// By service: its callers.
    pub(crate) fn callers(&self) -> Vec<Vec<Caller>> {
        let mut callers = vec![Vec::new(); self.services.len()];
        // The workloads first.
        let mut all = Vec::from_iter(self.peers.entries());
        all.order_by_key(|(_, it)| it.caller != SlotId::NONE);
        for (peers, it) in all {
            let address = it.address;
            callers[it.service as usize].push(Caller { address, peers });
        }
        callers
    }

    /// Whether all callers of a service consider these instances of it alive, as far as callers and instances
    /// are up.
    pub(crate) fn are_known(&self, service: u32, instances: &[SlotId]) -> bool {
        let listed = instances.iter().filter(|&&id| !self.is_read_only(id));
        let up = listed.map(|&id| &self.instances[id]);
        let up: Vec<u32> = up.filter(|i| i.has_started()).map(|i| i.local).collect();
        self.running_callers(service).all(|peers| {
            let is_known = |local: &u32| {
                peers.hosts.is_discovered(*local) && !peers.predecessors.contains_key(local)
            };
            up.iter().all(is_known)
        })
    }

    /// The callers of a service that are up.
    pub(crate) fn running_callers(&self, service: u32) -> impl Iterator<Item = &Peers> {
        self.peers.iter().filter(move |peers| {
            peers.service == service
                && (peers.caller == SlotId::NONE || self.instances[peers.caller].is_up())
        })
    }

    /// An instance closes its connections; callers open new ones when they need them.
    pub(crate) fn disconnect(&mut self, id: SlotId) {
        let service = self.instances[id].service;
        for peers in self.peers.ids() {
            let it = &self.peers[peers];
            if it.service == service && it.connections.is_some() {
                self.signal(
                    Address::Instance(id),
                    it.address,
                    it.salt,
                    Signal::Closed(peers),
                );
            }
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
            let (peers, serving) = (&mut self.peers[id], serving.map(Vec::as_slice));
            if peers.service == service && peers.hosts.set_rotation(self.now, serving) {
                self.hosts_changed(id);
            }
        }
        self.send_awaiting(service);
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

    pub(in crate::core) fn hosts_changed(&mut self, id: PeersId) {
        self.peers[id].hosts_changed();
        if self.peers[id].hosts.is_grpc() {
            self.notify(Notice::Connect(id));
        }
    }
}
