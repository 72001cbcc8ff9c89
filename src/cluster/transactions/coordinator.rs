//! The coordinator of a transaction and the handler that waits for it, which may be at different instances.

use super::events::Reason;
use super::transaction::Agreement;
use super::{Body, Transactions, Txn};
use crate::core::Core;
use crate::facts::TransactionFact;
use policy::Outcome;
use protocol::transaction::Outcome as Agreed;

impl Transactions {
    /// The coordinator begins.
    pub(crate) fn begin_at_coordinator(&mut self, core: &mut Core, txn: Txn) {
        let transaction = self.ongoing.get(txn);
        match transaction.map(|transaction| &transaction.agreement) {
            Some(Agreement::TwoPhase(_)) => self.ask_for_votes(core, txn),
            Some(Agreement::Saga(_)) => self.begin_saga(core, txn),
            Some(Agreement::Tcc(_)) => self.begin_tcc(core, txn),
            None => {}
        }
    }

    /// The handler's instance asks the coordinator at another instance to begin, and repeats this until it
    /// learns the outcome.
    pub(crate) fn ask_coordinator_to_begin(&mut self, core: &mut Core, txn: Txn) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let (handler, step) = (transaction.handler, transaction.step);
        let to = transaction.lead().coordinator;
        let again = core.now + self.plans[step as usize].retry;
        self.send(core, txn, handler, to, Body::Begin);
        self.set_timer(core, again, txn, handler, Reason::Ask);
    }

    /// The coordinator is asked to begin. It does so once; afterwards it answers with its decision.
    pub(crate) fn asked_to_begin(&mut self, core: &mut Core, txn: Txn) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        let handler = transaction.handler;
        let lead = transaction.lead();
        match (lead.begun, lead.outcome) {
            (false, _) => self.begin_at_coordinator(core, txn),
            (true, Some(outcome)) => {
                let from = lead.coordinator;
                self.send(core, txn, from, handler, Body::Outcome(outcome));
            }
            (true, None) => {}
        }
    }

    /// The coordinator of a saga, or of TCC, has decided. It runs at the handler's own instance.
    pub(crate) fn coordinator_decided(&mut self, core: &mut Core, txn: Txn, outcome: Agreed) {
        if let Some(transaction) = self.ongoing.get_mut(txn) {
            transaction.lead().outcome = Some(outcome);
            self.conclude(core, txn, outcome);
        }
    }

    /// The step of a transaction learns the outcome; the handler continues, if it still waits.
    pub(crate) fn conclude(&mut self, core: &mut Core, txn: Txn, outcome: Agreed) {
        let Some(transaction) = self.ongoing.get_mut(txn) else {
            return;
        };
        if std::mem::replace(&mut transaction.concluded, true) {
            return;
        }
        let (waiting, handler) = (transaction.waiting, transaction.handler);
        let committed = outcome == Agreed::Commit;
        let fact = TransactionFact::Ended { committed };
        core.observer
            .transaction(transaction.step as usize, transaction.started, fact);
        let outcome = if committed {
            Outcome::Success
        } else {
            Outcome::Aborted
        };
        self.cancel_timer(core, txn, handler, Reason::Ask);
        self.tell_balancers(core, txn, outcome);
        core.end_step(waiting, outcome);
    }
}
