//! Follows chosen requests through a replication, and turns the reported facts about them into spans.
//!
//! For each slot that works for a chosen request, it keeps the span. All other slots cost one lookup. The details slow a
//! run down severalfold, so it asks for them only while something may be done for a chosen request.

mod tasks;

use super::pick::Request;
use super::record::{Chosen, SpanKind, Trace};
use super::tree::{Actor, Id, Tree, outcome_of_given_up};
use clock::Instant;
use cluster::{CallId, Counters, Edge, InstanceRef, Refusal, SpanFact, TaskId};
use model::Model;
use policy::Outcome;
use std::collections::{BTreeMap, BTreeSet};

/// Follows chosen requests.
pub(super) struct Tracer<'a> {
    model: &'a Model,
    edges: Vec<Edge>,
    /// By workload and key: the position of the request's tree.
    wanted: BTreeMap<(u32, u64), usize>,
    /// When those requests begin that have not begun before the last tick.
    starts: BTreeSet<Instant>,
    is_following: bool,
    /// The slots of followed attempts that are on their way, or were lost. An instance may yet get one whose span has ended.
    in_transit: BTreeSet<usize>,
    /// By workload: the number of requests so far.
    requests: Vec<u64>,
    trees: Vec<Tree>,
    /// By slot.
    calls: Vec<Option<Call>>,
    tasks: Vec<Option<Task>>,
    /// The failed call for which a fallback makes the next call that begins.
    falls_back: Option<CallId>,
    /// By number of the message: the span that published it.
    messages: BTreeMap<u64, (usize, Id)>,
    /// By number of the transaction: the span that waits for it.
    transactions: BTreeMap<u64, (usize, Id)>,
}

/// A call that is part of a chosen request.
#[derive(Clone, Debug)]
struct Call {
    tree: usize,
    span: Option<Id>,
    edge: usize,
    who: Actor,
    /// The span of a wait in its policy.
    rest: Option<Id>,
    /// The number of attempts that have not ended.
    out: u32,
}

/// A task that works for a chosen request.
#[derive(Clone, Debug)]
struct Task {
    tree: usize,
    /// For a root with a caller: the call and the attempt.
    call: Option<CallId>,
    attempt: Option<Id>,
    /// The span of the request at its instance, or of the branch.
    home: Option<Id>,
    who: Actor,
    /// The span of its current step.
    step: Option<Id>,
    /// When its answer was sent.
    left: Option<Instant>,
}

impl Task {
    /// A task without a caller.
    fn new(tree: usize, home: Option<Id>, who: Actor) -> Self {
        Self {
            tree,
            call: None,
            attempt: None,
            home,
            who,
            step: None,
            left: None,
        }
    }
}

impl<'a> Tracer<'a> {
    pub(super) fn new(model: &'a Model, edges: &[Edge], chosen: &[(Request, Chosen)]) -> Self {
        let wanted = chosen.iter().enumerate();
        let wanted = wanted.map(|(tree, (r, _))| ((r.workload, r.key), tree));
        let trees = chosen.iter().map(|(request, chosen)| {
            let workload = model.workloads[request.workload as usize].name.clone();
            Tree::new(workload, request.key, *chosen)
        });
        Self {
            model,
            edges: edges.to_vec(),
            wanted: wanted.collect(),
            starts: chosen.iter().map(|(request, _)| request.started).collect(),
            is_following: false,
            in_transit: BTreeSet::new(),
            requests: vec![0; model.workloads.len()],
            trees: trees.collect(),
            calls: Vec::new(),
            tasks: Vec::new(),
            falls_back: None,
            messages: BTreeMap::new(),
            transactions: BTreeMap::new(),
        }
    }

    /// The traces, in the order in which the requests were chosen.
    pub(super) fn finish(self, now: Instant) -> Vec<Trace> {
        self.trees
            .into_iter()
            .map(|tree| tree.finish(now))
            .collect()
    }

    /// Decides whether it follows the run from now on. Returns when the next chosen request begins.
    pub(super) fn tick(&mut self, now: Instant, counters: &Counters) -> Option<Instant> {
        self.starts = self.starts.split_off(&now);
        let is_needed = self.starts.contains(&now) || self.is_following && self.is_busy();
        if is_needed && !self.is_following {
            // Other requests have taken the slots in the meantime.
            self.calls.clear();
            self.tasks.clear();
            for (count, calls) in self.requests.iter_mut().zip(&counters.calls) {
                *count = calls.started;
            }
        }
        self.is_following = is_needed;
        self.starts.iter().copied().find(|start| *start > now)
    }

