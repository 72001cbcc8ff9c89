//! The configuration of load balancers and of outlier ejection.

use crate::outcome::{Outcome, OutcomeSet};
use clock::Duration;

/// How callers choose an instance.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum BalancerConfig {
    /// Uniformly at random.
    #[default]
    Random,
    /// One after the other.
    RoundRobin,
    /// The fewest outstanding requests, as this caller knows them.
    LeastRequests {
        /// How many are drawn and compared; `None`: all.
        choices: Option<u32>,
        /// Whether one instance may be drawn twice.
        with_replacement: bool,
    },
    /// The lowest (exponentially weighted latency) x (outstanding + 1); the average follows peaks at once
    /// (Finagle, tower).
    PeakEwma {
        /// The time constant of the average.
        decay: Duration,
    },
    /// The request's key on a hash ring.
    ConsistentHash {
        /// How many keys there are; a request's key is uniform among them.
        keys: u64,
    },
    /// The request's key in a Maglev table (Eisenbud et al., NSDI 2016).
    Maglev {
        /// How many keys there are; a request's key is uniform among them.
        keys: u64,
        /// Entries of the table, a prime; 65537.
        table_size: u32,
    },
    /// Envoy's zone-aware routing: the caller's own zone as far as its share of instances allows, the rest
    /// spread over the other zones by the capacity they have left.
    ZoneAware {
        /// With fewer instances all are used alike; 6.
        min_cluster_size: u32,
        /// How one is chosen within a zone; not zone-aware itself.
        within: Box<BalancerConfig>,
    },
    /// Smooth weighted round robin (nginx): shares proportional to the weights.
    Weighted {
        /// One weight per instance, repeated when there are more instances than weights.
        weights: Vec<u32>,
    },
}

/// Connections that requests follow: the balancer picks an instance for each connection, not for each request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ConnectionConfig {
    /// The number that each caller keeps open; 1, as in gRPC.
    pub connections: u32,
    /// The time after which a connection takes no new requests, give or take 10 % (`MAX_CONNECTION_AGE` of gRPC's
    /// servers). `None`, as in gRPC: no limit.
    pub lifetime: Option<Duration>,
}

impl Default for ConnectionConfig {
    fn default() -> Self {
        Self {
            connections: 1,
            lifetime: None,
        }
    }
}

/// Envoy's priority levels for fail-over between zones: the caller's own zone is the first level, all others are the
/// second.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PriorityLevels {
    /// In per cent, at least 100; 140. A level takes all requests as long as its share of usable instances times this is
    /// at least 100 %.
    pub overprovisioning: u32,
    /// With a smaller share of usable instances, a level uses all of its instances when the levels together cannot take
    /// all requests, 0..=1; 0.5.
    pub panic_threshold: f64,
}

impl Default for PriorityLevels {
    fn default() -> Self {
        Self {
            overprovisioning: 140,
            panic_threshold: 0.5,
        }
    }
}

/// Excludes failing instances for some time (Envoy's outlier detection; names and defaults are Envoy's).
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct OutlierConfig {
    /// The number of consecutive failures that eject an instance immediately; 5. `None`: never.
    pub consecutive: Option<u32>,
    /// The time between two evaluations, at which instances also return; 10 s.
    pub interval: Duration,
    /// An ejection lasts this long times how often the instance was ejected; 30 s.
    pub base_ejection_time: Duration,
    /// The maximum length of an ejection; 300 s.
    pub max_ejection_time: Duration,
    /// At most this share of the instances is ejected, 0..=1; 0.1.
    pub max_ejection: f64,
    /// Ejects by the spread of success rates; on by default.
    pub success_rate: Option<SuccessRate>,
    /// Ejects by the share of failures; off by default, as in Envoy.
    pub failure_percentage: Option<FailurePercentage>,
    /// One instance may be ejected even where that passes `max_ejection`; `false`, as in Envoy since
    /// 1.28 (`always_eject_one_host`).
    pub always_eject_one: bool,
    /// With a smaller share of the instances left, ejections are ignored, 0..=1; 0.5. Istio: 0.
    pub panic_threshold: f64,
    /// The outcomes that count as failures of an instance; by default those that are a 5xx for Envoy.
    pub failure_on: OutcomeSet,
    /// Which rules apply where Envoy, gRPC and nginx differ.
    pub rules: EjectionRules,
    /// Whether [`OutlierDetector::check_passed`](crate::OutlierDetector::check_passed) ends an ejection; `true`.
    pub uneject_on_health_check: bool,
}

