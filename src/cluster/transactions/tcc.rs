//! TCC in the simulated world: carries out the actions of its state machines.
//!
//! The protocol knows each participant by its number. It holds its keys from the try until it is released, so that other
//! transactions cannot use what is reserved.

use super::Transactions;
use super::calls::answer;
use super::disk::{Forced, Record};
use super::events::{Body, JobKind, TimerKind};
use super::locks::Claim;
use super::machines::{Actions, Asker, Input, Machines, UNIQUE, VALID};
use super::plan::Plan;
use super::transaction::{NOWHERE, SiteState};
use crate::core::Core;
use crate::facts::TransactionFact;
use clock::{Duration, Instant};
use protocol::tcc::{
    Action, Coordinator, CoordinatorConfig, Ending, Message, Participant, ParticipantConfig,
    Record as LogRecord, Release, TimerId, Wait,
};
use protocol::transaction::{Site, Txn};

/// The coordinator of an instance, after this log.
pub(super) fn recover(
    (site, plan): (Site, &Plan),
    now: Instant,
    log: Vec<Record>,
    out: &mut Actions,
) -> Box<dyn Machines> {
    let config = CoordinatorConfig {
        try_timeout: plan.timeout,
        retry_interval: plan.retry,
    };
    let coordinator = Coordinator::recover(config, now, records(&log), &mut out.tcc.list);
    out.note(site, Asker::Tcc);
    Box::new(coordinator.expect(VALID))
}

/// The state machine of the participant with this number, after these records.
pub(super) fn participant(
    (number, plan): (u32, &Plan),
    now: Instant,
    log: &[Record],
    out: &mut Actions,
) -> Box<dyn Machines> {
    let config = ParticipantConfig {
        reserved_for: match plan.protocol {
            model::TransactionProtocol::Tcc { reserved_for, .. } => reserved_for,
            _ => Duration::MAX,
        },
        retry_interval: plan.retry,
    };
    let participant = Participant::recover(config, now, records(log), &mut out.tcc.list);
    out.note(Site(number), Asker::Tcc);
    Box::new(participant.expect(VALID))
}

fn records(log: &[Record]) -> impl Iterator<Item = &LogRecord> {
    log.iter().filter_map(|record| match record {
        Record::Tcc(record) => Some(record),
        _ => None,
    })
}

/// What the call for the work of a participant asks.
pub(super) fn request((txn, part): Claim) -> Body {
    Body::Tcc(part, Message::Try(txn))
}

/// What its outcome tells the coordinator.
pub(super) fn reply((txn, part): Claim, reserved: bool) -> Body {
    Body::Tcc(part, Message::Tried { txn, reserved })
}

impl Machines for Coordinator {
    fn handle(&mut self, now: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let out = &mut all.tcc.list;
        match input {
            Input::Begin(sites) => self.begin(now, txn, &sites, out).expect(UNIQUE),
            Input::Abort => self.abort(now, txn, out),
            Input::Message(_, Body::Tcc(part, message)) => {
                self.on_message(now, Site(part), message, out)
            }
            Input::Timer(TimerKind::Tcc(wait)) => self.on_timer(now, TimerId { txn, wait }, out),
            Input::Forced(Forced::Tcc(_, token, _)) => self.on_forced(now, token, out),
            other => unreachable!("{other:?} is not for a coordinator of TCC"),
        }
        all.note(site, Asker::Tcc);
    }
}

impl Machines for Participant {
    fn handle(&mut self, now: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let out = &mut all.tcc.list;
        match input {
            Input::Message(from, Body::Tcc(_, message)) => self.on_message(now, from, message, out),
            Input::Timer(TimerKind::Reservation(_, wait)) => {
                self.on_timer(now, TimerId { txn, wait }, out)
            }
            Input::Forced(Forced::Tcc(_, token, _)) => self.on_forced(now, token, out),
            Input::Done(JobKind::Work, _, ok) => self.on_tried(now, txn, ok, out),
            Input::Done(JobKind::Confirm, _, ok) => self.on_confirmed(txn, ok, out),
            Input::Done(JobKind::Undo, _, ok) => self.on_cancelled(now, txn, ok, out),
            other => unreachable!("{other:?} is not for a participant of TCC"),
        }
        all.note(site, Asker::Tcc);
    }
}

