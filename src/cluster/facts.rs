//! Facts about the parts of a world: replicated groups, queues, transactions, discovery, deployments.

use clock::{Duration, Instant};

/// The index of an edge in [`crate::World::edges`]: one caller (a service or a workload) and one
/// endpoint that it calls. Edges of workloads come first, in the workloads' order.
pub type EdgeId = usize;

/// What has changed at the bulkheads of one caller instance, or at a pool of connections.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct BulkheadFact {
    /// Calls that hold a place, before and after.
    pub running: (u32, u32),
    /// Calls that wait for one, before and after.
    pub waiting: (u32, u32),
    /// The number of calls that have just begun to wait.
    pub waited: u64,
    /// The number of calls that have just been refused, immediately or after a wait.
    pub refused: u64,
}

/// A change of the CPU quota of one instance.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct QuotaFact {
    /// The number of further periods with work.
    pub worked: u32,
    /// The number of further periods in which it was used up.
    pub used_up: u32,
    /// Whether work is stopped because it is used up: before, and from now on.
    pub throttled: (bool, bool),
}

impl QuotaFact {
    pub(crate) fn is_empty(self) -> bool {
        (self.worked, self.used_up) == (0, 0) && self.throttled.0 == self.throttled.1
    }
}

/// A fact about a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransactionFact {
    /// Its step was reached.
    Started,
    /// It was decided, and its step knows the outcome.
    Ended {
        /// Whether it was committed, rather than aborted.
        committed: bool,
    },
    /// The handler that ran it was lost with its instance before it knew the outcome.
    Lost,
    /// A participant has voted for it, and is in doubt from now on.
    Prepared,
    /// A participant that had voted for it learned the outcome, after this time.
    InDoubt(Duration),
    /// A participant found a key locked by another transaction; reported once for a transaction.
    Conflict,
    /// A participant failed, as it had waited for its keys for `lock_timeout`.
    LockTimeout,
    /// A participant released its keys, after this time.
    Locked(Duration),
    /// A site sent a message for it.
    Message,
    /// A site forced a log record for it.
    Forced,
    /// Completed work was undone.
    Compensated,
    /// Another request read or wrote data of a transaction that was not decided yet.
    Anomaly,
}

/// A fact about a group of replicas.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GroupFact {
    /// A replica is a candidate.
    Candidate,
    /// A term has ended without a leader because the votes were split.
    SplitVote,
    /// A replica leads, and as far as it knows it is reachable. The group had no leader for this time.
    Leads {
        /// How long there was no leader.
        leaderless: Duration,
    },
    /// The group has lost its leader.
    Leaderless,
    /// A request waits for a leader.
    Buffered,
    /// A request was refused: the buffer was full, or no leader came in time.
    Refused,
    /// A replica sent a message.
    Message,
    /// A replica forced its log.
    Forced,
    /// A write was acknowledged.
    Acknowledged,
    /// A read missed writes that had been acknowledged before; by how much time it was behind.
    StaleRead(Duration),
    /// A write has failed, as it reached a standby or an old primary.
    ReadOnly,
}

/// A fact about a message; from [`MessageFact::Delivered`] on, within one group of consumers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageFact {
    /// The broker has stored it. Repeated if its producer has sent it more than once.
    Published,
    /// The queue was full, and the producer was informed.
    Refused,
    /// It was delivered to a consumer.
    Delivered {
        /// Whether it was delivered before.
        again: bool,
    },
    /// A consumer has processed it, and the broker knows.
    Acknowledged,
    /// A consumer has processed a message that its group had processed before.
    Duplicate,
    /// A consumer skipped it, as it had been processed before.
    Recognized,
    /// Its deliveries failed too often.
    DeadLettered,
    /// It was the oldest in a full queue, and was dropped.
    Dropped,
    /// It was not delivered in time.
    Expired,
    /// It is back in the queue after it had been processed: by a rollback, or because its consumer had not committed it.
    Replayed,
}

/// A fact about what callers know of a service's instances.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DiscoveryFact {
    /// A message about the state of instances was sent.
    Message,
    /// The number of instances that one caller excludes has changed.
    LeftOut {
        /// The previous number.
        before: u32,
        /// The new number.
        after: u32,
    },
    /// A caller has excluded an instance that is down, which it knew when that went down.
    Noticed {
        /// The time since then.
        after: Duration,
    },
    /// An instance that a caller knows has gone down, or that caller no longer has a dead instance in its place.
    DeadListed {
        /// When the instance went down.
        since: Instant,
        /// `false` once the caller has noticed, or is down itself, or the instance is back.
        is_listed: bool,
    },
    /// A caller has excluded an instance that is up; a paused one counts as up.
    FalseAlarm,
}

/// A fact about a deployment or a configuration push.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DeploymentFact {
    /// It begins.
    Began,
    /// It does not begin, because an earlier one is being rolled back.
    HeldBack,
    /// All instances have the version.
    RolledOut,
    /// Another deployment of the service has begun before that, and replaces it.
    Superseded,
    /// A detector has raised an alarm.
    Alarm {
        /// Whether the change makes nothing worse, so that the alarm is false.
        harmless: bool,
    },
    /// The rollback begins.
    RollbackBegan,
    /// All instances have the previous version or configuration again.
    Reverted,
    /// What was restored has failed a probe.
    VerificationFailed,
    /// The rollback is complete.
    RolledBack {
        /// Whether probes have confirmed it.
        verified: bool,
    },
    /// The rollback is over, but what was restored has failed its probes in every attempt.
    GivenUp,
    /// After the rollout or the rollback: the old instances are gone, the new ones warm, and all callers know them.
    Settled,
    /// An instance with the change has written wrong data.
    CorruptWrite,
    /// A store was restored to its state before the change.
    Restored {
        /// The number of writes that were undone.
        undone: u64,
        /// The number of wrong ones among them.
        wrong: u64,
    },
}
