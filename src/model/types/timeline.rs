//! Everything that a model schedules, as one list.
//!
//! The reader sorts deployments and pushes by time, so an index into the model is no position in the file. Only this
//! module builds the path of an event.

use super::{
    Fault, FaultKind, Model, Occurrence, Push, QueueId, RateSegment, ServiceId, Source, Workload,
};
use crate::syntax::set::Set;
use clock::{Duration, Instant};
use sorted::Order;
use std::collections::BTreeMap;

/// Something that a model schedules.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Event {
    /// What it is.
    pub id: EventId,
    /// The service that it acts on, if it is one.
    pub target: Option<ServiceId>,
    /// `None`: a recurring fault. It may be after the end of the run.
    pub start: Option<Instant>,
    /// `None`: it lasts to the end, or only a run shows how long.
    pub end: Option<Instant>,
    /// Where it is written, as `--set` takes it: `deployments.1`, by its position in the file.
    pub path: String,
    /// The change of the model that leaves it out. A batch is moved behind the end of the run, as other keys may name its
    /// workload. So is a change of a rate that begins at 0, or that `run.load` scales by its peak.
    pub removal: Set,
    /// What must go with the `removal` of a `config` fault, if a later `back_to` counts it.
    pub renumbering: Option<Set>,
}

/// The identity of an event within one model.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum EventId {
    /// An index into [`Model::faults`].
    Fault(usize),
    /// An index into [`Model::deployments`].
    Deployment(usize),
    /// An index into the pushes of [`Model::config`]. The push of a `config` fault is only that fault.
    Push(usize),
    /// A `flush_at`, counted in the order of the file. One in the steps of a push or a deployment is a part of that.
    Flush(usize),
    /// The `purge_at` of a queue.
    Purge(QueueId),
    /// A `kill_at`, counted like flushes.
    Kill(usize),
    /// The batches of this workload.
    Batch(usize),
    /// The rate of this workload has several segments.
    RateChange(usize),
}

impl EventId {
    /// Whether it is a part of a workload. All others disturb the system, and a model without faults has none of them.
    pub fn is_load(self) -> bool {
        matches!(self, Self::Batch(_) | Self::RateChange(_))
    }
}

/// How the events of a model are written.
#[derive(Clone, Default)]
pub(crate) struct WrittenEvents {
    /// By deployment: its position in the file.
    pub(crate) deployments: Vec<usize>,
    /// By push.
    pub(crate) pushes: Vec<WrittenPush>,
    /// By position in the file: the YAML of each push without its `back_to`. Empty if no push goes back.
    pub(crate) push_texts: Vec<String>,
    pub(crate) flushes: Vec<TimedStep>,
    pub(crate) kills: Vec<TimedStep>,
    /// By workload, where the rate changes.
    pub(crate) profiles: BTreeMap<usize, WrittenProfile>,
}

#[derive(Clone, Copy)]
pub(crate) struct WrittenPush {
    /// In `config.pushes`; `None` for the push of a fault.
    pub(crate) position: Option<usize>,
    /// The service to which all of its keys belong.
    pub(crate) target: Option<ServiceId>,
    pub(crate) goes_back: bool,
}

/// A key of a step that names a time of the run.
#[derive(Clone)]
pub(crate) struct TimedStep {
    pub(crate) service: ServiceId,
    pub(crate) at: Instant,
    pub(crate) path: String,
}

/// A rate that changes, before `run.load` scales it.
#[derive(Clone)]
pub(crate) struct WrittenProfile {
    pub(crate) is_recording: bool,
    pub(crate) first: RateSegment,
    /// Its highest rate, if the profile needs it although the run does not reach it.
    pub(crate) kept_peak: Option<f64>,
}

