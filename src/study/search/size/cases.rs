//! The cases in which the objectives must hold: with everything up, and without each place that may be lost.
//!
//! A place is lost after the warm-up, under load. The run is measured from when callers have had time to notice.
//! Autoscalers do not help: their services stay at the number with which they start.

use super::Survive;
use super::conditions::warmup;
use crate::StudyError;
use crate::trials::loss::Loss;
use clock::{Duration, Instant};
use model::{Discovery, Model, Occurrence, Source, Warmup};
use std::collections::BTreeMap;

/// A place is not lost earlier than this.
const RUNNING: Duration = Duration::from_secs(5);
/// Seconds for queues to settle after a loss was noticed.
const SETTLING: f64 = 10.0;

/// The model, whole or with a loss.
pub(super) struct Case {
    pub(super) without: Option<Loss>,
    pub(super) model: Model,
}

/// The zone of a place, and the number of instances that each service has there.
type Content = (usize, BTreeMap<usize, u32>);

/// All cases, the hardest first. `demand` is the number of instances that each service keeps busy, if that is known.
pub(super) fn cases(
    model: Model,
    survive: Option<Survive>,
    demand: &[f64],
) -> Result<Vec<Case>, StudyError> {
    let mut cases = Vec::new();
    if let Some(kind) = survive {
        let (frozen, at) = before_loss(&model);
        let load = |(_, lost): &Content| {
            let of_service = lost.iter().map(|(service, count)| {
                let left = f64::from(frozen.services[*service].instances - count);
                demand.get(*service).unwrap_or(&1.0).max(1e-3) / left
            });
            of_service.fold(0.0, f64::max)
        };
        let mut places = distinct(&frozen, places(&frozen, kind));
        places.sort_by(|a, b| load(&b.1).total_cmp(&load(&a.1)));
        for (name, _) in places {
            let loss = Loss::of(kind.name(), name);
            cases.push(Case {
                model: loss.at(&frozen, at)?,
                without: Some(loss),
            });
        }
    }
    let without = None;
    cases.push(Case { without, model });
    Ok(cases)
}

/// The places of a kind that have instances, by their names.
fn places(model: &Model, kind: Survive) -> BTreeMap<String, Content> {
    let mut places: BTreeMap<String, Content> = BTreeMap::new();
    for (service, instances) in model.places().into_iter().enumerate() {
        for (number, (zone, node)) in instances.into_iter().flatten().enumerate() {
            let name = match kind {
                Survive::Instance => format!("{}-{}", model.services[service].name, number + 1),
                Survive::Node => format!("{}-{}", model.zones[zone].name, node + 1),
                Survive::Zone => model.zones[zone].name.clone(),
            };
            let (_, counts) = places.entry(name).or_insert((zone, BTreeMap::new()));
            *counts.entry(service).or_default() += 1;
        }
    }
    places
}

/// Leaves out a place if another of its zone has at least as many instances of each service. Replicas have roles, so
/// their places all stay.
fn distinct(model: &Model, places: BTreeMap<String, Content>) -> Vec<(String, Content)> {
    let covers = |(zone, more): &Content, (own_zone, own): &Content| {
        let has = |(service, count): (&usize, &u32)| {
            more.get(service) >= Some(count) && !model.services[*service].has_leader()
        };
        zone == own_zone && own.iter().all(has)
    };
    let mut kept: Vec<(String, Content)> = Vec::new();
    for (name, content) in places {
        if !kept.iter().any(|(_, other)| covers(other, &content)) {
            kept.retain(|(_, other)| !covers(&content, other));
            kept.push((name, content));
        }
    }
    kept
}

/// The model without autoscalers and with a longer warm-up, and the time of the loss within that. Its faults and
/// changes of rates come later by as much.
fn before_loss(model: &Model) -> (Model, Instant) {
    let mut model = model.clone();
    let noticing = model.services.iter().map(|it| noticing(&it.discovery));
    let noticing = Duration::from_secs_f64(noticing.fold(0.0, f64::max) + SETTLING);
    let own = warmup(&model);
    let measured_from = own.max(RUNNING).saturating_add(noticing);
    let later = measured_from.saturating_sub(own);
    model.run.warmup = Warmup::Fixed(measured_from);
    model.run.duration = model.run.duration.saturating_add(later);
    for service in &mut model.services {
        service.autoscale = None;
    }
    for fault in &mut model.faults {
        if let Occurrence::Once { at, .. } = &mut fault.when {
            *at += later;
        }
    }
    for workload in &mut model.workloads {
        match &mut workload.source {
            Source::Poisson(profile) | Source::Deterministic(profile) => {
                (profile.0.iter_mut().skip(1)).for_each(|part| part.at += later);
            }
            Source::Times(times) => times.iter_mut().for_each(|at| *at += later),
            Source::Batch { at, .. } => *at += later,
            _ => {}
        }
    }
    (model, Instant::ZERO + own.max(RUNNING))
}

/// Seconds after which all callers know of an instance that refuses connections.
pub(crate) fn noticing(discovery: &Discovery) -> f64 {
    let seconds = Duration::as_secs_f64;
    match discovery {
        Discovery::Static => 0.0,
        Discovery::Dns { ttl } => seconds(*ttl),
        Discovery::HealthCheck(check) => seconds(check.interval) * f64::from(check.unhealthy + 1),
        Discovery::Lease(lease) => {
            let delays = [lease.eviction, lease.response_cache, lease.refresh];
            2.0 * seconds(lease.expiry) + delays.map(seconds).iter().sum::<f64>()
        }
        // Enough rounds to suspect a member and to spread that, in a group of thousands.
        Discovery::Gossip(gossip) => {
            30.0 * seconds(gossip.probe_interval) + gossip.suspect_for.map_or(0.0, seconds)
        }
        Discovery::Kubernetes(endpoints) => 5.0 * endpoints.propagation.mean_ns() / 1e9,
    }
}
