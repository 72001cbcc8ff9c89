//! Kubernetes' endpoints: a control plane knows which instances are ready and which are about to stop. Each
//! caller learns of a change after its own delay. The control plane never fails, and is reachable from
//! everywhere.

use super::events::EndpointState;
use super::view::ViewSource;
use super::{ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, InstanceId, Notice, sampler};
use crate::facts::DiscoveryFact;
use clock::Duration;
use engine::{Keyed, Sampler};
use model::{CrashMode, Kubernetes};

/// The endpoints of one service.
#[derive(Debug)]
pub(super) struct Endpoints {
    service: u32,
    /// By instance.
    states: Box<[EndpointState]>,
    /// By instance: whether its readiness probe succeeds; always `true` without one.
    is_ready: Box<[bool]>,
    is_probed: bool,
    changes: u32,
    propagation: Sampler,
    node_timeout: Duration,
}

impl Endpoints {
    pub(super) fn new(service: usize, instances: u32, settings: &Kubernetes) -> Self {
        Self {
            service: service as u32,
            states: vec![EndpointState::Ready; instances as usize].into(),
            is_ready: vec![true; instances as usize].into(),
            is_probed: settings.readiness.is_some(),
            changes: 0,
            propagation: sampler::lower(&settings.propagation),
            node_timeout: settings.node_timeout,
        }
    }

    /// The view of a caller that knows every change.
    pub(super) fn current_view(&self) -> ViewSource {
        let states = self.states.iter();
        ViewSource::Endpoints(states.map(|state| (self.changes, *state)).collect())
    }
}

impl ServiceDiscovery {
    /// Instances on standby are no endpoints yet.
    pub(super) fn start_endpoints(&mut self, core: &mut Core) {
        for service in 0..self.endpoints.len() {
            for id in core.instances_of(self.endpoints[service].service) {
                if !core.instances[id].is_up() {
                    self.propagate_endpoint(core, id, EndpointState::Unready, true);
                }
            }
        }
    }

    /// The endpoints of an instance's service, and its number in it.
    fn endpoints_of(&mut self, core: &Core, id: InstanceId) -> Option<(&mut Endpoints, usize)> {
        let instance = &core.instances[id];
        let mut all = self.endpoints.iter_mut();
        let endpoints = all.find(|endpoints| endpoints.service == instance.service)?;
        Some((endpoints, instance.local as usize))
    }

    /// Updates the endpoint of an instance, whose state may have changed.
    pub(crate) fn update_endpoint(&mut self, core: &mut Core, id: InstanceId) {
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        let instance = &core.instances[id];
        let state = if !(instance.has_started() && endpoints.is_ready[local]) {
            EndpointState::Unready
        } else if instance.terminating {
            EndpointState::Terminating
        } else {
            EndpointState::Ready
        };
        if endpoints.states[local] != state {
            self.propagate_endpoint(core, id, state, false);
        }
    }

    fn propagate_endpoint(
        &mut self,
        core: &mut Core,
        id: InstanceId,
        state: EndpointState,
        at_once: bool,
    ) {
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        endpoints.states[local] = state;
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
            let time = if at_once {
                Duration::ZERO
            } else {
                propagation.sample(&mut Keyed::new(Keyed::child(key, view_id.into())))
            };
            let kind = TimerKind::Endpoint {
                view_id,
                local: local as u32,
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
        local: u32,
        (change, state): (u32, EndpointState),
    ) {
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
        self.set_alive(core, view_id, local, state == EndpointState::Ready);
        self.update_balancer(core, view_id);
    }

    /// The end of a process is noticed at once, that of a machine only after it has been silent for some time.
    pub(super) fn endpoint_crashed(&mut self, core: &mut Core, id: InstanceId) {
        let vanished = core.instances[id].crash_mode == CrashMode::Blackhole;
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        endpoints.is_ready[local] = !endpoints.is_probed;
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

    pub(super) fn on_node_timeout(&mut self, core: &mut Core, id: InstanceId, incarnation: u32) {
        if self.incarnations[id.index()] == incarnation {
            self.update_endpoint(core, id);
            if !core.instances[id].has_started() {
                core.notify(Notice::Unreachable(id));
            }
        }
    }

    /// An instance has started: it is ready at once, or after its first successful probe.
    pub(super) fn endpoint_started(&mut self, core: &mut Core, id: InstanceId) {
        if let Some((endpoints, _)) = self.endpoints_of(core, id)
            && !endpoints.is_probed
        {
            self.update_endpoint(core, id);
        }
    }

    /// A caller that restarts knows what its machine knows.
    pub(super) fn reload_endpoints(&mut self, core: &mut Core, id: InstanceId) {
        for view_id in 0..self.views.len() as u32 {
            let view = &mut self.views[view_id as usize];
            let ViewSource::Endpoints(known_state) = &mut view.source else {
                continue;
            };
            if view.address != Address::Instance(id) {
                continue;
            }
            let mut all = self.endpoints.iter();
            let of = all.find(|endpoints| endpoints.service == view.service);
            let of = of.expect("a view of this kind has endpoints");
            for (known_state, state) in known_state.iter_mut().zip(&of.states) {
                *known_state = (of.changes, *state);
            }
            for (local, state) in (0..).zip(of.states.clone()) {
                self.set_alive(core, view_id, local, state == EndpointState::Ready);
            }
            self.update_balancer(core, view_id);
        }
    }

    /// The readiness probe of an instance has changed its result.
    pub(crate) fn readiness(&mut self, core: &mut Core, id: InstanceId, is_ready: bool) {
        if let Some((endpoints, local)) = self.endpoints_of(core, id) {
            endpoints.is_ready[local] = is_ready;
            self.update_endpoint(core, id);
        }
    }
}
