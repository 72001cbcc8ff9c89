//! `deployments`: new versions of services, and how they are rolled out.

mod rollback;
mod strategy;

use crate::language::changes::Changes;
use crate::language::names::Names;
use crate::language::quantity::{PositiveNumber, Ratio};
use crate::language::reader::Reader;
use crate::language::revisions::Version;
use crate::language::shape::record;
use crate::syntax::problem::Span;
use crate::types::{Deployment, Service, ServiceId, Strategy};
use clock::{Duration, Instant};
pub(crate) use rollback::{RollbackShape, resolve_config_rollback};
use rollback::{no_rollback, resolve_rollback};
use sorted::Order;
pub(crate) use strategy::{StrategyShape, resolve_strategy};

record! {
    /// A rollout of a new version of a service, or a restart of its instances. Versions are numbered
    /// from 1 in the order of their times; each is the model with only its own `change`.
    DeploymentShape {
        /// The service.
        required service: String,
        /// When the rollout begins.
        required at: Duration,
        /// In which order instances are replaced; when absent the service's `rollout.strategy`, or else `all_at_once`.
        #[role(Tuning)]
        #[examples("{rolling: {max_surge: 1, max_unavailable: 0}}")]
        optional strategy: StrategyShape,
        /// What is different in the new version; when absent the instances restart with their version.
        optional change: ChangeShape,
        /// How a bad version is detected and rolled back; never when absent.
        #[role(Tuning)]
        #[examples(
            "{mode: automatic, detect: {error_rate: 5%, over: 30s}}",
            "{mode: automatic, detect: {error_rate: 5%, over: 10s}}",
            "{mode: automatic, detect: {error_rate: 5%, over: 5s}}",
        )]
        optional rollback: RollbackShape,
    }
}

record! {
    /// What is different in a version.
    ChangeShape {
        /// The factor by which its work takes longer.
        optional slow: PositiveNumber,
        /// The share of its requests that fail after they were served.
        optional errors: Ratio,
        /// The share of its writes that are wrong, which a rollback must undo.
        optional corrupt: Ratio,
        /// Whether its instances never finish starting.
        optional never_ready: bool = "false",
        /// Other values of the service or of its policies, as PATH: VALUE.
        optional set: Changes,
    }
    any_of { "slow", "errors", "corrupt", "never_ready", "set" }
}

/// Deployments in the order of their times, and the versions that they make, in that order.
pub(crate) fn resolve(
    shapes: Vec<DeploymentShape>,
    services: &[Service],
    names: &Names,
    cx: &mut Reader<'_>,
) -> (Vec<Deployment>, Vec<Version>) {
    let mut versions: Vec<Version> = Vec::new();
    let mut deployments: Vec<Deployment> = Vec::new();
    let mut shapes = Vec::from_iter(shapes.into_iter().enumerate());
    shapes.order_by_key(|(_, shape)| shape.at.value);
    for (position, shape) in shapes {
        let Some(service) = names.service(&shape.service, cx) else {
            continue;
        };
        let at = Instant::ZERO + shape.at.value;
        let is_same = |other: &Deployment| other.service == service && other.at == at;
        if deployments.iter().any(is_same) {
            let message = "two deployments of a service begin at the same time";
            cx.problem(shape.at.span, message)
                .help("start one of them later");
        }
        let restart = shape.change.is_none();
        let rollback_after =
            (shape.rollback.as_ref()).and_then(|rollback| rollback.delay(shape.at.value, cx));
        if let (true, None, Some(rollback)) = (restart, rollback_after, &shape.rollback) {
            cx.problem(rollback.span, "a restart has no version to roll back")
                .help("add a `change`, such as `change: {slow: 1}`, or remove `rollback`");
        }
        let own = services.get(service);
        let reconciler = own.map(|own| own.lifecycle.reconciler).unwrap_or_default();
        let is_stateful = own.and_then(|own| own.is_stateful);
        let stated = (shape.strategy.as_ref())
            .map(|strategy| resolve_strategy(strategy, is_stateful, reconciler.min_ready, cx));
        let strategy = stated
            .or(reconciler.strategy)
            .unwrap_or(Strategy::AllAtOnce);
        let span = (shape.strategy.as_ref()).map_or(shape.service.span, |key| key.span);
        strategy::check_can_surge(service, (strategy, span), names, cx);
        if matches!(
            strategy,
            Strategy::Canary {
                traffic: Some(_),
                ..
            }
        ) && cx.problems.is_empty()
        {
            check_can_split(&services[service], span, cx);
        }
        let never_ready = shape.change.as_ref().and_then(|change| change.never_ready);
        if let Some(change) = shape.change {
            versions.push(version(service, change.value, names, cx));
        }
        let number = versions.iter().filter(|v| v.service == service).count() as u32;
        let rollback = shape.rollback.map(|rollback| rollback.value);
        cx.events.deployments.push(position);
        deployments.push(Deployment {
            service,
            version: number,
            restart,
            at,
            strategy,
            rollback_after,
            is_never_ready: never_ready.is_some_and(|key| key.value),
            rollback: rollback.map_or_else(no_rollback, |rollback| {
                let has_deadline = reconciler.progress_deadline.is_some();
                resolve_rollback(rollback, has_deadline, names, cx)
            }),
        });
    }
    (deployments, versions)
}

/// Reports a canary's `traffic` at a service whose callers are not free to choose an instance for each call.
fn check_can_split(service: &Service, at: Span, cx: &mut Reader<'_>) {
    let obstacles = [
        (service.has_leader(), "replication"),
        (service.balancing.connections.is_some(), "per_connection"),
        (service.balancing.shard_size.is_some(), "shuffle_shard"),
        (service.balancing.slow_start.is_some(), "slow_start"),
    ];
    if let Some((_, key)) = obstacles.iter().find(|(applies, _)| *applies) {
        let message = format!("a canary's `traffic` does not work for a service with `{key}`");
        cx.problem(at, message)
            .help("remove `traffic`; the canaries then get the share that the balancer gives them");
    }
}

/// What a deployment changes.
fn version(service: ServiceId, change: ChangeShape, names: &Names, cx: &mut Reader<'_>) -> Version {
    if let Some(set) = &change.set {
        set.check_only_changes(names.service_name(service), cx);
    }
    Version {
        service,
        slow: change.slow.map_or(1.0, |slow| slow.0),
        errors: change.errors.map_or(0.0, |ratio| ratio.0),
        corrupt: change.corrupt.map_or(0.0, |ratio| ratio.0),
        changes: change.set.map(|set| set.value),
    }
}
