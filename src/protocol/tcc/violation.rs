//! The rules of try, confirm, cancel and of its logs, as the ways to break them.

use crate::transaction::{Site, Txn};

/// A broken rule, as the [`Checker`](super::Checker) reports it. A site in it is the one that broke the rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Violation {
    /// The decision was to confirm, although this participant had not reserved.
    #[error("{0} is to be confirmed, and {1} has not reserved")]
    ConfirmWithoutTry(Txn, Site),
    /// A participant confirmed without a decision to confirm.
    #[error("{0}: {1} has confirmed what was not decided")]
    ConfirmedUndecided(Txn, Site),
    /// A participant cancelled after a decision to confirm, and before its reservation had expired.
    #[error("{0}: {1} has cancelled what is to be confirmed")]
    CancelledDecided(Txn, Site),
    /// A reservation ended twice.
    #[error("{0}: {1} has ended it twice")]
    EndedTwice(Txn, Site),
    /// A participant reserved for a transaction that had ended there, so that no message releases the reservation.
    #[error("{0}: {1} has reserved for it after its end")]
    Hanging(Txn, Site),
    /// The decision on the transaction was reversed.
    #[error("{0} was decided twice, differently")]
    Reversal(Txn),
    /// The reported ending contradicts the participants.
    #[error("{0} was reported with the wrong outcome")]
    WrongEnding(Txn),
    /// The decision to confirm was reported before its record was stable.
    #[error("{0}: {1} sent the decision before it was stable")]
    ConfirmBeforeLog(Txn, Site),
    /// A participant answered before the record of its answer was stable.
    #[error("{0}: {1} answered before its record was stable")]
    AnswerBeforeLog(Txn, Site),
}
