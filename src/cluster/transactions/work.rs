//! The work of participants: locking the keys, running a handler at their instance, and releasing the keys once
//! the outcome is known.

use super::events::Reason;
use super::locks::Claim;
use super::plan::purpose;
use super::transaction::{Agreement, Stage};
use super::{Job, JobKind, Transactions, Txn};
use crate::core::Core;
use crate::core::id::InstanceId;
use crate::core::job::{NewJob, Writes};
use crate::facts::TransactionFact;
use crate::span::Cause;
use engine::Keyed;
use model::OnConflict;
use policy::Outcome;
use protocol::two_phase_commit::Vote;

impl Transactions {
    /// The work of all participants at a site begins. It must not wait forever for locks: the vote is no if it
    /// takes longer than the time for all votes.
    pub(crate) fn work_at(&mut self, core: &mut Core, txn: Txn, site: InstanceId) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let parts: Vec<u32> = transaction.parts_at(site).collect();
        self.work_until_late(core, txn, site);
        for part in parts {
            self.begin_part(core, (txn, part));
            let transaction = self.ongoing.get(txn);
            let stage = transaction.map(|transaction| transaction.parts[part as usize].stage);
            if stage == Some(Stage::Done(false)) {
                // A single no is enough: the others need not begin.
                return;
            }
        }
    }

    /// Sets the timer for the maximum duration of the work at a site.
    pub(crate) fn work_until_late(&mut self, core: &mut Core, txn: Txn, site: InstanceId) {
        if let Some(transaction) = self.ongoing.get(txn) {
            let late = core.now + self.plans[transaction.step as usize].timeout;
            self.set_timer(core, late, txn, site, Reason::Work);
        }
    }

    /// The work at a site has taken too long.
    pub(crate) fn work_late(&mut self, core: &mut Core, txn: Txn, site: InstanceId) {
        match self
            .ongoing
            .get(txn)
            .map(|transaction| &transaction.agreement)
        {
            Some(Agreement::TwoPhase(_)) => self.vote(core, txn, site, Vote::No),
            Some(Agreement::Saga(_)) => self.step_late(core, txn, site),
            Some(Agreement::Tcc(_)) => self.site_tried(core, txn, site, false),
            None => {}
        }
    }

    /// The work of a participant begins.
    pub(crate) fn begin_part(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let part = &transaction.parts[number as usize];
        let plan = &self.plans[transaction.step as usize];
        let locks = &self.locks[plan.parts[number as usize].service as usize];
        let conflict = part.keys.iter().any(|&key| !locks.is_free(key, txn));
        if conflict && plan.on_conflict == OnConflict::Abort {
            self.part_done(core, claim, false);
            return;
        }
        self.lock_on(core, claim);
    }

    /// A participant locks its keys one after the other, and then works.
    fn lock_on(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let place = self.plans[transaction.step as usize].parts[number as usize];
        let locks = &mut self.locks[place.service as usize];
        let part = &mut transaction.parts[number as usize];
        while let Some(&key) = part.keys.get(part.held as usize) {
            if !locks.is_free(key, txn) {
                locks.wait(key, claim);
                part.stage = Stage::Waiting;
                return;
            }
            locks.take(key, txn);
            part.has_key(core.now);
        }
        part.stage = Stage::Working;
        if !core.marks.is_empty() {
            for &key in &part.keys {
                core.touch_marked(place.service, key, Some(txn));
            }
        }
        let key = Keyed::child(transaction.key ^ purpose::WORK, number.into());
        self.run_job(core, claim, JobKind::Work, place.entry, key);
    }

    /// A participant runs the handler that begins at operation `entry`.
    pub(crate) fn run_job(
        &self,
        core: &mut Core,
        (txn, part): Claim,
        kind: JobKind,
        entry: u32,
        key: u64,
    ) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let undoes = kind == JobKind::Undo;
        core.run_job(NewJob {
            job: crate::events::Job::Transaction(Job { txn, part, kind }),
            instance: transaction.parts[part as usize].instance,
            entry,
            key,
            origin: transaction.origin,
            cause: Cause::Transaction {
                transaction: txn.0,
                undoes,
                endpoint: None,
            },
            writes: match undoes {
                true => Writes::Undo(txn),
                false => Writes::Within(txn, part),
            },
        });
    }

    /// The work of a participant has ended.
    pub(crate) fn job_ended(&mut self, core: &mut Core, job: Job, outcome: Outcome) {
        let claim = (job.txn, job.part);
        if job.kind != JobKind::Work {
            self.undone_or_confirmed(core, claim, job.kind, outcome.is_success());
            self.settle(core, job.txn);
            return;
        }
        // Nothing happens if the transaction or the instance no longer waits for it.
        let transaction = self.ongoing.get(job.txn);
        let stage = transaction.map(|transaction| transaction.parts[job.part as usize].stage);
        if stage == Some(Stage::Working) {
            self.part_done(core, claim, outcome.is_success());
            self.settle(core, job.txn);
        }
    }

    /// A compensation or confirmation is done, or could not be.
    fn undone_or_confirmed(
        &mut self,
        core: &mut Core,
        (txn, part): Claim,
        kind: JobKind,
        well: bool,
    ) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let site = transaction.parts[part as usize].instance;
        match transaction.agreement {
            Agreement::TwoPhase(_) => {}
            Agreement::Saga(_) => self.step_undone(txn, part, site, well),
            Agreement::Tcc(_) => self.site_settled(core, (txn, site), kind, well),
        }
    }

    /// A participant has done its work, or cannot do it.
    fn part_done(&mut self, core: &mut Core, (txn, number): Claim, well: bool) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let part = &mut transaction.parts[number as usize];
        part.stage = Stage::Done(well);
        let site = part.instance;
        match transaction.agreement {
            Agreement::TwoPhase(_) | Agreement::Tcc(_) => self.site_worked(core, txn, site, well),
            Agreement::Saga(_) => self.step_worked(core, txn, number, site, well),
        }
    }

    /// A participant at a site has done its work, or cannot. The site votes once all have, or one cannot.
    pub(crate) fn site_worked(&mut self, core: &mut Core, txn: Txn, site: InstanceId, well: bool) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let mut here = transaction
            .parts
            .iter()
            .filter(|part| part.instance == site);
        let all = here.all(|part| part.stage == Stage::Done(true));
        if well && !all {
            return;
        }
        match transaction.agreement {
            Agreement::Tcc(_) => self.site_tried(core, txn, site, well),
            _ => self.vote(core, txn, site, if well { Vote::Yes } else { Vote::No }),
        }
    }

    /// All participants at a site release their keys.
    pub(crate) fn release_parts(&mut self, core: &mut Core, txn: Txn, site: InstanceId) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let parts: Vec<u32> = transaction.parts_at(site).collect();
        for part in parts {
            self.release_part(core, (txn, part));
        }
    }

    /// A participant releases its keys, whatever it is doing; what it still does has no effect.
    pub(crate) fn release_part(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let place = self.plans[transaction.step as usize].parts[number as usize];
        let locks = &mut self.locks[place.service as usize];
        let part = &mut transaction.parts[number as usize];
        if let Some(key) = part.awaited() {
            locks.leave(key, claim);
        }
        part.stage = Stage::Over;
        let held = std::mem::take(&mut part.held) as usize;
        if held == 0 {
            return;
        }
        let granted: Vec<_> = part.keys[..held]
            .iter()
            .flat_map(|&key| locks.release(key))
            .collect();
        let time = core.now.since(part.held_since);
        let fact = TransactionFact::Locked(time);
        core.observer
            .transaction(transaction.step as usize, transaction.started, fact);
        for claim in granted {
            self.granted(core, claim);
        }
    }

    /// A participant has got the key that it was waiting for.
    fn granted(&mut self, core: &mut Core, claim: Claim) {
        let (txn, number) = claim;
        if let Some(transaction) = self.ongoing.get_mut(txn) {
            transaction.parts[number as usize].has_key(core.now);
            self.lock_on(core, claim);
        }
    }
}
