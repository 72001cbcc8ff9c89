//! How the callers of a service choose among its instances, as the model says.

use super::hosts::{EnvoyRules, Rules};
use super::shards::Shards;
use clock::Duration;
use engine::{Bits, Keyed, stream_key};
use model::{BalancerPreset, ConnectsTo, Discovery, Model, Reconnect, Service, WarmUpCurve};
use policy::config::{BalancerConfig, ConnectionConfig, OutlierConfig, PriorityLevels};
use policy::custom::balancer::CustomBalancerConfig;
use std::sync::Arc;

/// Separates the draw of a detector's phase from the other uses of a caller's salt.
const PHASE: u64 = 0x70_6861_7365;

/// The settings that all callers of a service have in common.
#[derive(Debug)]
pub(crate) struct BalancingConfig {
    pub(super) balancer: BalancerConfig,
    pub(super) preset: Option<BalancerPreset>,
    /// By instance, for [`policy::balance::Balancer::set_weights`]; `None` if the balancer needs no such weights.
    pub(super) weights: Option<Arc<[f64]>>,
    pub(super) connections: Option<ConnectionConfig>,
    pub(super) reconnect: Reconnect,
    pub(super) closes_on_timeout: bool,
    pub(super) has_dns: bool,
    has_health_checks: bool,
    /// Envoy's one threshold for ejections and health checks.
    panic_threshold: f64,
    pub(super) needs_slots: bool,
    pub(in crate::core) initial_instances: u32,
    pub(super) priority: Option<PriorityLevels>,
    /// The instances of the first level, if that is not the caller's zone.
    pub(super) primaries: Option<u32>,
    pub(super) hash_keys: Option<u64>,
    pub(super) ejection: Option<OutlierConfig>,
    pub(super) slow_start: Option<Duration>,
    pub(super) warm_up: WarmUpCurve,
    pub(super) max_per_instance: Option<u32>,
    pub(super) shards: Option<Shards>,
    pub(super) custom: Option<CustomBalancerConfig>,
    /// The names of the zones.
    pub(super) zones: Arc<[Arc<str>]>,
}

impl BalancingConfig {
    /// By service.
    pub(crate) fn of(model: &Model, seed: u64, replication: u32) -> Vec<Self> {
        let zones = model.zones.iter().map(|it| it.name.as_str().into());
        let zones: Arc<[_]> = zones.collect();
        let services = model.services.iter().enumerate().map(|(id, service)| {
            let balancing = &model.services[id].balancing;
            let mut balancer = service.balancing.balancer.clone();
            let has_weighted_start = balancing.is_envoy() && service.balancing.slow_start.is_some();
            let weights = prepare(&mut balancer, &balancing.weights, has_weighted_start);
            let panic_threshold = panic_threshold(service);
            let connects_to_one = balancing
                .grpc()
                .is_some_and(|it| it.connects_to != ConnectsTo::All);
            Self {
                balancer,
                preset: balancing.preset,
                weights: weights.map(|weights| {
                    let repeated = weights.into_iter().cycle().take(model.slots(id) as usize);
                    repeated.map(f64::from).collect()
                }),
                custom: model.services[id].balancing.custom.as_ref().cloned(),
                zones: Arc::clone(&zones),
                connections: service.balancing.connections.filter(|_| !connects_to_one),
                reconnect: service.balancing.reconnect,
                closes_on_timeout: model.services[id].balancing.closes_on_timeout,
                has_dns: matches!(service.discovery, Discovery::Dns { .. }),
                has_health_checks: matches!(service.discovery, Discovery::HealthCheck(_))
                    && model.services[id].discovery_preset.is_none(),
                panic_threshold,
                initial_instances: service.initial_instances(),
                needs_slots: service.request_slots().is_some(),
                priority: service.balancing.priority.map(|levels| PriorityLevels {
                    panic_threshold: if balancing.is_envoy() {
                        panic_threshold
                    } else {
                        levels.panic_threshold
                    },
                    ..levels
                }),
                primaries: model.services[id].balancing.primaries,
                hash_keys: hashed(&service.balancing.balancer),
                slow_start: service.balancing.slow_start,
                warm_up: service.balancing.warm_up,
                max_per_instance: (service.balancing.max_per_instance).or(model.services[id]
                    .balancing
                    .custom
                    .as_ref()
                    .map(|_| u32::MAX)),
                shards: service.balancing.shard_size.map(|size| Shards {
                    size,
                    key: stream_key(seed, replication, &service.name, "shards"),
                }),
                // Without a preset, the only instance is never ejected.
                ejection: (service.balancing.outlier_ejection)
                    .filter(|_| service.max_replicas() > 1 || balancing.preset.is_some()),
            }
        });
        services.collect()
    }

