//! Callers learn with a delay that an instance leaves. It must accept requests until the last of them knows.
//!
//! ```yaml
//! services:
//!   api:
//!     instances: 3
//!     startup: 5s
//!     discovery: {kubernetes: {}}
//!     endpoints: {get: [compute: 10ms]}
//! workloads: {users: {target: api.get, arrivals: {poisson: {rate: 20/s}}}}
//! deployments: [{service: api, at: 30s, strategy: {rolling: {batch: 1, pause: 10s}}}]
//! ```

use super::{Conflict, Rule, is_stopped, path, round_up, set, strategies};
use crate::lint::tails::Tail;
use crate::types::{Discovery, Distribution, Model, ServiceId, Strategy};
use crate::{BalancerPreset, balancer_cache, call_sites};
use clock::Duration;

pub(super) const RULE: Rule = Rule {
    problem: "An instance that a deployment or an autoscaler stops refuses requests before its callers know",
    fix: "make `shutdown.pre_stop` longer than callers need to learn of it, and shorten a long DNS `ttl`",
};

pub(super) const FAST_ROLLOUT: Rule = Rule {
    problem: "A rollout stops all old instances before clients of gRPC or Dubbo know a new one",
    fix: "make `shutdown.pre_stop` longer than callers need to learn of a change",
};

/// Every batch of a rollout waits for `pre_stop`, so a longer `ttl` is shortened instead of waited for.
const MAX_TTL: Duration = Duration::from_secs(60);

/// The default of CoreDNS for the names of Kubernetes.
const ADVISED_TTL: Duration = Duration::from_secs(5);

pub(super) fn check(model: &Model) -> Vec<Conflict> {
    let calls = std::cell::LazyCell::new(|| call_sites(model));
    let conflicts = model.services.iter().enumerate().filter_map(|(id, service)| {
        let (pre_stop, grace) = (service.lifecycle.shutdown.pre_stop, service.lifecycle.shutdown.grace);
        let callers = &model.services[id].balancing;
        // gRPC leaves an instance that closes its connection, provided that it still knows another one.
        let overlap = callers.grpc().and_then(|_| overlap(model, id));
        let delay = match &service.discovery {
            // What counts then is how soon it learns of a new one.
            Discovery::HealthCheck(check) if overlap.is_some() && model.services[id].discovery_preset.is_none() => {
                check.interval.saturating_mul(check.healthy.into())
            }
            _ => discovery_delay(model, id),
        };
        let moves_on = overlap.is_some_and(|overlap| overlap.saturating_add(pre_stop) >= delay);
        let is_called = || calls.iter().any(|call| call.target.service == id && call.kind.queue().is_none());
        if pre_stop >= delay || service.standby.is_some() || !is_stopped(model, id) || moves_on || !is_called() {
            return None;
        }
        let (rule, message) = match overlap {
            Some(_) => (&FAST_ROLLOUT, format!(
                "a rollout can stop all old instances within the {delay} that callers need to learn of a new one: requests fail"
            )),
            None => (&RULE, format!(
                "a stopping instance refuses requests after `pre_stop: {pre_stop}`, but callers may need {delay} to \
                 learn of it: requests fail"
            )),
        };
        let mut sets = Vec::new();
        let mut needed = match &service.discovery {
            Discovery::Dns { ttl } if *ttl > MAX_TTL => {
                sets.push(set(model, id, "discovery.dns.ttl", ADVISED_TTL));
                ADVISED_TTL
            }
            Discovery::Kubernetes(kubernetes) => round_up(Tail::P99_9.of(&kubernetes.propagation)).max(delay),
            _ => delay,
        };
        if let Some(BalancerPreset::Envoy { merge_window }) = callers.preset {
            needed = needed.saturating_add(merge_window);
        }
        if needed > pre_stop {
            sets.push(set(model, id, "shutdown.pre_stop", needed));
            // Requests in progress keep at least half of their time.
            if needed.saturating_mul(2) > grace {
                sets.push(set(model, id, "shutdown.grace", needed.saturating_add(grace)));
            }
        }
        Some(Conflict::new(rule, path(model, id, "discovery"), message, vec![sets]))
    });
    conflicts.collect()
}

/// The least time from when the first new instance of a rollout is ready until the last old one is told to stop, which is
/// endless if each is replaced in its place. `None` if all stop at once.
fn overlap(model: &Model, id: ServiceId) -> Option<Duration> {
    let service = &model.services[id];
    let instances = service.instances;
    let in_place = (instances > 1).then_some(Duration::MAX);
    let overlaps = strategies(model, id).map(|strategy| match strategy {
        Strategy::RollingUpdate {
            max_surge,
            max_unavailable,
            min_ready,
        } => {
            let surge = max_surge.rounded_up(instances);
            if surge == 0 {
                return in_place;
            }
            let unavailable = max_unavailable.rounded_down(instances);
            let batches = instances
                .saturating_sub(unavailable)
                .div_ceil(surge.saturating_add(unavailable));
            let startup = Duration::from_nanos_f64(service.lifecycle.startup.typical_ns());
            let each = startup.saturating_add(min_ready);
            (surge < instances).then(|| each.saturating_mul(batches.saturating_sub(1).into()))
        }
        Strategy::BlueGreen => None,
        Strategy::AllAtOnce | Strategy::Rolling { .. } | Strategy::Canary { .. } => in_place,
    });
    overlaps.fold(in_place, Ord::min)
}

/// How long callers may need to learn that an instance leaves, as far as that follows from the settings.
pub(super) fn discovery_delay(model: &Model, service: ServiceId) -> Duration {
    match &model.services[service].discovery {
        // An instance deregisters from Consul, and callers watch for that.
        Discovery::HealthCheck(_) if model.services[service].discovery_preset.is_some() => {
            Duration::ZERO
        }
        Discovery::Static | Discovery::Gossip(_) => Duration::ZERO,
        Discovery::Dns { ttl } => *ttl,
        Discovery::HealthCheck(check) => {
            let probes = check.interval.saturating_mul(check.unhealthy.into());
            probes.saturating_add(check.timeout)
        }
        Discovery::Lease(lease) => lease
            .refresh
            .saturating_add(lease.response_cache)
            .saturating_add(balancer_cache(model, service)),
        Discovery::Kubernetes(kubernetes) => match kubernetes.propagation {
            Distribution::Uniform { high, .. } => Duration::from_nanos_f64(high),
            ref unbounded => Duration::from_nanos_f64(unbounded.typical_ns()),
        },
    }
}
