//! Transactions: several services commit or abort together.

use super::{Distribution, PolicyId, ServiceId, Target};
use clock::Duration;
use policy::OutcomeSet;

/// A `transaction` step; the handler fails with `aborted` if it aborts.
#[derive(Clone, PartialEq, Debug)]
pub struct Transaction {
    /// The protocol by which the participants agree.
    pub protocol: TransactionProtocol,
    /// At least one, each at an instance that the balancer of its service chooses.
    pub participants: Vec<Participant>,
    /// The service of which an instance, chosen by its balancer, coordinates; `None`: the handler's own instance.
    pub coordinator: Option<ServiceId>,
    /// How long all votes (or a saga's step, or all tries) may take before the transaction aborts; above 0, and
    /// [`Duration::MAX`] without a limit.
    pub prepare_timeout: Duration,
    /// The time after which an unanswered message of the protocol is sent again; above 0.
    pub retry_interval: Duration,
    /// The time for one forced write to the log.
    pub force: Distribution,
    /// The keys that each participant locks.
    pub keys: TransactionKeys,
    /// What a participant does when another transaction holds a key.
    pub on_conflict: OnConflict,
    /// How long a participant waits for all its keys before it fails; `None`: until `prepare_timeout`.
    pub lock_timeout: Option<Duration>,
}

/// The protocol by which the participants agree.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransactionProtocol {
    /// Prepare, then commit or abort; presumed abort.
    TwoPhaseCommit {
        /// Whether participants in doubt also ask each other.
        cooperative: bool,
    },
    /// Two-phase commit that works, prepares and commits at one participant after the other.
    Xa {
        /// What ends the transactions that stay prepared.
        recovery: Option<RecoveryJob>,
    },
    /// One participant after the other; when one fails, the work before it is undone.
    Saga {
        /// How often the undo of a step may fail before the step is left as it is; `None`: without limit.
        undo_attempts: Option<u32>,
    },
    /// All try, then all confirm or cancel.
    Tcc {
        /// How long a participant keeps its reservation without a message; above 0.
        reserved_for: Duration,
        /// Whether a try that arrives after its cancel is refused. Otherwise it still reserves.
        has_fence: bool,
    },
}

impl TransactionProtocol {
    /// Whether participants prepare, and keep their writes to themselves until they commit.
    pub fn is_two_phase(self) -> bool {
        matches!(self, Self::TwoPhaseCommit { .. } | Self::Xa { .. })
    }

    /// Whether the participants work one after the other.
    pub fn is_sequential(self) -> bool {
        matches!(self, Self::Xa { .. } | Self::Saga { .. })
    }
}

/// A participant of a transaction.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Participant {
    /// The endpoint that does the work: before the vote, as a saga's step, or as a try. If it fails, the transaction aborts.
    pub work: Target,
    /// The endpoint of the same service that undoes the work after an abort; `None`: a message is enough.
    pub undo: Option<Target>,
    /// The failures of the work that are undone although they are certain.
    pub undo_on: OutcomeSet,
    /// The endpoint of the same service that confirms the work after a commit; `None`: a message is enough.
    pub confirm: Option<Target>,
    /// The keys that it locks; `None`: those of the transaction.
    pub keys: Option<TransactionKeys>,
    /// The policy with which its work is called.
    pub policy: Option<PolicyId>,
}

/// The keys that a participant locks. All instances of a service share its keys.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum TransactionKeys {
    /// The key of the request, if its workload has keys; else none.
    OfRequest,
    /// Drawn for each participant of each transaction.
    Drawn {
        /// The number of keys, at least 1.
        count: u32,
        /// The exponent of a Zipf distribution: the k-th key has a share proportional to `k^-zipf`; 0: uniform.
        zipf: f64,
        /// How many keys a participant locks, at least 1; a key drawn twice is locked once.
        each: u32,
    },
}

/// What a participant does when another transaction holds a key.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum OnConflict {
    /// Votes to abort at once.
    #[default]
    Abort,
    /// Waits for the key, first come, first served; the timeouts of the transaction end a deadlock.
    Wait,
    /// Waits as for a row in PostgreSQL, where a newcomer may get the key before those that wait.
    Race,
}

/// A periodic job that ends prepared transactions from the coordinator's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RecoveryJob {
    /// The time between two runs; above 0.
    pub every: Duration,
    /// It leaves transactions alone that were prepared less long ago.
    pub older_than: Duration,
}
