//! What services did for each request: how long they worked themselves, and which services they called when.

use super::operation::store_in;
use super::span::{Kind, Name, Names, Span, Spans};
use super::tree::Tree;
use crate::table::Table;

/// An operation of a service, by its number in [`Requests::endpoints`].
pub(crate) type EndpointId = u32;

/// An operation with which requests enter a service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Endpoint {
    pub(crate) service: Name,
    pub(crate) operation: Name,
    /// Whether it has no spans of its own, and was only seen by its callers.
    pub(crate) silent: bool,
    /// Whether it is a data store.
    pub(crate) store: bool,
}

/// The target of a call or a message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Target {
    Endpoint(EndpointId),
    /// A message to this queue.
    Queue(Name),
}

/// A call or a message of one handler. Times are nanoseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Call {
    pub(crate) target: Target,
    pub(crate) start: u64,
    pub(crate) end: u64,
    pub(crate) failed: bool,
    /// See [`Span::subject`].
    pub(crate) subject: u16,
    /// How much longer the caller waited than the callee worked, if both were recorded.
    pub(crate) on_the_way: Option<u64>,
}

/// One request at one service.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Request {
    pub(crate) endpoint: EndpointId,
    pub(crate) start: u64,
    pub(crate) duration: u64,
    /// The part of the duration without a call in progress.
    pub(crate) compute: u64,
    pub(crate) unsuccessful: bool,
    /// Whether it failed although none of its calls had.
    pub(crate) failed: bool,
    /// Whether it continued although a call had failed.
    pub(crate) tolerated: bool,
    /// Whether it has no recorded caller.
    pub(crate) root: bool,
    /// The position of its calls in [`Requests::calls`].
    first_call: u32,
    calls: u32,
}

impl Request {
    fn calls_at(&self) -> std::ops::Range<usize> {
        let first = self.first_call as usize;
        first..first + self.calls as usize
    }
}

/// All requests of all traces.
#[derive(Debug, Default)]
pub(crate) struct Requests {
    pub(crate) endpoints: Vec<Endpoint>,
    numbers: Table<Endpoint, EndpointId>,
    pub(crate) all: Vec<Request>,
    calls: Vec<Call>,
    /// The endpoints that consume the messages of a queue.
    pub(crate) consumers: Table<Name, Vec<EndpointId>>,
    /// The recorded instances of each service.
    pub(crate) instances: Table<Name, Vec<Name>>,
    /// The number of traces.
    pub(crate) traces: u64,
    /// Messages that came from outside, by queue.
    pub(crate) delivered: Table<Name, u64>,
    /// Services that only call others: second names, under which processes record their calls.
    pub(crate) clients: Vec<Name>,
    /// Inconsistencies of the spans.
    pub(crate) odd: Inconsistencies,
    /// Parts of handlers that are called work in the background, each with its service.
    pub(crate) background: Table<(Name, Name), ()>,
}

/// The number of inconsistencies between spans.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Inconsistencies {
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

impl Inconsistencies {
    /// Compares a span with the one that caused it. Messages may take any time.
    fn add(&mut self, tree: &Tree<'_>, at: u32) {
        let span = tree.span(at);
        self.spans += 1;
        self.coarse += u64::from(span.start % 1_000_000 < 10_000);
        let Some(parent) = tree.parent(at).map(|parent| tree.span(parent)) else {
            return;
        };
        let message = |kind| matches!(kind, Kind::Producer | Kind::Consumer);
        if message(parent.kind) || message(span.kind) {
            return;
        }
        let within = parent.start..=parent.end();
        self.early += u64::from(span.service != parent.service && !within.contains(&span.start));
        self.late += u64::from(span.end() > parent.end());
    }
}

/// The name of handlers of which only the calls were recorded.
const NOT_RECORDED: &str = "not recorded";

