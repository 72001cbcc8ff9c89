//! Sagas in the simulated world: carries out the actions of their state machines.
//!
//! Each participant is a step. It holds its keys only while it runs. Once it is done, they are dirty
//! until the saga commits, or the step is undone.

use super::Transactions;
use super::calls::answer;
use super::disk::{Forced, Record};
use super::events::{Body, JobKind, TimerKind};
use super::locks::Claim;
use super::machines::{Actions, Asker, Input, Machines, UNIQUE, VALID};
use super::plan::Plan;
use crate::core::{Core, DirtyWrite};
use clock::Instant;
use protocol::saga::{
    Action, Checker, Message, Orchestrator, OrchestratorConfig, Participant, Record as LogRecord,
    StepId, TimerId,
};
use protocol::transaction::{Outcome, Site, Txn};

/// The orchestrator of an instance, after this log.
pub(super) fn recover(
    (site, plan): (Site, &Plan),
    now: Instant,
    log: Vec<Record>,
    out: &mut Actions,
) -> Box<dyn Machines> {
    let config = OrchestratorConfig {
        step_timeout: plan.timeout,
        retry_interval: plan.retry,
    };
    let orchestrator =
        Orchestrator::recover(config, now, records(&log), &mut out.saga.list).expect(VALID);
    out.note(site, Asker::Saga);
    Box::new(orchestrator)
}

/// The state machine of a step, after these records.
pub(super) fn participant(log: &[Record]) -> Box<dyn Machines> {
    Box::new(Participant::recover(records(log)))
}

fn records(log: &[Record]) -> impl Iterator<Item = &LogRecord> {
    log.iter().filter_map(|record| match record {
        Record::Saga(record) => Some(record),
        _ => None,
    })
}

/// What the call for the work of a step asks.
pub(super) fn request((txn, step): Claim) -> Body {
    Body::Saga(Message::Do(StepId { txn, step }))
}

/// What its outcome tells the orchestrator.
pub(super) fn reply((txn, step): Claim, done: bool) -> Body {
    let step = StepId { txn, step };
    Body::Saga(Message::Answer { step, done })
}

impl Machines for Orchestrator {
    fn handle(&mut self, now: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let out = &mut all.saga.list;
        match input {
            Input::Begin(sites) => self.begin(now, txn, &sites, out).expect(UNIQUE),
            Input::Abort => self.abort(now, txn, out),
            Input::Message(_, Body::Saga(message)) => {
                self.on_message(now, Site(message.step().step), message, out)
            }
            Input::Timer(TimerKind::Saga(wait)) => self.on_timer(now, TimerId { txn, wait }, out),
            Input::Forced(Forced::Saga(_, token)) => self.on_forced(now, token, out),
            other => unreachable!("{other:?} is not for an orchestrator"),
        }
        all.note(site, Asker::Saga);
    }
}

impl Machines for Participant {
    fn handle(&mut self, _: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let out = &mut all.saga.list;
        match input {
            Input::Message(from, Body::Saga(message)) => self.on_message(from, message, out),
            Input::Forced(Forced::Saga(_, token)) => self.on_forced(token, out),
            Input::Done(JobKind::Work, step, ok) => self.on_done(StepId { txn, step }, ok, out),
            Input::Done(_, step, ok) => self.on_undone(StepId { txn, step }, ok, out),
            other => unreachable!("{other:?} is not for a step of a saga"),
        }
        all.note(site, Asker::Saga);
    }
}

impl Transactions {
    /// A saga that has given up an undo breaks the rules on purpose.
    fn saga_checker(&mut self, txn: Txn) -> Option<&mut Checker> {
        (!self.ongoing[txn].progress.has_given_up).then_some(&mut self.checkers.saga)
    }

    /// A forced record is stable.
    pub(super) fn saga_forced(&mut self, core: &mut Core, record: &LogRecord) {
        if let Some(checker) = self.saga_checker(record.txn()) {
            checker.stable(record);
        }
        match *record {
            LogRecord::Done(id) => {
                // A step that the orchestrator has given up on stays as it is.
                self.set_dirty(core, id, !self.ongoing[id.txn].progress.has_given_up);
                self.commit_work(core, (id.txn, id.step));
                self.release_part(core, (id.txn, id.step));
            }
            LogRecord::Undone(id) => {
                self.set_dirty(core, id, false);
                self.close_step(core, (id.txn, id.step), JobKind::Undo);
            }
            _ => {}
        }
    }

