//! How the latency of a request is composed.
//!
//! This walks back from the end of a span: the part that ended last delayed what followed; before it began, the
//! part that had ended last by then did, and so on. Time without such a part belongs to the span itself. This
//! is the critical path of Yang and Miller ("Critical path analysis for the execution of parallel and
//! distributed programs", ICDCS 1988), found backwards. The shares add up to the latency.

use super::record::{Span, SpanKind, Spent};
use record::edge;
use sorted::Order;
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// How the time of the first span was spent, the largest part first.
pub(super) fn spent(spans: &[Span]) -> Vec<Spent> {
    let Some(root) = spans.first() else {
        return Vec::new();
    };
    let children = Span::children(spans);
    let mut times: BTreeMap<(SpanKind, &str), u64> = BTreeMap::new();
    // Spans are nested as deeply as the model makes calls: this uses a list of what is left instead of
    // recursion.
    let mut left = vec![(0, root.start_ns, root.end_ns)];
    while let Some((index, from, to)) = left.pop() {
        let mut cursor = to;
        let mut own = 0;
        let mut below: Vec<usize> = children[index].clone();
        below.retain(|&child| spans[child].start_ns < to && spans[child].end_ns > from);
        below.order_by_key(|&child| {
            let span = &spans[child];
            // Of those that end at the same time, prefers those that were still needed, and then those that
            // began late.
            let unwanted = span.outcome.as_deref() == Some("cancelled");
            (
                Reverse(span.end_ns.min(to)),
                unwanted,
                Reverse(span.start_ns),
            )
        });
        for child in below {
            let span = &spans[child];
            if span.start_ns >= cursor {
                continue;
            }
            let end = span.end_ns.min(cursor);
            let start = span.start_ns.max(from);
            own += cursor - end;
            left.push((child, start, end));
            cursor = start;
            if cursor == from {
                break;
            }
        }
        own += cursor - from;
        if own > 0 {
            *times.entry(place(&spans[index])).or_default() += own;
        }
    }
    let mut spent: Vec<Spent> = times
        .into_iter()
        .map(|((on, place), ns)| Spent {
            on,
            place: place.to_owned(),
            ns,
        })
        .collect();
    spent.order_by_key(|spent| Reverse(spent.ns));
    spent
}

/// The kind and place of the time that a span spends itself.
fn place(span: &Span) -> (SpanKind, &str) {
    match span.kind {
        // It waits for something that is not followed.
        SpanKind::Call | SpanKind::Attempt => (SpanKind::Attempt, edge::service(&span.name)),
        SpanKind::Leader | SpanKind::Start => (span.kind, edge::service(&span.name)),
        SpanKind::Rest | SpanKind::Publish => (span.kind, &span.name),
        SpanKind::Network => (SpanKind::Network, ""),
        SpanKind::Consume | SpanKind::Participate | SpanKind::Branch => {
            (SpanKind::Serve, &span.service)
        }
        kind => (kind, &span.service),
    }
}
