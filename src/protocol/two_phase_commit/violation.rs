//! The rules of atomic commitment and of presumed abort's log, as the ways to break them.

use crate::transaction::{Outcome, Site, Txn};

/// A broken rule, as the [`Checker`](super::Checker) reports it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Violation {
    /// AC1: two sites decided differently.
    #[error("{txn}: {committed} committed, {aborted} aborted")]
    Disagreement {
        /// The transaction.
        txn: Txn,
        /// A site that committed.
        committed: Site,
        /// A site that aborted.
        aborted: Site,
    },
    /// AC2: a site reversed its decision.
    #[error("{txn}: {site} decided to {first}, and later changed its decision")]
    Reversal {
        /// The transaction.
        txn: Txn,
        /// The site.
        site: Site,
        /// Its first decision.
        first: Outcome,
    },
    /// AC3: a commit, although a participant had no stable prepared record and did not only read.
    #[error("{txn}: committed, but {participant} has not voted yes")]
    CommitWithoutVote {
        /// The transaction.
        txn: Txn,
        /// The participant that had not voted yes, or could lose its vote in a crash.
        participant: Site,
    },
    /// A commit was decided before the coordinator's commit record was stable.
    #[error("{txn}: {site} committed before the commit record was stable")]
    CommitBeforeLog {
        /// The transaction.
        txn: Txn,
        /// The site that decided.
        site: Site,
    },
    /// A yes was sent before the prepared record was stable.
    #[error("{txn}: {site} voted yes before its prepared record was stable")]
    VoteBeforeLog {
        /// The transaction.
        txn: Txn,
        /// The site that voted.
        site: Site,
    },
    /// An acknowledgement was sent before the participant's commit record was stable.
    #[error("{txn}: {site} acknowledged before its commit record was stable")]
    AckBeforeLog {
        /// The transaction.
        txn: Txn,
        /// The site that acknowledged.
        site: Site,
    },
}