impl Requests {
    /// Groups spans into requests, trace by trace. Empties `spans`.
    pub(crate) fn of(spans: &mut Spans) -> Self {
        spans.all.sort_unstable();
        // Spans that were exported twice occur twice.
        spans
            .all
            .dedup_by_key(|span| (span.trace, span.start, span.id, span.service, span.kind));
        without_fragments(&mut spans.all);
        let all = std::mem::take(&mut spans.all);
        let clients = only_clients(&all, &spans.names);
        let mut requests = Self {
            background: background(&all, &spans.names),
            ..Self::default()
        };
        requests.odd.invented = spans.invented;
        for service in all.iter().map(|span| span.service) {
            if clients[service.place()] && !requests.clients.contains(&service) {
                requests.clients.push(service);
            }
        }
        for trace in all.chunk_by(|a, b| a.trace == b.trace) {
            requests.traces += 1;
            requests.add(&Tree::new(trace, &clients), &mut spans.names);
        }
        requests
    }

    pub(crate) fn calls(&self, request: &Request) -> &[Call] {
        &self.calls[request.calls_at()]
    }

    fn endpoint(&mut self, endpoint: Endpoint) -> EndpointId {
        if let Some(number) = self.numbers.get(&endpoint) {
            return *number;
        }
        let number = self.endpoints.len() as EndpointId;
        self.numbers.insert(endpoint, number);
        self.endpoints.push(endpoint);
        number
    }

    fn add(&mut self, tree: &Tree<'_>, names: &mut Names) {
        let first_request = self.all.len();
        // Parts of handlers whose own spans are missing, by service.
        let mut loose: Table<Name, Vec<u32>> = Table::default();
        for at in 0..tree.spans.len() as u32 {
            let span = tree.span(at);
            if span.instance.is_some() {
                let known = self.instances.entry(span.service);
                if !known.contains(&span.instance) {
                    known.push(span.instance);
                }
            }
            self.odd.add(tree, at);
            if !tree.is_entry(at) {
                continue;
            }
            let orphan = tree.parent(at).is_none() && !tree.is_first(at);
            self.odd.later += u64::from(span.parent != 0 && tree.is_first(at));
            self.odd.orphans += u64::from(orphan);
            if orphan && !span.kind.is_incoming() {
                loose.entry(span.service).push(at);
            } else if tree.only_delivers(at) {
                let queue = queue_of(span, names);
                let messages = tree.children(at).len() as u64;
                if tree.parent(at).is_none() {
                    *self.delivered.entry(queue) += messages;
                }
            } else {
                self.add_request(tree, at, names);
            }
        }
        for (service, parts) in loose.iter() {
            self.add_loose(tree, *service, parts, first_request, names);
        }
    }

    /// Adds the request that entered a service with this span.
    fn add_request(&mut self, tree: &Tree<'_>, at: u32, names: &mut Names) {
        let span = tree.span(at);
        let parent = tree.parent(at).map(|parent| tree.span(parent));
        let endpoint = self.endpoint(Endpoint {
            service: span.service,
            operation: span.operation,
            silent: false,
            store: false,
        });
        let queue = taken_from(span, parent, names);
        if let Some(queue) = queue {
            let consumers = self.consumers.entry(queue);
            if !consumers.contains(&endpoint) {
                consumers.push(endpoint);
            }
            if parent.is_none() && tree.is_first(at) {
                *self.delivered.entry(queue) += 1;
            }
        }
        let first_call = self.calls.len();
        self.add_calls(tree, tree.children(at), names);
        let root = parent.is_none() && tree.is_first(at) && queue.is_none();
        self.push_request(
            endpoint,
            [span.start, span.end()],
            span.failed,
            root,
            first_call,
        );
    }

