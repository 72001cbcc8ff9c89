//! Finds the calls and messages of a handler among the spans below it, and their targets.

use super::super::operation::store_in;
use super::super::span::{Name, Names, Span, SpanKind};
use super::super::tree::Tree;
use super::{Call, Endpoint, Requests, Target, queue_of};

impl Requests {
    /// Adds all calls and messages of a handler, in these spans and below them.
    pub(super) fn add_calls(&mut self, tree: &Tree<'_>, spans: &[u32], names: &mut Names) {
        let mut inside = vec![spans];
        while let Some(spans) = inside.pop() {
            for &child in spans {
                let span = tree.span(child);
                // A part without a parent is no request from another service.
                if tree.is_entry(child) && tree.parent(child).is_some() {
                    // Only the callee was recorded.
                    if span.kind != SpanKind::Consumer {
                        let target = Target::Endpoint(self.recorded(span.service, span.operation));
                        self.push_call(span, target, None);
                    }
                    continue;
                }
                let ends = other_ends(tree, child);
                match (span.kind, &*ends) {
                    (SpanKind::Producer, _) => {
                        let queue = queue_of(span, names);
                        self.push_call(span, Target::Queue(queue), None);
                    }
                    (SpanKind::Client, []) if span.open => self.irregular.open += 1,
                    (SpanKind::Client, []) => {
                        let target = self.unrecorded(tree, child, names);
                        self.push_call(span, target, None);
                    }
                    // Without a kind, a span around nothing but a request elsewhere is the call.
                    (SpanKind::Client | SpanKind::Unknown, [callee])
                        if span.kind == SpanKind::Client || tree.children(child) == [*callee] =>
                    {
                        let callee = tree.span(*callee);
                        self.hosts.entry([span.service, callee.service, span.peer]);
                        let target = self.recorded(callee.service, callee.operation);
                        self.push_call(span, Target::Endpoint(target), Some(callee));
                    }
                    (SpanKind::Unknown | SpanKind::Internal, [])
                        if tree.children(child).is_empty()
                            && (span.store || store_in(names.text(span.operation)).is_some()) =>
                    {
                        let target = self.unrecorded(tree, child, names);
                        self.push_call(span, target, None);
                    }
                    _ => inside.push(tree.children(child)),
                }
            }
        }
    }

    /// The target of a call that only the caller has recorded.
    fn unrecorded(&mut self, tree: &Tree<'_>, at: u32, names: &mut Names) -> Target {
        let span = tree.span(at);
        let store = store_in(names.text(span.operation));
        let is_store = span.store || store.is_some();
        let caller = tree.parent(at).map(|parent| tree.span(parent).service);
        let elsewhere = caller.is_some_and(|caller| caller != span.service);
        let peer = if span.peer == span.service {
            Name::NONE
        } else {
            span.peer
        };
        let service = match store {
            _ if peer.is_some() => peer,
            // A client may record its calls under the name of what it calls.
            _ if elsewhere && tree.only_calls(span.service) => span.service,
            Some(store) => names.number(store),
            // The database of a service may have its name, or none.
            None if is_store || span.peer.is_some() => {
                let store = format!("{}-store", names.text(span.service));
                names.number(&store)
            }
            None => Name::NONE,
        };
        Target::Endpoint(self.endpoint(Endpoint {
            service,
            operation: span.operation,
            unrecorded: true,
            store: is_store,
        }))
    }

    fn push_call(&mut self, span: &Span, target: Target, callee: Option<&Span>) {
        // If the answer comes after the caller has continued, nothing is known about the network.
        let transit = callee.and_then(|callee| span.duration.checked_sub(callee.duration));
        self.calls.push(Call {
            target,
            start: span.start,
            end: span.end(),
            failed: span.failed || callee.is_some_and(|callee| callee.failed),
            subject: span.subject,
            transit,
        });
    }
}

/// The requests to other services that began below a span of a service, without those behind them.
fn other_ends(tree: &Tree<'_>, at: u32) -> Vec<u32> {
    let mut found = Vec::new();
    let mut inside = vec![at];
    while let Some(at) = inside.pop() {
        for &child in tree.children(at) {
            if tree.is_entry(child) {
                found.push(child);
            } else {
                inside.push(child);
            }
        }
    }
    found.sort_unstable();
    found
}
