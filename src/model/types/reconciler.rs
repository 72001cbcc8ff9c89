//! How the instances of a service are replaced, and what follows from that for their numbers.

use super::registries::infrastructure_services;
use super::{Disruption, FaultKind, Model, Portion, ServiceId, Strategy};
use clock::Duration;

/// How the instances of a service are replaced.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct ReconcilerSettings {
    /// For the deployments that name none.
    pub strategy: Option<Strategy>,
    /// How long a new instance must be ready before it is available.
    pub min_ready: Duration,
    /// A rollout that makes no progress for this long raises an alarm.
    pub progress_deadline: Option<Duration>,
    /// Limits the evictions of a drain.
    pub budget: Option<DisruptionBudget>,
    /// Takes the place of the zone's.
    pub reschedule_after: Option<Duration>,
}

impl ReconcilerSettings {
    /// Whether its instances start and stop in the order of their numbers, like the pods of a StatefulSet.
    pub fn is_ordered(&self) -> bool {
        matches!(
            self.strategy,
            Some(Strategy::Rolling {
                is_ordered: true,
                ..
            })
        )
    }
}

/// Kubernetes' PodDisruptionBudget.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum DisruptionBudget {
    /// So many instances stay ready.
    MinAvailable(Portion),
    /// All but so many do.
    MaxUnavailable(Portion),
}

impl DisruptionBudget {
    /// How many of so many instances must stay ready. Kubernetes rounds both kinds of percentage up.
    pub fn min_ready_instances(self, instances: u32) -> u32 {
        match self {
            Self::MinAvailable(portion) => portion.rounded_up(instances),
            Self::MaxUnavailable(portion) => {
                instances.saturating_sub(portion.rounded_up(instances))
            }
        }
    }
}

/// The stops and drains that may hit a service.
pub fn disruptions_of(model: &Model, service: ServiceId) -> impl Iterator<Item = Disruption> {
    model.faults.iter().filter_map(move |fault| {
        let disruption = fault.kind.disruption()?;
        let hit = fault.kind.place()?.part()?.service;
        let may_be_hit = hit.map_or(!model.is_external(service), |hit| hit == service);
        may_be_hit.then_some(disruption)
    })
}

/// Whether an evicted instance comes back under its own number once it has stopped. Otherwise another starts beside it.
pub fn keeps_identity(model: &Model, service: ServiceId) -> bool {
    keeps_identity_from(model, service) != clock::Instant::NEVER
}

/// From when that is so. A blue-green deployment needs all other numbers.
pub fn keeps_identity_from(model: &Model, service: ServiceId) -> clock::Instant {
    let always = model.services[service].has_leader()
        || infrastructure_services(model).any(|used| used == service)
        || model.services[service].is_stateful == Some(true)
        || model.services[service].lifecycle.reconciler.is_ordered();
    let own = model.deployments.iter().filter(|it| it.service == service);
    let starts = own
        .filter(|it| it.strategy == Strategy::BlueGreen)
        .map(|it| it.at);
    let starts = starts.chain(always.then_some(clock::Instant::ZERO));
    starts.fold(clock::Instant::NEVER, clock::Instant::min)
}

/// Whether instances of a service are deployed, scaled, stopped or rescheduled, so that results count the ready ones.
pub fn has_instance_turnover(model: &Model, service: ServiceId) -> bool {
    let is_crash = |fault: &super::Fault| {
        matches!(
            fault.kind,
            FaultKind::Crash { .. } | FaultKind::Stop { .. } | FaultKind::Drain { .. }
        )
    };
    model.services[service].autoscale.is_some()
        || (model.deployments.iter()).any(|deployment| deployment.service == service)
        || disruptions_of(model, service).next().is_some()
        || model.needs_room(service) && model.faults.iter().any(is_crash)
}

/// Whether the instances of a version never finish starting.
pub fn is_never_ready(model: &Model, service: ServiceId, version: u32) -> bool {
    model.deployments.iter().any(|deployment| {
        (deployment.service, deployment.version) == (service, version) && deployment.is_never_ready
    })
}

/// The earlier versions of a service that do not differ from this one.
pub fn earlier_equal_versions(model: &Model, service: ServiceId, version: u32) -> Vec<u32> {
    let content = |version: u32| {
        let found = model
            .revisions
            .iter()
            .find(|own| (own.service, own.version, own.config) == (service, version, 0));
        let (settings, policies, factors) = match found {
            Some(own) => (
                &own.settings,
                &*own.policies,
                [own.slow, own.errors, own.corrupt],
            ),
            None => (&model.services[service], &*model.policies, [1.0, 0.0, 0.0]),
        };
        let is_never_ready = is_never_ready(model, service, version);
        (factors, is_never_ready, settings, policies)
    };
    let own = content(version);
    Vec::from_iter((0..version).filter(|earlier| content(*earlier) == own))
}

/// How many times its number of instances a service may have at once by the deployments up to a time.
pub fn max_instance_sets(model: &Model, service: ServiceId, until: clock::Instant) -> u32 {
    let it = &model.services[service];
    let own = model
        .deployments
        .iter()
        .filter(|one| one.service == service && one.at <= until);
    if own.clone().any(|one| one.strategy == Strategy::BlueGreen) {
        return 2;
    }
    let starts = own
        .filter(|one| matches!(one.strategy, Strategy::RollingUpdate { .. }))
        .map(|one| one.at);
    // At worst, the new instances start one by one, and the last old one takes all of its grace.
    let lasts = it
        .lifecycle
        .shutdown
        .grace
        .saturating_add(clock::Duration::from_nanos_f64(
            it.lifecycle.startup.mean_ns() * f64::from(it.instances),
        ));
    let overlapping = |first| {
        starts
            .clone()
            .filter(|at| *at >= first && at.since(first) <= lasts)
            .count()
    };
    let most = starts.clone().map(overlapping).max().unwrap_or(0);
    1 + most as u32
}
