//! The spans of one trace as a tree: the parent of each, and the spans with which a request enters a service.

use recordings::spans::{Name, Role, Span, SpanKind};
use sorted::{Order, SortedMap};

/// One trace. Positions refer to the slice of spans from which it was made, which is ordered by start.
#[derive(Debug)]
pub struct Tree<'a> {
    pub(crate) spans: &'a [Span],
    parents: Vec<Option<u32>>,
    /// Whether a request is one of its own, although its span names a parent.
    detached: Vec<bool>,
    /// All children, grouped by parent and ordered by start.
    children: Vec<u32>,
    /// The position of the first child of each span, and the end.
    first_child: Vec<u32>,
    /// By number: whether a service only calls others, because it is the client side of a process under another
    /// name.
    clients: &'a [bool],
}

impl<'a> Tree<'a> {
    pub fn new(spans: &'a [Span], clients: &'a [bool]) -> Self {
        let mut by_id: Vec<(u64, u32)> = (0u32..).zip(spans).map(|(at, s)| (s.id, at)).collect();
        by_id.order();
        let of_id = |id: u64| {
            let first = by_id.partition_point(|(known, _)| *known < id);
            by_id[first..]
                .iter()
                .take_while(move |(known, _)| *known == id)
                .map(|(_, at)| *at)
        };
        let parents: Vec<Option<u32>> = (0u32..)
            .zip(spans)
            .map(|(at, span)| parent(spans, at, span, &of_id))
            .collect();
        let mut parents = without_cycles(parents);
        to_own_process(spans, &mut parents, clients);
        let mut detached = vec![false; spans.len()];
        for ((span, parent), detached) in spans.iter().zip(&mut parents).zip(&mut detached) {
            *detached = parent.is_some_and(|parent| follows(span, &spans[parent as usize]));
            if *detached {
                *parent = None;
            }
        }
        let mut first_child = vec![0u32; spans.len() + 1];
        for parent in parents.iter().flatten() {
            first_child[*parent as usize + 1] += 1;
        }
        for at in 1..first_child.len() {
            first_child[at] += first_child[at - 1];
        }
        let mut next = first_child.clone();
        let mut children = vec![0; first_child[spans.len()] as usize];
        for (at, parent) in (0u32..).zip(&parents) {
            if let Some(parent) = parent {
                let place = &mut next[*parent as usize];
                children[*place as usize] = at;
                *place += 1;
            }
        }
        Self {
            spans,
            parents,
            detached,
            children,
            first_child,
            clients,
        }
    }

    pub fn parent(&self, at: u32) -> Option<u32> {
        self.parents[at as usize]
    }

    /// Whether a span names no parent, or one that did not wait for it.
    pub(crate) fn is_first(&self, at: u32) -> bool {
        self.span(at).parent == 0 || self.detached[at as usize]
    }

    pub fn children(&self, at: u32) -> &[u32] {
        let [first, end] = [at as usize, at as usize + 1].map(|i| self.first_child[i] as usize);
        &self.children[first..end]
    }

    /// The children of a statement that began after its end. Some drivers make a `COMMIT` the child of its `BEGIN`.
    pub(crate) fn after_statement(&self, at: u32) -> &[u32] {
        let (span, children) = (self.span(at), self.children(at));
        let within = children.partition_point(|it| self.span(*it).start < span.end());
        if span.store { &children[within..] } else { &[] }
    }

