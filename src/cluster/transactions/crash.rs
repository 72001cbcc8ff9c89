//! What crashes and restarts of instances mean for transactions: an instance loses its state machines, their
//! timers and the part of its log that is not stable. It keeps the rest of the log, and the locks of
//! participants that have voted.

use crate::core::Core;
use crate::core::id::{InstanceId, StepId};
use crate::facts::TransactionFact;
use crate::stations::Station;
use crate::transactions::disk::Record;
use crate::transactions::transaction::Agreement;
use crate::transactions::two_phase::{Machines, Role, coordinator_config, participant_config};
use crate::transactions::{Transactions, Txn};
use policy::Outcome as CallOutcome;
use protocol::ordered_map::OrderedMap;
use protocol::two_phase_commit::{Coordinator, Outcome, Participant, Record as LogRecord, Site};

/// The stable part of an instance's log for one step, by protocol. A step uses only one.
#[derive(Default)]
struct Logs {
    two_phase: Vec<LogRecord>,
    saga: Vec<protocol::saga::Record>,
    tcc: Vec<protocol::tcc::Record>,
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
            self.sagas.remove(&(id, step));
            self.tccs.remove(&(id, step));
        }
        let all = self.ongoing.all();
        for &txn in &all {
            self.handler_down(core, txn, id);
            self.site_down(core, txn, id);
        }
        for txn in all {
            self.settle(core, txn);
        }
    }

    /// An instance has restarted: both roles recover from its log.
    fn started(&mut self, core: &mut Core, id: InstanceId) {
        // Messages already come while the instance prepares, so it has recovered then.
        if self.plans.is_empty() || std::mem::replace(&mut self.disks[id.index()].recovered, true) {
            return;
        }
        let mut by_step: OrderedMap<u32, Logs> = OrderedMap::new();
        for (txn, record) in self.disks[id.index()].stable() {
            if let Some(transaction) = self.ongoing.get(txn) {
                let logs = by_step.get_or_default(transaction.step);
                match record {
                    Record::TwoPhase(record) => logs.two_phase.push(record),
                    Record::Saga(record) => logs.saga.push(record),
                    Record::Tcc(record) => logs.tcc.push(record),
                }
            }
        }
        for (&step, logs) in by_step.iter() {
            if !logs.two_phase.is_empty() {
                self.recover(core, id, step, &logs.two_phase);
            }
            if !logs.saga.is_empty() {
                self.recover_saga(core, id, step, &logs.saga);
            }
            if !logs.tcc.is_empty() {
                self.recover_tcc(core, id, step, &logs.tcc);
            }
        }
        let concerned: Vec<Txn> = self.disks[id.index()].transactions().collect();
        self.do_requests(core);
        for txn in concerned {
            self.settle(core, txn);
        }
    }

    fn knows(&self, step: StepId) -> bool {
        let mut ongoing = self.ongoing.iter();
        ongoing.any(|transaction| transaction.waiting == step && !transaction.concluded)
    }

    fn orders(&self, _: &Core) -> Vec<u32> {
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
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let timers = std::mem::take(&mut transaction.timers).into_iter();
        let (gone, left): (Vec<_>, Vec<_>) = timers.partition(|timer| timer.site == id);
        transaction.timers = left;
        if transaction.handler == id && !transaction.concluded {
            transaction.concluded = true;
            let (step, started) = (transaction.step as usize, transaction.started);
            core.observer
                .transaction(step, started, TransactionFact::Lost);
            self.tell_balancers(core, txn, CallOutcome::Unavailable);
        }
        for timer in gone {
            core.cancel_timer(timer.handle);
        }
    }

    /// Whatever a transaction had at this instance is lost, except for what is stable.
    fn site_down(&mut self, core: &mut Core, txn: Txn, id: InstanceId) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        match transaction.agreement {
            Agreement::TwoPhase(_) => {}
            Agreement::Saga(_) => return self.saga_down(core, txn, id),
            Agreement::Tcc(_) => return self.tcc_down(core, txn, id),
        }
        let two_phase = transaction.two_phase();
        if two_phase.lead.coordinator == id
            && two_phase.lead.begun
            && two_phase.lead.outcome != Some(Outcome::Commit)
        {
            // Without a stable commit record, it answers every inquiry with abort.
            two_phase.lead.outcome = Some(Outcome::Abort);
            two_phase.lead.ended = true;
        }
        let Some(state) = two_phase.site(id) else {
            return;
        };
        let disk = &self.disks[id.index()];
        let prepared = disk
            .stable_of(txn)
            .any(|record| matches!(record, Record::TwoPhase(LogRecord::Prepared { .. })));
        if state.enlisted && !prepared {
            state.over = true;
            self.release_parts(core, txn, id);
        }
    }

    /// Recovers the state machines of an instance for one step, from the stable part of its log.
    fn recover(&mut self, core: &mut Core, id: InstanceId, step: u32, log: &[LogRecord]) {
        let plan = &self.plans[step as usize];
        let (coordinator, participant) = (coordinator_config(plan), participant_config(plan));
        let mut out = std::mem::take(&mut self.out);
        let coordinator = Coordinator::recover(coordinator, core.now, log, &mut out);
        self.note(id, Role::Coordinator, &mut out);
        let mut out = std::mem::take(&mut self.out);
        let participant =
            Participant::recover(Site(id.into()), participant, core.now, log, &mut out);
        self.note(id, Role::Participant, &mut out);
        let (Ok(coordinator), Ok(participant)) = (coordinator, participant) else {
            unreachable!("intervals of a checked model are above 0");
        };
        for txn in participant.in_doubt() {
            if let Some(transaction) = self.ongoing.get_mut(txn)
                && let Some(state) = transaction.two_phase().site(id)
            {
                // An abort whose record was lost in the crash is requested again.
                state.over = false;
            }
        }
        let machines = Machines {
            coordinator,
            participant,
        };
        self.machines.insert((id, step), machines);
    }
}
