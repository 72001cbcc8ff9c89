//! A story in sentences: its trigger, its mechanism, and what reruns have shown. `run`, its report, the page and `explain`
//! share them.

use super::rows::per_run;
use itertools::{Itertools, chain};
use media::units::{availability, clock, figure, listed, milliseconds, only_if, percent};
use media::words::capital;
use media::words::slo::label;
use study::record::ObjectiveRecord;
use study::{
    Diagnosis, Figure, FiredLimit, Incident, Kind, LimitRerun, MetricKey, Story, Symptom, Tail,
    Trigger, Unit, When, sentence,
};

const MAX_NAMED: usize = 2;

/// `2:00–2:30`.
pub(crate) fn heading(story: &Story) -> String {
    match story.when {
        When::Always => "Always".to_owned(),
        When::During(from, to) => format!("{}–{}", clock(from), to.map_or("end".to_owned(), clock)),
        When::InAll => "In all".to_owned(),
    }
}

/// The trigger and the mechanism, neither with a measured figure.
pub(crate) fn told(diagnosis: &Diagnosis, story: &Story) -> String {
    let lead = &diagnosis.incidents[story.incidents[0]];
    let from_s = match story.when {
        When::During(from_s, _) => Some(from_s),
        _ => None,
    };
    let trigger = listed(
        story.triggers.iter().map(|own| event(own, from_s)),
        MAX_NAMED,
        ", and ",
    );
    let trigger = trigger.or_else(|| from_s.map(|_| "no trigger is known".to_owned()));
    let meanwhile =
        (story.meanwhile.iter()).map(|fault| format!("; before that, {}", event(fault, None)));
    let trigger = trigger.map(|words| chain([words], meanwhile).join(""));
    let mechanism = match &story.clauses[..] {
        [] => "the cause is not known".to_owned(),
        clauses => sentence(clauses),
    };
    let assumed = lead
        .root_causes
        .iter()
        .take(1)
        .flat_map(|root| &root.assumed);
    let assumed = listed(assumed.map(|path| format!("`{path}`")), MAX_NAMED, ", ");
    sentences([
        trigger,
        Some(mechanism),
        story
            .misses_slo_alone
            .then(|| "that alone misses the SLO".to_owned()),
        assumed.map(|paths| format!("this rests on the assumed {paths}")),
    ])
}

/// What reruns have shown, with the deciding setting. Counts are those of one run.
pub(crate) fn reruns(diagnosis: &Diagnosis, story: &Story, runs: u32) -> String {
    let all = story
        .incidents
        .iter()
        .map(|position| &diagnosis.incidents[*position]);
    let lead = &diagnosis.incidents[story.incidents[0]];
    let deciding = all.clone().find_map(|incident| incident.limits.first());
    let own = Vec::from_iter(all.filter(|other| other.symptom == lead.symptom));
    let intended = only_if(
        !diagnosis.rejections.is_empty(),
        ", apart from intended rejections",
    );
    // A rerun is judged by the whole run, so its gain may belong to another story.
    let is_judged = story.when != When::Always || diagnosis.stories.len() == 1;
    sentences([
        story
            .triggers
            .first()
            .and_then(|trigger| without(&own, trigger, runs, intended)),
        cleared(lead).filter(|_| story.triggers.is_empty() && is_judged),
        deciding.map(|limit| setting(diagnosis, limit)),
    ])
}

fn sentences(all: impl IntoIterator<Item = Option<String>>) -> String {
    all.into_iter()
        .flatten()
        .map(|words| capital(&words) + ".")
        .join(" ")
}

/// Where the slow requests of a story spend their time, if they are what it is about, or miss an SLO.
pub(crate) fn tail<'a>(diagnosis: &'a Diagnosis, story: &Story) -> Option<&'a Tail> {
    let all = story.incidents.iter().map(|at| &diagnosis.incidents[*at]);
    let mut slow = all
        .enumerate()
        .filter(|(at, it)| it.symptom == Symptom::Slow && (*at == 0 || it.misses_slo));
    slow.find_map(|(_, it)| {
        diagnosis
            .tails
            .iter()
            .find(|tail| tail.subject == it.subject)
    })
}

