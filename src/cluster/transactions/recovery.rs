//! What crashes and restarts of instances mean for transactions: an instance loses its state machines, their
//! timers and the part of its log that is not stable. It keeps the rest of the log, and the locks of
//! participants that have voted.

use super::machines::{Actions, Machines};
use super::plan::Plan;
use super::{Transactions, Txn, saga, tcc, two_phase};
use crate::core::{Core, InstanceId, OrderId, StepId};
use crate::facts::TransactionFact;
use crate::stations::Station;
use crate::transactions::disk::Record;
use clock::Instant;
use model::TransactionProtocol;
use policy::Outcome as CallOutcome;
use protocol::ordered_map::OrderedMap;
use protocol::saga::Record as SagaRecord;
use protocol::transaction::Outcome;

/// The state machines of an instance for one step after this log, and the transactions about which it is in doubt.
#[cold]
pub(super) fn machines(
    of: (InstanceId, &Plan),
    now: Instant,
    log: Vec<Record>,
    out: &mut Actions,
) -> (Box<dyn Machines>, Vec<Txn>) {
    match of.1.protocol {
        TransactionProtocol::Saga => (saga::recover(of, now, log, out), Vec::new()),
        TransactionProtocol::Tcc { .. } => (tcc::recover(of, now, log, out), Vec::new()),
        TransactionProtocol::TwoPhaseCommit { .. } => two_phase::recover(of, now, log, out),
    }
}

impl Station for Transactions {
    fn crashed(&mut self, core: &mut Core, id: InstanceId) {
        if self.plans.is_empty() {
            return;
        }
        let disk = &mut self.disks[id.index()];
        disk.crash();
        if let Some(handle) = disk.timer.take() {
            core.cancel_timer(handle);
        }
        for step in 0..self.plans.len() as u32 {
            self.machines.remove(&(id, step));
        }
        let all = Vec::from_iter(self.ongoing.iter().map(|transaction| transaction.txn));
        for &txn in &all {
            self.handler_down(core, txn, id);
            self.site_down(core, txn, id);
        }
        for txn in all {
            self.process(core, txn);
        }
    }

    /// An instance has restarted: both roles recover from its log.
    fn started(&mut self, core: &mut Core, id: InstanceId) {
        // Messages already arrive while the instance runs its start-up steps, so it recovers before them.
        if self.plans.is_empty() || std::mem::replace(&mut self.disks[id.index()].recovered, true) {
            return;
        }
        let mut by_step: OrderedMap<u32, Vec<Record>> = OrderedMap::new();
        for (txn, record) in self.disks[id.index()].stable() {
            if let Some(transaction) = self.ongoing.get(txn) {
                by_step.get_or_default(transaction.step).push(record);
            }
        }
        for step in Vec::from_iter(by_step.keys().copied()) {
            self.recover(core, id, step, by_step.remove(&step).unwrap_or_default());
        }
        let concerned: Vec<Txn> = self.disks[id.index()].transactions().collect();
        for txn in concerned {
            self.process(core, txn);
        }
    }

    fn owns_step(&self, step: StepId) -> bool {
        let mut ongoing = self.ongoing.iter();
        ongoing.any(|transaction| transaction.waiting == step && !transaction.concluded)
    }

    fn orders(&self, _: &Core) -> Vec<OrderId> {
        let ongoing = self.ongoing.iter();
        ongoing
            .map(|transaction| transaction.origin.order)
            .collect()
    }

    fn audit(&self, core: &Core) -> Vec<String> {
        self.check_records(core)
    }
}

impl Transactions {
    /// The handler of a transaction is lost with this instance, if it was there.
    fn handler_down(&mut self, core: &mut Core, txn: Txn, id: InstanceId) {
        let transaction = &mut self.ongoing[txn];
        let timers = std::mem::take(&mut transaction.timers).into_iter();
        let (gone, left): (Vec<_>, Vec<_>) = timers.partition(|timer| timer.site == id);
        transaction.timers = left;
        if transaction.handler == id && !transaction.concluded {
            transaction.concluded = true;
            transaction.report(core, TransactionFact::Lost);
            self.report_to_balancers(core, txn, CallOutcome::Unavailable);
        }
        for timer in gone {
            core.cancel_timer(timer.handle);
        }
    }

    /// Whatever a transaction had at this instance is lost, except for what is stable.
    fn site_down(&mut self, core: &mut Core, txn: Txn, id: InstanceId) {
        let transaction = &mut self.ongoing[txn];
        let (is_saga, progress) = (transaction.is_saga(), &mut transaction.progress);
        let is_committed = progress.outcome == Some(Outcome::Commit);
        if transaction.coordinator == id && progress.begun && !is_committed {
            // It forgets the transaction, which then aborts. Only a saga that it has logged is taken up again.
            let is_begun = |r: &Record| matches!(r, Record::Saga(SagaRecord::Begun { .. }));
            progress.outcome = Some(Outcome::Abort);
            progress.ended |= !self.disks[id.index()].stable_of(txn).any(is_begun);
        }
        if let Some(state) = transaction.site(id) {
            (state.running, state.failed) = (0, false);
            if is_saga || state.open && !state.prepared {
                self.close_site(core, txn, id);
            }
        }
    }

    /// Creates the state machines of an instance for one step, from the stable part of its log.
    pub(super) fn recover(&mut self, core: &Core, id: InstanceId, step: u32, log: Vec<Record>) {
        let plan = &self.plans[step as usize];
        let (machines, in_doubt) = machines((id, plan), core.now, log, &mut self.actions);
        self.machines.insert((id, step), machines);
        for txn in in_doubt {
            if let Some(state) = self.ongoing[txn].site(id) {
                // An abort whose record was lost in the crash is requested again.
                state.open = true;
            }
        }
    }
}
