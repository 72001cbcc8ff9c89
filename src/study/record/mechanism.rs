//! The mechanisms by which requests fail or wait. Only this module reads what a link of a chain stands for.

use super::keywords;
use super::{Cause, CauseKind, DueKind};

keywords! {
    /// What hurts a request, or takes its time.
    Mechanism {
        /// A `compute` step.
        SelfTime = "self_time",
        /// Work at an instance that has just started.
        ColdCode = "cold_code",
        /// A `wait` step.
        Wait = "wait",
        /// A message in transit.
        Network = "network",
        /// A write that is being replicated.
        Replication = "replication",
        /// The messages and log writes of a transaction.
        Transaction = "transaction",
        /// A message that is being published, or acknowledged.
        Messaging = "messaging",
        /// The cores of an instance are taken.
        Cores = "cores",
        /// The cores of a node are taken.
        NodeCores = "node_cores",
        /// The workers of a service are taken.
        Workers = "workers",
        /// Some instances are saturated, and others are not.
        HotInstance = "hot_instance",
        /// The connections of a pool are taken.
        Pool = "pool",
        /// The slots of a bulkhead are taken.
        Bulkhead = "bulkhead",
        /// The slots of a caller's concurrency limit are taken.
        ConcurrencyLimit = "concurrency_limit",
        /// A service refuses requests while it holds too many.
        LoadShedding = "load_shedding",
        /// Another transaction has locked a key.
        Lock = "lock",
        /// A partition delivers one message at a time.
        Partition = "partition",
        /// Consumers hold all the messages that they may.
        Prefetch = "prefetch",
        /// Those that hold a resource wait for the same.
        Deadlock = "deadlock",
        /// A circuit breaker is open.
        CircuitBreaker = "circuit_breaker",
        /// A circuit breaker is half open, and waits for its trial calls.
        TrialCalls = "trial_calls",
        /// A caller's policy rejects calls in another way, such as a client throttle.
        Throttle = "throttle",
        /// A caller has ejected all instances.
        Ejection = "ejection",
        /// A call waits for its next attempt.
        Backoff = "backoff",
        /// Retries or hedges multiply the load.
        Retries = "retries",
        /// A message is delivered again.
        Redelivery = "redelivery",
        /// Work is done for callers that have given up.
        AbandonedWork = "abandoned_work",
        /// A rate limit of a caller or of a service.
        RateLimit = "rate_limit",
        /// A service refuses requests by a rule.
        Blocked = "blocked",
        /// A CPU limit throttles an instance.
        CpuThrottling = "cpu_throttling",
        /// Concurrent requests slow each other down.
        Contention = "contention",
        /// A shortage of memory slows an instance down.
        MemoryPressure = "memory_pressure",
        /// An instance is killed at its memory limit.
        OutOfMemory = "out_of_memory",
        /// Memory or connections are not returned.
        Leak = "leak",
        /// A service refuses or closes connections.
        Connections = "connections",
        /// A handler returns errors.
        Errors = "errors",
        /// Conditional writes conflict.
        Conflict = "conflict",
        /// A message cannot be handled.
        Poison = "poison",
        /// A transaction that waits for its outcome holds a lock.
        InDoubt = "in_doubt",
        /// A participant of a transaction is unavailable.
        Participant = "participant",
        /// No instance is up.
        Down = "down",
        /// Requests are lost with their instance.
        InFlight = "in_flight",
        /// Callers choose instances that are gone.
        StaleEndpoints = "stale_endpoints",
        /// A balancer prefers instances that fail fast, because they look idle.
        Balancer = "balancer",
        /// Callers know of no ready instance.
        NoEndpoints = "no_endpoints",
        /// A probe restarts instances.
        Restarts = "restarts",
        /// Instances crash or are recycled by themselves.
        Exits = "exits",
        /// Instances fit on no node.
        NoRoom = "no_room",
        /// The start-up steps of instances keep failing.
        CannotStart = "cannot_start",
        /// Requests wait for a first instance.
        ColdStart = "cold_start",
        /// An instance stands still.
        Paused = "paused",
        /// A service is between two leaders.
        Failover = "failover",
        /// Writes reach an instance that is no longer the primary.
        ReadOnly = "read_only",
        /// Packets are lost.
        PacketLoss = "packet_loss",
        /// A queue accepts no more messages.
        QueueFull = "queue_full",
        /// A broker is unavailable, or delivers nothing.
        Broker = "broker",
        /// A partition or a queue has no consumer.
        NoConsumer = "no_consumer",
        /// Messages wait for the next poll.
        Poll = "poll",
        /// It is not known.
        Unknown = "unknown",
    }
}

/// The part that a mechanism plays in a chain.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// Healthy requests spend their time in it, too.
    Activity,
    /// A request waits for others; the rest of the chain is what one of those does.
    Resource,
    /// It follows from an earlier failure, which is the rest of the chain.
    Reaction,
    /// It hurts by itself, whatever follows in the chain.
    Obstacle,
}