/// Where Envoy, gRPC and nginx differ (`outlier_detection_impl.cc`, grpc-go's `outlierdetection/balancer.go`,
/// `ngx_http_upstream_round_robin.c`).
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum EjectionRules {
    /// An ejection must not pass `max_ejection`; a share of failures ejects from `failure_percentage`
    /// on.
    #[default]
    Envoy,
    /// Ejects until `max_ejection` is reached, so that the last ejection may pass it; a share of
    /// failures ejects above `failure_percentage`. Rates are judged before ejected instances return.
    Grpc,
    /// An ejection always lasts `base_ejection_time`. Then one request tests the instance; others avoid it until that one
    /// has succeeded.
    Nginx,
}

/// Ejects instances whose success rate is below `mean - factor * standard deviation`.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct SuccessRate {
    /// 1.9.
    pub factor: f64,
    /// The least number of instances with enough requests for an evaluation; 5.
    pub minimum_hosts: u32,
    /// Requests in an interval below which an instance is not judged; 100.
    pub request_volume: u32,
}

impl Default for SuccessRate {
    fn default() -> Self {
        Self {
            factor: 1.9,
            minimum_hosts: 5,
            request_volume: 100,
        }
    }
}

/// Ejects instances of whose requests too many fail.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FailurePercentage {
    /// The share of failures, 0..=1; 0.85.
    pub threshold: f64,
    /// The least number of instances with enough requests for an evaluation; 5.
    pub minimum_hosts: u32,
    /// Requests in an interval below which an instance is not judged; 50.
    pub request_volume: u32,
}

impl FailurePercentage {
    /// A threshold with the usual minimums.
    pub fn at(threshold: f64) -> Self {
        Self {
            threshold,
            minimum_hosts: 5,
            request_volume: 50,
        }
    }
}

impl Default for OutlierConfig {
    fn default() -> Self {
        Self {
            consecutive: Some(5),
            interval: Duration::from_secs(10),
            base_ejection_time: Duration::from_secs(30),
            max_ejection_time: Duration::from_secs(300),
            max_ejection: 0.1,
            success_rate: Some(SuccessRate::default()),
            failure_percentage: None,
            always_eject_one: false,
            panic_threshold: 0.5,
            failure_on: OutcomeSet::from_iter([
                Outcome::Timeout,
                Outcome::Rejected,
                Outcome::Unavailable,
                Outcome::Error,
            ]),
            rules: EjectionRules::Envoy,
            uneject_on_health_check: true,
        }
    }
}

impl OutlierConfig {
    /// Istio with an empty `outlierDetection`: no success rates, and no panic, since
    /// `minHealthPercent` is 0 (`cluster_traffic_policy.go`).
    pub fn istio() -> Self {
        Self {
            success_rate: None,
            panic_threshold: 0.0,
            ..Self::default()
        }
    }

    /// gRPC with an empty `successRateEjection` and `failurePercentageEjection` (gRFC A50): nothing is
    /// ejected between two intervals, any failure counts, and there is no panic.
    pub fn grpc() -> Self {
        Self {
            consecutive: None,
            failure_percentage: Some(FailurePercentage::at(0.85)),
            panic_threshold: 0.0,
            failure_on: Outcome::FAILURES.into_iter().collect(),
            rules: EjectionRules::Grpc,
            ..Self::default()
        }
    }

    /// nginx's `upstream` with its defaults, `max_fails=1 fail_timeout=10s`.
    pub fn nginx() -> Self {
        Self {
            consecutive: Some(1),
            interval: Duration::from_secs(1),
            base_ejection_time: Duration::from_secs(10),
            max_ejection: 1.0,
            success_rate: None,
            panic_threshold: 0.0,
            failure_on: OutcomeSet::from_iter([Outcome::Timeout, Outcome::Unavailable]),
            rules: EjectionRules::Nginx,
            ..Self::default()
        }
    }
}
