//! What one caller knows of one service, and what is reported when this changes.

use super::ServiceDiscovery;
use super::consul::Watch;
use super::delays::Unnoticed;
use super::dns::Resolver;
use super::eureka::BalancerCache;
use super::events::EndpointState;
use crate::core::{Address, Core, InstanceId, PeersId, SlotId};
use crate::facts::DiscoveryFact;
use clock::{Duration, Instant};
use protocol::discovery::{HealthChecker, Subscriber};

/// By slot of a service: the instance that a source of discovery names there.
pub(super) type Listing = Box<[Option<InstanceId>]>;

/// The listing of the instances of a service that pass a test.
pub(super) fn listing(core: &Core, service: u32, is_listed: impl Fn(SlotId) -> bool) -> Listing {
    let slots = core.instances_of(service);
    slots
        .map(|slot| is_listed(slot).then(|| core.instances[slot].id))
        .collect()
}

/// A caller's view of a service.
#[derive(Debug)]
pub(super) struct View {
    pub(super) address: Address,
    pub(super) service: u32,
    /// For its draws.
    pub(super) number: u64,
    /// The peers that use it.
    pub(super) peers: PeersId,
    pub(super) source: ViewSource,
    /// Only with `preset: eureka`.
    pub(super) balancer_cache: Option<BalancerCache>,
    /// Only for a gRPC client with `dns`.
    pub(super) resolver: Option<Resolver>,
    /// By instance of the service: whether the caller considers it alive.
    pub(super) known: Box<[bool]>,
    /// The number of instances that was last reported as left out.
    pub(super) left_out: u32,
    /// With a smaller share of them, it uses all instances.
    pub(super) panic_threshold: f64,
    /// The first operation of the endpoint that its health checks run.
    pub(super) check_entry: Option<u32>,
    /// By instance: when it went down while this caller knew it, if the caller has not noticed yet.
    pub(super) undetected: Box<[Option<Instant>]>,
    /// Only with a `preset`.
    pub(super) unnoticed: Unnoticed,
}

/// The source of a view.
#[derive(Debug)]
pub(super) enum ViewSource {
    /// By instance.
    Checks(Box<[HealthChecker]>),
    /// The list of one of these registries (the first one, and their number).
    Leases {
        subscriber: Subscriber,
        hosts: (u32, u32),
    },
    /// The caller's membership in the group, by the number of the member.
    Gossip(u32),
    /// By instance: the last change that the caller knows, and the state since then.
    Endpoints(Box<[(u32, EndpointState)]>),
    /// A blocking query for the instances that pass their checks in Consul.
    Catalog(Watch),
    /// The answer for a name, which is kept for this time.
    Dns { ttl: Duration },
}

impl View {
    pub(super) fn has_preset(&self) -> bool {
        self.balancer_cache.is_some() || matches!(self.source, ViewSource::Catalog(_))
    }

    pub(super) fn has_dns(&self) -> bool {
        matches!(self.source, ViewSource::Dns { .. })
    }

    /// Replaces the time at which an instance went down unnoticed, and returns the old one.
    fn set_undetected(
        &mut self,
        core: &mut Core,
        local: usize,
        new: Option<Instant>,
    ) -> Option<Instant> {
        let old = std::mem::replace(&mut self.undetected[local], new);
        for (since, is_listed) in [(old, false), (new, true)] {
            if let Some(since) = since {
                let fact = DiscoveryFact::DeadListed { since, is_listed };
                core.reporter.discovery(self.service as usize, fact);
            }
        }
        old
    }

    /// Reports how many instances the caller leaves out, with those that do not exist and that it has not seen go.
    pub(super) fn report(&mut self, core: &mut Core) {
        let is_left_out = |&(at, id): &(usize, SlotId)| {
            !self.known[at] || core.instances[id].is_standby && self.undetected[at].is_none()
        };
        let all = core.instances_of(self.service).enumerate();
        let after = all.filter(is_left_out).count() as u32;
        let before = std::mem::replace(&mut self.left_out, after);
        if before != after {
            let fact = DiscoveryFact::LeftOut { before, after };
            core.reporter.discovery(self.service as usize, fact);
        }
    }
}

impl ServiceDiscovery {
    /// A caller knows these instances, and no others. It adds the new ones first, so that it is never without any.
    pub(super) fn use_listing(
        &mut self,
        core: &mut Core,
        view_id: u32,
        listing: &[Option<InstanceId>],
    ) {
        for &instance in listing.iter().flatten() {
            self.add_instance(core, view_id, instance);
        }
        for (local, _) in (0..).zip(listing).filter(|(_, it)| it.is_none()) {
            self.set_alive(core, view_id, local, false);
        }
    }

    /// A caller considers an instance alive, in place of any other in its slot.
    pub(super) fn add_instance(&mut self, core: &mut Core, view_id: u32, instance: InstanceId) {
        let (slot, peers) = (core.slot_of(instance), self.views[view_id as usize].peers);
        let local = core.instances[slot].local;
        if core.addressee(peers, slot) < instance {
            self.set_alive(core, view_id, local, false);
        }
        core.learn_address(peers, instance);
        self.set_alive(core, view_id, local, true);
    }

