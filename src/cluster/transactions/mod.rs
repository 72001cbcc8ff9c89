//! Transactions in the simulated world.
//!
//! `plan` has the participating services, `transaction` the state of each transaction. `coordinator` connects the
//! handler with the coordinator, and `work` runs the handlers of participants; `locks` and `disk` are shared by
//! all. Each protocol has a file of its own. `crash` handles crashes and restarts, and `audit` checks the records.

mod audit;
mod coordinator;
mod crash;
mod disk;
pub(crate) mod events;
mod locks;
mod plan;
mod saga;
mod tcc;
mod transaction;
mod two_phase;
mod work;

use crate::core::Core;
use crate::core::id::{InstanceId, StepId};
use crate::core::messages::Address;
use crate::facts::TransactionFact;
use crate::span::{self, Note, SpanFact};
use audit::Watch;
use clock::Instant;
use disk::{Disk, Forced};
use engine::Keyed;
use events::{Body, Job, JobKind, Message, Reason, Timer};
use locks::Locks;
use model::{Model, TransactionProtocol};
use plan::Plan;
pub use plan::TransactionStep;
use policy::Outcome;
use protocol::ordered_map::OrderedMap;
use protocol::transaction::{Outcome as Agreed, Txn};
use protocol::two_phase_commit::{self, Action};
use saga::Saga;
use std::collections::VecDeque;
use tcc::Tcc;
use transaction::{Agreement, OpenTransactions, SiteTimer, Transaction};
use two_phase::{Machines, Role, TwoPhase};

/// An action that the state machine of a site requests.
#[derive(Debug)]
struct Request {
    site: InstanceId,
    action: MachineAction,
}

#[derive(Debug)]
enum MachineAction {
    TwoPhase(Role, Action),
    Saga(protocol::saga::Action),
    Tcc(protocol::tcc::Action),
}

const WRITTEN: crate::events::Timer = crate::events::Timer::Transaction(Timer::Disk);

/// All transactions.
#[derive(Debug)]
pub(crate) struct Transactions {
    /// By number of the step.
    plans: Vec<Plan>,
    pub(crate) steps: Vec<TransactionStep>,
    ongoing: OpenTransactions,
    /// By service.
    locks: Vec<Locks>,
    /// By instance.
    disks: Vec<Disk>,
    /// For two-phase commit, by instance and step. A crash clears them.
    machines: OrderedMap<(InstanceId, u32), Machines>,
    /// The same for sagas and for TCC.
    sagas: OrderedMap<(InstanceId, u32), saga::Machines>,
    tccs: OrderedMap<(InstanceId, u32), tcc::Machines>,
    /// The actions that state machines have requested, the oldest first; empty between events.
    requests: VecDeque<Request>,
    /// A buffer, empty between calls.
    out: Vec<Action>,
    watch: Watch,
}

impl Transactions {
    pub(crate) fn new(model: &Model, core: &Core) -> Self {
        let plans = core.program.transactions.iter();
        let plans = plans
            .map(|(handler, transaction)| Plan::new(*handler, transaction, &core.program.entries));
        let plans: Vec<Plan> = plans.collect();
        let (services, instances) = match plans.is_empty() {
            true => (0, 0),
            false => (core.services.len(), core.instances.len()),
        };
        Self {
            plans,
            steps: plan::steps(&core.program, model),
            ongoing: OpenTransactions::new(),
            locks: (0..services).map(|_| Locks::default()).collect(),
            disks: (0..instances).map(|_| Disk::default()).collect(),
            machines: OrderedMap::new(),
            sagas: OrderedMap::new(),
            tccs: OrderedMap::new(),
            requests: VecDeque::new(),
            out: Vec::new(),
            watch: Watch::new(),
        }
    }

    /// Collects the actions that a state machine of two-phase commit requests.
    fn note(&mut self, site: InstanceId, role: Role, out: &mut Vec<Action>) {
        let requests = out.drain(..).map(|action| Request {
            site,
            action: MachineAction::TwoPhase(role, action),
        });
        self.requests.extend(requests);
        self.out = std::mem::take(out);
    }

