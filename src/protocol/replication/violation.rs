//! The rules of a replicated log, as the ways to break them.

use super::{Entry, Node, Term};

/// A broken rule, as the [`Checker`](super::Checker) reports it.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Violation {
    /// Two replicas led in the same term.
    #[error("{term}: {first} and {second} lead")]
    TwoLeaders {
        /// The term.
        term: Term,
        /// The first leader.
        first: Node,
        /// The second leader.
        second: Node,
    },
    /// Two replicas reported different entries with the same index.
    #[error("{node} committed a different entry {index} than other replicas")]
    Disagreement {
        /// The index; for forgotten entries, the last of them.
        index: u64,
        /// The replica that contradicts the earlier ones.
        node: Node,
    },
    /// An acknowledged entry was replaced by another one.
    #[error("{entry} was acknowledged as number {index}, but {node} has a different entry there")]
    AcknowledgedLost {
        /// The acknowledged entry.
        entry: Entry,
        /// Its index.
        index: u64,
        /// The replica with another entry at this index.
        node: Node,
    },
    /// A replica skipped an entry, or reported one again without a crash.
    #[error("{node} committed entry {index}; expected {due}")]
    OutOfOrder {
        /// The replica.
        node: Node,
        /// The reported index.
        index: u64,
        /// The expected index.
        due: u64,
    },
    /// An entry was committed twice.
    #[error("{entry} is committed as number {first} and {second}")]
    CommittedTwice {
        /// The entry.
        entry: Entry,
        /// Its first index.
        first: u64,
        /// Its second index.
        second: u64,
    },
    /// An entry was committed that was never proposed, or is among the forgotten ones.
    #[error("{entry} is committed as number {index}, and was never proposed")]
    NeverProposed {
        /// The entry.
        entry: Entry,
        /// Its index.
        index: u64,
    },
    /// An entry was acknowledged before any replica reported it as committed.
    #[error("{entry} was acknowledged before it was committed")]
    AcknowledgedEarly {
        /// The entry.
        entry: Entry,
    },
    /// A leader answered a read on its own, and missed entries that were acknowledged before the read began.
    #[error(
        "{node} answered a read locally with {knew} entries; {acknowledged} were acknowledged before"
    )]
    LeaderReadMissed {
        /// The leader.
        node: Node,
        /// The last index that it had reported.
        knew: u64,
        /// The last index that was acknowledged when the read began.
        acknowledged: u64,
    },
    /// A replica restored a prefix that is not committed, or that it had reported already.
    #[error("{node} began at {index}, which is no prefix of its own")]
    FalseSnapshot {
        /// The replica.
        node: Node,
        /// The last index of the prefix.
        index: u64,
    },
}