    /// Carries out an action of a state machine.
    pub(super) fn apply_saga_action(&mut self, core: &mut Core, site: Site, action: Action) {
        match action {
            Action::Send(to, message) => {
                let StepId { txn, step } = message.step();
                if let Some(checker) = self.saga_checker(txn) {
                    checker.sent(site, to, &message);
                }
                let (claim, body) = ((txn, step), Body::Saga(message));
                match message {
                    Message::Do(_) => self.call(core, claim, JobKind::Work),
                    Message::Answer { done, .. } => {
                        _ = self.answer_all(core, claim, JobKind::Work, answer(done))
                    }
                    Message::Undo(_) => self.ask_to_complete(core, claim, JobKind::Undo, body),
                    Message::Undone(_) => self.reply(core, claim, (JobKind::Undo, true), body),
                }
            }
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, (txn, site), TimerKind::Saga(wait))
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, TimerKind::Saga(wait))
            }
            Action::Force(record, token) => {
                let kind = match record {
                    LogRecord::Begun { .. } => 3,
                    LogRecord::Done(_) => 4,
                    LogRecord::Undone(_) => 5,
                    _ => 6,
                };
                let forced = Forced::Saga(record, token);
                match forced.part() {
                    Some(step) => self.force_step(core, (forced.txn(), step), kind, forced),
                    None => self.force(core, site, (kind, 0), forced),
                }
            }
            Action::Write(record) => {
                self.sites[site]
                    .disk
                    .append(record.txn(), Record::Saga(record));
            }
            Action::Do(StepId { txn, step }) => {
                self.step_input(core, (txn, step), Input::Done(JobKind::Work, step, true));
            }
            Action::Undo(StepId { txn, step }) => self.undo_step(core, (txn, step)),
            Action::Decided(txn, outcome) => {
                if let Some(checker) = self.saga_checker(txn) {
                    checker.decided(txn, outcome);
                }
                if outcome == Outcome::Commit {
                    for step in 0..self.ongoing[txn].parts.len() as u32 {
                        self.set_dirty(core, StepId { txn, step }, false);
                    }
                }
                self.coordinator_decided(core, txn, outcome);
            }
            Action::Ended(txn) => {
                if let Some(checker) = self.saga_checker(txn) {
                    checker.ended(txn);
                }
                self.ongoing[txn].progress.ended = true;
            }
        }
    }

    /// With row locks, a compensation locks the rows of its step first.
    fn undo_step(&mut self, core: &mut Core, claim @ (txn, step): Claim) {
        let has_handler = self.participation(claim).target(JobKind::Undo).is_some();
        if !has_handler || !self.plan(txn).has_row_locks() {
            return self.undo_or_confirm(core, claim, JobKind::Undo);
        }
        let part = &mut self.ongoing[txn].parts[step as usize];
        part.is_undoing = true;
        let instance = self.sites[part.step.host].instance;
        self.move_part(core, claim, instance);
        self.begin_part(core, claim);
    }

    /// Leaves a step as it is if the orchestrator has tried to undo it as often as it may; returns whether it did. The
    /// orchestrator then goes on to the steps before it.
    pub(super) fn gives_up_undo(&mut self, core: &mut Core, (txn, step): Claim) -> bool {
        let saga = &mut self.ongoing[txn];
        let limit = self.plans[saga.step as usize].undo_attempts();
        if limit.is_none_or(|limit| saga.parts[step as usize].step.tries < limit) {
            return false;
        }
        (saga.progress.failures, saga.progress.has_given_up) = (0, true);
        self.given_up
            .insert(txn, (saga.step as usize, saga.started));
        let (orchestrator, id) = (saga.coordinator, StepId { txn, step });
        self.set_dirty(core, id, false);
        let reply = Body::Saga(Message::Undone(id));
        self.input(core, txn, orchestrator, Input::Message(Site(step), reply));
        true
    }

    /// Sets whether the keys of a step are dirty.
    fn set_dirty(&mut self, core: &mut Core, id: StepId, marked: bool) {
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
    }
}
