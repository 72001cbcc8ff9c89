//! Replication: the instances of a service are replicas of one log, with a leader.

use super::{Distribution, ServiceId, SessionLock};
use clock::Duration;

/// How the instances of a service replicate one log. Each instance is the replica with the same number.
#[derive(Clone, PartialEq, Debug)]
pub struct Replication {
    /// The protocol that elects a leader and commits writes.
    pub protocol: ReplicationProtocol,
    /// The time between two heartbeats of a leader; above 0.
    pub heartbeat: Duration,
    /// How long a replica waits for a heartbeat before it starts an election, drawn each time.
    pub election_timeout: Distribution,
    /// Whether a replica first asks if it could win; only for Raft.
    pub pre_vote: bool,
    /// The time for one write to stable storage, such as a vote or a log entry.
    pub force: Distribution,
    /// How long one entry occupies the leader's link, for each follower; entries are sent one after the other.
    pub send: Distribution,
    /// The requests that wait while there is no leader.
    pub failover_buffer: FailoverBuffer,
    /// Which instances answer endpoints that only read.
    pub reads: Reads,
    /// How long a replica needs to catch up one entry that it missed while it was down.
    pub catch_up: Distribution,
    /// How old a read at any replica may be, which each run checks; `None`: it is not checked.
    pub staleness: Option<Duration>,
    /// Whether the instances are Consul's servers.
    pub is_consul: bool,
}

/// A primary with standbys, one of which is promoted from outside when it fails. The first instance is the first
/// primary.
#[derive(Clone, PartialEq, Debug)]
pub struct Standby {
    /// The time from the failure of the primary until another instance accepts writes, and has its name.
    pub promotion: Distribution,
    /// By endpoint: whether only the primary can serve it.
    pub writes: Vec<bool>,
    /// The tool that promotes a standby. `promotion` is then only an estimate.
    pub agent: Option<FailoverAgent>,
    /// The service whose instances are the etcd members or the Sentinels of the agent, if the model names one.
    pub voters: Option<ServiceId>,
    /// How long an acknowledged write takes to reach the standbys, if the model says.
    pub lag: Option<Duration>,
}

/// The protocol that elects a leader and commits writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReplicationProtocol {
    /// Omni-Paxos, by the crate of that name.
    Paxos,
    /// Raft, by the `raft` crate.
    Raft,
    /// A primary with a lease from a majority; the lowest replica that is up to date takes over.
    PrimaryBackup,
}

impl ReplicationProtocol {
    /// The name in models and results.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Paxos => "paxos",
            Self::Raft => "raft",
            Self::PrimaryBackup => "primary_backup",
        }
    }
}

/// The requests that wait at an instance that knows no leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FailoverBuffer {
    /// How many may wait at one instance; any more fail at once.
    pub capacity: u32,
    /// How long they wait before they fail with `unavailable`.
    pub wait: Duration,
    /// Whether the buffer also keeps requests that were forwarded to a leader that is down. Otherwise these are lost.
    pub forwarded: bool,
}

/// Which instances answer endpoints that only read.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Reads {
    /// The leader, which has every acknowledged write.
    #[default]
    Leader,
    /// Any instance, which may miss the latest writes.
    Any,
}

/// The tool that watches a primary and promotes its standby.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailoverAgent {
    /// An agent beside each server; that of the primary holds a lease.
    Patroni {
        /// The length of the lease; above `loop_wait`.
        ttl: Duration,
        /// The time between two checks of the server, each of which renews the lease.
        loop_wait: Duration,
        /// How long an agent tries to renew the lease before it demotes its server.
        retry_timeout: Duration,
        /// How long a crashed primary may take to restart in place.
        primary_start_timeout: Duration,
    },
    /// Redis Sentinels.
    Sentinel {
        /// How long a ping may stay unanswered.
        down_after: Duration,
    },
    /// The instances compete for a lock of Consul.
    Consul(SessionLock),
}