    /// Whether one connection carries any number of requests.
    pub(in crate::core) fn shares_connections(&self) -> bool {
        self.connections.is_some() || matches!(self.preset, Some(BalancerPreset::Grpc(_)))
    }

    pub(super) fn is_envoy(&self) -> bool {
        matches!(self.preset, Some(BalancerPreset::Envoy { .. }))
    }

    /// The rules for the hosts of a caller. If it `has_levels`, each of them has its own panic mode.
    pub(super) fn rules(&self, has_levels: bool) -> Rules {
        match self.preset {
            None => Rules::Plain,
            Some(BalancerPreset::Grpc(channel)) => Rules::Grpc(Box::new(channel)),
            Some(BalancerPreset::Envoy { merge_window }) => Rules::envoy(EnvoyRules {
                merge_window,
                panic_threshold: if has_levels {
                    0.0
                } else {
                    self.panic_threshold
                },
                has_health_checks: self.has_health_checks,
            }),
        }
    }

    /// With a preset, a caller's detector evaluates at any phase, as its process started at any time.
    pub(super) fn phase(&self, salt: u64) -> Duration {
        match (self.preset, self.ejection) {
            (Some(_), Some(ejection)) => ejection.interval.mul_f64(Keyed::new(salt ^ PHASE).unit()),
            _ => Duration::ZERO,
        }
    }
}

/// That of the outlier ejection, or else that of the health checks.
fn panic_threshold(service: &Service) -> f64 {
    match (service.balancing.outlier_ejection, &service.discovery) {
        (Some(ejection), _) => ejection.panic_threshold,
        (None, Discovery::HealthCheck(check)) => check.panic_threshold,
        (None, _) => 0.0,
    }
}

/// Adapts the innermost balancer to how the simulation uses it, and returns the weights that it is to be given.
fn prepare(
    balancer: &mut BalancerConfig,
    stated: &[u32],
    has_weighted_start: bool,
) -> Option<Vec<u32>> {
    match balancer {
        BalancerConfig::ZoneAware { within, .. } => prepare(within, stated, has_weighted_start),
        // It gets the keys of requests unchanged.
        BalancerConfig::ConsistentHash { keys } | BalancerConfig::Maglev { keys, .. } => {
            *keys = u64::MAX;
            None
        }
        BalancerConfig::LeastRequests { .. } if !stated.is_empty() => Some(stated.to_vec()),
        _ if !has_weighted_start => None,
        BalancerConfig::LeastRequests { .. } => Some(vec![1]),
        BalancerConfig::Weighted { weights } => Some(weights.clone()),
        BalancerConfig::RoundRobin => {
            *balancer = BalancerConfig::Weighted { weights: vec![1] };
            Some(vec![1])
        }
        BalancerConfig::Random | BalancerConfig::PeakEwma { .. } => None,
    }
}

/// Whether a retry would not find another instance by asking the balancer again.
pub(super) fn repeats(balancer: &BalancerConfig) -> bool {
    match balancer {
        // An instance that fails at once wins every comparison. Draws with replacement can leave it out.
        BalancerConfig::LeastRequests {
            choices,
            with_replacement,
        } => choices.is_none() || !with_replacement,
        BalancerConfig::PeakEwma { .. } => true,
        // A spare with less than 1 % of the weight.
        BalancerConfig::Weighted { weights } => {
            let sum: u64 = weights.iter().copied().map(u64::from).sum();
            (weights.iter()).any(|weight| *weight > 0 && u64::from(*weight) * 100 < sum)
        }
        BalancerConfig::ZoneAware { within, .. } => repeats(within),
        BalancerConfig::Random
        | BalancerConfig::RoundRobin
        | BalancerConfig::ConsistentHash { .. }
        | BalancerConfig::Maglev { .. } => false,
    }
}

/// The number of keys over which a balancer that hashes spreads the requests without a key.
fn hashed(config: &BalancerConfig) -> Option<u64> {
    match config {
        BalancerConfig::ConsistentHash { keys } | BalancerConfig::Maglev { keys, .. } => {
            Some((*keys).max(1))
        }
        BalancerConfig::ZoneAware { within, .. } => hashed(within),
        _ => None,
    }
}
