//! Checks on transactions from outside of the protocols: the checkers of their rules, whether a participant
//! will never learn the outcome, and whether this station's records are consistent.

use super::Transactions;
use super::transaction::Stage;
use crate::core::Core;
use crate::limits::Violation;
use clock::Duration;
use protocol::ordered_map::OrderedMap;
use protocol::transaction::Txn;
use protocol::two_phase_commit::Checker;
use protocol::{saga, tcc};
use sorted::Order;

/// The number of retry intervals after which a participant is reported that is still in doubt although nothing
/// prevents an answer.
const STUCK_AFTER_RETRIES: u64 = 100;

/// Follows all transactions.
#[derive(Debug, Default)]
pub(crate) struct Checkers {
    pub(crate) two_phase: Checker,
    pub(crate) saga: saga::Checker,
    pub(crate) tcc: tcc::Checker,
    /// The number of their violations that were reported.
    reported: [usize; 3],
}

impl Checkers {
    /// Nothing more will be reported about a transaction.
    pub(crate) fn forget(&mut self, txn: Txn) {
        self.two_phase.forget(txn);
        self.saga.forget(txn);
        self.tcc.forget(txn);
    }
}

impl Transactions {
    /// Errors in the records of transactions.
    pub(super) fn check_records(&self, core: &Core) -> Vec<String> {
        let traffic = self.audit_traffic(core).into_iter();
        let keys = self.audit_locks().into_iter();
        traffic
            .chain(keys)
            .chain(self.audit_dirty_keys(core))
            .collect()
    }

    /// Reports the violations that the checkers have found.
    #[inline(always)]
    pub(crate) fn report_violations(&mut self, core: &mut Core) {
        let checkers = &mut self.checkers;
        let found = [
            checkers.two_phase.violations().len(),
            checkers.saga.violations().len(),
            checkers.tcc.violations().len(),
        ];
        if found.iter().sum::<usize>() != checkers.reported.iter().sum::<usize>() {
            let reported = std::mem::replace(&mut checkers.reported, found);
            self.report_from(core, reported);
        }
    }

    #[cold]
    fn report_from(&self, core: &mut Core, reported: [usize; 3]) {
        let checkers = &self.checkers;
        let atomic = checkers.two_phase.violations()[reported[0]..].iter();
        let saga = checkers.saga.violations()[reported[1]..].iter();
        let tcc = checkers.tcc.violations()[reported[2]..].iter();
        let new = atomic
            .map(ToString::to_string)
            .chain(saga.map(ToString::to_string))
            .chain(tcc.map(ToString::to_string));
        for what in new.collect::<Vec<String>>() {
            core.report_violation("transactions are atomic", what);
        }
    }

    /// Participants that wait for an outcome although all instances are up, the network delivers messages, and
    /// nothing is in transit.
    pub(crate) fn stuck_in_doubt(&self, core: &Core) -> Vec<Violation> {
        let now = core.engine.now();
        let calm = core.healthy_since;
        let disturbed = core.instances.iter().any(|i| !i.is_up() || i.pauses > 0);
        if disturbed || !core.network.is_healthy() {
            return Vec::new();
        }
        let mut found = Vec::new();
        for transaction in self.ongoing.iter().filter(|it| it.is_two_phase()) {
            let plan = &self.plans[transaction.step as usize];
            let retry = plan.retry.as_nanos().saturating_mul(STUCK_AFTER_RETRIES);
            let patience = Duration::from_nanos(retry).saturating_add(plan.timeout);
            let patience = (plan.recovery()).map_or(patience, |job| {
                patience
                    .saturating_add(job.every)
                    .saturating_add(job.older_than)
            });

            // A commit may wait for the disk.
            let disk = &self.sites[transaction.coordinator].disk;
            let awaited = transaction.awaited().map(|site| &self.sites[site].disk);
            let is_writing = disk.is_busy() || awaited.is_some_and(|disk| disk.is_busy());
            let is_failing_over = transaction
                .sites
                .iter()
                .any(|(site, _)| self.sites[*site].awaits_promotion);
            if transaction.messages > 0 || is_writing || is_failing_over {
                continue;
            }
            for (site, state) in transaction.sites.iter().filter(|(_, state)| !state.decided) {
                if let Some(voted) = state.voted
                    && now.since(voted.max(calm)) > patience
                {
                    let txn = transaction.txn;
                    let what = format!("{txn}: {site} has been in doubt since {voted}");
                    found.push(core.new_violation("participants in doubt learn the outcome", what));
                }
            }
        }
        found
    }

