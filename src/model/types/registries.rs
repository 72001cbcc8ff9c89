//! Eureka and Consul, and the services on which others depend without calling them.

use super::{Discovery, Model, ServiceId};
use crate::FailoverAgent;
use clock::Duration;

/// The `preset` of a `discovery`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum DiscoveryPreset {
    /// The other settings are those of the service's [`Discovery::Lease`].
    Eureka(Eureka),
    /// The service's [`Discovery::HealthCheck`] is only an estimate, for lints and the length of runs.
    Consul(Datacenter, ConsulCheck),
}

/// What Spring Cloud adds to leases.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Eureka {
    /// How long a caller's balancer keeps a list; 0: not at all.
    pub balancer_cache: Duration,
    /// The share of the leases that an eviction leaves, also without self-preservation.
    pub renewal_threshold: f64,
    /// The time between two renewals that the server expects of every client.
    pub expected_renewal: Duration,
    /// Whether workloads know at once which instances are up, rather than from Eureka.
    pub workloads_bypass: bool,
}

/// Consul's servers and agents, as one service uses them.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Datacenter {
    /// A service with a log; `None`: servers that always have a leader.
    pub servers: Option<ServiceId>,
    /// The service whose instance n is the agent of instance n; `None`: agents fail only with their machines.
    pub agents: Option<ServiceId>,
    /// The time between two probes of an agent, each of another one.
    pub probe_interval: Duration,
    /// The time between two rounds in which an agent passes news on.
    pub gossip_interval: Duration,
    /// For how many probe intervals an agent is suspected, among up to ten members.
    pub suspicion_mult: u32,
    /// The number of agents and servers; `None`: one for each instance of the model.
    pub members: Option<u32>,
}

/// How an agent checks its instance.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConsulCheck {
    /// It sends requests. Each interval starts when the check before has ended.
    Http(super::HealthCheck),
    /// The instance reports to it.
    Ttl {
        /// How long a report is valid.
        ttl: Duration,
        /// The time between two reports; below `ttl`.
        heartbeat: Duration,
    },
}

/// A lock that is tied to a session of Consul.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SessionLock {
    /// Where the session is kept.
    pub datacenter: Datacenter,
    /// The holder renews the session after half of this time, and the servers end it after twice this time.
    pub ttl: Duration,
    /// How long the lock cannot be acquired after its session has ended.
    pub lock_delay: Duration,
}

/// The settings of Eureka, if that is the `preset` of the `discovery` of a service.
pub fn eureka(model: &Model, service: ServiceId) -> Option<Eureka> {
    match model.services[service].discovery_preset? {
        DiscoveryPreset::Eureka(eureka) => Some(eureka),
        DiscoveryPreset::Consul(..) => None,
    }
}

/// How long the balancers of a service's callers keep a list that discovery has replaced.
pub fn balancer_cache(model: &Model, service: ServiceId) -> Duration {
    eureka(model, service).map_or(Duration::ZERO, |eureka| eureka.balancer_cache)
}

/// The clients that Spring's server expects beyond those that it has. It starts to count at 1 unless it finds a list to
/// copy, for which it waits only if it is a client itself (`InstanceRegistry` of Spring Cloud Netflix 4.3.0).
pub fn phantom_clients(model: &Model, registry: Option<ServiceId>) -> u32 {
    u32::from(registry.is_none_or(|registry| eureka(model, registry).is_none()))
}

/// The services on whose instances others depend without a call: registries, brokers and voters.
pub fn infrastructure_services(model: &Model) -> impl Iterator<Item = ServiceId> {
    let brokers = model.queues.iter().filter_map(|queue| queue.broker);
    let voters =
        (0..model.services.len()).filter_map(|service| model.services[service].failover_voters());
    registries(model).chain(brokers).chain(voters)
}

/// Includes Consul's servers and agents.
fn registries(model: &Model) -> impl Iterator<Item = ServiceId> {
    (0..model.services.len()).flat_map(|service| {
        let used = match (
            model.services[service].discovery_preset,
            model.services[service].failover_agent(),
        ) {
            (Some(DiscoveryPreset::Consul(datacenter, _)), _)
            | (_, Some(FailoverAgent::Consul(SessionLock { datacenter, .. }))) => {
                [datacenter.servers, datacenter.agents]
            }
            _ => match model.services[service].discovery {
                Discovery::Lease(lease) => [lease.registry, None],
                _ => [None, None],
            },
        };
        used.into_iter().flatten()
    })
}
