//! Incidents in sentences: what happens, what users notice, and the cause. `run`, its report, the page and `explain` share them.

use crate::units::{
    availability, clock, count, listed, milliseconds, only_if, percent, plural, significant,
};
use crate::words::{by_key, capital};
use itertools::Itertools;
use std::collections::BTreeMap;
use study::internal::{
    Diagnosis, Factor, Figure, Incident, Kind, Mechanism, Symptom, Tail, Trigger,
};

const MAX_TRIGGERS: usize = 2;
/// A cause with this share of an incident is stated without it.
const DOMINANT_SHARE: f64 = 0.85;
/// A further cause is shown if it has this part of the share of the first.
const SIMILAR_SHARE: f64 = 0.5;
/// A symptom that lasts for a smaller part of its story is given its own times.
const MIN_OF_SPAN: f64 = 0.5;
/// Without a rerun, an event is no trigger of an incident of which more than this share has passed.
const MAX_EARLY: f64 = 0.1;

/// How much is said about each incident.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Depth {
    /// Its first cause.
    Brief,
    /// Also the causes of a similar share, and what made it worse.
    Usual,
    /// Also the setting that a rerun has confirmed.
    WithSetting,
}

/// The incidents with one trigger, or without any and with one cause.
pub(crate) struct Story<'a> {
    /// `2:00–2:30`.
    pub(crate) when: String,
    pub(crate) from_s: Option<f64>,
    /// One for each symptom and cause; the first begins with the trigger.
    pub(crate) paragraphs: Vec<String>,
    /// Where its slow requests spend their time.
    pub(crate) tail: Option<&'a Tail>,
}

/// In the order of the diagnosis, which has the worst first.
pub(crate) fn stories(diagnosis: &Diagnosis, depth: Depth) -> Vec<Story<'_>> {
    let keyed = told(diagnosis).map(|incident| {
        let event = triggers(incident).first().map(|trigger| &trigger.label);
        let is_steady = incident.span_s.is_none() && has_times(incident);
        (
            (
                event,
                is_steady,
                root(incident).filter(|_| event.is_none()),
                is_of_warmup(incident),
            ),
            incident,
        )
    });
    by_key(keyed)
        .iter()
        .map(|(_, own)| story(diagnosis, own, depth))
        .collect()
}

/// All incidents but those that any healthy run has: its slowest 1 %, and the failures of its start.
pub(crate) fn told(diagnosis: &Diagnosis) -> impl Iterator<Item = &Incident> {
    diagnosis.incidents.iter().filter(|incident| {
        let has_no_limit = tail(diagnosis, incident)
            .is_some_and(|tail| tail.objective.is_none() && !tail.has_default_limit);
        incident.misses_slo
            || !has_no_limit && (!is_of_warmup(incident) || !incident.triggers.is_empty())
    })
}

/// Whether it has a span, unless it is spread over the run.
fn has_times(incident: &Incident) -> bool {
    matches!(
        incident.symptom,
        Symptom::Failed | Symptom::Degraded | Symptom::Slow
    )
}

