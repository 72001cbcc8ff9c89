//! Two-phase commit in the simulated world: carries out the actions of its state machines.
//!
//! A site is an instance, in both roles. *Prepare* carries the work, so a site takes part from its arrival on.
//! If the coordinator is at another instance and the handler's own instance takes part, that works first, and
//! its unsolicited vote starts the protocol.

use super::events::Reason;
use crate::core::Core;
use crate::core::id::InstanceId;
use crate::facts::TransactionFact;
use crate::transactions::disk::{Forced, Record};
use crate::transactions::plan::{Plan, purpose};
use crate::transactions::transaction::{Agreement, Coordination, Transaction};
use crate::transactions::{Body, Transactions, Txn};
use clock::Instant;
use engine::Keyed;
use protocol::two_phase_commit::{
    Action, Coordinator, CoordinatorConfig, Message, Outcome, Participant, ParticipantConfig,
    Record as LogRecord, Site, TimerId, Token, Vote, Wait,
};

/// The progress of a transaction.
#[derive(Debug)]
pub(crate) struct TwoPhase {
    pub(crate) lead: Coordination,
    /// The participating instances, each once.
    pub(crate) sites: Vec<SiteState>,
    /// Whether a site was asked for its vote.
    pub(crate) asked: bool,
}

/// The state of a transaction at one of its sites.
#[derive(Debug)]
pub(crate) struct SiteState {
    pub(crate) site: InstanceId,
    /// Whether *Prepare* has arrived, or the work was begun without it. This happens only once.
    pub(crate) enlisted: bool,
    /// When it voted for the transaction.
    pub(crate) voted: Option<Instant>,
    pub(crate) outcome: Option<Outcome>,
    /// Whether nothing is left to do here, as far as is known.
    pub(crate) over: bool,
}

/// One of the two state machines of a site.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Role {
    Coordinator,
    Participant,
}

/// The state machines of one instance for the transactions of one step.
#[derive(Debug)]
pub(crate) struct Machines {
    pub(crate) coordinator: Coordinator,
    pub(crate) participant: Participant,
}

impl Machines {
    fn new(site: InstanceId, plan: &Plan) -> Self {
        let (coordinator, participant) = (coordinator_config(plan), participant_config(plan));
        Self {
            coordinator: Coordinator::new(coordinator)
                .expect("intervals of a checked model are above 0"),
            participant: Participant::new(Site(site.into()), participant)
                .expect("intervals of a checked model are above 0"),
        }
    }
}

pub(crate) fn coordinator_config(plan: &Plan) -> CoordinatorConfig {
    CoordinatorConfig {
        vote_timeout: plan.timeout,
        resend_interval: plan.retry,
    }
}

pub(crate) fn participant_config(plan: &Plan) -> ParticipantConfig {
    ParticipantConfig {
        work_timeout: plan.timeout,
        inquiry_interval: plan.retry,
        cooperative: plan.cooperative,
    }
}

impl TwoPhase {
    /// Nothing has happened yet.
    pub(crate) fn new(coordinator: InstanceId, parts: impl Iterator<Item = InstanceId>) -> Self {
        let mut instances: Vec<InstanceId> = parts.collect();
        instances.sort_unstable();
        instances.dedup();
        let sites = instances.into_iter().map(|site| SiteState {
            site,
            enlisted: false,
            voted: None,
            outcome: None,
            over: true,
        });
        Self {
            lead: Coordination::new(coordinator),
            sites: sites.collect(),
            asked: false,
        }
    }

    pub(crate) fn site(&mut self, site: InstanceId) -> Option<&mut SiteState> {
        self.sites.iter_mut().find(|state| state.site == site)
    }

    pub(crate) fn takes_part(&self, site: InstanceId) -> bool {
        self.sites.iter().any(|state| state.site == site)
    }

    /// Whether no site needs it any more, once nothing is in transit.
    pub(crate) fn is_over(&self) -> bool {
        self.lead.is_over() && self.sites.iter().all(|state| state.over)
    }

    fn names(&self) -> Vec<Site> {
        self.sites
            .iter()
            .map(|state| Site(state.site.into()))
            .collect()
    }
}

impl Transaction {
    pub(crate) fn two_phase(&mut self) -> &mut TwoPhase {
        match &mut self.agreement {
            Agreement::TwoPhase(two_phase) => two_phase,
            _ => unreachable!("asked for by the machines of two-phase commit alone"),
        }
    }
}

