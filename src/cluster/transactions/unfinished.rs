//! The transactions that are not over when a run ends.

use super::Transactions;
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

    /// The step and the start of each transaction whose undo or confirmation has failed more often than any that succeeded
    /// in the end. None unless one of them has failed more often than chance explains. Sagas that have given up an undo
    /// always count.
    pub(crate) fn stuck(&self) -> impl Iterator<Item = (usize, Instant)> {
        let usual = self.most_failures;
        let is_any = (self.ongoing.iter()).any(|it| it.progress.failures > (2 * usual).max(3));
        let stuck = (self.ongoing.iter()).filter(move |it| is_any && it.progress.failures > usual);
        let stuck = stuck.filter(|it| !self.given_up.contains_key(&it.txn));
        let given_up = self.given_up.iter().map(|(_, saga)| *saga);
        stuck
            .map(|it| (it.step as usize, it.started))
            .chain(given_up)
    }
}
