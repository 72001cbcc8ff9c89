//! Finds the calls and messages of a handler among the spans below it, and their targets.

use super::super::tree::Tree;
use super::{Call, Endpoint, EndpointId, Requests, Target, queue_of};
use recordings::spans::{CLOCK_ERROR_NS, Name, Names, Role, Span, SpanKind, store_in};
use sorted::Order;

/// So many calls are searched for the one that belongs to a span.
const NEAR: usize = 64;

/// A call, and the span that has recorded it.
type Found<'a> = (Call, &'a Span);

impl Requests {
    /// Adds all calls and messages of a request to `from`, in these spans and below them, by their start. Returns
    /// whether the request failed to get a connection.
    pub(super) fn add_calls(
        &mut self,
        tree: &Tree<'_>,
        from: EndpointId,
        spans: &[u32],
        names: &mut Names,
    ) -> bool {
        let (mut found, mut connects) = (Vec::new(), Vec::<&Span>::new());
        let mut inside = vec![spans];
        while let Some(spans) = inside.pop() {
            for &child in spans {
                let span = tree.span(child);
                if span.role == Role::Connect {
                    let above = tree.parent(child).map(|parent| tree.span(parent).role);
                    connects.extend((above != Some(Role::Connect)).then_some(span));
                    inside.push(tree.children(child));
                } else if is_pool_check(tree, child) {
                    continue;
                } else if self.find_call(tree, from, child, names, &mut found) {
                    let is_own = !tree.is_entry(child);
                    inside.extend(is_own.then(|| tree.after_statement(child)));
                } else {
                    inside.push(tree.children(child));
                }
            }
        }
        found.sort_unstable_by_key(|(call, _): &Found<'_>| {
            (call.start, std::cmp::Reverse(call.end), call.target)
        });
        let mut found = once_each(found);
        // Of calls that begin in the same tick of a coarse clock, the shorter one was first.
        found.order_by_key(|(call, _)| (call.start, call.end));
        connects.sort_unstable_by_key(|span| span.end());
        for connect in connects.iter().filter(|connect| !connect.failed) {
            assign(connect, &mut found);
        }
        found.order_by_key(|(call, _)| (call.begin(), call.end));
        self.calls.extend(found.into_iter().map(|(call, _)| call));
        connects.iter().any(|connect| connect.failed)
    }

    /// Adds the call that a span stands for. Returns `false` if it is a part of the handler, with calls below it.
    fn find_call<'a>(
        &mut self,
        tree: &Tree<'a>,
        from: EndpointId,
        at: u32,
        names: &mut Names,
        found: &mut Vec<Found<'a>>,
    ) -> bool {
        let span = tree.span(at);
        let mut push = |target, callee: Option<u32>| {
            let served = callee
                .filter(|callee| *callee != at)
                .map(|callee| tree.span(callee));
            let call = Call {
                target,
                start: span.start,
                end: span.end(),
                failed: span.failed || served.is_some_and(|served| served.failed),
                answered: span.answered,
                subject: span.subject,
                role: span.role,
                // If the answer comes after the caller has continued, nothing is known about the network.
                transit: served.and_then(|served| span.duration.checked_sub(served.duration)),
                callee,
                connect: None,
                queued: 0,
                in_background: false,
            };
            found.push((call, span));
        };
        // A part without a parent is no request from another service.
        if tree.is_entry(at) && tree.parent(at).is_some() {
            // Only the callee was recorded.
            if span.kind != SpanKind::Consumer {
                push(
                    Target::Endpoint(self.recorded(span.service, span.operation)),
                    Some(at),
                );
            }
            return true;
        }
        let may_call = matches!(span.kind, SpanKind::Client | SpanKind::Unknown);
        let is_leaf = tree.children(at).is_empty();
        match (
            span.kind,
            &*if may_call {
                other_ends(tree, at)
            } else {
                Vec::new()
            },
        ) {
            (SpanKind::Producer, _) => {
                let queue = Target::Queue(queue_of(span, names));
                (0..span.messages()).for_each(|_| push(queue, None));
            }
            (SpanKind::Client, []) if span.open => self.irregular.open += 1,
            (SpanKind::Client, []) => push(self.unrecorded(tree, from, at, names), None),
            // Without a kind, a span around nothing but a request elsewhere is the call.
            (_, [callee]) if span.kind == SpanKind::Client || tree.children(at) == [*callee] => {
                let served = tree.span(*callee);
                let target = self.recorded(served.service, served.operation);
                self.hosts.insert([span.service, served.service, span.peer]);
                let reached = self
                    .reached
                    .entry((from, span.operation, span.peer))
                    .or_default();
                if !reached.contains(&target) {
                    reached.push(target);
                }
                push(Target::Endpoint(target), Some(*callee));
            }
            (SpanKind::Unknown | SpanKind::Internal, _)
                if is_leaf && (span.store || store_in(names.text(span.operation)).is_some()) =>
            {
                push(self.unrecorded(tree, from, at, names), None);
            }
            _ => return false,
        }
        true
    }

    /// A call without a span of the callee was refused, or its span is lost. It went where the same call always goes.
    pub(super) fn join_unanswered(&mut self) {
        for call in &mut self.calls {
            let Target::Endpoint(id) = call.target else {
                continue;
            };
            let callee = &self.endpoints[id as usize];
            if let Some((from, _)) = callee.asked
                && (callee.service.is_some() || call.failed)
                && let Some([only]) = self
                    .reached
                    .get(&(from, callee.operation, callee.service))
                    .map(Vec::as_slice)
            {
                call.target = Target::Endpoint(*only);
            }
        }
    }

    /// The target of a call that only the caller has recorded.
    fn unrecorded(
        &mut self,
        tree: &Tree<'_>,
        from: EndpointId,
        at: u32,
        names: &mut Names,
    ) -> Target {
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
        self.stores.extend(span.store.then_some(service));
        let endpoint = self.endpoint(Endpoint {
            service,
            operation: span.operation,
            unrecorded: true,
            store: is_store,
            asked: Some((from, span.statement)),
        });
        self.describe(endpoint, span);
        Target::Endpoint(endpoint)
    }
}

