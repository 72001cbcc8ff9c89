//! TCC in the simulated world: carries out the actions of its state machines.
//!
//! A participant is an instance, with all its parts of the transaction. It holds their keys from the try until
//! it is released, so that other transactions cannot use what is reserved.

use super::events::Reason;
use crate::core::Core;
use crate::core::id::InstanceId;
use crate::facts::TransactionFact;
use crate::transactions::disk::{Forced, Record};
use crate::transactions::plan::{Plan, purpose};
use crate::transactions::transaction::{Agreement, Coordination};
use crate::transactions::{Body, JobKind, MachineAction, Request, Transactions, Txn};
use clock::{Duration, Instant};
use engine::Keyed;
use protocol::tcc::{
    Action, Coordinator, CoordinatorConfig, Ending, Message, Participant, ParticipantConfig,
    Record as LogRecord, Release, TimerId, Token, Wait,
};
use protocol::transaction::{Outcome, Site};

/// The progress of a transaction.
#[derive(Debug)]
pub(crate) struct Tcc {
    pub(crate) lead: Coordination,
    /// The participating instances, each once.
    pub(crate) sites: Vec<SiteState>,
}

/// The state of a transaction at one of its sites.
#[derive(Debug)]
pub(crate) struct SiteState {
    pub(crate) site: InstanceId,
    /// Whether there is something to do here, or may be.
    open: bool,
    /// Whether its reservation is stable.
    reserved: bool,
    /// Since when it has been in doubt.
    doubts: Option<Instant>,
    /// The number of jobs in progress for the current confirm or cancel, and whether all have succeeded so far.
    running: u32,
    well: bool,
    /// The number of confirms and cancels so far.
    rounds: u32,
}

/// The state machines of one instance for the transactions of one step.
#[derive(Debug)]
pub(crate) struct Machines {
    coordinator: Coordinator,
    participant: Participant,
}

impl Tcc {
    /// Nothing has happened yet.
    pub(crate) fn new(coordinator: InstanceId, parts: impl Iterator<Item = InstanceId>) -> Self {
        let mut instances: Vec<InstanceId> = parts.collect();
        instances.sort_unstable();
        instances.dedup();
        let sites = instances.into_iter().map(|site| SiteState {
            site,
            open: false,
            reserved: false,
            doubts: None,
            running: 0,
            well: true,
            rounds: 0,
        });
        Self {
            lead: Coordination::new(coordinator),
            sites: sites.collect(),
        }
    }

    fn site(&mut self, site: InstanceId) -> Option<&mut SiteState> {
        self.sites.iter_mut().find(|state| state.site == site)
    }

    /// Whether no site needs it any more, once nothing is in transit.
    pub(crate) fn is_over(&self) -> bool {
        self.lead.is_over() && self.sites.iter().all(|state| !state.open)
    }
}

fn configs(plan: &Plan) -> (CoordinatorConfig, ParticipantConfig) {
    let coordinator = CoordinatorConfig {
        try_timeout: plan.timeout,
        retry_interval: plan.retry,
    };
    let participant = ParticipantConfig {
        reserved_for: plan.reserved_for.unwrap_or(Duration::MAX),
        retry_interval: plan.retry,
    };
    (coordinator, participant)
}

impl Machines {
    pub(crate) fn new(plan: &Plan) -> Self {
        let (coordinator, participant) = configs(plan);
        Self {
            coordinator: Coordinator::new(coordinator)
                .expect("intervals of a checked model are above 0"),
            participant: Participant::new(participant)
                .expect("intervals of a checked model are above 0"),
        }
    }

    pub(crate) fn recover(
        plan: &Plan,
        now: Instant,
        log: &[LogRecord],
        out: &mut Vec<Action>,
    ) -> Self {
        let (coordinator, participant) = configs(plan);
        let coordinator = Coordinator::recover(coordinator, now, log, out);
        let participant = Participant::recover(participant, now, log, out);
        Self {
            coordinator: coordinator.expect("intervals of a checked model are above 0"),
            participant: participant.expect("intervals of a checked model are above 0"),
        }
    }

    pub(crate) fn forget(&mut self, txn: Txn) {
        self.participant.forget(txn);
    }
}

impl Transactions {
    fn note_tcc(&mut self, site: InstanceId, out: Vec<Action>) {
        let requests = out.into_iter().map(|action| Request {
            site,
            action: MachineAction::Tcc(action),
        });
        self.requests.extend(requests);
    }
}

impl Transactions {
    /// The coordinator asks all participants to reserve.
    pub(crate) fn begin_tcc(&mut self, core: &mut Core, txn: Txn) {
        let now = core.now;
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let Agreement::Tcc(tcc) = &mut transaction.agreement else {
            return;
        };
        tcc.lead.begun = true;
        let site = tcc.lead.coordinator;
        let sites: Vec<Site> = tcc
            .sites
            .iter()
            .map(|state| Site(state.site.into()))
            .collect();
        self.watch.tcc.begun(txn, &sites);
        self.ask_tcc(txn, site, |machines, out| {
            let begun = machines.coordinator.begin(now, txn, &sites, out);
            debug_assert!(begun.is_ok(), "transaction numbers are unique");
        });
    }

