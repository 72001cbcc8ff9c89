//! How long callers take to learn from Eureka or Consul that an instance has started, stopped or failed.

use super::ServiceDiscovery;
use super::view::View;
use crate::core::{Address, Core, InstanceId, SlotId};
use crate::facts::DiscoveryFact;
use clock::Instant;
use std::collections::BTreeMap;

/// What happens to an instance.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Change {
    Start,
    Stop,
    Crash,
    Pause,
    Resume,
}

/// By instance: the change that a caller has still to notice, and its time.
pub(super) type Unnoticed = BTreeMap<InstanceId, (Change, Instant)>;

impl ServiceDiscovery {
    pub(super) fn expect_notice(&mut self, core: &Core, id: SlotId, change: Change) {
        let (service, local) = (core.instances[id].service, core.instances[id].local);
        let instance = core.instances[id].id;
        for view in self.views.iter_mut().filter(|view| view.has_preset()) {
            if (view.address, change) == (Address::Instance(id), Change::Crash) {
                view.unnoticed.clear();
            }
            if view.service != service || !core.is_up(view.address) {
                continue;
            }
            let before = view.unnoticed.remove(&instance);
            let is_known = view.known[local as usize] && core.has_address(view.peers, id);
            let after = match (change, is_known) {
                (Change::Start, false) => Some((change, core.now)),
                // A stop ends as a crash does, and stays a stop.
                (Change::Stop | Change::Crash | Change::Pause, true) => {
                    before.or(Some((change, core.now)))
                }
                (Change::Pause | Change::Resume, _) => {
                    before.filter(|(earlier, _)| *earlier != Change::Pause)
                }
                _ => None,
            };
            view.unnoticed.extend(after.map(|after| (instance, after)));
        }
    }
}

impl View {
    /// The caller has added an instance, or removed it.
    pub(super) fn report_delay(&mut self, core: &mut Core, local: u32, is_added: bool) {
        let service = self.service as usize;
        let slot = core.first_instances[service] + local;
        let (instance, addressee) = (&core.instances[slot], core.addressee(self.peers, slot));
        let is_healthy = instance.id == addressee
            && instance.has_started()
            && !instance.terminating
            && instance.pauses == 0;
        match self
            .unnoticed
            .remove(&addressee)
            .map(|(change, at)| (change, core.now.since(at)))
        {
            Some((Change::Start, after)) => core.reporter.start_noticed(service, after),
            Some((Change::Stop, after)) => core.reporter.stop_noticed(service, after),
            Some((_, after)) => core
                .reporter
                .discovery(service, DiscoveryFact::Noticed { after }),
            None if is_healthy && !is_added => {
                core.reporter.discovery(service, DiscoveryFact::FalseAlarm)
            }
            None => {}
        }
    }
}
