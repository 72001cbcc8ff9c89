//! XA: two-phase commit as an application drives it over its database connections, one statement at a time.
//!
//! The handler works at each participant before the coordinator begins. The state machines are those of `two_phase`;
//! their *Prepare* and *Commit* messages are sent in turn, and the handler continues after the last commit.

use super::Transactions;
use super::events::{Body, JobKind, TimerKind};
use super::locks::Claim;
use super::machines::Input;
use super::transaction::{Few, SiteState, Stage, Transaction};
use crate::core::Core;
use clock::{Duration, Instant};
use protocol::transaction::{Outcome, Site, Txn};
use protocol::two_phase_commit::{Message, Vote};
use std::collections::VecDeque;

/// The statements of a transaction.
#[derive(Debug, Default)]
pub(super) struct Statements {
    /// The site whose answer the handler waits for.
    awaited: Option<Site>,
    queued: VecDeque<(Site, Message)>,
    /// The participants that were asked to work, each with every site that was asked.
    asked: Few<(u32, Site)>,
}

impl Statements {
    pub(super) fn sent(&mut self, part: u32, site: Site) {
        if !self.asked.contains(&(part, site)) {
            self.asked.push((part, site));
        }
    }
}

impl Transaction {
    pub(super) fn awaited(&self) -> Option<Site> {
        self.xa.as_ref()?.awaited
    }

    /// The handler sends no further statement.
    pub(super) fn drop_statements(&mut self) {
        if let Some(statements) = &mut self.xa {
            statements.awaited = None;
            statements.queued.clear();
        }
    }

    fn statements(&mut self) -> &mut Statements {
        self.xa.as_mut().expect("the protocol is XA")
    }
}

impl Transactions {
    /// The handler calls a participant, or begins to commit after the last one.
    pub(super) fn request_work(&mut self, core: &mut Core, txn: Txn, part: u32) {
        let transaction = &self.ongoing[txn];
        if transaction.progress.begun {
            return;
        }
        let handler = transaction.handler;
        if part as usize == transaction.parts.len() {
            self.cancel_timer(core, txn, handler, TimerKind::StatementTimeout);
            self.cancel_timer(core, txn, handler, TimerKind::RetransmitCalls);
            return self.on_begin(core, txn);
        }
        let late = core.now + self.plan(txn).timeout;
        self.set_timer(core, late, (txn, handler), TimerKind::StatementTimeout);
        self.call(core, (txn, part), JobKind::Work);
    }

    /// A participant has done its work, with which its site joins the transaction.
    pub(super) fn statement_done(&mut self, core: &mut Core, claim @ (txn, part): Claim) {
        let transaction = &mut self.ongoing[txn];
        let site = transaction.parts[part as usize].site;
        match transaction.site(site) {
            Some(state) if state.open => {}
            Some(_) => {
                // The site has lost its earlier work.
                return self.abort_work(core, claim);
            }
            None => {
                transaction.sites.push((site, SiteState::default()));
                self.checkers.two_phase.begun(txn, &[site]);
                self.enlist(core, txn, site);
            }
        }
        self.answer_all(core, claim, JobKind::Work, policy::Outcome::Success);
    }

    /// The coordinator cancels the statement for which it has no answer, or its connections close.
    pub(super) fn cancel_statements(&mut self, core: &mut Core, txn: Txn) {
        let from = self.ongoing[txn].coordinator;
        for (part, to) in std::mem::take(&mut self.ongoing[txn].statements().asked) {
            if !self.ongoing[txn].parts[part as usize].work.has_succeeded {
                self.ongoing[txn].progress.cancels += 1;
                self.hang_up(core, (from, to), txn, Body::Cancel(part));
            }
        }
    }

    /// A site rolls back what it does, or has done, for a statement that is cancelled.
    pub(super) fn statement_cancelled(
        &mut self,
        core: &mut Core,
        claim @ (txn, number): Claim,
        site: Site,
    ) {
        let transaction = &mut self.ongoing[txn];
        transaction.progress.cancels -= 1;
        let part = &mut transaction.parts[number as usize];
        part.step.is_cancelled = true;
        if matches!(part.stage, Stage::Waiting | Stage::Working) {
            self.abort_work(core, claim);
        }
        let is_open = |state: &mut SiteState| state.open && !state.prepared;
        if self.ongoing[txn].site(site).is_some_and(is_open) && self.sites[site].is_up(core) {
            self.input(core, txn, site, Input::Done(JobKind::Work, 0, false));
        }
    }

