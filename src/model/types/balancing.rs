//! How the callers of a service choose among its instances.

use super::Place;
use clock::Duration;
use policy::config::{BalancerConfig, ConnectionConfig, OutlierConfig, PriorityLevels};
use policy::custom::balancer::CustomBalancerConfig;

/// How callers choose an instance.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Balancing {
    /// The algorithm.
    pub balancer: BalancerConfig,
    /// What takes the place of `balancer`.
    pub custom: Option<CustomBalancerConfig>,
    /// The connections for which they choose it; `None`: they choose one for each request.
    pub connections: Option<ConnectionConfig>,
    /// When callers replace these connections.
    pub reconnect: Reconnect,
    /// Whether callers close their connections to an instance at which a request has timed out.
    pub closes_on_timeout: bool,
    /// How callers prefer their own zone; `None`: as `balancer` does.
    pub priority: Option<PriorityLevels>,
    /// The instances that make up the first level of its `priority` balancer; `None`: those in the caller's zone.
    pub primaries: Option<u32>,
    /// How long they send fewer requests to an instance of which they have just learned; `None`: not at all.
    pub slow_start: Option<Duration>,
    /// How the weight of such an instance rises.
    pub warm_up: WarmUpCurve,
    /// The maximum number of requests that a caller has at one instance before it passes over that instance; `None`: no
    /// limit.
    pub max_per_instance: Option<u32>,
    /// The number of instances that each tenant may use, among which `balancer` chooses; `None`: all.
    pub shard_size: Option<u32>,
    /// When callers stop using a failing instance for a while; `None`: never.
    pub outlier_ejection: Option<OutlierConfig>,
    /// The places whose instances callers leave out.
    pub drained: Vec<Place>,
    /// The software that balances.
    pub preset: Option<BalancerPreset>,
    /// The weights of `least_requests`, repeated when there are more instances; empty without.
    pub weights: Vec<u32>,
}

/// How the weight of a new instance rises during its `slow_start`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum WarmUpCurve {
    /// Linearly, but not below Envoy's `min_weight_percent` of 10.
    #[default]
    Envoy,
    /// In whole numbers from 1 to 100 (`calculateWarmupWeight` of Dubbo 3.3).
    Dubbo,
}

impl WarmUpCurve {
    /// The share of the full weight after this share of the time.
    pub fn weight(self, elapsed: f64) -> f64 {
        match self {
            Self::Envoy => elapsed.clamp(0.1, 1.0),
            Self::Dubbo => (elapsed * 100.0).floor().clamp(1.0, 100.0) / 100.0,
        }
    }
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

impl Balancing {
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

/// When callers replace their connections to a service, besides at the end of their lifetime.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Reconnect {
    /// The largest deviation from the lifetime, 0..=1; `None`: that of gRPC.
    pub jitter: Option<f64>,
    /// Whether they close those to an instance that has refused a write.
    pub on_read_only: bool,
}
