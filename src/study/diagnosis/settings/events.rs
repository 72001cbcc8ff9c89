//! What each event of a model does, in a sentence, and where it is written.

use crate::units::{count, duration, figure, share};
use itertools::Itertools;
use measure::causes::event_label;
use model::{
    CrashMode, Distribution, Event, EventId, FaultKind, Model, Place, Source, Sources, timeline,
};
use record::limits::{WrittenEvent, short_location};

/// The events of a model. A load that only changes in the warm-up is the usual one, and no event.
pub fn events(model: &Model, warmup_s: f64) -> impl Iterator<Item = Event> {
    timeline(model).into_iter().filter(move |event| {
        let EventId::RateChange(workload) = event.id else {
            return true;
        };
        let (Source::Poisson(rates) | Source::Deterministic(rates)) =
            &model.workloads[workload].source
        else {
            return true;
        };
        (rates.0.last()).is_none_or(|last| (last.at + last.ramp).as_secs_f64() > warmup_s)
    })
}

pub(super) fn written_events(model: &Model, sources: &Sources, warmup_s: f64) -> Vec<WrittenEvent> {
    let events = events(model, warmup_s).map(|event| WrittenEvent {
        label: event_label(model, event.id),
        words: words(model, &event),
        location: sources
            .locate(&event.path)
            .and_then(|place| short_location(&place)),
        start_s: event.start.map(|start| start.as_secs_f64()),
        evicted: evicted(model, event.id).unwrap_or_default(),
        path: event.path,
    });
    events.collect()
}

pub fn words(model: &Model, event: &Event) -> String {
    match event.id {
        EventId::Fault(number) => {
            let length = match (event.start, event.end) {
                (None, _) => " at random times".to_owned(),
                (Some(start), Some(end)) => {
                    format!(" for {}", duration(end.since(start).as_millis_f64()))
                }
                (Some(_), None) => String::new(),
            };
            fault(model, number) + &length
        }
        EventId::Deployment(number) => {
            let deployment = &model.deployments[number];
            let service = &model.services[deployment.service].name;
            if deployment.restart {
                format!("a rollout restarts `{service}`")
            } else {
                format!("a new version of `{service}` is deployed")
            }
        }
        EventId::Push(number) => {
            let mut pushes = model.config.iter().flat_map(|centre| &centre.pushes);
            let change = pushes.nth(number).map_or("", |push| &push.label);
            format!("a config change sets `{change}`")
        }
        EventId::Flush(_) => "a cache is flushed".to_owned(),
        EventId::Purge(queue) => format!("`{}` is purged", model.queues[queue].name),
        EventId::Kill(_) => "running requests are killed".to_owned(),
        EventId::Batch(number) => {
            let name = &model.workloads[number].name;
            match model.workloads[number].source {
                Source::Batch {
                    size: 1,
                    every: None,
                    ..
                } => format!("`{name}` sends one request"),
                Source::Batch {
                    size, every: None, ..
                } => format!("`{name}` sends a batch of {} requests", count(size.into())),
                _ => format!("`{name}` begins to send batches"),
            }
        }
        EventId::RateChange(number) => {
            format!("the load of `{}` changes", model.workloads[number].name)
        }
    }
}

fn fault(model: &Model, number: usize) -> String {
    let down = |mode: &CrashMode| match mode {
        CrashMode::Refuse => "is down",
        CrashMode::Blackhole => "is down and unresponsive",
    };
    let name = |place: &Place| name(model, *place);
    let part = |place: &Place, endpoint: &Option<model::Target>| match endpoint {
        Some(_) => place.label_with(*endpoint, model),
        None => name(place),
    };
    match &model.faults[number].kind {
        FaultKind::Crash { place, mode } => format!("{} {}", name(place), down(mode)),
        FaultKind::CrashLeader { service, mode, .. } => {
            format!(
                "{} {}",
                name(&Place::Instance(*service, Place::LEADER)),
                down(mode)
            )
        }
        FaultKind::Stop { place, .. } => format!("{} is stopped", name(place)),
        FaultKind::Drain { place } => format!("{} is drained", name(place)),
        FaultKind::Pause { place } => format!("{} is paused", name(place)),
        FaultKind::Slow {
            place,
            endpoint,
            factor,
        } if *factor < 1.0 => {
            format!(
                "{} is {}× faster",
                part(place, endpoint),
                figure(1.0 / factor)
            )
        }
        FaultKind::Slow {
            place,
            endpoint,
            factor,
        } => {
            format!("{} is {}× slower", part(place, endpoint), figure(*factor))
        }
        FaultKind::SlowDisk { place, .. } => format!("the disk of {} is slow", name(place)),
        FaultKind::Errors {
            place,
            endpoint,
            ratio,
            ..
        } => {
            format!(
                "{} fails {} of its requests",
                part(place, endpoint),
                share(*ratio)
            )
        }
        FaultKind::Latency { from, to, add } => match add {
            Distribution::Constant(time) => {
                format!(
                    "packets{} take {} longer",
                    way(model, *from, *to),
                    duration(time.as_millis_f64())
                )
            }
            _ => format!("packets{} take longer", way(model, *from, *to)),
        },
        FaultKind::Loss {
            from, to, ratio, ..
        } => format!(
            "{} of the packets{} are lost",
            share(*ratio),
            way(model, *from, *to)
        ),
        FaultKind::Partition { groups, .. } => {
            let mut sides = groups
                .iter()
                .map(|group| group.iter().map(name).join(" and "));
            format!("a network partition separates {}", sides.join(" from "))
        }
        FaultKind::Config { label, .. } => format!("a config change sets `{label}`"),
        FaultKind::Surge { workload, factor } => {
            let load = match *factor {
                0.0 => "no requests".to_owned(),
                ..1.0 => format!("only {} of its usual load", share(*factor)),
                _ => format!("{}× its usual load", figure(*factor)),
            };
            format!("`{}` sends {load}", model.workloads[*workload].name)
        }
    }
}

fn name(model: &Model, place: Place) -> String {
    match place {
        Place::Instance(service, Place::LEADER) => {
            format!("the leader of `{}`", model.services[service].name)
        }
        Place::Zone(zone) => format!("zone `{}`", model.zones[zone].name),
        Place::Node(zone, node) => format!("node `{}`", model.node_name((zone, node))),
        Place::Part(_) => place.label(model),
        _ => format!("`{}`", place.label(model)),
    }
}

fn way(model: &Model, from: Option<Place>, to: Option<Place>) -> String {
    let ends = [("from", from), ("to", to)].into_iter();
    ends.filter_map(|(word, place)| Some(format!(" {word} {}", name(model, place?))))
        .collect()
}

/// The services without a disruption budget of which a drain evicts all instances.
fn evicted(model: &Model, event: EventId) -> Option<Vec<String>> {
    let EventId::Fault(number) = event else {
        return None;
    };
    let FaultKind::Drain { place } = model.faults[number].kind else {
        return None;
    };
    let hit = model.instances_at(place);
    let evicted = model.services.iter().enumerate().filter(|(id, service)| {
        let is_hit = |instance| hit.iter().any(|own| (own.0, own.1) == (*id, instance));
        model.services[*id].lifecycle.reconciler.budget.is_none()
            && (0..service.instances).all(is_hit)
    });
    Some(evicted.map(|(_, service)| service.name.clone()).collect())
}
