//! Sagas in the simulated world: carries out the actions of their state machines.
//!
//! Each participant is a step. It holds its keys only while it runs. Once it is done, they are dirty
//! until the saga commits, or the step is undone.

use super::Transactions;
use super::disk::{Forced, Record};
use super::events::{Body, JobKind, TimerKind};
use super::locks::Claim;
use super::machines::{Actions, Asker, Input, Machines, UNIQUE, VALID};
use super::plan::Plan;
use super::transaction::NOWHERE;
use crate::core::{Core, DirtyWrite};
use crate::facts::TransactionFact;
use clock::Instant;
use protocol::saga::{
    Action, Message, Orchestrator, OrchestratorConfig, Participant, Record as LogRecord, StepId,
    TimerId,
};
use protocol::transaction::{Outcome, Site, Txn};

/// The state machines of an instance, after this log.
pub(super) fn recover(
    (site, plan): (Site, &Plan),
    now: Instant,
    log: Vec<Record>,
    out: &mut Actions,
) -> Box<dyn Machines> {
    let log = Vec::from_iter(log.into_iter().filter_map(|record| match record {
        Record::Saga(record) => Some(record),
        _ => None,
    }));
    let config = OrchestratorConfig {
        step_timeout: plan.timeout,
        retry_interval: plan.retry,
    };
    let orchestrator = Orchestrator::recover(config, now, &log, &mut out.saga.list).expect(VALID);
    out.note(site, Asker::Saga);
    Box::new((orchestrator, Participant::recover(&log)))
}

impl Machines for (Orchestrator, Participant) {
    fn handle(&mut self, now: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let (orchestrator, participant) = self;
        let out = &mut all.saga.list;
        let id = |step| StepId { txn, step };
        match input {
            Input::Begin(sites) => orchestrator.begin(now, txn, &sites, out).expect(UNIQUE),
            Input::Abort => orchestrator.abort(now, txn, out),
            Input::Message(from, Body::Saga(message)) => {
                if message.to_orchestrator() {
                    orchestrator.on_message(now, Site(message.step().step), message, out)
                } else {
                    participant.on_message(from, message, out)
                }
            }
            Input::Timer(TimerKind::Saga(wait)) => {
                orchestrator.on_timer(now, TimerId { txn, wait }, out)
            }
            Input::Forced(Forced::Saga(_, token)) => {
                orchestrator.on_forced(now, token, out);
                participant.on_forced(token, out);
            }
            Input::Done(JobKind::Work, step, ok) => participant.on_done(id(step), ok, out),
            Input::Done(_, step, ok) => participant.on_undone(id(step), ok, out),
            other => unreachable!("{other:?} belongs to another protocol"),
        }
        all.note(site, Asker::Saga);
    }

    fn forget(&mut self, txn: Txn) {
        self.1.forget(txn);
    }
}

impl Transactions {
    /// A forced record is stable.
    pub(super) fn saga_forced(&mut self, core: &mut Core, record: &LogRecord) {
        self.checkers.saga.stable(record);
        if let LogRecord::Done(step) | LogRecord::Undone(step) = *record {
            let is_done = matches!(record, LogRecord::Done(_));
            if self.set_dirty(core, step, is_done) && !is_done {
                self.ongoing[step.txn].report(core, TransactionFact::Compensated);
            }
            let claim = (step.txn, step.step);
            self.release_part(core, claim);
            if !is_done {
                self.answer_all(core, claim, JobKind::Work, policy::Outcome::Aborted);
            }
        }
    }

