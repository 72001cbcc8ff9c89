//! The cost of a transaction: its messages and forced writes, and the longest chain of each.

/// The cost of a transaction so far. Messages count when they are sent, lost or not.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Cost {
    /// *Prepare* messages.
    pub prepares: u64,
    /// Votes of any kind.
    pub votes: u64,
    /// Outcomes sent by the coordinator or by other participants.
    pub decisions: u64,
    /// Acknowledgements.
    pub acks: u64,
    /// Inquiries, to the coordinator or to other participants.
    pub inquiries: u64,
    /// Prepared records forced by participants.
    pub forced_prepared: u64,
    /// Commit records forced by the coordinator.
    pub forced_commit: u64,
    /// Commit records forced by participants, after they have learned the outcome.
    pub forced_committed: u64,
    /// Message delays until the last participant knew the outcome: the longest chain of messages, each caused
    /// by the one before, that ends in a participant's decision.
    pub delays: u32,
    /// The most forced writes in such a chain.
    pub writes_in_a_row: u32,
}

/// The length of the longest causal chain that has reached a site. It travels with a message from
/// [`Checker::sent`](super::Checker::sent) to [`Checker::received`](super::Checker::received).
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Stamp {
    pub(super) delays: u32,
    pub(super) writes: u32,
}

impl Cost {
    /// Messages as Gray and Lamport 2006 count them, without acknowledgements and inquiries.
    pub fn messages(&self) -> u64 {
        self.prepares + self.votes + self.decisions
    }

    /// Forced writes as Gray and Lamport 2006 count them: those that the decision waits for.
    pub fn forced_for_decision(&self) -> u64 {
        self.forced_prepared + self.forced_commit
    }
}