    /// A task waits at the `transaction` step of this number.
    #[cold]
    pub(crate) fn step(&mut self, core: &mut Core, waiting: StepId, step: u32) {
        let now = core.now;
        let (handler, key, origin) = core.step_context(waiting);
        if core.observer.details {
            let what = span::Doing::Transaction { step };
            core.observer.does(waiting.task, what);
        }
        let number = step as usize;
        core.observer
            .transaction(number, now, TransactionFact::Started);
        let plan = &self.plans[number];
        let coordinator = match plan.coordinator {
            None => Some(handler),
            Some(place) => {
                let after_all = plan.parts.len() as u64;
                let picked = plan::pick_at(core, place, key, after_all, origin, handler);
                picked.map(|(instance, _)| instance)
            }
        };
        let parts = coordinator.and_then(|_| plan.pick_parts(core, key, origin, handler));
        let (Some(coordinator), Some(parts)) = (coordinator, parts) else {
            // The handler's instance knows of no instance for one of them.
            let fact = TransactionFact::Ended { committed: false };
            core.observer.transaction(number, now, fact);
            core.end_step(waiting, Outcome::Aborted);
            return;
        };
        let sites = parts.iter().map(|part| part.instance);
        let agreement = match plan.protocol {
            TransactionProtocol::TwoPhaseCommit { .. } => {
                Agreement::TwoPhase(TwoPhase::new(coordinator, sites))
            }
            TransactionProtocol::Saga => Agreement::Saga(Saga::new(coordinator, parts.len())),
            TransactionProtocol::Tcc { .. } => Agreement::Tcc(Tcc::new(coordinator, sites)),
        };
        let is_two_phase = matches!(agreement, Agreement::TwoPhase(_));
        let txn = self.ongoing.insert(|txn| Transaction {
            txn,
            step,
            key,
            origin,
            started: now,
            handler,
            waiting,
            concluded: false,
            messages: 0,
            parts,
            timers: Vec::new(),
            agreement,
        });
        if core.observer.details {
            let (task, what) = (waiting.task, Note::Transaction(txn.0));
            core.observer.span(SpanFact::Notes { task, what });
        }
        if is_two_phase {
            self.begin_two_phase(core, txn);
        } else {
            self.begin_at_coordinator(core, txn);
        }
        self.settle(core, txn);
    }

    pub(crate) fn message(&mut self, core: &mut Core, way: (Address, Address), message: Message) {
        let Message { txn, body } = message;
        self.message_gone(txn);
        if let (Address::Instance(from), Address::Instance(to)) = way {
            match body {
                Body::Begin => self.asked_to_begin(core, txn),
                Body::Outcome(outcome) => self.conclude(core, txn, outcome),
                Body::TwoPhase(message, stamp) => {
                    let checker = &mut self.watch.checker;
                    checker.received(two_phase_commit::Site(to.into()), &message, stamp);
                    self.two_phase_message(core, from, to, message);
                }
                Body::Saga(message) => self.saga_message(core, from, to, message),
                Body::Tcc(message) => self.tcc_message(core, from, to, message),
            }
        }
        self.settle(core, txn);
    }

    /// A message has reached a machine that is down.
    pub(crate) fn unread(&mut self, core: &mut Core, message: &Message) {
        self.message_gone(message.txn);
        self.settle(core, message.txn);
    }

    fn message_gone(&mut self, txn: Txn) {
        if let Some(transaction) = self.ongoing.get_mut(txn) {
            transaction.messages -= 1;
        }
    }