    /// Adds a handler of which only parts were recorded. The last call before it to an unknown target is
    /// assumed to have caused it.
    fn add_loose(
        &mut self,
        tree: &Tree<'_>,
        service: Name,
        parts: &[u32],
        first_request: usize,
        names: &mut Names,
    ) {
        let endpoint = self.endpoint(Endpoint {
            service,
            operation: names.number(NOT_RECORDED),
            silent: false,
            store: false,
        });
        let spans = parts.iter().map(|at| tree.span(*at));
        let start = spans.clone().map(|span| span.start).min().unwrap_or(0);
        let end = spans.map(Span::end).max().unwrap_or(0);
        let requests = self.all[first_request..].iter();
        let calls = requests.flat_map(|request| request.calls_at());
        let unknown = |at: &usize| match self.calls[*at].target {
            Target::Endpoint(id) => {
                let callee = &self.endpoints[id as usize];
                callee.silent && !callee.service.is_some()
            }
            Target::Queue(_) => false,
        };
        let before = calls
            .filter(|at| self.calls[*at].start <= start)
            .filter(unknown);
        if let Some(cause) = before.max_by_key(|at| self.calls[*at].start) {
            self.odd.late += u64::from(self.calls[cause].end < end);
            self.calls[cause].target = Target::Endpoint(endpoint);
        }
        let first_call = self.calls.len();
        self.add_calls(tree, parts, names);
        self.push_request(endpoint, [start, end], false, false, first_call);
    }

    /// Adds a request whose calls are the last ones that were added.
    fn push_request(
        &mut self,
        endpoint: EndpointId,
        [start, end]: [u64; 2],
        failed: bool,
        root: bool,
        first_call: usize,
    ) {
        let calls = &mut self.calls[first_call..];
        calls.sort_unstable_by_key(|call| (call.start, call.end, call.target));
        let out = time_out(start, end, calls);
        let call_failed = calls.iter().any(|call| call.failed);
        self.all.push(Request {
            endpoint,
            start,
            duration: end - start,
            compute: end - start - out,
            unsuccessful: failed,
            failed: failed && !call_failed,
            tolerated: !failed && call_failed,
            root,
            first_call: first_call as u32,
            calls: calls.len() as u32,
        });
    }

    /// Adds all calls and messages of a handler, in these spans and below them.
    fn add_calls(&mut self, tree: &Tree<'_>, spans: &[u32], names: &mut Names) {
        let mut inside = vec![spans];
        while let Some(spans) = inside.pop() {
            for &child in spans {
                let span = tree.span(child);
                // A part without a parent is no request from another service.
                if tree.is_entry(child) && tree.parent(child).is_some() {
                    // Only the callee was recorded.
                    if span.kind != Kind::Consumer {
                        let target = self.endpoint_of(span);
                        self.push_call(span, target, None);
                    }
                    continue;
                }
                let ends = other_ends(tree, child);
                match (span.kind, &*ends) {
                    (Kind::Producer, _) => {
                        let queue = queue_of(span, names);
                        self.push_call(span, Target::Queue(queue), None);
                    }
                    (Kind::Client, []) if span.open => self.odd.open += 1,
                    (Kind::Client, []) => {
                        let target = self.silent(tree, child, names);
                        self.push_call(span, target, None);
                    }
                    (Kind::Client, [callee]) => {
                        let callee = tree.span(*callee);
                        let target = self.endpoint_of(callee);
                        self.push_call(span, target, Some(callee));
                    }
                    // Without a kind, a span around nothing but a request elsewhere is the call.
                    (Kind::Unknown, [callee]) if tree.children(child) == [*callee] => {
                        let callee = tree.span(*callee);
                        let target = self.endpoint_of(callee);
                        self.push_call(span, target, Some(callee));
                    }
                    (Kind::Unknown | Kind::Internal, [])
                        if tree.children(child).is_empty()
                            && (span.store || store_in(names.text(span.operation)).is_some()) =>
                    {
                        let target = self.silent(tree, child, names);
                        self.push_call(span, target, None);
                    }
                    _ => inside.push(tree.children(child)),
                }
            }
        }
    }

    fn endpoint_of(&mut self, callee: &Span) -> Target {
        Target::Endpoint(self.endpoint(Endpoint {
            service: callee.service,
            operation: callee.operation,
            silent: false,
            store: false,
        }))
    }