fn story<'a>(diagnosis: &'a Diagnosis, incidents: &[&'a Incident], depth: Depth) -> Story<'a> {
    let tail_of = |incident| tail(diagnosis, incident);
    let parts = by_key(incidents.iter().map(|&incident| {
        let is_of_requests =
            has_times(incident) && Kind::of_subject(&incident.subject).0 == Kind::Workload;
        let subject = (!is_of_requests).then_some(&incident.subject);
        (
            (
                incident.symptom,
                subject,
                root(incident),
                tail_of(incident).map(|tail| tail.limit_ms),
            ),
            incident,
        )
    }));
    // Those with the same cause follow each other.
    let parts = by_key(parts.into_iter().map(|part| (part.0.2, part)));
    let parts = Vec::from_iter(parts.into_iter().flat_map(|(_, parts)| parts));
    let whole = span_s(incidents);
    let mut paragraphs = Vec::new();
    for (position, (key, own)) in parts.iter().enumerate() {
        let (mut sentences, mut noticed) = (Vec::new(), symptom(own, tail_of(own[0])));
        // Outside of a burst, the count is that of the whole run, and the span leaves out its ends.
        let is_spread = own
            .iter()
            .any(|it| has_times(it) && it.burst.is_none() && it.span_s.is_some());
        let mostly = only_if(is_spread, "mostly ");
        if let Some(([from, to], [start, end])) = span_s(own).zip(whole)
            && to - from < MIN_OF_SPAN * (end - start)
        {
            noticed = format!("{mostly}from {} to {}, {noticed}", clock(from), clock(to));
        } else if is_spread {
            noticed = format!("mostly in this time, {noticed}");
        }
        let mut events = triggers(own[0])
            .into_iter()
            .map(|trigger| event(trigger, whole));
        if position == 0 {
            sentences.extend(events.next());
            let alike = incidents
                .iter()
                .filter_map(|incident| Some(&triggers(incident).first()?.path))
                .unique()
                .count();
            sentences.extend((alike > 1).then(|| format!("there are {alike} such events")));
            noticed += &without_trigger(own).unwrap_or_default();
        }
        if key.2.is_some() && position > 0 && parts[position - 1].0.2 == key.2 {
            sentences.push(format!("for the same reason, {noticed}"));
        } else {
            let also = only_if(position > 0, "besides, ");
            sentences.extend((key.0 != Symptom::RolledBack).then(|| format!("{also}{noticed}")));
            sentences.extend(causes(own, depth));
        }
        if position == 0 {
            sentences.extend(events.map(|event| format!("a further trigger: {event}")));
            sentences.extend(cleared(own[0]));
            sentences.extend(setting(own).filter(|_| depth == Depth::WithSetting));
        }
        paragraphs.push(
            sentences
                .iter()
                .map(|sentence| capital(sentence) + ".")
                .join(" "),
        );
    }
    let when = match whole {
        Some([from, to]) => format!("{}–{}", clock(from), clock(to)),
        None if has_times(incidents[0]) => "Throughout".to_owned(),
        None => "In all".to_owned(),
    };
    Story {
        when,
        from_s: whole.map(|[from, _]| from),
        paragraphs,
        tail: incidents.iter().find_map(|incident| tail_of(incident)),
    }
}

pub(crate) fn tail<'a>(diagnosis: &'a Diagnosis, incident: &Incident) -> Option<&'a Tail> {
    let mut tails = diagnosis.tails.iter();
    tails.find(|tail| incident.symptom == Symptom::Slow && tail.subject == incident.subject)
}

fn root(incident: &Incident) -> Option<(Mechanism, &str)> {
    incident
        .root_causes
        .first()
        .map(|root| (root.mechanism, &*root.at))
}

fn is_of_warmup(incident: &Incident) -> bool {
    !incident.measured.is_empty() && incident.measured.values().all(|count| *count == 0)
}

/// From the first to the last, in whole seconds.
pub(crate) fn span_s(incidents: &[&Incident]) -> Option<[f64; 2]> {
    let spans = incidents.iter().filter_map(|incident| incident.span_s);
    let [from, to] = spans.reduce(|[from, to], [start, end]| [from.min(start), to.max(end)])?;
    Some([from.round(), to.ceil()])
}

/// Those that no rerun has cleared. Before any rerun, the event that came before may stand in for them.
pub(crate) fn triggers(incident: &Incident) -> Vec<&Trigger> {
    let open = incident.triggers.iter().filter(|trigger| {
        // Late messages are dated by their publication, which may be before the event.
        let is_sure = trigger.confirmed.is_some() || incident.symptom == Symptom::Slow;
        let latest = incident.span_s.map(|[from, to]| {
            if is_sure {
                to
            } else {
                from + MAX_EARLY * (to - from) + 1.0
            }
        });
        let is_in_time = latest.is_none_or(|latest| trigger.start_s <= Some(latest));
        trigger.confirmed != Some(false) && is_in_time
    });
    let preceding = incident
        .preceded_by
        .iter()
        .filter(|_| incident.triggers.is_empty());
    // A setting is shown only in place of an event.
    let all = open
        .chain(preceding)
        .enumerate()
        .filter(|(position, trigger)| *position == 0 || trigger.start_s.is_some());
    all.map(|(_, trigger)| trigger).take(MAX_TRIGGERS).collect()
}

/// ``at 2:00, `payment` is 8× slower for 30 s (checkout.yaml:94)``, with its time if the incident begins at another.
pub(crate) fn event(trigger: &Trigger, span_s: Option<[f64; 2]>) -> String {
    let start = trigger
        .start_s
        .filter(|start_s| start_s.round() != span_s.map_or(0.0, |[from, _]| from));
    let when = start.map(|start_s| format!("at {}, ", clock(start_s)));
    let place = trigger
        .location
        .as_ref()
        .map(|location| format!(" ({location})"));
    [when, Some(trigger.words.clone()), place]
        .into_iter()
        .flatten()
        .collect()
}

