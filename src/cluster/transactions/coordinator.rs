//! The coordinator of a transaction and the handler that waits for it, which may be at different instances.

use super::events::{JobKind, TimerKind};
use super::machines::Input;
use super::{Body, Transactions, Txn};
use crate::core::Core;
use crate::facts::TransactionFact;
use model::TransactionProtocol;
use policy::Outcome;
use protocol::transaction::Outcome as Decision;

impl Transactions {
    /// The handler's instance begins a transaction. Only in two-phase commit can the coordinator be elsewhere.
    pub(super) fn begin(&mut self, core: &mut Core, txn: Txn) {
        let (transaction, checkers) = (&mut self.ongoing[txn], &mut self.checkers);
        let (handler, sites) = (transaction.handler, transaction.participants());
        match transaction.protocol {
            TransactionProtocol::TwoPhaseCommit { .. } | TransactionProtocol::Xa { .. } => {
                checkers.two_phase.begun(txn, &sites)
            }
            TransactionProtocol::Saga { .. } => checkers.saga.begun(txn, sites.len()),
            TransactionProtocol::Tcc { .. } => checkers.tcc.begun(txn, &sites),
        }
        if transaction.xa.is_some() {
            self.request_work(core, txn, 0);
        } else if transaction.coordinator == handler {
            self.on_begin(core, txn);
        } else if transaction.site(handler).is_some() {
            self.enlist(core, txn, handler);
            for part in self.ongoing[txn].parts_at(handler) {
                self.call(core, (txn, part), JobKind::Work);
            }
            self.work_at(core, txn, handler);
        } else {
            self.ask_coordinator_to_begin(core, txn);
        }
    }

    /// The handler's instance asks the coordinator at another instance to begin, and repeats this until it
    /// learns the outcome.
    pub(crate) fn ask_coordinator_to_begin(&mut self, core: &mut Core, txn: Txn) {
        let transaction = &self.ongoing[txn];
        let (handler, to) = (transaction.handler, transaction.coordinator);
        let again = core.now + self.plans[transaction.step as usize].retry;
        self.send(core, txn, handler, to, Body::Begin);
        self.set_timer(core, again, (txn, handler), TimerKind::RepeatBegin);
    }

    /// The coordinator is asked to begin. It does so once; afterwards it answers with its decision.
    pub(crate) fn on_begin(&mut self, core: &mut Core, txn: Txn) {
        let transaction = &mut self.ongoing[txn];
        let (site, handler) = (transaction.coordinator, transaction.handler);
        if !std::mem::replace(&mut transaction.progress.begun, true) {
            let participants = transaction.participants();
            self.input(core, txn, site, Input::Begin(participants));
        } else if let Some(outcome) = transaction.progress.outcome {
            self.send(core, txn, site, handler, Body::Outcome(outcome));
        }
    }

    /// The coordinator has decided. It tells the handler, unless that learns it as a participant.
    pub(crate) fn coordinator_decided(&mut self, core: &mut Core, txn: Txn, outcome: Decision) {
        let transaction = &mut self.ongoing[txn];
        let (site, handler) = (transaction.coordinator, transaction.handler);
        transaction.progress.outcome = Some(outcome);
        transaction.drop_statements();
        self.cancel_work(core, txn);
        let transaction = &mut self.ongoing[txn];
        if transaction.xa.is_some() && outcome == Decision::Commit {
            // The handler waits for the commits.
            return;
        }
        if !transaction.concluded && (site == handler || transaction.site(handler).is_none()) {
            self.send(core, txn, site, handler, Body::Outcome(outcome));
        }
    }

    /// A handler was stopped. If its deadline has done that, it also ends the work of participants, but not a commit.
    pub(super) fn deadline_expired(&mut self, core: &mut Core, txn: Txn) {
        let transaction = &self.ongoing[txn];
        let is_working = transaction
            .parts
            .iter()
            .any(|part| !part.work.has_succeeded);
        let is_up =
            [transaction.handler, transaction.coordinator].map(|at| self.sites[at].is_up(core));
        if core.now >= transaction.deadline
            && is_working
            && transaction.progress.outcome.is_none()
            && is_up == [true; 2]
        {
            self.abort(core, txn);
            self.process(core, txn);
        }
    }

    /// The step of a transaction learns the outcome; the handler continues, if it still waits.
    pub(crate) fn conclude(&mut self, core: &mut Core, txn: Txn, outcome: Decision) {
        let transaction = &mut self.ongoing[txn];
        if std::mem::replace(&mut transaction.concluded, true) {
            return;
        }
        let (waiting, handler) = (transaction.waiting, transaction.handler);
        let committed = outcome == Decision::Commit;
        transaction.report(core, TransactionFact::Ended { committed });
        let outcome = if committed {
            Outcome::Success
        } else {
            Outcome::Aborted
        };
        self.cancel_timer(core, txn, handler, TimerKind::RepeatBegin);
        core.end_step(waiting, outcome);
    }
}
