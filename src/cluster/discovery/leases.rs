//! Leases: instances renew them, registries keep them, and callers fetch the list. A registry runs at an
//! instance of another service, which may crash and lose its leases. Or it is an ideal one, which has no
//! location, never fails, and answers at the same instant.

use super::cache::ResponseCache;
use super::view::{Listing, ViewSource, listing};
use super::{Message, ServiceDiscovery, TimerKind, purpose};
use crate::core::{Address, Core, InstanceId, Reach, SlotId};
use crate::facts::DiscoveryFact;
use clock::{Duration, Instant};
use engine::{Bits, Keyed};
use model::Eureka;
use protocol::discovery::{
    LeaseAction, LeaseConfig, LeaseHolder, Registry, RegistryConfig, Subscriber, SubscriberAction,
    SubscriberConfig, SubscriberTimer,
};

/// The state of one registry.
#[derive(Debug)]
pub(super) struct RegistryHost {
    /// The instance at which it runs; `None`: the ideal registry.
    pub(super) at: Option<SlotId>,
    /// For its draws.
    pub(super) number: u64,
    pub(super) config: RegistryConfig,
    /// `None` while that instance is down.
    pub(super) registry: Option<Registry>,
    /// With `preset: eureka`: its settings, and the clients that it expects beyond its leases.
    pub(super) spring: Option<(Eureka, u32)>,
    pub(super) evictions: u64,
    pub(super) cache: ResponseCache,
}

impl RegistryHost {
    /// The owner of its timers. The ideal registry has no location, so its owner is always up.
    pub(super) fn owner(&self) -> Address {
        self.at.map_or(Address::Clients(0), Address::Instance)
    }
}

/// An instance as the client of one registry.
#[derive(Debug)]
pub(super) struct LeaseClient {
    pub(super) instance: SlotId,
    pub(super) service: u32,
    /// For its draws.
    pub(super) number: u64,
    pub(super) host: u32,
    pub(super) terms: LeaseConfig,
    pub(super) machine: LeaseHolder,
}

/// Separates the fetch numbers of a caller from those before its restart.
const INCARNATION_SHIFT: u32 = 32;

impl ServiceDiscovery {
    /// A registry is down, and loses its leases.
    pub(super) fn stop_registries(&mut self, id: SlotId) {
        for host in self.hosts.iter_mut().filter(|host| host.at == Some(id)) {
            host.registry = None;
        }
    }

    pub(super) fn start_leases(&mut self, core: &mut Core) {
        let now = Instant::ZERO;
        for number in 0..self.hosts.len() as u32 {
            let host = &self.hosts[number as usize];
            let first = self.jitter(purpose::EVICTION, host.number, host.config.eviction);
            self.start_registry(core, number, first, true);
        }
        for client_id in 0..self.lease_clients.len() as u32 {
            let LeaseClient {
                host,
                instance,
                number,
                terms,
                ..
            } = self.lease_clients[client_id as usize];
            // An instance on standby has not registered.
            if core.instances[instance].is_up()
                && let Some(registry) = &mut self.hosts[host as usize].registry
            {
                registry.register(now, core.instances[instance].id.into(), terms);
            }
            let delay = self.jitter(purpose::HEARTBEAT, number, terms.heartbeat);
            let mut actions = Vec::new();
            let machine = &self.lease_clients[client_id as usize].machine;
            machine.go_on(now, delay, &mut actions);
            self.apply_lease_actions(core, client_id, actions);
        }
        let of_spring = self.hosts.iter_mut().filter(|host| host.spring.is_some());
        for registry in of_spring.filter_map(|host| host.registry.as_mut()) {
            registry.assume_renewed(now);
        }
        for view_id in 0..self.views.len() as u32 {
            let view = &self.views[view_id as usize];
            let ViewSource::Leases { subscriber, .. } = &view.source else {
                continue;
            };
            let first = self.jitter(purpose::FETCH, view.number, subscriber.config().refresh);
            let running = listing(core, view.service, |slot| core.instances[slot].is_up());
            self.start_fetching(core, view_id, first);
            self.take_first_list(core, view_id, running);
        }
    }

    fn start_fetching(&mut self, core: &mut Core, view_id: u32, first: Duration) {
        let mut actions = Vec::new();
        if let ViewSource::Leases { subscriber, .. } = &mut self.views[view_id as usize].source {
            subscriber.start(core.now, first, &mut actions);
        }
        self.apply_fetch_actions(core, view_id, actions);
    }

    /// A registry starts, without leases.
    fn start_registry(&mut self, core: &mut Core, number: u32, first: Duration, is_old: bool) {
        let host = &mut self.hosts[number as usize];
        let registry = Registry::new(host.config, core.now, first)
            .expect("a model states a share, and a period above 0");
        let registry = match host.spring {
            // Spring's server serves its list at once, even an empty one.
            Some((eureka, more)) => registry.settled().expecting(
                eureka.expected_renewal,
                more,
                eureka.renewal_threshold,
            ),
            None if is_old => registry.settled(),
            None => registry,
        };
        let due = registry.due();
        host.registry = Some(registry);
        self.set_eviction(core, due, number);
        self.start_cache(core, number);
    }

