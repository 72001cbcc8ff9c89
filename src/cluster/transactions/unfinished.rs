//! The transactions that are not over when a run ends.

use super::Transactions;
use super::transaction::Transaction;
use crate::core::OrderId;
use clock::Instant;
use protocol::transaction::Outcome;

/// A transaction that is not over.
#[derive(Clone, Copy, Debug)]
pub struct UnfinishedTransaction {
    /// The number of its step.
    pub step: usize,
    /// When it began.
    pub started: Instant,
    /// The first vote of a participant that still does not know the outcome.
    pub in_doubt_since: Option<Instant>,
    /// Whether it is a saga that has aborted, with a step that is not undone.
    pub is_half_done: bool,
}

impl Transactions {
    pub(crate) fn unfinished(&self) -> impl Iterator<Item = UnfinishedTransaction> {
        let ongoing = self
            .ongoing
            .iter()
            .map(|transaction| UnfinishedTransaction {
                step: transaction.step as usize,
                started: transaction.started,
                in_doubt_since: transaction.in_doubt_since(),
                is_half_done: transaction.progress.outcome == Some(Outcome::Abort)
                    && transaction.parts.iter().any(|part| part.is_dirty),
            });
        let given_up = self
            .given_up
            .iter()
            .map(|(_, &(step, started))| UnfinishedTransaction {
                step,
                started,
                in_doubt_since: None,
                is_half_done: true,
            });
        ongoing.chain(given_up)
    }

    /// The transactions that will never finish. Either nothing will release their reservation, or their undo or confirmation has
    /// failed more often than any that succeeded in the end. The latter count only if one has failed more often than chance explains.
    fn hopeless(&self) -> impl Iterator<Item = &Transaction> {
        let usual = self.most_failures;
        let is_any = (self.ongoing.iter()).any(|it| it.progress.failures > (2 * usual).max(3));
        self.ongoing.iter().filter(move |it| {
            is_any && it.progress.failures > usual
                || it.parts.iter().any(|part| part.step.is_hanging)
        })
    }

    /// The step and the start of each of them, and of each saga that has given up an undo.
    pub(crate) fn stuck(&self) -> impl Iterator<Item = (usize, Instant)> {
        let stuck = self.hopeless().filter(|it| !it.progress.has_given_up);
        let given_up = self.given_up.iter().map(|(_, saga)| *saga);
        stuck
            .map(|it| (it.step as usize, it.started))
            .chain(given_up)
    }

    /// The orders of those that have aborted.
    pub(crate) fn stuck_orders(&self) -> impl Iterator<Item = OrderId> {
        let aborted = self.hopeless().filter(|it| !it.has_committed());
        aborted.map(|it| it.origin.order)
    }
}