    /// The messages and timers are those that the transactions have counted.
    fn audit_traffic(&self, core: &Core) -> Vec<String> {
        let mut errors = Vec::new();
        let mut messages: OrderedMap<Txn, u32> = OrderedMap::new();
        for message in core.messages.in_flight() {
            if let crate::events::Message::Transaction(message) = message {
                *messages.get_or_default(message.txn) += 1;
            }
        }
        for transaction in self.ongoing.iter() {
            let (txn, counted) = (transaction.txn, transaction.messages);
            let actual = messages.remove(&txn).unwrap_or(0);
            if actual != counted {
                errors.push(format!("{txn} counts {counted} messages, and has {actual}"));
            }
            for timer in &transaction.timers {
                let owner = self.sites.owner_of_timers(timer.site);
                if !core.messages.is_set(timer.handle, owner) {
                    errors.push(format!("{txn} counts on a timer that is not set"));
                }
            }
        }
        if let Some(txn) = messages.keys().next() {
            errors.push(format!("a message is about {txn}, which is over"));
        }
        errors
    }

    /// The dirty keys are those that unfinished sagas have changed, and no others.
    fn audit_dirty_keys(&self, core: &Core) -> Vec<String> {
        let mut expected = vec![Vec::new(); self.locks.len()];
        for transaction in self.ongoing.iter() {
            let plan = &self.plans[transaction.step as usize];
            let steps = transaction.parts.iter().zip(&plan.parts);
            for (part, participation) in steps.filter(|(part, _)| part.is_dirty) {
                let keys = part.keys.iter().map(|&key| (key, transaction.txn));
                expected[participation.service as usize].extend(keys);
            }
        }
        let mut errors = Vec::new();
        for (service, mut expected) in expected.into_iter().enumerate() {
            let mut actual: Vec<_> = core.data.dirty_keys.of(service).collect();
            actual.order();
            expected.order();
            if actual != expected {
                errors.push(format!(
                    "the marked keys of service {service} are not those that sagas have changed"
                ));
            }
        }
        errors
    }

    /// The keys that are locked, and waited for, are those in the participants' records.
    fn audit_locks(&self) -> Vec<String> {
        let mut errors = Vec::new();
        let services = self.locks.len();
        let mut held: Vec<OrderedMap<(u32, Txn), u32>> = vec![OrderedMap::new(); services];
        let mut waiting = vec![0_usize; services];
        for transaction in self.ongoing.iter() {
            let plan = &self.plans[transaction.step as usize];
            for (part, participation) in transaction.parts.iter().zip(&plan.parts) {
                let service = participation.service as usize;
                for &key in &part.keys[..part.held as usize] {
                    *held[service].get_or_default((key, transaction.txn)) += 1;
                }
                waiting[service] += usize::from(part.stage == Stage::Waiting);
            }
        }
        for (service, locks) in self.locks.iter().enumerate() {
            let actual: OrderedMap<_, _> = locks
                .held()
                .map(|(key, txn, holds)| ((key, txn), holds))
                .collect();
            if !actual.iter().eq(held[service].iter()) {
                errors.push(format!(
                    "the locked keys of service {service} are not those that its participants hold"
                ));
            }
            if locks.waiting().count() != waiting[service] {
                errors.push(format!(
                    "service {service} counts other waiting participants than its locks"
                ));
            }
        }
        errors
    }
}
