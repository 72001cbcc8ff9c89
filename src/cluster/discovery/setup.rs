//! Creates the views, registries and groups of a model.

use super::ServiceDiscovery;
use super::cache::ResponseCache;
use super::consul::{Consul, Watch};
use super::dns::Resolver;
use super::endpoints::Endpoints;
use super::eureka::BalancerCache;
use super::gossip::GossipMember;
use super::leases::{LeaseClient, RegistryHost, Renewals, plain_subscriber};
use super::peers::EurekaClient;
use super::view::{View, ViewSource};
use crate::core::{Address, Caller, Core, DrawNumbers};
use clock::{Duration, Instant};
use engine::stream_key;
use model::{Discovery, Gossip, Lease, Model, eureka, phantom_clients};
use protocol::discovery::{
    GossipConfig, HealthCheckConfig, HealthChecker, LeaseConfig, LeaseHolder, RegistryConfig,
};

/// How long a registry that starts empty serves no list, in heartbeats: five minutes in Eureka, whose heartbeat
/// is 30 s.
const SILENT_HEARTBEATS: u64 = 10;

impl ServiceDiscovery {
    /// The initial views of all callers, and their state machines.
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let services = &model.services;
        let mut discovery = Self {
            key: stream_key(seed, replication, "services", "discovery"),
            watchers: vec![0; services.len()],
            ..Self::default()
        };
        let is_static = |s: usize| services[s].discovery == Discovery::Static;
        if (0..services.len()).all(is_static) {
            return discovery;
        }

