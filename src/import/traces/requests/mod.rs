//! What services did for each request: how long they worked themselves, and which services they called when.

mod batches;
mod calls;
mod limits;
mod statements;

use super::clean::{LeftOut, blame_callers, is_word_of_probes, shorten_names, users_only};
use super::irregular::{Irregularities, background, only_clients, without_fragments};
use super::redelivery::Deliveries;
use super::tree::Tree;
use recordings::effects;
use recordings::naming::Source;
use recordings::spans::{CLOCK_ERROR_NS, Name, Names, Place, Role, Span, SpanKind, Spans};
use sorted::{Order, SortedMap, SortedSet};
use system::CallLimit;
use system::data::EndpointKind;

/// An operation of a service, by its number in [`Requests::endpoints`].
pub(crate) type EndpointId = u32;

/// An operation with which requests enter a service.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Endpoint {
    pub(crate) service: Name,
    pub(crate) operation: Name,
    /// Whether it has no spans of its own, and was only seen by its callers.
    pub(crate) unrecorded: bool,
    /// Whether it is a data store.
    pub(crate) store: bool,
    /// Without spans of its own: the endpoint that calls it, and its statement. `SELECT` or `GET` alone say too little.
    pub(crate) asked: Option<(EndpointId, u16)>,
}

/// The target of a call or a message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Target {
    Endpoint(EndpointId),
    /// A message to this queue.
    Queue(Name),
}

/// A call or a message of one handler. Times are nanoseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Call {
    pub target: Target,
    pub start: u64,
    pub end: u64,
    pub failed: bool,
    /// Whether the caller got the status of a response.
    pub answered: bool,
    /// See [`Span::subject`].
    pub subject: u16,
    pub role: Role,
    /// How much longer the caller waited than the callee worked, if both were recorded.
    pub transit: Option<u64>,
    /// The request that it caused, by its position in [`Requests::all`].
    pub callee: Option<u32>,
    /// When the handler asked for a connection for it, and when it got one.
    pub connect: Option<[u64; 2]>,
    /// How long it waited for a [`CallLimit`] before its start.
    pub queued: u64,
    /// Whether it is a message that was still being sent when the handler went on.
    pub in_background: bool,
}

impl Call {
    /// When the handler stopped waiting for it.
    pub(crate) fn awaited_until(&self) -> u64 {
        if self.in_background {
            self.start
        } else {
            self.end
        }
    }

    /// When the handler began to wait for it.
    pub(crate) fn begin(&self) -> u64 {
        self.connect
            .map_or(self.start - self.queued, |[asked, _]| asked.min(self.start))
    }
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
    /// The number of its trace.
    pub(crate) trace: u32,
    /// How many requests it stands for, in units of [`Requests::scale`].
    pub(crate) weight: u32,
    pub(crate) place: Place,
    pub(crate) port: u16,
    /// The position of its calls in [`Requests::calls`].
    first_call: u32,
    calls: u32,
}

impl Request {
    pub(crate) fn end(&self) -> u64 {
        self.start + self.duration
    }

    /// Whether a failed call has ended it before its time.
    pub(crate) fn is_cut_short(&self) -> bool {
        self.unsuccessful && !self.failed
    }

    fn calls_at(&self) -> std::ops::Range<usize> {
        let first = self.first_call as usize;
        first..first + self.calls as usize
    }
}