/// Every scheduled thing, ordered by its start. Recurring faults come first.
pub fn timeline(model: &Model) -> Vec<Event> {
    let written = &model.written.events;
    let mut events = Vec::from_iter(fault_events(model).map(|(_, event)| event));
    for (number, deployment) in model.deployments.iter().enumerate() {
        let position = written.deployments.get(number).unwrap_or(&number);
        let (id, target) = (EventId::Deployment(number), Some(deployment.service));
        let path = format!("deployments.{position}");
        events.push(Event::lasting(id, target, Some(deployment.at), path));
    }
    for (number, push) in pushes(model).filter(|(_, push)| push.fault.is_none()) {
        let known = written.pushes.get(number);
        let position = known.and_then(|push| push.position).unwrap_or(number);
        let (id, target) = (EventId::Push(number), known.and_then(|push| push.target));
        let mut event = Event::lasting(id, target, Some(push.at), format!("{PUSHES}.{position}"));
        event.removal = renumbered_without(model, number).unwrap_or(event.removal);
        events.push(event);
    }
    let flushes = (0..).map(EventId::Flush).zip(&written.flushes);
    for (id, step) in flushes.chain((0..).map(EventId::Kill).zip(&written.kills)) {
        let path = step.path.clone();
        events.push(Event::instant(id, Some(step.service), step.at, path));
    }
    for (number, queue) in model.queues.iter().enumerate() {
        events.extend(queue.purge_at.map(|at| {
            let path = format!("queues.{}.purge_at", queue.name);
            Event::instant(EventId::Purge(number), None, Instant::ZERO + at, path)
        }));
    }
    let workloads = model.workloads.iter().enumerate();
    events.extend(workloads.filter_map(|(number, workload)| of_workload(model, number, workload)));
    events.order_by_key(|event| (event.start, event.id));
    events
}

/// Each fault with its event, in the order of the file.
pub fn fault_events(model: &Model) -> impl Iterator<Item = (&Fault, Event)> {
    let faults = model.faults.iter().enumerate();
    faults.map(|(number, fault)| (fault, of_fault(model, number, fault)))
}

/// Whether a model has events besides those of its load.
pub fn has_disturbances(model: &Model) -> bool {
    timeline(model).iter().any(|event| !event.id.is_load())
}

/// The changes that leave out all events besides those of the load.
pub fn without_faults(model: &Model) -> Vec<Set> {
    let mut sets = Vec::new();
    for event in timeline(model) {
        // A list goes as a whole, since each removal would move the elements behind it.
        let set = match event.id {
            EventId::Fault(_) => Set::new("faults", "[]"),
            EventId::Deployment(_) => Set::new("deployments", "[]"),
            EventId::Push(_) => Set::new(PUSHES, "[]"),
            EventId::Flush(_) | EventId::Purge(_) | EventId::Kill(_) => event.removal,
            EventId::Batch(_) | EventId::RateChange(_) => continue,
        };
        if !sets.contains(&set) {
            sets.push(set);
        }
    }
    sets
}

const PUSHES: &str = "config.pushes";

impl Event {
    fn lasting(
        id: EventId,
        target: Option<ServiceId>,
        start: Option<Instant>,
        path: String,
    ) -> Self {
        Self {
            id,
            target,
            start,
            end: None,
            removal: Set::new(&path, "null"),
            renumbering: None,
            path,
        }
    }

    fn instant(id: EventId, target: Option<ServiceId>, at: Instant, path: String) -> Self {
        Self {
            end: Some(at),
            ..Self::lasting(id, target, Some(at), path)
        }
    }

    /// Its `removal` and its `renumbering`.
    pub fn removals(&self) -> Vec<Set> {
        let sets = std::iter::once(&self.removal).chain(&self.renumbering);
        sets.cloned().collect()
    }
}

fn pushes(model: &Model) -> impl Iterator<Item = (usize, &Push)> {
    let pushes = model.config.iter().flat_map(|centre| &centre.pushes);
    pushes.enumerate()
}

