//! Joins the incidents of one trigger and one time into a story, with its clauses and its rows.

mod clauses;
mod rows;

use super::content::diagnosis::{Diagnosis, Incident, Story, Symptom, Trigger, When};
use super::evidence::bursts::{self, MIN_SHARE_OF_BURST};
use super::evidence::events::{self, Event, EventKind};
use super::evidence::view::{MAX_QUIET_WINDOWS, View};
use super::evidence::witness::ranked;
use super::incidents::{self, triggers::trigger};
use clauses::Told;
use itertools::chain;
use record::RunRecord;
use sorted::{Order, Ordered};
use std::ops::Range;

const MAX_TRIGGERS: usize = 2;
/// An incident joins the story of another if this part of its time lies in that.
const MIN_OVERLAP: f64 = 0.5;
/// Rounding would change the figures of a shorter span too much.
const MIN_ROUNDED_S: f64 = 5.0;
/// Without a rerun, an event is no trigger of an incident of which more than this share has passed.
const MAX_EARLY: f64 = 0.1;

/// Diagnoses a run from its record alone. No trigger is confirmed.
pub fn diagnose(record: &RunRecord) -> Diagnosis {
    let mut diagnosis = incidents::find(record);
    tell(record, &mut diagnosis);
    diagnosis
}

/// Sets the stories of a diagnosis, and what they leave out. Reruns change them, as they confirm or clear triggers.
pub fn tell(record: &RunRecord, diagnosis: &mut Diagnosis) {
    let (groups, measured) = (groups(record, diagnosis), events::measured(record));
    let timed = || groups.iter().filter_map(|group| group.windows.as_ref());
    let starts = timed()
        .filter(|windows| windows.end > measured.start)
        .map(|windows| windows.start);
    let before = View {
        record,
        windows: diagnosis.before.start..starts.fold(diagnosis.before.end, usize::min),
    };
    let stories = Vec::from_iter(groups.iter().map(|group| story(diagnosis, group, &before)));
    let named = stories
        .iter()
        .flat_map(|story| chain(&story.triggers, &story.meanwhile));
    let named = Vec::from_iter(named.map(|trigger| trigger.path.as_deref()));
    // Stale reads have no time and no chain, so any event may be their trigger.
    let has_stale_reads = (record.groups.values()).any(|group| group.count("stale_reads") > 0);
    let others = Event::all(record, record.simulated_s).filter(|event| {
        !has_stale_reads
            && event.kind != EventKind::Load
            && event.span.is_some()
            && !named.contains(&event.id)
    });
    let other_events = Vec::from_iter(others.map(|event| trigger(record, event)));
    let has_background = (groups.iter())
        .any(|group| group.windows.is_none() && group.incidents[0].1.symptom == Symptom::Failed);
    let runs = f64::from(record.replications);
    let rows = record
        .causes
        .counts
        .iter()
        .filter(|row| row.window as usize >= measured.start);
    let (intended, others): (Vec<_>, Vec<_>) =
        rows.partition(|row| bursts::is_intended(record, row));
    let others = others.iter().filter(|row| {
        !has_background && timed().all(|windows| !windows.contains(&(row.window as usize)))
    });
    diagnosis.other_failures = others.map(|row| row.count).sum::<u64>() as f64 / runs;
    diagnosis.rejections = ranked(
        intended
            .iter()
            .map(|row| (row.workload.clone(), row.count as f64 / runs)),
    );
    (diagnosis.stories, diagnosis.other_events) = (stories, other_events);
}

/// The incidents of a story with their positions, and its windows.
struct Group<'a> {
    incidents: Vec<(usize, &'a Incident)>,
    windows: Option<Range<usize>>,
}