impl Mechanism {
    pub fn role(self) -> Role {
        use Mechanism::*;
        match self {
            SelfTime | ColdCode | Wait | Network | Replication | Transaction | Messaging
            | Cores | NodeCores => Role::Activity,
            Workers | HotInstance | Pool | Bulkhead | ConcurrencyLimit | LoadShedding | Lock
            | Partition | Prefetch | Deadlock => Role::Resource,
            CircuitBreaker | TrialCalls | Throttle | Ejection | Backoff | Retries | Redelivery
            | AbandonedWork => Role::Reaction,
            _ => Role::Obstacle,
        }
    }

    /// Whether more requests make it worse.
    pub fn grows_with_load(self) -> bool {
        use Mechanism::*;
        self.role() == Role::Resource
            || matches!(
                self,
                Cores
                    | NodeCores
                    | RateLimit
                    | CpuThrottling
                    | Contention
                    | OutOfMemory
                    | MemoryPressure
                    | Connections
                    | QueueFull
            )
    }
}

impl Cause {
    /// `None` for a link that only leads on to the next one.
    pub fn mechanism(&self) -> Option<Mechanism> {
        use {CauseKind as C, DueKind as D, Mechanism as M};
        let named = self.how.as_deref().and_then(M::of_word);
        let due = self.due_to.as_ref().map(|due| due.kind);
        Some(match (self.what, due) {
            (C::Failed | C::Waiting | C::Changed | C::Missed, _) => return None,
            // A spent budget only withholds a further attempt.
            (C::Refused, _) if matches!(self.how.as_deref(), Some("retry" | "hedge")) => {
                return None;
            }
            (C::Computing, Some(D::Quota)) => M::CpuThrottling,
            (C::Computing, Some(D::Memory)) => M::MemoryPressure,
            (C::Computing, Some(D::Neighbour)) => named.unwrap_or(M::NodeCores),
            (C::Computing, Some(D::ColdCode)) => named.unwrap_or(M::ColdCode),
            (C::Failing, Some(D::Leak)) => M::Leak,
            (C::Failing, Some(D::Connections)) => M::Connections,
            (C::Down | C::NoInstance, Some(D::Liveness)) => M::Restarts,
            (C::Down | C::NoInstance, Some(D::Exit)) => M::Exits,
            (C::Down | C::NoInstance, Some(D::Memory)) | (C::OutOfMemory, _) => M::OutOfMemory,
            (C::Down | C::NoInstance | C::AwaitingInstance, Some(D::NoRoom)) if named.is_none() => {
                M::NoRoom
            }
            (C::Transaction | C::Aborted, Some(_)) => M::Participant,
            (C::Publishing | C::QueueFull, Some(_)) => M::Broker,
            _ if let Some(named) = named => named,
            (C::Queued | C::Full | C::Overdue, _) => M::Workers,
            (C::Connection | C::NoConnection, _) => M::Pool,
            (C::Admission, _) => M::LoadShedding,
            (C::Refused, _) => M::Throttle,
            (C::Held, _) => M::ConcurrencyLimit,
            (C::BackingOff, _) => M::Backoff,
            (C::InVain, _) => M::AbandonedWork,
            (C::Computing, _) => M::SelfTime,
            (C::Sleeping, _) => M::Wait,
            (C::Paced, _) => M::RateLimit,
            (C::Failing, _) => M::Errors,
            (C::Conflict, _) => M::Conflict,
            (C::Down, _) => M::Down,
            (C::Paused, _) => M::Paused,
            (C::NoInstance, _) => M::NoEndpoints,
            (C::Ejected, _) => M::Ejection,
            (C::Lost, _) => M::PacketLoss,
            (C::Travelling, _) => M::Network,
            (C::Leaderless, _) => M::Failover,
            (C::ReadOnly, _) => M::ReadOnly,
            (C::AwaitingInstance, _) => M::ColdStart,
            (C::Replicating, _) => M::Replication,
            (C::Transaction | C::Aborted, _) => M::Transaction,
            (C::Locked, _) => M::Lock,
            (C::Publishing, _) => M::Messaging,
            (C::QueueFull, _) => M::QueueFull,
            (C::Unknown, _) => M::Unknown,
        })
    }

    /// The `service.endpoint` of the request that holds what this link waits for, if that is known.
    pub fn holder(&self) -> Option<&str> {
        self.how.as_deref().filter(|how| how.contains('.'))
    }

    /// What `how` says of a step that belongs to the opening of a connection.
    pub const CONNECTING: &str = "connect";

    pub fn is_connecting(&self) -> bool {
        self.how.as_deref() == Some(Self::CONNECTING)
    }

    /// The fault, the version or the configuration that is in effect at this link.
    pub fn event(&self) -> Option<&super::DueTo> {
        let is_event = |due: &&super::DueTo| {
            matches!(
                due.kind,
                DueKind::Fault | DueKind::Deployment | DueKind::Config
            )
        };
        self.due_to.as_ref().filter(is_event)
    }
}