    /// The target of a call that only the caller has recorded.
    fn silent(&mut self, tree: &Tree<'_>, at: u32, names: &mut Names) -> Target {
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
            silent: true,
            store: is_store,
        }))
    }

    fn push_call(&mut self, span: &Span, target: Target, callee: Option<&Span>) {
        // If the answer comes after the caller has continued, nothing is known about the network.
        let on_the_way = callee.and_then(|callee| span.duration.checked_sub(callee.duration));
        self.calls.push(Call {
            target,
            start: span.start,
            end: span.end(),
            failed: span.failed || callee.is_some_and(|callee| callee.failed),
            subject: span.subject,
            on_the_way,
        });
    }
}

/// Leaves out spans without an end, and without a start or a name, of which more was reported: Zipkin's clients may send
/// a span in parts.
fn without_fragments(spans: &mut Vec<Span>) {
    let key = |span: &Span| (span.trace, span.id);
    let is_fragment = |span: &Span| span.open && (span.start == 0 || !span.operation.is_some());
    let fragments = spans.iter().filter(|span| is_fragment(span));
    let mut fragments: Vec<(u64, u64)> = fragments.map(key).collect();
    if fragments.is_empty() {
        return;
    }
    fragments.sort_unstable();
    fragments.dedup();
    let place = |span: &Span| fragments.binary_search(&key(span)).ok();
    let mut others = vec![false; fragments.len()];
    for span in spans.iter().filter(|span| !is_fragment(span)) {
        place(span).into_iter().for_each(|at| others[at] = true);
    }
    spans.retain(|span| !is_fragment(span) || !place(span).is_some_and(|at| others[at]));
}

/// Whether a service has only client spans, and none with which a request could enter, by its number.
fn only_clients(spans: &[Span], names: &Names) -> Vec<bool> {
    let mut calls = vec![false; names.len()];
    let mut is_called = calls.clone();
    for span in spans {
        calls[span.service.place()] |= span.kind.is_outgoing();
        is_called[span.service.place()] |= span.kind.is_incoming();
    }
    for (only, also) in calls.iter_mut().zip(is_called) {
        *only &= !also;
    }
    calls
}

/// Spans within a service that are named as work in the background.
fn background(spans: &[Span], names: &Names) -> Table<(Name, Name), ()> {
    let says_so = |text: &str| {
        let mut words = text.split(|c: char| !c.is_ascii_alphanumeric());
        words.any(|word| {
            word.eq_ignore_ascii_case("async") || word.eq_ignore_ascii_case("background")
        })
    };
    let named: Vec<bool> = names.all().map(says_so).collect();
    let mut found = Table::default();
    for span in spans {
        if named[span.operation.place()] && matches!(span.kind, Kind::Unknown | Kind::Internal) {
            found.entry((span.service, span.operation));
        }
    }
    found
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

/// The queue that a request came from, if it was a message.
fn taken_from(span: &Span, parent: Option<&Span>, names: &mut Names) -> Option<Name> {
    match parent {
        Some(parent) if matches!(parent.kind, Kind::Producer | Kind::Consumer) => {
            Some(queue_of(parent, names))
        }
        _ if span.kind == Kind::Consumer => Some(queue_of(span, names)),
        _ => None,
    }
}

fn queue_of(span: &Span, names: &mut Names) -> Name {
    let other = span.queue.or(span.peer);
    if other.is_some() {
        return other;
    }
    let name = format!("{} messages", names.text(span.service));
    names.number(&name)
}

/// The time between `start` and `end` with at least one of the calls in progress. They are ordered by start.
fn time_out(start: u64, end: u64, calls: &[Call]) -> u64 {
    let mut out = 0;
    let mut until = start;
    for call in calls {
        let (start, end) = (call.start.max(until), call.end.min(end));
        if end > start {
            out += end - start;
            until = end;
        }
    }
    out
}
