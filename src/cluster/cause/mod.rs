//! Chains of causes: what a failed call was waiting for, from its caller down to what held it up.
//!
//! This file has the links, and `chains` stores them. The folder `core/causes` finds the causes.

pub mod chains;

pub use chains::Chains;

use crate::facts::EdgeId;
use policy::Outcome;

/// A chain of causes in [`Chains`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct ChainId(u32);

impl ChainId {
    /// The chain without a link.
    pub const EMPTY: Self = Self(0);
}

/// What was in effect where something went wrong.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum RootCause {
    /// Nothing that is known: the load, or chance.
    Nothing,
    /// A fault, by its index in the model.
    Fault(u32),
    /// A deployed version of the service that is worse than the model's own.
    Version(u32),
    /// A deployment that replaces instances, by its index in the model.
    Deployment(u32),
    /// A configuration that was pushed.
    Config(u32),
    /// The CPU quota of the instance was used up.
    Quota,
    /// The instance had just started, and its code was cold.
    Cold,
    /// The instance restarted, as it had failed its liveness probe.
    Unhealthy,
    /// The instance restarted, as it had run out of memory.
    Memory,
    /// The node had too few cores. This service took the most of them, apart from the one that waited, if any other did.
    Neighbour(u32),
    /// The instance fitted on no node.
    NoRoom,
    /// A handler had crashed the instance.
    HandlerCrash,
    /// The instance restarted after the requests of its `recycle`.
    Recycled,
    /// Most of the instance's memory had leaked.
    LeakedMemory,
    /// At least half of the connections of a pool had leaked.
    LeakedConnections,
    /// The service accepted no more connections.
    ConnectionLimit,
    /// The service had closed an idle connection, which a pool then used.
    ClosedConnection,
    /// The instance was slowed down by a shortage of memory.
    MemoryPressure,
    /// A step that depends on the variable with this number.
    Variable(u32),
    /// A `pause` step.
    HandlerPause,
    /// The `kill_at` of a `try`.
    KilledSteps,
}

/// One cause. Those above the line lead to another link; those below it end a chain.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Link {
    /// A handler failed because one of its calls had ended like this. Next: why.
    Failed {
        /// The edge of the call.
        edge: EdgeId,
        /// The outcome of the call.
        outcome: Outcome,
    },
    /// A handler waited for one of its calls. Next: what that was waiting for.
    Waiting {
        /// The edge of the call.
        edge: EdgeId,
    },
    /// A call waited for its next attempt. Next: why the previous one had failed.
    BackingOff {
        /// The edge of the call.
        edge: EdgeId,
    },
    /// A layer of the caller's policy refused to send a call. Next: for a circuit breaker, or another layer
    /// that reacts to failures, the failure before; for a limit, what one of the calls was waiting for that it
    /// had admitted.
    Refused {
        /// The edge of the call.
        edge: EdgeId,
        /// The layer's name in the model language.
        layer: &'static str,
    },
    /// The caller's policy had not sent anything yet: a limit made the call wait. Next: as above.
    Limited {
        /// The edge of the call.
        edge: EdgeId,
    },
    /// The caller ran a version or a configuration other than the model's own. Next: what failed.
    Changed {
        /// The caller.
        service: u32,
        /// Never [`RootCause::Nothing`].
        why: RootCause,
    },
    /// A request waited for a worker. Next: what one of the workers was doing.
    Queued {
        /// The service.
        service: u32,
        /// What has taken workers away.
        why: RootCause,
    },
    /// A queue was full. Next: what one of the workers was doing.
    QueueFull {
        /// The service that has the queue.
        service: u32,
        /// What has taken workers away.
        why: RootCause,
    },
    /// A queue dropped a request that had waited too long. Next: what one of the workers was doing.
    WaitedTooLong {
        /// The service that has the queue.
        service: u32,
        /// What has taken workers away.
        why: RootCause,
    },
    /// A request waited for a connection of a pool, or had waited too long. Next: what one did that held one.
    Connection {
        /// The number of the pool in [`model::Model::pools`].
        pool: u32,
        /// Whether it had waited too long.
        refused: bool,
    },
    /// The admission control of a service refused a request. Next: what one of the workers was doing.
    Admission {
        /// The service.
        service: u32,
    },
    /// What follows was done for a caller that had given up.
    Abandoned {
        /// The service.
        service: u32,
    },
    /// A handler ran the steps for a cache miss. Next: what it was waiting for.
    CacheMiss {
        /// The service of the handler.
        service: u32,
    },
    /// The caller had ejected all instances that it could have used. Next: the last failure before.
    Ejected {
        /// The edge of the call.
        edge: EdgeId,
        /// What took other instances down.
        why: RootCause,
    },
    /// A participant of a transaction found one of its keys locked. Next: in a deadlock, the lock for which the holder
    /// waits; else what slows participants down, if anything.
    Locked {
        /// The service that has the key.
        service: u32,
    },
    /// An instance was down, as it had run out of memory. Next: what the oldest of its requests was waiting for.
    OutOfMemory {
        /// The service.
        service: u32,
    },
    // ---- the last links
    /// Work was in progress.
    Computing {
        /// The service.
        service: u32,
        /// What made it slow.
        why: RootCause,
    },
    /// A request waited for its turn at a rate limit in the admission of a service.
    Paced {
        /// The service.
        service: u32,
    },
    /// A `wait` step.
    Sleeping {
        /// The service.
        service: u32,
        /// What it was due to.
        why: RootCause,
    },
    /// A handler failed by itself.
    Failing {
        /// The service.
        service: u32,
        /// What made it fail.
        why: RootCause,
    },
    /// A conditional write lost against another one.
    Conflict {
        /// The service of the handler.
        service: u32,
    },
    /// The instance was down.
    Down {
        /// The service.
        service: u32,
        /// What took it down.
        why: RootCause,
    },
    /// The instance was paused.
    Paused {
        /// The service.
        service: u32,
        /// By what.
        why: RootCause,
    },
    /// The caller knew of no instance to send the request to. Next: why a probe of one had failed, if that is known.
    NoInstance {
        /// The edge of the call.
        edge: EdgeId,
        /// What took the instances down.
        why: RootCause,
    },
    /// A message was lost.
    Lost {
        /// The edge of the call.
        edge: EdgeId,
        /// What caused the loss.
        why: RootCause,
    },
    /// A message was being transferred.
    Travelling {
        /// The edge of the call.
        edge: EdgeId,
        /// What delayed it.
        why: RootCause,
    },
    /// A group of replicas had no leader, or the instance with the request knew of none.
    Leaderless {
        /// The replicated service.
        service: u32,
        /// What took a replica away.
        why: RootCause,
    },
    /// A write reached an instance that is not the primary.
    ReadOnly {
        /// The service with a standby.
        service: u32,
        /// What made it lose that role.
        why: RootCause,
    },
    /// A request waited for an instance of a service that scales to zero.
    AwaitingInstance {
        /// The service.
        service: u32,
        /// What took its instances down, if it was not the autoscaler.
        why: RootCause,
    },
    /// An entry was being replicated.
    Replicating {
        /// The replicated service.
        service: u32,
        /// What took a replica away.
        why: RootCause,
    },
    /// A transaction was in progress, or was aborted. Next: what held up a participant, or made it fail, if anything.
    Transaction {
        /// The service of the handler.
        service: u32,
        /// Whether it was aborted.
        aborted: bool,
        /// Why the participant is missing.
        why: RootCause,
    },
    /// A message was being published, or was refused.
    Publishing {
        /// The queue, by its index in the model.
        queue: u32,
        /// Whether the queue had refused it.
        full: bool,
        /// Why the broker is missing.
        why: RootCause,
    },
    /// No cause is known.
    Unknown,
}

