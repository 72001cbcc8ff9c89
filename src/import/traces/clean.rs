//! Prepares spans for grouping: settles the names of services, and leaves out what is not users' work.

use recordings::spans::{Name, Names, QUALIFIER, Role, Span, SpanKind, Spans};
use sorted::{SortedMap, SortedSet};
use system::notation::Words;

/// The ends of the paths of health checks and of monitoring.
const PROBES: Words = Words(
    "lbheartbeat health healthz healthcheck health-check health_check livez liveness readyz readiness prometheus",
);
/// These could be users' pages, if they call anything.
const LIKELY_PROBES: Words = Words("live alive up ready ping metrics");

/// The traces that were left out, by service and operation of their first span.
#[derive(Debug, Default)]
pub(crate) struct LeftOut {
    /// Health checks and monitoring.
    pub(crate) probes: SortedMap<(Name, Name), u64>,
    /// Calls that a service makes outside of requests, such as at its start, or to poll a queue.
    pub(crate) unasked: SortedMap<(Name, Name), u64>,
}

/// Leaves out the namespace, address or method of each name that is unique without it. The others end with it, as in DNS.
pub(super) fn shorten_names(spans: &mut Spans) {
    let names = &mut spans.names;
    let mut variants: SortedMap<String, Vec<(usize, String)>> = SortedMap::new();
    for (at, text) in names.all().enumerate() {
        if let Some((name, qualifier)) = text.split_once(QUALIFIER) {
            variants
                .entry(name.to_owned())
                .or_default()
                .push((at, format!("{name}.{qualifier}")));
        }
    }
    let mut new = vec![Name::NONE; names.count()];
    for (short, variants) in variants.iter() {
        for (at, long) in variants {
            new[*at] = names.number(if variants.len() == 1 { short } else { long });
        }
    }
    let renamed = |name: Name| new[name.index()].or(name);
    for span in &mut spans.all {
        span.operation = renamed(span.operation);
        (span.service, span.peer) = (renamed(span.service), renamed(span.peer));
    }
    for (service, language) in std::mem::take(&mut spans.languages) {
        spans.languages.insert(renamed(service), language);
    }
    for (service, alias) in std::mem::take(&mut spans.aliases) {
        spans.aliases.insert((renamed(service), alias));
    }
}

/// Leaves out the traces that no user has caused, unless there are no others. The spans are sorted.
pub(super) fn users_only(spans: &mut Vec<Span>, names: &Names) -> LeftOut {
    let mut serves = vec![false; names.count()];
    let mut consumes = serves.clone();
    for span in spans.iter() {
        serves[span.service.index()] |= span.kind == SpanKind::Server;
        consumes[span.service.index()] |= span.kind == SpanKind::Consumer;
    }
    let (mut left_out, mut traces) = (LeftOut::default(), Vec::new());
    let mut any_left = false;
    for trace in spans.chunk_by(|a, b| a.trace == b.trace) {
        let first = trace
            .iter()
            .find(|span| span.parent == 0)
            .unwrap_or(&trace[0]);
        let [serves, consumes] = [&serves, &consumes].map(|all| all[first.service.index()]);
        let is_call = first.store
            || first.role == Role::Connect
            || names.text(first.operation).ends_with(".connect")
            || first.kind == SpanKind::Client && (serves || consumes);
        // The work of a service that only consumes comes as messages.
        let is_unasked = first.parent == 0
            && (is_call || consumes && !serves)
            && (trace.iter())
                .all(|span| !span.kind.is_incoming() && span.kind != SpanKind::Producer);
        let only_receives = trace.iter().all(|span| span.role == Role::Receive);
        let list = if is_probe(first, trace, names) {
            &mut left_out.probes
        } else if is_unasked || only_receives {
            &mut left_out.unasked
        } else {
            any_left = true;
            continue;
        };
        *list.entry((first.service, first.operation)).or_default() += 1;
        traces.push(first.trace);
    }
    if !any_left {
        return LeftOut::default();
    }
    spans.retain(|span| traces.binary_search(&span.trace).is_err());
    left_out
}

/// A server whose caller had given up has not failed, if the span of that caller has the failure. Returns whether other
/// such requests are left. The spans are sorted.
pub(super) fn blame_callers(spans: &mut [Span]) -> bool {
    let is_abandoned = |span: &Span| span.abandoned && span.kind == SpanKind::Server;
    let mut is_any_left = false;
    for trace in spans.chunk_by_mut(|a, b| a.trace == b.trace) {
        if !trace.iter().any(is_abandoned) {
            continue;
        }
        let failed = trace
            .iter()
            .filter(|span| span.failed && span.kind == SpanKind::Client);
        let failed_calls = SortedSet::from_iter(failed.map(|call| call.id));
        for span in trace.iter_mut().filter(|span| is_abandoned(span)) {
            // In Zipkin, both sides of a call may have one identifier.
            span.failed = !failed_calls.contains(&span.parent) && !failed_calls.contains(&span.id);
            is_any_left |= span.failed;
        }
    }
    is_any_left
}

/// Whether a segment of a path may show a probe, so that it must stay however rare it is.
pub(super) fn is_word_of_probes(segment: &str) -> bool {
    let word = segment.trim_matches('_').to_ascii_lowercase();
    PROBES.has(&word) || LIKELY_PROBES.has(&word) || word == "actuator"
}

/// Whether a trace is that of a health check or of monitoring: by who sent it, or by its path.
fn is_probe(first: &Span, trace: &[Span], names: &Names) -> bool {
    let name = names.text(first.operation).to_ascii_lowercase();
    let last = name
        .trim_end_matches('/')
        .rsplit('/')
        .next()
        .unwrap_or_default();
    let last = last.trim_matches('_');
    let is_path = name.contains('/');
    first.role == Role::Probe
        || name.contains("grpc.health.v1.")
        || name.contains("/actuator/")
        || is_path && PROBES.has(last)
        || is_path && LIKELY_PROBES.has(last) && trace.iter().all(|span| !span.kind.is_outgoing())
}
