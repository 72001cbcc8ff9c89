//! TCC in the simulated world: carries out the actions of its state machines.
//!
//! A participant is an instance, with all its parts of the transaction. It holds their keys from the try until
//! it is released, so that other transactions cannot use what is reserved.

use super::Transactions;
use super::disk::{Forced, Record};
use super::events::{Body, JobKind, TimerKind};
use super::machines::{Actions, Asker, Input, Machines, UNIQUE, VALID};
use super::plan::Plan;
use super::transaction::SiteState;
use crate::core::{Core, OrderId};
use crate::facts::TransactionFact;
use clock::{Duration, Instant};
use protocol::tcc::{
    Action, Coordinator, CoordinatorConfig, Ending, Message, Participant, ParticipantConfig,
    Record as LogRecord, Release, TimerId, Wait,
};
use protocol::transaction::{Site, Txn};

/// The state machines of an instance, after this log.
pub(super) fn recover(
    (site, plan): (Site, &Plan),
    now: Instant,
    log: Vec<Record>,
    out: &mut Actions,
) -> Box<dyn Machines> {
    let log = Vec::from_iter(log.into_iter().filter_map(|record| match record {
        Record::Tcc(record) => Some(record),
        _ => None,
    }));
    let config = CoordinatorConfig {
        try_timeout: plan.timeout,
        retry_interval: plan.retry,
    };
    let coordinator = Coordinator::recover(config, now, &log, &mut out.tcc.list).expect(VALID);
    let config = ParticipantConfig {
        reserved_for: plan.reserved_for.unwrap_or(Duration::MAX),
        retry_interval: plan.retry,
    };
    let participant = Participant::recover(config, now, &log, &mut out.tcc.list).expect(VALID);
    out.note(site, Asker::Tcc);
    Box::new((coordinator, participant))
}

impl Machines for (Coordinator, Participant) {
    fn handle(&mut self, now: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let (coordinator, participant) = self;
        let out = &mut all.tcc.list;
        match input {
            Input::Begin(sites) => coordinator.begin(now, txn, &sites, out).expect(UNIQUE),
            Input::Abort => coordinator.abort(now, txn, out),
            Input::Message(from, Body::Tcc(message)) => {
                if message.to_coordinator() {
                    coordinator.on_message(now, from, message, out)
                } else {
                    participant.on_message(now, from, message, out)
                }
            }
            Input::Timer(TimerKind::Tcc(wait)) => match wait {
                Wait::Tries | Wait::Acks => coordinator.on_timer(now, TimerId { txn, wait }, out),
                Wait::Expiry | Wait::Retry => participant.on_timer(now, TimerId { txn, wait }, out),
            },
            Input::Forced(Forced::Tcc(_, token)) => {
                coordinator.on_forced(now, token, out);
                participant.on_forced(now, token, out);
            }
            Input::Done(JobKind::Work, _, ok) => participant.on_tried(now, txn, ok, out),
            Input::Done(JobKind::Confirm, _, ok) => participant.on_confirmed(txn, ok, out),
            Input::Done(JobKind::Undo, _, ok) => participant.on_cancelled(now, txn, ok, out),
            other => unreachable!("{other:?} belongs to another protocol"),
        }
        all.note(site, Asker::Tcc);
    }

    fn forget(&mut self, txn: Txn) {
        self.1.forget(txn);
    }
}

impl Transactions {
    fn tcc_site(&mut self, txn: Txn, site: Site) -> &mut SiteState {
        let state = self.ongoing[txn].site(site);
        state.expect("only participants get tries and decisions")
    }

    /// A forced record is stable.
    pub(super) fn tcc_forced(&mut self, site: Site, record: &LogRecord) {
        self.checkers.tcc.stable(site, record);
        if let LogRecord::Reserved { .. } = record {
            self.tcc_site(record.txn(), site).prepared = true;
        }
    }