/// ``at 2:00, `payment` is 8× slower for 30 s (checkout.yaml:94)``, without its time if that is `known_s`.
pub(crate) fn event(trigger: &Trigger, known_s: Option<f64>) -> String {
    let start = (trigger.start_s).filter(|start_s| *start_s != known_s.unwrap_or(0.0));
    let when = start.map(|start_s| format!("at {}, ", clock(start_s)));
    let place = (trigger.location.as_ref()).map(|location| format!(" ({location})"));
    [when, Some(trigger.words.clone()), place]
        .into_iter()
        .flatten()
        .collect()
}

/// What is left of some incidents in the rerun without a trigger; `None` unless all of them had that rerun.
fn without(
    incidents: &[&Incident],
    trigger: &Trigger,
    runs: u32,
    intended: &str,
) -> Option<String> {
    let reruns = incidents.iter().map(|incident| {
        let own = incident
            .triggers
            .iter()
            .find(|own| own.path == trigger.path)?;
        Some((own, own.without?))
    });
    let reruns = reruns.collect::<Option<Vec<_>>>()?;
    if reruns.iter().all(|(own, _)| own.confirmed.is_none()) {
        return Some("the failures are too few for a rerun to confirm the trigger".to_owned());
    }
    // A metric is about the whole run, and so covers the bursts, too.
    let metric =
        (reruns.iter()).find_map(|(own, value)| Some(value_of(own.metric.as_ref()?, *value)));
    let left = match (metric, reruns.iter().map(|(_, failed)| failed).sum::<f64>()) {
        (Some(value), _) => value,
        (None, 0.0) => format!("no request fails in this time{intended}"),
        (None, failed) => format!(
            "the failures in this time fall to {}{intended}",
            per_run(failed / f64::from(runs))
        ),
    };
    let events = (incidents[0].triggers.iter()).filter(|own| own.start_s.is_some());
    let which = if events.count() > 1 {
        "the first trigger"
    } else {
        "that trigger"
    };
    Some(format!("without {which}, {left}"))
}

/// ``p99 of `shoppers` is 35 ms``.
fn value_of(metric: &str, value: f64) -> String {
    let key = MetricKey::parse(metric).expect("a rerun is judged by a metric");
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

/// The events that reruns have cleared.
fn cleared(incident: &Incident) -> Option<String> {
    let cleared = (incident.triggers.iter()).filter(|trigger| trigger.confirmed == Some(false));
    if cleared.clone().any(|trigger| trigger.path.is_none()) {
        return Some("this also happens without any fault or change".to_owned());
    }
    let labels = listed(
        cleared.map(|trigger| format!("`{}`", trigger.label)),
        MAX_NAMED,
        ", or without ",
    )?;
    Some(format!("a rerun without {labels} does not end this"))
}

/// The deciding setting with its place, and the value that the table of fixes has for its other value.
fn setting(diagnosis: &Diagnosis, limit: &FiredLimit) -> String {
    let imported = (limit.origin.declared_at.as_ref()).map(|place| format!("from {place}"));
    let notes = [&limit.known_as, &limit.origin.location, &imported];
    let notes = listed(notes.into_iter().flatten(), notes.len(), ", ");
    let today = match &*limit.value {
        "null" => "not set",
        value => value,
    };
    let LimitRerun {
        value,
        result,
        metric,
        gives_up_work,
        along_with,
    } = &limit.rerun;
    let other = value.as_ref().map(|value| format!("With {value}"));
    let mut slos = diagnosis.slo.iter();
    let result = match slos.find(|slo| MetricKey::from(*slo).to_string() == *metric) {
        Some(slo) if slo.implied().is_none() => {
            let value = figure(*result, slo.unit(), Some(slo.target));
            format!("the {} {} {value}", label(slo), verb(slo))
        }
        _ => value_of(metric, *result),
    };
    format!(
        "the deciding setting is `{}`, which is {today}{}. {}{}, {result}{}",
        limit.path,
        notes.map_or(String::new(), |notes| format!(" ({notes})")),
        other.as_deref().unwrap_or("Without it"),
        only_if(!along_with.is_empty(), " and the keys that go with it"),
        only_if(*gives_up_work, ", but other work is lost or degraded"),
    )
}

/// The label of a share of bad cases is a plural.
pub(super) fn verb(slo: &ObjectiveRecord) -> &'static str {
    if slo.is_least() || slo.unit() == Unit::Milliseconds {
        "is"
    } else {
        "are"
    }
}
