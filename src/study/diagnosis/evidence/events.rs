//! The faults and changes of a run, and the windows in which they begin.
//!
//! Chains and spans are stored with the label of their event, which several events may share. This is the only reader of those
//! labels; the rest of the diagnosis knows an event by its id.

use record::limits::WrittenEvent;
use record::{Cause, Entry, FaultSpan, RunRecord};
use sorted::Ordered;
use std::cmp::Ordering;
use std::ops::Range;

/// What kind of thing happens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum EventKind {
    /// One of the `faults`.
    Fault,
    /// A rollout, after which its version stays.
    Deployment,
    /// A config change.
    Config,
    /// A batch, or a change of a rate.
    Load,
    /// Such as the purge of a queue.
    Other,
}

impl EventKind {
    /// By the section of the model that the event is written in.
    pub(crate) fn of(path: &str) -> Self {
        match path.split('.').next() {
            Some("faults") => Self::Fault,
            Some("deployments") => Self::Deployment,
            Some("config") => Self::Config,
            Some("workloads") => Self::Load,
            _ => Self::Other,
        }
    }
}

/// An event, as it is at some time.
#[derive(Clone, Copy)]
pub(crate) struct Event<'a> {
    /// Its path in the model; `None` in the oldest folders.
    pub(crate) id: Option<&'a str>,
    pub(crate) kind: EventKind,
    /// Its name in charts.
    pub(crate) label: &'a str,
    /// The last time that it has struck in the first replication, or else the first.
    pub(crate) span: Option<&'a FaultSpan>,
}

impl<'a> Event<'a> {
    fn labelled(record: &'a RunRecord, label: &'a str, time_s: f64) -> Self {
        let span = record.causes.span_before(label, time_s);
        let settings = record.causes.settings.as_ref();
        let id = settings.and_then(|all| all.key_of(label, span.map(|span| span.from_s)));
        Self {
            id: id.map(String::as_str),
            kind: id.map_or(EventKind::Other, |path| EventKind::of(path)),
            label,
            span,
        }
    }

    /// The one that is in effect at a link of a chain.
    pub(crate) fn of_link(record: &'a RunRecord, link: &'a Cause, time_s: f64) -> Option<Self> {
        Some(Self::labelled(record, &link.event()?.label, time_s))
    }

    pub(crate) fn of_span(record: &'a RunRecord, span: &'a FaultSpan) -> Self {
        Self::labelled(record, &span.label, span.from_s)
    }

    /// Events name a config change by what it sets, so its start identifies it.
    pub(crate) fn of_change(record: &'a RunRecord, change: &Entry) -> Option<Self> {
        let (label, spans) = (change.label(), || record.causes.events.iter());
        let span = (spans().find(|span| span.label == label))
            .or_else(|| spans().find(|span| Some(span.from_s) == change.mean("began_s")))?;
        Some(Self::of_span(record, span))
    }

    /// All that the model has, by their start, as they are at some time. Older folders do not list them.
    pub(crate) fn all(record: &'a RunRecord, time_s: f64) -> impl Iterator<Item = Self> {
        record.clues.limits.events.iter().map(move |event| Self {
            id: Some(&event.path),
            kind: EventKind::of(&event.path),
            label: &event.label,
            span: (record.causes).span_before(&event.label, event.start_s.unwrap_or(time_s)),
        })
    }

    /// What the model says of it.
    pub(crate) fn written(self, record: &'a RunRecord) -> Option<&'a WrittenEvent> {
        let mut events = record.clues.limits.events.iter();
        events.find(|event| Some(&*event.path) == self.id)
    }

    /// Whether it strikes at random times, which differ between replications.
    pub(crate) fn recurs(self, record: &'a RunRecord) -> bool {
        self.written(record)
            .is_some_and(|event| event.start_s.is_none())
    }

    /// When it ended; `None` if it did not, or has no span.
    pub(crate) fn ended_s(self, record: &RunRecord) -> Option<f64> {
        Some(self.span?.to_s).filter(|end_s| *end_s < record.simulated_s)
    }

    /// For a surge: its workload.
    pub(crate) fn surging(record: &'a RunRecord, span: &FaultSpan) -> Option<&'a String> {
        record.causes.surges.get(&span.label)
    }
}

/// The window in which a time lies. Times on a border are not moved back by rounding.
pub(crate) fn window_at(record: &RunRecord, time_s: f64) -> usize {
    (time_s / record.series.window_s + 1e-9) as usize
}

/// The windows after the warm-up.
pub(crate) fn measured(record: &RunRecord) -> Range<usize> {
    let first = (record.series.warmup_s / record.series.window_s - 1e-9).ceil() as usize;
    first.min(record.causes.windows())..record.causes.windows()
}

/// The windows in which events begin, in order. What is there from the start, or strikes at random times, has none.
pub(crate) fn event_starts(record: &RunRecord) -> Vec<usize> {
    let starts = match &record.clues.limits.events[..] {
        [] => Vec::from_iter(record.causes.events.iter().map(|span| span.from_s)),
        events => Vec::from_iter(events.iter().filter_map(|event| event.start_s)),
    };
    let starts = starts.into_iter().filter(|start_s| *start_s > 0.0);
    Vec::from_iter(starts.map(|start_s| window_at(record, start_s)).ordered())
}

/// The windows in which faults end that strike at a set time.
pub(crate) fn event_ends(record: &RunRecord) -> impl Iterator<Item = usize> {
    let faults = Event::all(record, 0.0)
        .filter(|event| event.kind == EventKind::Fault && !event.recurs(record));
    faults.filter_map(|fault| Some(window_at(record, fault.ended_s(record)?)))
}

/// The times in which a service was without a leader, in the first replication.
pub(crate) fn leaderless<'a>(
    record: &'a RunRecord,
    service: &str,
) -> impl Iterator<Item = &'a FaultSpan> + use<'a> {
    let label = FaultSpan::leaderless_label(service);
    (record.series.leaderless.iter()).filter(move |span| span.label == label)
}

impl Ord for Event<'_> {
    fn cmp(&self, other: &Self) -> Ordering {
        (self.label, self.id).cmp(&(other.label, other.id))
    }
}

impl PartialOrd for Event<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Event<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Event<'_> {}
