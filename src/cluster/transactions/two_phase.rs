//! Two-phase commit in the simulated world: carries out the actions of its state machines.
//!
//! A site has both roles. Except in XA, *Prepare* carries the work, so a site takes part from its arrival on.
//! If the coordinator is at another instance and the handler's own instance takes part, that works first, and
//! its unsolicited vote starts the protocol.

use super::Transactions;
use super::disk::{Forced, Record};
use super::events::{Body, JobKind, TimerKind};
use super::machines::{Actions, Asker, Input, Machines, Role, UNIQUE, VALID};
use super::plan::Plan;
use crate::core::Core;
use clock::{Duration, Instant};
use protocol::transaction::{Outcome, Site, Txn};
use protocol::two_phase_commit::{
    Action, Coordinator, CoordinatorConfig, Message, Participant, ParticipantConfig,
    Record as LogRecord, TimerId, Vote, Wait,
};

/// The state machines of an instance after this log, and the transactions about which it is in doubt.
pub(super) fn recover(
    (site, plan): (Site, &Plan),
    now: Instant,
    log: Vec<Record>,
    out: &mut Actions,
) -> (Box<dyn Machines>, Vec<Txn>) {
    let log = Vec::from_iter(log.into_iter().filter_map(|record| match record {
        Record::TwoPhase(record) => Some(record),
        _ => None,
    }));
    let config = CoordinatorConfig {
        vote_timeout: plan.timeout,
        resend_interval: plan.retry,
    };
    let coordinator =
        Coordinator::recover(config, now, &log, &mut out.coordinator.list).expect(VALID);
    // A database never ends a session that is idle in a transaction.
    let work_timeout = if plan.is_xa() {
        Duration::MAX
    } else {
        plan.timeout
    };
    let config = ParticipantConfig {
        work_timeout,
        inquiry_interval: plan.retry,
        cooperative: plan.protocol
            == model::TransactionProtocol::TwoPhaseCommit { cooperative: true },
    };
    let participant =
        Participant::recover(site, config, now, &log, &mut out.participant.list).expect(VALID);
    note(site, out);
    let in_doubt = participant.in_doubt().collect();
    (Box::new((coordinator, participant)), in_doubt)
}

/// The new actions of coordinator and participant are those of a site.
#[inline(always)]
fn note(site: Site, all: &mut Actions) {
    all.note(site, Asker::TwoPhase(Role::Coordinator));
    all.note(site, Asker::TwoPhase(Role::Participant));
}

impl Machines for (Coordinator, Participant) {
    fn handle(&mut self, now: Instant, (txn, site): (Txn, Site), input: Input, all: &mut Actions) {
        let (coordinator, participant) = self;
        let (of_coordinator, out) = (&mut all.coordinator.list, &mut all.participant.list);
        let timer = |wait| TimerId { txn, wait };
        match input {
            Input::Begin(sites) => {
                (coordinator.begin(now, txn, &sites, of_coordinator)).expect(UNIQUE)
            }
            Input::Open(sites) => {
                (coordinator.open(txn, &sites, Instant::NEVER, of_coordinator)).expect(UNIQUE)
            }
            Input::Abort => coordinator.abort(txn, of_coordinator),
            Input::Enlist(under) => participant.enlist(now, txn, under, out).expect(UNIQUE),
            Input::Message(from, Body::TwoPhase(message, _)) => {
                if message.to_coordinator() {
                    coordinator.on_message(now, from, message, of_coordinator)
                } else {
                    participant.on_message(now, from, message, out)
                }
            }
            Input::Timer(TimerKind::TwoPhase(wait)) => match wait {
                Wait::Votes | Wait::Acks => coordinator.on_timer(now, timer(wait), of_coordinator),
                Wait::Prepare | Wait::Outcome => participant.on_timer(now, timer(wait), out),
            },
            Input::Forced(Forced::TwoPhase(record, token)) => match record {
                LogRecord::Commit { .. } => coordinator.on_forced(now, token, of_coordinator),
                _ => participant.on_forced(now, token, out),
            },
            Input::Done(.., true) => participant.on_prepare_decided(now, txn, Vote::Yes, out),
            Input::Done(.., false) => participant.on_prepare_decided(now, txn, Vote::No, out),
            other => unreachable!("{other:?} belongs to another protocol"),
        }
        note(site, all);
    }

    fn forget(&mut self, txn: Txn) {
        self.1.forget(txn);
    }
}

impl Transactions {
    /// A site joins a transaction, unless it has done so.
    pub(super) fn enlist(&mut self, core: &Core, txn: Txn, site: Site) {
        let coordinator = self.ongoing[txn].coordinator;
        if let Some(state) = self.ongoing[txn].site(site).filter(|state| !state.enlisted) {
            (state.enlisted, state.open) = (true, true);
            self.input(core, txn, site, Input::Enlist(coordinator));
        }
    }