impl<'a> Group<'a> {
    fn lead(&self) -> &'a Incident {
        self.incidents[0].1
    }

    /// Those of its first incident that has any.
    fn triggers(&self) -> Vec<&'a Trigger> {
        let mut each = (self.incidents.iter()).map(|(_, own)| Vec::from_iter(triggers(own)));
        each.find(|own| !own.is_empty()).unwrap_or_default()
    }

    /// Whether the rows of both would count the same requests, and no two triggers tell them apart.
    fn shares_requests(&self, other: &Self) -> bool {
        let overlaps = (self.windows.as_ref().zip(other.windows.as_ref()))
            .is_some_and(|(own, other)| own.start < other.end && other.start < own.end);
        let [own, others] = [self, other].map(|group| Some(&group.triggers().first()?.path));
        overlaps
            && rows::is_of_requests(self.lead())
            && rows::is_of_requests(other.lead())
            && own.zip(others).is_none_or(|(own, others)| own == others)
    }

    fn absorb(&mut self, other: Self) {
        self.windows = (self.windows.take().zip(other.windows))
            .map(|(own, other)| own.start.min(other.start)..own.end.max(other.end));
        self.incidents.extend(other.incidents);
    }

    /// Adds an incident if it belongs here. One with the same symptom extends the time, and one with another must lie in it.
    fn take(&mut self, position: usize, incident: &'a Incident) -> bool {
        let lead = self.lead();
        let [event, own_event] = [lead, incident].map(|incident| {
            triggers(incident)
                .next()
                .map(|trigger| (&trigger.path, &trigger.label))
        });
        let [cause, own_cause] = [lead, incident].map(|incident| {
            incident
                .root_causes
                .first()
                .map(|root| (root.mechanism, &root.at))
        });
        let has_same_start = event == own_event && (event.is_some() || cause == own_cause);
        let is_alike = lead.symptom == incident.symptom
            && rows::is_of_requests(lead)
            && rows::is_of_requests(incident);
        let (Some(all), Some(own)) = (&mut self.windows, &incident.windows) else {
            let belongs = has_same_start && is_alike && self.windows == incident.windows;
            self.incidents
                .extend(belongs.then_some((position, incident)));
            return belongs;
        };
        let shared = all.start.max(own.start)..all.end.min(own.end);
        let is_inside = shared.len() as f64 >= MIN_OVERLAP * own.len() as f64;
        // Without a trigger of its own, what goes on at once for the same reason is still this story.
        let goes_on = own_event.is_none()
            && cause == own_cause
            && (all.start..=all.end + MAX_QUIET_WINDOWS).contains(&own.start);
        // What follows the end of a fault for another reason, such as the return of an old leader, is a story of its own.
        let is_aftermath = cause != own_cause && follows_the_end(incident, lead);
        if is_alike && (has_same_start && !is_aftermath || goes_on) {
            *all = all.start.min(own.start)..all.end.max(own.end);
        } else if !is_inside || !has_same_start && own_event.is_some() {
            // A few slow requests after much more harm of the same trigger are no story.
            return has_same_start && incident.symptom == Symptom::Slow && is_minor(incident, lead);
        }
        self.incidents.push((position, incident));
        true
    }
}

/// Whether the trigger of two incidents ends in the time between them.
fn follows_the_end(later: &Incident, earlier: &Incident) -> bool {
    let ended_s = triggers(later).next().and_then(|trigger| trigger.ended_s);
    let gap = earlier.span_s.zip(later.span_s);
    ended_s
        .zip(gap)
        .is_some_and(|(ended_s, ([_, from_s], [to_s, _]))| from_s < ended_s && ended_s <= to_s)
}

fn is_more_than_chance(record: &RunRecord, burst: &Incident, before: &Range<usize>) -> bool {
    let before = View {
        record,
        windows: before.clone(),
    };
    let usual = before
        .harm(&burst.subject, burst.symptom)
        .unwrap_or_default();
    let share = usual.harmed as f64 / usual.ended.max(1) as f64;
    bursts::is_burst(
        burst.affected.saturating_sub(bursts::MIN_REQUESTS),
        burst.total,
        2.0 * share,
    )
}

