//! What happens to a system on an ordinary day, and should cost nothing: rollouts, scaling, batches. Also failovers.

use super::faults::SURGES;
use super::probe::Probe;
use super::triggers::{Nature, Trigger};
use crate::catalogue::{Entry, FAULTS, Kind, PUSHES, Size};
use clock::Duration;
use itertools::{Itertools, chain};
use model::{Discovery, Loaded, Model, ScaleMetric, Service, Set, Source};
use serde_json::json;
use trials::quantity::{number, significant};
use trials::scales;

/// The seconds in which a rollout replaces an instance, beside its start. The first few show what all of them do.
const REPLACEMENT_S: f64 = 5.0;
const WATCHED_REPLACEMENTS: u32 = 3;

/// The highest multiple of the load that is tried for an autoscaler.
const MAX_GROWTH: f64 = 16.0;

/// The utilization that an autoscaler is taken to aim at if it follows another metric.
const USUAL_TARGET: f64 = 0.7;

/// For each doubling, the load takes so many times as long as the autoscaler needs, so that it is not its speed that is tested.
const PATIENCE: f64 = 1.5;

/// `calm` is the model as the probe runs it without a trigger.
pub(super) fn operations(calm: &Loaded, catalogue: &[Entry], probe: &Probe<'_>) -> Vec<Trigger> {
    let model = &calm.model;
    let services = || 0..model.services.len();
    chain!(
        services().filter_map(|id| failover(model, id)),
        (0..model.workloads.len()).filter_map(|id| batch(calm, id, probe)),
        growth(calm, probe),
        services().filter_map(|id| scale_down(model, id, probe)),
        catalogue.iter().filter_map(|entry| rollout(model, entry)),
        drain(model),
    )
    .collect()
}

/// The machine of a primary vanishes.
fn failover(model: &Model, id: usize) -> Option<Trigger> {
    let service = Some(&model.services[id])
        .filter(|service| service.has_leader() && service.instances > 1)?;
    let crash = json!({"crash": {"leader": service.name, "mode": "blackhole"}});
    let name = format!("the primary of {} is lost for good", service.name);
    Some(Trigger::fixed(
        name,
        Entry::adding(Kind::Failover, Some(id), [(FAULTS, crash)]),
        Nature::Failover,
        scales::failover(service).max(1.0),
    ))
}

/// The only instance of a service must be down during its rollout, unless Kubernetes starts the new one first.
fn rollout(model: &Model, entry: &Entry) -> Option<Trigger> {
    let service = &model.services[entry.service.filter(|_| entry.kind == Kind::Restart)?];
    let has_a_spare =
        service.instances > 1 || matches!(service.discovery, Discovery::Kubernetes(_));
    let seconds = replacing_s(model, service);
    (has_a_spare && !service.has_leader()).then(|| {
        Trigger::fixed(
            format!("{} is rolled out", service.name),
            entry.clone(),
            Nature::Operation(Vec::new()),
            seconds,
        )
    })
}

/// The node with the most services is drained, of those that have no service's only instance.
fn drain(model: &Model) -> Option<Trigger> {
    let places = model.places();
    let services_on = |node| {
        Vec::from_iter(
            places
                .iter()
                .positions(|own| own.contains(&Some(node)))
                .map(|id| (id, &model.services[id])),
        )
    };
    let nodes = places
        .iter()
        .flatten()
        .flatten()
        .copied()
        .unique()
        .filter(|(zone, _)| model.zones[*zone].node_size.is_limited());
    let redundant = nodes
        .map(|node| (node, services_on(node)))
        .filter(|((zone, _), services)| {
            services.iter().all(|(id, service)| {
                let has_another_node =
                    model.zones[*zone].nodes > Some(1) || model.zones_of(*id).len() > 1;
                has_another_node && service.instances > 1 && !service.has_leader()
            })
        });
    let (node, services) = redundant.max_by_key(|(_, services)| services.len())?;
    let (name, seconds) = (
        model.node_name(node),
        services
            .into_iter()
            .map(|(_, service)| replacing_s(model, service))
            .fold(0.0, f64::max),
    );
    let entry = Entry::adding(
        Kind::Restart,
        None,
        [(FAULTS, json!({"drain": {"node": name}}))],
    );
    Some(Trigger::fixed(
        format!("node {name} is drained"),
        entry,
        Nature::Operation(Vec::new()),
        seconds,
    ))
}

fn replacing_s(model: &Model, service: &Service) -> f64 {
    f64::from(service.instances.min(WATCHED_REPLACEMENTS))
        * (scales::startup(service) + REPLACEMENT_S)
        + scales::slowest_job(model)
}

