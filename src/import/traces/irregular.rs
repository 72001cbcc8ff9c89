//! Spans that are not what they seem: fragments, clocks that disagree, clients under a name of their own.

use super::tree::Tree;
use recordings::spans::{CLOCK_ERROR_NS, Name, Names, Span, SpanKind};
use sorted::{Order, SortedSet};

/// The number of inconsistencies between spans.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Irregularities {
    /// Spans whose parent is not in the file.
    pub(crate) orphans: u64,
    /// Spans that begin before the call that caused them, or after its end: the clocks disagree.
    pub(crate) early: u64,
    /// Spans that end after the one that caused them.
    pub(crate) late: u64,
    /// Spans that begin at a whole millisecond, or up to 10 µs later: some libraries add so much to keep their order.
    pub(crate) coarse: u64,
    /// Requests that came after the call that they name.
    pub(crate) later: u64,
    /// Calls without an end or another side.
    pub(crate) open: u64,
    pub(crate) spans: u64,
    /// Whether a program has invented the spans.
    pub(crate) invented: bool,
}

impl Irregularities {
    /// Compares a span with the one that caused it. Messages may take any time.
    pub(super) fn add(&mut self, tree: &Tree<'_>, at: u32) {
        let span = tree.span(at);
        self.spans += 1;
        self.coarse += u64::from(span.start % 1_000_000 < 10_000);
        let Some(parent) = tree.parent(at).map(|parent| tree.span(parent)) else {
            return;
        };
        let message = |kind| matches!(kind, SpanKind::Producer | SpanKind::Consumer);
        let is_next_statement = parent.store && span.start >= parent.end();
        if message(parent.kind) || message(span.kind) || is_next_statement {
            return;
        }
        let within = parent.start..=parent.end();
        self.early += u64::from(span.service != parent.service && !within.contains(&span.start));
        self.late += u64::from(span.end() > parent.end().saturating_add(CLOCK_ERROR_NS));
    }
}

/// Leaves out spans without an end, and without a start or a name, of which more was reported: Zipkin's clients may send
/// a span in parts.
pub(super) fn without_fragments(spans: &mut Vec<Span>) {
    let key = |span: &Span| (span.trace, span.id);
    let is_fragment = |span: &Span| span.open && (span.start == 0 || !span.operation.is_some());
    let fragments = spans.iter().filter(|span| is_fragment(span));
    let mut fragments: Vec<(u64, u64)> = fragments.map(key).collect();
    if fragments.is_empty() {
        return;
    }
    fragments.order();
    fragments.dedup();
    let place = |span: &Span| fragments.binary_search(&key(span)).ok();
    let mut others = vec![false; fragments.len()];
    for span in spans.iter().filter(|span| !is_fragment(span)) {
        place(span).into_iter().for_each(|at| others[at] = true);
    }
    spans.retain(|span| !is_fragment(span) || !place(span).is_some_and(|at| others[at]));
}

/// Whether a service has only client spans, and none with which a request could enter, by its number.
pub(super) fn only_clients(spans: &[Span], names: &Names) -> Vec<bool> {
    let mut calls = vec![false; names.count()];
    let mut is_called = calls.clone();
    for span in spans {
        calls[span.service.index()] |= span.kind.is_outgoing();
        is_called[span.service.index()] |= span.kind.is_incoming();
    }
    for (only, also) in calls.iter_mut().zip(is_called) {
        *only &= !also;
    }
    calls
}

/// Spans within a service that are named as work in the background.
pub(super) fn background(spans: &[Span], names: &Names) -> SortedSet<(Name, Name)> {
    let says_so = |text: &str| {
        let mut words = text.split(|c: char| !c.is_ascii_alphanumeric());
        words.any(|word| {
            word.eq_ignore_ascii_case("async") || word.eq_ignore_ascii_case("background")
        })
    };
    let named: Vec<bool> = names.all().map(says_so).collect();
    let mut found = SortedSet::new();
    for span in spans {
        if named[span.operation.index()]
            && matches!(span.kind, SpanKind::Unknown | SpanKind::Internal)
        {
            found.insert((span.service, span.operation));
        }
    }
    found
}