/// All requests of all traces.
#[derive(Debug, Default)]
pub(crate) struct Requests {
    pub(crate) endpoints: Vec<Endpoint>,
    numbers: SortedMap<Endpoint, EndpointId>,
    /// What the requests of each endpoint do to data.
    pub(crate) effects: SortedMap<EndpointId, Option<EndpointKind>>,
    /// The services that the attributes of their callers' spans show to be data stores.
    pub(crate) stores: SortedSet<Name>,
    pub(crate) all: Vec<Request>,
    calls: Vec<Call>,
    /// The endpoints that consume the messages of a queue.
    pub(crate) consumers: SortedMap<Name, Vec<EndpointId>>,
    /// The libraries that recorded requests and calls: the service, `Server` or `Client`, and the scope.
    pub(crate) scopes: SortedSet<(Name, SpanKind, Name)>,
    /// Of calls that both sides recorded: the caller, the callee, and the host that was asked.
    pub(crate) hosts: SortedSet<[Name; 3]>,
    /// The number of traces.
    pub(crate) traces: u32,
    /// How many requests one with a weight of 1 stands for, if a sampler has said so.
    pub(crate) scale: Option<f64>,
    /// The weight of the trace that is being added.
    weight: u32,
    /// By calling endpoint, name of the client's span and peer: the endpoints that such calls reached.
    reached: SortedMap<(EndpointId, Name, Name), Vec<EndpointId>>,
    /// Requests whose caller is not in the file, and with which their traces begin.
    remote: Vec<u32>,
    pub(crate) left_out: LeftOut,
    /// Callers and callees whose traces were broken, and are joined by their times.
    pub(crate) joined: SortedSet<[Name; 2]>,
    /// By caller and callee: what limits the calls of each process.
    pub(crate) limits: SortedMap<(Name, Name), CallLimit>,
    /// Callers and stores whose pool may as well be a limit of the store.
    pub(crate) doubtful_pools: SortedSet<(Name, Name)>,
    /// Messages that came from outside, by queue.
    pub(crate) delivered: SortedMap<Name, u64>,
    pub(super) deliveries: Deliveries,
    /// Whether requests count as failed because callers without a span had given up.
    pub(super) has_abandoned: bool,
    /// Messages that a consumer has fetched itself, by queue: their producer may be in another trace.
    fetched: SortedMap<Name, u64>,
    /// Services that only call others: second names, under which processes record their calls.
    pub(crate) clients: Vec<Name>,
    /// Inconsistencies of the spans.
    pub(crate) irregular: Irregularities,
    /// Parts of handlers that are called work in the background, each with its service.
    pub(crate) background: SortedSet<(Name, Name)>,
    /// The endpoints whose spans have lost a part of their names.
    pub(crate) shortened: SortedSet<EndpointId>,
}

/// The name of handlers of which only the calls were recorded.
const NOT_RECORDED: &str = "not recorded";

impl Requests {
    /// Groups spans into requests, trace by trace. Empties `spans`.
    pub(crate) fn from_spans(spans: &mut Spans) -> Self {
        spans.settle_paths(&is_word_of_probes);
        shorten_names(spans);
        spans.all.order();
        // Spans that were exported twice occur twice.
        spans
            .all
            .dedup_by_key(|span| (span.trace, span.start, span.id, span.service, span.kind));
        without_fragments(&mut spans.all);
        let left_out = users_only(&mut spans.all, &spans.names);
        let joined = super::broken::join(&mut spans.all);
        let has_abandoned = blame_callers(&mut spans.all);
        let all = std::mem::take(&mut spans.all);
        let clients = only_clients(&all, &spans.names);
        let mut requests = Self {
            background: background(&all, &spans.names),
            joined,
            left_out,
            has_abandoned,
            deliveries: Deliveries::new(&all),
            ..Self::default()
        };
        requests.irregular.invented = spans.invented;
        for service in all.iter().map(|span| span.service) {
            if clients[service.index()] && !requests.clients.contains(&service) {
                requests.clients.push(service);
            }
        }
        for call in all.iter().filter(|span| span.kind == SpanKind::Client) {
            requests
                .scopes
                .insert((call.service, call.kind, call.scope));
        }
        let traces = || all.chunk_by(|a, b| a.trace == b.trace);
        let weight = |trace: &[Span]| {
            trace
                .iter()
                .map(|span| span.weight)
                .find(|weight| *weight > 0)
        };
        let least = traces()
            .map(|trace| weight(trace).unwrap_or(1_000))
            .min()
            .unwrap_or(1_000);
        for trace in traces() {
            let weight = weight(trace);
            requests.scale = requests.scale.or(weight.map(|_| f64::from(least) / 1e3));
            requests.weight =
                (f64::from(weight.unwrap_or(1_000)) / f64::from(least)).round() as u32;
            requests.traces += 1;
            requests.add(&Tree::new(trace, &clients), &mut spans.names);
        }
        requests.join_unanswered();
        requests.adopt_remote();
        requests.find_unseen_pools();
        requests.find_call_limits();
        requests.find_pools_within_statements();
        for (queue, messages) in std::mem::take(&mut requests.fetched) {
            if requests
                .calls
                .iter()
                .all(|call| call.target != Target::Queue(queue))
            {
                *requests.delivered.entry(queue).or_default() += messages;
            }
        }
        requests
    }