/// The run starts with twice the instances that the load needs, and the autoscaler is then allowed to stop them.
fn scale_down(model: &Model, id: usize, probe: &Probe<'_>) -> Option<Trigger> {
    let service = &model.services[id];
    let needed = probe.services.instances[id].ceil().max(1.0) as u32;
    let scale = service
        .autoscale
        .as_ref()
        .filter(|scale| scale.max > needed && !scale.metrics.is_empty())?;
    let path = |key: &str| format!("services.{}.{key}", service.name);
    let sets = ["instances", "autoscale.min"]
        .map(|key| Set::new(path(key), scale.max.min(2 * needed).to_string()));
    let push = json!({"set": {path("autoscale.min"): scale.min.max(1)}});
    let window = scale
        .behavior
        .as_ref()
        .map_or(scale.cooldown, |behavior| behavior.down.stabilization);
    let seconds = window.as_secs_f64() + scales::scaling(service) + scales::slowest_job(model);
    Some(Trigger::fixed(
        format!("{} scales down", service.name),
        Entry::adding(Kind::Restart, Some(id), [(PUSHES, push)]),
        Nature::Operation(sets.into()),
        seconds,
    ))
}

/// The load rises until the first autoscaler wants its `max`.
fn growth(Loaded { model, sources }: &Loaded, probe: &Probe<'_>) -> Option<Trigger> {
    let meant_for =
        model
            .services
            .iter()
            .zip(&probe.services.busy)
            .filter_map(|(service, busy)| {
                let scale = service
                    .autoscale
                    .as_ref()
                    .filter(|scale| !scale.metrics.is_empty())?;
                let target = scale
                    .metrics
                    .iter()
                    .find(|target| target.metric == ScaleMetric::Utilization);
                Some(
                    f64::from(scale.max)
                        * target.map_or(USUAL_TARGET, |target| target.target.min(1.0))
                        / busy,
                )
            });
    let factor = meant_for.reduce(f64::min)?.min(MAX_GROWTH);
    // `run.load` is applied to the rates that are written here.
    let load = sources
        .value("run.load")
        .filter(|load| !load.contains('/'))
        .and_then(|load| number(&load));
    let rates = Vec::from_iter(model.workloads.iter().filter_map(|workload| {
        let process = match workload.source {
            Source::Poisson(_) => "poisson",
            Source::Deterministic(_) => "deterministic",
            _ => return None,
        };
        Some((
            format!("workloads.{}.arrivals.{process}.rate", workload.name),
            workload.source.rate()? / load.unwrap_or(1.0),
        ))
    }));
    let doubling_s = PATIENCE
        * model
            .services
            .iter()
            .map(scales::scaling)
            .fold(scales::slowest_job(model), f64::max);
    let ramp = Duration::from_secs_f64((doubling_s * libm::log2(factor).max(1.0)).ceil());
    let mut entry = Entry::adding(Kind::Surge, None, []);
    entry.size = Some(Size::Factor(factor));
    (factor - 1.0 > 2.0 * SURGES.start() && !rates.is_empty()).then(|| Trigger {
        name: "traffic grows".to_owned(),
        entry,
        nature: Nature::Growth {
            ramp,
            rates,
            load: load.unwrap_or(1.0),
        },
        sizes: *SURGES.start()..=significant(factor - 1.0, 2),
        length: Some(ramp.saturating_add(probe.longest)),
    })
}

/// A batch of one is a job, such as a migration, and does not grow.
fn batch(Loaded { model, sources }: &Loaded, id: usize, probe: &Probe<'_>) -> Option<Trigger> {
    let workload = &model.workloads[id];
    let Source::Batch { jitter, .. } = workload.source else {
        return None;
    };
    let path = format!("workloads.{}.batch", workload.name);
    let size = number(&sources.value(&format!("{path}.size"))?)?;
    let name = format!(
        "the batch of {} {}",
        workload.name,
        if size > 1.0 { "grows" } else { "runs" }
    );
    let mut trigger = Trigger::fixed(
        name,
        Entry::adding(Kind::Own, None, []),
        Nature::Batch { path, size },
        probe.longest.max(jitter).as_secs_f64(),
    );
    if size > 1.0 {
        (trigger.entry.size, trigger.sizes) = (Some(Size::Factor(1.0)), SURGES);
    }
    Some(trigger)
}

/// Takes batches out of the runs of other triggers, unless they are all the load, or are frequent enough to be a part of it.
pub(super) fn without_batches(model: &Model, longest: Duration) -> Vec<Set> {
    let rare = model.workloads.iter().filter(|workload| matches!(workload.source, Source::Batch { every, .. } if every.is_none_or(|every| every.saturating_mul(2) > longest)));
    let sets = rare
        .map(|workload| Set::new(format!("workloads.{}.batch.at", workload.name), "365d"))
        .collect_vec();
    if sets.len() < model.workloads.len() {
        sets
    } else {
        Vec::new()
    }
}