    /// A caller that has just started knows nothing.
    pub(super) fn clear_view(&mut self, core: &mut Core, view_id: u32) {
        let view = &mut self.views[view_id as usize];
        view.known.fill(false);
        view.report(core);
        self.update_balancer(core, view_id);
    }

    /// The views that an instance has of other services.
    pub(super) fn views_at(&self, id: SlotId) -> Vec<u32> {
        let views = (0..).zip(&self.views);
        let own = views.filter(|(_, view)| view.address == Address::Instance(id));
        own.map(|(view_id, _)| view_id).collect()
    }

    /// A caller considers an instance, by its number in the service, alive or not from now on.
    pub(super) fn set_alive(&mut self, core: &mut Core, view_id: u32, local: u32, alive: bool) {
        let view = &mut self.views[view_id as usize];
        if view.known[local as usize] == alive {
            return;
        }
        view.known[local as usize] = alive;
        view.report(core);
        let service = view.service as usize;
        let down_since = view.set_undetected(core, local as usize, None);
        if view.has_preset() {
            view.report_delay(core, local, alive);
        } else if !alive {
            let id = core.first_instances[service] + local;
            let runs = core.instances[id].has_started() && core.has_address(view.peers, id);
            if core.instances[id].terminating {
                // It has announced its stop.
            } else if view.has_dns() && runs {
                // It is a standby, or has only just come back.
            } else if runs {
                core.reporter.discovery(service, DiscoveryFact::FalseAlarm);
            } else if let Some(down_since) = down_since
                && core.peers[view.peers].hosts.is_in_rotation(local)
            {
                let after = core.now.since(down_since);
                core.reporter
                    .discovery(service, DiscoveryFact::Noticed { after });
            }
        }
        self.update_balancer(core, view_id);
    }

    /// Updates the balancer of a caller with its view.
    pub(super) fn update_balancer(&mut self, core: &mut Core, view_id: u32) {
        let view = &self.views[view_id as usize];
        let known = (0..).zip(&view.known).filter(|(_, known)| **known);
        let mut known: Vec<u32> = known.map(|(local, _)| local).collect();
        if let (ViewSource::Endpoints(known_state), true) = (&view.source, known.is_empty()) {
            // As kube-proxy does: an instance that is about to stop is better than none.
            let leaving = (0..)
                .zip(known_state)
                .filter(|(_, (_, s))| *s == EndpointState::Terminating);
            known.extend(leaving.map(|(local, _)| local));
        }
        if view.panic_threshold > 0.0 {
            // Instances that were scaled away, or never started, are no members of the service.
            let instances = core
                .instances_of(view.service)
                .map(|id| &core.instances[id]);
            let members = Vec::from_iter(instances.filter(|it| !it.is_standby).map(|it| it.local));
            let healthy = members
                .iter()
                .filter(|it| view.known[**it as usize])
                .count();
            if (healthy as f64) < view.panic_threshold * members.len() as f64 {
                known = members;
            }
        }
        let all = known.len() == view.known.len();
        core.set_discovered(view.peers, (!all).then_some(&known));
    }

    /// An instance is down: callers that know it have not noticed yet, and its own knowledge is lost.
    pub(super) fn instance_went_down(&mut self, core: &mut Core, id: SlotId) {
        let instance = &core.instances[id];
        let (service, local) = (instance.service, instance.local as usize);
        for view_id in 0..self.views.len() {
            let view = &mut self.views[view_id];
            if view.address == Address::Instance(id) {
                for other in 0..view.undetected.len() {
                    view.set_undetected(core, other, None);
                }
            }
            // Its steps at startup must not reach a standby.
            if view.address == Address::Instance(id) && !view.has_dns() {
                let changes = view.known.contains(&false);
                view.known.fill(true);
                if changes {
                    view.report(core);
                    self.update_balancer(core, view_id as u32);
                }
                continue;
            }
            if view.service == service {
                let is_listed = view.known[local] && core.is_up(view.address);
                view.set_undetected(core, local, is_listed.then_some(core.now));
            }
        }
        self.update_members(core, service);
    }

    /// An instance is up: callers that have its address have nothing left to notice.
    pub(super) fn instance_came_up(&mut self, core: &mut Core, id: SlotId) {
        let (service, local) = (core.instances[id].service, core.instances[id].local);
        for view in &mut self.views {
            if view.service == service && core.has_address(view.peers, id) {
                view.set_undetected(core, local as usize, None);
            }
        }
        self.update_members(core, service);
    }

    /// A service may have gained or lost a member: its callers count them again, and check their panic thresholds.
    fn update_members(&mut self, core: &mut Core, service: u32) {
        for at in 0..self.views.len() {
            let view = &mut self.views[at];
            if view.service == service {
                view.report(core);
                if view.panic_threshold > 0.0 {
                    self.update_balancer(core, at as u32);
                }
            }
        }
    }
}