    pub(crate) fn span(&self, at: u32) -> &'a Span {
        &self.spans[at as usize]
    }

    /// Whether this service only calls others, in all traces.
    pub(crate) fn only_calls(&self, service: Name) -> bool {
        self.clients[service.index()]
    }

    /// Whether a request enters a service with this span: its parent belongs to another service, or is the
    /// other end of the same call, or has only delivered the message.
    pub fn is_entry(&self, at: u32) -> bool {
        let span = self.span(at);
        let Some(above) = self.parent(at) else {
            return true;
        };
        let parent = self.span(above);
        let same_process = parent.kind.is_incoming() && self.clients[span.service.index()];
        parent.service != span.service && !same_process
            || parent.kind.is_outgoing() && span.kind.is_incoming()
            || parent.role == Role::Receive && span.kind == SpanKind::Consumer
            || self.only_delivers(above)
    }

    /// Whether a consumer's span only reports that messages came, and the work on each is in its children,
    /// which last much longer.
    pub(crate) fn only_delivers(&self, at: u32) -> bool {
        let span = self.span(at);
        if span.kind != SpanKind::Consumer {
            return false;
        }
        let children = self.children(at).iter().map(|child| self.span(*child));
        let end = children.clone().map(Span::end).max();
        let longer = end.is_some_and(|end| end > span.end().saturating_add(span.duration));
        longer && children.clone().all(|child| !child.kind.is_outgoing())
    }
}

/// Whether a request was not awaited by the call that its span names as parent: it began after that call had ended, and
/// took much longer. Examples are a browser that follows a redirect, and work in the background.
fn follows(span: &Span, call: &Span) -> bool {
    let is_call = call.kind == SpanKind::Client && span.kind == SpanKind::Server && !call.failed;
    is_call && span.start > call.end() && (call.open || span.duration > 2 * call.duration)
}

/// The parent of a span. Zipkin's client and server may share one identifier: then the client is the server's
/// parent, and children belong to the span with their service.
fn parent<I: Iterator<Item = u32>>(
    spans: &[Span],
    at: u32,
    span: &Span,
    of_id: &impl Fn(u64) -> I,
) -> Option<u32> {
    let other = |found: &u32| *found != at;
    if span.kind != SpanKind::Client {
        let mut shared = of_id(span.id).filter(other);
        if let Some(client) = shared.find(|found| spans[*found as usize].kind == SpanKind::Client) {
            return Some(client);
        }
    }
    if span.parent == 0 || span.parent == span.id {
        return None;
    }
    let mut first = None;
    for found in of_id(span.parent).filter(other) {
        let candidate = &spans[found as usize];
        if candidate.service == span.service {
            return Some(found);
        }
        if first.is_none() || candidate.kind.is_incoming() {
            first = Some(found);
        }
    }
    first
}

/// A process may record its calls under another service name. If such a call names a parent elsewhere, it is
/// assigned to the request to which most others in the trace belong, if that was in progress.
fn to_own_process(spans: &[Span], parents: &mut [Option<u32>], clients: &[bool]) {
    let mut calls: SortedMap<(Name, u32), u32> = SortedMap::new();
    for (span, parent) in spans.iter().zip(&*parents) {
        if let Some(parent) = parent
            && clients[span.service.index()]
            && spans[*parent as usize].kind.is_incoming()
        {
            *calls.entry((span.service, *parent)).or_default() += 1;
        }
    }
    for (span, parent) in spans.iter().zip(parents) {
        let Some(count) = parent.and_then(|parent| calls.get(&(span.service, parent))) else {
            continue;
        };
        for ((_, other), more) in calls.range((span.service, 0)..=(span.service, u32::MAX)) {
            let request = &spans[*other as usize];
            if more > count && (request.start..=request.end()).contains(&span.start) {
                *parent = Some(*other);
            }
        }
    }
}

/// Breaks cycles of parents, which only a broken file has.
fn without_cycles(mut parents: Vec<Option<u32>>) -> Vec<Option<u32>> {
    // The walk in which a span was last visited.
    let mut seen = vec![0u32; parents.len()];
    for start in 0..parents.len() {
        let walk = start as u32 + 1;
        let mut at = start;
        while seen[at] == 0 {
            seen[at] = walk;
            let Some(parent) = parents[at] else { break };
            if seen[parent as usize] == walk {
                parents[at] = None;
                break;
            }
            at = parent as usize;
        }
    }
    parents
}
