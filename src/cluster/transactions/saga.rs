//! Sagas in the simulated world: carries out the actions of their state machines.
//!
//! Each participant is a step. It holds its keys only while it runs. Once it is done, they are marked as
//! changed until the saga commits, or the step is undone.

use super::events::Reason;
use crate::core::Core;
use crate::core::id::InstanceId;
use crate::core::marks::Mark;
use crate::facts::TransactionFact;
use crate::transactions::disk::{Forced, Record};
use crate::transactions::plan::{Plan, purpose};
use crate::transactions::transaction::{Agreement, Coordination, Stage};
use crate::transactions::{Body, JobKind, MachineAction, Request, Transactions, Txn};
use clock::Instant;
use engine::Keyed;
use protocol::saga::{
    Action, Message, Orchestrator, OrchestratorConfig, Participant, Record as LogRecord, StepId,
    TimerId, Wait,
};
use protocol::transaction::{Outcome, Site};

/// The progress of a saga.
#[derive(Debug)]
pub(crate) struct Saga {
    pub(crate) lead: Coordination,
    /// In the order of the participants.
    pub(crate) steps: Vec<StepState>,
}

/// The state of a step that survives a crash.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct StepState {
    /// Its work is done and not undone: its keys are marked.
    pub(crate) marked: bool,
    /// The number of its compensations, successful or not.
    undos: u32,
}

/// The state machines of one instance for the sagas of one step of the model.
#[derive(Debug)]
pub(crate) struct Machines {
    orchestrator: Orchestrator,
    participant: Participant,
}

impl Saga {
    /// Nothing has happened yet.
    pub(crate) fn new(coordinator: InstanceId, parts: usize) -> Self {
        Self {
            lead: Coordination::new(coordinator),
            steps: vec![StepState::default(); parts],
        }
    }
}

fn config(plan: &Plan) -> OrchestratorConfig {
    OrchestratorConfig {
        step_timeout: plan.timeout,
        retry_interval: plan.retry,
    }
}

impl Machines {
    pub(crate) fn new(plan: &Plan) -> Self {
        let orchestrator = Orchestrator::new(config(plan));
        Self {
            orchestrator: orchestrator.expect("intervals of a checked model are above 0"),
            participant: Participant::new(),
        }
    }

    pub(crate) fn recover(
        plan: &Plan,
        now: Instant,
        log: &[LogRecord],
        out: &mut Vec<Action>,
    ) -> Self {
        let orchestrator = Orchestrator::recover(config(plan), now, log, out);
        Self {
            orchestrator: orchestrator.expect("intervals of a checked model are above 0"),
            participant: Participant::recover(log),
        }
    }

    pub(crate) fn forget(&mut self, txn: Txn) {
        self.participant.forget(txn);
    }
}

impl Transactions {
    fn note_saga(&mut self, site: InstanceId, out: Vec<Action>) {
        let requests = out.into_iter().map(|action| Request {
            site,
            action: MachineAction::Saga(action),
        });
        self.requests.extend(requests);
    }
}

impl Transactions {
    /// The orchestrator starts the first step.
    pub(crate) fn begin_saga(&mut self, core: &mut Core, txn: Txn) {
        let now = core.now;
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let sites = transaction
            .parts
            .iter()
            .map(|part| Site(part.instance.into()));
        let sites: Vec<Site> = sites.collect();
        let Agreement::Saga(saga) = &mut transaction.agreement else {
            return;
        };
        saga.lead.begun = true;
        let site = saga.lead.coordinator;
        self.watch.saga.begun(txn, sites.len());
        self.ask_saga(txn, site, |machines, out| {
            let begun = machines.orchestrator.begin(now, txn, &sites, out);
            debug_assert!(begun.is_ok(), "transaction numbers are unique");
        });
    }

    /// Recovers the state machines of an instance for one step, from the stable part of its log.
    pub(crate) fn recover_saga(
        &mut self,
        core: &mut Core,
        site: InstanceId,
        step: u32,
        log: &[LogRecord],
    ) {
        let mut out = Vec::new();
        let machines = Machines::recover(&self.plans[step as usize], core.now, log, &mut out);
        self.sagas.insert((site, step), machines);
        self.note_saga(site, out);
    }

