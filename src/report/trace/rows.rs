//! The rows of a waterfall. A request at an instance shares a row with the attempt that led there; the activities
//! of its bar show what it does. A call has its own row only if it made several attempts.

use sorted::Order;
use std::iter::successors;
use study::trace::record::{Span, SpanKind, Trace};

/// What a part of a row's bar shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Activity {
    /// Work.
    Work,
    /// Waits for a worker.
    Queue,
    /// Waits in a `wait` step, for a protocol, or for its request's worker, which another branch uses.
    Wait,
    /// Waits for the rows below.
    Below,
    /// Travels through the network.
    Network,
    /// Delayed by the caller's policy.
    Rest,
    /// Works on, though its caller no longer waits.
    Wasted,
}

/// A line of the waterfall.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct Row {
    pub(super) depth: usize,
    pub(super) label: String,
    pub(super) from: u64,
    pub(super) to: u64,
    /// The end of the work for it, which may continue after its caller gave up; at least `to`.
    pub(super) until: u64,
    /// Later activities are drawn over earlier ones.
    pub(super) activities: Vec<(u64, u64, Activity)>,
    /// How it failed; `None` if it succeeded.
    pub(super) end: Option<String>,
    /// Whether that end is a failure.
    pub(super) failed: bool,
    /// The index of its parent row.
    pub(super) parent: Option<usize>,
}

/// All rows of a trace, each below its parent, in the order of time.
pub(super) fn rows(trace: &Trace) -> Vec<Row> {
    let mut children = Span::children(&trace.spans);
    for below in &mut children {
        below.order_by_key(|&index| (trace.spans[index].start_ns, index));
    }
    let mut rows: Vec<Row> = Vec::new();
    // Spans that are still to be added, the next one last, each with its parent row.
    let mut left: Vec<(usize, Option<usize>)> = vec![(0, None)];
    while let Some((index, above)) = left.pop() {
        let span = &trace.spans[index];
        let mut own = above;
        match (activity(span.kind), above.map(|above| &mut rows[above])) {
            (None, _) if !joins_its_parent(span, &children[index]) => {
                own = Some(rows.len());
                rows.push(row(span, above, &rows));
            }
            (None, Some(row)) => join(row, span),
            (Some(what), Some(row)) => row.activities.push((span.start_ns, span.end_ns, what)),
            (_, None) => {}
        }
        left.extend(children[index].iter().rev().map(|&child| (child, own)));
    }
    rows
}

/// The activity that a span gets in the bar of its parent row; `None` if it has its own row.
fn activity(kind: SpanKind) -> Option<Activity> {
    match kind {
        SpanKind::Work => Some(Activity::Work),
        SpanKind::Queue => Some(Activity::Queue),
        SpanKind::Wait
        | SpanKind::Sibling
        | SpanKind::Connection
        | SpanKind::Lookup
        | SpanKind::Publish
        | SpanKind::Transaction
        | SpanKind::Replicate
        | SpanKind::Start
        | SpanKind::Leader => Some(Activity::Wait),
        SpanKind::Network => Some(Activity::Network),
        SpanKind::Rest => Some(Activity::Rest),
        SpanKind::Call
        | SpanKind::Attempt
        | SpanKind::Serve
        | SpanKind::Consume
        | SpanKind::Participate
        | SpanKind::Branch => None,
    }
}

fn joins_its_parent(span: &Span, below: &[usize]) -> bool {
    match span.kind {
        SpanKind::Serve => true,
        SpanKind::Branch => below.len() < 2,
        _ => false,
    }
}

/// Adds a request at an instance to the row of its attempt, whose bar is extended to the end of the request.
fn join(row: &mut Row, span: &Span) {
    if span.kind != SpanKind::Serve {
        return;
    }
    row.until = row.until.max(span.end_ns);
    if let Some(by) = &span.refused_by {
        let short = match &**by {
            "a full queue" => "queue full",
            "admission" => "not admitted",
            _ => "dropped",
        };
        row.end = Some(short.to_owned());
    }
}

fn row(span: &Span, above: Option<usize>, rows: &[Row]) -> Row {
    let to = span.to.as_deref();
    let service = span.name.rsplit_once('.');
    // `order-2 place`: the instance and the handler.
    let sent = match (to, service) {
        (Some(to), Some((_, endpoint))) => format!("{to} {endpoint}"),
        _ => span.name.clone(),
    };
    let label = match span.kind {
        SpanKind::Attempt if span.hedge => format!("hedge {sent}"),
        SpanKind::Attempt if span.attempt.is_some_and(|attempt| attempt > 0) => {
            format!("retry {sent}")
        }
        SpanKind::Attempt => sent,
        SpanKind::Consume | SpanKind::Participate => match (span.instance, service) {
            (Some(instance), Some((service, endpoint))) => {
                let again = span.delivery.is_some_and(|delivery| delivery > 1);
                let what = match (span.kind, again) {
                    (SpanKind::Consume, false) => "message",
                    (SpanKind::Consume, true) => "redelivery",
                    _ => "part",
                };
                format!("{what} {service}-{instance} {endpoint}")
            }
            _ => span.name.clone(),
        },
        _ => span.name.clone(),
    };
    let by = span.refused_by.as_ref().filter(|_| span.failed());
    let end = match (span.outcome.as_deref(), by) {
        _ if span.unfinished => Some("unfinished".to_owned()),
        (Some("success") | None, ..) => None,
        (Some("rejected"), Some(by)) => Some(match &**by {
            "circuit_breaker" => "breaker open".to_owned(),
            other => other.replace('_', " "),
        }),
        (Some("timeout"), _) if span.is_lost_in_network => Some("lost".to_owned()),
        (Some(outcome), ..) => Some(outcome.to_owned()),
    };
    Row {
        depth: above.map_or(0, |above| rows[above].depth + 1),
        label,
        from: span.start_ns,
        to: span.end_ns,
        until: span.end_ns,
        activities: Vec::new(),
        failed: span.failed(),
        end,
        parent: above,
    }
}

/// The rows to show if there are more than `most`: the longest ones, each with its ancestors. Also returns how
/// many rows are hidden after which one.
pub(super) fn folded(rows: &[Row], most: usize) -> (Vec<usize>, Vec<(usize, usize)>) {
    let mut by_length: Vec<usize> = (0..rows.len()).collect();
    by_length.order_by_key(|&index| (core::cmp::Reverse(rows[index].to - rows[index].from), index));
    let mut shown = vec![false; rows.len()];
    let mut count = 0;
    for index in by_length {
        let path = successors(Some(index), |&index| rows[index].parent);
        let path = Vec::from_iter(path.filter(|&index| !shown[index]));
        if count + path.len() <= most {
            count += path.len();
            path.into_iter().for_each(|index| shown[index] = true);
        }
    }
    let mut hidden: Vec<(usize, usize)> = Vec::new();
    let mut last = 0;
    for (index, &is_shown) in shown.iter().enumerate() {
        if is_shown {
            last = index;
        } else if let Some((_, number)) = hidden.last_mut().filter(|(behind, _)| *behind == last) {
            *number += 1;
        } else {
            hidden.push((last, 1));
        }
    }
    let shown = (0..rows.len()).filter(|&index| shown[index]);
    (shown.collect(), hidden)
}