    /// The connection to a site has failed. After the decision to commit, that site is left to recovery.
    pub(super) fn statement_failed(&mut self, core: &mut Core, txn: Txn, site: Site) {
        match self.ongoing[txn].progress.outcome {
            None => self.roll_back(core, txn),
            Some(_) => self.end_turn(core, txn, site),
        }
    }

    pub(super) fn roll_back(&mut self, core: &mut Core, txn: Txn) {
        let site = self.ongoing[txn].coordinator;
        if !std::mem::replace(&mut self.ongoing[txn].progress.begun, true) {
            self.input(
                core,
                txn,
                site,
                Input::Open(self.ongoing[txn].participants()),
            );
        }
        self.input(core, txn, site, Input::Abort);
    }

    /// Whether a message of a state machine is not sent now: it waits for its turn, or is left to the recovery job.
    pub(super) fn holds_back(&mut self, txn: Txn, to: Site, message: &Message) -> bool {
        let has_job = self.plan(txn).recovery().is_some();
        let transaction = &mut self.ongoing[txn];
        match message {
            Message::Inquiry { .. } => return has_job,
            Message::Prepare { .. } => {}
            Message::Decision {
                outcome: Outcome::Commit,
                ..
            } => {
                let is_over = transaction.concluded;
                let state = transaction.site(to).expect("only participants commit");
                if std::mem::replace(&mut state.has_commit, true) || is_over {
                    let is_left_to_job = has_job && is_over && !state.decided;
                    let mut queued = transaction.statements().queued.iter();
                    return is_left_to_job || queued.any(|(site, _)| *site == to);
                }
            }
            _ => return false,
        }
        let statements = transaction.statements();
        let must_wait = *statements.awaited.get_or_insert(to) != to;
        if must_wait {
            statements.queued.push_back((to, message.clone()));
        }
        must_wait
    }

    /// A message has arrived, which may answer a statement.
    pub(super) fn statement_answered(&mut self, core: &mut Core, from: Site, message: &Message) {
        match *message {
            Message::Vote {
                txn,
                vote: Vote::Yes,
            } if self.ongoing[txn].progress.outcome.is_none() => {
                self.end_turn(core, txn, from);
            }
            Message::Ack { txn } => {
                // The recovery job may have committed it before its turn.
                self.ongoing[txn]
                    .statements()
                    .queued
                    .retain(|(site, _)| *site != from);
                self.end_turn(core, txn, from);
            }
            _ => {}
        }
    }

    /// Sends the next statement, if the handler has waited for this site.
    fn end_turn(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let transaction = &mut self.ongoing[txn];
        let (coordinator, outcome) = (transaction.coordinator, transaction.progress.outcome);
        let statements = transaction.statements();
        if statements
            .awaited
            .take_if(|awaited| *awaited == site)
            .is_none()
        {
            return;
        }
        if let Some((to, message)) = statements.queued.pop_front() {
            statements.awaited = Some(to);
            self.two_phase_send(core, coordinator, to, message);
        } else if let Some(outcome) = outcome {
            self.conclude(core, txn, outcome);
        }
    }

    /// Waits for the next run of the recovery job that finds the transaction at a site old enough.
    pub(super) fn await_recovery(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let Some(job) = self.plan(txn).recovery() else {
            return;
        };
        let voted = self.ongoing[txn].site(site).and_then(|state| state.voted);
        let due = core.now.max(voted.unwrap_or(core.now) + job.older_than);
        let since_first_run = (due + job.every.mul_f64(self.recovery_phase)).since(Instant::ZERO);
        let since_last_run =
            Duration::from_nanos(since_first_run.as_nanos() % job.every.as_nanos());
        self.set_timer(
            core,
            due + job.every.saturating_sub(since_last_run),
            (txn, site),
            TimerKind::Recovery,
        );
    }

    /// The recovery job ends a transaction at a site as the log says, unless a live coordinator is still deciding.
    pub(super) fn run_recovery(&mut self, core: &mut Core, txn: Txn, site: Site) {
        let transaction = &self.ongoing[txn];
        let Some(outcome) = transaction.progress.outcome else {
            return self.await_recovery(core, txn, site);
        };
        let decision = Body::TwoPhase(Message::Decision { txn, outcome }, None);
        self.input(
            core,
            txn,
            site,
            Input::Message(transaction.coordinator, decision),
        );
    }
}
