//! Creates the views, registries and groups of a model.

use super::Directory;
use super::cache::ResponseCache;
use super::endpoints::Endpoints;
use super::gossip::Member;
use super::leases::{Holder, RegistryHost, fetching};
use super::view::{Source, Watch};
use crate::core::Core;
use crate::core::id::{InstanceId, PeersId};
use crate::core::messages::Address;
use clock::{Duration, Instant};
use engine::stream_key;
use model::{Discovery, Gossip, Lease, Model, ServiceId};
use protocol::discovery::{
    GossipConfig, HealthCheckConfig, HealthChecker, LeaseHolder, RegistryConfig, Subscriber, Terms,
};

/// How long a registry that starts empty serves no list, in heartbeats: five minutes in Eureka, whose heartbeat
/// is 30 s.
const SILENT_HEARTBEATS: u64 = 10;

/// What the views are created from.
struct Plan<'a> {
    model: &'a Model,
    core: &'a Core,
}

impl Directory {
    /// The initial views of all callers, and their state machines.
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let plan = &Plan { model, core };
        let services = &plan.model.services;
        let mut directory = Self {
            key: stream_key(seed, replication, "services", "discovery"),
            watchers: vec![0; services.len()],
            ..Self::default()
        };
        let is_static = |s: usize| services[s].discovery == Discovery::Static;
        if (0..services.len()).all(is_static) {
            return directory;
        }
        let instances: u32 = (0..services.len()).map(|s| plan.model.slots(s)).sum();
        directory.down_since = vec![Instant::NEVER; instances as usize];
        directory.lives = vec![0; instances as usize];
        for (service, callers) in callers(plan).into_iter().enumerate() {
            match &services[service].discovery {
                Discovery::Static => continue,
                Discovery::HealthCheck(check) => {
                    let config = HealthCheckConfig {
                        interval: check.interval,
                        timeout: check.timeout,
                        unhealthy: check.unhealthy,
                        healthy: check.healthy,
                    };
                    let checker = HealthChecker::new(config, 0).expect("a model's check is sound");
                    let checkers = vec![checker.assured(); plan.model.slots(service) as usize];
                    for caller in &callers {
                        let source = Source::Checks(checkers.clone().into());
                        directory.watch(plan, service, *caller, source);
                    }
                }
                Discovery::Lease(lease) => directory.lease(plan, service, lease, &callers),
                Discovery::Gossip(gossip) => directory.group(plan, service, gossip, &callers),
                Discovery::Kubernetes(kubernetes) => {
                    let endpoints = Endpoints::new(service, plan.model.slots(service), kubernetes);
                    for caller in &callers {
                        directory.watch(plan, service, *caller, endpoints.known_to_all());
                    }
                    directory.endpoints.push(endpoints);
                }
            }
            directory.watchers[service] = callers.len() as u32;
        }
        directory
    }

    fn watch(&mut self, plan: &Plan<'_>, service: usize, caller: Caller, source: Source) -> u32 {
        let instances = plan.model.slots(service) as usize;
        self.watches.push(Watch {
            address: caller.address,
            service: service as u32,
            peers: caller.peers,
            source,
            known: vec![true; instances].into(),
            overlooked: vec![false; instances].into(),
        });
        self.watches.len() as u32 - 1
    }

    fn lease(&mut self, plan: &Plan<'_>, service: usize, lease: &Lease, callers: &[Caller]) {
        let hosts = self.registries_of(plan, lease);
        let terms = Terms {
            heartbeat: lease.heartbeat,
            expiry: lease.expiry,
        };
        for local in 0..plan.model.slots(service) {
            for host in hosts.0..hosts.0 + hosts.1 {
                self.holders.push(Holder {
                    instance: plan.core.first_instances[service] + local,
                    service: service as u32,
                    host,
                    terms,
                    machine: LeaseHolder::new(lease.heartbeat).expect("a model's is above 0"),
                });
            }
        }
        let config = fetching(lease.refresh, hosts.1);
        for caller in callers {
            let subscriber = Subscriber::new(config, 0).expect("a model's refresh is above 0");
            let source = Source::Leases { subscriber, hosts };
            self.watch(plan, service, *caller, source);
        }
    }

    /// The registries of a service: the first one, and their number. They are created when they are first
    /// needed.
    fn registries_of(&mut self, plan: &Plan<'_>, lease: &Lease) -> (u32, u32) {
        let first_at = |s: ServiceId| Some(plan.core.first_instances[s]);
        let (first_at, count) = match lease.registry {
            None => (None, 1),
            Some(s) => (first_at(s), plan.model.slots(s)),
        };
        let known = self.hosts.iter().position(|host| host.at == first_at);
        let first = known.unwrap_or(self.hosts.len()) as u32;
        if known.is_none() {
            let config = RegistryConfig {
                self_preservation: lease.self_preservation,
                eviction: lease.eviction,
                silence: Duration::ZERO,
            };
            for number in 0..count {
                self.hosts.push(RegistryHost {
                    at: first_at.map(|first| first + number),
                    config,
                    registry: None,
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

    fn group(&mut self, plan: &Plan<'_>, service: usize, gossip: &Gossip, callers: &[Caller]) {
        let instances = plan.model.slots(service);
        let first_instance = plan.core.first_instances[service];
        let mut addresses: Vec<Address> = (0..instances)
            .map(|local| Address::Instance(first_instance + local))
            .collect();
        // An instance that calls its own service is a member only once.
        let others = callers.iter().map(|caller| caller.address);
        let others = others.filter(|address| !addresses.contains(address));
        addresses.extend(others.collect::<Vec<_>>());
        let members = addresses.len() as u32;
        let suspicion = || GossipConfig::suspicion_timeout(members, gossip.probe_interval);
        let config = GossipConfig {
            probe_interval: gossip.probe_interval,
            probe_timeout: gossip.probe_timeout,
            indirect_probes: gossip.indirect_probes,
            suspect_for: gossip.suspect_for.unwrap_or_else(suspicion),
            members,
        };
        let group = (self.members.len() as u32, members);
        for (number, address) in (group.0..).zip(addresses) {
            let caller = callers.iter().find(|caller| caller.address == address);
            let watch =
                caller.map(|caller| self.watch(plan, service, *caller, Source::Gossip(number)));
            self.members.push(Member {
                address,
                service: service as u32,
                group,
                config,
                machine: None,
                has_joined: false,
                watch,
            });
        }
    }
}

#[derive(Clone, Copy)]
struct Caller {
    address: Address,
    peers: PeersId,
}

/// By service: its callers.
fn callers(plan: &Plan<'_>) -> Vec<Vec<Caller>> {
    let mut callers = vec![Vec::new(); plan.model.services.len()];
    for workload in 0..plan.model.workloads.len() {
        let channels = plan.core.sites[(workload as u32).into()].channels;
        let peers = plan.core.channels[channels].peers;
        let service = plan.core.peers[peers].service as usize;
        let address = Address::Clients(workload as u32);
        callers[service].push(Caller { address, peers });
    }
    for (id, peers) in plan.core.peers.entries() {
        let caller = peers.caller();
        if caller != InstanceId::NONE {
            callers[peers.service as usize].push(Caller {
                address: Address::Instance(caller),
                peers: id,
            });
        }
    }
    callers
}