impl Transactions {
    /// The handler's instance begins a transaction, whose record was created before.
    pub(crate) fn begin_two_phase(&mut self, core: &mut Core, txn: Txn) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let handler = transaction.handler;
        let two_phase = transaction.two_phase();
        let coordinator = two_phase.lead.coordinator;
        let names = two_phase.names();
        let takes_part = two_phase.takes_part(handler);
        self.watch.checker.begun(txn, &names);
        if coordinator == handler {
            self.begin_at_coordinator(core, txn);
        } else if takes_part {
            self.enlist(core, txn, handler);
            self.work_at(core, txn, handler);
        } else {
            self.ask_coordinator_to_begin(core, txn);
        }
    }

    /// The coordinator asks all sites for their votes.
    pub(crate) fn ask_for_votes(&mut self, core: &mut Core, txn: Txn) {
        let now = core.now;
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let step = transaction.step;
        let two_phase = transaction.two_phase();
        two_phase.lead.begun = true;
        let (site, names) = (two_phase.lead.coordinator, two_phase.names());
        self.ask(site, step, Role::Coordinator, |machines, out| {
            let begun = machines.coordinator.begin(now, txn, &names, out);
            debug_assert!(begun.is_ok(), "transaction numbers are unique");
        });
    }

    /// A site joins a transaction.
    fn enlist(&mut self, core: &mut Core, txn: Txn, site: InstanceId) {
        let now = core.now;
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let step = transaction.step;
        let coordinator = Site(transaction.lead().coordinator.into());
        if let Some(state) = transaction.two_phase().site(site) {
            (state.enlisted, state.over) = (true, false);
        }
        self.ask(site, step, Role::Participant, |machines, out| {
            let known = machines.participant.enlist(now, txn, coordinator, out);
            debug_assert!(known.is_ok(), "a site takes part once");
        });
    }

    /// A site votes, if it has not done so.
    pub(crate) fn vote(&mut self, core: &mut Core, txn: Txn, site: InstanceId, vote: Vote) {
        let now = core.now;
        self.cancel_timer(core, txn, site, Reason::Work);
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let step = transaction.step;
        self.ask(site, step, Role::Participant, |machines, out| {
            machines.participant.on_prepare_decided(now, txn, vote, out);
        });
    }

    /// A timer of a state machine is due.
    pub(crate) fn two_phase_timer(
        &mut self,
        core: &mut Core,
        txn: Txn,
        site: InstanceId,
        wait: Wait,
    ) {
        let now = core.now;
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let (step, timer) = (transaction.step, TimerId { txn, wait });
        match wait {
            Wait::Votes | Wait::Acks => self.ask(site, step, Role::Coordinator, |m, out| {
                m.coordinator.on_timer(now, timer, out);
            }),
            Wait::Prepare | Wait::Outcome => self.ask(site, step, Role::Participant, |m, out| {
                m.participant.on_timer(now, timer, out);
            }),
        }
    }

    /// A message reaches one of the state machines of a site.
    pub(crate) fn two_phase_message(
        &mut self,
        core: &mut Core,
        from: InstanceId,
        to: InstanceId,
        message: Message,
    ) {
        let now = core.now;
        let txn = message.txn();
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let step = transaction.step;
        let two_phase = transaction.two_phase();
        if message.to_coordinator() {
            let first = !std::mem::replace(&mut two_phase.lead.begun, true);
            let names = two_phase.names();
            let opens = first && matches!(message, Message::Vote { .. });
            if first && !opens {
                // It answers an inquiry about an unknown transaction with abort, which is then final.
                (two_phase.lead.outcome, two_phase.lead.ended) = (Some(Outcome::Abort), true);
            }
            self.ask(to, step, Role::Coordinator, |machines, out| {
                if opens {
                    let coordinator = &mut machines.coordinator;
                    let opened = coordinator.open(txn, &names, Instant::NEVER, out);
                    debug_assert!(opened.is_ok(), "transaction numbers are unique");
                }
                let from = Site(from.into());
                machines.coordinator.on_message(now, from, message, out);
            });
            return;
        }
        let enlisted = two_phase.site(to).is_some_and(|state| state.enlisted);
        if matches!(message, Message::Prepare { .. }) && !enlisted {
            self.enlist(core, txn, to);
        }
        self.ask(to, step, Role::Participant, |machines, out| {
            let from = Site(from.into());
            machines.participant.on_message(now, from, message, out);
        });
    }

    /// A forced record is stable.
    pub(crate) fn two_phase_forced(
        &mut self,
        core: &mut Core,
        site: InstanceId,
        record: &LogRecord,
        token: Token,
    ) {
        let now = core.now;
        let Some(transaction) = self.ongoing.get(token.txn()) else {
            return;
        };
        let step = transaction.step;
        self.watch.checker.forced(Site(site.into()), record);
        let role = match record {
            LogRecord::Commit { .. } => Role::Coordinator,
            _ => Role::Participant,
        };
        self.ask(site, step, role, |machines, out| match role {
            Role::Coordinator => machines.coordinator.on_forced(now, token, out),
            Role::Participant => machines.participant.on_forced(now, token, out),
        });
    }

    /// Calls a state machine of a site, and collects its actions.
    fn ask(
        &mut self,
        site: InstanceId,
        step: u32,
        role: Role,
        question: impl FnOnce(&mut Machines, &mut Vec<Action>),
    ) {
        let plan = &self.plans[step as usize];
        let machines = self
            .machines
            .get_or_insert_with((site, step), || Machines::new(site, plan));
        let mut out = std::mem::take(&mut self.out);
        question(machines, &mut out);
        self.note(site, role, &mut out);
    }

    /// Carries out an action of a state machine.
    pub(crate) fn do_two_phase(
        &mut self,
        core: &mut Core,
        site: InstanceId,
        role: Role,
        action: Action,
    ) {
        match action {
            Action::Send(Site(to), message) => {
                self.two_phase_send(core, site, to.into(), role, message);
            }
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, txn, site, Reason::TwoPhase(wait));
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, Reason::TwoPhase(wait));
            }
            Action::Force(record, token) => {
                let number = match record {
                    LogRecord::Commit { .. } => 0,
                    LogRecord::Prepared { .. } => 1,
                    _ => 2,
                };
                let key = Keyed::child(purpose::FORCE + number, site.into());
                let forced = Forced::TwoPhase(record, token);
                self.force(core, site, token.txn(), key, forced);
            }
            Action::Write(record) => self.write_down(site, record),
            Action::Prepare(txn) => self.work_at(core, txn, site),
            Action::Decided(txn, outcome) => {
                self.two_phase_decided(core, txn, site, role, outcome);
            }
            // No participant here votes that it has only read.
            Action::Released(_) => {}
        }
    }

    fn write_down(&mut self, site: InstanceId, record: LogRecord) {
        let txn = record.txn();
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        if let LogRecord::End { .. } | LogRecord::Abort { .. } = record {
            transaction.lead().ended = true;
        }
        let disk = &mut self.disks[site.index()];
        disk.append(txn, Record::TwoPhase(record));
    }

    /// A state machine sends a message: over the network, or directly to its own site, which does not count as
    /// a message.
    fn two_phase_send(
        &mut self,
        core: &mut Core,
        from: InstanceId,
        to: InstanceId,
        role: Role,
        message: Message,
    ) {
        let txn = message.txn();
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let (step, started) = (transaction.step as usize, transaction.started);
        let two_phase = transaction.two_phase();
        match &message {
            Message::Prepare { .. } => two_phase.asked = true,
            // A site that was not asked does not know the transaction, and needs no decision.
            Message::Decision { .. } if role == Role::Coordinator && !two_phase.asked => {
                let site = two_phase.site(to);
                if !site.is_some_and(|state| state.enlisted) {
                    return;
                }
            }
            Message::Vote {
                vote: Vote::Yes, ..
            } => {
                if let Some(state) = two_phase.site(from)
                    && state.voted.is_none()
                {
                    state.voted = Some(core.now);
                    core.observer
                        .transaction(step, started, TransactionFact::Prepared);
                }
            }
            Message::Ack { .. } => {
                if let Some(state) = two_phase.site(from) {
                    state.over = true;
                }
            }
            _ => {}
        }
        if from == to {
            if let Message::Vote { vote, .. } = message {
                self.watch.checker.voted(Site(from.into()), txn, vote);
            }
            self.two_phase_message(core, from, to, message);
            return;
        }
        let stamp = self.watch.checker.sent(Site(from.into()), &message);
        self.send(core, txn, from, to, Body::TwoPhase(message, stamp));
    }

    /// A state machine has learned the outcome.
    fn two_phase_decided(
        &mut self,
        core: &mut Core,
        txn: Txn,
        site: InstanceId,
        role: Role,
        outcome: Outcome,
    ) {
        let checker = &mut self.watch.checker;
        checker.decided(Site(site.into()), txn, outcome);
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let (step, started) = (transaction.step as usize, transaction.started);
        let (handler, concluded) = (transaction.handler, transaction.concluded);
        let two_phase = transaction.two_phase();
        match role {
            Role::Coordinator => {
                two_phase.lead.outcome = Some(outcome);
                let told_by_itself = two_phase.takes_part(handler);
                if site == handler {
                    self.conclude(core, txn, outcome);
                } else if !told_by_itself && !concluded {
                    self.send(core, txn, site, handler, Body::Outcome(outcome));
                }
            }
            Role::Participant => {
                let here = handler == site && two_phase.lead.coordinator != handler;
                if let Some(state) = two_phase.site(site) {
                    state.over |= outcome == Outcome::Abort;
                    if state.outcome.replace(outcome).is_none()
                        && let Some(voted) = state.voted
                    {
                        let fact = TransactionFact::InDoubt(core.now.since(voted));
                        core.observer.transaction(step, started, fact);
                    }
                }
                self.cancel_timer(core, txn, site, Reason::Work);
                self.release_parts(core, txn, site);
                if here {
                    self.conclude(core, txn, outcome);
                }
            }
        }
    }
}