    /// Calls the state machines of a site, and collects their actions.
    fn ask_saga(
        &mut self,
        txn: Txn,
        site: InstanceId,
        question: impl FnOnce(&mut Machines, &mut Vec<Action>),
    ) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let plan = &self.plans[transaction.step as usize];
        let machines = self
            .sagas
            .get_or_insert_with((site, transaction.step), || Machines::new(plan));
        let mut out = Vec::new();
        question(machines, &mut out);
        self.note_saga(site, out);
    }

    pub(crate) fn saga_message(
        &mut self,
        core: &mut Core,
        from: InstanceId,
        to: InstanceId,
        message: Message,
    ) {
        let now = core.now;
        let from = Site(from.into());
        self.ask_saga(message.txn(), to, |machines, out| {
            if message.to_orchestrator() {
                machines.orchestrator.on_message(now, from, message, out);
            } else {
                machines.participant.on_message(from, message, out);
            }
        });
    }

    pub(crate) fn saga_timer(&mut self, core: &mut Core, txn: Txn, site: InstanceId, wait: Wait) {
        let now = core.now;
        self.ask_saga(txn, site, |machines, out| {
            machines
                .orchestrator
                .on_timer(now, TimerId { txn, wait }, out);
        });
    }

    /// A forced record is stable.
    pub(crate) fn saga_forced(
        &mut self,
        core: &mut Core,
        site: InstanceId,
        record: &LogRecord,
        token: protocol::saga::Token,
    ) {
        let now = core.now;
        if self.ongoing.get(record.txn()).is_none() {
            return;
        }
        self.watch.saga.stable(record);
        match *record {
            LogRecord::Done(step) => {
                self.mark_step(core, step);
                self.release_part(core, (step.txn, step.step));
            }
            LogRecord::Undone(step) => {
                if self.unmark_step(core, step) {
                    self.state(core, step.txn, TransactionFact::Compensated);
                }
                self.release_part(core, (step.txn, step.step));
            }
            _ => {}
        }
        self.ask_saga(record.txn(), site, |machines, out| {
            machines.orchestrator.on_forced(now, token, out);
            machines.participant.on_forced(token, out);
        });
    }

    /// A step has done its work, or cannot.
    pub(crate) fn step_worked(
        &mut self,
        core: &mut Core,
        txn: Txn,
        step: u32,
        site: InstanceId,
        well: bool,
    ) {
        self.cancel_timer(core, txn, site, Reason::Work);
        self.ask_saga(txn, site, |machines, out| {
            machines
                .participant
                .on_done(StepId { txn, step }, well, out);
        });
    }

    /// A step was compensated, or could not be.
    pub(crate) fn step_undone(&mut self, txn: Txn, step: u32, site: InstanceId, well: bool) {
        self.ask_saga(txn, site, |machines, out| {
            machines
                .participant
                .on_undone(StepId { txn, step }, well, out);
        });
    }

    /// Carries out an action of a state machine.
    pub(crate) fn do_saga(&mut self, core: &mut Core, site: InstanceId, action: Action) {
        match action {
            Action::Send(Site(to), message) => {
                let txn = message.txn();
                let checker = &mut self.watch.saga;
                checker.sent(Site(site.into()), Site(to), &message);
                let to = InstanceId::from(to);
                if site == to {
                    self.saga_message(core, site, to, message);
                } else {
                    self.send(core, txn, site, to, Body::Saga(message));
                }
            }
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, txn, site, Reason::Saga(wait));
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, Reason::Saga(wait));
            }
            Action::Force(record, token) => {
                let (number, step) = match record {
                    LogRecord::Begun { .. } => (3, 0),
                    LogRecord::Done(step) => (4, step.step),
                    LogRecord::Undone(step) => (5, step.step),
                    _ => (6, 0),
                };
                let key = Keyed::child(purpose::FORCE + number, step.into());
                let txn = record.txn();
                let forced = Forced::Saga(record, token);
                self.force(core, site, txn, key, forced);
            }
            Action::Write(record) => {
                let disk = &mut self.disks[site.index()];
                disk.append(record.txn(), Record::Saga(record));
            }
            Action::Do(StepId { txn, step }) => {
                self.work_until_late(core, txn, site);
                self.begin_part(core, (txn, step));
            }
            Action::Undo(step) => self.undo_step(core, site, step),
            Action::Decided(txn, outcome) => {
                self.watch.saga.decided(txn, outcome);
                if outcome == Outcome::Commit {
                    self.unmark_all(core, txn);
                }
                self.coordinator_decided(core, txn, outcome);
            }
            Action::Ended(txn) => {
                self.watch.saga.ended(txn);
                if let Some(transaction) = self.ongoing.get_mut(txn) {
                    transaction.lead().ended = true;
                }
            }
        }
    }

    /// The compensation of a step begins.
    fn undo_step(&mut self, core: &mut Core, site: InstanceId, StepId { txn, step }: StepId) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let key = transaction.key;
        let plan = &self.plans[transaction.step as usize];
        let Some(entry) = plan.undo[step as usize] else {
            self.step_undone(txn, step, site, true);
            return;
        };
        let mut undos = 0;
        if let Agreement::Saga(saga) = &mut transaction.agreement {
            let state = &mut saga.steps[step as usize];
            undos = state.undos;
            state.undos += 1;
        }
        let key = Keyed::child(Keyed::child(key ^ purpose::UNDO, step.into()), undos.into());
        self.run_job(core, (txn, step), JobKind::Undo, entry, key);
    }

    /// Marks the keys of a step as changed by it.
    fn mark_step(&mut self, core: &mut Core, StepId { txn, step }: StepId) {
        self.set_marked(core, txn, step, true);
    }

    /// Removes these marks; returns `false` if there were none.
    fn unmark_step(&mut self, core: &mut Core, StepId { txn, step }: StepId) -> bool {
        self.set_marked(core, txn, step, false)
    }

    fn unmark_all(&mut self, core: &mut Core, txn: Txn) {
        let transaction = self.ongoing.get(txn);
        let parts = transaction.map_or(0, |transaction| transaction.parts.len());
        for step in 0..parts as u32 {
            self.set_marked(core, txn, step, false);
        }
    }

    /// Sets whether the keys of a step are marked; returns whether that is a change.
    fn set_marked(&mut self, core: &mut Core, txn: Txn, step: u32, marked: bool) -> bool {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return false;
        };
        let place = self.plans[transaction.step as usize].parts[step as usize];
        let Agreement::Saga(saga) = &mut transaction.agreement else {
            return false;
        };
        let state = &mut saga.steps[step as usize];
        if std::mem::replace(&mut state.marked, marked) == marked {
            return false;
        }
        let mark = Mark {
            txn,
            step: transaction.step,
            started: transaction.started,
        };
        for &key in &transaction.parts[step as usize].keys {
            if marked {
                core.marks.set(place.service, key, mark);
            } else {
                core.marks.clear(place.service, key, txn);
            }
        }
        true
    }

    /// An instance with steps of a saga has crashed: what was not stable is rolled back.
    pub(crate) fn saga_down(&mut self, core: &mut Core, txn: Txn, id: InstanceId) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let parts: Vec<u32> = transaction.parts_at(id).collect();
        for part in parts {
            self.release_part(core, (txn, part));
        }
        let disk = &self.disks[id.index()];
        let begun = disk.stable_of(txn).any(|record| {
            let begun = |record: &LogRecord| matches!(record, LogRecord::Begun { .. });
            matches!(record, Record::Saga(record) if begun(record))
        });
        if let Some(transaction) = self.ongoing.get_mut(txn) {
            let lead = transaction.lead();
            if lead.coordinator == id && lead.begun && lead.outcome != Some(Outcome::Commit) {
                lead.outcome = Some(Outcome::Abort);
                // Nothing was begun, and nothing is remembered.
                lead.ended |= !begun;
            }
        }
    }

    /// The step at a site that still works has taken too long.
    pub(crate) fn step_late(&mut self, core: &mut Core, txn: Txn, site: InstanceId) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let late: Vec<u32> = transaction.parts_at(site).collect();
        for step in late {
            let stage = self.ongoing.get(txn);
            let stage = stage.map(|transaction| transaction.parts[step as usize].stage);
            if let Some(Stage::Waiting | Stage::Working) = stage {
                self.step_worked(core, txn, step, site, false);
            }
        }
    }
}