/// Whether a span is a statement with which a pool tests or sets up a connection. Its time is part of the wait for that.
fn is_pool_check(tree: &Tree<'_>, at: u32) -> bool {
    let (span, parent) = (
        tree.span(at),
        tree.parent(at).map(|parent| tree.span(parent)),
    );
    span.store
        && parent.is_some_and(|parent| parent.role == Role::Connect && span.end() <= parent.end())
}

/// Gives a connection to the next call to its store, or to one beside that if that has its own. Otherwise the span is
/// a second record of the same wait: a pool and its driver each have one for a new connection.
fn assign(connect: &Span, found: &mut [Found<'_>]) {
    let first = found
        .partition_point(|(call, _)| call.start.saturating_add(CLOCK_ERROR_NS) < connect.end());
    let fits = |(_, span): &&mut Found<'_>| {
        span.store && connect.peer.or(span.peer) == span.peer.or(connect.peer)
    };
    let mut calls = found[first..]
        .iter_mut()
        .take(NEAR)
        .filter(fits)
        .map(|(call, _)| call);
    let Some(next) = calls.next() else { return };
    let is_beside = |call: &&mut Call| {
        call.connect.is_none() && call.start.saturating_add(CLOCK_ERROR_NS) < next.end
    };
    let beside = calls.find(is_beside).filter(|_| next.connect.is_some());
    let call = beside.unwrap_or(next);
    let [asked, got] = call.connect.unwrap_or([connect.start, connect.end()]);
    call.connect = Some([asked.min(connect.start), got.max(connect.end())]);
}

/// Leaves out the second record of an operation: a library and its driver may each have a span for one statement, and a
/// message may have one for its creation and one for its sending. They are ordered by start, the longer first.
fn once_each(found: Vec<Found<'_>>) -> Vec<Found<'_>> {
    let is_sent = |(call, span): &Found<'_>| {
        span.role != Role::Create && matches!(call.target, Target::Queue(_))
    };
    let is_created = |(_, span): &Found<'_>| span.role == Role::Create;
    let queues = |is: &dyn Fn(&Found<'_>) -> bool| {
        let mut queues: Vec<Target> = found
            .iter()
            .filter(|one| is(one))
            .map(|(call, _)| call.target)
            .collect();
        queues.order();
        queues
    };
    let (sent, created) = (queues(&is_sent), queues(&is_created));
    let count = |queues: &[Target], queue| {
        queues.partition_point(|q| *q <= queue) - queues.partition_point(|q| *q < queue)
    };
    let mut kept: Vec<Found<'_>> = Vec::with_capacity(found.len());
    for one in found {
        let (call, span) = one;
        // One batch may carry many messages.
        let is_batched = count(&created, call.target) > count(&sent, call.target);
        let is_same = |(_, other): &Found<'_>| {
            let (long, short) = if other.duration >= span.duration {
                (*other, span)
            } else {
                (span, *other)
            };
            let is_inside = long.start <= short.start && short.end() <= long.end();
            let is_alike = span.statement == other.statement && span.statement != 0
                || short.duration > long.duration / 2;
            span.store
                && other.store
                && span.scope != other.scope
                && span.peer == other.peer
                && is_inside
                && is_alike
        };
        let is_second = if is_batched {
            is_sent(&one)
        } else {
            is_created(&one)
        };
        // A pool and its driver each report the end of a transaction.
        let ends_again = |(_, last): &Found<'_>| {
            [span.role, last.role] == [Role::EndOfTransaction; 2] && span.peer == last.peer
        };
        let is_second = is_second || kept.last().is_some_and(ends_again);
        if !is_second && !kept.iter().rev().take(NEAR).any(is_same) {
            kept.push(one);
        }
    }
    kept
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
    found.order();
    found
}