/// What users notice of some incidents with one symptom.
pub(crate) fn symptom(incidents: &[&Incident], tail: Option<&Tail>) -> String {
    let (first, affected) = (
        incidents[0],
        incidents.iter().map(|incident| incident.affected).sum(),
    );
    let (kind, name) = Kind::of_subject(&first.subject);
    let mut by_subject = BTreeMap::new();
    for (subject, count) in incidents.iter().flat_map(|incident| &incident.measured) {
        *by_subject.entry(Kind::of_subject(subject).1).or_insert(0) += count;
    }
    by_subject.retain(|_, count| *count > 0);
    let noun = match (first.symptom, kind) {
        (Symptom::RolledBack, _) => return format!("the change of `{name}` is rolled back"),
        (Symptom::WrongOrders, _) => "order",
        (_, Kind::Queue) => "message",
        (_, Kind::Transaction) => "transaction",
        (_, Kind::Group) => "acknowledged write",
        _ => "request",
    };
    let number = if by_subject.is_empty() {
        affected
    } else {
        by_subject.values().sum()
    };
    let who = match Vec::from_iter(by_subject)[..] {
        [] if first.symptom == Symptom::WrongOrders || is_of_warmup(first) => plural(number, noun),
        // Only the first of many runs are profiled.
        [] if first.symptom == Symptom::Slow => format!(
            "{} of all {noun}s of `{name}`",
            percent(affected as f64 / first.total as f64)
        ),
        [] => format!("{} of `{name}`", plural(number, noun)),
        [(only, _)] => format!("{} of `{only}`", plural(number, noun)),
        [(one, some), (other, more)] => format!(
            "{} of `{one}` and {} of `{other}`",
            plural(some, noun),
            count(more)
        ),
        ref several => format!("{} of {} workloads", plural(number, noun), several.len()),
    };
    let [many, one] = match first.symptom {
        Symptom::Degraded => ["get a degraded response", "gets a degraded response"],
        Symptom::Slow => ["take over", "takes over"],
        Symptom::DeadLetters => ["become dead letters", "becomes a dead letter"],
        Symptom::Lost | Symptom::LostWrites => ["are lost", "is lost"],
        Symptom::WrongOrders => ["end wrong", "ends wrong"],
        Symptom::Stuck => ["are stuck", "is stuck"],
        Symptom::Failed | Symptom::RolledBack => ["fail", "fails"],
    };
    let bursts = incidents
        .iter()
        .filter(|incident| incident.burst.is_some())
        .count();
    let end = match tail.map(|tail| (tail, milliseconds(tail.limit_ms))) {
        Some((tail, limit)) if tail.has_default_limit => {
            format!(" {limit}, which counts as late where there is no SLO")
        }
        Some((tail, limit)) if tail.objective.is_none() => format!(" {limit}, which is their p99"),
        Some((_, limit)) => format!(" {limit}"),
        None if is_of_warmup(first) => " in the warm-up, which the SLOs leave out".to_owned(),
        None if bursts > 1 => format!(" in {bursts} bursts"),
        None if first.lasts => ", until the end of the run".to_owned(),
        None => String::new(),
    };
    format!("{who} {}{end}", if number == 1 { one } else { many })
}

/// What is left of some incidents in the rerun without their first trigger; `None` unless all of them had that rerun.
fn without_trigger(incidents: &[&Incident]) -> Option<String> {
    let all: Vec<&Trigger> = incidents
        .iter()
        .map(|incident| triggers(incident).first().copied())
        .collect::<Option<_>>()?;
    let values: Vec<f64> = all
        .iter()
        .map(|trigger| trigger.without)
        .collect::<Option<_>>()?;
    // A metric is about the whole run, and so covers the bursts, too.
    let metric = all
        .iter()
        .zip(&values)
        .find_map(|(trigger, value)| Some(value_of(trigger.metric.as_ref()?, *value)));
    Some(match (metric, values.iter().sum::<f64>()) {
        _ if all.iter().all(|trigger| trigger.confirmed.is_none()) => {
            ", too few to confirm the trigger".to_owned()
        }
        (Some(value), _) => format!(". Without that trigger, {value}"),
        (None, 0.0) => ", and none without that trigger".to_owned(),
        (None, failed) => format!(", and {} without that trigger", count(failed as u64)),
    })
}

/// ``p99 of `shoppers` is 35 ms``.
fn value_of(metric: &str, value: f64) -> String {
    let key = study::internal::MetricKey::parse(metric).expect("a rerun is judged by a metric");
    let name = if key.component.is_empty() {
        "orders"
    } else {
        key.component
    };
    match key.figure {
        Figure::Availability => format!("the availability of `{name}` is {}", availability(value)),
        Figure::Latency(statistic) | Figure::Delay(statistic) | Figure::Completion(statistic) => {
            format!(
                "the {}{} of `{name}` is {}",
                only_if(key.kind == Kind::Queue, "delay "),
                statistic.name().replace('_', "."),
                milliseconds(value)
            )
        }
        _ if value == 0.0 => "there are none".to_owned(),
        _ => format!("their share is {}", percent(value)),
    }
}

