//! Kubernetes' endpoints: a control plane knows which instances are ready and which are about to stop. Each
//! caller learns of a change after its own delay. The control plane never fails, and is reachable from
//! everywhere.

use super::events::State;
use super::view::Source;
use super::{Directory, Reason, purpose};
use crate::core::id::InstanceId;
use crate::core::messages::Address;
use crate::core::{Core, sampler};
use crate::facts::DiscoveryFact;
use clock::Duration;
use engine::{Keyed, Sampler};
use model::{CrashMode, Kubernetes};

/// The endpoints of one service.
#[derive(Debug)]
pub(super) struct Endpoints {
    service: u32,
    /// By instance.
    states: Box<[State]>,
    /// By instance: whether its readiness probe succeeds; always `true` without one.
    works: Box<[bool]>,
    is_probed: bool,
    changes: u32,
    propagation: Sampler,
    node_timeout: Duration,
}

impl Endpoints {
    pub(super) fn new(service: usize, instances: u32, settings: &Kubernetes) -> Self {
        Self {
            service: service as u32,
            states: vec![State::Ready; instances as usize].into(),
            works: vec![true; instances as usize].into(),
            is_probed: settings.readiness.is_some(),
            changes: 0,
            propagation: sampler::lower(&settings.propagation),
            node_timeout: settings.node_timeout,
        }
    }

    /// The view of a caller that knows every change.
    pub(super) fn known_to_all(&self) -> Source {
        let states = self.states.iter();
        Source::Endpoints(states.map(|state| (self.changes, *state)).collect())
    }
}

impl Directory {
    /// Instances on standby are no endpoints yet.
    pub(super) fn start_endpoints(&mut self, core: &mut Core) {
        for service in 0..self.endpoints.len() {
            for id in core.instances_of(self.endpoints[service].service) {
                if !core.instances[id].is_up() {
                    self.tell_callers(core, id, State::Unready, true);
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
    pub(super) fn update_endpoint(&mut self, core: &mut Core, id: InstanceId) {
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        let instance = &core.instances[id];
        let state = match instance.has_started() && endpoints.works[local] {
            true if instance.leaving => State::Leaving,
            true => State::Ready,
            false => State::Unready,
        };
        if endpoints.states[local] != state {
            self.tell_callers(core, id, state, false);
        }
    }

    fn tell_callers(&mut self, core: &mut Core, id: InstanceId, state: State, at_once: bool) {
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
        for (watch, view) in (0..).zip(&self.watches) {
            if view.service != service {
                continue;
            }
            let time = match at_once {
                true => Duration::ZERO,
                false => propagation.sample(&mut Keyed::new(Keyed::child(key, watch.into()))),
            };
            let reason = Reason::Endpoint {
                watch,
                local: local as u32,
                change,
                state,
            };
            self.set_timer(core, core.now + time, view.address, reason);
        }
    }

    /// A caller learns of a change. An older one than it knows is ignored.
    pub(super) fn endpoint_changed(
        &mut self,
        core: &mut Core,
        watch: u32,
        local: u32,
        (change, state): (u32, State),
    ) {
        let view = &mut self.watches[watch as usize];
        let Source::Endpoints(heard) = &mut view.source else {
            return;
        };
        let heard = &mut heard[local as usize];
        if heard.0 >= change {
            return;
        }
        *heard = (change, state);
        let service = view.service as usize;
        core.reporter.discovery(service, DiscoveryFact::Message);
        self.set_alive(core, watch, local, state == State::Ready);
        self.show(core, watch);
    }

    /// The end of a process is noticed at once, that of a machine only after it has been silent for some time.
    pub(super) fn endpoint_crashed(&mut self, core: &mut Core, id: InstanceId) {
        let vanished = core.instances[id].crash_mode == CrashMode::Blackhole;
        let Some((endpoints, local)) = self.endpoints_of(core, id) else {
            return;
        };
        endpoints.works[local] = !endpoints.is_probed;
        if vanished {
            let at = core.now + endpoints.node_timeout;
            let life = self.lives[id.index()];
            let reason = Reason::NodeLost { instance: id, life };
            self.set_timer(core, at, Address::Nowhere, reason);
        } else {
            self.update_endpoint(core, id);
        }
    }

    pub(super) fn node_is_lost(&mut self, core: &mut Core, id: InstanceId, life: u32) {
        if self.lives[id.index()] == life {
            self.update_endpoint(core, id);
        }
    }

    /// An instance has started: it is ready at once, or after its first successful probe. As a caller, it knows
    /// what its machine knows.
    pub(super) fn endpoint_started(&mut self, core: &mut Core, id: InstanceId) {
        if let Some((endpoints, _)) = self.endpoints_of(core, id)
            && !endpoints.is_probed
        {
            self.update_endpoint(core, id);
        }
        for watch in 0..self.watches.len() as u32 {
            let view = &mut self.watches[watch as usize];
            let Source::Endpoints(heard) = &mut view.source else {
                continue;
            };
            if view.address != Address::Instance(id) {
                continue;
            }
            let mut all = self.endpoints.iter();
            let of = all.find(|endpoints| endpoints.service == view.service);
            let of = of.expect("a view of this kind has endpoints");
            for (heard, state) in heard.iter_mut().zip(&of.states) {
                *heard = (of.changes, *state);
            }
            for (local, state) in (0..).zip(of.states.clone()) {
                self.set_alive(core, watch, local, state == State::Ready);
            }
            self.show(core, watch);
        }
    }

    /// The readiness probe of an instance has changed its result.
    pub(crate) fn readiness(&mut self, core: &mut Core, id: InstanceId, works: bool) {
        if let Some((endpoints, local)) = self.endpoints_of(core, id) {
            endpoints.works[local] = works;
            self.update_endpoint(core, id);
        }
    }
}
