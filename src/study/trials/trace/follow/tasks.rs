//! The spans of what an instance does for a chosen request, from its arrival to its answer.

use super::{Task, Tracer, put};
use crate::trace::record::SpanKind;
use crate::trace::tree::Actor;
use clock::Instant;
use cluster::{Activity, BranchKind, InstanceRef, JobTrigger, Note, TaskId};

impl Tracer<'_> {
    pub(super) fn arrives(
        &mut self,
        now: Instant,
        slot: TaskId,
        at: InstanceRef,
        cause: Option<JobTrigger>,
    ) {
        if let Some(cause) = cause {
            let task = self.begin_job(now, self.who(at), at, cause);
            put(&mut self.tasks, slot.index(), task);
            return;
        }
        if self.task(slot).is_none() {
            return;
        }
        self.in_transit.remove(&slot.index());
        let who = self.who(at);
        let (tree, task) = self.task(slot).expect("it is followed");
        let waited = task.step.take();
        tree.end(now, waited, None);
        let Some(attempt) = task.attempt else {
            return;
        };
        if waited.is_none() && tree.is_open(Some(attempt)) {
            tree.past(tree.start(attempt), now, Some(attempt), SpanKind::Network);
        }
        let name = tree.get(attempt).name.clone();
        task.home = tree.begin(now, Some(attempt), SpanKind::Serve, &name, who.clone());
        task.who = who;
    }

    /// The task for a handler that a protocol runs, if that is for a chosen request.
    fn begin_job(
        &mut self,
        now: Instant,
        who: Actor,
        at: InstanceRef,
        cause: JobTrigger,
    ) -> Option<Task> {
        let (from, kind, endpoint) = match cause {
            JobTrigger::Message {
                message, endpoint, ..
            } => (self.messages.get(&message), SpanKind::Consume, endpoint),
            // The coordinator makes a call, which belongs to the span of the transaction.
            JobTrigger::Transaction {
                transaction,
                endpoint: None,
                ..
            } => {
                let &(tree, span) = self.transactions.get(&transaction)?;
                return Some(Task::new(tree, Some(span), who));
            }
            JobTrigger::Transaction {
                transaction,
                endpoint,
                ..
            } => (
                self.transactions.get(&transaction),
                SpanKind::Participate,
                endpoint,
            ),
            JobTrigger::Probe | JobTrigger::Startup | JobTrigger::Refresh => return None,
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
            JobTrigger::Message {
                queue,
                message,
                delivery,
                ..
            } => {
                span.message = Some(message);
                span.delivery = Some(delivery);
                span.link = Some(parent);
                if tree.get(parent).message != Some(message) {
                    let queue = &self.model.queues[queue as usize].name;
                    tree.get(home).to = Some(queue.clone());
                }
            }
            JobTrigger::Transaction { undoes: true, .. } => {
                tree.note(now, Some(home), "compensates");
            }
            _ => {}
        }
        Some(Task::new(number, Some(home), who))
    }

    pub(super) fn branches(&mut self, now: Instant, slot: TaskId, by: TaskId, what: BranchKind) {
        let task = self.task(by).map(|(tree, above)| {
            tree.end(now, above.step.take(), None);
            let name = match what {
                BranchKind::Branch(number) => format!("branch {}", number + 1),
                BranchKind::Repeat => "repeat".to_owned(),
                BranchKind::Hold => "hold".to_owned(),
                BranchKind::Miss => "cache miss".to_owned(),
            };
            let home = tree.begin(now, above.home, SpanKind::Branch, &name, above.who.clone());
            Task::new(above.tree, home, above.who.clone())
        });
        put(&mut self.tasks, slot.index(), task);
    }

    pub(super) fn does(&mut self, now: Instant, slot: TaskId, what: Activity) {
        let model = self.model;
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let before = task.step.take();
        tree.end(now, before, None);
        let kind = match what {
            Activity::Queued => SpanKind::Queue,
            Activity::Computing => SpanKind::Work,
            Activity::Sleeping => SpanKind::Wait,
            Activity::WaitingForSibling => SpanKind::Sibling,
            Activity::AwaitingConnection => SpanKind::Connection,
            Activity::AwaitingLookup => SpanKind::Lookup,
            Activity::Publishing { .. } => SpanKind::Publish,
            Activity::Transaction { .. } => SpanKind::Transaction,
            Activity::Replicating => SpanKind::Replicate,
            Activity::AwaitingLeader => SpanKind::Leader,
            Activity::AwaitingInstance => SpanKind::Start,
            Activity::Nothing => return,
        };
        let within = task.home.or(task.attempt);
        if !tree.is_open(within) {
            return;
        }
        let mut name = kind.name().to_owned();
        match (what, task.attempt) {
            (Activity::Publishing { queue, .. }, _) => {
                name.clone_from(&model.queues[queue as usize].name);
            }
            (Activity::AwaitingLeader | Activity::AwaitingInstance, Some(attempt)) => {
                name.clone_from(&tree.get(attempt).name);
                if before.is_none() {
                    tree.past(tree.start(attempt), now, Some(attempt), SpanKind::Network);
                }
            }
            _ => {}
        }
        task.step = tree.begin(now, within, kind, &name, task.who.clone());
        let (number, step) = (task.tree, task.step);
        if let (Activity::Publishing { message, .. }, Some(step)) = (what, step) {
            self.trees[number].get(step).message = Some(message);
            self.messages.insert(message, (number, step));
        }
    }

    pub(super) fn notes(&mut self, now: Instant, slot: TaskId, what: Note) {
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
    pub(super) fn leaves(
        &mut self,
        now: Instant,
        slot: TaskId,
        outcome: &str,
        refused_by: Option<&str>,
    ) {
        let Some((tree, task)) = self.task(slot) else {
            return;
        };
        let open = tree.is_open(task.home);
        let step = task.step.take();
        let waits_for_others = step.is_some_and(|step| {
            matches!(
                tree.get(step).kind,
                SpanKind::Publish | SpanKind::Transaction | SpanKind::Replicate
            )
        });
        tree.end(now, step, waits_for_others.then_some(outcome));
        tree.end(now, task.home, Some(outcome));
        if let (true, Some(home)) = (open, task.home) {
            tree.get(home).refused_by = refused_by.map(str::to_owned);
            task.left = Some(now);
        }
    }
}
