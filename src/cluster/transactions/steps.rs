//! The steps of a saga and the tries of TCC: work that a participant commits at once, in a local transaction.
//!
//! The instances of a service share their database, so the records and the state machine of a step belong to the step, and not
//! to a site. Any instance can go on with it. A crash loses only what that instance was doing.

use super::disk::{Forced, Record};
use super::events::{Body, JobKind};
use super::locks::Claim;
use super::machines::{Input, Machines};
use super::plan::Plan;
use super::transaction::{Few, NOWHERE};
use super::{Transactions, Txn, saga, tcc};
use crate::core::{Core, TaskRef};
use crate::facts::TransactionFact;
use policy::Outcome;
use protocol::transaction::Site;

/// What a participant of a saga or of TCC knows and does, beyond the attempts of its work.
#[derive(Debug)]
pub(super) struct Step {
    machine: Option<Box<dyn Machines>>,
    /// The stable records.
    pub(super) log: Vec<Record>,
    /// The site that runs the state machine's handlers, and forces its records.
    pub(super) host: Site,
    /// The number of records that are being forced.
    forcing: u8,
    /// The attempts of the work.
    pub(super) sent: Few<TaskRef>,
    /// Whether one of them has run its handler, and so may have left something in other services.
    pub(super) has_begun: bool,
    /// Whether one has ended without an answer.
    pub(super) is_uncertain: bool,
    /// Whether the work is committed, and not undone.
    pub(super) is_done: bool,
    /// Whether it was asked to undo the work, or its reservation has expired.
    pub(super) is_cancelled: bool,
    /// Whether it has logged that.
    pub(super) is_closed: bool,
    /// TCC without a fence: whether it has reserved after its cancel, so that nothing will release it.
    pub(super) is_hanging: bool,
    /// The handler that undoes or confirms the work, until its local transaction ends.
    pub(super) completer: Option<TaskRef>,
    /// Whether that is a job of its own, and no call.
    pub(super) has_job: bool,
    /// Changes with each crash of its host, so that jobs from before have no effect.
    pub(super) epoch: u16,
    /// How often the coordinator has asked it to undo or to confirm.
    pub(super) tries: u32,
}

impl Default for Step {
    fn default() -> Self {
        Self {
            machine: None,
            log: Vec::new(),
            host: NOWHERE,
            forcing: 0,
            sent: Few::new(),
            has_begun: false,
            is_uncertain: false,
            is_done: false,
            is_cancelled: false,
            is_closed: false,
            is_hanging: false,
            completer: None,
            has_job: false,
            epoch: 0,
            tries: 0,
        }
    }
}

impl Step {
    /// Whether its host is doing something for it.
    pub(super) fn is_busy(&self) -> bool {
        self.forcing > 0 || self.completer.is_some()
    }

    pub(super) fn refuses_work(&self, plan: &Plan) -> bool {
        self.is_cancelled && !plan.lacks_fence()
    }

    /// Whether an attempt is on its way that it would serve.
    pub(super) fn expects_work(&self, core: &Core, plan: &Plan) -> bool {
        // A site of two-phase commit takes part from the arrival on.
        let is_due = |task: &TaskRef| {
            core.is_under_way(*task) || !plan.is_pinned() && core.has_arrived(*task)
        };
        !self.refuses_work(plan) && self.sent.iter().any(is_due)
    }
}

impl Transactions {
    pub(super) fn step_mut(&mut self, (txn, number): Claim) -> &mut Step {
        &mut self.ongoing[txn].parts[number as usize].step
    }

    /// Tells the state machine of a step what has happened, and collects its actions.
    pub(super) fn step_input(&mut self, core: &Core, claim @ (txn, number): Claim, input: Input) {
        if self.step_mut(claim).machine.is_none() {
            self.recover_step(core, claim);
        }
        if let Some(machine) = &mut self.ongoing[txn].parts[number as usize].step.machine {
            machine.handle(core.now, (txn, Site(number)), input, &mut self.actions);
        }
    }

    /// Creates the state machine of a step from its records.
    pub(super) fn recover_step(&mut self, core: &Core, (txn, number): Claim) {
        let transaction = &mut self.ongoing[txn];
        let (plan, is_saga) = (
            &self.plans[transaction.step as usize],
            transaction.is_saga(),
        );
        let step = &mut transaction.parts[number as usize].step;
        step.machine = Some(if is_saga {
            saga::participant(&step.log)
        } else {
            tcc::participant((number, plan), core.now, &step.log, &mut self.actions)
        });
    }

