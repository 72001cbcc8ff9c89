//! Describes in words what happened to a request.

use media::units::{count, milliseconds, rounded_percent};
use study::trace::record::{Chosen, Ended, SpanKind, Spent, Trace, Traces};

/// The number of parts of the latency that are named; the others are summed up.
const MAX_PARTS: usize = 4;
/// Smaller shares are not mentioned.
const MIN_SHARE: f64 = 0.02;

/// `slowest 1: request 1,234 of shoppers, at 83.2 s: answered after 312 ms`.
pub(super) fn headline(trace: &Trace, rank: usize) -> String {
    let why = match trace.chosen {
        Chosen::Slowest => "slowest",
        Chosen::Failed => "failed",
    };
    format!(
        "{why} {rank}: request {} of {}, at {:.3} s: {} after {}",
        count(trace.number),
        trace.workload,
        trace.start_ns as f64 / 1e9,
        outcome(&trace.outcome),
        ms(trace.latency_ns),
    )
}

/// Where the time went: `71 % waiting in order's queue, 12 % working in payment`.
pub(super) fn where_it_went(trace: &Trace) -> String {
    let latency = trace.latency_ns as f64;
    if trace.latency_ns == 0 {
        let by = trace
            .spans
            .first()
            .and_then(|root| root.refused_by.as_ref());
        return match by {
            Some(by) => format!("rejected at once by {by}"),
            None => "it took no time".to_owned(),
        };
    }
    let named = trace.spent.iter().take(MAX_PARTS);
    let named = named.take_while(|spent| spent.ns as f64 >= MIN_SHARE * latency);
    let mut rest = trace.latency_ns;
    let mut parts: Vec<String> = named
        .map(|spent| {
            rest -= spent.ns;
            format!(
                "{} {}",
                rounded_percent(spent.ns as f64 / latency),
                on(spent)
            )
        })
        .collect();
    if rest as f64 >= MIN_SHARE * latency || parts.is_empty() {
        parts.push(format!(
            "{} on other things",
            rounded_percent(rest as f64 / latency)
        ));
    }
    parts.join(", ")
}

fn on(spent: &Spent) -> String {
    let place = &spent.place;
    match spent.on {
        SpanKind::Queue => format!("waiting in {place}'s queue"),
        SpanKind::Work => format!("working in {place}"),
        SpanKind::Wait => format!("in a wait step of {place}"),
        SpanKind::Sibling => format!("waiting for {place}'s own worker"),
        SpanKind::Connection => format!("waiting for a connection of {place}'s pool"),
        SpanKind::Lookup => format!("waiting for the same lookup of another request in {place}"),
        SpanKind::Network => "on the network".to_owned(),
        SpanKind::Rest => match &**place {
            "retry" => "backing off before a retry".to_owned(),
            layer => format!("held back by {layer}"),
        },
        SpanKind::Call | SpanKind::Attempt => format!("waiting for {place}, which did not respond"),
        SpanKind::Publish => format!("publishing to the queue {place}"),
        SpanKind::Transaction => format!("coordinating {place}'s transaction"),
        SpanKind::Replicate => format!("replicating in {place}'s group"),
        SpanKind::Leader => format!("waiting for a leader of {place}"),
        SpanKind::Start => format!("waiting for an instance of {place}"),
        SpanKind::Serve | SpanKind::Consume | SpanKind::Participate | SpanKind::Branch => {
            format!("in {place}")
        }
    }
}

fn outcome(outcome: &str) -> &str {
    match outcome {
        "success" => "succeeded",
        "degraded" => "succeeded, degraded,",
        other => other,
    }
}

/// The number of requests from which these were chosen.
pub(super) fn chosen_from(traces: &Traces) -> Vec<String> {
    let lines = traces.workloads.iter().map(|(name, ended)| {
        let Ended { succeeded, failed } = ended;
        let failures: u64 = failed.values().sum();
        let kinds: Vec<String> = failed
            .iter()
            .map(|(kind, number)| format!("{} {kind}", count(*number)))
            .collect();
        let failures = match failures {
            0 => "none failed".to_owned(),
            n => format!("{} failed ({})", count(n), kinds.join(", ")),
        };
        format!("{name}: {} succeeded, {failures}", count(*succeeded))
    });
    lines.collect()
}

pub(super) fn ms(ns: u64) -> String {
    milliseconds(ns as f64 / 1e6)
}
