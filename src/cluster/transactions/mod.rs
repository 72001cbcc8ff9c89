//! Transactions in the simulated world.
//!
//! `plan` has the participating services, `transaction` the state of each transaction. `coordinator` connects the
//! handler with the coordinator, which `calls` the participants. Their `attempts` do the `work`. In a saga and in TCC,
//! that is a step of `steps`, which `completions` undo or confirm. `sites`, `transport`,
//! `locks` and `disk` are shared by all. Each protocol has a file of its own, behind `machines`. `recovery` handles
//! crashes and restarts, `deadlocks` explains waits that never end, and `audit` checks the records.

mod attempts;
mod audit;
mod calls;
mod completions;
mod coordinator;
mod deadlocks;
pub mod disk;
pub(crate) mod events;
pub mod locks;
mod machines;
mod overdue;
mod plan;
mod recovery;
mod saga;
mod sites;
mod steps;
mod tcc;
mod transaction;
mod transport;
mod two_phase;
mod unfinished;
mod waiting;
mod work;
mod xa;

use crate::core::{Core, StepId};
use crate::facts::TransactionFact;
use crate::span::{self, Note, SpanFact};
use audit::Checkers;
use clock::Instant;
use disk::Forced;
use engine::{Bits, Keyed, stream_key};
use events::{Body, Timer, TimerKind};
use locks::{Claim, Locks};
use machines::{Actions, Asker, Input, Machines, Role};
use model::{Model, TransactionProtocol};
pub use overdue::OverdueTransactions;
pub use plan::TransactionStep;
use plan::{Participation, Plan, purpose};
use policy::Outcome;
use protocol::ordered_map::OrderedMap;
use protocol::transaction::{Site, Txn};
use sites::Sites;
use sorted::Order;
use transaction::{Few, NOWHERE, OpenTransactions, Progress, SiteState, SiteTimer, Transaction};
pub use unfinished::UnfinishedTransaction;

const fn disk_timer(site: Site) -> crate::events::Timer {
    crate::events::Timer::Transaction(Timer::Disk(site))
}

/// All transactions.
#[derive(Debug)]
pub(crate) struct Transactions {
    /// By number of the step.
    plans: Vec<Plan>,
    pub(crate) steps: Vec<TransactionStep>,
    ongoing: OpenTransactions,
    /// By service.
    locks: Vec<Locks>,
    sites: Sites,
    /// By their steps: those that a deadline covers.
    under_deadline: OrderedMap<StepId, Txn>,
    /// The share of their period that recovery jobs have behind them when the run begins.
    recovery_phase: f64,
    /// By site and step. A crash clears them.
    machines: OrderedMap<(Site, u32), Box<dyn Machines>>,
    actions: Actions,
    checkers: Checkers,
    /// The most failures after which an undo or a confirmation has still succeeded.
    most_failures: u32,
    /// The step and the start of each saga that has given up an undo.
    given_up: OrderedMap<Txn, (usize, Instant)>,
    /// By step: of those that are over.
    overdue: Vec<OverdueTransactions>,
}