    /// A site sends a message to another one.
    fn send(&mut self, core: &mut Core, txn: Txn, from: InstanceId, to: InstanceId, body: Body) {
        let message = crate::events::Message::Transaction(Message { txn, body });
        let (from, to) = (Address::Instance(from), Address::Instance(to));
        let on_its_way = core.send(from, to, message);
        if let Some(transaction) = self.ongoing.get_mut(txn) {
            transaction.messages += u32::from(on_its_way);
            let fact = TransactionFact::Message;
            core.observer
                .transaction(transaction.step as usize, transaction.started, fact);
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, owner: Address, timer: Timer) {
        let Address::Instance(site) = owner else {
            return;
        };
        let txn = match timer {
            Timer::Disk => self.disk_done(core, site),
            Timer::Transaction(txn, reason) => {
                if let Some(transaction) = self.ongoing.get_mut(txn) {
                    transaction.take_timer(site, reason);
                }
                match reason {
                    Reason::TwoPhase(wait) => self.two_phase_timer(core, txn, site, wait),
                    Reason::Saga(wait) => self.saga_timer(core, txn, site, wait),
                    Reason::Tcc(wait) => self.tcc_timer(core, txn, site, wait),
                    Reason::Work => self.work_late(core, txn, site),
                    Reason::Ask => self.ask_coordinator_to_begin(core, txn),
                }
                Some(txn)
            }
        };
        if let Some(txn) = txn {
            self.settle(core, txn);
        }
    }

    /// Sets a timer at a site, which replaces one that is set for the same reason.
    fn set_timer(
        &mut self,
        core: &mut Core,
        at: Instant,
        txn: Txn,
        site: InstanceId,
        reason: Reason,
    ) {
        self.cancel_timer(core, txn, site, reason);
        if let Some(transaction) = self.ongoing.get_mut(txn) {
            let timer = crate::events::Timer::Transaction(Timer::Transaction(txn, reason));
            transaction.timers.push(SiteTimer {
                site,
                reason,
                handle: core.set_timer(at, Address::Instance(site), timer),
            });
        }
    }

    fn cancel_timer(&mut self, core: &mut Core, txn: Txn, site: InstanceId, reason: Reason) {
        let transaction = self.ongoing.get_mut(txn);
        if let Some(handle) = transaction.and_then(|one| one.take_timer(site, reason)) {
            core.cancel_timer(handle);
        }
    }

    /// A site forces a record of a transaction; `key` separates its draw from the others of the transaction.
    fn force(&mut self, core: &mut Core, site: InstanceId, txn: Txn, key: u64, forced: Forced) {
        let Some(transaction) = self.ongoing.get(txn) else {
            return;
        };
        let fact = TransactionFact::Forced;
        core.observer
            .transaction(transaction.step as usize, transaction.started, fact);
        let mut bits = Keyed::new(Keyed::child(transaction.key, key));
        let time = self.plans[transaction.step as usize]
            .force
            .sample(&mut bits);
        let disk = &mut self.disks[site.index()];
        if let Some(time) = disk.force(txn, forced, time) {
            disk.timer = core.force(time, Address::Instance(site), WRITTEN);
            if disk.timer.is_none() {
                self.disk_done(core, site);
            }
        }
    }

    /// The current forced write at a site is complete; returns its transaction.
    fn disk_done(&mut self, core: &mut Core, site: InstanceId) -> Option<Txn> {
        let disk = &mut self.disks[site.index()];
        disk.timer = None;
        let (forced, next) = disk.done()?;
        if let Some(time) = next {
            let owner = Address::Instance(site);
            let timer = core.force(time, owner, WRITTEN);
            // One that takes no time ends after what follows from this one.
            disk.timer = Some(timer.unwrap_or_else(|| core.set_timer(core.now, owner, WRITTEN)));
        }
        let txn = forced.txn();
        match forced {
            Forced::TwoPhase(record, token) => self.two_phase_forced(core, site, &record, token),
            Forced::Saga(record, token) => self.saga_forced(core, site, &record, token),
            Forced::Tcc(record, token) => self.tcc_forced(core, site, &record, token),
        }
        Some(txn)
    }

    /// Carries out the actions that state machines have requested, and those that follow from them.
    fn do_requests(&mut self, core: &mut Core) {
        while let Some(Request { site, action }) = self.requests.pop_front() {
            match action {
                MachineAction::TwoPhase(role, action) => {
                    self.do_two_phase(core, site, role, action);
                }
                MachineAction::Saga(action) => self.do_saga(core, site, action),
                MachineAction::Tcc(action) => self.do_tcc(core, site, action),
            }
        }
    }

    /// Reports a fact about a transaction.
    fn state(&self, core: &mut Core, txn: Txn, fact: TransactionFact) {
        if let Some(transaction) = self.ongoing.get(txn) {
            core.observer
                .transaction(transaction.step as usize, transaction.started, fact);
        }
    }

    /// Handles the consequences of what has just happened to a transaction, and drops it if it is over.
    fn settle(&mut self, core: &mut Core, txn: Txn) {
        self.do_requests(core);
        self.report_violations(core);
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        if transaction.messages > 0 || !transaction.concluded || !transaction.is_over() {
            return;
        }
        let timers = std::mem::take(&mut transaction.timers);
        let step = transaction.step;
        let sites = transaction.sites();
        for timer in timers {
            core.cancel_timer(timer.handle);
        }
        for site in sites {
            if let Some(machines) = self.machines.get_mut(&(site, step)) {
                machines.participant.forget(txn);
            }
            if let Some(machines) = self.sagas.get_mut(&(site, step)) {
                machines.forget(txn);
            }
            if let Some(machines) = self.tccs.get_mut(&(site, step)) {
                machines.forget(txn);
            }
            self.disks[site.index()].cut(txn);
        }
        self.watch.forget(txn);
        let transaction = self.ongoing.get_mut(txn);
        let outcome = transaction.and_then(|transaction| transaction.lead().outcome);
        core.orders.settle(txn, outcome == Some(Agreed::Commit));
        self.ongoing.remove(txn);
    }
}