    /// An attempt has done the work. Only now does the state machine get the request, so that an attempt that fails leaves no
    /// record, and can be retried.
    pub(super) fn step_done(&mut self, core: &mut Core, claim @ (txn, number): Claim) {
        let lacks_fence = self.plan(txn).lacks_fence();
        let transaction = &mut self.ongoing[txn];
        let (from, is_saga) = (transaction.coordinator, transaction.is_saga());
        let part = &mut transaction.parts[number as usize];
        if part.step.is_cancelled && lacks_fence {
            part.step.is_hanging = true;
            self.commit_work(core, claim);
            self.answer_all(core, claim, JobKind::Work, Outcome::Success);
            return;
        }
        part.step.host = part.site;
        let request = if is_saga {
            saga::request(claim)
        } else {
            tcc::request(claim)
        };
        self.step_input(core, claim, Input::Message(from, request));
    }

    pub(super) fn force_step(&mut self, core: &mut Core, claim: Claim, kind: u64, forced: Forced) {
        let step = self.step_mut(claim);
        step.forcing += 1;
        let host = step.host;
        self.force(core, host, (kind, claim.1.into()), forced);
    }

    /// A record of a step is stable.
    pub(super) fn step_forced(&mut self, core: &mut Core, claim: Claim, forced: Forced) {
        let step = self.step_mut(claim);
        step.forcing -= 1;
        step.log.push(forced.record());
        self.step_input(core, claim, Input::Forced(forced));
        self.offer_completion(core, claim);
    }

    /// The local transaction of the work commits.
    pub(super) fn commit_work(&mut self, core: &mut Core, (txn, number): Claim) {
        let part = &mut self.ongoing[txn].parts[number as usize];
        part.step.is_done = !part.step.is_hanging;
        if let Some(attempt) = part.served_by {
            core.commit_locally(attempt);
        }
    }

    /// The local transaction of a compensation or a confirmation commits, and the step frees its keys.
    pub(super) fn close_step(
        &mut self,
        core: &mut Core,
        claim @ (txn, number): Claim,
        kind: JobKind,
    ) {
        let step = self.step_mut(claim);
        let was_done = step.is_done;
        if let Some(handler) = step.completer.take() {
            core.commit_locally(handler);
        }
        if kind == JobKind::Undo {
            (step.is_done, step.is_cancelled, step.is_closed) = (false, true, true);
        }
        // Without a fence, work that has come after the cancel goes on.
        if !was_done {
            return;
        }
        if kind == JobKind::Undo {
            let transaction = &self.ongoing[txn];
            transaction.report(core, TransactionFact::Compensated);
            core.work_undone(transaction.origin.order, (transaction.step, number));
        }
        self.abort_work(core, claim);
    }

    /// The call for the work of a step has ended. A step that has failed is compensated too, if it may have been done
    /// or its `undo_on` says so.
    pub(super) fn step_ended(
        &mut self,
        core: &mut Core,
        claim @ (txn, number): Claim,
        outcome: Outcome,
    ) {
        let (transaction, plan) = (&self.ongoing[txn], self.plan(txn));
        let (part, is_done) = (&transaction.parts[number as usize], outcome.is_success());
        let is_uncertain = outcome == Outcome::Timeout
            || part.step.is_uncertain
            || !part.is_idle()
            || part.step.expects_work(core, plan)
            || plan.lacks_fence();
        let reply: Body = if transaction.is_saga() {
            saga::reply(claim, is_done)
        } else {
            tcc::reply(claim, is_done)
        };
        let is_undone = is_uncertain || self.participation(claim).undoes(outcome);
        let input = if !is_done && is_undone && !part.step.sent.is_empty() {
            Input::Abort
        } else {
            Input::Message(Site(number), reply)
        };
        self.input(core, txn, transaction.coordinator, input);
    }

    /// A site has crashed. The local transactions that it ran for the steps of a transaction roll back.
    pub(super) fn steps_down(&mut self, core: &mut Core, txn: Txn, site: Site) {
        for number in 0..self.ongoing[txn].parts.len() as u32 {
            let (claim, part) = ((txn, number), &mut self.ongoing[txn].parts[number as usize]);
            let (has_work, is_host) = (part.site == site, part.step.host == site);
            if has_work {
                part.step.is_uncertain |= !part.is_idle();
                // A reservation keeps its keys.
                if part.is_undoing || !(part.step.is_done || part.step.is_hanging) {
                    self.release_part(core, claim);
                }
                self.answer(
                    core,
                    claim,
                    |it| it.kind == JobKind::Work,
                    Outcome::Unavailable,
                );
            }
            if is_host {
                let step = self.step_mut(claim);
                (step.forcing, step.epoch) = (0, step.epoch.wrapping_add(1));
                if let Some(handler) = step.completer.take() {
                    core.roll_back_locally(handler);
                }
                self.answer(
                    core,
                    claim,
                    |it| it.kind != JobKind::Work,
                    Outcome::Unavailable,
                );
                self.recover_step(core, claim);
            } else if has_work {
                self.offer_completion(core, claim);
            }
        }
    }
}
