//! Kubernetes' endpoints: a control plane knows which instances are ready and which are about to stop. Each
//! caller learns of a change after its own delay. The control plane never fails, and is reachable from
//! everywhere.

use super::events::EndpointState;
use super::view::ViewSource;
use super::{ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, InstanceId, Notice, SlotId, sampler};
use crate::facts::DiscoveryFact;
use clock::{Duration, Instant};
use engine::{Keyed, Sampler};
use model::{CrashMode, Kubernetes};

/// The endpoints of one service.
#[derive(Debug)]
pub(super) struct Endpoints {
    service: u32,
    /// By slot.
    slots: Box<[Endpoint]>,
    is_probed: bool,
    changes: u32,
    propagation: Sampler,
    node_timeout: Duration,
}

#[derive(Clone, Copy, Debug)]
struct Endpoint {
    /// What callers were told last.
    instance: InstanceId,
    state: EndpointState,
    /// Whether its readiness probe succeeds; always `true` without one.
    is_ready: bool,
    /// While its machine is paused: when that counts as lost.
    lost_at: Instant,
}

impl Endpoints {
    /// Empty slots are no endpoints.
    pub(super) fn new(core: &Core, service: u32, settings: &Kubernetes) -> Self {
        let endpoint = |slot: SlotId| Endpoint {
            instance: core.instances[slot].id,
            state: if core.instances[slot].is_up() {
                EndpointState::Ready
            } else {
                EndpointState::Unready
            },
            is_ready: true,
            lost_at: Instant::NEVER,
        };
        Self {
            service,
            slots: core.instances_of(service).map(endpoint).collect(),
            is_probed: settings.readiness.is_some(),
            changes: 0,
            propagation: sampler::lower(&settings.propagation),
            node_timeout: settings.node_timeout,
        }
    }

    /// The view of a caller that knows every change.
    pub(super) fn current_view(&self) -> ViewSource {
        ViewSource::Endpoints(
            self.slots
                .iter()
                .map(|it| (self.changes, it.state))
                .collect(),
        )
    }
}

impl ServiceDiscovery {
    pub(super) fn start_endpoints(&mut self, core: &mut Core) {
        for view_id in 0..self.views.len() as u32 {
            self.load_endpoints(core, view_id);
        }
    }

    /// The endpoints of an instance's service, and its number in it.
    fn endpoints_of(&mut self, core: &Core, id: SlotId) -> Option<(&mut Endpoints, usize)> {
        let instance = &core.instances[id];
        let mut all = self.endpoints.iter_mut();
        let endpoints = all.find(|endpoints| endpoints.service == instance.service)?;
        Some((endpoints, instance.local as usize))
    }

    /// Updates the endpoint of an instance, whose state may have changed.
    pub(crate) fn update_endpoint(&mut self, core: &mut Core, id: SlotId) {
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        let (instance, endpoint) = (&core.instances[id], &mut endpoints.slots[local]);
        let state = if !(instance.has_started() && endpoint.is_ready && core.now < endpoint.lost_at)
        {
            EndpointState::Unready
        } else if instance.terminating {
            EndpointState::Terminating
        } else {
            EndpointState::Ready
        };
        if endpoint.state == state
            && (endpoint.instance == instance.id || state == EndpointState::Unready)
        {
            return;
        }
        let instance = instance.id;
        (endpoint.instance, endpoint.state) = (instance, state);
        endpoints.changes += 1;
        let (service, change) = (endpoints.service, endpoints.changes);
        let key = Keyed::child(self.key, purpose::PROPAGATION);
        let key = Keyed::child(Keyed::child(key, service.into()), change.into());
        let mut all = self.endpoints.iter();
        let of = all.find(|endpoints| endpoints.service == service);
        let propagation = &of.expect("found above").propagation;
        for (view_id, view) in (0..).zip(&self.views) {
            if view.service != service {
                continue;
            }
            let time = propagation.sample(&mut Keyed::new(Keyed::child(key, view.number)));
            let kind = TimerKind::Endpoint {
                view_id,
                instance,
                change,
                state,
            };
            self.set_timer(core, core.now + time, view.address, kind);
        }
    }