fn is_minor(incident: &Incident, other: &Incident) -> bool {
    (incident.affected as f64) < MIN_SHARE_OF_BURST * other.affected as f64
}

/// Whether an incident is about calls that a policy rejects, while only `slow` requests miss an SLO in their time.
/// Rejected calls are fast, so they cannot explain that.
fn hides(record: &RunRecord, incident: &Incident, slow: &Incident) -> bool {
    let mut factors = chain(&incident.root_causes, &incident.made_worse);
    slow.symptom == Symptom::Slow
        && factors.any(clauses::is_rejecting)
        && misses_slo_meanwhile(record, slow)
        && !misses_slo_meanwhile(record, incident)
}

fn misses_slo_meanwhile(record: &RunRecord, incident: &Incident) -> bool {
    (incident.windows.clone()).is_some_and(|windows| {
        View { record, windows }.misses_slo(&incident.subject, incident.symptom)
    })
}

/// A long span begins and ends on whole seconds, if windows do.
fn rounded(record: &RunRecord, windows: &Range<usize>) -> Range<usize> {
    let per_second = events::window_at(record, 1.0);
    let [from_s, to_s] = record.span_s(windows);
    if record.span_s(&(0..per_second))[1] != 1.0 || to_s - from_s < MIN_ROUNDED_S {
        return windows.clone();
    }
    let end = windows.end.next_multiple_of(per_second);
    windows.start - windows.start % per_second..end.min(record.causes.windows())
}

/// In the order of the diagnosis, which has the worst first.
fn groups<'a>(record: &RunRecord, diagnosis: &'a Diagnosis) -> Vec<Group<'a>> {
    let has_background = diagnosis.incidents.iter().any(Incident::is_background);
    // Any healthy run has its slowest 1 %, and the failures of its start.
    let told = diagnosis
        .incidents
        .iter()
        .enumerate()
        .filter(|(_, incident)| {
            let is_of_warmup = incident
                .span_s
                .is_some_and(|[_, end]| end <= record.warmup_s);
            // A few failures that stand out from a background, and follow no event, are chance.
            let is_chance = has_background
                && incident.burst.is_some()
                && triggers(incident).next().is_none()
                && !is_more_than_chance(record, incident, &diagnosis.before);
            !incident.is_ordinary && !is_chance && (!is_of_warmup || !incident.triggers.is_empty())
        });
    // Failures give a story its time, unless they are a small part of its harm, or would hide why an SLO is missed.
    let leads_first = told.ordered_by_key(|(_, incident)| {
        let is_outweighed = diagnosis.incidents.iter().any(|other| {
            let overlaps = (incident.span_s.zip(other.span_s))
                .is_some_and(|([from, to], [start, end])| from < end && start < to);
            overlaps
                && !other.is_ordinary
                && (is_minor(incident, other) || hides(record, incident, other))
        });
        (
            incident.symptom != Symptom::RolledBack,
            is_outweighed,
            incident.symptom,
            std::cmp::Reverse(incident.affected),
        )
    });
    let mut groups = Vec::<Group<'_>>::new();
    for (position, incident) in leads_first {
        if !groups
            .iter_mut()
            .any(|group| group.take(position, incident))
        {
            groups.push(Group {
                incidents: vec![(position, incident)],
                windows: incident.windows.clone(),
            });
        }
    }
    let mut at = 0;
    while at < groups.len() {
        match (0..at).find(|earlier| groups[*earlier].shares_requests(&groups[at])) {
            Some(earlier) => {
                let later = groups.remove(at);
                groups[earlier].absorb(later);
                at = 0;
            }
            None => at += 1,
        }
    }
    for group in &mut groups {
        group.windows = group
            .windows
            .as_ref()
            .map(|windows| rounded(record, windows));
    }
    groups.order_by_key(|group| group.incidents.iter().map(|(position, _)| *position).min());
    groups
}