fn of_fault(model: &Model, number: usize, fault: &Fault) -> Event {
    let push = pushes(model).find(|(_, push)| push.fault == Some(number));
    let push = push.map(|(push, _)| push);
    let target = match fault.kind {
        FaultKind::CrashLeader { service, .. } => Some(service),
        FaultKind::Config { .. } => {
            push.and_then(|push| model.written.events.pushes.get(push)?.target)
        }
        _ => fault.kind.place().and_then(|place| place.part()?.service),
    };
    let (start, end) = match fault.when {
        Occurrence::Once { at, lasts } => (Some(at), lasts.map(|lasts| at + lasts)),
        Occurrence::Renewal { .. } => (None, None),
    };
    let path = format!("faults.{number}");
    Event {
        end,
        renumbering: push.and_then(|push| renumbered_without(model, push)),
        ..Event::lasting(EventId::Fault(number), target, start, path)
    }
}

/// `config.pushes` without one push, if that changes the number of a configuration which a `back_to` names.
fn renumbered_without(model: &Model, removed: usize) -> Option<Set> {
    let written = &model.written.events;
    let all = Vec::from_iter(
        pushes(model)
            .map(|(_, push)| push.config)
            .zip(&written.pushes),
    );
    let (lost, _) = *all.get(removed).filter(|(_, push)| !push.goes_back)?;
    if !(all.iter()).any(|(config, push)| push.goes_back && *config >= lost) {
        return None;
    }
    let mut texts = BTreeMap::new();
    for (number, (config, push)) in all.into_iter().enumerate() {
        let Some(position) = push.position.filter(|_| number != removed) else {
            continue;
        };
        let mut text = written.push_texts[position].clone();
        if push.goes_back {
            let back_to = config - u32::from(config >= lost);
            text.insert_str(text.len() - 1, &format!(", back_to: {back_to}"));
        }
        texts.insert(position, text);
    }
    let texts = Vec::from_iter(texts.into_values());
    Some(Set::new(PUSHES, format!("[{}]", texts.join(", "))))
}

fn of_workload(model: &Model, number: usize, workload: &Workload) -> Option<Event> {
    let path = |key: &str| format!("workloads.{}.{key}", workload.name);
    let after_the_run = model.run.duration.saturating_mul(2);
    let (process, profile) = match workload.source {
        Source::Batch {
            at, every, jitter, ..
        } => {
            return Some(Event {
                end: every.is_none().then(|| at + jitter),
                removal: Set::new(path("batch.at"), after_the_run.to_string()),
                ..Event::lasting(EventId::Batch(number), None, Some(at), path("batch"))
            });
        }
        Source::Poisson(ref profile) => ("poisson", profile),
        Source::Deterministic(ref profile) => ("deterministic", profile),
        _ => return None,
    };
    let (first, second, last) = (profile.0.first()?, profile.0.get(1)?, profile.0.last()?);
    let written = model.written.events.profiles.get(&number);
    let rate = first_rate(
        written.map_or(first, |profile| &profile.first),
        written.and_then(|profile| Some((after_the_run, profile.kept_peak?))),
    );
    let (path, removal) = if written.is_some_and(|profile| profile.is_recording) {
        let arrivals = format!("{{{process}: {{rate: {rate}}}}}");
        (path("arrivals.trace"), Set::new(path("arrivals"), arrivals))
    } else {
        let path = path(&format!("arrivals.{process}.rate"));
        (path.clone(), Set::new(path, rate))
    };
    Some(Event {
        end: (last.rate == first.rate).then(|| last.at + last.ramp),
        removal,
        ..Event::lasting(EventId::RateChange(number), None, Some(second.at), path)
    })
}

/// A rate as a model writes it: that of the first segment, and perhaps another from a later time on.
fn first_rate(
    &RateSegment { rate, ramp, .. }: &RateSegment,
    later: Option<(Duration, f64)>,
) -> String {
    let first = format!("{{at: 0s, rate: {rate}/s, ramp: {ramp}}}");
    match later {
        Some((at, peak)) => format!("[{first}, {{at: {}, rate: {peak}/s}}]", at.max(ramp)),
        None if ramp.is_zero() => format!("{rate}/s"),
        None => format!("[{first}]"),
    }
}