impl Transactions {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let steps = 0..core.program.transactions.len();
        let plans = Vec::from_iter(steps.map(|step| Plan::new(&core.program, step)));
        let services = if plans.is_empty() {
            0
        } else {
            core.services.len()
        };
        Self {
            sites: Sites::new(model, core, &plans),
            plans,
            steps: plan::steps(&core.program, model),
            ongoing: OpenTransactions::new(),
            locks: (0..services).map(|_| Locks::default()).collect(),
            under_deadline: OrderedMap::new(),
            recovery_phase: Keyed::new(stream_key(seed, replication, "transactions", "recovery"))
                .unit(),
            machines: OrderedMap::new(),
            actions: Actions::default(),
            most_failures: 0,
            given_up: OrderedMap::new(),
            overdue: Vec::from_iter(
                core.program
                    .transactions
                    .iter()
                    .map(|(_, step)| OverdueTransactions::new(model, step)),
            ),
            checkers: Checkers::default(),
        }
    }

    /// A task waits at the `transaction` step of this number.
    pub(crate) fn step(&mut self, core: &mut Core, waiting: StepId, step: u32) {
        let now = core.now;
        let (handler, key, origin) = core.step_context(waiting);
        if core.reporter.details {
            let what = span::Activity::Transaction { step };
            core.reporter.activity(waiting.task, what);
        }
        let number = step as usize;
        core.reporter
            .transaction(number, now, TransactionFact::Started);
        let plan = &self.plans[number];
        let coordinator = match plan.coordinator {
            None => Some(handler),
            Some(service) => {
                let key = Keyed::child(key ^ purpose::PICK, plan.parts.len() as u64);
                plan::pick_at(core, service, key, origin, handler)
            }
        };
        let parts = coordinator
            .and_then(|at| plan.pick_parts(core, &self.sites, (key, origin), [handler, at]));
        let (Some(coordinator), Some(parts)) = (coordinator, parts) else {
            // The handler's instance knows of no instance for one of them.
            let fact = TransactionFact::Ended { committed: false };
            core.reporter.transaction(number, now, fact);
            core.end_step(waiting, Outcome::Aborted);
            return;
        };
        let mut sites = match plan.protocol {
            TransactionProtocol::Tcc { .. } => Few::from_iter((0..parts.len() as u32).map(Site)),
            // A site joins an XA transaction when it has done its work.
            _ if plan.is_pinned() => Few::from_iter(parts.iter().map(|part| part.site)),
            _ => Few::new(),
        };
        sites.order();
        sites.dedup();
        let sites = Few::from_iter(sites.into_iter().map(|site| (site, SiteState::default())));
        let txn = self.ongoing.insert(|txn| Transaction {
            txn,
            step,
            key,
            origin,
            started: now,
            handler: handler.into(),
            waiting,
            concluded: false,
            messages: 0,
            parts,
            timers: Vec::with_capacity(2 * plan.parts.len() + 1),
            protocol: plan.protocol,
            coordinator: coordinator.into(),
            xa: plan.is_xa().then(Box::default),
            deadline: core.step_deadline(waiting),
            user: core.step_user(waiting),
            first_key: core.first_step_key(waiting.task),
            unsent: Vec::new(),
            progress: Progress::default(),
            sites,
        });
        if core.reporter.details {
            let (task, what) = (waiting.task, Note::Transaction(txn.0));
            core.reporter.span(SpanFact::Note { task, what });
        }
        if self.ongoing[txn].deadline != Instant::NEVER {
            self.under_deadline.insert(waiting, txn);
        }
        self.begin(core, txn);
        self.process(core, txn);
    }

    fn plan(&self, txn: Txn) -> &Plan {
        &self.plans[self.ongoing[txn].step as usize]
    }

    #[inline(always)]
    fn participation(&self, (txn, number): Claim) -> Participation {
        self.plan(txn).parts[number as usize]
    }

    pub(crate) fn timer(&mut self, core: &mut Core, timer: Timer) {
        match timer {
            Timer::Disk(site) if let Some(txn) = self.disk_done(core, site) => {
                self.process(core, txn)
            }
            Timer::Transaction(txn, site, kind) if self.ongoing.get(txn).is_some() => {
                self.ongoing[txn].take_timer(site, kind);
                if kind.limits_work() {
                    self.time_out_work(core, txn);
                }
                match kind {
                    TimerKind::WorkTimeout => self.work_timed_out(core, txn, site),
                    TimerKind::LockTimeout(part) => self.lock_timed_out(core, (txn, part)),
                    TimerKind::DeadlockCheck(part) => self.check_deadlock(core, (txn, part)),
                    TimerKind::RepeatBegin => self.ask_coordinator_to_begin(core, txn),
                    TimerKind::Retransmit => self.retransmit(core, txn, site),
                    TimerKind::StatementTimeout => self.roll_back(core, txn),
                    TimerKind::Recovery => self.run_recovery(core, txn, site),
                    TimerKind::RetransmitCalls => self.retransmit_calls(core, txn, site),
                    TimerKind::LateWork => {}
                    TimerKind::Reservation(part, _) => {
                        self.step_input(core, (txn, part), Input::Timer(kind))
                    }
                    TimerKind::TwoPhase(_) | TimerKind::Saga(_) | TimerKind::Tcc(_) => {
                        self.input(core, txn, site, Input::Timer(kind))
                    }
                }
                self.process(core, txn);
            }
            _ => {}
        }
    }

    /// Sets a timer at a site, which replaces one that is set for the same reason.
    fn set_timer(&mut self, core: &mut Core, at: Instant, of: (Txn, Site), kind: TimerKind) {
        let (txn, site) = of;
        self.cancel_timer(core, txn, site, kind);
        if at == Instant::NEVER {
            return;
        }
        let timer = crate::events::Timer::Transaction(Timer::Transaction(txn, site, kind));
        let owner = self.sites.owner_of_timers(site);
        let handle = match kind {
            // Its length varies.
            TimerKind::Recovery => core.set_timer(at, owner, timer),
            _ => core.set_timeout(at, owner, timer),
        };
        self.ongoing[txn]
            .timers
            .push(SiteTimer { site, kind, handle });
    }

    #[inline(always)]
    fn cancel_timer(&mut self, core: &mut Core, txn: Txn, site: Site, kind: TimerKind) {
        if let Some(handle) = self.ongoing[txn].take_timer(site, kind) {
            core.cancel_timer(handle);
        }
    }

    /// A site forces a record. `key` separates its draw from the others of the transaction: a number for the kind of
    /// record, and its site or step.
    fn force(&mut self, core: &mut Core, site: Site, key: (u64, u64), forced: Forced) {
        let transaction = &self.ongoing[forced.txn()];
        transaction.report(core, TransactionFact::Forced);
        let key = Keyed::child(purpose::FORCE + key.0, key.1);
        let bits = Keyed::new(Keyed::child(transaction.key, key));
        let plan = &self.plans[transaction.step as usize];
        let (owner, disk) = (self.sites[site].address(), &mut self.sites[site].disk);
        if let Some(time) = disk.force(transaction.txn, forced, plan.force.draw(bits)) {
            disk.timer = core.force_write(time, owner, disk_timer(site));
            if disk.timer.is_none() {
                self.disk_done(core, site);
            }
        }
    }

    /// Tells the state machines of a site what has happened, and collects their actions.
    #[inline(never)]
    fn input(&mut self, core: &Core, txn: Txn, site: Site, input: Input) {
        let step = self.ongoing[txn].step;
        let machines = self.machines.get_or_insert_with((site, step), || {
            let of = (site, &self.plans[step as usize]);
            recovery::machines(of, core.now, Vec::new(), &mut self.actions).0
        });
        machines.handle(core.now, (txn, site), input, &mut self.actions);
    }

    /// The current forced write at a site is complete; returns its transaction, if that is still open.
    fn disk_done(&mut self, core: &mut Core, site: Site) -> Option<Txn> {
        let (owner, disk) = (self.sites[site].address(), &mut self.sites[site].disk);
        disk.timer = None;
        let (forced, next) = disk.done()?;
        if let Some(time) = next {
            let timer = core.force_write(time, owner, disk_timer(site));
            // One that takes no time ends after what follows from this one.
            disk.timer =
                Some(timer.unwrap_or_else(|| core.set_timer(core.now, owner, disk_timer(site))));
        }
        let txn = self.ongoing.get(forced.txn())?.txn;
        match &forced {
            Forced::TwoPhase(record, _) => self.two_phase_forced(site, record),
            Forced::Saga(record, _) => self.saga_forced(core, record),
            Forced::Tcc(record, _, part) => self.tcc_forced(core, part.map_or(site, Site), record),
        }
        match forced.part() {
            Some(part) => self.step_forced(core, (txn, part), forced),
            None => self.input(core, txn, site, Input::Forced(forced)),
        }
        Some(txn)
    }

    /// Handles the consequences of what has just happened to a transaction, and drops it if it is over.
    fn process(&mut self, core: &mut Core, txn: Txn) {
        let before = core.agenda.len();
        self.apply_actions(core);
        // Calls that take no time arrive in their order, and the agenda returns its last entry first.
        if let Some(added) = core.agenda.get_mut(before..) {
            added.reverse();
        }
        self.report_violations(core);
        self.drop_if_over(core, txn);
    }

    #[inline(always)]
    fn apply_actions(&mut self, core: &mut Core) {
        while let Some((site, asker)) = self.actions.askers.pop_front() {
            match asker {
                Asker::TwoPhase(role) => {
                    let asked = match role {
                        Role::Coordinator => &mut self.actions.coordinator,
                        Role::Participant => &mut self.actions.participant,
                    };
                    let action = asked.take();
                    self.apply_two_phase_action(core, (site, role), action);
                }
                Asker::Saga => {
                    let action = self.actions.saga.take();
                    self.apply_saga_action(core, site, action);
                }
                Asker::Tcc => {
                    let action = self.actions.tcc.take();
                    self.apply_tcc_action(core, site, action);
                }
            }
        }
    }

    #[inline(always)]
    fn drop_if_over(&mut self, core: &mut Core, txn: Txn) {
        let Some(transaction) = self.ongoing.get(txn).filter(|it| it.is_over()) else {
            return;
        };
        let (plan, has_committed) = (self.plan(txn), transaction.has_committed());
        // The work of a participant may be on its way although its caller has given it up.
        if !has_committed && (transaction.parts.iter()).any(|it| it.step.expects_work(core, plan)) {
            let again = core.now + plan.retry;
            self.set_timer(core, again, (txn, NOWHERE), TimerKind::LateWork);
        } else {
            self.remove(core, txn);
        }
    }

    fn remove(&mut self, core: &mut Core, txn: Txn) {
        let transaction = self.ongoing.remove(txn);
        if transaction.started >= core.reporter.counters.from {
            self.overdue[transaction.step as usize].count(&transaction, core.now);
        }
        for timer in &transaction.timers {
            core.cancel_timer(timer.handle);
        }
        for part in &transaction.parts {
            for call in [part.work.call, part.completion.call].into_iter().flatten() {
                core.cancel_station_call(call);
            }
            for attempt in &part.attempts {
                core.answer_attempt(attempt.task, Outcome::Aborted);
            }
            if let Some(attempt) = part.served_by {
                core.roll_back_locally(attempt);
            }
        }
        let sites = transaction.sites.iter().map(|(site, _)| *site);
        let sites = sites.filter(|_| transaction.is_two_phase());
        for site in sites.chain([transaction.coordinator]) {
            if let Some(machines) = self.machines.get_mut(&(site, transaction.step)) {
                machines.forget(txn);
            }
            self.sites[site].disk.discard(txn);
        }
        self.checkers.forget(txn);
        if transaction.deadline != Instant::NEVER {
            self.under_deadline.remove(&transaction.waiting);
        }
        let committed = transaction.has_committed();
        if !committed {
            core.reporter.abort_finished(transaction.step as usize);
        }
        (core.data.orders).transaction_ended(transaction.origin.order, committed);
    }
}