/// The site and the kind of a timer. A reservation expires whatever happens to the instance that has made it.
fn timer(site: Site, wait: Wait) -> (Site, TimerKind) {
    match wait {
        Wait::Tries | Wait::Acks => (site, TimerKind::Tcc(wait)),
        Wait::Expiry | Wait::Retry => (NOWHERE, TimerKind::Reservation(site.0, wait)),
    }
}

impl Transactions {
    fn tcc_site(&mut self, txn: Txn, site: Site) -> &mut SiteState {
        let state = self.ongoing[txn].site(site);
        state.expect("only participants get tries and decisions")
    }

    /// A forced record is stable.
    pub(super) fn tcc_forced(&mut self, core: &mut Core, site: Site, record: &LogRecord) {
        self.checkers.tcc.stable(site, record);
        if let LogRecord::Reserved { txn, .. } = *record {
            self.tcc_site(txn, site).open = true;
            self.ongoing[txn].voted(core, site);
            self.commit_work(core, (txn, site.0));
        }
    }

    /// Carries out an action of the coordinator at a site, or of the participant with that number.
    pub(super) fn apply_tcc_action(&mut self, core: &mut Core, site: Site, action: Action) {
        match action {
            Action::Send(to, message) => {
                self.checkers.tcc.sent(site, to, &message);
                let part = if message.to_coordinator() { site } else { to };
                self.tcc_send(core, (message.txn(), part.0), message);
            }
            Action::SetTimer(TimerId { txn, wait }, at) => {
                let (site, kind) = timer(site, wait);
                self.set_timer(core, at, (txn, site), kind)
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                let (site, kind) = timer(site, wait);
                self.cancel_timer(core, txn, site, kind)
            }
            Action::Force(record @ LogRecord::Confirm { .. }, token) => {
                self.force(
                    core,
                    site,
                    (7, self.sites[site].number),
                    Forced::Tcc(record, token, None),
                );
            }
            Action::Force(record, token) => {
                let kind = match record {
                    LogRecord::Reserved { .. } => 8,
                    LogRecord::Confirmed(_) => 9,
                    _ => 10,
                };
                let claim = (record.txn(), site.0);
                self.force_step(core, claim, kind, Forced::Tcc(record, token, Some(site.0)));
            }
            Action::Write(record @ LogRecord::Expired(txn)) => {
                self.step_mut((txn, site.0)).log.push(Record::Tcc(record));
            }
            Action::Write(record) => {
                self.sites[site]
                    .disk
                    .append(record.txn(), Record::Tcc(record));
            }
            Action::Try(txn) => {
                self.step_input(
                    core,
                    (txn, site.0),
                    Input::Done(JobKind::Work, site.0, true),
                );
            }
            Action::Confirm(txn) => self.end_reservation(core, (txn, site.0), JobKind::Confirm),
            Action::Cancel(txn) => self.end_reservation(core, (txn, site.0), JobKind::Undo),
            Action::Released(txn, release) => {
                self.tcc_site(txn, site).open = false;
                let kind = match release {
                    Release::Confirmed => JobKind::Confirm,
                    Release::Cancelled | Release::Expired => JobKind::Undo,
                };
                self.close_step(core, (txn, site.0), kind);
                self.offer_completion(core, (txn, site.0));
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

    fn tcc_send(&mut self, core: &mut Core, claim: Claim, message: Message) {
        use JobKind::{Confirm, Undo, Work};
        let body = Body::Tcc(claim.1, message);
        match message {
            Message::Try(_) => self.call(core, claim, Work),
            Message::Tried { reserved, .. } => {
                _ = self.answer_all(core, claim, Work, answer(reserved))
            }
            Message::Confirm(_) => self.ask_to_complete(core, claim, Confirm, body),
            Message::Confirmed(_) => self.reply(core, claim, (Confirm, true), body),
            Message::Refused(_) => self.reply(core, claim, (Confirm, false), body),
            Message::Cancel(_) => self.ask_to_complete(core, claim, Undo, body),
            Message::Cancelled(_) => self.reply(core, claim, (Undo, true), body),
        }
    }

    /// A participant begins to confirm or to cancel its reservation.
    fn end_reservation(&mut self, core: &mut Core, claim @ (txn, part): Claim, kind: JobKind) {
        if let Some(since) = self.tcc_site(txn, Site(part)).voted.take() {
            self.ongoing[txn].doubt_ends(core, since);
        }
        self.undo_or_confirm(core, claim, kind);
    }
}
