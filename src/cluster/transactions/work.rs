//! The work of participants: locking the keys, running a handler at their instance, and releasing the keys once
//! the outcome is known.

use super::events::TimerKind;
use super::locks::Claim;
use super::machines::Input;
use super::plan::purpose;
use super::transaction::Stage;
use super::{Job, JobKind, Transactions, Txn};
use crate::core::{Core, NewJob};
use crate::facts::TransactionFact;
use crate::span::JobTrigger;
use engine::Keyed;
use model::OnConflict;
use policy::Outcome;
use protocol::transaction::Site;

impl Transactions {
    /// The participants at a site may work, each as soon as its call is there. They must not wait forever for locks: the
    /// vote is no if it takes longer than the time for all votes.
    pub(crate) fn work_at(&mut self, core: &mut Core, txn: Txn, site: Site) {
        self.set_work_timeout(core, txn, site);
        if let Some(state) = self.ongoing[txn].site(site) {
            state.is_working = true;
        }
        for part in self.ongoing[txn].parts_at(site) {
            self.offer_work(core, (txn, part));
        }
    }

    /// Sets the timer for the maximum duration of the work at a site.
    pub(crate) fn set_work_timeout(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let late = core.now + self.plans[self.ongoing[txn].step as usize].timeout;
        self.set_timer(core, late, (txn, site), TimerKind::WorkTimeout);
    }

    /// The work at a site has taken too long.
    pub(crate) fn work_timed_out(&mut self, core: &mut Core, txn: Txn, site: Site) {
        if !self.ongoing[txn].is_saga() {
            return self.input(core, txn, site, Input::Done(JobKind::Work, 0, false));
        }
        for step in self.ongoing[txn].parts_at(site) {
            let part = &self.ongoing[txn].parts[step as usize];
            if matches!(part.stage, Stage::Waiting | Stage::Working) && !part.is_undoing {
                self.release_part(core, (txn, step));
                self.answer_all(core, (txn, step), JobKind::Work, Outcome::Aborted);
            }
        }
    }

    /// The work of a participant begins.
    pub(crate) fn begin_part(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        let transaction = &self.ongoing[txn];
        let part = &transaction.parts[number as usize];
        let plan = &self.plans[transaction.step as usize];
        let locks = &self.locks[plan.parts[number as usize].service as usize];
        let conflict = part.keys.iter().any(|&key| !locks.is_free(key, txn));
        if conflict && plan.on_conflict == OnConflict::Abort {
            self.meet_lock(core, claim);
            return self.lock_failed(core, claim);
        }
        if let Some(timeout) = plan.lock_timeout.filter(|_| conflict) {
            let (late, site) = (core.now + timeout, part.site);
            self.set_timer(core, late, (txn, site), TimerKind::LockTimeout(number));
        }
        self.lock_and_work(core, claim);
    }

    /// A participant locks its keys one after the other, and then works.
    fn lock_and_work(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        let transaction = &mut self.ongoing[txn];
        let participation = self.plans[transaction.step as usize].parts[number as usize];
        let locks = &mut self.locks[participation.service as usize];
        let part = &mut transaction.parts[number as usize];
        while let Some(&key) = part.keys.get(part.held as usize) {
            if !locks.is_free(key, txn) {
                locks.wait(key, claim);
                part.stage = Stage::Waiting;
                self.meet_lock(core, claim);
                return self.wait_for_row(core, claim);
            }
            locks.take(key, txn);
            part.lock_acquired(core.now);
        }
        part.stage = Stage::Working;
        if part.is_undoing {
            self.undo_or_confirm(core, claim, JobKind::Undo);
            return;
        }
        if !core.data.dirty_keys.is_empty() {
            for &key in &part.keys {
                core.check_dirty_key(participation.service, key, Some(txn));
            }
        }
        if !self.serve_next(core, claim, JobKind::Work) {
            self.work_failed(core, claim);
        }
    }

    /// A participant does not get its keys.
    pub(super) fn lock_failed(&mut self, core: &mut Core, claim @ (txn, number): Claim) {
        let part = &mut self.ongoing[txn].parts[number as usize];
        if part.is_undoing {
            self.answer_waiting(core, claim, JobKind::Undo, Outcome::Conflict);
            self.undo_ended(core, txn, number, false);
        } else {
            self.answer_waiting(core, claim, JobKind::Work, Outcome::Conflict);
            self.work_failed(core, claim);
        }
    }

    /// The work of a participant has failed. Its site votes no, unless another attempt may follow.
    pub(super) fn work_failed(&mut self, core: &mut Core, claim: Claim) {
        self.release_part(core, claim);
        if self.participation(claim).policy.is_some() || self.ongoing[claim.0].is_sequential() {
            self.offer_work(core, claim);
        } else {
            self.vote_no(core, claim);
        }
    }

    pub(super) fn vote_no(&mut self, core: &mut Core, (txn, number): Claim) {
        let part = &mut self.ongoing[txn].parts[number as usize];
        part.stage = Stage::Done(false);
        let site = part.site;
        self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
        self.input(core, txn, site, Input::Done(JobKind::Work, number, false));
    }

