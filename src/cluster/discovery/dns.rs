//! A name that callers look up once per TTL, each at its own offset. It stands for the primary of a service with a
//! standby, otherwise for the instances that are up; while there is none, it keeps its last answer.
//!
//! Only the first lookup after a change is an event. For a gRPC client, such a lookup only fills the DNS cache, which its
//! [`Resolver`] reads after a connection has failed.

use super::view::{Listing, ViewSource, listing};
use super::{ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, PeersId, SlotId};
use clock::{Duration, Instant};

/// gRPC-Go's DNS resolver (`internal/resolver/dns`), which does not look a name up again when its TTL ends.
#[derive(Debug)]
pub(super) struct Resolver {
    interval: Duration,
    /// What the DNS cache has. Empty before the first lookup.
    cached: Listing,
    not_before: Instant,
    is_requested: bool,
}

impl Resolver {
    pub(super) fn new(interval: Duration) -> Self {
        Self {
            interval,
            cached: Box::default(),
            not_before: Instant::ZERO,
            is_requested: false,
        }
    }
}

impl ServiceDiscovery {
    /// All callers know the first answer from the start.
    pub(super) fn start_lookups(&mut self, core: &mut Core) {
        for (service, name) in &mut self.names {
            *name = answer(core, *service);
        }
        for (view_id, view) in (0..).zip(&self.views) {
            if view.has_dns() {
                self.set_timer(
                    core,
                    Instant::ZERO,
                    Address::Nowhere,
                    TimerKind::LookUp { view_id },
                );
            }
        }
    }

    /// The name of a service, if it has one, may stand for other instances from now on.
    pub(crate) fn name_changed(&mut self, core: &mut Core, service: u32) {
        let answer = answer(core, service);
        let Some(name) = self
            .names
            .get_mut(&service)
            .filter(|_| answer.iter().any(Option::is_some))
        else {
            return;
        };
        *name = answer;
        for (view_id, view) in (0..).zip(&self.views) {
            if let (ViewSource::Dns { ttl }, true) = (&view.source, view.service == service) {
                let offset = self.jitter(purpose::LOOKUP, view.number, *ttl);
                let since = (core.now + offset).as_nanos().checked_rem(ttl.as_nanos());
                let at = core.now
                    + since.map_or(Duration::ZERO, |since| {
                        Duration::from_nanos(ttl.as_nanos() - since)
                    });
                self.set_timer(core, at, Address::Nowhere, TimerKind::LookUp { view_id });
            }
        }
    }

    /// An instance has started, has begun to stop, or is down.
    pub(super) fn update_name(&mut self, core: &mut Core, id: SlotId) {
        let service = core.instances[id].service;
        if self.names.contains_key(&service) {
            self.name_changed(core, service);
        }
    }

    /// A caller that has just started has kept no answer.
    pub(super) fn restart_lookups(&mut self, core: &mut Core, id: SlotId) {
        for view_id in self.views_at(id) {
            if self.views[view_id as usize].has_dns() {
                self.look_up(core, view_id);
                self.resolve(core, view_id);
            }
        }
    }

    pub(super) fn look_up(&mut self, core: &mut Core, view_id: u32) {
        let view = &self.views[view_id as usize];
        if stays_with_old_primary(core, view.address, view.service) {
            return;
        }
        let name = self.names[&view.service].clone();
        if let Some(resolver) = &mut self.views[view_id as usize].resolver {
            let is_first = std::mem::replace(&mut resolver.cached, name.clone()).is_empty();
            if !is_first {
                return;
            }
        }
        self.use_listing(core, view_id, &name);
    }

    /// A connection of a gRPC client has ended, or could not be opened.
    pub(crate) fn connection_failed(&mut self, core: &mut Core, peers: PeersId) {
        let Some(view_id) = self.views.iter().position(|view| view.peers == peers) else {
            return;
        };
        if let Some(resolver) = &mut self.views[view_id].resolver
            && !std::mem::replace(&mut resolver.is_requested, true)
        {
            let (at, view_id) = (resolver.not_before.max(core.now), view_id as u32);
            self.set_timer(core, at, Address::Nowhere, TimerKind::Resolve { view_id });
        }
    }

    pub(super) fn resolve(&mut self, core: &mut Core, view_id: u32) {
        if let Some(resolver) = &mut self.views[view_id as usize].resolver {
            resolver.is_requested = false;
            resolver.not_before = core.now + resolver.interval;
            let name = resolver.cached.clone();
            self.use_listing(core, view_id, &name);
        }
    }
}

/// Whether a caller is cut off from the new primary, but still reaches an old one.
fn stays_with_old_primary(core: &Core, caller: Address, service: u32) -> bool {
    let is_cut_off = |id| core.is_cut(caller, id);
    let mut instances = core.instances_of(service);
    core.services[service as usize]
        .leader
        .is_some_and(is_cut_off)
        && instances.any(|id| core.instances[id].is_old_primary && !is_cut_off(id))
}

/// What the name of a service should stand for.
fn answer(core: &Core, service: u32) -> Listing {
    let state = &core.services[service as usize];
    let is_listed = |id| {
        if state.writes.is_empty() {
            core.instances[id].has_started() && !core.instances[id].terminating
        } else {
            state.leader == Some(id)
        }
    };
    listing(core, service, is_listed)
}
