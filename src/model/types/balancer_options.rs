//! What callers know about each instance when they are an Envoy or a gRPC client.

use clock::Duration;

/// The settings of a `balancer` that [`Service`](super::Service) has no field for.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct BalancerOptions {
    /// The software that balances.
    pub preset: Option<BalancerPreset>,
    /// The weights of `least_requests`, repeated when there are more instances; empty without.
    pub weights: Vec<u32>,
}

/// The software that keeps the list of usable instances in each caller.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum BalancerPreset {
    /// A cluster of Envoy.
    Envoy {
        /// A change of health within this time after the last one waits for as long.
        merge_window: Duration,
    },
    /// A channel of gRPC, or another client that uses only the instances to which it has a connection.
    Grpc(GrpcChannel),
}

/// How a gRPC client connects to instances.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct GrpcChannel {
    /// Which instances it connects to.
    pub connects_to: ConnectsTo,
    /// Whether calls wait while all connections have failed.
    pub wait_for_ready: bool,
    /// The pause after the first failed attempt to connect; above 0.
    pub initial_backoff: Duration,
    /// The longest pause; at least the first.
    pub max_backoff: Duration,
    /// Without it, a connection to an unresponsive instance stays open.
    pub keepalive: Option<Keepalive>,
    /// The least time between two lookups of a name, of which each follows a failed connection. Without it, the client
    /// follows the name as others do.
    pub resolution_interval: Option<Duration>,
}

/// The instances to which a gRPC client keeps a connection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConnectsTo {
    /// All that it knows.
    All,
    /// The first that accepts one.
    First,
    /// The same, in an order that is drawn for each caller.
    FirstOfShuffled,
}

/// Pings on a connection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Keepalive {
    /// A ping is sent when nothing has been read for this time; above 0.
    pub time: Duration,
    /// The connection is closed when nothing is read for this time after a ping; above 0.
    pub timeout: Duration,
}

impl BalancerOptions {
    /// Whether callers are Envoys.
    pub fn is_envoy(&self) -> bool {
        matches!(self.preset, Some(BalancerPreset::Envoy { .. }))
    }

    /// The settings of callers that are gRPC clients.
    pub fn grpc(&self) -> Option<GrpcChannel> {
        match self.preset {
            Some(BalancerPreset::Grpc(channel)) => Some(channel),
            _ => None,
        }
    }
}