    fn set_eviction(&mut self, core: &mut Core, due: Instant, host: u32) {
        let owner = self.hosts[host as usize].owner();
        self.set_timer(core, due, owner, TimerKind::Evict { host });
    }

    pub(super) fn on_eviction_timer(&mut self, core: &mut Core, number: u32) {
        let key = Keyed::child(self.key, purpose::VICTIMS);
        let host = &mut self.hosts[number as usize];
        let Some(registry) = &mut host.registry else {
            return;
        };
        host.evictions += 1;
        let mut bits = Keyed::new(Keyed::child(Keyed::child(key, host.number), host.evictions));
        registry.evict(core.now, &mut || bits.next_u64(), &mut Vec::new());
        let due = registry.due();
        self.set_eviction(core, due, number);
    }

    /// The registries at an instance that restarts start again.
    pub(super) fn start_registries(&mut self, core: &mut Core, id: SlotId) {
        for number in 0..self.hosts.len() as u32 {
            let host = &self.hosts[number as usize];
            if host.at == Some(id) {
                let first = host.config.eviction;
                self.start_registry(core, number, first, false);
                self.copy_from_peer(core, number);
            }
        }
    }

    /// An instance that restarts requests its leases.
    pub(super) fn restart_leases(&mut self, core: &mut Core, id: SlotId) {
        for client_id in 0..self.lease_clients.len() as u32 {
            let entry = &self.lease_clients[client_id as usize];
            if entry.instance == id {
                let mut actions = Vec::new();
                entry.machine.start(core.now, &mut actions);
                self.apply_lease_actions(core, client_id, actions);
            }
        }
    }

    /// A caller that restarts gets its lists while it starts, if a registry responds. Otherwise it knows no instance.
    pub(super) fn restart_fetching(&mut self, core: &mut Core, id: SlotId) {
        let first_number = u64::from(self.incarnations[id.index()]) << INCARNATION_SHIFT;
        for view_id in self.views_at(id) {
            let view = &mut self.views[view_id as usize];
            let ViewSource::Leases { subscriber, hosts } = &mut view.source else {
                continue;
            };
            let (config, hosts) = (subscriber.config(), hosts.0..hosts.0 + hosts.1);
            *subscriber = Subscriber::new(config, first_number)
                .expect("this configuration was accepted before");
            if let Some(cache) = &mut view.balancer_cache {
                cache.is_filled = false;
            }
            let (caller, service) = (view.address, view.service);
            self.clear_view(core, view_id);
            let list = hosts.into_iter().find_map(|host| {
                let responds = |at| core.reach(caller, at, config.timeout) == Reach::Responds;
                let is_reached = self.hosts[host as usize].at.is_none_or(responds);
                is_reached.then(|| self.list(core, host, service))?
            });
            if let Some(list) = list {
                self.take_list(core, view_id, &list);
            }
            self.start_fetching(core, view_id, Duration::ZERO);
        }
    }

    pub(super) fn on_heartbeat_timer(&mut self, core: &mut Core, client_id: u32) {
        if core.instances[self.lease_clients[client_id as usize].instance].terminating {
            return;
        }
        let mut actions = Vec::new();
        let machine = &self.lease_clients[client_id as usize].machine;
        machine.on_timer(core.now, &mut actions);
        self.apply_lease_actions(core, client_id, actions);
    }

    fn apply_lease_actions(&mut self, core: &mut Core, client_id: u32, actions: Vec<LeaseAction>) {
        let instance = self.lease_clients[client_id as usize].instance;
        for action in actions {
            let message = match action {
                LeaseAction::Register => Message::Register(client_id, core.instances[instance].id),
                LeaseAction::Renew => Message::Renew(client_id, core.instances[instance].id),
                LeaseAction::SetTimer(at) => {
                    self.set_timer(
                        core,
                        at,
                        Address::Instance(instance),
                        TimerKind::Heartbeat { client_id },
                    );
                    continue;
                }
            };
            self.send_to_registry(core, client_id, message);
        }
    }

    /// An instance sends a message to its registry. The ideal one gets it at once.
    pub(super) fn send_to_registry(&mut self, core: &mut Core, client_id: u32, message: Message) {
        let client = &self.lease_clients[client_id as usize];
        let (from, service) = (Address::Instance(client.instance), client.service);
        match self.hosts[client.host as usize].at {
            Some(id) if core.instances[id].is_standby => {}
            Some(id) => self.send(core, service, (from, Address::Instance(id)), message),
            None => {
                core.reporter
                    .discovery(service as usize, DiscoveryFact::Message);
                self.message(core, (from, Address::Nowhere), message);
            }
        }
    }

    pub(super) fn on_register(&mut self, core: &mut Core, client_id: u32, holder: InstanceId) {
        let client = &self.lease_clients[client_id as usize];
        if let Some(registry) = &mut self.hosts[client.host as usize].registry {
            registry.register(core.now, holder.into(), client.terms);
        }
    }

