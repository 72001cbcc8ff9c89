//! The participant's side of its calls: which attempts run their handler, and when they are answered.
//!
//! Work is idempotent. The instances of a service share their data, so an attempt that finds the work running or done
//! only waits for its result. The exception is a hedge at another instance, which races the first attempt unless that
//! holds locks. Only the winner's local transaction commits.

use super::Transactions;
use super::events::{JobKind, Message, TimerKind};
use super::locks::Claim;
use super::transaction::{Few, NOWHERE, Part, Stage};
use crate::core::{Core, SlotId, TaskRef};
use policy::Outcome;
use protocol::transaction::Site;

/// An attempt at an instance of a participant, which has not been answered.
#[derive(Clone, Copy, Debug)]
pub(super) struct Attempt {
    pub(super) task: TaskRef,
    pub(super) kind: JobKind,
    pub(super) instance: SlotId,
    pub(super) state: AttemptState,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum AttemptState {
    /// For keys, for the state machine, or for the result of another attempt.
    Waiting,
    /// Its handler runs.
    Working,
    /// Its handler has succeeded, and the record of that is not stable yet.
    Served,
}

impl Attempt {
    pub(super) fn is_working(&self) -> bool {
        self.state == AttemptState::Working
    }
}

impl Part {
    /// The position of the oldest attempt of a kind that waits.
    pub(super) fn first_waiting(&self, kind: JobKind) -> Option<usize> {
        let mut attempts = self.attempts.iter();
        attempts.position(|it| it.kind == kind && it.state == AttemptState::Waiting)
    }

    fn workers(&self) -> impl Iterator<Item = &Attempt> {
        let attempts = self.attempts.iter();
        attempts.filter(|attempt| attempt.kind == JobKind::Work && attempt.is_working())
    }

    /// The local transactions of the attempts that work will roll back.
    pub(super) fn dismiss_workers(&mut self) {
        (self.attempts).retain(|attempt| attempt.kind != JobKind::Work || !attempt.is_working());
    }
}

impl Transactions {
    pub(super) fn attempt_arrived(
        &mut self,
        core: &mut Core,
        claim @ (txn, number): Claim,
        kind: JobKind,
        (task, instance): (TaskRef, SlotId),
    ) {
        let is_pinned = self.plan(txn).is_pinned();
        let transaction = &mut self.ongoing[txn];
        let from = transaction.coordinator;
        let part = &mut transaction.parts[number as usize];
        let state = AttemptState::Waiting;
        part.attempts.push(Attempt {
            task,
            kind,
            instance,
            state,
        });
        let (to, request) = (part.site, part.exchange(kind).request.clone());
        if kind != JobKind::Work {
            self.completion_arrived(core, claim, kind);
            return self.offer_completion(core, claim);
        }
        if !is_pinned {
            if self.may_race(core, claim, instance) {
                let last = self.ongoing[txn].parts[number as usize].attempts.len() - 1;
                self.serve(core, claim, last);
            }
        } else if !self.sites[to].is_up(core) {
            self.answer_waiting(core, claim, kind, Outcome::Unavailable);
        } else if let Some(body) = request {
            self.receive(
                core,
                Message {
                    txn,
                    from,
                    to,
                    body,
                },
            );
            self.apply_actions(core);
        }
        self.offer_work(core, claim);
    }

    /// Whether an attempt that arrives at an instance is a hedge that can run beside the attempts before it.
    fn may_race(&self, core: &Core, (txn, number): Claim, instance: SlotId) -> bool {
        let part = &self.ongoing[txn].parts[number as usize];
        let is_rival = |other: &Attempt| other.instance != instance && core.is_awaited(other.task);
        let is_open = part.stage == Stage::Working && !part.step.refuses_work(self.plan(txn));
        is_open && part.keys.is_empty() && part.workers().all(is_rival)
    }

