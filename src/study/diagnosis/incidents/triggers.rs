//! The events that may have started an incident.

use crate::content::diagnosis::Trigger;
use crate::evidence::events::{Event, EventKind};
use crate::evidence::view::{MAX_QUIET_WINDOWS, View};
use crate::evidence::witness::{Witness, core_windows, ranked};
use itertools::Itertools;
use record::RunRecord;
use sorted::Ordered;

/// An event is a likely trigger if this share of the evidence names it.
const MIN_EVENT_SHARE: f64 = 0.05;
/// The span of an incident leaves out this share of its evidence at each end.
pub(super) const SPAN_MARGIN: f64 = 0.02;

/// The events that the evidence names, in all or at its start, the surges that reach its resources, and the faults
/// whose end has cost it a leader.
pub(super) fn likely_triggers(record: &RunRecord, witnesses: &[Witness<'_>]) -> Vec<Trigger> {
    let start = core_windows(witnesses, SPAN_MARGIN).start + MAX_QUIET_WINDOWS;
    let named = [usize::MAX, start].into_iter().flat_map(|until| {
        let early = witnesses
            .iter()
            .filter(move |witness| witness.window < until);
        let total: f64 = early.clone().map(|witness| witness.weight).sum();
        let events = early.flat_map(|witness| {
            let view = View::at(record, witness.window);
            let events = witness.chain.iter().filter_map(|link| view.event(link));
            let events = events
                .chain(witness.surge(record))
                .chain(witness.deposed_after(record))
                .ordered()
                .dedup();
            events.map(|event| (event, witness.weight / total))
        });
        ranked(events)
            .into_iter()
            .filter(|(_, share)| *share >= MIN_EVENT_SHARE)
    });
    let events = named
        .map(|(event, _)| event)
        .unique_by(|event| (event.id, event.label));
    events.map(|event| trigger(record, event)).collect()
}

/// An event as the trigger of an incident, before any rerun.
pub(crate) fn trigger(record: &RunRecord, event: Event<'_>) -> Trigger {
    let written = event.written(record);
    Trigger {
        label: event.label.to_owned(),
        path: event.id.map(str::to_owned),
        words: written.map_or_else(
            || format!("it begins with {}", event.label),
            |own| own.words.clone(),
        ),
        start_s: written.and_then(|own| own.start_s),
        location: written.and_then(|own| own.location.clone()),
        ended_s: event.ended_s(record),
        confirmed: None,
        without: None,
        metric: None,
    }
}

/// The event or the setting at a path, which a rerun has left out, as it is at some time.
pub fn left_out(record: &RunRecord, label: &str, path: Option<&str>, time_s: f64) -> Trigger {
    let setting = Event {
        id: path,
        kind: EventKind::Other,
        label,
        span: None,
    };
    let event = Event::all(record, time_s).find(|event| event.id == path);
    trigger(record, event.unwrap_or(setting))
}

/// The last event before an incident, if it has not or only just ended, or began no longer ago than the incident lasts. It may have left
/// something behind that no chain names, such as an empty cache or a backlog.
pub(super) fn preceding(record: &RunRecord, [from_s, to_s]: [f64; 2]) -> Option<Trigger> {
    let lately_s = from_s - MAX_QUIET_WINDOWS as f64 * record.series.window_s;
    let events = Event::all(record, from_s).map(|event| trigger(record, event));
    let near = events.filter(|event| {
        let begun = (event.start_s).filter(|start_s| *start_s < from_s + record.series.window_s);
        begun.is_some_and(|start_s| {
            from_s - start_s <= to_s - from_s || event.ended_s > Some(lately_s)
        })
    });
    near.last()
}