    /// A request whose caller is not traced, such as a browser, comes from outside, unless traced services call its
    /// endpoint, too: then the caller's span is just missing.
    fn adopt_remote(&mut self) {
        let mut called = vec![false; self.endpoints.len()];
        for call in &self.calls {
            if let Target::Endpoint(id) = call.target {
                called[id as usize] = true;
            }
        }
        for at in &self.remote {
            let request = &mut self.all[*at as usize];
            request.root = !called[request.endpoint as usize];
            self.irregular.orphans -= u64::from(request.root);
        }
    }

    pub(crate) fn calls(&self, request: &Request) -> &[Call] {
        &self.calls[request.calls_at()]
    }

    /// The endpoints that a request calls.
    pub(crate) fn callees(&self, request: &Request) -> impl Iterator<Item = EndpointId> {
        self.calls(request)
            .iter()
            .filter_map(|call| match call.target {
                Target::Endpoint(id) => Some(id),
                Target::Queue(_) => None,
            })
    }

    /// How many messages came to a queue, by their weights.
    pub(crate) fn messages(&self, queue: Name) -> u64 {
        let published = self.all.iter().map(|request| {
            let calls = self.calls(request).iter();
            let count = calls
                .filter(|call| call.target == Target::Queue(queue))
                .count();
            count as u64 * u64::from(request.weight)
        });
        published.sum::<u64>() + self.delivered.get(&queue).copied().unwrap_or(0)
    }

    /// Whether all requests of an endpoint are messages of one queue.
    pub(crate) fn is_only_for_one_queue(&self, id: EndpointId) -> bool {
        let queues = self.consumers.values().filter(|ids| ids.contains(&id));
        queues.count() == 1
            && (self.calls.iter()).all(|call| call.target != Target::Endpoint(id))
            && (self.all.iter()).all(|request| !request.root || request.endpoint != id)
    }

    pub(crate) fn service_of(&self, endpoint: EndpointId) -> Name {
        self.endpoints[endpoint as usize].service
    }