    pub(super) fn on_renew(&mut self, core: &mut Core, client_id: u32, holder: InstanceId) {
        let client = &self.lease_clients[client_id as usize];
        let (instance, service) = (client.instance, client.service);
        let host = &mut self.hosts[client.host as usize];
        let Some(registry) = &mut host.registry else {
            return;
        };
        if registry.renew(core.now, holder.into()) {
            return;
        }
        match host.at {
            Some(id) => {
                let route = (Address::Instance(id), Address::Instance(instance));
                self.send(core, service, route, Message::UnknownLease(client_id));
            }
            None => self.on_unknown_lease(core, client_id),
        }
    }

    pub(super) fn on_unknown_lease(&mut self, core: &mut Core, client_id: u32) {
        if core.instances[self.lease_clients[client_id as usize].instance].terminating {
            return;
        }
        let mut actions = Vec::new();
        let machine = &self.lease_clients[client_id as usize].machine;
        machine.on_unknown(&mut actions);
        self.apply_lease_actions(core, client_id, actions);
    }

    pub(super) fn on_fetch_timer(&mut self, core: &mut Core, view_id: u32, timer: SubscriberTimer) {
        let mut actions = Vec::new();
        if let ViewSource::Leases { subscriber, .. } = &mut self.views[view_id as usize].source {
            subscriber.on_timer(core.now, timer, &mut actions);
        }
        self.apply_fetch_actions(core, view_id, actions);
    }

    fn apply_fetch_actions(
        &mut self,
        core: &mut Core,
        view_id: u32,
        actions: Vec<SubscriberAction>,
    ) {
        let view = &self.views[view_id as usize];
        let (address, service) = (view.address, view.service);
        let ViewSource::Leases { hosts, .. } = view.source else {
            return;
        };
        for action in actions {
            match action {
                SubscriberAction::SetTimer(timer, at) => {
                    self.set_timer(core, at, address, TimerKind::Fetch { view_id, timer });
                }
                SubscriberAction::Fetch { registry, number } => {
                    let host = hosts.0 + registry;
                    match self.hosts[host as usize].at {
                        Some(id) if core.instances[id].is_standby => {
                            self.on_no_list(core, view_id, number)
                        }
                        Some(id) => {
                            let message = Message::Fetch { view_id, number };
                            let route = (address, Address::Instance(id));
                            self.send(core, service, route, message);
                        }
                        None => {
                            core.reporter
                                .discovery(service as usize, DiscoveryFact::Message);
                            if let Some(list) = self.list(core, host, service) {
                                self.on_list(core, view_id, number, &list);
                            }
                        }
                    }
                }
            }
        }
    }

    /// The instances of a service that a caller gets from a registry, the newest of each slot; `None` while it serves no
    /// list.
    fn list(&mut self, core: &Core, host: u32, service: u32) -> Option<Listing> {
        let RegistryHost {
            registry, cache, ..
        } = &mut self.hosts[host as usize];
        let registry = registry.as_ref()?;
        if !registry.serves_list(core.now) {
            return None;
        }
        let mut list = listing(core, service, |_| false);
        for instance in cache.instances(registry).into_iter().map(InstanceId::from) {
            let slot = &core.instances[core.slot_of(instance)];
            if slot.service == service {
                list[slot.local as usize] = Some(instance);
            }
        }
        Some(list)
    }

    pub(super) fn on_fetch(&mut self, core: &mut Core, at: Address, view_id: u32, number: u64) {
        let view = &self.views[view_id as usize];
        let (caller, service) = (view.address, view.service);
        let ViewSource::Leases { hosts, .. } = view.source else {
            return;
        };
        let mut matching = hosts.0..hosts.0 + hosts.1;
        let here = |host: &u32| {
            let at_instance = self.hosts[*host as usize].at;
            at_instance.map(Address::Instance) == Some(at)
        };
        let Some(host) = matching.find(here) else {
            return;
        };
        let message = match self.list(core, host, service) {
            Some(instances) => Message::List {
                view_id,
                number,
                instances,
            },
            None => Message::NoList { view_id, number },
        };
        self.send(core, service, (at, caller), message);
    }

    pub(super) fn on_list(&mut self, core: &mut Core, view_id: u32, number: u64, list: &Listing) {
        let view = &mut self.views[view_id as usize];
        let ViewSource::Leases { subscriber, .. } = &mut view.source else {
            return;
        };
        if subscriber.on_list(number) {
            self.take_list(core, view_id, list);
        }
    }

    pub(super) fn on_no_list(&mut self, core: &mut Core, view_id: u32, number: u64) {
        let mut actions = Vec::new();
        if let ViewSource::Leases { subscriber, .. } = &mut self.views[view_id as usize].source {
            subscriber.on_failed(core.now, number, &mut actions);
        }
        self.apply_fetch_actions(core, view_id, actions);
    }
}

/// The settings for fetches: Eureka's client waits five seconds for a connection.
pub(super) fn subscriber_config(refresh: Duration, registries: u32) -> SubscriberConfig {
    SubscriberConfig {
        refresh,
        timeout: Duration::from_secs(5).min(refresh),
        registries,
    }
}