/// The events that reruns have cleared, if that leaves no trigger.
fn cleared(incident: &Incident) -> Option<String> {
    let cleared = incident
        .triggers
        .iter()
        .filter(|_| triggers(incident).is_empty());
    if cleared.clone().any(|trigger| trigger.path.is_none()) {
        return Some("this also happens without any fault or change".to_owned());
    }
    let labels = listed(
        cleared.map(|trigger| format!("`{}`", trigger.label)),
        MAX_TRIGGERS,
        ", or without ",
    )?;
    Some(format!(
        "no single trigger is confirmed: a rerun without {labels} does not end this"
    ))
}

/// The causes of some incidents with the same first one. A share is that of all of them.
pub(crate) fn causes(incidents: &[&Incident], depth: Depth) -> Vec<String> {
    let worst = incidents
        .iter()
        .max_by_key(|incident| incident.affected)
        .expect("there is an incident");
    let share = |cause: &Factor| {
        let parts = incidents.iter().flat_map(|incident| {
            let same = incident
                .root_causes
                .iter()
                .filter(|other| (other.mechanism, &other.at) == (cause.mechanism, &cause.at));
            same.map(|other| other.share * incident.affected as f64)
        });
        parts.sum::<f64>()
            / incidents
                .iter()
                .map(|incident| incident.affected)
                .sum::<u64>() as f64
    };
    let Some(first) = worst.root_causes.first() else {
        return vec!["the cause is not known".to_owned()];
    };
    let mut sentences = Vec::new();
    let whole = if worst.symptom == Symptom::Slow {
        "the delay"
    } else {
        "them"
    };
    let similar = worst.root_causes[1..]
        .iter()
        .filter(|cause| depth != Depth::Brief && share(cause) >= SIMILAR_SHARE * share(first));
    sentences.push(match share(first) {
        DOMINANT_SHARE.. => first.words.clone(),
        part => format!(
            "for {} % of {whole}, the cause is that {}",
            significant(100.0 * part, 2),
            first.words
        ),
    });
    let mechanisms = |cause: &Factor| {
        (
            cause.mechanism,
            cause.behind.as_ref().map(|behind| behind.mechanism),
        )
    };
    let mut previous = first;
    for cause in similar {
        let part = significant(100.0 * share(cause), 2);
        sentences.push(
            if mechanisms(cause) == mechanisms(previous) && cause.at != previous.at {
                format!("for {part} %, the same happens at `{}`", cause.at)
            } else {
                format!("for {part} %, it is that {}", cause.words)
            },
        );
        previous = cause;
    }
    // What made it worse belongs to the first cause.
    let worse = worst
        .made_worse
        .iter()
        .filter(|worse| depth != Depth::Brief && !worse.is_minor);
    // One mechanism may act on several calls.
    let worse = worse.unique_by(|worse| &worse.words);
    sentences.splice(1..1, worse.map(|worse| worse.words.clone()));
    let assumed = listed(
        first.assumed.iter().map(|path| format!("`{path}`")),
        2,
        ", ",
    );
    sentences.extend(assumed.map(|paths| format!("this rests on the assumed {paths}")));
    sentences
}

/// The setting with which a rerun of all these incidents has done better.
fn setting(incidents: &[&Incident]) -> Option<String> {
    let limit = incidents[0].limits.first()?;
    let rerun = limit.rerun.as_ref()?;
    let reruns = incidents.iter().map(|incident| {
        let own = incident
            .limits
            .first()
            .filter(|own| own.path == limit.path)?
            .rerun
            .as_ref()?;
        (own.value == rerun.value).then_some(own)
    });
    let (reruns, name) = (reruns.collect::<Option<Vec<_>>>()?, &incidents[0].subject);
    let metric = reruns
        .iter()
        .find_map(|own| Some(value_of(own.metric.as_ref()?, own.result)));
    let result = match (metric, reruns.iter().map(|own| own.result).sum::<f64>()) {
        (Some(value), _) => value,
        (None, 0.0) => format!("no request of `{name}` fails in that time"),
        (None, 1.0) => format!("one request of `{name}` fails in that time"),
        (None, failed) => format!(
            "{} requests of `{name}` fail in that time",
            count(failed as u64)
        ),
    };
    let imported = limit
        .origin
        .declared_at
        .as_ref()
        .map(|place| format!("from {place}"));
    let notes = [
        limit.known_as.as_ref(),
        limit.origin.location.as_ref(),
        imported.as_ref(),
    ];
    let notes = listed(notes.into_iter().flatten(), notes.len(), ", ")
        .map_or(String::new(), |notes| format!(" ({notes})"));
    Some(match &rerun.value {
        Some(value) => format!(
            "with `{}` at {value} instead of {}{notes}, {result}",
            limit.path, limit.value
        ),
        None => format!("without `{}`{notes}, {result}", limit.path),
    })
}
