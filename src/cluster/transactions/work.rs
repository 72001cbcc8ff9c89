//! The work of participants: locking the keys, running a handler at their instance, and releasing the keys once
//! the outcome is known.

use super::events::{JobKind, TimerKind};
use super::locks::Claim;
use super::machines::Input;
use super::plan::purpose;
use super::transaction::Stage;
use super::{Transactions, Txn};
use crate::core::Core;
use crate::facts::TransactionFact;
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

    /// The work at a site has taken too long. A step then stops waiting for locks, but nothing stops its handler.
    pub(crate) fn work_timed_out(&mut self, core: &mut Core, txn: Txn, site: Site) {
        if self.ongoing[txn].is_two_phase() {
            return self.input(core, txn, site, Input::Done(JobKind::Work, 0, false));
        }
        for step in self.ongoing[txn].parts_at(site) {
            let part = &self.ongoing[txn].parts[step as usize];
            if part.stage == Stage::Waiting && !part.is_undoing {
                self.abort_work(core, (txn, step));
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
            self.completion_failed(core, claim, JobKind::Undo);
        } else {
            self.answer_waiting(core, claim, JobKind::Work, Outcome::Conflict);
            self.work_failed(core, claim);
        }
    }

    /// The work of a participant has failed. Its site votes no, unless another attempt may follow.
    pub(super) fn work_failed(&mut self, core: &mut Core, claim: Claim) {
        self.release_part(core, claim);
        if self.participation(claim).policy.is_some() || !self.plan(claim.0).is_pinned() {
            self.offer_work(core, claim);
            self.offer_completion(core, claim);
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

    /// A participant has done its work. In two-phase commit, its site votes once all have.
    pub(super) fn work_done(&mut self, core: &mut Core, claim @ (txn, number): Claim) {
        let transaction = &mut self.ongoing[txn];
        let part = &mut transaction.parts[number as usize];
        part.stage = Stage::Done(true);
        let site = part.site;
        let mut here = transaction.parts.iter().filter(|part| part.site == site);
        if !transaction.is_two_phase() {
            self.step_done(core, claim);
        } else if transaction.xa.is_some() {
            self.statement_done(core, claim);
        } else if here.all(|part| part.stage == Stage::Done(true)) {
            self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
            self.input(core, txn, site, Input::Done(JobKind::Work, number, true));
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
            self.abort_work(core, (txn, part));
        }
    }

    /// A participant is released, and the attempts that wait for its work fail.
    pub(super) fn abort_work(&mut self, core: &mut Core, claim: Claim) {
        self.release_part(core, claim);
        self.answer_all(core, claim, JobKind::Work, Outcome::Aborted);
    }

    /// A participant releases its keys and its connections, whatever it is doing. What it has not committed rolls back.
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
            core.roll_back_locally(attempt);
        }
        let held = std::mem::take(&mut part.held) as usize;
        if held == 0 {
            return;
        }
        let (mut granted, mut passed_over) = (Vec::new(), Vec::new());
        for &key in &part.keys[..held] {
            let race = plan
                .has_row_locks()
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