    /// Carries out an action of a state machine.
    pub(super) fn apply_saga_action(&mut self, core: &mut Core, site: Site, action: Action) {
        match action {
            Action::Send(to, message) => {
                self.checkers.saga.sent(site, to, &message);
                self.saga_send(core, (site, to), message);
            }
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, (txn, site), TimerKind::Saga(wait))
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, TimerKind::Saga(wait))
            }
            Action::Force(record, token) => {
                let key = match record {
                    LogRecord::Begun { .. } => (3, 0),
                    LogRecord::Done(step) => (4, step.step),
                    LogRecord::Undone(step) => (5, step.step),
                    _ => (6, 0),
                };
                self.force(core, site, key, Forced::Saga(record, token));
            }
            Action::Write(record) => {
                self.sites[site]
                    .disk
                    .append(record.txn(), Record::Saga(record));
            }
            // An attempt has done the work already, so that one that fails leaves no record, and can be retried.
            Action::Do(StepId { txn, step }) => {
                self.input(core, txn, site, Input::Done(JobKind::Work, step, true));
            }
            Action::Undo(StepId { txn, step }) => {
                if self.gives_up_undo(core, txn, step)
                    || self
                        .participation((txn, step))
                        .target(JobKind::Undo)
                        .is_none()
                {
                    self.input(core, txn, site, Input::Done(JobKind::Undo, step, true));
                } else if self.plan(txn).options.has_row_locks {
                    self.ongoing[txn].parts[step as usize].is_undoing = true;
                    self.begin_part(core, (txn, step));
                } else {
                    self.undo_or_confirm(core, (txn, step), JobKind::Undo);
                }
            }
            Action::Decided(txn, outcome) => {
                self.checkers.saga.decided(txn, outcome);
                if outcome == Outcome::Commit {
                    for step in 0..self.ongoing[txn].parts.len() as u32 {
                        self.set_dirty(core, StepId { txn, step }, false);
                    }
                }
                self.coordinator_decided(core, txn, outcome);
            }
            Action::Ended(txn) => {
                self.checkers.saga.ended(txn);
                self.ongoing[txn].progress.ended = true;
            }
        }
    }

    fn saga_send(&mut self, core: &mut Core, (from, to): (Site, Site), message: Message) {
        let StepId { txn, step } = message.step();
        let claim = (txn, step);
        match message {
            Message::Do(_) => self.call(core, claim, JobKind::Work),
            Message::Answer { done: true, .. } => {
                self.answer_all(core, claim, JobKind::Work, policy::Outcome::Success);
            }
            Message::Answer { done: false, .. } => {
                self.release_part(core, claim);
                self.answer_all(core, claim, JobKind::Work, policy::Outcome::Aborted);
            }
            Message::Undo(_) => {
                self.place_uncalled(core, claim);
                let to = self.ongoing[txn].parts[step as usize].site;
                self.send(core, txn, from, to, Body::Saga(message));
            }
            Message::Undone(_) => self.send(core, txn, from, to, Body::Saga(message)),
        }
    }

    /// An attempt has done the work of a step, which its site now logs.
    pub(super) fn step_done(&mut self, core: &mut Core, (txn, step): Claim) {
        let saga = &self.ongoing[txn];
        let (site, from) = (saga.parts[step as usize].site, saga.coordinator);
        self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
        let request = Body::Saga(Message::Do(StepId { txn, step }));
        self.input(core, txn, site, Input::Message(from, request));
    }

    /// The call of a step has ended. A step that has failed is compensated too, if it may have been done.
    pub(super) fn step_ended(
        &mut self,
        core: &mut Core,
        (txn, step): Claim,
        outcome: policy::Outcome,
    ) {
        let (saga, done) = (&self.ongoing[txn], outcome.is_success());
        let part = &saga.parts[step as usize];
        let is_uncertain =
            outcome == policy::Outcome::Timeout || part.was_interrupted || !part.is_idle();
        let input = if !done && is_uncertain && part.site != NOWHERE {
            Input::Abort
        } else {
            let id = StepId { txn, step };
            Input::Message(Site(step), Body::Saga(Message::Answer { step: id, done }))
        };
        self.input(core, txn, saga.coordinator, input);
    }

    /// An attempt to compensate a step has ended.
    pub(super) fn undo_ended(&mut self, core: &mut Core, txn: Txn, step: u32, ok: bool) {
        if !ok {
            self.ongoing[txn].parts[step as usize].failed_undos += 1;
            self.release_part(core, (txn, step));
        }
        let is_over = ok || self.gives_up_undo(core, txn, step);
        let site = self.ongoing[txn].parts[step as usize].site;
        self.input(core, txn, site, Input::Done(JobKind::Undo, step, is_over));
    }

    /// Leaves a step done if its undo has failed as often as it may; returns whether it did. The protocol is then told that
    /// the step needs no more undoing, so that it goes on to the steps before it.
    fn gives_up_undo(&mut self, core: &mut Core, txn: Txn, step: u32) -> bool {
        let saga = &mut self.ongoing[txn];
        let limit = core.program.transaction_options[saga.step as usize].undo_attempts;
        if limit.is_none_or(|limit| saga.parts[step as usize].failed_undos < limit) {
            return false;
        }
        saga.progress.failures = 0;
        core.data.orders.give_up_undo(saga.origin.order);
        saga.progress.has_given_up = true;
        self.given_up
            .insert(txn, (saga.step as usize, saga.started));
        self.set_dirty(core, StepId { txn, step }, false);
        true
    }

    /// Sets whether the keys of a step are dirty; returns whether that is a change.
    fn set_dirty(&mut self, core: &mut Core, id: StepId, marked: bool) -> bool {
        let transaction = &mut self.ongoing[id.txn];
        let (txn, step, started) = (id.txn, transaction.step, transaction.started);
        let service = self.plans[step as usize].parts[id.step as usize].service;
        let part = &mut transaction.parts[id.step as usize];
        let is_change = std::mem::replace(&mut part.is_dirty, marked) != marked;
        if is_change {
            transaction
                .progress
                .half_done
                .get_or_insert((core.now, core.now))
                .1 = core.now;
        }
        for &key in part.keys.iter().filter(|_| is_change) {
            if marked {
                core.data
                    .dirty_keys
                    .insert(service, key, DirtyWrite { txn, step, started })
            } else {
                core.data.dirty_keys.remove(service, key, txn)
            }
        }
        is_change
    }
}