    /// Begins the work of a participant if an attempt waits for that, or answers from what is known.
    pub(super) fn offer_work(&mut self, core: &mut Core, claim @ (txn, number): Claim) {
        let transaction = &mut self.ongoing[txn];
        let plan = &self.plans[transaction.step as usize];
        let site = transaction.parts[number as usize].site;
        let is_asked = transaction.site(site).is_some_and(|state| state.is_working);
        let part = &transaction.parts[number as usize];
        let is_idle = part.is_idle();
        let Some(first) = part.first_waiting(JobKind::Work) else {
            if is_asked && is_idle && part.work.call.is_none() {
                // No further attempt will come.
                self.vote_no(core, claim);
            }
            return;
        };
        let instance = part.attempts[first].instance;
        if let Some(worker) = part.workers().next() {
            for attempt in &part.attempts {
                core.queue_attempt_behind(attempt.task, worker.task);
            }
        } else if plan.is_pinned() {
            if is_asked && is_idle {
                self.begin_part(core, claim);
            }
        } else if part.step.refuses_work(plan)
            || transaction.xa.is_some()
                && transaction.progress.cancels == 0
                && (transaction.progress.outcome.is_some() || transaction.concluded)
        {
            self.answer_waiting(core, claim, JobKind::Work, Outcome::Aborted);
        } else if part.step.is_done
            || part.stage == Stage::Done(true) && (transaction.xa.is_some() || part.step.is_hanging)
        {
            self.answer_waiting(core, claim, JobKind::Work, Outcome::Success);
        } else if is_idle {
            let is_step = transaction.xa.is_none();
            let site = self.move_part(core, claim, instance);
            if !self.sites[site].is_up(core) {
                self.answer_waiting(core, claim, JobKind::Work, Outcome::Unavailable);
                return;
            }
            self.begin_part(core, claim);
            if is_step && self.ongoing[txn].parts[number as usize].stage == Stage::Waiting {
                self.set_work_timeout(core, txn, site);
            }
        }
    }

    /// A participant that is not pinned works at this instance from now on. Returns its site.
    pub(super) fn move_part(
        &mut self,
        core: &mut Core,
        claim @ (txn, number): Claim,
        instance: SlotId,
    ) -> Site {
        let site = (self.sites).of_participant(self.participation(claim).service, instance);
        let transaction = &mut self.ongoing[txn];
        let part = &mut transaction.parts[number as usize];
        let before = std::mem::replace(&mut part.site, site);
        part.instance = instance;
        if before != site && before != NOWHERE {
            use TimerKind::{DeadlockCheck, LockTimeout};
            for kind in [LockTimeout(number), DeadlockCheck(number)] {
                self.cancel_timer(core, txn, before, kind);
            }
        }
        site
    }

    /// Lets the oldest attempt of a kind that waits run its handler. Returns `false` if there is none.
    pub(super) fn serve_next(&mut self, core: &mut Core, claim: Claim, kind: JobKind) -> bool {
        let first = self.ongoing[claim.0].parts[claim.1 as usize].first_waiting(kind);
        if let Some(position) = first {
            self.serve(core, claim, position);
        }
        first.is_some()
    }

    fn serve(&mut self, core: &mut Core, claim @ (txn, number): Claim, position: usize) {
        let service = self.participation(claim).service;
        let part = &mut self.ongoing[txn].parts[number as usize];
        let attempt = &mut part.attempts[position];
        attempt.state = AttemptState::Working;
        let (task, kind) = (attempt.task, attempt.kind);
        if kind == JobKind::Work {
            part.step.has_begun = true;
        } else {
            part.step.host = self.sites.of_participant(service, attempt.instance);
            (part.step.completer, part.step.has_job) = (Some(task), false);
        }
        let order = self.ongoing[txn].order_of(core, number, kind);
        core.serve_attempt(task, order);
    }