    /// An endpoint that has spans of its own.
    fn recorded(&mut self, service: Name, operation: Name) -> EndpointId {
        self.endpoint(Endpoint {
            service,
            operation,
            unrecorded: false,
            store: false,
            asked: None,
        })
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

    /// Records what one of its spans says about an endpoint.
    fn describe(&mut self, endpoint: EndpointId, span: &Span) {
        if span.source == Source::Shortened {
            self.shortened.insert(endpoint);
        }
        let known = self.effects.entry(endpoint).or_insert(span.effect);
        *known = effects::of_both(*known, span.effect);
    }

    fn add(&mut self, tree: &Tree<'_>, names: &mut Names) {
        let (first_request, first_call) = (self.all.len(), self.calls.len());
        let mut request_at = vec![None; tree.spans.len()];
        let has_root = (0..tree.spans.len() as u32).any(|at| tree.is_first(at));
        // Parts of handlers whose own spans are missing, by service.
        let mut loose: SortedMap<Name, Vec<u32>> = SortedMap::new();
        for at in 0..tree.spans.len() as u32 {
            let span = tree.span(at);
            self.irregular.add(tree, at);
            if !tree.is_entry(at) {
                continue;
            }
            let orphan = tree.parent(at).is_none() && !tree.is_first(at);
            self.irregular.later += u64::from(span.parent != 0 && tree.is_first(at));
            // The producer of a message may be in another trace.
            self.irregular.orphans += u64::from(orphan && span.kind != SpanKind::Consumer);
            if span.role == Role::Receive {
                continue;
            } else if orphan && !span.kind.is_incoming() {
                loose.entry(span.service).or_default().push(at);
            } else if tree.only_delivers(at) {
                let queue = queue_of(span, names);
                let messages = tree.children(at).len() as u64;
                if tree.parent(at).is_none() {
                    *self.delivered.entry(queue).or_default() += messages * u64::from(self.weight);
                }
            } else {
                request_at[at as usize] = Some(self.all.len() as u32);
                if orphan
                    && span.kind == SpanKind::Server
                    && !has_root
                    && self.all.len() == first_request
                {
                    self.remote.push(self.all.len() as u32);
                }
                self.add_request(tree, at, names);
            }
        }
        for (service, parts) in loose.iter() {
            self.add_loose(tree, *service, parts, first_request, names);
        }
        // Until now, calls have known the span of their callee.
        for call in &mut self.calls[first_call..] {
            call.callee = call.callee.and_then(|span| request_at[span as usize]);
        }
    }

    /// Adds the request that entered a service with this span.
    fn add_request(&mut self, tree: &Tree<'_>, at: u32, names: &mut Names) {
        let span = tree.span(at);
        let parent = tree.parent(at).map(|parent| tree.span(parent));
        let endpoint = self.recorded(span.service, span.operation);
        self.describe(endpoint, span);
        let is_dead_letter = self.deliveries.dead_letters.contains_key(&span.queue);
        let queue = taken_from(span, parent.filter(|_| !is_dead_letter), names);
        if let Some(queue) = queue {
            let consumers = self.consumers.entry(queue).or_default();
            if !consumers.contains(&endpoint) {
                consumers.push(endpoint);
            }
            self.deliveries.add(queue, endpoint, span, parent);
            let messages = u64::from(span.messages()) * u64::from(self.weight);
            if parent.is_none() && tree.is_first(at) {
                *self.delivered.entry(queue).or_default() += messages;
            } else if parent.is_some_and(|parent| parent.role == Role::Receive) {
                *self.fetched.entry(queue).or_default() += messages;
            }
        }
        self.scopes
            .insert((span.service, SpanKind::Server, span.scope));
        let root = parent.is_none() && tree.is_first(at) && queue.is_none();
        self.push_request(tree, endpoint, span, tree.children(at), names)
            .root = root;
        if queue.is_some() && span.messages() > 1 {
            self.split_batch(span.messages().into());
        }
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
        let endpoint = self.recorded(service, names.number(NOT_RECORDED));
        let spans = parts.iter().map(|at| tree.span(*at));
        let start = spans.clone().map(|span| span.start).min().unwrap_or(0);
        let end = spans.map(Span::end).max().unwrap_or(0);
        let requests = self.all[first_request..].iter();
        let calls = requests.flat_map(|request| request.calls_at());
        let unknown = |at: &usize| match self.calls[*at].target {
            Target::Endpoint(id) => {
                let callee = &self.endpoints[id as usize];
                callee.unrecorded && !callee.service.is_some()
            }
            Target::Queue(_) => false,
        };
        let before = calls
            .filter(|at| self.calls[*at].start <= start)
            .filter(unknown);
        if let Some(cause) = before.max_by_key(|at| self.calls[*at].start) {
            self.irregular.late += u64::from(self.calls[cause].end < end);
            self.calls[cause].target = Target::Endpoint(endpoint);
        }
        let whole = Span {
            start,
            duration: end - start,
            place: tree.span(parts[0]).place,
            ..Span::default()
        };
        self.push_request(tree, endpoint, &whole, parts, names);
    }

    /// Adds the request of this span, with the calls in these parts of it.
    fn push_request(
        &mut self,
        tree: &Tree<'_>,
        endpoint: EndpointId,
        span: &Span,
        parts: &[u32],
        names: &mut Names,
    ) -> &mut Request {
        let first_call = self.calls.len();
        let no_connection = self.add_calls(tree, endpoint, parts, names);
        let (start, end) = (span.start, span.end());
        mark_background(&mut self.calls[first_call..], end);
        let calls = &self.calls[first_call..];
        let call_failed = no_connection || calls.iter().any(|call| call.failed);
        self.all.push_mut(Request {
            endpoint,
            start,
            duration: end - start,
            compute: end - start - time_out(start, end, calls),
            unsuccessful: span.failed,
            failed: span.failed && !call_failed,
            tolerated: !span.failed && call_failed,
            root: false,
            trace: self.traces,
            weight: self.weight,
            place: span.place,
            port: span.port,
            first_call: first_call as u32,
            calls: calls.len() as u32,
        })
    }
}

/// Finds the messages whose spans outlast the start of the next call, or the `end` of their request.
fn mark_background(calls: &mut [Call], end: u64) {
    let mut went_on = end;
    for call in calls.iter_mut().rev() {
        let is_message = matches!(call.target, Target::Queue(_));
        call.in_background = is_message && call.end > went_on.saturating_add(CLOCK_ERROR_NS);
        went_on = went_on.min(call.begin());
    }
}

/// The queue that a request came from, if it was a message.
fn taken_from(span: &Span, parent: Option<&Span>, names: &mut Names) -> Option<Name> {
    match parent {
        Some(parent) if matches!(parent.kind, SpanKind::Producer | SpanKind::Consumer) => {
            Some(queue_of(parent, names))
        }
        _ if span.kind == SpanKind::Consumer => Some(queue_of(span, names)),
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
        let (start, end) = (call.begin().max(until), call.end.min(end));
        if end > start {
            out += end - start;
            until = end;
        }
    }
    out
}