    /// A message may be the first that its site hears of the transaction.
    pub(super) fn before_message(
        &mut self,
        core: &mut Core,
        (from, to): (Site, Site),
        message: &Message,
    ) {
        let txn = message.txn();
        if self.ongoing[txn].xa.is_some() {
            self.statement_answered(core, from, message);
        }
        let progress = &mut self.ongoing[txn].progress;
        match message {
            Message::Prepare { .. } => self.enlist(core, txn, to),
            _ if !message.to_coordinator() || std::mem::replace(&mut progress.begun, true) => {}
            Message::Vote { .. } => {
                self.input(core, txn, to, Input::Open(self.ongoing[txn].participants()))
            }
            // It answers an inquiry about an unknown transaction with abort, which is then final.
            _ => (progress.outcome, progress.ended) = (Some(Outcome::Abort), true),
        }
    }

    /// A forced record is stable.
    pub(super) fn two_phase_forced(&mut self, site: Site, record: &LogRecord) {
        self.checkers.two_phase.forced(site, record);
        if let Some(state) = self.ongoing[record.txn()].site(site) {
            state.prepared |= matches!(record, LogRecord::Prepared { .. });
        }
    }

    /// Carries out an action of a state machine.
    pub(super) fn apply_two_phase_action(
        &mut self,
        core: &mut Core,
        by: (Site, Role),
        action: Action,
    ) {
        let (site, role) = by;
        match action {
            Action::Send(to, message) => {
                let txn = message.txn();
                let transaction = &mut self.ongoing[txn];
                // A site that does not know the transaction needs no decision.
                let is_needless = role == Role::Coordinator
                    && !transaction.progress.asked
                    && matches!(message, Message::Decision { .. })
                    && transaction.site(to).is_none_or(|state| !state.enlisted);
                if !(is_needless || transaction.xa.is_some() && self.holds_back(txn, to, &message))
                {
                    self.two_phase_send(core, site, to, message);
                }
            }
            Action::SetTimer(
                TimerId {
                    txn,
                    wait: Wait::Outcome,
                },
                _,
            ) if self.plan(txn).recovery().is_some() => self.await_recovery(core, txn, site),
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, (txn, site), TimerKind::TwoPhase(wait))
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, TimerKind::TwoPhase(wait))
            }
            Action::Force(record, token) => {
                let number = match record {
                    LogRecord::Commit { .. } => 0,
                    LogRecord::Prepared { .. } => 1,
                    _ => 2,
                };
                let forced = Forced::TwoPhase(record, token);
                self.force(core, site, (number, self.sites[site].number), forced);
            }
            Action::Write(record) => {
                let is_last = matches!(record, LogRecord::End { .. } | LogRecord::Abort { .. });
                self.ongoing[record.txn()].progress.ended |= is_last;
                self.sites[site]
                    .disk
                    .append(record.txn(), Record::TwoPhase(record));
            }
            Action::Prepare(txn) if self.ongoing[txn].xa.is_some() => {
                self.input(core, txn, site, Input::Done(JobKind::Work, 0, true))
            }
            Action::Prepare(txn) => self.work_at(core, txn, site),
            Action::Decided(txn, outcome) => {
                self.checkers.two_phase.decided(site, txn, outcome);
                match role {
                    Role::Coordinator => self.coordinator_decided(core, txn, outcome),
                    Role::Participant => self.site_decided(core, txn, site, outcome),
                }
            }
            // No participant here votes that it has only read.
            Action::Released(_) => {}
        }
    }

    #[inline(always)]
    pub(super) fn two_phase_send(
        &mut self,
        core: &mut Core,
        from: Site,
        to: Site,
        message: Message,
    ) {
        let (txn, checker) = (message.txn(), &mut self.checkers.two_phase);
        let transaction = &mut self.ongoing[txn];
        match message {
            Message::Prepare { .. } => transaction.progress.asked = true,
            Message::Vote { vote, .. } => {
                if vote == Vote::Yes {
                    transaction.voted(core, from);
                }
                if from == to {
                    checker.voted(from, txn, vote);
                }
            }
            Message::Ack { .. } if let Some(state) = transaction.site(from) => state.open = false,
            _ => {}
        }
        let stamp = (from != to).then(|| checker.sent(from, &message));
        self.send(core, txn, from, to, Body::TwoPhase(message, stamp));
    }

    /// A participant has learned the outcome.
    fn site_decided(&mut self, core: &mut Core, txn: Txn, site: Site, outcome: Outcome) {
        let transaction = &mut self.ongoing[txn];
        let tells_handler = site == transaction.handler && site != transaction.coordinator;
        if let Some(state) = transaction.site(site) {
            state.open &= outcome != Outcome::Abort;
            if let (false, Some(at)) = (std::mem::replace(&mut state.decided, true), state.voted) {
                transaction.doubt_ends(core, at);
            }
        }
        let here = transaction.parts.iter().filter(|part| part.site == site);
        for attempt in here.filter_map(|part| part.served_by) {
            if outcome == Outcome::Commit {
                core.commit_locally(attempt);
            }
        }
        self.cancel_timer(core, txn, site, TimerKind::WorkTimeout);
        self.release_parts(core, txn, site);
        if tells_handler {
            self.conclude(core, txn, outcome);
        }
    }
}