    /// The handler of an attempt has succeeded.
    pub(super) fn attempt_served(&mut self, core: &mut Core, claim: Claim, task: TaskRef) {
        let is_pinned = self.plan(claim.0).is_pinned();
        let part = &mut self.ongoing[claim.0].parts[claim.1 as usize];
        let known = part.attempts.iter_mut().find(|it| it.task == task);
        let Some(attempt) = known else {
            core.answer_attempt(task, Outcome::Aborted);
            return core.roll_back_locally(task);
        };
        let Attempt { kind, instance, .. } = *attempt;
        attempt.state = AttemptState::Served;
        if kind == JobKind::Work {
            part.served_by = Some(task);
            part.dismiss_workers();
            if !is_pinned {
                self.move_part(core, claim, instance);
            }
            self.work_done(core, claim);
        } else {
            self.completion_ended(core, claim, kind, true);
        }
    }

    /// An attempt has failed, was refused or stopped, or is lost with its instance.
    pub(super) fn attempt_left(
        &mut self,
        core: &mut Core,
        claim: Claim,
        task: TaskRef,
        is_answered: bool,
    ) {
        let is_pinned = self.plan(claim.0).is_pinned();
        let part = &mut self.ongoing[claim.0].parts[claim.1 as usize];
        if ![part.served_by, part.step.completer].contains(&Some(task)) {
            core.roll_back_locally(task);
        }
        let Some(position) = part.attempts.iter().position(|it| it.task == task) else {
            return;
        };
        let attempt = part.attempts.remove(position);
        let site = part.site;
        part.step.is_uncertain |= attempt.is_working() && !is_answered;
        let rival = part.workers().next().map(|rival| rival.instance);
        let is_unwanted = part.stage == Stage::Waiting
            && !part.is_undoing
            && part.first_waiting(JobKind::Work).is_none();
        if is_answered {
            self.count_message(core, claim, attempt.instance);
        }
        match (attempt.kind, rival) {
            (JobKind::Work, Some(instance)) if !is_pinned => {
                self.move_part(core, claim, instance);
            }
            // If its site is down, the crash of that follows.
            (JobKind::Work, _)
                if (attempt.is_working() || is_unwanted) && self.sites[site].is_up(core) =>
            {
                self.work_failed(core, claim)
            }
            (JobKind::Work, _) => {}
            (kind, _) if attempt.is_working() => self.completion_ended(core, claim, kind, false),
            _ => {}
        }
    }

    /// Answers the attempts of a kind that have not run their handler.
    pub(super) fn answer_waiting(
        &mut self,
        core: &mut Core,
        claim: Claim,
        kind: JobKind,
        outcome: Outcome,
    ) {
        let is_due = |it: &Attempt| it.kind == kind && it.state == AttemptState::Waiting;
        self.answer(core, claim, is_due, outcome);
    }

    /// Answers the attempts of a kind, unless their handler is running. Returns whether a caller waits for one.
    pub(super) fn answer_all(
        &mut self,
        core: &mut Core,
        claim: Claim,
        kind: JobKind,
        outcome: Outcome,
    ) -> bool {
        self.answer(
            core,
            claim,
            |it| it.kind == kind && !it.is_working(),
            outcome,
        )
    }

    /// Answers these attempts, and forgets them. One whose handler is running is answered when that ends.
    pub(super) fn answer(
        &mut self,
        core: &mut Core,
        claim: Claim,
        is_due: impl Fn(&Attempt) -> bool,
        outcome: Outcome,
    ) -> bool {
        let attempts = &mut self.ongoing[claim.0].parts[claim.1 as usize].attempts;
        let due = Few::from_iter(attempts.iter().copied().filter(&is_due));
        attempts.retain(|attempt| !is_due(attempt));
        let mut is_awaited = false;
        for attempt in due {
            if core.answer_attempt(attempt.task, outcome) {
                is_awaited = true;
                self.count_message(core, claim, attempt.instance);
            }
        }
        is_awaited
    }
}