        discovery.incarnations = vec![0; core.instances.len()];
        for (service, callers) in core.callers().into_iter().enumerate() {
            if let Some(consul) = Consul::new(model, core, service, discovery.key) {
                discovery.consul.insert(service as u32, consul);
            }
            match &services[service].discovery {
                Discovery::Static => continue,
                Discovery::HealthCheck(_) if model.services[service].discovery_preset.is_some() => {
                    for caller in &callers {
                        discovery.add_view(
                            core,
                            service,
                            *caller,
                            ViewSource::Catalog(Watch::default()),
                        );
                    }
                }
                Discovery::HealthCheck(check) => {
                    let config = HealthCheckConfig {
                        interval: check.interval,
                        timeout: check.timeout,
                        unhealthy: check.unhealthy,
                        healthy: check.healthy,
                    };
                    let is_envoy = model.services[service].balancing.is_envoy();
                    let checker = if is_envoy {
                        HealthChecker::envoy(config, 0)
                    } else {
                        HealthChecker::new(config, 0)
                    };
                    let checker = checker.expect("a model's check is sound");
                    let checkers =
                        vec![checker.assured(); core.services[service].instances as usize];
                    for caller in &callers {
                        let source = ViewSource::Checks(checkers.clone().into());
                        let view = discovery.add_view(core, service, *caller, source);
                        let view = &mut discovery.views[view as usize];
                        // An Envoy counts ejections, too.
                        view.panic_threshold = if is_envoy { 0.0 } else { check.panic_threshold };
                        view.check_entry = check.endpoint.map(|e| core.program.entries[service][e]);
                    }
                }
                Discovery::Dns { ttl } => {
                    let channel = model.services[service].balancing.grpc();
                    let interval = channel.and_then(|it| it.resolution_interval);
                    for caller in &callers {
                        let source = ViewSource::Dns { ttl: *ttl };
                        let view = discovery.add_view(core, service, *caller, source);
                        discovery.views[view as usize].resolver = interval.map(Resolver::new);
                    }
                    discovery.names.insert(service as u32, Box::default());
                }
                Discovery::Lease(lease) => {
                    discovery.add_leases(model, core, service, lease, &callers)
                }
                Discovery::Gossip(gossip) => {
                    discovery.add_gossip_group(core, service, gossip, &callers)
                }
                Discovery::Kubernetes(kubernetes) => {
                    let endpoints = Endpoints::new(core, service as u32, kubernetes);
                    for caller in &callers {
                        discovery.add_view(core, service, *caller, endpoints.current_view());
                    }
                    discovery.endpoints.push(endpoints);
                }
            }
            discovery.watchers[service] = callers.len() as u32;
        }
        discovery.number_draws(core);
        discovery
    }

    fn number_draws(&mut self, core: &Core) {
        let owner = |address| match address {
            Address::Instance(id) => Some(&core.instances[id]),
            Address::Clients(_) | Address::Nowhere => None,
        };
        let [mut views, mut clients, mut hosts, mut members]: [DrawNumbers; 4] = Default::default();
        for host in &mut self.hosts {
            host.number = hosts.next(owner(host.address), 0);
        }
        for view in &mut self.views {
            view.number = views.next(owner(view.address), view.service.into());
        }
        for client in &mut self.lease_clients {
            let (own, host) = (
                &core.instances[client.instance],
                &self.hosts[client.host as usize],
            );
            client.number = match owner(host.address).filter(|it| it.is_spare) {
                Some(spare) => clients.next(Some(spare), own.place_key()),
                None => clients.next(Some(own), host.number),
            };
        }
        for member in &mut self.members {
            member.number = members.next(owner(member.address), member.service.into());
        }
    }

    fn add_view(&mut self, core: &Core, service: usize, caller: Caller, source: ViewSource) -> u32 {
        let instances = core.services[service].instances as usize;
        self.views.push(View {
            address: caller.address,
            service: service as u32,
            number: 0,
            peers: caller.peers,
            source,
            balancer_cache: None,
            resolver: None,
            unnoticed: Default::default(),
            known: vec![true; instances].into(),
            left_out: 0,
            panic_threshold: 0.0,
            check_entry: None,
            undetected: vec![None; instances].into(),
        });
        self.views.len() as u32 - 1
    }

    fn add_leases(
        &mut self,
        model: &Model,
        core: &Core,
        service: usize,
        lease: &Lease,
        callers: &[Caller],
    ) {
        let hosts = self.registries_of(core, lease);
        let eureka = eureka(model, service);
        for host in &mut self.hosts[hosts.0 as usize..][..hosts.1 as usize] {
            host.spring = eureka.map(|eureka| (eureka, phantom_clients(model, lease.registry)));
        }
        let terms = LeaseConfig {
            heartbeat: lease.heartbeat,
            expiry: lease.expiry,
        };
        for local in 0..core.services[service].instances {
            let instance = core.first_instances[service] + local;
            // Eureka's servers pass on what one of them learns.
            let told = if eureka.is_some() { 1 } else { hosts.1 };
            for host in hosts.0..hosts.0 + told {
                let machine = if eureka.is_some() {
                    let from = Address::Instance(instance);
                    let task = self.eureka_task(core, from, lease.heartbeat, hosts);
                    Renewals::Eureka(EurekaClient::new(task))
                } else {
                    Renewals::Plain(
                        LeaseHolder::new(lease.heartbeat).expect("a model's is above 0"),
                    )
                };
                self.lease_clients.push(LeaseClient {
                    instance,
                    service: service as u32,
                    number: 0,
                    host,
                    terms,
                    machine,
                });
            }
        }
        for caller in callers {
            if eureka.is_some_and(|eureka| eureka.workloads_bypass)
                && matches!(caller.address, Address::Clients(_))
            {
                self.add_view(
                    core,
                    service,
                    *caller,
                    ViewSource::Dns {
                        ttl: Duration::ZERO,
                    },
                );
                self.names.insert(service as u32, Box::default());
                continue;
            }
            let subscriber = match eureka {
                Some(_) => self.eureka_task(core, caller.address, lease.refresh, hosts),
                None => plain_subscriber(lease.refresh, hosts.1),
            };
            let source = ViewSource::Leases { subscriber, hosts };
            let view_id = self.add_view(core, service, *caller, source);
            self.views[view_id as usize].balancer_cache =
                eureka.map(|eureka| BalancerCache::new(eureka.balancer_cache));
        }
    }

    /// The registries of a service: the first one, and their number. They are created when they are first
    /// needed.
    fn registries_of(&mut self, core: &Core, lease: &Lease) -> (u32, u32) {
        let addresses = match lease.registry {
            None => vec![core.built_in_registry()],
            Some(service) => {
                Vec::from_iter(core.instances_of(service as u32).map(Address::Instance))
            }
        };
        let count = addresses.len() as u32;
        let known = self
            .hosts
            .iter()
            .position(|host| host.address == addresses[0]);
        let first = known.unwrap_or(self.hosts.len()) as u32;
        if known.is_none() {
            let config = RegistryConfig {
                self_preservation: lease.self_preservation,
                eviction: lease.eviction,
                silence: Duration::ZERO,
            };
            for address in addresses {
                self.hosts.push(RegistryHost {
                    address,
                    number: 0,
                    config,
                    registry: None,
                    spring: None,
                    evictions: 0,
                    cache: ResponseCache::new(lease.response_cache),
                });
            }
        }
        // All leases are renewed after the longest of the heartbeats.
        let silence = lease.heartbeat.saturating_mul(SILENT_HEARTBEATS);
        for host in &mut self.hosts[first as usize..][..count as usize] {
            host.config.silence = host.config.silence.max(silence);
        }
        (first, count)
    }

    fn add_gossip_group(
        &mut self,
        core: &Core,
        service: usize,
        gossip: &Gossip,
        callers: &[Caller],
    ) {
        let instances = core.services[service].instances;
        let first_instance = core.first_instances[service];
        let mut addresses: Vec<Address> = (0..instances)
            .map(|local| Address::Instance(first_instance + local))
            .collect();
        // An instance that calls its own service is a member only once.
        let others = callers.iter().map(|caller| caller.address);
        let others = others.filter(|address| !addresses.contains(address));
        addresses.extend(others.collect::<Vec<_>>());
        let group = (self.members.len() as u32, addresses.len() as u32);
        let members = addresses
            .iter()
            .filter(|it| core.is_up(**it))
            .count()
            .max(1) as u32;
        let suspicion = || GossipConfig::suspicion_timeout(members, gossip.probe_interval);
        let config = GossipConfig {
            probe_interval: gossip.probe_interval,
            probe_timeout: gossip.probe_timeout,
            indirect_probes: gossip.indirect_probes,
            suspect_for: gossip.suspect_for.unwrap_or_else(suspicion),
            members,
        };
        for (number, address) in (group.0..).zip(addresses) {
            let caller = callers.iter().find(|caller| caller.address == address);
            let view_id = caller
                .map(|caller| self.add_view(core, service, *caller, ViewSource::Gossip(number)));
            self.members.push(GossipMember {
                address,
                service: service as u32,
                group,
                config,
                machine: None,
                number: 0,
                instance: None,
                since: Instant::ZERO,
                has_joined: false,
                view_id,
            });
        }
    }
}
