//! Traces in the Trace Event Format, which Perfetto and `chrome://tracing` open: a process for each
//! service, a thread for each lane of each instance, and an arrow from each attempt and each publisher
//! to the span that it caused elsewhere. Times are microseconds of simulated time.

use super::lanes::{Lane, lanes};
use serde::Serialize;
use serde_json::{Map, Value, json};
use sorted::Order;
use std::collections::{BTreeMap, BTreeSet};
use study::trace::record::{Span, SpanKind, Trace, Traces};

/// The bytes of the file.
pub(super) fn json(traces: &Traces) -> Vec<u8> {
    let lanes = lanes(traces);
    let threads = threads(traces, &lanes);
    let mut events = names(&threads);
    let mut arrows = 0;
    for (trace, lanes) in traces.traces.iter().zip(&lanes) {
        for (index, span) in trace.spans.iter().enumerate() {
            let (pid, tid) = threads[&lanes[index]];
            events.push(Event {
                name: label(span),
                cat: span.kind.name(),
                ph: "X",
                ts: Some(us(span.start_ns)),
                dur: Some(us(span.length_ns())),
                pid,
                tid,
                args: args(trace, index),
                ..Event::default()
            });
            let caused = matches!(
                span.kind,
                SpanKind::Serve | SpanKind::Consume | SpanKind::Participate
            );
            let Some(from) = span.parent.filter(|_| caused) else {
                continue;
            };
            arrows += 1;
            let cause = &trace.spans[from as usize];
            let (pid_of_cause, tid_of_cause) = threads[&lanes[from as usize]];
            let arrow = |ph, bp, at, pid, tid| Event {
                name: "caused".to_owned(),
                cat: "flow",
                ph,
                ts: Some(us(at)),
                pid,
                tid,
                id: Some(arrows),
                bp,
                ..Event::default()
            };
            events.push(arrow("s", None, cause.start_ns, pid_of_cause, tid_of_cause));
            events.push(arrow("f", Some("e"), span.start_ns, pid, tid));
        }
    }
    let file = File {
        display_time_unit: "ms",
        other_data: json!({
            "model": traces.model,
            "seed": traces.seed,
            "replication": traces.replication,
            "clock": "simulated time",
        }),
        trace_events: events,
    };
    let mut bytes = serde_json::to_vec(&file).expect("its maps have names as keys");
    bytes.push(b'\n');
    bytes
}

/// A process for each service, in the order in which requests reach them; in each process, a thread for each
/// lane, in order.
fn threads<'a>(traces: &Traces, lanes: &[Vec<Lane<'a>>]) -> BTreeMap<Lane<'a>, (u32, u32)> {
    let mut firsts: BTreeMap<&str, (u64, usize)> = BTreeMap::new();
    for (trace, lanes) in traces.traces.iter().zip(lanes) {
        for (index, (span, lane)) in trace.spans.iter().zip(lanes).enumerate() {
            let since = (span.start_ns - trace.start_ns, index);
            let first = firsts.entry(lane.service).or_insert(since);
            *first = since.min(*first);
        }
    }
    let mut order = Vec::from_iter(firsts.keys().copied());
    order.order_by_key(|service| firsts[service]);
    let pids: BTreeMap<&str, u32> = order.into_iter().zip(1..).collect();
    let lanes = Vec::from_iter(BTreeSet::from_iter(lanes.iter().flatten().copied()));
    let mut threads = BTreeMap::new();
    for own in lanes.chunk_by(|a, b| a.service == b.service) {
        for (lane, tid) in own.iter().zip(1..) {
            threads.insert(*lane, (pids[lane.service], tid));
        }
    }
    threads
}

/// The names of processes and threads.
fn names(threads: &BTreeMap<Lane<'_>, (u32, u32)>) -> Vec<Event> {
    let mut events = Vec::new();
    let meta = |name: &str, pid, tid, args: Value| Event {
        name: name.to_owned(),
        cat: "__metadata",
        ph: "M",
        pid,
        tid,
        args: args.as_object().cloned().unwrap_or_default(),
        ..Event::default()
    };
    for (lane, &(pid, tid)) in threads {
        if tid == 1 {
            let args = json!({"name": lane.service});
            events.push(meta("process_name", pid, 0, args));
            let args = json!({"sort_index": pid});
            events.push(meta("process_sort_index", pid, 0, args));
        }
        let mut name = match lane.instance {
            Some(instance) => format!("{}-{instance}", lane.service),
            None => "requests".to_owned(),
        };
        if lane.number > 0 {
            name = format!("{name} ({})", lane.number + 1);
        }
        events.push(meta("thread_name", pid, tid, json!({"name": name})));
        let args = json!({"sort_index": tid});
        events.push(meta("thread_sort_index", pid, tid, args));
    }
    events
}

/// The label of a span.
fn label(span: &Span) -> String {
    match (span.kind, span.attempt) {
        (SpanKind::Attempt, _) if span.hedge => format!("{} (hedge)", span.name),
        (SpanKind::Attempt, Some(attempt @ 1..)) => format!("{} (retry {attempt})", span.name),
        (SpanKind::Publish, _) => format!("publish {}", span.name),
        _ => span.name.clone(),
    }
}

fn args(trace: &Trace, index: usize) -> Map<String, Value> {
    let span = &trace.spans[index];
    let mut args = Map::new();
    let mut say = |key: &str, value: Value| {
        if !value.is_null() {
            args.insert(key.to_owned(), value);
        }
    };
    say("trace", json!(trace.id));
    if index == 0 {
        say("workload", json!(trace.workload));
        say("request", json!(trace.number));
    }
    say("outcome", json!(span.outcome));
    say("to", json!(span.to));
    say("refused by", json!(span.refused_by));
    say("delivery", json!(span.delivery));
    for event in &span.events {
        let at = us(event.at_ns);
        say(&event.what, json!(format!("at {at} µs")));
    }
    args
}

/// Exact to the nanosecond for the first 104 days.
fn us(ns: u64) -> f64 {
    ns as f64 / 1e3
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct File {
    display_time_unit: &'static str,
    other_data: Value,
    trace_events: Vec<Event>,
}

#[derive(Default, Serialize)]
struct Event {
    name: String,
    cat: &'static str,
    ph: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    ts: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    dur: Option<f64>,
    pid: u32,
    tid: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<u32>,
    /// An arrow ends at the slice that encloses its end.
    #[serde(skip_serializing_if = "Option::is_none")]
    bp: Option<&'static str>,
    #[serde(skip_serializing_if = "Map::is_empty")]
    args: Map<String, Value>,
}