    /// Recovers the state machines of an instance for one step, from the stable part of its log.
    pub(crate) fn recover_tcc(
        &mut self,
        core: &mut Core,
        site: InstanceId,
        step: u32,
        log: &[LogRecord],
    ) {
        let mut out = Vec::new();
        let machines = Machines::recover(&self.plans[step as usize], core.now, log, &mut out);
        self.tccs.insert((site, step), machines);
        self.note_tcc(site, out);
    }

    /// Calls the state machines of a site, and collects their actions.
    fn ask_tcc(
        &mut self,
        txn: Txn,
        site: InstanceId,
        question: impl FnOnce(&mut Machines, &mut Vec<Action>),
    ) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let plan = &self.plans[transaction.step as usize];
        let machines = self
            .tccs
            .get_or_insert_with((site, transaction.step), || Machines::new(plan));
        let mut out = Vec::new();
        question(machines, &mut out);
        self.note_tcc(site, out);
    }

    fn tcc_site(&mut self, txn: Txn, site: InstanceId) -> Option<&mut SiteState> {
        match &mut self.ongoing.get_mut(txn)?.agreement {
            Agreement::Tcc(tcc) => tcc.site(site),
            _ => None,
        }
    }

    pub(crate) fn tcc_message(
        &mut self,
        core: &mut Core,
        from: InstanceId,
        to: InstanceId,
        message: Message,
    ) {
        let now = core.now;
        let from = Site(from.into());
        self.ask_tcc(message.txn(), to, |machines, out| {
            if message.to_coordinator() {
                machines.coordinator.on_message(now, from, message, out);
            } else {
                machines.participant.on_message(now, from, message, out);
            }
        });
    }

    pub(crate) fn tcc_timer(&mut self, core: &mut Core, txn: Txn, site: InstanceId, wait: Wait) {
        let now = core.now;
        let timer = TimerId { txn, wait };
        self.ask_tcc(txn, site, |machines, out| match wait {
            Wait::Tries | Wait::Acks => machines.coordinator.on_timer(now, timer, out),
            Wait::Expiry | Wait::Retry => machines.participant.on_timer(now, timer, out),
        });
    }

    /// A forced record is stable.
    pub(crate) fn tcc_forced(
        &mut self,
        core: &mut Core,
        site: InstanceId,
        record: &LogRecord,
        token: Token,
    ) {
        let now = core.now;
        let txn = record.txn();
        if self.ongoing.get(txn).is_none() {
            return;
        }
        self.watch.tcc.stable(Site(site.into()), record);
        if let LogRecord::Reserved { .. } = record
            && let Some(state) = self.tcc_site(txn, site)
        {
            state.reserved = true;
        }
        self.ask_tcc(txn, site, |machines, out| {
            machines.coordinator.on_forced(now, token, out);
            machines.participant.on_forced(now, token, out);
        });
    }

    /// The parts at a site have reserved, or one of them cannot.
    pub(crate) fn site_tried(&mut self, core: &mut Core, txn: Txn, site: InstanceId, well: bool) {
        let now = core.now;
        self.cancel_timer(core, txn, site, Reason::Work);
        self.ask_tcc(txn, site, |machines, out| {
            machines.participant.on_tried(now, txn, well, out);
        });
    }

    /// One part at a site was confirmed or cancelled, or could not be.
    pub(crate) fn site_settled(
        &mut self,
        core: &mut Core,
        (txn, site): (Txn, InstanceId),
        kind: JobKind,
        well: bool,
    ) {
        let now = core.now;
        let Some(state) = self.tcc_site(txn, site) else {
            return;
        };
        state.well &= well;
        state.running = state.running.saturating_sub(1);
        if state.running > 0 {
            return;
        }
        let well = state.well;
        self.ask_tcc(txn, site, |machines, out| match kind {
            JobKind::Confirm => machines.participant.on_confirmed(txn, well, out),
            _ => machines.participant.on_cancelled(now, txn, well, out),
        });
    }

    /// Carries out an action of a state machine.
    pub(crate) fn do_tcc(&mut self, core: &mut Core, site: InstanceId, action: Action) {
        match action {
            Action::Send(Site(to), message) => self.tcc_send(core, site, to.into(), message),
            Action::SetTimer(TimerId { txn, wait }, at) => {
                self.set_timer(core, at, txn, site, Reason::Tcc(wait));
            }
            Action::CancelTimer(TimerId { txn, wait }) => {
                self.cancel_timer(core, txn, site, Reason::Tcc(wait));
            }
            Action::Force(record, token) => {
                let number = match record {
                    LogRecord::Confirm { .. } => 7,
                    LogRecord::Reserved { .. } => 8,
                    LogRecord::Confirmed(_) => 9,
                    _ => 10,
                };
                let txn = record.txn();
                if let LogRecord::Cancelled(_) = record
                    && let Some(state) = self.tcc_site(txn, site)
                {
                    // Also if nothing was tried: a tombstone.
                    state.open = true;
                }
                let key = Keyed::child(purpose::FORCE + number, site.into());
                let forced = Forced::Tcc(record, token);
                self.force(core, site, txn, key, forced);
            }
            Action::Write(record) => {
                let disk = &mut self.disks[site.index()];
                disk.append(record.txn(), Record::Tcc(record));
            }
            Action::Try(txn) => {
                if let Some(state) = self.tcc_site(txn, site) {
                    state.open = true;
                }
                self.work_at(core, txn, site);
            }
            Action::Confirm(txn) => self.settle_site(core, txn, site, JobKind::Confirm),
            Action::Cancel(txn) => self.settle_site(core, txn, site, JobKind::Undo),
            Action::Released(txn, release) => self.site_released(core, txn, site, release),
            Action::Decided(txn, outcome) => {
                let checker = &mut self.watch.tcc;
                checker.decided(Site(site.into()), txn, outcome);
                self.coordinator_decided(core, txn, outcome);
            }
            Action::Ended(txn, ending) => {
                self.watch.tcc.ended(txn, ending);
                if let Some(transaction) = self.ongoing.get_mut(txn) {
                    transaction.lead().ended = true;
                }
                if let Ending::Mixed | Ending::Expired = ending {
                    self.state(core, txn, TransactionFact::Anomaly);
                }
            }
        }
    }

    fn tcc_send(&mut self, core: &mut Core, from: InstanceId, to: InstanceId, message: Message) {
        let now = core.now;
        let txn = message.txn();
        let checker = &mut self.watch.tcc;
        checker.sent(Site(from.into()), Site(to.into()), &message);
        match message {
            Message::Tried { reserved: true, .. } => {
                // A repeated answer does not start a new doubt.
                if let Some(state) = self.tcc_site(txn, from)
                    && state.doubts.is_none()
                {
                    state.doubts = Some(now);
                    self.state(core, txn, TransactionFact::Prepared);
                }
            }
            Message::Tried {
                reserved: false, ..
            } => {
                let state = self.tcc_site(txn, from);
                if let Some(state) = state.filter(|state| !state.reserved) {
                    state.open = false;
                    self.release_parts(core, txn, from);
                }
            }
            _ => {}
        }
        if from == to {
            self.tcc_message(core, from, to, message);
        } else {
            self.send(core, txn, from, to, Body::Tcc(message));
        }
    }

    /// A site confirms or cancels its reservation: all its parts at the same time.
    fn settle_site(&mut self, core: &mut Core, txn: Txn, site: InstanceId, kind: JobKind) {
        self.cancel_timer(core, txn, site, Reason::Work);
        let Some(state) = self.tcc_site(txn, site) else {
            return;
        };
        state.open = true;
        let doubted = state.doubts.take();
        let round = state.rounds;
        state.rounds += 1;
        if let Some(since) = doubted {
            let fact = TransactionFact::InDoubt(core.now.since(since));
            self.state(core, txn, fact);
        }
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let plan = &self.plans[transaction.step as usize];
        let key = transaction.key;
        let (entries, purpose) = match kind {
            JobKind::Confirm => (&plan.confirm, purpose::CONFIRM),
            _ => (&plan.undo, purpose::UNDO),
        };
        let parts = transaction.parts_at(site);
        let jobs = parts.filter_map(|part| Some((part, entries[part as usize]?)));
        let jobs: Vec<(u32, u32)> = jobs.collect();
        if let Some(state) = self.tcc_site(txn, site) {
            (state.running, state.well) = (jobs.len() as u32, true);
        }
        if jobs.is_empty() {
            self.site_settled(core, (txn, site), kind, true);
        }
        for (part, entry) in jobs {
            let key = Keyed::child(Keyed::child(key ^ purpose, part.into()), round.into());
            self.run_job(core, (txn, part), kind, entry, key);
        }
    }

    /// A site has finished a transaction.
    fn site_released(&mut self, core: &mut Core, txn: Txn, site: InstanceId, release: Release) {
        self.cancel_timer(core, txn, site, Reason::Work);
        if let Some(state) = self.tcc_site(txn, site) {
            state.open = false;
            let reserved = std::mem::take(&mut state.reserved);
            if reserved && release != Release::Confirmed {
                self.state(core, txn, TransactionFact::Compensated);
            }
        }
        self.release_parts(core, txn, site);
    }

    /// An instance of a transaction has crashed: what it had not reserved yet is rolled back.
    pub(crate) fn tcc_down(&mut self, core: &mut Core, txn: Txn, id: InstanceId) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let lead = transaction.lead();
        if lead.coordinator == id && lead.begun && lead.outcome != Some(Outcome::Commit) {
            // It has lost the transaction, so the reservations expire.
            (lead.outcome, lead.ended) = (Some(Outcome::Abort), true);
        }
        let Some(state) = self.tcc_site(txn, id) else {
            return;
        };
        (state.running, state.well) = (0, true);
        if state.open && !state.reserved {
            state.open = false;
            self.release_parts(core, txn, id);
        }
    }
}