    pub(super) fn is_following(&self) -> bool {
        self.is_following
    }

    /// A message may be delivered again, and a transaction be undone, at any later time.
    fn is_busy(&self) -> bool {
        !(self.in_transit.is_empty() && self.messages.is_empty() && self.transactions.is_empty())
            || self.trees.iter().any(Tree::is_busy)
    }

    pub(super) fn observe(&mut self, now: Instant, fact: SpanFact) {
        match fact {
            SpanFact::CallBegins {
                call,
                by,
                edge,
                key,
            } => self.call_begins(now, call, by, edge as usize, key),
            SpanFact::CallWaits {
                call,
                layer: "fallback",
            } => self.falls_back = Some(call),
            SpanFact::CallWaits { call, layer } => self.call_rests(now, call, layer),
            SpanFact::CallRefused { call, layer } => {
                if let Some((tree, call)) = self.call(call)
                    && let Some(span) = call.span
                {
                    tree.note(now, call.span, &format!("rejected by {layer}"));
                    tree.get(span).refused_by = Some(layer.to_owned());
                }
            }
            SpanFact::CallEnds { call, outcome } => self.call_ends(now, call, outcome.name()),
            SpanFact::CallLost { call } => self.call_ends(now, call, STOPPED),
            SpanFact::Sent {
                task,
                call,
                attempt,
                to,
            } => self.sent(now, task, call, attempt, to),
            SpanFact::MessageLost { task: slot } => {
                if let Some((tree, task)) = self.task(slot) {
                    let what = match task.left {
                        None => "the request was lost in the network",
                        Some(_) => "the response was lost in the network",
                    };
                    tree.note(now, task.attempt, what);
                    if let Some(attempt) = task.attempt {
                        tree.get(attempt).is_lost_in_network = true;
                    }
                    self.in_transit.insert(slot.index());
                }
            }
            SpanFact::AnswerReceived { task, outcome } => self.answer_received(now, task, outcome),
            SpanFact::GivenUp { task, too_slow } => {
                if let Some((tree, task)) = self.task(task) {
                    let outcome = outcome_of_given_up(too_slow);
                    tree.end(now, task.attempt, Some(outcome));
                    let wait = task.step.filter(|it| tree.get(*it).kind == SpanKind::Start);
                    tree.end(now, wait, None);
                    let call = task.call;
                    self.attempt_over(call);
                }
            }
            SpanFact::Arrives { task, at, cause } => self.arrives(now, task, at, cause),
            SpanFact::Branches { task, by, what } => self.branches(now, task, by, what),
            SpanFact::Activity { task, what } => self.does(now, task, what),
            SpanFact::Note { task, what } => self.notes(now, task, what),
            SpanFact::Served { task, outcome } => self.leaves(now, task, outcome.name(), None),
            SpanFact::Refused { task, why } => {
                let why = match why {
                    Refusal::Admission => "admission",
                    Refusal::QueueFull => "a full queue",
                    Refusal::Dropped => "the queue, after too long a wait",
                };
                self.leaves(now, task, Outcome::Rejected.name(), Some(why));
            }
            SpanFact::Stopped { task } => self.leaves(now, task, STOPPED, None),
            SpanFact::DeadLetter { message, letter } => {
                if let Some(&span) = self.messages.get(&message) {
                    self.messages.insert(letter, span);
                }
            }
        }
    }

    fn call_begins(
        &mut self,
        now: Instant,
        slot: CallId,
        by: Option<TaskId>,
        edge: usize,
        key: u64,
    ) {
        let call = match by {
            _ if let Some(first) = self.falls_back.take() => {
                self.call(first).map(|(tree, first)| {
                    tree.end(now, first.rest.take(), None);
                    (first.tree, first.span, first.who.clone())
                })
            }
            None => {
                let count = &mut self.requests[edge];
                let number = core::mem::replace(count, *count + 1);
                self.wanted.get(&(edge as u32, key)).map(|&tree| {
                    self.trees[tree].numbered(number);
                    let service = self.edges[edge].caller.clone();
                    let instance = None;
                    (tree, None, Actor { service, instance })
                })
            }
            Some(by) => self.task(by).map(|(tree, task)| {
                tree.end(now, task.step.take(), None);
                (task.tree, task.home, task.who.clone())
            }),
        };
        let call = call.map(|(tree, parent, who)| {
            let name = &self.edges[edge].target;
            let span = self.trees[tree].begin(now, parent, SpanKind::Call, name, who.clone());
            Call {
                tree,
                span,
                edge,
                who,
                rest: None,
                out: 0,
            }
        });
        put(&mut self.calls, slot.index(), call);
    }

