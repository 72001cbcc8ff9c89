//! Joins the parts of traces that broke because a caller did not pass the trace context on. The callee's requests then
//! look like those of users, but each lies within a request of the caller.

use recordings::spans::{Name, Span, SpanKind};
use sorted::Order;
use sorted::SortedSet;
use std::collections::BTreeMap;

/// Chance must put this many times more requests outside of the caller's than really are, and at least so many.
const MIN_ODDS: usize = 20;
/// So many requests that began before a span are searched for the one that encloses it.
const MAX_CANDIDATES: usize = 64;

/// The first span of a trace, and all its spans.
type Root<'a> = (&'a Span, &'a [Span]);

/// Returns the callers and callees that were joined. The spans are sorted, and stay so.
pub(super) fn join(spans: &mut Vec<Span>) -> SortedSet<[Name; 2]> {
    let (mut joined, mut parents) = (SortedSet::new(), BTreeMap::new());
    let services = roots(spans);
    for (service, own) in &services {
        let mut own = Vec::from_iter(own.iter().map(|(root, _)| *root));
        own.order_by_key(|root| root.operation);
        for requests in own.chunk_by(|a, b| a.operation == b.operation) {
            let others = services.iter().filter(|(other, _)| *other != service);
            let callers = others.filter_map(|(_, callers)| callers_of(requests, callers));
            let length = |callers: &Vec<Option<Root<'_>>>| -> u128 {
                callers
                    .iter()
                    .flatten()
                    .map(|(root, _)| u128::from(root.duration))
                    .sum()
            };
            for (request, caller) in requests
                .iter()
                .zip(callers.min_by_key(length).unwrap_or_default())
            {
                let parent = caller.map(|caller| *innermost(caller, request));
                joined.extend(parent.map(|parent| [parent.service, *service]));
                parents.insert(request.trace, parent);
            }
        }
    }
    if !parents.is_empty() {
        spans.retain_mut(|span| adopt(span, &parents));
        spans.order();
    }
    joined
}

/// By service: the requests with which traces begin, ordered by start.
fn roots(spans: &[Span]) -> BTreeMap<Name, Vec<Root<'_>>> {
    let mut services: BTreeMap<Name, Vec<Root<'_>>> = BTreeMap::new();
    for trace in spans.chunk_by(|a, b| a.trace == b.trace) {
        let root = trace.iter().find(|span| span.parent == 0);
        if let Some(root) =
            root.filter(|root| matches!(root.kind, SpanKind::Server | SpanKind::Client))
        {
            services
                .entry(root.service)
                .or_default()
                .push((root, trace));
        }
    }
    for roots in services.values_mut() {
        roots.order_by_key(|(root, _)| root.start);
    }
    services
}

fn encloses(span: &Span, start: u64, duration: u64) -> bool {
    span.start < start && start + duration <= span.end()
}

/// For each request the shortest of `callers` that encloses it, unless they would do so by chance.
fn callers_of<'a>(requests: &[&Span], callers: &[Root<'a>]) -> Option<Vec<Option<Root<'a>>>> {
    let around = |start: u64, duration: u64| {
        let earlier = &callers[..callers.partition_point(|(root, _)| root.start < start)];
        let near = earlier.iter().rev().take(MAX_CANDIDATES).copied();
        near.filter(|(root, _)| encloses(root, start, duration))
            .min_by_key(|(root, _)| root.duration)
    };
    let found = Vec::from_iter(
        requests
            .iter()
            .map(|request| around(request.start, request.duration)),
    );
    let outside = found.iter().filter(|caller| caller.is_none()).count();
    // A user's request could as well have come halfway to the next one.
    let moved = requests
        .windows(2)
        .map(|pair| around(pair[0].start.midpoint(pair[1].start), pair[0].duration));
    (moved.filter(Option::is_none).count() >= MIN_ODDS * outside.max(1)).then_some(found)
}

/// The span of the caller's trace that has most likely made a request: a call without a callee, or else a handler.
fn innermost<'a>((root, trace): Root<'a>, request: &Span) -> &'a Span {
    let may_call = |span: &&Span| match span.kind {
        SpanKind::Client => !span.store && trace.iter().all(|other| other.parent != span.id),
        kind => kind == SpanKind::Server && span.service != request.service,
    };
    let around = trace
        .iter()
        .filter(|span| encloses(span, request.start, request.duration));
    around
        .filter(may_call)
        .min_by_key(|span| span.duration)
        .unwrap_or(root)
}

/// Moves a span into the trace of its caller. Returns `false` if the caller's request was not recorded.
fn adopt(span: &mut Span, parents: &BTreeMap<u64, Option<Span>>) -> bool {
    // Each caller began before its callee, so this ends.
    while let Some(parent) = parents.get(&span.trace) {
        let Some(parent) = parent else { return false };
        // The identifiers of spans are only unique within their trace.
        let mask = span.trace.rotate_left(32);
        span.parent = if span.parent == 0 {
            parent.id
        } else {
            span.parent ^ mask
        };
        (span.trace, span.id) = (parent.trace, span.id ^ mask);
    }
    true
}