impl Link {
    /// What was in effect there.
    #[inline(always)]
    pub(crate) fn why(self) -> RootCause {
        match self {
            Self::Changed { why, .. }
            | Self::Queued { why, .. }
            | Self::QueueFull { why, .. }
            | Self::WaitedTooLong { why, .. }
            | Self::Computing { why, .. }
            | Self::Sleeping { why, .. }
            | Self::Failing { why, .. }
            | Self::Down { why, .. }
            | Self::Paused { why, .. }
            | Self::NoInstance { why, .. }
            | Self::Ejected { why, .. }
            | Self::Lost { why, .. }
            | Self::Travelling { why, .. }
            | Self::Leaderless { why, .. }
            | Self::ReadOnly { why, .. }
            | Self::AwaitingInstance { why, .. }
            | Self::Replicating { why, .. }
            | Self::Transaction { why, .. }
            | Self::Publishing { why, .. } => why,
            _ => RootCause::Nothing,
        }
    }
}

/// What a link, which cannot get further fields or kinds, does not say by itself.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Detail {
    /// The worker, the connection or the lock that it waits for is held by a request for this endpoint of this service.
    HeldBy(u32, u32),
    /// The step belongs to the opening of a connection.
    Connecting,
    /// The limit is a rate limit.
    RateLimit,
    /// The limit is a bulkhead.
    Bulkhead,
    /// The circuit breaker is half open, and its trial calls are taken.
    TrialCalls,
    /// The caller chose an instance that is gone, although others are up.
    StaleEndpoint,
    /// The request was at the instance when that went down.
    InFlight,
    /// The service is between two leaders.
    Failover,
    /// The holder of the lock has voted, and its coordinator has failed to tell it the outcome.
    InDoubt,
    /// The work waits for a core of its instance.
    Cores,
    /// The work is slowed down by other requests.
    Contention,
    /// A message waits behind an earlier one of its partition.
    Partition,
    /// A message waits as the consumers have all that `prefetch` allows.
    Prefetch,
    /// A message waits for the next poll.
    Poll,
    /// A message is delivered again, or waits for that.
    Redelivery,
    /// A message cannot be handled.
    Poison,
    /// A message has no consumer.
    NoConsumer,
    /// A message is on its way to its consumer, or its acknowledgement on the way back.
    Acknowledgement,
    /// The broker of a message is down, or delivers nothing.
    Broker,
}

impl Detail {
    /// A number that differs from every [`Link::key`].
    fn key(self, rest: ChainId) -> u128 {
        let (kind, service, endpoint) = match self {
            Self::HeldBy(service, endpoint) => (64, service, endpoint),
            Self::RateLimit => (65, 0, 0),
            Self::Bulkhead => (66, 0, 0),
            Self::TrialCalls => (67, 0, 0),
            Self::StaleEndpoint => (68, 0, 0),
            Self::InFlight => (69, 0, 0),
            Self::Failover => (70, 0, 0),
            Self::InDoubt => (71, 0, 0),
            Self::Cores => (72, 0, 0),
            Self::Contention => (73, 0, 0),
            Self::Partition => (74, 0, 0),
            Self::Prefetch => (75, 0, 0),
            Self::Poll => (76, 0, 0),
            Self::Redelivery => (77, 0, 0),
            Self::Poison => (78, 0, 0),
            Self::NoConsumer => (79, 0, 0),
            Self::Acknowledgement => (80, 0, 0),
            Self::Broker => (81, 0, 0),
            Self::Connecting => (82, 0, 0),
        };
        u128::from(rest.0) << 96 | u128::from(endpoint) << 64 | u128::from(service) << 32 | kind
    }
}