    fn call_rests(&mut self, now: Instant, call: CallId, layer: &'static str) {
        if let Some((tree, call)) = self.call(call)
            && tree.is_open(call.span)
        {
            tree.end(now, call.rest.take(), None);
            call.rest = tree.begin(now, call.span, SpanKind::Rest, layer, call.who.clone());
        }
    }

    fn call_ends(&mut self, now: Instant, call: CallId, outcome: &str) {
        if let Some((tree, call)) = self.call(call) {
            tree.end(now, call.rest.take(), None);
            tree.end(now, call.span, Some(outcome));
        }
    }

    fn sent(
        &mut self,
        now: Instant,
        slot: TaskId,
        of: CallId,
        attempt: u8,
        to: Option<InstanceRef>,
    ) {
        if self.call(of).is_some() {
            self.in_transit.insert(slot.index());
        } else if self.task(slot).is_some() {
            self.in_transit.remove(&slot.index());
        }
        let to = to.filter(|_| self.call(of).is_some()).map(|at| {
            let who = self.who(at);
            format!("{}-{}", who.service, at.instance + 1)
        });
        let edges = core::mem::take(&mut self.edges);
        let task = self.call(of).map(|(tree, call)| {
            tree.end(now, call.rest.take(), None);
            let name = &edges[call.edge].target;
            let span = tree.begin(now, call.span, SpanKind::Attempt, name, call.who.clone());
            if let Some(span) = span {
                let span = tree.get(span);
                span.attempt = Some(attempt.into());
                span.hedge = call.out > 0;
                span.to = to;
            }
            call.out += 1;
            Task {
                call: Some(of),
                attempt: span,
                ..Task::new(call.tree, None, call.who.clone())
            }
        });
        self.edges = edges;
        put(&mut self.tasks, slot.index(), task);
    }

    fn answer_received(&mut self, now: Instant, slot: TaskId, outcome: Outcome) {
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let step = task.step.take();
        tree.end(now, step, None);
        tree.end(now, task.home, Some(outcome.name()));
        if let Some(attempt) = task.attempt {
            let left = task.left.unwrap_or_else(|| match task.home.or(step) {
                Some(_) => now,
                // It never reached an instance.
                None => tree.start(attempt),
            });
            tree.past(left, now, Some(attempt), SpanKind::Network);
            tree.end(now, Some(attempt), Some(outcome.name()));
        }
        let call = task.call;
        self.in_transit.remove(&slot.index());
        self.attempt_over(call);
    }

    /// An attempt of a call has ended.
    fn attempt_over(&mut self, call: Option<CallId>) {
        if let Some((_, call)) = call.and_then(|call| self.call(call)) {
            call.out = call.out.saturating_sub(1);
        }
    }

    fn call(&mut self, slot: CallId) -> Option<(&mut Tree, &mut Call)> {
        let call = self.calls.get_mut(slot.index())?.as_mut()?;
        Some((&mut self.trees[call.tree], call))
    }

    fn task(&mut self, slot: TaskId) -> Option<(&mut Tree, &mut Task)> {
        let task = self.tasks.get_mut(slot.index())?.as_mut()?;
        Some((&mut self.trees[task.tree], task))
    }

    fn who(&self, at: InstanceRef) -> Actor {
        Actor {
            service: self.model.services[at.service as usize].name.clone(),
            instance: Some(at.instance + 1),
        }
    }
}

/// The outcome of work without a caller, or that was lost with its instance.
const STOPPED: &str = "stopped";

/// Assigns a slot; `None`: its owner is not followed.
fn put<T>(slots: &mut Vec<Option<T>>, slot: usize, owner: Option<T>) {
    if owner.is_some() && slots.len() <= slot {
        slots.resize_with(slot + 1, || None);
    }
    if let Some(place) = slots.get_mut(slot) {
        *place = owner;
    }
}
