//! Counts the transactions that stay in doubt or half done far longer than their work takes, as after a crash.

use super::Transactions;
use super::transaction::Transaction;
use clock::{Duration, Instant};
use model::{Model, late_without_slo_after, rough_idle_time_ns};

/// Of the transactions of one step that began after the warm-up.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct OverdueTransactions {
    /// Every transaction is in doubt or half done for a moment. Only a longer time than this counts.
    limit: Duration,
    /// Those in which a participant was in doubt.
    pub in_doubt: u64,
    /// The sagas with a step that was done, but neither committed nor undone.
    pub half_done: u64,
    /// The longest time for which one of these was half done.
    pub longest_half_done: Duration,
}

impl OverdueTransactions {
    pub(super) fn new(model: &Model, step: &model::Transaction) -> Self {
        let work = step
            .participants
            .iter()
            .map(|part| rough_idle_time_ns(model, part.work));
        Self {
            limit: late_without_slo_after(work.sum()),
            ..Self::default()
        }
    }

    /// Counts a transaction that is over, or one that is not when the run ends.
    pub(super) fn count(&mut self, transaction: &Transaction, now: Instant) {
        let progress = &transaction.progress;
        let open_doubt = transaction.in_doubt_since().map(|vote| now.since(vote));
        self.in_doubt +=
            u64::from(progress.longest_doubt.max(open_doubt.unwrap_or_default()) > self.limit);
        let Some((first, last)) = progress.half_done else {
            return;
        };
        let is_still = transaction.parts.iter().any(|part| part.is_dirty);
        let time = if is_still { now } else { last }.since(first);
        if time > self.limit || progress.has_given_up {
            self.half_done += 1;
            self.longest_half_done = self.longest_half_done.max(time);
        }
    }
}

impl Transactions {
    /// By step, at the `end` of a run that is measured from `start`.
    pub(crate) fn overdue(&self, start: Instant, end: Instant) -> Vec<OverdueTransactions> {
        let mut all = self.overdue.clone();
        for transaction in self
            .ongoing
            .iter()
            .filter(|transaction| transaction.started >= start)
        {
            all[transaction.step as usize].count(transaction, end);
        }
        all
    }
}