    /// A participant has done its work. In two-phase commit and TCC, its site votes once all have.
    pub(super) fn work_done(&mut self, core: &mut Core, claim @ (txn, number): Claim) {
        let transaction = &mut self.ongoing[txn];
        let part = &mut transaction.parts[number as usize];
        part.stage = Stage::Done(true);
        let site = part.site;
        let mut here = transaction.parts.iter().filter(|part| part.site == site);
        if transaction.is_saga() {
            self.step_done(core, claim);
        } else if transaction.xa.is_some() {
            self.statement_done(core, claim);
        } else if here.all(|part| part.stage == Stage::Done(true)) {
            self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
            self.input(core, txn, site, Input::Done(JobKind::Work, number, true));
        }
    }

    /// A participant begins a compensation or a confirmation. Returns `false` if it has no endpoint for that.
    ///
    /// If no call waits for it, as when a reservation expires, its site runs the handler as a job.
    pub(super) fn undo_or_confirm(&mut self, core: &mut Core, claim: Claim, kind: JobKind) -> bool {
        let Some(target) = self.participation(claim).target(kind) else {
            return false;
        };
        if !self.serve_next(core, claim, kind) {
            let (txn, part) = claim;
            let transaction = &mut self.ongoing[txn];
            let host = &self.sites[transaction.parts[part as usize].site];
            let epoch = host.epoch;
            // A replica leaves the work to its leader, as it does with a call.
            let leader = core.services[target.service].leader;
            core.run_job(NewJob {
                job: crate::events::Job::Transaction(Job {
                    txn,
                    part,
                    kind,
                    epoch,
                }),
                instance: leader.unwrap_or(host.instance),
                entry: core.program.entries[target.service][target.endpoint],
                key: transaction.next_key(part, kind),
                origin: transaction.completion_origin(part, kind),
                cause: JobTrigger::Transaction {
                    transaction: txn.0,
                    undoes: kind == JobKind::Undo,
                    endpoint: None,
                },
                writes: transaction.writes(part, kind),
            });
        }
        true
    }

    /// Such a job has ended, or is lost. Nothing happens if the transaction no longer waits for it.
    pub(crate) fn job_ended(&mut self, core: &mut Core, job: Job, outcome: Outcome) {
        let transaction = self.ongoing.get(job.txn);
        let site = transaction.map(|transaction| transaction.parts[job.part as usize].site);
        let host = site.map(|site| &self.sites[site]);
        if host.is_some_and(|host| host.epoch == job.epoch && host.is_up(core)) {
            self.completion_ended(core, (job.txn, job.part), job.kind, outcome.is_success());
            self.process(core, job.txn);
        }
    }

    /// The handler of a compensation or a confirmation has ended.
    pub(super) fn completion_ended(
        &mut self,
        core: &mut Core,
        claim: Claim,
        kind: JobKind,
        ok: bool,
    ) {
        let (txn, part) = claim;
        let transaction = &mut self.ongoing[txn];
        let (site, is_saga) = (transaction.parts[part as usize].site, transaction.is_saga());
        let failures = &mut transaction.progress.failures;
        if ok {
            self.most_failures = self.most_failures.max(std::mem::take(failures));
        } else {
            *failures += 1;
            self.answer_waiting(core, claim, kind, Outcome::Aborted);
        }
        if is_saga {
            self.undo_ended(core, txn, part, ok);
        } else if let Some(all) = self.confirm_or_cancel_done(txn, site, ok) {
            self.input(core, txn, site, Input::Done(kind, part, all));
        }
    }

    /// A site has nothing left to do for a transaction.
    pub(super) fn close_site(&mut self, core: &mut Core, txn: Txn, site: Site) {
        if let Some(state) = self.ongoing[txn].site(site) {
            state.open = false;
        }
        self.release_parts(core, txn, site);
    }

    /// All participants at a site release their keys, and do no further work.
    pub(crate) fn release_parts(&mut self, core: &mut Core, txn: Txn, site: Site) {
        if let Some(state) = self.ongoing[txn].site(site) {
            state.is_working = false;
        }
        for part in self.ongoing[txn].parts_at(site) {
            self.release_part(core, (txn, part));
            self.answer_all(core, (txn, part), JobKind::Work, Outcome::Aborted);
        }
    }

    /// A participant releases its keys and its connections, whatever it is doing; what it still does has no effect.
    pub(crate) fn release_part(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        let transaction = &mut self.ongoing[txn];
        let plan = &self.plans[transaction.step as usize];
        let locks = &mut self.locks[plan.parts[number as usize].service as usize];
        let part = &mut transaction.parts[number as usize];
        if let Some(key) = part.awaited() {
            locks.leave(key, claim);
        }
        part.stage = Stage::Released;
        part.dismiss_workers();
        if let Some(attempt) = part.served_by.take() {
            core.release_branch(attempt);
        }
        let held = std::mem::take(&mut part.held) as usize;
        if held == 0 {
            return;
        }
        let (mut granted, mut passed_over) = (Vec::new(), Vec::new());
        for &key in &part.keys[..held] {
            let race = plan
                .options
                .has_row_locks
                .then(|| Keyed::child(transaction.key ^ purpose::RACE, key.into()));
            granted.append(&mut locks.release(key, race));
            if race.is_some() {
                passed_over.extend(locks.waiting_for(key));
            }
        }
        let time = core.now.since(part.held_since);
        transaction.report(core, TransactionFact::Locked(time));
        for claim in passed_over {
            self.wait_for_row(core, claim);
        }
        for claim in granted {
            self.ongoing[claim.0].parts[claim.1 as usize].lock_acquired(core.now);
            self.lock_and_work(core, claim);
        }
    }
}