    /// A caller learns of a change. An older one than it knows is ignored.
    pub(super) fn endpoint_changed(
        &mut self,
        core: &mut Core,
        view_id: u32,
        instance: InstanceId,
        (change, state): (u32, EndpointState),
    ) {
        let local = core.instances[core.slot_of(instance)].local;
        let view = &mut self.views[view_id as usize];
        let ViewSource::Endpoints(known_state) = &mut view.source else {
            return;
        };
        let known_state = &mut known_state[local as usize];
        if known_state.0 >= change {
            return;
        }
        *known_state = (change, state);
        let service = view.service as usize;
        core.reporter.discovery(service, DiscoveryFact::Message);
        self.use_endpoint(core, view_id, instance, state);
        self.update_balancer(core, view_id);
    }

    fn use_endpoint(
        &mut self,
        core: &mut Core,
        view_id: u32,
        instance: InstanceId,
        state: EndpointState,
    ) {
        if state == EndpointState::Ready {
            return self.add_instance(core, view_id, instance);
        }
        self.set_alive(
            core,
            view_id,
            core.instances[core.slot_of(instance)].local,
            false,
        );
        core.learn_address(self.views[view_id as usize].peers, instance);
    }

    /// The end of a process is noticed at once, that of a machine only after it has been silent for some time.
    pub(super) fn endpoint_crashed(&mut self, core: &mut Core, id: SlotId) {
        let vanished = core.instances[id].crash_mode == CrashMode::Blackhole;
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        let endpoint = &mut endpoints.slots[local];
        (endpoint.is_ready, endpoint.lost_at) = (!endpoints.is_probed, Instant::NEVER);
        if vanished {
            let at = core.now + endpoints.node_timeout;
            let incarnation = self.incarnations[id.index()];
            let kind = TimerKind::NodeLost {
                instance: id,
                incarnation,
            };
            self.set_timer(core, at, Address::Nowhere, kind);
        } else {
            self.update_endpoint(core, id);
        }
    }

    pub(super) fn on_node_timeout(&mut self, core: &mut Core, id: SlotId, incarnation: u32) {
        if self.incarnations[id.index()] == incarnation {
            self.update_endpoint(core, id);
            if !core.instances[id].has_started() {
                core.notify(Notice::Unreachable(id));
            }
        }
    }

    /// A paused machine renews no lease, so it counts as lost after the same time, and until it resumes.
    pub(super) fn review_frozen_node(&mut self, core: &mut Core, id: SlotId) {
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        let endpoint = &mut endpoints.slots[local];
        let is_lost = endpoint.lost_at <= core.now;
        if !core.is_machine_frozen(id) {
            endpoint.lost_at = Instant::NEVER;
            if is_lost {
                core.notify(Notice::Readiness {
                    instance: id,
                    is_ready: endpoint.is_ready,
                });
            }
        } else if is_lost {
            self.update_endpoint(core, id);
            core.notify(Notice::Unreachable(id));
        } else if endpoint.lost_at == Instant::NEVER {
            let at = core.now + endpoints.node_timeout;
            endpoint.lost_at = at;
            self.set_timer(
                core,
                at,
                Address::Nowhere,
                TimerKind::NodeFrozen { instance: id },
            );
        }
    }

    /// An instance has started: it is ready at once, or after its first successful probe.
    pub(super) fn endpoint_started(&mut self, core: &mut Core, id: SlotId) {
        if let Some((endpoints, _)) = self.endpoints_of(core, id)
            && !endpoints.is_probed
        {
            self.update_endpoint(core, id);
        }
    }

    /// A caller that restarts knows what its machine knows.
    pub(super) fn reload_endpoints(&mut self, core: &mut Core, id: SlotId) {
        for view_id in self.views_at(id) {
            self.load_endpoints(core, view_id);
        }
    }

    fn load_endpoints(&mut self, core: &mut Core, view_id: u32) {
        let view = &mut self.views[view_id as usize];
        let Some(endpoints) = self.endpoints.iter().find(|it| it.service == view.service) else {
            return;
        };
        view.source = endpoints.current_view();
        for endpoint in endpoints.slots.clone() {
            self.use_endpoint(core, view_id, endpoint.instance, endpoint.state);
        }
        self.update_balancer(core, view_id);
    }

    /// The readiness probe of an instance has changed its result.
    pub(crate) fn readiness(&mut self, core: &mut Core, id: SlotId, is_ready: bool) {
        if let Some((endpoints, local)) = self.endpoints_of(core, id) {
            endpoints.slots[local].is_ready = is_ready;
            self.update_endpoint(core, id);
        }
    }
}