fn story(diagnosis: &Diagnosis, group: &Group<'_>, before: &View<'_>) -> Story {
    let (record, lead, measured) = (before.record, group.lead(), events::measured(before.record));
    let triggers = Vec::from_iter(group.triggers().into_iter().cloned());
    let when = match &group.windows {
        None if !lead.is_background() => When::InAll,
        Some(windows)
            if !triggers.is_empty()
                || windows.start > measured.start
                || windows.end < measured.end =>
        {
            let [from_s, to_s] = record.span_s(windows);
            When::During(from_s, (windows.end < measured.end).then_some(to_s))
        }
        _ => When::Always,
    };
    // What is always there is measured before any trigger, so that it has no part of another story.
    let is_background =
        when == When::Always && group.windows.is_none() && !before.windows.is_empty();
    let during = match &group.windows {
        // Like the SLOs, what is always there leaves out the warm-up.
        Some(_) if when == When::Always => View {
            record,
            windows: measured,
        },
        Some(windows) => View {
            record,
            windows: windows.clone(),
        },
        None if is_background => before.clone(),
        None => View {
            record,
            windows: measured,
        },
    };
    let incidents = Vec::from_iter(group.incidents.iter().map(|(_, incident)| *incident));
    let Told { clauses, factors } = Told::of(&incidents);
    let comparison = rows::Comparison {
        before: (when != When::Always && before.windows.end <= during.windows.start)
            .then_some(before),
        during: &during,
        counts: when != When::Always,
    };
    let has_others = diagnosis
        .incidents
        .iter()
        .any(|other| other.windows.is_some() && !other.is_ordinary);
    Story {
        when,
        incidents: Vec::from_iter(group.incidents.iter().map(|(position, _)| *position)),
        meanwhile: meanwhile(record, when, &triggers),
        triggers,
        rows: match when {
            When::InAll => rows::of_whole_run(record, lead),
            _ if is_background && has_others => comparison.rows(&incidents, &[]),
            _ => comparison.rows(&incidents, &factors),
        },
        clauses,
        misses_slo_alone: is_background
            && has_others
            && (incidents.iter().flat_map(|incident| &incident.workloads))
                .any(|workload| before.misses_slo(workload, lead.symptom)),
    }
}

/// Those that no rerun has cleared. Before any rerun, the event that came before may stand in for them.
fn triggers(incident: &Incident) -> impl Iterator<Item = &Trigger> {
    let open = incident.triggers.iter().filter(|trigger| {
        let latest = incident.span_s.map(|[from, to]| match trigger.confirmed {
            None if incident.symptom != Symptom::Slow => from + MAX_EARLY * (to - from) + 1.0,
            _ => to,
        });
        let is_in_time = latest.is_none_or(|latest| trigger.start_s <= Some(latest));
        trigger.confirmed != Some(false) && is_in_time
    });
    let preceding = (incident.preceded_by.iter()).filter(|_| incident.triggers.is_empty());
    // A setting is shown only in place of an event.
    let all = open.chain(preceding).enumerate();
    let all = all.filter(|(position, trigger)| *position == 0 || trigger.start_s.is_some());
    all.map(|(_, trigger)| trigger).take(MAX_TRIGGERS)
}

/// The last fault that has begun before a story and goes on, unless it is one of its triggers.
fn meanwhile(record: &RunRecord, when: When, triggers: &[Trigger]) -> Option<Trigger> {
    let When::During(from_s, _) = when else {
        return None;
    };
    let faults = Event::all(record, from_s).filter(|event| {
        event.kind == EventKind::Fault
            && !event.recurs(record)
            && event
                .span
                .is_some_and(|span| (span.from_s..span.to_s).contains(&from_s))
            && triggers.iter().all(|own| own.path.as_deref() != event.id)
    });
    Some(trigger(record, faults.last()?))
}
