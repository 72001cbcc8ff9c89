//! The spans of one request while it is followed, and the trace that is made of them.

use super::path;
use super::record::{Chosen, Event, Span, SpanKind, Trace};
use clock::Instant;
use policy::Outcome;
use sorted::Order;

/// The maximum number of spans in a trace: a handler that does something a million times is cut short.
const MAX_SPANS: usize = 10_000;

/// The number of a span that is still being recorded.
pub(super) type Id = u32;

/// A service or a workload, and the number of its instance, from 1.
#[derive(Clone, Debug)]
pub(super) struct Actor {
    pub(super) service: String,
    pub(super) instance: Option<u32>,
}

/// The spans of one request.
#[derive(Debug)]
pub(super) struct Tree {
    workload: String,
    number: u64,
    chosen: Chosen,
    key: u64,
    spans: Vec<Span>,
    /// The number of spans that have not ended.
    open: usize,
    dropped: u64,
}

impl Tree {
    /// Nothing is known of the request yet.
    pub(super) fn new(workload: String, key: u64, chosen: Chosen) -> Self {
        Self {
            workload,
            number: 0,
            chosen,
            key,
            spans: Vec::new(),
            open: 0,
            dropped: 0,
        }
    }

    /// The request has this number in its workload, from 0.
    pub(super) fn numbered(&mut self, number: u64) {
        self.number = number;
    }

    /// Whether something may still be done for it. That is unknown once a span has been dropped.
    pub(super) fn is_busy(&self) -> bool {
        self.open > 0 || self.dropped > 0
    }

    /// Starts a span, if there is room for it. Only the first span has no parent.
    pub(super) fn begin(
        &mut self,
        now: Instant,
        parent: Option<Id>,
        kind: SpanKind,
        name: &str,
        who: Actor,
    ) -> Option<Id> {
        if parent.is_none() && !self.spans.is_empty() || self.spans.len() == MAX_SPANS {
            self.dropped += 1;
            return None;
        }
        let at = now.as_nanos();
        self.open += 1;
        self.spans.push(Span {
            id: String::new(),
            parent,
            kind,
            name: name.to_owned(),
            service: who.service,
            instance: who.instance,
            start_ns: at,
            end_ns: at,
            outcome: None,
            unfinished: true,
            outlives_parent: false,
            attempt: None,
            hedge: false,
            to: None,
            refused_by: None,
            message: None,
            delivery: None,
            link: None,
            events: Vec::new(),
            is_lost_in_network: false,
        });
        Some(self.spans.len() as Id - 1)
    }

    /// Adds a span that is already over.
    pub(super) fn past(&mut self, from: Instant, to: Instant, parent: Option<Id>, kind: SpanKind) {
        let Some(above) = parent.and_then(|parent| self.spans.get(parent as usize)) else {
            return;
        };
        if from < to {
            let who = Actor {
                service: above.service.clone(),
                instance: above.instance,
            };
            let id = self.begin(from, parent, kind, kind.name(), who);
            self.end(to, id, None);
        }
    }

    pub(super) fn get(&mut self, id: Id) -> &mut Span {
        &mut self.spans[id as usize]
    }

    pub(super) fn is_open(&self, id: Option<Id>) -> bool {
        id.is_some_and(|id| self.spans[id as usize].unfinished)
    }

    pub(super) fn start(&self, id: Id) -> Instant {
        Instant::from_nanos(self.spans[id as usize].start_ns)
    }

    /// Ends a span, unless it has ended before.
    pub(super) fn end(&mut self, now: Instant, id: Option<Id>, outcome: Option<&str>) {
        if let Some(id) = id
            && core::mem::replace(&mut self.spans[id as usize].unfinished, false)
        {
            self.open -= 1;
            let span = &mut self.spans[id as usize];
            span.end_ns = now.as_nanos();
            span.outcome = outcome.map(str::to_owned);
        }
    }

    pub(super) fn note(&mut self, now: Instant, id: Option<Id>, what: &str) {
        if let Some(id) = id {
            self.spans[id as usize].events.push(Event {
                at_ns: now.as_nanos(),
                what: what.to_owned(),
            });
        }
    }

    /// The trace, at the end of the run.
    pub(super) fn finish(mut self, now: Instant) -> Trace {
        for span in self.spans.iter_mut().filter(|span| span.unfinished) {
            span.end_ns = now.as_nanos();
        }
        let mut spans = joined(self.spans);
        for index in 0..spans.len() {
            spans[index].id = format!("{:016x}", span_id(self.key, index as u64));
            if let Some(parent) = spans[index].parent {
                spans[index].outlives_parent = spans[index].end_ns > spans[parent as usize].end_ns;
            }
        }
        let root = spans.first();
        Trace {
            id: format!("{:016x}{:016x}", mix(self.key ^ TRACE), self.key),
            workload: self.workload,
            number: self.number + 1,
            chosen: self.chosen,
            outcome: root
                .and_then(|root| root.outcome.clone())
                .unwrap_or_default(),
            start_ns: root.map_or(0, |root| root.start_ns),
            latency_ns: root.map_or(0, Span::length_ns),
            spent: path::spent(&spans),
            dropped: self.dropped,
            spans,
        }
    }
}

/// Replaces each call that has only one attempt by that attempt.
fn joined(mut spans: Vec<Span>) -> Vec<Span> {
    let children = Span::children(&spans);
    // By old number: the new one, which is the same for a call and the attempt that replaces it.
    let mut numbers: Vec<u32> = Vec::with_capacity(spans.len());
    let mut kept: Vec<Span> = Vec::with_capacity(spans.len());
    for index in 0..spans.len() {
        let mut span = spans[index].clone();
        let call = span.parent.map(|parent| parent as usize);
        let stands_for = call.filter(|&call| {
            let call_span = &spans[call];
            span.kind == SpanKind::Attempt
                && call_span.kind == SpanKind::Call
                && children[call].len() == 1
                && (call_span.start_ns, call_span.end_ns) == (span.start_ns, span.end_ns)
        });
        if let Some(call) = stands_for {
            let number = numbers[call];
            let call = &mut spans[call];
            span.parent = kept[number as usize].parent;
            span.outcome = call.outcome.take();
            span.refused_by = call.refused_by.take();
            span.events.append(&mut call.events);
            span.events.order_by_key(|event| event.at_ns);
            kept[number as usize] = span;
            numbers.push(number);
            continue;
        }
        span.parent = span.parent.map(|parent| numbers[parent as usize]);
        span.link = span.link.map(|link| numbers[link as usize]);
        numbers.push(kept.len() as u32);
        kept.push(span);
    }
    kept
}

/// The outcome of an attempt that its caller gave up.
pub(super) fn outcome_of_given_up(too_slow: bool) -> &'static str {
    if too_slow {
        Outcome::Timeout.name()
    } else {
        "cancelled"
    }
}

/// Separates the first half of a trace's identity from its second.
const TRACE: u64 = 0x7472_6163_6500_0000;
const STEP: u64 = 0x9e37_79b9_7f4a_7c15;

/// Different indices give different numbers, as `STEP` is odd and `mix` is a bijection; 0 means "none" in
/// OpenTelemetry.
fn span_id(key: u64, index: u64) -> u64 {
    mix(key.wrapping_add((index + 1).wrapping_mul(STEP))).max(1)
}

/// The finaliser of SplitMix64 (Steele, Lea and Flood, 2014).
fn mix(mut z: u64) -> u64 {
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}