    /// Carries out an action of a state machine.
    pub(super) fn apply_tcc_action(&mut self, core: &mut Core, site: Site, action: Action) {
        match action {
            Action::Send(to, message) => {
                let txn = message.txn();
                self.checkers.tcc.sent(site, to, &message);
                match message {
                    Message::Tried { reserved: true, .. } => self.ongoing[txn].voted(core, site),
                    Message::Tried { .. } if !self.tcc_site(txn, site).prepared => {
                        self.close_site(core, txn, site)
                    }
                    _ => {}
                }
                self.send(core, txn, site, to, Body::Tcc(message));
            }
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, (txn, site), TimerKind::Tcc(wait))
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, TimerKind::Tcc(wait))
            }
            Action::Force(record, token) => {
                let number = match record {
                    LogRecord::Confirm { .. } => 7,
                    LogRecord::Reserved { .. } => 8,
                    LogRecord::Confirmed(_) => 9,
                    _ => 10,
                };
                if let LogRecord::Cancelled(txn) = record {
                    // Also if nothing was tried: a tombstone.
                    self.tcc_site(txn, site).open = true;
                }
                let forced = Forced::Tcc(record, token);
                self.force(core, site, (number, site.0), forced);
            }
            Action::Write(record) => {
                self.sites[site]
                    .disk
                    .append(record.txn(), Record::Tcc(record));
            }
            Action::Try(txn) => {
                self.tcc_site(txn, site).open = true;
                self.work_at(core, txn, site);
            }
            Action::Confirm(txn) => self.confirm_or_cancel_site(core, txn, site, JobKind::Confirm),
            Action::Cancel(txn) => self.confirm_or_cancel_site(core, txn, site, JobKind::Undo),
            Action::Released(txn, release) => {
                self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
                let reserved = std::mem::take(&mut self.tcc_site(txn, site).prepared);
                if reserved && release != Release::Confirmed {
                    let transaction = &mut self.ongoing[txn];
                    transaction.report(core, TransactionFact::Compensated);
                    // The others may still commit, if this reservation has only expired.
                    for part in transaction.parts_at(site) {
                        transaction.parts[part as usize].order = OrderId::NONE;
                    }
                }
                self.close_site(core, txn, site);
            }
            Action::Decided(txn, outcome) => {
                self.checkers.tcc.decided(site, txn, outcome);
                self.coordinator_decided(core, txn, outcome);
            }
            Action::Ended(txn, ending) => {
                self.checkers.tcc.ended(txn, ending);
                self.ongoing[txn].progress.ended = true;
                if let Ending::Mixed | Ending::Expired = ending {
                    self.ongoing[txn].report(core, TransactionFact::Anomaly);
                }
            }
        }
    }

    /// A site confirms or cancels its reservation: all its parts at the same time.
    fn confirm_or_cancel_site(&mut self, core: &mut Core, txn: Txn, site: Site, kind: JobKind) {
        self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
        if let Some(since) = self.tcc_site(txn, site).voted.take() {
            self.ongoing[txn].doubt_ends(core, since);
        }
        let mut jobs = self.ongoing[txn].parts_at(site);
        jobs.retain(|part| self.undo_or_confirm(core, (txn, *part), kind));
        let state = self.tcc_site(txn, site);
        (state.open, state.running, state.failed) = (true, jobs.len() as u32, false);
        if jobs.is_empty() {
            self.input(core, txn, site, Input::Done(kind, 0, true));
        }
    }

    /// One part at a site was confirmed or cancelled. After the last one, returns whether all have succeeded.
    pub(super) fn confirm_or_cancel_done(
        &mut self,
        txn: Txn,
        site: Site,
        ok: bool,
    ) -> Option<bool> {
        let state = self.tcc_site(txn, site);
        state.failed |= !ok;
        state.running = state.running.saturating_sub(1);
        (state.running == 0).then_some(!state.failed)
    }
}
