//! Follows chosen requests through a replication, and turns the reported facts about them into spans.
//!
//! For each slot that works for a chosen request, it keeps the span. All other slots cost one lookup.

use super::pick::Request;
use super::record::{Chosen, Kind, Trace};
use super::tree::{Actor, Id, Tree, outcome_of_given_up};
use clock::Instant;
use cluster::{At, BranchKind, CallId, Cause, Doing, Edge, Note, Refusal, SpanFact, TaskId};
use model::Model;
use policy::Outcome;
use std::collections::BTreeMap;

/// Follows chosen requests.
pub(super) struct Tracer<'a> {
    model: &'a Model,
    edges: Vec<Edge>,
    /// By workload and number: the position of the request's tree.
    wanted: BTreeMap<(u32, u64), usize>,
    /// By workload: the number of requests so far.
    requests: Vec<u64>,
    trees: Vec<Tree>,
    /// By slot.
    calls: Vec<Option<Call>>,
    tasks: Vec<Option<Task>>,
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

impl<'a> Tracer<'a> {
    pub(super) fn new(model: &'a Model, edges: &[Edge], chosen: &[(Request, Chosen)]) -> Self {
        let wanted = chosen.iter().enumerate();
        let wanted = wanted.map(|(tree, (r, _))| ((r.workload, r.number), tree));
        let trees = chosen.iter().map(|(request, chosen)| {
            let workload = model.workloads[request.workload as usize].name.clone();
            Tree::new(workload, request.number, *chosen)
        });
        Self {
            model,
            edges: edges.to_vec(),
            wanted: wanted.collect(),
            requests: vec![0; model.workloads.len()],
            trees: trees.collect(),
            calls: Vec::new(),
            tasks: Vec::new(),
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

    pub(super) fn observe(&mut self, now: Instant, fact: SpanFact) {
        match fact {
            SpanFact::CallBegins {
                call,
                by,
                edge,
                key,
            } => self.call_begins(now, call, by, edge as usize, key),
            SpanFact::CallRests { call, layer } => self.call_rests(now, call, layer),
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
            SpanFact::Vanished { task } => {
                if let Some((tree, task)) = self.task(task) {
                    let what = match task.left {
                        None => "the request was lost in the network",
                        Some(_) => "the answer was lost in the network",
                    };
                    tree.note(now, task.attempt, what);
                }
            }
            SpanFact::Heard { task, outcome } => self.answer_received(now, task, outcome),
            SpanFact::GivenUp { task, too_slow } => {
                if let Some((tree, task)) = self.task(task) {
                    let outcome = outcome_of_given_up(too_slow);
                    tree.end(now, task.attempt, Some(outcome));
                    let call = task.call;
                    self.attempt_over(call);
                }
            }
            SpanFact::Arrives { task, at, cause } => self.arrives(now, task, at, cause),
            SpanFact::Branches { task, by, what } => self.branches(now, task, by, what),
            SpanFact::Does { task, what } => self.does(now, task, what),
            SpanFact::Notes { task, what } => self.notes(now, task, what),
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
            None => {
                let count = &mut self.requests[edge];
                let number = core::mem::replace(count, *count + 1);
                self.wanted.get(&(edge as u32, number)).map(|&tree| {
                    self.trees[tree].keyed(key);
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
            let span = self.trees[tree].begin(now, parent, Kind::Call, name, who.clone());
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
            call.rest = tree.begin(now, call.span, Kind::Rest, layer, call.who.clone());
        }
    }

    fn call_ends(&mut self, now: Instant, call: CallId, outcome: &str) {
        if let Some((tree, call)) = self.call(call) {
            tree.end(now, call.rest.take(), None);
            tree.end(now, call.span, Some(outcome));
        }
    }

    fn sent(&mut self, now: Instant, slot: TaskId, of: CallId, attempt: u8, to: Option<At>) {
        let to = to.map(|at| {
            let who = self.who(at);
            format!("{}-{}", who.service, at.instance + 1)
        });
        let edges = core::mem::take(&mut self.edges);
        let task = self.call(of).map(|(tree, call)| {
            tree.end(now, call.rest.take(), None);
            let name = &edges[call.edge].target;
            let span = tree.begin(now, call.span, Kind::Attempt, name, call.who.clone());
            if let Some(span) = span {
                let span = tree.get(span);
                span.attempt = Some(attempt.into());
                span.hedge = call.out > 0;
                span.to = to;
            }
            call.out += 1;
            Task {
                tree: call.tree,
                call: Some(of),
                attempt: span,
                home: None,
                who: call.who.clone(),
                step: None,
                left: None,
            }
        });
        self.edges = edges;
        put(&mut self.tasks, slot.index(), task);
    }

    fn answer_received(&mut self, now: Instant, task: TaskId, outcome: Outcome) {
        let Some((tree, task)) = self.task(task) else {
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
            tree.past(left, now, Some(attempt), Kind::Network);
            tree.end(now, Some(attempt), Some(outcome.name()));
        }
        let call = task.call;
        self.attempt_over(call);
    }

    /// An attempt of a call has ended.
    fn attempt_over(&mut self, call: Option<CallId>) {
        if let Some((_, call)) = call.and_then(|call| self.call(call)) {
            call.out = call.out.saturating_sub(1);
        }
    }

    fn arrives(&mut self, now: Instant, slot: TaskId, at: At, cause: Option<Cause>) {
        let who = self.who(at);
        if let Some(cause) = cause {
            let task = self.begin_job(now, who, at, cause);
            put(&mut self.tasks, slot.index(), task);
            return;
        }
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let waited = task.step.take();
        tree.end(now, waited, None);
        let Some(attempt) = task.attempt else {
            return;
        };
        if waited.is_none() && tree.is_open(Some(attempt)) {
            tree.past(tree.start(attempt), now, Some(attempt), Kind::Network);
        }
        let name = tree.get(attempt).name.clone();
        task.home = tree.begin(now, Some(attempt), Kind::Serve, &name, who.clone());
        task.who = who;
    }

    /// The task for a handler that a protocol runs, if that is for a chosen request.
    fn begin_job(&mut self, now: Instant, who: Actor, at: At, cause: Cause) -> Option<Task> {
        let (from, kind, endpoint) = match cause {
            Cause::Message {
                message, endpoint, ..
            } => (self.messages.get(&message), Kind::Consume, endpoint),
            Cause::Transaction {
                transaction,
                endpoint,
                ..
            } => (
                self.transactions.get(&transaction),
                Kind::Participate,
                endpoint,
            ),
            Cause::Probe | Cause::Startup | Cause::Refresh => return None,
        };
        let &(number, parent) = from?;
        let service = &self.model.services[at.service as usize];
        let name = match endpoint.and_then(|number| service.endpoints.get(number as usize)) {
            Some(endpoint) => format!("{}.{}", service.name, endpoint.name),
            None => service.name.clone(),
        };
        let tree = &mut self.trees[number];
        let home = tree.begin(now, Some(parent), kind, &name, who.clone())?;
        let span = tree.get(home);
        match cause {
            Cause::Message {
                message, delivery, ..
            } => {
                span.message = Some(message);
                span.delivery = Some(delivery);
                span.link = Some(parent);
            }
            Cause::Transaction { undoes: true, .. } => {
                tree.note(now, Some(home), "compensates");
            }
            _ => {}
        }
        Some(Task {
            tree: number,
            call: None,
            attempt: None,
            home: Some(home),
            who,
            step: None,
            left: None,
        })
    }

    fn branches(&mut self, now: Instant, slot: TaskId, by: TaskId, what: BranchKind) {
        let task = self.task(by).map(|(tree, above)| {
            tree.end(now, above.step.take(), None);
            let name = match what {
                BranchKind::Branch(number) => format!("branch {}", number + 1),
                BranchKind::Repeat => "repeat".to_owned(),
                BranchKind::Hold => "hold".to_owned(),
                BranchKind::Miss => "cache miss".to_owned(),
            };
            let home = tree.begin(now, above.home, Kind::Branch, &name, above.who.clone());
            Task {
                tree: above.tree,
                call: None,
                attempt: None,
                home,
                who: above.who.clone(),
                step: None,
                left: None,
            }
        });
        put(&mut self.tasks, slot.index(), task);
    }

    fn does(&mut self, now: Instant, slot: TaskId, what: Doing) {
        let model = self.model;
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let before = task.step.take();
        tree.end(now, before, None);
        let kind = match what {
            Doing::Queued => Kind::Queue,
            Doing::Computing => Kind::Work,
            Doing::Waiting => Kind::Wait,
            Doing::WaitingForSibling => Kind::Sibling,
            Doing::AwaitingConnection => Kind::Connection,
            Doing::AwaitingLookup => Kind::Lookup,
            Doing::Publishing { .. } => Kind::Publish,
            Doing::Transaction { .. } => Kind::Transaction,
            Doing::Replicating => Kind::Replicate,
            Doing::AwaitingLeader => Kind::Leader,
            Doing::Nothing => return,
        };
        let within = task.home.or(task.attempt);
        if !tree.is_open(within) {
            return;
        }
        let mut name = kind.name().to_owned();
        match (what, task.attempt) {
            (Doing::Publishing { queue, .. }, _) => {
                name.clone_from(&model.queues[queue as usize].name);
            }
            (Doing::AwaitingLeader, Some(attempt)) => {
                name.clone_from(&tree.get(attempt).name);
                if before.is_none() {
                    tree.past(tree.start(attempt), now, Some(attempt), Kind::Network);
                }
            }
            _ => {}
        }
        task.step = tree.begin(now, within, kind, &name, task.who.clone());
        let (number, step) = (task.tree, task.step);
        if let (Doing::Publishing { message, .. }, Some(step)) = (what, step) {
            self.trees[number].get(step).message = Some(message);
            self.messages.insert(message, (number, step));
        }
    }

    fn notes(&mut self, now: Instant, slot: TaskId, what: Note) {
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let what = match what {
            Note::CacheHit => "cache hit",
            Note::CacheMiss => "cache miss",
            Note::SkippedCall => "skipped an optional call",
            Note::Transaction(number) => {
                if let Some(step) = task.step {
                    let within = (task.tree, step);
                    self.transactions.insert(number, within);
                }
                return;
            }
        };
        tree.note(now, task.home, what);
    }

    /// A task has ended, was refused, or was stopped.
    fn leaves(&mut self, now: Instant, slot: TaskId, outcome: &str, refused_by: Option<&str>) {
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let open = tree.is_open(task.home);
        let step = task.step.take();
        let waits_for_others = step.is_some_and(|step| {
            matches!(
                tree.get(step).kind,
                Kind::Publish | Kind::Transaction | Kind::Replicate
            )
        });
        tree.end(now, step, waits_for_others.then_some(outcome));
        tree.end(now, task.home, Some(outcome));
        if let (true, Some(home)) = (open, task.home) {
            tree.get(home).refused_by = refused_by.map(str::to_owned);
            task.left = Some(now);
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

    fn who(&self, at: At) -> Actor {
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
