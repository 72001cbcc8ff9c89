//! Discovery and probes: how callers learn which instances are available.

use super::{Distribution, ServiceId};
use clock::Duration;

/// How the callers of a service learn which instances are available. What they know may be out of date.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum Discovery {
    /// Callers know all instances; one that is down stays in the list.
    #[default]
    Static,
    /// Each caller instance probes each instance.
    HealthCheck(HealthCheck),
    /// Instances renew a lease at a registry, and callers fetch its list.
    Lease(Lease),
    /// Instances and callers probe each other and spread what they find (SWIM).
    Gossip(Gossip),
    /// A control plane knows which instances are ready, and tells each caller.
    Kubernetes(Kubernetes),
    /// Callers look up a name, which stands for the instances that are up, or for the primary. Open connections stay.
    Dns {
        /// The time between two lookups of a caller; 0: it knows every change at once.
        ttl: Duration,
    },
}

/// The endpoints of a Kubernetes service.
#[derive(Clone, PartialEq, Debug)]
pub struct Kubernetes {
    /// How long it takes until one caller acts on a change, drawn for each caller and each change.
    pub propagation: Distribution,
    /// The readiness probe; `None`: a running instance is always ready.
    pub readiness: Option<Probe>,
    /// How long the machine of an instance may be silent before the instance counts as lost; above 0.
    pub node_timeout: Duration,
}

/// Active health checks.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct HealthCheck {
    /// The time between two probes; above 0.
    pub interval: Duration,
    /// How long an answer may take; above 0, and at most `interval` unless callers are Envoys.
    pub timeout: Duration,
    /// The number of failures in a row after which an instance is not used, at least 1.
    pub unhealthy: u32,
    /// The number of successes in a row after which it is used again, at least 1.
    pub healthy: u32,
    /// With a smaller share of healthy instances, a caller uses all of them, 0..=1.
    pub panic_threshold: f64,
    /// The endpoint of the service that a probe runs, by its number; `None`: the instance answers at once.
    pub endpoint: Option<usize>,
}

/// The threshold of a checked model is a number.
impl Eq for HealthCheck {}

/// Leases at a registry, after Eureka.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lease {
    /// The service whose instances are the registries. Each has all leases: an instance sends its heartbeats to all of
    /// them, and a caller fetches from one, or from the next one if that does not answer. `None`: a registry that never
    /// fails, without network latency. Services with the same registry have the same `eviction`,
    /// `response_cache` and `self_preservation`.
    pub registry: Option<ServiceId>,
    /// The time between two renewals of an instance; above 0.
    pub heartbeat: Duration,
    /// The length of a lease; above `heartbeat`. A renewed lease lasts twice as long (see
    /// `protocol::discovery::Registry`).
    pub expiry: Duration,
    /// The time between two removals of expired leases; above 0.
    pub eviction: Duration,
    /// How often a registry updates the list that callers get; 0: at once.
    pub response_cache: Duration,
    /// The time between two fetches of a caller; above 0.
    pub refresh: Duration,
    /// The share of expected renewals below which no lease expires, 0..=1; with 0 leases always expire.
    pub self_preservation: f64,
}

/// Gossip, after SWIM.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Gossip {
    /// The time between two probes of a member; above 0.
    pub probe_interval: Duration,
    /// How long a direct answer may take; above 0, below `probe_interval`.
    pub probe_timeout: Duration,
    /// The number of others that are then asked to probe, at least 1.
    pub indirect_probes: u32,
    /// How long a suspected member has to refute the suspicion before it is declared down, above 0; `None`: as
    /// memberlist, by
    /// the size of the
    /// group.
    pub suspect_for: Option<Duration>,
}

/// Periodic checks of an instance by its own machine, as Kubernetes' kubelet makes them. They use no network.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Probe {
    /// The time between two probes; above 0.
    pub interval: Duration,
    /// How long an answer may take; above 0, at most `interval`.
    pub timeout: Duration,
    /// The number of failures in a row after which the probe counts as failed, at least 1.
    pub failures: u32,
    /// The endpoint of the service that a probe runs, by its number; `None`: the instance answers at once unless
    /// it is paused.
    pub endpoint: Option<usize>,
}
